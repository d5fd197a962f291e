//! Object IDs: small typed numbers internally, SwarmKit's 25-character IDs for users.
//!
//! Objects are numbered in order of creation, so sorting by ID means sorting by creation
//! (upstream's IDs are random, so their order is arbitrary). The text that users see (`swarmkit
//! identity/randomid.go`: 25 characters in base 36) is computed from the seed on demand.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::base::rng::Stream;

/// The length of an ID text.
pub(crate) const ID_LENGTH: usize = 25;

macro_rules! typed_id {
    ($(#[$doc:meta])* $name:ident, $prefix:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        #[serde(transparent)]
        pub struct $name(pub u32);

        impl $name {
            /// The index of the object in a table of all objects of its kind.
            pub const fn index(self) -> usize {
                self.0 as usize
            }

            /// The ID of the object at this index.
            pub fn from_index(index: usize) -> Self {
                Self(u32::try_from(index).expect("more than 2^32 objects of one kind"))
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!($prefix, "{}"), self.0)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!($prefix, "{}"), self.0)
            }
        }
    };
}

typed_id!(
    /// A node, numbered in order of joining.
    NodeId, "n");
typed_id!(
    /// A service, numbered in order of creation.
    ServiceId, "s");
typed_id!(
    /// A task, numbered in order of creation.
    TaskId, "t");
typed_id!(
    /// A network, numbered in order of creation.
    NetworkId, "net");
typed_id!(
    /// A secret, numbered in order of creation.
    SecretId, "sec");
typed_id!(
    /// A config, numbered in order of creation.
    ConfigId, "cfg");
typed_id!(
    /// A cluster volume, numbered in order of creation.
    VolumeId, "vol");

/// The ID of an object of any kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ObjectId {
    Cluster,
    Node(NodeId),
    Service(ServiceId),
    Task(TaskId),
    Network(NetworkId),
    Secret(SecretId),
    Config(ConfigId),
    Volume(VolumeId),
}

/// Generates the ID texts of a run.
#[derive(Clone, Debug)]
pub struct IdTexts {
    streams: Arc<IdStreams>,
    /// The names that the first nodes have in a real cluster, by the index of the node.
    nodes: Arc<[NodeIdentity]>,
}

/// A stream for each kind of object. The Nth block of a stream is the ID of the Nth object.
#[derive(Debug)]
struct IdStreams {
    clusters: Stream,
    nodes: Stream,
    services: Stream,
    tasks: Stream,
    networks: Stream,
    secrets: Stream,
    configs: Stream,
    volumes: Stream,
}

/// What a real cluster calls a node.
#[derive(Clone, Debug, Default)]
pub(crate) struct NodeIdentity {
    pub(crate) id: Option<String>,
    /// Set if the real hostname differs from the one in the store, which tells machines apart.
    pub(crate) hostname: Option<String>,
}

impl IdTexts {
    /// The ID texts for a seed.
    pub fn new(seed: u64) -> Self {
        let streams = IdStreams {
            clusters: Stream::new(seed, "ids of clusters"),
            nodes: Stream::new(seed, "ids of nodes"),
            services: Stream::new(seed, "ids of services"),
            tasks: Stream::new(seed, "ids of tasks"),
            networks: Stream::new(seed, "ids of networks"),
            secrets: Stream::new(seed, "ids of secrets"),
            configs: Stream::new(seed, "ids of configs"),
            volumes: Stream::new(seed, "ids of volumes"),
        };
        Self {
            streams: Arc::new(streams),
            nodes: Arc::default(),
        }
    }

    /// Gives the first nodes the names that they have in a real cluster.
    pub(crate) fn name_nodes(&mut self, nodes: Vec<NodeIdentity>) {
        self.nodes = nodes.into();
    }

    /// The ID of a node in the real cluster.
    pub(crate) fn real_id(&self, node: NodeId) -> Option<&str> {
        self.nodes.get(node.index())?.id.as_deref()
    }

    /// The hostname of a node in the real cluster, if the store has another one.
    #[inline]
    pub(crate) fn real_hostname(&self, node: NodeId) -> Option<&str> {
        self.nodes.get(node.index())?.hostname.as_deref()
    }

    /// The 25-character ID of an object.
    pub fn text(&self, id: impl Into<ObjectId>) -> String {
        let block = match id.into() {
            ObjectId::Cluster => return self.cluster(0),
            ObjectId::Node(id) => match self.real_id(id) {
                Some(real) => return real.to_owned(),
                None => self.streams.nodes.block_at(id.0),
            },
            ObjectId::Service(id) => self.streams.services.block_at(id.0),
            ObjectId::Task(id) => self.streams.tasks.block_at(id.0),
            ObjectId::Network(id) => self.streams.networks.block_at(id.0),
            ObjectId::Secret(id) => self.streams.secrets.block_at(id.0),
            ObjectId::Config(id) => self.streams.configs.block_at(id.0),
            ObjectId::Volume(id) => self.streams.volumes.block_at(id.0),
        };
        base36(block)
    }

    /// The 25-character ID of a swarm; generations after 0 are swarms created later in the run.
    pub fn cluster(&self, generation: u32) -> String {
        base36(self.streams.clusters.block_at(generation))
    }
}

macro_rules! object_id_from {
    ($($kind:ident($id:ident)),*) => {
        $(impl From<$id> for ObjectId {
            fn from(id: $id) -> Self {
                Self::$kind(id)
            }
        })*
    };
}

object_id_from!(
    Node(NodeId),
    Service(ServiceId),
    Task(TaskId),
    Network(NetworkId),
    Secret(SecretId),
    Config(ConfigId),
    Volume(VolumeId)
);

/// An ID as engines assign it to their own objects (containers, local networks, endpoints): 64
/// hexadecimal digits, determined by seed and purpose.
pub(crate) fn engine_id(seed: u64, purpose: &str) -> String {
    let mut stream = Stream::new(seed, purpose);
    let [a, b, c, d] = std::array::from_fn(|_| stream.next_u64());
    format!("{a:016x}{b:016x}{c:016x}{d:016x}")
}

/// The last 25 digits of a number in base 36; 128 bits are just enough for all of them.
pub(crate) fn base36(mut number: u128) -> String {
    /// Dividing 128 bits is slow, so it is done once for this many digits, which fit into 64 bits.
    const GROUP_LENGTH: u32 = 12;
    const GROUP: u128 = 36_u128.pow(GROUP_LENGTH);

    let mut digits = vec![0; ID_LENGTH];
    for group in digits.rchunks_mut(GROUP_LENGTH as usize) {
        let mut group_value = u64::try_from(number % GROUP).expect("a group fits");
        number /= GROUP;
        for digit in group.iter_mut().rev() {
            *digit = b"0123456789abcdefghijklmnopqrstuvwxyz"[(group_value % 36) as usize];
            group_value /= 36;
        }
    }
    String::from_utf8(digits).expect("digits are ASCII")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_look_like_those_of_swarmkit() {
        let texts = IdTexts::new(42);
        let text = texts.text(TaskId(3));
        assert_eq!(text.len(), ID_LENGTH);
        assert!(
            text.bytes()
                .all(|b| b.is_ascii_digit() || b.is_ascii_lowercase()),
            "{text}"
        );
        assert_eq!(text, texts.text(TaskId(3)));
        assert_ne!(text, texts.text(TaskId(4)));
        assert_ne!(text, texts.text(NodeId(3)));
        assert_ne!(text, IdTexts::new(43).text(TaskId(3)));
    }
}
