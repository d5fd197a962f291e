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
use crate::base::collections::StableSort as _;
use crate::base::diagnostic::{Diagnostics, Span};
use crate::base::time::{SimTime, briefly};
use crate::base::units::Duration;
use crate::base::yaml::ScalarPlace;
use crate::run::availability::running::{Availability, Point};
use crate::run::report::finding::{
    FindingKind, RatedFinding, SwarmFinding, SwarmObserver, outage_remedy,
};
use crate::run::scenario::{
    Claim, Count, Expectation, ParsedScenario, ServiceClaim, TrafficClaim, Translated, When,
};
use crate::run::simulation::{ExpectationOutcome, RunOptions, Simulation};
use crate::state::message::{Message, check as message};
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
    let own = own(scenario);
    let mut requirements = Vec::new();
    if !only_expected {
        let mut implied = implied(run);
        implied.retain(|one| {
            !run.restart_loops
                .as_ref()
                .is_some_and(|it| it.is_met_by_coincidence(one))
        });
        let mut prolonged = scenario.clone();
        prolonged.until = scenario.until.max(longest);
        prolonged.expectations = expectations(&implied);
        let options = RunOptions {
            until: None,
            forget_past: true,
            untraced: true,
            ..options.clone()
        };
        let mut run = Simulation::start(&prolonged, &options)?;
        run.run_to_end();
        let both = implied.into_iter().enumerate();

        let holding = both.filter(|(number, monitored)| monitored.cost(*number, &run).is_none());
        requirements.extend(holding.map(|(_, monitored)| monitored));
    }
    requirements.extend(own);
    // Requirements without an expectation come last, so that the others have the same indexes in
    // the records of all versions.
    requirements.order_by_key(|it| it.expectation.is_none());
    Ok(requirements)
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
pub(crate) fn expectations(all: &[MonitoredRequirement]) -> Vec<Expectation> {
    all.iter().filter_map(|it| it.expectation.clone()).collect()
}

/// Whether an expectation is checked under failures, which holds for `always` and `at: end`. Any
/// other expectation is about one moment of the run without failures.
pub(crate) const fn is_lasting(expectation: &Expectation) -> bool {
    matches!(expectation.when, When::Always { .. } | When::End)
}

/// Returns the first moment at which a failure counts for an expectation of the scenario.
pub(crate) fn first_monitored_at(scenario: &ParsedScenario) -> SimTime {
    own(scenario)
        .iter()
        .map(|it| it.from)
        .min()
        .unwrap_or_default()
}

/// Returns the scenario's `always` and `at: end` expectations as requirements.
fn own(scenario: &ParsedScenario) -> Vec<MonitoredRequirement> {
    let own = scenario.expectations.iter().filter(|it| is_lasting(it));
    let own = own.map(|it| (it, it.claim.message().masked(&scenario.mask)));
    own.map(|(expectation, message)| MonitoredRequirement {
        requirement: Requirement::Expected {
            line: expectation.span.line,
            claim: message.to_string(),
            message,
        },
        expectation: Some(expectation.clone()),
        from: match expectation.when {
            When::Always { from, .. } => from,
            _ => SimTime::ZERO,
        },
    })
    .collect()
}

