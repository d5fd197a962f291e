//! The components of the leading manager (`manager/manager.go` becomeLeader).

use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::manager::allocator::Allocator;
use crate::manager::csi::VolumeManager;
use crate::manager::dispatcher::{Dispatcher, NextHeartbeat};
use crate::manager::orchestrator::global::GlobalOrchestrator;
use crate::manager::orchestrator::jobs::JobsOrchestrator;
use crate::manager::orchestrator::replicated::ReplicatedOrchestrator;
use crate::manager::orchestrator::restart::RestartSupervisor;
use crate::manager::orchestrator::task_reaper::TaskReaper;
use crate::manager::orchestrator::update::UpdateSupervisor;
use crate::manager::orchestrator::{constraint_enforcer, volume_enforcer};
use crate::manager::scheduler::Scheduler;
use crate::state::chance::{ChoiceSubject, RaceImpact, race};
use crate::state::context::{Context, Event};
use crate::state::engine::{Assignments, StatusReport};
use crate::state::model::TaskState;
use crate::state::store::{Change, Commit, Delta};

/// The leader's components; each is absent if the run disables it. As upstream, everything they
/// know beyond the store is lost with them.
#[derive(Clone, Debug)]
pub struct Leader {
    /// Allocates network resources for new tasks.
    pub allocator: Option<Allocator>,
    /// Assigns tasks to nodes.
    pub scheduler: Option<Scheduler>,
    /// Deletes old tasks.
    pub reaper: Option<TaskReaper>,
    /// Manages replicated services.
    pub replicated: Option<ReplicatedOrchestrator>,
    /// Manages jobs.
    pub jobs: Option<JobsOrchestrator>,
    /// Manages global services.
    pub global: Option<GlobalOrchestrator>,
    /// Sends assignments to agents and writes their reports.
    pub dispatcher: Option<Dispatcher>,
    /// Manages cluster volumes through their CSI plugins.
    pub volumes: Option<VolumeManager>,
}

impl Leader {
    /// No components: the cluster has no leader.
    pub fn none() -> Self {
        Self {
            allocator: None,
            scheduler: None,
            reaper: None,
            replicated: None,
            jobs: None,
            global: None,
            dispatcher: None,
            volumes: None,
        }
    }

    /// Builds all components from the store.
    pub fn start(context: &mut Context) -> Self {
        let enabled = context.settings.components;
        if enabled.orchestrators {
            constraint_enforcer::start(context);
            volume_enforcer::start(context);
        }
        Self::trusting(context)
    }

    /// As [`Self::start`], for tasks that run on nodes that could not take them now: they are left
    /// alone until their node changes.
    pub(super) fn trusting(context: &mut Context) -> Self {
        let enabled = context.settings.components;
        Self {
            replicated: enabled
                .orchestrators
                .then(|| ReplicatedOrchestrator::start(context)),
            jobs: enabled
                .orchestrators
                .then(|| JobsOrchestrator::start(context)),
            global: enabled
                .orchestrators
                .then(|| GlobalOrchestrator::start(context)),
            reaper: enabled.reaper.then(|| TaskReaper::start(context)),
            scheduler: enabled.scheduler.then(|| Scheduler::start(context)),
            allocator: enabled.allocator.then(|| Allocator::start(context)),
            dispatcher: enabled.agents.then(|| Dispatcher::start(context)),
            volumes: enabled.agents.then(|| VolumeManager::start(context)),
        }
    }

    /// Cancels the components' timers before they are dropped.
    pub fn stop(&mut self, context: &mut Context) {
        for restart in self.restart_supervisors() {
            restart.stop(&mut context.queue);
        }
        for (_, updates) in self.update_supervisors() {
            updates.stop(&mut context.queue);
        }
        if let Some(reaper) = &mut self.reaper {
            reaper.stop(context);
        }
        if let Some(volumes) = &mut self.volumes {
            volumes.stop(context);
        }
    }

    /// All restart supervisors. A delayed start belongs to exactly one of them.
    fn restart_supervisors(&mut self) -> impl Iterator<Item = &mut RestartSupervisor> {
        let replicated = self.replicated.iter_mut().map(|part| &mut part.restart);
        let jobs = self.jobs.iter_mut().map(|part| &mut part.restart);
        let global = self.global.iter_mut().map(|part| &mut part.restart);
        replicated.chain(jobs).chain(global)
    }

