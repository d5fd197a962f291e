//! The flags with one value that `docker service create` and `update` share.
//!
//! Upstream: docker/cli `cli/command/service/{opts,update}.go`; for values that only the engine
//! rejects, moby `daemon/cluster/convert`. A flag that is not given leaves its field unchanged, so
//! `create` applies the flags to an empty spec.

use std::sync::Arc;

use crate::base::collections::{BTreeSet, CollectTree as _, StableSort as _};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::flags::Matches;
use crate::docker::cli::values::{FlagValue, MountValue};
use crate::state::api::Signed;
use crate::state::model::{
    ContainerSpec, DriverConfig, EndpointMode, FailureAction, HealthConfig, Labels, Mount,
    PortConfig, ResourceRequirements, RestartCondition, RuntimeOptions, ServiceSpec, SpecForm,
    SpecPart, TaskSpec, Ulimit, UpdateConfig, UpdateOrder,
};

/// The name that stands for every capability.
const ALL: &str = "ALL";
/// In place of a capability, this empties the list that the spec has.
const RESET: &str = "RESET";
/// The test of a health check that is disabled.
const DISABLED_TEST: &str = "NONE";

/// Writes every flag with one value into the spec.
pub(super) fn apply_single_values(
    matches: &Matches,
    spec: &mut ServiceSpec,
) -> Result<(), CommandOutput> {
    let mut task = (*spec.task).clone();
    set_container(matches, &mut task.container)?;
    set_resources(matches, &mut task.resources);
    if let Some(limit) = matches.int("limit-pids") {
        task.container.runtime.pids_limit = limit;
    }
    set_restart_policy(matches, &mut task)?;
    if let Some(count) = matches.uint("replicas-max-per-node") {
        task.placement.max_replicas = count;
    }
    set_log_driver(matches, &mut task);
    spec.task = Arc::new(task);

    set_update_config(matches, "update", &mut spec.update)?;
    set_update_config(matches, "rollback", &mut spec.rollback)?;
    refuse_negative_values(matches)
}

fn refuse_negative_values(matches: &Matches) -> Result<(), CommandOutput> {
    let is_negative = |it: &&Signed| matches.int(it.flag).is_some_and(i64::is_negative);
    match Signed::ALL.iter().find(is_negative) {
        Some(value) if value.is_invalid() => Err(CommandOutput::refused_by_daemon(value.error())),
        Some(value) => Err(CommandOutput::not_simulated(value.error())),
        None => Ok(()),
    }
}

/// Adds to `form` the optional parts that the flags set, even if only to the default. `spec` is the
/// one before [`apply_single_values`].
pub(super) fn form_after(matches: &Matches, spec: &ServiceSpec, form: SpecForm) -> SpecForm {
    SpecPart::ALL
        .into_iter()
        .filter(|&part| sets_part(matches, spec, part))
        .fold(form, |form, part| form.with(part, true))
}

/// Whether the flags set an optional part of a spec.
fn sets_part(matches: &Matches, spec: &ServiceSpec, part: SpecPart) -> bool {
    let has_amounts = || matches.changed_family("limit") || matches.changed_family("reserve");

    match part {
        SpecPart::Resources | SpecPart::Reservations => {
            has_amounts()
                || matches.changed("generic-resource-add")
                || matches.changed("generic-resource-rm")
        }
        SpecPart::Limits => has_amounts(),
        SpecPart::Placement => {
            matches.changed_family("constraint") || matches.changed_family("placement-pref")
        }
        SpecPart::Dns => matches.changed_family("dns"),
        SpecPart::Privileges => matches.changed("credential-spec"),
        SpecPart::RestartWindow => matches.changed("restart-window"),

        // The first flag of a family brings the defaults of the others.
        SpecPart::RestartDelay if spec.task.restart.is_none() => matches.changed_family("restart"),
        SpecPart::RestartDelay => matches.changed("restart-delay"),
        SpecPart::UpdateMonitor if spec.update.is_none() => matches.changed_family("update"),
        SpecPart::UpdateMonitor => matches.changed("update-monitor"),
        SpecPart::RollbackMonitor if spec.rollback.is_none() => matches.changed_family("rollback"),
        SpecPart::RollbackMonitor => matches.changed("rollback-monitor"),
    }
}

