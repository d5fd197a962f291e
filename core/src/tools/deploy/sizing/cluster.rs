//! Builds copies of a cluster with any number of workers, for `swarmlab size`.

use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::run::scenario::{NodeSetup, ParsedScenario, default_address};
use crate::run::simulation::RunOptions;
use crate::shell::HostShells;
use crate::state::model::{Availability, Labels, NodeRole, SpecEdit};
use crate::tools::advice::remedy::RemedyChange;
use crate::tools::deploy::plan::{Deployment, RequiredNodeAttributes, assume_external, specs_of};

/// A cluster whose number of workers can change.
#[derive(Clone, Debug)]
pub struct ResizableCluster {
    pub(crate) scenario: ParsedScenario,
    /// For a new cluster, the stack files and their variables. The labels and external objects that
    /// they need are assumed to exist. `None` for an existing cluster.
    assumes: Option<HostShells>,
    /// The caller's files and variables. They apply to the new stacks, not to the steps of the
    /// scenario.
    pub(super) caller: Option<HostShells>,
    /// The key of the label that divides a new cluster into three zones.
    zone: Option<String>,
    pub(crate) options: RunOptions,
}

/// The zones of a new cluster.
const ZONES: [&str; 3] = ["a", "b", "c"];

impl ResizableCluster {
    /// Wraps an existing cluster. Workers are removed from the end, or added as copies of the
    /// existing ones.
    pub fn of(scenario: ParsedScenario, options: &RunOptions) -> Self {
        Self {
            scenario,
            assumes: None,
            caller: None,
            zone: None,
            options: options.clone(),
        }
    }

    /// Treats the cluster as a new one, whose scenario has only the managers and one worker. The
    /// labels and external objects that the stack files require are assumed to exist. With `zone`,
    /// that label divides the nodes into three zones.
    #[must_use]
    pub fn assuming(self, client: HostShells, zone: Option<String>) -> Self {
        Self {
            assumes: Some(client),
            zone,
            ..self
        }
    }

    /// Deploys the stacks with the variables of `caller`. The steps of the scenario keep their own
    /// values.
    #[must_use]
    pub fn deployed_by(self, caller: HostShells) -> Self {
        Self {
            caller: Some(caller),
            ..self
        }
    }

    /// Returns a copy of the cluster with a proposed fix applied, or `None` if its change of nodes
    /// is not possible.
    pub(crate) fn changed(&self, change: &RemedyChange) -> Option<Self> {
        let mut changed = self.clone();
        changed.scenario.edits.extend(change.spec_edits());
        if self.assumes.is_none() {
            change.change_nodes(&mut changed.scenario)?;
        }
        Some(changed)
    }

    /// The files and the environment of the client that deploys.
    pub(super) fn client(&self) -> HostShells {
        let given = self.assumes.as_ref().or(self.caller.as_ref());
        given.cloned().unwrap_or_else(|| self.scenario.client())
    }

    /// Moves the most dispensable workers to the end, where they are removed first. These are the
    /// nodes that are not in `needed` and whose labels other nodes have too.
    pub(super) fn sort_workers(&mut self, needed: &FlatSet<String>) {
        let mut seen: FlatMap<Labels, usize> = FlatMap::default();
        let mut rank = |node: &NodeSetup| {
            let twins = seen.entry(node.labels.clone()).or_default();
            *twins += 1;
            (!needed.contains(&node.name), *twins)
        };

        let nodes = std::mem::take(&mut self.scenario.nodes);
        let mut nodes: Vec<_> = nodes.into_iter().map(|node| (rank(&node), node)).collect();
        nodes.order_by_key(|(rank, _)| *rank);
        self.scenario.nodes = nodes.into_iter().map(|(_, node)| node).collect();
    }

    /// Returns the number of workers of an existing cluster, or `None` for a new one.
    pub(super) fn present_workers(&self) -> Option<usize> {
        self.assumes.is_none().then(|| self.workers().count())
    }

    pub(super) fn managers(&self) -> usize {
        self.scenario.nodes.len() - self.workers().count()
    }

    fn workers(&self) -> impl Iterator<Item = &NodeSetup> {
        let nodes = self.scenario.nodes.iter();
        nodes.filter(|node| node.role == NodeRole::Worker)
    }

    /// The cluster with this many workers.
    pub(super) fn with_workers(&self, count: usize, stacks: &[Deployment]) -> ResizedCluster {
        let mut scenario = self.scenario.clone();
        scenario.nodes.retain(|node| node.role == NodeRole::Manager);
        scenario.nodes.extend(self.workers().take(count).cloned());
        let mut resized = ResizedCluster {
            scenario,
            assumed: Vec::new(),
            added: FlatSet::default(),
        };

        self.add_workers(&mut resized, count);
        resized.forget_tasks_of_removed_nodes();
        if let Some(client) = &self.assumes {
            resized.assume_external_objects(client, stacks);
            resized.assume_node_attributes(client, stacks);
            if let Some(label) = &self.zone {
                resized.assume_zones(label);
            }
        }

        let names = node_names(&resized.scenario.nodes);
        resized.added.retain(|name| names.contains(name));
        resized
    }

