//! Carries over what a user has added to the file of an import, when a new import replaces it.

use serde_yaml::{Mapping, Value};

use super::cluster::{AWAY_NOTE, DEFAULT_TITLE};
use crate::run::scenario::ParsedScenario;
use crate::state::observed::INFO;

/// The keys of `cluster` that describe the real one. A new import replaces them, or lacks them.
const IMPORTED_KEYS: [&str; 11] = [
    "managers",
    "workers",
    "nodes",
    "task_history_limit",
    "networks",
    "configs",
    "secrets",
    "services",
    "tasks",
    "snapshot",
    "digests",
];

/// The file of a scenario that a new import is about to replace.
#[derive(Clone, Debug)]
pub struct EarlierImport {
    text: String,
    keys: Mapping,
    /// The source of the earlier nodes and digests.
    scenario: ParsedScenario,
}

/// A new import with the additions to an earlier one.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct MergedImport {
    /// The text of its file.
    pub yaml: String,
    /// The keys that are kept, such as `expect` or `cluster.shared_paths`. The title is not listed.
    pub kept_keys: Vec<String>,
}

impl EarlierImport {
    /// Reads a file. `None` unless it has a `cluster`. It may have mistakes, such as an expectation
    /// for a node that is gone. Only a mistake in an imported key costs the paths of the nodes.
    pub fn read(text: &str) -> Option<Self> {
        let keys = keys_of(text)?;
        let mut cluster = keys.get("cluster")?.as_mapping()?.clone();
        cluster.retain(|key, _| is_imported(key));
        let imported = Mapping::from_iter([("cluster".into(), cluster.into())]);

        let scenario = ParsedScenario::parse(text)
            .or_else(|_| ParsedScenario::parse(&yaml_of(&imported)))
            .map(|(scenario, _)| scenario)
            .unwrap_or_default();
        Some(Self {
            text: text.to_owned(),
            keys,
            scenario,
        })
    }

    /// Gives a new import the digests of this one, so that each value keeps its placeholder.
    pub fn pass_digests_to(&self, import: &mut ParsedScenario) {
        import.digests.clone_from(&self.scenario.digests);
    }

    /// Gives the nodes of a new import the paths and ports that were stated for them. Returns the
    /// keys that it has kept.
    fn keep_node_keys(&self, import: &mut ParsedScenario) -> Vec<String> {
        let mut kept_keys = Vec::new();
        for node in self.scenario.nodes.iter().cloned() {
            let earlier_key_count = kept_keys.len();
            if !node.paths.is_empty() {
                kept_keys.push(format!("paths of {}", node.name));
            }
            if !node.ports_taken.is_empty() {
                kept_keys.push(format!("ports_taken of {}", node.name));
            }

            match import.nodes.iter_mut().find(|it| it.name == node.name) {
                Some(imported) => {
                    imported.paths = node.paths;
                    imported.ports_taken = node.ports_taken;
                }
                // No import has a machine outside of the swarm.
                None if !node.joined => {
                    kept_keys.push(format!("the machine {}", node.name));
                    import.nodes.push(node);
                }
                // The node has left the cluster.
                None => kept_keys.truncate(earlier_key_count),
            }
        }
        kept_keys
    }

    /// Returns the text of a new import with every key of this file that an import does not write.
    pub fn merged_with(&self, import_yaml: &str) -> MergedImport {
        let mut yaml = import_yaml.to_owned();
        let mut kept_keys = Vec::new();
        // An import that has mistakes keeps its nodes as they are.
        if let Ok((mut import, _)) = ParsedScenario::parse(import_yaml) {
            kept_keys = self.keep_node_keys(&mut import);
            yaml = import.to_yaml();
        }

        let mut new_keys = keys_of(&yaml).unwrap_or_default();
        let has_settings = has_settings(&new_keys);
        if new_keys.get("title").is_some_and(|it| it == DEFAULT_TITLE)
            && self.keys.contains_key("title")
        {
            new_keys.shift_remove("title");
        }

        let mut merged = Mapping::new();
        for (key, earlier) in &self.keys {
            let name = key.as_str().unwrap_or_default();
            let added = without_imported(name, earlier.clone(), has_settings);
            let new = new_keys.shift_remove(key);
            let value = join(new.clone(), added);

            if value != new && !["title", "version"].contains(&name) {
                kept_keys.extend(added_keys(name, value.as_ref(), new.as_ref()));
            }
            merged.extend(value.map(|value| (key.clone(), value)));
        }
        merged.extend(new_keys);

        MergedImport {
            yaml: self
                .in_own_layout(&merged)
                .unwrap_or_else(|| yaml_of(&merged)),
            kept_keys,
        }
    }

