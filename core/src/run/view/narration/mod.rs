//! Divides a run into the stops of the playground's narrator, such as a crash, a vote or a choice
//! of the scheduler.
//!
//! `events` picks the moments to mention. Events that follow each other closely make one stop,
//! which has the time of the last. `sentences` words it in the past tense, so that it stays true
//! until the next one. `elections` has the votes, and `wires` the messages to draw.

mod elections;
mod events;
mod sentences;
mod wires;

use serde::Serialize;

pub(crate) use elections::VoteTally;
pub(crate) use wires::WireMessage;
pub use wires::WireMessageKind;

use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::run::cause::triggers::TriggerKind;
use crate::run::moments::RunMoments;
use crate::run::report::finding::causes;
use crate::run::report::rules::{StatedRule, SwarmRule};
use crate::run::simulation::Simulation;
use crate::state::message::Message;
use crate::swarm::cause_log::NodeSetback;
use elections::PastCampaign;
use events::{NarratedEvent, NarratedKind};
use sentences::StopWriter;

/// An event joins the previous stop if it follows that stop's last event within this time.
const GAP_MAX_NS: u64 = 400 * MILLISECOND;
/// A failure or a command joins the previous stop only within this shorter time, which covers the
/// commands of one typed line.
const STEP_GAP_MAX_NS: u64 = 5 * MILLISECOND;
/// A stop covers at most this much time.
const SPAN_MAX_NS: u64 = SECOND;

/// What the playground says and draws about a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Narration {
    /// The stops, in order of time. No two have the same.
    pub stops: Vec<NarratorStop>,
    /// Each assignment and each message of an election, in order of time. That includes the later
    /// rounds of restart loops and of failed elections, which have no stops.
    pub messages: Vec<WireMessage>,
}

/// A moment at which the playground stops, with one sentence and at most one scene.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct NarratorStop {
    /// The time of the first event that the stop covers.
    pub from_ns: SimTime,
    /// The time of the last event that the stop covers.
    pub at_ns: SimTime,
    /// What has happened, in about 15 words.
    pub headline: Message,
    /// The rule of Swarm behind the headline, if one fits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rule: Option<StatedRule>,
    /// What has happened and why, the most important first.
    pub details: Vec<Message>,
    /// The numbers of the nodes that the details are about.
    pub nodes: Vec<u32>,
    /// The numbers of the tasks that the details are about.
    pub tasks: Vec<u32>,
    /// What the managers have just done, if it is more than a change of state.
    pub scene: Option<StopScene>,
    /// The number of the task whose verdicts stand for the scheduler's decisions at this stop. Only
    /// a placement has one: the assignments that a leader makes at the moment of its victory cannot
    /// be explained.
    pub explained_task: Option<u32>,
    /// The votes of the candidates that the stop is about.
    pub tallies: Vec<VoteTally>,
}

/// A step of the managers that gets a stop of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum StopScene {
    /// The scheduler has assigned tasks, or has found no node for them.
    Placement,
    /// A candidate has asked for votes.
    Campaign,
    /// Votes have arrived.
    Votes,
    /// A manager has become the leader.
    Victory,
}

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

/// Returns the narration of a run so far. That of a run without a trace is empty.
pub fn narration(simulation: &Simulation) -> Narration {
    narrate(simulation, |_| true)
}

