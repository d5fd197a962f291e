//! Plays a recording on the model, and converts the result to the types of recordings.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use swarmlab_core::internal::context::{Choices, RecordKind};
use swarmlab_core::internal::dispatcher::FOLLOWED_REPORT_NS;
use swarmlab_core::internal::ids::{NodeId, ServiceId, TaskId};
use swarmlab_core::internal::model::{
    Availability, Node, NodeRole, NodeState, Platform, Service, ServiceMode, Task, UpdateState,
};
use swarmlab_core::internal::scenario::{Action, NodeSetup, ParsedScenario};
use swarmlab_core::internal::store::{Change, Delta};
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::simulation::{RunOptions, Simulation};

use super::choices::moment;
use super::picture::{Picture, Pictures};
use super::programs::images;
use super::queries::Queries;
use super::recording::{
    NodeAtStart, NodeChange, RecordedTask, Recording, ServiceChange, Step, TaskChange, UpdateStatus,
};
use super::{by_hand, join, losses, probes};

/// The model may take this much longer than the recording to settle.
const EXTRA_SETTLE_MAX_S: f64 = 6.0;
/// How often to check whether the model has settled.
const SETTLE_POLL_S: f64 = 0.1;
/// A command takes effect within this time.
const CLIENT_S: f64 = 1.5;
/// A killed container is seen to have exited within this time of the command.
const KILL_S: f64 = 10.0;

/// A promoted node that hangs does so after this time, just before its manager would start.
const STALL_S: f64 = 0.4;

/// Sources of bind mounts that the recorded machines did not have.
const MISSING_PATHS: [&str; 2] = ["/nosuch", "/srv/data"];

/// The result of a run.
#[derive(Clone, Debug)]
pub struct Played {
    /// The run itself.
    pub simulation: Simulation,
    /// The output of each step, if it ran a command.
    pub answers: Vec<Option<Answer>>,
    pub tasks: Vec<RecordedTask>,
    pub services: Vec<ServiceChange>,
    pub nodes: Vec<NodeChange>,
}

/// The output of a command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answer {
    /// `None` while the command is running.
    pub exit_code: Option<i32>,
    pub stdout: String,
    pub stderr: String,
}

fn node_setup(node: &NodeAtStart) -> NodeSetup {
    NodeSetup {
        name: node.hostname.clone(),
        role: if node.role == "manager" {
            NodeRole::Manager
        } else {
            NodeRole::Worker
        },
        address: node.address.clone(),
        labels: node.labels.clone().into_iter().collect(),
        cpu_nano: node.cpu_nano,
        memory_bytes: node.memory_bytes,
        platform: Platform {
            os: node.os.clone(),
            architecture: node.arch.clone(),
        },
        availability: match node.availability.as_str() {
            "drain" => Availability::Drain,
            "pause" => Availability::Pause,
            _ => Availability::Active,
        },
        joined: true,
        ..NodeSetup::default()
    }
}

/// A scenario with the cluster of a recording.
pub fn scenario(recording: &Recording) -> ParsedScenario {
    let mut nodes: Vec<NodeSetup> = recording.nodes.iter().map(node_setup).collect();
    if let Some(first) = nodes.first() {
        nodes.extend(join::machines(recording, first));
    }
    // A path that one machine lists is missing on all others.
    nodes.push(NodeSetup {
        name: "elsewhere".to_owned(),
        paths: MISSING_PATHS.map(str::to_owned).into(),
        ..NodeSetup::default()
    });

    let mut scenario = ParsedScenario::default();
    scenario.seed = 1;
    scenario.nodes = nodes;
    scenario.images = images();
    scenario.files = recording.files.clone().into_iter().collect();
    scenario
}

/// Plays a recording with its choices. Each command is typed when the original took effect.
pub fn follow(recording: &Recording, choices: Choices) -> anyhow::Result<Played> {
    let mut simulation = simulation(recording, Some(choices))?;
    let mut stalls = losses::stuck(recording).peekable();
    let mut typed = Vec::new();
    let mut queries = Queries::new(recording);

    let mut last_at = 0.0_f64;
    for step in &recording.steps {
        last_at = last_at.max(effect_at(recording, step));
        queries.type_before(&mut simulation, last_at, 0.0);
        while let Some((node, at)) = stalls.next_if(|(_, at)| at + STALL_S <= last_at) {
            simulation.run_until(moment(at + STALL_S));
            simulation.act(Action::Stall {
                node: node.to_owned(),
            });
        }

        simulation.run_until(moment(last_at));
        let step = with_victim(recording, step);
        typed.push(act(recording, &mut simulation, &step));
    }

    simulation.run_until(moment(recording.end.max(last_at)));
    Ok(into_played(simulation, typed))
}

