//! The node needs enough unreserved resources for the task's reservations. Limits are ignored.

use serde::Serialize;

use super::{Evidence, Filter, FilterChange, FilterContext, Trial, UpdateFlag, on_nodes};
use crate::manager::scheduler::generic;
use crate::manager::scheduler::view::{NodeInfo, described_resources};
use crate::state::message::{Message, placement as message};
use crate::state::model::{GenericRequest, GenericResource, Resources, Task};

/// Upstream: `ResourceFilter`.
#[derive(Clone, Debug)]
pub struct ResourceFilter {
    cpu_nano: i64,
    memory_bytes: i64,
    generic: Vec<GenericRequest>,
}

/// The task reserves more than the node has free.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", tag = "kind")]
pub enum Shortage {
    /// CPU in billionths of a core.
    Cpu { needs_nano: i64, free_nano: i64 },
    /// Memory in bytes.
    Memory { needs_bytes: i64, free_bytes: i64 },
    /// A generic resource.
    Generic {
        resource: String,
        needs: i64,
        free: i64,
    },
}

/// A change that resolves a shortage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", tag = "change")]
pub enum ResourceChange {
    /// Free CPU on the node.
    FreeCpu { amount_nano: i64 },
    /// Free memory on the node.
    FreeMemory { amount_bytes: i64 },
    /// Free generic resources on the node.
    FreeGeneric { resource: String, amount: i64 },
    /// Add CPU to the machine.
    AddCpu { amount_nano: i64 },
    /// Add memory to the machine.
    AddMemory { amount_bytes: i64 },
    /// Reserve less CPU.
    LowerCpu { amount_nano: i64 },
    /// Reserve less memory.
    LowerMemory { amount_bytes: i64 },
}

impl Filter for ResourceFilter {
    type Finding = Shortage;
    type Change = ResourceChange;

    fn title() -> Message {
        message::filter_resources()
    }

    fn explain(nodes: u32) -> String {
        on_nodes("insufficient resources", nodes)
    }

    fn compile(task: &Task) -> Option<Self> {
        let reservations = &task.spec.resources.reservations;
        (!reservations.is_empty()).then(|| Self {
            cpu_nano: reservations.cpu_nano,
            memory_bytes: reservations.memory_bytes,
            generic: reservations.generic.clone(),
        })
    }

    /// Whether the reservations fit on a node. The scheduler stops at the first shortage, while an
    /// explanation (`WANTS_ALL`) hears of each.
    #[inline]
    fn check<E: Evidence>(&self, context: &FilterContext<'_>, evidence: &mut E) -> bool {
        let info = context.info;
        let mut fits = true;

        // As upstream, both are compared even if the task reserves only one: a node whose free CPU
        // is negative accepts no memory reservation either.
        if self.cpu_nano > info.available_cpu_nano {
            evidence.failed(|| Shortage::Cpu {
                needs_nano: self.cpu_nano,
                free_nano: info.available_cpu_nano,
            });
            fits = false;
        }

        if self.memory_bytes > info.available_memory_bytes && (fits || E::WANTS_ALL) {
            evidence.failed(|| Shortage::Memory {
                needs_bytes: self.memory_bytes,
                free_bytes: info.available_memory_bytes,
            });
            fits = false;
        }

        for request in &self.generic {
            if !fits && !E::WANTS_ALL {
                return false;
            }
            if !generic::has_enough(&info.available_generic, request) {
                evidence.failed(|| Shortage::Generic {
                    resource: request.kind.clone(),
                    needs: request.value,
                    free: generic::amount(&info.available_generic, &request.kind),
                });
                fits = false;
            }
        }
        fits
    }

    fn describe(shortage: &Shortage) -> Message {
        match *shortage {
            Shortage::Cpu {
                needs_nano,
                free_nano,
            } => message::short_of_cpu(&cpus(needs_nano), &cpus(free_nano)),
            Shortage::Memory {
                needs_bytes,
                free_bytes,
            } => message::short_of_memory(&bytes(needs_bytes), &bytes(free_bytes)),
            Shortage::Generic {
                ref resource,
                needs,
                free,
            } => message::short_of_resource(resource, &needs.to_string(), &free.to_string()),
        }
    }

    /// Freeing resources is only suggested if the machine has enough in total.
    fn changes(shortage: &Shortage, task: &Task, info: &NodeInfo) -> Vec<ResourceChange> {
        let total = described_resources(&info.node);
        match *shortage {
            Shortage::Cpu {
                needs_nano,
                free_nano,
            } => cpu_changes(task, total, needs_nano, free_nano),
            Shortage::Memory {
                needs_bytes,
                free_bytes,
            } => memory_changes(total, needs_bytes, free_bytes),
            Shortage::Generic {
                ref resource,
                needs,
                free,
            } => generic_changes(total, resource, needs, free),
        }
    }
}

fn cpu_changes(
    task: &Task,
    total: Option<&Resources>,
    needs_nano: i64,
    free_nano: i64,
) -> Vec<ResourceChange> {
    let amount_nano = needs_nano - free_nano;
    let mut changes = if total.is_some_and(|total| total.cpu_nano >= needs_nano) {
        vec![ResourceChange::FreeCpu { amount_nano }]
    } else {
        vec![ResourceChange::AddCpu { amount_nano }]
    };

    if free_nano > 0 && needs_nano == task.spec.resources.reservations.cpu_nano {
        changes.push(ResourceChange::LowerCpu {
            amount_nano: free_nano,
        });
    }
    changes
}

