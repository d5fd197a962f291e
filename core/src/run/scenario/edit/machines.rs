//! More machines or fewer, as if the cluster had always had that many.

use super::{EditError, MachineCount};
use crate::base::collections::{BTreeSet, CollectTree as _, FlatMap};
use crate::node::traffic::TrafficTarget;
use crate::run::scenario::{
    Action, Claim, Existing, NODE_COUNT_MAX, NodeSetup, ParsedScenario, Selector, default_address,
};
use crate::state::model::{Availability, NodeRole};

/// A label is a zone if its key has one of these words.
const ZONE_WORDS: [&str; 8] = [
    "az",
    "datacenter",
    "dc",
    "rack",
    "region",
    "room",
    "site",
    "zone",
];

/// The number in a new name is padded with zeros to at most so many digits.
const NUMBER_WIDTH_MAX: usize = 9;

/// The keys and values of all zone labels of a machine. A rack stays in its region, so a zone is
/// all such labels together.
type ZoneLabels = Vec<(String, String)>;

/// Whether the key of a label says that its nodes can fail together.
pub(crate) fn is_zone_name(key: &str) -> bool {
    let name = key.to_ascii_lowercase();
    let mut words = name.split(['.', '/', '-', '_']);
    words.any(|word| ZONE_WORDS.contains(&word))
}

/// A new worker like `model`, outside of the swarm. It lacks the labels that mark only that node.
pub(crate) fn twin(scenario: &ParsedScenario, model: &NodeSetup, name: &str) -> NodeSetup {
    let nodes = &scenario.nodes;
    let mut twin = without_unique_labels(scenario, model);

    name.clone_into(&mut twin.name);
    while nodes.iter().any(|it| it.name == twin.name) {
        twin.name.push('2');
    }

    // There are more candidates than nodes, so one of them is free.
    twin.address = (nodes.len()..=2 * nodes.len())
        .map(default_address)
        .find(|address| nodes.iter().all(|it| it.address != *address))
        .unwrap_or_default();

    NodeSetup {
        role: NodeRole::Worker,
        availability: Availability::Active,
        joined: false,
        ..twin
    }
}

/// Copies a machine without the labels whose keys no other machine has.
fn without_unique_labels(scenario: &ParsedScenario, model: &NodeSetup) -> NodeSetup {
    let nodes = &scenario.nodes;
    let mut copy = model.clone();
    copy.labels.retain(|key, _| {
        let labelled_nodes = nodes.iter().filter(|node| node.labels.contains_key(key));
        labelled_nodes.count() > 1
    });
    copy
}

impl ParsedScenario {
    pub(super) fn machine(&self, name: &str) -> Result<&NodeSetup, EditError> {
        let names = self.nodes.iter().map(|it| it.name.as_str());
        let machine = self.nodes.iter().find(|it| it.name == name);
        machine.ok_or_else(|| EditError::unknown("node", name, names))
    }

    /// The machines with a role that are part of the swarm from the start.
    fn members(&self, role: NodeRole) -> impl DoubleEndedIterator<Item = &NodeSetup> + Clone {
        self.nodes
            .iter()
            .filter(move |node| node.role == role && node.joined)
    }

    /// Adds or removes machines, until the swarm has `count` with this role.
    pub(super) fn set_machine_count(
        &mut self,
        role: NodeRole,
        count: MachineCount,
    ) -> Result<(), EditError> {
        let present = self.members(role).count();
        let wanted = match count {
            MachineCount::Total(total) => Some(total as usize),
            MachineCount::More(more) => Some(present.saturating_add(more as usize)),
            MachineCount::Fewer(fewer) => present.checked_sub(fewer as usize),
        };
        let wanted = wanted.ok_or_else(|| {
            EditError::new(
                format!("the cluster has too few {role}s"),
                format!("it has {present}"),
            )
        })?;

        if wanted > present {
            self.grow(role, wanted - present)
        } else {
            self.shrink(role, present - wanted)
        }
    }

    /// Removes the last `count` machines with a role.
    fn shrink(&mut self, role: NodeRole, count: usize) -> Result<(), EditError> {
        // Machines that the scenario names go after all others, and `remove_machines` refuses them.
        let mentions = self.named_machines(|_| true);
        let (named, unnamed): (Vec<_>, Vec<_>) = self
            .members(role)
            .rev()
            .map(|node| node.name.clone())
            .partition(|name| mentions.contains_key(name));
        let leaving = unnamed.into_iter().chain(named).take(count);
        self.remove_machines(&leaving.collect_tree())
    }

