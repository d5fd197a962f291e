//! Docker engines as data: images, durations, local volumes, and the messages between agents and
//! the dispatcher.
//!
//! [`crate::node::agent`] implements the behaviour.
//!
//! `checks` is what an engine refuses, as pure functions. `ports`, `image_store` and `host` keep
//! the ports, images and bridge networks of each machine. `well_known` describes popular images,
//! and `bugs` what each version gets wrong. `installation` has the choice of a version and of an
//! image store. `config` reads `daemon.json`.

pub(crate) mod bugs;
mod checks;
mod config;
mod host;
mod image;
mod image_store;
mod installation;
mod memory;
mod ports;
mod registries;
mod session;
pub(crate) mod signal;
mod tag;
mod timing;
mod well_known;

pub(crate) use checks::{check_create, check_networks, check_start, check_task};
pub(crate) use config::{ENGINE_CONFIG, EngineConfig};
pub(crate) use host::{Hosts, LocalEndpoint, LocalNetwork, is_predefined_network};
pub use image::{Behaviour, Health, Image, Serving};
pub(crate) use image::{OnSigterm, OutputLine, SERVICE_TIME};
pub(crate) use image_store::{
    ALL_OTHER_IMAGES, Content, ImageStore, Images, LocalImage, image_id, split_name,
};
pub use installation::EngineRelease;
pub(crate) use installation::{ENGINE_VERSION, ImageBackend, InvalidEngine};
pub(crate) use memory::ImageMemory;
pub(crate) use ports::{BoundPort, HostPorts, endpoint_error};
pub use registries::RegistrySelector;
pub(crate) use registries::{HUB, StoppedRegistries, registry_host};
pub(crate) use session::{Assignments, StatusReport};
pub(crate) use tag::{image_name, is_official, tag_version};
pub(crate) use timing::{EngineTiming, STORAGE_PLUGIN_NS};
pub(crate) use well_known::{ImageRole, WellKnownImage};

use crate::base::collections::BTreeMap;
use crate::state::model::LocalVolume;

/// The local volumes of all machines, by hostname and name.
pub(crate) type LocalVolumes = BTreeMap<String, BTreeMap<String, LocalVolume>>;
