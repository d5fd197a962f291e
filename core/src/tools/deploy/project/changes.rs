//! Tests remedies for stack files by repeating each command, as the user would after editing the
//! files.

use std::cell::RefCell;

use super::StackReview;
use crate::run::report::finding::{
    Advice, FindingKind, FindingSeverity, JointTest, RatedFinding, StackEdit, SwarmObserver,
};
use crate::run::report::verdict::Verdict;
use crate::run::report::verdict::failing::FindingGround;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{RunOptions, Simulation};
use crate::swarm::Swarm;
use crate::tools::advice::remedy::{
    NodeKnowledge, RemedyChange, RemedyInput, RemedyNeed, RepeatableCommand, RepeatedCommand,
    StoppedCommand, TrialCluster, TrialFailure, joined_edits,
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

        // A fix can uncover a further mistake, and `lint` is not asked again.
        for review in verdict.reviews(&|it| it.ground == FindingGround::Mistake) {
            review.is_mistake = true;
        }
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
        stack_edits.extend(self.write_version(service, &keys));
        joined_edits(stack_edits)
    }
}

impl StackReview<'_> {
    /// Returns the reviewed files as the input to which a search applies its remedies.
    pub fn as_input(&self) -> ReviewedInput<'_> {
        ReviewedInput(self)
    }

    /// Tests remedies for the worst findings of `maintain` by repeating it with the changes, and
    /// adds the results to `maintenance`.
    pub fn test_maintenance(
        &self,
        maintenance: &mut Maintenance,
        scenario: &ParsedScenario,
        options: &RunOptions,
    ) {
        let maintenance_options = options_to_repeat(maintenance);
        let maintain_with = |changes: &[&RemedyChange]| {
            let changed = self.with_changes(scenario, changes)?;
            let rehearsal = Rehearsal::prepare(&changed, options, &maintenance_options).ok()?;
            let results = rehearsal
                .orders()
                .iter()
                .map(|(order_by, nodes)| rehearsal.play(*order_by, nodes));
            let (mut best, _) = maintenance::best(results.collect());

            let review = self.project.review(&changed, options).ok()?;
            review.judge(&mut best.verdict, &changed);
            Some(RepeatedCommand {
                verdict: best.verdict,
                settled: review.simulation,
            })
        };

        let swarm = self.simulation.swarm();
        self.plan_fixes(&mut maintenance.verdict, scenario, swarm, &maintain_with);
    }

    /// Tests remedies for the worst findings of [`super::StackProject::size`], and adds the results
    /// to `sizing`.
    pub fn test_size(&self, sizing: &mut Sizing, cluster: &ResizableCluster, lose: &Lose) {
        let needed_workers = sizing.workers;

        // The changes with which the cluster needs more workers, each with that number.
        let growing_changes = RefCell::new(Vec::new());
        let size_with = |changes: &[&RemedyChange]| {
            let mut changed = cluster.clone();
            for change in changes {
                changed = changed.changed(change)?;
            }
            let (resized, review) = self.project.size(&changed, lose).ok()?;
            if let Some(count) = resized.workers
                && needed_workers.is_none_or(|needed| count > needed)
            {
                let changes: Vec<RemedyChange> = changes.iter().copied().cloned().collect();
                growing_changes.borrow_mut().push((changes, count));
            }
            Some(RepeatedCommand {
                verdict: resized.verdict,
                settled: review.simulation,
            })
        };
        let swarm = self.simulation.swarm();
        let fixed = self.plan_fixes(&mut sizing.verdict, &cluster.scenario, swarm, &size_with);

        let growing_changes = growing_changes.into_inner();
        let workers_with = |changes: &[&RemedyChange]| {
            let (_, count) = growing_changes.iter().find(|(tested, _)| {
                changes.iter().all(|&it| tested.contains(it))
                    && tested.iter().all(|it| changes.contains(&it))
            })?;
            Some(*count)
        };
        let all_changes: Vec<&RemedyChange> = fixed.iter().map(|(_, change)| change).collect();
        let most_alone = all_changes
            .iter()
            .filter_map(|&it| workers_with(&[it]))
            .max();
        let together = workers_with(&all_changes).filter(|&count| Some(count) > most_alone);

        for (finding_id, change) in &fixed {
            let alone =
                workers_with(&[change]).map(|it| format!("the cluster then needs {it} workers"));
            let joint =
                together.map(|it| format!("with all fixes, the cluster needs {it} workers"));
            for cost in alone.into_iter().chain(joint) {
                add_cost(&mut sizing.verdict, finding_id, &cost);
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

    /// Plans the fixes for a command other than `check`, and notes them in `verdict`. Returns the
    /// IDs of the findings that have a fix, each with its change. `before` is the swarm that shows
    /// where the data of the volumes is.
    pub(super) fn plan_fixes(
        &self,
        verdict: &mut Verdict,
        scenario: &ParsedScenario,
        before: &Swarm,
        rerun: Rerun<'_>,
    ) -> Vec<(String, RemedyChange)> {
        let unchanged = verdict.clone();
        let cluster = TrialCluster {
            input: self,
            scenario,
            settled: &self.simulation,
            before,
            verdict: &unchanged,
            plays_updates: self.is_of_deployment,
        };
        // A plan's findings get the remedies for an update, and all others those for a failure.
        let findings = unchanged.findings_to_remedy().into_iter();
        let needs: Vec<_> = findings
            .map(|finding| RemedyNeed {
                has_failure: !self.is_of_deployment,
                has_update: self.is_of_deployment,
                ..RemedyNeed::of(finding)
            })
            .collect();

        let command = RepeatableRehearsal {
            rerun,
            last: RefCell::new(None),
        };
        let needs: Vec<_> = needs.iter().collect();
        let Some(mut planned) = cluster.plan_fixes(&needs, &command) else {
            return Vec::new();
        };

        let mut fixed = Vec::new();
        for (need, trials) in planned.trials {
            let id = &needs[need].finding.id;
            let (change, advice) = trials.found.unzip();
            verdict.note_trial(&|it| it.id == *id, advice.as_ref(), &trials.rejected);
            fixed.extend(change.map(|change| (id.clone(), change)));
        }
        planned.plan.together = planned.after.map(|after| {
            let left = after.worst_findings().into_iter();
            JointTest {
                certainty: None,
                passes: after.passes,
                left: left.map(|it| format!("{}.", it.text)).collect(),
            }
        });
        verdict.set_fixes(planned.plan);
        fixed
    }
}

/// Repeats a command with changes. None if it cannot take them.
type Rerun<'r> = &'r dyn Fn(&[&RemedyChange]) -> Option<RepeatedCommand>;

/// `plan`, `maintain` or `size` as the planner repeats it.
struct RepeatableRehearsal<'r> {
    rerun: Rerun<'r>,
    /// The last change that was probed, with its result. It is often the only one.
    last: RefCell<Option<(RemedyChange, RepeatedCommand)>>,
}

impl RepeatableCommand for RepeatableRehearsal<'_> {
    fn with_change(&self, _: usize, change: &RemedyChange) -> Result<Simulation, TrialFailure> {
        let repeated = (self.rerun)(&[change]).ok_or(TrialFailure::Rejected)?;
        let settled = repeated.settled.fork();
        self.last.replace(Some((change.clone(), repeated)));
        Ok(settled)
    }

    fn repeat(
        &self,
        changes: &[&RemedyChange],
        _: &[usize],
    ) -> Result<RepeatedCommand, StoppedCommand> {
        match self.last.take() {
            Some((change, repeated)) if changes == [&change] => Ok(repeated),
            _ => (self.rerun)(changes).ok_or_else(|| TrialFailure::Rejected.into()),
        }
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

/// Adds a cost to the fix of a finding.
fn add_cost(verdict: &mut Verdict, finding_id: &str, cost: &str) {
    for review in verdict.reviews(&|it| it.id == finding_id) {
        if let Some(advice) = &mut review.change {
            advice.costs.push(cost.to_owned());
        }
    }

    let fixes = verdict.fixes.iter_mut().flat_map(|plan| &mut plan.fixes);
    for fix in fixes.filter(|fix| fix.answers.iter().any(|id| id == finding_id)) {
        if fix.change.costs.iter().all(|it| it != cost) {
            fix.change.costs.push(cost.to_owned());
        }
    }
}
