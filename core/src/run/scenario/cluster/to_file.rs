//! Writes machines in the shortest form that parses to the same machines.

use super::{
    CPU_NANO_DEFAULT, ClusterFile, GenericFile, MEMORY_BYTES_DEFAULT, NodeFile, NodesFile,
    PLATFORM_DEFAULT, default_address,
};
use crate::base::collections::{BTreeMap, FlatMap};
use crate::base::units::{Bytes, Cpus};
use crate::run::scenario::{NodeSetup, ParsedScenario};
use crate::state::engine::ImageBackend;
use crate::state::model::{Availability, GenericResource, NodeRole};

/// Converts machines to the cluster section.
pub(in crate::run::scenario) fn to_file(scenario: &ParsedScenario) -> ClusterFile {
    let nodes = &scenario.nodes;
    let engines = &scenario.engines;
    let mut entries = grouped_entries(scenario);

    // A chosen engine is written exactly and with its store, so that the file keeps its meaning.
    let states_store = engines.choice.is_some() || engines.image_store != ImageBackend::default();
    let mut file = ClusterFile {
        engine: engines.choice.map(|choice| choice.to_string()),
        image_store: states_store.then_some(engines.image_store),
        task_history_limit: scenario.task_history_limit,
        ..ClusterFile::default()
    };

    let has_managers_first = nodes.is_sorted_by(|a, b| a.role >= b.role);
    if has_managers_first && entries.iter().all(is_default_group) {
        // The two counts are enough.
        file.managers = count_with_role(nodes, NodeRole::Manager);
        file.workers = count_with_role(nodes, NodeRole::Worker);
    } else {
        name_single_nodes(&mut entries);
        file.nodes = entries;
    }
    file
}

/// Converts machines to entries of `nodes`. Equal neighbours with consecutive numbers share one.
fn grouped_entries(scenario: &ParsedScenario) -> Vec<NodeFile> {
    let mut entries = Vec::new();
    // The last number that a group has used for each name prefix.
    let mut counters: FlatMap<String, u32> = FlatMap::new();

    for (index, node) in scenario.nodes.iter().enumerate() {
        let mut entry = node_to_file(node, index);
        // The machine's own version can imply another store than the one that the cluster states.
        let store = scenario.image_store_of(node);
        if store != scenario.engines.image_store {
            entry.image_store = Some(store);
        }

        let prefix = node.name.trim_end_matches(|c: char| c.is_ascii_digit());
        let counter = counters.entry(prefix.to_owned()).or_default();
        let has_next_number =
            !prefix.is_empty() && node.name == format!("{prefix}{}", *counter + 1);

        // A group numbers its machines, and cannot give them addresses.
        if has_next_number && entry.address.is_none() {
            *counter += 1;
            entry.name = Some(prefix.to_owned());
            add_to_group(&mut entries, entry);
        } else {
            entry.name = Some(node.name.clone());
            entries.push(entry);
        }
    }
    entries
}

/// Whether an entry says no more than a count such as `workers: 3` does.
fn is_default_group(entry: &NodeFile) -> bool {
    let default_group = NodeFile {
        name: Some(entry.role.unwrap_or_default().as_str().to_owned()),
        count: entry.count,
        role: entry.role,
        ..NodeFile::default()
    };
    entry.count.is_some() && *entry == default_group
}

/// Counts a machine in the last entry if that is a group of equal ones, or else begins a group.
fn add_to_group(entries: &mut Vec<NodeFile>, mut machine: NodeFile) {
    if let Some(last) = entries.last_mut()
        && let Some(count) = last.count
    {
        // Compare everything but the count.
        machine.count = Some(count);
        if *last == machine {
            last.count = Some(count + 1);
            return;
        }
    }

    machine.count = Some(1);
    entries.push(machine);
}

/// The value of `managers` or `workers`. The key is left out if no machine has the role.
fn count_with_role(nodes: &[NodeSetup], role: NodeRole) -> Option<NodesFile> {
    match nodes.iter().filter(|node| node.role == role).count() {
        0 => None,
        count => Some(NodesFile::Count(u32::try_from(count).unwrap_or(u32::MAX))),
    }
}

/// Replaces a group with a single node by the node's full name, unless a later group continues its
/// numbering.
fn name_single_nodes(nodes: &mut [NodeFile]) {
    let mut counters: FlatMap<String, u32> = FlatMap::new();
    for index in 0..nodes.len() {
        let entry = &nodes[index];
        let (Some(prefix), Some(count)) = (&entry.name, entry.count) else {
            continue;
        };
        let counter = counters.entry(prefix.clone()).or_default();
        *counter += count;

        let continues_numbering =
            |later: &NodeFile| later.count.is_some() && later.name == entry.name;
        if count == 1 && !nodes[index + 1..].iter().any(continues_numbering) {
            let full_name = format!("{prefix}{counter}");
            nodes[index].name = Some(full_name);
            nodes[index].count = None;
        }
    }
}

fn generic_to_file(resources: &[GenericResource]) -> BTreeMap<String, GenericFile> {
    let mut generic: BTreeMap<String, GenericFile> = BTreeMap::new();
    for resource in resources {
        match resource {
            GenericResource::Discrete { kind, value } => {
                let amount = u32::try_from(*value).unwrap_or(0);
                generic.insert(kind.clone(), GenericFile::Amount(amount));
            }
            GenericResource::Named { kind, value } => {
                let entry = generic
                    .entry(kind.clone())
                    .or_insert_with(|| GenericFile::Names(Vec::new()));
                if let GenericFile::Names(names) = entry {
                    names.push(value.clone());
                }
            }
        }
    }
    generic
}

/// Converts the machine with this index, without its name and without defaults.
fn node_to_file(node: &NodeSetup, index: usize) -> NodeFile {
    let has_custom_address = !node.address.is_empty() && node.address != default_address(index);
    let platform = format!("{}/{}", node.platform.os, node.platform.architecture);
    let memory = node.memory_bytes.unsigned_abs();

    NodeFile {
        name: None,
        count: None,
        role: (node.role != NodeRole::default()).then_some(node.role),
        address: has_custom_address.then(|| node.address.clone()),
        labels: node.labels.clone(),
        engine_labels: node.engine_labels.clone(),
        engine_version: node.engine_version.clone(),
        image_store: node.image_store,
        cpus: (node.cpu_nano != CPU_NANO_DEFAULT).then_some(Cpus(node.cpu_nano)),
        memory: (memory != MEMORY_BYTES_DEFAULT).then_some(Bytes(memory)),
        generic: generic_to_file(&node.generic),
        platform: (platform != PLATFORM_DEFAULT).then_some(platform),
        availability: (node.availability != Availability::Active).then_some(node.availability),
        plugins: node
            .plugins
            .iter()
            .map(|plugin| format!("{}/{}", plugin.kind, plugin.name))
            .collect(),
        paths: node.paths.clone(),
        ports_taken: node.ports_taken.clone(),
        joined: (!node.joined).then_some(false),
    }
}
