//! Nodes (`api/objects.proto` Node, `api/specs.proto` NodeSpec).

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{Annotations, Labels, Meta, NetworkAttachment, Resources, Text};
use crate::base::collections::BTreeMap;
use crate::base::ids::NodeId;

/// A node of the swarm.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct Node {
    /// The node's ID.
    #[serde(rename = "ID")]
    pub id: NodeId,
    /// Version and timestamps.
    pub meta: Meta,
    /// The desired settings.
    pub spec: NodeSpec,
    /// The description that it sent with its last session; absent before the first.
    pub description: Option<Arc<NodeDescription>>,
    /// The node's status as observed by the managers.
    pub status: NodeStatus,
    /// The node's current role, which can differ from the desired one.
    pub role: NodeRole,
    /// The node's networks, with the addresses of its load balancers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub attachments: Vec<NetworkAttachment>,
    /// The state of its certificate, as it reports it.
    #[serde(default, skip_serializing_if = "is_first")]
    pub certificate: Certificate,
    /// The port on which it listens as a manager, unless that is the default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub listen_port: Option<u16>,
}

/// The state of a node's certificate; root certificates are referred to by number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Certificate {
    /// The root that signed it.
    pub issuer: u32,
    /// The root that the node trusts.
    pub trusts: u32,
    /// Whether the node has to renew it (`IssuanceStateRotate`).
    pub is_rotating: bool,
}

/// Default values are left out of the encoding.
fn is_first(certificate: &Certificate) -> bool {
    *certificate == Certificate::default()
}

impl Node {
    /// Creates a node without a description. The store sets its ID.
    pub fn new(role: NodeRole) -> Self {
        Self {
            id: NodeId(0),
            meta: Meta::default(),
            spec: NodeSpec {
                desired_role: role,
                ..NodeSpec::default()
            },
            description: None,
            status: NodeStatus::default(),
            role,
            attachments: Vec::new(),
            certificate: Certificate::default(),
            listen_port: None,
        }
    }

    /// The hostname; empty if the node has no description.
    pub fn hostname(&self) -> &str {
        self.description
            .as_ref()
            .map_or("", |description| &description.hostname)
    }
}

/// The desired settings of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct NodeSpec {
    /// Name (unused by Docker) and labels.
    pub annotations: Annotations,
    /// The desired role.
    pub desired_role: NodeRole,
    /// Whether the node accepts tasks.
    pub availability: Availability,
}

/// A node's description of itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct NodeDescription {
    /// The node's hostname.
    pub hostname: String,
    /// Operating system and architecture.
    pub platform: Option<Platform>,
    /// The node's total resources.
    pub resources: Option<Resources>,
    /// The node's container engine.
    pub engine: Option<Engine>,
    /// The node's CSI plugins, by name.
    #[serde(rename = "CSIInfo", skip_serializing_if = "BTreeMap::is_empty")]
    pub csi_info: BTreeMap<String, NodeCsiInfo>,
}

/// The platforms that nodes commonly have, in the terms of [`NodeDescription::go_platform`].
pub(crate) const GO_PLATFORMS: [(&str, &str); 8] = [
    ("linux", "amd64"),
    ("linux", "arm64"),
    ("linux", "arm"),
    ("linux", "386"),
    ("linux", "ppc64le"),
    ("linux", "riscv64"),
    ("linux", "s390x"),
    ("windows", "amd64"),
];

impl NodeDescription {
    /// Returns the operating system and the architecture by the names that Go and images use. A
    /// node reports those of its kernel. Anything unknown counts as `linux` and `amd64`.
    pub(crate) fn go_platform(&self) -> (&'static str, &'static str) {
        let platform = self.platform.as_ref();
        let is_windows = platform.is_some_and(|it| it.os == "windows");
        let architecture = match platform.map_or("", |it| it.architecture.as_str()) {
            "aarch64" | "arm64" => "arm64",
            "arm" | "armv6l" | "armv7l" => "arm",
            "386" | "i386" | "i686" => "386",
            "ppc64le" => "ppc64le",
            "riscv64" => "riscv64",
            "s390x" => "s390x",
            _ => "amd64",
        };
        let os = if is_windows { "windows" } else { "linux" };
        (os, architecture)
    }
}

/// Operating system and architecture, as reported by a node or an image.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Platform {
    /// `x86_64`, `amd64`, `aarch64`, ...
    pub architecture: String,
    /// `linux`, `windows`.
    #[serde(rename = "OS")]
    pub os: String,
}

/// The container engine of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Engine {
    /// The engine's version, such as `28.2.2`.
    pub engine_version: String,
    /// The engine labels.
    pub labels: Labels,
    /// The engine's plugins.
    pub plugins: Vec<Plugin>,
}

/// A plugin of an engine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct Plugin {
    /// `Volume`, `Network` or `Log`.
    #[serde(rename = "Type")]
    pub kind: String,
    /// The plugin's name, possibly with a tag.
    pub name: String,
}

/// A CSI plugin's information about a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct NodeCsiInfo {
    /// The topology segments of the node, such as `region` = `r1`; absent if the plugin has none.
    pub accessible_topology: Option<Labels>,
}

/// The status of a node as observed by the managers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct NodeStatus {
    /// The node's state.
    pub state: NodeState,
    /// The reason for its state.
    pub message: Text,
    /// The node's address as seen by the managers, without port.
    pub addr: String,
}

macro_rules! named_enum {
    ($(#[$doc:meta])* $name:ident { $($(#[$variant_doc:meta])* $variant:ident = $text:literal),* $(,)? }) => {
        $(#[$doc])*
        #[derive(
            Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize,
            Deserialize,
        )]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        pub enum $name {
            $($(#[$variant_doc])* #[serde(rename = $text)] $variant,)*
        }

        impl $name {
            /// All values, in upstream's numeric order.
            pub const ALL: &[Self] = &[$(Self::$variant),*];

            /// The name in the Docker API.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$variant => $text,)*
                }
            }

            /// Parses the name in the Docker API.
            pub fn parse(text: &str) -> Option<Self> {
                Self::ALL.iter().copied().find(|value| value.as_str() == text)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.pad(self.as_str())
            }
        }
    };
}
pub(super) use named_enum;

named_enum!(
    /// The state of a node.
    NodeState {
        /// Unknown, for example after a leader election.
        #[default]
        Unknown = "unknown",
        /// The node missed its heartbeats.
        Down = "down",
        /// The node is connected.
        Ready = "ready",
        /// The node closed its session.
        Disconnected = "disconnected",
    }
);

named_enum!(
    /// Whether a node accepts tasks.
    Availability {
        /// The node accepts tasks.
        #[default]
        Active = "active",
        /// The node keeps its tasks but accepts no new ones.
        Pause = "pause",
        /// The node's tasks are moved to other nodes.
        Drain = "drain",
    }
);

named_enum!(
    /// The role of a node.
    NodeRole {
        /// The node only runs tasks.
        #[default]
        Worker = "worker",
        /// The node runs tasks and is a Raft member.
        Manager = "manager",
    }
);
