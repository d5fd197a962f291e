//! The small changes that may remove a finding.

use super::operations::replicas;
use crate::base::collections::StableSort as _;
use crate::base::diagnostic::Span;
use crate::base::time::{SECOND, SimTime};
use crate::base::units::Bytes;
use crate::node::traffic::TrafficTarget;
use crate::run::report::finding::Advice;
use crate::run::scenario::{Action, Claim, NodeSetup, ParsedScenario, Scenario, Step, twin};
use crate::shell::quoted;
use crate::state::engine::Behaviour;
use crate::state::model::{
    Availability, FailureAction, NodeRole, RestartCondition, RestartPolicy, Service, SpecEdit,
    UpdateOrder,
};
use crate::state::registry::image_of;
use crate::swarm::Swarm;
use crate::swarm::local_data::has_local_data;
use crate::tools::explore::requirement::{Judged, Requirement};
use crate::tools::rehearse::{is_meant, zone_keys};

/// Changes are tried for this many services, and with this many kinds of new nodes.
const SUBJECTS_MAX: usize = 3;

/// The shortest window for restarts that is tried. It is longer if the attempts need that.
const RESTART_WINDOW_NS: u64 = 30 * SECOND;

/// What a remedy is for.
pub(in crate::tools::explore) struct RemedyNeed<'n> {
    pub(in crate::tools::explore) broken: &'n Judged,
    /// Other services that have a part in it.
    pub(in crate::tools::explore) others: Vec<&'n str>,
    /// The nodes and zones that fail.
    pub(in crate::tools::explore) lost: Vec<&'n str>,
    /// Whether a command after each maintenance and outage could help.
    pub(in crate::tools::explore) may_repeat: bool,
}

/// A change to try.
#[derive(Clone, Debug)]
pub(in crate::tools::explore) enum RemedyChange {
    /// Of the spec of a service.
    Spec(String, SpecEdit),
    /// Of a service, after each maintenance and outage.
    ForcedUpdate(String),
    /// A new worker, and the name of the node that it copies.
    Node(Box<NodeSetup>, String),
    /// New managers that run no tasks, and how many there are then.
    Managers(Vec<NodeSetup>, usize),
}

impl RemedyChange {
    pub(super) fn advice(&self, swarm: &Swarm) -> Advice {
        Advice {
            what: self.what(),
            command: self.command(),
            stack_line: self.stack_line(),
            costs: self.price(swarm),
            assumes: self.assumes(swarm),
        }
    }

    /// The change in words.
    pub(super) fn what(&self) -> String {
        match self {
            Self::Spec(service, edit) => edit.forms(service).words,
            Self::ForcedUpdate(service) => {
                format!("update {service} after each maintenance and outage")
            }
            Self::Node(_, model) => format!("add a worker like {model}"),
            Self::Managers(_, count) => format!("{count} managers"),
        }
    }

    pub(super) fn command(&self) -> Option<String> {
        let (service, flags) = match self {
            Self::Spec(service, edit) => {
                // A change of the placement alone moves no task.
                let force = if edit.is_of_placement() {
                    " --force"
                } else {
                    ""
                };
                (
                    service,
                    format!("--detach{force} {}", edit.forms(service).flags),
                )
            }
            Self::ForcedUpdate(service) => (service, "--force".to_owned()),
            Self::Node(..) | Self::Managers(..) => return None,
        };
        Some(format!("docker service update {flags} {}", quoted(service)))
    }

    pub(super) fn stack_line(&self) -> Option<String> {
        let Self::Spec(service, edit) = self else {
            return None;
        };
        Some(edit.forms(service).keys)
    }

