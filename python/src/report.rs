//! Reports with and without the values of variables.
//!
//! Python's data has all values, so a result is first made without a mask. If its report contains a
//! value, the result is made again with the mask, which hides the value only where it is quoted.

use pyo3::prelude::*;
use swarmlab_core::internal::mask::ValueMask;
use swarmlab_core::internal::report::document::{self, Document};

use crate::error;

/// The width of reports as text.
pub(crate) const WIDTH: usize = 100;

/// A result, and its masked version if the mask can change its report.
pub(crate) struct Masked<T> {
    pub(crate) plain: T,
    hidden: Option<T>,
}

impl<T> Masked<T> {
    /// `report` writes the whole report about `plain`. `make_masked` makes the result with the
    /// mask, and is only called if that report contains a value.
    pub(crate) fn new(
        plain: T,
        mask: &ValueMask,
        report: impl FnOnce(&T) -> Document,
        make_masked: impl FnOnce() -> PyResult<T>,
    ) -> PyResult<Self> {
        let has_value = !mask.is_empty() && contains_value(&report(&plain), mask);
        let hidden = if has_value {
            Some(make_masked()?)
        } else {
            None
        };
        Ok(Self { plain, hidden })
    }

    pub(crate) fn get(&self, shows_values: bool) -> &T {
        match &self.hidden {
            Some(hidden) if !shows_values => hidden,
            _ => &self.plain,
        }
    }
}

fn contains_value(report: &Document, mask: &ValueMask) -> bool {
    let mut masked = report.clone();
    masked.hide_values(mask);
    masked != *report
}

pub(crate) fn render(document: &Document, format: &str) -> PyResult<String> {
    match format {
        "text" => Ok(document::text(document, WIDTH)),
        "markdown" => Ok(document::markdown(document)),
        "html" => Ok(document::html(document)),
        _ => Err(error::of_value(format!(
            "expected the format text, markdown or html, found `{format}`"
        ))),
    }
}

/// Renders the report of a search, which begins with its verdict in every format.
pub(crate) fn render_search(document: &Document, format: &str) -> PyResult<String> {
    match format {
        "text" => render(&document.with_headline_first(), format),
        _ => render(document, format),
    }
}
