//! CPU, memory and generic resources (`api/types.proto`).

use serde::{Deserialize, Serialize};

/// The total or free resources of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct Resources {
    /// CPU in billionths of a core. Signed: free CPU becomes negative if a node shrinks below its
    /// reservations.
    #[serde(rename = "NanoCPUs")]
    pub cpu_nano: i64,
    /// Memory in bytes; signed for the same reason.
    #[serde(rename = "MemoryBytes")]
    pub memory_bytes: i64,
    /// Generic resources, in the node's order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub generic: Vec<GenericResource>,
}

/// A generic resource that a node offers or a task holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum GenericResource {
    /// An amount, such as four SSDs.
    #[serde(rename = "DiscreteResourceSpec")]
    Discrete {
        /// The kind of resource.
        #[serde(rename = "Kind")]
        kind: String,
        /// The amount.
        #[serde(rename = "Value")]
        value: i64,
    },
    /// A named unit, such as the GPU `UUID-7`.
    #[serde(rename = "NamedResourceSpec")]
    Named {
        /// The kind of resource.
        #[serde(rename = "Kind")]
        kind: String,
        /// The name of the unit.
        #[serde(rename = "Value")]
        value: String,
    },
}

impl GenericResource {
    /// The kind of resource.
    pub fn kind(&self) -> &str {
        match self {
            Self::Discrete { kind, .. } | Self::Named { kind, .. } => kind,
        }
    }
}

/// A request for an amount of a generic resource. Services cannot request specific named units (the
/// docker client rejects that).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub struct GenericRequest {
    /// The kind of resource.
    pub kind: String,
    /// The amount.
    pub value: i64,
}