/// Plays a recording with the model's own choices. If the recorded swarm had settled before a
/// command, the model gets extra time to settle in the same state, and all later steps are delayed
/// by that time.
pub fn play_freely(recording: &Recording) -> anyhow::Result<(Played, Vec<Option<Pictures>>)> {
    let mut simulation = simulation(recording, None)?;
    let mut queries = Queries::new(recording);
    let mut typed = Vec::new();
    let mut pictures = Vec::new();

    let mut late_s = 0.0_f64;
    for step in &recording.steps {
        let t = step.t();
        queries.type_before(&mut simulation, t, late_s);
        simulation.run_until(moment(t + late_s));

        let expected = Picture::recorded(recording, t);
        if expected.is_settled() && !losses::is_uncertain(recording, t) {
            late_s += let_settle(&mut simulation, &expected, typed.last(), t + late_s);
            let seen = Picture::seen(simulation.swarm());
            pictures.push(Some(Pictures { expected, seen }));
        } else {
            pictures.push(None);
        }

        typed.push(act(recording, &mut simulation, step));
    }

    simulation.run_until(moment(recording.end + late_s));
    Ok((into_played(simulation, typed), pictures))
}

/// Runs on from `now_s` until the previous command has returned and the swarm is as expected, for a
/// limited time. Returns the seconds that have passed. If the swarm is not as expected by then, the
/// run goes back to `now_s`.
fn let_settle(
    simulation: &mut Simulation,
    expected: &Picture,
    previous: Option<&Typed>,
    now_s: f64,
) -> f64 {
    let is_busy = |simulation: &Simulation| match previous {
        Some(Typed::Process(process)) => simulation.is_waiting(*process),
        _ => false,
    };
    let is_as_expected =
        |simulation: &Simulation| Picture::seen(simulation.swarm()).is_like(expected);

    let mut waited_s = 0.0;
    while (is_busy(simulation) || !is_as_expected(simulation)) && waited_s < EXTRA_SETTLE_MAX_S {
        waited_s += SETTLE_POLL_S;
        simulation.run_until(moment(now_s + waited_s));
    }

    if is_as_expected(simulation) {
        return waited_s;
    }
    simulation.seek(moment(now_s));
    0.0
}

fn simulation(recording: &Recording, choices: Option<Choices>) -> anyhow::Result<Simulation> {
    let mut options = RunOptions::default();
    // Recorded durations already include the wait for the next batch of reports.
    options.report_delay_ns = choices.is_some().then_some(FOLLOWED_REPORT_NS);
    options.choices = choices.map(Arc::new);
    Simulation::start(&scenario(recording), &options)
        .map_err(|problems| anyhow::anyhow!("{problems:?}"))
}

/// If a command kills the first container of a list, makes it kill the container that was killed in
/// the recording.
fn with_victim<'s>(recording: &Recording, step: &'s Step) -> Cow<'s, Step> {
    const FIRST_CONTAINER: &str = "docker ps -q | head -1";

    let mut step = Cow::Borrowed(step);
    if let Step::Command { t, on, line, .. } = &*step
        && line.starts_with("docker kill $(")
        && line.contains(FIRST_CONTAINER)
        && let Some(victim) = killed_task(recording, on, *t)
    {
        let victim_container = format!(
            "docker ps -q --filter name={}.{}. | head -1",
            victim.service,
            victim.place()
        );
        if let Step::Command { line, .. } = step.to_mut() {
            *line = line.replace(FIRST_CONTAINER, &victim_container);
        }
    }
    step
}

/// The task whose container was killed on a node soon after `t`.
fn killed_task<'r>(recording: &'r Recording, node: &str, t: f64) -> Option<&'r RecordedTask> {
    let is_kill = |change: &TaskChange| {
        change.node == node
            && change.t > t
            && change.at < t + KILL_S
            && change.exit_code == Some(by_hand::EXIT_KILLED)
    };
    recording
        .tasks
        .iter()
        .find(|task| task.changes.iter().any(is_kill))
}

