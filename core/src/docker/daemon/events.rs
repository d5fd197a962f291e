//! `docker events`: the events of an engine's containers, and on a manager those of the swarm.
//!
//! Upstream: moby `daemon/events.go`, `daemon/events/events.go`,
//! `daemon/server/router/system/system_routes.go`. There are no events of tasks. The events of the
//! current moment are printed at the next one, because more of them may follow.
//!
//! Left out: events of images and volumes, and of the networks of a single engine. An engine keeps
//! its past events across a restart.

use super::Execution;
use super::container::{id_of, labels_of, name_of};
use super::wait::Wait;
use crate::base::collections::StableSort as _;
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::events::Events;
use crate::docker::cli::print::{CONTAINER, EngineEvent, event_line};
use crate::docker::cli::values::parse_moment;
use crate::docker::wait_step::WaitStep;
use crate::manager::control::Refusal;
use crate::node::agent::{ContainerEvent, HealthState};
use crate::state::context::Context;
use crate::state::model::{Labels, Node, NodeRole, Service, ServiceMode};
use crate::state::store::{Change, Delta};
use crate::swarm::Swarm;

/// The number of past events that an engine keeps.
const REMEMBERED_COUNT: usize = 256;

/// A terminal that follows events.
#[derive(Clone, Debug)]
pub(super) struct EventWatch {
    node: NodeId,
    command: Events,
    /// Events before this time have been printed.
    told_before: SimTime,
    until: Option<SimTime>,
    fresh: String,
}

/// `docker events`
pub(super) fn events(swarm: &Swarm, at: NodeId, command: &Events) -> Execution {
    let now = swarm.kernel.now;
    let moment = |text: &str| match text {
        "" => Ok(None),
        text => parse_moment(text, now)
            .map(Some)
            .map_err(CommandOutput::refused),
    };
    let (since, until) =
        match moment(&command.since).and_then(|it| Ok((it, moment(&command.until)?))) {
            Ok(bounds) => bounds,
            Err(refusal) => return refusal.into(),
        };
    if let (Some(since), Some(until)) = (since, until)
        && until < since
    {
        return CommandOutput::refused_by_daemon(format!(
            "`since` time ({}) cannot be after `until` time ({})",
            since.to_unix(),
            until.to_unix()
        ))
        .into();
    }
    let mut past = Vec::new();
    if since.is_some() || until.is_some() {
        let end = until.map_or(now, |until| now.min(until + 1));
        past = between(swarm, at, since.unwrap_or_default(), end);
        past.drain(..past.len().saturating_sub(REMEMBERED_COUNT));
    }
    let printed = CommandOutput::printed(text(&past, command));
    if until.is_some_and(|until| until < now) {
        return printed.into();
    }
    let watch = EventWatch {
        node: at,
        command: command.clone(),
        told_before: now,
        until,
        fresh: String::new(),
    };
    Execution::Waits(printed, vec![Wait::events(watch)])
}

/// The events between two moments, as the Engine API sends them.
pub(in crate::docker) fn told(
    swarm: &Swarm,
    at: NodeId,
    command: &Events,
) -> Result<String, Refusal> {
    let now = swarm.kernel.now;
    let moment = |moment: &str| match moment {
        "" => Ok(now),
        moment => parse_moment(moment, now).map_err(Refusal::invalid),
    };
    let events = between(swarm, at, moment(&command.since)?, moment(&command.until)?);
    Ok(text(&events, command))
}

impl EventWatch {
    /// Returns the output since the last call.
    pub(super) fn take_fresh(&mut self) -> String {
        std::mem::take(&mut self.fresh)
    }

    pub(super) fn poll(&mut self, swarm: &Swarm) -> WaitStep {
        let now = swarm.kernel.now;
        let end = self.until.map_or(now, |until| now.min(until));
        let new = between(swarm, self.node, self.told_before, end);
        self.fresh.push_str(&text(&new, &self.command));
        self.told_before = end;
        match self.until {
            Some(until) if until <= now => WaitStep::Done,
            // With `--until`, the command ends by itself, so a run waits for it.
            Some(until) => WaitStep::At(Some(
                next_of_containers(swarm, self.node)
                    .unwrap_or(until)
                    .min(until),
            )),
            None => WaitStep::Background(next_of_containers(swarm, self.node)),
        }
    }
}

fn text(events: &[EngineEvent], command: &Events) -> String {
    let wanted = events.iter().filter(|event| command.include(event));
    wanted
        .map(|event| event_line(event, &command.format))
        .collect()
}

/// The time right after the next event that is due for a container of the node.
fn next_of_containers(swarm: &Swarm, at: NodeId) -> Option<SimTime> {
    let now = swarm.kernel.now;
    let moments = swarm.containers(at).flat_map(|of| of.past(SimTime::MAX));
    let removed = swarm
        .standalones()
        .removed()
        .map(|(at, _)| (at, ContainerEvent::Removed));
    let moments = moments.chain(removed);
    let next = moments.map(|(at, _)| at).filter(|at| *at >= now).min();
    next.map(|at| at + 1)
}

