//! Reads the options of any program, as `getopt_long` does, and refuses those that the program
//! lacks.

/// The options of a program, separated by blanks: `-q|--quiet -O= ~-4`.
///
/// The names of an option are joined by `|`, and the program asks for the first. `=` after them
/// means that it takes a value, and `~` before them that it has no effect here;
/// `docs/reference/ignored.md` says why. Three words change how arguments are read:
///
/// - `+`: options end at the first operand;
/// - `#`: a word is an operand if no letter follows its dashes, as in `-1`;
/// - `*`: every word is an operand.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OptionTable(pub(crate) &'static str);

/// Options with their values, in the order in which they were given, and the operands.
#[derive(Debug, Default)]
pub(crate) struct ParsedOptions {
    given: Vec<(&'static str, String)>,
    pub(crate) operands: Vec<String>,
}

/// Why arguments cannot be read, with the option as it was written.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum OptionError {
    Unknown(String),
    NoValue(String),
}

impl OptionError {
    /// What follows the name of the program in its message.
    pub(crate) fn text(&self) -> String {
        match self {
            Self::Unknown(option) => format!("{option} is not simulated"),
            Self::NoValue(option) => format!("{option} requires a value"),
        }
    }
}

impl OptionTable {
    /// The first name of an option, and whether it takes a value.
    fn find(self, name: &str) -> Option<(&'static str, bool)> {
        // Every probe of a health check reads its options, so only the rows that have the text are
        // taken apart.
        let mut rows = self
            .0
            .match_indices(name.chars().next_back()?)
            .filter_map(|(at, last)| {
                let end = at + last.len();
                let before = self.0[..end].strip_suffix(name)?;
                let start = before.rfind(' ').map_or(0, |blank| blank + 1);
                self.0[start..].split(' ').next()
            });
        rows.find_map(|row| {
            let mut names = row.trim_matches(['~', '=']).split('|').peekable();
            let first = *names.peek()?;
            names
                .any(|it| it == name)
                .then_some((first, row.ends_with('=')))
        })
    }

    /// Splits arguments into options and operands. `--` ends the options, and counts as one.
    pub(crate) fn read(self, arguments: &[String]) -> Result<ParsedOptions, OptionError> {
        let has = |name| self.find(name).is_some();
        let mut options = ParsedOptions::default();
        let (mut arguments, mut has_ended) = (arguments.iter(), has("*"));
        while let Some(argument) = arguments.next() {
            let name = argument.trim_start_matches('-');
            // Only shells have options that begin with a plus.
            let is_option = !has_ended
                && argument.len() > 1
                && (argument.starts_with('-') || argument.starts_with('+') && has("+e"));
            if is_option && argument == "--" {
                options.given.push(("--", String::new()));
                has_ended = true;
                continue;
            }
            if !is_option || has("#") && !name.starts_with(char::is_alphabetic) {
                options.operands.push(argument.clone());
                has_ended = has_ended || has("+");
                continue;
            }
            let (sign, mut rest) = argument.split_at(1);
            let is_long = rest.starts_with('-') || has(argument);
            while let Some(letter) = rest.chars().next() {
                let (name, attached) = if is_long {
                    rest = "";
                    let parts = argument.split_once('=');
                    let (name, value) = parts.unzip();
                    (name.unwrap_or(argument).to_owned(), value)
                } else {
                    rest = &rest[letter.len_utf8()..];
                    let attached = Some(rest).filter(|it| !it.is_empty());
                    (format!("{sign}{letter}"), attached)
                };
                let (first, value) = match self.find(&name) {
                    Some((first, true)) => {
                        rest = "";
                        let value = attached.or_else(|| arguments.next().map(String::as_str));
                        (first, value.ok_or(OptionError::NoValue(name))?)
                    }
                    Some((first, false)) if !is_long || attached.is_none() => (first, ""),
                    _ if is_long => return Err(OptionError::Unknown(argument.clone())),
                    _ => return Err(OptionError::Unknown(name)),
                };
                options.given.push((first, value.to_owned()));
            }
        }
        Ok(options)
    }

    /// All names of the options that have no effect.
    #[cfg(test)]
    pub(crate) fn ignored(self) -> impl Iterator<Item = &'static str> {
        let rows = self.0.split(' ').filter_map(|row| row.strip_prefix('~'));
        rows.flat_map(|row| row.trim_end_matches('=').split('|'))
    }
}

impl ParsedOptions {
    /// Each option by its first name, with its value.
    pub(crate) fn all(&self) -> impl DoubleEndedIterator<Item = (&'static str, &str)> {
        self.given.iter().map(|(name, value)| (*name, &**value))
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.value(name).is_some()
    }

    /// The last value of an option.
    pub(crate) fn value(&self, name: &str) -> Option<&str> {
        self.values(name).pop()
    }

    pub(crate) fn values(&self, name: &str) -> Vec<&str> {
        let given = self.all().filter(|(own, _)| *own == name);
        given.map(|(_, value)| value).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_are_read_as_getopt_reads_them() {
        const COMMON: &str = "-q|--quiet -O|--out= ~-nv";
        for (table, line, expected) in [
            (COMMON, "-qO- a", "-q -O:- | a"),
            (
                COMMON,
                "a --out b --out=c=d - --quiet",
                "-O:b -O:c=d -q | a -",
            ),
            (COMMON, "-nv -O -q -- -q", "-nv -O:-q -- | -q"),
            (COMMON, "+q", "| +q"),
            (COMMON, "-qé", "-é is not simulated"),
            (COMMON, "-n", "-n is not simulated"),
            (COMMON, "-1", "-1 is not simulated"),
            (COMMON, "--quiet=no", "--quiet=no is not simulated"),
            (COMMON, "-qO", "-O requires a value"),
            ("+ -q", "-q a -x", "-q | a -x"),
            ("# -q", "-1 --- -q", "-q | -1 ---"),
            ("*", "-x --", "| -x --"),
            ("+ -e +e +o=", "+eo a -e b", "+e +o:a -e | b"),
        ] {
            let words: Vec<String> = line.split(' ').map(str::to_owned).collect();
            let shown = match OptionTable(table).read(&words) {
                Ok(options) => {
                    let given = options.all().map(|(name, value)| match value {
                        "" => format!("{name} "),
                        value => format!("{name}:{value} "),
                    });
                    format!(
                        "{}| {}",
                        given.collect::<String>(),
                        options.operands.join(" ")
                    )
                }
                Err(error) => error.text(),
            };
            assert_eq!(shown, expected, "{line}");
        }
    }
}
