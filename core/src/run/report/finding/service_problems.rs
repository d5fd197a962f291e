//! What is wrong with a service now, and will not end by itself.

use super::{FindingDetail, FindingKind, FindingSeverity, SwarmFinding, SwarmObserver};
use crate::base::units::Duration;
use crate::node::agent::HiddenCause;
use crate::node::proxy_config;
use crate::run::report::pitfalls;
use crate::run::report::problems::{self, RestartLoop};
use crate::run::report::stalls::{self, Stall, StallKind};
use crate::state::message::{
    CommandLine, Message, finding, joined, placement, problem, service as message,
};
use crate::state::model::{Service, ServiceMode, Task, TaskState, UpdateState};
use crate::state::registry::image_mistakes;
use crate::swarm::{Quorum, ServiceStatus, Swarm, TaskEnd};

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
    pub(crate) fn finding(&self) -> SwarmFinding {
        let service = &self.service;
        let counts = || problem::tasks_missing(service, self.running, self.wanted);
        let message = match self.why.clone() {
            Some(why) if self.kind.is_shortage() => placement::reasons(counts(), why),
            Some(why) => finding::within(service, why),
            None => counts(),
        };

        let mut finding = SwarmFinding::new(self.kind, service, message)
            .with_detail(self.why.clone().map(FindingDetail::Reason));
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

/// The task counts and the stalls of a service, from which its problems are made.
struct ServiceDiagnosis<'s> {
    service: &'s Service,
    status: ServiceStatus,
    stalls: Vec<Stall>,
}

impl<'s> ServiceDiagnosis<'s> {
    fn new(swarm: &Swarm, service: &'s Service) -> Self {
        Self {
            service,
            status: ServiceStatus::of(swarm, service),
            stalls: stalls::of_service(swarm, service),
        }
    }

    fn has_stall(&self, kind: StallKind) -> bool {
        self.stalls.iter().any(|stall| stall.kind == kind)
    }

    /// Whether tasks are stuck for another reason than that no node fits them.
    fn has_blocked_tasks(&self) -> bool {
        self.has_stall(StallKind::NoAddress)
            || self.has_stall(StallKind::GivenUp)
            || self.has_stall(StallKind::Job)
    }

    /// Whether the tasks without a node explain the whole shortage.
    fn is_only_unplaced(&self, swarm: &Swarm) -> bool {
        let unplaced_count = stalls::unplaced(swarm, self.service).len() as u64;
        unplaced_count > 0
            && self.status.started() + unplaced_count >= self.status.wanted
            && !self.has_blocked_tasks()
    }

    /// Describes a problem by `first_reasons`, followed by the stalls whose kinds are in `causes`.
    /// The last of those stalls gives the remedy.
    fn problem(
        &self,
        kind: FindingKind,
        causes: &[StallKind],
        first_reasons: Vec<Message>,
    ) -> ServiceProblem {
        let stalls = || self.stalls.iter().filter(|it| causes.contains(&it.kind));
        let reasons = first_reasons
            .into_iter()
            .chain(stalls().map(|it| it.message.clone()));

        ServiceProblem {
            kind,
            service: self.service.name().to_owned(),
            running: self.status.started(),
            wanted: self.status.wanted,
            why: joined(reasons, placement::reasons),
            remedy: stalls().next_back().map(|it| it.remedy.clone()),
            is_unplaced: false,
            awaits_health: false,
        }
    }
}

