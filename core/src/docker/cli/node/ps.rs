//! `docker node ps` (docker/cli `cli/command/node/ps.go`).

use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::docker::cli::print::TaskListOptions;
use crate::docker::cli::values::ListFilter;

/// A list of the tasks on nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodePs {
    /// The nodes as they were typed; `self` when none was.
    pub nodes: Vec<String>,
    /// The filters for tasks; several with the same key are alternatives.
    pub filters: Vec<ListFilter>,
    /// The output format.
    pub options: TaskListOptions,
}

impl NodePs {
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        let mut nodes = matches.args.clone();
        if nodes.is_empty() {
            nodes.push("self".to_owned());
        }
        Ok(Self {
            nodes,
            filters: matches.filters(),
            options: TaskListOptions::read(matches)?,
        })
    }
}
