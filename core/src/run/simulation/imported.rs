//! Restores the state of an imported cluster: `cluster.snapshot` and `cluster.tasks`.

use std::sync::Arc;

use super::existing::earlier_spec;
use crate::base::collections::{BTreeMap, CollectTree as _};
use crate::base::ids::{NodeId, NodeIdentity};
use crate::base::time::{SECOND, SimTime};
use crate::run::scenario::{Action, ImportedService, ImportedState, Scenario};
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
pub(super) fn identities(scenario: &Scenario, snapshot: &ImportedState) -> Vec<NodeIdentity> {
    let joined = scenario.nodes.iter().filter(|it| it.joined);
    let identity = |name: &str| {
        let node = snapshot.nodes.get(name)?;
        Some(NodeIdentity {
            id: Some(node.id.clone()).filter(|id| !id.is_empty()),
            hostname: node.hostname.clone(),
        })
    };
    joined
        .map(|it| identity(&it.name).unwrap_or_default())
        .collect()
}

/// The state of a node that the managers know to be away. Without the step that powers it off, it
/// is back.
pub(super) fn state_of(scenario: &Scenario, name: &str) -> Option<NodeState> {
    let state = scenario
        .existing
        .snapshot
        .as_ref()?
        .nodes
        .get(name)?
        .state?;
    let mut first = scenario.steps.iter().filter(|it| it.at == SimTime::ZERO);
    first
        .any(|it| matches!(&it.action, Action::Crash { node } if node == name))
        .then_some(state)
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

/// Gives the services, which have just been created, their past. Returns their tasks, the oldest of
/// a slot first. `nodes` are the joined ones, in the order of the scenario.
pub(super) fn restore(
    context: &mut Context,
    scenario: &Scenario,
    nodes: &[NodeId],
) -> Vec<OldTask> {
    let joined = scenario.nodes.iter().filter(|one| one.joined);
    let joined = joined.map(|setup| setup.name.as_str());
    let mut restorer = Restorer {
        hosts: joined.zip(nodes.iter().copied()).collect_tree(),
        observed: Observed::default(),
        tasks: Vec::new(),
    };
    let existing = &scenario.existing;
    if let Some(snapshot) = &existing.snapshot {
        restorer.observe(context, snapshot);
        for spec in existing.services.iter().map(|it| &it.what) {
            let Some(service) = context.store.service_by_name(&spec.name).cloned() else {
                continue;
            };
            restorer.note_platforms(&service.spec.task);
            if let Some(past) = snapshot.services.get(&spec.name) {
                let specs = past.specs.iter().map(|patch| match patch.applied_to(spec) {
                    Ok(earlier) => Arc::new(earlier_spec(context, &earlier)),
                    Err(_) => Arc::clone(&service.spec),
                });
                let specs: Vec<_> = specs.collect();
                restore_service(context, &service, past, &specs);
                restorer.note_service(&service, past, &specs);
            }
        }
    }
    let Restorer {
        hosts,
        observed,
        tasks,
    } = restorer;
    let ranges = existing
        .networks
        .iter()
        .flat_map(|it| it.what.to_model().ipam);
    let pools = existing.snapshot.iter().flat_map(|it| &it.address_pools);
    let mut subnets = ranges
        .filter_map(|it| it.subnet.parse::<Cidr>().ok())
        .chain(pools.copied());
    context.observed = Arc::new(Observed {
        has_other_bridge: subnets.any(|it| it.overlaps(DEFAULT_BRIDGE)),
        ..observed
    });
    let plain = existing.tasks.iter().flatten().filter_map(|task| {
        let service = context.store.service_by_name(&task.service)?;
        let state = if task.is_complete {
            TaskState::Complete
        } else {
            TaskState::Running
        };
        let node = *hosts.get(task.node.as_str())?;
        Some(OldTask::new(service, task.slot, Some(node), state))
    });
    let (newer, older): (Vec<_>, Vec<_>) = tasks
        .into_iter()
        .partition(|it| it.spec.is_none() && it.state < TaskState::Running);
    older.into_iter().chain(plain).chain(newer).collect()
}

/// Sets the previous spec, the state of the update, and the ports that the swarm has chosen.
fn restore_service(
    context: &mut Context,
    service: &Service,
    past: &ImportedService,
    specs: &[Arc<ServiceSpec>],
) {
    let now = context.now;
    let Ok(()) = context.store.update(now, |tx| {
        tx.update_service(service.id, |new| {
            if let Some(previous) = past.previous_spec.and_then(|index| specs.get(index)) {
                new.previous_spec = Some(Arc::clone(previous));
                new.previous_spec_version = Some(Version::default());
                new.spec_version = service.meta.version;
            }
            new.update_status = past.update.map(|state| update_status(state, now));
            if let Some(spec) = service
                .spec
                .endpoint
                .as_ref()
                .filter(|_| !past.ports.is_empty())
            {
                new.endpoint = Some(Arc::new(Endpoint {
                    spec: Arc::clone(spec),
                    ports: past.ports.iter().map(api::Port::to_model).collect(),
                    virtual_ips: Vec::new(),
                }));
            }
        });
        Ok::<_, std::convert::Infallible>(())
    });
}

fn update_status(state: UpdateState, now: SimTime) -> UpdateStatus {
    let (message, is_over) = match state {
        UpdateState::Updating => ("update in progress", false),
        UpdateState::Paused => (
            "update paused due to failure or early termination of a task",
            false,
        ),
        UpdateState::Completed => ("update completed", true),
        UpdateState::RollbackStarted => ("rollback in progress", false),
        UpdateState::RollbackPaused => (
            "rollback paused due to failure or early termination of a task",
            false,
        ),
        UpdateState::RollbackCompleted => ("rollback completed", true),
    };
    UpdateStatus {
        state,
        started_at: Some(now),
        completed_at: is_over.then_some(now),
        message: Text::constant(message),
    }
}

struct Restorer<'s> {
    hosts: BTreeMap<&'s str, NodeId>,
    observed: Observed,
    tasks: Vec<OldTask>,
}

