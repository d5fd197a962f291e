//! The typed form of the faults that readers of a trace tell apart. Their records only have words,
//! because stored traces and fingerprints have those.

use std::sync::Arc;

use super::{Context, LeftData, RecordKind};
use crate::base::ids::NodeId;
use crate::state::message::{Message, fault};

/// A fault or a repair, with the name of the machine or the task that it concerns.
#[derive(Clone, Debug)]
pub(crate) enum FaultEvent {
    PowerLost(String, NodeId),
    PowerRestored(String),
    DiskLost(String, NodeId),
    BackupRestored(String),
    EngineStopped(String),
    EngineStarted(String),
    /// An engine starts without some of its settings, which the message lists.
    SettingsIgnored(Message),
    ContainerKilled(String),
    DataLeft(Box<LeftData>),
}

impl FaultEvent {
    fn message(&self) -> Message {
        match self {
            Self::PowerLost(machine, _) => fault::power_lost(machine),
            Self::PowerRestored(machine) => fault::power_restored(machine),
            Self::DiskLost(machine, _) => fault::disk_lost(machine),
            Self::BackupRestored(machine) => fault::swarm_state_restored(machine),
            Self::EngineStopped(machine) => fault::engine_stopped(machine),
            Self::EngineStarted(machine) => fault::engine_started(machine),
            Self::SettingsIgnored(warning) => warning.clone(),
            Self::ContainerKilled(task) => fault::container_killed(task),
            Self::DataLeft(left) => left.message(),
        }
    }

    /// Returns the node that loses power through the event.
    const fn lost_node(&self) -> Option<NodeId> {
        match *self {
            Self::PowerLost(_, node) | Self::DiskLost(_, node) => Some(node),
            _ => None,
        }
    }
}

impl Context {
    /// Adds the record of an event to the trace, and keeps the event under that record's number.
    pub(crate) fn record_fault(&mut self, event: FaultEvent) {
        let record = RecordKind::Fault {
            what: event.message(),
            lost: event.lost_node(),
        };
        if !self.trace.is_off() {
            Arc::make_mut(&mut self.fault_events).insert(self.trace.count(), event);
        }
        self.trace.record(self.now, record);
    }
}
