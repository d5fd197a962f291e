//! What is wrong with a service now, and will not end by itself.

use super::{FindingKind, FindingSeverity, SwarmFinding, SwarmObserver};
use crate::base::units::Duration;
use crate::node::proxy_config;
use crate::run::report::stalls::{self, Stall, StallKind};
use crate::run::report::{pitfalls, problems};
use crate::state::message::{
    CommandLine, Message, finding, joined, placement, problem, service as message,
};
use crate::state::model::{Service, ServiceMode, TaskState, UpdateState};
use crate::state::registry::{image_mistakes, uses_well_known};
use crate::swarm::{Quorum, ServiceStatus, Swarm};

/// One thing that is wrong with a service.
#[derive(Clone, Debug)]
pub(crate) struct ServiceProblem {
    pub(crate) kind: FindingKind,
    pub(crate) service: String,
    /// The number of tasks that run or have completed, not counting those in a restart loop.
    pub(crate) running: u64,
    pub(crate) wanted: u64,
    pub(crate) why: Option<Message>,
    pub(crate) remedy: Option<Message>,
    /// Whether the only problem is that tasks fit on no node.
    pub(crate) is_unplaced: bool,
    /// Whether the missing tasks have started, and only wait for their first health check.
    pub(crate) awaits_health: bool,
}

impl ServiceProblem {
    /// Describes a trouble by the reasons in `first`, followed by those of the stalls whose kinds
    /// are in `causes`. The caller fills in the numbers of tasks.
    fn of_stalls(
        kind: FindingKind,
        service: &Service,
        stalls: &[Stall],
        causes: &[StallKind],
        first: Vec<Message>,
    ) -> Self {
        let own = || stalls.iter().filter(|it| causes.contains(&it.kind));
        let reasons = first.into_iter().chain(own().map(|it| it.message.clone()));
        Self {
            kind,
            service: service.name().to_owned(),
            running: 0,
            wanted: 0,
            why: joined(reasons, placement::reasons),
            remedy: own().next_back().map(|it| it.remedy.clone()),
            is_unplaced: false,
            awaits_health: false,
        }
    }

    pub(crate) fn finding(&self) -> SwarmFinding {
        let (service, why) = (&self.service, self.why.clone());
        let counts = || problem::tasks_missing(service, self.running, self.wanted);
        let message = match why {
            Some(why) if self.kind.is_shortage() => placement::reasons(counts(), why),
            Some(why) => finding::within(service, why),
            None => counts(),
        };
        let mut finding = SwarmFinding::new(self.kind, service, message);
        finding.remedy = self.remedy.clone().or(finding.remedy);
        if self.kind.is_shortage() {
            finding.severity = FindingSeverity::of_shortfall(self.running);
        }
        if self.awaits_health {
            finding.severity = FindingSeverity::High;
        }
        finding
    }
}

