//! Compares the outcome of a vector with the recorded outcomes.
//!
//! Two things depend on the timing of the machine that recorded the data, and are not compared: the
//! order in which a slot's new task is prepared and its old one stopped, and, for services that are
//! scaled up at the same time, the number of slots in flight.

use std::collections::BTreeMap;

use swarmlab_core::internal::model::TaskState;
use swarmlab_core::internal::time::{MILLISECOND, SECOND, SimTime};

use super::play::{Play, distinct_slots, has_new_spec};
use super::{Expectation, Kind, Vector};
use crate::{Difference, Verdict, known};

/// An update that still creates tasks after this time never settles.
const SETTLE_LIMIT_NS: u64 = 15 * SECOND;
/// How often the races of an update are drawn.
const DRAWS_MAX: u64 = 200;
/// Go's sort is stable up to this many elements.
const STABLE_SORT_MAX: usize = 12;
/// The time between a node event and the comparison of the task states.
const LOOK_AFTER_NS: u64 = 300 * MILLISECOND;

/// Plays a vector, which agrees if it has any of the recorded outcomes. Otherwise the verdict has
/// the differences from the first of them.
pub(super) fn judge(vector: &Vector) -> Verdict {
    let seen = match vector.kind {
        Kind::ScaleDown | Kind::ScaleUp => play_scaling(vector),
        Kind::Update => play_update(vector, None),
        Kind::Restart | Kind::NodeEvent => play_replacements(vector),
    };

    if is_recorded_outcome(vector, &seen) {
        return Verdict::Agree;
    }

    // Several recorded outcomes of an update mean that it has a race, so the model may also
    // agree with another seed.
    let has_race = matches!(vector.kind, Kind::Update) && vector.expect.len() > 1;
    let agrees_with_seed = |seed| is_recorded_outcome(vector, &play_update(vector, Some(seed)));
    if has_race && (1..=DRAWS_MAX).any(agrees_with_seed) {
        return Verdict::Agree;
    }

    let nothing_expected = Expectation::default();
    let expected = vector.expect.first().unwrap_or(&nothing_expected);
    let differences = compare(vector, expected, &seen);
    if is_explained_by_unstable_sort(vector, expected, seen) {
        return Verdict::Known(&known::UNSTABLE_SORT);
    }
    Verdict::of(differences)
}

/// Whether only the spread of the kept tasks differs, and Go's unstable sort can have caused that:
/// among equal slots, it matters which is removed if one of them has several tasks.
fn is_explained_by_unstable_sort(
    vector: &Vector,
    expected: &Expectation,
    seen: Expectation,
) -> bool {
    let with_expected_spread = Expectation {
        kept_multiset: expected.kept_multiset.clone(),
        ..seen
    };
    is_sort_unstable(vector)
        && has_crowded_slot(vector)
        && compare(vector, expected, &with_expected_spread).is_empty()
}

fn is_recorded_outcome(vector: &Vector, seen: &Expectation) -> bool {
    vector
        .expect
        .iter()
        .any(|expected| compare(vector, expected, seen).is_empty())
}

fn to_u32(count: usize) -> u32 {
    count.try_into().unwrap_or(u32::MAX)
}

/// Starts with the vector's tasks and the new number of replicas, and observes what the
/// orchestrator does before any time passes.
fn play_scaling(vector: &Vector) -> Expectation {
    let mut play = Play::new(vector, vector.replicas_to);
    play.run_until(SimTime::ZERO);

    let kept = play.kept_per_node();
    // The numbers of tasks on the nodes, largest first, regardless of which node has which.
    let mut multiset: Vec<u32> = kept.values().copied().collect();
    multiset.sort_unstable_by(|a, b| b.cmp(a));

    let mut removed: Vec<u64> = play
        .tasks()
        .iter()
        .filter(|task| task.desired_state == TaskState::Remove)
        .map(|task| task.slot)
        .collect();
    removed.sort_unstable();

    let initial_task_count = vector.tasks.len();
    let mut created: Vec<u64> = play
        .seen
        .created
        .iter()
        .skip(initial_task_count)
        .map(|task| task.slot)
        .collect();
    created.sort_unstable();

    Expectation {
        removed_slots: Some(removed),
        created_slots: Some(created),
        deleted_slots: Some(play.seen.deleted_slots.iter().copied().collect()),
        kept_per_node: Some(kept),
        kept_multiset: Some(multiset),
        ..Expectation::default()
    }
}

fn play_update(vector: &Vector, seed: Option<u64>) -> Expectation {
    let replicas = vector.replicas.unwrap_or(vector.replicas_to);
    let mut play = Play::with_seed(vector, replicas, seed);
    play.run_until(SimTime::ZERO + SECOND);
    play.seen.created.clear();

    play.update();
    let end = play.swarm.kernel.now + SETTLE_LIMIT_NS;
    let is_idle = play.run_until(end);

    let still_creates_tasks = !is_idle && play.seen.last_created_at + SECOND > end;
    if still_creates_tasks {
        return Expectation {
            never_settles: Some(true),
            status_sequence: Some(play.seen.update_states),
            ..Expectation::default()
        };
    }
    settled_update(&play)
}

