//! When engines have taken part in gossip, and when they have not.
//!
//! Upstream: moby `daemon/libnetwork/networkdb/cluster.go`. Gossip runs inside the engine, while
//! the tables that it fills are in the kernel. So a node whose engine is killed or hangs goes on
//! with what it knew last. The durations were recorded on Docker 26.1.5.

use crate::base::collections::FlatMap;
use crate::base::ids::NodeId;
use crate::base::time::{MILLISECOND, SECOND, SimTime};

/// From the exit of its last container until an engine that shuts down has removed its ingress
/// network.
const LEAVE_NS: u64 = 650 * MILLISECOND;
/// From the first session of an engine until it has the endpoints of the others.
const JOIN_NS: u64 = 820 * MILLISECOND;
/// How long a manager that finds no other one to ask takes to get the endpoints. It waits for a
/// bulk sync, which each peer does every 30 s.
const BULK_SYNC_NS: u64 = 14 * SECOND;
/// How long an engine that has started is busy joining its first networks.
const STARTING_NS: u64 = 3 * SECOND;
/// Time until the probes of a silent engine have failed.
const PROBE_NS: u64 = 1_500 * MILLISECOND;
/// How long a silent engine is suspected after that, in a swarm of up to ten nodes.
const SUSPICION_NS: u64 = 4 * SECOND;

/// The time after which a silent engine is declared dead. The suspicion grows with log10 of the
/// number of nodes.
pub(crate) fn silence_ns(node_count: usize) -> u64 {
    // In integers: log2(n^8) is log2(n) in eighths, and log10(n) = 0.301 * log2(n). The limit keeps
    // n^8 within 128 bits.
    let eighths_of_log_2 = (node_count.clamp(1, 65_535) as u128).pow(8).ilog2();
    PROBE_NS + SUSPICION_NS.max(SUSPICION_NS * u64::from(eighths_of_log_2) * 301 / 8_000)
}

/// A period in which an engine did not gossip. What has not happened yet is at [`SimTime::MAX`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct Absence {
    pub(crate) from: SimTime,
    /// When its node lost its tables.
    pub(crate) wiped_at: SimTime,
    /// When the engine ran again.
    pub(crate) back_at: SimTime,
    /// When it knew the other nodes again.
    pub(crate) synced_at: SimTime,
    /// Whether the engine told its peers that it leaves.
    pub(crate) is_announced: bool,
    /// Whether the engine was stopped or has left in order. Unlike `is_announced`, this holds for
    /// a reboot too, whose power is cut without waiting for the stop.
    is_orderly: bool,
    /// Whether the rules for published ports outlived the tables, so that packets are dropped and
    /// not refused.
    pub(crate) keeps_rules: bool,
}

/// The absences of all engines.
#[derive(Clone, Debug, Default)]
pub(crate) struct Absences {
    by_node: FlatMap<NodeId, Vec<Absence>>,
    /// When engines have last started or joined the swarm.
    started_at: FlatMap<NodeId, SimTime>,
    changes: u64,
}

impl Absences {
    /// The absences of an engine, oldest first.
    pub(crate) fn of(&self, node: NodeId) -> &[Absence] {
        self.by_node.get(&node).map_or(&[], Vec::as_slice)
    }

    /// The latest absence of each engine.
    pub(crate) fn latest(&self) -> impl Iterator<Item = &Absence> {
        self.by_node.values().filter_map(|absences| absences.last())
    }

    /// Returns the nodes whose engines hang or were killed. Their load balancers go on with what
    /// they knew last.
    pub(crate) fn silent_nodes(&self) -> impl Iterator<Item = NodeId> {
        let is_silent = |it: &Absence| it.back_at == SimTime::MAX && it.from < it.wiped_at;
        self.by_node
            .iter()
            .filter(move |(_, absences)| absences.last().is_some_and(is_silent))
            .map(|(&node, _)| node)
    }

    /// Returns from when until when engines have hung and then gone on without a restart.
    pub(crate) fn ended_freezes(&self) -> impl Iterator<Item = (NodeId, SimTime, SimTime)> {
        self.by_node.iter().flat_map(|(&node, absences)| {
            let ended = absences.iter().filter(|it| it.back_at < it.wiped_at);
            ended.map(move |it| (node, it.from, it.back_at))
        })
    }

    /// Returns the start of an absence that has no end yet. For an engine that is stopping, that is
    /// in the future.
    pub(crate) fn absent_from(&self, node: NodeId) -> Option<SimTime> {
        let last = self.of(node).last()?;
        (last.back_at == SimTime::MAX).then_some(last.from)
    }

    /// The number of changes so far.
    pub(crate) fn changes(&self) -> u64 {
        self.changes
    }

    /// Whether an engine hangs or does not run.
    pub(crate) fn is_away(&self, node: NodeId, now: SimTime) -> bool {
        let last = self.of(node).last();
        last.is_some_and(|it| it.from <= now && now < it.back_at)
    }

    /// Whether a node drops packets for published ports, because only the rules of a killed engine
    /// are left.
    pub(crate) fn drops_packets(&self, node: NodeId, now: SimTime) -> bool {
        let last = self.of(node).last();
        last.is_some_and(|it| it.keeps_rules && it.wiped_at <= now && now < it.synced_at)
    }

