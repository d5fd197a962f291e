//! Recognises the syntax of bash that is not simulated, so that it is not called a mistake.
//!
//! Each check looks at the text where the parser stands, and consumes nothing.

use super::{ParseResult, Parser, is_end_of_word, is_name, is_name_byte};
use crate::shell::syntax::Word;

const ARRAYS: &str = "arrays are not simulated: keep the words in one variable, as in X=\"a b\"";

impl Parser<'_> {
    /// Checks the beginning of a command.
    pub(super) fn refuse_bash_command(&self) -> ParseResult<()> {
        let word = self.peek_word();
        let after = self.rest()[word.len()..].trim_start_matches([' ', '\t']);
        let next_word = after.split(is_end_of_word).next().unwrap_or_default();
        let is_compound = after.starts_with('(')
            || matches!(next_word, "{" | "case" | "for" | "if" | "until" | "while");

        match word {
            "[[" | "coproc" | "function" | "select" => {
                self.unsupported(format!("`{word}` is not simulated: a POSIX shell has none"))
            }
            "" if after.starts_with("((") => {
                self.unsupported("`((` is not simulated: write `$((...))` or `[ ... ]`")
            }
            "for" if after.starts_with("((") => {
                self.unsupported("`for ((` is not simulated: write `for i in $(seq 1 3)`")
            }
            "time" if is_compound => {
                self.unsupported("`time` before a loop or a group is not simulated: leave it out")
            }
            _ => Ok(()),
        }
    }

    /// Checks for a parenthesis after the `words` of a simple command.
    pub(super) fn refuse_function_or_array(&self, words: &[Word]) -> ParseResult<()> {
        if !self.rest().starts_with('(') {
            return Ok(());
        }

        let last = self.text[..self.at]
            .rsplit(is_end_of_word)
            .next()
            .unwrap_or_default();
        let is_assigned = last
            .strip_suffix('=')
            .is_some_and(|it| is_name(it.trim_end_matches('+')));
        let declares = matches!(
            words.first().and_then(Word::bare),
            Some("declare" | "export" | "local" | "readonly" | "typeset")
        );

        // `X+=` is no assignment in POSIX, so it has become the only word.
        if is_assigned && (words.len() <= 1 || declares) {
            self.unsupported(ARRAYS)
        } else if words.len() == 1 {
            self.unsupported("functions are not simulated: type the commands themselves")
        } else {
            Ok(())
        }
    }

    /// Checks a redirection or its operand.
    pub(super) fn refuse_bash_redirection(&self) -> ParseResult<()> {
        match self.rest().get(..2) {
            Some(sign @ ("<(" | ">(")) => self.unsupported(format!(
                "`{sign}...)` is not simulated: use a pipe or a file"
            )),
            _ => Ok(()),
        }
    }

    /// Checks the end of a command or of a branch, inside `case`.
    pub(super) fn refuse_case_fallthrough(&self) -> ParseResult<()> {
        if self.is_in_case
            && self.text[..self.at].ends_with(';')
            && self.rest().starts_with('&')
            && !self.rest().starts_with("&>")
        {
            return self.unsupported("`;&` and `;;&` are not simulated: end the branch with `;;`");
        }
        Ok(())
    }

    /// Checks the inside of a `${...}` that is not valid in POSIX.
    pub(super) fn refuse_bash_expansion(&self, inside: &str) -> ParseResult<()> {
        let parameter = inside.strip_prefix(['#', '!']).unwrap_or(inside);
        let name_length = match parameter.bytes().next() {
            Some(b'@' | b'*') => 1,
            _ => parameter.bytes().take_while(|&it| is_name_byte(it)).count(),
        };
        let (name, operation) = parameter.split_at(name_length);

        if name.is_empty() || operation == ":" {
            Ok(())
        } else if operation.starts_with('[') {
            self.unsupported(ARRAYS)
        } else if inside.starts_with('!') || operation.starts_with(['/', ':', '^', ',', '@']) {
            self.unsupported(format!(
                "`${{{inside}}}` is not simulated: a POSIX shell has none"
            ))
        } else {
            Ok(())
        }
    }
}
