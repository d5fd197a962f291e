//! Findings as the playground shows them.

use serde::Serialize;

use super::findings::{FindingRow, Findings};
use crate::run::report::problems::Problem;
use crate::run::report::verdict::Verdict;
use crate::state::message::Message;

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
    /// Whether it passes, and what that rests on.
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
    /// The faults that violate it; empty if none does.
    pub rows: Vec<FindingRow>,
    /// Whether a run has put it to the test.
    pub is_tested: bool,
    /// What helps, if known.
    pub way_out: Option<String>,
    /// `way_out` as data.
    pub remedy: Option<Message>,
}

impl Sheet {
    /// The findings as the playground shows them.
    pub fn of(findings: &Findings) -> Self {
        let promises = findings.promises.iter().map(|finding| {
            let (message, remedy) = (finding.promise.message(), finding.remedy());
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
            promises: promises.collect(),
        }
    }
}
