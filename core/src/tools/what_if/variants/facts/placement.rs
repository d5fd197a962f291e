//! Where the tasks of a service run at the end: by node, and by zone.

use std::cmp::Reverse;

use super::fact::OutcomeFact;
use super::value::FactValue;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::docker::cli::print::natural;
use crate::run::moments::RunMoments;
use crate::run::report::why::PlacementHistory;
use crate::run::scenario::FactTopic;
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

/// What the tasks of a placement are counted by.
#[derive(Clone, Copy)]
enum PlacementUnit {
    Node,
    Zone,
}

impl PlacementUnit {
    const fn topic(self) -> FactTopic {
        match self {
            Self::Node => FactTopic::Nodes,
            Self::Zone => FactTopic::Zones,
        }
    }

    /// Says how many tasks the node or zone `name` has.
    fn count_in(self, count: u64, name: &str) -> Message {
        match self {
            Self::Node => message::count_at(count, name),
            Self::Zone if name == NO_ZONE => message::count_unlabelled(count),
            Self::Zone => message::count_in(count, name),
        }
    }

    /// Writes the task counts without names, the largest first, as in `2+1`.
    fn shape(self, counts: &FlatMap<&str, u64>) -> Message {
        let mut sizes: Vec<u64> = counts.values().copied().collect();
        sizes.order_by_key(|&it| Reverse(it));
        let terms = sizes.chunk_by(u64::eq).map(|same| match same.len() {
            count @ ..=REPEAT_COUNT_MAX => vec![same[0].to_string(); count].join("+"),
            count => format!("{count}×{}", same[0]),
        });

        let sum = terms.collect::<Vec<_>>().join("+");
        match self {
            Self::Node if let [count] = sizes[..] => message::on_one_node(count),
            Self::Node => message::spread_as(&sum, counts.len() as u64),
            Self::Zone => message::zoned_as(&sum, counts.len() as u64),
        }
    }
}

/// Returns the placement of a service by node, and by zone if the nodes have a label for that.
pub(super) fn facts(swarm: &Swarm, service: &Service) -> Vec<OutcomeFact> {
    let store = &swarm.kernel.store;
    let name = service.name();
    let task_nodes: Vec<&Node> = store
        .tasks_of_service(service.id)
        .filter(|task| is_reported(swarm, task) || swarm.is_available(task))
        .filter_map(|task| Some(&**store.node(task.node_id?)?))
        .collect();

    let by_node = counted(&mut task_nodes.iter().map(|node| node.hostname()));
    let title = message::nodes_of(name);
    let mut facts = vec![placement_fact(PlacementUnit::Node, name, title, by_node)];

    let zone_key = store
        .nodes()
        .flat_map(|node| node.spec.annotations.labels.keys())
        .find(|key| is_zone_name(key));
    if let Some(key) = zone_key {
        let by_zone = counted(&mut task_nodes.iter().map(|node| zone_of(node, key)));
        let title = message::zones_of(name, key);
        facts.push(placement_fact(PlacementUnit::Zone, name, title, by_zone));
    }
    facts
}

fn zone_of<'n>(node: &'n Node, key: &str) -> &'n str {
    let labels = &node.spec.annotations.labels;
    labels.get(key).map_or(NO_ZONE, String::as_str)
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
pub(super) fn counted<'n>(names: &mut dyn Iterator<Item = &'n str>) -> FlatMap<&'n str, u64> {
    let mut counts = FlatMap::new();
    for name in names {
        *counts.entry(name).or_default() += 1;
    }
    counts
}

fn placement_fact(
    unit: PlacementUnit,
    service: &str,
    title: Message,
    counts: FlatMap<&str, u64>,
) -> OutcomeFact {
    let amount = counts.len() as u64;
    let shape = unit.shape(&counts);
    let value = match counts.len() {
        0 => FactValue::Described(message::nowhere()),
        1..=NAME_COUNT_MAX => {
            let mut places: Vec<_> = counts.into_iter().collect();
            places.order_by(|(a, _), (b, _)| natural(a, b));
            let clauses = places
                .into_iter()
                .map(|(name, count)| unit.count_in(count, name));
            FactValue::Described(message::tasks_at(clauses.collect()))
        }
        _ => FactValue::Counted(shape.clone()),
    };

    OutcomeFact {
        amount,
        shape: Some(shape),
        ..OutcomeFact::new(unit.topic(), service, title, value)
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
        let logged_run = run.with_whole_log();
        let moments = RunMoments::new(&logged_run);
        for (service, index) in services {
            let history = PlacementHistory::new(&run, &moments, service, run.moment().time);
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
