//! Builds the rows of the table that compares variants, and chooses the rows that are worth
//! showing.

use std::cmp::Reverse;

use serde::Serialize;

use super::causes;
use super::sample::{self, FactSample, MaybeFact, OutcomeGap, RunGroup};
use super::{CellOutcome, FactTopic, OutcomeCell, OutcomeFact};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::time::SECOND;
use crate::state::message::{Message, experiment as message};

/// A row about a service or client that neither differs nor has a bad outcome is only shown if its
/// topic has at most this many rows.
const EQUAL_COUNT_MAX: usize = 3;
/// Start-up times only get a row if they differ by more than this between variants. Smaller
/// differences can come from merely adding a health check.
const START_GAP_MIN_NS: u64 = 10 * SECOND;

/// The topics that answers state even if nothing goes wrong in them, in the order of how much
/// people ask about them.
const PROMINENT: [FactTopic; 25] = {
    use FactTopic as It;
    [
        It::Outage,
        It::Quorum,
        It::Command,
        It::Requests,
        It::Failed,
        It::Output,
        It::Container,
        It::Image,
        It::JobRuns,
        It::Tasks,
        It::JobTime,
        It::LeadingNode,
        It::Managers,
        It::Ports,
        It::Fewest,
        It::Update,
        It::Removed,
        It::Zones,
        It::Nodes,
        It::Replaced,
        It::NodeStatus,
        It::Leader,
        It::Workers,
        It::Start,
        It::Shortage,
    ]
};

/// A row of the table, which compares one fact across all variants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they are independent properties"
)]
pub struct OutcomeRow {
    /// What the row is about.
    pub topic: FactTopic,
    /// The service, client, command or expectation that the row is about. Empty for the whole
    /// swarm.
    pub subject: String,
    /// The topic and the subject in words.
    pub title: Message,
    /// Whether the variants clearly differ in this row, either with the scenario's own seed or
    /// across the other seeds.
    pub differs: bool,
    /// How much the `outcomes` of the row's cells differ.
    pub gap: OutcomeGap,
    /// One cell for each variant.
    pub cells: Vec<OutcomeCell>,
    /// A sentence on why the variants differ, or why they all have the same bad outcome.
    pub cause: Option<Message>,
    /// See [`OutcomeFact::place`].
    #[serde(skip)]
    pub(super) place: u64,
    /// Whether every run has the value that its variant sets up, so that the row only repeats the
    /// variants' changes.
    #[serde(skip)]
    pub(super) is_as_created: bool,
    /// Whether the row has a harm in some run.
    #[serde(skip)]
    pub(super) has_harm: bool,
    /// Whether the answers leave this row to the table.
    #[serde(skip)]
    pub(super) is_left_out: bool,
}

/// A row with the facts that it sums up.
pub(super) struct RowFacts<'f> {
    pub(super) row: OutcomeRow,
    /// For each variant, the fact of its own run, followed by those of the runs with other seeds.
    facts: Vec<Vec<MaybeFact<'f>>>,
    /// Whether the row is worth showing.
    pub(super) is_shown: bool,
}

/// The runs of a variant.
pub(crate) struct VariantRuns<'r> {
    pub(crate) name: &'r str,
    pub(crate) own: Vec<&'r OutcomeFact>,
    /// The seed and the results of each run with another seed than the scenario's. If there are
    /// none, only `own` is compared.
    pub(crate) sampled: Vec<(u64, Vec<&'r OutcomeFact>)>,
}

