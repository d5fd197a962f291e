//! Fits the texts of a lesson to the terminal: wraps them at words, and shows a screenful at a
//! time.
//!
//! The pager reads no keys. The rest of a text waits for the next line at the prompt, so a command
//! is never swallowed.

use std::collections::VecDeque;
use std::io::{self, IsTerminal as _};

use terminal_size::{Height, Width};
use unicode_width::UnicodeWidthStr as _;

/// The rows for the typed line, the notes on the clock and that there is more, and the next prompt.
const SPARE_ROW_COUNT: usize = 4;
/// Longer lines are hard to read.
const WIDTH_MAX: usize = 100;

#[derive(Default)]
pub(super) struct Pager {
    /// The lines that have not been shown yet.
    unread: VecDeque<String>,
}

/// The columns and rows of the terminal, if the output goes to one.
fn size() -> Option<(usize, usize)> {
    let (Width(columns), Height(rows)) = terminal_size::terminal_size_of(io::stdout())?;
    Some((columns.into(), rows.into()))
}

/// A paragraph after a prefix, with a line break at its end. Further lines are indented as far as
/// the prefix.
pub(super) fn prose(prefix: &str, text: &str) -> String {
    let width = size().map_or(usize::MAX, |(columns, _)| columns.min(WIDTH_MAX));
    wrap(prefix, text, width)
}

fn wrap(prefix: &str, text: &str, width: usize) -> String {
    let indent = prefix.width();
    let line_break = format!("\n{:indent$}", "");

    let mut wrapped = prefix.to_owned();
    for (line_index, line) in text.trim().lines().enumerate() {
        if line_index > 0 {
            wrapped += &line_break;
        }

        let mut column = indent;
        for (word_index, word) in line.split(' ').enumerate() {
            if word_index > 0 && column + 1 + word.width() > width {
                wrapped += &line_break;
                column = indent;
            } else if word_index > 0 {
                wrapped.push(' ');
                column += 1;
            }
            wrapped += word;
            column += word.width();
        }
    }
    wrapped + "\n"
}

impl Pager {
    pub(super) fn has_more(&self) -> bool {
        !self.unread.is_empty()
    }

    /// Takes all unread lines at once.
    pub(super) fn take_unread(&mut self) -> String {
        self.unread.drain(..).collect()
    }

    /// Adds a text, and returns the next screenful. `more` ends it if something is left.
    pub(super) fn show(&mut self, text: &str, more: &str) -> String {
        self.unread
            .extend(text.split_inclusive('\n').map(str::to_owned));
        match size() {
            Some((width, height)) if io::stdin().is_terminal() => self.page(width, height, more),
            _ => self.take_unread(),
        }
    }

    fn page(&mut self, width: usize, height: usize, more: &str) -> String {
        let Some(overflow) = self.first_line_beyond(width, height) else {
            return self.take_unread();
        };

        // A page ends with a paragraph, unless that leaves only a third of it.
        let last_blank = self
            .unread
            .range(..overflow)
            .rposition(|line| line.trim().is_empty());
        let line_count = match last_blank {
            Some(blank) if blank > overflow / 3 => blank + 1,
            _ => overflow.max(1),
        };

        let page: String = self.unread.drain(..line_count).collect();
        format!("{page}{more}\n")
    }

    /// Returns the index of the first line with text that does not fit on a screen of this size.
    fn first_line_beyond(&self, width: usize, height: usize) -> Option<usize> {
        let mut row_count = SPARE_ROW_COUNT;
        self.unread.iter().position(|line| {
            row_count += line.trim_end().width().div_ceil(width.max(1)).max(1);
            row_count > height && !line.trim().is_empty()
        })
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
        let mut pager = Pager {
            unread: lines.map(str::to_owned).collect(),
        };
        assert_eq!(pager.page(10, 9, "more"), "a\nb\n\nmore\n");
        assert_eq!(pager.page(10, 9, "more"), "0123456789x\nc\n\n");
        assert!(!pager.has_more());
    }
}
