//! Requests that a task answers by calling other services.
//!
//! Each call is a request of its own, from a hidden client on the node of the calling task, so it
//! meets the same tables and faults as any other. The first call that fails decides the answer, and
//! its cause is passed back along the chain.

use std::sync::Arc;

use super::attempt::{PendingAnswer, RequestAttempt, ScheduleKey, ScheduledAction};
use super::client::Client;
use super::connection::AcceptedTimes;
use super::destination::Address;
use super::entry_point::BackendPath;
use super::setup::{ClientSetup, TrafficTarget};
use super::{SwarmAccess, Traffic};
use crate::base::collections::FlatMap;
use crate::base::ids::{NetworkId, NodeId, ServiceId, TaskId};
use crate::base::units::Duration;
use crate::node::mesh::networks_of;
use crate::node::proxy::{
    HOP_COUNT_MAX, Handling, HttpTarget, LOOP_STATUS, Upstream, UpstreamCall,
};
use crate::state::model::PortProtocol;
use crate::state::request_stats::{Cause, RequestResult, UpstreamFault};

/// A request that causes more calls than this is taken for a cycle: declarations can multiply them
/// without bound.
const CALL_COUNT_MAX: u32 = 10_000;
const BAD_GATEWAY: u16 = 502;
const GATEWAY_TIMEOUT: u16 = 504;
/// The status of a fault that the client gets no answer about.
const NO_STATUS: u16 = 0;

/// A request that waits for its task, or for the calls of that task.
#[derive(Clone, Debug)]
pub(super) struct Relay {
    pub(super) attempt: RequestAttempt,
    pub(super) path: BackendPath,
    handling: Arc<Handling>,
    accepted_ns: u64,
    network_ns: u64,
    /// The index of its next call.
    next_call: usize,
    /// The number of calls that it has caused, if it is the first of its chain.
    call_count: u32,
    /// The key of its timeout among the scheduled actions.
    timeout: ScheduleKey,
    /// What its current call waits for, if something is wrong.
    obstacle: Option<UpstreamFault>,
}

impl Relay {
    /// Returns the HTTP status with which the task answers after one of its calls has failed.
    fn status_after(&self, outcome: RequestResult, fault: Option<&UpstreamFault>) -> u16 {
        // A proxy passes on the status of an error. Any task passes on that of a cycle.
        let is_proxy = matches!(*self.handling, Handling::Forwards(_));
        match (outcome, fault) {
            (RequestResult::Error, Some(fault)) if is_proxy || fault.status == LOOP_STATUS => {
                fault.status
            }
            (RequestResult::TimedOut, _) => GATEWAY_TIMEOUT,
            _ => BAD_GATEWAY,
        }
    }
}

impl Traffic {
    /// Starts a relay for a request that a backend has accepted, and returns whether it did. A call
    /// from another task always gets one. A client's request gets none if it uses UDP, or if the
    /// backend answers it itself.
    pub(super) fn try_start_relay(
        &mut self,
        attempt: &RequestAttempt,
        path: BackendPath,
        times: AcceptedTimes,
        swarm: &SwarmAccess<'_>,
    ) -> bool {
        let is_udp = self.clients[attempt.client as usize].setup.is_udp();
        let handling = self.cached_handling(attempt.client, path, swarm);
        let answers_itself = matches!(
            **handling,
            Handling::Own | Handling::Unknown | Handling::Fixed(..)
        );
        if attempt.parent.is_none() && (answers_itself || is_udp) {
            return false;
        }
        let handling = Arc::clone(handling);

        // The count of scheduled actions never repeats, so it also serves as the ID of the relay.
        let id = self.scheduled_count;
        self.schedule(times.done_ns, ScheduledAction::AdvanceRelay(id), *attempt);
        let give_up_ns = self.deadline_ns(attempt).max(times.accepted_at.0);
        let timeout = self.schedule(give_up_ns, ScheduledAction::GiveUp(id), *attempt);

        let relay = Relay {
            // The request has arrived. If the answer has to be resent, its backoff starts anew.
            attempt: RequestAttempt {
                retransmissions: 0,
                ..*attempt
            },
            path,
            handling,
            accepted_ns: times.accepted_at.0,
            network_ns: times.network_ns,
            next_call: 0,
            call_count: 0,
            timeout,
            obstacle: None,
        };
        self.relays.insert(id, relay);
        true
    }

