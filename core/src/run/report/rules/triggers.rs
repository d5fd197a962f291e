//! Finds the rules that a run has followed, from the causes of its moments.

use super::{SwarmRule as Rule, bugs, contradictions};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::ServiceId;
use crate::base::time::{SECOND, SimTime};
use crate::node::agent::HiddenCause;
use crate::run::cause::DataFate;
use crate::run::cause::index::TaskLifecycle;
use crate::run::moments::comparison::{NodeFate, TaskFate};
use crate::run::moments::{
    ContainerTransition, MomentEvent, MomentId, NodeTransition, RunState, ServiceTransition,
    TaskMoments, TaskTransition,
};
use crate::run::report::finding::{FindingKind, NoRollback};
use crate::run::report::told_run::ToldRun;
use crate::shell::{Call, Line, Outside};
use crate::state::context::PendingReason;
use crate::state::engine::bugs::EngineBug;
use crate::state::model::{
    FailureAction, Node, NodeState, PublishMode, RestartCondition, Service, TaskState, UpdateOrder,
    UpdateState,
};
use crate::state::registry::{familiar, has_health_check};
use crate::state::request_stats::Cause;
use crate::swarm::TaskObstacle;
use crate::swarm::cause_log::{NodeSetback, ShutdownReason, SpecEvent};

/// A task that is pending for no longer than this only waits for its predecessor to stop.
const PENDING_MIN_NS: u64 = 3 * SECOND;

/// A quorum that is lost for less than this, as in the reboot of a sole manager, holds nothing up.
const VACANCY_MIN_NS: u64 = 3 * SECOND;

/// Where the first rule of a pair applies, the second adds nothing, or does not hold throughout.
const SUPERSEDED: [(Rule, Rule); 12] = [
    (Rule::Election, Rule::Majority),
    (Rule::NewCluster, Rule::Quorum),
    (Rule::Quorum, Rule::Election),
    (Rule::Constraints, Rule::Pending),
    (Rule::HostPorts, Rule::Pending),
    (Rule::MaxPerNode, Rule::Pending),
    (Rule::Reservations, Rule::Pending),
    (Rule::UpdateRollsBack, Rule::Batches),
    (Rule::UpdateRollsBack, Rule::Rollback),
    (Rule::UpdateRollsBack, Rule::StopFirst),
    (Rule::UpdateRollsBack, Rule::Restart),
    (Rule::UpdateRollsBack, Rule::Replacement),
];

/// What shows a rule at work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RuleOccasion {
    Moment(SimTime),
    FailedRequests,
    StuckUpdate,
    /// The first thing that goes wrong in the run. Bugs have no better occasion.
    FirstHarm,
}

/// The rules and the bugs that have had a part in one run.
#[derive(Default)]
pub(crate) struct FollowedRules {
    /// Each rule, with the values of the settings with which it was followed.
    pub(super) rules: FlatMap<Rule, FlatSet<Vec<u64>>>,
    /// The rules that are worth saying even if all variants follow them alike.
    pub(super) decisive: FlatSet<Rule>,
    pub(super) superseded: FlatSet<Rule>,
    /// The rules that have decided whether a release with failing tasks is rolled back.
    pub(super) of_releases: FlatSet<Rule>,
    pub(super) bugs: Vec<EngineBug>,
    /// The first occasion of each rule.
    pub(super) occasions: FlatMap<Rule, RuleOccasion>,
}

struct RuleFinder<'r> {
    run: &'r ToldRun<'r>,
    /// The state after the moment that is being read.
    state: RunState<'r>,
    /// What is being read.
    occasion: RuleOccasion,
    /// The last failure of a node or a container, or the last drain.
    last_setback: Option<MomentId>,
    /// The nodes that had tasks when something other than a command of a manager struck them.
    struck_with_tasks: FlatSet<&'r str>,
    followed: FollowedRules,
}

