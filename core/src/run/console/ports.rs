//! Published ports, as a real HTTP client outside of the swarm uses them.

use super::Console;
use crate::base::collections::FlatMap;
use crate::shell::{Line, quoted};
use crate::state::model::{NodeState, PortConfig, PortProtocol, PublishMode, TaskState};

/// A published TCP port.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PublishedPort {
    /// Its number.
    pub port: u16,
    /// The machine that has it; `None` for a port of the routing mesh, which all nodes have.
    pub node: Option<String>,
}

impl Console {
    /// The published TCP ports, each with the name of its service or task, or the image of its container.
    pub fn published_ports(&self) -> Vec<(PublishedPort, String)> {
        let swarm = self.state.simulation.swarm();
        let mut found = FlatMap::new();
        for service in swarm.kernel.store.services() {
            let ports = service.endpoint.iter().flat_map(|endpoint| &endpoint.ports);
            for port in ports
                .filter(|port| port.publish_mode == PublishMode::Ingress)
                .filter_map(tcp_port)
            {
                found.insert(
                    PublishedPort { port, node: None },
                    service.name().to_owned(),
                );
            }
        }
        let store = &swarm.kernel.store;
        for task in store
            .tasks()
            .filter(|task| task.status.state == TaskState::Running)
        {
            for port in task.host_ports().filter_map(tcp_port) {
                let node = task.node_id.and_then(|node| store.node(node));
                let node = node.map(|node| node.hostname().to_owned());
                found.insert(PublishedPort { port, node }, store.task_name(task));
            }
        }
        for container in swarm.standalones().iter() {
            let held = swarm.kernel.ports.held(&container.host);
            let own = held.filter(|(id, _)| *id == container.task.id);
            for port in own.filter_map(|(_, bound)| tcp_port(&bound.port)) {
                let node = Some(container.host.clone());
                let image = container.task.spec.container.image.clone();
                found.insert(PublishedPort { port, node }, image);
            }
        }
        found.into_iter().collect()
    }

    /// Requests a path from a published port, by `curl` at its machine or at the first node that is up.
    /// Returns the status and the body, or curl's error.
    pub fn fetch(&mut self, at: &PublishedPort, path: &str) -> Result<(u16, String), String> {
        let swarm = self.state.simulation.swarm();
        let first = (swarm.kernel.store.nodes())
            .find(|node| node.status.state == NodeState::Ready && swarm.is_up(node.id))
            .map(|node| node.hostname().to_owned());
        let node = at.node.clone().or(first).ok_or("no node is up")?;
        let url = quoted(&format!("127.0.0.1:{}{path}", at.port));
        let line = Line::new(format!(
            "curl -sS --connect-timeout 1 -m 60 -w '%{{http_code}}' {url}"
        ));
        // Browsers ask for the icon after each page. If that took a turn of the load balancer, the page would
        // always come from the same one of two tasks.
        let mut typed = if path == "/favicon.ico" {
            self.state.clone().enter(&node, line)
        } else {
            self.state.enter(&node, line)
        };
        let end = typed
            .stdout
            .floor_char_boundary(typed.stdout.len().saturating_sub(3));
        match typed.stdout.split_off(end).parse() {
            // The error stream has a note if the page of the image is unknown.
            Ok(status) if typed.exit_code == 0 => Ok((status, typed.stdout + &typed.stderr)),
            _ => Err(typed.stderr + &typed.note),
        }
    }
}

fn tcp_port(config: &PortConfig) -> Option<u16> {
    let port = u16::try_from(config.published_port).ok()?;
    (port != 0 && config.protocol == PortProtocol::Tcp).then_some(port)
}
