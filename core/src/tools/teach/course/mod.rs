//! Lessons that the simulator checks itself.
//!
//! A lesson is a [`ParsedScenario`] with a `lesson`; its goal is the scenario's `expect`. An
//! [`Exercise`] runs and evaluates a lesson. After each line of a learner, a copy of the session
//! runs to the end of the lesson ([`verdict`]), so every solution that reaches the goal counts.
//! [`Exercise::test`] checks a lesson itself: its solutions, its typical mistake, its question, its
//! translations, and its verdicts on generated answers. [`marks`] grades what learners hand in, and
//! [`author`] makes a lesson from a session.
//!
//! `judge` performs the runs, and `ruling` derives the state of each goal from a run. `inventory`
//! compares the `properties` of objects that must not change. `difference`, `diagnosis` and
//! `account` write feedback with the helpers in `words`. `law` and `spoilers` generate answers.

mod account;
pub(crate) mod author;
mod diagnosis;
mod difference;
mod exercise;
mod inventory;
mod judge;
mod law;
pub(crate) mod marks;
pub(crate) mod proof;
mod properties;
mod ruling;
mod spoilers;
mod view;
mod words;

use std::fmt;

use serde::Serialize;

pub(crate) use account::AccountEntry;
pub use exercise::Exercise;
pub use inventory::GoalSubject;
pub use proof::{LANGUAGES, LessonReport};
pub(crate) use view::GoalView;
pub use view::LessonView;
#[cfg(feature = "schema")]
pub(crate) use view::Prediction;

use crate::base::diagnostic::Diagnostics;
use crate::run::console::Console;
use crate::run::scenario::ParsedScenario;
use crate::shell;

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

/// Whether a learner has solved a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LessonVerdict {
    /// Every goal will be reached.
    Solved,
    /// A goal is not reached yet.
    Open(Goal),
    /// A goal can no longer be reached, because of something that has happened: only `undo` helps.
    Lost(Goal),
}

/// A condition that a learner has to meet in a lesson, with whether it is met and the feedback if
/// not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Goal {
    /// The index of the goal among the scenario's expectations. The extra goals that a lesson's
    /// `closed` and `stacks` keys add come after the expectations.
    pub index: usize,
    /// The name of the goal in the learner's language, or else the text of the expectation.
    pub title: String,
    /// Whether the goal is reached.
    pub state: GoalState,
    /// The text to show for a missed goal: the lesson's reason in the learner's language, or else
    /// the expectation.
    pub why: String,
    /// How the learner's swarm differs from the goal, in the learner's language. Empty if the goal
    /// is reached.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub differences: Vec<String>,
}

/// Whether a goal is reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum GoalState {
    /// The goal will be reached without further commands.
    Reached,
    /// The goal is not reached yet.
    Open,
    /// The goal can no longer be reached, because of something that has already happened.
    Lost,
}

impl GoalState {
    /// Returns a number that is higher for a worse state.
    const fn rank(self) -> u8 {
        match self {
            Self::Reached => 0,
            Self::Open => 1,
            Self::Lost => 2,
        }
    }
}

impl LessonVerdict {
    /// Returns the verdict for `goals`, which names the first lost goal, or else the first open
    /// one.
    pub fn of(goals: &[Goal]) -> Self {
        let first = |state: GoalState| goals.iter().find(|goal| goal.state == state).cloned();
        match (first(GoalState::Lost), first(GoalState::Open)) {
            (Some(goal), _) => Self::Lost(goal),
            (None, Some(goal)) => Self::Open(goal),
            (None, None) => Self::Solved,
        }
    }

    /// Whether the lesson is solved.
    pub fn is_solved(&self) -> bool {
        *self == Self::Solved
    }
}

/// Types each command of `text`, such as a lesson's solution, into the console.
pub fn type_lines(console: &mut Console, text: &str) {
    for line in commands(text) {
        console.type_line(&line);
    }
}

/// Splits a text, such as a solution, into commands. A command can span several lines.
fn commands(text: &str) -> Vec<String> {
    let shell::Paste { mut commands, rest } = shell::paste(text);
    commands.push(rest);
    commands.retain(|line| !line.trim().is_empty());
    commands
}

/// Runs a copy of a session to the end of its lesson. Returns that the lesson is solved, or a goal
/// that is missed.
pub fn verdict(console: &Console, language: &str) -> LessonVerdict {
    LessonVerdict::of(&goals(console, language))
}

/// Runs a copy of a session to the end of its lesson, and evaluates each goal.
pub fn goals(console: &Console, language: &str) -> Vec<Goal> {
    Exercise::of(console).goals(console, language)
}

/// The title of a lesson in a language.
pub fn title(scenario: &ParsedScenario, language: &str) -> String {
    let lesson = scenario.lesson.as_ref();
    let translated = lesson.map(|lesson| &lesson.title);
    match translated.and_then(|title| title.0.get(language)) {
        Some(title) => title.clone(),
        None => scenario.title.clone().unwrap_or_default(),
    }
}
