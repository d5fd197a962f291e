//! What engines do by themselves: they run the commands and health checks of containers. For
//! standalone ones they also clean up, apply restart policies, and follow the power of their
//! machines.
//!
//! Upstream: moby `daemon/monitor.go`, `daemon/daemon.go` (restore, Shutdown). Not modelled:
//! `live-restore`.

use std::sync::Arc;

use super::lifecycle::{destroy, launch, release, stop_settings};
use super::processes::ContainerProcesses;
use crate::base::collections::{BTreeMap, BTreeSet, FlatMap, FlatSet};
use crate::base::ids::{NodeId, TaskId};
use crate::base::kernel::Timer;
use crate::base::time::SimTime;
use crate::docker::daemon::NO_NODE;
use crate::docker::daemon::runner::{Ambience, ContainerSite, Wake};
use crate::node::agent::{ContainerEvent, EngineState, Phase, UNSEEN};
use crate::shell::Process;
use crate::state::context::Event;
use crate::swarm::Swarm;

/// Runs the containers of all machines. After an event it looks only at those that the event
/// can concern.
#[derive(Clone, Debug, Default)]
pub struct Supervisor {
    watched: BTreeMap<TaskId, Arc<SupervisedContainer>>,
    /// Their timers, by time.
    alarms: BTreeSet<(SimTime, TaskId)>,
    /// Those that depend on more than their own state and timer.
    polled: FlatSet<TaskId>,
    /// Those that wait for a change of their mounts.
    on_files: BTreeSet<TaskId>,
    /// Those that wait for a change of the network.
    on_network: BTreeSet<TaskId>,
    ambience: Ambience,
    /// [`Context::edit_count`](crate::state::context::Context::edit_count) at the last look.
    edit_count: u64,
    /// The machines with containers: their node and the state of their engine at the last look.
    machines: FlatMap<String, (NodeId, EngineState)>,
    /// The machines outside of a swarm whose engines shut down, and start again once their
    /// containers have stopped.
    restarting: FlatSet<String>,
    /// The machines outside of a swarm whose engines stay off.
    stopped: FlatSet<String>,
}

#[derive(Clone, Debug, Default)]
struct SupervisedContainer {
    processes: Option<ContainerProcesses>,
    /// The node of its task, if it has one.
    node: Option<NodeId>,
    /// The state of its engine at the last step.
    engine: EngineState,
    /// Its next step, and whether a run waits for that.
    timer: Option<(Timer, bool)>,
    /// Whether a run waits for the next step of its first process.
    is_ending: bool,
}

impl Supervisor {
    /// Whether there is any container to run.
    pub fn has_work(&self, swarm: &Swarm) -> bool {
        !self.watched.is_empty()
            || !swarm.standalones().is_empty()
            || !swarm.kernel.container_news.tasks.is_empty()
    }

