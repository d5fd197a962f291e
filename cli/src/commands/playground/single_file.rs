//! Writes the playground as one HTML file.
//!
//! The page's build has packed that file. This module only puts a start document into it, which the
//! page reads in `works/start-document.ts`.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io::{self, Write as _};
use std::path::Path;

use serde::Serialize;
use swarmlab_core::console::Console;
use swarmlab_core::diagnostic::Diagnostics;
use swarmlab_core::experiment::Experiment;
use swarmlab_core::mask::{SharedContent, find_secrets};
use swarmlab_core::pages::{BlockFailure, MarkdownPage, PlayedPage};
use swarmlab_core::report::problems::{self, Problem};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{Budget, RunOptions, Simulation};

use crate::args::Color;
use crate::commands::run::page;
use crate::exit_code::ExitCode;
use crate::files::{self, Readers};
use crate::output::{self, complain};
use crate::{input, mask};

/// The name of the packed file among the files of the page.
const PACKED_FILE: &str = "swarmlab.html";
/// The element for the start document begins with this tag. The build leaves `null` in it.
const START_TAG: &str = r#"<script type="application/json" id="start-document">"#;
/// The page has the same limit for files that are dropped on it.
const START_BYTES_MAX: usize = 3_000_000;

/// What the file opens with.
#[derive(Serialize)]
#[serde(untagged)]
enum StartDocument {
    /// A scenario, an experiment or a lesson.
    Scenario { yaml: String },
    /// A course page, with the files that its commands read from `begins_ns` on.
    Page {
        markdown: String,
        files: BTreeMap<String, String>,
        begins_ns: u64,
    },
}

/// A start document, with what its author should know before passing it on.
struct Start {
    document: StartDocument,
    /// The names of the other files whose content it includes.
    included_files: Vec<String>,
    may_hold_secrets: bool,
    /// The failures in the exported page. They only warn, as a class may be meant to repair them.
    failures: Vec<String>,
}

/// Writes the packed file of the page in `from`, or of the built-in page, to `target`.
pub(super) fn export(
    from: Option<&Path>,
    target: &Path,
    start_path: Option<&Path>,
    color: Color,
) -> io::Result<ExitCode> {
    let packed = super::read(from, PACKED_FILE).ok_or_else(other_version_error)?;
    let packed = String::from_utf8_lossy(&packed);

    let Some(start_path) = start_path else {
        write(target, &packed, Readers::Usual, color)?;
        return Ok(ExitCode::Ok);
    };
    let start = if page::is_page(start_path) {
        read_page(start_path, color)?
    } else {
        read_scenario(start_path, color)?
    };
    let Some(start) = start else {
        return Ok(ExitCode::Input);
    };

    let html = with_start(&packed, &start.document)?;
    let readers = Readers::only_owner_if(start.may_hold_secrets);
    write(target, &html, readers, color)?;

    if !start.included_files.is_empty() {
        let names = start.included_files.join(", ");
        writeln!(output::stdout(color), "It includes {names}.")?;
    }
    for failure in &start.failures {
        complain!("swarmlab: warning: {}: {failure}", start_path.display());
    }
    if start.may_hold_secrets {
        complain!(
            "swarmlab: {} may hold the values of variables or secrets. \
             Everyone who gets it can read them.",
            target.display()
        );
    }
    Ok(ExitCode::Ok)
}

fn write(target: &Path, html: &str, readers: Readers, color: Color) -> io::Result<()> {
    files::write_for(readers, target, html)?;
    writeln!(
        output::stdout(color),
        "Wrote {}. It opens in a browser, without a server or a network.",
        target.display()
    )
}

fn other_version_error() -> io::Error {
    io::Error::other(format!(
        "the page has no usable {PACKED_FILE}; use the page of this version of swarmlab"
    ))
}

fn with_start(packed: &str, document: &StartDocument) -> io::Result<String> {
    let json = serde_json::to_string(document)?;
    if json.len() > START_BYTES_MAX {
        return Err(io::Error::other(format!(
            "the file to start with is over the limit of {} MB, with the files that it reads",
            START_BYTES_MAX / 1_000_000
        )));
    }

    let (before, after) = packed
        .split_once(&format!("{START_TAG}null"))
        .ok_or_else(other_version_error)?;
    // Without a `<`, no text can end the element or begin a comment in it.
    let json = json.replace('<', r"\u003c");
    Ok(format!("{before}{START_TAG}{json}{after}"))
}

/// Reads a scenario with its files. `None` if it is invalid; the errors have been printed.
fn read_scenario(path: &Path, color: Color) -> io::Result<Option<Start>> {
    let text = files::read_scenario(path)?;
    let Some(cluster) = Cluster::start(&text, &path.to_string_lossy(), path, color)? else {
        return Ok(None);
    };

    let failures = match scenario_failures(&cluster.scenario) {
        Ok(failures) => failures,
        Err(mistakes) => {
            input::eprint_diagnostics(&mistakes, &text, &path.to_string_lossy(), color);
            return Ok(None);
        }
    };

    // The author's own text keeps its comments.
    let yaml = if cluster.brought_files.is_empty() {
        text
    } else {
        cluster.scenario.to_yaml()
    };
    Ok(Some(Start {
        may_hold_secrets: find_secrets(&[SharedContent::Text(&yaml)]).is_possible(),
        failures,
        document: StartDocument::Scenario { yaml },
        included_files: cluster.brought_files,
    }))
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
fn read_page(path: &Path, color: Color) -> io::Result<Option<Start>> {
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

    let mut contents = vec![
        SharedContent::Scenario(&played.session),
        SharedContent::Text(&markdown),
    ];
    contents.extend(files.values().map(|text| SharedContent::Text(text)));
    let may_hold_secrets = find_secrets(&contents).is_possible();

    failures.extend(failed_blocks(played));
    Ok(Some(Start {
        included_files: files.keys().cloned().collect(),
        may_hold_secrets,
        failures,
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
