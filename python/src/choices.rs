//! Choices, which Python has as the texts of their entries in a scenario file.

use pyo3::prelude::*;
use swarmlab_core::internal::chance::{Choice, ChoiceList, ChoiceValue};
use swarmlab_core::internal::lab;
use swarmlab_core::scenario::ParsedScenario;

use crate::error;

#[pyclass(frozen, module = "docker_swarmlab._native")]
pub(crate) struct OpenChance(pub(crate) lab::OpenChance);

#[pymethods]
impl OpenChance {
    fn choices(&self) -> Vec<OpenChoice> {
        self.0.choices.iter().cloned().map(OpenChoice).collect()
    }

    /// An entry with this seed for each kind of choice.
    fn seeded(&self, seed: u64) -> Vec<Entry> {
        self.0.seeded(seed).into_iter().map(Entry).collect()
    }

    /// Entries that name what a seeded entry draws the first `count` times.
    fn spelled_out(&self, seeded: &Entry, count: u32) -> Vec<Entry> {
        let entries = self.0.spelled_out(&seeded.0, count);
        entries.into_iter().map(Entry).collect()
    }
}

#[pyclass(frozen, module = "docker_swarmlab._native")]
pub(crate) struct Entry(Choice);

#[pymethods]
impl Entry {
    #[getter]
    fn of(&self) -> Option<&str> {
        self.0.of.as_deref()
    }

    /// The occurrence that the entry is for, from 1. It is 0 for all of them.
    #[getter]
    fn nth(&self) -> u32 {
        self.0.nth.unwrap_or(0)
    }

    /// The entry as in a scenario file. An order keeps its first `name_count` names, or all.
    fn text(&self, name_count: Option<usize>) -> String {
        let mut entry = self.0.clone();
        if let Some(count) = name_count
            && let ChoiceValue::Order(names) = &mut entry.is
        {
            names.truncate(count);
        }
        entry.to_string()
    }
}

#[pyclass(frozen, module = "docker_swarmlab._native")]
pub(crate) struct OpenChoice(lab::OpenChoice);

#[pymethods]
impl OpenChoice {
    #[getter]
    fn kind(&self) -> &'static str {
        self.0.kind.as_str()
    }

    #[getter]
    fn of(&self) -> Option<&str> {
        self.0.of.as_deref()
    }

    /// The node that the choice is about, if any.
    #[getter]
    fn node(&self) -> Option<&str> {
        let is_node = self.0.kind.subject_word() == Some("node");
        if is_node { self.0.of.as_deref() } else { None }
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

    // The entries take the place of the scenario's choices, so that its parser checks them.
    let bare = scenario.edited(|it| it.choices = ChoiceList::default());
    let text = format!("choices:\n- {}\n{}", entries.join("\n- "), bare.to_yaml());
    let (parsed, _warnings) = ParsedScenario::parse(&text)
        .map_err(|errors| error::of_scenario(&errors, &text, "choices", &[]))?;
    Ok(parsed.choices.entries().to_vec())
}
