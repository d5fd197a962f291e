//! Starts a lesson and evaluates a learner's session in it.

use std::sync::Arc;

use super::inventory::{ForbiddenChange, GoalSubject, LessonInventory};
use super::judge::{LearnerWork, LessonGrader, LessonTrace, Rules};
use super::ruling::PlayedLesson;
use super::{AccountEntry, Error, Goal, GoalState, account, type_lines};
use crate::run::console::Console;
use crate::run::scenario::{Action, Claim, FIRST_REVISION, Lesson, ParsedScenario};
use crate::run::simulation::Budget;

/// A scenario that is used as a lesson.
#[derive(Clone, Debug)]
pub struct Exercise {
    pub(crate) scenario: Arc<ParsedScenario>,
}

impl From<ParsedScenario> for Exercise {
    fn from(scenario: ParsedScenario) -> Self {
        Self {
            scenario: scenario.into(),
        }
    }
}

impl Exercise {
    /// The lesson with which a session began.
    pub fn of(console: &Console) -> Self {
        Self {
            scenario: console.shared_source().clone(),
        }
    }

    /// Returns the scenario, which has the cluster, steps, task and goals of the lesson.
    pub fn source(&self) -> &ParsedScenario {
        &self.scenario
    }

    /// Returns the scenario mutably, for example to add files or to change the seed.
    pub(crate) fn source_mut(&mut self) -> &mut ParsedScenario {
        Arc::make_mut(&mut self.scenario)
    }

    /// Returns the ID of the lesson, which stays the same in all revisions.
    pub fn id(&self) -> Option<&str> {
        self.scenario.lesson.as_ref()?.id.as_deref()
    }

    /// Sets the ID of the lesson, unless its file already has one.
    #[must_use]
    pub fn or_id(mut self, id: &str) -> Self {
        if let Some(lesson) = &mut self.source_mut().lesson {
            lesson.id.get_or_insert_with(|| id.to_owned());
        }
        self
    }

    /// Returns the revision of the lesson, which is raised when its goals, steps or cluster change.
    pub fn revision(&self) -> u32 {
        self.stated_revision().unwrap_or(FIRST_REVISION)
    }

    pub(super) fn stated_revision(&self) -> Option<u32> {
        self.scenario.lesson.as_ref()?.revision
    }

    pub(super) fn lesson(&self) -> Result<&Lesson, Error> {
        self.scenario.lesson.as_ref().ok_or(Error::NoLesson)
    }

    /// Runs the scenario to the start of the lesson, and returns the learner's console. `budget`
    /// limits the work and memory of each typed line.
    pub fn begin(&self, budget: Budget) -> Result<Console, Error> {
        let begins = self.lesson()?.begins;
        let mut console = Console::start(self.source().clone(), budget).map_err(Error::Scenario)?;
        console.state_mut().go_to_moment(begins);
        // Consume the events of the set-up, so that the learner sees only later ones.
        let _ = console.type_line("events");
        Ok(console)
    }

    /// Runs the commands of a session to the end of this lesson, and evaluates each goal. If the
    /// session cannot run, returns one open goal with the error.
    pub fn goals(&self, console: &Console, language: &str) -> Vec<Goal> {
        let work = LearnerWork::from_console(console, &self.scenario);
        let goals = self.grader(console).goals(&work, language);
        goals.unwrap_or_else(|mistakes| {
            vec![Goal {
                index: 0,
                title: String::new(),
                state: GoalState::Open,
                why: mistakes,
                differences: Vec::new(),
            }]
        })
    }

    /// Returns the present state of the objects that a goal is about.
    pub fn subject_of(&self, goal: &Goal, console: &Console) -> GoalSubject {
        let expectation = self.scenario.expectations.get(goal.index);
        let inventory = LessonInventory::of(console.simulation(), &self.scenario);
        inventory.into_subject(expectation.map(|it| &it.claim), console.simulation())
    }

    /// Lists the events of a session from the start of the lesson to its end, or the latest ones if
    /// there are many. The list is empty if the session cannot run.
    pub fn account(&self, console: &Console, language: &str) -> Vec<AccountEntry> {
        let Ok(lesson) = self.lesson() else {
            return Vec::new();
        };
        let work = LearnerWork::from_console(console, &self.scenario);
        let Ok(played) = self.grader(console).replay(&work, LessonTrace::Kept) else {
            return Vec::new();
        };
        account::summarize(
            &played.run,
            &self.scenario,
            lesson.begins,
            work.now,
            language,
        )
    }

    /// Returns whether the lesson can still be solved without `undo` or `reset`. That is false if
    /// something irreversible has happened and no known solution works any more, either whole or
    /// from one of its lines on.
    pub fn is_repairable(&self, console: &Console) -> bool {
        let Some(lesson) = self.lesson().ok().filter(|it| !it.solution.is_empty()) else {
            return true;
        };

        let mut grader = self.grader(console);
        let work = LearnerWork::from_console(console, &self.scenario);
        let is_harmed = grader
            .replay(&work, LessonTrace::Off)
            .is_ok_and(|played| self.has_irreversible_harm(lesson, console, &played));
        !is_harmed
            || grader.is_solved(&work)
            || self.has_working_solution(lesson, console, &mut grader)
    }

    /// Returns whether a goal is lost, the managers have no quorum after the countdown, or the
    /// learner has destroyed the swarm or a volume of a closed lesson.
    fn has_irreversible_harm(
        &self,
        lesson: &Lesson,
        console: &Console,
        played: &PlayedLesson,
    ) -> bool {
        if played.states.contains(&GoalState::Lost) {
            return true;
        }

        let simulation = console.simulation();
        let now = simulation.moment().time;
        let is_late = lesson.countdown.as_ref().is_some_and(|it| it.to <= now);
        if is_late && !simulation.holds(&Claim::Quorum(true)) {
            return true;
        }

        // If the lesson itself wipes a machine, the loss is intended: recovering from it is the
        // exercise.
        let is_loss_planned = self
            .scenario
            .steps
            .iter()
            .any(|step| step.at >= lesson.begins && matches!(step.action, Action::Wipe { .. }));
        if is_loss_planned || !self.scenario.is_closed() {
            return false;
        }

        // Compare the objects at the start of the lesson with those that the learner has now.
        let present = LessonInventory::of(simulation, &self.scenario);
        let allowed_changes = self.scenario.allowed_changes();
        let breaches = played.before.breaches(&present, allowed_changes);
        breaches.iter().any(ForbiddenChange::is_destructive)
    }

    /// Returns whether a solution still solves the lesson, either whole or from one of its lines
    /// on.
    fn has_working_solution(
        &self,
        lesson: &Lesson,
        console: &Console,
        grader: &mut LessonGrader<'_>,
    ) -> bool {
        let mut start = console.clone();
        if start.is_inside() {
            start.type_line("exit");
        }
        start.type_line(&format!("on {}", self.scenario.first_manager()));

        for solution in std::iter::once(&lesson.solution).chain(&lesson.also) {
            let commands = super::commands(solution);
            for first in 0..commands.len() {
                let mut copy = start.clone();
                type_lines(&mut copy, &commands[first..].join("\n"));
                if grader.is_solved(&LearnerWork::from_console(&copy, &self.scenario)) {
                    return true;
                }
            }
        }
        false
    }

    pub(super) fn grader(&self, console: &Console) -> LessonGrader<'_> {
        let budget = console.simulation().budget().for_lesson();
        LessonGrader::new(self, Rules::Current, budget)
    }
}
