//! The files of version 0.3: experiments, choices, pages, and accepted findings with an owner.

use std::fmt::Write as _;

use expect_test::expect;

use super::batches::records;
use super::release::{Release, finding, variant_names, with_release};

const CHECK: &str = "check inputs/zones.yaml --only-expected --no-remedies";

#[test]
fn the_files_of_0_3_open() {
    with_release("0.3", |release| {
        experiments_and_pages_pass(release);
        scenarios_end_as_they_did(release);
        accepted_findings_match(release);

        let report = release.merge_and_resume("depth", &format!("{CHECK} --depth 1"));
        finding(&report, "id", "sequences/expected/web: serving at least 1");
        let report = release.merge_and_resume("zone", &format!("{CHECK} --kind zone --moments 1"));
        finding(&report, "id", "check/expected/web: serving at least 1");
        a_seed_keeps_its_draws(release);

        release.mark_hand_ins(46, "own-", "--lesson lessons/closed.yaml");
        release.assert_passes("lesson test lessons/closed.yaml");
    });
}

fn experiments_and_pages_pass(release: &Release) {
    let experiment = release.json("run experiment.yaml --seeds 0");
    assert_eq!(variant_names(&experiment), ["three", "five"]);
    assert_eq!(experiment["verdict"]["passes"], true);
    release.play("experiment.yaml --set variant=five").holds(4);

    for seed in 1..=3 {
        release
            .play(&format!("choices.yaml --ties seeded --seed {seed}"))
            .holds(2);
    }

    let (transcript, code) = release.run_in("", "run page.md", "");
    let has_deployed = |line: &str| line.contains("app_web") && line.contains("2/2");
    assert!(
        code == 0 && transcript.lines().any(has_deployed),
        "{transcript}"
    );
    release.assert_passes("run example.md");
}

fn scenarios_end_as_they_did(release: &Release) {
    for (folder, line) in [("fault", 30), ("override", 25), ("tie", 25), ("zone", 24)] {
        let file = format!("kept/{folder}/line-9-web-serving-at-least-1.yaml");
        release.play(&file).fails_at(line);
    }

    release
        .play("sessions/live.yaml --until 5m")
        .ends_with(&[("web", 3)]);
    release
        .play("sessions/restored.yaml --until 5m")
        .ends_with(&[("web", 1)]);
}

fn accepted_findings_match(release: &Release) {
    let check = "check --kind power --moments 1 --runs 20 --no-remedies";
    let input = "../0.2/inputs/cluster.yaml --accepted accepted.yml";
    let checked = release.json(&format!("{check} {input}"));
    let maintained = release.json(&format!("maintain --no-remedies {input}"));

    // One entry without a command accepts the findings of both.
    for accepted in [
        finding(&checked, "id", "check/served/shop_db"),
        finding(&maintained, "id", "maintain/outage/shop_db"),
    ] {
        assert_eq!(accepted["fails"], false, "{accepted}");
        assert_eq!(accepted["acceptance"]["owner"], "team-data");
        assert_eq!(accepted["acceptance"]["ticket"], "OPS-1");
    }

    let expired = finding(&checked, "id", "check/expected/shop_db: serving at least 1");
    assert_eq!(expired["fails"], true, "{expired}");
    assert_eq!(expired["acceptance"]["is_expired"], true);

    release.assert_accepts(
        &format!("{check} inputs/stacks --accepted written.yml"),
        &["check/data-left-behind/shop_db", "check/exits/shop_db"],
    );
}

/// A stored search is resumed and replayed from its seed. The stored searches are so small that
/// they try everything, so this one has a budget that leaves the choice of draws to the seed.
fn a_seed_keeps_its_draws(release: &Release) {
    let line = "check inputs/zones.yaml --depth 1 --faults 1 --kind power --runs 30 \
        --random-runs 0 --no-remedies --format jsonl";

    let mut runs = String::new();
    for record in records(&release.run(line, "")) {
        let [operations, draws, broken] = ["operations", "draws", "broken"].map(|it| &record[it]);
        writeln!(runs, "{operations}: {draws} draws break {broken}").expect("a text");
    }
    expect![[r#"
        []: 8 draws break []
        ["outage m"]: 2 draws break []
        ["outage a1"]: 2 draws break [0,2]
        ["outage b1"]: 2 draws break [0,2]
        ["outage b2"]: 2 draws break []
        ["outage zone=b"]: 2 draws break [0,2]
        ["outage m"]: 2 draws break []
        ["outage a1"]: 2 draws break []
        ["outage b1"]: 2 draws break []
        ["outage zone=b"]: 2 draws break [0,2]
        ["outage m"]: 1 draws break []
        ["outage a1"]: 1 draws break []
        ["outage b1"]: 1 draws break []
        ["outage zone=b"]: 1 draws break [0,2]
    "#]]
    .assert_eq(&runs);
}
