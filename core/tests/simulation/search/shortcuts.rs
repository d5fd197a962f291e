//! Work that `check` and `sweep` skip or share between runs must not change a result.

use swarmlab_core::internal::simulation::{ExpectationOutcome, RunOptions};
use swarmlab_core::internal::time::{MILLISECOND, SimTime};

use crate::simulation;

#[test]
fn untraced_runs_render_every_list_that_is_read() {
    let text = "
cluster: {managers: 1}
steps:
  - {at: 1s, run: docker service create -d --name web app}
  - {at: 5s, run: docker service scale -d web=$(docker node ls | wc -l)}
  - {at: 6s, run: docker service ls > list; grep web list}
  - {at: 7s, run: \"docker service ps --format '{{.Nothing}}' web\", fails: true}
  - {at: 8s, run: docker service ps web nothing, fails: true}
expect:
  - {at: end, service: web, running: 2}
  - {at: end, output_of: docker service ls, contains: 2/2}
";
    let mut options = RunOptions::default();
    options.untraced = true;
    let (_, mut run) = simulation(text, &options);
    run.run_to_end();
    assert_eq!(run.failed_line_count(), 0, "{:?}", run.failed_lines());
    let outcomes: Vec<_> = run.judgements().iter().map(|one| one.outcome).collect();
    assert_eq!(outcomes, [ExpectationOutcome::Holds; 2]);
}

#[test]
fn forks_parse_a_step_again_if_it_expands_to_other_words() {
    let text = "
cluster: {managers: 1}
steps:
  - {at: 1s, run: docker service create -d --name $NAME app}
";
    let (_, start) = simulation(text, &RunOptions::default());
    for name in ["web", "db", "web"] {
        let mut fork = start.fork();
        fork.type_line("manager1", &format!("export NAME={name}"));
        fork.run_to_end();
        let services = fork.swarm().kernel.store.services();
        assert_eq!(services.map(|one| one.name()).collect::<Vec<_>>(), [name]);
    }
}

/// Two ports behind a load balancer. The process of `slow` listens some time after its start, without any event.
const BALANCED: &str = "
cluster: {managers: 1, workers: 2}
images: {slow: {warm_up: 2500ms}}
traffic:
  - {name: host, to: 8081, rate: 10, from: 1s, until: 40s, check_every: 1s, log: true}
  - {name: mesh, to: 8082, rate: 10, from: 1s, until: 40s, check_every: 1s, retries: 1}
steps:
  - {at: 1s, run: 'docker service create -d --mode global -p mode=host,target=80,published=8081 slow'}
  - {at: 1s, run: docker service create -d --replicas 3 -p 8082:80 app}
  - {at: 10s, crash: worker1}
  - {at: 20s, recover: worker1}
";

#[test]
fn untraced_runs_have_the_same_statistics_of_requests() {
    let mut options = RunOptions::default();
    options.untraced = true;
    let (_, mut untraced) = simulation(BALANCED, &options);
    let (_, mut traced) = simulation(BALANCED, &RunOptions::default());
    for ms in [5_000, 10_050, 25_500, 60_000] {
        for run in [&mut untraced, &mut traced] {
            run.run_until(SimTime(ms * MILLISECOND));
        }
        let sums = [&untraced, &traced].map(|run| run.swarm().traffic.sums().collect::<Vec<_>>());
        assert_eq!(sums[0], sums[1], "at {ms} ms");
        assert_eq!(untraced.moment(), traced.moment());
    }
}

#[test]
fn a_load_balancer_notices_a_process_that_begins_to_listen() {
    let (_, mut run) = simulation(BALANCED, &RunOptions::default());
    let mut counts_at = |seconds| {
        run.run_until(SimTime::from_secs(seconds));
        let (_, sums) = run.swarm().traffic.sums().next().expect("a client");
        sums.counts
    };
    assert_eq!(counts_at(3).ok, 0);
    let (warm, later) = (counts_at(7), counts_at(9));
    assert_eq!((later.ok - warm.ok, later.failed()), (20, warm.failed()));
}

#[test]
fn an_expectation_notices_a_command_that_only_an_engine_knows_of() {
    let text = "
cluster: {managers: [{availability: drain}], workers: 1}
steps:
  - {at: 1s, run: docker service create -d --name web app}
  - {at: 10s, partition: worker1}
  - {at: 11s, on: worker1, run: docker kill $(docker ps -q)}
expect:
  - {always: {from: 5s}, service: web, serving: 1}
";
    let (_, mut run) = simulation(text, &RunOptions::default());
    run.run_until(SimTime::from_secs(12));
    assert_eq!(run.judgements()[0].outcome, ExpectationOutcome::Fails);
}
