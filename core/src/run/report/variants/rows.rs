//! Puts the facts of several variants into rows: which differ, why, and what other seeds make of them.

use std::sync::Arc;

use serde::Serialize;

use super::{FactTopic, OutcomeFact, VariantOutcome};
use crate::base::collections::{CollectTree as _, FlatMap, StableSort as _};
use crate::base::time::SECOND;
use crate::run::report::cause::CauseChain;
use crate::state::message::{Argument, Message, compare, experiment as message, joined};

/// Durations and numbers of requests are alike if they differ by at most the smaller one divided by this. Response
/// times are only known to a sixteenth, and chance decides which task gets a request.
const TOLERANCE_PART: u64 = 8;
const TOLERANCE_MIN: u64 = 2;
/// Durations that are further apart differ, however long they are.
const TOLERANCE_MAX_NS: u64 = 10 * SECOND;
/// Up to this many rows of one topic are shown although they are good news and do not differ.
const CALM_COUNT_MAX: usize = 3;
/// A row shows the chains of at most this many variants.
const CHAIN_COUNT_MAX: usize = 4;
/// First starts get a row if they are further apart. Any health check makes a smaller difference.
const START_GAP_MIN_NS: u64 = 10 * SECOND;

/// One fact of each variant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct OutcomeRow {
    /// What it is about.
    pub topic: FactTopic,
    /// The subject of its facts.
    pub subject: String,
    /// Both in words.
    pub title: Message,
    /// Whether the variants differ in it: in their own runs, or in their odds.
    pub differs: bool,
    /// One for each variant.
    pub cells: Vec<OutcomeCell>,
    /// Why they differ, or why all have the same bad news, in a sentence.
    pub cause: Option<Message>,
    /// The causes that `cause` consists of.
    #[serde(skip)]
    pub(super) causes: Vec<VariantCause>,
    /// Whether only their own runs differ, and not those with other seeds.
    #[serde(skip)]
    is_by_chance: bool,
}

/// A cause that some variants have in a row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct VariantCause {
    /// Empty if all variants have it.
    variants: Vec<String>,
    /// Whether it is from a run with another seed than the one that the table shows.
    is_of_other_seed: bool,
    cause: Message,
    pub(super) chain: Option<Arc<CauseChain>>,
}

impl VariantCause {
    /// Returns the cause without the parts of its chain, which documents put on lines of their own.
    pub(super) fn headline(&self) -> Message {
        let chain = self.chain.as_ref().filter(|it| !it.parts.is_empty());
        self.attributed(chain.map_or(&self.cause, |it| &it.message).clone())
    }

    fn attributed(&self, mut cause: Message) -> Message {
        if self.is_of_other_seed {
            cause = message::in_worst_run(cause);
        }
        match &self.variants[..] {
            [] => cause,
            names => message::in_variants(names, cause),
        }
    }
}

/// What has become of a variant in a row.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct OutcomeCell {
    /// The value in its own run; `-` if that has no such fact.
    pub value: Message,
    /// Whether that is bad news.
    pub is_bad: bool,
    /// In how many of the runs with other seeds the same happens, though perhaps for another time.
    pub same_runs: usize,
    /// What those runs give, unless they all agree with it.
    pub chance: Option<Message>,
    #[serde(skip)]
    is_absent: bool,
}

/// A fact that a run may lack.
type MaybeFact<'f> = Option<&'f OutcomeFact>;

/// One fact of one variant in all its runs.
#[derive(Clone)]
struct FactSample<'f> {
    own: MaybeFact<'f>,
    /// Sorted, the best first.
    drawn: Vec<MaybeFact<'f>>,
}

