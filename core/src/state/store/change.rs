//! The change feed: commits and their changes.

use std::sync::Arc;

use crate::base::ids::ObjectId;
use crate::base::time::SimTime;
use crate::state::model::{Cluster, Config, Network, Node, Secret, Service, Task, Version, Volume};

/// A committed transaction.
#[derive(Clone, Debug)]
pub struct Commit {
    /// The version of the store after it.
    pub version: Version,
    /// When it was committed.
    pub at: SimTime,
    /// Every write in order. An object written twice is listed twice.
    pub changes: Vec<Change>,
}

/// One write to one object.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "the variants are the kinds of object")]
pub enum Change {
    Cluster(Delta<Cluster>),
    Node(Delta<Node>),
    Service(Delta<Service>),
    Task(Delta<Task>),
    Network(Delta<Network>),
    Secret(Delta<Secret>),
    Config(Delta<Config>),
    Volume(Delta<Volume>),
}

/// How a write changed an object.
#[derive(Clone, Debug)]
pub enum Delta<T> {
    /// The object was created.
    Created(Arc<T>),
    /// The object was updated.
    Updated {
        /// The previous version.
        old: Arc<T>,
        /// The new version.
        new: Arc<T>,
    },
    /// The object was deleted.
    Deleted(Arc<T>),
}

impl<T> Delta<T> {
    /// The object after the write, or the last version of a deleted one.
    pub fn object(&self) -> &Arc<T> {
        match self {
            Self::Created(object) | Self::Updated { new: object, .. } | Self::Deleted(object) => {
                object
            }
        }
    }

    /// The object after the write, if it still exists.
    pub fn present(&self) -> Option<&Arc<T>> {
        match self {
            Self::Created(object) | Self::Updated { new: object, .. } => Some(object),
            Self::Deleted(_) => None,
        }
    }

    /// The object before the write, if it existed.
    pub fn before(&self) -> Option<&Arc<T>> {
        match self {
            Self::Created(_) => None,
            Self::Updated { old, .. } | Self::Deleted(old) => Some(old),
        }
    }
}

impl Change {
    /// The ID of the written object.
    #[inline]
    pub(crate) fn object_id(&self) -> ObjectId {
        match self {
            Self::Cluster(_) => ObjectId::Cluster,
            Self::Node(delta) => delta.object().id.into(),
            Self::Service(delta) => delta.object().id.into(),
            Self::Task(delta) => delta.object().id.into(),
            Self::Network(delta) => delta.object().id.into(),
            Self::Secret(delta) => delta.object().id.into(),
            Self::Config(delta) => delta.object().id.into(),
            Self::Volume(delta) => delta.object().id.into(),
        }
    }
}
