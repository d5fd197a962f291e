//! `docker exec`: runs programs in containers.
//!
//! Upstream: moby `daemon/exec.go`. A program runs in its own shell with the environment and the files of
//! the container. Every image has every program.
//!
//! An interactive shell ends at once; a console continues it.
//!
//! Left out: permissions.

use super::{ContainerProcess, Execution, container};
use crate::base::ids::{NodeId, TaskId};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::docker::container_fs::hostname;
use crate::manager::control::{GrpcCode, Refusal};
use crate::shell::{Process, Shell};
use crate::state::template::spec_on_node;
use crate::swarm::Swarm;

/// The names of shells, which can run interactively.
pub const SHELLS: [&str; 4] = ["sh", "ash", "bash", "dash"];

/// Finds a container in which a program can be started.
pub(in crate::docker) fn find_enterable(
    swarm: &Swarm,
    at: NodeId,
    name: &str,
) -> Result<TaskId, Refusal> {
    let found = container::lifecycle::find_running(swarm, at, name)?;
    if found.container.is_paused_at(swarm.kernel.now) {
        let message = format!("Container {name} is paused, unpause the container before exec");
        return Err(Refusal::new(GrpcCode::AlreadyExists, message));
    }
    Ok(found.task)
}

/// `docker exec`
pub(super) fn exec(swarm: &Swarm, at: NodeId, matches: &Matches) -> Execution {
    let [name, command @ ..] = matches.args.as_slice() else {
        return CommandOutput::refused("docker exec needs a container").into();
    };
    let task = match find_enterable(swarm, at, name) {
        Ok(task) => task,
        Err(refusal) => return refusal.into(),
    };
    let input = swarm.kernel.client.input();
    let input = input.filter(|_| matches.flag("interactive"));
    let is_interactive = input.is_none() && is_shell(command);
    let mut shell = container_shell(swarm, task);
    for variable in matches.texts("env") {
        let (name, value) = match variable.split_once('=') {
            Some((name, value)) => (name, Some(value)),
            None => (variable.as_str(), swarm.kernel.client.variable(&variable)),
        };
        if let Some(value) = value {
            shell.set(name, value);
            shell.export(name);
        }
    }
    shell.user = matches.text("user").map(Into::into).or(shell.user);
    match matches.text_or_empty("workdir").as_str() {
        "" => {}
        directory => shell.directory = directory.into(),
    }
    Execution::Process(Box::new(ContainerProcess {
        process: Process::of_words(command.to_vec(), shell).with_input(input),
        task,
        container: name.clone(),
        is_interactive: is_interactive && matches.flag("interactive"),
        is_main: false,
    }))
}

/// The initial shell state of a program in a container: the environment that every container has
/// (`container.CreateDaemonEnvironment`) and the variables of its spec, but not those of its image.
pub fn container_shell(swarm: &Swarm, task: TaskId) -> Shell {
    let mut shell = Shell::default();
    let stored = swarm.task_of(task);
    let spec = stored.map(|task| spec_on_node(&swarm.kernel, task));
    let own = spec.iter().flat_map(|spec| spec.container.env.iter());
    let own = own.filter_map(|entry| entry.split_once('='));
    let path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    let hostname = hostname(swarm, task);
    let first = [("PATH", path), ("HOSTNAME", &hostname), ("HOME", "/root")];
    for (name, value) in first.into_iter().chain(own) {
        shell.set(name, value);
        shell.export(name);
    }
    let runtime = spec.as_ref().map(|spec| &spec.container.runtime);
    if let Some(runtime) = runtime.filter(|it| !it.dir.is_empty()) {
        shell.directory = runtime.dir.as_str().into();
    }
    shell.user = runtime
        .map(|it| it.user.as_str())
        .filter(|it| !it.is_empty())
        .map(Into::into);
    shell
}

/// Whether a program is a shell that waits for lines.
pub fn is_shell(words: &[String]) -> bool {
    let [shell] = words else {
        return false;
    };
    SHELLS.contains(&shell.rsplit('/').next().unwrap_or_default())
}

/// Whether a program waits for the end of its input.
pub fn reads_input(words: &[String]) -> bool {
    const READERS: [&str; 9] = [
        "cat", "grep", "head", "sed", "sort", "tail", "tee", "wc", "xargs",
    ];
    let program = words.first().and_then(|word| word.rsplit('/').next());
    let has_file = || words[1..].iter().any(|word| word.starts_with('/'));
    is_shell(words) || program.is_some_and(|program| READERS.contains(&program) && !has_file())
}
