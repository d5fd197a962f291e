//! Builds the rows of the table that compares variants, and chooses the rows that are worth
//! showing.

use std::cmp::Reverse;

use super::cell::{CellOutcome, OutcomeCell};
use super::row::{OutcomeRow, VariantRuns};
use super::sample::{FactSample, OutcomeGap, RunGroup};
use super::{causes, sample};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::time::SECOND;
use crate::run::scenario::FactTopic;
use crate::state::message::experiment as message;
use crate::tools::what_if::variants::facts::{FactKey, MaybeFact, OutcomeFact};

/// A row about a service or client that neither differs nor has a bad outcome is only shown if its
/// topic has at most this many rows.
const EQUAL_COUNT_MAX: usize = 3;
/// Start-up times only get a row if they differ by more than this between variants. Smaller
/// differences can come from merely adding a health check.
const START_GAP_MIN_NS: u64 = 10 * SECOND;

/// The topics that answers state even if nothing goes wrong in them, in the order of how much
/// people ask about them.
const PROMINENT: [FactTopic; 25] = {
    use FactTopic as Topic;
    [
        Topic::Outage,
        Topic::Quorum,
        Topic::Command,
        Topic::Requests,
        Topic::Failed,
        Topic::Output,
        Topic::Container,
        Topic::Image,
        Topic::JobRuns,
        Topic::Tasks,
        Topic::JobTime,
        Topic::LeadingNode,
        Topic::Managers,
        Topic::Ports,
        Topic::Fewest,
        Topic::Update,
        Topic::Removed,
        Topic::Zones,
        Topic::Nodes,
        Topic::Replaced,
        Topic::NodeStatus,
        Topic::Leader,
        Topic::Workers,
        Topic::Start,
        Topic::Shortage,
    ]
};

/// A row with the facts that it sums up.
pub(crate) struct RowFacts<'f> {
    pub(crate) row: OutcomeRow,
    /// For each variant, the fact of its run with the scenario's seed, followed by those of the
    /// runs with other seeds.
    facts: Vec<Vec<MaybeFact<'f>>>,
    /// Whether the row is worth showing.
    pub(crate) is_shown: bool,
}

/// The facts that have one topic, subject and place, as [`RowFacts::facts`] holds them.
struct MatchedFacts<'f> {
    /// The first of the facts, which gives the row its title.
    example: &'f OutcomeFact,
    by_variant: Vec<Vec<MaybeFact<'f>>>,
}

/// Matches the facts of all runs with each other, in the order in which they first occur.
fn match_facts<'f>(variants: &[VariantRuns<'f>]) -> Vec<MatchedFacts<'f>> {
    let empty_row: Vec<Vec<MaybeFact<'f>>> = variants
        .iter()
        .map(|variant| vec![None; variant.sampled.len() + 1])
        .collect();

    let mut rows: Vec<MatchedFacts<'f>> = Vec::new();
    let mut row_indexes = FlatMap::new();
    for (column, variant) in variants.iter().enumerate() {
        let sampled = variant.sampled.iter().map(|run| &run.facts);
        for (run, facts) in [&variant.first_run].into_iter().chain(sampled).enumerate() {
            for &fact in facts {
                let key = (fact.topic, &fact.subject, fact.place);
                let row = *row_indexes.entry(key).or_insert(rows.len());
                if row == rows.len() {
                    rows.push(MatchedFacts {
                        example: fact,
                        by_variant: empty_row.clone(),
                    });
                }
                rows[row].by_variant[column][run] = Some(fact);
            }
        }
    }
    rows
}

/// The rows by their topic and subject.
type RowsBySubject<'r> = FlatMap<(FactTopic, &'r str), &'r OutcomeRow>;

impl<'f> RowFacts<'f> {
    /// Returns a row for each result on which the variants can be compared. The rows that differ
    /// most come first.
    pub(crate) fn all(variants: &[VariantRuns<'f>]) -> Vec<Self> {
        let mut rows: Vec<Self> = match_facts(variants)
            .into_iter()
            .map(|matched| Self {
                row: OutcomeRow::new(matched.example, &samples(&matched.by_variant), variants),
                facts: matched.by_variant,
                is_shown: true,
            })
            .filter(|it| it.row.is_outcome())
            .collect();
        rows.order_by_key(|Self { row, .. }| {
            (
                !row.differs,
                Reverse(row.gap),
                row.is_detail(),
                row.topic_rank(),
                row.topic,
            )
        });

        let shown = are_shown(&rows.iter().map(|it| &it.row).collect::<Vec<_>>());
        for (row, is_shown) in rows.iter_mut().zip(shown) {
            row.is_shown = is_shown;
        }
        rows
    }

    pub(crate) fn samples(&self) -> Vec<FactSample<'f>> {
        samples(&self.facts)
    }

