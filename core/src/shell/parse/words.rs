//! Parses words: quotes, variables, substitutions, here-documents (POSIX.1 2.2, 2.6, 2.7.4).

use std::sync::Arc;

use super::{ParseResult, Parser, SyntaxError, incomplete, is_name_byte, is_operator};
use crate::shell::syntax::{Expansion, Part, PartKind, Word};

/// The end of a word or of a part of it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum WordEnd {
    /// At a blank or an operator.
    Blank,
    /// At the closing quote.
    Quote,
    /// At the closing brace of `${...}`.
    Brace,
    /// At the end of the text.
    Text,
}

impl WordEnd {
    fn is_at(self, byte: u8) -> bool {
        match self {
            Self::Blank => is_operator(byte) || matches!(byte, b' ' | b'\t' | b'\r'),
            Self::Quote => byte == b'"',
            Self::Brace => byte == b'}',
            Self::Text => false,
        }
    }
}

impl<'t> Parser<'t> {
    /// Parses the here-document whose operator has been consumed. Its text begins on the next line.
    pub(super) fn here_document(&mut self) -> ParseResult<Word> {
        let strips_tabs = self.eat("-");
        let start = self.at;
        let operand = self.operand()?;
        let delimiter = operand.literal().unwrap_or_default();
        let Some(text) = self.take_document_text(&delimiter, strips_tabs) else {
            let message = format!("here-document without its end: a line `{delimiter}`");
            return incomplete(message, start);
        };

        // Quotes in the delimiter switch off expansion in the text.
        if operand.parts.iter().any(|part| part.is_quoted) {
            let mut word = Word::default();
            word.push_text(&text, true);
            return Ok(word);
        }
        self.embedded_text(&text)
    }

    /// Reads ahead to the line with the delimiter, if there is one, and moves `documents_end` past
    /// it. The parser stays in the line of the command.
    fn take_document_text(&mut self, delimiter: &str, strips_tabs: bool) -> Option<String> {
        // The here-documents of one line follow each other.
        let mut at = match self.documents_end {
            Some(end) => end,
            None => self.at + end_of_line(self.rest()),
        };
        let mut text = String::new();
        loop {
            let unread = &self.text[at.min(self.text.len())..];
            let line = unread.split_inclusive('\n').next()?;
            at += line.len();

            let line = if strips_tabs {
                line.trim_start_matches('\t')
            } else {
                line
            };
            if line.trim_end_matches(['\r', '\n']) == delimiter {
                break;
            }
            text.push_str(line);
        }
        self.documents_end = Some(at);
        Some(text)
    }

    /// Parses a separate text in which only `$`, `` ` `` and `\` are special.
    fn embedded_text(&self, text: &str) -> ParseResult<Word> {
        let mut word = Word::default();
        let mut parser = Parser {
            depth: self.depth + 1,
            ..Parser::new(text)
        };
        parser
            .parts(&mut word, WordEnd::Text, true)
            .map_err(|error| {
                // Offsets in the inner text are not valid in the outer one.
                error.map(|error| SyntaxError {
                    at: self.at,
                    ..error
                })
            })?;
        Ok(word)
    }

    pub(super) fn word(&mut self) -> ParseResult<Word> {
        let mut word = Word::default();
        self.parts(&mut word, WordEnd::Blank, false)?;
        if word.parts.is_empty() {
            return Err(self.unexpected());
        }
        Ok(word)
    }

    /// Appends to `word` the parts up to `end`. Consumes a closing quote or brace.
    /// `is_quoted` holds in double quotes, here-documents and `$((...))`.
    fn parts(&mut self, word: &mut Word, end: WordEnd, is_quoted: bool) -> ParseResult<()> {
        let start = self.at;
        self.descend()?;

        loop {
            let Some(byte) = self.peek() else {
                match end {
                    WordEnd::Blank | WordEnd::Text => break,
                    WordEnd::Quote => {
                        let message = "unterminated quote: the \" is not closed";
                        let quote_at = start - 1;
                        return incomplete(message, quote_at);
                    }
                    WordEnd::Brace => return incomplete("`${` without its `}`", start),
                }
            };
            if end.is_at(byte) {
                // A blank or an operator is not a part of the word.
                if end != WordEnd::Blank {
                    self.at += 1;
                }
                break;
            }

            match byte {
                b'\\' => self.escaped(word, end, is_quoted),
                b'$' => {
                    self.at += 1;
                    self.dollar(word, is_quoted)?;
                }
                b'`' => self.backquoted(word, end, is_quoted)?,
                b'\'' if !is_quoted => self.single_quoted(word)?,
                // In a here-document and in `$((...))`, a double quote is an ordinary character.
                b'"' if end != WordEnd::Text => self.double_quoted(word)?,
                _ => self.plain_text(word, is_quoted),
            }
        }

        self.depth -= 1;
        Ok(())
    }

