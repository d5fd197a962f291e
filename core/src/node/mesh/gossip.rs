//! What an engine knows of the endpoints of tasks, and since when.
//!
//! Upstream: moby `daemon/libnetwork/networkdb/cluster.go`. An engine knows its own endpoints at
//! once, and those of others after a few rounds of gossip. While two engines do not hear each
//! other, what they knew stays as it is, until one declares the other dead and hides its endpoints.
//! All of this follows from the lives of the containers, the absences of the engines and the cuts
//! of the network, so it is computed on demand and needs no events.
//!
//! Not modelled: gossip that is lost in a short cut, and only arrives with the next bulk sync.

use std::sync::Arc;

use super::MeshView;
use crate::base::collections::{FlatMap, FlatSet, Outlined, StableSort as _};
use crate::base::ids::{NetworkId, NodeId, ServiceId, TaskId};
use crate::base::rng::Stream;
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::node::agent::Reception;
use crate::state::context::Context;
use crate::state::endpoints::{EndpointRow, RowPorts};
use crate::state::model::{Task, TaskState};
use crate::state::network::Partition;
use crate::state::registry::image_of;

/// Interval at which nodes pass on gossip.
const GOSSIP_PERIOD_NS: u64 = 200 * MILLISECOND;
/// Number of nodes that each node passes it on to.
const GOSSIP_REACH: usize = 4;
/// Time until the probes of a silent engine have failed.
const PROBE_NS: u64 = 1_500 * MILLISECOND;
/// How long it is then suspected, in a swarm of up to ten nodes.
const SUSPICION_NS: u64 = 4 * SECOND;
/// An isolated engine needs this much longer, since it has to probe every peer itself.
const ISOLATION_NS: u64 = 2 * SECOND;
/// Time until an engine that was declared dead is found again.
const RECONNECT_NS: u64 = 700 * MILLISECOND;

/// A change to a backend table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum TableChange {
    Added,
    Closed,
    Removed,
}

/// When a node learns of a change, and the index of the candidate that has changed.
pub(crate) type GossipUpdate = (SimTime, usize, TableChange);

/// A task as a potential backend.
#[derive(Clone, Debug)]
pub(crate) struct BackendCandidate {
    /// The task as its node received it.
    pub(crate) task: Arc<Task>,
    pub(super) ports: Arc<RowPorts>,
    pub(crate) service: ServiceId,
    pub(crate) node: NodeId,
    /// Whether its node has power.
    pub(crate) is_up: bool,
    pub(crate) is_paused: bool,
    /// When it starts to receive connections, if ever.
    serves_at: Option<SimTime>,
    /// When it stops receiving new ones.
    leaves_at: Option<SimTime>,
    /// When its process accepts connections.
    pub(crate) reception: Reception,
}

impl PartialEq for BackendCandidate {
    fn eq(&self, other: &Self) -> bool {
        let key = |it: &Self| {
            (
                it.task.id,
                it.is_up,
                it.is_paused,
                it.serves_at,
                it.leaves_at,
                it.reception,
            )
        };
        key(self) == key(other)
    }
}

impl BackendCandidate {
    /// None if its process has not been started.
    fn of(cluster: MeshView<'_>, service: ServiceId, row: &EndpointRow) -> Option<Self> {
        let image = image_of(&cluster.context.settings, &row.task.spec);
        let container = cluster.agents.get(row.node)?.container(row.task.id);
        let live = container.and_then(|it| {
            let reception = it.reception(image.map(|image| &image.serving))?;
            Some((it.serves_from(), it.leaves_at, reception))
        });
        let past = row.past.map(|past| {
            let reception = Reception {
                starts_at: past.started_at,
                listens_at: past.started_at,
                closes_at: past.ends_at,
                cuts_at: past.ends_at,
                ends_at: past.ends_at,
            };
            (past.serves_at, past.leaves_at, reception)
        });
        let (serves_at, leaves_at, reception) = live.or(past)?;
        Some(Self {
            task: Arc::clone(&row.task),
            ports: Arc::clone(&row.ports),
            service,
            node: row.node,
            is_up: cluster.agents.has_power(row.node),
            is_paused: container.is_some_and(|it| it.is_paused_at(cluster.context.now)),
            serves_at,
            leaves_at,
            reception,
        })
    }

