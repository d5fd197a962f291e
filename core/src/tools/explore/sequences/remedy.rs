//! Tries small changes against a finding, and searches again with each.

use std::cell::Cell;

use serde::Serialize;

use super::GoOn;
use super::batch::SequenceBatch;
use super::changes::{RemedyChange, candidates};
use super::findings::{Coverage, SequenceFindings};
use super::space::{SearchSpace, SequenceBranch, SequencePath, SequencePlayer, SequenceResult};
use super::story::Counterexample;
use super::tree::SequenceTree;
use crate::base::time::{MINUTE, SimTime};
use crate::run::scenario::{NodeSetup, Operation, ParsedScenario, Step, When};
use crate::run::simulation::Simulation;
use crate::state::model::SpecEdit;
use crate::tools::explore::requirement::{Judged, Requirement};
use crate::tools::rehearse::next_second;

/// The changes that were tried against a finding.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RemedyTrial {
    /// The smallest change that removes the finding and adds none.
    pub found: Option<TestedRemedy>,
    /// The changes that do not.
    pub rejected: Vec<String>,
    /// The changes for which no run was left.
    pub untried: Vec<String>,
}

/// A change with which a requirement holds.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TestedRemedy {
    /// The change in words.
    pub what: String,
    /// The command that makes it; none for a new node.
    pub command: Option<String>,
    /// The same in the service's entry of a stack file.
    pub stack_line: Option<String>,
    /// What was searched with it.
    pub coverage: Coverage,
    /// The step that makes it, and the machine that it needs with the version of its engine. None if it has to be
    /// repeated.
    #[serde(skip)]
    step: Option<(Step, Option<AddedMachine>)>,
}

type AddedMachine = (NodeSetup, Option<String>);

impl TestedRemedy {
    /// The scenario that was searched, with the change as its last step. None for a change that has to be repeated
    /// after each maintenance.
    pub(super) fn applied_to(
        &self,
        scenario: &ParsedScenario,
    ) -> Option<(ParsedScenario, SimTime)> {
        let (step, node) = self.step.clone()?;
        let (mut scenario, at) = (scenario.clone(), step.at);
        if let Some((node, version)) = node {
            scenario.add_node(node, version);
        }
        // The search has left out what comes after the end.
        scenario.steps.retain(|it| it.at < at);
        scenario.steps.push(step);
        scenario.until = scenario.until.map(|until| until.max(at + MINUTE));
        Some((scenario, at))
    }
}

/// Says whether a sequence of some length has a result that rules a remedy out.
type IsWorse<'f> = &'f dyn Fn(usize, &SequenceResult) -> bool;

impl SequenceBatch {
    /// Tries remedies for the requirement with this index. None unless operations break it and the search asks for
    /// them. All findings share as many runs as the search may have.
    pub fn remedy(
        &self,
        findings: &SequenceFindings,
        index: usize,
        go_on: GoOn<'_>,
    ) -> Option<RemedyTrial> {
        let stories = findings
            .requirements
            .iter()
            .flat_map(|it| &it.counterexample);
        let runs = self.space.search.run_count_max / stories.count().max(1);
        self.remedy_within(findings, index, runs, go_on)
    }

    /// The same with so many runs for this finding.
    pub(super) fn remedy_within(
        &self,
        findings: &SequenceFindings,
        index: usize,
        mut runs_left: usize,
        go_on: GoOn<'_>,
    ) -> Option<RemedyTrial> {
        let story = findings.requirements.get(index)?.counterexample.as_ref()?;
        if story.steps.len() == 1 || findings.is_interrupted || !self.space.search.tries_remedies {
            return None;
        }
        // A remedy is searched against the requirements alone.
        let mut plain = self.space.clone();
        plain.calm_findings = None;
        let (broken, start) = (
            &self.space.requirements[index],
            self.space.start(story.seed),
        );
        // The other requirements may break as they did, but not sooner.
        let allowed_length = |judged: &Judged| {
            let mut others = findings
                .requirements
                .iter()
                .filter(|it| it.requirement != broken.promise);
            let known = others.find(|it| it.requirement == judged.promise)?;
            Some(known.counterexample.as_ref()?.operations().count())
        };
        let mut trial = RemedyTrial::default();
        for change in candidates(start.run.swarm(), &self.space.scenario, broken, story) {
            let Some(mut space) = changed(&plain, &start, &change) else {
                trial.rejected.push(change.what());
                continue;
            };
            let allowed: Vec<_> = space.requirements.iter().map(allowed_length).collect();
            let is_worse = |length: usize, result: &SequenceResult| {
                result
                    .broken
                    .iter()
                    .any(|&it| allowed[it].is_none_or(|least| length < least))
            };
            space.search.run_count_max = runs_left;
            if repeats(&space, story, &is_worse) {
                trial.rejected.push(change.what());
            } else if runs_left <= space.operations.len() || !go_on(0, 0) {
                trial.untried.push(change.what());
            } else {
                match search_again(&space, &is_worse, go_on) {
                    Ok(coverage) => {
                        let step = space.scenario.steps.get(self.space.scenario.steps.len());
                        let node = space.scenario.nodes.get(self.space.scenario.nodes.len());
                        let node =
                            node.map(|it| (it.clone(), space.scenario.engine_version(&it.name)));
                        trial.found = Some(TestedRemedy {
                            what: change.what(),
                            command: change.command(),
                            stack_line: change.stack_line(),
                            coverage,
                            step: step.map(|it| (it.clone(), node)),
                        });
                        break;
                    }
                    Err(runs) => {
                        runs_left = runs_left.saturating_sub(runs);
                        trial.rejected.push(change.what());
                    }
                }
            }
        }
        Some(trial)
    }
}

