//! Finds the turning points of a run, such as a crash or a recovery, and says what happened at each and why.
//!
//! Events that follow each other closely make one turning point, which has the time of the last. Its sentences are in
//! the past tense, so they stay true until the next one.

use serde::Serialize;

use super::past::{SwarmPast, TaskPast};
use super::triggers::{Trigger, TriggerKind, merged};
use super::{EffectKind, reason};
use crate::base::collections::{BTreeSet, CollectTree as _, FlatSet, StableSort as _};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::docker::cli::print::natural;
use crate::run::report::command_name::within_sentence;
use crate::run::simulation::Simulation;
use crate::state::context::{Record, RecordKind};
use crate::state::message::{CommandLine, Message, cause, narration as message};
use crate::state::model::{Service, TaskState, UpdateState};
use crate::state::store::{Change, Delta};
use crate::swarm::TaskObstacle;
use crate::swarm::cause_log::{CauseEntry, NodeRepair, ShutdownReason, SpecEvent, TaskEvent};

/// An event joins the previous turning point if it follows that point's last event within this time.
const GAP_MAX_NS: u64 = 400 * MILLISECOND;
/// A failure or a command joins the previous turning point only within this shorter time, which covers the commands of
/// one typed line.
const STEP_GAP_MAX_NS: u64 = 5 * MILLISECOND;
/// A turning point covers at most this much time.
const SPAN_MAX_NS: u64 = SECOND;
/// A turning point has at most this many sentences.
const SENTENCE_COUNT_MAX: usize = 3;
/// After this many failures in a row, a slot counts as being in a restart loop, and further restarts are not narrated.
const ROUND_COUNT_MAX: usize = 2;

/// A moment at which the course of a run changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TurningPoint {
    /// The time of the last event that this turning point covers.
    pub at_ns: SimTime,
    /// What has happened, the most important first.
    pub sentences: Vec<Message>,
    /// The numbers of the nodes that the sentences are about.
    pub nodes: Vec<u32>,
    /// The numbers of the tasks that the sentences are about.
    pub tasks: Vec<u32>,
}

