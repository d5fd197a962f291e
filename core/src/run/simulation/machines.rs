//! The machines of a run, and what each engine believes about its swarm membership.
//!
//! Upstream: moby `daemon/cluster/noderunner.go`. A machine keeps its name and address; it becomes
//! a different node when it leaves and joins again. An engine's belief can be wrong: it is not told
//! when its node is removed or its swarm no longer exists.
//!
//! Not modelled: powering off machines that are not part of the swarm.

use std::sync::Arc;

use super::setup;
use crate::base::collections::{BTreeMap, CollectTree as _};
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::docker::cli::ClientRelease;
use crate::run::scenario::{NodeSetup, ParsedScenario};
use crate::state::engine::EngineRelease;
use crate::state::engine::Hosts;
use crate::state::engine::bugs::EngineVersion;
use crate::state::model::{Labels, Node, NodeDescription};

/// All machines.
#[derive(Clone, Debug)]
pub(super) struct Machines {
    setups: Arc<[NodeSetup]>,
    /// The setups before any engine was restarted with other labels.
    first_setups: Arc<[NodeSetup]>,
    /// The key `engine` of the cluster.
    engine: Option<EngineRelease>,
    by_name: Arc<BTreeMap<String, usize>>,
    states: Vec<MachineState>,
}

/// A machine, by index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Machine(usize);

/// The changing state of a machine.
#[derive(Clone, Copy, Debug, Default)]
struct MachineState {
    membership: SwarmMembership,
    /// The most recent node of this machine.
    last_node: Option<NodeId>,
}

/// The swarm membership of a machine, as its engine sees it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum SwarmMembership {
    /// Not part of a swarm.
    #[default]
    Outside,
    /// Part of the swarm, as this node.
    Member(NodeId),
    /// Trying to join until `gives_up_at`; after that, the attempt has failed.
    Joining {
        /// When it gives up.
        gives_up_at: SimTime,
    },
}

impl Machines {
    /// Creates the machines of a scenario. `nodes` are the nodes of the machines that are part of
    /// the swarm from the start, in scenario order.
    pub(super) fn new(scenario: &ParsedScenario, nodes: impl IntoIterator<Item = NodeId>) -> Self {
        let setups: Arc<[NodeSetup]> = scenario.nodes.as_slice().into();
        let mut nodes = nodes.into_iter();
        let states = setups.iter().map(|setup| {
            let node = if setup.joined { nodes.next() } else { None };
            MachineState {
                membership: node.map_or(SwarmMembership::Outside, SwarmMembership::Member),
                last_node: node,
            }
        });
        let names = setups.iter().map(|setup| setup.name.clone());

        Self {
            states: states.collect(),
            by_name: Arc::new(names.zip(0..).collect_tree()),
            first_setups: Arc::clone(&setups),
            setups,
            engine: scenario.engines.choice,
        }
    }

    /// Finds a machine by name.
    pub(super) fn find(&self, name: &str) -> Option<Machine> {
        self.by_name.get(name).copied().map(Machine)
    }

    /// The machines that are not part of a swarm.
    pub(super) fn outsiders(&self) -> impl Iterator<Item = Machine> {
        let machines = (0..self.states.len()).map(Machine);
        machines.filter(|&machine| self.membership(machine) == SwarmMembership::Outside)
    }

    /// Finds a machine by name or address.
    pub(super) fn at_address(&self, host: &str) -> Option<Machine> {
        let mut setups = self.setups.iter();
        let index = setups.position(|setup| setup.address == host);
        index.map(Machine).or_else(|| self.find(host))
    }

    /// The machine's definition in the scenario.
    pub(super) fn setup(&self, machine: Machine) -> &NodeSetup {
        &self.setups[machine.0]
    }

    /// Gives an engine these labels, or else those of the scenario. False if it has them already.
    pub(super) fn set_engine_labels(&mut self, machine: Machine, labels: Option<&Labels>) -> bool {
        let labels = labels.unwrap_or(&self.first_setups[machine.0].engine_labels);
        let is_new = *labels != self.setups[machine.0].engine_labels;
        if is_new {
            Arc::make_mut(&mut self.setups)[machine.0]
                .engine_labels
                .clone_from(labels);
        }
        is_new
    }

    /// What the machine reports about itself.
    pub(super) fn description(&self, machine: Machine) -> NodeDescription {
        setup::description(self.setup(machine), self.engine)
    }

    /// The docker client that the machine has.
    pub(super) fn docker_client(&self, machine: Machine) -> ClientRelease {
        let version = self.setup(machine).stated_version_in(self.engine);
        ClientRelease::beside(version.and_then(|it| EngineVersion::parse(&it)))
    }

    /// The node object of one of the machines.
    pub(super) fn new_node(&self, setup: &NodeSetup) -> Node {
        setup::node(setup, self.engine)
    }

    /// The membership of a machine.
    pub(super) fn membership(&self, machine: Machine) -> SwarmMembership {
        self.states[machine.0].membership
    }

    /// The node of a machine, if it is part of the swarm.
    pub(super) fn node(&self, machine: Machine) -> Option<NodeId> {
        match self.membership(machine) {
            SwarmMembership::Member(node) => Some(node),
            SwarmMembership::Outside | SwarmMembership::Joining { .. } => None,
        }
    }

    /// The machine of a node.
    pub(super) fn of_node(&self, node: NodeId) -> Option<Machine> {
        let mut machines = (0..self.states.len()).map(Machine);
        machines.find(|&machine| self.node(machine) == Some(node))
    }

    /// The node of the machine with this name.
    pub(super) fn node_by_name(&self, name: &str) -> Option<NodeId> {
        self.find(name).and_then(|machine| self.node(machine))
    }

    /// The most recent node of a machine.
    pub(super) fn last_node(&self, machine: Machine) -> Option<NodeId> {
        self.states[machine.0].last_node
    }

    /// The id of a machine in the network: its most recent node, or a number that no node has.
    pub(super) fn host(&self, machine: Machine) -> NodeId {
        let outside = || Hosts::outside_id(machine.0);
        self.last_node(machine).unwrap_or_else(outside)
    }

    /// The nodes of all machines that are part of the swarm.
    pub(super) fn members(&self) -> impl Iterator<Item = NodeId> {
        let states = self.states.iter();
        states.filter_map(|state| match state.membership {
            SwarmMembership::Member(node) => Some(node),
            SwarmMembership::Outside | SwarmMembership::Joining { .. } => None,
        })
    }

    /// Changes the membership of a machine.
    pub(super) fn set_membership(&mut self, machine: Machine, membership: SwarmMembership) {
        let state = &mut self.states[machine.0];
        state.membership = membership;
        if let SwarmMembership::Member(node) = membership {
            state.last_node = Some(node);
        }
    }
}
