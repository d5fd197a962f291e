//! `docker swarm update` (docker/cli `cli/command/swarm/update.go`).

use super::{SwarmSettings, help_of};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;

/// `docker swarm update`
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SwarmUpdate {
    /// The settings that change.
    pub settings: SwarmSettings,
}

impl SwarmUpdate {
    /// Without flags, the help is printed with exit code 0.
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        if matches.is_empty() {
            return Err(CommandOutput::printed(help_of("update")));
        }
        Ok(Self {
            settings: SwarmSettings::read(matches),
        })
    }
}
