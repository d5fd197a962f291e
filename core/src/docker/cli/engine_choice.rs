//! Which engine a command talks to (docker/cli `cli/command/cli.go`, `opts/hosts.go`).

use super::tree::ROOT;
use super::{CommandOutput, flags};
use crate::shell::Call;

/// The engine that the global flags or the environment name.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum EngineChoice {
    /// The engine of the machine on which the command runs.
    Local,
    Context(String),
    /// The name or IP address of a machine, and the whole address.
    Host {
        name: String,
        address: String,
    },
}

impl EngineChoice {
    pub(crate) fn from_call(call: &Call) -> Result<Self, CommandOutput> {
        let global_flags = match call.words.get(1..) {
            Some(words @ [first, ..]) if first.starts_with('-') => {
                flags::parse(&ROOT.flags, false, words).unwrap_or_default()
            }
            _ => flags::Matches::default(),
        };
        let hosts = global_flags.texts("host");
        let context = global_flags.text("context").filter(|it| !it.is_empty());

        match (hosts.as_slice(), context) {
            ([_, ..], Some(_)) => Err(mistake(
                "conflicting options: cannot specify both --host and --context",
            )),
            ([_, _, ..], None) => Err(mistake("Specify only one -H")),
            ([address], None) => Self::from_address(address),
            ([], Some(name)) if name != "default" => Ok(Self::Context(name)),
            ([], context) => Self::from_environment(call, context.as_deref()),
        }
    }

    /// `--context default` overrides `DOCKER_CONTEXT`, but not `DOCKER_HOST`.
    fn from_environment(call: &Call, context_flag: Option<&str>) -> Result<Self, CommandOutput> {
        let variable = |name| call.shell.exported(name).filter(|it| !it.is_empty());
        if let Some(address) = variable("DOCKER_HOST") {
            return Self::from_address(address);
        }

        Ok(match context_flag.or(variable("DOCKER_CONTEXT")) {
            None | Some("default") => Self::Local,
            Some(name) => Self::Context(name.to_owned()),
        })
    }

    fn from_address(address: &str) -> Result<Self, CommandOutput> {
        let (scheme, location) = address.split_once("://").unwrap_or(("tcp", address));
        let without_user = location.rsplit('@').next().unwrap_or_default();
        let name = without_user.split([':', '/']).next().unwrap_or_default();

        match (scheme, name) {
            ("unix", _) if matches!(location, "" | "/var/run/docker.sock" | "/run/docker.sock") => {
                Ok(Self::Local)
            }
            ("tcp" | "ssh", "" | "localhost" | "127.0.0.1") => Ok(Self::Local),
            ("tcp" | "ssh", name) => Ok(Self::Host {
                name: name.to_owned(),
                address: format!("{scheme}://{location}"),
            }),
            ("unix" | "npipe" | "fd", _) => Err(CommandOutput::not_simulated(format!(
                "an engine at {address} is not simulated"
            ))),
            _ => Err(mistake(&format!("invalid bind address format: {address}"))),
        }
    }
}

fn mistake(message: &str) -> CommandOutput {
    CommandOutput::refused(message).into_mistake()
}