/// The outcome of an update that has come to an end.
fn settled_update(play: &Play<'_>) -> Expectation {
    let (created_new, created_old): (Vec<_>, Vec<_>) = play
        .seen
        .created
        .iter()
        .partition(|task| has_new_spec(task));
    let sequence = distinct_slots(&created_new);

    let (running_new, running_old): (Vec<_>, Vec<_>) = play
        .tasks()
        .into_iter()
        .filter(|task| task.status.state == TaskState::Running)
        .partition(|task| has_new_spec(task));
    let (min_running, max_running) = play.seen.running_range.unwrap_or_default();

    let service = play.swarm.kernel.store.service(play.service);
    let status = service.and_then(|service| service.update_status.as_ref());
    Expectation {
        status_sequence: Some(play.seen.update_states.clone()),
        final_message: status.map(|status| without_id(&status.message)),
        slots_with_new_spec_tasks: Some(to_u32(sequence.len())),
        new_spec_tasks_created: Some(to_u32(created_new.len())),
        old_spec_tasks_created: Some(to_u32(created_old.len())),
        running_new_spec: Some(to_u32(running_new.len())),
        running_old_spec: Some(to_u32(running_old.len())),
        min_running: Some(min_running),
        max_running: Some(max_running),
        max_slots_in_flight: Some(play.seen.in_flight_max),
        slot_sequence: Some(sequence),
        ..Expectation::default()
    }
}

/// Replaces the task's id in a status message.
fn without_id(message: &str) -> String {
    match message.rsplit_once(" of task ") {
        Some((before, _)) => format!("{before} of task <TASK>"),
        None => message.to_owned(),
    }
}

/// Plays a vector in which tasks exit or something happens to their nodes.
fn play_replacements(vector: &Vector) -> Expectation {
    let mut play = Play::new(vector, vector.replicas_to);
    if let Some(op) = &vector.node_op {
        play.run_until(SimTime::ZERO + SECOND);
        play.node_op(op);
        play.run_until(SimTime::ZERO + SECOND + LOOK_AFTER_NS);
    } else {
        play.run_until(SimTime::ZERO + SETTLE_LIMIT_NS);
    }

    replacement_outcome(&play)
}

/// Counts the replacements in each slot, and the tasks in each state.
fn replacement_outcome(play: &Play<'_>) -> Expectation {
    let mut created: BTreeMap<u64, u32> = BTreeMap::new();
    let mut states: BTreeMap<String, u32> = BTreeMap::new();
    for task in play.tasks() {
        // IDs count up, and the vector's own tasks were created first.
        let is_initial = task.id.index() < play.vector.tasks.len();
        if !is_initial {
            *created.entry(task.slot).or_default() += 1;
        }

        // The keys have the form that the vectors use.
        let origin = if is_initial { "initial" } else { "replacement" };
        let key = format!(
            "{origin}:desired={},state={}",
            task.desired_state, task.status.state
        );
        *states.entry(key).or_default() += 1;
    }

    Expectation {
        tasks_created_per_slot: (!created.is_empty()).then_some(created),
        final_tasks: Some(states),
        ..Expectation::default()
    }
}

/// The slots with tasks that should run, and the number of these tasks.
fn live_slots(vector: &Vector) -> BTreeMap<u64, u32> {
    let mut slots = BTreeMap::new();
    for task in &vector.tasks {
        if task.desired.unwrap_or(TaskState::Running) <= TaskState::Running {
            *slots.entry(task.slot).or_default() += 1;
        }
    }
    slots
}

fn is_sort_unstable(vector: &Vector) -> bool {
    live_slots(vector).len() > STABLE_SORT_MAX
}

fn has_crowded_slot(vector: &Vector) -> bool {
    live_slots(vector).into_values().any(|count| count > 1)
}

/// The differences from an expectation. Fields that it does not have are not compared.
fn compare(vector: &Vector, expected: &Expectation, seen: &Expectation) -> Vec<Difference> {
    let mut differences = Vec::new();
    macro_rules! check {
        ($($field:ident),*) => {
            $(if expected.$field.is_some() {
                differences.extend(Difference::between(
                    stringify!($field),
                    &expected.$field,
                    &seen.$field,
                ));
            })*
        };
    }

    check!(
        created_slots,
        status_sequence,
        never_settles,
        final_message,
        slots_with_new_spec_tasks,
        new_spec_tasks_created,
        old_spec_tasks_created,
        running_new_spec,
        running_old_spec,
        min_running,
        max_running,
        slot_sequence,
        tasks_created_per_slot,
        final_tasks,
        kept_multiset
    );
    // While a service is also scaled up, the slots in flight depend on the recording machine.
    let is_scaled_up = vector.replicas.unwrap_or(0) < vector.replicas_to;
    if !is_scaled_up {
        check!(max_slots_in_flight);
    }
    // With more than 12 slots, an unstable sort decides between equal slots. Then only the
    // distribution of the remaining tasks can be compared.
    if !is_sort_unstable(vector) {
        check!(removed_slots, deleted_slots, kept_per_node);
    }
    differences
}
