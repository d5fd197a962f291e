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
    /// In nanoseconds.
    RestartWindow(u64),
    RestartAlways,
    RollBackOnFailure,
    ContinueOnFailure,
    PerNode(u64),
    /// Over a label such as `node.labels.zone`.
    Spread(String),
    /// A further constraint, for the node that has the data.
    Constraint(String),
    /// Of updates and rollbacks.
    Order(UpdateOrder),
    /// Of updates and rollbacks.
    Parallelism(u64),
    /// A number of replicas, and perhaps a maximum per node.
    Replicas(u64, Option<u64>),
    /// A health check with this shell line.
    HealthCheck(String),
    /// Of the health check, in nanoseconds.
    StartPeriod(u64),
    /// In nanoseconds.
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

    /// Whether a spec that is sent lacks it. One more replica is for the spec that has one less:
    /// others come from scaling.
    pub(crate) fn is_for(&self, spec: &ServiceSpec) -> bool {
        match self {
            Self::Replicas(count, _) => {
                spec.mode
                    == ServiceMode::Replicated {
                        replicas: count - 1,
                    }
            }
            Self::Constraint(it) => !spec.task.placement.constraints.contains(it),
            _ => true,
        }
    }

    /// Applies those of some changes to a spec that name its service.
    pub(crate) fn apply_all(edits: &[(String, Self)], spec: &mut ServiceSpec) {
        for (service, edit) in edits {
            if *service == spec.annotations.name && edit.is_for(spec) {
                edit.apply(spec);
            }
        }
    }

    /// Whether it changes where tasks may run or prefer to.
    pub(crate) const fn is_of_placement(&self) -> bool {
        matches!(
            self,
            Self::PerNode(_) | Self::Spread(_) | Self::Replicas(_, Some(_))
        )
    }

    /// Changes a spec as its flags do.
    pub(crate) fn apply(&self, spec: &mut ServiceSpec) {
        let ServiceSpec {
            task,
            mode,
            update,
            rollback,
            ..
        } = spec;
        let configs = [update, rollback].into_iter();
        let configs = configs.map(Option::get_or_insert_default);
        match *self {
            Self::Repair(ref repair) => repair.apply(Arc::make_mut(task), mode),
            Self::Order(order) => configs.for_each(|it| it.order = order),
            Self::Parallelism(count) => configs.for_each(|it| it.parallelism = count),
            Self::UnlimitedRestarts => {
                let restart = &mut Arc::make_mut(task).restart;
                restart.get_or_insert_default().max_attempts = 0;
            }
            Self::RollBackOnFailure => {
                (configs.take(1)).for_each(|it| it.failure_action = FailureAction::Rollback);
            }
            Self::ContinueOnFailure => {
                (configs.take(1)).for_each(|it| it.failure_action = FailureAction::Continue);
            }
            Self::RestartWindow(window_ns) => {
                let restart = &mut Arc::make_mut(task).restart;
                restart.get_or_insert_default().window_ns = window_ns;
            }
            Self::RestartAlways => {
                let restart = &mut Arc::make_mut(task).restart;
                restart.get_or_insert_default().condition = RestartCondition::Any;
            }
            Self::PerNode(most) => Arc::make_mut(task).placement.max_replicas = most,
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
            Self::Replicas(replicas, most) => {
                *mode = ServiceMode::Replicated { replicas };
                if let Some(most) = most {
                    Arc::make_mut(task).placement.max_replicas = most;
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

    /// How it is written for the service with this name.
    #[expect(clippy::too_many_lines, reason = "a table with one row for each edit")]
    pub(crate) fn forms(&self, name: &str) -> EditForms {
        let (words, (options, keys)) = match self {
            Self::Repair(repair) => return repair.forms(name),
            Self::UnlimitedRestarts => (
                format!("restart {name} without a limit"),
                (
                    vec![option("restart-max-attempts", 0)],
                    deploy("restart_policy: {max_attempts: 0}"),
                ),
            ),
            Self::RestartWindow(window_ns) => {
                let window = format_duration(*window_ns);
                (
                    format!("count only the restarts of {name} in the last {window}"),
                    (
                        vec![option("restart-window", &window)],
                        deploy(&format!("restart_policy: {{window: {window}}}")),
                    ),
                )
            }
            Self::RollBackOnFailure => (
                format!("roll an update of {name} back if it fails"),
                (
                    vec![option("update-failure-action", "rollback")],
                    deploy("update_config: {failure_action: rollback}"),
                ),
            ),
            Self::ContinueOnFailure => (
                format!("go on with an update of {name} if a task fails"),
                (
                    vec![option("update-failure-action", "continue")],
                    deploy("update_config: {failure_action: continue}"),
                ),
            ),
            Self::RestartAlways => (
                format!("restart {name} whenever it ends"),
                (
                    vec![option("restart-condition", "any")],
                    deploy("restart_policy: {condition: any}"),
                ),
            ),
            Self::PerNode(most) => (
                match most {
                    0 => format!("allow any number of tasks of {name} per node"),
                    _ => format!("limit {name} to {most} per node"),
                },
                (
                    vec![option("replicas-max-per-node", most)],
                    deploy(&format!("placement: {{max_replicas_per_node: {most}}}")),
                ),
            ),
            Self::Spread(label) => (
                format!("spread {name} over {label}"),
                (
                    vec![option("placement-pref-add", format!("spread={label}"))],
                    deploy(&format!(
                        "placement: {{preferences: [{{spread: {}}}]}}",
                        json!(label)
                    )),
                ),
            ),
            Self::Constraint(constraint) => (
                format!("pin {name} to the node that has its data"),
                (
                    vec![option("constraint-add", constraint)],
                    deploy(&format!(
                        "placement: {{constraints: [{}]}}",
                        json!(constraint)
                    )),
                ),
            ),
            Self::Order(order) => (
                format!("update {name} in the order {order}"),
                both("order", order),
            ),
            Self::Parallelism(1) => (
                format!("update one task of {name} at a time"),
                both("parallelism", &1),
            ),
            Self::Parallelism(count) => (
                format!("update {count} tasks of {name} at a time"),
                both("parallelism", count),
            ),
            Self::Replicas(count, None) => (
                format!("run {count} replicas of {name}"),
                (
                    vec![option("replicas", count)],
                    deploy(&format!("replicas: {count}")),
                ),
            ),
            Self::Replicas(count, Some(most)) => (
                format!("run {count} replicas of {name}, at most {most} per node"),
                (
                    vec![
                        option("replicas", count),
                        option("replicas-max-per-node", most),
                    ],
                    deploy(&format!(
                        "replicas: {count}, placement: {{max_replicas_per_node: {most}}}"
                    )),
                ),
            ),
            Self::HealthCheck(line) => (
                format!("give {name} a health check"),
                (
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
            ),
            Self::StartPeriod(period_ns) => {
                let period = format_duration(*period_ns);
                (
                    format!("give the health check of {name} a start period of {period}"),
                    (
                        vec![option("health-start-period", &period)],
                        format!("healthcheck: {{start_period: {period}}}"),
                    ),
                )
            }
            Self::StopGrace(grace_ns) => {
                let grace = format_duration(*grace_ns);
                (
                    format!("give {name} {grace} to stop"),
                    (
                        vec![option("stop-grace-period", &grace)],
                        format!("stop_grace_period: {grace}"),
                    ),
                )
            }
        };
        EditForms::new(words, options, keys)
    }
}

impl EditForms {
    pub(super) fn new(words: String, options: Vec<(String, String)>, keys: String) -> Self {
        let flags = options
            .iter()
            .map(|(name, value)| format!("--{name} {}", quoted(value)));
        let flags = flags.collect::<Vec<_>>().join(" ");
        Self {
            words,
            flags,
            options,
            keys,
        }
    }
}

pub(super) fn option(name: &str, value: impl Display) -> (String, String) {
    (name.to_owned(), value.to_string())
}

fn deploy(keys: &str) -> String {
    format!("deploy: {{{keys}}}")
}

/// The flags and the keys that set a value for updates and for rollbacks.
fn both(key: &str, value: &dyn Display) -> (Vec<(String, String)>, String) {
    let entry = format!("{{{key}: {value}}}");
    (
        ["update", "rollback"]
            .map(|it| option(&format!("{it}-{key}"), value))
            .into(),
        deploy(&format!("update_config: {entry}, rollback_config: {entry}")),
    )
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
