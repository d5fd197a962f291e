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

pub(crate) use container::{ContainerRow, container_ls, container_ls_with_health};
pub(crate) use data_object::{DataPretty, DataRow, config_ls, data_pretty, secret_ls};
pub(crate) use event::{CONTAINER, EngineEvent, EventFormat, event_line};
pub(crate) use fields::{binary_size, familiar_image, short_id};
pub(crate) use format::{BAD_TEMPLATE, Format, InspectFormat, list};
pub(crate) use image::{ImageListOptions, decimal_size, image_ls, image_overview};
pub(crate) use info::{EngineInfo, LocalState, SwarmInfo, SwarmManagerInfo, info};
pub(crate) use inspect::{OrderedObject, inspect, inspect_as, json};
pub(crate) use logs::{LogSource, container_log_line, service_log_line};
pub(crate) use network::{NetworkRow, network_ls};
pub(crate) use node::{ManagerStatus, NodeRow, node_ls};
pub(crate) use node_pretty::{ManagerPretty, NodePretty, node_pretty};
pub(crate) use notices::unresolved_image;
pub(crate) use ports::{host_ports, ingress_ports};
pub(crate) use progress::{ProgressMessage, Screen};
pub(crate) use service::{ServiceRow, service_ls};
pub(crate) use service_pretty::{ServicePretty, UpdateStatusPretty, service_pretty};
pub(crate) use sort::natural;
pub(crate) use stack::{StackRow, stack_ls};
pub(crate) use swarm::{join_command, leave_warning, swarm_initialized, unlock_command};
pub(crate) use table::TextTable;
pub(crate) use task::{TaskListOptions, TaskRow, task_ls};
pub(crate) use usage::{DiskRow, StatsRow, disk_size};
pub(crate) use version::{ServerVersion, versions};
pub(crate) use volume::{AnyVolume, VolumeRow, volume_ls};

#[cfg(test)]
mod tests;
