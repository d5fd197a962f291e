//! Measures, pads and wraps text by the cells that it takes in a terminal. A Korean letter takes
//! two cells, and a combining accent none.
//!
//! What imitates docker or a program of the shell does not come here, since those count characters.

use std::fmt;

use textwrap::core::Fragment;
use textwrap::wrap_algorithms::wrap_first_fit;
use unicode_width::UnicodeWidthStr;

/// Returns how many cells a text takes.
pub fn width_of(text: &str) -> usize {
    if text.is_ascii() {
        text.len()
    } else {
        width_beyond_ascii(text)
    }
}

/// This is a function of its own so that the page can load the tables of Unicode after its start.
#[inline(never)]
fn width_beyond_ascii(text: &str) -> usize {
    UnicodeWidthStr::width(text)
}

/// Returns a text with as many spaces after it as fill `width` cells.
pub fn left_aligned(text: &str, width: usize) -> impl fmt::Display {
    let padding = width.saturating_sub(width_of(text));
    fmt::from_fn(move |f| write!(f, "{text}{:padding$}", ""))
}

/// Returns a text with as many spaces before it as fill `width` cells.
pub(crate) fn right_aligned(text: &str, width: usize) -> impl fmt::Display {
    let padding = width.saturating_sub(width_of(text));
    fmt::from_fn(move |f| write!(f, "{:padding$}{text}", ""))
}

/// Joins pieces of text with `separator`, into lines of up to `first_width` cells for the first
/// line and `later_width` for the others. A piece is never broken, and there is at least one line.
pub fn fill_lines(
    pieces: &[&str],
    separator: &str,
    first_width: usize,
    later_width: usize,
) -> Vec<String> {
    let separator_width = to_float(width_of(separator));
    let fragments: Vec<UnbrokenPiece<'_>> = pieces
        .iter()
        .map(|text| UnbrokenPiece {
            text,
            width: to_float(width_of(text)),
            separator_width,
        })
        .collect();

    let join = |line: &[UnbrokenPiece<'_>]| {
        let texts: Vec<&str> = line.iter().map(|piece| piece.text).collect();
        texts.join(separator)
    };
    let lines = wrap_first_fit(&fragments, &[to_float(first_width), to_float(later_width)]);
    lines.into_iter().map(join).collect()
}

/// A piece of text that stays on one line, such as a word or a command in backquotes.
#[derive(Debug)]
struct UnbrokenPiece<'t> {
    text: &'t str,
    width: f64,
    separator_width: f64,
}

impl Fragment for UnbrokenPiece<'_> {
    fn width(&self) -> f64 {
        self.width
    }

    fn whitespace_width(&self) -> f64 {
        self.separator_width
    }

    fn penalty_width(&self) -> f64 {
        0.0
    }
}

/// `textwrap` takes widths as floats. Whole numbers of this size add up exactly on every machine.
fn to_float(width: usize) -> f64 {
    f64::from(u32::try_from(width).unwrap_or(u32::MAX))
}
