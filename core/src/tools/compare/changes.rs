//! How two scenarios differ. Compares what each key means, not the text of the files.

use std::fmt::{self, Write as _};

use serde::Serialize;
use serde_json::{Map, Value};

use crate::base::collections::{CollectTree as _, FlatSet};
use crate::base::collections::{FlatMap, StableSort as _, VecDeque};
use crate::base::mask::ValueMask;
use crate::base::time::{SimTime, format_duration};
use crate::base::units::Cpus;
use crate::docker::cli::print::binary_size;
use crate::run::scenario::{NodeSetup, ParsedScenario};
use crate::run::simulation::ENGINE_VERSION;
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
    let mut found = Changes {
        all: Vec::new(),
        masks: [&a.mask, &b.mask],
    };
    let files = [a, b].map(saved_keys);
    let keys: FlatSet<&str> = files
        .iter()
        .flat_map(Map::keys)
        .map(String::as_str)
        .collect();
    let others = keys.into_iter().filter(|it| !FIRST_KEYS.contains(it));
    for key in FIRST_KEYS.into_iter().chain(others) {
        let (values, count) = (files.each_ref().map(|it| it.get(key)), found.all.len());
        if values[0] == values[1] {
            continue;
        }
        found.describe(key, values, [a, b]);
        if found.all.len() == count {
            found.add(Sign::Changed, key.replace('_', " "));
        }
    }
    found.all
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

struct Changes<'s> {
    all: Vec<ScenarioChange>,
    masks: [&'s ValueMask; 2],
}

/// The time and the text of a step.
type StepText = (SimTime, String);

/// The steps of a scenario: commands as they are typed, the others with their keys.
fn steps(scenario: &ParsedScenario, written: Option<&Value>) -> Vec<StepText> {
    let written = written.and_then(Value::as_array);
    let steps = scenario.steps.iter().zip(written.into_iter().flatten());
    let steps = steps.map(|(step, written)| {
        let mut words = String::new();
        for (key, value) in written.as_object().into_iter().flatten() {
            let value = value.as_str().unwrap_or_default().split_whitespace();
            let value = value.collect::<Vec<_>>().join(" ");
            match key.as_str() {
                "at" | "note" => {}
                "run" => words.push_str(&value),
                "on" => words = format!("{value}$ {words}"),
                key => {
                    let _ = write!(words, "{} {value}", key.replace('_', " "));
                }
            }
        }
        (step.at, words)
    });
    steps.collect()
}

