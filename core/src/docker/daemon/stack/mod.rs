//! `docker stack`: lists and removal. `deploy` deploys.
//!
//! Upstream: docker/cli `cli/command/stack/swarm`. A stack is not an object: it consists of all
//! objects with the label of its name.

mod deploy;
mod order;

use std::fmt::Write as _;
use std::sync::Arc;

use super::tasks::{TaskFilters, task_row};
use super::{Continuation, Execution, join, network, refuse_without_manager, service};
use crate::base::classified::Classified;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::ids::NodeId;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::network::NetworkRm;
use crate::docker::cli::print::{self, StackRow, natural};
use crate::docker::cli::stack::{LABEL_NAMESPACE, StackCommand, StackPs, StackServices};
use crate::docker::compose::{self, ComposeError, Purpose};
use crate::manager::control::{self, DataObject};
use crate::state::context::Context;
use crate::state::model::{Config, Labels, Secret, Service};
use crate::swarm::Swarm;

/// Runs a command of `docker stack`.
pub(super) fn run(swarm: &mut Swarm, at: NodeId, command: &StackCommand) -> Execution {
    let context = &mut swarm.kernel;
    // Only `docker stack config` works without a swarm.
    if let StackCommand::Config(config) = command {
        let purpose = Purpose::Print {
            interpolates: !config.skips_interpolation,
        };
        return match compose::load_files(&context.client, &config.files, purpose) {
            Ok(loaded) => CommandOutput {
                stdout: compose::to_yaml(&loaded),
                stderr: loaded.notices,
                exit_code: 0,
                ..CommandOutput::default()
            }
            .into(),
            Err(error) => refused(&error).into(),
        };
    }
    if let StackCommand::Deploy(command) = command {
        return deploy::deploy(swarm, at, command);
    }
    if let Some(refusal) = refuse_without_manager(context, at) {
        return refusal.into();
    }
    match command {
        StackCommand::Config(_) | StackCommand::Deploy(_) => CommandOutput::default().into(),
        StackCommand::Ls { format } => {
            let mut counts: FlatMap<&str, u64> = FlatMap::new();
            for service in context.store.services() {
                let name = service.spec.annotations.labels.get(LABEL_NAMESPACE);
                if let Some(name) = name {
                    *counts.entry(name).or_default() += 1;
                }
            }
            let rows = counts.into_iter().map(|(name, service_count)| StackRow {
                name: name.to_owned(),
                service_count,
            });
            let printed = print::stack_ls(rows.collect(), format);
            printed
                .map_or_else(|refusal| refusal, CommandOutput::printed)
                .into()
        }
        StackCommand::Ps(command) => ps(context, at, command).into(),
        StackCommand::Rm { stacks, detach } => rm(context, at, stacks, *detach),
        StackCommand::Services(command) => services(context, command).into(),
    }
}

/// The error for an invalid stack file: docker's text, followed by a hint with the position and the
/// fix.
fn refused(error: &ComposeError) -> CommandOutput {
    let why = Classified {
        error: error.message.clone(),
        is_unsupported: error.is_unsupported,
    };
    let mut outcome = CommandOutput::from(why)
        .with_hint(error.hint())
        .as_mistake();
    outcome.stderr.insert_str(0, &error.notices);
    outcome
}

fn belongs(labels: &Labels, stack: &str) -> bool {
    labels
        .get(LABEL_NAMESPACE)
        .is_some_and(|name| name == stack)
}

/// The services of a stack, sorted by name.
fn services_of(context: &Context, stack: &str) -> Vec<Arc<Service>> {
    let services = context.store.services();
    let mut services: Vec<Arc<Service>> = services
        .filter(|service| belongs(&service.spec.annotations.labels, stack))
        .cloned()
        .collect();
    services.order_by(|a, b| natural(a.name(), b.name()));
    services
}

fn nothing_found(stack: &str) -> CommandOutput {
    CommandOutput::refused(format!("Nothing found in stack: {stack}")).with_exit_code(0)
}

/// `docker stack services`
fn services(context: &Context, command: &StackServices) -> CommandOutput {
    let listed = match service::listed(context, &command.filters) {
        Ok(listed) => listed.filter(|one| belongs(&one.spec.annotations.labels, &command.stack)),
        Err(refusal) => return refusal.into(),
    };
    let rows: Vec<_> = listed.map(|one| service::row(context, one)).collect();
    if rows.is_empty() {
        return nothing_found(&command.stack);
    }
    print::service_ls(rows, &command.format, command.quiet)
        .map_or_else(|refusal| refusal, CommandOutput::printed)
}

