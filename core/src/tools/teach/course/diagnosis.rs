//! Finds out why a learner's service does not work, and what the simulator could only guess about
//! it.

use std::sync::Arc;

use super::properties::custom_command;
use super::words::{quote, say};
use crate::base::time::SimTime;
use crate::base::units::Duration;
use crate::node::agent::{Listening, PullError, early_stop, health_command, is_installed, resolve};
use crate::node::proxy::ProxyRoutes;
use crate::shell;
use crate::state::context::{Context, GapKind};
use crate::state::model::{Service, ServiceMode, Task, TaskSpec, TaskState, UpdateOrder};
use crate::state::registry::image_of;
use crate::swarm::Swarm;

const HTTP_PORT: u32 = 80;

/// Explains what is wrong with a service at the end of a run, if anything.
pub(super) fn explain_service(swarm: &Swarm, service: &Service, language: &str) -> Option<String> {
    let context = &swarm.kernel;
    let name = service.name();

    let stuck = current_tasks(context, service).find(|task| {
        task.is_wanted() && task.status.state == TaskState::Pending && !task.status.err.is_empty()
    });
    if let Some(task) = stuck {
        let error = quote(&task.status.err);
        return Some(say!(
            language,
            "A task of `{name}` waits: {error}.",
            "`{name}`의 태스크가 기다리고 있습니다: {error}."
        ));
    }

    // A task whose health check never passes stays `starting`, until the check stops it.
    let ended = lasting_failure(context, service);
    let has_no_running_task =
        || current_tasks(context, service).all(|task| task.status.state != TaskState::Running);
    let may_be_health_check =
        ended.is_none_or(|task| was_unhealthy(swarm, task)) && has_no_running_task();
    if may_be_health_check
        && let Some(reason) = explain_health_check(context, name, &service.spec.task, language)
    {
        return Some(reason);
    }

    match ended {
        Some(task) => Some(explain_ended_task(swarm, name, task, language)),
        None => explain_ports(context, service, language),
    }
}

/// Returns the tasks that have the current spec of their service.
fn current_tasks<'c>(context: &'c Context, service: &'c Service) -> impl Iterator<Item = &'c Task> {
    context
        .store
        .tasks_of_service(service.id)
        .map(Arc::as_ref)
        .filter(|task| task.spec == service.spec.task)
}

/// Returns the newest task that has ended although it should not. Ignores a single failure after
/// which the slot runs again.
fn lasting_failure<'c>(context: &'c Context, service: &'c Service) -> Option<&'c Task> {
    let has_ended = |task: &&Task| match task.status.state {
        TaskState::Failed | TaskState::Rejected => true,
        TaskState::Complete => !service.spec.mode.is_job(),
        _ => false,
    };
    let newest = current_tasks(context, service)
        .filter(has_ended)
        .max_by_key(|task| task.id)?;

    let slot =
        || current_tasks(context, service).filter(|task| task.slot_key() == newest.slot_key());
    let is_lasting = slot().filter(has_ended).count() > 1
        || slot().all(|task| task.status.state != TaskState::Running);
    is_lasting.then_some(newest)
}

/// Returns whether a task was stopped by its health check. The task's error is not enough to know
/// that: a server that is stopped before it was ever healthy exits with 0.
fn was_unhealthy(swarm: &Swarm, task: &Task) -> bool {
    let stop = swarm
        .container(task.id)
        .and_then(|container| container.early_stop(&swarm.kernel.settings, &task.spec));
    stop.is_some() || task.status.err.contains("unhealthy")
}

/// Returns whether the registry lacks the image of a task, even for a client that has logged in.
fn is_image_missing(context: &Context, spec: &TaskSpec) -> bool {
    let has_login = true;
    resolve(context, &spec.container.reference(), has_login).is_err_and(|it| it != PullError::Away)
}