    /// Its machines, each with the name of the one whose engine it has.
    fn machines<'s>(&'s self, scenario: &'s Scenario) -> Vec<(&'s NodeSetup, &'s str)> {
        match self {
            Self::Spec(..) | Self::ForcedUpdate(_) => Vec::new(),
            Self::Node(node, model) => vec![(node, model)],
            Self::Managers(all, _) => all
                .iter()
                .map(|it| (it, scenario.first_manager()))
                .collect(),
        }
    }

    /// A scenario that has had the change from the start. `swarm` is its cluster at rest without it.
    pub(super) fn deployed(&self, scenario: &ParsedScenario, swarm: &Swarm) -> ParsedScenario {
        let mut new = scenario.clone();
        for (node, model) in self.machines(scenario) {
            new.add_node(
                NodeSetup {
                    joined: true,
                    ..node.clone()
                },
                scenario.engine_version(model),
            );
        }
        if let Self::Spec(service, edit) = self {
            new.edits.push((service.clone(), edit.clone()));
            let known = swarm.kernel.store.service_by_name(service);
            // The scheduler places the tasks of an import anew, unless they have data where they are.
            if edit.is_of_placement() && known.is_some_and(|it| !has_local_data(&it.spec.task)) {
                new.existing
                    .tasks
                    .iter_mut()
                    .for_each(|all| all.retain(|it| it.service != *service));
            }
        }
        new
    }

    /// Adds the steps that make it to a scenario. None if it has to be repeated.
    pub(super) fn make(&self, scenario: &mut ParsedScenario, at: SimTime) -> Option<()> {
        let before = scenario.clone();
        for (node, model) in self.machines(&before) {
            scenario.add_node(node.clone(), before.engine_version(model));
            scenario.steps.push(Step::new(
                at,
                Action::Join {
                    node: node.name.clone(),
                },
            ));
        }
        let on = before.first_manager().to_owned();
        let command = self
            .command()
            .map(|line| Step::new(at, Action::Run { on, line }));
        scenario.steps.extend(command);
        (!matches!(self, Self::ForcedUpdate(_))).then_some(())
    }

    /// Whether a built-in requirement no longer applies with it.
    pub(in crate::tools::explore) fn makes_void(&self, promise: &Requirement) -> bool {
        matches!((self, promise),
            (Self::Spec(own, SpecEdit::Replicas(..) | SpecEdit::Order(_)), Requirement::Alone { service })
            if own == service)
    }

    /// What it takes, whatever happens.
    pub(super) fn price(&self, swarm: &Swarm) -> Vec<String> {
        let price = match self {
            Self::Spec(service, SpecEdit::Replicas(..)) => {
                let service = swarm.kernel.store.service_by_name(service);
                let bytes =
                    service.map_or(0, |it| it.spec.task.resources.reservations.memory_bytes);
                match u64::try_from(bytes) {
                    Ok(bytes @ 1..) => format!("one more task, which reserves {}", Bytes(bytes)),
                    _ => "one more task".to_owned(),
                }
            }
            Self::Spec(service, SpecEdit::Constraint(_)) => {
                format!("{service} is down as long as that node is away")
            }
            Self::Spec(service, edit) if edit.is_of_placement() => {
                format!("one rolling update of {service}")
            }
            Self::Spec(..) => return Vec::new(),
            Self::ForcedUpdate(service) => format!("all tasks of {service} are replaced each time"),
            Self::Node(..) => "one more machine".to_owned(),
            Self::Managers(all, _) if all.len() == 1 => "one more machine".to_owned(),
            Self::Managers(all, _) => format!("{} more machines", all.len()),
        };
        vec![price]
    }

    /// What has to be true of the program, which the simulator cannot see.
    pub(super) fn assumes(&self, swarm: &Swarm) -> Option<String> {
        let (Self::Spec(name, _) | Self::ForcedUpdate(name)) = self else {
            return None;
        };
        let is_single = replicas(swarm.kernel.store.service_by_name(name)?) == Some(1);
        match self {
            Self::Spec(_, SpecEdit::Repair(repair)) => repair.assumes(name),
            Self::Spec(_, SpecEdit::Replicas(..) | SpecEdit::Order(UpdateOrder::StartFirst))
                if is_single =>
            {
                Some(format!(
                    "{name} may run twice at once, unlike a scheduler or a migration"
                ))
            }
            Self::Spec(
                _,
                SpecEdit::RestartAlways | SpecEdit::UnlimitedRestarts | SpecEdit::RestartWindow(_),
            ) => Some(format!(
                "{name} may start again and again, unlike a migration"
            )),
            Self::ForcedUpdate(_) if is_single => Some(format!(
                "{name} may start again and again, unlike a migration"
            )),
            Self::Spec(_, SpecEdit::ContinueOnFailure) => Some(format!(
                "no new version of {name} is bad: it would replace all tasks"
            )),
            Self::Spec(_, SpecEdit::HealthCheck) => Some(format!(
                "the image of {name} has netstat; a check of your own is better"
            )),
            _ => None,
        }
    }

    /// Those that cost less come first.
    const fn rank(&self) -> u8 {
        match self {
            Self::Managers(..) => 4,
            Self::Node(..) => 3,
            Self::Spec(_, SpecEdit::Replicas(..)) => 2,
            Self::ForcedUpdate(_) => 1,
            Self::Spec(..) => 0,
        }
    }
}

