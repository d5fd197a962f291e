//! A progress bar on standard error for long operations. It appears after a delay, and only on
//! terminals.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use swarmlab_core::internal::time::{MILLISECOND, SECOND, format_duration};
use swarmlab_core::simulation::Simulation;

use crate::output::complain;

/// The bar is shown only for operations that take longer than this.
pub(crate) const SHOW_DELAY: Duration = Duration::from_millis(500);
/// How often the bar is redrawn, in Hz.
const DRAWS_PER_SECOND: u8 = 10;
/// The bar's unit of simulated time.
const UNIT_NS: u64 = MILLISECOND;

/// The progress of a run.
pub(crate) struct Progress {
    started_at: Instant,
    bar: Option<ProgressBar>,
    is_wanted: bool,
}

impl Progress {
    /// Starts with the run. `is_wanted` is false if the run prints to the terminal as it goes.
    pub(crate) fn new(is_wanted: bool) -> Self {
        Self {
            started_at: Instant::now(),
            bar: None,
            is_wanted,
        }
    }

    /// Updates the bar. Call it regularly.
    pub(crate) fn show(&mut self, simulation: &Simulation) {
        if !self.is_wanted || self.started_at.elapsed() < SHOW_DELAY {
            return;
        }

        let moment = simulation.moment();
        let last = simulation.last_moment();
        let bar = self
            .bar
            .get_or_insert_with(|| bar(last.as_nanos() / UNIT_NS, "{msg}"));

        let whole_seconds = format_duration(moment.time.as_nanos() / SECOND * SECOND);
        let events = moment.events;
        bar.set_position((moment.time.as_nanos() / UNIT_NS).min(bar.length().unwrap_or(0)));
        bar.set_message(format!("{whole_seconds} simulated, {events} events"));
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
    }
}

/// The progress of many runs.
pub(crate) struct Counter {
    started_at: Instant,
    done: AtomicUsize,
    total: usize,
    unit: String,
    bar: OnceLock<ProgressBar>,
}

impl Counter {
    pub(crate) fn new(done: usize, total: usize) -> Self {
        Self {
            started_at: Instant::now(),
            done: done.into(),
            total,
            unit: "runs".to_owned(),
            bar: OnceLock::new(),
        }
    }

    /// Creates a counter of something other than runs.
    pub(crate) fn with_unit(unit: String, total: usize) -> Self {
        let mut counter = Self::new(0, total);
        counter.unit = unit;
        counter
    }

    /// Writes lines above the bar.
    pub(crate) fn print_above(&self, lines: &[String]) {
        for line in lines {
            match self.bar.get() {
                Some(bar) => bar.suspend(|| complain!("{line}")),
                None => complain!("{line}"),
            }
        }
    }

    /// Counts finished runs.
    pub(crate) fn add(&self, count: usize) {
        let done = (count + self.done.fetch_add(count, Ordering::Relaxed)) as u64;
        if self.started_at.elapsed() > SHOW_DELAY {
            self.bar
                .get_or_init(|| self.new_bar(done))
                .set_position(done);
        }
    }

    fn new_bar(&self, done: u64) -> ProgressBar {
        let text = format!("{{pos}} of {{len}} {}, {{eta}} left", self.unit);
        let bar = bar(self.total as u64, &text);
        // The runs so far took no time as far as the bar knows.
        bar.set_position(done);
        bar.reset_eta();
        bar
    }
}

impl Drop for Counter {
    fn drop(&mut self) {
        if let Some(bar) = self.bar.get() {
            bar.finish_and_clear();
        }
    }
}

/// A bar of this length, with an indicatif template as text beside it.
pub(crate) fn bar(length: u64, text: &str) -> ProgressBar {
    let target = ProgressDrawTarget::stderr_with_hz(DRAWS_PER_SECOND);
    let bar = ProgressBar::with_draw_target(Some(length), target);
    let style = ProgressStyle::with_template(&format!("[{{bar:30}}] {text}"));
    if let Ok(style) = style {
        bar.set_style(style.progress_chars("=> "));
    }
    bar
}