    /// Returns the facts of the runs that count for a variant: those with other seeds, or else its
    /// own.
    pub(crate) fn counted(&self, variant: usize) -> &[MaybeFact<'f>] {
        let facts = &self.facts[variant];
        if facts.len() > 1 { &facts[1..] } else { facts }
    }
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
fn are_shown(rows: &[&OutcomeRow]) -> Vec<bool> {
    let by_subject: FlatMap<_, _> = rows
        .iter()
        .map(|&it| ((it.topic, it.subject.as_str()), it))
        .collect();
    let mut counts: FlatMap<FactTopic, usize> = FlatMap::new();
    for row in rows {
        *counts.entry(row.topic).or_default() += 1;
    }
    let is_informative: Vec<bool> = rows
        .iter()
        .map(|row| row.is_informative(&by_subject, counts[&row.topic]))
        .collect();

    let greatest_informative_gap = (0..rows.len())
        .filter(|&index| is_informative[index])
        .map(|index| rows[index].gap)
        .fold(OutcomeGap::Chance, Ord::max);
    rows.iter()
        .zip(is_informative)
        .map(|(row, is_informative)| is_informative || row.gap > greatest_informative_gap)
        .collect()
}

fn cells(samples: &[FactSample<'_>], variants: &[VariantRuns<'_>]) -> Vec<OutcomeCell> {
    samples
        .iter()
        .zip(variants)
        .map(|(sample, variant)| {
            let seed_of = |run: usize| variant.sampled.get(run).map(|sampled| sampled.seed);
            OutcomeCell::new(sample, &seed_of)
        })
        .collect()
}

/// Adds the nodes to the cells of placements that would otherwise all read the same.
fn name_nodes_if_alike(cells: &mut [OutcomeCell], samples: &[FactSample<'_>]) {
    let read_alike = cells
        .iter()
        .all(|it| it.usual().value == cells[0].usual().value);
    if read_alike {
        for (cell, sample) in cells.iter_mut().zip(samples) {
            cell.name_usual_nodes(sample);
        }
    }
}

/// Whether the variants clearly differ in their runs with the scenario's own seed.
fn do_first_runs_differ(samples: &[FactSample<'_>]) -> bool {
    let facts = || samples.iter().map(|sample| sample.first_fact);
    let best = facts().min_by_key(|fact| sample::badness(*fact)).flatten();
    facts().any(|fact| sample::gap(fact, best) == OutcomeGap::Clear)
}

impl OutcomeRow {
    /// Returns the rows that compare the variants.
    pub(crate) fn all(variants: &[VariantRuns<'_>]) -> Vec<Self> {
        let rows = RowFacts::all(variants).into_iter();
        rows.map(|it| it.row).collect()
    }

    /// Returns the rows that compare the variants and are worth showing.
    pub(crate) fn worth_showing(variants: &[VariantRuns<'_>]) -> Vec<Self> {
        let rows = RowFacts::all(variants).into_iter();
        rows.filter(|it| it.is_shown).map(|it| it.row).collect()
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

    /// Builds a row from one sample for each variant. `example` is any fact of the row, and gives
    /// it its topic, subject and title.
    fn new(
        example: &OutcomeFact,
        samples: &[FactSample<'_>],
        variants: &[VariantRuns<'_>],
    ) -> Self {
        let gap = sample::greatest_gap(samples);
        let differs = gap == OutcomeGap::Clear || do_first_runs_differ(samples);

        let mut cells = cells(samples, variants);
        // The shape of a fact is its value without names, such as `2+1` for a placement.
        let omits_names = example.shape.is_some();
        if gap == OutcomeGap::Clear && omits_names {
            name_nodes_if_alike(&mut cells, samples);
        }

        let groups = || samples.iter().flat_map(|it| &it.groups);
        let is_as_created = groups().all(|group| match group.fact() {
            Some(fact) => fact.is_as_created,
            // A run without a leader cannot list its drained nodes. That does not count as a
            // change.
            None => example.topic == FactTopic::Availability,
        });
        let has_harm = groups()
            .flat_map(RunGroup::facts)
            .any(|fact| fact.harm.is_some());

        let mut row = Self {
            topic: example.topic,
            subject: example.subject.clone(),
            title: example.title.clone(),
            place: example.place,
            differs,
            gap,
            cells,
            cause: None,
            is_as_created,
            has_harm,
        };

        // The cause comes last, because it is derived from the rest of the row.
        row.cause = if differs && gap < OutcomeGap::Small {
            // The first runs differ, but the other seeds do not bear that out.
            Some(message::only_chance(samples[0].run_count() as u64))
        } else {
            causes::for_row(&row, variants)
        };
        row
    }

    /// Returns a rank by which the rows with a harm come first, and then the [`PROMINENT`] topics.
    fn topic_rank(&self) -> usize {
        // An expectation only repeats what another row has measured.
        if self.has_harm && self.topic != FactTopic::Expectation {
            return 0;
        }
        let position = PROMINENT.iter().position(|topic| *topic == self.topic);
        1 + position.unwrap_or(PROMINENT.len())
    }

    pub(crate) fn key(&self) -> FactKey<'_> {
        (self.topic, &self.subject, self.place)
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
    pub(crate) fn is_prominent(&self) -> bool {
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

    /// Whether the row says something that neither the variants' changes nor the other `rows` do.
    /// `topic_row_count` rows have its topic.
    fn is_informative(&self, rows: &RowsBySubject<'_>, topic_row_count: usize) -> bool {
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

            FactTopic::Fewest => self.has_frequent_partial_loss(),
            FactTopic::Zones if self.is_in_one_zone_or_nowhere() => false,
            FactTopic::Tasks if self.is_clear() => !self.is_as_created,
            FactTopic::Latency => self.is_latency_informative(rows),
            FactTopic::Nodes | FactTopic::Zones => {
                let has_shared_cause = self.cause.is_some() && !self.differs;
                (self.is_clear() && self.is_in_all()) || has_shared_cause
            }
            FactTopic::Pitfall => self.is_clear() && !self.is_outranked(rows),
            FactTopic::Start => !self.repeats_cause_of_outage(rows) && self.do_start_times_differ(),
            FactTopic::Shortage => self.is_shortage_informative(rows),

            // If some variants lack the service, show its data or outage row only for a bad
            // outcome. The row of task counts already shows that the service is missing.
            FactTopic::Data | FactTopic::Outage if !self.is_in_all() => self.has_bad_outcome(),
            _ => {
                let is_of_whole_swarm = self.subject.is_empty();
                self.has_bad_outcome()
                    || self.gap >= OutcomeGap::Small
                    || is_of_whole_swarm
                    || topic_row_count <= EQUAL_COUNT_MAX
            }
        }
    }

    /// Whether response times differ clearly, while the failed requests do not.
    fn is_latency_informative(&self, rows: &RowsBySubject<'_>) -> bool {
        // The row for all clients together has no subject.
        let requests = rows.get(&(FactTopic::Requests, "")).copied();
        self.is_clear() && self.is_in_all() && !requests.is_some_and(Self::is_clear)
    }

    /// Whether a row with a more important topic differs clearly.
    fn is_outranked(&self, rows: &RowsBySubject<'_>) -> bool {
        rows.values()
            .any(|row| row.is_clear() && row.topic < self.topic)
    }

    fn repeats_cause_of_outage(&self, rows: &RowsBySubject<'_>) -> bool {
        let key = (FactTopic::Outage, self.subject.as_str());
        self.cause.is_some() && rows.get(&key).is_some_and(|row| row.cause == self.cause)
    }

    /// Whether shortages differ clearly in length, although the variants lose as many replicas and
    /// recover.
    fn is_shortage_informative(&self, rows: &RowsBySubject<'_>) -> bool {
        let row_on = |topic| rows.get(&(topic, self.subject.as_str())).copied();
        let lose_as_many = row_on(FactTopic::Fewest)
            .is_some_and(|row| !row.is_clear() && row.has_frequent_partial_loss());
        let stays_short = row_on(FactTopic::Tasks).is_some_and(Self::has_bad_outcome);
        self.is_clear() && lose_as_many && !stays_short
    }

    fn is_clear(&self) -> bool {
        self.gap == OutcomeGap::Clear
    }

    /// Whether a row on the fewest replicas often has a loss of some replicas, but not of all.
    fn has_frequent_partial_loss(&self) -> bool {
        self.cells
            .iter()
            .flat_map(OutcomeCell::frequent_bad_outcomes)
            .any(|outcome| outcome.most > 0)
    }

    /// Whether the service of a row by zone runs nowhere in some runs, and in at most one zone in
    /// the others. Such a row adds nothing to the row by node.
    fn is_in_one_zone_or_nowhere(&self) -> bool {
        self.outcomes().all(|it| it.most <= 1) && self.outcomes().any(|it| it.most == 0)
    }

    fn do_start_times_differ(&self) -> bool {
        let times_ns = self
            .cells
            .iter()
            .map(OutcomeCell::usual)
            .filter(|outcome| !outcome.is_absent)
            .map(|outcome| outcome.least);
        let shortest_ns = times_ns.clone().min().unwrap_or(0);
        let longest_ns = times_ns.max().unwrap_or(0);
        longest_ns > shortest_ns + START_GAP_MIN_NS
    }
}
