//! The containers of an engine: those of its tasks, and standalone ones.

use std::sync::Arc;

use super::Swarm;
use crate::base::collections::Outlined;
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::{Agent, ContainerOf, Standalone, Standalones};
use crate::state::context::Context;
use crate::state::model::Task;

impl Swarm {
    /// The standalone containers of all machines.
    pub(crate) fn standalones(&self) -> &Standalones {
        &self.agents.standalones
    }

    pub(crate) fn standalones_mut(&mut self) -> &mut Standalones {
        &mut self.agents.standalones
    }

    /// Changes a standalone container, if it exists.
    pub(crate) fn with_standalone<R>(
        &mut self,
        id: TaskId,
        act: impl FnOnce(&mut Context, &mut Standalone) -> R,
    ) -> Option<R> {
        Some(act(&mut self.kernel, self.agents.standalones.get_mut(id)?))
    }

    /// Notes that the process in a container of either kind works on a request until a time.
    pub(crate) fn note_request(&mut self, container: TaskId, done_at: SimTime) {
        let now = self.kernel.now;
        if done_at == now {
            return;
        }

        if let Some(standalone) = self.agents.standalones.get_mut(container) {
            standalone.container.note_request(done_at);
        } else if let Some(node) = self.task_of(container).and_then(|task| task.node_id) {
            let agent = self.agents.get_mut_for(node, container);
            agent.note_request(&mut self.kernel, container, now, done_at);
        }
    }

    /// Adds a line about a request to the log of a container of either kind.
    pub(crate) fn log_request(&mut self, id: TaskId, line: &str) {
        let now = self.kernel.now;
        if let Some(standalone) = self.agents.standalones.get_mut(id) {
            let is_error = false;
            standalone.print(now, is_error, line);
        } else if let Some(node) = self.task_of(id).and_then(|task| task.node_id)
            && let Some(container) = self.agents.get_mut_for(node, id).container_mut(id)
        {
            container.log_request(now, line);
            self.agents.standalones.has_changed = true;
        }
    }

    /// A number that changes with the store and with standalone containers.
    pub(crate) fn revision(&self) -> u64 {
        self.commit_count() + self.standalones().revision
    }

    /// The task that describes a container of either kind.
    pub(crate) fn task_of(&self, container: TaskId) -> Option<&Arc<Task>> {
        self.cluster().task(container)
    }

    /// All containers of an engine.
    pub(crate) fn containers(&self, at: NodeId) -> impl Iterator<Item = ContainerOf<'_>> {
        let host = &self.kernel.machine(at).hostname;
        let standalones = self.standalones().iter().filter(move |it| it.host == *host);
        Outlined(
            self.task_containers(at)
                .chain(standalones.map(Standalone::view)),
        )
    }

    /// The containers of an engine that belong to tasks.
    pub(crate) fn task_containers(&self, at: NodeId) -> impl Iterator<Item = ContainerOf<'_>> {
        let of_tasks = self
            .agent(at)
            .into_iter()
            .flat_map(|agent| agent.containers().chain(agent.lingering(self.kernel.now)));
        // A task's container becomes a standalone one when a command starts it again.
        Outlined(of_tasks.filter(|container| self.standalones().get(container.task).is_none()))
    }

    /// The most recently removed containers of an engine, with the time.
    pub(crate) fn removed_containers(
        &self,
        at: NodeId,
    ) -> impl Iterator<Item = (SimTime, ContainerOf<'_>)> {
        let host = &self.kernel.machine(at).hostname;
        let standalones = move || {
            self.standalones()
                .removed()
                .filter(move |(_, standalone)| standalone.host == *host)
        };

        // A task's container that has become a standalone one is listed only as that.
        self.agent(at)
            .into_iter()
            .flat_map(Agent::removed_containers)
            .filter(move |(_, container)| standalones().all(|(_, it)| it.task.id != container.task))
            .chain(standalones().map(|(removed_at, standalone)| (removed_at, standalone.view())))
    }

    /// Whether there is a leader, and the network connects a node to it.
    pub(crate) fn reaches_leader(&self, node: NodeId) -> bool {
        let context = &self.kernel;
        if context.raft.is_empty() {
            return true;
        }
        self.acting()
            .and_then(|member| context.raft.seat_of(member))
            .is_some_and(|seat| seat.host == node || context.network.connects(node, seat.host))
    }

    /// Deletes the containers, networks and volumes that a machine has beside the swarm.
    pub(crate) fn wipe_host(&mut self, host: &str) {
        let on_host = self.standalones().iter().filter(|it| it.host == host);
        let ids: Vec<TaskId> = on_host.map(|it| it.task.id).collect();
        for id in ids {
            self.agents.standalones.remove(id, self.kernel.now);
            self.kernel.ports.hold(host, id, Vec::new());
        }

        let context = &mut self.kernel;
        context.hosts.networks.remove(host);
        context.hosts.endpoints.retain(|it| it.host != host);
        for name in context.volumes.remove(host).unwrap_or_default().keys() {
            context
                .incidents
                .note_removed_volume(context.now, host, name);
        }
        context.client.files_at_mut(host).remove("/var/lib/docker");
    }
}