impl Changes<'_> {
    /// Returns `text` with the sensitive values of both scenarios masked.
    fn quote(&self, text: &str) -> String {
        self.masks[1].text(&self.masks[0].text(text)).into_owned()
    }

    fn add(&mut self, sign: Sign, text: String) {
        self.all.push(ScenarioChange { sign, text });
    }

    /// Records a change of the setting `name` if `a` and `b` differ. Long values are left out of
    /// its text.
    fn value(&mut self, name: &str, a: &str, b: &str) {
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
    fn describe(&mut self, key: &str, values: [Option<&Value>; 2], [a, b]: [&ParsedScenario; 2]) {
        let noun = match key {
            "timing" => "timing of",
            "images" => "image",
            "files" => "file",
            "environment" => "variable",
            "traffic" => "client",
            NODES => return self.machines(a, b),
            "steps" => return self.steps(&steps(a, values[0]), &steps(b, values[1])),
            _ => {
                let usual = match key {
                    "seed" => "1",
                    "ties" => "by-name",
                    "until" => "nothing is left to do",
                    "overrides" | "choices" => "none",
                    _ if values.iter().flatten().any(|it| it.is_boolean()) => "false",
                    _ => "nothing",
                };
                let [old, new] = values.map(|it| shown(it, usual));
                return self.value(&key.replace('_', " "), &old, &new);
            }
        };
        let [old, new] = values.map(|value| match value {
            Some(Value::Object(entries)) => entries.clone(),
            Some(Value::Array(items)) => (items.iter())
                .filter_map(|it| Some((it.get("name")?.as_str()?.to_owned(), it.clone())))
                .collect_tree(),
            _ => Map::new(),
        });
        self.entries(noun, &old, &new);
    }

    fn machines(&mut self, a: &ParsedScenario, b: &ParsedScenario) {
        self.nodes(&a.nodes, &b.nodes);
        let named = a.engine_versions.keys().chain(b.engine_versions.keys());
        for name in named.collect::<FlatSet<_>>() {
            if [a, b]
                .iter()
                .all(|it| it.nodes.iter().any(|node| node.name == *name))
            {
                let [old, new] = [a, b].map(|it| {
                    it.engine_versions
                        .get(name)
                        .map_or(ENGINE_VERSION, String::as_str)
                });
                self.value(&format!("engine version of {name}"), old, new);
            }
        }
    }

    /// Records the entries that were removed, changed or added between two maps. `noun` says what
    /// they are, as in `image`.
    fn entries(&mut self, noun: &str, a: &Map<String, Value>, b: &Map<String, Value>) {
        for (name, old) in a {
            match (old, b.get(name)) {
                (old, None) => self.add(
                    Sign::Removed,
                    format!("{noun} {name}{}", self.quote(&set(old))),
                ),
                (Value::Object(old), Some(Value::Object(new))) => {
                    let mut keys: Vec<&String> = old.keys().collect();
                    keys.extend(new.keys().filter(|key| !old.contains_key(*key)));
                    for key in keys {
                        let [old, new] = [old, new].map(|of| shown(of.get(key), "nothing"));
                        self.value(&format!("{noun} {name}, {key}"), &old, &new);
                    }
                }
                (old, new) => {
                    let [old, new] = [Some(old), new].map(|value| shown(value, "nothing"));
                    self.value(&format!("{noun} {name}"), &old, &new);
                }
            }
        }
        for (name, new) in b.iter().filter(|(name, _)| !a.contains_key(*name)) {
            self.add(
                Sign::Added,
                format!("{noun} {name}{}", self.quote(&set(new))),
            );
        }
    }

    fn nodes(&mut self, a: &[NodeSetup], b: &[NodeSetup]) {
        let by_name = |nodes| -> FlatMap<&str, &NodeSetup> {
            let nodes: &[NodeSetup] = nodes;
            nodes
                .iter()
                .map(|node| (node.name.as_str(), node))
                .collect()
        };
        let (old, new) = (by_name(a), by_name(b));
        let without = |all: &[NodeSetup], others: &FlatMap<&str, &NodeSetup>| -> Vec<String> {
            let own = all.iter().map(|node| &node.name);
            own.filter(|name| !others.contains_key(name.as_str()))
                .cloned()
                .collect()
        };
        for (sign, names) in [
            (Sign::Removed, without(a, &new)),
            (Sign::Added, without(b, &old)),
        ] {
            let noun = if names.len() == 1 { "node" } else { "nodes" };
            if !names.is_empty() {
                self.add(sign, format!("{noun} {}", listed(&names)));
            }
        }
        for node in a {
            if let Some(other) = new.get(node.name.as_str()) {
                for (what, old, new) in fields(node, other) {
                    self.value(&format!("{what} of {}", node.name), &old, &new);
                }
                // A default address follows from the position of its machine, and moves whenever
                // one is added.
                if a.len() == b.len() {
                    self.value(
                        &format!("address of {}", node.name),
                        &node.address,
                        &other.address,
                    );
                }
            }
        }
    }

    fn steps(&mut self, a: &[StepText], b: &[StepText]) {
        let removed = beyond(a, b);
        let mut by_words: FlatMap<&str, VecDeque<&StepText>> = FlatMap::new();
        for step in beyond(b, a) {
            by_words.entry(&step.1).or_default().push_back(step);
        }
        // Match the steps that only moved to another time.
        let mut moved: FlatMap<i128, Vec<(&StepText, &StepText)>> = FlatMap::new();
        let mut gone = Vec::new();
        for step in removed {
            let same = by_words.get_mut(step.1.as_str());
            match same.and_then(VecDeque::pop_front) {
                Some(same) => {
                    let later_ns = i128::from(same.0.0) - i128::from(step.0.0);
                    moved.entry(later_ns).or_default().push((step, same));
                }
                None => gone.push(step),
            }
        }
        let mut new: Vec<&StepText> = by_words.into_values().flatten().collect();
        new.order_by_key(|step| step.0);
        // Report a step that only the first scenario has as changed if the second has a similar
        // command at the same time. Otherwise report it as removed.
        for step in gone {
            let near = new.iter().position(|other| other.0 == step.0);
            let edit = near.and_then(|near| Some((near, edit(&step.1, &new[near].1)?)));
            let at = step.0;
            match edit {
                Some((near, edit)) => {
                    new.remove(near);
                    self.add(Sign::Changed, format!("at {at}  {}", self.quote(&edit)));
                }
                None => self.add(Sign::Removed, format!("at {at}  {}", self.quote(&step.1))),
            }
        }
        for (at, words) in new {
            self.add(Sign::Added, format!("at {at}  {}", self.quote(words)));
        }
        for (later_ns, steps) in moved {
            let text = match steps.as_slice() {
                [(old, new)] => format!("{}: at {} → at {}", self.quote(&old.1), old.0, new.0),
                steps => {
                    let by = u64::try_from(later_ns.unsigned_abs()).unwrap_or(u64::MAX);
                    let word = if later_ns > 0 { "later" } else { "earlier" };
                    format!("{} steps {} {word}", steps.len(), format_duration(by))
                }
            };
            self.add(Sign::Changed, text);
        }
    }
}

