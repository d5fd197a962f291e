//! Sets any key for a variant, as `--set` does in the text of a file.

use serde_yaml::Value;

use super::EditError;
use crate::base::diagnostic::Diagnostics;
use crate::run::scenario::{ParsedScenario, ScenarioText, Setting};

impl ParsedScenario {
    /// Changes the saved form of the scenario, so that the path means the same after the playground
    /// has saved the file.
    pub(super) fn set_path(&mut self, setting: &Setting) -> Result<(), EditError> {
        let mut saved = serde_yaml::to_value(self.without_variants()).unwrap_or_default();
        let name =
            prepare_node_path(&mut saved, &setting.name).unwrap_or_else(|| setting.name.clone());
        let text = serde_yaml::to_string(&saved).unwrap_or_default();

        let settings = [Setting {
            name,
            value: setting.value.clone(),
        }];
        let (mut changed, _warnings) =
            Self::parse(ScenarioText::new(&text, &settings).for_variant())
                .map_err(|errors| last_error(&errors))?;

        // Keep what the saved form does not have.
        changed.copy_positions_from(self);
        changed.commentary.copy_marks_from(&self.commentary);
        changed.overrides.awaited = std::mem::take(&mut self.overrides.awaited);
        *self = Self {
            fixes_ties: changed.fixes_ties || (self.fixes_ties && setting.name != "ties"),
            mask: self.mask.clone(),
            variants: std::mem::take(&mut self.variants),
            hides_outcomes: self.hides_outcomes,
            ..changed
        };
        Ok(())
    }

    /// Gives steps and expectations their positions in the user's file, which reports cite.
    fn copy_positions_from(&mut self, original: &Self) {
        for (index, step) in self.steps.iter_mut().enumerate() {
            // A changed time moves a step, so its action counts before its index.
            let at_same_index = original.steps.get(index);
            let with_same_action = at_same_index
                .into_iter()
                .chain(&original.steps)
                .find(|candidate| candidate.action == step.action);

            let source = with_same_action.or(at_same_index);
            step.span = source.map(|it| it.span).unwrap_or_default();
        }

        for (expectation, source) in self.expectations.iter_mut().zip(&original.expectations) {
            expectation.span = source.span;
        }
    }
}

/// Returns the last diagnostic, since an error about a setting is placed at the end of the text.
fn last_error(errors: &Diagnostics) -> EditError {
    let last = errors.iter().last();
    let message = last.map_or("", |error| error.message.as_str());
    let help = last
        .and_then(|error| error.help.as_deref())
        .unwrap_or("`swarmlab schema scenario` describes each key");
    EditError::new(message, help)
}

/// The saved form lists all machines under `cluster.nodes`, and merges `w1` and `w2` into a group
/// `w`. Returns the path for that form, and splits a group if the path names one of its machines.
/// Returns `None` if the path is not that of a machine's key.
fn prepare_node_path(saved: &mut Value, path: &str) -> Option<String> {
    // The path is `cluster.LIST.NAME.KEY` or `cluster.LIST.NUMBER.KEY`.
    let (list, below_list) = path.strip_prefix("cluster.")?.split_once('.')?;
    let (name, key) = below_list.split_once('.')?;
    if !matches!(list, "managers" | "workers" | "nodes") {
        return None;
    }
    let nodes = saved
        .get_mut("cluster")?
        .get_mut("nodes")?
        .as_sequence_mut()?;

    if let Ok(number) = name.parse() {
        let index = (0..nodes.len())
            .filter(|&index| belongs_to_list(&nodes[index], list))
            .nth(number)?;
        return Some(format!("cluster.nodes.{index}.{key}"));
    }

    expose_entry(nodes, name)?;
    Some(format!("cluster.nodes.{name}.{key}"))
}

/// Rewrites the saved machines so that the machine or group `name`, if it exists, has an entry of
/// its own. Returns `None` if a group is malformed.
fn expose_entry(nodes: &mut Vec<Value>, name: &str) -> Option<()> {
    let stem = name.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let is_in_group = stem != name && nodes.iter().any(|entry| is_group(entry, stem));
    if is_in_group {
        *nodes = split_groups(nodes, stem)?;
    } else if nodes.iter().all(|it| it["name"] != name)
        && let Some(only) = nodes.iter_mut().find(|it| it["name"] == format!("{name}1"))
    {
        // A group of one machine is saved as that machine. The path needs the group back.
        only["name"] = name.into();
        only["count"] = 1.into();
    }
    Some(())
}

/// Whether an entry of `cluster.nodes` could also be written under the key `list`.
fn belongs_to_list(entry: &Value, list: &str) -> bool {
    match list {
        "managers" => entry["role"] == "manager",
        "workers" => entry["role"] != "manager",
        _ => true,
    }
}

fn is_group(entry: &Value, stem: &str) -> bool {
    entry["name"] == stem && entry["count"].is_u64()
}

/// Replaces the groups called `stem` by an entry for each machine. The numbers go on from one group
/// to the next.
fn split_groups(nodes: &[Value], stem: &str) -> Option<Vec<Value>> {
    let mut entries = Vec::new();
    let mut number = 0;
    for entry in nodes {
        if !is_group(entry, stem) {
            entries.push(entry.clone());
            continue;
        }

        let mut machine = entry.clone();
        let count = machine.as_mapping_mut()?.remove("count")?.as_u64()?;
        for _ in 0..count {
            number += 1;
            machine["name"] = format!("{stem}{number}").into();
            entries.push(machine.clone());
        }
    }
    Some(entries)
}
