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
use crate::docker::cli::ClientRelease;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::network::NetworkRm;
use crate::docker::cli::print::{self, Format, StackRow, natural};
use crate::docker::cli::stack::{LABEL_NAMESPACE, StackCommand, StackPs, StackServices};
use crate::docker::compose::{self, ComposeError, Purpose};
use crate::manager::control::{self, DataObject};
use crate::state::context::Context;
use crate::state::model::{Config, Labels, Secret, Service};
use crate::swarm::Swarm;

/// Runs a command of `docker stack`.
pub(super) fn run(swarm: &mut Swarm, at: NodeId, command: &StackCommand) -> Execution {
    let context = &mut swarm.kernel;
    // `config` works without a swarm, and `deploy` checks its files first.
    if !matches!(command, StackCommand::Config(_) | StackCommand::Deploy(_))
        && let Some(refusal) = refuse_without_manager(context, at)
    {
        return refusal.into();
    }

    match command {
        StackCommand::Config(command) => {
            let interpolates = !command.skips_interpolation;
            config(context, &command.files, interpolates).into()
        }
        StackCommand::Deploy(command) => deploy::deploy(swarm, at, command),
        StackCommand::Ls { format } => ls(context, format).into(),
        StackCommand::Ps(command) => ps(context, at, command).into(),
        StackCommand::Rm { stacks, detach } => rm(context, at, stacks, *detach),
        StackCommand::Services(command) => services(context, command).into(),
    }
}

/// `docker stack config`
fn config(context: &Context, files: &[String], interpolates: bool) -> CommandOutput {
    match compose::load_files(&context.client, files, Purpose::Print { interpolates }) {
        Ok(loaded) => CommandOutput {
            stdout: compose::to_yaml(&loaded),
            stderr: loaded.notices,
            ..CommandOutput::default()
        },
        Err(error) => refused(context, &error),
    }
}

/// `docker stack ls`
fn ls(context: &Context, format: &Format) -> CommandOutput {
    let mut counts: FlatMap<&str, u64> = FlatMap::new();
    for service in context.store.services() {
        if let Some(stack) = service.spec.annotations.labels.get(LABEL_NAMESPACE) {
            *counts.entry(stack).or_default() += 1;
        }
    }

    let rows = counts.into_iter().map(|(name, service_count)| StackRow {
        name: name.to_owned(),
        service_count,
    });
    print::stack_ls(rows.collect(), format).map_or_else(|refusal| refusal, CommandOutput::printed)
}

/// The error for an invalid stack file: docker's text, followed by a hint with the position and the
/// fix.
fn refused(context: &Context, error: &ComposeError) -> CommandOutput {
    let client = ClientRelease::of(&context.hosts.current);
    let why = Classified {
        error: error.message_of(client).to_owned(),
        is_unsupported: error.is_unsupported,
        names_nothing: false,
    };
    let mut outcome = CommandOutput::from(why)
        .with_hint(error.hint())
        .into_mistake();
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
    let mut services: Vec<Arc<Service>> = context
        .store
        .services()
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
        Ok(listed) => listed.filter(|it| belongs(&it.spec.annotations.labels, &command.stack)),
        Err(refusal) => return refusal.into(),
    };
    let rows: Vec<_> = listed.map(|it| service::row(context, it)).collect();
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
    let rows: Vec<_> = context
        .store
        .tasks()
        .filter(|task| belongs(&task.spec.container.labels, &command.stack))
        .filter(|task| filters.matches(context, task))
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
    let mut networks_by_stack = Vec::new();
    let mut awaited = Vec::new();
    let mut remaining_stacks = stacks.iter();
    for stack in remaining_stacks.by_ref() {
        let services = services_of(context, stack);
        let secrets = data_of::<Secret>(context, stack);
        let configs = data_of::<Config>(context, stack);
        let networks = network_names_of(context, at, stack);
        if services.is_empty() && secrets.is_empty() && configs.is_empty() && networks.is_empty() {
            printed.append(&nothing_found(stack));
            continue;
        }

        let mut removals = remove_services(context, &services);
        removals.extend(remove_data(context, &secrets));
        removals.extend(remove_data(context, &configs));
        let has_failed = removals.iter().any(|removal| removal.result.is_err());
        printed.append(&join(removals.iter().map(ObjectRemoval::output)));
        networks_by_stack.push((stack.clone(), networks, has_failed));

        if !detach {
            awaited.extend(services.iter().map(|service| service.id));
            break;
        }
    }

    if networks_by_stack.is_empty() {
        return printed.into();
    }
    let next = Continuation::RemoveNetworks {
        stacks: networks_by_stack,
        awaited,
        later: remaining_stacks.cloned().collect(),
    };
    Execution::Then(printed, next)
}

