//! Services: their specs with names in place of IDs, their previous specs and their updates.

use serde::Deserialize;

use super::read::{ExtraKeys, InputPart, InspectReader};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::time::SECOND;
use crate::run::scenario::{ImportedService, SpecPatch, WallTime};
use crate::state::api::{Dns, Port, ServiceSpec, TaskSpec, UpdateConfig};
use crate::state::constraint::Constraint;
use crate::state::model::{LABEL_NAMESPACE, PublishMode, RestartPolicy, UpdateState};
use crate::state::observed::DefaultedField;

/// The names of the imported networks and nodes by their IDs, and the IDs of the services that are
/// left out.
#[derive(Clone, Debug, Default)]
pub(super) struct Ids {
    pub(super) networks: FlatMap<String, String>,
    pub(super) nodes: FlatMap<String, String>,
    /// The IDs of the services that are left out, because they run no containers or cannot be read.
    pub(super) left_out_services: FlatSet<String>,
}

impl Ids {
    pub(super) fn has_network_named(&self, name: &str) -> bool {
        self.networks.values().any(|it| it == name)
    }
}

/// The prefix of the generated name for a network of which only the ID is known.
pub(super) const UNKNOWN_NETWORK_PREFIX: &str = "network-";
/// The default that `inspect` shows for services that set no grace period.
const STOP_GRACE_PERIOD_NS: u64 = 10 * SECOND;
/// The number of hexadecimal digits in a SHA-256 digest.
const DIGEST_LENGTH: usize = 64;

