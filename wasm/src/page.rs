//! Markdown pages for the playground.

use swarmlab_core::internal::pages::{self, MarkdownPage, PageBlock, PageRepair, PlaceholderKind};
use wasm_bindgen::prelude::*;

use crate::console::Console;
use crate::to_json;

/// Reads a Markdown page: the JSON of a `MarkdownPage`.
#[wasm_bindgen(js_name = readPage)]
pub fn read_page(markdown: &str) -> Result<String, JsError> {
    Ok(to_json(&MarkdownPage::parse(markdown)?))
}

/// Reads a page on the scenario that was stored with it. Version 0.3 stored none.
#[wasm_bindgen(js_name = readStoredPage)]
#[expect(
    clippy::needless_pass_by_value,
    reason = "wasm-bindgen cannot borrow an optional text"
)]
pub fn read_stored_page(markdown: &str, scenario: Option<String>) -> Result<String, JsError> {
    let page = MarkdownPage::parse_stored(markdown, scenario.as_deref())?;
    Ok(to_json(&page))
}

/// Reads a page with the machines and the timing that `swarmlab run` chooses for it. `yaml` is the
/// scenario that `readPage` gives it, or that of its example.
#[wasm_bindgen(js_name = fitPage)]
pub fn fit_page(markdown: &str, yaml: &str) -> Result<String, JsError> {
    let page = MarkdownPage::parse(markdown)?;
    Ok(to_json(&page.for_reader(Some(markdown), yaml)))
}

/// Reads a page on its stored scenario, with the timing that `swarmlab run` chooses for it.
#[wasm_bindgen(js_name = fitStoredPage)]
#[expect(
    clippy::needless_pass_by_value,
    reason = "wasm-bindgen cannot borrow an optional text"
)]
pub fn fit_stored_page(
    markdown: &str,
    yaml: &str,
    scenario: Option<String>,
) -> Result<String, JsError> {
    let page = MarkdownPage::parse_stored(markdown, scenario.as_deref())?;
    Ok(to_json(&page.for_reader(None, yaml)))
}

/// Whether the reader of a page sees a command fail.
#[wasm_bindgen(js_name = hasFailed)]
pub fn has_failed(exit_code: u8, output: &str) -> bool {
    pages::has_failed(exit_code, output)
}

#[wasm_bindgen]
impl Console {
    /// Whether the last line has failed, as a page judges it.
    #[wasm_bindgen(js_name = hasFailed)]
    pub fn has_failed(&self) -> bool {
        self.console.has_failed()
    }

    /// How to type a command of the JSON of a `PageBlock` now: the JSON of a `PageStep`.
    #[wasm_bindgen(js_name = pageStep)]
    pub fn page_step(&self, block: &str, index: usize) -> Result<String, JsError> {
        let block: PageBlock = serde_json::from_str(block)?;
        Ok(to_json(&block.step(index, &self.console)))
    }

    /// How the last line, a command of the JSON of a `PageBlock`, contradicts the page: the JSON of
    /// an array of `Message`.
    #[wasm_bindgen(js_name = pageWarnings)]
    pub fn page_warnings(
        &self,
        block: &str,
        index: usize,
        output: &str,
    ) -> Result<String, JsError> {
        let block: PageBlock = serde_json::from_str(block)?;
        Ok(to_json(&block.compare(index, &self.console, output)[..]))
    }

    /// The repairs for a line that fails at a machine: the JSON of an array of `PageRepair`.
    #[wasm_bindgen(js_name = pageRepairs)]
    pub fn page_repairs(&self, machine: &str, line: &str) -> String {
        to_json(&PageRepair::of_line(&self.console, machine, line)[..])
    }

    /// The repairs for machines outside of the swarm: the JSON of an array of `PageRepair`.
    #[wasm_bindgen(js_name = pageJoins)]
    pub fn page_joins(&self) -> String {
        to_json(&PageRepair::joins(&self.console)[..])
    }

    /// The values for the JSON of a `PlaceholderKind` at a machine: the JSON of an array of
    /// `PlaceholderChoice`.
    pub fn choices(&self, kind: &str, machine: &str) -> Result<String, JsError> {
        let kind: PlaceholderKind = serde_json::from_str(kind)?;
        Ok(to_json(&kind.choices(&self.console, machine)[..]))
    }
}
