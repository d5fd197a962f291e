//! The program as people meet it: arguments in, texts and exit codes out.

mod cluster;
mod interface;
mod markdown;
mod privacy;
mod remedies;
mod search;
mod stack_files;
mod teaching;
mod variants;

use std::io::Write as _;
use std::process::{Command, Stdio};

use expect_test::Expect;

const SCENARIO: &str = "\
title: Two tasks
cluster: {managers: 1, workers: 1}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 2 app}
- {at: 5s, run: docker service ls}
expect:
- {at: 4s, service: web, running: 2}
- {at: end, node: worker1, tasks: 5, why: It has one.}
";

/// The program, in an environment that says nothing.
fn program(arguments: &[&str]) -> Command {
    let mut program = Command::new(env!("CARGO_BIN_EXE_swarmlab"));
    program.args(arguments);
    // Keep tests away from the developer's own shell history and lesson progress.
    program.env("XDG_STATE_HOME", env!("CARGO_TARGET_TMPDIR"));
    for variable in [
        "SWARMLAB_SEED",
        "GITHUB_WORKSPACE",
        "NO_COLOR",
        "CLICOLOR",
        "CLICOLOR_FORCE",
        "COLUMNS",
    ] {
        program.env_remove(variable);
    }
    program
}

/// Runs the program with a text on its standard input.
fn run(arguments: &[&str], input: &str) -> (String, String, Option<i32>) {
    let mut child = program(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");
    // A program that does not read its input has closed it: not a failure.
    let _ = child
        .stdin
        .take()
        .expect("an input")
        .write_all(input.as_bytes());
    let output = child.wait_with_output().expect("the program ends");
    let text = |bytes| String::from_utf8(bytes).expect("text");
    (
        text(output.stdout),
        text(output.stderr),
        output.status.code(),
    )
}

/// Runs the program in a directory, with variables.
fn run_in(
    directory: &std::path::Path,
    arguments: &[&str],
    variables: &[(&str, &str)],
) -> (String, String, Option<i32>) {
    let mut program = program(arguments);
    program
        .current_dir(directory)
        .envs(variables.iter().copied());
    let output = program.output().expect("the program runs");
    let text = |bytes| String::from_utf8(bytes).expect("text");
    (
        text(output.stdout),
        text(output.stderr),
        output.status.code(),
    )
}

fn check(arguments: &[&str], input: &str, code: i32, expected: &Expect) {
    let (stdout, stderr, status) = run(arguments, input);
    expected.assert_eq(&format!("{stdout}{stderr}"));
    assert_eq!(status, Some(code));
}

/// How many cases a law gets whose cases start the program. `PROPTEST_CASES` asks for more.
fn law_case_count(usual: u32) -> u32 {
    let asked = std::env::var("PROPTEST_CASES").ok();
    asked.and_then(|it| it.parse().ok()).unwrap_or(usual)
}
