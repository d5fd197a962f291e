//! Rebuilds a cluster with its names, addresses and values replaced. Equal ones get the same
//! replacement, so that the cluster still behaves as before.
//!
//! Each object starts empty and gets the fields that are named here, so any other field is left
//! out. Of the user's own texts, only the names of variables, the tags of images, the words of
//! `known`, and the values of labels, constraints and driver options that are booleans or have up
//! to three digits are kept.

mod known;
mod service;
mod snapshot;

use super::tags::split_digest;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::docker::compose::LABEL_IMAGE;
use crate::run::scenario::{
    Action, Existing, ExistingTask, Located, NodeSetup, ParsedScenario, Step, default_address,
};
use crate::run::simulation::BUILT_IN;
use crate::state::api::{DataSpec, Ipam, IpamRange, Network};
use crate::state::engine::split_name;
use crate::state::model::{Cidr, GenericResource, Labels, OVERLAY, Platform, Plugin};
use crate::state::registry::familiar;

/// A number with up to this many digits is kept.
const KEPT_DIGIT_COUNT_MAX: usize = 3;
/// Replaces every address that is not that of a node. RFC 5737 reserves it for documentation.
const EXAMPLE_ADDRESS: &str = "192.0.2.1";

/// Returns a redacted copy of an imported scenario.
pub(super) fn redact(scenario: &ParsedScenario) -> ParsedScenario {
    let mut redactor = Redactor::new(&scenario.existing);
    // Nodes come first, because services may name their addresses.
    let nodes = scenario
        .nodes
        .iter()
        .enumerate()
        .map(|(index, node)| redactor.node(index, node))
        .collect();
    let steps = scenario
        .steps
        .iter()
        .filter_map(|step| redactor.crash_step(step))
        .collect();

    ParsedScenario {
        // The title and the notes of the steps need no redaction, because the import has written
        // them itself.
        title: scenario.title.clone(),
        seed: scenario.seed,
        task_history_limit: scenario.task_history_limit,
        timing: scenario.timing.clone(),
        nodes,
        steps,
        existing: redactor.existing(&scenario.existing),
        engines: scenario.engines.clone(),
        ..ParsedScenario::default()
    }
}

/// Returns an engine's version without the suffix that a Linux distribution adds to it.
fn version_number(version: &str) -> &str {
    let mut parts = version.split(|it: char| it != '.' && !it.is_ascii_digit());
    parts.next().unwrap_or_default()
}

fn each<T>(objects: &[Located<T>], mut redact: impl FnMut(&T) -> T) -> Vec<Located<T>> {
    objects
        .iter()
        .map(|object| Located {
            what: redact(&object.what),
            span: object.span,
        })
        .collect()
}

/// Returns a replacement subnet of the same size, or `None` if the original is invalid.
fn other_subnet(range: &IpamRange) -> Option<IpamRange> {
    let subnet = range.subnet.parse::<Cidr>().ok()?;
    let other = Cidr::new([10, 255, 0, 0].into(), subnet.prefix_bits);
    Some(IpamRange {
        subnet: other.subnet().to_string(),
        ..IpamRange::default()
    })
}

/// The replacements chosen so far for names, values and addresses, so that equal originals get the
/// same one.
#[derive(Default)]
struct Redactor {
    /// The replacement for each kind and original word.
    replacements: FlatMap<(&'static str, String), String>,
    counts: FlatMap<&'static str, u32>,
    stacks: Vec<String>,
    addresses: FlatMap<String, String>,
}

impl Redactor {
    fn new(existing: &Existing) -> Self {
        let mut stacks: Vec<String> = existing
            .services
            .iter()
            .filter_map(|service| service.what.labels.as_ref()?.get(LABEL_NAMESPACE))
            .cloned()
            .collect();
        // Try longer stack names first, because `shop_eu_web` may belong to the stack `shop_eu`,
        // not `shop`.
        stacks.order_by_key(|name| std::cmp::Reverse(name.len()));
        Self {
            stacks,
            ..Self::default()
        }
    }

    /// Redacts the crash of a node. Any other step is dropped.
    fn crash_step(&mut self, step: &Step) -> Option<Step> {
        let Action::Crash { node } = &step.action else {
            return None;
        };
        let node = self.word("node", node);
        Some(Step {
            action: Action::Crash { node },
            ..step.clone()
        })
    }

