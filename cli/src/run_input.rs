//! What `run`, `explain`, `compare`, `shell`, `serve` and `playground` play: a scenario file, an
//! example, the default swarm, or stack files on a cluster.

use std::io;
use std::path::{Path, PathBuf};

use swarmlab_core::experiment::Experiment;
use swarmlab_core::internal::batch::BatchInput;
use swarmlab_core::internal::diagnostic::Diagnostics;
use swarmlab_core::internal::project::StackProject;
use swarmlab_core::internal::report::document::ShortNames;
use swarmlab_core::internal::shell::quoted;
use swarmlab_core::internal::sweep::Variation;
use swarmlab_core::scenario::{ParsedScenario, Setting};
use swarmlab_core::simulation::{Budget, RunOptions, Simulation};

use crate::args::{Color, GeneratedClusterArgs, Inputs, Overrides};
use crate::batch::ScenarioAuthor;
use crate::input::DEFAULT_NODES;
use crate::output::complain;
use crate::subject::Subject;
use crate::{batch, files, input, mask};

/// What runs in the swarm of a question that names no cluster.
const DEFAULT_SERVICE: &str =
    "docker service create --detach --name web --replicas 3 --publish 80:80 nginx";

/// The arguments that say what to play.
pub(crate) struct RunRequest<'a> {
    pub(crate) inputs: &'a Inputs,
    pub(crate) generated: GeneratedClusterArgs,
    pub(crate) overrides: &'a Overrides,
    /// The settings of some variants, without which the scenario may not be valid.
    pub(crate) varied: &'a [Setting],
    pub(crate) budget: Budget,
}

/// A scenario with its origin.
pub(crate) struct RunInput {
    pub(crate) batch: BatchInput,
    pub(crate) scenario: ParsedScenario,
    /// What messages call the scenario. Its commands read the files beside this path.
    pub(crate) path: PathBuf,
    /// The arguments that name the scenario.
    pub(crate) words: String,
    /// The stack files that the scenario deploys, if it was made for some.
    pub(crate) project: Option<StackProject>,
    /// The worst findings that the stacks have while nothing fails.
    stack_warnings: Vec<String>,
    /// The names of the stack file, if the swarm runs a single stack.
    pub(crate) short_names: Option<ShortNames>,
    /// What the stack files take for granted, and which are refused.
    stack_notes: Vec<String>,
}

impl RunInput {
    /// Builds the scenario from stack files, a cluster, or both, or else uses the default swarm.
    /// `None` if the input has errors, which have been printed. Fails if docker refuses the stacks.
    pub(crate) fn read(request: &RunRequest<'_>, color: Color) -> io::Result<Option<Self>> {
        let inputs = request.inputs;
        if inputs.files.is_empty() && !inputs.has_option() {
            return Self::for_default_swarm(request, color);
        }

        // The steps that settings add should find the services running. So the deployment ends with
        // a `docker service ls` at the time when it has settled.
        let wait_for_services = StackProject::list_when_started;
        let Some(subject) = Subject::read_adjusted(
            wait_for_services,
            inputs,
            request.generated,
            request.overrides,
            request.varied,
            request.budget,
            color,
        )?
        else {
            return Ok(None);
        };

        let (stack_warnings, short_names) = try_deploying_stacks(&subject, request.budget)?;
        Ok(Some(Self {
            stack_warnings,
            short_names,
            stack_notes: subject.stack_notes(),
            project: subject.project,
            batch: subject.input,
            scenario: subject.scenario,
            path: subject.name.into(),
            words: input_words(inputs, request.generated),
        }))
    }

    /// Reads one of several scenario files, or else the example with that name. None if its errors
    /// have been printed.
    pub(crate) fn from_file(
        path: &Path,
        request: &RunRequest<'_>,
        color: Color,
    ) -> io::Result<Option<Self>> {
        let words = quoted(&path.to_string_lossy());
        let text = files::read_scenario(path)?;
        Self::from_text(text, path, ScenarioAuthor::User, words, request, color)
    }

    /// Generates the scenario for a question that names none. Its images behave as in the shell.
    fn for_default_swarm(request: &RunRequest<'_>, color: Color) -> io::Result<Option<Self>> {
        let (managers, workers) = request.generated.nodes.unwrap_or(DEFAULT_NODES);
        let text = format!(
            "cluster: {{managers: {managers}, workers: {workers}}}\n\
             well_known_images: true\n\
             steps:\n  - run: {DEFAULT_SERVICE}\n"
        );
        let words = format!("--nodes {managers}+{workers}");
        let path = Path::new("the default swarm");
        Self::from_text(text, path, ScenarioAuthor::Program, words, request, color)
    }

    fn from_text(
        text: String,
        path: &Path,
        author: ScenarioAuthor,
        words: String,
        request: &RunRequest<'_>,
        color: Color,
    ) -> io::Result<Option<Self>> {
        let loaded =
            batch::parse_varied(text, path, author, request.overrides, request.varied, color)?;
        Ok(loaded.map(|(batch, scenario)| Self {
            batch,
            scenario,
            path: path.to_owned(),
            words,
            project: None,
            stack_warnings: Vec::new(),
            short_names: None,
            stack_notes: Vec::new(),
        }))
    }

