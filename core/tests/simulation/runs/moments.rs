//! Seeking back and continuing differently.

use std::time::Duration;

use swarmlab_core::internal::model::TaskState;
use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::lab::{Error, Lab, Session};
use swarmlab_core::scenario::Action;

use crate::simulation;

const SCENARIO: &str = "
cluster: {managers: 1, workers: 3}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 4 app}
- {at: 20s, run: docker service scale -d web=6}
- {at: 40s, run: docker node update --availability drain worker1}
";

fn running(run: &Simulation) -> usize {
    let tasks = run.swarm().kernel.store.tasks();
    tasks
        .filter(|task| task.status.state == TaskState::Running)
        .count()
}

fn line(text: &str) -> Action {
    Action::Run {
        on: "manager1".to_owned(),
        line: text.to_owned(),
    }
}

#[test]
fn a_fork_does_not_change_its_origin() -> Result<(), Error> {
    let mut swarm = Lab::new(SCENARIO).start()?;
    swarm.advance(Duration::from_secs(30));
    let untouched = swarm.fork();
    let mut other = swarm.fork();
    other.docker("docker service scale -d web=1")?;
    other.advance(Duration::from_secs(9));
    assert_eq!((other.running("web")?, swarm.running("web")?), (1, 6));
    let fingerprint = |swarm: &Session| swarm.simulation().fingerprint();
    assert_eq!(fingerprint(&swarm), fingerprint(&untouched));
    assert_ne!(fingerprint(&other), fingerprint(&untouched));
    Ok(())
}

#[test]
fn what_was_done_is_done_again_on_the_way() {
    let (_, mut run) = simulation(SCENARIO, &RunOptions::default());
    run.run_until(SimTime::from_secs(10));
    run.act(line("docker service scale -d web=9"));
    run.run_until(SimTime::from_secs(15));
    run.act(line("docker service create -d --name api app"));
    run.run_until(SimTime::from_secs(19));
    let fingerprint = run.fingerprint();
    assert_eq!(running(&run), 10);
    run.seek(SimTime::from_secs(5));
    assert_eq!(running(&run), 4);
    run.seek(SimTime::from_secs(12));
    assert_eq!(running(&run), 9);
    run.seek(SimTime::from_secs(19));
    assert_eq!(run.fingerprint(), fingerprint);
}

#[test]
fn doing_something_in_the_past_forgets_what_followed() {
    let (_, mut run) = simulation(SCENARIO, &RunOptions::default());
    run.run_until(SimTime::from_secs(10));
    run.act(line("docker service scale -d web=9"));
    run.run_until(SimTime::from_secs(18));
    run.seek(SimTime::from_secs(9));
    run.act(line("docker service scale -d web=2"));
    run.run_until(SimTime::from_secs(19));
    assert_eq!(running(&run), 2);
}

#[test]
fn seeds_decide_ties_only_if_they_are_asked_to() {
    use swarmlab_core::values::Ties::{ByName, Seeded};

    let fingerprint = |seed, ties| {
        let mut options = RunOptions::default();
        options.seed = Some(seed);
        options.ties = Some(ties);
        let (_, mut run) = simulation(SCENARIO, &options);
        run.run_to_end();
        let tasks = run.swarm().kernel.store.tasks();
        tasks.map(|task| task.node_id).collect::<Vec<_>>()
    };
    assert_eq!(fingerprint(1, ByName), fingerprint(2, ByName));
    assert_eq!(fingerprint(3, Seeded), fingerprint(3, Seeded));
    assert!((1..20).any(|seed| fingerprint(seed, Seeded) != fingerprint(0, Seeded)));
}
