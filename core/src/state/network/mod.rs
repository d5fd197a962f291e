//! The network between hosts: partitions and latency.
//!
//! All hosts can reach each other unless a fault says otherwise, so only exceptions are stored:
//! links with a different latency, and partitions. Swarm traffic uses connections, which need both
//! directions ([`HostNetwork::connects`]): a one-way partition is enough to separate two nodes.
//!
//! Not modelled: bandwidth, and packet loss.

mod gossip;
pub(crate) mod ipv6;
mod syn;

pub(crate) use gossip::{Absences, silence_ns};
pub(crate) use syn::{SYN_RETRIES, SYN_TIMEOUT_NS, resend_pause_ns, syn_pause_ns};

use std::hash::{BuildHasherDefault, DefaultHasher};

use petgraph::graphmap::DiGraphMap;

use crate::base::collections::{BTreeSet, FlatMap};
use crate::base::ids::NodeId;
use crate::base::time::{MICROSECOND, SimTime};

/// Default one-way latency, typical within a data centre; an assumption, not a measurement.
pub(crate) const LATENCY_NS: u64 = 200 * MICROSECOND;

/// The default port of managers.
pub(crate) const MANAGER_PORT: u16 = 2377;
/// The port on which engines gossip.
pub(crate) const GOSSIP_PORT: u32 = 7946;

/// A network partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Partition {
    /// Messages from these nodes ...
    pub from: BTreeSet<NodeId>,
    /// ... do not arrive at these; `None` means all others.
    pub to: Option<BTreeSet<NodeId>>,
    /// Whether the opposite direction is cut, too.
    pub is_both_ways: bool,
}

impl Partition {
    /// Separates a node from all others.
    pub fn of_node(node: NodeId) -> Self {
        Self {
            from: BTreeSet::from([node]),
            to: None,
            is_both_ways: true,
        }
    }

    /// Returns whether a node is among `from` and not on the other side. Returns `None` if it is on
    /// neither.
    pub(crate) fn side_of(&self, node: NodeId) -> Option<bool> {
        let is_first = self.from.contains(&node);
        let has_side = is_first || self.to.as_ref().is_none_or(|side| side.contains(&node));
        has_side.then_some(is_first)
    }

    fn stops(&self, from: NodeId, to: NodeId) -> bool {
        let one_way = |from, to| {
            self.from.contains(&from)
                && match &self.to {
                    Some(side) => side.contains(&to),
                    None => !self.from.contains(&to),
                }
        };
        one_way(from, to) || (self.is_both_ways && one_way(to, from))
    }
}

/// A period in which gossip did not cross a partition or a closed port.
#[derive(Clone, Debug)]
struct GossipCut {
    partition: Partition,
    /// The name of the partition; none for a closed port.
    name: Option<String>,
    from: SimTime,
    /// [`SimTime::MAX`] while it lasts.
    until: SimTime,
}

impl GossipCut {
    fn is_ongoing(&self) -> bool {
        self.until == SimTime::MAX
    }
}

/// The network between hosts.
#[derive(Clone, Debug)]
pub struct HostNetwork {
    latency_ns: u64,
    /// Links with a different latency.
    slow: DiGraphMap<NodeId, u64, BuildHasherDefault<DefaultHasher>>,
    partitions: FlatMap<String, Partition>,
    /// Hosts whose data path port (4789/udp) is closed.
    data_blocked: BTreeSet<NodeId>,
    /// The present and the past cuts of gossip. What a node knows depends on both.
    gossip_cuts: Vec<GossipCut>,
    /// The number of changes so far.
    changes: u64,
}

impl Default for HostNetwork {
    fn default() -> Self {
        Self::new(LATENCY_NS)
    }
}

impl HostNetwork {
    /// A network in which all links have this latency.
    pub fn new(latency_ns: u64) -> Self {
        Self {
            latency_ns,
            slow: DiGraphMap::default(),
            partitions: FlatMap::new(),
            data_blocked: BTreeSet::new(),
            gossip_cuts: Vec::new(),
            changes: 0,
        }
    }

