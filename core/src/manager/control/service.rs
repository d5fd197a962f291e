//! Services: create, update, roll back, remove (`manager/controlapi/service.go`).

use std::mem::discriminant;
use std::sync::Arc;

use super::amendment::amend;
use super::error::{ControlError, GrpcCode};
use super::network::needs_ingress;
use super::{data_object, validate};
use crate::base::classified::Classified;
use crate::base::ids::ServiceId;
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

/// The same for a spec that was sent in a known form.
pub(crate) fn create_service_as(
    context: &mut Context,
    mut spec: ServiceSpec,
    form: SpecForm,
) -> Result<ServiceId, Classified<ControlError>> {
    context.override_spec(&mut spec);
    let spec = amend(context, spec);
    validate::spec(&spec)?;
    networks(context, &spec)?;
    validate::ports(&context.store, &context.ids, &spec, None)?;
    ingress(context, &spec)?;
    data_object::check_existence(&context.store, &spec.task)?;
    super::admission::admit(context, &spec, None)?;
    let (now, is_job) = (context.now, spec.mode.is_job());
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
fn networks(context: &Context, spec: &ServiceSpec) -> Result<(), ControlError> {
    if spec.task.networks.is_empty() {
        return Ok(());
    }
    if let Some(network) = context.store.ingress_network() {
        let id = context.ids.text(network.id);
        if spec.task.networks.iter().any(|wish| wish.target == id) {
            return Err(ControlError::invalid(format!(
                "Service cannot be explicitly attached to the ingress network {:?}",
                network.name()
            )));
        }
    }
    Ok(())
}

/// Ports that are published through the routing mesh need the ingress network.
fn ingress(context: &Context, spec: &ServiceSpec) -> Result<(), ControlError> {
    let has_ingress = || context.store.ingress_network().is_some();
    if needs_ingress(spec.endpoint.as_deref()) && !has_ingress() {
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

/// The same for a spec that was sent in a form of its own.
pub(crate) fn update_service_as(
    context: &mut Context,
    id: ServiceId,
    seen: Version,
    spec: ServiceSpec,
    form: SpecForm,
) -> Result<(), Classified<ControlError>> {
    let spec = amend(context, spec);
    let form = form.fitted_to(&spec);
    validate::spec(&spec)?;
    let Some(current) = context.store.service(id).cloned() else {
        let message = format!("service {} not found", context.ids.text(id));
        return Err(ControlError::new(GrpcCode::NotFound, message).into());
    };
    networks(context, &spec)?;
    if spec.endpoint.is_some() && spec.endpoint != current.spec.endpoint {
        validate::ports(&context.store, &context.ids, &spec, Some(&current))?;
    }
    data_object::check_existence(&context.store, &spec.task)?;
    let refuse = |message: &str| Err(ControlError::new(GrpcCode::Unimplemented, message).into());
    if discriminant(&spec.mode) != discriminant(&current.spec.mode) {
        return refuse("service mode change is not allowed");
    }
    if spec.annotations.name != current.name() {
        return refuse("renaming services is not supported");
    }
    if seen != current.meta.version {
        return Err(ControlError::new(GrpcCode::Unknown, "update out of sequence").into());
    }
    ingress(context, &spec)?;
    super::admission::admit(context, &spec, Some(&current.spec))?;
    note_triggers(context, &current, &spec, form);
    let now = context.now;
    context.store.update(now, |tx| {
        tx.update_service(id, |service| {
            service.previous_spec = Some(Arc::clone(&service.spec));
            service.previous_spec_version = Some(service.spec_version);
            service.previous_form = std::mem::replace(&mut service.form, form);
            service.spec = Arc::new(spec);
            service.spec_version = seen;
            service.update_status = None;
            // Every update runs the job once more, whatever it changes.
            if let Some(status) = &mut service.job_status {
                status.iteration.0 += 1;
                status.last_execution = now;
            }
        });
        Ok(())
    })
}

/// Notes the bugs of engines that a change of a spec can set off.
fn note_triggers(context: &mut Context, old: &Service, new: &ServiceSpec, form: SpecForm) {
    let tasks = context.store.tasks_of_service(old.id);
    let task_count = tasks
        .filter(|it| it.is_wanted() && it.node_id.is_some())
        .count();
    let mut note = |bug| context.incidents.note_trigger(bug, old.id, old.name());
    let changes_aliases = old.spec.task.networks.iter().any(|old| {
        let mut same = new
            .task
            .networks
            .iter()
            .filter(|it| it.target == old.target);
        same.any(|it| it.aliases != old.aliases)
    });
    let has_vip = (new.endpoint.as_ref()).is_none_or(|it| it.mode == EndpointMode::Vip);
    // A node keeps the old aliases for as long as it knows any task of the service.
    let starts_first = new
        .update
        .is_some_and(|it| it.order == UpdateOrder::StartFirst);
    if changes_aliases && has_vip && task_count > usize::from(!starts_first) {
        note(EngineBug::AliasChangeIgnored);
    }
    let placement = [old.form, form].map(|it| it.has(SpecPart::Placement));
    if placement == [Some(true), Some(false)] && task_count > 0 && !old.form.differs_in_task(form) {
        let mut task = TaskSpec::clone(&old.spec.task);
        task.placement.clone_from(&new.task.placement);
        if task == *new.task {
            note(EngineBug::MissingPlacementCrash);
        }
    }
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

/// The same with the kind of its error.
pub(crate) fn roll_back(
    context: &mut Context,
    id: ServiceId,
    seen: Version,
) -> Result<(), Classified<ControlError>> {
    let Some(current) = context.store.service(id) else {
        let message = format!("service {} not found", context.ids.text(id));
        return Err(ControlError::new(GrpcCode::NotFound, message).into());
    };
    let Some(previous) = current.previous_spec.clone() else {
        let message = format!(
            "service {} does not have a previous spec",
            context.ids.text(id)
        );
        return Err(ControlError::new(GrpcCode::FailedPrecondition, message).into());
    };
    if seen != current.meta.version {
        return Err(ControlError::new(GrpcCode::Unknown, "update out of sequence").into());
    }
    let present = Arc::clone(current);
    super::admission::admit(context, &previous, Some(&present.spec))?;
    note_triggers(context, &present, &previous, present.previous_form);
    let now = context.now;
    context.store.update(now, |tx| {
        tx.update_service(id, |service| {
            let previous_version = service.previous_spec_version.unwrap_or_default();
            service.previous_spec = Some(std::mem::replace(&mut service.spec, previous));
            service.previous_spec_version = Some(service.spec_version);
            service.spec_version = previous_version;
            std::mem::swap(&mut service.form, &mut service.previous_form);
            service.update_status = Some(UpdateStatus {
                state: UpdateState::RollbackStarted,
                started_at: Some(now),
                completed_at: None,
                message: Text::constant("manually requested rollback"),
            });
            if let Some(status) = &mut service.job_status {
                status.iteration.0 += 1;
                status.last_execution = now;
            }
        });
        Ok(())
    })
}

/// Removes a service. The orchestrator removes its tasks.
pub fn remove_service(context: &mut Context, id: ServiceId) -> Result<(), ControlError> {
    let is_known = context
        .store
        .update(context.now, |tx| Ok::<_, ()>(tx.delete_service(id)));
    match is_known {
        Ok(true) => Ok(()),
        _ => {
            let message = format!("service {} not found", context.ids.text(id));
            Err(ControlError::new(GrpcCode::NotFound, message))
        }
    }
}
