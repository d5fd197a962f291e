//! Proxies and dependencies: tasks that answer a request by calling other services.
//!
//! The calls are declared, or read from the configuration of `traefik` or `nginx` into a table of
//! `route`s. For Traefik, `labels` define `routers` with their `rule`s, and `servers`, whose
//! `health` it may check.
//!
//! This module only says how a task handles a request. Clients then make the calls from that task,
//! through the same names, virtual IPs and networks as any other request.
//!
//! A proxy reads its routes when it starts, and Traefik again at intervals. These are not events:
//! the store does not change between two events, so the last reading that is due is made right
//! before the next one.

mod health;
mod labels;
mod nginx;
mod route;
mod routers;
mod rule;
mod servers;
mod traefik;

pub(crate) use labels::named_routers;
pub(crate) use route::{Handling, HttpTarget, RouteMistake, RouteTable, Upstream, UpstreamCall};

use std::sync::Arc;

use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::{SECOND, SimTime};
use crate::node::agent::Agents;
use crate::node::mesh::{MeshView, networks_of};
use crate::node::proxy_config::{TraefikOptions, has_nginx_files};
use crate::state::context::{Context, GapKind};
use crate::state::engine::bugs::EngineBug;
use crate::state::message::Message;
use crate::state::model::{Service, Task, TaskSpec, TaskState, Version};
use crate::state::store::Store;
use health::ServerHealth;
use labels::ServiceLabels;
use route::PathRewrite;
use traefik::{Traefik, TraefikTask};

/// How long a task waits for a service that it is declared to call; an assumption.
const CALL_TIMEOUT_NS: u64 = 30 * SECOND;
/// A request that has passed this many tasks is taken to go round in a cycle.
pub(crate) const HOP_COUNT_MAX: usize = 16;
/// The status of a request that has come back to a service (Loop Detected).
pub(crate) const LOOP_STATUS: u16 = 508;

/// Which routes of a proxy count.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ProxyRoutes {
    /// The routes that the proxy has.
    InUse,
    /// The routes that the proxy would have if it read them now.
    Reloaded,
}

/// The tasks that call other services.
#[derive(Clone, Debug, Default)]
pub(crate) struct Proxies {
    /// What services are declared to call, by their names.
    declared: FlatMap<String, Arc<Handling>>,
    tasks: FlatMap<TaskId, Proxy>,
    /// When the next proxy reads its routes or probes a server.
    due_at: Option<SimTime>,
    /// Whether the container of some proxy has not been started yet.
    has_unstarted: bool,
    /// Counts the changes of what a task does with a request.
    revision: u64,
    labels: Arc<ServiceLabels>,
    /// The Traefik of each service that has last got an answer. Its siblings would get the same.
    last_read: FlatMap<ServiceId, Proxy>,
}

/// A task of Traefik or nginx.
#[derive(Clone, Debug)]
struct Proxy {
    task: Arc<Task>,
    node: NodeId,
    /// None for nginx.
    traefik: Option<Arc<Traefik>>,
    table: Option<Arc<RouteTable>>,
    /// `table` without the servers that fail their health checks.
    healthy: Option<Arc<RouteTable>>,
    health: ServerHealth,
    /// When it next reads its routes.
    next_read_at: SimTime,
    /// The version of the store that Traefik has its table from.
    table_version: Option<Version>,
    /// When it next reads its routes or probes a server.
    next_wake_at: SimTime,
    /// How often it reads its routes.
    period_ns: u64,
    /// The number of requests of programs that it has passed on.
    turn: usize,
}

/// What the proxies that read their routes at the same moment share.
struct SharedReading<'p> {
    labels: &'p mut Arc<ServiceLabels>,
    /// Whether `labels` have been compared with the store at this moment.
    are_labels_current: bool,
    /// See [`Proxies::last_read`].
    last_read: &'p mut FlatMap<ServiceId, Proxy>,
}

impl SharedReading<'_> {
    /// Returns the table that another task of the same service has read from this version of the
    /// store, if `task` would read the same.
    fn table_of_sibling(&self, task: &Task, version: Version) -> Option<Arc<RouteTable>> {
        let sibling = self.last_read.get(&task.service_id?)?;
        sibling.table_for(task, version)
    }

    fn current_labels(&mut self, store: &Store) -> Arc<ServiceLabels> {
        if !self.are_labels_current {
            *self.labels = self.labels.current(store);
            self.are_labels_current = true;
        }
        Arc::clone(self.labels)
    }
}

/// A running proxy, with the routes that it would have if it read them now.
pub(crate) struct ProxyView {
    pub(crate) service: ServiceId,
    pub(crate) table: Arc<RouteTable>,
    traefik: Option<Arc<Traefik>>,
    task: Arc<Task>,
}