    fn double_quoted(&mut self, word: &mut Word) -> ParseResult<()> {
        self.at += 1;

        // `""` is a word, too, but `"$@"` is none if there are no arguments.
        let quoted = self.rest();
        if !quoted.starts_with("$@\"") && !quoted.starts_with("${@}\"") {
            word.push_text("", true);
        }
        self.parts(word, WordEnd::Quote, true)
    }

    fn single_quoted(&mut self, word: &mut Word) -> ParseResult<()> {
        let inside = &self.rest()[1..];
        let Some(length) = inside.find('\'') else {
            return incomplete("unterminated quote: the ' is not closed", self.at);
        };

        word.push_text(&inside[..length], true);
        self.at += length + "''".len();
        Ok(())
    }

    /// Takes one character, and the letters and digits after it, which are never special.
    fn plain_text(&mut self, word: &mut Word, is_quoted: bool) {
        let start = self.at;
        self.next_char();
        self.at += self
            .rest()
            .bytes()
            .take_while(u8::is_ascii_alphanumeric)
            .count();
        word.push_text(&self.text[start..self.at], is_quoted);
    }

    /// Parses a backslash and the character that it escapes.
    fn escaped(&mut self, word: &mut Word, end: WordEnd, is_quoted: bool) {
        if self.eat_continuation() {
            return;
        }

        self.at += 1;
        let is_special = match self.peek() {
            // At the end of the text, a backslash is literal.
            None => false,
            Some(b'$' | b'`' | b'\\') => true,
            Some(b'"') => end != WordEnd::Text,
            Some(b'}') => end == WordEnd::Brace || !is_quoted,
            Some(_) => !is_quoted,
        };
        if !is_special {
            word.push_text("\\", true);
            return;
        }

        let start = self.at;
        self.next_char();
        word.push_text(&self.text[start..self.at], true);
    }

    /// Parses the expansion after a `$`.
    fn dollar(&mut self, word: &mut Word, is_quoted: bool) -> ParseResult<()> {
        let kind = if let Some(length) = length_of_arithmetic(self.rest()) {
            let inside = &self.rest()["((".len()..length - "))".len()];
            let inside = self.embedded_text(inside)?;
            self.at += length;
            PartKind::Arithmetic(inside)
        } else if self.eat("(") {
            let script = self.list(&[])?;
            if !self.eat(")") {
                return Err(self.unexpected());
            }
            PartKind::Command(Arc::new(script))
        } else if self.eat("{") {
            self.braces(is_quoted)?
        } else {
            match self.name() {
                "" => {
                    word.push_text("$", is_quoted);
                    return Ok(());
                }
                name => PartKind::Variable(name.to_owned(), None),
            }
        };

        word.parts.push(Part { is_quoted, kind });
        Ok(())
    }

