//! Keeps secrets out of what the playground shares, saves or stores.

use serde::Deserialize;
use swarmlab_core::internal::mask::{Audience, PlaceholderRequest, SharedContent, find_secrets};
use wasm_bindgen::prelude::*;

use crate::{parse_scenario, to_json};

/// Takes the JSON of an array of texts, which need not parse. Returns the JSON of an array with the
/// names of the variables, secrets and options whose values they hold.
#[wasm_bindgen(js_name = secretNames)]
pub fn secret_names(texts: &str) -> Result<String, JsError> {
    let texts: Vec<String> = serde_json::from_str(texts)?;
    let contents: Vec<_> = texts.iter().map(|text| SharedContent::Text(text)).collect();
    Ok(to_json(&find_secrets(&contents).names))
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct PlaceholderOptions {
    is_for_owner: bool,
    written: Option<String>,
    page: Option<String>,
    files: Vec<(String, String)>,
}

/// Gives a scenario placeholders in place of its secret values. `options` is the JSON of an object
/// with these optional keys: `isForOwner`; `written`, the scenario whose files and variables are the
/// user's own; the Markdown of a `page`; and further `files`, each as `[name, text]`. Returns the
/// JSON of an object with `yaml`, `files`, and the `names` of what was replaced.
#[wasm_bindgen(js_name = withPlaceholders)]
pub fn with_placeholders(yaml: &str, options: &str) -> Result<String, JsError> {
    let options: PlaceholderOptions = serde_json::from_str(options)?;
    let scenario = parse_scenario(yaml)?;

    let mut request = PlaceholderRequest::new(if options.is_for_owner {
        Audience::owner_of_session(&scenario)
    } else {
        Audience::Others
    });
    if let Some(written) = &options.written {
        request.written.push(parse_scenario(written)?);
    }
    request.source = Some(yaml.to_owned());
    request.page = options.page;
    request.files = options.files;

    Ok(to_json(&swarmlab_core::internal::mask::with_placeholders(
        &scenario, &request,
    )))
}
