//! The check for secrets before the playground shares or stores something.

use swarmlab_core::mask::{SharedContent, find_secrets};
use wasm_bindgen::prelude::*;

use crate::to_json;

/// Takes the JSON of an array of texts, which need not parse. Returns the JSON of an array with the
/// names of the variables, secrets and options whose values they hold.
#[wasm_bindgen(js_name = secretNames)]
pub fn secret_names(texts: &str) -> Result<String, JsError> {
    let texts: Vec<String> = serde_json::from_str(texts)?;
    let contents: Vec<_> = texts.iter().map(|text| SharedContent::Text(text)).collect();
    Ok(to_json(&find_secrets(&contents).names))
}
