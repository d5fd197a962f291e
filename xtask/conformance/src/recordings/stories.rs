//! The histories of tasks, services and nodes, in a form in which two runs can be compared.
//!
//! A story is a list of states with their times. An agent reports the latest state about every 100
//! ms, so the store may lack states between ASSIGNED and RUNNING: they all count as ASSIGNED.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use swarmlab_core::internal::model::TaskState;

use super::recording::{NodeAtStart, NodeChange, RecordedTask, ServiceChange, TaskChange};
use super::texts::mask_ids;
use crate::Difference;

/// Times may differ by this much.
const TOLERANCE_S: f64 = 0.7;
/// A state that may be overtaken can be missing if it lasted no longer than this.
const PASSING_S: f64 = 0.3;
/// A difference shows this many states of each story.
const EXCERPT_LENGTH: usize = 5;

/// The beginning of the error if a container's network was already removed when it stopped.
const NETWORK_ERROR: &str = "error while removing network: unknown network";

/// Whether a task failed while stopping, because its network had been removed meanwhile.
pub fn is_stopped_without_network(change: &TaskChange) -> bool {
    change.desired >= TaskState::Shutdown && change.err.starts_with(NETWORK_ERROR)
}

/// A state as text, and when it began.
#[derive(Clone, Debug, PartialEq)]
pub struct Moment {
    pub t: f64,
    pub text: String,
    /// Whether this state may be missing in another run, if the next one followed soon.
    pub may_be_overtaken: bool,
}

/// Stories by the name of the task, service or node.
pub type Stories = BTreeMap<String, Vec<Moment>>;

/// Appends a state to a story, unless the story is in that state already.
fn append(story: &mut Vec<Moment>, t: f64, text: String) {
    if story.last().is_none_or(|last| last.text != text) {
        story.push(Moment {
            t,
            text,
            may_be_overtaken: false,
        });
    }
}

/// Whether the story of a task names its node.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NodeInStory {
    Named,
    Omitted,
}

fn desired_states(task: &RecordedTask) -> Vec<Moment> {
    let mut story = Vec::new();
    for change in &task.changes {
        append(&mut story, change.t, format!("{} wanted", change.desired));
    }
    story
}

fn text_of_task(change: &TaskChange, node: NodeInStory) -> String {
    let mut text = format!("{} ({})", change.state, change.message);
    if node == NodeInStory::Named && !change.node.is_empty() {
        let _ = write!(text, " on {}", change.node);
    }
    if !change.err.is_empty() {
        let _ = write!(text, ", {}", mask_ids(&change.err));
    }
    if change.state > TaskState::Running {
        let _ = write!(text, ", exit {}", change.exit_code.unwrap_or(0));
    }
    text
}

fn observed_states(task: &RecordedTask, node: NodeInStory) -> Vec<Moment> {
    let mut story = Vec::new();
    let mut assigned_text = String::new();
    for change in &task.changes {
        // The states between ASSIGNED and RUNNING count as ASSIGNED.
        let mut text = text_of_task(change, node);
        if change.state == TaskState::Assigned {
            assigned_text.clone_from(&text);
        } else if (TaskState::Accepted..TaskState::Running).contains(&change.state) {
            text.clone_from(&assigned_text);
        }
        append(&mut story, change.t, text);

        // Chance decides which scheduling attempt finds which nodes available.
        let has_reason = change.state == TaskState::Pending && !change.err.is_empty();
        if has_reason && let Some(last) = story.last_mut() {
            last.may_be_overtaken = true;
        }
    }

    if let Some(t) = task.deleted {
        append(&mut story, t, "deleted".to_owned());
    }
    story
}

/// The states that a task went through, without times, nodes and reasons for waiting.
pub fn state_sequence(task: &RecordedTask) -> String {
    let desired = desired_states(task);
    let mut observed = observed_states(task, NodeInStory::Omitted);
    observed.retain(|moment| !moment.may_be_overtaken && moment.text != "deleted");

    let texts = desired.iter().chain(&observed).map(|it| it.text.as_str());
    texts.collect::<Vec<_>>().join("; ")
}

