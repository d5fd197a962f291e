//! Searches again with each change that may remove a finding.

use std::sync::OnceLock;

use serde::Serialize;

use super::batch::SequenceBatch;
use super::branch::{FaultSource, SequenceBranch};
use super::changes::{RemedyChange, RemedyNeed};
use super::findings::{Coverage, SequenceFindings};
use super::play::{SequencePlayer, SequenceResult};
use super::space::SearchSpace;
use super::story::Counterexample;
use super::tree::{SequenceTree, TreeRun};
use super::trial::{TrialCluster, TrialResult};
use super::{Advice, GoOn, SequenceSearch};
use crate::base::rng::Stream;
use crate::base::time::{MINUTE, SimTime};
use crate::run::report::finding::RatedFinding;
use crate::run::report::verdict::Certainty;
use crate::run::scenario::{Operation, OperationKind, ParsedScenario};
use crate::run::simulation::RunOptions;
use crate::state::chance::{DrawScript, Tape};
use crate::tools::explore::cases::CaseList;
use crate::tools::explore::draws::DrawLimits;
use crate::tools::explore::requirement::{Judged, Requirement};

/// The findings that a short report shows first share the runs for remedies. Each of the others gets what all would.
const FAVOURED_COUNT: usize = 8;
/// The draws in which a story is repeated with a change.
const REPEAT_COUNT: usize = 4;
/// Failures make runs slow and many, so the search with a change gets only this part of them.
const FAULT_SEARCH_SHARE: usize = 5;
/// The part for other failures in the last operation of a story.
const FAULT_STORY_SHARE: usize = 10;
/// The parts for the searches that find what breaks without a change. The small one mostly settles it. A change is blamed
/// only for what a search as large as its own has not found.
const FAULT_BASELINE_SHARES: [usize; 2] = [25, FAULT_SEARCH_SHARE];
/// No such part is smaller.
const FAULT_RUN_COUNT_MIN: usize = 1_000;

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
    /// The command that makes it; none for new nodes.
    pub command: Option<String>,
    /// The same in the service's entry of a stack file.
    pub stack_line: Option<String>,
    /// What it takes, and what is worse with it.
    pub costs: Vec<String>,
    /// What has to be true of the program for it to be safe.
    pub assumes: Option<String>,
    /// What was searched with it.
    pub coverage: Coverage,
    /// For which choices it holds.
    pub certainty: Certainty,
    /// The change, and when the cluster is at rest to make it.
    #[serde(skip)]
    change: (RemedyChange, SimTime),
}

/// What the remedies of a search have in common.
#[derive(Clone, Debug)]
pub(super) struct RemedyGround {
    cluster: Option<TrialCluster>,
    /// By depth and by share, for a search without the built-in requirements: those that break.
    built_in: [[OnceLock<Vec<Requirement>>; 2]; SequenceSearch::DEPTH_MAX + 1],
}

impl RemedyGround {
    /// Whether up to so many operations break a built-in requirement without any change.
    fn breaks(
        &self,
        space: &SearchSpace,
        promise: &Requirement,
        depth: usize,
        go_on: GoOn<'_>,
    ) -> bool {
        let mut counts = FAULT_BASELINE_SHARES
            .map(|part| share(&space.search, part))
            .to_vec();
        counts.dedup();
        self.built_in[depth].iter().zip(counts).any(|(all, count)| {
            all.get_or_init(|| built_in_breaks(space, depth, count, go_on))
                .contains(promise)
        })
    }
}

impl TestedRemedy {
    pub(super) fn advice(&self) -> Advice {
        let Self {
            what,
            command,
            stack_line,
            costs,
            assumes,
            ..
        } = self.clone();
        Advice {
            what,
            command,
            stack_line,
            costs,
            assumes,
        }
    }

    /// The scenario that was searched, with the change as its last step. None for a change that has to be repeated
    /// after each maintenance.
    pub(super) fn applied_to(
        &self,
        scenario: &ParsedScenario,
    ) -> Option<(ParsedScenario, SimTime)> {
        let (change, at) = (&self.change.0, self.change.1);
        // The search has left out what comes after the end.
        let mut scenario = scenario.edited(|it| it.steps.retain(|step| step.at < at));
        change.make(&mut scenario, at)?;
        scenario.until = scenario.until.map(|until| until.max(at + MINUTE));
        Some((scenario, at))
    }
}

