//! Compares a claim about placement with where tasks serve.

use std::sync::Arc;

use super::claims::{ClaimReport, look_at_totals};
use super::load;
use super::selection::ClaimSubjects;
use super::serving::ServingCount;
use crate::base::collections::FlatMap;
use crate::run::scenario::{Count, PlacementClaim, node_label};
use crate::run::simulation::stage::Stage;
use crate::state::message::{Message, expect as message};
use crate::state::model::{Node, Task, TaskState};

/// The observed values name at most this many services whose tasks wait.
const WAITING_SHOWN: usize = 4;

/// Serving tasks, by node or by value of a label.
struct TaskSpread<'s>(FlatMap<&'s str, ServingCount>);

impl<'s> TaskSpread<'s> {
    fn of(
        stage: &'s Stage,
        tasks: &mut dyn Iterator<Item = &'s Arc<Task>>,
        label: Option<&str>,
    ) -> Self {
        let swarm = &stage.swarm;
        let (store, mut counts) = (&swarm.kernel.store, FlatMap::<_, ServingCount>::new());
        for task in tasks.filter(|it| swarm.is_healthy(it)) {
            if let Some(group) = task.node_id.and_then(|it| group_of(store.node(it)?, label)) {
                counts
                    .entry(group)
                    .or_default()
                    .add(swarm, stage.serving_rule, task);
            }
        }
        Self(counts)
    }

    /// Returns the difference between the fullest and the emptiest group.
    fn skew(&self) -> u64 {
        let counts = || self.0.values().map(|it| it.healthy);
        counts().max().unwrap_or(0) - counts().min().unwrap_or(0)
    }

    /// `wanted` is the count of the claim, which decides which of the two numbers of a group is shown.
    fn message(&self, service: &str, wanted: Option<Count>) -> Message {
        let counts: Vec<String> = self
            .0
            .iter()
            .map(|(group, count)| {
                let count = wanted.map_or(count.healthy, |it| count.seen_by(it));
                format!("{group}×{count}")
            })
            .collect();
        if counts.is_empty() {
            message::nothing(service)
        } else {
            message::value(service, &counts.join(" "))
        }
    }
}

/// A node without the label is in no group.
fn group_of<'n>(node: &'n Node, label: Option<&str>) -> Option<&'n str> {
    label.map_or(Some(node.hostname()), |it| node_label(node, it))
}

/// Reports whether the claim holds, and what was seen. The error names what does not exist.
pub(super) fn compare(
    stage: &Stage,
    claim: &PlacementClaim,
    report: &mut ClaimReport,
) -> Result<(), Message> {
    let subjects = ClaimSubjects::of(&stage.swarm.kernel.store, claim)?;
    if let Some(limits) = &claim.each_node {
        load::compare(&stage.swarm, claim, limits, &subjects, report);
    } else if let Some(total) = &claim.total {
        look_at_totals(stage, || subjects.tasks(), total, report);
        if !report.holds && total.pending.is_some() && claim.services.is_some() {
            name_waiting(&subjects, report);
        }
    } else {
        compare_groups(stage, claim, &subjects, report)?;
    }
    if claim.stays {
        stage.homes.compare(&stage.swarm, claim, &subjects, report);
    }
    Ok(())
}

/// Adds the services whose tasks wait for a node, which a total does not show.
fn name_waiting(subjects: &ClaimSubjects<'_>, report: &mut ClaimReport) {
    let mut counts = FlatMap::<_, u64>::new();
    for task in subjects.tasks() {
        if task.desired_state <= TaskState::Running && task.status.state <= TaskState::Pending {
            *counts.entry(task.service_id).or_default() += 1;
        }
    }
    let waiting = subjects
        .services
        .iter()
        .filter_map(|it| Some((it.name(), *counts.get(&Some(it.id))?)));
    for (name, count) in waiting.take(WAITING_SHOWN) {
        report.value(false, || {
            message::claim(
                message::subject(name),
                vec![message::exactly("pending", count)],
            )
        });
    }
}

fn compare_groups<'s>(
    stage: &'s Stage,
    claim: &PlacementClaim,
    subjects: &ClaimSubjects<'s>,
    report: &mut ClaimReport,
) -> Result<(), Message> {
    let (store, label) = (&stage.swarm.kernel.store, claim.label.as_deref());
    let mut own = TaskSpread::of(stage, &mut subjects.tasks(), label);
    let places = ServingCount {
        available: own.0.values().filter(|it| it.available > 0).count() as u64,
        healthy: own.0.len() as u64,
    };
    let mut holds = claim.distinct.is_none_or(|it| places.meets(it));
    let mut others = Vec::new();
    for (name, is_together) in [(&claim.together_with, true), (&claim.apart_from, false)] {
        let Some(name) = name else { continue };
        let id = store
            .service_by_name(name)
            .ok_or_else(|| message::no_service(name))?
            .id;
        let other = TaskSpread::of(stage, &mut store.tasks_of_service(id), label);
        // A selector such as `*` matches the other service too, which is not compared with itself.
        let rest = claim.services.is_some().then(|| {
            TaskSpread::of(
                stage,
                &mut subjects.tasks().filter(|it| it.service_id != Some(id)),
                label,
            )
        });
        let mut groups = rest.as_ref().unwrap_or(&own).0.keys();
        holds &= groups.all(|group| other.0.contains_key(group) == is_together);
        others.push((name, other));
    }
    let needs_tasks = claim.serving.is_some_and(|it| !it.holds(0));
    if needs_tasks || claim.max_skew.is_some() {
        let nodes = subjects
            .services
            .iter()
            .flat_map(|it| stage.swarm.eligible_nodes(it));
        let nodes = nodes.filter(|it| subjects.covers(Some(it.id)));
        for group in nodes.filter_map(|node| group_of(node, label)) {
            own.0.entry(group).or_default();
        }
    }
    holds &= !(needs_tasks && own.0.is_empty());
    holds &= claim
        .serving
        .is_none_or(|wanted| own.0.values().all(|it| it.meets(wanted)));
    holds &= claim.max_skew.is_none_or(|most| own.skew() <= most);
    report.value(holds, || {
        own.message(&claim.service_text(), claim.serving.or(claim.distinct))
    });
    for (name, other) in others {
        report.value(holds, || other.message(name, None));
    }
    Ok(())
}
