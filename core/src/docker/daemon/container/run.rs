//! The client's side of `docker run`, `create`, `start --attach`, `attach` and `wait`.
//!
//! Upstream: docker/cli `cli/command/container/{run,create,start,attach,wait}.go`.

use super::attach::{AttachPurpose, Attached, Attachment, Until, send_input};
use super::{create, find, image, lifecycle, ps};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::container::{ContainerCreate, with_help};
use crate::docker::daemon::service::complete_environment;
use crate::docker::daemon::{ContainerProcess, Execution, Wait, container_shell, is_shell};
use crate::manager::control::Refusal;
use crate::node::agent::{container_id, script_of};
use crate::shell::{Files, Process, absent_tool, absolute};
use crate::state::api::Input;
use crate::state::engine::Behaviour;
use crate::state::registry::declared_image;
use crate::swarm::Swarm;

/// `docker run`, or without `starts`, `docker create`.
pub(super) fn run(
    swarm: &mut Swarm,
    at: NodeId,
    command: &ContainerCreate,
    starts: bool,
) -> Execution {
    let config = &command.settings.config;
    // As an unknown program of its image, it would be taken for a server.
    if let Some(why) = config
        .entrypoint
        .iter()
        .chain(&config.cmd)
        .next()
        .and_then(|it| absent_tool(it))
        && starts
        && config.attach_stdout
        && declared_image(&swarm.kernel.settings, &config.image)
            .is_none_or(|it| it.behaviour == Behaviour::Forever)
    {
        return CommandOutput::not_simulated(why).with_exit_code(127).into();
    }
    let mut printed = CommandOutput::default();
    let done = make(swarm, at, command, &mut printed).and_then(|(id, ready_at)| {
        if starts {
            return Ok(start(swarm, at, command, id, ready_at)?);
        }
        Ok(print_id(swarm, id, ready_at))
    });
    match done {
        Ok(Execution::Waits(outcome, mut waits)) => {
            waits.insert(0, Wait::notice(printed.stderr));
            Execution::Waits(outcome, waits)
        }
        Ok(Execution::Process(mut shell)) => {
            shell
                .process
                .resume(&mut Files::default(), "", &printed.stderr, 0);
            Execution::Process(shell)
        }
        Ok(other) => other,
        Err(error) => {
            printed.append(&if starts {
                with_help("run", error)
            } else {
                error
            });
            printed.into()
        }
    }
}

fn print_id(swarm: &Swarm, id: TaskId, at: SimTime) -> Execution {
    let id = CommandOutput::printed(container_id(swarm.kernel.settings.seed, id) + "\n");
    Execution::Waits(CommandOutput::default(), vec![Wait::pause(Some(at), id)])
}

/// Pulls the image if necessary and creates the container. Returns it, and when its image is
/// complete.
fn make(
    swarm: &mut Swarm,
    at: NodeId,
    command: &ContainerCreate,
    printed: &mut CommandOutput,
) -> Result<(TaskId, SimTime), CommandOutput> {
    let mut settings = command.settings.clone();
    let client = &swarm.kernel.client;
    complete_environment(client, &mut settings.config.env, &command.env_files)?;
    let directory = client.directory();
    for bind in settings
        .host
        .binds
        .iter_mut()
        .filter(|bind| bind.starts_with('.'))
    {
        let (source, rest) = bind.split_once(':').unwrap_or_default();
        *bind = format!("{}:{rest}", absolute(directory, source));
    }
    for mount in settings
        .host
        .mounts
        .iter_mut()
        .filter(|it| it.source.starts_with('.'))
    {
        mount.source = absolute(directory, &mount.source);
    }
    if let Some(name) = command
        .cid_file
        .as_ref()
        .filter(|name| client.read(name).is_ok())
    {
        return Err(CommandOutput::refused(format!(
            "container ID file found, make sure the other container isn't running or delete {name}"
        )));
    }
    let ready_at = image::pull(swarm, at, command, printed)?;
    for warning in create::warnings(&settings) {
        printed.push(true, &format!("WARNING: {warning}\n"));
    }
    let id = create::create(swarm, at, &command.name, settings, ready_at)?;
    if let Some(name) = &command.cid_file {
        swarm
            .kernel
            .client
            .write(name, container_id(swarm.kernel.settings.seed, id));
    }
    Ok((id, ready_at))
}

