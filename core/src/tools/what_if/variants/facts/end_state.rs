//! The facts about the state in which a run ends, as Docker would list it, and about the changes on
//! the way.
//!
//! These facts leave out IDs, ages and addresses, which only chance gives.

use super::fact::OutcomeFact;
use super::placement::counted;
use super::readings;
use super::readings::{RunIds, without_ids, without_volatile_values};
use super::value::{FactValue, rounded_duration};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::docker::cli::print::{
    ManagerStatus, familiar_image, host_ports, ingress_ports, natural,
};
use crate::docker::daemon::{container_state, manager_status, service_row};
use crate::node::agent::Standalone;
use crate::run::cause::triggers::TriggerKind;
use crate::run::moments::{MomentEvent, RunMoments, TaskMoments};
use crate::run::scenario::FactTopic;
use crate::run::scenario::{NodeSetup, ParsedScenario};
use crate::state::message::{Message, cause, compare, experiment as message};
use crate::state::model::{
    Availability, Node, NodeRole, NodeState, PortConfig, PublishMode, Service, Task, TaskState,
};
use crate::state::registry::familiar;
use crate::swarm::cause_log::leader_of;
use crate::swarm::{ServiceStatus, Swarm};

/// More replaced or removed tasks than this are only counted.
const NAME_COUNT_MAX: usize = 3;

pub(super) fn facts(
    scenario: &ParsedScenario,
    swarm: &Swarm,
    moments: &RunMoments<'_>,
) -> Vec<OutcomeFact> {
    let ids = RunIds::new(swarm);
    let mut facts = node_facts(scenario, swarm, moments);
    for service in swarm.kernel.store.services() {
        facts.extend(listing_facts(swarm, moments, service, &ids));
        if moments.is_complete() {
            facts.extend(departure_facts(service, moments));
            facts.extend(failed_tasks_fact(swarm, service, moments, &ids));
        }
        facts.extend(job_facts(swarm, service));
    }
    facts.extend(container_facts(swarm));
    facts.extend(readings::facts(swarm, moments, &ids));

    facts.order_by_key(|it| it.topic);
    facts
}

fn node_facts(
    scenario: &ParsedScenario,
    swarm: &Swarm,
    moments: &RunMoments<'_>,
) -> Vec<OutcomeFact> {
    let nodes = FinalNodes::new(scenario, swarm);
    let mut facts = vec![
        nodes.role_fact(NodeRole::Manager, FactTopic::Managers, message::managers()),
        nodes.role_fact(NodeRole::Worker, FactTopic::Workers, message::workers()),
    ];

    // Without a leader, `docker node ls` fails, and the store does not follow the nodes.
    if let Some(leader) = leader_of(swarm).and_then(|id| swarm.kernel.store.node(id)) {
        facts.push(leader_fact(moments, leader));
        facts.push(nodes.status_fact(moments));
        facts.push(nodes.availability_fact());
    }
    facts
}

/// The nodes at the end of a run, ordered by hostname.
struct FinalNodes<'r> {
    scenario: &'r ParsedScenario,
    swarm: &'r Swarm,
    nodes: Vec<&'r Node>,
}

impl<'r> FinalNodes<'r> {
    fn new(scenario: &'r ParsedScenario, swarm: &'r Swarm) -> Self {
        let mut nodes: Vec<&Node> = swarm.kernel.store.nodes().map(|it| &**it).collect();
        nodes.order_by(|a, b| natural(a.hostname(), b.hostname()));
        Self {
            scenario,
            swarm,
            nodes,
        }
    }

