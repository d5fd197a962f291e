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
pub use container::supervisor::Supervisor;
pub use exec::{SHELLS, container_shell, is_shell};
pub use inspect::MANAGER_PORT;
pub use needs::Needs;
pub use node::manager_status;
pub use program::ask_network;
pub(crate) use program::fetch_page;
pub(crate) use service::row as service_row;
pub use wait::{POLL_INTERVAL_NS, Wait};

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
pub const NO_NODE: NodeId = NodeId(u32::MAX);

/// The state of a command after it was run.
#[derive(Clone, Debug)]
pub enum Execution {
    /// It has ended.
    Ended(CommandOutput),
    /// An engine has answered a request. The outcome has what the program prints.
    Answered(TimedResponse, CommandOutput),
    /// It blocks its terminal. The outcome has the output so far.
    Waits(CommandOutput, Vec<Wait>),
    /// It runs in a container, and ends when that process does.
    Process(Box<ContainerProcess>),
    /// It continues once the manager has processed its first part.
    Then(CommandOutput, Continuation),
}

/// A program that `docker exec` starts.
#[derive(Clone, Debug)]
pub struct ContainerProcess {
    /// The process of the program, with its shell.
    pub process: Process,
    /// The task in whose container it runs.
    pub task: TaskId,
    /// The container as the command names it.
    pub container: String,
    /// Whether it is a shell that waits for lines of a terminal.
    pub is_interactive: bool,
    /// Whether it stands for the first process of the container, which ends with it.
    pub is_main: bool,
    /// Whether nothing waits for it.
    pub is_detached: bool,
}

