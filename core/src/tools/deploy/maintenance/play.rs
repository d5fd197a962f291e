//! Simulates a maintenance, one node after the other.

use std::sync::Arc;

use super::clients::MaintenanceClients;
use super::data::{DrainEffect, DrainLoss, DrainedTasks};
use super::{
    Maintenance, Managers, NodeMaintenance, OrderBy, Rehearsal, SCHEMA_VERSION, judge, rehearsed,
    script,
};
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::run::availability::running::AvailabilityWatch;
use crate::run::availability::uptime::{self, ServiceUptime};
use crate::run::report::finding::{ServiceProblem, SwarmFinding, SwarmObserver, worst_first};
use crate::run::report::verdict::{AssumptionKind, Verdict};
use crate::run::scenario::Action;
use crate::run::simulation::{RunLimit, Simulation};
use crate::state::context::{LeftData, RecordKind};
use crate::state::model::{Node, NodeRole, Task, TaskState};
use crate::state::store::Change;
use crate::tools::advice::rehearse::{
    self, ConvergenceRule, Majority, NodeTurn, SwarmOperator, Unplaced,
};
use crate::tools::deploy::plan::{Interruption, Shortfall};

impl Rehearsal {
    /// Simulates the maintenance of `nodes`, in that order, on a copy of the cluster, and returns
    /// its effects.
    pub fn play(&self, order_by: OrderBy, nodes: &[String]) -> Maintenance {
        let began_at = self.simulation.moment().time;
        let (run, turns) = self.run_turns(nodes, began_at);
        let counts = run.clients.counts(&run.simulation);
        let now = run.now();

        let store = &self.simulation.swarm().kernel.store;
        let restarting_services: Vec<&str> = self
            .restarting_services
            .iter()
            .filter_map(|id| Some(store.service(*id)?.name()))
            .collect();
        let (problems, mut events) = self.observe(&run.simulation, &restarting_services);
        events.extend(run.losses.iter().map(DrainLoss::finding));
        let events = worst_first(events);
        let verdict = self.initial_verdict(&run.simulation, &restarting_services);
        let uptime = run.uptime(began_at);
        let services_without_data = run
            .left_behind(began_at)
            .map(|it| it.service.clone())
            .chain(run.losses.iter().map(|it| it.service.clone()))
            .collect();
        let short: Vec<Shortfall> = problems.iter().filter_map(Shortfall::of).collect();
        let mut services = run.running.services(now);
        services.retain(|it| !self.restarting_services.contains(&it.id));
        let script = script::script(
            &turns,
            &short,
            self.simulation.swarm(),
            &restarting_services,
        );

        let mut maintenance = Maintenance {
            schema_version: SCHEMA_VERSION,
            order_by,
            reboot_ns: self.reboot_ns,
            duration_ns: now.since(began_at),
            nodes: turns,
            requests: counts.sent,
            failed_requests: counts.failed(),
            routes: run.clients.into_routes(&run.simulation),
            short,
            services,
            began_at,
            verdict,
            script,
            services_without_data,
            has_hidden_values: rehearsed::has_hidden_values(&self.simulation.swarm().kernel),
        };

        // Turn these effects into the findings of the verdict, and then look for their causes.
        judge::judge(&mut maintenance, &problems, events, &run.awaiting_quorum);
        maintenance
            .verdict
            .note_causes(run.simulation.swarm(), began_at, uptime);
        maintenance
    }

    /// Maintains the nodes on a fork of the cluster, and returns it with the result for each node.
    fn run_turns(
        &self,
        nodes: &[String],
        began_at: SimTime,
    ) -> (MaintenanceRun<'_>, Vec<NodeMaintenance>) {
        let mut clients = self.clients.clone();
        loop {
            let mut run = self.start(clients.clone());
            let turns = nodes
                .iter()
                .filter_map(|node| run.maintain(node, began_at))
                .collect();
            if run.clients.missed().is_empty() {
                return (run, turns);
            }

            // A service on other nodes was affected while its clients did not send, for example
            // because its health check queries a database. Repeat the run with these clients
            // sending.
            clients.always_watch(run.clients.missed());
        }
    }

    /// Returns a verdict that says what was not tested, and still lacks the maintenance's findings.
    fn initial_verdict(&self, end: &Simulation, restarting_services: &[&str]) -> Verdict {
        let mut verdict = Verdict::of_rehearsal(&self.simulation, end, &self.expectations);
        verdict.cut_short.extend(self.untested.iter().cloned());
        for service in restarting_services {
            verdict.cut_short.push(format!(
                "{service} was not checked, because its tasks keep restarting before the \
                 maintenance starts"
            ));
        }

        let swarm = self.simulation.swarm();
        let doubtful = swarm.kernel.store.services().filter(|service| {
            DrainEffect::of(swarm, service) == DrainEffect::Doubtful
                && !restarting_services.contains(&service.name())
        });
        verdict.assume(
            AssumptionKind::UnknownData,
            doubtful.map(|it| it.name().to_owned()),
        );
        verdict
    }

