//! Kills containers when memory runs out, as the kernel of their machine does.
//!
//! Upstream: Linux `mm/oom_kill.c` (`oom_badness`), moby `daemon/monitor.go`. A container above its
//! limit is killed. If the containers of a node need more than the node has, the largest is killed,
//! whatever it has reserved. Not modelled: the memory of the system and of the engine, and the size
//! of a machine outside of a swarm.
//!
//! Every use grows steadily between two changes, so the ledger computes when the next kill is due,
//! and has one timer for it.

use super::Swarm;
use super::log_details::ContainerKey;
use crate::base::collections::{BTreeMap, BTreeSet, CopyOnWrite, FlatMap, StableSort as _};
use crate::base::ids::{NodeId, TaskId};
use crate::base::kernel::Timer;
use crate::base::time::SimTime;
use crate::base::units::Bytes;
use crate::node::agent::{
    Agent, ContainerOf, HiddenCause, MemoryDemand, MemoryUse, memory_limit_bytes,
};
use crate::state::context::Event;
use crate::state::model::{NodeDescription, TaskSpec};

/// With this `oom_score_adj`, a full node never kills a container. Each unit counts as a thousandth
/// of the node's memory.
const SCORE_ADJUSTMENT_MIN: i64 = -1000;

/// The memory that containers use, for the images that state it.
#[derive(Clone, Debug, Default)]
pub(super) struct MemoryLedger {
    containers: CopyOnWrite<BTreeMap<ContainerKey, ContainerEntry>>,
    nodes: CopyOnWrite<FlatMap<NodeId, CopyOnWrite<NodeEntry>>>,
    alarms: CopyOnWrite<BTreeSet<(SimTime, MemoryAlarm)>>,
    /// The timer of the first alarm.
    timer: Option<Timer>,
}

#[derive(Clone, Copy, Debug)]
struct ContainerEntry {
    /// The node whose memory the container shares, unless its machine is outside of a swarm.
    node: Option<NodeId>,
    usage: MemoryUse,
    /// When the container grows at another rate, exceeds its limit or ends.
    changes_at: Option<SimTime>,
}

#[derive(Clone, Debug, Default)]
struct NodeEntry {
    memory_bytes: u64,
    containers: BTreeSet<ContainerKey>,
    usage: MemoryUse,
    full_at: Option<SimTime>,
}

/// What has to be looked at again. At one moment, the containers come first, so that those which
/// end or exceed their limit do not count against their node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum MemoryAlarm {
    Container(ContainerKey),
    Node(NodeId),
}

/// A running container whose image states its memory.
pub(crate) struct MemoryUser<'s> {
    pub(crate) spec: &'s TaskSpec,
    /// None for a plain container.
    pub(crate) task: Option<TaskId>,
    /// None if its machine is outside of a swarm.
    pub(crate) node: Option<NodeId>,
    pub(crate) usage: MemoryUse,
}

impl MemoryLedger {
    fn add(&mut self, key: ContainerKey, entry: ContainerEntry, node_bytes: u64, now: SimTime) {
        self.containers.insert(key, entry);
        if let Some(at) = entry.changes_at {
            self.alarms.insert((at, MemoryAlarm::Container(key)));
        }

        if let Some(id) = entry.node {
            let node = self.nodes.entry(id).or_default();
            node.memory_bytes = node_bytes;
            node.containers.insert(key);
            node.usage = node.usage.plus(entry.usage, now);
            self.plan_node_alarm(id);
        }
    }

    fn remove(&mut self, key: ContainerKey, now: SimTime) {
        let Some(entry) = self.containers.remove(&key) else {
            return;
        };
        if let Some(at) = entry.changes_at {
            self.alarms.remove(&(at, MemoryAlarm::Container(key)));
        }

        if let Some(id) = entry.node {
            let node = self.nodes.entry(id).or_default();
            node.containers.remove(&key);
            node.usage = node.usage.minus(entry.usage, now);
            self.plan_node_alarm(id);
        }
    }

    fn plan_node_alarm(&mut self, id: NodeId) {
        let node = self.nodes.entry(id).or_default();
        let full_at = node.usage.exceeds_at(node.memory_bytes);
        if let Some(at) = std::mem::replace(&mut node.full_at, full_at) {
            self.alarms.remove(&(at, MemoryAlarm::Node(id)));
        }
        if let Some(at) = full_at {
            self.alarms.insert((at, MemoryAlarm::Node(id)));
        }
    }

    fn take_due_alarm(&mut self, now: SimTime) -> Option<MemoryAlarm> {
        let &(at, alarm) = self.alarms.first().filter(|(at, _)| *at <= now)?;
        self.alarms.remove(&(at, alarm));
        Some(alarm)
    }
}

