//! Loads scenarios, and reports errors in them.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use swarmlab_core::internal::batch::{self, Invalid};
use swarmlab_core::internal::course::Exercise;
use swarmlab_core::internal::diagnostic::Diagnostics;
use swarmlab_core::internal::scenario::{ParsedScenario, Setting};
use swarmlab_core::internal::shell::quoted;
use swarmlab_core::internal::simulation::{Budget, RunOptions};
use swarmlab_core::internal::time::format_duration;

use crate::args::{Color, DockerVersion, Overrides};
use crate::files::{self, read};
use crate::loader::Loader;
use crate::mask;
use crate::output::{self, complain};

/// The numbers of managers and workers if the user names no cluster.
pub(crate) const DEFAULT_NODES: (u32, u32) = (1, 2);

/// The paths of `--allow-read`, which hold for whatever the command loads.
static ALLOWED: Mutex<Vec<PathBuf>> = Mutex::new(Vec::new());

/// Lets every loader read these paths, too.
pub(crate) fn allow(paths: &[PathBuf]) -> io::Result<()> {
    for path in paths {
        std::fs::metadata(path).map_err(|error| files::explained(path, &error))?;
    }
    *ALLOWED.lock().unwrap_or_else(PoisonError::into_inner) = paths.to_vec();
    Ok(())
}

/// The loader for names that are relative to the current directory.
pub(crate) fn loader() -> Loader {
    Loader::new(&ALLOWED.lock().unwrap_or_else(PoisonError::into_inner))
}

/// How much of a run's history is needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum HistoryRetention {
    /// The whole history is kept.
    Kept,
    /// No record is needed.
    Forgotten,
}

impl HistoryRetention {
    /// The options of a run that needs this much.
    pub(crate) fn options(self, overrides: &Overrides, budget: Budget) -> RunOptions {
        let mut options = options(overrides);
        options.forget_past = self == Self::Forgotten;
        options.budget = budget;
        options
    }
}

/// Parses a scenario. `None` if it is invalid; the errors have been printed.
pub(crate) fn parse(text: &str, name: &str, color: Color) -> Option<ParsedScenario> {
    match ParsedScenario::parse(text) {
        Ok((scenario, warnings)) => {
            eprint_diagnostics(&warnings, text, name, color);
            Some(scenario)
        }
        Err(mistakes) => {
            eprint_diagnostics(&mistakes, text, name, color);
            None
        }
    }
}

/// Adds the files that a scenario's commands read, looked up next to the scenario. A missing file
/// makes its command fail.
pub(crate) fn bring_files(scenario: &mut ParsedScenario, path: &Path) -> io::Result<()> {
    let brought = loader().beside(path).bring(scenario);
    brought.map_err(|why| io::Error::other(format!("{}: {}", path.display(), why.for_program())))
}

/// Parses the text of the scenario in a file with its `--set` values, and adds its files. Its
/// values are hidden from then on.
pub(crate) fn parse_beside(
    text: &str,
    settings: &[Setting],
    path: &Path,
) -> io::Result<Result<(ParsedScenario, Diagnostics), Diagnostics>> {
    let files_result = RefCell::new(Ok(()));
    let mut parsed = batch::load(text, settings, |scenario| {
        if let Err(refusal) = bring_files(scenario, path) {
            *files_result.borrow_mut() = Err(refusal);
        }
    });

    if let Ok((scenario, _)) = &mut parsed {
        mask::update(|values| values.add_scenario(scenario));
        // The file may also have written out a value that a setting replaces.
        if !settings.is_empty()
            && let Ok((mut written, _)) = ParsedScenario::parse(text)
            && written.environment != scenario.environment
        {
            written.files.clone_from(&scenario.files);
            mask::update(|values| values.add_scenario(&written));
        }
        scenario.set_mask(mask::current());
    }

    files_result.into_inner().map(|()| parsed)
}

/// The first name that is not in `asked` yet; adds it.
pub(crate) fn first_new(names: Vec<String>, asked: &mut BTreeSet<String>) -> Option<String> {
    names.into_iter().find(|name| asked.insert(name.clone()))
}

/// Reads a lesson. `None` if it is invalid; the errors have been printed.
pub(crate) fn exercise(path: &Path, color: Color) -> io::Result<Option<Exercise>> {
    let text = read(path)?;
    let name = path.to_string_lossy();
    let Some(mut scenario) = parse(&text, &name, color) else {
        return Ok(None);
    };
    bring_files(&mut scenario, path)?;
    Ok(Some(scenario.into()))
}

