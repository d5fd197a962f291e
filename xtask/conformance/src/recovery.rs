//! Recovery: how long real managers took to have a leader again after a partition or a power loss.

use anyhow::Context as _;
use serde::Deserialize;
use swarmlab_core::chance::{Choice, ChoiceKind, ChoiceValue};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};
use swarmlab_core::time::{MILLISECOND, MINUTE};

use super::{Difference, Report, Source, Verdict};

/// The model plays each outage with this many seeds.
const SEED_COUNT: u64 = 30;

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
    let all: Vec<RecordedRecovery> = source.lines("recovery")?;
    report.note_engines("recovery", all.iter().map(|it| it.engine.as_str()));
    report.judge_all(&all, |it| ("recovery".to_owned(), &it.name), judge);
    Ok(())
}

fn judge(recorded: &RecordedRecovery) -> Verdict {
    let real_ms = recorded.leader_after_ms;
    let actual = match times_ms(recorded) {
        Ok(all) if all.iter().any(|&it| it <= real_ms) && all.iter().any(|&it| it >= real_ms) => {
            return Verdict::Agree;
        }
        Ok(all) => format!("{all:?}"),
        Err(why) => why.to_string(),
    };
    Verdict::Disagree(vec![Difference {
        what: "the milliseconds until there is a leader".to_owned(),
        expected: real_ms.to_string(),
        actual,
    }])
}

/// Returns the times of free draws and of the earliest `redial`. Only a routed network also gets
/// the latest.
fn times_ms(recorded: &RecordedRecovery) -> anyhow::Result<Vec<u64>> {
    let (mut scenario, _) = ParsedScenario::parse(&recorded.scenario)
        .ok()
        .context("the scenario is not valid")?;
    let repaired_at = scenario.steps.last().context("it has no steps")?.at;
    let latest = recorded.routed.then_some(Some(ChoiceValue::Latest));
    let mut all = Vec::new();
    for redial in [None, Some(ChoiceValue::Earliest)]
        .into_iter()
        .chain(latest)
    {
        scenario.choices = redial
            .into_iter()
            .map(|it| Choice::new(ChoiceKind::Redial, it))
            .collect();
        for seed in 1..=SEED_COUNT {
            let mut options = RunOptions::default();
            (options.seed, options.forget_past, options.untraced) = (Some(seed), true, true);
            let mut run = Simulation::start(&scenario, &options)
                .ok()
                .context("the scenario is not simulated")?;
            run.run_until(repaired_at);
            while !run.swarm().can_act() {
                let is_due = run
                    .next_at()
                    .is_some_and(|at| at < repaired_at + 10 * MINUTE);
                anyhow::ensure!(is_due, "no leader with seed {seed}");
                run.step();
            }
            all.push(run.moment().time.since(repaired_at) / MILLISECOND);
        }
    }
    Ok(all)
}
