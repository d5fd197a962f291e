//! Opening a connection: from the client through an entry point to a backend.

use super::attempt::Shot;
use super::backend::{ActiveRequest, Taken};
use super::client::Connection;
use super::destination::Address;
use super::entry_point::{Around, BackendPath, Leads};
use super::{Plant, Traffic, TrafficTarget, settle};
use crate::base::time::{SECOND, SimTime};
use crate::state::request_stats::{Cause, RequestResult};

/// How long ARP looks for a container that is gone.
const SEARCH_NS: u64 = 3 * SECOND;

impl Traffic {
    /// Makes an attempt to send a request.
    pub(super) fn attempt(&mut self, mut shot: Shot, now_ns: u64, plant: &mut Plant<'_>) {
        let mut slot = None;
        let mut entrance = 0;
        let client = &mut self.clients[shot.client as usize];
        let is_udp = client.setup.is_udp();
        if !client.connections.is_empty() && shot.knocks == 0 {
            let place = client.next_connection as usize;
            client.next_connection =
                u32::try_from((place + 1) % client.connections.len()).unwrap_or(0);
            slot = Some(place);
            if let Some(kept) = client.connections[place] {
                if is_udp {
                    entrance = kept.place;
                    self.reuse_socket(&mut shot, kept, place, now_ns);
                } else if self.reuse(&shot, kept, place, now_ns, plant) {
                    return;
                }
            }
        }
        let client = &mut self.clients[shot.client as usize];
        let number = match shot.entry_point {
            Some(number) => number,
            None => {
                let Some(place) = client.next_door() else {
                    return self.fail(&shot.because(Cause::NoNode), RequestResult::Refused, now_ns);
                };
                client.entered[place] += 1;
                entrance = place;
                client.entry_points[place]
            }
        };
        shot.entry_point = Some(number);
        if !self.entry_points[number as usize].is_reached {
            return self.knock_later(shot.because(Cause::Unreachable), now_ns);
        }
        match self.lead(&shot, number, now_ns, plant) {
            Leads::Refused(cause) => {
                self.fail(&shot.because(cause), RequestResult::Refused, now_ns);
            }
            Leads::Nameless(cause) => {
                self.fail(&shot.because(cause), RequestResult::Unresolved, now_ns);
            }
            Leads::Silent(cause) => self.knock_later(shot.because(cause), now_ns),
            Leads::To(way) => {
                shot.backend = Some(way.backend);
                let Some(far_ns) = way.far_ns else {
                    let cause = self.obstacle(number, way.backend, &plant.cluster.context.network);
                    return self.knock_later(shot.because(cause), now_ns);
                };
                let backend = &self.backends[way.backend as usize];
                if now_ns < backend.knows_peers_ns && backend.node != self.node_of(number) {
                    return self.knock_later(shot.because(Cause::NoEngine), now_ns);
                }
                settle(
                    &mut self.backends[way.backend as usize],
                    &mut self.clients,
                    now_ns,
                );
                let backend = &mut self.backends[way.backend as usize];
                match backend.knock(now_ns) {
                    Taken::DoneAt(_) if !backend.has_port(way.port) => {
                        self.fail(&shot.because(Cause::NoPort), RequestResult::Refused, now_ns);
                    }
                    Taken::Refused => {
                        let cause = backend.refusal(now_ns);
                        self.fail(&shot.because(cause), RequestResult::Refused, now_ns);
                    }
                    Taken::Silent => {
                        let cause = backend.silence(now_ns);
                        // A neighbour finds out that no container has the address; a load balancer
                        // does not tell.
                        let is_given_up = shot.parent.is_some()
                            && !way.is_balanced
                            && now_ns >= shot.began_ns + SEARCH_NS;
                        if cause == Cause::Gone && is_given_up {
                            let destination = self.clients[shot.client as usize].destination;
                            let cause = self.destinations[destination as usize].absence(now_ns);
                            return self.fail(&shot.because(cause), RequestResult::Refused, now_ns);
                        }
                        self.knock_later(shot.because(cause), now_ns);
                    }
                    Taken::DoneAt(done_ns) => {
                        if let Some(slot) = slot {
                            let kept = Connection {
                                entry_point: number,
                                place: entrance,
                                way,
                                used_ns: done_ns,
                            };
                            self.keep(shot.client, slot, kept, now_ns);
                        }
                        let network_ns = far_ns.saturating_mul(if is_udp { 2 } else { 4 });
                        self.accept(&shot, way, (now_ns, done_ns), network_ns, plant);
                    }
                }
            }
        }
    }

