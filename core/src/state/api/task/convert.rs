//! Conversion of task specs between the API and the model.

use std::sync::Arc;

use super::super::{drop_default, is_default, unless_default};
use super::{
    Amounts, BindOptions, ConfigReference, ContainerSpec, Discrete, Dns, Driver, Generic,
    Healthcheck, Limit, Mount, Networking, Placement, PlatformSpec, Preference, Reference,
    Resources, RestartPolicy, SecretReference, SentRestartPolicy, Spread, TaskSpec, TmpfsOptions,
    VolumeOptions,
};
use crate::base::ids::IdTexts;
use crate::base::time::SECOND;
use crate::state::model::{
    self, CredentialSpec, FileReference, GenericRequest, HealthConfig, LABEL_NAMESPACE,
    MountOptions, NetworkAttachmentConfig, Platform, Privileges, ResourceAmounts,
    ResourceRequirements, RuntimeOptions, Ulimit,
};

const DEFAULT_STOP_GRACE_PERIOD_NS: u64 = 10 * SECOND;

impl Default for RestartPolicy {
    fn default() -> Self {
        model::RestartPolicy::default().into()
    }
}

impl From<model::RestartPolicy> for RestartPolicy {
    fn from(policy: model::RestartPolicy) -> Self {
        Self {
            condition: policy.condition,
            delay: policy.delay_ns,
            max_attempts: policy.max_attempts,
            window: policy.window_ns,
            has_delay: true,
            has_window: policy.window_ns != 0,
        }
    }
}

impl From<SentRestartPolicy> for RestartPolicy {
    fn from(sent: SentRestartPolicy) -> Self {
        Self {
            condition: sent.condition,
            delay: sent.delay.unwrap_or(Self::default().delay),
            max_attempts: sent.max_attempts,
            window: sent.window.unwrap_or_default(),
            has_delay: sent.delay.is_some(),
            has_window: sent.window.is_some(),
        }
    }
}

impl From<RestartPolicy> for SentRestartPolicy {
    fn from(policy: RestartPolicy) -> Self {
        let has_delay = policy.has_delay || policy.delay != RestartPolicy::default().delay;
        Self {
            condition: policy.condition,
            delay: has_delay.then_some(policy.delay),
            max_attempts: policy.max_attempts,
            window: (policy.has_window || policy.window != 0).then_some(policy.window),
        }
    }
}

impl RestartPolicy {
    /// The policy in the model.
    pub(crate) const fn to_model(&self) -> model::RestartPolicy {
        model::RestartPolicy {
            condition: self.condition,
            delay_ns: self.delay,
            max_attempts: self.max_attempts,
            window_ns: self.window,
        }
    }
}

impl From<&model::DriverConfig> for Driver {
    fn from(driver: &model::DriverConfig) -> Self {
        Self {
            name: driver.name.clone(),
            options: driver.options.clone(),
        }
    }
}

impl From<&ResourceAmounts> for Amounts {
    fn from(amounts: &ResourceAmounts) -> Self {
        let generic = amounts.generic.iter().map(|request| Generic {
            discrete: Discrete {
                kind: request.kind.clone(),
                value: request.value,
            },
        });
        Self {
            nano_cpus: amounts.cpu_nano,
            memory_bytes: amounts.memory_bytes,
            pids: 0,
            generic_resources: generic.collect(),
        }
    }
}

impl From<&model::Placement> for Placement {
    fn from(placement: &model::Placement) -> Self {
        let preferences = placement.preferences.iter().map(|descriptor| Preference {
            spread: Spread {
                spread_descriptor: descriptor.clone(),
            },
        });
        let platforms = placement.platforms.iter().map(|platform| PlatformSpec {
            architecture: platform.architecture.clone(),
            os: platform.os.clone(),
        });
        Self {
            constraints: placement.constraints.clone(),
            preferences: preferences.collect(),
            max_replicas: placement.max_replicas,
            platforms: platforms.collect(),
        }
    }
}

impl From<&NetworkAttachmentConfig> for Networking {
    fn from(network: &NetworkAttachmentConfig) -> Self {
        Self {
            target: network.target.clone(),
            aliases: network.aliases.clone(),
            driver_opts: network.driver_opts.clone(),
        }
    }
}

impl From<&HealthConfig> for Healthcheck {
    fn from(health: &HealthConfig) -> Self {
        Self {
            test: health.test.clone(),
            interval: health.interval_ns,
            timeout: health.timeout_ns,
            start_period: health.start_period_ns,
            start_interval: health.start_interval_ns,
            retries: health.retries,
        }
    }
}

