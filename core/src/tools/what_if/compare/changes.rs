//! How two scenarios differ. Compares what each key means, not the text of the files.

use std::fmt::{self, Write as _};

use serde::Serialize;
use serde_json::{Map, Value};

use super::Both;
use crate::base::collections::{CollectTree as _, FlatMap, FlatSet, StableSort as _, VecDeque};
use crate::base::mask::ValueMask;
use crate::base::time::{SimTime, format_duration};
use crate::base::units::Cpus;
use crate::docker::cli::print::binary_size;
use crate::run::scenario::{NodeSetup, ParsedScenario};
use crate::state::message::listed;

/// A changed value with more characters than this is reported by its name only.
const VALUE_LENGTH_MAX: usize = 40;
/// The number of words that name a command: `docker service create`.
const NAME_WORD_COUNT: usize = 3;

/// A difference between two scenarios.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Change"))]
pub struct ScenarioChange {
    /// The kind of difference.
    #[serde(rename = "said_by")]
    pub sign: Sign,
    /// The difference in words.
    pub text: String,
}

/// The kind of a difference, seen from the first scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Sign {
    /// Only the first scenario has the item.
    #[serde(rename = "a")]
    Removed,
    /// Only the second scenario has the item.
    #[serde(rename = "b")]
    Added,
    /// Both scenarios have the item, with different values.
    #[serde(rename = "both")]
    Changed,
}

impl fmt::Display for ScenarioChange {
    /// Formats the change like a line of a patch: `+ node worker3`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = match self.sign {
            Sign::Removed => '-',
            Sign::Added => '+',
            Sign::Changed => '~',
        };
        write!(f, "{sign} {}", self.text)
    }
}

/// The keys that are listed first, in this order. `nodes` stands for all keys that describe
/// machines.
const FIRST_KEYS: [&str; 16] = [
    "seed",
    "ties",
    "until",
    NODES,
    "task_history_limit",
    "networks",
    "configs",
    "secrets",
    "services",
    "timing",
    "images",
    "files",
    "environment",
    "overrides",
    "traffic",
    "steps",
];
const NODES: &str = "nodes";

/// Returns the differences between two scenarios. Each key whose saved values differ has at least
/// one.
pub(super) fn between(a: &ParsedScenario, b: &ParsedScenario) -> Vec<ScenarioChange> {
    let scenarios = Both { a, b };
    // The texts that a setting has dropped from one scenario are no difference of their own.
    let saved = if a.has_dropped_commentary() || b.has_dropped_commentary() {
        scenarios.map(|it| saved_keys(&it.edited(ParsedScenario::drop_commentary)))
    } else {
        scenarios.map(saved_keys)
    };
    let keys: FlatSet<&str> = saved
        .a
        .keys()
        .chain(saved.b.keys())
        .map(String::as_str)
        .collect();
    let other_keys = keys.into_iter().filter(|key| !FIRST_KEYS.contains(key));

    let mut changes = Changes {
        list: Vec::new(),
        masks: scenarios.map(|scenario| &scenario.mask),
    };
    for key in FIRST_KEYS.into_iter().chain(other_keys) {
        let values = saved.as_ref().map(|it| it.get(key));
        if values.a == values.b {
            continue;
        }

        let count_before = changes.list.len();
        changes.compare_key(key, values, scenarios);
        if changes.list.len() == count_before {
            changes.add(Sign::Changed, key.replace('_', " "));
        }
    }
    changes.list
}

/// Returns the keys of a scenario as it is saved, with those of `cluster` among them.
fn saved_keys(scenario: &ParsedScenario) -> Map<String, Value> {
    let Ok(Value::Object(mut keys)) = serde_json::to_value(scenario) else {
        return Map::new();
    };
    if let Some(Value::Object(mut cluster)) = keys.remove("cluster") {
        let machines = ["managers", "workers", NODES].map(|it| cluster.remove(it));
        keys.insert(
            NODES.to_owned(),
            machines.map(Option::unwrap_or_default).to_vec().into(),
        );
        keys.extend(cluster);
    }
    keys
}

/// Returns the text for a key that one of the scenarios lacks.
fn default_text(key: &str, values: Both<Option<&Value>>) -> &'static str {
    match key {
        "seed" => "1",
        "ties" => "by-name",
        "until" => "nothing is left to do",
        "overrides" | "choices" => "none",
        _ if values.a.into_iter().chain(values.b).any(Value::is_boolean) => "false",
        _ => "nothing",
    }
}

/// Returns the entries of a map, or the items of a list by their `name`.
fn entries_by_name(value: Option<&Value>) -> Map<String, Value> {
    match value {
        Some(Value::Object(entries)) => entries.clone(),
        Some(Value::Array(items)) => items
            .iter()
            .filter_map(|item| Some((item.get("name")?.as_str()?.to_owned(), item.clone())))
            .collect_tree(),
        _ => Map::new(),
    }
}

