//! Grades the saved sessions that learners hand in against the teacher's lesson.

use serde::Serialize;

use super::judge::{LearnerWork, LessonGrader, Rules, is_lesson_step};
use super::{Exercise, Goal, GoalState};
use crate::base::time::SimTime;
use crate::docker::cli::Failure;
use crate::run::report::problems::{self, Problem};
use crate::run::scenario::OperationFilter;
use crate::run::scenario::{Action, Expectation, ParsedScenario, Step};
use crate::run::simulation::{Budget, Simulation};

/// A learner's result lists at most this many commands that could not be simulated.
const NOT_SIMULATED_MAX: usize = 5;

/// The result of a learner in a lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Mark {
    /// The name of the submission, such as its file name.
    pub name: String,
    /// The title of the lesson; absent if the session cannot be marked.
    pub lesson: Option<String>,
    /// The number of lines that were typed.
    pub lines: usize,
    /// The goals of the lesson.
    pub goals: Vec<Goal>,
    /// Why the session cannot be marked.
    pub error: Option<String>,
    /// The ID of the lesson, if it has one.
    pub id: Option<String>,
    /// The revision of the lesson that the session was made for, and by which it is marked.
    pub revision: Option<u32>,
}

impl Mark {
    /// Returns the result for a submission that cannot be graded, with `error` as the reason.
    pub fn unmarked(name: &str, error: String) -> Self {
        Self {
            name: name.to_owned(),
            lesson: None,
            lines: 0,
            goals: Vec::new(),
            error: Some(error),
            id: None,
            revision: None,
        }
    }

