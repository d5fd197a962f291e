//! The counts and comparisons in the reason for a placement agree with the trace.

use std::collections::BTreeMap;
use std::sync::Arc;

use proptest::prelude::*;
use serde_json::{Value, json};
use swarmlab_core::internal::ids::{NodeId, TaskId};
use swarmlab_core::internal::model::{Node, Task, TaskState};
use swarmlab_core::internal::store::{Change, Delta};
use swarmlab_core::lab::Session;
use swarmlab_core::results::{Message, PlacementReason};
use swarmlab_core::strategies::{DrawnOperation, ServiceFeature, placements};
use swarmlab_core::values::{Record, RecordKind};

use crate::cases;

/// The nodes and tasks after some records.
#[derive(Default)]
struct Traced {
    nodes: BTreeMap<NodeId, Arc<Node>>,
    tasks: BTreeMap<TaskId, Arc<Task>>,
}

impl Traced {
    fn after(records: &[Record]) -> Self {
        let mut traced = Self::default();
        for record in records {
            match &record.what {
                RecordKind::Change(Change::Node(delta)) => {
                    traced
                        .nodes
                        .insert(delta.object().id, Arc::clone(delta.object()));
                }
                RecordKind::Change(Change::Task(Delta::Deleted(task))) => {
                    traced.tasks.remove(&task.id);
                }
                RecordKind::Change(Change::Task(delta)) => {
                    traced
                        .tasks
                        .insert(delta.object().id, Arc::clone(delta.object()));
                }
                _ => {}
            }
        }
        traced
    }

    fn node(&self, name: &str) -> &Node {
        self.nodes
            .values()
            .find(|it| it.hostname() == name)
            .expect(name)
    }

    fn tasks_on(&self, node: &Node) -> impl Iterator<Item = &Arc<Task>> {
        let id = node.id;
        self.tasks.values().filter(move |task| {
            task.node_id == Some(id)
                && task.desired_state <= TaskState::Running
                && (TaskState::Assigned..=TaskState::Running).contains(&task.status.state)
        })
    }

    /// Counts the tasks of the same service as `task` on a node.
    fn count(&self, task: &Task, node: &Node) -> usize {
        self.tasks_on(node)
            .filter(|it| it.service_id == task.service_id)
            .count()
    }

    fn count_in_group(&self, task: &Task, group: &[&str]) -> usize {
        let members = self
            .nodes
            .values()
            .filter(|it| spread_values(task, it).starts_with(group));
        members.map(|node| self.count(task, node)).sum()
    }
}

fn spread_values<'n>(task: &Task, node: &'n Node) -> Vec<&'n str> {
    let labels = &node.spec.annotations.labels;
    let spreads = task.spec.placement.preferences.iter();
    spreads
        .map(|it| {
            labels
                .get(it.trim_start_matches("node.labels."))
                .map_or("", String::as_str)
        })
        .collect()
}

/// Asserts the value of each of these arguments that the message has.
fn assert_counts(message: &Message, counts: &[(&str, usize)]) {
    let args = &json!(message)["args"];
    for (name, count) in counts {
        assert!(
            args[name] == Value::Null || args[name] == *count,
            "{name} is {count}: {message}"
        );
    }
}

/// `after` includes the rest of the task's batch.
fn assert_placement(task: &Task, reason: &PlacementReason, before: &Traced, after: &Traced) {
    let chosen = &before.nodes[&task.node_id.expect("it is assigned")];
    let path = spread_values(task, chosen);

    for rival in &reason.rivals {
        let message = &rival.message;
        let other = before.node(&rival.node);
        let other_path = spread_values(task, other);

        let holds = match path.iter().zip(&other_path).position(|(a, b)| a != b) {
            Some(level) => {
                let count = before.count_in_group(task, &path[..=level]);
                let other_count = before.count_in_group(task, &other_path[..=level]);
                let other_total = after.count_in_group(task, &other_path[..=level]);
                assert_counts(
                    message,
                    &[
                        ("count", count),
                        ("other_count", other_count),
                        ("other_total", other_total),
                    ],
                );
                match message.code() {
                    "reason.emptier_group" => count < other_count,
                    "reason.share" => count < other_total,
                    "reason.group_tie" => count == other_total,
                    "reason.group_full" => other_count < other_total && count >= other_total,
                    "reason.handed_on" | "reason.filled_first" => count > other_total,
                    _ => false,
                }
            }
            None => compares_nodes(message, task, [chosen, other], before),
        };
        assert!(
            holds,
            "{} against {}: {message}",
            chosen.hostname(),
            rival.node
        );
    }

    let has_evidence = match reason.message.code() {
        "reason.only_node" | "reason.global" => reason.rivals.is_empty(),
        "narration.tie" => reason.rivals.iter().any(|it| it.rule == reason.rule),
        _ => reason.rivals.iter().any(|it| it.message == reason.message),
    };
    assert!(has_evidence, "{reason:?}");
}

