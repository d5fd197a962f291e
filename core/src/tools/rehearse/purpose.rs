//! Guesses what a service is for: whether it gets requests, whether its task is meant to end, and
//! whether it may run twice.

use super::replicas;
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::node::proxy_config::is_true;
use crate::state::engine::{WellKnownImage, image_name};
use crate::state::model::{RestartCondition, Service};

/// Words in the names of stateful images, such as databases, whose containers each keep their own
/// data.
const STATEFUL_IMAGES: &str = "cassandra clickhouse consul couchdb database db elasticsearch etcd \
    ghost grafana influxdb jenkins kafka mariadb memcached minio mongo mongodb mosquitto mssql \
    mysql nats neo4j opensearch portainer postgis postgres postgresql prometheus rabbitmq redis \
    registry solr timescaledb valkey vault wordpress zookeeper";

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

/// Words in the names of services and images that start work on a timer. A second task would start
/// it twice.
const TIMER_WORDS: [&str; 7] = [
    "beat",
    "celerybeat",
    "clock",
    "cron",
    "cronjob",
    "ofelia",
    "scheduler",
];

/// Words in the names of services and images that keep their state in memory. Two tasks would each
/// have a part of it.
const IN_MEMORY_WORDS: [&str; 6] = [
    "alertmanager",
    "jaeger",
    "loki",
    "pushgateway",
    "tempo",
    "zipkin",
];

/// Returns the words of a service's name, without the name of its stack.
fn name_words(service: &Service) -> impl Iterator<Item = &str> {
    let stack = service.spec.annotations.labels.get(LABEL_NAMESPACE);
    let name = stack.and_then(|it| service.name().strip_prefix(it.as_str()));
    name.unwrap_or(service.name()).split(['_', '-', '.'])
}

/// Whether a service looks as if its task were meant to end. The simulator cannot run its program,
/// so this is a guess.
pub(crate) fn is_one_off(service: &Service) -> bool {
    if is_server(service) {
        return false;
    }

    let task = &service.spec.task;
    let has_one_off_name = name_words(service).any(|word| ONE_OFF_WORDS.contains(&word));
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

/// Whether the name of a service's image says that each container keeps data of its own, as a
/// database does.
pub(crate) fn is_stateful(service: &Service) -> bool {
    let mut words = image_name(service.spec.task.container.origin()).split(['-', '_']);
    words.any(|word| STATEFUL_IMAGES.split(' ').any(|it| it == word))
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

/// Returns whether one more task of a service is likely to be harmless. A second task of a
/// single-replica database or scheduler is not, even without a volume.
pub(crate) fn may_run_twice(service: &Service) -> bool {
    let container = &service.spec.task.container;
    let words = image_name(container.origin()).split(['-', '_']);
    let must_run_alone = words
        .chain(name_words(service))
        .any(|it| TIMER_WORDS.contains(&it) || IN_MEMORY_WORDS.contains(&it));

    match replicas(service) {
        Some(1) => {
            container.mounts.iter().all(|it| it.read_only)
                && !is_stateful(service)
                && !must_run_alone
                && !may_be_one_off(service)
        }
        Some(2..) => true,
        Some(0) | None => false,
    }
}
