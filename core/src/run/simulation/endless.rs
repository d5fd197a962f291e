//! Recognises a run in which only endless restart loops are left, so that a tool which plays many
//! runs need not watch each of them to its limit.
//!
//! Having failed often does not make a loop endless: the scheduler may yet find the one node that
//! has the image. So the cause has to hold on every node. The spec can show that in advance, or the
//! task has failed to start on each of them. Any other loop is played in full.

use super::memory_loops::{MemoryOutlook, replaceable_tasks};
use super::{End, HaltReason, Simulation};
use crate::base::collections::FlatSet;
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::{SECOND, SimTime};
use crate::node::agent::{HiddenCause, exits_everywhere, lacks_image_everywhere, may_complete};
use crate::state::context::Event;
use crate::state::model::{Service, Task, TaskState};
use crate::state::registry::memory_of;
use crate::swarm::{SLOW_LOOP_NS, Swarm};

/// A node may still refuse a task for so long after a change, as while it leaves a network.
const AFTERMATH_NS: u64 = 30 * SECOND;

impl Simulation {
    /// Returns until when the run has to go on, so that its expectations with `at: end` see a restart
    /// loop that is too slow or too new to have shown itself. None if there is no such loop.
    pub(crate) fn restart_loop_shown_at(&self) -> Option<SimTime> {
        if self.is_settled() || !self.history.world().expectations.has_any_at_end() {
            return None;
        }

        let swarm = self.swarm();
        let mut services = swarm.kernel.store.services();
        let has_hidden_loop = services.any(|service| swarm.has_hidden_loop(service));
        has_hidden_loop.then(|| self.moment().time + SLOW_LOOP_NS)
    }

    /// Whether all that is left to happen are restarts of tasks that are certain to end again.
    ///
    /// This is only true between two rounds, while each of these tasks waits for its restart delay.
    /// Tasks that run out of memory one after the other have no common rounds, and need not wait.
    pub(crate) fn has_only_endless_loops(&self) -> bool {
        let swarm = self.swarm();
        let context = &swarm.kernel;

        // Callers ask after every event, so the cheap conditions come first.
        let may_begin_round = match context.queue.peek() {
            Some((_, Event::RestartDelayOver { .. })) => true,
            Some((_, Event::ContainerStep)) => swarm.has_memory_timer(),
            _ => false,
        };
        let has_only_tasks_left = may_begin_round
            && context.queue.next_at() > Some(context.now)
            && swarm.traffic.next_at().is_none()
            && self.history.world().expectations.next_at().is_none()
            && !swarm.has_others()
            && !self.has_tolerated_violation();

        let supervisor = &self.history.world().supervisor;
        has_only_tasks_left
            && RestartActivity::of(swarm).is_some_and(|mut activity| {
                activity.proves_endless(swarm)
                    && !supervisor.has_dependents(activity.has_mounts(swarm))
            })
            // A loop that moves on to another node may make room for a pending task.
            && !context.store.tasks().any(|it| it.is_wanted() && it.node_id.is_none())
    }
}

/// What a swarm does while nothing but restart loops keeps it busy.
struct RestartActivity {
    /// The services whose tasks are waiting, starting or ending.
    services: FlatSet<ServiceId>,
    /// Whether any task does more than wait for its restart delay.
    is_mid_round: bool,
}

impl RestartActivity {
    /// Returns `None` if the swarm is busy with anything but loops that their policies do not end.
    fn of(swarm: &Swarm) -> Option<Self> {
        let context = &swarm.kernel;
        let uses_memory = context.tracks_memory;
        let mut activity = Self {
            services: FlatSet::new(),
            is_mid_round: false,
        };

        let mut expects_memory_timer = swarm.has_memory_timer();
        for event in context.queue.foreground() {
            match event {
                Event::RestartDelayOver { task, .. } => {
                    activity.add(swarm, *task)?;
                    continue;
                }
                _ if !uses_memory => return None,
                Event::ContainerStep if expects_memory_timer => expects_memory_timer = false,
                Event::AgentStep { task, .. } | Event::OldTaskTimeout { task, .. } => {
                    activity.add(swarm, *task)?;
                }
                Event::SchedulerRound
                | Event::SendAssignments { .. }
                | Event::ApplyReports
                | Event::ReapTasks => {}
                _ => return None,
            }
            activity.is_mid_round = true;
        }

        for task in swarm.warming_tasks() {
            activity.add(swarm, task.id)?;
            activity.is_mid_round = true;
        }

        // An assignment or a report that is under way does not name its task in the queue.
        if activity.is_mid_round {
            let unfinished = context
                .store
                .tasks()
                .filter(|task| task.is_wanted() && task.status.state <= TaskState::Running);
            for task in unfinished.filter(|task| !swarm.is_alive(task)) {
                activity.add(swarm, task.id)?;
            }
        }
        Some(activity)
    }