impl SequenceFindings {
    /// Gives the odds of their stories to the findings about stack files.
    pub fn note_odds(&mut self) {
        for finding in &self.requirements {
            let odds = finding.counterexample.as_ref().and_then(|it| it.odds);
            self.verdict
                .reviews(&|it| finding.requirement.is_violated_by(it))
                .for_each(|it| it.odds = odds);
        }
    }

    /// Takes the result of [`SequenceBatch::remedy`] for each requirement.
    pub fn set_remedies(&mut self, remedies: Vec<Option<RemedyTrial>>) {
        for (finding, remedy) in self.requirements.iter_mut().zip(remedies) {
            let is_meant = |it: &RatedFinding| finding.requirement.is_violated_by(it);
            if let Some(trial) = &remedy {
                let change = trial.found.as_ref().map(TestedRemedy::advice);
                self.verdict
                    .note_trial(&is_meant, change.as_ref(), &trial.rejected);
            }
            finding.remedy = remedy;
        }
    }
}

impl SequenceBatch {
    /// Tries remedies for the requirement with this index. None unless it breaks and the search asks for them.
    pub fn remedy(
        &self,
        findings: &SequenceFindings,
        index: usize,
        go_on: GoOn<'_>,
    ) -> Option<RemedyTrial> {
        let mut ranked = findings.ranked();
        if findings.verdict.is_reviewed() {
            let worst = findings.verdict.worst_news();
            ranked.retain(|it| worst.iter().any(|one| it.1.requirement.is_violated_by(one)));
            ranked.iter().find(|it| it.0 == index)?;
        }
        let is_favoured = ranked.iter().take(FAVOURED_COUNT).any(|it| it.0 == index);
        let count = if is_favoured {
            ranked.len().min(FAVOURED_COUNT)
        } else {
            ranked.len()
        };
        self.remedy_within(
            findings,
            index,
            self.space.search.run_count_max / count.max(1),
            go_on,
        )
    }

