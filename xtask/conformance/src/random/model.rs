//! Plays the steps of a run on the model.

use anyhow::Context as _;
use serde_json::{Map, Value, json};
use swarmlab_core::context::RecordKind;
use swarmlab_core::docker::http::Request;
use swarmlab_core::scenario::{Action, ParsedScenario};
use swarmlab_core::shell::quoted;
use swarmlab_core::simulation::{RunOptions, Simulation};
use swarmlab_core::time::{SECOND, SimTime};

use super::digest::{self, LIST_FORMAT, ROUTES};
use super::recording::{Printed, RandomRun, RandomStep, SwarmState};

/// The recorder ended a command after this long.
const PATIENCE_NS: u64 = 30 * SECOND;
/// It waited this long for the answer of a manager.
const ANSWER_NS: u64 = 4 * SECOND;

/// The model of a recorded swarm.
#[derive(Clone, Debug)]
pub(super) struct Model {
    pub(super) simulation: Simulation,
}

fn nanoseconds(seconds: f64) -> u64 {
    let duration = std::time::Duration::try_from_secs_f64(seconds).unwrap_or_default();
    u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX)
}

fn scenario(run: &RandomRun) -> Value {
    let names: Vec<&Value> = run.nodes.iter().filter_map(|it| it.get("name")).collect();
    let images = run.images.iter().map(|(name, end)| {
        let mut image = json!({"missing": true, "preloaded_on": names});
        if let Some((after, code)) = end {
            image["exits"] = json!({"after": format!("{after}s"), "code": code});
        }
        (name.clone(), image)
    });
    let mut images: Map<String, Value> = images.collect();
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
    pub(super) fn of(run: &RandomRun, seed: u64) -> anyhow::Result<Self> {
        let parsed = ParsedScenario::parse(&scenario(run).to_string());
        let (scenario, _) = parsed.ok().context("the cluster is not valid")?;
        let mut options = RunOptions::default();
        options.seed = Some(seed);
        (
            options.forget_past,
            options.hand_over_records,
            options.notes_choices,
        ) = (true, true, true);
        let simulation = Simulation::start(&scenario, &options).ok();
        let mut model = Self {
            simulation: simulation.context("the cluster is not simulated")?,
        };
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
        let crashed = step.crash.iter().chain(&step.reboot).chain(&step.crash_all);
        let crashes = crashed.cloned().map(|node| Action::Crash { node });
        let stopped = step.stop_engine.iter().chain(&step.restart_engine);
        let stops = stopped.cloned().map(|node| Action::StopEngine { node });
        let partition = (!step.partition.is_empty()).then(|| Action::Partition {
            nodes: step.partition.clone(),
            one_way: false,
        });
        for action in crashes
            .chain(stops)
            .chain(partition)
            .chain(step.heal.then_some(Action::Heal))
        {
            self.simulation.act(action);
        }
        for node in step
            .recover
            .iter()
            .chain(&step.reboot)
            .chain(&step.restart_engine)
        {
            self.simulation.run_until(start + nanoseconds(step.back));
            self.simulation.act(Action::Recover { node: node.clone() });
        }
        self.simulation
            .run_until(self.now().max(start + nanoseconds(step.seconds)));
        self.simulation.take_records();
        printed.unwrap_or_default()
    }

    /// Runs until a process has ended, at most for a time.
    fn wait(&mut self, process: u32, patience_ns: u64) {
        let until = self.now() + patience_ns;
        while self.simulation.is_waiting(process) {
            if self.simulation.next_at().is_none_or(|at| at > until) {
                return self.simulation.run_until(until);
            }
            self.simulation.step();
        }
    }

    fn command(&mut self, on: &str, line: &str) -> Printed {
        let own = self.simulation.type_line(on, line);
        self.wait(own, PATIENCE_NS);
        let mut printed = Printed::default();
        for record in self.simulation.take_records() {
            match record.what {
                RecordKind::Output {
                    process,
                    is_error,
                    text,
                } if process == own => {
                    let stream = if is_error {
                        &mut printed.stderr
                    } else {
                        &mut printed.stdout
                    };
                    stream.push_str(&text);
                }
                RecordKind::Exit { process, code } if process == own => printed.exit = Some(code),
                _ => {}
            }
        }
        if printed.exit.is_none() {
            self.simulation.interrupt(own);
        }
        printed
    }

    fn list(&mut self, on: &str, route: &str) -> Option<Vec<Value>> {
        let process =
            (self.simulation).ask(on, Request::new("GET", &format!("/v1.50/{route}"), ""));
        self.wait(process, ANSWER_NS);
        serde_json::from_str(&self.simulation.answer(process)?.body).ok()
    }

    /// The state, asked of a copy as the recorder asked for the `real` one.
    pub(super) fn state(&self, real: &SwarmState) -> SwarmState {
        let ask = |at: &String| {
            let mut copy = self.clone();
            let lists: Option<Vec<_>> = ROUTES.iter().map(|route| copy.list(at, route)).collect();
            let lists = lists?.try_into().ok()?;
            let listed = copy.command(at, &format!("docker service ls --format '{LIST_FORMAT}'"));
            Some(SwarmState {
                at: Some(at.clone()),
                ..digest::state(&lists, &listed.stdout)
            })
        };
        // If no real manager answered, none must here.
        let mut asked = real
            .containers
            .keys()
            .filter(|it| real.at.as_ref().is_none_or(|at| at == *it));
        let mut state = asked.find_map(ask).unwrap_or_default();
        let mut copy = self.clone();
        for machine in real.containers.keys() {
            let all = copy.list(machine, "containers/json").unwrap_or_default();
            let names = all
                .iter()
                .filter_map(|it| it["Names"][0].as_str()?[1..].split('.').next());
            let mut services: Vec<String> = names.map(str::to_owned).collect();
            services.sort();
            state.containers.insert(machine.clone(), services);
        }
        state
    }
}
