//! What engines do by themselves: they run the commands and health checks of containers. For
//! standalone ones they also clean up, apply restart policies, and follow the power of their
//! machines.
//!
//! A step is *awaited* if the simulation does not count as settled before it has happened. Steps
//! that repeat forever, such as those of a crash loop, are not.
//!
//! Upstream: moby `daemon/monitor.go`, `daemon/daemon.go` (restore, Shutdown). Not modelled:
//! `live-restore`.

use std::sync::Arc;

use super::lifecycle::{AnonymousVolumes, destroy, launch, release, stop_settings};
use super::processes::{ContainerProcesses, ProcessWakes};
use crate::base::collections::{BTreeMap, BTreeSet, FlatMap, FlatSet};
use crate::base::ids::{NodeId, TaskId};
use crate::base::kernel::Timer;
use crate::base::time::SimTime;
use crate::docker::daemon::NO_NODE;
use crate::docker::daemon::runner::{Ambience, ContainerSite, Wake};
use crate::node::agent::{ContainerEvent, EngineState, Phase, Standalone, UNSEEN};
use crate::shell::Process;
use crate::state::context::{Context, Event};
use crate::swarm::Swarm;

/// Runs the containers of all machines. After an event it looks only at those that the event
/// can concern.
#[derive(Clone, Debug, Default)]
pub(crate) struct Supervisor {
    watched: BTreeMap<TaskId, Arc<SupervisedContainer>>,
    /// The timers of the watched containers, by time.
    alarms: BTreeSet<(SimTime, TaskId)>,
    /// The containers that depend on more than their own state and timer.
    polled: FlatSet<TaskId>,
    /// The containers that wait for a change of their mounts.
    on_files: BTreeSet<TaskId>,
    /// The containers that wait for a change of the network.
    on_network: BTreeSet<TaskId>,
    ambience: Ambience,
    /// [`Context::edit_count`] at the last look.
    edit_count: u64,
    /// The machines with containers as they were at the last look, by hostname.
    machines: FlatMap<String, SupervisedMachine>,
    /// The machines outside of a swarm whose engines shut down, and start again once their
    /// containers have stopped.
    restarting: FlatSet<String>,
    /// The machines outside of a swarm whose engines stay off.
    stopped: FlatSet<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct SupervisedMachine {
    node: NodeId,
    engine: EngineState,
}

/// The next step of a container.
#[derive(Clone, Copy, Debug)]
struct ContainerAlarm {
    timer: Timer,
    /// Whether a run waits for the step.
    is_awaited: bool,
}

#[derive(Clone, Debug, Default)]
struct SupervisedContainer {
    processes: Option<ContainerProcesses>,
    /// The node of its task, if it has one.
    node: Option<NodeId>,
    /// The state of its engine at the last step.
    engine: EngineState,
    alarm: Option<ContainerAlarm>,
    /// Whether the next step of its main process is awaited.
    is_main_awaited: bool,
}

impl Supervisor {
    /// Whether there is any container to run.
    pub(crate) fn has_work(&self, swarm: &Swarm) -> bool {
        !self.watched.is_empty()
            || !swarm.standalones().is_empty()
            || !swarm.kernel.container_news.tasks.is_empty()
    }

    /// Whether a command or a health check depends on other containers by the network. Shared files
    /// count too if those containers have mounts, without which they cannot write any.
    pub(crate) fn has_dependents(&self, have_mounts: bool) -> bool {
        let has_file_readers = have_mounts && !self.on_files.is_empty();
        has_file_readers || !self.on_network.is_empty() || !self.polled.is_empty()
    }

    /// Starts a process that nothing waits for.
    pub(crate) fn detach(&mut self, swarm: &Swarm, site: ContainerSite, process: Process) {
        let watched = Arc::make_mut(self.watched.entry(site.id).or_default());
        watched.node = Some(site.node);
        watched
            .processes
            .get_or_insert_with(|| ContainerProcesses::new(swarm, site, &mut self.ambience))
            .detach(process);
        self.polled.insert(site.id);
    }

    /// Restarts the engine of a machine outside of a swarm. That of a node follows its agent.
    pub(crate) fn restart_engine(&mut self, swarm: &Swarm, host: &str) {
        if swarm.standalones().iter().any(|it| it.host == host) {
            self.restarting.insert(host.to_owned());
        }
    }

