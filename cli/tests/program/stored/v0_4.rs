//! The files of version 0.4: selectors, further choices and changes, and pages with inferred marks.

use super::batches::interrupted;
use super::release::{Release, finding, variant_names, with_release};

const ZONES: &str = "../0.3/inputs/zones.yaml";

#[test]
fn the_files_of_0_4_open() {
    with_release("0.4", |release| {
        scenarios_end_as_they_did(release);
        accepted_findings_match(release);
        runs_are_resumed(release);

        release.assert_prints("run --repair page.md", "", &["ssd-on-elm"]);
        release.assert_prints("run marked.md", "", &["ssd-on-elm"]);
    });
}

fn scenarios_end_as_they_did(release: &Release) {
    for seed in 1..=4 {
        release
            .play(&format!("properties.yaml --seed {seed}"))
            .holds(5);
        release
            .play(&format!("choices.yaml --seed {seed}"))
            .holds(2);
    }
    release.play("redial.yaml --strict").holds(1);

    let experiment = release.json("run experiment.yaml --seeds 0");
    assert_eq!(variant_names(&experiment), ["leader", "changes"]);
    release
        .play("experiment.yaml --set variant=leader")
        .holds(3);
    release
        .play("experiment.yaml --set variant=changes")
        .holds(4);

    let grown = "kept/grow/line-9-web-per-node-task-counts-differ-by-at-most-0.yaml";
    release.play(grown).fails_at(18);
    release
        .play("kept/set/line-9-web-serving-at-least-1.yaml")
        .fails_at(25);
}

fn accepted_findings_match(release: &Release) {
    let input = "inputs/mistakes.yml --name x --no-remedies --accepted written.yml";
    for command in ["plan", "check --faults 0 --runs 5", "maintain"] {
        let report = release.json(&format!("{command} {input}"));
        for kind in [
            "host-data",
            "no-node",
            "ends-if-unhealthy",
            "no-volume",
            "update-gap",
        ] {
            let accepted = finding(&report, "kind", kind);
            assert_eq!(accepted["accepted"], "known", "{command}: {accepted}");
        }
    }

    release.assert_accepts(
        "check inputs/grows.yaml --only-expected --no-remedies --depth 1 --accepted accepted.yml",
        &["sequences/expected/web per node: task counts differ by at most 0"],
    );
}

fn runs_are_resumed(release: &Release) {
    let check = format!("check {ZONES} --only-expected --no-remedies");

    let report = release.merge_and_resume("depth", &format!("{check} --depth 1"));
    finding(&report, "id", "sequences/expected/web: serving at least 1");

    let sweep = format!("sweep {ZONES} --vary web.update-delay=1s,2s --ties realistic");
    release.merge_and_resume("sweep", &sweep);

    let pairs = format!("{check} --kind zone --kind power --moments 1 --faults 2 --runs 20");
    release.search_again(&pairs, interrupted(&release.merge("faults")));
}
