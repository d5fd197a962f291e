//! Finds stalls: updates, tasks and commands that are stuck until an operator acts.
//!
//! Most operations of a swarm finish by themselves. Some wait for a node or an operator instead,
//! and SwarmKit does not report it: an update whose new task fits on no node or has lost its node,
//! an update whose status never becomes complete, a job whose node is lost, and tasks that the
//! restart policy gives up or that get no address. Stalls are found in the state of the swarm, so
//! they are correct at any time, during a run and after it.
//!
//! The list also has the `pitfalls` of services: behaviour by design that surprises operators.
//!
//! Left out: restart loops (see `problems`) and managers without a quorum (see `notices`).

use std::fmt::{self, Write as _};
use std::sync::Arc;

use serde::Serialize;

use super::pitfalls;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::{NodeId, TaskId};
use crate::manager::orchestrator::dirty::is_task_dirty;
use crate::manager::orchestrator::restart::RestartSupervisor;
use crate::manager::orchestrator::task::{node_meets, parse_constraints};
use crate::run::cause::life::restart_policy;
use crate::run::simulation::Simulation;
use crate::state::constraint::Constraint;
use crate::state::message::{CommandLine, Message, UpdateKind, reason, service};
use crate::state::model::{
    Availability, Network, Node, NodeState, Service, ServiceMode, SlotKey, Task, TaskState,
    UpdateState,
};
use crate::swarm::restart_risk::{RestartRisk, with_conditions};
use crate::swarm::{Quorum, Swarm};

/// The subnet to suggest when the ingress network is full. Older versions of docker gave it to that
/// network by default.
const LARGE_SUBNET: &str = "10.255.0.0/16";
/// The subnet to suggest when another network is full. Docker hands out its own subnets from the
/// other end of 10.0.0.0/8.
const OTHER_LARGE_SUBNET: &str = "10.254.0.0/16";

/// An update, a task or a command that is stuck until an operator acts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Stall {
    /// What kind of thing is stuck.
    pub kind: StallKind,
    /// The service, or the node on which the command was typed.
    pub subject: String,
    /// What waits, and what it waits for.
    pub what: String,
    /// The remedy.
    pub way_out: String,
    /// `what` in structured form.
    pub message: Message,
    /// `way_out` in structured form.
    pub remedy: Message,
}

impl Stall {
    pub(super) fn new(kind: StallKind, subject: &str, message: Message, remedy: Message) -> Self {
        Self {
            kind,
            subject: subject.to_owned(),
            what: message.to_string(),
            way_out: remedy.to_string(),
            message,
            remedy,
        }
    }
}

/// Returns advice whose command replaces all tasks of a service, after the conditions under which
/// that loses no data.
pub(super) fn restarting_advice(swarm: &Swarm, service: &Service, advice: Message) -> Message {
    let mut tasks = swarm.kernel.store.tasks_of_service(service.id);
    let has_serving_task = tasks.any(|task| task.status.state == TaskState::Running);

    // What a task has kept in its container is gone once it has ended, but its volume is not.
    let mut risks = swarm.restart_risks(service);
    risks.retain(|risk| has_serving_task || *risk == RestartRisk::Unpinned);
    with_conditions(advice, &risks, service.name())
}

/// The kinds of things that can be stuck until an operator acts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum StallKind {
    /// An update or rollback in progress that cannot continue.
    Update,
    /// An update or rollback that stopped before it was complete.
    Stopped,
    /// An update or rollback that has finished, but whose status never becomes complete.
    Status,
    /// Tasks that fit on no node.
    Unplaced,
    /// Tasks that get no address because a network is full.
    NoAddress,
    /// Tasks that ended and are not restarted.
    GivenUp,
    /// A job that waits for a node.
    Job,
    /// A command that does not return.
    Line,
    /// Behaviour by design that surprises operators.
    Pitfall,
}

impl fmt::Display for Stall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.subject, self.what)
    }
}

