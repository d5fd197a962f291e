//! The file `.swarmlab.yaml`, in which the owner of a repository states what is otherwise guessed.

use serde::Deserialize;

use super::StackProject;
use crate::base::collections::BTreeMap;
use crate::base::diagnostic::Diagnostics;
use crate::base::yaml::YamlDocument;
use crate::run::report::finding::FindingKind;
use crate::run::scenario::NODE_COUNT_MAX;
use crate::shell::absolute;

const EXAMPLE: &str = "{nodes: {managers: 1, workers: 2}, stacks: {shop: [shop.yml]}}";

/// How the stack files of a repository are deployed. Paths begin at the folder of this file.
#[derive(Clone, Debug, Default, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct ProjectFacts {
    /// The nodes of the swarm.
    nodes: Option<StatedNodes>,
    /// The files of each stack by its name, in the order of docker's `-c`. No others are deployed.
    pub stacks: BTreeMap<String, Vec<String>>,
    /// The files and folders in which no stacks are looked for.
    pub exclude: Vec<String>,
    /// The kinds of findings that `lint` ignores.
    pub ignore: Vec<FindingKind>,
}

/// The numbers of nodes.
#[derive(Clone, Copy, Debug, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct StatedNodes {
    /// The number of managers, at least 1.
    managers: u32,
    /// The number of workers.
    #[serde(default)]
    workers: u32,
}

impl ProjectFacts {
    /// The name of the file.
    pub const FILE_NAME: &str = ".swarmlab.yaml";

    /// Reads the text of the file. The error says what is wrong, and at which line or key.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut document = YamlDocument::parse(text).map_err(|it| described(&it))?;
        let mut diagnostics = Diagnostics::new();
        let decoded = document.decode::<Option<Self>>(&mut diagnostics);
        if diagnostics.has_errors() {
            return Err(format!(
                "{}\n  A valid file is `{EXAMPLE}`.",
                described(&diagnostics)
            ));
        }

        let facts = decoded.flatten().unwrap_or_default();
        facts.validate()?;
        Ok(facts)
    }

    /// Returns the numbers of managers and workers, if they are stated.
    pub fn node_counts(&self) -> Option<(u32, u32)> {
        self.nodes.map(|it| (it.managers, it.workers))
    }

    /// Returns the JSON Schema of the file.
    #[cfg(feature = "schema")]
    pub fn json_schema() -> serde_json::Value {
        let mut schema = schemars::schema_for!(Self);
        schema.insert("title".to_owned(), Self::FILE_NAME.into());
        schema.to_value()
    }

    fn validate(&self) -> Result<(), String> {
        if let Some((managers, workers)) = self.node_counts()
            && (managers == 0 || managers.saturating_add(workers) > NODE_COUNT_MAX)
        {
            return Err(format!(
                "nodes: expected at least 1 manager, and at most {NODE_COUNT_MAX} nodes"
            ));
        }

        for (name, files) in &self.stacks {
            let is_allowed = |it: char| it.is_ascii_alphanumeric() || matches!(it, '-' | '_');
            if !name.starts_with(char::is_alphanumeric) || !name.chars().all(is_allowed) {
                return Err(format!(
                    "stacks: {name:?} cannot name a stack; expected letters and digits, \
                     with `-` or `_` between them"
                ));
            }
            if files.is_empty() {
                return Err(format!("stacks.{name}: expected at least one stack file"));
            }
            validate_paths(&format!("stacks.{name}"), files)?;
        }
        validate_paths("exclude", &self.exclude)
    }
}

fn validate_paths(key: &str, paths: &[String]) -> Result<(), String> {
    for path in paths {
        let leaves_folder =
            path.starts_with(['/', '\\']) || path.split(['/', '\\']).any(|it| it == "..");
        if path.is_empty() || leaves_folder {
            return Err(format!(
                "{key}: {path:?} is not below the folder of this file; \
                 expected a relative path without `..`"
            ));
        }
        if path.contains(['*', '?']) {
            return Err(format!(
                "{key}: {path:?} is a pattern; expected a plain path"
            ));
        }
    }
    Ok(())
}

fn described(diagnostics: &Diagnostics) -> String {
    let lines = diagnostics.iter().map(|diagnostic| {
        let help = diagnostic
            .help
            .as_ref()
            .map(|it| format!("; {it}"))
            .unwrap_or_default();
        format!(
            "line {}: {}{help}",
            diagnostic.span.line, diagnostic.message
        )
    });
    lines.collect::<Vec<_>>().join("\n  ")
}

impl StackProject {
    /// Takes the nodes and the ignored kinds from the owner's facts. The caller adds their stacks.
    pub fn set_facts(&mut self, facts: ProjectFacts) {
        self.facts = Some(facts);
    }

    /// Notes a stack file in a folder whose stacks are stated. Reports name it if no stack has it.
    pub fn note_beside_stated(&mut self, path: &str) {
        self.beside_stated.push(absolute(&self.folder, path));
    }

    pub(super) fn unstated_files(&self) -> impl Iterator<Item = String> {
        self.beside_stated
            .iter()
            .filter(|path| !self.files.contains_key(*path))
            .map(|path| self.relative(path))
    }

    /// Returns the numbers of managers and workers that the owner has stated.
    pub fn stated_nodes(&self) -> Option<(u32, u32)> {
        self.facts.as_ref()?.node_counts()
    }
}
