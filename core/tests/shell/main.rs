//! Compares the simulated shell with a real one: both run the same scripts and have to print the
//! same.

mod grammar;

use std::fmt::Write as _;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use proptest::prelude::*;
use proptest::test_runner::TestRunner;
use swarmlab_core::internal::shell::{Files, Process, ProcessStep, Shell, parse};

const EXIT_SYNTAX_ERROR: i32 = 2;

#[derive(Debug, PartialEq, Eq)]
struct ScriptResult {
    stdout: String,
    exit_code: i32,
}

/// Runs a script in the simulated shell, which finds no programs beyond its own.
fn run_simulated(text: &str) -> ScriptResult {
    let Ok(script) = parse(text) else {
        return ScriptResult {
            stdout: String::new(),
            exit_code: EXIT_SYNTAX_ERROR,
        };
    };

    let mut files = Files::default();
    let mut process = Process::new(Arc::new(script), Shell::default());
    let mut now_ns = 0;
    loop {
        match process.next(&mut files, now_ns) {
            ProcessStep::Run(call) => {
                let error = format!("{}: not found\n", call.words[0]);
                process.resume(&mut files, "", &error, 127);
            }
            ProcessStep::Sleep(ns) => now_ns += ns.expect("the scripts end"),
            ProcessStep::Watch(ns) => now_ns += ns,
            ProcessStep::Ended => break,
        }
    }

    let mut stdout = String::new();
    for (is_error, text) in process.take_printed() {
        if !is_error {
            stdout += &text;
        }
    }
    ScriptResult {
        stdout,
        exit_code: i32::from(process.shell().status),
    }
}

/// Runs a script in dash, in an empty directory of its own. Returns `None` if dash cannot be
/// started.
fn run_in_dash(text: &str) -> Option<ScriptResult> {
    static RUN_COUNT: AtomicUsize = AtomicUsize::new(0);

    let number = RUN_COUNT.fetch_add(1, Ordering::Relaxed);
    let directory = std::env::temp_dir().join(format!("shell-{}-{number}", std::process::id()));
    std::fs::create_dir(&directory).expect("a new directory");
    let output = Command::new("dash")
        .args(["-c", text])
        .current_dir(&directory)
        .env_clear()
        .env("PATH", "/usr/bin:/bin")
        .env("LC_ALL", "C.UTF-8")
        .stdin(Stdio::null())
        .output();
    std::fs::remove_dir_all(&directory).expect("the directory is there");

    let output = output.ok()?;
    Some(ScriptResult {
        stdout: String::from_utf8_lossy(&output.stdout).into_owned(),
        exit_code: output.status.code().unwrap_or(-1),
    })
}

#[expect(
    clippy::print_stderr,
    reason = "a test that compares nothing has to say so"
)]
fn has_dash() -> bool {
    let is_installed = run_in_dash("true").is_some();
    if !is_installed {
        eprintln!("dash is not installed: nothing is compared");
    }
    is_installed
}

#[test]
fn scripts_print_the_same_as_in_dash() {
    if !has_dash() {
        return;
    }

    let lines = include_str!("lines.sh").lines();
    let lines = lines.filter(|line| !line.is_empty() && !line.starts_with("# "));
    let scripts = include_str!("scripts.sh").split("\n\n");
    let mut different = String::new();
    let mut count = 0;
    for text in lines.chain(scripts) {
        count += 1;
        let real = run_in_dash(text).expect("dash is installed");
        let simulated = run_simulated(text);
        if real != simulated {
            let _ = writeln!(
                different,
                "{text}\n  dash      {real:?}\n  simulated {simulated:?}"
            );
        }
    }

    assert!(count > 250, "{count} scripts");
    assert!(different.is_empty(), "{different}");
}

/// Keep each counterexample as a line of `lines.sh`.
#[test]
fn generated_scripts_print_the_same_as_in_dash() {
    if !has_dash() {
        return;
    }

    let is_short = std::env::var_os("SWARMLAB_SHORT_TESTS").is_some();
    let mut runner = TestRunner::new(ProptestConfig {
        cases: if is_short { 300 } else { 2_000 },
        failure_persistence: None,
        ..ProptestConfig::default()
    });
    let result = runner.run(&grammar::scripts(), |text| {
        // Two shells that refuse a script agree about nothing.
        prop_assert!(parse(&text).is_ok(), "a syntax error in\n{text}");
        let real = run_in_dash(&text).expect("dash is installed");
        prop_assert_eq!(run_simulated(&text), real, "dash is right in\n{}", text);
        Ok(())
    });
    result.unwrap_or_else(|failure| panic!("{failure}"));
}

#[test]
fn prefix_operators_change_a_variable_as_in_bash() {
    let result = run_simulated("i=1; echo $((++i)) $i $((--i)) $i $((--3))");
    assert_eq!(result.stdout, "2 2 1 1 3\n");
}

/// Scripts made of tokens that are special to the shell and its programs.
fn scripts() -> impl Strategy<Value = String> {
    let tokens = [
        "a",
        " b ",
        " -n ",
        " 2 ",
        "X=",
        "$X",
        "${X%",
        "${X:-",
        "}",
        "$((",
        "))",
        "$(",
        ")",
        "(",
        "'",
        "\"",
        "\\",
        ";",
        "\n",
        " | ",
        " && ",
        " & ",
        " > f ",
        " < f ",
        " <<E\n",
        "\nE\n",
        "*",
        "[a",
        "é",
        "{1..3}",
        "grep ",
        "sed s/",
        "/",
        "awk ",
        "printf %",
        "d ",
        "cut -c",
        "tr ",
        "head ",
        "tail ",
        "sort ",
        "uniq ",
        "test ",
        "read ",
        "seq ",
        "xargs ",
        "watch ",
        "sleep ",
        "break ",
        "exit ",
        "set ",
        "shift ",
        "cd ",
        "ls ",
        "cp ",
        "mv ",
        "rm ",
        "for i in ",
        "; do ",
        "; done",
        "while ",
        "eval ",
        "sh -c ",
        "date +%",
    ];
    let token = prop::sample::select(tokens.to_vec());
    prop::collection::vec(token, 0..16).prop_map(|tokens| tokens.concat())
}

proptest! {
    #[test]
    fn no_script_makes_it_panic(text in scripts()) {
        let Ok(script) = parse(&text) else { return Ok(()) };
        let mut files = Files::default();
        let mut shell = Shell::default();
        shell.is_bash = true;
        let mut process = Process::new(Arc::new(script), shell);
        for moment in 0..50 {
            match process.next(&mut files, moment) {
                ProcessStep::Run(_) => process.resume(&mut files, "out\n", "", 0),
                ProcessStep::Sleep(_) | ProcessStep::Watch(_) => {}
                ProcessStep::Ended => break,
            }
        }
    }
}
