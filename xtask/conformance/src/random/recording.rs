//! A line of `random.jsonl`. Keys that no comparison reads are passed over.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;

/// A run.
#[derive(Clone, Debug, Deserialize)]
pub struct RandomRun {
    /// The seed that its steps were drawn from; its name.
    pub seed: u64,
    /// The version of Docker.
    pub engine: String,
    /// The machines, as in a scenario.
    pub nodes: Vec<serde_json::Map<String, Value>>,
    /// The names of the networks, secrets and configs at the start.
    pub objects: BTreeMap<String, Vec<String>>,
    /// After how many seconds the process of each image exits, and with which code. None if it runs
    /// until SIGTERM.
    pub images: BTreeMap<String, Option<(u64, u8)>>,
    /// The durations on its machines, as in a scenario.
    pub timing: Value,
    /// What was done.
    pub steps: Vec<RandomStep>,
}

/// A command or a fault, and the state in which the swarm came to rest.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct RandomStep {
    /// The machine of the command.
    pub on: String,
    /// The command.
    pub run: Option<String>,
    /// The files that it reads.
    pub files: BTreeMap<String, String>,
    /// The command's result.
    #[serde(flatten)]
    pub printed: Printed,
    /// The machine that loses power.
    pub crash: Option<String>,
    /// The machines that lose power together.
    pub crash_all: Vec<String>,
    /// The machine whose engine is stopped.
    pub stop_engine: Option<String>,
    /// The machine whose engine is stopped and started.
    pub restart_engine: Option<String>,
    /// The machine that loses power and boots.
    pub reboot: Option<String>,
    /// The machine that boots, or whose engine starts.
    pub recover: Option<String>,
    /// The machines that are cut off from the others.
    pub partition: Vec<String>,
    /// Whether the partition ends.
    pub heal: bool,
    /// After how many seconds an engine is back.
    pub back: f64,
    /// After how many seconds the state was taken.
    pub seconds: f64,
    /// The services that still changed then.
    pub restless: Vec<String>,
    /// The state.
    pub state: SwarmState,
}

/// The result of a command.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct Printed {
    /// None if it was still waiting after 30 s.
    pub exit: Option<i32>,
    /// The command's standard output.
    pub stdout: String,
    /// The command's standard error.
    pub stderr: String,
}

/// A swarm as the Engine API shows it, with names in place of IDs.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct SwarmState {
    /// The manager that was asked. None if none answered.
    pub at: Option<String>,
    /// The machines without power or without an engine.
    pub off: Vec<String>,
    /// The nodes. `node2~` is an earlier node of the machine `node2`.
    pub nodes: BTreeMap<String, SeenNode>,
    /// The services.
    pub services: BTreeMap<String, SeenService>,
    /// The tasks, the oldest first.
    pub tasks: Vec<SeenTask>,
    /// The names of networks, secrets and configs.
    pub objects: BTreeMap<String, Vec<String>>,
    /// The services of the running containers of each machine.
    pub containers: BTreeMap<String, Vec<String>>,
}

/// A node.
#[derive(Clone, Debug, Default, Deserialize)]
#[expect(missing_docs, reason = "the fields are those of the Docker API")]
pub struct SeenNode {
    pub role: String,
    pub availability: String,
    pub state: String,
    pub labels: BTreeMap<String, String>,
    pub reachability: Option<String>,
    pub leader: bool,
}

/// A service.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct SeenService {
    /// The service's spec without empty values.
    pub spec: Value,
    /// The service's previous spec without empty values.
    pub previous: Value,
    /// The state of its update.
    pub update: Option<String>,
    /// The message of its update.
    pub message: String,
    /// The service's published ports: `ingress:8080:80/tcp`.
    pub ports: Vec<String>,
    /// The column `REPLICAS` of `docker service ls`.
    pub replicas: Option<String>,
    /// The column `PORTS`.
    pub listed_ports: Option<String>,
}

/// A task.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct SeenTask {
    /// The task's service, or `(removed)`.
    pub service: String,
    /// The task's slot.
    pub slot: u64,
    /// The task's node; empty for none.
    pub node: String,
    /// The task's desired state.
    pub desired: String,
    /// The task's state.
    pub state: String,
    /// The task's error.
    pub error: String,
    /// Which spec of its service it has: `current`, `previous` or `older`.
    pub spec: String,
}

impl RandomRun {
    /// The version of Docker without the suffix of its distribution.
    pub fn release(&self) -> &str {
        self.engine.split('+').next().unwrap_or_default()
    }
}

impl SwarmState {
    pub(super) fn tasks_of(&self, service: &str) -> impl Iterator<Item = &SeenTask> {
        self.tasks
            .iter()
            .filter(move |task| task.service == service)
    }
}

impl SeenTask {
    /// Whether the task has not ended, or is still wanted.
    pub(super) fn is_live(&self) -> bool {
        const ENDED: [&str; 6] = [
            "complete", "shutdown", "failed", "rejected", "orphaned", "remove",
        ];
        !ENDED.contains(&self.state.as_str())
            || ["running", "ready", "complete"].contains(&self.desired.as_str())
    }
}
