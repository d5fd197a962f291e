//! The files of version 0.1: imports with tasks, teachers' lessons, hand-ins and shards.

use super::hand_ins::is_solved;
use super::release::{Release, items, with_release};

#[test]
fn the_files_of_0_1_open() {
    with_release("0.1", |release| {
        scenarios_end_as_they_did(release);
        own_lessons_can_be_solved(release);
        release.mark_hand_ins(34, "by-hand", "--lesson lessons/by-hand.yaml");
        runs_are_resumed(release);
    });
}

fn scenarios_end_as_they_did(release: &Release) {
    let play = |name: &str| release.play(&format!("scenarios/{name}.yaml"));

    play("imported-redacted").ends_with(&[("stack1_service1", 1), ("stack1_service2", 3)]);
    play("kept-by-check").fails_at(41);
    play("new-keys").holds(8).ends_with(&[("web", 3)]);
    play("plan-against-import").ends_with(&[("app_db", 1), ("app_web", 5)]);
    play("shell").ends_with(&[("r1", 1), ("r2", 1), ("s_web", 2)]);

    // The scheduler would put these tasks elsewhere.
    release.assert_prints(
        "shell scenarios/imported.yaml",
        "sleep 10\ndocker stack ps app --format '{{.Name}}:{{.Node}}'\n",
        &[
            "app_db.1:a2",
            "app_web.1:a2",
            "app_web.2:b1",
            "app_web.3:b2",
        ],
    );
}

fn own_lessons_can_be_solved(release: &Release) {
    for (name, scale) in [("by-hand", "api=2"), ("made-in-the-page", "web-alb=6")] {
        let lesson = format!("lessons/{name}.yaml");
        let files = [format!("{name}-before.yaml"), format!("{name}-later.yaml")];
        let [before, later] = &files;
        let lines = format!("save {before}\ndocker service scale {scale}\nsave {later}\n");
        release.run(&format!("learn {lesson}"), &lines);

        let marks = release.json(&format!("mark --lesson {lesson} {before} {later}"));
        let solved: Vec<bool> = items(&marks).iter().map(is_solved).collect();
        assert_eq!(solved, [false, true], "{name}");
    }
}

fn runs_are_resumed(release: &Release) {
    // The scenario deploys this stack file.
    release.note_opened("inputs/app.yml");

    for (batch, command) in [
        ("sweep", "sweep inputs/app.yaml --vary REPLICAS=1..4"),
        (
            "check",
            "check inputs/app.yaml --kind power --moments 1 --no-remedies",
        ),
    ] {
        let stored = release.open(&format!("batches/{batch}-interrupted.jsonl"));
        release.resume(command, &stored, &release.merge(batch));
    }
}
