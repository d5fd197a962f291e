//! Fits the texts of a lesson to the terminal: wraps them at words, and shows a screenful at a
//! time.
//!
//! It reads no keys. The rest of a text waits for the next line at the prompt, so a command is
//! never swallowed.

use std::collections::VecDeque;
use std::io::{self, IsTerminal as _};

use unicode_width::UnicodeWidthStr as _;

/// The rows for the typed line, the notes on the clock and that there is more, and the next prompt.
const SPARE_ROW_COUNT: usize = 4;
/// Longer lines are hard to read.
const WIDTH_MAX: usize = 100;

/// The lines that have not been shown yet.
#[derive(Default)]
pub(super) struct Pager(VecDeque<String>);

/// The columns and rows of the terminal, if the output goes to one.
fn size() -> Option<(usize, usize)> {
    terminal_size::terminal_size_of(io::stdout())
        .map(|(width, height)| (width.0.into(), height.0.into()))
}

/// A paragraph after a prefix, with a line break at its end. Further lines are indented as far as
/// the prefix.
pub(super) fn prose(prefix: &str, text: &str) -> String {
    wrap(
        prefix,
        text,
        size().map_or(usize::MAX, |it| it.0.min(WIDTH_MAX)),
    )
}

fn wrap(prefix: &str, text: &str, width: usize) -> String {
    let (mut all, indent) = (prefix.to_owned(), prefix.width());
    let line_break = format!("\n{:indent$}", "");
    for (index, line) in text.trim().lines().enumerate() {
        all += if index > 0 { &line_break } else { "" };
        let mut column = indent;
        for (index, word) in line.split(' ').enumerate() {
            if index > 0 && column + 1 + word.width() > width {
                all += &line_break;
                column = indent;
            } else if index > 0 {
                all.push(' ');
                column += 1;
            }
            all += word;
            column += word.width();
        }
    }
    all + "\n"
}

impl Pager {
    pub(super) fn has_more(&self) -> bool {
        !self.0.is_empty()
    }

    /// Everything that waits, at once.
    pub(super) fn rest(&mut self) -> String {
        self.0.drain(..).collect()
    }

    /// Adds a text, and returns the next screenful. `more` ends it if something is left.
    pub(super) fn show(&mut self, text: &str, more: &str) -> String {
        self.0.extend(text.split_inclusive('\n').map(str::to_owned));
        match size().filter(|_| io::stdin().is_terminal()) {
            Some((width, height)) => self.page(width, height, more),
            None => self.rest(),
        }
    }

    fn page(&mut self, width: usize, height: usize, more: &str) -> String {
        let mut row_count = SPARE_ROW_COUNT;
        let overflow = self.0.iter().position(|line| {
            row_count += line.trim_end().width().div_ceil(width.max(1)).max(1);
            row_count > height && !line.trim().is_empty()
        });
        let Some(overflow) = overflow else {
            return self.rest();
        };
        let paragraph = self
            .0
            .range(..overflow)
            .rposition(|it| it.trim().is_empty())
            .filter(|at| *at > overflow / 3);
        let page: String = self
            .0
            .drain(..paragraph.map_or(overflow.max(1), |at| at + 1))
            .collect();
        format!("{page}{more}\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn korean_letters_take_two_columns() {
        assert_eq!(
            wrap("· ", "스웜이 새 태스크를 시작합니다", 20),
            "· 스웜이 새 태스크를\n  시작합니다\n"
        );
    }

    #[test]
    fn a_page_ends_with_a_paragraph_and_counts_long_lines_twice() {
        let lines = "a\nb\n\n0123456789x\nc\n\n".split_inclusive('\n');
        let mut pager = Pager(lines.map(str::to_owned).collect());
        assert_eq!(pager.page(10, 9, "more"), "a\nb\n\nmore\n");
        assert_eq!(pager.page(10, 9, "more"), "0123456789x\nc\n\n");
        assert!(!pager.has_more());
    }
}
