//! The requirements that have to hold under failures.
//!
//! The scenario's expectations with `always` or `at: end` are requirements. Expectations about a
//! particular moment only apply to the run without failures. Built-in requirements apply to any
//! swarm: services are available, recover, finish their updates, answer requests and keep their
//! data. All but the last are expressed as expectations, so a run evaluates them like any other,
//! and a scenario that violates one fails. [`SwarmObserver`] says what is wrong in such a run.

use std::fmt;

use serde::Serialize;

use super::baseline::{BaselineRun, running_since};
use super::fault::Case;
use super::releases;
use crate::base::collections::StableSort as _;
use crate::base::diagnostic::{Diagnostics, Span};
use crate::base::time::{SimTime, briefly};
use crate::base::units::Duration;
use crate::run::availability::running::{Availability, Point};
use crate::run::report::finding::{
    FindingKind, RatedFinding, SwarmFinding, SwarmObserver, outage_remedy,
};
use crate::run::scenario::{
    Claim, Count, Expectation, ParsedScenario, ServiceClaim, TrafficClaim, Translated, When,
};
use crate::run::simulation::{ExpectationOutcome, RunOptions, SeenValue, Simulation};
use crate::state::message::{Message, check as message, release};
use crate::state::model::{NodeState, TaskState, UpdateState};
use crate::swarm::Swarm;

/// Something that must hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Requirement {
    /// An expectation of the scenario.
    Expected {
        /// The line of the expectation in the scenario.
        line: u32,
        /// The expectation in words.
        claim: String,
        /// `claim` as data.
        #[serde(skip)]
        message: Message,
    },
    /// At least one task of a service serves at every moment.
    Served {
        /// The service.
        service: String,
    },
    /// A service with one replica never has two available tasks at once. Databases, for example,
    /// need this.
    Alone {
        /// The service.
        service: String,
    },
    /// At the end, a service has as many available tasks as it does without failures.
    Recovers {
        /// The service.
        service: String,
    },
    /// The update of a service ends as it does without failures.
    Updated {
        /// The service.
        service: String,
    },
    /// No more requests of a client fail than without failures.
    Answered {
        /// The client.
        client: String,
    },
    /// No task of a service moves away from its local volume.
    KeepsData {
        /// The service.
        service: String,
    },
    /// A bad release does not leave a service down until someone acts.
    SurvivesRelease {
        /// The service.
        service: String,
    },
}

/// A requirement, with the expectation that monitors it during a run and the time from which it
/// applies.
#[derive(Clone, Debug)]
pub(crate) struct MonitoredRequirement {
    pub(crate) requirement: Requirement,
    /// None if no expectation can express the requirement. Such requirements come last in every
    /// list.
    pub(crate) expectation: Option<Expectation>,
    /// Failures before this moment do not count.
    pub(crate) from: SimTime,
}

/// The effect of a violated requirement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Cost {
    /// A duration or a number; greater is worse.
    pub size: u64,
    /// The effect in words.
    pub text: String,
    /// `text` as data.
    pub message: Message,
    /// What would have helped in this case.
    #[serde(skip)]
    pub remedy: Option<Message>,
}

impl Cost {
    pub(crate) fn new(size: u64, message: Message, remedy: Option<Message>) -> Self {
        Self {
            size,
            // Put the text on one line, because it may quote several lines of a command's output.
            text: message.to_string().replace('\n', " / "),
            message,
            remedy,
        }
    }
}

/// Returns the scenario's own requirements and, unless `only_expected` is set, the built-in ones.
/// Runs with failures last up to `longest`. A built-in requirement that is violated within that
/// time even without a failure is left out.
pub(crate) fn requirements(
    scenario: &ParsedScenario,
    run: &BaselineRun,
    longest: Option<SimTime>,
    options: &RunOptions,
    only_expected: bool,
) -> Result<Vec<MonitoredRequirement>, Diagnostics> {
    let mut requirements = if only_expected {
        Vec::new()
    } else {
        holding_built_in_requirements(scenario, run, longest, options)?
    };
    requirements.extend(user_requirements(scenario));

    // Requirements without an expectation come last, so that the others have the same indexes in
    // the records of all versions.
    requirements.order_by_key(|it| it.expectation.is_none());
    Ok(requirements)
}

