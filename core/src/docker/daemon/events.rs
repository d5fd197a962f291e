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
use crate::docker::cli::ClientRelease;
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
const PAST_EVENTS_MAX: usize = 256;

/// A terminal that follows events.
#[derive(Clone, Debug)]
pub(super) struct EventWatch {
    node: NodeId,
    command: Events,
    client: ClientRelease,
    /// Events before this time have been printed.
    printed_before: SimTime,
    until: Option<SimTime>,
    /// The output since the last call of `take_fresh`.
    pending_output: String,
}

/// `docker events`: prints past events, and then follows new ones unless `--until` has passed.
pub(super) fn events(
    swarm: &Swarm,
    at: NodeId,
    command: &Events,
) -> Result<Execution, CommandOutput> {
    let now = swarm.kernel.now;
    let since = parse_bound(&command.since, now)?;
    let until = parse_bound(&command.until, now)?;
    if let (Some(since), Some(until)) = (since, until)
        && until < since
    {
        return Err(CommandOutput::refused_by_daemon(format!(
            "`since` time ({}) cannot be after `until` time ({})",
            since.to_unix(),
            until.to_unix()
        )));
    }

    let past = past_events(swarm, at, since, until);
    let client = ClientRelease::of(swarm.kernel.machine(at));
    let printed = CommandOutput::printed(render(client, &past, command));
    if until.is_some_and(|until| until < now) {
        return Ok(printed.into());
    }

    let watch = EventWatch {
        node: at,
        command: command.clone(),
        client,
        printed_before: now,
        until,
        pending_output: String::new(),
    };
    Ok(Execution::Waits(printed, vec![Wait::events(watch)]))
}

/// The newest events within `--since` and `--until`. Without either, only new events are shown.
fn past_events(
    swarm: &Swarm,
    at: NodeId,
    since: Option<SimTime>,
    until: Option<SimTime>,
) -> Vec<EngineEvent> {
    if since.is_none() && until.is_none() {
        return Vec::new();
    }

    let now = swarm.kernel.now;
    // `--until` includes its own moment, and `end` does not.
    let end = until.map_or(now, |until| now.min(until + 1));
    let mut events = events_between(swarm, at, since.unwrap_or_default(), end);
    events.drain(..events.len().saturating_sub(PAST_EVENTS_MAX));
    events
}

/// Parses `--since` or `--until`, which are empty if they were not given.
fn parse_bound(text: &str, now: SimTime) -> Result<Option<SimTime>, CommandOutput> {
    if text.is_empty() {
        return Ok(None);
    }
    parse_moment(text, now)
        .map(Some)
        .map_err(CommandOutput::refused)
}

/// The events between two moments, as the Engine API sends them.
pub(in crate::docker) fn api_events(
    swarm: &Swarm,
    at: NodeId,
    command: &Events,
) -> Result<String, Refusal> {
    let now = swarm.kernel.now;
    let moment = |moment: &str| match moment {
        "" => Ok(now),
        moment => parse_moment(moment, now).map_err(Refusal::invalid),
    };
    let events = events_between(swarm, at, moment(&command.since)?, moment(&command.until)?);
    // The Engine API is that of the default client on every version.
    Ok(render(ClientRelease::default(), &events, command))
}

impl EventWatch {
    /// Whether only Ctrl-C ends the command.
    pub(super) const fn is_endless(&self) -> bool {
        self.until.is_none()
    }

    /// Returns the output since the last call.
    pub(super) fn take_fresh(&mut self) -> String {
        std::mem::take(&mut self.pending_output)
    }

    pub(super) fn poll(&mut self, swarm: &Swarm) -> WaitStep {
        let now = swarm.kernel.now;
        let end = self.until.map_or(now, |until| now.min(until));
        let events = events_between(swarm, self.node, self.printed_before, end);
        self.pending_output
            .push_str(&render(self.client, &events, &self.command));
        self.printed_before = end;

        match self.until {
            Some(until) if until <= now => WaitStep::Done,
            // With `--until`, the command ends by itself, so a run waits for it.
            Some(until) => {
                let next_at = after_next_container_event(swarm, self.node).unwrap_or(until);
                WaitStep::At(Some(next_at.min(until)))
            }
            None => WaitStep::Background(after_next_container_event(swarm, self.node)),
        }
    }
}

/// Prints the events that pass the filters of a command.
fn render(client: ClientRelease, events: &[EngineEvent], command: &Events) -> String {
    events
        .iter()
        .filter(|event| command.include(event))
        .map(|event| event_line(client, event, &command.format))
        .collect()
}

/// The time right after the next event that is due for a container of the node.
fn after_next_container_event(swarm: &Swarm, at: NodeId) -> Option<SimTime> {
    let now = swarm.kernel.now;
    let event_times = swarm
        .containers(at)
        .flat_map(|view| view.past(SimTime::MAX))
        .map(|(time, _)| time);
    let removal_times = swarm.standalones().removed().map(|(time, _)| time);
    let next_at = event_times
        .chain(removal_times)
        .filter(|time| *time >= now)
        .min()?;
    Some(next_at + 1)
}

/// The events of an engine at or after `from` and before `end`, in order of time.
fn events_between(swarm: &Swarm, at: NodeId, from: SimTime, end: SimTime) -> Vec<EngineEvent> {
    let context = &swarm.kernel;
    let is_within = |moment: SimTime| from <= moment && moment < end;

    let mut events = Vec::new();
    let node = context.store.node(at);
    if node.is_some_and(|node| node.role == NodeRole::Manager) {
        let changes = context.recent.iter().filter(|(time, _)| is_within(*time));
        events.extend(changes.filter_map(|(time, change)| swarm_event(context, time, change)));
    }

    events.extend(container_events_between(swarm, at, from, end));

    // The sort is stable: within one moment, the events of the swarm come first.
    events.order_by_key(|event| event.at);
    events
}

