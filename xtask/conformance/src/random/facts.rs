//! What is compared after a step.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use serde_json::{Value, json};

use super::digest::{REMOVED, masked};
use super::recording::{Printed, RandomStep, SeenService, SeenTask, SwarmState};

/// How much a fact counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Weight {
    /// It is judged.
    Judged,
    /// It is judged, and names nodes, which ties choose.
    Placed,
    /// It is not judged. Later steps depend on it, so the search tries to match it.
    Track,
}

/// Values by their weight and name.
#[derive(Clone, Debug, Default)]
pub(super) struct Facts(BTreeMap<(Weight, String), Value>);

/// A fact that the real swarm and the model do not share.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Mismatch {
    pub(super) weight: Weight,
    pub(super) name: String,
    pub(super) real: String,
    pub(super) model: String,
}

impl Facts {
    /// `looped` are the services that are or have been in a restart loop: how many tasks it has
    /// left is chance.
    pub(super) fn of(
        step: &RandomStep,
        printed: &Printed,
        state: &SwarmState,
        looped: &BTreeSet<String>,
    ) -> Self {
        let mut facts = Self::default();
        if let Some(line) = &step.run {
            facts.add_printed(line, printed);
        }
        facts.add(Weight::Judged, "quorum", "", state.at.is_some());
        for (node, all) in &state.containers {
            let steady: Vec<_> = all
                .iter()
                .filter(|it| !step.restless.contains(it))
                .collect();
            facts.add(Weight::Placed, "containers", node, steady);
        }
        if state.at.is_none() {
            return facts;
        }
        for (name, it) in &state.nodes {
            let node = json!([
                it.role,
                it.availability,
                it.state,
                it.labels,
                it.reachability
            ]);
            facts.add(Weight::Judged, "node", name, node);
            facts.add(Weight::Track, "leader", name, it.leader);
        }
        facts.add(Weight::Judged, "objects", "", &state.objects);
        let tasks_of = |name: &str| {
            state
                .tasks
                .iter()
                .filter(|it| it.service == name)
                .collect::<Vec<_>>()
        };
        let orphans: BTreeSet<_> = tasks_of(REMOVED).into_iter().map(|it| &it.state).collect();
        facts.add(Weight::Judged, "history", REMOVED, orphans);
        for (name, service) in &state.services {
            facts.add_service(name, service);
            let tasks = tasks_of(name);
            let mut live: Vec<&SeenTask> =
                tasks.iter().copied().filter(|it| it.is_live()).collect();
            if step.restless.contains(name) {
                live.retain(|it| !["shutdown", "remove"].contains(&it.desired.as_str()));
                facts.add_loop(name, service, &tasks, &live);
                live.retain(|it| it.spec != "current");
            } else {
                facts.add_rest(name, service, &live);
            }
            if !looped.contains(name) {
                let ended: Vec<&SeenTask> =
                    tasks.iter().copied().filter(|it| !it.is_live()).collect();
                facts.count(Weight::Judged, "history", name, &ended, |it| {
                    format!("{} {} {}", it.desired, it.state, it.error)
                });
                facts.count(Weight::Track, "history", name, &ended, |it| {
                    format!("{} {}", it.node, it.state)
                });
            }
            facts.add_live(name, &live);
        }
        facts
    }

    /// Where a model differs from these facts, the weightiest first.
    pub(super) fn against(&self, model: &Self) -> Vec<Mismatch> {
        let mut keys: BTreeSet<_> = self.0.keys().chain(model.0.keys()).collect();
        // Without a quorum no manager tells anything else.
        let quorum = (Weight::Judged, "quorum ".to_owned());
        if self.0.get(&quorum) != model.0.get(&quorum) {
            keys.retain(|key| **key == quorum);
        }
        let keys = keys
            .into_iter()
            .filter(|key| self.0.get(key) != model.0.get(key));
        let shown = |facts: &Self, key| {
            facts
                .0
                .get(key)
                .map_or("nothing".to_owned(), Value::to_string)
        };
        keys.map(|key| Mismatch {
            weight: key.0,
            name: key.1.clone(),
            real: shown(self, key),
            model: shown(model, key),
        })
        .collect()
    }

