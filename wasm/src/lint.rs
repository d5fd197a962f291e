//! `swarmlab lint` for the playground.

use swarmlab_core::internal::lint::LintView;
use wasm_bindgen::prelude::*;

use crate::to_json;

/// Lints a stack, given as the JSON of an array of `[name, text]`. Returns the JSON of a
/// `LintView`.
#[wasm_bindgen(js_name = lintStack)]
pub fn lint_stack(name: &str, files: &str, tests_fixes: bool) -> Result<String, JsError> {
    let files: Vec<(String, String)> = serde_json::from_str(files)?;
    let view = LintView::of(name, &files, tests_fixes).map_err(|why| JsError::new(&why))?;
    Ok(to_json(&view))
}