    /// The same with so many runs for this finding.
    pub(super) fn remedy_within(
        &self,
        findings: &SequenceFindings,
        index: usize,
        mut runs_left: usize,
        go_on: GoOn<'_>,
    ) -> Option<RemedyTrial> {
        let (story, space) = (
            findings.requirements.get(index)?.counterexample.as_ref()?,
            &self.space,
        );
        // What fails in every draw of the set-up is a mistake in the scenario, which `run` explains.
        let is_calm =
            story.steps.len() == 1 && story.steps[0].faults.is_empty() && story.odds.is_none();
        if is_calm || findings.is_interrupted || !space.search.tries_remedies {
            return None;
        }
        let ground = self.ground.get_or_init(|| RemedyGround {
            cluster: TrialCluster::new(&space.given, space.search.lasting_ns, space.search.budget),
            built_in: Default::default(),
        });
        let (cluster, broken) = (ground.cluster.as_ref()?, &space.requirements[index]);
        // The other requirements may break as they did, but not sooner.
        let is_known = |promise: &Requirement, length: usize| {
            let own = findings
                .requirements
                .iter()
                .find(|it| it.requirement == *promise);
            match own {
                Some(own) => (own.counterexample.as_ref())
                    .is_some_and(|it| it.operations().count() <= length),
                None => space.search.only_expected && ground.breaks(space, promise, length, go_on),
            }
        };
        let trials = cluster.try_changes(&need(broken, story), &mut |change, changed, risks| {
            runs_left = runs_left.saturating_sub(cluster.preparation_count());
            if runs_left <= space.operations.len() || !go_on(0, 0) {
                return TrialResult::Untried;
            }
            let search = SequenceSearch {
                only_expected: false,
                run_count_max: runs_left.min(share(&space.search, FAULT_SEARCH_SHARE)),
                ..space.search.clone()
            };
            let Some(mut new) = changed_space(space, changed, &search, change) else {
                return TrialResult::Fails;
            };
            // It is searched against the requirements alone.
            new.calm_findings = None;
            // The search that follows needs runs too.
            let most = (runs_left / 2).min(share(&space.search, FAULT_STORY_SHARE));
            let (is_repeated, run_count) = repeats(&new, story, &broken.promise, most, go_on);
            runs_left = runs_left.saturating_sub(run_count);
            if is_repeated {
                return TrialResult::Fails;
            } else if runs_left <= space.operations.len() {
                return TrialResult::Untried;
            }
            new.search.run_count_max = search.run_count_max.min(runs_left);
            let is_worse = |length: usize, result: &SequenceResult| {
                let mut all = result
                    .broken
                    .iter()
                    .map(|&it| &new.requirements[it].promise);
                // Asking about another requirement can take a search.
                all.clone().any(|it| *it == broken.promise)
                    || all.any(|it| {
                        !is_known(it, length) && !risks.include(change, it, result.has_bystander)
                    })
            };
            let (tree, results) = search_until(&new, &is_worse, go_on);
            let coverage = tree.coverage(&new, &results);
            runs_left = runs_left.saturating_sub(coverage.runs);
            if !go_on(0, 0) {
                return TrialResult::Untried;
            } else if results
                .last()
                .is_some_and(|it| is_worse(tree.runs[results.len() - 1].operations().len(), it))
            {
                return TrialResult::Fails;
            }
            let is_whole = !tree.is_sample
                && results.iter().all(SequenceResult::is_proof)
                && coverage.covered == coverage.sequences;
            let seeds = new.likeness.is_none().then_some(findings.seeds.len());
            TrialResult::Holds((coverage, Certainty::new(is_whole, coverage.runs, seeds)))
        });
        let found = trials.found.map(|(change, advice, (coverage, certainty))| {
            let Advice {
                what,
                command,
                stack_line,
                costs,
                assumes,
            } = advice;
            let change = (change, cluster.rests_at());
            TestedRemedy {
                what,
                command,
                stack_line,
                costs,
                assumes,
                coverage,
                certainty,
                change,
            }
        });
        Some(RemedyTrial {
            found,
            rejected: trials.rejected,
            untried: trials.untried,
        })
    }
}

fn need<'n>(broken: &'n Judged, story: &'n Counterexample) -> RemedyNeed<'n> {
    let faults = story
        .steps
        .iter()
        .flat_map(|it| &it.faults)
        .map(|it| it.mishap.subject.as_str());
    let outages = story
        .played
        .iter()
        .filter(|it| it.kind == OperationKind::Outage);
    RemedyNeed {
        broken,
        others: story.steps[0]
            .placement
            .keys()
            .map(String::as_str)
            .collect(),
        lost: outages
            .map(|it| it.subject.as_str())
            .chain(faults)
            .collect(),
        may_repeat: story.operations().any(Operation::is_on_nodes),
    }
}

/// All runs of a search, or a part of them if it has failures.
fn share(search: &SequenceSearch, part: usize) -> usize {
    let all = search.run_count_max;
    match search.fault_count_max {
        0 => all,
        _ => (all / part).max(FAULT_RUN_COUNT_MIN).min(all),
    }
}

