//! The law of restart loops: a run that an experiment stops early would not have changed later.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::experiment::Experiment;
use swarmlab_core::internal::model::TaskState;
use swarmlab_core::internal::time::MINUTE;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::premise::{assert_premise, cases};

/// What keeps a task from starting on some nodes, or on all.
const NEEDS: [&str; 4] = [
    "--mount type=bind,src=/srv,dst=/srv app",
    "-p mode=host,published=80,target=80 app",
    "--mount src=x,dst=/x app",
    "private",
];
const FLAGS: [&str; 5] = [
    "",
    "--replicas 2",
    "--mode global",
    "--restart-delay 1s",
    "--restart-delay 20s",
];
/// Steps that may end a loop long after it has begun.
const LATER_STEPS: [&str; 4] = [
    "- {at: 4m, run: docker node update --availability active m}",
    "- run: sleep 240; docker node update --availability active m",
    "- {at: 1s, run: docker node update --availability pause w0}\n\
     - {at: 3m, run: docker node update --availability active w0}",
    "- {at: 1s, crash: w0}\n- {at: 5m, recover: w0}",
];

/// Returns a scenario in which only the `suitable` workers can start the service.
fn scenario(suitable: &[bool], need: &str, flags: &str, later_step: &str) -> String {
    let workers = suitable.iter().enumerate().map(|(index, &is_suitable)| {
        let keys = if is_suitable {
            "paths: [/srv]"
        } else {
            "ports_taken: [80]"
        };
        format!("{{name: w{index}, {keys}}}")
    });
    let with_image = (0..suitable.len()).filter(|&it| suitable[it]);
    format!(
        "cluster: {{managers: [{{name: m, availability: drain, paths: [/srv]}}], workers: [{}]}}
images: {{private: {{missing: true, preloaded_on: [m, {}]}}}}
steps:
- run: docker service create -d --name web {flags} {need}
{later_step}",
        workers.collect::<Vec<_>>().join(", "),
        with_image
            .map(|it| format!("w{it}"))
            .collect::<Vec<_>>()
            .join(", "),
    )
}

fn running_count(run: &Simulation) -> usize {
    let tasks = run.swarm().kernel.store.tasks();
    tasks
        .filter(|it| it.status.state == TaskState::Running)
        .count()
}

proptest! {
    #![proptest_config(cases(400))]

    #[test]
    fn no_task_starts_after_an_experiment_has_stopped_its_loop(
        suitable in vec(prop::bool::weighted(0.2), 1..7),
        need in select(&NEEDS[..]),
        flags in select(&FLAGS[..]),
        later_step in prop_oneof![2 => Just(""), 1 => select(&LATER_STEPS[..])],
    ) {
        let text = scenario(&suitable, need, flags, later_step);
        let (scenario, _) = ParsedScenario::parse(&text).expect("a valid scenario");
        let options = RunOptions::default();
        let experiment = Experiment::of(&scenario, &options).expect("a valid scenario");
        let (replayed, _) = experiment.replay("as it is", None).expect("the only variant");
        assert_premise!(replayed.until.is_some());

        if let Some(stopped_at) = replayed.until {
            let mut run = Simulation::start(&scenario, &options).expect("a valid scenario");
            run.run_until(stopped_at);
            let count_at_stop = running_count(&run);
            run.run_until(stopped_at + 20 * MINUTE);
            prop_assert_eq!(running_count(&run), count_at_stop, "{}", text);
        }
    }
}
