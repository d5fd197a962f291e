//! Lessons for the playground.

use swarmlab_core::internal::course::{self, Error, Exercise, author};
use swarmlab_core::internal::time::SimTime;
use wasm_bindgen::prelude::*;

use crate::console::Console;
use crate::{parse_scenario, scenario_error, to_json};

/// The texts of a lesson in a language: the JSON of a `LessonView`.
#[wasm_bindgen]
pub fn lesson(yaml: &str, language: &str) -> Result<String, JsError> {
    let view = parse_lesson(yaml)?
        .view(language)
        .map_err(|why| lesson_error(yaml, &why))?;
    Ok(to_json(&view))
}

/// The moment that is shown while the question of a lesson is open.
#[wasm_bindgen(js_name = questionAtNs)]
pub fn question_at_ns(yaml: &str) -> Result<u64, JsError> {
    parse_lesson(yaml)?
        .question_at_ns()
        .map_err(|why| lesson_error(yaml, &why))
}

/// The run that answers the question of a lesson: the JSON of a `Prediction`, or `null`.
#[wasm_bindgen]
pub fn prediction(yaml: &str) -> Result<String, JsError> {
    let prediction = parse_lesson(yaml)?
        .prediction()
        .map_err(|why| lesson_error(yaml, &why))?;
    Ok(to_json(&prediction))
}

#[wasm_bindgen]
impl Console {
    /// Plays a copy to the end of the lesson and judges its goals: the JSON of an array of `Goal`.
    pub fn goals(&self, language: &str) -> String {
        to_json(&course::goals(&self.console, language)[..])
    }

    /// What happens from the beginning of the lesson to its end: the JSON of an array of
    /// `AccountEntry`.
    pub fn account(&self, language: &str) -> String {
        to_json(&Exercise::of(&self.console).account(&self.console, language)[..])
    }

    /// Records for the hand-in how many hints were read, and whether the solution was. The most
    /// counts.
    #[wasm_bindgen(js_name = noteHelp)]
    pub fn note_help(&mut self, hint_count: u32, has_seen_solution: bool) {
        self.console.note_help(hint_count, has_seen_solution);
    }

    /// False in a dead end, from which no solution of the lesson works.
    #[wasm_bindgen(js_name = isRepairable)]
    pub fn is_repairable(&self) -> bool {
        Exercise::of(&self.console).is_repairable(&self.console)
    }

    /// What has changed since a moment, as possible goals of a lesson: the JSON of an array of
    /// `PossibleGoal`.
    pub fn differences(&self, begins_ns: u64) -> String {
        to_json(&author::differences(&self.console, SimTime(begins_ns))[..])
    }

    /// Makes a lesson from the session and a JSON object with the keys of `Draft` and `DraftTexts`.
    /// Returns its file.
    #[wasm_bindgen(js_name = makeLesson)]
    pub fn make_lesson(&self, draft: &str) -> Result<String, JsError> {
        // The one object has the keys of both types.
        let json = draft;
        let draft = serde_json::from_str(json)?;
        let texts = serde_json::from_str(json)?;
        Ok(author::lesson(&self.console, &draft, &texts).to_yaml())
    }
}

fn parse_lesson(yaml: &str) -> Result<Exercise, JsError> {
    Ok(parse_scenario(yaml)?.into())
}

fn lesson_error(yaml: &str, why: &Error) -> JsError {
    match why {
        Error::Scenario(diagnostics) => scenario_error(yaml, diagnostics),
        Error::NoLesson => JsError::new(&why.to_string()),
    }
}