/// The steps of `all` that `others` lacks, or has less often.
fn beyond<'d>(all: &'d [StepText], others: &[StepText]) -> Vec<&'d StepText> {
    let mut counts: FlatMap<&StepText, usize> = FlatMap::new();
    for other in others {
        *counts.entry(other).or_default() += 1;
    }
    let own = all.iter().filter(|one| match counts.get_mut(one) {
        Some(count) if *count > 0 => {
            *count -= 1;
            false
        }
        _ => true,
    });
    own.collect()
}

/// Describes how the arguments of two commands differ, leaving out the words that both begin and
/// end with. Returns `None` unless their first three words are equal.
fn edit(a: &str, b: &str) -> Option<String> {
    let [a, b]: [Vec<&str>; 2] = [a, b].map(|line| line.split_whitespace().collect());
    let mut from = a.iter().zip(&b).take_while(|(a, b)| a == b).count();
    let rest = a.len().min(b.len()) - from;
    let ends = a.iter().rev().zip(b.iter().rev());
    let after = ends.take(rest).take_while(|(a, b)| a == b).count();
    if from < NAME_WORD_COUNT {
        return None;
    }
    let name = a[..NAME_WORD_COUNT].join(" ");
    // Show a changed value together with its flag.
    if from > NAME_WORD_COUNT && a[from - 1].starts_with('-') {
        from -= 1;
    }
    let [old, new] = [&a, &b].map(|line| line[from..line.len() - after].join(" "));
    Some(match (old.as_str(), new.as_str()) {
        ("", new) => format!("{name} with {new}"),
        (old, "") => format!("{name} without {old}"),
        (old, new) => format!("{name}: {old} → {new}"),
    })
}

/// Formats the value of an added or removed entry in parentheses. Returns an empty string if it is
/// empty or too long.
fn set(value: &Value) -> String {
    let mut value = value.clone();
    if let Value::Object(fields) = &mut value {
        fields.remove("name");
    }
    match shown(Some(&value), "") {
        text if text.is_empty() || text.chars().count() > VALUE_LENGTH_MAX => String::new(),
        text => format!(" ({text})"),
    }
}

/// Formats a value as in `after 2s, code 1`. Returns `usual` if there is no value.
fn shown(value: Option<&Value>, usual: &str) -> String {
    let all = |values: Vec<String>| values.join(", ");
    match value {
        None => usual.to_owned(),
        Some(Value::String(text)) => text.clone(),
        Some(Value::Array(values)) => {
            all(values.iter().map(|value| shown(Some(value), "")).collect())
        }
        Some(Value::Object(fields)) => {
            let fields = fields.iter();
            all(fields
                .map(|(key, value)| format!("{key} {}", shown(Some(value), "")))
                .collect())
        }
        Some(value) => value.to_string(),
    }
}

/// The fields in which two nodes differ.
fn fields(a: &NodeSetup, b: &NodeSetup) -> Vec<(&'static str, String, String)> {
    let all = |node: &NodeSetup| {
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
            (
                "platform",
                format!("{}/{}", node.platform.os, node.platform.architecture),
            ),
            ("plugins", format!("{:?}", node.plugins)),
            ("paths", node.paths.join(", ")),
            (
                "ports_taken",
                node.ports_taken
                    .iter()
                    .map(u32::to_string)
                    .collect::<Vec<_>>()
                    .join(", "),
            ),
            ("place", place.to_owned()),
        ]
    };
    let fields = all(a).into_iter().zip(all(b));
    let changed = fields.filter(|(a, b)| a != b);
    changed.map(|((what, a), (_, b))| (what, a, b)).collect()
}