    /// Adds copies of the workers, one after the other, until `resized` has `count` workers. A
    /// cluster without workers gets machines like its managers.
    fn add_workers(&self, resized: &mut ResizedCluster, count: usize) {
        let mut originals: Vec<&NodeSetup> = self.workers().collect();
        let present_count = originals.len();
        if originals.is_empty() {
            originals.extend(&self.scenario.nodes);
        }

        let identifying = identifying_labels(&originals);
        let scenario = &mut resized.scenario;
        let mut names: FlatSet<String> = scenario
            .nodes
            .iter()
            .map(|node| node.name.clone())
            .collect();

        for (index, &original) in (present_count..count).zip(originals.iter().cycle()) {
            let mut node = copy_as_worker(original);
            node.name = free_worker_name(index + 1, &names);
            names.insert(node.name.clone());
            resized.added.insert(node.name.clone());

            node.address = default_address(scenario.nodes.len() + originals.len());
            node.labels
                .retain(|key, value| !identifying.contains(&(key, value)));
            scenario.nodes.push(node);
        }
    }
}

/// A copy of the cluster that was resized to a given number of workers.
pub(super) struct ResizedCluster {
    pub(crate) scenario: ParsedScenario,
    /// The assumptions about the cluster, such as `label disk=ssd`.
    pub(super) assumed: Vec<String>,
    /// The added workers to which no service is pinned by hostname or label.
    pub(super) added: FlatSet<String>,
}

impl ResizedCluster {
    /// Forgets the imported tasks of removed workers, so that they are scheduled on other nodes.
    fn forget_tasks_of_removed_nodes(&mut self) {
        let ParsedScenario {
            nodes, existing, ..
        } = &mut self.scenario;
        if let Some(tasks) = &mut existing.tasks {
            let names = node_names(nodes);
            tasks.retain(|task| names.contains(&task.node));
        }
    }

    /// Adds the external objects of the stacks, except for networks that an earlier stack creates.
    fn assume_external_objects(&mut self, client: &HostShells, stacks: &[Deployment]) {
        let mut created = Vec::new();
        for stack in stacks {
            let assumed = assume_external(&mut self.scenario, client, &stack.files, &created);
            self.assumed.extend(assumed);
            let networks = stack.networks(client).created;
            created.extend(networks);
        }
    }

    /// Gives the nodes the labels and other attributes that the services require.
    fn assume_node_attributes(&mut self, client: &HostShells, stacks: &[Deployment]) {
        let mut specs: Vec<_> = stacks
            .iter()
            .flat_map(|it| specs_of(client, &it.stack, &it.files))
            .collect();
        for spec in &mut specs {
            SpecEdit::apply_all(&self.scenario.edits, spec);
        }

        let granted = RequiredNodeAttributes::of(&specs).assign_to(&mut self.scenario.nodes);
        self.assumed.extend(granted.assumed);
        self.added.retain(|it| !granted.pinned.contains(it));
    }

    /// Deals the nodes out to the zones. A node that has the label keeps its value.
    fn assume_zones(&mut self, label: &str) {
        self.assumed
            .push(format!("zones {} with the label {label}", ZONES.join(", ")));
        for (node, zone) in self.scenario.nodes.iter_mut().zip(ZONES.iter().cycle()) {
            node.labels
                .entry(label.to_owned())
                .or_insert_with(|| (*zone).to_owned());
        }
    }
}

/// Copies a machine. A manager's copy is active, even if the manager is drained.
fn copy_as_worker(original: &NodeSetup) -> NodeSetup {
    let mut node = original.clone();
    if node.role == NodeRole::Manager {
        node.role = NodeRole::Worker;
        node.availability = Availability::Active;
    }
    node
}

/// Returns the first name such as `worker3` that is not taken, counting from `first_number`.
fn free_worker_name(first_number: usize, taken: &FlatSet<String>) -> String {
    // The range has more names than are taken, so one is free.
    (first_number..=first_number + taken.len())
        .map(|number| format!("worker{number}"))
        .find(|name| !taken.contains(name))
        .unwrap_or_default()
}

fn node_names(nodes: &[NodeSetup]) -> FlatSet<&String> {
    nodes.iter().map(|node| &node.name).collect()
}

/// Returns the labels that only one of several workers has. They identify that node, so its copies
/// do not get them.
fn identifying_labels<'n>(workers: &[&'n NodeSetup]) -> FlatSet<(&'n String, &'n String)> {
    if workers.len() <= 1 {
        return FlatSet::new();
    }

    let mut counts: FlatMap<(&String, &String), u32> = FlatMap::default();
    for label in workers.iter().flat_map(|node| &node.labels) {
        *counts.entry(label).or_default() += 1;
    }
    counts
        .into_iter()
        .filter(|(_, count)| *count == 1)
        .map(|(label, _)| label)
        .collect()
}
