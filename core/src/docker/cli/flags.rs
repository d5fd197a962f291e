//! Flag parsing like pflag, with pflag's error messages.
//!
//! Upstream: `spf13/pflag flag.go`. A value is parsed as soon as its flag is met, so the first
//! error of a line is the one that is reported. Left out: the deprecation notice of `-h`.

use super::values::{self, FlagValue, ListFilter};

/// A flag of a command.
#[derive(Clone, Copy, Debug)]
pub struct Flag {
    /// The flag's name, without dashes.
    pub name: &'static str,
    /// The flag's one-letter name.
    pub short: Option<char>,
    /// How its value is read.
    pub kind: FlagKind,
}

/// How the value of a flag is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FlagKind {
    /// `true` or `false`; present alone means true.
    Bool,
    /// Any text.
    Text,
    /// A list: one value each time.
    List(ItemKind),
    /// A list: values with commas between them.
    Strings,
    /// Subnets (`10.0.0.0/8`) with commas between them.
    Subnets,
    /// A signed number.
    Int,
    /// A number.
    Uint,
    /// A ratio, as a decimal.
    Ratio,
    /// A duration in Go's format, such as `1m30s`.
    Duration,
    /// A duration that may be negative.
    SignedDuration,
    /// An amount of CPU.
    Cpu,
    /// An amount of memory.
    Bytes,
    /// A command line as one argument.
    Words,
    /// `name=value` of a filter.
    Filter,
    /// A published port.
    Port,
    /// A mount.
    Mount,
    /// A network.
    Network,
    /// A placement preference.
    Preference,
    /// A secret or a config.
    Reference(ReferenceKind),
    /// A ulimit.
    Ulimit,
    /// A Windows credential spec.
    CredentialSpec,
    /// An external certificate authority.
    ExternalCa,
}

/// The kind of each value of a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ItemKind {
    /// Any text.
    Any,
    /// `key=value` with a key.
    Label,
    /// `KEY=value` or `KEY`.
    Env,
    /// `host:ip` or `host=ip`.
    Host,
    /// An IP address.
    Ip,
    /// A domain.
    Domain,
    /// `kind=amount`.
    GenericResource,
}

/// The object that a reference names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReferenceKind {
    /// A secret.
    Secret,
    /// A config.
    Config,
}

impl FlagKind {
    /// The kind of a flag by the word after its name in the help; a flag without one is a boolean.
    fn from_help(word: &str) -> Self {
        match word {
            "" => Self::Bool,
            "list" | "map" => Self::List(ItemKind::Any),
            "strings" => Self::Strings,
            "ipNetSlice" => Self::Subnets,
            "int" => Self::Int,
            "uint" | "uint32" => Self::Uint,
            "float" => Self::Ratio,
            "duration" => Self::Duration,
            "decimal" => Self::Cpu,
            "bytes" => Self::Bytes,
            "command" => Self::Words,
            "filter" => Self::Filter,
            "port" => Self::Port,
            "mount" => Self::Mount,
            "network" => Self::Network,
            "pref" => Self::Preference,
            "secret" => Self::Reference(ReferenceKind::Secret),
            "config" => Self::Reference(ReferenceKind::Config),
            "ulimit" => Self::Ulimit,
            "credential-spec" => Self::CredentialSpec,
            "external-ca" => Self::ExternalCa,
            // `string`, `pem-file`, `node-addr`.
            _ => Self::Text,
        }
    }
}

impl Flag {
    /// Parses a row of the help, such as `  -d, --detach` or `      --name string   Service name`.
    /// `None` for the continuation lines of a long description.
    pub(super) fn from_help(row: &'static str) -> Option<Self> {
        let row = row.strip_prefix("  ")?;
        let (short, row) = match row.strip_prefix('-') {
            Some(row) => (row.chars().next(), row.get("d, ".len()..)?),
            None => (None, row.strip_prefix("    ")?),
        };

        let (name, after_name) = row.strip_prefix("--")?.split_once(' ')?;
        let type_word = after_name.split(' ').next().unwrap_or_default();
        let kind = FlagKind::from_help(type_word);
        Some(Self { name, short, kind })
    }

    /// Whether the flag may be given without a value.
    pub(crate) fn stands_alone(&self) -> bool {
        self.kind == FlagKind::Bool
    }
}

