//! Two global services that do not fit on a node together: who gets it is up to chance.

use std::collections::BTreeSet;

use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::model::TaskState;
use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::internal::store::{Change, Delta};
use swarmlab_core::internal::time::SimTime;

use crate::simulation;

/// The network is new to the node, so the task of `big` changes the node, which wakes the constraint enforcer.
fn contest(ties: &str, seed: u64) -> Simulation {
    let text = format!(
        "\
seed: {seed}
ties: {ties}
cluster: {{nodes: [{{name: manager1, role: manager, cpus: 2}}]}}
steps:
- {{at: 1s, run: docker network create -d overlay net}}
- {{at: 1s, run: docker service create -d --name base --mode global --reserve-cpu 1 app}}
- {{at: 5s, run: docker service create -d --name big --mode global --reserve-cpu 1.5 --network net app}}
"
    );
    let (_, mut run) = simulation(&text, &RunOptions::default());
    run.run_until(SimTime::from_secs(14));
    run
}

/// The states of the wanted tasks of `base` and `big`.
fn outcome(run: &Simulation) -> Vec<TaskState> {
    let store = &run.swarm().kernel.store;
    let tasks = store
        .services()
        .flat_map(|it| store.tasks_of_service(it.id));
    let wanted = tasks.filter(|task| task.is_wanted());
    wanted.map(|task| task.status.state).collect()
}

fn rejects_a_new_task(run: &Simulation) -> bool {
    run.records().iter().any(|record| {
        matches!(&record.what, RecordKind::Change(Change::Task(Delta::Updated { old, new }))
            if old.status.state == TaskState::New && new.status.state == TaskState::Rejected)
    })
}

#[test]
fn by_name_the_older_task_stays() {
    let run = contest("by-name", 1);
    assert_eq!(outcome(&run), [TaskState::Running, TaskState::Rejected]);
    assert!(!rejects_a_new_task(&run));
}

#[test]
fn seeds_give_each_outcome_that_a_real_swarm_had() {
    let runs: Vec<Simulation> = (1..=40).map(|seed| contest("seeded", seed)).collect();
    let outcomes: BTreeSet<Vec<TaskState>> = runs.iter().map(outcome).collect();
    for recorded in [
        [TaskState::Running, TaskState::Pending],
        [TaskState::Running, TaskState::Rejected],
        [TaskState::Pending, TaskState::Running],
    ] {
        assert!(outcomes.contains(&recorded[..]), "{outcomes:?}");
    }
    assert!(runs.iter().any(rejects_a_new_task));
}
