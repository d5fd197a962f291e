//! Redacts a service. Settings that change nothing in a simulation are left out: capabilities,
//! privileges, sysctls, ulimits, and the options of logs, DNS, bind mounts and tmpfs.
//!
//! [`Redactor::word`] replaces a text by the given kind and a number, such as `user1`.
//! [`Redactor::scoped`] does so for both parts of a name in a stack, as in `stack1_secret2`.

use super::{Redactor, known};
use crate::state::api::{
    Amounts, BindOptions, ConfigReference, ContainerSpec, Discrete, Dns, Driver, EndpointSpec,
    Generic, Healthcheck, Mount, Networking, Placement, PlatformSpec, Port, Preference, Reference,
    Resources, SecretReference, ServiceSpec, Spread, TaskSpec, VolumeOptions,
};
use crate::state::constraint::{Constraint, ENGINE_LABEL_PREFIX, NODE_LABEL_PREFIX, Operator};
use crate::state::model::MountType;

fn map<T>(items: &[T], redact: impl FnMut(&T) -> T) -> Vec<T> {
    items.iter().map(redact).collect()
}

impl Redactor {
    pub(super) fn service(&mut self, service: &ServiceSpec) -> ServiceSpec {
        let port = |port: &Port| Port {
            protocol: port.protocol,
            target_port: port.target_port,
            published_port: port.published_port,
            publish_mode: port.publish_mode,
            ..Port::default()
        };
        ServiceSpec {
            name: self.scoped("service", &service.name),
            labels: service.labels.as_ref().map(|labels| self.labels(labels)),
            task_template: self.task(&service.task_template),
            // The mode and the update and rollback configs are copied, since they have only numbers
            // and docker's words.
            mode: service.mode.clone(),
            update_config: service.update_config.clone(),
            rollback_config: service.rollback_config.clone(),
            endpoint_spec: service.endpoint_spec.as_ref().map(|endpoint| EndpointSpec {
                mode: endpoint.mode,
                ports: map(&endpoint.ports, port),
            }),
            networks: map(&service.networks, |it| self.attachment(it)),
        }
    }

    fn task(&mut self, task: &TaskSpec) -> TaskSpec {
        TaskSpec {
            networks: map(&task.networks, |it| self.attachment(it)),
            placement: task.placement.as_ref().map(|it| self.placement(it)),
            log_driver: task.log_driver.as_ref().map(|driver| Driver {
                name: self.driver(&driver.name),
                ..Driver::default()
            }),
            container_spec: self.container(&task.container_spec),
            resources: task.resources.as_ref().map(|resources| Resources {
                limits: resources.limits.as_ref().map(|it| self.amounts(it)),
                reservations: resources.reservations.as_ref().map(|it| self.amounts(it)),
            }),
            restart_policy: task.restart_policy.clone(),
            force_update: task.force_update,
            ..TaskSpec::default()
        }
    }

    fn attachment(&mut self, network: &Networking) -> Networking {
        Networking {
            target: self.network_name(&network.target),
            aliases: self.words("service", &network.aliases),
            driver_opts: self.options(&network.driver_opts),
        }
    }

    fn amounts(&mut self, amounts: &Amounts) -> Amounts {
        Amounts {
            nano_cpus: amounts.nano_cpus,
            memory_bytes: amounts.memory_bytes,
            pids: amounts.pids,
            generic_resources: map(&amounts.generic_resources, |resource| Generic {
                discrete: Discrete {
                    kind: self.resource(&resource.discrete.kind),
                    value: resource.discrete.value,
                },
            }),
        }
    }

    fn placement(&mut self, placement: &Placement) -> Placement {
        Placement {
            constraints: map(&placement.constraints, |it| self.constraint(it)),
            preferences: map(&placement.preferences, |preference| Preference {
                spread: Spread {
                    spread_descriptor: self.property(&preference.spread.spread_descriptor),
                },
            }),
            max_replicas: placement.max_replicas,
            platforms: map(&placement.platforms, |platform| PlatformSpec {
                architecture: self.platform(&platform.architecture),
                os: self.platform(&platform.os),
            }),
        }
    }

    /// Redacts the key of a constraint or placement preference. Prefixes such as `node.labels.`,
    /// common label keys, and built-in keys such as `node.role` are kept.
    fn property(&mut self, name: &str) -> String {
        for prefix in [NODE_LABEL_PREFIX, ENGINE_LABEL_PREFIX] {
            if let Some((start, key)) = name.split_at_checked(prefix.len())
                && start.eq_ignore_ascii_case(prefix)
            {
                return format!("{prefix}{}", self.key(key));
            }
        }
        self.unless_known("property", name, known::PROPERTIES)
    }

    fn constraint(&mut self, expression: &str) -> String {
        let Ok(constraint) = Constraint::parse(expression) else {
            return self.word("constraint", expression);
        };

        let key = constraint.key();
        let value = constraint.value();
        let value = match key.to_ascii_lowercase().as_str() {
            "node.hostname" => self.word("node", value),
            "node.id" => self.node_id(value),
            "node.ip" => self.address(value),
            "node.role" => self.unless_known("value", value, known::ROLES),
            "node.platform.arch" | "node.platform.os" => self.platform(value),
            _ => self.value(value),
        };
        let operator = match constraint.operator() {
            Operator::Equal => "==",
            Operator::NotEqual => "!=",
        };
        format!("{} {operator} {value}", self.property(key))
    }

