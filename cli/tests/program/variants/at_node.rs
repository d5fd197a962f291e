//! `@NODE` in steps and in the shell.

use expect_test::expect;
use serde_json::{Value, json};

use crate::run;

const JOIN: &str = "@new docker swarm join --token $(docker swarm join-token -q worker) m1:2377";

fn scenario(lines: &[&str]) -> String {
    let steps = lines
        .iter()
        .map(|line| json!({"after": "10s", "run": line}));
    json!({
        "cluster": {
            "managers": [{"name": "m1"}, {"name": "m2"}, {"name": "m3"}],
            "workers": [
                {"name": "w1", "labels": {"zone": "a"}, "address": "10.1.0.1"},
                {"name": "w2", "labels": {"zone": "a"}},
                {"name": "new", "joined": false},
            ],
        },
        "steps": steps.collect::<Vec<_>>(),
    })
    .to_string()
}

/// Returns the text report about some steps.
fn report(lines: &[&str]) -> String {
    let (out, error, _) = run(&["run", "-"], &scenario(lines));
    out + &error
}

/// Returns what the shell prints for a line.
fn typed(line: &str) -> String {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("s.yaml");
    std::fs::write(&path, scenario(&[])).expect("a file");
    let (out, error, _) = run(&["shell", &path.to_string_lossy()], &format!("{line}\n"));
    out + &error
}

#[test]
fn a_step_asks_its_own_node_for_what_only_a_manager_can_answer() {
    let report = report(&[JOIN, "echo nodes-$(docker node ls -q | wc -l)"]);
    assert!(report.contains("nodes-6"), "{report}");

    let note = report.lines().find(|line| line.contains("no manager"));
    expect!["? assumed: these commands are meant for the node of their step, since the node after `@` is no manager: @new (docker swarm join-token ran at m1)"].assert_eq(note.expect(&report));
    assert!(typed(JOIN).contains("This node is not a swarm manager"));
}

#[test]
fn only_the_commands_that_need_a_manager_fall_back() {
    let own_name = "docker node inspect self -f '{{.Description.Hostname}}'";
    for (line, printed) in [
        ("@w1 echo $(hostname)-$(OWN)", "w1-m1"),
        ("@m2 echo $(hostname)-$(OWN)", "m2-m2"),
        ("@w1+m2 echo $(hostname)-$(OWN)", "m2-m2"),
        ("@w1 echo at-$(docker info -f '{{.Name}}')", "at-w1"),
        ("@w1 true | OWN | sed s/m/at-m/", "at-m1"),
        ("@w1 true | OWN > f; echo at-$(ssh w1 cat f)", "at-m1"),
        (
            "@w1 hostname | xargs docker node inspect -f 'is-{{.Spec.Role}}'",
            "is-worker",
        ),
        // The first program was always for the named node, with all that it runs.
        ("@w1 OWN | cat", "not a swarm manager"),
        (
            "@w1 sh -c 'echo $(docker node ls)' | cat",
            "not a swarm manager",
        ),
        ("ssh w1 'echo $(docker node ls)'", "not a swarm manager"),
    ] {
        let report = report(&[&line.replace("OWN", own_name)]);
        assert!(report.contains(printed), "{line}\n{report}");
    }
}

#[test]
fn a_file_at_the_other_node_gets_the_hint_to_use_ssh() {
    let hints = |lines: &[&str]| {
        let (out, ..) = run(&["run", "-", "--format=json"], &scenario(lines));
        let result: Value = serde_json::from_str(&out).expect(&out);
        let problems = result["problems"].as_array().expect(&out);
        assert!(!problems.is_empty(), "{lines:?}");

        let hint = problems[0]["hint"].as_str().unwrap_or("none");
        assert!(hint == "none" || report(lines).contains(hint), "{lines:?}");
        format!("{hint}\n")
    };

    let failures: [&[&str]; 8] = [
        &["echo a > f", "@w1 cat < f"],
        &["echo a > f; @w1 echo $(cat f)"],
        &["echo a > f; @w1 true | docker config create c f"],
        &["@w1 hostname > f", "cat f"],
        &["@w1 hostname | tee f", "docker config create c f"],
        // These would fail with `ssh` too.
        &["echo a > f; @w1 cat f | wc -l"],
        &["@w1 cat < f"],
        &["ssh w1 'hostname > f'", "cat f"],
    ];
    expect![[r#"
        /root/f is at m1, but `@w1` reads the files of w1; write `ssh w1` instead
        /root/f is at m1, but `@w1` reads the files of w1; write `ssh w1` instead
        /root/f is at m1, but `@w1` reads the files of w1; write `ssh w1` instead
        `@w1` has written /root/f at w1; write `ssh w1` instead to get the file at m1
        `@w1` has written /root/f at w1; write `ssh w1` instead to get the file at m1
        none
        none
        none
    "#]]
    .assert_eq(&failures.map(hints).concat());
}

#[test]
fn steps_and_the_shell_take_the_same_addresses() {
    for (address, nodes) in [
        ("w2+w1", "w2 w1"),
        ("zone=a", "w1 w2"),
        ("node.role==manager", "m1 m2 m3"),
        ("leader", "m1"),
        ("10.1.0.1", "w1"),
        ("root@w2", "w2"),
    ] {
        for line in [
            "@ADDRESS hostname | sed s/^/at-/",
            "for n in 1; do @ADDRESS sed s/^/at-/ /etc/hostname; done",
        ] {
            let line = line.replace("ADDRESS", address);
            for output in [report(&[&line]), typed(&line)] {
                let words = output.split_whitespace();
                let visited: Vec<&str> = words.filter_map(|it| it.strip_prefix("at-")).collect();
                assert_eq!(visited.join(" "), nodes, "{line}\n{output}");
            }
        }
    }
}

#[test]
fn the_highest_exit_code_of_several_nodes_counts() {
    let line = "@w1+w2 grep -q w2 /etc/hostname; echo code-$?";
    for output in [report(&[line]), typed(line)] {
        assert!(output.contains("code-1"), "{output}");
    }
}
