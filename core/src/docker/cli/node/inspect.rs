//! `docker node inspect` (docker/cli `cli/command/node/inspect.go`).

use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::docker::cli::print::InspectFormat;

/// `docker node inspect`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeInspect {
    /// The nodes as typed; `self` is the node of the engine.
    pub nodes: Vec<String>,
    /// The output format.
    pub format: InspectFormat,
}

impl NodeInspect {
    pub(super) fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        Ok(Self {
            nodes: matches.args.clone(),
            format: InspectFormat::read_with_pretty(matches)?,
        })
    }
}
