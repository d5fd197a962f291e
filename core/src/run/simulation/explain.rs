//! Explains the decisions about tasks. A past decision is played again in a copy of the run, so
//! plain runs pay nothing for it.

use std::borrow::Cow;
use std::cmp::Reverse;

use super::expectations::newest_task;
use super::{Simulation, Stage};
use crate::base::go_map::GoMap;
use crate::base::ids::{ID_LENGTH, NodeId, TaskId};
use crate::base::kernel::History;
use crate::base::rng::Stream;
use crate::base::time::SimTime;
use crate::manager::scheduler::explain::{Explanation, NodeTie, PlacementReason, TaskDecision};
use crate::state::context::{RaftStep, RecordKind};
use crate::state::message::{Message, reason};
use crate::state::model::{Task, TaskState};
use crate::state::store::{Change, Delta};
use crate::swarm::Leader;
use crate::swarm::local_data::has_local_data;

/// The task that a query refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Subject {
    /// The task.
    pub task: TaskId,
    /// The task's name, such as `web.3`.
    pub name: String,
    /// The task's ID.
    pub id: String,
}

/// How a real swarm would decide a tie between nodes, unless their odds are equal.
enum TieOdds<'s> {
    Unknown,
    Favours {
        node: &'s str,
        win_count: u64,
        order_count: u64,
    },
}

impl TieOdds<'_> {
    fn message(self) -> Message {
        match self {
            Self::Unknown => reason::unknown_favourite(),
            Self::Favours {
                node,
                win_count,
                order_count,
            } => reason::favourite(node, win_count, order_count),
        }
    }
}

impl Simulation {
    /// Finds a task by name (`web.3`, the newest one in that slot) or by an ID prefix.
    pub fn find_task(&self, text: &str) -> Option<Subject> {
        let context = &self.swarm().kernel;
        let by_name = newest_task(&context.store, text);
        let task = by_name.or_else(|| {
            if text.is_empty() || text.len() > ID_LENGTH {
                return None;
            }
            let mut tasks = context.store.tasks();
            tasks.find(|task| context.ids.text(task.id).starts_with(text))
        })?;

        Some(Subject {
            task: task.id,
            name: context.store.task_name(task),
            id: context.ids.text(task.id),
        })
    }

    /// Explains why a task is on its node, or why it has none. Returns the time of the decision;
    /// for a pending task that is now. None if the scheduler never decided about the task.
    pub fn explain(&self, task: TaskId) -> Option<(SimTime, Explanation)> {
        let (at, decision) = self.decision(task)?;
        Some((at, decision.explanation))
    }

    /// Explains the next placement of a task, starting before it is decided. None if the task is
    /// not placed by `assigned_at`.
    pub fn explain_next(self, task: TaskId, assigned_at: SimTime) -> Option<Explanation> {
        let mut replay = DecisionReplay {
            history: self.history,
        };
        let scheduler = replay.watch(task, assigned_at).scheduler.as_mut()?;
        let explanation = scheduler.watched_decision.take()?.explanation;
        explanation.hostname().is_some().then_some(explanation)
    }

    /// Returns what [`Self::explain`] does, with the reason.
    pub(crate) fn decision(&self, task: TaskId) -> Option<(SimTime, TaskDecision)> {
        if let Some(decision) = self.pending_decision(task) {
            return Some((self.moment().time, decision));
        }

        let assigned_at = self.assigned_at(task)?;
        let mut decision = self.replay().placement(task, assigned_at)?;
        if let Some(tie) = &decision.tie {
            decision
                .reason
                .details
                .extend(self.real_odds(tie, assigned_at).map(TieOdds::message));
        }
        Some((assigned_at, decision))
    }

    /// Returns the node that a real swarm favours, if a tie has placed the task.
    pub(crate) fn favoured_node(&self, task: TaskId) -> Option<&str> {
        let assigned_at = self.assigned_at(task)?;
        let tie = self.replay().placement(task, assigned_at)?.tie?;
        match self.real_odds(&tie, assigned_at)? {
            TieOdds::Favours { node, .. } => Some(node),
            TieOdds::Unknown => None,
        }
    }

    fn pending_decision(&self, id: TaskId) -> Option<TaskDecision> {
        let swarm = self.swarm();
        let task = swarm.kernel.store.task(id)?;
        let scheduler = swarm.leader.scheduler.as_ref()?;
        let mut decision = scheduler.next_decision(&swarm.kernel, id)?;

        if decision.explanation.hostname().is_none() {
            decision.reason.remedy = swarm.correction_for(task);
            // The scheduler's own remedies know nothing about data.
            if has_local_data(&task.spec, &swarm.kernel.shared_paths) {
                decision.explanation.remedies = swarm.remedies_for(task);
            }
        }
        Some(decision)
    }

    /// Returns when and why scaling down has removed a task, if it has.
    pub(crate) fn removal(&self, task: TaskId) -> Option<(SimTime, PlacementReason)> {
        let removed_at = self.first_time(task, |it| it.desired_state == TaskState::Remove)?;

        let mut replay = self.replay();
        replay.history.seek_before(removed_at);
        let orchestrator = replay.watch(task, removed_at).replicated.as_mut()?;
        Some((removed_at, *orchestrator.watched_removal.take()?))
    }

    /// Whether a task already had its node when the run began, as the tasks of an import do.
    pub(crate) fn is_imported(&self, task: TaskId) -> bool {
        let store = &self.history.initial_world().swarm().kernel.store;
        store
            .task(task)
            .is_some_and(|it| it.status.state >= TaskState::Assigned)
    }

