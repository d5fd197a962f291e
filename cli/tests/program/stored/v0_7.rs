//! The files of version 0.7: notes, memory, registries, partitions, and the nodes of a project.

use super::batches::{interrupted, is_broken_by, records};
use super::release::{Release, finding, items, with_release};

#[test]
fn the_files_of_0_7_open() {
    with_release("0.7", |release| {
        a_story_keeps_its_texts(release);
        a_project_states_its_cluster(release);
        partitions_are_operations(release);

        release.play("memory.yaml").holds(9);
        release.play("registry.yaml --strict").holds(0);
        release.assert_passes("run registry-variants.yaml --seeds 0");

        let report = release.json("lint kinds.yml --fail-on low");
        assert_eq!(finding(&report, "kind", "ends-with-engine")["fails"], false);
    });
}

fn a_story_keeps_its_texts(release: &Release) {
    let (report, code) = release.run_in("", "run story.yaml --seeds 0", "");
    assert_eq!(code, 0, "{report}");
    for text in [
        "the-question",
        "a-plain-note",
        "a-note-on-a-step",
        "a-note-of-one",
        "the-conclusion",
    ] {
        assert!(report.contains(text), "{text} is not in\n{report}");
    }

    // A lone note is no step, so a path does not count it.
    let moved = release.json("run story.yaml --seeds 0 --set steps.1.after=19s");
    let rows = items(&moved["variants"][0]["shown_run"]["timetable"]["rows"]);
    let step = rows.iter().find(|it| it["kind"] == "step").expect("a step");
    assert_eq!(step["at_ns"], 20_000_000_000_u64);
}

fn a_project_states_its_cluster(release: &Release) {
    let lines = "\
run until quiet
docker service ls --format '{{.Name}} {{.Image}} {{.Replicas}}'
docker service ps live_db --format 'db-on-{{.Node}}'
docker node inspect boss storage app2 --format '{{.Description.Hostname}} {{.Spec.Availability}}'
docker node inspect storage --format '{{.Description.Resources.MemoryBytes}}'
docker node inspect app1 --format '{{.Description.Platform.Architecture}}'
";
    let answers = [
        "live_web nginx:1.20 2/2",
        "db-on-storage",
        "boss drain",
        "storage active",
        "app2 active",
        "17179869184",
        "aarch64",
    ];
    release.assert_prints_in("project", "shell .", lines, &answers);
    release.assert_prints_in("project", "lint", "", &[]);

    // This shell began with the project, and then stopped all registries but one.
    release.assert_prints("shell typed.yaml", lines, &answers);
    release.assert_prints(
        "shell typed.yaml",
        "run until quiet\ndocker pull httpd; echo hub-$?\n\
            docker pull registry.example/a/b; echo other-$?\n",
        &["hub-1", "other-0"],
    );
}

fn partitions_are_operations(release: &Release) {
    release.play("kept-partition.yaml").fails_at(20);

    let whole = release.read("batches/partition.jsonl");
    let merged = release.run("merge batches/partition.jsonl", "");
    assert_eq!(records(&merged), records(&whole));

    let check = "check partition.yaml --depth 1 --only-expected --no-remedies --random-runs 0";
    let report = release.resume(check, interrupted(&whole), &whole);
    assert!(is_broken_by(&report, "partition w"), "{report}");
}
