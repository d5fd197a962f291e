//! `docker swarm join-token` and `docker swarm unlock-key` (docker/cli
//! `cli/command/swarm/{join_token,unlock_key}.go`).

use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::state::model::NodeRole;

/// `docker swarm join-token`
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SwarmJoinToken {
    /// The role of the nodes that join with it.
    pub role: NodeRole,
    /// Replace it with a new one.
    pub rotate: bool,
    /// Print nothing else.
    pub quiet: bool,
}

impl SwarmJoinToken {
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        let word = matches.args.first().map_or("", String::as_str);
        let role = NodeRole::parse(word)
            .ok_or_else(|| CommandOutput::refused(format!("unknown role {word}")))?;
        Ok(Self {
            role,
            rotate: matches.flag("rotate"),
            quiet: matches.flag("quiet"),
        })
    }
}

/// `docker swarm unlock-key`
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SwarmUnlockKey {
    /// Replace it with a new one.
    pub rotate: bool,
    /// Print nothing else.
    pub quiet: bool,
}

impl SwarmUnlockKey {
    pub(super) fn read(matches: &Matches) -> Self {
        Self {
            rotate: matches.flag("rotate"),
            quiet: matches.flag("quiet"),
        }
    }
}