    /// The number of changes so far.
    pub fn changes(&self) -> u64 {
        self.changes
    }

    /// The default latency.
    pub(crate) fn usual_latency_ns(&self) -> u64 {
        self.latency_ns
    }

    /// Whether a host can communicate with clients outside of the swarm. Hosts that are partitioned
    /// from all others cannot.
    pub(crate) fn connects_outside(&self, node: NodeId) -> bool {
        let mut cuts = self.partitions.values();
        !cuts.any(|cut| cut.to.is_none() && cut.from.contains(&node))
    }

    fn cuts_between(&self, a: NodeId, b: NodeId) -> impl Iterator<Item = &GossipCut> {
        self.gossip_cuts
            .iter()
            .filter(move |cut| cut.partition.stops(a, b) || cut.partition.stops(b, a))
    }

    /// From when until when two hosts could not gossip, and whether the first was cut off from all.
    pub(crate) fn gossip_cuts(&self, a: NodeId, b: NodeId) -> impl Iterator<Item = GossipOutage> {
        self.cuts_between(a, b).map(move |cut| {
            let Partition { from, to, .. } = &cut.partition;
            let is_isolated = to.is_none() && from.len() == 1 && from.contains(&a);
            GossipOutage {
                from: cut.from,
                until: cut.until,
                is_isolated,
            }
        })
    }

    /// Returns the cuts of gossip that have ended, each with its start and its end.
    pub(crate) fn ended_gossip_cuts(&self) -> impl Iterator<Item = (&Partition, SimTime, SimTime)> {
        // A cut that was replaced by one of the same hosts goes on, with the same start.
        let goes_on = |cut: &GossipCut| {
            self.open_cuts()
                .any(|open| open.from == cut.from && open.partition.from == cut.partition.from)
        };
        self.gossip_cuts
            .iter()
            .filter(move |cut| !goes_on(cut))
            .map(|cut| (&cut.partition, cut.from, cut.until))
    }

    /// Returns the hosts that are partitioned or have a closed port, perhaps repeated.
    pub(crate) fn impaired_hosts(&self) -> impl Iterator<Item = NodeId> {
        let cut = self.open_cuts().flat_map(|it| &it.partition.from);
        cut.chain(&self.data_blocked).copied()
    }

    /// Returns since when the gossip of a host has not reached the other hosts, if it does not now.
    pub(crate) fn gossip_cut_since(&self, host: NodeId) -> Option<SimTime> {
        self.open_cuts()
            .filter(|cut| cut.partition.from.contains(&host))
            .map(|cut| cut.from)
            .min()
    }

    /// Returns the ongoing cuts that separate some hosts from all others.
    fn open_cuts(&self) -> impl Iterator<Item = &GossipCut> {
        self.gossip_cuts
            .iter()
            .filter(|cut| cut.is_ongoing() && cut.partition.to.is_none())
    }

    /// Whether messages from one host arrive at another.
    pub fn reaches(&self, from: NodeId, to: NodeId) -> bool {
        from == to
            || !self
                .partitions
                .values()
                .any(|partition| partition.stops(from, to))
    }

    /// Whether two hosts can hold a connection, which needs both directions.
    pub fn connects(&self, a: NodeId, b: NodeId) -> bool {
        self.reaches(a, b) && self.reaches(b, a)
    }

    /// The latency from one host to another.
    pub(crate) fn latency_ns(&self, from: NodeId, to: NodeId) -> u64 {
        if from == to {
            return 0;
        }
        let slow = self.slow.edge_weight(from, to);
        slow.copied().unwrap_or(self.latency_ns)
    }

    /// The latency above the default. Except for Raft, the default is already part of the measured
    /// durations.
    pub(crate) fn extra_ns(&self, from: NodeId, to: NodeId) -> u64 {
        self.latency_ns(from, to).saturating_sub(self.latency_ns)
    }

