//! Generates wrong answers that a lesson with `closed: true` has to reject: the solution, then a
//! harmful command.

use super::properties::own_command;
use crate::node::agent::{Listening, health_command};
use crate::run::console::Console;
use crate::run::scenario::{AnswerKind, EXISTS, LessonObjectKind, ParsedScenario};
use crate::shell::quoted;
use crate::state::context::Context;
use crate::state::engine::split_name;
use crate::state::model::{Availability, FailureAction, NodeRole, Service};
use crate::state::registry::familiar;

/// The maximum number of services for which harmful commands are generated.
const SERVICE_COUNT_MAX: usize = 3;

/// Returns harmful commands for a session that has solved a lesson and waited for its end.
pub(super) fn of(lesson: &ParsedScenario, solved: &Console) -> Vec<(AnswerKind, String)> {
    let run = solved.simulation();
    let context = &run.swarm().kernel;
    let nodes = lesson.nodes.iter().filter(|it| run.is_up(&it.name));
    let nodes = nodes
        .filter_map(|it| context.store.node(run.node_of(&it.name)?))
        .collect::<Vec<_>>();
    let Some(manager) = nodes
        .iter()
        .find(|it| it.role == NodeRole::Manager)
        .map(|it| it.hostname())
    else {
        return Vec::new();
    };
    let mut all = Vec::new();
    let mut add = |kind, on: &str, line: &str| all.push((kind, format!("@{on} {line}")));
    for service in context.store.services().take(SERVICE_COUNT_MAX) {
        for (kind, line) in of_service(lesson, context, service) {
            add(kind, manager, &line);
        }
    }
    if let Some(worker) = nodes.iter().rfind(|it| it.role == NodeRole::Worker)
        && is_fixed(lesson, LessonObjectKind::Node, worker.hostname(), EXISTS)
    {
        let name = worker.hostname();
        add(AnswerKind::SideEffect, name, "docker swarm leave");
        if is_fixed(lesson, LessonObjectKind::Node, name, "availability")
            && worker.spec.availability == Availability::Active
        {
            add(
                AnswerKind::SideEffect,
                manager,
                &format!("docker node update --availability pause {name}"),
            );
        }
    }
    if is_fixed(lesson, LessonObjectKind::Swarm, "", EXISTS) {
        add(
            AnswerKind::NewSwarm,
            manager,
            "docker swarm leave --force && docker swarm init",
        );
    }
    let solution = lesson
        .lesson
        .iter()
        .flat_map(|it| super::commands(&it.solution));
    for line in solution.filter(|it| it.starts_with("docker stack deploy")) {
        if let Some(file) = solved.files_of(&line).first() {
            let other = format!(
                "echo 'services: {{other: {{image: nginx}}}}' > {}",
                quoted(file)
            );
            add(AnswerKind::OtherFile, lesson.first_manager(), &other);
        }
    }
    all
}

fn of_service(
    lesson: &ParsedScenario,
    context: &Context,
    service: &Service,
) -> Vec<(AnswerKind, String)> {
    let mut all = Vec::new();
    let (name, spec) = (service.name(), &service.spec.task);
    // These updates are meant to break the service, so turn off automatic rollback, which would
    // repair it.
    let rolls_back = service
        .spec
        .update
        .is_some_and(|it| it.failure_action == FailureAction::Rollback);
    let lasting = if rolls_back {
        "--update-failure-action pause "
    } else {
        ""
    };
    let mut update = |kind, options: &str| {
        all.push((
            kind,
            format!("docker service update -d {lasting}{options} {name}"),
        ));
    };
    let image = familiar(&spec.container.image);
    update(
        AnswerKind::UnknownImage,
        &format!("--image {}:lastest", split_name(&image).0),
    );
    if is_fixed(lesson, LessonObjectKind::Service, name, "command")
        || own_command(context, spec).is_some()
    {
        update(AnswerKind::OtherCommand, "--entrypoint sleep --args 1d");
    }
    if health_command(spec).is_some() {
        update(AnswerKind::BrokenCheck, "--health-cmd 'crul -f localhost'");
        if Listening::of(&context.settings, spec, None) != Listening::On(9999) {
            update(
                AnswerKind::BrokenCheck,
                "--health-cmd 'curl -f localhost:9999'",
            );
        }
    }
    let mount = spec
        .container
        .mounts
        .first()
        .map(|it| ("mounts", "--mount-rm", &it.target));
    let secret = spec
        .container
        .runtime
        .secrets
        .first()
        .map(|it| ("secrets", "--secret-rm", &it.source));
    for (property, option, value) in mount.into_iter().chain(secret) {
        if is_fixed(lesson, LessonObjectKind::Service, name, property) {
            update(
                AnswerKind::SideEffect,
                &format!("{option} {}", quoted(value)),
            );
        }
    }
    all
}

fn is_fixed(lesson: &ParsedScenario, kind: LessonObjectKind, name: &str, property: &str) -> bool {
    let mut free = lesson.teaching.free.iter();
    !free.any(|it| it.covers(kind, name, property, ""))
}