/// A step of a scenario in words.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct StepText {
    at: SimTime,
    words: String,
}

/// Returns the steps of a scenario. `saved` is the saved value of its key `steps`.
fn step_texts(scenario: &ParsedScenario, saved: Option<&Value>) -> Vec<StepText> {
    let saved_steps = saved.and_then(Value::as_array).into_iter().flatten();
    // A note that stands alone is saved among the steps, and has no words.
    let words = saved_steps.map(step_words).filter(|it| !it.is_empty());
    scenario
        .steps
        .iter()
        .zip(words)
        .map(|(step, words)| StepText { at: step.at, words })
        .collect()
}

/// Formats a command as it is typed, and any other step with its keys.
fn step_words(saved_step: &Value) -> String {
    let mut words = String::new();
    for (key, value) in saved_step.as_object().into_iter().flatten() {
        let text = value.as_str().unwrap_or_default();
        let value = text.split_whitespace().collect::<Vec<_>>().join(" ");
        match key.as_str() {
            "at" | "note" => {}
            "run" => words.push_str(&value),
            "on" => words = format!("{value}$ {words}"),
            key => {
                let _ = write!(words, "{} {value}", key.replace('_', " "));
            }
        }
    }
    words
}

/// Collects the differences between two scenarios.
struct Changes<'s> {
    list: Vec<ScenarioChange>,
    masks: Both<&'s ValueMask>,
}

