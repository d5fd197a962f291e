//! Each bundled experiment is a small lesson about a usual run.

use serde_json::Value;
use swarmlab_core::experiment::{Experiment, FactTopic, VariantOutcome};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

use crate::what_if::comparisons::read;

const SEED_COUNT: u16 = 24;

fn files() -> impl Iterator<Item = (String, String)> {
    let files = crate::runs::scenarios::files().into_iter();
    files.filter(|(name, _)| name.starts_with("what-if-"))
}

/// How a run ends, without names and times.
fn ending(run: &VariantOutcome) -> Vec<(FactTopic, u64)> {
    use FactTopic::{Data, Fewest, Outage, Quorum, Requests, Tasks, Update};

    run.facts
        .iter()
        .filter_map(|fact| match fact.topic {
            Tasks | Fewest => Some((fact.topic, fact.amount)),
            Data | Quorum | Outage | Requests | Update => Some((fact.topic, fact.is_bad.into())),
            _ => None,
        })
        .collect()
}

#[test]
fn each_has_its_texts_in_english_and_korean() {
    for (name, text) in files() {
        let file: Value = serde_yaml::from_str(&text).unwrap();
        let variants = file["variants"].as_array().unwrap();
        let notes: Vec<&Value> = std::iter::once(&file)
            .chain(variants)
            .filter_map(|part| part["steps"].as_array())
            .flatten()
            .filter_map(|step| step.get("note"))
            .collect();

        assert!(file["measure"].is_array(), "{name}");
        assert!((2..=3).contains(&notes.len()), "{name}");
        for text in notes
            .into_iter()
            .chain([&file["question"], &file["description"]])
        {
            assert!(text["en"].is_string() && text["ko"].is_string(), "{name}");
        }
    }
}

#[test]
fn the_own_run_of_each_variant_ends_like_a_third_of_the_seeds() {
    for (name, text) in files() {
        let experiment = Experiment::of(&read(&text), &RunOptions::default())
            .unwrap()
            .seeds(SEED_COUNT);
        let runs: Vec<_> = (0..experiment.run_count())
            .map(|it| experiment.play(it))
            .collect();
        let (own_runs, seeded_runs) = runs.split_at(experiment.variants().count());

        for own in own_runs {
            let is_alike =
                |run: &&VariantOutcome| run.name == own.name && ending(run) == ending(own);
            let count = seeded_runs.iter().filter(is_alike).count();
            assert!(
                3 * count >= usize::from(SEED_COUNT),
                "{name}, {}: {count}",
                own.name
            );
        }
    }
}

#[test]
fn each_report_shows_the_files_own_run_within_80_columns() {
    for (name, text) in files() {
        let (scenario, _) = ParsedScenario::parse(text.as_str()).unwrap();
        let experiment = Experiment::of(&scenario, &RunOptions::default()).unwrap();
        let mut result = experiment.seeds(2).run();
        result.width = 80;
        let report = result.to_string();

        let mut shown = result
            .variants
            .iter()
            .map(|it| it.shown_run.as_ref().unwrap());
        assert!(shown.all(|run| run.seed.is_none()), "{name}");
        assert!(report.contains('»'), "{report}");
        for line in report.lines() {
            let is_from_docker = line.contains("Error response from daemon");
            assert!(line.chars().count() <= 80 || is_from_docker, "{report}");
        }
    }
}
