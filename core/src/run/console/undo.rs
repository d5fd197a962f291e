//! `undo` and `redo`.
//!
//! A command is one step if it changes anything: the swarm, an engine, a file, a variable or the
//! time. One that only looks is none, and is taken back together with the step before it.
//!
//! A step is a position in the history of the simulation, so it costs the same in a long session as
//! in a short one. Only before that history is cut or replaced do the steps get a copy of it.

use std::sync::Arc;

use super::container::Inside;
use super::state::ConsoleState;
use super::{Console, ConsoleResult, short};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::kernel::HistoryPosition;
use crate::run::scenario::SharedScenario;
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
    /// Whether that command has made a change that the swarm does not count.
    pub(super) has_changed: bool,
    /// If the last command has ended over the budget: what the user is told.
    pub(super) excess: Option<String>,
    /// The command that is about to run, as `undo` will name it.
    pub(super) command: Option<Arc<str>>,
}

/// A state of a console.
#[derive(Clone, Debug)]
struct Bookmark {
    /// The command between this state and the next or, for `redo`, the previous one.
    command: Option<Arc<str>>,
    position: HistoryPosition,
    /// A simulation that has passed the position. None for that of the console.
    simulation: Option<Arc<Simulation>>,
    edit_count: u64,
    scenario: SharedScenario,
    node: String,
    logins: Vec<String>,
    is_free: bool,
    reported_count: usize,
    answered: FlatSet<u32>,
    brought: Arc<FlatMap<(String, String), Arc<str>>>,
    shells: FlatMap<String, Shell>,
    inside: Option<Inside>,
}

impl Console {
    /// The numbers of possible undo and redo steps.
    pub fn undo_counts(&self) -> (usize, usize) {
        (self.steps.undo.len(), self.steps.redo.len())
    }

    /// Runs a command, which becomes an undo step if it changes something. One that exceeds the
    /// budget is taken back.
    pub(super) fn undoable<T>(&mut self, act: impl FnOnce(&mut Self) -> T) -> T {
        self.state.simulation.renew_budget();
        self.open_step();
        let result = act(self);
        self.steps.excess = self.simulation().over_budget().map(|(_, why)| {
            self.restart_step();
            self.state.ending.excess = Some(why.clone());
            self.steps.has_changed = false;
            if self.simulation().is_over_budget() {
                format!("stopped: {why}\n`undo`, `goto` and `load` lead back\n")
            } else {
                format!("stopped: {why}\nthe command is taken back\n")
            }
        });
        self.close_step();
        result
    }

    /// Takes back what the running command has done so far.
    pub(super) fn restart_step(&mut self) {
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
        let mut copy = None;
        for step in undo
            .iter_mut()
            .chain(open)
            .filter(|it| it.simulation.is_none())
        {
            let copy = copy.get_or_insert_with(|| Arc::new(self.state.simulation.clone()));
            step.simulation = Some(Arc::clone(copy));
        }
    }

    pub(super) fn undo(&mut self) -> ConsoleResult {
        self.turn(["undo", "undid"], |steps| {
            (&mut steps.undo, &mut steps.redo)
        })
    }

    pub(super) fn redo(&mut self) -> ConsoleResult {
        self.turn(["redo", "redid"], |steps| {
            (&mut steps.redo, &mut steps.undo)
        })
    }

    /// Returns to the last state of one list, and adds the current state to the other.
    fn turn(
        &mut self,
        [word, done]: [&str; 2],
        lists: fn(&mut UndoSteps) -> (&mut Vec<Bookmark>, &mut Vec<Bookmark>),
    ) -> ConsoleResult {
        self.close_step();
        self.open_step();
        self.detach_steps();
        let target = lists(&mut self.steps)
            .0
            .pop()
            .ok_or_else(|| format!("there is nothing to {word}"))?;
        let command = target.command.clone();
        let here = self.steps.open.take().map(|it| Bookmark {
            command: command.clone(),
            ..it
        });
        lists(&mut self.steps).1.extend(here);
        self.return_to(target);
        self.open_step();
        let what = match command.as_deref().map(|it| it.split_once('\n').ok_or(it)) {
            Some(Ok((first, _))) => format!("`{} ...`", first.trim_end_matches([' ', '\\'])),
            Some(Err(line)) => format!("`{line}`"),
            None => "the last change".to_owned(),
        };
        Ok(format!(
            "{done} {what}; the time is {}\n",
            short(self.now())
        ))
    }

    fn open_step(&mut self) {
        let (state, simulation) = (&self.state, &self.state.simulation);
        self.steps.has_changed = false;
        self.steps.open = Some(Bookmark {
            command: self.steps.command.take(),
            position: simulation.position(),
            // The next input discards those.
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
    }
}
