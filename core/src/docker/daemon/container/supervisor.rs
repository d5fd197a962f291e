//! The engines' part in the life of standalone containers: runs their processes, cleans up after them, applies
//! restart policies, and follows the power of their machines.
//!
//! Upstream: moby `daemon/monitor.go`, `daemon/daemon.go` (restore, Shutdown). Not modelled: `live-restore`.

use std::sync::Arc;

use super::lifecycle::{destroy, launch, release, stop_settings};
use super::process::MainProcess;
use crate::base::collections::{BTreeMap, BTreeSet, FlatMap, FlatSet};
use crate::base::ids::{NodeId, TaskId};
use crate::base::kernel::Timer;
use crate::base::time::SimTime;
use crate::docker::daemon::NO_NODE;
use crate::node::agent::{Agent, ContainerEvent, EngineState, Phase, UNSEEN};
use crate::state::context::Event;
use crate::swarm::Swarm;

/// Runs the standalone containers of all machines. After an event it looks only at those that the event
/// can concern.
#[derive(Clone, Debug, Default)]
pub struct Supervisor {
    watched: BTreeMap<TaskId, SupervisedContainer>,
    /// Their timers, by time.
    alarms: BTreeSet<(SimTime, TaskId)>,
    /// Those that depend on more than their own state and timer.
    polled: FlatSet<TaskId>,
    /// The machines with containers: their node and the state of their engine at the last look.
    machines: FlatMap<String, (NodeId, EngineState)>,
}

#[derive(Clone, Debug, Default)]
struct SupervisedContainer {
    process: Option<MainProcess>,
    /// The state of its engine at the last step.
    engine: EngineState,
    /// Its next step, and whether a run waits for that.
    timer: Option<(Timer, bool)>,
}

impl Supervisor {
    /// Whether there is any container to run.
    pub fn has_work(&self, swarm: &Swarm) -> bool {
        !self.watched.is_empty() || !swarm.standalones().is_empty()
    }

    /// Does everything that is due. `node_of` gives the current node of a machine.
    pub fn advance(&mut self, swarm: &mut Swarm, node_of: &dyn Fn(&str) -> Option<NodeId>) {
        for id in self.take_due(swarm, node_of) {
            let watched = self.watched.entry(id).or_default();
            let plane = swarm.plane();
            let next = watched.step(swarm, id, node_of);
            swarm.enter(plane);
            if next
                != watched
                    .timer
                    .map(|(timer, is_awaited)| (timer.at(), is_awaited))
            {
                let queue = &mut swarm.kernel.queue;
                if let Some((timer, _)) = watched.timer {
                    self.alarms.remove(&(timer.at(), id));
                    queue.cancel(timer);
                }
                watched.timer = next.map(|(at, is_awaited)| {
                    self.alarms.insert((at, id));
                    let timer = if is_awaited {
                        queue.push(at, Event::ContainerStep)
                    } else {
                        queue.push_background(at, Event::ContainerStep)
                    };
                    (timer, is_awaited)
                });
            }
            let Some(it) = swarm.standalones().get(id) else {
                self.watched.remove(&id);
                continue;
            };
            if it.was_task()
                || watched
                    .process
                    .as_ref()
                    .is_some_and(MainProcess::awaits_network)
            {
                self.polled.insert(id);
            }
            if !self.machines.contains_key(&it.host) {
                self.machines
                    .insert(it.host.clone(), machine(swarm, node_of(&it.host)));
            }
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
        for (host, known) in &mut self.machines {
            let now = machine(swarm, node_of(host));
            if std::mem::replace(known, now) != now {
                let own = swarm.standalones().iter().filter(|it| it.host == *host);
                due.extend(own.map(|it| it.task.id));
            }
        }
        due
    }
}

/// The node of a machine, and the state of its engine.
fn machine(swarm: &Swarm, node: Option<NodeId>) -> (NodeId, EngineState) {
    let node = node.unwrap_or(NO_NODE);
    (
        node,
        swarm
            .agent(node)
            .map_or(EngineState::Runs, Agent::engine_state),
    )
}

impl SupervisedContainer {
    /// Brings a container up to date. Returns when it changes next, and whether a run waits for that.
    fn step(
        &mut self,
        swarm: &mut Swarm,
        id: TaskId,
        node_of: &dyn Fn(&str) -> Option<NodeId>,
    ) -> Option<(SimTime, bool)> {
        let now = swarm.kernel.now;
        let node = node_of(&swarm.standalones().get(id)?.host).unwrap_or(NO_NODE);
        swarm.enter_home(node);
        self.follow_engine(swarm, id, node);
        loop {
            let it = swarm.standalones().get(id)?;
            let policy = &it.settings.host.restart_policy;
            // A crash loop without a limit must not keep a run going.
            let is_finite = it.restart_count == 0 || policy.maximum_retry_count > 0;
            match it.phase {
                Phase::Idle => return None,
                Phase::Backoff(at) if at > now => return Some((at, is_finite)),
                Phase::Backoff(_) => {
                    launch(swarm, id, None).ok()?;
                    continue;
                }
                Phase::Started | Phase::Replacing => {}
            }
            if let Some(at) = it.container.started_at.filter(|at| *at > now) {
                return Some((at, is_finite));
            }
            let process = self
                .process
                .get_or_insert_with(|| MainProcess::new(swarm, it));
            let wakes_at = process.run(swarm, id);
            let it = swarm.standalones().get(id)?;
            let Some(code) = it.container.exit_code_at(now) else {
                let ends_at = it.container.end.map(|(at, _)| at);
                let ends = ends_at.is_some() || !it.is_endless && !process.is_looping();
                return Some((
                    wakes_at.into_iter().chain(ends_at).min()?,
                    ends && is_finite,
                ));
            };
            self.exited(swarm, id, code);
        }
    }

    /// Handles the exit of a container's process.
    fn exited(&mut self, swarm: &mut Swarm, id: TaskId, code: i32) -> Option<()> {
        self.process = None;
        let has_engine = self.engine == EngineState::Runs;
        let (phase, is_removed) = swarm.with_standalone(id, |context, it| {
            release(context, it);
            it.exits = (it.exits.0 + 1, code);
            (it.input, it.is_input_closed) = (String::new(), false);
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
    fn follow_engine(&mut self, swarm: &mut Swarm, id: TaskId, node: NodeId) -> Option<()> {
        let (it, agent) = (swarm.standalones().get(id)?, swarm.agent(node));
        let engine = agent.map_or(EngineState::Runs, Agent::engine_state);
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
