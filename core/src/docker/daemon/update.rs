//! `docker service update` and `docker service rollback` (docker/cli
//! `cli/command/service/{update,rollback}.go`).

use std::sync::Arc;

use super::data_object::look_up_references;
use super::image::{Lookup, pin};
use super::service::{complete_environment, complete_mounts};
use super::wait::Wait;
use super::{Execution, find};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::service::{ServiceFlags, ServiceRollback, ServiceUpdate};
use crate::manager::control;
use crate::state::context::{Context, SpecChange};
use crate::state::engine::bugs::EngineBug;
use crate::state::model::{Service, ServiceSpec, TaskSpec};

/// `docker service update`
pub(super) fn update(
    context: &mut Context,
    command: &ServiceUpdate,
) -> Result<Execution, CommandOutput> {
    let service = find::service(context, &command.service)?;

    // Flags are checked even if `--rollback` ignores them.
    let network_id = |name: &str| Ok(context.ids.text(find::network(context, name)?.id));
    let command = command.clone().with_networks(network_id)?;
    let mut spec = spec_with_flags(context, &service.spec, &command)?;
    if command.rollback {
        let command = ServiceRollback {
            service: command.service,
            detach: command.detach,
            quiet: command.quiet,
        };
        return rollback(context, &command);
    }

    look_up_references(context, &mut spec)?;
    // The image is pinned to its digest in the registry only if the command sets it.
    let should_resolve = command.changes_image && !command.no_resolve_image;
    let mut lookup = Lookup::of_client(context, &spec, should_resolve, command.with_registry_auth);
    let mut without_bug = None;
    if should_resolve && EngineBug::UpdateSkipsDigest.is_on(&context.hosts.current) {
        let mut pinned = spec.clone();
        pin(context, &mut pinned, lookup);
        without_bug = Some(pinned.task);
        lookup.resolves = false;
    }
    let notice = pin(context, &mut spec, lookup);

    let version = service.meta.version;
    let new_task = Arc::clone(&spec.task);
    control::update_service_as(context, service.id, version, spec, command.form(&service))?;
    if command.changes_image {
        let without_bug = without_bug.as_ref().unwrap_or(&new_task);
        note_skipped_digest(context, &service, &new_task, without_bug);
    }

    let wait = Wait::new(service.id, command.service.clone(), command.quiet);
    Ok(print_and_wait(
        &command.service,
        command.detach,
        notice,
        wait,
    ))
}

/// Remembers the digest that an update of the `old` service has skipped, if any. Notes
/// [`EngineBug::UpdateSkipsDigest`] only if that decides whether the update replaces the tasks.
fn note_skipped_digest(
    context: &mut Context,
    old: &Service,
    new_task: &TaskSpec,
    new_task_without_bug: &TaskSpec,
) {
    let old_task = &*old.spec.task;
    let mut old_task_without_bug = old_task.clone();
    if let Some(digest) = context
        .incidents
        .skipped_digest(old.id, &old_task.container)
    {
        old_task_without_bug.container.pull.digest = Some(digest.into());
    }

    let replaces_tasks = new_task != old_task;
    let would_replace_tasks = *new_task_without_bug != old_task_without_bug;
    if replaces_tasks != would_replace_tasks {
        context.incidents.note_bug(EngineBug::UpdateSkipsDigest);
    }

    let pinned = &new_task_without_bug.container;
    let is_skipped = new_task.container.pull.digest != pinned.pull.digest;
    context
        .incidents
        .set_skipped_digest(old.id, is_skipped.then_some(pinned));
}

/// Applies the flags of a command to a spec. Relative mounts and variables without a value are
/// completed from the client's shell.
fn spec_with_flags(
    context: &Context,
    current: &ServiceSpec,
    command: &ServiceUpdate,
) -> Result<ServiceSpec, CommandOutput> {
    let mut spec = command.apply(current)?;
    complete_mounts(&context.client, &mut spec);
    let env = &mut Arc::make_mut(&mut spec.task).container.env;
    complete_environment(&context.client, env, &[])?;
    Ok(spec)
}

/// `docker service rollback`. The manager restores the previous spec; the client sends the current
/// one along.
pub(super) fn rollback(
    context: &mut Context,
    command: &ServiceRollback,
) -> Result<Execution, CommandOutput> {
    let name = &command.service;
    let service = find::service(context, name)?;
    control::roll_back(context, service.id, service.meta.version)?;

    let wait = Wait::new(service.id, name.clone(), command.quiet);
    Ok(print_and_wait(name, command.detach, String::new(), wait))
}

/// Prints the service as it was typed. Without `detach`, then waits until it has converged.
fn print_and_wait(name: &str, detach: bool, notice: String, wait: Wait) -> Execution {
    let mut printed = CommandOutput::printed(format!("{name}\n"));
    printed.stderr = notice;
    if detach {
        printed.into()
    } else {
        Execution::Waits(printed, vec![wait])
    }
}

impl SpecChange for ServiceFlags {
    fn changed(&self, context: &Context, spec: &ServiceSpec) -> Result<ServiceSpec, String> {
        let id_of = |name: &str| Ok(context.ids.text(find::network(context, name)?.id));
        let mut spec = self.applied(spec, &id_of).map_err(|it| it.error)?;
        complete_mounts(&context.client, &mut spec);
        look_up_references(context, &mut spec).map_err(|it| CommandOutput::from(it).error)?;
        Ok(spec)
    }
}
