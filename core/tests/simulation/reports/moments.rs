//! What reports say from the moments of a run.

use expect_test::expect;
use swarmlab_core::internal::cause::EffectKind;
use swarmlab_core::internal::report::finding::causes;
use swarmlab_core::internal::simulation::RunOptions;
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::internal::view::narration::narration;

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
    let (_, mut run) = simulation(PARTITION, &RunOptions::default());
    run.run_to_end();

    let details = narration(&run).stops.into_iter().flat_map(|it| it.details);
    let mut sentences = details.map(|it| it.to_string());
    expect!["the managers marked worker1 as down because manager1 was cut off at 10s"]
        .assert_eq(&sentences.find(|it| it.contains("down")).unwrap());
}

#[test]
fn a_run_that_forgets_its_past_is_played_again_for_its_moments() {
    let [kept, forgotten] = [false, true].map(|forget_past| {
        let mut options = RunOptions::default();
        options.forget_past = forget_past;
        let (_, mut run) = simulation(PARTITION, &options);
        run.run_to_end();
        narration(&run)
    });
    assert!(!kept.stops.is_empty());
    assert_eq!(kept, forgotten);
}

#[test]
fn data_is_lost_when_its_volume_is_removed_and_not_when_the_run_ends() {
    let text = "
cluster: {managers: 1}
until: 5m
steps:
- {at: 0s, run: 'docker service create -d --name web --mount src=files,dst=/data nginx'}
- {at: 10s, run: docker service scale -d web=0}
- {at: 1m, run: docker volume rm files}
";
    let (_, mut run) = simulation(text, &RunOptions::default());
    run.run_to_end();

    let loss = causes::of(&run)
        .into_iter()
        .find(|it| it.effect == EffectKind::Data);
    assert_eq!(loss.unwrap().from_ns, SimTime::from_secs(60));
}
