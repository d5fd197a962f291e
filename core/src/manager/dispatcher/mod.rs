//! The dispatcher: sends assignments to agents and writes their status reports to the store.
//!
//! Upstream: `manager/dispatcher/dispatcher.go`, `manager/dispatcher/assignments.go`. Assignment
//! changes for a node are sent when no more have come for a moment, or when there are many. Status
//! reports are collected, keeping the latest per task, and written at fixed intervals.
//!
//! Heartbeats are not events. When a node goes silent, the time of its last heartbeat is drawn at
//! random, which determines when it is marked DOWN, and when its agent gives the session up.
//!
//! A new leader does not know the state of the nodes (`markNodesUnknown`): they are UNKNOWN until
//! they start a session with it, and DOWN if that takes too long.

mod heartbeat;

pub(crate) use heartbeat::NextHeartbeat;
use heartbeat::{Heartbeat, HeartbeatTimeout};

use crate::base::collections::{BTreeMap, DenseMap, FlatMap, SortedList};
use crate::base::ids::{NodeId, TaskId};
use crate::base::kernel::Timer;
use crate::base::time::{HOUR, MILLISECOND, SECOND, SimTime};
use crate::state::chance::ChoiceKind;
use crate::state::context::{Context, Event};
use crate::state::engine::{Assignments, StatusReport};
use crate::state::model::{NodeState, Task, TaskState, TaskStatus, Text};
use crate::state::store::{Change, Delta};

/// Assignment changes are sent when there have been no more for this long (`batchingWaitTime`).
pub const ASSIGNMENT_BATCH_WAIT_NS: u64 = 100 * MILLISECOND;
/// A larger number of changes is sent immediately (`modificationBatchLimit`).
pub(crate) const ASSIGNMENT_BATCH_MAX: usize = 100;
/// Interval at which reports are written (`maxBatchInterval`).
pub(crate) const REPORT_BATCH_INTERVAL_NS: u64 = 100 * MILLISECOND;
/// A larger number of reports is written immediately (`maxBatchItems`).
pub(crate) const REPORT_BATCH_MAX: usize = 10_000;
const MESSAGE_UNKNOWN: &str = "Node moved to \"unknown\" state due to leadership change in cluster";
const MESSAGE_UNKNOWN_DOWN: &str = "heartbeat failure for node in \"unknown\" state";
/// A report delay that suits recorded durations, which already include the wait for a batch.
pub const FOLLOWED_REPORT_NS: u64 = 20 * MILLISECOND;
/// Tasks of a node that is DOWN for this long are marked ORPHANED (`defaultNodeDownPeriod`).
const ORPHAN_AFTER_NS: u64 = 24 * HOUR;

/// The leader's dispatcher.
#[derive(Clone, Debug, Default)]
pub struct Dispatcher {
    /// When the leader started; reports are written at multiples of the interval since then.
    started_at: SimTime,
    /// The latest report of each task, with the node that sent it.
    reports: DenseMap<(NodeId, TaskStatus)>,
    /// The timer that writes the reports is running.
    is_armed: bool,
    outgoing: BTreeMap<NodeId, Outgoing>,
    /// The timers of silent nodes: first until the node is DOWN, then until its tasks are ORPHANED.
    silent: FlatMap<NodeId, Timer>,
    heartbeat: Heartbeat,
}

/// Assignment changes that have not been sent to a node yet, and when they are due.
#[derive(Clone, Debug, Default)]
struct Outgoing {
    changed: SortedList<TaskId>,
    withdrawn: SortedList<TaskId>,
    due_at: SimTime,
}

impl Dispatcher {
    /// The dispatcher of a new leader.
    pub fn start(context: &Context) -> Self {
        Self {
            started_at: context.now,
            heartbeat: Heartbeat::new(&context.store.cluster().spec.dispatcher),
            ..Self::default()
        }
    }

    /// Handles a change in the store.
    pub(crate) fn on_change(&mut self, context: &mut Context, change: &Change) {
        match change {
            Change::Cluster(Delta::Updated { new, .. }) => {
                self.heartbeat.set(&new.spec.dispatcher, context.now);
            }
            Change::Task(delta) => self.task_changed(context, delta),
            _ => {}
        }
    }

