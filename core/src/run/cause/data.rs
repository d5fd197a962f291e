//! Whether the tasks of a service still have what they wrote to the disks of their nodes.

use super::index::{SwarmCauseIndex, TaskLifecycle};
use super::triggers::Trigger;
use crate::base::collections::StableSort as _;
use crate::base::ids::ServiceId;
use crate::base::time::SimTime;
use crate::state::message::{Message, cause as message};
use crate::state::model::Mount;
use crate::swarm::cause_log::{NodeSetback, ShutdownReason};
use crate::swarm::local_data::{is_local_data, is_local_volume};

/// What has become of a service's data on the disks of nodes. The variants are ordered from
/// harmless to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum DataFate {
    /// Each replica runs with the data that it had.
    Kept,
    /// The data is still on its node, but its replica does not run.
    Unused,
    /// A replica has started without its data.
    LeftBehind,
    Destroyed,
}

/// The moment at which a replica has lost its data.
pub(super) struct DataLoss<'s> {
    pub(super) fate: DataFate,
    pub(super) at: SimTime,
    pub(super) message: Message,
    pub(super) triggers: Vec<Trigger<'s>>,
}

impl<'s> SwarmCauseIndex<'s> {
    /// Returns the worst thing that has happened to the local data of any replica of a service.
    /// Returns `None` if no task has run with local data.
    pub(super) fn data_fate(&self, service: ServiceId) -> Option<DataFate> {
        if let Some(worst) = self.data_losses(service, SimTime::ZERO).first() {
            return Some(worst.fate);
        }
        let fates = self
            .services
            .get(&service)?
            .slots
            .values()
            .filter_map(|tasks| {
                let last = tasks
                    .iter()
                    .rfind(|it| it.ran_at().is_some() && mounts(it).next().is_some())?;
                let stored = self.swarm.kernel.store.task(last.task.id);
                let runs = stored.is_some_and(|it| self.swarm.is_alive(it));
                Some(if runs {
                    DataFate::Kept
                } else {
                    DataFate::Unused
                })
            });
        fates.max()
    }

    /// Returns the data losses of a service from `since` on, the worst first and then in order of
    /// time.
    pub(super) fn data_losses(&self, service: ServiceId, since: SimTime) -> Vec<DataLoss<'s>> {
        let mut losses = Vec::new();
        for ran in self.runs_by_slot(service).values() {
            for (index, life) in ran.iter().enumerate() {
                let next = ran.get(index + 1).copied();
                let own = mounts(life).flat_map(|it| {
                    [
                        self.destruction(life, it),
                        next.and_then(|next| self.parting(life, next, it)),
                    ]
                });
                losses.extend(own.flatten().filter(|it| it.at >= since));
            }
        }
        losses.order_by_key(|it| (std::cmp::Reverse(it.fate), it.at));
        losses.dedup_by_key(|it| (it.fate, it.at));
        losses
    }

    /// Returns the loss of a mount that has been wiped or removed since a task ran with it.
    fn destruction(&self, life: &TaskLifecycle<'s>, mount: &Mount) -> Option<DataLoss<'s>> {
        let (name, storage, node) = (
            &self.task_name(life),
            &mount.source,
            self.hostname(life.node),
        );
        let (context, ran_at) = (&self.swarm.kernel, life.ran_at()?);
        let wipe = self
            .setbacks(life.node)
            .iter()
            .find(|it| it.kind == NodeSetback::DiskLost && it.time.start >= ran_at);
        let volume = context.volumes.get(node).and_then(|it| it.get(storage));
        if wipe.is_some()
            || is_local_volume(mount) && volume.is_none_or(|it| it.created_at > ran_at)
        {
            return Some(DataLoss {
                fate: DataFate::Destroyed,
                at: wipe.map_or(volume.map_or(context.now, |it| it.created_at), |it| {
                    it.time.start
                }),
                message: message::data_destroyed(name, storage, node),
                triggers: Vec::from_iter(wipe.map(Into::into)),
            });
        }
        None
    }

    /// Returns a data loss if `next`, the successor of a task, no longer has `mount` or runs on
    /// another node.
    fn parting(
        &self,
        life: &TaskLifecycle<'s>,
        next: &TaskLifecycle<'s>,
        mount: &Mount,
    ) -> Option<DataLoss<'s>> {
        let (name, storage) = (&self.task_name(life), &mount.source);
        let (node, new_node) = (self.hostname(life.node), self.hostname(next.node));
        if self
            .destruction(life, mount)
            .is_some_and(|it| it.at <= next.created_at)
        {
            return None;
        }
        let (message, triggers) = if next
            .task
            .spec
            .container
            .mounts
            .iter()
            .all(|it| it.source != *storage)
        {
            (
                message::data_unmounted(name, storage),
                self.last_update(next, next.created_at),
            )
        } else if new_node != node {
            (
                message::data_left(name, storage, new_node, node),
                match life.unwanted() {
                    // Name no cause after a scale-down, because the log does not say why the slot
                    // later got another node.
                    Some((_, ShutdownReason::ScaledDown)) => Vec::new(),
                    _ => self.why_terminated(life),
                },
            )
        } else {
            return None;
        };
        Some(DataLoss {
            fate: DataFate::LeftBehind,
            at: next.ran_at()?,
            message,
            triggers,
        })
    }
}

fn mounts<'s>(life: &TaskLifecycle<'s>) -> impl Iterator<Item = &'s Mount> {
    life.task
        .spec
        .container
        .mounts
        .iter()
        .filter(|it| is_local_data(it))
}
