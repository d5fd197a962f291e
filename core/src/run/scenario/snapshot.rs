//! The key `cluster.snapshot`: the state of an imported cluster beyond its specs and its running
//! tasks.
//!
//! These types mirror the file and are used as they are. What they name and the cluster lacks is an
//! error in a file, and is passed over if a caller has taken it out, as `size` does with workers.

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use super::check::Checker;
use super::spec_patch::SpecPatch;
use super::{Existing, NodeSetup};
use crate::base::collections::{BTreeMap, FlatSet};
use crate::base::diagnostic::{Code, Span};
use crate::base::time::{SECOND, format_unix};
use crate::base::units::Duration;
use crate::base::yaml::NodeRef;
use crate::docker::cli::values::parse_date;
use crate::state::api;
use crate::state::model::{Cidr, NodeState, TaskState, UpdateState};
use crate::state::observed::{DefaultedField, FailureStage};

/// The prefix length of the default address pool, `10.0.0.0/8`.
const POOL_PREFIX_BITS_DEFAULT: u8 = 8;
const SUBNET_PREFIX_BITS_DEFAULT: u8 = 24;
const SUBNET_PREFIX_BITS_MAX: u8 = 29;

/// The state of an imported cluster beyond its specs and its running tasks. `swarmlab import`
/// writes it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Snapshot"))]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct ImportedState {
    /// When the cluster was asked.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(with = "Option<String>"))]
    pub(crate) taken_at: Option<WallTime>,
    /// The last change in the cluster, if the time of the snapshot is unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(with = "Option<String>"))]
    pub(crate) changed_at: Option<WallTime>,
    /// Whether managers need the unlock key after a restart.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) autolock: bool,
    /// Where new networks get their subnets; `10.0.0.0/8` by default.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "schema", schemars(with = "Vec<String>"))]
    pub(crate) address_pools: Vec<Cidr>,
    /// The prefix length of these subnets; 24 by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) subnet_size: Option<u8>,
    /// The UDP port of overlay networks; 4789 by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) data_path_port: Option<u16>,
    /// The digest that each tag points to.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) tags: BTreeMap<String, String>,
    /// Tags for which the docker client gets no digest.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) unresolved: Vec<String>,
    /// More about the nodes, by name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) nodes: BTreeMap<String, ImportedNode>,
    /// More about the services, by name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) services: BTreeMap<String, ImportedService>,
    /// The kinds of objects that the engine did not show, such as `secrets`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unread: Vec<String>,
    /// What the import could not keep. Reports list it among their assumptions.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) left_out: Vec<String>,
}

/// A node of an imported cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ImportedNode {
    /// The node's ID.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) id: String,
    /// The node's hostname, if that is not its name here: several nodes can have the same.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) hostname: Option<String>,
    /// `down` or `unknown`, if the managers know that it is away. A step at `0s` powers it off.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(with = "Option<String>"))]
    pub(crate) state: Option<NodeState>,
}

/// A service of an imported cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ImportedService {
    /// Earlier specs, each as its differences from the present one (a JSON merge patch).
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(
        feature = "schema",
        schemars(schema_with = "super::schema::api_objects")
    )]
    pub(crate) specs: Vec<SpecPatch>,
    /// The one of `specs` that a rollback restores, counted from 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) previous_spec: Option<usize>,
    /// The state of its last update, such as `paused`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(with = "Option<String>"))]
    pub(crate) update: Option<UpdateState>,
    /// The service's published ports, if the swarm has chosen any of them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(
        feature = "schema",
        schemars(schema_with = "super::schema::api_objects")
    )]
    pub(crate) ports: Vec<api::Port>,
    /// Fields that may be unset or have their default: `docker service inspect` shows both alike.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "schema", schemars(with = "Vec<String>"))]
    pub(crate) unsure: Vec<DefaultedField>,
    /// Whether its spec has exactly the fields that were sent, empty ones too. Setting or unsetting
    /// one replaces tasks.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) as_sent: bool,
    /// The service's tasks that `cluster.tasks` does not have, the oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) tasks: Vec<ImportedTask>,
    /// How its tasks keep ending. New ones end alike until their spec changes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) failures: Vec<ImportedFailure>,
}

/// A task that has ended, has not started yet, is being stopped, or has an earlier spec.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ImportedTask {
    /// The task's slot, unless the service has one task on each node.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) slot: u64,
    /// The name of its node, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) node: Option<String>,
    /// The task's state, such as `failed`.
    #[cfg_attr(feature = "schema", schemars(with = "String"))]
    pub(crate) state: TaskState,
    /// The task's desired state; by default `shutdown` if it has ended, else `running`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(with = "Option<String>"))]
    pub(crate) desired: Option<TaskState>,
    /// Which of `specs` it has; by default the present one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) spec: Option<usize>,
    /// The task's error.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) error: String,
    /// The exit code of its container.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) exit_code: i32,
    /// Whether its end no longer counts towards `max_attempts`.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) expired: bool,
}

/// How the tasks of a spec end, again and again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ImportedFailure {
    /// Which of `specs` it is; by default the present one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) spec: Option<usize>,
    /// The nodes on which they fail; by default all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) nodes: Vec<String>,
    /// How far they get: `create`, `start`, `health` or `run`.
    #[cfg_attr(feature = "schema", schemars(with = "String"))]
    pub(crate) stage: FailureStage,
    /// How long their process runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) after: Option<Duration>,
    /// The exit code of their containers.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) exit_code: i32,
    /// Their error.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) error: String,
}