    fn hostnames(&self, is_selected: &dyn Fn(&Node) -> bool) -> Vec<&'r str> {
        let selected = self.nodes.iter().filter(|node| is_selected(node));
        selected.map(|node| node.hostname()).collect()
    }

    /// Whether `names` are exactly the selected nodes of the scenario's initial swarm.
    fn is_as_declared(&self, names: &[&str], is_selected: &dyn Fn(&NodeSetup) -> bool) -> bool {
        let declared: FlatSet<_> = self
            .scenario
            .nodes
            .iter()
            .filter(|setup| setup.joined && is_selected(setup))
            .map(|setup| setup.name.as_str())
            .collect();
        declared == names.iter().copied().collect()
    }

    fn role_fact(&self, role: NodeRole, topic: FactTopic, title: Message) -> OutcomeFact {
        let names = self.hostnames(&|node| node.role == role);
        let value = stated(&names, message::names).unwrap_or_else(message::none);
        OutcomeFact {
            amount: names.len() as u64,
            is_as_created: self.is_as_declared(&names, &|setup| setup.role == role),
            ..OutcomeFact::new(topic, "", title, FactValue::Described(value))
        }
    }

    /// Names the nodes that are down or unreachable, and those that were down for a while.
    fn status_fact(&self, moments: &RunMoments<'_>) -> OutcomeFact {
        let is_down = |node: &Node| node.status.state == NodeState::Down;
        let is_silent = |node: &Node| {
            node.status.state != NodeState::Ready
                || manager_status(&self.swarm.kernel, node) == Some(ManagerStatus::Unreachable)
        };
        let ever_down = &moments.down_marks;

        let down = self.hostnames(&is_down);
        let silent = self.hostnames(&|node| is_silent(node) && !is_down(node));
        let back = self.hostnames(&|node| ever_down.contains_key(&node.id) && !is_down(node));
        let status_with = |back_clause| {
            let clauses = [
                stated(&down, message::marked_down),
                stated(&silent, message::unreachable),
                back_clause,
            ];
            listed(clauses, message::none_marked)
        };

        let value = if down.is_empty() && silent.is_empty() && back.is_empty() {
            FactValue::NoneMarked
        } else {
            FactValue::Described(status_with(stated(&back, message::marked_down_briefly)))
        };
        // Chance decides which healthy worker misses its heartbeats, so the shape only counts them.
        let back_count = (!back.is_empty()).then(|| message::some_marked_down(back.len() as u64));
        OutcomeFact {
            shape: Some(status_with(back_count)),
            ..OutcomeFact::new(FactTopic::NodeStatus, "", message::node_status(), value)
        }
    }

    fn availability_fact(&self) -> OutcomeFact {
        use Availability::{Drain, Pause};

        let drained = self.hostnames(&|node| node.spec.availability == Drain);
        let paused = self.hostnames(&|node| node.spec.availability == Pause);
        let clauses = [
            stated(&drained, message::drained),
            stated(&paused, message::nodes_paused),
        ];
        let value = FactValue::Described(listed(clauses, message::all_active));

        OutcomeFact {
            is_as_created: self.is_as_declared(&drained, &|setup| setup.availability == Drain)
                && self.is_as_declared(&paused, &|setup| setup.availability == Pause),
            ..OutcomeFact::new(FactTopic::Availability, "", message::availability(), value)
        }
    }
}

fn leader_fact(moments: &RunMoments<'_>, leader: &Node) -> OutcomeFact {
    let first_leader = moments.leader_changes().find_map(|(_, node)| node);

    let name = FactValue::Leader(leader.hostname().to_owned());
    // Chance decides who wins an election, so the shape does not name a new leader.
    let shape = if first_leader == Some(leader.id) {
        name.message()
    } else {
        message::other_manager()
    };
    OutcomeFact {
        shape: Some(shape),
        ..OutcomeFact::new(FactTopic::LeadingNode, "", message::leading_node(), name)
    }
}

/// Returns the clause about `names`, unless there are none.
fn stated(names: &[&str], say: fn(&[&str]) -> Message) -> Option<Message> {
    (!names.is_empty()).then(|| say(names))
}

/// Joins the clauses that are present. Returns `otherwise` if none is.
fn listed<const N: usize>(clauses: [Option<Message>; N], otherwise: fn() -> Message) -> Message {
    let present = clauses.into_iter().flatten();
    present.reduce(message::and).unwrap_or_else(otherwise)
}

