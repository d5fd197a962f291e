//! Files that people have on their disk, and that the lines of a swarm name.

use crate::{program, run};

const FILES: [(&str, &str); 3] = [
    (
        "shop.yml",
        "services: {web: {image: 'nginx:1.27', configs: [site]}}\nconfigs: {site: {file: ./site.conf}}\n",
    ),
    ("site.conf", "server {}\n"),
    (
        "scenario.yaml",
        "cluster: {managers: 1, workers: 1}\n\
         steps: [{at: 1s, run: docker stack deploy -c shop.yml shop}]\n\
         expect: [{at: end, service: shop_web, running: 1}]\n",
    ),
];

#[test]
fn lines_find_what_lies_beside_them() {
    let folder = std::env::temp_dir().join(format!("swarmlab-{}-files", std::process::id()));
    std::fs::create_dir_all(&folder).expect("a folder");
    for (name, text) in FILES {
        std::fs::write(folder.join(name), text).expect("a file");
    }
    let scenario = folder.join("scenario.yaml");
    let scenario = scenario.to_str().expect("a name");
    let (played, ..) = run(&["run", "--quiet", scenario], "");
    let (swept, ..) = run(&["sweep", scenario, "--vary", "cluster.workers=1..2"], "");

    let lines = folder.join("lines.txt");
    let line = "docker stack deploy -c shop.yml shop; run until converged; docker service ls\n";
    std::fs::write(&lines, line).expect("a file");
    let mut shell = program(&["shell", "--strict"]);
    let lines = std::fs::File::open(lines).expect("the file");
    let typed = shell.current_dir(&folder).stdin(lines).output();
    std::fs::remove_dir_all(&folder).expect("the folder");

    assert!(played.contains("1 of 1 expectations hold"), "{played}");
    assert!(
        swept.contains("The expectation holds in every variant"),
        "{swept}"
    );
    let typed = String::from_utf8(typed.expect("it runs").stdout).expect("text");
    assert!(typed.contains("shop_web   replicated   1/1"), "{typed}");
}

#[test]
fn an_image_with_a_wrong_tag_cannot_be_pulled() {
    let lines = "docker service create -d --name web nginx:1.27\n\
                 docker service update -q --image nginx:1.27 --force web\n\
                 docker service update -q --image nginx:nonsense web\n";
    let (typed, ..) = run(&["shell"], lines);
    assert!(typed.contains("service update paused"), "{typed}");
}

#[cfg(unix)]
#[test]
fn a_file_survives_when_there_is_no_space_for_the_new_one() {
    let folder = std::env::temp_dir().join(format!("swarmlab-{}-space", std::process::id()));
    std::fs::create_dir_all(&folder).expect("a folder");
    std::fs::write(folder.join("old.yaml"), "# mine\n").expect("a file");
    // The limit is a block of 512 or 1024 bytes.
    let script = "trap '' XFSZ; ulimit -f 1; printf 'docker service create -d --label note=%02000d nginx\\nsave! old.yaml\\n' 0 | \"$0\" shell --strict";
    let mut shell = std::process::Command::new("sh");
    let shell = shell.args(["-c", script, env!("CARGO_BIN_EXE_swarmlab")]);
    let saved = shell.current_dir(&folder).output().expect("it runs");
    let kept = std::fs::read_to_string(folder.join("old.yaml")).expect("the file");
    let files = std::fs::read_dir(&folder).expect("the folder").count();
    std::fs::remove_dir_all(&folder).expect("the folder");
    assert_eq!(saved.status.code(), Some(1), "{saved:?}");
    assert_eq!((kept.as_str(), files), ("# mine\n", 1));
}

const SCENARIO: &str = "cluster: {managers: 1}\n";

