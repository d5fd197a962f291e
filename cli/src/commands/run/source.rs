//! What `swarmlab run` plays: a scenario file, an example, or the inputs of `check`.

use std::fmt::Write as _;
use std::io;
use std::path::{Path, PathBuf};

use swarmlab_core::explore::batch::BatchInput;
use swarmlab_core::explore::sweep::Variation;
use swarmlab_core::project::StackProject;
use swarmlab_core::scenario::{ParsedScenario, Setting};
use swarmlab_core::shell::quoted;
use swarmlab_core::simulation::Budget;

use super::page;
use crate::args::{Color, GeneratedClusterArgs, Inputs, Overrides, Run};
use crate::input::DEFAULT_NODES;
use crate::output::complain;
use crate::subject::Subject;
use crate::{batch, files, input, mask, stacks};

/// What runs in the swarm of a question that names no cluster.
const DEFAULT_SERVICE: &str =
    "docker service create --detach --name web --replicas 3 --publish 80:80 nginx";

/// A scenario with its origin.
pub(super) struct RunInput {
    pub(super) batch: BatchInput,
    pub(super) scenario: ParsedScenario,
    /// What messages call the scenario. Its commands read the files beside this path.
    pub(super) path: PathBuf,
    /// The arguments that name the scenario.
    pub(super) words: String,
    /// Whether some stack files could not be deployed.
    pub(super) has_refused_stacks: bool,
    /// The warnings and assumptions about the stack files, for standard error.
    pub(super) stack_notes: Vec<String>,
}

/// Whether the arguments describe one cluster together, and are not files to play one after the
/// other.
pub(super) fn is_one_cluster(arguments: &Run) -> bool {
    let files = &arguments.inputs.files;
    let non_stack_count = files
        .iter()
        .filter(|path| page::is_page(path) || !stacks::names_stacks(path))
        .count();
    let has_stacks = non_stack_count < files.len();

    // Beside stack files, one scenario may be the cluster to deploy them to.
    (has_stacks && non_stack_count <= 1)
        || files.is_empty()
        || has_input_option(&arguments.inputs)
        || arguments.generated_cluster.nodes.is_some()
}

impl RunInput {
    /// Reads a file, or else the example with that name. None if its errors have been printed.
    pub(super) fn from_file(
        path: &Path,
        arguments: &Run,
        color: Color,
    ) -> io::Result<Option<Self>> {
        let words = quoted(&path.to_string_lossy());
        Self::from_text(files::read_scenario(path)?, path, words, arguments, color)
    }

    /// Generates the scenario for a question that names none.
    fn for_default_swarm(arguments: &Run, color: Color) -> io::Result<Option<Self>> {
        let (managers, workers) = arguments.generated_cluster.nodes.unwrap_or(DEFAULT_NODES);
        let text = format!(
            "cluster: {{managers: {managers}, workers: {workers}}}\n\
             steps:\n  - run: {DEFAULT_SERVICE}\n"
        );
        let words = format!("--nodes {managers}+{workers}");
        let path = Path::new("the default swarm");
        Self::from_text(text, path, words, arguments, color)
    }

    fn from_text(
        text: String,
        path: &Path,
        words: String,
        arguments: &Run,
        color: Color,
    ) -> io::Result<Option<Self>> {
        let varied = varied_settings(arguments);
        let loaded = batch::parse_varied(text, path, &arguments.overrides, &varied, color)?;
        Ok(loaded.map(|(batch, scenario)| Self {
            batch,
            scenario,
            path: path.to_owned(),
            words,
            has_refused_stacks: false,
            stack_notes: Vec::new(),
        }))
    }

    /// Builds the scenario from stack files, a cluster, or both, or else uses the default swarm.
    /// `None` if the input has errors, which have been printed. Fails if docker refuses the stacks.
    pub(super) fn from_cluster(arguments: &Run, color: Color) -> io::Result<Option<Self>> {
        let inputs = &arguments.inputs;
        if inputs.files.is_empty() && !has_input_option(inputs) {
            return Self::for_default_swarm(arguments, color);
        }

        let budget = arguments.limits.budget();
        let varied = varied_settings(arguments);
        mask::keep_varied_visible(&arguments.vary);

        // The steps that settings add should find the services running. So the deployment ends with
        // a `docker service ls` at the time when it has settled.
        let wait_for_services = StackProject::list_when_started;
        let Some(subject) = Subject::read_adjusted(
            wait_for_services,
            inputs,
            arguments.generated_cluster,
            &arguments.overrides,
            &varied,
            budget,
            color,
        )?
        else {
            return Ok(None);
        };

        let mut stack_notes = try_deploying_stacks(&subject, budget)?;
        stack_notes.extend(subject.stack_notes());

        Ok(Some(Self {
            has_refused_stacks: subject.has_refused_stacks(),
            stack_notes,
            batch: subject.input,
            scenario: subject.scenario,
            path: subject.name.into(),
            words: input_words(inputs, arguments.generated_cluster),
        }))
    }

    pub(super) fn eprint_stack_notes(&self) {
        for note in &self.stack_notes {
            complain!("{note}");
        }
    }

    /// Returns the command that plays the scenario again with these overrides.
    pub(super) fn command(&self, overrides: &Overrides, arguments: &Run) -> String {
        let mut line = format!("swarmlab run {}{}", self.words, input::flags(overrides));
        for variation in &arguments.vary {
            let values: Vec<String> = variation
                .values
                .iter()
                .map(|value| value.replace(',', "\\,"))
                .collect();
            let word = quoted(&format!("{}={}", variation.name, values.join(",")));
            let _ = write!(line, " --vary {}", mask::current().text(&word));
        }
        if !arguments.measure.is_empty() {
            let topics: Vec<String> = arguments.measure.iter().map(ToString::to_string).collect();
            let _ = write!(line, " --measure {}", quoted(&topics.join(",")));
        }
        for question in &arguments.lines {
            let _ = write!(line, " --if {}", quoted(&mask::current().text(question)));
        }
        line
    }
}

/// Deploys the stack files, if there are any, in a simulation of its own, and returns the warnings
/// about them. Fails if docker refuses them.
fn try_deploying_stacks(subject: &Subject, budget: Budget) -> io::Result<Vec<String>> {
    let Some(project) = &subject.project else {
        return Ok(Vec::new());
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
    let warnings = review.warnings(&scenario).into_iter();
    Ok(warnings
        .map(|line| format!("swarmlab: warning: {line}"))
        .collect())
}

/// Whether an option names a stack or the user's cluster.
fn has_input_option(inputs: &Inputs) -> bool {
    !inputs.compose_file.is_empty()
        || inputs.name.is_some()
        || inputs.against.is_some()
        || inputs.engine.from_docker
}

/// Returns the first value of each `--vary`, and all lines of `--if`.
fn varied_settings(arguments: &Run) -> Vec<Setting> {
    let lines = Variation::of_lines(&arguments.lines);
    let first_values = arguments.vary.iter().filter_map(|it| it.settings().next());
    first_values.chain(lines.settings()).collect()
}

/// Returns the arguments that name these inputs, quoted for a command that repeats the run.
fn input_words(inputs: &Inputs, generated: GeneratedClusterArgs) -> String {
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
