//! Fits the texts of a lesson to the terminal: wraps them at words, and shows a screenful at a
//! time.
//!
//! The pager reads no keys. The rest of a text waits for the next line at the prompt, so a command
//! is never swallowed.

use std::collections::VecDeque;
use std::io::{self, IsTerminal as _};

use swarmlab_core::internal::text_layout::{fill_lines, width_of};
use terminal_size::{Height, Width};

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
    wrap(prefix, text, text_width())
}

/// A command after its prompt and the output of that command, both indented.
pub(super) fn transcript(typed: &str, output: &str) -> String {
    wrap_transcript(typed, output, text_width())
}

fn text_width() -> usize {
    size().map_or(usize::MAX, |(columns, _)| columns.min(WIDTH_MAX))
}

fn wrap_transcript(typed: &str, output: &str, width: usize) -> String {
    // Learners copy the command, so it is not wrapped. Its further lines are not indented, because
    // the delimiter of a here-document has to begin its line.
    let mut text = format!("    {typed}\n");

    for row in output.lines() {
        // A table keeps its columns, and docker's advice keeps its commands.
        let is_laid_out =
            row.is_empty() || row.contains("  ") || row.starts_with(char::is_whitespace);
        if is_laid_out || row.contains("docker ") {
            text += format!("    {row}").trim_end();
            text.push('\n');
        } else {
            text += &wrap("    ", row, width);
        }
    }
    text
}

/// Wraps a text at its words. A line break would end a command that a learner copies, so commands
/// stay whole, and the terminal folds those that are too long.
fn wrap(prefix: &str, text: &str, width: usize) -> String {
    let indent = width_of(prefix);
    let room = width.saturating_sub(indent);
    let line_break = format!("\n{:indent$}", "");

    let mut wrapped = prefix.to_owned();
    let mut is_in_code_block = false;
    let mut follows_here_document = false;
    for (line_index, line) in text.trim().lines().enumerate() {
        // An indented delimiter would not end its here-document.
        let is_verbatim = is_in_code_block || follows_here_document;
        if line_index > 0 {
            wrapped += if is_verbatim { "\n" } else { &line_break };
        }
        is_in_code_block ^= line.trim_start().starts_with("```");
        follows_here_document |= line.contains("<<");

        if is_verbatim || looks_like_command(line) {
            wrapped += line;
            continue;
        }

        wrapped += &fill_lines(&unbreakable_words(line), " ", room, room).join(&line_break);
    }
    wrapped + "\n"
}

/// Whether a line of a text is a command without backquotes around it.
fn looks_like_command(line: &str) -> bool {
    let starts = [" ", "\t", "$ ", "@", "docker ", "sudo "];
    starts.iter().any(|start| line.starts_with(start))
}

/// Splits a line at the spaces that are not between backquotes.
fn unbreakable_words(line: &str) -> Vec<&str> {
    let mut is_in_code = false;
    let is_break = |letter: char| {
        is_in_code ^= letter == '`';
        letter == ' ' && !is_in_code
    };
    line.split(is_break).collect()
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
            row_count += width_of(line.trim_end()).div_ceil(width.max(1)).max(1);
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
    fn commands_in_a_text_stay_whole() {
        assert_eq!(
            wrap(
                "1/2  ",
                "Type `docker service ls -q`, and then wait a bit.",
                20
            ),
            "1/2  Type\n     `docker service ls -q`,\n     and then wait a\n     bit.\n"
        );
        assert_eq!(
            wrap("· ", "Type this:\ndocker service ls -q", 12),
            "· Type this:\n  docker service ls -q\n"
        );
        assert_eq!(
            wrap("· ", "```\necho one two three\n```\nSee the words.", 12),
            "· ```\necho one two three\n```\n  See the\n  words.\n"
        );
        assert_eq!(
            wrap("· ", "cat <<E\none two three\nE", 12),
            "· cat <<E\none two three\nE\n"
        );
    }

    #[test]
    fn a_demonstration_wraps_only_plain_output() {
        assert_eq!(
            wrap_transcript(
                "m1$ cat <<E | sort -r\nx\nE",
                "one two three\nRun 'docker node ls'.\n",
                12
            ),
            "    m1$ cat <<E | sort -r\nx\nE\n    one two\n    three\n    Run 'docker node ls'.\n"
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
