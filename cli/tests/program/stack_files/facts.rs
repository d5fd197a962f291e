//! `.swarmlab.yaml`, in which the owner states the nodes, the stacks and the variables.

use expect_test::expect;

use crate::run_in;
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
            // These two name no stack, but its services.
            let names_services = command.starts_with("size") || command.starts_with("maintain");
            let stated = if names_services { "rows" } else { "live" };
            assert!(report.contains(stated), "{command}: {report}");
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
        "node: {managers: 1}",
        "nodes: 1+2",
        "nodes: {managers: 0}",
        "nodes:\n  managers: [{name: a}]\n  workers: [{name: a}]",
        "nodes: {managers: [{label: {a: b}}]}",
        "environment: DB_PASSWORD=kumquat-marmalade",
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
        swarmlab: .swarmlab.yaml: line 1: unknown key `node`; did you mean `nodes`?
          A valid file is `{nodes: {managers: 1, workers: [{name: w1, labels: {disk: ssd}}]}, stacks: {shop: [shop.yml]}, environment: {TAG: v2}}`.
        swarmlab: .swarmlab.yaml: line 1: `nodes`: expected a mapping, found the text `1+2`
          A valid file is `{nodes: {managers: 1, workers: [{name: w1, labels: {disk: ssd}}]}, stacks: {shop: [shop.yml]}, environment: {TAG: v2}}`.
        swarmlab: .swarmlab.yaml: nodes: expected at least 1 manager, and at most 10000 nodes
        swarmlab: .swarmlab.yaml: line 3: two nodes are called `a`
        swarmlab: .swarmlab.yaml: line 1: unknown key `label`; did you mean `labels`?
          A valid file is `{nodes: {managers: 1, workers: [{name: w1, labels: {disk: ssd}}]}, stacks: {shop: [shop.yml]}, environment: {TAG: v2}}`.
        swarmlab: .swarmlab.yaml: line 1: `environment`: expected a mapping, or a list of KEY=VALUE, found the text `DB_PASSWORD=***`
          A valid file is `{nodes: {managers: 1, workers: [{name: w1, labels: {disk: ssd}}]}, stacks: {shop: [shop.yml]}, environment: {TAG: v2}}`.
        swarmlab: .swarmlab.yaml: line 1: `ignore[0]`: `local-volumes` is no kind of finding: expected one such as `local-volume`
          A valid file is `{nodes: {managers: 1, workers: [{name: w1, labels: {disk: ssd}}]}, stacks: {shop: [shop.yml]}, environment: {TAG: v2}}`.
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

#[test]
fn a_file_with_only_comments_states_nothing() {
    for text in ["", "# ignore: [open-port]\n", "---\n# Nothing yet.\n"] {
        let project = Project::of(&[(FILE, text), ("web.yml", WEB)]);
        assert_eq!(
            project.run("lint"),
            ("No mistakes in 1 stack.\n".to_owned(), Some(0))
        );
    }
}

