//! `swarmlab compare` lists each key in which two scenarios differ.

use swarmlab_core::internal::compare::{Both, Comparing};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

use crate::what_if::comparisons::{compared, read};

/// The examples of the reference page have every key, or a test of `xtask/generate` fails.
#[test]
fn leaving_out_any_key_of_a_scenario_is_a_change() {
    use serde_json::Value;

    /// Returns the tree without each one of its keys.
    fn without_a_key(tree: &Value) -> Vec<Value> {
        let mut all = Vec::new();
        for (key, value) in tree.as_object().into_iter().flatten() {
            let mut copy = tree.clone();
            for inner in without_a_key(value) {
                copy[key] = inner;
                all.push(copy.clone());
            }
            copy.as_object_mut().expect("a mapping").remove(key);
            all.push(copy);
        }
        for (index, value) in tree.as_array().into_iter().flatten().enumerate() {
            all.extend(without_a_key(value).into_iter().map(|inner| {
                let mut copy = tree.clone();
                copy[index] = inner;
                copy
            }));
        }
        all
    }

    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../xtask/generate/examples");
    let mut count = 0;
    for entry in std::fs::read_dir(folder).expect(folder) {
        let text = std::fs::read_to_string(entry.expect(folder).path()).expect("a text");
        let mut tree: Value = serde_yaml::from_str(&text).expect("YAML");
        if tree.get("cluster").is_none() {
            tree["cluster"] = serde_json::json!({"managers": 1, "workers": 3});
        }
        let whole = read(&tree.to_string());
        for less in without_a_key(&tree) {
            let Ok((other, _)) = ParsedScenario::parse(&less.to_string()) else {
                continue;
            };
            let Ok(comparing) = Comparing::start(&whole, &other, &RunOptions::default()) else {
                continue;
            };
            let is_same = whole.to_yaml() == other.to_yaml();
            assert_eq!(
                comparing.finish().changes.is_empty(),
                is_same,
                "{tree}\n{less}"
            );
            count += usize::from(!is_same);
        }
    }
    assert!(count > 100, "{count}");
}

#[test]
fn a_tie_that_a_choice_decides_is_not_broken_by_name() {
    let text = "cluster: {managers: 1, workers: 2}
steps: [{at: 1s, run: docker service create -d --name web nginx}]\n";
    for choice in [
        "node, of: web.1, is: worker2",
        "node-order, order: [worker2]",
    ] {
        let chosen = read(&format!("{text}choices: [{{choice: {choice}}}]"));
        let comparison = compared(&read(text), &chosen);
        assert!(comparison.changes[0].text.starts_with("choices"));
        let Both { a, b } = comparison.placement.expect("another node").decisions;
        assert!(
            a.why.ends_with("by name") && b.why.ends_with("by `choices`"),
            "{b:?}"
        );
    }
}
