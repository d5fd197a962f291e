//! The objects of a swarm and their specs, with SwarmKit's names.
//!
//! ```
//! use swarmlab_core::lab::{ClusterBuilder, Lab, node};
//! use swarmlab_core::model::{Availability, NodeRole};
//!
//! let swarm = Lab::new(ClusterBuilder::new().manager(node("m").drained())).start()?;
//! let manager = &swarm.nodes()[0];
//! assert_eq!((manager.role, manager.availability), (NodeRole::Manager, Availability::Drain));
//! # Ok::<(), swarmlab_core::lab::Error>(())
//! ```

pub use crate::state::model::{
    Annotations, Availability, ContainerSpec, GenericResource, Mount, Network, Node,
    NodeDescription, NodeRole, NodeSpec, Placement, Platform, Plugin, PortConfig, Resources,
    RestartPolicy, Service, ServiceMode, ServiceSpec, Task, TaskSpec, TaskStatus, UpdateConfig,
    UpdateState, UpdateStatus, Volume,
};
