//! Lessons that the simulator checks itself.
//!
//! A lesson is a [`Scenario`] with a `lesson`; its goal is the scenario's `expect`. After each line of a
//! learner, a copy of the session is played to the end of the lesson ([`verdict`]), so every way
//! that reaches the goal counts. [`prove`] checks a lesson itself: its solutions, its typical mistake, its
//! question and its translations. [`mark`](marks::mark) judges what learners hand in, and
//! [`author`] makes a lesson from a session.

pub mod author;
pub mod marks;
mod proof;
mod view;

use std::fmt;

use serde::Serialize;

pub use proof::{LANGUAGES, prediction, prove, right_answers};
pub use view::{GoalView, LessonView, Prediction};

use crate::base::diagnostic::Diagnostics;
use crate::base::time::{SECOND, SimTime};
use crate::run::console::Console;
use crate::run::scenario::{Claim, Scenario, When};
use crate::run::simulation::{Budget, ExpectationOutcome, Judgement, Options, Simulation};
use crate::shell;

/// A lesson is played at least this long after the last line.
const AFTER_LINE_NS: u64 = 30 * SECOND;

/// Why a lesson cannot begin.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Error {
    /// The scenario has no `lesson`.
    NoLesson,
    /// The scenario cannot be simulated.
    Scenario(Diagnostics),
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoLesson => f.write_str("this scenario has no `lesson`"),
            Self::Scenario(diagnostics) => write!(f, "{diagnostics}"),
        }
    }
}

/// How far a learner is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LessonVerdict {
    /// Every goal will be reached.
    Solved,
    /// A goal is not reached yet.
    Open(Goal),
    /// A goal can no longer be reached, because of something that has happened: only `undo` helps.
    Lost(Goal),
}

/// A goal of a lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Goal {
    /// Its position among the expectations of the scenario.
    pub index: usize,
    /// Its name in the learner's language, or else the expectation.
    pub title: String,
    /// Whether it is reached.
    pub state: GoalState,
    /// What a learner reads if it is not reached: the reason that the lesson gives in the learner's
    /// language, or else the expectation.
    pub why: String,
}

/// Whether a goal is reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum GoalState {
    /// It will be, as things are.
    Reached,
    /// Not yet.
    Open,
    /// It cannot be any more, because of something that has happened.
    Lost,
}

impl LessonVerdict {
    /// Whether the lesson is solved.
    pub fn is_solved(&self) -> bool {
        *self == Self::Solved
    }
}

/// Plays the start of a lesson and returns the console in which the learner types.
pub fn begin(scenario: Scenario) -> Result<Console, Error> {
    begin_within(scenario, Budget::RUN)
}

/// The same with another budget for each line. Sessions are judged within [`Budget::for_lesson`].
pub fn begin_within(scenario: Scenario, budget: Budget) -> Result<Console, Error> {
    let Some(lesson) = &scenario.lesson else {
        return Err(Error::NoLesson);
    };
    let begins = lesson.begins;
    let mut console = Console::within(scenario, budget).map_err(Error::Scenario)?;
    console.state_mut().go_to_moment(begins);
    // The learner reads about events from here on.
    let _ = console.type_line("events");
    Ok(console)
}

/// Types several lines, such as a solution.
pub fn type_lines(console: &mut Console, text: &str) {
    let pasted = shell::paste(text);
    for line in pasted.commands.iter().chain([&pasted.rest]) {
        if !line.trim().is_empty() {
            console.type_line(line);
        }
    }
}

/// Plays a copy of a session to the end of its lesson and judges it.
pub fn verdict(console: &Console, language: &str) -> LessonVerdict {
    let goals = goals(console, language);
    let first = |state: GoalState| goals.iter().find(|goal| goal.state == state).cloned();
    match (first(GoalState::Lost), first(GoalState::Open)) {
        (Some(goal), _) => LessonVerdict::Lost(goal),
        (None, Some(goal)) => LessonVerdict::Open(goal),
        (None, None) => LessonVerdict::Solved,
    }
}

