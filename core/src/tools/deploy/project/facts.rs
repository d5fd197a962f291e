//! The file `.swarmlab.yaml`, in which the owner of a repository states what is otherwise guessed.

use serde::{Deserialize, Deserializer};

use super::StackProject;
use crate::base::collections::{BTreeMap, CollectTree as _, FlatSet};
use crate::base::diagnostic::{Code, Diagnostics, nearest};
#[cfg(feature = "schema")]
use crate::base::yaml::{MappingOrList, OneOrList};
use crate::base::yaml::{NodeRef, YamlDocument, mapping_or_list, one_or_list};
use crate::docker::compose::{self, StackOutline};
use crate::run::report::finding::FindingKind;
use crate::run::scenario::{MachinesFile, NODE_COUNT_MAX};
use crate::shell::absolute;
#[cfg(feature = "schema")]
use crate::state::context::WorkloadsSchema;
use crate::state::context::{SharedPaths, Workloads};
use crate::state::engine::EngineRelease;

const EXAMPLE: &str = "{nodes: {managers: 1, workers: [{name: w1, labels: {disk: ssd}}]}, \
                       stacks: {shop: [shop.yml]}, environment: {TAG: v2}}";

/// How the stack files of a repository are deployed. Paths begin at the folder of this file.
#[derive(Clone, Debug, Default, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct ProjectFacts {
    /// The nodes of the swarm, as in the `cluster` of a scenario. With a list, they have only the
    /// names and labels that it states.
    pub(super) nodes: Option<MachinesFile>,
    /// The folders that all nodes mount from one server. A task that moves finds its data in them.
    #[cfg_attr(feature = "schema", schemars(with = "OneOrList<String>"))]
    pub(super) shared_paths: SharedPaths,
    /// What the programs of services keep, by service: `api: keeps-nothing`, `db: keeps-data`,
    /// `beat: [keeps-nothing, never-twice]`. That decides which fixes may restart a service or give
    /// it a second task.
    #[cfg_attr(feature = "schema", schemars(with = "WorkloadsSchema"))]
    pub(super) workloads: Workloads,
    /// The version of Docker on the nodes that state none. `28` means 28.2.2, which is the default,
    /// and `29` means 29.7.2.
    #[serde(deserialize_with = "read_engine")]
    #[cfg_attr(
        feature = "schema",
        schemars(schema_with = "crate::run::scenario::engine_schema")
    )]
    pub(super) engine: Option<EngineRelease>,
    /// The files of each stack by its name, in the order of docker's `-c`. No others are deployed.
    #[serde(deserialize_with = "read_stacks")]
    #[cfg_attr(
        feature = "schema",
        schemars(with = "BTreeMap<String, OneOrList<String>>")
    )]
    pub stacks: BTreeMap<String, Vec<String>>,
    /// The values of the variables in the stack files. Those of the real environment win.
    #[serde(deserialize_with = "read_environment")]
    #[cfg_attr(feature = "schema", schemars(with = "MappingOrList"))]
    environment: BTreeMap<String, String>,
    /// The files and folders in which no stacks are looked for.
    #[serde(deserialize_with = "one_or_list")]
    #[cfg_attr(feature = "schema", schemars(with = "OneOrList<String>"))]
    pub exclude: Vec<String>,
    /// The kinds of findings that every command ignores.
    #[serde(deserialize_with = "one_or_list")]
    #[cfg_attr(feature = "schema", schemars(with = "OneOrList<FindingKind>"))]
    pub ignore: Vec<FindingKind>,
    /// Whether the key `workers` is written without a value.
    #[serde(skip)]
    has_empty_workers: bool,
}

impl ProjectFacts {
    /// The name of the file.
    pub const FILE_NAME: &str = ".swarmlab.yaml";

