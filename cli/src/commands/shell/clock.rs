//! The real clock of a session on a terminal.

use std::io::{self, IsTerminal as _, Write as _};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use swarmlab_core::internal::console::{Console, Interrupter, LiveTerminal};
use swarmlab_core::internal::time::MINUTE;

use crate::args::Color;
use crate::output::{self, complain};

/// How often live output is brought up to date. At the lowest speed, that is a simulated
/// millisecond.
const FRAME: Duration = Duration::from_millis(100);
/// The most that passes at one prompt of a lesson, whose whole session is replayed after each line.
const LESSON_IDLE_NS_MAX: u64 = 2 * MINUTE;

#[derive(Debug)]
pub(in crate::commands) struct TerminalClock(Mutex<TerminalClockState>);

#[derive(Debug)]
struct TerminalClockState {
    is_running: bool,
    /// The speed of simulated time; 100 is that of real time.
    speed_percent: u64,
    /// Whether the user has asked for this pace, so that it also holds before the deadline of a
    /// lesson.
    is_chosen: bool,
    /// Whether the time that the user takes to think does not count at this prompt.
    is_held: bool,
    /// Up to when real time has been passed on.
    counted_at: Instant,
    /// The interrupter of the current console: each lesson has its own.
    interrupter: Interrupter,
}

impl TerminalClockState {
    fn scaled_ns(&self, real: Duration) -> u64 {
        u64::try_from(real.as_nanos() * u128::from(self.speed_percent) / 100).unwrap_or(u64::MAX)
    }
}

impl TerminalClock {
    /// Creates the clock of a session. A scenario with steps waits before the first one.
    pub(super) fn new(console: &Console) -> Self {
        let scenario = console.source();
        Self(Mutex::new(TerminalClockState {
            is_running: scenario.steps.is_empty() || scenario.lesson.is_some(),
            speed_percent: 100,
            is_chosen: false,
            is_held: false,
            counted_at: Instant::now(),
            interrupter: console.interrupter(),
        }))
    }

    fn state(&self) -> MutexGuard<'_, TerminalClockState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// What the clock does, for the start of a session.
    pub(super) fn greeting(&self, is_held: bool) -> &'static str {
        if !self.state().is_running {
            "The clock is paused before the first step; `resume` starts it."
        } else if is_held {
            "The clock runs while the swarm works on your commands; `resume` lets it run on."
        } else {
            "The clock runs; `pause`, `resume` and `speed 10` control it."
        }
    }

    /// Interrupts the running command, as Ctrl-C does.
    pub(super) fn interrupt(&self) {
        self.state().interrupter.press();
    }

    /// Begins to count at a prompt. A command has taken its own simulated time.
    pub(super) fn start(&self, console: &Console, is_held: bool) {
        let mut state = self.state();
        state.counted_at = Instant::now();
        state.interrupter = console.interrupter();
        state.is_held = is_held && !state.is_chosen;
        state.interrupter.release();
    }

    /// Lets the real time that has not been counted yet pass in the console.
    pub(super) fn catch_up(&self, console: &mut Console) {
        let mut duration_ns = {
            let mut state = self.state();
            let since = std::mem::replace(&mut state.counted_at, Instant::now());
            if !state.is_running {
                return;
            }
            state.scaled_ns(since.elapsed())
        };
        if self.state().is_held {
            duration_ns = duration_ns.min(console.harmless_wait_ns());
        } else if console.source().lesson.is_some() {
            duration_ns = duration_ns.min(LESSON_IDLE_NS_MAX);
        }

        if let Err(why) = console.pass_time(duration_ns) {
            self.state().is_running = false;
            complain!("the clock is paused: {why}; `resume` starts it");
        }
    }
}

impl LiveTerminal for TerminalClock {
    fn show(&self, text: &str, is_screen: bool) {
        if text.is_empty() {
            return;
        }

        let mut out = output::stdout(Color::Auto);
        if is_screen && io::stdout().is_terminal() {
            // Unlike `clear`, this keeps the scrollback.
            let _ = write!(io::stdout(), "\u{1b}[H\u{1b}[2Jwatch: Ctrl-C ends it\n\n");
        }

        let written = output::write_shown(&mut out, text).and_then(|()| out.flush());
        if written.is_err() {
            // The output is closed, so the command ends. The next write reports the error.
            self.interrupt();
        }
    }

    fn wait(&self) -> u64 {
        std::thread::sleep(FRAME);
        self.state().scaled_ns(FRAME)
    }

    fn pace(&self) -> (bool, u64) {
        let state = self.state();
        (state.is_running, state.speed_percent)
    }

    fn set_pace(&self, runs: bool, percent: u64) {
        let mut state = self.state();
        state.is_running = runs;
        state.speed_percent = percent;
        state.is_chosen = true;
    }
}
