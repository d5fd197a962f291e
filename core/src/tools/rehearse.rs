//! Loses nodes and looks at what is left: what `plan`, `size` and `maintain` have in common.

use serde::Serialize;

use super::local_data::{has_local_data, keeps_data};
use crate::base::collections::FlatSet;
use crate::base::ids::ServiceId;
use crate::base::time::{HOUR, MINUTE, format_duration};
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::manager::scheduler::explain::remedy::Remedy;
use crate::run::report::{problems, stalls};
use crate::run::scenario::Action;
use crate::run::simulation::{Halt, RunLimit, Simulation};
use crate::state::context::{Context, Record, RecordKind};
use crate::state::message::{Message, check};
use crate::state::model::{
    Labels, NodeRole, NodeState, RestartCondition, Service, TaskName, TaskState,
};
use crate::state::store::{Change, Store};
use crate::swarm::Swarm;

/// How long the managers get to mark a lost node DOWN. They need three heartbeat periods, 15 s by default.
const NOTICE_NS: u64 = HOUR;
/// How long the scheduler then gets, in a swarm that never settles. It decides within a second.
const REPLACE_NS: u64 = 3 * MINUTE;

/// What follows the loss of some nodes.
pub(crate) enum Aftermath {
    /// The managers have replaced their tasks as far as they can, in this fork.
    Replaced(Box<Simulation>),
    /// The managers have no quorum, so they replace nothing.
    NoQuorum(Majority),
    /// A limit has stopped the rehearsal, for this reason.
    Unknown(String),
}

/// Cuts the power of the nodes with these hostnames, in a fork.
pub(crate) fn lose(simulation: &Simulation, nodes: &[&str]) -> Aftermath {
    let context = &simulation.swarm().kernel;
    let majority = Majority::without(context, nodes);
    if !majority.holds() {
        return Aftermath::NoQuorum(majority);
    }
    let lost = context
        .store
        .nodes()
        .filter(|node| nodes.contains(&node.hostname()));
    let lost: Vec<_> = lost.map(|node| node.id).collect();
    let mut fork = simulation.fork();
    for &node in nodes {
        fork.act(Action::Crash {
            node: node.to_owned(),
        });
    }
    let halt = fork.run_while(RunLimit::until(context.now + NOTICE_NS), |run| {
        let mut lost = lost
            .iter()
            .filter_map(|&id| run.swarm().kernel.store.node(id));
        lost.any(|node| node.status.state != NodeState::Down)
    });
    if halt != Halt::Condition && !fork.is_over_budget() {
        let waited = format_duration(NOTICE_NS);
        return Aftermath::Unknown(format!(
            "the managers do not notice the loss within {waited}"
        ));
    }
    let limit = RunLimit::until(fork.moment().time + REPLACE_NS);
    fork.run_while(limit, |run| !run.is_settled());
    match fork.over_budget() {
        Some((_, why)) => Aftermath::Unknown(why),
        None => Aftermath::Replaced(Box::new(fork)),
    }
}

/// A task that fits on no node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Unplaced {
    /// The name of the task: `shop_web.3`.
    pub task: String,
    /// The reason, in docker's words.
    pub why: String,
    /// Whether it already waited before the deployment.
    pub waits_already: bool,
    /// Whether it may fit all the same: it lacks only what others hold where they were guessed to run.
    pub may_fit: bool,
    /// Changes that would each place the task.
    pub remedies: Vec<String>,
    /// `remedies` as data.
    pub messages: Vec<Message>,
}

impl Unplaced {
    /// The name of its service.
    pub fn service(&self) -> &str {
        TaskName::parse(&self.task).service
    }
}

/// Tasks that wait for a node, of one stack or of all services.
pub(crate) fn unplaced(swarm: &Swarm, stack: Option<&str>) -> Vec<Unplaced> {
    let services = swarm.kernel.store.services();
    let services = services.filter(|service| {
        stack.is_none_or(|stack| belongs(&service.spec.annotations.labels, stack))
    });
    let waiting = services.flat_map(|service| stalls::unplaced(swarm, service));
    let waiting = waiting.map(|(task, why)| Unplaced {
        task,
        why,
        waits_already: false,
        may_fit: false,
        remedies: Vec::new(),
        messages: Vec::new(),
    });
    waiting.collect()
}

