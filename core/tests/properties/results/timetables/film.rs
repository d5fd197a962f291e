//! Watches a replay from event to event. It reads the machines and the trace, and not the moments
//! from which a report is written.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use swarmlab_core::internal::agent::{Agent, Container};
use swarmlab_core::internal::availability::uptime::ServiceUptime;
use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::ids::{NodeId, TaskId};
use swarmlab_core::internal::model::{Node, Task, TaskState, UpdateStatus};
use swarmlab_core::internal::report::finding::RatedFinding;
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::internal::view::mechanism;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

/// A container that runs.
#[derive(Debug)]
pub(super) struct FilmedContainer {
    pub(super) name: String,
    pub(super) host: String,
    /// Absent for a plain container.
    pub(super) task: Option<TaskId>,
    pub(super) image: String,
    pub(super) is_stopping: bool,
}

impl FilmedContainer {
    /// Whether a row calls the container so. It cuts long names.
    pub(super) fn is_called(&self, words: &str) -> bool {
        match words.strip_prefix("the plain container ") {
            Some(name) => self.task.is_none() && self.name.starts_with(name.trim_end_matches('…')),
            None => self.task.is_some() && self.name == words,
        }
    }
}

/// The swarm after all events of an instant.
pub(super) struct FilmFrame {
    pub(super) at: SimTime,
    pub(super) containers: Vec<FilmedContainer>,
    /// The tasks that the managers list, each with its name.
    pub(super) tasks: BTreeMap<TaskId, (String, Arc<Task>)>,
    pub(super) nodes: BTreeMap<String, Arc<Node>>,
    /// The state of each service's update.
    pub(super) services: BTreeMap<String, Option<UpdateStatus>>,
    pub(super) hosts_off: BTreeSet<String>,
    pub(super) hosts_with_volume: BTreeSet<String>,
    /// The manager that can carry out a change.
    pub(super) leader: Option<String>,
}

impl FilmFrame {
    fn new(run: &Simulation, hosts: &BTreeMap<NodeId, String>) -> Self {
        let swarm = run.swarm();
        let store = &swarm.kernel.store;
        let sights = mechanism::of(run);
        let hosts_where = |holds: &dyn Fn(NodeId) -> bool| -> BTreeSet<String> {
            let chosen = hosts.iter().filter(|(node, _)| holds(**node));
            chosen.map(|(_, name)| name.clone()).collect()
        };
        let leads = |node| swarm.can_act() && swarm.kernel.raft.member_on(node) == swarm.acting();

        let mut containers = task_containers(run, hosts);
        // While `docker restart` waits for the container of a task to stop, both lists have it.
        let ids = &swarm.kernel.ids;
        let task_ids: Vec<String> = containers
            .iter()
            .filter_map(|it| Some(ids.text(it.task?)))
            .collect();
        let is_of_running_task = |name: &str| task_ids.iter().any(|id| name.ends_with(id));
        let plain_containers = sights.standalones.iter();
        for plain in plain_containers.filter(|it| it.is_running && !is_of_running_task(&it.name)) {
            containers.push(FilmedContainer {
                name: plain.name.clone(),
                host: hosts[&NodeId(plain.node)].clone(),
                task: None,
                image: plain.image.clone(),
                is_stopping: false,
            });
        }

        Self {
            at: run.moment().time,
            containers,
            tasks: store
                .tasks()
                .map(|it| (it.id, (store.task_name(it), Arc::clone(it))))
                .collect(),
            nodes: store
                .nodes()
                .map(|it| (it.hostname().to_owned(), Arc::clone(it)))
                .collect(),
            services: store
                .services()
                .map(|it| (it.name().to_owned(), it.update_status.clone()))
                .collect(),
            hosts_off: hosts_where(&|node| !swarm.has_power(node)),
            hosts_with_volume: hosts_where(&|node| {
                sights.volumes.iter().any(|it| it.node == node.0)
            }),
            leader: hosts_where(&leads).pop_first(),
        }
    }

    pub(super) fn runs(&self, task: TaskId) -> bool {
        self.containers.iter().any(|it| it.task == Some(task))
    }

