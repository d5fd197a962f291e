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
use crate::state::model::{NodeRole, Service, TaskState, UpdateState};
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
    let times: BTreeSet<SimTime> = events.iter().map(|it| it.at).collect_tree();
    for (index, chain) in chains.iter().enumerate() {
        let at = chain.from_ns + chain.lasting_ns;
        let is_narrated = match chain.effect {
            EffectKind::Data => true,
            EffectKind::Quorum => chain.is_over,
            // Leave out the outages in the later rounds of a restart loop, whose events are left
            // out too.
            EffectKind::Outage => {
                let around = SimTime(at.0.saturating_sub(GAP_MAX_NS))..=at + GAP_MAX_NS;
                chain.is_over && times.range(around).next().is_some()
            }
            _ => false,
        };
        if is_narrated {
            events.push(NarratedEvent::new(at, NarratedKind::Chain(index), ""));
        }
    }
    events.order_by_key(|it| it.at);
    events
}

/// Returns the event for a node that joins or changes, or a service that is created, removed or
/// changes its update state. These are only in the trace, not in the cause log.
fn event_of_record<'s>(record: &Record) -> Option<NarratedEvent<'s>> {
    let state = |it: &Service| it.update_status.as_ref().map(|it| it.state);
    match &record.what {
        RecordKind::Change(Change::Node(Delta::Created(node))) if record.at > SimTime::ZERO => {
            Some(NarratedEvent {
                node: Some(node.id),
                ..NarratedEvent::new(record.at, NarratedKind::Joined, node.hostname())
            })
        }
        RecordKind::Change(Change::Node(Delta::Updated { old, new })) => {
            let kind = match (old.spec.desired_role, new.spec.desired_role) {
                (NodeRole::Worker, NodeRole::Manager) => NarratedKind::Promoted,
                (NodeRole::Manager, NodeRole::Worker) => NarratedKind::Demoted,
                _ if old.spec.annotations.labels == new.spec.annotations.labels => return None,
                _ => NarratedKind::Relabelled,
            };
            Some(NarratedEvent {
                node: Some(new.id),
                ..NarratedEvent::new(record.at, kind, new.hostname())
            })
        }
        RecordKind::Change(Change::Service(delta)) => {
            let kind = match delta {
                Delta::Created(_) => NarratedKind::Created,
                Delta::Deleted(_) => NarratedKind::Removed,
                Delta::Updated { old, new } => match state(new)
                    .filter(|it| state(old) != Some(*it))?
                {
                    UpdateState::Updating => NarratedKind::UpdateBegan,
                    UpdateState::RollbackStarted => NarratedKind::RollbackBegan,
                    UpdateState::Paused | UpdateState::RollbackPaused => NarratedKind::UpdatePaused,
                    UpdateState::Completed => NarratedKind::UpdateCompleted,
                    UpdateState::RollbackCompleted => NarratedKind::RollbackCompleted,
                },
            };
            Some(NarratedEvent::new(record.at, kind, delta.object().name()))
        }
        _ => None,
    }
}

