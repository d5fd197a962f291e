//! The cluster that a question is about: a scenario file, or a snapshot that is taken from a real
//! engine.

use std::io;
use std::path::{Path, PathBuf};

use swarmlab_core::internal::import::{InspectOutput, import};
use swarmlab_core::internal::report::document::{Document, FileLocation};
use swarmlab_core::scenario::ParsedScenario;

use crate::args::{Color, Engine};
use crate::docker::{self, Endpoint, EngineAnswers};
use crate::input;
use crate::output::complain;

/// What stands for the path of a snapshot in messages.
const SNAPSHOT: &str = "the snapshot";

/// The text of a scenario, and where it is from.
pub(crate) struct ClusterText {
    pub(crate) text: String,
    /// None for a snapshot.
    pub(crate) path: Option<PathBuf>,
}

impl ClusterText {
    pub(crate) fn name(&self) -> &Path {
        self.path.as_deref().unwrap_or(Path::new(SNAPSHOT))
    }
}

/// Imports the cluster of an engine. `None` if the errors have been printed.
pub(crate) fn snapshot(
    engine: &Engine,
    redact: bool,
    color: Color,
) -> io::Result<Option<ParsedScenario>> {
    let endpoint = Endpoint::find(engine.host.as_deref(), engine.context.as_deref())?;
    let EngineAnswers {
        answers,
        refused_kinds,
    } = docker::ask(&endpoint)?;
    let sources: Vec<(String, String)> = answers.into_iter().map(|it| (it.name, it.text)).collect();
    let mut scenario = imported(&sources, redact, color);

    for kind in refused_kinds {
        complain!("warning: {endpoint} refuses GET /{kind}: the import continues without it");
        if let Some(scenario) = &mut scenario
            && let Some(snapshot) = &mut scenario.existing.snapshot
            && !snapshot.unread.iter().any(|unread| unread == kind)
        {
            snapshot.unread.push(kind.to_owned());
        }
    }
    Ok(scenario)
}

/// Imports texts with their names, and prints their errors and warnings.
pub(crate) fn imported(
    sources: &[(String, String)],
    redact: bool,
    color: Color,
) -> Option<ParsedScenario> {
    let inputs: Vec<InspectOutput<'_>> = sources
        .iter()
        .map(|(_, text)| InspectOutput { text })
        .collect();
    let imported = import(&inputs, redact);

    for ((name, text), diagnostics) in sources.iter().zip(&imported.diagnostics) {
        input::eprint_diagnostics(diagnostics, text, name, color);
    }
    imported.scenario
}

/// Points the cases of a document that have no place at the file of their cluster: at the line of
/// their node, or at the first. Without a file, no case has a place.
pub(crate) fn locate_test_cases(
    document: &mut Document,
    file: Option<&Path>,
    scenario: &ParsedScenario,
) {
    let file = file.filter(|path| *path != Path::new("-"));
    for case in &mut document.cases {
        let Some(file) = file else {
            case.place = None;
            continue;
        };

        if case.place.is_none() {
            let node = scenario.nodes.iter().find(|node| node.name == case.name);
            case.place = Some(FileLocation {
                file: file.to_string_lossy().into_owned(),
                line: Some(node.map_or(1, |node| node.span.line.max(1))),
            });
        }
    }
}
