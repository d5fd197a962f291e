//! Finds the node failures that need no simulation, because the tasks that would move have room to
//! spare.
//!
//! A task that moves takes room on one node. So if `n` tasks move and each fits on `n` other nodes,
//! the last one still finds a node, whatever the scheduler chooses. This spares a large cluster a
//! fork for each of its nodes.

use crate::base::ids::NodeId;
use crate::manager::scheduler::filters::{FilterKind, Pipeline};
use crate::manager::scheduler::view::SchedulerView;
use crate::run::simulation::Simulation;
use crate::state::model::{NodeRole, Service, ServiceMode, Task, TaskState, UpdateState};

/// An idle cluster in which a node failure only moves that node's tasks, so that free room can
/// predict the result.
pub(super) struct SpareRoom<'s> {
    simulation: &'s Simulation,
    view: &'s SchedulerView,
}

/// A task that may find no node after a loss.
pub(super) struct TaskAtRisk<'s> {
    pub(super) service: &'s Service,
    /// The number of other nodes on which the task fits before the loss.
    pub(super) node_count: usize,
}

/// A task of a lost node whose replacement needs another node.
struct MovingTask<'s> {
    service: &'s Service,
    /// The scheduler's filters for the task.
    pipeline: Pipeline,
}

impl<'s> SpareRoom<'s> {
    /// Returns `None` if a failure could also replace tasks elsewhere, because the cluster is busy
    /// or containers depend on each other.
    pub(super) fn of(simulation: &'s Simulation) -> Option<Self> {
        let view = simulation.swarm().leader.scheduler.as_ref()?.view();
        (simulation.is_settled() && !simulation.has_dependent_containers())
            .then_some(Self { simulation, view })
    }

    /// Returns the tasks that may find no node when the `lost` nodes fail, or `None` if that has to
    /// be simulated.
    pub(super) fn at_risk(&self, lost: &[NodeId]) -> Option<Vec<TaskAtRisk<'s>>> {
        let moving = self.moving_tasks(lost)?;
        // Only the tasks whose filters look at other tasks compete for room.
        let rival_count = moving
            .iter()
            .filter(|task| task.pipeline.depends_on_tasks())
            .count();

        let mut at_risk = Vec::new();
        for MovingTask { service, pipeline } in moving {
            let enough = if pipeline.depends_on_tasks() {
                rival_count
            } else {
                1
            };
            let node_count = self.count_fitting_nodes(&pipeline, lost, enough);
            if node_count < enough {
                at_risk.push(TaskAtRisk {
                    service,
                    node_count,
                });
            }
        }
        Some(at_risk)
    }

    /// Returns the tasks that the `lost` nodes pass to others, or `None` if their failure may have
    /// further effects.
    fn moving_tasks(&self, lost: &[NodeId]) -> Option<Vec<MovingTask<'s>>> {
        let store = &self.simulation.swarm().kernel.store;
        let mut moving = Vec::new();
        for &node in lost {
            // Losing a manager has to be simulated, because a new leader reconciles all services.
            if store.node(node)?.role == NodeRole::Manager {
                return None;
            }

            for task in store.tasks_of_node(node).filter(|task| task.is_wanted()) {
                // A task without a service is not replaced.
                let Some(service) = task.service_id.and_then(|id| store.service(id)) else {
                    continue;
                };

                let pipeline = Pipeline::new(task);
                // Simulate the failure if a task's replacement may differ from it, or if it uses a
                // cluster volume, which can become unavailable on all nodes at once.
                if !has_identical_replacement(service, task)
                    || pipeline.is_enabled(FilterKind::Volumes)
                {
                    return None;
                }

                let is_tied_to_node = matches!(
                    service.spec.mode,
                    ServiceMode::Global | ServiceMode::GlobalJob
                );
                if !is_tied_to_node {
                    moving.push(MovingTask { service, pipeline });
                }
            }
        }
        Some(moving)
    }

    /// Counts the remaining nodes that pass the filters, up to `count_max`.
    fn count_fitting_nodes(&self, pipeline: &Pipeline, lost: &[NodeId], count_max: usize) -> usize {
        let context = &self.simulation.swarm().kernel;
        context
            .store
            .nodes()
            .filter(|node| !lost.contains(&node.id))
            .filter_map(|node| self.view.node(node.id))
            .filter(|info| {
                let failure = pipeline.first_failure(self.view, info, &context.ids);
                failure.is_none()
            })
            .take(count_max)
            .count()
    }
}