impl FollowedRules {
    pub(crate) fn new(run: &ToldRun<'_>) -> Self {
        let mut finder = RuleFinder {
            run,
            state: RunState::default(),
            occasion: RuleOccasion::Moment(SimTime::ZERO),
            last_setback: last_setback(run),
            struck_with_tasks: FlatSet::new(),
            followed: Self::default(),
        };
        for (id, moment) in run.moments.numbered() {
            finder.state.apply(&moment.event);
            if run.is_told(id) {
                finder.occasion = RuleOccasion::Moment(moment.at);
                finder.read_moment(id);
            }
        }

        finder.read_slots();
        finder.read_releases();
        finder.read_nodes();
        finder.read_data();
        finder.read_requests();

        for (rule, superseded) in SUPERSEDED {
            if finder.followed.rules.contains_key(&rule) {
                finder.followed.superseded.insert(superseded);
            }
        }

        let bugs = bugs::in_run(run);
        let contradicted = contradictions::in_run(run, &bugs);
        finder.followed.superseded.extend(contradicted);
        Self {
            bugs,
            ..finder.followed
        }
    }
}

fn last_setback(run: &ToldRun<'_>) -> Option<MomentId> {
    let setbacks = run.told_moments().filter(|(_, moment)| match moment.event {
        // These decide where later tasks go.
        MomentEvent::Setback(_, NodeSetback::Changed | NodeSetback::Paused) => false,
        MomentEvent::Setback(..) | MomentEvent::Container(_, ContainerTransition::Struck(_)) => {
            true
        }
        _ => false,
    });
    setbacks.last().map(|(id, _)| id)
}

/// Returns why requests have failed, also behind a proxy.
pub(super) fn request_causes(run: &ToldRun<'_>) -> FlatSet<Cause> {
    let mut causes = FlatSet::new();
    for client in &run.outcome.traffic {
        causes.extend(client.failures.iter().map(|it| it.cause));
        causes.extend(client.upstream.iter().map(|it| it.cause));
    }
    causes
}

impl<'r> RuleFinder<'r> {
    fn follow(&mut self, rule: Rule) {
        self.followed.decisive.insert(rule);
        self.followed.rules.entry(rule).or_default();
        self.followed.occasions.entry(rule).or_insert(self.occasion);
    }

    /// Notes a routine rule, which is said only if the variants differ in it or in its `settings`.
    fn follow_routinely(&mut self, rule: Rule, settings: &[u64]) {
        self.followed
            .rules
            .entry(rule)
            .or_default()
            .insert(settings.to_vec());
        self.followed.occasions.entry(rule).or_insert(self.occasion);
    }

