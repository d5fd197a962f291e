//! Paused containers (moby `daemon/{pause,unpause}.go`).
//!
//! A paused process prints nothing, answers nothing and does not exit. Its agent does not notice.
//! Not modelled: health checks are not suspended.

use super::Container;
use crate::base::time::SimTime;

/// A period in which a process was frozen.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pause {
    pub(super) from: SimTime,
    pub(super) until: Option<SimTime>,
    /// How the process would have ended without it.
    end: Option<(SimTime, i32)>,
}

impl Pause {
    /// Whether the pause suppresses a line of output. A line at the very moment of the freeze is
    /// printed.
    pub(super) fn silences(&self, at: SimTime) -> bool {
        self.from < at && self.until.is_none_or(|until| at < until)
    }
}

impl Container {
    /// Whether its process is frozen at a time.
    pub(crate) fn is_paused_at(&self, at: SimTime) -> bool {
        let covers = |it: &Pause| it.from <= at && it.until.is_none_or(|until| at < until);
        self.pauses.iter().any(covers) && self.runs_at(at)
    }

    /// Returns how long its process has been frozen in all.
    pub(super) fn paused_ns(&self, now: SimTime) -> u64 {
        let length_ns = |pause: &Pause| pause.until.unwrap_or(now).since(pause.from);
        self.pauses.iter().map(length_ns).sum()
    }

    /// Freezes its process.
    pub(crate) fn pause(&mut self, now: SimTime) {
        // A stop that has begun goes on.
        let is_stopping = self.signalled.is_some_and(|it| it.is_stop);
        let end = if is_stopping { None } else { self.end.take() };
        self.pauses.push(Pause {
            from: now,
            until: None,
            end,
        });
    }

    /// Thaws its process, if it is frozen. A `sleep` that has run out meanwhile ends at once.
    pub(crate) fn unpause(&mut self, now: SimTime) {
        if let Some(pause) = self.pauses.last_mut().filter(|it| it.until.is_none()) {
            pause.until = Some(now);
            if let Some((at, code)) = pause.end {
                self.end_by(at.max(now), code);
            }
        }
    }
}
