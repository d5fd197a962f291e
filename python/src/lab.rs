//! A scenario with its overrides, and the report of a run.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::OnceLock;
use std::time::Duration;

use pyo3::prelude::*;
use serde::Deserialize;
use swarmlab::loader::Loader;
use swarmlab_core::internal::batch::{self, BatchInput};
use swarmlab_core::internal::diagnostic::Diagnostics;
use swarmlab_core::internal::mask::ValueMask;
use swarmlab_core::internal::scenario::{ParsedScenario, Setting};
use swarmlab_core::internal::simulation::{Budget, RunOptions};
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::lab;
use swarmlab_core::model::NodeRole;
use swarmlab_core::values::Ties;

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
    /// A multiple of the usual budget of a run.
    budget: u32,
    drawn_labels: Vec<String>,
    lasting: Option<String>,
    runs: Option<usize>,
}

#[pyclass(frozen, module = "docker_swarmlab._native")]
pub(crate) struct Lab {
    pub(crate) name: String,
    pub(crate) input: BatchInput,
    pub(crate) scenario: ParsedScenario,
    pub(crate) budget: Budget,
    drawn_labels: Vec<String>,
    pub(crate) lasting: Option<Duration>,
    run_count: Option<usize>,
    loader: Option<Loader>,
    mask: OnceLock<ValueMask>,
    /// Warnings about the scenario; empty if there are none.
    #[pyo3(get)]
    warnings: String,
}