/// Returns the built-in requirements that hold in a run without failures that lasts until
/// `longest`.
fn holding_built_in_requirements(
    scenario: &ParsedScenario,
    baseline: &BaselineRun,
    longest: Option<SimTime>,
    options: &RunOptions,
) -> Result<Vec<MonitoredRequirement>, Diagnostics> {
    let mut built_in = built_in_requirements(baseline);
    if let Some(loops) = &baseline.restart_loops {
        built_in.retain(|monitored| !loops.is_met_by_coincidence(monitored));
    }

    let mut prolonged = scenario.clone();
    prolonged.until = scenario.until.max(longest);
    prolonged.expectations = expectations(&built_in);
    let options = RunOptions {
        // An end in the options would override the prolonged one.
        until: None,
        forget_past: true,
        untraced: true,
        ..options.clone()
    };
    let mut run = Simulation::start(&prolonged, &options)?;
    run.run_to_end();

    // Only a violated requirement has a cost.
    Ok(built_in
        .into_iter()
        .enumerate()
        .filter(|(index, monitored)| monitored.cost(*index, &run).is_none())
        .map(|(_, monitored)| monitored)
        .collect())
}

/// Says why [`requirements`] has returned none.
pub(crate) const fn why_no_requirement(only_expected: bool) -> &'static str {
    if only_expected {
        "only the scenario's expectations count, and it has none with `always` or `at: end`"
    } else {
        "no service keeps running, and the scenario has no expectation with `always` or `at: end`"
    }
}

/// Returns the expectations of the requirements. Each has the same index as its requirement.
pub(crate) fn expectations(requirements: &[MonitoredRequirement]) -> Vec<Expectation> {
    requirements
        .iter()
        .filter_map(|it| it.expectation.clone())
        .collect()
}

/// Whether an expectation is checked under failures, which holds for `always` and `at: end`. Any
/// other expectation is about one moment of the run without failures.
pub(crate) const fn is_lasting(expectation: &Expectation) -> bool {
    matches!(expectation.when, When::Always { .. } | When::End)
}

/// Returns the first moment at which a failure counts for an expectation of the scenario.
pub(crate) fn first_monitored_at(scenario: &ParsedScenario) -> SimTime {
    user_requirements(scenario)
        .iter()
        .map(|it| it.from)
        .min()
        .unwrap_or_default()
}

/// Returns the scenario's `always` and `at: end` expectations as requirements.
fn user_requirements(scenario: &ParsedScenario) -> Vec<MonitoredRequirement> {
    let mut requirements = Vec::new();
    for expectation in scenario.expectations.iter().filter(|it| is_lasting(it)) {
        let message = expectation.claim.message().masked(&scenario.mask);
        requirements.push(MonitoredRequirement {
            requirement: Requirement::Expected {
                line: expectation.span.line,
                claim: message.to_string(),
                message,
            },
            expectation: Some(expectation.clone()),
            from: applies_from(expectation.when),
        });
    }
    requirements
}

const fn applies_from(when: When) -> SimTime {
    match when {
        When::Always { from, .. } => from,
        _ => SimTime::ZERO,
    }
}

/// Derives the built-in requirements from the run without failures.
fn built_in_requirements(run: &BaselineRun) -> Vec<MonitoredRequirement> {
    let mut requirements = Vec::new();
    for service in &run.outcome.services {
        requirements.extend(service_requirements(service, run));
    }

    for update in &run.outcome.updates {
        if update.took_ns.is_some() {
            requirements.push(update_ends(&update.service, update.state));
        }
    }

    for client in &run.outcome.traffic {
        requirements.push(requests_are_answered(
            &client.client,
            client.counts.failed(),
        ));
    }

    requirements.extend(run.stateful.iter().map(|service| MonitoredRequirement {
        requirement: Requirement::KeepsData {
            service: service.clone(),
        },
        expectation: None,
        from: SimTime::ZERO,
    }));
    requirements
}