    /// Notes a busy task. Returns `None` unless its slot keeps restarting.
    fn add(&mut self, swarm: &Swarm, task: TaskId) -> Option<()> {
        let task = swarm.kernel.store.task(task)?;
        if !keeps_restarting(swarm, task) {
            return None;
        }
        self.services.insert(task.service_id?);
        Some(())
    }

    /// Whether none of the loops can end, and their later rounds show nothing new.
    fn proves_endless(&mut self, swarm: &Swarm) -> bool {
        let Some(outlook) = self.add_victims(swarm) else {
            return false;
        };

        let store = &swarm.kernel.store;
        let mut has_memory_loop = false;
        for service in self.services.iter().filter_map(|&id| store.service(id)) {
            if ends_alike_everywhere(swarm, service)
                || self.has_failed_to_start_everywhere(swarm, service)
            {
                continue;
            }
            if !outlook.keeps_killing(service) {
                return false;
            }
            has_memory_loop = true;
        }
        has_memory_loop || !self.is_mid_round
    }

    /// Whether one of the services has a mount.
    fn has_mounts(&self, swarm: &Swarm) -> bool {
        let store = &swarm.kernel.store;
        let mut services = self.services.iter().filter_map(|&id| store.service(id));
        services.any(|it| !it.spec.task.container.mounts.is_empty())
    }

    /// Whether each node that a restarting task of a service may get has failed to start it, while
    /// nothing but restarts happened. The nodes would only repeat their answers, whatever the cause.
    fn has_failed_to_start_everywhere(&self, swarm: &Swarm, service: &Service) -> bool {
        let store = &swarm.kernel.store;
        let nodes: Vec<NodeId> = if service.spec.mode.is_of_nodes() {
            let tasks = store.tasks_of_service(service.id);
            let restarting = tasks.filter(|task| task.is_wanted() && !swarm.is_alive(task));
            restarting.filter_map(|task| task.node_id).collect()
        } else {
            swarm.eligible_nodes(service).map(|node| node.id).collect()
        };
        let failed_at = nodes.into_iter().map(|node| {
            let task = swarm.task_ends.unstarted_on(service.id, node)?;
            (task.spec == service.spec.task).then_some(task.status.timestamp)
        });
        // A node without a failure comes first.
        let Some(Some(first_failed_at)) = failed_at.min() else {
            return false;
        };

        let is_restarting = |task: &Task| {
            task.status.state != TaskState::Running
                && task
                    .service_id
                    .is_some_and(|it| self.services.contains(&it))
        };
        let changed_at = store
            .tasks()
            .filter(|task| !is_restarting(task))
            .map(|task| task.status.timestamp)
            .fold(swarm.task_ends.disturbed_at, SimTime::max);
        first_failed_at >= changed_at + AFTERMATH_NS
    }

    /// Adds the services whose tasks run now, but may be killed for memory later. Returns `None` if
    /// such a kill would be something new.
    fn add_victims<'s>(&mut self, swarm: &'s Swarm) -> Option<MemoryOutlook<'s>> {
        let store = &swarm.kernel.store;
        loop {
            let outlook = MemoryOutlook::new(swarm, &self.services);
            let Some(victim) = outlook.endangered_bystanders().next() else {
                let mut services = self.services.iter().filter_map(|&id| store.service(id));
                return services
                    .all(|it| has_shown_its_loop(swarm, it))
                    .then_some(outlook);
            };

            // The victim may come to other nodes, and endanger further containers there.
            let service = store.service(victim?)?;
            if !has_shown_its_loop(swarm, service) || !self.services.insert(service.id) {
                return None;
            }
        }
    }
}

