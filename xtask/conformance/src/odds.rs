//! Odds: how often one command had each outcome when it was repeated on one real swarm.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Context as _;
use serde::Deserialize;
use swarmlab_core::internal::chance::{ChoiceList, Ties};
use swarmlab_core::internal::ids::{IdTexts, NodeId};
use swarmlab_core::internal::time::{MILLISECOND, MINUTE, SECOND, SimTime};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use super::{Difference, Report, Source, Verdict};

/// The model repeats each command this often.
const DRAW_COUNT: u64 = 300;
/// A swarm with more nodes has an order that depends on a hash seed, which no recording shows.
const SMALL_NODE_COUNT_MAX: usize = 8;
/// One of this many simulated swarms has to fit such a recording.
const SWARM_COUNT: usize = 4;
/// The seeds among which one has to give the nodes IDs in the recorded order.
const SEED_MAX: u64 = 10_000;
/// How long the join of a network waits for a peer.
const SYNC_TIMEOUT_NS: u64 = 30 * SECOND;

/// The number of draws by outcome.
pub(crate) type OutcomeCounts = BTreeMap<String, u32>;

/// A command that was repeated on a real swarm.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecordedOdds {
    /// The name of the recording.
    pub name: String,
    /// The version of Docker that made the choice.
    pub engine: String,
    /// The swarm before the command.
    scenario: String,
    /// The nodes in the order of their IDs, if the leader has changed.
    #[serde(default)]
    by_id: Vec<String>,
    /// The command.
    run: String,
    outcome: CountedOutcome,
    counts: OutcomeCounts,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum CountedOutcome {
    /// The sorted nodes of the tasks.
    Nodes,
    /// The services in the order of their creation.
    Services,
    /// The slots in the order in which an update took them.
    Slots,
    /// For each task that the command starts, how many timeouts of gossip it has waited for,
    /// sorted.
    Timeouts,
}

/// Judges all recorded odds.
pub fn run(source: &Source, report: &mut Report) -> anyhow::Result<()> {
    for file in ["odds", "joins"] {
        let recorded: Vec<RecordedOdds> = source.lines(file)?;
        report.note_engines(file, recorded.iter().map(|it| it.engine.as_str()));
        report.judge_all(
            &recorded,
            |it| (file.to_owned(), &it.name),
            |it| judge(it, Ties::Realistic),
        );
    }
    Ok(())
}

/// Compares the recorded counts with those of the model under a rule for ties.
pub fn judge(recorded: &RecordedOdds, rule: Ties) -> Verdict {
    let actual = match misfit(recorded, rule) {
        Ok(None) => return Verdict::Agree,
        Ok(Some(counts)) => format!("{counts:?}"),
        Err(why) => why.to_string(),
    };
    Verdict::Disagree(vec![Difference {
        what: "the draws by outcome".to_owned(),
        expected: format!("{:?}", recorded.counts),
        actual,
    }])
}

/// Returns the counts of the model if they do not fit.
fn misfit(recorded: &RecordedOdds, rule: Ties) -> anyhow::Result<Option<OutcomeCounts>> {
    let (mut scenario, _) = ParsedScenario::parse(&recorded.scenario)
        .ok()
        .context("the scenario is not valid")?;
    scenario.ties = rule;
    let is_large = scenario.nodes.len() > SMALL_NODE_COUNT_MAX;
    let swarm_count = if is_large { SWARM_COUNT } else { 1 };
    let seeds = (1..=SEED_MAX).filter(|&seed| gives_id_order(seed, &scenario, &recorded.by_id));

    let mut counts = OutcomeCounts::new();
    for seed in seeds.take(swarm_count) {
        counts = draw(recorded, &scenario, seed)?;
        let is_fit = if is_large {
            fits(&by_rank(&recorded.counts), &by_rank(&counts))
        } else {
            fits(&recorded.counts, &counts)
        };
        if is_fit {
            return Ok(None);
        }
    }
    Ok(Some(counts))
}

/// Whether the nodes with these names get ascending IDs with a seed.
fn gives_id_order(seed: u64, scenario: &ParsedScenario, names: &[String]) -> bool {
    let ids = IdTexts::new(seed);
    names.is_sorted_by_key(|name| {
        let index = scenario.nodes.iter().position(|node| node.name == *name)?;
        Some(ids.text(NodeId::from_index(index)))
    })
}

