//! The result of a search for sequences.

use std::fmt;

use serde::Serialize;

use super::batch::SequenceBatch;
use super::remedy::RemedyTrial;
use super::space::{SequencePlayer, SequenceResult};
use super::story::Counterexample;
use crate::run::report::verdict::Verdict;
use crate::run::scenario::{Operation, OperationKind};
use crate::state::context::Ties;
use crate::tools::explore::requirement::Requirement;

/// The result of a search for sequences.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct SequenceFindings {
    /// The version of this format.
    pub schema_version: u32,
    /// The title of the scenario.
    pub title: Option<String>,
    /// The operations that were combined.
    #[cfg_attr(feature = "schema", schemars(with = "Vec<String>"))]
    pub operations: Vec<Operation>,
    /// How long a node was away.
    pub lasting_ns: u64,
    /// How the scheduler broke ties.
    pub ties: Ties,
    /// The seeds that were tried.
    pub seeds: Vec<u64>,
    /// What was searched.
    pub coverage: Coverage,
    /// Whether the search was stopped before its end.
    pub is_interrupted: bool,
    /// All requirements, those that were not put to the test last.
    pub requirements: Vec<SequenceFinding>,
    /// Whether it passes, and what that rests on.
    pub verdict: Verdict,
}

/// How much of all sequences a search has covered.
#[derive(Clone, Copy, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Coverage {
    /// The greatest number of operations. A search ends early once every requirement is broken.
    pub depth: usize,
    /// The number of sequences up to that length, for all seeds.
    pub sequences: u64,
    /// How many of them were played, or equal one that was.
    pub covered: u64,
    /// The number of runs: one operation each, and the start.
    pub runs: usize,
}

/// A requirement and the shortest sequence that breaks it.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct SequenceFinding {
    /// The requirement.
    pub requirement: Requirement,
    /// The same in words.
    pub text: String,
    /// Whether an operation has put it to the test. If not, it does not count as holding.
    pub is_tested: bool,
    /// What breaks it, if anything does.
    pub counterexample: Option<Counterexample>,
    /// What helps, if remedies were tried.
    pub remedy: Option<RemedyTrial>,
}

impl SequenceFindings {
    /// Whether no sequence breaks anything, and the search was not interrupted.
    pub const fn hold(&self) -> bool {
        self.verdict.passes
    }
}

impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (all, plural) = (
            grouped(self.sequences),
            if self.depth == 1 { "" } else { "s" },
        );
        if self.covered == self.sequences {
            write!(f, "all {all} sequences")?;
        } else {
            let permille = u128::from(self.covered) * 1000 / u128::from(self.sequences.max(1));
            write!(
                f,
                "{} of {all} sequences ({}.{} %)",
                grouped(self.covered),
                permille / 10,
                permille % 10
            )?;
        }
        write!(f, " of up to {} operation{plural}", self.depth)
    }
}

/// `1,240`
pub(super) fn grouped(number: u64) -> String {
    if number < 1000 {
        number.to_string()
    } else {
        format!("{},{:03}", grouped(number / 1000), number % 1000)
    }
}

impl SequenceBatch {
    /// The findings from the results of the first runs, without remedies. They do not hold unless these are all.
    pub fn findings(&self, results: &[SequenceResult]) -> SequenceFindings {
        let (space, tree, mut player) = (&self.space, &self.tree, SequencePlayer::default());
        let results = if results.len() < tree.results.len() {
            &tree.results
        } else {
            results
        };
        let coverage = tree.coverage(space, results.len());
        let requirements = space
            .requirements
            .iter()
            .chain(&space.untested)
            .enumerate()
            .map(|(index, judged)| {
                let first = results
                    .iter()
                    .zip(&tree.runs)
                    .find(|(result, _)| result.broken.contains(&index));
                SequenceFinding {
                    requirement: judged.promise.clone(),
                    text: judged.promise.to_string(),
                    is_tested: first.is_some()
                        || index < space.requirements.len() && coverage.covered > 0,
                    counterexample: first
                        .map(|(_, run)| space.story(&mut player, run.path.clone(), index)),
                    remedy: None,
                }
            });
        let requirements: Vec<SequenceFinding> = requirements.collect();
        let is_interrupted = tree.is_interrupted || results.len() < tree.runs.len();
        let mut verdict = space.calm.clone();
        verdict.fail(
            requirements
                .iter()
                .filter(|it| it.counterexample.is_some())
                .map(|it| it.text.clone()),
        );
        verdict.cut_short.extend(
            space
                .untested
                .iter()
                .map(|it| format!("{}: it applies only before the first operation", it.promise)),
        );
        if is_interrupted {
            verdict.abort("the search was interrupted".to_owned());
        } else if !requirements.iter().any(|it| it.is_tested) {
            verdict.abort("nothing was put to the test: it takes an operation, and an expectation with `always` or `at: end`".to_owned());
        } else if coverage.covered < coverage.sequences {
            verdict.cut_short.push(format!(
                "only {coverage} were sampled: `--runs` allows more"
            ));
        }
        let busy = results.iter().filter(|it| it.is_cut_short).count();
        verdict.cut_short.extend((busy > 0).then(|| format!("what follows {busy} of the runs: the cluster was still busy when the search went on")));
        let refused = results
            .iter()
            .zip(&tree.runs)
            .filter(|(it, _)| it.is_refused);
        let mut refused = refused.map(|(_, run)| space.name(&run.path.1));
        if let Some(first) = refused.next() {
            let count = 1 + refused.count();
            verdict.cut_short.push(format!(
                "docker refused the last command of {count} of the runs, first of: {first}"
            ));
        }
        let joins = space.operations.iter().filter(|it| {
            it.kind == OperationKind::Join && space.spare.as_ref() == Some(&it.subject)
        });
        let is_told = |join: &&Operation| {
            requirements
                .iter()
                .filter_map(|it| it.counterexample.as_ref())
                .any(|story| story.operations().any(|it| it == *join))
        };
        verdict.assume(
            [
                "new-node",
                "a node that joins is like the last active one",
                "a node with `joined: false`",
            ],
            joins.filter(is_told).map(|it| it.subject.clone()),
        );
        SequenceFindings {
            schema_version: 1,
            title: space.scenario.title.clone(),
            operations: space.operations.clone(),
            lasting_ns: space.search.lasting_ns,
            ties: space.scenario.ties,
            seeds: tree
                .runs
                .iter()
                .take_while(|it| it.path.1.is_empty())
                .map(|it| it.path.0)
                .collect(),
            coverage,
            is_interrupted,
            requirements,
            verdict,
        }
    }
}