/// Returns the requirement that at most `failed_count_max` requests of a client fail.
fn requests_are_answered(client: &str, failed_count_max: u64) -> MonitoredRequirement {
    let claim = TrafficClaim {
        client: client.to_owned(),
        failed: Some(at_most(failed_count_max)),
        ..TrafficClaim::default()
    };
    let requirement = Requirement::Answered {
        client: client.to_owned(),
    };
    monitored(requirement, When::End, Claim::Traffic(claim))
}

/// Returns the built-in requirements of a service that runs at the end: it stays available, it
/// recovers, and a single replica never runs twice.
fn service_requirements(service: &Availability, run: &BaselineRun) -> Vec<MonitoredRequirement> {
    let (Some(from), Some(last)) = (running_since(service), service.series.last()) else {
        return Vec::new();
    };

    let is_one = |point: &Point| point.running.max(point.desired) <= 1;
    let is_single = service.series.iter().all(is_one);
    let since = match run.available_since.get(&service.id) {
        Some(&since) => since.max(from),
        None => from,
    };
    serving_requirements(
        &service.service,
        from,
        since,
        Count::Exactly(last.running),
        is_single,
    )
}

/// Returns the requirements that a service is available from `available_from` on and ends with
/// `last` available tasks. With `is_single`, it also must not run twice from `runs_from` on.
pub(crate) fn serving_requirements(
    service: &str,
    runs_from: SimTime,
    available_from: SimTime,
    last: Count,
    is_single: bool,
) -> Vec<MonitoredRequirement> {
    let name = || service.to_owned();
    let always = |from| When::Always { from, to: None };

    let served = Requirement::Served { service: name() };
    let recovers = Requirement::Recovers { service: name() };
    let mut requirements = vec![
        serving_count(always(available_from), served, at_least(1)),
        serving_count(When::End, recovers, last),
    ];
    if is_single {
        let alone = Requirement::Alone { service: name() };
        requirements.push(serving_count(always(runs_from), alone, at_most(1)));
    }
    requirements
}

/// Monitors a requirement by the number of available tasks of its service.
fn serving_count(when: When, requirement: Requirement, count: Count) -> MonitoredRequirement {
    let claim = ServiceClaim {
        service: requirement.subject().to_owned(),
        serving: Some(count),
        ..ServiceClaim::default()
    };
    monitored(requirement, when, Claim::Service(claim))
}

pub(crate) const fn at_least(count: u64) -> Count {
    Count::Between {
        at_least: Some(count),
        at_most: None,
    }
}

const fn at_most(count: u64) -> Count {
    Count::Between {
        at_least: None,
        at_most: Some(count),
    }
}

/// Returns the requirement that the update of a service ends in `state`.
pub(crate) fn update_ends(service: &str, state: UpdateState) -> MonitoredRequirement {
    let claim = ServiceClaim {
        service: service.to_owned(),
        update: Some(state),
        ..ServiceClaim::default()
    };
    let requirement = Requirement::Updated {
        service: service.to_owned(),
    };
    monitored(requirement, When::End, Claim::Service(claim))
}

/// Returns the requirement that no update of a service pauses, hangs or is rolled back by the
/// swarm. It has no expectation, because the right final state depends on the operations.
/// [`SwarmObserver`] checks it instead.
pub(crate) fn updates_finish(service: &str) -> MonitoredRequirement {
    MonitoredRequirement {
        expectation: None,
        ..update_ends(service, UpdateState::Completed)
    }
}

fn monitored(requirement: Requirement, when: When, claim: Claim) -> MonitoredRequirement {
    let expectation = Expectation {
        when,
        claim,
        why: Some(requirement.to_string()),
        goal: Translated::default(),
        translations: Translated::default(),
        span: Span::default(),
    };
    MonitoredRequirement {
        requirement,
        expectation: Some(expectation),
        from: applies_from(when),
    }
}

