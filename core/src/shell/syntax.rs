//! The syntax tree of a script (POSIX.1 2.9). Bodies are shared, so that a running script is cheap
//! to copy.

use std::ops::Range;
use std::sync::Arc;

/// A list of commands: a typed line, the body of a loop, a whole file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Script {
    /// The pipelines, in order.
    pub items: Vec<Item>,
}

/// A pipeline in a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// The condition on the previous exit code.
    pub joint: ListOperator,
    /// `!`: whether its exit code is inverted.
    pub is_negated: bool,
    /// `&`
    pub is_background: bool,
    /// The commands, each reading the output of the one before.
    pub commands: Arc<[Arc<Command>]>,
    /// The bytes of the pipeline in the parsed text.
    pub range: Range<usize>,
}

/// The operator before a pipeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ListOperator {
    /// `;`, a new line, or nothing.
    Then,
    /// `&&`
    And,
    /// `||`
    Or,
}

/// A command with its redirections.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Command {
    /// The command.
    pub kind: CommandKind,
    /// In the order in which they apply.
    pub redirections: Vec<Redirection>,
}

/// The kinds of commands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CommandKind {
    /// `NAME=value program argument...`
    Simple {
        /// Variables for this command, or for the shell if there are no words.
        assignments: Vec<(String, Word)>,
        /// The program and its arguments.
        words: Vec<Word>,
    },
    /// `{ ...; }`
    Group(Arc<Script>),
    /// `( ... )`
    Subshell(Arc<Script>),
    /// `if`, `elif`, `else`: conditions with their bodies. `else` has an empty condition.
    If(Arc<[(Arc<Script>, Arc<Script>)]>),
    /// `while` and `until`
    While {
        /// Whether the keyword is `until`.
        is_until: bool,
        /// Runs before each iteration.
        condition: Arc<Script>,
        /// The commands of an iteration.
        body: Arc<Script>,
    },
    /// `for NAME in WORD...`
    For {
        /// The variable.
        name: String,
        /// The values that the variable takes.
        words: Vec<Word>,
        /// The commands of an iteration.
        body: Arc<Script>,
    },
    /// `case WORD in PATTERN) ... esac`
    Case {
        /// The value to match.
        word: Word,
        /// Patterns, and the commands that run if one matches.
        arms: Vec<(Vec<Word>, Arc<Script>)>,
    },
}

/// A redirection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Redirection {
    /// 0, 1 or 2.
    pub descriptor: u8,
    /// Where the descriptor leads.
    pub target: Target,
}

/// The target of a redirection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// `< FILE`
    Read(Word),
    /// `> FILE`
    Write(Word),
    /// `>> FILE`
    Append(Word),
    /// A here-document, or a here-string.
    Text(Word),
    /// `2>&1`: the current target of another descriptor.
    Copy(u8),
}

/// A word before expansion.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Word {
    /// The parts of the word, joined without spaces.
    pub parts: Vec<Part>,
}

/// A piece of a word.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// Whether the part is quoted: not split into fields, and no pattern.
    pub is_quoted: bool,
    /// The content of the part.
    pub kind: PartKind,
}

/// The value of a piece of a word.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PartKind {
    /// Literal text.
    Text(String),
    /// `$NAME`, or `${NAME}` with an operation.
    Variable(String, Option<(Expansion, Word)>),
    /// `$(...)`
    Command(Arc<Script>),
    /// `$((...))`
    Arithmetic(Word),
}

/// The operation of `${NAME...}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expansion {
    /// `${#NAME}`
    Length,
    /// `-`, or `:-` if an empty value counts as missing.
    Default(bool),
    /// `=`, `:=`
    Assign(bool),
    /// `?`, `:?`
    Require(bool),
    /// `+`, `:+`
    Alternative(bool),
    /// `#`, or `##` for the longest match.
    CutStart(bool),
    /// `%`, or `%%` for the longest match.
    CutEnd(bool),
}

impl Word {
    /// The text of a word of one part without variables, patterns, braces or a tilde.
    pub(super) fn plain(&self) -> Option<&str> {
        let [
            Part {
                kind: PartKind::Text(text),
                ..
            },
        ] = self.parts.as_slice()
        else {
            return None;
        };

        let is_special = |byte| matches!(byte, b'*' | b'?' | b'[' | b'{' | b'~');
        (!text.is_empty() && !text.bytes().any(is_special)).then_some(text)
    }

    /// The text of a word in which nothing is expanded.
    pub fn literal(&self) -> Option<String> {
        let texts = self.parts.iter().map(|part| match &part.kind {
            PartKind::Text(text) => Some(text.as_str()),
            _ => None,
        });
        texts.collect()
    }

    /// The text of a word without quotes, such as a reserved word or the name of a variable.
    pub(super) fn bare(&self) -> Option<&str> {
        match self.parts.as_slice() {
            [
                Part {
                    is_quoted: false,
                    kind: PartKind::Text(text),
                },
            ] => Some(text),
            _ => None,
        }
    }

    pub(super) fn push_text(&mut self, text: &str, is_quoted: bool) {
        if let Some(Part {
            is_quoted: is_last_quoted,
            kind: PartKind::Text(last),
        }) = self.parts.last_mut()
            && *is_last_quoted == is_quoted
        {
            last.push_str(text);
        } else {
            self.parts.push(Part {
                is_quoted,
                kind: PartKind::Text(text.to_owned()),
            });
        }
    }
}
