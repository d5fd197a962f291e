//! Which services changed, so that waiting commands and expectations are not checked at every
//! event.

use std::mem;

use crate::base::collections::FlatSet;
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::state::model::SlotKey;
use crate::state::store::{Change, Commit, Delta};

/// The changes since they were last taken.
#[derive(Clone, Debug, Default)]
pub struct Changed {
    /// Services that were written, or whose tasks were.
    services: FlatSet<ServiceId>,
    /// Whether anything else was written, which can concern every service.
    others: bool,
    /// Services of which an agent was assigned tasks.
    assigned: FlatSet<ServiceId>,
    /// None until they are first taken, so that other runs pay nothing for them.
    objects: Option<ChangedObjects>,
}

/// The objects that were created, changed or deleted, perhaps repeated.
#[derive(Clone, Debug, Default)]
pub(crate) struct ChangedObjects {
    pub(crate) services: Vec<ServiceId>,
    pub(crate) nodes: Vec<NodeId>,
    pub(crate) tasks: Vec<TaskId>,
    /// The slots of the deleted ones among `tasks`, which the store no longer knows.
    pub(crate) slots_of_deleted: Vec<(ServiceId, SlotKey)>,
}

impl ChangedObjects {
    fn note(&mut self, change: &Change) {
        match change {
            Change::Service(delta) => self.services.push(delta.object().id),
            Change::Node(delta) => self.nodes.push(delta.object().id),
            Change::Task(delta) => {
                self.tasks.push(delta.object().id);
                if let Delta::Deleted(task) = delta
                    && let Some(service) = task.service_id
                {
                    self.slots_of_deleted.push((service, task.slot_key()));
                }
            }
            _ => {}
        }
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.services.is_empty() && self.nodes.is_empty() && self.tasks.is_empty()
    }
}

impl Changed {
    pub(super) fn note(&mut self, commit: &Commit) {
        if let Some(objects) = &mut self.objects {
            for change in &commit.changes {
                objects.note(change);
            }
        }

        let mut last_service = None;
        for change in &commit.changes {
            let service = match change {
                Change::Task(delta) => delta.object().service_id,
                Change::Service(delta) => Some(delta.object().id),
                _ => None,
            };
            match service {
                // Many tasks of one service are written together.
                Some(_) if service == last_service => {}
                Some(id) => {
                    self.services.insert(id);
                    last_service = service;
                }
                None => self.others = true,
            }
        }
    }

    /// An agent was assigned a task, which can start or stop its container.
    pub(crate) fn note_assigned(&mut self, service: Option<ServiceId>) {
        self.assigned.extend(service);
    }

    /// The services that were written, and whether other writes may concern every service.
    pub(crate) fn take_services(&mut self) -> (FlatSet<ServiceId>, bool) {
        (mem::take(&mut self.services), mem::take(&mut self.others))
    }

    /// The objects that were written. The first call only starts the list, and returns `None`.
    pub(crate) fn take_objects(&mut self) -> Option<ChangedObjects> {
        self.objects.replace(ChangedObjects::default())
    }

    /// The services of which agents were assigned tasks.
    pub(crate) fn take_assigned(&mut self) -> FlatSet<ServiceId> {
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
