//! Shows that a stage is at work: its time so far, and the last line that one of its programs has
//! printed.

use std::io::{self, IsTerminal as _, Write as _};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use indicatif::{MultiProgress, ProgressBar, ProgressStyle};

use crate::process::LastLine;

/// How often a terminal is redrawn, and how often a log gets a line.
const REDRAW: Duration = Duration::from_millis(250);
const LOG: Duration = Duration::from_mins(1);
const LOG_WIDTH: usize = 100;

/// A line on standard error for each stage that runs.
#[derive(Debug, Default)]
pub(super) struct StageProgress(MultiProgress);

impl StageProgress {
    /// Does the work of a stage, and reports meanwhile.
    pub(super) fn during<T>(&self, stage: &str, work: impl FnOnce() -> T) -> T {
        let (start, (done, is_done)) = (Instant::now(), mpsc::channel::<()>());
        let last_line = LastLine::of_thread();
        std::thread::scope(|scope| {
            scope.spawn(move || {
                let is_terminal = io::stderr().is_terminal();
                let style = ProgressStyle::with_template("{wide_msg}").expect("a valid template");
                let bar = self.0.add(ProgressBar::no_length().with_style(style));
                let interval = if is_terminal { REDRAW } else { LOG };
                while is_done.recv_timeout(interval) == Err(RecvTimeoutError::Timeout) {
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
            });
            let _done = done;
            work()
        })
    }

    /// Prints a result on standard output, above these lines.
    pub(super) fn print(&self, text: &str) {
        let _ = self.0.suspend(|| writeln!(io::stdout(), "{text}"));
    }
}
