//! Keeps the findings of a verdict, applies the accepted findings and `--fail-on` to them, and
//! shows that in the report.

use std::cmp::Reverse;
use std::sync::Arc;

use super::failing::FindingGround;
use super::{Verdict, append_new};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::run::report::accepted::AcceptedFindings;
use crate::run::report::document::{Document, DocumentPart, ListItem, Rating, TestCase};
use crate::run::report::finding::{
    Acceptance, FindingKind, FindingSeverity, RatedFinding, untested,
};

/// What the report says about an entry in the file of accepted findings that matches no finding.
const STALE_ENTRY: &str = "this run has no such finding. Remove the entry if it is fixed";

impl Verdict {
    /// Sets the findings, and updates whether the verdict passes. `command` is the prefix for their
    /// IDs, such as `check` or `plan/shop`. Of several findings with the same ID, only the worst is
    /// kept.
    pub(crate) fn set_findings(
        &mut self,
        command: &str,
        findings: impl IntoIterator<Item = RatedFinding>,
    ) {
        let rule = self.rule;
        let judged = findings.into_iter().map(|mut finding| {
            finding.apply_rule(rule);
            finding
        });
        self.set_findings_without_failing(command, judged);
        self.update_result();
    }

    /// Like [`Self::set_findings`], but does not change whether the verdict passes.
    pub(crate) fn set_findings_without_failing(
        &mut self,
        command: &str,
        findings: impl IntoIterator<Item = RatedFinding>,
    ) {
        self.id_prefix = format!("{command}/");

        let mut by_id: FlatMap<String, RatedFinding> = FlatMap::new();
        for mut finding in findings {
            finding.id.insert_str(0, &self.id_prefix);
            let rank = |it: &RatedFinding| (it.fails, it.severity);
            let is_worst_so_far = by_id
                .get(&finding.id)
                .is_none_or(|earlier| rank(earlier) < rank(&finding));
            if is_worst_so_far {
                by_id.insert(finding.id.clone(), finding);
            }
        }

        self.findings = by_id.into_values().collect();
        self.findings.order_by_key(|it| Reverse(it.severity));
    }

    /// Adds findings to the verdict. One whose ID is present can only make that one a mistake.
    pub(crate) fn add_findings(&mut self, findings: Vec<RatedFinding>) {
        for mut finding in findings {
            finding.id.insert_str(0, &self.id_prefix);
            match self.findings.iter_mut().find(|it| it.id == finding.id) {
                Some(known) if finding.ground == FindingGround::Mistake => known.note_mistake(),
                Some(_) => {}
                None => self.findings.push(finding),
            }
        }
        self.apply_rule();
    }

    /// Adds the errors and findings of a further search of the same scenario. Of two findings with
    /// one ID, the first stays unless only the second fails.
    pub(crate) fn add_harm_of(&mut self, other: &Self) {
        append_new(&mut self.errors, other.errors.clone());
        append_new(&mut self.not_simulated, other.not_simulated.clone());
        if other.is_aborted {
            append_new(&mut self.cut_short, other.cut_short.clone());
            self.is_aborted = true;
        }

        for finding in &other.findings {
            match self.findings.iter_mut().find(|it| it.id == finding.id) {
                Some(known) if finding.fails && !known.fails => known.clone_from(finding),
                Some(_) => {}
                None => self.findings.push(finding.clone()),
            }
        }
        self.apply_rule();
    }

    /// Decides again which findings fail, and puts the most severe ones first.
    pub(crate) fn apply_rule(&mut self) {
        for finding in &mut self.findings {
            finding.apply_rule(self.rule);
        }
        self.findings.order_by_key(|it| Reverse(it.severity));
        self.update_result();
    }

    /// Lets accepted findings pass. With `fail_on`, the other findings fail if they have at least
    /// that severity, unless they are remarks. What kept the command from reaching a result always
    /// fails it.
    pub fn gate(&mut self, accepted: &AcceptedFindings, fail_on: Option<FindingSeverity>) {
        self.rule.fail_on = fail_on;
        for finding in &mut self.findings {
            let lookup = accepted.find_acceptance(&self.id_prefix, finding);
            // A comment in the stack file may have accepted the finding already.
            if let Some(reason) = lookup.reason {
                finding.accepted = Some(reason.to_owned());
            }
            finding.acceptance = lookup.terms.map(Arc::new);
        }

        self.accept_dropped_requests();
        self.stale = accepted.stale(&self.id_prefix, &self.findings);
        self.is_gated = true;
        self.apply_rule();
    }

