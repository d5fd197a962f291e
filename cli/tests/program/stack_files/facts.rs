//! `.swarmlab.yaml`, in which the owner states the nodes and the stacks.

use expect_test::expect;

use crate::stack_files::projects::{COMMANDS, DB, Project, WEB};

const FILE: &str = ".swarmlab.yaml";
const REFUSED: &str = "services: {web: {image: app, mem_limit: 1g}}";

#[test]
fn every_command_takes_the_stated_stacks_and_no_others() {
    let project = Project::of(&[
        (FILE, "stacks: {live: [deploy/a.yml, ./deploy/b.yml]}"),
        ("deploy/a.yml", "services: {rows: {image: mongo}}"),
        ("deploy/b.yml", DB),
        ("deploy/sketch.yml", REFUSED),
    ]);

    for command in COMMANDS.into_iter().chain(["run", "lint --diff"]) {
        for folder in [".", "deploy"] {
            let report = project.words(&format!("{command} {folder}"));
            assert!(report.contains("live"), "{command}: {report}");
            assert!(
                !report.contains("mem_limit") && !report.contains("is a guess"),
                "{report}"
            );
        }
    }
}

#[test]
fn the_stated_nodes_fit_the_stacks_and_an_option_wins() {
    let large = "services: {a: {image: app, deploy: {resources: {reservations: {memory: 30G}}}}}";
    let project = Project::of(&[
        (FILE, "nodes: {managers: 1}"),
        ("db.yml", DB),
        ("large.yml", large),
    ]);

    assert_eq!(project.run("lint").1, Some(0));
    assert!(project.words("lint --nodes 1+1").contains("local-volume"));
    assert!(project.words("plan .").contains("1 manager and 0 workers"));
    assert!(
        project
            .words("plan . --nodes 3+1")
            .contains("3 managers and 1 worker")
    );
    assert!(project.words("size . --memory 64GB").contains("1 manager"));
}