impl MonitoredRequirement {
    pub(crate) fn claim(&self) -> Option<&Claim> {
        self.expectation.as_ref().map(|it| &it.claim)
    }

    /// Returns the expectation with which `swarmlab run` judges the requirement, if one can.
    pub(crate) fn expectation_for_run(&self) -> Option<Expectation> {
        match &self.requirement {
            Requirement::Updated { service } if self.expectation.is_none() => {
                update_ends(service, UpdateState::Completed).expectation
            }
            Requirement::SurvivesRelease { .. } => {
                serving_count(self.when(), self.requirement.clone(), at_least(1)).expectation
            }
            _ => self.expectation.clone(),
        }
    }

    /// Returns when the requirement applies.
    pub(crate) fn when(&self) -> When {
        match &self.expectation {
            Some(expectation) => expectation.when,
            None => When::Always {
                from: self.from,
                to: None,
            },
        }
    }

    /// Returns the services that the requirement names.
    pub(crate) fn services(&self) -> Vec<&str> {
        match self.claim() {
            Some(claim) => claim.services(),
            None => vec![self.requirement.subject()],
        }
    }

    /// Returns the services that the requirement names, or singles out in this swarm by a pattern
    /// or a label.
    pub(crate) fn main_services<'s>(&'s self, swarm: &'s Swarm) -> Vec<&'s str> {
        match self.claim() {
            Some(claim) => claim.main_services(&swarm.kernel.store),
            None => self.services(),
        }
    }

    /// Whether `self` is an expectation of the scenario that says the same as the built-in
    /// requirement `other`.
    pub(crate) fn repeats(&self, other: &Self) -> bool {
        if !self.requirement.is_expectation() || other.requirement.is_expectation() {
            return false;
        }

        match (self.claim(), other.claim()) {
            // The count of failed requests only grows, so `always` and `at: end` are equivalent.
            (Some(Claim::Traffic(expected)), Some(Claim::Traffic(built_in))) => {
                let mut expected = expected.clone();
                if expected.failed == Some(Count::Exactly(0)) {
                    expected.failed = Some(at_most(0));
                }
                expected == *built_in
            }
            (expected, built_in) => {
                let is_at_end = |monitored: &Self| monitored.when() == When::End;
                expected == built_in && is_at_end(self) == is_at_end(other)
            }
        }
    }

    /// Whether a run has a failure while the requirement applies.
    pub(crate) fn is_tested_by(&self, case: &Case) -> bool {
        case.faults
            .first()
            .is_some_and(|it| self.applies_at(it.at_ns))
    }

    /// Whether a failure at this moment tests the requirement.
    pub(crate) fn applies_at(&self, at: SimTime) -> bool {
        self.from <= at && !matches!(self.when(), When::Always { to: Some(to), .. } if to < at)
    }

    /// Whether a run without failures violates this requirement only because its ties or timing
    /// differ from the first run, which set the limits. In that run a service started a little
    /// sooner, or fewer requests failed. `number` is the index of the expectation.
    pub(crate) fn is_baseline_variation(&self, number: usize, run: &Simulation) -> bool {
        match (&self.requirement, self.claim()) {
            (Requirement::Served { service }, _) => {
                let judgement = &run.judgements()[number];
                let fails_at_first = judgement.outcome == ExpectationOutcome::Fails
                    && judgement.at == Some(self.from);
                fails_at_first && has_available_task(run.swarm(), service)
            }
            (Requirement::Answered { .. }, Some(claim @ Claim::Traffic(traffic))) => {
                let allows_no_failure = matches!(
                    traffic.failed,
                    Some(Count::Between {
                        at_most: Some(0),
                        ..
                    })
                );
                !allows_no_failure && !run.holds(claim)
            }
            _ => false,
        }
    }

