//! Outputs: a path that cannot be written is refused before anything runs.

use expect_test::expect;

use crate::plan::directory;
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
