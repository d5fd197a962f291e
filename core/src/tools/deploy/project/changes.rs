//! Tests remedies for stack files by repeating each command, as the user would after editing the
//! files.

use super::StackReview;
use crate::run::report::finding::{
    Advice, FindingKind, FindingSeverity, RatedFinding, StackEdit, SwarmObserver,
};
use crate::run::report::verdict::Verdict;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{RunOptions, Simulation};
use crate::swarm::Swarm;
use crate::tools::advice::remedy::{
    NodeKnowledge, RemedyChange, RemedyInput, RemedyNeed, TrialCluster, TrialFailure, joined_edits,
};
use crate::tools::check::conclusion::ReviewedInput;
use crate::tools::deploy::maintenance::{self, Maintenance, MaintenanceOptions, Order, Rehearsal};
use crate::tools::deploy::sizing::{Lose, ResizableCluster, Sizing};

impl RemedyInput for StackReview<'_> {
    fn takes_settings(&self) -> bool {
        self.project.stacks.is_empty()
    }

    fn allows(&self, change: &RemedyChange) -> bool {
        match change.service() {
            Some(service) if self.services.contains_key(service) => change
                .spec_edits()
                .iter()
                .all(|(_, edit)| self.write_edit(service, edit, edit).is_some()),
            Some(_) => !self.is_of_deployment,
            None => self.project.stacks.is_empty(),
        }
    }

    fn with_changes(
        &self,
        scenario: &ParsedScenario,
        changes: &[&RemedyChange],
    ) -> Option<ParsedScenario> {
        if self.takes_settings() {
            return RemedyChange::set_all_in(changes, scenario);
        }

        let mut changed = scenario.clone();
        for change in changes {
            changed = change.applied_to(&changed)?;
        }
        if let Some(nodes) = self.project.regenerated(scenario, &changed.edits) {
            changed.nodes = nodes;
        }
        Some(changed)
    }

    fn complete(&self, verdict: &mut Verdict, scenario: &ParsedScenario, settled: &Simulation) {
        StackReview::new(self.project, settled.fork()).judge(verdict, scenario);
    }

    fn guessed_stack(&self, service: &str) -> Option<String> {
        let stack = &self.services.get(service)?.stack.stack;
        self.project
            .guessed_names
            .contains(stack)
            .then(|| stack.clone())
    }

    fn node_knowledge(&self, service: &str) -> NodeKnowledge {
        let is_pinned_by_fix = self.project.pinned_by_fix.iter().any(|it| it == service);
        if !self.project.has_generated_labels() || is_pinned_by_fix {
            NodeKnowledge::Exact
        } else if self.project.has_fitted_node_count() {
            NodeKnowledge::Guessed
        } else {
            NodeKnowledge::Counts
        }
    }

    fn stack_edits(&self, change: &RemedyChange, shown: &RemedyChange) -> Vec<StackEdit> {
        let mut stack_edits = Vec::new();
        let mut keys = Vec::new();
        for ((service, edit), (_, shown)) in change.spec_edits().iter().zip(shown.spec_edits()) {
            stack_edits.extend(self.write_edit(service, edit, &shown).unwrap_or_default());
            keys.push(edit.forms(service).keys);
        }

        let service = change.service().unwrap_or_default();
        stack_edits.extend(self.write_version(service, &keys.join(", ")));
        joined_edits(stack_edits)
    }
}

