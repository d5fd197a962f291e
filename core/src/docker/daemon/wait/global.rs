//! The progress of a global service.
//!
//! Upstream: docker/cli `cli/command/service/progress/progress.go`, `globalProgressUpdater`. The
//! client does not know on which nodes the service may run: it waits for one task on each node that
//! has an up-to-date task.

use super::{
    BAR_COUNT_MAX, is_known, is_node_up, lowest, runs, service_key, service_row, up_to_date_tasks,
};
use crate::docker::cli::print::{ProgressMessage, Screen, short_id};
use crate::state::context::Context;
use crate::state::model::{Service, TaskState};

/// The progress of a global service since the wait began.
#[derive(Clone, Debug, Default)]
pub(super) struct GlobalProgress {
    has_begun: bool,
    /// All tasks ran at the last poll; nothing is printed while that is so.
    is_done: bool,
}

impl GlobalProgress {
    /// Updates the progress. Returns whether all tasks are running.
    pub(super) fn update(
        &mut self,
        context: &Context,
        service: &Service,
        screen: &mut Screen,
        rolling_back: bool,
    ) -> bool {
        let tasks = up_to_date_tasks(context, service)
            .filter(|task| is_known(task.status.state) && is_known(task.desired_state));
        let chosen = lowest(tasks, |task| task.node_id, service_key);
        let wanted = chosen.len() as u64;
        if !self.has_begun {
            if wanted == 0 {
                screen.show(ProgressMessage::waiting_for_tasks());
                return false;
            }
            self.has_begun = true;
            screen.show(ProgressMessage::overall(0, wanted, rolling_back));
        }
        self.is_done &= chosen
            .values()
            .all(|task| task.status.state == TaskState::Running);
        let mut running = 0;
        for (node, task) in &chosen {
            // Tasks without a node, or on a node that is down, do not count as running.
            let Some(node) = node.filter(|_| is_node_up(context, task)) else {
                continue;
            };
            running += u64::from(runs(task));
            if self.is_done || wanted > BAR_COUNT_MAX {
                continue;
            }
            let id = context.ids.text(node);
            if let Some(message) = service_row(short_id(&id), task) {
                screen.show(message);
            }
        }
        if !self.is_done {
            screen.show(ProgressMessage::overall(running, wanted, rolling_back));
            self.is_done = running == wanted;
        }
        running == wanted
    }
}