/// Whether the slot of a task is in a restart loop that its restart policy does not end.
fn keeps_restarting(swarm: &Swarm, task: &Task) -> bool {
    let Some(service) = task
        .service_id
        .and_then(|it| swarm.kernel.store.service(it))
    else {
        return false;
    };
    let policy = task.spec.restart.unwrap_or_default();
    let has_unlimited_restarts = !service.spec.mode.is_job() && policy.max_attempts == 0;

    has_unlimited_restarts && task.spec == service.spec.task && is_in_steady_loop(swarm, task)
}

/// Whether a slot of a service keeps restarting. With a leak, which ends every task, all have to.
fn has_shown_its_loop(swarm: &Swarm, service: &Service) -> bool {
    let stated = memory_of(&swarm.kernel, &service.spec.task);
    if stated.is_some_and(|it| it.leak_bytes_per_second() > 0) {
        return replaceable_tasks(swarm, service).all(|task| keeps_restarting(swarm, task));
    }

    let mut tasks = swarm.kernel.store.tasks_of_service(service.id);
    tasks.any(|task| keeps_restarting(swarm, task))
}

/// Whether enough earlier attempts of a task have ended, with the restart delay between them.
fn is_in_steady_loop(swarm: &Swarm, task: &Task) -> bool {
    let Some(attempts) = swarm.task_ends.repeated_attempts(task) else {
        return false;
    };

    // The first attempt had no delay, and falsifies the reported interval until it is forgotten.
    let delay_ns = task.spec.restart.unwrap_or_default().delay_ns;
    // A start-first update of a failing task leaves two loops in its slot, which take turns.
    let slot_tasks = task
        .service_id
        .into_iter()
        .flat_map(|service| swarm.kernel.store.tasks_of_slot(service, task.slot_key()));
    let loop_count = slot_tasks
        .filter(|it| it.is_wanted() && it.spec_version == task.spec_version)
        .count();

    let mut rounds = attempts.iter().zip(attempts.iter().skip(loop_count.max(1)));
    rounds.all(|(earlier, later)| later.meta.created_at.since(earlier.meta.created_at) >= delay_ns)
}

/// Whether the tasks of a service end on every node, and moving to another one shows nothing new.
fn ends_alike_everywhere(swarm: &Swarm, service: &Service) -> bool {
    let context = &swarm.kernel;
    let spec = &service.spec.task;
    if lacks_image_everywhere(context, spec) {
        return true;
    }

    // A process that a full node has cut short so far may yet reach a regular end.
    let mut ends = swarm.task_ends.of_service(service.id);
    let was_cut_short = ends.any(|end| matches!(end.hidden_cause, Some(HiddenCause::NodeFull(_))));
    if was_cut_short && may_complete(context, spec) {
        return false;
    }

    // A process with mounts leaves its data behind when its loop moves on to another node.
    spec.container.mounts.is_empty() && exits_everywhere(context, spec)
}

/// Ends a run early if only endless restart loops are left.
pub(crate) struct LoopCutoff {
    earliest: SimTime,
    is_endless: bool,
}

impl LoopCutoff {
    /// The loops are played at least until `earliest`.
    pub(crate) const fn new(earliest: SimTime) -> Self {
        Self {
            earliest,
            is_endless: false,
        }
    }

    /// Like [`Simulation::run_events`], for a run without `until`.
    pub(crate) fn run_events(&mut self, run: &mut Simulation, count: u64) -> Option<End> {
        let mut limit = run.limit_after(count);
        run.run_while(limit, |run| {
            self.is_endless = self.is_endless || run.has_only_endless_loops();
            !self.is_endless && !run.is_quiet()
        });

        if self.is_endless {
            limit.until = limit.until.min(self.earliest.max(run.moment().time));
            if run.run_while(limit, |_| true) == HaltReason::TimeLimit {
                run.finish();
                return Some(End::Overtime);
            }
        }
        // The run is not over, or has reached one of the usual ends.
        run.run_events(0)
    }
}
