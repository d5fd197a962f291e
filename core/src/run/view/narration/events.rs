//! Picks the moments of a run that the narrator mentions.

use super::GAP_MAX_NS;
use super::elections::PastCampaign;
use crate::base::collections::{BTreeSet, CollectTree as _, FlatMap, StableSort as _};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::run::cause::command_name::within_sentence;
use crate::run::cause::triggers::{Trigger, TriggerKind};
use crate::run::cause::{CauseChain, EffectKind};
use crate::run::moments::{
    ContainerTransition, MomentEvent, MomentId, NodeTransition, RunMoments, ServiceTransition,
    TaskMoments, TaskSnapshot, TaskTransition,
};
use crate::state::model::{Service, ServiceMode, SlotKey, TaskState, UpdateState};
use crate::swarm::TaskObstacle;
use crate::swarm::cause_log::{NodeRepair, NodeSetback, ShutdownReason, SpecEvent};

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
    /// The replicas of a service before and after its last change.
    pub(super) replicas: Option<[u64; 2]>,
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
            replicas: None,
        }
    }

    fn on_node(self, node: Option<NodeId>) -> Self {
        Self { node, ..self }
    }
}

/// Returns the events in order of time.
pub(super) fn list<'s>(
    moments: &RunMoments<'s>,
    chains: &[CauseChain],
    campaigns: &[PastCampaign<'s>],
) -> Vec<NarratedEvent<'s>> {
    let mut picker = MomentPicker {
        moments,
        chains,
        round_counts: FlatMap::new(),
    };
    let mut events: Vec<_> = moments
        .numbered()
        .filter_map(|(id, _)| picker.pick(id))
        .collect();

    picker.add_new_leaders(&mut events);
    for campaign in campaigns.iter().filter(|it| it.is_narrated()) {
        picker.add_campaign(campaign, &mut events);
    }
    add_ends_of_chains(chains, &mut events);

    events.order_by_key(|it| it.at);
    events
}

