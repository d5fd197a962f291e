//! The parsed commands of `docker swarm`.
//!
//! Upstream: docker/cli `cli/command/swarm`.

mod ca;
mod init;
mod join;
mod settings;
mod tokens;
mod update;

pub(crate) use ca::SwarmCa;
pub(crate) use init::SwarmInit;
pub(crate) use join::{SwarmJoin, SwarmLeave};
pub(crate) use settings::SwarmSettings;
pub(crate) use tokens::{SwarmJoinToken, SwarmUnlockKey};
pub(crate) use update::SwarmUpdate;

use super::CommandOutput;
use super::flags::Matches;
use super::tree::ROOT;
use crate::state::model::Availability;

/// A command of `docker swarm`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SwarmCommand {
    Ca(SwarmCa),
    Init(SwarmInit),
    Join(SwarmJoin),
    JoinToken(SwarmJoinToken),
    Leave(SwarmLeave),
    Unlock,
    UnlockKey(SwarmUnlockKey),
    Update(SwarmUpdate),
}

impl SwarmCommand {
    /// Parses the flags of a command.
    pub(super) fn read(name: &str, matches: &Matches) -> Result<Self, CommandOutput> {
        Ok(match name {
            "ca" => Self::Ca(SwarmCa::read(matches)),
            "init" => Self::Init(SwarmInit::read(matches)?),
            "join" => Self::Join(SwarmJoin::read(matches)?),
            "join-token" => Self::JoinToken(SwarmJoinToken::read(matches)?),
            "leave" => Self::Leave(SwarmLeave::read(matches)),
            "unlock-key" => Self::UnlockKey(SwarmUnlockKey::read(matches)),
            "update" => Self::Update(SwarmUpdate::read(matches)?),
            _ => Self::Unlock,
        })
    }
}

/// The help of a command of the group.
fn help_of(name: &str) -> String {
    let group = ROOT.child(ROOT.name, "swarm");
    let command = group.and_then(|group| group.child("docker swarm", name));
    let path = format!("docker swarm {name}");
    command.map_or_else(String::new, |command| command.help(&path))
}

/// The availability of the new node, if given.
fn availability(matches: &Matches) -> Result<Option<Availability>, CommandOutput> {
    let Some(word) = matches.text("availability") else {
        return Ok(None);
    };
    match Availability::parse(&word.to_lowercase()) {
        Some(availability) => Ok(Some(availability)),
        None => Err(CommandOutput::refused(format!(
            "invalid availability {word:?}, only active, pause and drain are supported"
        ))),
    }
}

#[cfg(test)]
mod tests;