impl SwarmObserver<'_> {
    /// Returns what is wrong with a service: missing tasks, a failed or stuck update, and, if no
    /// tasks are missing, surprising Swarm behaviour such as counting the tasks of a lost node.
    pub(crate) fn service_problems(&self, service: &Service) -> Vec<ServiceProblem> {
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

        let diagnosis = ServiceDiagnosis::new(swarm, service);
        let loops = problems::loops_of(self.simulation, service);
        let shortage = self
            .loop_problem(&diagnosis, &loops)
            .or_else(|| self.shortage_problem(&diagnosis));
        let reports_pitfalls = shortage.is_none() && diagnosis.has_stall(StallKind::Pitfall);

        let mut problems = Vec::from_iter(shortage);
        problems.extend(self.update_problem(&diagnosis));
        if reports_pitfalls {
            let causes = [StallKind::Pitfall];
            problems.push(diagnosis.problem(FindingKind::Pitfall, &causes, Vec::new()));
        }
        problems
    }

    /// Returns one problem for all restart loops of a service, if it has any.
    fn loop_problem(
        &self,
        diagnosis: &ServiceDiagnosis<'_>,
        loops: &[RestartLoop],
    ) -> Option<ServiceProblem> {
        let first_loop = loops.first()?;
        let symptom = if first_loop.state == TaskState::Rejected {
            message::keeps_being_rejected()
        } else {
            message::keeps_restarting()
        };
        let mut reasons = vec![symptom];
        reasons.extend(self.last_error(diagnosis.service));

        let mut problem = diagnosis.problem(FindingKind::Loop, SHORTAGE, reasons);
        // The reasons name the hidden cause already, so its remedy need not repeat it.
        let hidden_cause = self
            .last_failure(diagnosis.service)
            .and_then(|end| end.hidden_cause);
        problem.remedy = problem
            .remedy
            .or_else(|| hidden_cause.map(HiddenCause::remedy))
            .or_else(|| Some(first_loop.remedy.clone()));

        // Do not count tasks in a restart loop as running, even if one happens to run right now.
        let looping_count: usize = loops.iter().map(|it| it.tasks.len()).sum();
        let running_max = problem.wanted.saturating_sub(looping_count as u64);
        problem.running = problem.running.min(running_max);
        Some(problem)
    }

    /// Whether a service lacks tasks that do not count as still starting.
    fn stays_under_replicated(&self, diagnosis: &ServiceDiagnosis<'_>) -> bool {
        if diagnosis.has_blocked_tasks() || diagnosis.has_stall(StallKind::Unplaced) {
            return true;
        }
        if diagnosis.status.started() >= diagnosis.status.wanted {
            return false;
        }

        self.has_waited
            || diagnosis.has_stall(StallKind::Update)
            || Quorum::lost(self.simulation.swarm()).is_some()
    }

    /// Returns the problem of a service that stays under-replicated without a restart loop.
    fn shortage_problem(&self, diagnosis: &ServiceDiagnosis<'_>) -> Option<ServiceProblem> {
        if !self.stays_under_replicated(diagnosis) {
            return None;
        }

        let service = diagnosis.service;
        let is_only_unplaced = diagnosis.is_only_unplaced(self.simulation.swarm());

        let kind = if diagnosis.has_stall(StallKind::GivenUp) {
            FindingKind::RestartsUsedUp
        } else {
            FindingKind::Short
        };
        // An earlier failure is beside the point if the missing tasks only lack a node.
        let last_error = if is_only_unplaced {
            None
        } else {
            self.last_error(service)
        };
        let problem = ServiceProblem {
            is_unplaced: is_only_unplaced,
            ..diagnosis.problem(kind, SHORTAGE, Vec::from_iter(last_error))
        };

        // Blame a late first health check only if no error or stall explains the shortage.
        if problem.why.is_none()
            && let Some(wait_ns) = self.health_wait_ns(service)
        {
            return Some(ServiceProblem {
                why: Some(finding::awaits_health(Duration(wait_ns))),
                remedy: Some(finding::add_start_period()),
                awaits_health: true,
                ..problem
            });
        }
        Some(problem)
    }

    /// Returns the failed update of a service whose tasks run only now and then.
    /// [`Self::service_problems`] reports nothing about such a service, but the command that
    /// deploys it fails.
    pub(crate) fn failed_one_off_update(&self, service: &Service) -> Option<ServiceProblem> {
        use UpdateState::{Completed, Updating};
        let swarm = self.simulation.swarm();
        let state = service.update_status.as_ref()?.state;
        if !swarm.runs_now_and_then(service) || matches!(state, Updating | Completed) {
            return None;
        }

        let diagnosis = ServiceDiagnosis::new(swarm, service);
        Some(ServiceProblem {
            // The tasks of this service are meant to end, so none is missing.
            running: diagnosis.status.wanted,
            remedy: Some(message::ignore_early_end()),
            ..self.update_problem(&diagnosis)?
        })
    }

    /// Returns the problem of a service whose update is stuck, paused or rolled back.
    fn update_problem(&self, diagnosis: &ServiceDiagnosis<'_>) -> Option<ServiceProblem> {
        let swarm = self.simulation.swarm();
        let service = diagnosis.service;

        if diagnosis.has_stall(StallKind::Update) {
            return Some(diagnosis.problem(FindingKind::UpdateStuck, UPDATE, Vec::new()));
        }

        if diagnosis.has_stall(StallKind::Stopped) {
            let reasons = match service.update_status.as_ref().map(|it| it.state) {
                Some(UpdateState::Paused) => Vec::from_iter(self.last_error(service)),
                _ => Vec::new(),
            };
            return Some(diagnosis.problem(FindingKind::UpdatePaused, UPDATE, reasons));
        }

        if swarm.kernel.incidents.has_rollback(service.id, self.since) {
            let mut reasons = Vec::from_iter(self.last_error(service));
            reasons.push(message::deployment_rolled_back());
            let list = CommandLine::with("docker service ps --no-trunc", service.name());
            let remedy = stalls::possible_remedy(swarm, message::see_failed_tasks(list));
            return Some(ServiceProblem {
                remedy: Some(remedy),
                ..diagnosis.problem(FindingKind::RolledBack, &[], reasons)
            });
        }

        None
    }

    /// Returns the delay before the first health check, if a task of the service is still waiting
    /// for that check.
    fn health_wait_ns(&self, service: &Service) -> Option<u64> {
        let context = &self.simulation.swarm().kernel;
        context.store.tasks_of_service(service.id).find_map(|task| {
            let wait_ns = task.spec.container.healthcheck.as_ref()?.first_wait_ns()?;
            let is_waiting = task.is_wanted()
                && task.status.state == TaskState::Starting
                && context.now.since(task.status.timestamp) <= wait_ns;
            is_waiting.then_some(wait_ns)
        })
    }

    fn last_failure(&self, service: &Service) -> Option<&TaskEnd> {
        let has_failed =
            |task: &Task| task.status.state > TaskState::Complete && !task.status.err.is_empty();
        let ends = self.simulation.swarm().task_ends.of_service(service.id);
        ends.filter(|end| has_failed(&end.task))
            .max_by_key(|end| end.task.status.timestamp)
    }

    /// Returns the error of the service's most recently failed task, with any known mistake in its
    /// image or proxy config.
    fn last_error(&self, service: &Service) -> Option<Message> {
        let context = &self.simulation.swarm().kernel;
        let end = self.last_failure(service)?;
        let last_failed = &end.task;

        let error = last_failed.shown_error(&context.mask);
        let mut reasons = vec![finding::task_failed(&error)];
        reasons.extend(end.hidden_cause.map(HiddenCause::message));
        if context.settings.uses_well_known_images {
            reasons.extend(image_mistakes(service.name(), &last_failed.spec.container));
        }
        if let Some(refusal) = proxy_config::refusal(context, last_failed) {
            reasons.push(refusal.masked(&context.mask));
        }
        joined(reasons, placement::reasons)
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
    let mut replicas = 0;
    for task in swarm.kernel.store.tasks_of_service(service.id) {
        let is_running =
            task.desired_state == TaskState::Running && task.status.state == TaskState::Running;
        if !is_running || !swarm.is_healthy(task) {
            return false;
        }
        replicas += 1;
    }

    let has_desired_tasks =
        replicas > 0 && service.spec.mode == ServiceMode::Replicated { replicas };
    let was_updated = service.update_status.is_some() || service.previous_spec.is_some();
    has_desired_tasks
        && !was_updated
        && !swarm.task_ends.has_any(service.id)
        && !pitfalls::never_reaches_max_attempts(&service.spec.task.restart.unwrap_or_default())
}
