//! The health checks with which Traefik leaves out servers between two readings of its routes.
//!
//! Upstream: traefik `pkg/healthcheck`. A server passes here if it accepts a connection.
//!
//! Not modelled: that any change of the routes starts all checks anew.

use std::sync::Arc;

use super::route::{Handling, RouteTable, Upstream};
use crate::base::collections::FlatMap;
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::Listening;
use crate::node::mesh::{MeshView, candidates_of};
use crate::state::request_stats::Cause;

/// When a server was last probed, and from when on it is left out.
type ProbedServer = (SimTime, SimTime);

/// What the probes of one Traefik have found, by task and port.
#[derive(Clone, Debug, Default)]
pub(super) struct ServerHealth(FlatMap<(TaskId, u32), ProbedServer>);

impl ServerHealth {
    /// Makes the probes that are due from a node, whose Traefik has first read these routes at
    /// `read_at`. Returns the table without the servers that fail, and when that can change.
    pub(super) fn probe(
        &mut self,
        cluster: MeshView<'_>,
        (from, read_at): (NodeId, SimTime),
        table: &Arc<RouteTable>,
    ) -> (Arc<RouteTable>, SimTime) {
        let (context, known) = (cluster.context, std::mem::take(&mut self.0));
        let (now, mut healthy, mut next_at) = (context.now, Arc::clone(table), SimTime::MAX);
        for (index, route) in table.routes.iter().enumerate() {
            let (Some(check), Handling::Forwards(call)) = (route.check, &*route.handling) else {
                continue;
            };
            let (Upstream::Tasks(services, network, tasks), Some(port)) =
                (&call.upstream, call.port)
            else {
                continue;
            };
            let candidates: Vec<_> = services
                .iter()
                .flat_map(|it| candidates_of(cluster, *it))
                .collect();
            let mut passing = Vec::new();
            for &task in tasks {
                let last = known.get(&(task, port)).copied();
                let (mut probed_at, mut out_at) = last.unwrap_or((read_at, SimTime::MAX));
                let waits = last.is_some() || check.starts_late;
                let due_at = probed_at + u64::from(waits) * check.interval_ns;
                if due_at <= now {
                    probed_at = due_at + now.since(due_at) / check.interval_ns * check.interval_ns;
                    let candidate = candidates.iter().find(|it| it.task.id == task);
                    let is_silent = candidate.is_some_and(|it| {
                        !it.is_up
                            || !context.network.connects(from, it.node)
                            || context.network.blocks_data(from, it.node)
                    });
                    let accepts = candidate.is_some_and(|it| {
                        (it.reception.listens_at..it.reception.closes_at).contains(&probed_at)
                            && Listening::of(&context.settings, &it.task.spec, None).includes(port)
                    });
                    out_at = match (is_silent, accepts) {
                        (true, _) => out_at.min(due_at + check.timeout_ns),
                        (false, true) => SimTime::MAX,
                        (false, false) => due_at,
                    };
                }
                self.0.insert((task, port), (probed_at, out_at));
                next_at = next_at.min(probed_at + check.interval_ns);
                if out_at > now {
                    next_at = next_at.min(out_at);
                    passing.push(task);
                }
            }
            if passing.len() < tasks.len() {
                Arc::make_mut(&mut healthy).routes[index].handling =
                    Arc::new(if passing.is_empty() {
                        Handling::error(503, &call.service, Cause::NoTask)
                    } else {
                        let mut call = call.clone();
                        call.upstream = Upstream::Tasks(services.clone(), *network, passing);
                        Handling::Forwards(call)
                    });
            }
        }
        (healthy, next_at)
    }
}