    /// Whether a case counts for this requirement, which it does unless a failure comes before the
    /// requirement applies.
    pub(crate) fn counts_case(&self, case: &Case) -> bool {
        let first = case.faults.first();
        first.is_none_or(|fault| self.from <= fault.at_ns)
    }

    /// Returns the effect of the violation, if the run violates the requirement. `number` is the
    /// index of the expectation.
    pub(crate) fn cost(&self, number: usize, run: &Simulation) -> Option<Cost> {
        match &self.requirement {
            Requirement::KeepsData { service } => self.cost_of_left_data(service, run),
            Requirement::SurvivesRelease { service } => {
                releases::cost_of_outage(service, self.from, run)
            }
            Requirement::Updated { service } if self.expectation.is_none() => {
                self.cost_of_unfinished_update(service, run)
            }
            _ => self.cost_of_failed_expectation(number, run),
        }
    }

    fn cost_of_left_data(&self, service: &str, run: &Simulation) -> Option<Cost> {
        let incidents = &run.swarm().kernel.incidents;
        let left = incidents
            .left_data(self.from)
            .find(|left| left.service == service)?;
        Some(Cost::new(0, left.message(), self.requirement.remedy()))
    }

    fn cost_of_unfinished_update(&self, service: &str, run: &Simulation) -> Option<Cost> {
        let service = run.swarm().kernel.store.service_by_name(service)?;
        let state = service.update_status.as_ref()?.state;

        let troubles = SwarmObserver::of(run)
            .after_waiting(true)
            .service_problems(service);
        let is_broken = troubles
            .iter()
            .any(|trouble| self.requirement.finding_kinds().contains(&trouble.kind));
        is_broken.then(|| Cost::new(0, message::update_state(&state.to_string()), None))
    }

    /// Returns the harm done, if the expectation at `index` has failed in `run`. The size of the
    /// cost is the failing time in nanoseconds, the number of failed requests, or 0 if the harm has
    /// no measure.
    fn cost_of_failed_expectation(&self, index: usize, run: &Simulation) -> Option<Cost> {
        let judgement = &run.judgements()[index];
        if judgement.outcome != ExpectationOutcome::Fails {
            return None;
        }

        // A restart loop has a finding of its own, so it need not break a built-in requirement too.
        let is_only_loop = matches!(run.seen_values(index), [.., SeenValue::RestartLoop(_)]);
        if is_only_loop && !self.requirement.is_expectation() {
            return None;
        }

        let observed = judgement.observed.masked(run.mask());
        let failing_ns = judgement.failing_ns;
        let lasting = Duration(briefly(failing_ns));
        let (size, message) = match &self.requirement {
            Requirement::Served { .. } if self.is_still_broken(run) => {
                (failing_ns, message::nobody_serves_to_end(lasting))
            }
            Requirement::Served { .. } => (failing_ns, message::nobody_serves(lasting)),
            Requirement::Expected { .. } | Requirement::Alone { .. } if failing_ns > 0 => {
                if self.is_still_broken(run) {
                    (failing_ns, message::seen_to_end(observed, lasting))
                } else {
                    (failing_ns, message::seen_for(observed, lasting))
                }
            }
            Requirement::Updated { service } => {
                let service = run.swarm().kernel.store.service_by_name(service);
                let status = service.and_then(|service| service.update_status.as_ref());
                let state = status.map(|status| message::update_state(&status.state.to_string()));
                (0, state.unwrap_or(observed))
            }
            Requirement::Expected { .. }
            | Requirement::Alone { .. }
            | Requirement::Answered { .. }
            | Requirement::KeepsData { .. }
            | Requirement::SurvivesRelease { .. }
            | Requirement::Recovers { .. } => match self.failed_requests(run) {
                Some((failed, sent)) => (failed, message::requests_fail(failed, sent)),
                None => (0, observed),
            },
        };
        Some(Cost::new(size, message, self.remedy(run)))
    }

