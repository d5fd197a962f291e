//! Which engine a command talks to (docker/cli `cli/command/cli.go`, `opts/hosts.go`).

use super::tree::ROOT;
use super::{CommandOutput, flags};
use crate::shell::Call;

/// The engine that the global flags or the environment name.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum EngineChoice {
    /// That of the machine on which the command runs.
    Local,
    Context(String),
    /// The name or IP address of a machine, and the whole address.
    Host {
        name: String,
        address: String,
    },
}

impl EngineChoice {
    pub(crate) fn of(call: &Call) -> Result<Self, CommandOutput> {
        let mistake = |text: &str| Err(CommandOutput::refused(text).as_mistake());
        let words = call
            .words
            .get(1..)
            .filter(|it| it.first().is_some_and(|word| word.starts_with('-')));
        let global = words
            .and_then(|words| flags::parse(&ROOT.flags, false, words).ok())
            .unwrap_or_default();
        let variable = |name| call.shell.exported(name).filter(|it| !it.is_empty());
        let context = |name: &str| {
            if name == "default" {
                Self::Local
            } else {
                Self::Context(name.to_owned())
            }
        };
        match (
            &global.texts("host")[..],
            global.text("context").filter(|it| !it.is_empty()),
        ) {
            ([_, ..], Some(_)) => {
                mistake("conflicting options: cannot specify both --host and --context")
            }
            ([_, _, ..], None) => mistake("Specify only one -H"),
            ([address], None) => Self::at(address),
            ([], Some(name)) if name != "default" => Ok(Self::Context(name)),
            ([], name) => match variable("DOCKER_HOST") {
                Some(address) => Self::at(address),
                None => Ok(name
                    .as_deref()
                    .or(variable("DOCKER_CONTEXT"))
                    .map_or(Self::Local, context)),
            },
        }
    }

    fn at(address: &str) -> Result<Self, CommandOutput> {
        let (scheme, rest) = address.split_once("://").unwrap_or(("tcp", address));
        let name = rest
            .rsplit('@')
            .next()
            .and_then(|it| it.split([':', '/']).next())
            .unwrap_or_default();
        match (scheme, name) {
            ("unix", _) if matches!(rest, "" | "/var/run/docker.sock" | "/run/docker.sock") => {
                Ok(Self::Local)
            }
            ("tcp" | "ssh", "" | "localhost" | "127.0.0.1") => Ok(Self::Local),
            ("tcp" | "ssh", name) => Ok(Self::Host {
                name: name.to_owned(),
                address: format!("{scheme}://{rest}"),
            }),
            ("unix" | "npipe" | "fd", _) => Err(CommandOutput::not_simulated(format!(
                "an engine at {address} is not simulated"
            ))),
            _ => Err(
                CommandOutput::refused(format!("invalid bind address format: {address}"))
                    .as_mistake(),
            ),
        }
    }
}
