//! What can be compared of a run: its findings, and what stands in their place where nothing is wrong.

use serde::Serialize;

use super::causes;
use crate::base::collections::{CollectTree as _, FlatMap, FlatSet, StableSort as _};
use crate::base::time::briefly;
use crate::base::units::Duration;
use crate::run::report::availability::Availability;
use crate::run::report::finding::{FindingKind, RatedFinding, SWARM};
use crate::run::report::outcome::Outcome;
use crate::run::report::traffic::TrafficView;
use crate::run::scenario::{Action, Scenario};
use crate::run::simulation::{ExpectationOutcome, Simulation};
use crate::state::message::{Message, compare, experiment as message};
use crate::state::model::{Service, ServiceMode, TaskState};
use crate::swarm::ServiceStatus;
use crate::swarm::local_data::has_local_data;

/// What a fact is about, the most important first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FactTopic {
    /// Whether the tasks of a service have kept their volumes.
    Data,
    /// For how many nanoseconds the managers had no majority, at a stretch.
    Quorum,
    /// For how many no task of a service served.
    Outage,
    /// How many requests have failed.
    Requests,
    /// Whether the command of a step has succeeded.
    Command,
    /// How many tasks of a service run at the end.
    Tasks,
    /// How many ran at the worst moment.
    Fewest,
    /// How many nanoseconds its last update took.
    Update,
    /// For how many its one replica had two containers.
    Copies,
    /// A finding that no other topic has, such as a locked manager.
    Notice,
    /// Within how many 99 of 100 requests were answered.
    Latency,
    /// On how many nodes a service runs at the end.
    Nodes,
    /// Swarm works as designed, and surprises its operator.
    Pitfall,
    /// Whether an expectation holds.
    Expectation,
}

/// One thing that has become of a variant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct OutcomeFact {
    /// What it is about.
    pub topic: FactTopic,
    /// The service, client, command or expectation; empty for the whole swarm.
    pub subject: String,
    /// Both in words.
    pub title: Message,
    /// What has happened, in a few words.
    pub value: Message,
    /// The number that its topic names; 0 if there is none.
    pub amount: u64,
    /// Whether it is bad news.
    pub is_bad: bool,
    /// Why it is so, if that is known.
    pub cause: Option<Message>,
    /// Tells apart the steps with one command, and the expectations with one claim.
    #[serde(skip)]
    pub(super) place: u64,
}

impl OutcomeFact {
    fn new(topic: FactTopic, subject: &str, title: Message, value: Message) -> Self {
        Self {
            topic,
            subject: subject.to_owned(),
            title,
            value,
            amount: 0,
            is_bad: false,
            cause: None,
            place: 0,
        }
    }

    fn bad(self, value: Message, amount: u64, cause: Option<Message>) -> Self {
        Self {
            value,
            amount,
            cause,
            is_bad: true,
            ..self
        }
    }

    pub(super) fn answer(&self) -> Message {
        message::answer(self.title.clone(), self.value.clone())
    }
}

/// A run that has ended.
struct FactSource<'r> {
    scenario: &'r Scenario,
    simulation: &'r Simulation,
    /// The findings that no fact has told yet.
    untold: FlatMap<(FindingKind, &'r str), &'r RatedFinding>,
    facts: Vec<OutcomeFact>,
}