    /// Parses the name of a variable, or a special parameter such as `?`.
    fn name(&mut self) -> &'t str {
        let rest = self.rest();
        let length = match rest.bytes().next() {
            Some(b'?' | b'!' | b'$' | b'#' | b'@' | b'*' | b'-' | b'0'..=b'9') => 1,
            _ => rest.bytes().take_while(|&byte| is_name_byte(byte)).count(),
        };
        self.at += length;
        &rest[..length]
    }

    /// Parses a name after `${`, where the number of an argument can have several digits.
    fn name_in_braces(&mut self) -> &'t str {
        let rest = self.rest();
        let digit_count = rest.bytes().take_while(u8::is_ascii_digit).count();
        if digit_count == 0 {
            return self.name();
        }

        self.at += digit_count;
        &rest[..digit_count]
    }

    /// Parses what follows `${`, including the closing brace.
    fn braces(&mut self, is_quoted: bool) -> ParseResult<PartKind> {
        let start = self.at;
        // `${#NAME}` is a length, but `${#}` is the parameter `#`.
        let is_length = !self.rest().starts_with("#}") && self.eat("#");
        let name = self.name_in_braces().to_owned();
        if is_length && self.eat("}") {
            let operation = Some((Expansion::Length, Word::default()));
            return Ok(PartKind::Variable(name, operation));
        }
        if self.eat("}") && !name.is_empty() {
            return Ok(PartKind::Variable(name, None));
        }

        let operation = self.expansion_operator(start)?;
        if name.is_empty() || is_length {
            self.at = start;
            return self.error("${...}: bad substitution");
        }

        // Quotes in a pattern are special even within double quotes.
        let is_pattern = matches!(operation, Expansion::CutStart(_) | Expansion::CutEnd(_));
        let mut operand = Word::default();
        self.parts(&mut operand, WordEnd::Brace, is_quoted && !is_pattern)?;
        Ok(PartKind::Variable(name, Some((operation, operand))))
    }

    /// Parses the operator after the name in a `${...}` whose inside begins at `start`.
    fn expansion_operator(&mut self, start: usize) -> ParseResult<Expansion> {
        let has_colon = self.eat(":");
        match self.next_char() {
            Some('-') => Ok(Expansion::Default(has_colon)),
            Some('=') => Ok(Expansion::Assign(has_colon)),
            Some('?') => Ok(Expansion::Require(has_colon)),
            Some('+') => Ok(Expansion::Alternative(has_colon)),
            Some('#') if !has_colon => Ok(Expansion::CutStart(self.eat("#"))),
            Some('%') if !has_colon => Ok(Expansion::CutEnd(self.eat("%"))),
            None => incomplete("`${` without its `}`", start),
            Some(_) => {
                self.at = start;
                let inside = self.rest().split(['}', '\n']).next().unwrap_or_default();
                self.refuse_bash_expansion(inside)?;
                self.error(format!("${{{inside}}}: bad substitution"))
            }
        }
    }

    /// Takes the text of `` `...` ``, and resolves its backslashes once. `end` is that of the
    /// enclosing text: as in bash, `\"` is an escape only directly within double quotes.
    fn take_backquoted_text(&mut self, end: WordEnd) -> ParseResult<String> {
        let is_escapable = |letter: char| match letter {
            '`' | '\\' | '$' => true,
            '"' => end == WordEnd::Quote,
            _ => false,
        };

        let start = self.at;
        self.at += 1;
        let mut text = String::new();
        loop {
            match self.next_char() {
                None => return incomplete("unterminated quote: the ` is not closed", start),
                Some('`') => return Ok(text),
                Some('\\') if self.rest().starts_with(is_escapable) => {
                    text.extend(self.next_char());
                }
                Some(letter) => text.push(letter),
            }
        }
    }

    /// Parses the command substitution `` `...` ``, and appends it to `word`.
    fn backquoted(&mut self, word: &mut Word, end: WordEnd, is_quoted: bool) -> ParseResult<()> {
        let start = self.at;
        let text = self.take_backquoted_text(end)?;

        let mut parser = Parser {
            depth: self.depth + 1,
            ..Parser::new(&text)
        };
        let script = parser.whole_script().map_err(|error| {
            // The quotes are closed, so more text cannot complete the commands in them.
            error.map(|error| SyntaxError {
                at: start,
                is_incomplete: false,
                ..error
            })
        })?;

        word.parts.push(Part {
            is_quoted,
            kind: PartKind::Command(Arc::new(script)),
        });
        Ok(())
    }
}

/// The length of a line with its newline. Newlines that are quoted or escaped do not end it.
fn end_of_line(text: &str) -> usize {
    let mut quote = None;
    let mut bytes = text.bytes().enumerate();
    while let Some((at, byte)) = bytes.next() {
        match (quote, byte) {
            (None | Some(b'"'), b'\\') => {
                bytes.next();
            }
            (None, b'\'' | b'"') => quote = Some(byte),
            (Some(open), byte) if open == byte => quote = None,
            (None, b'\n') => return at + 1,
            _ => {}
        }
    }
    text.len()
}

/// The length of the `((...))` at the start of a text.
fn length_of_arithmetic(text: &str) -> Option<usize> {
    if !text.starts_with("((") {
        return None;
    }
    let mut depth = 0_u32;
    for (at, byte) in text.bytes().enumerate() {
        match byte {
            b'(' => depth += 1,
            b')' => depth -= 1,
            _ => {}
        }
        if depth == 0 {
            return text[..at].ends_with(')').then_some(at + 1);
        }
    }
    None
}
