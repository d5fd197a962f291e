//! The delays that a search tries: the two ends of each range that can change what becomes of a task.
//!
//! The loss of each node is noticed as early and as late as it can be, and so each node comes back if a task waits.
//! A node that is repaired before the latest time may not be missed at all, so it is also missed just before its repair.
//! If time or restarts are limited, one of several lost nodes is also missed just before the others.
//! The delays of Raft and of the other sessions are all long or all short. Workers use one manager, which does not
//! lead. If that one fails, one worker at a time is slow enough to be marked down.

use super::{ChoiceKind, Tape};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::NodeId;
use crate::base::time::{MILLISECOND, SimTime};

/// Managers that tick at the same instant would split every vote.
const PHASE_GAP_NS: u64 = 3 * MILLISECOND;
/// Long enough for the replacement of a task to be created and placed.
const MOMENT_NS: u64 = 300 * MILLISECOND;
/// Long enough for the scheduler to place a replacement on a node that is marked down next.
const LEAD_NS: u64 = 100 * MILLISECOND;
/// A worker that has tried so often without a pause waits a moment, or the clock would never reach the next leader.
const PROMPT_ATTEMPT_COUNT_MAX: u32 = 3;

/// What a search has decided about time.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct Pace {
    /// The nodes that cannot reach a manager, and when each is to be repaired.
    lost: FlatMap<NodeId, SimTime>,
    /// When the swarm has last told them, which it does before it asks for a delay.
    now: SimTime,
    /// Whether a task that is to run does not. The swarm keeps it up to date.
    pub(crate) has_waiting_task: bool,
    /// Whether a time limit or a restart limit depends on how late or how often a task is replaced. The swarm sets this.
    pub(crate) counts_replacements: bool,
    /// The manager that workers use.
    pub(crate) route: Option<NodeId>,
    /// The nodes whose loss was to be noticed during this operation.
    missed: FlatSet<NodeId>,
    is_slow: Option<bool>,
    /// The worker that is marked down although it has only lost its manager.
    straggler: Option<Straggler>,
    /// Whether any worker has only lost its manager during this operation.
    pub(crate) has_bystander: bool,
    /// Whether a manager has been given the shortest election timeout.
    has_favourite: bool,
}

#[derive(Clone, Copy, Debug)]
struct Straggler {
    node: NodeId,
    down_after_ns: u64,
    /// If not, it is back just after it was marked down.
    is_late: bool,
    has_tried_lost_manager: bool,
    attempt_count: u32,
}