    /// Redacts the value in `NAME=VALUE`, and keeps the name.
    fn variable(&mut self, variable: &str) -> String {
        match variable.split_once('=') {
            Some((name, value)) => format!("{name}={}", self.word("value", value)),
            None => variable.to_owned(),
        }
    }

    /// Redacts a line `ADDRESS NAME` for `/etc/hosts`.
    fn hosts_line(&mut self, line: &str) -> String {
        let (address, name) = line.split_once(' ').unwrap_or((line, ""));
        format!("{} {}", self.address(address), self.word("host", name))
    }

    /// Redacts the texts of a container, and copies its switches and numbers. An unusual stop
    /// signal is dropped.
    fn container(&mut self, container: &ContainerSpec) -> ContainerSpec {
        let signal = &container.stop_signal;
        let is_common_signal =
            known::has(known::SIGNALS, signal.strip_prefix("SIG").unwrap_or(signal));

        ContainerSpec {
            image: self.image(&container.image),
            labels: self.labels(&container.labels),
            command: self.words("word", &container.command),
            args: self.words("word", &container.args),
            hostname: self.hostname(&container.hostname),
            env: map(&container.env, |it| self.variable(it)),
            dir: self.path(&container.dir),
            user: self.word("user", &container.user),
            groups: self.words("group", &container.groups),
            healthcheck: container
                .healthcheck
                .as_ref()
                .map(|it| self.health_check(it)),
            mounts: map(&container.mounts, |it| self.mount(it)),
            hosts: map(&container.hosts, |it| self.hosts_line(it)),
            dns_config: container.dns_config.as_ref().map(|dns| Dns {
                nameservers: map(&dns.nameservers, |it| self.address(it)),
                search: self.words("domain", &dns.search),
                ..Dns::default()
            }),
            secrets: map(&container.secrets, |secret| SecretReference {
                secret_name: self.scoped("secret", &secret.secret_name),
                file: self.file(&secret.file),
                ..SecretReference::default()
            }),
            configs: map(&container.configs, |config| ConfigReference {
                config_name: self.scoped("config", &config.config_name),
                file: self.file(&config.file),
                ..ConfigReference::default()
            }),
            stop_signal: if is_common_signal {
                signal.clone()
            } else {
                String::new()
            },
            init: container.init,
            tty: container.tty,
            open_stdin: container.open_stdin,
            read_only: container.read_only,
            stop_grace_period: container.stop_grace_period,
            oom_score_adj: container.oom_score_adj,
            ..ContainerSpec::default()
        }
    }

    /// Redacts a hostname but keeps its template fields, such as `{{.Task.Slot}}`, which make it
    /// differ between tasks.
    fn hostname(&mut self, hostname: &str) -> String {
        let mut kept = Vec::new();
        let mut has_text = false;
        for part in hostname.split("{{").flat_map(|it| it.split("}}")) {
            if hostname.contains("{{") && known::has(known::PLACEHOLDERS, part.trim()) {
                kept.push(format!("{{{{{}}}}}", part.trim()));
            } else {
                has_text |= part.contains(char::is_alphanumeric);
            }
        }
        if has_text {
            kept.push(self.word("host", hostname));
        }
        kept.join("-")
    }

    fn health_check(&mut self, check: &Healthcheck) -> Healthcheck {
        // Keep the first word if it is a keyword such as `CMD-SHELL`, which says how the check
        // runs.
        let kind = check
            .test
            .first()
            .map(|it| self.unless_known("word", it, known::TESTS));
        let words = self.words("word", check.test.get(1..).unwrap_or_default());
        Healthcheck {
            test: kind.into_iter().chain(words).collect(),
            interval: check.interval,
            timeout: check.timeout,
            start_period: check.start_period,
            start_interval: check.start_interval,
            retries: check.retries,
        }
    }

    /// Redacts a mount. Of the options of a bind mount, keeps only whether a missing source is
    /// created, since that decides if a task can start.
    fn mount(&mut self, mount: &Mount) -> Mount {
        let creates_mountpoint = mount
            .bind_options
            .as_ref()
            .is_some_and(|it| it.create_mountpoint);

        Mount {
            kind: mount.kind,
            source: if mount.kind == MountType::Bind {
                self.path(&mount.source)
            } else {
                self.scoped("volume", &mount.source)
            },
            target: self.path(&mount.target),
            read_only: mount.read_only,
            bind_options: creates_mountpoint.then(|| BindOptions {
                create_mountpoint: true,
                ..BindOptions::default()
            }),
            volume_options: mount.volume_options.as_ref().map(|volume| VolumeOptions {
                no_copy: volume.no_copy,
                labels: self.labels(&volume.labels),
                subpath: self.word("path", &volume.subpath),
                driver_config: volume.driver_config.as_ref().map(|driver| Driver {
                    name: self.driver(&driver.name),
                    options: self.options(&driver.options),
                }),
            }),
            ..Mount::default()
        }
    }

    fn file(&mut self, file: &Reference) -> Reference {
        let id = |text: &str| text.parse::<u16>().unwrap_or(0).to_string();
        Reference {
            name: self.path(&file.name),
            uid: id(&file.uid),
            gid: id(&file.gid),
            mode: file.mode,
        }
    }
}