    /// Returns the problems that services have at the end of a maintenance and did not have before,
    /// and the new findings during it. Leaves out the services in `restarting_services`, whose
    /// tasks kept restarting before.
    fn observe(
        &self,
        end: &Simulation,
        restarting_services: &[&str],
    ) -> (Vec<ServiceProblem>, Vec<SwarmFinding>) {
        let began_at = self.simulation.moment().time;
        let (old_problems, old_events) = problems_and_events(&self.simulation, began_at);
        let (mut problems, mut events) = problems_and_events(end, began_at);

        problems.retain(|problem| {
            let was_as_bad = old_problems.iter().any(|old| {
                old.kind == problem.kind
                    && old.service == problem.service
                    && old.running <= problem.running
            });
            !was_as_bad && !restarting_services.contains(&&*problem.service)
        });
        events.retain(|event| {
            let was_ongoing = old_events.iter().any(|old| old.is_like(event));
            !was_ongoing && !restarting_services.contains(&&*event.subject.name)
        });
        (problems, events)
    }

    fn start(&self, clients: MaintenanceClients) -> MaintenanceRun<'_> {
        MaintenanceRun {
            simulation: self.simulation.fork(),
            clients,
            running: self.watch.clone(),
            reboot_ns: self.reboot_ns,
            convergence: &self.convergence,
            waiting_rule: self.convergence.clone(),
            awaiting_quorum: Vec::new(),
            losses: Vec::new(),
            waited_before: rehearse::unplaced(self.simulation.swarm(), None),
        }
    }
}

/// Returns the problems that the services of a run have now, and the findings since a moment.
fn problems_and_events(
    run: &Simulation,
    since: SimTime,
) -> (Vec<ServiceProblem>, Vec<SwarmFinding>) {
    let observer = SwarmObserver::of(run).since(since).after_waiting(true);
    let services = run.swarm().kernel.store.services();
    let problems: Vec<_> = services
        .flat_map(|it| observer.service_problems(it))
        .collect();
    let events = observer.events(&problems);
    (problems, events)
}

/// A maintenance in progress.
struct MaintenanceRun<'r> {
    simulation: Simulation,
    clients: MaintenanceClients,
    /// Docker's count of running tasks since the maintenance began.
    running: AvailabilityWatch,
    reboot_ns: u64,
    /// The rule of the cluster before the maintenance, whose restart loops are no finding.
    convergence: &'r ConvergenceRule,
    /// Also ignores the restart loops that the last turn has left. The script does not wait for them
    /// either.
    waiting_rule: ConvergenceRule,
    /// The tasks that waited for a node before the maintenance.
    waited_before: Vec<Unplaced>,
    /// The nodes after whose turns the swarm only waited for its quorum.
    awaiting_quorum: Vec<String>,
    losses: Vec<DrainLoss>,
}

