//! Checks the nodes that a change names. A later change may add them, so that is done last.

use super::{EditError, EditKind, ScenarioEdit};
use crate::base::collections::FlatSet;
use crate::base::diagnostic::nearest;
use crate::run::scenario::{
    Action, LEADER, NodeTerm, NodeTermKind, ParsedScenario, Step, addressed, role_hint,
};

impl EditKind {
    /// Returns the words that name the nodes of its events and commands.
    pub(super) fn node_words(&self) -> Vec<String> {
        match self {
            Self::Fault(action) => action.node_words(),
            Self::SlowReboot(nodes) => vec![nodes.clone()],
            Self::Run(line) if let Some((on, _)) = addressed(line) => vec![on],
            Self::Line(parts) => parts.iter().flat_map(|it| it.kind.node_words()).collect(),
            _ => Vec::new(),
        }
    }

    /// Replaces the [words](Self::node_words) of a single event or command.
    pub(super) fn set_node_words(&mut self, words: Vec<String>) {
        match self {
            Self::Fault(action) => {
                if let Some(changed) = action.with_node_words(words) {
                    *action = changed;
                }
            }
            Self::SlowReboot(nodes) => {
                *nodes = words.concat();
            }
            Self::Run(line) => {
                if let Some((_, command)) = addressed(line) {
                    *line = format!("@{} {command}", words.concat());
                }
            }
            _ => {}
        }
    }
}

impl ParsedScenario {
    /// Refuses a change that names a node or a label which this scenario lacks.
    pub(in crate::run::scenario) fn check_nodes(
        &self,
        edit: &ScenarioEdit,
    ) -> Result<(), EditError> {
        for word in edit.kind.node_words() {
            for term in NodeTerm::parse_among(&word, &self.nodes) {
                self.check_term(&term).map_err(|error| EditError {
                    help: role_hint(term.text).unwrap_or(error.help),
                    ..error
                })?;
            }
        }
        Ok(())
    }

    fn check_term(&self, term: &NodeTerm<'_>) -> Result<(), EditError> {
        match &term.kind {
            NodeTermKind::Name => self.check_name(term.text),
            NodeTermKind::Label => self.check_label(term.text),
            NodeTermKind::Constraint(constraint) if !constraint.has_known_key() => {
                let example = "`node.role==manager`, `node.labels.zone!=a` or the like";
                Err(EditError::invalid_value(term.text, "a constraint", example))
            }
            // Only a run knows the others.
            _ => Ok(()),
        }
    }

    fn check_name(&self, name: &str) -> Result<(), EditError> {
        let names = self.nodes.iter().map(|it| it.name.as_str()).chain([LEADER]);
        if names.clone().any(|it| it == name) {
            return Ok(());
        }

        let mut error = EditError::unknown("node", name, names.clone());
        if nearest(name, names).is_none() {
            error.help += "; `node-of:web.1` names the node of a task";
        }
        Err(error)
    }

    fn check_label(&self, label: &str) -> Result<(), EditError> {
        // A command that mentions the label may add it, unless it only drains or activates nodes.
        let may_add_label = |step: &Step| match &step.action {
            Action::Run { line, .. } => {
                line.contains(label) && step.action.availability_change().is_none()
            }
            _ => false,
        };
        if self.nodes.iter().any(|it| it.is_called(label)) || self.steps.iter().any(may_add_label) {
            return Ok(());
        }

        let labels: FlatSet<String> = self
            .nodes
            .iter()
            .flat_map(|node| &node.labels)
            .map(|(key, value)| format!("{key}={value}"))
            .collect();
        Err(EditError::unknown(
            "label",
            label,
            labels.iter().map(String::as_str),
        ))
    }
}
