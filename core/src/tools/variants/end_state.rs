//! The facts about the state in which a run ends, as Docker would list it, and about the changes on
//! the way.
//!
//! These facts leave out IDs, ages and addresses, which only chance gives.

use super::facts::rounded_duration;
use super::placement::counted;
use super::readings::{self, RunIds, without_volatile_values};
use super::{FactTopic, OutcomeFact};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::time::SECOND;
use crate::docker::cli::print::{
    ManagerStatus, familiar_image, host_ports, ingress_ports, natural,
};
use crate::docker::daemon::{container_state, manager_status, service_row};
use crate::run::cause::{CauseFinder, DepartedTasks};
use crate::run::scenario::{NodeSetup, Scenario};
use crate::state::message::{Message, compare, experiment as message};
use crate::state::model::{
    Availability, Node, NodeRole, NodeState, PublishMode, Service, Task, TaskState,
};
use crate::swarm::cause_log::{CauseEntry, TaskEvent, leader_of};
use crate::swarm::{ServiceStatus, Swarm};

/// More replaced or removed tasks than this are only counted.
const NAME_COUNT_MAX: usize = 3;
/// Requests still fail at the end if one has failed this shortly before its client stopped.
const LAST_REQUESTS_NS: u64 = 2 * SECOND;

pub(super) fn facts(
    scenario: &Scenario,
    swarm: &Swarm,
    finder: &CauseFinder<'_>,
) -> Vec<OutcomeFact> {
    let ids = RunIds::new(swarm);
    let mut facts = of_nodes(scenario, swarm);
    for service in swarm.kernel.store.services() {
        facts.extend(of_service(swarm, service, &ids));
        facts.extend(of_tasks(service, finder));
        facts.extend(finder.failed_tasks(service).map(|(count, how)| {
            let (name, value) = (service.name(), message::task_count(count));
            OutcomeFact::new(
                FactTopic::Failed,
                name,
                message::failed_of(name),
                value.clone(),
            )
            .bad(value, count, Some(how))
        }));
        facts.extend(of_job(swarm, service));
    }
    facts.extend(of_containers(swarm));
    facts.extend(readings::facts(swarm, &ids));
    facts.order_by_key(|it| it.topic);
    facts
}

/// Whether the last requests of a client have failed, and the swarm has not recovered since.
pub(super) fn has_failing_requests(swarm: &Swarm) -> bool {
    let is_recovery = |entry: &CauseEntry| {
        matches!(
            entry,
            CauseEntry::Task(_, TaskEvent::Available { .. })
                | CauseEntry::Repair(..)
                | CauseEntry::Healed
        )
    };

    swarm.traffic.setups().any(|client| {
        let Some(failures) = swarm.traffic.failure_times(&client.name) else {
            return false;
        };
        let stopped_at = client.until.min(swarm.kernel.now);
        let mut later = swarm
            .causes
            .entries()
            .filter(|(at, _)| *at > failures.last.sent_at);
        failures.last.ended_at + LAST_REQUESTS_NS >= stopped_at
            && !later.any(|(_, entry)| is_recovery(entry))
    })
}