    fn existing(&mut self, existing: &Existing) -> Existing {
        Existing {
            networks: each(&existing.networks, |it| self.network(it)),
            configs: each(&existing.configs, |it| self.data("config", it)),
            secrets: each(&existing.secrets, |it| self.data("secret", it)),
            services: each(&existing.services, |it| self.service(it)),
            tasks: existing
                .tasks
                .as_ref()
                .map(|tasks| tasks.iter().map(|it| self.existing_task(it)).collect()),
            snapshot: existing
                .snapshot
                .as_ref()
                .map(|it| self.snapshot(it, existing)),
        }
    }

    fn existing_task(&mut self, task: &ExistingTask) -> ExistingTask {
        ExistingTask {
            service: self.scoped("service", &task.service),
            slot: task.slot,
            node: self.word("node", &task.node),
            is_complete: task.is_complete,
        }
    }

    /// Replaces a word by its kind and a number, as in `node2`.
    fn word(&mut self, kind: &'static str, word: &str) -> String {
        if word.is_empty() {
            return String::new();
        }

        // Hostnames and values that differ only in case get the same replacement, because
        // constraints ignore case.
        let key = match kind {
            "node" | "value" => (kind, word.to_lowercase()),
            _ => (kind, word.to_owned()),
        };
        if let Some(replacement) = self.replacements.get(&key) {
            return replacement.clone();
        }

        let count = self.counts.entry(kind).or_default();
        *count += 1;
        let replacement = format!("{kind}{count}");
        self.replacements.insert(key, replacement.clone());
        replacement
    }

    fn words(&mut self, kind: &'static str, words: &[String]) -> Vec<String> {
        words.iter().map(|word| self.word(kind, word)).collect()
    }

    /// Replaces a word unless it is on a list.
    fn unless_known(&mut self, kind: &'static str, word: &str, list: &str) -> String {
        if known::has(list, word) {
            word.to_owned()
        } else {
            self.word(kind, word)
        }
    }

    /// Replaces a name. In a name such as `shop_web`, the stack's name and the rest are replaced
    /// separately.
    fn scoped(&mut self, kind: &'static str, name: &str) -> String {
        let in_stack = self.stacks.iter().find_map(|stack| {
            let short_name = name.strip_prefix(stack.as_str())?.strip_prefix('_')?;
            Some((stack.clone(), short_name.to_owned()))
        });
        match in_stack {
            Some((stack, short_name)) => {
                format!(
                    "{}_{}",
                    self.word("stack", &stack),
                    self.word(kind, &short_name)
                )
            }
            None => self.word(kind, name),
        }
    }

    fn value(&mut self, value: &str) -> String {
        let is_small =
            value.len() <= KEPT_DIGIT_COUNT_MAX && value.bytes().all(|byte| byte.is_ascii_digit());
        let is_switch = ["true", "false"]
            .iter()
            .any(|word| value.eq_ignore_ascii_case(word));
        if is_small || is_switch {
            value.to_owned()
        } else {
            self.word("value", value)
        }
    }

    fn labels(&mut self, labels: &Labels) -> Labels {
        let mut redacted = Labels::new();
        for (key, value) in labels {
            let value = match key.as_str() {
                LABEL_NAMESPACE => self.word("stack", value),
                LABEL_IMAGE => self.image(value),
                _ => self.value(value),
            };
            redacted.insert(self.key(key), value);
        }
        redacted
    }

    /// Replaces the key of a label, unless it is common or docker's own.
    fn key(&mut self, key: &str) -> String {
        match key {
            LABEL_NAMESPACE | LABEL_IMAGE => key.to_owned(),
            key => self.unless_known("label", key, known::LABEL_KEYS),
        }
    }

    /// Keeps the well-known options of a driver and redacts their values. Other options are
    /// dropped, because an engine would reject their redacted names.
    fn options(&mut self, options: &Labels) -> Labels {
        let mut redacted = Labels::new();
        for (key, value) in options {
            if known::has(known::OPTIONS, key) {
                redacted.insert(key.clone(), self.value(value));
            }
        }
        redacted
    }

    /// Replaces the name of a driver that is not built in.
    fn driver(&mut self, name: &str) -> String {
        if name == "none" || BUILT_IN.iter().any(|(_, names)| names.contains(&name)) {
            return name.to_owned();
        }
        self.word("driver", name.strip_suffix(":latest").unwrap_or(name))
    }

