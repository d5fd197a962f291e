//! The settings of a container: the body of `POST /containers/create`, which `inspect` shows again
//! (moby `api/types/container/{config,hostconfig}.go`).
#![expect(missing_docs, reason = "the fields are those of the Docker API")]

use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Map, Value};

use super::Networks;
use crate::base::collections::BTreeMap;
use crate::state::api::{
    BodyError, ContainerSpec, Healthcheck, Limit, Mount, Nothing, TaskSpec, from_body,
};
use crate::state::model::{self, Labels, PortConfig, PortProtocol, PublishMode};

/// Settings of the kernel that are stored and shown but have no effect: the key in `HostConfig`,
/// the flag of `docker run` if the simulated client supports one, and the default as JSON.
pub(crate) const INERT_SETTINGS: &[(&str, &str, &str)] = &[
    ("BlkioDeviceReadBps", "", "null"),
    ("BlkioDeviceReadIOps", "", "null"),
    ("BlkioDeviceWriteBps", "", "null"),
    ("BlkioDeviceWriteIOps", "", "null"),
    ("BlkioWeight", "", "0"),
    ("BlkioWeightDevice", "", "null"),
    ("Cgroup", "", "\"\""),
    ("CgroupParent", "cgroup-parent", "\"\""),
    ("CgroupnsMode", "cgroupns", "\"private\""),
    ("ConsoleSize", "", "[0,0]"),
    ("ContainerIDFile", "", "\"\""),
    ("CpuCount", "", "0"),
    ("CpuPercent", "", "0"),
    ("CpuPeriod", "cpu-period", "0"),
    ("CpuQuota", "cpu-quota", "0"),
    ("CpuRealtimePeriod", "cpu-rt-period", "0"),
    ("CpuRealtimeRuntime", "cpu-rt-runtime", "0"),
    ("CpuShares", "cpu-shares", "0"),
    ("CpusetCpus", "cpuset-cpus", "\"\""),
    ("CpusetMems", "cpuset-mems", "\"\""),
    ("DeviceCgroupRules", "device-cgroup-rule", "null"),
    ("DeviceRequests", "", "null"),
    ("Devices", "", "null"),
    ("IOMaximumBandwidth", "", "0"),
    ("IOMaximumIOps", "", "0"),
    ("IpcMode", "ipc", "\"private\""),
    ("MaskedPaths", "", MASKED_PATHS),
    ("MemorySwap", "memory-swap", "0"),
    ("MemorySwappiness", "memory-swappiness", "null"),
    ("OomKillDisable", "oom-kill-disable", "false"),
    ("PidMode", "pid", "\"\""),
    ("Privileged", "privileged", "false"),
    ("ReadonlyPaths", "", READONLY_PATHS),
    ("Runtime", "runtime", "\"runc\""),
    ("SecurityOpt", "security-opt", "null"),
    ("ShmSize", "shm-size", "67108864"),
    ("UTSMode", "uts", "\"\""),
    ("UsernsMode", "userns", "\"\""),
];

/// What an engine hides from containers (moby `oci/defaults.go`).
const MASKED_PATHS: &str = r#"["/proc/asound", "/proc/acpi", "/proc/interrupts", "/proc/kcore", "/proc/keys",
    "/proc/latency_stats", "/proc/timer_list", "/proc/timer_stats", "/proc/sched_debug", "/proc/scsi", "/sys/firmware",
    "/sys/devices/virtual/powercap"]"#;
/// What an engine does not let containers write.
const READONLY_PATHS: &str =
    r#"["/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"]"#;

/// All settings of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ContainerSettings {
    pub config: ContainerConfig,
    pub host: HostConfig,
    pub networks: Networks,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
