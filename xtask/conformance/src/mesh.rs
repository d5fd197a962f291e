//! Requests through a real routing mesh: how many of them fail while something happens to the
//! swarm.

use std::collections::BTreeMap;

use serde::Deserialize;
use swarmlab_core::report::traffic;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{Options, Simulation};

use super::{Difference, Report, Source, Verdict};

/// The model runs with this many seeds, and the median counts.
const SEED_COUNT: u64 = 5;

/// The numbers of a client's requests by result: `ok`, `refused`, `connect_timeout` and so on.
pub type Results = BTreeMap<String, u64>;

/// An experiment on a real swarm.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Experiment {
    /// Its name.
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
            return Verdict::of(
                Difference::between("the scenario", "a run", &problem)
                    .into_iter()
                    .collect(),
            );
        }
    };
    let clients = experiment.runs.first().into_iter().flat_map(BTreeMap::keys);
    let differences = clients.filter_map(|client| {
        let results = experiment.runs.iter().filter_map(|run| run.get(client));
        let failed = |results: &Results| {
            results
                .iter()
                .filter(|it| it.0 != "ok")
                .map(|it| it.1)
                .sum()
        };
        let real: Vec<u64> = results.map(failed).collect();
        let median = played.get(client).map(|counts| counts[counts.len() / 2]);
        let agrees = median.is_some_and(|ours| real.iter().any(|&theirs| is_close(ours, theirs)));
        (!agrees).then(|| Difference {
            what: format!("failed requests of {client}"),
            expected: format!("{real:?}"),
            actual: format!("{median:?}"),
        })
    });
    Verdict::of(differences.collect())
}

/// Within 15 % or 3 requests, and at most 1 where no real request failed.
fn is_close(ours: u64, theirs: u64) -> bool {
    let off = ours.abs_diff(theirs);
    if theirs == 0 {
        off <= 1
    } else {
        off <= 3 || off * 100 <= theirs * 15
    }
}

/// The sorted numbers of failed requests of each client that has sent any, one for each seed.
fn play(text: &str) -> Result<BTreeMap<String, Vec<u64>>, String> {
    let (scenario, _) = ParsedScenario::parse(text).map_err(|it| it.to_string())?;
    let mut failed: BTreeMap<String, Vec<u64>> = BTreeMap::new();
    for seed in 1..=SEED_COUNT {
        let options = Options {
            seed: Some(seed),
            forget_past: true,
            ..Options::default()
        };
        let mut run = Simulation::start(&scenario, &options.into()).map_err(|it| it.to_string())?;
        run.run_to_end();
        if let Some(problem) = swarmlab_core::report::problems::of(&run, &[]).first() {
            return Err(problem.to_string());
        }
        for client in traffic::sums(&run)
            .into_iter()
            .filter(|it| it.counts.sent > 0)
        {
            let counts = failed.entry(client.client).or_default();
            counts.push(client.counts.sent - client.counts.ok);
            counts.sort_unstable();
        }
    }
    Ok(failed)
}
