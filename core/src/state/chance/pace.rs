//! The delays that a search tries: the two ends of each range that can change what becomes of a
//! task.
//!
//! The loss of each node is noticed as early and as late as it can be, and so each node comes back
//! if a task waits. A node that is repaired before the latest time may not be missed at all, so it
//! is also missed just before its repair. If time or restarts are limited, one of several lost
//! nodes is also missed just before the others. The delays of Raft and of the other sessions are
//! all long or all short. Workers use one manager, which does not lead. Where an agent's own
//! weights make a lost manager a likely pick, one worker at a time keeps picking it.

use super::{ChoiceKind, Tape};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::NodeId;
use crate::base::time::{MILLISECOND, SimTime};

/// Managers that tick at the same instant would split every vote.
const PHASE_GAP_NS: u64 = 3 * MILLISECOND;
/// The number of different tick phases. With their gaps, they all fit into one tick.
const PHASE_COUNT: u32 = 256;
/// Long enough for the replacement of a task to be created and placed.
const MOMENT_NS: u64 = 300 * MILLISECOND;
/// Long enough for the scheduler to place a replacement on a node that is marked down next.
const LEAD_NS: u64 = 100 * MILLISECOND;

/// What a search has decided about time.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct Pace {
    /// The nodes that cannot reach a manager, and when each is to be repaired.
    lost: FlatMap<NodeId, SimTime>,
    /// The nodes whose engines have just started, and until when a task on them can wait for its
    /// network.
    pub(crate) starting: FlatMap<NodeId, SimTime>,
    /// When the swarm has last updated `lost`, which it does before it asks for a delay.
    now: SimTime,
    /// Whether a task that is to run does not. The swarm keeps it up to date.
    pub(crate) has_waiting_task: bool,
    /// Whether a time limit or a restart limit depends on how late or how often a task is replaced.
    /// The swarm sets this.
    pub(crate) counts_replacements: bool,
    /// The manager that workers use.
    pub(crate) route: Option<NodeId>,
    /// The nodes whose loss was to be noticed during this operation.
    missed: FlatSet<NodeId>,
    /// Whether the delays of Raft and of sessions are all long. `None` until the first is needed.
    is_slow: Option<bool>,
    /// The worker that picks a lost manager whenever it can.
    unlucky: Option<NodeId>,
    /// The pause before the attempt that this worker has just picked a lost manager for.
    unlucky_pause_ns: Option<u64>,
    /// Whether any worker has only lost its manager during this operation.
    pub(crate) has_bystander: bool,
    /// Whether a manager has been given the shortest election timeout.
    has_favourite: bool,
}

/// A manager that does not answer, and that a worker is nevertheless likely to pick.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SilentManager {
    pub(crate) host: NodeId,
    /// How long an attempt with it takes.
    pub(crate) timeout_ns: u64,
    /// How much longer the leader waits for the worker.
    pub(crate) grace_ns: u64,
}

impl Pace {
    /// Forgets what was decided for the previous operation.
    pub(super) fn begin(&mut self) {
        *self = Self {
            lost: std::mem::take(&mut self.lost),
            starting: std::mem::take(&mut self.starting),
            route: self.route,
            ..Self::default()
        };
    }

    #[inline(never)]
    pub(crate) fn is_lost(&self, node: NodeId) -> bool {
        self.lost.contains_key(&node)
    }

    /// Takes the nodes that cannot reach a manager now.
    pub(crate) fn set_lost(&mut self, nodes: FlatSet<NodeId>, now: SimTime, lasting_ns: u64) {
        let repaired_at = |node| self.lost.get(&node).copied().unwrap_or(now + lasting_ns);
        self.lost = nodes.into_iter().map(|it| (it, repaired_at(it))).collect();
        self.now = now;
    }

    /// Decides how long it takes to notice the loss of a node.
    fn missed_after_ns(&self, tape: &mut Tape, node: NodeId, range_ns: [u64; 2]) -> u64 {
        let [least_ns, most_ns] = range_ns;
        let near_repair_ns = self.missed_near_repair_ns(node, range_ns);

        // The longest chain of replacements needs a node that is missed late, and yet before the
        // node that gets its tasks.
        let tries_chains = self.counts_replacements && self.lost.len() > 1;
        let just_before = |late_ns: u64| {
            let earlier_ns = late_ns.saturating_sub(LEAD_NS);
            (tries_chains && earlier_ns > least_ns).then_some(earlier_ns)
        };

        let candidates_ns = [
            Some(most_ns),
            Some(least_ns),
            near_repair_ns,
            just_before(most_ns),
            near_repair_ns.and_then(just_before),
        ];
        let mut options_ns = candidates_ns.into_iter().flatten();
        let index = tape.decide(options_ns.clone().count());
        options_ns.nth(index).unwrap_or(most_ns)
    }

    /// Returns the delay with which a node is missed at about the time of its repair, if that can
    /// have another effect than the ends of the range.
    fn missed_near_repair_ns(&self, node: NodeId, [least_ns, most_ns]: [u64; 2]) -> Option<u64> {
        let until_repair_ns = self.lost.get(&node).map_or(0, |at| at.since(self.now));
        let soon_ns = least_ns.saturating_add(MOMENT_NS);
        let delay_ns = until_repair_ns.saturating_sub(MILLISECOND).max(soon_ns);

        // A repaired node takes a while to come back. Meanwhile it can get the tasks of another
        // that was missed first.
        let can_get_tasks = until_repair_ns > 0 && self.lost.len() > 1;
        let is_distinct = delay_ns > soon_ns || can_get_tasks;
        (is_distinct && delay_ns < most_ns).then_some(delay_ns)
    }