/// The stories of tasks, by service, slot or node, and number there. A task has one story of its
/// desired states and one of its observed states. Different components write them, so their order
/// is only compared through their times.
pub fn of_tasks(tasks: &[RecordedTask]) -> Stories {
    let mut counts: BTreeMap<String, u32> = BTreeMap::new();
    let mut stories = Stories::new();
    for task in tasks {
        let place = format!("{}.{}", task.service, task.place());
        let count = counts.entry(place.clone()).or_default();
        *count += 1;
        let name = format!("task {count} of {place} ({})", task.image);
        stories.insert(format!("{name}, wanted"), desired_states(task));
        stories.insert(name, observed_states(task, NodeInStory::Named));
    }
    stories
}

/// The stories of services, by name.
pub fn of_services(changes: &[ServiceChange]) -> Stories {
    let mut stories = Stories::new();
    for change in changes {
        let story = stories
            .entry(format!("service {}", change.service))
            .or_default();
        append(story, change.t, text_of_service(change));
        // An update may complete just before the next one replaces it.
        if let Some(last) = story.last_mut() {
            last.may_be_overtaken = true;
        }
    }
    stories
}

fn text_of_service(change: &ServiceChange) -> String {
    if change.action == "remove" {
        return "removed".to_owned();
    }

    let mut text = format!("there, {}", change.mode.replace('_', "-"));
    if change.mode == "replicated"
        && let Some(replicas) = change.replicas
    {
        let _ = write!(text, " {replicas}");
    }
    if let Some(status) = &change.update_status {
        let _ = write!(text, ", {}: {}", status.state, mask_ids(&status.message));
    }
    text
}

/// The stories of the initial nodes, by hostname. They leave out the initial state, writes that
/// change nothing shown here, and the UNKNOWN state of a node that opens a session.
pub fn of_nodes(changes: &[NodeChange], nodes: &[NodeAtStart]) -> Stories {
    let mut stories = Stories::new();
    let mut last_texts: BTreeMap<&str, String> = nodes
        .iter()
        .map(|node| (node.hostname.as_str(), text_at_start(node)))
        .collect();

    for change in without_joined_nodes(changes) {
        if change.state == "unknown" || !last_texts.contains_key(change.node.as_str()) {
            continue;
        }

        let text = if change.action == "remove" {
            "removed".to_owned()
        } else {
            text_of_node(change)
        };
        let before = last_texts.insert(&change.node, text.clone());
        if change.action == "create" || before.as_ref() == Some(&text) {
            continue;
        }
        let story = stories.entry(format!("node {}", change.node)).or_default();
        append(story, change.t, text);
    }
    stories
}

/// Leaves out the changes of nodes that were created during the run. A machine that joins again is
/// such a new node, although it has the hostname of an initial one.
fn without_joined_nodes(changes: &[NodeChange]) -> impl Iterator<Item = &NodeChange> {
    let mut joined_node_ids: BTreeSet<&str> = BTreeSet::new();
    changes.iter().filter(move |&change| {
        let Some(id) = change.nid.as_deref() else {
            return true;
        };
        if change.action == "create" && change.t > 0.0 {
            joined_node_ids.insert(id);
        }
        !joined_node_ids.contains(id)
    })
}

fn text_at_start(node: &NodeAtStart) -> String {
    text_of_node(&NodeChange {
        role: node.role.clone(),
        desired_role: node.role.clone(),
        availability: node.availability.clone(),
        state: "ready".to_owned(),
        labels: node.labels.clone(),
        ..NodeChange::default()
    })
}

fn text_of_node(node: &NodeChange) -> String {
    format!(
        "{} (to be {}), {}, {} ({}), {:?}",
        node.role, node.desired_role, node.availability, node.state, node.message, node.labels
    )
}

/// Turns tasks that could not remove their network while stopping into ordinary shutdowns. Returns
/// whether there were any.
pub fn forgive_networks(stories: &mut Stories) -> bool {
    let mut has_changed = false;
    for moment in stories.values_mut().flatten() {
        if let Some((before, _)) = moment.text.split_once(&format!(", {NETWORK_ERROR}"))
            && let Some((_, node)) = before.split_once(')')
        {
            moment.text = format!("shutdown (shutdown){node}, exit 0");
            has_changed = true;
        }
    }
    has_changed
}

