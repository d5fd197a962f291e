//! The results of `plan`, `maintain`, `size`, experiments and the search for sequences.

use std::time::Duration;

use pyo3::prelude::*;
use serde::Serialize;
use swarmlab_core::experiment::{Experiment, ExperimentResult};
use swarmlab_core::explore::document::Extent;
use swarmlab_core::lab::{Lose, SequenceFindings};
use swarmlab_core::mask::{KnownValues, ValueMask};
use swarmlab_core::report::document::{Document, DocumentPart};
use swarmlab_core::{lab, maintenance, plan, sizing};

use crate::batch::{Values, variations};
use crate::error;
use crate::lab::Lab;
use crate::report::{Masked, render, render_search};

/// A result as data and as a report.
#[pyclass(frozen, module = "docker_swarmlab._native")]
pub(crate) struct Answer {
    json: String,
    document: Masked<Document>,
    render: fn(&Document, &str) -> PyResult<String>,
    /// For each requirement of a search, the scenario that breaks it.
    scenarios: Vec<Option<String>>,
}

impl Answer {
    /// `again` makes the result with the mask.
    fn new<R: Serialize>(
        result: &R,
        document: fn(&R) -> Document,
        mask: &ValueMask,
        again: impl FnOnce() -> PyResult<R>,
    ) -> PyResult<Self> {
        Ok(Self {
            json: serde_json::to_string(result).map_err(error::of_value)?,
            document: Masked::new(document(result), mask, Clone::clone, || {
                Ok(document(&again()?))
            })?,
            render,
            scenarios: Vec::new(),
        })
    }

    fn of_lab<R: Serialize>(
        lab: &Lab,
        document: fn(&R) -> Document,
        ask: impl Fn(lab::Lab) -> PyResult<R>,
    ) -> PyResult<Self> {
        Self::new(&ask(lab.lab())?, document, lab.mask(), || {
            ask(lab.masked_lab())
        })
    }

    pub(crate) fn of_search(
        findings: &SequenceFindings,
        mask: &ValueMask,
        again: impl FnOnce() -> PyResult<SequenceFindings>,
    ) -> PyResult<Self> {
        let stories = findings
            .requirements
            .iter()
            .map(|it| it.counterexample.as_ref());
        Ok(Self {
            render: render_search,
            scenarios: stories.map(|story| Some(story?.kept.to_yaml())).collect(),
            ..Self::new(findings, |it| it.document("", Extent::FULL), mask, again)?
        })
    }
}

#[pymethods]
impl Answer {
    #[staticmethod]
    fn plan(py: Python<'_>, lab: &Lab, file: &str, stack: &str) -> PyResult<Self> {
        Self::of_lab(lab, plan::document, |lab| {
            let ask = || py.detach(|| lab.plan(file, stack).map_err(error::of_lab));
            let mut found = crate::files::with_files(vec![file.to_owned()], ask)?;
            found.relative_to(&std::env::current_dir()?.to_string_lossy());
            Ok(found)
        })
    }

    #[staticmethod]
    fn maintain(py: Python<'_>, lab: &Lab, reboot: &str) -> PyResult<Self> {
        let reboot = Duration::from_nanos(error::duration_ns(reboot)?);
        let ask = |lab: lab::Lab| py.detach(|| lab.maintain(reboot).map_err(error::of_lab));
        Self::of_lab(lab, maintenance_report, ask)
    }

    #[staticmethod]
    fn size(py: Python<'_>, lab: &Lab, files: Vec<String>, lose: &str) -> PyResult<Self> {
        let lose: Lose = lose.parse().map_err(error::of_value)?;
        Self::of_lab(lab, sizing::document, move |lab| {
            let names: Vec<&str> = files.iter().map(String::as_str).collect();
            crate::files::with_files(files.clone(), || {
                py.detach(|| lab.size(&names, &lose).map_err(error::of_lab))
            })
        })
    }

    #[staticmethod]
    fn experiment(
        py: Python<'_>,
        lab: &Lab,
        vary: Vec<(String, Values)>,
        seeds: Option<u16>,
    ) -> PyResult<Self> {
        let vary = variations(vary).map_err(error::of_value)?;
        let mut values = KnownValues::default();
        values.add_scenario(&lab.scenario);
        for variation in &vary {
            variation.show_in(&mut values);
        }
        let mask = values.mask();
        let ask = |mask: &ValueMask| {
            let result = py.detach(|| {
                Experiment::varying_masked(&lab.input, &vary, lab.budget, mask).map(
                    |it| match seeds {
                        Some(count) => it.seeds(count).run(),
                        None => it.run(),
                    },
                )
            });
            result.map_err(|it| {
                error::of_scenario(&it.diagnostics, &lab.input.text, &lab.name, &it.settings)
            })
        };
        Self::new(
            &ask(&ValueMask::default())?,
            ExperimentResult::document,
            &mask,
            || ask(&mask),
        )
    }

    fn json(&self) -> &str {
        &self.json
    }

    fn scenarios(&self) -> &[Option<String>] {
        &self.scenarios
    }

    fn render(&self, format: &str, show_values: bool) -> PyResult<String> {
        (self.render)(self.document.get(show_values), format)
    }
}

/// Returns the report, with Python's way to a script that it leaves out.
fn maintenance_report(result: &maintenance::Maintenance) -> Document {
    let mut document = maintenance::document(result, &[]);
    let hint = || DocumentPart::Paragraph("`render(show_values=True)` shows it.".to_owned());
    document
        .parts
        .extend(result.script_has_hidden_values().then(hint));
    document
}