/// Returns the port on which the process of a task listens, if its spec and image show that.
pub(super) fn listening_port(context: &Context, spec: &TaskSpec) -> Option<u32> {
    let running_container = None;
    let Listening::On(port) = Listening::of(&context.settings, spec, running_container) else {
        return None;
    };
    Some(port)
}

/// Explains why a task of the service `name` has ended, by the most specific reason that fits.
fn explain_ended_task(swarm: &Swarm, name: &str, task: &Task, language: &str) -> String {
    let context = &swarm.kernel;
    let container = &task.spec.container;

    if task.status.state == TaskState::Rejected && is_image_missing(context, &task.spec) {
        let image = container.image.trim_end_matches(":latest");
        return say!(
            language,
            "Your image for `{name}` is `{image}`, and the registry has no such image.",
            "`{name}`의 이미지는 `{image}`인데, 레지스트리에 그런 이미지가 없습니다."
        );
    }

    if was_unhealthy(swarm, task) {
        return say!(
            language,
            "The health check of `{name}` fails, so its tasks are stopped.",
            "`{name}`의 헬스 체크가 실패해서 태스크가 중지됩니다."
        );
    }

    let begins_with_option = container.args.first().is_some_and(|it| it.starts_with('-'));
    if container.command.is_empty() && begins_with_option {
        let words = quote(&container.args.join(" "));
        return say!(
            language,
            "{words} comes after the image, so it is the command of `{name}`, and fails. \
             Options go before the image.",
            "{words} 부분이 이미지 뒤에 있어서 `{name}`의 명령으로 실행되고 실패합니다. \
             옵션은 이미지 앞에 씁니다."
        );
    }

    if task.status.state == TaskState::Complete {
        let command = custom_command(context, &task.spec)
            .map(|command| format!(" ({})", quote(&command)))
            .unwrap_or_default();
        return say!(
            language,
            "The command of `{name}`{command} ends, and its task ends with it.",
            "`{name}`의 명령{command}이 끝나면서 태스크도 끝납니다."
        );
    }

    quote_error_and_log(swarm, name, task, language)
}

fn quote_error_and_log(swarm: &Swarm, name: &str, task: &Task, language: &str) -> String {
    let context = &swarm.kernel;
    let cause = task.status.err.rsplit("container init: ").next();
    let error = quote(cause.unwrap_or_default());
    let log = swarm.container(task.id).map(|container| {
        container.log_between(&context.settings, &task.spec, SimTime::ZERO, context.now)
    });

    match log.unwrap_or_default().last().map(|it| quote(&it.text)) {
        Some(line) => say!(
            language,
            "The tasks of `{name}` fail with {error}. The last line of the log is {line}.",
            "`{name}`의 태스크가 실패합니다: {error}. 로그의 마지막 줄: {line}."
        ),
        None => say!(
            language,
            "The tasks of `{name}` fail with {error}.",
            "`{name}`의 태스크가 실패합니다: {error}."
        ),
    }
}

/// Explains why the health check of a service cannot pass, if the spec shows a reason.
fn explain_health_check(
    context: &Context,
    name: &str,
    spec: &TaskSpec,
    language: &str,
) -> Option<String> {
    let words = first_health_command(spec)?;
    let program = words.first()?;

    let is_known_to_be_missing = is_installed(context, spec, program) == Some(false);
    if is_known_to_be_missing {
        return Some(say!(
            language,
            "The health check runs `{program}`, and the image of `{name}` has no such program.",
            "헬스 체크가 `{program}` 프로그램을 실행하는데, \
             `{name}`의 이미지에는 그런 프로그램이 없습니다."
        ));
    }

    if let Some(asked) = asked_port(&words)
        && let Some(port) = listening_port(context, spec)
        && asked != port
    {
        return Some(say!(
            language,
            "The health check asks port {asked}, and `{name}` listens on {port}.",
            "헬스 체크는 {asked}번 포트를 확인하는데, `{name}` 서비스는 {port}번 포트를 씁니다."
        ));
    }

    // The check may use up its retries, and stop each container, before the warm-up is over.
    let stop = early_stop(&context.settings, spec)?;
    let timeout = Duration(stop.stopped_after_ns);
    let warm_up = Duration(stop.ready_after_ns?);
    Some(say!(
        language,
        "The health check gives up after {timeout}, and `{name}` needs {warm_up} to become ready.",
        "헬스 체크는 {timeout} 만에 포기하는데, `{name}` 서비스가 준비되려면 {warm_up} 걸립니다."
    ))
}

