//! The answer to "why?" about a task: the decision of the scheduler and the life of the task.

use std::fmt::{self, Write as _};

use serde::Serialize;

use super::absence::AbsenceFinder;
use super::history::counted_node;
use super::names::{find_node, task_names, unknown_name_error};
use crate::base::time::SimTime;
use crate::manager::scheduler::explain::{Explanation, PlacementReason, text};
use crate::run::cause::life::{self, Life};
use crate::run::cause::{CauseChain, EffectKind};
use crate::run::report::finding::causes;
use crate::run::report::races::{self, DecidingRace};
use crate::run::report::stalls::{self, Stall, StallKind};
use crate::run::simulation::Simulation;
use crate::state::message::Message;
use crate::state::model::{Service, SlotKey, Task, TaskName, TaskState};

/// An explanation of a task's placement and history at a moment.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Why {
    /// The name of the task: `web.3`.
    pub name: String,
    /// The simulated time at which the explanation was requested.
    pub asked_at_ns: SimTime,
    /// When the scheduler made its decision, or `asked_at_ns` if the task is still pending.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub decided_at_ns: Option<SimTime>,
    /// The decision. Absent if the scheduler had nothing to decide.
    #[serde(flatten)]
    pub explanation: Option<Explanation>,
    /// The history of the task.
    pub life: Option<Life>,
    /// What is stuck in the task's service until an operator acts, except for tasks that fit on no
    /// node.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub stalls: Vec<Stall>,
    /// The race conditions whose other outcome would have changed what happened to the task's
    /// service.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub races: Vec<DecidingRace>,
    /// The explanations of the outages and other problems of the task's service, in order of time.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub causes: Vec<CauseChain>,
    /// The rule that gave the task its node, or that keeps it pending.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<PlacementReason>,
    /// Why scaling down has removed this task and not another.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub removal: Option<TaskRemoval>,
    /// Why a global service has no such task now, as a sentence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub absence: Option<String>,
    /// Whether the task already had its node when the run began, so that the reason is not known.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_imported: bool,
    /// A note for each spread preference of the service that has no effect.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<Message>,
    /// How to ask for the service or the node with the name that was given, as `service:db`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub other_meanings: Vec<String>,
}

fn unknown_task(simulation: &Simulation, name: &str) -> String {
    let names = task_names(&simulation.swarm().kernel.store);
    unknown_name_error(simulation, "task", name, &names)
}

/// Finds a task in the store, or one that scaling down has deleted from it.
fn find_task<'s>(simulation: &'s Simulation, name: &str) -> Option<&'s Task> {
    let store = &simulation.swarm().kernel.store;
    let stored = simulation
        .find_task(name)
        .and_then(|reference| store.task(reference.task))
        .map(|task| &**task);

    let name = TaskName::parse(name);
    let Some(service) = store.service_by_name(name.service) else {
        return stored;
    };

    // The store can still have older tasks of a slot whose newest one was removed.
    let removed = simulation
        .task_versions()
        .map(|(_, task)| task)
        .rfind(|task| {
            task.desired_state == TaskState::Remove
                && task.service_id == Some(service.id)
                && Some(task.slot) == name.slot()
        });
    removed.into_iter().chain(stored).max_by_key(|it| it.id)
}

fn service_of<'s>(simulation: &'s Simulation, task: &Task) -> Option<&'s Service> {
    let service = simulation.swarm().kernel.store.service(task.service_id?)?;
    Some(service)
}

fn explain(simulation: &Simulation, task: &Task) -> Why {
    let swarm = simulation.swarm();
    let context = &swarm.kernel;
    let mut why = Why::empty(simulation, context.store.task_name(task));

    let masked: Vec<_> = simulation
        .records()
        .iter()
        .map(|record| record.masked(&context.mask).into_owned())
        .collect();
    let hidden_cause = |task: &Task| swarm.task_ends.hidden_cause(task);
    why.life = life::of(&masked, task.id, &context.ids, &hidden_cause);

    if let Some((decided_at, decision)) = simulation.decision(task.id) {
        why.decided_at_ns = Some(decided_at);
        why.explanation = Some(decision.explanation);
        if let Some(life) = &mut why.life {
            life.set_reason(decided_at, decision.reason);
        }
    }

    if let Some(service) = service_of(simulation, task) {
        why.stalls = stalls::of_service(swarm, service);
        why.stalls.retain(|stall| stall.kind != StallKind::Unplaced);
        why.races = races::deciding(context);
        why.races.retain(|race| race.service == service.name());
    }
    why
}

impl Why {
    fn empty(simulation: &Simulation, name: String) -> Self {
        Self {
            name,
            asked_at_ns: simulation.moment().time,
            decided_at_ns: None,
            explanation: None,
            life: None,
            stalls: Vec::new(),
            races: Vec::new(),
            causes: Vec::new(),
            reason: None,
            removal: None,
            absence: None,
            is_imported: false,
            notes: Vec::new(),
            other_meanings: Vec::new(),
        }
    }
}

/// The decision to remove a task when its service was scaled down.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TaskRemoval {
    /// The time of the decision.
    pub at_ns: SimTime,
    /// The rule that picked this task.
    pub reason: PlacementReason,
}

