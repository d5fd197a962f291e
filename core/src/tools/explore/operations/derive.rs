//! Derives the operations that can be done to a cluster.

use crate::base::collections::StableSort as _;
use crate::base::diagnostic::{Diagnostics, quoted_list};
use crate::run::scenario::{Claim, Operation, OperationKind, ParsedScenario, Scenario, When};
use crate::state::model::{Availability, Node, Service, ServiceMode};
use crate::swarm::Swarm;
use crate::tools::rehearse::{FailureDomain, is_zone_key, live_nodes, nodes_named, zone_keys};

/// Returns the operations that can be done to a cluster, sorted by kind. Those on a machine outside
/// the swarm are only possible after it has joined: see [`Operation::can_follow`].
pub(crate) fn operations(
    swarm: &Swarm,
    scenario: &ParsedScenario,
) -> Result<Vec<Operation>, Diagnostics> {
    // Include the permanent operations `grow` and `drain` only if the scenario picks its operations
    // with `only`. This function serves lab sessions and strategies, not the search.
    operations_with(swarm, scenario, scenario.operations.has_only())
}

/// Returns the operations for a cluster. `grow` and `drain` are included only with `has_lasting`.
pub(crate) fn operations_with(
    swarm: &Swarm,
    scenario: &ParsedScenario,
    has_lasting: bool,
) -> Result<Vec<Operation>, Diagnostics> {
    let joins = unjoined_machines(swarm, scenario).map(Operation::join);
    let joins: Vec<Operation> = joins.filter(|it| scenario.operations.allows(it)).collect();
    let mut all = on_nodes(swarm, scenario);
    for join in &joins {
        all.extend([
            Operation::maintain(&join.subject),
            Operation::outage(&join.subject),
            join.clone(),
        ]);
    }
    all.extend(on_services(swarm, scenario));
    if has_lasting {
        all.extend(super::lasting::derive(swarm, scenario, &all));
    }
    let mut all = scenario.operations.select(all, |operation| {
        if operation.is_lasting() || operation.can_follow([], &joins) {
            check(swarm, scenario, operation)
        } else {
            Ok(())
        }
    })?;
    all.order_by_key(|it| it.kind);
    Ok(all)
}

fn on_nodes(swarm: &Swarm, scenario: &Scenario) -> Vec<Operation> {
    let mut all = Vec::new();
    for node in live_nodes(swarm) {
        if node.spec.availability != Availability::Drain {
            all.push(Operation::maintain(node.hostname()));
        }
        all.push(Operation::outage(node.hostname()));
    }
    let spread = zone_keys(swarm, scenario);
    let zones = FailureDomain::of(swarm).into_iter().filter(|it| {
        let is_zone = || is_zone_key(swarm, scenario, &it.key);
        it.is_part && (spread.contains(&it.key) || is_zone())
    });
    all.extend(zones.map(|it| Operation::outage(&it.label)));
    all
}

fn on_services(swarm: &Swarm, scenario: &Scenario) -> Vec<Operation> {
    let mut all = Vec::new();
    for service in swarm.kernel.store.services() {
        let (name, count) = (service.name(), replicas(service));
        if !service.spec.mode.is_job() && count != Some(0) {
            all.extend([Operation::update(name), Operation::rollback(name)]);
        }
        // Do not scale a single replica with a mount. It is most likely a database, which must not
        // run twice.
        let may_double =
            service.spec.task.container.mounts.is_empty() && !must_be_single(scenario, name);
        if count > Some(1) || count == Some(1) && may_double {
            all.push(Operation::scale(name));
        }
    }
    all
}

/// Whether the scenario expects that a service never has two tasks. It then gets no `scale`
/// operation.
fn must_be_single(scenario: &Scenario, service: &str) -> bool {
    let lasting =
        (scenario.expectations.iter()).filter(|it| matches!(it.when, When::Always { .. }));
    lasting.into_iter().any(|it| match it.claim.strict() {
        Claim::Service(claim) if claim.service == service && claim.node.is_none() => {
            let counts = [claim.serving, claim.running, claim.desired];
            counts
                .iter()
                .flatten()
                .any(|it| it.holds(1) && !it.holds(2))
        }
        _ => false,
    })
}

