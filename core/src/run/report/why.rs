//! The answer to "why?" about a task: the decision of the scheduler and the life of the task.

use std::fmt::{self, Write as _};

use serde::Serialize;

use super::finding::causes;
use super::races::{self, DecidingRace};
use super::stalls::{self, Stall, StallKind};
use crate::base::collections::StableSort as _;
use crate::base::diagnostic::nearest;
use crate::base::time::SimTime;
use crate::manager::scheduler::explain::{Explanation, text};
use crate::run::cause::life::{self, Life};
use crate::run::cause::{CauseChain, EffectKind};
use crate::run::simulation::Simulation;

/// The maximum number of task names in the error about an unknown one.
const NAME_COUNT_MAX: usize = 8;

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
    /// What is stuck in the task's service until an operator acts, except for tasks that fit on no node.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub stalls: Vec<Stall>,
    /// The race conditions whose other outcome would have changed what happened to the task's service.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub races: Vec<DecidingRace>,
}

/// Explains a task, given by name (`web.3`: the newest one in its slot) or by the start of its id.
/// The error about an unknown task names existing ones.
pub fn ask(simulation: &Simulation, task: &str) -> Result<Why, String> {
    let now = simulation.moment().time;
    let Some(subject) = simulation.find_task(task) else {
        return Err(unknown_task_message(simulation, task));
    };
    let (decided_at_ns, explanation) = simulation.explain(subject.task).unzip();
    let swarm = simulation.swarm();
    let (store, ids) = (&swarm.kernel.store, &swarm.kernel.ids);
    let service = store.task(subject.task).and_then(|task| task.service_id);
    let service = service.and_then(|id| store.service(id));
    let mut stalls = service.map_or_else(Vec::new, |own| stalls::of_service(swarm, own));
    stalls.retain(|stall| stall.kind != StallKind::Unplaced);
    let mut races = races::deciding(&swarm.kernel);
    races.retain(|race| service.is_some_and(|own| own.name() == race.service));
    let records = simulation.records().iter();
    let records: Vec<_> = records
        .map(|it| simulation.mask().record(it).into_owned())
        .collect();
    Ok(Why {
        name: subject.name,
        asked_at_ns: now,
        decided_at_ns,
        explanation,
        life: life::of(&records, subject.task, ids),
        stalls,
        races,
    })
}

/// The explanation of a task, with the causes of what has gone wrong with its service.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Why"))]
#[non_exhaustive]
pub struct WhyWithCauses {
    /// The explanation of the task.
    #[serde(flatten)]
    pub why: Why,
    /// The explanations of the outages and other problems of the task's service, in order of time.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub causes: Vec<CauseChain>,
}

/// Explains a task as [`ask`] does, and adds the causes of the outages and other problems of its service.
pub fn ask_with_causes(simulation: &Simulation, task: &str) -> Result<WhyWithCauses, String> {
    Ok(WhyWithCauses {
        why: ask(simulation, task)?,
        causes: causes_of(simulation, task),
    })
}

/// Returns a [`CauseChain`] for each outage or other problem of a task's service. Returns none for an unknown task.
pub fn causes_of(simulation: &Simulation, task: &str) -> Vec<CauseChain> {
    let store = &simulation.swarm().kernel.store;
    let service = simulation
        .find_task(task)
        .and_then(|it| store.service(store.task(it.task)?.service_id?));
    let mut causes = causes::of(simulation);
    causes.retain(|it| {
        !matches!(it.effect, EffectKind::Quorum | EffectKind::Command)
            && service.is_some_and(|own| own.name() == it.subject)
    });
    causes
}

impl fmt::Display for WhyWithCauses {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.why.fmt(f)?;
        self.causes.iter().try_for_each(|it| writeln!(f, "\n{it}"))
    }
}

/// Formats the explanation of a task as text.
pub fn render(why: &Why) -> String {
    let mut out = String::new();
    if let (Some(at), Some(explanation)) = (why.decided_at_ns, &why.explanation) {
        let _ = writeln!(out, "At {at}:");
        out.push_str(&text::render(explanation, &why.name));
    } else {
        let (name, now) = (&why.name, why.asked_at_ns);
        let _ = writeln!(
            out,
            "At {now}, the scheduler of this run has made no decision about {name}."
        );
    }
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
    out
}

impl fmt::Display for Why {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&render(self))
    }
}

fn unknown_task_message(simulation: &Simulation, task: &str) -> String {
    let now = simulation.moment().time;
    let context = &simulation.swarm().kernel;
    let mut names: Vec<String> = context
        .store
        .tasks()
        .filter_map(|task| simulation.find_task(&context.ids.text(task.id)))
        .map(|subject| subject.name)
        .collect();
    names.order();
    names.dedup();
    let mut text = format!("there is no task {task} at {now}");
    if names.is_empty() {
        text.push_str(", nor any other");
        return text;
    }
    if let Some(near) = nearest(task, names.iter().map(String::as_str)) {
        let _ = write!(text, "; did you mean {near}?");
        return text;
    }
    let shown = names.len().min(NAME_COUNT_MAX);
    let _ = write!(text, "; there are {}", names[..shown].join(", "));
    if names.len() > shown {
        let _ = write!(text, " and {} more", names.len() - shown);
    }
    text
}
