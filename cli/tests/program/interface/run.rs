//! `swarmlab run`: what it prints while it goes on, and how it ends.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use expect_test::expect;

use crate::{SCENARIO, program, run};

/// A run without an end that anybody would wait for.
const ENDLESS: &str = "\
cluster: {managers: 1}
images: {bad: {exits: {code: 1, after: 1s}}}
until: 1000000h
steps: [{run: docker service create -d --name web bad}]
";

/// A file that goes away with the test.
struct File(std::path::PathBuf);

impl File {
    fn new(name: &str, text: &str) -> Self {
        let path = std::env::temp_dir().join(format!("swarmlab-{}-{name}", std::process::id()));
        std::fs::write(&path, text).expect("a file");
        Self(path)
    }

    fn path(&self) -> &str {
        self.0.to_str().expect("a path in UTF-8")
    }
}

impl Drop for File {
    fn drop(&mut self) {
        let _ = std::fs::remove_file(&self.0);
    }
}

#[test]
fn records_are_streamed_until_the_reader_closes_the_pipe() {
    let file = File::new("endless.yaml", ENDLESS);
    for format in ["text", "jsonl"] {
        let mut child = program(&["run", "--format", format, file.path(), "--show=repeats"])
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the program starts");
        let mut lines = BufReader::new(child.stdout.take().expect("an output")).lines();
        let told = lines.by_ref().take(50).filter_map(Result::ok).count();
        assert_eq!(told, 50);
        // The reader goes away.
        drop(lines);
        let output = child.wait_with_output().expect("the program ends");
        assert_eq!(output.status.code(), Some(141));
        assert_eq!(String::from_utf8_lossy(&output.stderr), "");
    }
}