impl From<&model::Mount> for Mount {
    fn from(mount: &model::Mount) -> Self {
        let options = &mount.options;
        let driver = Driver {
            name: mount.volume_driver.clone(),
            options: options.volume_driver_opts.clone(),
        };
        let volume = VolumeOptions {
            no_copy: options.no_copy,
            labels: options.volume_labels.clone(),
            subpath: options.subpath.clone(),
            driver_config: unless_default(driver),
        };

        let bind = BindOptions {
            propagation: options.propagation.clone(),
            non_recursive: options.non_recursive,
            create_mountpoint: options.create_mountpoint,
            read_only_non_recursive: options.read_only_non_recursive,
            read_only_force_recursive: options.read_only_force_recursive,
        };
        let tmpfs = TmpfsOptions {
            size_bytes: options.tmpfs_size_bytes,
            mode: options.tmpfs_mode,
            options: options.tmpfs_options.clone(),
        };

        Self {
            kind: mount.kind,
            source: mount.source.clone(),
            target: mount.target.clone(),
            read_only: mount.read_only,
            // The model does not keep the consistency.
            consistency: String::new(),
            bind_options: unless_default(bind),
            volume_options: unless_default(volume),
            tmpfs_options: unless_default(tmpfs),
        }
    }
}

impl TaskSpec {
    /// The spec as the engine shows it. `insert_defaults` adds the defaults of fields that the spec
    /// omits.
    pub(in crate::state::api) fn of(
        task: &model::TaskSpec,
        ids: &IdTexts,
        insert_defaults: bool,
    ) -> Self {
        let default_restart = insert_defaults.then(model::RestartPolicy::default);
        let limits = Amounts {
            pids: task.container.runtime.pids_limit,
            ..Amounts::from(&task.resources.limits)
        };

        Self {
            container_spec: ContainerSpec::of(&task.container, ids, insert_defaults),
            resources: Some(Resources {
                limits: Some(limits),
                reservations: Some(Amounts::from(&task.resources.reservations)),
            }),
            restart_policy: task.restart.or(default_restart).map(RestartPolicy::from),
            placement: Some(Placement::from(&task.placement)),
            networks: task.networks.iter().map(Networking::from).collect(),
            log_driver: task.log_driver.as_deref().map(Driver::from),
            force_update: Some(task.force_update),
            runtime: String::new(),
        }
    }

    /// Drops objects and numbers that equal the default.
    pub(in crate::state::api) fn drop_defaults(&mut self) {
        if let Some(resources) = &mut self.resources {
            drop_default(&mut resources.limits);
            drop_default(&mut resources.reservations);
        }
        drop_default(&mut self.resources);
        drop_default(&mut self.placement);
        drop_default(&mut self.force_update);
        drop_default(&mut self.container_spec.dns_config);
        drop_default(&mut self.container_spec.privileges);
    }

    /// Converts the spec to the model.
    pub(crate) fn to_model(&self) -> model::TaskSpec {
        let resources = self.resources.clone().unwrap_or_default();
        let limits = resources.limits.unwrap_or_default();
        let reservations = resources.reservations.unwrap_or_default();

        // The model keeps the limit of processes with the container.
        let mut container = self.container_spec.to_model();
        container.runtime.pids_limit = limits.pids;

        model::TaskSpec {
            container,
            resources: ResourceRequirements {
                limits: limits.to_model(),
                reservations: reservations.to_model(),
            },
            restart: self.restart_policy.as_ref().map(RestartPolicy::to_model),
            placement: self.placement.clone().unwrap_or_default().to_model(),
            log_driver: self
                .log_driver
                .as_ref()
                .map(|driver| Arc::new(driver.to_model())),
            networks: self.networks.iter().map(Networking::to_model).collect(),
            force_update: self.force_update.unwrap_or_default(),
        }
    }
}

impl Networking {
    fn to_model(&self) -> NetworkAttachmentConfig {
        NetworkAttachmentConfig {
            target: self.target.clone(),
            aliases: self.aliases.clone(),
            driver_opts: self.driver_opts.clone(),
        }
    }
}

impl Driver {
    pub(in crate::state::api) fn to_model(&self) -> model::DriverConfig {
        model::DriverConfig {
            name: self.name.clone(),
            options: self.options.clone(),
        }
    }
}

impl Amounts {
    fn to_model(&self) -> ResourceAmounts {
        let generic = self
            .generic_resources
            .iter()
            .map(|resource| GenericRequest {
                kind: resource.discrete.kind.clone(),
                value: resource.discrete.value,
            });
        ResourceAmounts {
            cpu_nano: self.nano_cpus,
            memory_bytes: self.memory_bytes,
            generic: generic.collect(),
        }
    }
}

