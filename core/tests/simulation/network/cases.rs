//! Scenarios about networks and managers that state their own results.

use std::fs;
use std::path::Path;

use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::internal::report::timeline;
use swarmlab_core::internal::simulation::RunOptions;

use crate::simulation;

fn check_folder(name: &str) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/data")
        .join(name);
    for entry in fs::read_dir(folder).expect("the folder exists") {
        let path = entry.expect("the folder can be read").path();
        let text = fs::read_to_string(&path).expect("the file can be read");
        let (scenario, _) = simulation(&text, &RunOptions::default());
        let outcome = Outcome::of_run(&scenario, &RunOptions::default()).expect("it can be played");
        let problems: Vec<String> = outcome.problems.iter().map(ToString::to_string).collect();
        assert!(!outcome.expectations.is_empty(), "{}", path.display());
        assert!(outcome.succeeds(false), "{}: {problems:#?}", path.display());
    }
}

#[test]
fn networks() {
    check_folder("network-cases");
}

#[test]
fn managers() {
    check_folder("manager-cases");
}

#[test]
fn a_crash_loop_is_folded_and_its_end_is_shown() {
    let text = "
cluster: {managers: 1}
steps:
- {at: 1s, run: docker service create -d --name web alpine false}
- {at: 10m, run: docker service update -d --args 'sleep infinity' web}
";
    let (scenario, mut run) = simulation(text, &RunOptions::default());
    run.run_to_end();
    let lines = timeline::lines(run.records(), &run.swarm().kernel.store, &scenario);
    expect_test::expect_file!["../../data/folded-loop.txt"].assert_eq(&timeline::text(&lines));
}