/// Runs the command of a step, or applies its fault.
fn act(recording: &Recording, simulation: &mut Simulation, step: &Step) -> Typed {
    match step {
        // What a container does because of `docker exec` is taken from the recorded states of its
        // task.
        Step::Command { line, .. } if line.starts_with("docker exec ") => Typed::Answered(Answer {
            exit_code: Some(0),
            ..Answer::default()
        }),
        Step::Command {
            on,
            line,
            shell: true,
            ..
        } => {
            // Each recorded line had a shell of its own, so `cd` lasts for one line.
            Typed::Process(simulation.type_line(on, &format!("( {line} )")))
        }
        Step::Command { on, line, .. } => Typed::Process(simulation.type_line(on, line)),
        // A probe is recorded among the faults, but is an attempt that a command can repeat.
        Step::Fault {
            fault,
            nodes,
            words,
            ..
        } if fault == "probe" => match (nodes.first(), probes::line(recording, words)) {
            (Some(on), Some(line)) => Typed::Process(simulation.type_line(on, &line)),
            _ => Typed::Nothing,
        },
        Step::Fault { fault, nodes, .. } => {
            for node in nodes {
                simulation.act(fault_action(fault, node.clone()));
            }
            Typed::Nothing
        }
    }
}

fn fault_action(fault: &str, node: String) -> Action {
    match fault {
        "power-off" => Action::Crash { node },
        "daemon-kill" => Action::KillEngine { node },
        "daemon-stop" => Action::StopEngine { node },
        "link-down" => Action::Partition {
            nodes: vec![node],
            one_way: false,
        },
        "link-up" => Action::Heal,
        _ => Action::Recover { node },
    }
}

/// The result of a step.
#[derive(Debug)]
pub enum Typed {
    /// The step ran no command.
    Nothing,
    /// The step ran a command in a terminal, as this process.
    Process(u32),
    /// The step ran a command that has returned.
    Answered(Answer),
}

/// Converts the records of a finished run. `typed` has an entry for each step.
fn into_played(simulation: Simulation, typed: Vec<Typed>) -> Played {
    let mut reader = Reader::default();
    for record in simulation.records() {
        reader.read(record.at, &record.what);
    }

    let answers = typed
        .into_iter()
        .map(|typed| match typed {
            Typed::Nothing => None,
            Typed::Process(process) => Some(reader.answers.remove(&process).unwrap_or_default()),
            Typed::Answered(answer) => Some(answer),
        })
        .collect();
    Played {
        simulation,
        answers,
        tasks: reader.tasks,
        services: reader.services,
        nodes: reader.nodes,
    }
}

/// When a command reached the managers: on a busy machine, the client can be slow to start.
/// That time is read from the first recorded effect. A step without one keeps its own time.
fn effect_at(recording: &Recording, step: &Step) -> f64 {
    let Step::Command {
        t,
        on,
        line,
        changes: true,
        exit_code,
        ..
    } = step
    else {
        return step.t();
    };

    if join::is_join(line) && *exit_code == 0 {
        // A joining machine is a node as soon as it is ready.
        let ready = recording
            .node_changes
            .iter()
            .find(|change| change.t >= *t && change.node == *on && change.state == "ready");
        return ready.map_or(*t, |change| change.t);
    }

    let window = *t..*t + CLIENT_S;
    // A command such as `docker kill` shows only in the end of the container's task.
    if let Some(at) = by_hand::signalled_at(recording, step)
        && window.contains(&at)
    {
        return at;
    }

    first_change_at(recording, line, *exit_code, &window).unwrap_or(*t)
}

/// The time of the first change within `window` of a service or a node that a command names.
fn first_change_at(
    recording: &Recording,
    line: &str,
    exit_code: i32,
    window: &Range<f64>,
) -> Option<f64> {
    let service_times = recording
        .services
        .iter()
        .filter(|change| may_have_changed_service(line, exit_code, change))
        .map(|change| change.t);
    let node_times = recording
        .node_changes
        .iter()
        .filter(|change| line.contains("node") && has_word(line, &change.node))
        .map(|change| change.t);
    service_times
        .chain(node_times)
        .filter(|at| window.contains(at))
        .min_by(f64::total_cmp)
}

