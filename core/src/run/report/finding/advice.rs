//! A tested fix for a finding, and how reports print it.

use std::fmt::Display;

use serde::Serialize;

use crate::run::report::certainty::Certainty;
use crate::run::report::document::verbatim;
use crate::shell::quoted;

const LABEL_CAUTION: &str =
    "This labels the node where the task runs now, the wrong one if it has left its data.";

/// A change that was tested, and has removed a finding.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Advice {
    /// The change in words.
    pub what: String,
    /// The command that makes the change, including any preparation. Absent if the change adds
    /// nodes, or if typing it may lose data.
    pub command: Option<String>,
    /// Whether the change restarts a service that may lose data by that. `what` then begins with
    /// the condition under which it is safe, and the change has neither `command` nor `edits`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_lose_data: bool,
    /// The change as it is written under the service in a stack file.
    pub stack_line: Option<String>,
    /// What the change requires, and what it makes worse.
    pub costs: Vec<String>,
    /// What has to be true of the application for the change to be safe.
    pub assumes: Option<String>,
    /// The command that labels a node, to be run before the changed stack file is deployed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preparation: Option<String>,
    /// The edits that make the change in the stack files. Empty if swarmlab was not given stack
    /// files.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub edits: Vec<StackEdit>,
    /// The values of `--set` with which the change was tested, if swarmlab was given a scenario or
    /// an import.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub settings: Vec<String>,
    /// The IDs of the findings that the change introduces or makes more severe. `costs` describes
    /// them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub adds: Vec<String>,
    /// Whether the search that tested the change covered all placements and timings, or only a
    /// sample.
    #[serde(skip)]
    pub(crate) certainty: Option<Certainty>,
    /// The name of the stack in the commands, if it is only a guess.
    #[serde(skip)]
    pub(crate) guessed_stack: Option<String>,
}

/// Lines to type at one place of a stack file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct StackEdit {
    /// The stack file.
    pub file: String,
    /// The keys under which the lines belong. The file has all of them.
    pub path: Vec<String>,
    /// The line number of the last key of `path`.
    pub line: u32,
    /// The lines as block YAML. A key replaces the key of that name, and an item is added to the
    /// list.
    pub yaml: String,
    /// Whether the value at `path` is a list.
    pub is_list: bool,
    /// Whether the value at `path` is in brackets. `yaml` is then in flow style, and belongs
    /// between the brackets.
    pub is_flow: bool,
    /// The position of an item that has to be removed from the list, from 1.
    pub removed_item: Option<usize>,
    /// Whether the value at `path` comes from a YAML anchor, so that other services may share it.
    pub is_shared: bool,
}

impl StackEdit {
    fn lines(&self) -> Vec<String> {
        let place = match self.path.join(".") {
            path if path.is_empty() => format!("At the top level of {}", self.file),
            path => format!("Under `{path}` ({}:{})", self.file, self.line),
        };
        let action = match self.removed_item {
            Some(item) if self.yaml.is_empty() => format!("remove item {item}."),
            Some(item) => format!("replace item {item} with:"),
            None if self.is_list => "add:".to_owned(),
            None => "set:".to_owned(),
        };
        let within = if self.is_flow {
            " between the brackets and separated by commas,"
        } else {
            ""
        };

        let mut lines = vec![format!("{place},{within} {action}")];
        if !self.yaml.is_empty() {
            lines.push(verbatim(&self.yaml));
        }
        if self.is_shared {
            lines.push(
                "This part comes from a YAML anchor. Copy it into the service first.".to_owned(),
            );
        }
        lines
    }
}

impl Advice {
    /// Returns the sentences that have to be read before the command that labels a node is typed.
    pub(crate) fn label_cautions(&self) -> [String; 2] {
        let name_caution = match &self.guessed_stack {
            Some(stack) => format!(
                "The stack name {stack} is a guess. If no such service runs, replace $(...) with \
                 the name of the node."
            ),
            None => {
                "If the service does not run, replace $(...) with the name of the node.".to_owned()
            }
        };
        [LABEL_CAUTION.to_owned(), name_caution]
    }

