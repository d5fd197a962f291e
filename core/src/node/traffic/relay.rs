//! Requests that a task answers by calling other services.
//!
//! Each call is a request of its own, from a hidden client on the node of the calling task, so it
//! meets the same tables and faults as any other. The first call that fails decides the answer, and
//! its cause is passed back along the chain.

use std::sync::Arc;

use super::attempt::{Deed, Shot};
use super::client::Client;
use super::destination::Address;
use super::entry_point::BackendPath;
use super::setup::{ClientSetup, TrafficTarget};
use super::{Plant, Traffic};
use crate::base::collections::FlatMap;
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

/// A request that waits for its task, or for the calls of that task.
#[derive(Clone, Debug)]
pub(super) struct Relay {
    pub(super) shot: Shot,
    pub(super) way: BackendPath,
    handling: Arc<Handling>,
    accepted_ns: u64,
    network_ns: u64,
    /// The index of its next call.
    next: usize,
    /// The number of calls that it has caused, if it is the first of its chain.
    call_count: u32,
    /// The key of its timeout among the scheduled deeds.
    timeout: (u64, u64),
    /// What its current call waits for, if something is wrong.
    obstacle: Option<UpstreamFault>,
}

impl Traffic {
    /// Takes over a request that a backend has accepted, if it is part of a chain.
    pub(super) fn relay(
        &mut self,
        shot: &Shot,
        way: BackendPath,
        (now_ns, done_ns): (u64, u64),
        network_ns: u64,
        plant: &Plant<'_>,
    ) -> bool {
        let (backend, client) = (
            &mut self.backends[way.backend as usize],
            &self.clients[shot.client as usize],
        );
        if backend.handlings.0 != plant.proxies.revision() {
            backend.handlings = (plant.proxies.revision(), FlatMap::new());
        }
        let handling = backend.handlings.1.entry(shot.client).or_insert_with(|| {
            plant
                .proxies
                .handling(plant.cluster, &backend.stored, &client.request, way.port)
        });
        let is_own = matches!(
            **handling,
            Handling::Own | Handling::Unknown | Handling::Fixed(..)
        );
        if shot.parent.is_none() && (is_own || client.setup.is_udp()) {
            return false;
        }
        let (handling, id) = (Arc::clone(handling), self.promised);
        self.promise(done_ns, Deed::Work(id), *shot);
        let timeout = (self.deadline_ns(shot).max(now_ns), self.promised);
        self.promise(timeout.0, Deed::GiveUp(id), *shot);
        let relay = Relay {
            shot: Shot { knocks: 0, ..*shot },
            way,
            handling,
            accepted_ns: now_ns,
            network_ns,
            next: 0,
            call_count: 0,
            timeout,
            obstacle: None,
        };
        self.relays.insert(id, relay);
        true
    }

    /// Whether a call is no longer awaited.
    #[inline]
    pub(super) fn is_orphan(&self, shot: &Shot) -> bool {
        shot.parent.is_some_and(|id| !self.relays.contains_key(&id))
    }

    pub(super) fn take_relay(&mut self, id: u64) -> Option<Relay> {
        let relay = self.relays.remove(&id)?;
        self.later.remove(&relay.timeout);
        Some(relay)
    }

    /// The relays of a chain, from this one back to the first.
    fn chain(&self, id: Option<u64>) -> impl Iterator<Item = (u64, &Relay)> {
        let get = |id: Option<u64>| Some((id?, self.relays.get(&id?)?));
        std::iter::successors(get(id), move |(_, relay)| get(relay.shot.parent))
    }

