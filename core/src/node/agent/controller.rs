//! The engine's work for one task: prepare, start, wait, stop.
//!
//! Upstream: `moby daemon/cluster/executor/container/controller.go`. Not modelled: waiting for
//! volumes.

use super::container::{Container, StopRequest, UNSEEN};
use super::pull::{PullEnd, PullFailure};
use super::{
    ContainerOf, ContainerProgram, EngineEnd, HiddenCause, check_program, health,
    note_image_program, pull, script_of, timing, use_image, volume,
};
use crate::base::ids::{NodeId, ServiceId, TaskId, engine_id};
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::state::context::{Context, GapKind};
use crate::state::endpoints::EndpointTimes;
use crate::state::engine::bugs::EngineBug;
use crate::state::engine::{self, BoundPort};
use crate::state::model::{
    Cidr, ContainerStatus, Endpoint, EndpointMode, NodeDescription, PortConfig, PublishMode, Task,
    TaskSpec, TaskState, Text,
};
use crate::state::naming::container_name;
use crate::state::observed::{DEFAULT_BRIDGE, FailureStage, ObservedFailure};
use crate::state::payload::{self, PayloadError};
use crate::state::template;
use std::sync::Arc;

/// Delay between removing a container from load balancing and stopping it.
const NETWORK_PAUSE_NS: u64 = 2 * SECOND;
/// The exit code of a container that could not be started.
const NOT_STARTED: i32 = 128;
/// The exit code of a container whose program does not exist.
pub(super) const NOT_FOUND: i32 = 127;

/// The engine's side of a task.
#[derive(Clone, Debug)]
pub(super) struct Controller {
    pub(super) node: NodeId,
    pub(super) task: TaskId,
    /// The task's spec with its templates expanded.
    pub(super) spec: Arc<TaskSpec>,
    /// Why the agent does not accept the task.
    pub(super) refusal: Option<String>,
    /// Why the container cannot start, if the node has not received one of the task's secrets or
    /// configs.
    undelivered: Option<String>,
    /// How tasks like this one end in the real cluster.
    observed_failure: Option<Arc<ObservedFailure>>,
    /// Why the machine lacks the image, if the last pull has left it so.
    pull_failure: Option<PullFailure>,
    pub(super) owner: TaskOwner,
    /// Whether the task is attached to a network other than the node's own.
    is_on_network: bool,
    /// When the engine has its networks, once it has begun to join them.
    pub(super) networks_at: Option<SimTime>,
    /// The error with which the task is rejected at `networks_at`, if the join fails.
    pub(super) join_error: Option<&'static str>,
    /// Whether the container shares the network of its machine.
    is_host_network: bool,
    /// Why the container cannot be on all of the task's networks, if it cannot.
    network_conflict: Option<&'static str>,
    pub(super) machine: Arc<NodeDescription>,
    /// The task's ports after the start, if some are in host mode.
    ports: Option<Arc<Vec<PortConfig>>>,
    pub(super) container: Option<Container>,
    /// Whether `docker restart` has started the container again, which resets its exit code.
    pub(super) is_restarted: bool,
    /// Until when the container is listed after its task was deleted.
    pub(super) lingers_until: SimTime,
}

/// The service and endpoint of the task, as they were when it was assigned.
#[derive(Clone, Debug)]
pub(super) struct TaskOwner {
    pub(super) service: Option<ServiceId>,
    pub(super) service_name: Text,
    pub(super) slot: u64,
    pub(super) endpoint: Option<Arc<Endpoint>>,
}

impl TaskOwner {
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

    /// Notes that stopping a task behind a virtual IP can trigger [`EngineBug::GracePeriodDrops`].
    fn note_grace_period_bug(&self, context: &mut Context) {
        let endpoint = self.endpoint.as_ref();
        let is_balanced = endpoint.is_some_and(|it| it.spec.mode == EndpointMode::Vip);
        if is_balanced && let Some(service) = self.service {
            context.incidents.note_trigger(
                EngineBug::GracePeriodDrops,
                service,
                &self.service_name,
            );
        }
    }
}

/// Why a container could not be started.
struct StartRefusal {
    reason: String,
    exit_code: i32,
}

fn is_host_mode(port: &PortConfig) -> bool {
    port.publish_mode == PublishMode::Host
}