/// `import -o`, `plan --save` and `check --keep` write where people keep their own files.
#[test]
fn only_scenarios_are_replaced() {
    let nodes = r#"{"ID":"x","Spec":{"Role":"manager"},"Description":{"Hostname":"n1"}}"#;
    let stack = "services: {web: {image: nginx}}\n";
    let files = [
        ("nodes.json", nodes),
        ("shop.yml", stack),
        ("old.yaml", SCENARIO),
        ("empty.yaml", ""),
    ];
    let folder = crate::cluster::plan::directory("replaced", &files);
    let read = |name: &str| std::fs::read_to_string(folder.join(name)).expect("the file");
    let run = |line: &str| {
        let words: Vec<&str> = line.split(' ').collect();
        let (_, stderr, code) = crate::run_in(&folder, &words, &[]);
        (stderr, code)
    };
    let refusal = "the file exists and is not a scenario; --force replaces it";
    for line in [
        "import nodes.json -o shop.yml",
        "plan shop.yml --save nodes.json",
    ] {
        let (stderr, code) = run(line);
        assert!(stderr.contains(refusal), "{line}: {stderr}");
        assert_eq!(code, Some(2), "{line}");
    }
    assert_eq!(
        (read("shop.yml").as_str(), read("nodes.json").as_str()),
        (stack, nodes)
    );
    for name in ["old.yaml", "empty.yaml", "new.yaml"] {
        let (stderr, code) = run(&format!("import nodes.json -o {name}"));
        assert_eq!(code, Some(0), "{stderr}");
        assert!(read(name).contains("name: n1"), "{name}");
    }
    let (stderr, code) = run("plan shop.yml --save nodes.json --force");
    assert_eq!(code, Some(0), "{stderr}");
    assert!(read("nodes.json").contains("docker stack deploy"));
    // Nothing else is left behind.
    assert_eq!(std::fs::read_dir(&folder).expect("the folder").count(), 5);
    std::fs::remove_dir_all(&folder).expect("the folder");
}

#[cfg(unix)]
#[test]
fn a_replaced_file_keeps_its_mode_and_its_links() {
    use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, symlink};

    let nodes = r#"{"ID":"x","Spec":{"Role":"manager"},"Description":{"Hostname":"n1"}}"#;
    let folder =
        crate::cluster::plan::directory("mode", &[("nodes.json", nodes), ("real.yaml", SCENARIO)]);
    let mode = |name: &str| {
        std::fs::metadata(folder.join(name))
            .expect("the file")
            .mode()
            & 0o777
    };
    let private = std::fs::Permissions::from_mode(0o600);
    std::fs::set_permissions(folder.join("real.yaml"), private).expect("the file");
    symlink("real.yaml", folder.join("link.yaml")).expect("a link");
    symlink("later.yaml", folder.join("dangling.yaml")).expect("a link");
    for name in ["link.yaml", "dangling.yaml", "new.yaml"] {
        let line = ["import", "nodes.json", "--redact", "-o", name];
        let (_, stderr, code) = crate::run_in(&folder, &line, &[]);
        assert_eq!(code, Some(0), "{name}: {stderr}");
    }
    assert!(folder.join("link.yaml").is_symlink() && folder.join("dangling.yaml").is_symlink());
    assert_eq!(mode("real.yaml"), 0o600);
    assert_eq!(mode("later.yaml"), mode("nodes.json"));
    assert_eq!(mode("new.yaml"), mode("nodes.json"));
    let (stdout, ..) = crate::run_in(&folder, &["import", "nodes.json", "-o", "/dev/stdout"], &[]);
    assert!(stdout.contains("name: n1"), "{stdout}");
    std::fs::remove_dir_all(&folder).expect("the folder");
}

/// Lines for the shell as Windows saves them.
#[test]
fn lines_are_read_in_the_encodings_of_windows() {
    let lines = "docker service create -d --name web nginx\r\ndocker service ls\r\n";
    let (plain, ..) = run(&["shell"], lines);
    assert!(plain.contains("web       replicated"), "{plain}");
    let utf16 = std::iter::once(0xfeff).chain(lines.encode_utf16());
    for bytes in [
        format!("\u{feff}{lines}").into_bytes(),
        utf16.clone().flat_map(u16::to_le_bytes).collect(),
        utf16.flat_map(u16::to_be_bytes).collect(),
    ] {
        let folder = crate::cluster::plan::directory("lines", &[]);
        std::fs::write(folder.join("lines.txt"), bytes).expect("a file");
        let file = std::fs::File::open(folder.join("lines.txt")).expect("the file");
        let typed = program(&["shell"]).stdin(file).output().expect("it runs");
        assert_eq!(String::from_utf8(typed.stdout).expect("text"), plain);
        std::fs::remove_dir_all(&folder).expect("the folder");
    }
}