    /// Starts the scenario, or one of its variants. `None` if the errors have been printed.
    pub(crate) fn start(
        &self,
        scenario: &ParsedScenario,
        options: &RunOptions,
        color: Color,
    ) -> Option<Simulation> {
        let started = Simulation::start(scenario, options);
        started
            .inspect_err(|it| self.eprint_diagnostics(it, color))
            .ok()
    }

    /// Prepares the variants of the scenario with these variations, and adds the files that they
    /// read. `None` if the errors have been printed.
    pub(crate) fn experiment(
        &mut self,
        variations: &[Variation],
        budget: Budget,
        color: Color,
    ) -> io::Result<Option<Experiment>> {
        self.bring_varied_files(variations)?;
        let prepared =
            Experiment::varying_masked(&self.batch, variations, budget, &mask::current());
        let name = self.path.to_string_lossy();
        Ok(prepared
            .inspect_err(|it| input::eprint_invalid_variant(it, &self.batch.text, &name, color))
            .ok())
    }

    /// Reads the files of the variants, and hides their values. A varied value may name a file that
    /// the scenario does not read without it.
    fn bring_varied_files(&mut self, variations: &[Variation]) -> io::Result<()> {
        let settings = variations.iter().flat_map(Variation::settings);
        for setting in settings.take(Experiment::VARIANT_COUNT_MAX) {
            if let Ok(mut variant) = self.batch.parse(&[setting]) {
                input::bring_files(&mut variant, &self.path)?;
                mask::update(|values| values.add_scenario(&variant));
                self.batch.files = variant.files;
            }
        }
        Ok(())
    }

    /// Whether some stack files could not be deployed.
    pub(crate) fn has_refused_stacks(&self) -> bool {
        let mut refusals = self.project.iter().flat_map(StackProject::refusals);
        refusals.next().is_some()
    }

    pub(crate) fn eprint_diagnostics(&self, diagnostics: &Diagnostics, color: Color) {
        let BatchInput { settings, text, .. } = &self.batch;
        let name = self.path.to_string_lossy();
        input::eprint_diagnostics_with(settings, diagnostics, text, &name, color);
    }

    /// Warns of the entries of `images` that are unlikely to be meant. An experiment has to be
    /// prepared first, because its variants may read further files.
    pub(crate) fn warn_of_images(&self, variations: &[Variation]) {
        let mut scenario = self.scenario.clone();
        scenario.files.extend(self.batch.files.clone());
        batch::warn_of_images(&self.batch, &scenario, variations);
    }

    pub(crate) fn eprint_stack_warnings(&self) {
        for warning in &self.stack_warnings {
            complain!("swarmlab: warning: {warning}");
        }
    }

    pub(crate) fn stack_notes(&self) -> &[String] {
        &self.stack_notes
    }

    pub(crate) fn eprint_stack_notes(&self) {
        for note in &self.stack_notes {
            complain!("{note}");
        }
    }
}

/// Deploys the stack files, if there are any, in a simulation of its own, and returns the warnings
/// about them and their short names. Fails if docker refuses them.
fn try_deploying_stacks(
    subject: &Subject,
    budget: Budget,
) -> io::Result<(Vec<String>, Option<ShortNames>)> {
    let Some(project) = &subject.project else {
        return Ok((Vec::new(), None));
    };

    // The review is about the files as they are, without the failures that settings add.
    let unchanged = BatchInput {
        settings: Vec::new(),
        ..subject.input.clone()
    };
    let mut scenario = unchanged.parse(&[]).map_err(mask::error_of)?;
    scenario.set_mask(mask::current());

    let review = project
        .review(&scenario, &budget.into())
        .map_err(|why| crate::subject::refusal(project, &why))?;
    Ok((review.warnings(&scenario), review.short_names()))
}

/// Returns the arguments that name these inputs, quoted for a command that repeats the run.
pub(crate) fn input_words(inputs: &Inputs, generated: GeneratedClusterArgs) -> String {
    let mut words: Vec<String> = inputs
        .files
        .iter()
        .map(|path| quoted(&path.to_string_lossy()))
        .collect();
    if inputs.engine.from_docker {
        words.push("--from-docker".to_owned());
    }

    let mut add_option = |flag: &str, value: &str| words.push(format!("{flag} {}", quoted(value)));
    for path in &inputs.compose_file {
        add_option("-c", &path.to_string_lossy());
    }
    if let Some(name) = &inputs.name {
        add_option("--name", name);
    }
    if let Some(path) = &inputs.against {
        add_option("--against", &path.to_string_lossy());
    }
    if let Some(context) = &inputs.engine.context {
        add_option("--context", context);
    }
    if let Some(host) = &inputs.engine.host {
        add_option("--host", host);
    }
    if let Some((managers, workers)) = generated.nodes {
        add_option("--nodes", &format!("{managers}+{workers}"));
    }

    words.join(" ")
}
