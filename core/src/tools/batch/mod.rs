//! Batches: the numbered runs of a sweep or a check, to be run in parts and on several machines.
//!
//! A run depends only on its [`Batch`] and its number. Its *record* is one line of JSON that names
//! both. A [`Shard`] selects runs, a [`Cursor`] reads their records back in order, and [`Merge`]
//! puts the records of several shards together. Threads and files are up to the caller.

mod merge;
mod record;
mod shard;

pub use merge::Merge;
pub use record::{Cursor, Header};
pub(crate) use record::{RunOrigin, from_line, is_of_other_list, to_line};
pub use shard::Shard;

use crate::base::collections::BTreeMap;
use crate::base::diagnostic::Diagnostics;
use crate::base::time::SimTime;
use crate::run::scenario::{Action, ParsedScenario, ScenarioText, Setting, Step};
use crate::run::simulation::{Budget, RunOptions};
use crate::state::chance::Ties;

/// The maximum number of runs in a batch.
pub(crate) const RUN_COUNT_MAX: usize = 100_000_000;

/// The first version of swarmlab that wrote run records. Its records have no `job` key, so a job ID
/// is defined as the batch ID that this version would compute.
const FIRST_VERSION: &str = "0.1.0";

/// The number of hexadecimal digits in the ID of a batch or a job.
const ID_LENGTH: usize = 16;

/// The values of [`Batch::id`] and [`Batch::job_id`].
#[derive(Clone, Debug, Default)]
pub(crate) struct BatchIds {
    pub(crate) batch: String,
    pub(crate) job: String,
}

/// Independent runs, numbered from 0.
pub trait Batch: Sync {
    /// The state that a thread reuses between runs. Runs are fastest in ascending order.
    type Player: Default + Send;
    /// What the report of the batch needs of a run.
    type Summary: Send;

    /// A hash of everything that the results depend on.
    fn id(&self) -> &str;

    /// Like [`Self::id`], but independent of the version of swarmlab, so that another version can
    /// finish the batch.
    fn job_id(&self) -> &str {
        self.id()
    }

    /// Returns whether a stored record has this batch's [`Self::job_id`], but comes from a version
    /// of swarmlab that listed the runs differently. A file with such a record cannot be resumed,
    /// so the batch has to start over.
    fn supersedes(&self, _record: &str) -> bool {
        false
    }

    /// The number of runs.
    fn run_count(&self) -> usize;

    /// The number of runs without those that an option appends. A file that was written without
    /// these has the same first runs, so it can be resumed.
    fn base_run_count(&self) -> usize {
        self.run_count()
    }

    /// Simulates a run, and appends its record to `records` if that is given. `number` must be
    /// below [`Self::run_count`].
    fn play(
        &self,
        player: &mut Self::Player,
        number: usize,
        records: Option<&mut String>,
    ) -> Result<Self::Summary, Invalid>;

    /// Reads a record back. [`Cursor::read`] also checks which run it is.
    fn read(&self, record: &str) -> Result<Self::Summary, String>;
}

/// A scenario that cannot be simulated with some settings.
#[derive(Clone, Debug)]
pub struct Invalid {
    /// The overrides of keys and variables with which the scenario is invalid.
    pub settings: Vec<Setting>,
    /// The errors that the scenario has with these settings.
    pub diagnostics: Diagnostics,
}

/// Parses a scenario with settings, and returns it with its warnings. `add_files` adds the files
/// that the scenario's commands read. The settings may name variables of these files.
pub fn load(
    text: &str,
    settings: &[Setting],
    add_files: impl Fn(&mut ParsedScenario),
) -> Result<(ParsedScenario, Diagnostics), Diagnostics> {
    let overridden = ScenarioText::new(text, settings);
    let (mut parsed, warnings) = ParsedScenario::parse(overridden).or_else(|errors| {
        // A setting may also name an image that only the file of another setting has.
        let mut others = settings.to_vec();
        others.retain(|it| !it.name.starts_with("images."));
        let (mut plain, _) = ParsedScenario::parse(ScenarioText::new(text, &others))
            .or_else(|_| ParsedScenario::parse(text))
            .map_err(|_| errors)?;
        add_files(&mut plain);
        ParsedScenario::parse(overridden.beside(&plain.files))
    })?;

    if !settings.is_empty() {
        // A change may name a service of a stack file that only the disk has, so it is made again
        // with the files.
        let file_count = parsed.files.len();
        add_files(&mut parsed);
        if parsed.files.len() > file_count {
            let files = std::mem::take(&mut parsed.files);
            (parsed, _) = ParsedScenario::parse(overridden.beside(&files))?;
        }
    }

    add_command_files(&mut parsed, &add_files);
    parsed.load_variant_files(&add_files);
    Ok((parsed, warnings))
}

