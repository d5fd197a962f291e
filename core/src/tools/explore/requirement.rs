//! The requirements that have to hold under failures.
//!
//! Some come from the scenario: its expectations for `always` and `end`. Those for a certain moment
//! belong to the run without failures. The others apply to any swarm: services are available, recover,
//! finish their updates, answer requests and keep their data. Each but the last is an expectation, so a run judges it
//! like any other, and a scenario that violates it fails. What is wrong in such a run is for the observer to say.

use std::fmt;

use serde::Serialize;

use super::check::Case;
use super::undisturbed::{Undisturbed, running_since};
use crate::base::collections::StableSort as _;
use crate::base::diagnostic::{Diagnostics, Span};
use crate::base::time::{SimTime, briefly};
use crate::base::units::Duration;
use crate::base::yaml::ScalarPlace;
use crate::run::report::availability::{Availability, Point};
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmObserver, outage_remedy};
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
        /// Its line in the scenario.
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
    /// A service with one task never has two that serve. Databases, for example, need this.
    Alone {
        /// The service.
        service: String,
    },
    /// At the end, as many tasks of a service serve as without failures.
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

/// A requirement with the expectation that judges it.
#[derive(Clone, Debug)]
pub(super) struct Judged {
    pub(super) promise: Requirement,
    /// None if no expectation can say it. Those come last.
    pub(super) expectation: Option<Expectation>,
    /// Failures before this moment do not count.
    pub(super) from: SimTime,
}

/// The effect of a violated requirement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Cost {
    /// A duration or a number; greater is worse.
    pub size: u64,
    /// In words.
    pub text: String,
    /// `text` as data.
    pub message: Message,
    /// What would have helped in this case.
    #[serde(skip)]
    pub remedy: Option<Message>,
}

impl Cost {
    pub(super) fn new(size: u64, message: Message, remedy: Option<Message>) -> Self {
        Self {
            size,
            // The output of a command may have several lines.
            text: message.to_string().replace('\n', " / "),
            message,
            remedy,
        }
    }
}

/// The requirements for a scenario: the general ones, then its own. Runs with failures last up to
/// `longest`; a general requirement that fails within that time without any failure is left out.
pub(super) fn requirements(
    scenario: &ParsedScenario,
    run: &Undisturbed,
    longest: Option<SimTime>,
    options: &RunOptions,
    only_expected: bool,
) -> Result<Vec<Judged>, Diagnostics> {
    let own = own(scenario);
    let mut promises = Vec::new();
    if !only_expected {
        let mut implied = implied(run);
        implied.retain(|one| !run.unrest.as_ref().is_some_and(|it| it.is_accident(one)));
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

        let holding = both.filter(|(number, judged)| judged.cost(*number, &run).is_none());
        promises.extend(holding.map(|(_, judged)| judged));
    }
    promises.extend(own);
    // They come last, so that the others have the same indexes in the records of all versions.
    promises.order_by_key(|it| it.expectation.is_none());
    Ok(promises)
}

/// The expectations that judge some requirements, with the same indexes.
pub(super) fn expectations(all: &[Judged]) -> Vec<Expectation> {
    all.iter().filter_map(|it| it.expectation.clone()).collect()
}

/// Whether an expectation is a requirement. The others are about one moment of the run without failures.
pub(super) const fn is_lasting(expectation: &Expectation) -> bool {
    matches!(expectation.when, When::Always { .. } | When::End)
}

/// Returns the first moment at which a failure counts for an expectation of the scenario.
pub(super) fn first_judged_at(scenario: &ParsedScenario) -> SimTime {
    own(scenario)
        .iter()
        .map(|it| it.from)
        .min()
        .unwrap_or_default()
}

