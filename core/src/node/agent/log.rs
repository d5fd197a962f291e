//! The output of containers.

use std::sync::Arc;

use super::{Container, ContainerProgram};
use crate::base::collections::{StableSort as _, VecDeque};
use crate::base::time::SimTime;
use crate::state::context::Settings;
use crate::state::engine::OutputLine;
use crate::state::model::TaskSpec;
use crate::state::registry::image_of;

/// Lines that a log keeps.
const LOG_LINES_MAX: usize = 10_000;

/// A line of a container's output. The text includes the line feed, if the process has printed one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogLine {
    /// When it was printed.
    pub at: SimTime,
    /// Whether the line is on standard error.
    pub is_error: bool,
    /// The text.
    pub text: Arc<str>,
}

/// The latest output of all runs of a container.
#[derive(Clone, Debug, Default)]
pub(crate) struct ContainerLog {
    lines: VecDeque<LogLine>,
    /// The number of lines so far, dropped ones included.
    pub(crate) count: u64,
}

impl ContainerLog {
    pub(crate) fn push(&mut self, at: SimTime, is_error: bool, text: &str) {
        for line in text.split_inclusive('\n') {
            if self.lines.len() == LOG_LINES_MAX {
                self.lines.pop_front();
            }
            self.lines.push_back(LogLine {
                at,
                is_error,
                text: line.into(),
            });
            self.count += 1;
        }
    }

    /// The lines of a period, limits included.
    pub(crate) fn between(&self, from: SimTime, until: SimTime) -> Vec<LogLine> {
        let first = self.lines.partition_point(|line| line.at < from);
        self.lines
            .range(first..)
            .take_while(|line| line.at <= until)
            .cloned()
            .collect()
    }

    /// The lines after the first `seen`.
    pub(crate) fn after(&self, seen: u64) -> impl Iterator<Item = &LogLine> {
        let new_count = usize::try_from(self.count.saturating_sub(seen)).unwrap_or(usize::MAX);
        self.lines
            .iter()
            .skip(self.lines.len().saturating_sub(new_count))
    }
}

impl Container {
    /// The output that is known when its process starts.
    pub(crate) fn known_output<'s>(
        &'s self,
        settings: &'s Settings,
        spec: &TaskSpec,
    ) -> &'s [OutputLine] {
        match &self.program {
            ContainerProgram::Image => image_of(settings, spec).map_or(&[], |image| &image.output),
            ContainerProgram::Previewed(preview) => &preview.output,
            ContainerProgram::Stepped(_) => &[],
        }
    }

    pub(crate) fn log_request(&mut self, at: SimTime, line: &str) {
        Arc::make_mut(self.access_log.get_or_insert_default()).push(at, false, line);
    }

    /// What the process of a task has printed in a period, limits included.
    pub(crate) fn log_between(
        &self,
        settings: &Settings,
        spec: &TaskSpec,
        from: SimTime,
        until: SimTime,
    ) -> Vec<LogLine> {
        let mut lines = self.program_lines(settings, spec, from, until);
        if let Some(log) = &self.access_log {
            lines.extend(log.between(from, until));
            lines.order_by_key(|it| it.at);
        }
        lines
    }

    /// The output of a period without the lines about requests.
    fn program_lines(
        &self,
        settings: &Settings,
        spec: &TaskSpec,
        from: SimTime,
        until: SimTime,
    ) -> Vec<LogLine> {
        if let Some(script) = self.script() {
            return script.log.between(from, until);
        }

        self.output_between(self.known_output(settings, spec), from, until)
            .into_iter()
            .map(|(at, line)| LogLine {
                at,
                is_error: false,
                text: (line + "\n").into(),
            })
            .collect()
    }
}

/// How much of a task's log a reader has seen. More can be printed at the moment of a look.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LogCursor {
    pub(crate) at: SimTime,
    /// The number of lines that were printed at `at` and have been seen.
    count: usize,
}

impl LogCursor {
    /// A reader that has seen everything before a moment.
    pub(crate) const fn before(at: SimTime) -> Self {
        Self { at, count: 0 }
    }

    /// Takes the lines from [`Self::at`] up to now, and returns the new ones.
    pub(crate) fn advance(&mut self, mut lines: Vec<LogLine>, now: SimTime) -> Vec<LogLine> {
        let seen = lines
            .iter()
            .take(self.count)
            .filter(|line| line.at == self.at)
            .count();
        *self = Self {
            at: now,
            count: lines.iter().filter(|line| line.at == now).count(),
        };
        lines.split_off(seen)
    }
}