fn compares_nodes(message: &Message, task: &Task, nodes: [&Node; 2], before: &Traced) -> bool {
    let [count, other_count] = nodes.map(|it| before.count(task, it));
    let [total, other_total] = nodes.map(|it| before.tasks_on(it).count());

    if message.code() == "placement.fewer_failures" {
        // The tasks that have failed may be gone from the store. An example tests this rule.
        return json!(message)["args"]["other_count"].as_u64() >= Some(5);
    }
    if message.code() == "placement.fewer_tasks" {
        assert_counts(message, &[("count", total), ("other_count", other_total)]);
        return count == other_count && total < other_total;
    }

    assert_counts(message, &[("count", count), ("other_count", other_count)]);
    match message.code() {
        "placement.fewer_service_tasks" => count < other_count,
        "placement.tie_by_name" | "placement.tie_by_chance" => {
            (count, total) == (other_count, other_total)
        }
        "reason.turn" => (count, total) >= (other_count, other_total),
        _ => false,
    }
}

fn assert_removal(task: &Task, reason: &PlacementReason, before: &Traced, after: &Traced) {
    let message = &reason.message;
    let of_service = || {
        before
            .tasks
            .values()
            .filter(|it| it.service_id == task.service_id)
    };
    let live_count = |slot| {
        of_service()
            .filter(|it| it.slot == slot && it.is_wanted())
            .count()
    };
    if task.node_id.is_none() || live_count(task.slot) > 1 {
        assert_eq!(message.code(), "reason.unsettled_slot");
        return;
    }
    // Swarm also counts a slot that it has given up, and none with two tasks. The trace does not
    // show which those are.
    if of_service().any(|it| live_count(it.slot) != 1) {
        return;
    }

    let node = &before.nodes[&task.node_id.expect("it has a node")];
    let count = before.count(task, node);
    let kept = after
        .nodes
        .values()
        .map(|it| after.count(task, it))
        .max()
        .unwrap_or(0);
    assert_counts(message, &[("count", count), ("kept", kept)]);

    let holds = match json!(message)["args"]["other"].as_str() {
        Some(other) => {
            after.count(task, after.node(other)) == kept && after.count(task, node) + 1 == kept
        }
        None => count > kept,
    };
    assert!(holds, "{message}");
}

/// Returns the task that a record has given a node, or that it has told to be removed.
fn decided_task(record: &Record) -> Option<&Task> {
    let RecordKind::Change(Change::Task(Delta::Updated { old, new })) = &record.what else {
        return None;
    };
    let is_assigned =
        old.status.state < TaskState::Assigned && new.status.state == TaskState::Assigned;
    let is_removed =
        old.desired_state < TaskState::Remove && new.desired_state == TaskState::Remove;
    ((is_assigned && new.is_wanted()) || is_removed).then_some(new)
}

fn assert_reasons(session: &Session) {
    let run = session.simulation();
    let context = &run.swarm().kernel;
    let records = run.records();

    for (index, record) in records.iter().enumerate() {
        let Some(task) = decided_task(record) else {
            continue;
        };
        let is_in_batch = |other: &Record| other.at == record.at && decided_task(other).is_some();
        let first = records.iter().position(is_in_batch).expect("this record");
        let last = records.iter().rposition(is_in_batch).expect("this record");
        let after = Traced::after(&records[..=last]);
        let id = context.ids.text(task.id);

        if task.desired_state == TaskState::Remove {
            let answer = session
                .explain(&context.store.task_name(task))
                .expect("a task");
            // Otherwise a newer task has that name.
            if answer.life.is_some_and(|it| it.id == id) {
                let removal = answer.removal.expect("a reason");
                assert_removal(
                    task,
                    &removal.reason,
                    &Traced::after(&records[..first]),
                    &after,
                );
            }
        } else if context.store.task(task.id).is_some() {
            let why = session.explain(&id).expect("a task");
            let before = Traced::after(&records[..index]);
            assert_placement(
                task,
                why.reason.as_ref().expect("a reason"),
                &before,
                &after,
            );
        }
    }
}

fn assert_services(session: &Session) {
    for service in session.placement() {
        let explained = session.explain_service(&service.name).expect("a service");
        let last = explained.events.last().expect("its creation");

        let counts = last.nodes.iter().map(|it| (it.node.clone(), it.tasks));
        assert_eq!(
            counts.collect::<BTreeMap<_, _>>(),
            service.checked_tasks_per("node").expect("a grouping"),
            "{explained}"
        );
        assert_eq!(last.pending, service.pending().count(), "{explained}");
    }
}

proptest! {
    #![proptest_config(cases(256))]

    #[test]
    fn reasons_agree_with_the_trace(
        case in prop_oneof![
            placements().operations(3, DrawnOperation::ALL),
            placements().features(&[]).require(&[ServiceFeature::Spread]).operations(3, DrawnOperation::ALL),
        ]
    ) {
        let session = case.play()?;
        assert_reasons(&session);
        assert_services(&session);
    }
}