#[test]
fn entries_without_effect_get_a_warning() {
    let settings = "\
nodes:
  managers: 1
  workers:
stacks: {a: [a/web.yml], b: [b/web.yml]}
environment: {B_TAG: v1, B_TGA: v2}
exclude: [gone, ./a/web.yml]
ignore: [outage, open-port]
";
    let tagged = "services: {web: {image: 'app:${B_TAG}'}}";
    let project = Project::of(&[(FILE, settings), ("a/web.yml", WEB), ("b/web.yml", tagged)]);

    expect![[r#"
        No mistakes in 2 stacks.
        swarmlab: warning: .swarmlab.yaml: `workers` has no value, so the swarm has no workers; write a number or a list
        swarmlab: warning: .swarmlab.yaml: `exclude` has no effect on ./a/web.yml, because the stack a lists it
        swarmlab: warning: .swarmlab.yaml: `exclude` has no effect on gone, because there is no such file or folder
        swarmlab: warning: .swarmlab.yaml: these variables have no effect, because no deployed stack file uses them: B_TGA
    "#]].assert_eq(&project.run("lint").0);
    assert!(!project.words("lint a").contains("B_T"));
}

#[test]
fn a_refused_stack_leaves_the_others_their_answer() {
    let with_port = "services: {web: {image: app, ports: ['80:80'], deploy: {replicas: 2}}}";
    let files = [
        ("a.yml", with_port),
        ("b.yml", with_port),
        ("c.yml", REFUSED),
        ("d.yml", WEB),
    ];
    let stated = "stacks: {a: [a.yml], b: [b.yml], c: [c.yml], d: [d.yml]}";

    for settings in ["", stated] {
        let project = Project::of(&[&files[..], &[(FILE, settings)]].concat());
        for command in [
            "run .",
            "explain . d_web",
            "check . --runs 4 --all",
            "maintain . --all",
        ] {
            let report = project.words(command);
            assert_eq!(project.run(command).1, Some(1), "{report}");
            assert!(
                ["Stack a, d", "d_web is", "Maintenance of"]
                    .iter()
                    .any(|it| report.contains(it)),
                "{report}"
            );
            for words in ["port '80' is already in use", "mem_limit"] {
                assert!(report.contains(words), "{command} lacks {words}: {report}");
            }
        }
    }
}

#[test]
fn a_file_that_is_named_alone_gets_a_note_with_the_stated_stack() {
    let project = Project::of(&[
        (
            FILE,
            "stacks: {live: [web.yml], db: [db.yml], both: [a.yml, db.yml]}",
        ),
        ("web.yml", WEB),
        ("a.yml", WEB),
        ("db.yml", DB),
    ]);
    let notes = |line: &str| {
        let (output, _) = project.run(line);
        let notes = output.lines().filter(|it| it.starts_with("note: "));
        notes
            .map(|it| format!("{it}\n"))
            .collect::<Vec<_>>()
            .concat()
    };

    expect![[r#"
        note: the files that you name are deployed as they are, under the guessed name web. For the stack that .swarmlab.yaml states, pass `--name live web.yml`
        note: the files that you name are deployed as they are, under the guessed name web. For the stack that .swarmlab.yaml states, pass `live=web.yml`
        note: the files that you name are deployed as they are, under the guessed name a. For the stack that .swarmlab.yaml states, pass `--name both a.yml db.yml`
    "#]].assert_eq(
        &["run web.yml", "lint web.yml", "run a.yml"]
            .map(notes)
            .concat(),
    );
    assert!(project.words("run web.yml").contains("web_web"));
    for line in [
        "run db.yml",
        "run --name live web.yml",
        "lint live=web.yml",
        "run .",
    ] {
        assert_eq!(notes(line), "", "{line}");
    }
}

#[test]
fn stated_values_are_masked_and_the_real_environment_wins() {
    let stack = "services: {web: {image: 'app:${SHOP_TAG}', command: 'serve ${SHOP_WORD}', \
                 hostname: '${SHOP_HOST}'}}";
    let settings = "environment: {SHOP_TAG: 1.10, SHOP_WORD: kumquat-marmalade}";
    let project = Project::of(&[(FILE, settings), ("shop.yml", stack)]);
    let question = [
        "run",
        ".",
        "--if",
        "docker service inspect --pretty shop_web",
    ];

    let (out, err, _) = run_in(project.0.path(), &question, &[]);
    assert!(
        out.contains("app:1.10") && out.contains("serve ${SHOP_WORD}"),
        "{out}"
    );
    assert!(
        err.contains("SHOP_HOST → export them, or state them under `environment`"),
        "{err}"
    );

    let (out, ..) = run_in(project.0.path(), &question, &[("SHOP_TAG", "2")]);
    assert!(out.contains("app:2"), "{out}");
}

#[test]
fn listed_labels_decide_whether_data_is_safe() {
    let stack = "services: {db: {image: 'redis:7', volumes: ['data:/data'], \
                 deploy: {placement: {constraints: [node.labels.disk==ssd]}}}}\nvolumes: {data: {}}\n";
    let lint_with = |count: u32| {
        let nodes =
            format!("nodes: {{managers: 1, workers: [{{count: {count}, labels: {{disk: ssd}}}}]}}");
        Project::of(&[(FILE, &nodes), ("shop.yml", stack)])
            .run("lint")
            .0
    };

    expect![[r#"
        db has one replica, so it is down while its node is.
        No mistakes in 1 stack.
        ---
        shop.yml:1: local-volume: db starts with an empty volume data if it moves to another node.
          Fix: pin db to the node that has its data.

        db has one replica, so it is down while its node is.
        1 mistake in 1 stack. `--diff` prints the fix, which was tested in a simulated swarm.
        ---
        shop.yml:1: short: db has no task, because no active node meets its constraints (node.labels.disk==ssd).
          Hint: compare the constraints with the output of `docker node inspect $(docker node ls -q)`.

        1 mistake in 1 stack. `swarmlab diagnostic KIND` explains a finding.
    "#]].assert_eq(&[1, 2, 0].map(lint_with).join("---\n"));
}

#[test]
fn lists_and_single_words_mean_what_the_long_forms_do() {
    let stack = "services: {web: {image: 'app:${TAG}', deploy: {mode: global, placement: \
                 {constraints: [node.labels.disk==ssd, engine.labels.os==a]}}}}";
    let long = "
nodes:
  managers: [{name: m, labels: {disk: ssd, spare: ''}, engine_labels: {os: a}}]
  workers: [{name: w1}, {name: w2}]
environment: {TAG: 1.10}
stacks: {shop: [a.yml]}
exclude: [old]
ignore: [one-task]";
    let short = "
nodes:
  managers: [{name: m, labels: [disk=ssd, spare], engine_labels: [os=a]}]
  workers: [w1, w2]
environment: [TAG=1.10, FROM_THE_SHELL]
stacks: {shop: a.yml}
exclude: old
ignore: one-task";

    let [long, short] = [long, short].map(|facts| {
        let project = Project::of(&[(FILE, facts), ("a.yml", stack), ("old/b.yml", REFUSED)]);
        project.run("run . --all")
    });
    assert!(long.0.contains("app:1.10") && long.1 == Some(0), "{long:?}");
    assert_eq!(short, long);
}

#[test]
fn only_the_sizes_that_no_node_states_are_fitted() {
    let large = "services: {a: {image: app, deploy: {resources: {reservations: {cpus: '6', memory: 30G}}}}}";
    let passes = |node: &str| {
        let nodes = format!("nodes: {{managers: [{node}]}}");
        Project::of(&[(FILE, &nodes), ("shop.yml", large)])
            .run("lint")
            .1
            == Some(0)
    };

    assert!(passes("{name: a}") && passes("{memory: 64GiB}") && passes("{cpus: 8}"));
    assert!(!passes("{memory: 16GiB}") && !passes("{cpus: 4}"));
}

#[test]
fn check_tries_the_loss_of_a_listed_zone() {
    let nodes = "nodes: {managers: 1, workers: [{count: 2, labels: {zone: a}}]}";
    let stack = "services: {web: {image: app, deploy: {replicas: 2, \
                 placement: {constraints: [node.role==worker]}}}}";
    let report =
        Project::of(&[(FILE, nodes), ("shop.yml", stack)]).words("check . --no-remedies --all");
    assert!(
        report.contains("every node with zone=a loses power"),
        "{report}"
    );
}