    /// Lets a task go on with a request: it makes the next call, or answers.
    pub(super) fn work(&mut self, id: u64, now_ns: u64, plant: &mut Plant<'_>) {
        let Some(relay) = self.relays.get_mut(&id) else {
            return;
        };
        let (handling, next, shot) = (Arc::clone(&relay.handling), relay.next, relay.shot);
        (relay.next, relay.obstacle) = (next + 1, None);
        let backend = relay.way.backend;
        match (&*handling, handling.calls().get(next)) {
            _ if self.is_orphan(&shot) => drop(self.take_relay(id)),
            (Handling::Fails(fault), _) => self.answer_with(id, fault.clone(), now_ns, plant),
            (Handling::Closed, _) => {
                self.take_relay(id);
                self.fail(&shot.because(Cause::NoPort), RequestResult::Refused, now_ns);
            }
            (_, Some(_)) if self.is_cycle(id) => {
                let service = self.backends[backend as usize].stored.service_id;
                let context = plant.cluster.context;
                let name = service.and_then(|id| context.endpoints.name(&context.store, id));
                let fault = UpstreamFault {
                    status: LOOP_STATUS,
                    service: name.unwrap_or_default().into(),
                    cause: Cause::Cycle,
                };
                self.answer_with(id, fault, now_ns, plant);
            }
            (_, Some(call)) => {
                let request = call.target(&self.clients[shot.client as usize].request);
                let client = self.caller(backend, call, &request, plant);
                self.attempt(
                    Shot {
                        parent: Some(id),
                        ..Shot::new(client, now_ns)
                    },
                    now_ns,
                    plant,
                );
            }
            (_, None) => {
                let Some(relay) = self.take_relay(id) else {
                    return;
                };
                let (entry_point, network) = (
                    shot.entry_point.unwrap_or(0),
                    &plant.cluster.context.network,
                );
                let wiped_ns = self.entry_points[entry_point as usize].wiped_ns;
                let is_wiped =
                    relay.way.is_balanced && (relay.accepted_ns..=now_ns).contains(&wiped_ns);
                if self.is_whole(entry_point, backend, network) && !is_wiped {
                    return self.succeed(&shot, backend, now_ns.saturating_add(relay.network_ns));
                }
                let deed = Deed::Answer {
                    used_ns: relay.accepted_ns,
                    is_balanced: relay.way.is_balanced,
                };
                let cause = self.obstacle(entry_point, backend, network);
                self.resend_later(shot.because(cause), deed, now_ns);
            }
        }
    }

    /// Counts a call, and tells whether the same request has come to the same service before.
    fn is_cycle(&mut self, id: u64) -> bool {
        let key = |relay: &Relay| {
            let service = self.backends[relay.way.backend as usize].stored.service_id;
            // Declared calls do not depend on what was asked for.
            let is_routed = matches!(*relay.handling, Handling::Forwards(_));
            (
                service,
                is_routed.then(|| &self.clients[relay.shot.client as usize].request),
            )
        };
        let own = self.relays.get(&id).map(key);
        let mut earlier = self.chain(Some(id)).enumerate().skip(1);
        let repeats =
            earlier.any(|(hops, (_, relay))| hops >= HOP_COUNT_MAX || Some(key(relay)) == own);
        drop(earlier);
        let first = self.chain(Some(id)).last().map(|(id, _)| id);
        let first = first.and_then(|id| self.relays.get_mut(&id));
        repeats
            || first.is_some_and(|relay| {
                relay.call_count += 1;
                relay.call_count > CALL_COUNT_MAX
            })
    }

