//! `docker node ls` (docker/cli `cli/command/node/list.go`).

use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::docker::cli::print::Format;
use crate::docker::cli::values::ListFilter;

/// A list of nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeLs {
    /// The filters; several with the same key are alternatives.
    pub filters: Vec<ListFilter>,
    /// The output format.
    pub format: Format,
    /// Print only IDs.
    pub quiet: bool,
}

impl NodeLs {
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        Ok(Self {
            filters: matches.filters(),
            format: Format::of_list(matches)?,
            quiet: matches.flag("quiet"),
        })
    }
}
