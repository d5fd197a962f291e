//! The part that the event of a row has in the story of a run.

use super::entries::{ContainerTurn, TimetableEvent};
use crate::state::model::UpdateState;
use crate::swarm::TaskObstacle;

/// What a row is about, as far as a playback treats rows differently.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RowRole {
    /// Somebody does something to the swarm.
    Action,
    Harm,
    /// The scheduler finds no node, which is a harm too.
    NoNode,
    /// A harm or an update ends.
    Relief,
    /// A manager wins an election, which is a relief too.
    Victory,
    /// The managers notice something.
    Insight,
    Routine,
}

impl TimetableEvent<'_> {
    /// Returns `None` for a row that makes no sense without the others. Failed requests have none
    /// either, because a picture shows them only when they end.
    pub(super) const fn role(&self) -> Option<RowRole> {
        use UpdateState::{Completed, RollbackCompleted};

        Some(match self {
            Self::Step { .. } => RowRole::Action,
            Self::Leads => RowRole::Victory,
            Self::QuorumBack | Self::Update(Completed | RollbackCompleted) => RowRole::Relief,
            Self::QuorumLost { .. }
            | Self::LeaderLost
            | Self::MissesHeartbeats
            | Self::StaysOut(_)
            | Self::Update(_)
            | Self::DataLost(_) => RowRole::Harm,
            Self::MarkedDown | Self::ReadyAgain => RowRole::Insight,
            Self::Booted => RowRole::Routine,
            Self::Container(turn) => turn.role(),
            Self::RequestsFail
            | Self::Same(_)
            | Self::MoreChanges(_)
            | Self::LoopGoesOn
            | Self::Cut(_) => {
                return None;
            }
        })
    }
}

impl ContainerTurn<'_> {
    const fn role(self) -> RowRole {
        match self {
            Self::Pending(_) => RowRole::NoNode,
            Self::CeasesToServe(TaskObstacle::Unhealthy)
            | Self::StopsAsUnhealthy
            | Self::Evicted
            | Self::Exits(_)
            | Self::Rejected(_)
            | Self::FailsFor(..) => RowRole::Harm,
            Self::Starts { .. } | Self::Serves(_) | Self::CeasesToServe(_) | Self::Stops => {
                RowRole::Routine
            }
        }
    }
}
