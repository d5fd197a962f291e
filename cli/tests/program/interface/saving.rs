//! The law that nothing which saves a scenario loses a key of it.
//!
//! The files grow from the examples of the reference page. These have every key, or a test of `xtask/generate`
//! fails. What a file says is read from the `Debug` text of its scenario, so a new field is compared too.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use proptest::prelude::*;
use proptest::test_runner::TestRunner;
use serde_json::{Map, Value, json};
use swarmlab_core::internal::check::SequenceSearch;
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::course::author::{self, Draft, DraftTexts};
use swarmlab_core::internal::project::StorySearch;
use swarmlab_core::lab::Lab;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;

use crate::{run, run_in};

/// A service that any failure of its node interrupts, so that every check has something to keep.
const FRAGILE: &str =
    "docker service create -d --name fragile --constraint node.role==worker fragile";

/// It can only be `swarm`, the default, and defaults are not written.
const NETWORK_SCOPE: &str = "existing.networks.what.scope";

/// A way to save a scenario.
struct Saver<'a> {
    /// From the text of a file and an empty directory to the saved texts.
    save: fn(&str, &Path) -> Vec<String>,
    /// The keys to which it gives values of its own.
    replaces: &'a [&'a str],
}

/// What a check writes into the scenario of a finding. That is one run, so it has no variants. Only
/// an import has digests. A finding of a random run keeps the seed and the ties of that run if
/// choices cannot repeat it, as when it depends on the task whose address a client remembers. Those
/// two keys have to stay, with other values.
const OF_A_FINDING: [&str; 8] = [
    "title",
    "description",
    "until",
    "expect",
    "variants",
    "digests",
    "seed =",
    "ties =",
];

#[test]
fn plan_loses_no_key() {
    loses_no_key(&Saver {
        save: |text, directory| {
            std::fs::write(directory.join("new.yml"), "services: {a: {image: a}}").unwrap();
            let arguments = [
                "plan",
                "new.yml",
                "--against",
                "s.yaml",
                "--save",
                "out/s.yaml",
            ];
            written(text, directory, &arguments)
        },
        // The end moves behind the deployment, and what was expected there stays before it. Only an
        // import has digests.
        replaces: &["until", "expect.when = End,", "digests"],
    });
}

#[test]
fn check_loses_no_key() {
    loses_no_key(&Saver {
        save: |text, directory| {
            let arguments = [
                "check",
                "s.yaml",
                "--keep=out",
                "--kind=power",
                "--moments=1",
                "--runs=30",
                "--no-remedies",
            ];
            written(text, directory, &arguments)
        },
        replaces: &OF_A_FINDING,
    });
}

#[test]
fn the_search_for_sequences_loses_no_key() {
    loses_no_key(&Saver {
        save: |text, directory| {
            let arguments = [
                "check",
                "s.yaml",
                "--keep=out",
                "--depth=1",
                "--runs=200",
                "--no-remedies",
            ];
            let mut saved = written(text, directory, &arguments);
            // The playground's way.
            let mut few = SequenceSearch::new(1);
            (few.run_count_max, few.tries_remedies) = (30, false);
            let mut search = StorySearch::new(text, &few).unwrap();
            while search.play() < search.run_count() {}
            let stories = search.finish().stories;
            saved.extend(
                stories
                    .iter()
                    .map(|it| search.story(it.index).unwrap().kept.to_yaml()),
            );
            saved
        },
        // Clients stay to the end of the story.
        replaces: &[&OF_A_FINDING[..], &["traffic.until"]].concat(),
    });
}

#[test]
fn the_shell_loses_no_key() {
    loses_no_key(&Saver {
        save: |text, directory| {
            let [file, saved] = ["s.yaml", "saved.yaml"].map(|name| directory.join(name));
            std::fs::write(&file, text).unwrap();
            let lines = format!("docker node ls\nsave '{}'\n", saved.display());
            let said = run(&["shell", file.to_str().unwrap()], &lines);
            vec![std::fs::read_to_string(saved).unwrap_or_else(|_| panic!("{said:?}"))]
        },
        replaces: &["until"],
    });
}

#[test]
fn a_new_lesson_loses_no_key() {
    loses_no_key(&Saver {
        save: |text, _| {
            let mut console = Console::start(parsed(text), Budget::RUN).unwrap();
            console.type_line("docker node update --label-add a=b manager1");
            let draft = Draft {
                begins_ns: 0,
                title: "New".to_owned(),
                task: "Add a label.".to_owned(),
                goals: Vec::new(),
            };
            vec![author::lesson(&console, &draft, &DraftTexts::default()).to_yaml()]
        },
        replaces: &["title", "description", "until", "expect", "lesson"],
    });
}

#[test]
fn a_lab_loses_no_key() {
    loses_no_key(&Saver {
        save: |text, _| vec![Lab::new(text).to_yaml().unwrap()],
        replaces: &[],
    });
    loses_no_key(&Saver {
        save: |text, _| vec![Lab::new(text).start().unwrap().saved().to_yaml()],
        replaces: &["until"],
    });
}

/// Runs the program beside `s.yaml`, and returns what it has written to `out`.
fn written(text: &str, directory: &Path, arguments: &[&str]) -> Vec<String> {
    std::fs::write(directory.join("s.yaml"), text).unwrap();
    std::fs::create_dir(directory.join("out")).unwrap();
    let said = run_in(directory, arguments, &[]);
    assert!(matches!(said.2, Some(0 | 1)), "{said:?}");
    let files = std::fs::read_dir(directory.join("out")).unwrap();
    files
        .map(|it| std::fs::read_to_string(it.unwrap().path()).unwrap())
        .collect()
}