impl Pace {
    pub(super) fn begin(&mut self) {
        *self = Self {
            lost: std::mem::take(&mut self.lost),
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

    /// How long it takes to notice the loss of a node.
    fn missed_after_ns(&self, tape: &mut Tape, node: NodeId, [least_ns, most_ns]: [u64; 2]) -> u64 {
        let left_ns = self.lost.get(&node).map_or(0, |it| it.since(self.now));
        // A repaired node takes a while to come back. Meanwhile it can get the tasks of another that was missed first.
        let soon_ns = least_ns.saturating_add(MOMENT_NS);
        let between_ns = left_ns.saturating_sub(MILLISECOND).max(soon_ns);
        let is_distinct = between_ns > soon_ns || left_ns > 0 && self.lost.len() > 1;
        let has_between = is_distinct && between_ns < most_ns;
        // The longest chain of replacements needs a node that is missed late, and yet before the node that gets its tasks.
        let leads = self.counts_replacements && self.lost.len() > 1;
        let lead = |late_ns: u64| {
            Some(late_ns.saturating_sub(LEAD_NS)).filter(|&it| leads && it > least_ns)
        };
        let between_ns = has_between.then_some(between_ns);
        let all = [
            Some(most_ns),
            Some(least_ns),
            between_ns,
            lead(most_ns),
            between_ns.and_then(lead),
        ];
        let mut all = all.into_iter().flatten();
        let index = tape.decide(all.clone().count());
        all.nth(index).unwrap_or(most_ns)
    }

    /// A duration within a range.
    pub(super) fn delay_ns(
        &mut self,
        tape: &mut Tape,
        (kind, node): (ChoiceKind, NodeId),
        [least_ns, most_ns]: [u64; 2],
        managers_differ: bool,
    ) -> u64 {
        let straggler = self.straggler.filter(|it| it.node == node);
        let is_late = match (kind, straggler) {
            (ChoiceKind::TickPhase, _) => {
                return most_ns.saturating_sub(u64::from(node.0 % 256) * PHASE_GAP_NS);
            }
            (ChoiceKind::LossNoticed | ChoiceKind::UnknownDown, _) if self.is_lost(node) => {
                self.missed.insert(node);
                return self.missed_after_ns(tape, node, [least_ns, most_ns]);
            }
            (ChoiceKind::LossNoticed, None) if self.straggler.is_none() => {
                let way = tape.decide(3);
                self.has_bystander = true;
                self.straggler = (way > 0).then_some(Straggler {
                    node,
                    down_after_ns: least_ns,
                    is_late: way == 2,
                    has_tried_lost_manager: false,
                    attempt_count: 0,
                });
                way == 0
            }
            (ChoiceKind::LeaderMissed, Some(it)) if !it.is_late => {
                return (it.down_after_ns + MOMENT_NS).clamp(least_ns, most_ns);
            }
            (ChoiceKind::Reconnect, Some(mut it)) => {
                it.attempt_count = it.attempt_count.saturating_add(1);
                self.straggler = Some(it);
                if !it.is_late && it.attempt_count > PROMPT_ATTEMPT_COUNT_MAX {
                    return MOMENT_NS.clamp(least_ns, most_ns);
                }
                it.is_late
            }
            (ChoiceKind::Reconnect, None)
                if self.has_waiting_task || self.missed.contains(&node) =>
            {
                tape.decide(2) == 0
            }
            (ChoiceKind::ElectionTimeout, _) if managers_differ && !self.has_favourite => {
                self.has_favourite = tape.decide(2) == 1;
                !self.has_favourite
            }
            (ChoiceKind::LeaderMissed, None) if !self.has_waiting_task => true,
            (ChoiceKind::LeaderMissed, None) | (ChoiceKind::Redial, _) => {
                *self.is_slow.get_or_insert_with(|| tape.decide(2) == 0)
            }
            _ => true,
        };
        if is_late { most_ns } else { least_ns }
    }

    pub(super) fn manager(
        &mut self,
        tape: &mut Tape,
        node: NodeId,
        (answering, silent): (&[NodeId], &[NodeId]),
        managers_differ: bool,
    ) -> Option<NodeId> {
        if let Some(it) = self
            .straggler
            .as_mut()
            .filter(|it| it.node == node && it.is_late)
            && !std::mem::replace(&mut it.has_tried_lost_manager, true)
            && let Some(&lost) = silent.first()
        {
            return Some(lost);
        }
        if self.route.is_none_or(|it| !answering.contains(&it)) {
            let followers = if managers_differ {
                answering.len().saturating_sub(1)
            } else {
                1
            };
            self.route = answering.get(tape.decide(followers)).copied();
        }
        self.route
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_worker_that_finds_no_leader_lets_time_pass() {
        let (mut pace, mut tape) = (Pace::default(), Tape::new([1].into(), None));
        let mut delay_ns =
            |kind| pace.delay_ns(&mut tape, (kind, NodeId(4)), [0, 2 * MOMENT_NS], false);
        assert_eq!(delay_ns(ChoiceKind::LossNoticed), 0);
        assert_eq!(
            [ChoiceKind::Reconnect; 5].map(delay_ns),
            [0, 0, 0, MOMENT_NS, MOMENT_NS]
        );
    }
}
