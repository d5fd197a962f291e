//! Plays the steps of a run on the model.

use anyhow::Context as _;
use serde_json::{Map, Value, json};
use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::docker::http::Request;
use swarmlab_core::internal::shell::quoted;
use swarmlab_core::internal::time::{SECOND, SimTime};
use swarmlab_core::scenario::{Action, ParsedScenario};
use swarmlab_core::simulation::{RunOptions, Simulation};

use super::digest::{self, LIST_FORMAT, ROUTES};
use super::recording::{Printed, RandomRun, RandomStep, SwarmState};

/// The recorder ended a command after this long.
const COMMAND_TIMEOUT_NS: u64 = 30 * SECOND;
/// The recorder waited this long for the answer of a manager.
const QUERY_TIMEOUT_NS: u64 = 4 * SECOND;

/// The model of a recorded swarm.
#[derive(Clone, Debug)]
pub(super) struct Model {
    pub(super) simulation: Simulation,
}

fn nanoseconds(seconds: f64) -> u64 {
    let duration = std::time::Duration::try_from_secs_f64(seconds).unwrap_or_default();
    u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX)
}

/// A scenario with the machines and images of a run, and no steps.
fn scenario(run: &RandomRun) -> Value {
    let names: Vec<&Value> = run.nodes.iter().filter_map(|it| it.get("name")).collect();
    let mut images = Map::new();
    for (name, exit) in &run.images {
        let mut image = json!({"missing": true, "preloaded_on": names});
        if let Some((after_s, code)) = exit {
            image["exits"] = json!({"after": format!("{after_s}s"), "code": code});
        }
        images.insert(name.clone(), image);
    }
    images.insert("nope:1".to_owned(), json!({"missing": true}));

    let nodes = run.nodes.iter().map(|node| {
        let mut node = Value::from(node.clone());
        node["memory"] = node["memory"].to_string().into();
        node["engine_version"] = run.engine.clone().into();
        node["paths"] = json!(["/usr/share"]);
        node
    });
    // Only a path that some machine lists is missing on the others.
    let elsewhere = json!({"name": "elsewhere", "joined": false, "paths": ["/srv/absent"]});
    let nodes: Vec<Value> = nodes.chain([elsewhere]).collect();
    json!({"cluster": {"nodes": nodes}, "images": images, "timing": run.timing})
}

impl Model {
    /// The swarm before the first step.
    pub(super) fn new(run: &RandomRun, seed: u64) -> anyhow::Result<Self> {
        let parsed = ParsedScenario::parse(&scenario(run).to_string());
        let (scenario, _) = parsed.ok().context("the cluster is not valid")?;
        let mut options = RunOptions::default();
        options.seed = Some(seed);
        options.forget_past = true;
        options.hand_over_records = true;
        options.notes_choices = true;
        let simulation = Simulation::start(&scenario, &options)
            .ok()
            .context("the cluster is not simulated")?;
        let mut model = Self { simulation };

        for kind in ["networks", "secrets", "configs"] {
            for name in run.objects.get(kind).into_iter().flatten() {
                let line = match kind.trim_end_matches('s') {
                    "network" => format!("docker network create -d overlay {name}"),
                    kind => format!("echo old | docker {kind} create {name} -"),
                };
                model.command(scenario.first_manager(), &line);
            }
        }
        model.simulation.run_until(SimTime::from_secs(10));
        Ok(model)
    }

    fn now(&self) -> SimTime {
        self.simulation.moment().time
    }

    /// Plays a step after a pause, for as long as the recorder waited.
    pub(super) fn play(&mut self, step: &RandomStep, pause_ns: u64) -> Printed {
        let start = self.now() + pause_ns;
        self.simulation.run_until(start);

        for (name, text) in &step.files {
            self.command(&step.on, &format!("printf %s {} > {name}", quoted(text)));
        }
        let printed = step.run.as_ref().map(|line| self.command(&step.on, line));

        self.apply_faults(step);
        let returning = step
            .recover
            .iter()
            .chain(&step.reboot)
            .chain(&step.restart_engine);
        for node in returning {
            self.simulation.run_until(start + nanoseconds(step.back));
            self.simulation.act(Action::Recover { node: node.clone() });
        }

        let end = self.now().max(start + nanoseconds(step.seconds));
        self.simulation.run_until(end);
        self.simulation.take_records();
        printed.unwrap_or_default()
    }