/// Converts the overrides of the command line into simulation options.
pub(crate) fn options(overrides: &Overrides) -> RunOptions {
    let mut options = RunOptions::default();
    options.seed = overrides.seed;
    options.ties = overrides.ties.map(crate::args::Ties::rule);
    options.until = overrides.until;
    options
}

/// Warns if `--engine` changes no node of a cluster.
pub(crate) fn warn_of_unused_engine(docker: DockerVersion, cluster: &ParsedScenario) {
    if let Some(engine) = docker.engine
        && cluster.has_only_own_engines()
    {
        complain!(
            "swarmlab: warning: --engine has no effect, because each node states its own version. \
             `--set all-engines={engine}` and `--vary engine={engine}` replace those"
        );
    }
}

/// The command that repeats this run.
pub(crate) fn rerun_command(path: &Path, seed: u64, overrides: &Overrides) -> String {
    let overrides = Overrides {
        seed: Some(seed),
        ..overrides.clone()
    };
    format!("swarmlab run {}", file_arguments(path, &overrides))
}

/// The file and its overrides as command-line arguments.
pub(crate) fn file_arguments(path: &Path, overrides: &Overrides) -> String {
    quoted(&path.display().to_string()) + &flags(overrides)
}

/// The overrides as command-line arguments, each after a space.
pub(crate) fn flags(overrides: &Overrides) -> String {
    let mut line = String::new();
    if let Some(engine) = overrides.docker.engine {
        let _ = write!(line, " --engine {engine}");
    }
    if let Some(seed) = overrides.seed {
        let _ = write!(line, " --seed {seed}");
    }
    let ties = overrides.ties.as_ref();
    if let Some(ties) = ties.and_then(clap::ValueEnum::to_possible_value) {
        let _ = write!(line, " --ties {}", ties.get_name());
    }
    if let Some(until) = overrides.until {
        let _ = write!(line, " --until {}", format_duration(until.as_nanos()));
    }
    for setting in &overrides.set {
        let _ = write!(
            line,
            " --set {}",
            mask::current().text(&quoted(&setting.to_string()))
        );
    }
    line
}

/// Prints diagnostics about a text.
pub(crate) fn eprint_diagnostics(diagnostics: &Diagnostics, text: &str, name: &str, color: Color) {
    eprint_diagnostics_with(&[], diagnostics, text, name, color);
}

/// Prints why the scenario in `text` is invalid with the settings of one variant.
pub(crate) fn eprint_invalid_variant(invalid: &Invalid, text: &str, name: &str, color: Color) {
    eprint_diagnostics_with(&invalid.settings, &invalid.diagnostics, text, name, color);
}

/// Prints diagnostics about a text with `--set` values, and masks what they quote. Errors in those
/// values come first, without a source line, because they have none.
pub(crate) fn eprint_diagnostics_with(
    settings: &[Setting],
    diagnostics: &Diagnostics,
    text: &str,
    name: &str,
    color: Color,
) {
    if diagnostics.iter().next().is_none() {
        return;
    }

    // The values of the settings are hidden like those in the text. At the start of a line, each
    // setting would count as a variable.
    let assignments: Vec<String> = settings.iter().map(ToString::to_string).collect();
    let mask = mask::with_file(&format!("{text}\n--set {}", assignments.join("\n--set ")));
    let masked_text = mask.source(text);
    let masked_settings = mask.text(&assignments.join(", ")).into_owned();

    let mut about_text = Vec::new();
    for mut diagnostic in diagnostics.iter().cloned() {
        mask.diagnostic_of(&mut diagnostic, text);
        let is_about_setting = !settings.is_empty() && Setting::is_meant(&diagnostic, text);
        if is_about_setting {
            complain!("swarmlab: {masked_settings}: {}", diagnostic.message);
            if let Some(help) = diagnostic.help {
                complain!("  {help}");
            }
        } else {
            about_text.push(diagnostic);
        }
    }

    if !about_text.is_empty() && !masked_settings.is_empty() {
        complain!("With {masked_settings}:");
    }
    for diagnostic in &about_text {
        output::write_diagnostic(diagnostic, &masked_text, name, color);
    }
    if diagnostics.omitted() > 0 {
        complain!("... and {} more", diagnostics.omitted());
    }
}

impl Color {
    /// Converts the choice to `anstream`'s type.
    pub(crate) fn choice(self) -> anstream::ColorChoice {
        match self {
            Self::Auto => anstream::ColorChoice::Auto,
            Self::Always => anstream::ColorChoice::Always,
            Self::Never => anstream::ColorChoice::Never,
        }
    }
}