impl SwarmObserver<'_> {
    /// Returns what is wrong with a service: missing tasks, a failed or stuck update, and, if no
    /// tasks are missing, surprising Swarm behaviour such as counting the tasks of a lost node.
    pub(crate) fn troubles(&self, service: &Service) -> Vec<ServiceProblem> {
        let swarm = self.simulation.swarm();
        if is_untouched(swarm, service)
            && !swarm.kernel.incidents.has_rollback(service.id, self.since)
        {
            debug_assert!(
                self.find_service_problems(service).is_empty(),
                "{}",
                service.name()
            );
            return Vec::new();
        }
        self.find_service_problems(service)
    }

    fn find_service_problems(&self, service: &Service) -> Vec<ServiceProblem> {
        let swarm = self.simulation.swarm();
        if swarm.runs_now_and_then(service) {
            return Vec::new();
        }
        let status = ServiceStatus::of(swarm, service);
        let stalls = stalls::of_service(swarm, service);
        let loops = problems::loops_of(self.simulation, service);
        let has = |kind| stalls.iter().any(|it| it.kind == kind);
        let trouble = |kind, causes: &[StallKind], first: Vec<Message>| ServiceProblem {
            running: status.started(),
            wanted: status.wanted,
            ..ServiceProblem::of_stalls(kind, service, &stalls, causes, first)
        };
        let error = || self.last_error(service).into_iter();
        let mut found = Vec::new();

        let lacks_tasks = status.started() < status.wanted;
        let is_held_up =
            has(StallKind::NoAddress) || has(StallKind::GivenUp) || has(StallKind::Job);
        if let Some(endless) = loops.first() {
            let what = if endless.state == TaskState::Rejected {
                message::keeps_being_rejected()
            } else {
                message::keeps_restarting()
            };
            let reasons = [what].into_iter().chain(error());
            let mut one = trouble(FindingKind::Loop, SHORTAGE, reasons.collect());
            // Do not count tasks in a restart loop as running, even if one happens to run right
            // now.
            let lost: usize = loops.iter().map(|it| it.tasks.len()).sum();
            one.running = one.running.min(one.wanted.saturating_sub(lost as u64));
            one.remedy = one.remedy.or_else(|| Some(endless.remedy.clone()));
            found.push(one);
        } else if is_held_up
            || has(StallKind::Unplaced)
            || lacks_tasks
                && (self.has_waited || has(StallKind::Update) || Quorum::lost(swarm).is_some())
        {
            let unplaced = stalls::unplaced(swarm, service).len() as u64;
            let is_unplaced =
                unplaced > 0 && status.started() + unplaced >= status.wanted && !is_held_up;
            let kind = if has(StallKind::GivenUp) {
                FindingKind::RestartsUsedUp
            } else {
                FindingKind::Short
            };
            let reasons = error().filter(|_| !is_unplaced);
            let mut one = trouble(kind, SHORTAGE, reasons.collect());
            if let Some(wait_ns) = self.health_wait_ns(service).filter(|_| one.why.is_none()) {
                one.why = Some(finding::awaits_health(Duration(wait_ns)));
                (one.remedy, one.awaits_health) = (Some(finding::add_start_period()), true);
            }
            found.push(ServiceProblem { is_unplaced, ..one });
        }

        found.extend(
            self.update_problem(service, &stalls)
                .map(|it| ServiceProblem {
                    running: status.started(),
                    wanted: status.wanted,
                    ..it
                }),
        );

        if has(StallKind::Pitfall) && !found.iter().any(|it| it.kind.is_shortage()) {
            let pitfalls = &[StallKind::Pitfall];
            found.push(trouble(FindingKind::Pitfall, pitfalls, Vec::new()));
        }
        found
    }

    /// Returns the failed update of a service whose tasks run only now and then. [`Self::troubles`]
    /// reports nothing about such a service, but the command that deploys it fails.
    pub(crate) fn failed_one_off_update(&self, service: &Service) -> Option<ServiceProblem> {
        use UpdateState::{Completed, Updating};
        let swarm = self.simulation.swarm();
        let state = service.update_status.as_ref()?.state;
        if !swarm.runs_now_and_then(service) || matches!(state, Updating | Completed) {
            return None;
        }
        // Its tasks are meant to end, so none is missing.
        let wanted = ServiceStatus::of(swarm, service).wanted;
        Some(ServiceProblem {
            running: wanted,
            wanted,
            remedy: Some(message::ignore_early_end()),
            ..self.update_problem(service, &stalls::of_service(swarm, service))?
        })
    }

    /// Returns the update of a service that is stuck, paused or rolled back, without the numbers of
    /// tasks.
    fn update_problem(&self, service: &Service, stalls: &[Stall]) -> Option<ServiceProblem> {
        let swarm = self.simulation.swarm();
        let has = |kind| stalls.iter().any(|it| it.kind == kind);
        let trouble = |kind, causes: &[StallKind], first| {
            ServiceProblem::of_stalls(kind, service, stalls, causes, first)
        };
        let error = || self.last_error(service).into_iter();
        let state = service.update_status.as_ref().map(|it| it.state);
        if has(StallKind::Update) {
            Some(trouble(FindingKind::UpdateStuck, UPDATE, Vec::new()))
        } else if has(StallKind::Stopped) {
            let reasons = error().filter(|_| state == Some(UpdateState::Paused));
            Some(trouble(
                FindingKind::UpdatePaused,
                UPDATE,
                reasons.collect(),
            ))
        } else if swarm.kernel.incidents.has_rollback(service.id, self.since) {
            let reasons = error().chain([message::deployment_rolled_back()]);
            let list = CommandLine::with("docker service ps --no-trunc", service.name());
            let remedy = stalls::possible_remedy(swarm, message::see_failed_tasks(list));
            Some(ServiceProblem {
                remedy: Some(remedy),
                ..trouble(FindingKind::RolledBack, &[], reasons.collect())
            })
        } else {
            None
        }
    }

    /// Returns the delay before the first health check, if a task of the service is still waiting
    /// for that check.
    fn health_wait_ns(&self, service: &Service) -> Option<u64> {
        let context = &self.simulation.swarm().kernel;
        context.store.tasks_of_service(service.id).find_map(|task| {
            let wait_ns = task.spec.container.healthcheck.as_ref()?.first_wait_ns()?;
            (task.is_wanted()
                && task.status.state == TaskState::Starting
                && context.now.since(task.status.timestamp) <= wait_ns)
                .then_some(wait_ns)
        })
    }

    /// Returns the error of the service's most recently failed task, with any known mistake in its
    /// image or proxy config.
    fn last_error(&self, service: &Service) -> Option<Message> {
        let context = &self.simulation.swarm().kernel;
        let tasks = context.store.tasks_of_service(service.id);
        let failed =
            tasks.filter(|it| it.status.state > TaskState::Complete && !it.status.err.is_empty());
        let last = failed.max_by_key(|it| it.status.timestamp)?;
        let mut mistakes = image_mistakes(service.name(), &last.spec.container);
        mistakes.retain(|_| uses_well_known(&context.settings));
        let error = [finding::task_failed(&last.shown_error(&context.mask))]
            .into_iter()
            .chain(mistakes);
        joined(
            error.chain(proxy_config::refusal(context, last).map(|it| it.masked(&context.mask))),
            placement::reasons,
        )
    }
}

/// The kinds of obstacles that explain why a service lacks tasks.
const SHORTAGE: &[StallKind] = &[
    StallKind::Unplaced,
    StallKind::NoAddress,
    StallKind::GivenUp,
    StallKind::Job,
    StallKind::Pitfall,
];
/// The kinds of obstacles that explain why an update does not finish.
const UPDATE: &[StallKind] = &[StallKind::Update, StallKind::Stopped];

/// Whether a replicated service was never updated and has exactly its desired tasks, all of them
/// healthy. It is false for zero replicas, and for a restart limit that its window makes
/// unreachable. This is a fast path: in a large swarm, a failure leaves most services untouched.
fn is_untouched(swarm: &Swarm, service: &Service) -> bool {
    let mut tasks = swarm.kernel.store.tasks_of_service(service.id);
    let count = tasks.try_fold(0, |count, task| {
        let runs = [task.desired_state, task.status.state] == [TaskState::Running; 2];
        (runs && swarm.is_healthy(task)).then_some(count + 1)
    });
    count.is_some_and(|replicas| {
        replicas > 0 && service.spec.mode == ServiceMode::Replicated { replicas }
    }) && service.update_status.is_none()
        && service.previous_spec.is_none()
        && !pitfalls::endless_attempts(&service.spec.task.restart.unwrap_or_default())
}
