//! Chooses the runs that stand for the statements of an answer, and keeps their strips and causes
//! for the report.

use std::cmp::Reverse;

use super::answer::{AnswerSentence, GroupAnswer};
use super::harms::RunRows;
use super::rows::RowFacts;
use super::sample::badness;
use super::statement::Statement;
use super::strip::StripLane;
use super::{FactTopic, OutcomeFact, VariantOutcome, sentence};
use crate::base::collections::FlatSet;
use crate::run::cause::CauseChain;
use crate::run::report::document::{ListItem, Rating};
use crate::run::report::verdict::{Assumption, AssumptionKind};
use crate::state::message::cause;

/// The answer for one variant or several, with its evidence.
#[derive(Clone, Debug)]
pub(super) struct ShownAnswer {
    pub(super) variants: Vec<usize>,
    pub(super) rating: Rating,
    pub(super) sentences: Vec<AnswerSentence>,
    /// Whether the answer is for a baseline in which nothing happens.
    pub(super) is_idle: bool,
    pub(super) runs: Vec<ShownRun>,
}

/// A run that stands for statements of an answer.
#[derive(Clone, Debug)]
pub(super) struct ShownRun {
    /// The name that `--replay` takes.
    pub(super) name: String,
    pub(super) lanes: Vec<StripLane>,
    pub(super) causes: Vec<ShownCause>,
    /// Whether one of its statements is a part of the answer.
    pub(super) is_in_answer: bool,
}

#[derive(Clone, Debug)]
pub(super) struct ShownCause {
    pub(super) item: ListItem,
    pub(super) is_in_answer: bool,
    pub(super) is_harm: bool,
    /// The place of its statement in the answer.
    pub(super) rank: usize,
}

/// A run that an answer counts.
#[derive(Clone, Copy)]
pub(super) struct CountedRun<'r> {
    /// Absent for the scenario's own seed.
    pub(super) seed: Option<u64>,
    pub(super) outcome: &'r VariantOutcome,
}

impl CountedRun<'_> {
    /// Returns the name that `--replay` takes.
    fn name(self) -> String {
        let label = &self.outcome.label;
        match self.seed {
            Some(seed) => format!("{label}#{seed}"),
            None => label.clone(),
        }
    }
}

