//! Compares a run with the model's own choices, in what does not depend on choices:
//!
//! - the tasks of every service whenever the recorded swarm had settled: their number in each
//!   condition, the sorted numbers of running tasks per node, and their slots where all runs of the
//!   recording agree in them;
//! - the sequence of states of every update;
//! - the states that stopped tasks of a service went through, each sequence once;
//! - printed texts, except for the names of nodes and the task history.
//!
//! Recordings whose containers run a command or health check from the command line are skipped,
//! because the model only knows the behaviour of images.

use std::collections::{BTreeMap, BTreeSet};

use swarmlab_core::internal::model::TaskState;

use super::picture::Pictures;
use super::play::{Answer, Played};
use super::programs::Programs;
use super::{
    Findings, RecordedTask, Recording, ServiceChange, Step, answers, jobs, losses, stories, texts,
};
use crate::Difference;

/// Compares a recording with a run that made its own choices.
pub fn compare(recording: &Recording, played: &Played, pictures: &[Option<Pictures>]) -> Findings {
    let mut findings = Findings::default();
    if !Programs::new(recording).all_behave_as_images() {
        // Only recorded choices could tell the model what these containers do.
        return findings;
    }

    for (index, step_pictures) in pictures.iter().enumerate() {
        if let Some(pair) = step_pictures {
            findings
                .unexplained
                .extend(compare_pictures(recording, index, pair));
        }
    }

    let expected = updates(&recording.services);
    let actual = updates(&played.services);
    let update = Difference::between("free: updates", &expected, &actual);
    findings.unexplained.extend(update);

    // If nodes are lost, it is up to chance which tasks are lost with them.
    if !losses::has_any(recording) {
        let expected = state_sequences(recording, &recording.tasks);
        let actual = state_sequences(recording, &played.tasks);
        let sequences = Difference::between("free: what tasks go through", &expected, &actual);
        findings.unexplained.extend(sequences);
    }

    // A step has pictures only if the recorded swarm had settled before it.
    let steps = recording.steps.iter().zip(&played.answers).zip(pictures);
    for ((step, answer), step_pictures) in steps {
        if step_pictures.is_some()
            && let Some(answer) = answer
        {
            findings.append(compare_answers(recording, step, answer));
        }
    }
    findings
}

/// Compares the services just before the step with this index.
fn compare_pictures(recording: &Recording, index: usize, pictures: &Pictures) -> Vec<Difference> {
    let Pictures { expected, seen } = pictures;
    let step = &recording.steps[index];
    let stable_slots = last_changing_line(&recording.steps[..index])
        .and_then(|line| recording.stable_slots.get(line));

    let mut differences = Vec::new();
    for (name, expected) in expected.services() {
        let what = format!("free: {name} at {}", step.t());
        let Some(seen) = seen.service(name) else {
            differences.extend(Difference::between(what, "a service", "none"));
            continue;
        };

        differences.extend(Difference::between(&*what, &expected.tasks, &seen.tasks));
        differences.extend(Difference::between(&*what, &expected.update, &seen.update));
        if !is_uneven(recording, name) {
            let counts = Difference::between(&*what, &expected.counts(), &seen.counts());
            differences.extend(counts);
        }
        if stable_slots.is_some_and(|by_service| by_service.contains_key(name)) {
            differences.extend(Difference::between(&*what, &expected.slots, &seen.slots));
        }
    }
    differences
}

/// The last command among some steps that changed something.
fn last_changing_line(steps: &[Step]) -> Option<&String> {
    steps.iter().rev().find_map(|step| match step {
        Step::Command {
            line,
            changes: true,
            ..
        } => Some(line),
        _ => None,
    })
}

/// Whether the distribution of a service over the nodes is up to chance: it has placement
/// preferences, or its new tasks are placed while the old ones still count.
fn is_uneven(recording: &Recording, service: &str) -> bool {
    recording
        .command_lines()
        .filter(|line| line.contains("--placement-pref") || line.contains("start-first"))
        .any(|line| line.split(' ').any(|word| word == service))
}

/// The sequence of update states of each service.
fn updates(changes: &[ServiceChange]) -> BTreeMap<&str, Vec<String>> {
    let mut updates: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for change in changes {
        let update = updates.entry(&change.service).or_default();
        let text = match &change.update_status {
            Some(status) => format!("{}: {}", status.state, texts::mask_ids(&status.message)),
            None => String::new(),
        };
        if update.last() != Some(&text) {
            update.push(text);
        }
    }
    updates
}