/// `--help`, which every command has and no help lists.
const HELP: Flag = Flag {
    name: "help",
    short: Some('h'),
    kind: FlagKind::Bool,
};

/// The flags that were given and the arguments that are left.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Matches {
    given: Vec<(&'static str, FlagValue)>,
    /// The positional arguments.
    pub args: Vec<String>,
    /// The client that has read them.
    pub(super) client: super::ClientRelease,
}

/// An error in the flags of a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FlagError {
    /// The error message of pflag.
    pub message: String,
    /// The name of a flag that does not exist.
    pub unknown: Option<String>,
}

impl FlagError {
    fn new(message: String) -> Self {
        Self {
            message,
            unknown: None,
        }
    }
}

/// Parses the flags of a command. Where flags may not be `interspersed`, the first argument ends
/// them; `--` always does.
pub(crate) fn parse(
    flags: &[Flag],
    interspersed: bool,
    words: &[String],
) -> Result<Matches, FlagError> {
    let mut matches = Matches::default();
    let mut next_words = words.iter().map(String::as_str);
    while let Some(word) = next_words.next() {
        if let Some(long) = word.strip_prefix("--") {
            if long.is_empty() {
                matches.args.extend(next_words.map(str::to_owned));
                break;
            }
            matches.read_long(flags, long, &mut next_words)?;
        } else if word.len() > 1 && word.starts_with('-') {
            matches.read_short(flags, &word[1..], &mut next_words)?;
        } else {
            matches.args.push(word.to_owned());
            if !interspersed {
                matches.args.extend(next_words.map(str::to_owned));
                break;
            }
        }
    }
    Ok(matches)
}

