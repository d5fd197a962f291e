//! One recorded run of a real swarm: the types of `recordings.jsonl`.

#![expect(missing_docs, reason = "the fields carry the names of the data")]

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use swarmlab_core::internal::model::TaskState;

/// One run of a recorded scenario. Times are in seconds since its start.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Recording {
    pub name: String,
    pub run: u32,
    pub runs: u32,
    pub engine: String,
    pub cli: String,
    pub nodes: Vec<NodeAtStart>,
    /// Stack files by name.
    pub files: BTreeMap<String, String>,
    pub end: f64,
    pub steps: Vec<Step>,
    pub tasks: Vec<RecordedTask>,
    pub services: Vec<ServiceChange>,
    pub node_changes: Vec<NodeChange>,
    pub leaders: Vec<NewLeader>,
    /// When the recorder's own queries got no answer.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub silences: Vec<Silence>,
    /// By command: the slots of each service that were the same in all runs after it.
    #[serde(default)]
    pub stable_slots: BTreeMap<String, BTreeMap<String, Vec<u64>>>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodeAtStart {
    pub hostname: String,
    pub role: String,
    pub availability: String,
    pub labels: BTreeMap<String, String>,
    pub leader: bool,
    pub address: String,
    pub cpu_nano: i64,
    pub memory_bytes: i64,
    pub os: String,
    pub arch: String,
}

/// A command or a fault.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case", deny_unknown_fields)]
pub enum Step {
    Command {
        t: f64,
        on: String,
        line: String,
        #[serde(default)]
        changes: bool,
        exit_code: i32,
        stdout: String,
        stderr: String,
        #[serde(default)]
        shell: bool,
        /// The output shows a task in transition.
        #[serde(default)]
        unsettled: bool,
    },
    Fault {
        t: f64,
        fault: String,
        nodes: Vec<String>,
        #[serde(default)]
        words: String,
    },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecordedTask {
    pub task: String,
    pub service: String,
    pub slot: u64,
    pub image: String,
    pub spec: u64,
    pub changes: Vec<TaskChange>,
    /// When it was deleted.
    pub deleted: Option<f64>,
}

/// A write that changed a task.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TaskChange {
    pub t: f64,
    /// Changes of one transaction have the same number.
    pub v: Option<i64>,
    pub node: String,
    pub desired: TaskState,
    pub state: TaskState,
    pub message: String,
    pub err: String,
    /// When the status was observed.
    pub at: f64,
    pub exit_code: Option<i32>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ServiceChange {
    pub t: f64,
    pub service: String,
    pub action: String,
    pub mode: String,
    pub replicas: Option<u64>,
    pub update_status: Option<UpdateStatus>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct UpdateStatus {
    pub state: String,
    pub message: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodeChange {
    pub t: f64,
    pub node: String,
    pub nid: Option<String>,
    pub action: String,
    pub role: String,
    pub desired_role: String,
    pub availability: String,
    pub state: String,
    pub message: String,
    pub labels: BTreeMap<String, String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NewLeader {
    pub t: f64,
    pub node: String,
}

/// A time in which a manager did not answer the recorder.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Silence {
    pub node: String,
    /// When the recorder first gave up on a query.
    pub noticed: f64,
    /// When it next got an answer, which may be an error.
    pub answered: Option<f64>,
}

impl Recording {
    /// The lines that were typed, in order.
    pub(super) fn command_lines(&self) -> impl Iterator<Item = &str> {
        self.steps.iter().filter_map(|step| match step {
            Step::Command { line, .. } => Some(line.as_str()),
            Step::Fault { .. } => None,
        })
    }
}

impl Step {
    /// When the step happened.
    pub fn t(&self) -> f64 {
        match self {
            Self::Command { t, .. } | Self::Fault { t, .. } => *t,
        }
    }
}

impl RecordedTask {
    /// The first change that leaves the task in this state.
    pub(super) fn first_in_state(&self, state: TaskState) -> Option<&TaskChange> {
        self.first_change(|change| change.state == state)
    }

    pub(super) fn first_change(
        &self,
        predicate: impl Fn(&TaskChange) -> bool,
    ) -> Option<&TaskChange> {
        self.changes.iter().find(|change| predicate(change))
    }

    /// The slot, or the hostname of the node if the task belongs to a global service.
    pub fn place(&self) -> String {
        let first = self.changes.first();
        let node = first.map_or("", |change| change.node.as_str());
        if self.slot == 0 && !node.is_empty() {
            node.to_owned()
        } else {
            self.slot.to_string()
        }
    }
}
