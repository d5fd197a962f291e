//! Lists the events of a run that the narrator mentions.

use super::GAP_MAX_NS;
use super::elections::PastCampaign;
use crate::base::collections::{BTreeSet, CollectTree as _, StableSort as _};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::run::cause::command_name::within_sentence;
use crate::run::cause::index::{SwarmCauseIndex, TaskLifecycle};
use crate::run::cause::triggers::{Trigger, TriggerKind};
use crate::run::cause::{CauseChain, EffectKind};
use crate::state::context::{Record, RecordKind};
use crate::state::model::{Node, NodeRole, Service, TaskState, UpdateState};
use crate::state::store::{Change, Delta};
use crate::swarm::TaskObstacle;
use crate::swarm::cause_log::{
    CauseEntry, NodeRepair, NodeSetback, ShutdownReason, SpecEvent, TaskEvent,
};

/// After this many failures in a row, a slot counts as being in a restart loop, and further
/// restarts are not narrated.
const ROUND_COUNT_MAX: usize = 2;

/// The kinds of events, in the order in which a stop names them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum NarratedKind<'s> {
    Trigger(TriggerKind<'s>),
    Healed,
    EngineStarted,
    Thawed,
    Activated,
    Joined,
    Promoted,
    Demoted,
    Relabelled,
    QuorumLost,
    LeaderLost,
    Elected,
    /// A candidate has asked for votes.
    Campaigned,
    /// A manager has granted or refused its vote to the candidate on this node.
    Voted {
        is_refused: bool,
        candidate: NodeId,
    },
    /// The command that was typed at this time has reached no leader.
    Refused(&'s str, SimTime),
    MarkedReady,
    Created,
    Removed,
    UpdateBegan,
    RollbackBegan,
    UpdatePaused,
    UpdateCompleted,
    RollbackCompleted,
    Assigned,
    Started,
    Replaced,
    /// An outage or a quorum loss has ended, or data was lost. Holds the index of the chain that
    /// explains it.
    Chain(usize),
    Listening,
    GivenUp,
    ToldToStop,
    ReportedLate,
}

pub(super) struct NarratedEvent<'s> {
    pub(super) at: SimTime,
    pub(super) kind: NarratedKind<'s>,
    /// The name of the node, the service or the task, or the command that has failed.
    pub(super) subject: String,
    pub(super) node: Option<NodeId>,
    pub(super) task: Option<TaskId>,
    pub(super) causes: Vec<Trigger<'s>>,
}

impl<'s> NarratedEvent<'s> {
    fn new(at: SimTime, kind: NarratedKind<'s>, subject: &str) -> Self {
        Self {
            at,
            kind,
            subject: subject.to_owned(),
            node: None,
            task: None,
            causes: Vec::new(),
        }
    }

    fn on_node(self, node: Option<NodeId>) -> Self {
        Self { node, ..self }
    }
}

/// Returns the events in order of time.
pub(super) fn list<'s>(
    past: &SwarmCauseIndex<'s>,
    records: &[Record],
    chains: &[CauseChain],
    campaigns: &[PastCampaign<'s>],
) -> Vec<NarratedEvent<'s>> {
    let mut events: Vec<_> = past
        .swarm
        .causes
        .entries()
        .filter_map(|(at, entry)| past.event_of_entry(*at, entry))
        .collect();
    events.extend(records.iter().filter_map(event_of_record));
    for tasks in past.services.values().flat_map(|it| it.slots.values()) {
        past.add_events_of_slot(tasks, &mut events);
    }
    for campaign in campaigns.iter().filter(|it| it.is_narrated()) {
        past.add_events_of_campaign(campaign, &mut events);
    }
    add_ends_of_chains(chains, &mut events);

    events.order_by_key(|it| it.at);
    events
}

/// Adds an event for each loss of data, and for the end of each outage and each loss of the quorum.
fn add_ends_of_chains(chains: &[CauseChain], events: &mut Vec<NarratedEvent<'_>>) {
    let times: BTreeSet<SimTime> = events.iter().map(|it| it.at).collect_tree();
    for (index, chain) in chains.iter().enumerate() {
        let at = chain.from_ns + chain.lasting_ns;
        let is_narrated = match chain.effect {
            EffectKind::Data => true,
            EffectKind::Quorum => chain.is_over,
            // Leave out the outages in the later rounds of a restart loop, whose events are left
            // out too.
            EffectKind::Outage => {
                let around = SimTime(at.as_nanos().saturating_sub(GAP_MAX_NS))..=at + GAP_MAX_NS;
                chain.is_over && times.range(around).next().is_some()
            }
            _ => false,
        };
        if is_narrated {
            events.push(NarratedEvent::new(at, NarratedKind::Chain(index), ""));
        }
    }
}

