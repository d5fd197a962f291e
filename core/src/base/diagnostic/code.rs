//! The catalogue of mistakes: one stable code and one explanation for each kind.

use std::fmt;

use serde::{Serialize, Serializer};

use super::Severity;

macro_rules! catalogue {
    ($($(#[doc = $title:literal])* $name:ident = $code:literal: $explanation:literal,)*) => {
        /// A kind of mistake. `E` codes are errors, `W` codes are warnings. A code never changes its
        /// meaning and is never reused.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Code {
            $($(#[doc = $title])* $name,)*
        }

        impl Code {
            /// Every code, in the order of the catalogue.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            /// `E0003`.
            pub const fn as_str(self) -> &'static str {
                match self { $(Self::$name => $code,)* }
            }

            /// A short title.
            pub const fn title(self) -> &'static str {
                match self { $(Self::$name => concat!($($title),*).trim_ascii(),)* }
            }

            /// An explanation in one paragraph: what the mistake is, why it is one, how to correct it.
            pub const fn explanation(self) -> &'static str {
                match self { $(Self::$name => $explanation,)* }
            }
        }
    };
}

catalogue! {
    /// Invalid YAML.
    Syntax = "E0001": "The file is not valid YAML. The usual causes are a tab in the \
        indentation, an unquoted value that contains `: ` or ` #`, and a bracket or a quote that is \
        never closed.",
    /// Duplicate key.
    DuplicateKey = "E0002": "A mapping has the same key twice. YAML tools disagree about which \
        one wins, so remove one.",
    /// Unknown key.
    UnknownKey = "E0003": "The key is misspelled, or belongs somewhere else in the file. Keys \
        that start with `x-` are ignored, so you can use them for notes.",
    /// Missing key.
    MissingKey = "E0004": "A required key is missing. The message names it.",
    /// Wrong type.
    WrongKind = "E0005": "The value has the wrong type for its key, such as a list instead of a \
        number. The message names both types.",
    /// Unknown value.
    UnknownWord = "E0006": "The key takes one of a fixed set of values, and this is not one of \
        them.",
    /// Invalid value.
    InvalidValue = "E0007": "The value has the right type but is not valid: a duration without a \
        unit (`5` instead of `5s`), a size with an unknown unit, a negative amount.",
    /// Limit exceeded.
    Limit = "E0008": "The file is over a limit of the simulator, and the message names it. \
        Limits keep a small file from using all memory.",
    /// Unsupported YAML feature.
    RefusedYaml = "E0009": "The file is valid YAML, but has a second document, a custom tag, a \
        key that is not a string, an alias inside its own anchor, or a merge key `<<` whose value is \
        not a mapping.",
    /// Empty file.
    Empty = "E0010": "The file is empty. The smallest scenario is `cluster: {managers: 1}`.",
    /// Unsupported version.
    UnsupportedVersion = "E0011": "This program does not know that version of the scenario \
        format. It reads `version: 1`.",
    /// Duplicate name.
    DuplicateName = "E0012": "Two nodes or two clients have the same name. Docker allows that \
        for nodes, but steps and expectations refer to them by name.",
    /// Unknown node.
    UnknownNode = "E0013": "A step or an expectation names a node that is not in the cluster.",
    /// No manager.
    NoManager = "E0014": "A swarm needs a manager. Give at least one node `role: manager`, or \
        start with machines that have `joined: false` and run `docker swarm init` in a step.",
    /// Step without exactly one action.
    StepAction = "E0015": "A step runs one command line or injects one failure. For more, write \
        several steps; they may have the same time.",
    /// Missing or conflicting time.
    UnclearMoment = "E0016": "A step takes either `at` (since the start) or `after` (since the \
        step above). An expectation takes exactly one of `at`, `eventually` and `always`.",
    /// Conflicting keys.
    KeyConflict = "E0017": "These keys cannot be used together, such as `address` with `count`, \
        or a key for nodes in an expectation about a service.",
    /// Expectation checks nothing.
    EmptyExpectation = "E0018": "An expectation needs a subject (`service`, `node`, `task`, \
        `traffic`, `page` or `output_of`) and at least one expected value, such as `running: 3`.",
    /// Duplicate address.
    DuplicateAddress = "E0019": "Two nodes have the same address, so they could not reach each \
        other. A node without `address` gets a free one.",
    /// Range matches no value, or every value.
    EmptyRange = "E0020": "`at_least` is greater than `at_most`, so the expectation can never \
        hold; or the range has every value, so it can never fail. `at_least: 0` only gets a warning.",
    /// Not simulated.
    NotSimulated = "E0021": "The file is valid, but needs a feature that is not simulated. It is \
        refused, because a result without that feature would be misleading.",
    /// Syntax error in a command line.
    CommandLine = "E0022": "The shell cannot parse the line of a step: a quote, a loop or a \
        here-document is not closed, or the line uses syntax that is not simulated, such as a \
        function.",
    /// Not docker inspect output.
    NotInspected = "E0023": "`swarmlab import` reads the JSON of `docker inspect` for nodes, \
        services, tasks, networks, configs and secrets, and of `docker info --format '{{json .}}'`. \
        It needs at least the nodes. This input is not JSON, or is some other object.",
    /// Even number of managers.
    EvenManagers = "W0001": "An even number of managers survives no more failures than one \
        manager less: 2 survive none, and 4 survive one, as 3 do. Use 1, 3, 5 or 7.",
    /// Steps out of order.
    StepOrder = "W0002": "This step is earlier than the one above it. Steps run in order of \
        time, not in the order of the file.",
    /// Time after the end of the run.
    AfterEnd = "W0003": "`until` ends the run before this time, so the step never runs, or the \
        expectation is not checked at its time.",
    /// Left out of the import.
    LeftOut = "W0004": "The import lacks something that the cluster has, because a scenario \
        cannot describe it or because it was not in the input. The message says what. Results that \
        depend on it can differ from the real cluster.",
}

impl Code {
    /// Errors reject the text, warnings do not.
    pub const fn severity(self) -> Severity {
        match self.as_str().as_bytes() {
            [b'W', ..] => Severity::Warning,
            _ => Severity::Error,
        }
    }

    /// The code with this name, in any case: `E0003`, `e0003`.
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL
            .iter()
            .copied()
            .find(|code| code.as_str().eq_ignore_ascii_case(text))
    }
}

impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

impl Serialize for Code {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_catalogue_is_in_order() {
        let codes: Vec<&str> = Code::ALL.iter().map(|code| code.as_str()).collect();
        let mut sorted = codes.clone();
        sorted.sort_unstable();
        sorted.dedup();
        assert_eq!(codes, sorted);
        for &code in Code::ALL {
            assert_eq!(Code::parse(code.as_str()), Some(code));
            assert!(!code.title().is_empty() && !code.explanation().contains("  "));
        }
    }
}
