//! `swarmlab import` and `swarmlab plan` for the playground.

use swarmlab_core::internal::import::ImportView;
use swarmlab_core::internal::plan::{self, Deployment};
use wasm_bindgen::prelude::*;

use crate::console::Console;
use crate::to_json;

/// Imports the output of `docker inspect`, given as the JSON of an array of `[name, text]`. Returns
/// the JSON of an `ImportView`.
#[wasm_bindgen(js_name = importCluster)]
pub fn import(sources: &str, redact: bool) -> Result<String, JsError> {
    let sources: Vec<(String, String)> = serde_json::from_str(sources)?;
    Ok(to_json(&ImportView::of(&sources, redact)))
}

#[wasm_bindgen]
impl Console {
    /// What `docker stack deploy` would do with some of `files()`, given as the JSON of an array of
    /// names. Returns the JSON of a `DocumentView`.
    pub fn plan(&self, files: &str, stack: String, prune: bool) -> Result<String, JsError> {
        let deployment = Deployment {
            stack,
            files: serde_json::from_str(files)?,
            prune,
            assumed: Vec::new(),
        };
        let plan = plan::plan_in_session(&self.console, &deployment)?;
        Ok(to_json(&plan::view(&plan)))
    }

    /// The running stack that such files most likely are a new version of.
    #[wasm_bindgen(js_name = likelyStack)]
    pub fn likely_stack(&self, files: &str) -> Result<Option<String>, JsError> {
        let files: Vec<String> = serde_json::from_str(files)?;
        Ok(plan::likely_stack(&self.console, &files))
    }
}
