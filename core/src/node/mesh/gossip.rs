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
use crate::state::endpoints::{EndpointRow, EndpointTimes, RowPorts};
use crate::state::model::{Task, TaskState};
use crate::state::network::{Partition, silence_ns};
use crate::state::registry::image_of;
use crate::state::store::Store;

/// Interval at which nodes pass on gossip.
const GOSSIP_PERIOD_NS: u64 = 200 * MILLISECOND;
/// Number of nodes that each node passes it on to.
const GOSSIP_REACH: usize = 4;
/// An isolated engine needs this much longer, since it has to probe every peer itself.
const ISOLATION_NS: u64 = 2 * SECOND;
/// Time until an engine that was declared dead is found again.
const RECONNECT_NS: u64 = 700 * MILLISECOND;

/// How a task stands in a backend table.
#[derive(Clone, Copy, PartialEq, Eq)]
enum BackendState {
    Absent,
    Open,
    /// The task keeps its connections, but gets no new ones.
    Closed,
}

/// A change to a backend table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum TableChange {
    Added,
    Closed,
    Removed,
}

/// A change that a node learns of. Updates are ordered by time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct GossipUpdate {
    pub(crate) at: SimTime,
    /// The index of the candidate that has changed.
    pub(super) index: usize,
    pub(super) change: TableChange,
}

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
        self.task.id == other.task.id
            && self.is_up == other.is_up
            && self.is_paused == other.is_paused
            && self.serves_at == other.serves_at
            && self.leaves_at == other.leaves_at
            && self.reception == other.reception
    }
}

impl BackendCandidate {
    /// None if its process has not been started.
    fn of(cluster: MeshView<'_>, service: ServiceId, row: &EndpointRow) -> Option<Self> {
        let image = image_of(&cluster.context.settings, &row.task.spec);
        let container = cluster.agents.get(row.node)?.container(row.task.id);

        let (serves_at, leaves_at, reception) = if let Some(container) = container
            && let Some(reception) = container.reception(image.map(|image| &image.serving))
        {
            (container.serves_from(), container.leaves_at, reception)
        } else {
            // The endpoint keeps the times of a container that was removed.
            let past = row.past?;
            (past.serves_at, past.leaves_at, past_reception(&past))
        };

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

    /// Whether the task is a backend that takes new connections.
    pub(crate) fn is_open_at(&self, at: SimTime) -> bool {
        self.state_at(at) == BackendState::Open
    }

    fn state_at(&self, at: SimTime) -> BackendState {
        let has_begun = self.serves_at.is_some_and(|serves_at| serves_at <= at);
        if !has_begun || self.reception.ends_at <= at {
            BackendState::Absent
        } else if self.leaves_at.is_some_and(|leaves_at| leaves_at <= at) {
            BackendState::Closed
        } else {
            BackendState::Open
        }
    }
}

/// The reception of a removed container, which counts as listening for its whole life.
fn past_reception(times: &EndpointTimes) -> Reception {
    Reception {
        starts_at: times.started_at,
        listens_at: times.started_at,
        closes_at: times.ends_at,
        cuts_at: times.ends_at,
        ends_at: times.ends_at,
    }
}

/// The tasks of a service whose processes have been started, in order of creation.
pub(crate) fn candidates_of(
    cluster: MeshView<'_>,
    service: ServiceId,
) -> impl Iterator<Item = BackendCandidate> {
    let endpoints = cluster.context.endpoints.of(service).into_iter();
    let rows = endpoints.flat_map(|it| it.rows.values());
    Outlined(rows.filter_map(move |row| BackendCandidate::of(cluster, service, row)))
}

/// The gossip delay of each task's changes to one node, computed on demand.
#[derive(Clone, Debug, Default)]
pub(crate) struct GossipDelays(FlatMap<TaskId, u64>);

impl GossipDelays {
    /// The time until a node learns of a change of a candidate.
    fn delay_ns(&mut self, context: &Context, node: NodeId, candidate: &BackendCandidate) -> u64 {
        if candidate.node == node {
            return 0;
        }
        let task = candidate.task.id;
        *self
            .0
            .entry(task)
            .or_insert_with(|| gossip_ns(context, node, task))
    }
}

/// A period in which a node learns nothing about the endpoints of another, or about its own.
#[derive(Clone, Copy)]
struct GossipGap {
    from: SimTime,
    /// From when the node no longer lists those endpoints.
    drops_at: SimTime,
    until: SimTime,
}

impl GossipGap {
    /// The gap that a silent peer leaves, which is declared dead after `dead_after_ns`.
    fn of_silent_peer(from: SimTime, back_at: SimTime, dead_after_ns: u64) -> Self {
        let drops_at = from + dead_after_ns;
        let reconnect_ns = if drops_at < back_at { RECONNECT_NS } else { 0 };
        Self {
            from,
            drops_at,
            until: back_at + reconnect_ns,
        }
    }
}

/// The periods in which the engine on `node` learns nothing of `owner`. Its own absences come
/// first: an engine that does not run drops no peers.
fn gossip_gaps(context: &Context, node: NodeId, owner: NodeId) -> Vec<GossipGap> {
    // An absent engine keeps its entries until the node loses its tables. When it is back, it knows
    // its own endpoints at once, and those of others after it has synced with them.
    let local_gaps = context.absences.of(node).iter().map(|absence| GossipGap {
        from: absence.from,
        drops_at: absence.wiped_at,
        until: if node == owner {
            absence.back_at
        } else {
            absence.synced_at
        },
    });
    if node == owner {
        return local_gaps.collect();
    }

    let silence_ns = silence_ns(context.store.node_count());
    let mut peer_gaps = Vec::new();
    for absence in context.absences.of(owner) {
        // An engine that has told its peers that it leaves is dropped at once.
        let dead_after_ns = if absence.is_announced { 0 } else { silence_ns };
        let gap = GossipGap::of_silent_peer(absence.from, absence.back_at, dead_after_ns);
        peer_gaps.push(gap);
    }
    for cut in context.network.gossip_cuts(node, owner) {
        let dead_after_ns = silence_ns + if cut.is_isolated { ISOLATION_NS } else { 0 };
        peer_gaps.push(GossipGap::of_silent_peer(
            cut.from,
            cut.until,
            dead_after_ns,
        ));
    }
    peer_gaps.order_by_key(|gap| gap.from);

    local_gaps.chain(peer_gaps).collect()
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
    let freezes = context
        .absences
        .ended_freezes()
        .map(|(node, from, until)| (Partition::of_node(node), from, until));
    let cuts = context
        .network
        .ended_gossip_cuts()
        .map(|(cut, from, until)| (cut.clone(), from, until));

    let mut services = FlatSet::new();
    for (cut, from, until) in cuts.chain(freezes) {
        if until.since(from) <= silence_ns {
            continue;
        }

        // A task was dropped if its network has a member on the other side of the cut.
        let sides: FlatSet<(NetworkId, bool)> = overlay_members(&context.store, &cut)
            .map(|member| (member.network, member.side))
            .collect();
        let dropped = overlay_members(&context.store, &cut).filter(|member| {
            member.task.status.timestamp <= until && sides.contains(&(member.network, !member.side))
        });
        services.extend(dropped.filter_map(|member| member.task.service_id));
    }
    services
}

/// A running task in an overlay network other than ingress.
struct OverlayMember<'s> {
    task: &'s Task,
    network: NetworkId,
    /// Which of the two sides of a cut its node was on.
    side: bool,
}

