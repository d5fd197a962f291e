//! Notes the way of a request in the mesh, so that the playground can draw it.

use std::sync::Arc;

use super::{Fetch, Fetched};
use crate::node::mesh::{ConnectResult, Owner, RequestTrail, TrailEnd};
use crate::swarm::Swarm;

impl Fetch {
    /// Stores the route and the result of this request as the mesh's `last_request`. `fetched` is
    /// `None` while the request is pending.
    pub(super) fn record_trail(&self, swarm: &mut Swarm, fetched: Option<&Fetched>) {
        // Health checks ask their own container all the time, and `nc` sends no request.
        if self.is_to_own_container() || !self.url.has_request() {
            return;
        }

        swarm.mesh.last_request = Some(Arc::new(RequestTrail {
            asker: self.asker,
            target: format!("{}:{}", self.url.host, self.url.port),
            owner: self.addresses.front().map(|(_, owner)| *owner),
            hops: self.hops.clone(),
            began_at: self.began_at,
            end: fetched.map(|fetched| (swarm.kernel.now, trail_end(fetched))),
        }));
    }

    fn is_to_own_container(&self) -> bool {
        match (self.addresses.front().copied(), self.asker.container) {
            (Some((address, owner)), Some(container)) => {
                address.is_loopback() || owner == Owner::Task(container)
            }
            _ => false,
        }
    }
}

fn trail_end(fetched: &Fetched) -> TrailEnd {
    match fetched {
        Fetched::Page(page) => TrailEnd::Answered(page.status),
        Fetched::UnknownHost => TrailEnd::Nameless,
        Fetched::Closed(ConnectResult::Refused) => TrailEnd::Refused,
        Fetched::Closed(_)
        | Fetched::SynTimeout
        | Fetched::ConnectTimeout
        | Fetched::RequestTimeout {
            was_connected: false,
        } => TrailEnd::Silent,
        Fetched::RequestTimeout {
            was_connected: true,
        }
        | Fetched::Dropped
        | Fetched::NotTls => TrailEnd::Unanswered,
    }
}