/// Whether a command can have made a change of a service, whatever their times.
fn may_have_changed_service(line: &str, exit_code: i32, change: &ServiceChange) -> bool {
    // The updater writes the status of a service, while a command that changes the spec clears it.
    // Only a rollback command sets one.
    if let Some(status) = &change.update_status {
        let starts_rollback = line.contains("rollback") && status.state == "rollback_started";
        if !starts_rollback {
            return false;
        }
    }

    match change.service.split_once('_') {
        Some((stack, _)) if line.starts_with("docker stack ") => {
            exit_code == 0 && has_word(line, stack)
        }
        _ => line.contains("service") && has_word(line, &change.service),
    }
}

fn has_word(line: &str, word: &str) -> bool {
    line.split([' ', '=']).any(|it| it == word)
}

impl Played {
    /// What a read-only command would have printed at another time.
    pub fn answer_at(&self, recording: &Recording, step: &Step, at: f64) -> Answer {
        let mut simulation = self.simulation.fork();
        simulation.seek(moment(at));
        match act(recording, &mut simulation, step) {
            Typed::Nothing => Answer::default(),
            Typed::Process(process) => answer_of(&simulation, process),
            Typed::Answered(answer) => answer,
        }
    }
}

/// The output so far of the command that was typed last.
fn answer_of(simulation: &Simulation, process: u32) -> Answer {
    let records = simulation.records();
    let command_index = records.iter().rposition(|record| match record.what {
        RecordKind::Command { process: typed, .. } => typed == process,
        _ => false,
    });

    let mut reader = Reader::default();
    for record in &records[command_index.unwrap_or(0)..] {
        if let RecordKind::Output { .. } | RecordKind::Exit { .. } = record.what {
            reader.read(record.at, &record.what);
        }
    }
    reader.answers.remove(&process).unwrap_or_default()
}

/// Converts the records of a run.
#[derive(Default)]
struct Reader {
    /// The output of each command, by its process.
    answers: BTreeMap<u32, Answer>,
    tasks: Vec<RecordedTask>,
    /// The index of each task in `tasks`.
    indices: BTreeMap<TaskId, usize>,
    services: Vec<ServiceChange>,
    nodes: Vec<NodeChange>,
    hostnames: BTreeMap<NodeId, String>,
    service_names: BTreeMap<ServiceId, String>,
    /// The spec versions that each service has had. Recordings number them from 1.
    versions: BTreeMap<ServiceId, Vec<u64>>,
}

#[expect(clippy::cast_precision_loss, reason = "recordings are short")]
fn seconds(at: SimTime) -> f64 {
    at.0 as f64 / 1e9
}

impl Reader {
    fn read(&mut self, at: SimTime, what: &RecordKind) {
        match what {
            RecordKind::Output {
                process,
                is_error,
                text,
            } => {
                let answer = self.answers.entry(*process).or_default();
                if *is_error {
                    answer.stderr.push_str(text);
                } else {
                    answer.stdout.push_str(text);
                }
            }
            RecordKind::Exit { process, code } => {
                self.answers.entry(*process).or_default().exit_code = Some(*code);
            }
            RecordKind::Change(Change::Task(delta)) => self.add_task_change(at, delta),
            RecordKind::Change(Change::Service(delta)) => self.add_service_change(at, delta),
            RecordKind::Change(Change::Node(delta)) => self.add_node_change(at, delta),
            _ => {}
        }
    }

    fn add_task_change(&mut self, at: SimTime, delta: &Delta<Task>) {
        match delta {
            Delta::Created(task) => {
                self.add_task(task);
                self.add_task_write(at, task);
            }
            Delta::Updated { new, .. } => self.add_task_write(at, new),
            Delta::Deleted(task) => {
                if let Some(&index) = self.indices.get(&task.id) {
                    self.tasks[index].deleted = Some(seconds(at));
                }
            }
        }
    }

    fn add_task(&mut self, task: &Task) {
        self.indices.insert(task.id, self.tasks.len());
        let service = task.service_id.and_then(|id| self.service_names.get(&id));
        self.tasks.push(RecordedTask {
            task: format!("T{}", self.tasks.len() + 1),
            service: service.cloned().unwrap_or_default(),
            slot: task.slot,
            image: task.spec.container.image.clone(),
            spec: self.spec_number(task).unwrap_or(0),
            changes: Vec::new(),
            deleted: None,
        });
    }