    /// Whether it can make a difference how soon a node reconnects.
    fn reconnect_matters(&self, node: NodeId) -> bool {
        self.has_waiting_task || self.missed.contains(&node) || self.unlucky == Some(node)
    }

    /// Decides a duration within a range. Most kinds of delay take one of its two ends: the late
    /// one, unless the search tries both. Remembers what later delays of the operation depend on.
    pub(super) fn delay_ns(
        &mut self,
        tape: &mut Tape,
        kind: ChoiceKind,
        node: NodeId,
        [least_ns, most_ns]: [u64; 2],
        managers_differ: bool,
    ) -> u64 {
        let end_ns = |is_late: bool| if is_late { most_ns } else { least_ns };

        match kind {
            // Each manager ticks at a phase of its own, so that votes are not split.
            ChoiceKind::TickPhase => {
                most_ns.saturating_sub(u64::from(node.0 % PHASE_COUNT) * PHASE_GAP_NS)
            }
            // The time until the leader, or a new one, marks a lost node DOWN.
            ChoiceKind::LossNoticed | ChoiceKind::UnknownDown if self.is_lost(node) => {
                self.missed.insert(node);
                self.missed_after_ns(tape, node, [least_ns, most_ns])
            }

            // `choose_manager` has just fixed the pause of the unlucky worker.
            ChoiceKind::Reconnect if let Some(pause_ns) = self.unlucky_pause_ns.take() => {
                pause_ns.clamp(least_ns, most_ns)
            }
            ChoiceKind::Reconnect if self.reconnect_matters(node) => end_ns(decide_late(tape)),

            // At most one manager gets the shortest timeout, and so campaigns first.
            ChoiceKind::ElectionTimeout if managers_differ && !self.has_favourite => {
                let is_late = decide_late(tape);
                self.has_favourite = !is_late;
                end_ns(is_late)
            }

            // How soon a node misses its leader only matters while a task waits.
            ChoiceKind::LeaderMissed if !self.has_waiting_task || least_ns == most_ns => most_ns,
            // One decision holds for all of these delays. The node of a `LossNoticed` is not lost
            // here: it has only lost its manager.
            ChoiceKind::LossNoticed | ChoiceKind::LeaderMissed | ChoiceKind::Redial => {
                self.has_bystander |= kind == ChoiceKind::LossNoticed;
                end_ns(*self.is_slow.get_or_insert_with(|| decide_late(tape)))
            }

            // The first three take the late end unless a rule above applies. The others are no
            // delays, and are listed so that a new kind does not compile until it has a rule.
            ChoiceKind::UnknownDown
            | ChoiceKind::Reconnect
            | ChoiceKind::ElectionTimeout
            | ChoiceKind::Node
            | ChoiceKind::NodeOrder
            | ChoiceKind::BranchOrder
            | ChoiceKind::TaskOrder
            | ChoiceKind::ServiceOrder
            | ChoiceKind::ConfirmOrder
            | ChoiceKind::SlotOrder
            | ChoiceKind::EnforcerOrder
            | ChoiceKind::Manager
            | ChoiceKind::Successor
            | ChoiceKind::Crash
            | ChoiceKind::ExitAtOnce
            | ChoiceKind::NextSlot
            | ChoiceKind::FailureOrder
            | ChoiceKind::JoiningNode
            | ChoiceKind::NewTask
            | ChoiceKind::EngineStop
            | ChoiceKind::GossipSync
            | ChoiceKind::NetworkJoin
            | ChoiceKind::SecondOrchestrator
            | ChoiceKind::StackOrder
            | ChoiceKind::ThawedLeader
            | ChoiceKind::CallingWorker => most_ns,
        }
    }

    /// Decides which manager a worker tries next. `answering` ends with the leader.
    pub(super) fn choose_manager(
        &mut self,
        tape: &mut Tape,
        node: NodeId,
        answering: &[NodeId],
        silent: Option<SilentManager>,
        managers_differ: bool,
    ) -> Option<NodeId> {
        if let Some(silent) = silent {
            self.has_bystander = true;
            if self.decide_unlucky(tape, node) {
                // The pause lets an attempt end a moment after the grace period. A worker that is
                // back just after it was marked down stops its tasks before their replacements run.
                self.unlucky_pause_ns = Some((silent.grace_ns + MOMENT_NS) % silent.timeout_ns);
                return Some(silent.host);
            }
        }
        self.decide_route(tape, answering, managers_differ)
    }

    /// Decides whether this is the one worker that picks a silent manager whenever it can.
    fn decide_unlucky(&mut self, tape: &mut Tape, node: NodeId) -> bool {
        // Only a script chooses that, because a random draw would do so half of the time.
        if self.unlucky.is_none() && tape.decide_by_script(2) == 1 {
            self.unlucky = Some(node);
        }
        self.unlucky == Some(node)
    }

    /// Decides on the manager that workers share for as long as it answers. The options are the
    /// followers; if the managers are alike, the first stands for all.
    fn decide_route(
        &mut self,
        tape: &mut Tape,
        answering: &[NodeId],
        managers_differ: bool,
    ) -> Option<NodeId> {
        if self.route.is_none_or(|it| !answering.contains(&it)) {
            let option_count = if managers_differ {
                answering.len().saturating_sub(1)
            } else {
                1
            };
            self.route = answering.get(tape.decide(option_count)).copied();
        }
        self.route
    }
}

/// Decides between the two ends of a range. The late end is the first option.
fn decide_late(tape: &mut Tape) -> bool {
    tape.decide(2) == 0
}
