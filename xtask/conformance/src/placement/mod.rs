//! Vectors for the real scheduler, with its random choices left random.
//!
//! Each line is a cluster and some steps. A step is one transaction, after which the scheduler runs
//! until it is idle. The model has to pass two checks:
//!
//! - `summary`: if the model plays all steps, with ties broken by name, every step ends in a state
//!   that the real scheduler reached in some run. Where all runs agree, it is their state.
//! - `replay`: every step of every recorded run can end as recorded, if the model starts from the
//!   recorded state before it.

mod cluster;
mod guided;
mod interference;
mod replay;
mod summary;
mod ties;
pub mod vector;

use super::known::{FILTERS_OF_ANOTHER_TASK, GONE_WITH_ITS_NODE, NODE_PASSED_OVER, Rule};
use super::{Report, Source, Verdict};
use interference::Sign;
use replay::UnreproducedRun;
use vector::Vector;

/// Judges all lines. Each kind has its own row.
pub fn run(source: &Source, report: &mut Report) -> anyhow::Result<()> {
    let vectors: Vec<Vector> = source.vectors("placement")?;
    report.judge_all(
        &vectors,
        |vector| (format!("placement/{}", vector.kind), &vector.id),
        judge,
    );
    Ok(())
}

/// The number of seeds with which all steps are played again.
const SUMMARY_SEED_COUNT: u64 = 50;

fn some_seed_matches_summary(vector: &Vector, start: &cluster::Cluster) -> bool {
    (1..=SUMMARY_SEED_COUNT).any(|seed| {
        let mut start = start.clone();
        start.decide_ties(Some(seed));
        summary::differences(vector, start).is_empty()
    })
}

/// Judges one line.
pub fn judge(vector: &Vector) -> Verdict {
    let start = cluster::Cluster::new(vector);
    let mut differences = summary::differences(vector, start.clone());
    let unreproduced = replay::unreproduced_runs(vector, &start);

    // A rule can explain the failure of one check, but not of both.
    if unreproduced.is_empty() {
        if !differences.is_empty()
            && summary::has_tasks_on_gone_nodes(vector, start.clone())
            && some_seed_matches_summary(vector, &start)
        {
            return Verdict::Known(&GONE_WITH_ITS_NODE);
        }
    } else if differences.is_empty()
        && let Some(rule) = interference_rule(vector, &unreproduced)
    {
        return Verdict::Known(rule);
    }

    differences.extend(unreproduced.into_iter().map(|run| run.difference));
    Verdict::of(differences)
}

/// The rule that explains all of these runs by a filter that answered for another task.
fn interference_rule(vector: &Vector, runs: &[UnreproducedRun]) -> Option<&'static Rule> {
    let contradicts_itself =
        |run: &UnreproducedRun| matches!(run.sign, Some(Sign::Misplaced | Sign::Refused));
    if runs.iter().all(contradicts_itself) {
        return Some(&FILTERS_OF_ANOTHER_TASK);
    }

    let times: u32 = runs.iter().map(|run| run.times).sum();
    let is_at_most_a_quarter = times * 4 <= vector.runs_total;
    let another_run_agrees = runs.len() < vector.runs.len();
    let all_have_signs = runs.iter().all(|run| run.sign.is_some());
    (is_at_most_a_quarter && another_run_agrees && all_have_signs).then_some(&NODE_PASSED_OVER)
}
