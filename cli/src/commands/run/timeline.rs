//! Prints the timeline of `swarmlab run` as it grows, and keeps it for reports.

use std::io::{self, Write};

use anstyle::{AnsiColor, Style};
use swarmlab_core::internal::report::document::wrapped;
use swarmlab_core::internal::report::timeline::{EntryKind, TimelineEntry};
use swarmlab_core::internal::text_layout::width_of;
use swarmlab_core::internal::time::SimTime;

use crate::args::{Format, Run, RunOutputMode};
use crate::report;

pub(super) const HEADING: Style = Style::new().bold();
pub(super) const DIM: Style = Style::new().dimmed();
pub(super) const GOOD: Style = AnsiColor::Green.on_default();
pub(super) const BAD: Style = AnsiColor::Red.on_default();
pub(super) const TROUBLE: Style = AnsiColor::Yellow.on_default();
const TYPED: Style = AnsiColor::Cyan.on_default();

/// Where the lines of the timeline go.
pub(super) struct TimelineSink {
    /// Whether the lines are printed.
    pub(super) prints: bool,
    /// Whether the lines are kept for a report.
    pub(super) keeps_for_report: bool,
    pub(super) kept: Vec<TimelineEntry>,
    /// The time of the last line that was printed.
    last_time: Option<SimTime>,
}

impl TimelineSink {
    pub(super) fn new(arguments: &Run) -> Self {
        let prints_report = matches!(arguments.format.output_mode(), RunOutputMode::Report(_));
        Self {
            prints: arguments.format == Format::Text && !arguments.quiet,
            keeps_for_report: prints_report || !arguments.report.is_empty(),
            kept: Vec::new(),
            last_time: None,
        }
    }

    pub(super) fn is_wanted(&self) -> bool {
        self.prints || self.keeps_for_report
    }

    pub(super) fn write_entries(
        &mut self,
        out: &mut impl Write,
        lines: impl IntoIterator<Item = TimelineEntry>,
    ) -> io::Result<()> {
        for line in lines {
            if self.prints {
                let shows_time = self.last_time != Some(line.at);
                self.last_time = Some(line.at);
                write_line(out, &line, shows_time)?;
            }
            if self.keeps_for_report {
                self.kept.push(line);
            }
        }
        Ok(())
    }
}

/// What continues a line of the timeline, below the text.
const INDENT: &str = "             ";

/// Wraps a text that begins after [`INDENT`], if it is too wide for the terminal.
fn wrap_to_terminal(text: &str) -> String {
    match report::terminal_width() {
        Some(width) if INDENT.len() + width_of(text) > width => {
            wrapped(text, INDENT, width.saturating_sub(INDENT.len()))
        }
        _ => text.to_owned(),
    }
}

/// Writes an entry of the timeline, wrapped to the width of the terminal.
fn write_line(out: &mut impl Write, line: &TimelineEntry, shows_time: bool) -> io::Result<()> {
    let at = if shows_time {
        line.at.to_string()
    } else {
        String::new()
    };
    let style = match line.kind {
        EntryKind::Command => TYPED,
        EntryKind::Output | EntryKind::Change => Style::new(),
        EntryKind::Error | EntryKind::Trouble | EntryKind::Fault => TROUBLE,
        EntryKind::Note => DIM,
        EntryKind::Holds => GOOD,
        EntryKind::Fails => BAD,
    };

    for (index, text) in line.text.lines().enumerate() {
        let (at, mark) = if index == 0 {
            (at.as_str(), line.kind.mark())
        } else {
            ("", ' ')
        };

        // Commands stay as they were typed, and docker's tables would lose their columns.
        let text = match line.kind {
            EntryKind::Command | EntryKind::Output => text.to_owned(),
            _ => wrap_to_terminal(text),
        };
        writeln!(out, "{DIM}{at:>9}{DIM:#}  {style}{mark} {text}{style:#}")?;
    }
    Ok(())
}