    /// Returns the containers that `other` does not have.
    pub(super) fn containers_beyond(&self, other: &Self) -> Vec<&FilmedContainer> {
        let is_in_other = |container: &FilmedContainer| {
            other
                .containers
                .iter()
                .any(|it| it.name == container.name && it.task == container.task)
        };
        self.containers
            .iter()
            .filter(|it| !is_in_other(it))
            .collect()
    }

    /// Returns the tasks of a slot on which the managers count, the oldest first.
    pub(super) fn wanted_tasks(&self, slot: &str) -> Vec<&Task> {
        self.tasks
            .values()
            .filter(|(name, task)| {
                name == slot && task.desired_state.max(task.status.state) <= TaskState::Running
            })
            .map(|(_, task)| &**task)
            .collect()
    }

    pub(super) fn lists_as(&self, host: &str, state: &str) -> bool {
        self.nodes
            .get(host)
            .is_some_and(|it| it.status.state.as_str() == state)
    }
}

fn task_containers(run: &Simulation, hosts: &BTreeMap<NodeId, String>) -> Vec<FilmedContainer> {
    let now = run.moment().time;
    let mut containers = Vec::new();
    for (&node, host) in hosts {
        let Some(agent) = run.swarm().agent(node).filter(|it| it.has_power()) else {
            continue;
        };

        // The container of a deleted task runs on until its removal.
        let removed = agent
            .removed_containers()
            .filter(|(at, _)| *at > now)
            .map(|(_, it)| it);
        for found in agent
            .containers()
            .chain(removed)
            .filter(|it| it.container.runs_at(now))
        {
            containers.push(FilmedContainer {
                name: format!("{}.{}", found.service_name, found.slot),
                host: host.clone(),
                task: Some(found.task),
                image: found.spec.container.image.clone(),
                is_stopping: is_stopping(found.container, now),
            });
        }
    }
    containers
}

fn is_stopping(container: &Container, now: SimTime) -> bool {
    container.leaves_at.is_some_and(|at| at <= now)
        || container
            .reception(None)
            .is_some_and(|it| it.closes_at <= now)
}

/// Returns the next time at which an event is due, or a process begins or ends without one.
fn next_change(run: &Simulation, hosts: &BTreeMap<NodeId, String>) -> Option<SimTime> {
    let agents = hosts.keys().filter_map(|&node| run.swarm().agent(node));
    agents
        .flat_map(|agent| {
            agent
                .containers()
                .chain(agent.removed_containers().map(|(_, it)| it))
        })
        .flat_map(|it| [it.container.started_at, it.container.end.map(|(at, _)| at)])
        .chain([run.next_at()])
        .flatten()
        .filter(|&at| at > run.moment().time)
        .min()
}

/// Whether the process of a container is going to start at a time.
fn has_start_at(run: &Simulation, hosts: &BTreeMap<NodeId, String>, at: SimTime) -> bool {
    let agents = hosts.keys().filter_map(|&node| run.swarm().agent(node));
    let mut containers = agents.flat_map(Agent::containers);
    containers.any(|it| it.container.started_at == Some(at))
}

/// A replay, with a frame for each instant at which anything changes.
pub(super) struct Film {
    pub(super) frames: Vec<FilmFrame>,
    pub(super) hosts: BTreeMap<NodeId, String>,
    pub(super) first_event_at: SimTime,
    /// Whether a container starts at the very instant of a step.
    pub(super) has_start_at_step: bool,
    /// The run at its end, and what `swarmlab run` reports of it.
    pub(super) run: Simulation,
    pub(super) outcome: Outcome,
}

