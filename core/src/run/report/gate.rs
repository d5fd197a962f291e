//! Decides which findings fail a verdict, and shows that in its document.

use super::accepted::AcceptedFindings;
use super::document::{Document, DocumentPart, ListItem, Rating, TestCase};
use super::finding::{FindingSeverity, RatedFinding};
use super::verdict::Verdict;
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};

/// The first parts of IDs.
const QUESTIONS: [&str; 5] = ["check/", "maintain/", "plan/", "sequences/", "size/"];

impl Verdict {
    /// Sets the findings for a question, such as `check` or `plan/shop`. Those with the same ID become one, which is
    /// the worst of them.
    pub(crate) fn find(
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
        self.count_findings();
    }

    /// Lets accepted findings pass. With `fail_on`, the others fail if they have at least that severity; without it,
    /// as before. What keeps the question from being answered always fails.
    pub fn gate(&mut self, accepted: &AcceptedFindings, fail_on: Option<FindingSeverity>) {
        for finding in &mut self.findings {
            finding.accepted = accepted.reason(finding).map(str::to_owned);
            finding.fails = finding.accepted.is_none()
                && fail_on.map_or(finding.fails, |least| finding.severity >= least);
        }
        let found: FlatSet<&str> = self.findings.iter().map(|it| it.id.as_str()).collect();
        // One file may serve all commands.
        let is_own = |id: &str| {
            id.starts_with(&self.question) || !QUESTIONS.iter().any(|it| id.starts_with(it))
        };
        let stale: FlatSet<&str> = accepted
            .ids()
            .filter(|id| is_own(id) && !found.contains(id))
            .collect();
        self.stale = stale.into_iter().map(str::to_owned).collect();
        self.is_gated = true;
        self.count_findings();
    }

    fn count_findings(&mut self) {
        let failing = self.findings.iter().filter(|it| it.fails);
        self.failed = self
            .errors
            .iter()
            .chain(failing.map(|it| &it.text))
            .cloned()
            .collect();
        self.passes = self.failed.is_empty() && self.not_simulated.is_empty() && !self.is_aborted;
    }

    /// Lists the findings first, and makes them the cases that fail.
    pub(super) fn show_gate(&self, document: &mut Document) {
        let rating = |it: &RatedFinding| match (it.fails, &it.accepted) {
            (true, _) => Rating::Bad,
            (false, None) => Rating::Warning,
            (false, Some(_)) => Rating::Good,
        };
        let lines = |it: &RatedFinding| {
            let reason = it
                .accepted
                .as_ref()
                .map(|reason| format!("accepted: {reason}"));
            [it.text.clone()]
                .into_iter()
                .chain(reason)
                .collect::<Vec<_>>()
        };
        let mut findings: Vec<&RatedFinding> = self.findings.iter().collect();
        findings.order_by_key(|it| std::cmp::Reverse(rating(it)));
        let stale = "no such finding in this run: remove the entry if it is fixed";
        let items = findings.iter().map(|it| {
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
        let count = |of: Rating| findings.iter().filter(|it| rating(it) == of).count();
        let counts = [
            (count(Rating::Bad), "failing"),
            (count(Rating::Good), "accepted"),
            (count(Rating::Warning), "below --fail-on"),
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
        let is_notable =
            |it: &&RatedFinding| it.accepted.is_none() && it.severity > FindingSeverity::Low;
        document.verdict = if findings.iter().any(is_notable) || !self.stale.is_empty() {
            Rating::Warning
        } else {
            Rating::Good
        };
    }
}
