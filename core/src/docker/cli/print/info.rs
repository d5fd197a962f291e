//! `docker info` (docker/cli `cli/command/system/info.go`).
//!
//! Left out: sections without a counterpart in a simulation (registries, runtimes, kernel
//! security).

use std::fmt::Write;

use super::binary_size;
use crate::base::collections::StableSort as _;
use crate::base::time::human_age;
use crate::docker::cli::{ClientRelease, CommandOutput};
use crate::state::engine::ImageBackend;
use crate::state::model::{Engine, Founding, NodeDescription};

/// The data of `docker info`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct EngineInfo {
    /// Containers that run.
    pub containers_running: u64,
    /// Containers that have stopped.
    pub containers_stopped: u64,
    /// Images in its cache.
    pub images: u64,
    /// Version of the engine.
    pub server_version: String,
    /// Hostname.
    pub name: String,
    /// `linux`.
    pub os: String,
    /// `x86_64`.
    pub architecture: String,
    /// Cores.
    pub cpus: u64,
    /// Memory in bytes.
    pub memory_bytes: u64,
    /// Labels of the engine, as `key=value`.
    pub labels: Vec<String>,
    /// The swarm section; absent if the engine is not in a swarm.
    pub swarm: Option<SwarmInfo>,
}

/// The swarm state of an engine (moby `api/types/swarm` LocalNodeState).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum LocalState {
    /// The node is a member of a swarm.
    #[default]
    Active,
    /// The node is joining, or has had no session since its engine started.
    Pending,
    /// The node failed to join or to start.
    Error,
    /// The node's manager waits for the unlock key.
    Locked,
}

impl LocalState {
    /// The word of the Docker API.
    pub(crate) const fn as_str(self) -> &'static str {
        match self {
            Self::Active => "active",
            Self::Pending => "pending",
            Self::Error => "error",
            Self::Locked => "locked",
        }
    }
}

/// The swarm section.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SwarmInfo {
    /// The swarm state of the engine.
    pub state: LocalState,
    /// The node's id in the swarm.
    pub node_id: String,
    /// The error that keeps it from joining or starting; empty for none.
    pub error: String,
    /// The part that only managers print.
    pub manager: Option<SwarmManagerInfo>,
    /// The node's address.
    pub node_address: String,
    /// Addresses of the managers.
    pub manager_addresses: Vec<String>,
}

/// The data of a manager about its swarm.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SwarmManagerInfo {
    /// Id of the swarm.
    pub cluster_id: String,
    /// The number of managers.
    pub managers: u64,
    /// The number of nodes.
    pub nodes: u64,
    /// The settings of `docker swarm init`.
    pub founding: Founding,
    /// The number of old tasks that are kept per slot.
    pub task_history_limit: i64,
    /// Log entries between snapshots.
    pub snapshot_interval: u64,
    /// The number of old snapshots that are kept.
    pub old_snapshots: u64,
    /// Ticks between heartbeats of raft.
    pub heartbeat_tick: u64,
    /// Ticks without a heartbeat before an election.
    pub election_tick: u64,
    /// The heartbeat period of the agents, in nanoseconds.
    pub dispatcher_heartbeat_ns: u64,
    /// The validity period of node certificates, in nanoseconds.
    pub certificate_expiry_ns: u64,
    /// The number of forced certificate rotations.
    pub force_rotate: u64,
    /// Managers start locked.
    pub autolock: bool,
    /// The root certificate is being replaced.
    pub root_rotation: bool,
}

/// Prints `docker info` with the plugins that the description of the node lists. Warnings go to
/// standard error.
pub(crate) fn info(
    engine: &EngineInfo,
    description: Option<&NodeDescription>,
    store: ImageBackend,
) -> CommandOutput {
    let client = description.map(ClientRelease::of).unwrap_or_default();
    let mut text = format!(
        "Client:\n\
         \x20Version:    {}\n\
         \x20Context:    default\n\
         \x20Debug Mode: false\n\
         \n\
         Server:\n\
         \x20Containers: {}\n\
         \x20 Running: {}\n\
         \x20 Paused: 0\n\
         \x20 Stopped: {}\n\
         \x20Images: {}\n\
         \x20Server Version: {}\n",
        client.version(),
        engine.containers_running + engine.containers_stopped,
        engine.containers_running,
        engine.containers_stopped,
        engine.images,
        engine.server_version
    );

    // The storage is only of interest where it can be either store.
    if client.is_29() || store == ImageBackend::Containerd {
        let _ = writeln!(text, " Storage Driver: {}", store.driver());
        for [name, value] in store.driver_status() {
            let _ = writeln!(text, "  {name}: {value}");
        }
    }
    text += " Logging Driver: json-file\n";

    if let Some(description) = description.and_then(|node| node.engine.as_ref()) {
        write_plugins(&mut text, description);
    }
    match &engine.swarm {
        None => text += " Swarm: inactive\n",
        Some(swarm) => write_swarm(&mut text, swarm),
    }
    write_machine(&mut text, engine);
    text += " Experimental: false\n";
    if client.is_29() {
        text += " Firewall Backend: iptables\n";
    }
    text.push('\n');

    CommandOutput {
        stderr: warnings(engine),
        ..CommandOutput::printed(text)
    }
}