    /// Returns how the backend of a path handles a client's requests. The backend caches that until
    /// any route or declared call changes.
    #[inline]
    fn cached_handling(
        &mut self,
        client: u32,
        path: BackendPath,
        swarm: &SwarmAccess<'_>,
    ) -> &Arc<Handling> {
        let backend = &mut self.backends[path.backend as usize];
        if backend.handling_cache_revision != swarm.proxies.revision() {
            backend.handling_cache_revision = swarm.proxies.revision();
            backend.handling_cache = FlatMap::new();
        }

        let request = &self.clients[client as usize].request;
        backend.handling_cache.entry(client).or_insert_with(|| {
            swarm
                .proxies
                .handling(swarm.cluster, &backend.stored, request, path.port)
        })
    }

    /// Whether a call is no longer awaited.
    #[inline]
    pub(super) fn is_orphan(&self, attempt: &RequestAttempt) -> bool {
        attempt
            .parent
            .is_some_and(|id| !self.relays.contains_key(&id))
    }

    pub(super) fn take_relay(&mut self, id: u64) -> Option<Relay> {
        let relay = self.relays.remove(&id)?;
        self.scheduled.remove(&relay.timeout);
        Some(relay)
    }

    /// The relays of a chain, from this one back to the first.
    fn chain(&self, id: Option<u64>) -> impl Iterator<Item = (u64, &Relay)> {
        let get = |id: Option<u64>| Some((id?, self.relays.get(&id?)?));
        std::iter::successors(get(id), move |(_, relay)| get(relay.attempt.parent))
    }

    /// Lets a task go on with a request: it makes the next call, or answers.
    pub(super) fn advance_relay(&mut self, id: u64, now_ns: u64, swarm: &mut SwarmAccess<'_>) {
        // The relay is gone if its client has given up, or its process has exited.
        let Some(relay) = self.relays.get_mut(&id) else {
            return;
        };
        let attempt = relay.attempt;
        let backend = relay.path.backend;
        let handling = Arc::clone(&relay.handling);
        let next_call = handling.calls().get(relay.next_call);
        relay.next_call += 1;
        relay.obstacle = None;

        if self.is_orphan(&attempt) {
            self.take_relay(id);
            return;
        }

        match (&*handling, next_call) {
            (Handling::Fails(fault), _) => self.answer_with(id, fault.clone(), now_ns, swarm),
            (Handling::Closed, _) => {
                self.take_relay(id);
                self.refuse(&attempt, Cause::NoPort, now_ns);
            }
            (_, Some(call)) => {
                if self.is_cycle(id) || self.count_call(id) > CALL_COUNT_MAX {
                    let fault = self.cycle_fault(backend, swarm);
                    return self.answer_with(id, fault, now_ns, swarm);
                }

                // The end of the call, with or without success, advances this relay again.
                let request = call.target(&self.clients[attempt.client as usize].request);
                let client = self.ensure_hidden_client(backend, call, &request, swarm);
                let call_attempt = RequestAttempt {
                    parent: Some(id),
                    ..RequestAttempt::new(client, now_ns)
                };
                self.send(call_attempt, now_ns, swarm);
            }
            (_, None) => self.finish_relay(id, now_ns, swarm),
        }
    }

    /// Answers a request whose calls have all succeeded.
    fn finish_relay(&mut self, id: u64, now_ns: u64, swarm: &SwarmAccess<'_>) {
        let Some(relay) = self.take_relay(id) else {
            return;
        };
        let Relay { attempt, path, .. } = relay;
        let entry_point = attempt.entry_point.unwrap_or(0);
        let network = &swarm.cluster.context.network;

        let is_wiped = path.is_balanced
            && self.entry_points[entry_point as usize]
                .has_lost_tables_between(relay.accepted_ns, now_ns);
        if self.is_path_intact(entry_point, path.backend, network) && !is_wiped {
            let answered_ns = now_ns.saturating_add(relay.network_ns);
            return self.succeed(&attempt, path.backend, answered_ns);
        }

        let action = ScheduledAction::Answer(PendingAnswer {
            entry_point,
            backend: path.backend,
            used_ns: relay.accepted_ns,
            is_balanced: path.is_balanced,
        });
        let cause = self.why_unreachable(entry_point, path.backend, network);
        self.resend_later(attempt.because(cause), action, now_ns);
    }