impl<'s> SwarmCauseIndex<'s> {
    /// Returns the event to narrate for a cause log entry about a node, a service or the managers,
    /// if there is one.
    fn event_of_entry(&self, at: SimTime, entry: &'s CauseEntry) -> Option<NarratedEvent<'s>> {
        use NarratedKind as Kind;
        let mut causes = Vec::new();
        let (kind, node) = match *entry {
            // Only the trace says what has changed.
            CauseEntry::Setback(_, NodeSetback::Changed, _) => return None,
            CauseEntry::Setback(ref node, kind, _) => {
                (Kind::Trigger(TriggerKind::Node(kind)), Some(node.id))
            }
            CauseEntry::Spec(service, SpecEvent::Scaled, ..) => {
                let kind = Kind::Trigger(TriggerKind::Spec(SpecEvent::Scaled));
                return Some(NarratedEvent::new(
                    at,
                    kind,
                    self.service_name(Some(service)),
                ));
            }
            // Do not narrate the entries at time zero, which only set up the scenario's initial
            // swarm.
            _ if at == SimTime::ZERO => return None,
            CauseEntry::Repair(node, NodeRepair::EngineStarted) => {
                (Kind::EngineStarted, Some(node))
            }
            CauseEntry::Repair(node, NodeRepair::Thawed) => (Kind::Thawed, Some(node)),
            CauseEntry::Repair(node, NodeRepair::Activated) => (Kind::Activated, Some(node)),
            CauseEntry::Healed => (Kind::Healed, None),
            CauseEntry::Marked {
                node,
                is_down: true,
            } => {
                causes.extend(self.silence(Some(node), at).map(Trigger::from));
                (Kind::Trigger(TriggerKind::MarkedDown), Some(node))
            }
            CauseEntry::Marked { node, .. } => {
                self.down_since(Some(node), SimTime(at.0 - 1))?;
                (Kind::MarkedReady, Some(node))
            }
            CauseEntry::Leader(None) => (Kind::LeaderLost, None),
            CauseEntry::Leader(node) => {
                // A manager can also lead without a campaign. That is no news if it has founded the
                // swarm, or is replaced at once.
                let mut changes = self
                    .swarm
                    .causes
                    .entries()
                    .filter(|it| matches!(it.1, CauseEntry::Leader(_)));
                let index = changes.position(|it| std::ptr::eq(&raw const it.1, entry))?;
                if index == 0
                    || changes
                        .next()
                        .is_some_and(|it| it.0.since(at) <= GAP_MAX_NS)
                {
                    return None;
                }
                (Kind::Elected, node)
            }
            CauseEntry::QuorumLost(_) => (Kind::QuorumLost, None),
            CauseEntry::Refused {
                ref command,
                node,
                lacks_leader: true,
                step,
            } => {
                let shown = within_sentence(&self.swarm.kernel.mask.text(command));
                return Some(NarratedEvent {
                    node: Some(node),
                    ..NarratedEvent::new(at, Kind::Refused(command, step.at), &shown)
                });
            }
            _ => return None,
        };
        Some(NarratedEvent {
            node,
            causes,
            ..NarratedEvent::new(at, kind, self.hostname(node))
        })
    }

    fn add_events_of_campaign(
        &self,
        campaign: &PastCampaign<'s>,
        events: &mut Vec<NarratedEvent<'s>>,
    ) {
        let event = |at, kind, node| NarratedEvent {
            node: Some(node),
            ..NarratedEvent::new(at, kind, self.hostname(Some(node)))
        };
        let candidate = campaign.candidate;
        events.push(event(campaign.at, NarratedKind::Campaigned, candidate));
        events.extend(
            campaign
                .won_at
                .map(|at| event(at, NarratedKind::Elected, candidate)),
        );
        // A vote that arrives after the victory decides nothing.
        let votes = campaign.votes.iter();
        for vote in votes.filter(|it| campaign.won_at.is_none_or(|won_at| it.at <= won_at)) {
            let is_refused = !vote.is_granted;
            events.push(event(
                vote.at,
                NarratedKind::Voted {
                    is_refused,
                    candidate,
                },
                vote.voter,
            ));
        }
    }

    fn add_events_of_slot(&self, tasks: &[TaskLifecycle<'s>], events: &mut Vec<NarratedEvent<'s>>) {
        let mut round_count = 0;
        for (index, life) in tasks.iter().enumerate() {
            // A job that runs again replaces no task.
            let old = tasks[..index]
                .last()
                .filter(|it| it.task.job_iteration == life.task.job_iteration)
                .filter(|it| !matches!(it.unwanted(), Some((_, ShutdownReason::ScaledDown))));
            let mut causes = old.map_or_else(Vec::new, |it| self.why_terminated(it));
            let is_retry = old.is_some_and(|it| it.task.spec_version == life.task.spec_version)
                && causes.iter().any(Trigger::is_failure);
            if old.is_some_and(|it| it.task.spec != life.task.spec) {
                causes.extend(self.last_update(life, life.created_at));
            }
            round_count = if is_retry { round_count + 1 } else { 0 };
            for &(at, event) in &life.events {
                let Some(kind) = kind_of(life, at, event, old.is_some()) else {
                    continue;
                };
                if round_count < ROUND_COUNT_MAX
                    || matches!(event, TaskEvent::Struck(..) | TaskEvent::Unwanted(_))
                {
                    let names_node = matches!(
                        kind,
                        NarratedKind::Assigned
                            | NarratedKind::Started
                            | NarratedKind::Replaced
                            | NarratedKind::ReportedLate
                    );
                    events.push(NarratedEvent {
                        node: life.node.filter(|_| names_node),
                        task: Some(life.task.id),
                        causes: match event {
                            TaskEvent::Running => causes.clone(),
                            TaskEvent::Unplaced(_) => self.why_no_node(life, at),
                            _ => Vec::new(),
                        },
                        ..NarratedEvent::new(at, kind, &self.task_name(life))
                    });
                }
            }
        }
    }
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
    Some(match event {
        TaskEvent::Assigned(_) => Kind::Assigned,
        TaskEvent::Running if is_replacement => Kind::Replaced,
        TaskEvent::Running => Kind::Started,
        TaskEvent::Available {
            after: Some(TaskObstacle::WarmingUp),
            ..
        } => Kind::Listening,
        TaskEvent::Unplaced(error) if life.unplaced()?.0 == at => {
            Kind::Trigger(TriggerKind::Unplaced(error.as_str()))
        }
        TaskEvent::Unhealthy => Kind::Trigger(TriggerKind::Unhealthy),
        TaskEvent::Struck(kind, _) => Kind::Trigger(TriggerKind::Container(*kind)),
        TaskEvent::Unwanted(ShutdownReason::NodeDown) => Kind::GivenUp,
        TaskEvent::Unwanted(_) => Kind::ToldToStop,
        TaskEvent::Ended(TaskState::Failed, _) if life.terminated_at()? < at => Kind::ReportedLate,
        TaskEvent::Ended(TaskState::Failed | TaskState::Rejected, error) => {
            Kind::Trigger(TriggerKind::Failed(error.as_str()))
        }
        TaskEvent::Ended(TaskState::Complete, _) => Kind::Trigger(TriggerKind::Exited(0)),
        _ => return None,
    })
}