impl ShownAnswer {
    /// Rates `answer` and chooses its evidence. `runs` has the runs that it counts, and
    /// `first_runs` each variant's run with the scenario's seed.
    pub(super) fn new(
        answer: &GroupAnswer<'_>,
        rows: &[RowFacts<'_>],
        runs: &[CountedRun<'_>],
        first_runs: &[VariantOutcome],
    ) -> Self {
        let mut shown = shown_runs(answer, rows, runs);
        let variants = answer.variants.iter().map(|&index| &first_runs[index]);
        for run in variants.filter_map(with_placement_causes) {
            match shown.iter_mut().find(|it| it.name == run.name) {
                Some(same_run) => same_run.causes.extend(run.causes),
                None => shown.push(run),
            }
        }

        Self {
            variants: answer.variants.clone(),
            rating: rate_answer(answer, runs, first_runs),
            sentences: answer.sentences.clone(),
            is_idle: answer.is_idle,
            runs: shown,
        }
    }
}

/// Rates an answer as bad if its harm lasts or a variant fails, and as a warning if it has any
/// other harm or a doubtful run.
fn rate_answer(
    answer: &GroupAnswer<'_>,
    runs: &[CountedRun<'_>],
    first_runs: &[VariantOutcome],
) -> Rating {
    let variants = || answer.variants.iter().map(|&index| &first_runs[index]);
    let counted = runs.iter().map(|run| run.outcome);
    if answer.is_lasting || variants().any(|it| !it.failed.is_empty()) {
        Rating::Bad
    } else if answer.is_bad || variants().chain(counted).any(is_doubtful) {
        Rating::Warning
    } else {
        Rating::Good
    }
}

/// Whether a run has a failed task, or has left open something that could hide a harm.
fn is_doubtful(run: &VariantOutcome) -> bool {
    !run.cut_short.is_empty()
        || !run.untried.is_empty()
        || run.assumed.iter().any(limits_answer)
        || run.facts.iter().any(|fact| fact.topic == FactTopic::Failed)
}

/// Whether an assumption can be the only reason for a good answer.
pub(super) fn limits_answer(assumption: &Assumption) -> bool {
    use AssumptionKind::{Calls, Capacity, UnknownTag, WellKnownImage};

    [Calls, Capacity, UnknownTag, WellKnownImage]
        .into_iter()
        .any(|kind| assumption.is(kind))
}

/// Returns a run with the reasons for its placements. Only that with the scenario's seed has any.
fn with_placement_causes(run: &VariantOutcome) -> Option<ShownRun> {
    let placements = run.facts.iter().filter(|it| it.topic == FactTopic::Nodes);
    let causes: Vec<ShownCause> = placements
        .filter_map(cause_item)
        .map(|item| ShownCause {
            item,
            is_in_answer: true,
            is_harm: false,
            rank: 1,
        })
        .collect();

    (!causes.is_empty()).then(|| ShownRun {
        name: run.label.clone(),
        lanes: Vec::new(),
        causes,
        is_in_answer: true,
    })
}

/// A run that has been chosen as evidence, while its causes are collected.
struct ChosenRun<'f> {
    /// The index among the counted runs.
    index: usize,
    /// Whether the statement that the run was chosen for is a part of the answer.
    is_in_answer: bool,
    causes: Vec<ShownCause>,
    /// The subjects of the bad facts that the run stands for.
    subjects: FlatSet<&'f str>,
}

impl<'f> ChosenRun<'f> {
    const fn new(index: usize, statement: &Statement<'_>) -> Self {
        Self {
            index,
            is_in_answer: statement.is_in_answer,
            causes: Vec::new(),
            subjects: FlatSet::new(),
        }
    }

    /// Lets the run stand for the statement at `rank`, for which it has `facts`.
    fn add_statement(&mut self, statement: &Statement<'_>, rank: usize, facts: &[&'f OutcomeFact]) {
        for (index, &fact) in facts.iter().enumerate() {
            if fact.is_bad && statement.is_in_answer == self.is_in_answer {
                self.subjects.insert(fact.subject.as_str());
            }
            if let Some(item) = cause_item(fact) {
                self.causes.push(ShownCause {
                    item,
                    is_in_answer: statement.is_in_answer && index == 0,
                    is_harm: fact.harm.is_some() && !statement.is_side_effect(),
                    rank,
                });
            }
        }
    }
}

/// Returns the runs that stand for the statements. Each has a strip for what its statements are
/// about; in a small swarm, the first has one for everything that happens.
fn shown_runs(
    answer: &GroupAnswer<'_>,
    rows: &[RowFacts<'_>],
    runs: &[CountedRun<'_>],
) -> Vec<ShownRun> {
    let chosen_runs = choose_runs(answer, rows, runs.len() / answer.variants.len());

    let mut shown = Vec::new();
    for chosen in chosen_runs {
        let run = runs[chosen.index];
        let mut lanes = StripLane::all(run.outcome);
        let has_every_lane = shown.is_empty() && !run.outcome.has_many_services();
        if !has_every_lane {
            lanes.retain(|lane| chosen.subjects.contains(lane.subject.as_str()));
        }

        shown.push(ShownRun {
            name: run.name(),
            lanes,
            causes: chosen.causes,
            is_in_answer: chosen.is_in_answer,
        });
    }
    shown
}

/// Chooses a run for each statement of an answer. After the first, a run is only added if it has
/// something bad or a cause to show.
fn choose_runs<'f>(
    answer: &GroupAnswer<'_>,
    rows: &[RowFacts<'f>],
    runs_per_variant: usize,
) -> Vec<ChosenRun<'f>> {
    // The runs of an answer are numbered variant by variant.
    let facts_in = |candidate: &RunRows| -> Vec<&'f OutcomeFact> {
        let variant = answer.variants[candidate.run / runs_per_variant];
        let run = candidate.run % runs_per_variant;
        candidate
            .rows
            .iter()
            .filter_map(|&row| rows[row].counted(variant)[run])
            .collect()
    };
    // The facts of a statement are of one kind, so the first stands for all.
    let badness_of = |run: &RunRows| facts_in(run).first().map(|&fact| badness(Some(fact)));

    let mut chosen_runs: Vec<ChosenRun<'f>> = Vec::new();
    for (rank, statement) in answer.statements.iter().enumerate() {
        // Prefer the worst of the runs that are shown already, so that few runs explain the whole
        // answer.
        let candidates = &statement.group.runs;
        let example = chosen_runs
            .iter()
            .filter_map(|chosen| candidates.iter().find(|it| it.run == chosen.index))
            .min_by_key(|run| Reverse(badness_of(run)))
            .unwrap_or(&candidates[0]);
        let facts = facts_in(example);
        let is_worth_showing = facts.iter().any(|it| it.is_bad || it.cause.is_some());

        if let Some(chosen) = chosen_runs.iter_mut().find(|it| it.index == example.run) {
            chosen.add_statement(statement, rank, &facts);
        } else if chosen_runs.is_empty() || is_worth_showing {
            let mut chosen = ChosenRun::new(example.run, statement);
            chosen.add_statement(statement, rank, &facts);
            chosen_runs.push(chosen);
        }
    }
    chosen_runs
}

/// Returns the cause of a fact as a sentence, with a detail for each thing that the swarm waited
/// for.
fn cause_item(fact: &OutcomeFact) -> Option<ListItem> {
    // The sentences of these topics have the cause in them.
    if matches!(
        fact.topic,
        FactTopic::Notice | FactTopic::Pitfall | FactTopic::Failed
    ) {
        return None;
    }
    let text = fact.cause.as_ref()?;

    let is_final = fact.harm.is_some_and(|it| it.is_lasting)
        && matches!(
            fact.topic,
            FactTopic::Outage | FactTopic::Tasks | FactTopic::Quorum
        );
    Some(match &fact.chain {
        Some(chain) if is_final && !chain.is_over => lasting_cause_item(fact, chain),
        Some(chain) if !chain.parts.is_empty() => {
            ListItem::new(chain.message.to_string()).with(chain.part_lines())
        }
        // The cause of an election names its effect itself. Other bare causes need the fact first.
        None if fact.topic != FactTopic::Leader => {
            ListItem::new(format!("{}: {text}", sentence::for_fact(fact)))
        }
        Some(_) | None => ListItem::new(text.to_string()),
    })
}

/// Explains a harm that never ends, without its duration, which only says when the run happened to
/// stop. The details say what the swarm still waits for.
fn lasting_cause_item(fact: &OutcomeFact, chain: &CauseChain) -> ListItem {
    let effect = chain
        .final_effect
        .clone()
        .unwrap_or_else(|| sentence::for_fact(fact));
    let sentence = match &chain.reason {
        Some(reason) => cause::because(effect, reason.clone()),
        None => effect,
    };
    ListItem::new(sentence.to_string()).with(chain.final_part_lines(fact.obstacle.as_ref()))
}
