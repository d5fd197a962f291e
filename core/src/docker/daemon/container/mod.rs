//! Docker commands for the containers of an engine: those of tasks, and standalone ones.
//!
//! Upstream: docker/cli `cli/command/container`, moby `daemon/container.go`. The commands and the
//! Engine API share the functions in `create`, `lifecycle`, `endpoints` and `attach`. `supervisor`
//! does what an engine does by itself.

pub(in crate::docker) mod attach;
pub(in crate::docker) mod create;
pub(in crate::docker) mod endpoints;
mod image;
mod inspect;
pub(in crate::docker) mod lifecycle;
mod mounts;
mod ports;
mod processes;
pub(in crate::docker) mod ps;
mod run;
pub(super) mod supervisor;
pub(in crate::docker) mod usage;

pub(crate) use inspect::api_container;
use lifecycle::{Completion, ContainerRemoval};

use super::wait::Wait;
use super::{Execution, join};
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::container::{ContainerCommand, ContainerRm};
use crate::manager::control::Refusal;
use crate::node::agent::{ContainerOf, Standalone, container_id};
use crate::state::naming::container_name;
use crate::swarm::Swarm;

/// Runs a command at the engine of a node.
pub(super) fn run(swarm: &mut Swarm, at: NodeId, command: &ContainerCommand) -> Execution {
    try_run(swarm, at, command).unwrap_or_else(Execution::from)
}

/// Dispatches a container command to its handler, on the engine of node `at`.
fn try_run(
    swarm: &mut Swarm,
    at: NodeId,
    command: &ContainerCommand,
) -> Result<Execution, Refusal> {
    use ContainerCommand as C;
    let now = swarm.kernel.now;
    let each = |names: &[String], action: ContainerAction<'_>| {
        for_each(names, action).print_when_done(now)
    };

    Ok(match command {
        C::Attach {
            container,
            stdin,
            sig_proxy,
        } => run::attach(swarm, at, container, *stdin, *sig_proxy)?,
        C::Connect {
            network,
            container,
            endpoint,
        } => {
            endpoints::connect(swarm, at, network, container, endpoint)?;
            CommandOutput::default().into()
        }
        C::Create(command) => run::create(swarm, at, command),
        C::Cp(command) => super::cp::cp(swarm, at, command).into(),
        C::Exec(command) => super::exec::exec(swarm, at, command).unwrap_or_else(Execution::from),
        C::Diff(name) => usage::diff(swarm, at, name)?.into(),
        C::Disconnect { network, container } => {
            endpoints::disconnect(swarm, at, network, container)?;
            CommandOutput::default().into()
        }
        C::Inspect(command) => inspect::inspect(swarm, at, command).into(),
        C::Kill(command) => each(&command.containers, &mut |name| {
            lifecycle::kill(swarm, at, name, &command.signal)
        }),
        C::Logs(command) => attach::logs(swarm, at, command)?,
        C::Pause(names) => each(names, &mut |name| lifecycle::pause(swarm, at, name)),
        C::Port { container, port } => usage::port(swarm, at, container, port.as_deref())?.into(),
        C::Ps(command) => ps::ps(swarm, at, command).into(),
        C::Rename { old, new } => rename(swarm, at, old, new).into(),
        C::Restart(command) => each(&command.containers, &mut |name| {
            lifecycle::restart(swarm, at, name, &command.signal, command.timeout_s)
        }),
        C::Rm(command) => rm(swarm, at, command).into(),
        C::Run(command) => run::run(swarm, at, command),
        C::Start(names) => start(swarm, at, names),
        C::StartAttached { container, stdin } => run::start_attached(swarm, at, container, *stdin)?,
        C::Stats(command) => usage::stats(swarm, at, command)?.into(),
        C::Stop(command) => each(&command.containers, &mut |name| {
            lifecycle::stop(swarm, at, name, &command.signal, command.timeout_s)
        }),
        C::Top { container, options } => usage::top(swarm, at, container, options)?.into(),
        C::Unpause(names) => each(names, &mut |name| lifecycle::unpause(swarm, at, name)),
        C::Update(names, change) => each(names, &mut |name| {
            create::update(swarm, at, name, change).map(|()| Completion::At(now))
        }),
        C::Wait(names) => run::wait(swarm, at, names),
    })
}

/// The name of a container.
pub(super) fn name_of(swarm: &Swarm, at: NodeId, view: &ContainerOf<'_>) -> String {
    if let Some(standalone) = view.standalone {
        return standalone.name.clone();
    }
    let service = (view.service_name, view.service);
    container_name(&swarm.kernel.ids, at, view.task, service, view.slot)
}

/// The labels of a container: those of its spec, and the `com.docker.swarm.*` labels (moby
/// `daemon/cluster/executor/container/container.go`).
pub(super) fn labels_of(
    swarm: &Swarm,
    at: NodeId,
    view: &ContainerOf<'_>,
) -> crate::state::model::Labels {
    if let Some(standalone) = view.standalone {
        return standalone.settings.config.labels.clone();
    }

    let ids = &swarm.kernel.ids;
    let mut labels = view.spec.container.labels.clone();
    let swarm_labels = [
        ("task", String::new()),
        ("task.id", ids.text(view.task)),
        ("task.name", name_of(swarm, at, view)),
        ("node.id", ids.text(at)),
        (
            "service.id",
            view.service.map_or_else(String::new, |id| ids.text(id)),
        ),
        ("service.name", view.service_name.to_owned()),
    ];
    labels.extend(swarm_labels.map(|(key, value)| (format!("com.docker.swarm.{key}"), value)));
    labels
}

