//! Decides whether kills for memory go on for ever, and hit no container that they have not hit
//! often already.
//!
//! The scheduler avoids the nodes on which a service has failed, so a restarting task may come to
//! any node that it may use. The answer therefore has to hold for every placement.

use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::{NodeId, ServiceId};
use crate::node::agent::{exits_everywhere, may_complete, memory_limit_bytes};
use crate::state::model::{Service, Task, TaskSpec};
use crate::state::registry::memory_of;
use crate::swarm::Swarm;
use crate::swarm::container_data::leaves_data_behind;
use crate::swarm::memory::oom_bonus_bytes;

/// Containers that are alike, and the nodes on which each of them may run.
struct Tenant<'s> {
    spec: &'s TaskSpec,
    /// None for a plain container.
    service: Option<ServiceId>,
    count: u64,
    nodes: FlatSet<NodeId>,
    /// What a container uses until it is killed. Zero if it ends by itself.
    lasting_bytes: u64,
    /// The most that a container can come to use.
    peak_bytes: u64,
    /// Whether a container grows until it is killed.
    leaks: bool,
    /// False for a bystander: one container that stays on its node unless it is killed.
    is_restarting: bool,
}

impl<'s> Tenant<'s> {
    /// Returns one container without a node, or `None` if its image does not state its memory.
    fn new(swarm: &Swarm, spec: &'s TaskSpec) -> Option<Self> {
        let stated = memory_of(&swarm.kernel, spec)?;
        let limit_bytes = memory_limit_bytes(spec);
        let grows = stated.leak_bytes_per_second() > 0;
        let wanted_bytes = if grows {
            u64::MAX
        } else {
            stated.initial_bytes()
        };
        // Whether a container is exempt from kills does not depend on the size of its node.
        let can_be_killed = limit_bytes.is_some() || oom_bonus_bytes(spec, 0).is_some();

        Some(Self {
            spec,
            service: None,
            count: 1,
            nodes: FlatSet::new(),
            lasting_bytes: stated.initial_bytes(),
            peak_bytes: wanted_bytes.min(limit_bytes.unwrap_or(u64::MAX)),
            leaks: grows && can_be_killed,
            is_restarting: false,
        })
    }

    fn most_per_node(&self) -> u64 {
        match self.spec.placement.max_replicas {
            0 => self.count,
            limit => self.count.min(limit),
        }
    }

    fn total_bytes(&self) -> u128 {
        u128::from(self.lasting_bytes) * u128::from(self.count)
    }
}

/// Who may use the memory of which node from now on.
pub(super) struct MemoryOutlook<'s> {
    swarm: &'s Swarm,
    tenants: Vec<Tenant<'s>>,
    /// The indexes of the tenants that may run on each node.
    by_node: FlatMap<NodeId, Vec<usize>>,
}

impl<'s> MemoryOutlook<'s> {
    /// Takes the tasks of the `restarting` services to move freely, and the others to stay.
    pub(super) fn new(swarm: &'s Swarm, restarting: &FlatSet<ServiceId>) -> Self {
        let store = &swarm.kernel.store;
        let mut outlook = Self {
            swarm,
            tenants: Vec::new(),
            by_node: FlatMap::new(),
        };

        let mut restarting_tasks = FlatSet::new();
        for service in restarting.iter().filter_map(|&id| store.service(id)) {
            let tasks: Vec<&Task> = replaceable_tasks(swarm, service).collect();
            restarting_tasks.extend(tasks.iter().map(|task| task.id));
            outlook.add_restarting(service, &tasks);
        }

        for user in swarm.memory_users() {
            if user.task.is_none_or(|it| !restarting_tasks.contains(&it))
                && let Some(container) = Tenant::new(swarm, user.spec)
            {
                outlook.add(Tenant {
                    service: user.task.and_then(|it| store.task(it)?.service_id),
                    nodes: user.node.into_iter().collect(),
                    ..container
                });
            }
        }
        outlook
    }

    fn add_restarting(&mut self, service: &'s Service, tasks: &[&Task]) {
        let Some(mut tenant) = Tenant::new(self.swarm, &service.spec.task) else {
            return;
        };
        tenant.service = Some(service.id);
        tenant.is_restarting = true;
        if exits_everywhere(&self.swarm.kernel, tenant.spec) {
            tenant.lasting_bytes = 0;
        }

        if service.spec.mode.is_of_nodes() {
            for node in tasks.iter().filter_map(|task| task.node_id) {
                let nodes = [node].into();
                self.add(Tenant { nodes, ..tenant });
            }
        } else if !tasks.is_empty() {
            tenant.count = tasks.len() as u64;
            tenant.nodes = self.swarm.eligible_nodes(service).map(|it| it.id).collect();
            self.add(tenant);
        }
    }

    fn add(&mut self, tenant: Tenant<'s>) {
        for &node in &tenant.nodes {
            self.by_node
                .entry(node)
                .or_default()
                .push(self.tenants.len());
        }
        self.tenants.push(tenant);
    }

