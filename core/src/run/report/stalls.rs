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
use crate::state::message::{CommandLine, Message, UpdateKind, reason, service};
use crate::state::model::{
    Availability, Network, Node, NodeState, Service, ServiceMode, SlotKey, Task, TaskState,
    UpdateState,
};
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
        let lines = simulation.waiting_lines();
        stalls.extend(lines.map(|(node, line)| {
            let message = service::line_waits(CommandLine::typed(line)).masked(simulation.mask());
            Stall::new(StallKind::Line, node, message, service::interrupt())
        }));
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
pub fn unplaced(swarm: &Swarm, service: &Service) -> Vec<(String, String)> {
    let mut tasks = swarm.kernel.store.tasks_of_service(service.id);
    if tasks.all(|task| task.status.state != TaskState::Pending) {
        return Vec::new();
    }
    let look = StallFinder::at(swarm, service);
    let tasks = look.tasks.iter().filter_map(|task| {
        let why = match look.reason(task)? {
            Reason::NoNode(why) => why.to_owned(),
            Reason::Forgotten => FORGOTTEN.to_owned(),
            Reason::NoAddress => return None,
        };
        Some((look.name(task), why))
    });
    tasks.collect()
}

/// Returns the updates and tasks of a service that are stuck until an operator acts, followed by
/// its surprising but by-design behaviours.
pub fn of_service(swarm: &Swarm, service: &Service) -> Vec<Stall> {
    let mut look = StallFinder::at(swarm, service);
    look.find_unaddressed();
    if service.spec.mode.is_job() {
        look.find_unplaced(&[]);
        look.find_unfinished_job();
    } else {
        let awaited = look.find_updates();
        look.find_unplaced(&awaited);
        look.find_not_restarted();
    }
    look.found.extend(pitfalls::of_service(swarm, service));
    let stalls = look.found.into_iter().map(|it| {
        let remedy = possible_remedy(swarm, it.remedy);
        Stall::new(it.kind, &it.subject, it.message, remedy)
    });
    stalls.collect()
}

/// Returns a remedy that needs the managers, or else what has to come first if they have lost their
/// quorum.
pub(crate) fn possible_remedy(swarm: &Swarm, remedy: Message) -> Message {
    Quorum::lost(swarm).map_or(remedy, |_| service::restore_quorum())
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
    full: Option<&'s Network>,
    found: Vec<Stall>,
}

impl<'s> StallFinder<'s> {
    fn at(swarm: &'s Swarm, service: &'s Service) -> Self {
        let store = &swarm.kernel.store;
        let tasks: Vec<&Task> = (store.tasks_of_service(service.id))
            .map(|task| &**task)
            .collect();
        let has_new = tasks.iter().any(|task| task.status.state == TaskState::New);
        let allocator = swarm.leader.allocator.as_ref().filter(|_| has_new);
        let full = allocator.and_then(|allocator| allocator.full_network(service));
        Self {
            swarm,
            service,
            tasks,
            full: full.and_then(|network| store.network(network).map(|network| &**network)),
            found: Vec::new(),
        }
    }