fn overlay_members<'s>(
    store: &'s Store,
    cut: &Partition,
) -> impl Iterator<Item = OverlayMember<'s>> {
    store
        .tasks()
        .filter(|task| task.status.state == TaskState::Running)
        .filter_map(move |task| Some((task, cut.side_of(task.node_id?)?)))
        .flat_map(|(task, side)| {
            task.networks
                .iter()
                .filter(|attachment| {
                    attachment.address.is_some() && !attachment.network.spec.ingress
                })
                .map(move |attachment| OverlayMember {
                    task,
                    network: attachment.network.id,
                    side,
                })
        })
}

/// The last moment up to `at` at which gossip has arrived; none if the endpoints have been dropped.
fn last_heard(gaps: &[GossipGap], mut at: SimTime) -> Option<SimTime> {
    while let Some(gap) = gaps.iter().find(|it| it.from <= at && at < it.until) {
        if gap.drops_at <= at {
            return None;
        }
        at = SimTime(gap.from.0.checked_sub(1)?);
    }
    Some(at)
}

/// The changes to some backends as a node learns of them, in order of time. It includes those still
/// to come, if nothing else happens.
pub(crate) fn gossip_updates(
    context: &Context,
    candidates: &[BackendCandidate],
    node: NodeId,
    delays: &mut GossipDelays,
) -> Vec<GossipUpdate> {
    let mut updates = Vec::new();
    let mut moments = Vec::new();
    for (index, candidate) in candidates.iter().enumerate() {
        let Some(serves_at) = candidate.serves_at else {
            continue;
        };
        let delay_ns = delays.delay_ns(context, node, candidate);
        let gaps = gossip_gaps(context, node, candidate.node);

        // The node's view can only change when gossip about the task arrives, or with a gap.
        let changes_at = [
            Some(serves_at),
            candidate.leaves_at,
            Some(candidate.reception.ends_at),
        ];
        moments.clear();
        moments.extend(changes_at.into_iter().flatten().map(|at| at + delay_ns));
        moments.extend(gaps.iter().flat_map(|gap| [gap.drops_at, gap.until]));
        moments.retain(|at| (serves_at..SimTime::MAX).contains(at));
        moments.order();

        // The node sees the task as it was when the last gossip that arrived was sent.
        let mut previous = BackendState::Absent;
        for &at in &moments {
            let sent_ns = last_heard(&gaps, at).and_then(|heard| heard.0.checked_sub(delay_ns));
            let state = sent_ns.map_or(BackendState::Absent, |ns| candidate.state_at(SimTime(ns)));
            for &change in table_changes(previous, state) {
                updates.push(GossipUpdate { at, index, change });
            }
            previous = state;
        }
    }

    updates.order();
    updates
}

/// The changes that take a backend from one state to another.
fn table_changes(before: BackendState, after: BackendState) -> &'static [TableChange] {
    use BackendState::{Absent, Closed, Open};

    match (before, after) {
        (Absent, Open) => &[TableChange::Added],
        (Absent, Closed) => &[TableChange::Added, TableChange::Closed],
        (Open, Closed) => &[TableChange::Closed],
        (Open | Closed, Absent) => &[TableChange::Removed],
        _ => &[],
    }
}

/// The random gossip delay: up to one interval per hop.
fn gossip_ns(context: &Context, node: NodeId, task: TaskId) -> u64 {
    let purpose = format!("gossip of task {} to node {}", task.0, node.0);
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
        .map_or(0, |log| u64::from(log) + 1)
}