    fn tenants_of(&self, node: NodeId) -> impl Iterator<Item = &Tenant<'s>> {
        let indexes = self.by_node.get(&node).into_iter().flatten();
        indexes.map(|&index| &self.tenants[index])
    }

    /// Returns the service of each bystander that may be killed, or `None` for a plain container.
    pub(super) fn endangered_bystanders(&self) -> impl Iterator<Item = Option<ServiceId>> {
        self.tenants
            .iter()
            .filter(|tenant| !tenant.is_restarting && !self.is_safe(tenant))
            .map(|tenant| tenant.service)
    }

    /// Whether tasks of a restarting service are killed for ever, and leave no data behind.
    pub(super) fn keeps_killing(&self, service: &Service) -> bool {
        let spec = &service.spec.task;
        // A global service may loop on its small nodes, and run on the large ones.
        let endangered: Vec<&Tenant<'_>> = self
            .tenants
            .iter()
            .filter(|tenant| tenant.service == Some(service.id) && !self.is_safe(tenant))
            .collect();

        let can_move = endangered.iter().any(|tenant| tenant.nodes.len() > 1);
        let may_leave_data =
            can_move && leaves_data_behind(&spec.container, &self.swarm.kernel.shared_paths);
        !endangered.is_empty()
            && !may_leave_data
            && !may_complete(&self.swarm.kernel, spec)
            && endangered.iter().all(|tenant| self.cannot_escape(tenant))
    }

    fn is_safe(&self, tenant: &Tenant<'_>) -> bool {
        !tenant.leaks
            && !tenant
                .nodes
                .iter()
                .any(|&it| self.may_be_killed(tenant, it))
    }

    fn cannot_escape(&self, tenant: &Tenant<'_>) -> bool {
        let lacks_safe_node = || {
            tenant
                .nodes
                .iter()
                .all(|&it| self.may_be_killed(tenant, it))
        };
        tenant.leaks || (lacks_safe_node() && self.is_in_crowd(tenant))
    }

    /// Whether a node can be full while a container of `victim` has the highest score on it.
    fn may_be_killed(&self, victim: &Tenant<'_>, node: NodeId) -> bool {
        let node_bytes = self.swarm.node_memory_bytes(node);
        let Some(victim_bonus) = oom_bonus_bytes(victim.spec, node_bytes) else {
            return false;
        };
        let victim_score = i128::from(victim.peak_bytes) + victim_bonus;

        let mut used_bytes: i128 = 0;
        for tenant in self.tenants_of(node) {
            let peak_bytes = i128::from(tenant.peak_bytes);
            // A container with a higher score would be killed instead.
            let each_bytes = match oom_bonus_bytes(tenant.spec, node_bytes) {
                Some(bonus) => (victim_score - bonus).clamp(0, peak_bytes),
                None => peak_bytes,
            };
            let bytes = each_bytes.saturating_mul(tenant.most_per_node().into());
            used_bytes = used_bytes.saturating_add(bytes);
        }
        used_bytes > node_bytes.into()
    }

    /// Whether the nodes of a tenant are among some that have no room for all their tasks.
    fn is_in_crowd(&self, tenant: &Tenant<'_>) -> bool {
        let Some(&first_node) = tenant.nodes.iter().next() else {
            return false;
        };

        let mut rivals = self.tenants_of(first_node).filter(|it| it.is_restarting);
        rivals.any(|rival| {
            tenant.nodes.iter().all(|it| rival.nodes.contains(it))
                && self.is_overcrowded(&rival.nodes)
        })
    }

    /// Whether no placement has room for the tenants that may use exactly these nodes.
    fn is_overcrowded(&self, nodes: &FlatSet<NodeId>) -> bool {
        // What cannot leave a node takes its room first.
        let mut rooms = Vec::new();
        for &node in nodes {
            let bound = self.tenants_of(node).filter(|it| it.nodes.len() == 1);
            let taken_bytes: u128 = bound.map(Tenant::total_bytes).sum();
            let node_bytes = u128::from(self.swarm.node_memory_bytes(node));
            if nodes.len() == 1 {
                return taken_bytes > node_bytes;
            }
            rooms.push(node_bytes.saturating_sub(taken_bytes));
        }

        let crowd: Vec<&Tenant<'_>> = self
            .tenants
            .iter()
            .filter(|tenant| tenant.nodes == *nodes && tenant.lasting_bytes > 0)
            .collect();
        let needed_bytes: u128 = crowd.iter().map(|it| it.total_bytes()).sum();

        // A task cannot be split, so the rest of a node is lost if it is too small for one.
        let lacks_places = |size_bytes: u64| {
            let as_large = crowd.iter().filter(|it| it.lasting_bytes >= size_bytes);
            let needed_count: u128 = as_large.map(|it| u128::from(it.count)).sum();
            let place_count: u128 = rooms.iter().map(|room| room / u128::from(size_bytes)).sum();
            needed_count > place_count
        };
        needed_bytes > rooms.iter().sum() || crowd.iter().any(|it| lacks_places(it.lasting_bytes))
    }
}

/// Returns the tasks of a service whose successors are like them, and may get the same node.
pub(super) fn replaceable_tasks<'s>(
    swarm: &'s Swarm,
    service: &'s Service,
) -> impl Iterator<Item = &'s Task> {
    let nodes: FlatSet<NodeId> = swarm.eligible_nodes(service).map(|node| node.id).collect();
    let tasks = swarm.kernel.store.tasks_of_service(service.id);
    tasks
        .filter(|task| task.is_wanted() && task.spec == service.spec.task)
        .filter(move |task| task.node_id.is_some_and(|it| nodes.contains(&it)))
        .map(|task| &**task)
}
