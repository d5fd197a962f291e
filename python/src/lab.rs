//! A scenario with its overrides, and the report of a run.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::OnceLock;

use pyo3::prelude::*;
use serde::Deserialize;
use swarmlab::loader::Loader;
use swarmlab_core::chance::TieRule;
use swarmlab_core::explore::batch::{self, BatchInput};
use swarmlab_core::lab;
use swarmlab_core::mask::ValueMask;
use swarmlab_core::model::NodeRole;
use swarmlab_core::scenario::{ParsedScenario, Scenario, Setting};
use swarmlab_core::simulation::{Budget, Options, RunOptions};
use swarmlab_core::time::SimTime;

use crate::choices::{self, OpenChance};
use crate::property::{self, PropertyFields};
use crate::report::{Masked, render};
use crate::session::Session;
use crate::{cases, error, files};

/// `docker_swarmlab._source.Source`.
#[derive(FromPyObject)]
struct Source {
    text: String,
    name: String,
    settings: Vec<(String, String)>,
    files: BTreeMap<String, String>,
    directory: Option<PathBuf>,
    allow_read: Vec<PathBuf>,
    seed: Option<u64>,
    ties: Option<String>,
    until: Option<String>,
    budget: u32,
    drawn_labels: Vec<String>,
}

#[pyclass(frozen, module = "docker_swarmlab._native")]
pub(crate) struct Lab {
    pub(crate) name: String,
    pub(crate) input: BatchInput,
    pub(crate) scenario: ParsedScenario,
    pub(crate) budget: Budget,
    drawn_labels: Vec<String>,
    loader: Option<Loader>,
    mask: OnceLock<ValueMask>,
    /// Warnings about the scenario; empty if there are none.
    #[pyo3(get)]
    warnings: String,
}

#[pymethods]
impl Lab {
    #[new]
    fn new(py: Python<'_>, source: Source) -> PyResult<Self> {
        let Source { text, name, .. } = source;
        let loader = files::loader(source.directory.as_deref(), &source.allow_read);
        let settings = source
            .settings
            .into_iter()
            .map(|(name, value)| Setting { name, value });
        let ties = source
            .ties
            .map(|ties| TieRule::deserialize(serde_json::Value::String(ties)));
        let rule = ties.transpose().map_err(error::of_value)?;
        let (ties, setting) = rule.map(TieRule::to_override).unwrap_or_default();
        let settings: Vec<Setting> = settings.chain(setting).collect();
        let until = source.until.as_deref().map(error::duration_ns);
        let options = Options {
            seed: source.seed,
            ties,
            until: until.transpose()?.map(SimTime),
            ..Options::default()
        };
        py.detach(|| {
            let brought = RefCell::new(Ok(()));
            let bring = |scenario: &mut Scenario| {
                for (name, content) in source.files.clone() {
                    scenario.files.entry(name).or_insert(content);
                }
                if let Some(Err(refusal)) = loader.as_ref().map(|it| it.bring(scenario)) {
                    *brought.borrow_mut() = Err(refusal);
                }
            };
            let (scenario, warnings) = batch::load(&text, &settings, bring)
                .map_err(|errors| error::of_scenario(&errors, &text, &name, &settings))?;
            brought.into_inner().map_err(|why| files::refused(&why))?;
            Ok(Self {
                warnings: warnings.render(&text, &name, false),
                input: BatchInput {
                    text,
                    settings,
                    files: scenario.files.clone(),
                    options,
                },
                name,
                scenario,
                budget: Budget::RUN.times(source.budget),
                drawn_labels: source.drawn_labels,
                loader,
                mask: OnceLock::new(),
            })
        })
    }

    /// The files that the steps read.
    fn files(&self) -> &BTreeMap<String, String> {
        &self.input.files
    }

    fn start(&self, py: Python<'_>) -> PyResult<Session> {
        py.detach(|| self.lab().start().map(Session::new).map_err(error::of_lab))
    }

    /// The text of a scenario with these properties, and with only these operations.
    fn extended(
        &self,
        py: Python<'_>,
        always: Vec<PropertyFields>,
        at_end: Vec<PropertyFields>,
        only: Option<Vec<String>>,
    ) -> PyResult<String> {
        let mut lab = self.lab();
        for fields in always {
            lab = lab.always(fields.property()?);
        }
        for fields in at_end {
            lab = lab.at_end(fields.property()?);
        }
        if let Some(only) = only {
            lab = lab.only(property::operations(only)?);
        }
        py.detach(|| lab.to_yaml().map_err(error::of_lab))
    }

    /// The text of a scenario with these choices, and with these services, which are given as JSON.
    /// The expectations with the indices `settling` begin when the steps have settled, which both
    /// may delay: they get a new beginning, and come last.
    fn amended(
        &self,
        py: Python<'_>,
        entries: Vec<String>,
        services: Vec<String>,
        settling: Vec<usize>,
    ) -> PyResult<String> {
        py.detach(move || {
            let mut scenario = self.scenario.clone();
            scenario.override_with(&RunOptions::from(self.input.options));
            let chosen = choices::parse(&entries, &scenario)?;
            let mut always = Vec::new();
            for (index, expectation) in std::mem::take(&mut scenario.expectations)
                .into_iter()
                .enumerate()
            {
                if settling.contains(&index) {
                    always.push(lab::Property::from(expectation.claim));
                } else {
                    scenario.expectations.push(expectation);
                }
            }
            let mut lab = self.lab_of(scenario).choose(chosen);
            for service in &services {
                lab = lab.service(&cases::service(service)?);
            }
            let lab = always.into_iter().fold(lab, lab::Lab::always);
            lab.to_yaml().map_err(error::of_lab)
        })
    }

