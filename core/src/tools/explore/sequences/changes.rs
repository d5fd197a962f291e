//! The small changes that may remove a finding.

use super::operations::{replicas, twin};
use super::story::Counterexample;
use crate::base::collections::StableSort as _;
use crate::base::diagnostic::Span;
use crate::run::scenario::{NodeSetup, Scenario};
use crate::shell::quoted;
use crate::state::model::{RestartCondition, Service, SpecEdit, UpdateOrder};
use crate::swarm::Swarm;
use crate::tools::explore::requirement::{Judged, Requirement};
use crate::tools::rehearse::zone_keys;

/// Changes are tried for this many services, and with this many kinds of new nodes.
const SUBJECTS_MAX: usize = 3;

/// A change to try.
pub(super) enum RemedyChange {
    /// Of the spec of a service.
    Spec(String, SpecEdit),
    /// Of a service, after each maintenance and outage.
    ForcedUpdate(String),
    /// A new worker, and the name of the node that it copies.
    Node(Box<NodeSetup>, String),
}

impl RemedyChange {
    /// The change in words.
    pub(super) fn what(&self) -> String {
        match self {
            Self::Spec(service, edit) => edit.forms(service).words,
            Self::ForcedUpdate(service) => {
                format!("update {service} after each maintenance and outage")
            }
            Self::Node(_, model) => format!("add a worker like {model}"),
        }
    }

    pub(super) fn command(&self) -> Option<String> {
        let (service, flags) = match self {
            Self::Spec(service, edit) => {
                (service, format!("--detach {}", edit.forms(service).flags))
            }
            Self::ForcedUpdate(service) => (service, "--force".to_owned()),
            Self::Node(..) => return None,
        };
        Some(format!("docker service update {flags} {}", quoted(service)))
    }

    pub(super) fn stack_line(&self) -> Option<String> {
        let Self::Spec(service, edit) = self else {
            return None;
        };
        Some(edit.forms(service).keys)
    }

    /// Those that cost less come first.
    const fn rank(&self) -> u8 {
        match self {
            Self::Node(..) => 3,
            Self::Spec(_, SpecEdit::Replicas(..)) => 2,
            Self::ForcedUpdate(_) => 1,
            Self::Spec(..) => 0,
        }
    }
}

/// The changes to the services of a story, the smallest first.
pub(super) fn candidates(
    swarm: &Swarm,
    scenario: &Scenario,
    broken: &Judged,
    story: &Counterexample,
) -> Vec<RemedyChange> {
    if let Requirement::KeepsData { service } = &broken.promise {
        // Only the node with its data helps, and only one replica has one.
        let [Some(node)] = story.steps[0]
            .placement
            .get(service)
            .map_or(&[][..], Vec::as_slice)
        else {
            return Vec::new();
        };
        let edit = SpecEdit::Constraint(format!("node.hostname=={node}"));
        return vec![RemedyChange::Spec(service.clone(), edit)];
    }
    let named = broken.services();
    let shown = story.steps[0].placement.keys().map(String::as_str);
    let names = named
        .iter()
        .copied()
        .chain(shown.filter(|it| !named.contains(it)));
    let services = names.filter_map(|name| swarm.kernel.store.service_by_name(name));
    let must_be_alone = matches!(broken.promise, Requirement::Alone { .. });
    let mut all = Vec::new();
    for (index, service) in services.take(SUBJECTS_MAX).enumerate() {
        let name = || service.name().to_owned();
        let edits = spec_edits(swarm, scenario, service, must_be_alone);
        all.extend(
            edits
                .into_iter()
                .map(|edit| RemedyChange::Spec(name(), edit)),
        );
        all.push(RemedyChange::ForcedUpdate(name()));
        // A new node would not have the data of a volume.
        if index == 0 && service.spec.task.container.mounts.is_empty() {
            all.extend(new_nodes(swarm, scenario, service));
        }
    }
    all.order_by_key(RemedyChange::rank);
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

fn spec_edits(
    swarm: &Swarm,
    scenario: &Scenario,
    service: &Service,
    must_be_alone: bool,
) -> Vec<SpecEdit> {
    let (task, update) = (&service.spec.task, service.spec.update);
    let restart = task.restart.unwrap_or_default();
    let mut all = Vec::new();
    all.extend((restart.max_attempts > 0).then_some(SpecEdit::UnlimitedRestarts));
    all.extend((restart.condition != RestartCondition::Any).then_some(SpecEdit::RestartAlways));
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
