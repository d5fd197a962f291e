//! What Raft needs from the simulation.

use super::elections::Elections;
use super::{RaftEvent, Snapshots};
use crate::base::kernel::{EventQueue, Timer};
use crate::base::rng::Stream;
use crate::base::time::SimTime;
use crate::state::network::HostNetwork;

/// What [`super::Group`] needs from a simulation whose events are of type `E`.
pub struct Surroundings<'k, E> {
    /// The current time.
    pub now: SimTime,
    /// The queue for its timers.
    pub queue: &'k mut EventQueue<E>,
    /// Its random stream.
    pub stream: &'k mut Stream,
    /// The network between the hosts.
    pub network: &'k HostNetwork,
    /// The snapshot settings.
    pub snapshots: Snapshots,
    /// The elections of a recording, if the run follows one.
    pub elections: Option<Elections<'k>>,
}

impl<E: From<RaftEvent>> Surroundings<'_, E> {
    pub(super) fn push(&mut self, at: SimTime, event: RaftEvent) -> Timer {
        self.queue.push(at.max(self.now), event.into())
    }

    pub(super) fn cancel(&mut self, timer: &mut Option<Timer>) {
        if let Some(timer) = timer.take() {
            self.queue.cancel(timer);
        }
    }
}
