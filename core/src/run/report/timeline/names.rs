//! The names that lines use for tasks and nodes.

use std::sync::Arc;

use crate::base::collections::FlatMap;
use crate::base::ids::{NodeId, ServiceId};
use crate::state::context::{Record, RecordKind};
use crate::state::model::{Node, Service, Task};
use crate::state::store::{Change, Delta, Store};

/// The names of services and nodes, including removed ones.
#[derive(Clone, Debug, Default)]
pub(super) struct ObjectNames {
    services: FlatMap<ServiceId, Arc<Service>>,
    nodes: FlatMap<NodeId, Arc<Node>>,
}

impl ObjectNames {
    /// The names of all current and removed services and nodes.
    pub(super) fn of(records: &[Record], store: &Store) -> Self {
        let mut names = Self::default();
        for service in store.services() {
            names.services.insert(service.id, Arc::clone(service));
        }
        for node in store.nodes() {
            names.nodes.insert(node.id, Arc::clone(node));
        }

        // The store lacks the objects that were removed, and those of other swarms.
        for record in records {
            if let RecordKind::Change(
                Change::Service(Delta::Deleted(_)) | Change::Node(Delta::Deleted(_)),
            )
            | RecordKind::OtherSwarm { .. } = &record.what
            {
                names.see(record);
            }
        }
        names
    }

    /// Adds the names in a record.
    pub(super) fn see(&mut self, record: &Record) {
        let (RecordKind::Change(change) | RecordKind::OtherSwarm { change, .. }) = &record.what
        else {
            return;
        };
        match change {
            Change::Service(delta) => {
                let service = delta.object();
                self.services.insert(service.id, Arc::clone(service));
            }
            Change::Node(delta) => {
                let node = delta.object();
                self.nodes.insert(node.id, Arc::clone(node));
            }
            _ => {}
        }
    }

    pub(super) fn node(&self, id: NodeId) -> &str {
        self.nodes.get(&id).map_or("?", |node| node.hostname())
    }

    pub(super) fn task(&self, task: &Task) -> String {
        let service = task.service_id.and_then(|id| self.services.get(&id));
        let node = task.node_id.and_then(|id| self.nodes.get(&id));
        task.name_in(service.map(|it| &**it), node.map(|it| &**it))
    }
}
