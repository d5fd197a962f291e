//! A whole swarm: wires the context, the leader's components and the agents together.
//!
//! One thread, one clock. After each event, every committed transaction is passed to the components
//! in a fixed order: allocator, scheduler, constraint enforcer, reaper, orchestrators, dispatcher.
//! Each first gets the changes one by one, then the end of the transaction. Upstream runs the
//! components concurrently, so any order is valid.
//!
//! The leader's components are one value built from the store; a leader election replaces it
//! (`managers`). `write_lock` decides when they may write, `sessions` through which manager agents
//! reach them, and `reconnect` how an agent finds another, with its `stored_managers`, `remotes`
//! and `retries`. `adoption` lets a swarm start with tasks that run already, `backup` with an
//! earlier disk. `planes` holds the control planes of further swarms, of which one is entered at a
//! time, and `split` moves nodes between the halves of a split swarm. `availability` says whether a
//! task can answer, and `availability_history` how many could. `degraded_periods` notes a lost
//! `quorum` and duplicate tasks, `cause_log` what has set each change off, `log_details` what was
//! listed and what ran, and `state_facts` tells a search what the state is. `network_joins` has the
//! race of a node that joins several networks. `task_ends` remembers how the tasks of each slot
//! have ended, whatever the history limit. `memory` kills the containers that use too much, and
//! `own_registries` follows the registries that run on its machines. `kept_data` says whether a
//! service keeps data, and `restart_risk` whether a new task would get it. `restart_loops` finds
//! the slots whose tasks keep ending, and `named_services` the services that one seems to call.
//!
//! May use: `base`, `shell`, `state`, `manager`, `node`.

mod adoption;
mod availability;
mod availability_history;
mod backup;
pub(crate) mod cause_log;
mod certificates;
pub(crate) mod container_data;
mod containers;
mod degraded_periods;
mod entrances;
mod expiry;
mod invariants;
pub(crate) mod kept_data;
mod leader;
pub(crate) mod local_data;
pub(crate) mod log_details;
mod managers;
mod membership;
pub(crate) mod memory;
pub(crate) mod named_services;
mod network_joins;
mod own_registries;
mod placement_advice;
mod planes;
mod quorum;
mod reconnect;
mod remotes;
mod restart_loops;
pub(crate) mod restart_risk;
mod retries;
mod roles;
mod service_status;
mod sessions;
mod split;
mod state_facts;
mod stored_managers;
mod task_ends;
mod write_lock;

pub(crate) use adoption::OldTask;
pub(crate) use availability::TaskObstacle;
pub(crate) use availability_history::{ServiceHistory, TaskCounts};
pub(crate) use backup::NodeBackup;
use cause_log::{CauseLog, ContainerSetback, NodeRepair, NodeSetback};
pub(crate) use degraded_periods::{Degradation, DegradedPeriod};
pub(crate) use entrances::Entrance;
pub(crate) use leader::Leader;
pub(crate) use quorum::Quorum;
pub(crate) use restart_loops::{LoopingSlot, SLOW_LOOP_NS};
pub(crate) use service_status::ServiceStatus;
use sessions::{Direction, Sessions};
use task_ends::TaskEnds;
pub(crate) use task_ends::{TaskEnd, may_overlap_successor};
use write_lock::WriteLock;

use std::convert::Infallible;
use std::sync::Arc;

use crate::base::collections::{BTreeSet, FlatMap};
use crate::base::ids::{NodeId, TaskId};
use crate::base::kernel::{Fingerprint, Timer, World};
use crate::base::time::SimTime;
use crate::node::agent::{Agent, Agents, Container, EngineEnd};
use crate::node::mesh::{DataPlane, Mesh, MeshView};
use crate::node::proxy::Proxies;
use crate::node::traffic::Traffic;
use crate::state::ca::Signer;
use crate::state::chance::JoinOrder;
use crate::state::context::{Context, Event, GapKind, Record, Settings};
use crate::state::engine::{Assignments, StatusReport};
use crate::state::model::TaskState;
use crate::state::raft::MemberId;
use crate::state::store::{Store, Transaction};

