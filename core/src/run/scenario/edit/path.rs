//! Sets any key for a variant, as `--set` does in the text of a file.

use serde_yaml::Value;

use super::EditError;
use crate::run::scenario::{ParsedScenario, ScenarioText, Setting};

impl ParsedScenario {
    /// Changes the saved form of the scenario, so that the path means the same after the playground
    /// has saved the file.
    pub(super) fn set_path(&mut self, setting: &Setting) -> Result<(), EditError> {
        let mut saved = serde_yaml::to_value(self.without_variants()).unwrap_or_default();
        let name = node_path(&mut saved, &setting.name).unwrap_or_else(|| setting.name.clone());
        let text = serde_yaml::to_string(&saved).unwrap_or_default();
        let settings = [Setting {
            name,
            value: setting.value.clone(),
        }];
        let (mut new, _) = Self::parse(ScenarioText::new(&text, &settings)).map_err(|errors| {
            let (message, help) = errors
                .iter()
                .last()
                .map(|it| (it.message.clone(), it.help.clone()))
                .unwrap_or_default();
            EditError::new(
                message,
                help.unwrap_or_else(|| "`swarmlab schema scenario` describes each key".to_owned()),
            )
        })?;
        // Reports cite the lines of the user's file.
        for (index, step) in new.steps.iter_mut().enumerate() {
            let own = self.steps.get(index);
            let same = own
                .into_iter()
                .chain(&self.steps)
                .find(|it| it.action == step.action);
            (step.span, step.place) = same
                .or(own)
                .map(|it| (it.span, it.place))
                .unwrap_or_default();
        }
        for (expectation, own) in new.expectations.iter_mut().zip(&self.expectations) {
            expectation.span = own.span;
        }
        new.overrides.awaited = std::mem::take(&mut self.overrides.awaited);
        *self = Self {
            fixes_ties: new.fixes_ties || (self.fixes_ties && setting.name != "ties"),
            mask: self.mask.clone(),
            variants: std::mem::take(&mut self.variants),
            hides_outcomes: self.hides_outcomes,
            ..new
        };
        Ok(())
    }
}

/// The saved form lists all machines under `cluster.nodes`, and merges `w1` and `w2` into a group
/// `w`. Returns the path for that form, and splits a group if the path names one of its machines.
fn node_path(saved: &mut Value, path: &str) -> Option<String> {
    let (list, rest) = path.strip_prefix("cluster.")?.split_once('.')?;
    let (name, key) = rest
        .split_once('.')
        .filter(|_| matches!(list, "managers" | "workers" | "nodes"))?;
    let nodes = saved
        .get_mut("cluster")?
        .get_mut("nodes")?
        .as_sequence_mut()?;
    if let Ok(number) = name.parse() {
        let has_role = |&index: &usize| {
            list == "nodes" || (list == "managers") == (nodes[index]["role"] == "manager")
        };
        return Some(format!(
            "cluster.nodes.{}.{key}",
            (0..nodes.len()).filter(has_role).nth(number)?
        ));
    }
    let stem = name.trim_end_matches(|it: char| it.is_ascii_digit());
    if let Some(index) = nodes
        .iter()
        .position(|it| stem != name && it["name"] == stem && it["count"].is_u64())
    {
        let mut node = nodes[index].clone();
        let count = node.as_mapping_mut()?.remove("count")?.as_u64()?;
        nodes.splice(
            index..=index,
            (1..=count).map(|number| {
                node["name"] = format!("{stem}{number}").into();
                node.clone()
            }),
        );
    } else if nodes.iter().all(|it| it["name"] != name)
        && let Some(only) = nodes.iter_mut().find(|it| it["name"] == format!("{name}1"))
    {
        // A group of one machine is saved as that machine.
        (only["name"], only["count"]) = (name.into(), 1.into());
    }
    Some(format!("cluster.nodes.{name}.{key}"))
}
