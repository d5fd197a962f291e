//! Reads the document that the playground starts with, which the page takes in
//! `works/start-document.ts`.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use serde::Serialize;
use swarmlab_core::experiment::Experiment;
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::diagnostic::Diagnostics;
use swarmlab_core::internal::mask::{Audience, PlaceholderRequest, WithPlaceholders};
use swarmlab_core::internal::pages::{BlockFailure, MarkdownPage, PlayedPage};
use swarmlab_core::internal::report::problems::{self, Problem};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{Budget, RunOptions, Simulation};

use crate::args::{Color, Playground};
use crate::commands::run::page;
use crate::output::complain;
use crate::run_input::{RunInput, RunRequest};
use crate::{examples, input, lessons, mask, placeholders};

/// What the page opens with.
#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum StartDocument {
    /// A scenario, an experiment, a lesson, or the deployment of stack files.
    Scenario { yaml: String },
    /// A course page, with the files that its commands read from `begins_ns` on.
    Page {
        markdown: String,
        files: BTreeMap<String, String>,
        begins_ns: u64,
    },
}

/// A start document, with what its author should know before passing it on.
pub(super) struct Start {
    pub(super) document: StartDocument,
    /// The names of the other files whose content it includes.
    pub(super) included_files: Vec<String>,
    /// The names of what its placeholders stand for.
    pub(super) replaced_names: Vec<String>,
}

/// Returns a scenario as the start document has it. An export is for others, and gets placeholders.
/// A page that is served is only for its owner, who needs the real text.
fn packed(
    arguments: &Playground,
    scenario: &ParsedScenario,
    request: &PlaceholderRequest,
) -> WithPlaceholders {
    if arguments.export.is_some() {
        placeholders::apply(scenario, request)
    } else {
        WithPlaceholders::keeping_values(scenario, request)
    }
}

/// Reads the files among the arguments. `None` if they are invalid; the errors have been printed.
pub(super) fn read(arguments: &Playground, color: Color) -> io::Result<Option<Start>> {
    let inputs = arguments.stacks.inputs(&arguments.files);
    if let [path] = &inputs.files[..] {
        let refuse_stack_options = |document: &str| {
            if arguments.stacks.docker.engine.is_some() {
                return Err(io::Error::other(format!(
                    "--engine is for scenarios and stack files, and {document} has a cluster of its \
                     own: state the key `engine` there"
                )));
            }
            if inputs.name.is_none() && arguments.stacks.nodes.is_none() {
                return Ok(());
            }
            Err(io::Error::other(format!(
                "--name and --nodes are for stack files, and {document} has a cluster of its own"
            )))
        };

        if page::is_page(path) {
            refuse_stack_options("a page")?;
            return read_page(arguments, path, color);
        }
        if let Some(lesson) = built_in_lesson(path) {
            refuse_stack_options("a lesson")?;
            return Ok(Some(lesson));
        }
    }

    let request = RunRequest {
        inputs: &inputs,
        generated: arguments.stacks.generated_cluster(),
        overrides: &arguments.stacks.docker.into(),
        varied: &[],
        budget: Budget::RUN,
    };
    let source = RunInput::read(&request, color)?;
    Ok(source.and_then(|source| from_scenario(arguments, source, color)))
}

/// Returns the lesson that `swarmlab learn` knows by this name, unless a file or an example has it.
fn built_in_lesson(path: &Path) -> Option<Start> {
    let name = path.to_str()?;
    if path.exists() || examples::find(name).is_some() {
        return None;
    }

    let yaml = lessons::built_in_text(name)?.to_owned();
    Some(Start {
        document: StartDocument::Scenario { yaml },
        included_files: Vec::new(),
        replaced_names: Vec::new(),
    })
}

/// The failures in a start document only warn, as a class may be meant to repair them.
fn warn_of_failures(path: &Path, failures: &[String]) {
    for failure in failures {
        complain!("swarmlab: warning: {}: {failure}", path.display());
    }
}

