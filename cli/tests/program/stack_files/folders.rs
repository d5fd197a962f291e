//! No stack file of a folder is left out unseen.

use std::collections::BTreeMap;

use proptest::prelude::*;
use serde_json::Value;

use crate::run_in;
use crate::stack_files::projects::{COMMANDS, DB, Project, WEB};

/// What a generated stack file is like.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FileState {
    Sound,
    /// It ends with these bytes.
    Spoiled(&'static [u8]),
    BrokenUtf16,
    Utf32,
    Large,
}

fn folders() -> impl Strategy<Value = BTreeMap<String, FileState>> {
    let path = r"(a/|b/|a/c/)?(compose|docker-compose|stack|shop)(\.prod|\.dev)?\.(ya?ml|YML)";
    let state = prop_oneof![
        9 => Just(FileState::Sound),
        1 => Just(FileState::Spoiled(b"# f\xfcr die Kasse\n")),
        1 => Just(FileState::Spoiled(b"# \xb0\xe1\xc1\xa6\n")),
        1 => Just(FileState::BrokenUtf16),
        1 => Just(FileState::Utf32),
        1 => Just(FileState::Large),
    ];
    prop::collection::btree_map(path, state, 1..5)
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        ..ProptestConfig::with_cases(crate::law_case_count(24))
    })]

    #[test]
    fn each_stack_file_of_a_folder_is_deployed_or_named(files in folders()) {
        let project = Project::of(&[("sound.yml", WEB), ("a/c/x", ""), ("b/x", "")]);
        for (index, (path, state)) in files.iter().enumerate() {
            let text = format!("services:\n  marker{index}: {{image: nginx}}\n").into_bytes();
            let bytes = match state {
                FileState::Sound => text,
                FileState::Spoiled(end) => [&text[..], end].concat(),
                FileState::BrokenUtf16 => text.iter().flat_map(|it| [*it, 0]).chain([0, 0xd8]).collect(),
                FileState::Utf32 => text.iter().flat_map(|it| [*it, 0, 0, 0]).collect(),
                FileState::Large => [text, vec![b'#'; 1 << 20]].concat(),
            };
            std::fs::write(project.0.path().join(path), bytes).expect("a file");
        }
        let (out, _, code) = run_in(project.0.path(), &["plan", ".", "--no-remedies", "--format=json"], &[]);
        let result: Value = serde_json::from_str(&out).expect(&out);
        let named = format!("{}{}", result["verdict"]["assumed"], result["verdict"]["failed"]);
        for (index, path) in files.keys().enumerate() {
            let is_deployed = out.contains(&format!("_marker{index}"));
            prop_assert_ne!(is_deployed, named.contains(&format!("\"{path}")), "{}: {}", path, named);
        }
        let is_sound = files.values().all(|it| *it == FileState::Sound);
        prop_assert_eq!(code, Some(i32::from(!is_sound)));
    }
}

#[test]
fn a_stack_file_that_cannot_be_read_fails_every_command() {
    let project = Project::of(&[("web/compose.yml", WEB), ("db/x", "")]);
    let write = |name: &str, text: &str| {
        let bytes = [text.as_bytes(), b"# f\xfcr\n"].concat();
        std::fs::write(project.0.path().join(name), bytes).expect("a file");
    };
    write("web/prometheus.yml", "global: {}\n");
    assert_eq!(project.run("plan .").1, Some(0));
    write("db/compose.yml", DB);
    let why = "db/compose.yml is left out, because it cannot be read: line 6 is not text in UTF-8";
    for command in COMMANDS {
        let line = format!("{command} .");
        assert_eq!(project.run(&line).1, Some(1), "{line}");
        assert!(project.words(&line).contains(why), "{line}");
    }
    assert!(project.words("plan db").contains(why));
    assert!(project.answer("plan .").contains("Without 1 of 2 stacks"));
}