/// Sets the endpoint mode. Only `create` converts the word to lower case before.
pub(super) fn set_endpoint_mode(
    word: Option<String>,
    spec: &mut ServiceSpec,
) -> Result<(), CommandOutput> {
    if let Some(word) = word {
        Arc::make_mut(spec.endpoint.get_or_insert_default()).mode =
            word_or_default(&word, EndpointMode::parse).ok_or_else(|| {
                CommandOutput::refused_by_daemon(format!("invalid resolution mode: {word:?}"))
            })?;
    }
    Ok(())
}

/// Copies the flags that were given into the container spec.
fn set_container(matches: &Matches, container: &mut ContainerSpec) -> Result<(), CommandOutput> {
    let set = |name: &str, field: &mut String| {
        if let Some(text) = matches.text(name) {
            *field = text;
        }
    };

    set("hostname", &mut container.hostname);
    set("stop-signal", &mut container.stop_signal);
    if matches.changed("entrypoint") {
        container.command = last_words(matches, "entrypoint");
    }
    if let Some(period) = matches.nanos("stop-grace-period") {
        container.stop_grace_period_ns = Some(period);
    }

    let runtime = &mut container.runtime;
    set("workdir", &mut runtime.dir);
    set("user", &mut runtime.user);
    set("isolation", &mut runtime.isolation);
    // A swarm keeps only the isolation modes of Windows. Any other word means the default.
    runtime.isolation = RuntimeOptions::stored_isolation(&runtime.isolation);
    set("credential-spec", &mut runtime.credential_spec);
    if let Some(tty) = matches.bool("tty") {
        runtime.tty = tty;
    }
    if let Some(read_only) = matches.bool("read-only") {
        runtime.read_only = read_only;
    }
    if let Some(init) = matches.bool("init") {
        runtime.init = Some(init);
    }
    if let Some(score) = matches.int("oom-score-adj") {
        runtime.oom_score_adj = score;
    }

    set_capabilities(matches, runtime);
    apply_health_flags(matches, &mut container.healthcheck)
}

/// The words of the last use of a flag that takes a command line.
pub(super) fn last_words(matches: &Matches, name: &str) -> Vec<String> {
    match matches.last(name) {
        Some(FlagValue::Texts(words)) => words.clone(),
        _ => Vec::new(),
    }
}

const HEALTH_SETTINGS: [&str; 6] = [
    "health-cmd",
    "health-interval",
    "health-timeout",
    "health-retries",
    "health-start-period",
    "health-start-interval",
];

/// Refuses a health check that is both disabled and configured.
pub(super) fn check_health(matches: &Matches) -> Result<(), CommandOutput> {
    let any_setting = HEALTH_SETTINGS.iter().any(|name| matches.changed(name));
    if any_setting && matches.flag("no-healthcheck") {
        return Err(CommandOutput::refused(
            "--no-healthcheck conflicts with --health-* options",
        ));
    }
    Ok(())
}

/// Applies `--no-healthcheck` or the `--health-*` flags to a health check.
pub(in crate::docker::cli) fn apply_health_flags(
    matches: &Matches,
    health: &mut Option<HealthConfig>,
) -> Result<(), CommandOutput> {
    check_health(matches)?;
    if matches.flag("no-healthcheck") {
        *health = Some(HealthConfig {
            test: vec![DISABLED_TEST.to_owned()],
            ..HealthConfig::default()
        });
    } else if HEALTH_SETTINGS.iter().any(|name| matches.changed(name)) {
        set_health_settings(matches, health.get_or_insert_default());
    }
    Ok(())
}