/// `docker stack ps`
fn ps(context: &Context, at: NodeId, command: &StackPs) -> CommandOutput {
    let filters = match TaskFilters::read(context, at, &command.filters) {
        Ok(filters) => filters,
        Err(refusal) => return refusal.into(),
    };
    // Found by their own label, because tasks can outlive their service.
    let tasks = context.store.tasks();
    let listed = tasks
        .filter(|task| belongs(&task.spec.container.labels, &command.stack))
        .filter(|task| filters.pass(context, task));
    let rows: Vec<_> = listed
        .map(|task| task_row(context, task, &command.options))
        .collect();
    if rows.is_empty() {
        return CommandOutput::refused(format!("nothing found in stack: {}", command.stack));
    }
    print::task_ls(rows, &command.options).map_or_else(|refusal| refusal, CommandOutput::printed)
}

/// `docker stack rm`. Networks are removed last, after the manager has told the tasks to stop.
/// Without `detach`, the next stack is removed only after the wait for the tasks of this one.
pub(super) fn rm(context: &mut Context, at: NodeId, stacks: &[String], detach: bool) -> Execution {
    let mut printed = CommandOutput::default();
    let (mut networks, mut awaited) = (Vec::new(), Vec::new());
    let mut stacks = stacks.iter();
    for stack in stacks.by_ref() {
        let services = services_of(context, stack);
        let secrets = data_of::<Secret>(context, stack);
        let configs = data_of::<Config>(context, stack);
        let own = network::of_swarm(context, at).into_iter();
        let own = own.filter(|network| belongs(&network.spec.annotations.labels, stack));
        let mut names: Vec<String> = own.map(|network| network.name().to_owned()).collect();
        names.order_by(|a, b| natural(a, b));
        if services.is_empty() && secrets.is_empty() && configs.is_empty() && names.is_empty() {
            printed = join([printed, nothing_found(stack)]);
            continue;
        }
        let mut has_failed = false;
        if !detach {
            awaited.extend(services.iter().map(|service| service.id));
        }
        for service in services {
            let removed = control::remove_service(context, service.id);
            let id = context.ids.text(service.id);
            let said = said(removed, "service", service.name(), &id, &mut has_failed);
            printed = join([printed, said]);
        }
        let said = remove_data(context, &secrets, &mut has_failed);
        printed = join([printed, said]);
        let said = remove_data(context, &configs, &mut has_failed);
        printed = join([printed, said]);
        networks.push((stack.clone(), names, has_failed));
        if !detach {
            break;
        }
    }
    if networks.is_empty() {
        return printed.into();
    }
    let next = Continuation::RemoveNetworks {
        stacks: networks,
        awaited,
        later: stacks.cloned().collect(),
    };
    Execution::Then(printed, next)
}

fn data_of<T: DataObject>(context: &Context, stack: &str) -> Vec<Arc<T>> {
    let own = T::all(&context.store);
    let own = own.filter(|object| belongs(&object.annotations().labels, stack));
    let mut own: Vec<Arc<T>> = own.cloned().collect();
    own.order_by(|a, b| natural(&a.annotations().name, &b.annotations().name));
    own
}

fn remove_data<T: DataObject>(
    context: &mut Context,
    objects: &[Arc<T>],
    has_failed: &mut bool,
) -> CommandOutput {
    join(objects.iter().map(|object| {
        let removed = control::remove_data::<T>(context, object.id());
        let id = context.ids.text(object.id());
        said(
            removed,
            T::WORD,
            &object.annotations().name,
            &id,
            has_failed,
        )
    }))
}

/// The output for one removed object.
fn said(
    removed: Result<(), control::ControlError>,
    kind: &str,
    name: &str,
    id: &str,
    has_failed: &mut bool,
) -> CommandOutput {
    let mut outcome = CommandOutput::printed(format!("Removing {kind} {name}\n"));
    if let Err(error) = removed {
        *has_failed = true;
        // The client prints no line feed here.
        outcome.stderr =
            format!("Failed to remove {kind} {id}: Error response from daemon: {error}");
    }
    outcome
}

/// The last part of `docker stack rm`. For each stack: its name, the names of its networks, and
/// whether removing something else has failed.
pub(super) fn remove_networks(
    context: &mut Context,
    at: NodeId,
    stacks: &[(String, Vec<String>, bool)],
) -> CommandOutput {
    let mut printed = CommandOutput::default();
    for (stack, names, failed_before) in stacks {
        let mut has_failed = *failed_before;
        for name in names {
            let id = network::shown(context, at, name).map(|found| found.id);
            let removal = NetworkRm {
                networks: vec![name.clone()],
                force: false,
            };
            let removed = network::rm(context, at, &removal);
            let _ = writeln!(printed.stdout, "Removing network {name}");
            if removed.exit_code != 0 {
                has_failed = true;
                let why = removed.error;
                let id = id.unwrap_or_default();
                let _ = write!(printed.stderr, "Failed to remove network {id}: {why}");
            }
        }
        if has_failed {
            let message = format!("failed to remove some resources from stack: {stack}");
            printed = join([printed, CommandOutput::refused(message)]);
        }
    }
    printed
}
