//! The most requests of one client that have failed within any minute.

use crate::base::time::{SECOND, SimTime};

const WINDOW_SECONDS: u64 = 60;

#[derive(Clone, Copy, Debug)]
struct FailedSecond {
    second: u64,
    count: u64,
}

/// A window that slides over the failures, one second at a time.
#[derive(Clone, Debug, Default)]
pub(super) struct WorstMinute {
    window: Vec<FailedSecond>,
    window_count: u64,
    pub(super) failed_count: u64,
}

impl WorstMinute {
    pub(super) fn add_failure(&mut self, at: SimTime) {
        let second = at.as_nanos() / SECOND;
        match self.window.last_mut() {
            // Failures need not be noted in the order of their times.
            Some(last) if second <= last.second => last.count += 1,
            _ => {
                self.window.retain(|it| second - it.second < WINDOW_SECONDS);
                self.window_count = self.window.iter().map(|it| it.count).sum();
                self.window.push(FailedSecond { second, count: 1 });
            }
        }

        self.window_count += 1;
        self.failed_count = self.failed_count.max(self.window_count);
    }
}
