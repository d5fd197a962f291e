//! Extracts the facts of a finished run on its managers, commands, requests and findings.

use std::cell::OnceCell;

use super::fact::OutcomeFact;
use super::harm::FactHarm;
use super::placement;
use super::value::{FactValue, rounded_duration};
use crate::base::collections::{CollectTree as _, FlatMap, FlatSet, StableSort as _};
use crate::base::time::SimTime;
use crate::docker::cli::Invocation;
use crate::run::cause::SWARM;
use crate::run::cause::command_name::shortened;
use crate::run::cause::{CauseFinder, EffectKind};
use crate::run::moments::RunMoments;
use crate::run::report::finding::causes::ChainIndex;
use crate::run::report::finding::{FindingKind, FindingSeverity, RatedFinding};
use crate::run::report::outcome::Outcome;
use crate::run::report::traffic::{TrafficView, why_requests_failed};
use crate::run::scenario::{FactTopic, ParsedScenario};
use crate::run::simulation::{ExpectationOutcome, FailedLine, Simulation};
use crate::shell::{Call, Line, Outside, UNKNOWN};
use crate::state::message::{Message, compare, experiment as message, finding};

/// Collects the results of a finished run by which variants are compared, such as the downtime of
/// each service.
pub(super) struct FactSource<'r> {
    scenario: &'r ParsedScenario,
    pub(super) simulation: &'r Simulation,
    /// The findings that have not been turned into a fact yet.
    pub(super) unreported: FlatMap<(FindingKind, &'r str), &'r RatedFinding>,
    pub(super) chains: ChainIndex<'r>,
    /// Listed only if a fact needs them, which few runs of a sweep do.
    pub(super) moments: OnceCell<RunMoments<'r>>,
    pub(super) facts: Vec<OutcomeFact>,
}

/// Returns the facts of a finished run, ordered by topic.
pub(super) fn collect(
    scenario: &ParsedScenario,
    simulation: &Simulation,
    outcome: &Outcome,
) -> Vec<OutcomeFact> {
    // Skip the findings about requests and expectations. Their facts are built from the run's
    // traffic and expectation results, which also include the successes.
    let findings = outcome
        .verdict
        .findings
        .iter()
        .filter(|it| !matches!(it.kind, FindingKind::Requests | FindingKind::Expected));
    let mut source = FactSource {
        scenario,
        simulation,
        unreported: findings
            .map(|it| ((it.kind, it.subject.name.as_str()), it))
            .collect_tree(),
        chains: ChainIndex::new(&outcome.verdict.causes),
        moments: OnceCell::new(),
        facts: Vec::new(),
    };

    let finder = CauseFinder::new(simulation.swarm(), SimTime::ZERO);
    source.add_quorum();
    source.add_leader(&finder);
    source.add_commands();
    source.add_clients(&outcome.traffic);
    source.add_services(outcome, &finder);
    source.add_expectations(outcome);

    // The steps above take the findings that they report. Each remaining one becomes its own fact.
    let mut facts = source.facts;
    facts.extend(source.unreported.into_values().map(finding_fact));
    facts.order_by_key(|it| it.topic);
    facts
}

/// Returns the fact for a finding that no other topic covers.
fn finding_fact(finding: &RatedFinding) -> OutcomeFact {
    let name = finding.subject.name.as_str();
    let title = message::notice_of(name);
    let fact = if finding.kind == FindingKind::Pitfall {
        let value = FactValue::Described(message::yes());
        OutcomeFact::new(FactTopic::Pitfall, name, title, value)
    } else {
        let value = FactValue::Described(compare::value(finding.kind.as_str()));
        OutcomeFact::new(FactTopic::Notice, name, title, value)
            .with_harm(Some(FactHarm::of(finding)))
    };

    OutcomeFact {
        place: finding.kind as u64,
        is_bad: true,
        cause: Some(finding.message.clone()),
        ..fact
    }
}

