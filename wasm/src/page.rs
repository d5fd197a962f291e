//! Markdown pages for the playground.

use swarmlab_core::pages::{self, MarkdownPage, PlaceholderKind};
use wasm_bindgen::prelude::*;

use crate::console::Console;
use crate::play::text;

/// Reads a Markdown page: the JSON of a `MarkdownPage`.
#[wasm_bindgen(js_name = readPage)]
pub fn read_page(markdown: &str) -> Result<String, JsError> {
    Ok(text(&MarkdownPage::parse(markdown)?))
}

/// Whether the reader of a page sees a command fail.
#[wasm_bindgen(js_name = hasFailed)]
pub fn has_failed(exit_code: u8, output: &str) -> bool {
    pages::has_failed(exit_code, output)
}

#[wasm_bindgen]
impl Console {
    /// The values for the JSON of a `PlaceholderKind` at a machine: the JSON of an array of `PlaceholderChoice`.
    pub fn choices(&self, kind: &str, machine: &str) -> Result<String, JsError> {
        let kind: PlaceholderKind = serde_json::from_str(kind)?;
        Ok(text(&kind.choices(&self.console, machine)[..]))
    }
}
