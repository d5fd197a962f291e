//! Simulates the agents of all nodes, with the timing and the failures that a vector specifies.

use swarmlab_core::internal::ids::{NodeId, TaskId};
use swarmlab_core::internal::model::{Task, TaskState};
use swarmlab_core::internal::time::MILLISECOND;

use super::Failing;
use super::play::{Play, distinct_slots, has_new_spec};

/// Tasks exit this long after they are running, if the vector has an `exit`.
const EXIT_AFTER_MS: u64 = 5;

/// An action of an agent for a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Act {
    Prepare,
    Start,
    Stop,
    Exit(TaskState),
}

impl Act {
    /// Whether a task still needs this action. Its states may have changed in the meantime.
    fn applies_to(self, task: &Task) -> bool {
        let state = task.status.state;
        match self {
            Self::Prepare => task.desired_state <= TaskState::Running && state < TaskState::Ready,
            Self::Start => task.desired_state == TaskState::Running && state < TaskState::Running,
            Self::Stop => state <= TaskState::Running,
            Self::Exit(_) => state == TaskState::Running,
        }
    }
}

impl<'v> Play<'v> {
    /// Schedules the agent's next action for a task, if there is one.
    pub(super) fn schedule_next_act(&mut self, task: &Task) {
        let Some(times) = &self.vector.agent else {
            return;
        };

        let state = task.status.state;
        let (act, delay_ms) = match task.desired_state {
            TaskState::Ready if state < TaskState::Ready => (Act::Prepare, times.prepare_ms),
            TaskState::Running if state < TaskState::Running => (Act::Start, times.start_ms),
            desired if desired > TaskState::Running && state <= TaskState::Running => {
                (Act::Stop, times.stop_ms)
            }
            _ => return,
        };
        if !self.is_silent(task) && self.armed.insert((task.id, act)) {
            self.schedule(delay_ms, task.id, act);
        }
    }

    fn schedule(&mut self, delay_ms: u64, task: TaskId, act: Act) {
        let at = self.swarm.kernel.now + delay_ms * MILLISECOND;
        self.act_count += 1;
        self.acts.insert((at, self.act_count), (task, act));
    }

    /// Whether a task is on a node that is down or removed.
    fn is_silent(&self, task: &Task) -> bool {
        let is_lost = matches!(self.vector.node_op.as_deref(), Some("down" | "remove"));
        is_lost && self.is_op_node(task.node_id)
    }

    /// Whether the vector's `node_op` applies to a node.
    fn is_op_node(&self, node: Option<NodeId>) -> bool {
        self.node_name(node)
            .is_some_and(|name| self.vector.op_nodes.contains(name))
    }

    /// Performs an action, unless the task no longer needs it. Schedules the exit of a task that
    /// starts to run.
    pub(super) fn act(&mut self, id: TaskId, act: Act) {
        let Some(task) = self.swarm.kernel.store.task(id).cloned() else {
            return;
        };
        if !act.applies_to(&task) {
            return;
        }

        let next = match act {
            Act::Prepare => TaskState::Ready,
            Act::Start => self.state_after_start(&task),
            Act::Stop => TaskState::Shutdown,
            Act::Exit(end) => end,
        };

        // No scheduler runs, so a task without a node gets the first one that `node_op` spares.
        let spare = self
            .nodes
            .iter()
            .copied()
            .find(|&node| !self.is_op_node(Some(node)));

        self.swarm.write(|tx| {
            let now = tx.now();
            tx.update_task(id, |task| {
                task.node_id = task.node_id.or(spare);
                task.status.state = next;
                task.status.timestamp = now;
            })
        });
        if next == TaskState::Running {
            self.schedule_exit(&task);
        }
    }

    fn state_after_start(&mut self, task: &Task) -> TaskState {
        if self.vector.exit.as_deref() == Some("rejected") && self.takes_exit(task.slot) {
            return TaskState::Rejected;
        }
        match self.failing(task).map(|failing| failing.mode.as_str()) {
            Some("start") => TaskState::Failed,
            Some("reject") => TaskState::Rejected,
            _ => TaskState::Running,
        }
    }

    /// Schedules the exit of a running task, if the vector has one.
    pub(super) fn schedule_exit(&mut self, task: &Task) {
        let exit = match self.vector.exit.as_deref() {
            Some("failed") => Some(TaskState::Failed),
            Some("complete") => Some(TaskState::Complete),
            _ => None,
        };
        if let Some(end) = exit
            && self.takes_exit(task.slot)
        {
            self.schedule(EXIT_AFTER_MS, task.id, Act::Exit(end));
        }

        let Some(failing) = self.failing(task) else {
            return;
        };
        let end = match failing.mode.as_str() {
            "complete" => TaskState::Complete,
            "after" => TaskState::Failed,
            _ => return,
        };
        self.schedule(failing.after_ms.unwrap_or(0), task.id, Act::Exit(end));
    }

    /// Counts an exit of a slot. Returns whether the vector allows it.
    fn takes_exit(&mut self, slot: u64) -> bool {
        let exits = self.exits.entry(slot).or_default();
        *exits += 1;
        *exits <= self.vector.exits_per_slot.unwrap_or(0)
    }

    /// The failure that the vector specifies for a task, if any.
    fn failing(&self, task: &Task) -> Option<&'v Failing> {
        let failing = if has_new_spec(task) {
            self.vector.fail.as_ref()?
        } else {
            self.vector.rollback_fail.as_ref()?
        };

        // A vector numbers the slots from 1, in the order in which they got a task with this spec.
        let same_spec: Vec<_> = self
            .seen
            .created
            .iter()
            .filter(|other| has_new_spec(other) == has_new_spec(task))
            .collect();
        let slots = distinct_slots(&same_spec);
        let ordinal = slots.iter().position(|&slot| slot == task.slot)? + 1;
        if !failing.ordinals.iter().any(|&it| it as usize == ordinal) {
            return None;
        }

        let first_of_slot = same_spec.iter().find(|other| other.slot == task.slot)?;
        let fails = first_of_slot.id == task.id || failing.restarts_fail_too == Some(true);
        fails.then_some(failing)
    }
}