impl MaintenanceRun<'_> {
    /// Drains, reboots and restores a node, and returns the effects. Returns `None` if it is no
    /// longer in the swarm. `began_at` is the start of the whole maintenance.
    fn maintain(&mut self, name: &str, began_at: SimTime) -> Option<NodeMaintenance> {
        let node = Arc::clone(self.node(name)?);
        let turn_began_at = self.now();
        let failed_requests_before = self.failed_requests();
        self.clients.begin_turn(&mut self.simulation, &node);
        let failed_lines_before = self.simulation.failed_lines().len();
        let running_before = self.running_on(node.id);
        let drained_tasks = DrainedTasks::on(self.simulation.swarm(), node.id);

        // Drain the node, and see how the cluster does without it.
        let turn = NodeTurn::of(self.simulation.swarm(), name);
        turn.drain(self);
        let has_drained = self.settle();
        let drained_at = self.now();
        let moved_tasks = running_before.saturating_sub(self.running_on(node.id));
        let unplaced = rehearse::newly_unplaced(self.simulation.swarm(), &self.waited_before);
        let managers = (node.role == NodeRole::Manager).then(|| self.managers_without(name));

        // Reboot the node, and give it its former availability.
        let reboot_ns = self.reboot_ns;
        let reboot = turn.reboot(self, reboot_ns);
        turn.restore(self, turn_began_at);
        let has_recovered = self.settle();
        let is_cut_short = !has_drained || !has_recovered;
        if is_cut_short && self.simulation.only_awaits_quorum() {
            self.awaiting_quorum.push(name.to_owned());
        }

        self.waiting_rule = self.convergence.and_restart_loops_of(&self.simulation);

        let mut losses = drained_tasks.losses(self.simulation.swarm());
        losses.retain(|it| !self.convergence.is_restarting_service(&it.service));
        let left_behind = self
            .left_behind(turn_began_at)
            .map(LeftData::message)
            .chain(losses.iter().map(|it| it.message.clone()))
            .collect();
        self.losses.extend(losses);

        let now = self.now();
        let interruptions = self
            .uptime(turn_began_at)
            .iter()
            .filter_map(Interruption::of)
            .collect();
        let refusals = self.simulation.failed_lines()[failed_lines_before..].iter();
        Some(NodeMaintenance {
            node: name.to_owned(),
            role: node.role,
            availability: node.spec.availability,
            after_ns: turn_began_at.since(began_at),
            drain_ns: drained_at.since(turn_began_at),
            duration_ns: now.since(turn_began_at),
            moved_tasks,
            failed_requests: self.failed_requests() - failed_requests_before,
            interruptions,
            unplaced,
            left_behind,
            managers,
            refusals: refusals
                .map(|it| it.masked(self.simulation.mask()).to_string())
                .collect(),
            is_back: reboot.is_back,
            is_locked: reboot.was_locked,
            is_cut_short,
        })
    }

    fn now(&self) -> SimTime {
        self.simulation.moment().time
    }

    fn node(&self, hostname: &str) -> Option<&Arc<Node>> {
        let mut nodes = self.simulation.swarm().kernel.store.nodes();
        nodes.find(|node| node.hostname() == hostname)
    }

    fn managers_without(&self, hostname: &str) -> Managers {
        let majority = Majority::without(&self.simulation.swarm().kernel, &[hostname]);
        Managers {
            reachable: majority.alive,
            quorum: majority.quorum,
        }
    }

    fn running_on(&self, node: NodeId) -> u64 {
        let store = &self.simulation.swarm().kernel.store;
        let tasks = store.tasks_of_node(node);
        tasks
            .filter(|task| task.status.state == TaskState::Running)
            .count() as u64
    }

    /// Returns the availability of the services since a moment, except for those that were already
    /// in a restart loop.
    fn uptime(&self, since: SimTime) -> Vec<ServiceUptime> {
        let mut services = uptime::since(self.simulation.swarm(), since);
        services.retain(|it| !self.convergence.is_restarting_service(&it.service));
        services
    }

    /// The number of requests that have failed since the start.
    fn failed_requests(&self) -> u64 {
        self.clients.counts(&self.simulation).failed()
    }

    /// The tasks that have moved away from their data since a moment.
    fn left_behind(&self, since: SimTime) -> impl Iterator<Item = &LeftData> {
        let context = &self.simulation.swarm().kernel;
        context
            .incidents
            .left_data(since)
            .filter(|it| !self.convergence.is_restarting_service(&it.service))
    }

    /// Waits until the last change has had its effect and the new tasks have warmed up. Returns
    /// false on a timeout.
    fn settle(&mut self) -> bool {
        self.waiting_rule.clone().settle(self, &|_| true)
    }

    fn observe_records(&mut self) {
        for record in self.simulation.take_records() {
            self.running.see(&record);
            if let RecordKind::Change(Change::Task(delta)) = &record.what
                && let Some(service) = delta.object().service_id
                && delta.before().is_some_and(is_running) != delta.present().is_some_and(is_running)
            {
                self.clients.observe_task_change(service);
            }
        }
    }
}

impl SwarmOperator for MaintenanceRun<'_> {
    fn simulation(&self) -> &Simulation {
        &self.simulation
    }

    fn go_to(&mut self, at: SimTime) {
        self.simulation.run_until(at);
        self.observe_records();
    }

    fn act_at(&mut self, at: SimTime, action: Action) {
        if at > self.now() {
            self.go_to(at);
        }
        self.simulation.act(action);
    }

    fn wait(&mut self, limit: SimTime, is_done: &dyn Fn(&Simulation) -> bool) -> bool {
        let halt = self
            .simulation
            .run_while(RunLimit::until(limit), |run| !is_done(run));
        self.observe_records();
        !halt.is_cut_short()
    }

    /// Returns the current time for the next command, because the maintenance script does not wait
    /// for a whole second.
    fn next_moment(&self) -> SimTime {
        self.now()
    }
}

fn is_running(task: &Arc<Task>) -> bool {
    task.status.state == TaskState::Running && task.is_wanted()
}