/// `drawn` has whole rounds of runs, each with one of every variant.
pub(super) fn of(own: &[VariantOutcome], drawn: &[VariantOutcome]) -> Vec<OutcomeRow> {
    let count = own.len();
    let empty = FactSample {
        own: None,
        drawn: vec![None; drawn.len().checked_div(count).unwrap_or(0)],
    };
    let (mut places, mut all) = (FlatMap::new(), Vec::new());
    for (number, run) in own.iter().chain(drawn).enumerate() {
        for fact in &run.facts {
            let place = *places
                .entry((fact.topic, &fact.subject, fact.place))
                .or_insert_with(|| {
                    all.push((fact, vec![empty.clone(); count]));
                    all.len() - 1
                });
            let sample = &mut all[place].1[number % count];
            match (number / count).checked_sub(1) {
                Some(round) => sample.drawn[round] = Some(fact),
                None => sample.own = Some(fact),
            }
        }
    }
    let mut topics: FlatMap<FactTopic, usize> = FlatMap::new();
    for (model, _) in &all {
        *topics.entry(model.topic).or_default() += 1;
    }
    let rows = all.into_iter().filter_map(|(model, mut samples)| {
        for sample in &mut samples {
            sample.drawn.order_by_key(|&it| harm(it));
        }
        let has_bad_news = samples
            .iter()
            .any(|it| is_bad(it.own) || it.bad_count() > 0);
        let row = row(model, &samples, own);
        let is_shown = match model.topic {
            // A step or an expectation that only one variant has is a change, and no outcome.
            FactTopic::Command | FactTopic::Fewest => has_bad_news,
            FactTopic::Expectation if samples.iter().all(|it| it.own.is_some()) => has_bad_news,
            FactTopic::Expectation => samples.iter().any(|it| is_bad(it.own)),
            FactTopic::Latency | FactTopic::Nodes => row.differs && !row.is_by_chance,
            FactTopic::Pitfall => row.differs,
            FactTopic::Start => {
                let times = || samples.iter().filter_map(|it| Some(it.own?.amount));
                times().max() > times().min().map(|it| it + START_GAP_MIN_NS)
            }
            // That a variant lacks a service shows in the row of its tasks.
            FactTopic::Data | FactTopic::Outage if row.differs => {
                has_bad_news || samples.iter().all(|it| it.own.is_some())
            }
            topic => {
                has_bad_news
                    || row.differs
                    || model.subject.is_empty()
                    || topics.get(&topic).is_some_and(|&it| it <= CALM_COUNT_MAX)
            }
        };
        is_shown.then_some(row)
    });
    let mut rows: Vec<OutcomeRow> = rows.collect();
    let differing = rows.iter().filter(|it| it.differs && !it.is_by_chance);
    let differing = differing
        .map(|it| ((it.topic, it.subject.clone()), it.cause.clone()))
        .collect_tree();
    rows.retain(|it| !is_implied(it, &differing));
    rows.order_by_key(|it| {
        // Another number of tasks is mostly the change itself, and unused data follows from an outage.
        let is_as_asked = matches!(it.topic, FactTopic::Tasks | FactTopic::Data)
            && it.cells.iter().all(|it| !it.is_bad);
        (
            !it.differs,
            it.is_by_chance,
            if is_as_asked {
                FactTopic::Nodes
            } else {
                it.topic
            },
        )
    });
    rows
}

/// Whether a row would only repeat, in other numbers, one of those that differ. These come with their causes.
fn is_implied(row: &OutcomeRow, differing: &FlatMap<(FactTopic, String), Option<Message>>) -> bool {
    let differs = |topic, subject: &str| differing.contains_key(&(topic, subject.to_owned()));
    match row.topic {
        FactTopic::Fewest => {
            differs(FactTopic::Outage, &row.subject)
                || differs(FactTopic::Tasks, &row.subject)
                    && row.cells.iter().all(|it| it.value == row.cells[0].value)
        }
        FactTopic::Tasks | FactTopic::Start => {
            row.cause.is_some()
                && differing.get(&(FactTopic::Outage, row.subject.clone())) == Some(&row.cause)
        }
        FactTopic::Latency => differs(FactTopic::Requests, ""),
        FactTopic::Nodes | FactTopic::Pitfall => {
            differing.keys().next().is_some_and(|it| it.0 < row.topic)
        }
        _ => false,
    }
}

