//! The results of `plan`, `maintain`, `size`, experiments and the search for sequences.

use std::time::Duration;

use pyo3::prelude::*;
use serde::Serialize;
use swarmlab_core::experiment::Experiment;
use swarmlab_core::explore::document::Extent;
use swarmlab_core::lab::{Lose, SequenceFindings};
use swarmlab_core::report::document::Document;
use swarmlab_core::{maintenance, plan, sizing};

use crate::batch::{Values, variations};
use crate::error;
use crate::lab::Lab;

/// A result as data and as a report.
#[pyclass(frozen, module = "docker_swarmlab._native")]
pub(crate) struct Answer {
    lab: Py<Lab>,
    json: String,
    document: Document,
    /// For each requirement of a search, the scenario that breaks it.
    scenarios: Vec<Option<String>>,
}

impl Answer {
    fn new(lab: Py<Lab>, result: &impl Serialize, document: Document) -> PyResult<Self> {
        let json = serde_json::to_string(result).map_err(error::of_value)?;
        Ok(Self {
            lab,
            json,
            document,
            scenarios: Vec::new(),
        })
    }

    pub(crate) fn of_search(lab: Py<Lab>, findings: &SequenceFindings) -> PyResult<Self> {
        let stories = findings
            .requirements
            .iter()
            .map(|it| it.counterexample.as_ref());
        Ok(Self {
            scenarios: stories.map(|story| Some(story?.kept.to_yaml())).collect(),
            ..Self::new(lab, findings, findings.document("", Extent::FULL))?
        })
    }
}

#[pymethods]
impl Answer {
    #[staticmethod]
    fn plan(py: Python<'_>, lab: Py<Lab>, file: &str, stack: &str) -> PyResult<Self> {
        let ask = || py.detach(|| lab.get().lab().plan(file, stack).map_err(error::of_lab));
        let mut found = crate::files::with_files(vec![file.to_owned()], ask)?;
        found.relative_to(&std::env::current_dir()?.to_string_lossy());
        Self::new(lab, &found, plan::document(&found))
    }

    #[staticmethod]
    fn maintain(py: Python<'_>, lab: Py<Lab>, reboot: &str) -> PyResult<Self> {
        let reboot = Duration::from_nanos(error::duration_ns(reboot)?);
        let found = py.detach(|| lab.get().lab().maintain(reboot).map_err(error::of_lab))?;
        Self::new(lab, &found, maintenance::document(&found, &[]))
    }

    #[staticmethod]
    fn size(py: Python<'_>, lab: Py<Lab>, files: Vec<String>, lose: &str) -> PyResult<Self> {
        let lose: Lose = lose.parse().map_err(error::of_value)?;
        let own = lab.get();
        let found = crate::files::with_files(files.clone(), || {
            py.detach(move || {
                let files: Vec<&str> = files.iter().map(String::as_str).collect();
                own.lab().size(&files, &lose).map_err(error::of_lab)
            })
        })?;
        Self::new(lab, &found, sizing::document(&found))
    }

    #[staticmethod]
    fn experiment(
        py: Python<'_>,
        lab: Py<Lab>,
        vary: Vec<(String, Values)>,
        seeds: Option<u16>,
    ) -> PyResult<Self> {
        let (own, vary) = (lab.get(), variations(vary).map_err(error::of_value)?);
        let result = py.detach(|| {
            Experiment::varying(&own.input, &vary, own.budget).map(|it| match seeds {
                Some(count) => it.seeds(count).run(),
                None => it.run(),
            })
        });
        let result = result.map_err(|it| {
            error::of_scenario(&it.diagnostics, &own.input.text, &own.name, &it.settings)
        })?;
        Self::new(lab, &result, result.document())
    }

    fn json(&self) -> &str {
        &self.json
    }

    fn scenarios(&self) -> &[Option<String>] {
        &self.scenarios
    }

    fn render(&self, format: &str, show_values: bool) -> PyResult<String> {
        (self.lab.get()).render(self.document.clone(), format, show_values)
    }
}
