//! Lists candidate goals for a new lesson. The caller simulates the lesson to see which ones the
//! solution reaches.

use super::entries;
use crate::base::units::{Bytes, Cpus};
use crate::run::scenario::{
    Claim, Count, NodeClaim, PageClaim, ParsedScenario, Reserved, Roles, ServiceClaim, TrafficClaim,
};
use crate::state::context::Context;
use crate::state::message::Message;
use crate::state::model::{Service, TaskState};
use crate::state::registry::familiar;
use crate::state::store::Store;

/// The number of nodes in the largest cluster for which task placements are offered as goals.
const PLACEMENT_NODE_COUNT_MAX: usize = 10;

/// A condition on the swarm that may become a goal of a lesson.
pub(super) struct GoalFact {
    pub(super) claim: Claim,
    /// The title that a learner sees, if the default one would reveal the command that checks the
    /// goal.
    pub(super) title: Option<Message>,
}

/// Returns the candidate goals, given the final states with and without the solution.
pub(super) fn candidate_goals(
    scenario: &ParsedScenario,
    solved: &Context,
    unsolved: &Context,
) -> Vec<GoalFact> {
    let untitled = |claim| GoalFact { claim, title: None };
    let claims = claims(scenario, &solved.store, &unsolved.store);
    let mut facts: Vec<GoalFact> = claims.into_iter().map(untitled).collect();
    facts.extend(entries::candidate_goals(
        scenario.first_manager(),
        solved,
        unsolved,
    ));

    if scenario.nodes.len() <= PLACEMENT_NODE_COUNT_MAX {
        let services = solved.store.services();
        facts.extend(
            services
                .flat_map(|service| placement_claims(scenario, service))
                .map(untitled),
        );
    }
    facts
}

/// Returns the claims about services, their published ports, nodes and clients.
fn claims(scenario: &ParsedScenario, solved: &Store, unsolved: &Store) -> Vec<Claim> {
    let mut claims = Vec::new();
    for service in solved.services() {
        claims.extend(service_claims(solved, service).map(Claim::Service));

        // Each published port may answer a request from the first manager.
        let ports = service.endpoint.iter().flat_map(|endpoint| &endpoint.ports);
        claims.extend(ports.map(|port| {
            Claim::Page(PageClaim {
                address: port.published_port.to_string(),
                on: scenario.first_manager().to_owned(),
                ..PageClaim::default()
            })
        }));
    }

    // The solution may have removed any service that exists without it.
    claims.extend(unsolved.services().map(|service| {
        Claim::Service(ServiceClaim {
            exists: Some(false),
            ..empty_claim(service)
        })
    }));

    for machine in &scenario.nodes {
        claims.extend(node_claims(solved, &machine.name).map(Claim::Node));
    }

    claims.extend(scenario.traffic.iter().map(|client| {
        Claim::Traffic(TrafficClaim {
            client: client.name.clone(),
            failed: Some(Count::Exactly(0)),
            ..TrafficClaim::default()
        })
    }));
    claims
}

fn empty_claim(service: &Service) -> ServiceClaim {
    ServiceClaim {
        service: service.name().to_owned(),
        ..ServiceClaim::default()
    }
}

/// Returns a claim for each thing that a service has: tasks, an image, an update, mounts and
/// reservations.
fn service_claims(store: &Store, service: &Service) -> impl Iterator<Item = ServiceClaim> {
    let tasks = store.tasks_of_service(service.id);
    let running = tasks.filter(|task| task.status.state == TaskState::Running);
    let spec = &service.spec.task;
    let mounts = spec.container.mounts.iter();
    let reserved = &spec.resources.reservations;
    let memory = u64::try_from(reserved.memory_bytes).ok();

    let claims = [
        ServiceClaim {
            running: Some(Count::Exactly(running.count() as u64)),
            ..empty_claim(service)
        },
        ServiceClaim {
            image: Some(familiar(&spec.container.image)),
            ..empty_claim(service)
        },
        ServiceClaim {
            update: service.update_status.as_ref().map(|status| status.state),
            ..empty_claim(service)
        },
        ServiceClaim {
            mounts: mounts.map(|mount| mount.target.clone()).collect(),
            ..empty_claim(service)
        },
        ServiceClaim {
            reserves: Reserved {
                cpus: (reserved.cpu_nano > 0).then_some(Cpus(reserved.cpu_nano)),
                memory: memory.filter(|&bytes| bytes > 0).map(Bytes),
            },
            ..empty_claim(service)
        },
    ];

    // A claim about something that the service lacks, such as mounts, is still empty.
    claims
        .into_iter()
        .filter(|claim| claim.counts_tasks() || claim.has_properties())
}

fn node_claims(store: &Store, name: &str) -> impl Iterator<Item = NodeClaim> {
    let node = store.nodes().rfind(|node| node.hostname() == name);
    let empty_claim = || NodeClaim {
        node: name.to_owned(),
        ..NodeClaim::default()
    };

    let role = NodeClaim {
        role: Some(Roles(vec![node.map(|node| node.role).into()])),
        ..empty_claim()
    };
    let mut claims = vec![role];
    if let Some(node) = node {
        claims.push(NodeClaim {
            availability: Some(node.spec.availability),
            ..empty_claim()
        });
        claims.push(NodeClaim {
            state: Some(node.status.state),
            ..empty_claim()
        });
    }
    claims.into_iter()
}

/// Returns two candidate goals for each node: that the service runs there, and that it does not.
fn placement_claims(scenario: &ParsedScenario, service: &Service) -> impl Iterator<Item = Claim> {
    const SOME: Count = Count::Between {
        at_least: Some(1),
        at_most: None,
    };
    scenario.nodes.iter().flat_map(move |machine| {
        [Count::Exactly(0), SOME].map(|count| {
            Claim::Service(ServiceClaim {
                node: Some(machine.name.clone()),
                running: Some(count),
                ..empty_claim(service)
            })
        })
    })
}