/// Checks that the node, label or service of an operation exists and suits it. The error says why
/// it does not.
pub(crate) fn check(
    swarm: &Swarm,
    scenario: &Scenario,
    operation: &Operation,
) -> Result<(), String> {
    let (subject, services) = (operation.subject.as_str(), swarm.kernel.store.services());
    let (what, known): (_, Vec<&str>) = match operation.kind {
        OperationKind::Run => return Ok(()),
        OperationKind::Maintain | OperationKind::Outage | OperationKind::Drain
            if nodes_named(swarm, subject).next().is_some() =>
        {
            return Ok(());
        }
        OperationKind::Maintain | OperationKind::Outage | OperationKind::Drain => (
            "node or label of a node that is ready",
            live_nodes(swarm).map(Node::hostname).collect(),
        ),
        OperationKind::Update | OperationKind::Rollback => {
            ("service", services.map(|it| it.name()).collect())
        }
        OperationKind::Scale | OperationKind::Grow => (
            "replicated service",
            services
                .filter(|it| replicas(it).is_some())
                .map(|it| it.name())
                .collect(),
        ),
        OperationKind::Join => (
            "machine outside of the swarm (`joined: false`)",
            unjoined_machines(swarm, scenario).collect(),
        ),
    };
    match known[..] {
        _ if known.contains(&subject) => Ok(()),
        [] => Err(format!("there is no {what}")),
        _ => Err(format!(
            "`{subject}` is not a {what}: expected {}",
            quoted_list(known)
        )),
    }
}

pub(crate) fn replicas(service: &Service) -> Option<u64> {
    match service.spec.mode {
        ServiceMode::Replicated { replicas } => Some(replicas),
        _ => None,
    }
}

fn unjoined_machines<'s>(
    swarm: &'s Swarm,
    scenario: &'s Scenario,
) -> impl Iterator<Item = &'s str> {
    let names = scenario
        .nodes
        .iter()
        .filter(|it| !it.joined)
        .map(|it| it.name.as_str());
    names.filter(|name| {
        swarm
            .kernel
            .store
            .nodes()
            .all(|node| node.hostname() != *name)
    })
}

/// Returns the shared node labels that do not count as zones, and for which `all` has no outage.
pub(crate) fn other_labels(swarm: &Swarm, scenario: &Scenario, all: &[Operation]) -> Vec<String> {
    let others = FailureDomain::of(swarm).into_iter().filter(|it| {
        it.is_part
            && !is_zone_key(swarm, scenario, &it.key)
            && !all.contains(&Operation::outage(&it.label))
    });
    others.map(|it| it.label).collect()
}

/// The number of sequences of 1 to `depth` operations.
pub(crate) fn sequence_count(all: &[Operation], depth: usize) -> u64 {
    /// Counts the sequences of 1 to `depth` operations, of which `possible` are available at any
    /// time. `outside[n]` machines can still join, and each then adds `n` operations. A sequence
    /// has at most one of the `lasting` permanent operations.
    fn count(possible: u64, outside: [u64; 3], lasting: u64, depth: usize) -> u64 {
        let Some(depth) = depth.checked_sub(1) else {
            return 0;
        };
        let ways = |first: u64, rest: u64| first.saturating_mul(rest.saturating_add(1));
        let mut sum = ways(possible, count(possible, outside, lasting, depth));
        if lasting > 0 {
            sum = sum.saturating_add(ways(lasting, count(possible, outside, 0, depth)));
        }
        for added in (0..outside.len()).filter(|&it| outside[it] > 0) {
            let mut fewer = outside;
            fewer[added] -= 1;
            sum = sum.saturating_add(ways(
                outside[added],
                count(possible + added as u64, fewer, lasting, depth),
            ));
        }
        sum
    }

    let lasting = all.iter().filter(|it| it.is_lasting()).count();
    let (mut possible, mut outside) = (all.len() - lasting, [0; 3]);
    for join in all.iter().filter(|it| it.kind == OperationKind::Join) {
        let added = all.iter().filter(|it| !it.can_follow([], [join])).count();
        outside[added] += 1;
        possible -= 1 + added;
    }
    count(possible as u64, outside, lasting as u64, depth)
}