/// The fields of a service beside its specs.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct ServiceHead {
    #[serde(rename = "ID")]
    id: String,
    updated_at: String,
    update_status: Option<InspectedUpdate>,
    endpoint: InspectedEndpoint,
    job_status: Option<InspectedJob>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct InspectedUpdate {
    state: String,
    started_at: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct InspectedEndpoint {
    ports: Vec<Port>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct InspectedJob {
    job_iteration: Iteration,
}

/// Which run of a job something belongs to.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct Iteration {
    pub(super) index: u64,
}

/// A service as read from the imported docker output, with its current and earlier specs.
pub(super) struct ServiceRead {
    pub(super) id: String,
    pub(super) part: InputPart,
    pub(super) spec: ServiceSpec,
    pub(super) previous: Option<ServiceSpec>,
    /// The service's `UpdatedAt`, if known.
    pub(super) updated_at: Option<WallTime>,
    /// When the service's spec last changed, if the service has a `PreviousSpec` and the time is
    /// known.
    pub(super) spec_changed_at: Option<WallTime>,
    pub(super) iteration: Option<u64>,
    /// The full earlier specs, of which `past.specs` has only the patches.
    earlier: Vec<ServiceSpec>,
    pub(super) past: ImportedService,
}

/// Reads a service. One that runs no containers, or whose spec cannot be read, is noted in `ids` as
/// left out. `ids` also gets names for the service's unknown networks.
pub(super) fn read(
    reader: &mut InspectReader<'_>,
    part: &InputPart,
    ids: &mut Ids,
) -> Option<ServiceRead> {
    let head: ServiceHead = reader.decode_subset(part)?;

    let Some((spec_part, mut spec)) = read_container_service_spec(reader, part) else {
        ids.left_out_services.insert(head.id);
        return None;
    };
    // An earlier input may have had an unreadable copy of the service.
    ids.left_out_services.remove(&head.id);

    name_unknown_networks(reader, &spec_part, &spec, ids);
    warn_of_unknown_node_ids(reader, &spec_part, &spec, ids);
    if let Some(name) = before_short_digest(&spec.task_template.container_spec.image) {
        reader.leave_out(
            &spec_part,
            format!("the digest of {name} is too short and left out"),
        );
    }
    normalize(&mut spec, ids);

    let previous = read_previous_spec(reader, part, ids);
    let status = head.update_status.unwrap_or_default();
    let updated_at = WallTime::parse(&head.updated_at);

    // A service without a previous spec was never changed. `UpdatedAt` is only the second choice,
    // because it also moves when the status of an update does.
    let spec_changed_at = if previous.is_some() {
        WallTime::parse(&status.started_at).or(updated_at)
    } else {
        None
    };

    Some(ServiceRead {
        id: head.id,
        part: spec_part,
        updated_at,
        spec_changed_at,
        iteration: head.job_status.map(|it| it.job_iteration.index),
        earlier: Vec::new(),
        past: ImportedService {
            update: UpdateState::parse(&status.state),
            ports: allocated_ports(&spec, head.endpoint),
            ..ImportedService::default()
        },
        spec,
        previous,
    })
}

/// Returns the spec of a service with its place in the input, if the service runs containers.
fn read_container_service_spec(
    reader: &mut InspectReader<'_>,
    service: &InputPart,
) -> Option<(InputPart, ServiceSpec)> {
    let part = reader.member(service, "Spec")?;
    let spec: ServiceSpec = reader.decode(&part, ExtraKeys::REPORT)?;
    if !matches!(spec.task_template.runtime.as_str(), "" | "container") {
        let message = format!(
            "the service `{}` runs no containers and is left out",
            spec.name
        );
        reader.leave_out(&part, message);
        return None;
    }
    Some((part, spec))
}

/// Generates a name for each network of a service that no input describes.
fn name_unknown_networks(
    reader: &mut InspectReader<'_>,
    part: &InputPart,
    spec: &ServiceSpec,
    ids: &mut Ids,
) {
    for network in spec.task_template.networks.iter().chain(&spec.networks) {
        let target = &network.target;
        if ids.networks.contains_key(target) || ids.has_network_named(target) {
            continue;
        }

        let message = format!(
            "the network {target} is in none of the files: a default overlay network replaces it"
        );
        reader.leave_out(part, message);
        ids.networks
            .insert(target.clone(), format!("{UNKNOWN_NETWORK_PREFIX}{target}"));
    }
}

fn warn_of_unknown_node_ids(
    reader: &mut InspectReader<'_>,
    part: &InputPart,
    spec: &ServiceSpec,
    ids: &Ids,
) {
    let Some(placement) = &spec.task_template.placement else {
        return;
    };
    for expression in &placement.constraints {
        if let Ok(constraint) = Constraint::parse(expression)
            && constraint.needs_id()
            && !ids.nodes.contains_key(constraint.value())
        {
            let message = format!("no node here has the id of the constraint `{expression}`");
            reader.warn(part, message);
        }
    }
}

fn read_previous_spec(
    reader: &mut InspectReader<'_>,
    service: &InputPart,
    ids: &Ids,
) -> Option<ServiceSpec> {
    let part = reader.member(service, "PreviousSpec")?;
    if reader.text(&part) == "null" {
        return None;
    }
    let mut spec = reader.try_decode(&part, "the previous spec")?;
    normalize(&mut spec, ids);
    Some(spec)
}

/// Returns the ports of the endpoint if the swarm has chosen one of them. Otherwise the spec has
/// them all.
fn allocated_ports(spec: &ServiceSpec, endpoint: InspectedEndpoint) -> Vec<Port> {
    let mut wanted = spec.endpoint_spec.iter().flat_map(|it| &it.ports);
    if !wanted.any(|it| it.published_port == 0 && it.publish_mode == PublishMode::Ingress) {
        return Vec::new();
    }

    let mut ports = endpoint.ports;
    for port in &mut ports {
        port.name.clear();
    }
    ports
}

/// Normalizes a spec from `docker inspect`, for example by replacing network IDs with names.
fn normalize(spec: &mut ServiceSpec, ids: &Ids) {
    let legacy = std::mem::take(&mut spec.networks);
    if spec.task_template.networks.is_empty() {
        spec.task_template.networks = legacy;
    }
    normalize_task(&mut spec.task_template, ids);
    for port in spec.endpoint_spec.iter_mut().flat_map(|it| &mut it.ports) {
        port.name.clear();
    }
}

/// Returns the image without its digest if the digest is truncated, because managers refuse such a
/// reference.
fn before_short_digest(image: &str) -> Option<&str> {
    let (name, hex) = image.split_once("@sha256:")?;
    (hex.len() < DIGEST_LENGTH).then_some(name)
}

/// Replaces network IDs with names, and removes other IDs and what the engine adds to a task spec.
pub(super) fn normalize_task(task: &mut TaskSpec, ids: &Ids) {
    task.runtime.clear();
    for network in &mut task.networks {
        if let Some(name) = ids.networks.get(&network.target) {
            network.target.clone_from(name);
        }
    }

    let container = &mut task.container_spec;
    if let Some(name) = before_short_digest(&container.image) {
        container.image.truncate(name.len());
    }
    if container.isolation == "default" {
        container.isolation.clear();
    }
    container.secrets.iter_mut().for_each(|it| it.id.clear());
    container.configs.iter_mut().for_each(|it| it.id.clear());
}

/// Whether a task spec has every field that `docker service inspect` fills in.
fn is_filled(task: &TaskSpec) -> bool {
    let container = &task.container_spec;
    task.restart_policy.is_some()
        && container.stop_grace_period.is_some()
        && container.dns_config.is_some()
}

/// Fills in the restart policy and the grace period, as `docker service inspect` does.
fn with_defaults(task: &TaskSpec) -> TaskSpec {
    let mut task = task.clone();
    task.restart_policy.get_or_insert_default();
    task.container_spec
        .stop_grace_period
        .get_or_insert(STOP_GRACE_PERIOD_NS);
    task
}

/// Whether two task specs are the same to the orchestrator.
pub(super) fn is_same(a: &TaskSpec, b: &TaskSpec) -> bool {
    a == b || a.to_model() == b.to_model()
}

/// Unsets a field if it has its default value, and returns whether it did.
fn unset(field: DefaultedField, spec: &mut ServiceSpec) -> bool {
    let task = &mut spec.task_template;
    match field {
        DefaultedField::UpdateConfig => spec
            .update_config
            .take_if(|it| *it == UpdateConfig::default())
            .is_some(),
        DefaultedField::RollbackConfig => spec
            .rollback_config
            .take_if(|it| *it == UpdateConfig::default())
            .is_some(),
        DefaultedField::RestartPolicy => task
            .restart_policy
            .take_if(|it| it.to_model() == RestartPolicy::default())
            .is_some(),
        DefaultedField::StopGracePeriod => {
            let grace_ns = &mut task.container_spec.stop_grace_period;
            grace_ns.take_if(|it| *it == STOP_GRACE_PERIOD_NS).is_some()
        }
    }
}

impl ServiceRead {
    /// Returns whether the spec may come from `docker service inspect`, which fills in defaults
    /// unlike `GET /services`.
    pub(super) fn may_show_defaults(&self) -> bool {
        let spec = &self.spec;
        spec.update_config.is_some()
            && spec.rollback_config.is_some()
            && is_filled(&spec.task_template)
    }

    /// Sets `as_sent` if the task spec looks as its client sent it, without defaults from the
    /// engine. For a service of a stack, the empty parts must be the ones that
    /// `docker stack deploy` sends. Otherwise the input was edited, and `swarmlab plan` would
    /// wrongly predict that every task is replaced.
    pub(super) fn detect_spec_as_sent(&mut self) {
        let task = &self.spec.task_template;
        let container = &task.container_spec;
        let is_in_stack = container.labels.contains_key(LABEL_NAMESPACE);
        let matches_stack_deploy =
            container.privileges.is_some() && container.dns_config != Some(Dns::default());
        self.past.as_sent = task.resources.is_some()
            && task.placement.is_some()
            && (!is_in_stack || matches_stack_deploy);
    }

    /// Removes the defaults that `docker service inspect` has added. Tasks show their specs without
    /// defaults, so a matching task reveals which fields were really set. `tasks` must be newest
    /// first.
    pub(super) fn remove_defaults<'t>(&mut self, mut tasks: impl Iterator<Item = &'t TaskSpec>) {
        let unfilled_task = tasks
            .find(|task| is_same(&with_defaults(task), &self.spec.task_template))
            .filter(|it| !is_filled(it));
        if let Some(task) = unfilled_task {
            self.spec.task_template = task.clone();
            self.detect_spec_as_sent();
        }

        if !self.past.as_sent {
            let dns = &mut self.spec.task_template.container_spec.dns_config;
            dns.take_if(|it| *it == Dns::default());
        }
        for field in DefaultedField::ALL {
            let is_certain = field.is_of_task() && unfilled_task.is_some();
            if !is_certain && unset(field, &mut self.spec) {
                self.past.unsure.push(field);
            }
        }
    }

    /// Returns the index of the earlier service spec that a task was created from, and stores that
    /// spec if it is new. Returns `None` for the current spec. A task does not show its ports, so
    /// `created_at` decides between specs that differ only in them.
    pub(super) fn intern_task_spec(
        &mut self,
        task: &TaskSpec,
        created_at: Option<WallTime>,
    ) -> Option<usize> {
        let spec = self.spec_with_task(task);
        let is_current = is_same(&spec.task_template, &self.spec.task_template);

        if let Some(previous) = self.previous_spec()
            && is_same(&spec.task_template, &previous.task_template)
            && (!is_current || self.awaits_new_ports(&previous, created_at))
        {
            return Some(self.intern_earlier(previous));
        }
        if is_current {
            return None;
        }
        Some(self.intern_earlier(spec))
    }

    /// Returns the current spec with the template of a task, in a form in which the two compare.
    fn spec_with_task(&self, task: &TaskSpec) -> ServiceSpec {
        let current = &self.spec.task_template;
        let mut spec = ServiceSpec {
            task_template: task.clone(),
            ..self.spec.clone()
        };
        if task.networks.is_empty() && current.container_spec == task.container_spec {
            // Copy the service's networks to the task. Engines up to 28 omit them from tasks if the
            // client was old.
            spec.task_template.networks.clone_from(&current.networks);
        }
        self.unset_uncertain_fields(&mut spec);
        spec
    }

    /// Whether a task is older than a change of the ports whose update has not finished.
    fn awaits_new_ports(&self, previous: &ServiceSpec, created_at: Option<WallTime>) -> bool {
        use UpdateState::{Completed, RollbackCompleted, RollbackStarted};

        if matches!(
            self.past.update,
            None | Some(Completed | RollbackCompleted | RollbackStarted)
        ) {
            return false;
        }
        created_at < self.spec_changed_at && previous.endpoint_spec != self.spec.endpoint_spec
    }

    /// Returns the service's `PreviousSpec`, without the defaults that the current spec has lost.
    fn previous_spec(&self) -> Option<ServiceSpec> {
        let mut previous = self.previous.clone()?;
        self.unset_uncertain_fields(&mut previous);
        Some(previous)
    }

    /// Adds the service's `PreviousSpec` to its earlier specs.
    pub(super) fn add_previous_to_earlier_specs(&mut self) {
        if let Some(previous) = self.previous_spec() {
            self.past.previous_spec = Some(self.intern_earlier(previous));
        }
    }

    /// Returns the task spec of the earlier service spec at `index`, or of the current one for
    /// `None`.
    pub(super) fn task_spec(&self, index: Option<usize>) -> &TaskSpec {
        match index {
            Some(index) => &self.earlier[index].task_template,
            None => &self.spec.task_template,
        }
    }

    fn unset_uncertain_fields(&self, spec: &mut ServiceSpec) {
        for &field in &self.past.unsure {
            unset(field, spec);
        }
    }

    /// Returns the index of an earlier spec, which is added if it is new.
    fn intern_earlier(&mut self, spec: ServiceSpec) -> usize {
        if let Some(index) = self.earlier.iter().position(|it| *it == spec) {
            return index;
        }
        self.past.specs.push(SpecPatch::between(&self.spec, &spec));
        self.earlier.push(spec);
        self.earlier.len() - 1
    }
}
