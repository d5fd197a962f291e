//! The health checks with which Traefik leaves out servers between two readings of its routes.
//!
//! Upstream: traefik `pkg/healthcheck`. A server passes here if it accepts a connection.
//!
//! Not modelled: that any change of the routes starts all checks anew.

use std::sync::Arc;

use super::route::{Handling, RouteTable, ServerCheck, Upstream, UpstreamCall};
use crate::base::collections::FlatMap;
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::Listening;
use crate::node::mesh::{BackendCandidate, MeshView, candidates_of};
use crate::state::context::Context;
use crate::state::request_stats::Cause;

const SERVICE_UNAVAILABLE: u16 = 503;

/// How a server responds to a probe.
#[derive(Clone, Copy)]
enum ServerResponse {
    Accepted,
    Refused,
    NoAnswer,
}

/// What Traefik knows about one server.
#[derive(Clone, Copy, Debug)]
struct ProbedServer {
    probed_at: SimTime,
    /// When Traefik stops sending requests to the server. `SimTime::MAX` while it is healthy.
    excluded_from: SimTime,
}

impl ProbedServer {
    fn record(&mut self, response: ServerResponse, due_at: SimTime, check: ServerCheck) {
        self.excluded_from = match response {
            ServerResponse::Accepted => SimTime::MAX,
            ServerResponse::Refused => due_at,
            // A silent server keeps getting requests until the first probe times out.
            ServerResponse::NoAnswer => self.excluded_from.min(due_at + check.timeout_ns),
        };
    }
}

/// The routes of a Traefik after its health checks.
pub(super) struct ProbedRoutes {
    /// The table without the servers that fail.
    pub(super) healthy: Arc<RouteTable>,
    /// When the next probe is due, or one times out.
    pub(super) next_at: SimTime,
}

/// What the probes of one Traefik have found, by task and port.
#[derive(Clone, Debug, Default)]
pub(super) struct ServerHealth(FlatMap<(TaskId, u32), ProbedServer>);

impl ServerHealth {
    /// Makes the due probes of the Traefik on the node `from`, which first read `table` at
    /// `read_at`. Forgets the servers that `table` no longer has.
    pub(super) fn probe(
        &mut self,
        cluster: MeshView<'_>,
        from: NodeId,
        read_at: SimTime,
        table: &Arc<RouteTable>,
    ) -> ProbedRoutes {
        let context = cluster.context;
        let previous = std::mem::take(&mut self.0);
        let mut healthy = Arc::clone(table);
        let mut next_at = SimTime::MAX;

        for (index, route) in table.routes.iter().enumerate() {
            let (Some(check), Handling::Forwards(call)) = (route.check, &*route.handling) else {
                continue;
            };
            // Probes of a virtual IP are not simulated.
            let Upstream::Tasks {
                services, tasks, ..
            } = &call.upstream
            else {
                continue;
            };
            let Some(port) = call.port else {
                continue;
            };

            let candidates = services.iter().flat_map(|&id| candidates_of(cluster, id));
            let prober = RouteProber {
                context,
                from,
                read_at,
                check,
                port,
                candidates: candidates.collect(),
            };

            let mut passing = Vec::new();
            for &task in tasks {
                let server = prober.probe_if_due(task, previous.get(&(task, port)).copied());
                self.0.insert((task, port), server);
                next_at = next_at.min(server.probed_at + check.interval_ns);
                if server.excluded_from > context.now {
                    next_at = next_at.min(server.excluded_from);
                    passing.push(task);
                }
            }

            if passing.len() < tasks.len() {
                let handling = forward_only_to(call, passing);
                Arc::make_mut(&mut healthy).routes[index].handling = Arc::new(handling);
            }
        }
        ProbedRoutes { healthy, next_at }
    }
}

/// Probes the servers of one route.
struct RouteProber<'c> {
    context: &'c Context,
    /// The node of the Traefik.
    from: NodeId,
    /// When the Traefik has learnt of the servers that it has not probed yet.
    read_at: SimTime,
    check: ServerCheck,
    port: u32,
    /// The tasks of the services behind the route.
    candidates: Vec<BackendCandidate>,
}

impl RouteProber<'_> {
    /// The state of a server now. `previous` is none for a new server.
    fn probe_if_due(&self, task: TaskId, previous: Option<ProbedServer>) -> ProbedServer {
        let now = self.context.now;
        let interval_ns = self.check.interval_ns;
        let mut server = previous.unwrap_or(ProbedServer {
            probed_at: self.read_at,
            excluded_from: SimTime::MAX,
        });

        let waits = previous.is_some() || self.check.starts_late;
        let due_at = server.probed_at + if waits { interval_ns } else { 0 };
        if due_at <= now {
            // Of several probes that have become due, only the last one is made.
            server.probed_at = due_at + now.since(due_at) / interval_ns * interval_ns;
            server.record(self.response(task, server.probed_at), due_at, self.check);
        }
        server
    }

    fn response(&self, task: TaskId, at: SimTime) -> ServerResponse {
        let Some(server) = self.candidates.iter().find(|it| it.task.id == task) else {
            return ServerResponse::Refused;
        };

        let network = &self.context.network;
        let is_reachable = server.is_up
            && network.connects(self.from, server.node)
            && !network.blocks_data(self.from, server.node);
        if !is_reachable {
            return ServerResponse::NoAnswer;
        }

        let accepts = (server.reception.listens_at..server.reception.closes_at).contains(&at)
            && Listening::of(&self.context.settings, &server.task.spec, None).includes(self.port);
        if accepts {
            ServerResponse::Accepted
        } else {
            ServerResponse::Refused
        }
    }
}

/// The handling of a route of which only some servers pass their health checks.
fn forward_only_to(call: &UpstreamCall, passing: Vec<TaskId>) -> Handling {
    if passing.is_empty() {
        return Handling::error(SERVICE_UNAVAILABLE, &call.service, Cause::NoTask);
    }

    let mut call = call.clone();
    if let Upstream::Tasks { tasks, .. } = &mut call.upstream {
        *tasks = passing;
    }
    Handling::Forwards(call)
}
