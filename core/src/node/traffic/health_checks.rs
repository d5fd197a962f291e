//! The health checks with which an external load balancer chooses its entry points.
//!
//! A balancer asks every node, typically once a second. The answers only change with the cluster,
//! or at moments that are known in advance, so most checks keep the results of the last one.

use super::Traffic;
use super::entry_point::Around;
use crate::node::mesh::{Mesh, MeshView};

/// What the results of a health check rest on, apart from time.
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
        let mut around = Around {
            mesh,
            context: cluster.context,
            destinations: &self.destinations,
            backends: &self.backends,
            numbers: &self.numbers,
        };
        for client in &mut self.clients {
            if client.check_at_ns > now_ns {
                continue;
            }
            client.plan_check();
            let destination = &self.destinations[client.destination as usize];
            let basis = CheckBasis {
                destination: destination.epoch,
                reach: self.reach_revision,
                network: cluster.context.network.changes(),
                tables: around.mesh.revision(),
            };
            if (client.last_check).is_some_and(|it| it.basis == basis && now_ns < it.until_ns) {
                continue;
            }
            let tasks = destination.facts.iter().chain(&destination.hosts);
            let changes = tasks.flat_map(|task| {
                let it = task.reception;
                [it.starts_at, it.listens_at, it.closes_at, it.ends_at]
            });
            let changes = changes.map(|at| at.0).filter(|ns| *ns > now_ns);
            let mut until_ns = changes.min().unwrap_or(u64::MAX);
            client.check(|number| {
                let entry_point = &mut self.entry_points[number as usize];
                let answers = entry_point.answers(now_ns, &mut around);
                until_ns = until_ns.min(entry_point.steady_until_ns());
                answers
            });
            client.last_check = Some(SteadyCheck { basis, until_ns });
        }
    }
}
