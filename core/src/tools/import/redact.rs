//! Replaces names, addresses and values. Equal ones get the same replacement, so that the cluster still
//! behaves as before.
//!
//! Kept are what docker itself interprets (roles, states, names of variables, image tags, drivers and the
//! names of their options, ports, amounts, times), values that reveal nothing (`true`, numbers of at most
//! three digits), and common label keys (`zone`).

use crate::base::collections::{FlatMap, StableSort as _};

use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::docker::compose::LABEL_IMAGE;
use crate::run::scenario::{Action, Scenario};
use crate::state::api::{ContainerSpec, Ipam, IpamRange, ServiceSpec};
use crate::state::constraint::{Constraint, Operator};
use crate::state::model::{Cidr, GenericResource, Labels, MountType};

/// The socket of the engine, which many services mount.
const SOCKET: &str = "/var/run/docker.sock";

/// Label keys that do not reveal whose cluster it is.
const COMMON_KEYS: [&str; 18] = [
    "arch", "az", "cpu", "database", "db", "dc", "disk", "env", "gpu", "os", "rack", "region",
    "role", "ssd", "storage", "tier", "type", "zone",
];

/// Redacts a scenario.
pub(super) fn redact(scenario: &mut Scenario) {
    let mut words = Words::default();
    for service in &scenario.existing.services {
        let labels = service.what.labels.iter();
        let stack = labels.filter_map(|labels| labels.get(LABEL_NAMESPACE));
        words.stacks.extend(stack.cloned());
    }
    // Longer names first: `shop_eu_web` may belong to the stack `shop_eu`, not `shop`.
    words
        .stacks
        .order_by_key(|name| std::cmp::Reverse(name.len()));
    for (index, node) in scenario.nodes.iter_mut().enumerate() {
        node.name = words.word("node", &node.name);
        let address = crate::run::scenario::default_address(index);
        words
            .addresses
            .insert(std::mem::take(&mut node.address), address.clone());
        node.address = address;
        words.labels(&mut node.labels);
        words.labels(&mut node.engine_labels);
        for resource in &mut node.generic {
            if let GenericResource::Named { value, .. } = resource {
                *value = words.word("unit", value);
            }
        }
    }
    for step in &mut scenario.steps {
        if let Action::Crash { node } = &mut step.action {
            *node = words.word("node", node);
        }
    }
    let existing = &mut scenario.existing;
    for network in existing.networks.iter_mut().map(|one| &mut one.what) {
        if network.ingress {
            // The size of the subnet limits the number of nodes, so it is kept.
            network.ipam.config.retain_mut(hide_subnet);
        } else {
            network.name = words.scoped("network", &network.name);
            network.ipam = Ipam::default();
        }
        words.labels(&mut network.labels);
        words.options(&mut network.options);
    }
    for config in existing.configs.iter_mut().map(|one| &mut one.what) {
        config.name = words.scoped("config", &config.name);
        config.data.clear();
        words.labels(config.labels.get_or_insert_default());
    }
    for secret in existing.secrets.iter_mut().map(|one| &mut one.what) {
        secret.name = words.scoped("secret", &secret.name);
        secret.data.clear();
        words.labels(secret.labels.get_or_insert_default());
    }
    for service in existing.services.iter_mut().map(|one| &mut one.what) {
        words.service(service);
    }
    for task in existing.tasks.iter_mut().flatten() {
        task.service = words.scoped("service", &task.service);
        task.node = words.word("node", &task.node);
    }
}

/// Replaces a subnet with another of the same size. False if it is not valid.
fn hide_subnet(range: &mut IpamRange) -> bool {
    let Ok(subnet) = range.subnet.parse::<Cidr>() else {
        return false;
    };
    let other = Cidr::new([10, 255, 0, 0].into(), subnet.prefix_bits);
    *range = IpamRange {
        subnet: other.subnet().to_string(),
        ..IpamRange::default()
    };
    true
}

/// The replacements so far.
#[derive(Default)]
struct Words {
    /// By kind and original word.
    known: FlatMap<(&'static str, String), String>,
    counts: FlatMap<&'static str, u32>,
    stacks: Vec<String>,
    addresses: FlatMap<String, String>,
}

impl Words {
    fn word(&mut self, kind: &'static str, word: &str) -> String {
        if word.is_empty() {
            return String::new();
        }
        // Constraints ignore case.
        let key = match kind {
            "node" | "value" => (kind, word.to_lowercase()),
            _ => (kind, word.to_owned()),
        };
        if let Some(known) = self.known.get(&key) {
            return known.clone();
        }
        let count = self.counts.entry(kind).or_default();
        *count += 1;
        let new = format!("{kind}{count}");
        self.known.insert(key, new.clone());
        new
    }

    fn all(&mut self, kind: &'static str, words: &mut [String]) {
        for word in words {
            *word = self.word(kind, word);
        }
    }

    /// Replaces a name that may begin with the name of a stack.
    fn scoped(&mut self, kind: &'static str, name: &str) -> String {
        let own = self.stacks.iter().find_map(|stack| {
            let rest = name.strip_prefix(stack.as_str())?.strip_prefix('_')?;
            Some((stack.clone(), rest.to_owned()))
        });
        match own {
            Some((stack, rest)) => {
                format!("{}_{}", self.word("stack", &stack), self.word(kind, &rest))
            }
            None => self.word(kind, name),
        }
    }

    fn value(&mut self, value: &str) -> String {
        let is_small = value.len() <= 3 && value.bytes().all(|byte| byte.is_ascii_digit());
        let is_switch = ["true", "false"]
            .iter()
            .any(|word| value.eq_ignore_ascii_case(word));
        if is_small || is_switch {
            value.to_owned()
        } else {
            self.word("value", value)
        }
    }

