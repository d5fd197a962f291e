//! Small changes to the spec of a service: what a remedy tries.

use std::fmt::Display;
use std::sync::Arc;

use serde_json::json;

use super::{
    FailureAction, HealthConfig, RestartCondition, ServiceMode, ServiceSpec, SpecRepair,
    UpdateOrder,
};
use crate::base::time::{MINUTE, SECOND, format_duration};
use crate::shell::quoted;

/// A change to the spec of a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SpecEdit {
    UnlimitedRestarts,
    /// The window of the restart policy, in nanoseconds.
    RestartWindow(u64),
    RestartAlways,
    RollBackOnFailure,
    ContinueOnFailure,
    /// The maximum number of tasks per node; 0 for no limit.
    PerNode(u64),
    /// A preference to spread over a label such as `node.labels.zone`.
    Spread(String),
    /// A further constraint, for the node that has the data.
    Constraint(String),
    /// The order of updates and rollbacks.
    Order(UpdateOrder),
    /// The parallelism of updates and rollbacks.
    Parallelism(u64),
    /// A number of replicas, and perhaps a maximum per node.
    Replicas(u64, Option<u64>),
    /// A health check with this shell line.
    HealthCheck(String),
    /// The start period of the health check, in nanoseconds.
    StartPeriod(u64),
    /// The stop grace period, in nanoseconds.
    StopGrace(u64),
    Repair(SpecRepair),
}

/// A change as people write it.
pub(crate) struct EditForms {
    pub(crate) words: String,
    /// The flags of `docker service update`.
    pub(crate) flags: String,
    /// The name and the value of each flag in `flags`.
    pub(crate) options: Vec<(String, String)>,
    /// The keys in the service's entry of a stack file.
    pub(crate) keys: String,
}

impl SpecEdit {
    /// The health check of a what-if, which passes as soon as the process listens. It is no advice:
    /// on a real overlay network, docker's DNS server listens in every container.
    pub(crate) const LISTENS: &str = "netstat -ltn | grep LISTEN";
    pub(crate) const LISTENS_RETRIES: u64 = 60;

    /// Whether this change should be applied to a spec that is sent. A further replica is only for
    /// the spec that has one less, because other numbers come from scaling.
    pub(crate) fn is_for(&self, spec: &ServiceSpec) -> bool {
        match self {
            Self::Replicas(count, _) => {
                spec.mode
                    == ServiceMode::Replicated {
                        replicas: count - 1,
                    }
            }
            Self::Constraint(constraint) => !spec.task.placement.constraints.contains(constraint),
            _ => true,
        }
    }

    /// Applies to a spec the changes that are listed with the name of its service.
    pub(crate) fn apply_all(edits: &[(String, Self)], spec: &mut ServiceSpec) {
        for (service, edit) in edits {
            if *service == spec.annotations.name && edit.is_for(spec) {
                edit.apply(spec);
            }
        }
    }

    /// Whether this change affects where tasks may run or prefer to.
    pub(crate) const fn is_of_placement(&self) -> bool {
        matches!(
            self,
            Self::PerNode(_) | Self::Spread(_) | Self::Replicas(_, Some(_))
        )
    }

    /// Changes a spec as `docker service update` does with the flags in [`Self::forms`].
    pub(crate) fn apply(&self, spec: &mut ServiceSpec) {
        let task = &mut spec.task;
        match *self {
            Self::Repair(ref repair) => repair.apply(Arc::make_mut(task), &mut spec.mode),
            Self::Order(order) => {
                spec.update.get_or_insert_default().order = order;
                spec.rollback.get_or_insert_default().order = order;
            }
            Self::Parallelism(count) => {
                spec.update.get_or_insert_default().parallelism = count;
                spec.rollback.get_or_insert_default().parallelism = count;
            }
            Self::UnlimitedRestarts => {
                let restart = &mut Arc::make_mut(task).restart;
                restart.get_or_insert_default().max_attempts = 0;
            }
            Self::RollBackOnFailure => {
                spec.update.get_or_insert_default().failure_action = FailureAction::Rollback;
            }
            Self::ContinueOnFailure => {
                spec.update.get_or_insert_default().failure_action = FailureAction::Continue;
            }
            Self::RestartWindow(window_ns) => {
                let restart = &mut Arc::make_mut(task).restart;
                restart.get_or_insert_default().window_ns = window_ns;
            }
            Self::RestartAlways => {
                let restart = &mut Arc::make_mut(task).restart;
                restart.get_or_insert_default().condition = RestartCondition::Any;
            }
            Self::PerNode(limit) => Arc::make_mut(task).placement.max_replicas = limit,
            Self::Spread(ref label) => {
                let preferences = &mut Arc::make_mut(task).placement.preferences;
                if !preferences.contains(label) {
                    preferences.push(label.clone());
                }
            }
            Self::Constraint(ref constraint) => {
                let constraints = &mut Arc::make_mut(task).placement.constraints;
                constraints.push(constraint.clone());
            }
            Self::Replicas(replicas, limit) => {
                spec.mode = ServiceMode::Replicated { replicas };
                if let Some(limit) = limit {
                    Arc::make_mut(task).placement.max_replicas = limit;
                }
            }
            Self::HealthCheck(ref line) => {
                Arc::make_mut(task).container.healthcheck = Some(HealthConfig {
                    test: vec!["CMD-SHELL".to_owned(), line.clone()],
                    interval_ns: 5 * SECOND,
                    start_period_ns: MINUTE,
                    ..HealthConfig::default()
                });
            }
            Self::StartPeriod(period_ns) => {
                let check = &mut Arc::make_mut(task).container.healthcheck;
                check.get_or_insert_default().start_period_ns = period_ns;
            }
            Self::StopGrace(grace_ns) => {
                Arc::make_mut(task).container.stop_grace_period_ns = Some(grace_ns);
            }
        }
    }

