//! An option of any program has its effect, is refused, or is listed as without effect.

use super::console;
use crate::base::collections::BTreeSet;
use crate::run::console::commands::table;
use crate::shell::{OptionTable, PROGRAMS};

/// The programs with their options. Docker has a reader and tests of its own.
fn tables() -> Vec<(String, OptionTable)> {
    let programs = PROGRAMS.iter().filter(|it| it.name != "docker");
    let programs = programs.map(|it| (it.name.to_owned(), it.options));
    let own = table::listed().map(|it| (it.name(), it.options));
    programs.chain(own.filter(|it| it.0 != "docker")).collect()
}

#[test]
fn every_program_refuses_an_unknown_option() {
    // POSIX gives these no options to refuse.
    let takes_any = [":", "[", "echo", "false", "test", "true"];
    let mut console = console();
    console.type_line("docker run -d --name box nginx");
    for (name, _) in tables() {
        if takes_any.contains(&&*name) {
            continue;
        }
        for option in ["-Z", "--unheard-of"] {
            let mut lines = vec![format!("{name} {option} a")];
            if crate::shell::find(&name).is_some() {
                lines.push(format!("docker exec box sh -c '{name} {option} a'"));
            }
            for line in lines {
                let answer = console.type_line(&line);
                assert_ne!(answer.exit_code, 0, "{line}");
                let refusal = format!("{option} is not simulated");
                assert!(answer.text.contains(&refusal), "{line}: {}", answer.text);
            }
        }
    }
}

#[test]
fn the_manual_lists_the_options_without_effect() {
    let page = include_str!("../../../../../docs/reference/ignored.md");
    let section = page.split("\n## ").find(|it| it.starts_with("Options"));
    let codes = |cell: &'static str| cell.split('`').skip(1).step_by(2);
    let mut listed = BTreeSet::new();
    for row in section.expect("a section").lines() {
        if let ["", programs, options, ..] = row.split('|').collect::<Vec<_>>()[..] {
            for program in codes(programs) {
                listed.extend(codes(options).map(|option| format!("{program} {option}")));
            }
        }
    }
    let mut ignored = BTreeSet::new();
    for (name, table) in tables() {
        ignored.extend(table.ignored().map(|option| format!("{name} {option}")));
    }
    assert_eq!(listed, ignored);
}

#[test]
fn options_are_the_same_however_they_are_written() {
    let mut console = console();
    console.type_line("docker run -d --name box -p 80:80 nginx; tick 1s");
    for lines in [
        [
            "ping -q -c 1 -W 1 worker1 | head -4",
            "ping worker1 -qc1 -W1 | head -n4",
        ],
        [
            "wget -q -O - -T 1 localhost",
            "wget --quiet --output-document - --timeout=1 localhost",
        ],
        ["nc -z -v -w 1 localhost 80", "nc -zvw1 -- localhost 80"],
        [
            "curl -s localhost",
            "curl -so /dev/null localhost localhost",
        ],
        ["A=b printenv A", "sudo -E A=b printenv A"],
    ] {
        let [first, second] = lines.map(|line| console.type_line(line));
        assert_eq!((first.exit_code, second.exit_code), (0, 0), "{lines:?}");
        assert_eq!(first.text, second.text, "{lines:?}");
        assert!(!first.text.is_empty(), "{lines:?}");
    }
    for line in [
        "sort -k1.2",
        "awk -F '[ab]' 1",
        "grep -m x a",
        "wget a b",
        "uniq a b",
        "kill -9 web.1",
        "docker compose up -d --wait",
        "ssh -L 80:a:80 worker1",
    ] {
        let text = console.type_line(line).text;
        assert!(text.contains("is not simulated"), "{line}: {text}");
    }
}