/// What would place a task without taking it away from its data, and whether it only lacks what others hold.
/// With `is_loss`, the question is what helps while a node is down, so bringing it back is no answer.
pub(crate) fn remedies(simulation: &Simulation, task: &str, is_loss: bool) -> (Vec<Message>, bool) {
    let context = &simulation.swarm().kernel;
    let explained = simulation.find_task(task).and_then(|subject| {
        Some((
            context.store.task(subject.task)?,
            simulation.explain(subject.task)?.1,
        ))
    });
    let Some((task, explanation)) = explained else {
        return (Vec::new(), false);
    };
    let safe = explanation.remedies.iter().filter(|it| {
        keeps_data(context, &task.spec, it)
            && !(is_loss
                && context
                    .store
                    .node(it.node)
                    .is_some_and(|node| node.status.state == NodeState::Down))
    });
    let mut messages: Vec<Message> = safe.map(Remedy::message).collect();
    if messages.is_empty() && is_loss && has_local_data(&task.spec) {
        messages.push(check::share_data());
    }
    (messages, explanation.fits_without_others)
}

/// Whether a service is meant to have no running task for most of the time: its tasks complete, and are started again
/// after a minute or more, or never.
pub(crate) fn runs_now_and_then(store: &Store, service: &Service) -> bool {
    let policy = service.spec.task.restart.unwrap_or_default();
    let ended = store.tasks_of_service(service.id).filter(|it| {
        matches!(
            it.status.state,
            TaskState::Complete | TaskState::Failed | TaskState::Rejected
        )
    });
    !service.spec.mode.is_job()
        && (policy.condition != RestartCondition::Any || policy.delay_ns >= MINUTE)
        && ended
            .max_by_key(|it| it.id)
            .is_some_and(|it| it.status.state == TaskState::Complete)
}

/// The services whose tasks come and go by themselves, so that the cluster never comes to rest.
pub(crate) fn restless(simulation: &Simulation) -> FlatSet<ServiceId> {
    let store = &simulation.swarm().kernel.store;
    let loops = problems::loops(simulation).into_iter();
    let looping = loops.filter_map(|it| store.service_by_name(&it.service));
    let repeats =
        |it: &Service| it.spec.task.restart.unwrap_or_default().condition == RestartCondition::Any;
    let periodic = store
        .services()
        .filter(|it| repeats(it) && runs_now_and_then(store, it));
    looping.chain(periodic).map(|it| it.id).collect()
}

/// The service that a record is about.
pub(crate) fn service_of(store: &Store, record: &Record) -> Option<ServiceId> {
    match &record.what {
        RecordKind::Change(Change::Task(delta)) => delta.object().service_id,
        RecordKind::Change(Change::Service(delta)) => Some(delta.object().id),
        RecordKind::Fault { what, .. } => {
            let task = what.arg("task")?.to_string();
            Some(store.service_by_name(TaskName::parse(&task).service)?.id)
        }
        _ => None,
    }
}

/// Whether something belongs to a stack.
pub(crate) fn belongs(labels: &Labels, stack: &str) -> bool {
    labels
        .get(LABEL_NAMESPACE)
        .is_some_and(|name| name == stack)
}

/// The tasks that wait for a node, except those that waited before.
pub(crate) fn newly_unplaced(swarm: &Swarm, before: &[Unplaced]) -> Vec<Unplaced> {
    let mut waiting = unplaced(swarm, None);
    waiting.retain(|one| before.iter().all(|known| known.task != one.task));
    waiting
}

/// The numbers of managers: reachable, needed for the quorum, and in total.
pub(crate) struct Majority {
    pub(crate) alive: usize,
    pub(crate) quorum: usize,
    pub(crate) all: usize,
}

impl Majority {
    pub(crate) fn of(context: &Context) -> Self {
        Self::without(context, &[])
    }

    /// Whether enough managers are left to agree.
    pub(crate) const fn holds(&self) -> bool {
        self.alive >= self.quorum
    }

    /// The numbers while the nodes with these hostnames are away.
    pub(crate) fn without(context: &Context, away: &[&str]) -> Self {
        let nodes = context.store.nodes();
        let managers = nodes.filter(|node| node.role == NodeRole::Manager);
        let (mut alive, mut all) = (0, 0);
        for manager in managers {
            all += 1;
            alive += usize::from(
                manager.status.state == NodeState::Ready && !away.contains(&manager.hostname()),
            );
        }
        Self {
            alive,
            quorum: all / 2 + 1,
            all,
        }
    }
}