fn memory_changes(
    total: Option<&Resources>,
    needs_bytes: i64,
    free_bytes: i64,
) -> Vec<ResourceChange> {
    let amount_bytes = needs_bytes - free_bytes;
    let mut changes = if total.is_some_and(|total| total.memory_bytes >= needs_bytes) {
        vec![ResourceChange::FreeMemory { amount_bytes }]
    } else {
        vec![ResourceChange::AddMemory { amount_bytes }]
    };

    if free_bytes > 0 {
        changes.push(ResourceChange::LowerMemory {
            amount_bytes: free_bytes,
        });
    }
    changes
}

fn generic_changes(
    total: Option<&Resources>,
    resource: &str,
    needs: i64,
    free: i64,
) -> Vec<ResourceChange> {
    let has_enough = total.is_some_and(|total| generic::amount(&total.generic, resource) >= needs);
    if !has_enough {
        return Vec::new();
    }
    vec![ResourceChange::FreeGeneric {
        resource: resource.to_owned(),
        amount: (needs - free).max(1),
    }]
}

impl FilterChange for ResourceChange {
    fn effort(&self) -> u32 {
        match self {
            Self::FreeCpu { .. } | Self::FreeMemory { .. } | Self::FreeGeneric { .. } => 2,
            Self::LowerCpu { .. } | Self::LowerMemory { .. } => 4,
            Self::AddCpu { .. } | Self::AddMemory { .. } => 7,
        }
    }

    fn describe(&self, node: &str) -> Message {
        match self {
            Self::FreeCpu { amount_nano } => message::free_cpu(&cpus(*amount_nano), node),
            Self::FreeMemory { amount_bytes } => {
                message::free_memory(&at_least(*amount_bytes), node)
            }
            Self::FreeGeneric { resource, amount } => {
                message::free_resource(&amount.to_string(), resource, node)
            }
            Self::AddCpu { amount_nano } => message::add_cpu(node, &cpus(*amount_nano)),
            Self::AddMemory { amount_bytes } => message::add_memory(node, &at_least(*amount_bytes)),
            Self::LowerCpu { amount_nano } => message::reserve_less_cpu(&cpus(*amount_nano)),
            Self::LowerMemory { amount_bytes } => {
                message::reserve_less_memory(&at_most(*amount_bytes))
            }
        }
    }

    fn apply(&self, trial: &mut Trial) {
        let reservations = &mut trial.spec.resources.reservations;
        match self {
            Self::FreeCpu { amount_nano } | Self::AddCpu { amount_nano } => {
                trial.info.available_cpu_nano += amount_nano;
            }
            Self::FreeMemory { amount_bytes } | Self::AddMemory { amount_bytes } => {
                trial.info.available_memory_bytes += amount_bytes;
            }
            Self::FreeGeneric { resource, amount } => {
                free_generic(&mut trial.info, resource, *amount);
            }
            Self::LowerCpu { amount_nano } => reservations.cpu_nano = *amount_nano,
            Self::LowerMemory { amount_bytes } => reservations.memory_bytes = *amount_bytes,
        }
    }

    fn moves_others(&self) -> bool {
        matches!(
            self,
            Self::FreeCpu { .. } | Self::FreeMemory { .. } | Self::FreeGeneric { .. }
        )
    }

    fn flag(&self) -> Option<UpdateFlag> {
        match self {
            Self::LowerCpu { amount_nano } => {
                Some(UpdateFlag::service("reserve-cpu", &cpus(*amount_nano)))
            }
            Self::LowerMemory { amount_bytes } => {
                Some(UpdateFlag::service("reserve-memory", amount_bytes))
            }
            _ => None,
        }
    }
}

/// Returns units of a generic resource to the available ones.
fn free_generic(info: &mut NodeInfo, resource: &str, amount: i64) {
    let described: &[GenericResource] = match described_resources(&info.node) {
        Some(total) => &total.generic,
        None => &[],
    };

    let is_named = described
        .iter()
        .any(|entry| entry.kind() == resource && matches!(entry, GenericResource::Named { .. }));
    let freed: Vec<GenericResource> = if is_named {
        described
            .iter()
            .filter(|entry| entry.kind() == resource && !info.available_generic.contains(entry))
            .take(usize::try_from(amount).unwrap_or(0))
            .cloned()
            .collect()
    } else {
        vec![GenericResource::Discrete {
            kind: resource.to_owned(),
            value: amount,
        }]
    };
    generic::reclaim(&mut info.available_generic, described, freed);
}

/// Formats CPU in cores, without rounding.
pub(crate) fn cpus(nano: i64) -> String {
    let sign = if nano < 0 { "-" } else { "" };
    let nano = nano.unsigned_abs();
    let fraction = format!("{:09}", nano % 1_000_000_000);
    let fraction = fraction.trim_end_matches('0');
    let whole = nano / 1_000_000_000;
    if fraction.is_empty() {
        format!("{sign}{whole}")
    } else {
        format!("{sign}{whole}.{fraction}")
    }
}

const MEBIBYTE: i64 = 1 << 20;

/// Formats the memory that a task lacks, rounded up to whole MiB.
fn at_least(amount_bytes: i64) -> String {
    bytes(amount_bytes.saturating_add(MEBIBYTE - 1) / MEBIBYTE * MEBIBYTE)
}

/// Formats the memory that a task may reserve, rounded down to whole MiB unless none would be left.
fn at_most(amount_bytes: i64) -> String {
    match amount_bytes / MEBIBYTE {
        0 => bytes(amount_bytes),
        count => bytes(count * MEBIBYTE),
    }
}

/// Formats bytes in the largest unit that gives a whole number.
pub(crate) fn bytes(amount: i64) -> String {
    let units = [("GiB", 30), ("MiB", 20), ("KiB", 10)];
    let fitting = units
        .into_iter()
        .find(|&(_, shift)| amount != 0 && amount % (1 << shift) == 0);
    match fitting {
        Some((unit, shift)) => format!("{} {unit}", amount >> shift),
        None => format!("{amount} B"),
    }
}