/// Adds the files that the scenario's steps and `operations` read. `add_files` looks only at steps,
/// so the commands of the operations become temporary steps.
fn add_command_files(scenario: &mut ParsedScenario, add_files: &impl Fn(&mut ParsedScenario)) {
    let step_count = scenario.steps.len();
    let manager = scenario.first_manager().to_owned();

    for line in scenario.operations.commands() {
        let action = Action::Run {
            on: manager.clone(),
            line: line.to_owned(),
        };
        scenario.steps.push(Step::new(SimTime::MAX, action));
    }
    add_files(scenario);
    scenario.steps.truncate(step_count);
}

/// What all runs of a batch start from.
#[derive(Clone, Debug, Default)]
pub struct BatchInput {
    /// The text of the scenario file.
    pub text: String,
    /// Overrides of the scenario's keys and variables.
    pub settings: Vec<Setting>,
    /// The files that the scenario's commands read, by name.
    pub files: BTreeMap<String, String>,
    /// Overrides of the scenario's seed, ties and end.
    pub options: RunOptions,
}

impl BatchInput {
    /// Parses the scenario with further settings, which count as varied, and adds the files.
    pub fn parse(&self, further: &[Setting]) -> Result<ParsedScenario, Diagnostics> {
        self.parse_among(further, further)
    }

    /// Parses one variant of an experiment, whose settings may describe the images of the others.
    pub(crate) fn parse_among(
        &self,
        further: &[Setting],
        alternatives: &[Setting],
    ) -> Result<ParsedScenario, Diagnostics> {
        // Apply `variant=NAME` before the other settings, so that the variant's changes do not
        // override them.
        let (variants, others): (Vec<_>, Vec<_>) =
            further.iter().cloned().partition(Setting::selects_variant);
        let settings = [self.settings.clone(), variants, others].concat();

        let text = ScenarioText::new(&self.text, &settings)
            .beside(&self.files)
            .among(alternatives);
        let (parsed, _warnings) = ParsedScenario::parse(text)?;
        Ok(parsed)
    }

    /// Returns the options for each run. The budget is not part of the input, so that a batch can
    /// resume with a larger one.
    pub fn run_options(&self, budget: Budget) -> RunOptions {
        RunOptions {
            budget,
            ..self.options.clone()
        }
    }

    /// Returns the IDs of a batch with this input and `parameters`. They ignore the scenario's
    /// path, which differs between machines.
    pub(crate) fn ids(&self, parameters: &serde_json::Value) -> BatchIds {
        let mut settings: Vec<String> = self.settings.iter().map(ToString::to_string).collect();
        let RunOptions {
            seed,
            mut ties,
            until,
            ..
        } = self.options;
        // The IDs in stored records have this rule among the settings.
        if ties.take_if(|it| *it == Ties::Realistic).is_some() {
            settings.push("ties=realistic".to_owned());
        }

        let hash = |version: &str, text: &str| {
            let inputs = (
                version,
                text,
                &settings,
                &self.files,
                seed,
                ties,
                until,
                parameters,
            );
            blake3::hash(to_line(&inputs).as_bytes()).to_hex()[..ID_LENGTH].to_owned()
        };

        BatchIds {
            batch: hash(env!("CARGO_PKG_VERSION"), &self.text),
            // Hash the text without the `join_order` line. Generated clusters lacked it before
            // version 0.4, and their job IDs must stay the same.
            job: hash(
                FIRST_VERSION,
                &self.text.replacen("  join_order: unknown\n", "", 1),
            ),
        }
    }
}
