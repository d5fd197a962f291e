//! Outputs: a path that cannot be written is refused before anything runs.

use expect_test::expect;

use crate::cluster::plan::directory;
use crate::run_in;

const NODES: &str = r#"{"ID":"x","Spec":{"Role":"manager"},"Description":{"Hostname":"n1"}}"#;

#[test]
fn every_output_is_checked_before_the_input_is_read() {
    let folder = directory("outputs", &[("file", "notes")]);
    let said = [
        "run in --report no/r.html",
        "run in --picture 1s=no/p.svg",
        "check in --report r.md --resume runs.jsonl --keep new/kept --report no/r.xml",
        "check in --resume no/runs.jsonl",
        "check in --keep file",
        "check in --accepted no/a.yml --write-accepted known",
        "sweep in --seeds 2 --resume .",
        "plan in --save file",
        "plan in --save new/",
        "plan in --accepted no/a.yml --write-accepted known",
        "maintain in --script no/reboot.sh",
        "size in --report no/r.json",
        "import in -o no/c.yaml",
        "man --out-dir file",
        "playground --export file",
        "check in --report r.md --resume runs.jsonl --keep new/kept --accepted a.yml --write-accepted known",
    ]
    .map(|line| {
        let (stdout, stderr, code) = run_in(&folder, &line.split(' ').collect::<Vec<_>>(), &[]);
        assert_eq!((stdout.as_str(), code), ("", Some(2)), "{line}");
        assert_eq!(std::fs::read_dir(&folder).expect("the folder").count(), 1, "{line}");
        stderr
    });
    expect![[r#"
        swarmlab: no/r.html: there is no folder no; create it first
        swarmlab: no/p.svg: there is no folder no; create it first
        swarmlab: no/r.xml: there is no folder no; create it first
        swarmlab: no/runs.jsonl: there is no folder no; create it first
        swarmlab: file: this is not a folder
        swarmlab: no/a.yml: there is no folder no; create it first
        swarmlab: .: this is a folder; name a file
        swarmlab: file: the file exists and is not a scenario; --force replaces it
        swarmlab: new/: this is a folder; name a file
        swarmlab: no/a.yml: there is no folder no; create it first
        swarmlab: no/reboot.sh: there is no folder no; create it first
        swarmlab: no/r.json: there is no folder no; create it first
        swarmlab: no/c.yaml: there is no folder no; create it first
        swarmlab: file: this is not a folder
        swarmlab: file: this is not a folder
        swarmlab: in: No such file or directory
    "#]]
    .assert_eq(&said.concat());
    std::fs::remove_dir_all(&folder).expect("the folder");
}

#[cfg(unix)]
#[test]
fn an_import_is_for_its_owner_unless_it_is_redacted() {
    use std::os::unix::fs::PermissionsExt as _;
    let folder = directory("import-mode", &[("nodes.json", NODES), ("old.yaml", "")]);
    let mode = |name: &str, flags: &[&str]| {
        let (_, stderr, code) = run_in(
            &folder,
            &[&["import", "nodes.json", "-o", name], flags].concat(),
            &[],
        );
        assert_eq!(code, Some(0), "{stderr}");
        folder
            .join(name)
            .metadata()
            .expect("the file")
            .permissions()
            .mode()
            & 0o777
    };
    std::fs::set_permissions(
        folder.join("old.yaml"),
        std::fs::Permissions::from_mode(0o644),
    )
    .expect("a mode");
    assert_eq!(mode("old.yaml", &["--redact"]), 0o644);
    assert_eq!(mode("old.yaml", &[]), 0o600);
    assert_eq!(mode("new.yaml", &[]), 0o600);
    std::fs::remove_dir_all(&folder).expect("the folder");
}

#[test]
fn the_tests_of_a_report_have_different_names() {
    let scenario = "cluster: {managers: 1}\nexpect: [{at: end, node: manager1, tasks: 0}, {at: end, node: manager1, tasks: 0}]";
    let (report, _, _) = crate::run(&["run", "-", "--format", "junit"], scenario);
    let names = report.split("<testcase name=\"").skip(1);
    let names: Vec<&str> = names.filter_map(|it| it.split('"').next()).collect();
    expect![[r#"
        manager1: tasks 0
        manager1: tasks 0 (2)"#]]
    .assert_eq(&names.join("\n"));
}

/// Inputs that name further inputs. Those end in `.txt`, so that they could be reports too.
const INPUTS: [(&str, &str); 8] = [
    (
        "s.yaml",
        "cluster: {managers: 3, workers: 1}\nsteps: [{run: docker stack deploy -d -c app/stack.yml app}]\n",
    ),
    (
        "page.md",
        "```sh\ndocker stack deploy -d -c app/stack.yml app\n```\n",
    ),
    (
        "app/stack.yml",
        "services: {web: {image: nginx, env_file: env.txt, configs: [site]}}\nconfigs: {site: {file: site.txt}}\n",
    ),
    ("app/env.txt", "A=b\n"),
    ("app/site.txt", "server {}\n"),
    ("app/outside.md", "```sh\ncat ../nodes.json\n```\n"),
    ("nodes.json", NODES),
    ("kept.txt", ""),
];

/// Runs a line in a folder below fresh inputs, and checks that it refuses to replace any of them.
#[track_caller]
fn assert_keeps_inputs(below: &str, line: &str) {
    let folder = tempfile::tempdir().expect("a folder");
    for (name, text) in INPUTS {
        let path = folder.path().join(name);
        std::fs::create_dir_all(path.parent().expect("a parent")).expect("a folder");
        std::fs::write(path, text).expect("a file");
    }

    let words: Vec<&str> = line.split(' ').collect();
    let (out, error, code) = run_in(&folder.path().join(below), &words, &[]);
    for (name, text) in INPUTS {
        let kept = std::fs::read_to_string(folder.path().join(name)).expect("the file");
        assert_eq!(kept, text, "{line}");
    }
    assert_eq!(code, Some(2), "{line}: {out}{error}");
    assert!(error.contains("cannot replace it"), "{line}: {out}{error}");
}

#[test]
fn no_option_replaces_a_file_that_another_input_names() {
    let mut beginnings = vec![
        "run page.md --write-marked ".to_owned(),
        "run page.md --repair --write-marked ".to_owned(),
        "sweep s.yaml --seeds 1 --resume ".to_owned(),
    ];
    for input in ["app", "app/stack.yml"] {
        beginnings.push(format!("lint {input} --report "));
        beginnings.push(format!("plan {input} --report "));
        beginnings.push(format!("plan {input} --force --save "));
    }
    for input in ["app", "app/stack.yml", "s.yaml"] {
        for command in ["run", "check", "size", "maintain"] {
            beginnings.push(format!("{command} {input} --report "));
        }
        beginnings.push(format!("run {input} --picture 1s="));
        beginnings.push(format!("check {input} --resume "));
        beginnings.push(format!("maintain {input} --script "));
    }

    for beginning in beginnings {
        for file in ["app/env.txt", "./app/site.txt"] {
            assert_keeps_inputs("", &format!("{beginning}{file}"));
        }
    }
}

#[test]
fn no_option_replaces_a_file_that_the_command_names() {
    for line in [
        "run page.md --write-marked page.md",
        "run s.yaml --picture 1s=s.yaml",
        "check s.yaml --accepted kept.txt --report kept.txt",
        "check s.yaml --accepted kept.txt --resume kept.txt",
        "plan app --force --save app/stack.yml",
        "maintain s.yaml --script s.yaml",
        "import nodes.json --force -o nodes.json",
    ] {
        assert_keeps_inputs("", line);
    }
}

#[test]
fn an_input_that_may_not_be_read_is_not_replaced_either() {
    assert_keeps_inputs("app", "run outside.md --write-marked ../nodes.json");
}

#[test]
fn a_kept_counterexample_does_not_replace_the_scenario() {
    let scenario = "cluster: {managers: 1, workers: 1}\nsteps: [{run: docker service create -d --name web nginx}]\n";
    let folder = directory("keep-input", &[("s.yaml", scenario)]);
    let keep = |input: &str| {
        run_in(
            &folder,
            &["check", input, "--runs", "20", "--keep", "kept", "--force"],
            &[],
        )
        .1
    };

    let said = keep("s.yaml");
    let name = said
        .lines()
        .find_map(|line| line.strip_prefix("written: "))
        .expect(&said);
    std::fs::write(folder.join(name), scenario).expect("a file");

    assert!(keep(name).contains(".2.yaml"));
    assert_eq!(
        std::fs::read_to_string(folder.join(name)).expect("the file"),
        scenario
    );
    std::fs::remove_dir_all(&folder).expect("the folder");
}

#[test]
fn an_import_does_not_replace_a_certificate() {
    let folder = directory("import-certificate", &[("ca.pem", "mine")]);
    let engine = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    let host = format!("tcp://{}", engine.local_addr().expect("an address"));

    let line = [
        "import",
        "--from-docker",
        "-H",
        &host,
        "--force",
        "-o",
        "ca.pem",
    ];
    let variables = [
        ("DOCKER_CONFIG", "."),
        ("DOCKER_CERT_PATH", "."),
        ("DOCKER_TLS_VERIFY", "1"),
    ];
    let (_, error, _) = run_in(&folder, &line, &variables);
    assert!(error.contains("cannot replace it"), "{error}");
    std::fs::remove_dir_all(&folder).expect("the folder");
}
