//! Whether the tasks of a service still have what they wrote to their containers, or to the disks
//! of their nodes.

use super::index::{SwarmCauseIndex, TaskLifecycle};
use super::mount_users::MountUsers;
use super::triggers::Trigger;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::ids::ServiceId;
use crate::base::time::SimTime;
use crate::state::context::SharedPaths;
use crate::state::message::{Message, cause as message};
use crate::state::model::Mount;
use crate::swarm::cause_log::{NodeSetback, ShutdownReason, TaskEvent};
use crate::swarm::container_data::{ContainerData, DataKind, DataPlace, container_data};
use crate::swarm::local_data::{host_path, is_local_volume};

/// What has become of a service's data on the disks of nodes. The variants are ordered from
/// harmless to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum DataFate {
    /// Each replica runs with the data that it had.
    Kept,
    /// The data is still on its node, but its replica does not run.
    Unused,
    /// What may be only a cache has gone with its task.
    CacheLost,
    /// A replica has started without its data.
    LeftBehind,
    /// The data of a database has gone with its task.
    DatabaseLost,
    /// The volume or the disk with the data is gone.
    Destroyed,
}

impl DataFate {
    pub(crate) const fn is_lost_with_task(self) -> bool {
        matches!(self, Self::CacheLost | Self::DatabaseLost)
    }
}

/// The moment at which a replica has lost its data.
pub(crate) struct DataLoss<'s> {
    pub(crate) fate: DataFate,
    pub(crate) at: SimTime,
    pub(crate) message: Message,
    /// The path of the host that had the data. Nothing is lost if the nodes share it after all.
    pub(crate) host_path: Option<&'s str>,
    pub(super) triggers: Vec<Trigger<'s>>,
}

impl<'s> SwarmCauseIndex<'s> {
    /// Returns the worst thing that has happened to the local data of any replica of a service.
    /// Returns `None` if no task has run with local data.
    pub(super) fn data_fate(&self, service: ServiceId) -> Option<DataFate> {
        if let Some(worst) = self.data_losses(service, SimTime::ZERO).first() {
            return Some(worst.fate);
        }

        let slots = self.services.get(&service)?.slots.values();
        slots.filter_map(|tasks| self.intact_data_fate(tasks)).max()
    }

    /// Returns the local volumes with which the last tasks of a service ran, and which still exist,
    /// each with the hostname of its node.
    pub(crate) fn intact_volumes(&self, service: ServiceId) -> FlatSet<(&'s str, &'s str)> {
        let mut volumes = FlatSet::new();
        for life in self
            .runs_by_slot(service)
            .values()
            .filter_map(|it| it.last())
        {
            for mount in &life.task.spec.container.mounts {
                if is_local_volume(mount) && self.destroyed_data(life, mount).is_none() {
                    volumes.insert((mount.source.as_str(), self.hostname(life.node)));
                }
            }
        }
        volumes
    }

    /// Returns whether the data of a slot that has lost none is still in use.
    fn intact_data_fate(&self, tasks: &[TaskLifecycle<'s>]) -> Option<DataFate> {
        let last = tasks.iter().rfind(|life| {
            life.ran_at().is_some()
                && local_data(life, &self.swarm.kernel.shared_paths)
                    .next()
                    .is_some()
        })?;
        match self.swarm.kernel.store.task(last.task.id) {
            Some(task) if self.swarm.is_alive(task) => Some(DataFate::Kept),
            _ => Some(DataFate::Unused),
        }
    }

    /// Returns the data losses of a service from `since` on, the worst first and then in order of
    /// time.
    pub(crate) fn data_losses(&self, service: ServiceId, since: SimTime) -> Vec<DataLoss<'s>> {
        let runs_by_slot = self.runs_by_slot(service);
        let users = MountUsers::new(&runs_by_slot);

        let mut losses = Vec::new();
        for tasks in runs_by_slot.values() {
            let tasks = without_latecomers(tasks);
            for (index, life) in tasks.iter().enumerate() {
                let successor = tasks.get(index + 1).copied();
                for data in local_data(life, &self.swarm.kernel.shared_paths) {
                    match data.place {
                        DataPlace::Mount(mount) => {
                            losses.extend(self.destroyed_data(life, mount));
                            losses.extend(successor.and_then(|successor| {
                                self.data_left_behind(life, successor, mount, &users)
                            }));
                        }
                        DataPlace::Task { path, .. } => {
                            losses.extend(self.lost_with_task(life, successor, data.kind, path));
                        }
                    }
                }
            }
        }

        losses.retain(|it| it.at >= since);
        losses.order_by_key(|it| (std::cmp::Reverse(it.fate), it.at));
        losses.dedup_by_key(|it| (it.fate, it.at));
        losses
    }

