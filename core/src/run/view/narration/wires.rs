//! Lists the messages that the playground draws between the nodes.

use serde::Serialize;

use super::elections::PastCampaign;
use crate::base::collections::StableSort as _;
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::run::moments::{MomentEvent, RunMoments, TaskTransition};

/// Something that a manager has sent to a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct WireMessage {
    /// When a vote or a refusal arrived, or when another message was decided on. The latter need
    /// not arrive.
    pub at_ns: SimTime,
    /// What the message says.
    pub kind: WireMessageKind,
    /// The number of the sender's node.
    pub from: u32,
    /// The number of the receiver's node. A leader can assign a task to its own node.
    pub to: u32,
    /// The number of the task that is assigned.
    pub task: Option<u32>,
}

/// What a message between two nodes says.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum WireMessageKind {
    /// The leader gives a node a task.
    Assignment,
    /// A candidate asks a manager for its vote.
    VoteRequest,
    /// A manager votes for a candidate.
    Vote,
    /// A manager refuses a candidate its vote.
    Refusal,
}

impl WireMessage {
    const fn new(at_ns: SimTime, kind: WireMessageKind, from: NodeId, to: NodeId) -> Self {
        Self {
            at_ns,
            kind,
            from: from.0,
            to: to.0,
            task: None,
        }
    }
}

/// Returns the messages in order of time.
pub(super) fn list(moments: &RunMoments<'_>, campaigns: &[PastCampaign<'_>]) -> Vec<WireMessage> {
    use WireMessageKind as Kind;

    let mut messages = assignments(moments);
    for campaign in campaigns {
        let candidate = campaign.candidate;
        for &other in campaign.others {
            let request = WireMessage::new(campaign.at, Kind::VoteRequest, candidate, other);
            messages.push(request);
        }
        for vote in &campaign.votes {
            let kind = if vote.is_granted {
                Kind::Vote
            } else {
                Kind::Refusal
            };
            messages.push(WireMessage::new(vote.at, kind, vote.voter, candidate));
        }
    }

    messages.order_by_key(|it| it.at_ns);
    messages
}

fn assignments(moments: &RunMoments<'_>) -> Vec<WireMessage> {
    // A new leader is noted at the end of an instant, which can be after its first assignments.
    let leaders: Vec<_> = moments
        .leader_changes()
        .filter_map(|(at, node)| Some((at, node?)))
        .collect();
    let leader_at = |at: SimTime| {
        let count = leaders.partition_point(|&(elected_at, _)| elected_at <= at);
        leaders[..count].last().map(|&(_, leader)| leader)
    };

    let mut messages = Vec::new();
    for moment in moments.list() {
        let at = moment.at;
        if let MomentEvent::Task(ref task, TaskTransition::Assigned) = moment.event
            && let Some(node) = task.listing.node
            && let Some(leader) = leader_at(at)
        {
            messages.push(WireMessage {
                task: Some(task.id().0),
                ..WireMessage::new(at, WireMessageKind::Assignment, leader, node)
            });
        }
    }
    messages
}
