//! A call to the engine of a machine, parsed once: a docker command or an API request. Both wait
//! for a manager in the same way and run the same functions.

mod files;
mod host;
mod read_only;
mod removal;

pub(crate) use files::DryRun;
pub use files::files_of;
pub(crate) use host::{EngineHandle, run_at_engine};
pub(crate) use read_only::only_reads;

use std::sync::Arc;

use crate::base::ids::NodeId;
use crate::docker::cli::swarm::SwarmCommand;
use crate::docker::cli::{self, ClientRelease, CommandOutput, DockerCommand};
use crate::docker::daemon::needs::{self, Needs};
use crate::docker::daemon::{Execution, ask_network, engine, run, volume};
use crate::docker::http::{Request, RequestTarget, Response, TimedResponse};
use crate::docker::net_tools::fetch::curl::SocketCurl;
use crate::docker::server;
use crate::manager::control::{ControlError, Refusal};
use crate::shell::{self, HostShells, Outside};
use crate::state::context::Context;
use crate::swarm::Swarm;

/// A program that a shell calls at a machine, with its arguments parsed.
#[derive(Clone, Debug)]
pub(crate) enum ParsedCall {
    /// A docker command, and how the shell called it.
    Docker(Arc<DockerCommand>, Arc<shell::Call>),
    /// A request to the Engine API.
    Request(Arc<Request>),
    /// `curl` with a request to the Engine API.
    SocketCurl(Arc<SocketCurl>),
    /// An error that docker or curl report before they send anything.
    Refused(Arc<CommandOutput>),
    /// Any other program.
    Program(Arc<shell::Call>),
}

impl ParsedCall {
    /// Parses the arguments of a program.
    pub(crate) fn of(program: shell::Call) -> Self {
        Self::for_client(ClientRelease::default(), program)
    }

    /// Parses the arguments of a program on a machine that has this docker client.
    pub(crate) fn for_client(client: ClientRelease, program: shell::Call) -> Self {
        let refused = |outcome| Self::Refused(Arc::new(outcome));
        if program.program == Some(Outside::Docker) {
            return match cli::parse_for(client, &program.words) {
                Ok(command) => Self::Docker(Arc::new(command), Arc::new(program)),
                Err(outcome) => refused(outcome),
            };
        }
        if program.program == Some(Outside::Curl)
            && let Some(curl) = SocketCurl::parse(&program)
        {
            return curl.map_or_else(refused, |curl| Self::SocketCurl(Arc::new(curl)));
        }
        Self::Program(Arc::new(program))
    }

    /// The standard input of a docker command, unless that is the terminal.
    pub(crate) fn input(&self) -> &str {
        match self {
            Self::Docker(_, program) => program.input.as_deref().unwrap_or_default(),
            _ => "",
        }
    }

    /// What the call needs from the managers.
    pub(crate) fn needs(&self) -> Needs {
        match self {
            Self::Docker(command, _) => needs::of_command(command),
            Self::Request(request) => needs::of_request(request),
            Self::SocketCurl(curl) => needs::of_request(&curl.request),
            Self::Refused(_) | Self::Program(_) => Needs::Nothing,
        }
    }

    /// Whether every engine but a manager's refuses the call.
    pub(crate) fn is_only_for_managers(&self) -> bool {
        match self {
            Self::Docker(command, _) => needs::is_only_for_managers(command),
            _ => self
                .request()
                .is_some_and(|request| needs::is_request_for_managers(request)),
        }
    }

    /// What the call needs from the managers, given the networks and volumes that a node has.
    pub(crate) fn needs_at(&self, context: &Context, at: NodeId) -> Needs {
        self.needs_of_objects(context, at)
            .unwrap_or_else(|| self.needs())
    }

    /// The files that the call reads on the client's side.
    pub(crate) fn files(&self, client: &HostShells) -> Vec<String> {
        match self {
            Self::Docker(command, _) => files::of_command(command, client),
            _ => Vec::new(),
        }
    }

