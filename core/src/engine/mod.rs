//! Docker engines as data: images, durations, local volumes, and the messages between agents and
//! the dispatcher.
//!
//! [`crate::agent`] implements the behaviour.

mod host;
mod image;
mod session;
mod timing;

pub use host::{BoundPort, Hosts, LocalEndpoint, LocalNetwork, is_predefined_network};
pub use image::{Behaviour, Health, Image, OnSigterm, Output, SERVICE_TIME, Serving};
pub use session::{Assignments, Report};
pub use timing::{STORAGE_PLUGIN_NS, Timing};

use crate::collections::BTreeMap;
use crate::model::LocalVolume;

/// The local volumes of all machines, by hostname and name.
pub type LocalVolumes = BTreeMap<String, BTreeMap<String, LocalVolume>>;
