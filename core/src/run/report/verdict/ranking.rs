//! Orders and groups findings by importance, and records the fixes that were tested for them.

use std::cmp::Reverse;

use super::Verdict;
use super::failing::FindingGround;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::run::report::finding::{
    Advice, FindingKind, FindingReview, FindingSeverity, FixPlan, RatedFinding,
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
        if self.fails {
            return true;
        }

        let is_general = (self.kind.is_remark() && self.place.is_none())
            || matches!(
                self.kind,
                FindingKind::DependsOn | FindingKind::BusyManagers
            );
        let is_new_or_serious = !self.is_old() || self.severity > FindingSeverity::Low;
        !is_general && !self.is_minor() && is_new_or_serious
    }

    /// Whether `other` is about the same thing, such as a service, and makes this finding
    /// redundant.
    fn is_implied_by(&self, other: &Self) -> bool {
        use FindingKind as Kind;

        let would_hide_failure = self.fails && !other.fails;
        if self.subject != other.subject || would_hide_failure {
            return false;
        }

        match self.kind {
            Kind::Outage | Kind::LateHealthCheck => {
                other.kind.is_shortage() && (self.is_minor() || !other.is_minor())
            }
            Kind::LocalVolume => other.kind == Kind::DataLeftBehind,
            Kind::BindMount => other.kind == Kind::HostData,
            Kind::NeverRestarts | Kind::NoRestartWindow => other.kind == Kind::RestartsUsedUp,
            _ => false,
        }
    }

    /// Returns a key for sorting. A greater key is more important.
    fn importance(&self) -> impl Ord + use<> {
        let is_grave = self.severity > FindingSeverity::Low && !self.is_minor();
        (
            self.is_notable(),
            self.fails || !self.is_old(),
            is_grave,
            self.fails,
            self.severity,
            self.place.is_some(),
            self.lasting_ns,
            self.kind,
        )
    }

    /// Whether a report can show both findings as one item.
    fn is_similar_to(&self, other: &Self) -> bool {
        let is_rated_alike = self.kind == other.kind
            && self.fails == other.fails
            && self.is_notable() == other.is_notable()
            && self.needs_slow_node == other.needs_slow_node
            && self.needs_hung_manager == other.needs_hung_manager;
        if !is_rated_alike {
            return false;
        }

        match self.kind {
            FindingKind::Expected | FindingKind::Exits => false,
            // Findings about under-replicated services are only grouped if they share a remedy.
            kind if kind.is_shortage() => {
                self.remedy.as_ref().map(Message::phrasing)
                    == other.remedy.as_ref().map(Message::phrasing)
            }
            _ => true,
        }
    }

    /// Whether the user may well choose to live with this finding.
    fn is_trade_off(&self) -> bool {
        let Some(review) = &self.review else {
            return false;
        };
        if review.is_obvious {
            return true;
        }

        let is_tolerable_kind = matches!(
            self.kind,
            FindingKind::Outage | FindingKind::Requests | FindingKind::RunsTwice
        );
        let is_worth_fixing = review.change.is_some() && !self.is_minor();
        is_tolerable_kind
            && self.severity <= FindingSeverity::Medium
            && review.file.is_some()
            && !is_worth_fixing
    }
}

impl Verdict {
    /// Returns groups of similar findings, the most important first. Leaves out accepted and
    /// redundant ones, and those due to having one replica or one node.
    pub(crate) fn ranked(&self) -> Vec<Vec<&RatedFinding>> {
        let mut findings = self.findings_without_implied();
        findings.retain(|it| it.accepted.is_none() && !it.is_single_point_of_failure());
        // What is not decided is no harm to rank. A report says it before all else.
        findings.retain(|it| it.kind != FindingKind::NotDecided);
        findings.order_by_key(|it| Reverse(it.importance()));

        let mut seen = FlatSet::new();
        findings.retain(|&it| seen.insert(it.kind_and_subject()));

        let mut groups: Vec<Vec<&RatedFinding>> = Vec::new();
        for finding in findings {
            match groups.iter_mut().find(|it| it[0].is_similar_to(finding)) {
                Some(group) => group.push(finding),
                None => groups.push(vec![finding]),
            }
        }
        groups
    }