    /// Whether the engine of a machine outside of a swarm still waits for its containers to stop.
    pub(crate) fn is_restarting(&self, swarm: &Swarm, host: &str) -> bool {
        let mut containers = swarm.standalones().iter();
        self.restarting.contains(host)
            && containers.any(|it| it.host == host && it.phase != Phase::Idle)
    }

    /// Keeps the engine of a machine outside of a swarm from starting again, or lets it.
    pub(crate) fn set_stopped(&mut self, host: &str, is_stopped: bool) {
        if is_stopped {
            self.stopped.insert(host.to_owned());
        } else {
            self.stopped.remove(host);
        }
    }

    pub(crate) fn is_stopped(&self, host: &str) -> bool {
        self.stopped.contains(host)
    }

    /// Steps every container that is due, then those that these steps wake, until none is left.
    /// `node_of` gives the current node of a machine.
    pub(crate) fn advance(&mut self, swarm: &mut Swarm, node_of: &dyn Fn(&str) -> Option<NodeId>) {
        // An edit since the last look may have changed any file or connection.
        if self.edit_count != swarm.kernel.edit_count {
            self.edit_count = swarm.kernel.edit_count;
            let news = &mut swarm.kernel.container_news;
            news.has_shared_writes = true;
            news.has_network_changed = true;
        }

        self.visit_due(swarm, node_of);

        // Only edits by the user count for `undo`, so those of the containers are taken off again.
        swarm.kernel.edit_count = self.edit_count;

        // An engine that starts again makes its containers due.
        if let Some(host) = self.engine_to_start(swarm).cloned() {
            self.restarting.remove(&host);
            self.advance(swarm, node_of);
        }
    }

    /// Visits the containers that are due, in rounds, until no visit wakes another container.
    fn visit_due(&mut self, swarm: &mut Swarm, node_of: &dyn Fn(&str) -> Option<NodeId>) {
        // The containers to visit, each with whether an awaited change has woken it.
        let mut due: FlatMap<TaskId, bool> = self
            .take_due(swarm, node_of)
            .into_iter()
            .map(|id| (id, false))
            .collect();
        // The effects of changes from outside of the containers are always awaited.
        self.take_news(swarm, true, &mut due);

        while !due.is_empty() {
            for (id, is_awaited) in std::mem::take(&mut due) {
                self.ambience.is_write_awaited = is_awaited;
                let was_awaited = self.visit(swarm, id, node_of);
                self.take_news(swarm, was_awaited, &mut due);
            }
        }
    }

    /// A machine whose engine is restarting, and can start now that its containers have stopped.
    fn engine_to_start(&self, swarm: &Swarm) -> Option<&String> {
        self.restarting
            .iter()
            .find(|host| !self.is_stopped(host) && !self.is_restarting(swarm, host))
    }

    /// Adds the containers that the latest changes concern to `due`. `is_awaited` says whether a
    /// run waits for the effects of these changes.
    fn take_news(&mut self, swarm: &mut Swarm, is_awaited: bool, due: &mut FlatMap<TaskId, bool>) {
        let news = std::mem::take(&mut swarm.kernel.container_news);
        let mut woken = news.written;
        // A server may answer with a file.
        if news.has_network_changed || !woken.is_empty() {
            self.ambience
                .note_network_change(swarm, is_awaited && news.has_network_changed);
            woken.extend(std::mem::take(&mut self.on_network));
        }
        if news.has_shared_writes {
            woken.extend(std::mem::take(&mut self.on_files));
        }
        for (id, node) in news.tasks {
            Arc::make_mut(self.watched.entry(id).or_default()).node = Some(node);
            woken.push(id);
        }

        for id in woken.into_iter().filter(|id| self.watched.contains_key(id)) {
            *due.entry(id).or_default() |= is_awaited;
        }
    }

