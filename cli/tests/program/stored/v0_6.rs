//! The files of version 0.6: the words for events and nodes, seeded choices and `.swarmlab.yaml`.

use serde_json::json;

use super::release::{Release, fact, finding, with_release};

#[test]
fn the_files_of_0_6_open() {
    with_release("0.6", |release| {
        events_keep_their_meaning(release);
        choices_are_followed(release);
        projects_are_read(release);

        let report = release.json("lint kinds.yml --fail-on low");
        assert_eq!(finding(&report, "kind", "open-port")["fails"], false);

        let check = "check ../0.3/inputs/zones.yaml --only-expected --no-remedies --kind zone \
            --moments 1 --random-runs 240";
        let report = release.merge_and_resume("random", check);
        finding(&report, "id", "check/expected/web: serving at least 1");
    });
}

fn events_keep_their_meaning(release: &Release) {
    release.play("events.yaml").holds(17);
    release.assert_passes("run question.yaml --seeds 0");
    release.assert_prints(
        "run marks.md",
        "",
        &["task-on-elm", "zone-on-ash", "oak-sees-drain"],
    );
    release.assert_prints(
        "shell typed.yaml",
        "tick 2m\ndocker node ls --format '{{.Hostname}}-{{.Status}}-{{.Availability}}'\n",
        &["a1-Ready-Drain", "a2-Ready-Active", "b1-Down-Active"],
    );
}

fn choices_are_followed(release: &Release) {
    for seed in 1..=3 {
        release
            .play(&format!("network-join.yaml --ties realistic --seed {seed}"))
            .holds(1);
        release
            .play(&format!("seeded.yaml --strict --seed {seed}"))
            .holds(3);
    }
}

fn projects_are_read(release: &Release) {
    let report = release.json_in("project", "lint");
    let stacks = json!([["edge/site.yml"], ["shop/base.yml", "shop/live.yml"]]);
    assert_eq!(report["stacks"], stacks);
    assert_eq!(report["verdict"]["passes"], true);

    let strict = release.json_in("project", "lint --fail-on low");
    assert_eq!(finding(&strict, "kind", "open-port")["fails"], false);

    // The project has one node, and names its stacks.
    let experiment = release.json_in("project", "run . --seeds 0 --if 'crash manager1'");
    for service in ["live_db", "front_web"] {
        assert_eq!(
            fact(&experiment["variants"][1], "outage", service)["is_bad"],
            true
        );
    }

    assert_eq!(
        release.json_in("excluding", "lint")["stacks"],
        json!([["stack.yml"]])
    );
}