    /// Reads the text of the file. The error says what is wrong, and at which line or key.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut document = match YamlDocument::parse(text) {
            Ok(document) => document,
            // Each key is optional, so the last one may be commented out too.
            Err(errors) if errors.iter().all(|it| it.code == Code::Empty) => {
                return Ok(Self::default());
            }
            Err(errors) => return Err(described(&errors)),
        };

        let mut diagnostics = Diagnostics::new();
        let decoded = document.decode::<Option<Self>>(&mut diagnostics);
        if diagnostics.has_errors() {
            return Err(format!(
                "{}\n  A valid file is `{EXAMPLE}`.",
                described(&diagnostics)
            ));
        }

        let mut facts = decoded.flatten().unwrap_or_default();
        let nodes_tree = document.root().get("nodes");
        facts.validate_nodes(nodes_tree)?;
        facts.validate_stacks()?;
        validate_paths("exclude", &facts.exclude)?;

        let workers_tree = nodes_tree.and_then(|it| it.get("workers"));
        facts.has_empty_workers = workers_tree.is_some_and(NodeRef::is_null);
        Ok(facts)
    }

    /// Returns the numbers of managers and workers, if they are stated.
    pub(crate) fn node_counts(&self) -> Option<(u32, u32)> {
        self.nodes.as_ref().map(MachinesFile::counts)
    }

    /// Returns a sentence for each entry that is valid, but is unlikely to do what its author
    /// wants.
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        if self.has_empty_workers {
            warnings.push(
                "`workers` has no value, so the swarm has no workers; write a number or a list"
                    .to_owned(),
            );
        }

        for (name, files) in &self.stacks {
            for excluded in &self.exclude {
                let path = absolute("/", excluded);
                if files.iter().any(|file| absolute("/", file) == path) {
                    warnings.push(format!(
                        "`exclude` has no effect on {excluded}, because the stack {name} lists it"
                    ));
                }
            }
        }
        warnings
    }

    /// Returns the JSON Schema of the file.
    #[cfg(feature = "schema")]
    pub fn json_schema() -> serde_json::Value {
        let mut schema = schemars::schema_for!(Self);
        schema.insert("title".to_owned(), Self::FILE_NAME.into());
        schema.to_value()
    }

    fn validate_nodes(&self, tree: Option<NodeRef<'_>>) -> Result<(), String> {
        let Some(nodes) = &self.nodes else {
            return Ok(());
        };

        let (managers, workers) = nodes.counts();
        if managers == 0 || managers.saturating_add(workers) > NODE_COUNT_MAX {
            return Err(format!(
                "nodes: expected at least 1 manager, and at most {NODE_COUNT_MAX} nodes"
            ));
        }
        nodes.to_scenario(tree).map_err(|it| described(&it))?;
        Ok(())
    }

    fn validate_stacks(&self) -> Result<(), String> {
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
        Ok(())
    }
}

fn read_engine<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<EngineRelease>, D::Error> {
    let text = Option::<String>::deserialize(deserializer)?;
    let choice = text.map(|text| text.parse::<EngineRelease>());
    choice.transpose().map_err(serde::de::Error::custom)
}

/// Reads the files of each stack. A single one need not be in a list.
fn read_stacks<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<BTreeMap<String, Vec<String>>, D::Error> {
    #[derive(Deserialize)]
    #[serde(transparent)]
    struct FilesOfStack(#[serde(deserialize_with = "one_or_list")] Vec<String>);

    let stacks = BTreeMap::<String, FilesOfStack>::deserialize(deserializer)?.into_iter();
    Ok(stacks.map(|(name, files)| (name, files.0)).collect_tree())
}

/// Reads the variables. As in a stack file, a name alone leaves the value to the real environment.
fn read_environment<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<BTreeMap<String, String>, D::Error> {
    let entries = mapping_or_list(deserializer)?.into_iter();
    let stated = entries.filter_map(|(name, value)| Some((name, value?)));
    Ok(stated.collect_tree())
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
    /// Takes the nodes, the variables and the ignored kinds from the owner's facts. The caller adds
    /// their stacks. A variable that the project already has keeps its value.
    pub fn set_facts(&mut self, facts: ProjectFacts) {
        for (name, value) in &facts.environment {
            if self.client.variable(name).is_none() {
                self.client.set_variable(name, value.as_str());
            }
        }
        self.facts = Some(facts);
    }

    /// Adds a stack that the owner's facts state for a folder. As with a stack that a search has
    /// found, the others get their answer if docker refuses it.
    pub fn add_stated_stack(&mut self, name: &str, files: Vec<super::ProjectFile>) {
        self.stated_names.insert(name.to_owned());
        self.add_stack(Some(name), files);
    }

    /// Returns the variables that the owner's facts state, and that no stack of the project uses.
    pub fn unused_stated_variables(&self) -> Vec<&str> {
        // A file that docker refuses may use any of them.
        if self.refusals().next().is_some() {
            return Vec::new();
        }

        let mut used = FlatSet::new();
        for stack in &self.stacks {
            match compose::variable_uses(&self.client, &stack.files) {
                Some(names) => used.extend(names),
                // So may a file that is no valid YAML.
                None => return Vec::new(),
            }
        }

        let stated = self.facts.iter().flat_map(|it| it.environment.keys());
        stated
            .filter(|name| !used.contains(*name))
            .map(String::as_str)
            .collect()
    }

    /// Returns a sentence for each entry of the owner's `workloads` that names no service. If the
    /// project has only some of the owner's stacks, only a name that looks misspelled gets one.
    pub fn workload_warnings(&self, has_all_stacks: bool) -> Vec<String> {
        let Some(facts) = &self.facts else {
            return Vec::new();
        };

        let services = self.service_names();
        let is_misspelled = |name| nearest(name, services.iter().map(String::as_str)).is_some();
        let names = facts.workloads.names();
        names
            .filter(|name| services.iter().all(|it| it != name))
            .filter(|&name| has_all_stacks || is_misspelled(name))
            .map(|name| Workloads::unmatched_warning(name, &services))
            .collect()
    }

    /// Returns the names that the services have in the stack files, and those in the swarm.
    pub(super) fn service_names(&self) -> Vec<String> {
        let mut names = Vec::new();
        for stack in self.all_stacks() {
            for text in stack.files.iter().filter_map(|path| self.files.get(path)) {
                for name in StackOutline::parse(text).service_names() {
                    names.push(name.to_owned());
                    names.push(compose::scoped(&stack.stack, name));
                }
            }
        }
        names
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
