//! Compares two scenarios that the playground shows side by side.

use swarmlab_core::internal::compare::{Comparing, ComparisonView};
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::simulation::RunOptions;
use wasm_bindgen::prelude::*;

use crate::{parse_scenario, scenario_error, to_json};

/// Runs two scenarios up to a moment and returns their differences: the JSON of a `ComparisonView`.
#[wasm_bindgen]
pub fn compare(a: &str, b: &str, until_ns: u64) -> Result<String, JsError> {
    let mut first = parse_scenario(a)?;
    let mut second = parse_scenario(b)?;
    first.until = Some(SimTime(until_ns));
    second.until = Some(SimTime(until_ns));

    let comparison = Comparing::start(&first, &second, &RunOptions::default())
        .map(Comparing::finish)
        .map_err(|why| scenario_error(b, &why))?;
    Ok(to_json(&ComparisonView::of(comparison)))
}
