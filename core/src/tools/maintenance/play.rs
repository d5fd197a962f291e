//! Plays a maintenance, one node after the other.

use std::sync::Arc;

use super::clients::MaintenanceClients;
use super::{
    Maintenance, Managers, NodeMaintenance, OrderBy, RecordKind, Rehearsal, SCHEMA_VERSION, judge,
    script,
};
use crate::base::collections::FlatSet;
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::{MINUTE, SECOND, SimTime};
use crate::run::report::availability::AvailabilityWatch;
use crate::run::report::stalls;
use crate::run::report::verdict::Verdict;
use crate::run::scenario::Action;
use crate::run::simulation::{Halt, RunLimit, Simulation};
use crate::shell::quoted;
use crate::state::ca;
use crate::state::message::Message;
use crate::state::model::{Availability, Node, NodeRole, NodeState, ServiceMode, Task, TaskState};
use crate::state::store::Change;
use crate::swarm::ServiceStatus;
use crate::tools::plan::{self, Interruption};
use crate::tools::rehearse::{self, Majority, Unplaced};

/// How long an operator waits for the cluster to settle after each change.
const PATIENCE_NS: u64 = 15 * MINUTE;
/// How often an operator looks at a cluster that never comes to rest.
const POLL_NS: u64 = SECOND;
/// How long an engine has to shut down before its machine is off.
const SHUTDOWN_NS: u64 = SECOND;

impl Rehearsal {
    /// Maintains the nodes in this order.
    pub fn play(&self, order_by: OrderBy, nodes: &[String]) -> Maintenance {
        let mut clients = self.clients.clone();
        let began_at = self.simulation.moment().time;
        let (run, nodes) = loop {
            let mut run = self.start(clients.clone());
            let turns = nodes.iter().filter_map(|node| run.maintain(node, began_at));
            let turns: Vec<NodeMaintenance> = turns.collect();
            if run.clients.missed().is_empty() {
                break (run, turns);
            }
            // A turn has changed a service elsewhere, such as one whose health check asks a database.
            clients.always_watch(run.clients.missed());
        };
        let (counts, now) = (run.clients.counts(&run.simulation), run.now());
        let store = &self.simulation.swarm().kernel.store;
        let restless: Vec<&str> = self
            .restless
            .iter()
            .filter_map(|id| Some(store.service(*id)?.name()))
            .collect();
        let mut short = plan::short(run.simulation.swarm(), None);
        let short_before = plan::short(self.simulation.swarm(), None);
        short.retain(|one| {
            short_before
                .iter()
                .all(|known| known.service != one.service)
                && !restless.contains(&one.service.as_str())
        });
        let mut verdict = Verdict::of_rehearsal(&self.simulation, &run.simulation);
        verdict.cut_short.extend(self.unasked.iter().cloned());
        verdict.cut_short.extend(restless.iter().map(|it| {
            format!("what becomes of {it}: its tasks keep restarting before the maintenance starts")
        }));
        let mut maintenance = Maintenance {
            schema_version: SCHEMA_VERSION,
            order_by,
            reboot_ns: self.reboot_ns,
            duration_ns: now.since(began_at),
            nodes,
            requests: counts.sent,
            failed_requests: counts.failed(),
            routes: run.clients.into_routes(&run.simulation),
            short,
            services: run.of_all.services(now),
            began_at,
            verdict,
            script: String::new(),
        };
        maintenance
            .services
            .retain(|it| !self.restless.contains(&it.id));
        judge::judge(&mut maintenance);
        maintenance.script = script::script(&maintenance, self.simulation.swarm(), &restless);
        maintenance
    }

    fn start(&self, clients: MaintenanceClients) -> MaintenanceRun<'_> {
        MaintenanceRun {
            simulation: self.simulation.fork(),
            clients,
            of_turn: self.watch.clone(),
            of_all: self.watch.clone(),
            left_behind: Vec::new(),
            reboot_ns: self.reboot_ns,
            restless: self.is_restless.then_some(&self.restless),
            waited_before: rehearse::unplaced(self.simulation.swarm(), None),
        }
    }
}

/// A maintenance in progress.
struct MaintenanceRun<'r> {
    simulation: Simulation,
    clients: MaintenanceClients,
    /// The availability of services since the turn began.
    of_turn: AvailabilityWatch,
    /// The same since the maintenance began.
    of_all: AvailabilityWatch,
    left_behind: Vec<Message>,
    reboot_ns: u64,
    /// If the cluster never comes to rest, the services that are the reason.
    restless: Option<&'r FlatSet<ServiceId>>,
    /// The tasks that waited for a node before the maintenance.
    waited_before: Vec<Unplaced>,
}

