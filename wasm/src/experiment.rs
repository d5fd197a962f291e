//! Experiments: their columns, changes to their file, and their result.

use swarmlab_core::internal::experiment::{
    self, ExperimentBoard, ExperimentEdit, ExperimentTexts, ExperimentView, VariantNumber,
    VariantOutcome,
};
use swarmlab_core::simulation::RunOptions;
use wasm_bindgen::prelude::*;

use crate::{parse_scenario, scenario_error, to_json};

/// The plain scenario of each variant: the JSON of an `ExperimentView`.
#[wasm_bindgen]
pub fn variants(yaml: &str) -> Result<String, JsError> {
    let view =
        ExperimentView::of(&parse_scenario(yaml)?).map_err(|why| scenario_error(yaml, &why))?;
    Ok(to_json(&view))
}

/// A scenario file with a change, which is the JSON of an `ExperimentEdit`.
#[wasm_bindgen(js_name = editExperiment)]
pub fn edit_experiment(yaml: &str, edit: &str) -> Result<String, JsError> {
    let edit: ExperimentEdit = serde_json::from_str(edit)?;
    let edited = edit
        .apply(parse_scenario(yaml)?)
        .map_err(|why| JsError::new(&why))?;
    Ok(edited.to_yaml())
}

/// The question, the measure, the notes and the conclusion: the JSON of an `ExperimentTexts`.
#[wasm_bindgen(js_name = experimentTexts)]
pub fn experiment_texts(yaml: &str) -> Result<String, JsError> {
    Ok(to_json(&ExperimentTexts::of(&parse_scenario(yaml)?)))
}

/// A scenario file with other texts, which are the JSON of an `ExperimentTexts`.
#[wasm_bindgen(js_name = setExperimentTexts)]
pub fn set_experiment_texts(yaml: &str, texts: &str) -> Result<String, JsError> {
    let texts: ExperimentTexts = serde_json::from_str(texts)?;
    let edited = texts.apply(parse_scenario(yaml)?);
    Ok(edited.map_err(|why| JsError::new(&why))?.to_yaml())
}

/// Whether a scenario file has an expectation that the file of an example lacks.
#[wasm_bindgen(js_name = hasOwnExpectations)]
pub fn has_own_expectations(yaml: &str, example: String) -> Result<bool, JsError> {
    let edited = ExperimentEdit::DropExpectationsOf(example)
        .apply(parse_scenario(yaml)?)
        .map_err(|why| JsError::new(&why))?;
    Ok(!edited.expectations.is_empty())
}

/// The numbers that the variants set: the JSON of an array of `VariantNumber`.
#[wasm_bindgen(js_name = variantNumbers)]
pub fn variant_numbers(yaml: &str) -> Result<String, JsError> {
    Ok(to_json(&VariantNumber::all(&parse_scenario(yaml)?)))
}

/// A scenario file with another value for the number that a change of a variant sets.
#[wasm_bindgen(js_name = setVariantNumber)]
pub fn set_variant_number(
    yaml: &str,
    variant: usize,
    change: usize,
    value: u32,
) -> Result<String, JsError> {
    let edited = VariantNumber::set(parse_scenario(yaml)?, variant, change, value);
    Ok(edited.map_err(|why| JsError::new(&why))?.to_yaml())
}

/// The runs of an experiment: one of each variant, and then further seeds for the odds.
#[wasm_bindgen]
pub struct Experiment {
    runs: experiment::Experiment,
    played: Vec<VariantOutcome>,
}

#[wasm_bindgen]
impl Experiment {
    /// Prepares the runs of a scenario with variants.
    #[wasm_bindgen(constructor)]
    pub fn new(yaml: &str) -> Result<Self, JsError> {
        let runs = experiment::Experiment::of(&parse_scenario(yaml)?, &RunOptions::default());
        Ok(Self {
            runs: runs.map_err(|why| scenario_error(yaml, &why))?,
            played: Vec::new(),
        })
    }

    /// The number of runs.
    #[wasm_bindgen(getter, js_name = runCount)]
    pub fn run_count(&self) -> usize {
        self.runs.run_count()
    }

    /// Plays the next run, and returns how many have been played.
    pub fn play(&mut self) -> usize {
        if self.played.len() < self.run_count() {
            self.played.push(self.runs.play(self.played.len()));
        }
        self.played.len()
    }

    /// The run of a variant with a seed of its outcomes, as a scenario.
    pub fn replay(&self, variant: &str, seed: Option<u64>) -> Option<String> {
        self.runs.replay_file(variant, seed)
    }

    /// The result so far, with its answers and the runs that can be played: the JSON of an
    /// `ExperimentBoard`.
    pub fn board(&self) -> String {
        let result = self.runs.result(&self.played);
        to_json(&ExperimentBoard::of(result, &self.played))
    }

    /// The runs of all variants with a seed, or else with the file's own, and the stops in them:
    /// the JSON of an `ExperimentPlayback`. Nothing if these runs have not been played yet.
    pub fn playback(&self, seed: Option<u64>) -> Option<String> {
        let result = self.runs.result(&self.played);
        let playback = self.runs.playback(&result, &self.played, seed)?;
        Some(to_json(&playback))
    }

    /// What the runs so far show: the JSON of an `ExperimentResult`.
    pub fn result(&self) -> String {
        to_json(&self.runs.result(&self.played))
    }
}