#[test]
fn services_whose_users_missed_something() {
    let update = "\
cluster: {managers: 1, workers: 2}
steps:
- run: docker service create -d --name web --replicas 3 app:1
- run: docker service create -d --name calm app:1
- {at: 10s, run: docker service update -d --image app:2 web}
";
    let (stdout, ..) = run(&["run", "-"], update);
    let told: Vec<&str> = stdout
        .lines()
        .filter(|line| line.starts_with("! "))
        .collect();
    expect![[r#"
        ! web had 2/3 replicas available for 600ms because web was updated at 10s
        ! web lacked replicas for 1.8s in total, with 2/3 available at worst"#]]
    .assert_eq(&told.join("\n"));
    let (stdout, ..) = run(&["run", "--show", "availability", "-"], update);
    let chart = stdout.split_once("\nweb\n").expect("a chart").1;
    let chart = chart.split("\n\n").next().unwrap_or_default();
    expect![[r#"
           0.000s  0 of 3    □□□
           1.000s  3 of 3    ■■■
          11.400s  2 of 3    ■■□
          12.000s  3 of 3    ■■■
          13.500s  2 of 3    ■■□
          14.100s  3 of 3    ■■■
          15.600s  2 of 3    ■■□
          16.200s  3 of 3    ■■■
        calm
           0.000s  0 of 1    □
           1.000s  1 of 1    ■"#]]
    .assert_eq(chart);
    let (stdout, ..) = run(&["run", "--format", "json", "-"], update);
    let result: serde_json::Value = serde_json::from_str(&stdout).expect("one object");
    let web = &result["services"][0];
    assert_eq!(web["lowest"]["running"], 2);
    assert_eq!(web["series"][1]["running"], 3);
    assert_eq!(result["services"][1]["lowest"], serde_json::Value::Null);
}

#[test]
fn an_update_that_never_ends_is_told() {
    let update = "\
cluster: {managers: 1, workers: 2}
steps:
- run: docker service create -d --name web --replicas 2 app:1
- {at: 10s, run: docker service update --constraint-add node.labels.disk==ssd web}
";
    let (stdout, ..) = run(&["run", "--quiet", "-"], update);
    expect![[r#"
        Untitled  -
        ! web has 1 of 2 tasks running
        ! the update of web is stuck because the scheduler answered "no suitable node (scheduling constraints not satisfied on 3 nodes)" for web.1 at 10s
        ! web: its update waits for web.1: no suitable node (scheduling constraints not satisfied on 3 nodes)
            → Not tested: label manager1 disk=ssd, or label worker1 disk=ssd.
        ! manager1: `docker service update --constraint-add node.labels.disk==ssd web` has not returned
            → Ctrl-C stops waiting; what the command has started continues
        ? assumed: these images start within a second and keep running: app:1
            → `images.NAME` with `size`, `warm_up` or `exits`
        ended at 11.650s: the swarm is idle
        fingerprint b10568b7d2e8b0ed  → swarmlab run - --seed 1
    "#]].assert_eq(&stdout);
    let (stdout, ..) = run(&["run", "--format", "json", "-"], update);
    let result: serde_json::Value = serde_json::from_str(&stdout).expect("one object");
    let kinds = result["stalls"].as_array().expect("a list").iter();
    let kinds: Vec<_> = kinds.map(|stall| stall["kind"].clone()).collect();
    assert_eq!(kinds, ["update", "line"]);
}

#[test]
fn a_file_without_variants_does_not_stop_the_replay_of_the_next() {
    let arguments = [
        "run",
        "--quiet",
        "--replay",
        "5 managers",
        "-",
        "what-if-two-managers-fail",
    ];
    let (stdout, stderr, code) = run(&arguments, SCENARIO);

    assert_eq!(code, Some(2));
    assert!(stderr.contains("--replay is for variants"), "{stderr}");
    assert!(
        stdout.contains("2 files: 1 as expected, 1 that cannot be simulated"),
        "{stdout}"
    );
}

#[test]
fn a_replay_of_what_if_says_why_the_scenario_cannot_start() {
    let scenario = "cluster: {managers: 1}\nsteps: [{run: echo (}]";
    let (_, plain_error, _) = run(&["run", "-"], scenario);
    let (_, replay_error, code) = run(&["run", "--what-if", "--replay", "1", "-"], scenario);

    assert_eq!(code, Some(2));
    assert!(replay_error.contains("cannot be read"), "{replay_error}");
    assert_eq!(replay_error, plain_error);
}

#[test]
fn several_files() {
    let good = File::new("good.yaml", "title: Good\ncluster: {managers: 1}\n");
    let bad = File::new("bad.yaml", "cluster: {mangers: 1}\n");
    let files = [
        "run",
        "--quiet",
        good.path(),
        bad.path(),
        "nowhere.yaml",
        "-",
    ];
    let (stdout, stderr, code) = run(&files, SCENARIO);
    assert_eq!(code, Some(2));
    assert!(stderr.contains("did you mean `managers`?"), "{stderr}");
    assert!(stderr.contains("nowhere.yaml: "), "{stderr}");
    let stdout = stdout.replace(good.path(), "good.yaml");
    expect![[r#"
        Good  good.yaml
        ended at 0.250s: the swarm is idle
        fingerprint 93d6479505126ec3  → swarmlab run good.yaml --seed 1

        Two tasks  -
        ✗ line 8: worker1: tasks 5: seen tasks 1
            It has one.
        ? assumed: these images start within a second and keep running: app:latest
            → `images.NAME` with `size`, `warm_up` or `exits`
        ✗ 1 of 2 expectations fail
        ended at 5.000s: the swarm is idle
        fingerprint fc413b03ebf74a41  → swarmlab run - --seed 1

        4 files: 1 as expected, 1 that fail, 2 that cannot be simulated
    "#]]
    .assert_eq(&stdout);
}

#[test]
fn variables_about_colour() {
    let is_coloured = |arguments: &[&str], variables: &[(&str, &str)]| {
        let file = File::new(&format!("colour-{}.yaml", variables.len()), SCENARIO);
        let output = program(&["run", file.path()])
            .args(arguments)
            .envs(variables.iter().copied())
            .output()
            .expect("the program runs");
        output.stdout.contains(&0x1b)
    };
    assert!(is_coloured(&[], &[("CLICOLOR_FORCE", "1")]));
    assert!(!is_coloured(
        &[],
        &[("CLICOLOR_FORCE", "1"), ("NO_COLOR", "1")]
    ));
    assert!(!is_coloured(
        &["--color", "never"],
        &[("CLICOLOR_FORCE", "1")]
    ));
    assert!(is_coloured(&["--color", "always"], &[("NO_COLOR", "1")]));
}

/// Titles, notes and names come from files that others wrote.
#[test]
fn control_codes_in_texts_of_users_are_shown_and_not_obeyed() {
    let text = "\
title: \"Good\\e]0;owned\\a \\e[35mred\"
description: \"two\\e[2J lines\\u202e\"
cluster: {managers: [{name: \"m\\e[35m1\"}], workers: 1}
steps:
- {run: \"docker node update --label-add 'zone=\\e[5mx' worker1\", note: \"see\\e[1A\"}
- run: \"docker service create -d --name web --label 'x=\\e[5my' --replicas 2 --reserve-cpu 9 nginx\"
expect:
- {service: web, running: 1, at: end, why: \"be\\u0007cause\"}
";
    for arguments in [
        &["run", "-"][..],
        &["run", "--quiet", "-"],
        &["run", "--show", "availability", "--show", "raft", "-"],
        &["check", "--runs", "4", "-"],
        &["explain", "-", "web.1"],
        &["sweep", "-", "--seeds", "2"],
    ] {
        for color in ["never", "always"] {
            let arguments = [&["--color", color], arguments].concat();
            let (stdout, ..) = run(&arguments, text);
            assert!(!stdout.is_empty(), "{arguments:?}");
            let plain = own_colors_removed(&stdout);
            let control = plain.find(|letter: char| letter.is_control() && letter != '\n');
            assert_eq!(control, None, "{arguments:?}: {plain:?}");
            assert!(!plain.contains('\u{202e}'), "{arguments:?}");
        }
    }
    let (stdout, ..) = run(&["--color", "always", "run", "--quiet", "-"], text);
    assert!(stdout.contains("\u{1b}[1mGood\\u001b]0;owned\\u0007 \\u001b[35mred"));
    // JSON holds the same text.
    let (stdout, ..) = run(&["run", "--format", "json", "-"], text);
    let result: serde_json::Value = serde_json::from_str(&stdout).expect("JSON");
    assert_eq!(result["title"], "Good\u{1b}]0;owned\u{7} \u{1b}[35mred");
}

#[test]
fn control_codes_in_complaints_are_shown_and_not_obeyed() {
    let evil = "\u{1b}[2J\u{7}\u{9b}5m\u{202e}";
    let unknown_key = format!("cluster: {{managers: 1}}\n\"ti{evil}tle\": x\n");
    let unknown_node = "\
cluster: {managers: 1}
steps: [{at: 1s, crash: \"no\\e[2J\\u202ede\"}]
";
    let file = format!("no{evil}thing.yaml");
    for (arguments, input) in [
        (&["run", "-"][..], unknown_key.as_str()),
        (&["run", "-"], unknown_node),
        (&["check", &file], ""),
        (&["plan", &file], ""),
        (&["import", &file], ""),
        (&["explain", "-", evil], "cluster: {managers: 1}"),
        (&["example", evil], ""),
        (&["diagnostic", evil], ""),
        (&["man", evil], ""),
        (
            &["run", "-", "--set", &format!("cluster.managers={evil}")],
            "",
        ),
    ] {
        let (_, stderr, code) = run(arguments, input);
        assert_eq!(code, Some(2), "{arguments:?}");
        let plain = own_colors_removed(&stderr);
        let is_obeyed =
            |letter: char| (letter.is_control() && letter != '\n') || letter == '\u{202e}';
        assert_eq!(plain.find(is_obeyed), None, "{arguments:?}: {plain:?}");
    }
}

/// The text without the codes for colours that the program writes.
fn own_colors_removed(text: &str) -> String {
    let mut plain = text.to_owned();
    for code in ["0", "1", "2", "31", "32", "33", "34", "36"] {
        plain = plain.replace(&format!("\u{1b}[{code}m"), "");
    }
    plain
}

#[test]
fn the_path_of_a_count_sets_that_count_and_is_a_total_elsewhere() {
    for (counts, setting, total) in [
        ("workers: 3", "cluster.workers=3", 6),
        ("workers: 3", "cluster.workers=1", 4),
        ("workers: 3", "workers=3", 4),
        ("managers: 2", "cluster.managers=2", 5),
        ("managers: 2", "cluster.workers=3", 6),
    ] {
        let text = format!(
            "cluster: {{nodes: [{{name: m, role: manager}}, {{name: db, count: 2}}], {counts}}}
expect: [{{at: 1s, output_of: docker node ls -q | wc -l, equals: '{total}'}}]"
        );
        let (out, err, code) = run(&["run", "-", "--set", setting], &text);
        assert_eq!(code, Some(0), "{counts} with {setting}: {out}{err}");
    }
}

#[test]
fn failed_expectations_on_one_line_have_their_own_texts() {
    let scenario = "cluster: {managers: 1}
steps: [{run: docker service create --name web nginx}]
expect: [{at: 20s, service: web, running: 2}, {at: 20s, service: web, running: 3}]";

    let (out, ..) = run(&["run", "-", "--format", "github"], scenario);
    assert!(out.contains("web: running 3: seen running 1"), "{out}");
}

#[test]
fn a_removed_node_keeps_its_name_among_those_that_answered() {
    let scenario = "cluster: {managers: 1, workers: 1}
traffic: [{to: 8080, nodes: [manager1], rate: 2, from: 5s, until: 30s}]
steps:
  - run: docker service create -d --name web --replicas 2 -p 8080:80 nginx
  - {at: 10s, run: docker node rm --force worker1}";

    let (out, ..) = run(&["run", "-"], scenario);
    assert!(out.contains("on worker1 answered"), "{out}");
}