/// The events of an engine's present and removed containers, one container after the other.
fn container_events_between(
    swarm: &Swarm,
    at: NodeId,
    from: SimTime,
    end: SimTime,
) -> Vec<EngineEvent> {
    let mut events = Vec::new();
    let present = swarm.containers(at).map(|view| (None, view));
    let removed = swarm
        .removed_containers(at)
        .map(|(time, view)| (Some(time), view));
    for (removed_at, view) in present.chain(removed) {
        let mut past = view.past(removed_at.unwrap_or(end));
        past.extend(removed_at.map(|time| (time, ContainerEvent::Removed)));
        past.retain(|(time, _)| (from..end).contains(time));
        if past.is_empty() {
            continue;
        }

        let mut attributes = labels_of(swarm, at, &view);
        attributes.insert("name".to_owned(), name_of(swarm, at, &view));
        attributes.insert("image".to_owned(), view.spec.container.image.clone());
        let id = id_of(swarm, &view);
        for (time, event) in past {
            events.push(container_event(time, event, &id, &attributes));
        }
    }
    events
}

/// Converts an event to docker's form, with the container's `attributes` and the event's details.
fn container_event(
    at: SimTime,
    event: ContainerEvent,
    id: &str,
    attributes: &Labels,
) -> EngineEvent {
    let mut attributes = attributes.clone();
    let mut add = |key: &str, value: String| {
        attributes.insert(key.to_owned(), value);
    };

    let action = match event {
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
        ContainerEvent::OutOfMemory => "oom",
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
fn swarm_event(context: &Context, at: SimTime, change: &Change) -> Option<EngineEvent> {
    let ids = &context.ids;
    let event = |kind, id, action: &str, name: &str, changes| EngineEvent {
        at,
        kind,
        action: action.to_owned(),
        id,
        attributes: swarm_attributes(name, changes),
    };

    Some(match change {
        Change::Node(delta) => {
            let node = delta.object();
            let id = ids.text(node.id);
            let name = match node.spec.annotations.name.as_str() {
                "" => node.hostname(),
                name => name,
            };
            event("node", id, action(delta), name, node_changes(delta))
        }
        Change::Service(delta) => {
            let id = ids.text(delta.object().id);
            let name = delta.object().name();
            event("service", id, action(delta), name, service_changes(delta))
        }
        Change::Network(delta) => {
            let id = ids.text(delta.object().id);
            let name = delta.object().name();
            event("network", id, action(delta), name, Vec::new())
        }
        Change::Secret(delta) => {
            let id = ids.text(delta.object().id);
            let name = &delta.object().annotations.name;
            event("secret", id, action(delta), name, Vec::new())
        }
        Change::Config(delta) => {
            let id = ids.text(delta.object().id);
            let name = &delta.object().annotations.name;
            event("config", id, action(delta), name, Vec::new())
        }
        Change::Cluster(_) | Change::Task(_) | Change::Volume(_) => return None,
    })
}

/// The name of an object, and `KEY.old` and `KEY.new` for each attribute that differs.
fn swarm_attributes(name: &str, changes: Vec<AttributeChange>) -> Labels {
    let mut attributes = Labels::new();
    attributes.insert("name".to_owned(), name.to_owned());
    for AttributeChange { key, old, new } in changes {
        if old == new {
            continue;
        }
        if let Some(old) = old {
            attributes.insert(format!("{key}.old"), old);
        }
        if let Some(new) = new {
            attributes.insert(format!("{key}.new"), new);
        }
    }
    attributes
}

fn action<T>(delta: &Delta<T>) -> &'static str {
    match delta {
        Delta::Created(_) => "create",
        Delta::Updated { .. } => "update",
        Delta::Deleted(_) => "remove",
    }
}

/// An attribute with its old and new value.
struct AttributeChange {
    key: &'static str,
    old: Option<String>,
    new: Option<String>,
}

fn node_changes(delta: &Delta<Node>) -> Vec<AttributeChange> {
    let Delta::Updated { old, new } = delta else {
        return Vec::new();
    };
    let compare = |key, read: &dyn Fn(&Node) -> &'static str| AttributeChange {
        key,
        old: Some(read(old).to_owned()),
        new: Some(read(new).to_owned()),
    };
    vec![
        compare("availability", &|node| node.spec.availability.as_str()),
        compare("role", &|node| node.role.as_str()),
        compare("state", &|node| node.status.state.as_str()),
    ]
}

fn service_changes(delta: &Delta<Service>) -> Vec<AttributeChange> {
    let Delta::Updated { old, new } = delta else {
        return Vec::new();
    };
    let compare = |key, read: &dyn Fn(&Service) -> Option<String>| AttributeChange {
        key,
        old: read(old),
        new: read(new),
    };

    let mut changes = vec![
        compare("image", &|service| {
            Some(service.spec.task.container.reference())
        }),
        compare("replicas", &|service| match service.spec.mode {
            ServiceMode::Replicated { replicas } => Some(replicas.to_string()),
            _ => None,
        }),
    ];
    // The removal of an update status is not reported.
    if new.update_status.is_some() {
        changes.push(compare("updatestate", &|service| {
            let status = service.update_status.as_ref()?;
            Some(status.state.as_str().to_owned())
        }));
    }
    changes
}