/// Whether a story still breaks its requirement: in one of a few draws, or with one of up to `most` other failures in its
/// last operation. That rules most changes out without a search. Also returns the number of runs that it took.
fn repeats(
    space: &SearchSpace,
    story: &Counterexample,
    promise: &Requirement,
    most: usize,
    go_on: GoOn<'_>,
) -> (bool, usize) {
    let indexes = story
        .played
        .iter()
        .map(|told| space.operations.iter().position(|it| it == told));
    let Some(indexes) = indexes.collect::<Option<Vec<usize>>>() else {
        return (false, 0);
    };
    let breaks = |branch: &SequenceBranch| {
        let mut all = space.broken(branch).into_iter();
        all.any(|it| space.requirements[it].promise == *promise)
    };
    let mut moves: Vec<Option<usize>> = [None]
        .into_iter()
        .chain(indexes.into_iter().map(Some))
        .collect();
    let mut run_count = 0;
    let is_repeated = (0..if space.has_draws() { REPEAT_COUNT } else { 1 }).any(|draw| {
        run_count += moves.len();
        let tape = |step: usize| {
            Tape::new(
                DrawScript::default(),
                (draw > 0).then(|| Stream::new(story.seed, &format!("repeat {draw} {step}"))),
            )
        };
        let mut branch = space.start_drawn(story.seed, tape(0), false);
        for (step, &operation) in moves.iter().enumerate() {
            if step > 0 {
                branch.begin(tape(step));
            }
            space.advance(&mut branch, operation, FaultSource::Told(&story.faults));
        }
        breaks(&branch)
    });
    if is_repeated || story.faults.is_empty() {
        return (is_repeated, run_count);
    }
    let (operation, mut is_broken) = (moves.pop().flatten(), false);
    let path = moves.into_iter().map(|it| (it, DrawScript::default()));
    let limits = DrawLimits {
        most,
        sample: most.div_ceil(4),
    };
    let run = TreeRun::new(story.seed, path.collect(), operation, limits);
    let draws = space.each_draw(&mut SequencePlayer::default(), &run, &mut |branch| {
        is_broken = breaks(branch);
        !is_broken && go_on(0, 0)
    });
    (is_broken, run_count + draws.count)
}

/// The search with a change. None if the change alone is worse, or leaves nothing to require of a service.
fn changed_space(
    old: &SearchSpace,
    changed: &ParsedScenario,
    search: &SequenceSearch,
    change: &RemedyChange,
) -> Option<SearchSpace> {
    let mut new =
        SearchSpace::new(changed, &RunOptions::default(), search, CaseList::Current).ok()?;
    if let RemedyChange::ForcedUpdate(service) = change {
        new.afterwards = Some(Operation::update(service));
    }
    let promises = old.requirements.iter().map(|it| &it.promise);
    let mut kept = promises.filter(|it| !change.makes_void(it));
    let is_whole = kept.all(|promise| new.requirements.iter().any(|it| it.promise == *promise));
    let is_worse = new.calm.findings.iter().any(|one| {
        one.fails
            && !old.search.only_expected
            && !old.calm.findings.iter().any(|it| it.id == one.id)
    });
    (is_whole && !is_worse).then_some(new)
}

/// The requirements, the built-in ones too, that sequences of up to so many operations break.
fn built_in_breaks(
    space: &SearchSpace,
    depth: usize,
    run_count_max: usize,
    go_on: GoOn<'_>,
) -> Vec<Requirement> {
    let search = SequenceSearch {
        only_expected: false,
        depth,
        run_count_max,
        ..space.search.clone()
    };
    let Ok(mut whole) = SearchSpace::new(
        &space.given,
        &RunOptions::default(),
        &search,
        CaseList::Current,
    ) else {
        return Vec::new();
    };
    whole.calm_findings = None;
    let (_, results) = search_until(&whole, &|_, _| false, go_on);
    let all = whole.requirements.iter().enumerate();
    let broken = all.filter(|(index, _)| results.iter().any(|it| it.broken.contains(index)));
    broken.map(|(_, it)| it.promise.clone()).collect()
}

/// Searches up to the first result that is enough, given the length of its sequence.
fn search_until(
    space: &SearchSpace,
    is_enough: &dyn Fn(usize, &SequenceResult) -> bool,
    go_on: GoOn<'_>,
) -> (SequenceTree, Vec<SequenceResult>) {
    let (mut tree, mut player, mut results) = (
        SequenceTree::new(space),
        SequencePlayer::default(),
        Vec::new(),
    );
    loop {
        let mut played = Vec::new();
        for number in results.len()..tree.runs.len() {
            let run = tree.play(space, &mut player, number);
            results.push(run.result.clone());
            if is_enough(tree.depth, &run.result) || !go_on(number, tree.runs.len()) {
                return (tree, results);
            }
            played.extend(tree.level().map(|_| run));
        }
        if tree.level().is_none() {
            return (tree, results);
        }
        tree.add_level(space, played);
    }
}