/// The kinds of events, in the order in which a turning point names them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum NarratedKind<'s> {
    Trigger(TriggerKind<'s>),
    Healed,
    EngineStarted,
    Thawed,
    Activated,
    Joined,
    QuorumLost,
    LeaderLost,
    Elected,
    Refused(&'s str),
    MarkedReady,
    Created,
    Removed,
    UpdateBegan,
    RollbackBegan,
    UpdatePaused,
    UpdateCompleted,
    RollbackCompleted,
    Started,
    Replaced,
    /// An outage or a quorum loss has ended, or data was lost. Holds the index of the message that explains it.
    Chain(usize),
    Listening,
    GivenUp,
    ToldToStop,
    ReportedLate,
}

struct NarratedEvent<'s> {
    at: SimTime,
    kind: NarratedKind<'s>,
    /// The name of the node, the service or the task, or the command that has failed.
    subject: String,
    node: Option<NodeId>,
    task: Option<TaskId>,
    causes: Vec<Trigger<'s>>,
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

/// Returns the turning points of a run so far, in order of time. A run without a trace has none.
pub fn turning_points(simulation: &Simulation) -> Vec<TurningPoint> {
    let swarm = simulation.swarm();
    let mut past = SwarmPast::of(swarm);
    // Add the names of jobs, which `past` lacks because it names only services that can have an outage. A job's name is
    // in the store, or in the trace if the job was removed.
    let recorded = simulation.records().iter().filter_map(|it| match &it.what {
        RecordKind::Change(Change::Service(Delta::Deleted(service))) => Some(service),
        _ => None,
    });
    for service in swarm.kernel.store.services().chain(recorded) {
        past.names
            .entry(service.id)
            .or_insert_with(|| service.name().into());
    }
    let mut events: Vec<_> = swarm
        .causes
        .entries()
        .filter_map(|(at, entry)| past.event_of_entry(*at, entry))
        .collect();
    events.extend(simulation.records().iter().filter_map(event_of_record));
    for tasks in past.services.values().flat_map(|it| it.slots.values()) {
        past.add_events_of_slot(tasks, &mut events);
    }
    let mut chains = Vec::new();
    let times: BTreeSet<SimTime> = events.iter().map(|it| it.at).collect_tree();
    for chain in super::of(simulation) {
        let at = chain.from_ns + chain.lasting_ns;
        let is_narrated = match chain.effect {
            EffectKind::Data => true,
            EffectKind::Quorum => chain.is_over,
            // Leave out the outages in the later rounds of a restart loop, whose events are left out too.
            EffectKind::Outage => {
                let around = SimTime(at.0.saturating_sub(GAP_MAX_NS))..=at + GAP_MAX_NS;
                chain.is_over && times.range(around).next().is_some()
            }
            _ => false,
        };
        if is_narrated {
            events.push(NarratedEvent::new(
                at,
                NarratedKind::Chain(chains.len()),
                "",
            ));
            chains.push(chain.message);
        }
    }
    events.order_by_key(|it| it.at);
    let (mut points, mut rest) = (Vec::new(), &mut events[..]);
    while let Some(from) = rest.first().map(|it| it.at) {
        let mut is_down = false;
        let close = rest.windows(2).take_while(|pair| {
            let gap_ns = pair[1].at.since(pair[0].at);
            is_down |= pair[0].kind == NarratedKind::Trigger(TriggerKind::MarkedDown);
            // An event that can undo earlier ones starts a new turning point, so that the playground still shows their
            // effect.
            let gap_max_ns = match pair[1].kind {
                NarratedKind::MarkedReady | NarratedKind::EngineStarted | NarratedKind::Healed
                    if is_down =>
                {
                    0
                }
                NarratedKind::Trigger(TriggerKind::Node(_) | TriggerKind::Spec(_))
                | NarratedKind::Activated
                | NarratedKind::Thawed
                | NarratedKind::Removed => STEP_GAP_MAX_NS,
                _ => GAP_MAX_NS,
            };
            gap_ns <= gap_max_ns && pair[1].at.since(from) <= SPAN_MAX_NS
        });
        let count = 1 + close.count();
        let (group, later) = rest.split_at_mut(count);
        points.push(past.turning_point(group, &chains));
        rest = later;
    }
    points
}

/// Returns the event for a node that joins, or a service that is created, removed or changes its update state. These
/// are only in the trace, not in the cause log.
fn event_of_record<'s>(record: &Record) -> Option<NarratedEvent<'s>> {
    let state = |it: &Service| it.update_status.as_ref().map(|it| it.state);
    match &record.what {
        RecordKind::Change(Change::Node(Delta::Created(node))) if record.at > SimTime::ZERO => {
            Some(NarratedEvent {
                node: Some(node.id),
                ..NarratedEvent::new(record.at, NarratedKind::Joined, node.hostname())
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

impl<'s> SwarmPast<'s> {
    /// Returns the event to narrate for a cause log entry about a node, a service or the managers, if there is one.
    fn event_of_entry(&self, at: SimTime, entry: &'s CauseEntry) -> Option<NarratedEvent<'s>> {
        use NarratedKind as Kind;
        let mut causes = Vec::new();
        let (kind, node) = match *entry {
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
            // Do not narrate the entries at time zero, which only set up the scenario's initial swarm.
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
                // Do not narrate an election for the first leader, which founded the swarm, or for one that is replaced
                // at once.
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
                ..
            } => {
                let shown = within_sentence(&self.swarm.kernel.mask.text(command));
                return Some(NarratedEvent {
                    node: Some(node),
                    ..NarratedEvent::new(at, Kind::Refused(command), &shown)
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

    fn add_events_of_slot(&self, tasks: &[TaskPast<'s>], events: &mut Vec<NarratedEvent<'s>>) {
        let mut round_count = 0;
        for (index, life) in tasks.iter().enumerate() {
            // A job that runs again replaces no task.
            let old = tasks[..index]
                .last()
                .filter(|it| it.task.job_iteration == life.task.job_iteration)
                .filter(|it| !matches!(it.unwanted(), Some((_, ShutdownReason::ScaledDown))));
            let causes = old.map_or_else(Vec::new, |it| self.why_given_up(it));
            let is_retry = old.is_some_and(|it| it.task.spec_version == life.task.spec_version)
                && causes.iter().any(Trigger::is_failure);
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
                        NarratedKind::Started | NarratedKind::Replaced | NarratedKind::ReportedLate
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

    /// Merges events, which must be sorted by time, into one turning point.
    fn turning_point(&self, events: &mut [NarratedEvent<'s>], chains: &[Message]) -> TurningPoint {
        let (from, at_ns) = (events[0].at, events[events.len() - 1].at);
        // Sort the events by importance, but name the creation of a service first, since nothing can precede it.
        // What happens to a node comes before what follows for its tasks.
        events.order_by(|a, b| natural(&a.subject, &b.subject));
        events.order_by_key(|it| {
            let is_of_node = matches!(
                it.kind,
                NarratedKind::Trigger(TriggerKind::Node(_) | TriggerKind::MarkedDown)
            );
            (it.kind != NarratedKind::Created, !is_of_node, it.kind)
        });
        let has =
            |is_meant: fn(NarratedKind<'_>) -> bool| events.iter().any(|it| is_meant(it.kind));
        let lacks_quorum = has(|it| it == NarratedKind::QuorumLost);
        // Add at most one "because" clause to a turning point, and none if it has a chain of causes, which already
        // gives a reason.
        let mut has_reason = has(|it| matches!(it, NarratedKind::Chain(_)));
        let groups = events
            .chunk_by(|a, b| a.kind == b.kind)
            .filter(|it| !(lacks_quorum && it[0].kind == NarratedKind::LeaderLost));
        let mut point = TurningPoint {
            at_ns,
            sentences: Vec::new(),
            nodes: Vec::new(),
            tasks: Vec::new(),
        };
        for group in groups.take(SENTENCE_COUNT_MAX) {
            let nodes: FlatSet<NodeId> = group.iter().filter_map(|it| it.node).collect();
            // The nodes are in the order of the subjects, because readers pair the two lists.
            let hostnames = distinct(
                group
                    .iter()
                    .filter(|it| it.node.is_some())
                    .map(|it| self.hostname(it.node)),
            );
            let subjects = distinct(group.iter().map(|it| it.subject.as_str()));
            let mut sentence = group[0].kind.message(&subjects, &hostnames, chains);
            let causes: Vec<_> = group.iter().flat_map(|it| it.causes.clone()).collect();
            if !has_reason
                && causes.iter().any(|it| it.at < from)
                && let Some(reason) = reason(&merged(causes))
            {
                (sentence, has_reason) = (cause::because(sentence, reason), true);
            }
            point
                .sentences
                .push(sentence.masked(&self.swarm.kernel.mask));
            point.nodes.extend(nodes.iter().map(|it| it.0));
            point
                .tasks
                .extend(group.iter().filter_map(|it| Some(it.task?.0)));
        }
        point
    }
}

/// Returns how to narrate a task's event, or `None` for an intermediate step such as being assigned to a node.
fn kind_of<'s>(
    life: &TaskPast<'s>,
    at: SimTime,
    event: &'s TaskEvent,
    is_replacement: bool,
) -> Option<NarratedKind<'s>> {
    use NarratedKind as Kind;
    Some(match event {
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
        TaskEvent::Ended(TaskState::Failed, _) if life.given_up_at()? < at => Kind::ReportedLate,
        TaskEvent::Ended(TaskState::Failed | TaskState::Rejected, error) => {
            Kind::Trigger(TriggerKind::Failed(error.as_str()))
        }
        TaskEvent::Ended(TaskState::Complete, _) => Kind::Trigger(TriggerKind::Exited(0)),
        _ => return None,
    })
}

/// Returns the names in their order, each once.
fn distinct<'n>(names: impl Iterator<Item = &'n str>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    names
        .filter(|it| seen.insert(*it))
        .map(str::to_owned)
        .collect()
}

impl NarratedKind<'_> {
    fn message(self, subjects: &[String], nodes: &[String], chains: &[Message]) -> Message {
        match self {
            // Say only that the nodes were marked down. The usual message for this event says that they found no
            // manager, which is wrong for nodes that have failed.
            Self::Trigger(TriggerKind::MarkedDown) => {
                message::happened(cause::marked_down(subjects))
            }
            Self::Trigger(kind) => message::happened(kind.message(subjects)),
            Self::Healed => message::healed(),
            Self::EngineStarted => message::engine_started(nodes),
            Self::Thawed => message::thawed(nodes),
            Self::Activated => message::activated(nodes),
            Self::Joined => message::joined(nodes),
            Self::QuorumLost => message::quorum_lost(),
            Self::LeaderLost => message::leader_lost(),
            Self::Elected => message::elected(nodes),
            Self::Refused(_) => message::refused(CommandLine::typed(&subjects[0]), nodes),
            Self::MarkedReady => message::marked_ready(nodes),
            Self::Created => message::created(subjects),
            Self::Removed => message::removed(subjects),
            Self::UpdateBegan => message::update_began(subjects),
            Self::RollbackBegan => message::rollback_began(subjects),
            Self::UpdatePaused => message::update_paused(subjects),
            Self::UpdateCompleted => message::update_completed(subjects),
            Self::RollbackCompleted => message::rollback_completed(subjects),
            Self::Started => message::started(subjects, nodes),
            Self::Replaced => message::replaced(subjects, nodes),
            Self::Chain(index) => chains[index].clone(),
            Self::Listening => message::listening(subjects),
            Self::GivenUp => message::given_up(subjects),
            Self::ToldToStop => message::told_to_stop(subjects),
            Self::ReportedLate => message::reported_late(subjects, nodes),
        }
    }
}
