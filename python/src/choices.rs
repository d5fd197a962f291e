//! Choices, which Python has as the texts of their entries in a scenario file.

use pyo3::prelude::*;
use swarmlab_core::chance::{Choice, ChoiceList};
use swarmlab_core::lab;
use swarmlab_core::scenario::ParsedScenario;

use crate::error;

#[pyclass(frozen, module = "docker_swarmlab._native")]
pub(crate) struct OpenChoice(pub(crate) lab::OpenChoice);

#[pymethods]
impl OpenChoice {
    #[getter]
    fn kind(&self) -> &'static str {
        self.0.kind.as_str()
    }

    /// The node that it is about, if any.
    #[getter]
    fn node(&self) -> Option<&str> {
        let is_node = self.0.kind.subject_word() == Some("node");
        self.0.of.as_deref().filter(|_| is_node)
    }

    #[getter]
    fn options(&self) -> Vec<String> {
        self.0.options.clone()
    }

    #[getter]
    fn is_order(&self) -> bool {
        self.0.is_order()
    }

    #[expect(clippy::needless_pass_by_value, reason = "PyO3 extracts no slices")]
    fn entry(&self, picks: Vec<String>) -> Option<String> {
        self.0.entry(&picks).map(|it| it.to_string())
    }
}

/// Reads entries, and checks them against the machines of a scenario.
pub(crate) fn parse(entries: &[String], scenario: &ParsedScenario) -> PyResult<Vec<Choice>> {
    if entries.is_empty() {
        return Ok(Vec::new());
    }
    let bare = scenario.edited(|it| it.choices = ChoiceList::default());
    let text = format!("choices:\n- {}\n{}", entries.join("\n- "), bare.to_yaml());
    let (parsed, _warnings) = ParsedScenario::parse(&text)
        .map_err(|errors| error::of_scenario(&errors, &text, "choices", &[]))?;
    Ok(parsed.choices.entries().to_vec())
}
