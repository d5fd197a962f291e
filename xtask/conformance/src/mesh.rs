//! Requests through a real routing mesh: how many of them fail while something happens to the
//! swarm.

use std::collections::BTreeMap;

use serde::Deserialize;
use swarmlab_core::internal::report::traffic;
use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::scenario::ParsedScenario;

use super::{Difference, Report, Source, Verdict};

/// The model runs with this many seeds, and the median counts.
const SEED_COUNT: u64 = 5;
/// The number of failed requests may differ by this many, or by [`TOLERANCE_PERCENT`].
const TOLERANCE_REQUESTS: u64 = 3;
const TOLERANCE_PERCENT: u64 = 15;

/// The numbers of a client's requests by result: `ok`, `refused`, `connect_timeout` and so on.
pub type Results = BTreeMap<String, u64>;

/// An experiment on a real swarm.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Experiment {
    /// The name of the experiment.
    pub name: String,
    /// The version of Docker.
    pub engine: String,
    /// The same service, clients and steps as a scenario.
    pub scenario: String,
    /// For each time that it was run, the results by client.
    pub runs: Vec<BTreeMap<String, Results>>,
}

/// Judges all experiments.
pub fn run(source: &Source, report: &mut Report) -> anyhow::Result<()> {
    let experiments: Vec<Experiment> = source.lines("mesh")?;
    report.note_engines("mesh", experiments.iter().map(|it| it.engine.as_str()));
    report.judge_all(&experiments, |it| ("mesh".to_owned(), &it.name), judge);
    Ok(())
}

/// Plays and judges an experiment.
pub fn judge(experiment: &Experiment) -> Verdict {
    let played = match play(&experiment.scenario) {
        Ok(played) => played,
        Err(problem) => {
            let difference = Difference::between("the scenario", "a run", &problem);
            return Verdict::of(difference.into_iter().collect());
        }
    };

    let clients = experiment.runs.first().into_iter().flat_map(BTreeMap::keys);
    let differences = clients.filter_map(|client| {
        let results = experiment.runs.iter().filter_map(|run| run.get(client));
        let real: Vec<u64> = results.map(failed_count).collect();
        let median = played.get(client).map(|counts| counts[counts.len() / 2]);
        let agrees = median.is_some_and(|model| real.iter().any(|&count| is_close(model, count)));
        (!agrees).then(|| Difference {
            what: format!("failed requests of {client}"),
            expected: format!("{real:?}"),
            actual: format!("{median:?}"),
        })
    });
    Verdict::of(differences.collect())
}

fn failed_count(results: &Results) -> u64 {
    results
        .iter()
        .filter(|(result, _)| *result != "ok")
        .map(|(_, count)| count)
        .sum()
}

/// Whether two numbers of failed requests agree. Where no real request failed, at most one may
/// fail in the model.
fn is_close(model: u64, real: u64) -> bool {
    if real == 0 {
        return model <= 1;
    }
    let deviation = model.abs_diff(real);
    deviation <= TOLERANCE_REQUESTS || deviation * 100 <= real * TOLERANCE_PERCENT
}

/// The sorted numbers of failed requests of each client that has sent any, one for each seed.
fn play(text: &str) -> Result<BTreeMap<String, Vec<u64>>, String> {
    let (scenario, _) = ParsedScenario::parse(text).map_err(|it| it.to_string())?;
    let mut failed: BTreeMap<String, Vec<u64>> = BTreeMap::new();
    for seed in 1..=SEED_COUNT {
        let mut options = RunOptions::default();
        options.seed = Some(seed);
        options.forget_past = true;
        let mut run = Simulation::start(&scenario, &options).map_err(|it| it.to_string())?;
        run.run_to_end();
        if let Some(problem) = swarmlab_core::internal::report::problems::of(&run, &[]).first() {
            return Err(problem.to_string());
        }

        for client in traffic::sums(&run) {
            if client.counts.sent == 0 {
                continue;
            }
            let counts = failed.entry(client.client).or_default();
            counts.push(client.counts.sent - client.counts.ok);
            counts.sort_unstable();
        }
    }
    Ok(failed)
}