fn row(model: &OutcomeFact, samples: &[FactSample<'_>], variants: &[VariantOutcome]) -> OutcomeRow {
    let any_pair = |differ: &dyn Fn(&FactSample<'_>, &FactSample<'_>) -> bool| {
        samples.iter().any(|a| samples.iter().any(|b| differ(a, b)))
    };
    let own_differ = any_pair(&|a, b| !are_alike(a.own, b.own));
    let odds_differ = any_pair(&|a, b| a.has_other_odds(b));
    // Unless the seeds of one variant give what another has had, they have not shown that chance can.
    let is_by_chance = own_differ && !odds_differ && !any_pair(&|a, b| !a.may_give(b.own));
    let causes = causes(
        samples,
        variants,
        own_differ || !odds_differ,
        own_differ || odds_differ,
    );
    let chance = is_by_chance.then(|| VariantCause {
        variants: Vec::new(),
        is_of_other_seed: false,
        cause: message::only_chance(samples[0].drawn.len() as u64),
        chain: None,
    });
    let causes = chance.map_or(causes, |it| vec![it]);
    OutcomeRow {
        topic: model.topic,
        subject: model.subject.clone(),
        title: model.title.clone(),
        differs: own_differ || odds_differ,
        cells: samples.iter().map(FactSample::cell).collect(),
        cause: joined(
            causes.iter().map(|it| it.attributed(it.cause.clone())),
            message::causes,
        ),
        causes,
        is_by_chance,
    }
}

/// Returns the cause of the worst cell of a row, and those of other cells that add something. They are from the
/// variants' own runs, or else from their worst ones.
fn causes(
    samples: &[FactSample<'_>],
    variants: &[VariantOutcome],
    of_own_runs: bool,
    differs: bool,
) -> Vec<VariantCause> {
    let facts: Vec<MaybeFact<'_>> = samples
        .iter()
        .map(|it| if of_own_runs { it.own } else { it.worst() })
        .collect();
    let has_bad_news = facts.iter().any(|&it| is_bad(it));
    // An equal row only needs a cause that the table does not show.
    let is_hidden_news =
        |it: &OutcomeFact| it.is_bad && (it.chain.is_some() || it.topic == FactTopic::Command);
    let mut groups: Vec<(&OutcomeFact, VariantCause)> = Vec::new();
    for (fact, variant) in facts.iter().zip(variants) {
        if let Some(fact) = fact.filter(|it| it.is_bad == has_bad_news)
            && let Some(cause) = &fact.cause
            && (differs || is_hidden_news(fact))
        {
            match groups.iter_mut().find(|(_, known)| known.cause == *cause) {
                Some((_, known)) => known.variants.push(variant.name.clone()),
                None => groups.push((
                    fact,
                    VariantCause {
                        variants: vec![variant.name.clone()],
                        is_of_other_seed: !of_own_runs && fact.is_bad,
                        cause: cause.clone(),
                        chain: fact.chain.clone(),
                    },
                )),
            }
        }
    }
    if let [(_, common)] = &mut groups[..]
        && common.variants.len() == variants.len()
    {
        // Settings that all variants have explain no difference.
        if !has_bad_news {
            return Vec::new();
        }
        common.variants.clear();
    }
    groups.order_by_key(|(fact, _)| std::cmp::Reverse(harm(Some(fact))));
    groups.dedup_by(|(fact, a), (_, b)| {
        fact.topic == FactTopic::Requests && a.cause.code() == b.cause.code()
    });
    // Between the worst and the mildest, only a few chains are worth their lines.
    let last = groups.len().saturating_sub(1);
    let told = groups.into_iter().map(|(_, cause)| cause).enumerate();
    let told = told.filter(|(index, it)| {
        [0, last].contains(index) || it.chain.is_some() && *index < CHAIN_COUNT_MAX - 1
    });
    told.map(|(_, cause)| cause).collect()
}

/// The answer of the variant in a column, and whether it is bad news. All variants answer with the same row.
pub(super) fn answer(rows: &[OutcomeRow], column: usize, runs: usize) -> Option<(Message, bool)> {
    let mut own = rows.iter().map(|row| (row, &row.cells[column]));
    let (row, cell) = own.find(|(row, cell)| {
        !cell.is_absent
            && (row.differs || row.cells.iter().any(|it| it.is_bad || it.same_runs < runs))
    })?;
    let mut answer = message::answer(row.title.clone(), cell.value.clone());
    if cell.same_runs < runs {
        answer = message::by_chance(answer, cell.same_runs as u64, runs as u64);
    }
    let lasting = own.find(|(row, it)| {
        it.is_bad && !cell.is_bad && matches!(row.topic, FactTopic::Data | FactTopic::Tasks)
    });
    Some(match lasting {
        Some((row, it)) => (
            message::but(answer, message::answer(row.title.clone(), it.value.clone())),
            true,
        ),
        None => (answer, cell.is_bad),
    })
}

impl<'f> FactSample<'f> {
    fn bad_count(&self) -> usize {
        self.drawn.iter().filter(|&&it| is_bad(it)).count()
    }

    fn count_like(&self, fact: MaybeFact<'_>) -> usize {
        self.drawn
            .iter()
            .filter(|&&it| are_of_a_kind(it, fact))
            .count()
    }

    /// The runs a quarter, a half and three quarters of the way from the best to the worst.
    fn quartiles(&self) -> [MaybeFact<'f>; 3] {
        [1, 2, 3].map(|part| {
            self.drawn
                .get(self.drawn.len() * part / 4)
                .copied()
                .flatten()
        })
    }

    fn worst(&self) -> MaybeFact<'f> {
        self.drawn.last().copied().unwrap_or(self.own)
    }

    /// Whether some seed gives this, or something on either side of it.
    fn may_give(&self, fact: MaybeFact<'_>) -> bool {
        let all = || {
            self.drawn
                .iter()
                .copied()
                .chain([self.own])
                .filter(|&it| are_of_a_kind(it, fact))
        };
        all().any(|it| are_alike(it, fact))
            || all().any(|it| harm(it) < harm(fact)) && all().any(|it| harm(it) > harm(fact))
    }

    /// Whether the seeds tell two variants apart: by how often something happens, or by how much.
    fn has_other_odds(&self, other: &FactSample<'_>) -> bool {
        let ([low, middle, high], [_, others, _]) = (self.quartiles(), other.quartiles());
        let counts = [
            (self.bad_count(), other.bad_count()),
            (self.count_like(middle), other.count_like(middle)),
        ];
        let runs = self.drawn.len() as u128;
        // More than three standard errors of the difference of two shares.
        let are_apart = |(a, b): (usize, usize)| {
            let (gap, sum) = (a.abs_diff(b) as u128, (a + b) as u128);
            gap * gap * 2 * runs > 9 * sum * (2 * runs - sum)
        };
        counts.into_iter().any(are_apart)
            || are_of_a_kind(middle, others)
                && !are_alike(middle, others)
                && !(harm(low)..=harm(high)).contains(&harm(others))
    }

    fn cell(&self) -> OutcomeCell {
        let (runs, same_runs) = (self.drawn.len(), self.count_like(self.own));
        let others: Vec<_> = self
            .drawn
            .iter()
            .filter(|&&it| !are_of_a_kind(it, self.own))
            .collect();
        let chance = match (others.get(others.len() / 2), &self.drawn[..]) {
            (Some(&&other), _) => Some(message::often(same_runs as u64, runs as u64, value(other))),
            (None, &[best, .., worst])
                if !are_alike(best, self.own) || !are_alike(worst, self.own) =>
            {
                Some(message::between(value(best), value(worst), runs as u64))
            }
            (None, _) => None,
        };
        OutcomeCell {
            value: value(self.own),
            is_bad: is_bad(self.own),
            same_runs,
            chance,
            is_absent: self.own.is_none(),
        }
    }
}

fn is_bad(fact: MaybeFact<'_>) -> bool {
    fact.is_some_and(|it| it.is_bad)
}

fn value(fact: MaybeFact<'_>) -> Message {
    fact.map_or_else(|| compare::value("-"), |it| it.value.clone())
}

/// The greater, the worse.
fn harm(fact: MaybeFact<'_>) -> (bool, u64) {
    fact.map_or((false, 0), |it| {
        (
            it.is_bad,
            if is_exact(it) {
                u64::MAX - it.amount
            } else {
                it.amount
            },
        )
    })
}

/// Whether it counts tasks or nodes, of which each one matters.
const fn is_exact(fact: &OutcomeFact) -> bool {
    matches!(
        fact.topic,
        FactTopic::Tasks | FactTopic::Fewest | FactTopic::Nodes
    )
}

/// Whether the same has happened, though perhaps for another time or to more requests.
fn are_of_a_kind(a: MaybeFact<'_>, b: MaybeFact<'_>) -> bool {
    match (a, b) {
        (Some(a), Some(b)) => {
            a.is_bad == b.is_bad
                && a.value.code() == b.value.code()
                && (!is_exact(a) || a.value == b.value)
        }
        (a, b) => a.is_none() && b.is_none(),
    }
}

fn are_alike(a: MaybeFact<'_>, b: MaybeFact<'_>) -> bool {
    are_of_a_kind(a, b)
        && a.zip(b).is_none_or(|(a, b)| {
            // What lasts to the end has no time of its own.
            let has_amount = a
                .value
                .args()
                .any(|it| matches!(it.1, Argument::Count(_) | Argument::Duration(_)));
            let tolerance =
                (a.amount.min(b.amount) / TOLERANCE_PART).clamp(TOLERANCE_MIN, TOLERANCE_MAX_NS);
            !has_amount || a.amount.abs_diff(b.amount) <= tolerance
        })
}