    /// Marks a finding about failed requests as accepted if the outage of the same service is
    /// accepted.
    fn accept_dropped_requests(&mut self) {
        let accepted_outages: Vec<RatedFinding> = self
            .findings
            .iter()
            .filter(|finding| finding.kind == FindingKind::Outage && finding.lasting_ns > 0)
            .filter(|outage| outage.accepted.is_some())
            .cloned()
            .collect();

        for requests in &mut self.findings {
            if requests.kind != FindingKind::Requests || requests.accepted.is_some() {
                continue;
            }

            let outage = accepted_outages
                .iter()
                .find(|outage| requests.service() == Some(&outage.subject.name));
            if let Some(outage) = outage {
                requests.accepted.clone_from(&outage.accepted);
                requests.acceptance.clone_from(&outage.acceptance);
            }
        }
    }

    /// Recomputes `failed` and `passes` after the findings have changed.
    pub(crate) fn update_result(&mut self) {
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
        shows_remedies: bool,
    ) -> Vec<DocumentPart> {
        // After `gate`, `show_gate` lists all findings, so this section would repeat them.
        if self.is_gated {
            return Vec::new();
        }

        let others = self.unreported_findings(is_reported);
        let item = |finding: &RatedFinding| {
            if shows_remedies {
                finding.item()
            } else {
                ListItem::judged(finding.rating(), &finding.text)
            }
        };
        let items: Vec<ListItem> = others.map(item).collect();
        if items.is_empty() {
            return Vec::new();
        }

        let heading = DocumentPart::Heading("Also found".to_owned());
        vec![heading, DocumentPart::List(items)]
    }

    /// Returns the first finding of each kind and subject for which no finding is reported.
    fn unreported_findings(
        &self,
        is_reported: impl Fn(&RatedFinding) -> bool,
    ) -> impl Iterator<Item = &RatedFinding> {
        let reported = self.findings.iter().filter(|it| is_reported(it));
        let mut seen: FlatSet<_> = reported.map(RatedFinding::kind_and_subject).collect();
        self.findings
            .iter()
            .filter(move |it| seen.insert(it.kind_and_subject()))
    }

    /// Lists all findings at the start of the document, and replaces its failing and warning test
    /// cases by the findings. Also counts the findings in the headline, and resets the document's
    /// rating to at most a warning. [`Self::append_to`] then raises it if the verdict fails.
    pub(super) fn show_gate(&self, document: &mut Document) {
        let findings = self.findings_worst_first();

        // List findings of the same kind about the same thing, such as a service, only once, even
        // if their IDs differ.
        let mut seen = FlatSet::new();
        let mut distinct = findings.clone();
        distinct.retain(|it| seen.insert(it.kind_and_subject()));

        document.parts.splice(..0, self.gate_section(&distinct));
        self.replace_cases(&mut document.cases, &findings);
        document.headline = self.headline_with_counts(&document.headline, &distinct);
        document.verdict = if self.has_notable_findings() || !self.stale.is_empty() {
            Rating::Warning
        } else {
            Rating::Good
        };
    }

    /// Among findings of one rating, an expectation that only repeats a built-in requirement comes
    /// after that requirement.
    fn findings_worst_first(&self) -> Vec<&RatedFinding> {
        let mut findings: Vec<&RatedFinding> = self.findings.iter().collect();
        findings.order_by_key(|it| (Reverse(it.rating()), it.repeats.is_some()));
        findings
    }

    /// Returns the list of findings and a heading for what follows it, unless the list is empty.
    fn gate_section(&self, findings: &[&RatedFinding]) -> Vec<DocumentPart> {
        let items = self.gate_items(findings);
        if items.is_empty() {
            return Vec::new();
        }
        vec![
            DocumentPart::Heading("Findings".to_owned()),
            DocumentPart::List(items),
            DocumentPart::Heading("Details".to_owned()),
        ]
    }

    fn headline_with_counts(&self, headline: &str, findings: &[&RatedFinding]) -> String {
        let counts = self.gate_counts(findings);
        if counts.is_empty() {
            return headline.to_owned();
        }
        let sentence = headline.trim_end_matches('.');
        format!("{sentence}. Findings: {}.", counts.join(", "))
    }

