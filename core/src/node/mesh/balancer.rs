//! The load balancers that an engine sets up for the endpoints that it learns of.
//!
//! Upstream: moby `daemon/libnetwork/{service_common,service_linux}.go`. On the ingress network
//! there is one for each service and set of published ports, so two while an update changes the
//! ports. For a port that both have, the newer one wins. Before 29.7, the second cannot be set up
//! while the first exists, and the backends that arrive meanwhile are never added.

use super::gossip::{BackendCandidate, GossipUpdate, TableChange};
use super::{MeshPort, MeshView, facts_of, target_port};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::SimTime;
use crate::state::context::Context;
use crate::state::engine::bugs::EngineBug;
use crate::state::model::PublishMode;
use crate::state::request_stats::Cause;

/// What a node balances connections to.
#[derive(Clone, Debug, Default)]
pub(crate) struct Balancer {
    /// The indexes of its candidates, oldest first, and whether they take new connections.
    pub(crate) backends: Vec<(usize, bool)>,
    /// Whether the engine knows backends that it has failed to add.
    has_lost_some: bool,
}

/// The state of one of an engine's load balancers.
struct Binding<'f> {
    /// One of its backends, for the service and the ports.
    sample: &'f BackendCandidate,
    count: usize,
    /// The position of the change with which it was set up in the kernel.
    set_up_at: Option<usize>,
}

impl BackendCandidate {
    /// The port of its process behind a published one.
    pub(crate) fn target_port(&self, port: MeshPort, mode: PublishMode) -> Option<u32> {
        target_port(self.ports.published_as(port.0), port, mode)
    }

    fn shares_binding(&self, other: &Self) -> bool {
        self.service == other.service && self.ports.binding == other.ports.binding
    }
}

/// Whether the engine of a node loses backends when the published ports of a service change.
pub(crate) fn loses_changed_ports(context: &Context, node: NodeId) -> bool {
    EngineBug::PortChangeLosesTasks.is_on(context.machine(node))
}

/// The tasks of all services that have published a port, in either mode.
pub(crate) fn publishers(cluster: MeshView<'_>, port: MeshPort) -> Vec<BackendCandidate> {
    let services = cluster.context.own_endpoints();
    let services = services.filter(|(_, it)| it.ports.contains(&port));
    services.flat_map(|(id, _)| facts_of(cluster, id)).collect()
}

impl BackendCandidate {
    /// Whether it is on the ingress network of the entered swarm.
    pub(crate) fn is_on_ingress(&self, context: &Context) -> bool {
        let mut networks = self.task.networks.iter().map(|it| &it.network);
        networks.any(|it| it.spec.ingress && context.store.network(it.id).is_some())
    }
}

impl Balancer {
    /// The balancer of a virtual IP: every backend that the node knows.
    pub(crate) fn of_service(count: usize, news: &[GossipUpdate], now: SimTime) -> Self {
        let mut states = vec![None; count];
        for (place, &(_, index, change)) in past(news, now) {
            apply(&mut states[index], place, change);
        }
        Self::of(states, |_| true)
    }