#[test]
fn a_file_with_the_name_of_a_stack_is_never_passed_over() {
    for (text, code) in [("include: [other.yml]", 0), ("{\"services\": {", 1)] {
        let project = Project::of(&[("shop.yml", WEB), ("db/compose.yml", text)]);
        let (out, exit) = project.run("plan . --all");
        assert!(out.contains("db/compose.yml"), "{out}");
        assert_eq!(exit, Some(code), "{out}");
    }
}

#[cfg(unix)]
#[test]
fn a_link_fails_a_folder_only_if_it_may_hide_a_stack() {
    for (name, target, code) in [
        ("same.yml", "shop.yml", 0),
        ("more", "../other", 0),
        ("db.yml", "../other/db.yml", 1),
        ("gone.yml", "nowhere", 1),
    ] {
        let project = Project::of(&[("all/shop.yml", WEB), ("other/db.yml", DB)]);
        let link = format!("all/{name}");
        std::os::unix::fs::symlink(target, project.0.path().join(&link)).expect("a link");
        let (out, exit) = project.run("plan all --all");
        assert!(out.contains(&link), "{out}");
        assert_eq!(exit, Some(code), "{out}");
    }
}

#[test]
fn the_names_of_a_stack_count_in_the_order_of_compose() {
    let names = [
        "stack.yml",
        "compose.yaml",
        "compose.yml",
        "docker-compose.yml",
        "docker-compose.yaml",
        "compose.dev.yml",
    ];
    for pair in names.windows(2) {
        let project = Project::of(&[(pair[0], WEB), (pair[1], DB)]);
        let out = project.words("plan . --name shop --no-remedies");
        assert!(out.contains("shop_web"), "{pair:?}: {out}");
    }
}

#[cfg(unix)]
#[test]
fn the_name_of_a_folder_is_never_read_as_syntax() {
    for folder in ["Acme, Inc", "the \"new\" one's"] {
        let project = Project::of(&[(&format!("{folder}/{folder}/shop.yml"), WEB)]);
        for command in COMMANDS {
            let words: Vec<&str> = command.split(' ').chain(["."]).collect();
            let (out, err, code) = run_in(&project.0.path().join(folder), &words, &[]);
            let plain = Project::of(&[("shop.yml", WEB)]).run(&words.join(" "));
            assert_eq!(code, plain.1, "{command}: {out}{err}");
        }
    }
}

#[test]
fn a_file_that_resembles_a_stack_is_named() {
    for (text, code) in [
        ("version: '3'\nservice: {a: {image: a}}", 0),
        ("a: 1\n---\nservices: {a: {image: a}}", 0),
        ("\"services\":\n  a: {image: a}\n\t[:", 1),
    ] {
        let (out, exit) = Project::of(&[("shop.yml", WEB), ("app.yml", text)]).run("plan . --all");
        assert!(
            out.contains("app.yml") && exit == Some(code),
            "{text}: {out}"
        );
    }
}

#[test]
fn a_conflict_between_stacks_leaves_no_file_unnamed() {
    let published = "services: {w: {image: nginx, ports: ['80:80']}}";
    let project = Project::of(&[
        ("a.yml", published),
        ("b.yml", published),
        ("bad.yml", "services: {w: {image: [x]}}"),
        ("z.yml", WEB),
        ("1/2/3/4/5/stack.yml", WEB),
    ]);
    let out = project.words("plan .");
    for part in [
        "z.yml was not deployed, because docker refused the stack b before it",
        "bad.yml is left out",
        "1/2/3/4",
    ] {
        assert!(out.contains(part), "{part}: {out}");
    }
}

#[test]
fn a_task_without_a_spare_node_is_reported_under_its_own_stack() {
    let large = "services: {w: {image: nginx, deploy: {resources: {reservations: {memory: 5G}}, placement: {constraints: [node.role==worker]}}}}";
    let project = Project::of(&[("a.yml", large), ("b.yml", large)]);
    let (out, _) = project.run("plan . --nodes 1+2 --no-remedies --format json");
    for id in ["plan/a/node-loss/worker1", "plan/b/node-loss/worker2"] {
        assert!(out.contains(id), "{id}: {out}");
    }
}
