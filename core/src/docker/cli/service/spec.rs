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
    ResourceRequirements, RestartCondition, RestartPolicy, RuntimeOptions, ServiceSpec, SpecForm,
    SpecPart, TaskSpec, UpdateConfig, UpdateOrder,
};

/// Writes every flag with one value into the spec.
pub(super) fn apply(matches: &Matches, spec: &mut ServiceSpec) -> Result<(), CommandOutput> {
    let mut task = (*spec.task).clone();
    container(matches, &mut task.container)?;
    resources(matches, &mut task.resources);
    if let Some(limit) = matches.int("limit-pids") {
        task.container.runtime.pids_limit = limit;
    }
    restart(matches, &mut task)?;
    if let Some(count) = matches.uint("replicas-max-per-node") {
        task.placement.max_replicas = count;
    }
    log_driver(matches, &mut task);
    spec.task = Arc::new(task);
    update_config(matches, "update", &mut spec.update)?;
    update_config(matches, "rollback", &mut spec.rollback)?;
    let is_negative = |it: &&Signed| matches.int(it.flag).is_some_and(i64::is_negative);
    match Signed::ALL.iter().find(is_negative) {
        Some(value) if value.is_invalid() => Err(CommandOutput::refused_by_daemon(value.error())),
        Some(value) => Err(CommandOutput::not_simulated(value.error())),
        None => Ok(()),
    }
}

/// The form of a spec after [`apply`]: a flag sets its part, even to the default.
pub(super) fn form_after(matches: &Matches, spec: &ServiceSpec, form: SpecForm) -> SpecForm {
    let any = |names: &[&str]| names.iter().any(|name| matches.changed(name));
    let has_amounts = || matches.changed_family("limit") || matches.changed_family("reserve");
    let has_generic = || any(&["generic-resource-add", "generic-resource-rm"]);
    // The first flag of a family brings the defaults of the others.
    let has_monitor = |family: &str, is_new: bool| {
        is_new && matches.changed_family(family) || matches.changed(&format!("{family}-monitor"))
    };
    let is_set = |part: &SpecPart| match part {
        SpecPart::Resources | SpecPart::Reservations => has_amounts() || has_generic(),
        SpecPart::Limits => has_amounts(),
        SpecPart::Placement => {
            matches.changed_family("constraint") || matches.changed_family("placement-pref")
        }
        SpecPart::Dns => matches.changed_family("dns"),
        SpecPart::Privileges => matches.changed("credential-spec"),
        SpecPart::RestartDelay => {
            spec.task.restart.is_none() && matches.changed_family("restart")
                || matches.changed("restart-delay")
        }
        SpecPart::RestartWindow => matches.changed("restart-window"),
        SpecPart::UpdateMonitor => has_monitor("update", spec.update.is_none()),
        SpecPart::RollbackMonitor => has_monitor("rollback", spec.rollback.is_none()),
    };
    let parts = SpecPart::ALL.into_iter().filter(is_set);
    parts.fold(form, |form, part| form.with(part, true))
}

