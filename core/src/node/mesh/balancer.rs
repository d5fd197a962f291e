//! The load balancers that an engine sets up for the endpoints that it learns of.
//!
//! Upstream: moby `daemon/libnetwork/{service_common,service_linux}.go`. On the ingress network
//! there is one for each service and set of published ports, so two while an update changes the
//! ports. For a port that both have, the newer one wins. Before 29.7, the second cannot be set up
//! while the first exists, and the backends that arrive meanwhile are never added.

use super::gossip::{BackendCandidate, GossipDelays, GossipUpdate, TableChange, gossip_updates};
use super::{MeshPort, MeshView, candidates_of, target_port};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::{SECOND, SimTime};
use crate::state::context::Context;
use crate::state::engine::bugs::EngineBug;
use crate::state::model::PublishMode;
use crate::state::request_stats::Cause;

/// What a node balances connections to.
#[derive(Clone, Debug, Default)]
pub(crate) struct Balancer {
    /// The balancer's backends, oldest first.
    pub(crate) backends: Vec<BalancedBackend>,
    /// Whether the engine knows backends that it has failed to add.
    has_lost_some: bool,
}

/// A backend that a node has learnt of.
#[derive(Clone, Copy, Debug)]
pub(crate) struct BalancedBackend {
    /// The position of the gossip update that added it.
    added_at: usize,
    /// The backend's index among the candidates.
    pub(crate) index: usize,
    /// Whether the backend takes new connections.
    pub(crate) is_open: bool,
}

/// The state of one of an engine's load balancers.
struct Binding<'f> {
    /// One of its backends, for the service and the ports.
    sample: &'f BackendCandidate,
    backend_count: usize,
    /// The position of the gossip update with which it was set up in the kernel.
    set_up_at: Option<usize>,
}

/// Replays what an engine sets up in the kernel for one published port.
struct IngressReplay<'c> {
    port: MeshPort,
    loses_changed_ports: bool,
    bindings: Vec<Binding<'c>>,
    /// The services whose virtual IP is on the node's interface.
    aliases: FlatSet<ServiceId>,
    /// How often the port is opened, by target port.
    open_counts: FlatMap<Option<u32>, u32>,
}

impl<'c> IngressReplay<'c> {
    fn new(port: MeshPort, loses_changed_ports: bool) -> Self {
        Self {
            port,
            loses_changed_ports,
            bindings: Vec::new(),
            aliases: FlatSet::new(),
            open_counts: FlatMap::new(),
        }
    }

    fn target_port(&self, candidate: &BackendCandidate) -> Option<u32> {
        candidate.target_port(self.port, PublishMode::Ingress)
    }

    /// The index of the binding of a backend, which is created if necessary.
    fn binding_index(&mut self, candidate: &'c BackendCandidate) -> usize {
        let existing = self
            .bindings
            .iter()
            .position(|binding| binding.sample.shares_binding(candidate));
        existing.unwrap_or_else(|| {
            self.bindings.push(Binding {
                sample: candidate,
                backend_count: 0,
                set_up_at: None,
            });
            self.bindings.len() - 1
        })
    }

    /// Adds a backend with the gossip update at `position`. False if its binding cannot be set up.
    fn add(&mut self, candidate: &'c BackendCandidate, position: usize) -> bool {
        let index = self.binding_index(candidate);
        let binding = &mut self.bindings[index];
        binding.backend_count += 1;
        if binding.set_up_at.is_some() {
            return true;
        }

        let is_new_alias = self.aliases.insert(candidate.service);
        if !is_new_alias && self.loses_changed_ports {
            return false;
        }

        binding.set_up_at = Some(position);
        let target = self.target_port(candidate);
        *self.open_counts.entry(target).or_default() += 1;
        true
    }

