//! What a change does to the tasks that run already, and to their data.
//!
//! One run cannot tell, because the real swarm may have placed its tasks differently. So these
//! rules compare specs, and hold for every node on which an old task may be.

use std::sync::Arc;

use super::probe::any_update_replaces_tasks;
use super::restart::has_paused_node;
use super::{RemedyChange, TrialCluster};
use crate::base::collections::FlatSet;
use crate::state::engine::WellKnownImage;
use crate::state::model::{Service, ServiceSpec, SpecEdit, SpecRepair, TaskSpec};
use crate::state::registry::lacked_program;
use crate::swarm::local_data::{has_local_data, is_written_storage};
use crate::swarm::restart_risk::{RestartRisk, needs_its_node, risk_of_losing};
use crate::swarm::{ServiceStatus, Swarm};
use crate::tools::advice::rehearse::{replicas, restarting_services, unsaved_data};

/// The ways in which a change may lose data by restarting its service.
#[derive(Clone)]
pub(super) struct ChangeRisks {
    /// The risks of the change as the report tells the owner to make it.
    pub(super) of_advice: Vec<RestartRisk>,
    /// The risks of its docker command, which can restart a service that a deployment does not.
    pub(super) of_command: Vec<RestartRisk>,
}

impl ChangeRisks {
    /// Returns the risks that are left once the service is pinned to its node.
    pub(super) fn after_pin(mut self) -> Self {
        for risks in [&mut self.of_advice, &mut self.of_command] {
            risks.retain(|it| !matches!(it, RestartRisk::Unpinned | RestartRisk::DoubtfulPin));
        }
        self
    }
}