    /// Returns a run whose cause log has its details, which may take a replay.
    pub(crate) fn with_log_details(&self) -> Cow<'_, Self> {
        if self.swarm().causes.has_details {
            return Cow::Borrowed(self);
        }
        self.with_whole_log()
    }

    /// Like [`Self::with_log_details`], with a log that has not ended early. An untraced run stays
    /// without a log.
    pub(crate) fn with_whole_log(&self) -> Cow<'_, Self> {
        let swarm = self.swarm();
        let is_whole = swarm.causes.has_details && !swarm.causes.is_full();
        if is_whole || !swarm.kernel.settings.is_traced {
            return Cow::Borrowed(self);
        }

        let mut history = self
            .history
            .replayed_with(|stage| stage.swarm.causes.is_unlimited = true);
        // A fork may hide more values than the run did at its start.
        history.world_mut().swarm.kernel.mask = self.mask().clone();
        Cow::Owned(Self { history, ..*self })
    }

    pub(crate) fn replay(&self) -> DecisionReplay {
        DecisionReplay {
            history: self.history.for_replay(),
        }
    }

    /// Returns each version of each task that the run has written, with its time.
    pub(crate) fn task_versions(&self) -> impl DoubleEndedIterator<Item = (SimTime, &Task)> {
        self.records()
            .iter()
            .filter_map(|record| match &record.what {
                RecordKind::Change(Change::Task(delta)) => Some((record.at, &**delta.present()?)),
                _ => None,
            })
    }

    pub(crate) fn assigned_at(&self, task: TaskId) -> Option<SimTime> {
        self.first_time(task, |it| it.status.state == TaskState::Assigned)
    }

    fn first_time(&self, id: TaskId, holds: fn(&Task) -> bool) -> Option<SimTime> {
        let mut versions = self.task_versions();
        let (at, _) = versions.find(|(_, task)| task.id == id && holds(task))?;
        Some(at)
    }

    /// Says which node a real swarm favours in a tie, or that this is unknown because the order of
    /// the nodes is. Returns `None` if the odds are equal.
    ///
    /// The scheduler iterates over a Go map of the nodes, and the tied nodes that come first win. A
    /// small map has only a few iteration orders, all equally likely, so the wins can be counted.
    fn real_odds(&self, tie: &NodeTie, at: SimTime) -> Option<TieOdds<'_>> {
        let Some(orders) = self.node_map_at(at).and_then(|it| it.possible_ranges()) else {
            return Some(TieOdds::Unknown);
        };

        let win_count = |node: NodeId| {
            let wins = orders.iter().filter(|order| wins_tie(node, tie, order));
            wins.count() as u64
        };

        let favourite = *tie
            .nodes
            .iter()
            .max_by_key(|&&node| (win_count(node), Reverse(node)))?;
        let favourite_wins = win_count(favourite);
        let are_odds_equal = tie
            .nodes
            .iter()
            .all(|&node| win_count(node) == favourite_wins);
        if are_odds_equal {
            return None;
        }

        let node = self.swarm().kernel.store.node(favourite)?;
        Some(TieOdds::Favours {
            node: node.hostname(),
            win_count: favourite_wins,
            order_count: orders.len() as u64,
        })
    }

    /// Returns the map in which a real scheduler would keep the nodes, if its order is known.
    fn node_map_at(&self, at: SimTime) -> Option<GoMap> {
        if self.swarm().kernel.chance.is_join_order_unknown {
            return None;
        }

        let mut map = GoMap::new([], &mut Stream::new(0, "unused hash"));
        let mut joined_count = 0;
        for record in self.records().iter().take_while(|it| it.at <= at) {
            match &record.what {
                RecordKind::Change(Change::Node(Delta::Created(node))) => {
                    map.insert(node.id.index());
                    joined_count += 1;
                }
                RecordKind::Change(Change::Node(Delta::Deleted(node))) => {
                    map.remove(node.id.index());
                }
                // A new leader fills its map in the order of the node IDs, which are random.
                RecordKind::Raft {
                    step: RaftStep::Leads,
                    ..
                } if record.at > SimTime::ZERO && joined_count > 1 => return None,
                _ => {}
            }
        }
        Some(map)
    }
}

/// Whether a node is a winner of a tie, if the scheduler meets the node indexes in `order`.
fn wins_tie(node: NodeId, tie: &NodeTie, order: &[usize]) -> bool {
    order
        .iter()
        .map(|&index| NodeId::from_index(index))
        .filter(|other| tie.nodes.contains(other))
        .take(tie.winner_count)
        .any(|winner| winner == node)
}

/// A copy of a run that plays decisions again. Asking for them in order of time is the cheapest.
pub(crate) struct DecisionReplay {
    history: History<Stage>,
}

impl DecisionReplay {
    /// Returns what the scheduler has decided about a task at a moment, if anything.
    pub(crate) fn placement(&mut self, task: TaskId, at: SimTime) -> Option<TaskDecision> {
        self.history.seek_before(at);
        let scheduler = self.watch(task, at).scheduler.as_mut()?;
        scheduler.watched_decision.take().map(|it| *it)
    }

    /// Runs to a moment, while the leader keeps its decisions about a task.
    fn watch(&mut self, task: TaskId, until: SimTime) -> &mut Leader {
        self.history.world_mut().swarm.kernel.watched_task = Some(task);
        self.history.run_until(until);

        let swarm = &mut self.history.world_mut().swarm;
        swarm.kernel.watched_task = None;
        &mut swarm.leader
    }
}