/// The names of a stack's networks, sorted.
fn network_names_of(context: &Context, at: NodeId, stack: &str) -> Vec<String> {
    let mut names: Vec<String> = network::of_swarm(context, at)
        .into_iter()
        .filter(|network| belongs(&network.spec.annotations.labels, stack))
        .map(|network| network.name().to_owned())
        .collect();
    names.order_by(|a, b| natural(a, b));
    names
}

/// The secrets or the configs of a stack, sorted by name.
fn data_of<T: DataObject>(context: &Context, stack: &str) -> Vec<Arc<T>> {
    let mut objects: Vec<Arc<T>> = T::all(&context.store)
        .filter(|object| belongs(&object.annotations().labels, stack))
        .cloned()
        .collect();
    objects.order_by(|a, b| natural(&a.annotations().name, &b.annotations().name));
    objects
}

/// An attempt to remove a service, a secret or a config of a stack.
struct ObjectRemoval {
    kind: &'static str,
    name: String,
    id: String,
    result: Result<(), control::ControlError>,
}

impl ObjectRemoval {
    /// What the client prints. A failure shows only on standard error.
    fn output(&self) -> CommandOutput {
        let Self { kind, name, id, .. } = self;
        let mut output = CommandOutput::printed(format!("Removing {kind} {name}\n"));
        if let Err(error) = &self.result {
            // The client prints no line feed here.
            output.stderr =
                format!("Failed to remove {kind} {id}: Error response from daemon: {error}");
        }
        output
    }
}

fn remove_services(context: &mut Context, services: &[Arc<Service>]) -> Vec<ObjectRemoval> {
    let remove = |service: &Arc<Service>| ObjectRemoval {
        kind: "service",
        name: service.name().to_owned(),
        id: context.ids.text(service.id),
        result: control::remove_service(context, service.id),
    };
    services.iter().map(remove).collect()
}

fn remove_data<T: DataObject>(context: &mut Context, objects: &[Arc<T>]) -> Vec<ObjectRemoval> {
    let remove = |object: &Arc<T>| ObjectRemoval {
        kind: T::WORD,
        name: object.annotations().name.clone(),
        id: context.ids.text(object.id()),
        result: control::remove_data::<T>(context, object.id()),
    };
    objects.iter().map(remove).collect()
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
            let _ = writeln!(printed.stdout, "Removing network {name}");
            if let Err(message) = remove_network(context, at, name) {
                has_failed = true;
                printed.stderr += &message;
            }
        }

        if has_failed {
            let message = format!("failed to remove some resources from stack: {stack}");
            printed = join([printed, CommandOutput::refused(message)]);
        }
    }
    printed
}

/// Removes a network of a stack. The error is the client's message, which has no line feed.
fn remove_network(context: &mut Context, at: NodeId, name: &str) -> Result<(), String> {
    let id = network::inspected(context, at, name).map(|network| network.id);
    let removal = NetworkRm {
        networks: vec![name.to_owned()],
        force: false,
    };
    let removed = network::rm(context, at, &removal);
    if removed.exit_code == 0 {
        return Ok(());
    }

    let id = id.unwrap_or_default();
    Err(format!("Failed to remove network {id}: {}", removed.error))
}
