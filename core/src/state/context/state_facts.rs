//! What the future of the context and of the objects in its store depends on.

use super::{Context, Streams};
use crate::state::engine::Behaviour;
use crate::state::facts::{HasStateFacts, StateFacts};
use crate::state::model::{Node, NodeSpec, Service, ServiceMode, Task, TaskState};

impl HasStateFacts for Context {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            // Times are told as ages.
            now: _,
            queue,
            store,
            settings,
            streams:
                Streams {
                    ties,
                    heartbeats,
                    raft: of_raft,
                },
            chance,
            network,
            raft,
            expired,
            volumes,
            // The search asks for those that take time to pull.
            images: _,
            followed,
            // These do not change after the start, or only by a command, which a search takes for a
            // state of its own.
            ids: _,
            edits: _,
            mask: _,
            overrides: _,
            unplayed_variants: _,
            watched_task: _,
            lesson_programs: _,
            observed: _,
            hosts: _,
            client: _,
            // They follow from the containers that run.
            ports: _,
            absences,
            // Only requests see these.
            endpoints: _,
            // These are about the past, or about the present event.
            trace: _,
            recent: _,
            changed: _,
            discards_output: _,
            edit_count: _,
            gaps: _,
            incidents: _,
            dependencies: _,
            meter: _,
            container_news: _,
        } = self;
        facts.require(
            queue.is_quiet() && followed.is_none() && network.partitions().next().is_none(),
        );
        // A task can wait for its network on an engine that has just started. Only requests see the
        // other absences.
        for (node, _) in absences.starting(self.now) {
            facts.of_node(node, "starting", ());
        }
        // Cluster volumes are published and taken back in steps of their own.
        facts.require(store.volumes().next().is_none());
        if facts.is_one_draw {
            let streams = [ties, heartbeats, of_raft].map(crate::base::rng::Stream::position);
            facts.of_swarm("draws", (settings.seed, streams));
            // The lot of a task for crashes and races goes by its ID.
            let mut images = settings.images.values();
            if self.is_seeded()
                || images.any(|it| matches!(it.behaviour, Behaviour::Crashes { .. }))
            {
                facts.of_swarm("lots", store.next_task_id());
            }
        }
        for node in store.nodes() {
            node.add_facts(facts);
            facts.of_node(node.id, "expired", expired.contains_key(&node.id));
            let own = volumes.get(node.hostname()).into_iter().flatten();
            // Each task gets a new anonymous volume, which nothing uses again.
            for (name, _) in own.filter(|(name, _)| name.len() != 64) {
                facts.of_node(node.id, "volume", name);
            }
        }
        store.services().for_each(|it| it.add_facts(facts));
        let tasks = store
            .tasks()
            .filter(|it| it.status.state <= TaskState::Running || it.is_wanted());
        for (age, task) in tasks.enumerate() {
            task.add_facts(facts);
            if facts.is_one_draw {
                facts.of_task(task, "age", age);
            }
        }
        chance.add_facts(facts);
        raft.add_facts(facts);
    }
}

impl HasStateFacts for Node {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            id,
            spec:
                NodeSpec {
                    annotations,
                    desired_role,
                    availability,
                },
            status,
            role,
            description,
            listen_port: _,
            certificate: _,
            attachments: _,
            meta: _,
        } = self;
        let states = [
            *desired_role as u8,
            *role as u8,
            *availability as u8,
            status.state as u8,
        ];
        // The search says which machines are equal, but a restart can change these.
        let engine_labels = description
            .as_ref()
            .and_then(|it| Some(&it.engine.as_ref()?.labels));
        facts.of_node(*id, "node", (&annotations.labels, engine_labels, states));
    }
}

impl HasStateFacts for Service {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            id,
            // Operations change only the number of replicas for good.
            spec,
            // A task says whether it has this version.
            spec_version: _,
            // Each operation that rolls back has updated first. The search asks for it if a command
            // may not have.
            previous_spec: _,
            previous_spec_version: _,
            previous_form: _,
            update_status,
            // Only a command changes these.
            job_status: _,
            form: _,
            endpoint: _,
            meta: _,
        } = self;
        let replicas = match spec.mode {
            ServiceMode::Replicated { replicas } => Some(replicas),
            _ => None,
        };
        let unfinished = update_status
            .as_ref()
            .filter(|it| it.completed_at.is_none());
        facts.of_swarm(
            "service",
            (id, replicas, unfinished.map(|it| it.state as u8)),
        );
    }
}

impl HasStateFacts for Task {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            // `of_task` takes these.
            service_id,
            slot: _,
            node_id: _,
            status: _,
            desired_state: _,
            // The scheduler counts failures by version, and does not try an outdated task again.
            spec_version,
            job_iteration,
            assigned_generic_resources,
            // The search asks the orchestrator whether these are those of the service.
            spec: _,
            form: _,
            endpoint: _,
            networks: _,
            log_driver: _,
            volumes: _,
            // Only its rank matters, and that only where it breaks ties.
            id: _,
            meta: _,
        } = self;
        let service = service_id.and_then(|it| facts.store.service(it));
        let is_current = service.is_some_and(|it| Some(it.spec_version) == *spec_version);
        let is_of_job = service
            .and_then(|it| it.job_status.as_ref())
            .map(|it| Some(it.iteration) == *job_iteration);
        facts.of_task(
            self,
            "version",
            (is_current, is_of_job, assigned_generic_resources.len()),
        );
    }
}
