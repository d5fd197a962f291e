//! What the program says of itself: helps, mistakes in arguments, pages, completions.

use std::fmt::Write as _;

use expect_test::{expect, expect_file};

use crate::{check, run, run_in};

/// All commands.
pub(crate) const COMMANDS: [&str; 21] = [
    "run",
    "shell",
    "serve",
    "playground",
    "explain",
    "check",
    "sweep",
    "merge",
    "compare",
    "plan",
    "maintain",
    "size",
    "import",
    "learn",
    "lesson",
    "mark",
    "example",
    "diagnostic",
    "schema",
    "completions",
    "man",
];

#[test]
fn helps() {
    let mut all = String::new();
    let mut add = |arguments: &[&str]| {
        let (stdout, stderr, code) = run(arguments, "");
        assert_eq!((code, stderr.as_str()), (Some(0), ""));
        let _ = writeln!(all, "$ swarmlab {}", arguments.join(" "));
        // Clap indents empty lines.
        for line in stdout.lines() {
            all.push_str(line.trim_end());
            all.push('\n');
        }
        all.push('\n');
    };
    add(&["-h"]);
    add(&["--help"]);
    for command in COMMANDS {
        add(&[command, "--help"]);
    }
    add(&["lesson", "test", "--help"]);
    expect_file!["../expected/help.txt"].assert_eq(&all);
}

#[test]
fn each_help_ends_its_options_with_the_general_ones_and_has_few_examples() {
    for command in COMMANDS {
        let (help, _, _) = run(&[command, "--help"], "");
        let (_, general) = help.split_once("\nGeneral:\n").expect(command);
        let is_option = |line: &&str| line.starts_with("  -") || line.starts_with("      --");
        let options: Vec<&str> = general.lines().filter(is_option).collect();
        assert!(
            options.len() <= 5 && options.last() == Some(&"  -h, --help"),
            "{command}: {options:?}"
        );

        let example_count = help.matches(&format!("\n  swarmlab {command}")).count();
        assert!(example_count <= 5, "{command}: {example_count} examples");
    }
}

#[test]
fn mistakes_in_arguments() {
    let mut all = String::new();
    for arguments in [
        &["rnu"][..],
        &["Cargo.toml"],
        &["run"],
        &["run", "--seed", "many", "-"],
        &["run", "--until", "soon", "-"],
        &["run", "--formt", "json", "-"],
        &["explain", "-"],
        &["explain", "-", "web.1", "--at", "yesterday"],
        &["sweep", "-"],
        &["sweep", "-", "--vary", "REPLICAS"],
        &["sweep", "-", "--vary", "N=1..200", "--vary", "M=1..200"],
        &["shell", "--nodes", "three"],
        &["shell", "--nodes", "0+1"],
        &["serve", "--listen", "localhost"],
        &["completions", "cmd"],
        &["man", "rum"],
        &["diagnostic", "E9999"],
        &["example", "drain-and-retur"],
        &["import", "first-cluster"],
    ] {
        let (stdout, stderr, code) = run(arguments, "");
        assert_eq!((code, stdout.as_str()), (Some(2), ""), "{arguments:?}");
        let _ = writeln!(all, "$ swarmlab {}\n{stderr}", arguments.join(" "));
    }
    expect_file!["../expected/mistakes.txt"].assert_eq(&all);
}

#[test]
fn without_arguments_it_helps_and_fails() {
    let (stdout, stderr, code) = run(&[], "");
    assert_eq!((code, stdout.as_str()), (Some(2), ""));
    assert!(
        stderr.contains("To start, run `swarmlab shell`"),
        "{stderr}"
    );
}

#[test]
fn pages_and_completions() {
    let (page, _, code) = run(&["man"], "");
    assert!(code == Some(0) && page.contains("Exit codes"), "{page}");
    for command in COMMANDS {
        let (page, _, code) = run(&["man", command], "");
        assert!(
            code == Some(0) && page.contains(&format!("swarmlab\\-{command}")),
            "{page}"
        );
    }
    for shell in ["bash", "zsh", "fish", "elvish", "powershell"] {
        let (script, _, code) = run(&["completions", shell], "");
        assert_eq!(code, Some(0));
        assert!(script.contains("COMPLETE"), "{shell}: {script}");
    }
}

#[test]
fn examples_can_be_played() {
    let (list, _, code) = run(&["example"], "");
    assert_eq!(code, Some(0));
    let first = list.lines().find(|line| line.starts_with("first-cluster"));
    assert!(
        first.is_some_and(|line| line.ends_with("First cluster")),
        "{list}"
    );
    let (text, _, code) = run(&["example", "first-cluster"], "");
    assert_eq!(code, Some(0));
    let (told, _, code) = run(&["run", "-"], &text);
    assert!(
        code == Some(0) && told.starts_with("First cluster"),
        "{told}"
    );
}

#[test]
fn the_schema_is_an_object() {
    let (schema, _, code) = run(&["schema"], "");
    assert_eq!(code, Some(0));
    let schema: serde_json::Value = serde_json::from_str(&schema).expect("an object");
    assert!(schema["properties"]["steps"].is_object());
}

#[test]
fn files_that_are_no_scenarios() {
    check(
        &["run", "-"],
        "",
        2,
        &expect![[r#"
        -:1:1: error[E0010]: the file is empty
          |
        1 |
          | ^
    "#]],
    );
    check(
        &["run", "-"],
        "- 1\n- 2\n",
        2,
        &expect![[r#"
        -:1:1: error[E0005]: expected a mapping, found a list
          |
        1 | - 1
          | ^^^
    "#]],
    );
    check(
        &["run", "-"],
        "cluster: [\n",
        2,
        &expect![[r#"
        -:2:1: error[E0001]: this is not YAML: while parsing a node, did not find expected node content
          |
        2 |
          | ^
    "#]],
    );
    check(
        &["run", "."],
        "",
        2,
        &expect![[r#"
            swarmlab: .: this directory has no stack file: expected a .yml or .yaml file with `services`, at most 3 folders down
        "#]],
    );
}

/// The shell asks the program, which knows examples, lessons and the tasks of a scenario.
#[test]
fn arguments_are_completed() {
    let scenario = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../scenarios/drain-and-return.yaml"
    );
    for (words, expected) in [
        (&["example", "drain-and"][..], "drain-and-return"),
        (&["learn", "one-o"], "one-on-each\none-of-them-dies"),
        (
            &["explain", scenario, "web."],
            "web.1\nweb.2\nweb.3\nweb.4\nweb.5\nweb.6\nweb.7\nweb.8",
        ),
    ] {
        let index = words.len().to_string();
        let asked = [
            ("COMPLETE", "bash"),
            ("_CLAP_IFS", "\n"),
            ("_CLAP_COMPLETE_INDEX", &index),
            ("_CLAP_COMPLETE_COMP_TYPE", "9"),
            ("_CLAP_COMPLETE_SPACE", "true"),
        ];
        let arguments = [&["--", "swarmlab"], words].concat();
        let here = std::path::Path::new(env!("CARGO_MANIFEST_DIR"));
        let (found, error, code) = run_in(here, &arguments, &asked);
        assert_eq!(
            (found.as_str(), error.as_str(), code),
            (expected, "", Some(0))
        );
    }
}
