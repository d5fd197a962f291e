//! Which states and nodes version 0.2 took for equal. It missed some differences, but only these rules list the runs of
//! its files, so that they can be resumed.

use super::branch::SequenceBranch;
use super::play::RunEnd;
use super::space::SearchSpace;
use super::tree::short;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::manager::orchestrator::dirty::is_task_dirty;
use crate::manager::scheduler::view::FAILURE_COUNT_MAX;
use crate::node::agent::script_of;
use crate::run::report::stalls::restart_supervisor;
use crate::run::scenario::{Claim, OperationKind};
use crate::run::simulation::Simulation;
use crate::state::chance::DrawScript;
use crate::state::context::Ties;
use crate::state::facts::digest;
use crate::state::model::{Node, NodeRole, Task};
use crate::state::registry::{familiar, image_of};
use crate::swarm::Swarm;
use crate::tools::explore::requirement::Judged;
use crate::tools::rehearse::nodes_named;

impl SearchSpace {
    pub(super) fn earlier_end(&self, branch: &SequenceBranch, script: DrawScript) -> RunEnd {
        let (swarm, streams) = (branch.run.swarm(), &branch.run.swarm().kernel.streams);
        let twin_key = self.placement_key(&branch.run, &branch.done);
        let same = self.idle_representatives(swarm).into_iter();
        RunEnd {
            script,
            key: twin_key
                .map(|it| digest((it, streams.heartbeats.position(), streams.raft.position()))),
            twin_key,
            operations: same
                .map(|it| (short(it), self.is_up_to_chance(swarm, it)))
                .collect(),
        }
    }

    fn prunes(&self) -> bool {
        self.search.prunes && self.sees_only_tasks()
    }

    /// Nodes, tasks, used restarts and the leader. None if the state may depend on the time, or on files.
    fn placement_key(&self, run: &Simulation, path: &[usize]) -> Option<u64> {
        let (swarm, context) = (run.swarm(), &run.swarm().kernel);
        if !self.prunes() || !run.is_settled() || run.has_lapse() {
            return None;
        }
        let mut facts = vec![
            context.settings.seed,
            u64::try_from(context.streams.ties.position()).ok()?,
        ];
        // What a command does is unknown, so everything up to the last one has to be the same.
        let opaque = path
            .iter()
            .rposition(|&it| self.operations[it].kind == OperationKind::Run)
            .map_or(0, |at| at + 1);
        facts.extend([opaque].iter().chain(&path[..opaque]).map(|&it| it as u64));
        for node in context.store.nodes() {
            facts.extend(node.hostname().bytes().map(u64::from));
            facts.extend([
                u64::MAX,
                node.status.state as u64,
                node.spec.availability as u64,
                leads(swarm, node).into(),
            ]);
            // A pull takes time, and that can change the order of what follows.
            if !context.settings.images.is_empty() {
                let images = context.images.of(node.hostname(), context.now);
                let declared = context
                    .store
                    .services()
                    .filter(|it| image_of(&context.settings, &it.spec.task).is_some());
                facts.extend(declared.map(|it| {
                    u64::from(
                        images
                            .named(&familiar(&it.spec.task.container.image))
                            .is_some(),
                    )
                }));
            }
        }
        // The tasks of a node are replaced in the order of their creation.
        let mut tasks: Vec<_> = context.store.tasks().filter(|it| it.is_wanted()).collect();
        tasks.order_by_key(|it| (it.node_id, it.id));
        for task in tasks {
            facts.extend(task_facts(swarm, task)?);
        }
        let sees_updates = self
            .claims()
            .any(|it| matches!(it.strict(), Claim::Service(claim) if claim.update.is_some()));
        for service in context.store.services() {
            let state = service
                .update_status
                .as_ref()
                .filter(|it| sees_updates || it.completed_at.is_none());
            facts.push(state.map_or(u64::MAX, |it| it.state as u64));
            let mut failures = swarm
                .leader
                .scheduler
                .as_ref()?
                .view()
                .recent_failures((Some(service.id), service.spec_version.index), context.now);
            if failures.any(|(_, count)| count >= FAILURE_COUNT_MAX) {
                return None;
            }
        }
        Some(digest(facts))
    }