impl Restorer<'_> {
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

    fn note_platforms(&mut self, spec: &TaskSpec) {
        let (name, platforms) = (
            local_name(&spec.container.reference()),
            &spec.placement.platforms,
        );
        if !name.contains('@') {
            return;
        }
        // A spec that was deployed without asking the registry has a digest and no platforms.
        for key in [split_name(&name).0, &name] {
            let known = self.observed.platforms.entry(key.to_owned()).or_default();
            if known.is_empty() {
                known.clone_from(platforms);
            }
        }
    }

    fn note_service(
        &mut self,
        service: &Service,
        past: &ImportedService,
        specs: &[Arc<ServiceSpec>],
    ) {
        let spec_of = |index: Option<usize>| index.and_then(|index| specs.get(index));
        for spec in specs {
            self.note_platforms(&spec.task);
        }
        if !past.unsure.is_empty() {
            self.observed.unsure.insert(service.id, past.unsure.clone());
        }
        let node = |name: &String| self.hosts.get(name.as_str()).copied();
        for failure in &past.failures {
            let nodes: Vec<NodeId> = failure.nodes.iter().filter_map(node).collect();
            if nodes.is_empty() == failure.nodes.is_empty() {
                self.observed.failures.push(Arc::new(ObservedFailure {
                    service: service.id,
                    spec: Arc::clone(&spec_of(failure.spec).unwrap_or(&service.spec).task),
                    nodes,
                    stage: failure.stage,
                    after_ns: failure.after.map_or(0, |it| it.0),
                    exit_code: failure.exit_code,
                    error: failure.error.clone(),
                }));
            }
        }
        let mut is_unfinished = matches!(
            past.update,
            Some(UpdateState::Updating | UpdateState::RollbackStarted)
        );
        for task in &past.tasks {
            let place = task.node.as_ref().and_then(node);
            if place.is_none() && (task.node.is_some() || service.spec.mode.is_of_nodes()) {
                continue;
            }
            is_unfinished |= past.failures.is_empty()
                && task.desired_state() <= TaskState::Complete
                && (TaskState::Assigned..TaskState::Running).contains(&task.state);
            let old = OldTask::new(service, task.slot, place, task.state);
            self.tasks.push(OldTask {
                desired_state: match task.desired_state() {
                    TaskState::Running => old.desired_state,
                    desired => desired,
                },
                spec: spec_of(task.spec).cloned(),
                error: task.error.clone(),
                exit_code: task.exit_code,
                is_expired: task.expired,
                ..old
            });
        }
        if is_unfinished {
            self.observed.unfinished.push(service.name().to_owned());
        }
    }
}