impl Changes<'_> {
    /// Returns `text` with the sensitive values of both scenarios masked.
    fn quote(&self, text: &str) -> String {
        self.masks.b.text(&self.masks.a.text(text)).into_owned()
    }

    fn add(&mut self, sign: Sign, text: String) {
        self.list.push(ScenarioChange { sign, text });
    }

    /// Records a change of the setting `name` if `a` and `b` differ. Long values are left out of
    /// its text.
    fn compare_value(&mut self, name: &str, a: &str, b: &str) {
        if a == b {
            return;
        }
        let is_long = |text: &str| text.chars().count() > VALUE_LENGTH_MAX;
        let text = if is_long(a) || is_long(b) {
            name.to_owned()
        } else {
            format!("{name}: {} → {}", self.quote(a), self.quote(b))
        };
        self.add(Sign::Changed, text);
    }

    /// Records how the two values of a key differ.
    fn compare_key(
        &mut self,
        key: &str,
        values: Both<Option<&Value>>,
        scenarios: Both<&ParsedScenario>,
    ) {
        let Both { a, b } = scenarios;
        match key {
            "timing" => self.compare_entries("timing of", values),
            "images" => self.compare_entries("image", values),
            "files" => self.compare_entries("file", values),
            "environment" => self.compare_entries("variable", values),
            "traffic" => self.compare_entries("client", values),
            NODES => {
                self.compare_nodes(&a.nodes, &b.nodes);
                self.compare_engine_versions(a, b);
            }
            "steps" => self.compare_steps(&step_texts(a, values.a), &step_texts(b, values.b)),
            _ => {
                let default = default_text(key, values);
                let texts = values.map(|value| format_value_or(value, default));
                self.compare_value(&key.replace('_', " "), &texts.a, &texts.b);
            }
        }
    }

    /// Records the changed engine versions of the nodes that both scenarios have.
    fn compare_engine_versions(&mut self, a: &ParsedScenario, b: &ParsedScenario) {
        let new_nodes = nodes_by_name(&b.nodes);
        for (name, old_node) in nodes_by_name(&a.nodes) {
            if let Some(new_node) = new_nodes.get(name)
                && (old_node.engine_version.is_some() || new_node.engine_version.is_some())
            {
                let (old, new) = (a.engine_version_of(old_node), b.engine_version_of(new_node));
                self.compare_value(&format!("engine version of {name}"), &old, &new);
            }
        }
    }

    /// Records the entries that were removed, changed or added between two maps. `noun` says what
    /// they are, as in `image`.
    fn compare_entries(&mut self, noun: &str, values: Both<Option<&Value>>) {
        let Both { a, b } = values.map(entries_by_name);
        for (name, old) in &a {
            if let Some(new) = b.get(name) {
                self.compare_entry(&format!("{noun} {name}"), old, new);
            } else {
                let details = self.quote(&entry_details(old));
                self.add(Sign::Removed, format!("{noun} {name}{details}"));
            }
        }

        for (name, new) in b.iter().filter(|(name, _)| !a.contains_key(*name)) {
            let details = self.quote(&entry_details(new));
            self.add(Sign::Added, format!("{noun} {name}{details}"));
        }
    }

    /// Records how an entry has changed, field by field if it has fields.
    fn compare_entry(&mut self, name: &str, old: &Value, new: &Value) {
        let (Value::Object(old_fields), Value::Object(new_fields)) = (old, new) else {
            self.compare_value(name, &format_value(old), &format_value(new));
            return;
        };

        let added_keys = new_fields
            .keys()
            .filter(|key| !old_fields.contains_key(*key));
        for key in old_fields.keys().chain(added_keys) {
            let old = format_value_or(old_fields.get(key), "nothing");
            let new = format_value_or(new_fields.get(key), "nothing");
            self.compare_value(&format!("{name}, {key}"), &old, &new);
        }
    }

    fn compare_nodes(&mut self, a: &[NodeSetup], b: &[NodeSetup]) {
        let old_nodes = nodes_by_name(a);
        let new_nodes = nodes_by_name(b);
        self.add_unmatched_nodes(Sign::Removed, a, &new_nodes);
        self.add_unmatched_nodes(Sign::Added, b, &old_nodes);

        for old_node in a {
            let name = old_node.name.as_str();
            let Some(new_node) = new_nodes.get(name) else {
                continue;
            };

            let fields = node_fields(old_node).into_iter().zip(node_fields(new_node));
            for ((field, old), (_, new)) in fields {
                if old != new {
                    self.compare_value(&format!("{field} of {name}"), &old, &new);
                }
            }
            // A default address follows from the position of its machine, and moves whenever one is
            // added.
            if a.len() == b.len() {
                self.compare_value(
                    &format!("address of {name}"),
                    &old_node.address,
                    &new_node.address,
                );
            }
        }
    }

    /// Records the `nodes` that `others` lacks, as one change.
    fn add_unmatched_nodes(
        &mut self,
        sign: Sign,
        nodes: &[NodeSetup],
        others: &FlatMap<&str, &NodeSetup>,
    ) {
        let names: Vec<String> = nodes
            .iter()
            .filter(|node| !others.contains_key(node.name.as_str()))
            .map(|node| node.name.clone())
            .collect();
        if !names.is_empty() {
            let noun = if names.len() == 1 { "node" } else { "nodes" };
            self.add(sign, format!("{noun} {}", listed(&names)));
        }
    }

    fn compare_steps(&mut self, a: &[StepText], b: &[StepText]) {
        let StepDifferences {
            removed,
            mut added,
            moved,
        } = StepDifferences::between(a, b);

        // Report a step that only the first scenario has as changed if the second has a similar
        // command at the same time. Otherwise report it as removed.
        for step in removed {
            if let Some(index) = added.iter().position(|other| other.at == step.at)
                && let Some(edit) = describe_edit(&step.words, &added[index].words)
            {
                added.remove(index);
                self.add_step(Sign::Changed, step.at, &edit);
            } else {
                self.add_step(Sign::Removed, step.at, &step.words);
            }
        }

        for step in added {
            self.add_step(Sign::Added, step.at, &step.words);
        }
        for (later_ns, steps) in moved {
            self.add_moved_steps(later_ns, &steps);
        }
    }

    fn add_step(&mut self, sign: Sign, at: SimTime, words: &str) {
        self.add(sign, format!("at {at}  {}", self.quote(words)));
    }

    /// Records the steps that have moved by the same time, as one change.
    fn add_moved_steps(&mut self, later_ns: i128, steps: &[Both<&StepText>]) {
        let text = if let [Both { a, b }] = steps {
            format!("{}: at {} → at {}", self.quote(&a.words), a.at, b.at)
        } else {
            let shift = format_duration(u64::try_from(later_ns.unsigned_abs()).unwrap_or(u64::MAX));
            let direction = if later_ns > 0 { "later" } else { "earlier" };
            format!("{} steps {shift} {direction}", steps.len())
        };
        self.add(Sign::Changed, text);
    }
}

/// The steps in which two scenarios differ.
struct StepDifferences<'s> {
    removed: Vec<&'s StepText>,
    added: Vec<&'s StepText>,
    /// The steps that only moved to another time, by how many nanoseconds later they come.
    moved: FlatMap<i128, Vec<Both<&'s StepText>>>,
}

impl<'s> StepDifferences<'s> {
    /// Sorts the steps that only one scenario has into removed, added and moved ones. A step has
    /// moved if `b` has the same words at another time.
    fn between(a: &'s [StepText], b: &'s [StepText]) -> Self {
        let mut new_by_words: FlatMap<&str, VecDeque<&StepText>> = FlatMap::new();
        for step in unmatched_steps(b, a) {
            new_by_words.entry(&step.words).or_default().push_back(step);
        }

        let mut moved: FlatMap<i128, Vec<Both<&StepText>>> = FlatMap::new();
        let mut removed = Vec::new();
        for old in unmatched_steps(a, b) {
            let with_same_words = new_by_words.get_mut(old.words.as_str());
            match with_same_words.and_then(VecDeque::pop_front) {
                Some(new) => {
                    let shift_ns = i128::from(new.at.0) - i128::from(old.at.0);
                    moved
                        .entry(shift_ns)
                        .or_default()
                        .push(Both { a: old, b: new });
                }
                None => removed.push(old),
            }
        }

        let mut added: Vec<&StepText> = new_by_words.into_values().flatten().collect();
        added.order_by_key(|step| step.at);
        Self {
            removed,
            added,
            moved,
        }
    }
}