    /// The balancer of a published port.
    pub(crate) fn of_port(
        facts: &[BackendCandidate],
        news: &[GossipUpdate],
        now: SimTime,
        port: MeshPort,
        loses_changed_ports: bool,
    ) -> Self {
        let target = |fact: &BackendCandidate| fact.target_port(port, PublishMode::Ingress);
        let (mut states, mut is_lost) = (vec![None; facts.len()], vec![false; facts.len()]);
        let mut bindings: Vec<Binding<'_>> = Vec::new();
        // The services whose virtual IP is on the node's interface, and how often the port is
        // opened, by target.
        let mut aliases: FlatSet<ServiceId> = FlatSet::new();
        let mut opened: FlatMap<Option<u32>, u32> = FlatMap::new();
        for (place, &(_, index, change)) in past(news, now) {
            let fact = &facts[index];
            apply(&mut states[index], place, change);
            let found = bindings
                .iter()
                .position(|it| it.sample.shares_binding(fact));
            let number = found.unwrap_or_else(|| {
                bindings.push(Binding {
                    sample: fact,
                    count: 0,
                    set_up_at: None,
                });
                bindings.len() - 1
            });
            let binding = &mut bindings[number];
            match change {
                TableChange::Added => {
                    binding.count += 1;
                    if binding.set_up_at.is_none()
                        && (aliases.insert(fact.service) || !loses_changed_ports)
                    {
                        binding.set_up_at = Some(place);
                        *opened.entry(target(fact)).or_default() += 1;
                    }
                    is_lost[index] = binding.set_up_at.is_none();
                }
                TableChange::Closed => {}
                TableChange::Removed if binding.count > 1 => binding.count -= 1,
                // The engine also takes down what it has failed to set up, and so what the other
                // one needs.
                TableChange::Removed => {
                    bindings.remove(number);
                    aliases.remove(&fact.service);
                    let count = opened.entry(target(fact)).or_default();
                    *count = count.saturating_sub(1);
                }
            }
        }
        let is_opened = |fact| target(fact).is_some() && opened.get(&target(fact)) > Some(&0);
        let usable = bindings.iter().filter(|it| it.set_up_at.is_some());
        let usable = usable.filter(|it| is_opened(it.sample));
        let winner = usable.max_by_key(|it| it.set_up_at).map(|it| it.sample);
        let has_lost_some = facts.iter().enumerate().any(|(index, fact)| {
            states[index].is_some_and(|(_, is_open)| is_open)
                && target(fact).is_some()
                && (is_lost[index] || !is_opened(fact))
        });
        let is_used = |index: usize| {
            !is_lost[index] && winner.is_some_and(|it| it.shares_binding(&facts[index]))
        };
        Self {
            has_lost_some,
            ..Self::of(states, is_used)
        }
    }

    fn of(states: Vec<Option<(usize, bool)>>, is_used: impl Fn(usize) -> bool) -> Self {
        let states = states.into_iter().enumerate();
        let known = states.filter_map(|(index, state)| Some((state?, index)));
        let mut known: Vec<_> = known.filter(|&(_, index)| is_used(index)).collect();
        known.order();
        Self {
            backends: known
                .into_iter()
                .map(|((_, is_open), index)| (index, is_open))
                .collect(),
            has_lost_some: false,
        }
    }

    /// Why a node has no backend for a new connection, if that is so. `facts` are those that it
    /// should have.
    pub(crate) fn vacancy<'f>(
        &self,
        context: &Context,
        mut facts: impl Iterator<Item = &'f BackendCandidate>,
        at: NodeId,
        now: SimTime,
    ) -> Cause {
        // Gossip that is merely on its way is not to blame.
        let earlier = SimTime(now.0.saturating_sub(crate::base::time::SECOND));
        let serves =
            |it: &BackendCandidate| [earlier, now].map(|at| it.is_open_at(at)) == [Some(true); 2];
        let absence = context.absences.of(at).last();
        if self.has_lost_some {
            Cause::PortChange
        } else if absence.is_some_and(|it| it.wiped_at <= now && now < it.synced_at) {
            Cause::NoEngine
        } else if facts.any(serves) {
            Cause::Gossip
        } else {
            Cause::NoTask
        }
    }
}

fn past(news: &[GossipUpdate], now: SimTime) -> impl Iterator<Item = (usize, &GossipUpdate)> {
    news.iter().take_while(move |it| it.0 <= now).enumerate()
}

/// Changes what is known of a backend: the position of the change that added it, and whether it is
/// open.
fn apply(state: &mut Option<(usize, bool)>, place: usize, change: TableChange) {
    *state = match change {
        TableChange::Added => Some((place, true)),
        TableChange::Closed => state.map(|(place, _)| (place, false)),
        TableChange::Removed => None,
    };
}