impl TrialCluster<'_> {
    /// Whether a change of placement or mounts can take a running task away from its data, or give
    /// a volume another writer.
    pub(super) fn endangers_data(&self, change: &RemedyChange) -> bool {
        match change {
            RemedyChange::Spec(name, edits) => self.running(name).is_some_and(|running| {
                edits
                    .iter()
                    .any(|edit| self.is_unsafe_edit(running, edit, change))
            }),
            RemedyChange::ForcedUpdate(name) => {
                self.running(name).is_some_and(|it| self.can_leave_data(it))
            }
            RemedyChange::SpreadLabel { key, .. } => {
                // The label must not open another node to a service that it pins.
                self.swarm().kernel.store.services().any(|service| {
                    let task = &service.spec.task;
                    has_local_data(task, &self.swarm().kernel.shared_paths)
                        && task.placement.constraints.iter().any(|it| it.contains(key))
                })
            }
            // A pin labels the node of its own task, and the others change no service.
            RemedyChange::Pin { .. }
            | RemedyChange::Worker(_)
            | RemedyChange::Managers { .. }
            | RemedyChange::Client { .. } => false,
        }
    }

    fn is_unsafe_edit(&self, running: &Service, edit: &SpecEdit, change: &RemedyChange) -> bool {
        let task = &running.spec.task;

        match edit {
            SpecEdit::Repair(SpecRepair::Remount {
                old_target, new, ..
            }) => {
                let mut mounts = task.container.mounts.iter();
                mounts.any(|old| old.target == *old_target && old.source != new.source)
            }
            SpecEdit::Constraint(_)
            | SpecEdit::Repair(SpecRepair::Constraint { .. } | SpecRepair::OnManagers) => {
                let leaves_data = has_local_data(task, &self.swarm().kernel.shared_paths)
                    && self.excludes_nodes(change);
                let may_start_tasks = self.lacks_tasks(running);
                leaves_data || may_start_tasks && self.has_other_writer(running)
            }
            // The task that goes may be the only one with the data of its node.
            SpecEdit::Repair(SpecRepair::FewerReplicas(count)) => {
                *count < self.most_running_tasks(running) && self.can_leave_data(running)
            }
            // A spread or a lower limit moves tasks, and a higher limit brings writers together.
            _ => edit.is_of_placement() && has_local_data(task, &self.swarm().kernel.shared_paths),
        }
    }

    /// Whether a change replaces all tasks of its service. A new placement alone does not.
    pub(super) fn replaces_tasks(&self, change: &RemedyChange) -> bool {
        self.versions(change).is_some_and(|(old, new)| {
            let mut task = TaskSpec::clone(&new.spec.task);
            task.placement.clone_from(&old.spec.task.placement);
            task != *old.spec.task
        })
    }

    /// Whether a change forbids a node on which a task of its service may run now.
    pub(super) fn excludes_nodes(&self, change: &RemedyChange) -> bool {
        let swarm = self.swarm();
        self.versions(change).is_some_and(|(old, new)| {
            let allowed: FlatSet<_> = swarm.suitable_nodes(&new).map(|node| node.id).collect();
            let mut old_nodes = swarm.suitable_nodes(old);
            old_nodes.any(|node| !allowed.contains(&node.id))
        })
    }

    /// Whether a change replaces, moves or removes a task that may run now.
    pub(super) fn stops_tasks(&self, change: &RemedyChange) -> bool {
        let removes_tasks = self.versions(change).is_some_and(|(old, new)| {
            replicas(&new).is_some_and(|count| count < self.most_running_tasks(old))
        });
        removes_tasks || self.replaces_tasks(change) || self.excludes_nodes(change)
    }

    /// Returns the ways in which a change may lose data when it is deployed with a stack file.
    pub(super) fn risks_of_deploying(&self, change: &RemedyChange) -> Vec<RestartRisk> {
        if self.stops_tasks(change) {
            self.risks_of_stopping(change)
        } else {
            Vec::new()
        }
    }

    pub(super) fn risks(&self, change: &RemedyChange) -> ChangeRisks {
        let of_command = self.risks_of_command(change);
        // A new placement takes a forced update, also after a deployment.
        let of_advice = if self.input.takes_settings() || change.moves_tasks() {
            of_command.clone()
        } else {
            self.risks_of_deploying(change)
        };
        ChangeRisks {
            of_advice,
            of_command,
        }
    }

    /// Returns the ways in which a change may lose data when its command is typed.
    pub(super) fn risks_of_command(&self, change: &RemedyChange) -> Vec<RestartRisk> {
        let Some(running) = change.updated_service().and_then(|name| self.running(name)) else {
            return Vec::new();
        };
        let mut risks = match change {
            RemedyChange::ForcedUpdate(_) => {
                let losing = self.risk_of_losing(running);
                return losing
                    .into_iter()
                    .chain(self.risk_of_leaving(running))
                    .collect();
            }
            RemedyChange::Pin { .. } => Vec::from_iter(self.risk_of_losing(running)),
            _ => self.risks_of_stopping(change),
        };

        // The last test takes a run, so it is only made if something is at stake.
        let is_harmless = risks.is_empty()
            || !change.moves_tasks()
                && !self.stops_tasks(change)
                && !any_update_replaces_tasks(self.settled, running.name());
        if is_harmless {
            risks.clear();
        }
        risks
    }

    fn risks_of_stopping(&self, change: &RemedyChange) -> Vec<RestartRisk> {
        let Some((running, changed)) = self.versions(change) else {
            return Vec::new();
        };
        if has_never_started(running) && !has_never_started(&changed) {
            return Vec::new();
        }

        let leaving = if self.excludes_nodes(change) {
            needs_its_node(&self.swarm().kernel, running).then_some(RestartRisk::Unpinned)
        } else {
            self.risk_of_leaving(running)
        };
        let losing = self.risk_of_losing(running);
        losing.into_iter().chain(leaving).collect()
    }

    /// Returns why a new task may lack what a task that runs now has in its container.
    fn risk_of_losing(&self, running: &Service) -> Option<RestartRisk> {
        let risk = risk_of_losing(&self.swarm().kernel, running)?;

        // A task that finds no room in the simulation may have got a node before it was paused.
        let swarm = self.running_swarm();
        let mut tasks = swarm.kernel.store.tasks_of_service(running.id);
        let has_started = tasks.any(|it| it.node_id.is_some()) || has_paused_node(swarm, running);

        let restarts_anyway = risk == RestartRisk::UnknownData
            && std::ptr::eq(swarm, self.swarm())
            && restarting_services(self.settled).contains(&running.id);
        (has_started && !restarts_anyway).then_some(risk)
    }

    /// Returns how many tasks of a service may run now. Those that find no room in the simulation
    /// may have got a node before it was paused.
    fn most_running_tasks(&self, service: &Service) -> u64 {
        let status = ServiceStatus::of(self.swarm(), service);
        if has_paused_node(self.swarm(), service) {
            status.running.max(status.wanted)
        } else {
            status.running
        }
    }

    /// Returns a service as it runs when the owner applies a fix.
    pub(super) fn running(&self, name: &str) -> Option<&Service> {
        let store = &self.running_swarm().kernel.store;
        store.service_by_name(name).map(|it| &**it)
    }

    fn running_swarm(&self) -> &Swarm {
        // A plan on an empty cluster does not know what runs, so the files may be deployed already.
        let has_services = self.before.kernel.store.services().next().is_some();
        if has_services {
            self.before
        } else {
            self.swarm()
        }
    }

    /// Returns the service whose spec a change edits, as it runs and with the change.
    fn versions(&self, change: &RemedyChange) -> Option<(&Service, Service)> {
        let RemedyChange::Spec(name, _) = change else {
            return None;
        };
        let mut changed = Service::clone(self.swarm().kernel.store.service_by_name(name)?);
        let spec: &mut ServiceSpec = Arc::make_mut(&mut changed.spec);
        SpecEdit::apply_all(&change.spec_edits(), spec);
        Some((self.running(name)?, changed))
    }

    fn can_leave_data(&self, service: &Service) -> bool {
        has_local_data(&service.spec.task, &self.swarm().kernel.shared_paths)
            && !service.spec.mode.is_of_nodes()
            && self.swarm().suitable_nodes(service).nth(1).is_some()
    }

    /// Whether another service writes to a volume or a path to which this one writes.
    fn has_other_writer(&self, service: &Service) -> bool {
        let services = self.swarm().kernel.store.services();
        services
            .filter(|other| other.id != service.id)
            .flat_map(|other| written_sources(other))
            .any(|source| written_sources(service).any(|it| it == source))
    }
}

/// Whether a well-known database cannot have started with its spec, and so has written nothing.
fn has_never_started(service: &Service) -> bool {
    let container = &service.spec.task.container;
    let Some(image) = WellKnownImage::of(container.origin()) else {
        return false;
    };
    if image.stale_mount(container).is_some_and(|it| it.is_certain) {
        return true;
    }

    // With a volume, it may have been set up earlier, and then needs no password.
    let lacks_something = image.lacking(container).is_some() || lacked_program(container).is_some();
    lacks_something && unsaved_data(service).is_some_and(|it| it.is_certain)
}

fn written_sources(service: &Service) -> impl Iterator<Item = &String> {
    let mounts = service.spec.task.container.mounts.iter();
    mounts
        .filter(|it| is_written_storage(it))
        .map(|it| &it.source)
}
