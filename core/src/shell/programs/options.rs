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

/// An option in an [`OptionTable`].
struct OptionTableRow {
    first_name: &'static str,
    takes_value: bool,
}

/// The arguments that have not been read yet.
type UnreadArguments<'a> = std::slice::Iter<'a, String>;

impl OptionTable {
    fn find(self, name: &str) -> Option<OptionTableRow> {
        let Self(table) = self;

        // Every probe of a health check reads its options, so only the rows that have the text are
        // taken apart.
        let last_letter = name.chars().next_back()?;
        let mut rows = table.match_indices(last_letter).filter_map(|(at, letter)| {
            let before = table[..at + letter.len()].strip_suffix(name)?;
            let row_start = before.rfind(' ').map_or(0, |blank| blank + 1);
            table[row_start..].split(' ').next()
        });

        rows.find_map(|row| {
            let mut names = row.trim_matches(['~', '=']).split('|').peekable();
            let first_name = *names.peek()?;
            names.any(|it| it == name).then_some(OptionTableRow {
                first_name,
                takes_value: row.ends_with('='),
            })
        })
    }

    fn has(self, name: &str) -> bool {
        self.find(name).is_some()
    }

    /// Splits arguments into options and operands. `--` ends the options, and counts as one.
    pub(crate) fn read(self, arguments: &[String]) -> Result<ParsedOptions, OptionError> {
        let mut options = ParsedOptions::default();
        let mut have_options_ended = self.has("*");

        let mut unread = arguments.iter();
        while let Some(argument) = unread.next() {
            if !have_options_ended && argument == "--" {
                options.push("--", "");
                have_options_ended = true;
            } else if have_options_ended || self.is_operand(argument) {
                options.operands.push(argument.clone());
                have_options_ended = have_options_ended || self.has("+");
            } else if argument[1..].starts_with('-') || self.has(argument) {
                self.read_whole_word(argument, &mut unread, &mut options)?;
            } else {
                self.read_letters(argument, &mut unread, &mut options)?;
            }
        }
        Ok(options)
    }

    fn is_operand(self, argument: &str) -> bool {
        // Only shells have options that begin with a plus.
        let has_sign = argument.starts_with('-') || (argument.starts_with('+') && self.has("+e"));
        if !has_sign || argument.len() == 1 {
            return true;
        }

        let has_letter = argument
            .trim_start_matches('-')
            .starts_with(char::is_alphabetic);
        !has_letter && self.has("#")
    }

    /// Reads a word that is one option: `--name`, `--name=value`, or a name such as `-nv`.
    fn read_whole_word(
        self,
        argument: &str,
        unread: &mut UnreadArguments<'_>,
        options: &mut ParsedOptions,
    ) -> Result<(), OptionError> {
        let (name, attached) = match argument.split_once('=') {
            Some((name, value)) => (name, Some(value)),
            None => (argument, None),
        };
        let unknown = || OptionError::Unknown(argument.to_owned());
        let row = self.find(name).ok_or_else(unknown)?;

        let value = match attached {
            Some(value) if row.takes_value => value,
            Some(_) => return Err(unknown()),
            None if row.takes_value => next_value(name, unread)?,
            None => "",
        };
        options.push(row.first_name, value);
        Ok(())
    }

    /// Reads a word such as `-qO-`, in which each letter is an option until one takes a value.
    fn read_letters(
        self,
        argument: &str,
        unread: &mut UnreadArguments<'_>,
        options: &mut ParsedOptions,
    ) -> Result<(), OptionError> {
        let (sign, letters) = argument.split_at(1);
        for (at, letter) in letters.char_indices() {
            let name = format!("{sign}{letter}");
            let Some(row) = self.find(&name) else {
                return Err(OptionError::Unknown(name));
            };

            if row.takes_value {
                let value = match &letters[at + letter.len_utf8()..] {
                    "" => next_value(&name, unread)?,
                    attached => attached,
                };
                options.push(row.first_name, value);
                break;
            }
            options.push(row.first_name, "");
        }
        Ok(())
    }

    /// All names of the options that have no effect.
    #[cfg(test)]
    pub(crate) fn ignored(self) -> impl Iterator<Item = &'static str> {
        let rows = self.0.split(' ').filter_map(|row| row.strip_prefix('~'));
        rows.flat_map(|row| row.trim_end_matches('=').split('|'))
    }
}

/// Takes the next argument as the value of an option.
fn next_value<'a>(option: &str, unread: &mut UnreadArguments<'a>) -> Result<&'a str, OptionError> {
    match unread.next() {
        Some(value) => Ok(value),
        None => Err(OptionError::NoValue(option.to_owned())),
    }
}

impl ParsedOptions {
    fn push(&mut self, name: &'static str, value: &str) {
        self.given.push((name, value.to_owned()));
    }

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
        self.all()
            .filter(|(option, _)| *option == name)
            .map(|(_, value)| value)
            .collect()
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