/// Returns the words of the first command in a health check, or `None` without a health check.
fn first_health_command(spec: &TaskSpec) -> Option<Vec<String>> {
    health_command(spec)?;

    // The command line follows `CMD` or `CMD-SHELL`.
    let test = &spec.container.healthcheck.as_ref()?.test;
    let line = test.get(1..)?.join(" ");
    let first_command = line.split(['|', '&', ';', '>']).next()?;
    shell::split(first_command).ok()
}

/// Returns the port on localhost that a health check command connects to.
fn asked_port(words: &[String]) -> Option<u32> {
    let (index, after_host) = words.iter().enumerate().find_map(|(index, word)| {
        let address = word.trim_start_matches("http://");
        let after_host = address
            .strip_prefix("localhost")
            .or_else(|| address.strip_prefix("127.0.0.1"))?;
        Some((index, after_host))
    })?;

    match after_host.strip_prefix(':') {
        Some(port_and_path) => port_and_path.split('/').next()?.parse().ok(),
        None if words[0] == "nc" => words.get(index + 1)?.parse().ok(),
        None => Some(HTTP_PORT),
    }
}

fn explain_ports(context: &Context, service: &Service, language: &str) -> Option<String> {
    let port = listening_port(context, &service.spec.task)?;
    let ports = &service.endpoint.as_ref()?.ports;
    let wrong = ports.iter().find(|it| it.target_port != port)?;

    let name = service.name();
    let published = wrong.published_port;
    let target = wrong.target_port;
    Some(say!(
        language,
        "Port {published} leads to port {target} of the containers, \
         and `{name}` listens on {port}.",
        "{published}번 포트는 컨테이너의 {target}번 포트로 연결되는데, \
         `{name}` 서비스는 {port}번 포트를 씁니다."
    ))
}

/// Explains why the last update of a service loses requests, if its update config or health check
/// shows a reason.
pub(super) fn explain_update(swarm: &Swarm, service: &Service, language: &str) -> Option<String> {
    // A service that was never updated has no status.
    service.update_status.as_ref()?;
    let name = service.name();
    let spec = &service.spec;

    let update = spec.update.unwrap_or_default();
    if let ServiceMode::Replicated { replicas } = spec.mode
        && update.order == UpdateOrder::StopFirst
        && (update.parallelism == 0 || update.parallelism >= replicas)
    {
        return Some(say!(
            language,
            "The update stops every task of `{name}` before it starts a new one.",
            "업데이트가 새 태스크를 시작하기 전에 `{name}`의 태스크를 모두 멈춥니다."
        ));
    }

    explain_early_requests(swarm, service, language)
}

/// Explains why the newest task of a service gets requests before its warm-up is over, if it does.
fn explain_early_requests(swarm: &Swarm, service: &Service, language: &str) -> Option<String> {
    let context = &swarm.kernel;
    let name = service.name();
    let spec = &service.spec;

    let warm_up = image_of(&context.settings, &spec.task)?.serving.warm_up?;
    let newest = context
        .store
        .tasks_of_service(service.id)
        .max_by_key(|task| task.id)?;
    let container = swarm.container(newest.id)?;

    // A container gets requests once it is healthy, or at once if it has no health check.
    let delay = Duration(container.serves_from()?.since(container.started_at?));
    if delay >= warm_up {
        return None;
    }

    // Ask the container, because its health check can come from the image as well as the spec.
    Some(match container.health_at(context.now) {
        Some(_) => say!(
            language,
            "The health check passes after {delay}, and `{name}` needs {warm_up} to become ready.",
            "헬스 체크는 {delay} 만에 통과하는데, `{name}` 서비스가 준비되려면 {warm_up} 걸립니다."
        ),
        None => say!(
            language,
            "`{name}` has no health check, so a new task gets requests {warm_up} before it is \
             ready.",
            "`{name}`에 헬스 체크가 없어서 새 태스크가 준비되기 {warm_up} 전부터 요청을 받습니다."
        ),
    })
}

