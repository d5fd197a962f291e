//! Shows that a stage is at work: its time so far, and the last line that one of its programs has printed.

use std::io::{self, IsTerminal as _, Write as _};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressStyle};

use crate::process;

/// How often a terminal is redrawn, and how often a log gets a line.
const REDRAW: Duration = Duration::from_millis(250);
const LOG: Duration = Duration::from_mins(1);
const LOG_WIDTH: usize = 100;

/// Does the work of a stage, and reports on standard error meanwhile.
pub(super) fn during<T>(stage: &str, work: impl FnOnce() -> T) -> T {
    let (start, (done, is_done)) = (Instant::now(), mpsc::channel::<()>());
    std::thread::scope(|scope| {
        scope.spawn(move || {
            let is_terminal = io::stderr().is_terminal();
            let style = ProgressStyle::with_template("{wide_msg}").expect("a valid template");
            let bar = ProgressBar::no_length().with_style(style);
            let interval = if is_terminal { REDRAW } else { LOG };
            while is_done.recv_timeout(interval) == Err(RecvTimeoutError::Timeout) {
                let seconds = start.elapsed().as_secs();
                let line = format!("{stage:<12} .. {seconds:>6} s  {}", process::last_line());
                if is_terminal {
                    bar.set_message(line);
                } else {
                    let _ = writeln!(io::stderr(), "{line:.LOG_WIDTH$}");
                }
            }
            bar.finish_and_clear();
        });
        let _done = done;
        work()
    })
}
