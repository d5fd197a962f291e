//! Runs the programs that a shell calls: `docker`, and those that use the network.
//!
//! A program runs on a node. It ends at once or blocks its terminal, like the docker client until a
//! service has converged. [`crate::shell`] parses lines, [`crate::docker::cli`] parses docker's
//! arguments; this module runs the commands against the control API and the store.

pub(super) mod container;
pub(crate) mod cp;
pub(crate) mod data_object;
pub(super) mod disk;
pub(super) mod engine;
pub(super) mod events;
pub(crate) mod exec;
mod filter;
pub(crate) mod find;
pub(crate) mod image;
pub(super) mod inspect;
mod list;
pub(super) mod logs;
pub(super) mod needs;
pub(crate) mod network;
pub(super) mod node;
mod program;
pub(crate) mod runner;
pub(super) mod service;
mod stack;
pub(super) mod swarm;
pub(super) mod tasks;
mod update;
pub(super) mod volume;
mod wait;

pub use container::attach::{Attachment, Until};
pub(crate) use container::ps::state as container_state;
pub(crate) use container::supervisor::Supervisor;
pub(crate) use exec::container_shell;
pub use exec::is_shell;
pub(crate) use inspect::MANAGER_PORT;
pub(crate) use needs::Needs;
pub(crate) use node::manager_status;
pub(crate) use program::{ask_network, fetch_page};
pub(crate) use service::row as service_row;
pub(crate) use wait::{POLL_INTERVAL_NS, Wait};

use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::docker::cli::network::NetworkCommand;
use crate::docker::cli::node::NodeCommand;
use crate::docker::cli::service::ServiceCommand;
use crate::docker::cli::{CommandOutput, DockerCommand};
use crate::docker::http::TimedResponse;
use crate::manager::control::{GrpcCode, Refusal};
use crate::shell::Process;
use crate::state::context::Context;
use crate::state::model::{Config, NodeRole, Secret};
use crate::swarm::Swarm;

/// The node id that stands for an engine outside of any swarm.
pub(crate) const NO_NODE: NodeId = NodeId(u32::MAX);

/// The exit code for a program that does not exist.
const EXIT_NOT_FOUND: u8 = 127;

/// The state of a command after it was run.
#[derive(Clone, Debug)]
pub(crate) enum Execution {
    /// The command has ended.
    Ended(CommandOutput),
    /// An engine has answered a request. The outcome has what the program prints.
    Answered(TimedResponse, CommandOutput),
    /// The command blocks its terminal. The outcome has the output so far.
    Waits(CommandOutput, Vec<Wait>),
    /// The command runs in a container, and ends when that process does.
    Process(Box<ContainerProcess>),
    /// The command continues once the manager has processed its first part.
    Then(CommandOutput, Continuation),
}

/// A program that `docker exec` starts.
#[derive(Clone, Debug)]
pub(crate) struct ContainerProcess {
    /// The process of the program, with its shell.
    pub process: Process,
    /// The task in whose container it runs.
    pub task: TaskId,
    /// The container as the command names it.
    pub container: String,
    /// Whether the program is a shell that waits for lines of a terminal.
    pub is_interactive: bool,
    /// Whether the program stands for the first process of the container, which ends with it.
    pub is_main: bool,
    /// Whether nothing waits for the program.
    pub is_detached: bool,
}

/// The rest of a command, which runs after the manager has processed its first part.
#[derive(Clone, Debug)]
pub(crate) enum Continuation {
    /// Networks of stacks are removed.
    RemoveNetworks {
        /// For each stack: its name, the names of its networks, and whether removing something else
        /// has failed.
        stacks: Vec<(String, Vec<String>, bool)>,
        /// The removed services whose tasks the command waits for after that.
        awaited: Vec<ServiceId>,
        /// The stacks that are removed after that.
        later: Vec<String>,
    },
}

/// Runs the rest of a command. Returns all its output, and what it waits for.
pub(crate) fn go_on(
    context: &mut Context,
    at: NodeId,
    printed: CommandOutput,
    next: &Continuation,
) -> (CommandOutput, Vec<Wait>) {
    match next {
        Continuation::RemoveNetworks {
            stacks,
            awaited,
            later,
        } => {
            let printed = join([printed, stack::remove_networks(context, at, stacks)]);

            let mut waits = Vec::new();
            // If something could not be removed, the client does not wait.
            if !awaited.is_empty() && printed.exit_code == 0 {
                waits.push(Wait::gone(awaited.clone()));
            }
            waits.extend(later.iter().map(|stack| Wait::removal(at, stack.clone())));
            (printed, waits)
        }
    }
}

impl From<Refusal> for Execution {
    fn from(refusal: Refusal) -> Self {
        Self::Ended(refusal.into())
    }
}

impl From<CommandOutput> for Execution {
    fn from(outcome: CommandOutput) -> Self {
        Self::Ended(outcome)
    }
}