/// The state sequences of the stopped tasks of each service, each once. Services whose processes
/// exit by themselves are left out, because it is up to chance what their tasks are doing when they
/// are stopped.
fn state_sequences(
    recording: &Recording,
    tasks: &[RecordedTask],
) -> BTreeMap<String, BTreeSet<String>> {
    let mut skipped_services: BTreeSet<&str> = recording
        .tasks
        .iter()
        .filter(|task| has_ended_by_itself(task))
        .map(|task| task.service.as_str())
        .collect();
    skipped_services.extend(jobs::removed(recording).keys());

    let mut sequences: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for task in tasks {
        let has_stopped = task
            .changes
            .last()
            .is_some_and(|last| last.state > TaskState::Running);
        if has_stopped && !skipped_services.contains(task.service.as_str()) {
            sequences
                .entry(task.service.clone())
                .or_default()
                .insert(stories::state_sequence(task));
        }
    }
    sequences
}

fn has_ended_by_itself(task: &RecordedTask) -> bool {
    task.changes
        .iter()
        .any(|change| change.state > TaskState::Running && change.state != TaskState::Shutdown)
}

/// Compares the exit code and the masked output of a command that ran on a settled swarm.
/// Skips faults, and output that shows a task in transition.
fn compare_answers(recording: &Recording, step: &Step, answer: &Answer) -> Findings {
    let mut findings = Findings::default();
    let Step::Command {
        t,
        line,
        exit_code,
        stdout,
        stderr,
        unsettled: false,
        ..
    } = step
    else {
        return findings;
    };
    // Which tasks are on a node depends on choices.
    if line.starts_with("docker node ps") || answers::unsimulated_rule(line).is_some() {
        return findings;
    }

    let what = format!("free: at {t} {line}");
    let code = Difference::between(&*what, &Some(*exit_code), &answer.exit_code);
    findings.unexplained.extend(code);

    let printed = texts::Printed {
        recording,
        t: *t,
        line,
    };
    for (expected, actual) in [(stdout, &answer.stdout), (stderr, &answer.stderr)] {
        let expected = masked(recording, line, expected);
        let actual = masked(recording, line, actual);
        findings.append(texts::compare(printed, &what, &expected, &actual));
    }
    findings
}

/// Masks a printed text. Task lists are reduced to live tasks, without node names and slots, and
/// sorted.
fn masked(recording: &Recording, line: &str, text: &str) -> String {
    let text = answers::in_order(line, &answers::mask(recording, text));
    if line.starts_with("docker ps") {
        let rows: Vec<String> = text
            .lines()
            .map(|row| masked_row(row.strip_suffix(".<id>").unwrap_or(row)))
            .collect();
        return answers::in_order(line, &rows.join("\n"));
    }

    if !line.starts_with("docker service ps") && !line.starts_with("docker stack ps") {
        return text;
    }

    let mut lines = text.lines();
    let heading = lines.next().map(str::to_owned);
    // The task history of a slot depends on choices.
    let live = lines.filter(|row| is_live_row(row)).map(masked_row);
    let mut rows: Vec<String> = heading.into_iter().chain(live).collect();
    answers::sort_below_heading(&mut rows);
    rows.join("\n")
}

/// Whether a row of a task list has the desired state of a live task.
fn is_live_row(row: &str) -> bool {
    ["Running", "Ready", "Complete"]
        .iter()
        .any(|desired| row.contains(&format!("  {desired}  ")))
}

/// Masks the node and the slot in a row, and removes the mark of an earlier task.
fn masked_row(row: &str) -> String {
    let is_slot = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let mut masked = String::new();
    for word in row.replacen("\\_ ", "", 1).split_inclusive(' ') {
        let name = word.trim_end();
        let padding = &word[name.len()..];
        if name.starts_with("swarm-worker") || name.starts_with("swarm-manager") {
            masked.push_str("<node>");
        } else if let Some((service, slot)) = name.rsplit_once('.')
            && is_slot(slot)
        {
            masked.push_str(service);
            masked.push_str(".<slot>");
        } else {
            masked.push_str(name);
        }
        masked.push_str(padding);
    }
    masked
}
