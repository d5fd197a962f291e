//! Sums up in one sentence what goes wrong in the runs with another start than the answer's.

use std::cmp::Reverse;

use super::start::RunSet;
use super::statement::VariantSample;
use crate::base::collections::{FlatMap, FlatSet};
use crate::run::scenario::FactTopic;
use crate::state::message::{Message, answer, joined};
use crate::tools::variants::facts::{OutcomeFact, VariantOutcome, sentence};

/// What the sentence can say, the worst first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum PossibleHarm {
    DataLost,
    StaysDown,
    QuorumLost,
    DownForAWhile,
    LacksReplicas,
    UpdateFails,
    RunsTwice,
    CommandFails,
    /// This and the next one follow from the others, and are only said without them.
    RequestsFail,
    Other,
}

impl PossibleHarm {
    fn of_fact(run: &VariantOutcome, fact: &OutcomeFact) -> Option<Self> {
        let harm = run.harm_of(fact);
        if harm.is_none() && !fact.is_grave() {
            return None;
        }

        Some(match fact.topic {
            FactTopic::Data => Self::DataLost,
            FactTopic::Outage if harm.is_some_and(|it| it.is_lasting) => Self::StaysDown,
            FactTopic::Outage => Self::DownForAWhile,
            FactTopic::Quorum => Self::QuorumLost,
            FactTopic::Tasks => Self::LacksReplicas,
            FactTopic::Update => Self::UpdateFails,
            FactTopic::Copies => Self::RunsTwice,
            FactTopic::Command => Self::CommandFails,
            FactTopic::Requests => Self::RequestsFail,
            _ => Self::Other,
        })
    }

    fn clause(self, services: &FlatSet<&str>) -> Message {
        let names = sentence::each_of(services.iter().copied());
        match self {
            Self::DataLost => answer::can_lose_data(names),
            Self::StaysDown => answer::can_stay_down(names),
            Self::QuorumLost => answer::can_lose_quorum(),
            Self::DownForAWhile => answer::can_be_down(names),
            Self::LacksReplicas => answer::can_lack_replicas(names),
            Self::UpdateFails => answer::update_can_fail(names),
            Self::RunsTwice => answer::can_run_twice(names),
            Self::CommandFails => answer::command_can_fail(),
            Self::RequestsFail => answer::requests_can_fail(),
            Self::Other => answer::can_go_wrong(),
        }
    }
}

/// The harms of other starts.
pub(super) struct OtherStarts {
    pub(super) sentence: Message,
    /// The position of a run with the worst of them.
    pub(super) worst_run: usize,
}

/// Returns `None` if the runs with other starts have no harm, apart from those that all runs have.
pub(super) fn harms_of_other_starts(sample: &VariantSample<'_>) -> Option<OtherStarts> {
    let mut runs_by_harm: FlatMap<(PossibleHarm, &str), RunSet> = FlatMap::new();
    for position in sample.sampled_runs() {
        let run = sample.runs[position];
        for fact in &run.facts {
            if let Some(harm) = PossibleHarm::of_fact(run, fact) {
                let runs = runs_by_harm.entry((harm, &fact.subject)).or_default();
                runs.insert(position);
            }
        }
    }

    let mut services_by_harm: FlatMap<PossibleHarm, FlatSet<&str>> = FlatMap::new();
    let mut worst_by_run: FlatMap<usize, PossibleHarm> = FlatMap::new();
    for ((harm, service), runs) in runs_by_harm {
        let is_side_effect = harm >= PossibleHarm::RequestsFail && !services_by_harm.is_empty();
        if is_side_effect || runs.len() == sample.sampled_runs().len() {
            continue;
        }
        for run in runs.into_iter().filter(|&run| !sample.is_counted(run)) {
            services_by_harm.entry(harm).or_default().insert(service);
            worst_by_run.entry(run).or_insert(harm);
        }
    }

    let clauses = services_by_harm
        .iter()
        .map(|(harm, services)| harm.clause(services));
    let harms = joined(clauses, answer::harms)?;
    let (&worst_run, _) = worst_by_run
        .iter()
        .max_by_key(|(run, harm)| Reverse((**harm, **run)))?;
    Some(OtherStarts {
        sentence: answer::with_other_placements(harms, worst_by_run.len() as u64),
        worst_run,
    })
}
