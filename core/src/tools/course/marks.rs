//! Marks what learners hand in: saved sessions, judged by the teacher's lesson.

use serde::Serialize;

use super::{Goal, GoalState, judge};
use crate::base::collections::StableSort as _;
use crate::run::scenario::{Action, Expectation, Scenario, Step};
use crate::run::simulation::Budget;

/// The result of a learner in a lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Mark {
    /// Who handed it in, such as a file name.
    pub name: String,
    /// The title of the lesson; absent if the session cannot be marked.
    pub lesson: Option<String>,
    /// The number of lines that were typed.
    pub lines: usize,
    /// The goals of the lesson.
    pub goals: Vec<Goal>,
    /// Why the session cannot be marked.
    pub error: Option<String>,
}

impl Mark {
    /// The result for something that cannot be marked.
    pub fn unmarked(name: &str, error: String) -> Self {
        Self {
            name: name.to_owned(),
            lesson: None,
            lines: 0,
            goals: Vec::new(),
            error: Some(error),
        }
    }

    /// The result for a file of more than [`session_bytes_max`].
    pub fn too_large(name: &str, budget: Budget) -> Self {
        let (mebibytes, remedy) = (session_bytes_max(budget) >> 20, budget.remedy());
        Self::unmarked(
            name,
            format!("the file is over the limit of size, {mebibytes} MiB{remedy}"),
        )
    }

    /// Whether every goal is reached.
    pub fn is_solved(&self) -> bool {
        let mut goals = self.goals.iter();
        self.lesson.is_some() && goals.all(|goal| goal.state == GoalState::Reached)
    }
}

/// Marks a session. The goals come from the lesson of the teacher with the same title, never from the
/// session.
pub fn mark(name: &str, session: &str, lessons: &[Scenario], language: &str) -> Mark {
    mark_within(name, session, lessons, language, Budget::LESSON)
}

/// The same with another budget than [`Budget::LESSON`]. A session that exceeds it is not marked.
pub fn mark_within(
    name: &str,
    session: &str,
    lessons: &[Scenario],
    language: &str,
    budget: Budget,
) -> Mark {
    if session.len() as u64 > session_bytes_max(budget) {
        return Mark::too_large(name, budget);
    }
    let mut session = match Scenario::parse(session) {
        Ok((session, _)) => session,
        Err(mistakes) => return Mark::unmarked(name, format!("not a session: {mistakes}")),
    };
    let mut same = lessons
        .iter()
        .filter(|lesson| lesson.title == session.title);
    let Some(lesson) = same.next() else {
        let title = session.title.as_deref().unwrap_or("without a title");
        let error = format!("belongs to no lesson of this course: {title}");
        return Mark::unmarked(name, error);
    };
    let begins = lesson.lesson.as_ref().map(|lesson| lesson.begins);
    // Only what was typed counts; cluster, images, steps and goals are the teacher's.
    let is_own = |step: &Step| {
        let mut own = lesson.steps.iter();
        own.any(|known| (known.at, &known.action) == (step.at, &step.action))
    };
    let steps = std::mem::take(&mut session.steps).into_iter();
    let (typed, own): (Vec<Step>, Vec<Step>) =
        steps.partition(|step| Some(step.at) >= begins && !is_own(step));
    session.steps = own;
    if let Some(part) = altered_part(&session, lesson) {
        return Mark::unmarked(
            name,
            format!("altered: its {part} are not as in the lesson"),
        );
    }
    let lines = typed
        .iter()
        .filter(|step| matches!(step.action, Action::Run { .. }));
    let count = lines.count();
    let mut replayed = lesson.clone();
    replayed.steps.extend(typed);
    replayed.steps.order_by_key(|step| step.at);
    (replayed.seed, replayed.ties) = (session.seed, session.ties);
    // A session ends after the last line.
    let now = session.until.unwrap_or_default();
    match judge(&replayed, now, lesson.until, language, budget) {
        Ok(goals) => Mark {
            name: name.to_owned(),
            lesson: Some(super::title(lesson, language)),
            lines: count,
            goals,
            error: None,
        },
        Err(mistakes) => Mark::unmarked(name, format!("cannot be played: {mistakes}")),
    }
}

/// The maximum size of a session that is marked within a budget. Parsed, it takes many times as much.
pub const fn session_bytes_max(budget: Budget) -> u64 {
    budget.memory_bytes() / 32
}

/// The first part in which a session without its typed lines differs from the lesson. Texts do not count, so
/// a teacher can reword a lesson after handing it out.
fn altered_part(session: &Scenario, lesson: &Scenario) -> Option<&'static str> {
    fn step(step: &Step) -> impl PartialEq {
        (step.at, &step.action)
    }
    fn goal(goal: &Expectation) -> impl PartialEq {
        (goal.when, &goal.claim)
    }
    // As a file, because the positions of values differ.
    let setup = |scenario: &Scenario| {
        let bare = Scenario {
            description: None,
            seed: lesson.seed,
            ties: lesson.ties,
            until: None,
            steps: Vec::new(),
            lesson: None,
            expectations: Vec::new(),
            ..scenario.clone()
        };
        bare.to_yaml()
    };
    let goals = session.expectations.iter().map(goal);
    let steps = session.steps.iter().map(step);
    if goals.ne(lesson.expectations.iter().map(goal)) {
        Some("goals")
    } else if steps.ne(lesson.steps.iter().map(step)) {
        Some("steps")
    } else {
        (setup(session) != setup(lesson)).then_some("cluster, images, files or clients")
    }
}