    /// Whether a command or a health check depends on other containers, by the network or by shared
    /// files.
    pub(crate) fn has_dependents(&self) -> bool {
        !(self.on_network.is_empty() && self.on_files.is_empty() && self.polled.is_empty())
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

    /// Whether that engine still waits for its containers to stop.
    pub(crate) fn is_restarting(&self, swarm: &Swarm, host: &str) -> bool {
        let mut containers = swarm.standalones().iter();
        self.restarting.contains(host)
            && containers.any(|it| it.host == host && it.phase != Phase::Idle)
    }

    /// Keeps that engine from starting again, or lets it.
    pub(crate) fn set_stopped(&mut self, host: &str, is_stopped: bool) {
        self.stopped.remove(host);
        self.stopped.extend(is_stopped.then(|| host.to_owned()));
    }

    pub(crate) fn is_stopped(&self, host: &str) -> bool {
        self.stopped.contains(host)
    }

    /// Does everything that is due. `node_of` gives the current node of a machine.
    pub fn advance(&mut self, swarm: &mut Swarm, node_of: &dyn Fn(&str) -> Option<NodeId>) {
        if std::mem::replace(&mut self.edit_count, swarm.kernel.edit_count) != self.edit_count {
            let news = &mut swarm.kernel.container_news;
            (news.has_shared_writes, news.has_network_changed) = (true, true);
        }
        // Each container with whether a run waits for what has woken it.
        let mut due: FlatMap<TaskId, bool> = self
            .take_due(swarm, node_of)
            .into_iter()
            .map(|id| (id, false))
            .collect();
        self.take_news(swarm, true, &mut due);
        while !due.is_empty() {
            for (id, is_awaited) in std::mem::take(&mut due) {
                self.ambience.is_write_awaited = is_awaited;
                let was_awaited = self.visit(swarm, id, node_of);
                self.take_news(swarm, was_awaited, &mut due);
            }
        }
        // What containers do by themselves is no step for `undo`.
        swarm.kernel.edit_count = self.edit_count;
        let has_stopped = |host: &&String| {
            let mut containers = swarm.standalones().iter();
            !self.is_stopped(host)
                && containers.all(|it| it.host != **host || it.phase == Phase::Idle)
        };
        if let Some(host) = self.restarting.iter().find(has_stopped).cloned() {
            self.restarting.remove(&host);
            self.advance(swarm, node_of);
        }
    }

    /// Adds the containers that the latest changes concern.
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

    /// Brings a container up to date. Returns whether a run waits for the effects of that.
    fn visit(
        &mut self,
        swarm: &mut Swarm,
        id: TaskId,
        node_of: &dyn Fn(&str) -> Option<NodeId>,
    ) -> bool {
        let watched = Arc::make_mut(self.watched.entry(id).or_default());
        let was_awaited =
            watched.processes.is_none() && watched.timer.is_none() || watched.is_ending;
        let plane = swarm.plane();
        let wake = match swarm.standalones().get(id) {
            Some(it) => {
                let node = node_of(&it.host).unwrap_or(NO_NODE);
                let is_restarting = self.restarting.contains(&it.host);
                watched.step(
                    swarm,
                    ContainerSite { id, node },
                    is_restarting,
                    &mut self.ambience,
                )
            }
            None => watched.step_task(swarm, id, &mut self.ambience),
        };
        let has_mounts = swarm
            .task_of(id)
            .is_some_and(|task| !task.spec.container.mounts.is_empty());
        swarm.enter(plane);
        let Wake {
            at,
            is_awaited,
            on_files,
            on_network,
        } = wake.unwrap_or_default();
        if at.map(|at| (at, is_awaited))
            != watched
                .timer
                .map(|(timer, is_awaited)| (timer.at(), is_awaited))
        {
            let queue = &mut swarm.kernel.queue;
            if let Some((timer, _)) = watched.timer {
                self.alarms.remove(&(timer.at(), id));
                queue.cancel(timer);
            }
            watched.timer = at.map(|at| {
                self.alarms.insert((at, id));
                let timer = if is_awaited {
                    queue.push(at, Event::ContainerStep)
                } else {
                    queue.push_background(at, Event::ContainerStep)
                };
                (timer, is_awaited)
            });
        }
        self.on_files.extend((on_files && has_mounts).then_some(id));
        self.on_network.extend(on_network.then_some(id));
        if let Some(it) = swarm.standalones().get(id) {
            if it.was_task() {
                self.polled.insert(id);
            }
            if !self.machines.contains_key(&it.host) {
                self.machines.insert(
                    it.host.clone(),
                    machine(swarm, &it.host, node_of, &self.restarting),
                );
            }
        } else if wake.is_none() {
            self.watched.remove(&id);
        }
        was_awaited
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
        for (host, known) in &mut self.machines {
            let now = machine(swarm, host, node_of, &self.restarting);
            if std::mem::replace(known, now) != now {
                let own = swarm.standalones().iter().filter(|it| it.host == *host);
                due.extend(own.map(|it| it.task.id));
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
) -> (NodeId, EngineState) {
    let node = node_of(host).unwrap_or(NO_NODE);
    (node, engine_state(swarm, node, restarting.contains(host)))
}

fn engine_state(swarm: &Swarm, node: NodeId, is_restarting: bool) -> EngineState {
    match swarm.agent(node) {
        Some(agent) => agent.engine_state(),
        None if is_restarting => EngineState::Stopped,
        None => EngineState::Runs,
    }
}

impl SupervisedContainer {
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
        let (first, others) = self.processes.as_mut()?.run(swarm, site, ambience);
        self.is_ending = first.is_awaited;
        let ends_at = site.get(swarm)?.container.end.map(|(at, _)| at);
        site.runs(swarm)
            .then(|| first.or(others).or(Wake::at(ends_at, false)))
    }

    /// Brings a standalone container up to date.
    fn step(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        is_restarting: bool,
        ambience: &mut Ambience,
    ) -> Option<Wake> {
        let (now, ContainerSite { id, node }) = (swarm.kernel.now, site);
        swarm.enter_home(node);
        let engine = engine_state(swarm, node, is_restarting);
        self.follow_engine(swarm, site, engine);
        loop {
            let it = swarm.standalones().get(id)?;
            let policy = &it.settings.host.restart_policy;
            // A crash loop without a limit must not keep a run going.
            let is_finite = it.restart_count == 0 || policy.maximum_retry_count > 0;
            self.is_ending = is_finite;
            match it.phase {
                Phase::Idle => return None,
                Phase::Backoff(at) if at > now => return Some(Wake::at(Some(at), is_finite)),
                Phase::Backoff(_) => {
                    launch(swarm, id, None).ok()?;
                    continue;
                }
                Phase::Started | Phase::Replacing => {}
            }
            if let Some(at) = it.container.started_at.filter(|at| *at > now) {
                return Some(Wake::at(Some(at), is_finite));
            }
            swarm.kernel.container_news.has_network_changed |= self.processes.is_none();
            let processes = self
                .processes
                .get_or_insert_with(|| ContainerProcesses::new(swarm, site, ambience));
            let (first, others) = processes.run(swarm, site, ambience);
            let it = swarm.standalones().get(id)?;
            let Some(code) = it.container.exit_code_at(now) else {
                let first = first.or(Wake::at(it.container.end.map(|(at, _)| at), true));
                if it.is_endless == first.is_awaited {
                    swarm.with_standalone(id, |_, it| it.is_endless = !first.is_awaited);
                }
                self.is_ending &= first.is_awaited;
                let wake = first.or(others);
                return Some(Wake {
                    is_awaited: wake.is_awaited && is_finite,
                    ..wake
                });
            };
            swarm.kernel.container_news.has_network_changed = true;
            self.exited(swarm, id, code);
        }
    }

    /// Handles the exit of a container's process.
    fn exited(&mut self, swarm: &mut Swarm, id: TaskId, code: i32) -> Option<()> {
        self.processes = None;
        let has_engine = self.engine == EngineState::Runs;
        let (phase, is_removed) = swarm.with_standalone(id, |context, it| {
            release(context, it);
            it.exits = (it.exits.0 + 1, code);
            (it.input, it.is_input_closed) = (Vec::new(), false);
            let phase = std::mem::replace(&mut it.phase, Phase::Idle);
            if has_engine && it.should_restart() {
                it.back_off(context.now);
            }
            (phase, it.settings.host.auto_remove)
        })?;
        if phase == Phase::Replacing && has_engine {
            let at = launch(swarm, id, None).ok()?;
            swarm.with_standalone(id, |_, it| it.note(at, ContainerEvent::Restarted));
        } else if is_removed {
            destroy(swarm, id, true);
        }
        Some(())
    }

    /// Reacts to what has happened to the machine and its engine since the last step.
    fn follow_engine(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        engine: EngineState,
    ) -> Option<()> {
        let ContainerSite { id, node } = site;
        let (it, agent) = (swarm.standalones().get(id)?, swarm.agent(node));
        // An agent removes the container of a deleted task, running or not.
        if it.was_task() && agent.and_then(|agent| agent.container(id)).is_none() {
            destroy(swarm, id, true);
        } else if it.task.node_id != Some(node) {
            swarm.with_standalone(id, |context, it| {
                for attachment in it.task.networks.clone() {
                    super::endpoints::leave(context, it, Some(attachment.network.name()));
                }
                Arc::make_mut(&mut it.task).node_id = Some(node);
            });
        }
        if engine == self.engine {
            return None;
        }
        let code = swarm.with_standalone(id, |context, it| {
            match (it.phase, engine) {
                (Phase::Idle | Phase::Backoff(_), _) => it.phase = Phase::Idle,
                (_, EngineState::Killed) => {}
                (_, EngineState::Stopped) => {
                    let (signal, grace_ns) = stop_settings(&it.view(), "", None).ok()?;
                    it.stop(context, &signal.to_string(), grace_ns);
                }
                // A new engine ends the processes that have survived the old one.
                (_, EngineState::Off | EngineState::Runs) => it.end_by(context.now, UNSEEN),
            }
            it.container
                .exit_code_at(context.now)
                .filter(|_| it.phase != Phase::Idle)
        })?;
        if let Some(code) = code.filter(|_| engine == EngineState::Runs) {
            self.exited(swarm, id, code);
        }
        self.engine = engine;
        let it = swarm.standalones().get(id)?;
        let is_wanted = it.should_restart() || it.settings.host.restart_policy.name == "always";
        if engine == EngineState::Runs && it.container.started_at.is_some() && is_wanted {
            launch(swarm, id, None).ok()?;
        }
        Some(())
    }
}