/// A simulated swarm.
#[derive(Clone, Debug)]
pub struct Swarm {
    /// Clock, event queue, store, network and everything else that components share.
    pub kernel: Context,
    /// The components of the acting leader.
    pub leader: Leader,
    network_members: Arc<network_joins::NetworkMembers>,
    /// Each node's view of the backends of services.
    pub mesh: Mesh,
    /// Simulated clients and their requests.
    pub traffic: Traffic,
    /// The tasks that call other services.
    pub(crate) proxies: Proxies,
    agents: Agents,
    /// The Raft member that the components in `leader` belong to.
    acting: Option<MemberId>,
    /// Serializes the leader's writes.
    write_lock: WriteLock,
    /// Snapshots of the store that partitioned managers answer from.
    copies: FlatMap<MemberId, Store>,
    sessions: Sessions,
    /// Nodes whose processes are suspended, and the agent steps that wait for them to resume.
    frozen: BTreeSet<NodeId>,
    frozen_steps: FlatMap<NodeId, Vec<Event>>,
    /// Awaited writes that have been committed.
    written: Vec<u64>,
    /// Nodes whose managers are waiting to join the Raft group.
    joining: BTreeSet<NodeId>,
    /// The next check of the root rotation.
    certificate_check: Option<Timer>,
    /// The validity periods of certificates: the current one and earlier ones.
    signer: Signer,
    /// When nodes received certificates during a root rotation.
    signed_at: FlatMap<NodeId, SimTime>,
    pub(crate) task_ends: TaskEnds,
    memory: memory::MemoryLedger,
    own_registries: own_registries::OwnRegistries,
    /// The other swarms on the same machines.
    planes: planes::Planes,
    degraded_periods: degraded_periods::DegradedPeriods,
    pub(crate) causes: CauseLog,
    logged_lifetimes: log_details::LoggedLifetimes,
}

impl Swarm {
    fn from_parts(context: Context, leader: Leader) -> Self {
        Self {
            causes: CauseLog::new(context.settings.is_traced),
            logged_lifetimes: log_details::LoggedLifetimes::new(),
            kernel: context,
            leader,
            network_members: Arc::default(),
            mesh: Mesh::default(),
            traffic: Traffic::default(),
            proxies: Proxies::default(),
            agents: Agents::default(),
            acting: None,
            write_lock: WriteLock::default(),
            copies: FlatMap::new(),
            sessions: Sessions::default(),
            frozen: BTreeSet::new(),
            frozen_steps: FlatMap::new(),
            written: Vec::new(),
            joining: BTreeSet::new(),
            certificate_check: None,
            signer: Signer::default(),
            signed_at: FlatMap::new(),
            task_ends: TaskEnds::default(),
            memory: memory::MemoryLedger::default(),
            own_registries: own_registries::OwnRegistries::default(),
            planes: planes::Planes::default(),
            degraded_periods: degraded_periods::DegradedPeriods::default(),
        }
    }

    /// A swarm with an empty store.
    pub fn new(settings: Settings) -> Self {
        let mut context = Context::new(settings);
        let leader = Leader::start(&mut context);
        Self::from_parts(context, leader)
    }

