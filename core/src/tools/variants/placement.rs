//! Where the tasks of a service run at the end: by node, and by zone.

use std::cmp::Reverse;

use super::{FactTopic, OutcomeFact};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::docker::cli::print::natural;
use crate::run::report::why::PlacementHistory;
use crate::run::scenario::is_zone_name;
use crate::run::simulation::Simulation;
use crate::state::message::{Message, experiment as message};
use crate::state::model::{Node, Service, Task, TaskState};
use crate::swarm::Swarm;

/// A placement over more nodes or zones than this is written as task counts only, without names.
const NAME_COUNT_MAX: usize = 4;
/// If more nodes or zones than this have the same task count, it is written as `7×2` instead of
/// `2+2+…`.
const REPEAT_COUNT_MAX: usize = 6;
/// At most this many placements of a run get a reason, since each takes a replay.
const EXPLAINED_COUNT_MAX: usize = 4;
/// The zone of a node without the label.
const NO_ZONE: &str = "-";

pub(super) fn facts(swarm: &Swarm, service: &Service) -> Vec<OutcomeFact> {
    let (store, name) = (&swarm.kernel.store, service.name());
    let running = store
        .tasks_of_service(service.id)
        .filter(|it| is_reported(swarm, it) || swarm.is_available(it));
    let nodes: Vec<&Node> = running
        .filter_map(|it| Some(&**store.node(it.node_id?)?))
        .collect();
    let by_node = counted(&mut nodes.iter().map(|it| it.hostname()));
    let mut facts = vec![fact(
        name,
        message::nodes_of(name),
        by_node,
        message::count_at,
        message::spread_as,
    )];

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

/// Counts the tasks that answer although the managers do not have them as running, as after the
/// loss of the quorum.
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

/// Gives the placements in `facts` the reasons that `explain` has for them. Those need the records
/// of the run, so `replay` is only called if a service was scaled down or may be uneven.
pub(super) fn add_causes(
    facts: &mut [OutcomeFact],
    swarm: &Swarm,
    replay: &dyn Fn() -> Option<Simulation>,
) {
    let position = |topic, service: &Service| {
        facts
            .iter()
            .position(|it| it.topic == topic && it.subject == service.name())
    };
    let services: Vec<_> = swarm
        .kernel
        .store
        .services()
        .filter(|it| position(FactTopic::Removed, it).is_some() || may_be_uneven(swarm, it))
        .filter_map(|it| Some((it, position(FactTopic::Nodes, it)?)))
        .take(EXPLAINED_COUNT_MAX)
        .collect();

    if !services.is_empty()
        && let Some(run) = replay()
    {
        for (service, index) in services {
            let history = PlacementHistory::new(&run, service, run.moment().time);
            facts[index].cause = history.and_then(|it| it.surprise());
        }
    }
}

/// Whether an eligible node has at least two tasks of a service fewer than another node.
fn may_be_uneven(swarm: &Swarm, service: &Service) -> bool {
    let mut counts: FlatMap<_, u64> = FlatMap::new();
    let tasks = swarm.kernel.store.tasks_of_service(service.id);
    for node in tasks
        .filter(|it| it.is_wanted())
        .filter_map(|it| it.node_id)
    {
        *counts.entry(node).or_default() += 1;
    }

    let most = counts.values().copied().max().unwrap_or(0);
    let mut eligible = swarm.eligible_nodes(service);
    most > 1 && eligible.any(|node| counts.get(&node.id).copied().unwrap_or(0) + 1 < most)
}
