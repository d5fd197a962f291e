//! `docker exec` and `docker cp` (docker/cli `cli/command/container/{exec,cp}.go`).

use crate::docker::cli::flags::Matches;
use crate::state::api::ExecConfig;

/// `docker exec`
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ContainerExec {
    /// The container as it was typed.
    pub container: String,
    /// The program and its settings, without what the client reads from its files and environment.
    pub config: ExecConfig,
    /// Files with further variables.
    pub env_files: Vec<String>,
    /// Whether the command returns at once.
    pub detach: bool,
}

impl ContainerExec {
    pub(in crate::docker) fn read(matches: &Matches) -> Self {
        let mut words = matches.args.iter().cloned();
        Self {
            container: words.next().unwrap_or_default(),
            config: ExecConfig {
                cmd: words.collect(),
                attach_stdin: matches.flag("interactive"),
                env: matches.texts("env"),
                user: matches.text_or_empty("user"),
                working_dir: matches.text_or_empty("workdir"),
                ..ExecConfig::default()
            },
            env_files: matches.texts("env-file"),
            detach: matches.flag("detach"),
        }
    }
}

/// `docker cp`
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ContainerCopy {
    /// What to copy: a path, or `CONTAINER:PATH`.
    pub source: String,
    /// Where to copy it: a path, or `CONTAINER:PATH`.
    pub target: String,
}

impl ContainerCopy {
    pub(in crate::docker) fn read(matches: &Matches) -> Self {
        Self {
            source: matches.args.first().cloned().unwrap_or_default(),
            target: matches.args.get(1).cloned().unwrap_or_default(),
        }
    }
}