#[expect(clippy::struct_excessive_bools, reason = "the Docker API has them")]
#[expect(
    clippy::zero_sized_map_values,
    reason = "the API writes sets as objects"
)]
pub struct ContainerConfig {
    pub hostname: String,
    pub domainname: String,
    pub user: String,
    pub attach_stdin: bool,
    pub attach_stdout: bool,
    pub attach_stderr: bool,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub exposed_ports: BTreeMap<String, Nothing>,
    pub tty: bool,
    pub open_stdin: bool,
    pub stdin_once: bool,
    #[serde(serialize_with = "or_null")]
    pub env: Vec<String>,
    #[serde(serialize_with = "or_null", deserialize_with = "words")]
    pub cmd: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub healthcheck: Option<Healthcheck>,
    pub image: String,
    pub volumes: Option<BTreeMap<String, Nothing>>,
    pub working_dir: String,
    #[serde(serialize_with = "or_null", deserialize_with = "words")]
    pub entrypoint: Vec<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub network_disabled: bool,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub mac_address: String,
    pub on_build: Option<Vec<String>>,
    pub labels: Labels,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub stop_signal: String,
    /// In seconds; negative for none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stop_timeout: Option<i64>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct HostConfig {
    #[serde(serialize_with = "or_null")]
    pub binds: Vec<String>,
    pub log_config: LogConfig,
    pub network_mode: String,
    pub port_bindings: PortMap,
    pub restart_policy: ContainerRestart,
    pub auto_remove: bool,
    pub volume_driver: String,
    #[serde(serialize_with = "or_null")]
    pub volumes_from: Vec<String>,
    #[serde(serialize_with = "or_null")]
    pub cap_add: Vec<String>,
    #[serde(serialize_with = "or_null")]
    pub cap_drop: Vec<String>,
    pub dns: Vec<String>,
    pub dns_options: Vec<String>,
    pub dns_search: Vec<String>,
    #[serde(serialize_with = "or_null")]
    pub extra_hosts: Vec<String>,
    #[serde(serialize_with = "or_null")]
    pub group_add: Vec<String>,
    #[serde(serialize_with = "or_null")]
    pub links: Vec<String>,
    pub oom_score_adj: i64,
    pub publish_all_ports: bool,
    pub readonly_rootfs: bool,
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub tmpfs: Labels,
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub sysctls: Labels,
    pub isolation: String,
    pub memory: i64,
    pub nano_cpus: i64,
    pub memory_reservation: i64,
    pub pids_limit: Option<i64>,
    pub ulimits: Vec<Limit>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub mounts: Vec<Mount>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub init: Option<bool>,
    /// The values of [`INERT_SETTINGS`].
    #[serde(flatten, skip_deserializing)]
    pub inert: Map<String, Value>,
}