/// Copies the `--health-*` flags that were given into a check, which is no longer disabled then.
fn set_health_settings(matches: &Matches, health: &mut HealthConfig) {
    let was_disabled = health
        .test
        .first()
        .is_some_and(|word| word == DISABLED_TEST);
    if was_disabled {
        health.test.clear();
    }

    let set = |name: &str, field: &mut u64| {
        if let Some(duration) = matches.nanos(name) {
            *field = duration;
        }
    };
    set("health-interval", &mut health.interval_ns);
    set("health-timeout", &mut health.timeout_ns);
    set("health-start-period", &mut health.start_period_ns);
    set("health-start-interval", &mut health.start_interval_ns);
    if let Some(retries) = matches.int("health-retries") {
        // The callers refuse a negative count, each with its own error.
        health.retries = retries.unsigned_abs();
    }

    match matches.text("health-cmd") {
        Some(command) if command.is_empty() => health.test.clear(),
        Some(command) => health.test = vec!["CMD-SHELL".to_owned(), command],
        None => {}
    }
}

/// Adds and drops capabilities. A capability that is both added and dropped is added. Adding one
/// that the spec drops only removes it from the dropped ones, and the other way round.
fn set_capabilities(matches: &Matches, runtime: &mut RuntimeOptions) {
    if !matches.changed("cap-add") && !matches.changed("cap-drop") {
        return;
    }

    let added = &mut runtime.capability_add;
    let dropped = &mut runtime.capability_drop;
    let mut to_add = capability_names(matches, "cap-add");
    let mut to_drop = capability_names(matches, "cap-drop");
    if to_add.remove(RESET) {
        added.clear();
    }
    if to_drop.remove(RESET) {
        dropped.clear();
    }

    to_drop.retain(|name| !to_add.contains(name));
    extend_capabilities(dropped, added, to_drop);
    extend_capabilities(added, dropped, to_add);
}

/// The values of a flag in upper case, and with `CAP_`.
fn capability_names(matches: &Matches, flag: &str) -> BTreeSet<String> {
    matches
        .texts(flag)
        .iter()
        .map(|word| match word.trim().to_uppercase() {
            upper if upper == ALL || upper == RESET || upper.starts_with("CAP_") => upper,
            upper => format!("CAP_{upper}"),
        })
        .collect_tree()
}

/// Adds names to `list`. A name that `opposite` has is removed from there instead.
fn extend_capabilities(
    list: &mut Vec<String>,
    opposite: &mut Vec<String>,
    names: BTreeSet<String>,
) {
    for name in names {
        if let Some(index) = opposite.iter().position(|other| *other == name) {
            opposite.remove(index);
        } else {
            list.push(name);
        }
    }

    list.order();
    list.dedup();
    if list.iter().any(|name| name == ALL) {
        *list = vec![ALL.to_owned()];
    }
}

fn set_resources(matches: &Matches, resources: &mut ResourceRequirements) {
    let set = |name: &str, field: &mut i64| {
        if let Some(amount) = matches.int(name) {
            *field = amount;
        }
    };
    set("limit-cpu", &mut resources.limits.cpu_nano);
    set("limit-memory", &mut resources.limits.memory_bytes);
    set("reserve-cpu", &mut resources.reservations.cpu_nano);
    set("reserve-memory", &mut resources.reservations.memory_bytes);
}

/// One flag of the restart policy sets the whole policy, with defaults for the rest.
fn set_restart_policy(matches: &Matches, task: &mut TaskSpec) -> Result<(), CommandOutput> {
    let policy = &mut task.restart;
    if let Some(word) = matches.text("restart-condition") {
        // An empty value means the default.
        let condition = if word.is_empty() {
            RestartCondition::Any
        } else {
            RestartCondition::parse(&word).ok_or_else(|| {
                CommandOutput::refused_by_daemon(format!("invalid RestartCondition: {word:?}"))
            })?
        };
        policy.get_or_insert_default().condition = condition;
    }

    if let Some(delay_ns) = matches.nanos("restart-delay") {
        policy.get_or_insert_default().delay_ns = delay_ns;
    }
    if let Some(max_attempts) = matches.uint("restart-max-attempts") {
        policy.get_or_insert_default().max_attempts = max_attempts;
    }
    if let Some(window_ns) = matches.nanos("restart-window") {
        policy.get_or_insert_default().window_ns = window_ns;
    }
    Ok(())
}

