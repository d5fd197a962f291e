//! Reads commands from the terminal while clients are served.
//!
//! Only the foreground job may read a terminal: the system stops any other that tries. So `swarmlab
//! serve &` leaves the terminal to the shell, and reads again after `fg`.

use std::io::{self, BufRead as _};

use swarmlab_core::internal::mask::Audience;
use tokio::sync::mpsc;

use super::Served;
use crate::commands::shell::{self, Next};

/// Runs typed lines until the input ends.
pub(super) fn type_lines(served: &Served, exit: &mpsc::Sender<()>) {
    let mut line = String::new();
    while await_input().is_ok() {
        line.clear();
        match io::stdin().lock().read_line(&mut line) {
            Ok(0) | Err(_) => return,
            Ok(_) => {}
        }

        let mut state = served.lock_at_present();
        let command = line.trim_end_matches(['\r', '\n']);
        match shell::enter(&mut state.console, command, None, Some(Audience::Clients)) {
            Ok(Next::Line | Next::Failed) => {}
            Ok(Next::Exit) | Err(_) => {
                let _ = exit.blocking_send(());
                return;
            }
        }
    }
}

/// Whether this process may read the terminal without being stopped.
#[cfg(unix)]
fn is_in_foreground(stdin: &io::Stdin) -> io::Result<bool> {
    match rustix::termios::tcgetpgrp(stdin) {
        Ok(group) => Ok(group == rustix::process::getpgrp()),
        // Only the controlling terminal has jobs. Any other may always be read.
        Err(rustix::io::Errno::NOTTY) => Ok(true),
        Err(error) => Err(error.into()),
    }
}

/// Waits until there is input while this process is in the foreground.
#[cfg(unix)]
fn await_input() -> io::Result<()> {
    use std::time::Duration;

    use rustix::event::{PollFd, PollFlags, Timespec, poll};
    use rustix::io::Errno;

    const INPUT_POLL_INTERVAL: Duration = Duration::from_millis(200);

    let stdin = io::stdin();
    let timeout = Timespec::try_from(INPUT_POLL_INTERVAL).map_err(io::Error::other)?;

    loop {
        if !is_in_foreground(&stdin)? {
            std::thread::sleep(INPUT_POLL_INTERVAL);
            continue;
        }

        let mut polled = [PollFd::new(&stdin, PollFlags::IN)];
        match poll(&mut polled, Some(&timeout)) {
            Ok(0) | Err(Errno::INTR) => {}
            // The job may have been sent to the background while it waited.
            Ok(_) if is_in_foreground(&stdin)? => return Ok(()),
            Ok(_) => {}
            Err(error) => return Err(error.into()),
        }
    }
}

/// There are no background jobs on this platform.
#[cfg(not(unix))]
fn await_input() -> io::Result<()> {
    Ok(())
}
