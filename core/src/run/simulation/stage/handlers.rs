//! `--force-new-cluster` waits for the calls that its engine is handling.
//!
//! Upstream: moby `daemon/cluster/swarm.go` Init and `daemon/cluster/cluster.go`
//! lockedManagerAction. Each call to the managers shares a lock for as long as it takes, even if
//! its client has gone. The manager is stopped only after that lock could be had alone, and calls
//! that come meanwhile queue up behind. Without a quorum, which is when the command is needed, the
//! wait can take the whole timeout of a call.
//!
//! Not modelled: `docker swarm leave`, which needs the same lock.

use super::pending_calls::PendingCall;
use super::{Launch, Stage};
use crate::base::ids::NodeId;
use crate::docker::call::ParsedCall;
use crate::docker::cli::swarm::SwarmCommand;
use crate::docker::daemon::Needs;
use crate::docker::server::MembershipRequest;

impl Stage {
    /// Whether an engine has to finish other calls before it takes up this one.
    pub(super) fn waits_for_lock(&self, node: NodeId, call: &ParsedCall) -> bool {
        let mut other_calls = self
            .pending_calls
            .values()
            .chain(self.abandoned.values())
            .filter(|other| other.node == node)
            .peekable();
        if other_calls.peek().is_none() {
            return false;
        }

        if is_forcing(call) {
            return other_calls.any(|other| other.is_handled(self.swarm.kernel.now));
        }

        let needs_managers = call.needs_at(&self.swarm.kernel, node) != Needs::Nothing;
        let needs_lock = needs_managers || self.is_handled_by_engine(node, call);
        needs_lock && other_calls.any(|other| is_forcing(&other.call))
    }

    /// Remembers a call whose client is gone, if its engine is busy with it.
    pub(super) fn keep_handler(&mut self, process: u32, pending: PendingCall) {
        let will_force_new_cluster =
            is_forcing(&pending.call) && self.swarm.takes_lines(pending.node);
        if !pending.is_queued_at_engine || will_force_new_cluster {
            self.abandoned.insert(process, pending);
        }
    }

    /// Drops the abandoned calls that no longer hold their engine's lock, and starts the calls that
    /// have waited for that lock. A call is abandoned when its client is gone.
    pub(super) fn poll_handlers(&mut self) {
        if self.abandoned.is_empty() && !self.pending_calls.values().any(is_queued_forcing) {
            return;
        }

        // A run can have several swarms. Each call is checked in that of its node.
        let original_swarm = self.swarm.plane();
        let (forcing, others): (Vec<_>, Vec<_>) = std::mem::take(&mut self.abandoned)
            .into_iter()
            .partition(|(_, pending)| is_queued_forcing(pending));

        // An abandoned call holds the lock only while the managers keep it waiting.
        for (process, pending) in others {
            self.swarm.enter_home(pending.node);
            if pending.is_handled(self.swarm.kernel.now) && self.is_kept_waiting(&pending) {
                self.abandoned.insert(process, pending);
            }
        }

        // With the lock free, a new cluster is forced although its client is gone.
        for (process, pending) in forcing {
            self.swarm.enter_home(pending.node);
            if self.accepts_call(pending.node, &pending.call) {
                self.force_unattended(process, &pending);
            } else {
                self.abandoned.insert(process, pending);
            }
        }

        self.poll_queued_calls();
        self.swarm.enter(original_swarm);
    }

    /// Polls the calls that still have a client, and may have waited for their engine's lock.
    fn poll_queued_calls(&mut self) {
        let queued: Vec<u32> = self
            .pending_calls
            .iter()
            .filter(|(_, pending)| pending.is_queued_at_engine)
            .map(|(&process, _)| process)
            .collect();
        for process in queued {
            self.poll_call(process);
        }
    }

    /// Runs a `--force-new-cluster` whose client is gone.
    fn force_unattended(&mut self, process: u32, pending: &PendingCall) {
        let Some(machine) = self.machines.of_node(pending.node) else {
            return;
        };
        if let Launch::EndsLater(deferred) = self.run_at(machine, &pending.call)
            && let Some(change) = deferred.then
        {
            self.unattended.insert(process, change);
            self.schedule_poll(process, deferred.at);
        }
        self.swarm.settle();
    }
}

/// Whether a call asks for a new cluster, and its engine has not taken it up yet.
fn is_queued_forcing(pending: &PendingCall) -> bool {
    pending.is_queued_at_engine && is_forcing(&pending.call)
}

/// Whether a call asks for a new cluster.
fn is_forcing(call: &ParsedCall) -> bool {
    if let Some(SwarmCommand::Init(init)) = call.membership() {
        return init.force_new_cluster;
    }
    let requested = call.request().and_then(|request| request.membership());
    matches!(requested, Some(Ok(MembershipRequest::Init(init, _))) if init.force_new_cluster)
}