impl<'f> RowFacts<'f> {
    /// Returns a row for each result on which the variants can be compared. The rows that differ
    /// most come first.
    pub(super) fn all(variants: &[VariantRuns<'f>]) -> Vec<Self> {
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
        let rows = all.into_iter().map(|(model, facts)| Self {
            row: OutcomeRow::new(model, &samples(&facts), variants),
            facts,
            is_shown: true,
        });
        let mut rows: Vec<Self> = rows.filter(|it| it.row.is_outcome()).collect();
        rows.order_by_key(|Self { row, .. }| {
            // An expectation only repeats what another row has measured.
            let is_first = row.has_harm && row.topic != FactTopic::Expectation;
            let place = PROMINENT
                .iter()
                .position(|it| *it == row.topic)
                .unwrap_or(PROMINENT.len());
            (
                !row.differs,
                Reverse(row.gap),
                row.is_detail(),
                (!is_first).then_some(place),
                row.topic,
            )
        });
        let shown = are_shown(&rows.iter().map(|it| &it.row).collect::<Vec<_>>());
        rows.iter_mut()
            .zip(shown)
            .for_each(|(it, is_shown)| it.is_shown = is_shown);
        rows
    }

    pub(super) fn samples(&self) -> Vec<FactSample<'f>> {
        samples(&self.facts)
    }

    /// Returns the facts of the runs that count for a variant: those with other seeds, or else its
    /// own.
    pub(super) fn counted(&self, variant: usize) -> &[MaybeFact<'f>] {
        let all = &self.facts[variant];
        &all[usize::from(all.len() > 1)..]
    }
}

/// Returns the facts of each row in the counted runs of `variants`, one variant after the other.
pub(super) fn pooled<'f>(rows: &[RowFacts<'f>], variants: &[usize]) -> Vec<Vec<MaybeFact<'f>>> {
    let of_row = |row: &RowFacts<'f>| {
        variants
            .iter()
            .flat_map(|&it| row.counted(it))
            .copied()
            .collect()
    };
    rows.iter().map(of_row).collect()
}

fn samples<'f>(facts: &[Vec<MaybeFact<'f>>]) -> Vec<FactSample<'f>> {
    facts
        .iter()
        .map(|it| FactSample::new(it[0], &it[1..]))
        .collect()
}

/// Returns for each row whether it is worth showing, which it is not if it only restates a
/// variant's change or another row. If any row differs, at least one with the largest difference is
/// shown.
fn are_shown(all: &[&OutcomeRow]) -> Vec<bool> {
    let by_subject: FlatMap<_, _> = all
        .iter()
        .map(|&it| ((it.topic, it.subject.as_str()), it))
        .collect();
    let mut counts: FlatMap<FactTopic, usize> = FlatMap::new();
    for row in all {
        *counts.entry(row.topic).or_default() += 1;
    }
    let informative = all
        .iter()
        .map(|it| it.is_informative(&by_subject, counts[&it.topic] <= EQUAL_COUNT_MAX));
    let informative: Vec<bool> = informative.collect();
    let rows = || all.iter().zip(&informative);
    let greatest = rows()
        .filter(|(_, is)| **is)
        .map(|(it, _)| it.gap)
        .fold(OutcomeGap::Chance, Ord::max);
    rows().map(|(it, is)| *is || it.gap > greatest).collect()
}

