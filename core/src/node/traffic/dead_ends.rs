//! The tasks to which the routing mesh sends requests that they do not answer.

use super::Traffic;
use super::backend::Backend;
use super::entry_point::BackendPath;
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::mesh::Mesh;

/// A task that is in the table of a client's entry point, and does not answer in time.
pub(crate) struct DeadEnd<'t> {
    pub(crate) client: &'t str,
    pub(crate) entry: NodeId,
    pub(crate) task: TaskId,
}

impl Traffic {
    /// Returns the dead ends of all clients, as of the requests that were last processed.
    pub(crate) fn dead_ends(&self, mesh: &Mesh, now: SimTime) -> Vec<DeadEnd<'_>> {
        let mut dead_ends = Vec::new();
        for client in self.senders() {
            for &index in &client.entry_points {
                let entry_point = &self.entry_points[index as usize];
                if !entry_point.is_reached {
                    continue;
                }

                for path in entry_point.open_paths(mesh, &self.backends) {
                    let backend = &self.backends[path.backend as usize];
                    if !answers_in_time(backend, path, now.as_nanos()) {
                        dead_ends.push(DeadEnd {
                            client: &client.setup.name,
                            entry: entry_point.node,
                            task: backend.task,
                        });
                    }
                }
            }
        }
        dead_ends
    }
}

fn answers_in_time(backend: &Backend, path: BackendPath, now_ns: u64) -> bool {
    let is_reached = backend.is_up && path.latency_ns.is_some();
    is_reached
        && !backend.is_paused
        && backend.listens_at(now_ns)
        && backend.has_port(path.port)
        && !backend.is_overloaded_at(now_ns)
}
