//! What the stack files add to a check: the mistakes that `lint` knows, the findings that rest on
//! unset variables, and the names of the files.

use super::StackReview;
use super::lint_kinds::deciding_keys;
use crate::base::collections::FlatSet;
use crate::docker::compose;
use crate::run::report::document::{Document, ShortNames};
use crate::run::report::engine_bugs::refused_by_newest;
use crate::run::report::finding::{FindingKind, RatedFinding};
use crate::run::report::verdict::{AssumptionKind, Verdict};
use crate::run::scenario::ParsedScenario;

impl StackReview<'_> {
    /// Like [`Self::judge`], but also marks what `lint` calls a mistake, and the findings that may
    /// only follow from an unset variable, and notes what the newest Docker refuses. None of that
    /// fails the check.
    pub fn judge_check(&self, verdict: &mut Verdict, scenario: &ParsedScenario) {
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
            }
        }
    }

    /// Marks the finding of a check that a mistake is about, or else adds the mistake as a warning.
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

        // `lint` deploys each stack alone. So what it finds in a run may be wrong for a real
        // cluster, or beside other stacks.
        if !is_known && self.project.is_made_up() && self.project.stacks.len() == 1 {
            self.mark_finding(&mut mistake);
            mistake.review.get_or_insert_default().is_mistake = true;
            mistake.needs_no_failure = true;
            mistake.fails = false;
            mistake.only_warns = true;
            verdict.add_findings(vec![mistake]);
        }
    }

    /// Returns the unset variables in the keys of a service from which a finding follows.
    fn unset_variables_behind(&self, finding: &RatedFinding) -> Vec<String> {
        let needs_failure = finding.kind.is_shortage() && !finding.needs_no_failure;
        let keys = deciding_keys(finding.kind);
        if keys.is_empty() || needs_failure {
            return Vec::new();
        }
        let Some(name) = finding.service() else {
            return Vec::new();
        };
        let Some(written) = self.services.get(name) else {
            return Vec::new();
        };

        let unset: FlatSet<&String> = self
            .assumed
            .iter()
            .filter(|assumption| assumption.is_of_variables())
            .flat_map(|assumption| &assumption.subjects)
            .collect();
        let mut variables = FlatSet::new();
        for text in compose::stack_texts(&self.project.client, &written.stack.files).texts {
            if let [_services, service, below @ ..] = &text.path[..]
                && *service == written.name
                && below.iter().any(|key| keys.contains(&key.as_str()))
            {
                let used = text.variables.into_iter().map(|it| it.name);
                variables.extend(used.filter(|it| unset.contains(&it)));
            }
        }

        let service = self.simulation.swarm().kernel.store.service_by_name(name);
        if finding.kind == FindingKind::Exits {
            variables.extend(service.and_then(|it| self.password_from_shell(it)));
        }
        variables.into_iter().collect()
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