    /// The round-trip time above the default.
    pub(crate) fn extra_round_trip_ns(&self, a: NodeId, b: NodeId) -> u64 {
        self.extra_ns(a, b).saturating_add(self.extra_ns(b, a))
    }

    /// Whether the round-trip time is above the default.
    pub(crate) fn is_slow(&self, a: NodeId, b: NodeId) -> bool {
        self.extra_round_trip_ns(a, b) > 0
    }

    /// The round-trip time between two hosts.
    pub(crate) fn round_trip_ns(&self, a: NodeId, b: NodeId) -> u64 {
        self.latency_ns(a, b).saturating_add(self.latency_ns(b, a))
    }

    /// Starts a partition. It replaces one with the same name.
    pub fn partition(&mut self, name: impl Into<String>, partition: Partition) {
        self.partition_at(name, partition, SimTime::ZERO);
    }

    /// Starts a partition and records its time, from which gossip is cut.
    pub(crate) fn partition_at(
        &mut self,
        name: impl Into<String>,
        partition: Partition,
        now: SimTime,
    ) {
        let name = name.into();
        self.changes += 1;

        // A partition that replaces one with the same sides goes on from its start.
        let mut started_at = now;
        for cut in &mut self.gossip_cuts {
            if cut.is_ongoing() && cut.name.as_ref() == Some(&name) {
                cut.until = now;
                if cut.partition.from == partition.from && cut.partition.to == partition.to {
                    started_at = cut.from;
                }
            }
        }

        self.cut_gossip(partition.clone(), Some(name.clone()), started_at);
        self.partitions.insert(name, partition);
    }

    /// Closes the gossip port (7946) of a host. Sessions, Raft and overlay traffic use other ports.
    pub(crate) fn block_gossip(&mut self, host: NodeId, now: SimTime) {
        self.changes += 1;
        self.cut_gossip(Partition::of_node(host), None, now);
    }

    fn cut_gossip(&mut self, partition: Partition, name: Option<String>, from: SimTime) {
        self.gossip_cuts.push(GossipCut {
            partition,
            name,
            from,
            until: SimTime::MAX,
        });
    }

    /// Closes the data path port of hosts. Sessions, Raft and gossip use other ports.
    pub fn block_data(&mut self, hosts: impl IntoIterator<Item = NodeId>) {
        self.changes += 1;
        self.data_blocked.extend(hosts);
    }

    /// Whether the overlay traffic of a host is dropped.
    pub(crate) fn is_data_blocked(&self, host: NodeId) -> bool {
        self.data_blocked.contains(&host)
    }

    /// Whether a closed data path port drops the overlay traffic between two hosts.
    pub(crate) fn blocks_data(&self, a: NodeId, b: NodeId) -> bool {
        a != b && (self.data_blocked.contains(&a) || self.data_blocked.contains(&b))
    }

    /// Ends a partition. False if there is none with this name.
    pub fn heal(&mut self, name: &str) -> bool {
        self.changes += 1;
        self.gossip_cuts
            .retain(|cut| !cut.is_ongoing() || cut.name.as_deref() != Some(name));
        self.partitions.remove(name).is_some()
    }

    /// Ends all partitions, opens all ports and resets all latencies. False if there was nothing to
    /// do.
    pub fn heal_all(&mut self) -> bool {
        self.heal_all_at(SimTime::ZERO)
    }

    /// Heals everything like [`Self::heal_all`], at a time from which gossip has to catch up.
    pub(crate) fn heal_all_at(&mut self, now: SimTime) -> bool {
        let mut was_cut = false;
        for cut in &mut self.gossip_cuts {
            if cut.is_ongoing() {
                cut.until = now;
                was_cut = true;
            }
        }
        let had_any = was_cut || self.slow.edge_count() > 0 || !self.data_blocked.is_empty();

        self.data_blocked.clear();
        self.changes += 1;
        self.partitions.clear();
        self.slow.clear();
        had_any
    }