impl StackReview<'_> {
    /// Returns the reviewed files as the input to which a search applies its remedies.
    pub fn as_input(&self) -> ReviewedInput<'_> {
        ReviewedInput(self)
    }

    /// Tests remedies for the worst findings of `maintain` by repeating it with each change, and
    /// adds the results to `maintenance`.
    pub fn test_maintenance(
        &self,
        maintenance: &mut Maintenance,
        scenario: &ParsedScenario,
        options: &RunOptions,
    ) {
        let maintenance_options = options_to_repeat(maintenance);
        let mut maintain_with = |change: &RemedyChange| {
            let changed = self.with_changes(scenario, &[change])?;
            let rehearsal = Rehearsal::prepare(&changed, options, &maintenance_options).ok()?;
            let results = rehearsal
                .orders()
                .iter()
                .map(|(order_by, nodes)| rehearsal.play(*order_by, nodes));
            let (mut best, _) = maintenance::best(results.collect());

            let review = self.project.review(&changed, options).ok()?;
            review.judge(&mut best.verdict, &changed);
            Some((best.verdict, review.simulation))
        };

        let swarm = self.simulation.swarm();
        self.test_remedies(
            &mut maintenance.verdict,
            scenario,
            swarm,
            &mut maintain_with,
        );
    }

    /// Tests remedies for the worst findings of [`super::StackProject::size`], and adds the results
    /// to `sizing`.
    pub fn test_size(&self, sizing: &mut Sizing, cluster: &ResizableCluster, lose: &Lose) {
        let needed_workers = sizing.workers;

        // The changes with which the cluster needs more workers, each with that number.
        let mut growing_changes = Vec::new();
        let mut size_with = |change: &RemedyChange| {
            let (resized, review) = self.project.size(&cluster.changed(change)?, lose).ok()?;
            if let Some(count) = resized.workers
                && needed_workers.is_none_or(|needed| count > needed)
            {
                growing_changes.push((change.clone(), count));
            }
            Some((resized.verdict, review.simulation))
        };
        let swarm = self.simulation.swarm();
        let remedies = self.test_remedies(
            &mut sizing.verdict,
            &cluster.scenario,
            swarm,
            &mut size_with,
        );

        for (finding_id, change) in remedies {
            if let Some((_, count)) = growing_changes.iter().find(|(it, _)| *it == change) {
                add_cost_of_workers(&mut sizing.verdict, &finding_id, *count);
            }
        }

        advise_needed_workers(sizing);
    }

    /// Returns a line for each of the worst findings that the stacks have while nothing fails.
    /// Findings of low severity are left out, unless they are of a kind that every report mentions.
    pub fn warnings(&self, scenario: &ParsedScenario) -> Vec<String> {
        let names = self.short_names();
        self.baseline_verdict(scenario)
            .worst_findings()
            .into_iter()
            .filter(|it| it.severity > FindingSeverity::Low || it.kind.is_remark())
            .map(|finding| match &names {
                Some(names) => names.text(&finding.placed_text()),
                None => finding.placed_text(),
            })
            .collect()
    }

    /// Returns the findings and assumptions for the deployed stacks while nothing fails.
    fn baseline_verdict(&self, scenario: &ParsedScenario) -> Verdict {
        let mut verdict = Verdict::empty();
        let findings = SwarmObserver::of(&self.simulation)
            .after_waiting(true)
            .findings();
        verdict.add_findings(findings.into_iter().map(RatedFinding::from).collect());
        self.judge(&mut verdict, scenario);
        verdict
    }

    /// Tests remedies for a command other than `check`. `rerun` repeats the command with a change,
    /// and returns the verdict and the cluster. Returns the IDs of the findings that have a remedy,
    /// each with its change, and notes the accepted and the rejected changes in `verdict`.
    /// `before` is the swarm that shows where the data of the volumes is.
    pub(super) fn test_remedies(
        &self,
        verdict: &mut Verdict,
        scenario: &ParsedScenario,
        before: &Swarm,
        rerun: &mut dyn FnMut(&RemedyChange) -> Option<(Verdict, Simulation)>,
    ) -> Vec<(String, RemedyChange)> {
        let mut remedies = Vec::new();
        for finding in verdict.findings_to_remedy() {
            let cluster = TrialCluster {
                input: self,
                scenario,
                settled: &self.simulation,
                before,
                verdict,
            };
            // A plan's findings get the remedies for an update, and all others those for a failure.
            let need = RemedyNeed {
                has_failure: !self.is_of_deployment,
                has_update: self.is_of_deployment,
                ..RemedyNeed::of(&finding)
            };

            // `check_cluster` rejects a change by what it finds in the changed cluster.
            let trials = cluster.try_changes(&need, &mut |change, check_cluster| {
                let (verdict, settled) = rerun(change).ok_or(TrialFailure::Rejected)?;
                check_cluster(&settled)?;
                Ok(verdict)
            });

            let (change, advice) = trials.found.unzip();
            verdict.note_trial(&|it| it.id == finding.id, advice.as_ref(), &trials.rejected);
            if let Some(change) = change {
                remedies.push((finding.id, change));
            }
        }
        remedies
    }
}

/// Returns the options that repeat a maintenance. Unless the user gave the order, the best one is
/// searched again, because a change may favour another.
fn options_to_repeat(maintenance: &Maintenance) -> MaintenanceOptions {
    MaintenanceOptions {
        reboot_ns: maintenance.reboot_ns,
        order: match maintenance.order_by {
            maintenance::OrderBy::Given => {
                Order::Given(maintenance.nodes.iter().map(|it| it.node.clone()).collect())
            }
            _ => Order::Best,
        },
    }
}

/// Offers the needed number of workers as the remedy for a cluster that is too small. That takes no
/// further test, because `size` has tested it.
fn advise_needed_workers(sizing: &mut Sizing) {
    let grown = sizing.workers.map(|count| Advice {
        what: format!("run {count} workers"),
        ..Advice::default()
    });
    sizing
        .verdict
        .note_trial(&|it| it.kind == FindingKind::TooSmall, grown.as_ref(), &[]);
}

/// Adds to the remedy of a finding that the cluster needs `count` workers with it.
fn add_cost_of_workers(verdict: &mut Verdict, finding_id: &str, count: usize) {
    for review in verdict.reviews(&|it| it.id == finding_id) {
        if let Some(advice) = &mut review.change {
            advice
                .costs
                .push(format!("the cluster then needs {count} workers"));
        }
    }
}
