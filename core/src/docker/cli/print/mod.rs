//! Docker's output: tables, pretty texts, progress lines. Typed rows in, text out.
//!
//! Upstream: docker/cli `cli/command/formatter`, the formatters of each command, and
//! `cli/command/service/progress`. There is no clock here: callers pass ages.

mod container;
mod data_object;
mod event;
mod fields;
mod format;
mod image;
mod info;
mod inspect;
mod logs;
mod network;
mod node;
mod node_pretty;
mod notices;
mod ports;
mod progress;
mod service;
mod service_pretty;
mod sort;
mod stack;
mod swarm;
mod table;
mod task;
mod usage;
mod version;
mod volume;

pub(crate) use container::container_ls_with_health;
pub use container::{ContainerRow, container_ls};
pub use data_object::{DataPretty, DataRow, config_ls, data_pretty, secret_ls};
pub(crate) use event::event_line_for;
pub use event::{CONTAINER, EngineEvent, EventFormat, event_line};
pub use fields::{binary_size, familiar_image, short_id};
pub use format::{BAD_TEMPLATE, Format, InspectFormat, Row, list};
pub(crate) use image::image_overview;
pub use image::{ImageListOptions, decimal_size, image_ls};
pub(crate) use info::info_with_plugins;
pub use info::{EngineInfo, LocalState, SwarmInfo, SwarmManagerInfo, info};
pub(crate) use inspect::OrderedObject;
pub use inspect::{inspect, inspect_as, json};
pub use logs::{LogSource, container_log_line, service_log_line};
pub use network::{NetworkRow, network_ls};
pub use node::{ManagerStatus, NodeRow, node_ls};
pub use node_pretty::{ManagerPretty, NodePretty, node_pretty};
pub use notices::unresolved_image;
pub use ports::{host_ports, ingress_ports};
pub use progress::{ProgressMessage, Screen};
pub use service::{ServiceRow, service_ls};
pub use service_pretty::{ServicePretty, UpdateStatusPretty, service_pretty};
pub use sort::natural;
pub use stack::{StackRow, stack_ls};
pub use swarm::{join_command, leave_warning, swarm_initialized, unlock_command};
pub use table::TextTable;
pub use task::{TaskListOptions, TaskRow, task_ls};
pub use usage::{DiskRow, StatsRow, disk_size};
pub(crate) use version::versions;
pub use version::{Component, ServerVersion, version};
pub use volume::{AnyVolume, VolumeRow, volume_ls};

#[cfg(test)]
mod tests;