    /// Writes the merged keys, each with the comments above it. One that has not changed keeps its
    /// text. `None` if the file is not laid out with each key at the start of a line.
    fn in_own_layout(&self, merged: &Mapping) -> Option<String> {
        let (blocks, last_comments) = key_blocks(&self.text);
        if blocks.len() != self.keys.len() {
            return None;
        }

        let entry = |key: &Value, value: &Value| {
            yaml_of(&Mapping::from_iter([(key.clone(), value.clone())]))
        };
        let mut text = String::new();
        for ((key, earlier), block) in self.keys.iter().zip(blocks) {
            text += &block.comments;
            match merged.get(key) {
                Some(value) if value == earlier => text += &block.lines,
                Some(value) => text += &entry(key, value),
                None => {}
            }
        }
        for (key, value) in merged
            .iter()
            .filter(|(key, _)| !self.keys.contains_key(key))
        {
            text += &entry(key, value);
        }
        text += &last_comments;

        // A kept key may have an alias for an anchor in one that was written anew.
        (keys_of(&text)? == *merged).then_some(text)
    }
}

fn is_imported(cluster_key: &Value) -> bool {
    IMPORTED_KEYS.iter().any(|it| cluster_key == it)
}

/// Whether an import has seen the settings of the swarm, which `docker info` shows.
fn has_settings(import: &Mapping) -> bool {
    let unread = import
        .get("cluster")
        .and_then(|it| it["snapshot"]["unread"].as_sequence());
    unread.is_none_or(|kinds| !kinds.iter().any(|kind| kind == INFO))
}

/// Returns what the user has added under a key, or `None` if an import has written all of it.
fn without_imported(key: &str, mut value: Value, has_settings: bool) -> Option<Value> {
    let is_empty = match (key, &mut value) {
        ("cluster", Value::Mapping(keys)) => {
            keys.retain(|key, _| !is_imported(key));
            keys.is_empty()
        }
        ("timing", Value::Mapping(keys)) if has_settings => {
            keys.shift_remove("heartbeat_period");
            keys.is_empty()
        }
        ("steps", Value::Sequence(steps)) => {
            steps.retain(|step| step["note"] != AWAY_NOTE);
            steps.is_empty()
        }
        _ => false,
    };
    (!is_empty).then_some(value)
}

/// Joins what an import has written and what the user has added. The import wins a conflict.
fn join(imported: Option<Value>, added: Option<Value>) -> Option<Value> {
    match (imported, added) {
        (Some(Value::Mapping(mut keys)), Some(Value::Mapping(added))) => {
            for (key, value) in added {
                let joined = join(keys.get(&key).cloned(), Some(value));
                keys.extend(joined.map(|value| (key, value)));
            }
            Some(Value::Mapping(keys))
        }
        (Some(Value::Sequence(items)), Some(Value::Sequence(added))) => {
            Some(Value::Sequence([items, added].concat()))
        }
        (imported, added) => imported.or(added),
    }
}

/// Names what is kept under a key. Of `cluster`, these are the keys below it.
fn added_keys(key: &str, merged: Option<&Value>, imported: Option<&Value>) -> Vec<String> {
    match (merged, imported) {
        (Some(Value::Mapping(merged)), Some(imported)) if key == "cluster" => {
            let names = merged.keys().filter_map(Value::as_str);
            let added = names.filter(|name| imported.get(name).is_none());
            added.map(|name| format!("cluster.{name}")).collect()
        }
        _ => vec![key.to_owned()],
    }
}

/// A key at the top of a file, as it is written.
struct KeyBlock {
    /// The comments and empty lines above it.
    comments: String,
    lines: String,
}

/// Splits a file before each key at its top. Also returns the comments at its end.
fn key_blocks(text: &str) -> (Vec<KeyBlock>, String) {
    let mut blocks: Vec<KeyBlock> = Vec::new();
    let mut comments = String::new();
    for line in text.lines() {
        let is_comment = line.trim().is_empty() || line.starts_with('#') || line.starts_with("---");
        match blocks.last_mut() {
            _ if is_comment => comments.extend([line, "\n"]),
            Some(block) if line.starts_with([' ', '\t', '-']) => {
                block
                    .lines
                    .extend([&*std::mem::take(&mut comments), line, "\n"]);
            }
            _ => blocks.push(KeyBlock {
                comments: std::mem::take(&mut comments),
                lines: format!("{line}\n"),
            }),
        }
    }
    (blocks, comments)
}

fn keys_of(text: &str) -> Option<Mapping> {
    let file: Value = serde_yaml::from_str(text).ok()?;
    file.as_mapping().cloned()
}

fn yaml_of(keys: &Mapping) -> String {
    serde_yaml::to_string(keys).expect("plain data always serializes")
}