    /// Queues the change of a task for the next assignments that its node is sent.
    fn task_changed(&mut self, context: &mut Context, delta: &Delta<Task>) {
        let task = delta.object();
        let Some(node) = task.node_id else { return };

        if delta.present().is_none() {
            self.edit_outgoing(context, node, |outgoing| {
                outgoing.changed.remove(&task.id);
                outgoing.withdrawn.insert(task.id);
            });
            return;
        }

        // Agents already know the status that they reported; only changes by managers are sent.
        let is_by_manager = delta.before().is_none_or(|old| {
            task.status.state == TaskState::Assigned
                || old.desired_state != task.desired_state
                || old.node_id != task.node_id
        });
        if task.status.state >= TaskState::Assigned && is_by_manager {
            self.edit_outgoing(context, node, |outgoing| {
                outgoing.changed.insert(task.id);
            });
        }
    }

    /// Edits the assignment changes for a node, and sets the time at which they are sent.
    fn edit_outgoing(
        &mut self,
        context: &mut Context,
        node: NodeId,
        edit: impl FnOnce(&mut Outgoing),
    ) {
        let is_armed = self.outgoing.contains_key(&node);
        let outgoing = self.outgoing.entry(node).or_default();
        edit(outgoing);

        let is_full = outgoing.changed.len() + outgoing.withdrawn.len() >= ASSIGNMENT_BATCH_MAX;
        let wait_ns = if is_full { 0 } else { ASSIGNMENT_BATCH_WAIT_NS };
        outgoing.due_at = context.now + wait_ns;
        // One timer per node is enough: if it fires too early it is set again.
        if !is_armed || is_full {
            context.after(wait_ns, Event::SendAssignments { node });
        }
    }

    /// The assignment changes for a node, if they are due.
    pub(crate) fn take_assignments(
        &mut self,
        context: &mut Context,
        node: NodeId,
    ) -> Option<Assignments> {
        let outgoing = self.outgoing.get(&node)?;
        if context.now < outgoing.due_at {
            context
                .queue
                .push(outgoing.due_at, Event::SendAssignments { node });
            return None;
        }

        let outgoing = self.outgoing.remove(&node)?;
        let changed = outgoing
            .changed
            .iter()
            .filter_map(|&id| context.store.task(id))
            .filter(|task| task.node_id == Some(node))
            .cloned()
            .collect();
        Some(Assignments {
            changed,
            withdrawn: outgoing.withdrawn.iter().copied().collect(),
        })
    }

    /// Starts the timeout of a node that went silent. The managers only notice missing heartbeats.
    /// `round_trip_ns` is the extra latency of its link.
    pub fn lose(&mut self, context: &mut Context, node: NodeId, round_trip_ns: u64) {
        self.start_heartbeat_timeout(context, node, round_trip_ns);
    }

    /// Decides the grace period after which a silent node is marked DOWN, and replaces the node's
    /// timer with one for that. Returns when the node sends the heartbeat that fails.
    pub(crate) fn start_heartbeat_timeout(
        &mut self,
        context: &mut Context,
        node: NodeId,
        round_trip_ns: u64,
    ) -> NextHeartbeat {
        // The node's last message is still in transit, so the timeout starts that much later.
        let transit_ns = round_trip_ns / 2;

        // The grace period is drawn, unless the run follows the recording of a real swarm.
        let stream = &mut context.streams.heartbeats;
        let drawn = self
            .heartbeat
            .draw_timeout(stream, context.now, round_trip_ns);
        let is_possible = |grace_ns| self.heartbeat.is_possible(grace_ns);
        let default_ns = followed_grace_ns(context, node, drawn.grace_ns + transit_ns, is_possible);

        // A search or the user's list of choices may take any other possible period instead.
        let range_ns = self
            .heartbeat
            .grace_range_ns(context.now, round_trip_ns)
            .map(|bound_ns| bound_ns.saturating_add(transit_ns));
        let (mut chooser, _) = context.chooser();
        let grace_ns = chooser.delay_ns(ChoiceKind::LossNoticed, node, range_ns, default_ns);

        self.stop_waiting(context, node);
        let timer = context.after(grace_ns, Event::NodeSilent { node });
        self.silent.insert(node, timer);

        // The failing heartbeat has to agree with the timeout that was chosen.
        let chosen = HeartbeatTimeout {
            period_ns: drawn.period_ns,
            grace_ns: grace_ns.saturating_sub(transit_ns),
        };
        self.heartbeat.next(context.now, chosen, round_trip_ns)
    }

