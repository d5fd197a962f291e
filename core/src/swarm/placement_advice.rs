//! Advice on placement: what would place a pending task, and which spreads have no effect.
//!
//! Each remedy has been tried against the scheduler's filters, and none starts a task away from
//! its data.

use std::sync::Arc;

use super::Swarm;
use super::local_data::{has_data_elsewhere, keeps_data};
use crate::manager::scheduler::explain::remedy::{self, Remedy};
use crate::manager::scheduler::filters::Pipeline;
use crate::manager::scheduler::tree::SpreadPreference;
use crate::manager::scheduler::view::SchedulerView;
use crate::state::constraint::{Constraint, ENGINE_LABEL_PREFIX, NODE_LABEL_PREFIX};
use crate::state::message::{Message, joined, reason as message};
use crate::state::model::{Node, Service, Task};

/// A line of advice names at most this many remedies.
const REMEDY_COUNT_MAX: usize = 2;

impl Swarm {
    /// Returns the changes that would place a pending task, first those that restore a node.
    pub(crate) fn remedies_for(&self, task: &Arc<Task>) -> Vec<Remedy> {
        let Some(view) = self.scheduler_view() else {
            return Vec::new();
        };
        let context = &self.kernel;
        let is_safe = |remedy: &Remedy| keeps_data(context, &task.spec, remedy);
        remedy::find_among(task, view, &context.ids, task.node_id, &is_safe)
    }

    /// Returns one line that says what would place a pending task, unless it fits already.
    pub(crate) fn advice_for(&self, task: &Arc<Task>) -> Option<Message> {
        if self.fits_with_data(task, self.scheduler_view()?) {
            return None;
        }
        if let Some(correction) = self.correction_for(task) {
            return Some(correction);
        }

        let remedies = self.remedies_for(task);
        let first = remedies.iter().take(REMEDY_COUNT_MAX).map(Remedy::message);
        joined(first, message::either).map(|it| it.masked(&self.kernel.mask))
    }

    /// Returns the correction of a mistake in the spec, if that alone would place the task.
    pub(crate) fn correction_for(&self, task: &Task) -> Option<Message> {
        let view = self.scheduler_view()?;
        self.corrected_constraint(task, view)
            .or_else(|| self.corrected_order(task, view))
    }

    /// Finds a constraint such as `rack==large`, which names a label without the right prefix.
    fn corrected_constraint(&self, task: &Task, view: &SchedulerView) -> Option<Message> {
        for (index, wrong) in task.spec.placement.constraints.iter().enumerate() {
            let constraint = Constraint::parse(wrong).ok()?;
            let Some(key) = self.label_meant_by(constraint.key()) else {
                continue;
            };

            let right = wrong.replacen(constraint.key(), &key, 1);
            let mut corrected = task.clone();
            Arc::make_mut(&mut corrected.spec).placement.constraints[index].clone_from(&right);
            if self.fits_with_data(&corrected, view) {
                return Some(message::correct_constraint(wrong, &right));
            }
        }
        None
    }

    /// Returns the full name of a label that some node has, and that ends as `key` does.
    fn label_meant_by(&self, key: &str) -> Option<String> {
        let is_attribute = ["node.id", "node.hostname", "node.ip", "node.role"].contains(&key)
            || key.starts_with("node.platform.");
        if is_attribute || self.has_label(key) {
            return None;
        }

        let names = [key, key.rsplit('.').next()?];
        [NODE_LABEL_PREFIX, ENGINE_LABEL_PREFIX]
            .into_iter()
            .flat_map(|prefix| names.map(|name| format!("{prefix}{name}")))
            .find(|label| self.has_label(label))
    }

    /// Whether a node has the label with this full name, such as `node.labels.zone`.
    fn has_label(&self, name: &str) -> bool {
        SpreadPreference::parse(name).is_some_and(|label| {
            let mut nodes = self.kernel.store.nodes();
            nodes.any(|node| !label.value(node).is_empty())
        })
    }

    /// Finds a start-first update in which the old task holds the room that the new one needs.
    fn corrected_order(&self, task: &Task, view: &SchedulerView) -> Option<Message> {
        let store = &self.kernel.store;
        let old = store
            .tasks_of_slot(task.service_id?, task.slot_key())
            .find(|it| it.id != task.id && it.is_wanted())?;

        let mut without_old = view.clone();
        without_old.remove_task(old);
        self.fits_with_data(task, &without_old)
            .then(message::stop_first)
    }

    /// Whether some node passes the filters, and each one that does has the data of the task.
    fn fits_with_data(&self, task: &Task, view: &SchedulerView) -> bool {
        let context = &self.kernel;
        let pipeline = Pipeline::new(task);
        let passes = |node: &&Arc<Node>| {
            task.node_id.is_none_or(|id| id == node.id)
                && view
                    .node(node.id)
                    .is_some_and(|info| pipeline.first_failure(view, info, &context.ids).is_none())
        };

        let mut nodes = context.store.nodes().filter(passes).peekable();
        nodes.peek().is_some()
            && nodes.all(|node| !has_data_elsewhere(context, &task.spec, node.hostname()))
    }

    fn scheduler_view(&self) -> Option<&SchedulerView> {
        Some(self.leader.scheduler.as_ref()?.view())
    }

    /// Returns a note for each spread preference of a service that has no effect.
    pub(crate) fn idle_spreads(&self, service: &Service) -> Vec<Message> {
        let mut notes = Vec::new();
        for spread in &service.spec.task.placement.preferences {
            let note = if SpreadPreference::parse(spread).is_none() {
                message::spread_ignored(service.name(), spread)
            } else if !self.has_label(spread) {
                message::spread_unlabelled(service.name(), spread)
            } else {
                continue;
            };
            notes.push(note.masked(&self.kernel.mask));
        }
        notes
    }
}
