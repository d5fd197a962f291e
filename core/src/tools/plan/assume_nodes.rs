//! Labels and names of nodes that stack files ask for.

use crate::base::collections::{BTreeMap, BTreeSet, StableSort as _};
use crate::docker::compose::{self, Purpose};
use crate::run::scenario::{NodeSetup, Scenario};
use crate::shell::HostShells;
use crate::state::constraint::{Constraint, Operator};
use crate::state::model::NodeRole;

/// Gives the nodes of a cluster, of which nothing else is known, the labels and names that the
/// constraints of stack files ask for. Returns what was assumed, or nothing if the files cannot be read.
///
/// If constraints ask for several values of a label, the nodes get them in turn; otherwise all nodes get
/// the value. Workers come first.
pub fn assume_nodes(scenario: &mut Scenario, client: &HostShells, files: &[String]) -> Vec<String> {
    let Ok(config) = compose::load(client, files, Purpose::Deploy) else {
        return Vec::new();
    };
    let mut wanted: BTreeMap<String, BTreeSet<String>> = BTreeMap::default();
    for service in &config.services {
        let Ok(service) = compose::service("", service, &config) else {
            continue;
        };
        for expression in &service.spec.task.placement.constraints {
            let constraint = Constraint::parse(expression);
            let constraint = constraint
                .ok()
                .filter(|it| it.operator() == Operator::Equal);
            if let Some(constraint) = constraint {
                let values = wanted.entry(constraint.key().to_owned()).or_default();
                values.insert(constraint.value().to_owned());
            }
        }
    }
    let mut assumed = Vec::new();
    for (key, values) in wanted {
        let values: Vec<String> = values.into_iter().collect();
        let mut nodes: Vec<&mut NodeSetup> = scenario.nodes.iter_mut().collect();
        nodes.order_by_key(|node| node.role == NodeRole::Manager);
        if key.eq_ignore_ascii_case("node.hostname") {
            let is_new = |name: &&String| nodes.iter().all(|node| node.name != **name);
            let names: Vec<&String> = values.iter().filter(is_new).collect();
            let free = nodes.iter_mut().filter(|node| !values.contains(&node.name));
            for (node, name) in free.zip(names) {
                assumed.push(format!("node {name}"));
                node.name.clone_from(name);
            }
            continue;
        }
        let labels: fn(&mut NodeSetup) -> &mut BTreeMap<String, String>;
        let name = if let Some(name) = strip(&key, "node.labels.") {
            labels = |node| &mut node.labels;
            name
        } else if let Some(name) = strip(&key, "engine.labels.") {
            labels = |node| &mut node.engine_labels;
            name
        } else {
            continue;
        };
        for (node, value) in nodes.into_iter().zip(values.iter().cycle()) {
            labels(node)
                .entry(name.to_owned())
                .or_insert_with(|| value.clone());
        }
        assumed.extend(values.iter().map(|value| format!("label {name}={value}")));
    }
    assumed
}

/// The rest of a key after a prefix in any case.
fn strip<'k>(key: &'k str, prefix: &str) -> Option<&'k str> {
    let (start, rest) = key.split_at_checked(prefix.len())?;
    start.eq_ignore_ascii_case(prefix).then_some(rest)
}