    /// Picks the backend for a connection at an entry point.
    #[inline]
    fn lead(&mut self, shot: &Shot, number: u32, now_ns: u64, plant: &mut Plant<'_>) -> Leads {
        let entry_point = &mut self.entry_points[number as usize];
        let mut around = Around {
            mesh: &mut *plant.mesh,
            context: plant.cluster.context,
            destinations: &self.destinations,
            backends: &self.backends,
            numbers: &self.numbers,
        };
        entry_point.keep_up(now_ns, &mut around);
        let client = &mut self.clients[shot.client as usize];
        if let Some((until_ns, way)) = client.remembered
            && now_ns < until_ns
        {
            return Leads::To(entry_point.direct_way(way.backend, &around));
        }
        let destination = &self.destinations[client.destination as usize];
        let is_rotating = destination.is_rotating;
        // A client that resolved a task's address keeps it; a load balancer picks another backend
        // when one is removed.
        if let Some(backend) = shot.backend {
            if is_rotating {
                return Leads::To(entry_point.direct_way(backend, &around));
            } else if let Some(way) = entry_point.way_to(backend) {
                return Leads::To(way);
            }
        }
        let remembers = match (&destination.address, &client.setup.target) {
            (Address::Name { .. }, TrafficTarget::Name { remembers, .. }) => *remembers,
            (Address::Service { .. }, _) if is_rotating => {
                client.next_address = (client.next_address + 1) % client.addresses.len().max(1);
                let task = client.addresses.get(client.next_address);
                return match task.and_then(|task| self.numbers.get(task)) {
                    Some(&backend) => Leads::To(entry_point.direct_way(backend, &around)),
                    None => Leads::Refused(destination.absence(now_ns)),
                };
            }
            _ => return entry_point.open(now_ns, &mut around),
        };
        let until_ns = now_ns.saturating_add(remembers.0);
        if shot.knocks == 0 && now_ns >= client.resolved_until_ns {
            // The DNS server of a container is part of its engine.
            if around
                .context
                .absences
                .is_away(entry_point.node, SimTime(now_ns))
            {
                return Leads::Nameless(Cause::NoEngine);
            }
            client.resolved_until_ns = until_ns;
        }
        let leads = entry_point.open(now_ns, &mut around);
        if let (Leads::To(way), true) = (leads, is_rotating) {
            client.remembered = Some((until_ns, way));
        }
        leads
    }

    /// Queues a request at a backend.
    #[inline]
    pub(super) fn accept(
        &mut self,
        shot: &Shot,
        way: BackendPath,
        (now_ns, done_ns): (u64, u64),
        network_ns: u64,
        plant: &Plant<'_>,
    ) {
        let mut request = ActiveRequest {
            done_ns,
            first_ns: shot.first_ns,
            began_ns: shot.began_ns,
            accepted_ns: now_ns,
            network_ns,
            client: shot.client,
            entry_point: shot.entry_point.unwrap_or(0),
            attempt: shot.attempt,
            is_abandoned: false,
            is_balanced: way.is_balanced,
        };
        let may_relay = shot.parent.is_some() || !plant.proxies.is_empty();
        if may_relay && self.relay(shot, way, (now_ns, done_ns), network_ns, plant) {
            request.is_abandoned = true;
            return self.backends[way.backend as usize].accept(request);
        }
        let loss = if done_ns.saturating_add(network_ns) > self.deadline_ns(shot) {
            Some(Cause::Busy)
        } else if self.forgets(shot.client, way, done_ns - shot.began_ns) {
            Some(Cause::Idle)
        } else {
            let entry_point = &self.entry_points[request.entry_point as usize];
            entry_point.wipes(&request).then_some(Cause::NoEngine)
        };
        request.is_abandoned = loss.is_some();
        self.backends[way.backend as usize].accept(request);
        if let Some(cause) = loss {
            self.expire_later(shot.because(cause));
        }
    }
}