/// Describes one thing that the simulator had to guess about the current spec of a service, if
/// there is any. Guesses about earlier specs are ignored.
pub(super) fn describe_guess(swarm: &Swarm, service: &Service, language: &str) -> Option<String> {
    let context = &swarm.kernel;
    let spec_since = current_tasks(context, service)
        .map(|task| task.meta.created_at)
        .min()?;
    let subject =
        noted_gap(context, service, spec_since).or_else(|| proxy_doubt(swarm, service))?;

    let name = service.name();
    let what = quote(&subject);
    Some(say!(
        language,
        "The simulator cannot tell whether `{name}` works, because it would have to guess about \
         {what}. Try another way.",
        "시뮬레이터가 {what} 부분을 추측해야 해서 `{name}` 서비스가 동작하는지 판정할 수 없습니다. \
         다른 방법을 써 보세요."
    ))
}

/// Returns something in the current spec of a service that the simulator has noted as a gap: it
/// could not simulate it, or had to guess. `spec_since` is when that spec got its first task.
fn noted_gap(context: &Context, service: &Service, spec_since: SimTime) -> Option<String> {
    let spec = CurrentSpecCommands {
        command: custom_command(context, &service.spec.task),
        health_check: health_command(&service.spec.task).map(|words| words.join(" ")),
        since: spec_since,
    };

    let mut gaps = context
        .gaps
        .iter()
        .filter(|gap| gap.subject == service.name());
    gaps.find_map(|gap| {
        gap.details
            .iter()
            .find(|detail| spec.has_gap(gap.kind, gap.first_at, detail))
            .cloned()
    })
}

/// What the current spec of a service runs, and since when.
struct CurrentSpecCommands {
    command: Option<String>,
    health_check: Option<String>,
    since: SimTime,
}

impl CurrentSpecCommands {
    /// Returns whether a `detail` of a gap of the service is about this spec. A gap that is older
    /// than the spec may stem from an earlier one, so it counts only if this one mentions it.
    fn has_gap(&self, kind: GapKind, noted_at: SimTime, detail: &str) -> bool {
        let is_recent = noted_at >= self.since;
        let command = self.command.as_deref();
        let check = self.health_check.as_deref();
        let is_in = |text: Option<&str>| text.is_some_and(|it| it.contains(detail));

        match kind {
            GapKind::HealthCheck | GapKind::Port => (is_recent && check.is_some()) || is_in(check),
            GapKind::Server | GapKind::Internet | GapKind::NotSimulated | GapKind::Limit => {
                (is_recent && command.is_some()) || is_in(command)
            }
            // There is no text to search for a template. A gap that names none counts at any time.
            GapKind::Template => is_recent || detail.is_empty(),
            // Even a recent guess may be about a program that `docker exec` has run.
            GapKind::Program | GapKind::Absent | GapKind::Answer => is_in(command) || is_in(check),
            GapKind::Engine | GapKind::Route | GapKind::DeployOrder | GapKind::StepNode => false,
        }
    }
}

/// If a service is a proxy, returns something that keeps its routes from being known.
fn proxy_doubt(swarm: &Swarm, service: &Service) -> Option<String> {
    let mut tasks = swarm.kernel.store.tasks_of_service(service.id);
    let healthy = tasks.find(|task| swarm.is_healthy(task))?;
    let table = swarm
        .proxies
        .table(swarm.cluster(), healthy, ProxyRoutes::InUse)?;
    table.all_doubts().iter().next().map(|&it| it.to_owned())
}
