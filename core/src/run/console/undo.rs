//! `undo` and `redo`.
//!
//! A command is one step if it changes anything: the swarm, an engine, a file, a variable or the
//! time. One that only looks is none, and is taken back together with the step before it.
//!
//! A step is a position in the history of the simulation, so it costs the same in a long session as
//! in a short one. Only before that history is cut or replaced do the steps get a copy of it.

use std::sync::Arc;

use super::container::OpenContainer;
use super::files::BroughtFile;
use super::state::ConsoleState;
use super::{Console, ConsoleResult, short_time};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::kernel::HistoryPosition;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::shell::Shell;

/// The maximum number of undo steps.
const UNDO_COUNT_MAX: usize = 64;

/// The states to which a console can return.
#[derive(Clone, Debug, Default)]
pub(super) struct UndoSteps {
    undo: Vec<Bookmark>,
    redo: Vec<Bookmark>,
    /// The state before the command that is running.
    open: Option<Bookmark>,
    /// Whether the running command has made a change that the swarm does not count.
    pub(super) has_changed: bool,
    /// The command that is about to run, as `undo` will name it.
    pub(super) command: Option<Arc<str>>,
    /// See [`Console::revision`].
    revision: u32,
    /// How many revisions there have been, including those that were undone.
    revision_count: u32,
}

/// The result of a command that may have exceeded the budget.
pub(super) struct Budgeted<T> {
    pub(super) result: T,
    /// What the user is told if the command has exceeded the budget, and so was taken back.
    pub(super) over_budget_note: Option<String>,
}

impl<T> Budgeted<T> {
    pub(super) const fn within_budget(result: T) -> Self {
        Self {
            result,
            over_budget_note: None,
        }
    }
}

#[derive(Clone, Copy, Debug)]
enum UndoDirection {
    Back,
    Forward,
}

/// A state of a console.
#[derive(Clone, Debug)]
struct Bookmark {
    /// The command between this state and the next or, for `redo`, the previous one.
    command: Option<Arc<str>>,
    revision: u32,
    position: HistoryPosition,
    /// A simulation that has passed the position. None for that of the console.
    simulation: Option<Arc<Simulation>>,
    edit_count: u64,
    scenario: Arc<ParsedScenario>,
    node: String,
    logins: Vec<String>,
    is_free: bool,
    reported_count: usize,
    answered: FlatSet<u32>,
    brought: Arc<FlatMap<BroughtFile, Arc<str>>>,
    shells: FlatMap<String, Shell>,
    inside: Option<OpenContainer>,
}

impl Bookmark {
    /// Names the command by its first line.
    fn quoted_command(&self) -> String {
        let Some(command) = &self.command else {
            return "the last change".to_owned();
        };
        match command.split_once('\n') {
            Some((first_line, _)) => format!("`{} ...`", first_line.trim_end_matches([' ', '\\'])),
            None => format!("`{command}`"),
        }
    }
}

impl Console {
    /// The numbers of possible undo and redo steps.
    pub fn undo_counts(&self) -> (usize, usize) {
        (self.steps.undo.len(), self.steps.redo.len())
    }

    /// Names the state that the changes so far have led to. Each change gives a number that is
    /// higher than all before, and `undo` and `redo` return to earlier ones.
    pub const fn revision(&self) -> u32 {
        self.steps.revision
    }

    /// Runs a command, which becomes an undo step if it changes something. One that exceeds the
    /// budget is taken back.
    pub(super) fn undoable<T>(&mut self, act: impl FnOnce(&mut Self) -> T) -> Budgeted<T> {
        self.state.simulation.renew_budget();
        self.open_step();
        let result = act(self);

        let over_budget_note = self.take_back_if_over_budget();
        self.close_step();
        Budgeted {
            result,
            over_budget_note,
        }
    }

    /// Takes back a running command that has exceeded the budget, and returns the note about that.
    fn take_back_if_over_budget(&mut self) -> Option<String> {
        let (_, why) = self.simulation().over_budget()?;
        self.take_back_command();
        self.state.ending.excess = Some(why.clone());
        self.steps.has_changed = false;

        // The budget may have been exceeded before the command.
        Some(if self.simulation().is_over_budget() {
            format!("stopped: {why}\n`undo`, `goto` and `load` lead back\n")
        } else {
            format!("stopped: {why}\nthe command is taken back\n")
        })
    }

