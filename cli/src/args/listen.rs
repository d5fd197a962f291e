//! The option `--listen` of the commands that are servers.

use std::net::{IpAddr, Ipv4Addr};

use clap::Args;

#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct Listen {
    /// IP address to listen on, such as 0.0.0.0 in a container
    #[arg(long = "listen", id = "listen", value_name = "ADDRESS", default_value_t = Ipv4Addr::LOCALHOST.into())]
    pub(crate) address: IpAddr,
}