/// Returns the event for a node that joins or changes, or a service that is created, removed or
/// changes its update state. These are only in the trace, not in the cause log.
fn event_of_record<'s>(record: &Record) -> Option<NarratedEvent<'s>> {
    let at = record.at;
    let node_event =
        |kind, node: &Node| NarratedEvent::new(at, kind, node.hostname()).on_node(Some(node.id));

    match &record.what {
        RecordKind::Change(Change::Node(Delta::Created(node))) if at > SimTime::ZERO => {
            Some(node_event(NarratedKind::Joined, node))
        }
        RecordKind::Change(Change::Node(Delta::Updated { old, new })) => {
            Some(node_event(node_update_kind(old, new)?, new))
        }
        RecordKind::Change(Change::Service(delta)) => {
            let kind = match delta {
                Delta::Created(_) => NarratedKind::Created,
                Delta::Deleted(_) => NarratedKind::Removed,
                Delta::Updated { old, new } => service_update_kind(old, new)?,
            };
            Some(NarratedEvent::new(at, kind, delta.object().name()))
        }
        _ => None,
    }
}

fn node_update_kind(old: &Node, new: &Node) -> Option<NarratedKind<'static>> {
    match (old.spec.desired_role, new.spec.desired_role) {
        (NodeRole::Worker, NodeRole::Manager) => Some(NarratedKind::Promoted),
        (NodeRole::Manager, NodeRole::Worker) => Some(NarratedKind::Demoted),
        _ if old.spec.annotations.labels == new.spec.annotations.labels => None,
        _ => Some(NarratedKind::Relabelled),
    }
}

fn service_update_kind(old: &Service, new: &Service) -> Option<NarratedKind<'static>> {
    let old_state = old.update_status.as_ref().map(|it| it.state);
    let new_state = new.update_status.as_ref()?.state;
    if old_state == Some(new_state) {
        return None;
    }

    Some(match new_state {
        UpdateState::Updating => NarratedKind::UpdateBegan,
        UpdateState::RollbackStarted => NarratedKind::RollbackBegan,
        UpdateState::Paused | UpdateState::RollbackPaused => NarratedKind::UpdatePaused,
        UpdateState::Completed => NarratedKind::UpdateCompleted,
        UpdateState::RollbackCompleted => NarratedKind::RollbackCompleted,
    })
}

