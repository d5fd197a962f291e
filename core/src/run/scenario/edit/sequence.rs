//! Makes the changes of a variant in turn. One of them may name a node that a later one adds.

use super::{EditError, EditKind, ScenarioEdit};
use crate::run::scenario::ParsedScenario;

/// The changes so far that named nodes which the scenario did not have yet.
#[derive(Default)]
pub(in crate::run::scenario) struct EditSequence {
    /// Events that were added all the same, because only a run needs their nodes.
    unconfirmed: Vec<ScenarioEdit>,
    /// Changes of a machine, which are made as soon as the machine is there.
    postponed: Vec<ScenarioEdit>,
}

impl EditSequence {
    /// Begins with changes that wait for their machines.
    pub(in crate::run::scenario) fn postponing(edits: &[ScenarioEdit]) -> Self {
        Self {
            unconfirmed: Vec::new(),
            postponed: edits.to_vec(),
        }
    }

    /// Makes or postpones a change, and then makes those that have waited for it.
    pub(in crate::run::scenario) fn apply(
        &mut self,
        edit: &ScenarioEdit,
        scenario: &mut ParsedScenario,
    ) -> Result<(), EditError> {
        if check_machine(edit, scenario).is_err() {
            self.postponed.push(edit.clone());
            return Ok(());
        }

        if scenario.check_nodes(edit).is_err() {
            self.unconfirmed.push(edit.clone());
        }
        scenario.change_unchecked(edit)?;

        while let Some(ready) = self.take_ready(scenario) {
            scenario.change_unchecked(&ready)?;
        }
        Ok(())
    }

    fn take_ready(&mut self, scenario: &ParsedScenario) -> Option<ScenarioEdit> {
        let is_ready = |edit: &ScenarioEdit| check_machine(edit, scenario).is_ok();
        let index = self.postponed.iter().position(is_ready)?;
        Some(self.postponed.remove(index))
    }

    /// Hands over the changes that still wait for their machine, so that each variant can make
    /// them.
    pub(in crate::run::scenario) fn take_postponed(&mut self) -> Vec<ScenarioEdit> {
        std::mem::take(&mut self.postponed)
    }

    /// Returns each change whose nodes the complete scenario lacks, with its error.
    pub(in crate::run::scenario) fn errors(
        &self,
        scenario: &ParsedScenario,
    ) -> impl Iterator<Item = (&ScenarioEdit, EditError)> {
        let edits = self.postponed.iter().chain(&self.unconfirmed);
        edits.filter_map(|edit| {
            let result = check_machine(edit, scenario).and_then(|()| scenario.check_nodes(edit));
            Some((edit, result.err()?))
        })
    }
}

/// Refuses a change that copies, removes or labels a machine which the scenario lacks.
fn check_machine(edit: &ScenarioEdit, scenario: &ParsedScenario) -> Result<(), EditError> {
    match &edit.kind {
        EditKind::AddWorker(node)
        | EditKind::RemoveNode(node)
        | EditKind::NodeLabel { node, .. } => scenario.machine(node).map(drop),
        _ => Ok(()),
    }
}
