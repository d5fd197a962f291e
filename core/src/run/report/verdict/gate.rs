//! Decides which findings fail a command, given the accepted findings and `--fail-on`, and shows
//! that in the report.

use std::sync::Arc;

use super::Verdict;
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::run::report::accepted::AcceptedFindings;
use crate::run::report::document::{Document, DocumentPart, ListItem, Rating, TestCase};
use crate::run::report::finding::{
    Acceptance, FindingKind, FindingSeverity, RatedFinding, untested,
};

impl Verdict {
    /// Sets the findings, and updates whether the verdict passes. `question` is the prefix for
    /// their IDs, such as `check` or `plan/shop`. Of several findings with the same ID, only the
    /// worst is kept.
    pub(crate) fn find(
        &mut self,
        question: &str,
        findings: impl IntoIterator<Item = RatedFinding>,
    ) {
        self.note(question, findings);
        self.count_findings();
    }

    /// Like [`Self::find`], but does not change whether the verdict passes.
    pub(crate) fn note(
        &mut self,
        question: &str,
        findings: impl IntoIterator<Item = RatedFinding>,
    ) {
        self.question = format!("{question}/");
        let mut by_id: FlatMap<String, RatedFinding> = FlatMap::new();
        for mut finding in findings {
            finding.id.insert_str(0, &self.question);
            let rank = |it: &RatedFinding| (it.fails, it.severity);
            if by_id
                .get(&finding.id)
                .is_none_or(|known| rank(known) < rank(&finding))
            {
                by_id.insert(finding.id.clone(), finding);
            }
        }
        self.findings = by_id.into_values().collect();
        self.findings
            .order_by_key(|it| std::cmp::Reverse(it.severity));
    }

    /// Adds findings to the verdict, skipping any whose ID is already present.
    pub(crate) fn add_findings(&mut self, findings: Vec<RatedFinding>) {
        for mut finding in findings {
            finding.id.insert_str(0, &self.question);
            if self.findings.iter().any(|it| it.id == finding.id) {
                continue;
            }
            let place = self
                .findings
                .partition_point(|it| it.severity >= finding.severity);
            self.findings.insert(place, finding);
        }
        self.count_findings();
    }

    /// Lets accepted findings pass. With `fail_on`, the other findings fail if they have at least
    /// that severity, unless their kind is only a remark. Without it, they are unchanged. Errors
    /// that kept the command from reaching a result always fail it.
    pub fn gate(&mut self, accepted: &AcceptedFindings, fail_on: Option<FindingSeverity>) {
        for finding in &mut self.findings {
            let (reason, acceptance) = accepted.find_acceptance(&self.question, finding);
            finding.accepted = reason.map(str::to_owned);
            finding.acceptance = acceptance.map(Arc::new);
            finding.fails = finding.accepted.is_none()
                && !finding.kind.is_remark()
                && fail_on.map_or(finding.fails, |least| finding.severity >= least);
        }
        self.accept_dropped_requests();
        self.stale = accepted.stale(&self.question, &self.findings);
        self.is_gated = true;
        self.count_findings();
    }

    /// Marks a finding about failed requests as accepted if the outage of the same service is
    /// accepted.
    fn accept_dropped_requests(&mut self) {
        let outages = self.findings.iter().filter(|it| {
            it.kind == FindingKind::Outage && it.lasting_ns > 0 && it.accepted.is_some()
        });
        let outages: Vec<RatedFinding> = outages.cloned().collect();
        for requests in self
            .findings
            .iter_mut()
            .filter(|it| it.kind == FindingKind::Requests && it.accepted.is_none())
        {
            if let Some(outage) = outages
                .iter()
                .find(|it| requests.service() == Some(&it.subject.name))
            {
                requests.accepted.clone_from(&outage.accepted);
                requests.acceptance.clone_from(&outage.acceptance);
                requests.fails = false;
            }
        }
    }

    /// Recomputes `failed` and `passes` after the findings have changed.
    pub(crate) fn count_findings(&mut self) {
        let failing = self.findings.iter().filter(|it| it.fails);
        let mut seen = FlatSet::new();
        let texts = failing.map(|it| &it.text).filter(|it| seen.insert(*it));
        self.failed = self.errors.iter().chain(texts).cloned().collect();
        self.passes = self.failed.is_empty() && self.not_simulated.is_empty() && !self.is_aborted;
    }

    /// Whether the verdict has a finding above low severity that is not accepted.
    pub(crate) fn has_notable_findings(&self) -> bool {
        let mut findings = self.findings.iter();
        findings.any(|it| it.accepted.is_none() && it.severity > FindingSeverity::Low)
    }