fn narrate(simulation: &Simulation, includes: fn(NarratedKind<'_>) -> bool) -> Narration {
    let logged_run = simulation.with_log_details();
    let moments = &RunMoments::new(&logged_run);
    let chains = &causes::of(simulation);
    let campaigns = &PastCampaign::list(moments);

    let mut events = events::list(moments, chains, campaigns);
    events.retain(|it| includes(it.kind));

    let writer = StopWriter {
        past: &moments.past,
        chains,
        campaigns,
    };
    let mut stops = Vec::new();
    let mut remaining = &mut events[..];
    while !remaining.is_empty() {
        let (group, later) = remaining.split_at_mut(stop_length(remaining));
        stops.push(writer.write_stop(group));
        remaining = later;
    }

    Narration {
        stops,
        messages: wires::list(moments, campaigns),
    }
}

/// Returns the turning points of a run so far, in order of time. They are the stops of its
/// [`narration`], without the assignments and the votes.
pub fn turning_points(simulation: &Simulation) -> Vec<TurningPoint> {
    use NarratedKind::{Assigned, Campaigned, Voted};

    let narration = narrate(simulation, |kind| {
        !matches!(kind, Assigned | Campaigned | Voted { .. })
    });
    narration
        .stops
        .into_iter()
        .map(|stop| TurningPoint {
            at_ns: stop.at_ns,
            sentences: stop.details,
            nodes: stop.nodes,
            tasks: stop.tasks,
        })
        .collect()
}

/// Returns how many of the events belong to the first stop. The events of one moment are never
/// divided.
fn stop_length(events: &[NarratedEvent<'_>]) -> usize {
    let mut length = 0;
    let mut scene = None;
    let mut marks_node_down = false;

    for moment in events.chunk_by(|a, b| a.at == b.at) {
        if let Some(last) = events[..length].last() {
            let gap_ns = moment[0].at.since(last.at);
            let is_too_late = moment
                .iter()
                .any(|event| gap_ns > event.kind.gap_max_ns(marks_node_down));
            let is_stop_full = moment[0].at.since(events[0].at) > SPAN_MAX_NS;
            if scene_of(moment) != scene || is_too_late || is_stop_full {
                break;
            }
        }

        marks_node_down |= moment
            .iter()
            .any(|it| it.kind == NarratedKind::Trigger(TriggerKind::MarkedDown));
        length += moment.len();
        scene = scene_of(moment);
    }
    length
}

fn scene_of(events: &[NarratedEvent<'_>]) -> Option<StopScene> {
    events.iter().filter_map(|it| it.kind.scene()).max()
}

impl NarratedKind<'_> {
    const fn scene(self) -> Option<StopScene> {
        Some(match self {
            Self::Assigned | Self::Trigger(TriggerKind::Unplaced(_)) => StopScene::Placement,
            Self::Campaigned => StopScene::Campaign,
            Self::Voted { .. } => StopScene::Votes,
            Self::Elected => StopScene::Victory,
            _ => return None,
        })
    }

    const fn rule(self) -> Option<SwarmRule> {
        Some(match self {
            Self::QuorumLost => SwarmRule::Quorum,
            Self::LeaderLost | Self::Refused(..) => SwarmRule::Election,
            Self::Voted { .. } | Self::Elected | Self::Campaigned => SwarmRule::Majority,
            Self::Trigger(TriggerKind::Node(NodeSetback::PowerLost)) => SwarmRule::Heartbeats,
            Self::Trigger(TriggerKind::Unplaced(_)) => SwarmRule::Pending,
            Self::UpdatePaused => SwarmRule::UpdatePauses,
            Self::Assigned => SwarmRule::Spread,
            Self::Replaced => SwarmRule::Replacement,
            Self::Activated => SwarmRule::NoRebalancing,
            _ => return None,
        })
    }

    /// Returns how closely such an event has to follow a stop to join it, which depends on whether
    /// that stop marks a node as down.
    const fn gap_max_ns(self, marks_node_down: bool) -> u64 {
        // An event that can undo earlier ones starts a new stop, so that the playground still shows
        // their effect.
        match self {
            Self::MarkedReady | Self::EngineStarted | Self::Healed if marks_node_down => 0,
            Self::Trigger(TriggerKind::Node(_) | TriggerKind::Spec(_))
            | Self::Activated
            | Self::Promoted
            | Self::Demoted
            | Self::Relabelled
            | Self::Thawed
            | Self::Removed => STEP_GAP_MAX_NS,
            _ => GAP_MAX_NS,
        }
    }
}