/// Adds an event for the end of each outage and each loss of the quorum.
fn add_ends_of_chains(chains: &[CauseChain], events: &mut Vec<NarratedEvent<'_>>) {
    let times: BTreeSet<SimTime> = events.iter().map(|it| it.at).collect_tree();
    for (index, chain) in chains.iter().enumerate() {
        let at = chain.from_ns + chain.lasting_ns;
        let is_narrated = match chain.effect {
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

/// Goes through the moments in their order, and decides how each is narrated.
struct MomentPicker<'m, 's> {
    moments: &'m RunMoments<'s>,
    chains: &'m [CauseChain],
    /// For each task, how many failures in a row have preceded it in its slot.
    round_counts: FlatMap<TaskId, usize>,
}

impl<'m, 's> MomentPicker<'m, 's> {
    /// Returns the event to narrate for a moment, if it is worth a mention.
    fn pick(&mut self, id: MomentId) -> Option<NarratedEvent<'s>> {
        use NarratedKind as Kind;

        let moment = &self.moments[id];
        let at = moment.at;
        let event = |kind, node| Some(self.node_event(at, kind, node));
        match moment.event {
            MomentEvent::Task(ref task, TaskTransition::Created) => {
                self.count_round(task.id());
                None
            }
            MomentEvent::Task(ref task, transition) => {
                let kind = self.task_kind(id, task, transition)?;
                self.task_event(at, kind, task.id())
            }
            MomentEvent::Container(task, transition) => {
                self.task_event(at, container_kind(transition)?, task)
            }
            MomentEvent::Service(service, transition) => Some(NarratedEvent {
                replicas: replicas_before_and_after(service),
                ..NarratedEvent::new(at, service_kind(transition)?, service.name())
            }),
            MomentEvent::DataLost(service) => self.data_event(at, service),

            // The moment of the node says what about it has changed.
            MomentEvent::Setback(_, NodeSetback::Changed) => None,
            MomentEvent::Setback(node, kind) => {
                event(Kind::Trigger(TriggerKind::Node(kind)), Some(node.id))
            }
            MomentEvent::Node(node, NodeTransition::Promoted) => {
                event(Kind::Promoted, Some(node.id))
            }
            MomentEvent::Node(node, NodeTransition::Demoted) => event(Kind::Demoted, Some(node.id)),
            MomentEvent::Node(node, NodeTransition::Relabelled) => {
                event(Kind::Relabelled, Some(node.id))
            }

            // At time zero, the other moments only set up the initial swarm.
            _ if at == SimTime::ZERO => None,
            MomentEvent::Repair(node, NodeRepair::EngineStarted) => {
                event(Kind::EngineStarted, Some(node))
            }
            MomentEvent::Repair(node, NodeRepair::Thawed) => event(Kind::Thawed, Some(node)),
            MomentEvent::Repair(node, NodeRepair::Activated) => event(Kind::Activated, Some(node)),
            MomentEvent::Healed => event(Kind::Healed, None),
            MomentEvent::Node(node, NodeTransition::Joined) => event(Kind::Joined, Some(node.id)),
            MomentEvent::Node(node, NodeTransition::Back) => {
                event(Kind::MarkedReady, Some(node.id))
            }
            MomentEvent::Node(node, NodeTransition::MarkedDown) => Some(NarratedEvent {
                causes: Vec::from_iter(self.moments.blamed_setback(id).map(Trigger::from)),
                ..self.node_event(at, Kind::Trigger(TriggerKind::MarkedDown), Some(node.id))
            }),

            MomentEvent::Leader(None) => event(Kind::LeaderLost, None),
            MomentEvent::QuorumLost(_) => event(Kind::QuorumLost, None),
            MomentEvent::Refused {
                command,
                node,
                lacks_leader: true,
                step,
            } => {
                let shown = within_sentence(&self.moments.past.swarm.kernel.mask.text(command));
                Some(
                    NarratedEvent::new(at, Kind::Refused(command, step.at), &shown)
                        .on_node(Some(node)),
                )
            }
            _ => None,
        }
    }

    fn node_event(
        &self,
        at: SimTime,
        kind: NarratedKind<'s>,
        node: Option<NodeId>,
    ) -> NarratedEvent<'s> {
        NarratedEvent::new(at, kind, self.moments.past.hostname(node)).on_node(node)
    }

    /// Only the worst losses of a service have a chain of causes, and only those are narrated.
    fn data_event(&self, at: SimTime, service: ServiceId) -> Option<NarratedEvent<'s>> {
        let name = self.moments.past.service_name(Some(service));
        let index = self.chains.iter().position(|chain| {
            chain.effect == EffectKind::Data && chain.from_ns == at && chain.subject == name
        })?;
        Some(NarratedEvent::new(at, NarratedKind::Chain(index), ""))
    }

    /// Adds each new leader, even if it leads without a campaign. One that has founded the swarm,
    /// or is replaced at once, is not worth a mention.
    fn add_new_leaders(&self, events: &mut Vec<NarratedEvent<'s>>) {
        let mut changes = self.moments.leader_changes().skip(1).peekable();
        while let Some((at, leader)) = changes.next() {
            let lasts = changes
                .peek()
                .is_none_or(|(replaced_at, _)| replaced_at.since(at) > GAP_MAX_NS);
            if leader.is_some() && lasts && at > SimTime::ZERO {
                events.push(self.node_event(at, NarratedKind::Elected, leader));
            }
        }
    }

    fn add_campaign(&self, campaign: &PastCampaign<'s>, events: &mut Vec<NarratedEvent<'s>>) {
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

    /// Counts a round of a restart loop: a failure that is followed by a task with the same spec.
    fn count_round(&mut self, task: TaskId) {
        let spec_version = self.moments.task(task).last.created.spec_version;
        if let Some(old) = self.replaced_by(task)
            && old.last.created.spec_version == spec_version
            && self
                .why_replacing(task)
                .iter()
                .flatten()
                .any(Trigger::is_failure)
        {
            self.round_counts
                .insert(task, self.round_count(old.last.id()) + 1);
        }
    }

    fn round_count(&self, task: TaskId) -> usize {
        self.round_counts.get(&task).copied().unwrap_or(0)
    }

    /// Returns how to narrate the moment `id` of a task, or `None` for an intermediate step such as
    /// the pull of its image.
    fn task_kind(
        &self,
        id: MomentId,
        task: &TaskSnapshot<'s>,
        transition: TaskTransition<'s>,
    ) -> Option<NarratedKind<'s>> {
        use NarratedKind as Kind;

        let moments = self.moments;
        let TaskMoments {
            unplaced, departed, ..
        } = *moments.task(task.id());
        let was_already_shut_down = departed.is_some_and(|it| moments[it].at < moments[id].at);

        Some(match transition {
            TaskTransition::Assigned => Kind::Assigned,
            TaskTransition::Running if self.replaced_by(task.id()).is_some() => Kind::Replaced,
            TaskTransition::Running => Kind::Started,
            TaskTransition::Unplaced(error) if unplaced == Some(id) => {
                Kind::Trigger(TriggerKind::Unplaced(error))
            }
            TaskTransition::GivenUp(ShutdownReason::NodeDown) => match task.created.slot_key() {
                // A global service simply wants no task on a node that is down.
                SlotKey::Node(_) => return None,
                SlotKey::Slot(_) => Kind::GivenUp,
            },
            TaskTransition::GivenUp(_) => Kind::ToldToStop,
            TaskTransition::Ended(error) => match task.listing.state {
                TaskState::Failed if was_already_shut_down => Kind::ReportedLate,
                TaskState::Failed | TaskState::Rejected => {
                    Kind::Trigger(TriggerKind::Failed(error))
                }
                TaskState::Complete => Kind::Trigger(TriggerKind::Exited(0)),
                _ => return None,
            },
            _ => return None,
        })
    }

    /// Of the later rounds of a restart loop, only faults and the managers' shutdowns get an event.
    fn task_event(
        &self,
        at: SimTime,
        kind: NarratedKind<'s>,
        task: TaskId,
    ) -> Option<NarratedEvent<'s>> {
        use NarratedKind as Kind;

        let is_fault_or_shutdown = matches!(
            kind,
            Kind::Trigger(TriggerKind::Container(_)) | Kind::GivenUp | Kind::ToldToStop
        );
        if self.round_count(task) >= ROUND_COUNT_MAX && !is_fault_or_shutdown {
            return None;
        }

        let past = &self.moments.past;
        let life = self.moments.life(task)?;
        let causes = match kind {
            Kind::Replaced => self.why_replacing(task).unwrap_or_default(),
            Kind::Trigger(TriggerKind::Unplaced(_)) => past.why_no_node(life, at),
            _ => Vec::new(),
        };

        let names_node = matches!(
            kind,
            Kind::Assigned | Kind::Started | Kind::Replaced | Kind::ReportedLate
        );
        Some(NarratedEvent {
            node: if names_node { life.node } else { None },
            task: Some(task),
            causes,
            ..NarratedEvent::new(at, kind, &past.task_name(life))
        })
    }

    /// Returns the task that a new one replaces. A job that runs again replaces no task, and
    /// neither does a service that is scaled up again.
    fn replaced_by(&self, new: TaskId) -> Option<&'m TaskMoments<'s>> {
        let new = self.moments.task(new);
        let old = self.moments.task(new.predecessor?);
        let replaces = old.last.created.job_iteration == new.last.created.job_iteration
            && old.shutdown_reason != Some(ShutdownReason::ScaledDown);
        replaces.then_some(old)
    }

    /// Returns what has ended the task that `new` replaces, and the update if `new` has another
    /// spec.
    fn why_replacing(&self, new: TaskId) -> Option<Vec<Trigger<'s>>> {
        let past = &self.moments.past;
        let old = self.moments.life(self.replaced_by(new)?.last.id())?;
        let new = self.moments.life(new)?;

        let mut causes = past.why_terminated(old);
        if old.task.spec != new.task.spec {
            causes.extend(past.last_update(new, new.created_at));
        }
        Some(causes)
    }
}

