//! Draws operations on the nodes and the services of a case.

use serde::Deserialize;

use super::dice::{CaseDice, occupant};
use crate::base::collections::StableSort as _;
use crate::run::scenario::NodeSetup;
use crate::shell::literal;
use crate::tools::lab::{Operation, ServiceBuilder};

/// A kind of operation that a drawn case may have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum DrawnOperation {
    /// A replicated service gets up to four more replicas.
    ScaleUp,
    /// A replicated service loses up to four replicas, and keeps at least one.
    ScaleDown,
    /// A forced update replaces the tasks of a service.
    Update,
    /// A node is drained for good.
    Drain,
    /// A node is drained, and gets its availability back a minute later.
    Maintain,
    /// A node loses power for a minute.
    Outage,
    /// A node moves to another zone of the cluster, or loses its zone.
    Relabel,
    /// A node is cut off from all others for a minute.
    Partition,
}

impl DrawnOperation {
    /// All kinds but [`Self::Partition`], which is drawn only if it is named.
    pub const ALL: &[Self] = &[
        Self::ScaleUp,
        Self::ScaleDown,
        Self::Update,
        Self::Drain,
        Self::Maintain,
        Self::Outage,
        Self::Relabel,
    ];
}

/// An operation that names its node or service by a slot.
pub(super) struct SlotOperation {
    kind: Option<DrawnOperation>,
    machine_slot: usize,
    service_slot: usize,
    /// From 0 to 3. It chooses the number of replicas, or the new zone.
    amount: usize,
}

pub(super) fn roll(
    dice: &mut CaseDice<'_>,
    kinds: &[DrawnOperation],
    filled_machines: &[bool],
    filled_services: &[bool],
) -> SlotOperation {
    SlotOperation {
        kind: kinds.get(dice.below(kinds.len())).copied(),
        machine_slot: dice.slot(filled_machines),
        service_slot: dice.slot(filled_services),
        amount: dice.below(4),
    }
}

/// The machines and services of a case, as its operations so far have left them.
pub(super) struct OperationTargets<'k> {
    pub(super) machines: Vec<Option<NodeSetup>>,
    pub(super) services: Vec<Option<ServiceBuilder>>,
    /// The key of the label that `Relabel` changes.
    pub(super) zone_key: Option<&'k str>,
}

impl OperationTargets<'_> {
    /// Returns the operation, or nothing if it has no node or service to act on.
    pub(super) fn resolve(&mut self, drawn: &SlotOperation) -> Option<Operation> {
        let step = 1 + drawn.amount as u64;
        match drawn.kind? {
            DrawnOperation::ScaleUp => self.scale(drawn, |count| count + step),
            DrawnOperation::ScaleDown => self.scale(drawn, |it| it.saturating_sub(step).max(1)),
            DrawnOperation::Update => {
                let slot = occupant(&self.services, drawn.service_slot, |_| true)?;
                Some(Operation::update(&self.services[slot].as_ref()?.name))
            }
            DrawnOperation::Drain => Some(Operation::drain(&self.machine(drawn)?.name)),
            DrawnOperation::Maintain => Some(Operation::maintain(&self.machine(drawn)?.name)),
            DrawnOperation::Outage => Some(Operation::outage(&self.machine(drawn)?.name)),
            DrawnOperation::Relabel => self.relabel(drawn),
            DrawnOperation::Partition => Some(Operation::partition(&self.machine(drawn)?.name)),
        }
    }

    fn machine(&mut self, drawn: &SlotOperation) -> Option<&mut NodeSetup> {
        let slot = occupant(&self.machines, drawn.machine_slot, |_| true)?;
        self.machines[slot].as_mut()
    }

    fn scale(&mut self, drawn: &SlotOperation, scaled: impl Fn(u64) -> u64) -> Option<Operation> {
        let changes = |it: &ServiceBuilder| it.replicas.is_some_and(|count| scaled(count) != count);
        let slot = occupant(&self.services, drawn.service_slot, changes)?;
        let service = self.services[slot].as_mut()?;

        let count = scaled(service.replicas?);
        service.replicas = Some(count);
        let line = format!("docker service scale --detach {}={count}", service.name);
        Some(Operation::run(&line))
    }

    fn relabel(&mut self, drawn: &SlotOperation) -> Option<Operation> {
        let key = self.zone_key?;
        let machines = self.machines.iter().flatten();
        let mut zones: Vec<Option<String>> = machines
            .map(|it| it.labels.get(key).cloned())
            .chain([None])
            .collect();
        zones.order();
        zones.dedup();

        let machine = self.machine(drawn)?;
        zones.retain(|it| it.as_ref() != machine.labels.get(key));
        let index = drawn.amount.checked_rem(zones.len())?;

        let flag = match zones.swap_remove(index) {
            Some(zone) => {
                let flag = format!("--label-add {}", literal(&format!("{key}={zone}")));
                machine.labels.insert(key.to_owned(), zone);
                flag
            }
            None => {
                machine.labels.remove(key);
                format!("--label-rm {}", literal(key))
            }
        };
        let line = format!("docker node update {flag} {}", literal(&machine.name));
        Some(Operation::run(&line))
    }
}
