//! What the future of a swarm at rest depends on, and what a search needs to know to time its
//! losses.

use super::{Leader, Swarm};
use crate::base::collections::FlatSet;
use crate::base::ids::NodeId;
use crate::state::facts::{HasStateFacts, StateFacts};
use crate::state::model::TaskState;
use crate::state::raft::ProcessState;

impl Swarm {
    /// Tells the search, if there is one, which nodes cannot reach a manager that runs, and which
    /// have just started.
    pub(super) fn note_lost_nodes(&mut self) {
        if self.kernel.chance.is_explored() {
            self.find_lost_nodes();
        }
    }

    #[inline(never)]
    fn find_lost_nodes(&mut self) {
        let seats = self.kernel.raft.seats().map(|(_, seat)| seat);
        let running = seats.filter(|it| it.process == ProcessState::Runs);
        let managers: Vec<NodeId> = running.map(|it| it.host).collect();
        let nodes = self.kernel.store.nodes().map(|it| it.id).filter(|&node| {
            let mut reached = managers
                .iter()
                .filter(|&&it| self.kernel.network.connects(node, it));
            let is_cut_off = if managers.contains(&node) {
                2 * reached.count() <= self.kernel.raft.seats().count()
            } else {
                reached.next().is_none()
            };
            is_cut_off || !self.is_up(node) || self.is_frozen(node)
        });
        let lost: FlatSet<NodeId> = nodes.collect();
        let mut wanted = self.kernel.store.tasks().filter(|it| it.is_wanted());
        let has_waiting_task = wanted.any(|task| {
            let is_lost = task.node_id.is_some_and(|it| lost.contains(&it));
            task.status.state <= TaskState::Running && (is_lost || !self.is_healthy(task))
        });
        drop(wanted);
        let has_restart_limit = lost.len() > 1 && {
            let services = self.kernel.store.services();
            let mut policies = services.filter_map(|it| it.spec.task.restart.as_ref());
            policies.any(|it| it.max_attempts > 0)
        };
        if let Some(explorer) = self.kernel.chance.explorer() {
            explorer
                .pace
                .set_lost(lost, self.kernel.now, explorer.symmetry.lasting_ns);
            explorer.pace.starting = self.kernel.absences.starting(self.kernel.now).collect();
            explorer.pace.has_waiting_task = has_waiting_task;
            explorer.pace.counts_replacements =
                has_restart_limit || explorer.symmetry.has_time_limit;
        }
    }
}

impl HasStateFacts for Swarm {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            kernel,
            leader,
            // It only holds for the moment at which it was read.
            network_members: _,
            // Only requests use these, and a search with clients skips no state.
            mesh: _,
            traffic: _,
            proxies: _,
            // At rest, the store shows their tasks. What it does not show is asked for below.
            agents: _,
            acting,
            // At rest, no write is on its way.
            write_lock: _,
            written: _,
            copies,
            sessions,
            frozen,
            frozen_steps,
            joining,
            certificate_check,
            // Certificates last for months, and a search for hours.
            signer: _,
            signed_at: _,
            planes,
            // They are the past, and a finding has the worst of all runs.
            degraded_periods: _,
            causes: _,
        } = self;
        facts.require(acting.is_some() && certificate_check.is_none() && planes.others.is_empty());
        facts.require(frozen.is_empty() && frozen_steps.is_empty() && joining.is_empty());
        for seat in copies.keys().filter_map(|&it| kernel.raft.seat_of(it)) {
            facts.of_node(seat.host, "has a copy", ());
        }
        for node in kernel.store.nodes().map(|it| it.id) {
            facts.of_node(node, "power", (self.has_power(node), self.is_up(node)));
        }
        for task in kernel
            .store
            .tasks()
            .filter(|it| it.status.state == TaskState::Running)
        {
            facts.of_task(
                task,
                "serves",
                (self.is_healthy(task), self.is_available(task)),
            );
        }
        for container in self.standalones().iter() {
            facts.of_swarm(
                "standalone",
                (&container.host, container.container.runs_at(kernel.now)),
            );
        }
        kernel.add_facts(facts);
        leader.add_facts(facts);
        sessions.add_facts(&kernel.raft, facts);
    }
}

impl HasStateFacts for Leader {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            // It does not matter which addresses tasks have. One that has none is not pending yet.
            allocator: _,
            scheduler,
            // It removes tasks that have no effect any more.
            reaper: _,
            replicated,
            jobs,
            global,
            // At rest it only waits to orphan tasks, a day after their node was lost.
            dispatcher: _,
            // At rest it is not busy, and the store has its volumes.
            volumes: _,
        } = self;
        scheduler.add_facts(facts);
        replicated.add_facts(facts);
        jobs.add_facts(facts);
        global.add_facts(facts);
    }
}