    pub(crate) fn is_on(&self, network: NetworkId) -> bool {
        self.task.networks.iter().any(|it| it.network.id == network)
    }

    /// Whether it takes new connections; none if it is no backend.
    pub(crate) fn is_open_at(&self, at: SimTime) -> Option<bool> {
        (self.serves_at? <= at && at < self.reception.ends_at)
            .then(|| self.leaves_at.is_none_or(|leaves_at| at < leaves_at))
    }
}

/// The tasks of a service whose processes have been started, in order of creation.
pub(crate) fn facts_of(
    cluster: MeshView<'_>,
    service: ServiceId,
) -> impl Iterator<Item = BackendCandidate> {
    let endpoints = cluster.context.endpoints.of(service).into_iter();
    let rows = endpoints.flat_map(|it| it.rows.values());
    Outlined(rows.filter_map(move |row| BackendCandidate::of(cluster, service, row)))
}

/// The gossip delay of each task's changes to one node, computed on demand.
#[derive(Clone, Debug, Default)]
pub(crate) struct Delays(FlatMap<TaskId, u64>);

/// A period in which a node learns nothing about the endpoints of another, or about its own.
#[derive(Clone, Copy)]
struct Deafness {
    from: SimTime,
    /// From when it no longer lists them.
    drops_at: SimTime,
    until: SimTime,
}

/// The periods in which the engine on `at` learns nothing of `owner`. Its own absences come first:
/// an engine that does not run drops no peers.
fn deafness(context: &Context, at: NodeId, owner: NodeId) -> Vec<Deafness> {
    let own = context.absences.of(at).iter().map(|it| Deafness {
        from: it.from,
        drops_at: it.wiped_at,
        until: if at == owner {
            it.back_at
        } else {
            it.synced_at
        },
    });
    if at == owner {
        return own.collect();
    }
    let silence_ns = silence_ns(context.store.node_count());
    let silence = |from: SimTime, until: SimTime, after_ns: u64| Deafness {
        from,
        drops_at: from + after_ns,
        until: until
            + if from + after_ns < until {
                RECONNECT_NS
            } else {
                0
            },
    };
    let absences = context.absences.of(owner).iter();
    let absences = absences.map(|it| {
        silence(
            it.from,
            it.back_at,
            if it.is_announced { 0 } else { silence_ns },
        )
    });
    let cuts = context.network.gossip_cuts(at, owner);
    let cuts = cuts.map(|(from, until, is_isolated)| {
        silence(
            from,
            until,
            silence_ns + if is_isolated { ISOLATION_NS } else { 0 },
        )
    });
    let mut others: Vec<Deafness> = absences.chain(cuts).collect();
    others.order_by_key(|it| it.from);
    own.chain(others).collect()
}

/// A time without end so far, in which the other engines hear nothing from a node.
#[derive(Clone, Copy)]
pub(crate) struct GossipSilence {
    pub(crate) from: SimTime,
    /// When they drop its tasks from their load balancers.
    pub(crate) drops_at: SimTime,
}

impl GossipSilence {
    pub(crate) fn of(context: &Context, node: NodeId) -> Option<Self> {
        let starts = [
            context.absences.absent_from(node),
            context.network.gossip_cut_since(node),
        ];
        let from = starts.into_iter().flatten().min()?;
        let drops_at = from + silence_ns(context.store.node_count());
        Some(Self { from, drops_at })
    }
}

/// Returns the services with a task that other nodes of its overlay network have dropped, because
/// gossip declared its node failed, and that is still running now that the node is back.
pub(crate) fn rejoined_services(context: &Context) -> FlatSet<ServiceId> {
    let silence_ns = silence_ns(context.store.node_count());
    let freezes = context.absences.ended_freezes();
    let freezes = freezes.map(|(node, from, until)| (Partition::of_node(node), from, until));
    let cuts = context.network.ended_gossip_cuts();
    let cuts = cuts.map(|(cut, from, until)| (cut.clone(), from, until));
    let mut services = FlatSet::new();
    for (cut, from, until) in cuts.chain(freezes) {
        if until.since(from) <= silence_ns {
            continue;
        }
        // Each member of a network comes with the side of the cut that it was on.
        let members = || {
            let tasks = context.store.tasks();
            let running = tasks.filter(|it| it.status.state == TaskState::Running);
            let sided = running.filter_map(|it| Some((it, cut.side_of(it.node_id?)?)));
            sided.flat_map(|(task, side)| {
                let networks = task.networks.iter();
                let named = networks.filter(|it| it.address.is_some() && !it.network.spec.ingress);
                named.map(move |it| (task, it.network.id, side))
            })
        };
        let sides: FlatSet<(NetworkId, bool)> = members()
            .map(|(_, network, side)| (network, side))
            .collect();
        let dropped = members().filter(|&(task, network, side)| {
            task.status.timestamp <= until && sides.contains(&(network, !side))
        });
        services.extend(dropped.filter_map(|(task, ..)| task.service_id));
    }
    services
}

