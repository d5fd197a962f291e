//! `docker service update`: applies flags to an existing spec (docker/cli
//! `cli/command/service/update.go`).
//!
//! `--X-add` and `--X-rm` change lists. Most lists are sorted after a change, so that repeating the
//! change gives the same spec.

use std::sync::Arc;

use super::create::references;
use super::spec;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::docker::cli::values::{FlagValue, generic_resources, with_default_tag};
use crate::state::model::{
    ContainerSpec, FileReference, Labels, Mount, PortConfig, RuntimeOptions, Service, ServiceMode,
    ServiceSpec, SpecForm, TaskSpec, Ulimit,
};

/// A change to a service.
#[derive(Clone, Debug, PartialEq)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is a switch of the command, and none depends on another"
)]
pub struct ServiceUpdate {
    /// The service as it was typed.
    pub service: String,
    /// Restore the spec before the last update, and change nothing else.
    pub rollback: bool,
    /// Do not wait until the service has converged.
    pub detach: bool,
    /// Print the name and nothing else.
    pub quiet: bool,
    /// Do not look up the digest and the platforms of a new image.
    pub no_resolve_image: bool,
    /// Pass the login for the registry on to the nodes.
    pub with_registry_auth: bool,
    /// Whether there is a new image, which is then looked up.
    pub changes_image: bool,
    flags: Matches,
    /// The added networks as they were typed, by the name that the spec uses.
    typed_networks: FlatMap<String, String>,
}

impl ServiceUpdate {
    pub(super) fn read(matches: &Matches) -> Self {
        Self {
            service: matches.args[0].clone(),
            rollback: matches.flag("rollback"),
            detach: matches.flag("detach"),
            quiet: matches.flag("quiet"),
            no_resolve_image: matches.flag("no-resolve-image"),
            with_registry_auth: matches.flag("with-registry-auth"),
            changes_image: matches.changed("image"),
            flags: matches.clone(),
            typed_networks: FlatMap::new(),
        }
    }

    /// The error for `--rollback` with flags that conflict with it. The client reports it only
    /// after it has found the service.
    pub(crate) fn rollback_conflict(&self) -> Option<CommandOutput> {
        let compatible = ["rollback", "detach", "quiet"];
        let conflict = self.rollback && self.flags.names().any(|name| !compatible.contains(&name));
        conflict.then(|| CommandOutput::refused("other flags may not be combined with --rollback"))
    }

    /// Replaces the names of networks in the flags, since a spec may refer to networks by id.
    pub(crate) fn with_networks(
        mut self,
        mut rename: impl FnMut(&str) -> Result<String, CommandOutput>,
    ) -> Result<Self, CommandOutput> {
        self.flags.edit::<CommandOutput>(|name, value| {
            match (name, value) {
                ("network-rm", FlagValue::Text(text)) => *text = rename(text)?,
                ("network-rm", FlagValue::Texts(texts)) => {
                    for text in texts {
                        *text = rename(text)?;
                    }
                }
                ("network-add", FlagValue::Network(network, _)) => {
                    let id = rename(&network.target)?;
                    let typed = std::mem::replace(&mut network.target, id.clone());
                    self.typed_networks.insert(id, typed);
                }
                _ => {}
            }
            Ok(())
        })?;
        Ok(self)
    }

    /// The form of the spec after the change.
    pub(crate) fn form(&self, current: &Service) -> SpecForm {
        spec::form_after(&self.flags, &current.spec, current.form)
    }

    /// The spec after the change.
    pub fn apply(&self, current: &ServiceSpec) -> Result<ServiceSpec, CommandOutput> {
        if let Some(conflict) = self.rollback_conflict() {
            return Err(conflict);
        }

        let flags = &self.flags;
        let mut spec = current.clone();
        spec::set_endpoint_mode(flags.text("endpoint-mode"), &mut spec)?;
        // The client accepts this flag and does not read it (`updateHealthcheck`).
        let effective_flags = flags.clone().without("health-start-interval");
        spec::apply_single_values(&effective_flags, &mut spec)?;
        change_labels(flags, "label", &mut spec.annotations.labels);

        spec.task = Arc::new(self.changed_task(&spec.task)?);
        spec.mode = changed_mode(flags, spec.mode)?;

        if flags.changed("publish-add") || flags.changed("publish-rm") {
            let mut endpoint = spec.endpoint.as_deref().cloned().unwrap_or_default();
            change_ports(flags, &mut endpoint.ports);
            spec.endpoint = Some(Arc::new(endpoint));
        }
        Ok(spec)
    }

    /// The task template after `--image`, `--args`, `--force` and the flags that change its lists.
    fn changed_task(&self, current: &TaskSpec) -> Result<TaskSpec, CommandOutput> {
        let flags = &self.flags;
        let mut task = current.clone();
        change_container(flags, &mut task.container)?;
        change_placement(flags, &mut task);
        change_networks(flags, &self.typed_networks, &mut task)?;
        change_generic_resources(flags, &mut task)?;
        if flags.flag("force") {
            task.force_update += 1;
        }
        Ok(task)
    }
}