    /// The result for a file of more than [`session_bytes_max`].
    pub fn too_large(name: &str, budget: Budget) -> Self {
        let mebibytes = session_bytes_max(budget) >> 20;
        let remedy = budget.remedy();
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

/// A learner's mark, with details such as the commands that could not be simulated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Mark"))]
#[non_exhaustive]
pub struct MarkedSession {
    /// Which goals the learner has reached, or why the session cannot be graded.
    #[serde(flatten)]
    pub mark: Mark,
    /// The first few commands that are not simulated or that hit a limit of the simulator, each
    /// with the reason.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub not_simulated: Vec<String>,
    /// How many hints the learner has read; absent if the file does not say.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hints_used: Option<u32>,
    /// Whether the learner has looked at the solution; absent if the file does not say.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub solution_seen: Option<bool>,
    /// The name of the first other submission that has the same commands at the same times.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub identical_to: Option<String>,
    /// The name of the first other submission that has the same commands, whatever time has passed
    /// between them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub same_lines_as: Option<String>,
    #[serde(skip)]
    typed_actions: Vec<Action>,
    #[serde(skip)]
    typed_times: Vec<SimTime>,
}

impl From<Mark> for MarkedSession {
    fn from(mark: Mark) -> Self {
        Self {
            mark,
            not_simulated: Vec::new(),
            hints_used: None,
            solution_seen: None,
            identical_to: None,
            same_lines_as: None,
            typed_actions: Vec::new(),
            typed_times: Vec::new(),
        }
    }
}

impl MarkedSession {
    /// Grades a session. The goals come from the teacher's lesson for which it was made, never from
    /// the session. `lessons` can have several revisions of one lesson. A session that exceeds the
    /// budget, usually [`Budget::LESSON`], is not graded.
    pub fn of(
        name: &str,
        session: &str,
        lessons: &[Exercise],
        language: &str,
        budget: Budget,
    ) -> Self {
        // Grading can take several runs. Look only at the first, which is the one that the learner
        // has seen.
        let mut in_first_run = None;
        let mut observe = |run: &Simulation| {
            in_first_run.get_or_insert_with(|| not_simulated(run));
        };

        let marked = mark_with_observer(name, session, lessons, language, budget, &mut observe);
        Self {
            not_simulated: in_first_run.unwrap_or_default(),
            ..marked
        }
    }

    /// Fills in `identical_to` and `same_lines_as` for a class. Sessions in which nothing was typed
    /// are not compared.
    pub fn compare(class: &mut [Self]) {
        for index in 0..class.len() {
            let session = &class[index];
            let others = class[..index].iter().chain(&class[index + 1..]);
            let mut alike = others.filter(|other| session.has_same_lines(other));
            let identical_to = alike
                .clone()
                .find(|other| other.typed_times == session.typed_times)
                .map(|other| other.mark.name.clone());
            let same_lines_as = alike.next().map(|other| other.mark.name.clone());

            class[index].identical_to = identical_to;
            class[index].same_lines_as = same_lines_as;
        }
    }

    fn has_same_lines(&self, other: &Self) -> bool {
        self.mark.lines > 0
            && self.mark.lesson == other.mark.lesson
            && self.typed_actions == other.typed_actions
    }
}

fn not_simulated(run: &Simulation) -> Vec<String> {
    problems::of_commands(run)
        .into_iter()
        .chain(problems::of_containers(run))
        .filter(|problem| match problem {
            Problem::Line(line) => line.failure == Some(Failure::NotSimulated),
            _ => false,
        })
        .take(NOT_SIMULATED_MAX)
        .map(|problem| problem.to_string())
        .collect()
}

/// Grades the YAML of a saved session against the one of `lessons` that it was made for. A session
/// that cannot be graded gets a mark with the reason. `observe` sees the finished runs.
fn mark_with_observer(
    name: &str,
    yaml: &str,
    lessons: &[Exercise],
    language: &str,
    budget: Budget,
    observe: &mut dyn FnMut(&Simulation),
) -> MarkedSession {
    if yaml.len() as u64 > session_bytes_max(budget) {
        return Mark::too_large(name, budget).into();
    }
    let session = match ParsedScenario::parse(yaml) {
        Ok((session, _)) => Exercise::from(session),
        Err(mistakes) => return Mark::unmarked(name, format!("not a session: {mistakes}")).into(),
    };
    let lesson = match lesson_of(&session, lessons) {
        Ok(lesson) => lesson,
        Err(why) => return Mark::unmarked(name, why).into(),
    };

    grade_session(name, &session, lesson, language, budget, observe)
}

/// Replays a session in its lesson. Returns its mark, with what the learner typed and looked up.
fn grade_session(
    name: &str,
    session: &Exercise,
    lesson: &Exercise,
    language: &str,
    budget: Budget,
    observe: &mut dyn FnMut(&Simulation),
) -> MarkedSession {
    // A saved session ends right after its last line, so its end is the learner's current time.
    let now = session.scenario.until.unwrap_or_default();
    let work = LearnerWork::from_session(&session.scenario, &lesson.scenario, now);
    let grader = LessonGrader::new(lesson, rules_for(session, lesson), budget);

    let is_command = |step: &&Step| step.action.command().is_some();
    let mark = match grader.goals_with_observer(&work, language, observe) {
        Ok(goals) => Mark {
            name: name.to_owned(),
            lesson: Some(super::title(&lesson.scenario, language)),
            lines: work.typed.iter().filter(is_command).count(),
            goals,
            error: None,
            id: lesson.id().map(str::to_owned),
            revision: Some(lesson.revision()),
        },
        Err(mistakes) => Mark::unmarked(name, format!("cannot be played: {mistakes}")),
    };

    let help = session.scenario.lesson.as_ref().and_then(|it| it.help);
    // `MarkedSession::compare` finds copied sessions by what was typed, and when.
    let (typed_actions, typed_times) = work
        .typed
        .into_iter()
        .map(|step| (step.action, step.at))
        .unzip();
    MarkedSession {
        hints_used: help.map(|it| it.hint_count),
        solution_seen: help.map(|it| it.has_seen_solution),
        typed_actions,
        typed_times,
        ..mark.into()
    }
}

/// Returns the old grading rules if neither file has a revision. Only earlier releases saved
/// sessions without one.
fn rules_for(session: &Exercise, lesson: &Exercise) -> Rules {
    let has_revision = |file: &Exercise| file.stated_revision().is_some();
    if has_revision(session) || has_revision(lesson) {
        Rules::Current
    } else {
        Rules::First
    }
}

/// Returns whether a session has the ID of a lesson, or its title if either has no ID.
fn has_same_name(session: &Exercise, lesson: &Exercise) -> bool {
    match (session.id(), lesson.id()) {
        (Some(session_id), Some(lesson_id)) => session_id == lesson_id,
        _ => session.scenario.title == lesson.scenario.title,
    }
}

fn has_other_id(session: &Exercise, lesson: &Exercise) -> bool {
    session.id().is_some() && lesson.id().is_some() && session.id() != lesson.id()
}

/// Finds the lesson that a session was made for by its cluster, steps and goals, so the title may
/// have changed since.
fn lesson_of<'l>(session: &Exercise, lessons: &'l [Exercise]) -> Result<&'l Exercise, String> {
    // Among the lessons with the same content, prefer the same name, and then the same revision.
    lessons
        .iter()
        .filter(|lesson| !has_other_id(session, lesson))
        .filter(|lesson| altered_part(&session.scenario, &lesson.scenario).is_none())
        .min_by_key(|lesson| {
            (
                !has_same_name(session, lesson),
                lesson.revision() != session.revision(),
            )
        })
        .ok_or_else(|| why_no_lesson_fits(session, lessons))
}