/// Runs a command at a node.
pub(crate) fn run(swarm: &mut Swarm, at: NodeId, command: &DockerCommand) -> Execution {
    let context = &mut swarm.kernel;
    // Stacks, networks and volumes check this themselves: some of their commands need no manager.
    let needs_manager = matches!(
        command,
        DockerCommand::Service(_)
            | DockerCommand::Node(_)
            | DockerCommand::Swarm(_)
            | DockerCommand::Config(_)
            | DockerCommand::Secret(_)
    );
    if needs_manager && let Some(refusal) = refuse_without_manager(context, at) {
        return needs::refused(command, refusal).into();
    }

    match command {
        DockerCommand::Service(command) => {
            run_service_command(swarm, at, command).unwrap_or_else(Execution::from)
        }
        DockerCommand::Node(command) => run_node_command(context, at, command).into(),
        DockerCommand::Swarm(command) => swarm::run(context, at, command),
        DockerCommand::Network(command) => run_network_command(context, at, command).into(),
        DockerCommand::Config(command) => data_object::run::<Config>(context, command).into(),
        DockerCommand::Secret(command) => data_object::run::<Secret>(context, command).into(),
        DockerCommand::Image(command) => {
            image::run(swarm, at, command).unwrap_or_else(Execution::from)
        }
        DockerCommand::Stack(command) => stack::run(swarm, at, command),
        DockerCommand::Volume(command) => volume::run(swarm, at, command).into(),
        DockerCommand::Disk(command) => disk::run(swarm, at, command).into(),
        DockerCommand::Events(command) => {
            events::events(swarm, at, command).unwrap_or_else(Execution::from)
        }
        DockerCommand::Info(format) => engine::info(swarm, at, format).into(),
        DockerCommand::Version(format) => engine::version(context, at, format).into(),
        DockerCommand::Container(command) => container::run(swarm, at, command),
        DockerCommand::Other(invocation) => not_yet(&invocation.path.join(" ")),
    }
}

fn run_service_command(
    swarm: &mut Swarm,
    at: NodeId,
    command: &ServiceCommand,
) -> Result<Execution, CommandOutput> {
    let context = &mut swarm.kernel;
    Ok(match command {
        ServiceCommand::Create(command) => service::create(context, command)?,
        ServiceCommand::Ls(command) => service::ls(context, command).into(),
        ServiceCommand::Ps(command) => service::ps(context, at, command).into(),
        ServiceCommand::Scale(command) => service::scale(context, command),
        ServiceCommand::Rm(command) => service::rm(context, command).into(),
        ServiceCommand::Inspect(command) => inspect::services(context, command).into(),
        ServiceCommand::Rollback(command) => update::rollback(context, command)?,
        ServiceCommand::Update(command) => update::update(context, command)?,
        ServiceCommand::Logs(command) => logs::service_logs(swarm, command)?,
    })
}

fn run_node_command(context: &mut Context, at: NodeId, command: &NodeCommand) -> CommandOutput {
    match command {
        NodeCommand::Ls(command) => node::ls(context, at, command),
        NodeCommand::Update(command) => node::update(context, command),
        NodeCommand::Inspect(command) => inspect::nodes(context, at, command),
        NodeCommand::Promote(command) | NodeCommand::Demote(command) => {
            node::change_role(context, command)
        }
        NodeCommand::Rm(command) => node::rm(context, command),
        NodeCommand::Ps(command) => node::ps(context, at, command),
    }
}

fn run_network_command(
    context: &mut Context,
    at: NodeId,
    command: &NetworkCommand,
) -> CommandOutput {
    match command {
        NetworkCommand::Create(command) => network::create(context, at, command),
        NetworkCommand::Ls(command) => network::ls(context, at, command),
        NetworkCommand::Inspect(command) => network::inspect(context, at, command),
        NetworkCommand::Rm(command) => network::rm(context, at, command),
    }
}

/// The error for a command that is known but not simulated yet.
fn not_yet(command: &str) -> Execution {
    CommandOutput::not_simulated(format!("docker {command} is not simulated yet")).into()
}

/// The error of a worker for requests about the swarm.
pub(crate) const NO_MANAGER: &str = "This node is not a swarm manager. Worker nodes can't be used to view \
                              or modify cluster state. Please run this command on a manager node \
                              or promote the current node to a manager.";

/// The end of the error of an engine outside of a swarm.
const NO_SWARM: &str = "Use \"docker swarm init\" or \"docker swarm join\" to connect this node to \
                        swarm and try again.";

/// Whether a node has a manager that answers.
fn is_manager(context: &Context, at: NodeId) -> bool {
    refuse_without_manager(context, at).is_none()
}

/// The error of a node without a working manager. `None` if the node has one.
pub(super) fn refuse_without_manager(context: &Context, at: NodeId) -> Option<Refusal> {
    let unavailable = |message: String| Some(Refusal::new(GrpcCode::Unavailable, message));
    let not_a_manager = |why: &str| unavailable(format!("This node is not a swarm manager. {why}"));

    let is_locked = context.raft.awaited_key(at).is_some();
    if is_locked {
        return unavailable(
            "Swarm is encrypted and needs to be unlocked before it can be used. Please use \
             \"docker swarm unlock\" to unlock it."
                .to_owned(),
        );
    }
    let has_expired_certificate = context.expired.contains_key(&at);
    if has_expired_certificate {
        return not_a_manager(NO_SWARM);
    }
    if context.raft.member_on(at).is_some() {
        return None;
    }

    match context.store.node(at).map(|node| node.role) {
        // Without Raft members, as in component tests, the role is enough.
        Some(NodeRole::Manager) if context.raft.is_empty() => None,
        Some(NodeRole::Manager) => {
            not_a_manager("Manager is being prepared or has trouble connecting to the cluster.")
        }
        None if at == NO_NODE => not_a_manager(NO_SWARM),
        // A node that was removed from the swarm does not know it, and answers like a worker.
        Some(NodeRole::Worker) | None => unavailable(NO_MANAGER.to_owned()),
    }
}

/// Joins several outcomes into one.
fn join(outcomes: impl IntoIterator<Item = CommandOutput>) -> CommandOutput {
    let mut joined = CommandOutput::default();
    for outcome in outcomes {
        joined.append(&outcome);
    }
    joined
}