/// The events of an engine at or after `from` and before `end`, in order of time.
fn between(swarm: &Swarm, at: NodeId, from: SimTime, end: SimTime) -> Vec<EngineEvent> {
    let context = &swarm.kernel;
    let is_within = |moment: SimTime| from <= moment && moment < end;
    let mut events = Vec::new();
    let node = context.store.node(at);
    if node.is_some_and(|node| node.role == NodeRole::Manager) {
        let changes = context.recent.iter().filter(|(at, _)| is_within(*at));
        events.extend(changes.filter_map(|(at, change)| of_change(context, at, change)));
    }
    let present = swarm.containers(at).map(|of| (None, of));
    let removed = swarm.removed_containers(at).map(|(at, of)| (Some(at), of));
    for (removed_at, of) in present.chain(removed) {
        let mut past = of.past(removed_at.unwrap_or(end));
        past.extend(removed_at.map(|at| (at, ContainerEvent::Removed)));
        past.retain(|(at, _)| is_within(*at));
        if past.is_empty() {
            continue;
        }
        let mut attributes = labels_of(swarm, at, &of);
        attributes.insert("name".to_owned(), name_of(swarm, at, &of));
        attributes.insert("image".to_owned(), of.spec.container.image.clone());
        let id = id_of(swarm, &of);
        events.extend(
            past.into_iter()
                .map(|it| of_container(it, &id, &attributes)),
        );
    }
    events.order_by_key(|event| event.at);
    events
}

fn of_container(
    (at, what): (SimTime, ContainerEvent),
    id: &str,
    attributes: &Labels,
) -> EngineEvent {
    let mut attributes = attributes.clone();
    let mut add = |key: &str, value: String| {
        attributes.insert(key.to_owned(), value);
    };
    let action = match what {
        ContainerEvent::Created => "create",
        ContainerEvent::Started => "start",
        ContainerEvent::Health(HealthState::Starting) => "health_status: starting",
        ContainerEvent::Health(HealthState::Healthy) => "health_status: healthy",
        ContainerEvent::Health(HealthState::Unhealthy) => "health_status: unhealthy",
        ContainerEvent::Signalled(signal) => {
            add("signal", signal.to_string());
            "kill"
        }
        ContainerEvent::Stopped => "stop",
        ContainerEvent::Died { code, ran_s } => {
            add("exitCode", code.to_string());
            add("execDuration", ran_s.to_string());
            "die"
        }
        ContainerEvent::Removed => "destroy",
        ContainerEvent::Paused => "pause",
        ContainerEvent::Unpaused => "unpause",
        ContainerEvent::Restarted => "restart",
        ContainerEvent::Renamed => "rename",
        ContainerEvent::Updated => "update",
    };
    EngineEvent {
        at,
        kind: CONTAINER,
        action: action.to_owned(),
        id: id.to_owned(),
        attributes,
    }
}

/// The event that managers emit for a change in the store, if any.
fn of_change(context: &Context, at: SimTime, change: &Change) -> Option<EngineEvent> {
    let ids = &context.ids;
    let (kind, id, action, name, differences) = match change {
        Change::Node(delta) => {
            let node = delta.object();
            let name = match node.spec.annotations.name.as_str() {
                "" => node.hostname(),
                name => name,
            };
            (
                "node",
                ids.text(node.id),
                action(delta),
                name,
                of_node(delta),
            )
        }
        Change::Service(delta) => {
            let service = delta.object();
            let id = ids.text(service.id);
            (
                "service",
                id,
                action(delta),
                service.name(),
                of_service(delta),
            )
        }
        Change::Network(delta) => {
            let network = delta.object();
            (
                "network",
                ids.text(network.id),
                action(delta),
                network.name(),
                Vec::new(),
            )
        }
        Change::Secret(delta) => {
            let secret = delta.object();
            let name = secret.annotations.name.as_str();
            (
                "secret",
                ids.text(secret.id),
                action(delta),
                name,
                Vec::new(),
            )
        }
        Change::Config(delta) => {
            let config = delta.object();
            let name = config.annotations.name.as_str();
            (
                "config",
                ids.text(config.id),
                action(delta),
                name,
                Vec::new(),
            )
        }
        Change::Cluster(_) | Change::Task(_) | Change::Volume(_) => return None,
    };
    let mut attributes = Labels::new();
    attributes.insert("name".to_owned(), name.to_owned());
    for (what, old, new) in differences {
        if old != new {
            let old = old.map(|old| (format!("{what}.old"), old));
            let new = new.map(|new| (format!("{what}.new"), new));
            attributes.extend(old.into_iter().chain(new));
        }
    }
    Some(EngineEvent {
        at,
        kind,
        action: action.to_owned(),
        id,
        attributes,
    })
}

fn action<T>(delta: &Delta<T>) -> &'static str {
    match delta {
        Delta::Created(_) => "create",
        Delta::Updated { .. } => "update",
        Delta::Deleted(_) => "remove",
    }
}

/// An attribute with its old and new value.
type AttributeChange = (&'static str, Option<String>, Option<String>);

fn of_node(delta: &Delta<Node>) -> Vec<AttributeChange> {
    let Delta::Updated { old, new } = delta else {
        return Vec::new();
    };
    let pair = |what, of: &dyn Fn(&Node) -> &'static str| {
        (what, Some(of(old).to_owned()), Some(of(new).to_owned()))
    };
    vec![
        pair("availability", &|node| node.spec.availability.as_str()),
        pair("role", &|node| node.role.as_str()),
        pair("state", &|node| node.status.state.as_str()),
    ]
}

fn of_service(delta: &Delta<Service>) -> Vec<AttributeChange> {
    let Delta::Updated { old, new } = delta else {
        return Vec::new();
    };
    let image = |service: &Service| Some(service.spec.task.container.reference());
    let replicas = |service: &Service| match service.spec.mode {
        ServiceMode::Replicated { replicas } => Some(replicas.to_string()),
        _ => None,
    };
    let state = |service: &Service| {
        let status = service.update_status.as_ref()?;
        Some(status.state.as_str().to_owned())
    };
    let mut differences = vec![
        ("image", image(old), image(new)),
        ("replicas", replicas(old), replicas(new)),
    ];
    // The removal of an update status is not reported.
    if new.update_status.is_some() {
        differences.push(("updatestate", state(old), state(new)));
    }
    differences
}
