//! The generated files are up to date, and the first scenario of the guide works.

use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{ExpectationOutcome, RunOptions, Simulation};

#[test]
fn generated_files_are_current() {
    if let Err(error) = swarmlab_generate::check(&swarmlab_generate::pages()) {
        panic!("{error:#}");
    }
}

/// A program that reads stored results needs the types of retired messages too.
#[test]
fn every_listed_message_code_is_in_the_typescript_types() {
    let types = include_str!("../../../wasm/playground/src/core.ts");
    let (_, rest) = types
        .split_once("type RetiredMessageCode =")
        .expect("the type");
    let (retired_codes, _) = rest.split_once(';').expect("its end");

    for line in include_str!("../message-codes.list").lines() {
        let code = line.split(' ').next().expect("a code");
        let literal = format!("\"{code}\"");
        assert!(types.contains(&format!("\n  {literal}: ")), "{line}");
        assert_eq!(
            retired_codes.contains(&literal),
            line.ends_with("(retired)"),
            "{line}"
        );
    }
}

/// The first scenario of the guide is valid, and its expectations hold.
#[test]
fn the_scenario_of_the_guide_holds() {
    let guide = include_str!("../../../docs/guides/scenarios.md");
    let (_, rest) = guide.split_once("```yaml\n").expect("a scenario");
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