fn write_machine(text: &mut String, engine: &EngineInfo) {
    let _ = write!(
        text,
        " OSType: {}\n Architecture: {}\n CPUs: {}\n Total Memory: {}\n Name: {}\n",
        engine.os,
        engine.architecture,
        engine.cpus,
        binary_size(engine.memory_bytes),
        engine.name
    );
    if !engine.labels.is_empty() {
        text.push_str(" Labels:\n");
        for label in &engine.labels {
            let _ = writeln!(text, "  {label}");
        }
    }
}

fn write_plugins(text: &mut String, engine: &Engine) {
    text.push_str(" Plugins:\n");
    for kind in ["Volume", "Network", "Log"] {
        let _ = write!(text, "  {kind}:");
        for plugin in engine.plugins.iter().filter(|it| it.kind == kind) {
            let _ = write!(text, " {}", plugin.name);
        }
        text.push('\n');
    }
}

fn write_swarm(text: &mut String, swarm: &SwarmInfo) {
    let state = swarm.state.as_str();
    if swarm.state == LocalState::Locked {
        let _ = writeln!(text, " Swarm: {state}");
        return;
    }

    let _ = writeln!(text, " Swarm: {state}\n  NodeID: {}", swarm.node_id);
    if !swarm.error.is_empty() {
        let _ = writeln!(text, "  Error: {}", swarm.error);
    }
    let _ = writeln!(text, "  Is Manager: {}", swarm.manager.is_some());
    if swarm.error.is_empty()
        && let Some(manager) = &swarm.manager
    {
        write_manager(text, manager);
    }

    let _ = writeln!(text, "  Node Address: {}", swarm.node_address);
    if !swarm.manager_addresses.is_empty() {
        text.push_str("  Manager Addresses:\n");
        let mut addresses: Vec<&String> = swarm.manager_addresses.iter().collect();
        addresses.order();
        for address in addresses {
            let _ = writeln!(text, "   {address}");
        }
    }
}

/// Writes the settings of the swarm, which only a manager knows.
fn write_manager(text: &mut String, manager: &SwarmManagerInfo) {
    let SwarmManagerInfo {
        cluster_id,
        managers,
        nodes,
        snapshot_interval,
        old_snapshots,
        heartbeat_tick,
        election_tick,
        force_rotate,
        autolock,
        root_rotation,
        ..
    } = manager;
    let history = match manager.task_history_limit {
        limit if limit < 0 => "unlimited".to_owned(),
        limit => limit.to_string(),
    };
    let pools = address_pool_lines(&manager.founding);
    let data_path_port = manager.founding.data_path_port;
    let heartbeat_period = human_age(manager.dispatcher_heartbeat_ns);
    let certificate_expiry = human_age(manager.certificate_expiry_ns);

    let _ = write!(
        text,
        "\x20 ClusterID: {cluster_id}\n\
         \x20 Managers: {managers}\n\
         \x20 Nodes: {nodes}\n\
         {pools}\
         \x20 Data Path Port: {data_path_port}\n\
         \x20 Orchestration:\n\
         \x20  Task History Retention Limit: {history}\n\
         \x20 Raft:\n\
         \x20  Snapshot Interval: {snapshot_interval}\n\
         \x20  Number of Old Snapshots to Retain: {old_snapshots}\n\
         \x20  Heartbeat Tick: {heartbeat_tick}\n\
         \x20  Election Tick: {election_tick}\n\
         \x20 Dispatcher:\n\
         \x20  Heartbeat Period: {heartbeat_period}\n\
         \x20 CA Configuration:\n\
         \x20  Expiry Duration: {certificate_expiry}\n\
         \x20  Force Rotate: {force_rotate}\n\
         \x20 Autolock Managers: {autolock}\n\
         \x20 Root Rotation In Progress: {root_rotation}\n"
    );
}

fn address_pool_lines(founding: &Founding) -> String {
    let Founding {
        address_pools,
        subnet_bits,
        ..
    } = founding;
    if address_pools.is_empty() {
        return String::new();
    }
    let pools: Vec<String> = address_pools.iter().map(ToString::to_string).collect();
    format!(
        "  Default Address Pool: {}  \n  SubnetSize: {subnet_bits}\n",
        pools.join("  ")
    )
}

fn warnings(engine: &EngineInfo) -> String {
    let manager = engine
        .swarm
        .as_ref()
        .and_then(|swarm| swarm.manager.as_ref());
    if manager.is_some_and(|manager| manager.managers == 2) {
        return "WARNING: Running Swarm in a two-manager configuration. This configuration \
                provides\n         no fault tolerance, and poses a high risk to lose control over \
                the cluster.\n         Refer to \
                https://docs.docker.com/engine/swarm/admin_guide/ to configure the\n         \
                Swarm for fault-tolerance.\n"
            .to_owned();
    }
    String::new()
}
