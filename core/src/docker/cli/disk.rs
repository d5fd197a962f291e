//! `docker system df` and the `prune` commands (docker/cli `cli/command/*/prune.go`,
//! `system/df.go`).

use super::CommandOutput;
use super::flags::Matches;
use super::print::Format;
use super::values::ListFilter;

/// A command about the disk of an engine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DiskCommand {
    /// `docker system df`
    Usage(Format),
    /// `docker container prune` and the like.
    Prune(Prune),
}

/// A removal of what is not in use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prune {
    /// What is removed.
    pub kind: PruneKind,
    /// The conditions; all must hold.
    pub filters: Vec<ListFilter>,
    /// Also named volumes, or for the whole system also tagged images.
    pub all: bool,
    /// Do not ask.
    pub force: bool,
}

/// What a prune removes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PruneKind {
    Containers,
    Networks,
    Volumes,
    System { volumes: bool },
}

impl DiskCommand {
    pub(super) fn read(path: &[&str], matches: &Matches) -> Result<Self, CommandOutput> {
        let kind = match path {
            [_, "df"] if matches.flag("verbose") => {
                return Err(CommandOutput::not_simulated(
                    "docker system df --verbose is not simulated",
                ));
            }
            [_, "df"] => return Format::of_list(matches).map(Self::Usage),
            ["container", _] => PruneKind::Containers,
            ["network", _] => PruneKind::Networks,
            ["volume", _] => PruneKind::Volumes,
            _ => PruneKind::System {
                volumes: matches.flag("volumes"),
            },
        };
        Ok(Self::Prune(Prune {
            kind,
            filters: matches.filters(),
            all: matches.flag("all"),
            force: matches.flag("force"),
        }))
    }
}