impl Controller {
    /// Creates the controller of a task on a node. If the engine refuses the spec or its templates,
    /// `refusal` keeps the error until the task manager rejects the task.
    pub(super) fn new(context: &Context, node: NodeId, task: &Task) -> Self {
        let machine = context
            .store
            .node(node)
            .and_then(|node| node.description.clone())
            .unwrap_or_default();
        let expanded = engine::check_task(&task.spec, &machine)
            .and_then(|()| template::expand_templates(context, node, task));
        let (spec, refusal) = match expanded {
            Ok(spec) => (spec, None),
            Err(why) => (Arc::clone(&task.spec), Some(why)),
        };
        let host_network_check = engine::check_networks(&task.networks);

        Self {
            node,
            task: task.id,
            spec,
            refusal,
            undelivered: payload::undelivered(context, node, task),
            observed_failure: context
                .observed
                .failure(task.service_id, &task.spec, node)
                .cloned(),
            pull_failure: None,
            owner: TaskOwner::of(context, task),
            is_on_network: task.is_on_network(),
            networks_at: None,
            join_error: None,
            is_host_network: host_network_check.unwrap_or(false),
            network_conflict: host_network_check.err(),
            machine,
            ports: None,
            container: None,
            is_restarted: false,
            lingers_until: SimTime::ZERO,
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
            ports: self
                .ports
                .as_deref()
                .map_or(self.wanted_ports(), Vec::as_slice),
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
        let Some(task) = context.store.task(self.task) else {
            return true;
        };
        let Some(node) = context.store.node(self.node) else {
            return true;
        };

        let is_attached = |network| node.attachments.iter().any(|it| it.network.id == network);
        task.networks
            .iter()
            .filter(|attachment| attachment.address.is_some())
            .all(|attachment| is_attached(attachment.network.id))
    }

    /// Pulls the image. Returns when the container can be created, or the image turns out to be
    /// missing.
    pub(super) fn prepare(&mut self, context: &mut Context) -> SimTime {
        let pulled = pull::ensure_image(
            context,
            &self.machine.hostname,
            &self.spec.container,
            &self.owner,
        );
        self.pull_failure = None;
        if let Some(failure) = timing::create_failure(context, self.task) {
            return context.now + failure.after_ns;
        }

        match pulled {
            PullEnd::Available { at } => at + timing::create_ns(context, self.task),
            PullEnd::Missing {
                refused_at,
                failure,
            } => {
                self.pull_failure = Some(failure);
                refused_at
            }
        }
    }

    /// Returns why the task has failed, if its error does not say that.
    pub(super) fn hidden_cause(&self, now: SimTime) -> Option<HiddenCause> {
        match &self.container {
            Some(container) => container.memory_kill_by(now),
            None => self.pull_failure?.cause,
        }
    }

    /// Creates the container and its missing volumes.
    pub(super) fn create(&mut self, context: &mut Context) -> Result<(), String> {
        // The pull is to blame only if nothing fails before the engine looks for the image.
        let pull_failure = self.pull_failure.take();
        self.check_subnets(context)?;
        engine::check_create(&self.spec, &self.machine)?;
        self.check_real_create(context)?;

        // The engine verifies the mounts before it looks for the image (`daemon/create.go`).
        volume::check_binds(context, self.node, &self.spec)?;
        let image = use_image(context, &self.machine.hostname, &mut self.spec);
        if image.is_none() {
            self.pull_failure = pull_failure;
            let container = &self.spec.container;
            return Err(pull::missing_image_error(
                context,
                container,
                &self.machine,
                pull_failure,
            ));
        }

        self.note_other_build(context, image.as_deref());

        volume::mount(context, self.node, self.task, &self.spec);
        self.container = Some(Container {
            created_at: context.now,
            image,
            ..Container::default()
        });

        // Conflicting networks fail only now, so the container stays.
        match self.network_conflict {
            Some(conflict) => Err(conflict.to_owned()),
            None => Ok(()),
        }
    }

    /// Notes [`EngineBug::UpdateSkipsDigest`] if the container gets another build of its tag than
    /// the one to which the update would have pinned it.
    fn note_other_build(&self, context: &mut Context, digest: Option<&str>) {
        let Some(service) = self.owner.service else {
            return;
        };
        let skipped = context
            .incidents
            .skipped_digest(service, &self.spec.container);
        if skipped.is_some() && skipped != digest {
            context.incidents.note_bug(EngineBug::UpdateSkipsDigest);
        }
    }

    /// Fails as the creation did in a real cluster: for this task in a recording, or else for tasks
    /// like it.
    fn check_real_create(&self, context: &Context) -> Result<(), String> {
        if let Some(failure) = timing::create_failure(context, self.task)
            && let Some(err) = &failure.err
        {
            return Err(err.clone());
        }
        match self.failure_at(FailureStage::Create) {
            Some(failure) => Err(failure.error.clone()),
            None => Ok(()),
        }
    }

    fn failure_at(&self, stage: FailureStage) -> Option<&Arc<ObservedFailure>> {
        self.observed_failure
            .as_ref()
            .filter(|it| it.stage == stage)
    }

    /// Lets the process end as those of its spec do in the real cluster.
    fn end_as_observed(&mut self) {
        let (Some(failure), Some(container)) = (&self.observed_failure, &mut self.container) else {
            return;
        };
        if !matches!(failure.stage, FailureStage::Health | FailureStage::Run) {
            return;
        }

        if failure.stage == FailureStage::Health {
            container.health = Some(health::HealthPlan::default());
            container.is_probed = false;
        }
        container.is_unhealthy = failure.error.contains("unhealthy container");
        if let Some(at) = container.started_at {
            container.end_by(at + failure.after_ns, failure.exit_code);
        }
    }

    /// Creates the container of a task that was there before the simulation began.
    pub(super) fn adopt(&mut self, context: &mut Context, task: &Task) {
        let host = &self.machine.hostname;
        pull::adopt(context, host, &self.spec.container);
        self.container = Some(Container {
            image: use_image(context, host, &mut self.spec),
            ..Container::adopted(context, task, &self.spec)
        });
        if self.failure_at(FailureStage::Run).is_some() {
            self.end_as_observed();
        }

        if task.status.state == TaskState::Running {
            // A snapshot can catch a task of a restart loop running. If its process exits at once,
            // that is after the start of the simulation, so that the agent reports it.
            if let Some((ends_at, _)) = self.container.as_mut().and_then(|it| it.end.as_mut()) {
                *ends_at = (*ends_at).max(context.now + MILLISECOND);
            }
            if self.runs_image_program() {
                note_image_program(context, &self.owner.service_name, &self.spec);
            }

            // A running task shows the runner that its command and its health check work.
            let has_health_check = self.spec.container.healthcheck.is_some();
            if has_health_check || script_of(&context.settings, &self.spec).is_some() {
                context.container_news.tasks.push((self.task, self.node));
            }
        }

        if self.has_host_ports() {
            // The container runs already, even if the scenario says that its port is taken.
            let _ = self.bind(context, &[]);
        }
    }

    fn runs_image_program(&self) -> bool {
        self.container
            .as_ref()
            .is_some_and(|container| matches!(container.program, ContainerProgram::Image))
    }

    /// The container status in the task's report.
    pub(super) fn status(&self, now: SimTime) -> Option<ContainerStatus> {
        let status = self.container.as_ref()?.status(self.task, now);
        Some(ContainerStatus {
            ports: self.ports.clone(),
            ..status
        })
    }

    fn wanted_ports(&self) -> &[PortConfig] {
        self.owner.endpoint.as_ref().map_or(&[], |it| &it.ports)
    }

    pub(super) fn has_host_ports(&self) -> bool {
        self.wanted_ports().iter().any(is_host_mode)
    }

    /// The ports of the machine that the container holds.
    pub(super) fn bound_ports(&self, now: SimTime) -> impl Iterator<Item = BoundPort> {
        let runs = self.container.as_ref().is_some_and(|it| it.runs_at(now));
        let ports: &[PortConfig] = match &self.ports {
            Some(ports) if runs => ports,
            _ => &[],
        };
        ports
            .iter()
            .copied()
            .filter(is_host_mode)
            .map(BoundPort::from)
    }

    /// Binds the ports in host mode. The host network ignores them, and of several for one target
    /// only the last counts (`portBindings`).
    fn bind(&mut self, context: &mut Context, busy: &[BoundPort]) -> Result<(), String> {
        let mut ports = Vec::new();
        let mut wanted: Vec<BoundPort> = Vec::new();
        for &port in self.wanted_ports() {
            if !is_host_mode(&port) {
                ports.push(port);
            } else if !self.is_host_network {
                wanted.retain(|earlier| {
                    earlier.port.target_port != port.target_port
                        || earlier.port.protocol != port.protocol
                });
                wanted.push(port.into());
            }
        }

        let host = &self.machine.hostname;
        let bound = context.ports.allocate(host, &wanted, busy).map_err(|why| {
            let name = self.name(context);
            engine::endpoint_error(&name, &engine_id(context.settings.seed, &name), &why)
        })?;

        context.ports.advance(host, &bound);
        ports.extend(bound.iter().map(|it| it.port));
        self.ports = Some(Arc::new(ports));
        Ok(())
    }

    /// Completes the start, or leaves the container without a process. `busy` are the ports of
    /// other tasks.
    pub(super) fn finish_start(
        &mut self,
        context: &mut Context,
        busy: &[BoundPort],
    ) -> Result<(), String> {
        if let Some(failure) = self.failure_at(FailureStage::Start).cloned() {
            let container = self.container.get_or_insert_default();
            container.started_at = None;
            container.end = Some((context.now, failure.exit_code));
            return Err(failure.error.clone());
        }

        if let Err(refusal) = self.set_up_process(context, busy)
            && let Some(container) = &mut self.container
        {
            container.started_at = None;
            container.end = Some((context.now, refusal.exit_code));
            return Err(format!("starting container failed: {}", refusal.reason));
        }
        if let Some(failure) = timing::start_failure(context, self.task) {
            return Err(failure.err.clone().unwrap_or_default());
        }

        if self.runs_image_program() {
            note_image_program(context, &self.owner.service_name, &self.spec);
        }
        self.notify_runner(context);
        Ok(())
    }

    /// Binds the ports of the container, and checks its files, its options and its program.
    fn set_up_process(
        &mut self,
        context: &mut Context,
        busy: &[BoundPort],
    ) -> Result<(), StartRefusal> {
        let not_started = |reason| StartRefusal {
            reason,
            exit_code: NOT_STARTED,
        };
        if self.has_host_ports() {
            self.bind(context, busy).map_err(not_started)?;
        }
        self.check_files(context).map_err(not_started)?;
        engine::check_start(&self.spec, self.is_host_network).map_err(not_started)?;

        let script = self.container.as_ref().and_then(Container::script);
        let program_check = if script.is_some() {
            check_program(&context.settings, &self.spec)
        } else {
            super::check_installed(context, &self.spec)
        };
        program_check.map_err(|reason| StartRefusal {
            reason,
            exit_code: NOT_FOUND,
        })
    }

    /// Reads the secrets and configs and expands their templates, as the engine does when it writes
    /// their files.
    fn check_files(&self, context: &mut Context) -> Result<(), String> {
        if let Some(why) = &self.undelivered {
            return Err(why.clone());
        }
        if !payload::has_files(&self.spec) {
            return Ok(());
        }
        let Some(task) = context.store.task(self.task) else {
            return Ok(());
        };

        for file in payload::files_of(context, task) {
            match file.error {
                Some(PayloadError::Invalid(why)) => return Err(why),
                Some(PayloadError::Unsupported) => context.gaps.note(
                    context.now,
                    GapKind::Template,
                    &self.owner.service_name,
                    &file.path,
                ),
                None => {}
            }
        }
        Ok(())
    }

    /// Tells what runs the container's command and health check that the container has changed.
    pub(super) fn notify_runner(&self, context: &mut Context) {
        if self.container.as_ref().is_some_and(Container::needs_runner) {
            context.container_news.tasks.push((self.task, self.node));
        }
    }

    /// A node cannot create an overlay network whose subnet overlaps one of its bridge networks.
    fn check_subnets(&self, context: &Context) -> Result<(), String> {
        let Some(task) = context.store.task(self.task) else {
            return Ok(());
        };
        let overlaps_task = |subnet: Cidr| {
            task.networks
                .iter()
                .filter_map(|attachment| attachment.address)
                .any(|address| address.subnet().overlaps(subnet))
        };

        let bridges = context.hosts.networks.get(&self.machine.hostname);
        let mut bridge_subnets = bridges
            .into_iter()
            .flatten()
            .flat_map(|bridge| &bridge.spec.ipam)
            .filter_map(|pool| pool.subnet.parse::<Cidr>().ok());
        let has_default_bridge = !context.observed.has_other_bridge;

        if bridge_subnets.any(overlaps_task)
            || (has_default_bridge && overlaps_task(DEFAULT_BRIDGE))
        {
            return Err(
                "invalid pool request: Pool overlaps with other one on this address space"
                    .to_owned(),
            );
        }
        Ok(())
    }

    /// Whether the container has been started; its process may not be running yet.
    pub(super) fn is_started(&self) -> bool {
        self.container
            .as_ref()
            .is_some_and(|container| container.started_at.is_some())
    }

    /// Starts the container, unless it has been started. Returns when its process will be running.
    pub(super) fn start(&mut self, context: &mut Context) -> SimTime {
        let container = self.container.get_or_insert_default();
        if let Some(at) = container.started_at {
            return at.max(context.now);
        }

        if let Some(failure) = timing::start_failure(context, self.task) {
            let at = context.now + failure.after_ns;
            container.end = Some((at, failure.code));
            return at;
        }

        let at = context.now + timing::start_ns(context, self.task, &self.spec);
        container.start(context, self.task, &self.spec, at);

        // What was recorded or observed in a real cluster takes precedence over the model.
        if let Some(health) = context.choice(self.task).and_then(|choice| choice.health) {
            container.health = Some(health::plan_recorded(&self.spec, health));
            container.is_probed = false;
        }
        if let Some((after_ns, code)) = context.choice(self.task).and_then(|choice| choice.end) {
            container.end = Some((at + after_ns, code));
        }
        self.end_as_observed();
        at
    }

    /// Takes the container out of load balancing, then stops it. Returns when it will have stopped.
    pub(super) fn shutdown(&mut self, context: &mut Context) -> SimTime {
        let pause_ns = if self.is_on_network {
            NETWORK_PAUSE_NS
        } else {
            0
        };
        let stop_at = context.now + pause_ns;
        let Some(container) = &mut self.container else {
            return stop_at;
        };

        // The container gets no new connections from now on.
        container.leaves_at.get_or_insert(context.now);
        if self.is_on_network {
            self.owner.note_grace_period_bug(context);
        }

        // A process that is still starting is stopped once it is running.
        let stop_at = container.started_at.map_or(stop_at, |at| at.max(stop_at));

        // In a run that follows a recording, the container ends as the real one did.
        let recorded = context.choice(self.task);
        let has_recorded_exit = recorded.is_some_and(|it| it.end.is_some());
        if let Some((after_ns, code)) = recorded.and_then(|it| it.stop) {
            // The recorded duration includes the network delay.
            container.end_by(stop_at.max(context.now + after_ns), code);
        } else if !has_recorded_exit {
            let request = StopRequest::of(&self.spec);
            container.stop(&context.settings, &self.spec, stop_at, &request);
        }

        container.end.map_or(stop_at, |(at, _)| at.max(stop_at))
    }

    /// Releases the task's endpoint. Other nodes may list that for longer, so it keeps the times of
    /// the container.
    pub(super) fn release_endpoint(&self, context: &mut Context) {
        let now = context.now;
        let times = self.container_of().and_then(|view| {
            let container = view.container;
            Some(EndpointTimes {
                started_at: container.started_at.filter(|at| *at <= now)?,
                serves_at: container.serves_from(),
                leaves_at: container.leaves_at,
                ends_at: container.end.map_or(now, |(at, _)| at.min(now)),
            })
        });

        if let Some(service) = self.owner.service
            && context.endpoints.release(service, self.task, times)
        {
            context
                .endpoints
                .sweep(&context.store, &context.absences, now);
        }
    }

    /// Removes the container. That begins with another shutdown, including its delay (`Remove`).
    pub(super) fn remove(&mut self, now: SimTime) {
        let has_exited = self.container.as_ref().is_some_and(|container| {
            container.started_at.is_none() || container.exit_code_at(now).is_some()
        });
        if self.is_on_network && has_exited {
            self.lingers_until = now + NETWORK_PAUSE_NS;
        }
    }

    /// Sends a stop signal to the process. Returns when it will exit, if known.
    pub(super) fn stop_now(
        &mut self,
        context: &Context,
        request: &StopRequest<'_>,
    ) -> Option<SimTime> {
        let container = self.container.as_mut()?;
        let settings = &context.settings;
        container.stop(settings, &self.spec, context.now, request);
        container.end.map(|(at, _)| at)
    }

    /// Handles the end of the engine while the machine stays on.
    pub(super) fn end_engine(&mut self, context: &Context, how: EngineEnd) {
        let Some(container) = &mut self.container else {
            return;
        };
        container.forget_start(context.now);
        if how == EngineEnd::Stopped {
            let request = StopRequest::of(&self.spec);
            container.stop(&context.settings, &self.spec, context.now, &request);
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