    /// Returns the findings that no other one makes redundant, sorted by their subjects.
    pub(crate) fn findings_without_implied(&self) -> Vec<&RatedFinding> {
        let mut by_subject: Vec<&RatedFinding> = self.findings.iter().collect();
        by_subject.order_by(|a, b| a.subject.cmp(&b.subject));

        let mut kept = Vec::new();
        for same_subject in by_subject.chunk_by(|a, b| a.subject == b.subject) {
            for &finding in same_subject {
                if !same_subject.iter().any(|it| finding.is_implied_by(it)) {
                    kept.push(finding);
                }
            }
        }
        kept
    }

    /// Returns the first finding of each group of [`Self::ranked`].
    pub(super) fn worst_of_each_group(&self) -> impl Iterator<Item = &RatedFinding> {
        self.ranked().into_iter().map(|group| group[0])
    }

    /// Whether any finding has a [`FindingReview`], which relates it to the input of the command.
    pub(crate) fn is_reviewed(&self) -> bool {
        self.findings.iter().any(|it| it.review.is_some())
    }

    /// Returns the findings that a report begins with: the worst of each of the first
    /// [`WORST_COUNT`] groups of similar findings, if it is important enough to be explained.
    pub(crate) fn worst_findings(&self) -> Vec<&RatedFinding> {
        self.worst_of_each_group()
            .take(WORST_COUNT)
            .filter(|it| it.is_notable())
            .collect()
    }

    /// Returns the findings for which remedies are tested: the worst ones, except those that are
    /// probably intended. The other mistakes of their services follow, since a fix that leaves one
    /// of them can do harm.
    pub(crate) fn findings_to_remedy(&self) -> Vec<&RatedFinding> {
        let mut findings = self.worst_findings();
        findings.retain(|it| !it.is_intended());

        let services: Vec<&str> = findings.iter().filter_map(|it| it.service()).collect();
        for finding in self.ranked().into_iter().flatten() {
            if finding.ground == FindingGround::Mistake
                && finding.service().is_some_and(|it| services.contains(&it))
                && !findings.contains(&finding)
            {
                findings.push(finding);
            }
        }
        findings
    }

    /// Whether the verdict fails only for what the user may well choose to live with: single points
    /// of failure, and outages of less than a minute, failed requests or duplicate tasks that have
    /// no tested fix, are probably intended, or occurred in no random run. It never does beside a
    /// mistake or a risk of staying down, even if that is only a warning.
    pub fn fails_only_for_trade_offs(&self) -> bool {
        let mut open = self.findings.iter().filter(|it| it.accepted.is_none());
        if open.any(|it| it.is_mistake() || it.risks_staying_down()) {
            return false;
        }

        let mut failing = self.findings.iter().filter(|it| it.fails);
        !self.passes && self.error_count() == 0 && failing.all(RatedFinding::is_trade_off)
    }

    /// Records the tested fix and the rejected changes on the selected findings.
    /// Skips findings that already have a fix, or have no [`FindingReview`].
    pub(crate) fn note_trial(
        &mut self,
        is_selected: &dyn Fn(&RatedFinding) -> bool,
        change: Option<&Advice>,
        rejected: &[String],
    ) {
        for review in self.reviews(is_selected).filter(|it| it.change.is_none()) {
            review.change = change.cloned();
            review.rejected = rejected.to_vec();
        }
    }

    /// Records the fixes that a command advises, and notes each on its findings. An empty plan is
    /// dropped.
    pub(crate) fn set_fixes(&mut self, plan: FixPlan) {
        for (_, id, change) in plan.changes() {
            self.note_trial(&|it| it.id == id, Some(change), &[]);
        }
        for unfixed in &plan.unfixed {
            self.note_trial(&|it| it.id == unfixed.id, None, &unfixed.rejected);
        }
        self.fixes = (plan != FixPlan::default()).then(|| Box::new(plan));
    }

    pub(crate) fn reviews(
        &mut self,
        is_selected: &dyn Fn(&RatedFinding) -> bool,
    ) -> impl Iterator<Item = &mut FindingReview> {
        self.findings
            .iter_mut()
            .filter(|it| is_selected(it))
            .filter_map(|it| it.review.as_deref_mut())
    }
}
