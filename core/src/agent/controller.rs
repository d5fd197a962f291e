//! The engine's work for one task: prepare, start, wait, stop.
//!
//! Upstream: `moby daemon/cluster/executor/container/controller.go`. Not modelled: waiting for
//! volumes.

use super::container::{Container, Ending, UNSEEN, container_name};
use super::health;
use super::registry::ImageCache;
use super::template;
use super::timing;
use super::{ContainerOf, EngineEnd};
use crate::context::Context;
use crate::ids::{NodeId, ServiceId, TaskId};
use crate::model::{Endpoint, PublishMode, Task, TaskSpec, Text};
use crate::time::{SECOND, SimTime};
use std::sync::Arc;

/// Delay between removing a container from load balancing and stopping it.
const NETWORK_PAUSE_NS: u64 = 2 * SECOND;

/// The engine's side of a task.
#[derive(Clone, Debug)]
pub(super) struct Controller {
    pub(super) node: NodeId,
    pub(super) task: TaskId,
    /// The task's spec with its templates expanded.
    pub(super) spec: Arc<TaskSpec>,
    /// The error if expanding them failed.
    pub(super) refusal: Option<String>,
    pub(super) owner: Owner,
    /// Whether it is attached to a network other than the node's own.
    is_on_network: bool,
    pub(super) container: Option<Container>,
}

/// The service and endpoint of the task, as they were when it was assigned.
#[derive(Clone, Debug)]
pub(super) struct Owner {
    pub(super) service: Option<ServiceId>,
    pub(super) service_name: Text,
    pub(super) slot: u64,
    pub(super) endpoint: Option<Arc<Endpoint>>,
}

impl Owner {
    fn of(context: &Context, task: &Task) -> Self {
        let service = task.service_id.and_then(|id| context.store.service(id));
        let name = service.map(|service| Text::from(service.name().to_owned()));
        Self {
            service: task.service_id,
            service_name: name.unwrap_or_default(),
            slot: task.slot,
            endpoint: task.endpoint.clone(),
        }
    }
}

impl Controller {
    pub(super) fn new(context: &Context, node: NodeId, task: &Task) -> Self {
        let ports = task.endpoint.iter().flat_map(|endpoint| &endpoint.ports);
        let is_published = ports
            .into_iter()
            .any(|port| port.publish_mode == PublishMode::Ingress);
        let mut networks = task.networks.iter();
        let is_attached = networks.any(|attachment| attachment.network.name() != "bridge");
        let (spec, refusal) = match template::fill_in(context, node, task) {
            Ok(spec) => (spec, None),
            Err(why) => (Arc::clone(&task.spec), Some(why)),
        };
        Self {
            node,
            task: task.id,
            spec,
            refusal,
            owner: Owner::of(context, task),
            is_on_network: is_published || is_attached,
            container: None,
        }
    }