    fn add(&mut self, weight: Weight, kind: &str, subject: &str, value: impl Serialize) {
        self.0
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
        // These print in the order of a Go map.
        let tables = ["docker stack", "docker service ls", "docker service scale"];
        for (stream, text) in [("stdout", &printed.stdout), ("stderr", &printed.stderr)] {
            let text = masked(text);
            let lines = text
                .lines()
                .filter(|it| !it.trim().is_empty() && !it.starts_with("hint: "));
            let mut lines: Vec<String> = lines
                .map(|it| it.split_whitespace().collect::<Vec<_>>().join(" "))
                .collect();
            if tables.iter().any(|it| line.starts_with(it)) {
                lines.sort();
            }
            if printed.exit.is_some() {
                self.add(Weight::Judged, stream, "", lines);
            }
        }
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

    /// Where a restart loop stands just now is chance, so only its size and the ways in which its
    /// tasks end count.
    fn add_loop(
        &mut self,
        name: &str,
        service: &SeenService,
        tasks: &[&SeenTask],
        wanted: &[&SeenTask],
    ) {
        let looping = || wanted.iter().filter(|it| it.spec == "current");
        if service.spec["Mode"].get("ReplicatedJob").is_some() {
            // A job has gaps between its tasks.
            self.add(
                Weight::Judged,
                "loop",
                name,
                looping().any(|it| it.state != "complete"),
            );
        } else {
            let places = looping().map(|it| (it.slot, (it.slot == 0).then_some(&it.node)));
            self.add(
                Weight::Judged,
                "loop",
                name,
                places.collect::<BTreeSet<_>>().len(),
            );
        }
        let mut nodes: Vec<&String> = looping().map(|it| &it.node).collect();
        nodes.sort();
        self.add(Weight::Track, "loop", name, nodes);
        let has_ended = |it: &&&SeenTask| {
            it.spec == "current" && ["failed", "rejected", "complete"].contains(&it.state.as_str())
        };
        let ends = tasks
            .iter()
            .filter(has_ended)
            .map(|it| (&it.state, &it.error));
        self.add(Weight::Judged, "ends", name, ends.collect::<BTreeSet<_>>());
    }

    fn add_rest(&mut self, name: &str, service: &SeenService, live: &[&SeenTask]) {
        self.add(Weight::Judged, "replicas", name, &service.replicas);
        let slots: BTreeSet<u64> = live.iter().map(|it| it.slot).collect();
        self.add(Weight::Judged, "slots", name, slots);
        let troubled: Vec<&SeenTask> = live
            .iter()
            .copied()
            .filter(|it| !it.error.is_empty())
            .collect();
        self.count(Weight::Judged, "reasons", name, &troubled, |it| {
            it.error.clone()
        });
    }

    fn add_live(&mut self, name: &str, live: &[&SeenTask]) {
        self.count(Weight::Judged, "tasks", name, live, |it| {
            format!("{} {} {}", it.desired, it.state, it.spec)
        });
        let mut by_node: BTreeMap<&str, usize> = BTreeMap::new();
        for task in live.iter().filter(|it| !it.node.is_empty()) {
            *by_node.entry(&task.node).or_default() += 1;
        }
        let mut spread: Vec<usize> = by_node.into_values().collect();
        spread.sort_unstable();
        self.add(Weight::Judged, "spread", name, spread);
        self.count(Weight::Placed, "placement", name, live, |it| {
            format!("{} {} {} {}", it.node, it.desired, it.state, it.spec)
        });
        self.count(Weight::Track, "slots", name, live, |it| {
            format!("{} {} {} {}", it.slot, it.node, it.state, it.spec)
        });
    }
}
