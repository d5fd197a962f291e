//! Restores the state of an imported cluster: `cluster.snapshot` and `cluster.tasks`.

use std::sync::Arc;

use super::existing::earlier_spec;
use crate::base::collections::{BTreeMap, CollectTree as _};
use crate::base::ids::{NodeId, NodeIdentity};
use crate::base::time::{SECOND, SimTime};
use crate::run::scenario::{Action, Existing, ImportedService, ImportedState, ParsedScenario};
use crate::state::api;
use crate::state::context::Context;
use crate::state::engine::{Content, split_name};
use crate::state::model::{
    Cidr, Cluster, Endpoint, NodeState, Service, ServiceSpec, TaskSpec, TaskState, Text,
    UpdateState, UpdateStatus, Version,
};
use crate::state::observed::{DEFAULT_BRIDGE, Observed, ObservedFailure, SnapshotTime};
use crate::state::registry::{familiar, local_name};
use crate::swarm::OldTask;

/// What the real cluster calls the nodes that are part of the swarm, in their order.
pub(super) fn identities(scenario: &ParsedScenario, snapshot: &ImportedState) -> Vec<NodeIdentity> {
    let joined = scenario.nodes.iter().filter(|it| it.joined);
    let identity = |name: &str| {
        let node = snapshot.nodes.get(name)?;
        Some(NodeIdentity {
            id: Some(node.id.clone()).filter(|id| !id.is_empty()),
            hostname: node.hostname.clone(),
        })
    };
    joined
        .map(|setup| identity(&setup.name).unwrap_or_default())
        .collect()
}

/// The state of a node that the managers know to be down. Without the step that powers it off, the
/// node is up again.
pub(super) fn state_of(scenario: &ParsedScenario, name: &str) -> Option<NodeState> {
    let snapshot = scenario.existing.snapshot.as_ref()?;
    let state = snapshot.nodes.get(name)?.state?;
    let crashes_at_start = scenario
        .steps
        .iter()
        .filter(|step| step.at == SimTime::ZERO)
        .any(|step| matches!(&step.action, Action::Crash { node } if node == name));
    crashes_at_start.then_some(state)
}

/// Restores the settings of the swarm.
pub(super) fn configure(cluster: &mut Cluster, snapshot: &ImportedState) {
    if snapshot.autolock {
        cluster.spec.encryption_config.auto_lock_managers = true;
        cluster.unlock_key = Some(cluster.make_secret());
    }

    let founding = &mut cluster.founding;
    founding.address_pools.clone_from(&snapshot.address_pools);
    founding.subnet_bits = snapshot.subnet_size.unwrap_or(founding.subnet_bits);
    founding.data_path_port = snapshot.data_path_port.unwrap_or(founding.data_path_port);
}

/// Restores the imported history of the services, which have just been created. Returns their
/// tasks, the oldest of a slot first. `nodes` are the joined ones, in the order of the scenario.
/// Also replaces `context.observed`, and gives the registry the tags of the snapshot.
pub(super) fn restore(
    context: &mut Context,
    scenario: &ParsedScenario,
    nodes: &[NodeId],
) -> Vec<OldTask> {
    let hostnames = scenario
        .nodes
        .iter()
        .filter(|setup| setup.joined)
        .map(|setup| setup.name.as_str());
    let mut restorer = Restorer {
        hosts: hostnames.zip(nodes.iter().copied()).collect_tree(),
        observed: Observed::default(),
        tasks: Vec::new(),
    };

    let existing = &scenario.existing;
    if let Some(snapshot) = &existing.snapshot {
        restorer.observe(context, snapshot);
        for service in &existing.services {
            restorer.restore_service(context, snapshot, &service.what);
        }
    }
    context.observed = Arc::new(Observed {
        has_other_bridge: overlaps_default_bridge(existing),
        ..restorer.observed
    });

    // A task of the current spec that does not run yet is the newest of its slot. The running
    // tasks in `cluster.tasks` come before it, and after the other tasks of the snapshot.
    let (newer, mut tasks): (Vec<_>, Vec<_>) = restorer.tasks.into_iter().partition(|task| {
        let has_current_spec = task.spec.is_none();
        has_current_spec && task.state < TaskState::Running
    });
    tasks.extend(listed_tasks(context, existing, &restorer.hosts));
    tasks.extend(newer);
    tasks
}