    /// Whether the claim is false where the run has stopped. The measured duration then only says
    /// how long the search has waited.
    fn is_still_broken(&self, run: &Simulation) -> bool {
        self.applies_at(run.moment().time) && self.claim().is_some_and(|claim| !run.holds(claim))
    }

    /// Whether a later round of an endless restart loop may break an expectation that the first rounds
    /// meet, as by moving a task. The counts and the settings of a whole service only repeat. What is
    /// expected at the end must not be judged between two rounds.
    pub(crate) fn may_break_in_later_round(&self) -> bool {
        let only_repeats = self.expectation.as_ref().is_some_and(|it| {
            it.when != When::End
                && matches!(it.claim.strict(), Claim::Service(claim) if claim.node.is_none())
        });
        self.requirement.is_expectation() && !only_repeats
    }

    /// Whether this is an expectation about the number of available tasks.
    pub(crate) fn counts_tasks(&self) -> bool {
        self.requirement.is_expectation()
            && matches!(self.claim(), Some(Claim::Service(claim)) if claim.serving.is_some())
    }

    /// Returns advice for a violation in this run, unless the service or the client already follows
    /// it.
    fn remedy(&self, run: &Simulation) -> Option<Message> {
        let swarm = run.swarm();
        match &self.requirement {
            Requirement::Served { service } => {
                outage_remedy(swarm, swarm.kernel.store.service_by_name(service)?)
            }
            Requirement::Answered { client } => {
                let setup = swarm.traffic.setups().find(|it| it.name == *client)?;
                (setup.retries == 0).then(message::retry_requests)
            }
            _ => self
                .counts_lost_tasks(run)
                .then(message::running_and_serving),
        }
    }

    /// Whether the requirement counts the running tasks of a service, and some of these tasks are
    /// on nodes that are down.
    fn counts_lost_tasks(&self, run: &Simulation) -> bool {
        let store = &run.swarm().kernel.store;
        let service = match self.claim() {
            Some(Claim::Service(claim)) if claim.running.is_some() => &claim.service,
            _ => return false,
        };
        let Some(service) = store.service_by_name(service) else {
            return false;
        };

        store.tasks_of_service(service.id).any(|task| {
            let node = task.node_id.and_then(|node| store.node(node));
            let is_lost = node.is_some_and(|node| node.status.state == NodeState::Down);
            is_lost && task.status.state == TaskState::Running
        })
    }

    /// The numbers of failed and of sent requests, if the requirement is about failed requests.
    fn failed_requests(&self, run: &Simulation) -> Option<(u64, u64)> {
        let claim = match self.claim()? {
            Claim::Traffic(claim) if claim.failed.is_some() => claim,
            _ => return None,
        };
        let sums = run.swarm().traffic.sums_of(&claim.client)?;
        Some((sums.counts.failed(), sums.counts.sent))
    }
}

fn has_available_task(swarm: &Swarm, service: &str) -> bool {
    let store = &swarm.kernel.store;
    let Some(service) = store.service_by_name(service) else {
        return false;
    };
    store
        .tasks_of_service(service.id)
        .any(|task| swarm.is_available(task))
}

impl Requirement {
    /// Whether the requirement is an expectation of the scenario, and not a built-in one.
    pub(crate) const fn is_expectation(&self) -> bool {
        matches!(self, Self::Expected { .. })
    }

    /// The requirement in words.
    pub fn message(&self) -> Message {
        match self {
            // Line 0 means that the expectation does not come from a file.
            Self::Expected {
                line: 0, message, ..
            } => message.clone(),
            Self::Expected { line, message, .. } => {
                message::expected(u64::from(*line), message.clone())
            }
            Self::Served { service } => message::served(service),
            Self::Alone { service } => message::alone(service),
            Self::Recovers { service } => message::recovers(service),
            Self::Updated { service } => message::updated(service),
            Self::Answered { client } => message::answered(client),
            Self::KeepsData { service } => message::keeps_data(service),
            Self::SurvivesRelease { service } => release::survives(service),
        }
    }

