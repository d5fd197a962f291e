//! Tells in a sentence or two what all variants of an experiment share: the cluster, the services and the steps.

use crate::base::collections::FlatSet;
use crate::base::time::{SimTime, format_duration};
use crate::run::report::outcome::Outcome;
use crate::run::report::steps::{event, sets_up};
use crate::run::scenario::{Action, NodeSetup, ParsedScenario, Step};
use crate::run::simulation::Simulation;
use crate::state::model::{Availability, NodeRole};
use crate::swarm::cause_log::CauseEntry;

/// The story names at most this many moments. Later steps are only counted.
const MOMENT_COUNT_MAX: usize = 4;
/// The story gives the replicas of at most this many services.
const SERVICE_COUNT_MAX: usize = 2;

/// A variant with its own run.
pub(super) type PlayedVariant<'v> = (&'v ParsedScenario, &'v (Outcome, Simulation));

pub(super) fn of(variants: &[PlayedVariant<'_>]) -> Vec<String> {
    set_up(variants)
        .into_iter()
        .chain(steps(variants))
        .collect()
}

fn counted(count: u64, word: &str) -> String {
    format!("{count} {word}{}", if count == 1 { "" } else { "s" })
}

/// Returns the range of a count over the variants, such as `3 to 5 managers`, or `None` if it is always 0.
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

/// Returns a sentence on the steps of the file that all variants have. It leaves out the first commands, which set the
/// services up, and those that only read.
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
        let is_same = |other: &Step| (other.at, other.span.line) == (step.at, step.span.line);
        step.span.line > 0
            && !readings.contains(&(step.at, step.span.line))
            && variants.iter().all(|(it, _)| it.steps.iter().any(is_same))
    };
    let told: Vec<&Step> = scenario
        .steps
        .iter()
        .skip_while(|it| sets_up(it, &created))
        .filter(is_told)
        .collect();
    let is_one_crash = |a: &&Step, b: &&Step| {
        a.at == b.at
            && [a, b]
                .iter()
                .all(|it| matches!(it.action, Action::Crash { .. }))
    };
    let moments: Vec<&[&Step]> = told.chunk_by(is_one_crash).collect();
    let mut parts: Vec<String> = moments
        .iter()
        .take(MOMENT_COUNT_MAX)
        .map(|steps| {
            format!(
                "{} at {}",
                event(scenario, steps),
                format_duration(steps[0].at.0)
            )
        })
        .collect();
    let more = moments
        .iter()
        .skip(MOMENT_COUNT_MAX)
        .map(|it| it.len() as u64)
        .sum();
    parts.extend((more > 0).then(|| format!("the scenario has {}", counted(more, "more step"))));
    let last = parts.pop()?;
    Some(if parts.is_empty() {
        format!("Then {last}.")
    } else {
        format!("Then {}, and {last}.", parts.join(", "))
    })
}
