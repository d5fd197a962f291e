//! How many cases of a property test of placement does a CPU second give?
//!
//! The floor is the scheduler alone, which places the same tasks on the same nodes. For the rate of a plain `cargo test`,
//! run `cargo bench --profile dev -p swarmlab-benches --bench placement_cases`.

#![expect(clippy::print_stdout, reason = "a bench prints its result")]

use std::sync::Arc;
use std::time::Duration;

use cpu_time::ProcessTime;
use swarmlab_benches::settings;
use swarmlab_core::internal::cases::placements;
use swarmlab_core::internal::context::Components;
use swarmlab_core::internal::ids::TaskId;
use swarmlab_core::internal::model::{Node, Service, Task, TaskState};
use swarmlab_core::internal::store::Store;
use swarmlab_core::internal::swarm::Swarm;
use swarmlab_core::internal::time::SimTime;

const CASE_COUNT: u32 = 1_000;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let cases = placements().workers(3..=9).services(1..=1);
    let (mut whole, mut floor) = (Duration::ZERO, Duration::ZERO);
    for seed in 0..CASE_COUNT {
        let started = ProcessTime::now();
        let swarm = cases.case(&cases.numbers(seed.into())?)?.play()?;
        let placed_count = swarm.placement()[0].nodes().count();
        whole += started.elapsed();

        let started = ProcessTime::now();
        let alone_count = schedule_again(&swarm.simulation().swarm().kernel.store);
        floor += started.elapsed();
        assert_eq!(placed_count, alone_count, "case {seed}");
    }
    let rate = |time: Duration| f64::from(CASE_COUNT) / time.as_secs_f64();
    println!("whole cases: {:.0} per CPU second", rate(whole));
    println!("the scheduler alone: {:.0} per CPU second", rate(floor));
    println!("ratio: {:.1}", rate(floor) / rate(whole));
    Ok(())
}

/// Gives the nodes and the wanted tasks of a store to a scheduler without other components. Returns how many it places.
fn schedule_again(store: &Store) -> usize {
    let mut swarm = Swarm::new(settings(Components::SCHEDULER));
    swarm.write(|tx| {
        for node in store.nodes() {
            tx.create_node(Node::clone(node));
        }
        for service in store.services() {
            tx.create_service(Service::clone(service));
        }
        for old in store.tasks().filter(|it| it.is_wanted()) {
            let mut task = Task::new(TaskId(0), Arc::clone(&old.spec));
            (task.service_id, task.spec_version) = (old.service_id, old.spec_version);
            (task.slot, task.status.state) = (old.slot, TaskState::Pending);
            // The tasks of a global service have no slot, and come with their node.
            task.node_id = old.node_id.filter(|_| old.slot == 0);
            task.endpoint.clone_from(&old.endpoint);
            tx.create_task(task);
        }
    });
    assert!(swarm.run_until_idle(SimTime::MAX));
    let tasks = swarm.kernel.store.tasks();
    tasks
        .filter(|it| it.status.state == TaskState::Assigned)
        .count()
}