/// Packs a scenario with its files. `None` if it cannot start; the errors have been printed.
fn from_scenario(arguments: &Playground, source: RunInput, color: Color) -> Option<Start> {
    let scenario = &source.scenario;
    let failures = Console::start(scenario.clone(), Budget::RUN)
        .and_then(|_| scenario_failures(scenario))
        .inspect_err(|mistakes| source.eprint_diagnostics(mistakes, color))
        .ok()?;
    warn_of_failures(&source.path, &failures);
    source.eprint_stack_notes();

    let mut included_files: Vec<String> = scenario.files.keys().cloned().collect();
    if source.project.is_none()
        && let Ok((written, _)) = ParsedScenario::parse(&source.batch.text)
    {
        included_files.retain(|file| !written.files.contains_key(file));
    }

    // The author's own text keeps its comments, but lacks the version of `--engine`.
    let mut request = placeholders::request(Audience::Others);
    if included_files.is_empty() && source.batch.settings.is_empty() {
        request.source = Some(source.batch.text);
    }

    let packed = packed(arguments, scenario, &request);
    Some(Start {
        document: StartDocument::Scenario { yaml: packed.yaml },
        included_files,
        replaced_names: packed.names,
    })
}

/// Runs a scenario or each of its variants, and describes what does not run as written. Fails if
/// `run` would refuse the scenario.
fn scenario_failures(scenario: &ParsedScenario) -> Result<Vec<String>, Diagnostics> {
    let options = RunOptions::default();
    if scenario.variant_names().next().is_none() {
        return failed_commands(vec![(scenario.clone(), options)]);
    }

    let experiment = Experiment::of(scenario, &options)?.seeds(0);
    let runs = scenario
        .variant_names()
        .filter_map(|name| experiment.replay(name, None));
    let failures = failed_commands(runs.collect())?;
    if failures.is_empty() {
        // The verdict does not list missing files, but it knows of a change that cannot be made.
        return Ok(experiment.run().verdict.failed);
    }
    Ok(failures)
}

/// Describes the commands of some runs that are invalid or lack a file, each once.
fn failed_commands(runs: Vec<(ParsedScenario, RunOptions)>) -> Result<Vec<String>, Diagnostics> {
    let mut failures = Vec::new();
    for (mut variant, mut options) in runs {
        variant.set_mask(mask::current());
        options.forget_past = true;
        let mut simulation = Simulation::start(&variant, &options)?;
        simulation.run_to_end();

        for failure in problems::of(&simulation, &[])
            .iter()
            .filter_map(describe_mistake)
        {
            if !failures.contains(&failure) {
                failures.push(failure);
            }
        }
    }
    Ok(failures)
}

fn describe_mistake(problem: &Problem) -> Option<String> {
    match problem {
        Problem::Line(line) if !line.missing_files.is_empty() => {
            let names = line.missing_files.join(", ");
            Some(format!("{problem}\n  The export lacks {names}."))
        }
        _ => problem.is_mistake().then(|| problem.to_string()),
    }
}

/// Describes the blocks of a page that fail, each with the output of its failed command.
fn failed_blocks(played: PlayedPage) -> Vec<String> {
    mask::update(|values| {
        values.add_scenario(&played.session);
        played.page.show_in(values);
    });

    let mut failures = Vec::new();
    for (block, mut run) in played.page.blocks.iter().zip(played.runs) {
        run.hide_values(&mask::current());
        // The playground asks its reader for the value of a placeholder.
        let failure = match &run.failure {
            None | Some(BlockFailure::Unfilled(_) | BlockFailure::NotReached) => continue,
            Some(failure) => failure,
        };

        let mut lines = vec![format!("line {}: {failure}", block.line)];
        if let BlockFailure::Fails(line) = failure
            && let Some(command) = run.commands.iter().rfind(|it| it.line == *line)
        {
            lines.extend(command.text.lines().map(str::to_owned));
        }
        failures.push(lines.join("\n  "));
    }
    failures
}

