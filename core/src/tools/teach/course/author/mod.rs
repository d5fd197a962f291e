//! Makes a lesson from a teacher's console session. The session up to a chosen time becomes the
//! initial state, the later commands become the solution, and the goals are chosen from what these
//! commands changed.

mod entries;
mod facts;
#[cfg(test)]
mod tests;

use serde::{Deserialize, Serialize};

use super::judge::is_lesson_step;
use crate::base::time::{SECOND, SimTime};
use crate::run::console::Console;
use crate::run::scenario::{
    Action, Claim, Expectation, Lesson, ParsedScenario, Step, Translated, When,
};
use crate::run::simulation::{ExpectationOutcome, RunOptions, Simulation};
use crate::state::message::Message;
use facts::GoalFact;

/// The time from the last command to the evaluation of the goals.
const AFTER_LAST_LINE_NS: u64 = 30 * SECOND;

/// The teacher's input for a new lesson.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct Draft {
    /// When the learner begins to type.
    pub begins_ns: u64,
    /// The title of the lesson.
    pub title: String,
    /// The text that tells the learner what to achieve.
    pub task: String,
    /// The chosen goals. Each is an index into [`differences`], with the text that a learner sees
    /// until the goal is reached.
    pub goals: Vec<(usize, String)>,
}

/// The texts of a new lesson that [`Draft`] lacks.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct DraftTexts {
    /// The hints that a learner can ask for, in order.
    pub hints: Vec<String>,
    /// The texts of [`differences`] in the teacher's language, in the same order. They replace the
    /// English titles of the goals that have a title.
    pub titles: Vec<String>,
}

/// A change that the teacher's commands have made to the swarm, offered as a goal for the new
/// lesson.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PossibleGoal {
    /// The goal in English.
    pub text: String,
    /// The goal as a message that can be translated.
    pub message: Message,
}

/// Returns the possible goals: the changes that the commands typed since `begins` have made.
pub fn differences(console: &Console, begins: SimTime) -> Vec<PossibleGoal> {
    find_reachable_goals(console, begins)
        .into_iter()
        .map(|fact| {
            let message = fact.title.unwrap_or_else(|| fact.claim.message());
            PossibleGoal {
                text: message.to_string(),
                message,
            }
        })
        .collect()
}

/// Returns the session as a scenario without expectations that ends when the goals are evaluated.
fn solved(console: &Console) -> ParsedScenario {
    let mut scenario = console.saved();
    scenario.until = Some(console.simulation().moment().time + AFTER_LAST_LINE_NS);
    scenario.expectations.clear();
    scenario
}

/// Splits the session into a scenario without the commands typed since `begins`, and the list of
/// these commands.
fn unsolved(console: &Console, begins: SimTime) -> (ParsedScenario, Vec<String>) {
    let mut scenario = solved(console);
    let mut solution = Vec::new();
    let first_manager = scenario.first_manager().to_owned();
    let is_typed = |step: &Step| !is_lesson_step(console.source(), step);

    // Move only typed commands to the solution. The scenario's own steps and injected failures stay
    // in the lesson.
    scenario.steps.retain(|step| match &step.action {
        Action::Run { on, line } if step.at >= begins && is_typed(step) => {
            solution.push(if *on == first_manager {
                line.clone()
            } else {
                format!("@{on} {line}")
            });
            false
        }
        Action::Interrupt { .. } => step.at < begins || !is_typed(step),
        _ => true,
    });
    (scenario, solution)
}

fn at_end(claim: Claim, why: &str) -> Expectation {
    Expectation {
        when: When::End,
        claim,
        why: (!why.is_empty()).then(|| why.to_owned()),
        translations: translated(why),
        goal: Translated::default(),
        span: <_>::default(),
    }
}

/// Turns a chosen goal into an expectation. `translation` replaces its title, if it has one.
fn goal_expectation(fact: &GoalFact, translation: Option<&str>, why: &str) -> Expectation {
    let title = match (&fact.title, translation) {
        (None, _) => String::new(),
        (Some(_), Some(translation)) => translation.to_owned(),
        (Some(english), None) => english.to_string(),
    };

    // Default to the title. With an empty `why`, a learner would be shown the command that checks
    // the goal.
    let why = if why.is_empty() { title.as_str() } else { why };
    Expectation {
        goal: translated(&title),
        ..at_end(fact.claim.clone(), why)
    }
}

/// Builds a lesson from the session and the teacher's input.
pub fn lesson(console: &Console, draft: &Draft, texts: &DraftTexts) -> ParsedScenario {
    let begins = SimTime(draft.begins_ns);
    let (mut scenario, solution) = unsolved(console, begins);

    let reachable = find_reachable_goals(console, begins);
    let goals = draft.goals.iter().filter_map(|(index, why)| {
        let translation = texts.titles.get(*index).map(String::as_str);
        Some(goal_expectation(reachable.get(*index)?, translation, why))
    });
    scenario.expectations = goals.collect();

    scenario.title = Some(draft.title.clone());
    scenario.description = None;
    scenario.lesson = Some(Lesson {
        begins,
        task: translated(&draft.task),
        hints: texts.hints.iter().map(|it| translated(it)).collect(),
        solution: solution.join("\n"),
        ..Lesson::default()
    });
    scenario
}

/// Wraps a text as a `Translated`, which is empty if the text is blank.
fn translated(text: &str) -> Translated {
    if text.trim().is_empty() {
        return Translated::default();
    }
    text.to_owned().into()
}

/// Returns the candidate goals that hold at the end with the teacher's solution and fail without
/// it. Any selection of them can therefore be reached, but not by merely waiting.
/// There are none if the session cannot be replayed as a scenario.
fn find_reachable_goals(console: &Console, begins: SimTime) -> Vec<GoalFact> {
    compare_runs(console, begins).unwrap_or_default()
}

/// Finds the goals of [`find_reachable_goals`]. Returns `None` if a run cannot start.
fn compare_runs(console: &Console, begins: SimTime) -> Option<Vec<GoalFact>> {
    let (without_solution, _solution) = unsolved(console, begins);
    let with_solution = solved(console);

    // The candidates come from the end states with and without the solution.
    let candidates = facts::candidate_goals(
        console.source(),
        &play(&with_solution)?.swarm().kernel,
        &play(&without_solution)?.swarm().kernel,
    );

    let holds_with = holding_at_end(with_solution, &candidates)?;
    let holds_without = holding_at_end(without_solution, &candidates)?;
    let reachable = candidates
        .into_iter()
        .enumerate()
        .filter(|&(index, _)| holds_with[index] && !holds_without[index])
        .map(|(_, fact)| fact);
    Some(reachable.collect())
}

/// Runs a scenario, and returns for each goal whether it holds at the end.
fn holding_at_end(mut scenario: ParsedScenario, goals: &[GoalFact]) -> Option<Vec<bool>> {
    scenario.expectations = goals
        .iter()
        .map(|fact| at_end(fact.claim.clone(), ""))
        .collect();
    let run = play(&scenario)?;
    let holds = |index: usize| run.judgements()[index].outcome == ExpectationOutcome::Holds;
    Some((0..goals.len()).map(holds).collect())
}

/// Runs a scenario to its end. Returns `None` if it cannot start.
fn play(scenario: &ParsedScenario) -> Option<Simulation> {
    let options = RunOptions {
        forget_past: true,
        ..RunOptions::default()
    };
    let mut simulation = Simulation::start(scenario, &options).ok()?;
    simulation.run_to_end();
    Some(simulation)
}
