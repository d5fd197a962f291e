//! Work that `check` and `sweep` skip or share between runs must not change a result.

use swarmlab_core::simulation::{ExpectationOutcome, Options};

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
    let options = Options {
        untraced: true,
        ..Options::default()
    };
    let (_, mut run) = simulation(text, options);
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
    let (_, start) = simulation(text, Options::default());
    for name in ["web", "db", "web"] {
        let mut fork = start.fork();
        fork.type_line("manager1", &format!("export NAME={name}"));
        fork.run_to_end();
        let services = fork.swarm().kernel.store.services();
        assert_eq!(services.map(|one| one.name()).collect::<Vec<_>>(), [name]);
    }
}
