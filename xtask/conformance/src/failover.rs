//! Fail-over: how soon real workers had a new session after managers lost power, and how many were
//! marked down.

use std::collections::BTreeMap;

use anyhow::Context as _;
use serde::Deserialize;
use swarmlab_core::internal::chance::{ChoiceKind, ChoiceValue};
use swarmlab_core::internal::model::{NodeRole, NodeState};
use swarmlab_core::internal::time::{MILLISECOND, SimTime};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use super::odds::{OutcomeCounts, fits};
use super::{Difference, Report, Source, Verdict};

/// The model plays each kind of trial with this many seeds.
const SEED_COUNT: u64 = 300;
/// The limits between the outcomes of a worker that was not marked down.
const SESSION_LIMITS_MS: [u64; 4] = [3_000, 7_000, 10_600, 14_000];
/// The limits between the times from a worker's giving up until it was marked down.
const MARGIN_LIMITS_MS: [u64; 3] = [3_900, 5_000, 6_100];
const FAULT_AT: SimTime = SimTime::from_secs(10);
/// When a rebooting machine loses power. The real engines took 2.6 to 7.7 s to stop.
const POWER_OFF_AT: SimTime = SimTime::from_secs(15);

/// What has failed in a trial.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum TrialFault {
    Leader,
    Follower,
    /// Two followers.
    Followers,
    /// The cable of each worker was pulled.
    Workers,
    /// The leader's engine was stopped, and then its machine lost power.
    Reboot,
}

/// One failure on a real swarm. The data has more keys, such as each attempt. Times are seconds
/// after the failure.
#[derive(Clone, Debug, Deserialize)]
struct RecordedTrial {
    engine: String,
    managers: usize,
    fault: TrialFault,
    /// The time and the winner of each election.
    elected: Vec<(f64, String)>,
    workers: BTreeMap<String, RecordedWorker>,
}

#[derive(Clone, Debug, Deserialize)]
struct RecordedWorker {
    /// When the worker gave its session up.
    #[serde(default)]
    noticed: Option<f64>,
    /// When the worker had a new session.
    session: Option<f64>,
    /// The time and the new state of each change of its node.
    states: Vec<(f64, String)>,
}

/// All trials with the same failure and the same number of managers.
struct TrialGroup {
    name: String,
    fault: TrialFault,
    managers: usize,
    counts: OutcomeCounts,
}

/// Judges the recorded trials, each kind as one distribution.
pub fn run(source: &Source, report: &mut Report) -> anyhow::Result<()> {
    let trials: Vec<RecordedTrial> = source.lines("failover")?;
    report.note_engines("failover", trials.iter().map(|it| it.engine.as_str()));

    let mut counts: BTreeMap<_, OutcomeCounts> = BTreeMap::new();
    for trial in &trials {
        let group_counts = counts.entry((trial.fault, trial.managers)).or_default();
        for outcome in trial.workers.values().filter_map(|it| it.outcome(trial)) {
            *group_counts.entry(outcome).or_default() += 1;
        }
    }

    let groups: Vec<TrialGroup> = counts
        .into_iter()
        .map(|((fault, managers), counts)| TrialGroup {
            name: format!("{fault:?} of {managers} managers"),
            fault,
            managers,
            counts,
        })
        .collect();
    report.judge_all(&groups, |it| ("failover".to_owned(), &it.name), judge);
    Ok(())
}

impl RecordedWorker {
    /// Returns the bucket that the worker counts in, or `None` if it has kept its session.
    fn outcome(&self, trial: &RecordedTrial) -> Option<String> {
        let down_at_s = self
            .states
            .iter()
            .find(|(_, state)| state == "down")
            .map(|&(at, _)| at);
        if trial.fault == TrialFault::Workers {
            let margin_ms = to_ms(down_at_s?).saturating_sub(to_ms(self.noticed?));
            return Some(time_bucket(margin_ms, &MARGIN_LIMITS_MS));
        }

        let from_ms = trial.elected.last().map_or(0, |&(at, _)| to_ms(at));
        let session_ms = to_ms(self.session?).saturating_sub(from_ms);
        Some(session_outcome(session_ms, down_at_s.is_some()))
    }
}

