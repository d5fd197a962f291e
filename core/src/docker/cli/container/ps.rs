//! `docker ps` (docker/cli `cli/command/container/list.go`).

use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::docker::cli::print::Format;
use crate::docker::cli::values::ListFilter;

/// A list of containers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContainerPs {
    /// Include containers that do not run.
    pub all: bool,
    /// The filters; several with the same key are alternatives.
    pub filters: Vec<ListFilter>,
    /// The output format.
    pub format: Format,
    /// `--last`: this many of the newest containers, in any state.
    pub last: Option<usize>,
    /// Do not truncate IDs, commands and images.
    pub no_trunc: bool,
    /// Print only IDs.
    pub quiet: bool,
}

impl ContainerPs {
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        if matches.flag("size") {
            return Err(CommandOutput::not_simulated(
                "docker ps --size is not simulated yet",
            ));
        }

        let last = match matches.int("last") {
            Some(count) if count > 0 => usize::try_from(count).ok(),
            _ => None,
        };
        Ok(Self {
            all: matches.flag("all"),
            filters: matches.filters(),
            format: Format::of_list(matches)?,
            last: last.or(matches.flag("latest").then_some(1)),
            no_trunc: matches.flag("no-trunc"),
            quiet: matches.flag("quiet"),
        })
    }
}
