//! `docker service`.

use std::fmt::Write as _;
use std::sync::Arc;

use super::data_object::look_up_references;
use super::image::{Lookup, pin};
use super::list::print_list;
use super::tasks::{TaskFilters, task_row};
use super::wait::Wait;
use super::{Execution, filter, find, join, network};
use crate::base::classified::Classified;
use crate::base::collections::StableSort as _;
use crate::base::ids::{NodeId, ServiceId};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::FROM_DAEMON;
use crate::docker::cli::print::{self, ServiceRow};
use crate::docker::cli::service::{
    ServiceCreate, ServiceLs, ServicePs, ServiceRm, ServiceScale, scaled,
};
use crate::docker::cli::values::ListFilter;
use crate::docker::compose::parse_env_line;
use crate::manager::control::{self, Refusal};
use crate::shell::HostShells;
use crate::state::context::Context;
use crate::state::model::{Service, ServiceMode, ServiceSpec, TaskState};

/// `docker service create`
pub(super) fn create(
    context: &mut Context,
    command: &ServiceCreate,
) -> Result<Execution, CommandOutput> {
    let mut spec = spec_to_create(context, command)?;
    let lookup = Lookup::of_client(
        context,
        &spec,
        !command.no_resolve_image,
        command.with_registry_auth,
    );
    // Pins the image to its digest. The warning is empty unless the registry could not tell it.
    let warning = pin(context, &mut spec, lookup);

    let id = control::create_service_as(context, spec, command.form)?;
    let id_text = context.ids.text(id);
    let mut printed = CommandOutput::printed(format!("{id_text}\n"));
    printed.stderr = warning;
    if command.detach {
        return Ok(printed.into());
    }
    let wait = Wait::new(id, id_text, command.quiet);
    Ok(Execution::Waits(printed, vec![wait]))
}

/// The spec of a command, completed by the client's directory and environment, by a name, and by
/// the ids of its networks, secrets and configs.
fn spec_to_create(
    context: &Context,
    command: &ServiceCreate,
) -> Result<ServiceSpec, CommandOutput> {
    let mut spec = command.spec.clone();
    complete_mounts(&context.client, &mut spec);

    let task = Arc::make_mut(&mut spec.task);
    complete_environment(&context.client, &mut task.container.env, &command.env_files)?;
    network::resolve(context, &mut task.networks)?;
    task.networks.order_by(|a, b| a.target.cmp(&b.target));

    if spec.annotations.name.is_empty() {
        spec.annotations.name = invented_name(context);
    }
    look_up_references(context, &mut spec)?;
    Ok(spec)
}

/// Adds the variables of env files before those of flags. A name without a value gets the value
/// from the client's environment (docker/cli `opts/{env,parse}.go`).
pub(super) fn complete_environment(
    client: &HostShells,
    env: &mut Vec<String>,
    files: &[String],
) -> Result<(), CommandOutput> {
    let mut from_files = read_env_files(client, files)?;
    for entry in &mut *env {
        if let Some(value) = client.variable(entry) {
            *entry = format!("{entry}={value}");
        }
        // A flag overrides the files.
        from_files.retain(|(name, _)| entry.split('=').next() != Some(name));
    }

    let entries = from_files
        .into_iter()
        .map(|(name, value)| format!("{name}={value}"));
    env.splice(0..0, entries);
    Ok(())
}

/// The names and values in env files. Of a repeated name, only the last line counts.
fn read_env_files(
    client: &HostShells,
    files: &[String],
) -> Result<Vec<(String, String)>, CommandOutput> {
    let mut variables: Vec<(String, String)> = Vec::new();
    for name in files {
        let refused = |why: String| CommandOutput::refused(why).into_mistake();
        for line in client.read(name).map_err(refused)?.lines() {
            let line = line.strip_prefix('\u{feff}').unwrap_or(line);
            let variable = parse_env_line(line, client).map_err(|error| {
                refused(format!("invalid env file ({name}): {}", error.reason()))
            })?;
            if let Some((key, value)) = variable {
                variables.retain(|(earlier, _)| *earlier != key);
                variables.push((key, value));
            }
        }
    }
    Ok(variables)
}

