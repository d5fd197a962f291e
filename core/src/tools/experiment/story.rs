//! Tells in a sentence or two what all variants of an experiment share: the cluster, the services
//! and the steps.

use crate::base::collections::FlatSet;
use crate::base::time::{SimTime, format_duration};
use crate::run::report::outcome::Outcome;
use crate::run::report::steps::{NodePhrase, event, sets_up, whole_event};
use crate::run::scenario::{Action, NodeSetup, ParsedScenario, SHUTDOWN_NS, Setting, Step};
use crate::run::simulation::Simulation;
use crate::state::model::{Availability, NodeRole};
use crate::swarm::cause_log::CauseEntry;

/// The story names at most this many moments. Later steps are only counted.
const MOMENT_COUNT_MAX: usize = 4;
/// The story gives the replicas of at most this many services.
const SERVICE_COUNT_MAX: usize = 2;

/// A variant with its own run.
pub(super) type PlayedVariant<'v> = (&'v ParsedScenario, &'v (Outcome, Simulation));

/// Returns the sentences of the story. `shared_changes` has the values of `--set`, already masked.
pub(super) fn of(variants: &[PlayedVariant<'_>], shared_changes: &[String]) -> Vec<String> {
    let set_up = set_up(variants);
    let settings = settings(variants, shared_changes);
    [set_up, settings, steps(variants)]
        .into_iter()
        .flatten()
        .collect()
}

/// Returns a sentence on the shared changes that hold from the start.
fn settings(variants: &[PlayedVariant<'_>], shared_changes: &[String]) -> Option<String> {
    let (scenario, _) = variants.first()?;
    let clauses = shared_changes.iter().filter_map(|text| {
        let setting: Setting = text.parse().ok()?;
        match setting.as_edit(scenario) {
            // The other sentences have the steps and the numbers of nodes.
            Some(edit) if edit.adds_steps() || edit.total_of().is_some() => None,
            Some(edit) => Some(edit.clause(&setting.value)),
            None => Some(format!("{} is {}", setting.name, setting.value)),
        }
    });
    Some(format!("In all variants, {}.", joined(clauses.collect())?))
}

/// Joins clauses with commas, and with `and` before the last one.
fn joined(mut clauses: Vec<String>) -> Option<String> {
    let last = clauses.pop()?;
    if clauses.is_empty() {
        return Some(last);
    }
    Some(format!("{}, and {last}", clauses.join(", ")))
}

fn counted(count: u64, word: &str) -> String {
    format!("{count} {word}{}", if count == 1 { "" } else { "s" })
}

/// Returns the range of a count over the variants, such as `3 to 5 managers`, or `None` if it is
/// always 0.
fn spanned(
    variants: &[PlayedVariant<'_>],
    word: &str,
    of: &dyn Fn(&PlayedVariant<'_>) -> Option<u64>,
) -> Option<String> {
    let counts: FlatSet<u64> = variants.iter().filter_map(of).collect();
    match counts.into_iter().collect::<Vec<_>>()[..] {
        [] | [0] => None,
        [only] => Some(counted(only, word)),
        [least, most] => Some(format!("{least} or {}", counted(most, word))),
        [least, .., most] => Some(format!("{least} to {most} {word}s")),
    }
}

/// Returns a sentence such as `The swarm has 1 manager, 2 workers and 3 replicas of web.`
fn set_up(variants: &[PlayedVariant<'_>]) -> Option<String> {
    let roles =
        [(NodeRole::Manager, "manager"), (NodeRole::Worker, "worker")].map(|(role, word)| {
            let is_meant = |it: &&NodeSetup| it.joined && it.role == role;
            let mut all = variants
                .iter()
                .flat_map(|(it, _)| &it.nodes)
                .filter(is_meant);
            let drained = if all.all(|it| it.availability == Availability::Drain) {
                "drained "
            } else {
                ""
            };
            spanned(variants, &format!("{drained}{word}"), &|(it, _)| {
                Some(it.nodes.iter().filter(is_meant).count() as u64)
            })
        });
    let mut has: Vec<String> = roles.into_iter().flatten().collect();
    let (_, (_, first)) = variants.first()?;
    let services: Vec<_> = first.swarm().kernel.store.services().collect();
    if services.len() > SERVICE_COUNT_MAX {
        has.push(counted(services.len() as u64, "service"));
    } else {
        has.extend(services.iter().map(|service| {
            let (name, mode) = (service.name(), service.spec.mode);
            let replicas = spanned(variants, "replica", &|(_, (outcome, _))| {
                let service = outcome
                    .verdict
                    .uptime
                    .iter()
                    .find(|it| it.service == name)?;
                service
                    .series
                    .iter()
                    .map(|it| it.desired)
                    .find(|it| *it > 0)
            });
            match replicas {
                _ if mode.is_job() => format!("the job {name}"),
                _ if mode.is_of_nodes() => format!("the global service {name}"),
                Some(replicas) => format!("{replicas} of {name}"),
                None => format!("the service {name}"),
            }
        }));
    }
    let last = has.pop()?;
    Some(if has.is_empty() {
        format!("The swarm has {last}.")
    } else {
        format!("The swarm has {} and {last}.", has.join(", "))
    })
}

/// Returns a sentence on the steps that all variants have. It leaves out the first commands, which
/// set the services up, and those that only read.
fn steps(variants: &[PlayedVariant<'_>]) -> Option<String> {
    let (scenario, (outcome, simulation)) = variants.first()?;
    let created = simulation
        .swarm()
        .kernel
        .store
        .services()
        .map(|it| it.meta.created_at);
    let created: Vec<SimTime> = created
        .chain(
            outcome
                .verdict
                .uptime
                .iter()
                .filter_map(|it| it.desired_at_ns),
        )
        .collect();
    let readings = simulation
        .swarm()
        .causes
        .entries()
        .filter_map(|(_, entry)| match entry {
            CauseEntry::Read { step, .. } => Some((step.at, step.line)),
            _ => None,
        });
    let readings: FlatSet<(SimTime, u32)> = readings.collect();
    let is_told = |step: &&Step| {
        // The steps of changes have no line in the file.
        let is_same = |other: &Step| {
            (other.at, other.span.line) == (step.at, step.span.line)
                && (step.span.line > 0 || other.action == step.action)
        };
        let is_command = matches!(step.action, Action::Run { .. });
        !(is_command && readings.contains(&(step.at, step.span.line)))
            && variants.iter().all(|(it, _)| it.steps.iter().any(is_same))
    };
    let told: Vec<&Step> = scenario
        .steps
        .iter()
        .skip_while(|it| sets_up(it, &created))
        .filter(is_told)
        .collect();

    // What the user has just asked for is never left out.
    let last_change = told.iter().rposition(|step| step.span.line == 0);
    let count_max = last_change
        .map_or(0, |index| index + 1)
        .max(MOMENT_COUNT_MAX);
    Some(format!(
        "Then {}.",
        timed_clauses(scenario, &told, count_max)?
    ))
}

/// Tells steps with their times: `worker1 loses power at 30s, and is back at 2m`. The steps after
/// `count_max` moments are only counted.
pub(super) fn timed_clauses(
    scenario: &ParsedScenario,
    steps: &[&Step],
    count_max: usize,
) -> Option<String> {
    let moments: Vec<&[&Step]> = steps
        .chunk_by(|first, second| are_one_crash(first, second) || are_shutdown(first, second))
        .collect();

    let mut clauses = Vec::new();
    let mut previous: &[&Step] = &[];
    for &moment in moments.iter().take(count_max) {
        let time = format_duration(moment[0].at.0);
        clauses.push(format!("{} at {time}", clause(scenario, moment, previous)));
        previous = moment;
    }

    let omitted = moments
        .iter()
        .skip(count_max)
        .map(|it| it.len() as u64)
        .sum();
    if omitted > 0 {
        clauses.push(format!(
            "the scenario has {}",
            counted(omitted, "more step")
        ));
    }
    joined(clauses)
}

fn are_one_crash(first: &Step, second: &Step) -> bool {
    let actions = (&first.action, &second.action);
    first.at == second.at && matches!(actions, (Action::Crash { .. }, Action::Crash { .. }))
}

fn are_shutdown(first: &Step, second: &Step) -> bool {
    match (&first.action, &second.action) {
        (Action::StopEngine { node }, Action::Crash { node: crashed }) => {
            node == crashed && second.at <= first.at + SHUTDOWN_NS
        }
        _ => false,
    }
}

/// Tells the steps of one moment. It leaves out a subject that the `previous` moment has named.
fn clause(scenario: &ParsedScenario, moment: &[&Step], previous: &[&Step]) -> String {
    let action = &moment[0].action;
    if let Some((nodes, availability)) = action.availability_change() {
        let nodes = NodePhrase::new(scenario, &[nodes]);
        let state = if availability == Availability::Drain {
            "drained"
        } else {
            "active again"
        };
        return format!("{nodes} {} {state}", nodes.verb("is", "are"));
    }

    let words = action.node_words();
    let nodes = NodePhrase::new(scenario, &words);
    let follows_its_crash = previous
        .last()
        .is_some_and(|step| matches!(step.action, Action::Crash { .. }))
        && previous
            .iter()
            .all(|step| step.action.node_words() == words);
    match action {
        Action::Recover { .. } if follows_its_crash => nodes.verb("is back", "are back").to_owned(),
        Action::StopEngine { .. } if moment.len() == 2 => {
            format!("{nodes} {} down", nodes.verb("shuts", "shut"))
        }
        // No file has the command of a change, and variants may differ in its middle.
        _ if moment[0].span.line == 0 => whole_event(scenario, moment),
        _ => event(scenario, moment),
    }
}