    /// Returns the loss of the data at `path` in a task, once that has ended or its successor runs.
    fn lost_with_task(
        &self,
        life: &TaskLifecycle<'s>,
        successor: Option<&TaskLifecycle<'s>>,
        kind: DataKind,
        path: &str,
    ) -> Option<DataLoss<'s>> {
        let ended_at = life.time_of(|it| matches!(it, TaskEvent::Ended(..)));
        let replaced_at = successor.and_then(TaskLifecycle::ran_at);
        let at = ended_at.into_iter().chain(replaced_at).min()?;

        let name = &self.task_name(life);
        let (fate, message) = if kind == DataKind::Database {
            (
                DataFate::DatabaseLost,
                message::data_lost_with_task(name, path),
            )
        } else {
            (
                DataFate::CacheLost,
                message::cache_lost_with_task(name, path),
            )
        };
        Some(DataLoss {
            fate,
            at,
            message,
            host_path: None,
            triggers: self.why_terminated(life),
        })
    }

    /// Returns the loss of a mount that has been wiped or removed since a task ran with it.
    fn destroyed_data(&self, life: &TaskLifecycle<'s>, mount: &'s Mount) -> Option<DataLoss<'s>> {
        let node = self.hostname(life.node);
        let ran_at = life.ran_at()?;

        let disk_loss = self
            .setbacks(life.node)
            .iter()
            .find(|it| it.kind == NodeSetback::DiskLost && it.time.start >= ran_at);
        let removed_at = if is_local_volume(mount) {
            self.swarm
                .kernel
                .incidents
                .volume_removal(node, &mount.source, ran_at)
        } else {
            None
        };
        let at = disk_loss
            .map(|it| it.time.start)
            .into_iter()
            .chain(removed_at)
            .min()?;
        let disk_loss = disk_loss.filter(|it| it.time.start == at);

        Some(DataLoss {
            fate: DataFate::Destroyed,
            at,
            message: message::data_destroyed(&self.task_name(life), &mount.source, node),
            host_path: host_path(mount).map(String::as_str),
            triggers: Vec::from_iter(disk_loss.map(Trigger::from)),
        })
    }

    /// Returns a data loss if the `successor` of a task has run without `mount`, or on another
    /// node. Data that was destroyed before is left to [`Self::destroyed_data`].
    fn data_left_behind(
        &self,
        life: &TaskLifecycle<'s>,
        successor: &TaskLifecycle<'s>,
        mount: &'s Mount,
        users: &MountUsers<'_, '_>,
    ) -> Option<DataLoss<'s>> {
        let successor_ran_at = successor.ran_at()?;
        let was_already_destroyed = self
            .destroyed_data(life, mount)
            .is_some_and(|loss| loss.at <= successor.created_at);
        if was_already_destroyed {
            return None;
        }

        let name = &self.task_name(life);
        let source = &mount.source;
        let old_node = self.hostname(life.node);
        let new_node = self.hostname(successor.node);
        let new_mounts = &successor.task.spec.container.mounts;
        let is_unmounted = new_mounts.iter().all(|it| it.source != *source);

        let (message, triggers) = if is_unmounted {
            let triggers = self.last_update(successor, successor.created_at);
            (message::data_unmounted(name, source), triggers)
        } else if new_node != old_node && !users.is_swap(life, successor, mount) {
            let triggers = match life.shutdown_reason() {
                // Name no cause after a scale-down, because the log does not say why the slot later
                // got another node.
                Some(ShutdownReason::ScaledDown) => Vec::new(),
                _ => self.why_terminated(life),
            };
            (
                message::data_left(name, source, new_node, old_node),
                triggers,
            )
        } else {
            return None;
        };

        Some(DataLoss {
            fate: DataFate::LeftBehind,
            at: successor_ran_at,
            message,
            host_path: if is_unmounted {
                None
            } else {
                host_path(mount).map(String::as_str)
            },
            triggers,
        })
    }
}

/// Leaves out the tasks of a slot that first ran after their replacement, because their node came
/// back only then. They had stored nothing that it could miss.
fn without_latecomers<'t, 's>(tasks: &[&'t TaskLifecycle<'s>]) -> Vec<&'t TaskLifecycle<'s>> {
    let mut in_order: Vec<&TaskLifecycle<'s>> = Vec::new();
    for &life in tasks {
        let earlier_count = in_order.partition_point(|older| older.ran_at() <= life.ran_at());
        in_order.truncate(earlier_count);
        in_order.push(life);
    }
    in_order
}

/// Returns the data that a task has had on its node.
fn local_data<'s>(
    life: &TaskLifecycle<'s>,
    shared: &SharedPaths,
) -> impl Iterator<Item = ContainerData<'s>> {
    // A task that has never served has stored nothing, but its mounts may hold earlier data.
    let has_served = life
        .time_of(|it| matches!(it, TaskEvent::Available { .. }))
        .is_some();
    container_data(&life.task.spec.container)
        .filter(move |data| data.is_local(shared) && (has_served || data.mount().is_some()))
}
