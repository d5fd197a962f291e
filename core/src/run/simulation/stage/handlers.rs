//! `--force-new-cluster` waits for the calls that its engine is handling.
//!
//! Upstream: moby `daemon/cluster/swarm.go` Init and `daemon/cluster/cluster.go`
//! lockedManagerAction. Each call to the managers shares a lock for as long as it takes, even if
//! its client has gone. The manager is stopped only after that lock could be had alone, and calls
//! that come meanwhile queue up behind. Without a quorum, which is when the command is needed, the
//! wait can take the whole timeout of a call.
//!
//! Not modelled: `docker swarm leave`, which needs the same lock.

use super::pending_lines::PendingLine;
use super::{Launch, Stage};
use crate::base::ids::NodeId;
use crate::docker::call::ParsedCall;
use crate::docker::cli::swarm::SwarmCommand;
use crate::docker::daemon::Needs;
use crate::docker::server::MembershipRequest;

impl Stage {
    /// Whether an engine has to finish other calls before it takes up this one.
    pub(super) fn waits_for_lock(&self, node: NodeId, call: &ParsedCall) -> bool {
        let calls = self.pending_lines.values().chain(self.abandoned.values());
        let mut calls = calls.filter(|it| it.node == node).peekable();
        if calls.peek().is_none() {
            return false;
        }
        if is_forcing(call) {
            return calls.any(|it| it.is_handled(self.swarm.kernel.now));
        }
        (call.needs() != Needs::Nothing || self.is_about_machines(node, call))
            && calls.any(|it| is_forcing(&it.call))
    }

    /// Remembers a call whose client is gone, if its engine is busy with it.
    pub(super) fn keep_handler(&mut self, process: u32, pending: PendingLine) {
        let is_queued = is_forcing(&pending.call) && self.swarm.takes_lines(pending.node);
        if !pending.is_unread || is_queued {
            self.abandoned.insert(process, pending);
        }
    }

    /// Ends the calls without a client that wait no longer, and starts what waited for them.
    pub(super) fn poll_handlers(&mut self) {
        let is_queued = |it: &PendingLine| it.is_unread && is_forcing(&it.call);
        if self.abandoned.is_empty() && !self.pending_lines.values().any(is_queued) {
            return;
        }
        let plane = self.swarm.plane();
        let (forcing, others): (Vec<_>, Vec<_>) = std::mem::take(&mut self.abandoned)
            .into_iter()
            .partition(|(_, it)| is_queued(it));
        for (process, pending) in others {
            self.swarm.enter_home(pending.node);
            if pending.is_handled(self.swarm.kernel.now) && self.hangs(&pending) {
                self.abandoned.insert(process, pending);
            }
        }
        for (process, pending) in forcing {
            self.swarm.enter_home(pending.node);
            if self.reads(pending.node, &pending.call) {
                self.force_unattended(process, &pending);
            } else {
                self.abandoned.insert(process, pending);
            }
        }
        let unread = self.pending_lines.iter().filter(|(_, it)| it.is_unread);
        let unread: Vec<u32> = unread.map(|(&process, _)| process).collect();
        for process in unread {
            self.poll_line(process);
        }
        self.swarm.enter(plane);
    }

    fn force_unattended(&mut self, process: u32, pending: &PendingLine) {
        let Some(machine) = self.machines.of_node(pending.node) else {
            return;
        };
        if let Launch::EndsLater(ending) = self.run_at(machine, &pending.call)
            && let Some(end) = ending.then
        {
            self.unattended.insert(process, end);
            self.look_at(process, ending.at);
        }
        self.swarm.settle();
    }
}

/// Whether a call asks for a new cluster.
fn is_forcing(call: &ParsedCall) -> bool {
    if let Some(SwarmCommand::Init(init)) = call.membership() {
        return init.force_new_cluster;
    }
    let asked = call.request().and_then(|request| request.membership());
    matches!(asked, Some(Ok(MembershipRequest::Init(init, _))) if init.force_new_cluster)
}
