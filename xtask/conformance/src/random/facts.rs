//! What is compared after a step.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use serde_json::{Value, json};

use super::digest::{REMOVED, masked};
use super::recording::{Printed, RandomStep, SeenNode, SeenService, SeenTask, SwarmState};

/// The commands that print in the order of a Go map.
const UNORDERED_COMMANDS: [&str; 3] = ["docker stack", "docker service ls", "docker service scale"];

/// How much a fact counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Weight {
    /// The fact has to agree.
    Judged,
    /// The fact has to agree, but names nodes, which ties choose. Free draws need not match it.
    Placed,
    /// The fact need not agree. Later steps depend on it, so the search tries to match it.
    Track,
}

/// Values by their weight and name.
#[derive(Clone, Debug, Default)]
pub(super) struct Facts {
    values: BTreeMap<(Weight, String), Value>,
}

/// A fact that the real swarm and the model do not share.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Mismatch {
    pub(super) weight: Weight,
    pub(super) name: String,
    pub(super) real: String,
    pub(super) model: String,
}

impl Facts {
    /// Collects the facts of the real swarm or of the model after a step. `looped` are the services
    /// that are or have been in a restart loop. How many ended tasks they have is chance.
    pub(super) fn new(
        step: &RandomStep,
        printed: &Printed,
        state: &SwarmState,
        looped: &BTreeSet<String>,
    ) -> Self {
        let has_manager_answered = state.at.is_some();
        let is_in_restart_loop = |service: &String| step.restless.contains(service);

        let mut facts = Self::default();
        if let Some(line) = &step.run {
            facts.add_printed(line, printed);
        }
        facts.add(Weight::Judged, "quorum", "", has_manager_answered);
        for (node, services) in &state.containers {
            let steady: Vec<_> = services
                .iter()
                .filter(|&service| !is_in_restart_loop(service))
                .collect();
            facts.add(Weight::Placed, "containers", node, steady);
        }

        if has_manager_answered {
            facts.add_manager_view(step, state, looped);
        }
        facts
    }

    /// Adds what only a manager knows: the nodes, the services, their tasks and the other objects.
    fn add_manager_view(
        &mut self,
        step: &RandomStep,
        state: &SwarmState,
        looped: &BTreeSet<String>,
    ) {
        for (name, node) in &state.nodes {
            self.add_node(name, node);
        }
        self.add(Weight::Judged, "objects", "", &state.objects);
        let orphan_states: BTreeSet<_> = state.tasks_of(REMOVED).map(|task| &task.state).collect();
        self.add(Weight::Judged, "history", REMOVED, orphan_states);

        for (name, service) in &state.services {
            self.add_service(name, service);

            let tasks: Vec<&SeenTask> = state.tasks_of(name).collect();
            let (live, ended): (Vec<&SeenTask>, Vec<&SeenTask>) =
                tasks.iter().copied().partition(|task| task.is_live());
            let is_in_restart_loop = step.restless.contains(name);
            if is_in_restart_loop {
                self.add_restart_loop(name, service, &live);
                self.add_task_ends(name, &tasks);
            } else {
                self.add_idle_service(name, service, &live);
            }
            if !looped.contains(name) {
                self.add_history(name, &ended);
            }
        }
    }

    /// Where a model differs from these facts, the weightiest first.
    pub(super) fn against(&self, model: &Self) -> Vec<Mismatch> {
        let mut keys: BTreeSet<_> = self.values.keys().chain(model.values.keys()).collect();
        keys.retain(|&key| self.values.get(key) != model.values.get(key));

        // Without a quorum no manager tells anything else.
        let quorum = (Weight::Judged, "quorum ".to_owned());
        if keys.contains(&quorum) {
            keys.retain(|key| **key == quorum);
        }

        let show = |value: Option<&Value>| value.map_or("nothing".to_owned(), Value::to_string);
        keys.into_iter()
            .map(|key| {
                let (weight, name) = key.clone();
                Mismatch {
                    weight,
                    name,
                    real: show(self.values.get(key)),
                    model: show(model.values.get(key)),
                }
            })
            .collect()
    }

    /// Adds the fact named `KIND SUBJECT`. The subject is a node or a service, or empty for a kind
    /// of which there is only one fact.
    fn add(&mut self, weight: Weight, kind: &str, subject: &str, value: impl Serialize) {
        self.values
            .insert((weight, format!("{kind} {subject}")), json!(value));
    }

    /// Adds how many tasks have each description.
    fn count(
        &mut self,
        weight: Weight,
        kind: &str,
        service: &str,
        tasks: &[&SeenTask],
        describe: fn(&SeenTask) -> String,
    ) {
        let mut counts: BTreeMap<String, usize> = BTreeMap::new();
        for task in tasks {
            *counts.entry(describe(task)).or_default() += 1;
        }
        self.add(weight, kind, service, counts);
    }