    /// A swarm with existing objects: `write` fills the store, then a leader takes over and adopts
    /// them.
    pub fn founded(settings: Settings, write: impl FnOnce(&mut Transaction<'_>)) -> Self {
        let mut context = Context::new(settings);
        let now = context.now;
        let Ok(()) = context.store.update(now, |tx| {
            write(tx);
            Ok::<_, Infallible>(())
        });
        while let Some(commit) = context.store.next_commit() {
            context.note_commit(&commit);
        }

        let leader = Leader::start(&mut context);
        let mut swarm = Self::from_parts(context, leader);
        swarm.settle();
        swarm
    }

    /// Writes a transaction and lets the components react. For tests that play the part of a
    /// component.
    pub fn write<R>(&mut self, write: impl FnOnce(&mut Transaction<'_>) -> R) -> R {
        let now = self.kernel.now;
        let Ok(result) = self
            .kernel
            .store
            .update(now, |tx| Ok::<_, Infallible>(write(tx)));
        self.settle();
        result
    }

    /// Gives ties the odds of a real swarm. The nodes with which the run starts have to exist.
    pub(crate) fn use_realistic_ties(&mut self, join_order: JoinOrder) {
        self.kernel.chance.realistic = Some(join_order);
        if let Some(scheduler) = &mut self.leader.scheduler {
            scheduler.map_nodes(&mut self.kernel);
        }
    }

    /// Rebuilds the leader's components from the store, as a leader election does.
    pub fn restart_leader(&mut self) {
        self.leader.stop(&mut self.kernel);
        self.leader = Leader::start(&mut self.kernel);
        self.settle();
    }

    /// Passes commits to the components until no new ones follow.
    pub fn settle(&mut self) {
        let mut changed = invariants::TouchedObjects::default();
        loop {
            while let Some(commit) = self.kernel.store.next_commit() {
                self.note_commit(&commit);
                if cfg!(debug_assertions) {
                    changed.note(&commit);
                }
                self.log_transaction();
                self.hand_out(commit);
            }
            self.end_turn();
            if self.kernel.store.is_quiet() {
                break;
            }
        }

        if cfg!(debug_assertions) {
            invariants::assert(self.check_changed(&changed));
        }
    }

    /// Processes all events up to a moment and advances the clock to it.
    pub fn run_until(&mut self, moment: SimTime) {
        self.settle();
        while self.kernel.queue.next_at().is_some_and(|at| at <= moment) {
            self.step();
        }
        self.wait_until(moment);
    }

    /// Processes events until only those are left that keep no run going, or until `limit`. Returns
    /// whether the swarm is idle.
    pub fn run_until_idle(&mut self, limit: SimTime) -> bool {
        self.settle();
        while !self.kernel.queue.is_quiet() {
            if self.kernel.queue.next_at().is_none_or(|at| at > limit) {
                return false;
            }
            self.step();
        }

        if cfg!(debug_assertions) {
            invariants::assert(self.check_invariants());
        }
        true
    }

    /// The hash of everything that has happened so far.
    pub fn fingerprint(&self) -> Fingerprint {
        self.kernel.trace.fingerprint()
    }

    /// The agent of a node.
    pub fn agent(&self, node: NodeId) -> Option<&Agent> {
        self.agents.get(node)
    }

    /// The container of a task, on its assigned node.
    pub fn container(&self, task: TaskId) -> Option<&Container> {
        self.cluster().container(task)
    }

    pub(crate) fn cluster(&self) -> MeshView<'_> {
        MeshView {
            context: &self.kernel,
            agents: &self.agents,
        }
    }

    /// The container network: name resolution and connections.
    pub fn data_plane(&mut self) -> DataPlane<'_> {
        DataPlane {
            cluster: MeshView {
                context: &self.kernel,
                agents: &self.agents,
            },
            mesh: &mut self.mesh,
        }
    }

    /// Plays the clients' requests up to a moment.
    pub(crate) fn play_traffic(&mut self, to: SimTime) {
        self.traffic.play(
            &mut self.kernel,
            &mut self.agents,
            &mut self.mesh,
            &mut self.proxies,
            to,
        );
        // An open request can delay the exit of a process.
        self.log_processes();
        self.refresh_proxies(to);
    }

    /// Lets proxies read the routes that are due up to a moment. Call it before anything changes at
    /// that moment.
    #[inline]
    pub(crate) fn refresh_proxies(&mut self, now: SimTime) {
        if self.is_followed() {
            self.proxies.refresh(&mut self.kernel, &self.agents, now);
        }
    }

    /// Ends the run.
    pub(crate) fn finish(&mut self) {
        self.traffic.close_interval(&mut self.kernel);
        self.note_unknown_callers();

        if cfg!(debug_assertions) {
            invariants::assert(self.check_invariants());
        }
    }

    /// Notes a gap for each caller in the scenario's `calls` that has never been a service.
    fn note_unknown_callers(&mut self) {
        let context = &mut self.kernel;
        for name in self.proxies.callers() {
            let mut past_services = context.endpoints.services();
            let has_existed = context.store.service_by_name(name).is_some()
                || past_services.any(|(_, service)| service.name == name);
            if !has_existed {
                let detail = "`calls` names no service";
                context.gaps.note(context.now, GapKind::Route, name, detail);
            }
        }
    }

    /// Whether the engine of a node is running.
    pub fn is_up(&self, node: NodeId) -> bool {
        self.agent(node).is_none_or(Agent::is_up)
    }

    /// Whether the machine of a node is powered on; its engine may be stopped.
    pub fn has_power(&self, node: NodeId) -> bool {
        self.agents.has_power(node)
    }

    /// Stops the engine of a node; the machine stays on. False if it is not running.
    pub(crate) fn end_engine(&mut self, node: NodeId, how: EngineEnd) -> bool {
        let agent = self.agents.get_mut(node);
        let was_up = agent.end_engine(&mut self.kernel, node, how);
        if !was_up {
            return false;
        }

        let setback = match how {
            EngineEnd::Killed => NodeSetback::EngineKilled,
            EngineEnd::Stopped => NodeSetback::EngineStopped,
        };
        self.note_setback(node, setback);
        self.lose_process(node, was_up);
        self.kernel.raft.close_connections_to(node);
        true
    }

