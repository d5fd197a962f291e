//! Why a fact is as it is, where no finding says so.

use crate::base::collections::FlatMap;
use crate::base::time::{SECOND, SimTime};
use crate::base::units::Duration;
use crate::docker::call::only_reads;
use crate::run::report::availability::Lowest;
use crate::run::report::finding::RatedFinding;
use crate::run::report::traffic::{RequestFailure, TrafficView};
use crate::run::scenario::{Action, Scenario};
use crate::state::message::{Argument, CommandLine, Message, experiment as message, finding};
use crate::state::model::{Service, UpdateOrder};
use crate::state::registry::image_of;
use crate::swarm::{Quorum, ServiceStatus, SpellKind, Swarm};

/// A command with more characters is shortened.
const COMMAND_LENGTH_MAX: usize = 40;

/// `scale web=6` for `docker service scale --detach web=6`. Words stay whole, so that masking still finds them.
pub(super) fn shortened(line: &str) -> String {
    let mut words: Vec<&str> = line.split_whitespace().collect();
    words.retain(|it| !["-d", "--detach"].contains(it));
    let words = match &words[..] {
        ["docker", "service", "scale" | "update" | "rollback", ..] => &words[2..],
        ["docker", _, ..] => &words[1..],
        all => all,
    };
    let whole = words.join(" ");
    if whole.chars().count() <= COMMAND_LENGTH_MAX || words.len() < 3 {
        return whole;
    }
    let is_plain = |word: &&&str| {
        word.chars()
            .all(|it| it.is_alphanumeric() || "-_.:/".contains(it))
    };
    let head = words
        .iter()
        .take(2)
        .take_while(|it| is_plain(it) && !it.starts_with('-'));
    let all = head.chain([&"…"]).chain(words.last().filter(is_plain));
    all.copied().collect::<Vec<_>>().join(" ")
}

/// The count of the managers in the longest time without a quorum.
pub(super) fn of_quorum(swarm: &Swarm) -> Option<Message> {
    let spells = swarm.spells();
    let spells = spells.of_quorum().iter();
    let longest = spells.max_by_key(|it| it.lasting_ns(SimTime::ZERO, swarm.kernel.now))?;
    let SpellKind::NoQuorum(quorum) = &longest.kind else {
        return None;
    };
    let total = quorum.total as u64;
    Some(message::no_majority(
        quorum.left() as u64,
        total,
        total / 2 + 1,
    ))
}

/// `error` is not known of a step that is meant to fail.
pub(super) fn of_refusal(swarm: &Swarm, at: SimTime, error: Option<&str>) -> Option<Message> {
    let spells = swarm.spells();
    let mut spells = spells.of_quorum().iter();
    if spells.any(|it| it.from <= at && it.until.is_none_or(|until| at < until)) {
        return Some(message::needs_quorum());
    }
    error.map(finding::task_error)
}

/// The commonest way in which requests have failed.
pub(super) fn of_requests(clients: &[TrafficView]) -> Option<Message> {
    let mut sums: FlatMap<u8, RequestFailure> = FlatMap::new();
    for &one in clients.iter().flat_map(|it| &it.failures) {
        let sum = sums
            .entry(one.cause as u8)
            .or_insert_with(|| RequestFailure { count: 0, ..one });
        sum.count += one.count;
    }
    sums.values()
        .max_by_key(|it| it.count)
        .map(|it| it.message())
}

/// What has led to the worst moment of a service: a fault at that instant, its update, or else the step before it.
pub(super) fn of_shortage(
    scenario: &Scenario,
    service: &Service,
    lowest: Lowest,
) -> Option<Message> {
    let (at, lost) = (lowest.at_ns, lowest.of.saturating_sub(lowest.running));
    let before = &scenario.steps[..scenario.steps.partition_point(|it| it.at <= at)];
    let step = before.iter().rfind(|it| match &it.action {
        Action::Run { line, .. } => !only_reads(&line.as_str().into()),
        _ => true,
    })?;
    let is_updated = service.update_status.as_ref().is_some_and(|it| {
        it.started_at.is_some_and(|from| from <= at) && it.completed_at.is_none_or(|to| at <= to)
    });
    let config = service.spec.update.unwrap_or_default();
    let stops_first = is_updated && config.order == UpdateOrder::StopFirst;
    let is_explained = config.parallelism == 0 || lost <= config.parallelism;
    let line = CommandLine::typed(&shortened(&step.action.line()));
    Some(match step.action {
        _ if stops_first && is_explained && step.at < at => message::stops_first(lost, lowest.of),
        ref fault if stops_first && fault.verb().is_some() => {
            message::struck_during_update(line, lost, lowest.of)
        }
        _ => message::after_step(line, lost, lowest.of),
    })
}

/// Adds the node of the task that has ended the worst time of a service, if that task still runs.
pub(super) fn of_outage(
    swarm: &Swarm,
    service: &Service,
    lowest: Lowest,
    cause: Message,
) -> Message {
    let store = &swarm.kernel.store;
    let ended_at = lowest.at_ns + lowest.for_ns;
    let mut tasks = store
        .tasks_of_service(service.id)
        .filter(|it| swarm.serves(it));
    let first = tasks.find(|it| {
        it.meta.created_at > lowest.at_ns && it.status.timestamp.0.abs_diff(ended_at.0) < SECOND
    });
    match first.and_then(|it| store.node(it.node_id?)) {
        Some(node) => message::until_runs_on(cause, node.hostname()),
        None => cause,
    }
}

/// The reason in a finding about a service, without its name and its counts, which the row has.
pub(super) fn of_finding(swarm: &Swarm, finding: &RatedFinding) -> Message {
    match finding.message.args().last() {
        Some((_, Argument::Message(reason))) => Message::clone(reason),
        _ if finding.kind.is_shortage() && Quorum::lost(swarm).is_some() => message::not_replaced(),
        _ => finding.message.clone(),
    }
}

/// What sets the pace of the updates of a service.
pub(super) fn of_update(swarm: &Swarm, service: &Service) -> Message {
    let (config, task) = (service.spec.update.unwrap_or_default(), &service.spec.task);
    let count = ServiceStatus::of(swarm, service).wanted;
    let at_once = match config.parallelism {
        0 => count,
        most => most.min(count),
    };
    let mut cause = if config.order == UpdateOrder::StartFirst {
        message::update_start_first(count, at_once)
    } else {
        message::update_stop_first(count, at_once)
    };
    let of_image = || image_of(&swarm.kernel.settings, task).is_some_and(|it| it.health.is_some());
    let own = task
        .container
        .healthcheck
        .as_ref()
        .and_then(|it| it.test.first());
    if own.map_or_else(of_image, |it| it != "NONE") {
        cause = message::with_health_check(cause);
    }
    match swarm.kernel.overrides.start_delay_ns {
        0 => cause,
        delay_ns => message::with_slow_image(cause, Duration(delay_ns)),
    }
}

/// Why so many tasks are on `used` nodes.
pub(super) fn of_placement(swarm: &Swarm, service: &Service, tasks: u64, used: u64) -> Message {
    let (nodes, task) = (
        swarm.eligible_nodes(service).count() as u64,
        &service.spec.task,
    );
    let is_free = task.placement.preferences.is_empty() && task.resources.reservations.is_empty();
    if is_free && used < nodes.min(tasks) && ServiceStatus::of(swarm, service).running == tasks {
        message::not_rebalanced(nodes)
    } else {
        message::eligible(tasks, nodes)
    }
}