    /// Removes a backend, and with the last one its binding.
    fn remove(&mut self, candidate: &'c BackendCandidate) {
        let index = self.binding_index(candidate);
        let binding = &mut self.bindings[index];
        if binding.backend_count > 1 {
            binding.backend_count -= 1;
            return;
        }

        // The engine also takes down a binding that it has failed to set up, and with it what the
        // other binding of the service needs.
        self.bindings.remove(index);
        self.aliases.remove(&candidate.service);
        let target = self.target_port(candidate);
        let count = self.open_counts.entry(target).or_default();
        *count = count.saturating_sub(1);
    }

    /// Whether the port is open towards the target port of a backend.
    fn is_opened(&self, candidate: &BackendCandidate) -> bool {
        let target = self.target_port(candidate);
        target.is_some()
            && self
                .open_counts
                .get(&target)
                .is_some_and(|&count| count > 0)
    }

    /// The binding that gets the connections: the newest one that works.
    fn active_binding(&self) -> Option<&Binding<'c>> {
        self.bindings
            .iter()
            .filter(|binding| binding.set_up_at.is_some() && self.is_opened(binding.sample))
            .max_by_key(|binding| binding.set_up_at)
    }
}

impl BackendCandidate {
    /// The port of its process behind a published one.
    pub(crate) fn target_port(&self, port: MeshPort, mode: PublishMode) -> Option<u32> {
        let (number, _) = port;
        target_port(self.ports.published_as(number), port, mode)
    }

    /// Whether the task is on the ingress network of the entered swarm.
    pub(crate) fn is_on_ingress(&self, context: &Context) -> bool {
        let mut networks = self.task.networks.iter().map(|it| &it.network);
        networks.any(|it| it.spec.ingress && context.store.network(it.id).is_some())
    }

    fn shares_binding(&self, other: &Self) -> bool {
        self.service == other.service && self.ports.binding == other.ports.binding
    }
}

/// Whether the engine of a node loses backends when the published ports of a service change.
pub(crate) fn loses_changed_ports(context: &Context, node: NodeId) -> bool {
    EngineBug::PortChangeLosesTasks.is_on(context.machine(node))
}

/// Whether [`EngineBug::PortChangeLosesTasks`] now keeps a task out of the routing mesh of a node.
pub(crate) fn has_lost_backends(cluster: MeshView<'_>) -> bool {
    let context = cluster.context;
    let mut ports = context.own_endpoints().flat_map(|(_, it)| it.ports.iter());
    ports.any(|&port| {
        let mut candidates = publishers(cluster, port);
        candidates.retain(|it| it.is_on_ingress(context));
        // Most ports have never changed, which spares the replay of their gossip on each node.
        if candidates
            .iter()
            .all(|it| it.shares_binding(&candidates[0]))
        {
            return false;
        }

        let nodes = context.store.nodes().map(|node| node.id);
        nodes
            .filter(|&node| loses_changed_ports(context, node))
            .any(|node| {
                let delays = &mut GossipDelays::default();
                let updates = gossip_updates(context, &candidates, node, delays);
                Balancer::of_port(&candidates, &updates, context.now, port, true).has_lost_some
            })
    })
}

/// The tasks of all services that have published a port, in either mode.
pub(crate) fn publishers(cluster: MeshView<'_>, port: MeshPort) -> Vec<BackendCandidate> {
    cluster
        .context
        .own_endpoints()
        .filter(|(_, endpoints)| endpoints.ports.contains(&port))
        .flat_map(|(id, _)| candidates_of(cluster, id))
        .collect()
}

impl Balancer {
    /// The balancer of a virtual IP: every backend that the node knows.
    pub(crate) fn of_service(
        candidate_count: usize,
        updates: &[GossipUpdate],
        now: SimTime,
    ) -> Self {
        let mut listed = vec![None; candidate_count];
        for (position, update) in received_by(updates, now) {
            apply(&mut listed, position, update);
        }
        Self {
            backends: oldest_first(listed.into_iter().flatten().collect()),
            has_lost_some: false,
        }
    }