/// Makes the sources of mounts absolute that start with a dot (docker/cli `opts/mount.go`).
pub(super) fn complete_mounts(client: &HostShells, spec: &mut ServiceSpec) {
    for mount in &mut Arc::make_mut(&mut spec.task).container.mounts {
        if mount.source.starts_with('.') {
            mount.source = client.path(&mount.source);
        }
    }
}

/// A generated name for a service without one, as the engine does it.
pub(in crate::docker) fn invented_name(context: &Context) -> String {
    let store = &context.store;
    invent_name(store.service_count(), &|name| {
        store.service_by_name(name).is_none()
    })
}

/// The first free name in a fixed series, from a position on.
pub(super) fn invent_name(mut attempt: usize, is_free: &dyn Fn(&str) -> bool) -> String {
    const QUALITIES: [&str; 12] = [
        "brave", "calm", "clever", "eager", "gentle", "keen", "lucid", "quiet", "sharp", "sunny",
        "vivid", "wise",
    ];
    const PEOPLE: [&str; 12] = [
        "babbage", "curie", "dijkstra", "euler", "gauss", "hopper", "knuth", "lamport", "lovelace",
        "noether", "shannon", "turing",
    ];

    loop {
        let quality = QUALITIES[attempt % QUALITIES.len()];
        let person = PEOPLE[(attempt * 5 + attempt / QUALITIES.len()) % PEOPLE.len()];
        let suffix = match attempt / (QUALITIES.len() * PEOPLE.len()) {
            0 => String::new(),
            round => round.to_string(),
        };
        let name = format!("{quality}_{person}{suffix}");
        if is_free(&name) {
            return name;
        }
        attempt += 1;
    }
}

/// `docker service ls`
pub(super) fn ls(context: &Context, command: &ServiceLs) -> CommandOutput {
    let services = match listed(context, &command.filters) {
        Ok(services) => services,
        Err(refusal) => return refusal.into(),
    };
    print_list(context, &command.format, || {
        let rows = services.map(|service| row(context, service)).collect();
        print::service_ls(rows, &command.format, command.quiet)
    })
}

/// The services that match the filters.
pub(in crate::docker) fn listed<'k>(
    context: &'k Context,
    filters: &'k [ListFilter],
) -> Result<impl Iterator<Item = &'k Arc<Service>>, Refusal> {
    filter::check_keys(filters, &["id", "name", "label", "mode", "runtime"])?;
    let services = context.store.services();
    Ok(services.filter(|service| is_listed(context, service, filters)))
}

fn is_listed(context: &Context, service: &Service, filters: &[ListFilter]) -> bool {
    let id = || context.ids.text(service.id);
    let mode = || service.spec.mode.as_str().replace(' ', "-");

    // Only the container runtime is simulated.
    filter::allows(filters, "runtime", |runtime| runtime == "container")
        && filter::allows(filters, "id", |prefix| id().starts_with(prefix))
        && filter::allows(filters, "name", |prefix| service.name().starts_with(prefix))
        && filter::allows(filters, "mode", |value| mode() == value)
        && filter::allows_labels(filters, "label", Some(&service.spec.annotations.labels))
}

/// A service as a row of `docker service ls`.
pub(crate) fn row(context: &Context, service: &Service) -> ServiceRow {
    // Counted by observed state alone, so tasks that are being stopped and tasks on lost nodes
    // count as well. Of a job, only the tasks of the current iteration count.
    let iteration = service.job_status.map(|status| status.iteration);
    let tasks = || {
        let tasks = context.store.tasks_of_service(service.id);
        tasks.filter(|task| iteration.is_none() || task.job_iteration == iteration)
    };
    let count_in_state = |state| tasks().filter(|task| task.status.state == state).count() as u64;

    let running = count_in_state(TaskState::Running);
    let desired = match service.spec.mode {
        ServiceMode::Replicated { replicas } => replicas,
        ServiceMode::ReplicatedJob { max_concurrent, .. } => max_concurrent,
        // Global modes have no count in their spec, so the tasks that should run are counted.
        ServiceMode::Global => tasks()
            .filter(|task| task.desired_state == TaskState::Running)
            .count() as u64,
        ServiceMode::GlobalJob => tasks()
            .filter(|task| task.desired_state == TaskState::Complete)
            .filter(|task| task.status.state != TaskState::Complete)
            .count() as u64,
    };

    ServiceRow {
        id: context.ids.text(service.id),
        name: service.name().to_owned(),
        mode: service.spec.mode,
        running,
        desired,
        completed: if service.spec.mode.is_job() {
            count_in_state(TaskState::Complete)
        } else {
            0
        },
        max_per_node: service.spec.task.placement.max_replicas,
        image: service.spec.task.container.image.clone(),
        ports: service
            .endpoint
            .as_ref()
            .map_or_else(Vec::new, |endpoint| endpoint.ports.clone()),
    }
}