#[test]
fn excluded_paths_and_ignored_kinds_do_not_fail() {
    let project = Project::of(&[
        (
            FILE,
            "exclude: [old/, ./new/sketch.yml]\nignore: [local-volume, one-task]",
        ),
        ("old/web.yml", REFUSED),
        ("new/sketch.yml", REFUSED),
        ("new/db.yml", DB),
    ]);

    expect![[r#"
        No mistakes in 1 stack. You ignore 2 findings.
    "#]]
    .assert_eq(&project.run("lint").0);
    assert_eq!(project.run("lint new").1, Some(0));
    assert_eq!(project.run("lint old").1, Some(1));
}

#[test]
fn a_failing_report_shows_its_guesses_as_a_file_that_can_be_read() {
    let project = Project::of(&[("my shop/stack.yml", DB)]);
    for format in ["text", "markdown", "html", "github", "junit", "json"] {
        let report = project.words(&format!("lint --format {format}"));
        assert!(report.contains("three managers"), "{report}");
    }

    let report = project.run("lint").0;
    let (_, rest) = report.split_once(".swarmlab.yaml:\n").expect(&report);
    let lines: Vec<&str> = rest.lines().map_while(|it| it.strip_prefix("  ")).collect();
    std::fs::write(project.0.path().join(FILE), lines.join("\n")).expect("a file");

    assert_eq!(project.run("lint").1, Some(1));
    assert!(!project.words("lint").contains("guess"));
    assert!(
        !project
            .words("lint --format json")
            .contains("three managers")
    );
}

#[test]
fn a_mistake_in_the_file_is_an_error() {
    let errors = [
        "# Nothing yet.",
        "node: {managers: 1}",
        "nodes: 1+2",
        "nodes: {managers: 0}",
        "ignore: [local-volumes]",
        "exclude: ['*.yml']",
        "stacks: {a: []}",
        "stacks: {'a b': [web.yml]}",
        "stacks: {a: [../web.yml]}",
        "stacks: {a: [.git/config]}",
        "stacks: {a: [gone.yml]}",
    ]
    .map(|text| {
        let project = Project::of(&[(FILE, text), ("web.yml", WEB), (".git/config", WEB)]);
        let (error, code) = project.run("lint");
        assert_eq!(code, Some(2), "{error}");
        error
    });
    expect![[r#"
        swarmlab: .swarmlab.yaml: line 1: the file is empty
        swarmlab: .swarmlab.yaml: line 1: unknown key `node`; did you mean `nodes`?
          A valid file is `{nodes: {managers: 1, workers: 2}, stacks: {shop: [shop.yml]}}`.
        swarmlab: .swarmlab.yaml: line 1: `nodes`: expected a mapping, found the text `1+2`
          A valid file is `{nodes: {managers: 1, workers: 2}, stacks: {shop: [shop.yml]}}`.
        swarmlab: .swarmlab.yaml: nodes: expected at least 1 manager, and at most 10000 nodes
        swarmlab: .swarmlab.yaml: line 1: `ignore[0]`: `local-volumes` is no kind of finding: expected one such as `local-volume`
          A valid file is `{nodes: {managers: 1, workers: 2}, stacks: {shop: [shop.yml]}}`.
        swarmlab: .swarmlab.yaml: exclude: "*.yml" is a pattern; expected a plain path
        swarmlab: .swarmlab.yaml: stacks.a: expected at least one stack file
        swarmlab: .swarmlab.yaml: stacks: "a b" cannot name a stack; expected letters and digits, with `-` or `_` between them
        swarmlab: .swarmlab.yaml: stacks.a: "../web.yml" is not below the folder of this file; expected a relative path without `..`
        swarmlab: .git/config is not read: .swarmlab.yaml and its stacks have to be regular files inside the project
        swarmlab: gone.yml: No such file or directory
    "#]].assert_eq(&errors.concat());
}

#[cfg(unix)]
#[test]
fn no_link_leads_out_of_the_project() {
    let outside = Project::of(&[("web.yml", WEB)]);
    let project = Project::of(&[(FILE, "stacks: {a: [link/web.yml]}")]);
    std::os::unix::fs::symlink(outside.0.path(), project.0.path().join("link")).expect("a link");

    let (error, code) = project.run("lint");
    assert!(code == Some(2) && error.contains("is not read"), "{error}");
}

#[test]
fn a_stack_file_that_is_not_stated_is_named() {
    let project = Project::of(&[
        (
            FILE,
            "nodes: {managers: 1}\nstacks: {a: [db.yml]}\nexclude: [old]",
        ),
        ("db.yml", DB),
        ("new/web.yml", REFUSED),
        ("old/web.yml", REFUSED),
    ]);

    expect![[r#"
        Assumed: these stack files are not deployed, since .swarmlab.yaml does not list them: new/web.yml → add them to its `stacks` or `exclude`
        No mistakes in 1 stack, without 1 other file.
    "#]].assert_eq(&project.run("lint").0);
    assert!(project.words("plan .").contains("new/web.yml"));

    let latin_1 = b"services: {web: {image: app}} # caf\xe9";
    std::fs::write(project.0.path().join("new/web.yml"), latin_1).expect("a file");
    assert!(project.words("lint").contains("new/web.yml"));
}

#[test]
fn the_stated_nodes_hold_for_named_files() {
    let project = Project::of(&[(FILE, "nodes: {managers: 1}"), ("a/db.yml", DB)]);

    assert_eq!(project.run("lint a/db.yml").1, Some(0));
    assert_eq!(project.run("lint live=a/db.yml").1, Some(0));
    assert!(
        project
            .words("plan -c a/db.yml live")
            .contains("1 manager and 0 workers")
    );
}

#[test]
fn a_file_with_the_short_extension_is_pointed_out() {
    let project = Project::of(&[(".swarmlab.yml", "nodes: {managers: 1}"), ("db.yml", DB)]);
    assert!(project.words("lint").contains("name it .swarmlab.yaml"));
}
