//! Shows that a stage is at work: its time so far, and the last line that one of its programs has
//! printed.

use std::io::{self, IsTerminal as _, Write as _};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};

use indicatif::{MultiProgress, ProgressBar, ProgressStyle};

use crate::process::LastLine;

/// How often a terminal is redrawn.
const REDRAW_INTERVAL: Duration = Duration::from_millis(250);
/// How often a line is printed if standard error is not a terminal.
const LOG_INTERVAL: Duration = Duration::from_mins(1);
const LOG_WIDTH: usize = 100;

/// A line on standard error for each stage that runs.
#[derive(Debug, Default)]
pub(super) struct StageProgress(MultiProgress);

impl StageProgress {
    /// Does the work of a stage, and reports meanwhile.
    pub(super) fn during<T>(&self, stage: &str, work: impl FnOnce() -> T) -> T {
        let start = Instant::now();
        let (sender, receiver) = mpsc::channel();
        let last_line = LastLine::of_thread();

        std::thread::scope(|scope| {
            scope.spawn(move || self.report(stage, start, &last_line, &receiver));
            // Dropping the sender ends the reports, also if the work panics.
            let _sender = sender;
            work()
        })
    }

    /// Shows the line of a stage until the channel `done` is closed.
    fn report(&self, stage: &str, start: Instant, last_line: &LastLine, done: &Receiver<()>) {
        let is_terminal = io::stderr().is_terminal();
        let style = ProgressStyle::with_template("{wide_msg}").expect("a valid template");
        let bar = self.0.add(ProgressBar::no_length().with_style(style));
        let interval = if is_terminal {
            REDRAW_INTERVAL
        } else {
            LOG_INTERVAL
        };

        while done.recv_timeout(interval) == Err(RecvTimeoutError::Timeout) {
            let seconds = start.elapsed().as_secs();
            let line = format!("{stage:<12} .. {seconds:>6} s  {}", last_line.get());
            if is_terminal {
                bar.set_message(line);
            } else {
                let _ = writeln!(io::stderr(), "{line:.LOG_WIDTH$}");
            }
        }

        bar.finish_and_clear();
        self.0.remove(&bar);
    }

    /// Prints a result on standard output, above the lines of the running stages.
    pub(super) fn print(&self, text: &str) {
        let _ = self.0.suspend(|| writeln!(io::stdout(), "{text}"));
    }
}