impl<'s> SwarmCauseIndex<'s> {
    /// Returns the event to narrate for a cause log entry about a node, a service, the managers or
    /// a refused command, if there is one.
    fn event_of_entry(&self, at: SimTime, entry: &'s CauseEntry) -> Option<NarratedEvent<'s>> {
        use NarratedKind as Kind;

        // At time zero, entries other than setbacks and spec changes only set up the initial swarm.
        let is_intervention = matches!(entry, CauseEntry::Setback { .. } | CauseEntry::Spec { .. });
        if at == SimTime::ZERO && !is_intervention {
            return None;
        }

        let event = |kind, node| self.node_event(at, kind, node);
        Some(match *entry {
            // The cause log does not say what about the node has changed. Only the trace does.
            CauseEntry::Setback {
                kind: NodeSetback::Changed,
                ..
            } => return None,
            CauseEntry::Setback { ref node, kind, .. } => {
                event(Kind::Trigger(TriggerKind::Node(kind)), Some(node.id))
            }
            CauseEntry::Spec {
                service,
                event: SpecEvent::Scaled,
                ..
            } => {
                let kind = Kind::Trigger(TriggerKind::Spec(SpecEvent::Scaled));
                NarratedEvent::new(at, kind, self.service_name(Some(service)))
            }

            CauseEntry::Repair(node, NodeRepair::EngineStarted) => {
                event(Kind::EngineStarted, Some(node))
            }
            CauseEntry::Repair(node, NodeRepair::Thawed) => event(Kind::Thawed, Some(node)),
            CauseEntry::Repair(node, NodeRepair::Activated) => event(Kind::Activated, Some(node)),
            CauseEntry::Healed => event(Kind::Healed, None),
            CauseEntry::Marked {
                node,
                is_down: true,
            } => NarratedEvent {
                causes: Vec::from_iter(self.silencing_setback(Some(node), at).map(Trigger::from)),
                ..event(Kind::Trigger(TriggerKind::MarkedDown), Some(node))
            },
            CauseEntry::Marked { node, .. } if self.was_down_just_before(node, at) => {
                event(Kind::MarkedReady, Some(node))
            }

            CauseEntry::Leader(None) => event(Kind::LeaderLost, None),
            CauseEntry::Leader(node) if self.is_leader_narrated(at, entry) => {
                event(Kind::Elected, node)
            }
            CauseEntry::QuorumLost(_) => event(Kind::QuorumLost, None),
            CauseEntry::Refused {
                ref command,
                node,
                lacks_leader: true,
                step,
            } => {
                let shown = within_sentence(&self.swarm.kernel.mask.text(command));
                NarratedEvent::new(at, Kind::Refused(command, step.at), &shown).on_node(Some(node))
            }
            // Tasks, campaigns and updates have their own sources in `list`.
            _ => return None,
        })
    }

    fn node_event(
        &self,
        at: SimTime,
        kind: NarratedKind<'s>,
        node: Option<NodeId>,
    ) -> NarratedEvent<'s> {
        NarratedEvent::new(at, kind, self.hostname(node)).on_node(node)
    }

    fn was_down_just_before(&self, node: NodeId, at: SimTime) -> bool {
        let just_before = SimTime(at.as_nanos() - 1);
        self.down_since(Some(node), just_before).is_some()
    }

    /// Whether the new leader in `entry` is worth a mention, even if it leads without a campaign.
    /// A leader that has founded the swarm, or is replaced at once, is not.
    fn is_leader_narrated(&self, at: SimTime, entry: &CauseEntry) -> bool {
        let mut leader_changes = self
            .swarm
            .causes
            .entries()
            .filter(|(_, other)| matches!(other, CauseEntry::Leader(_)));
        let Some(index) = leader_changes.position(|(_, other)| std::ptr::eq(other, entry)) else {
            return false;
        };

        let is_founder = index == 0;
        !is_founder
            && leader_changes
                .next()
                .is_none_or(|(replaced_at, _)| replaced_at.since(at) > GAP_MAX_NS)
    }

    fn add_events_of_campaign(
        &self,
        campaign: &PastCampaign<'s>,
        events: &mut Vec<NarratedEvent<'s>>,
    ) {
        let candidate = campaign.candidate;
        events.push(self.node_event(campaign.at, NarratedKind::Campaigned, Some(candidate)));
        if let Some(won_at) = campaign.won_at {
            events.push(self.node_event(won_at, NarratedKind::Elected, Some(candidate)));
        }

        for vote in &campaign.votes {
            // A vote that arrives after the victory decides nothing.
            if campaign.won_at.is_some_and(|won_at| won_at < vote.at) {
                continue;
            }
            let kind = NarratedKind::Voted {
                is_refused: !vote.is_granted,
                candidate,
            };
            events.push(self.node_event(vote.at, kind, Some(vote.voter)));
        }
    }

