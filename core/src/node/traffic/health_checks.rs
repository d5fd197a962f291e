//! The health checks with which an external load balancer chooses its entry points.
//!
//! A balancer asks every node, typically once a second. The answers only change with the cluster,
//! or at moments that are known in advance, so most checks keep the results of the last one.

use super::Traffic;
use super::destination::Destination;
use super::entry_point::RoutingContext;
use crate::node::mesh::{Mesh, MeshView};

/// The revisions of everything that the results of a health check depend on, apart from time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct CheckBasis {
    destination: u64,
    reach: u64,
    network: u64,
    tables: u64,
}

/// How long the results of a health check hold.
#[derive(Clone, Copy, Debug)]
pub(super) struct SteadyCheck {
    basis: CheckBasis,
    /// When a process or a table next changes by itself.
    until_ns: u64,
}

impl Traffic {
    /// Runs the health checks that are due.
    pub(super) fn run_health_checks(&mut self, cluster: MeshView<'_>, mesh: &mut Mesh) {
        let now_ns = self.now_ns;
        let mut routing = RoutingContext {
            mesh,
            context: cluster.context,
            destinations: &self.destinations,
            backends: &self.backends,
            backend_indices: &self.backend_indices,
        };

        for client in &mut self.clients {
            if client.check_at_ns > now_ns {
                continue;
            }
            client.schedule_next_check();

            // Skip the check if nothing that its last results depend on has changed.
            let destination = &self.destinations[client.destination as usize];
            let basis = CheckBasis {
                destination: destination.epoch,
                reach: self.reach_revision,
                network: cluster.context.network.changes(),
                tables: routing.mesh.revision(),
            };
            if let Some(last) = client.last_check
                && last.basis == basis
                && now_ns < last.until_ns
            {
                continue;
            }

            let mut until_ns = next_process_change_ns(destination, now_ns);
            client.check_entry_points(|index| {
                let entry_point = &mut self.entry_points[index as usize];
                let answers = entry_point.passes_health_check(now_ns, &mut routing);
                until_ns = until_ns.min(entry_point.steady_until_ns());
                answers
            });
            client.last_check = Some(SteadyCheck { basis, until_ns });
        }
    }
}

/// When a process behind a destination next starts, listens, closes its port or exits.
fn next_process_change_ns(destination: &Destination, now_ns: u64) -> u64 {
    let tasks = destination.candidates.iter().chain(&destination.hosts);
    tasks
        .map(|task| task.reception)
        .flat_map(|times| {
            [
                times.starts_at,
                times.listens_at,
                times.closes_at,
                times.ends_at,
            ]
        })
        .map(|at| at.0)
        .filter(|at_ns| *at_ns > now_ns)
        .min()
        .unwrap_or(u64::MAX)
}