/// Whether a task runs a Traefik that asks the engine of its own node for the services, which only
/// a manager has.
pub(crate) fn needs_manager(spec: &TaskSpec) -> bool {
    Traefik::of(spec).is_some_and(|it| it.uses_socket && it.reads_swarm)
}

/// Whether a task runs a Traefik that asks for the services with a version of the API that Docker
/// 29 refuses.
pub(crate) fn has_old_client(spec: &TaskSpec) -> bool {
    Traefik::of(spec).is_some_and(|it| it.reads_swarm && it.options.version.has_old_client())
}

/// Whether a task runs a Traefik that cannot read the services, because Docker's socket is missing.
pub(crate) fn lacks_socket(spec: &TaskSpec) -> bool {
    Traefik::of(spec).is_some_and(|it| it.lacks_socket(spec))
}

/// Whether a Traefik has its providers in a file, so that it may not read the swarm at all.
pub(crate) fn has_unread_providers(spec: &TaskSpec) -> bool {
    TraefikOptions::of(spec).is_some_and(|it| it.has_unread_file)
}

impl ProxyView {
    /// Returns it with the routes that it would have on a manager.
    pub(crate) fn on_manager(mut self, context: &Context) -> Self {
        if let Some(traefik) = &self.traefik
            && traefik.options.refusal.is_none()
        {
            // The node matters only if its engine refuses the proxy.
            let mut managers = context.raft.hosts();
            let on_manager = Task {
                node_id: managers.find(|&node| traefik.is_too_old(context, node)),
                ..Task::clone(&self.task)
            };
            let labels = Arc::<ServiceLabels>::default().current(&context.store);
            let proxy = TraefikTask {
                traefik,
                task: &on_manager,
                context,
            };
            self.table = Arc::new(routers::table(proxy, Some(&labels)));
        }
        self
    }

    /// Returns whether the proxy is on the network through which it calls a service, or `None` if
    /// no route leads there.
    pub(crate) fn reaches(&self, service: ServiceId) -> Option<bool> {
        let calls = self.table.routes.iter().flat_map(|it| it.handling.calls());
        let networks = calls.filter_map(|call| match &call.upstream {
            Upstream::VirtualIp(id, network) if *id == service => Some(network),
            Upstream::Tasks {
                services: ids,
                network,
                ..
            } if ids.contains(&service) => Some(network),
            _ => None,
        });
        networks
            .map(|network| networks_of(&self.task).contains(network))
            .reduce(|reaches_any, reaches| reaches_any || reaches)
    }

    pub(crate) fn runs_traefik(service: &Service) -> bool {
        TraefikOptions::of(&service.spec.task).is_some()
    }

    pub(crate) fn is_traefik(&self) -> bool {
        self.traefik.is_some()
    }

    /// Whether the proxy is a Traefik of which we cannot tell which labels it reads.
    pub(crate) fn is_opaque(&self) -> bool {
        self.traefik
            .as_ref()
            .is_some_and(|traefik| traefik.has_unread_config() || traefik.options.refusal.is_some())
    }

    pub(crate) fn may_read_containers(&self) -> bool {
        self.traefik
            .as_ref()
            .is_some_and(|traefik| traefik.may_have("docker"))
    }
}

impl Proxy {
    /// None if the task is no proxy.
    fn of(task: &Arc<Task>) -> Option<Self> {
        let traefik = Traefik::of(&task.spec).map(Arc::new);
        if traefik.is_none() && !has_nginx_files(&task.spec) {
            return None;
        }

        Some(Self {
            task: Arc::clone(task),
            node: task.node_id.unwrap_or(NodeId(0)),
            period_ns: traefik.as_ref().map_or(u64::MAX, |it| it.refresh_ns()),
            traefik,
            table: None,
            healthy: None,
            health: ServerHealth::default(),
            next_read_at: SimTime::ZERO,
            table_version: None,
            next_wake_at: SimTime::ZERO,
            turn: 0,
        })
    }

    /// Whether the proxy is a Traefik whose node gives it no services, even with healthy managers.
    fn is_blind(&self, context: &Context) -> bool {
        self.traefik
            .as_ref()
            .is_some_and(|traefik| traefik.blindness(context, self.node).is_some())
    }

