//! The summary of a run, from which a sweep's tables are made. Unlike the full `Outcome`, it is
//! small and can be read back from a stored JSON line.

use serde::{Deserialize, Serialize};

use super::facts::KeptFact;
use super::measure::distinct;
use crate::base::collections::FlatMap;
use crate::run::report::finding::{FindingKind, FindingSeverity};
use crate::run::report::outcome::Outcome;
use crate::run::report::stalls::StallKind;
use crate::run::report::verdict::Assumption;
use crate::run::simulation::End;
use crate::tools::what_if::variants::VariantOutcome;

/// The results of one run that a sweep keeps for its table and its CSV.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    /// The seed of the run.
    pub seed: u64,
    /// The commands that would be wrong in any cluster, and the reason if the run was aborted. A
    /// run with such an entry does not show what the scenario asked for.
    pub mistakes: Vec<Mistake>,
    /// The expectations that fail, with their lines.
    pub failed: Vec<(u32, String)>,
    pub(super) expectation_count: usize,
    pub(super) fingerprint: String,
    pub(super) ended_at_ns: u64,
    /// When the swarm settled. Absent if the run had a fixed end and did not wait for that.
    pub(super) rest: Option<Took>,
    pub(super) failed_lines: u32,
    /// The totals of each service for the CSV, based on Docker's count of running tasks.
    pub(super) services: Vec<(String, ShortageTotals)>,
    /// The results of the run that the sweep's table shows. Records from before version 0.4 have
    /// none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) facts: Vec<KeptFact>,
    pub(super) unplaced: Vec<(String, u64)>,
    pub(super) updates: Vec<(String, Took)>,
    pub(super) clients: Vec<(String, RequestTotals)>,
    pub(super) stuck: Vec<String>,
    /// The kind, subject and severity of each finding.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) findings: Vec<(FindingKind, String, FindingSeverity)>,
    /// The longest time without a quorum.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) quorum_lost: Option<Took>,
    /// The worst outcome of the run, with its cause.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) answer: Option<(String, Option<String>)>,
    /// The assumptions of the run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub assumed: Vec<Assumption>,
}

/// A command that would be wrong in any cluster, or the reason why a run was aborted.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Mistake {
    /// The command and its error.
    pub text: String,
    /// What helps, if known.
    pub remedy: Option<String>,
}