    fn labels(&mut self, labels: &mut Labels) {
        for (key, value) in std::mem::take(labels) {
            let value = match key.as_str() {
                LABEL_NAMESPACE => self.word("stack", &value),
                LABEL_IMAGE => self.image(&value),
                _ => self.value(&value),
            };
            labels.insert(self.key(&key), value);
        }
    }

    /// Replaces the key of a label, unless it is common or docker's own.
    fn key(&mut self, key: &str) -> String {
        if key.starts_with("com.docker.") || COMMON_KEYS.contains(&key) {
            key.to_owned()
        } else {
            self.word("label", key)
        }
    }

    /// Replaces the label key in `node.labels.zone`.
    fn place(&mut self, name: &str) -> String {
        match name.to_ascii_lowercase().find(".labels.") {
            Some(dot) => {
                let (whose, key) = name.split_at(dot + ".labels.".len());
                format!("{whose}{}", self.key(key))
            }
            None => name.to_owned(),
        }
    }

    /// Replaces the values of driver options. Their names are defined by the driver.
    fn options(&mut self, options: &mut Labels) {
        for value in options.values_mut() {
            *value = self.value(value);
        }
    }

    /// Replaces the name of an image, and keeps its tag.
    fn image(&mut self, image: &str) -> String {
        let whole = image.split('@').next().unwrap_or_default();
        let at = whole.rfind('/').map_or(0, |slash| slash + 1);
        let (name, tag) = match whole[at..].find(':') {
            Some(colon) => whole.split_at(at + colon),
            None => (whole, ""),
        };
        format!("{}{tag}", self.word("image", name))
    }

    fn path(&mut self, path: &str) -> String {
        match path {
            "" | "/" | SOCKET => path.to_owned(),
            path => format!("/{}", self.word("path", path)),
        }
    }

    fn address(&mut self, address: &str) -> String {
        self.addresses
            .get(address)
            .cloned()
            .unwrap_or_else(|| "192.0.2.1".to_owned())
    }

    fn service(&mut self, service: &mut ServiceSpec) {
        service.name = self.scoped("service", &service.name);
        self.labels(service.labels.get_or_insert_default());
        let task = &mut service.task_template;
        for network in &mut task.networks {
            if !matches!(network.target.as_str(), "host" | "bridge" | "none") {
                network.target = self.scoped("network", &network.target);
            }
            self.all("service", &mut network.aliases);
            self.options(&mut network.driver_opts);
        }
        let placement = task.placement.get_or_insert_default();
        for expression in &mut placement.constraints {
            *expression = self.constraint(expression);
        }
        for preference in &mut placement.preferences {
            let descriptor = &mut preference.spread.spread_descriptor;
            *descriptor = self.place(descriptor);
        }
        if let Some(driver) = &mut task.log_driver {
            self.options(&mut driver.options);
        }
        self.container(&mut task.container_spec);
    }

    fn constraint(&mut self, expression: &str) -> String {
        let Ok(constraint) = Constraint::parse(expression) else {
            return self.word("constraint", expression);
        };
        let (key, value) = (constraint.key(), constraint.value());
        let lower = key.to_ascii_lowercase();
        let value = match lower.as_str() {
            "node.hostname" | "node.id" => self.word("node", value),
            "node.ip" => self.address(value),
            _ if lower.contains(".labels.") => self.value(value),
            _ => value.to_owned(),
        };
        let operator = match constraint.operator() {
            Operator::Equal => "==",
            Operator::NotEqual => "!=",
        };
        format!("{} {operator} {value}", self.place(key))
    }

    fn container(&mut self, container: &mut ContainerSpec) {
        container.image = self.image(&container.image);
        self.labels(&mut container.labels);
        self.all("word", &mut container.command);
        self.all("word", &mut container.args);
        if !container.hostname.contains("{{") {
            container.hostname = self.word("host", &container.hostname);
        }
        for variable in &mut container.env {
            if let Some((name, value)) = variable.split_once('=') {
                *variable = format!("{name}={}", self.word("value", value));
            }
        }
        container.dir = self.path(&container.dir);
        container.user = self.word("user", &container.user);
        self.all("group", &mut container.groups);
        if let Some(check) = &mut container.healthcheck {
            // The first word is the kind of command, such as `CMD-SHELL`.
            self.all("word", check.test.get_mut(1..).unwrap_or_default());
        }
        for mount in &mut container.mounts {
            mount.source = if mount.kind == MountType::Bind {
                self.path(&mount.source)
            } else {
                self.scoped("volume", &mount.source)
            };
            mount.target = self.path(&mount.target);
            if let Some(options) = &mut mount.volume_options {
                self.labels(&mut options.labels);
                options.subpath = self.path(&options.subpath);
                if let Some(driver) = &mut options.driver_config {
                    self.options(&mut driver.options);
                }
            }
        }
        for line in &mut container.hosts {
            let (address, name) = line.split_once(' ').unwrap_or((line, ""));
            *line = format!("{} {}", self.address(address), self.word("host", name));
        }
        let dns = container.dns_config.get_or_insert_default();
        for server in &mut dns.nameservers {
            *server = self.address(server);
        }
        self.all("domain", &mut dns.search);
        for one in &mut container.secrets {
            one.secret_name = self.scoped("secret", &one.secret_name);
            one.file.name = self.path(&one.file.name);
        }
        for one in &mut container.configs {
            one.config_name = self.scoped("config", &one.config_name);
            one.file.name = self.path(&one.file.name);
        }
    }
}