    /// The container with its owner, unless it was removed.
    pub(super) fn container_of(&self) -> Option<ContainerOf<'_>> {
        let owner = &self.owner;
        let container = self.container.as_ref();
        Some(ContainerOf {
            task: self.task,
            service: owner.service,
            service_name: &owner.service_name,
            slot: owner.slot,
            spec: &self.spec,
            ports: owner.endpoint.as_ref().map_or(&[], |it| &it.ports),
            container: container.filter(|it| !it.is_removed)?,
            standalone: None,
        })
    }

    /// The container's name.
    pub(super) fn name(&self, context: &Context) -> String {
        let service = (self.owner.service_name.as_str(), self.owner.service);
        container_name(&context.ids, self.node, self.task, service, self.owner.slot)
    }

    /// Whether the node has an address in every network in which the task has one.
    pub(super) fn has_addresses(&self, context: &Context) -> bool {
        let (task, node) = (context.store.task(self.task), context.store.node(self.node));
        let (Some(task), Some(node)) = (task, node) else {
            return true;
        };
        let mut given = task.networks.iter().filter(|it| it.address.is_some());
        given.all(|it| {
            let mut own = node.attachments.iter();
            own.any(|own| own.network.id == it.network.id)
        })
    }

    /// When the container will be created; as an error, when the image pull will fail.
    pub(super) fn prepare(
        &self,
        context: &Context,
        images: &mut ImageCache,
    ) -> Result<SimTime, SimTime> {
        let settings = &context.settings;
        if let Some(failure) = timing::failure(context, self.task, false) {
            return Err(context.now + failure.after_ns);
        }
        let image_at = images.demand(settings, self.node, context.now, &self.spec)?;
        Ok(image_at + timing::create_ns(context, self.task))
    }

    /// Starts the container. Returns when its process will be running, and whether it had already
    /// been started.
    pub(super) fn start(&mut self, context: &Context) -> (SimTime, bool) {
        let settings = &context.settings;
        let container = self.container.get_or_insert_default();
        if let Some(at) = container.started_at {
            return (at.max(context.now), true);
        }
        if let Some(failure) = timing::failure(context, self.task, true) {
            let at = context.now + failure.after_ns;
            container.end = Some((at, failure.code));
            return (at, false);
        }
        let at = context.now + timing::start_ns(context, self.task, &self.spec);
        container.start(settings, self.task, &self.spec, at);
        let health = context.choice(self.task).and_then(|choice| choice.health);
        if let Some(health) = health {
            container.health = Some(health::plan_recorded(&self.spec, health));
        }
        if let Some((after_ns, code)) = context.choice(self.task).and_then(|choice| choice.end) {
            container.end = Some((at + after_ns, code));
        }
        (at, false)
    }

    /// Stops the container. Returns when it will have stopped.
    pub(super) fn shutdown(&mut self, context: &Context) -> SimTime {
        let pause_ns = if self.is_on_network {
            NETWORK_PAUSE_NS
        } else {
            0
        };
        let stop_at = context.now + pause_ns;
        let Some(container) = &mut self.container else {
            return stop_at;
        };
        container.leaves_at.get_or_insert(context.now);
        // A process that is still starting is stopped once it is running.
        let stop_at = container.started_at.map_or(stop_at, |at| at.max(stop_at));
        let choice = context.choice(self.task);
        match choice.map(|choice| (choice.stop, choice.end)) {
            // The recorded duration includes the network delay.
            Some((Some((after_ns, code)), _)) => {
                container.end_by(stop_at.max(context.now + after_ns), code);
            }
            // The recorded exit applies anyway.
            Some((None, Some(_))) => {}
            _ => {
                let ending = Ending::of(&self.spec);
                container.stop(&context.settings, self.task, &self.spec, stop_at, &ending);
            }
        }
        container.end.map_or(stop_at, |(at, _)| at.max(stop_at))
    }

    /// Sends a stop signal to the process. Returns when it will exit, if known.
    pub(super) fn stop_now(&mut self, context: &Context, ending: &Ending<'_>) -> Option<SimTime> {
        let container = self.container.as_mut()?;
        let settings = &context.settings;
        container.stop(settings, self.task, &self.spec, context.now, ending);
        container.end.map(|(at, _)| at)
    }

    /// Handles the end of the engine while the machine stays on.
    pub(super) fn end_engine(&mut self, context: &Context, how: EngineEnd) {
        let Some(container) = &mut self.container else {
            return;
        };
        container.forget_start(context.now);
        if how == EngineEnd::Stopped {
            let ending = Ending::of(&self.spec);
            container.stop(
                &context.settings,
                self.task,
                &self.spec,
                context.now,
                &ending,
            );
        }
    }

    /// Handles a power loss of the machine.
    pub(super) fn crash(&mut self, now: SimTime) {
        if let Some(container) = &mut self.container {
            container.forget_start(now);
            container.end_by(now, UNSEEN);
        }
    }
}