fn replicas_before_and_after(service: &Service) -> Option<[u64; 2]> {
    use ServiceMode::Replicated;

    match (&service.previous_spec.as_ref()?.mode, &service.spec.mode) {
        (Replicated { replicas: before }, Replicated { replicas: after }) => {
            Some([*before, *after])
        }
        _ => None,
    }
}

const fn container_kind(transition: ContainerTransition) -> Option<NarratedKind<'static>> {
    Some(match transition {
        ContainerTransition::Serves(Some(TaskObstacle::WarmingUp)) => NarratedKind::Listening,
        ContainerTransition::Unhealthy => NarratedKind::Trigger(TriggerKind::Unhealthy),
        ContainerTransition::Struck(kind) => NarratedKind::Trigger(TriggerKind::Container(kind)),
        ContainerTransition::Serves(_) | ContainerTransition::CeasesToServe(_) => return None,
    })
}

const fn service_kind(transition: ServiceTransition) -> Option<NarratedKind<'static>> {
    use NarratedKind as Kind;

    Some(match transition {
        ServiceTransition::Created => Kind::Created,
        ServiceTransition::Deleted => Kind::Removed,
        ServiceTransition::Spec(SpecEvent::Scaled) => {
            Kind::Trigger(TriggerKind::Spec(SpecEvent::Scaled))
        }
        ServiceTransition::Update(UpdateState::Updating) => Kind::UpdateBegan,
        ServiceTransition::Update(UpdateState::RollbackStarted) => Kind::RollbackBegan,
        ServiceTransition::Update(UpdateState::Paused | UpdateState::RollbackPaused) => {
            Kind::UpdatePaused
        }
        ServiceTransition::Update(UpdateState::Completed) => Kind::UpdateCompleted,
        ServiceTransition::Update(UpdateState::RollbackCompleted) => Kind::RollbackCompleted,
        ServiceTransition::Spec(_)
        | ServiceTransition::UpdateConfig
        | ServiceTransition::Touched => return None,
    })
}
