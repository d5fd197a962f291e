//! The memory that the process of a container uses.
//!
//! A process takes the `memory` of its image just after its start, and then its `leak` in each
//! second in which it is not paused. Not modelled: swap, the page cache, and child processes, whose
//! kill would leave the container running.

use super::container::KILLED;
use super::{Container, ContainerOf, HiddenCause};
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::state::context::Context;
use crate::state::model::TaskSpec;
use crate::state::registry::memory_of;

/// When a process begins to take its memory. Real containers that needed more than their limit were
/// killed 0.1 to 0.2 s after their start, so the managers had seen them running.
const FILL_AFTER_NS: u64 = 150 * MILLISECOND;
/// How long a process takes to fill its memory. A node that runs out meanwhile kills the container
/// that is the largest then, which may not be the one that would become so.
const FILL_NS: u64 = 50 * MILLISECOND;

/// An amount of memory that grows steadily. Amounts are in billionths of a byte, so that a leak adds
/// a whole number of them in each nanosecond.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct MemoryUse {
    pub(crate) since: SimTime,
    nano_bytes: u128,
    bytes_per_second: u128,
}

const NANO_PER_BYTE: u128 = SECOND as u128;

impl MemoryUse {
    fn nano_bytes_at(self, at: SimTime) -> u128 {
        let leaked = self
            .bytes_per_second
            .saturating_mul(at.since(self.since).into());
        self.nano_bytes.saturating_add(leaked)
    }

    pub(crate) fn bytes_at(self, at: SimTime) -> u64 {
        u64::try_from(self.nano_bytes_at(at) / NANO_PER_BYTE).unwrap_or(u64::MAX)
    }

    pub(crate) fn leak_bytes_per_second(self) -> u64 {
        u64::try_from(self.bytes_per_second).unwrap_or(u64::MAX)
    }

    /// Returns the first moment at which it is above a limit, if there is one.
    pub(crate) fn exceeds_at(self, limit_bytes: u64) -> Option<SimTime> {
        let limit = u128::from(limit_bytes) * NANO_PER_BYTE;
        let Some(room) = limit.checked_sub(self.nano_bytes) else {
            return Some(self.since);
        };
        let filling_ns = u64::try_from(room.checked_div(self.bytes_per_second)? + 1).ok()?;
        self.since.0.checked_add(filling_ns).map(SimTime)
    }

    /// Returns the sum of two uses from `now` on.
    pub(crate) fn plus(self, other: Self, now: SimTime) -> Self {
        Self {
            since: now,
            nano_bytes: self
                .nano_bytes_at(now)
                .saturating_add(other.nano_bytes_at(now)),
            bytes_per_second: self.bytes_per_second + other.bytes_per_second,
        }
    }

    /// Returns a sum without one of its parts from `now` on.
    pub(crate) fn minus(self, part: Self, now: SimTime) -> Self {
        Self {
            since: now,
            nano_bytes: self
                .nano_bytes_at(now)
                .saturating_sub(part.nano_bytes_at(now)),
            bytes_per_second: self.bytes_per_second - part.bytes_per_second,
        }
    }
}

/// The memory of a running process.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MemoryDemand {
    pub(crate) usage: MemoryUse,
    /// When the process begins to grow at another rate, if it does.
    pub(crate) changes_at: Option<SimTime>,
}

/// Returns the memory limit of a container, if it has one.
pub(crate) fn memory_limit_bytes(spec: &TaskSpec) -> Option<u64> {
    let limit = u64::try_from(spec.resources.limits.memory_bytes).ok()?;
    (limit > 0).then_some(limit)
}

impl ContainerOf<'_> {
    /// Returns `None` if the container has no process, or if its image does not state its memory.
    pub(crate) fn memory_demand(&self, context: &Context) -> Option<MemoryDemand> {
        let now = context.now;
        let container = self.container;
        let fills_from = container.started_at? + FILL_AFTER_NS;
        let filled_at = fills_from + FILL_NS;
        if container.exit_code_at(now).is_some() {
            return None;
        }

        let stated = memory_of(context, self.spec)?;
        let initial = u128::from(stated.initial_bytes());
        let (usage, changes_at) = if now < fills_from {
            (MemoryUse::default(), Some(fills_from))
        } else if now < filled_at {
            let filling = MemoryUse {
                since: fills_from,
                nano_bytes: 0,
                bytes_per_second: initial * u128::from(SECOND / FILL_NS),
            };
            (filling, Some(filled_at))
        } else {
            let leak = u128::from(stated.leak_bytes_per_second());
            let leaking_ns = now
                .since(filled_at)
                .saturating_sub(container.paused_ns(now));
            let leaking = MemoryUse {
                since: now,
                nano_bytes: (initial * NANO_PER_BYTE).saturating_add(leak * u128::from(leaking_ns)),
                bytes_per_second: if container.is_paused_at(now) { 0 } else { leak },
            };
            (leaking, None)
        };
        Some(MemoryDemand { usage, changes_at })
    }

    /// Returns what the process was about to use when the kernel killed it. That is all that its
    /// image states, even if it had not filled it yet.
    pub(crate) fn memory_needed_at_end(&self, context: &Context) -> Option<u64> {
        let (ended_at, _) = self.container.end?;
        let filled_at = self.container.started_at? + FILL_AFTER_NS + FILL_NS;
        let stated = memory_of(context, self.spec)?;

        let leaking_ns = ended_at
            .since(filled_at)
            .saturating_sub(self.container.paused_ns(ended_at));
        let usage = MemoryUse {
            since: SimTime::ZERO,
            nano_bytes: u128::from(stated.initial_bytes()) * NANO_PER_BYTE,
            bytes_per_second: stated.leak_bytes_per_second().into(),
        };
        Some(usage.bytes_at(SimTime(leaking_ns)))
    }

    /// Returns the memory that the container uses now, as far as its image states that.
    pub(crate) fn memory_bytes(&self, context: &Context) -> u64 {
        self.memory_demand(context)
            .map_or(0, |demand| demand.usage.bytes_at(context.now))
    }
}

impl Container {
    /// Ends the process as the kernel does when memory runs out: at once, and without a signal from
    /// the engine.
    pub(crate) fn kill_for_memory(&mut self, now: SimTime, cause: HiddenCause) {
        self.end_by(now, KILLED);
        self.memory_kill = Some(cause);
    }

    /// Whether its process has begun to take its memory by `now`.
    pub(crate) fn has_taken_memory_by(&self, now: SimTime) -> bool {
        self.started_at.is_some_and(|at| at + FILL_AFTER_NS <= now)
    }

    /// Returns why the kernel has killed the process for memory, if it has by `now`.
    pub(crate) fn memory_kill_by(&self, now: SimTime) -> Option<HiddenCause> {
        self.exit_code_at(now).and(self.memory_kill)
    }
}