    /// Builds the balancer of a published port, by replaying the gossip received until `now`.
    /// `loses_changed_ports` says whether the engine has [`EngineBug::PortChangeLosesTasks`].
    pub(crate) fn of_port(
        candidates: &[BackendCandidate],
        updates: &[GossipUpdate],
        now: SimTime,
        port: MeshPort,
        loses_changed_ports: bool,
    ) -> Self {
        let mut listed = vec![None; candidates.len()];
        let mut is_lost = vec![false; candidates.len()];
        let mut ingress = IngressReplay::new(port, loses_changed_ports);
        for (position, update) in received_by(updates, now) {
            apply(&mut listed, position, update);
            let candidate = &candidates[update.index];
            match update.change {
                TableChange::Added => is_lost[update.index] = !ingress.add(candidate, position),
                // A closed backend still counts for its binding.
                TableChange::Closed => {}
                TableChange::Removed => ingress.remove(candidate),
            }
        }

        // The engine's bug loses a backend in two ways: it was never added, or its port was closed
        // with another binding.
        let has_lost_some = listed.iter().flatten().any(|backend| {
            let candidate = &candidates[backend.index];
            let should_serve = backend.is_open && ingress.target_port(candidate).is_some();
            should_serve && (is_lost[backend.index] || !ingress.is_opened(candidate))
        });

        let active = ingress.active_binding();
        let used = listed.into_iter().flatten().filter(|backend| {
            let candidate = &candidates[backend.index];
            !is_lost[backend.index] && active.is_some_and(|it| it.sample.shares_binding(candidate))
        });
        Self {
            backends: oldest_first(used.collect()),
            has_lost_some,
        }
    }

    /// The tasks of its backends, oldest first, and whether each takes new connections.
    pub(super) fn tasks(
        &self,
        candidates: &[BackendCandidate],
    ) -> impl DoubleEndedIterator<Item = (TaskId, bool)> {
        self.backends
            .iter()
            .map(move |backend| (candidates[backend.index].task.id, backend.is_open))
    }

    /// Why a node has no backend for a new connection, if that is so. `candidates` are the backends
    /// that it should have.
    pub(crate) fn why_no_backend<'f>(
        &self,
        context: &Context,
        mut candidates: impl Iterator<Item = &'f BackendCandidate>,
        node: NodeId,
        now: SimTime,
    ) -> Cause {
        // Gossip that is merely on its way is not to blame.
        let earlier = SimTime(now.0.saturating_sub(SECOND));
        let serves = |candidate: &BackendCandidate| {
            candidate.is_open_at(earlier) && candidate.is_open_at(now)
        };

        let absence = context.absences.of(node).last();
        if self.has_lost_some {
            Cause::PortChange
        } else if absence.is_some_and(|it| it.wiped_at <= now && now < it.synced_at) {
            Cause::NoEngine
        } else if candidates.any(serves) {
            Cause::Gossip
        } else {
            Cause::NoTask
        }
    }
}

/// The updates that have arrived by a time, with their positions.
fn received_by(
    updates: &[GossipUpdate],
    now: SimTime,
) -> impl Iterator<Item = (usize, &GossipUpdate)> {
    updates
        .iter()
        .take_while(move |update| update.at <= now)
        .enumerate()
}

/// Applies the update at `position` to what a node lists for each candidate.
fn apply(listed: &mut [Option<BalancedBackend>], position: usize, update: &GossipUpdate) {
    let index = update.index;
    listed[index] = match update.change {
        TableChange::Added => Some(BalancedBackend {
            added_at: position,
            index,
            is_open: true,
        }),
        TableChange::Closed => listed[index].map(|backend| BalancedBackend {
            is_open: false,
            ..backend
        }),
        TableChange::Removed => None,
    };
}

fn oldest_first(mut backends: Vec<BalancedBackend>) -> Vec<BalancedBackend> {
    backends.order_by_key(|backend| backend.added_at);
    backends
}