/// Host ports by container port, such as `80/tcp`.
pub(crate) type PortMap = BTreeMap<String, Option<Vec<PortBinding>>>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct PortBinding {
    pub host_ip: String,
    /// A number, a range to choose from, or empty for any.
    pub host_port: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct ContainerRestart {
    pub name: String,
    pub maximum_retry_count: i64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct LogConfig {
    #[serde(rename = "Type")]
    pub driver: String,
    pub config: Labels,
}

/// Go writes a list that was never set as `null`.
pub(super) fn or_null<S: serde::Serializer>(
    list: &[String],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    (!list.is_empty()).then_some(list).serialize(serializer)
}

/// A list of words, or a single one (`strslice.StrSlice`).
fn words<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    match Value::deserialize(deserializer)? {
        Value::String(word) => Ok(vec![word]),
        list => serde_json::from_value(list).map_err(serde::de::Error::custom),
    }
}

/// The key of a port in a [`PortMap`].
pub(crate) fn port_key(port: u32, protocol: PortProtocol) -> String {
    format!("{port}/{protocol}")
}

/// Parses the key of a [`PortMap`]. The protocol is optional.
pub(crate) fn parse_port_key(key: &str) -> Option<(u32, PortProtocol)> {
    let (port, protocol) = key.split_once('/').unwrap_or((key, "tcp"));
    let port: u16 = port.parse().ok()?;
    Some((port.into(), PortProtocol::parse(protocol)?))
}

impl HostConfig {
    /// Decodes the object, which is also the body of `POST /containers/{id}/update`.
    pub fn from_body(body: &str) -> Result<Self, BodyError> {
        let mut host: Self = from_body(body)?;

        let fields: Option<Map<String, Value>> = from_body(body)?;
        for (sent_key, value) in fields.unwrap_or_default() {
            let is_unset = value.is_null() || value == "" || value == 0;
            if is_unset {
                continue;
            }
            let setting = INERT_SETTINGS
                .iter()
                .find(|(key, ..)| key.eq_ignore_ascii_case(&sent_key));
            if let Some(&(key, ..)) = setting {
                host.inert.insert(key.to_owned(), value);
            }
        }
        Ok(host)
    }

    /// Sets what is unset to the engine's default.
    pub(crate) fn fill_in_defaults(&mut self) {
        if self.log_config.driver.is_empty() {
            "json-file".clone_into(&mut self.log_config.driver);
        }
        if self.restart_policy.name.is_empty() {
            "no".clone_into(&mut self.restart_policy.name);
        }
        if matches!(self.network_mode.as_str(), "" | "default") {
            "bridge".clone_into(&mut self.network_mode);
        }

        // A privileged container may use all paths.
        if self.inert.get("Privileged") == Some(&Value::Bool(true)) {
            for key in ["MaskedPaths", "ReadonlyPaths"] {
                self.inert.entry(key).or_insert(Value::Null);
            }
        }
        for &(key, _, default_json) in INERT_SETTINGS {
            self.inert
                .entry(key)
                .or_insert_with(|| serde_json::from_str(default_json).unwrap_or_default());
        }
    }
}

impl ContainerSettings {
    /// Decodes the body of `POST /containers/create`.
    pub fn from_body(body: &str) -> Result<Self, BodyError> {
        #[derive(Default, Deserialize)]
        #[serde(rename_all = "PascalCase", default)]
        struct Parts {
            host_config: Value,
            networking_config: Networking,
        }

        #[derive(Default, Deserialize)]
        #[serde(rename_all = "PascalCase", default)]
        struct Networking {
            endpoints_config: Networks,
        }

        let parts: Parts = from_body(body)?;
        Ok(Self {
            config: from_body(body)?,
            host: HostConfig::from_body(&parts.host_config.to_string())?,
            networks: parts.networking_config.endpoints_config,
        })
    }

    /// The settings with which an agent creates the container of a task (moby
    /// `daemon/cluster/executor/container/container.go`). The grace period is not among them.
    pub(crate) fn of_task(task: &model::TaskSpec, ports: &[PortConfig]) -> Self {
        Self {
            config: container_config_of_task(&task.container),
            host: host_config_of_task(task, ports),
            networks: Networks::new(),
        }
    }

    /// The spec that describes the same process. Of the mounts, it has only `HostConfig.Mounts`.
    pub(crate) fn to_model(&self) -> model::TaskSpec {
        let task = TaskSpec {
            container_spec: self.container_spec(),
            ..TaskSpec::default()
        };
        let mut spec = task.to_model();

        let host = &self.host;
        spec.container.runtime.dns = model::DnsConfig {
            nameservers: host.dns.clone(),
            search: host.dns_search.clone(),
            options: host.dns_options.clone(),
        };
        spec.resources.limits.memory_bytes = host.memory;
        spec.resources.limits.cpu_nano = host.nano_cpus;
        spec.resources.reservations.memory_bytes = host.memory_reservation;
        spec.log_driver = Some(Arc::new(model::DriverConfig {
            name: host.log_config.driver.clone(),
            options: host.log_config.config.clone(),
        }));
        spec
    }

    /// Returns the settings that the container spec of a service has too, under its names.
    fn container_spec(&self) -> ContainerSpec {
        let Self { config, host, .. } = self;
        // `--entrypoint ""` only resets the entrypoint of the image.
        let command = config.entrypoint.iter().skip_while(|it| it.is_empty());
        let hosts = host.extra_hosts.iter().filter_map(|it| to_hosts_line(it));

        ContainerSpec {
            image: config.image.clone(),
            labels: config.labels.clone(),
            command: command.cloned().collect(),
            args: config.cmd.clone(),
            hostname: config.hostname.clone(),
            env: config.env.clone(),
            dir: config.working_dir.clone(),
            user: config.user.clone(),
            groups: host.group_add.clone(),
            init: host.init,
            stop_signal: config.stop_signal.clone(),
            tty: config.tty,
            open_stdin: config.open_stdin,
            read_only: host.readonly_rootfs,
            mounts: host.mounts.clone(),
            healthcheck: config.healthcheck.clone(),
            hosts: hosts.collect(),
            isolation: host.isolation.clone(),
            sysctls: host.sysctls.clone(),
            capability_add: host.cap_add.clone(),
            capability_drop: host.cap_drop.clone(),
            ulimits: host.ulimits.clone(),
            oom_score_adj: host.oom_score_adj,
            ..ContainerSpec::default()
        }
    }
}

fn container_config_of_task(spec: &model::ContainerSpec) -> ContainerConfig {
    let runtime = &spec.runtime;
    ContainerConfig {
        hostname: spec.hostname.clone(),
        user: runtime.user.clone(),
        tty: runtime.tty,
        open_stdin: runtime.open_stdin,
        env: spec.env.clone(),
        cmd: spec.args.clone(),
        healthcheck: spec.healthcheck.as_ref().map(Healthcheck::from),
        image: spec.reference(),
        working_dir: runtime.dir.clone(),
        entrypoint: spec.command.clone(),
        labels: spec.labels.clone(),
        stop_signal: spec.stop_signal.clone(),
        ..ContainerConfig::default()
    }
}

/// Returns the `HostConfig` of a task's container, with the engine's defaults for all else.
fn host_config_of_task(task: &model::TaskSpec, ports: &[PortConfig]) -> HostConfig {
    let runtime = &task.container.runtime;
    let extra_hosts = runtime.hosts.iter().filter_map(|line| to_extra_host(line));
    let log_config = task.log_driver.as_ref().map(|driver| LogConfig {
        driver: driver.name.clone(),
        config: driver.options.clone(),
    });

    let mut host = HostConfig {
        log_config: log_config.unwrap_or_default(),
        port_bindings: host_mode_bindings(ports),
        cap_add: runtime.capability_add.clone(),
        cap_drop: runtime.capability_drop.clone(),
        dns: runtime.dns.nameservers.clone(),
        dns_options: runtime.dns.options.clone(),
        dns_search: runtime.dns.search.clone(),
        extra_hosts: extra_hosts.collect(),
        group_add: runtime.groups.clone(),
        oom_score_adj: runtime.oom_score_adj,
        readonly_rootfs: runtime.read_only,
        sysctls: runtime.sysctls.clone(),
        isolation: runtime.isolation.clone(),
        memory: task.resources.limits.memory_bytes,
        nano_cpus: task.resources.limits.cpu_nano,
        pids_limit: (runtime.pids_limit > 0).then_some(runtime.pids_limit),
        ulimits: runtime.ulimits.iter().map(Limit::of_ulimit).collect(),
        mounts: task.container.mounts.iter().map(Mount::from).collect(),
        init: runtime.init,
        ..HostConfig::default()
    };
    host.fill_in_defaults();
    host
}

/// The bindings of the ports in host mode. The others belong to the routing mesh.
fn host_mode_bindings(ports: &[PortConfig]) -> PortMap {
    let mut port_map = PortMap::new();
    for port in ports {
        if port.publish_mode != PublishMode::Host {
            continue;
        }
        let key = port_key(port.target_port, port.protocol);
        let bindings = port_map.entry(key).or_default().get_or_insert_default();
        bindings.push(PortBinding {
            host_ip: String::new(),
            host_port: port.published_port.to_string(),
        });
    }
    port_map
}

/// Converts `ADDRESS NAME`, as a service has it, to the `NAME:ADDRESS` of a container.
fn to_extra_host(hosts_line: &str) -> Option<String> {
    let mut words = hosts_line.split_whitespace();
    let address = words.next()?;
    let name = words.next()?;
    Some(format!("{name}:{address}"))
}

/// Converts `NAME:ADDRESS`, as a container has it, to the `ADDRESS NAME` of a service.
fn to_hosts_line(extra_host: &str) -> Option<String> {
    let (name, address) = extra_host.split_once(':')?;
    Some(format!("{address} {name}"))
}

impl Limit {
    /// Converts a ulimit of the model to the form of the API.
    pub(crate) fn of_ulimit(limit: &model::Ulimit) -> Self {
        Self {
            name: limit.name.clone(),
            hard: limit.hard,
            soft: limit.soft,
        }
    }
}