    /// All update supervisors, each with the restart supervisor of its orchestrator. An update
    /// belongs to exactly one of them.
    fn update_supervisors(
        &mut self,
    ) -> impl Iterator<Item = (&mut RestartSupervisor, &mut UpdateSupervisor)> {
        let replicated = self
            .replicated
            .iter_mut()
            .map(|part| (&mut part.restart, &mut part.updates));
        let global = self
            .global
            .iter_mut()
            .map(|part| (&mut part.restart, &mut part.updates));
        replicated.chain(global)
    }

    /// Resumes update workers that waited for a delayed start.
    fn advance_updates(&mut self, context: &mut Context) {
        for (restart, updates) in self.update_supervisors() {
            updates.advance(context, restart);
        }
    }

    /// Passes a committed transaction to every component in turn.
    pub(crate) fn on_commit(&mut self, context: &mut Context, commit: &Commit) {
        self.react(context, commit);
        self.dispatch(context, commit);
    }

    /// Passes a committed transaction to the components that may write in response.
    pub(super) fn react(&mut self, context: &mut Context, commit: &Commit) {
        // Upstream's components run concurrently. If a later commit has changed the node of a new
        // task, the enforcer may check that node before the allocator gets to the task.
        let has_later_commits = !context.store.is_quiet();
        if context.settings.components.orchestrators && has_later_commits {
            for change in &commit.changes {
                constraint_enforcer::overtake_allocator(context, change);
            }
        }

        if let Some(allocator) = &mut self.allocator {
            for change in &commit.changes {
                allocator.on_change(change);
            }
            allocator.on_commit(context);
        }

        if let Some(scheduler) = &mut self.scheduler {
            for change in &commit.changes {
                scheduler.on_change(change, context.now);
            }
            scheduler.on_commit(context);
        }

        if context.settings.components.orchestrators {
            for change in &commit.changes {
                constraint_enforcer::on_change(context, change);
            }
            for change in &commit.changes {
                volume_enforcer::on_change(context, change);
            }
        }

        if let Some(reaper) = &mut self.reaper {
            for change in &commit.changes {
                reaper.on_change(change);
            }
            reaper.on_commit(context);
        }

        self.orchestrate(context, commit);
    }

    /// Passes a committed transaction to the orchestrators.
    fn orchestrate(&mut self, context: &mut Context, commit: &Commit) {
        if let Some(replicated) = &mut self.replicated {
            for change in &commit.changes {
                replicated.on_change(context, change);
            }
            if replicated.updates.is_busy() && counts_failure_first(context, &commit.changes) {
                replicated.watch_updates(context, &commit.changes);
            }
            replicated.on_commit(context);
            replicated.watch_updates(context, &commit.changes);
        }

        if let Some(jobs) = &mut self.jobs {
            for change in &commit.changes {
                jobs.on_change(context, change);
            }
        }

        if let Some(global) = &mut self.global {
            for change in &commit.changes {
                global.on_change(context, change);
            }
            global.watch_updates(context, &commit.changes);
        }
    }

    /// Passes a committed transaction to the components that talk to nodes and plugins.
    pub(super) fn dispatch(&mut self, context: &mut Context, commit: &Commit) {
        if let Some(dispatcher) = &mut self.dispatcher {
            for change in &commit.changes {
                dispatcher.on_change(context, change);
            }
        }
        if let Some(volumes) = &mut self.volumes {
            for change in &commit.changes {
                volumes.on_change(context, change);
            }
        }
    }

    /// Routes a timer to its component. Timers of restarts and updates go to all supervisors, and
    /// only the one that has set them reacts.
    pub(crate) fn on_timer(&mut self, context: &mut Context, event: &Event) {
        match *event {
            Event::SchedulerRound => {
                if let Some(scheduler) = &mut self.scheduler {
                    scheduler.on_timer(context);
                }
            }
            Event::ReapTasks => {
                if let Some(reaper) = &mut self.reaper {
                    reaper.on_timer(context);
                }
            }
            Event::RestartDelayOver { task, generation } => {
                for restart in self.restart_supervisors() {
                    restart.on_delay_over(context, task, generation);
                }
                self.advance_updates(context);
            }
            Event::OldTaskTimeout { task, generation } => {
                for restart in self.restart_supervisors() {
                    restart.on_old_task_timeout(context, task, generation);
                }
                self.advance_updates(context);
            }
            Event::UpdateDelayOver { service, worker } => {
                for (restart, updates) in self.update_supervisors() {
                    updates.on_delay_over(context, restart, service, worker);
                }
            }
            Event::UpdateMonitorOver { service } => {
                for (_, updates) in self.update_supervisors() {
                    updates.on_monitor_over(context, service);
                }
            }
            Event::PluginDone { volume } => {
                if let Some(volumes) = &mut self.volumes {
                    volumes.on_done(context, volume);
                }
            }
            Event::ApplyReports => {
                if let Some(dispatcher) = &mut self.dispatcher {
                    dispatcher.on_timer(context);
                }
            }
            Event::NodeSilent { node } => {
                if let Some(dispatcher) = &mut self.dispatcher {
                    dispatcher.on_silent(context, node);
                }
            }
            Event::OrphanTasks { node } => {
                if let Some(dispatcher) = &mut self.dispatcher {
                    dispatcher.on_orphan_timeout(context, node);
                }
            }
            // These events are not timers of the leader's components.
            Event::Raft(_)
            | Event::SendAssignments { .. }
            | Event::AssignmentsArrive { .. }
            | Event::ReportsArrive { .. }
            | Event::NodeBooted { .. }
            | Event::AgentRegisters { .. }
            | Event::ManagerStarts { .. }
            | Event::CheckRole { .. }
            | Event::CheckCertificates
            | Event::NewCertificate { .. }
            | Event::AgentStep { .. }
            | Event::ScenarioStep { .. }
            | Event::ContainerStep
            | Event::PollProcess { .. } => {}
        }
    }