impl Film {
    /// Plays a replay. It also has frames at the `marks`, and just before them.
    pub(super) fn new(scenario: &ParsedScenario, options: &RunOptions, marks: &[SimTime]) -> Self {
        let outcome = Outcome::of_run(scenario, options).unwrap();
        let end = outcome.ended_at_ns;
        let marks: BTreeSet<SimTime> = marks
            .iter()
            .flat_map(|&at| [SimTime(at.0.saturating_sub(1)), at])
            .collect();

        let mut run = Simulation::start(scenario, options).unwrap();
        let nodes = run.swarm().kernel.store.nodes();
        let hosts = nodes.map(|it| (it.id, it.hostname().to_owned())).collect();
        let mut frames = Vec::new();
        let mut at = SimTime::ZERO;
        let mut has_start_at_step = false;
        loop {
            let is_step = scenario.steps.iter().any(|step| step.at == at);
            has_start_at_step |= is_step && has_start_at(&run, &hosts, at);
            run.run_until(at);
            frames.push(FilmFrame::new(&run, &hosts));
            if at == end {
                break;
            }
            let next_mark = marks.range(at + 1..).next().copied();
            at = next_change(&run, &hosts)
                .into_iter()
                .chain(next_mark)
                .fold(end, Ord::min);
        }
        run.run_to_end();

        let mut step_times = scenario.steps.iter().map(|step| step.at);
        Self {
            frames,
            hosts,
            first_event_at: step_times.find(|&at| at > SimTime::ZERO).unwrap(),
            has_start_at_step,
            run,
            outcome,
        }
    }

    pub(super) fn frame_at(&self, at: SimTime) -> &FilmFrame {
        &self.frames[self.frames.partition_point(|it| it.at <= at) - 1]
    }

    pub(super) fn before(&self) -> &FilmFrame {
        self.frame_at(SimTime(self.first_event_at.0 - 1))
    }

    pub(super) fn end(&self) -> &FilmFrame {
        self.frames.last().unwrap()
    }

    /// Returns each task of a slot as it was last listed, the oldest first.
    pub(super) fn tasks_of(&self, slot: &str) -> Vec<&Task> {
        let mut tasks = BTreeMap::new();
        for (id, (name, task)) in self.frames.iter().flat_map(|it| &it.tasks) {
            if name == slot || tasks.contains_key(id) {
                tasks.insert(*id, &**task);
            }
        }
        tasks.into_values().collect()
    }

    /// Whether the managers still wanted a task when they heard of its end.
    pub(super) fn was_wanted_to_its_end(&self, task: &Task) -> bool {
        let frames = self.frames.iter();
        let mut versions = frames.filter_map(|frame| Some(&frame.tasks.get(&task.id)?.1));
        versions
            .rfind(|it| it.status.state <= TaskState::Running)
            .is_none_or(|it| it.desired_state <= TaskState::Running)
    }

    /// Returns the time and the text of each fault and repair.
    pub(super) fn faults(&self) -> impl Iterator<Item = (SimTime, String)> {
        self.run
            .records()
            .iter()
            .filter_map(|record| match &record.what {
                RecordKind::Fault { what, .. } => Some((record.at, what.to_string())),
                _ => None,
            })
    }

    /// Counts the tasks of a service that are wanted and run at the end, by their images.
    pub(super) fn running_images(&self, service: &str) -> BTreeMap<String, u64> {
        let end = self.end();
        let mut counts = BTreeMap::new();
        for container in end
            .containers
            .iter()
            .filter(|it| it.name.starts_with(service))
        {
            let mut wanted = end.wanted_tasks(&container.name).into_iter();
            if wanted.any(|task| Some(task.id) == container.task) {
                let image = container.image.split('@').next().unwrap();
                *counts.entry(image.to_owned()).or_default() += 1;
            }
        }
        counts
    }

    pub(super) fn was_marked_down(&self, host: &str) -> bool {
        self.frames.iter().any(|it| it.lists_as(host, "down"))
    }

    pub(super) fn uptime(&self, service: &str) -> &ServiceUptime {
        self.outcome
            .verdict
            .uptime
            .iter()
            .find(|it| it.service == service)
            .unwrap()
    }

    pub(super) fn finding(&self, kind: &str, subject: &str) -> Option<&RatedFinding> {
        let mut findings = self.outcome.verdict.findings.iter();
        findings.find(|it| it.kind.as_str() == kind && it.subject.name == subject)
    }
}