    /// Returns the report lines for this fix: the change, what to type, its costs and its
    /// assumption.
    pub(crate) fn lines(&self) -> Vec<String> {
        let mut lines = vec![match self.certainty {
            Some(certainty) => format!("→ Fix, tested {}: {}.", certainty.brief(), self.what),
            None => format!("→ Fix, tested: {}.", self.what),
        }];

        lines.extend(Self::instructions(&[self], true));
        lines.extend(self.caveats());
        lines
    }

    /// Says what to type to make all `changes`. `has_cautions` adds what to mind before the first
    /// node is labelled.
    pub(crate) fn instructions(changes: &[&Self], mut has_cautions: bool) -> Vec<String> {
        let mut lines = Vec::new();
        let mut stack_lines = Vec::new();
        for change in changes {
            if change.edits.is_empty() {
                lines.extend(change.command_lines(has_cautions));
                stack_lines.extend(&change.stack_line);
            } else {
                lines.extend(change.stack_edit_lines(has_cautions));
            }
            has_cautions &= change.preparation.is_none();
        }

        stack_lines.dedup();
        for stack_line in stack_lines {
            lines.push(format!("In a stack file, that is `{stack_line}`."));
        }

        let settings = changes.iter().flat_map(|change| &change.settings);
        let flags: Vec<String> = settings.map(|it| format!("--set {}", quoted(it))).collect();
        if !flags.is_empty() {
            lines.push("To try it in the simulator, add:".to_owned());
            lines.push(verbatim(&flags.join(" ")));
        }
        lines
    }

    /// Returns a sentence for each cost, and one for the assumption.
    pub(crate) fn caveats(&self) -> Vec<String> {
        self.cost_lines().chain(self.assumption_line()).collect()
    }

    pub(crate) fn cost_lines(&self) -> impl Iterator<Item = String> {
        self.costs.iter().map(|cost| format!("Cost: {cost}."))
    }

    pub(crate) fn assumption_line(&self) -> Option<String> {
        let assumption = self.assumes.as_ref()?;
        Some(format!("The fix assumes that {assumption}."))
    }

    /// Says how to make the change with a docker command.
    fn command_lines(&self, has_cautions: bool) -> Vec<String> {
        let mut lines = Vec::new();
        if has_cautions && self.preparation.is_some() {
            lines.push(LABEL_CAUTION.to_owned());
        }
        if let Some(command) = &self.command {
            lines.push(verbatim(command));
        }
        lines
    }

    /// Says how to make the change in the stack files.
    fn stack_edit_lines(&self, has_cautions: bool) -> Vec<String> {
        let mut lines = Vec::new();
        if let Some(command) = &self.preparation {
            lines.push(if has_cautions {
                let cautions = self.label_cautions().join(" ");
                format!("First run the command below. {cautions}")
            } else {
                "First run:".to_owned()
            });
            lines.push(verbatim(command));
        }
        lines.extend(self.edits.iter().flat_map(StackEdit::lines));
        lines
    }
}

/// Formats a suggestion that no run has tested.
pub fn untested(advice: impl Display) -> String {
    format!("→ Not tested: {advice}.")
}

/// Returns the report lines for the fix that was found. Without a fix, they list the rejected and
/// untried changes.
pub(crate) fn trial_lines(
    fix: Option<&Advice>,
    rejected: &[String],
    untried: &[String],
) -> Vec<String> {
    if let Some(advice) = fix {
        return advice.lines();
    }

    let mut lines = Vec::new();
    if !rejected.is_empty() {
        let changes = rejected.join("; ");
        lines.push(format!("→ No fix was found. Tried: {changes}."));
    }
    if !untried.is_empty() {
        let changes = untried.join("; ");
        lines.push(format!(
            "Not tried, because they failed for similar findings: {changes}."
        ));
    }
    lines
}