impl MaintenanceRun<'_> {
    /// Maintains a node. `None` if it is no longer in the swarm.
    fn maintain(&mut self, name: &str, began_at: SimTime) -> Option<NodeMaintenance> {
        let node = Arc::clone(self.node(|node| node.hostname() == name)?);
        let (id, role, availability) = (node.id, node.role, node.spec.availability);
        let from = self.now();
        let failed_before = self.failed_requests();
        self.clients.begin_turn(&mut self.simulation, &node);
        let failed_lines = self.simulation.failed_lines().len();
        self.of_turn.begin_anew(from);
        let running_before = self.running_on(id);
        let mut only_here = self.global_services();
        self.set_availability(name, Availability::Drain);
        let drain = self.settle(id);
        let drained_at = self.now();
        let elsewhere = self.global_services();
        only_here.retain(|service| !elsewhere.contains(service));
        let moved_tasks = running_before.saturating_sub(self.running_on(id));
        let unplaced = rehearse::newly_unplaced(self.simulation.swarm(), &self.waited_before);
        let managers = (role == NodeRole::Manager).then(|| {
            let majority = Majority::without(&self.simulation.swarm().kernel, &[name]);
            Managers {
                reachable: majority.alive,
                quorum: majority.quorum,
            }
        });
        self.reboot(name);
        let is_ready = |run: &Simulation| {
            let context = &run.swarm().kernel;
            // Without a leader, the store still shows the state from before.
            context.raft.leader().is_some()
                && context
                    .store
                    .node(id)
                    .is_some_and(|node| node.status.state == NodeState::Ready)
        };
        self.wait(|run| is_ready(run) || run.swarm().kernel.raft.awaited_key(id).is_some());
        let is_locked = self.unlock(id, name);
        let is_back = self.wait(is_ready) == Halt::Condition;
        self.set_availability(name, availability);
        let recovery = self.settle(id);
        let now = self.now();
        let services = self
            .of_turn
            .services(now)
            .into_iter()
            .filter(|it| !self.is_restless(it.id));
        let mut interruptions: Vec<_> = services.filter_map(Interruption::of).collect();
        // A global service wants no task on a drained node, so it lacks none, even if that was its only one.
        interruptions.retain(|it| !only_here.contains(&it.service));
        interruptions.extend(only_here.into_iter().map(|service| Interruption {
            service,
            running: 0,
            of: 1,
            short_ns: now.since(drained_at),
            down_ns: now.since(drained_at),
        }));
        let refusals = self.simulation.failed_lines()[failed_lines..].iter();
        Some(NodeMaintenance {
            node: name.to_owned(),
            role,
            availability,
            after_ns: from.since(began_at),
            drain_ns: drained_at.since(from),
            duration_ns: now.since(from),
            moved_tasks,
            failed_requests: self.failed_requests() - failed_before,
            interruptions,
            unplaced,
            left_behind: std::mem::take(&mut self.left_behind),
            managers,
            refusals: refusals.map(ToString::to_string).collect(),
            is_back,
            is_locked,
            is_cut_short: drain.is_cut_short() || recovery.is_cut_short(),
        })
    }

    fn now(&self) -> SimTime {
        self.simulation.moment().time
    }

    fn node(&self, is_meant: impl Fn(&Node) -> bool) -> Option<&Arc<Node>> {
        let mut nodes = self.simulation.swarm().kernel.store.nodes();
        nodes.find(|node| is_meant(node))
    }

    fn running_on(&self, node: NodeId) -> u64 {
        let store = &self.simulation.swarm().kernel.store;
        let tasks = store.tasks_of_node(node);
        tasks
            .filter(|task| task.status.state == TaskState::Running)
            .count() as u64
    }

    /// The global services that have a running task.
    fn global_services(&self) -> Vec<String> {
        let store = &self.simulation.swarm().kernel.store;
        let global = store.services().filter(|service| {
            let mut tasks = store.tasks_of_service(service.id);
            matches!(service.spec.mode, ServiceMode::Global)
                && !self.is_restless(service.id)
                && tasks.any(serves)
        });
        global.map(|service| service.name().to_owned()).collect()
    }

    /// The number of requests that have failed since the start.
    fn failed_requests(&self) -> u64 {
        self.clients.counts(&self.simulation).failed()
    }

    /// Types the command at another manager, or at the node itself if it is the only one.
    fn set_availability(&mut self, name: &str, availability: Availability) {
        let other = self.node(|node| {
            node.role == NodeRole::Manager
                && node.status.state == NodeState::Ready
                && node.hostname() != name
        });
        let on = other.map_or(name, |node| node.hostname()).to_owned();
        let line = command(name, availability);
        self.simulation.type_line(&on, &line);
    }

    /// Shuts the machine down and starts it again.
    fn reboot(&mut self, name: &str) {
        let node = || name.to_owned();
        let off_at = self.now() + SHUTDOWN_NS;
        let on_at = self.now() + self.reboot_ns.max(SHUTDOWN_NS);
        self.simulation.act(Action::StopEngine { node: node() });
        self.run_until(off_at);
        self.simulation.act(Action::Crash { node: node() });
        self.run_until(on_at);
        self.simulation.act(Action::Recover { node: node() });
    }

    /// Enters the key at a manager that is locked, and returns whether it was.
    fn unlock(&mut self, id: NodeId, name: &str) -> bool {
        let context = &self.simulation.swarm().kernel;
        let key = context
            .raft
            .awaited_key(id)
            .map(|it| ca::unlock_key(context.settings.seed, it));
        if let Some(key) = &key {
            self.simulation
                .type_line(name, &format!("echo {key} | docker swarm unlock"));
        }
        key.is_some()
    }

    fn is_restless(&self, service: ServiceId) -> bool {
        self.restless.is_some_and(|it| it.contains(&service))
    }

    /// Waits until a change of the availability of a node has had its effect, and the new tasks have warmed up.
    fn settle(&mut self, node: NodeId) -> Halt {
        let mut halt = Halt::TimeLimit;
        if self.restless.is_none() {
            halt = self.wait(Simulation::is_settled);
        } else {
            let limit = self.now() + PATIENCE_NS;
            while halt == Halt::TimeLimit
                && self.now() < limit
                && self.simulation.over_budget().is_none()
            {
                self.run_until(self.now() + POLL_NS);
                halt = if self.has_its_tasks(node) {
                    Halt::Condition
                } else {
                    halt
                };
            }
        }
        if let Some(warm_at) = self.of_all.warm_at() {
            self.run_until(warm_at.max(self.now()));
        }
        halt
    }

    /// What the script waits for: a drained node runs nothing, and each task runs that has a node.
    fn has_its_tasks(&self, node: NodeId) -> bool {
        let swarm = self.simulation.swarm();
        let store = &swarm.kernel.store;
        let is_drained = store
            .node(node)
            .is_some_and(|it| it.spec.availability == Availability::Drain);
        let mut watched = store.services().filter(|it| !self.is_restless(it.id));
        (!is_drained || self.running_on(node) == 0)
            && watched.all(|service| {
                let starting = store
                    .tasks_of_service(service.id)
                    .filter(|it| it.is_wanted() && it.status.state < TaskState::Running);
                starting.count() <= stalls::unplaced(swarm, service).len()
                    && !ServiceStatus::of(swarm, service).is_in_flux
            })
    }

    fn run_until(&mut self, moment: SimTime) {
        self.simulation.run_until(moment);
        self.see_records();
    }

    /// Waits for something to happen, as long as an operator would.
    fn wait(&mut self, has_happened: impl Fn(&Simulation) -> bool) -> Halt {
        let limit = RunLimit::until(self.now() + PATIENCE_NS);
        let halt = self.simulation.run_while(limit, |run| !has_happened(run));
        self.see_records();
        halt
    }

    fn see_records(&mut self) {
        for record in self.simulation.take_records() {
            self.of_turn.see(&record);
            self.of_all.see(&record);
            if let RecordKind::Change(Change::Task(delta)) = &record.what
                && let Some(service) = delta.object().service_id
                && delta.before().is_some_and(serves) != delta.present().is_some_and(serves)
            {
                self.clients.see_change(service);
            }
            let is_own = rehearse::service_of(&self.simulation.swarm().kernel.store, &record)
                .is_none_or(|it| !self.is_restless(it));
            if let RecordKind::Fault { what, .. } = record.what
                && is_own
                && plan::is_left_behind(&what)
            {
                self.left_behind.push(what);
            }
        }
    }
}

fn serves(task: &Arc<Task>) -> bool {
    task.status.state == TaskState::Running && task.is_wanted()
}

/// The command that changes the availability of a node.
fn command(name: &str, availability: Availability) -> String {
    let (name, availability) = (quoted(name), availability.as_str());
    format!("docker node update --availability {availability} {name}")
}