impl Matches {
    /// Reads `--name`, `--name=value` or `--name value`. `word` lacks the dashes.
    fn read_long<'a>(
        &mut self,
        flags: &[Flag],
        word: &str,
        next_words: &mut impl Iterator<Item = &'a str>,
    ) -> Result<(), FlagError> {
        if word.starts_with(['-', '=']) {
            return Err(FlagError::new(format!("bad flag syntax: --{word}")));
        }

        let (name, value) = match word.split_once('=') {
            Some((name, value)) => (name, Some(value)),
            None => (word, None),
        };
        let Some(flag) = find(flags, |flag| flag.name == name) else {
            return Err(FlagError {
                message: format!("unknown flag: --{name}"),
                unknown: Some(name.to_owned()),
            });
        };

        let value = match value {
            Some(value) => value,
            None if flag.stands_alone() => "true",
            None => next_words
                .next()
                .ok_or_else(|| FlagError::new(format!("flag needs an argument: --{name}")))?,
        };
        self.set(&flag, value)
    }

    /// Reads one-letter flags, as in `-dit`. The last may have a value: `-p=80`, `-p80` or `-p 80`.
    /// `word` lacks the dash.
    fn read_short<'a>(
        &mut self,
        flags: &[Flag],
        word: &str,
        next_words: &mut impl Iterator<Item = &'a str>,
    ) -> Result<(), FlagError> {
        let mut letters = word;
        while let Some(letter) = letters.chars().next() {
            let after = &letters[letter.len_utf8()..];
            let Some(flag) = find(flags, |flag| flag.short == Some(letter)) else {
                let message = format!("unknown shorthand flag: {letter:?} in -{letters}");
                return Err(FlagError::new(message));
            };

            let assigned = after.strip_prefix('=').filter(|value| !value.is_empty());
            if let Some(value) = assigned {
                return self.set(&flag, value);
            }
            if flag.stands_alone() {
                self.set(&flag, "true")?;
                letters = after;
                continue;
            }
            if !after.is_empty() {
                return self.set(&flag, after);
            }
            let missing =
                || FlagError::new(format!("flag needs an argument: {letter:?} in -{letters}"));
            return self.set(&flag, next_words.next().ok_or_else(missing)?);
        }
        Ok(())
    }

    fn set(&mut self, flag: &Flag, text: &str) -> Result<(), FlagError> {
        let value = values::read(flag.kind, text).map_err(|reason| {
            let name = match flag.short {
                Some(short) => format!("-{short}, --{}", flag.name),
                None => format!("--{}", flag.name),
            };
            FlagError::new(format!(
                "invalid argument {text:?} for \"{name}\" flag: {reason}"
            ))
        })?;
        self.given.push((flag.name, value));
        Ok(())
    }

    /// Whether a flag of a family was given: `--update-delay` is of the family `update`.
    pub(crate) fn changed_family(&self, family: &str) -> bool {
        self.names()
            .filter_map(|name| name.strip_prefix(family))
            .any(|suffix| suffix.starts_with('-'))
    }

    /// Whether a flag was given at all.
    pub fn changed(&self, name: &str) -> bool {
        self.given.iter().any(|(given, _)| *given == name)
    }

    /// Whether no flag was given.
    pub fn is_empty(&self) -> bool {
        self.given.is_empty()
    }

    /// The names of the flags that were given, in the order of the line.
    pub fn names(&self) -> impl Iterator<Item = &'static str> {
        self.given.iter().map(|(name, _)| *name)
    }

    /// Changes the values that were given, one after the other.
    pub(super) fn edit<E>(
        &mut self,
        mut edit: impl FnMut(&str, &mut FlagValue) -> Result<(), E>,
    ) -> Result<(), E> {
        self.given
            .iter_mut()
            .try_for_each(|(name, value)| edit(name, value))
    }

    /// The conditions of `--filter`.
    pub fn filters(&self) -> Vec<ListFilter> {
        self.all("filter")
            .filter_map(|value| match value {
                FlagValue::Filter(filter) => Some(filter.clone()),
                _ => None,
            })
            .collect()
    }

    /// Every value that a flag was given, in the order of the line.
    pub fn all<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a FlagValue> {
        self.given
            .iter()
            .filter(move |(given, _)| *given == name)
            .map(|(_, value)| value)
    }

    /// The last value of a flag, which is the effective one.
    pub fn last(&self, name: &str) -> Option<&FlagValue> {
        self.given
            .iter()
            .rev()
            .find(|(given, _)| *given == name)
            .map(|(_, value)| value)
    }

    /// A boolean, false by default.
    pub fn flag(&self, name: &str) -> bool {
        self.bool(name).unwrap_or(false)
    }

    /// A boolean, if it was given.
    pub fn bool(&self, name: &str) -> Option<bool> {
        match self.last(name)? {
            FlagValue::Bool(value) => Some(*value),
            _ => None,
        }
    }

    /// A text, if it was given.
    pub fn text(&self, name: &str) -> Option<String> {
        match self.last(name)? {
            FlagValue::Text(text) => Some(text.clone()),
            _ => None,
        }
    }

    /// A text; empty unless given.
    pub(crate) fn text_or_empty(&self, name: &str) -> String {
        self.text(name).unwrap_or_default()
    }

    /// Each flag that was given, with its value.
    pub(crate) fn given(&self) -> impl Iterator<Item = (&'static str, &FlagValue)> {
        self.given.iter().map(|(name, value)| (*name, value))
    }

    /// The texts of a list.
    pub fn texts(&self, name: &str) -> Vec<String> {
        let mut texts = Vec::new();
        for value in self.all(name) {
            match value {
                FlagValue::Text(text) => texts.push(text.clone()),
                FlagValue::Texts(more) => texts.extend(more.iter().cloned()),
                _ => {}
            }
        }
        texts
    }

    /// A number, if it was given.
    pub(crate) fn uint(&self, name: &str) -> Option<u64> {
        match self.last(name)? {
            FlagValue::Uint(value) => Some(*value),
            _ => None,
        }
    }

    /// A signed number (CPU and memory too), if it was given.
    pub(crate) fn int(&self, name: &str) -> Option<i64> {
        match self.last(name)? {
            FlagValue::Int(value) => Some(*value),
            _ => None,
        }
    }

    /// A duration in nanoseconds, if it was given.
    pub(crate) fn nanos(&self, name: &str) -> Option<u64> {
        match self.last(name)? {
            FlagValue::Nanos(value) => Some(*value),
            FlagValue::Int(value) => u64::try_from(*value).ok(),
            _ => None,
        }
    }

    /// Returns the matches without any use of this flag.
    pub(super) fn without(mut self, name: &str) -> Self {
        self.given.retain(|(flag, _)| *flag != name);
        self
    }

    /// A ratio, if it was given.
    pub fn ratio(&self, name: &str) -> Option<f32> {
        match self.last(name)? {
            FlagValue::Ratio(value) => Some(*value),
            _ => None,
        }
    }
}

fn find(flags: &[Flag], test: impl Fn(&Flag) -> bool) -> Option<Flag> {
    flags.iter().copied().chain([HELP]).find(test)
}
