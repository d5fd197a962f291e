//! Changes that correct a mistake in a stack file.

use serde_json::json;

use super::spec_edit::{EditForms, option};
use super::{Mount, MountType, RestartCondition, ServiceMode, TaskSpec};
use crate::base::escape::flag_field;
use crate::base::mask::ValueMask;

const BYTES_PER_MIB: i64 = 1 << 20;
const NANO_PER_MILLI: i64 = 1_000_000;

/// A correction of the spec of a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SpecRepair {
    /// Takes the variable with this name from the shell that deploys.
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
    /// Replaces or drops a constraint, and keeps the others.
    Constraint {
        old: String,
        new: Option<String>,
        others: Vec<String>,
    },
    /// The reservations, in MiB and in thousandths of a CPU.
    Reserve {
        memory_mib: i64,
        cpu_milli: i64,
    },
    RestartOnFailure,
    /// Adds the constraint [`Self::MANAGERS`].
    OnManagers,
}

impl SpecRepair {
    pub(crate) const MANAGERS: &str = "node.role==manager";

    /// Hides the values that were copied from a spec. The repair is then only good for a report.
    pub(crate) fn hide_values(&mut self, mask: &ValueMask) {
        let texts = match self {
            Self::Remount {
                old_target,
                new,
                written,
            } => vec![old_target, &mut new.source, &mut new.target, written],
            Self::HealthCommand(line) => vec![line],
            Self::Constraint { old, new, others } => {
                others.iter_mut().chain(new).chain([old]).collect()
            }
            Self::Variable(_)
            | Self::FewerReplicas(_)
            | Self::Reserve { .. }
            | Self::RestartOnFailure
            | Self::OnManagers => return,
        };
        for text in texts {
            mask.edit(text);
        }
    }

    /// Makes this correction in the task spec or the mode of a service.
    pub(super) fn apply(&self, task: &mut TaskSpec, mode: &mut ServiceMode) {
        match self {
            Self::Variable(name) => {
                let env = &mut task.container.env;
                env.retain(|entry| entry.split('=').next() != Some(name));
                // The user's value is not known, so the text `${NAME}` stands in for it.
                env.push(format!("{name}=${{{name}}}"));
            }
            Self::Remount {
                old_target, new, ..
            } => {
                for mount in &mut task.container.mounts {
                    if mount.target == *old_target {
                        mount.clone_from(new);
                    }
                }
            }
            Self::HealthCommand(line) => {
                task.container.healthcheck.get_or_insert_default().test =
                    vec!["CMD-SHELL".to_owned(), line.clone()];
            }
            &Self::FewerReplicas(replicas) => *mode = ServiceMode::Replicated { replicas },
            Self::Constraint { old, new, .. } => {
                let constraints = &mut task.placement.constraints;
                for constraint in std::mem::take(constraints) {
                    if constraint != *old {
                        constraints.push(constraint);
                    } else if let Some(new) = new {
                        constraints.push(new.clone());
                    }
                }
            }
            Self::Reserve {
                memory_mib,
                cpu_milli,
            } => {
                let reserved = &mut task.resources.reservations;
                reserved.memory_bytes = memory_mib * BYTES_PER_MIB;
                reserved.cpu_nano = cpu_milli * NANO_PER_MILLI;
            }
            Self::RestartOnFailure => {
                task.restart.get_or_insert_default().condition = RestartCondition::OnFailure;
            }
            Self::OnManagers => task.placement.constraints.push(Self::MANAGERS.to_owned()),
        }
    }

    /// Returns how this repair is written for the service with this name.
    pub(super) fn forms(&self, service: &str) -> EditForms {
        match self {
            Self::Variable(name) => variable_forms(service, name),
            Self::Remount {
                old_target,
                new,
                written,
            } => remount_forms(service, old_target, new, written),
            Self::HealthCommand(line) => EditForms::new(
                format!("check {service} with a program that its image has"),
                vec![option("health-cmd", line)],
                // A stack file would interpolate a single `$`.
                format!("healthcheck: {{test: {}}}", json!(line.replace('$', "$$"))),
            ),
            Self::FewerReplicas(count) => EditForms::new(
                format!("scale {service} down to {count}"),
                vec![option("replicas", count)],
                format!("deploy: {{replicas: {count}}}"),
            ),
            Self::Constraint { old, new, others } => {
                constraint_forms(service, old, new.as_ref(), others)
            }
            Self::Reserve {
                memory_mib,
                cpu_milli,
            } => reservation_forms(service, *memory_mib, *cpu_milli),
            Self::RestartOnFailure => EditForms::new(
                format!("restart {service} only if it fails"),
                vec![option("restart-condition", "on-failure")],
                "deploy: {restart_policy: {condition: on-failure}}".to_owned(),
            ),
            Self::OnManagers => EditForms::new(
                format!("run {service} only on managers"),
                vec![option("constraint-add", Self::MANAGERS)],
                format!(
                    "deploy: {{placement: {{constraints: [{}]}}}}",
                    Self::MANAGERS
                ),
            ),
        }
    }

