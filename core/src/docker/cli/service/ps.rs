//! `docker service ps` (docker/cli `cli/command/service/ps.go`).

use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::docker::cli::print::TaskListOptions;
use crate::docker::cli::values::ListFilter;

/// A list of the tasks of services.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServicePs {
    /// The services as they were typed.
    pub services: Vec<String>,
    /// The filters for tasks; several with the same key are alternatives.
    pub filters: Vec<ListFilter>,
    /// The output format.
    pub options: TaskListOptions,
}

impl ServicePs {
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        let mut options = TaskListOptions::read(matches)?;
        // Unlike `node ps -q`, `service ps -q` prints full IDs.
        options.no_trunc |= options.quiet;
        Ok(Self {
            services: matches.args.clone(),
            filters: matches.filters(),
            options,
        })
    }
}