/// The changes that follow from a finding, the smallest first.
pub(super) fn candidates(
    swarm: &Swarm,
    scenario: &Scenario,
    need: &RemedyNeed<'_>,
) -> Vec<RemedyChange> {
    let (store, broken) = (&swarm.kernel.store, need.broken);
    if let Requirement::KeepsData { service } = &broken.promise {
        // Only the node with its data helps, and only one replica has one.
        let tasks = store
            .service_by_name(service)
            .into_iter()
            .flat_map(|it| store.tasks_of_service(it.id));
        let nodes = tasks
            .filter(|it| it.is_wanted())
            .filter_map(|it| store.node(it.node_id?));
        let [node] = nodes.collect::<Vec<_>>()[..] else {
            return Vec::new();
        };
        let edit = SpecEdit::Constraint(format!("node.hostname=={}", node.hostname()));
        return vec![RemedyChange::Spec(service.clone(), edit)];
    }
    if matches!(broken.claim().map(Claim::strict), Some(Claim::Quorum(_))) {
        return more_managers(swarm, scenario);
    }
    let mut named = broken.main_services(swarm);
    if let Some(Claim::Traffic(claim)) = broken.claim().map(Claim::strict) {
        let clients = scenario.traffic.iter().filter(|it| it.name == claim.client);
        for client in clients {
            match &client.target {
                TrafficTarget::Port { port, .. } => {
                    named.extend(store.services_by_port(*port).map(|it| it.name()));
                }
                TrafficTarget::Name { service, .. } => named.push(service),
            }
        }
    }
    let others = need.others.iter().filter(|it| !named.contains(it));
    let services = named
        .iter()
        .chain(others)
        .filter_map(|name| store.service_by_name(name));
    let mut all = Vec::new();
    for (index, service) in services.take(SUBJECTS_MAX).enumerate() {
        let name = || service.name().to_owned();
        let edits = spec_edits(swarm, scenario, service, broken);
        all.extend(
            edits
                .into_iter()
                .map(|edit| RemedyChange::Spec(name(), edit)),
        );
        all.extend(need.may_repeat.then(|| RemedyChange::ForcedUpdate(name())));
        // A new node would not have the data of a volume.
        if index == 0 && service.spec.task.container.mounts.is_empty() {
            all.extend(new_nodes(swarm, scenario, service));
        }
    }
    // Without a quorum, no task is replaced.
    let managers: Vec<_> = store
        .nodes()
        .filter(|it| it.role == NodeRole::Manager)
        .collect();
    let lost = managers
        .iter()
        .filter(|node| need.lost.iter().any(|it| is_meant(node, it)));
    if 2 * lost.count() >= managers.len() {
        all.extend(more_managers(swarm, scenario).into_iter().take(1));
    }
    all.order_by_key(RemedyChange::rank);
    all
}

/// The next two odd numbers of managers. Each new one goes to the zone that has the fewest.
fn more_managers(swarm: &Swarm, scenario: &Scenario) -> Vec<RemedyChange> {
    let is_manager = |it: &&NodeSetup| it.role == NodeRole::Manager && it.joined;
    let Some(model) = scenario.nodes.iter().find(is_manager) else {
        return Vec::new();
    };
    let count = swarm
        .kernel
        .store
        .nodes()
        .filter(|it| it.role == NodeRole::Manager)
        .count();
    let (mut grown, zones) = (scenario.clone(), zone_keys(swarm, scenario));
    let mut all = Vec::new();
    for total in count + 1..=(count | 1) + 4 {
        let mut node = twin(&grown, model, &format!("added-manager{}", total - count));
        (node.role, node.availability) = (NodeRole::Manager, Availability::Drain);
        for key in &zones {
            let managers_in = |zone: &&String| {
                let managers = grown.nodes.iter().filter(|it| it.role == NodeRole::Manager);
                managers
                    .filter(|it| it.labels.get(key) == Some(zone))
                    .count()
            };
            let zone = scenario
                .nodes
                .iter()
                .filter_map(|it| it.labels.get(key))
                .min_by_key(managers_in);
            node.labels.extend(zone.map(|it| (key.clone(), it.clone())));
        }
        grown.nodes.push(node);
        if total % 2 == 1 && all.len() < 2 {
            all.push(RemedyChange::Managers(
                grown.nodes[scenario.nodes.len()..].to_vec(),
                total,
            ));
        }
    }
    all
}

