//! What reports say from the moments of a run.

use expect_test::expect;
use swarmlab_core::simulation::Options;
use swarmlab_core::view::narration::narration;

use crate::simulation;

const PARTITION: &str = "
cluster: {managers: 1, workers: 1}
steps:
- {at: 0s, run: docker service create -d --name web --replicas 2 nginx}
- {at: 10s, partition: manager1}
- {at: 1m, heal: network}
";

#[test]
fn a_worker_is_marked_as_down_because_its_manager_is_cut_off() {
    let (_, mut run) = simulation(PARTITION, Options::default());
    run.run_to_end();

    let details = narration(&run).stops.into_iter().flat_map(|it| it.details);
    let mut sentences = details.map(|it| it.to_string());
    expect![[""]].assert_eq(&sentences.find(|it| it.contains("down")).unwrap());
}

#[test]
fn a_run_that_forgets_its_past_is_played_again_for_its_moments() {
    let [kept, forgotten] = [false, true].map(|forget_past| {
        let options = Options {
            forget_past,
            ..Options::default()
        };
        let (_, mut run) = simulation(PARTITION, options);
        run.run_to_end();
        narration(&run)
    });
    assert!(!kept.stops.is_empty());
    assert_eq!(kept, forgotten);
}
