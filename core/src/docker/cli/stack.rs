//! The parsed commands of `docker stack`.
//!
//! Upstream: docker/cli `cli/command/stack`.

use super::CommandOutput;
use super::flags::Matches;
use super::print::{Format, TaskListOptions};
use super::values::ListFilter;

pub(crate) use crate::state::model::LABEL_NAMESPACE;

/// A command of `docker stack`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StackCommand {
    Config(StackConfigPrint),
    Deploy(StackDeploy),
    Ls { format: Format },
    Ps(StackPs),
    Rm { stacks: Vec<String>, detach: bool },
    Services(StackServices),
}

/// `docker stack config`: stack files to merge and print.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StackConfigPrint {
    /// The files; later ones override earlier ones.
    pub files: Vec<String>,
    /// Do not replace variables.
    pub skips_interpolation: bool,
}

/// A stack to deploy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StackDeploy {
    /// The files; later ones override earlier ones.
    pub files: Vec<String>,
    /// The name of the stack.
    pub stack: String,
    /// Whether not to wait until the services have converged; absent without the flag.
    pub detach: Option<bool>,
    /// Remove services that are not in the files.
    pub prune: bool,
    /// Print no progress.
    pub quiet: bool,
    /// When to look up the digests of images: `always`, `changed` or `never`.
    pub resolve_image: String,
    /// Pass the login for the registry on to the nodes.
    pub with_registry_auth: bool,
}

/// A list of the tasks of a stack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StackPs {
    /// The stack.
    pub stack: String,
    /// The filters for tasks; several with the same key are alternatives.
    pub filters: Vec<ListFilter>,
    /// The output format.
    pub options: TaskListOptions,
}

/// A list of the services of a stack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StackServices {
    /// The stack.
    pub stack: String,
    /// The filters; several with the same key are alternatives.
    pub filters: Vec<ListFilter>,
    /// The output format.
    pub format: Format,
    /// Print only IDs.
    pub quiet: bool,
}

impl StackCommand {
    /// Parses the flags of a command.
    pub(super) fn read(name: &str, matches: &Matches) -> Result<Self, CommandOutput> {
        Ok(match name {
            "config" => Self::Config(StackConfigPrint {
                files: matches.texts("compose-file"),
                skips_interpolation: matches.flag("skip-interpolation"),
            }),
            "deploy" => Self::Deploy(StackDeploy {
                stack: stack_name(matches)?,
                files: matches.texts("compose-file"),
                detach: matches.bool("detach"),
                prune: matches.flag("prune"),
                quiet: matches.flag("quiet"),
                with_registry_auth: matches.flag("with-registry-auth"),
                resolve_image: matches
                    .text("resolve-image")
                    .unwrap_or_else(|| "always".to_owned()),
            }),
            "ls" => Self::Ls {
                format: Format::of_list(matches)?,
            },
            "ps" => Self::Ps(StackPs {
                stack: stack_name(matches)?,
                filters: matches.filters(),
                options: TaskListOptions::read(matches)?,
            }),
            "rm" => {
                matches.args.iter().try_for_each(|name| check_name(name))?;
                Self::Rm {
                    stacks: matches.args.clone(),
                    detach: matches.bool("detach").unwrap_or(true),
                }
            }
            "services" => Self::Services(StackServices {
                stack: stack_name(matches)?,
                filters: matches.filters(),
                format: Format::of_list(matches)?,
                quiet: matches.flag("quiet"),
            }),
            _ => unreachable!("the tree has no other command"),
        })
    }
}

fn stack_name(matches: &Matches) -> Result<String, CommandOutput> {
    let name = matches.args.first().cloned().unwrap_or_default();
    check_name(&name)?;
    Ok(name)
}

/// Refuses a name of only blanks and quotes. Other invalid names are refused later, by the engine.
fn check_name(name: &str) -> Result<(), CommandOutput> {
    if name.trim_matches([' ', '"', '\'']).is_empty() {
        return Err(CommandOutput::refused(format!(
            "invalid stack name: {name:?}"
        )));
    }
    Ok(())
}
