//! Stack files from the disk, in the shell and in plans.

use std::fmt::Write as _;
use std::path::Path;

use expect_test::{expect, expect_file};

use crate::cluster::plan::directory;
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
    expect_file!["../expected/stack-files.txt"].assert_eq(&shell("stack-files", &files, lines));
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
            &["plan", "s.yml", "--nodes", "1+2", "--all"],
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
    expect_file!["../expected/stack-plans.txt"].assert_eq(&text);
}

/// The last line that a command prints, and its exit code.
fn last_line(folder: &Path, line: &str, variables: &[(&str, &str)]) -> String {
    let (out, error, code) = run_in(folder, &line.split(' ').collect::<Vec<_>>(), variables);
    let last = out.lines().last().unwrap_or(error.trim());
    format!("{line}: {} {last}\n", code.expect("an exit code"))
}

#[test]
fn the_callers_variables_do_not_reach_the_deployments_of_the_cluster() {
    let stack = "
services:
  web: {image: 'shop:${TAG:-1}', environment: [MODE], volumes: ['data:/data'], deploy: {resources: {reservations: {memory: '${MEMORY:-1G}'}}}}
volumes: {data: {name: '${VOLUME:-rows}'}}
";
    let cluster = "
cluster: {managers: [{availability: drain}], workers: [{memory: 4GiB}]}
steps: [run: docker stack deploy -d -c shop.yml shop]
";
    let files = [
        ("shop.yml", stack),
        ("blog.yml", stack),
        ("c.yaml", cluster),
    ];
    let folder = directory("callers-variables", &files);
    let plan = "plan shop.yml --detailed-exitcode --against";
    let size = "size blog.yml --lose nothing --against c.yaml";
    let said = [
        last_line(&folder, &format!("{plan} c.yaml"), &[]),
        last_line(
            &folder,
            &format!("{plan} c.yaml --save two.yaml"),
            &[("TAG", "2")],
        ),
        last_line(&folder, &format!("{plan} two.yaml"), &[("TAG", "2")]),
        last_line(&folder, &format!("{plan} two.yaml"), &[("TAG", "3")]),
        last_line(&folder, &format!("{plan} c.yaml"), &[("VOLUME", "other")]),
        last_line(&folder, &format!("{plan} c.yaml"), &[("MODE", "fast")]),
        last_line(&folder, size, &[("MEMORY", "3G")]),
        last_line(&folder, size, &[("MEMORY", "4G")]),
    ];
    std::fs::remove_dir_all(folder).expect("the directory");
    expect![[r#"
        plan shop.yml --detailed-exitcode --against c.yaml: 0 ✓ Everything runs and stays as it is.
        plan shop.yml --detailed-exitcode --against c.yaml --save two.yaml: 2 ✓ Everything would run, after 9.1s; web is down for 2.6s.
        plan shop.yml --detailed-exitcode --against two.yaml: 0 ✓ Everything runs and stays as it is.
        plan shop.yml --detailed-exitcode --against two.yaml: 2 ✓ Everything would run, after 9.1s; web is down for 2.6s.
        plan shop.yml --detailed-exitcode --against c.yaml: 1 ✗ web starts without its data; everything would run, after 9.1s; web is down for 2.6s.
        plan shop.yml --detailed-exitcode --against c.yaml: 2 ✓ Everything would run, after 9.1s; web is down for 2.6s.
        size blog.yml --lose nothing --against c.yaml: 0 ✓ The cluster is just large enough with its 1 worker.
        size blog.yml --lose nothing --against c.yaml: 1 ✗ The cluster is too small: it needs 2 workers, and has 1.
    "#]].assert_eq(&said.concat());
}

#[test]
fn each_file_of_size_is_a_stack_with_its_own_name_and_folder() {
    let folder = directory("stack-folders", &[]);
    for name in ["shop", "blog", "old/blog"] {
        let own = folder.join(name);
        let config = format!("{}.conf", name.len());
        let stack = format!(
            "services: {{app: {{image: app, configs: [main], deploy: {{replicas: 2, resources: {{reservations: {{memory: 16G}}}}}}}}}}\n\
             configs: {{main: {{file: ./{config}}}}}"
        );
        std::fs::create_dir_all(&own).expect("a folder");
        std::fs::write(own.join(config), "a = 1").expect("a file");
        std::fs::write(own.join("compose.prod.yml"), stack).expect("a file");
    }
    let said = [
        "plan shop/compose.prod.yml --nodes 1+0",
        "size --lose nothing shop/compose.prod.yml ./shop/compose.prod.yml",
        "size --lose nothing shop/compose.prod.yml blog/compose.prod.yml",
        "size --lose nothing shop/compose.prod.yml blog/compose.prod.yml old/blog/compose.prod.yml",
    ]
    .map(|line| last_line(&folder, line, &[]));
    std::fs::remove_dir_all(folder).expect("the directory");
    expect![[r#"
        plan shop/compose.prod.yml --nodes 1+0: 1 ✗ app lacks tasks.
        size --lose nothing shop/compose.prod.yml ./shop/compose.prod.yml: 0 ✓ 3 managers without workers are enough.
        size --lose nothing shop/compose.prod.yml blog/compose.prod.yml: 0 ✓ 3 managers and 1 worker are enough.
        size --lose nothing shop/compose.prod.yml blog/compose.prod.yml old/blog/compose.prod.yml: 0 ✓ 3 managers and 3 workers are enough.
    "#]].assert_eq(&said.concat());
}

#[test]
fn a_zone_is_known_although_the_managers_alone_would_do() {
    let cluster = "
cluster: {managers: 3, workers: [{name: a, labels: {zone: a}}, {name: b, labels: {zone: b}}]}
steps: [run: docker service create -d --name web --replicas 2 nginx]
";
    let folder = directory("spare-zones", &[("c.yaml", cluster)]);
    let said = ["zone", "rack"].map(|it| {
        last_line(
            &folder,
            &format!("size --against c.yaml --lose zone={it}"),
            &[],
        )
    });
    std::fs::remove_dir_all(folder).expect("the directory");
    expect![[r#"
        size --against c.yaml --lose zone=zone: 0 ✓ The cluster is large enough: 0 workers would do, and it has 2.
        size --against c.yaml --lose zone=rack: 2 swarmlab: no node has the label `rack`: name a label whose values are the zones
    "#]].assert_eq(&said.concat());
}