    /// Returns what has to be true for this repair to be right, which the simulator cannot see.
    pub(crate) fn assumes(&self, service: &str) -> Option<String> {
        Some(match self {
            Self::Variable(_) | Self::HealthCommand(_) | Self::OnManagers => return None,
            Self::Constraint { new: Some(new), .. } if new == Self::MANAGERS => return None,
            Self::Remount {
                old_target, new, ..
            } if *old_target != new.target => {
                format!("{} has no data of an earlier version", new.source)
            }
            Self::Remount { new, .. } => format!(
                "{} has the data that {service} is to start with",
                new.source
            ),
            Self::FewerReplicas(_) => format!("{service} bears its load with fewer tasks"),
            Self::Constraint { new: Some(_), .. } => "the constraint was mistyped".to_owned(),
            Self::Constraint { old, .. } => format!("{service} works without `{old}`"),
            Self::Reserve { .. } => format!("{service} needs no more than that"),
            Self::RestartOnFailure => format!("{service} is meant to end"),
        })
    }
}

fn variable_forms(service: &str, name: &str) -> EditForms {
    let mut forms = EditForms::new(
        format!("export {name} with a password of your own, and pass it to {service}"),
        vec![option("env-add", format!("{name}=${{{name}}}"))],
        format!("environment: {{{name}: \"${{{name}}}\"}}"),
    );
    // The user's shell has to expand this value.
    forms.flags = format!("--env-add \"{name}=${{{name}}}\"");
    forms
}

fn remount_forms(service: &str, old_target: &str, new: &Mount, written_source: &str) -> EditForms {
    let Mount { source, target, .. } = new;
    let kind = if new.kind == MountType::Bind {
        "bind"
    } else {
        "volume"
    };
    let fields = [("type", kind), ("source", source), ("target", target)]
        .map(|(key, value)| flag_field(&format!("{key}={value}")).into_owned());

    let mut options = Vec::new();
    // Docker removes mounts after it has added the new ones.
    if old_target != target {
        options.push(option("mount-rm", old_target));
    }
    options.push(option("mount-add", fields.join(",")));

    EditForms::new(
        format!("mount {source} at {target} in {service}"),
        options,
        format!("volumes: [{}]", json!(format!("{written_source}:{target}"))),
    )
}

fn constraint_forms(
    service: &str,
    old: &str,
    new: Option<&String>,
    others: &[String],
) -> EditForms {
    let words = match new {
        Some(new) => format!("write `{new}` instead of `{old}` for {service}"),
        None => format!("drop the constraint `{old}` of {service}"),
    };

    let mut options = vec![option("constraint-rm", old)];
    if let Some(new) = new {
        options.push(option("constraint-add", new));
    }

    let constraints: Vec<&String> = others.iter().chain(new).collect();
    let keys = format!(
        "deploy: {{placement: {{constraints: {}}}}}",
        json!(constraints)
    );
    EditForms::new(words, options, keys)
}

fn reservation_forms(service: &str, memory_mib: i64, cpu_milli: i64) -> EditForms {
    let padded_cpus = format!("{}.{:03}", cpu_milli / 1_000, cpu_milli % 1_000);
    let cpus = padded_cpus.trim_end_matches('0').trim_end_matches('.');
    let (amount, keys) = match (memory_mib, cpu_milli) {
        (_, 0) => (format!("{memory_mib}M"), format!("memory: {memory_mib}M")),
        (0, _) => (format!("{cpus} CPUs"), format!("cpus: \"{cpus}\"")),
        _ => (
            format!("{memory_mib}M and {cpus} CPUs"),
            format!("memory: {memory_mib}M, cpus: \"{cpus}\""),
        ),
    };

    EditForms::new(
        format!("reserve {amount} for {service}"),
        vec![
            option("reserve-memory", format!("{memory_mib}M")),
            option("reserve-cpu", cpus),
        ],
        format!("deploy: {{resources: {{reservations: {{{keys}}}}}}}"),
    )
}
