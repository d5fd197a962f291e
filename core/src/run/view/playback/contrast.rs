//! Finds the moment at which the pictures of the variants differ most.

use super::beats::PlayedRun;
use crate::base::time::{SECOND, SimTime};

/// Shares are compared in tenths, so that a single request does not decide.
const WHOLE: u64 = 10;

/// Returns the one of `times` at which two runs differ most. Of equal ones, it is the last.
pub(super) fn greatest(runs: &[PlayedRun], times: impl Iterator<Item = SimTime>) -> SimTime {
    let contrast = |&at: &SimTime| {
        let pairs = runs.iter().flat_map(|a| runs.iter().map(move |b| (a, b)));
        pairs.map(|(a, b)| distance(a, b, at)).max()
    };
    times.max_by_key(contrast).unwrap_or_default()
}

/// Adds up the differences that a viewer sees: in each service, the requests, the quorum and data.
fn distance(a: &PlayedRun, b: &PlayedRun, at: SimTime) -> u64 {
    let mut sum = a.failed_share(at).abs_diff(b.failed_share(at));
    for service in a.uptimes.iter().map(|it| it.service.as_str()) {
        sum += a
            .missing_share(service, at)
            .abs_diff(b.missing_share(service, at));
    }

    if a.lacks_quorum(at) != b.lacks_quorum(at) {
        sum += WHOLE;
    }
    // That one run has kept its data shows best once its tasks use that data again.
    if a.has_lost_data(at) != b.has_lost_data(at) {
        let are_complete = a.has_all_tasks(at) && b.has_all_tasks(at);
        sum += if are_complete { 3 * WHOLE } else { WHOLE };
    }
    sum
}

impl PlayedRun {
    fn failed_share(&self, at: SimTime) -> u64 {
        let Some(second) = self.seconds.get(&SimTime(at.0 / SECOND * SECOND)) else {
            return 0;
        };
        share(
            second.failed_count,
            second.failed_count + second.answered_count,
        )
    }

    fn missing_share(&self, service: &str, at: SimTime) -> u64 {
        let uptimes = self.uptimes.iter().filter(|it| it.service == service);
        let mut points = uptimes.flat_map(|it| &it.series);
        match points.rfind(|point| point.at_ns <= at) {
            Some(point) => share(
                point.expected.saturating_sub(point.available),
                point.expected,
            ),
            None => 0,
        }
    }

    fn has_all_tasks(&self, at: SimTime) -> bool {
        let mut services = self.uptimes.iter().map(|it| it.service.as_str());
        services.all(|service| self.missing_share(service, at) == 0)
    }

    fn lacks_quorum(&self, at: SimTime) -> bool {
        self.quorum_losses.iter().any(|loss| loss.contains(&at))
    }

    fn has_lost_data(&self, at: SimTime) -> bool {
        self.data_lost_at.is_some_and(|lost_at| lost_at <= at)
    }
}

fn share(part: u64, total: u64) -> u64 {
    (part * WHOLE + total / 2).checked_div(total).unwrap_or(0)
}
