//! Rolling updates: replace the tasks of a service slot by slot.
//!
//! Upstream: `manager/orchestrator/update/updater.go`. An `UpdateSupervisor` keeps at most one
//! updater per service. `updater` runs one update, from its first slot to the end of its
//! monitoring; `worker` updates one slot; `status` writes the update status of the service;
//! `order` decides which slot comes first.
//!
//! Upstream an updater is a goroutine with one goroutine per worker. Here each is a state machine
//! that is polled at the end of every transaction and after every timer. When a task ends, the
//! restart supervisor replaces it first, with the current spec; then the failure is counted; then
//! workers take more slots. Both orders are races upstream: see `failure-order` and `next-slot` in
//! [`crate::chance`]. Tasks that fail at the same moment are all counted before their workers ask
//! for slots, so a failure that `max_failure_ratio` tolerates takes part in that race, too.
//!
//! Not modelled: changed registry credentials, which update a service without replacing tasks.

mod order;
mod status;
mod updater;
mod worker;

use std::sync::Arc;

pub(crate) use order::SlotOrder;
pub(crate) use updater::UpdaterWork;

use self::updater::Updater;
use super::restart::RestartSupervisor;
use super::slot::Slot;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::{ServiceId, TaskId};
use crate::base::kernel::EventQueue;
use crate::state::context::{Context, Event};
use crate::state::facts::{HasStateFacts, StateFacts};
use crate::state::model::{Service, TaskState};
use crate::state::store::{Change, Delta};

/// Runs the updates of one orchestrator's services.
#[derive(Clone, Debug, Default)]
pub struct UpdateSupervisor {
    updaters: FlatMap<ServiceId, Updater>,
    /// Services with an update of which a worker may be able to continue.
    due: FlatSet<ServiceId>,
}

/// Whether an updater has work left.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum UpdaterState {
    Waiting,
    Done,
}

impl UpdateSupervisor {
    /// Updates the live slots of a service. An update to the same spec continues undisturbed; one
    /// to another spec is cancelled, but the tasks that it created stay.
    pub fn update(
        &mut self,
        context: &mut Context,
        restart: &mut RestartSupervisor,
        service: &Arc<Service>,
        slots: Vec<Slot>,
        order: SlotOrder,
    ) {
        if let Some(running) = self.updaters.get(&service.id) {
            if running.is_for(service) {
                return;
            }
            self.cancel(&mut context.queue, service.id);
        }

        let Some(mut updater) = Updater::start(context, service, slots, order) else {
            return;
        };
        if updater.advance(context, restart) == UpdaterState::Waiting {
            if updater.is_due() {
                self.due.insert(service.id);
            }
            self.updaters.insert(service.id, updater);
        }
    }

    /// Whether any update is running.
    pub(crate) fn is_busy(&self) -> bool {
        !self.updaters.is_empty()
    }

    /// The new tasks that a running update waits for. None if the service is not being updated.
    pub(crate) fn awaited(&self, service: ServiceId) -> Option<Vec<TaskId>> {
        let updater = self.updaters.get(&service)?;
        Some(updater.awaited().collect())
    }

    /// What the update of a service is busy with. None if the service is not being updated.
    pub(crate) fn work(&self, service: ServiceId) -> Option<UpdaterWork> {
        self.updaters.get(&service).map(Updater::work)
    }

    /// Cancels the update of a service.
    fn cancel(&mut self, queue: &mut EventQueue<Event>, service: ServiceId) {
        if let Some(updater) = self.updaters.remove(&service) {
            updater.disarm(queue);
        }
    }

    /// Cancels all updates. Called when the leader stops.
    pub fn stop(&mut self, queue: &mut EventQueue<Event>) {
        for updater in std::mem::take(&mut self.updaters).into_values() {
            updater.disarm(queue);
        }
    }

    /// Handles a transaction: counts failures first, then lets workers continue.
    pub(crate) fn on_commit(
        &mut self,
        context: &mut Context,
        restart: &mut RestartSupervisor,
        changes: &[Change],
    ) {
        if !self.updaters.is_empty() {
            for change in changes {
                self.on_change(context, restart, change);
            }
        }
        self.advance(context, restart);
    }

    /// Watches tasks created by updates.
    fn on_change(&mut self, context: &mut Context, restart: &RestartSupervisor, change: &Change) {
        match change {
            Change::Task(Delta::Updated { new, .. }) if new.status.state >= TaskState::Running => {
                let updater = new.service_id.and_then(|id| self.updaters.get_mut(&id));
                let Some(updater) = updater else { return };

                if updater.task_arrived(new) {
                    self.due.insert(updater.service_id());
                }
                if new.status.state > TaskState::Running
                    && updater.task_failed(context, restart, new) == UpdaterState::Done
                {
                    let service = updater.service_id();
                    self.cancel(&mut context.queue, service);
                }
            }
            // Upstream's updater continues, but has no effect any more.
            Change::Service(Delta::Deleted(service)) => {
                self.cancel(&mut context.queue, service.id);
            }
            _ => {}
        }
    }

    /// Lets workers continue if what they wait for may have happened.
    pub fn advance(&mut self, context: &mut Context, restart: &mut RestartSupervisor) {
        if self.due.is_empty() && restart.ended_services().len() == 0 {
            return;
        }

        self.due.extend(restart.ended_services());
        for service in std::mem::take(&mut self.due) {
            let Some(updater) = self.updaters.get_mut(&service) else {
                restart.take_ended(service);
                continue;
            };
            if updater.advance(context, restart) == UpdaterState::Done {
                self.updaters.remove(&service);
            } else if updater.is_due() {
                self.due.insert(service);
            }
        }
    }

    /// Handles the end of a worker's delay between slots.
    pub(crate) fn on_delay_over(
        &mut self,
        context: &mut Context,
        restart: &mut RestartSupervisor,
        service: ServiceId,
        worker: u32,
    ) {
        if let Some(updater) = self.updaters.get_mut(&service) {
            updater.wake(worker);
            self.due.insert(service);
            self.advance(context, restart);
        }
    }

    /// Handles the end of the monitoring period.
    pub(crate) fn on_monitor_over(&mut self, context: &mut Context, service: ServiceId) {
        // Removed first, because completing the update writes to the service, which may start the
        // next one.
        if let Some(updater) = self.updaters.remove(&service) {
            updater.complete(context);
        }
    }
}

impl HasStateFacts for UpdateSupervisor {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self { updaters, due } = self;
        facts.require(due.is_empty());
        for updater in updaters.values() {
            updater.add_facts(facts);
        }
    }
}
