//! The causes that a full report lists, each from one run that it names.

use super::start::OWN_RUN;
use super::statement::VariantSample;
use crate::base::collections::FlatSet;
use crate::run::cause::CauseChain;
use crate::run::report::document::ListItem;
use crate::run::scenario::FactTopic;
use crate::state::message::cause;
use crate::tools::what_if::variants::facts::{FactKey, OutcomeFact, sentence};

/// A variant lists at most this many causes.
const CAUSE_COUNT_MAX: usize = 100;

/// A cause with what the swarm has waited for.
#[derive(Clone, Debug)]
pub(crate) struct ShownCause {
    /// The name that `--replay` takes.
    pub(crate) run_name: String,
    pub(crate) item: ListItem,
}

/// Explains the bad facts of the `shown` run and those with `differing` keys, and then each harm
/// that only other runs have.
pub(super) fn causes(
    sample: &VariantSample<'_>,
    shown: usize,
    differing: &FlatSet<FactKey<'_>>,
) -> Vec<ShownCause> {
    let mut causes: Vec<ShownCause> = Vec::new();
    let mut explain = |run: usize, is_selected: &dyn Fn(&OutcomeFact) -> bool| {
        let facts = sample.runs[run].facts.iter().filter(|it| is_selected(it));
        for item in facts.filter_map(cause_item) {
            if causes.len() < CAUSE_COUNT_MAX && causes.iter().all(|it| it.item != item) {
                let run_name = sample.named_run(run).name;
                causes.push(ShownCause { run_name, item });
            }
        }
    };

    explain(shown, &|fact| {
        fact.is_bad || differing.contains(&fact.key())
    });
    for statement in &sample.statements {
        if statement.harm.is_some() && !statement.runs.contains(&shown) {
            explain(sample.example(&statement.runs), &|fact| {
                statement.keys.contains(&fact.key())
            });
        }
    }
    // Only this run has the reasons for its placements.
    explain(OWN_RUN, &|fact| fact.topic == FactTopic::Nodes);
    causes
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