    /// Returns how this change is written for the service with this name.
    #[expect(clippy::too_many_lines, reason = "a table with one row for each edit")]
    pub(crate) fn forms(&self, name: &str) -> EditForms {
        match self {
            Self::Repair(repair) => repair.forms(name),
            Self::UnlimitedRestarts => EditForms::new(
                format!("restart {name} without a limit"),
                vec![option("restart-max-attempts", 0)],
                deploy("restart_policy: {max_attempts: 0}"),
            ),
            Self::RestartWindow(window_ns) => {
                let window = format_duration(*window_ns);
                EditForms::new(
                    format!("count only the restarts of {name} in the last {window}"),
                    vec![option("restart-window", &window)],
                    deploy(&format!("restart_policy: {{window: {window}}}")),
                )
            }
            Self::RollBackOnFailure => EditForms::new(
                format!("roll an update of {name} back if it fails"),
                vec![option("update-failure-action", "rollback")],
                deploy("update_config: {failure_action: rollback}"),
            ),
            Self::ContinueOnFailure => EditForms::new(
                format!("go on with an update of {name} if a task fails"),
                vec![option("update-failure-action", "continue")],
                deploy("update_config: {failure_action: continue}"),
            ),
            Self::RestartAlways => EditForms::new(
                format!("restart {name} whenever it ends"),
                vec![option("restart-condition", "any")],
                deploy("restart_policy: {condition: any}"),
            ),
            Self::PerNode(limit) => EditForms::new(
                match limit {
                    0 => format!("allow any number of tasks of {name} per node"),
                    _ => format!("limit {name} to {limit} per node"),
                },
                vec![option("replicas-max-per-node", limit)],
                deploy(&format!("placement: {{max_replicas_per_node: {limit}}}")),
            ),
            Self::Spread(label) => EditForms::new(
                format!("spread {name} over {label}"),
                vec![option("placement-pref-add", format!("spread={label}"))],
                deploy(&format!(
                    "placement: {{preferences: [{{spread: {}}}]}}",
                    json!(label)
                )),
            ),
            Self::Constraint(constraint) => EditForms::new(
                format!("pin {name} to the node that has its data"),
                vec![option("constraint-add", constraint)],
                deploy(&format!(
                    "placement: {{constraints: [{}]}}",
                    json!(constraint)
                )),
            ),
            Self::Order(order) => {
                let words = format!("update {name} in the order {order}");
                EditForms::for_update_and_rollback(words, "order", order)
            }
            Self::Parallelism(count) => {
                let words = match count {
                    1 => format!("update one task of {name} at a time"),
                    _ => format!("update {count} tasks of {name} at a time"),
                };
                EditForms::for_update_and_rollback(words, "parallelism", count)
            }
            Self::Replicas(count, None) => EditForms::new(
                format!("run {count} replicas of {name}"),
                vec![option("replicas", count)],
                deploy(&format!("replicas: {count}")),
            ),
            Self::Replicas(count, Some(limit)) => EditForms::new(
                format!("run {count} replicas of {name}, at most {limit} per node"),
                vec![
                    option("replicas", count),
                    option("replicas-max-per-node", limit),
                ],
                deploy(&format!(
                    "replicas: {count}, placement: {{max_replicas_per_node: {limit}}}"
                )),
            ),
            Self::HealthCheck(line) => EditForms::new(
                format!("give {name} a health check"),
                vec![
                    option("health-cmd", line),
                    option("health-interval", "5s"),
                    option("health-start-period", "1m"),
                ],
                format!(
                    "healthcheck: {{test: {}, interval: 5s, start_period: 1m}}",
                    json!(line)
                ),
            ),
            Self::StartPeriod(period_ns) => {
                let period = format_duration(*period_ns);
                EditForms::new(
                    format!("give the health check of {name} a start period of {period}"),
                    vec![option("health-start-period", &period)],
                    format!("healthcheck: {{start_period: {period}}}"),
                )
            }
            Self::StopGrace(grace_ns) => {
                let grace = format_duration(*grace_ns);
                EditForms::new(
                    format!("give {name} {grace} to stop"),
                    vec![option("stop-grace-period", &grace)],
                    format!("stop_grace_period: {grace}"),
                )
            }
        }
    }
}

