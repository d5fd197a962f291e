//! The files of version 0.8: engines, shared paths, reboots and failures that overlap.

use serde_json::json;

use super::batches::{interrupted, is_broken_by, records};
use super::release::{Release, finding, items, with_release};

#[test]
fn the_files_of_0_8_open() {
    with_release("0.8", |release| {
        events_keep_their_meaning(release);
        nodes_keep_their_engines(release);
        paths_are_shared_and_failures_overlap(release);
        accepted_findings_match(release);
        runs_are_resumed(release);
        release.mark_hand_ins(44, "own-", "");
    });
}

fn events_keep_their_meaning(release: &Release) {
    // This file has events as commands, such as `run: stop-registry all` and `run: reboot`.
    release.play("words.yaml").holds(6);

    for (variant, count) in [("line", 1), ("change", 2), ("newer", 1)] {
        release
            .play(&format!("reboots.yaml --set variant={variant}"))
            .holds(count);
    }

    release.play("typed.yaml").holds(8);
    release.assert_prints(
        "shell typed.yaml",
        "tick 2m\ndocker node ls --format '{{.Hostname}}-{{.Status}}-{{.Availability}}'\n\
            docker pull httpd; echo hub-$?\n",
        &["old-Ready-Drain", "upgraded-Ready-Active", "hub-1"],
    );

    release
        .play("kept/overlap/line-7-web-serving-at-least-1.yaml")
        .fails_at(24);
    release
        .play("kept/reboot/line-7-web-serving-at-least-1.yaml")
        .fails_at(21);
}

fn nodes_keep_their_engines(release: &Release) {
    release.play("engines.yaml").holds(8);

    let lines = "\
run until quiet
docker node ls --format '{{.Hostname}}-{{.EngineVersion}}'
docker service ps live_web --format '{{.Image}}-on-{{.Node}}'
";
    let answers = [
        "boss-29.7.2",
        "w1-29.7.2",
        "w2-29.7.2",
        "nginx:1.20-on-boss",
    ];
    release.assert_prints_in("project", "shell .", lines, &answers);
    release.assert_prints("shell typed-project.yaml", lines, &answers);

    let lines = "\
tick 5s
docker node ls --format '{{.Hostname}}-{{.EngineVersion}}'
docker -H fresh info -f '{{.Name}}-{{.Driver}}'
docker -H old info -f '{{.Name}}-{{.Driver}}'
docker service ps db --format 'db-on-{{.Node}}'
";
    let answers = [
        "fresh-29.7.2",
        "old-28.2.2",
        "fresh-overlayfs",
        "old-overlay2",
        "db-on-fresh",
    ];
    release.assert_prints("shell imported.yaml --engine 26", lines, &answers);
}

fn paths_are_shared_and_failures_overlap(release: &Release) {
    release.run("shell typed.yaml", "tick 2m\nsave again.yaml\n");
    release.play("again.yaml").holds(8);

    for (folder, input) in [
        ("", "again.yaml"),
        ("", "typed-project.yaml"),
        ("project", "."),
    ] {
        let check = format!("check {input} --kind crash --moments 1 --runs 10 --no-remedies");
        let report = release.json_in(folder, &check);
        let rows = items(&report["table"]["rows"]);
        assert!(
            rows.iter().any(|it| it["data"] == "shared"),
            "{input}: {rows:?}"
        );
    }

    let check = "check --depth 1 --only-expected --no-remedies";
    let report = release.json(&format!("{check} again.yaml --runs 1 --random-runs 0"));
    let mut operations = items(&report["operations"])
        .iter()
        .filter_map(|it| it.as_str());
    assert!(operations.any(|it| it.starts_with("overlap ")), "{report}");

    let overlap = "overlap outage w1 and maintain w2";
    let report = release.json(&format!("{check} overlap-named.yaml"));
    assert_eq!(report["operations"], json!([overlap]));
    assert!(is_broken_by(&report, overlap), "{report}");
}

fn accepted_findings_match(release: &Release) {
    let check = "check inputs/shop.yml --runs 40 --no-remedies --accepted accepted.yml";

    let entries = release.read("accepted.yml");
    let quoted_ids = entries.lines().filter_map(|it| it.strip_prefix("- id: "));
    let ids: Vec<&str> = quoted_ids.map(|it| it.trim_matches('"')).collect();
    assert_eq!(ids.len(), 7);
    release.assert_accepts(&format!("{check} --moments 1"), &ids);

    release.assert_accepts(
        &format!("{check} --kind reboot"),
        &["check/recovers/shop_web", "check/served/shop_db"],
    );
}

fn runs_are_resumed(release: &Release) {
    let resume = |batch: &str, command: &str| {
        let whole = release.open(&format!("batches/{batch}.jsonl"));
        assert_eq!(records(&release.merge(batch)), records(&whole), "{batch}");

        release.resume(command, interrupted(&whole), &whole)
    };

    let report = resume(
        "faults",
        "check lone.yaml --no-remedies --moments 1 --runs 20",
    );
    finding(&report, "id", "check/expected/web: serving at least 1");

    let pairs = "check overlap.yaml --no-remedies --engine 29 --kind crash --moments 1 --faults 2 \
        --runs 20";
    let report = resume("pairs", pairs);
    finding(&report, "id", "check/expected/web: serving at least 1");

    let report = resume(
        "depth",
        "check overlap.yaml --no-remedies --depth 1 --runs 40",
    );
    finding(&report, "id", "sequences/expected/web: serving at least 1");

    let report = resume("sweep", "sweep overlap.yaml --vary engine=28,29 --seeds 2");
    assert_eq!(items(&report["runs"]).len(), 4);
}
