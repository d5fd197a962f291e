//! Notes the way of a request in the mesh, so that the playground can draw it.

use std::sync::Arc;

use super::{Fetch, Fetched};
use crate::node::mesh::{ConnectResult, Owner, RequestTrail, TrailEnd};
use crate::swarm::Swarm;

impl Fetch {
    /// Stores the route and the result of this request as the mesh's `last_request`. `fetched` is
    /// `None` while the request is pending.
    pub(super) fn record_trail(&self, swarm: &mut Swarm, fetched: Option<&Fetched>) {
        let destination = self.addresses.front().copied();
        // Health checks ask their own container all the time, and `nc` sends no request.
        let is_to_itself = match (destination, self.asker.container) {
            (Some((address, owner)), Some(container)) => {
                address.is_loopback() || owner == Owner::Task(container)
            }
            _ => false,
        };
        if is_to_itself || self.url.path.is_empty() {
            return;
        }

        let end = fetched.map(|fetched| match fetched {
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
        });

        swarm.mesh.last_request = Some(Arc::new(RequestTrail {
            asker: self.asker,
            target: format!("{}:{}", self.url.host, self.url.port),
            owner: destination.map(|(_, owner)| owner),
            hops: self.hops.clone(),
            began_at: self.began_at,
            end: end.map(|end| (swarm.kernel.now, end)),
        }));
    }
}