    fn expectation_count(&self) -> usize {
        self.scenario.expectations.len()
    }

    /// The names of the workers, and then those of the managers.
    fn machines(&self) -> Vec<&str> {
        let mut nodes: Vec<_> = self.scenario.nodes.iter().collect();
        nodes.sort_by_key(|it| it.role == NodeRole::Manager);
        nodes.into_iter().map(|it| it.name.as_str()).collect()
    }

    fn open_chance(&self, py: Python<'_>) -> PyResult<OpenChance> {
        let chance = py.detach(|| self.lab().open_chance().map_err(error::of_lab))?;
        Ok(OpenChance(chance))
    }

    fn operations(&self, py: Python<'_>) -> PyResult<Vec<String>> {
        let all = py.detach(|| self.lab().operations().map_err(error::of_lab))?;
        Ok(all.into_iter().map(String::from).collect())
    }

    /// How full the cluster is after the steps; none if a task has found no node.
    fn reserved_percent(&self, py: Python<'_>) -> PyResult<Option<u64>> {
        py.detach(|| self.lab().reserved_percent().map_err(error::of_lab))
    }

    /// Those of all operations that can follow the ones that are done.
    #[staticmethod]
    fn following(done: Vec<String>, operations: Vec<String>) -> PyResult<Vec<String>> {
        let (done, all) = (
            property::operations(done)?,
            property::operations(operations)?,
        );
        let valid = all.iter().filter(|it| it.can_follow(&done, &all));
        Ok(valid.map(ToString::to_string).collect())
    }

    fn play(&self, py: Python<'_>, operations: Vec<String>) -> PyResult<Session> {
        let operations = property::operations(operations)?;
        py.detach(|| {
            self.lab()
                .play(&operations)
                .map(Session::new)
                .map_err(error::of_lab)
        })
    }

    fn account(&self, py: Python<'_>, operations: Vec<String>) -> PyResult<String> {
        let operations = property::operations(operations)?;
        Ok(py.detach(|| self.lab().account(&operations)))
    }

    fn transcript(&self, py: Python<'_>, operations: Vec<String>) -> PyResult<String> {
        let operations = property::operations(operations)?;
        Ok(py.detach(|| self.lab().transcript(&operations)))
    }

    fn replay(&self, py: Python<'_>, operations: Vec<String>) -> PyResult<String> {
        let operations = property::operations(operations)?;
        py.detach(|| self.lab().replay(&operations).map_err(error::of_lab))
    }

    /// The report, and why the run has failed if it has.
    fn run(lab: Py<Self>, py: Python<'_>) -> PyResult<(Report, Option<String>)> {
        py.detach(|| {
            let result = lab.get().lab().run();
            let failure = result.as_ref().err().map(ToString::to_string);
            Ok((Report(report_of(result)?, lab), failure))
        })
    }
}

impl Lab {
    pub(crate) fn mask(&self) -> &ValueMask {
        self.mask.get_or_init(|| ValueMask::of(&self.scenario))
    }

    pub(crate) fn masked_scenario(&self) -> ParsedScenario {
        self.scenario.edited(|it| it.set_mask(self.mask().clone()))
    }

    pub(crate) fn masked_lab(&self) -> lab::Lab {
        let mut scenario = self.masked_scenario();
        scenario.override_with(&RunOptions::from(self.input.options));
        self.lab_of(scenario)
    }

    pub(crate) fn lab(&self) -> lab::Lab {
        self.lab_of(&self.input)
    }

    fn lab_of(&self, source: impl Into<lab::Source>) -> lab::Lab {
        let (given, loader) = (self.input.files.clone(), self.loader.clone());
        lab::Lab::new(source)
            .within(self.budget)
            .with_drawn_labels(self.drawn_labels.clone())
            .files(move |name| {
                let given = given.get(name).cloned();
                given.or_else(|| files::read(loader.as_ref()?, name))
            })
    }
}

#[pyclass(frozen, module = "docker_swarmlab._native")]
pub(crate) struct Report(lab::Report, Py<Lab>);

#[pymethods]
impl Report {
    fn json(&self) -> PyResult<String> {
        serde_json::to_string(&self.0.outcome).map_err(error::of_value)
    }

    fn end(&self) -> Session {
        Session::new(self.0.end.fork())
    }

    fn render(&self, py: Python<'_>, format: &str, show_values: bool) -> PyResult<String> {
        py.detach(|| {
            let lab = self.1.get();
            let again = || Ok(report_of(lab.masked_lab().run())?.document());
            let document = Masked::new(self.0.document(), lab.mask(), Clone::clone, again)?;
            render(document.get(show_values), format)
        })
    }
}

/// A run that has failed has a report too.
fn report_of(result: Result<lab::Report, lab::Error>) -> PyResult<lab::Report> {
    match result {
        Err(lab::Error::Failed(report)) => Ok(*report),
        other => other.map_err(error::of_lab),
    }
}