/// A real date and time, in nanoseconds since 1970.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct WallTime(pub(crate) u64);

impl WallTime {
    /// `None` for anything but a date from 1970 on. Docker writes the year 1 for a time that is
    /// unset.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        parse_date(text).ok()?.try_into().ok().map(Self)
    }

    pub(crate) const fn in_whole_seconds(self) -> Self {
        Self(self.0 / SECOND * SECOND)
    }
}

impl Serialize for WallTime {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&format!("{}Z", format_unix(self.0 / SECOND)))
    }
}

impl<'de> Deserialize<'de> for WallTime {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        Self::parse(&text).ok_or_else(|| {
            de::Error::custom(format!(
                "`{text}` is not a time\nexpected 2026-01-31T09:00:00Z or the like"
            ))
        })
    }
}

impl ImportedTask {
    pub(crate) fn desired_state(&self) -> TaskState {
        match self.desired {
            Some(desired) => desired,
            None if self.state > TaskState::Running => TaskState::Shutdown,
            None => TaskState::Running,
        }
    }
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// Checks that the nodes, services and specs which a snapshot names exist, and that its subnets fit
/// their pools.
pub(super) fn check(
    snapshot: &ImportedState,
    tree: NodeRef<'_>,
    existing: &Existing,
    nodes: &[NodeSetup],
    checker: &mut Checker<'_>,
) {
    let hostnames: FlatSet<&str> = nodes
        .iter()
        .filter(|node| node.joined)
        .map(|node| node.name.as_str())
        .collect();
    for (key, _) in tree.get("nodes").into_iter().flat_map(NodeRef::entries) {
        let name = key.text().unwrap_or_default();
        check_node(name, key.span(), &hostnames, checker);
    }

    check_subnet_size(snapshot, tree, checker);
    check_services(snapshot, tree, existing, &hostnames, checker);
}

/// Checks that each service of a snapshot exists, and so do the specs and nodes that it names.
fn check_services(
    snapshot: &ImportedState,
    tree: NodeRef<'_>,
    existing: &Existing,
    hostnames: &FlatSet<&str>,
    checker: &mut Checker<'_>,
) {
    let specs = existing.services.iter().map(|service| &service.what);
    for (key, _) in tree.get("services").into_iter().flat_map(NodeRef::entries) {
        let name = key.text().unwrap_or_default();
        let Some(service) = snapshot.services.get(name) else {
            continue;
        };
        let Some(spec) = specs.clone().find(|spec| spec.name == name) else {
            let message = format!("`cluster.services` has no service `{name}`");
            let service_names = specs.clone().map(|spec| spec.name.as_str());
            checker.unknown_word(key.span(), message, name, service_names);
            continue;
        };

        check_earlier_specs(service, spec, key.span(), checker);

        let task_nodes = service.tasks.iter().filter_map(|task| task.node.as_ref());
        let failure_nodes = service.failures.iter().flat_map(|failure| &failure.nodes);
        for node in task_nodes.chain(failure_nodes) {
            check_node(node, key.span(), hostnames, checker);
        }
    }
}

fn check_node(name: &str, span: Span, hostnames: &FlatSet<&str>, checker: &mut Checker<'_>) {
    if !hostnames.contains(name) {
        let message = format!("no node `{name}` is part of the swarm");
        checker.unknown_word(span, message, name, hostnames.iter().copied());
    }
}

fn check_subnet_size(snapshot: &ImportedState, tree: NodeRef<'_>, checker: &mut Checker<'_>) {
    let smallest_pool_bits = snapshot
        .address_pools
        .iter()
        .map(|pool| pool.prefix_bits)
        .max()
        .unwrap_or(POOL_PREFIX_BITS_DEFAULT);
    let subnet_bits = snapshot.subnet_size.unwrap_or(SUBNET_PREFIX_BITS_DEFAULT);

    if !(smallest_pool_bits..=SUBNET_PREFIX_BITS_MAX).contains(&subnet_bits) {
        let message = "`subnet_size` must be between the prefix length of each pool and 29";
        checker.error(Code::InvalidValue, tree.value_span("subnet_size"), message);
    }
}

/// Checks that each patch in `specs` gives a valid spec, and that all indexes into `specs` exist.
fn check_earlier_specs(
    service: &ImportedService,
    present: &api::ServiceSpec,
    span: Span,
    checker: &mut Checker<'_>,
) {
    let name = &present.name;
    for (index, patch) in service.specs.iter().enumerate() {
        if let Err(why) = patch.applied_to(present) {
            let message = format!("the spec {index} of `{name}` is invalid: {why}");
            checker.error(Code::InvalidValue, span, message);
        }
    }

    let count = service.specs.len();
    let task_indexes = service.tasks.iter().filter_map(|task| task.spec);
    let failure_indexes = service.failures.iter().filter_map(|failure| failure.spec);
    let highest_index = task_indexes
        .chain(failure_indexes)
        .chain(service.previous_spec)
        .max();
    if let Some(index) = highest_index
        && index >= count
    {
        let message = format!("`{name}` has no spec {index}: `specs` has {count}, counted from 0");
        checker.error(Code::InvalidValue, span, message);
    }
}
