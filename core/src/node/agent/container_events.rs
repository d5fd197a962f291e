//! Container events, as shown by `docker events`.
//!
//! Upstream: moby `daemon/{create,start,kill,stop,delete,monitor,health}.go`, wherever they log an
//! event. All events except the removal can be derived from the container's state, so nothing is
//! recorded while it exists. Removed containers are kept for a while.

use super::container::{Container, KILLED};
use super::controller::Controller;
use super::signal::KILL;
use super::{ContainerOf, HealthState};
use crate::base::collections::{StableSort as _, VecDeque};
use crate::base::time::{SECOND, SimTime};

/// Maximum number of removed containers kept; moby keeps the same number of events.
const REMOVED_COUNT_MAX: usize = 256;

/// A container event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ContainerEvent {
    /// The container was created.
    Created,
    /// The container's process was started.
    Started,
    /// The container's health status changed.
    Health(HealthState),
    /// This signal was sent to its process.
    Signalled(u32),
    /// The engine stopped it.
    Stopped,
    /// The container's process exited.
    Died {
        /// The exit code.
        code: i32,
        /// How many seconds it ran.
        ran_s: u64,
    },
    /// The container was removed.
    Removed,
    /// The container's process was frozen.
    Paused,
    /// The container's process was thawed.
    Unpaused,
    /// `docker restart` has started it again.
    Restarted,
    /// The container got another name.
    Renamed,
    /// The container's limits or its restart policy were changed.
    Updated,
    /// The kernel killed its process, because memory had run out.
    OutOfMemory,
}

/// A signal that was sent to end a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Signalled {
    pub(super) at: SimTime,
    pub(super) signal: u32,
    /// Whether the signal is part of a stop, after which the engine kills the process if need be.
    pub(super) is_stop: bool,
}

impl Container {
    /// All events up to a time, in order.
    pub fn past(&self, now: SimTime) -> Vec<(SimTime, ContainerEvent)> {
        let mut past = vec![(self.created_at, ContainerEvent::Created)];
        let Some(started_at) = self.started_at else {
            return past;
        };

        past.push((started_at, ContainerEvent::Started));
        for pause in &self.pauses {
            past.push((pause.from, ContainerEvent::Paused));
            if let Some(until) = pause.until {
                past.push((until, ContainerEvent::Unpaused));
            }
        }
        self.add_health_events(started_at, &mut past);
        self.add_exit_events(started_at, &mut past);

        past.retain(|(at, _)| *at <= now);
        past.order_by_key(|(at, _)| *at);
        past
    }

    /// Adds the changes of health that come before the exit.
    fn add_health_events(&self, started_at: SimTime, events: &mut Vec<(SimTime, ContainerEvent)>) {
        let health = self.health.unwrap_or_default();
        for (age_ns, state) in [
            (health.healthy_ns, HealthState::Healthy),
            (health.unhealthy_ns, HealthState::Unhealthy),
        ] {
            let Some(age_ns) = age_ns else {
                continue;
            };
            let at = started_at + age_ns;
            if self.end.is_none_or(|(ends_at, _)| at < ends_at) {
                events.push((at, ContainerEvent::Health(state)));
            }
        }
    }

    /// Adds the signals that reach the process, and its exit.
    fn add_exit_events(&self, started_at: SimTime, events: &mut Vec<(SimTime, ContainerEvent)>) {
        let signalled = self
            .signalled
            .filter(|signalled| self.end.is_none_or(|(ends_at, _)| signalled.at <= ends_at));
        if let Some(signalled) = signalled {
            events.push((signalled.at, ContainerEvent::Signalled(signalled.signal)));
        }

        let Some((ends_at, code)) = self.end else {
            return;
        };
        if self.memory_kill.is_some() {
            events.push((ends_at, ContainerEvent::OutOfMemory));
        }
        if let Some(signalled) = signalled {
            // The process has outlived the first signal.
            if code == KILLED && signalled.signal != KILL && self.memory_kill.is_none() {
                events.push((ends_at, ContainerEvent::Signalled(KILL)));
            }
            if signalled.is_stop {
                events.push((ends_at, ContainerEvent::Stopped));
            }
        }

        let ran_s = ends_at.since(started_at) / SECOND;
        events.push((ends_at, ContainerEvent::Died { code, ran_s }));
    }
}

/// The most recently removed containers of an engine.
#[derive(Clone, Debug, Default)]
pub(crate) struct RemovedContainers(VecDeque<(SimTime, Controller)>);

impl RemovedContainers {
    pub(super) fn add(&mut self, at: SimTime, controller: Controller) {
        if controller.container_of().is_none() {
            return;
        }
        if self.0.len() == REMOVED_COUNT_MAX {
            self.0.pop_front();
        }
        self.0.push_back((at, controller));
    }

    /// The containers whose removal is not complete.
    pub(super) fn lingering(&self, now: SimTime) -> impl Iterator<Item = ContainerOf<'_>> {
        self.0
            .iter()
            .filter(move |(_, controller)| controller.lingers_until > now)
            .filter_map(|(_, controller)| controller.container_of())
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (SimTime, ContainerOf<'_>)> {
        self.0
            .iter()
            .filter_map(|(at, controller)| Some((*at, controller.container_of()?)))
    }
}