/// The time after which a silent engine is declared dead. The suspicion grows with log10 of the
/// number of nodes.
fn silence_ns(node_count: usize) -> u64 {
    let eighths_of_log_2 = (node_count.clamp(1, 65_535) as u128).pow(8).ilog2();
    PROBE_NS + SUSPICION_NS.max(SUSPICION_NS * u64::from(eighths_of_log_2) * 301 / 8_000)
}

/// The last moment up to `at` at which news has arrived; none if the endpoints have been dropped.
fn last_heard(periods: &[Deafness], mut at: SimTime) -> Option<SimTime> {
    while let Some(period) = periods.iter().find(|it| it.from <= at && at < it.until) {
        if period.drops_at <= at {
            return None;
        }
        at = SimTime(period.from.0.checked_sub(1)?);
    }
    Some(at)
}

/// The changes to some backends as a node learns of them, in order of time. It includes those still
/// to come, if nothing else happens.
pub(crate) fn news_of(
    context: &Context,
    facts: &[BackendCandidate],
    at: NodeId,
    delays: &mut Delays,
) -> Vec<GossipUpdate> {
    let (mut news, mut moments) = (Vec::new(), Vec::new());
    for (index, fact) in facts.iter().enumerate() {
        let Some(serves_at) = fact.serves_at else {
            continue;
        };
        let task = fact.task.id;
        let delay_ns = if fact.node == at {
            0
        } else {
            *(delays.0.entry(task)).or_insert_with(|| gossip_ns(context, at, task))
        };
        let periods = deafness(context, at, fact.node);
        let own = [
            Some(serves_at),
            fact.leaves_at,
            Some(fact.reception.ends_at),
        ];
        moments.clear();
        moments.extend(own.into_iter().flatten().map(|it| it + delay_ns));
        moments.extend(periods.iter().flat_map(|it| [it.drops_at, it.until]));
        moments.retain(|it| (serves_at..SimTime::MAX).contains(it));
        moments.order();
        let mut known = None;
        for &moment in &moments {
            let heard = last_heard(&periods, moment).and_then(|it| it.0.checked_sub(delay_ns));
            let seen = heard.and_then(|it| fact.is_open_at(SimTime(it)));
            let changes = [
                (known.is_none() && seen.is_some(), TableChange::Added),
                (known != seen && seen == Some(false), TableChange::Closed),
                (known.is_some() && seen.is_none(), TableChange::Removed),
            ];
            let changes = changes.into_iter().filter(|it| it.0);
            news.extend(changes.map(|(_, change)| (moment, index, change)));
            known = seen;
        }
    }
    news.order();
    news
}

/// The random gossip delay: up to one interval per hop.
fn gossip_ns(context: &Context, at: NodeId, task: TaskId) -> u64 {
    let purpose = format!("gossip of task {} to node {}", task.0, at.0);
    let mut stream = Stream::new(context.settings.seed, &purpose);
    (0..hop_count(context))
        .map(|_| stream.below(GOSSIP_PERIOD_NS))
        .sum()
}

/// The time after which every node has learnt of a change.
pub(crate) fn gossip_max_ns(context: &Context) -> u64 {
    hop_count(context) * GOSSIP_PERIOD_NS
}

/// The number of rounds in which gossip reaches all nodes.
fn hop_count(context: &Context) -> u64 {
    let others = context.store.node_count().saturating_sub(1);
    others
        .checked_ilog(GOSSIP_REACH)
        .map_or(0, |it| u64::from(it) + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_larger_swarm_suspects_a_node_for_longer() {
        let ms = [1, 3, 10, 100, 10_000].map(|nodes| silence_ns(nodes) / MILLISECOND);
        assert_eq!(ms, [5_500, 5_500, 5_500, 9_476, 17_453]);
    }
}