    /// Whether the same request has come to the same service before, or the chain is too long.
    fn is_cycle(&self, id: u64) -> bool {
        let visit_of = |relay: &Relay| {
            let backend = &self.backends[relay.path.backend as usize];
            // Declared calls do not depend on what was asked for.
            let is_routed = matches!(*relay.handling, Handling::Forwards(_));
            let request = is_routed.then(|| &self.clients[relay.attempt.client as usize].request);
            (backend.stored.service_id, request)
        };

        let current = self.relays.get(&id).map(visit_of);
        let mut earlier = self.chain(Some(id)).enumerate().skip(1);
        earlier.any(|(hops, (_, relay))| hops >= HOP_COUNT_MAX || Some(visit_of(relay)) == current)
    }

    /// Counts a call for the first request of a chain, and returns how many that has caused.
    fn count_call(&mut self, id: u64) -> u32 {
        let first_id = self.chain(Some(id)).last().map(|(id, _)| id);
        let Some(first) = first_id.and_then(|id| self.relays.get_mut(&id)) else {
            return 0;
        };
        first.call_count += 1;
        first.call_count
    }

    fn cycle_fault(&self, backend: u32, swarm: &SwarmAccess<'_>) -> UpstreamFault {
        let service = self.backends[backend as usize].stored.service_id;
        let context = swarm.cluster.context;
        let name = service.and_then(|id| context.endpoints.name(&context.store, id));
        UpstreamFault {
            status: LOOP_STATUS,
            service: name.unwrap_or_default().into(),
            cause: Cause::Cycle,
        }
    }

    /// Returns the index of the hidden client with which a backend makes a call. Adds the client if
    /// it is new, and gives it the tasks that the call lists.
    fn ensure_hidden_client(
        &mut self,
        backend: u32,
        call: &UpstreamCall,
        request: &HttpTarget,
        swarm: &SwarmAccess<'_>,
    ) -> u32 {
        let backend = &self.backends[backend as usize];
        let node = backend.node;
        let address = upstream_address(&call.upstream, &networks_of(&backend.stored));
        let destination = self.ensure_destination(address, PortProtocol::Tcp, call.port);

        let existing = self.clients.iter().position(|client| {
            client.node == Some(node)
                && client.destination == destination
                && client.request == *request
                && client.setup.timeout.0 == call.timeout_ns
                && client.setup.retries == call.retries
        });
        let index = existing.unwrap_or_else(|| {
            self.clients
                .push(hidden_client(node, destination, call, request));
            self.update_for_client(destination, swarm.cluster);
            self.clients.len() - 1
        });

        // A proxy's list of tasks changes, so an existing client gets the current one too.
        let tasks: &[TaskId] = match &call.upstream {
            Upstream::Tasks { tasks, .. } => tasks,
            Upstream::Name(_) | Upstream::VirtualIp(..) => &[],
        };
        tasks.clone_into(&mut self.clients[index].addresses);
        u32::try_from(index).unwrap_or(0)
    }

    /// Tells the requests that depend on a call why it has to wait.
    pub(super) fn note_obstacle(&mut self, attempt: &RequestAttempt) {
        let client = &self.clients[attempt.client as usize];
        let fault = blame_called_service(client, NO_STATUS, attempt.cause);
        let waiting: Vec<u64> = self.chain(attempt.parent).map(|(id, _)| id).collect();
        for id in waiting {
            if let Some(relay) = self.relays.get_mut(&id) {
                relay.obstacle = Some(fault.clone());
            }
        }
    }

