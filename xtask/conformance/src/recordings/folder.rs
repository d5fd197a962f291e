//! Reads recordings from folders, the form in which they are made: `steps.json` has the commands
//! and faults, `timeline.jsonl` every change of the store, one JSON object per line. Further runs
//! of the same scenario are in the folders `run2`, `run3` and so on.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::Context as _;
use serde::Deserialize;
use serde_json::Value;

use super::recording::{
    NewLeader, NodeAtStart, NodeChange, RecordedTask, Recording, ServiceChange, Silence, Step,
    TaskChange, UpdateStatus,
};

/// The files in a folder that the recorder has written. All others belong to the scenario.
const RECORDER_FILES: [&str; 6] = [
    "cli.txt",
    "events.txt",
    "scenario.md",
    "steps.json",
    "summary.json",
    "timeline.jsonl",
];

/// The parts of `steps.json` that are compared.
#[derive(Deserialize)]
struct StepsFile {
    engine: String,
    cli: String,
    nodes: Vec<NodeAtStart>,
    end: f64,
    steps: Vec<Step>,
    choices: RecordedChoices,
}

#[derive(Deserialize)]
struct RecordedChoices {
    #[serde(default)]
    leaders: Vec<NewLeader>,
}

/// The parts of `summary.json` that are needed.
#[derive(Deserialize)]
struct Summary {
    #[serde(default)]
    stable_across_runs: BTreeMap<String, Value>,
}

/// A line of `timeline.jsonl`. Other kinds are ignored.
#[derive(Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
enum Line {
    Task {
        t: f64,
        action: String,
        task: String,
        #[serde(flatten)]
        write: Option<TaskWrite>,
    },
    Service {
        t: f64,
        t_store: Option<f64>,
        service: String,
        action: String,
        #[serde(default)]
        mode: String,
        replicas: Option<u64>,
        update_status: Option<StatusWrite>,
    },
    Node(NodeWrite),
    Api {
        t: f64,
        node: String,
        #[serde(default)]
        error: String,
    },
    #[serde(other)]
    Other,
}

#[derive(Deserialize)]
struct TaskWrite {
    t_store: f64,
    v: Option<i64>,
    service: String,
    #[serde(default)]
    slot: u64,
    image: String,
    spec: u64,
    node: String,
    desired: String,
    state: String,
    message: String,
    err: String,
    t_status: f64,
    exit_code: Option<i32>,
}

#[derive(Deserialize)]
struct StatusWrite {
    state: String,
    message: String,
}

#[derive(Deserialize)]
struct NodeWrite {
    t: f64,
    t_store: Option<f64>,
    node: String,
    nid: Option<String>,
    action: String,
    #[serde(default)]
    role: String,
    #[serde(default)]
    desired_role: String,
    #[serde(default)]
    availability: String,
    #[serde(default)]
    state: String,
    #[serde(default)]
    message: String,
    #[serde(default)]
    labels: BTreeMap<String, String>,
}

/// All recordings in a directory, sorted by name and run.
pub fn read_all(directory: &Path) -> anyhow::Result<Vec<Recording>> {
    let mut recordings = Vec::new();
    for name in names(directory)? {
        let folder = directory.join(&name);
        if !folder.join("steps.json").is_file() {
            continue;
        }

        let mut runs = vec![folder.clone()];
        runs.extend(
            (2..)
                .map(|run| folder.join(format!("run{run}")))
                .take_while(|run| run.join("steps.json").is_file()),
        );

        let count = u32::try_from(runs.len())?;
        for (run, number) in runs.iter().zip(1..) {
            let recording = read_run(&folder, run, &name, number, count);
            recordings.push(recording.with_context(|| run.display().to_string())?);
        }
    }
    Ok(recordings)
}