    /// Returns why a task waits for a node, if it does.
    fn reason(&self, task: &'s Task) -> Option<Reason<'s>> {
        let scheduler = self.swarm.leader.scheduler.as_ref();
        match task.status.state {
            _ if !task.is_wanted() => None,
            TaskState::New => self.full.map(|_| Reason::NoAddress),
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

    fn say(&mut self, kind: StallKind, message: Message, remedy: Message) {
        let stall = Stall::new(kind, self.service.name(), message, remedy);
        self.found.push(stall);
    }

    /// Returns a command about the service: `docker service update web`.
    fn line(&self, command: &str) -> CommandLine {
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

    /// Finds updates that cannot continue or that stopped early. Returns the tasks that an update
    /// in progress waits for.
    fn find_updates(&mut self) -> Vec<TaskId> {
        let Some(updates) = self.swarm.updates(self.service) else {
            return Vec::new();
        };
        let Some(awaited) = updates.awaited(self.service.id) else {
            self.find_stopped_update();
            return Vec::new();
        };
        let is_there = |id: &TaskId| self.tasks.iter().any(|task| task.id == *id);
        if !awaited.iter().all(is_there) {
            let update = self.update_kind();
            self.say(
                StallKind::Update,
                service::update_waits_for_removed_task(update),
                service::change_service(update),
            );
        }
        for &id in &awaited {
            let task = self.tasks.iter().copied().find(|task| task.id == id);
            let Some(task) = task.filter(|task| task.status.state < TaskState::Running) else {
                continue;
            };
            if let Some(hostname) = self.lost_node(task) {
                let update = self.update_kind();
                self.say(
                    StallKind::Update,
                    service::update_waits_for_lost_node(update, &self.name(task), hostname),
                    service::recover_or_change_service(hostname, update),
                );
            }
        }
        awaited
    }

    fn update_kind(&self) -> UpdateKind {
        let status = self.service.update_status.as_ref();
        match status.map(|status| status.state) {
            Some(UpdateState::RollbackStarted | UpdateState::RollbackPaused) => {
                UpdateKind::Rollback
            }
            _ => UpdateKind::Update,
        }
    }

    /// Whether the last update, if any, has completed, and each slot has at most one task that
    /// should run, with the current spec.
    fn is_up_to_date(&self) -> bool {
        let (context, own) = (&self.swarm.kernel, self.service);
        let state = own.update_status.as_ref().map(|status| status.state);
        let mut wanted =
            (self.tasks.iter()).filter(|task| task.desired_state <= TaskState::Running);
        // The tasks are sorted by slot, so comparing each with the one before finds two tasks in
        // one slot.
        let mut last_slot = None;
        matches!(
            state,
            None | Some(UpdateState::Completed | UpdateState::RollbackCompleted)
        ) && wanted.all(|task| {
            last_slot.replace(task.slot_key()) != Some(task.slot_key())
                && !is_task_dirty(&context.store, &context.ids, own, task)
        })
    }

    /// Reports an update that is no longer in progress but has not completed, and any tasks that it
    /// left behind.
    fn find_stopped_update(&mut self) {
        // Return early for speed. A search checks every service after each run, and nearly all are
        // up to date.
        if self.is_up_to_date() {
            return;
        }
        let (store, ids) = (&self.swarm.kernel.store, &self.swarm.kernel.ids);
        let own = self.service;
        let wanted = self.tasks.iter().copied();
        let wanted: Vec<&Task> = wanted
            .filter(|task| task.desired_state <= TaskState::Running)
            .collect();
        let old = wanted.iter().copied();
        let old = old.filter(|task| is_task_dirty(store, ids, own, task));
        // Updates of global services skip paused nodes, so outdated tasks on those nodes are
        // reported separately.
        let is_kept = |task: &Task| {
            let node = self.node(task);
            own.spec.mode == ServiceMode::Global
                && node.is_some_and(|node| node.spec.availability == Availability::Pause)
        };
        let (kept, old): (Vec<&Task>, Vec<&Task>) = old.partition(|task| is_kept(task));
        let (left, total) = (old.len() as u64, self.last_tasks().len() as u64);
        let update = self.update_kind();
        let next = self.line("docker service update");
        let paused = match left {
            0 => service::update_paused_at_end(update),
            _ => service::update_paused(update, left, total),
        };
        match own.update_status.as_ref().map(|status| status.state) {
            Some(state @ (UpdateState::Paused | UpdateState::RollbackPaused)) => {
                let remedy = self.paused_update_advice(state);
                self.say(StallKind::Stopped, paused, remedy);
            }
            Some(UpdateState::Updating | UpdateState::RollbackStarted) if old.is_empty() => {
                let message = service::update_never_complete(update);
                self.say(StallKind::Status, message, service::next_update(next));
            }
            _ if !old.is_empty() => {
                let message = service::outdated_tasks(left, total);
                self.say(StallKind::Stopped, message, service::resume_update(next));
            }
            _ => {}
        }
        // Report extra tasks in a slot as stuck, because the orchestrator removes them only when
        // the service next changes.
        let places: FlatSet<(u64, Option<NodeId>)> = wanted
            .iter()
            .map(|task| (task.slot, task.node_id.filter(|_| task.slot == 0)))
            .collect();
        if wanted.len() > places.len() {
            let surplus = service::surplus_tasks((wanted.len() - places.len()) as u64);
            let next = self.line("docker service update");
            self.say(StallKind::Stopped, surplus, service::next_update(next));
        }
        if let Some(node) = kept.first().and_then(|task| self.node(task)) {
            let activate = "docker node update --availability active";
            let activate = CommandLine::with(activate, &node_reference(self.swarm, node));
            self.say(
                StallKind::Stopped,
                service::outdated_tasks_on_paused_node(&self.names(&kept)),
                service::activate_for_update(activate),
            );
        }
    }

    /// Returns what to do about a paused update or rollback. Resuming is no advice while the new
    /// version fails: the update would pause again, and docker would forget the version that
    /// worked.
    fn paused_update_advice(&self, state: UpdateState) -> Message {
        let (own, resume) = (self.service, self.line("docker service update"));
        let roll_back = (state == UpdateState::Paused
            && own.previous_spec.is_some()
            && !pitfalls::is_own_predecessor(own))
        .then(|| self.line("docker service rollback"));
        match (pitfalls::keeps_failing(self.swarm, own), roll_back) {
            _ if self.swarm.runs_now_and_then(own) => service::ignore_early_end(),
            (true, Some(roll_back)) => service::roll_back(roll_back),
            (true, None) => service::set_working_version(),
            (false, Some(roll_back)) => service::resume_or_roll_back(resume, roll_back),
            (false, None) => service::resume_update(resume),
        }
    }

    /// Reports tasks that get no IP address because a network is full. The ingress network gets
    /// advice of its own: every node needs an address in it, so a large swarm needs a larger subnet
    /// than docker's default.
    fn find_unaddressed(&mut self) {
        let Some(network) = self.full else {
            return;
        };
        let waits = |task: &&Task| matches!(self.reason(task), Some(Reason::NoAddress));
        let tasks: Vec<&Task> = self.tasks.iter().copied().filter(waits).collect();
        if tasks.is_empty() {
            return;
        }
        let (names, name) = (self.names(&tasks), network.name());
        let subnets: Vec<&str> = network.ipam.iter().map(|ipam| &*ipam.subnet).collect();
        let subnets = subnets.join(", ");
        let (message, remedy) = if network.spec.ingress {
            let nodes = self.swarm.kernel.store.nodes().count() as u64;
            let remove = CommandLine::with("echo y | docker network rm", name);
            let create =
                format!("docker network create -d overlay --ingress --subnet {LARGE_SUBNET}");
            (
                service::ingress_full(&names, name, &subnets, nodes),
                service::enlarge_ingress(remove, CommandLine::with(&create, name)),
            )
        } else {
            let create = format!("docker network create -d overlay --subnet {OTHER_LARGE_SUBNET}");
            let create = CommandLine::with(&create, &format!("{name}-large"));
            (
                service::network_full(&names, name, &subnets),
                service::enlarge_network(create),
            )
        };
        self.say(StallKind::NoAddress, message, remedy);
    }

    /// Finds tasks that fit on no node, grouped by the scheduler's error.
    fn find_unplaced(&mut self, awaited: &[TaskId]) {
        if self.tasks.iter().all(|task| self.reason(task).is_none()) {
            return;
        }
        let mut by_reason: FlatMap<(bool, &str), Vec<&Task>> = FlatMap::new();
        let mut forgotten = Vec::new();
        for task in self.tasks.iter().copied() {
            match self.reason(task) {
                Some(Reason::Forgotten) => forgotten.push(task),
                Some(Reason::NoNode(why)) => {
                    let is_awaited = awaited.contains(&task.id);
                    by_reason.entry((!is_awaited, why)).or_default().push(task);
                }
                _ => {}
            }
        }
        self.report_forgotten(&forgotten, awaited);
        for ((is_alone, reason), tasks) in by_reason {
            let names = self.names(&tasks);
            let first = self.swarm.kernel.store.task(tasks[0].id);
            let advice = first
                .and_then(|task| self.swarm.advice_for(task))
                .unwrap_or_else(|| service::explain_task(CommandLine::with("explain", &names[0])));

            if is_alone {
                self.say(
                    StallKind::Unplaced,
                    service::waits_for_node(&names, reason),
                    advice,
                );
            } else {
                self.say(
                    StallKind::Update,
                    service::update_waits_for_room(self.update_kind(), &names, reason),
                    advice,
                );
            }
        }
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
        let force = service::replace_unscheduled(self.line("docker service update --force"));
        let remedy = match self.swarm.advice_for(&Arc::new(replacement)) {
            Some(advice) => reason::first_then(advice, force),
            None => force,
        };
        self.say(kind, service::never_scheduled(&self.names(tasks)), remedy);
    }

    /// Returns one task for each slot, or for each node of a global service: the newest that should
    /// run, or else the newest.
    fn last_tasks(&self) -> Vec<&'s Task> {
        let mut last: FlatMap<SlotKey, &Task> = FlatMap::new();
        for task in self.tasks.iter().copied() {
            let key = match task
                .node_id
                .filter(|_| self.service.spec.mode.is_of_nodes())
            {
                Some(node) => SlotKey::Node(node),
                None => SlotKey::Slot(task.slot),
            };
            let place = last.entry(key).or_insert(task);
            if (task.is_wanted(), task.id) > (place.is_wanted(), place.id) {
                *place = task;
            }
        }
        last.into_values().collect()
    }

    /// Reports slots whose task ended and that the restart policy does not refill. An exit code of
    /// 0 is reported too, because it does not show that the end was intended: a container that is
    /// stopped as unhealthy can exit with 0.
    fn find_not_restarted(&mut self) {
        if (self.tasks.iter()).all(|task| task.desired_state != TaskState::Shutdown) {
            return;
        }
        let constraints = parse_constraints(&self.service.spec.task.placement.constraints);
        let may_run = |task: &Task| {
            let node = self.node(task);
            self.service.spec.mode != ServiceMode::Global
                || node.is_some_and(|node| {
                    node.status.state != NodeState::Down
                        && node.spec.availability == Availability::Active
                        && node_meets(&constraints, node, &self.swarm.kernel.ids)
                })
        };
        let last = self.last_tasks().into_iter();
        let last = last.filter(|task| task.desired_state == TaskState::Shutdown);
        // Report at most as many slots as replicas are missing, because a slot that was removed by
        // scaling down can look like one that the restart policy gave up.
        let missing = match self.service.spec.mode {
            ServiceMode::Replicated { replicas } => {
                let wanted = self
                    .last_tasks()
                    .into_iter()
                    .filter(|task| task.is_wanted());
                replicas.saturating_sub(wanted.count() as u64)
            }
            _ => u64::MAX,
        };
        let lost = last.filter(|task| self.is_given_up(task) && may_run(task));
        let lost: Vec<&Task> = lost
            .take(usize::try_from(missing).unwrap_or(usize::MAX))
            .collect();
        self.report_not_restarted(&lost);
    }

    /// Whether the restart supervisor does not replace a task.
    fn is_given_up(&self, task: &Task) -> bool {
        let restart = restart_supervisor(self.swarm, self.service);
        restart.is_some_and(|restart| !restart.should_restart(task, self.service))
    }

    fn report_not_restarted(&mut self, tasks: &[&Task]) {
        let Some(first) = tasks.first() else { return };
        let (names, policy) = (self.names(tasks), restart_policy(first));
        let message = if self.service.spec.mode.is_job() {
            service::job_gives_up(&names, policy)
        } else {
            service::not_replaced(&names, policy)
        };
        let force = self.line("docker service update --force");
        self.say(StallKind::GivenUp, message, service::force_update(force));
    }

    /// Finds tasks of a job that wait for a lost node, and a job that gave up.
    fn find_unfinished_job(&mut self) {
        let iteration = self.service.job_status.map(|status| status.iteration);
        self.tasks.retain(|task| task.job_iteration == iteration);
        let is_active = |task: &&Task| task.is_wanted() && task.status.state < TaskState::Complete;
        let active: Vec<&Task> = self.tasks.iter().copied().filter(is_active).collect();
        let mut by_node: FlatMap<&str, Vec<&Task>> = FlatMap::new();
        for task in &active {
            if let Some(hostname) = self.lost_node(task) {
                by_node.entry(hostname).or_default().push(task);
            }
        }
        for (hostname, tasks) in by_node {
            self.say(
                StallKind::Job,
                service::job_waits_for_lost_node(&self.names(&tasks), hostname),
                service::recover_or_remove_node(hostname),
            );
        }
        if active.is_empty() {
            let last = self.last_tasks().into_iter();
            let failed: Vec<&Task> = last
                .filter(|task| !task.is_wanted() && task.status.state > TaskState::Complete)
                .collect();
            self.report_not_restarted(&failed);
        }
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