    /// Makes the last moment with such an event the occasion of the rules that follow.
    fn turn_to_last(&mut self, is_occasion: &dyn Fn(&MomentEvent<'_>) -> bool) {
        let moments = self.run.moments.list();
        if let Some(moment) = moments.iter().rfind(|it| is_occasion(&it.event)) {
            self.occasion = RuleOccasion::Moment(moment.at);
        }
    }

    fn service_of(&self, task: &TaskMoments<'_>) -> Option<&'r Service> {
        Some(self.state.services.get(&task.last.created.service_id?)?)
    }

    fn read_moment(&mut self, id: MomentId) {
        let moments = self.run.moments;
        if let MomentEvent::Setback(node, kind) = moments[id].event
            && !matches!(
                kind,
                NodeSetback::Drained | NodeSetback::Paused | NodeSetback::Changed
            )
            && self
                .state
                .tasks()
                .any(|it| it.node_id == Some(node.id) && it.is_wanted())
        {
            self.struck_with_tasks.insert(node.hostname());
        }

        match moments[id].event {
            MomentEvent::Setback(_, NodeSetback::Locked) => self.follow(Rule::Autolock),
            MomentEvent::Setback(_, NodeSetback::NewCluster) => self.follow(Rule::NewCluster),
            MomentEvent::Setback(_, NodeSetback::Paused) => self.follow(Rule::Pause),
            MomentEvent::QuorumLost(_) if self.has_leader_soon(id) => {
                self.follow_routinely(Rule::Quorum, &[]);
            }
            MomentEvent::QuorumLost(_) => self.follow(Rule::Quorum),
            MomentEvent::Leader(Some(_))
                if moments[id].cause.is_some() && self.keeps_quorum() && self.ends_vacancy(id) =>
            {
                self.follow(Rule::Election);
            }
            MomentEvent::Read { command, .. } => self.read_command(command),

            MomentEvent::Node(
                node,
                NodeTransition::Joined | NodeTransition::Activated | NodeTransition::Back,
            ) if self.stays_without_tasks(node) => {
                self.follow(Rule::NoRebalancing);
            }
            MomentEvent::Service(_, transition) => match transition {
                ServiceTransition::Update(UpdateState::Paused) => self.follow(Rule::UpdatePauses),
                ServiceTransition::Spec(SpecEvent::RolledBackItself) => {
                    self.follow(Rule::UpdateRollsBack);
                }
                ServiceTransition::Update(UpdateState::RollbackStarted) => {
                    self.follow(Rule::Rollback);
                }
                _ => {}
            },
            MomentEvent::Task(ref task, transition) => {
                self.read_task(id, moments.task(task.id()), transition);
            }

            MomentEvent::Container(_, ContainerTransition::Unhealthy) => {
                self.follow(Rule::Unhealthy);
            }
            MomentEvent::Container(
                _,
                ContainerTransition::Serves(Some(TaskObstacle::AwaitsHealth)),
            ) => {
                self.follow_routinely(Rule::HealthGate, &[]);
            }
            // A task's container has been started by hand.
            MomentEvent::ProcessStarted { container, .. }
                if container.task().is_none() && moments.tasks.contains_key(&container.id) =>
            {
                self.follow(Rule::PlainContainers);
            }
            MomentEvent::ProcessEnded { container, .. }
                if container.task().is_none() && moments.blamed_setback(id).is_some() =>
            {
                self.follow(Rule::PlainContainers);
            }
            MomentEvent::Setback(node, NodeSetback::Drained)
                if self.state.has_plain_container(node.hostname()) =>
            {
                self.follow(Rule::PlainContainers);
            }
            _ => {}
        }
    }

    /// Whether the swarm has been without a leader for a noticeable time before this moment.
    fn ends_vacancy(&self, id: MomentId) -> bool {
        let moments = self.run.moments;
        let earlier = moments.numbered().take_while(|(other, _)| *other < id);
        let last_change = earlier.filter(|(_, it)| matches!(it.event, MomentEvent::Leader(_)));
        last_change
            .last()
            .is_some_and(|(change, _)| !self.run.is_handover(change))
    }

    /// Whether a manager leads again so soon after a moment that its absence has decided nothing.
    fn has_leader_soon(&self, id: MomentId) -> bool {
        let moments = self.run.moments;
        let soon = moments[id].at + 1..moments[id].at + VACANCY_MIN_NS;
        let mut changes = moments.leader_changes();
        changes.any(|(at, leader)| leader.is_some() && soon.contains(&at))
    }

    fn keeps_quorum(&self) -> bool {
        !self.followed.rules.contains_key(&Rule::Quorum)
    }

    /// Whether a node ends without a task of some service that it could run, and of which another
    /// node has several or has taken its task.
    fn stays_without_tasks(&self, node: &Node) -> bool {
        let swarm = self.run.swarm();
        let name = Some(node.hostname());
        self.run
            .slots()
            .chunk_by(|a, b| a.service == b.service)
            .any(|slots| {
                let hosts: Vec<_> = slots
                    .iter()
                    .filter_map(|it| it.new_node.as_deref())
                    .collect();
                let is_crowded = hosts.iter().collect::<FlatSet<_>>().len() < hosts.len();
                let has_lost_task = slots
                    .iter()
                    .any(|it| it.old_node.as_deref() == name && it.new_node.is_some());

                (is_crowded || has_lost_task)
                    && !hosts.contains(&node.hostname())
                    && swarm
                        .kernel
                        .store
                        .service_by_name(&slots[0].service)
                        .is_some_and(|service| {
                            swarm.eligible_nodes(service).any(|it| it.id == node.id)
                        })
            })
    }

    fn read_task(&mut self, id: MomentId, task: &TaskMoments<'_>, transition: TaskTransition<'_>) {
        let moments = self.run.moments;
        let Some(service) = self.service_of(task) else {
            return;
        };

        if let TaskTransition::Ended(_) = transition
            && let Some(rule) = moments.hidden_cause(task).and_then(rule_for_hidden_cause)
        {
            self.follow(rule);
        }
        if task.ended == Some(id)
            && !service.spec.mode.is_job()
            && self.has_used_up_attempts(id, task)
        {
            self.follow(Rule::RestartAttempts);
        }

        match transition {
            TaskTransition::Created => self.read_new_task(id, task, service),
            TaskTransition::Unplaced(_) => {
                let end = task.placed.or(task.departed);
                if end.is_none_or(|it| moments[it].at > moments[id].at + PENDING_MIN_NS) {
                    let incidents = &self.run.swarm().kernel.incidents;
                    self.follow(rule_for_pending(
                        incidents.pending_reason(task.last.id(), moments[id].at),
                    ));
                }
            }
            TaskTransition::GivenUp(reason) => self.read_shutdown(id, task, service, reason),
            TaskTransition::Ended(_) | TaskTransition::Deleted
                if task.still_runs() && task.departed == Some(id) =>
            {
                self.follow(Rule::OutOfReach);
            }
            TaskTransition::Ended(_)
                if service.spec.mode.is_job() && task.last.listing.state == TaskState::Complete =>
            {
                self.follow(Rule::Jobs);
            }
            // The fates of slots leave jobs out.
            TaskTransition::Ended(_) if service.spec.mode.is_job() => {
                let policy = service.spec.task.restart.unwrap_or_default();
                if policy.condition == RestartCondition::None && moments.has_ended_by_itself(task) {
                    self.follow(Rule::RestartCondition);
                }
            }
            TaskTransition::Ended(_) if moments.has_ended_by_itself(task) => {
                let is_updating = service
                    .update_status
                    .as_ref()
                    .is_some_and(|it| it.state == UpdateState::Updating);
                let action = service.spec.update.unwrap_or_default().failure_action;
                let has_new_spec = task.last.created.spec == service.spec.task;
                if is_updating && has_new_spec && action == FailureAction::Continue {
                    self.follow(Rule::UpdateContinues);
                }
            }
            _ => {}
        }
    }

    /// Whether a task that has failed at the moment `id` gets no replacement then, although its
    /// restart condition asks for one. A later update may still fill its slot.
    fn has_used_up_attempts(&self, id: MomentId, task: &TaskMoments<'_>) -> bool {
        let moments = self.run.moments;
        let policy = task.last.created.spec.restart.unwrap_or_default();
        let is_replacement = |new: &TaskMoments<'_>| {
            new.predecessor == Some(task.last.id())
                && moments[new.created].at <= moments[id].at + SECOND
        };
        policy.max_attempts > 0
            && policy.condition != RestartCondition::None
            && task.last.listing.state == TaskState::Failed
            && task.departed.is_none_or(|departed| departed >= id)
            && !moments.tasks.values().any(is_replacement)
    }

    fn read_new_task(&mut self, id: MomentId, task: &TaskMoments<'_>, service: &Service) {
        let moments = self.run.moments;
        let cause = moments.causes(id).next().map(|it| &it.event);
        let delay_ns = service.spec.task.restart.unwrap_or_default().delay_ns;

        match cause {
            Some(MomentEvent::Task(old, TaskTransition::Ended(_))) => {
                // The managers also end a task that has no container, or whose container runs on.
                if moments
                    .task(old.id())
                    .process_ended
                    .is_some_and(|end| end < id)
                {
                    self.follow(Rule::Restart);
                    self.follow_routinely(Rule::Restart, &[delay_ns]);
                }
            }
            Some(MomentEvent::Task(_, TaskTransition::GivenUp(ShutdownReason::NodeDown))) => {
                self.follow_routinely(Rule::Restart, &[delay_ns]);
            }
            _ if service.spec.mode.is_job() || task.placed.is_none() => {}
            Some(MomentEvent::Node(..)) if service.spec.mode.is_of_nodes() => {
                self.follow(Rule::Global);
            }
            _ if task.predecessor.is_some() => {}
            _ => self.read_first_placement(task, service),
        }
    }

    /// Notes the rule by which the first task of a slot has got its node.
    fn read_first_placement(&mut self, task: &TaskMoments<'_>, service: &Service) {
        let placement = &service.spec.task.placement;
        let rule = if service.spec.mode.is_of_nodes() {
            Rule::Global
        } else if !placement.preferences.is_empty() {
            Rule::Preferences
        } else if !placement.constraints.is_empty() {
            Rule::Constraints
        } else if task.last.created.slot > 1 {
            Rule::Spread
        } else {
            return;
        };

        // If something strikes the swarm later, this placement has only set the scene.
        if self.run.is_new(task) && Some(task.created) > self.last_setback {
            self.follow(rule);
        } else if rule != Rule::Spread {
            self.follow_routinely(rule, &[]);
        }
    }

    fn read_shutdown(
        &mut self,
        id: MomentId,
        task: &TaskMoments<'_>,
        service: &Service,
        reason: ShutdownReason,
    ) {
        use ShutdownReason as Reason;

        let moments = self.run.moments;
        match reason {
            Reason::NodeDrained | Reason::NodeDown | Reason::Unsuited
                if service.spec.mode.is_of_nodes() =>
            {
                self.follow(Rule::Global);
            }
            Reason::NodeDrained | Reason::NodeDown if moments.lost_sight_of(task).is_some() => {
                self.follow(Rule::OutOfReach);
            }
            // With the restart condition `none`, no new task waits for the old one.
            Reason::NodeDrained if restarts(service) => self.follow(Rule::Drain),
            Reason::NodeDown
                if moments
                    .blamed_setback(id)
                    .is_none_or(|it| it.kind != NodeSetback::Left) =>
            {
                self.follow(Rule::Heartbeats);
            }
            Reason::Unsuited
                if task.last.listing.state == TaskState::Rejected
                    && !service.spec.task.placement.constraints.is_empty() =>
            {
                self.follow(Rule::Constraints);
            }
            Reason::ScaledDown if self.has_kept_task(service.id) => self.follow(Rule::ScaleDown),
            Reason::Updated => {
                if self.has_lost_digest(task, service) {
                    self.follow(Rule::DigestLost);
                }
                self.read_update(service);
            }
            _ => {}
        }
    }

    /// Whether a service has the image of one of its tasks, but without the digest, in a run in
    /// which a registry was away.
    fn has_lost_digest(&self, task: &TaskMoments<'_>, service: &Service) -> bool {
        let old = &task.last.created.spec.container;
        let new = &service.spec.task.container;
        self.run.swarm().kernel.images.has_lacked_registry
            && old.pull.digest.is_some()
            && new.pull.digest.is_none()
            && familiar(&old.image) == familiar(&new.image)
    }

    fn has_kept_task(&self, service: ServiceId) -> bool {
        self.run
            .swarm()
            .kernel
            .store
            .tasks_of_service(service)
            .any(|it| it.is_wanted())
    }

    fn read_update(&mut self, service: &Service) {
        // A rollback has settings of its own, and a rule of its own.
        if service
            .update_status
            .as_ref()
            .is_some_and(|it| it.state == UpdateState::RollbackStarted)
        {
            return;
        }

        let config = service.spec.update.unwrap_or_default();
        self.follow(match config.order {
            UpdateOrder::StartFirst => Rule::StartFirst,
            UpdateOrder::StopFirst => Rule::StopFirst,
        });
        self.follow(Rule::Replacement);
        self.follow_routinely(Rule::Batches, &[config.parallelism, config.delay_ns]);
        if config.parallelism != 1 || config.delay_ns > 0 {
            self.follow(Rule::Batches);
        }
    }

    /// Notes the rule that explains what a command has printed.
    fn read_command(&mut self, command: &str) {
        let mut lists_tasks = false;
        let mut sends_request = false;
        let client = self.run.scenario.client();
        Line::from(command).visit_calls(
            client.shell(),
            client.files(),
            false,
            &mut |call: &Call| {
                let words: Vec<&str> = call.words.iter().map(String::as_str).collect();
                lists_tasks |= matches!(
                    words[..],
                    ["docker", "service" | "stack", "ls" | "ps" | "services", ..]
                );
                sends_request |= matches!(call.program, Some(Outside::Curl | Outside::Wget));
            },
        );

        if lists_tasks && self.lists_lost_task_as_running() {
            self.follow(Rule::StaleCount);
        }
        if sends_request && self.publishes_only_through_mesh() {
            self.follow(Rule::RoutingMesh);
        }
    }

    fn lists_lost_task_as_running(&self) -> bool {
        self.state.tasks().any(|task| {
            let node = task.node_id.and_then(|id| self.state.nodes.get(&id));
            task.status.state == TaskState::Running
                && node.is_some_and(|it| it.status.state == NodeState::Down)
        })
    }

    fn publishes_only_through_mesh(&self) -> bool {
        let services = self.state.services.values();
        let mut ports = services
            .flat_map(|it| &it.spec.endpoint)
            .flat_map(|it| &it.ports)
            .peekable();
        ports.peek().is_some()
            && ports.all(|port| port.publish_mode == PublishMode::Ingress)
            && self.run.swarm().standalones().iter().next().is_none()
    }

    /// Notes why slots end without a task, and why an update does not end.
    fn read_slots(&mut self) {
        for slot in self.run.slots() {
            let task = self.run.moments.task(slot.last_task);
            let policy = task.last.created.spec.restart.unwrap_or_default();
            let end = task.ended.or(task.departed).unwrap_or(task.created);
            self.occasion = RuleOccasion::Moment(self.run.moments[end].at);

            match (slot.fate, policy.condition) {
                _ if task.last.created.slot == 0 && task.shutdown_reason.is_some() => {}
                (TaskFate::NotReplaced | TaskFate::Completed, RestartCondition::None)
                | (TaskFate::Completed, RestartCondition::OnFailure) => {
                    self.follow(Rule::RestartCondition);
                }
                (TaskFate::NotReplaced | TaskFate::Completed, _) if policy.max_attempts > 0 => {
                    self.follow(Rule::RestartAttempts);
                }
                _ => {}
            }
        }

        let mut findings = self.run.outcome.verdict.findings.iter();
        if findings.any(|it| it.kind == FindingKind::UpdateStuck) && self.keeps_quorum() {
            self.occasion = RuleOccasion::StuckUpdate;
            self.follow(Rule::UpdateWaits);
        }
    }

    /// Notes the rule by which each update with failing tasks is rolled back, or is not.
    fn read_releases(&mut self) {
        let swarm = self.run.swarm();
        for service in swarm.kernel.store.services() {
            let rule = match NoRollback::of(swarm, service) {
                Some(NoRollback::Pauses) => Rule::UpdatePauses,
                Some(NoRollback::Continues) => Rule::UpdateContinues,
                Some(NoRollback::Ratio) => Rule::UpdateRatio,
                Some(NoRollback::Monitor) => Rule::UpdateMonitor,
                Some(NoRollback::NoHealthCheck) => Rule::NoHealthCheck,
                Some(NoRollback::Waits) | None => continue,
            };
            self.turn_to_last(
                &|event| matches!(event, MomentEvent::Service(it, _) if it.id == service.id),
            );
            self.follow(rule);
            self.followed.of_releases.insert(rule);
        }
        if self.followed.decisive.contains(&Rule::UpdateRollsBack) {
            self.followed.of_releases.insert(Rule::UpdateRollsBack);
        }
    }

    fn read_nodes(&mut self) {
        use NodeFate::{Back, BackUnnoticed, Down, DownUnnoticed, Left};

        for node in self.run.affected_nodes() {
            self.turn_to_last(
                &|event| matches!(event, MomentEvent::Setback(it, _) if it.hostname() == node.name),
            );
            match node.fate {
                Left => self.follow(Rule::Leave),
                Down | DownUnnoticed | Back | BackUnnoticed
                    if node.is_manager && self.keeps_quorum() =>
                {
                    self.follow(Rule::Majority);
                }
                // That the managers have noticed nothing only matters to the tasks of the node.
                BackUnnoticed
                    if self.keeps_quorum()
                        && self.struck_with_tasks.contains(&node.name.as_str()) =>
                {
                    self.follow(Rule::Heartbeats);
                }
                _ => {}
            }
        }
    }

    fn read_data(&mut self) {
        let past = &self.run.moments.past;
        let since = self.run.first_event_at.unwrap_or_default();
        for (&service, name) in &past.names {
            let has_moved = || {
                self.run
                    .slots()
                    .iter()
                    .any(|it| *it.service == **name && it.has_moved)
            };
            let Some(loss) = past.data_losses(service, since).into_iter().next() else {
                continue;
            };

            self.occasion = RuleOccasion::Moment(loss.at);
            match loss.fate {
                // A path of the host is no volume, and has an assumption beside the answer.
                DataFate::LeftBehind if has_moved() && loss.host_path.is_none() => {
                    self.follow(Rule::LocalVolume);
                }
                fate if fate.is_lost_with_task() => self.follow(Rule::ContainerData),
                _ => {}
            }
        }

        if !self.run.orphaned_volumes().is_empty() {
            self.turn_to_last(&|event| {
                matches!(event, MomentEvent::Service(_, ServiceTransition::Deleted))
            });
            self.follow(Rule::VolumesStay);
        }
    }

    fn read_requests(&mut self) {
        if !self.run.loses_requests {
            return;
        }

        self.occasion = RuleOccasion::FailedRequests;
        let has_outage = self
            .run
            .outcome
            .verdict
            .uptime
            .iter()
            .any(|it| !it.outages.is_empty());
        for cause in request_causes(self.run) {
            match cause {
                Cause::NotReady | Cause::NoPort if self.lacks_health_check() => {
                    self.follow(Rule::NoHealthCheck);
                }
                Cause::Busy if !self.has_paused_container() => self.follow(Rule::NoAutoscaling),
                Cause::DataPath => self.follow(Rule::Overlay),
                Cause::NoHostPort => self.follow(Rule::HostMode),
                Cause::Unreachable if !has_outage => self.follow(Rule::MeshDelay),
                _ => {}
            }
        }
    }

    /// Whether a container was paused. Requests wait for it as for a busy one.
    fn has_paused_container(&self) -> bool {
        self.run.told_moments().any(|(_, moment)| {
            matches!(
                moment.event,
                MomentEvent::Container(_, ContainerTransition::CeasesToServe(TaskObstacle::Paused))
            )
        })
    }

    /// Whether a task without a health check ran before it could answer, or could never answer.
    fn lacks_health_check(&self) -> bool {
        let moments = self.run.moments;
        self.run.told_moments().any(|(_, moment)| {
            let task = match moment.event {
                MomentEvent::Container(
                    task,
                    ContainerTransition::Serves(Some(TaskObstacle::WarmingUp)),
                ) => task,
                MomentEvent::Task(ref task, TaskTransition::Running)
                    if moments
                        .life(task.id())
                        .is_some_and(TaskLifecycle::has_wrong_port) =>
                {
                    task.id()
                }
                _ => return false,
            };
            !has_health_check(
                &self.run.swarm().kernel.settings,
                &moments.task(task).last.created.spec,
            )
        })
    }
}

fn restarts(service: &Service) -> bool {
    service.spec.task.restart.unwrap_or_default().condition != RestartCondition::None
}

const fn rule_for_hidden_cause(cause: HiddenCause) -> Option<Rule> {
    match cause {
        HiddenCause::OverLimit(_) => Some(Rule::MemoryLimit),
        HiddenCause::NodeFull(_) => Some(Rule::NodeMemory),
        HiddenCause::RegistryAway | HiddenCause::TagMissing => Some(Rule::LocalImages),
        HiddenCause::NoLogin => None,
    }
}

const fn rule_for_pending(reason: Option<PendingReason>) -> Rule {
    match reason {
        Some(PendingReason::HostPort) => Rule::HostPorts,
        Some(PendingReason::MaxReplicas) => Rule::MaxPerNode,
        Some(PendingReason::Resources) => Rule::Reservations,
        Some(PendingReason::Constraints) => Rule::Constraints,
        None => Rule::Pending,
    }
}