    /// Adds copies of the last machine with a role, each in the zone that has the fewest of them.
    fn grow(&mut self, role: NodeRole, count: usize) -> Result<(), EditError> {
        self.check_room_for(count)?;
        let model = self.machine_to_copy(role).ok_or_else(|| {
            EditError::new(
                "no machine is part of a swarm",
                "list them under `cluster.nodes`",
            )
        })?;

        // If the managers are drained to keep tasks off them, so are the new ones.
        let availability = if role == NodeRole::Manager {
            model.availability
        } else {
            Availability::Active
        };
        let template = NodeSetup {
            role,
            availability,
            joined: true,
            ..without_unique_labels(self, model)
        };
        let mut zone_sizes = self.zone_sizes(role);
        let last_name = self.name_to_continue(role, model, &zone_sizes);

        for (name, address) in self.free_identities(&last_name).take(count) {
            let mut node = NodeSetup {
                name,
                address,
                ..template.clone()
            };
            move_to_smallest_zone(&mut node, &mut zone_sizes);
            self.nodes.push(node);
        }
        Ok(())
    }

    /// The last active member with a role, or else the last with the role, or else the last
    /// manager.
    fn machine_to_copy(&self, role: NodeRole) -> Option<&NodeSetup> {
        self.members(role)
            .rfind(|node| node.availability == Availability::Active)
            .or_else(|| self.members(role).next_back())
            .or_else(|| self.members(NodeRole::Manager).next_back())
    }

    /// Counts the members with a role in each zone of the swarm, also in zones that have none.
    fn zone_sizes(&self, role: NodeRole) -> FlatMap<ZoneLabels, usize> {
        let mut sizes: FlatMap<ZoneLabels, usize> = FlatMap::new();
        for node in self.nodes.iter().filter(|node| node.joined) {
            let zone: ZoneLabels = node
                .labels
                .iter()
                .filter(|(key, _)| is_zone_name(key))
                .map(|(key, value)| (key.clone(), value.clone()))
                .collect();
            if zone.is_empty() {
                continue;
            }

            let size = sizes.entry(zone).or_default();
            if node.role == role {
                *size += 1;
            }
        }
        sizes
    }

    /// Returns the name from which new machines are numbered on: that of `model` if the members
    /// with the role form a series, or else one like `worker3`.
    fn name_to_continue(
        &self,
        role: NodeRole,
        model: &NodeSetup,
        zone_sizes: &FlatMap<ZoneLabels, usize>,
    ) -> String {
        let model_stem = stem(&model.name);
        let is_series = self.members(role).all(|it| stem(&it.name) == model_stem);
        // `worker-a` would be a wrong name for a machine in another zone.
        let may_name_zone = !zone_sizes.is_empty() && model_stem == model.name;

        if model.role == role && is_series && !may_name_zone {
            model.name.clone()
        } else {
            format!("{role}{}", self.members(role).count())
        }
    }

    /// Adds a worker with the labels and the resources of a machine. Returns its name.
    pub(super) fn add_worker_like(
        &mut self,
        model: &str,
        joined: bool,
    ) -> Result<String, EditError> {
        self.check_room_for(1)?;
        let model = self.machine(model)?.clone();
        let last_name = if model.role == NodeRole::Worker {
            &model.name
        } else {
            "worker0"
        };

        let (name, address) = self.free_identities(last_name).next().unwrap_or_default();
        let node = NodeSetup {
            name: name.clone(),
            address,
            role: NodeRole::Worker,
            availability: Availability::Active,
            joined,
            ..model
        };
        self.nodes.push(node);
        Ok(name)
    }

    fn check_room_for(&self, count: usize) -> Result<(), EditError> {
        if self.nodes.len().saturating_add(count) > NODE_COUNT_MAX as usize {
            let message = format!("the cluster has more than {NODE_COUNT_MAX} nodes");
            return Err(EditError::new(message, "use fewer"));
        }
        Ok(())
    }

    /// The free names that follow one, such as `node-08` after `node-07`, each with a free address.
    fn free_identities(&self, last_name: &str) -> impl Iterator<Item = (String, String)> + use<> {
        let names: BTreeSet<String> = self.nodes.iter().map(|it| it.name.clone()).collect_tree();
        let addresses: BTreeSet<String> = self
            .nodes
            .iter()
            .map(|node| node.address.clone())
            .collect_tree();

        let (prefix, digits) = last_name.split_at(stem(last_name).len());
        let prefix = prefix.to_owned();
        let width = digits.len().min(NUMBER_WIDTH_MAX);
        // A name without a number counts as the first.
        let last_number = digits.parse::<u32>().map_or(1, u64::from);

        let free_names = (last_number + 1..)
            .map(move |number| format!("{prefix}{number:0width$}"))
            .filter(move |name| !names.contains(name));
        let free_addresses = (self.nodes.len()..)
            .map(default_address)
            .filter(move |address| !addresses.contains(address));
        free_names.zip(free_addresses)
    }

    pub(super) fn remove_machine(&mut self, name: &str) -> Result<(), EditError> {
        self.machine(name)?;
        self.remove_machines(&[name.to_owned()].into_iter().collect_tree())
    }

