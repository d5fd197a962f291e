//! Builds the rows of the table that compares variants, and chooses the rows that are worth showing.

use std::cmp::Reverse;

use serde::Serialize;

use super::causes::{self, VariantCause};
use super::sample::{self, FactSample, OutcomeGap};
use super::{CellOutcome, FactTopic, OutcomeCell, OutcomeFact};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::time::SECOND;
use crate::state::message::{Message, experiment as message, joined};

/// A row about a service or client that neither differs nor has a bad outcome is only shown if its topic has at most
/// this many rows.
const EQUAL_COUNT_MAX: usize = 3;
/// Start-up times only get a row if they differ by more than this between variants. Smaller differences can come from
/// merely adding a health check.
const START_GAP_MIN_NS: u64 = 10 * SECOND;

/// A row of the table, which compares one fact across all variants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct OutcomeRow {
    /// What the row is about.
    pub topic: FactTopic,
    /// The service, client, command or expectation that the row is about. Empty for the whole swarm.
    pub subject: String,
    /// The topic and the subject in words.
    pub title: Message,
    /// Whether the variants clearly differ in this row, either with the scenario's own seed or across the other seeds.
    pub differs: bool,
    /// How much the `outcomes` of the row's cells differ.
    pub gap: OutcomeGap,
    /// One cell for each variant.
    pub cells: Vec<OutcomeCell>,
    /// A sentence on why the variants differ, or why they all have the same bad outcome.
    pub cause: Option<Message>,
    /// The causes that `cause` consists of.
    #[serde(skip)]
    pub(super) causes: Vec<VariantCause>,
    /// Whether the service ends every run with the replicas that it was created with, so that the row only repeats the
    /// variants' settings.
    #[serde(skip)]
    is_as_created: bool,
}

/// The runs of a variant.
pub(crate) struct VariantRuns<'r> {
    pub(crate) name: &'r str,
    pub(crate) own: Vec<&'r OutcomeFact>,
    /// The seed and the results of each run with another seed than the scenario's. If there are none, only `own` is
    /// compared.
    pub(crate) sampled: Vec<(u64, Vec<&'r OutcomeFact>)>,
}

