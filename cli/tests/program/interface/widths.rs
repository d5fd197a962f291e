//! Texts are padded and wrapped by the cells of a terminal, of which a Korean letter takes two.

use crate::{feed, program};

const SCENARIO: &str = "\
title: 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼 일꾼
cluster:
  managers: [{name: 관리자}, {name: m2}, {name: m3}]
  workers: [{name: 일꾼}]
steps:
- {at: 1s, run: docker service create -d --name web --replicas 4 nginx}
";

/// Replaces each Korean name with Latin letters that take as many cells, and that sort alike.
fn latin(text: &str) -> String {
    text.replace("관리자", "yyyyyy").replace("일꾼", "zzzz")
}

/// Asserts that Korean names stand where Latin names of the same width would stand.
fn assert_same_layout(arguments: &[&str], lines: &str) {
    let folder = tempfile::tempdir().expect("a directory");
    let output_with = |rename: fn(&str) -> String| {
        std::fs::write(folder.path().join("a.yaml"), rename(SCENARIO)).expect("a file");
        let mut command = program(&[]);
        command.args(arguments.iter().map(|it| rename(it)));

        let (stdout, stderr, code) = feed(command.current_dir(folder.path()), lines);
        assert_eq!(code, Some(0), "{stdout}{stderr}");
        stdout
    };

    let korean = output_with(str::to_owned);
    assert!(korean.contains("관리자"), "{korean}");
    assert_eq!(latin(&korean), output_with(latin));
}

#[test]
fn korean_names_do_not_shift_the_tables_of_an_experiment() {
    let arguments = [
        "run",
        "a.yaml",
        "--seeds",
        "0",
        "--if",
        "crash 일꾼",
        "--if",
        "crash 관리자",
    ];
    assert_same_layout(&arguments, "");
}

#[test]
fn korean_names_do_not_shift_the_tables_of_the_shell() {
    assert_same_layout(
        &["shell", "a.yaml"],
        "tick 10s\nstatus\nraft\nexplain web.1\nexplain web\n",
    );
}

#[test]
fn a_table_of_docker_counts_characters_as_docker_does() {
    let scenario = "cluster: {managers: [{name: 관리자}]}\nsteps:\n\
        - {at: 1s, run: \"docker node ls --format 'table {{.Hostname}}\\\\t{{.Status}}'\"}\n";
    let (stdout, ..) = feed(&mut program(&["run", "-"]), scenario);
    assert!(stdout.contains("HOSTNAME   STATUS"), "{stdout}");
    assert!(stdout.contains("관리자        Ready"), "{stdout}");
}