    /// Removes machines, unless the scenario names one of them or would have no manager left.
    /// A client that enters at several nodes goes on with those that stay.
    fn remove_machines(&mut self, names: &BTreeSet<String>) -> Result<(), EditError> {
        let stays = |name: &String| !names.contains(name);
        if !names.is_empty() && !self.members(NodeRole::Manager).any(|it| stays(&it.name)) {
            return Err(EditError::new(
                "the cluster has no manager",
                "keep at least one",
            ));
        }

        let named = self.named_machines(|entry_nodes| !entry_nodes.iter().any(stays));
        if let Some((name, part)) = names.iter().find_map(|it| named.get_key_value(it)) {
            return Err(EditError::new(
                format!("the cluster cannot do without `{name}`: {part} names it"),
                format!("`crash={name}` lets it fail instead"),
            ));
        }

        self.nodes.retain(|it| stays(&it.name));
        forget_machines(&mut self.existing, names);
        for client in &mut self.traffic {
            if let TrafficTarget::Port { nodes, .. } = &mut client.target {
                nodes.retain(stays);
            }
        }
        Ok(())
    }

    /// Maps each word that may name a machine to where the scenario mentions it, such as "a step".
    /// Of several mentions, the last one is kept. `counts` chooses among the clients that enter at
    /// some nodes.
    fn named_machines(&self, counts: impl Fn(&[String]) -> bool) -> FlatMap<String, &'static str> {
        let mut named = FlatMap::new();
        let mut add_words = |text: &str, part| {
            let words = text.split(|it: char| !it.is_alphanumeric() && !"._-".contains(it));
            // The whole text counts too, because a machine's name may contain such separators.
            named.extend(words.chain([text]).map(|it| (it.to_owned(), part)));
        };

        for step in &self.steps {
            if let Action::Run { on, line } = &step.action {
                add_words(on, "a step");
                add_words(line, "a step");
            }
            for node in step.action.nodes() {
                add_words(&node, "a step");
            }
        }

        for expectation in &self.expectations {
            for node in machines_of(&expectation.claim) {
                add_words(node, "an expectation");
            }
        }

        for client in &self.traffic {
            match &client.target {
                TrafficTarget::Port { nodes, .. } if counts(nodes) => {
                    for node in nodes {
                        add_words(node, "a client");
                    }
                }
                TrafficTarget::Port { .. } => {}
                TrafficTarget::Name { on, .. } => add_words(on, "a client"),
            }
        }

        for image in self.images.values() {
            let nodes_with_times = image.serving.service_time_on.keys();
            for node in image.preloaded_on.iter().chain(nodes_with_times) {
                add_words(node, "an image");
            }
        }

        for choice in self.choices.entries() {
            add_words(&choice.to_string(), "a choice");
        }
        named
    }
}

/// Gives a new machine the labels of the smallest zone, if there are zones, and counts it there.
fn move_to_smallest_zone(node: &mut NodeSetup, zone_sizes: &mut FlatMap<ZoneLabels, usize>) {
    if let Some((zone, size)) = zone_sizes.iter_mut().min_by_key(|(_, size)| **size) {
        node.labels.retain(|key, _| !is_zone_name(key));
        node.labels.extend(zone.iter().cloned());
        *size += 1;
    }
}

/// Drops what an import says about some machines. The scheduler places their tasks anew.
fn forget_machines(existing: &mut Existing, names: &BTreeSet<String>) {
    let stays = |name: &String| !names.contains(name);
    if let Some(tasks) = &mut existing.tasks {
        tasks.retain(|task| stays(&task.node));
    }

    let Some(snapshot) = &mut existing.snapshot else {
        return;
    };
    snapshot.nodes.retain(|name, _| stays(name));
    for service in snapshot.services.values_mut() {
        service
            .tasks
            .retain(|task| task.node.as_ref().is_none_or(stays));

        // An empty list stands for all nodes, so a failure has to go with its last node.
        service
            .failures
            .retain(|failure| failure.nodes.is_empty() || failure.nodes.iter().any(stays));
        for failure in &mut service.failures {
            failure.nodes.retain(stays);
        }
    }
}

/// The machines that a claim names, or on which it is judged.
fn machines_of(claim: &Claim) -> Vec<&str> {
    let machine = match claim.strict() {
        Claim::Placement(claim) => return claim.nodes.iter().flat_map(Selector::names).collect(),
        Claim::Service(claim) => claim.node.as_ref(),
        Claim::Task(claim) => claim.node.as_ref(),
        Claim::Traffic(claim) => claim.node.as_ref(),
        Claim::Node(claim) => Some(&claim.node),
        Claim::Output(claim) => Some(&claim.on),
        Claim::Page(claim) => Some(&claim.on),
        Claim::Quorum(_) | Claim::Tolerant(_) => None,
    };
    machine.map(String::as_str).into_iter().collect()
}

/// A name without the number at its end.
fn stem(name: &str) -> &str {
    name.trim_end_matches(|it: char| it.is_ascii_digit())
}