    /// Takes the machines and engines of a step down, and begins or ends its partition.
    fn apply_faults(&mut self, step: &RandomStep) {
        let simulation = &mut self.simulation;
        for node in step.crash.iter().chain(&step.reboot).chain(&step.crash_all) {
            simulation.act(Action::Crash { node: node.clone() });
        }
        for node in step.stop_engine.iter().chain(&step.restart_engine) {
            simulation.act(Action::StopEngine { node: node.clone() });
        }
        if !step.partition.is_empty() {
            simulation.act(Action::Partition {
                nodes: step.partition.clone(),
                one_way: false,
            });
        }
        if step.heal {
            simulation.act(Action::Heal);
        }
    }

    /// Runs until a process has ended, at most for a time.
    fn wait(&mut self, process: u32, timeout_ns: u64) {
        let until = self.now() + timeout_ns;
        while self.simulation.is_waiting(process) {
            if self.simulation.next_at().is_none_or(|at| at > until) {
                return self.simulation.run_until(until);
            }
            self.simulation.step();
        }
    }

    /// Runs a command on a machine, and interrupts it when the recorder would have.
    /// Discards all other records of the simulation so far.
    fn command(&mut self, on: &str, line: &str) -> Printed {
        let client = self.simulation.type_line(on, line);
        self.wait(client, COMMAND_TIMEOUT_NS);

        let mut printed = Printed::default();
        for record in self.simulation.take_records() {
            match record.what {
                RecordKind::Output {
                    process,
                    is_error,
                    text,
                } if process == client => {
                    let stream = if is_error {
                        &mut printed.stderr
                    } else {
                        &mut printed.stdout
                    };
                    stream.push_str(&text);
                }
                RecordKind::Exit { process, code } if process == client => {
                    printed.exit = Some(code);
                }
                _ => {}
            }
        }

        if printed.exit.is_none() {
            self.simulation.interrupt(client);
        }
        printed
    }

    /// Gets a list from the Engine API of a machine. Returns `None` for an error or a timeout.
    fn list(&mut self, on: &str, route: &str) -> Option<Vec<Value>> {
        let request = Request::new("GET", &format!("/v1.50/{route}"), "");
        let process = self.simulation.ask(on, request);
        self.wait(process, QUERY_TIMEOUT_NS);
        serde_json::from_str(&self.simulation.answer(process)?.body).ok()
    }

    /// The state, asked of a copy as the recorder asked for the `real` one.
    pub(super) fn state(&self, real: &SwarmState) -> SwarmState {
        // Ask the manager that answered the recorder. If none did, no machine may answer here.
        let mut state = real
            .containers
            .keys()
            .filter(|&machine| real.at.as_ref().is_none_or(|at| at == machine))
            .find_map(|machine| self.clone().query_manager(machine))
            .unwrap_or_default();

        let mut copy = self.clone();
        for machine in real.containers.keys() {
            let services = copy.running_services(machine);
            state.containers.insert(machine.clone(), services);
        }
        state
    }

    /// Returns the state without its containers, or `None` if the machine does not answer as a
    /// manager.
    fn query_manager(&mut self, machine: &str) -> Option<SwarmState> {
        let mut lists = <[Vec<Value>; ROUTES.len()]>::default();
        for (list, route) in lists.iter_mut().zip(ROUTES) {
            *list = self.list(machine, route)?;
        }
        let line = format!("docker service ls --format '{LIST_FORMAT}'");
        let listed = self.command(machine, &line);
        Some(SwarmState {
            at: Some(machine.to_owned()),
            ..digest::state(&lists, &listed.stdout)
        })
    }

    /// The service of each running container of a machine, sorted.
    fn running_services(&mut self, machine: &str) -> Vec<String> {
        let containers = self.list(machine, "containers/json").unwrap_or_default();
        // The name of a container is `/SERVICE.SLOT.TASK`.
        let mut services: Vec<String> = containers
            .iter()
            .filter_map(|container| container["Names"][0].as_str())
            .filter_map(|name| name[1..].split('.').next())
            .map(str::to_owned)
            .collect();
        services.sort();
        services
    }
}