    /// When a node is marked DOWN unless it starts a session. None if it has one, or is DOWN
    /// already.
    pub(crate) fn deadline_of(&self, context: &Context, node: NodeId) -> Option<SimTime> {
        if context.store.node(node)?.status.state == NodeState::Down {
            return None;
        }
        Some(self.silent.get(&node)?.at())
    }

    /// Marks a node DOWN when its heartbeat timeout is over.
    pub(crate) fn on_silent(&mut self, context: &mut Context, node: NodeId) {
        if self.silent.remove(&node).is_none() || context.store.node(node).is_none() {
            return;
        }
        mark_down(context, node);
        self.await_orphans(context, node);
    }

    fn await_orphans(&mut self, context: &mut Context, node: NodeId) {
        let at = context.now + ORPHAN_AFTER_NS;
        let event = Event::OrphanTasks { node };
        let timer = context.queue.push_background(at, event);
        self.silent.insert(node, timer);
    }

    /// Cancels the timeout of a node that is back. False if it is already DOWN or not being waited
    /// for.
    pub fn resume(&mut self, context: &mut Context, node: NodeId) -> bool {
        let state = context.store.node(node).map(|node| node.status.state);
        let is_waited_for = state == Some(NodeState::Ready);
        if is_waited_for {
            self.stop_waiting(context, node);
        }
        is_waited_for
    }

    /// Marks nodes UNKNOWN after a leader election and starts their timeouts.
    pub(crate) fn take_over(&mut self, context: &mut Context) {
        let nodes: Vec<(NodeId, NodeState)> = context
            .store
            .nodes()
            .map(|node| (node.id, node.status.state))
            .collect();

        for &(node, state) in &nodes {
            if state == NodeState::Down {
                self.await_orphans(context, node);
            } else {
                self.await_session(context, node);
            }
        }

        let mut batch = context.store.batch(context.now);
        for (node, state) in nodes {
            if state != NodeState::Down {
                batch.update(|tx| {
                    tx.update_node(node, |node| {
                        node.status.state = NodeState::Unknown;
                        node.status.message = Text::constant(MESSAGE_UNKNOWN);
                    });
                });
            }
        }
        batch.commit();
    }

    /// Starts the time that a new leader gives a node to start a session.
    fn await_session(&mut self, context: &mut Context, node: NodeId) {
        let stream = &mut context.streams.heartbeats;
        let drawn_ns = self.heartbeat.grace_of_unknown_ns(stream);
        let is_possible = |grace_ns| self.heartbeat.is_possible_unknown(grace_ns);
        let default_ns = followed_grace_ns(context, node, drawn_ns, is_possible);

        let range_ns = self.heartbeat.unknown_range_ns();
        let (mut chooser, _) = context.chooser();
        let grace_ns = chooser.delay_ns(ChoiceKind::UnknownDown, node, range_ns, default_ns);

        let timer = context.after(grace_ns, Event::NodeSilent { node });
        self.silent.insert(node, timer);
    }

    /// Marks the tasks of a node that has been DOWN for too long as ORPHANED
    /// (`moveTasksToOrphaned`).
    pub(crate) fn on_orphan_timeout(&mut self, context: &mut Context, node: NodeId) {
        self.silent.remove(&node);
        let now = context.now;
        let tasks: Vec<TaskId> = context
            .store
            .tasks_of_node(node)
            .map(|task| task.id)
            .collect();

        let mut batch = context.store.batch(now);
        for id in tasks {
            batch.update(|tx| {
                let state = tx.store().task(id).map(|task| task.status.state);
                let is_open = |state| (TaskState::Assigned..=TaskState::Running).contains(&state);
                if state.is_some_and(is_open) {
                    tx.update_task(id, |task| task.status.state = TaskState::Orphaned);
                }
            });
        }
        batch.commit();
    }

    fn stop_waiting(&mut self, context: &mut Context, node: NodeId) {
        if let Some(timer) = self.silent.remove(&node) {
            context.queue.cancel(timer);
        }
    }

    /// Starts a node's session: marks it READY and returns its full assignment set.
    ///
    /// A node that is READY already is written too, so its version shows a reboot that was too
    /// short to time out.
    pub fn register(&mut self, context: &mut Context, node: NodeId) -> Assignments {
        self.stop_waiting(context, node);
        set_state(context, node, NodeState::Ready, "");
        self.all_assignments(context, node)
    }

