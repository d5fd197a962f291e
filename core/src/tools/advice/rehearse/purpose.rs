//! Guesses what a service is for: whether it gets requests, whether its task is meant to end, and
//! whether it may run twice.

use super::replicas;
use crate::node::proxy_config::is_true;
use crate::state::context::{Context, name_in_stack};
use crate::state::engine::WellKnownImage;
use crate::state::model::{RestartCondition, Service};
use crate::swarm::kept_data::FurtherTask;

/// The words by which the name of a service says that it runs once.
const ONE_OFF_WORDS: [&str; 14] = [
    "bootstrap",
    "collectstatic",
    "configurator",
    "init",
    "initdb",
    "install",
    "migrate",
    "migration",
    "migrations",
    "migrator",
    "prestart",
    "seed",
    "seeder",
    "setup",
];

/// Whether a service looks as if its task were meant to end. The simulator cannot run its program,
/// so this is a guess.
pub(crate) fn is_one_off(service: &Service) -> bool {
    if is_server(service) {
        return false;
    }

    let task = &service.spec.task;
    let has_one_off_name = name_in_stack(service)
        .split(['_', '-', '.'])
        .any(|word| ONE_OFF_WORDS.contains(&word));
    let has_command = !task.container.command.is_empty() || !task.container.args.is_empty();
    match task.restart.unwrap_or_default().condition {
        RestartCondition::None => has_one_off_name || has_command,
        RestartCondition::OnFailure => has_one_off_name,
        RestartCondition::Any => false,
    }
}

/// Returns whether a service may be a one-off task that could do harm if run again. Unlike
/// [`is_one_off`], this includes any service that has restarts turned off and does not look like a
/// server.
pub(crate) fn may_be_one_off(service: &Service) -> bool {
    let condition = service.spec.task.restart.unwrap_or_default().condition;
    is_one_off(service) || condition == RestartCondition::None && !is_server(service)
}

/// Whether a service has the labels by which Traefik or Caddy sends requests to it. That proxy may
/// be in another stack.
pub(crate) fn is_routed(service: &Service) -> bool {
    let service_labels = &service.spec.annotations.labels;
    let container_labels = &service.spec.task.container.labels;
    let labels = || service_labels.iter().chain(container_labels);

    labels().any(|(key, _)| matches!(key.split(['.', '_']).next(), Some("traefik" | "caddy")))
        && !labels().any(|(key, value)| key == "traefik.enable" && !is_true(value))
}

/// Whether a service looks as if it answered requests, and so were meant to keep running.
pub(super) fn is_server(service: &Service) -> bool {
    let container = &service.spec.task.container;
    let image = WellKnownImage::of(container.origin());
    service.spec.endpoint.iter().any(|it| !it.ports.is_empty())
        || is_routed(service)
        || replicas(service).is_some_and(|count| count > 1)
        || image.is_some_and(|it| it.port.is_some() && it.starts_server(container))
}

/// Whether a new task of a service may run beside the old one during an update.
pub(crate) fn may_run_twice(context: &Context, service: &Service) -> bool {
    overlap_in_update(context, service) == FurtherTask::Harmless
}

/// Judges a start-first update of a service. A task that is meant to end would do its work twice.
pub(super) fn overlap_in_update(context: &Context, service: &Service) -> FurtherTask {
    if may_be_one_off(service) {
        return FurtherTask::RuledOut;
    }
    FurtherTask::in_update(context, service)
}

/// Judges one more replica of a service. A task that is meant to end would do its work twice.
pub(crate) fn further_replica(context: &Context, service: &Service) -> FurtherTask {
    if may_be_one_off(service) {
        return FurtherTask::RuledOut;
    }
    FurtherTask::as_replica(context, service)
}
