//! The version of Docker is chosen with `--engine`, `engine=` and the key `engine`.

use crate::run_in;
use crate::stack_files::projects::{COMMANDS, Project, WEB};

/// One node states its version. The steps print the versions, and the error of a pull on each node.
const MIXED: &str = "cluster:
  managers: [{name: m}]
  workers: [{name: w, engine_version: 29.7.0}]
images: {nginx: {tags: [latest]}}
steps:
- run: docker node ls --format '{{.Hostname}}={{.EngineVersion}}'
- {on: m, run: docker pull nginx:on-m || true}
- {on: w, run: docker pull nginx:on-w || true}
";

const OLD_TRAEFIK: &str = "services:
  proxy:
    image: traefik:v3.3
    command: [--providers.swarm=true, --entrypoints.web.address=:80]
    ports: ['80:80']
    volumes: ['/var/run/docker.sock:/var/run/docker.sock:ro']
    deploy: {placement: {constraints: [node.role==manager]}}
  who:
    image: traefik/whoami
    deploy:
      labels:
        traefik.http.routers.who.rule: Host(`who.example.com`)
        traefik.http.services.who.loadbalancer.server.port: 80
";

fn assert_has(output: &str, parts: &[&str]) {
    for part in parts {
        assert!(output.contains(part), "no {part:?} in: {output}");
    }
}

#[test]
fn a_node_keeps_its_own_version_and_store_except_in_a_comparison() {
    let project = Project::of(&[("s.yaml", MIXED)]);
    let fresh_on_m = "failed to resolve reference \"docker.io/library/nginx:on-m\"";
    let classic_on_w = "manifest for nginx:on-w not found";

    let plain = project.words("run s.yaml");
    assert_has(&plain, &["m=28.2.2 w=29.7.0", classic_on_w]);

    for option in ["--engine 29", "--set engine=29", "--set cluster.engine=29"] {
        let output = project.words(&format!("run s.yaml {option}"));
        assert_has(&output, &["m=29.7.2 w=29.7.0", fresh_on_m, classic_on_w]);
    }

    let upgraded = project.words("run s.yaml --engine 29 --set cluster.image_store=overlay2");
    assert_has(
        &upgraded,
        &["m=29.7.2", "manifest for nginx:on-m not found"],
    );

    let replaced = project.words("run s.yaml --set all-engines=28");
    assert_has(&replaced, &["m=28.2.2 w=28.2.2"]);
    let varied = project.words("run s.yaml --vary engine=28,29 --replay engine=29");
    assert_has(&varied, &["m=29.7.2 w=29.7.2"]);
}

#[test]
fn a_sweep_repeats_a_varied_engine_on_all_nodes() {
    let expectation = "expect: [{at: end, output_of: 'docker node ls', contains: 29.7.0}]";
    let project = Project::of(&[("s.yaml", &format!("{MIXED}{expectation}"))]);
    let output = project.words("sweep s.yaml --vary engine=28,29");
    assert_has(&output, &["--set all-engines=28"]);
}

#[test]
fn a_variable_named_engine_wins_over_the_change_but_not_over_the_option() {
    let scenario = "cluster: {managers: 1}
steps: [{run: 'echo \"[$engine]\"; docker node ls --format {{.EngineVersion}}'}]";
    let project = Project::of(&[("s.yaml", scenario)]);
    assert_has(
        &project.words("run s.yaml --set engine=29"),
        &["[29] 28.2.2"],
    );
    assert_has(&project.words("run s.yaml --engine 29"), &["[] 29.7.2"]);
}

#[test]
fn the_line_on_the_swarm_names_the_version() {
    let project = Project::of(&[]);
    let line = "3 replicas of web, on Docker";
    for (options, versions) in [
        ("--vary crash=worker1", "28.2.2."),
        ("--vary crash=worker1 --engine 29", "29.7.2."),
        (
            "--vary crash=worker1 --engine 30",
            "30.0.0 (simulated as 29.7.2).",
        ),
        ("--vary engine=28,29", "28.2.2 or 29.7.2."),
    ] {
        let output = project.words(&format!("run --seeds 1 {options}"));
        assert_has(&output, &[&format!("{line} {versions}")]);
    }
}

#[test]
fn every_command_takes_the_version_from_the_option_or_else_from_the_project() {
    let project = Project::of(&[("web.yml", WEB), (".swarmlab.yaml", "engine: 29")]);
    // `size` describes no generated cluster.
    for command in COMMANDS.into_iter().filter(|it| *it != "size") {
        let stated = project.words(&format!("{command} web.yml"));
        assert_has(&stated, &["on Docker 29.7.2"]);
        let chosen = project.words(&format!("{command} web.yml --engine 28.5.2"));
        assert_has(&chosen, &["on Docker 28.5.2"]);
    }

    let changed = project.words("check web.yml --runs 5 --no-remedies --set engine=28");
    assert_has(&changed, &["on Docker 28.2.2"]);
    for command in ["size", "lint", "compare"] {
        let (output, code) = project.run(&format!("{command} web.yml --engine 29"));
        assert_eq!(code, Some(0), "{output}");
    }
}

