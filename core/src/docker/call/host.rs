//! Engines outside of a swarm.
//!
//! Upstream: moby `daemon/cluster/cluster.go` (errNoManager), `daemon/cluster/noderunner.go`. Most
//! commands need a node of the swarm. Other engines answer only what they know about themselves.

use super::ParsedCall;
use crate::base::ids::NodeId;
use crate::docker::cli::DockerCommand;
use crate::docker::cli::print::{LocalState, SwarmInfo};
use crate::docker::daemon::{Execution, NO_NODE, ask_network, engine, run};
use crate::docker::server;
use crate::state::context::Context;
use crate::state::model::NodeDescription;
use crate::swarm::Swarm;

/// The node id that stands for an engine that is joining a swarm.
const NOT_YET: NodeId = NodeId(u32::MAX - 1);

/// An engine and its state in the swarm.
#[derive(Clone, Debug)]
pub(crate) struct EngineHandle {
    node: NodeId,
    description: NodeDescription,
    address: String,
    state: LocalState,
    error: String,
}

impl EngineHandle {
    /// An engine that is a node of the swarm.
    pub(crate) fn member(node: NodeId, description: NodeDescription, address: &str) -> Self {
        Self {
            node,
            description,
            address: address.to_owned(),
            state: LocalState::Active,
            error: String::new(),
        }
    }

    /// An engine that belongs to no swarm.
    pub(crate) fn outside(description: NodeDescription) -> Self {
        Self::member(NO_NODE, description, "")
    }

    /// An engine that tries to join, or has failed to.
    pub(crate) fn joining(
        description: NodeDescription,
        address: &str,
        error: Option<String>,
    ) -> Self {
        Self {
            state: match error {
                None => LocalState::Pending,
                Some(_) => LocalState::Error,
            },
            error: error.unwrap_or_default(),
            ..Self::member(NOT_YET, description, address)
        }
    }

    /// What the engine knows about its swarm without a manager.
    fn swarm(&self, context: &Context) -> Option<SwarmInfo> {
        (self.node != NO_NODE).then(|| SwarmInfo {
            state: self.state,
            node_id: match self.state {
                LocalState::Active => context.ids.text(self.node),
                LocalState::Pending | LocalState::Error | LocalState::Locked => String::new(),
            },
            error: self.error.clone(),
            node_address: self.address.clone(),
            ..SwarmInfo::default()
        })
    }
}

/// Runs a call on an engine, whether or not it is a node of the swarm.
pub(crate) fn run_at_engine(
    swarm: &mut Swarm,
    engine: &EngineHandle,
    call: &ParsedCall,
) -> Execution {
    swarm.kernel.hosts.current = engine.description.clone().into();
    let hostname = &engine.description.hostname;
    match (call, call.request()) {
        (ParsedCall::Docker(command, program), _) => {
            swarm.kernel.client.call(hostname, program);
            run_command(swarm, engine, command)
        }
        (ParsedCall::Program(program), _) => {
            swarm.kernel.client.call(hostname, program);
            ask_network(swarm, engine.node, None, program)
        }
        (_, Some(request)) if swarm.kernel.store.node(engine.node).is_none() => {
            let state = engine.swarm(&swarm.kernel);
            let answer = match server::ask_outside(request, &engine.description, state) {
                Some(response) => Ok(response),
                None => server::ask(swarm, engine.node, request),
            };
            call.answer_or_refuse(answer)
        }
        _ => call.run(swarm, engine.node),
    }
}

fn run_command(swarm: &mut Swarm, engine: &EngineHandle, command: &DockerCommand) -> Execution {
    let context = &swarm.kernel;
    if context.store.node(engine.node).is_none() {
        match command {
            DockerCommand::Info(format) => {
                let swarm = engine.swarm(context);
                return engine::info_outside(context, &engine.description, swarm, format).into();
            }
            DockerCommand::Version(format) => {
                return engine::version_of(Some(&engine.description), format).into();
            }
            _ => {}
        }
    }
    run(swarm, engine.node, command)
}