    /// Ends a request whose client does not wait any longer.
    pub(super) fn give_up(&mut self, id: u64, now_ns: u64) {
        let Some(relay) = self.relays.remove(&id) else {
            return;
        };

        // A call that merely takes long is to blame, too.
        let current_call = relay
            .next_call
            .checked_sub(1)
            .and_then(|index| relay.handling.calls().get(index));
        let slow = current_call.map(|call| UpstreamFault {
            status: NO_STATUS,
            service: Arc::clone(&call.service),
            cause: Cause::Busy,
        });

        let attempt = relay.attempt.because(Cause::Busy);
        self.fail_with_fault(
            &attempt,
            RequestResult::TimedOut,
            relay.obstacle.or(slow),
            now_ns,
        );
    }

    /// Fails the relay `id`, because the call that it has made in `attempt` has failed. `fault` is
    /// what that call has met further on, if anything.
    pub(super) fn fail_relay(
        &mut self,
        id: u64,
        attempt: &RequestAttempt,
        outcome: RequestResult,
        fault: Option<UpstreamFault>,
        now_ns: u64,
    ) {
        // The relay is gone if its client has given up, or its process has exited.
        let Some(relay) = self.relays.get_mut(&id) else {
            return;
        };
        let status = relay.status_after(outcome, fault.as_ref());

        // The called service is to blame, unless the fault names another one.
        let client = &self.clients[attempt.client as usize];
        let fault = match fault {
            Some(fault) if !fault.service.is_empty() => UpstreamFault { status, ..fault },
            Some(fault) => blame_called_service(client, status, fault.cause),
            None => blame_called_service(client, status, attempt.cause),
        };

        // `advance_relay` sends the error, because that needs access to the swarm.
        relay.handling = Arc::new(Handling::Fails(fault));
        self.schedule(
            now_ns,
            ScheduledAction::AdvanceRelay(id),
            RequestAttempt::new(attempt.client, now_ns),
        );
    }

    /// Answers a request with an error.
    fn answer_with(&mut self, id: u64, fault: UpstreamFault, now_ns: u64, swarm: &SwarmAccess<'_>) {
        let Some(Relay { attempt, path, .. }) = self.take_relay(id) else {
            return;
        };
        let entry_point = attempt.entry_point.unwrap_or(0);
        let network = &swarm.cluster.context.network;

        if self.is_path_intact(entry_point, path.backend, network) {
            self.fail_with_fault(&attempt, RequestResult::Error, Some(fault), now_ns);
        } else {
            let cause = self.why_unreachable(entry_point, path.backend, network);
            self.expire_later(attempt.because(cause));
        }
    }
}

/// Returns a fault of the service that a hidden client calls, and is named after.
fn blame_called_service(client: &Client, status: u16, cause: Cause) -> UpstreamFault {
    UpstreamFault {
        status,
        service: client.setup.name.as_str().into(),
        cause,
    }
}

/// What a task in some networks connects to for a call.
fn upstream_address(upstream: &Upstream, networks: &[NetworkId]) -> Address {
    let learnt = |services: &[ServiceId], network: NetworkId| Address::Service {
        services: services.to_vec(),
        network: networks.contains(&network).then_some(network),
        is_direct: matches!(upstream, Upstream::Tasks { .. }),
    };
    match upstream {
        Upstream::Name(name) => Address::Name {
            name: name.clone(),
            networks: Some(networks.to_vec()),
        },
        Upstream::VirtualIp(service, network) => learnt(&[*service], *network),
        Upstream::Tasks {
            services, network, ..
        } => learnt(services, *network),
    }
}

/// A client that sends nothing by itself, and makes a call for the tasks of a node.
fn hidden_client(
    node: NodeId,
    destination: u32,
    call: &UpstreamCall,
    request: &HttpTarget,
) -> Client {
    let target = TrafficTarget::Name {
        service: call.service.to_string(),
        on: String::new(),
        remembers: Duration(0),
    };
    let setup = ClientSetup {
        timeout: Duration(call.timeout_ns),
        retries: call.retries,
        ..ClientSetup::new(call.service.to_string(), target)
    };

    let mut client = Client::of(&setup, destination, 0);
    client.node = Some(node);
    client.request = request.clone();
    client
}
