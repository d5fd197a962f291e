//! The results that a sweep keeps of each run, such as a service's downtime, for its table and for
//! `--resume`.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::Summary;
use super::measure::{Measure, MeasuredValue, Metric};
use super::summary::Took;
use crate::base::collections::FlatMap;
use crate::base::time::briefly;
use crate::base::units::Duration;
use crate::state::message::{Message, compare, experiment};
use crate::tools::variants::{FactTopic, OutcomeFact};

/// A `FactPool` is cleared when it has this many keys, so that lookups stay fast.
const POOL_COUNT_MAX: usize = 10_000;
const NAMESAKE_COUNT_MAX: usize = 16;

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
    fn from(
        FactRecord {
            topic,
            subject,
            place,
            title,
            value,
            amount,
            is_bad,
            shape,
            is_as_created,
        }: FactRecord,
    ) -> Self {
        Self(Arc::new(OutcomeFact {
            topic,
            subject,
            title,
            value,
            amount,
            is_bad,
            cause: None,
            chain: None,
            harm: None,
            obstacle: None,
            place,
            shape,
            exits_with_zero: false,
            unmasked_hash: None,
            is_as_created,
        }))
    }
}

/// Lets runs share equal facts to save memory, because a table keeps the facts of up to millions of
/// runs.
#[derive(Debug, Default)]
pub(super) struct FactPool(FlatMap<(FactTopic, u64, String), Vec<KeptFact>>);

impl FactPool {
    pub(super) fn keep(&mut self, mut fact: OutcomeFact) -> KeptFact {
        (fact.cause, fact.chain, fact.harm, fact.obstacle) = (None, None, None, None);
        fact.exits_with_zero = false;
        fact.amount = fact.stated_amount();
        if self.0.len() >= POOL_COUNT_MAX {
            self.0.clear();
        }
        let known = self
            .0
            .entry((fact.topic, fact.amount, fact.subject.clone()))
            .or_default();
        if let Some(same) = known.iter().find(|it| *it.0 == fact) {
            return same.clone();
        }
        let kept = KeptFact(Arc::new(fact));
        known.extend((known.len() < NAMESAKE_COUNT_MAX).then(|| kept.clone()));
        kept
    }
}

/// Builds each run's table entries from its CSV columns. This is the fallback for runs without
/// stored entries: those of versions before 0.4 and of `Run::play`.
pub(super) fn of_totals(runs: &[Summary]) -> Vec<Vec<KeptFact>> {
    let (measures, mut pool) = (Measure::all(runs), FactPool::default());
    let facts = runs.iter().map(|run| {
        let measured = measures.iter().filter_map(|it| {
            let topic = if matches!(
                it.what,
                Metric::Lowest | Metric::Unplaced | Metric::Lines | Metric::Stuck
            ) {
                FactTopic::Tasks
            } else {
                FactTopic::Notice
            };
            Some((topic, it.key(), it.of(run)?))
        });
        let failed = (
            FactTopic::Tasks,
            "expectations_failed".to_owned(),
            MeasuredValue::Count(run.failed.len() as u64),
        );
        let facts = measured.chain([failed]).map(|(topic, key, value)| {
            let (amount, value) = match value {
                MeasuredValue::Count(count) => (count, experiment::number(count)),
                MeasuredValue::Took(Took::Ns(ns)) => (ns, compare::duration(Duration(briefly(ns)))),
                MeasuredValue::Took(Took::Forever) => (0, compare::not_ended()),
            };
            pool.keep(OutcomeFact {
                amount,
                ..OutcomeFact::new(topic, &key, compare::value(&key), value)
            })
        });
        facts.collect()
    });
    facts.collect()
}