    fn add_printed(&mut self, line: &str, printed: &Printed) {
        self.add(Weight::Judged, "exit", "", printed.exit);
        if printed.exit.is_none() {
            return;
        }

        let has_random_order = UNORDERED_COMMANDS.iter().any(|it| line.starts_with(it));
        for (stream, text) in [("stdout", &printed.stdout), ("stderr", &printed.stderr)] {
            let mut rows: Vec<String> = masked(text)
                .lines()
                .filter(|row| !row.trim().is_empty() && !row.starts_with("hint: "))
                .map(|row| row.split_whitespace().collect::<Vec<_>>().join(" "))
                .collect();
            if has_random_order {
                rows.sort();
            }
            self.add(Weight::Judged, stream, "", rows);
        }
    }

    fn add_node(&mut self, name: &str, node: &SeenNode) {
        let fields = json!([
            node.role,
            node.availability,
            node.state,
            node.labels,
            node.reachability
        ]);
        self.add(Weight::Judged, "node", name, fields);
        self.add(Weight::Track, "leader", name, node.leader);
    }

    fn add_service(&mut self, name: &str, service: &SeenService) {
        self.add(
            Weight::Judged,
            "update",
            name,
            (&service.update, &service.message),
        );
        self.add(
            Weight::Judged,
            "ports",
            name,
            (&service.ports, &service.listed_ports),
        );
        self.add_leaves(&format!("spec {name}"), &service.spec);
        self.add_leaves(&format!("previous spec {name}"), &service.previous);
    }

    /// Adds each value in nested objects as a fact of its own, named by its path.
    fn add_leaves(&mut self, path: &str, value: &Value) {
        match value.as_object().filter(|fields| !fields.is_empty()) {
            Some(fields) => {
                for (key, value) in fields {
                    self.add_leaves(&format!("{path}.{key}"), value);
                }
            }
            None => self.add(Weight::Judged, path, "", value),
        }
    }

    /// Adds the live tasks of a service that is in a restart loop. Where the loop stands just now
    /// is chance, so only its size counts. Tasks with an earlier spec are not part of it.
    fn add_restart_loop(&mut self, name: &str, service: &SeenService, live: &[&SeenTask]) {
        let (looping, outdated): (Vec<&SeenTask>, Vec<&SeenTask>) = live
            .iter()
            .copied()
            .filter(|task| !matches!(task.desired.as_str(), "shutdown" | "remove"))
            .partition(|task| task.spec == "current");
        self.add_live(name, &outdated);

        if service.spec["Mode"].get("ReplicatedJob").is_some() {
            // A job has gaps between its tasks.
            let is_unfinished = looping.iter().any(|task| task.state != "complete");
            self.add(Weight::Judged, "loop", name, is_unfinished);
        } else {
            // The tasks of a global service have no slot, and are told apart by their node.
            let places: BTreeSet<_> = looping
                .iter()
                .map(|task| (task.slot, (task.slot == 0).then_some(&task.node)))
                .collect();
            self.add(Weight::Judged, "loop", name, places.len());
        }

        let mut nodes: Vec<&String> = looping.iter().map(|task| &task.node).collect();
        nodes.sort();
        self.add(Weight::Track, "loop", name, nodes);
    }

    /// Adds the ways in which the tasks of a restart loop end, but not how many end in each.
    fn add_task_ends(&mut self, name: &str, tasks: &[&SeenTask]) {
        let ends: BTreeSet<_> = tasks
            .iter()
            .filter(|task| task.spec == "current")
            .filter(|task| matches!(task.state.as_str(), "failed" | "rejected" | "complete"))
            .map(|task| (&task.state, &task.error))
            .collect();
        self.add(Weight::Judged, "ends", name, ends);
    }

    fn add_history(&mut self, name: &str, ended: &[&SeenTask]) {
        self.count(Weight::Judged, "history", name, ended, |task| {
            format!("{} {} {}", task.desired, task.state, task.error)
        });
        self.count(Weight::Track, "history", name, ended, |task| {
            format!("{} {}", task.node, task.state)
        });
    }

    fn add_idle_service(&mut self, name: &str, service: &SeenService, live: &[&SeenTask]) {
        self.add_live(name, live);
        self.add(Weight::Judged, "replicas", name, &service.replicas);
        let slots: BTreeSet<u64> = live.iter().map(|task| task.slot).collect();
        self.add(Weight::Judged, "slots", name, slots);

        let with_error: Vec<&SeenTask> = live
            .iter()
            .copied()
            .filter(|task| !task.error.is_empty())
            .collect();
        self.count(Weight::Judged, "reasons", name, &with_error, |task| {
            task.error.clone()
        });
    }

    fn add_live(&mut self, name: &str, live: &[&SeenTask]) {
        self.count(Weight::Judged, "tasks", name, live, |task| {
            format!("{} {} {}", task.desired, task.state, task.spec)
        });

        let mut by_node: BTreeMap<&str, usize> = BTreeMap::new();
        for task in live.iter().filter(|task| !task.node.is_empty()) {
            *by_node.entry(&task.node).or_default() += 1;
        }
        let mut spread: Vec<usize> = by_node.into_values().collect();
        spread.sort_unstable();
        self.add(Weight::Judged, "spread", name, spread);

        self.count(Weight::Placed, "placement", name, live, |task| {
            format!(
                "{} {} {} {}",
                task.node, task.desired, task.state, task.spec
            )
        });
        self.count(Weight::Track, "slots", name, live, |task| {
            format!("{} {} {} {}", task.slot, task.node, task.state, task.spec)
        });
    }
}