/// Returns everything that is stuck until an operator acts: first for each service, in order of
/// creation, then the commands that do not return. A command counts only if no event is left that
/// it could wait for.
pub fn of(simulation: &Simulation) -> Vec<Stall> {
    let swarm = simulation.swarm();
    let services = swarm.kernel.store.services();
    let mut stalls: Vec<Stall> = services
        .flat_map(|service| of_service(swarm, service))
        .collect();

    if simulation.is_quiet() {
        for (node, line) in simulation.waiting_lines() {
            let message = service::line_waits(CommandLine::typed(line)).masked(simulation.mask());
            stalls.push(Stall::new(
                StallKind::Line,
                node,
                message,
                service::interrupt(),
            ));
        }
    }
    stalls
}

/// The stalls as text, two lines each: what waits, and the remedy.
pub fn render(stalls: &[Stall]) -> String {
    let mut text = String::new();
    for stall in stalls {
        let _ = writeln!(text, "! {stall}\n  → {}", stall.way_out);
    }
    text
}

/// The names of the tasks of a service that fit on no node, each with the reason.
pub(crate) fn unplaced(swarm: &Swarm, service: &Service) -> Vec<(String, String)> {
    let mut tasks = swarm.kernel.store.tasks_of_service(service.id);
    if tasks.all(|task| task.status.state != TaskState::Pending) {
        return Vec::new();
    }

    let finder = StallFinder::new(swarm, service);
    let tasks = finder.tasks.iter().filter_map(|task| {
        let why = match finder.reason(task)? {
            Reason::NoNode(why) => why.to_owned(),
            Reason::Forgotten => FORGOTTEN.to_owned(),
            Reason::NoAddress => return None,
        };
        Some((finder.name(task), why))
    });
    tasks.collect()
}

/// Returns the updates and tasks of a service that are stuck until an operator acts, followed by
/// its surprising but by-design behaviours.
pub fn of_service(swarm: &Swarm, service: &Service) -> Vec<Stall> {
    let mut finder = StallFinder::new(swarm, service);

    finder.find_unaddressed();
    if service.spec.mode.is_job() {
        finder.find_unplaced(&[]);
        finder.find_unfinished_job();
    } else {
        finder.find_updates_and_unplaced();
        finder.find_not_restarted();
    }

    finder.stalls.extend(pitfalls::of_service(swarm, service));

    let stalls = finder.stalls.into_iter().map(|stall| {
        let remedy = possible_remedy(swarm, stall.remedy);
        Stall::new(stall.kind, &stall.subject, stall.message, remedy)
    });
    stalls.collect()
}

/// Returns a remedy that needs the managers, or else what has to come first if they have lost their
/// quorum.
pub(crate) fn possible_remedy(swarm: &Swarm, remedy: Message) -> Message {
    if Quorum::lost(swarm).is_some() {
        service::restore_quorum()
    } else {
        remedy
    }
}

/// Returns the word by which a docker command finds a node: its hostname, or its ID if another node
/// has that name too.
pub(crate) fn node_reference(swarm: &Swarm, node: &Node) -> String {
    let mut nodes = swarm.kernel.store.nodes();
    if nodes.any(|it| it.id != node.id && it.hostname() == node.hostname()) {
        swarm.kernel.ids.text(node.id)
    } else {
        node.hostname().to_owned()
    }
}

/// Why the scheduler no longer tries to place a task.
const FORGOTTEN: &str = "the service was changed while no node fitted, and the scheduler looks at \
                         tasks of an earlier version only once";

/// Why a task has no node.
#[derive(Clone, Copy)]
enum Reason<'s> {
    /// The task fits on no node. The value is the scheduler's error.
    NoNode(&'s str),
    /// The scheduler does not try again, even if a suitable node appears.
    Forgotten,
    /// A network of the task's service has no address left.
    NoAddress,
}

