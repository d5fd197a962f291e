//! The names that a line can use: those of machines, services and tasks.

use super::Console;
use crate::base::diagnostic::nearest;
use crate::run::scenario::{NodeTerm, host_of, role_hint};
use crate::state::model::{Task, TaskState};
use crate::state::store::Store;

impl Console {
    pub(super) fn store(&self) -> &Store {
        &self.state.simulation.swarm().kernel.store
    }

    /// The names of all machines, in the order of the scenario.
    pub fn node_names(&self) -> Vec<String> {
        let setups = self.state.scenario.nodes.iter();
        setups.map(|setup| setup.name.clone()).collect()
    }

    pub(super) fn service_names(&self) -> Vec<String> {
        let services = self.store().services();
        services.map(|service| service.name().to_owned()).collect()
    }

    pub(crate) fn task_names(&self) -> Vec<String> {
        let tasks = self.store().tasks().filter(|task| is_wanted(task));
        tasks.map(|task| self.store().task_name(task)).collect()
    }

    /// Refuses the unknown machines in a word such as `worker1+worker2`.
    pub(super) fn check_nodes(&self, word: &str) -> Result<(), String> {
        let machines = &self.state.scenario.nodes;
        for name in NodeTerm::names(word, &|name| machines.iter().any(|it| it.name == name)) {
            self.known_node(name)?;
        }
        Ok(())
    }

    /// Returns the machines that a word names now.
    pub(super) fn named_nodes(&self, word: &str) -> Result<Vec<String>, String> {
        let machines = self.simulation().machines_named(&self.state.node, word);
        // For an unknown name, the check has the better error, because it suggests another.
        machines.or_else(|why| self.check_nodes(host_of(word)).and(Err(why)))
    }

    /// Returns the machine that a word names now, where only one can be meant.
    pub(crate) fn one_node(&self, word: &str) -> Result<String, String> {
        match &self.named_nodes(word)?[..] {
            [only] => Ok(only.clone()),
            nodes => Err(format!("{word} names {} nodes; choose one", nodes.len())),
        }
    }

    /// Returns the name if a machine has it. The error suggests another.
    pub(super) fn known_node(&self, name: &str) -> Result<String, String> {
        let names = self.node_names();
        if names.iter().any(|machine| machine == name) {
            return Ok(name.to_owned());
        }
        if let Some(hint) = role_hint(name) {
            return Err(format!("there is no node called {name:?}; {hint}"));
        }

        // A similar name, or else one that ends with the given one.
        let candidates = || names.iter().map(String::as_str);
        let suggestion = nearest(name, candidates())
            .or_else(|| candidates().find(|machine| machine.ends_with(name)));
        Err(match suggestion {
            Some(near) => format!("there is no node called {name:?}; did you mean {near}?"),
            None => format!("there is no node called {name:?}"),
        })
    }
}

/// Whether a task is to run. The task of a job stays wanted after it has ended, so its state
/// counts.
pub(super) fn is_wanted(task: &Task) -> bool {
    task.desired_state <= TaskState::Running
        || (task.is_wanted() && task.status.state <= TaskState::Running)
}