    /// The table of a proxy that refuses its configuration. The scenario or a snapshot may say that
    /// it runs nevertheless.
    fn table_after_refusal(&self, cluster: MeshView<'_>, why: &Message) -> RouteTable {
        let mut table = RouteTable::default();
        let container = cluster.any_container(self.task.id);
        if container.is_some_and(|it| it.end.is_some()) {
            table.add_default(Vec::new(), Handling::Closed);
        } else {
            table.doubts.push(format!("it runs, although {why}"));
            table.add_default(Vec::new(), Handling::Unknown);
        }
        table
    }

    /// Whether a Traefik would get an answer from the managers.
    fn reaches_leader(&self, context: &Context) -> bool {
        let raft = &context.raft;
        if raft.is_empty() {
            return true;
        }

        let asks_remote_manager = self.traefik.as_ref().is_some_and(|it| !it.uses_socket);
        let has_manager = asks_remote_manager
            || (raft.member_on(self.node).is_some()
                && !self.is_blind(context)
                && !context.absences.is_away(self.node, context.now));
        let leader = raft.leader().and_then(|it| raft.seat_of(it));
        has_manager && leader.is_some_and(|it| context.network.connects(self.node, it.host))
    }

    /// The proxy's table, if a sibling would read the same one from this version of the store.
    fn table_for(&self, sibling: &Task, version: Version) -> Option<Arc<RouteTable>> {
        let is_alike = self.table_version == Some(version)
            && self.task.spec == sibling.spec
            && networks_of(&self.task) == networks_of(sibling);
        if is_alike { self.table.clone() } else { None }
    }

    /// Returns the proxy's routes. An nginx reads them only once. A Traefik reads them again if it
    /// gets the labels of the services and the store has changed.
    fn read_routes(
        &self,
        cluster: MeshView<'_>,
        labels: &mut dyn FnMut() -> Arc<ServiceLabels>,
    ) -> Arc<RouteTable> {
        let context = cluster.context;
        // A Traefik whose node has never given it the services gets the labels anyway, so that its
        // table can say why each of their routes is missing.
        let has_labels = self.reaches_leader(context)
            || (self.table_version.is_none() && self.is_blind(context));
        let is_kept = self.traefik.is_none()
            || !has_labels
            || self.table_version == Some(context.store.version());
        if is_kept && let Some(table) = &self.table {
            return Arc::clone(table);
        }

        let table = match &self.traefik {
            None => nginx::table(cluster, &self.task),
            Some(traefik) if let Some(why) = &traefik.options.refusal => Err(why.clone()),
            Some(traefik) => {
                let proxy = TraefikTask {
                    traefik,
                    task: &self.task,
                    context,
                };
                Ok(routers::table(proxy, has_labels.then(labels).as_deref()))
            }
        };
        Arc::new(table.unwrap_or_else(|why| self.table_after_refusal(cluster, &why)))
    }

    /// Reads its routes and probes its servers, as far as that is due. Returns whether its handling
    /// of requests may have changed.
    fn catch_up(
        &mut self,
        context: &mut Context,
        agents: &Agents,
        started_at: SimTime,
        shared: &mut SharedReading<'_>,
    ) -> bool {
        let now = context.now;
        self.next_wake_at = self.next_wake_at.max(started_at);
        let read_at = self.read_if_due(context, agents, started_at, shared);

        // Nothing is probed before the first reading, or between two due times.
        let Some(table) = &self.table else {
            return false;
        };
        if self.next_wake_at > now {
            return false;
        }

        let cluster = MeshView { context, agents };
        let probed = self.health.probe(cluster, self.node, read_at, table);
        self.healthy = Some(probed.healthy);
        self.next_wake_at = probed.next_at.min(self.next_read_at);
        true
    }

    /// Reads its routes if a reading is due. That is so at whole periods after the start, and in an
    /// idle swarm one reading stands for many that have passed unseen.
    ///
    /// Returns when the probes of a new server have begun: at the first of those readings, or at
    /// the latest reading if none was due.
    fn read_if_due(
        &mut self,
        context: &mut Context,
        agents: &Agents,
        started_at: SimTime,
        shared: &mut SharedReading<'_>,
    ) -> SimTime {
        let period_count = context.now.since(started_at) / self.period_ns;
        let period_start = started_at + period_count * self.period_ns;
        let due_at = self.next_read_at.max(started_at);

        if due_at <= context.now {
            self.next_read_at = period_start + self.period_ns;
            self.update_table(context, agents, shared);
        }
        due_at.min(period_start)
    }

