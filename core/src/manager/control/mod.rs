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

pub use cluster::{Rotation, update_cluster};
pub use data_object::{DataObject, create_data, create_data_of_any_size, remove_data, update_data};
pub use error::{ControlError, GrpcCode, Refusal};
pub(crate) use image::is_reference as is_image_reference;
pub use network::{create_network, remove_network};
pub use node::{check_demotion, remove_node, update_node};
pub use service::{create_service, remove_service, rollback_service, update_service};
pub(crate) use service::{create_service_as, roll_back, update_service_as};
pub(crate) use validate::port_conflict;
pub use volume::{create_volume, remove_volume, update_volume};