    /// The files that the call reads and that the machine with this hostname does not have.
    pub(crate) fn missing_files(&self, client: &HostShells, hostname: &str) -> Vec<String> {
        let mut client = client.clone();
        if let Self::Docker(_, program) = self {
            client.call(hostname, program);
        }
        let mut names = self.files(&client);
        names.retain(|name| name != "-" && !client.files().exists(&client.path(name)));
        names
    }

    /// The command, if it initialises, joins, leaves or unlocks a swarm.
    pub(crate) fn membership(&self) -> Option<&SwarmCommand> {
        match self {
            Self::Docker(command, _) => match &**command {
                DockerCommand::Swarm(
                    command @ (SwarmCommand::Init(_)
                    | SwarmCommand::Join(_)
                    | SwarmCommand::Leave(_)
                    | SwarmCommand::Unlock),
                ) => Some(command),
                _ => None,
            },
            _ => None,
        }
    }

    /// The Engine API request, if it is one.
    pub(crate) fn request(&self) -> Option<&Arc<Request>> {
        match self {
            Self::Request(request) => Some(request),
            Self::SocketCurl(curl) => Some(&curl.request),
            _ => None,
        }
    }

    /// Runs the call at a node.
    pub(crate) fn run(&self, swarm: &mut Swarm, at: NodeId) -> Execution {
        if let Some(node) = swarm.kernel.store.node(at)
            && let Some(machine) = &node.description
        {
            swarm.kernel.hosts.current = Arc::clone(machine);
        }

        match self {
            Self::Docker(command, program) => {
                if let Some(node) = swarm.kernel.store.node(at) {
                    swarm.kernel.client.call(node.hostname(), program);
                }
                run(swarm, at, command)
            }
            Self::Request(request) => self.answer_or_refuse(server::ask(swarm, at, request)),
            Self::SocketCurl(curl) => self.answer_or_refuse(server::ask(swarm, at, &curl.request)),
            Self::Refused(outcome) => CommandOutput::clone(outcome).into(),
            Self::Program(program) => ask_network(swarm, at, None, program),
        }
    }

    /// The result if the managers cannot answer.
    pub(crate) fn unavailable(&self, swarm: &Swarm, at: NodeId, error: ControlError) -> Execution {
        if let Some(request) = self.request()
            && RequestTarget::read(&request.target).path() == ["info"]
        {
            let info = engine::leaderless_api_info(swarm, at, &error);
            return Self::answer(Response::json(200, &info));
        }

        match self {
            Self::Docker(command, _) if let DockerCommand::Info(format) = &**command => {
                engine::leaderless_info(swarm, at, format, &error).into()
            }
            Self::Docker(command, _) if let DockerCommand::Volume(command) = &**command => {
                volume::run_leaderless(swarm, at, command, error.into()).into()
            }
            Self::Docker(command, _) => needs::unavailable_to(command, error).into(),
            Self::Request(_) | Self::SocketCurl(_) => Self::answer(Refusal::from(error)),
            Self::Refused(outcome) => CommandOutput::clone(outcome).into(),
            Self::Program(_) => CommandOutput::from(error).into(),
        }
    }

    /// Answers a request. For `curl`, the output says whether a refusal is the simulator's own,
    /// which no status shows.
    pub(crate) fn answer_or_refuse(&self, answer: Result<TimedResponse, Refusal>) -> Execution {
        match answer {
            Err(refusal) if refusal.is_unsupported && matches!(self, Self::SocketCurl(_)) => {
                let response = Response::from(refusal);
                let output = CommandOutput::not_simulated(&response.body);
                Execution::Answered(response.into(), output)
            }
            Err(refusal) => Self::answer(refusal),
            Ok(answer) => Self::answer(answer),
        }
    }

    /// The answer to a request, with the text that the program prints.
    pub(crate) fn answer(answer: impl Into<TimedResponse>) -> Execution {
        let answer = answer.into();
        let head = answer.response.head();
        let printed = CommandOutput::printed(head + &answer.response.body);
        Execution::Answered(answer, printed)
    }
}