    fn spec_number(&self, task: &Task) -> Option<u64> {
        let versions = self.versions.get(&task.service_id?)?;
        let version = task.spec_version?.index;
        let index = versions.iter().position(|&other| other == version)?;
        Some(index as u64 + 1)
    }

    fn add_task_write(&mut self, at: SimTime, task: &Task) {
        let node = task.node_id.and_then(|id| self.hostnames.get(&id));
        let change = TaskChange {
            t: seconds(at),
            v: None,
            node: node.cloned().unwrap_or_default(),
            desired: task.desired_state,
            state: task.status.state,
            message: task.status.message.to_string(),
            err: task.status.err.to_string(),
            at: seconds(task.status.timestamp),
            exit_code: task.status.container.as_ref().map(|c| c.exit_code),
        };
        if let Some(&index) = self.indices.get(&task.id) {
            self.tasks[index].changes.push(change);
        }
    }

    /// Appends a change of a service in the form that recordings have, and notes its name and spec
    /// version for the tasks that follow.
    fn add_service_change(&mut self, at: SimTime, delta: &Delta<Service>) {
        let (service, action) = object_and_action(delta);
        let name = service.spec.annotations.name.clone();
        self.service_names.insert(service.id, name.clone());
        let versions = self.versions.entry(service.id).or_default();
        if !versions.contains(&service.spec_version.index) {
            versions.push(service.spec_version.index);
        }

        let (mode, replicas) = match &service.spec.mode {
            ServiceMode::Replicated { replicas } => ("replicated", Some(*replicas)),
            ServiceMode::Global => ("global", None),
            ServiceMode::ReplicatedJob { .. } => ("replicated-job", None),
            ServiceMode::GlobalJob => ("global-job", None),
        };
        let status = service.update_status.as_ref();
        self.services.push(ServiceChange {
            t: seconds(at),
            service: name,
            action: action.to_owned(),
            mode: mode.to_owned(),
            replicas,
            update_status: status.map(|status| UpdateStatus {
                state: state_word(status.state).to_owned(),
                message: status.message.to_string(),
            }),
        });
    }

    /// Appends a change of a node in the form that recordings have, and notes its hostname for the
    /// tasks that follow.
    fn add_node_change(&mut self, at: SimTime, delta: &Delta<Node>) {
        let (node, action) = object_and_action(delta);
        self.hostnames.insert(node.id, node.hostname().to_owned());

        let role = |role: NodeRole| match role {
            NodeRole::Manager => "manager".to_owned(),
            NodeRole::Worker => "worker".to_owned(),
        };
        let availability = match node.spec.availability {
            Availability::Active => "active",
            Availability::Pause => "pause",
            Availability::Drain => "drain",
        };
        let state = match node.status.state {
            NodeState::Unknown => "unknown",
            NodeState::Down => "down",
            NodeState::Ready => "ready",
            NodeState::Disconnected => "disconnected",
        };

        self.nodes.push(NodeChange {
            t: seconds(at),
            node: node.hostname().to_owned(),
            // Recordings number the nodes from `N1`, since a hostname can return as a new node.
            nid: Some(format!("N{}", u64::from(node.id.0) + 1)),
            action: action.to_owned(),
            role: role(node.role),
            desired_role: role(node.spec.desired_role),
            availability: availability.to_owned(),
            state: state.to_owned(),
            message: node.status.message.to_string(),
            labels: node.spec.annotations.labels.clone().into_iter().collect(),
        });
    }
}

/// The newest version of a changed object, and the word that recordings use for the change.
fn object_and_action<T>(delta: &Delta<T>) -> (&Arc<T>, &'static str) {
    match delta {
        Delta::Created(object) => (object, "create"),
        Delta::Updated { new, .. } => (new, "update"),
        Delta::Deleted(object) => (object, "remove"),
    }
}

/// The name that recordings use for an update state.
pub(super) fn state_word(state: UpdateState) -> &'static str {
    match state {
        UpdateState::Updating => "updating",
        UpdateState::Paused => "paused",
        UpdateState::Completed => "completed",
        UpdateState::RollbackStarted => "rollback_started",
        UpdateState::RollbackPaused => "rollback_paused",
        UpdateState::RollbackCompleted => "rollback_completed",
    }
}
