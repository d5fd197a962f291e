//! The core for browsers: simulations and consoles, without logic of their own.
//!
//! Times are nanoseconds since the start, as `BigInt`. An invalid scenario is thrown as an `Error`
//! with the diagnostics as its message; once a simulation exists, its methods cannot fail.

pub mod cluster;
pub mod compare;
mod console;
pub mod course;
pub mod encoding;
pub mod experiment;
pub mod lint;
pub mod page;
pub mod play;
mod search;
pub mod secrets;
mod stories;

use serde::Serialize;
use swarmlab_core::internal::availability::running;
use swarmlab_core::internal::diagnostic::Diagnostics;
use swarmlab_core::internal::report::why;
use swarmlab_core::internal::report::{timeline, traffic};
use swarmlab_core::internal::simulation::{self, RunOptions};
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::lab::Outcome;
use swarmlab_core::scenario::ParsedScenario;
use wasm_bindgen::prelude::*;

/// The file name used in diagnostics.
const SOURCE_NAME: &str = "scenario";

/// A running scenario.
#[wasm_bindgen]
pub struct Simulation {
    scenario: ParsedScenario,
    simulation: simulation::Simulation,
}

#[wasm_bindgen]
impl Simulation {
    /// Parses a scenario and prepares its simulation. `seed` overrides the scenario's random seed.
    #[wasm_bindgen(constructor)]
    pub fn new(yaml: &str, seed: Option<u64>) -> Result<Self, JsError> {
        let scenario = parse_scenario(yaml)?;
        let mut options = RunOptions::default();
        options.seed = seed;
        let simulation = simulation::Simulation::start(&scenario, &options)
            .map_err(|why| scenario_error(yaml, &why))?;
        Ok(Self {
            scenario,
            simulation,
        })
    }

    /// The current simulated time.
    #[wasm_bindgen(getter, js_name = nowNs)]
    pub fn now_ns(&self) -> u64 {
        self.simulation.moment().time.as_nanos()
    }

    /// Processes the next event. False if there is none.
    pub fn step(&mut self) -> bool {
        self.simulation.step()
    }

    /// Runs to a moment.
    #[wasm_bindgen(js_name = runUntilNs)]
    pub fn run_until_ns(&mut self, moment_ns: u64) {
        self.simulation.run_until(SimTime(moment_ns));
    }

    /// Runs to the end.
    #[wasm_bindgen(js_name = runToEnd)]
    pub fn run_to_end(&mut self) {
        self.simulation.run_to_end();
    }

    /// The verdict on the whole run, as the JSON of
    /// `{passes, failed, not_simulated, cut_short, assumed}`. A copy runs to the end, so the
    /// current moment stays.
    pub fn verdict(&self) -> String {
        let mut copy = self.simulation.fork();
        let end = copy.run_to_end();
        let outcome = Outcome::of(&self.scenario, &copy, end, Vec::new(), Vec::new());
        to_json(&outcome.verdict)
    }

    /// Goes to an earlier or later moment.
    #[wasm_bindgen(js_name = seekNs)]
    pub fn seek_ns(&mut self, moment_ns: u64) {
        self.simulation.seek(SimTime(moment_ns));
    }

    /// The hash of everything that has happened up to the current moment.
    pub fn fingerprint(&self) -> String {
        self.simulation.fingerprint().to_string()
    }

    /// The timeline up to the current moment, as text.
    pub fn timeline(&self) -> String {
        let store = &self.simulation.swarm().kernel.store;
        let lines = timeline::lines(self.simulation.records(), store, &self.scenario);
        timeline::text(&lines)
    }

    /// The number of running tasks of each service over time, as the JSON of an array of `{service,
    /// lowest: {at_ns, running, of} | null, short_ns, short_count, is_short, has_served, series:
    /// [{at_ns, running, desired}], uptime}`. Those numbers are Docker's; `uptime` has the outages
    /// and the tasks that could answer, as in the verdict of a run.
    pub fn availability(&self) -> String {
        running::json(&self.simulation)
    }

    /// The statistics of the clients' requests, as the JSON of an array of `{client, counts,
    /// latency, tasks, nodes, seconds}`.
    pub fn traffic(&self) -> String {
        traffic::json(&self.simulation)
    }

    /// Explains why a task, such as `web.3`, is on its node, or why it has none, and why its
    /// service was down. `undefined` if there is no such task, or if the scheduler has not decided
    /// about it.
    pub fn explain(&self, task: &str) -> Option<String> {
        let answer = why::ask(&self.simulation, task).ok()?;
        answer.reason.is_some().then(|| answer.to_string())
    }
}

/// Parses a scenario, and drops its warnings.
fn parse_scenario(yaml: &str) -> Result<ParsedScenario, JsError> {
    let (scenario, _warnings) =
        ParsedScenario::parse(yaml).map_err(|why| scenario_error(yaml, &why))?;
    Ok(scenario)
}

/// The error for an invalid scenario.
fn scenario_error(yaml: &str, diagnostics: &Diagnostics) -> JsError {
    JsError::new(&diagnostics.render(yaml, SOURCE_NAME, false))
}

/// Serializes plain data, which cannot fail.
fn to_json<T: Serialize + ?Sized>(value: &T) -> String {
    serde_json::to_string(value).unwrap_or_default()
}