    /// Reads its routes, or takes those that a sibling has read from the same version of the store.
    /// Notes the doubts of a new table as gaps, and leaves the table for its siblings.
    fn update_table(
        &mut self,
        context: &mut Context,
        agents: &Agents,
        shared: &mut SharedReading<'_>,
    ) {
        if let Some(traefik) = &self.traefik
            && traefik.is_refused(context, self.node)
        {
            context.incidents.note_bug(EngineBug::OldClientRefused);
        }

        let version = context.store.version();
        let is_answered = self.reaches_leader(context);
        let gets_new_answer =
            is_answered && self.traefik.is_some() && self.table_version != Some(version);

        let table =
            if gets_new_answer && let Some(table) = shared.table_of_sibling(&self.task, version) {
                table
            } else {
                let cluster = MeshView { context, agents };
                self.read_routes(cluster, &mut || shared.current_labels(&context.store))
            };

        let old_table = self.table.as_ref();
        if old_table.is_none_or(|old| !Arc::ptr_eq(old, &table)) {
            self.note_doubts(context, agents, &table);
        }

        self.table = Some(table);
        if is_answered {
            self.table_version = Some(version);
        }
        if gets_new_answer && let Some(service) = self.task.service_id {
            shared.last_read.insert(service, self.clone());
        }
    }

    /// Notes what a table only assumes as gaps of the model, which reports list.
    fn note_doubts(&self, context: &mut Context, agents: &Agents, table: &RouteTable) {
        let container = agents
            .get(self.node)
            .and_then(|agent| agent.container_of(self.task.id));
        let service = container.map_or("", |it| it.service_name);
        for doubt in table.all_doubts() {
            context
                .gaps
                .note(context.now, GapKind::Route, service, doubt);
        }
    }
}

impl Proxies {
    /// Declares what the tasks of a service call: names, each with a port or without.
    pub(crate) fn declare(&mut self, service: &str, upstreams: &[String]) {
        let call = |word: &String| {
            let (name, port) = word.split_once(':').unwrap_or((word, ""));
            UpstreamCall {
                service: name.trim_start_matches("tasks.").into(),
                upstream: Upstream::Name(name.to_owned()),
                port: port.parse().ok(),
                host: Some(name.to_owned()),
                rewrite: PathRewrite::whole("/"),
                timeout_ns: CALL_TIMEOUT_NS,
                retries: 0,
            }
        };

        let calls = Handling::Calls(upstreams.iter().map(call).collect());
        self.declared.insert(service.to_owned(), Arc::new(calls));
        self.revision += 1;
    }

    /// The services that are declared to call others.
    pub(crate) fn callers(&self) -> impl Iterator<Item = &str> {
        self.declared.keys().map(String::as_str)
    }

    /// Returns the services that a service is declared to call.
    pub(crate) fn called_by(&self, service: &str) -> impl Iterator<Item = &str> {
        let calls = match self.declared.get(service).map(|it| &**it) {
            Some(Handling::Calls(calls)) => &calls[..],
            _ => &[],
        };
        calls.iter().map(|call| &*call.service)
    }

    /// Notes that a node has received a task.
    pub(crate) fn note(&mut self, task: &Arc<Task>) {
        if !self.tasks.contains_key(&task.id)
            && let Some(proxy) = Proxy::of(task)
        {
            self.tasks.insert(task.id, proxy);
            self.has_unstarted = true;
        }
    }

    /// Counts a request that a proxy passes on, and returns how many there were before.
    pub(crate) fn next_turn(&mut self, task: TaskId) -> usize {
        let Some(proxy) = self.tasks.get_mut(&task) else {
            return 0;
        };
        let turn = proxy.turn;
        proxy.turn = turn.wrapping_add(1);
        turn
    }

    /// Whether every task answers by itself.
    pub(crate) fn is_empty(&self) -> bool {
        self.declared.is_empty() && self.tasks.is_empty()
    }

    pub(crate) fn is_traefik(&self, task: TaskId) -> bool {
        self.tasks.get(&task).is_some_and(|it| it.traefik.is_some())
    }

    pub(crate) fn revision(&self) -> u64 {
        self.revision
    }

    /// When the next proxy reads its routes.
    pub(crate) fn due_at(&self) -> SimTime {
        self.due_at.unwrap_or(SimTime::MAX)
    }

    /// How long it can take until every proxy has read its routes and probed their servers.
    pub(crate) fn refresh_ns(&self, store: &Store) -> u64 {
        let traefiks = self.tasks.values().filter_map(|it| it.traefik.as_deref());
        let Some(refresh_ns) = traefiks.map(Traefik::refresh_ns).max() else {
            return 0;
        };

        let labels = self.labels.current(store);
        let probe_interval_ns = labels
            .labelled
            .values()
            .flat_map(|labels| labels.services.values())
            .filter_map(servers::check_of)
            .map(|check| check.interval_ns)
            .max();
        refresh_ns.saturating_add(probe_interval_ns.unwrap_or(0))
    }