fn of_nodes(scenario: &Scenario, swarm: &Swarm) -> Vec<OutcomeFact> {
    let context = &swarm.kernel;
    let mut nodes: Vec<&Node> = context.store.nodes().map(|it| &**it).collect();
    nodes.order_by(|a, b| natural(a.hostname(), b.hostname()));
    let named = |is_meant: &dyn Fn(&Node) -> bool| -> Vec<&str> {
        let meant = nodes.iter().filter(|it| is_meant(it));
        meant.map(|it| it.hostname()).collect()
    };
    let is_declared = |names: &[&str], is_meant: &dyn Fn(&NodeSetup) -> bool| {
        let declared = scenario.nodes.iter().filter(|it| it.joined && is_meant(it));
        declared.map(|it| it.name.as_str()).collect::<FlatSet<_>>()
            == names.iter().copied().collect()
    };
    let roles = [
        (FactTopic::Managers, NodeRole::Manager, message::managers()),
        (FactTopic::Workers, NodeRole::Worker, message::workers()),
    ];
    let mut facts = Vec::from(roles.map(|(topic, role, title)| {
        let names = named(&|it| it.role == role);
        let value = if names.is_empty() {
            message::none()
        } else {
            message::names(&names)
        };
        OutcomeFact {
            amount: names.len() as u64,
            is_as_created: is_declared(&names, &|it| it.role == role),
            ..OutcomeFact::new(topic, "", title, value)
        }
    }));
    // Without a leader, `docker node ls` fails, and the store does not follow the nodes.
    let Some(leader) = leader_of(swarm).and_then(|it| context.store.node(it)) else {
        return facts;
    };
    let (mut first_leader, mut marked) = (None, FlatSet::new());
    for (_, entry) in swarm.causes.entries() {
        match *entry {
            CauseEntry::Leader(node) => first_leader = first_leader.or(node),
            CauseEntry::Marked {
                node,
                is_down: true,
            } => _ = marked.insert(node),
            _ => {}
        }
    }
    let name = compare::value(leader.hostname());
    facts.push(OutcomeFact {
        shape: Some(if first_leader == Some(leader.id) {
            name.clone()
        } else {
            message::other_manager()
        }),
        ..OutcomeFact::new(FactTopic::LeadingNode, "", message::leading_node(), name)
    });

    let is_down = |it: &Node| it.status.state == NodeState::Down;
    let is_silent = |it: &Node| {
        it.status.state != NodeState::Ready
            || manager_status(context, it) == Some(ManagerStatus::Unreachable)
    };
    let down = stated(&named(&is_down), message::marked_down);
    let silent = stated(
        &named(&|it| is_silent(it) && !is_down(it)),
        message::unreachable,
    );
    let back = named(&|it| marked.contains(&it.id) && !is_down(it));
    let status = |back| listed([down.clone(), silent.clone(), back], message::none_marked);
    facts.push(OutcomeFact {
        // Chance decides which healthy worker misses its heartbeats.
        shape: Some(status(
            (!back.is_empty()).then(|| message::some_marked_down(back.len() as u64)),
        )),
        ..OutcomeFact::new(
            FactTopic::NodeStatus,
            "",
            message::node_status(),
            status(stated(&back, message::marked_down_briefly)),
        )
    });

    let availabilities = [Availability::Drain, Availability::Pause];
    let [drained, paused] =
        availabilities.map(|wanted| named(&|it| it.spec.availability == wanted));
    let value = listed(
        [
            stated(&drained, message::drained),
            stated(&paused, message::nodes_paused),
        ],
        message::all_active,
    );
    facts.push(OutcomeFact {
        is_as_created: is_declared(&drained, &|it| it.availability == Availability::Drain)
            && is_declared(&paused, &|it| it.availability == Availability::Pause),
        ..OutcomeFact::new(FactTopic::Availability, "", message::availability(), value)
    });
    facts
}

fn stated(names: &[&str], say: fn(&[&str]) -> Message) -> Option<Message> {
    (!names.is_empty()).then(|| say(names))
}

fn listed<const N: usize>(parts: [Option<Message>; N], otherwise: fn() -> Message) -> Message {
    let parts = parts.into_iter().flatten();
    parts.reduce(message::and).unwrap_or_else(otherwise)
}

