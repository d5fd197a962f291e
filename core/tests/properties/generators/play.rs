//! Runs a plan as docker commands and faults in a simulated cluster.
//!
//! Unlike the driver, which writes to the store directly, this produces a scenario that replays the
//! same run.

use std::time::Duration;

use super::command;
use super::plan::{IMAGES, Plan, PlanStep};
use swarmlab_core::internal::collections::StableSort as _;
use swarmlab_core::internal::model::{
    GenericResource, Node, NodeRole, NodeState, Platform, ServiceMode, TaskState, UpdateConfig,
};
use swarmlab_core::internal::scenario::{Action, NodeSetup, ParsedScenario, default_address};
use swarmlab_core::internal::shell::quoted;
use swarmlab_core::lab::{Fault, Lab, Session};

/// The CPU of a node that does not describe its resources.
const CPU_NANO: i64 = 4_000_000_000;
/// The memory of a node that does not describe its resources.
const MEMORY_BYTES: i64 = 8 << 30;
/// The least CPU that a node gets in the generated scenario.
const CPU_MIN_NANO: i64 = 500_000_000;
/// The least memory that a node gets in the generated scenario.
const MEMORY_MIN_BYTES: i64 = 256 << 20;
/// The manager on which all commands run. It accepts no tasks.
const MANAGER: &str = "operator";

impl Plan {
    /// Runs the plan as docker commands in a simulated cluster, and returns the session after the
    /// last step. As in a real cluster, commands that are refused have no effect.
    ///
    /// The nodes of the plan are workers or additional managers; one more manager runs the commands
    /// and accepts no tasks. Managers do not fail, so all steps can be applied.
    ///
    /// ```
    /// use proptest::prelude::*;
    /// use swarmlab_core::lab::TaskState;
    /// use swarmlab_core::strategies;
    ///
    /// proptest!(ProptestConfig::with_cases(4), |(plan in strategies::operations())| {
    ///     let swarm = plan.play();
    ///     for service in swarm.simulation().swarm().kernel.store.services() {
    ///         let tasks = swarm.tasks(service.name()).expect("a service");
    ///         let has_node = tasks
    ///             .iter()
    ///             .all(|task| task.state != TaskState::Running || task.node.is_some());
    ///         prop_assert!(has_node, "save this and play it:\n{}", plan.to_scenario());
    ///     }
    /// });
    /// ```
    pub(crate) fn play(&self) -> Session {
        let mut player = PlanPlayer {
            session: Lab::new(self.cluster())
                .start()
                .expect("a scenario without steps"),
            created_count: 0,
            joined_count: 0,
            joining_names: unique_names(self.joining(), self.nodes.len()),
        };
        for step in &self.steps {
            player.apply(step);
        }

        // Run the events that the last step triggers. A replay of the saved scenario runs them too,
        // and must match.
        player.session.advance(Duration::from_millis(1));
        player.session
    }

    /// The plan as a scenario file. `swarmlab run` replays it with the fingerprint of
    /// [`Plan::play`].
    pub(crate) fn to_scenario(&self) -> String {
        self.play().saved().to_yaml()
    }

    fn joining(&self) -> impl Iterator<Item = &Node> {
        self.steps.iter().filter_map(|step| match step {
            PlanStep::Join(node) => Some(node),
            _ => None,
        })
    }

    /// A scenario with the machines and images, without steps.
    fn cluster(&self) -> ParsedScenario {
        let images = IMAGES
            .map(|(name, behavior)| format!("  {name:?}: {behavior}\n"))
            .concat();
        let text = format!(
            "cluster: {{managers: [{{name: {MANAGER}, availability: drain}}]}}\nimages:\n{images}"
        );
        let (mut scenario, _) = ParsedScenario::parse(&text).expect("a scenario");

        let nodes = self.nodes.iter().chain(self.joining());
        for (index, node) in nodes.enumerate() {
            let name = unique_name(node, index);
            let joined = index < self.nodes.len();
            let address = default_address(scenario.nodes.len());
            scenario.nodes.push(machine(node, name, address, joined));
        }
        scenario
    }
}

fn unique_names<'n>(nodes: impl Iterator<Item = &'n Node>, first_index: usize) -> Vec<String> {
    nodes
        .zip(first_index..)
        .map(|(node, index)| unique_name(node, index))
        .collect()
}

/// Names a node by its index among all nodes of the plan, because random hostnames can repeat.
fn unique_name(node: &Node, index: usize) -> String {
    match node.hostname() {
        "" => format!("n{index}"),
        hostname => format!("{hostname}-{index}"),
    }
}

/// Converts a generated node into a scenario's machine, with defaults for what it does not
/// describe.
fn machine(node: &Node, name: String, address: String, joined: bool) -> NodeSetup {
    let description = node.description.as_deref();
    let resources = description.and_then(|it| it.resources.as_ref());
    let engine = description.and_then(|it| it.engine.as_ref());
    let platform = description.and_then(|it| it.platform.clone());

    let mut generic = resources.map(|it| it.generic.clone()).unwrap_or_default();
    // Sort the generic resources by kind, as they are when read from a scenario file.
    generic.order_by(|a, b| kind(a).cmp(kind(b)));

    NodeSetup {
        name,
        role: node.role,
        address,
        labels: node.spec.annotations.labels.clone(),
        engine_labels: engine.map(|it| it.labels.clone()).unwrap_or_default(),
        cpu_nano: resources.map_or(CPU_NANO, |it| it.cpu_nano.max(CPU_MIN_NANO)),
        memory_bytes: resources.map_or(MEMORY_BYTES, |it| it.memory_bytes.max(MEMORY_MIN_BYTES)),
        generic,
        platform: platform.unwrap_or_else(|| Platform {
            architecture: "x86_64".to_owned(),
            os: "linux".to_owned(),
        }),
        availability: node.spec.availability,
        plugins: Vec::new(),
        paths: Vec::new(),
        ports_taken: Vec::new(),
        joined,
        ..NodeSetup::default()
    }
}