    /// The full assignment set of a node, which replaces the changes that it was not sent yet.
    pub(crate) fn all_assignments(&mut self, context: &Context, node: NodeId) -> Assignments {
        self.outgoing.remove(&node);
        let tasks = context.store.tasks_of_node(node);
        Assignments {
            changed: tasks
                .filter(|task| task.status.state >= TaskState::Assigned)
                .cloned()
                .collect(),
            withdrawn: Vec::new(),
        }
    }

    /// Collects status reports from an agent.
    pub fn report(&mut self, context: &mut Context, reports: Vec<StatusReport>) {
        if reports.is_empty() {
            return;
        }

        for report in reports {
            self.reports
                .insert(report.task.0, (report.node, report.status));
        }

        if self.reports.len() >= REPORT_BATCH_MAX {
            self.apply_reports(context);
        } else if !self.is_armed {
            self.is_armed = true;
            let elapsed_ns = context.now.since(self.started_at);
            let tick_ns = REPORT_BATCH_INTERVAL_NS - elapsed_ns % REPORT_BATCH_INTERVAL_NS;
            let delay_ns = context.settings.timing.report_delay_ns.unwrap_or(tick_ns);
            context.after(delay_ns, Event::ApplyReports);
        }
    }

    /// Writes the collected reports.
    pub(crate) fn on_timer(&mut self, context: &mut Context) {
        self.is_armed = false;
        self.apply_reports(context);
    }

    fn apply_reports(&mut self, context: &mut Context) {
        let now = context.now;
        let mut batch = context.store.batch(now);
        self.reports.drain(|id, (node, status)| {
            let id = TaskId(id);
            batch.update(|tx| {
                let Some(task) = tx.store().task(id) else {
                    return;
                };
                // The observed state never moves backwards, and only the task's own node may
                // report.
                if task.node_id != Some(node) || task.status.state > status.state {
                    return;
                }
                tx.update_task(id, |task| {
                    task.status = status;
                    task.status.applied_at = Some(now);
                });
            });
        });
        batch.commit();
    }
}

/// How long to wait for a silent node so that the run agrees with the recording that it follows, as
/// far as the heartbeat settings make that possible. Without a recording, this is `drawn_ns`.
fn followed_grace_ns(
    context: &Context,
    node: NodeId,
    drawn_ns: u64,
    is_possible: impl Fn(u64) -> bool,
) -> u64 {
    if let Some(recorded_ns) = recorded_grace_ns(context, node)
        && is_possible(recorded_ns)
    {
        return recorded_ns;
    }

    // In the recording, the node may have been back before its time was up.
    if let Some(session_at) = context.recorded_session(node) {
        let until_session_ns = session_at.since(context.now) + SECOND;
        if is_possible(until_session_ns) {
            return drawn_ns.max(until_session_ns);
        }
    }
    drawn_ns
}

/// How long a silent node was waited for in the recording.
fn recorded_grace_ns(context: &Context, node: NodeId) -> Option<u64> {
    let hostname = context.store.node(node)?.hostname();
    let followed = context.followed.as_ref()?;
    let down_at = followed.down_after(hostname, context.now)?;
    Some(down_at.since(context.now))
}

/// Marks a node DOWN for its missing heartbeats.
pub(crate) fn mark_down(context: &mut Context, node: NodeId) {
    let message = match context.store.node(node).map(|node| node.status.state) {
        None => return,
        Some(NodeState::Unknown) => MESSAGE_UNKNOWN_DOWN,
        Some(_) => "heartbeat failure",
    };
    set_state(context, node, NodeState::Down, message);
}

fn set_state(context: &mut Context, node: NodeId, state: NodeState, message: &'static str) {
    let now = context.now;
    let Ok(()) = context.store.update(now, |tx| {
        tx.update_node(node, |node| {
            // A session begins with the description of its engine.
            if state == NodeState::Ready
                && let Some(description) = context.hosts.descriptions.get(node.hostname())
            {
                node.description = Some(description.clone());
            }
            node.status.state = state;
            node.status.message = Text::constant(message);
        });
        Ok::<_, std::convert::Infallible>(())
    });
}
