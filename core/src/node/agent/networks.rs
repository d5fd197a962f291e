//! The overlay networks that an engine has joined, and the joins that wait for a lost answer.
//!
//! Upstream: moby `daemon/cluster/executor/container/adapter.go` (`createNetworks`,
//! `removeNetworks`). An engine joins a network for its first task there, and leaves it after the
//! last. This file decides which joins wait on an engine that has just started, and
//! `swarm::network_joins` on any other.

use super::controller::Controller;
use super::{Agent, timing};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::NetworkId;
use crate::base::time::{SECOND, SimTime};
use crate::state::chance::{ChoiceSubject, RaceImpact, race};
use crate::state::context::Context;
use crate::state::engine::bugs::EngineBug;
use crate::state::model::{Task, TaskState};
use crate::state::store::Store;

/// How long an engine waits for the answer of a peer (`bulkSyncNode`).
const SYNC_TIMEOUT_NS: u64 = 30 * SECOND;

/// When each join that has lost its answer times out.
#[derive(Clone, Debug, Default)]
pub(super) struct StalledJoins(FlatMap<NetworkId, SimTime>);

impl StalledJoins {
    /// Lets a task wait for its networks. A join holds the lock of its network, so it also delays
    /// the tasks that arrive later.
    pub(super) fn delay(&self, context: &mut Context, task: &Task, controller: &mut Controller) {
        let timeouts = task
            .networks_to_join()
            .filter_map(|network| self.0.get(&network));
        let Some(&until) = timeouts.max().filter(|&&at| context.now < at) else {
            return;
        };

        // A replacement that had to wait for its turn would have created its container meanwhile.
        let was_preparing = controller.networks_at.replace(until).is_some();
        let head_start_ns = if was_preparing {
            timing::create_ns(context, task.id)
        } else {
            0
        };
        let from = SimTime(context.now.0.saturating_sub(head_start_ns));

        if task.desired_state >= TaskState::Shutdown {
            context.incidents.end_network_wait(task.id, context.now);
        } else if task.desired_state >= TaskState::Running {
            context.incidents.note_network_wait(task, from..until);
        }
    }
}

impl Controller {
    /// Begins to join the task's networks, unless the engine has done so. Returns when it has them.
    pub(super) fn join_networks(&mut self, context: &mut Context) -> SimTime {
        if let Some(at) = self.networks_at {
            return at;
        }

        let mut networks_at = context.now;
        if let Some(bug) = self.race_gossip_sync(context) {
            networks_at = context.now + SYNC_TIMEOUT_NS;
            if bug == EngineBug::QuickReturnWaits {
                self.join_error = Some("Canceled: context canceled");
            }
            context.incidents.note_bug_delay(bug, networks_at);
        }
        self.networks_at = Some(networks_at);
        networks_at
    }

    /// Decides whether an engine that has just started waits in vain for the table of a network.
    /// Returns the bug that makes it wait.
    fn race_gossip_sync(&self, context: &mut Context) -> Option<EngineBug> {
        let node_count = context.store.node_count();
        let may_wait = context.absences.is_starting(self.node, context.now)
            && context.followed.is_none()
            && node_count > 1;
        if !may_wait {
            return None;
        }
        let task = context.store.task(self.task);
        let task = task.filter(|it| it.has_overlay_address())?.clone();

        let (bug, race) = if EngineBug::GossipSyncWaits.is_on(&self.machine) {
            (EngineBug::GossipSyncWaits, &race::GOSSIP_SYNC)
        } else if EngineBug::QuickReturnWaits.is_on(&self.machine)
            && context.absences.is_quick_return(self.node, node_count)
        {
            (EngineBug::QuickReturnWaits, &race::QUICK_RETURN)
        } else {
            return None;
        };

        let subject = ChoiceSubject::Task(&task);
        let (mut chooser, _) = context.chooser();
        if !chooser.is_upset(race, subject, task.id.0, RaceImpact::Incidental) {
            return None;
        }

        // The race counts as deciding only if the delay happens.
        chooser.note_deciding(race, subject, true);
        Some(bug)
    }
}

impl Agent {
    /// Lets the join of a network that begins now wait for some timeouts in a row.
    pub(crate) fn stall_join(&mut self, network: NetworkId, now: SimTime, timeout_count: u64) {
        self.stalled_joins
            .0
            .insert(network, now + timeout_count * SYNC_TIMEOUT_NS);
    }

    /// Returns the networks of the tasks that have reached the state `least` and have not ended.
    pub(crate) fn networks(&self, store: &Store, least: TaskState) -> FlatSet<NetworkId> {
        self.tasks()
            .filter(|(_, state)| (least..=TaskState::Running).contains(state))
            .filter_map(|(task, _)| store.task(task))
            .flat_map(|task| task.networks_to_join())
            .collect()
    }
}