/// Returns what `docker service ls` and `docker service ps` say about a service.
fn of_service(swarm: &Swarm, service: &Service, ids: &RunIds<'_>) -> Vec<OutcomeFact> {
    let (context, name) = (&swarm.kernel, service.name());
    let row = service_row(context, service);
    let fact = |topic, title: fn(&str) -> Message, value| OutcomeFact {
        is_as_created: service.previous_spec.is_none() && service.update_status.is_none(),
        ..OutcomeFact::new(topic, name, title(name), value)
    };

    let image = shown_image(swarm, &row.image);
    let tasks = context.store.tasks_of_service(service.id);
    let running = tasks.filter(|it| it.is_wanted() && swarm.is_alive(it));
    let others: Vec<String> = running
        .map(|it| shown_image(swarm, &it.spec.container.image))
        .filter(|it| *it != image)
        .collect();
    let others = counted(&mut others.iter().map(String::as_str));
    let image = others.iter().fold(
        if has_other_build(swarm, service) {
            message::other_build(&image)
        } else {
            compare::value(&image)
        },
        |image, (other, count)| message::with_old_image(image, *count, other),
    );

    let ports = [
        ingress_ports(&row.ports),
        host_ports(
            &row.ports
                .iter()
                .filter(|it| it.publish_mode == PublishMode::Host)
                .copied()
                .collect::<Vec<_>>(),
        ),
    ];
    let ports = [
        stated_text(&ports[0], compare::value),
        stated_text(&ports[1], message::host_ports),
    ];

    let mut facts = vec![
        fact(FactTopic::Image, message::image_of, image),
        fact(
            FactTopic::Ports,
            message::ports_of,
            listed(ports, message::no_port),
        ),
        OutcomeFact {
            shape: Some(message::various_tasks()),
            ..fact(
                FactTopic::ListedTasks,
                message::listed_tasks_of,
                listed_tasks(swarm, service, ids),
            )
        },
    ];
    // Docker's count is only news if it is not the true one, which has a fact of its own.
    let status = ServiceStatus::of(swarm, service);
    if !status.is_job
        && leader_of(swarm).is_some()
        && (row.running, row.desired) != (status.running, status.wanted)
    {
        let title = message::listed_replicas_of(name);
        facts.push(OutcomeFact::new(
            FactTopic::ListedReplicas,
            name,
            title,
            message::running(row.running, row.desired),
        ));
    }
    facts
}

/// Returns the lines of `docker service ps`, followed by what only `docker service ls` has.
fn listed_tasks(swarm: &Swarm, service: &Service, ids: &RunIds<'_>) -> Message {
    let (context, name) = (&swarm.kernel, service.name());
    let max_per_node = service.spec.task.placement.max_replicas;
    let line = |task: &Task| {
        let node = task.node_id.and_then(|it| context.store.node(it));
        let (node, state) = (
            node.map_or("-", |it| it.hostname()),
            task.status.state.as_str(),
        );
        let slot = if task.slot == 0 {
            node.to_owned()
        } else {
            task.slot.to_string()
        };
        let (image, error) = (
            shown_image(swarm, &task.spec.container.image),
            without_volatile_values(&task.shown_error(&context.mask), ids),
        );
        let container = match (
            swarm.is_healthy(task),
            task.status.state == TaskState::Running,
        ) {
            (true, false) => " (its container runs)",
            (false, true) => " (its container is not healthy)",
            _ => "",
        };
        format!(
            "{name}.{slot} {image} {node} {}/{state}{container} {error}",
            task.desired_state.as_str()
        )
        .trim_end()
        .to_owned()
    };
    let mut lines: Vec<String> = context
        .store
        .tasks_of_service(service.id)
        .map(|it| line(it))
        .collect();
    lines.order_by(|a, b| natural(a, b));
    lines.extend((max_per_node > 0).then(|| format!("max {max_per_node} per node")));
    lines.push(service.spec.mode.as_str().to_owned());
    message::names(&lines.iter().map(String::as_str).collect::<Vec<_>>())
}

fn shown_image(swarm: &Swarm, image: &str) -> String {
    swarm.kernel.mask.text(familiar_image(image)).into_owned()
}

/// Whether the first spec of a service with its present tag had another digest, which
/// `docker service ls` does not show.
fn has_other_build(swarm: &Swarm, service: &Service) -> bool {
    let own = service.spec.task.container.reference();
    let mut earlier = swarm.causes.entries().filter_map(|(_, entry)| match entry {
        CauseEntry::Spec(id, _, before, _) if *id == service.id => {
            Some(before.container.reference())
        }
        _ => None,
    });
    let first = earlier.find(|it| familiar_image(it) == familiar_image(&own));
    first.is_some_and(|it| it != own && it.contains('@') && own.contains('@'))
}

