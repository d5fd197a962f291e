//! Decides when two states of a cluster, or two nodes, will behave alike, so that a search only has
//! to try one of them.

use super::branch::SequenceBranch;
use super::space::SearchSpace;
use crate::base::collections::{FlatMap, FlatSet};
use crate::manager::orchestrator::dirty::is_task_dirty;
use crate::node::agent::script_of;
use crate::run::scenario::{Claim, OperationKind};
use crate::state::engine::Image;
use crate::state::facts::{HasStateFacts as _, StateDigest, StateFacts};
use crate::state::model::{Service, SlotKey, TaskState};
use crate::state::registry::{familiar, image_of};
use crate::swarm::Swarm;
use crate::tools::explore::requirements::requirement::MonitoredRequirement;
use crate::tools::rehearse::nodes_named;

impl SearchSpace {
    pub(crate) fn claims(&self) -> impl Iterator<Item = &Claim> {
        self.requirements
            .iter()
            .filter_map(MonitoredRequirement::claim)
            .map(Claim::strict)
    }

    /// Whether the requirements look only at nodes and tasks, and not at the output of commands or
    /// at requests, which can depend on anything.
    pub(crate) fn depends_only_on_nodes_and_tasks(&self) -> bool {
        !self
            .claims()
            .any(|it| matches!(it, Claim::Output(_) | Claim::Page(_) | Claim::Traffic(_)))
    }

    /// Hashes everything that the further behaviour of a branch depends on. None if a hash cannot
    /// capture it: the cluster is busy or reads files, or a requirement looks at requests or
    /// output.
    pub(crate) fn digest(&self, branch: &SequenceBranch) -> Option<StateDigest> {
        let (swarm, context) = (branch.run.swarm(), &branch.run.swarm().kernel);
        if !self.depends_only_on_nodes_and_tasks() || !branch.run.is_settled() {
            return None;
        }
        let mut facts = StateFacts::new(&context.store, context.now, self.symmetry.is_none());
        branch.run.add_facts(&mut facts);
        // The effect of a user's command is unknown, so equal states need the same operations up to
        // the last command.
        let is_command = |&it: &usize| self.operations[it].kind == OperationKind::Run;
        let opaque = branch
            .done
            .iter()
            .rposition(is_command)
            .map_or(0, |at| at + 1);
        facts.of_swarm(
            "search",
            (&branch.done[..opaque], branch.faults.len(), &branch.excused),
        );
        let joins = branch
            .done
            .iter()
            .filter(|&&it| self.operations[it].kind == OperationKind::Join);
        joins.for_each(|it| facts.of_swarm("joined", it));
        if let Some(lasting) = self.permanent_operation(&branch.done) {
            // Leave the name of a drained node out of the hash, so that equal nodes stay
            // interchangeable. The node's own state shows the drain.
            facts.of_swarm(
                "lasting",
                (!lasting.is_on_nodes()).then_some(&lasting.subject),
            );
        }
        for (index, monitored) in self.requirements.iter().enumerate() {
            if self.is_waived(monitored, branch) {
                facts.of_swarm("waived", index);
            }
        }
        for node in context.store.nodes() {
            let kind = self
                .symmetry
                .as_ref()
                .and_then(|it| it.kinds.get(node.hostname()));
            facts.of_node(node.id, "kind", kind.ok_or(node.id));
        }
        for service in context.store.services() {
            let is_numbered = context
                .chance
                .explored_by()
                .is_none_or(|it| it.is_numbered(service.name()));
            self.add_service_facts(swarm, service, is_numbered, &mut facts);
        }
        facts.finish()
    }

    /// Adds the facts about a service that only matter because of this search's operations and
    /// requirements.
    fn add_service_facts(
        &self,
        swarm: &Swarm,
        service: &Service,
        is_numbered: bool,
        facts: &mut StateFacts<'_>,
    ) {
        let (context, spec) = (&swarm.kernel, &service.spec.task);
        facts.require(
            spec.container.mounts.is_empty() || script_of(&context.settings, spec).is_none(),
        );
        if self
            .claims()
            .any(|it| matches!(it, Claim::Service(it) if it.update.is_some()))
        {
            facts.of_swarm(
                "update",
                (
                    service.id,
                    service.update_status.as_ref().map(|it| it.state as u8),
                ),
            );
        }
        if self
            .operations
            .iter()
            .any(|it| it.kind == OperationKind::Run)
        {
            let previous = service.previous_spec.as_ref();
            let differs = previous.map(|it| (it.task != *spec, it.mode != service.spec.mode));
            facts.of_swarm("previous spec", (service.id, differs));
        }
        // Hash which nodes have the image, because a pull takes time and can change the order of
        // later events.
        let is_slow = |it: &Image| it.size.is_some() || self.symmetry.is_none();
        if image_of(&context.settings, spec).is_some_and(is_slow) {
            let name = familiar(&spec.container.image);
            for node in context.store.nodes() {
                let has_it = context
                    .images
                    .of(node.hostname(), context.now)
                    .named(&name)
                    .is_some();
                facts.of_node(node.id, "image", (service.id, has_it));
            }
        }
        let is_dirty = |task| is_task_dirty(&context.store, &context.ids, service, task);
        let (mut newest, mut alive) = (FlatMap::new(), FlatSet::new());
        for task in context.store.tasks_of_service(service.id) {
            newest.insert(task.slot_key(), task);
            if task.is_wanted() {
                alive.insert(task.slot_key());
                facts.of_task(task, "dirty", is_dirty(task));
            }
        }
        for (slot, task) in newest {
            // Hash a task that has ended without a replacement, because it keeps its slot until an
            // update takes it.
            if !alive.contains(&slot) && task.desired_state != TaskState::Remove {
                let ended = (
                    task.status.state,
                    is_dirty(task),
                    task.spec_version == Some(service.spec_version),
                );
                facts.of_slot(service.id, slot, "ended", ended);
            }
            match slot {
                SlotKey::Slot(number) if is_numbered => {
                    facts.of_slot(service.id, slot, "number", number);
                }
                SlotKey::Slot(number) => facts.of_swarm("slot", (service.id, number)),
                SlotKey::Node(_) => {}
            }
        }
    }

    /// Returns for each operation the index of the first equivalent one, which has the same kind
    /// and an interchangeable node.
    pub(crate) fn representatives(
        &self,
        swarm: &Swarm,
        digest: Option<&StateDigest>,
    ) -> Vec<usize> {
        let mut firsts = FlatMap::new();
        let all = self
            .operations
            .iter()
            .enumerate()
            .map(|(index, operation)| {
                let is_on_node =
                    operation.is_on_nodes() && !operation.subject.contains(['=', '+', ':']);
                let kind = digest
                    .filter(|_| is_on_node && self.search.prunes)
                    .and_then(|digest| {
                        let node = nodes_named(swarm, &operation.subject).next()?;
                        digest.nodes.get(&node.id)
                    });
                kind.map_or(index, |kind| {
                    *firsts.entry((operation.kind, kind)).or_insert(index)
                })
            });
        all.collect()
    }
}