    /// From when a node that has lost its tables can answer other nodes again.
    pub(crate) fn knows_peers_at(&self, node: NodeId) -> SimTime {
        let has_restarted = |it: &Absence| it.wiped_at <= it.back_at && it.back_at < SimTime::MAX;
        match self.of(node).last() {
            Some(absence) if has_restarted(absence) => absence.synced_at,
            _ => SimTime::ZERO,
        }
    }

    /// The engine hangs or is killed.
    pub(crate) fn fall_silent(&mut self, node: NodeId, now: SimTime) {
        self.begin(node, now);
    }

    /// The machine loses power.
    pub(crate) fn power_off(&mut self, node: NodeId, now: SimTime) {
        let absence = self.begin(node, now);
        absence.is_announced &= absence.wiped_at <= now;
        absence.wiped_at = absence.wiped_at.min(now);
    }

    /// The engine shuts down or leaves the swarm. Its last container exits at `idle_at`.
    pub(crate) fn leave(&mut self, node: NodeId, now: SimTime, idle_at: Option<SimTime>) {
        let was_away = self.is_away(node, now);
        let at = idle_at.map_or(now, |at| at + LEAVE_NS);
        let absence = self.begin(node, now);
        absence.wiped_at = absence.wiped_at.min(at);
        if !was_away {
            absence.from = at;
            absence.is_announced = true;
            absence.is_orderly = true;
        }
    }

    /// A container keeps an engine that shuts down waiting until `idle_at`.
    pub(crate) fn delay_leave(&mut self, node: NodeId, now: SimTime, idle_at: SimTime) {
        if let Some(absence) = self.last_mut(node).filter(|it| it.from > now) {
            absence.from = absence.from.max(idle_at + LEAVE_NS);
            absence.wiped_at = absence.from;
        }
    }

    /// A frozen engine continues.
    pub(crate) fn thaw(&mut self, node: NodeId, now: SimTime) {
        if let Some(absence) = self.last_mut(node).filter(|it| it.back_at > now) {
            absence.back_at = now;
            absence.synced_at = now;
        }
    }

    /// An engine starts, and sets up its networks from scratch.
    pub(crate) fn boot(&mut self, node: NodeId, now: SimTime) {
        self.note_start(node, now);
        let absence = self.begin(node, now);
        absence.keeps_rules = absence.wiped_at == SimTime::MAX;
        absence.wiped_at = absence.wiped_at.min(now);
        absence.back_at = now;
    }

    /// An engine starts to gossip, and to join the ingress network.
    pub(crate) fn note_start(&mut self, node: NodeId, now: SimTime) {
        self.started_at.insert(node, now);
    }

    /// Whether an engine may still be joining its first networks.
    pub(crate) fn is_starting(&self, node: NodeId, now: SimTime) -> bool {
        let at = self.started_at.get(&node);
        at.is_some_and(|at| now.since(*at) < STARTING_NS)
    }

    /// Whether an engine has last started before its peers could declare its former self dead.
    pub(crate) fn is_quick_return(&self, node: NodeId, node_count: usize) -> bool {
        self.of(node).last().is_some_and(|absence| {
            self.started_at.get(&node) == Some(&absence.back_at)
                && !absence.is_orderly
                && absence.back_at.since(absence.from) < silence_ns(node_count)
        })
    }

    /// Returns the engines that may still be joining their first networks, and until when.
    pub(crate) fn starting(&self, now: SimTime) -> impl Iterator<Item = (NodeId, SimTime)> {
        self.started_at
            .iter()
            .map(|(&node, &at)| (node, at + STARTING_NS))
            .filter(move |&(_, until)| now < until)
    }

    /// An engine has a session, which gives it the keys and the addresses of the managers to gossip
    /// with.
    pub(crate) fn join(&mut self, node: NodeId, now: SimTime, has_peer: bool) {
        let awaits_sync = |it: &Absence| it.back_at <= now && it.synced_at == SimTime::MAX;
        if self.of(node).last().is_some_and(awaits_sync)
            && let Some(absence) = self.last_mut(node)
        {
            absence.synced_at = now + if has_peer { JOIN_NS } else { BULK_SYNC_NS };
        }
    }

    fn last_mut(&mut self, node: NodeId) -> Option<&mut Absence> {
        self.changes += 1;
        self.by_node.get_mut(&node)?.last_mut()
    }

    /// The absence that is going on, or a new one.
    fn begin(&mut self, node: NodeId, now: SimTime) -> &mut Absence {
        self.changes += 1;
        let absences = self.by_node.entry(node).or_default();
        if absences.last().is_none_or(|it| it.back_at <= now) {
            if let Some(last) = absences.last_mut() {
                last.synced_at = last.synced_at.min(now);
            }
            absences.push(Absence {
                from: now,
                wiped_at: SimTime::MAX,
                back_at: SimTime::MAX,
                synced_at: SimTime::MAX,
                is_announced: false,
                is_orderly: false,
                keeps_rules: false,
            });
        }

        let last_index = absences.len() - 1;
        let absence = &mut absences[last_index];
        absence.from = absence.from.min(now);
        absence
    }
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
