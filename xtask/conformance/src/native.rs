//! Plays scenarios natively, for comparison with the WebAssembly build. `xtask/src/wasm/play.mjs`
//! does the same there.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Serialize;
use swarmlab_core::internal::diagnostic::Diagnostics;
use swarmlab_core::internal::report::timeline;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

/// The result of a scenario.
#[derive(Debug, Serialize)]
#[serde(rename_all = "lowercase")]
enum Played {
    /// The scenario was played to its end.
    Ended {
        fingerprint: String,
        timeline: String,
    },
    /// The scenario is invalid.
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
    try_play_text(text)
        .unwrap_or_else(|diagnostics| Played::Refused(diagnostics.render(text, "scenario", false)))
}

fn try_play_text(text: &str) -> Result<Played, Diagnostics> {
    let (scenario, _) = ParsedScenario::parse(text)?;
    let mut simulation = Simulation::start(&scenario, &RunOptions::default())?;
    simulation.run_to_end();

    let store = &simulation.swarm().kernel.store;
    let lines = timeline::lines(simulation.records(), store, &scenario);
    Ok(Played::Ended {
        fingerprint: simulation.fingerprint().to_string(),
        timeline: timeline::text(&lines),
    })
}
