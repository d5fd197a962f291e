//! Lessons in one language, as a page shows them.

use serde::Serialize;

use super::proof::{prediction, right_answers};
use super::ruling::extra_goal_titles;
use super::{Error, Exercise, commands, title};
use crate::base::time::{SECOND, SimTime};
use crate::run::scenario::{Claim, Count, Expectation, Question, Translated, When};
use crate::state::message::Message;

/// A lesson in one language.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LessonView {
    /// The number of the lesson's chapter in a course.
    pub chapter: Option<u32>,
    /// How many minutes a newcomer needs.
    pub minutes: Option<u32>,
    /// When the learner begins to type.
    pub begins_ns: u64,
    /// When the goals are evaluated. Late commands of the learner postpone this time.
    pub ends_ns: u64,
    /// The title of the lesson.
    pub title: String,
    /// The idea that the lesson teaches.
    pub idea: String,
    /// The text that tells the learner what to achieve.
    pub task: String,
    /// Hints, each closer to the solution.
    pub hints: Vec<String>,
    /// The commands that solve the lesson.
    pub solution: Vec<String>,
    /// The commands of a typical wrong answer.
    pub wrong: Vec<String>,
    /// For teachers: why learners give the typical wrong answer in `wrong`.
    pub mistake: String,
    /// What is asked before the learner begins; often empty.
    pub question: String,
    /// The answers to `question` from which the learner chooses.
    pub answers: Vec<String>,
    /// The goals, in the order in which they are evaluated.
    pub goals: Vec<GoalView>,
    /// When the countdown ends, if the lesson has one.
    pub countdown_ns: Option<u64>,
    /// The text that says what happens when the countdown ends.
    pub countdown: String,
    /// The revision of the lesson.
    pub revision: u32,
    /// The topic of the lesson in Docker's terms, shown before the task.
    pub concept: String,
    /// Commands that show the concept on the cluster of the lesson.
    pub demo: Vec<String>,
    /// More about the concept, shown once the lesson is solved.
    pub explanation: String,
    /// Why the right answer to the question is right.
    pub because: String,
    /// The title of the lesson's chapter; may be empty.
    pub chapter_title: String,
    /// What to look at, for each command of `demo`; may be empty.
    pub captions: Vec<String>,
    /// The numbers of tasks that the goals require at the end.
    pub wanted: Vec<WantedTasks>,
    /// The last moment at which a step happens or a goal is due. Until then, waiting can spoil the
    /// exercise.
    pub deadline_ns: Option<u64>,
}

/// The least number of tasks that a service needs at the end of a lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct WantedTasks {
    /// The service's name.
    pub service: String,
    /// The node on which the tasks have to run. If absent, `count` applies to the whole cluster.
    pub node: Option<String>,
    /// The minimum number of tasks.
    pub count: u64,
}

impl WantedTasks {
    fn required_by(goal: &Expectation) -> Option<Self> {
        let Claim::Service(claim) = &goal.claim else {
            return None;
        };
        if !matches!(goal.when, When::End | When::Always { to: None, .. }) {
            return None;
        }

        let count = match claim.running.or(claim.serving)? {
            Count::Exactly(count) => count,
            Count::Between { at_least, .. } => at_least?,
        };
        (count > 0).then(|| Self {
            service: claim.service.clone(),
            node: claim.node.clone(),
            count,
        })
    }
}

/// The name of a goal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct GoalView {
    /// The name that the lesson gives the goal, or else its expectation in English.
    pub text: String,
    /// The goal's expectation as a message that can be translated; absent if the lesson names the
    /// goal.
    pub message: Option<Message>,
}

impl GoalView {
    pub(super) fn of(expectation: &Expectation, language: &str) -> Self {
        match expectation.goal.in_language(language).trim() {
            "" => Self {
                text: expectation.claim.to_string(),
                message: Some(expectation.claim.message()),
            },
            text => Self {
                text: text.to_owned(),
                message: None,
            },
        }
    }
}

/// The run that answers the question of a lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Prediction {
    /// The YAML of the scenario whose run shows the answer to the lesson's question.
    pub yaml: String,
    /// The indices of the correct answers.
    pub right: Vec<usize>,
    /// The time at which all answers are decided.
    pub ends_ns: u64,
}

/// Returns when the last answer to a question is decided, or `None` if one stays open until the end
/// of the lesson.
fn last_answer_at(ask: &Question) -> Option<SimTime> {
    let mut last = SimTime::ZERO;
    for (_, answer) in &ask.answers {
        let decided_at = match answer.when {
            When::At(at) | When::Eventually(at) => at,
            When::Always { to, .. } | When::Within { to, .. } => to?,
            When::End => return None,
        };
        last = last.max(decided_at);
    }
    Some(last)
}