    /// Brings a container up to date and schedules its next visit. Returns whether this step was
    /// awaited, in which case the steps that it causes are too.
    fn visit(
        &mut self,
        swarm: &mut Swarm,
        id: TaskId,
        node_of: &dyn Fn(&str) -> Option<NodeId>,
    ) -> bool {
        let watched = Arc::make_mut(self.watched.entry(id).or_default());
        let is_new = watched.processes.is_none() && watched.alarm.is_none();
        let was_awaited = is_new || watched.is_main_awaited;

        // A step enters the swarm of the container's node, so the current one is restored after it.
        let original_swarm = swarm.plane();
        let wake = match swarm.standalones().get(id) {
            Some(standalone) => {
                let node = node_of(&standalone.host).unwrap_or(NO_NODE);
                let site = ContainerSite { id, node };
                let is_restarting = self.restarting.contains(&standalone.host);
                watched.step_standalone(swarm, site, is_restarting, &mut self.ambience)
            }
            None => watched.step_task(swarm, id, &mut self.ambience),
        };
        let has_mounts = swarm
            .task_of(id)
            .is_some_and(|task| !task.spec.container.mounts.is_empty());
        swarm.enter(original_swarm);

        // Arrange the next visit.
        let has_ended = wake.is_none();
        let wake = wake.unwrap_or_default();
        watched.set_alarm(&mut swarm.kernel, &mut self.alarms, id, wake);
        if wake.on_files && has_mounts {
            self.on_files.insert(id);
        }
        if wake.on_network {
            self.on_network.insert(id);
        }

        if let Some(standalone) = swarm.standalones().get(id) {
            self.watch_standalone(swarm, standalone, node_of);
        } else if has_ended {
            self.watched.remove(&id);
        }
        was_awaited
    }

    /// Watches what else a standalone container depends on: its machine, and its former task.
    fn watch_standalone(
        &mut self,
        swarm: &Swarm,
        standalone: &Standalone,
        node_of: &dyn Fn(&str) -> Option<NodeId>,
    ) {
        if standalone.was_task() {
            self.polled.insert(standalone.task.id);
        }
        if !self.machines.contains_key(&standalone.host) {
            let machine = machine(swarm, &standalone.host, node_of, &self.restarting);
            self.machines.insert(standalone.host.clone(), machine);
        }
    }

    /// The containers that may have something to do, in order of creation.
    fn take_due(
        &mut self,
        swarm: &mut Swarm,
        node_of: &dyn Fn(&str) -> Option<NodeId>,
    ) -> FlatSet<TaskId> {
        let mut due = std::mem::take(&mut self.polled);
        due.extend(std::mem::take(&mut swarm.standalones_mut().touched));
        let alarms = self
            .alarms
            .iter()
            .take_while(|(at, _)| *at <= swarm.kernel.now);
        due.extend(alarms.map(|&(_, id)| id));

        for (host, last_seen) in &mut self.machines {
            let current = machine(swarm, host, node_of, &self.restarting);
            if *last_seen != current {
                *last_seen = current;
                let containers = swarm.standalones().iter().filter(|it| it.host == *host);
                due.extend(containers.map(|it| it.task.id));
            }
        }
        due
    }
}

/// The node of a machine, and the state of its engine.
fn machine(
    swarm: &Swarm,
    host: &str,
    node_of: &dyn Fn(&str) -> Option<NodeId>,
    restarting: &FlatSet<String>,
) -> SupervisedMachine {
    let node = node_of(host).unwrap_or(NO_NODE);
    let engine = engine_state(swarm, node, restarting.contains(host));
    SupervisedMachine { node, engine }
}

fn engine_state(swarm: &Swarm, node: NodeId, is_restarting: bool) -> EngineState {
    match swarm.agent(node) {
        Some(agent) => agent.engine_state(),
        None if is_restarting => EngineState::Stopped,
        None => EngineState::Runs,
    }
}

impl SupervisedContainer {
    /// Moves the timer to the time of `wake`, in the event queue and in `alarms`.
    fn set_alarm(
        &mut self,
        context: &mut Context,
        alarms: &mut BTreeSet<(SimTime, TaskId)>,
        id: TaskId,
        wake: Wake,
    ) {
        let is_awaited = wake.is_awaited;
        if let Some(alarm) = self.alarm {
            if wake.at == Some(alarm.timer.at()) && is_awaited == alarm.is_awaited {
                return;
            }
            alarms.remove(&(alarm.timer.at(), id));
            context.queue.cancel(alarm.timer);
            self.alarm = None;
        }

        if let Some(at) = wake.at {
            alarms.insert((at, id));
            let timer = if is_awaited {
                context.queue.push(at, Event::ContainerStep)
            } else {
                context.queue.push_background(at, Event::ContainerStep)
            };
            self.alarm = Some(ContainerAlarm { timer, is_awaited });
        }
    }