/// Tries each example, with random further keys.
fn loses_no_key(saver: &Saver) {
    let is_short = std::env::var_os("SWARMLAB_SHORT_TESTS").is_some();
    let config = ProptestConfig {
        cases: if is_short { 1 } else { 2 },
        max_shrink_iters: 16,
        failure_persistence: None,
        ..ProptestConfig::default()
    };
    let examples = concat!(env!("CARGO_MANIFEST_DIR"), "/../xtask/generate/examples");
    let examples: BTreeSet<_> = std::fs::read_dir(examples)
        .unwrap()
        .map(|it| it.unwrap().path())
        .collect();
    assert!(!examples.is_empty());
    let mut seeds = TestRunner::new(config.clone());
    let failures = examples.iter().filter_map(|path| {
        let example = serde_yaml::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
        let files = further_keys().prop_map(|further| file(&example, further));
        let result =
            TestRunner::new_with_rng(config.clone(), seeds.new_rng()).run(&files, |text| {
                let directory = tempfile::tempdir().unwrap();
                let saved = (saver.save)(&text, directory.path());
                prop_assert!(!saved.is_empty(), "nothing is saved");
                for saved in saved {
                    let lost = lost(&text, &saved, saver.replaces);
                    prop_assert!(lost.is_empty(), "lost: {lost:?}");
                }
                Ok(())
            });
        Some(format!("{}: {}", path.display(), result.err()?))
    });
    let failures: Vec<String> = failures.collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Keys that fit every example.
fn further_keys() -> impl Strategy<Value = Vec<(&'static str, Value)>> {
    (2..u64::MAX, "[a-z: #'\"]{1,12}").prop_flat_map(|(seed, text)| {
        let text = format!("a{text}z");
        let keys = vec![
            ("seed", json!(seed)),
            ("ties", json!("seeded")),
            ("well_known_images", json!(true)),
            ("images", json!({"(well-known)": {"start": "2s"}})),
            ("environment", json!({"UNUSED": text})),
            ("files", json!({"unread.txt": text})),
            (
                "operations",
                json!({"only": ["maintain"], "commands": ["docker node ls"]}),
            ),
            (
                "lesson",
                json!({"id": "a", "revision": 3, "concept": text, "task": text}),
            ),
        ];
        let count = keys.len();
        prop::sample::subsequence(keys, 0..=count)
    })
}

/// An example with the further keys that it lacks, and with [`FRAGILE`].
fn file(example: &Map<String, Value>, further: Vec<(&str, Value)>) -> String {
    let mut file = example.clone();
    let usual = [
        ("cluster", json!({"managers": 1, "workers": 3})),
        ("steps", json!([])),
    ];
    for (key, value) in further.into_iter().chain(usual) {
        file.entry(key).or_insert(value);
    }
    let steps = file["steps"].as_array_mut().unwrap();
    steps.insert(0, json!({"run": FRAGILE}));
    serde_yaml::to_string(&file).unwrap()
}

fn parsed(text: &str) -> ParsedScenario {
    let parsed = ParsedScenario::parse(text);
    parsed
        .unwrap_or_else(|errors| panic!("{}", errors.render(text, "s.yaml", false)))
        .0
}

/// What a file says and the saved one does not, except below these keys.
fn lost(text: &str, saved: &str, replaced: &[&str]) -> Vec<String> {
    let [before, after] = [text, saved].map(statements);
    let is_replaced = |statement: &str| {
        let mut rests = replaced
            .iter()
            .chain(&[NETWORK_SCOPE])
            .filter_map(|key| statement.strip_prefix(key));
        rests.any(|rest| rest.is_empty() || rest.starts_with(['.', ' ']))
    };
    let lost = before.into_iter().filter(|(statement, count)| {
        after.get(statement).is_none_or(|kept| kept < count) && !is_replaced(statement)
    });
    lost.map(|(statement, _)| statement).collect()
}

/// How often a file has each value of its scenario, such as `nodes.cpu_nano = 8`, and each key.
fn statements(text: &str) -> BTreeMap<String, usize> {
    let mut counts = BTreeMap::new();
    // A key that parsing drops would leave no value to miss. `calls` is saved as steps.
    let keys: Map<String, Value> = serde_yaml::from_str(text).unwrap();
    for (key, value) in keys.iter().filter(|(key, _)| *key != "calls") {
        let is_section = ["lesson", "operations", "timing"].contains(&key.as_str());
        let inner = value
            .as_object()
            .filter(|_| is_section)
            .into_iter()
            .flatten();
        counts.extend(inner.map(|(inner, _)| (format!("{key}.{inner}"), 1)));
        counts.insert(key.clone(), 1);
    }
    let mut open: Vec<&str> = Vec::new();
    let tree = format!("{:#?}", parsed(text));
    for line in tree.lines().map(str::trim) {
        let (field, value) = line
            .split_once(": ")
            .filter(|_| !line.starts_with('"') || !line.ends_with("\","))
            .unwrap_or(("", line));
        if value.ends_with(['{', '[', '(']) {
            let is_place = value.starts_with("Span");
            open.push(if is_place { PLACE } else { key_of(field) });
        } else if line.starts_with(['}', ']', ')']) {
            open.pop();
        } else if !open.contains(&PLACE) && !["None,", "[],", "{},"].contains(&value) {
            let path: Vec<&str> = open
                .iter()
                .copied()
                .chain([key_of(field)])
                .filter(|it| !it.is_empty())
                .collect();
            *counts
                .entry(format!("{} = {value}", path.join(".")))
                .or_default() += 1;
        }
    }
    counts
}

/// Stands for a position in the text, which saving changes.
const PLACE: &str = "(place)";

/// The key of the file for a field of the scenario.
fn key_of(field: &str) -> &str {
    match field {
        "scenario" => "",
        "expectations" => "expect",
        "teaching" => "lesson",
        _ => field,
    }
}