impl Placement {
    fn to_model(&self) -> model::Placement {
        let preferences = self
            .preferences
            .iter()
            .map(|preference| preference.spread.spread_descriptor.clone());
        let platforms = self.platforms.iter().map(|platform| Platform {
            architecture: platform.architecture.clone(),
            os: platform.os.clone(),
        });

        model::Placement {
            constraints: self.constraints.clone(),
            preferences: preferences.collect(),
            platforms: platforms.collect(),
            max_replicas: self.max_replicas,
        }
    }
}

impl ContainerSpec {
    /// The spec as the engine shows it. `insert_defaults` adds the default stop grace period.
    fn of(container: &model::ContainerSpec, ids: &IdTexts, insert_defaults: bool) -> Self {
        let runtime = &container.runtime;
        // The model stores the default isolation as an empty text.
        let isolation = match runtime.isolation.as_str() {
            "" => "default",
            word => word,
        };
        let default_grace_period = insert_defaults.then_some(DEFAULT_STOP_GRACE_PERIOD_NS);
        let secrets = runtime
            .secrets
            .iter()
            .map(|secret| SecretReference::of(secret, ids));
        let configs = runtime
            .configs
            .iter()
            .map(|config| ConfigReference::of(config, ids));

        Self {
            image: container.reference(),
            labels: container.labels.clone(),
            command: container.command.clone(),
            args: container.args.clone(),
            hostname: container.hostname.clone(),
            env: container.env.clone(),
            dir: runtime.dir.clone(),
            user: runtime.user.clone(),
            groups: runtime.groups.clone(),
            privileges: privileges_of(container),
            init: runtime.init,
            stop_signal: container.stop_signal.clone(),
            tty: runtime.tty,
            open_stdin: runtime.open_stdin,
            read_only: runtime.read_only,
            mounts: container.mounts.iter().map(Mount::from).collect(),
            stop_grace_period: container.stop_grace_period_ns.or(default_grace_period),
            healthcheck: container.healthcheck.as_ref().map(Healthcheck::from),
            hosts: runtime.hosts.clone(),
            dns_config: Some(Dns {
                nameservers: runtime.dns.nameservers.clone(),
                search: runtime.dns.search.clone(),
                options: runtime.dns.options.clone(),
            }),
            secrets: secrets.collect(),
            configs: configs.collect(),
            isolation: isolation.to_owned(),
            sysctls: runtime.sysctls.clone(),
            capability_add: runtime.capability_add.clone(),
            capability_drop: runtime.capability_drop.clone(),
            ulimits: runtime.ulimits.iter().map(Limit::of_ulimit).collect(),
            oom_score_adj: runtime.oom_score_adj,
        }
    }

    fn to_model(&self) -> model::ContainerSpec {
        let health = self.healthcheck.as_ref().map(|health| HealthConfig {
            test: health.test.clone(),
            interval_ns: health.interval,
            timeout_ns: health.timeout,
            retries: health.retries,
            start_period_ns: health.start_period,
            start_interval_ns: health.start_interval,
        });

        model::ContainerSpec {
            pull: model::PullOptions::default(),
            image: self.image.clone(),
            labels: self.labels.clone(),
            command: self.command.clone(),
            args: self.args.clone(),
            env: self.env.clone(),
            hostname: self.hostname.clone(),
            mounts: self.mounts.iter().map(Mount::to_model).collect(),
            healthcheck: health,
            stop_grace_period_ns: self.stop_grace_period,
            stop_signal: self.stop_signal.clone(),
            runtime: self.runtime_options(),
        }
    }

    /// Converts the options that the model keeps apart. The API has the limit of processes among
    /// the resources, so [`TaskSpec::to_model`] adds that.
    fn runtime_options(&self) -> RuntimeOptions {
        let ulimits = self.ulimits.iter().map(|limit| Ulimit {
            name: limit.name.clone(),
            soft: limit.soft,
            hard: limit.hard,
        });
        let dns = self.dns_config.clone().unwrap_or_default();
        let (credential_spec, privileges) = split_privileges(self.privileges.as_ref());

        RuntimeOptions {
            dir: self.dir.clone(),
            user: self.user.clone(),
            groups: self.groups.clone(),
            open_stdin: self.open_stdin,
            tty: self.tty,
            init: self.init,
            read_only: self.read_only,
            isolation: RuntimeOptions::stored_isolation(&self.isolation),
            hosts: self.hosts.clone(),
            dns: model::DnsConfig {
                nameservers: dns.nameservers,
                search: dns.search,
                options: dns.options,
            },
            secrets: self.secrets.iter().map(SecretReference::to_model).collect(),
            configs: self.configs.iter().map(ConfigReference::to_model).collect(),
            sysctls: self.sysctls.clone(),
            capability_add: self.capability_add.clone(),
            capability_drop: self.capability_drop.clone(),
            ulimits: ulimits.collect(),
            oom_score_adj: self.oom_score_adj,
            credential_spec,
            privileges,
            ..RuntimeOptions::default()
        }
    }
}