/// Whether a network or an address pool uses addresses of Docker's default bridge.
fn overlaps_default_bridge(existing: &Existing) -> bool {
    let pools = existing.snapshot.iter().flat_map(|it| &it.address_pools);
    existing
        .networks
        .iter()
        .flat_map(|network| network.what.to_model().ipam)
        .filter_map(|range| range.subnet.parse::<Cidr>().ok())
        .chain(pools.copied())
        .any(|subnet| subnet.overlaps(DEFAULT_BRIDGE))
}

/// Returns the tasks of `cluster.tasks` whose service and node exist.
fn listed_tasks(
    context: &Context,
    existing: &Existing,
    hosts: &BTreeMap<&str, NodeId>,
) -> impl Iterator<Item = OldTask> {
    existing.tasks.iter().flatten().filter_map(|task| {
        let service = context.store.service_by_name(&task.service)?;
        let state = if task.is_complete {
            TaskState::Complete
        } else {
            TaskState::Running
        };
        let node = *hosts.get(task.node.as_str())?;
        Some(OldTask::new(service, task.slot, Some(node), state))
    })
}

/// Returns the earlier specs of a service, which a snapshot stores as patches of `current`.
fn restored_specs(
    context: &Context,
    service: &Service,
    imported: &ImportedService,
    current: &api::ServiceSpec,
) -> Vec<Arc<ServiceSpec>> {
    imported
        .specs
        .iter()
        .map(|patch| match patch.applied_to(current) {
            Ok(earlier) => Arc::new(earlier_spec(context, &earlier)),
            // Tasks and failures refer to these specs by index, so none may be left out.
            Err(_) => Arc::clone(&service.spec),
        })
        .collect()
}

/// Sets the previous spec, the state of the update, and the ports that the swarm has chosen.
fn write_service_history(
    context: &mut Context,
    service: &Service,
    imported: &ImportedService,
    earlier_specs: &[Arc<ServiceSpec>],
) {
    let now = context.now;
    let previous_spec = imported
        .previous_spec
        .and_then(|index| earlier_specs.get(index));

    let Ok(()) = context.store.update(now, |tx| {
        tx.update_service(service.id, |stored| {
            if let Some(previous) = previous_spec {
                // As after an update, the current spec gets a later version than the previous.
                stored.previous_spec = Some(Arc::clone(previous));
                stored.previous_spec_version = Some(Version::default());
                stored.spec_version = service.meta.version;
            }

            stored.update_status = imported.update.map(|state| update_status(state, now));

            if let Some(spec) = &service.spec.endpoint
                && !imported.ports.is_empty()
            {
                stored.endpoint = Some(Arc::new(Endpoint {
                    spec: Arc::clone(spec),
                    ports: imported.ports.iter().map(api::Port::to_model).collect(),
                    virtual_ips: Vec::new(),
                }));
            }
        });
        Ok::<_, std::convert::Infallible>(())
    });
}

fn update_status(state: UpdateState, now: SimTime) -> UpdateStatus {
    let message = match state {
        UpdateState::Updating => "update in progress",
        UpdateState::Paused => "update paused due to failure or early termination of a task",
        UpdateState::Completed => "update completed",
        UpdateState::RollbackStarted => "rollback in progress",
        UpdateState::RollbackPaused => {
            "rollback paused due to failure or early termination of a task"
        }
        UpdateState::RollbackCompleted => "rollback completed",
    };
    let is_over = matches!(
        state,
        UpdateState::Completed | UpdateState::RollbackCompleted
    );

    UpdateStatus {
        state,
        started_at: Some(now),
        completed_at: is_over.then_some(now),
        message: Text::constant(message),
    }
}

/// Collects the observations and the tasks of a snapshot.
struct Restorer<'s> {
    hosts: BTreeMap<&'s str, NodeId>,
    observed: Observed,
    tasks: Vec<OldTask>,
}

