//! What Raft needs from the simulation.

use super::elections::Elections;
use super::{ELECTION_TICKS, RaftEvent, Snapshots, TICK_NS};
use crate::base::ids::NodeId;
use crate::base::kernel::{EventQueue, Timer};
use crate::base::rng::Stream;
use crate::base::time::SimTime;
use crate::state::chance::{ChoiceKind, Chooser};
use crate::state::network::HostNetwork;

/// What [`super::Group`] needs from a simulation whose events are of type `E`.
pub struct Surroundings<'k, E> {
    /// The current time.
    pub now: SimTime,
    /// The queue for its timers.
    pub queue: &'k mut EventQueue<E>,
    /// The group's random stream.
    pub stream: &'k mut Stream,
    /// The network between the hosts.
    pub network: &'k HostNetwork,
    /// The snapshot settings.
    pub snapshots: Snapshots,
    /// The elections of a recording, if the run follows one.
    pub elections: Option<Elections<'k>>,
    /// What can override its draws; none for a group on its own.
    pub chooser: Option<Chooser<'k>>,
}

impl<E: From<RaftEvent>> Surroundings<'_, E> {
    pub(super) fn push(&mut self, at: SimTime, event: RaftEvent) -> Timer {
        self.queue.push(at.max(self.now), event.into())
    }

    /// The duration that the run chooses for a manager, where the stream has given `drawn_ns`.
    pub(super) fn choose_ns(
        &mut self,
        kind: ChoiceKind,
        host: NodeId,
        range_ns: [u64; 2],
        drawn_ns: u64,
    ) -> u64 {
        match &mut self.chooser {
            Some(chooser) => chooser.delay_ns(kind, host, range_ns, drawn_ns),
            None => drawn_ns,
        }
    }

    /// Draws a duration below `bound_ns` from a uniform distribution.
    pub(super) fn delay_ns(&mut self, kind: ChoiceKind, host: NodeId, bound_ns: u64) -> u64 {
        let drawn_ns = self.stream.below(bound_ns);
        self.choose_ns(kind, host, [0, bound_ns - 1], drawn_ns)
    }

    /// The election timeout of a manager in ticks: a new one, unless one is `kept`.
    pub(super) fn timeout_ticks(&mut self, host: NodeId, kept: Option<u64>) -> u64 {
        let drawn = kept.unwrap_or_else(|| ELECTION_TICKS + self.stream.below(ELECTION_TICKS));
        let range_ns = [ELECTION_TICKS, 2 * ELECTION_TICKS - 1].map(|ticks| ticks * TICK_NS);
        self.choose_ns(ChoiceKind::ElectionTimeout, host, range_ns, drawn * TICK_NS) / TICK_NS
    }

    pub(super) fn cancel(&mut self, timer: &mut Option<Timer>) {
        if let Some(timer) = timer.take() {
            self.queue.cancel(timer);
        }
    }
}