    /// Powers off a node: its agent and containers stop at once. False if it is already off.
    pub(crate) fn crash(&mut self, node: NodeId) -> bool {
        let Some(was_up) = self.agents.get_mut(node).crash(&mut self.kernel) else {
            return false;
        };

        self.kernel.absences.power_off(node, self.kernel.now);
        self.note_setback(node, NodeSetback::PowerLost);
        self.lose_process(node, was_up);
        true
    }

    /// Handles the sudden end of a node's agent and manager.
    fn lose_process(&mut self, node: NodeId, was_up: bool) {
        self.enter_home(node);
        self.frozen.remove(&node);
        self.frozen_steps.remove(&node);

        if self.kernel.raft.is_empty() {
            if was_up {
                self.leader.lose(&mut self.kernel, node, 0);
            }
        } else {
            let (raft, mut around) = self.kernel.raft_mut();
            raft.power_off(node, &mut around);
            // No session goes through a worker, and a zone may have thousands of them.
            let is_worker = self.kernel.raft.member_on(node).is_none();
            self.handle_raft_news_about(is_worker.then_some(node));
        }
    }

    /// Powers a node on again. False if it is already on.
    pub(crate) fn recover(&mut self, node: NodeId) -> bool {
        self.agents.get_mut(node).recover(&mut self.kernel, node)
    }

    /// Kills the process of a task's container. False if there is none.
    pub(crate) fn kill(&mut self, node: NodeId, task: TaskId) -> bool {
        let has_killed = self.agents.get_mut(node).kill(&mut self.kernel, task);
        if has_killed {
            self.note_struck(task, ContainerSetback::Killed);
        }
        has_killed
    }

    /// Gives access to a node's agent, for commands that act on that node's engine.
    pub(crate) fn with_agent<R>(
        &mut self,
        node: NodeId,
        act: impl FnOnce(&mut Context, &mut Agent) -> R,
    ) -> R {
        act(&mut self.kernel, self.agents.get_mut(node))
    }

    /// Gives access to a node's agent, for a change that concerns only the container of one task.
    pub(crate) fn with_agent_of<R>(
        &mut self,
        node: NodeId,
        task: TaskId,
        act: impl FnOnce(&mut Context, &mut Agent) -> R,
    ) -> R {
        act(&mut self.kernel, self.agents.get_mut_for(node, task))
    }

    /// An engine has started. If its manager is locked, nothing else starts until it is unlocked.
    fn boot(&mut self, node: NodeId) {
        let setback = if self.has_expired(node) {
            NodeSetback::Expired
        } else if self.kernel.raft.wait_for_key(node) {
            NodeSetback::Locked
        } else {
            return self.start_node(node);
        };

        self.note_failed_boot(node, setback);
        self.agents.get_mut(node).power_on();
        self.kernel.raft.close_connections_to(node);
    }

    /// Resumes a node from its local state, then starts its session.
    fn start_node(&mut self, node: NodeId) {
        let agent = self.agents.get_mut(node);
        agent.on_booted(&mut self.kernel);
        self.note_repair(node, NodeRepair::EngineStarted);
        self.kernel.absences.boot(node, self.kernel.now);
        self.restart_agent(node);

        if !self.kernel.raft.is_empty() {
            let (raft, mut around) = self.kernel.raft_mut();
            raft.restart(node, &mut around);
            self.handle_raft_news();
        }

        if self.begin_session(node) {
            self.report_changed_tasks(node);
        }
    }

    /// Unlocks the manager of a node.
    pub(crate) fn unlock(&mut self, node: NodeId) {
        self.kernel.raft.unlock(node);
        self.start_node(node);
        self.settle();
    }

    /// Sends an agent's reports to the leader if it has a session. Otherwise they are sent when it
    /// gets one.
    fn report(&mut self, node: NodeId, reports: Vec<StatusReport>) {
        if reports.is_empty() || !self.has_session(node) {
            return;
        }
        match self.arrival(node, Direction::ToLeader) {
            None => self.leader.report(&mut self.kernel, reports),
            Some(at) => {
                let event = Event::ReportsArrive { node, reports };
                self.kernel.queue.push(at, event);
            }
        }
    }

    /// Sends assignments to an agent, delayed by the latency of its links.
    fn send_assignments(&mut self, node: NodeId, assignments: Assignments) {
        match self.arrival(node, Direction::ToAgent) {
            None => self.deliver(node, &assignments),
            Some(at) => {
                let assignments = Box::new(assignments);
                let event = Event::AssignmentsArrive { node, assignments };
                self.kernel.queue.push(at, event);
            }
        }
    }