    /// Adds the events of the tasks of a slot. Of the later rounds of a restart loop, only faults
    /// and the managers' shutdowns are added.
    fn add_events_of_slot(&self, tasks: &[TaskLifecycle<'s>], events: &mut Vec<NarratedEvent<'s>>) {
        let mut round_count = 0;
        for (index, life) in tasks.iter().enumerate() {
            let predecessor = tasks[..index]
                .last()
                .filter(|predecessor| replaces(life, predecessor));
            let start_causes = predecessor
                .map_or_else(Vec::new, |predecessor| self.why_replaced(predecessor, life));

            // A round of a restart loop is a failure that is followed by a task with the same spec.
            let is_retry = predecessor
                .is_some_and(|it| it.task.spec_version == life.task.spec_version)
                && start_causes.iter().any(Trigger::is_failure);
            round_count = if is_retry { round_count + 1 } else { 0 };
            let is_looping = round_count >= ROUND_COUNT_MAX;

            for &(at, event) in &life.events {
                if is_looping && !is_fault_or_shutdown(event) {
                    continue;
                }
                let Some(kind) = kind_of(life, at, event, predecessor.is_some()) else {
                    continue;
                };

                events.push(NarratedEvent {
                    node: if names_node(kind) { life.node } else { None },
                    task: Some(life.task.id),
                    causes: self.causes_of_task_event(life, at, event, &start_causes),
                    ..NarratedEvent::new(at, kind, &self.task_name(life))
                });
            }
        }
    }

    /// Only two events of a task are told with causes: its start, and that it has found no node.
    fn causes_of_task_event(
        &self,
        life: &TaskLifecycle<'s>,
        at: SimTime,
        event: &TaskEvent,
        start_causes: &[Trigger<'s>],
    ) -> Vec<Trigger<'s>> {
        match event {
            TaskEvent::Running => start_causes.to_vec(),
            TaskEvent::Unplaced(_) => self.why_no_node(life, at),
            _ => Vec::new(),
        }
    }

    /// Returns what has ended the task `old`, and the update if `new` has another spec.
    fn why_replaced(&self, old: &TaskLifecycle<'s>, new: &TaskLifecycle<'s>) -> Vec<Trigger<'s>> {
        let mut causes = self.why_terminated(old);
        if old.task.spec != new.task.spec {
            causes.extend(self.last_update(new, new.created_at));
        }
        causes
    }
}

/// Whether a task replaces the one before it in its slot. A job that runs again replaces no task,
/// and neither does a service that is scaled up again.
fn replaces(new: &TaskLifecycle<'_>, old: &TaskLifecycle<'_>) -> bool {
    old.task.job_iteration == new.task.job_iteration
        && old.shutdown_reason() != Some(ShutdownReason::ScaledDown)
}

/// Whether a fault has hit the task's container, or the managers have decided to shut it down.
const fn is_fault_or_shutdown(event: &TaskEvent) -> bool {
    matches!(event, TaskEvent::Struck(..) | TaskEvent::Unwanted(_))
}

/// Whether the sentence about a task's event names its node.
const fn names_node(kind: NarratedKind<'_>) -> bool {
    use NarratedKind::{Assigned, Replaced, ReportedLate, Started};
    matches!(kind, Assigned | Started | Replaced | ReportedLate)
}

/// Returns how to narrate a task's event, or `None` for an intermediate step such as the pull of
/// its image.
fn kind_of<'s>(
    life: &TaskLifecycle<'s>,
    at: SimTime,
    event: &'s TaskEvent,
    is_replacement: bool,
) -> Option<NarratedKind<'s>> {
    use NarratedKind as Kind;

    let is_first_unplaced = || life.unplaced().is_some_and(|(first_at, _)| first_at == at);
    let was_already_shut_down = || life.terminated_at().is_some_and(|first_at| first_at < at);

    Some(match event {
        TaskEvent::Assigned(_) => Kind::Assigned,
        TaskEvent::Running if is_replacement => Kind::Replaced,
        TaskEvent::Running => Kind::Started,
        TaskEvent::Available {
            after: Some(TaskObstacle::WarmingUp),
            ..
        } => Kind::Listening,
        TaskEvent::Unplaced(error) if is_first_unplaced() => {
            Kind::Trigger(TriggerKind::Unplaced(error.as_str()))
        }
        TaskEvent::Unhealthy => Kind::Trigger(TriggerKind::Unhealthy),
        TaskEvent::Struck(kind, _) => Kind::Trigger(TriggerKind::Container(*kind)),
        TaskEvent::Unwanted(ShutdownReason::NodeDown) => Kind::GivenUp,
        TaskEvent::Unwanted(_) => Kind::ToldToStop,
        TaskEvent::Ended(TaskState::Failed, _) if was_already_shut_down() => Kind::ReportedLate,
        TaskEvent::Ended(TaskState::Failed | TaskState::Rejected, error) => {
            Kind::Trigger(TriggerKind::Failed(error.as_str()))
        }
        TaskEvent::Ended(TaskState::Complete, _) => Kind::Trigger(TriggerKind::Exited(0)),
        _ => return None,
    })
}