    /// Brings the container of a task up to date. None if it no longer runs.
    fn step_task(
        &mut self,
        swarm: &mut Swarm,
        id: TaskId,
        ambience: &mut Ambience,
    ) -> Option<Wake> {
        let site = ContainerSite {
            id,
            node: self.node?,
        };
        swarm.enter_home(site.node);
        // The networks and files of a task are known only while the managers know it.
        swarm.task_of(id)?;

        if self.processes.is_none() && site.runs(swarm) {
            self.processes = Some(ContainerProcesses::new(swarm, site, ambience));
        }
        let ProcessWakes { main, others } = self.processes.as_mut()?.run(swarm, site, ambience);
        self.is_main_awaited = main.is_awaited;

        let ends_at = site.get(swarm)?.container.end.map(|(at, _)| at);
        site.runs(swarm)
            .then(|| main.or(others).or(Wake::background(ends_at)))
    }

    /// Brings a standalone container up to date, and returns what wakes it next. `None` if it is
    /// stopped or removed.
    fn step_standalone(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        is_engine_restarting: bool,
        ambience: &mut Ambience,
    ) -> Option<Wake> {
        let now = swarm.kernel.now;
        let ContainerSite { id, node } = site;
        swarm.enter_home(node);
        let engine = engine_state(swarm, node, is_engine_restarting);
        follow_node(swarm, site);
        self.follow_engine(swarm, id, engine);

        // Each round handles one run of the container, which may exit and restart at once.
        loop {
            let standalone = swarm.standalones().get(id)?;
            let policy = &standalone.settings.host.restart_policy;
            // A crash loop without a limit must not keep the simulation from settling.
            let is_finite = standalone.restart_count == 0 || policy.maximum_retry_count > 0;
            self.is_main_awaited = is_finite;
            match standalone.phase {
                Phase::Idle => return None,
                Phase::Backoff(at) if at > now => return Some(Wake::at(Some(at), is_finite)),
                Phase::Backoff(_) => {
                    // A container that fails to start keeps the error, and stays stopped.
                    launch(swarm, id, None).ok()?;
                    continue;
                }
                Phase::Started | Phase::Replacing => {}
            }
            // The engine may still be starting the process.
            if let Some(at) = standalone.container.started_at.filter(|at| *at > now) {
                return Some(Wake::at(Some(at), is_finite));
            }

            let wakes = self.run_processes(swarm, site, ambience);
            let Some(code) = swarm.standalones().get(id)?.container.exit_code_at(now) else {
                let mut wake = self.keep_running(swarm, id, wakes)?;
                wake.is_awaited &= is_finite;
                return Some(wake);
            };

            // The others can no longer reach the container.
            swarm.kernel.container_news.has_network_changed = true;
            self.handle_exit(swarm, id, code);
        }
    }

    /// Runs the processes of a standalone container, and creates them first if it has just started.
    fn run_processes(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        ambience: &mut Ambience,
    ) -> ProcessWakes {
        let processes = self.processes.get_or_insert_with(|| {
            // A container that starts changes what the others can reach.
            swarm.kernel.container_news.has_network_changed = true;
            ContainerProcesses::new(swarm, site, ambience)
        });
        processes.run(swarm, site, ambience)
    }

    /// Notes whether a running standalone container is expected to end. Returns what it waits for.
    fn keep_running(&mut self, swarm: &mut Swarm, id: TaskId, wakes: ProcessWakes) -> Option<Wake> {
        let standalone = swarm.standalones().get(id)?;
        let ends_at = standalone.container.end.map(|(at, _)| at);
        let main = wakes.main.or(Wake::awaited(ends_at));

        let is_endless = !main.is_awaited;
        if standalone.is_endless != is_endless {
            swarm.with_standalone(id, |_, it| it.is_endless = is_endless);
        }
        self.is_main_awaited &= main.is_awaited;
        Some(main.or(wakes.others))
    }

