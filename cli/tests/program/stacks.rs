//! Stack files from the disk, in the shell and in plans.

use std::fmt::Write as _;

use expect_test::expect_file;

use crate::plan::directory;
use crate::{program, run_in};

/// The output of shell lines in a directory with these files.
fn shell(name: &str, files: &[(&str, &[u8])], lines: &str) -> String {
    let folder = directory(name, &[("lines", lines)]);
    for (name, bytes) in files {
        std::fs::write(folder.join(name), bytes).expect("a file");
    }
    let input = std::fs::File::open(folder.join("lines")).expect("the lines");
    let output = program(&["shell"])
        .current_dir(&folder)
        .stdin(input)
        .output()
        .expect("the program runs");
    std::fs::remove_dir_all(folder).expect("the directory");
    String::from_utf8([output.stdout, output.stderr].concat()).expect("text")
}

#[test]
fn variables_encodings_and_hints() {
    let files: [(&str, &[u8]); 6] = [
        ("tag.yml", b"services: {web: {image: 'nginx:${TAG}'}}"),
        ("latin.yml", b"services: {}\n# caf\xe9\n"),
        (
            "labels.yml",
            b"services: {web: {labels: [traefik.enable: true, a: b, c: d]}}",
        ),
        (
            "indent.yml",
            b"services:\n  web:\n    image: nginx\n   user: a\n",
        ),
        (
            "data.yml",
            b"services: {a: {image: a}}\nconfigs: {c: {file: data}}",
        ),
        ("data", b"\xff\x00\xe9"),
    ];
    let lines = "docker stack deploy -d -c tag.yml s
        TAG=1 docker stack config -c tag.yml
        export TAG=2
        docker stack config -c tag.yml
        docker stack config -c latin.yml
        docker stack config -c labels.yml
        docker stack config -c indent.yml
        docker stack deploy -d -c data.yml s
        docker config create c data
        docker config inspect s_c c | grep Data";
    expect_file!["expected/stack-files.txt"].assert_eq(&shell("stack-files", &files, lines));
}

#[test]
fn plans_assume_labels_and_name_risks_and_unset_variables() {
    let stacks = [
        "services:
  db: {image: db, deploy: {placement: {constraints: [node.labels.disk == ssd]}}}
  old: {image: app, deploy: {placement: {constraints: [node.hostname == server-7]}}}",
        "services:
  db:
    image: db
    volumes: ['data:/data']
    deploy: {placement: {constraints: [node.role == manager]}, update_config: {order: start-first}}
volumes: {data: {}}",
        "services:
  monitor: {image: app, volumes: ['/var/run:/a', '/:/b', '/sys/fs:/c', '/var/log/:/d']}
  app: {image: app, volumes: ['/data:/a', '/dev/ttyUSB0:/b', 'store:/c', '/var/log/app:/d']}
volumes: {store: {driver_opts: {type: none, o: bind, device: /srv/store}}}",
        "services: {web: {image: 'nginx:${TAG}'}}",
    ];
    let mut text = String::new();
    for stack in stacks {
        let folder = directory("stack-plans", &[("s.yml", stack)]);
        let (stdout, stderr, code) = run_in(
            &folder,
            &["plan", "s.yml", "--nodes", "1+2"],
            &[("TAG", "")],
        );
        let parts = stdout.split_inclusive("\n\n");
        text.extend(parts.filter(|part| {
            ["Stack", "Risks", "Assumed", "Docker"]
                .iter()
                .any(|start| part.starts_with(start))
        }));
        let _ = writeln!(text, "{stderr}[exit {code:?}]\n");
        std::fs::remove_dir_all(folder).expect("the directory");
    }
    expect_file!["expected/stack-plans.txt"].assert_eq(&text);
}