/// Returns what `docker service ls` and `docker service ps` say about a service.
fn listing_facts(
    swarm: &Swarm,
    moments: &RunMoments<'_>,
    service: &Service,
    ids: &RunIds<'_>,
) -> Vec<OutcomeFact> {
    let name = service.name();
    let row = service_row(&swarm.kernel, service);
    let was_never_updated = service.previous_spec.is_none() && service.update_status.is_none();
    let fact = |topic, title, value| OutcomeFact {
        is_as_created: was_never_updated,
        ..OutcomeFact::new(topic, name, title, value)
    };

    let images = describe_images(swarm, moments, service, &row.image);
    let ports = FactValue::Described(describe_ports(&row.ports));
    let tasks = FactValue::Described(listed_tasks(swarm, service, ids));
    let mut facts = vec![
        fact(FactTopic::Image, message::image_of(name), images),
        fact(FactTopic::Ports, message::ports_of(name), ports),
        OutcomeFact {
            // With one shape, all listings count as the same kind of outcome.
            shape: Some(message::various_tasks()),
            ..fact(
                FactTopic::ListedTasks,
                message::listed_tasks_of(name),
                tasks,
            )
        },
    ];

    // Docker's count only matters if it is not the true one, which has a fact of its own.
    // Without a leader, `docker service ls` fails.
    let status = ServiceStatus::of(swarm, service);
    let is_miscounted = row.running != status.running || row.desired != status.wanted;
    if !status.is_job && leader_of(swarm).is_some() && is_miscounted {
        facts.push(OutcomeFact::new(
            FactTopic::ListedReplicas,
            name,
            message::listed_replicas_of(name),
            FactValue::Running {
                running: row.running,
                wanted: row.desired,
            },
        ));
    }
    facts
}

/// Names the image of a service, and counts the tasks that still run others.
fn describe_images(
    swarm: &Swarm,
    moments: &RunMoments<'_>,
    service: &Service,
    listed_image: &str,
) -> FactValue {
    let image = shown_image(swarm, listed_image);
    let old_images: Vec<String> = swarm
        .kernel
        .store
        .tasks_of_service(service.id)
        .filter(|task| task.is_wanted() && swarm.is_alive(task))
        .map(|task| shown_image(swarm, &task.spec.container.image))
        .filter(|task_image| *task_image != image)
        .collect();

    let build_count = running_build_count(swarm, service);
    let mut description = if build_count > 1 {
        message::several_builds(&image, build_count)
    } else if has_outdated_build(swarm, service) {
        message::outdated_build(&image)
    } else if has_other_build(moments, service) {
        message::other_build(&image)
    } else {
        compare::value(&image)
    };
    for (old_image, count) in counted(&mut old_images.iter().map(String::as_str)) {
        description = message::with_old_image(description, count, old_image);
    }

    if old_images.is_empty() {
        FactValue::Described(description)
    } else {
        FactValue::MixedImages(description)
    }
}

fn describe_ports(ports: &[PortConfig]) -> Message {
    let in_host_mode: Vec<_> = ports
        .iter()
        .filter(|port| port.publish_mode == PublishMode::Host)
        .copied()
        .collect();
    let clauses = [
        stated_text(&ingress_ports(ports), compare::value),
        stated_text(&host_ports(&in_host_mode), message::host_ports),
    ];
    listed(clauses, message::no_port)
}

/// Returns the lines of `docker service ps`, followed by what only `docker service ls` has.
fn listed_tasks(swarm: &Swarm, service: &Service, ids: &RunIds<'_>) -> Message {
    let tasks = swarm.kernel.store.tasks_of_service(service.id);
    let mut lines: Vec<String> = tasks
        .map(|task| task_line(swarm, service.name(), task, ids))
        .collect();
    lines.order_by(|a, b| natural(a, b));

    let max_per_node = service.spec.task.placement.max_replicas;
    if max_per_node > 0 {
        lines.push(format!("max {max_per_node} per node"));
    }
    lines.push(service.spec.mode.as_str().to_owned());
    message::names(&lines.iter().map(String::as_str).collect::<Vec<_>>())
}

/// Returns a line of `docker service ps`, with a remark if the task's container contradicts it.
fn task_line(swarm: &Swarm, service: &str, task: &Task, ids: &RunIds<'_>) -> String {
    let context = &swarm.kernel;
    let node = task
        .node_id
        .and_then(|id| context.store.node(id))
        .map_or("-", |node| node.hostname());
    let slot = if task.slot == 0 {
        node.to_owned()
    } else {
        task.slot.to_string()
    };
    let image = shown_image(swarm, &task.spec.container.image);
    let error = without_volatile_values(&task.shown_error(&context.mask), ids);

    let desired = task.desired_state.as_str();
    let state = task.status.state.as_str();
    let is_listed_as_running = task.status.state == TaskState::Running;
    let remark = match (swarm.is_healthy(task), is_listed_as_running) {
        (true, false) => " (its container runs)",
        (false, true) => " (its container is not healthy)",
        _ => "",
    };

    let line = format!("{service}.{slot} {image} {node} {desired}/{state}{remark} {error}");
    line.trim_end().to_owned()
}