/// Sets the endpoint mode. Only `create` converts the word to lower case before.
pub(super) fn endpoint_mode(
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

fn container(matches: &Matches, container: &mut ContainerSpec) -> Result<(), CommandOutput> {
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
    capabilities(matches, container);
    health(matches, &mut container.healthcheck)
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

pub(in crate::docker::cli) fn health(
    matches: &Matches,
    health: &mut Option<HealthConfig>,
) -> Result<(), CommandOutput> {
    check_health(matches)?;
    if matches.flag("no-healthcheck") {
        *health = Some(HealthConfig {
            test: vec!["NONE".to_owned()],
            ..HealthConfig::default()
        });
        return Ok(());
    }
    if !HEALTH_SETTINGS.iter().any(|name| matches.changed(name)) {
        return Ok(());
    }
    let health = health.get_or_insert_default();
    if health.test.first().is_some_and(|word| word == "NONE") {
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
        health.retries = retries.unsigned_abs();
    }
    match matches.text("health-cmd") {
        Some(command) if command.is_empty() => health.test.clear(),
        Some(command) => health.test = vec!["CMD-SHELL".to_owned(), command],
        None => {}
    }
    Ok(())
}

/// Adds and drops capabilities. A capability that is both added and dropped is added. Adding one
/// that the spec drops only removes it from the dropped ones, and the other way round.
fn capabilities(matches: &Matches, container: &mut ContainerSpec) {
    const ALL: &str = "ALL";
    const RESET: &str = "RESET";
    if !matches.changed("cap-add") && !matches.changed("cap-drop") {
        return;
    }
    let listed = |name: &str, field: &mut Vec<String>| -> BTreeSet<String> {
        let mut names: BTreeSet<String> = matches
            .texts(name)
            .iter()
            .map(|word| match word.trim().to_uppercase() {
                upper if upper == ALL || upper == RESET || upper.starts_with("CAP_") => upper,
                upper => format!("CAP_{upper}"),
            })
            .collect_tree();
        if names.remove(RESET) {
            field.clear();
        }
        names
    };
    let runtime = &mut container.runtime;
    let add = listed("cap-add", &mut runtime.capability_add);
    let drop = listed("cap-drop", &mut runtime.capability_drop);
    let flip = |names: &mut dyn Iterator<Item = &String>,
                opposite: &mut Vec<String>,
                field: &mut Vec<String>| {
        for name in names {
            if let Some(place) = opposite.iter().position(|other| other == name) {
                opposite.remove(place);
            } else {
                field.push(name.clone());
            }
        }
        field.order();
        field.dedup();
        if field.iter().any(|name| name == ALL) {
            *field = vec![ALL.to_owned()];
        }
    };
    flip(
        &mut drop.difference(&add),
        &mut runtime.capability_add,
        &mut runtime.capability_drop,
    );
    flip(
        &mut add.iter(),
        &mut runtime.capability_drop,
        &mut runtime.capability_add,
    );
}

fn resources(matches: &Matches, resources: &mut ResourceRequirements) {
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
fn restart(matches: &Matches, task: &mut TaskSpec) -> Result<(), CommandOutput> {
    let mut policy: RestartPolicy = task.restart.unwrap_or_default();
    let mut any = false;
    if let Some(word) = matches.text("restart-condition") {
        any = true;
        // An empty value means the default.
        policy.condition = if word.is_empty() {
            RestartCondition::Any
        } else {
            RestartCondition::parse(&word).ok_or_else(|| {
                CommandOutput::refused_by_daemon(format!("invalid RestartCondition: {word:?}"))
            })?
        };
    }
    let mut set = |value: Option<u64>, field: &mut u64| {
        if let Some(value) = value {
            any = true;
            *field = value;
        }
    };
    set(matches.nanos("restart-delay"), &mut policy.delay_ns);
    set(
        matches.uint("restart-max-attempts"),
        &mut policy.max_attempts,
    );
    set(matches.nanos("restart-window"), &mut policy.window_ns);
    if any {
        task.restart = Some(policy);
    }
    Ok(())
}

/// One flag of the family sets the whole config, with defaults for the rest.
fn update_config(
    matches: &Matches,
    family: &str,
    config: &mut Option<UpdateConfig>,
) -> Result<(), CommandOutput> {
    if !matches.changed_family(family) {
        return Ok(());
    }
    let config = config.get_or_insert_default();
    let name = |rest: &str| format!("{family}-{rest}");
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

fn log_driver(matches: &Matches, task: &mut TaskSpec) {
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

/// `host:ip` as a line of `/etc/hosts`.
pub(super) fn host_line(host: &str) -> String {
    match host.split_once(':') {
        Some((name, address)) => format!("{address} {name}"),
        None => host.to_owned(),
    }
}
