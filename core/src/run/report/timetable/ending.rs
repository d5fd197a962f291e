//! The last row of a timetable: what was left untouched, and the state of what the events struck.

use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::ids::TaskId;
use crate::docker::cli::print::{familiar_image, natural};
use crate::run::moments::ContainerTransition::{CeasesToServe, Serves};
use crate::run::moments::MomentEvent;
use crate::run::moments::comparison::{NodeFate, SlotFate, TaskFate};
use crate::run::report::clause_subject::{ClauseSubject, Predicate};
use crate::run::report::finding::FindingKind;
use crate::run::report::told_run::ToldRun;
use crate::run::report::traffic::main_reasons;
use crate::state::message::{Message, compare, joined, timetable as message};
use crate::swarm::TaskObstacle;
use crate::swarm::cause_log::ShutdownReason;

/// Untouched tasks are named if they are at most this many.
const NAMED_COUNT_MAX: usize = 3;
/// The row gives this many reasons for failed requests.
const REASON_COUNT_MAX: usize = 2;

/// A state in which tasks or nodes end. The row names them in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum FinalState {
    StillRunning,
    NotReplaced,
    Removed,
    Looping,
    RunningTwice,
    StillNew,
    StillPaused,
    StillPending,

    BackUnnoticed,
    BackEmpty,
    Drained,
    ListedDown,
    Unlisted,
    Paused,
    Unreachable,
}

impl FinalState {
    const fn predicate(self) -> Predicate {
        match self {
            Self::StillRunning => message::still_running,
            Self::NotReplaced => message::not_replaced,
            Self::Removed => message::removed,
            Self::Looping => message::looping,
            Self::RunningTwice => message::running_twice,
            Self::StillNew => message::still_new,
            Self::StillPaused => message::still_paused,
            Self::StillPending => message::still_pending,
            Self::BackUnnoticed => message::back_unnoticed,
            Self::BackEmpty => message::back_empty,
            Self::Drained => message::drained,
            Self::ListedDown => message::listed_down,
            Self::Unlisted => message::unlisted,
            Self::Paused => message::paused,
            Self::Unreachable => message::unreachable,
        }
    }
}

/// Without columns, the message says where the untouched tasks run.
pub(super) fn message(run: &ToldRun<'_>, has_columns: bool) -> Option<Message> {
    if run.fates.is_none() {
        return Some(message::end_unknown());
    }

    let paused = paused_tasks(run);
    let mut clauses = on_unfinished_tasks(run, &paused);
    clauses.extend(on_stuck_updates(run));
    clauses.extend(on_untouched_tasks(run, &paused, has_columns));
    clauses.extend(on_images(run));
    clauses.extend(on_nodes(run));
    clauses.extend(on_volumes(run));
    clauses.extend(on_requests(run));
    joined(clauses, message::clauses)
}

/// Returns a clause for each state, with the names that are in it.
fn by_state(states: impl Iterator<Item = (FinalState, String)>) -> Vec<Message> {
    let mut groups: FlatMap<FinalState, Vec<String>> = FlatMap::new();
    for (state, name) in states {
        groups.entry(state).or_default().push(name);
    }
    groups
        .into_iter()
        .map(|(state, names)| ClauseSubject::from_names(names).with(state.predicate()))
        .collect()
}

/// Returns the tasks whose containers are paused at the end.
fn paused_tasks(run: &ToldRun<'_>) -> FlatSet<TaskId> {
    let mut paused = FlatSet::new();
    for moment in run.moments.list() {
        match moment.event {
            MomentEvent::Container(task, CeasesToServe(TaskObstacle::Paused)) => {
                paused.insert(task);
            }
            MomentEvent::Container(task, Serves(_)) => {
                paused.remove(&task);
            }
            _ => {}
        }
    }
    paused
}

/// Whether scaling down has taken a task that had no container to stop, so that no row tells of it.
fn is_removed_untold(slot: &SlotFate, run: &ToldRun<'_>) -> bool {
    let task = run.moments.task(slot.last_task);
    // In a start-first update, the task before it may still have run.
    let has_told_stop = task.predecessor.is_some_and(|earlier| {
        let earlier = run.moments.task(earlier);
        earlier.still_runs() || earlier.process_ended.is_some_and(|end| run.is_told(end))
    });
    task.shutdown_reason == Some(ShutdownReason::ScaledDown)
        && task.process_started.is_none()
        && !has_told_stop
}

fn on_unfinished_tasks(run: &ToldRun<'_>, paused: &FlatSet<TaskId>) -> Vec<Message> {
    by_state(run.slots().iter().filter_map(|slot| {
        let state = match slot.fate {
            TaskFate::Kept if paused.contains(&slot.last_task) => FinalState::StillPaused,
            TaskFate::Removed | TaskFate::AddedAndRemoved if is_removed_untold(slot, run) => {
                FinalState::Removed
            }
            TaskFate::StoppedUnnoticed
            | TaskFate::NotReplaced
            | TaskFate::GoneWithNode
            | TaskFate::Completed => FinalState::NotReplaced,
            TaskFate::Duplicated if run.moments.task(slot.last_task).still_runs() => {
                FinalState::RunningTwice
            }
            TaskFate::Duplicated => FinalState::StillRunning,
            TaskFate::AwaitsReplacement | TaskFate::Pending => FinalState::StillPending,
            TaskFate::KeepsFailing | TaskFate::KeepsCompleting => FinalState::Looping,
            TaskFate::Unallocated => FinalState::StillNew,
            _ => return None,
        };
        Some((state, run.moments.task_name(slot.last_task)))
    }))
}