/// Repeats the command on copies of one simulated swarm.
fn draw(
    recorded: &RecordedOdds,
    scenario: &ParsedScenario,
    seed: u64,
) -> anyhow::Result<OutcomeCounts> {
    let mut options = RunOptions::default();
    options.seed = Some(seed);
    options.forget_past = true;
    options.untraced = true;
    let mut before = Simulation::start(scenario, &options)
        .ok()
        .context("the scenario is not simulated")?;
    before.run_to_end();

    let duration_ns = recorded.outcome.wait_ns();
    let mut counts = OutcomeCounts::new();
    for number in 0..DRAW_COUNT {
        let mut copy = before.clone();
        // Each draw has a seed of its own, which no draw of another swarm shares.
        copy.choose(ChoiceList::default(), Some(seed * DRAW_COUNT + number));
        copy.type_line(scenario.first_manager(), &recorded.run);
        copy.run_until(copy.moment().time + duration_ns);

        let outcome = recorded.outcome.observe(&copy, before.moment().time);
        *counts.entry(outcome.join(" ")).or_default() += 1;
    }
    Ok(counts)
}

impl CountedOutcome {
    /// How long after the command the outcome is observed.
    const fn wait_ns(self) -> u64 {
        match self {
            Self::Nodes | Self::Services => 100 * MILLISECOND,
            Self::Slots => MINUTE,
            Self::Timeouts => 3 * MINUTE,
        }
    }

    fn observe(self, run: &Simulation, typed_at: SimTime) -> Vec<String> {
        let store = &run.swarm().kernel.store;
        let tasks = store.tasks().filter(|it| it.is_wanted());
        match self {
            Self::Nodes => {
                let nodes = tasks.filter_map(|it| store.node(it.node_id?));
                let mut names: Vec<String> = nodes.map(|it| it.hostname().to_owned()).collect();
                names.sort();
                names
            }
            Self::Services => store.services().map(|it| it.name().to_owned()).collect(),
            Self::Slots => tasks.map(|it| it.slot.to_string()).collect(),
            Self::Timeouts => {
                let mut counts: Vec<String> = tasks
                    .filter(|task| task.status.timestamp > typed_at)
                    .map(|task| {
                        (task.status.timestamp.since(typed_at) / SYNC_TIMEOUT_NS).to_string()
                    })
                    .collect();
                counts.sort();
                counts
            }
        }
    }
}

/// Replaces each outcome by its rank, the commonest first.
fn by_rank(counts: &OutcomeCounts) -> OutcomeCounts {
    let mut sorted: Vec<u32> = counts.values().copied().collect();
    sorted.sort_unstable();
    sorted
        .into_iter()
        .rev()
        .enumerate()
        .map(|(rank, count)| (rank.to_string(), count))
        .collect()
}

/// Pearson's test for two samples. It rejects one in a thousand pairs that have the same
/// distribution.
#[expect(
    clippy::float_arithmetic,
    reason = "a statistic is no state of the simulation"
)]
pub(crate) fn fits(real: &OutcomeCounts, model: &OutcomeCounts) -> bool {
    /// The 99.9th percentile of the standard normal distribution.
    const Z: f64 = 3.09;

    let real_sum = f64::from(real.values().sum::<u32>());
    let model_sum = f64::from(model.values().sum::<u32>());
    let outcomes: BTreeSet<_> = real.keys().chain(model.keys()).collect();

    let mut statistic = 0.0;
    // The degrees of freedom are one less than the number of outcomes.
    let mut freedom = -1.0_f64;
    for outcome in outcomes {
        let real_count = f64::from(real.get(outcome).copied().unwrap_or(0));
        let model_count = f64::from(model.get(outcome).copied().unwrap_or(0));
        let deviation = real_count * model_sum - model_count * real_sum;
        statistic += deviation.powi(2) / (real_sum * model_sum * (real_count + model_count));
        freedom += 1.0;
    }

    // Wilson and Hilferty's approximation gives the percentile of the chi-squared distribution.
    let variance = 2.0 / (9.0 * freedom.max(1.0));
    statistic <= freedom * (1.0 - variance + Z * variance.sqrt()).powi(3)
}
