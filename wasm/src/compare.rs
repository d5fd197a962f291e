//! Compares two scenarios that the playground shows side by side.

use swarmlab_core::explore::compare::{Both, Comparing, ComparisonView};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;
use swarmlab_core::time::SimTime;
use wasm_bindgen::prelude::*;

use crate::error;
use crate::play::text;

/// Runs two scenarios up to a moment and returns their differences: the JSON of a `ComparisonView`.
#[wasm_bindgen]
pub fn compare(a: &str, b: &str, until_ns: u64) -> Result<String, JsError> {
    let read = |yaml: &str| {
        let (mut scenario, _) = ParsedScenario::parse(yaml).map_err(|why| error(yaml, &why))?;
        scenario.until = Some(SimTime(until_ns));
        Ok::<_, JsError>(scenario)
    };
    let scenarios = Both {
        a: read(a)?,
        b: read(b)?,
    };
    let comparison = Comparing::start(&scenarios.a, &scenarios.b, &RunOptions::default())
        .map(Comparing::finish)
        .map_err(|why| error(b, &why))?;
    Ok(text(&ComparisonView::of(comparison)))
}