/// Derives the built-in requirements from the run without failures.
fn implied(run: &BaselineRun) -> Vec<MonitoredRequirement> {
    let services = run.outcome.services.iter();
    let mut requirements: Vec<MonitoredRequirement> =
        services.flat_map(|it| of_service(it, run)).collect();
    for update in &run.outcome.updates {
        if update.took_ns.is_some() {
            requirements.push(update_ends(&update.service, update.state));
        }
    }
    for client in &run.outcome.traffic {
        let most = Count::Between {
            at_least: None,
            at_most: Some(client.counts.failed()),
        };
        let claim = TrafficClaim {
            client: client.client.clone(),
            failed: Some(most),
            ..TrafficClaim::default()
        };
        let requirement = Requirement::Answered {
            client: client.client.clone(),
        };
        requirements.push(monitored(requirement, When::End, Claim::Traffic(claim)));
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

/// Returns the built-in requirements of a service that runs at the end: it stays available, it
/// recovers, and a single replica never runs twice.
fn of_service(service: &Availability, run: &BaselineRun) -> Vec<MonitoredRequirement> {
    let (Some(from), Some(last)) = (running_since(service), service.series.last()) else {
        return Vec::new();
    };
    let is_one = |point: &Point| point.running.max(point.desired) <= 1;
    let is_single = service.series.iter().all(is_one);
    let since = run
        .available_since
        .get(&service.id)
        .map_or(from, |&since| since.max(from));
    of_serving(
        &service.service,
        [from, since],
        Count::Exactly(last.running),
        is_single,
    )
}

/// Returns the requirements that a service is available from `available_from` on and ends with
/// `last` available tasks. With `is_single`, it also must not run twice from `runs_from` on.
pub(crate) fn of_serving(
    service: &str,
    [runs_from, available_from]: [SimTime; 2],
    last: Count,
    is_single: bool,
) -> Vec<MonitoredRequirement> {
    let name = || service.to_owned();
    let serving = |when, requirement, count| {
        let claim = ServiceClaim {
            service: name(),
            serving: Some(count),
            ..ServiceClaim::default()
        };
        monitored(requirement, when, Claim::Service(claim))
    };
    let between = |at_least, at_most| Count::Between { at_least, at_most };
    let always = |from| When::Always { from, to: None };
    let served = Requirement::Served { service: name() };
    let recovers = Requirement::Recovers { service: name() };
    let mut requirements = vec![
        serving(always(available_from), served, between(Some(1), None)),
        serving(When::End, recovers, last),
    ];
    if is_single {
        let alone = Requirement::Alone { service: name() };
        requirements.push(serving(always(runs_from), alone, between(None, Some(1))));
    }
    requirements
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
    let from = match when {
        When::Always { from, .. } => from,
        _ => SimTime::ZERO,
    };
    let expectation = Expectation {
        when,
        claim,
        why: Some(requirement.to_string()),
        goal: Translated::default(),
        translations: Translated::default(),
        span: Span::default(),
        place: ScalarPlace::default(),
    };
    MonitoredRequirement {
        requirement,
        expectation: Some(expectation),
        from,
    }
}

impl MonitoredRequirement {
    pub(crate) fn claim(&self) -> Option<&Claim> {
        self.expectation.as_ref().map(|it| &it.claim)
    }

    /// Returns when the requirement applies.
    pub(crate) fn when(&self) -> When {
        let always = When::Always {
            from: self.from,
            to: None,
        };
        self.expectation.as_ref().map_or(always, |it| it.when)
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
        (self.claim()).map_or_else(
            || self.services(),
            |it| it.main_services(&swarm.kernel.store),
        )
    }

    /// Whether `self` is an expectation of the scenario that says the same as the built-in
    /// requirement `other`.
    pub(crate) fn repeats(&self, other: &Self) -> bool {
        let is_own = |it: &Self| matches!(it.requirement, Requirement::Expected { .. });
        let is_at_end = |it: &Self| it.when() == When::End;
        let is_same = match (self.claim(), other.claim()) {
            // The count of failed requests only grows, so `always` and `at: end` are equivalent.
            (Some(Claim::Traffic(own)), Some(Claim::Traffic(other))) => {
                let at_most = |at_most| Count::Between {
                    at_least: None,
                    at_most,
                };
                let failed = own.failed.map(|it| {
                    if it == Count::Exactly(0) {
                        at_most(Some(0))
                    } else {
                        it
                    }
                });
                *other
                    == TrafficClaim {
                        failed,
                        ..own.clone()
                    }
            }
            (own, claim) => own == claim && is_at_end(self) == is_at_end(other),
        };
        is_own(self) && !is_own(other) && is_same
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
        let judgement = || &run.judgements()[number];
        match (&self.requirement, self.claim()) {
            (Requirement::Served { service }, _) => {
                let store = &run.swarm().kernel.store;
                let tasks = store
                    .service_by_name(service)
                    .map(|it| store.tasks_of_service(it.id));
                judgement().outcome == ExpectationOutcome::Fails
                    && judgement().at == Some(self.from)
                    && tasks
                        .into_iter()
                        .flatten()
                        .any(|it| run.swarm().is_available(it))
            }
            (Requirement::Answered { .. }, Some(claim @ Claim::Traffic(traffic))) => {
                !matches!(
                    traffic.failed,
                    Some(Count::Between {
                        at_most: Some(0),
                        ..
                    })
                ) && !run.holds(claim)
            }
            _ => false,
        }
    }

    /// Whether a case counts for this requirement, which it does unless a failure comes before the
    /// requirement applies.
    pub(crate) fn is_about(&self, case: &Case) -> bool {
        let first = case.faults.first();
        first.is_none_or(|fault| self.from <= fault.at_ns)
    }

    /// Returns the effect of the violation, if the run violates the requirement. `number` is the
    /// index of the expectation.
    pub(crate) fn cost(&self, number: usize, run: &Simulation) -> Option<Cost> {
        if let Requirement::KeepsData { service } = &self.requirement {
            let mut left = run.swarm().kernel.incidents.left_data(self.from);
            let message = left.find(|it| it.service == *service)?.message();
            return Some(Cost::new(0, message, self.requirement.remedy()));
        }
        if let (Requirement::Updated { service }, None) = (&self.requirement, &self.expectation) {
            let service = run.swarm().kernel.store.service_by_name(service)?;
            let state = service.update_status.as_ref()?.state;
            let troubles = SwarmObserver::of(run).after_waiting(true).troubles(service);
            let is_broken = troubles
                .iter()
                .any(|it| self.requirement.kinds().1.contains(&it.kind));
            return is_broken
                .then(|| Cost::new(0, message::update_state(&state.to_string()), None));
        }
        let judgement = &run.judgements()[number];
        if judgement.outcome != ExpectationOutcome::Fails {
            return None;
        }
        let seen = judgement.observed.masked(run.mask());
        let failing_ns = judgement.failing_ns;
        let lasting = Duration(briefly(failing_ns));
        let (size, message) = match &self.requirement {
            Requirement::Served { .. } if self.is_still_broken(run) => {
                (failing_ns, message::nobody_serves_to_end(lasting))
            }
            Requirement::Served { .. } => (failing_ns, message::nobody_serves(lasting)),
            Requirement::Expected { .. } | Requirement::Alone { .. } if failing_ns > 0 => {
                if self.is_still_broken(run) {
                    (failing_ns, message::seen_to_end(seen, lasting))
                } else {
                    (failing_ns, message::seen_for(seen, lasting))
                }
            }
            Requirement::Updated { service } => {
                let service = run.swarm().kernel.store.service_by_name(service);
                let status = service.and_then(|service| service.update_status.as_ref());
                let state = status.map(|status| message::update_state(&status.state.to_string()));
                (0, state.unwrap_or(seen))
            }
            Requirement::Expected { .. }
            | Requirement::Alone { .. }
            | Requirement::Answered { .. }
            | Requirement::KeepsData { .. }
            | Requirement::Recovers { .. } => match self.failed_requests(run) {
                Some((failed, sent)) => (failed, message::requests_fail(failed, sent)),
                None => (0, seen),
            },
        };
        Some(Cost::new(size, message, self.remedy(run)))
    }

    /// Whether the claim is false where the run has stopped. The measured duration then only says
    /// how long the search has waited.
    fn is_still_broken(&self, run: &Simulation) -> bool {
        self.applies_at(run.moment().time) && self.claim().is_some_and(|claim| !run.holds(claim))
    }

    /// Whether this is an expectation about the number of available tasks.
    pub(crate) fn counts_tasks(&self) -> bool {
        matches!((&self.requirement, self.claim()),
            (Requirement::Expected { .. }, Some(Claim::Service(it))) if it.serving.is_some())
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
        let tasks = store.service_by_name(service).into_iter();
        let mut tasks = tasks.flat_map(|service| store.tasks_of_service(service.id));
        tasks.any(|task| {
            let node = task.node_id.and_then(|node| store.node(node));
            let is_lost = node.is_some_and(|node| node.status.state == NodeState::Down);
            is_lost && task.status.state == TaskState::Running
        })
    }

    /// The numbers of failed and of sent requests, if the requirement is about failed requests.
    fn failed_requests(&self, run: &Simulation) -> Option<(u64, u64)> {
        let Claim::Traffic(claim) = self.claim()? else {
            return None;
        };
        claim.failed?;
        let own = run.swarm().traffic.sums_of(&claim.client)?;
        Some((own.counts.failed(), own.counts.sent))
    }
}

impl Requirement {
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
        }
    }

    /// Returns the name of the requirement's service or client, or the text of its expectation.
    pub(crate) fn subject(&self) -> &str {
        match self {
            Self::Served { service }
            | Self::Alone { service }
            | Self::Recovers { service }
            | Self::Updated { service }
            | Self::KeepsData { service } => service,
            Self::Answered { client } => client,
            Self::Expected { claim, .. } => claim,
        }
    }

    /// Returns the word that stands for the requirement in finding IDs, and the kinds of findings
    /// that violate it.
    pub(crate) const fn kinds(&self) -> (&'static str, &'static [FindingKind]) {
        use FindingKind as Kind;
        match self {
            Self::Expected { .. } => ("expected", &[Kind::Expected]),
            Self::Served { .. } => ("served", &[Kind::Outage, Kind::Loop]),
            Self::Alone { .. } => ("alone", &[Kind::RunsTwice, Kind::TwoWriters]),
            Self::Recovers { .. } => (
                "recovers",
                &[
                    Kind::Short,
                    Kind::RestartsUsedUp,
                    Kind::Loop,
                    Kind::UpdateStuck,
                ],
            ),
            Self::Updated { .. } => (
                "updated",
                &[Kind::UpdatePaused, Kind::UpdateStuck, Kind::RolledBack],
            ),
            Self::Answered { .. } => ("answered", &[Kind::Requests]),
            Self::KeepsData { .. } => ("data-left-behind", &[Kind::DataLeftBehind]),
        }
    }

    /// Whether a finding is the reason why the requirement is violated.
    pub(crate) fn is_violated_by(&self, finding: &RatedFinding) -> bool {
        self.kinds().1.contains(&finding.kind) && finding.subject.name == self.subject()
    }

    /// Whether a finding of a run is of a kind that violates the requirement, and is about the same
    /// service, client or expectation.
    pub(crate) fn is_about(&self, finding: &SwarmFinding) -> bool {
        self.kinds().1.contains(&finding.kind) && finding.subject.name == self.subject()
    }

    /// Whether a finding is the main one for this requirement, and carries the requirement's ID.
    /// The requirement holds once that finding is gone. Removing another finding that violates the
    /// requirement may not be enough.
    pub(crate) fn is_reported_as(&self, finding: &RatedFinding) -> bool {
        self.is_violated_by(finding) && finding.requirement_word == Some(self.kinds().0)
    }

    /// What helps if the requirement is violated.
    pub fn remedy(&self) -> Option<Message> {
        self.kinds().1[0].remedy()
    }
}

impl fmt::Display for Requirement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message().fmt(f)
    }
}