    /// Runs something that counts as a change if the simulation moves.
    pub(super) fn track_movement(
        &mut self,
        act: impl FnOnce(&mut ConsoleState) -> ConsoleResult,
    ) -> ConsoleResult {
        let before = self.state.simulation.position();
        let result = act(&mut self.state);
        self.steps.has_changed |= self.state.simulation.position() != before;
        result
    }

    /// Takes back what the running command has done so far.
    pub(super) fn take_back_command(&mut self) {
        if let Some(before) = self.steps.open.clone() {
            self.return_to(before);
        }
    }

    /// Lets the running command continue with another simulation.
    pub(super) fn replace_state(&mut self, state: ConsoleState) {
        self.detach_steps();
        self.state = state;
        self.steps.has_changed = true;
    }

    /// Keeps the steps valid when the simulation goes back in time.
    pub(super) fn detach_steps(&mut self) {
        let UndoSteps { undo, open, .. } = &mut self.steps;
        let attached = undo
            .iter_mut()
            .chain(open)
            .filter(|step| step.simulation.is_none());

        let mut copy = None;
        for step in attached {
            let copy = copy.get_or_insert_with(|| Arc::new(self.state.simulation.clone()));
            step.simulation = Some(Arc::clone(copy));
        }
    }

    pub(super) fn undo(&mut self) -> ConsoleResult {
        let summary = self
            .travel(UndoDirection::Back)
            .ok_or("there is nothing to undo")?;
        Ok(format!("undid {summary}\n"))
    }

    pub(super) fn redo(&mut self) -> ConsoleResult {
        let summary = self
            .travel(UndoDirection::Forward)
            .ok_or("there is nothing to redo")?;
        Ok(format!("redid {summary}\n"))
    }

    /// Returns to the last state of one list, and adds the current state to the other. Returns a
    /// text with the command between them and the new time, or None if the list is empty.
    fn travel(&mut self, direction: UndoDirection) -> Option<String> {
        // What the running line has changed so far becomes a step of its own.
        self.close_step();
        self.open_step();
        self.detach_steps();

        let UndoSteps {
            undo, redo, open, ..
        } = &mut self.steps;
        let (ahead, behind) = match direction {
            UndoDirection::Back => (undo, redo),
            UndoDirection::Forward => (redo, undo),
        };
        let target = ahead.pop()?;
        if let Some(mut current) = open.take() {
            current.command.clone_from(&target.command);
            behind.push(current);
        }

        let command = target.quoted_command();
        self.return_to(target);
        self.open_step();
        Some(format!("{command}; the time is {}", short_time(self.now())))
    }

    fn open_step(&mut self) {
        let state = &self.state;
        let simulation = &state.simulation;

        self.steps.has_changed = false;
        self.steps.open = Some(Bookmark {
            command: self.steps.command.take(),
            revision: self.steps.revision,
            position: simulation.position(),
            // The next input discards the later ones.
            simulation: simulation
                .has_later_inputs()
                .then(|| Arc::new(simulation.clone())),
            edit_count: self.edit_count(),
            scenario: state.scenario.clone(),
            node: state.node.clone(),
            logins: state.logins.clone(),
            is_free: state.is_free,
            reported_count: state.reported_count,
            answered: state.answered.clone(),
            brought: Arc::clone(&state.brought),
            shells: state.shells.clone(),
            inside: self.inside.clone(),
        });
    }

    fn close_step(&mut self) {
        let Some(before) = self.steps.open.take() else {
            return;
        };
        if self.steps.has_changed || before.edit_count != self.edit_count() {
            if self.steps.undo.len() == UNDO_COUNT_MAX {
                self.steps.undo.remove(0);
            }
            self.steps.undo.push(before);
            self.steps.redo.clear();
            self.steps.revision_count += 1;
            self.steps.revision = self.steps.revision_count;
        }
    }

    fn edit_count(&self) -> u64 {
        self.state.simulation.swarm().kernel.edit_count
    }

    fn return_to(&mut self, bookmark: Bookmark) {
        let state = &mut self.state;
        if let Some(simulation) = bookmark.simulation {
            state.simulation = Arc::unwrap_or_clone(simulation);
        }
        if state.simulation.position() != bookmark.position {
            state.simulation.rewind(bookmark.position);
        }

        state.scenario = bookmark.scenario;
        state.node = bookmark.node;
        state.logins = bookmark.logins;
        state.is_free = bookmark.is_free;
        state.reported_count = bookmark.reported_count;
        state.answered = bookmark.answered;
        state.brought = bookmark.brought;
        state.shells = bookmark.shells;
        self.inside = bookmark.inside;
        self.steps.revision = bookmark.revision;
    }
}
