//! `docker service ls` (docker/cli `cli/command/service/list.go`).

use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::docker::cli::print::Format;
use crate::docker::cli::values::ListFilter;

/// A list of services.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceLs {
    /// The filters; several with the same key are alternatives.
    pub filters: Vec<ListFilter>,
    /// The output format.
    pub format: Format,
    /// Print only IDs.
    pub quiet: bool,
}

impl ServiceLs {
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        Ok(Self {
            filters: matches.filters(),
            format: Format::of_list(matches)?,
            quiet: matches.flag("quiet"),
        })
    }
}
