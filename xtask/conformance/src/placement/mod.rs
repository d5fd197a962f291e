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

use super::known::{FILTERS_OF_ANOTHER_TASK, GONE_WITH_ITS_NODE, NODE_PASSED_OVER};
use super::{Report, Source, Verdict};
use interference::Sign;
use replay::Astray;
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
const OTHER_WAYS: u64 = 50;

fn is_agreed_by_some_seed(vector: &Vector, start: &cluster::Cluster) -> bool {
    (1..=OTHER_WAYS).any(|seed| {
        let mut start = start.clone();
        start.decide_ties(Some(seed));
        summary::differences(vector, start).is_empty()
    })
}

/// Judges one line.
pub fn judge(vector: &Vector) -> Verdict {
    let start = cluster::Cluster::new(vector);
    let differences = summary::differences(vector, start.clone());
    let astray = replay::astray(vector, &start);
    if astray.is_empty()
        && !differences.is_empty()
        && summary::has_tasks_on_gone_nodes(vector, start.clone())
        && is_agreed_by_some_seed(vector, &start)
    {
        return Verdict::Known(&GONE_WITH_ITS_NODE);
    }
    if !differences.is_empty() || astray.is_empty() {
        let of_runs = astray.into_iter().map(|run| run.difference);
        return Verdict::of(differences.into_iter().chain(of_runs).collect());
    }
    let contradicts_itself =
        |run: &Astray| matches!(run.sign, Some(Sign::Misplaced | Sign::Refused));
    if astray.iter().all(contradicts_itself) {
        return Verdict::Known(&FILTERS_OF_ANOTHER_TASK);
    }
    let times: u32 = astray.iter().map(|run| run.times).sum();
    let is_rare = astray.len() < vector.runs.len() && times * 4 <= vector.runs_total;
    if is_rare && astray.iter().all(|run| run.sign.is_some()) {
        return Verdict::Known(&NODE_PASSED_OVER);
    }
    Verdict::of(astray.into_iter().map(|run| run.difference).collect())
}