    /// Returns the "Also found" section, with the findings that the rest of the document does not
    /// report. It is empty if there are none, or if [`Self::gate`] was called.
    pub(crate) fn other_findings(
        &self,
        is_reported: impl Fn(&RatedFinding) -> bool,
        has_remedies: bool,
    ) -> Vec<DocumentPart> {
        let reported = self.findings.iter().filter(|it| is_reported(it));
        let mut seen: FlatSet<_> = reported.map(RatedFinding::weakness).collect();
        let others = self.findings.iter().filter(|it| seen.insert(it.weakness()));
        let item = |it: &RatedFinding| {
            if has_remedies {
                it.item()
            } else {
                ListItem::judged(it.rating(), &it.text)
            }
        };
        let items: Vec<ListItem> = others.map(item).collect();
        // After `gate`, `show_gate` lists all findings, so this section would repeat them.
        if items.is_empty() || self.is_gated {
            return Vec::new();
        }
        let heading = DocumentPart::Heading("Also found".to_owned());
        vec![heading, DocumentPart::List(items)]
    }

    /// Lists all findings at the start of the document, and replaces its failing and warning test
    /// cases by the findings. Also counts the findings in the headline, and resets the document's
    /// rating.
    pub(super) fn show_gate(&self, document: &mut Document) {
        let rating = RatedFinding::rating;
        let lines = |it: &RatedFinding| {
            let reason = it
                .accepted
                .as_ref()
                .map(|reason| format!("accepted: {reason}"));
            [it.text.clone()]
                .into_iter()
                .chain(reason)
                .chain(it.acceptance.as_deref().map(Acceptance::line))
                .collect::<Vec<_>>()
        };
        let mut findings: Vec<&RatedFinding> = self.findings.iter().collect();
        findings.order_by_key(|it| (std::cmp::Reverse(rating(it)), it.repeats.is_some()));
        let stale = "this run has no such finding. Remove the entry if it is fixed";
        // List findings of the same kind about the same thing, such as a service, only once, even
        // if their IDs differ.
        let mut seen = FlatSet::new();
        let mut distinct = findings.clone();
        distinct.retain(|it| seen.insert(it.weakness()));
        let items = distinct.iter().map(|it| {
            ListItem::judged(rating(it), format!("{} ({})", it.id, it.severity)).with(lines(it))
        });
        let items = items.chain(self.stale.iter().map(|id| {
            ListItem::judged(Rating::Warning, format!("{id} (stale)")).with([stale.to_owned()])
        }));
        let items: Vec<ListItem> = items.collect();
        if !items.is_empty() {
            document.parts.splice(
                ..0,
                [
                    DocumentPart::Heading("Findings".to_owned()),
                    DocumentPart::List(items),
                    DocumentPart::Heading("Details".to_owned()),
                ],
            );
        }
        document.cases.retain(|it| it.verdict == Rating::Good);
        let case = |name: &str, verdict, text: String, place| TestCase {
            name: name.to_owned(),
            verdict,
            text,
            place,
        };
        document.cases.extend(
            (!self.errors.is_empty())
                .then(|| case("Verdict", Rating::Bad, self.errors.join("\n"), None)),
        );
        document.cases.extend(
            findings
                .iter()
                .map(|it| case(&it.id, rating(it), lines(it).join("\n"), it.place.clone())),
        );
        document.cases.extend(
            self.stale
                .iter()
                .map(|id| case(id, Rating::Warning, stale.to_owned(), None)),
        );
        let count = |of: Rating| distinct.iter().filter(|it| rating(it) == of).count();
        let is_expired =
            |it: &&&RatedFinding| it.acceptance.as_ref().is_some_and(|it| it.is_expired);
        let counts = [
            (count(Rating::Bad), "failing"),
            (count(Rating::Good), "accepted"),
            (count(Rating::Warning), "below --fail-on"),
            (
                distinct.iter().filter(is_expired).count(),
                "no longer accepted",
            ),
            (self.stale.len(), "stale"),
        ];
        let counts = counts
            .iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, what)| format!("{count} {what}"));
        let counts: Vec<String> = counts.collect();
        if !counts.is_empty() {
            document.headline = format!(
                "{}. Findings: {}.",
                document.headline.trim_end_matches('.'),
                counts.join(", ")
            );
        }
        document.verdict = if self.has_notable_findings() || !self.stale.is_empty() {
            Rating::Warning
        } else {
            Rating::Good
        };
    }
}

impl Acceptance {
    /// Returns a line such as `owner: ops, ticket: OPS-12, expires: 2027-03-01`.
    pub(super) fn line(&self) -> String {
        let terms = [
            ("owner", &self.owner),
            ("ticket", &self.ticket),
            (
                if self.is_expired {
                    "expired"
                } else {
                    "expires"
                },
                &self.expires,
            ),
        ];
        let terms = terms
            .iter()
            .filter_map(|(key, it)| Some(format!("{key}: {}", it.as_ref()?)));
        let start = if self.is_expired {
            "no longer accepted; "
        } else {
            ""
        };
        start.to_owned() + &terms.collect::<Vec<_>>().join(", ")
    }
}

impl RatedFinding {
    pub(super) const fn rating(&self) -> Rating {
        match (self.fails, &self.accepted) {
            (true, _) => Rating::Bad,
            (false, None) => Rating::Warning,
            (false, Some(_)) => Rating::Good,
        }
    }

    /// Returns a list item with the finding, its causes and its remedy.
    pub(crate) fn item(&self) -> ListItem {
        ListItem::judged(self.rating(), &self.text)
            .with(self.cause_lines())
            .with(self.trial_lines())
            .with(self.untested_remedy().map(untested))
    }
}