/// Applies the `--update-*` or `--rollback-*` flags; `family` is their prefix. Any of them creates
/// a missing config, with defaults for the other settings.
fn set_update_config(
    matches: &Matches,
    family: &str,
    config: &mut Option<UpdateConfig>,
) -> Result<(), CommandOutput> {
    if !matches.changed_family(family) {
        return Ok(());
    }

    let config = config.get_or_insert_default();
    let name = |setting: &str| format!("{family}-{setting}");
    if let Some(parallelism) = matches.uint(&name("parallelism")) {
        config.parallelism = parallelism;
    }
    if let Some(delay) = matches.nanos(&name("delay")) {
        config.delay_ns = delay;
    }
    if let Some(monitor) = matches.nanos(&name("monitor")) {
        config.monitor_ns = monitor;
    }
    if let Some(ratio) = matches.ratio(&name("max-failure-ratio")) {
        config.max_failure_ratio = ratio;
    }

    // The client passes these words on unchecked, so the errors are those of the engine.
    if let Some(word) = matches.text(&name("failure-action")) {
        config.failure_action = word_or_default(&word, FailureAction::parse).ok_or_else(|| {
            CommandOutput::refused_by_daemon(format!("unrecognized update failure action {word}"))
        })?;
    }
    if let Some(word) = matches.text(&name("order")) {
        config.order = word_or_default(&word, UpdateOrder::parse).ok_or_else(|| {
            CommandOutput::refused_by_daemon(format!("unrecognized update order {word}"))
        })?;
    }
    Ok(())
}

fn word_or_default<T: Default>(word: &str, parse: impl Fn(&str) -> Option<T>) -> Option<T> {
    if word.is_empty() {
        Some(T::default())
    } else {
        parse(word)
    }
}

fn set_log_driver(matches: &Matches, task: &mut TaskSpec) {
    if let Some(name) = matches.text("log-driver").filter(|name| !name.is_empty()) {
        task.log_driver = Some(Arc::new(DriverConfig {
            name,
            options: key_values(&matches.texts("log-opt")),
        }));
    }
}

/// `k=v` texts as a map; a key alone has an empty value, a later one wins.
pub(in crate::docker::cli) fn key_values(texts: &[String]) -> Labels {
    texts
        .iter()
        .map(|text| text.split_once('=').unwrap_or((text, "")))
        .map(|(key, value)| (key.to_owned(), value.to_owned()))
        .collect_tree()
}

/// The mounts of a flag; an unknown type is refused with the engine's message.
pub(super) fn mounts(matches: &Matches, name: &str) -> Result<Vec<Mount>, CommandOutput> {
    matches
        .all(name)
        .filter_map(|value| match value {
            FlagValue::Mount(mount) => Some(mount),
            _ => None,
        })
        .map(|mount: &MountValue| mount.clone().map_err(CommandOutput::refused_by_daemon))
        .collect()
}

/// The ports of all uses of a flag.
pub(super) fn ports(matches: &Matches, name: &str) -> Vec<PortConfig> {
    let mut ports = Vec::new();
    for value in matches.all(name) {
        if let FlagValue::Ports(range) = value {
            ports.extend_from_slice(range);
        }
    }
    ports
}

/// The descriptors of the placement preferences of a flag.
pub(super) fn preferences(matches: &Matches, name: &str) -> Vec<String> {
    matches
        .all(name)
        .filter_map(|value| match value {
            FlagValue::Preference(descriptor) => Some(descriptor.clone()),
            _ => None,
        })
        .collect()
}

/// Adds the ulimits of a flag in place of those with the same names, and sorts the list.
pub(super) fn add_ulimits(matches: &Matches, name: &str, ulimits: &mut Vec<Ulimit>) {
    for value in matches.all(name) {
        if let FlagValue::Ulimit(ulimit) = value {
            ulimits.retain(|other| other.name != ulimit.name);
            ulimits.push(ulimit.clone());
        }
    }
    ulimits.order_by(|a, b| a.name.cmp(&b.name));
}

/// `host:ip` as a line of `/etc/hosts`.
pub(super) fn host_line(host: &str) -> String {
    match host.split_once(':') {
        Some((name, address)) => format!("{address} {name}"),
        None => host.to_owned(),
    }
}