#[pymethods]
impl Lab {
    /// Parses the scenario with its overrides, and reads the files that its steps need.
    #[new]
    fn new(py: Python<'_>, source: Source) -> PyResult<Self> {
        let Source { text, name, .. } = source;
        let loader = files::loader(source.directory.as_deref(), &source.allow_read);

        let ties = source.ties.map(parse_tie_rule).transpose()?;
        let settings: Vec<Setting> = source
            .settings
            .into_iter()
            .map(|(name, value)| Setting { name, value })
            .collect();

        let until_ns = source.until.as_deref().map(error::duration_ns);
        let mut options = RunOptions::default();
        options.seed = source.seed;
        options.ties = ties;
        options.until = until_ns.transpose()?.map(SimTime);

        let lasting_ns = source
            .lasting
            .as_deref()
            .map(error::duration_ns)
            .transpose()?;

        py.detach(|| {
            let (scenario, warnings) =
                load_scenario(&text, &name, &settings, &source.files, loader.as_ref())?;
            let is_colored = false;
            Ok(Self {
                warnings: warnings.render(&text, &name, is_colored),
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
                lasting: lasting_ns.map(Duration::from_nanos),
                run_count: source.runs,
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

    /// The text of a scenario with these properties.
    fn extended(
        &self,
        py: Python<'_>,
        always: Vec<PropertyFields>,
        at_end: Vec<PropertyFields>,
    ) -> PyResult<String> {
        let mut lab = self.lab();
        for fields in always {
            lab = lab.always(fields.to_property()?);
        }
        for fields in at_end {
            lab = lab.at_end(fields.to_property()?);
        }
        py.detach(|| lab.to_yaml().map_err(error::of_lab))
    }

    /// The text of a scenario with only some operations, without some, or with overlaps.
    fn with_operations(
        &self,
        py: Python<'_>,
        only: Option<Vec<String>>,
        excepted: Vec<String>,
        failures_at_once: Option<usize>,
    ) -> PyResult<String> {
        let mut lab = self.lab().except(property::operations(excepted)?);
        if let Some(only) = only {
            lab = lab.only(property::operations(only)?);
        }
        if let Some(count) = failures_at_once {
            lab = lab.failures_at_once(count);
        }
        py.detach(|| lab.to_yaml().map_err(error::of_lab))
    }

    /// What a property test has tried without breaking anything, as text and as JSON.
    fn check_holds(&self, py: Python<'_>) -> PyResult<(String, String)> {
        let hint = "To replay it, write `lab.check_holds().scenario` to a file for `swarmlab run`.";
        let pass = py.detach(|| {
            self.lab()
                .check_holds_with_hint(hint)
                .map_err(error::of_lab)
        })?;
        let json = serde_json::to_string(&pass).map_err(error::of_value)?;
        Ok((pass.to_string(), json))
    }

    /// The text of a scenario with these `entries` of its key `choices`, and with these services,
    /// which are given as JSON.
    ///
    /// The expectations with the indices `settling` begin when the steps have settled. Choices and
    /// services may delay that, so these expectations are added anew, after all others.
    fn amended(
        &self,
        py: Python<'_>,
        entries: Vec<String>,
        services: Vec<String>,
        settling: Vec<usize>,
    ) -> PyResult<String> {
        py.detach(move || {
            let mut scenario = self.scenario.clone();
            scenario.override_with(&self.input.options);
            let chosen = choices::parse(&entries, &scenario)?;
            let settling_properties = take_as_properties(&mut scenario, &settling);

            let mut lab = self.lab_of(scenario).choose(chosen);
            for service in &services {
                lab = lab.service(&cases::service(service)?);
            }
            for property in settling_properties {
                lab = lab.always(property);
            }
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
        let operations = py.detach(|| self.lab().operations().map_err(error::of_lab))?;
        Ok(operations.into_iter().map(String::from).collect())
    }

    /// The operations, each with its share of the draws of a story.
    fn weighted_operations(&self, py: Python<'_>) -> PyResult<Vec<(String, usize)>> {
        let weighted = py.detach(|| self.lab().weighted_operations().map_err(error::of_lab))?;
        let named = weighted
            .into_iter()
            .map(|(operation, weight)| (operation.into(), weight));
        Ok(named.collect())
    }

    fn left_out(&self, py: Python<'_>) -> PyResult<Option<String>> {
        py.detach(|| self.lab().left_out().map_err(error::of_lab))
    }

    /// The services that leave a property without a task to check, each with the reason.
    fn empty_properties(&self, py: Python<'_>) -> Vec<(String, String)> {
        py.detach(|| self.lab().empty_properties().into_iter().collect())
    }

    /// How long a node has to be away to outlast every tolerance, unless the lab says how long.
    fn outlasting(&self) -> Option<String> {
        let lasting_ns = self.lab().outlasting_ns()?;
        Some(format!("{}s", lasting_ns.div_ceil(1_000_000_000)))
    }

    /// How full the cluster is after the steps; none if a task has found no node.
    fn reserved_percent(&self, py: Python<'_>) -> PyResult<Option<u64>> {
        py.detach(|| self.lab().reserved_percent().map_err(error::of_lab))
    }

    /// Returns the `operations` that can follow the ones that are `done`.
    #[staticmethod]
    fn following(done: Vec<String>, operations: Vec<String>) -> PyResult<Vec<String>> {
        let done = property::operations(done)?;
        let operations = property::operations(operations)?;
        let valid = operations
            .iter()
            .filter(|operation| operation.can_follow(&done, &operations));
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
            let report = report_of(result)?;
            Ok((Report { report, lab }, failure))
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
        scenario.override_with(&self.input.options);
        self.lab_of(scenario)
    }

    pub(crate) fn lab(&self) -> lab::Lab {
        self.lab_of(&self.input)
    }

    fn lab_of(&self, source: impl Into<lab::Source>) -> lab::Lab {
        let given_files = self.input.files.clone();
        let loader = self.loader.clone();
        let mut lab = lab::Lab::new(source);
        if let Some(lasting) = self.lasting {
            lab = lab.lasting(lasting);
        }
        if let Some(count) = self.run_count {
            lab = lab.runs(count);
        }

        lab.within(self.budget)
            .with_drawn_labels(self.drawn_labels.clone())
            .files(move |name| {
                let given = given_files.get(name).cloned();
                given.or_else(|| files::read(loader.as_ref()?, name))
            })
    }
}

/// Removes the expectations with these indices, and returns what they claim, without their times.
fn take_as_properties(scenario: &mut ParsedScenario, indices: &[usize]) -> Vec<lab::Property> {
    let expectations = std::mem::take(&mut scenario.expectations);
    let mut properties = Vec::new();
    for (index, expectation) in expectations.into_iter().enumerate() {
        if indices.contains(&index) {
            properties.push(lab::Property::from(expectation.claim));
        } else {
            scenario.expectations.push(expectation);
        }
    }
    properties
}

fn parse_tie_rule(name: String) -> PyResult<Ties> {
    Ties::deserialize(serde_json::Value::String(name)).map_err(error::of_value)
}

/// Parses a scenario, and returns it with its warnings. A file that the scenario does not contain
/// comes from `given_files`, or else from the loader.
fn load_scenario(
    text: &str,
    name: &str,
    settings: &[Setting],
    given_files: &BTreeMap<String, String>,
    loader: Option<&Loader>,
) -> PyResult<(ParsedScenario, Diagnostics)> {
    // The callback of `batch::load` cannot return an error.
    let refusal = RefCell::new(None);
    let add_files = |scenario: &mut ParsedScenario| {
        for (file, content) in given_files.clone() {
            scenario.files.entry(file).or_insert(content);
        }
        if let Some(loader) = loader
            && let Err(why) = loader.bring(scenario)
        {
            *refusal.borrow_mut() = Some(why);
        }
    };

    let loaded = batch::load(text, settings, add_files)
        .map_err(|errors| error::of_scenario(&errors, text, name, settings))?;
    match refusal.into_inner() {
        Some(why) => Err(files::refused(&why)),
        None => Ok(loaded),
    }
}

#[pyclass(frozen, module = "docker_swarmlab._native")]
pub(crate) struct Report {
    report: lab::Report,
    /// The lab of the run, which repeats it with the mask.
    lab: Py<Lab>,
}

#[pymethods]
impl Report {
    fn json(&self) -> PyResult<String> {
        serde_json::to_string(&self.report.outcome).map_err(error::of_value)
    }

    fn end(&self) -> Session {
        Session::new(self.report.end.fork())
    }

    fn render(&self, py: Python<'_>, format: &str, show_values: bool) -> PyResult<String> {
        py.detach(|| {
            let lab = self.lab.get();
            let make_masked = || Ok(report_of(lab.masked_lab().run())?.document());
            let document = Masked::new(
                self.report.document(),
                lab.mask(),
                Clone::clone,
                make_masked,
            )?;
            render(document.get(show_values), format)
        })
    }
}

/// Returns the report of a run, also of one that has failed.
fn report_of(result: Result<lab::Report, lab::Error>) -> PyResult<lab::Report> {
    match result {
        Err(lab::Error::Failed(report)) => Ok(*report),
        other => other.map_err(error::of_lab),
    }
}
