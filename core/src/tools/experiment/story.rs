//! Tells in a sentence or two what all variants of an experiment share: the cluster, the services
//! and the steps.

use super::ExperimentRun;
use crate::base::collections::FlatSet;
use crate::base::plural::counted;
use crate::base::time::{SimTime, format_duration};
use crate::run::report::steps::{NodePhrase, event, sets_up, whole_event};
use crate::run::scenario::{Action, NodeSetup, ParsedScenario, SHUTDOWN_NS, Setting, Step};
use crate::state::model::{Availability, NodeRole, Service};
use crate::swarm::cause_log::CauseEntry;

/// The story names at most this many moments. Later steps are only counted.
const MOMENT_COUNT_MAX: usize = 4;
/// The story gives the replicas of at most this many services.
const SERVICE_COUNT_MAX: usize = 2;

/// A variant with its first run.
pub(super) struct PlayedVariant<'v> {
    pub(super) scenario: &'v ParsedScenario,
    pub(super) run: &'v ExperimentRun,
}

/// Returns the sentences of the story. `shared_changes` has the values of `--set`, already masked.
pub(super) fn sentences(variants: &[PlayedVariant<'_>], shared_changes: &[String]) -> Vec<String> {
    let set_up = set_up(variants);
    let settings = settings(variants, shared_changes);
    [set_up, settings, steps(variants)]
        .into_iter()
        .flatten()
        .collect()
}

/// Returns a sentence on the shared changes that hold from the start.
fn settings(variants: &[PlayedVariant<'_>], shared_changes: &[String]) -> Option<String> {
    let scenario = variants.first()?.scenario;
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

/// Returns the range of a count over the variants, such as `3 to 5 managers`, or `None` if it is
/// always 0.
fn count_range(
    variants: &[PlayedVariant<'_>],
    word: &str,
    count_in: &dyn Fn(&PlayedVariant<'_>) -> Option<u64>,
) -> Option<String> {
    let counts: FlatSet<u64> = variants.iter().filter_map(count_in).collect();
    match counts.into_iter().collect::<Vec<_>>()[..] {
        [] | [0] => None,
        [only] => Some(counted(only, word)),
        [least, most] => Some(format!("{least} or {}", counted(most, word))),
        [least, .., most] => Some(format!("{least} to {most} {word}s")),
    }
}

/// Returns a sentence such as `The swarm has 1 manager, 2 workers and 3 replicas of web.`
fn set_up(variants: &[PlayedVariant<'_>]) -> Option<String> {
    let mut parts = Vec::new();
    parts.extend(describe_nodes(variants, NodeRole::Manager, "manager"));
    parts.extend(describe_nodes(variants, NodeRole::Worker, "worker"));

    let swarm = variants.first()?.run.simulation.swarm();
    let services: Vec<_> = swarm.kernel.store.services().collect();
    if services.len() > SERVICE_COUNT_MAX {
        parts.push(counted(services.len(), "service"));
    } else {
        parts.extend(services.iter().map(|it| describe_service(variants, it)));
    }

    let last = parts.pop()?;
    Some(if parts.is_empty() {
        format!("The swarm has {last}.")
    } else {
        format!("The swarm has {} and {last}.", parts.join(", "))
    })
}

/// Returns a phrase such as `3 or 5 drained managers`, or `None` if no node has the role.
fn describe_nodes(variants: &[PlayedVariant<'_>], role: NodeRole, noun: &str) -> Option<String> {
    let has_role = |node: &&NodeSetup| node.joined && node.role == role;
    let are_all_drained = variants
        .iter()
        .flat_map(|variant| &variant.scenario.nodes)
        .filter(has_role)
        .all(|node| node.availability == Availability::Drain);
    let drained = if are_all_drained { "drained " } else { "" };

    count_range(variants, &format!("{drained}{noun}"), &|variant| {
        Some(variant.scenario.nodes.iter().filter(has_role).count() as u64)
    })
}

/// Returns a phrase such as `3 replicas of web`, with the replicas that the service starts with.
fn describe_service(variants: &[PlayedVariant<'_>], service: &Service) -> String {
    let name = service.name();
    if service.spec.mode.is_job() {
        return format!("the job {name}");
    }
    if service.spec.mode.is_of_nodes() {
        return format!("the global service {name}");
    }

    let replicas = count_range(variants, "replica", &|variant| {
        let uptimes = &variant.run.outcome.verdict.uptime;
        let uptime = uptimes.iter().find(|it| it.service == name)?;
        uptime.series.iter().map(|it| it.desired).find(|it| *it > 0)
    });
    match replicas {
        Some(replicas) => format!("{replicas} of {name}"),
        None => format!("the service {name}"),
    }
}

/// Returns a sentence on the steps that all variants have. It leaves out the first commands, which
/// set the services up, and those that only read.
fn steps(variants: &[PlayedVariant<'_>]) -> Option<String> {
    let PlayedVariant { scenario, run } = variants.first()?;
    let created = service_creation_times(run);
    let readings = reading_steps(run);
    let only_reads = |step: &Step| {
        matches!(step.action, Action::Run { .. }) && readings.contains(&(step.at, step.span.line))
    };
    let shared: Vec<&Step> = scenario
        .steps
        .iter()
        .skip_while(|step| sets_up(step, &created))
        .filter(|step| !only_reads(step) && variants.iter().all(|it| has_step(it.scenario, step)))
        .collect();

    // What the user has just asked for is never left out.
    let count_max = match shared.iter().rposition(|step| is_from_change(step)) {
        Some(last_change) => MOMENT_COUNT_MAX.max(last_change + 1),
        None => MOMENT_COUNT_MAX,
    };
    let clauses = timed_clauses(scenario, &shared, count_max)?;
    Some(format!("Then {clauses}."))
}

fn service_creation_times(run: &ExperimentRun) -> Vec<SimTime> {
    let services = run.simulation.swarm().kernel.store.services();
    let uptimes = run.outcome.verdict.uptime.iter();
    services
        .map(|service| service.meta.created_at)
        .chain(uptimes.filter_map(|uptime| uptime.desired_at_ns))
        .collect()
}

/// Returns the time and the line of each step whose command only reads.
fn reading_steps(run: &ExperimentRun) -> FlatSet<(SimTime, u32)> {
    run.simulation
        .swarm()
        .causes
        .entries()
        .filter_map(|(_, entry)| match entry {
            CauseEntry::Read { step, .. } => Some((step.at, step.line)),
            _ => None,
        })
        .collect()
}

/// Whether a change such as `--set` has added the step, which then has no line in the file.
pub(super) const fn is_from_change(step: &Step) -> bool {
    step.span.line == 0
}

/// Whether a scenario has a step of another variant.
fn has_step(scenario: &ParsedScenario, step: &Step) -> bool {
    scenario.steps.iter().any(|other| {
        other.at == step.at
            && other.span.line == step.span.line
            && (!is_from_change(step) || other.action == step.action)
    })
}

/// Describes steps with their times: `worker1 loses power at 30s, and is back at 2m`. The steps
/// after `count_max` moments are only counted.
pub(super) fn timed_clauses(
    scenario: &ParsedScenario,
    steps: &[&Step],
    count_max: usize,
) -> Option<String> {
    // A moment is one step, the crashes of several nodes at once, or the two steps of a shutdown.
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

    let omitted: u64 = moments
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

/// Describes the steps of one moment, without a subject that the `previous` moment has named.
fn clause(scenario: &ParsedScenario, moment: &[&Step], previous: &[&Step]) -> String {
    let action = &moment[0].action;
    if let Some((nodes, availability)) = action.availability_change() {
        return availability_clause(scenario, nodes, availability);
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
        // The second step of a shutdown cuts the power.
        Action::StopEngine { .. } if moment.len() == 2 => {
            format!("{nodes} {} down", nodes.verb("shuts", "shut"))
        }
        // Quote the command of a change in full: readers cannot look it up in a file, and variants
        // may differ in the part that `event` would cut.
        _ if is_from_change(moment[0]) => whole_event(scenario, moment),
        _ => event(scenario, moment),
    }
}

fn availability_clause(
    scenario: &ParsedScenario,
    nodes: String,
    availability: Availability,
) -> String {
    let nodes = NodePhrase::new(scenario, &[nodes]);
    let state = if availability == Availability::Drain {
        "drained"
    } else {
        "active again"
    };
    format!("{nodes} {} {state}", nodes.verb("is", "are"))
}
