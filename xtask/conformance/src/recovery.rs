//! Recovery: how long real managers took to have a leader again after a partition or a power loss.

use anyhow::Context as _;
use serde::Deserialize;
use swarmlab_core::internal::chance::{Choice, ChoiceKind, ChoiceValue};
use swarmlab_core::internal::time::{MILLISECOND, MINUTE, SimTime};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use super::{Difference, Report, Source, Verdict};

/// The model plays each outage with this many seeds.
const SEED_COUNT: u64 = 30;
/// The model has to have a leader within this time of the repair.
const RECOVERY_MAX_NS: u64 = 10 * MINUTE;

/// An outage that cost a real swarm its quorum.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct RecordedRecovery {
    name: String,
    engine: String,
    /// The outage. Its last step is the repair.
    scenario: String,
    /// Whether packets were dropped silently, as behind a router. On one LAN, ARP fails instead.
    routed: bool,
    /// The time from the repair until a leader answered.
    leader_after_ms: u64,
}

/// Judges all recorded outages.
pub fn run(source: &Source, report: &mut Report) -> anyhow::Result<()> {
    let outages: Vec<RecordedRecovery> = source.lines("recovery")?;
    report.note_engines("recovery", outages.iter().map(|it| it.engine.as_str()));
    report.judge_all(&outages, |it| ("recovery".to_owned(), &it.name), judge);
    Ok(())
}

fn judge(recorded: &RecordedRecovery) -> Verdict {
    let real_ms = recorded.leader_after_ms;
    let actual = match times_ms(recorded) {
        Ok(times) if spans(&times, real_ms) => return Verdict::Agree,
        Ok(times) => format!("{times:?}"),
        Err(why) => why.to_string(),
    };
    Verdict::Disagree(vec![Difference {
        what: "the milliseconds until there is a leader".to_owned(),
        expected: real_ms.to_string(),
        actual,
    }])
}

/// Whether `real_ms` lies between the shortest and the longest of the times.
fn spans(times_ms: &[u64], real_ms: u64) -> bool {
    times_ms.iter().any(|&time| time <= real_ms) && times_ms.iter().any(|&time| time >= real_ms)
}

/// Returns the times of free draws and of the earliest `redial`. Only a routed network also gets
/// the latest.
fn times_ms(recorded: &RecordedRecovery) -> anyhow::Result<Vec<u64>> {
    let (mut scenario, _) = ParsedScenario::parse(&recorded.scenario)
        .ok()
        .context("the scenario is not valid")?;
    let repaired_at = scenario.steps.last().context("it has no steps")?.at;

    let redial = |value| vec![Choice::new(ChoiceKind::Redial, value)];
    let mut choice_lists = vec![Vec::new(), redial(ChoiceValue::Earliest)];
    if recorded.routed {
        choice_lists.push(redial(ChoiceValue::Latest));
    }

    let mut times = Vec::new();
    for choices in choice_lists {
        scenario.choices = choices.into();
        for seed in 1..=SEED_COUNT {
            times.push(leader_after_ms(&scenario, seed, repaired_at)?);
        }
    }
    Ok(times)
}

/// Plays an outage, and returns the time from its repair until there is a leader.
fn leader_after_ms(
    scenario: &ParsedScenario,
    seed: u64,
    repaired_at: SimTime,
) -> anyhow::Result<u64> {
    let mut options = RunOptions::default();
    options.seed = Some(seed);
    options.forget_past = true;
    options.untraced = true;
    let mut run = Simulation::start(scenario, &options)
        .ok()
        .context("the scenario is not simulated")?;

    run.run_until(repaired_at);
    let deadline = repaired_at + RECOVERY_MAX_NS;
    while !run.swarm().can_act() {
        let has_event_left = run.next_at().is_some_and(|at| at < deadline);
        anyhow::ensure!(has_event_left, "no leader with seed {seed}");
        run.step();
    }
    Ok(run.moment().time.since(repaired_at) / MILLISECOND)
}
