//! What the stack files add to a check or a maintenance: the mistakes that `lint` knows, the findings
//! that rest on unset variables, and the names of the files.

use super::StackReview;
use crate::docker::compose;
use crate::run::report::document::{Document, ShortNames};
use crate::run::report::engine_bugs::refused_by_newest;
use crate::run::report::finding::RatedFinding;
use crate::run::report::verdict::failing::FindingGround;
use crate::run::report::verdict::{AssumptionKind, Verdict};
use crate::run::scenario::ParsedScenario;

impl StackReview<'_> {
    /// Like [`Self::judge`], but also marks what `lint` calls a mistake, and the findings that may
    /// only follow from an unset variable, and notes what the newest Docker refuses.
    pub fn judge_with_lint(&self, verdict: &mut Verdict, scenario: &ParsedScenario) {
        self.judge(verdict, scenario);
        let refused = refused_by_newest(scenario, &self.simulation.swarm().kernel);
        verdict.assume(AssumptionKind::OlderEngine, refused);
        for mistake in self.project.mistakes(self.simulation.mask()) {
            self.note_mistake(verdict, mistake);
        }

        for finding in &mut verdict.findings {
            let variables = self.unset_variables_behind(finding);
            if let Some(review) = &mut finding.review {
                review.unset_variables = variables;
                // Without stack files, `lint` cannot be asked.
                if self.project.stacks.is_empty() {
                    review.is_mistake = finding.ground == FindingGround::Mistake;
                }
            }
        }
    }

    /// Marks the finding that a mistake is about, or else adds the mistake.
    fn note_mistake(&self, verdict: &mut Verdict, mut mistake: RatedFinding) {
        let is_same = |finding: &RatedFinding| {
            let is_same_kind = finding.kind == mistake.kind
                || finding.kind.is_shortage() && mistake.kind.is_shortage();
            is_same_kind && finding.service() == mistake.service()
        };
        let mut is_known = false;
        for review in verdict.reviews(&is_same) {
            review.is_mistake = true;
            is_known = true;
        }

        // `lint` generates a swarm, so what it finds in a run may be wrong for a real cluster.
        if !is_known && self.project.is_made_up() {
            self.mark_finding(&mut mistake);
            mistake.review.get_or_insert_default().is_mistake = true;
            mistake.needs_no_failure = true;
            mistake.is_only_from_lint = true;
            verdict.add_findings(vec![mistake]);
        }
    }

    /// Returns the names of the stack file, if one stack has all services of the swarm.
    pub fn short_names(&self) -> Option<ShortNames> {
        let [stack] = &self.project.stacks[..] else {
            return None;
        };
        let mut services = self.simulation.swarm().kernel.store.services();
        services
            .all(|service| self.services.contains_key(service.name()))
            .then(|| ShortNames::new(compose::scoped(&stack.stack, "")))
    }

    /// Fits the report of a check to the stack files: its test cases point at their lines, and its
    /// sentences have their names.
    pub fn fit_to_files(&self, document: &mut Document) {
        self.note_refusals_in_headline(document);
        self.place_test_cases(document);
        if let Some(names) = self.short_names() {
            names.shorten_document(document);
        }
    }
}
