//! Findings as the playground shows them.

use serde::Serialize;

use super::causes::{FailingPart, groups};
use super::findings::{FindingRow, Findings};
use super::odds::FailureSetIndex;
use crate::run::report::problems::Problem;
use crate::run::report::verdict::Verdict;
use crate::state::message::{Message, check as message, joined};
use crate::tools::check::requirements::fault::Mishap;

/// The findings of a search, in words.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Sheet {
    /// A sentence about the runs that were made.
    pub tried: String,
    /// `tried` as data.
    pub message: Message,
    /// Problems of the scenario without any fault.
    pub problems: Vec<String>,
    /// `problems` as data.
    pub problem_messages: Vec<Message>,
    /// The requirements, with the faults that violate them.
    pub promises: Vec<PromiseView>,
    /// Whether the check passes, with its findings and assumptions.
    pub verdict: Verdict,
}

/// A requirement and the faults that violate it, in words.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PromiseView {
    /// The requirement.
    pub promise: String,
    /// `promise` as data.
    pub message: Message,
    /// The faults that violate the requirement; empty if none does.
    pub rows: Vec<FindingRow>,
    /// Whether any run has tested the requirement.
    pub is_tested: bool,
    /// What helps, if known.
    pub way_out: Option<String>,
    /// `way_out` as data.
    pub remedy: Option<Message>,
}

impl Sheet {
    /// The findings as the playground shows them.
    pub fn of(findings: &Findings) -> Self {
        let requirements = findings
            .promises
            .iter()
            .enumerate()
            .map(|(index, finding)| {
                let message = finding.promise.title();
                let remedy = findings.untested_remedy(index);
                PromiseView {
                    promise: message.to_string(),
                    message,
                    rows: finding.rows(),
                    is_tested: finding.is_tested,
                    way_out: remedy.as_ref().map(ToString::to_string),
                    remedy,
                }
            });

        let tried = findings.tried();
        let problems = findings.problems.iter();
        Self {
            tried: tried.to_string(),
            message: tried,
            verdict: findings.verdict.clone(),
            problems: problems.clone().map(ToString::to_string).collect(),
            problem_messages: problems.map(Problem::message).collect(),
            promises: requirements.collect(),
        }
    }
}

/// A node, zone or process that fails, with the requirements that its failure breaks.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct CauseView {
    /// What fails: a node, a zone or a process.
    pub what: Message,
    /// The effects of the failure, the worst first.
    pub effects: Vec<EffectView>,
}

/// The worst effect that the failure of one node, zone or process has on one requirement.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct EffectView {
    /// The index of the requirement in the [`Sheet`].
    pub promise: usize,
    /// The index of the set of faults with the worst effect, among the `ways` of the requirement.
    pub way: usize,
    /// The failure with the worst effect.
    pub fault: Message,
    /// The effect.
    pub cost: Message,
}

impl CauseView {
    /// Returns the nodes, zones and processes whose failure breaks a requirement, worst first, as
    /// `swarmlab check` lists them.
    pub fn ranked(findings: &Findings) -> Vec<Self> {
        let fault = |index: FailureSetIndex| {
            let failures = findings.failure_set(index).mishaps.iter();
            joined(failures.map(Mishap::message), message::failures)
                .unwrap_or_else(message::nothing)
        };

        let causes = groups(findings).into_iter().map(|group| {
            let effects = group.effects.iter().map(|effect| EffectView {
                promise: effect.worst.requirement,
                way: effect.worst.way,
                fault: fault(effect.worst),
                cost: effect.cost.message.clone(),
            });
            Self {
                what: match group.cause {
                    FailingPart::Node(name) => message::node_fails(name),
                    FailingPart::Process => message::any_process_ends(),
                    _ => fault(group.effects[0].worst),
                },
                effects: effects.collect(),
            }
        });
        causes.collect()
    }
}