impl Exercise {
    /// Returns the last moment at which a step happens or a goal is due, if that is after the start
    /// of the lesson.
    pub(super) fn deadline(&self) -> Option<SimTime> {
        let begins = self.lesson().ok()?.begins;
        let due = self
            .scenario
            .expectations
            .iter()
            .filter_map(|goal| match goal.when {
                When::At(at) | When::Eventually(at) | When::Always { from: at, .. } => Some(at),
                When::Within { to, .. } => to,
                When::End => None,
            });
        due.chain(self.scenario.steps.iter().map(|it| it.at))
            .max()
            .filter(|at| *at > begins)
    }

    /// Returns the highest number of tasks that a goal requires, for each service and node.
    fn wanted(&self) -> Vec<WantedTasks> {
        let mut merged: Vec<WantedTasks> = Vec::new();
        let goals = &self.scenario.expectations;
        for wanted in goals.iter().filter_map(WantedTasks::required_by) {
            let earlier = merged
                .iter_mut()
                .find(|other| other.service == wanted.service && other.node == wanted.node);
            match earlier {
                Some(earlier) => earlier.count = earlier.count.max(wanted.count),
                None => merged.push(wanted),
            }
        }
        merged
    }

    fn goal_views(&self, language: &str) -> Vec<GoalView> {
        let extra_goals = extra_goal_titles(&self.scenario, language)
            .into_iter()
            .map(|text| GoalView {
                text,
                message: None,
            });
        self.scenario
            .expectations
            .iter()
            .map(|goal| GoalView::of(goal, language))
            .chain(extra_goals)
            .collect()
    }

    /// Returns the lesson in a language. Missing translations fall back to English.
    pub fn view(&self, language: &str) -> Result<LessonView, Error> {
        let scenario = &self.scenario;
        let lesson = self.lesson()?;

        let text = |text: &Translated| text.in_language(language).trim().to_owned();
        let ask = lesson.ask.as_ref();
        let answers = ask.into_iter().flat_map(|ask| &ask.answers);
        let countdown = lesson.countdown.as_ref();

        Ok(LessonView {
            chapter_title: text(&lesson.chapter_title),
            captions: lesson.captions.iter().map(text).collect(),
            wanted: self.wanted(),
            deadline_ns: self.deadline().map(SimTime::as_nanos),
            revision: self.revision(),
            concept: text(&lesson.concept),
            demo: commands(&lesson.demo),
            explanation: text(&lesson.explanation),
            because: text(&lesson.because),
            chapter: lesson.chapter,
            minutes: lesson.minutes,
            begins_ns: lesson.begins.as_nanos(),
            ends_ns: scenario.until.unwrap_or(lesson.begins).as_nanos(),
            title: title(scenario, language),
            idea: text(&lesson.idea),
            task: text(&lesson.task),
            hints: lesson.hints.iter().map(text).collect(),
            solution: commands(&lesson.solution),
            wrong: commands(&lesson.wrong),
            mistake: text(&lesson.mistake),
            question: ask.map(|ask| text(&ask.question)).unwrap_or_default(),
            answers: answers.map(|(answer, _)| text(answer)).collect(),
            goals: self.goal_views(language),
            countdown_ns: countdown.map(|countdown| countdown.to.as_nanos()),
            countdown: countdown.map(|it| text(&it.text)).unwrap_or_default(),
        })
    }

    /// Simulates the answer to the lesson's question. Returns `None` if the lesson has no question.
    pub fn prediction(&self) -> Result<Option<Prediction>, Error> {
        let scenario = self.source();
        let Some(ask) = &self.lesson()?.ask else {
            return Ok(None);
        };
        let right = right_answers(scenario, ask).map_err(Error::Scenario)?;
        let ends = last_answer_at(ask).or(scenario.until).unwrap_or_default();

        // Drop the lesson's later steps, which must not be revealed, and the expectations, because
        // the playground reports the result itself.
        let mut run = prediction(scenario, ask);
        run.steps.retain(|step| step.at <= ends);
        run.expectations.clear();
        run.uses_well_known_images = run.has_real_images();
        run.lesson = None;

        Ok(Some(Prediction {
            yaml: run.to_yaml(),
            right,
            ends_ns: ends.as_nanos(),
        }))
    }

    /// Returns the time in nanoseconds that is shown while the lesson's question is open. That is
    /// the start of the lesson or, if the question can only be about an earlier failure, a second
    /// before that failure.
    pub fn question_at_ns(&self) -> Result<u64, Error> {
        let steps = &self.source().steps;
        let lesson = self.lesson()?;
        let is_about_past = lesson.ask.as_ref().is_some_and(|it| it.steps.is_empty())
            && steps.iter().all(|it| it.at < lesson.begins);

        if is_about_past
            && let Some(failure) = steps.iter().find(|step| step.action.verb().is_some())
        {
            return Ok(failure.at.as_nanos().saturating_sub(SECOND));
        }
        Ok(lesson.begins.as_nanos())
    }
}
