//! Orders and groups findings by importance, and records the fixes that were tested for them.

use std::cmp::Reverse;

use super::Verdict;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::run::report::finding::{
    Advice, FindingKind, FindingReview, FindingSeverity, RatedFinding,
};
use crate::state::message::Message;

/// At most this many groups of similar findings are explained in a short report, and get tested
/// remedies.
pub(crate) const WORST_COUNT: usize = 3;

impl RatedFinding {
    /// Whether this finding is important enough to lead a short report. A failing one always is.
    /// Others are not if they are general remarks, probably intended, very rare, or of low severity
    /// and older than the deployment.
    pub(crate) fn is_notable(&self) -> bool {
        let is_general = self.kind.is_remark() && self.place.is_none()
            || matches!(
                self.kind,
                FindingKind::DependsOn | FindingKind::BusyManagers
            );
        self.fails
            || !is_general
                && !self.is_minor()
                && (!self.is_old() || self.severity > FindingSeverity::Low)
    }

    /// Whether `other` is about the same thing, such as a service, and makes this finding
    /// redundant.
    fn is_implied_by(&self, other: &Self) -> bool {
        use FindingKind as Kind;
        self.subject == other.subject
            && (other.fails || !self.fails)
            && match self.kind {
                Kind::Outage | Kind::LateHealthCheck => {
                    other.kind.is_shortage() && (self.is_minor() || !other.is_minor())
                }
                Kind::LocalVolume => other.kind == Kind::DataLeftBehind,
                Kind::BindMount => other.kind == Kind::HostData,
                Kind::NeverRestarts | Kind::NoRestartWindow => other.kind == Kind::RestartsUsedUp,
                _ => false,
            }
    }
}

impl Verdict {
    /// Returns groups of similar findings, the most important first. Leaves out accepted and
    /// redundant ones, and those due to having one replica or one node.
    pub(crate) fn ranked(&self) -> Vec<Vec<&RatedFinding>> {
        let mut all: Vec<&RatedFinding> = self.findings.iter().collect();
        all.order_by(|a, b| a.subject.cmp(&b.subject));
        let distinct = all.chunk_by(|a, b| a.subject == b.subject).flat_map(|own| {
            own.iter()
                .filter(|it| !own.iter().any(|other| it.is_implied_by(other)))
        });
        let mut all: Vec<&RatedFinding> = distinct
            .copied()
            .filter(|it| it.accepted.is_none() && !it.is_obvious())
            .collect();
        all.order_by_key(|it| {
            let is_grave = it.severity > FindingSeverity::Low && !it.is_minor();
            Reverse((
                it.is_notable(),
                it.fails || !it.is_old(),
                is_grave,
                it.fails,
                it.severity,
                it.place.is_some(),
                it.lasting_ns,
                it.kind,
            ))
        });
        let mut seen = FlatSet::new();
        all.retain(|&it| seen.insert(it.weakness()));
        let mut groups: Vec<Vec<&RatedFinding>> = Vec::new();
        for one in all {
            // Findings about under-replicated services are only grouped if they share a remedy.
            // Those about expectations or about tasks that exit are never grouped.
            let remedy =
                |it: &RatedFinding| it.remedy.as_ref().map(Message::code).map(str::to_owned);
            let is_alike = |it: &RatedFinding| {
                (it.kind, it.fails, it.is_notable()) == (one.kind, one.fails, one.is_notable())
                    && it.needs_slow_node == one.needs_slow_node
                    && !matches!(one.kind, FindingKind::Expected | FindingKind::Exits)
                    && (!one.kind.is_shortage() || remedy(it) == remedy(one))
            };
            match groups.iter_mut().find(|it| is_alike(it[0])) {
                Some(group) => group.push(one),
                None => groups.push(vec![one]),
            }
        }
        groups
    }

    /// Whether any finding has a [`FindingReview`], which relates it to the input of the command.
    pub(crate) fn is_reviewed(&self) -> bool {
        self.findings.iter().any(|it| it.review.is_some())
    }

    /// Returns the findings that a report begins with: the worst of each of the first
    /// [`WORST_COUNT`] groups of similar findings, if it is important enough to be explained.
    pub(crate) fn worst_findings(&self) -> Vec<&RatedFinding> {
        self.ranked()
            .iter()
            .map(|it| it[0])
            .take(WORST_COUNT)
            .filter(|it| it.is_notable())
            .collect()
    }

    /// Returns the findings for which remedies are tested: the worst ones, except those that are
    /// probably intended.
    pub(crate) fn findings_to_remedy(&self) -> Vec<RatedFinding> {
        self.worst_findings()
            .into_iter()
            .filter(|it| !it.is_intended())
            .cloned()
            .collect()
    }

    /// Whether the verdict fails only for what the user may well choose to live with: single points
    /// of failure, and outages of less than a minute, failed requests or duplicate tasks that have
    /// no tested fix, are probably intended, or occurred in no random run.
    pub fn fails_only_for_trade_offs(&self) -> bool {
        let is_trade_off = |it: &RatedFinding| {
            it.is_obvious()
                || matches!(
                    it.kind,
                    FindingKind::Outage | FindingKind::Requests | FindingKind::RunsTwice
                ) && it.severity <= FindingSeverity::Medium
                    && it.review.as_ref().is_some_and(|review| {
                        review.file.is_some() && (review.change.is_none() || it.is_minor())
                    })
        };
        !self.passes
            && self.error_count() == 0
            && self.findings.iter().filter(|it| it.fails).all(is_trade_off)
    }

    /// Records the tested fix and the rejected changes on the findings that `is_meant` selects.
    /// Skips findings that already have a fix, or have no [`FindingReview`].
    pub(crate) fn note_trial(
        &mut self,
        is_meant: &dyn Fn(&RatedFinding) -> bool,
        change: Option<&Advice>,
        rejected: &[String],
    ) {
        for review in self.reviews(is_meant).filter(|it| it.change.is_none()) {
            (review.change, review.rejected) = (change.cloned(), rejected.to_vec());
        }
    }

    pub(crate) fn reviews(
        &mut self,
        is_meant: &dyn Fn(&RatedFinding) -> bool,
    ) -> impl Iterator<Item = &mut FindingReview> {
        self.findings
            .iter_mut()
            .filter(|it| is_meant(it))
            .filter_map(|it| it.review.as_deref_mut())
    }
}