/// Finds the updates and tasks of a service that are stuck until an operator acts.
struct StallFinder<'s> {
    swarm: &'s Swarm,
    service: &'s Service,
    tasks: Vec<&'s Task>,
    /// The network of the service that has no free address, if a task needs one.
    full_network: Option<&'s Network>,
    stalls: Vec<Stall>,
}

impl<'s> StallFinder<'s> {
    fn new(swarm: &'s Swarm, service: &'s Service) -> Self {
        let store = &swarm.kernel.store;
        let mut tasks: Vec<&Task> = store
            .tasks_of_service(service.id)
            .map(|task| &**task)
            .collect();
        tasks.extend(swarm.last_tasks_of_empty_slots(service));

        let needs_address = tasks.iter().any(|task| task.status.state == TaskState::New);
        let full_network = match &swarm.leader.allocator {
            Some(allocator) if needs_address => allocator
                .full_network(service)
                .and_then(|id| store.network(id)),
            _ => None,
        };

        Self {
            swarm,
            service,
            tasks,
            full_network: full_network.map(|network| &**network),
            stalls: Vec::new(),
        }
    }

    /// Returns why a task waits for a node, if it does.
    fn reason(&self, task: &'s Task) -> Option<Reason<'s>> {
        let scheduler = self.swarm.leader.scheduler.as_ref();
        match task.status.state {
            _ if !task.is_wanted() => None,
            TaskState::New if self.full_network.is_some() => Some(Reason::NoAddress),
            TaskState::Pending
                if task.node_id.is_none() && scheduler.is_some_and(|it| !it.is_queued(task.id)) =>
            {
                Some(Reason::Forgotten)
            }
            TaskState::Pending if !task.status.err.is_empty() => {
                Some(Reason::NoNode(task.status.err.as_str()))
            }
            _ => None,
        }
    }

    fn report(&mut self, kind: StallKind, message: Message, remedy: Message) {
        let stall = Stall::new(kind, self.service.name(), message, remedy);
        self.stalls.push(stall);
    }

    /// Returns a command about the service: `docker service update web`.
    fn command_line(&self, command: &str) -> CommandLine {
        CommandLine::with(command, self.service.name())
    }

    fn node(&self, task: &Task) -> Option<&'s Node> {
        let node = self.swarm.kernel.store.node(task.node_id?)?;
        Some(node)
    }