/// Returns whether the loss of a task leads to at most one new task, with the same spec and ports.
fn has_identical_replacement(service: &Service, task: &Task) -> bool {
    // During an update or a rollback, losing a task can replace others too, because the update may
    // be waiting for it.
    let is_updating = service.update_status.as_ref().is_some_and(|status| {
        matches!(
            status.state,
            UpdateState::Updating | UpdateState::RollbackStarted
        )
    });
    let endpoint = task.endpoint.as_ref().map(|endpoint| &endpoint.spec);
    !is_updating
        && task.status.state >= TaskState::Running
        && task.spec == service.spec.task
        && endpoint == service.spec.endpoint.as_ref()
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use proptest::prelude::*;

    use super::*;
    use crate::run::scenario::ParsedScenario;
    use crate::run::simulation::RunOptions;
    use crate::tools::advice::rehearse::{self, NodeLossOutcome};

    const FLAGS: [&str; 12] = [
        "--reserve-memory 1GiB",
        "--reserve-memory 2GiB",
        "--reserve-cpu 1",
        "--reserve-cpu 3",
        "--replicas-max-per-node 1",
        "-p mode=host,published=80,target=80",
        "--constraint node.labels.zone==a",
        "--constraint node.hostname==worker1",
        "--constraint node.role==worker",
        "--placement-pref spread=node.labels.zone",
        "--restart-condition none",
        "--update-order start-first",
    ];
    const MODES: [&str; 6] = [
        "--replicas 1",
        "--replicas 2",
        "--replicas 3",
        "--replicas 5",
        "--mode global",
        "--mode replicated-job --replicas 2",
    ];
    const CHANGES: [&str; 5] = [
        "docker service update -d --reserve-memory 3GiB s0",
        "docker service update -d --constraint-add node.labels.zone==b s0",
        "docker node update --availability drain worker2",
        "docker node update --availability pause worker3",
        "docker node ls",
    ];

    fn cluster() -> impl Strategy<Value = String> {
        let flags = prop::sample::subsequence(&FLAGS[..], 0..4);
        let services = prop::collection::vec((prop::sample::select(&MODES[..]), flags), 1..7);
        let change = prop::sample::select(&CHANGES[..]);
        (1..4, 2..5, services, change).prop_map(|(a, b, services, change)| {
            let workers = |count, zone| {
                format!("{{count: {count}, cpus: 4, memory: 4GiB, labels: {{zone: {zone}}}}}")
            };
            let (a, b) = (workers(a, "a"), workers(b, "b"));
            let mut text = format!("cluster: {{managers: 3, workers: [{a}, {b}]}}\nsteps:\n");
            for (number, (mode, flags)) in services.into_iter().enumerate() {
                let flags = flags.join(" ");
                let line = format!("docker service create -d --name s{number} {mode} {flags} app");
                let _ = writeln!(text, "- {{at: 1s, run: '{line} || true'}}");
            }
            text + &format!("- {{at: 30s, run: '{change} || true'}}\n")
        })
    }

    fn settled(text: &str) -> Simulation {
        let (scenario, _) = ParsedScenario::parse(text).expect("a scenario");
        let mut simulation =
            Simulation::start(&scenario, &RunOptions::default()).expect("a cluster");
        simulation.run_to_end();
        simulation
    }

    /// Returns the services that may have a task without a node: first as `SpareRoom` predicts
    /// them, then as simulated.
    fn told_and_seen(simulation: &Simulation, lost: &[&str]) -> Option<(Vec<String>, Vec<String>)> {
        let nodes = simulation.swarm().kernel.store.nodes();
        let ids: Vec<NodeId> = nodes
            .filter(|node| lost.contains(&node.hostname()))
            .map(|node| node.id)
            .collect();
        let told = SpareRoom::of(simulation)?.at_risk(&ids)?;
        let NodeLossOutcome::Replaced(fork) = rehearse::lose(simulation, lost) else {
            panic!("the loss of workers costs no quorum");
        };
        let before = rehearse::unplaced(simulation.swarm(), None);
        let seen = rehearse::newly_unplaced(fork.swarm(), &before);
        Some((
            told.iter().map(|it| it.service.name().to_owned()).collect(),
            seen.iter().map(|it| it.service().to_owned()).collect(),
        ))
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 64, failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn only_tasks_at_risk_find_no_node(text in cluster()) {
            let simulation = settled(&text);
            for lost in [&["worker1"][..], &["worker3"], &["worker1", "worker2"]] {
                let (told, seen) = told_and_seen(&simulation, lost).unwrap_or_default();
                prop_assert!(seen.iter().all(|it| told.contains(it)), "{lost:?}: {told:?}, {seen:?}\n{text}");
            }
        }
    }

    fn with_service(flags: &str) -> Simulation {
        settled(&format!(
            "cluster: {{managers: [{{availability: drain}}], workers: [{{count: 3, memory: 4GiB}}]}}\nsteps:\n\
             - {{at: 1s, run: docker network create -d overlay back}}\n\
             - {{at: 2s, run: docker service create -q --name db --network back nginx}}\n\
             - {{at: 30s, run: docker service create -d --name app --network back {flags} nginx}}\n"
        ))
    }

    #[test]
    fn tasks_that_compete_for_the_last_room_are_at_risk() {
        let lose = |replicas| {
            let flags = format!("--reserve-memory 1500MiB --replicas {replicas}");
            told_and_seen(&with_service(&flags), &["worker2"]).expect("a quiet cluster")
        };
        assert_eq!(lose(3), (Vec::new(), Vec::new()));
        let (told, seen) = lose(5);
        assert_eq!((told.len(), seen.len()), (2, 1));
    }

    #[test]
    fn containers_that_depend_on_others_need_a_rehearsal() {
        let is_told = |host| {
            let flags = format!("--health-cmd 'curl -f http://{host}' --health-interval 2s");
            SpareRoom::of(&with_service(&flags)).is_some()
        };
        assert!(is_told("localhost"));
        assert!(!is_told("db"));
    }
}
