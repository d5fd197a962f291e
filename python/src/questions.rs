//! The results of `plan`, `maintain`, `size`, experiments and the search for sequences.

use std::time::Duration;

use pyo3::prelude::*;
use serde::Serialize;
use swarmlab_core::experiment::{Experiment, ExperimentResult, MeasuredTopic};
use swarmlab_core::internal::check::Extent;
use swarmlab_core::internal::mask::{KnownValues, ValueMask};
use swarmlab_core::internal::report::document::{Document, DocumentPart};
use swarmlab_core::internal::sweep::Variation;
use swarmlab_core::internal::{maintenance, plan, sizing};
use swarmlab_core::lab;
use swarmlab_core::lab::{Lose, SequenceFindings};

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
    /// `make_masked` makes the result with the mask.
    fn new<R: Serialize>(
        result: &R,
        document: fn(&R) -> Document,
        mask: &ValueMask,
        make_masked: impl FnOnce() -> PyResult<R>,
    ) -> PyResult<Self> {
        Ok(Self {
            json: serde_json::to_string(result).map_err(error::of_value)?,
            document: Masked::new(document(result), mask, Clone::clone, || {
                Ok(document(&make_masked()?))
            })?,
            render,
            scenarios: Vec::new(),
        })
    }

    /// Asks a question of a lab, and again with the mask if the report contains a value.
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
        make_masked: impl FnOnce() -> PyResult<SequenceFindings>,
    ) -> PyResult<Self> {
        let scenarios = findings
            .requirements
            .iter()
            .map(|requirement| {
                let counterexample = requirement.counterexample.as_ref()?;
                Some(counterexample.kept.to_yaml())
            })
            .collect();
        Ok(Self {
            render: render_search,
            scenarios,
            ..Self::new(
                findings,
                |it| it.document("", Extent::FULL),
                mask,
                make_masked,
            )?
        })
    }
}

#[pymethods]
impl Answer {
    #[staticmethod]
    fn plan(py: Python<'_>, lab: &Lab, file: &str, stack: &str) -> PyResult<Self> {
        Self::of_lab(lab, plan::document, |lab| {
            let ask = || py.detach(|| lab.plan(file, stack).map_err(error::of_lab));
            let mut plan = crate::files::with_files(vec![file.to_owned()], ask)?;
            plan.relative_to(&std::env::current_dir()?.to_string_lossy());
            Ok(plan)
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
        measure: Option<Vec<String>>,
        full: bool,
    ) -> PyResult<Self> {
        let vary = variations(vary).map_err(error::of_value)?;
        let measure = measure.map(|texts| parse_topics(&texts)).transpose()?;
        let measure = measure.as_deref();

        let mut values = KnownValues::default();
        values.add_scenario(&lab.scenario);
        for variation in &vary {
            variation.show_in(&mut values);
        }
        let mask = values.mask();

        let run = |mask: &ValueMask| py.detach(|| run_experiment(lab, &vary, seeds, measure, mask));
        let plain = run(&ValueMask::default())?;
        let document = if full {
            ExperimentResult::document
        } else {
            ExperimentResult::short_document
        };
        Ok(Self {
            render: render_experiment,
            ..Self::new(&plain, document, &mask, || run(&mask))?
        })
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

/// Text leaves out the headline, which would only repeat the answers at its top.
fn render_experiment(document: &Document, format: &str) -> PyResult<String> {
    let mut document = document.clone();
    if format == "text" {
        document.headline.clear();
    }
    render(&document, format)
}

fn parse_topics(texts: &[String]) -> PyResult<Vec<MeasuredTopic>> {
    let parse = |text: &String| text.parse::<MeasuredTopic>().map_err(error::of_value);
    texts.iter().map(parse).collect()
}

fn run_experiment(
    lab: &Lab,
    variations: &[Variation],
    seeds: Option<u16>,
    measure: Option<&[MeasuredTopic]>,
    mask: &ValueMask,
) -> PyResult<ExperimentResult> {
    let Lab { name, input, .. } = lab;
    let mut experiment =
        Experiment::varying_masked(input, variations, lab.budget, mask).map_err(|invalid| {
            error::of_scenario(&invalid.diagnostics, &input.text, name, &invalid.settings)
        })?;
    if let Some(topics) = measure {
        experiment = experiment.measuring(topics);
    }

    Ok(match seeds {
        Some(count) => experiment.seeds(count).run(),
        None => experiment.run(),
    })
}

/// Returns the report. If it leaves out the script to hide values, it says how Python shows it.
fn maintenance_report(result: &maintenance::Maintenance) -> Document {
    let mut document = maintenance::document(result, &[]);
    if result.script_has_hidden_values() {
        let hint = "`render(show_values=True)` shows it.".to_owned();
        document.parts.push(DocumentPart::Paragraph(hint));
    }
    document
}