impl OutcomeRow {
    /// Returns a row for each result on which the variants can be compared. The rows that differ most come first.
    pub(crate) fn all(variants: &[VariantRuns<'_>]) -> Vec<Self> {
        let (mut places, mut all) = (FlatMap::new(), Vec::new());
        for (column, variant) in variants.iter().enumerate() {
            let runs = [&variant.own]
                .into_iter()
                .chain(variant.sampled.iter().map(|(_, facts)| facts));
            for (number, fact) in runs
                .enumerate()
                .flat_map(|(number, facts)| facts.iter().map(move |it| (number, *it)))
            {
                let place = *places
                    .entry((fact.topic, &fact.subject, fact.place))
                    .or_insert_with(|| {
                        let empty: Vec<_> = variants
                            .iter()
                            .map(|it| vec![None; it.sampled.len() + 1])
                            .collect();
                        all.push((fact, empty));
                        all.len() - 1
                    });
                all[place].1[column][number] = Some(fact);
            }
        }
        let rows = all.into_iter().map(|(model, facts)| {
            let samples: Vec<_> = facts
                .iter()
                .map(|it| FactSample::new(it[0], &it[1..]))
                .collect();
            Self::new(model, &samples, variants)
        });
        let mut rows: Vec<Self> = rows.filter(Self::is_outcome).collect();
        rows.order_by_key(|it| {
            // Rank harmless differences in task counts or data as low as placements, because they are side effects. For
            // example, an outage leaves a volume unused.
            let is_side_effect =
                matches!(it.topic, FactTopic::Tasks | FactTopic::Data) && !it.has_bad_outcome();
            (
                !it.differs,
                Reverse(it.gap),
                if is_side_effect {
                    FactTopic::Nodes
                } else {
                    it.topic
                },
            )
        });
        rows
    }

    fn new(model: &OutcomeFact, samples: &[FactSample<'_>], variants: &[VariantRuns<'_>]) -> Self {
        let gap = sample::greatest_gap(samples);
        let own = || samples.iter().map(|it| it.own);
        let best = own().min_by_key(|it| sample::harm(*it)).flatten();
        let differs =
            gap == OutcomeGap::Clear || own().any(|it| sample::gap(it, best) == OutcomeGap::Clear);
        let cells = samples.iter().zip(variants).map(|(sample, variant)| {
            OutcomeCell::of(sample, &|index| Some(variant.sampled.get(index)?.0))
        });
        let mut row = Self {
            topic: model.topic,
            subject: model.subject.clone(),
            title: model.title.clone(),
            differs,
            gap,
            cells: cells.collect(),
            cause: None,
            causes: Vec::new(),
            is_as_created: samples
                .iter()
                .flat_map(|it| &it.groups)
                .all(|it| it.fact().is_some_and(|it| it.is_as_created)),
        };
        if gap == OutcomeGap::Clear
            && model.shape.is_some()
            && row
                .cells
                .iter()
                .all(|it| it.usual().value == row.cells[0].usual().value)
        {
            row.cells
                .iter_mut()
                .zip(samples)
                .for_each(|(cell, sample)| cell.name_usual_nodes(sample));
        }
        row.causes = causes::of(&row, variants);
        row.cause = if differs && gap < OutcomeGap::Small {
            Some(message::only_chance(samples[0].run_count() as u64))
        } else {
            joined(
                row.causes.iter().map(VariantCause::message),
                message::causes,
            )
        };
        row
    }

    fn outcomes(&self) -> impl Iterator<Item = &CellOutcome> {
        self.cells.iter().flat_map(|it| &it.outcomes)
    }

    pub(crate) fn has_bad_outcome(&self) -> bool {
        self.cells.iter().any(|it| it.is_bad) || self.outcomes().any(|it| it.is_bad)
    }

    /// Whether the variants do not differ in this row, and all usually lose data, the quorum or a service.
    pub(super) fn is_grave_in_all(&self) -> bool {
        self.topic <= FactTopic::Outage
            && !self.differs
            && self.cells.iter().all(|it| it.usual().is_bad)
    }

    pub(super) fn is_of_one_client(&self) -> bool {
        self.topic == FactTopic::Requests && !self.subject.is_empty()
    }

    pub(super) fn is_in_all(&self) -> bool {
        self.outcomes().all(|it| !it.is_absent)
    }

    /// Whether the row shows a result. A step or an expectation that only some variants have is part of their
    /// definition, and only counts as a result if it fails.
    fn is_outcome(&self) -> bool {
        match self.topic {
            FactTopic::Expectation if !self.is_in_all() => self.cells.iter().any(|it| it.is_bad),
            FactTopic::Command | FactTopic::Expectation => self.has_bad_outcome(),
            // Keep the row about the time without a leader only if a new leader was elected in some run. Otherwise it
            // would only repeat the row about the quorum.
            FactTopic::Leader => self.outcomes().any(|it| it.most > 0),
            _ => true,
        }
    }

    /// Returns the rows to show, without those that only restate a variant's change or another row. If any row differs,
    /// at least one row with the largest difference is kept.
    pub(crate) fn shown(all: &[Self]) -> Vec<Self> {
        let by_subject: FlatMap<_, _> = all
            .iter()
            .map(|it| ((it.topic, it.subject.as_str()), it))
            .collect();
        let mut counts: FlatMap<FactTopic, usize> = FlatMap::new();
        for row in all {
            *counts.entry(row.topic).or_default() += 1;
        }
        let is_informative =
            |row: &Self| row.is_informative(&by_subject, counts[&row.topic] <= EQUAL_COUNT_MAX);
        let greatest = all
            .iter()
            .filter(|it| is_informative(it))
            .map(|it| it.gap)
            .fold(OutcomeGap::Chance, Ord::max);
        all.iter()
            .filter(|it| is_informative(it) || it.gap > greatest)
            .cloned()
            .collect()
    }

    fn is_informative(&self, all: &FlatMap<(FactTopic, &str), &Self>, is_one_of_few: bool) -> bool {
        let other = |topic| all.get(&(topic, self.subject.as_str())).copied();
        let is_clear = |row: &Self| row.gap == OutcomeGap::Clear;
        let repeats_outage = self.cause.is_some()
            && other(FactTopic::Outage).is_some_and(|it| it.cause == self.cause);
        match self.topic {
            FactTopic::Fewest => self
                .cells
                .iter()
                .flat_map(OutcomeCell::frequent_bad)
                .any(|it| it.most > 0),
            // Hide the row by zone if the service runs nowhere in some runs, and in at most one zone in the others. It
            // would add nothing to the row by node.
            FactTopic::Zones
                if self.outcomes().all(|it| it.most <= 1)
                    && self.outcomes().any(|it| it.most == 0) =>
            {
                false
            }
            FactTopic::Tasks if is_clear(self) => !self.is_as_created,
            FactTopic::Latency => {
                is_clear(self)
                    && self.is_in_all()
                    && !all
                        .get(&(FactTopic::Requests, ""))
                        .is_some_and(|it| is_clear(it))
            }
            FactTopic::Nodes | FactTopic::Zones => {
                (is_clear(self) && self.is_in_all()) || self.cause.is_some() && !self.differs
            }
            FactTopic::Pitfall => {
                is_clear(self) && !all.values().any(|it| is_clear(it) && it.topic < self.topic)
            }
            FactTopic::Start => {
                let times = || {
                    self.cells
                        .iter()
                        .map(OutcomeCell::usual)
                        .filter(|it| !it.is_absent)
                        .map(|it| it.least)
                };
                !repeats_outage && times().max() > times().min().map(|it| it + START_GAP_MIN_NS)
            }
            FactTopic::Shortage => {
                is_clear(self)
                    && other(FactTopic::Fewest)
                        .is_some_and(|it| !is_clear(it) && it.is_informative(all, false))
                    && !other(FactTopic::Tasks).is_some_and(Self::has_bad_outcome)
            }
            // If some variants lack the service, show its data or outage row only for a bad outcome. The row of task
            // counts already shows that the service is missing.
            FactTopic::Data | FactTopic::Outage if !self.is_in_all() => self.has_bad_outcome(),
            _ => {
                self.has_bad_outcome()
                    || self.gap >= OutcomeGap::Small
                    || self.subject.is_empty()
                    || is_one_of_few
            }
        }
    }
}
