//! Says where a search has passed although little or nothing was at stake.

use crate::base::plural::counted;
use crate::base::time::format_briefly;
use crate::run::scenario::{Claim, OperationKind, When};
use crate::tools::check::operations::play::SequenceResult;
use crate::tools::check::operations::space::SearchSpace;

/// The report has at most this many sentences of one kind, and counts the others.
const SHOWN_COUNT_MAX: usize = 3;

/// Returns a sentence for each thing that weakens a pass with these results.
pub(super) fn describe(space: &SearchSpace, results: &[SequenceResult]) -> Vec<String> {
    let mut sentences = of_runs(space, results);
    sentences.extend(only_at_end(space));
    sentences
}

/// Returns the sentences that follow from what the runs have shown.
pub(crate) fn of_runs(space: &SearchSpace, results: &[SequenceResult]) -> Vec<String> {
    let mut tolerated = Vec::new();
    let mut unreachable = Vec::new();
    for (index, monitored) in space.requirements.iter().enumerate() {
        if monitored.requirement.is_expectation()
            && let Some(claim) = monitored.claim()
        {
            let title = claim.strict().message().masked(&space.scenario.mask);
            let about_claim = |text| format!("`{title}` {text}.");
            tolerated.extend(tolerated_violation(index, results).map(about_claim));
            unreachable.extend(unreachable_limit(claim, index, results).map(about_claim));
        }
    }

    [tolerated, unreachable, idle_commands(space, results)]
        .into_iter()
        .flat_map(shortened)
        .collect()
}

fn shortened(mut sentences: Vec<String>) -> Vec<String> {
    if sentences.len() > SHOWN_COUNT_MAX {
        let hidden_count = sentences.split_off(SHOWN_COUNT_MAX).len();
        sentences.push(format!("Not shown: {hidden_count} more of this kind."));
    }
    sentences
}

fn tolerated_violation(index: usize, results: &[SequenceResult]) -> Option<String> {
    let periods = results.iter().filter_map(|it| it.tolerated_ns.get(index));
    let longest = format_briefly(periods.max().filter(|&it| it > 0)?);
    Some(format!(
        "was false for up to {longest}, which `tolerate` allows"
    ))
}

fn unreachable_limit(claim: &Claim, index: usize, results: &[SequenceResult]) -> Option<String> {
    let Claim::Placement(claim) = claim.strict() else {
        return None;
    };
    let limit = claim.group_limit()?;

    // The record of an earlier version has no count, so its run may have had more tasks.
    let mut most = 0;
    for result in results {
        most = result.task_counts.get(index)?.max(most);
    }

    let tasks = counted(most, "task");
    (most <= limit).then(|| format!("could not be exceeded, with at most {tasks} serving in all"))
}

fn idle_commands(space: &SearchSpace, results: &[SequenceResult]) -> Vec<String> {
    let mut sentences = Vec::new();
    for (index, operation) in space.operations.iter().enumerate() {
        if operation.kind == OperationKind::Run
            && results.iter().any(|it| it.commands.idle.contains(&index))
            && !results
                .iter()
                .any(|it| it.commands.effective.contains(&index))
        {
            let command = operation.masked(&space.scenario.mask).subject;
            sentences.push(format!(
                "`{command}` changed no service, node or task, so it tested no update."
            ));
        }
    }
    sentences
}

fn only_at_end(space: &SearchSpace) -> Option<String> {
    let expectations = &space.user_scenario.expectations;
    let has_end = expectations.iter().any(|it| it.when == When::End);
    let has_always = expectations
        .iter()
        .any(|it| matches!(it.when, When::Always { .. }));

    let sentence = "`at: end` was checked only after each operation had settled. `always` also \
                    checks during it.";
    (has_end && !has_always).then(|| sentence.to_owned())
}