/// The mode after `--replicas`.
fn changed_mode(flags: &Matches, mode: ServiceMode) -> Result<ServiceMode, CommandOutput> {
    match (mode, flags.uint("replicas")) {
        (_, None) => Ok(mode),
        (ServiceMode::Replicated { .. }, Some(replicas)) => {
            Ok(ServiceMode::Replicated { replicas })
        }
        (_, Some(_)) => Err(CommandOutput::refused(
            "replicas can only be used with replicated mode",
        )),
    }
}

fn change_container(flags: &Matches, container: &mut ContainerSpec) -> Result<(), CommandOutput> {
    change_labels(flags, "container-label", &mut container.labels);
    if let Some(image) = flags.text("image") {
        container.set_reference(&with_default_tag(&image));
    }
    if flags.changed("args") {
        container.args = spec::last_words(flags, "args");
    }
    change_environment(flags, &mut container.env);
    change_mounts(flags, &mut container.mounts)?;
    change_runtime_options(flags, &mut container.runtime);
    Ok(())
}

fn change_runtime_options(flags: &Matches, runtime: &mut RuntimeOptions) {
    change_list(flags, "group", &mut runtime.groups);
    for (flag, list) in [
        ("dns", &mut runtime.dns.nameservers),
        ("dns-search", &mut runtime.dns.search),
        ("dns-option", &mut runtime.dns.options),
    ] {
        change_list(flags, flag, list);
        // The list is sorted if anything changed, so duplicates are adjacent.
        list.dedup();
    }
    change_hosts(flags, &mut runtime.hosts);
    change_sysctls(flags, &mut runtime.sysctls);
    change_ulimits(flags, &mut runtime.ulimits);
    change_references(flags, "secret", &mut runtime.secrets);
    change_references(flags, "config", &mut runtime.configs);
}

/// Applies `--sysctl-rm`, which ignores a value after the name, then `--sysctl-add`.
fn change_sysctls(flags: &Matches, sysctls: &mut Labels) {
    for setting in flags.texts("sysctl-rm") {
        sysctls.remove(name_of(&setting));
    }
    sysctls.extend(spec::key_values(&flags.texts("sysctl-add")));
}

/// Applies `--ulimit-rm`, then `--ulimit-add`, and sorts the list.
fn change_ulimits(flags: &Matches, ulimits: &mut Vec<Ulimit>) {
    if !flags.changed("ulimit-add") && !flags.changed("ulimit-rm") {
        return;
    }

    let removed = flags.texts("ulimit-rm");
    ulimits.retain(|ulimit| !removed.iter().any(|text| name_of(text) == ulimit.name));
    spec::add_ulimits(flags, "ulimit-add", ulimits);
}

/// Applies `--NAME-add`, then `--NAME-rm`, and sorts the list.
fn change_list(flags: &Matches, name: &str, field: &mut Vec<String>) {
    let add = format!("{name}-add");
    let remove = format!("{name}-rm");
    if !flags.changed(&add) && !flags.changed(&remove) {
        return;
    }

    let removed = flags.texts(&remove);
    field.extend(flags.texts(&add));
    field.retain(|text| !removed.contains(text));
    field.order();
}

/// Applies `--NAME-rm`, then `--NAME-add`.
fn change_labels(flags: &Matches, name: &str, field: &mut Labels) {
    for key in flags.texts(&format!("{name}-rm")) {
        field.remove(&key);
    }
    field.extend(spec::key_values(&flags.texts(&format!("{name}-add"))));
}

fn name_of(variable: &str) -> &str {
    variable.split_once('=').map_or(variable, |(name, _)| name)
}

/// Applies `--env-rm`, then `--env-add`. Upstream iterates over a map here, in random order; we
/// sort by name.
fn change_environment(flags: &Matches, env: &mut Vec<String>) {
    let by_name = |variables: &[String]| -> FlatMap<String, String> {
        variables
            .iter()
            .map(|variable| (name_of(variable).to_owned(), variable.clone()))
            .collect()
    };

    let removed = flags.texts("env-rm");
    env.retain(|variable| !removed.iter().any(|name| name == name_of(variable)));
    if flags.changed("env-add") {
        let mut variables = by_name(env);
        variables.extend(by_name(&flags.texts("env-add")));
        *env = variables.into_values().collect();
    }
}

/// Applies `--mount-add`, which replaces a mount with the same target, then `--mount-rm`.
fn change_mounts(flags: &Matches, mounts: &mut Vec<Mount>) -> Result<(), CommandOutput> {
    let mut by_target: FlatMap<String, Mount> = FlatMap::new();
    for mount in spec::mounts(flags, "mount-add")? {
        if by_target.insert(mount.target.clone(), mount).is_some() {
            return Err(CommandOutput::refused("duplicate mount target"));
        }
    }
    for mount in mounts.drain(..) {
        by_target.entry(mount.target.clone()).or_insert(mount);
    }

    let removed = flags.texts("mount-rm");
    mounts.extend(
        by_target
            .into_values()
            .filter(|mount| !removed.contains(&mount.target)),
    );
    mounts.order_by(|a, b| (&a.source, &a.target).cmp(&(&b.source, &b.target)));
    Ok(())
}

