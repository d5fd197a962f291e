//! Published ports, as a real HTTP client outside of the swarm uses them.

use super::Console;
use crate::base::collections::FlatMap;
use crate::run::simulation::ClientCall;
use crate::state::model::{NodeState, PortConfig, PortProtocol, PublishMode, TaskState};
use crate::swarm::Swarm;

/// A published TCP port.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PublishedPort {
    /// The port number.
    pub port: u16,
    /// The machine that has it; `None` for a port of the routing mesh, which all nodes have.
    pub node: Option<String>,
}

impl Console {
    /// The published TCP ports, each with the name of its service or task, or the image of its
    /// container. If several publish the same port at a machine, a container of `docker run` takes
    /// precedence over a task.
    pub fn published_ports(&self) -> Vec<(PublishedPort, String)> {
        let swarm = self.state.simulation.swarm();
        let ports = ingress_ports(swarm)
            .chain(task_ports(swarm))
            .chain(standalone_ports(swarm));

        let mut owners = FlatMap::new();
        for (port, owner) in ports {
            owners.insert(port, owner);
        }
        owners.into_iter().collect()
    }

    /// Requests a path from a published port, at its machine or at the first node that is up.
    /// Returns the status and the body, or curl's error.
    pub fn fetch(&mut self, at: &PublishedPort, path: &str) -> Result<(u16, String), String> {
        let swarm = self.state.simulation.swarm();
        let first_up = swarm
            .kernel
            .store
            .nodes()
            .find(|node| node.status.state == NodeState::Ready && swarm.is_up(node.id))
            .map(|node| node.hostname().to_owned());
        let node = at.node.clone().or(first_up).ok_or("no node is up")?;

        // Browsers ask for the icon after each page. If that took a turn of the load balancer, the
        // page would always come from the same one of two tasks.
        let mut copy = (path == "/favicon.ico").then(|| self.state.clone());
        let state = copy.as_mut().unwrap_or(&mut self.state);

        let started = state.start_call(&node, |_| ClientCall::Fetch {
            port: at.port,
            path: path.to_owned(),
        });
        let output = state.await_end(&node, started);
        let Some(page) = state.simulation.answer(started.process) else {
            return Err(output.stderr + &output.note);
        };
        Ok((page.status, page.body.clone()))
    }
}

/// The TCP ports of the routing mesh, each with the name of its service.
fn ingress_ports(swarm: &Swarm) -> impl Iterator<Item = (PublishedPort, String)> {
    swarm.kernel.store.services().flat_map(|service| {
        service
            .endpoint
            .iter()
            .flat_map(|endpoint| &endpoint.ports)
            .filter(|port| port.publish_mode == PublishMode::Ingress)
            .filter_map(tcp_port)
            .map(move |port| {
                (
                    PublishedPort { port, node: None },
                    service.name().to_owned(),
                )
            })
    })
}

/// The TCP ports that running tasks publish in host mode, each with the name of its task.
fn task_ports(swarm: &Swarm) -> impl Iterator<Item = (PublishedPort, String)> {
    let store = &swarm.kernel.store;
    let running = store
        .tasks()
        .filter(|task| task.status.state == TaskState::Running);
    running.flat_map(move |task| {
        task.host_ports().filter_map(tcp_port).map(move |port| {
            let node = task
                .node_id
                .and_then(|node| store.node(node))
                .map(|node| node.hostname().to_owned());
            (PublishedPort { port, node }, store.task_name(task))
        })
    })
}

/// The TCP ports of `docker run --publish`, each with the image of its container.
fn standalone_ports(swarm: &Swarm) -> impl Iterator<Item = (PublishedPort, String)> {
    swarm.standalones().iter().flat_map(move |container| {
        let held = swarm.kernel.ports.held(&container.host);
        held.filter(move |(id, _)| *id == container.task.id)
            .filter_map(|(_, bound)| tcp_port(&bound.port))
            .map(move |port| {
                let node = Some(container.host.clone());
                let image = container.task.spec.container.image.clone();
                (PublishedPort { port, node }, image)
            })
    })
}

fn tcp_port(config: &PortConfig) -> Option<u16> {
    let port = u16::try_from(config.published_port).ok()?;
    (port != 0 && config.protocol == PortProtocol::Tcp).then_some(port)
}
