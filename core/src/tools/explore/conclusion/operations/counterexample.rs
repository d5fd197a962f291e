//! Writes a sequence that breaks a requirement as a [`Counterexample`], with a scenario that
//! repeats it.

use crate::base::collections::{BTreeMap, StableSort as _};
use crate::base::time::SimTime;
use crate::run::scenario::{Expectation, Operation, OperationKind, ParsedScenario, Step};
use crate::state::model::UpdateState;
use crate::tools::explore::conclusion::counterexample::{Counterexample, StoryFault, StoryStep};
use crate::tools::explore::operations::branch::SequenceBranch;
use crate::tools::explore::operations::space::SearchSpace;
use crate::tools::explore::requirements::requirement::{
    MonitoredRequirement, Requirement, update_ends,
};
use crate::tools::explore::scheduler::recipe::RunRecipe;
use crate::tools::rehearse::{PATIENCE_NS, next_second};

/// Returns the expectation with which `swarmlab run` judges a requirement after some operations.
fn counterexample_expectation(
    monitored: &MonitoredRequirement,
    operations: &[&Operation],
) -> Option<Expectation> {
    let Requirement::Updated { service } = &monitored.requirement else {
        return monitored.expectation.clone();
    };
    let state = match operations.iter().rfind(|it| it.subject == *service) {
        Some(last) if last.kind == OperationKind::Rollback => UpdateState::RollbackCompleted,
        _ => UpdateState::Completed,
    };
    update_ends(service, state).expectation
}

impl SearchSpace {
    /// Returns a counterexample that only names the operations and failures of a [`RunRecipe`]. It
    /// simulates nothing.
    pub(crate) fn outline(&self, recipe: &RunRecipe) -> Counterexample {
        let steps = recipe.steps().map(|index| StoryStep {
            operation: index.map(|it| self.operations[it].masked(&self.scenario.mask)),
            faults: Vec::new(),
            placement: BTreeMap::new(),
            placed_at: SimTime::ZERO,
            inputs: 0..0,
        });
        let steps: Vec<StoryStep> = steps.collect();
        let mut words = Vec::new();
        for (index, step) in steps.iter().enumerate() {
            words.extend(step.operation.iter().map(ToString::to_string));
            let faults = recipe.faults.iter().filter(|it| it.step == index);
            words.extend(faults.map(|it| {
                let when = if it.moment.is_some() {
                    "and during it "
                } else {
                    ""
                };
                format!("{when}{}", it.fault.mishap)
            }));
        }
        let named = ParsedScenario::default()
            .edited(|it| it.title = (!words.is_empty()).then(|| words.join(", ")));
        Counterexample::new(steps, &[], String::new(), named)
    }

    /// Builds the counterexample for a [`RunRecipe`]. `branches` has the cluster after the set-up
    /// and after each operation.
    pub(crate) fn counterexample(
        &self,
        recipe: &RunRecipe,
        branches: &[SequenceBranch],
        requirement: usize,
    ) -> Counterexample {
        let path = &recipe.operations;
        let operations: Vec<&Operation> = path.iter().map(|&it| &self.operations[it]).collect();
        let branch = &branches[path.len()];
        let monitored = &*self.adjusted_requirement(&self.requirements[requirement], branch);
        let firsts = branches
            .iter()
            .filter_map(|it| branch.steps.get(it.steps.len()));
        let begins: Vec<SimTime> = firsts.map(|step| step.at).collect();
        let steps = branches.iter().enumerate().map(|(count, after)| {
            let own = branch.faults.iter().filter(|it| it.step == count);
            let begin = count.checked_sub(1).and_then(|it| begins.get(it));
            let faults = own.map(|it| StoryFault {
                mishap: it.fault.mishap.clone(),
                at: None,
                after_ns: begin
                    .filter(|_| it.moment.is_some())
                    .map(|&at| it.fault.at_ns.since(at)),
            });
            StoryStep {
                faults: faults.collect(),
                ..StoryStep::of(after.run.swarm(), operations[..count].last().copied())
            }
        });
        let steps: Vec<StoryStep> = steps.collect();
        let title: Vec<String> = steps
            .iter()
            .map(StoryStep::what)
            .filter(|it| !it.is_empty())
            .collect();
        let until = if branch.run.is_settled()
            && matches!(monitored.requirement, Requirement::Updated { .. })
        {
            // Leave extra time, so that the scenario passes once the cause is fixed. An update that
            // completes takes longer to settle than one that hangs.
            next_second(&branch.run) + PATIENCE_NS
        } else if branch.run.is_settled() {
            next_second(&branch.run)
        } else {
            branch.run.moment().time
        };
        let broken = monitored
            .claim()
            .map_or(monitored.requirement.to_string(), |it| {
                it.message().masked(&self.scenario.mask).to_string()
            });
        let mut scenario = self.scenario.edited(|it| it.until = Some(until));
        let expectation = counterexample_expectation(monitored, &operations);
        recipe.write_counterexample_into(&mut scenario, &title, (expectation, &broken));
        let is_refused = |at| branch.run.failed_lines().iter().any(|it| it.at_ns == at);
        scenario.steps.extend(branch.steps.iter().map(|step| Step {
            fails: is_refused(step.at),
            ..step.clone()
        }));
        scenario.steps.order_by_key(|it| it.at);
        scenario.nodes.retain(|it| {
            self.spare.as_ref() != Some(&it.name)
                || operations.contains(&&Operation::join(&it.name))
        });
        for client in &mut scenario.traffic {
            client.until = until.max(client.from);
        }

        let mut counterexample = Counterexample::replayed(
            steps,
            &self.scenario.steps,
            monitored,
            &recipe.choices,
            scenario,
            self.search.budget,
        );
        counterexample.begins = begins;
        counterexample.played = operations.into_iter().cloned().collect();
        counterexample
    }
}