    /// Lists `findings` and the stale entries by their IDs.
    fn gate_items(&self, findings: &[&RatedFinding]) -> Vec<ListItem> {
        let mut items = Vec::new();
        for finding in findings {
            let title = format!("{} ({})", finding.id, finding.severity);
            items.push(ListItem::judged(finding.rating(), title).with(finding.gate_lines()));
        }
        for id in &self.stale {
            let title = format!("{id} (stale)");
            items.push(ListItem::judged(Rating::Warning, title).with([STALE_ENTRY.to_owned()]));
        }
        items
    }

    /// Replaces the test cases that fail or warn by the errors, `findings` and the stale entries.
    fn replace_cases(&self, cases: &mut Vec<TestCase>, findings: &[&RatedFinding]) {
        cases.retain(|case| case.verdict == Rating::Good);

        if !self.errors.is_empty() {
            cases.push(TestCase {
                name: "Verdict".to_owned(),
                verdict: Rating::Bad,
                text: self.errors.join("\n"),
                place: None,
            });
        }
        cases.extend(findings.iter().map(|finding| TestCase {
            name: finding.id.clone(),
            verdict: finding.rating(),
            text: finding.gate_lines().join("\n"),
            place: finding.place.clone(),
        }));
        cases.extend(self.stale.iter().map(|id| TestCase {
            name: id.clone(),
            verdict: Rating::Warning,
            text: STALE_ENTRY.to_owned(),
            place: None,
        }));
    }

    /// Returns the counts for the headline, such as `2 failing`, except those that are zero.
    fn gate_counts(&self, findings: &[&RatedFinding]) -> Vec<String> {
        let count_rated = |rating| findings.iter().filter(|it| it.rating() == rating).count();
        let expired_count = findings
            .iter()
            .filter_map(|finding| finding.acceptance.as_ref())
            .filter(|terms| terms.is_expired)
            .count();

        let passing = match self.rule.fail_on {
            Some(_) => "below --fail-on",
            None => "not failing",
        };
        let counts = [
            (count_rated(Rating::Bad), "failing"),
            (count_rated(Rating::Good), "accepted"),
            (count_rated(Rating::Warning), passing),
            (expired_count, "no longer accepted"),
            (self.stale.len(), "stale"),
        ];
        counts
            .iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, what)| format!("{count} {what}"))
            .collect()
    }
}

impl Acceptance {
    /// Returns a line such as `owner: ops, ticket: OPS-12, expires: 2027-03-01`.
    pub(super) fn line(&self) -> String {
        let mut terms = Vec::new();
        if let Some(owner) = &self.owner {
            terms.push(format!("owner: {owner}"));
        }
        if let Some(ticket) = &self.ticket {
            terms.push(format!("ticket: {ticket}"));
        }
        match &self.expires {
            Some(day) if self.is_expired => terms.push(format!("expired: {day}")),
            Some(day) => terms.push(format!("expires: {day}")),
            None => {}
        }

        let line = terms.join(", ");
        if self.is_expired {
            format!("no longer accepted; {line}")
        } else {
            line
        }
    }
}

impl RatedFinding {
    /// Notes that this finding is a mistake, unless more is known about it already.
    pub(crate) fn note_mistake(&mut self) {
        if self.ground == FindingGround::Seen {
            self.set_ground(FindingGround::Mistake);
        }
    }

    pub(crate) const fn rating(&self) -> Rating {
        if self.fails {
            Rating::Bad
        } else if self.accepted.is_some() {
            Rating::Good
        } else {
            Rating::Warning
        }
    }

    /// Returns the text of the finding, followed by the reason and the terms of its acceptance.
    fn gate_lines(&self) -> Vec<String> {
        let mut lines = vec![self.text.clone()];
        if let Some(reason) = &self.accepted {
            lines.push(format!("accepted: {reason}"));
        }
        if let Some(terms) = &self.acceptance {
            lines.push(terms.line());
        }
        lines
    }

    /// Returns a list item with the finding, its causes and its remedy.
    pub(crate) fn item(&self) -> ListItem {
        ListItem::judged(self.rating(), &self.text)
            .with(self.cause_lines())
            .with(self.trial_lines())
            .with(self.untested_remedy().map(untested))
    }
}