/// The expectations of the scenario.
fn own(scenario: &ParsedScenario) -> Vec<Judged> {
    let own = scenario.expectations.iter().filter(|it| is_lasting(it));
    let own = own.map(|it| (it, it.claim.message().masked(&scenario.mask)));
    own.map(|(expectation, message)| Judged {
        promise: Requirement::Expected {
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

/// The general requirements.
fn implied(run: &Undisturbed) -> Vec<Judged> {
    let services = run.outcome.services.iter();
    let mut promises: Vec<Judged> = services.flat_map(|it| of_service(it, run)).collect();
    for update in &run.outcome.updates {
        if update.took_ns.is_some() {
            promises.push(update_ends(&update.service, update.state));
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
        let promise = Requirement::Answered {
            client: client.client.clone(),
        };
        promises.push(judged(promise, When::End, Claim::Traffic(claim)));
    }
    promises.extend(run.stateful.iter().map(|service| Judged {
        promise: Requirement::KeepsData {
            service: service.clone(),
        },
        expectation: None,
        from: SimTime::ZERO,
    }));
    promises
}

/// A service that exists at the end stays available and recovers; a single task stays single.
fn of_service(service: &Availability, run: &Undisturbed) -> Vec<Judged> {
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

/// The requirements of a service that runs from one moment on, is available from another, and ends with so many tasks.
pub(super) fn of_serving(
    service: &str,
    [runs_from, available_from]: [SimTime; 2],
    last: Count,
    is_single: bool,
) -> Vec<Judged> {
    let name = || service.to_owned();
    let serving = |when, promise, count| {
        let claim = ServiceClaim {
            service: name(),
            serving: Some(count),
            ..ServiceClaim::default()
        };
        judged(promise, when, Claim::Service(claim))
    };
    let between = |at_least, at_most| Count::Between { at_least, at_most };
    let always = |from| When::Always { from, to: None };
    let served = Requirement::Served { service: name() };
    let recovers = Requirement::Recovers { service: name() };
    let mut promises = vec![
        serving(always(available_from), served, between(Some(1), None)),
        serving(When::End, recovers, last),
    ];
    if is_single {
        let alone = Requirement::Alone { service: name() };
        promises.push(serving(always(runs_from), alone, between(None, Some(1))));
    }
    promises
}

/// An update that ends without failures also ends with them, in the same state.
pub(super) fn update_ends(service: &str, state: UpdateState) -> Judged {
    let claim = ServiceClaim {
        service: service.to_owned(),
        update: Some(state),
        ..ServiceClaim::default()
    };
    let promise = Requirement::Updated {
        service: service.to_owned(),
    };
    judged(promise, When::End, Claim::Service(claim))
}

/// Returns the requirement that no update of a service pauses, hangs or is rolled back by the swarm. The state in which it has
/// to end depends on the operations, so the observer judges it.
pub(super) fn updates_finish(service: &str) -> Judged {
    Judged {
        expectation: None,
        ..update_ends(service, UpdateState::Completed)
    }
}

fn judged(promise: Requirement, when: When, claim: Claim) -> Judged {
    let from = match when {
        When::Always { from, .. } => from,
        _ => SimTime::ZERO,
    };
    let expectation = Expectation {
        when,
        claim,
        why: Some(promise.to_string()),
        goal: Translated::default(),
        translations: Translated::default(),
        span: Span::default(),
        place: ScalarPlace::default(),
    };
    Judged {
        promise,
        expectation: Some(expectation),
        from,
    }
}

impl Judged {
    pub(super) fn claim(&self) -> Option<&Claim> {
        self.expectation.as_ref().map(|it| &it.claim)
    }

    /// When it applies.
    pub(super) fn when(&self) -> When {
        let always = When::Always {
            from: self.from,
            to: None,
        };
        self.expectation.as_ref().map_or(always, |it| it.when)
    }

    /// The services that it is about.
    pub(super) fn services(&self) -> Vec<&str> {
        match self.claim() {
            Some(claim) => claim.services(),
            None => vec![self.promise.subject()],
        }
    }

    /// Returns these services, and those that a pattern or a label singles out in a swarm.
    pub(super) fn main_services<'s>(&'s self, swarm: &'s Swarm) -> Vec<&'s str> {
        (self.claim()).map_or_else(
            || self.services(),
            |it| it.main_services(&swarm.kernel.store),
        )
    }

    /// Whether it is an expectation of the scenario that says the same as a built-in requirement.
    pub(super) fn repeats(&self, other: &Self) -> bool {
        let is_own = |it: &Self| matches!(it.promise, Requirement::Expected { .. });
        let is_at_end = |it: &Self| it.when() == When::End;
        let is_same = match (self.claim(), other.claim()) {
            // Failed requests add up, so it is the same whenever it is judged.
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
    pub(super) fn is_tested_by(&self, case: &Case) -> bool {
        let is_over = |at| matches!(self.when(), When::Always { to: Some(to), .. } if to < at);
        self.is_about(case)
            && case
                .faults
                .first()
                .is_some_and(|fault| !is_over(fault.at_ns))
    }

    /// Whether a run without failures violates it only because it was derived from another draw: there, a service has
    /// started a little sooner, or fewer requests have failed. `number` is that of the expectation.
    pub(super) fn is_of_other_draw(&self, number: usize, run: &Simulation) -> bool {
        let judgement = || &run.judgements()[number];
        match (&self.promise, self.claim()) {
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

    /// Whether the failures of a run count.
    pub(super) fn is_about(&self, case: &Case) -> bool {
        let first = case.faults.first();
        first.is_none_or(|fault| self.from <= fault.at_ns)
    }

    /// The effect of a violation in a run, if there was one. `number` is that of the expectation.
    pub(super) fn cost(&self, number: usize, run: &Simulation) -> Option<Cost> {
        if let Requirement::KeepsData { service } = &self.promise {
            let mut left = run.swarm().kernel.incidents.left_data(self.from);
            let message = left.find(|it| it.service == *service)?.message();
            return Some(Cost::new(0, message, self.promise.remedy()));
        }
        if let (Requirement::Updated { service }, None) = (&self.promise, &self.expectation) {
            let service = run.swarm().kernel.store.service_by_name(service)?;
            let state = service.update_status.as_ref()?.state;
            let troubles = SwarmObserver::of(run).after_waiting(true).troubles(service);
            let is_broken = troubles
                .iter()
                .any(|it| self.promise.kinds().1.contains(&it.kind));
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
        let (size, message) = match &self.promise {
            Requirement::Served { .. } => (failing_ns, message::nobody_serves(lasting)),
            Requirement::Expected { .. } | Requirement::Alone { .. } if failing_ns > 0 => {
                (failing_ns, message::seen_for(seen, lasting))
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

    /// What would have helped in a run, and is not so already.
    fn remedy(&self, run: &Simulation) -> Option<Message> {
        let swarm = run.swarm();
        match &self.promise {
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

    /// Whether it expects a number of running tasks, and some of those are on nodes that are down.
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
            // It is not from a file.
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

    /// The requirement in the user's words, without its line, which may move.
    pub(super) fn title(&self) -> Message {
        match self {
            Self::Expected { message, .. } => message.clone(),
            _ => self.message(),
        }
    }

    /// Says what goes wrong if the requirement is broken.
    pub(super) fn violation(&self) -> String {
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

    /// Its service, its client or its claim.
    pub(super) fn subject(&self) -> &str {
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

    /// The word for it in the ID of a finding, and the kinds of findings that violate it.
    pub(super) const fn kinds(&self) -> (&'static str, &'static [FindingKind]) {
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

    /// Whether a finding is the reason why it is violated.
    pub(super) fn is_violated_by(&self, finding: &RatedFinding) -> bool {
        self.kinds().1.contains(&finding.kind) && finding.subject.name == self.subject()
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