/// `docker service ps`
pub(super) fn ps(context: &Context, at: NodeId, command: &ServicePs) -> CommandOutput {
    let mut services: Vec<ServiceId> = Vec::new();
    let mut missing = Vec::new();
    for name in &command.services {
        match find::service(context, name) {
            Ok(service) => services.push(service.id),
            // The only other error of a lookup is an ambiguous prefix.
            Err(refusal) if !refusal.is_not_found() => {
                return CommandOutput::refused(format!(
                    "multiple services found with provided prefix: {name}"
                ));
            }
            Err(refusal) => {
                let error = refusal
                    .classified()
                    .map(|_| format!("no such service: {name}"));
                missing.push(CommandOutput::from(error));
            }
        }
    }
    if missing.len() == command.services.len() {
        return join(missing);
    }

    let filters = match TaskFilters::read(context, at, &command.filters) {
        Ok(filters) => filters,
        Err(refusal) => return refusal.into(),
    };
    // The arguments are sent as `service` filters, so `--filter service=` adds to them.
    services.extend(filters.services());
    services.order();
    services.dedup();

    let table = print_list(context, &command.options.format, || {
        let mut rows = Vec::new();
        for service in services {
            let tasks = context.store.tasks_of_service(service);
            let listed = tasks.filter(|task| filters.matches_except_service(context, task));
            rows.extend(listed.map(|task| task_row(context, task, &command.options)));
        }
        print::task_ls(rows, &command.options)
    });
    join(std::iter::once(table).chain(missing))
}

/// `docker service scale`. A failure does not keep the other services from being scaled.
pub(super) fn scale(context: &mut Context, command: &ServiceScale) -> Execution {
    let mut printed = CommandOutput::default();
    let mut waits = Vec::new();
    let mut errors = Vec::new();
    for (name, parsed_count) in &command.services {
        let count = match parsed_count {
            Ok(count) => *count,
            Err(why) => {
                errors.push(Classified::from(why.clone()));
                continue;
            }
        };
        match scale_one(context, name, count) {
            Ok(id) => {
                let _ = writeln!(printed.stdout, "{name} scaled to {count}");
                let quiet = false;
                waits.push(Wait::new(id, name.clone(), quiet));
            }
            Err(why) => errors.push(why.after(name)),
        }
    }

    if !errors.is_empty() {
        printed.append(&join_errors(errors).into());
    }

    if command.detach || waits.is_empty() {
        return printed.into();
    }
    Execution::Waits(printed, waits)
}

/// One error with a line for each of several.
fn join_errors(errors: Vec<Classified>) -> Classified {
    let is_unsupported = errors.iter().any(|it| it.is_unsupported);
    let names_nothing = errors.iter().any(|it| it.names_nothing);
    let lines: Vec<String> = errors.into_iter().map(|it| it.error).collect();
    Classified {
        error: lines.join("\n"),
        is_unsupported,
        names_nothing,
    }
}

fn scale_one(context: &mut Context, name: &str, count: u64) -> Result<ServiceId, Classified> {
    let from_engine = |refusal: Refusal| refusal.classified().after(FROM_DAEMON);
    let service = find::service(context, name).map_err(from_engine)?;
    let spec = scaled(&service.spec, count)?;
    control::update_service_as(
        context,
        service.id,
        service.meta.version,
        spec,
        service.form,
    )
    .map_err(|error| from_engine(error.into()))?;
    Ok(service.id)
}

/// `docker service rm`
pub(super) fn rm(context: &mut Context, command: &ServiceRm) -> CommandOutput {
    join(command.services.iter().map(|name| {
        let removed = find::service(context, name)
            .and_then(|service| Ok(control::remove_service(context, service.id)?));
        match removed {
            Ok(()) => CommandOutput::printed(format!("{name}\n")),
            Err(refusal) => refusal.into(),
        }
    }))
}