/// Returns the `steps` that `others` lacks, or has less often.
fn unmatched_steps<'s>(steps: &'s [StepText], others: &[StepText]) -> Vec<&'s StepText> {
    let mut counts: FlatMap<&StepText, usize> = FlatMap::new();
    for other in others {
        *counts.entry(other).or_default() += 1;
    }

    let mut unmatched = Vec::new();
    for step in steps {
        match counts.get_mut(&step) {
            Some(count) if *count > 0 => *count -= 1,
            _ => unmatched.push(step),
        }
    }
    unmatched
}

/// Describes how the arguments of two commands differ, leaving out the words that both begin and
/// end with. Returns `None` unless their first three words are equal.
fn describe_edit(a: &str, b: &str) -> Option<String> {
    let [a, b]: [Vec<&str>; 2] = [a, b].map(|line| line.split_whitespace().collect());
    let mut prefix_length = a.iter().zip(&b).take_while(|(a, b)| a == b).count();
    let suffix_length_max = a.len().min(b.len()) - prefix_length;
    let ends = a.iter().rev().zip(b.iter().rev());
    let suffix_length = ends
        .take(suffix_length_max)
        .take_while(|(a, b)| a == b)
        .count();
    if prefix_length < NAME_WORD_COUNT {
        return None;
    }

    let name = a[..NAME_WORD_COUNT].join(" ");
    // Show a changed value together with its flag.
    if prefix_length > NAME_WORD_COUNT && a[prefix_length - 1].starts_with('-') {
        prefix_length -= 1;
    }

    let [old, new] = [&a, &b].map(|line| line[prefix_length..line.len() - suffix_length].join(" "));
    Some(match (old.as_str(), new.as_str()) {
        ("", new) => format!("{name} with {new}"),
        (old, "") => format!("{name} without {old}"),
        (old, new) => format!("{name}: {old} → {new}"),
    })
}

/// Formats the value of an added or removed entry in parentheses. Returns an empty string if it is
/// empty or too long.
fn entry_details(value: &Value) -> String {
    let mut value = value.clone();
    if let Value::Object(fields) = &mut value {
        fields.remove("name");
    }
    match format_value(&value) {
        text if text.is_empty() || text.chars().count() > VALUE_LENGTH_MAX => String::new(),
        text => format!(" ({text})"),
    }
}

/// Formats a value as in `after 2s, code 1`.
fn format_value(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Array(items) => items
            .iter()
            .map(format_value)
            .collect::<Vec<_>>()
            .join(", "),
        Value::Object(fields) => fields
            .iter()
            .map(|(key, value)| format!("{key} {}", format_value(value)))
            .collect::<Vec<_>>()
            .join(", "),
        _ => value.to_string(),
    }
}

fn format_value_or(value: Option<&Value>, default: &str) -> String {
    value.map_or_else(|| default.to_owned(), format_value)
}

fn nodes_by_name(nodes: &[NodeSetup]) -> FlatMap<&str, &NodeSetup> {
    nodes
        .iter()
        .map(|node| (node.name.as_str(), node))
        .collect()
}

/// Returns the name and the text of each field by which nodes are compared.
fn node_fields(node: &NodeSetup) -> [(&'static str, String); 12] {
    let platform = format!("{}/{}", node.platform.os, node.platform.architecture);
    let ports_taken: Vec<String> = node.ports_taken.iter().map(u32::to_string).collect();
    let memory = binary_size(node.memory_bytes.max(0).unsigned_abs());
    let place = if node.joined {
        "in the swarm"
    } else {
        "outside"
    };

    [
        ("role", node.role.to_string()),
        ("availability", node.availability.to_string()),
        ("CPUs", ToString::to_string(&Cpus(node.cpu_nano))),
        ("memory", memory),
        ("labels", format!("{:?}", node.labels)),
        ("engine labels", format!("{:?}", node.engine_labels)),
        ("resources", format!("{:?}", node.generic)),
        ("platform", platform),
        ("plugins", format!("{:?}", node.plugins)),
        ("paths", node.paths.join(", ")),
        ("ports_taken", ports_taken.join(", ")),
        ("place", place.to_owned()),
    ]
}
