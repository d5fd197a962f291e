//! When something in a container has to run again.
//!
//! A loop or a probe that has come to the same result as before gives that result until something
//! changes that it has read. Files are compared. The network counts as changed for a while after
//! each event that can concern it, because gossip and warm-ups take effect later and without
//! events.

use super::{ContainerSite, SnapshotEvidence};
use crate::base::time::{SECOND, SimTime};
use crate::docker::container_fs::container_files;
use crate::shell::Files;
use crate::swarm::Swarm;

/// Longer than nodes take to drop the tasks of a silent node.
const SETTLE_NS: u64 = 8 * SECOND;

/// What a process waits for: a time, a change of its files, or a change of the network.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::docker::daemon) struct Wake {
    pub(in crate::docker::daemon) at: Option<SimTime>,
    /// Whether a run goes on until then.
    pub(in crate::docker::daemon) is_awaited: bool,
    pub(in crate::docker::daemon) on_files: bool,
    pub(in crate::docker::daemon) on_network: bool,
}

impl Wake {
    pub(in crate::docker::daemon) fn at(at: Option<SimTime>, is_awaited: bool) -> Self {
        Self {
            at,
            is_awaited: is_awaited && at.is_some(),
            ..Self::default()
        }
    }

    /// A time until which a run goes on.
    pub(in crate::docker::daemon) fn awaited(at: Option<SimTime>) -> Self {
        Self::at(at, true)
    }

    /// A time that keeps no run going.
    pub(in crate::docker::daemon) fn background(at: Option<SimTime>) -> Self {
        Self::at(at, false)
    }

    /// Whatever comes first.
    pub(in crate::docker::daemon) fn or(self, other: Self) -> Self {
        Self {
            at: self.at.into_iter().chain(other.at).min(),
            is_awaited: self.is_awaited || other.is_awaited,
            on_files: self.on_files || other.on_files,
            on_network: self.on_network || other.on_network,
        }
    }
}

/// What all containers share.
#[derive(Clone, Debug, Default)]
pub(in crate::docker::daemon) struct Ambience {
    /// Until when the network can change by what has happened so far.
    network_settles_at: SimTime,
    /// Until when a run waits for the network to settle. Changes by endless loops do not count.
    awaited_until: SimTime,
    /// Whether a run waits for the effects of the files that were just written.
    pub(in crate::docker::daemon) is_write_awaited: bool,
    pub(in crate::docker::daemon) evidence: SnapshotEvidence,
}

impl Ambience {
    pub(in crate::docker::daemon) fn note_network_change(
        &mut self,
        swarm: &Swarm,
        is_awaited: bool,
    ) {
        let warm_ups = swarm
            .kernel
            .settings
            .images
            .values()
            .filter_map(|image| image.serving.warm_up);
        let settle_ns = warm_ups.map(|warm_up| warm_up.0).fold(SETTLE_NS, u64::max);
        self.network_settles_at = swarm.kernel.now + settle_ns;
        if is_awaited {
            self.awaited_until = self.network_settles_at;
        }
    }
}

/// What a process has used.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Usage {
    pub(super) files: bool,
    pub(super) clock: bool,
    /// Names and connections outside of its container.
    pub(super) network: bool,
}

/// What the last round of a loop or the last probe has read.
#[derive(Clone, Debug)]
pub(super) struct ReadSet {
    files: Option<Files>,
    /// When the round began, if it has used the network.
    network_at: Option<SimTime>,
    /// Whether `files` are known to be current at the next check.
    is_fresh: bool,
    next_round: RoundUrgency,
}

/// Whether the next round of a loop has to run, in ascending order of urgency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum RoundUrgency {
    /// The round would have the same result as the last one.
    Skippable,
    /// The round has to run, but keeps no run going.
    Background,
    Awaited,
}

impl RoundUrgency {
    fn due(is_awaited: bool) -> Self {
        if is_awaited {
            Self::Awaited
        } else {
            Self::Background
        }
    }
}

impl ReadSet {
    /// `has_effects` says that no round can be left out.
    pub(super) fn new(
        swarm: &Swarm,
        site: ContainerSite,
        usage: Usage,
        began_at: SimTime,
        has_effects: bool,
    ) -> Self {
        Self {
            files: usage.files.then(|| container_files(swarm, site.id)),
            network_at: usage.network.then_some(began_at),
            is_fresh: false,
            next_round: if has_effects || usage.clock {
                RoundUrgency::Background
            } else {
                RoundUrgency::Skippable
            },
        }
    }

    /// Skips the first comparison of files, for a caller that checks before anything else happens.
    pub(super) fn fresh(self) -> Self {
        Self {
            is_fresh: true,
            ..self
        }
    }

    /// Makes the next round due if the files or the network may have changed.
    fn check(&mut self, swarm: &Swarm, site: ContainerSite, ambience: &Ambience) {
        let is_fresh = std::mem::take(&mut self.is_fresh);
        if !is_fresh
            && self.next_round != RoundUrgency::Awaited
            && let Some(files) = &self.files
            && *files != container_files(swarm, site.id)
        {
            self.next_round = RoundUrgency::due(ambience.is_write_awaited);
        }

        if let Some(used_at) = self.network_at
            && used_at < ambience.network_settles_at
        {
            let urgency = RoundUrgency::due(used_at < ambience.awaited_until);
            self.next_round = self.next_round.max(urgency);
        }
    }
}

/// A loop or a health check that repeats its last round until something changes that it has read.
#[derive(Clone, Debug)]
pub(super) struct SteadyLoop {
    pub(super) reads: ReadSet,
    /// The time from one round to the next.
    pub(super) period_ns: u64,
}

impl SteadyLoop {
    /// Looks for changes, and returns what the next round waits for. The round that was due at
    /// `next_at` moves by whole periods while there are none.
    pub(super) fn next_round(
        &mut self,
        swarm: &Swarm,
        site: ContainerSite,
        ambience: &Ambience,
        next_at: &mut SimTime,
    ) -> Wake {
        let reads = &mut self.reads;
        if reads.next_round == RoundUrgency::Skippable {
            let overdue_ns = swarm.kernel.now.since(*next_at);
            *next_at = *next_at + overdue_ns.next_multiple_of(self.period_ns.max(1));
        }

        reads.check(swarm, site, ambience);
        let is_due = reads.next_round != RoundUrgency::Skippable;
        let is_awaited = reads.next_round == RoundUrgency::Awaited;
        Wake {
            at: is_due.then_some(*next_at),
            is_awaited,
            on_files: !is_awaited && reads.files.is_some(),
            on_network: !is_awaited && reads.network_at.is_some(),
        }
    }
}
