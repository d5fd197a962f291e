//! A lesson with everything that its file says.

use std::sync::Arc;

use super::judge::{Judge, LearnerWork, Rules};
use super::{Error, Goal, GoalState, type_lines};
use crate::base::diagnostic::Diagnostics;
use crate::run::console::Console;
use crate::run::scenario::{FIRST_REVISION, Lesson, Scenario, Teaching};
use crate::run::simulation::Budget;

/// A lesson as its file describes it.
///
/// A [`Scenario`] alone lacks the keys `id`, `revision`, `concept`, `demo`, `explanation`, `ask.because`,
/// `any_of` and `exempt`.
#[derive(Clone, Debug)]
pub struct Exercise {
    pub(super) scenario: Scenario,
    pub(super) teaching: Arc<Teaching>,
}

impl From<Scenario> for Exercise {
    fn from(scenario: Scenario) -> Self {
        Self {
            scenario,
            teaching: Arc::default(),
        }
    }
}

impl Exercise {
    /// Parses a file, as [`Scenario::parse`] does.
    pub fn parse(text: &str) -> Result<(Self, Diagnostics), Diagnostics> {
        let (scenario, teaching, warnings) = Scenario::parse_taught(text)?;
        let teaching = Arc::new(teaching);
        Ok((Self { scenario, teaching }, warnings))
    }

    /// The lesson with which a session began.
    pub fn of(console: &Console) -> Self {
        Self {
            scenario: console.script().clone(),
            teaching: Arc::clone(&console.teaching),
        }
    }

    /// Its cluster, steps, task and goals.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// The same, to give it files or another seed.
    pub fn scenario_mut(&mut self) -> &mut Scenario {
        &mut self.scenario
    }

    /// The name that it keeps through all changes, if it has one.
    pub fn id(&self) -> Option<&str> {
        self.teaching.id.as_deref()
    }

    /// Gives it an ID, unless its file has one.
    #[must_use]
    pub fn or_id(mut self, id: &str) -> Self {
        let teaching = Arc::make_mut(&mut self.teaching);
        teaching.id.get_or_insert_with(|| id.to_owned());
        self
    }

    /// The number that grows when its goals, steps or cluster change.
    pub fn revision(&self) -> u32 {
        self.teaching.revision.unwrap_or(FIRST_REVISION)
    }

    pub(super) fn lesson(&self) -> Result<&Lesson, Error> {
        self.scenario.lesson.as_ref().ok_or(Error::NoLesson)
    }

    /// A console at the start of the scenario, which need not be a lesson.
    pub fn into_console(self, budget: Budget) -> Result<Console, Diagnostics> {
        let mut console = Console::within(self.scenario, budget)?;
        console.teaching = self.teaching;
        Ok(console)
    }

    /// Plays the start and returns the console in which the learner types. Each line has this budget.
    pub fn begin(&self, budget: Budget) -> Result<Console, Error> {
        let begins = self.lesson()?.begins;
        let mut console = self.clone().into_console(budget).map_err(Error::Scenario)?;
        console.state_mut().go_to_moment(begins);
        // The learner reads about events from here on.
        let _ = console.type_line("events");
        Ok(console)
    }

    /// Plays what was typed in a session to the end of this lesson, and judges each goal.
    pub fn goals(&self, console: &Console, language: &str) -> Vec<Goal> {
        let goals = self
            .judge(console)
            .goals(&LearnerWork::at(console, &self.scenario), language);
        goals.unwrap_or_else(|mistakes| {
            vec![Goal {
                index: 0,
                title: String::new(),
                state: GoalState::Open,
                why: mistakes,
            }]
        })
    }

    /// Whether the lesson is solved, or one of its solutions still solves it from here, whole or from one of its
    /// lines on. If not, a learner is best helped by `undo` or `reset`.
    pub fn is_repairable(&self, console: &Console) -> bool {
        let Some(lesson) = self.lesson().ok().filter(|it| !it.solution.is_empty()) else {
            return true;
        };
        let mut start = console.clone();
        if start.is_inside() {
            start.type_line("exit");
        }
        start.type_line(&format!("on {}", self.scenario.first_manager()));
        let mut judge = self.judge(console);
        let mut ways = std::iter::once(&lesson.solution).chain(&lesson.also);
        judge.is_solved(&LearnerWork::at(console, &self.scenario))
            || ways.any(|way| {
                let commands = super::commands(way);
                (0..commands.len()).any(|first| {
                    let mut copy = start.clone();
                    type_lines(&mut copy, &commands[first..].join("\n"));
                    judge.is_solved(&LearnerWork::at(&copy, &self.scenario))
                })
            })
    }

    pub(super) fn judge(&self, console: &Console) -> Judge<'_> {
        let budget = console.simulation().budget().for_lesson();
        Judge::new(self, Rules::Current, budget)
    }
}
