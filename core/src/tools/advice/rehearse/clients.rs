//! The simulated clients that commands such as `check` and `plan` point at published ports and
//! proxy routes.

use crate::base::time::{MINUTE, SECOND, SimTime};
use crate::base::units::{Duration, Rate};
use crate::node::proxy::ProxyRoutes;
use crate::node::traffic::ClientSetup;
use crate::swarm::{Entrance, ServiceStatus, Swarm};

/// The published ports and routes that clients can test.
pub(crate) struct TestableEntrances {
    pub(crate) open: Vec<Entrance>,
    /// A note for each entrance that is broken.
    pub(crate) notes: Vec<String>,
}

/// The request rate and the retries of a generated client.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ClientProfile {
    pub(crate) rate: Rate,
    /// `None` leaves the retries and the timeout at their defaults.
    retries: Option<ClientRetries>,
}

#[derive(Clone, Copy, Debug)]
struct ClientRetries {
    /// How often a request is sent again.
    count: u32,
    /// How long each try may take.
    timeout: Duration,
}

impl ClientProfile {
    /// A client without retries. It suits planned changes, which should not lose any request.
    pub(crate) const STRICT: Self = Self {
        rate: Rate(10_000),
        retries: None,
    };
    /// A client that retries. It suits failures, which always lose the requests in flight.
    pub(crate) const PATIENT: Self = Self {
        rate: Rate(2_000),
        retries: Some(ClientRetries {
            count: 2,
            timeout: Duration(2 * SECOND),
        }),
    };

    /// Returns a client that sends to a published port or route.
    pub(crate) fn client(self, entrance: &Entrance, from: SimTime, until: SimTime) -> ClientSetup {
        let mut client = entrance.client(self.rate, from, until);
        if let Some(retries) = self.retries {
            client.retries = retries.count;
            client.timeout = retries.timeout;
        }
        client
    }
}

/// Returns the published ports and routes that work, and a note for each broken one, which no
/// client can test.
pub(crate) fn open_entrances(swarm: &Swarm, proxy_routes: ProxyRoutes) -> TestableEntrances {
    let runs = |name: &str| {
        let service = swarm.kernel.store.service_by_name(name);
        service.is_none_or(|it| ServiceStatus::of(swarm, it).running > 0)
    };
    let works = |entrance: &Entrance| {
        !entrance.is_broken
            && runs(&entrance.service)
            && entrance.upstream.as_deref().is_none_or(runs)
    };
    let (open, broken): (Vec<_>, Vec<_>) =
        swarm.entrances(proxy_routes).into_iter().partition(works);

    let unchecked_note = |entrance: &Entrance| {
        let name = &entrance.name;
        format!("{name} was not checked, because its requests fail from the start")
    };
    TestableEntrances {
        open,
        notes: broken.iter().map(unchecked_note).collect(),
    }
}

/// Returns how long proxies take to discover the current services, up to 10 minutes.
pub(crate) fn proxy_wait_ns(swarm: &Swarm) -> u64 {
    swarm
        .proxies
        .refresh_ns(&swarm.kernel.store)
        .min(10 * MINUTE)
}

/// Returns the published ports and routes that work and whose services have all their tasks.
pub(crate) fn complete_entrances(swarm: &Swarm) -> Vec<Entrance> {
    let is_complete = |name: &str| {
        let service = swarm.kernel.store.service_by_name(name);
        let status = service.map(|it| ServiceStatus::of(swarm, it));
        status.is_none_or(|it| it.running >= it.wanted)
    };

    let mut open = open_entrances(swarm, ProxyRoutes::InUse).open;
    open.retain(|it| is_complete(&it.service) && it.upstream.as_deref().is_none_or(is_complete));
    open
}
