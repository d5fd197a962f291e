//! `swarmlab lint` for the playground.

use swarmlab_core::internal::lint::LintView;
use swarmlab_core::internal::project::DroppedStack;
use wasm_bindgen::prelude::*;

use crate::to_json;

/// Finds the stacks among some files, given as the JSON of an array of `[path, text]`. Returns the
/// JSON of an array of `{name, files, services}`. Throws why a file cannot be used.
#[wasm_bindgen(js_name = findStacks)]
pub fn find_stacks(files: &str) -> Result<String, JsError> {
    let files: Vec<(String, String)> = serde_json::from_str(files)?;
    let stacks = DroppedStack::find_all(&files).map_err(|why| JsError::new(&why))?;
    Ok(to_json(&stacks[..]))
}

/// Lints the stacks among such files. A `name` that is not empty is for the only stack. Returns the
/// JSON of a `LintView`.
#[wasm_bindgen(js_name = lintStack)]
pub fn lint_stack(name: &str, files: &str, tests_fixes: bool) -> Result<String, JsError> {
    let files: Vec<(String, String)> = serde_json::from_str(files)?;
    let view = LintView::of(name, &files, tests_fixes).map_err(|why| JsError::new(&why))?;
    Ok(to_json(&view))
}