fn on_stuck_updates(run: &ToldRun<'_>) -> Option<Message> {
    let findings = run.outcome.verdict.findings.iter();
    let stuck = findings.filter(|it| it.kind == FindingKind::UpdateStuck && !it.is_over);
    let services: Vec<String> = stuck.map(|it| it.subject.name.clone()).collect();
    (!services.is_empty()).then(|| ClauseSubject::from_names(services).with(message::stuck))
}

fn on_untouched_tasks(
    run: &ToldRun<'_>,
    paused: &FlatSet<TaskId>,
    has_columns: bool,
) -> Option<Message> {
    run.first_event_at?;
    let kept: Vec<&SlotFate> = run
        .slots()
        .iter()
        .filter(|it| it.fate == TaskFate::Kept && !paused.contains(&it.last_task))
        .collect();
    if kept.len() > NAMED_COUNT_MAX {
        return Some(message::many_untouched(kept.len() as u64));
    }

    let mut named: Vec<(String, &SlotFate)> = kept
        .into_iter()
        .map(|slot| (run.moments.task_name(slot.last_task), slot))
        .collect();
    named.order_by(|(a, _), (b, _)| natural(a, b));
    let tasks = named.iter().map(|(name, slot)| match &slot.old_node {
        Some(node) if !has_columns => message::on_host(compare::value(name), node),
        _ => compare::value(name),
    });
    (!named.is_empty()).then(|| ClauseSubject::from_parts(tasks.collect()).with(message::untouched))
}

/// Names the images that really run, for the first services that have had several.
fn on_images(run: &ToldRun<'_>) -> Vec<Message> {
    let mut clauses = Vec::new();
    for service in run
        .services_with_several_images()
        .into_iter()
        .take(NAMED_COUNT_MAX)
    {
        let running = run
            .moments
            .slots_of(service)
            .flatten()
            .filter(|task| task.still_runs());
        let images: FlatSet<&str> = running
            .map(|it| familiar_image(&it.last.created.spec.container.image))
            .collect();
        let images: Vec<String> = images
            .iter()
            .map(|it| run.scenario.mask.text(it).into_owned())
            .collect();
        if !images.is_empty() {
            let name = run.moments.past.service_name(Some(service));
            clauses.push(message::running_images(
                name,
                ClauseSubject::from_names(images).who,
            ));
        }
    }
    clauses
}

fn on_nodes(run: &ToldRun<'_>) -> Vec<Message> {
    let nodes = run.affected_nodes();
    let is_back_empty = |name: &str| {
        let mut fates = nodes.iter().filter(|it| it.name == name);
        fates.any(|it| it.fate == NodeFate::ReturnsEmpty)
    };

    by_state(nodes.iter().filter_map(|node| {
        let state = match node.fate {
            NodeFate::BackUnnoticed if is_back_empty(&node.name) => return None,
            NodeFate::Removed => FinalState::Unlisted,
            NodeFate::Left | NodeFate::Down => FinalState::ListedDown,
            NodeFate::DownUnnoticed | NodeFate::DownWithoutLeader => FinalState::Unreachable,
            NodeFate::Drained => FinalState::Drained,
            NodeFate::Paused => FinalState::Paused,
            NodeFate::BackUnnoticed => FinalState::BackUnnoticed,
            NodeFate::ReturnsEmpty => FinalState::BackEmpty,
            // A row has told these.
            NodeFate::Back | NodeFate::MissedHeartbeats | NodeFate::Reactivated => return None,
        };
        Some((state, node.name.clone()))
    }))
}

fn on_volumes(run: &ToldRun<'_>) -> Option<Message> {
    let volumes: Vec<Message> = run
        .orphaned_volumes()
        .into_iter()
        .map(|(volume, node)| message::volume(volume, node).masked(&run.scenario.mask))
        .collect();
    (!volumes.is_empty()).then(|| ClauseSubject::from_parts(volumes).with(message::still_there))
}

fn on_requests(run: &ToldRun<'_>) -> Option<Message> {
    let clients = &run.outcome.traffic;
    let sent: u64 = clients.iter().map(|it| it.counts.sent).sum();
    let failed: u64 = clients.iter().map(|it| it.counts.failed()).sum();

    let reasons = main_reasons(clients, REASON_COUNT_MAX)?;
    let total = message::requests_failed(failed, sent);
    Some(if run.loses_requests {
        message::with_reason(total, reasons)
    } else {
        total
    })
}