    /// Cleans up after the process of a standalone container, which is then restarted, removed or
    /// left stopped.
    fn handle_exit(&mut self, swarm: &mut Swarm, id: TaskId, code: i32) {
        self.processes = None;
        let Some(standalone) = swarm.standalones().get(id) else {
            return;
        };
        let is_restarted_by_command = standalone.phase == Phase::Replacing;
        let auto_remove = standalone.settings.host.auto_remove;
        let engine_runs = self.engine == EngineState::Runs;

        swarm.with_standalone(id, |context, standalone| {
            release(context, standalone);
            standalone.record_exit(code);
            standalone.input = Vec::new();
            standalone.is_input_closed = false;
            standalone.phase = Phase::Idle;
            if engine_runs && standalone.should_restart() {
                standalone.back_off(context.now);
            }
        });

        if is_restarted_by_command && engine_runs {
            if let Ok(runs_at) = launch(swarm, id, None) {
                swarm.with_standalone(id, |_, it| it.note(runs_at, ContainerEvent::Restarted));
            }
        } else if auto_remove {
            destroy(swarm, id, AnonymousVolumes::Remove);
        }
    }

    /// Reacts if the engine of a standalone container has stopped or started since the last step.
    fn follow_engine(&mut self, swarm: &mut Swarm, id: TaskId, engine: EngineState) {
        if engine == self.engine {
            return;
        }
        let Some(exit_code) = swarm.with_standalone(id, |context, standalone| {
            end_with_engine(context, standalone, engine)
        }) else {
            return;
        };

        // The exit still counts as one under the old engine, so it causes no back-off.
        let has_started = engine == EngineState::Runs;
        if has_started && let Some(code) = exit_code {
            self.handle_exit(swarm, id, code);
        }
        self.engine = engine;

        if has_started
            && let Some(standalone) = swarm.standalones().get(id)
            && starts_with_engine(standalone)
        {
            // The container keeps the error of a start that fails.
            let _ = launch(swarm, id, None);
        }
    }
}

/// Reacts if the former task of a standalone container is deleted, or its machine has become
/// another node.
fn follow_node(swarm: &mut Swarm, site: ContainerSite) {
    let ContainerSite { id, node } = site;
    let Some(standalone) = swarm.standalones().get(id) else {
        return;
    };

    // An agent removes the container of a deleted task, running or not.
    let agent = swarm.agent(node);
    if standalone.was_task() && agent.and_then(|agent| agent.container(id)).is_none() {
        destroy(swarm, id, AnonymousVolumes::Remove);
    } else if standalone.task.node_id != Some(node) {
        swarm.with_standalone(id, |context, standalone| {
            for attachment in standalone.task.networks.clone() {
                super::endpoints::leave(context, standalone, Some(attachment.network.name()));
            }
            Arc::make_mut(&mut standalone.task).node_id = Some(node);
        });
    }
}

/// Ends the process of a container as the new state of its engine demands. Returns the exit code,
/// if the process has ended and that is not handled yet.
fn end_with_engine(
    context: &Context,
    standalone: &mut Standalone,
    engine: EngineState,
) -> Option<i32> {
    if matches!(standalone.phase, Phase::Idle | Phase::Backoff(_)) {
        standalone.phase = Phase::Idle;
        return None;
    }

    match engine {
        EngineState::Killed => {}
        EngineState::Stopped => {
            let (signal, grace_ns) = stop_settings(&standalone.view(), "", None).ok()?;
            standalone.stop(context, &signal.to_string(), grace_ns);
        }
        // A new engine ends the processes that have survived the old one.
        EngineState::Off | EngineState::Runs => standalone.end_by(context.now, UNSEEN),
    }
    standalone.container.exit_code_at(context.now)
}

/// Whether an engine that starts also starts this container. With the policy `always` it does so
/// even if a command has stopped the container.
fn starts_with_engine(standalone: &Standalone) -> bool {
    let policy = &standalone.settings.host.restart_policy;
    standalone.container.started_at.is_some()
        && (standalone.should_restart() || policy.name == "always")
}
