//! The files of version 0.5: comments that ignore findings, marked pages, and random runs.

use super::release::{Release, finding, items, with_release};

#[test]
fn the_files_of_0_5_open() {
    with_release("0.5", |release| {
        comments_ignore_findings(release);
        pages_follow_their_marks(release);
        runs_are_resumed(release);

        let lines = "tick 20s\ndocker service ps --format '{{.Node}}' web\n";
        release.assert_prints("shell session.yaml", lines, &["elm"]);
    });
}

fn comments_ignore_findings(release: &Release) {
    let report = release.json("lint ignores.yml");
    let findings = items(&report["verdict"]["findings"]);

    for (service, kind, reason) in [
        ("a", "local-volume", "above"),
        ("b", "local-volume", "on its line"),
        ("c", "local-volume", "two kinds"),
        ("c", "exits", "two kinds"),
    ] {
        let mut of_service = findings
            .iter()
            .filter(|it| it["review"]["service"] == service);
        let ignored = of_service.find(|it| it["kind"] == kind).expect(kind);
        assert_eq!(ignored["accepted"], reason, "{ignored}");
        assert_eq!(ignored["fails"], false, "{ignored}");
    }

    release.assert_passes("lint refused.yml");
    release.assert_passes("lint kinds.yml");
}

fn pages_follow_their_marks(release: &Release) {
    release.assert_prints("run --repair page.md", "", &["ssd-on-elm"]);
    release.assert_prints("run marked/page.md", "", &["ssd-on-elm"]);

    // The marks of the copy hold a join token and the ID of a container.
    release.assert_prints("run --repair ids.md", "", &["inside"]);
    release.assert_prints("run marked/ids.md", "", &["inside"]);

    release.assert_prints(
        "run marks.md --strict",
        "",
        &["added-1/1", "written", "on-elm"],
    );
}

fn runs_are_resumed(release: &Release) {
    let check = "check ../0.3/inputs/zones.yaml --only-expected --no-remedies --random-runs 4";

    let report = release.merge_and_resume("faults", &format!("{check} --kind zone --moments 1"));
    finding(&report, "id", "check/expected/web: serving at least 1");

    let report = release.merge_and_resume("depth", &format!("{check} --depth 1"));
    finding(&report, "id", "sequences/expected/web: serving at least 1");
}
