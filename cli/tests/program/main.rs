//! The program as people meet it: arguments in, texts and exit codes out.

mod cluster;
mod interface;
mod markdown;
mod privacy;
mod remedies;
mod search;
mod stack_files;
mod stored;
mod teaching;
mod variants;

use std::io::Write as _;
use std::process::{Command, Output, Stdio};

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

/// Returns a command for the program, without the variables that would change its output.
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

/// Returns the standard output, the standard error and the exit code of a finished program.
fn decode_output(output: Output) -> (String, String, Option<i32>) {
    let stdout = String::from_utf8(output.stdout).expect("text");
    let stderr = String::from_utf8(output.stderr).expect("text");
    (stdout, stderr, output.status.code())
}

/// Runs the program with a text on its standard input.
fn run(arguments: &[&str], input: &str) -> (String, String, Option<i32>) {
    feed(&mut program(arguments), input)
}

/// Runs a prepared command with a text on its standard input.
fn feed(command: &mut Command, input: &str) -> (String, String, Option<i32>) {
    let mut child = command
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

    decode_output(child.wait_with_output().expect("the program ends"))
}

/// Runs the program in a directory, with variables.
fn run_in(
    directory: &std::path::Path,
    arguments: &[&str],
    variables: &[(&str, &str)],
) -> (String, String, Option<i32>) {
    let output = program(arguments)
        .current_dir(directory)
        .envs(variables.iter().copied())
        .output()
        .expect("the program runs");
    decode_output(output)
}

/// Runs the program, and asserts what it prints on both streams and its exit code.
fn check(arguments: &[&str], input: &str, code: i32, expected: &Expect) {
    let (stdout, stderr, status) = run(arguments, input);
    expected.assert_eq(&format!("{stdout}{stderr}"));
    assert_eq!(status, Some(code));
}

/// Returns the number of cases for a property test that starts the program: `PROPTEST_CASES`, or
/// else `default`.
fn law_case_count(default: u32) -> u32 {
    std::env::var("PROPTEST_CASES")
        .ok()
        .and_then(|count| count.parse().ok())
        .unwrap_or(default)
}