fn memory_bytes_of(machine: &NodeDescription) -> Option<u64> {
    u64::try_from(machine.resources.as_ref()?.memory_bytes).ok()
}

/// Returns what a full node adds to the memory of a container when it chooses its victim, or `None`
/// if it never chooses that container.
pub(crate) fn oom_bonus_bytes(spec: &TaskSpec, node_bytes: u64) -> Option<i128> {
    let adjustment = spec.container.runtime.oom_score_adj;
    let unit_bytes = i128::from(node_bytes / SCORE_ADJUSTMENT_MIN.unsigned_abs());
    (adjustment > SCORE_ADJUSTMENT_MIN).then(|| i128::from(adjustment) * unit_bytes)
}

impl Swarm {
    /// Lets containers use the memory that their images state. Call it before the swarm has any
    /// nodes.
    pub(crate) fn track_memory(&mut self) {
        let mut images = self.kernel.settings.images.values();
        self.kernel.tracks_memory = images.any(|it| it.memory.is_stated());
        if self.kernel.tracks_memory {
            self.agents.unweighed = Some(Vec::new());
            self.agents.standalones.unweighed = Some(Vec::new());
        }
    }

    /// Follows the changes of containers, and kills those for which there is no memory. Returns
    /// whether it has killed any.
    #[inline]
    pub(crate) fn enforce_memory(&mut self) -> bool {
        self.kernel.tracks_memory && self.update_ledger()
    }

    /// Returns what the containers of a node use, as far as their images state that.
    pub(crate) fn memory_use(&self, node: NodeId) -> MemoryUse {
        let entry = self.memory.nodes.get(&node);
        entry.map_or_else(MemoryUse::default, |it| it.usage)
    }

