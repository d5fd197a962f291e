//! Plays scenarios natively, for comparison with the WebAssembly build. `xtask/src/wasm/play.mjs`
//! does the same there.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Serialize;
use swarmlab_core::diagnostic::Diagnostics;
use swarmlab_core::report::timeline;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

/// The result of a scenario.
#[derive(Debug, Serialize)]
#[serde(rename_all = "lowercase")]
enum Played {
    /// It was played to its end.
    Ended {
        fingerprint: String,
        timeline: String,
    },
    /// It is invalid.
    Refused(String),
}

/// Plays the scenarios of a JSON file, an object of texts by name. Returns the results as JSON.
pub fn play(file: &Path) -> anyhow::Result<String> {
    let texts: BTreeMap<String, String> = serde_json::from_str(&std::fs::read_to_string(file)?)?;
    let played: BTreeMap<&String, Played> = texts
        .iter()
        .map(|(name, text)| (name, play_text(text)))
        .collect();
    Ok(serde_json::to_string(&played)?)
}

fn play_text(text: &str) -> Played {
    let played = || -> Result<Played, Diagnostics> {
        let (scenario, _) = ParsedScenario::parse(text)?;
        let mut simulation = Simulation::start(&scenario, &RunOptions::default())?;
        simulation.run_to_end();
        let store = &simulation.swarm().kernel.store;
        let lines = timeline::lines(simulation.records(), store, &scenario);
        Ok(Played::Ended {
            fingerprint: simulation.fingerprint().to_string(),
            timeline: timeline::text(&lines),
        })
    };
    let refuse = |why: Diagnostics| Played::Refused(why.render(text, "scenario", false));
    played().unwrap_or_else(refuse)
}
