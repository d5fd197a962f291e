//! What `swarmlab run` plays: a scenario file, an example, or the inputs of `check`.

use std::fmt::Write as _;
use std::io;
use std::path::{Path, PathBuf};

use swarmlab_core::explore::batch::BatchInput;
use swarmlab_core::explore::sweep::Variation;
use swarmlab_core::project::StackProject;
use swarmlab_core::scenario::{ParsedScenario, Setting};
use swarmlab_core::shell::quoted;

use super::page;
use crate::args::{Color, GeneratedClusterArgs, Inputs, Overrides, Run};
use crate::output::complain;
use crate::subject::Subject;
use crate::{batch, files, input, mask, stacks};

/// The managers and workers of a question that names no cluster.
const DEFAULT_NODES: (u32, u32) = (1, 2);
/// What runs on them.
const DEFAULT_SERVICE: &str =
    "docker service create --detach --name web --replicas 3 --publish 80:80 nginx";

/// A scenario with its origin.
pub(super) struct RunInput {
    pub(super) batch: BatchInput,
    pub(super) scenario: ParsedScenario,
    /// What messages call it. Its commands read the files beside this path.
    pub(super) path: PathBuf,
    /// The arguments that name it.
    pub(super) words: String,
    /// Whether some of its stack files could not be deployed.
    pub(super) lacks_stacks: bool,
}

/// Whether the arguments describe one cluster together, and are not files to play one after the
/// other.
pub(super) fn is_one_cluster(
    Run {
        inputs, made_up, ..
    }: &Run,
) -> bool {
    let other_count = inputs
        .files
        .iter()
        .filter(|it| page::is_page(it) || !stacks::names_stacks(it))
        .count();
    inputs.files.is_empty()
        || inputs.engine.from_docker
        || inputs.against.is_some()
        || inputs.name.is_some()
        || !inputs.compose_file.is_empty()
        || made_up.nodes.is_some()
        || other_count < inputs.files.len().min(2)
}

impl RunInput {
    /// Reads a file, or else the example with that name. None if its errors have been printed.
    pub(super) fn of_file(path: &Path, arguments: &Run, color: Color) -> io::Result<Option<Self>> {
        let words = quoted(&path.to_string_lossy());
        Self::of_text(files::read_scenario(path)?, path, words, arguments, color)
    }

    /// Makes up the scenario for a question that names none.
    fn of_default_swarm(arguments: &Run, color: Color) -> io::Result<Option<Self>> {
        let (managers, workers) = arguments.made_up.nodes.unwrap_or(DEFAULT_NODES);
        let text = format!(
            "cluster: {{managers: {managers}, workers: {workers}}}\nsteps:\n  - run: {DEFAULT_SERVICE}\n"
        );
        let words = format!("--nodes {managers}+{workers}");
        Self::of_text(
            text,
            Path::new("the default swarm"),
            words,
            arguments,
            color,
        )
    }

    fn of_text(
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
            lacks_stacks: false,
        }))
    }

    /// Reads stack files, a cluster, or both. The error is also docker's refusal of a stack.
    pub(super) fn of_cluster(arguments: &Run, color: Color) -> io::Result<Option<Self>> {
        if names_nothing(&arguments.inputs) {
            return Self::of_default_swarm(arguments, color);
        }

        let (inputs, budget) = (
            (&arguments.inputs, arguments.made_up),
            arguments.limits.budget(),
        );
        let varied = varied_settings(arguments);
        mask::show_varied(&arguments.vary);
        let Some(subject) = Subject::read_with(
            StackProject::list_when_started,
            inputs,
            &arguments.overrides,
            &varied,
            budget,
            color,
        )?
        else {
            return Ok(None);
        };
        // The review is about the files as they are, without the failures that settings add.
        if let Some(project) = &subject.project {
            let unchanged = BatchInput {
                settings: Vec::new(),
                ..subject.input.clone()
            };
            let mut scenario = unchanged.parse(&[]).map_err(mask::error_of)?;
            scenario.set_mask(mask::current());
            let review = project
                .review(&scenario, &budget.into())
                .map_err(|why| crate::subject::refusal(project, &why))?;
            for line in review.warnings(&scenario) {
                complain!("swarmlab: warning: {line}");
            }
        }
        Ok(Some(Self {
            lacks_stacks: !subject.eprint_stack_notes(),
            batch: subject.input,
            scenario: subject.scenario,
            path: subject.name.into(),
            words: words(inputs),
        }))
    }

    /// Returns the command that plays it again with these overrides.
    pub(super) fn command(&self, overrides: &Overrides, arguments: &Run) -> String {
        let mut line = format!("swarmlab run {}{}", self.words, input::flags(overrides));
        for variation in &arguments.vary {
            let values: Vec<String> = variation
                .values
                .iter()
                .map(|it| it.replace(',', "\\,"))
                .collect();
            let word = quoted(&format!("{}={}", variation.name, values.join(",")));
            let _ = write!(line, " --vary {}", mask::current().text(&word));
        }
        for question in &arguments.lines {
            let _ = write!(line, " --if {}", quoted(&mask::current().text(question)));
        }
        line
    }
}

/// Whether the inputs have no file, no stack and no real cluster.
fn names_nothing(inputs: &Inputs) -> bool {
    inputs.files.is_empty()
        && inputs.compose_file.is_empty()
        && inputs.name.is_none()
        && inputs.against.is_none()
        && !inputs.engine.from_docker
}

/// Returns the first value of each `--vary`, and all lines of `--if`.
fn varied_settings(arguments: &Run) -> Vec<Setting> {
    let lines = Variation::of_lines(&arguments.lines);
    let first_values = arguments.vary.iter().filter_map(|it| it.settings().next());
    first_values.chain(lines.settings()).collect()
}

/// Writes inputs as they are typed.
fn words((inputs, made_up): (&Inputs, GeneratedClusterArgs)) -> String {
    let text = |path: &PathBuf| path.to_string_lossy().into_owned();
    let options = [
        ("--name", inputs.name.clone()),
        ("--against", inputs.against.as_ref().map(text)),
        ("--context", inputs.engine.context.clone()),
        ("--host", inputs.engine.host.clone()),
        (
            "--nodes",
            made_up
                .nodes
                .map(|(managers, workers)| format!("{managers}+{workers}")),
        ),
    ];
    let options = inputs
        .compose_file
        .iter()
        .map(|it| ("-c", Some(text(it))))
        .chain(options);
    let mut words: Vec<String> = inputs.files.iter().map(|it| quoted(&text(it))).collect();
    words.extend(
        inputs
            .engine
            .from_docker
            .then(|| "--from-docker".to_owned()),
    );
    words.extend(options.filter_map(|(flag, value)| Some(format!("{flag} {}", quoted(&value?)))));
    words.join(" ")
}
