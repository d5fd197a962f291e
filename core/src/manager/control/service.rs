//! Services: create, update, roll back, remove (`manager/controlapi/service.go`).

use std::mem::discriminant;
use std::sync::Arc;

use super::admission::charge_budget;
use super::amendment::amend;
use super::error::{ControlError, GrpcCode};
use super::network::needs_ingress;
use super::{data_object, validate};
use crate::base::classified::Classified;
use crate::base::ids::ServiceId;
use crate::base::time::SimTime;
use crate::state::context::Context;
use crate::state::engine::bugs::EngineBug;
use crate::state::model::{
    EndpointMode, JobIteration, JobStatus, Service, ServiceSpec, SpecForm, SpecPart, TaskSpec,
    Text, UpdateOrder, UpdateState, UpdateStatus, Version,
};

/// Creates a service.
pub fn create_service(context: &mut Context, spec: ServiceSpec) -> Result<ServiceId, ControlError> {
    create_service_as(context, spec, SpecForm::default()).map_err(|it| it.error)
}

/// Creates a service. `form` says which optional parts of the spec the client has sent; parts that
/// have a value count as sent.
pub(crate) fn create_service_as(
    context: &mut Context,
    mut spec: ServiceSpec,
    form: SpecForm,
) -> Result<ServiceId, Classified<ControlError>> {
    // A what-if changes the spec first, then remedies and the run's settings do.
    context.override_spec(&mut spec);
    let spec = amend(context, spec);

    validate::spec(&spec)?;
    check_networks(context, &spec)?;
    validate::ports(&context.store, &context.ids, &spec, None)?;
    check_ingress(context, &spec)?;
    data_object::check_existence(&context.store, &spec.task)?;
    charge_budget(context, &spec, None)?;

    let now = context.now;
    let is_job = spec.mode.is_job();
    context.store.update(now, |tx| {
        let name = &spec.annotations.name;
        if tx.store().has_service_named(name) {
            let message =
                format!("name conflicts with an existing object: service {name} already exists");
            return Err(ControlError::new(GrpcCode::AlreadyExists, message).into());
        }
        Ok(tx.create_service(Service {
            job_status: is_job.then_some(JobStatus {
                iteration: JobIteration::default(),
                last_execution: now,
            }),
            form: form.fitted_to(&spec),
            ..Service::new(spec)
        }))
    })
}

/// The ingress network cannot be attached explicitly (`validateNetworks`).
fn check_networks(context: &Context, spec: &ServiceSpec) -> Result<(), ControlError> {
    if spec.task.networks.is_empty() {
        return Ok(());
    }
    if let Some(network) = context.store.ingress_network() {
        let id = context.ids.text(network.id);
        if spec.task.networks.iter().any(|it| it.target == id) {
            return Err(ControlError::invalid(format!(
                "Service cannot be explicitly attached to the ingress network {:?}",
                network.name()
            )));
        }
    }
    Ok(())
}

/// Ports that are published through the routing mesh need the ingress network.
fn check_ingress(context: &Context, spec: &ServiceSpec) -> Result<(), ControlError> {
    if needs_ingress(spec.endpoint.as_deref()) && context.store.ingress_network().is_none() {
        let message = "service needs ingress network, but no ingress network is present";
        return Err(ControlError::new(GrpcCode::FailedPrecondition, message));
    }
    Ok(())
}

/// Updates the spec of a service, if the client has seen its latest version.
pub fn update_service(
    context: &mut Context,
    id: ServiceId,
    seen: Version,
    spec: ServiceSpec,
) -> Result<(), ControlError> {
    let form = context.store.service(id).map(|it| it.form);
    update_service_as(context, id, seen, spec, form.unwrap_or_default()).map_err(|it| it.error)
}

/// Updates a service like [`update_service`]. `form` says which optional parts of the spec the
/// client has sent; parts that have a value count as sent.
pub(crate) fn update_service_as(
    context: &mut Context,
    id: ServiceId,
    seen_version: Version,
    spec: ServiceSpec,
    form: SpecForm,
) -> Result<(), Classified<ControlError>> {
    // Remedies and the run's settings change every spec that is sent.
    let mut spec = amend(context, spec);
    let form = form.fitted_to(&spec);

    validate::spec(&spec)?;
    let Some(current) = context.store.service(id).cloned() else {
        return Err(not_found(context, id).into());
    };
    for stored in std::iter::once(&current.spec).chain(&current.previous_spec) {
        context.digests.keep_placeholders(stored, &mut spec);
    }
    check_update(context, &current, seen_version, &spec)?;
    charge_budget(context, &spec, Some(&current.spec))?;

    note_triggered_bugs(context, &current, &spec, form);
    let now = context.now;
    context.store.update(now, |tx| {
        tx.update_service(id, |service| {
            service.previous_spec = Some(Arc::clone(&service.spec));
            service.previous_spec_version = Some(service.spec_version);
            service.previous_form = std::mem::replace(&mut service.form, form);
            service.spec = Arc::new(spec);
            // As upstream, a spec gets the version that its service had before the update.
            service.spec_version = seen_version;
            service.update_status = None;
            start_next_iteration(service, now);
        });
        Ok(())
    })
}