    /// The hostname of a task's node if that node is DOWN.
    fn lost_node(&self, task: &Task) -> Option<&'s str> {
        let node = self.node(task)?;
        (node.status.state == NodeState::Down).then(|| node.hostname())
    }

    fn name(&self, task: &Task) -> String {
        task.name_in(Some(self.service), self.node(task))
    }

    fn names(&self, tasks: &[&Task]) -> Vec<String> {
        tasks.iter().map(|task| self.name(task)).collect()
    }

    /// Reports an update that cannot continue or that stopped early, and then the tasks that fit on
    /// no node.
    fn find_updates_and_unplaced(&mut self) {
        let Some(update_supervisor) = self.swarm.updates(self.service) else {
            // Only a leader knows whether an update is in progress.
            self.find_unplaced(&[]);
            return;
        };

        if let Some(awaited) = update_supervisor.awaited(self.service.id) {
            self.find_stuck_update(&awaited);
            self.find_unplaced(&awaited);
        } else {
            self.find_stopped_update();
            self.find_unplaced(&[]);
        }
    }

    /// Reports an update in progress whose `awaited` tasks were removed or have lost their nodes.
    fn find_stuck_update(&mut self, awaited: &[TaskId]) {
        let update = self.update_kind();

        let exists = |id: &TaskId| self.tasks.iter().any(|task| task.id == *id);
        if !awaited.iter().all(exists) {
            self.report(
                StallKind::Update,
                service::update_waits_for_removed_task(update),
                service::change_service(update),
            );
        }

        for &id in awaited {
            let task = self.tasks.iter().copied().find(|task| task.id == id);
            if let Some(task) = task
                && task.status.state < TaskState::Running
                && let Some(hostname) = self.lost_node(task)
            {
                self.report(
                    StallKind::Update,
                    service::update_waits_for_lost_node(update, &self.name(task), hostname),
                    service::recover_or_change_service(hostname, update),
                );
            }
        }
    }

    fn update_state(&self) -> Option<UpdateState> {
        self.service.update_status.as_ref().map(|it| it.state)
    }

    fn update_kind(&self) -> UpdateKind {
        match self.update_state() {
            Some(UpdateState::RollbackStarted | UpdateState::RollbackPaused) => {
                UpdateKind::Rollback
            }
            _ => UpdateKind::Update,
        }
    }

    fn tasks_to_run(&self) -> impl Iterator<Item = &'s Task> {
        self.tasks
            .iter()
            .copied()
            .filter(|task| task.desired_state <= TaskState::Running)
    }

    fn is_outdated(&self, task: &Task) -> bool {
        let context = &self.swarm.kernel;
        is_task_dirty(&context.store, &context.ids, self.service, task)
    }

    /// Whether the last update, if any, has completed, and each slot has at most one task that
    /// should run, with the current spec.
    fn is_up_to_date(&self) -> bool {
        let has_completed = matches!(
            self.update_state(),
            None | Some(UpdateState::Completed | UpdateState::RollbackCompleted)
        );
        if !has_completed {
            return false;
        }

        // The tasks are sorted by slot, so comparing each with the one before finds two tasks in
        // one slot.
        let mut previous_slot = None;
        for task in self.tasks_to_run() {
            let slot = task.slot_key();
            if previous_slot == Some(slot) || self.is_outdated(task) {
                return false;
            }
            previous_slot = Some(slot);
        }
        true
    }

    /// Reports an update that is no longer in progress but has not completed, and any tasks that it
    /// left behind.
    fn find_stopped_update(&mut self) {
        // Return early for speed. A search checks every service after each run, and nearly all are
        // up to date.
        if self.is_up_to_date() {
            return;
        }

        let tasks: Vec<&Task> = self.tasks_to_run().collect();
        let (skipped, outdated): (Vec<&Task>, Vec<&Task>) = tasks
            .iter()
            .copied()
            .filter(|task| self.is_outdated(task))
            .partition(|task| self.is_skipped_by_updates(task));

        self.report_unfinished_update(outdated.len() as u64);
        self.report_surplus_tasks(&tasks);
        self.report_skipped_tasks(&skipped);
    }

    /// Whether a task is on a paused node, which the updates of a global service skip.
    fn is_skipped_by_updates(&self, task: &Task) -> bool {
        let node = self.node(task);
        self.service.spec.mode == ServiceMode::Global
            && node.is_some_and(|node| node.spec.availability == Availability::Pause)
    }

    /// Reports an update that is paused, never gets its final status, or has left outdated tasks.
    fn report_unfinished_update(&mut self, outdated_count: u64) {
        let slot_count = self.last_tasks().len() as u64;
        let update = self.update_kind();
        let command = self.command_line("docker service update");

        match self.update_state() {
            Some(state @ (UpdateState::Paused | UpdateState::RollbackPaused)) => {
                let message = match outdated_count {
                    0 => service::update_paused_at_end(update),
                    _ => service::update_paused(update, outdated_count, slot_count),
                };
                let remedy = self.paused_update_advice(state);
                self.report(StallKind::Stopped, message, remedy);
            }
            Some(UpdateState::Updating | UpdateState::RollbackStarted) if outdated_count == 0 => {
                let message = service::update_never_complete(update);
                self.report(StallKind::Status, message, service::next_update(command));
            }
            _ if outdated_count > 0 => {
                let message = service::outdated_tasks(outdated_count, slot_count);
                self.report(StallKind::Stopped, message, service::resume_update(command));
            }
            _ => {}
        }
    }

    /// Reports extra tasks in a slot as stuck, because the orchestrator removes them only when the
    /// service next changes.
    fn report_surplus_tasks(&mut self, tasks: &[&Task]) {
        // All tasks of a global service have slot 0, so their nodes tell them apart.
        let slots: FlatSet<(u64, Option<NodeId>)> = tasks
            .iter()
            .map(|task| match task.slot {
                0 => (0, task.node_id),
                slot => (slot, None),
            })
            .collect();

        if tasks.len() > slots.len() {
            let message = service::surplus_tasks((tasks.len() - slots.len()) as u64);
            let command = self.command_line("docker service update");
            self.report(StallKind::Stopped, message, service::next_update(command));
        }
    }

    /// Reports outdated tasks on paused nodes. The remedy names the first of those nodes.
    fn report_skipped_tasks(&mut self, tasks: &[&Task]) {
        let Some(node) = tasks.first().and_then(|task| self.node(task)) else {
            return;
        };

        let activate = CommandLine::with(
            "docker node update --availability active",
            &node_reference(self.swarm, node),
        );
        self.report(
            StallKind::Stopped,
            service::outdated_tasks_on_paused_node(&self.names(tasks)),
            service::activate_for_update(activate),
        );
    }

    /// Returns what to do about a paused update or rollback. Resuming is no advice while the new
    /// version fails: the update would pause again, and docker would forget the version that
    /// worked.
    fn paused_update_advice(&self, state: UpdateState) -> Message {
        if self.swarm.runs_now_and_then(self.service) {
            return service::ignore_early_end();
        }

        let keeps_failing = pitfalls::keeps_failing(self.swarm, self.service);
        let can_roll_back = state == UpdateState::Paused
            && self.service.previous_spec.is_some()
            && !pitfalls::is_own_predecessor(self.service);
        let roll_back = can_roll_back.then(|| self.command_line("docker service rollback"));
        let resume = self.command_line("docker service update");

        match roll_back {
            Some(roll_back) if keeps_failing => service::roll_back(roll_back),
            None if keeps_failing => service::set_working_version(),
            Some(roll_back) => service::resume_or_roll_back(resume, roll_back),
            None => service::resume_update(resume),
        }
    }

    /// Reports tasks that get no IP address because a network is full. The ingress network gets
    /// advice of its own: every node needs an address in it, so a large swarm needs a larger subnet
    /// than docker's default.
    fn find_unaddressed(&mut self) {
        let Some(network) = self.full_network else {
            return;
        };
        let lacks_address = |task: &&Task| matches!(self.reason(task), Some(Reason::NoAddress));
        let tasks: Vec<&Task> = self.tasks.iter().copied().filter(lacks_address).collect();
        if tasks.is_empty() {
            return;
        }

        let task_names = self.names(&tasks);
        let network_name = network.name();
        let subnets: Vec<&str> = network.ipam.iter().map(|ipam| &*ipam.subnet).collect();
        let subnets = subnets.join(", ");

        let message = if network.spec.ingress {
            let node_count = self.swarm.kernel.store.nodes().count() as u64;
            service::ingress_full(&task_names, network_name, &subnets, node_count)
        } else {
            service::network_full(&task_names, network_name, &subnets)
        };
        self.report(
            StallKind::NoAddress,
            message,
            larger_network_advice(network),
        );
    }

    /// Reports tasks that fit on no node, grouped by the scheduler's error. `awaited` are the tasks
    /// that an update waits for.
    fn find_unplaced(&mut self, awaited: &[TaskId]) {
        if self.tasks.iter().all(|task| self.reason(task).is_none()) {
            return;
        }

        // The groups that hold up an update sort first.
        let mut by_reason: FlatMap<(StallKind, &str), Vec<&Task>> = FlatMap::new();
        let mut forgotten = Vec::new();
        for task in self.tasks.iter().copied() {
            match self.reason(task) {
                Some(Reason::Forgotten) => forgotten.push(task),
                Some(Reason::NoNode(why)) => {
                    let kind = if awaited.contains(&task.id) {
                        StallKind::Update
                    } else {
                        StallKind::Unplaced
                    };
                    by_reason.entry((kind, why)).or_default().push(task);
                }
                // `find_unaddressed` reports the tasks without an address.
                Some(Reason::NoAddress) | None => {}
            }
        }
        self.report_forgotten(&forgotten, awaited);

        for ((kind, reason), tasks) in by_reason {
            self.report_unplaced(kind, reason, &tasks);
        }
    }

    /// Reports one or more tasks with the same scheduling error. The advice is about the first.
    fn report_unplaced(&mut self, kind: StallKind, reason: &str, tasks: &[&Task]) {
        let names = self.names(tasks);
        let first = self.swarm.kernel.store.task(tasks[0].id);
        let advice = first
            .and_then(|task| self.swarm.advice_for(task))
            .unwrap_or_else(|| service::explain_task(CommandLine::with("explain", &names[0])));

        let message = if kind == StallKind::Update {
            service::update_waits_for_room(self.update_kind(), &names, reason)
        } else {
            service::waits_for_node(&names, reason)
        };
        self.report(kind, message, advice);
    }

    /// Reports tasks that the scheduler does not try to place again.
    fn report_forgotten(&mut self, tasks: &[&Task], awaited: &[TaskId]) {
        if tasks.is_empty() {
            return;
        }
        let kind = if tasks.iter().any(|task| awaited.contains(&task.id)) {
            StallKind::Update
        } else {
            StallKind::Unplaced
        };

        // New tasks would get stuck in the same way, unless a node fits by then.
        let mut replacement = Task::clone(tasks[0]);
        replacement.spec = Arc::clone(&self.service.spec.task);
        let force =
            service::replace_unscheduled(self.command_line("docker service update --force"));
        let force = restarting_advice(self.swarm, self.service, force);
        let remedy = match self.swarm.advice_for(&Arc::new(replacement)) {
            Some(advice) => reason::first_then(advice, force),
            None => force,
        };

        // A slot can have such a task from each of several updates.
        let mut names = self.names(tasks);
        names.dedup();
        self.report(kind, service::never_scheduled(&names), remedy);
    }

    /// Returns one task for each slot, or for each node of a global service: the newest that should
    /// run, or else the newest.
    fn last_tasks(&self) -> Vec<&'s Task> {
        let mut last: FlatMap<SlotKey, &Task> = FlatMap::new();
        for task in self.tasks.iter().copied() {
            let key = match task.node_id {
                Some(node) if self.service.spec.mode.is_of_nodes() => SlotKey::Node(node),
                _ => SlotKey::Slot(task.slot),
            };
            let chosen = last.entry(key).or_insert(task);
            if (task.is_wanted(), task.id) > (chosen.is_wanted(), chosen.id) {
                *chosen = task;
            }
        }
        last.into_values().collect()
    }

    /// Reports slots whose task ended and that the restart policy does not refill. An exit code of
    /// 0 is reported too, because it does not show that the end was intended: a container that is
    /// stopped as unhealthy can exit with 0.
    fn find_not_restarted(&mut self) {
        let is_shut_down = |task: &&Task| task.desired_state == TaskState::Shutdown;
        // Return early for speed, before the constraints are parsed.
        if !self.tasks.iter().any(is_shut_down) {
            return;
        }
        let constraints = parse_constraints(&self.service.spec.task.placement.constraints);

        // Report at most as many slots as replicas are missing, because a slot that was removed by
        // scaling down can look like one that the restart policy gave up.
        let given_up: Vec<&Task> = self
            .last_tasks()
            .into_iter()
            .filter(is_shut_down)
            .filter(|task| self.is_given_up(task) && self.needs_replacement(task, &constraints))
            .take(self.missing_replica_count().unwrap_or(usize::MAX))
            .collect();
        self.report_not_restarted(&given_up);
    }

    /// Whether the service lacks a task in place of one that was shut down. A global service only
    /// does if the task's node is still eligible.
    fn needs_replacement(&self, task: &Task, constraints: &[Constraint]) -> bool {
        if self.service.spec.mode != ServiceMode::Global {
            return true;
        }
        self.node(task).is_some_and(|node| {
            node.status.state != NodeState::Down
                && node.spec.availability == Availability::Active
                && node_meets(constraints, node, &self.swarm.kernel.ids)
        })
    }

    /// Returns how many replicas have no task that should run, if the service is replicated.
    fn missing_replica_count(&self) -> Option<usize> {
        let ServiceMode::Replicated { replicas } = self.service.spec.mode else {
            return None;
        };

        let wanted_count = self.last_tasks().iter().filter(|it| it.is_wanted()).count();
        let missing_count = replicas.saturating_sub(wanted_count as u64);
        Some(usize::try_from(missing_count).unwrap_or(usize::MAX))
    }

    /// Whether the restart supervisor does not replace a task.
    fn is_given_up(&self, task: &Task) -> bool {
        let restart = restart_supervisor(self.swarm, self.service);
        restart.is_some_and(|restart| !restart.should_restart(task, self.service))
    }

    fn report_not_restarted(&mut self, tasks: &[&Task]) {
        let Some(first) = tasks.first() else { return };

        let names = self.names(tasks);
        let policy = restart_policy(first);
        let message = if self.service.spec.mode.is_job() {
            service::job_gives_up(&names, policy)
        } else {
            service::not_replaced(&names, policy)
        };

        let force = self.command_line("docker service update --force");
        let remedy = restarting_advice(self.swarm, self.service, service::force_update(force));
        self.report(StallKind::GivenUp, message, remedy);
    }

    /// Finds tasks of a job that wait for a lost node, and a job that gave up.
    fn find_unfinished_job(&mut self) {
        let iteration = self.service.job_status.map(|status| status.iteration);
        self.tasks.retain(|task| task.job_iteration == iteration);

        let is_active = |task: &&Task| task.is_wanted() && task.status.state < TaskState::Complete;
        let active: Vec<&Task> = self.tasks.iter().copied().filter(is_active).collect();
        let mut by_lost_node: FlatMap<&str, Vec<&Task>> = FlatMap::new();
        for task in &active {
            if let Some(hostname) = self.lost_node(task) {
                by_lost_node.entry(hostname).or_default().push(task);
            }
        }
        for (hostname, tasks) in by_lost_node {
            self.report(
                StallKind::Job,
                service::job_waits_for_lost_node(&self.names(&tasks), hostname),
                service::recover_or_remove_node(hostname),
            );
        }

        if active.is_empty() {
            let failed: Vec<&Task> = self
                .last_tasks()
                .into_iter()
                .filter(|task| !task.is_wanted() && task.status.state > TaskState::Complete)
                .collect();
            self.report_not_restarted(&failed);
        }
    }
}

/// Advises replacing a full network by one with a larger subnet.
fn larger_network_advice(network: &Network) -> Message {
    let name = network.name();
    if network.spec.ingress {
        let remove = CommandLine::with("echo y | docker network rm", name);
        let create = format!("docker network create -d overlay --ingress --subnet {LARGE_SUBNET}");
        service::enlarge_ingress(remove, CommandLine::with(&create, name))
    } else {
        let create = format!("docker network create -d overlay --subnet {OTHER_LARGE_SUBNET}");
        service::enlarge_network(CommandLine::with(&create, &format!("{name}-large")))
    }
}

/// The restart supervisor that replaces the tasks of a service.
pub(crate) fn restart_supervisor<'s>(
    swarm: &'s Swarm,
    service: &Service,
) -> Option<&'s RestartSupervisor> {
    let leader = &swarm.leader;
    match service.spec.mode {
        ServiceMode::Global => leader.global.as_ref().map(|part| &part.restart),
        ServiceMode::Replicated { .. } => leader.replicated.as_ref().map(|part| &part.restart),
        _ => leader.jobs.as_ref().map(|part| &part.restart),
    }
}