/// Plays a copy of a session to the end of its lesson and judges each goal.
pub fn goals(console: &Console, language: &str) -> Vec<Goal> {
    let now = console.simulation().moment().time;
    let budget = console.simulation().budget().for_lesson();
    judge(
        &console.scenario(),
        now,
        console.script().until,
        language,
        budget,
    )
    .unwrap_or_else(|mistakes| {
        vec![Goal {
            index: 0,
            title: String::new(),
            state: GoalState::Open,
            why: mistakes,
        }]
    })
}

/// The title of a lesson in a language.
pub fn title(scenario: &Scenario, language: &str) -> String {
    let lesson = scenario.lesson.as_ref();
    let translated = lesson.map(|lesson| &lesson.title);
    match translated.and_then(|title| title.0.get(language)) {
        Some(title) => title.clone(),
        None => scenario.title.clone().unwrap_or_default(),
    }
}

/// Plays a session, as [`Console::scenario`] returns it, to the end of its lesson and judges each goal. What
/// fails up to `now` has failed for good.
fn judge(
    session: &Scenario,
    now: SimTime,
    until: Option<SimTime>,
    language: &str,
    budget: Budget,
) -> Result<Vec<Goal>, String> {
    let mut scenario = session.clone();
    let end = until.unwrap_or_default();
    scenario.until = Some(end.max(now + AFTER_LINE_NS));
    let judgements = play(&scenario, budget)?;
    let present = if scenario
        .expectations
        .iter()
        .any(|one| only_grows(&one.claim))
    {
        scenario.until = Some(now);
        Some(play(&scenario, budget)?)
    } else {
        None
    };
    let fails_already = |index: usize| {
        let claim = &scenario.expectations[index].claim;
        let present = present.as_ref().filter(|_| only_grows(claim));
        present.is_some_and(|present| present[index].outcome == ExpectationOutcome::Fails)
    };
    let judged = judgements.iter().zip(&scenario.expectations);
    let goals = judged.enumerate().map(|(index, (judgement, expectation))| {
        let is_decided = match expectation.when {
            When::At(at) | When::Eventually(at) => at <= now,
            When::Always { .. } => judgement.at.is_some_and(|at| at <= now),
            When::Within { to, .. } => to.is_some_and(|to| to <= now),
            When::End => fails_already(index),
        };
        let why = expectation.translations.in_language(language);
        Goal {
            index,
            title: GoalView::of(expectation, language).text,
            state: match judgement.outcome {
                ExpectationOutcome::Fails if is_decided => GoalState::Lost,
                ExpectationOutcome::Fails => GoalState::Open,
                _ => GoalState::Reached,
            },
            why: if why.is_empty() {
                format!("{}: {}", expectation.claim, judgement.seen)
            } else {
                why.trim().to_owned()
            },
        }
    });
    Ok(goals.collect())
}

/// The results of the expectations of a scenario, or why there are none.
fn play(scenario: &Scenario, budget: Budget) -> Result<Vec<Judgement>, String> {
    let options = Options {
        forget_past: true,
        ..Options::default()
    };
    let mut simulation =
        Simulation::within(scenario, options, budget).map_err(|it| it.to_string())?;
    simulation.run_to_end();
    match simulation.over_budget() {
        Some((at, why)) => Err(format!("at {at}, {why}")),
        None => Ok(simulation.judgements().to_vec()),
    }
}

/// Whether a claim that does not hold will never hold: it limits the number of failed requests.
fn only_grows(claim: &Claim) -> bool {
    match claim {
        Claim::Traffic(claim) => {
            let failures = [claim.failed, claim.refused, claim.reset, claim.timed_out];
            claim.sent.is_none() && claim.ok.is_none() && failures.iter().any(Option::is_some)
        }
        _ => false,
    }
}
