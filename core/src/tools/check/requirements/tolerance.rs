//! Lets the failures of a search outlast every tolerance, and finds the expectations whose
//! tolerance was not put at risk because the user has asked for an earlier repair.

use super::requirement::MonitoredRequirement;
use crate::base::collections::FlatSet;
use crate::base::time::{DAY, MINUTE};
use crate::base::units::Duration;
use crate::run::report::verdict::Verdict;
use crate::run::scenario::{Claim, Expectation, ParsedScenario, When};

/// A claim may only become false once the managers have noticed a failure, which can take an
/// election and a heartbeat timeout. This leaves time for both.
const NOTICE_NS: u64 = 2 * MINUTE;

/// How long a node is away, unless the user or a tolerance says otherwise.
pub(crate) const LASTING_NS: u64 = MINUTE;
/// With longer failures, a counterexample could have times that no scenario file can state.
pub(crate) const LASTING_MAX_NS: u64 = 30 * DAY;

/// Returns how long the failures of a search last that asks for `asked_ns`. The default grows to
/// outlast the longest tolerance of a scenario, unless it `is_kept`.
pub(crate) fn lasting_ns(scenario: &ParsedScenario, asked_ns: u64, is_kept: bool) -> u64 {
    if is_kept || asked_ns != LASTING_NS {
        return asked_ns;
    }
    let longest_ns = scenario.expectations.iter().filter_map(outlasting_ns).max();
    longest_ns.map_or(asked_ns, |it| it.min(LASTING_MAX_NS))
}

/// Returns how long a failure has to last to exceed the tolerance of an expectation. None if the
/// expectation has no tolerance.
fn outlasting_ns(expectation: &Expectation) -> Option<u64> {
    match (&expectation.claim, expectation.when) {
        (Claim::Tolerant(claim), When::Always { .. }) => {
            Some(claim.tolerance_ns.saturating_add(NOTICE_NS))
        }
        _ => None,
    }
}

/// An expectation that has held, but that was false until a failure was repaired.
pub(crate) struct UntestedTolerance {
    title: String,
    lasting_ns: u64,
    /// How long a failure has to last to test the tolerance.
    pub(crate) needed_ns: u64,
}

impl UntestedTolerance {
    /// Lists them. `awaited_repair` has the indexes of the unbroken requirements that were false
    /// when a failure was repaired after `lasting_ns`.
    pub(crate) fn list(
        requirements: &[MonitoredRequirement],
        awaited_repair: impl Iterator<Item = usize>,
        lasting_ns: u64,
    ) -> Vec<Self> {
        let indexes: FlatSet<usize> = awaited_repair.collect();
        let mut untested = Vec::new();
        for monitored in indexes.into_iter().filter_map(|it| requirements.get(it)) {
            if let Some(needed_ns) = monitored.expectation.as_ref().and_then(outlasting_ns)
                && lasting_ns < needed_ns
            {
                untested.push(Self {
                    title: monitored.requirement.title().to_string(),
                    lasting_ns,
                    needed_ns,
                });
            }
        }
        untested
    }

    /// Returns the open question, which ends with the `setting` that would answer it.
    pub(crate) fn question(&self, setting: &str) -> String {
        format!(
            "whether `{}` holds under a longer failure. It was still false at the repair after {}, \
             so try {setting}",
            self.title,
            Duration(self.lasting_ns)
        )
    }
}

/// Adds the open questions of these expectations to a verdict. They come first, because a short
/// report only counts the later ones.
pub(crate) fn note_untested(verdict: &mut Verdict, untested: &[UntestedTolerance]) {
    let questions = untested.iter().map(|tolerance| {
        let lasting = Duration(tolerance.needed_ns);
        tolerance.question(&format!("`--lasting {lasting}`"))
    });
    verdict.cut_short.splice(..0, questions);
}