/// Whether the story itself still goes wrong. That rules most changes out without a search.
fn repeats(space: &SearchSpace, story: &Counterexample, is_worse: IsWorse<'_>) -> bool {
    let mut branch = space.start(story.seed);
    story.operations().zip(1..).any(|(operation, length)| {
        space.perform(&mut branch, operation);
        is_worse(length, &space.result(&branch))
    })
}

/// What was covered, or the number of runs up to the first that is worse.
fn search_again(
    space: &SearchSpace,
    is_worse: IsWorse<'_>,
    go_on: GoOn<'_>,
) -> Result<Coverage, usize> {
    let has_failed = Cell::new(false);
    let go_on = |done, all| !has_failed.get() && go_on(done, all);
    let mut see = |(_, path): &SequencePath, result: &SequenceResult| {
        has_failed.set(is_worse(path.len(), result));
        has_failed.get()
    };
    let tree = SequenceTree::grow(space, &go_on, &mut see);
    let (mut player, mut played) = (SequencePlayer::default(), tree.results.len());
    while played < tree.runs.len() && go_on(played, tree.runs.len()) {
        let whole @ (seed, path) = &tree.runs[played].path;
        see(whole, &space.result(player.reach(space, *seed, path)));
        played += 1;
    }
    if has_failed.get() {
        Err(played)
    } else {
        Ok(tree.coverage(space, played))
    }
}

/// The search with a change. None if the cluster refuses it, or has no room for it.
fn changed(
    original: &SearchSpace,
    start: &SequenceBranch,
    change: &RemedyChange,
) -> Option<SearchSpace> {
    let mut space = original.clone();
    let (operation, mut branch) = match change {
        RemedyChange::ForcedUpdate(service) => {
            space.afterwards = Some(Operation::update(service));
            return Some(space);
        }
        RemedyChange::Node(node, model) => {
            let version = space.scenario.engine_version(model);
            space.scenario.add_node(NodeSetup::clone(node), version);
            let seed = start.run.swarm().kernel.settings.seed;
            (Operation::join(&node.name), space.start(seed))
        }
        RemedyChange::Spec(service, edit) => {
            if matches!(edit, SpecEdit::Replicas(..)) {
                // Only a service without volumes gets a second replica.
                let alone = Requirement::Alone {
                    service: service.clone(),
                };
                space.requirements.retain(|it| it.promise != alone);
            }
            (Operation::run(&change.command()?), start.clone())
        }
    };
    space.perform(&mut branch, &operation);
    if trouble_count(&branch.run) > trouble_count(&start.run) {
        return None;
    }
    // The change is made once, so the requirements apply when it is complete. Other seeds may take longer.
    space.begins_at = next_second(&branch.run) + MINUTE;
    let requirements = space.requirements.iter_mut();
    for expectation in requirements.filter_map(|it| it.expectation.as_mut()) {
        if let When::Always { from, .. } = &mut expectation.when {
            *from = space.begins_at;
        }
    }
    space.derive_operations(&branch).ok()?;
    space.scenario.steps.append(&mut branch.steps);
    Some(space)
}

/// The number of failed commands and of tasks without a node.
fn trouble_count(run: &Simulation) -> usize {
    let tasks = run.swarm().kernel.store.tasks();
    run.failed_lines().len()
        + tasks
            .filter(|it| it.is_wanted() && it.node_id.is_none())
            .count()
}