pub(super) fn of(
    scenario: &Scenario,
    simulation: &Simulation,
    outcome: &Outcome,
) -> Vec<OutcomeFact> {
    let findings = outcome.verdict.findings.iter();
    // Their facts come from the clients and the judgements, which also know what went well.
    let findings =
        findings.filter(|it| !matches!(it.kind, FindingKind::Requests | FindingKind::Expected));
    let mut source = FactSource {
        scenario,
        simulation,
        untold: findings
            .map(|it| ((it.kind, it.subject.name.as_str()), it))
            .collect_tree(),
        facts: Vec::new(),
    };
    source.quorum();
    source.commands();
    source.clients(&outcome.traffic);
    let watched: FlatMap<_, _> = outcome.services.iter().map(|it| (it.id, it)).collect();
    for service in simulation.swarm().kernel.store.services() {
        source.availability(service, watched.get(&service.id).copied());
        source.end(service);
        source.update(service);
        source.data(service);
    }
    source.expectations(outcome);
    let FactSource {
        untold, mut facts, ..
    } = source;
    facts.extend(untold.into_iter().map(|((kind, name), finding)| {
        let fact = OutcomeFact::new(
            if kind == FindingKind::Pitfall {
                FactTopic::Pitfall
            } else {
                FactTopic::Notice
            },
            name,
            message::notice_of(name),
            message::yes(),
        );
        OutcomeFact {
            place: kind as u64,
            ..fact.bad(message::yes(), 0, Some(finding.message.clone()))
        }
    }));
    facts.order_by_key(|it| it.topic);
    facts
}