    /// Changes the ID of a host, keeping its partitions and latencies.
    pub(crate) fn renumber(&mut self, old: NodeId, new: NodeId) {
        if self.data_blocked.remove(&old) {
            self.data_blocked.insert(new);
        }

        let cuts = self.gossip_cuts.iter_mut().map(|cut| &mut cut.partition);
        for partition in self.partitions.values_mut().chain(cuts) {
            for side in std::iter::once(&mut partition.from).chain(&mut partition.to) {
                if side.remove(&old) {
                    side.insert(new);
                }
            }
        }

        let links: Vec<(NodeId, NodeId, u64)> = self
            .slow
            .all_edges()
            .map(|(a, b, &ns)| (a, b, ns))
            .collect();
        self.slow.remove_node(old);
        let new_id = |node| if node == old { new } else { node };
        for (from, to, latency_ns) in links {
            self.slow.add_edge(new_id(from), new_id(to), latency_ns);
        }
    }

    /// The partitions, by name.
    pub fn partitions(&self) -> impl Iterator<Item = (&str, &Partition)> {
        self.partitions
            .iter()
            .map(|(name, partition)| (name.as_str(), partition))
    }

    /// Sets the latency between two hosts; `None` resets it to the default.
    pub fn slow_down(&mut self, a: NodeId, b: NodeId, latency_ns: Option<u64>) {
        self.changes += 1;
        for (from, to) in [(a, b), (b, a)] {
            match latency_ns {
                Some(latency_ns) => self.slow.add_edge(from, to, latency_ns),
                None => self.slow.remove_edge(from, to),
            };
        }
    }
}

/// A period in which two hosts could not gossip.
pub(crate) struct GossipOutage {
    pub(crate) from: SimTime,
    pub(crate) until: SimTime,
    /// Whether the first host was cut off from all others.
    pub(crate) is_isolated: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: NodeId = NodeId(0);
    const B: NodeId = NodeId(1);
    const C: NodeId = NodeId(2);

    #[test]
    fn a_partition_has_sides_and_heals() {
        let mut network = HostNetwork::default();
        network.partition(
            "rack",
            Partition {
                from: [A].into(),
                to: Some([B].into()),
                is_both_ways: true,
            },
        );
        assert!(!network.reaches(A, B) && !network.reaches(B, A));
        assert!(network.reaches(A, C) && network.reaches(C, B));
        network.partition("alone", Partition::of_node(C));
        assert!(!network.connects(A, C) && !network.connects(B, C));
        assert!(network.heal("rack") && !network.heal("rack"));
        assert!(network.connects(A, B) && !network.connects(A, C));
        assert!(network.heal_all() && !network.heal_all());
        assert!(network.connects(A, C));
    }

    #[test]
    fn a_one_way_partition_separates_two_hosts() {
        let mut network = HostNetwork::default();
        network.partition(
            "one way",
            Partition {
                from: [A].into(),
                to: None,
                is_both_ways: false,
            },
        );
        assert!(!network.reaches(A, B) && network.reaches(B, A));
        assert!(!network.connects(B, A) && network.connects(B, C));
        assert!(network.reaches(A, A));
    }

    #[test]
    fn a_slow_link_is_slow_in_both_directions_until_it_is_not() {
        let mut network = HostNetwork::default();
        network.slow_down(A, B, Some(7));
        assert_eq!(network.round_trip_ns(B, A), 14);
        assert_eq!(network.latency_ns(A, C), LATENCY_NS);
        network.slow_down(B, A, None);
        assert_eq!(network.round_trip_ns(A, B), 2 * LATENCY_NS);
        assert_eq!(network.latency_ns(A, A), 0);
        network.slow_down(A, B, Some(LATENCY_NS + 5));
        network.renumber(A, C);
        assert_eq!((network.extra_ns(B, C), network.extra_ns(B, A)), (5, 0));
        assert!(network.heal_all());
        assert_eq!(network.extra_ns(B, C), 0);
    }
}
