//! The control API: validates requests, returns SwarmKit's errors, writes to the store.
//!
//! Upstream: `manager/controlapi`. Every change of the swarm passes through here: docker commands,
//! scenario steps, API requests. Checks run in upstream's order, since only the first error is
//! reported.

mod admission;
mod amendment;
mod cluster;
mod data_object;
mod error;
mod image;
mod network;
mod node;
mod service;
mod validate;
mod volume;

pub(crate) use cluster::{Rotation, update_cluster};
pub(crate) use data_object::{
    DataObject, create_data, create_data_of_any_size, remove_data, update_data,
};
pub use error::ControlError;
pub(crate) use error::{GrpcCode, Refusal};
pub(crate) use image::is_reference as is_image_reference;
pub(crate) use network::{create_network, remove_network};
pub(crate) use node::{check_demotion, remove_node, update_node};
pub use service::{create_service, rollback_service, update_service};
pub(crate) use service::{create_service_as, remove_service, roll_back, update_service_as};
pub(crate) use validate::port_conflict;
pub(crate) use volume::{create_volume, remove_volume, update_volume};