fn shown_image(swarm: &Swarm, image: &str) -> String {
    swarm.kernel.mask.text(familiar_image(image)).into_owned()
}

/// Counts the builds that the tasks with the present image of a service run. Without a digest, each
/// task gets the build that the tag names at its start.
fn running_build_count(swarm: &Swarm, service: &Service) -> u64 {
    let image = &service.spec.task.container.image;
    let tasks = swarm.kernel.store.tasks_of_service(service.id);
    let builds: FlatSet<_> = tasks
        .filter(|task| task.is_wanted() && swarm.is_alive(task))
        .filter(|task| task.spec.container.image == *image)
        .filter_map(|task| swarm.container(task.id)?.image.as_ref())
        .collect();
    builds.len() as u64
}

/// Whether another build has been pushed under the tag since the service got its digest.
fn has_outdated_build(swarm: &Swarm, service: &Service) -> bool {
    let container = &service.spec.task.container;
    let pushed = swarm.kernel.images.pushed(&familiar(&container.image));
    let digests = pushed.zip(container.pull.digest.as_deref());
    digests.is_some_and(|(content, pinned)| *content.digest != *pinned)
}

/// Whether the first spec of a service with its present tag had another digest, which
/// `docker service ls` does not show.
fn has_other_build(moments: &RunMoments<'_>, service: &Service) -> bool {
    let current = service.spec.task.container.reference();
    let mut earlier = moments
        .list()
        .iter()
        .filter_map(|moment| match moment.event {
            MomentEvent::Service(version, _) if version.id == service.id => {
                Some(version.spec.task.container.reference())
            }
            _ => None,
        });
    let first = earlier.find(|it| familiar_image(it) == familiar_image(&current));
    first.is_some_and(|it| it != current && it.contains('@') && current.contains('@'))
}

fn stated_text(text: &str, say: fn(&str) -> Message) -> Option<Message> {
    (!text.is_empty()).then(|| say(text))
}

fn failed_tasks_fact(
    swarm: &Swarm,
    service: &Service,
    moments: &RunMoments<'_>,
    ids: &RunIds<'_>,
) -> Option<OutcomeFact> {
    // With the ID of its task, the same error would count as another ending in each run.
    let with_error = |error| message::with_error(&without_ids(&swarm.kernel.mask.text(error), ids));

    let failures = moments.task_failures(service);
    let last_failure = match *failures.last()? {
        TriggerKind::Failed(error) => with_error(error),
        TriggerKind::FailedFor(error, hidden) => {
            cause::with_hidden_cause(with_error(error), hidden.message())
        }
        _ => message::by_health_check(),
    };

    let count = failures.len() as u64;
    let name = service.name();
    let value = FactValue::TaskCount(count);
    Some(OutcomeFact {
        amount: count,
        is_bad: true,
        cause: Some(last_failure.masked(&swarm.kernel.mask)),
        ..OutcomeFact::new(FactTopic::Failed, name, message::failed_of(name), value)
    })
}

/// Returns which tasks of a service were replaced, and which were removed.
fn departure_facts(service: &Service, moments: &RunMoments<'_>) -> Vec<OutcomeFact> {
    if service.spec.mode.is_job() {
        return Vec::new();
    }

    let name = service.name();
    let task_name = |task: &&TaskMoments<'_>| {
        let node = task.last.listing.node;
        let hostname = moments.past.hostname(node);
        match task.last.created.slot {
            0 if node.is_some() => format!("{name}.{hostname}"),
            slot if node.is_some() => format!("{name}.{slot} ({hostname})"),
            slot => format!("{name}.{slot}"),
        }
    };
    let departed = moments.departed_tasks(service);
    let replaced: Vec<String> = departed.replaced.iter().map(task_name).collect();
    let removed: Vec<String> = departed.removed.iter().map(task_name).collect();

    let title = message::replaced_of(name);
    let mut facts = vec![task_list_fact(FactTopic::Replaced, name, title, &replaced)];
    if !removed.is_empty() {
        let title = message::removed_of(name);
        facts.push(task_list_fact(FactTopic::Removed, name, title, &removed));
    }
    facts
}