    /// Replaces the name and the digest of an image, and keeps its tag.
    fn image(&mut self, image: &str) -> String {
        let (reference, digest) = split_digest(image);
        // A colon before the last slash belongs to the port of a registry.
        let last_part = reference.rsplit('/').next().unwrap_or_default();
        let tag = last_part.find(':').map_or("", |colon| &last_part[colon..]);
        let familiar_name = familiar(reference);
        let (repository, _) = split_name(&familiar_name);

        let name = self.word("image", repository);
        let digest = digest.map(|it| format!("@{}", self.digest(it)));
        format!("{name}{tag}{}", digest.unwrap_or_default())
    }

    fn path(&mut self, path: &str) -> String {
        match path {
            "" | "/" | known::SOCKET => path.to_owned(),
            path => format!("/{}", self.word("path", path)),
        }
    }

    fn address(&mut self, address: &str) -> String {
        self.addresses
            .get(address)
            .cloned()
            .unwrap_or_else(|| EXAMPLE_ADDRESS.to_owned())
    }

    fn resource(&mut self, kind: &str) -> String {
        self.unless_known("resource", kind, known::RESOURCES)
    }

    /// Replaces the name of an operating system or an architecture, unless it is a well-known one.
    fn platform(&mut self, word: &str) -> String {
        self.unless_known("value", word, known::PLATFORMS)
    }

    /// Redacts the generic resources of a node, and sorts them by their new kinds.
    fn generic_resources(&mut self, node: &NodeSetup) -> Vec<GenericResource> {
        let generic = node.generic.iter().map(|resource| match resource {
            GenericResource::Discrete { kind, value } => GenericResource::Discrete {
                kind: self.resource(kind),
                value: *value,
            },
            GenericResource::Named { kind, value } => GenericResource::Named {
                kind: self.resource(kind),
                value: self.word("unit", value),
            },
        });
        let mut generic: Vec<GenericResource> = generic.collect();
        generic.order_by(|a, b| a.kind().cmp(b.kind()));
        generic
    }

    /// Redacts the node at `index`, and records its new address for the services that name it.
    fn node(&mut self, index: usize, node: &NodeSetup) -> NodeSetup {
        let address = default_address(index);
        self.addresses.insert(node.address.clone(), address.clone());

        // Replacements are numbered as they are made, so this order shows in the result.
        let name = self.word("node", &node.name);
        let labels = self.labels(&node.labels);
        let engine_labels = self.labels(&node.engine_labels);
        let generic = self.generic_resources(node);
        let version = node.engine_version.as_deref().map(version_number);

        let plugins = node.plugins.iter().map(|plugin| Plugin {
            // The kind reveals nothing, because the import keeps only docker's own kinds of
            // plugins.
            kind: plugin.kind.clone(),
            name: self.driver(&plugin.name),
        });

        NodeSetup {
            plugins: plugins.collect(),
            name,
            role: node.role,
            address,
            labels,
            engine_labels,
            cpu_nano: node.cpu_nano,
            memory_bytes: node.memory_bytes,
            generic,
            platform: Platform {
                architecture: self.platform(&node.platform.architecture),
                os: self.platform(&node.platform.os),
            },
            availability: node.availability,
            engine_version: version.map(str::to_owned),
            image_store: node.image_store,
            joined: node.joined,
            ..NodeSetup::default()
        }
    }

    fn network(&mut self, network: &Network) -> Network {
        // The size of the ingress subnet limits the number of nodes, so it is kept.
        let ranges = if network.ingress {
            network
                .ipam
                .config
                .iter()
                .filter_map(other_subnet)
                .collect()
        } else {
            Vec::new()
        };

        Network {
            name: self.network_name(&network.name),
            driver: OVERLAY.to_owned(),
            ipam: Ipam {
                config: ranges,
                ..Ipam::default()
            },
            ingress: network.ingress,
            internal: network.internal,
            attachable: network.attachable,
            labels: self.labels(&network.labels),
            options: self.options(&network.options),
            ..Network::default()
        }
    }

    fn network_name(&mut self, name: &str) -> String {
        match name {
            "bridge" | "host" | "ingress" | "none" => name.to_owned(),
            name => self.scoped("network", name),
        }
    }

    fn data(&mut self, kind: &'static str, object: &DataSpec) -> DataSpec {
        DataSpec {
            name: self.scoped(kind, &object.name),
            labels: object.labels.as_ref().map(|labels| self.labels(labels)),
            ..DataSpec::default()
        }
    }
}
