//! The progress of a replicated service.
//!
//! Upstream: docker/cli `cli/command/service/progress/progress.go`, `replicatedProgressUpdater`. It
//! numbers new slots in the random order of a Go map; here they are sorted.

use super::{
    BAR_COUNT_MAX, is_known, is_node_up, lowest, runs, service_key, service_row, up_to_date_tasks,
};
use crate::docker::cli::print::{ProgressMessage, Screen};
use crate::state::context::Context;
use crate::state::model::{Service, ServiceMode, TaskState};

/// The progress of a replicated service since the wait began.
#[derive(Clone, Debug, Default)]
pub(super) struct ReplicatedProgress {
    /// The slots, in order of their first appearance: the order of the rows.
    slots: Vec<u64>,
    has_begun: bool,
    /// All tasks ran at the last poll; nothing is printed while that is so.
    is_done: bool,
}

impl ReplicatedProgress {
    /// Updates the progress. Returns whether all tasks are running.
    pub(super) fn update(
        &mut self,
        context: &Context,
        service: &Service,
        screen: &mut Screen,
        rolling_back: bool,
    ) -> bool {
        let wanted = match service.spec.mode {
            ServiceMode::Replicated { replicas } => replicas,
            _ => 0,
        };
        if !self.has_begun {
            self.has_begun = true;
            screen.show(ProgressMessage::overall(0, wanted, rolling_back));
            if wanted <= BAR_COUNT_MAX {
                for number in 1..=wanted {
                    screen.show(ProgressMessage::empty_row(&format!("{number}/{wanted}")));
                }
            }
        }
        let tasks = up_to_date_tasks(context, service).filter(|task| {
            is_known(task.status.state) && is_known(task.desired_state) && is_node_up(context, task)
        });
        let chosen = lowest(tasks, |task| task.slot, service_key);
        self.is_done &= chosen
            .values()
            .all(|task| task.status.state == TaskState::Running);
        for (slot, task) in &chosen {
            let known = self.slots.iter().position(|known| known == slot);
            let row = known.unwrap_or_else(|| {
                self.slots.push(*slot);
                self.slots.len() - 1
            }) as u64;
            if self.is_done || wanted > BAR_COUNT_MAX || row >= wanted {
                continue;
            }
            let label = format!("{}/{wanted}", row + 1);
            if let Some(message) = service_row(&label, task) {
                screen.show(message);
            }
        }
        let running = chosen.values().filter(|task| runs(task)).count() as u64;
        if !self.is_done {
            screen.show(ProgressMessage::overall(running, wanted, rolling_back));
            self.is_done = running == wanted;
        }
        running == wanted
    }
}