/// The service that a story is about: `web` of `task 2 of web.1 (app:1)` and of `service web`.
pub fn service_of(name: &str) -> Option<&str> {
    if let Some(service) = name.strip_prefix("service ") {
        return Some(service);
    }
    let (_, task) = name.strip_prefix("task ")?.split_once(" of ")?;
    task.split('.').next()
}

/// The recorded and the simulated story of one task, service or node.
pub(super) struct StoryPair<'s> {
    name: &'s str,
    expected: &'s [Moment],
    actual: &'s [Moment],
}

impl StoryPair<'_> {
    /// The service that the stories are about. `None` for those of a node.
    pub(super) fn service(&self) -> Option<&str> {
        service_of(self.name)
    }

    /// Where the stories part, in runs that were watched up to `end`.
    pub(super) fn difference(&self, end: f64) -> Option<Difference> {
        compare_story(self.name, self.expected, self.actual, end)
    }

    /// Like [`Self::difference`], but only for the states that began clearly before `cut_at`.
    pub(super) fn difference_before(&self, cut_at: f64, end: f64) -> Option<Difference> {
        let cut = |story: &[Moment]| -> Vec<Moment> {
            story
                .iter()
                .filter(|moment| moment.t < cut_at - PASSING_S)
                .cloned()
                .collect()
        };
        compare_story(self.name, &cut(self.expected), &cut(self.actual), end)
    }
}

/// Pairs the stories of two runs by name. A story that one run lacks is empty there.
pub(super) fn pairs<'s>(
    expected: &'s Stories,
    actual: &'s Stories,
) -> impl Iterator<Item = StoryPair<'s>> {
    let names: BTreeSet<&String> = expected.keys().chain(actual.keys()).collect();
    names.into_iter().map(move |name| StoryPair {
        name,
        expected: story(expected, name),
        actual: story(actual, name),
    })
}

/// The differences between two runs. States just before the end may be missing on one side.
pub fn compare(expected: &Stories, actual: &Stories, end: f64) -> Vec<Difference> {
    pairs(expected, actual)
        .filter_map(|pair| pair.difference(end))
        .collect()
}

/// The story of this name. Empty if there is none.
fn story<'s>(stories: &'s Stories, name: &str) -> &'s [Moment] {
    stories.get(name).map_or(&[], Vec::as_slice)
}

/// Goes through two stories side by side, and returns where they part.
/// `end` is the time up to which the runs were watched.
fn compare_story(
    name: &str,
    expected: &[Moment],
    actual: &[Moment],
    end: f64,
) -> Option<Difference> {
    let mut expected_index = 0;
    let mut actual_index = 0;
    loop {
        match (expected.get(expected_index), actual.get(actual_index)) {
            (Some(left), Some(right)) if is_same(left, right) => {
                expected_index += 1;
                actual_index += 1;
            }
            _ if may_be_missing(expected, expected_index) => expected_index += 1,
            _ if may_be_missing(actual, actual_index) => actual_index += 1,
            (None, None) => return None,
            // The other run may have reached this state just after the end.
            (Some(extra), None) | (None, Some(extra)) if extra.t > end - TOLERANCE_S => {
                return None;
            }
            _ => break,
        }
    }

    Some(Difference {
        what: name.to_owned(),
        expected: excerpt(expected, expected_index),
        actual: excerpt(actual, actual_index),
    })
}

fn is_same(left: &Moment, right: &Moment) -> bool {
    left.text == right.text && (left.t - right.t).abs() <= TOLERANCE_S
}

/// Whether a state was overtaken so soon that the other run need not have it.
fn may_be_missing(story: &[Moment], index: usize) -> bool {
    match story.get(index..index + 2) {
        Some([state, next]) => state.may_be_overtaken && next.t - state.t < PASSING_S,
        _ => false,
    }
}

/// Shows some states of a story, beginning with the one before `from`.
fn excerpt(story: &[Moment], from: usize) -> String {
    let states: Vec<String> = story
        .iter()
        .skip(from.saturating_sub(1))
        .take(EXCERPT_LENGTH)
        .map(|moment| format!("{:.2} {}", moment.t, moment.text))
        .collect();
    format!("(from {from}) {}", states.join("; "))
}