impl OutcomeRow {
    /// Returns the rows that compare the variants. Without `is_whole`, it leaves out those that are
    /// not worth showing.
    pub(crate) fn all(variants: &[VariantRuns<'_>], is_whole: bool) -> Vec<Self> {
        let rows = RowFacts::all(variants).into_iter();
        rows.filter(|it| is_whole || it.is_shown)
            .map(|it| it.row)
            .collect()
    }

    /// Sums up how much the variants differ in `rows`, as a sentence without its full stop.
    pub(crate) fn summary(rows: &[Self]) -> String {
        let count = |gap| rows.iter().filter(|it| it.gap == gap).count();
        let differ = |count| match count {
            1 => "1 outcome differs".to_owned(),
            count => format!("{count} outcomes differ"),
        };
        match (count(OutcomeGap::Clear), count(OutcomeGap::Small)) {
            (0, 0) if count(OutcomeGap::Chance) > 0 => {
                "The variants differ no more than chance explains".to_owned()
            }
            (0, 0) => "Nothing differs".to_owned(),
            (0, small) => format!("{} by a small amount", differ(small)),
            (clear, 0) if count(OutcomeGap::Chance) == 0 => differ(clear),
            (clear, _) => format!("{} clearly", differ(clear)),
        }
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
        let groups = || samples.iter().flat_map(|it| &it.groups);
        let mut row = Self {
            topic: model.topic,
            subject: model.subject.clone(),
            title: model.title.clone(),
            place: model.place,
            differs,
            gap,
            cells: cells.collect(),
            cause: None,
            // A run without a leader has no list of drained nodes, which is no change of them.
            is_as_created: groups().all(|it| {
                it.fact()
                    .map_or(model.topic == FactTopic::Availability, |it| {
                        it.is_as_created
                    })
            }),
            has_harm: groups()
                .flat_map(RunGroup::facts)
                .any(|it| it.harm.is_some()),
            is_left_out: false,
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
        row.cause = if differs && gap < OutcomeGap::Small {
            Some(message::only_chance(samples[0].run_count() as u64))
        } else {
            causes::of(&row, variants)
        };
        row
    }

    fn outcomes(&self) -> impl Iterator<Item = &CellOutcome> {
        self.cells.iter().flat_map(|it| &it.outcomes)
    }

    pub(crate) fn has_bad_outcome(&self) -> bool {
        self.cells.iter().any(|it| it.is_bad) || self.outcomes().any(|it| it.is_bad)
    }

    /// Whether the row has a whole listing of Docker's, which other rows usually sum up better.
    fn is_detail(&self) -> bool {
        self.topic == FactTopic::ListedTasks
            || self.topic == FactTopic::Output && self.outcomes().any(|it| it.most > 1)
    }

    /// Whether the row is about something that people ask about even if nothing goes wrong in it.
    pub(super) fn is_prominent(&self) -> bool {
        PROMINENT.contains(&self.topic) && !self.is_of_one_client()
    }

    pub(super) fn is_of_one_client(&self) -> bool {
        self.topic == FactTopic::Requests && !self.subject.is_empty()
    }

    fn is_in_all(&self) -> bool {
        self.outcomes().all(|it| !it.is_absent)
    }

    /// Whether the row shows a result. A step or an expectation that only some variants have is
    /// part of their definition, and only counts as a result if it fails.
    fn is_outcome(&self) -> bool {
        match self.topic {
            FactTopic::Expectation if !self.is_in_all() => self.cells.iter().any(|it| it.is_bad),
            FactTopic::Output => self.is_in_all(),
            // A command that fails in all variants, as the scenario says it will, has nothing to do
            // with the question.
            FactTopic::Command if self.is_as_created => false,
            FactTopic::Command | FactTopic::Expectation => self.has_bad_outcome(),
            // Keep the row about the time without a leader only if a new leader was elected in some
            // run. Otherwise it would only repeat the row about the quorum.
            FactTopic::Leader => self.outcomes().any(|it| it.most > 0),
            _ => true,
        }
    }

    fn is_informative(&self, all: &FlatMap<(FactTopic, &str), &Self>, is_one_of_few: bool) -> bool {
        let other = |topic| all.get(&(topic, self.subject.as_str())).copied();
        let is_clear = |row: &Self| row.gap == OutcomeGap::Clear;
        let repeats_outage = self.cause.is_some()
            && other(FactTopic::Outage).is_some_and(|it| it.cause == self.cause);
        match self.topic {
            _ if self.is_detail() => false,
            FactTopic::Failed => true,
            FactTopic::Removed | FactTopic::ListedReplicas | FactTopic::Container => {
                self.gap >= OutcomeGap::Small
            }
            // Any other row that some variants lack only repeats that they lack the service, the
            // step or a leader.
            topic if topic.is_from_listed_state() => {
                self.gap >= OutcomeGap::Small
                    && !self.is_as_created
                    && self.cells.iter().all(|it| !it.usual().is_absent)
            }
            FactTopic::Fewest => self
                .cells
                .iter()
                .flat_map(OutcomeCell::frequent_bad_outcomes)
                .any(|it| it.most > 0),
            // Hide the row by zone if the service runs nowhere in some runs, and in at most one
            // zone in the others. It would add nothing to the row by node.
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
            // If some variants lack the service, show its data or outage row only for a bad
            // outcome. The row of task counts already shows that the service is missing.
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
