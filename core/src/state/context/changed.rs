//! Which services changed, so that waiting commands and expectations are not checked at every event.

use std::mem;

use crate::base::collections::FlatSet;
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::state::store::{Change, Commit};

/// The changes since they were last taken.
#[derive(Clone, Debug, Default)]
pub struct Changed {
    /// Services that were written, or whose tasks were.
    services: FlatSet<ServiceId>,
    /// Whether anything else was written, which can concern every service.
    others: bool,
    /// Services of which an agent was assigned tasks.
    assigned: FlatSet<ServiceId>,
}

impl Changed {
    pub(super) fn note(&mut self, commit: &Commit) {
        let mut last = None;
        for change in &commit.changes {
            let service = match change {
                Change::Task(delta) => delta.object().service_id,
                Change::Service(delta) => Some(delta.object().id),
                _ => None,
            };
            match service {
                // Many tasks of one service are written together.
                Some(_) if service == last => {}
                Some(id) => {
                    self.services.insert(id);
                    last = service;
                }
                None => self.others = true,
            }
        }
    }

    /// An agent was assigned a task, which can start or stop its container.
    pub fn note_assigned(&mut self, service: Option<ServiceId>) {
        self.assigned.extend(service);
    }

    /// The services that were written, and whether other writes may concern every service.
    pub fn take_services(&mut self) -> (FlatSet<ServiceId>, bool) {
        (mem::take(&mut self.services), mem::take(&mut self.others))
    }

    /// The services of which agents were assigned tasks.
    pub fn take_assigned(&mut self) -> FlatSet<ServiceId> {
        mem::take(&mut self.assigned)
    }
}

/// Changes that concern the commands in containers, since they were last taken.
#[derive(Clone, Debug, Default)]
pub(crate) struct ContainerNews {
    /// Tasks with a command or a health check to run, whose containers were started or changed.
    pub(crate) tasks: Vec<(TaskId, NodeId)>,
    /// Containers whose files were written.
    pub(crate) written: Vec<TaskId>,
    /// Whether files were written that several containers may see.
    pub(crate) has_shared_writes: bool,
    /// Whether a name or a connection may now have another result.
    pub(crate) has_network_changed: bool,
}
