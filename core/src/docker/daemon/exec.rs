//! `docker exec`: runs programs in containers.
//!
//! Upstream: moby `daemon/exec.go`. A program runs in its own shell with the environment and the
//! files of the container. Every image has every simulated program, except for bash.
//!
//! An interactive shell ends at once; a console continues it.
//!
//! Left out: permissions.

use super::{ContainerProcess, EXIT_NOT_FOUND, Execution, container};
use crate::base::ids::{NodeId, TaskId};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::container::ContainerExec;
use crate::docker::container_fs::{container_files, hostname};
use crate::docker::daemon::service::complete_environment;
use crate::manager::control::{GrpcCode, Refusal};
use crate::node::agent::{first_shell, missing_program};
use crate::shell::{Process, Shell, absolute};
use crate::state::template::spec_on_node;
use crate::swarm::Swarm;

/// The names of shells, which can run interactively.
pub(crate) const SHELLS: [&str; 4] = ["sh", "ash", "bash", "dash"];

/// Finds a container in which a program can be started.
pub(in crate::docker) fn find_enterable(
    swarm: &Swarm,
    at: NodeId,
    name: &str,
) -> Result<TaskId, Refusal> {
    let view = container::lifecycle::find_running(swarm, at, name)?;
    if view.container.is_paused_at(swarm.kernel.now) {
        let message = format!("Container {name} is paused, unpause the container before exec");
        return Err(Refusal::new(GrpcCode::AlreadyExists, message));
    }
    Ok(view.task)
}

/// `docker exec`
pub(super) fn exec(
    swarm: &Swarm,
    at: NodeId,
    command: &ContainerExec,
) -> Result<Execution, CommandOutput> {
    let client = &swarm.kernel.client;
    let mut command = command.clone();
    complete_environment(client, &mut command.config.env, &command.env_files)?;

    let mut started = start(swarm, at, &command)?;
    let config = &command.config;
    if config.attach_stdin && !command.detach {
        let has_started = started.process.shell().status == 0;
        started.is_interactive = has_started && client.input().is_none() && is_shell(&config.cmd);
        started.process = started.process.with_input(client.input());
    }
    Ok(Execution::Process(Box::new(started)))
}

/// The engine's part of `docker exec`: starts a process without standard input.
pub(crate) fn start(
    swarm: &Swarm,
    at: NodeId,
    command: &ContainerExec,
) -> Result<ContainerProcess, Refusal> {
    let task = find_enterable(swarm, at, &command.container)?;
    let config = &command.config;
    let shell = exec_shell(swarm, task, command);

    let process = match start_error(swarm, task, &config.cmd, &shell.directory) {
        Some(text) => Process::failed(text, EXIT_NOT_FOUND, shell),
        None => Process::of_words(config.cmd.clone(), shell),
    };
    Ok(ContainerProcess {
        process,
        task,
        container: command.container.clone(),
        is_interactive: false,
        is_main: false,
        is_detached: command.detach,
    })
}

/// The shell state of a container, with the variables, user and directory that the command sets.
fn exec_shell(swarm: &Swarm, task: TaskId, command: &ContainerExec) -> Shell {
    let config = &command.config;
    let mut shell = container_shell(swarm, task);
    for (name, value) in config.env.iter().filter_map(|it| it.split_once('=')) {
        shell.set(name, value);
        shell.export(name);
    }
    if !config.user.is_empty() {
        shell.user = Some(config.user.as_str().into());
    }
    if !config.working_dir.is_empty() {
        shell.directory = config.working_dir.as_str().into();
    }
    shell
}

/// What the engine prints if a program is neither in the image nor among the container's own files.
fn start_error(swarm: &Swarm, task: TaskId, words: &[String], directory: &str) -> Option<String> {
    let program = words.first()?;
    let why = missing_program(&swarm.kernel.settings, &swarm.task_of(task)?.spec, program)?;

    let files = container_files(swarm, task);
    let exists = if program.contains('/') {
        files.exists(&absolute(directory, program))
    } else {
        let in_bin_directory = format!("bin/{program}");
        files.names().any(|name| name.ends_with(&in_bin_directory))
    };
    (!exists).then(|| {
        format!("OCI runtime exec failed: exec failed: unable to start container process: {why}\n")
    })
}

/// The initial shell state of a program in a container.
#[must_use]
pub(crate) fn container_shell(swarm: &Swarm, task: TaskId) -> Shell {
    let spec = swarm
        .task_of(task)
        .map(|task| spec_on_node(&swarm.kernel, task));
    first_shell(&spec.unwrap_or_default(), &hostname(swarm, task))
}

/// Whether a program is a shell that waits for lines.
pub fn is_shell(words: &[String]) -> bool {
    let [shell] = words else {
        return false;
    };
    SHELLS.contains(&shell.rsplit('/').next().unwrap_or_default())
}