/// Removes `host` everywhere, or `host:ip` at that address; then adds. The order stays, because
/// the first entry for a host is the one that counts.
fn change_hosts(flags: &Matches, hosts: &mut Vec<String>) {
    if !flags.changed("host-add") && !flags.changed("host-rm") {
        return;
    }

    let removed = flags.texts("host-rm");
    let mut lines: Vec<String> = hosts
        .iter()
        .filter_map(|line| without_hosts(line, &removed))
        .collect();
    for host in flags.texts("host-add") {
        lines.push(spec::host_line(&host));
    }

    *hosts = without_duplicates(lines);
}

/// Keeps the first of equal items, in their order.
fn without_duplicates<T: PartialEq>(items: Vec<T>) -> Vec<T> {
    let mut distinct = Vec::new();
    for item in items {
        if !distinct.contains(&item) {
            distinct.push(item);
        }
    }
    distinct
}

/// Returns a line of `/etc/hosts` without the removed names, or `None` if no name is left.
fn without_hosts(line: &str, removed: &[String]) -> Option<String> {
    let mut words = line.split_whitespace();
    let address = words.next().unwrap_or_default();
    let mut names: Vec<&str> = words.collect();

    for entry in removed {
        let (host, only_at) = entry.split_once(':').unwrap_or((entry, ""));
        if only_at.is_empty() || only_at == address {
            names.retain(|name| *name != host);
        }
    }
    (!names.is_empty()).then(|| format!("{address} {}", names.join(" ")))
}

/// Removes by the name of the secret or config, then adds.
fn change_references(flags: &Matches, name: &str, field: &mut Vec<FileReference>) {
    let removed = flags.texts(&format!("{name}-rm"));
    field.retain(|reference| !removed.contains(&reference.source));
    field.extend(references(flags, &format!("{name}-add")));
}

fn change_placement(flags: &Matches, task: &mut TaskSpec) {
    change_list(flags, "constraint", &mut task.placement.constraints);

    let preferences = &mut task.placement.preferences;
    let removed = spec::preferences(flags, "placement-pref-rm");
    preferences.retain(|preference| !removed.contains(preference));
    preferences.extend(spec::preferences(flags, "placement-pref-add"));
}

/// Applies `--network-rm`, then `--network-add`. The caller has resolved names and IDs, so the
/// flags and the spec name networks alike; `typed` has the original names for the error.
fn change_networks(
    flags: &Matches,
    typed: &FlatMap<String, String>,
    task: &mut TaskSpec,
) -> Result<(), CommandOutput> {
    if !flags.changed("network-add") && !flags.changed("network-rm") {
        return Ok(());
    }

    let removed = flags.texts("network-rm");
    task.networks
        .retain(|network| !removed.contains(&network.target));

    for value in flags.all("network-add") {
        let FlagValue::Network(network, _) = value else {
            continue;
        };
        if task.networks.iter().any(|it| it.target == network.target) {
            let target = typed.get(&network.target).unwrap_or(&network.target);
            return Err(CommandOutput::refused(format!(
                "service is already attached to network {target}"
            )));
        }
        task.networks.push(network.clone());
    }

    task.networks.order_by(|a, b| a.target.cmp(&b.target));
    Ok(())
}

/// Applies `--generic-resource-add`, then `--generic-resource-rm`.
fn change_generic_resources(flags: &Matches, task: &mut TaskSpec) -> Result<(), CommandOutput> {
    let added =
        generic_resources(&flags.texts("generic-resource-add")).map_err(CommandOutput::refused)?;
    let generic = &mut task.resources.reservations.generic;
    generic.retain(|request| added.iter().all(|other| other.kind != request.kind));
    generic.extend(added);
    generic.order_by(|a, b| a.kind.cmp(&b.kind));

    for kind in flags.texts("generic-resource-rm") {
        let Some(index) = generic.iter().position(|request| request.kind == kind) else {
            return Err(CommandOutput::refused(format!(
                "could not find generic-resource `{kind}` to remove it"
            )));
        };
        generic.remove(index);
    }
    Ok(())
}

/// Applies `--publish-rm`, which ignores the published number, then `--publish-add`. A port that
/// the service had before is not added, even if it has just been removed.
fn change_ports(flags: &Matches, ports: &mut Vec<PortConfig>) {
    let before = without_duplicates(std::mem::take(ports));
    ports.clone_from(&before);

    for removed in spec::ports(flags, "publish-rm") {
        ports.retain(|port| {
            port.protocol != removed.protocol
                || port.target_port != removed.target_port
                || port.publish_mode != removed.publish_mode
        });
    }
    for added in spec::ports(flags, "publish-add") {
        if !before.contains(&added) {
            ports.push(added);
        }
    }

    // Ports are sorted as text, so 10000 comes before 9000.
    ports.order_by_key(|port| {
        format!(
            "{}:{}/{}/{}",
            port.published_port, port.target_port, port.protocol, port.publish_mode
        )
    });
}
