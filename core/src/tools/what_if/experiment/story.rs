//! Tells in a sentence or two what all variants of an experiment share: the cluster and the
//! services. It also words the steps of a question.

use super::ExperimentRun;
use crate::base::collections::FlatSet;
use crate::base::plural::counted;
use crate::base::time::format_duration;
use crate::run::report::steps::{group_into_events, named_nodes, whole_event};
use crate::run::scenario::{Action, NodeSetup, ParsedScenario, Setting, Step};
use crate::state::model::{Availability, NodeRole, Service};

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
    set_up.into_iter().chain(settings).collect()
}

/// Returns a sentence on the shared changes that hold from the start.
fn settings(variants: &[PlayedVariant<'_>], shared_changes: &[String]) -> Option<String> {
    let PlayedVariant { scenario, run } = variants.first()?;
    let has_few_services =
        run.simulation.swarm().kernel.store.services().count() <= SERVICE_COUNT_MAX;
    let clauses = shared_changes.iter().filter_map(|text| {
        let setting: Setting = text.parse().ok()?;
        let is_in_set_up = matches!(
            setting.name.rsplit_once('.'),
            Some((_, "replicas" | "mode"))
        );
        match setting.as_edit(scenario) {
            // The timetable has the steps, and the sentence before has the numbers and the version.
            Some(edit) if edit.adds_steps() || edit.total_of().is_some() => None,
            Some(edit) if edit.chooses_engine() => None,
            Some(_) if is_in_set_up && has_few_services => None,
            Some(edit) => Some(edit.clause(&setting.value)),
            None => Some(format!("{} is {}", setting.name, setting.value)),
        }
    });
    Some(format!("From the start, {}.", joined(clauses.collect())?))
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

/// Returns a sentence such as
/// `The swarm has 1 manager, 2 workers and 3 replicas of web, on Docker 28.2.2.`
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
    let contents = if parts.is_empty() {
        last
    } else {
        format!("{} and {last}", parts.join(", "))
    };
    let engines = describe_engines(variants);
    Some(format!("The swarm has {contents}, on Docker {engines}."))
}

/// Names the versions of Docker that the variants run, as in `28.2.2 or 29.7.2`.
fn describe_engines(variants: &[PlayedVariant<'_>]) -> String {
    let versions: FlatSet<String> = variants
        .iter()
        .map(|variant| variant.scenario.describe_engines())
        .collect();
    Vec::from_iter(versions).join(" or ")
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

/// Whether a change such as `--set` has added the step, which then has no line in the file.
pub(super) const fn is_from_change(step: &Step) -> bool {
    step.span.line == 0
}

/// Describes steps with their times: `worker1 loses power at 30s, and is back at 2m`.
pub(super) fn timed_clauses(scenario: &ParsedScenario, steps: &[&Step]) -> Option<String> {
    let moments = group_into_events(steps, |step| Some((step.at, &step.action)));

    let mut clauses = Vec::new();
    let mut previous: &[&Step] = &[];
    for moment in moments {
        let time = format_duration(moment[0].at.0);
        clauses.push(format!("{} at {time}", clause(scenario, moment, previous)));
        // The change `reboot=w1` takes a minute, so say that this reboot takes no time.
        if let Action::Reboot { .. } = &moment[0].action {
            clauses.push(format!("{} at once", back(scenario, &moment[0].action)));
        }
        previous = moment;
    }
    joined(clauses)
}

/// Describes the steps of one moment, without a subject that the `previous` moment has named.
fn clause(scenario: &ParsedScenario, moment: &[&Step], previous: &[&Step]) -> String {
    let actions: Vec<&Action> = moment.iter().map(|step| &step.action).collect();
    let words = actions[0].node_words();
    let follows_its_crash = previous
        .last()
        .is_some_and(|step| matches!(step.action, Action::Crash { .. }))
        && previous
            .iter()
            .all(|step| step.action.node_words() == words);

    match actions[..] {
        [recovery @ Action::Recover { .. }] if follows_its_crash => {
            back(scenario, recovery).to_owned()
        }
        _ => whole_event(scenario, &actions).to_string(),
    }
}

/// Says that the nodes of an action are back, without naming them.
fn back(scenario: &ParsedScenario, action: &Action) -> &'static str {
    match named_nodes(scenario, &action.node_words()).count {
        1 => "is back",
        _ => "are back",
    }
}