fn to_ms(seconds: f64) -> u64 {
    let duration = std::time::Duration::try_from_secs_f64(seconds).unwrap_or_default();
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

fn session_outcome(session_ms: u64, was_down: bool) -> String {
    if was_down {
        "marked down".to_owned()
    } else {
        time_bucket(session_ms, &SESSION_LIMITS_MS)
    }
}

fn time_bucket(time_ms: u64, limits_ms: &[u64]) -> String {
    match limits_ms.iter().find(|&&limit_ms| time_ms <= limit_ms) {
        Some(limit_ms) => format!("within {limit_ms:5} ms"),
        None => "later".to_owned(),
    }
}

fn judge(recorded: &TrialGroup) -> Verdict {
    let actual = match draw(recorded) {
        Ok(counts) if fits(&recorded.counts, &counts) => return Verdict::Agree,
        Ok(counts) => format!("{counts:?}"),
        Err(why) => why.to_string(),
    };
    Verdict::Disagree(vec![Difference {
        what: "the workers by outcome".to_owned(),
        expected: format!("{:?}", recorded.counts),
        actual,
    }])
}

fn scenario_text(recorded: &TrialGroup) -> String {
    let faults: &[(SimTime, &str)] = match recorded.fault {
        TrialFault::Leader => &[(FAULT_AT, "crash: manager1")],
        TrialFault::Follower => &[(FAULT_AT, "crash: manager2")],
        TrialFault::Followers => &[(FAULT_AT, "crash: manager2"), (FAULT_AT, "crash: manager3")],
        TrialFault::Workers => &[(FAULT_AT, "partition: worker1")],
        TrialFault::Reboot => &[
            (FAULT_AT, "stop_engine: manager1"),
            (POWER_OFF_AT, "crash: manager1"),
        ],
    };

    let steps = faults
        .iter()
        .map(|(at, fault)| format!("{{at: {at}, {fault}}}"));
    format!(
        "cluster: {{managers: {}, workers: 8}}\nsteps: [{}]\nuntil: 5m",
        recorded.managers,
        steps.collect::<Vec<_>>().join(", ")
    )
}

/// Plays the failure with each seed, and counts the outcomes of the workers that lost their
/// session.
fn draw(recorded: &TrialGroup) -> anyhow::Result<OutcomeCounts> {
    let (scenario, _) = ParsedScenario::parse(&scenario_text(recorded))
        .ok()
        .context("the scenario is not valid")?;

    let mut counts = OutcomeCounts::new();
    for seed in 1..=SEED_COUNT {
        let mut options = RunOptions::default();
        options.seed = Some(seed);
        options.forget_past = true;
        options.untraced = true;
        options.notes_choices = true;
        let mut run = Simulation::start(&scenario, &options)
            .ok()
            .context("the scenario is not simulated")?;

        let outcomes = match recorded.fault {
            TrialFault::Workers => Vec::from_iter(margin(&mut run)),
            _ => sessions(&mut run),
        };
        for outcome in outcomes {
            *counts.entry(outcome).or_default() += 1;
        }
    }
    Ok(counts)
}

/// The time from the cut-off worker's giving up until it is marked down.
fn margin(run: &mut Simulation) -> Option<String> {
    run.run_to_end();
    let delay_ns = |kind| {
        let made = run.choices_made().iter().find(|it| it.choice.kind == kind);
        match made?.choice.is {
            ChoiceValue::Delay(delay_ns) => Some(delay_ns),
            _ => None,
        }
    };
    let margin_ns =
        delay_ns(ChoiceKind::LossNoticed)?.saturating_sub(delay_ns(ChoiceKind::LeaderMissed)?);
    Some(time_bucket(margin_ns / MILLISECOND, &MARGIN_LIMITS_MS))
}

/// The outcome of each worker that starts a new session, which the leader writes into its node.
fn sessions(run: &mut Simulation) -> Vec<String> {
    let mut measured_from = FAULT_AT;
    let mut outcomes = BTreeMap::new();
    while run.step() {
        let store = &run.swarm().kernel.store;
        let now = run.moment().time;
        for node in store.nodes().filter(|it| it.role == NodeRole::Worker) {
            if now <= FAULT_AT || node.meta.updated_at != now {
                continue;
            }

            let is_down = match node.status.state {
                NodeState::Ready => false,
                NodeState::Down => true,
                // A new leader sets all nodes to UNKNOWN. Times then count from its election.
                _ => {
                    measured_from = now;
                    continue;
                }
            };
            let outcome = session_outcome(now.since(measured_from) / MILLISECOND, is_down);
            outcomes.entry(node.id).or_insert(outcome);
        }
    }
    outcomes.into_values().collect()
}