#[test]
fn a_saved_scenario_states_the_version_exactly_with_its_store() {
    let project = Project::of(&[("web.yml", WEB), ("s.yaml", MIXED)]);
    project.run("plan web.yml --against s.yaml --engine 29 --save saved.yaml");

    let saved = std::fs::read_to_string(project.0.path().join("saved.yaml")).expect("a file");
    assert_has(&saved, &["engine: 29.7.2", "image_store: containerd"]);
    let output = project.words("run saved.yaml");
    assert_has(&output, &["m=29.7.2 w=29.7.0", "manifest for nginx:on-w"]);
}

#[test]
fn a_wrong_version_is_refused_wherever_it_is_stated() {
    let project = Project::of(&[
        ("s.yaml", "cluster: {managers: 1, engine: latest}"),
        ("app/web.yml", WEB),
        ("app/.swarmlab.yaml", "engine: latest"),
    ]);
    for line in [
        "run s.yaml",
        "lint app",
        "run --engine latest --vary workers=1",
        "run --set engine=latest --vary workers=1",
    ] {
        let (output, code) = project.run(line);
        assert_has(&output, &["`latest` is not a version of Docker", "`29`"]);
        assert_eq!(code, Some(2), "{output}");
    }
}

#[test]
fn an_import_keeps_the_version_and_the_store() {
    let node = r#"{"ID": "n1", "Spec": {"Role": "manager", "Availability": "active"},
        "Description": {"Hostname": "m", "Engine": {"EngineVersion": "29.7.2"}},
        "Status": {"State": "ready", "Addr": "10.0.0.1"}}"#;
    let info = r#"{"ID": "e", "Name": "m", "NCPU": 4, "ServerVersion": "29.7.2", "Driver": "overlayfs",
        "DriverStatus": [["driver-type", "io.containerd.snapshotter.v1"]],
        "Swarm": {"NodeID": "n1", "NodeAddr": "10.0.0.1", "ControlAvailable": true}}"#;
    let project = Project::of(&[("node.json", node), ("info.json", info)]);

    for options in ["", " --redact"] {
        let imported = project.words(&format!("import node.json info.json{options}"));
        assert_has(
            &imported,
            &["engine_version: 29.7.2 image_store: containerd"],
        );
    }

    project.run("import node.json info.json -o cluster.yaml");
    let (_, warnings, _) = run_in(
        project.0.path(),
        &["run", "cluster.yaml", "--engine", "28"],
        &[],
    );
    assert_has(&warnings, &["--engine has no effect", "all-engines=28.2.2"]);
}

#[test]
fn what_the_newest_docker_refuses_is_noted_unless_a_version_is_stated() {
    let newer = OLD_TRAEFIK.replace("v3.3", "v3.6.1");
    let project = Project::of(&[("old.yml", OLD_TRAEFIK), ("new.yml", &newer)]);
    let note = "Docker 29 refuses";

    for command in ["lint", "check --runs 20 --no-remedies"] {
        let gated = format!("{command} --fail-on low");
        let output = project.words(&format!("{gated} old.yml"));
        assert_eq!(output.matches(note).count(), 1, "{output}");

        for line in ["old.yml --engine 28", "new.yml"] {
            let output = project.words(&format!("{gated} {line}"));
            assert!(!output.contains(note), "{output}");
        }

        let (on_29, code) = project.run(&format!("{command} old.yml --engine 29"));
        assert_has(&on_29, &["who.example.com is unreachable"]);
        assert_eq!(code, Some(1), "{on_29}");

        // The note is no finding, so no gate can see it.
        let findings = project.findings(&format!("{gated} old.yml"));
        assert_eq!(
            findings,
            project.findings(&format!("{gated} old.yml --engine 28"))
        );
    }
}

#[test]
fn a_comparison_of_versions_says_that_an_old_proxy_stops_answering() {
    let project = Project::of(&[("old.yml", OLD_TRAEFIK)]);

    let answers = project.words("run -q --seeds 2 old.yml --vary engine=28,29");
    assert_has(&answers, &["who.example.com never answers", "2.11.31"]);

    let comparison = project.words("compare old.yml --set engine=29");
    assert_has(
        &comparison,
        &["Only B is decided by a bug of Docker: old-client-refused"],
    );
}

#[test]
fn with_a_node_the_change_engine_still_kills_its_engine() {
    let project = Project::of(&[("s.yaml", "cluster: {managers: 1, workers: 1}")]);
    for value in ["worker1", "worker1@10s", "node.role==worker"] {
        let (output, code) = project.run(&format!("run s.yaml --set engine={value}"));
        assert_has(&output, &["the engine of worker1 is killed"]);
        assert_eq!(code, Some(0), "{output}");
    }
}
