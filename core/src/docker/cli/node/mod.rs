//! The parsed commands of `docker node`.
//!
//! Upstream: docker/cli `cli/command/node`.

mod inspect;
mod ls;
mod ps;
mod rm;
mod role;
mod update;

pub(crate) use inspect::NodeInspect;
pub(crate) use ls::NodeLs;
pub(crate) use ps::NodePs;
pub(crate) use rm::NodeRm;
pub(crate) use role::NodeRoleChange;
pub(crate) use update::NodeUpdate;

use super::CommandOutput;
use super::flags::Matches;
use crate::state::model::NodeRole;

/// A command of `docker node`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeCommand {
    Demote(NodeRoleChange),
    Inspect(NodeInspect),
    Ls(NodeLs),
    Promote(NodeRoleChange),
    Ps(NodePs),
    Rm(NodeRm),
    Update(NodeUpdate),
}

impl NodeCommand {
    /// Parses the flags of a command.
    pub(super) fn read(name: &str, matches: &Matches) -> Result<Self, CommandOutput> {
        Ok(match name {
            "demote" => Self::Demote(NodeRoleChange::read(NodeRole::Worker, matches)),
            "inspect" => Self::Inspect(NodeInspect::read(matches)?),
            "ls" => Self::Ls(NodeLs::read(matches)?),
            "promote" => Self::Promote(NodeRoleChange::read(NodeRole::Manager, matches)),
            "ps" => Self::Ps(NodePs::read(matches)?),
            "rm" => Self::Rm(NodeRm::read(matches)),
            "update" => Self::Update(NodeUpdate::read(matches)),
            _ => unreachable!("the tree has no other command"),
        })
    }
}

#[cfg(test)]
mod tests;
