//! Runs a scenario exactly as `swarmlab run` does. A search runs an altered copy of the scenario,
//! so it needs this run to notice that the original fails.

use super::requirement::is_lasting;
use crate::base::diagnostic::Diagnostics;
use crate::run::report::outcome::Outcome;
use crate::run::report::problems::{Problem, ProblemSeverity};
use crate::run::report::verdict::Verdict;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{End, RunOptions};
use crate::state::message::listed;

/// Runs the scenario as written and adds its errors to `problems`. Notes in the verdict whether the
/// run was aborted, and which expectations the search does not check under failures.
pub(crate) fn judge(
    scenario: &ParsedScenario,
    options: &RunOptions,
    problems: &mut Vec<Problem>,
    verdict: &mut Verdict,
) -> Result<(), Diagnostics> {
    let untraced = RunOptions {
        untraced: true,
        ..options.clone()
    };
    let outcome = Outcome::of_run(scenario, &untraced)?;

    if !verdict.is_aborted() {
        note_ineffective_steps(&outcome.problems, verdict);
    }

    // The run of the altered copy may have reported the same steps already. It lacks the user's
    // expectations, so there they can be mere warnings.
    let errors = outcome.problems.into_iter();
    for error in errors.filter(|it| it.severity() == ProblemSeverity::Error) {
        let text = error.to_string();
        match problems.iter_mut().find(|it| it.to_string() == text) {
            Some(known) => *known = error,
            None => problems.push(error),
        }
    }

    if outcome.end == End::TooManyEvents && !verdict.is_aborted() {
        for reason in outcome.verdict.cut_short {
            verdict.abort(reason);
        }
    }
    note_momentary_expectations(scenario, verdict);
    Ok(())
}

/// Notes the steps from `--set` that have had no effect, because those are what the user wants to
/// test.
fn note_ineffective_steps(problems: &[Problem], verdict: &mut Verdict) {
    for problem in problems {
        // Line 0 marks a step that is not in the file.
        let is_added_step = problem.line() == Some(0);
        if is_added_step && problem.severity() == ProblemSeverity::Warning {
            verdict.cut_short.push(format!(
                "an added step had no effect, so it was not tested ({problem})"
            ));
        }
    }
}

fn note_momentary_expectations(scenario: &ParsedScenario, verdict: &mut Verdict) {
    let momentary = scenario.expectations.iter().filter(|it| !is_lasting(it));
    let lines: Vec<String> = momentary.map(|it| it.span.line.to_string()).collect();
    if lines.is_empty() {
        return;
    }

    let plural = if lines.len() == 1 { "" } else { "s" };
    let lines = listed(&lines);
    verdict.cut_short.push(format!(
        "failures were not tested against the expectation{plural} in line{plural} {lines}. Only \
         `always` and `at: end` are checked under failures"
    ));
}
