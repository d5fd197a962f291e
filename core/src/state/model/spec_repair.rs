//! Changes that correct a mistake in a stack file. Unlike the other [`super::SpecEdit`]s, no scenario can name them.

use serde_json::json;

use super::spec_edit::EditForms;
use super::{Mount, MountType, RestartCondition, ServiceMode, TaskSpec};
use crate::base::escape::flag_field;
use crate::base::mask::ValueMask;
use crate::shell::quoted;

/// The value of a variable that only the user knows.
const PLACEHOLDER: &str = "change-me";

/// A correction of the spec of a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SpecRepair {
    /// Sets the variable with this name.
    Variable(String),
    /// Replaces the mount at `old_target`. `written` is the source of the new one in a stack file.
    Remount {
        old_target: String,
        new: Box<Mount>,
        written: String,
    },
    /// The shell line of the health check.
    HealthCommand(String),
    FewerReplicas(u64),
    /// Drops the first constraint, and keeps the others.
    WithoutConstraint(String, Vec<String>),
    /// The reservations, in MiB and in thousandths of a CPU.
    Reserve {
        memory_mib: i64,
        cpu_milli: i64,
    },
    RestartOnFailure,
}

impl SpecRepair {
    /// Hides the values in what it has copied from a spec. Afterwards it is only good for a report.
    pub(crate) fn hide_values(&mut self, mask: &ValueMask) {
        let texts = match self {
            Self::Remount {
                old_target,
                new,
                written,
            } => vec![old_target, &mut new.source, &mut new.target, written],
            Self::HealthCommand(line) => vec![line],
            Self::WithoutConstraint(dropped, others) => {
                others.iter_mut().chain([dropped]).collect()
            }
            Self::Variable(_)
            | Self::FewerReplicas(_)
            | Self::Reserve { .. }
            | Self::RestartOnFailure => return,
        };
        for text in texts {
            mask.edit(text);
        }
    }

    pub(super) fn apply(&self, task: &mut TaskSpec, mode: &mut ServiceMode) {
        match self {
            Self::Variable(name) => {
                task.container
                    .env
                    .retain(|it| it.split('=').next() != Some(name));
                task.container.env.push(format!("{name}={PLACEHOLDER}"));
            }
            Self::Remount {
                old_target, new, ..
            } => {
                for mount in task
                    .container
                    .mounts
                    .iter_mut()
                    .filter(|it| it.target == *old_target)
                {
                    mount.clone_from(new);
                }
            }
            Self::HealthCommand(line) => {
                task.container.healthcheck.get_or_insert_default().test =
                    vec!["CMD-SHELL".to_owned(), line.clone()];
            }
            &Self::FewerReplicas(replicas) => *mode = ServiceMode::Replicated { replicas },
            Self::WithoutConstraint(dropped, _) => {
                task.placement.constraints.retain(|it| it != dropped);
            }
            Self::Reserve {
                memory_mib,
                cpu_milli,
            } => {
                let reserved = &mut task.resources.reservations;
                (reserved.memory_bytes, reserved.cpu_nano) =
                    (memory_mib << 20, cpu_milli * 1_000_000);
            }
            Self::RestartOnFailure => {
                task.restart.get_or_insert_default().condition = RestartCondition::OnFailure;
            }
        }
    }

    pub(super) fn forms(&self, service: &str) -> EditForms {
        let (words, flags, keys) = match self {
            Self::Variable(name) => (
                format!("set {name} for {service}"),
                format!("--env-add {name}={PLACEHOLDER}"),
                format!("environment: {{{name}: {PLACEHOLDER}}}"),
            ),
            Self::Remount {
                old_target,
                new,
                written,
            } => {
                let Mount { source, target, .. } = &**new;
                let kind = if new.kind == MountType::Bind {
                    "bind"
                } else {
                    "volume"
                };
                let fields = [("type", kind), ("source", source), ("target", target)];
                let fields =
                    fields.map(|(key, it)| flag_field(&format!("{key}={it}")).into_owned());
                let add = quoted(&fields.join(","));
                // Docker removes mounts after it has added the new ones.
                let remove = if old_target == target {
                    String::new()
                } else {
                    format!("--mount-rm {} ", quoted(old_target))
                };
                (
                    format!("mount {source} at {target} in {service}"),
                    format!("{remove}--mount-add {add}"),
                    format!("volumes: [{}]", json!(format!("{written}:{target}"))),
                )
            }
            Self::HealthCommand(line) => (
                format!("check {service} with a program that its image has"),
                format!("--health-cmd {}", quoted(line)),
                format!("healthcheck: {{test: {}}}", json!(line.replace('$', "$$"))),
            ),
            Self::FewerReplicas(count) => (
                format!("scale {service} down to {count}"),
                format!("--replicas {count}"),
                format!("deploy: {{replicas: {count}}}"),
            ),
            Self::WithoutConstraint(dropped, others) => (
                format!("drop the constraint {dropped} of {service}"),
                format!("--constraint-rm {}", quoted(dropped)),
                format!("deploy: {{placement: {{constraints: {}}}}}", json!(others)),
            ),
            Self::Reserve {
                memory_mib,
                cpu_milli,
            } => {
                let cpus = format!("{}.{:03}", cpu_milli / 1_000, cpu_milli % 1_000);
                let cpus = cpus.trim_end_matches('0').trim_end_matches('.');
                (
                    format!("reserve {memory_mib}M and {cpus} CPUs for {service}"),
                    format!("--reserve-memory {memory_mib}M --reserve-cpu {cpus}"),
                    format!(
                        "deploy: {{resources: {{reservations: {{memory: {memory_mib}M, cpus: \"{cpus}\"}}}}}}"
                    ),
                )
            }
            Self::RestartOnFailure => (
                format!("restart {service} only if it fails"),
                "--restart-condition on-failure".to_owned(),
                "deploy: {restart_policy: {condition: on-failure}}".to_owned(),
            ),
        };
        EditForms { words, flags, keys }
    }

    /// What has to be true for it to be right, which the simulator cannot see.
    pub(crate) fn assumes(&self, service: &str) -> Option<String> {
        Some(match self {
            Self::Variable(_) | Self::HealthCommand(_) => return None,
            Self::Remount {
                old_target, new, ..
            } if *old_target != new.target => {
                format!("{} has no data of an earlier version", new.source)
            }
            Self::Remount { new, .. } if new.kind == MountType::Bind => {
                format!("{} exists on the node", new.source)
            }
            Self::Remount { new, written, .. } if *written == new.source => {
                format!("the file's `volumes` have `{written}: {{name: {written}}}`")
            }
            Self::Remount { written, .. } => format!("the file's `volumes` have `{written}`"),
            Self::FewerReplicas(_) => format!("{service} bears its load with fewer tasks"),
            Self::WithoutConstraint(dropped, _) => format!("{service} works without {dropped}"),
            Self::Reserve { .. } => format!("{service} needs no more than that"),
            Self::RestartOnFailure => format!("{service} is meant to end"),
        })
    }
}