/// The rest of a command, which runs after the manager has processed its first part.
#[derive(Clone, Debug)]
pub enum Continuation {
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
pub fn go_on(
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
            // If something could not be removed, the client does not wait.
            let waits = !awaited.is_empty() && printed.exit_code == 0;
            let waits = waits.then(|| Wait::gone(awaited.clone()));
            let later = later.iter().map(|stack| Wait::removal(at, stack.clone()));
            (printed, waits.into_iter().chain(later).collect())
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
pub fn run(swarm: &mut Swarm, at: NodeId, command: &DockerCommand) -> Execution {
    let context = &mut swarm.kernel;
    if matches!(
        command,
        DockerCommand::Service(_)
            | DockerCommand::Node(_)
            | DockerCommand::Swarm(_)
            | DockerCommand::Config(_)
            | DockerCommand::Secret(_)
    ) && let Some(refusal) = refuse_without_manager(context, at)
    {
        return needs::refused(command, refusal).into();
    }
    match command {
        DockerCommand::Service(ServiceCommand::Create(create)) => service::create(context, create),
        DockerCommand::Service(ServiceCommand::Ls(ls)) => service::ls(context, ls).into(),
        DockerCommand::Service(ServiceCommand::Ps(ps)) => service::ps(context, at, ps).into(),
        DockerCommand::Service(ServiceCommand::Scale(scale)) => service::scale(context, scale),
        DockerCommand::Service(ServiceCommand::Rm(rm)) => service::rm(context, rm).into(),
        DockerCommand::Service(ServiceCommand::Inspect(look)) => {
            inspect::services(context, look).into()
        }
        DockerCommand::Service(ServiceCommand::Rollback(back)) => update::rollback(context, back),
        DockerCommand::Service(ServiceCommand::Update(change)) => update::update(context, change),
        DockerCommand::Node(NodeCommand::Ls(ls)) => node::ls(context, at, ls).into(),
        DockerCommand::Node(NodeCommand::Update(update)) => node::update(context, update).into(),
        DockerCommand::Node(NodeCommand::Inspect(look)) => inspect::nodes(context, at, look).into(),
        DockerCommand::Node(NodeCommand::Promote(change) | NodeCommand::Demote(change)) => {
            node::change_role(context, change).into()
        }
        DockerCommand::Node(NodeCommand::Rm(rm)) => node::rm(context, rm).into(),
        DockerCommand::Node(NodeCommand::Ps(ps)) => node::ps(context, at, ps).into(),
        DockerCommand::Swarm(command) => swarm::run(context, at, command),
        DockerCommand::Network(NetworkCommand::Create(create)) => {
            network::create(context, at, create).into()
        }
        DockerCommand::Network(NetworkCommand::Ls(ls)) => network::ls(context, at, ls).into(),
        DockerCommand::Network(NetworkCommand::Inspect(look)) => {
            network::inspect(context, at, look).into()
        }
        DockerCommand::Network(NetworkCommand::Rm(rm)) => network::rm(context, at, rm).into(),
        DockerCommand::Config(command) => data_object::run::<Config>(context, command).into(),
        DockerCommand::Secret(command) => data_object::run::<Secret>(context, command).into(),
        DockerCommand::Image(command) => {
            image::run(swarm, at, command).unwrap_or_else(Execution::from)
        }
        DockerCommand::Stack(command) => stack::run(swarm, at, command),
        DockerCommand::Volume(command) => volume::run(swarm, at, command).into(),
        DockerCommand::Disk(command) => disk::run(swarm, at, command).into(),
        DockerCommand::Events(command) => events::events(swarm, at, command),
        DockerCommand::Info(format) => engine::info(swarm, at, format).into(),
        DockerCommand::Version(format) => engine::version(context, at, format).into(),
        DockerCommand::Container(command) => container::run(swarm, at, command),
        DockerCommand::Service(ServiceCommand::Logs(logs)) => logs::service_logs(swarm, logs),
        DockerCommand::Other(invocation) => not_yet(&invocation.path.join(" ")),
    }
}

/// The error for a command that is known but not simulated yet.
fn not_yet(command: &str) -> Execution {
    CommandOutput::not_simulated(format!("docker {command} is not simulated yet")).into()
}

/// The error of a worker for requests about the swarm.
pub const NO_MANAGER: &str = "This node is not a swarm manager. Worker nodes can't be used to view \
                              or modify cluster state. Please run this command on a manager node \
                              or promote the current node to a manager.";

/// The end of the error of an engine outside of a swarm.
const NO_SWARM: &str = "Use \"docker swarm init\" or \"docker swarm join\" to connect this node to \
                        swarm and try again.";

/// Whether a node has a manager that answers.
fn is_manager(context: &Context, at: NodeId) -> bool {
    refuse_without_manager(context, at).is_none()
}

/// The error of a node without a working manager.
pub(super) fn refuse_without_manager(context: &Context, at: NodeId) -> Option<Refusal> {
    let unavailable = |message: String| Some(Refusal::new(GrpcCode::Unavailable, message));
    if context.raft.awaited_key(at).is_some() {
        return unavailable(
            "Swarm is encrypted and needs to be unlocked before it can be used. Please use \
             \"docker swarm unlock\" to unlock it."
                .to_owned(),
        );
    }
    if context.expired.contains_key(&at) {
        return unavailable(format!("This node is not a swarm manager. {NO_SWARM}"));
    }
    let role = context.store.node(at).map(|node| node.role);
    let why = match role {
        _ if context.raft.member_on(at).is_some() => return None,
        Some(NodeRole::Manager) if context.raft.is_empty() => return None,
        Some(NodeRole::Manager) => {
            "Manager is being prepared or has trouble connecting to the cluster."
        }
        // A node that was removed from the swarm does not know it.
        None if at != NO_NODE => return unavailable(NO_MANAGER.to_owned()),
        Some(NodeRole::Worker) => return unavailable(NO_MANAGER.to_owned()),
        None => NO_SWARM,
    };
    unavailable(format!("This node is not a swarm manager. {why}"))
}

/// Joins several outcomes into one.
fn join(outcomes: impl IntoIterator<Item = CommandOutput>) -> CommandOutput {
    outcomes
        .into_iter()
        .fold(CommandOutput::default(), |mut all, outcome| {
            all.append(&outcome);
            all
        })
}
