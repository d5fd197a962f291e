//! The parsed commands of `docker service`.
//!
//! Upstream: docker/cli `cli/command/service`. `spec` has the flags that `create` and `update`
//! share.

mod change;
mod create;
mod inspect;
mod logs;
mod ls;
mod ps;
mod rm;
mod rollback;
mod scale;
mod spec;
mod update;

pub(crate) use change::ServiceFlags;
pub(crate) use create::ServiceCreate;
pub(crate) use inspect::ServiceInspect;
pub(crate) use logs::ServiceLogs;
pub(crate) use ls::ServiceLs;
pub(crate) use ps::ServicePs;
pub(crate) use rm::ServiceRm;
pub(crate) use rollback::ServiceRollback;
pub(crate) use scale::{ServiceScale, scaled};
pub(super) use spec::apply_health_flags;
pub(super) use spec::key_values;
pub(crate) use update::ServiceUpdate;

use super::CommandOutput;
use super::flags::Matches;

/// A command of `docker service`.
#[derive(Clone, Debug, PartialEq)]
pub enum ServiceCommand {
    Create(Box<ServiceCreate>),
    Inspect(ServiceInspect),
    Logs(ServiceLogs),
    Ls(ServiceLs),
    Ps(ServicePs),
    Rm(ServiceRm),
    Rollback(ServiceRollback),
    Scale(ServiceScale),
    Update(ServiceUpdate),
}

impl ServiceCommand {
    /// Parses the flags of a command.
    pub(super) fn read(name: &str, matches: &Matches) -> Result<Self, CommandOutput> {
        check_swap(name, matches)?;
        Ok(match name {
            "create" => Self::Create(Box::new(ServiceCreate::read(matches)?)),
            "inspect" => Self::Inspect(ServiceInspect::read(matches)?),
            "logs" => Self::Logs(ServiceLogs::read(matches)),
            "ls" => Self::Ls(ServiceLs::read(matches)?),
            "ps" => Self::Ps(ServicePs::read(matches)?),
            "rm" => Self::Rm(ServiceRm::read(matches)),
            "rollback" => Self::Rollback(ServiceRollback::read(matches)),
            "scale" => Self::Scale(ServiceScale::read(matches)?),
            "update" => Self::Update(ServiceUpdate::read(matches)),
            _ => unreachable!("the tree has no other command"),
        })
    }
}

/// Validates `--memory-swap` and `--memory-swappiness`. Nothing swaps in the simulation, so they
/// are not stored.
fn check_swap(command: &str, matches: &Matches) -> Result<(), CommandOutput> {
    let Some(flag) = matches.names().find(|name| name.starts_with("memory-swap")) else {
        return Ok(());
    };
    if command == "update" {
        return Err(CommandOutput::not_simulated(format!(
            "docker service update --{flag} is not simulated; like --force, it replaces the tasks"
        )));
    }

    // -1 means unlimited swap.
    if let Some(text) = matches.text("memory-swap").filter(|it| it != "-1") {
        super::values::read(super::flags::FlagKind::Bytes, &text).map_err(|why| {
            CommandOutput::refused(format!(
                "invalid argument {text:?} for \"--memory-swap\" flag: {why}"
            ))
        })?;
        if !matches.changed("limit-memory") {
            return Err(CommandOutput::refused("--memory-swap needs --limit-memory"));
        }
    }

    match matches.int("memory-swappiness") {
        None | Some(-1..=100) => Ok(()),
        Some(value) => Err(CommandOutput::refused(format!(
            "invalid memory swappiness {value}: the range is 0 to 100"
        ))),
    }
}

#[cfg(test)]
mod tests;