/// Checks a new spec against the current one and the rest of the cluster.
fn check_update(
    context: &Context,
    current: &Service,
    seen: Version,
    spec: &ServiceSpec,
) -> Result<(), ControlError> {
    check_networks(context, spec)?;
    if spec.endpoint.is_some() && spec.endpoint != current.spec.endpoint {
        validate::ports(&context.store, &context.ids, spec, Some(current))?;
    }
    data_object::check_existence(&context.store, &spec.task)?;

    let refuse = |message: &str| Err(ControlError::new(GrpcCode::Unimplemented, message));
    if discriminant(&spec.mode) != discriminant(&current.spec.mode) {
        return refuse("service mode change is not allowed");
    }
    if spec.annotations.name != current.name() {
        return refuse("renaming services is not supported");
    }

    if seen != current.meta.version {
        return Err(ControlError::new(
            GrpcCode::Unknown,
            "update out of sequence",
        ));
    }
    check_ingress(context, spec)
}

/// Runs a job once more. Every update and rollback does that, whatever it changes.
fn start_next_iteration(service: &mut Service, now: SimTime) {
    if let Some(status) = &mut service.job_status {
        status.iteration.0 += 1;
        status.last_execution = now;
    }
}

/// Notes the bugs of engines that a change of a spec can set off.
fn note_triggered_bugs(context: &mut Context, old: &Service, new: &ServiceSpec, form: SpecForm) {
    let task_count = context
        .store
        .tasks_of_service(old.id)
        .filter(|task| task.is_wanted() && task.node_id.is_some())
        .count();
    if task_count == 0 {
        return;
    }
    let mut note = |bug| context.incidents.note_trigger(bug, old.id, old.name());

    // A node keeps the old aliases for as long as it knows any task of the service.
    let starts_first = new
        .update
        .is_some_and(|config| config.order == UpdateOrder::StartFirst);
    let always_has_task = starts_first || task_count > 1;
    let has_vip = new
        .endpoint
        .as_ref()
        .is_none_or(|endpoint| endpoint.mode == EndpointMode::Vip);
    if changes_aliases(&old.spec.task, &new.task) && has_vip && always_has_task {
        note(EngineBug::AliasChangeIgnored);
    }

    if only_omits_placement(old, new, form) {
        note(EngineBug::MissingPlacementCrash);
    }
}

/// Whether two specs have different aliases in a network that both are attached to.
fn changes_aliases(old: &TaskSpec, new: &TaskSpec) -> bool {
    old.networks.iter().any(|before| {
        new.networks
            .iter()
            .any(|after| after.target == before.target && after.aliases != before.aliases)
    })
}

/// Whether a new spec was sent without the placement that the old one had, and changes nothing else
/// about the tasks.
fn only_omits_placement(old: &Service, new: &ServiceSpec, form: SpecForm) -> bool {
    let omits_placement = old.form.has(SpecPart::Placement) == Some(true)
        && form.has(SpecPart::Placement) == Some(false);
    if !omits_placement || old.form.differs_in_task(form) {
        return false;
    }

    let mut task = TaskSpec::clone(&old.spec.task);
    task.placement.clone_from(&new.task.placement);
    task == *new.task
}

/// Restores the previous spec of a service, if the client has seen its latest version. The two
/// specs are swapped, so a second rollback undoes the first.
pub fn rollback_service(
    context: &mut Context,
    id: ServiceId,
    seen: Version,
) -> Result<(), ControlError> {
    roll_back(context, id, seen).map_err(|it| it.error)
}

/// Restores the previous spec like [`rollback_service`]. The error also tells whether only the
/// simulator refuses.
pub(crate) fn roll_back(
    context: &mut Context,
    id: ServiceId,
    seen_version: Version,
) -> Result<(), Classified<ControlError>> {
    let Some(current) = context.store.service(id).cloned() else {
        return Err(not_found(context, id).into());
    };
    let Some(previous) = current.previous_spec.clone() else {
        let message = format!(
            "service {} does not have a previous spec",
            context.ids.text(id)
        );
        return Err(ControlError::new(GrpcCode::FailedPrecondition, message).into());
    };
    if seen_version != current.meta.version {
        return Err(ControlError::new(GrpcCode::Unknown, "update out of sequence").into());
    }

    charge_budget(context, &previous, Some(&current.spec))?;
    note_triggered_bugs(context, &current, &previous, current.previous_form);

    let now = context.now;
    context.store.update(now, |tx| {
        tx.update_service(id, |service| {
            swap_specs(service, previous);
            service.update_status = Some(UpdateStatus {
                state: UpdateState::RollbackStarted,
                started_at: Some(now),
                completed_at: None,
                message: Text::constant("manually requested rollback"),
            });
            start_next_iteration(service, now);
        });
        Ok(())
    })
}

/// Makes the `previous` spec of a service the current one and vice versa, each with its version and
/// its form.
fn swap_specs(service: &mut Service, previous: Arc<ServiceSpec>) {
    let previous_version = service.previous_spec_version.unwrap_or_default();
    service.previous_spec = Some(std::mem::replace(&mut service.spec, previous));
    service.previous_spec_version = Some(service.spec_version);
    service.spec_version = previous_version;
    std::mem::swap(&mut service.form, &mut service.previous_form);
}

/// Removes a service. The orchestrator removes its tasks.
pub(crate) fn remove_service(context: &mut Context, id: ServiceId) -> Result<(), ControlError> {
    let was_deleted = context
        .store
        .update(context.now, |tx| Ok::<_, ()>(tx.delete_service(id)));
    match was_deleted {
        Ok(true) => Ok(()),
        _ => Err(not_found(context, id)),
    }
}

fn not_found(context: &Context, id: ServiceId) -> ControlError {
    let message = format!("service {} not found", context.ids.text(id));
    ControlError::new(GrpcCode::NotFound, message)
}
