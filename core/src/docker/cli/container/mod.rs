//! The parsed commands for the containers of a node.
//!
//! Upstream: docker/cli `cli/command/container`.

mod exec;
mod inspect;
mod ps;
mod run;

pub(crate) use exec::{ContainerCopy, ContainerExec};
pub(crate) use inspect::{Inspect, ObjectType};
pub(crate) use ps::ContainerPs;
pub(crate) use run::{ContainerCreate, Pull, is_missing_program, with_help};

use super::CommandOutput;
use super::flags::Matches;
use super::print::Format;
use crate::state::api::{EndpointSettings, HostConfig};

/// A command for the containers of an engine.
#[derive(Clone, Debug, PartialEq)]
pub enum ContainerCommand {
    Inspect(Inspect),
    Kill(ContainerKill),
    Logs(ContainerLogs),
    Ps(ContainerPs),
    Rm(ContainerRm),
    Stop(ContainerStop),
    Attach {
        container: String,
        stdin: bool,
        sig_proxy: bool,
    },
    Connect {
        network: String,
        container: String,
        endpoint: Box<EndpointSettings>,
    },
    Create(Box<ContainerCreate>),
    Diff(String),
    Disconnect {
        network: String,
        container: String,
    },
    Pause(Vec<String>),
    Port {
        container: String,
        port: Option<String>,
    },
    Rename {
        old: String,
        new: String,
    },
    Restart(ContainerStop),
    Run(Box<ContainerCreate>),
    Start(Vec<String>),
    StartAttached {
        container: String,
        stdin: bool,
    },
    Stats(ContainerStats),
    Top {
        container: String,
        options: String,
    },
    Unpause(Vec<String>),
    Update(Vec<String>, Box<HostConfig>),
    Wait(Vec<String>),
    Cp(ContainerCopy),
    Exec(ContainerExec),
}

impl ContainerCommand {
    /// Parses the flags of a command; `None` for a command that is not one of these.
    /// `is_in_group` says that it was typed as `docker container NAME`.
    pub(super) fn read(
        name: &str,
        matches: &Matches,
        is_in_group: bool,
    ) -> Option<Result<Self, CommandOutput>> {
        // The number of arguments has been checked against the usage line of the command.
        let containers = || matches.args.clone();
        let container = || matches.args[0].clone();

        Some(match name {
            "inspect" => Inspect::read(matches, is_in_group).map(Self::Inspect),
            "kill" => Ok(Self::Kill(ContainerKill {
                containers: containers(),
                signal: matches.text_or_empty("signal"),
            })),
            "logs" => Ok(Self::Logs(ContainerLogs::read(matches))),
            "ls" | "ps" => ContainerPs::read(matches).map(Self::Ps),
            "rm" => ContainerRm::read(matches).map(Self::Rm),
            "stop" => Ok(Self::Stop(ContainerStop::read(matches))),
            "attach" => Ok(Self::Attach {
                container: container(),
                stdin: !matches.flag("no-stdin"),
                sig_proxy: matches.bool("sig-proxy").unwrap_or(true),
            }),
            "create" => ContainerCreate::read(name, matches).map(|it| Self::Create(Box::new(it))),
            "cp" => Ok(Self::Cp(ContainerCopy::read(matches))),
            "exec" => Ok(Self::Exec(ContainerExec::read(matches))),
            "diff" => Ok(Self::Diff(container())),
            "pause" => Ok(Self::Pause(containers())),
            "port" => Ok(Self::Port {
                container: container(),
                port: matches.args.get(1).cloned(),
            }),
            "rename" => Ok(Self::Rename {
                old: container(),
                new: matches.args[1].clone(),
            }),
            "restart" => Ok(Self::Restart(ContainerStop::read(matches))),
            "run" => ContainerCreate::read(name, matches).map(|it| Self::Run(Box::new(it))),
            "start" => Self::read_start(matches),
            "stats" => ContainerStats::read(matches).map(Self::Stats),
            "top" => Ok(Self::Top {
                container: container(),
                options: matches.args[1..].join(" "),
            }),
            "unpause" => Ok(Self::Unpause(containers())),
            "update" => Self::read_update(matches),
            "wait" => Ok(Self::Wait(containers())),
            _ => return None,
        })
    }