/// Explains a task, given by name (`web.3`: the newest one in its slot) or by the start of its id.
/// The error about an unknown task names existing ones.
pub fn ask(simulation: &Simulation, name: &str) -> Result<Why, String> {
    let task = find_task(simulation, name);
    let absence = missing_global_task(simulation, name);
    let why = match task {
        Some(task) => explain(simulation, task),
        None if absence.is_some() => Why::empty(simulation, name.to_owned()),
        None => return Err(unknown_task(simulation, name)),
    };

    let removal = task.and_then(|it| simulation.removal(it.id));
    let service = task.and_then(|it| service_of(simulation, it));
    Ok(Why {
        reason: why.life.as_ref().and_then(Life::reason).cloned(),
        causes: causes_of(simulation, name),
        removal: removal.map(|(at_ns, reason)| TaskRemoval { at_ns, reason }),
        absence,
        is_imported: task.is_some_and(|it| simulation.is_imported(it.id)),
        notes: service.map_or_else(Vec::new, |it| simulation.swarm().idle_spreads(it)),
        ..why
    })
}

/// Says why a global service has no task on a node, for a name such as `agent.worker1`.
fn missing_global_task(simulation: &Simulation, name: &str) -> Option<String> {
    let store = &simulation.swarm().kernel.store;
    let name = TaskName::parse(name);
    let service = store.service_by_name(name.service)?;
    let node = find_node(store, name.slot_or_node)?;

    // A pending task has the scheduler's own explanation.
    let is_placed_or_pending = |task: &Task| {
        counted_node(task).is_some()
            || (task.is_wanted() && task.status.state == TaskState::Pending)
    };
    let mut tasks = store.tasks_of_slot(service.id, SlotKey::Node(node.id));
    if !service.spec.mode.is_of_nodes() || tasks.any(|it| is_placed_or_pending(it)) {
        return None;
    }

    let finder = AbsenceFinder::new(simulation.swarm());
    let why = finder
        .obstacle(service, node)
        .unwrap_or_else(|| finder.why_no_global_task(service, node));
    Some(format!(
        "{} has no task on {}, because {why}.",
        service.name(),
        node.hostname()
    ))
}

/// Returns a [`CauseChain`] for each outage or other problem of a task's service. Returns none for
/// an unknown task.
fn causes_of(simulation: &Simulation, task: &str) -> Vec<CauseChain> {
    let store = &simulation.swarm().kernel.store;
    let service = simulation
        .find_task(task)
        .and_then(|it| store.service(store.task(it.task)?.service_id?));

    let mut causes = causes::of(simulation);
    causes.retain(|chain| {
        !matches!(chain.effect, EffectKind::Quorum | EffectKind::Command)
            && service.is_some_and(|it| it.name() == chain.subject)
    });
    causes
}

impl Why {
    /// Writes why scaling down has removed the task, if it has, and how the task was placed.
    fn write_decisions(&self, out: &mut String) -> fmt::Result {
        let name = &self.name;
        if let Some(TaskRemoval { at_ns, reason }) = &self.removal {
            writeln!(
                out,
                "At {at_ns}:\nScaling down removes {name}, because {}.",
                reason.message
            )?;
            text::write_details(out, reason);
            out.push('\n');
        }

        let is_removal_only_decision = self.removal.is_some() && self.explanation.is_none();
        if self.is_imported {
            writeln!(
                out,
                "{name} was imported with its node, so its history is not known."
            )?;
        } else if !is_removal_only_decision {
            write_decision(out, self);
        }
        Ok(())
    }
}

impl fmt::Display for Why {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = &self.name;
        let mut out = String::new();
        if !self.other_meanings.is_empty() {
            let others = self.other_meanings.join(" or ");
            writeln!(
                out,
                "That name means the task {name}, but you can also ask for {others}.\n"
            )?;
        }

        if let Some(absence) = &self.absence {
            writeln!(out, "{absence}")?;
            if self.life.is_none() {
                return f.write_str(&out);
            }
            out.push_str("\nIts last task there:\n");
        }

        self.write_decisions(&mut out)?;
        for note in &self.notes {
            writeln!(out, "\nNote: {note}.")?;
        }
        write_history(&mut out, self);

        f.write_str(&out)?;
        self.causes.iter().try_for_each(|it| writeln!(f, "\n{it}"))
    }
}

fn write_decision(out: &mut String, why: &Why) {
    let is_pending = why
        .life
        .as_ref()
        .is_some_and(|life| life.state == TaskState::Pending);

    if let (Some(at), Some(explanation)) = (why.decided_at_ns, &why.explanation) {
        let _ = writeln!(out, "At {at}:");
        out.push_str(&text::render(explanation, why.reason.as_ref(), &why.name));
    } else if is_pending {
        let _ = writeln!(
            out,
            "{} is pending, but no scheduler is looking for a node for it.",
            why.name
        );
    } else {
        let _ = writeln!(
            out,
            "At {}, the scheduler of this run has made no decision about {}.",
            why.asked_at_ns, why.name
        );
    }
}

fn write_history(out: &mut String, why: &Why) {
    if let Some(life) = &why.life {
        out.push('\n');
        out.push_str(&life::render(life));
    }
    if !why.stalls.is_empty() {
        out.push('\n');
        out.push_str(&stalls::render(&why.stalls));
    }
    for race in &why.races {
        let _ = writeln!(
            out,
            "\nThe race `{}`: {race}\n  → {}",
            race.choice, race.otherwise
        );
    }
}
