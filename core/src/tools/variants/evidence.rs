//! Chooses the runs that stand for the statements of an answer, and keeps their strips and causes
//! for the report.

use std::cmp::Reverse;

use super::answer::{AnswerSentence, GroupAnswer};
use super::rows::RowFacts;
use super::sample::harm;
use super::strip::StripLane;
use super::{FactTopic, OutcomeFact, VariantOutcome, sentence};
use crate::base::collections::FlatSet;
use crate::run::report::document::{ListItem, Rating};
use crate::run::report::verdict::{Assumption, AssumptionKind};
use crate::state::message::cause;

/// The answer for one variant or several, with its evidence.
#[derive(Clone, Debug)]
pub(super) struct ShownAnswer {
    pub(super) variants: Vec<usize>,
    pub(super) rating: Rating,
    pub(super) sentences: Vec<AnswerSentence>,
    /// Whether it is for a baseline in which nothing happens.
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

/// A counted run with its seed, which is absent for the scenario's own.
type CountedRun<'r> = (Option<u64>, &'r VariantOutcome);

impl ShownAnswer {
    /// Rates `answer` and chooses its evidence. `runs` has the runs that it counts, and `own` each
    /// variant's run with the scenario's seed. The rating is only good if no run has a harm or a
    /// failed task, and nothing that could hide one was left open.
    pub(super) fn of(
        answer: &GroupAnswer<'_>,
        rows: &[RowFacts<'_>],
        runs: &[CountedRun<'_>],
        own: &[VariantOutcome],
    ) -> Self {
        let own = || answer.variants.iter().map(|&it| &own[it]);
        let is_doubtful = |it: &VariantOutcome| {
            !it.cut_short.is_empty()
                || !it.untried.is_empty()
                || it.assumed.iter().any(limits_answer)
                || it.facts.iter().any(|it| it.topic == FactTopic::Failed)
        };
        let rating = if answer.is_lasting || own().any(|it| !it.failed.is_empty()) {
            Rating::Bad
        } else if answer.is_bad || own().chain(runs.iter().map(|(_, it)| *it)).any(is_doubtful) {
            Rating::Warning
        } else {
            Rating::Good
        };

        let mut shown = shown_runs(answer, rows, runs);
        for run in own().filter_map(with_placement_causes) {
            match shown.iter_mut().find(|it| it.name == run.name) {
                Some(known) => known.causes.extend(run.causes),
                None => shown.push(run),
            }
        }

        Self {
            variants: answer.variants.clone(),
            rating,
            sentences: answer.sentences.clone(),
            is_idle: answer.is_idle,
            runs: shown,
        }
    }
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
        .filter_map(cause)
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

/// Returns the runs that stand for the statements. Each has a strip for what its statements are
/// about; in a small swarm, the first has one for everything that happens.
fn shown_runs(
    answer: &GroupAnswer<'_>,
    rows: &[RowFacts<'_>],
    runs: &[CountedRun<'_>],
) -> Vec<ShownRun> {
    let mut chosen: Vec<(usize, ShownRun, FlatSet<&str>)> = Vec::new();
    let run_count = runs.len() / answer.variants.len();
    for (rank, statement) in answer.statements.iter().enumerate() {
        // Prefer the worst of the runs that are shown already, so that few runs explain the whole
        // answer.
        let own = &statement.group.runs;
        let facts_in = |(run, own_rows): &(usize, Vec<usize>)| -> Vec<&OutcomeFact> {
            let variant = answer.variants[run / run_count];
            own_rows
                .iter()
                .filter_map(|&row| rows[row].counted(variant)[run % run_count])
                .collect()
        };
        let known = chosen
            .iter()
            .filter_map(|(run, ..)| own.iter().find(|(it, _)| it == run));
        let shown =
            known.min_by_key(|it| Reverse(facts_in(it).first().copied().map(|it| harm(Some(it)))));
        let shown = shown.unwrap_or(&own[0]);
        let (run, facts) = (&shown.0, facts_in(shown));
        let place = match chosen.iter().position(|(it, ..)| it == run) {
            Some(place) => place,
            None if chosen.is_empty() || facts.iter().any(|it| it.is_bad || it.cause.is_some()) => {
                let (seed, VariantOutcome { label, .. }) = runs[*run];
                let shown = ShownRun {
                    name: seed.map_or_else(|| label.clone(), |seed| format!("{label}#{seed}")),
                    lanes: Vec::new(),
                    causes: Vec::new(),
                    is_in_answer: statement.is_in_answer,
                };
                chosen.push((*run, shown, FlatSet::new()));
                chosen.len() - 1
            }
            None => continue,
        };
        let (_, shown, subjects) = &mut chosen[place];
        subjects.extend(
            facts
                .iter()
                .filter(|it| it.is_bad && statement.is_in_answer == shown.is_in_answer)
                .map(|it| it.subject.as_str()),
        );
        let causes = facts.iter().enumerate().filter_map(|(index, it)| {
            Some(ShownCause {
                item: cause(it)?,
                is_in_answer: statement.is_in_answer && index == 0,
                is_harm: it.harm.is_some() && !statement.is_side_effect(),
                rank,
            })
        });
        shown.causes.extend(causes);
    }
    let shown = chosen
        .into_iter()
        .enumerate()
        .map(|(index, (run, shown, subjects))| {
            let mut lanes = StripLane::all(runs[run].1);
            if index > 0 || runs[run].1.has_many_services() {
                lanes.retain(|it| subjects.contains(it.subject.as_str()));
            }
            ShownRun { lanes, ..shown }
        });
    shown.collect()
}

/// Returns the cause of a fact as a sentence, with a detail for each thing that the swarm waited
/// for.
fn cause(fact: &OutcomeFact) -> Option<ListItem> {
    // The sentences of these topics have the cause in them.
    let is_told = matches!(
        fact.topic,
        FactTopic::Notice | FactTopic::Pitfall | FactTopic::Failed
    );
    let text = fact.cause.as_ref().filter(|_| !is_told)?;
    let is_final = fact.harm.is_some_and(|it| it.is_lasting)
        && matches!(
            fact.topic,
            FactTopic::Outage | FactTopic::Tasks | FactTopic::Quorum
        );
    Some(match &fact.chain {
        // The duration of what never ends only says when the run happened to stop.
        Some(chain) if is_final && !chain.is_over => {
            let effect = chain
                .final_effect
                .clone()
                .unwrap_or_else(|| sentence::of(&[fact], true));
            let sentence = chain.reason.iter().cloned().fold(effect, cause::because);
            ListItem::new(sentence.to_string()).with(chain.final_part_lines(fact.obstacle.as_ref()))
        }
        Some(chain) if !chain.parts.is_empty() => {
            ListItem::new(chain.message.to_string()).with(chain.part_lines())
        }
        None if fact.topic != FactTopic::Leader => {
            ListItem::new(format!("{}: {text}", sentence::of(&[fact], true)))
        }
        _ => ListItem::new(text.to_string()),
    })
}