fn stated_text(text: &str, say: fn(&str) -> Message) -> Option<Message> {
    (!text.is_empty()).then(|| say(text))
}

/// Returns which tasks of a service were replaced, and which were removed.
fn of_tasks(service: &Service, finder: &CauseFinder<'_>) -> Vec<OutcomeFact> {
    let name = service.name();
    let Some(DepartedTasks { replaced, removed }) = finder.departed_tasks(service) else {
        return Vec::new();
    };
    let fact = |topic, title, tasks: &[String]| {
        let amount = tasks.len() as u64;
        let (value, shape) = match tasks.len() {
            0 => (message::no_task(), None),
            1..=NAME_COUNT_MAX => {
                let names: Vec<&str> = tasks.iter().map(String::as_str).collect();
                (message::names(&names), Some(message::task_count(amount)))
            }
            _ => (message::task_count(amount), None),
        };
        OutcomeFact {
            amount,
            shape,
            ..OutcomeFact::new(topic, name, title, value)
        }
    };
    let mut facts = vec![fact(
        FactTopic::Replaced,
        message::replaced_of(name),
        &replaced,
    )];
    facts.extend(
        (!removed.is_empty())
            .then(|| fact(FactTopic::Removed, message::removed_of(name), &removed)),
    );
    facts
}

/// Returns how often a job has run, and how long its last run took.
fn of_job(swarm: &Swarm, service: &Service) -> Vec<OutcomeFact> {
    let (name, Some(job)) = (service.name(), service.job_status) else {
        return Vec::new();
    };
    let count = job.iteration.0 + 1;
    let runs = if count == 1 {
        message::runs_once()
    } else {
        message::runs_again(count)
    };
    let runs = OutcomeFact {
        amount: count,
        ..OutcomeFact::new(FactTopic::JobRuns, name, message::runs_of(name), runs)
    };
    let status = ServiceStatus::of(swarm, service);
    let tasks = swarm.kernel.store.tasks_of_service(service.id);
    let completed = tasks.filter(|it| {
        it.status.state == TaskState::Complete && it.job_iteration == Some(job.iteration)
    });
    let end = completed
        .map(|it| it.status.timestamp)
        .max()
        .filter(|_| status.completed >= status.wanted);
    let time = end.map(|end| {
        let amount = end.since(job.last_execution);
        let value = message::takes(rounded_duration(amount));
        OutcomeFact {
            amount,
            ..OutcomeFact::new(FactTopic::JobTime, name, message::job_time_of(name), value)
        }
    });
    [runs].into_iter().chain(time).collect()
}

/// Returns what has become of each container that no task manages.
fn of_containers(swarm: &Swarm) -> Vec<OutcomeFact> {
    let (context, all) = (&swarm.kernel, swarm.standalones());
    let removed = all
        .removed()
        .map(|(_, it)| ((&it.name, &it.host), message::removed()));
    let present = all.iter().map(|it| {
        let state = match container_state(&it.view(), context.now) {
            _ if it.task.node_id.is_some_and(|node| {
                context.store.node(node).is_some() && !swarm.has_power(node)
            }) =>
            {
                message::off()
            }
            state if it.container.runs_at(context.now) || it.exits.0 == 0 => compare::value(state),
            state => compare::value(&format!("{state} ({})", it.exits.1)),
        };
        let image = shown_image(swarm, &it.task.spec.container.image);
        (
            (&it.name, &it.host),
            message::container_on(state, &it.host, &image),
        )
    });
    let mut states = FlatMap::new();
    for (key, state) in removed.chain(present) {
        states.insert(key, state);
    }
    let mut counts: FlatMap<&String, u64> = FlatMap::new();
    let facts = states.into_iter().map(|((name, _), state)| {
        let count = counts.entry(name).or_default();
        *count += 1;
        OutcomeFact {
            place: *count,
            ..OutcomeFact::new(FactTopic::Container, name, message::container(name), state)
        }
    });
    facts.collect()
}
