//! The parsed commands of `docker network`.
//!
//! Upstream: docker/cli `cli/command/network`.
//!
//! `connect` and `disconnect` are in [`super::container`], `prune` is in [`super::disk`].

mod create;
#[cfg(test)]
mod tests;

pub(crate) use create::{NetworkCreate, check_ranges};

use super::CommandOutput;
use super::flags::Matches;
use super::print::{Format, InspectFormat};
use super::values::ListFilter;

/// A command of `docker network`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NetworkCommand {
    Create(NetworkCreate),
    Inspect(NetworkInspect),
    Ls(NetworkLs),
    Rm(NetworkRm),
}

/// `docker network inspect`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NetworkInspect {
    /// The networks as they were typed.
    pub networks: Vec<String>,
    /// The output format.
    pub format: InspectFormat,
    /// `--verbose`: also the services of the network.
    pub verbose: bool,
}

/// A list of networks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NetworkLs {
    /// The filters; several with the same key are alternatives.
    pub filters: Vec<ListFilter>,
    /// The output format.
    pub format: Format,
    /// Print only IDs.
    pub quiet: bool,
    /// Print full IDs.
    pub no_trunc: bool,
}

/// Networks to remove.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NetworkRm {
    /// The networks as they were typed.
    pub networks: Vec<String>,
    /// Ignore networks that do not exist.
    pub force: bool,
}

impl NetworkCommand {
    /// Parses the flags of a command; `None` for a command that is not simulated.
    pub(super) fn read(name: &str, matches: &Matches) -> Result<Option<Self>, CommandOutput> {
        Ok(Some(match name {
            "create" => Self::Create(NetworkCreate::read(matches)?),
            "inspect" => Self::Inspect(NetworkInspect {
                networks: matches.args.clone(),
                format: InspectFormat::read(matches)?,
                verbose: matches.flag("verbose"),
            }),
            "ls" => Self::Ls(NetworkLs {
                filters: matches.filters(),
                format: Format::of_list(matches)?,
                quiet: matches.flag("quiet"),
                no_trunc: matches.flag("no-trunc"),
            }),
            "rm" => Self::Rm(NetworkRm {
                networks: matches.args.clone(),
                force: matches.flag("force"),
            }),
            _ => return Ok(None),
        }))
    }
}
