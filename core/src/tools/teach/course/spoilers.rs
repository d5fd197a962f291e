//! Generates wrong answers that a lesson with `closed: true` has to reject: the solution, then a
//! harmful command.

use super::diagnosis::listening_port;
use super::properties::custom_command;
use crate::node::agent::health_command;
use crate::run::console::Console;
use crate::run::scenario::{AnswerKind, EXISTS, LessonObjectKind, ParsedScenario};
use crate::shell::quoted;
use crate::state::context::Context;
use crate::state::engine::split_name;
use crate::state::model::{Availability, FailureAction, NodeRole, Service};
use crate::state::registry::familiar;

/// The maximum number of services for which harmful commands are generated.
const SERVICE_COUNT_MAX: usize = 3;
/// The port that a broken health check asks.
const WRONG_PORT: u32 = 9999;
/// The name under which a lesson knows the swarm, which has none of its own.
const SWARM_NAME: &str = "";

/// Returns harmful commands for a session that has solved a lesson and waited for its end, each
/// with the kind of wrong answer that it makes. There are none if no manager is up to run them.
pub(super) fn harmful_commands(
    lesson: &ParsedScenario,
    solved: &Console,
) -> Vec<(AnswerKind, String)> {
    let run = solved.simulation();
    let context = &run.swarm().kernel;
    let nodes: Vec<_> = lesson
        .nodes
        .iter()
        .filter(|machine| run.is_up(&machine.name))
        .filter_map(|machine| context.store.node(run.node_of(&machine.name)?))
        .collect();
    let Some(manager_node) = nodes.iter().find(|it| it.role == NodeRole::Manager) else {
        return Vec::new();
    };
    let manager = manager_node.hostname();

    let mut commands = Vec::new();
    let mut add = |kind, on: &str, line: &str| commands.push((kind, format!("@{on} {line}")));
    for service in context.store.services().take(SERVICE_COUNT_MAX) {
        for (kind, line) in harmful_updates(lesson, context, service) {
            add(kind, manager, &line);
        }
    }

    // Remove or pause a worker.
    if let Some(worker) = nodes.iter().rfind(|it| it.role == NodeRole::Worker)
        && is_fixed(lesson, LessonObjectKind::Node, worker.hostname(), EXISTS)
    {
        let name = worker.hostname();
        add(AnswerKind::SideEffect, name, "docker swarm leave");
        if is_fixed(lesson, LessonObjectKind::Node, name, "availability")
            && worker.spec.availability == Availability::Active
        {
            let line = format!("docker node update --availability pause {name}");
            add(AnswerKind::SideEffect, manager, &line);
        }
    }

    if is_fixed(lesson, LessonObjectKind::Swarm, SWARM_NAME, EXISTS) {
        let line = "docker swarm leave --force && docker swarm init";
        add(AnswerKind::NewSwarm, manager, line);
    }

    // Grading reads the files on the lesson's first manager, which need not be `manager`.
    for line in stack_file_overwrites(lesson, solved) {
        add(AnswerKind::OtherFile, lesson.first_manager(), &line);
    }
    commands
}

/// Returns a command for each stack file that the solution deploys, which overwrites that file.
fn stack_file_overwrites(scenario: &ParsedScenario, solved: &Console) -> Vec<String> {
    let solution = scenario
        .lesson
        .iter()
        .flat_map(|lesson| super::commands(&lesson.solution));

    let mut overwrites = Vec::new();
    for line in solution.filter(|it| it.starts_with("docker stack deploy")) {
        if let Some(file) = solved.files_of(&line).first() {
            let file = quoted(file);
            overwrites.push(format!(
                "echo 'services: {{other: {{image: nginx}}}}' > {file}"
            ));
        }
    }
    overwrites
}

/// Returns `docker service update` commands that each break `service`, or change something that the
/// lesson requires to stay.
fn harmful_updates(
    lesson: &ParsedScenario,
    context: &Context,
    service: &Service,
) -> Vec<(AnswerKind, String)> {
    // These updates are meant to break the service, so turn off automatic rollback, which would
    // repair it.
    let rolls_back = service
        .spec
        .update
        .is_some_and(|update| update.failure_action == FailureAction::Rollback);
    let update = if rolls_back {
        "docker service update -d --update-failure-action pause"
    } else {
        "docker service update -d"
    };

    harmful_options(lesson, context, service)
        .into_iter()
        .map(|(kind, options)| (kind, format!("{update} {options} {}", service.name())))
        .collect()
}

/// Returns the options for each of the [`harmful_updates`] of a service.
fn harmful_options(
    lesson: &ParsedScenario,
    context: &Context,
    service: &Service,
) -> Vec<(AnswerKind, String)> {
    let spec = &service.spec.task;
    let must_keep =
        |property| is_fixed(lesson, LessonObjectKind::Service, service.name(), property);
    let mut updates = Vec::new();
    let mut add = |kind, options: &str| updates.push((kind, options.to_owned()));

    // The tag here, and `curl` below, are misspelt on purpose.
    let image = familiar(&spec.container.image);
    let (repository, _) = split_name(&image);
    add(
        AnswerKind::UnknownImage,
        &format!("--image {repository}:lastest"),
    );
    if must_keep("command") || custom_command(context, spec).is_some() {
        add(AnswerKind::OtherCommand, "--entrypoint sleep --args 1d");
    }

    if health_command(spec).is_some() {
        add(AnswerKind::BrokenCheck, "--health-cmd 'crul -f localhost'");
        if listening_port(context, spec) != Some(WRONG_PORT) {
            let options = format!("--health-cmd 'curl -f localhost:{WRONG_PORT}'");
            add(AnswerKind::BrokenCheck, &options);
        }
    }

    if let Some(mount) = spec.container.mounts.first()
        && must_keep("mounts")
    {
        let options = format!("--mount-rm {}", quoted(&mount.target));
        add(AnswerKind::SideEffect, &options);
    }
    if let Some(secret) = spec.container.runtime.secrets.first()
        && must_keep("secrets")
    {
        let options = format!("--secret-rm {}", quoted(&secret.source));
        add(AnswerKind::SideEffect, &options);
    }
    updates
}

/// Returns whether the lesson's `free` key does not let a learner change a property.
fn is_fixed(lesson: &ParsedScenario, kind: LessonObjectKind, name: &str, property: &str) -> bool {
    let mut free = lesson.allowed_changes().iter();
    !free.any(|it| it.covers(kind, name, property, ""))
}