fn start(
    swarm: &mut Swarm,
    at: NodeId,
    command: &ContainerCreate,
    id: TaskId,
    ready_at: SimTime,
) -> Result<Execution, Refusal> {
    let config = &command.settings.config;
    let name = container_id(swarm.kernel.settings.seed, id);
    let streams = [config.attach_stdout, config.attach_stderr];
    let attached = connect(
        swarm,
        at,
        &name,
        config.attach_stdin,
        streams,
        command.sig_proxy,
    )?;
    let delay_ns = match (&attached, swarm.standalones().get(id)) {
        (Execution::Waits(..), Some(it)) => {
            ready_at.since(swarm.kernel.now) + it.start_ns(&swarm.kernel)
        }
        // The console enters an interactive shell at once.
        _ => 0,
    };
    let runs_at = lifecycle::launch(swarm, id, Some(delay_ns))?;
    Ok(if streams == [false; 2] {
        print_id(swarm, id, runs_at)
    } else {
        attached
    })
}

/// Connects the terminal to a container.
fn connect(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    stdin: bool,
    streams: [bool; 2],
    sig_proxy: bool,
) -> Result<Execution, Refusal> {
    let of = find(swarm, at, name)?;
    let attachment = Attachment::new(swarm, at, &of, Until::NextExit);
    let stdin = stdin && of.spec.container.runtime.open_stdin;
    let shell = script_of(&swarm.kernel.settings, of.spec).filter(|words| is_shell(words));
    match (swarm.kernel.client.input(), shell) {
        (Some(text), _) if stdin => {
            send_input(
                swarm,
                at,
                name,
                &Input {
                    stdin: text.to_string(),
                    close: true,
                },
            )?;
        }
        (None, Some(words)) if stdin && of.standalone.is_some() => {
            return Ok(Execution::Process(Box::new(ContainerProcess {
                process: Process::of_words(words, container_shell(swarm, of.task)),
                task: of.task,
                container: super::name_of(swarm, at, &of),
                is_interactive: true,
                is_main: true,
                is_detached: false,
            })));
        }
        _ => {}
    }
    let wait = Attached::wait(attachment, AttachPurpose::Attach { streams, sig_proxy });
    Ok(Execution::Waits(CommandOutput::default(), vec![wait]))
}

/// `docker start --attach`
pub(super) fn start_attached(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    stdin: bool,
) -> Result<Execution, Refusal> {
    let started = lifecycle::start(swarm, at, name)?;
    let attached = connect(swarm, at, name, stdin, [true; 2], true)?;
    // The console enters an interactive shell at once.
    if let (Execution::Process(shell), lifecycle::Completion::At(_)) = (&attached, started) {
        swarm.with_standalone(shell.task, |context, it| {
            it.container.started_at = Some(context.now);
        });
    }
    Ok(attached)
}

/// `docker attach`
pub(super) fn attach(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    stdin: bool,
    sig_proxy: bool,
) -> Result<Execution, Refusal> {
    let why = match ps::state(&find(swarm, at, name)?, swarm.kernel.now) {
        "running" => return connect(swarm, at, name, stdin, [true; 2], sig_proxy),
        "paused" => "a paused container, unpause it first",
        "restarting" => "a restarting container, wait until it is running",
        _ => "a stopped container, start it first",
    };
    Err(Refusal::by_client(format!("You cannot attach to {why}")))
}

/// `docker wait`
pub(super) fn wait(swarm: &Swarm, at: NodeId, names: &[String]) -> Execution {
    let waits = names.iter().map(|name| match find(swarm, at, name) {
        Ok(of) => Attached::wait(
            Attachment::new(swarm, at, &of, Until::NotRunning),
            AttachPurpose::Wait,
        ),
        Err(refusal) => Wait::pause(Some(swarm.kernel.now), refusal.into()),
    });
    Execution::Waits(CommandOutput::default(), waits.collect())
}
