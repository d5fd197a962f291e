//! The results that a sweep keeps of each run, such as a service's downtime, for its table and for
//! `--resume`.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::Summary;
use super::measure::{Measure, MeasuredValue, Metric};
use super::stored_value::read_value;
use super::summary::Took;
use crate::base::collections::FlatMap;
use crate::base::time::briefly;
use crate::base::units::Duration;
use crate::state::message::{Message, compare};
use crate::tools::what_if::variants::{FactTopic, FactValue, OutcomeFact};

/// A `FactPool` is cleared when it has this many keys, so that lookups stay fast.
const POOL_COUNT_MAX: usize = 10_000;
/// A `FactPool` shares at most this many different facts with the same key.
const FACTS_PER_KEY_MAX: usize = 16;

/// A fact about a run's outcome, stored without its cause.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "FactRecord", into = "FactRecord")]
pub(super) struct KeptFact(pub(super) Arc<OutcomeFact>);

#[derive(Serialize, Deserialize)]
struct FactRecord {
    topic: FactTopic,
    subject: String,
    place: u64,
    title: Message,
    value: Message,
    amount: u64,
    is_bad: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    shape: Option<Message>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_as_created: bool,
}

impl From<KeptFact> for FactRecord {
    fn from(fact: KeptFact) -> Self {
        let OutcomeFact {
            topic,
            subject,
            place,
            title,
            value,
            amount,
            is_bad,
            shape,
            is_as_created,
            ..
        } = Arc::unwrap_or_clone(fact.0);
        Self {
            topic,
            subject,
            place,
            title,
            value,
            amount,
            is_bad,
            shape,
            is_as_created,
        }
    }
}

impl From<FactRecord> for KeptFact {
    fn from(record: FactRecord) -> Self {
        Self(Arc::new(OutcomeFact {
            topic: record.topic,
            subject: record.subject,
            title: record.title,
            meaning: read_value(&record.value),
            value: record.value,
            amount: record.amount,
            is_bad: record.is_bad,
            cause: None,
            chain: None,
            harm: None,
            obstacle: None,
            place: record.place,
            shape: record.shape,
            exits_with_zero: false,
            is_looping: false,
            is_rollback: false,
            no_rollback: None,
            has_two_writers: false,
            unmasked_hash: None,
            is_as_created: record.is_as_created,
        }))
    }
}

/// Lets runs share equal facts to save memory, because a table keeps the facts of up to millions of
/// runs.
#[derive(Debug, Default)]
pub(super) struct FactPool {
    /// The shared facts by topic, amount and subject.
    facts: FlatMap<(FactTopic, u64, String), Vec<KeptFact>>,
}

impl FactPool {
    /// Strips a fact of its cause, and returns a shared copy of it.
    pub(super) fn keep(&mut self, mut fact: OutcomeFact) -> KeptFact {
        debug_assert_eq!(
            read_value(&fact.value),
            fact.meaning,
            "a resumed sweep would read another value"
        );

        fact.cause = None;
        fact.chain = None;
        fact.harm = None;
        fact.obstacle = None;
        fact.exits_with_zero = false;
        fact.has_two_writers = false;
        fact.amount = fact.stated_amount();

        if self.facts.len() >= POOL_COUNT_MAX {
            self.facts.clear();
        }
        let key = (fact.topic, fact.amount, fact.subject.clone());
        let similar = self.facts.entry(key).or_default();
        if let Some(same) = similar.iter().find(|it| *it.0 == fact) {
            return same.clone();
        }

        let kept = KeptFact(Arc::new(fact));
        if similar.len() < FACTS_PER_KEY_MAX {
            similar.push(kept.clone());
        }
        kept
    }
}

/// Builds each run's table entries from its CSV columns. This is the fallback for runs without
/// stored entries: those of versions before 0.4 and of `Run::play`.
pub(super) fn from_totals(runs: &[Summary]) -> Vec<Vec<KeptFact>> {
    let measures = Measure::all(runs);
    let mut pool = FactPool::default();
    runs.iter()
        .map(|run| facts_of_run(run, &measures, &mut pool))
        .collect()
}

fn facts_of_run(run: &Summary, measures: &[Measure], pool: &mut FactPool) -> Vec<KeptFact> {
    let mut facts = Vec::new();
    for measure in measures {
        let Some(value) = measure.value_in(run) else {
            continue;
        };
        let topic = match measure.metric {
            Metric::Lowest | Metric::Unplaced | Metric::Lines | Metric::Stuck => FactTopic::Tasks,
            _ => FactTopic::Notice,
        };
        facts.push(pool.keep(column_fact(topic, &measure.key(), value)));
    }

    let failed = MeasuredValue::Count(run.failed.len() as u64);
    facts.push(pool.keep(column_fact(FactTopic::Tasks, "expectations_failed", failed)));
    facts
}

/// Returns the value of the CSV column `key` as a fact.
fn column_fact(topic: FactTopic, key: &str, value: MeasuredValue) -> OutcomeFact {
    let (amount, value) = match value {
        MeasuredValue::Count(count) => (count, FactValue::Number(count)),
        MeasuredValue::Took(Took::Ns(ns)) => (ns, FactValue::Duration(Duration(briefly(ns)))),
        MeasuredValue::Took(Took::Forever) => (0, FactValue::NotEnded),
    };
    OutcomeFact {
        amount,
        ..OutcomeFact::new(topic, key, compare::value(key), value)
    }
}