/// The sorted names in a directory. Empty if the directory does not exist.
fn names(directory: &Path) -> anyhow::Result<Vec<String>> {
    let Ok(entries) = fs::read_dir(directory) else {
        return Ok(Vec::new());
    };
    let mut names = Vec::new();
    for entry in entries {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    names.sort_unstable();
    Ok(names)
}

/// Reads run number `run` of `runs` from `directory`. `folder` has what all runs share.
fn read_run(
    folder: &Path,
    directory: &Path,
    name: &str,
    run: u32,
    runs: u32,
) -> anyhow::Result<Recording> {
    let steps: StepsFile =
        serde_json::from_str(&fs::read_to_string(directory.join("steps.json"))?)?;
    let timeline = read_timeline(directory)?;

    Ok(Recording {
        name: name.to_owned(),
        run,
        runs,
        engine: steps.engine,
        cli: steps.cli,
        nodes: steps.nodes,
        files: files(folder)?,
        end: steps.end,
        steps: steps.steps,
        tasks: timeline.tasks,
        services: timeline.services,
        node_changes: timeline.node_changes,
        leaders: steps.choices.leaders,
        silences: timeline.silences,
        stable_slots: stable_slots(folder)?,
    })
}

fn read_timeline(directory: &Path) -> anyhow::Result<RecordedTimeline> {
    let text = fs::read_to_string(directory.join("timeline.jsonl"))?;
    let mut timeline = RecordedTimeline::default();
    for (line, number) in text.lines().zip(1..) {
        if line.trim().is_empty() {
            continue;
        }
        let line = serde_json::from_str(line)
            .with_context(|| format!("line {number} of timeline.jsonl"))?;
        timeline.add_line(line)?;
    }
    Ok(timeline)
}

/// The files that the commands of a scenario can read.
fn files(folder: &Path) -> anyhow::Result<BTreeMap<String, String>> {
    let mut files = BTreeMap::new();
    for name in names(folder)? {
        let path = folder.join(&name);
        if path.is_file() && !RECORDER_FILES.contains(&&name[..]) {
            files.insert(name, fs::read_to_string(path)?);
        }
    }
    Ok(files)
}

/// By command: the slots of each service that were the same in all runs after it.
fn stable_slots(folder: &Path) -> anyhow::Result<BTreeMap<String, BTreeMap<String, Vec<u64>>>> {
    let Ok(text) = fs::read_to_string(folder.join("summary.json")) else {
        return Ok(BTreeMap::new());
    };
    let summary: Summary = serde_json::from_str(&text).context("summary.json")?;

    let mut slots = BTreeMap::new();
    for (key, value) in summary.stable_across_runs {
        let step = key.strip_prefix("after '");
        if let Some(step) = step.and_then(|step| step.strip_suffix("': slot set")) {
            slots.insert(step.to_owned(), serde_json::from_value(value)?);
        }
    }
    Ok(slots)
}

/// The contents of `timeline.jsonl`.
#[derive(Default)]
struct RecordedTimeline {
    tasks: Vec<RecordedTask>,
    /// The index in `tasks` of each task, by its name.
    task_indices: BTreeMap<String, usize>,
    services: Vec<ServiceChange>,
    node_changes: Vec<NodeChange>,
    silences: Vec<Silence>,
}

impl RecordedTimeline {
    /// Adds a line. A change counts from `t_store`, the time of its write, if the line has that.
    fn add_line(&mut self, line: Line) -> anyhow::Result<()> {
        match line {
            Line::Task {
                t, action, task, ..
            } if action == "remove" => {
                if let Some(&index) = self.task_indices.get(&task) {
                    self.tasks[index].deleted = Some(t);
                }
            }
            Line::Task { task, write, .. } => {
                let write = write.with_context(|| format!("{task} lacks a field"))?;
                self.add_task_write(task, write)?;
            }
            Line::Service {
                t,
                t_store,
                service,
                action,
                mode,
                replicas,
                update_status,
            } => self.services.push(ServiceChange {
                t: t_store.unwrap_or(t),
                service,
                action,
                mode,
                replicas,
                update_status: update_status
                    .map(|StatusWrite { state, message }| UpdateStatus { state, message }),
            }),
            Line::Node(write) => self.node_changes.push(NodeChange {
                t: write.t_store.unwrap_or(write.t),
                node: write.node,
                nid: write.nid,
                action: write.action,
                role: write.role,
                desired_role: write.desired_role,
                availability: write.availability,
                state: write.state,
                message: write.message,
                labels: write.labels,
            }),
            Line::Api { t, node, error } => self.add_query_result(t, node, &error),
            Line::Other => {}
        }
        Ok(())
    }

    /// Notes that the result of the recorder's queries at a manager has changed.
    fn add_query_result(&mut self, t: f64, node: String, error: &str) {
        let is_open = |it: &&mut Silence| it.node == node && it.answered.is_none();
        if error.ends_with("TimeoutError") {
            self.silences.push(Silence {
                node,
                noticed: t,
                answered: None,
            });
        } else if let Some(silence) = self.silences.iter_mut().find(is_open) {
            silence.answered = Some(t);
        }
    }

    /// Appends a store write to the changes of its task. The first write adds the task.
    fn add_task_write(&mut self, task: String, write: TaskWrite) -> anyhow::Result<()> {
        let state = |word: &str| {
            serde_json::from_value(Value::from(word)).with_context(|| format!("state {word}"))
        };
        let change = TaskChange {
            t: write.t_store,
            v: write.v,
            node: write.node,
            desired: state(&write.desired)?,
            state: state(&write.state)?,
            message: write.message,
            err: write.err,
            at: write.t_status,
            exit_code: write.exit_code,
        };

        let index = *self.task_indices.entry(task.clone()).or_insert_with(|| {
            self.tasks.push(RecordedTask {
                task,
                service: write.service,
                slot: write.slot,
                image: write.image,
                spec: write.spec,
                changes: Vec::new(),
                deleted: None,
            });
            self.tasks.len() - 1
        });

        let changes = &mut self.tasks[index].changes;
        // Ignore writes that only changed fields which are not recorded.
        if changes
            .last()
            .is_none_or(|last| differ_in_content(last, &change))
        {
            changes.push(change);
        }
        Ok(())
    }
}

/// Whether two changes differ in more than the time and the version of their writes.
fn differ_in_content(last: &TaskChange, next: &TaskChange) -> bool {
    let at_time_of_last = TaskChange {
        t: last.t,
        v: last.v,
        ..next.clone()
    };
    at_time_of_last != *last
}