impl Restorer<'_> {
    /// Notes the facts about the snapshot itself, and gives the registry its tags.
    fn observe(&mut self, context: &mut Context, snapshot: &ImportedState) {
        let taken = snapshot.taken_at.or(snapshot.changed_at);
        self.observed = Observed {
            taken: taken.map(|at| SnapshotTime {
                unix_s: at.0 / SECOND,
                is_exact: snapshot.taken_at.is_some(),
            }),
            unresolved: snapshot.unresolved.iter().map(|it| familiar(it)).collect(),
            unread: snapshot.unread.clone(),
            left_out: snapshot.left_out.clone(),
            ..Observed::default()
        };

        for (tag, digest) in &snapshot.tags {
            let name = familiar(tag);
            let content = Content {
                digest: digest.as_str().into(),
                origin: name.as_str().into(),
                created_at: SimTime::ZERO,
            };
            context.images.push(&name, content);
        }
    }

    /// Restores what the snapshot says about one service: its earlier specs, its update, its
    /// failures and its tasks.
    fn restore_service(
        &mut self,
        context: &mut Context,
        snapshot: &ImportedState,
        spec: &api::ServiceSpec,
    ) {
        let Some(service) = context.store.service_by_name(&spec.name).cloned() else {
            return;
        };
        self.note_platforms(&service.spec.task);
        let Some(imported) = snapshot.services.get(&spec.name) else {
            return;
        };

        let earlier_specs = restored_specs(context, &service, imported, spec);
        write_service_history(context, &service, imported, &earlier_specs);

        for earlier in &earlier_specs {
            self.note_platforms(&earlier.task);
        }
        if !imported.unsure.is_empty() {
            self.observed
                .unsure
                .insert(service.id, imported.unsure.clone());
        }
        self.note_failures(&service, imported, &earlier_specs);
        self.note_tasks(&service, imported, &earlier_specs);
    }

    /// Notes the platforms of an image that a spec names by its digest.
    fn note_platforms(&mut self, spec: &TaskSpec) {
        let name = local_name(&spec.container.reference());
        if !name.contains('@') {
            return;
        }

        // A spec that was deployed without asking the registry has a digest and no platforms.
        let (repository, _) = split_name(&name);
        for key in [repository, &name] {
            let platforms = self.observed.platforms.entry(key.to_owned()).or_default();
            if platforms.is_empty() {
                platforms.clone_from(&spec.placement.platforms);
            }
        }
    }

    fn node_named(&self, hostname: &str) -> Option<NodeId> {
        self.hosts.get(hostname).copied()
    }

    fn note_failures(
        &mut self,
        service: &Service,
        past: &ImportedService,
        specs: &[Arc<ServiceSpec>],
    ) {
        for failure in &past.failures {
            let nodes: Vec<NodeId> = failure
                .nodes
                .iter()
                .filter_map(|name| self.node_named(name))
                .collect();
            let are_all_nodes_gone = nodes.is_empty() && !failure.nodes.is_empty();
            if are_all_nodes_gone {
                continue;
            }

            let earlier_spec = failure.spec.and_then(|index| specs.get(index));
            self.observed.failures.push(Arc::new(ObservedFailure {
                service: service.id,
                spec: Arc::clone(&earlier_spec.unwrap_or(&service.spec).task),
                nodes,
                stage: failure.stage,
                after_ns: failure.after.map_or(0, |after| after.0),
                exit_code: failure.exit_code,
                error: failure.error.clone(),
            }));
        }
    }

    /// Collects the tasks of a service, and notes if it was still updating or starting tasks.
    fn note_tasks(
        &mut self,
        service: &Service,
        imported: &ImportedService,
        earlier_specs: &[Arc<ServiceSpec>],
    ) {
        let is_updating = matches!(
            imported.update,
            Some(UpdateState::Updating | UpdateState::RollbackStarted)
        );
        let mut has_starting_task = false;

        for task in &imported.tasks {
            let node = task.node.as_ref().and_then(|name| self.node_named(name));
            let is_global = service.spec.mode.is_of_nodes();
            let is_node_gone = node.is_none() && (task.node.is_some() || is_global);
            if is_node_gone {
                continue;
            }

            let is_wanted = task.desired_state() <= TaskState::Complete;
            let is_starting = (TaskState::Assigned..TaskState::Running).contains(&task.state);
            has_starting_task |= is_wanted && is_starting;

            let defaults = OldTask::new(service, task.slot, node, task.state);
            self.tasks.push(OldTask {
                desired_state: match task.desired_state() {
                    // For a job, the desired state of a wanted task is `Complete`.
                    TaskState::Running => defaults.desired_state,
                    desired => desired,
                },
                spec: task
                    .spec
                    .and_then(|index| earlier_specs.get(index))
                    .cloned(),
                error: task.error.clone(),
                exit_code: task.exit_code,
                is_expired: task.expired,
                ..defaults
            });
        }

        // In a service whose tasks fail, a starting task is only the next attempt.
        if is_updating || (has_starting_task && imported.failures.is_empty()) {
            self.observed.unfinished.push(service.name().to_owned());
        }
    }
}
