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

/// What something waits for.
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
    calm_at: SimTime,
    /// The same for the changes whose effects a run waits for. Those of endless loops are not.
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
        self.calm_at = swarm.kernel.now + warm_ups.map(|it| it.0).fold(SETTLE_NS, u64::max);
        if is_awaited {
            self.awaited_until = self.calm_at;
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
    /// Whether the next round has to run. If so, whether a run waits for it.
    due: Option<bool>,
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
            due: (has_effects || usage.clock).then_some(false),
        }
    }

    /// For a caller that checks it before anything else happens.
    pub(super) fn fresh(self) -> Self {
        Self {
            is_fresh: true,
            ..self
        }
    }

    /// Looks for changes. The round that was due at `next_at` moves by whole periods while there
    /// are none.
    pub(super) fn check(
        &mut self,
        swarm: &Swarm,
        site: ContainerSite,
        ambience: &Ambience,
        next_at: &mut SimTime,
        period_ns: u64,
    ) -> Wake {
        if self.due.is_none() {
            *next_at = *next_at
                + swarm
                    .kernel
                    .now
                    .since(*next_at)
                    .next_multiple_of(period_ns.max(1));
        }
        if !std::mem::take(&mut self.is_fresh)
            && self.due != Some(true)
            && self
                .files
                .as_ref()
                .is_some_and(|files| *files != container_files(swarm, site.id))
        {
            self.due = Some(ambience.is_write_awaited);
        }
        if let Some(at) = self.network_at.filter(|&at| at < ambience.calm_at) {
            self.due = self.due.max(Some(at < ambience.awaited_until));
        }
        let is_awaited = self.due == Some(true);
        Wake {
            at: self.due.map(|_| *next_at),
            is_awaited,
            on_files: !is_awaited && self.files.is_some(),
            on_network: !is_awaited && self.network_at.is_some(),
        }
    }
}