    /// Returns the requirement in words, without the line number of an expectation, which changes
    /// when the file is edited.
    pub(crate) fn title(&self) -> Message {
        match self {
            Self::Expected { message, .. } => message.clone(),
            _ => self.message(),
        }
    }

    /// Says what goes wrong if the requirement is broken.
    pub(crate) fn violation(&self) -> String {
        match self {
            Self::Expected { claim, .. } => format!("`{claim}` does not hold"),
            Self::Served { service } => format!("{service} goes down"),
            Self::Alone { service } => format!("{service} runs twice"),
            Self::Recovers { service } => format!("{service} does not recover"),
            Self::Updated { service } => format!("the update of {service} does not complete"),
            Self::Answered { client } => format!("requests of {client} fail"),
            Self::KeepsData { service } => format!("{service} leaves its data behind"),
            Self::SurvivesRelease { service } => format!("a bad release leaves {service} down"),
        }
    }

    /// Returns the name of the requirement's service or client, or the text of its expectation.
    pub(crate) fn subject(&self) -> &str {
        match self {
            Self::Served { service }
            | Self::Alone { service }
            | Self::Recovers { service }
            | Self::Updated { service }
            | Self::KeepsData { service }
            | Self::SurvivesRelease { service } => service,
            Self::Answered { client } => client,
            Self::Expected { claim, .. } => claim,
        }
    }

    /// Returns the word that stands for the requirement in finding IDs.
    pub(crate) const fn id_word(&self) -> &'static str {
        match self {
            Self::Expected { .. } => "expected",
            Self::Served { .. } => "served",
            Self::Alone { .. } => "alone",
            Self::Recovers { .. } => "recovers",
            Self::Updated { .. } => "updated",
            Self::Answered { .. } => "answered",
            Self::KeepsData { .. } => "data-left-behind",
            Self::SurvivesRelease { .. } => "bad-release",
        }
    }

    /// Returns the kinds of findings that violate the requirement, the main one first.
    pub(crate) const fn finding_kinds(&self) -> &'static [FindingKind] {
        use FindingKind as Kind;
        match self {
            Self::Expected { .. } => &[Kind::Expected],
            Self::Served { .. } => &[Kind::Outage, Kind::Loop],
            Self::Alone { .. } => &[Kind::RunsTwice, Kind::TwoWriters],
            Self::Recovers { .. } => &[
                Kind::Short,
                Kind::RestartsUsedUp,
                Kind::Loop,
                Kind::UpdateStuck,
            ],
            Self::Updated { .. } => &[Kind::UpdatePaused, Kind::UpdateStuck, Kind::RolledBack],
            Self::Answered { .. } => &[Kind::Requests],
            Self::KeepsData { .. } => &[Kind::DataLeftBehind],
            Self::SurvivesRelease { .. } => &[Kind::BadRelease],
        }
    }

    /// Whether a finding is the reason why the requirement is violated.
    pub(crate) fn is_violated_by(&self, finding: &RatedFinding) -> bool {
        self.finding_kinds().contains(&finding.kind) && finding.subject.name == self.subject()
    }

    /// Whether a finding of a run is of a kind that violates the requirement, and is about the same
    /// service, client or expectation.
    pub(crate) fn is_about(&self, finding: &SwarmFinding) -> bool {
        self.finding_kinds().contains(&finding.kind) && finding.subject.name == self.subject()
    }

    /// Whether a finding is the main one for this requirement, and carries the requirement's ID.
    /// The requirement holds once that finding is gone. Removing another finding that violates the
    /// requirement may not be enough.
    pub(crate) fn is_reported_as(&self, finding: &RatedFinding) -> bool {
        self.is_violated_by(finding) && finding.requirement_word == Some(self.id_word())
    }

    /// What helps if the requirement is violated.
    pub fn remedy(&self) -> Option<Message> {
        self.finding_kinds()[0].remedy()
    }
}

impl fmt::Display for Requirement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message().fmt(f)
    }
}
