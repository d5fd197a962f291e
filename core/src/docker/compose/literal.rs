//! What a scalar of a stack file says literally, whatever its variables are.

use std::ops::Range;

use super::template::split_substitution;
use super::texts::{StackText, VariableInText};

/// Stands for a variable without a default in the literal text.
const VARIABLE: &str = "\u{fffc}";

/// A scalar with `$` for `$$`, and with its default or a mark for each variable.
#[derive(Debug, Default)]
pub(crate) struct LiteralText {
    pub(crate) text: String,
    /// Where the defaults of variables are in the text.
    pub(crate) defaults: Vec<VariableInText>,
    /// The parts of the text between the variables, and the defaults.
    pieces: Vec<LiteralPiece>,
    /// Where the text has a `$` that is written twice.
    escaped_dollars: Vec<usize>,
}

/// A part of a scalar that has no variable.
#[derive(Clone, Debug)]
pub(crate) struct LiteralPiece {
    pub(crate) in_literal: Range<usize>,
    pub(crate) in_written: Range<usize>,
}

impl StackText {
    /// Returns what the scalar says literally. The rest of a password after a lone `$` counts as
    /// literal, although docker takes it for a variable.
    pub(crate) fn literal(&self) -> LiteralText {
        let written = &self.written;
        let mut literal = LiteralText::default();
        let mut start = (0, 0);
        let mut at = 0;

        while let Some(offset) = written[at..].find('$') {
            literal.text += &written[at..at + offset];
            at += offset;
            let after_dollar = &written[at + 1..];

            match split_substitution(after_dollar) {
                Some((body, after)) if after_dollar.starts_with('{') || !self.is_stray(body) => {
                    literal.end_piece(start, at);
                    let body_start = at + 1 + usize::from(after_dollar.starts_with('{'));
                    literal.add_variable(body, body_start);
                    at = written.len() - after.len();
                    start = (literal.text.len(), at);
                }
                _ if after_dollar.starts_with('$') => {
                    literal.escaped_dollars.push(literal.text.len());
                    literal.text.push('$');
                    at += 2;
                }
                _ => {
                    literal.text.push('$');
                    at += 1;
                }
            }
        }

        literal.text += &written[at..];
        literal.end_piece(start, written.len());
        literal
    }
}

impl LiteralText {
    /// Ends the piece that began at these places of the literal and of the written text.
    fn end_piece(&mut self, (literal_start, written_start): (usize, usize), written_end: usize) {
        self.pieces.push(LiteralPiece {
            in_literal: literal_start..self.text.len(),
            in_written: written_start..written_end,
        });
    }

    /// Adds a substitution such as `NAME:-default`, which begins at `body_start` of the scalar.
    fn add_variable(&mut self, body: &str, body_start: usize) {
        let name = body.split([':', '-', '?']).next().unwrap_or_default();
        let operator = body[name.len()..].trim_start_matches(':');
        let Some(default) = operator.strip_prefix('-').filter(|it| !it.is_empty()) else {
            self.text += VARIABLE;
            return;
        };

        let body_end = body_start + body.len();
        let start = (self.text.len(), body_end - default.len());
        self.text += default;
        self.end_piece(start, body_end);
        self.defaults.push(VariableInText {
            name: name.to_owned(),
            range: start.0..self.text.len(),
        });
    }

    /// Returns the parts of a range of the text that have no variable.
    pub(crate) fn pieces_within(&self, range: &Range<usize>) -> impl Iterator<Item = LiteralPiece> {
        self.pieces.iter().filter_map(|piece| {
            let start = piece.in_literal.start.max(range.start);
            let end = piece.in_literal.end.min(range.end);
            (start < end).then(|| LiteralPiece {
                in_literal: start..end,
                in_written: self.written_place(piece, start)..self.written_place(piece, end),
            })
        })
    }

    /// Converts a place in a piece of the text to that in the scalar as it is written.
    fn written_place(&self, piece: &LiteralPiece, at: usize) -> usize {
        let dollars_before = |at: usize| self.escaped_dollars.partition_point(|&it| it < at);
        let escape_count = dollars_before(at) - dollars_before(piece.in_literal.start);
        piece.in_written.start + (at - piece.in_literal.start) + escape_count
    }
}
