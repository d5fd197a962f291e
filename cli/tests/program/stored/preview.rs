//! The files of the preview: scenarios with each of its keys, and what its commands saved.

use super::release::{Release, with_release};

#[test]
fn the_files_of_the_preview_open() {
    with_release("preview", |release| {
        scenarios_meet_their_expectations(release);
        kept_files_fail(release);
        saved_sessions_end_as_they_did(release);
    });
}

fn scenarios_meet_their_expectations(release: &Release) {
    let play = |name: &str| release.play(&format!("scenarios/{name}.yaml"));

    play("as-json").holds(1).ends_with(&[("web", 2)]);
    play("cluster")
        .holds(6)
        .ends_with(&[("placed", 3), ("agent", 4)]);
    play("expect")
        .fails_at(27)
        .ends_with(&[("web", 3), ("ssd", 0)]);
    play("images")
        .holds(8)
        .ends_with(&[("fragile", 4), ("sick", 0)]);
    play("stack")
        .holds(3)
        .ends_with(&[("shop_cache", 5), ("shop_web", 4)]);
    play("steps").holds(4).ends_with(&[("web", 3)]);
    play("traffic").holds(3).ends_with(&[("web", 3)]);
}

fn kept_files_fail(release: &Release) {
    let play = |name: &str| release.play(&format!("sessions/check/{name}.yaml"));

    play("line-17-requests-of-people-failed-0").fails_at(31);
    play("no-request-of-people-fails-because-of-it").fails_at(48);
    play("shop-db-is-served-at-every-moment").fails_at(48);
    play("the-update-of-shop-comes-to-its-end").fails_at(36);
}

fn saved_sessions_end_as_they_did(release: &Release) {
    let play = |name: &str| release.play(&format!("sessions/{name}.yaml"));

    play("import/imported").ends_with(&[("agent", 3), ("web", 3)]);
    play("import/imported-redacted").ends_with(&[("service1", 3), ("service2", 3)]);
    play("plan/rehearsal").ends_with(&[("shop_db", 1), ("shop_web", 3)]);
    play("plan/rehearsal-of-a-change").ends_with(&[("shop_db", 1), ("shop_web", 3)]);
    play("shell/drained").ends_with(&[("web", 3)]);
    play("shell/stack").ends_with(&[("shop_db", 1), ("shop_web", 4)]);
    play("saved-by-the-page")
        .holds(3)
        .ends_with(&[("web-alb", 3)]);

    let with_a_mistake = release.play_with_failed_steps("sessions/shell/from-a-scenario.yaml", 1);
    with_a_mistake
        .fails_at(45)
        .ends_with(&[("shop", 4), ("big", 0)]);
}
