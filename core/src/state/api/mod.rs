//! The JSON of the Docker API: the output of `inspect`, the bodies of Engine API requests and
//! responses, and the objects in scenario files.
//!
//! Upstream: moby `api/types`. Only this module knows the names, the order and the omissions of
//! Docker's JSON. `of` and `From` make these values from the model, `to_model` turns requests into
//! specs.
//!
//! Left out: image mounts, and tasks that are not containers. Callers that must not lose anything
//! report unknown keys.

mod base64;
mod container;
mod data;
mod form;
mod go_json;
mod image;
mod local;
mod negative;
mod network;
mod object;
mod response;
mod service;
mod swarm;
mod system;
mod task;
mod volume;

pub(crate) use base64::decode as from_base64;
pub use base64::encode as to_base64;
pub use container::ContainerConfig;
pub(crate) use container::{
    Container, ContainerRestart, ContainerSettings, ContainerState, ContainerSummary, EndpointIpam,
    EndpointSettings, Health, HostConfig, HostSummary, INERT_SETTINGS, LogConfig, MountPoint,
    NetworkSettings, NetworkSummary, Networks, PortBinding, PortMap, PortSummary, parse_port_key,
    port_key,
};
pub(crate) use data::{ConfigSpec, DataSpec, SecretSpec};
pub use go_json::from_body;
pub(crate) use go_json::{BodyError, from_exact_value};
pub(crate) use image::{
    AuthConfig, ImageConfig, ImageDeleted, ImageInspect, ImageSummary, ImagesPruned, LoggedIn,
    Progress, ProgressError, RootFs,
};
pub(crate) use local::{
    Connect, ContainerCreated, ContainerUsage, DiskUsage, FileChange, Pruned, Stats, Top,
    UsageData, VolumeCreate, VolumeUsage,
};
pub use local::{Input, Waited};
pub(crate) use negative::Signed;
pub(crate) use network::{
    ConfigFrom, EndpointResource, Ipam, IpamInspect, IpamRange, Network, NetworkInspect, Peer,
};
pub(crate) use object::{
    AnyObject, Cluster, Data, Head, JoinTokens, ManagerStatus, Node, NodeSpec, Service,
    ServiceStatus, Task, TlsInfo,
};
pub(crate) use response::{Created, Descriptor, NetworkCreated, ServiceCreated, ServiceUpdated};
pub use response::{ErrorResponse, ExecConfig, ExecCreated, ExecInspect, ExecStart, ProcessConfig};
pub(crate) use service::{EndpointSpec, Nothing, Port, ServiceSpec, UpdateConfig};
pub(crate) use swarm::{InitRequest, JoinRequest, SwarmSpec, UnlockRequest};
pub(crate) use system::{
    Actor, ClientVersion, ComponentVersion, EventMessage, Info, Platform, Plugins, RemoteManager,
    SwarmStatus, Version, VersionInfo,
};
pub(crate) use task::{
    Amounts, BindOptions, ConfigReference, ContainerSpec, Discrete, Dns, Driver, Generic,
    Healthcheck, Limit, Mount, Networking, Placement, PlatformSpec, Preference, Reference,
    Resources, SecretReference, Spread, TaskSpec, VolumeOptions,
};
pub(crate) use volume::{Volume, VolumeList, mountpoint};

use serde::Serializer;

use crate::base::time::SimTime;

/// How Go writes a time that was never set.
const ZERO_TIME: &str = "0001-01-01T00:00:00Z";

/// Whether a value equals its default.
fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// Returns a value, or `None` if it equals its default.
fn unless_default<T: Default + PartialEq>(value: T) -> Option<T> {
    (!is_default(&value)).then_some(value)
}

/// Replaces a default value with `None`.
fn drop_default<T: Default + PartialEq>(value: &mut Option<T>) {
    if value.as_ref().is_some_and(is_default) {
        *value = None;
    }
}

/// Writes a time in RFC 3339, or Go's zero time for `None`.
fn rfc3339<S: Serializer, T: Copy + Into<Option<SimTime>>>(
    time: &T,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    match (*time).into() {
        Some(time) => serializer.serialize_str(&time.to_rfc3339()),
        None => serializer.serialize_str(ZERO_TIME),
    }
}

/// The fields of a response that the engine always sends, and that the model has no value for.
pub(crate) fn constant_fields(response: &str) -> serde_json::Map<String, serde_json::Value> {
    let by_response: serde_json::Value =
        serde_json::from_str(include_str!("constants.json")).unwrap_or_default();
    by_response[response]
        .as_object()
        .cloned()
        .unwrap_or_default()
}