fn kind(resource: &GenericResource) -> &str {
    let (GenericResource::Discrete { kind, .. } | GenericResource::Named { kind, .. }) = resource;
    kind
}

struct PlanPlayer {
    session: Session,
    /// The number of steps so far that create a service.
    created_count: usize,
    /// The number of steps so far that add a node.
    joined_count: usize,
    /// The name of the node of each [`PlanStep::Join`].
    joining_names: Vec<String>,
}

impl PlanPlayer {
    /// Runs a step as a command or fault. Skips it if it has no suitable service or node.
    fn apply(&mut self, step: &PlanStep) {
        match step {
            PlanStep::Create(spec) => {
                let name = format!("service{}", self.created_count);
                self.created_count += 1;
                self.docker(&command::create(&name, spec));
            }
            &PlanStep::Scale { service, replicas } => {
                if let Some((name, ServiceMode::Replicated { .. })) = self.service(service) {
                    self.docker(&format!("docker service scale --detach {name}={replicas}"));
                }
            }
            PlanStep::Update {
                service,
                image,
                config,
            } => self.update(*service, image, config),
            &PlanStep::Rollback { service } => {
                if let Some((name, _)) = self.service(service) {
                    self.docker(&format!("docker service rollback --detach {name}"));
                }
            }
            &PlanStep::Remove { service } => {
                if let Some((name, _)) = self.service(service) {
                    self.docker(&format!("docker service rm {name}"));
                }
            }
            &PlanStep::SetAvailability { node, availability } => {
                if let Some((name, _)) = self.node(node) {
                    self.docker(&format!(
                        "docker node update --availability {availability} {name}"
                    ));
                }
            }
            &PlanStep::SetState { node, state } => self.set_state(node, state),
            PlanStep::SetLabel { node, key, value } => self.set_label(*node, key, value.as_deref()),
            PlanStep::Join(_) => {
                let name = self.joining_names[self.joined_count].clone();
                self.joined_count += 1;
                self.inject(Fault::from(Action::Join { node: name }));
            }
            &PlanStep::Leave { node } => {
                if let Some((name, NodeRole::Worker)) = self.node(node) {
                    self.docker(&format!("docker node rm --force {name}"));
                }
            }
            &PlanStep::Fail { task } => self.kill_task(task),
            &PlanStep::Wait { duration_ms } => {
                self.session.advance(Duration::from_millis(duration_ms));
            }
        }
    }

    fn update(&mut self, service: usize, image: &str, config: &UpdateConfig) {
        let Some((name, mode)) = self.service(service) else {
            return;
        };

        let flags = if mode.is_job() {
            String::new()
        } else {
            command::update_flags(config)
        };
        self.docker(&format!(
            "docker service update --detach --image {image}{flags} {name}"
        ));
    }

    /// Crashes or recovers a node, unless it is a manager.
    fn set_state(&mut self, node: usize, state: NodeState) {
        if let Some((name, NodeRole::Worker)) = self.node(node) {
            self.inject(match state {
                NodeState::Ready => Fault::recover(&name),
                _ => Fault::crash(&name),
            });
        }
    }

    fn set_label(&mut self, node: usize, key: &str, value: Option<&str>) {
        let Some((name, _)) = self.node(node) else {
            return;
        };

        let flag = match value {
            Some(value) => format!("--label-add {}", quoted(&format!("{key}={value}"))),
            None => format!("--label-rm {}", quoted(key)),
        };
        self.docker(&format!("docker node update {flag} {name}"));
    }

    /// Kills the running task with an index, which wraps around.
    fn kill_task(&mut self, number: usize) {
        let store = &self.session.simulation().swarm().kernel.store;
        let names: Vec<String> = store
            .tasks()
            .filter(|task| task.status.state == TaskState::Running)
            .map(|task| store.task_name(task))
            .collect();

        if let Some(index) = number.checked_rem(names.len()) {
            self.inject(Fault::kill(&names[index]));
        }
    }

    /// Runs a command and ignores its error, because docker may reject a random step.
    fn docker(&mut self, line: &str) {
        let _ = self.session.docker_at(MANAGER, line);
    }

    fn inject(&mut self, fault: Fault) {
        let _ = self.session.inject(fault);
    }

    /// Returns the name and the mode of the service with an index, which wraps around.
    fn service(&self, number: usize) -> Option<(String, ServiceMode)> {
        let store = &self.session.simulation().swarm().kernel.store;
        let index = number.checked_rem(store.services().count())?;
        let service = store.services().nth(index)?;
        Some((service.name().to_owned(), service.spec.mode))
    }

    /// Returns the node with an index, which wraps around. The manager that runs the commands is
    /// skipped.
    fn node(&self, number: usize) -> Option<(String, NodeRole)> {
        let store = &self.session.simulation().swarm().kernel.store;
        let nodes = || store.nodes().filter(|node| node.hostname() != MANAGER);
        let index = number.checked_rem(nodes().count())?;
        let node = nodes().nth(index)?;
        Some((node.hostname().to_owned(), node.role))
    }
}