/// Reads a course page with its files. `None` if it is invalid; the errors have been printed.
fn read_page(arguments: &Playground, path: &Path, color: Color) -> io::Result<Option<Start>> {
    let (markdown, page) = page::parse_file(path)?;
    let name = format!("the cluster of {}", path.display());
    let yaml = page::cluster_yaml(&page, path)?;
    let Some(cluster) = Cluster::start(yaml, &name, path, color)? else {
        return Ok(None);
    };
    if let Some(file) = cluster.brought_files.first() {
        return Err(io::Error::other(format!(
            "{name} reads {file}, which the playground cannot give it; put its text under `files`"
        )));
    }

    let mut failures = scenario_failures(&cluster.scenario).map_err(mask::error_of)?;
    let begins_ns = page.begins_ns;
    let (played, files) = play_page(page, &markdown, cluster.console, path)?;

    let mut request = PlaceholderRequest::new(Audience::Others);
    request.written.push(cluster.scenario);
    request.page = Some(markdown.clone());
    request.files.extend(files);
    let packed = packed(arguments, &played.session, &request);
    let files = BTreeMap::from_iter(packed.files);

    failures.extend(failed_blocks(played));
    warn_of_failures(path, &failures);
    Ok(Some(Start {
        included_files: files.keys().cloned().collect(),
        replaced_names: packed.names,
        document: StartDocument::Page {
            markdown,
            files,
            begins_ns,
        },
    }))
}

/// Plays a page as `run` does. Also returns the files that its commands read, which only a run
/// tells.
fn play_page(
    page: MarkdownPage,
    markdown: &str,
    console: Console,
    path: &Path,
) -> io::Result<(PlayedPage, BTreeMap<String, String>)> {
    let loader = input::loader().beside(path);
    let files = RefCell::new(BTreeMap::new());
    let refusal = RefCell::new(None);

    let start_on = |yaml: &str| {
        let (scenario, _) = input::parse_beside(yaml, &[], path).ok()?.ok()?;
        Console::start(scenario, Budget::RUN).ok()
    };
    let played = page.play_with_fallback(Some(markdown), console, &start_on, &|page, console| {
        page.play(console, &mut |console, line| {
            let names = page::bring_line_files(&loader, console, line)
                .inspect_err(|why| *refusal.borrow_mut() = Some(why.clone()))?;
            for name in names {
                let is_folder = name.ends_with('/');
                if !is_folder && let Ok(Some(text)) = loader.read(&name) {
                    files.borrow_mut().insert(name, text);
                }
            }
            Ok(())
        })
    });

    match refusal.into_inner() {
        Some(why) => Err(io::Error::other(format!("{}: {why}", path.display()))),
        None => Ok((played, files.into_inner())),
    }
}

/// A scenario that is known to start.
struct Cluster {
    scenario: ParsedScenario,
    console: Console,
    /// The names of the files that were added to the scenario from the disk.
    brought_files: Vec<String>,
}

impl Cluster {
    /// Starts a scenario with the files beside `path`. `None` if it is invalid; the errors have
    /// been printed under `name`.
    fn start(yaml: &str, name: &str, path: &Path, color: Color) -> io::Result<Option<Self>> {
        let Some(written) = input::parse(yaml, name, color) else {
            return Ok(None);
        };

        let started = input::parse_beside(yaml, &[], path)?.and_then(|(scenario, _)| {
            let mut brought_files: Vec<String> = scenario.files.keys().cloned().collect();
            brought_files.retain(|file| !written.files.contains_key(file));
            Ok(Self {
                console: Console::start(scenario.clone(), Budget::RUN)?,
                scenario,
                brought_files,
            })
        });
        Ok(started
            .inspect_err(|mistakes| input::eprint_diagnostics(mistakes, yaml, name, color))
            .ok())
    }
}