impl<'r> FactSource<'r> {
    /// Takes the findings of some kinds about a subject, and returns the first.
    fn take(&mut self, kinds: &[FindingKind], subject: &'r str) -> Option<&'r RatedFinding> {
        let all = kinds
            .iter()
            .map(|&kind| self.untold.remove(&(kind, subject)));
        all.fold(None, Option::or)
    }

    /// A task that an update waits for has its reason in the finding about that update.
    fn cause_of_shortage(&self, shortage: &'r RatedFinding) -> Message {
        let swarm = self.simulation.swarm();
        let own = causes::of_finding(swarm, shortage);
        let stuck = self
            .untold
            .get(&(FindingKind::UpdateStuck, &shortage.subject.name));
        stuck
            .filter(|_| own == shortage.message)
            .map_or(own, |it| causes::of_finding(swarm, it))
    }

    fn quorum(&mut self) {
        let mut fact = OutcomeFact::new(FactTopic::Quorum, "", message::quorum(), message::kept());
        if let Some(lost) = self.take(&[FindingKind::Quorum], SWARM) {
            let value = if lost.is_over {
                message::lost_for(lasting(lost.lasting_ns))
            } else {
                message::lost()
            };
            fact = fact.bad(
                value,
                lost.lasting_ns,
                causes::of_quorum(self.simulation.swarm()),
            );
        }
        self.facts.push(fact);
    }

    fn commands(&mut self) {
        let run = self.simulation;
        let failed = run.failed_lines().iter();
        let failed: FlatMap<_, _> = failed
            .map(|it| ((it.at_ns, it.command.trim()), it))
            .collect_tree();
        let waiting: FlatSet<_> = run.waiting_lines().map(|(_, line)| line.trim()).collect();
        for step in self
            .scenario
            .steps
            .iter()
            .filter(|it| it.at <= run.moment().time)
        {
            let Action::Run { line, .. } = &step.action else {
                continue;
            };
            let line = line.trim();
            let title = compare::value(&causes::shortened(line));
            let mut fact = OutcomeFact::new(FactTopic::Command, line, title, message::works());
            fact.place = step.at.0;
            // The list has what went otherwise than its step says.
            let surprise = failed.get(&(step.at, line));
            self.facts
                .push(if surprise.map_or(step.fails, |it| it.failure.is_some()) {
                    let error = surprise.map(|it| it.error.as_str());
                    fact.bad(
                        message::refused(),
                        0,
                        causes::of_refusal(run.swarm(), step.at, error),
                    )
                } else if waiting.contains(&line) {
                    fact.bad(message::hangs(), 0, Some(message::never_converges()))
                } else {
                    fact
                });
        }
    }

    fn clients(&mut self, clients: &[TrafficView]) {
        let requests = |subject: &str, title, clients: &[TrafficView]| {
            let fact = OutcomeFact::new(FactTopic::Requests, subject, title, message::none_fail());
            let sent = clients.iter().map(|it| it.counts.sent).sum();
            match clients.iter().map(|it| it.counts.failed()).sum() {
                0 => fact,
                failed => fact.bad(
                    message::some_fail(failed, sent),
                    failed,
                    causes::of_requests(clients),
                ),
            }
        };
        if !clients.is_empty() {
            self.facts.push(requests("", message::requests(), clients));
        }
        for client in clients {
            let (name, p99_ns) = (&client.client, client.latency.p99_ns);
            if clients.len() > 1 {
                self.facts.push(requests(
                    name,
                    message::requests_of(name),
                    std::slice::from_ref(client),
                ));
            }
            self.facts.extend((p99_ns > 0).then(|| OutcomeFact {
                amount: p99_ns,
                ..OutcomeFact::new(
                    FactTopic::Latency,
                    name,
                    message::latency_of(name),
                    message::within(lasting(p99_ns)),
                )
            }));
        }
    }

    fn availability(&mut self, service: &'r Service, watched: Option<&Availability>) {
        let (name, swarm) = (service.name(), self.simulation.swarm());
        if service.spec.mode.is_job() || swarm.runs_now_and_then(service) {
            return;
        }
        let lowest = watched.and_then(|it| it.lowest);
        let cause = lowest.and_then(|it| causes::of_shortage(self.scenario, service, it));
        let outage = OutcomeFact::new(
            FactTopic::Outage,
            name,
            compare::value(name),
            message::stays_up(),
        );
        let fewest = OutcomeFact::new(
            FactTopic::Fewest,
            name,
            message::fewest_of(name),
            message::all_run(),
        );
        let found = self.take(&[FindingKind::Outage], name);
        // A restart loop, and a service that never starts, are no outage among the findings.
        let never_serves =
            ServiceStatus::of(swarm, service).wanted > 0 && watched.is_none_or(|it| !it.has_served);
        let loops = self.untold.contains_key(&(FindingKind::Loop, name));
        let shortage = SHORTAGES
            .iter()
            .find_map(|&kind| self.untold.get(&(kind, name)));
        let lasting_cause = shortage.map(|it| self.cause_of_shortage(it));
        self.facts.push(match found {
            Some(it) if it.is_over => {
                let cause = lowest
                    .zip(cause.clone())
                    .map(|(lowest, it)| causes::of_outage(swarm, service, lowest, it));
                outage.bad(
                    message::down_for(lasting(it.lasting_ns)),
                    it.lasting_ns,
                    cause,
                )
            }
            Some(it) => outage.bad(
                message::stays_down(),
                it.lasting_ns,
                lasting_cause.or(cause.clone()),
            ),
            None if never_serves || loops && lowest.is_some_and(|it| it.running == 0) => {
                outage.bad(message::stays_down(), 0, lasting_cause)
            }
            None => outage,
        });
        match lowest {
            Some(it) => {
                self.facts
                    .push(fewest.bad(message::running(it.running, it.of), it.running, cause));
            }
            None if never_serves => {}
            None => self.facts.push(fewest),
        }
    }

    fn end(&mut self, service: &'r Service) {
        let (name, swarm) = (service.name(), self.simulation.swarm());
        let status = ServiceStatus::of(swarm, service);
        let (count, short) = (
            status.present().min(status.wanted),
            self.take(&SHORTAGES, name),
        );
        let value = if status.is_job {
            compare::count_of
        } else {
            message::running
        };
        let fact = OutcomeFact::new(
            FactTopic::Tasks,
            name,
            message::tasks_of(name),
            value(count, status.wanted),
        );
        let asked = (count == status.wanted).then(|| match service.spec.mode {
            ServiceMode::Global => message::eligible(count, count),
            _ => message::wanted(count),
        });
        self.facts.push(OutcomeFact {
            amount: count,
            is_bad: short.is_some(),
            cause: short.map(|it| self.cause_of_shortage(it)).or(asked),
            ..fact
        });
        let tasks = swarm.kernel.store.tasks_of_service(service.id);
        let running = tasks.filter(|it| {
            it.is_wanted() && it.status.state == TaskState::Running && swarm.is_alive(it)
        });
        let node_count = running.map(|it| it.node_id).collect::<FlatSet<_>>().len() as u64;
        if !status.is_job {
            self.facts.push(OutcomeFact {
                amount: node_count,
                cause: Some(causes::of_placement(
                    swarm,
                    service,
                    status.wanted,
                    node_count,
                )),
                ..OutcomeFact::new(
                    FactTopic::Nodes,
                    name,
                    message::nodes_of(name),
                    message::on_nodes(node_count),
                )
            });
        }
    }

    fn update(&mut self, service: &'r Service) {
        let name = service.name();
        let fact = OutcomeFact::new(
            FactTopic::Update,
            name,
            message::update_of(name),
            compare::not_ended(),
        );
        let kinds = [
            FindingKind::UpdateStuck,
            FindingKind::UpdatePaused,
            FindingKind::RolledBack,
        ];
        if let Some(found) = self.take(&kinds, name) {
            let value = match found.kind {
                FindingKind::UpdateStuck => message::stuck(),
                FindingKind::UpdatePaused => message::paused(),
                _ => message::rolled_back(),
            };
            return self.facts.push(fact.bad(
                value,
                0,
                Some(causes::of_finding(self.simulation.swarm(), found)),
            ));
        }
        let times = service
            .update_status
            .as_ref()
            .and_then(|it| Some((it.started_at?, it.completed_at)));
        let cause = || Some(causes::of_update(self.simulation.swarm(), service));
        let fact = match times {
            Some((from, Some(to))) if to > from => OutcomeFact {
                value: message::takes(lasting(to.since(from))),
                amount: to.since(from),
                cause: cause(),
                ..fact
            },
            Some((_, None)) => OutcomeFact {
                cause: cause(),
                ..fact
            },
            // An import has the state of an update that was over before the run.
            _ => return,
        };
        self.facts.push(fact);
    }

    fn data(&mut self, service: &'r Service) {
        let name = service.name();
        let fact = OutcomeFact::new(
            FactTopic::Data,
            name,
            message::data_of(name),
            message::kept(),
        );
        match self.take(&[FindingKind::DataLeftBehind], name) {
            Some(it) => {
                self.facts
                    .push(fact.bad(message::left_behind(), 0, Some(it.message.clone())));
            }
            None => self
                .facts
                .extend(has_local_data(&service.spec.task).then_some(fact)),
        }
        if let Some(it) = self.take(&[FindingKind::TwoWriters, FindingKind::RunsTwice], name) {
            let value = message::two_for(lasting(it.lasting_ns));
            let fact = OutcomeFact::new(
                FactTopic::Copies,
                name,
                message::copies_of(name),
                value.clone(),
            );
            self.facts
                .push(fact.bad(value, it.lasting_ns, Some(it.message.clone())));
        }
    }

    fn expectations(&mut self, outcome: &Outcome) {
        let mut counts: FlatMap<&str, u64> = FlatMap::new();
        for one in &outcome.expectations {
            let title = message::expected(one.message.clone());
            let mut fact =
                OutcomeFact::new(FactTopic::Expectation, &one.claim, title, message::holds());
            let count = counts.entry(&one.claim).or_default();
            fact.place = *count;
            *count += 1;
            self.facts.push(match one.judgement.outcome {
                ExpectationOutcome::Holds => fact,
                ExpectationOutcome::Fails => {
                    fact.bad(message::fails(), 0, Some(one.judgement.observed.clone()))
                }
                ExpectationOutcome::Open => OutcomeFact {
                    value: compare::not_judged(),
                    ..fact
                },
            });
        }
    }
}

const SHORTAGES: [FindingKind; 3] = [
    FindingKind::Loop,
    FindingKind::RestartsUsedUp,
    FindingKind::Short,
];

fn lasting(duration_ns: u64) -> Duration {
    Duration(briefly(duration_ns))
}