impl EditForms {
    pub(super) fn new(words: String, options: Vec<(String, String)>, keys: String) -> Self {
        let flags = options
            .iter()
            .map(|(name, value)| format!("--{name} {}", quoted(value)))
            .collect::<Vec<_>>()
            .join(" ");
        Self {
            words,
            flags,
            options,
            keys,
        }
    }

    /// Returns the forms of a change that sets the same value for updates and for rollbacks.
    fn for_update_and_rollback(words: String, key: &str, value: &dyn Display) -> Self {
        let options = vec![
            option(&format!("update-{key}"), value),
            option(&format!("rollback-{key}"), value),
        ];
        let entry = format!("{{{key}: {value}}}");
        let keys = deploy(&format!("update_config: {entry}, rollback_config: {entry}"));
        Self::new(words, options, keys)
    }
}

pub(super) fn option(name: &str, value: impl Display) -> (String, String) {
    (name.to_owned(), value.to_string())
}

fn deploy(keys: &str) -> String {
    format!("deploy: {{{keys}}}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tools::lab::Lab;

    /// A remedy is tested by its flags and a what-if by `apply`, and users copy the keys.
    #[test]
    fn flags_and_keys_make_the_change_that_apply_makes() {
        let spec = |keys: &str, flags: Option<&str>| {
            let stack = format!("services: {{web: {{image: nginx, {keys}}}}}");
            let mut session = Lab::cluster(1, 0)
                .file("s.yml", &stack)
                .start()
                .expect("a lab");
            session
                .docker("docker stack deploy -d -c s.yml s")
                .expect("a stack");
            if let Some(flags) = flags {
                let line = format!("docker service update -d {flags} s_web");
                session.docker(&line).expect("an update");
            }
            let store = &session.simulation().swarm().kernel.store;
            ServiceSpec::clone(&store.service_by_name("s_web").expect("a service").spec)
        };
        // What is not set has its default.
        let effect = |spec: &ServiceSpec| {
            let (task, configs) = (&spec.task, [spec.update, spec.rollback]);
            let configs = configs.map(Option::unwrap_or_default);
            let (restart, container) = (task.restart.unwrap_or_default(), &task.container);
            format!(
                "{:?}",
                (
                    (
                        spec.mode,
                        configs.map(|it| (it.order, it.parallelism, it.failure_action))
                    ),
                    (restart.condition, restart.max_attempts, restart.window_ns),
                    (
                        &task.placement.constraints,
                        &task.placement.preferences,
                        task.placement.max_replicas
                    ),
                    (&container.healthcheck, container.stop_grace_period_ns),
                    (&container.env, &task.resources.reservations),
                )
            )
        };
        for edit in [
            SpecEdit::UnlimitedRestarts,
            SpecEdit::RestartAlways,
            SpecEdit::RestartWindow(30 * SECOND),
            SpecEdit::RollBackOnFailure,
            SpecEdit::ContinueOnFailure,
            SpecEdit::PerNode(2),
            SpecEdit::Spread("node.labels.zone".to_owned()),
            SpecEdit::Constraint("node.hostname==w1".to_owned()),
            SpecEdit::Order(UpdateOrder::StartFirst),
            SpecEdit::Parallelism(2),
            SpecEdit::Replicas(3, None),
            SpecEdit::Replicas(3, Some(1)),
            SpecEdit::HealthCheck("nc -z 127.0.0.1 80".to_owned()),
            SpecEdit::StartPeriod(60 * SECOND),
            SpecEdit::StopGrace(60 * SECOND),
            SpecEdit::Repair(SpecRepair::HealthCommand("wget -q $URL".to_owned())),
            SpecEdit::Repair(SpecRepair::FewerReplicas(2)),
            SpecEdit::Repair(SpecRepair::Reserve {
                memory_mib: 300,
                cpu_milli: 250,
            }),
            SpecEdit::Repair(SpecRepair::RestartOnFailure),
            SpecEdit::Repair(SpecRepair::OnManagers),
        ] {
            let (mut applied, forms) = (spec("", None), edit.forms("web"));
            edit.apply(&mut applied);
            assert_eq!(
                effect(&spec("", Some(&forms.flags))),
                effect(&applied),
                "{edit:?}"
            );
            assert_eq!(
                effect(&spec(&forms.keys, None)),
                effect(&applied),
                "{edit:?}"
            );
        }
    }
}
