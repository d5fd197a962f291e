//! The generated files are up to date, and the scenario in the README works.

use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{ExpectationOutcome, RunOptions, Simulation};

#[test]
fn generated_files_are_current() {
    if let Err(error) = swarmlab_generate::check(&swarmlab_generate::pages()) {
        panic!("{error:#}");
    }
}

/// The scenario in the README is valid, and its expectations hold.
#[test]
fn the_scenario_of_the_readme_holds() {
    let readme = include_str!("../../../README.md");
    let (_, rest) = readme.split_once("```yaml\n").expect("a scenario");
    let (text, _) = rest.split_once("```").expect("its end");
    let (scenario, warnings) = ParsedScenario::parse(text).expect("a valid scenario");
    assert!(warnings.is_empty(), "{warnings}");
    let mut simulation = Simulation::start(&scenario, &RunOptions::default()).expect("no refusal");
    simulation.run_to_end();
    assert_eq!(simulation.judgements().len(), 2);
    for judgement in simulation.judgements() {
        assert_eq!(
            judgement.outcome,
            ExpectationOutcome::Holds,
            "{}",
            judgement.seen
        );
    }
}