    /// Whether chance can decide what an operation breaks. Otherwise it only shifts the times.
    fn is_up_to_chance(&self, swarm: &Swarm, operation: usize) -> bool {
        let operation = &self.operations[operation];
        let period_ns = swarm
            .kernel
            .store
            .cluster()
            .spec
            .dispatcher
            .heartbeat_period_ns
            .unsigned_abs();
        match operation.kind {
            OperationKind::Run => true,
            OperationKind::Outage => {
                // The node may be back before its tasks are replaced.
                let is_brief = self.search.lasting_ns < period_ns.saturating_mul(12);
                is_brief
                    || operation.subject.contains('=')
                    || (self.requirements.iter().filter_map(Judged::claim))
                        .any(|it| matches!(it, Claim::Tolerant(_)))
                    || nodes_named(swarm, &operation.subject).any(|it| {
                        leads(swarm, it) || it.role == NodeRole::Manager && !is_idle(swarm, it)
                    })
            }
            _ => false,
        }
    }

    /// For each operation, the first one that does the same. Nothing is scheduled when a node without tasks goes
    /// away, so ties cannot tell it from another such node.
    fn idle_representatives(&self, swarm: &Swarm) -> Vec<usize> {
        let names_nodes = self
            .claims()
            .any(|it| matches!(it.strict(), Claim::Node(_)));
        let may_merge = self.prunes()
            && !names_nodes
            && self.scenario.ties == Ties::ByName
            && swarm.kernel.queue.is_quiet();
        let mut firsts = FlatMap::new();
        let all = self
            .operations
            .iter()
            .enumerate()
            .map(|(index, operation)| {
                let is_on_node =
                    may_merge && operation.is_on_nodes() && !operation.subject.contains('=');
                let node = is_on_node
                    .then(|| nodes_named(swarm, &operation.subject).next())
                    .flatten();
                match node.filter(|it| is_idle(swarm, it) && !leads(swarm, it)) {
                    Some(node) => *firsts
                        .entry((
                            operation.kind,
                            node.role as u8,
                            node.spec.availability as u8,
                            &node.spec.annotations.labels,
                        ))
                        .or_insert(index),
                    None => index,
                }
            });
        all.collect()
    }
}

fn leads(swarm: &Swarm, node: &Node) -> bool {
    swarm
        .kernel
        .raft
        .leader()
        .is_some_and(|leader| swarm.kernel.raft.membership_of(node.id) == Some(leader))
}

fn is_idle(swarm: &Swarm, node: &Node) -> bool {
    !swarm
        .kernel
        .store
        .tasks_of_node(node.id)
        .any(|it| it.is_wanted())
}

fn task_facts(swarm: &Swarm, task: &Task) -> Option<[u64; 7]> {
    let context = &swarm.kernel;
    let service = context.store.service(task.service_id?)?;
    let policy = task.spec.restart.unwrap_or_default();
    let restarts = restart_supervisor(swarm, service)?.restarts(task, service);
    let may_read_volumes = !task.spec.container.mounts.is_empty()
        && script_of(&context.settings, &task.spec).is_some();
    if may_read_volumes || restarts > 0 && policy.window_ns > 0 {
        return None;
    }
    // The count starts anew if the replacement has another version of the spec.
    let is_count_kept = restarts > 0 && task.spec_version == Some(service.spec_version);
    let flags = [
        is_count_kept,
        swarm.is_healthy(task),
        is_task_dirty(&context.store, &context.ids, service, task),
    ];
    Some([
        task.node_id.map_or(u64::MAX, |it| it.0.into()),
        service.id.0.into(),
        task.slot,
        task.status.state as u64,
        task.desired_state as u64,
        restarts,
        flags
            .into_iter()
            .fold(0, |all, flag| all * 2 + u64::from(flag)),
    ])
}
