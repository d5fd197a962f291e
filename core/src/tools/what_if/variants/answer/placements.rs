//! Sums up in one sentence what goes wrong in the runs with another start than the answer's.

use std::cmp::Reverse;

use super::statement::VariantSample;
use crate::base::collections::FlatMap;
use crate::run::scenario::FactTopic;
use crate::state::message::{Message, answer, compare, joined};
use crate::tools::what_if::variants::facts::{
    FactValue, OutcomeFact, VariantOutcome, rounded_duration, sentence,
};

/// What the sentence can say, the worst first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum PossibleHarm {
    DataLost,
    DataLeftBehind,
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
            FactTopic::Data if fact.meaning == FactValue::LeftBehind => Self::DataLeftBehind,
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

    /// Words the harm for some `services`, each with the greatest amount of its facts.
    fn clause(self, services: &FlatMap<&str, u64>) -> Message {
        let names = sentence::each_of(services.keys().copied());
        match self {
            Self::DataLost => answer::can_lose_data(names),
            Self::DataLeftBehind => answer::can_leave_data(names),
            Self::StaysDown => answer::can_stay_down(names),
            Self::QuorumLost => answer::can_lose_quorum(),
            Self::DownForAWhile => {
                let longest_ns = services.values().copied().max().unwrap_or(0);
                answer::can_be_down(names, compare::duration(rounded_duration(longest_ns)))
            }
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

/// The runs in which one service has one harm, each with the amount of its fact.
#[derive(Default)]
struct HarmedRuns {
    with_answered_start: FlatMap<usize, u64>,
    with_other_start: FlatMap<usize, u64>,
}

impl HarmedRuns {
    fn count(&self) -> usize {
        self.with_answered_start.len() + self.with_other_start.len()
    }

    fn other_amount_max(&self) -> Option<u64> {
        self.with_other_start.values().copied().max()
    }

    /// Whether another start has more than twice the amount of any run that the answer is about.
    fn is_far_worse_elsewhere(&self) -> bool {
        let answered = self.with_answered_start.values().copied().max();
        self.other_amount_max() > answered.map(|it| it.saturating_mul(2))
    }
}

fn runs_by_harm<'f>(sample: &VariantSample<'f>) -> FlatMap<(PossibleHarm, &'f str), HarmedRuns> {
    let mut runs_by_harm: FlatMap<_, HarmedRuns> = FlatMap::new();
    for position in sample.sampled_runs() {
        let run = sample.runs[position];
        for fact in &run.facts {
            let Some(harm) = PossibleHarm::of_fact(run, fact) else {
                continue;
            };

            let runs = runs_by_harm.entry((harm, &*fact.subject)).or_default();
            if sample.is_counted(position) {
                runs.with_answered_start.insert(position, fact.amount);
            } else {
                runs.with_other_start.insert(position, fact.amount);
            }
        }
    }
    runs_by_harm
}

/// Returns `None` if the runs with other starts have no harm, apart from those that all runs have
/// to a like extent.
pub(super) fn harms_of_other_starts(sample: &VariantSample<'_>) -> Option<OtherStarts> {
    let mut services_by_harm: FlatMap<PossibleHarm, FlatMap<&str, u64>> = FlatMap::new();
    let mut worst_by_run: FlatMap<usize, (PossibleHarm, Reverse<u64>)> = FlatMap::new();
    for ((harm, service), runs) in runs_by_harm(sample) {
        let is_side_effect = harm >= PossibleHarm::RequestsFail && !services_by_harm.is_empty();
        let is_outage = harm == PossibleHarm::DownForAWhile;
        let is_known = runs.count() == sample.sampled_runs().len()
            && !(is_outage && runs.is_far_worse_elsewhere());
        if is_side_effect || is_known {
            continue;
        }

        if let Some(amount) = runs.other_amount_max() {
            let services = services_by_harm.entry(harm).or_default();
            services.insert(service, amount);
        }
        for (run, amount) in runs.with_other_start {
            // If the worst harm is an outage, the replay shows the longest one.
            let rank = (harm, Reverse(if is_outage { amount } else { 0 }));
            let worst = worst_by_run.entry(run).or_insert(rank);
            *worst = rank.min(*worst);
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
