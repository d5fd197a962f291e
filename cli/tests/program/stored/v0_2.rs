//! The files of version 0.2: imports with the full state, accepted findings, kept stories and the
//! progress of a learner.

use super::release::{Release, items, with_release};

#[test]
fn the_files_of_0_2_open() {
    with_release("0.2", |release| {
        imports_keep_their_state(release);
        scenarios_end_as_they_did(release);
        accepted_findings_match(release);
        runs_are_resumed(release);

        let own_lessons = "--lesson lessons/own.yaml --lesson lessons/own.1.yaml";
        release.mark_hand_ins(43, "own-", own_lessons);
        progress_is_kept(release);
    });
}

fn imports_keep_their_state(release: &Release) {
    let lines = "\
tick 1m
docker node inspect -f '{{.ID}}' w2
docker node inspect -f '{{.Description.Engine.EngineVersion}} {{.Status.State}}' lost
docker info -f 'autolock {{.Swarm.Cluster.Spec.EncryptionConfig.AutoLockManagers}}'
docker network create -d overlay n
tick 1s
docker network inspect -f '{{range .IPAM.Config}}{{.Subnet}}{{end}}' n | cut -d. -f1,2
docker service inspect -f '{{.Spec.TaskTemplate.ContainerSpec.Image}}' db | cut -c1-28
docker service inspect -f '{{range .Endpoint.Ports}}{{.PublishedPort}}{{end}}' web
docker service inspect -f '{{.UpdateStatus.State}}' web
docker service ps once --format '{{.Node}} {{.CurrentState}}' | cut -d' ' -f1,2
docker -H w2 volume ls -q
docker service rollback -d web
tick 2m
docker service ls -f name=web --format '{{.Image}} {{.Replicas}}'
";
    let answers = [
        "1wpdu02phoapte8fr0uif5ycl",
        "26.1.5 down",
        "autolock true",
        "10.99",
        "redis:latest@sha256:7db6256c",
        "30000",
        "paused",
        "w2 Complete",
        "data",
        "web:1 2/2",
    ];
    release.assert_prints("shell imports/troubled.yaml", lines, &answers);

    for name in ["troubled", "redacted"] {
        let verdict =
            &release.json(&format!("maintain imports/{name}.yaml --no-remedies"))["verdict"];
        assert!(!verdict["snapshot"].is_null(), "{name} has no date");

        let mut ids = items(&verdict["findings"])
            .iter()
            .filter_map(|it| it["id"].as_str());
        assert!(ids.any(|it| it.starts_with("maintain/locked")), "{verdict}");
    }
}

fn scenarios_end_as_they_did(release: &Release) {
    let play = |name: &str| release.play(&format!("{name}.yaml"));

    play("kept/line-8-web-serving-at-least-1").fails_at(24);
    play("kept/line-9-shop-db-serving-at-least-1").fails_at(37);
    play("kept/shop-db-is-served-at-every-moment").fails_at(37);

    play("sessions/faults")
        .holds(1)
        .ends_with(&[("api", 1), ("web", 2)]);
    play("sessions/plan-against-import").ends_with(&[("db", 1), ("shop_db", 1), ("shop_web", 2)]);
    play("sessions/system-file")
        .holds(0)
        .ends_with(&[("search", 1)]);
    // This session holds the join token that it used.
    play("sessions/tutorial").holds(0).ends_with(&[("app", 3)]);
}

fn accepted_findings_match(release: &Release) {
    // The scenario deploys this stack file.
    release.note_opened("inputs/shop.yml");
    let accepts = |command: &str, ids: &[&str]| {
        let line = format!("{command} inputs/cluster.yaml --accepted accepted.yml");
        release.assert_accepts(&line, ids);
    };

    accepts(
        "check --kind power --moments 1 --runs 20 --no-remedies",
        &[
            "check/served/shop_db",
            "check/expected/shop_db: serving at least 1",
        ],
    );
    accepts(
        "check --depth 1 --runs 40 --no-remedies",
        &[
            "sequences/served/shop_db",
            "sequences/expected/shop_db: serving at least 1",
        ],
    );
    accepts(
        "maintain",
        &["maintain/outage/shop_db", "maintain/requests/shop_web:8080"],
    );
    accepts("size --fail-on low --against", &["size/loss/shop_db"]);
    accepts(
        "plan inputs/renamed.yml --name shop --fail-on high --against",
        &["plan/shop/data-left-behind/shop_db"],
    );
}

fn runs_are_resumed(release: &Release) {
    let interrupted = |batch: &str| release.open(&format!("batches/{batch}-interrupted.jsonl"));

    for (batch, command) in [
        (
            "pairs",
            "check inputs/story.yaml --faults 2 --kind power --moments 1 --no-remedies",
        ),
        ("sweep", "sweep inputs/story.yaml --seeds 5"),
    ] {
        release.resume(command, &interrupted(batch), &release.merge(batch));
    }

    release.merge("depth");
    let command = "check inputs/story.yaml --depth 2 --only-expected --no-remedies";
    release.search_again(command, &interrupted("depth"));
}

fn progress_is_kept(release: &Release) {
    // The program finds this file through `XDG_STATE_HOME`.
    release.note_opened("state/swarmlab/lessons.json");
    let solved_count = || {
        release
            .run("learn", "")
            .lines()
            .filter(|it| it.ends_with('✓'))
            .count()
    };
    assert_eq!(solved_count(), 40);

    release.run(
        "learn lessons/other.yaml",
        "docker service create --name web nginx\n",
    );
    assert_eq!(solved_count(), 40);
}
