//! `docker swarm init` (docker/cli `cli/command/swarm/init.go`).

use super::{SwarmSettings, availability};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::state::model::Availability;

/// A swarm to create.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SwarmInit {
    /// The swarm's settings.
    pub settings: SwarmSettings,
    /// Whether its first node takes tasks.
    pub availability: Option<Availability>,
    /// The listen address, as typed.
    pub listen_addr: Option<String>,
    /// The advertised address, as typed.
    pub advertise_addr: Option<String>,
    /// The data path address, as typed.
    pub data_path_addr: Option<String>,
    /// The port for overlay network traffic (VXLAN); 0 for the default.
    pub data_path_port: u64,
    /// Restart a swarm that has lost its quorum from the state of this manager.
    pub force_new_cluster: bool,
    /// The default address pools.
    pub address_pools: Vec<String>,
    /// The prefix length of their subnets, if given.
    pub mask_length: Option<u64>,
}

impl SwarmInit {
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        Ok(Self {
            availability: availability(matches)?,
            settings: SwarmSettings::read(matches),
            listen_addr: matches.text("listen-addr"),
            advertise_addr: matches.text("advertise-addr"),
            data_path_addr: matches.text("data-path-addr"),
            data_path_port: matches.uint("data-path-port").unwrap_or(0),
            force_new_cluster: matches.flag("force-new-cluster"),
            address_pools: matches.texts("default-addr-pool"),
            mask_length: matches.uint("default-addr-pool-mask-length"),
        })
    }
}