    /// The hidden client with which a backend makes a call.
    fn caller(
        &mut self,
        backend: u32,
        call: &UpstreamCall,
        request: &HttpTarget,
        plant: &Plant<'_>,
    ) -> u32 {
        let (task, node) = (
            &self.backends[backend as usize].stored,
            self.backends[backend as usize].node,
        );
        let networks = networks_of(task);
        let learnt = |services: &[_], network, is_direct| Address::Service {
            services: services.to_vec(),
            network: networks.iter().copied().find(|it| it == network),
            is_direct,
        };
        let (address, tasks) = match &call.upstream {
            Upstream::Name(name) => (
                Address::Name {
                    name: name.clone(),
                    networks: Some(networks.clone()),
                },
                &[][..],
            ),
            Upstream::VirtualIp(service, network) => (learnt(&[*service], network, false), &[][..]),
            Upstream::Tasks(services, network, tasks) => {
                (learnt(services, network, true), &tasks[..])
            }
        };
        let destination = self.destination(address, PortProtocol::Tcp, call.port);
        let is_it = |it: &Client| {
            (it.node, it.destination, &it.request) == (Some(node), destination, request)
                && (it.setup.timeout.0, it.setup.retries) == (call.timeout_ns, call.retries)
        };
        let place = self.clients.iter().position(is_it).unwrap_or_else(|| {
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
            (client.node, client.request) = (Some(node), request.clone());
            self.clients.push(client);
            self.look_for_client(destination, plant.cluster);
            self.clients.len() - 1
        });
        tasks.clone_into(&mut self.clients[place].addresses);
        u32::try_from(place).unwrap_or(0)
    }

    /// The fault for which a call is to blame.
    fn fault_of(&self, shot: &Shot, status: u16) -> UpstreamFault {
        UpstreamFault {
            status,
            service: self.clients[shot.client as usize]
                .setup
                .name
                .as_str()
                .into(),
            cause: shot.cause,
        }
    }

    /// Tells the requests that depend on a call why it has to wait.
    pub(super) fn note_obstacle(&mut self, shot: &Shot) {
        let fault = self.fault_of(shot, 0);
        for id in self
            .chain(shot.parent)
            .map(|(id, _)| id)
            .collect::<Vec<_>>()
        {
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
        let call = relay
            .next
            .checked_sub(1)
            .and_then(|it| relay.handling.calls().get(it));
        let slow = call.map(|call| UpstreamFault {
            status: 0,
            service: Arc::clone(&call.service),
            cause: Cause::Busy,
        });
        let shot = relay.shot.because(Cause::Busy);
        self.fail_for(
            &shot,
            RequestResult::TimedOut,
            relay.obstacle.or(slow),
            now_ns,
        );
    }

    /// Fails the request for which a call was made, with the fault that the call has met further
    /// on, if any.
    pub(super) fn fail_parent(
        &mut self,
        shot: &Shot,
        outcome: RequestResult,
        fault: Option<UpstreamFault>,
        now_ns: u64,
    ) {
        let Some(relay) = shot.parent.and_then(|id| self.relays.get_mut(&id)) else {
            return;
        };
        let is_passed_on = matches!(*relay.handling, Handling::Forwards(_));
        let status = match (outcome, &fault) {
            (RequestResult::Error, Some(fault)) if is_passed_on || fault.status == LOOP_STATUS => {
                fault.status
            }
            (RequestResult::TimedOut, _) => 504,
            _ => 502,
        };
        let fault = match fault {
            Some(fault) if !fault.service.is_empty() => UpstreamFault { status, ..fault },
            Some(fault) => self.fault_of(&shot.because(fault.cause), status),
            None => self.fault_of(shot, status),
        };
        if let Some((id, relay)) = shot
            .parent
            .and_then(|id| Some((id, self.relays.get_mut(&id)?)))
        {
            relay.handling = Arc::new(Handling::Fails(fault));
            self.promise(now_ns, Deed::Work(id), Shot::new(shot.client, now_ns));
        }
    }

    /// Answers a request with an error.
    fn answer_with(&mut self, id: u64, fault: UpstreamFault, now_ns: u64, plant: &Plant<'_>) {
        let Some(Relay { shot, way, .. }) = self.take_relay(id) else {
            return;
        };
        let (entry_point, network) = (
            shot.entry_point.unwrap_or(0),
            &plant.cluster.context.network,
        );
        if self.is_whole(entry_point, way.backend, network) {
            self.fail_for(&shot, RequestResult::Error, Some(fault), now_ns);
        } else {
            self.expire_later(shot.because(self.obstacle(entry_point, way.backend, network)));
        }
    }
}