/// Says how a session differs from the lesson of its name, or that there is no such lesson.
fn why_no_lesson_fits(session: &Exercise, lessons: &[Exercise]) -> String {
    let has_other_revision = |lesson: &Exercise| lesson.revision() != session.revision();
    let namesake = lessons
        .iter()
        .filter(|lesson| has_same_name(session, lesson))
        .min_by_key(|lesson| has_other_revision(lesson));
    let title = session.scenario.title.as_deref();
    match namesake {
        Some(lesson) if !has_other_revision(lesson) => {
            let part = altered_part(&session.scenario, &lesson.scenario).unwrap_or_default();
            format!("altered: its {part} are not as in the lesson")
        }
        Some(lesson) => format!(
            "made for revision {} of its lesson, and this is revision {}: mark it with the file of \
             its own",
            session.revision(),
            lesson.revision()
        ),
        None => format!(
            "belongs to no lesson of this course: {}",
            title.unwrap_or("without a title")
        ),
    }
}

/// Returns the size in bytes of the largest session file that is graded within `budget`. The limit
/// is far below the budget's memory, because parsing takes many times the file's size.
pub const fn session_bytes_max(budget: Budget) -> u64 {
    budget.memory_bytes() / 32
}

/// Names the first part, such as the goals, in which a session differs from its lesson. The
/// learner's commands do not count. Neither do texts, so a teacher can reword a lesson after
/// handing it out.
fn altered_part(session: &ParsedScenario, lesson: &ParsedScenario) -> Option<&'static str> {
    fn step_key(step: &Step) -> impl PartialEq {
        (step.at, &step.action)
    }
    fn goal_key(goal: &Expectation) -> impl PartialEq {
        (goal.when, &goal.claim)
    }

    let goals = session.expectations.iter().map(goal_key);
    if goals.ne(lesson.expectations.iter().map(goal_key)) {
        return Some("goals");
    }

    let steps = session
        .steps
        .iter()
        .filter(|step| is_lesson_step(lesson, step))
        .map(step_key);
    if steps.ne(lesson.steps.iter().map(step_key)) {
        return Some("steps");
    }

    // Compare the scenarios as YAML, because the parsed values have different source positions.
    let has_other_setup = setup_yaml(session, lesson) != setup_yaml(lesson, lesson);
    has_other_setup.then_some("cluster, images, files or clients")
}

/// Returns the YAML of a scenario without its texts, steps and goals, and with the seed and the
/// ties of `lesson`.
fn setup_yaml(scenario: &ParsedScenario, lesson: &ParsedScenario) -> String {
    let setup = scenario.edited(|setup| {
        setup.title = None;
        setup.description = None;
        setup.drop_commentary();
        setup.until = None;
        setup.lesson = None;
        setup.seed = lesson.seed;
        setup.ties = lesson.ties;
        setup.steps.clear();
        setup.expectations.clear();
        setup.operations = OperationFilter::default();
    });
    setup.to_yaml()
}
