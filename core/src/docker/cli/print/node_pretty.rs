//! `docker node inspect --pretty` (docker/cli `cli/command/node/formatter.go`).

use std::fmt::Write;

use super::binary_size;
use crate::base::go_template::capitalised;
use crate::base::time::SimTime;
use crate::state::api::TlsInfo;
use crate::state::model::{Availability, Engine, Labels, NodeDescription, NodeState};

/// A node for `inspect --pretty`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct NodePretty {
    /// The full ID.
    pub id: String,
    /// The labels of its spec.
    pub labels: Labels,
    /// The node's description.
    pub description: NodeDescription,
    /// When it joined.
    pub joined_at: SimTime,
    /// The node's state, as the managers see it.
    pub state: NodeState,
    /// The reason for its state, if any.
    pub message: String,
    /// The node's availability for tasks.
    pub availability: Availability,
    /// The node's address, without port.
    pub address: String,
    /// The node's manager status; none for a worker.
    pub manager: Option<ManagerPretty>,
    /// The node's TLS information.
    pub tls: Option<TlsInfo>,
}

/// The manager section of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ManagerPretty {
    /// Address and port of its API for other managers.
    pub address: String,
    /// Whether the leader can reach it.
    pub reachable: bool,
    /// Whether the manager is the leader.
    pub leader: bool,
}

/// Prints nodes, one after the other.
pub(crate) fn node_pretty(nodes: &[NodePretty]) -> String {
    nodes.iter().map(node_text).collect()
}

fn node_text(node: &NodePretty) -> String {
    let description = &node.description;
    let mut text = format!("ID:\t\t\t{}\n", node.id);
    write_labels(&mut text, "Labels", &node.labels);
    write_status(&mut text, node);
    if let Some(manager) = &node.manager {
        write_manager(&mut text, manager);
    }

    write_machine(&mut text, description);
    write_engine(&mut text, &description.engine.clone().unwrap_or_default());
    if let Some(tls) = &node.tls {
        let _ = writeln!(
            text,
            "TLS Info:\n TrustRoot:\n{}\n Issuer Subject:\t{}\n Issuer Public Key:\t{}",
            tls.trust_root, tls.issuer_subject, tls.issuer_public_key
        );
    }
    text
}

/// Writes the hostname, the time of joining and the section `Status`.
fn write_status(text: &mut String, node: &NodePretty) {
    // Docker prints Go's format of a time in lower case here.
    let joined = node
        .joined_at
        .to_rfc3339()
        .replace('T', " ")
        .replace('Z', " +0000 utc");
    let _ = write!(
        text,
        "Hostname:              \t{}\n\
         Joined at:             \t{joined}\n\
         Status:\n \
         State:\t\t\t{}\n",
        node.description.hostname,
        capitalised(node.state.as_str())
    );

    if !node.message.is_empty() {
        let _ = writeln!(
            text,
            " Message:              \t{}",
            capitalised(&node.message)
        );
    }
    let _ = writeln!(
        text,
        " Availability:         \t{}\n Address:\t\t{}",
        capitalised(node.availability.as_str()),
        node.address
    );
}

fn write_manager(text: &mut String, manager: &ManagerPretty) {
    let _ = writeln!(
        text,
        "Manager Status:\n Address:\t\t{}\n Raft Status:\t\t{}\n Leader:\t\t{}",
        manager.address,
        if manager.reachable {
            "Reachable"
        } else {
            "Unreachable"
        },
        if manager.leader { "Yes" } else { "No" }
    );
}

fn write_machine(text: &mut String, description: &NodeDescription) {
    const NANO: i64 = 1_000_000_000;

    let platform = description.platform.clone().unwrap_or_default();
    let resources = description.resources.clone().unwrap_or_default();
    let _ = writeln!(
        text,
        "Platform:\n Operating System:\t{}\n Architecture:\t\t{}\n\
         Resources:\n CPUs:\t\t\t{}\n Memory:\t\t{}",
        platform.os,
        platform.architecture,
        resources.cpu_nano / NANO,
        binary_size(u64::try_from(resources.memory_bytes).unwrap_or(0))
    );
}

fn write_engine(text: &mut String, engine: &Engine) {
    if !engine.plugins.is_empty() {
        text.push_str("Plugins:\n");
    }
    for kind in ["Log", "Network", "Volume"] {
        let names: Vec<&str> = engine
            .plugins
            .iter()
            .filter(|plugin| plugin.kind == kind)
            .map(|plugin| plugin.name.as_str())
            .collect();
        if !names.is_empty() {
            let _ = writeln!(text, " {kind}:\t\t{}", names.join(", "));
        }
    }

    let _ = writeln!(text, "Engine Version:\t\t{}", engine.engine_version);
    write_labels(text, "Engine Labels", &engine.labels);
}

fn write_labels(text: &mut String, title: &str, labels: &Labels) {
    if labels.is_empty() {
        return;
    }
    let _ = writeln!(text, "{title}:");
    for (key, value) in labels {
        let value = if value.is_empty() {
            String::new()
        } else {
            format!("={value}")
        };
        let _ = writeln!(text, " - {key}{value}");
    }
}