    fn read_start(matches: &Matches) -> Result<Self, CommandOutput> {
        if matches.changed("checkpoint") || matches.changed("checkpoint-dir") {
            return Err(CommandOutput::not_simulated(
                "docker start --checkpoint is not simulated",
            ));
        }

        let stdin = matches.flag("interactive");
        let attaches = stdin || matches.flag("attach");
        match matches.args.as_slice() {
            containers if !attaches => Ok(Self::Start(containers.to_vec())),
            [container] => Ok(Self::StartAttached {
                container: container.clone(),
                stdin,
            }),
            _ => Err(CommandOutput::refused(
                "you cannot start and attach multiple containers at once",
            )),
        }
    }

    fn read_update(matches: &Matches) -> Result<Self, CommandOutput> {
        if matches.is_empty() {
            return Err(CommandOutput::refused(
                "you must provide one or more flags when using this command",
            ));
        }
        run::refuse_unsupported("update", matches)?;
        let change = run::host_config(matches).map_err(CommandOutput::refused)?;
        Ok(Self::Update(matches.args.clone(), Box::new(change)))
    }

    /// Parses `docker network connect` or `disconnect`.
    pub(super) fn read_connection(name: &str, matches: &Matches) -> Self {
        let network = matches.args[0].clone();
        let container = matches.args[1].clone();
        if name == "disconnect" {
            return Self::Disconnect { network, container };
        }
        Self::Connect {
            network,
            container,
            endpoint: Box::new(run::endpoint(matches, "alias")),
        }
    }
}

/// `docker stats` (docker/cli `cli/command/container/stats.go`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContainerStats {
    /// The containers as they were typed; all running ones if there are none.
    pub containers: Vec<String>,
    /// Include containers that do not run.
    pub all: bool,
    /// Print full IDs.
    pub no_trunc: bool,
    /// The output format.
    pub format: Format,
}

impl ContainerStats {
    fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        Ok(Self {
            containers: matches.args.clone(),
            all: matches.flag("all"),
            no_trunc: matches.flag("no-trunc"),
            format: Format::of_list(matches)?,
        })
    }
}

/// `docker kill` (docker/cli `cli/command/container/kill.go`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContainerKill {
    /// The containers as they were typed.
    pub containers: Vec<String>,
    /// The signal as it was typed; empty for SIGKILL.
    pub signal: String,
}

/// `docker stop` (docker/cli `cli/command/container/stop.go`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContainerStop {
    /// The containers as they were typed.
    pub containers: Vec<String>,
    /// The signal as it was typed; empty for the stop signal of the container.
    pub signal: String,
    /// The timeout until the process is killed; by default that of the container. Negative: no
    /// timeout.
    pub timeout_s: Option<i64>,
}

impl ContainerStop {
    fn read(matches: &Matches) -> Self {
        Self {
            containers: matches.args.clone(),
            signal: matches.text_or_empty("signal"),
            timeout_s: matches.int("timeout"),
        }
    }
}

/// `docker rm` (docker/cli `cli/command/container/rm.go`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContainerRm {
    /// The containers as they were typed.
    pub containers: Vec<String>,
    /// Kill running containers first.
    pub force: bool,
    /// Also remove their anonymous volumes.
    pub volumes: bool,
}

impl ContainerRm {
    fn read(matches: &Matches) -> Result<Self, CommandOutput> {
        if matches.flag("link") {
            return Err(CommandOutput::not_simulated(
                "docker rm --link is not simulated yet",
            ));
        }
        Ok(Self {
            containers: matches.args.clone(),
            force: matches.flag("force"),
            volumes: matches.flag("volumes"),
        })
    }
}

/// `docker logs` (docker/cli `cli/command/container/logs.go`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContainerLogs {
    /// The container as it was typed.
    pub container: String,
    /// Print the details of each line.
    pub details: bool,
    /// Print new output until the container ends or the command is interrupted.
    pub follow: bool,
    /// The start: a time or an age, as typed; empty for the first line.
    pub since: String,
    /// The end, in the same format; empty for now.
    pub until: String,
    /// The number of lines from the end, as typed.
    pub tail: String,
    /// Print a timestamp before each line.
    pub timestamps: bool,
}

impl ContainerLogs {
    fn read(matches: &Matches) -> Self {
        Self {
            container: matches.args[0].clone(),
            details: matches.flag("details"),
            follow: matches.flag("follow"),
            since: matches.text_or_empty("since"),
            until: matches.text_or_empty("until"),
            tail: matches.text("tail").unwrap_or_else(|| "all".to_owned()),
            timestamps: matches.flag("timestamps"),
        }
    }
}