    /// Processes an event. The caller must pass on its commits afterwards ([`Swarm::settle`]).
    pub(crate) fn process(&mut self, event: Event) {
        let is_of_leader = event.is_of_leader();
        if is_of_leader && self.acting.is_none() && !self.kernel.raft.is_empty() {
            // Without a leader these events are dropped.
            return;
        }

        let may_wait_for_lock = is_of_leader || self.can_act();
        if event.writes() && may_wait_for_lock && !self.writes_at_once() {
            return self.await_turn(event);
        }
        self.dispatch_event(event);
    }

    /// Passes an event to the part that handles it. Messages to and from a node without a session
    /// are dropped: its next session begins with all assignments and all reports.
    fn dispatch_event(&mut self, event: Event) {
        self.refresh_own_registries();
        match event {
            Event::SendAssignments { node } => {
                let assignments = self.leader.take_assignments(&mut self.kernel, node);
                if let Some(assignments) = assignments
                    && self.has_session(node)
                {
                    self.send_assignments(node, assignments);
                }
            }
            Event::AssignmentsArrive { node, assignments } => {
                if self.has_session(node) {
                    self.deliver(node, &assignments);
                }
            }
            Event::ReportsArrive { node, reports } => {
                if self.has_session(node) {
                    self.leader.report(&mut self.kernel, reports);
                }
            }
            Event::AgentStep { node, .. } if self.frozen.contains(&node) => {
                self.frozen_steps.entry(node).or_default().push(event);
            }
            Event::AgentStep { node, task } => {
                let agent = self.agents.get_mut_for(node, task);
                let reports = agent.on_step(&mut self.kernel, task);
                self.report(node, reports);
            }
            Event::NodeBooted { node } => self.boot(node),
            Event::AgentRegisters { node } => self.try_to_register(node),
            Event::NodeSilent { node } => {
                // If the node works and is only slow to reconnect, reports have to mention that.
                self.note_slow_node(node);
                self.leader.on_timer(&mut self.kernel, &event);
            }
            Event::ManagerStarts { node } => self.start_manager(node),
            Event::CheckRole { node } => self.check_role(node),
            Event::CheckCertificates => self.check_certificates(),
            Event::NewCertificate { node } => self.issue_certificate(node),
            Event::Raft(event) => {
                // The log of causes keeps the votes of elections.
                self.note_vote(&event);
                let (raft, mut surroundings) = self.kernel.raft_mut();
                raft.on_event(event, &mut surroundings);
                self.handle_raft_news();
            }
            timer => self.leader.on_timer(&mut self.kernel, &timer),
        }
    }

    /// Applies received assignments to an agent.
    fn deliver(&mut self, node: NodeId, assignments: &Assignments) {
        // Messages to a stopped engine are lost.
        if !self.is_up(node) {
            return;
        }

        for &task in &assignments.withdrawn {
            let agent = self.agents.get_mut_for(node, task);
            agent.withdraw(&mut self.kernel, task);
            self.mesh.forget_files(task);
        }

        self.race_network_joins(node, &assignments.changed);
        for task in &assignments.changed {
            self.kernel.changed.note_assigned(task.service_id);
            if task.status.state <= TaskState::Assigned {
                self.proxies.note(task);
            }

            let agent = self.agents.get_mut_for(node, task.id);
            let reports = agent.assign(&mut self.kernel, node, task);
            self.report(node, reports);
        }
    }
}

impl World for Swarm {
    type Input = ();
    type Record = Record;

    fn now(&self) -> SimTime {
        self.kernel.now
    }

    fn next_at(&self) -> Option<SimTime> {
        self.kernel.queue.next_at()
    }

    fn step(&mut self) -> bool {
        self.advance_degraded_periods(self.next_at().unwrap_or_default());
        self.enter_for_next_event();
        let Some((at, event)) = self.kernel.queue.pop() else {
            return false;
        };

        self.kernel.now = at;
        self.process(event);
        self.settle();

        if self.has_others() {
            self.reconcile_planes();
        }
        true
    }

    fn wait_until(&mut self, moment: SimTime) {
        self.kernel.now = self.kernel.now.max(moment);
    }

    fn apply(&mut self, (): ()) {}

    fn take_records(&mut self) -> Vec<Record> {
        self.kernel.trace.take_records()
    }

    fn record_count(&self) -> u64 {
        self.kernel.trace.count()
    }

    fn weight(&self) -> u64 {
        let store = &self.kernel.store;
        (store.task_count() + store.node_count() + self.standalones().len()) as u64
    }
}
