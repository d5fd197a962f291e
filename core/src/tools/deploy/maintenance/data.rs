//! Says what a drain does to the data of a service. The rehearsal and the guards of its script both
//! ask [`DrainEffect`], so they agree.

use std::sync::Arc;

use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::run::report::finding::{FindingDetail, FindingKind, SwarmFinding};
use crate::state::message::{Message, cause, finding};
use crate::state::model::{Mount, MountType, Service, ServiceMode, Task, TaskState};
use crate::swarm::Swarm;
use crate::swarm::container_data::{DataKind, DataPlace, container_data};
use crate::swarm::kept_data::{KeptData, is_for_data, is_side_folder, kept_data, stated_data};
use crate::swarm::local_data::{host_path, is_local_volume};
use crate::swarm::restart_risk::{RestartRisk, needs_its_node, risk_of_losing};
use crate::tools::advice::rehearse::{possible_nodes, seems_shared};

/// What becomes of the data of a task whose node is drained.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DrainEffect {
    Harmless,
    /// The task may keep something that its successor lacks. Only its owner knows.
    Doubtful,
    /// The task can move away from a local volume, or from a path of its host.
    LeftBehind,
    /// No mount holds the data, so it is gone even if the next task gets the same node.
    Lost,
}

impl DrainEffect {
    pub(super) fn of(swarm: &Swarm, service: &Service) -> Self {
        let context = &swarm.kernel;
        let keeps_nothing = stated_data(context, service) == Some(KeptData::Nothing);
        let has_no_task = service.spec.mode == ServiceMode::Replicated { replicas: 0 };
        if keeps_nothing || has_no_task || service.spec.mode.is_job() {
            return Self::Harmless;
        }

        let risk = risk_of_losing(context, service);
        let is_stated = stated_data(context, service) == Some(KeptData::Data);
        let lacks_mount = matches!(
            risk,
            Some(RestartRisk::NoVolume | RestartRisk::VolumeOfTask)
        );
        if unsaved_database_path(service).is_some() || is_stated && lacks_mount {
            return Self::Lost;
        }

        let is_global = service.spec.mode == ServiceMode::Global;
        let can_move = !is_global && possible_nodes(context, service).len() > 1;
        let mounts = &service.spec.task.container.mounts;
        let has_local_data =
            mounts.iter().any(is_on_disk_of_node) || data_on_host(swarm, service).is_some();
        if can_move && has_local_data {
            return Self::LeftBehind;
        }

        let keeps_data = kept_data(context, service) == KeptData::Data;
        let may_leave_data = can_move && keeps_data && needs_its_node(context, service);
        // A global service of which nothing is known is an agent of its node, as a rule. It would
        // stop the script at every node.
        let may_lose_data = risk.is_some() && (keeps_data || !is_global);
        if may_leave_data || may_lose_data {
            Self::Doubtful
        } else {
            Self::Harmless
        }
    }
}

/// Whether a mount is a local volume that the next task of its slot uses again.
fn is_on_disk_of_node(mount: &Mount) -> bool {
    let is_of_slot = mount.kind == MountType::Volume
        && mount.source.contains(".Task.Slot")
        && matches!(mount.volume_driver.as_str(), "" | "local")
        && mount.options.volume_driver_opts.is_empty();
    is_local_volume(mount) || is_of_slot
}

/// Returns the data directory of a database that no lasting mount holds.
fn unsaved_database_path(service: &Service) -> Option<&str> {
    let mut data = container_data(&service.spec.task.container);
    data.find_map(|data| match data.place {
        DataPlace::Task { path, is_certain } if is_certain && data.kind == DataKind::Database => {
            Some(path)
        }
        _ => None,
    })
}

/// Returns a path of the host in which a service keeps data, and that other nodes lack.
fn data_on_host<'s>(swarm: &Swarm, service: &'s Service) -> Option<&'s String> {
    let container = &service.spec.task.container;
    container_data(container)
        .filter(|data| data.is_local(&swarm.kernel.shared_paths))
        .filter_map(|data| data.mount())
        .filter(|mount| is_for_data(mount, container) && !is_side_folder(mount))
        .filter_map(host_path)
        .find(|path| !seems_shared(path))
}

/// A task that has started without its data, although it has left no local volume behind. The
/// agents notice those by themselves.
pub(super) struct DrainLoss {
    pub(super) service: String,
    pub(super) message: Message,
    effect: DrainEffect,
    at: SimTime,
}

impl DrainLoss {
    pub(super) fn finding(&self) -> SwarmFinding {
        let message = self.message.clone();
        let mut loss = SwarmFinding::new(FindingKind::DataLeftBehind, &self.service, message);
        loss.from = self.at;
        if self.effect == DrainEffect::Lost {
            loss.remedy = Some(finding::add_volume());
            loss = loss.with_detail(Some(FindingDetail::UnmountedData));
        }
        loss
    }
}

/// The tasks that run on a node before it is drained.
pub(super) struct DrainedTasks {
    tasks: Vec<Arc<Task>>,
    drained_at: SimTime,
}

impl DrainedTasks {
    pub(super) fn on(swarm: &Swarm, node: NodeId) -> Self {
        let tasks = swarm.kernel.store.tasks_of_node(node);
        let running = tasks.filter(|it| it.is_wanted() && it.status.state == TaskState::Running);
        Self {
            tasks: running.cloned().collect(),
            drained_at: swarm.kernel.now,
        }
    }

    /// Returns what these tasks have lost, once their node is back.
    pub(super) fn losses(&self, swarm: &Swarm) -> Vec<DrainLoss> {
        let tasks = self.tasks.iter();
        tasks.filter_map(|task| self.loss_of(swarm, task)).collect()
    }

    fn loss_of(&self, swarm: &Swarm, task: &Task) -> Option<DrainLoss> {
        let store = &swarm.kernel.store;
        let service = store.service(task.service_id?)?;
        let name = store.task_name(task);

        let effect = DrainEffect::of(swarm, service);
        let message = match effect {
            DrainEffect::Harmless | DrainEffect::Doubtful => return None,
            DrainEffect::Lost => match unsaved_database_path(service) {
                Some(path) => cause::data_lost_with_task(&name, path),
                None => finding::stated_data_lost(&name),
            },
            DrainEffect::LeftBehind => {
                let path = data_on_host(swarm, service)?;
                let mut tasks = store.tasks_of_service(service.id);
                let successor = tasks.find(|it| it.slot == task.slot && it.is_wanted())?;
                let old_node = store.node(task.node_id?)?;
                let new_node = store.node(successor.node_id?)?;
                if new_node.id == old_node.id {
                    return None;
                }
                cause::data_left(&name, path, new_node.hostname(), old_node.hostname())
            }
        };

        Some(DrainLoss {
            service: service.name().to_owned(),
            message: message.masked(&swarm.kernel.mask),
            effect,
            at: self.drained_at,
        })
    }
}