/// The privileges as the engine shows them. `docker stack deploy` sends them for every service,
/// even if they are empty.
fn privileges_of(container: &model::ContainerSpec) -> Option<Privileges> {
    let runtime = &container.runtime;
    if let Some(privileges) = &runtime.privileges {
        return Some((**privileges).clone());
    }

    let credential_spec = parse_credential_spec(&runtime.credential_spec);
    if credential_spec.is_none() && !container.labels.contains_key(LABEL_NAMESPACE) {
        return None;
    }
    Some(Privileges {
        credential_spec,
        ..Privileges::default()
    })
}

/// Converts privileges to the model: a credential spec alone becomes a string, anything more is
/// kept whole.
fn split_privileges(privileges: Option<&Privileges>) -> (String, Option<Box<Privileges>>) {
    let Some(privileges) = privileges else {
        return (String::new(), None);
    };
    let other_privileges = Privileges {
        credential_spec: None,
        ..privileges.clone()
    };
    if !is_default(&other_privileges) {
        return (String::new(), Some(Box::new(privileges.clone())));
    }

    let credential_spec = privileges
        .credential_spec
        .as_ref()
        .and_then(format_credential_spec);
    (credential_spec.unwrap_or_default(), None)
}

/// Parses `kind://name`, the form in which the model stores a credential spec that comes alone.
fn parse_credential_spec(text: &str) -> Option<CredentialSpec> {
    let (kind, name) = text.split_once("://")?;
    let mut spec = CredentialSpec::default();
    match kind {
        "config" => name.clone_into(&mut spec.config),
        "file" => name.clone_into(&mut spec.file),
        "registry" => name.clone_into(&mut spec.registry),
        _ => {}
    }
    Some(spec)
}

/// Formats the first source that a credential spec has as `kind://name`.
fn format_credential_spec(spec: &CredentialSpec) -> Option<String> {
    let sources = [
        ("config", &spec.config),
        ("file", &spec.file),
        ("registry", &spec.registry),
    ];
    let (kind, name) = sources.into_iter().find(|(_, name)| !name.is_empty())?;
    Some(format!("{kind}://{name}"))
}

impl SecretReference {
    fn of(reference: &FileReference, ids: &IdTexts) -> Self {
        Self {
            file: Reference::from(reference),
            id: reference.id.map(|id| ids.text(id)).unwrap_or_default(),
            secret_name: reference.source.clone(),
        }
    }

    fn to_model(&self) -> FileReference {
        self.file.to_model(&self.secret_name)
    }
}

impl ConfigReference {
    fn of(reference: &FileReference, ids: &IdTexts) -> Self {
        Self {
            file: Reference::from(reference),
            id: reference.id.map(|id| ids.text(id)).unwrap_or_default(),
            config_name: reference.source.clone(),
        }
    }

    fn to_model(&self) -> FileReference {
        self.file.to_model(&self.config_name)
    }
}

impl From<&FileReference> for Reference {
    fn from(reference: &FileReference) -> Self {
        Self {
            name: reference.target.clone(),
            uid: reference.uid.clone(),
            gid: reference.gid.clone(),
            mode: reference.mode,
        }
    }
}

impl Reference {
    fn to_model(&self, source: &str) -> FileReference {
        FileReference {
            id: None,
            source: source.to_owned(),
            target: self.name.clone(),
            uid: self.uid.clone(),
            gid: self.gid.clone(),
            mode: self.mode,
        }
    }
}

impl Mount {
    fn to_model(&self) -> model::Mount {
        let volume = self.volume_options.clone().unwrap_or_default();
        let driver = volume.driver_config.unwrap_or_default();
        let bind = self.bind_options.clone().unwrap_or_default();
        let tmpfs = self.tmpfs_options.clone().unwrap_or_default();

        model::Mount {
            kind: self.kind,
            source: self.source.clone(),
            target: self.target.clone(),
            read_only: self.read_only,
            volume_driver: driver.name,
            options: MountOptions {
                volume_labels: volume.labels,
                volume_driver_opts: driver.options,
                no_copy: volume.no_copy,
                subpath: volume.subpath,
                propagation: bind.propagation,
                tmpfs_size_bytes: tmpfs.size_bytes,
                tmpfs_mode: tmpfs.mode,
                tmpfs_options: tmpfs.options,
                non_recursive: bind.non_recursive,
                create_mountpoint: bind.create_mountpoint,
                read_only_non_recursive: bind.read_only_non_recursive,
                read_only_force_recursive: bind.read_only_force_recursive,
            },
        }
    }
}