/// A measured duration, or `Forever` if the period had not ended when the run did.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Took {
    Ns(u64),
    Forever,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ShortageTotals {
    pub(super) short_ns: u64,
    /// The counted and the desired tasks at the worst moment.
    pub(super) lowest: Option<(u64, u64)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct RequestTotals {
    pub(super) sent: u64,
    pub(super) failed: u64,
    pub(super) p99_ns: u64,
}

impl Summary {
    /// Returns a variant's answer with the cause of its worst outcome, unless nothing goes wrong.
    pub(super) fn answer_of(variant: &VariantOutcome) -> Option<(String, Option<String>)> {
        let cause = variant.worst()?.cause.as_ref().map(ToString::to_string);
        Some((variant.answer.to_string(), cause))
    }

    /// Summarizes a run. `answer` is the result of [`Self::answer_of`].
    pub(super) fn of(
        seed: u64,
        outcome: &Outcome,
        answer: Option<(String, Option<String>)>,
        facts: Vec<KeptFact>,
    ) -> Self {
        // Leave out failed expectations, which have columns of their own.
        let findings = outcome
            .verdict
            .findings
            .iter()
            .filter(|it| it.kind != FindingKind::Expected)
            .map(|it| (it.kind, it.subject.name.clone(), it.severity));
        let failed = outcome.failed().map(|it| (it.line, it.claim.clone()));
        let unplaced = outcome
            .unplaced
            .iter()
            .map(|it| (it.service.clone(), it.count));
        let ended_at_ns = outcome.ended_at_ns.as_nanos();

        Self {
            seed,
            answer,
            facts,
            quorum_lost: time_without_quorum(outcome),
            mistakes: mistakes_of_run(outcome),
            assumed: outcome.verdict.assumed.clone(),
            failed: failed.collect(),
            expectation_count: outcome.expectations.len(),
            fingerprint: outcome.fingerprint.to_string(),
            ended_at_ns,
            rest: match outcome.end {
                End::Quiet => Some(Took::Ns(ended_at_ns)),
                End::Until => None,
                End::Overtime | End::TooManyEvents => Some(Took::Forever),
            },
            failed_lines: outcome.failed_lines,
            services: shortage_totals(outcome),
            unplaced: unplaced.collect(),
            updates: update_durations(outcome),
            clients: request_totals(outcome),
            stuck: stuck(outcome),
            findings: findings.collect(),
        }
    }
}

fn mistakes_of_run(outcome: &Outcome) -> Vec<Mistake> {
    let mut mistakes: Vec<Mistake> = outcome
        .problems
        .iter()
        .filter(|problem| problem.is_mistake())
        .map(|problem| Mistake {
            text: problem.to_string(),
            remedy: problem.remedy().map(|remedy| remedy.to_string()),
        })
        .collect();

    if let Some(reason) = outcome.verdict.cut_short.first()
        && outcome.verdict.is_aborted()
    {
        mistakes.push(Mistake {
            text: reason.clone(),
            remedy: None,
        });
    }
    mistakes
}

fn time_without_quorum(outcome: &Outcome) -> Option<Took> {
    let findings = &outcome.verdict.findings;
    let loss = findings.iter().find(|it| it.kind == FindingKind::Quorum)?;
    Some(if loss.is_over {
        Took::Ns(loss.lasting_ns)
    } else {
        Took::Forever
    })
}

fn shortage_totals(outcome: &Outcome) -> Vec<(String, ShortageTotals)> {
    let services = outcome.services.iter().map(|availability| {
        let totals = ShortageTotals {
            short_ns: availability.short_ns,
            lowest: availability.lowest.map(|it| (it.running, it.of)),
        };
        (availability.service.clone(), totals)
    });
    services.collect()
}

fn request_totals(outcome: &Outcome) -> Vec<(String, RequestTotals)> {
    let clients = outcome.traffic.iter().map(|traffic| {
        let totals = RequestTotals {
            sent: traffic.counts.sent,
            failed: traffic.counts.failed(),
            p99_ns: traffic.latency.p99_ns,
        };
        (traffic.client.clone(), totals)
    });
    clients.collect()
}

fn update_durations(outcome: &Outcome) -> Vec<(String, Took)> {
    let updates = outcome.updates.iter().map(|update| {
        let took = update.took_ns.map_or(Took::Forever, Took::Ns);
        (update.service.clone(), took)
    });
    updates.collect()
}

/// Returns each distinct `Mistake` in order of appearance, with how often the runs have it.
pub fn mistakes(runs: &[Summary]) -> Vec<(&Mistake, usize)> {
    let mut indexes = FlatMap::new();
    let mut counts = Vec::new();
    for mistake in runs.iter().flat_map(|run| &run.mistakes) {
        let index = *indexes.entry(mistake).or_insert_with(|| {
            counts.push((mistake, 0));
            counts.len() - 1
        });
        let (_, count) = &mut counts[index];
        *count += 1;
    }
    counts
}

/// Describes the stalls that never resolve, such as a task without an address. Leaves out what
/// other columns cover: tasks without a node, updates, and the commands that wait for them.
fn stuck(outcome: &Outcome) -> Vec<String> {
    let descriptions = outcome.stalls.iter().filter_map(|stall| {
        let why = match stall.kind {
            StallKind::NoAddress => "has no address",
            StallKind::GivenUp => "is given up",
            StallKind::Job => "waits for a node",
            StallKind::Update
            | StallKind::Stopped
            | StallKind::Status
            | StallKind::Unplaced
            | StallKind::Line
            | StallKind::Pitfall => return None,
        };
        Some(format!("{} {why}", stall.subject))
    });
    distinct(descriptions)
}
