//! What the future of the context and of the objects in its store depends on.
//!
//! A search applies operations, such as updates and faults, to an idle swarm. It hashes these facts
//! to recognise a state that it has seen before. Each field is named, so that none is forgotten.

use super::{Context, Streams};
use crate::base::rng::Stream;
use crate::state::engine::{Behaviour, LocalVolumes};
use crate::state::facts::{HasStateFacts, StateFacts};
use crate::state::model::{Node, NodeSpec, Service, ServiceMode, Task, TaskState};
use crate::state::store::Store;

/// The length of the generated name of an anonymous volume.
const ANONYMOUS_NAME_LENGTH: usize = 64;

impl HasStateFacts for Context {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            // The facts have ages instead of times.
            now: _,
            queue,
            store,
            // `add_draw_facts` adds these.
            settings: _,
            streams: _,
            chance,
            network,
            raft,
            expired,
            volumes,
            followed,
            absences,
            images,
            // These do not change after the start, or only by a command, which a search takes for a
            // state of its own.
            ids: _,
            tracks_memory: _,
            shared_paths: _,
            digests: _,
            workloads: _,
            stack_file_signs: _,
            edits: _,
            mask: _,
            overrides: _,
            unplayed_variants: _,
            watched_task: _,
            lesson_programs: _,
            observed: _,
            hosts: _,
            client: _,
            // The ports follow from the containers that run.
            ports: _,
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
            fault_events: _,
            dependencies: _,
            meter: _,
            container_news: _,
        } = self;

        // A state that fails one of these requirements equals no other.
        facts.require(queue.is_quiet() && followed.is_none());
        facts.require(network.partitions().next().is_none());
        // The search itself asks for the images that take time to pull. Without a registry, all of
        // a node's images matter.
        facts.require(!images.has_lacked_registry);
        // Cluster volumes are published and taken back in steps of their own.
        facts.require(store.volumes().next().is_none());

        // A task can wait for its network on an engine that has just started. Only requests see the
        // other absences.
        for (node, _) in absences.starting(self.now) {
            let is_quick_return = absences.is_quick_return(node, store.node_count());
            facts.add_for_node(node, "starting", is_quick_return);
        }

        for node in store.nodes() {
            node.add_facts(facts);
            facts.add_for_node(node.id, "expired", expired.contains_key(&node.id));
            add_volume_facts(node, volumes, facts);
        }
        for service in store.services() {
            service.add_facts(facts);
        }
        add_task_facts(store, facts);

        if facts.depends_on_seed {
            add_draw_facts(self, facts);
        }
        chance.add_facts(facts);
        raft.add_facts(facts);
    }
}

/// Adds what determines the next random numbers.
fn add_draw_facts(context: &Context, facts: &mut StateFacts<'_>) {
    let Streams {
        ties,
        heartbeats,
        raft,
    } = &context.streams;
    let positions = [ties, heartbeats, raft].map(Stream::position);
    facts.add_for_swarm("draws", (context.settings.seed, positions));

    // The lot of a task for crashes and races goes by its ID.
    let mut images = context.settings.images.values();
    let draws_lots = context.is_seeded()
        || images.any(|image| matches!(image.behaviour, Behaviour::Crashes { .. }));
    if draws_lots {
        facts.add_for_swarm("lots", context.store.next_task_id());
    }
}

/// Adds the named local volumes of a node.
fn add_volume_facts(node: &Node, volumes: &LocalVolumes, facts: &mut StateFacts<'_>) {
    for (name, _) in volumes.get(node.hostname()).into_iter().flatten() {
        // Each task gets a new anonymous volume, which nothing uses again.
        if name.len() != ANONYMOUS_NAME_LENGTH {
            facts.add_for_node(node.id, "volume", name);
        }
    }
}

/// Adds the tasks that have not ended or that should still run.
fn add_task_facts(store: &Store, facts: &mut StateFacts<'_>) {
    let tasks = store
        .tasks()
        .filter(|task| task.status.state <= TaskState::Running || task.is_wanted());
    for (rank, task) in tasks.enumerate() {
        task.add_facts(facts);
        if facts.depends_on_seed {
            facts.add_for_task(task, "age", rank);
        }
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
            // A search does not tell states apart by addresses, certificates or versions.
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
        // The search says which machines are equal, but a restart can change their engine labels.
        let engine_labels = description
            .as_ref()
            .and_then(|description| Some(&description.engine.as_ref()?.labels));
        facts.add_for_node(*id, "node", (&annotations.labels, engine_labels, states));
    }
}

impl HasStateFacts for Service {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            id,
            // Of the spec, only the number of replicas differs once an operation is over.
            spec,
            // A task says whether it has this version.
            spec_version: _,
            // Each operation that rolls back has updated first. If a command may roll back without
            // that, the search itself asks for the previous spec.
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
        let unfinished_update = update_status
            .as_ref()
            .filter(|status| status.completed_at.is_none())
            .map(|status| status.state as u8);
        facts.add_for_swarm("service", (id, replicas, unfinished_update));
    }
}

impl HasStateFacts for Task {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self {
            // `add_for_task` takes these.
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
            // Only the order of creation matters, and only where it breaks ties.
            id: _,
            meta: _,
        } = self;

        let service = service_id.and_then(|id| facts.store.service(id));
        let has_current_spec = service.is_some_and(|it| Some(it.spec_version) == *spec_version);
        let is_current_iteration = service
            .and_then(|service| service.job_status.as_ref())
            .map(|job| Some(job.iteration) == *job_iteration);
        let resource_count = assigned_generic_resources.len();
        facts.add_for_task(
            self,
            "version",
            (has_current_spec, is_current_iteration, resource_count),
        );
    }
}