/// A copy of each kind of node that a service can use.
fn new_nodes(swarm: &Swarm, scenario: &Scenario, service: &Service) -> Vec<RemedyChange> {
    let setup_of = |name: &str| scenario.nodes.iter().find(|it| it.name == name);
    let mut all = Vec::new();
    for model in swarm
        .eligible_nodes(service)
        .filter_map(|node| setup_of(node.hostname()))
    {
        let node = Box::new(NodeSetup {
            span: Span::default(),
            ..twin(scenario, model, "added-node")
        });
        let is_known = all
            .iter()
            .any(|it| matches!(it, RemedyChange::Node(known, _) if *known == node));
        if all.len() < SUBJECTS_MAX && !is_known {
            all.push(RemedyChange::Node(node, model.name.clone()));
        }
    }
    all
}

/// A window for a limit of restarts that has none.
pub(crate) fn restart_window(restart: &RestartPolicy) -> Option<SpecEdit> {
    let attempts_ns = restart
        .delay_ns
        .saturating_mul(restart.max_attempts.saturating_mul(2));
    (restart.max_attempts > 0 && restart.window_ns == 0)
        .then(|| SpecEdit::RestartWindow(attempts_ns.max(RESTART_WINDOW_NS)))
}

/// A change of a service as a report tells it.
pub(crate) fn advice_for(swarm: &Swarm, service: &str, mut edit: SpecEdit) -> Advice {
    if let SpecEdit::Repair(repair) = &mut edit {
        repair.hide_values(&swarm.kernel.mask);
    }
    RemedyChange::Spec(service.to_owned(), edit).advice(swarm)
}

fn spec_edits(
    swarm: &Swarm,
    scenario: &Scenario,
    service: &Service,
    broken: &Judged,
) -> Vec<SpecEdit> {
    let (task, update) = (&service.spec.task, service.spec.update);
    let restart = task.restart.unwrap_or_default();
    let mut all = Vec::from_iter(restart_window(&restart));
    all.extend((restart.max_attempts > 0).then_some(SpecEdit::UnlimitedRestarts));
    all.extend((restart.condition != RestartCondition::Any).then_some(SpecEdit::RestartAlways));
    let image = image_of(&swarm.kernel.settings, task);
    let has_check =
        task.container.healthcheck.is_some() || image.is_some_and(|it| it.health.is_some());
    let is_of_requests = matches!(
        broken.claim().map(Claim::strict),
        Some(Claim::Traffic(_) | Claim::Page(_))
    );
    all.extend((is_of_requests && !has_check).then_some(SpecEdit::HealthCheck));
    // Only an update to something else can fail where the present spec does not.
    let may_be_bad = scenario
        .images
        .values()
        .any(|it| it.missing || it.behaviour != Behaviour::Forever || it.health.is_some());
    let rolls_back = update.is_some_and(|it| it.failure_action == FailureAction::Rollback);
    all.extend((may_be_bad && !rolls_back).then_some(SpecEdit::RollBackOnFailure));
    let is_of_update = matches!(broken.promise, Requirement::Updated { .. });
    all.extend(is_of_update.then_some(SpecEdit::ContinueOnFailure));
    let must_be_alone = matches!(broken.promise, Requirement::Alone { .. });
    let Some(count) = replicas(service) else {
        return all;
    };
    let may_run_twice = count > 1 || task.container.mounts.is_empty() && !must_be_alone;
    let node_count = swarm.eligible_nodes(service).count().max(1) as u64;
    let limits = |count: u64| {
        // The looser one leaves room for all tasks while a node is away.
        let mut limits = vec![
            count.div_ceil((node_count - 1).max(1)),
            count.div_ceil(node_count),
        ];
        limits.dedup();
        limits.retain(|&most| most < count && most != task.placement.max_replicas);
        limits
    };
    all.extend(limits(count).into_iter().map(SpecEdit::PerNode));
    for key in zone_keys(swarm, scenario) {
        let label = format!("node.labels.{key}");
        if count > 1 && !task.placement.preferences.contains(&label) {
            all.push(SpecEdit::Spread(label));
        }
    }
    if update.is_some_and(|it| it.order == UpdateOrder::StartFirst) {
        all.push(SpecEdit::Order(UpdateOrder::StopFirst));
    } else if may_run_twice {
        all.push(SpecEdit::Order(UpdateOrder::StartFirst));
    }
    if count > 1 && update.is_some_and(|it| it.parallelism != 1) {
        all.push(SpecEdit::Parallelism(1));
    }
    if may_run_twice {
        let limits = [None]
            .into_iter()
            .chain(limits(count + 1).into_iter().map(Some));
        all.extend(limits.map(|most| SpecEdit::Replicas(count + 1, most)));
    }
    all
}
