//! The tests run against a core that checks its invariants, also where `cargo xtask test` has
//! optimised it.

// `cargo test --release` asks for a build without assertions.
#![cfg(debug_assertions)]

use swarmlab_core::internal::model::TaskState;
use swarmlab_core::internal::simulation::RunOptions;

const SCENARIO: &str = "
cluster: {managers: 1}
steps:
- run: docker service create --name web nginx
";

#[test]
#[should_panic(expected = "no task moves backwards")]
fn a_broken_invariant_stops_the_run() {
    let (_, mut simulation) = crate::simulation(SCENARIO, &RunOptions::default());
    simulation.run_to_end();

    let mut swarm = simulation.swarm().clone();
    let id = swarm.kernel.store.tasks().next().expect("a task").id;
    swarm.write(|store| store.update_task(id, |task| task.status.state = TaskState::Starting));
    swarm.settle();
}