/// The id of a container.
pub(super) fn id_of(swarm: &Swarm, view: &ContainerOf<'_>) -> String {
    container_id(swarm.kernel.settings.seed, view.task)
}

/// The container of an engine with a name.
fn named<'s>(swarm: &'s Swarm, at: NodeId, name: &str) -> Option<ContainerOf<'s>> {
    let standalone = swarm
        .standalones()
        .named(&swarm.kernel.machine(at).hostname, name);
    standalone.map(Standalone::view).or_else(|| {
        swarm
            .task_containers(at)
            .find(|view| name_of(swarm, at, view) == name)
    })
}

/// Finds a container by id, name or id prefix.
pub(in crate::docker) fn find<'s>(
    swarm: &'s Swarm,
    at: NodeId,
    text: &str,
) -> Result<ContainerOf<'s>, Refusal> {
    let name = text.strip_prefix('/').unwrap_or(text);
    let missing = || Refusal::not_found(format!("No such container: {text}"));
    if name.is_empty() {
        return Err(missing());
    }
    if let Some(view) = named(swarm, at, name) {
        return Ok(view);
    }

    let host = &swarm.kernel.machine(at).hostname;
    let standalones = swarm
        .standalones()
        .with_id_prefix(text)
        .filter(|standalone| standalone.host == *host);
    let mut matches = swarm
        .task_containers(at)
        .filter(|view| id_of(swarm, view).starts_with(text))
        .chain(standalones.map(Standalone::view));
    match (matches.next(), matches.next()) {
        (Some(view), None) => Ok(view),
        (Some(_), Some(_)) => Err(Refusal::invalid(format!(
            "multiple IDs found with provided prefix: {text}"
        ))),
        (None, _) => Err(missing()),
    }
}

/// An action on the container with a name.
type ContainerAction<'a> = &'a mut dyn FnMut(&str) -> Result<Completion, Refusal>;

/// The results of an action on several containers.
struct ActionResults<'n> {
    /// The name of each container, or its error.
    output: CommandOutput,
    latest: Completion,
    failed_names: Vec<&'n str>,
}

impl ActionResults<'_> {
    /// Blocks the terminal until the last action is complete, and then prints the output.
    fn print_when_done(self, now: SimTime) -> Execution {
        let until = match self.latest {
            Completion::At(at) if at > now => Some(at),
            Completion::Never => None,
            Completion::Already | Completion::At(_) => return self.output.into(),
        };
        Execution::Waits(
            CommandOutput::default(),
            vec![Wait::pause(until, self.output)],
        )
    }
}

/// Acts on several containers. A failure does not keep the action from the others.
fn for_each<'n>(names: &'n [String], action: ContainerAction<'_>) -> ActionResults<'n> {
    let mut output = CommandOutput::default();
    let mut latest = Completion::Already;
    let mut failed_names = Vec::new();
    for name in names {
        match action(name) {
            Ok(completion) => {
                latest = latest.max(completion);
                output.push(false, &format!("{name}\n"));
            }
            Err(refusal) => {
                output.append(&refusal.into());
                failed_names.push(name.as_str());
            }
        }
    }
    ActionResults {
        output,
        latest,
        failed_names,
    }
}

/// `docker start`
fn start(swarm: &mut Swarm, at: NodeId, names: &[String]) -> Execution {
    let mut results = for_each(names, &mut |name| lifecycle::start(swarm, at, name));
    if !results.failed_names.is_empty() {
        let failed = results.failed_names.join(", ");
        let summary = format!("Error: failed to start containers: {failed}\n");
        results.output.push(true, &summary);
    }
    results.print_when_done(swarm.kernel.now)
}

/// `docker rename`
fn rename(swarm: &mut Swarm, at: NodeId, old: &str, new: &str) -> CommandOutput {
    match create::rename(swarm, at, old, new) {
        Ok(()) => CommandOutput::default(),
        Err(refusal) => {
            let summary = format!("Error: failed to rename container named {old}");
            join([refusal.into(), CommandOutput::refused(summary)])
        }
    }
}

/// `docker rm`
fn rm(swarm: &mut Swarm, at: NodeId, command: &ContainerRm) -> CommandOutput {
    let options = ContainerRemoval {
        force: command.force,
        volumes: command.volumes,
    };
    join(command.containers.iter().map(|name| {
        match lifecycle::remove(swarm, at, name, options) {
            Ok(_) => CommandOutput::printed(format!("{name}\n")),
            // With `--force`, a missing container is reported but does not fail the command.
            Err(refusal) if command.force && refusal.is_not_found() => {
                CommandOutput::from(refusal).with_exit_code(0)
            }
            Err(refusal) => refusal.into(),
        }
    }))
}
