//! Scenarios in, timelines and explanations out.
//!
//! The files in `scenarios/` are run unchanged and compared with `scenarios/expected`, which
//! `UPDATE_EXPECT=1` rewrites. Their expectations have to hold, with both ways of breaking ties,
//! and a replay and a seek have to agree with the original run.

mod docker;
mod library;
mod model;
mod network;
mod playground;
mod reports;
mod runs;
mod search;
mod what_if;

use std::time::Duration;

use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::lab::{Lab, Outcome, Session, Verdict};
use swarmlab_core::scenario::ParsedScenario;

/// Parses a scenario and starts its simulation. Panics with the diagnostics if either fails.
fn simulation(text: &str, options: &RunOptions) -> (ParsedScenario, Simulation) {
    let (scenario, _) = ParsedScenario::parse(text).unwrap_or_else(|mistakes| {
        panic!("{}", mistakes.render(text, "test.yaml", false));
    });
    let simulation = Simulation::start(&scenario, options).unwrap_or_else(|mistakes| {
        panic!("{}", mistakes.render(text, "test.yaml", false));
    });
    (scenario, simulation)
}

/// A run that has ended.
struct Played {
    session: Session,
    verdict: Verdict,
}

impl Played {
    /// Runs a scenario for its verdict, and advances a session to the end of that run.
    fn of(text: &str) -> Self {
        let (scenario, _) = simulation(text, &RunOptions::default());
        let outcome = Outcome::of_run(&scenario, &RunOptions::default()).expect("a run");

        let mut session = Lab::new(scenario).start().expect("a session");
        session.advance(Duration::from_nanos(outcome.ended_at_ns.0));
        Self {
            session,
            verdict: outcome.verdict,
        }
    }

    /// What a line prints on the first manager, with its lines sorted.
    fn prints(&self, line: &str) -> String {
        let output = self.session.fork().docker(line).expect("a line that works");
        let mut lines: Vec<&str> = output.stdout.lines().map(str::trim_end).collect();
        lines.sort_unstable();
        lines.join("\n")
    }
}