impl<'r> FactSource<'r> {
    /// Marks the findings of `kinds` about `subject` as reported, and returns the first of them.
    pub(super) fn take_finding(
        &mut self,
        kinds: &[FindingKind],
        subject: &'r str,
    ) -> Option<&'r RatedFinding> {
        let mut first = None;
        for &kind in kinds {
            let finding = self.unreported.remove(&(kind, subject));
            first = first.or(finding);
        }
        first
    }

    fn add_quorum(&mut self) {
        let mut fact = OutcomeFact::new(FactTopic::Quorum, "", message::quorum(), FactValue::Kept);
        if let Some(lost) = self.take_finding(&[FindingKind::Quorum], SWARM) {
            let value = if lost.is_over {
                FactValue::LostFor(rounded_duration(lost.lasting_ns))
            } else {
                FactValue::Lost
            };
            fact = fact
                .bad(value, lost.lasting_ns, None)
                .with_harm(Some(FactHarm::of(lost)))
                .because(lost.cause.clone());
        }
        self.facts.push(fact);
    }

    /// Adds the time without a leader. The fact is not marked as bad, because an election is how a
    /// swarm recovers.
    fn add_leader(&mut self, finder: &CauseFinder<'_>) {
        let Some(leaderless) = self.simulation.swarm().causes.leaderless_time() else {
            return;
        };

        let mut fact = OutcomeFact::new(FactTopic::Leader, "", message::leader(), FactValue::Kept);
        if leaderless.is_ongoing {
            fact = fact.with_value(FactValue::Lost);
        } else if leaderless.ended_ns > 0 {
            fact = fact.with_value(FactValue::LostFor(rounded_duration(leaderless.ended_ns)));
            fact.amount = leaderless.ended_ns;
            fact.cause = finder.explain_election();
        }
        self.facts.push(fact);
    }

    /// Adds for each command that has been typed whether it works, is refused or hangs.
    fn add_commands(&mut self) {
        let run = self.simulation;
        // These are only the commands that failed or succeeded against what their step expects.
        let unexpected_results: FlatMap<_, _> = run
            .failed_lines()
            .iter()
            .map(|line| ((line.at_ns, line.command.trim()), &**line))
            .collect_tree();
        let waiting: FlatSet<_> = run.waiting_lines().map(|(_, line)| line.trim()).collect();

        for step in &self.scenario.steps {
            let manager_line = step.action.manager_line();
            let own_line = step.action.command().map(|(_, line)| line);
            let Some(line) = own_line.or(manager_line.as_deref()) else {
                continue;
            };
            let line = line.trim();
            let was_typed = step.at <= run.moment().time;
            if !was_typed || (step.fails && is_mistyped(self.scenario, line)) {
                continue;
            }

            let unexpected = unexpected_results.get(&(step.at, line)).copied();
            let has_failed = match unexpected {
                Some(result) => result.failure.is_some(),
                None => step.fails,
            };

            let working = self.working_command(line, step.at);
            let mut fact = if has_failed {
                self.refused_command(working, step.at, unexpected)
            } else if waiting.contains(&line) {
                working.bad(FactValue::Hangs, 0, Some(message::never_converges()))
            } else {
                working
            };
            if fact.is_bad {
                fact.harm = Some(FactHarm::passing(FindingSeverity::Medium));
            }
            self.facts.push(fact);
        }
    }

    /// Returns the fact that a command works. Its time tells it apart from equal commands.
    fn working_command(&self, line: &str, typed_at: SimTime) -> OutcomeFact {
        let masked_line = self.simulation.mask().text(line);
        let title = compare::value(&shortened(&masked_line));
        OutcomeFact {
            place: typed_at.as_nanos(),
            ..OutcomeFact::new(FactTopic::Command, &masked_line, title, FactValue::Works)
        }
    }

    /// Marks the fact of a command as refused. `surprise` is absent if its step expects that.
    fn refused_command(
        &self,
        mut fact: OutcomeFact,
        typed_at: SimTime,
        surprise: Option<&FailedLine>,
    ) -> OutcomeFact {
        let mask = self.simulation.mask();
        let error = surprise.map(|line| finding::task_error(&line.masked(mask).error));
        let chain = self.chains.longest(&fact.subject, &|chain| {
            chain.effect == EffectKind::Command && chain.from_ns == typed_at
        });

        fact.is_as_created = surprise.is_none() && chain.is_none();
        fact.bad(FactValue::Refused, 0, error).because(chain)
    }

    /// Adds the failed requests of all clients together and of each, and each client's latency.
    fn add_clients(&mut self, clients: &[TrafficView]) {
        if clients.is_empty() {
            return;
        }

        let mut total = requests_fact("", message::requests(), clients);
        if total.is_bad {
            total.harm = Some(FactHarm::passing(FindingSeverity::Medium));
        }
        self.facts.push(total);

        for client in clients {
            let name = &client.client;
            if clients.len() > 1 {
                let title = message::requests_of(name);
                let fact = requests_fact(name, title, std::slice::from_ref(client));
                self.facts.push(fact);
            }

            let p99_ns = client.latency.p99_ns;
            if p99_ns > 0 {
                let title = message::latency_of(name);
                let value = FactValue::Within(rounded_duration(p99_ns));
                let fact = OutcomeFact::new(FactTopic::Latency, name, title, value);
                self.facts.push(fact.with_amount(p99_ns));
            }
        }
    }

    /// Adds for each expectation whether it holds, fails or was not judged.
    fn add_expectations(&mut self, outcome: &Outcome) {
        let mut seen_counts: FlatMap<&str, u64> = FlatMap::new();
        let counts_by_claim =
            placement::counted(&mut outcome.expectations.iter().map(|it| it.claim.as_str()));

        for expectation in &outcome.expectations {
            // Expectations with the same claim are told apart by their line and their order.
            let title = if counts_by_claim[expectation.claim.as_str()] > 1 {
                message::expected_in(expectation.message.clone(), expectation.line.into())
            } else {
                message::expected(expectation.message.clone())
            };
            let mut fact = OutcomeFact::new(
                FactTopic::Expectation,
                &expectation.claim,
                title,
                FactValue::Holds,
            );
            let seen_count = seen_counts.entry(&expectation.claim).or_default();
            fact.place = *seen_count;
            *seen_count += 1;

            self.facts.push(match expectation.judgement.outcome {
                ExpectationOutcome::Holds => fact,
                ExpectationOutcome::Fails => {
                    // Rank the failure low, so that the answer first names its cause.
                    fact.bad(
                        FactValue::Fails,
                        0,
                        Some(expectation.judgement.observed.clone()),
                    )
                    .with_harm(Some(FactHarm::passing(FindingSeverity::Low)))
                }
                ExpectationOutcome::Open => fact.with_value(FactValue::NotJudged),
            });
        }
    }
}

fn requests_fact(subject: &str, title: Message, clients: &[TrafficView]) -> OutcomeFact {
    let fact = OutcomeFact::new(FactTopic::Requests, subject, title, FactValue::NoneFail);
    let failed: u64 = clients.iter().map(|it| it.counts.failed()).sum();
    if failed == 0 {
        return fact;
    }

    let sent = clients.iter().map(|it| it.counts.sent).sum();
    let value = FactValue::SomeFail { failed, sent };
    fact.bad(value, failed, why_requests_failed(clients))
}

/// Whether a line has a command or a flag that docker does not know. A saved session keeps such
/// lines, but they say nothing about the swarm.
fn is_mistyped(scenario: &ParsedScenario, line: &str) -> bool {
    let mut has_unknown_call = false;
    let mut on_call = |call: &Call| {
        if call.program == Some(Outside::Docker)
            && !call.words.iter().any(|it| it.contains(UNKNOWN))
            && Invocation::from_call(call).is_none()
        {
            has_unknown_call = true;
        }
    };

    let client = scenario.client();
    Line::from(line).visit_calls(client.shell(), client.files(), false, &mut on_call);
    has_unknown_call
}