    /// The assignment changes that are due to be sent to a node.
    pub(crate) fn take_assignments(
        &mut self,
        context: &mut Context,
        node: NodeId,
    ) -> Option<Assignments> {
        self.dispatcher.as_mut()?.take_assignments(context, node)
    }

    /// Starts the heartbeat timeout of a node that lost contact. `round_trip_ns` is the extra
    /// latency of its link.
    pub fn lose(&mut self, context: &mut Context, node: NodeId, round_trip_ns: u64) {
        self.start_heartbeat_timeout(context, node, round_trip_ns);
    }

    /// Like [`Self::lose`], and returns when the node sends the heartbeat that fails.
    pub(super) fn start_heartbeat_timeout(
        &mut self,
        context: &mut Context,
        node: NodeId,
        round_trip_ns: u64,
    ) -> Option<NextHeartbeat> {
        Some(
            self.dispatcher
                .as_mut()?
                .start_heartbeat_timeout(context, node, round_trip_ns),
        )
    }

    /// When a node is marked DOWN unless it starts a session.
    pub(super) fn deadline_of(&self, context: &Context, node: NodeId) -> Option<SimTime> {
        self.dispatcher.as_ref()?.deadline_of(context, node)
    }

    /// Cancels the timeout of a node that is back. False if it was already marked DOWN.
    pub fn resume(&mut self, context: &mut Context, node: NodeId) -> bool {
        let dispatcher = self.dispatcher.as_mut();
        dispatcher.is_some_and(|dispatcher| dispatcher.resume(context, node))
    }

    /// Starts the timeouts of all nodes after a leader election.
    pub(crate) fn take_over(&mut self, context: &mut Context) {
        if let Some(dispatcher) = &mut self.dispatcher {
            dispatcher.take_over(context);
        }
    }

    /// Registers a node's session and returns its full assignment set.
    pub fn register(&mut self, context: &mut Context, node: NodeId) -> Option<Assignments> {
        Some(self.dispatcher.as_mut()?.register(context, node))
    }

    /// The full assignment set of a node whose session goes on.
    pub(crate) fn all_assignments(
        &mut self,
        context: &Context,
        node: NodeId,
    ) -> Option<Assignments> {
        Some(self.dispatcher.as_mut()?.all_assignments(context, node))
    }

    /// Accepts status reports from an agent.
    pub fn report(&mut self, context: &mut Context, reports: Vec<StatusReport>) {
        if let Some(dispatcher) = &mut self.dispatcher {
            dispatcher.report(context, reports);
        }
    }
}

/// Whether an update counts a failure before the failed task is replaced. Upstream, the two race.
fn counts_failure_first(context: &mut Context, changes: &[Change]) -> bool {
    if let Some(followed) = &context.followed {
        return followed.judges_first(&context.store, changes);
    }

    let (mut chooser, _) = context.chooser();
    changes.iter().any(|change| {
        let Change::Task(Delta::Updated { new: task, .. }) = change else {
            return false;
        };
        let has_failed =
            task.status.state > TaskState::Running && task.desired_state <= TaskState::Running;
        let subject = ChoiceSubject::Task(task);
        has_failed
            && chooser.is_upset(
                &race::FAILURE_ORDER,
                subject,
                task.id.0,
                RaceImpact::Incidental,
            )
    })
}
