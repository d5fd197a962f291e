//! Random nodes and clusters.

use std::ops::RangeInclusive;
use std::sync::Arc;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use swarmlab_core::internal::collections::BTreeMap;
use swarmlab_core::internal::ids::NodeId;
use swarmlab_core::internal::model::{
    Annotations, Availability, Certificate, Engine, GenericResource, Labels, Meta, Node,
    NodeDescription, NodeRole, NodeSpec, NodeState, NodeStatus, Platform, Plugin, Resources, Text,
};

/// The unit of random CPU amounts, for nodes and services: half a core.
pub(super) const CPU_STEP_NANO: i64 = 500_000_000;
/// The unit of random memory amounts.
pub(super) const MEMORY_STEP_BYTES: i64 = 256 * 1024 * 1024;
/// Label values. Some nodes lack a label, and an empty value counts as a value.
pub(super) const LABEL_VALUES: [(&str, &[&str]); 3] = [
    ("zone", &["a", "b", "c", ""]),
    ("rack", &["r1", "r2"]),
    ("disk", &["ssd", "hdd"]),
];
/// Plugins by type and name; one of them has a tag.
const PLUGINS: [(&str, &str); 5] = [
    ("Network", "overlay"),
    ("Volume", "nfs"),
    ("Volume", "rexray:latest"),
    ("Log", "json-file"),
    ("Log", "splunk"),
];

/// A random node, usually READY and ACTIVE.
pub(crate) fn node() -> impl Strategy<Value = Node> {
    let parts = (0..10_u8, spec(), state(), description());
    parts.prop_map(|(number, spec, state, description)| {
        let description = description.map(|mut description| {
            description.hostname = format!("h{number}");
            Arc::new(description)
        });

        Node {
            listen_port: None,
            id: NodeId(0),
            meta: Meta::default(),
            role: spec.desired_role,
            spec,
            description,
            status: NodeStatus {
                state,
                message: Text::EMPTY,
                addr: format!("10.0.0.{number}"),
            },
            attachments: Vec::new(),
            certificate: Certificate::default(),
        }
    })
}

/// A number of random nodes. Hostnames are not unique.
pub(crate) fn cluster(size: RangeInclusive<usize>) -> impl Strategy<Value = Vec<Node>> {
    vec(node(), size)
}

fn spec() -> impl Strategy<Value = NodeSpec> {
    (role(), availability(), labels()).prop_map(|(desired_role, availability, labels)| NodeSpec {
        annotations: Annotations {
            labels,
            ..Annotations::default()
        },
        desired_role,
        availability,
    })
}

fn role() -> impl Strategy<Value = NodeRole> {
    prop_oneof![4 => Just(NodeRole::Worker), 1 => Just(NodeRole::Manager)]
}

pub(super) fn state() -> impl Strategy<Value = NodeState> {
    prop_oneof![
        12 => Just(NodeState::Ready),
        1 => Just(NodeState::Down),
        1 => Just(NodeState::Unknown),
        1 => Just(NodeState::Disconnected),
    ]
}

pub(super) fn availability() -> impl Strategy<Value = Availability> {
    prop_oneof![
        8 => Just(Availability::Active),
        1 => Just(Availability::Pause),
        1 => Just(Availability::Drain),
    ]
}

/// A label with its value, or without one.
pub(super) fn label() -> impl Strategy<Value = (String, Option<String>)> {
    select(&LABEL_VALUES[..]).prop_flat_map(|(key, values)| {
        let value = prop::option::weighted(0.8, select(values));
        value.prop_map(move |value| (key.to_owned(), value.map(str::to_owned)))
    })
}

fn labels() -> impl Strategy<Value = Labels> {
    vec(label(), 0..=3).prop_map(|labels| {
        labels
            .into_iter()
            .filter_map(|(key, value)| Some((key, value?)))
            .collect()
    })
}

/// Generates a node's description, or sometimes `None`, as for a node whose agent has never
/// connected.
fn description() -> impl Strategy<Value = Option<NodeDescription>> {
    let parts = (
        prop::option::weighted(0.9, resources()),
        prop::option::weighted(0.9, platform()),
        prop::option::weighted(0.9, engine()),
    );
    let description = parts.prop_map(|(resources, platform, engine)| NodeDescription {
        hostname: String::new(),
        platform,
        resources,
        engine,
        csi_info: BTreeMap::new(),
    });
    prop::option::weighted(0.95, description)
}

fn resources() -> impl Strategy<Value = Resources> {
    (0..=8_i64, 0..=8_i64, generic()).prop_map(|(cpu_steps, memory_steps, generic)| Resources {
        cpu_nano: cpu_steps * CPU_STEP_NANO,
        memory_bytes: memory_steps * MEMORY_STEP_BYTES,
        generic,
    })
}

/// SSDs as an amount; GPUs as an amount or as named units.
fn generic() -> impl Strategy<Value = Vec<GenericResource>> {
    let discrete = |kind: &str, value| GenericResource::Discrete {
        kind: kind.to_owned(),
        value,
    };
    let ssds = prop::option::of(1..=4_i64)
        .prop_map(move |count| count.map(|count| discrete("ssd", count)));

    let named = subsequence(&["g1", "g2", "g3"][..], 0..=3).prop_map(|names| {
        let units = names.into_iter().map(|name| GenericResource::Named {
            kind: "gpu".to_owned(),
            value: name.to_owned(),
        });
        units.collect()
    });
    let counted = (1..=3_i64).prop_map(move |count| vec![discrete("gpu", count)]);
    let gpus = prop_oneof![Just(Vec::new()), named, counted];

    (ssds, gpus).prop_map(|(ssds, gpus)| ssds.into_iter().chain(gpus).collect())
}

/// Different spellings of platforms, as used by engines and images.
pub(super) fn platform() -> impl Strategy<Value = Platform> {
    let spellings = [
        ("x86_64", "linux"),
        ("amd64", "linux"),
        ("aarch64", "linux"),
        ("x86_64", "windows"),
    ];
    select(spellings.to_vec()).prop_map(|(architecture, os)| Platform {
        architecture: architecture.to_owned(),
        os: os.to_owned(),
    })
}

fn engine() -> impl Strategy<Value = Engine> {
    let plugins = subsequence(&PLUGINS[..], 0..=PLUGINS.len());
    let kind = prop::option::of(select(vec!["old", "new"]));
    (plugins, kind).prop_map(|(plugins, kind)| Engine {
        engine_version: String::new(),
        labels: kind
            .map(|kind| ("kind".to_owned(), kind.to_owned()))
            .into_iter()
            .collect(),
        plugins: plugins
            .into_iter()
            .map(|(kind, name)| Plugin {
                kind: kind.to_owned(),
                name: name.to_owned(),
            })
            .collect(),
    })
}