/// Returns a fact that names a few tasks, or counts many. Named tasks have their count as the
/// shape, so that runs which differ only in the names have one kind of outcome.
fn task_list_fact(
    topic: FactTopic,
    service: &str,
    title: Message,
    tasks: &[String],
) -> OutcomeFact {
    let amount = tasks.len() as u64;
    let (value, shape) = match tasks.len() {
        0 => (FactValue::NoTask, None),
        1..=NAME_COUNT_MAX => (
            FactValue::NamedTasks(tasks.to_vec()),
            Some(message::task_count(amount)),
        ),
        _ => (FactValue::TaskCount(amount), None),
    };
    OutcomeFact {
        amount,
        shape,
        ..OutcomeFact::new(topic, service, title, value)
    }
}

/// Returns how often a job has run, and how long its last run took.
fn job_facts(swarm: &Swarm, service: &Service) -> Vec<OutcomeFact> {
    let Some(job) = service.job_status else {
        return Vec::new();
    };
    let name = service.name();

    let count = job.iteration.0 + 1; // Iterations count from 0.
    let runs = if count == 1 {
        FactValue::RunsOnce
    } else {
        FactValue::RunsAgain(count)
    };
    let runs_fact = OutcomeFact::new(FactTopic::JobRuns, name, message::runs_of(name), runs);
    let mut facts = vec![runs_fact.with_amount(count)];

    if let Some(duration_ns) = last_job_run_ns(swarm, service) {
        let value = FactValue::Takes(rounded_duration(duration_ns));
        let fact = OutcomeFact::new(FactTopic::JobTime, name, message::job_time_of(name), value);
        facts.push(fact.with_amount(duration_ns));
    }
    facts
}

/// Returns how long the last run of a job took, if all its tasks have completed.
fn last_job_run_ns(swarm: &Swarm, service: &Service) -> Option<u64> {
    let job = service.job_status?;
    let status = ServiceStatus::of(swarm, service);
    if status.completed < status.wanted {
        return None;
    }

    let tasks = swarm.kernel.store.tasks_of_service(service.id);
    let last_completion = tasks
        .filter(|task| task.status.state == TaskState::Complete)
        .filter(|task| task.job_iteration == Some(job.iteration))
        .map(|task| task.status.timestamp)
        .max()?;
    Some(last_completion.since(job.last_execution))
}

/// Returns what has become of each container that no task manages.
fn container_facts(swarm: &Swarm) -> Vec<OutcomeFact> {
    // A present container takes the place of a removed one with its name and host.
    let standalones = swarm.standalones();
    let mut states = FlatMap::new();
    for (_, removed) in standalones.removed() {
        states.insert((&removed.name, &removed.host), FactValue::Removed);
    }
    for present in standalones.iter() {
        let state = FactValue::Described(describe_standalone(swarm, present));
        states.insert((&present.name, &present.host), state);
    }

    // Containers on different hosts can have the same name, so they are numbered.
    let mut counts: FlatMap<&String, u64> = FlatMap::new();
    let mut facts = Vec::new();
    for ((name, _), state) in states {
        let count = counts.entry(name).or_default();
        *count += 1;
        facts.push(OutcomeFact {
            place: *count,
            ..OutcomeFact::new(FactTopic::Container, name, message::container(name), state)
        });
    }
    facts
}

fn describe_standalone(swarm: &Swarm, standalone: &Standalone) -> Message {
    let context = &swarm.kernel;
    let is_host_off = standalone
        .task
        .node_id
        .is_some_and(|node| context.store.node(node).is_some() && !swarm.has_power(node));
    let docker_state = container_state(&standalone.view(), context.now);
    let last_exit_code = standalone.last_exit_code;

    let state = if is_host_off {
        message::off()
    } else if standalone.container.runs_at(context.now) || standalone.exit_count == 0 {
        compare::value(docker_state)
    } else {
        compare::value(&format!("{docker_state} ({last_exit_code})"))
    };
    let image = shown_image(swarm, &standalone.task.spec.container.image);
    message::container_on(state, &standalone.host, &image)
}