    /// The running proxies by service, with at most so many tasks of each.
    pub(crate) fn views(&self, cluster: MeshView<'_>, task_count_max: usize) -> Vec<ProxyView> {
        let store = &cluster.context.store;
        let services: FlatSet<ServiceId> = self
            .tasks
            .values()
            .filter_map(|proxy| proxy.task.service_id)
            .collect();

        let mut views = Vec::new();
        for service in services {
            let running = store
                .tasks_of_service(service)
                .filter(|task| task.is_wanted() && task.status.state == TaskState::Running)
                .filter_map(|task| self.tasks.get(&task.id));
            for proxy in running.take(task_count_max) {
                let table = proxy.read_routes(cluster, &mut || self.labels.current(store));
                views.push(ProxyView {
                    service,
                    table,
                    traefik: proxy.traefik.clone(),
                    task: Arc::clone(&proxy.task),
                });
            }
        }
        views
    }

    /// Lets the proxies read their routes if that has become due. Nothing may have changed since it
    /// did.
    #[inline]
    pub(crate) fn refresh(&mut self, context: &mut Context, agents: &Agents, now: SimTime) {
        if self.has_unstarted || self.due_at() <= now {
            self.read_due(context, agents, now);
        }
    }

    /// Lets each proxy do what is due at `now`, and forgets those whose tasks have ended.
    #[inline(never)]
    fn read_due(&mut self, context: &mut Context, agents: &Agents, now: SimTime) {
        // Proxies read the time from the context, so its clock shows `now` until they are done.
        let context_now = std::mem::replace(&mut context.now, now);
        self.catch_up_all(context, agents);
        context.now = context_now;
    }

    /// Lets each running proxy catch up, drops those that have ended, and finds the next due time.
    fn catch_up_all(&mut self, context: &mut Context, agents: &Agents) {
        let now = context.now;
        self.due_at = None;
        self.has_unstarted = false;
        let mut shared = SharedReading {
            labels: &mut self.labels,
            are_labels_current: false,
            last_read: &mut self.last_read,
        };

        self.tasks.retain(|&id, proxy| {
            // Whether a Traefik has ended is only seen when it is due.
            if proxy.traefik.is_none() || proxy.next_wake_at <= now {
                let agent = agents.get(proxy.node);
                let Some(agent) = agent.filter(|it| it.is_at_work_on(id, now)) else {
                    // The task has ended, so forget its proxy.
                    return false;
                };
                let Some(started_at) = agent.container(id).and_then(|it| it.started_at) else {
                    // The container may still start, so look again at the next refresh.
                    self.has_unstarted = true;
                    return true;
                };
                if proxy.catch_up(context, agents, started_at, &mut shared) {
                    self.revision += 1;
                }
            }

            self.due_at = Some(self.due_at.unwrap_or(SimTime::MAX).min(proxy.next_wake_at));
            true
        });
    }

    /// The routes that a task has. None if it is no proxy.
    pub(crate) fn table(
        &self,
        cluster: MeshView<'_>,
        task: &Arc<Task>,
        routes: ProxyRoutes,
    ) -> Option<Arc<RouteTable>> {
        let read = |proxy: &Proxy| {
            proxy.read_routes(cluster, &mut || self.labels.current(&cluster.context.store))
        };
        match self.tasks.get(&task.id) {
            Some(Proxy {
                healthy: Some(table),
                ..
            }) if routes == ProxyRoutes::InUse => Some(Arc::clone(table)),
            Some(proxy) => Some(read(proxy)),
            None => Some(read(&Proxy::of(task)?)),
        }
    }

    /// How a task answers a request that arrives on a port, or on any.
    pub(crate) fn handling(
        &self,
        cluster: MeshView<'_>,
        task: &Arc<Task>,
        request: &HttpTarget,
        port: Option<u32>,
    ) -> Arc<Handling> {
        // An empty path stands for a connection without a request, which is not passed on.
        if request.path.is_empty() {
            return Arc::new(Handling::Own);
        }

        let routed = self
            .table(cluster, task, ProxyRoutes::InUse)
            .map(|table| table.handling(request, port));
        let answers_itself = matches!(
            routed.as_deref(),
            None | Some(Handling::Own | Handling::Unknown)
        );

        // Declared calls apply only where no route decides the answer.
        let context = cluster.context;
        if answers_itself
            && let Some(service) = task.service_id
            && let Some(name) = context.endpoints.name(&context.store, service)
            && let Some(declared) = self.declared.get(name)
        {
            return Arc::clone(declared);
        }
        routed.unwrap_or_else(|| Arc::new(Handling::Own))
    }
}
