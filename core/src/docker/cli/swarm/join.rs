//! `docker swarm join` and `docker swarm leave` (docker/cli `cli/command/swarm/{join,leave}.go`).

use super::availability;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::state::model::Availability;

/// `docker swarm join`
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SwarmJoin {
    /// The address of a manager, as typed.
    pub remote: String,
    /// The token; empty if none was given.
    pub token: String,
    /// Whether the node takes tasks.
    pub availability: Option<Availability>,
    /// The listen address, as typed.
    pub listen_addr: Option<String>,
    /// The advertised address, as typed.
    pub advertise_addr: Option<String>,
    /// The data path address, as typed.
    pub data_path_addr: Option<String>,
}

impl SwarmJoin {
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        Ok(Self {
            remote: matches.args.first().cloned().unwrap_or_default(),
            token: matches.text_or_empty("token"),
            availability: availability(matches)?,
            listen_addr: matches.text("listen-addr"),
            advertise_addr: matches.text("advertise-addr"),
            data_path_addr: matches.text("data-path-addr"),
        })
    }
}

/// `docker swarm leave`
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SwarmLeave {
    /// Leave even if this breaks the swarm.
    pub force: bool,
}

impl SwarmLeave {
    pub(super) fn read(matches: &Matches) -> Self {
        Self {
            force: matches.flag("force"),
        }
    }
}