    pub(crate) fn memory_users(&self) -> impl Iterator<Item = MemoryUser<'_>> {
        self.memory.containers.iter().filter_map(|(&key, entry)| {
            Some(MemoryUser {
                spec: self.container_by_key(key)?.spec,
                task: key.task(),
                node: entry.node,
                usage: entry.usage,
            })
        })
    }

    /// Returns the size of a node's memory. A node that does not report it is never full.
    pub(crate) fn node_memory_bytes(&self, node: NodeId) -> u64 {
        let node = self.kernel.store.node(node);
        node.and_then(|it| memory_bytes_of(it.description.as_ref()?))
            .unwrap_or(u64::MAX)
    }

    /// Whether the queue has a [`Event::ContainerStep`] for the next change of memory.
    pub(crate) const fn has_memory_timer(&self) -> bool {
        self.memory.timer.is_some()
    }

    /// Whether the container of a task is going to be killed or to share a full node, unless
    /// something changes.
    pub(crate) fn will_lack_memory(&self, node: NodeId, task: TaskId) -> bool {
        let agent = Some(node);
        let container = self
            .memory
            .containers
            .get(&ContainerKey { agent, id: task });
        let node = self.memory.nodes.get(&node);
        container.is_some_and(|it| it.changes_at.is_some())
            || node.is_some_and(|it| it.full_at.is_some())
    }

    /// Whether the next thing that happens to memory is a kill, and is due at this time.
    pub(crate) fn runs_out_of_memory_at(&self, at: SimTime) -> bool {
        let next = self
            .memory
            .alarms
            .first()
            .filter(|(due_at, _)| *due_at == at);
        next.is_some_and(|&(_, alarm)| match alarm {
            MemoryAlarm::Node(_) => true,
            MemoryAlarm::Container(key) => self
                .container_by_key(key)
                .is_some_and(|view| view.container.end.is_none_or(|(end_at, _)| end_at > at)),
        })
    }

    fn update_ledger(&mut self) -> bool {
        let mut has_killed = false;
        for key in self.take_unweighed_containers() {
            has_killed |= self.weigh(key);
        }

        while let Some(alarm) = self.memory.take_due_alarm(self.kernel.now) {
            has_killed |= match alarm {
                MemoryAlarm::Container(key) => self.weigh(key),
                MemoryAlarm::Node(node) => self.kill_largest(node),
            };
        }

        self.set_memory_timer();
        has_killed
    }

    fn take_unweighed_containers(&mut self) -> Vec<ContainerKey> {
        let plain = self.agents.standalones.unweighed.replace(Vec::new());
        let managed = self.agents.unweighed.replace(Vec::new());

        let mut keys = Vec::new();
        for id in plain.unwrap_or_default() {
            keys.push(ContainerKey { agent: None, id });
        }
        for (node, task) in managed.unwrap_or_default() {
            let agent = Some(node);
            let key = |id| ContainerKey { agent, id };
            if let Some(task) = task {
                keys.push(key(task));
                continue;
            }

            // The agent may have dropped containers, which only the ledger still knows.
            if let Some(entry) = self.memory.nodes.get(&node) {
                keys.extend(entry.containers.iter().copied());
            }
            let present = self.agent(node).into_iter().flat_map(Agent::tasks);
            keys.extend(present.map(|(id, _)| key(id)));
        }

        keys.order();
        keys.dedup();
        keys
    }

    fn container_by_key(&self, key: ContainerKey) -> Option<ContainerOf<'_>> {
        match key.agent {
            Some(node) => self.agent(node)?.container_of(key.id),
            None => Some(self.standalones().get(key.id)?.view()),
        }
    }

    /// Returns the node of a container with the size of its memory.
    fn node_of_container(&self, key: ContainerKey) -> Option<(NodeId, u64)> {
        if let Some(node) = key.agent {
            let machine = self.agent(node)?.machine_of(key.id)?;
            return Some((node, memory_bytes_of(machine)?));
        }

        let node = self.standalones().get(key.id)?.task.node_id?;
        let machine = self.kernel.store.node(node)?.description.as_ref()?;
        Some((node, memory_bytes_of(machine)?))
    }

    /// Renews the entry of a container, or kills it if it is above its limit. Returns whether it
    /// has killed it.
    fn weigh(&mut self, key: ContainerKey) -> bool {
        let now = self.kernel.now;
        self.memory.remove(key, now);
        let Some(view) = self.container_by_key(key) else {
            return false;
        };

        let Some(MemoryDemand { usage, changes_at }) = view.memory_demand(&self.kernel) else {
            return false;
        };

        let limit_bytes = memory_limit_bytes(view.spec);
        let over_limit_at = limit_bytes.and_then(|it| usage.exceeds_at(it));
        if let Some(limit_bytes) = limit_bytes
            && over_limit_at.is_some_and(|at| at <= now)
        {
            self.kill_for_memory(key, HiddenCause::OverLimit(Bytes(limit_bytes)));
            return true;
        }

        let ends_at = view.container.end.map(|(at, _)| at);
        let node = self.node_of_container(key);
        let entry = ContainerEntry {
            node: node.map(|(id, _)| id),
            usage,
            changes_at: [changes_at, over_limit_at, ends_at]
                .into_iter()
                .flatten()
                .min(),
        };
        let node_bytes = node.map_or(0, |(_, bytes)| bytes);
        self.memory.add(key, entry, node_bytes, now);
        false
    }

    /// Kills the container of a full node that has the highest score; of equal ones, the newest.
    /// Returns false if all of them are exempt.
    fn kill_largest(&mut self, node: NodeId) -> bool {
        let Some(entry) = self.memory.nodes.get(&node) else {
            return false;
        };
        let node_bytes = entry.memory_bytes;

        let scores = entry.containers.iter().filter_map(|&key| {
            let score = self.oom_score(key, node_bytes)?;
            Some((score, key))
        });
        let Some((_, victim)) = scores.max() else {
            return false;
        };

        self.memory.remove(victim, self.kernel.now);
        self.kill_for_memory(victim, HiddenCause::NodeFull(Bytes(node_bytes)));
        true
    }

    /// Returns `None` for a container that the kernel does not choose.
    fn oom_score(&self, key: ContainerKey, node_bytes: u64) -> Option<i128> {
        let used_bytes = self
            .memory
            .containers
            .get(&key)?
            .usage
            .bytes_at(self.kernel.now);
        let bonus_bytes = oom_bonus_bytes(self.container_by_key(key)?.spec, node_bytes)?;
        (used_bytes > 0).then(|| i128::from(used_bytes) + bonus_bytes)
    }

    fn kill_for_memory(&mut self, key: ContainerKey, cause: HiddenCause) {
        self.traffic.note_change();
        self.kernel.container_news.has_network_changed = true;

        if let Some(node) = key.agent {
            // The agent's timer has to be one of the swarm that its node is in.
            let entered = self.plane();
            self.enter_home(node);
            self.with_agent_of(node, key.id, |context, agent| {
                agent.kill_for_memory(context, key.id, cause);
            });
            self.enter(entered);
        } else {
            self.with_standalone(key.id, |context, standalone| {
                standalone.container.kill_for_memory(context.now, cause);
            });
        }
    }

    fn set_memory_timer(&mut self) {
        let next_at = self.memory.alarms.first().map(|(at, _)| *at);
        if self.memory.timer.map(Timer::at) == next_at {
            return;
        }

        let queue = &mut self.kernel.queue;
        if let Some(timer) = self.memory.timer.take() {
            queue.cancel(timer);
        }
        self.memory.timer = next_at.map(|at| queue.push(at, Event::ContainerStep));
    }
}
