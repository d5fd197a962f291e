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
use crate::state::model::ServiceSpec;

/// `docker service update`
pub(super) fn update(context: &mut Context, command: &ServiceUpdate) -> Execution {
    let service = match find::service(context, &command.service) {
        Ok(service) => service,
        Err(refusal) => return refusal.into(),
    };
    // Flags are checked even if `--rollback` ignores them.
    let id_of = |name: &str| Ok(context.ids.text(find::network(context, name)?.id));
    let command = &match command.clone().with_networks(id_of) {
        Ok(command) => command,
        Err(refusal) => return refusal.into(),
    };
    let mut spec = match command.apply(&service.spec) {
        Ok(spec) => spec,
        Err(refusal) => return refusal.into(),
    };
    complete_mounts(&context.client, &mut spec);
    let env = &mut Arc::make_mut(&mut spec.task).container.env;
    if let Err(refusal) = complete_environment(&context.client, env, &[]) {
        return refusal.into();
    }
    if command.rollback {
        return back(context, &command.service, command.detach, command.quiet);
    }
    if let Err(refusal) = look_up_references(context, &mut spec) {
        return refusal.into();
    }
    // The registry is queried only if the command sets the image.
    let resolves = command.changes_image && !command.no_resolve_image;
    let lookup = Lookup::of_client(context, &spec, resolves, command.with_registry_auth);
    let notice = pin(context, &mut spec, lookup);
    let version = service.meta.version;
    if let Err(error) =
        control::update_service_as(context, service.id, version, spec, command.form(&service))
    {
        return CommandOutput::from(error).into();
    }
    let wait = Wait::new(service.id, command.service.clone(), command.quiet);
    answer(&command.service, command.detach, notice, wait)
}

/// `docker service rollback`
pub(super) fn rollback(context: &mut Context, command: &ServiceRollback) -> Execution {
    back(context, &command.service, command.detach, command.quiet)
}

/// Rolls a service back. The manager restores the previous spec; the client sends the current one
/// along.
fn back(context: &mut Context, name: &str, detach: bool, quiet: bool) -> Execution {
    let service = match find::service(context, name) {
        Ok(service) => service,
        Err(refusal) => return refusal.into(),
    };
    let version = service.meta.version;
    if let Err(error) = control::roll_back(context, service.id, version) {
        return CommandOutput::from(error).into();
    }
    let notice = String::new();
    answer(
        name,
        detach,
        notice,
        Wait::new(service.id, name.to_owned(), quiet),
    )
}

/// Prints the service as it was typed. Without `detach`, then waits until it has converged.
fn answer(name: &str, detach: bool, notice: String, wait: Wait) -> Execution {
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
