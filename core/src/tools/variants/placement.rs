//! Where the tasks of a service run at the end: by node, and by zone.

use std::cmp::Reverse;

use super::{FactTopic, OutcomeFact};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::docker::cli::print::natural;
use crate::run::cause::CauseFinder;
use crate::run::scenario::is_zone_name;
use crate::state::message::{Message, experiment as message};
use crate::state::model::{Availability, Node, Service, Task, TaskState};
use crate::swarm::{ServiceStatus, Swarm};

/// A placement over more nodes or zones than this is written as task counts only, without names.
const NAME_COUNT_MAX: usize = 4;
/// If more nodes or zones than this have the same task count, it is written as `7×2` instead of `2+2+…`.
const REPEAT_COUNT_MAX: usize = 6;
/// The zone of a node without the label.
const NO_ZONE: &str = "-";

pub(super) fn facts(
    swarm: &Swarm,
    service: &Service,
    finder: &CauseFinder<'_>,
) -> Vec<OutcomeFact> {
    let (store, name) = (&swarm.kernel.store, service.name());
    let running = store
        .tasks_of_service(service.id)
        .filter(|it| is_reported(swarm, it) || swarm.is_available(it));
    let nodes: Vec<&Node> = running
        .filter_map(|it| Some(&**store.node(it.node_id?)?))
        .collect();
    let by_node = counted(&mut nodes.iter().map(|it| it.hostname()));
    let mut facts = vec![OutcomeFact {
        cause: why_uneven(swarm, service, &by_node, finder),
        ..fact(
            name,
            message::nodes_of(name),
            by_node,
            message::count_at,
            message::spread_as,
        )
    }];
    let mut keys = store
        .nodes()
        .flat_map(|it| it.spec.annotations.labels.keys());
    if let Some(key) = keys.find(|it| is_zone_name(it)) {
        let by_zone = counted(&mut nodes.iter().map(|it| {
            it.spec
                .annotations
                .labels
                .get(key)
                .map_or(NO_ZONE, String::as_str)
        }));
        facts.push(OutcomeFact {
            topic: FactTopic::Zones,
            ..fact(
                name,
                message::zones_of(name, key),
                by_zone,
                |count, zone| {
                    if zone == NO_ZONE {
                        message::count_unlabelled(count)
                    } else {
                        message::count_in(count, zone)
                    }
                },
                message::zoned_as,
            )
        });
    }
    facts
}

fn is_reported(swarm: &Swarm, task: &Task) -> bool {
    task.is_wanted() && task.status.state == TaskState::Running && swarm.is_alive(task)
}

/// Counts the tasks that answer although the managers do not have them as running, as after the loss of the quorum.
pub(super) fn unreported_count(swarm: &Swarm, service: &Service) -> u64 {
    let tasks = swarm.kernel.store.tasks_of_service(service.id);
    tasks
        .filter(|it| !is_reported(swarm, it) && swarm.is_available(it))
        .count() as u64
}

/// Counts how often each name occurs.
pub(super) fn counted<'n>(places: &mut dyn Iterator<Item = &'n str>) -> FlatMap<&'n str, u64> {
    let mut counts = FlatMap::new();
    for place in places {
        *counts.entry(place).or_default() += 1;
    }
    counts
}

fn fact(
    service: &str,
    title: Message,
    counts: FlatMap<&str, u64>,
    named: fn(u64, &str) -> Message,
    unnamed: fn(&str, u64) -> Message,
) -> OutcomeFact {
    let mut sizes: Vec<u64> = counts.values().copied().collect();
    sizes.order_by_key(|&it| Reverse(it));
    let terms = sizes.chunk_by(u64::eq).map(|same| match same.len() {
        count @ ..=REPEAT_COUNT_MAX => vec![same[0].to_string(); count].join("+"),
        count => format!("{count}×{}", same[0]),
    });
    let amount = counts.len() as u64;
    let shape = unnamed(&terms.collect::<Vec<_>>().join("+"), amount);
    let value = match counts.len() {
        0 => message::nowhere(),
        1..=NAME_COUNT_MAX => {
            let mut places: Vec<_> = counts.into_iter().collect();
            places.order_by(|(a, _), (b, _)| natural(a, b));
            message::tasks_at(
                places
                    .into_iter()
                    .map(|(place, count)| named(count, place))
                    .collect(),
            )
        }
        _ => shape.clone(),
    };
    OutcomeFact {
        amount,
        shape: Some(shape),
        ..OutcomeFact::new(FactTopic::Nodes, service, title, value)
    }
}

/// Says why a node runs at least two fewer tasks of `service` than another node, if the reason is known.
fn why_uneven(
    swarm: &Swarm,
    service: &Service,
    counts: &FlatMap<&str, u64>,
    finder: &CauseFinder<'_>,
) -> Option<Message> {
    let task = &service.spec.task;
    let most = *counts.values().max().filter(|it| **it > 1)?;
    let is_whole = ServiceStatus::of(swarm, service).wanted == counts.values().sum::<u64>();
    if !is_whole
        || !task.placement.preferences.is_empty()
        || !task.resources.reservations.is_empty()
    {
        return None;
    }
    let has_fewer = |node: &Node| counts.get(node.hostname()).copied().unwrap_or(0) + 1 < most;
    let nodes: Vec<&Node> = swarm.suitable_nodes(service).collect();
    let with = |availability| {
        let nodes = nodes.iter().copied();
        nodes.filter(move |it| it.spec.availability == availability)
    };
    if !with(Availability::Active).any(has_fewer) {
        let paused = with(Availability::Pause).find(|it| has_fewer(it))?;
        return Some(message::node_is_paused(paused.hostname()));
    }
    let errors = finder.failed_starts(service);
    let (failing, usable): (Vec<&Node>, Vec<&Node>) =
        with(Availability::Active).partition(|it| errors.contains_key(&it.id));
    Some(match failing.into_iter().find(|it| has_fewer(it)) {
        Some(node) => {
            message::failed_to_start(node.hostname(), errors[&node.id]).masked(&swarm.kernel.mask)
        }
        None => message::not_rebalanced(usable.len() as u64),
    })
}
