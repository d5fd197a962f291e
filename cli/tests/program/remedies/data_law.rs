//! No patch and no printed command replaces a task whose data the model then loses.
//!
//! The oracle is a plain run in which the owner follows the advice. In that run, each program that
//! may keep data in its container has an anonymous volume, so the model sees it lose that.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::process::Command;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::TestRunner;
use serde_json::{Value, json};

use crate::stack_files::projects::Project;
use crate::{law_case_count, run_in};

/// What a program keeps in its container, beside what the model knows of its image and mounts.
#[derive(Clone, Copy, Debug, PartialEq)]
enum InContainer {
    Nothing,
    /// The program keeps data, unless it is built or has several replicas.
    Unknown,
    Data,
}

/// The keys of a service, with `OWN` for a volume that no other service has.
const PROGRAMS: [(&str, InContainer); 20] = [
    (
        "image: 'redis:7', volumes: ['OWN:/data', '/etc/localtime:/etc/localtime:ro']",
        InContainer::Nothing,
    ),
    (
        "image: example/app, volumes: ['OWN:/var/log/app', '/etc/hosts:/hosts:ro']",
        InContainer::Unknown,
    ),
    ("image: 'nginx:1.27'", InContainer::Nothing),
    (
        "image: 'nginx:1.27', volumes: ['OWN:/site']",
        InContainer::Nothing,
    ),
    ("image: 'redis:7'", InContainer::Nothing),
    (
        "image: 'redis:7', volumes: ['OWN:/data']",
        InContainer::Nothing,
    ),
    (
        "image: 'redis:7', volumes: ['/srv/OWN:/data']",
        InContainer::Nothing,
    ),
    (
        "image: 'postgres:16', environment: [POSTGRES_PASSWORD=abc]",
        InContainer::Nothing,
    ),
    ("image: 'grafana/grafana:11.1.0'", InContainer::Nothing),
    ("image: 'memcached:1.6'", InContainer::Data),
    ("image: example/arangodb", InContainer::Data),
    (
        "image: example/arangodb, volumes: ['OWN:/dumps']",
        InContainer::Data,
    ),
    ("image: jenkins/jenkins", InContainer::Unknown),
    ("image: apache/kafka", InContainer::Unknown),
    ("image: example/app, build: .", InContainer::Unknown),
    (
        "image: example/app, volumes: ['OWN:/var/log/app']",
        InContainer::Unknown,
    ),
    (
        "image: example/app, volumes: ['/srv/app.conf:/etc/app.conf']",
        InContainer::Unknown,
    ),
    (
        "image: example/app, volumes: ['/var/run/docker.sock:/docker.sock']",
        InContainer::Unknown,
    ),
    (
        "image: example/app, volumes: ['OWN:/files']",
        InContainer::Nothing,
    ),
    (
        "image: example/app, volumes: ['/files']",
        InContainer::Nothing,
    ),
];
const RESTART_POLICIES: [&str; 3] = [
    "{condition: none}",
    "{condition: none}",
    "{condition: on-failure, max_attempts: 1}",
];
const PLACEMENTS: [&str; 4] = [
    "update_config: {order: start-first}",
    "replicas: 1",
    "replicas: 2",
    "placement: {constraints: [node.hostname==worker1]}",
];
const STATEMENTS: [&str; 6] = ["", "", "", "keeps-nothing", "keeps-data", "never-twice"];
const NODES: &str = "{managers: [manager1], workers: [worker1, worker2]}";
/// A restarted task gets another node in some of these.
const SEEDS: [u32; 3] = [1, 2, 3];

#[derive(Clone, Debug)]
struct GeneratedService {
    keys: &'static str,
    in_container: InContainer,
    restart_policy: &'static str,
    placement: &'static str,
    statement: &'static str,
}

impl GeneratedService {
    fn keeps_data_in_container(&self) -> bool {
        let is_replaceable = self.keys.contains("build") || self.placement == "replicas: 2";
        let has_no_mount = !self.keys.contains("volumes");
        match self.in_container {
            _ if self.statement == "keeps-data" && has_no_mount => true,
            InContainer::Nothing => false,
            InContainer::Unknown => !is_replaceable,
            InContainer::Data => true,
        }
    }
}

fn services() -> impl Strategy<Value = Vec<GeneratedService>> {
    let parts = (
        select(&PROGRAMS[..]),
        select(&RESTART_POLICIES[..]),
        select(&PLACEMENTS[..]),
        select(&STATEMENTS[..]),
    );
    let service = parts.prop_map(|(program, restart_policy, placement, statement)| {
        let (keys, in_container) = program;
        GeneratedService {
            keys,
            in_container,
            restart_policy,
            placement,
            statement,
        }
    });
    vec(service, 1..4)
}

fn stack_file(services: &[GeneratedService]) -> String {
    let mut text = "services:\n".to_owned();
    for (index, service) in services.iter().enumerate() {
        let keys = service.keys.replace("OWN", &format!("own{index}"));
        let _ = writeln!(
            text,
            "  s{index}: {{{keys}, ports: ['800{index}:80'], deploy: {{restart_policy: {}, {}}}}}",
            service.restart_policy, service.placement
        );
    }
    text + "volumes: {own0: {}, own1: {}, own2: {}}\n"
}

fn workloads(services: &[GeneratedService]) -> String {
    let mut entries = Vec::new();
    for (index, service) in services.iter().enumerate() {
        if !service.statement.is_empty() {
            entries.push(format!("s{index}: {}", service.statement));
        }
    }
    format!("workloads: {{{}}}\n", entries.join(", "))
}

/// Returns a scenario that deploys `shop.yml`, and types `lines` once that has settled.
fn scenario(lines: &[String]) -> String {
    let mut text =
        format!("cluster: {NODES}\nsteps:\n- run: docker stack deploy -c shop.yml shop\n");
    for line in lines {
        let _ = writeln!(text, "- {{at: 2m, run: {}}}", json!(line));
    }
    text
}

/// Gives each program that keeps data in its container an anonymous volume.
fn with_visible_data(stack_file: &str, services: &[GeneratedService]) -> String {
    let mut stack: Value = serde_yaml::from_str(stack_file).expect(stack_file);
    for (index, service) in services.iter().enumerate() {
        if service.keeps_data_in_container() {
            let volumes = &mut stack["services"][format!("s{index}")]["volumes"];
            let mut mounts = volumes.as_array().cloned().unwrap_or_default();
            // Elsewhere in the list, it would make each `docker service update` sort the mounts.
            mounts.insert(0, json!("/state"));
            *volumes = mounts.into();
        }
    }
    stack.to_string()
}

/// Advice as its owner follows it.
#[derive(Debug)]
struct FollowedAdvice {
    lines: Vec<String>,
    /// The stack file `new.yml`, which the lines may deploy.
    new_file: String,
}

/// Returns the patch of `lint`, with the commands that its comments name.
fn patch(project: &Project) -> Option<FollowedAdvice> {
    let folder = project.0.path();
    let (patch, errors, code) = run_in(folder, &["lint", "--diff", "shop.yml"], &[]);
    assert!(matches!(code, Some(0 | 1)), "{errors}");
    if patch.is_empty() {
        return None;
    }

    std::fs::write(folder.join("fix.diff"), &patch).expect("a file");
    let mut git = Command::new("git");
    let applied = git.args(["apply", "fix.diff"]).current_dir(folder).status();
    assert!(applied.expect("git runs").success(), "{patch}");

    let new_file = std::fs::read_to_string(folder.join("shop.yml")).expect("a file");
    let mut lines: Vec<String> = new_file
        .lines()
        .filter_map(|line| Some(format!("docker {}", line.split_once("# docker ")?.1)))
        .collect();
    lines.push("docker stack deploy -c new.yml shop".to_owned());
    Some(FollowedAdvice { lines, new_file })
}

/// Returns each command that `check` prints, or that its JSON has.
fn commands_of_check(project: &Project) -> BTreeSet<String> {
    fn collect(value: &Value, commands: &mut BTreeSet<String>) {
        match value {
            Value::Object(keys) => {
                if keys.contains_key("costs") {
                    commands.extend(value["command"].as_str().map(str::to_owned));
                }
                keys.values().for_each(|it| collect(it, commands));
            }
            Value::Array(items) => items.iter().for_each(|it| collect(it, commands)),
            _ => {}
        }
    }

    let line = "check cluster.yaml --kind crash --runs 30 --report report.json";
    let (report, code) = project.run(line);
    assert!(matches!(code, Some(0 | 1)), "{report}");

    let printed = report.lines().map(str::trim);
    let mut commands: BTreeSet<String> = printed
        .filter(|line| line.starts_with("docker ") && line.contains("service update"))
        .map(str::to_owned)
        .collect();
    let json = std::fs::read_to_string(project.0.path().join("report.json")).expect("a report");
    collect(&serde_json::from_str(&json).expect("JSON"), &mut commands);
    commands
}

/// Follows advice in a running swarm, and asserts that no data is lost. Returns whether it has
/// replaced a task.
fn assert_harmless(services: &[GeneratedService], advice: &FollowedAdvice) -> bool {
    let old_file = stack_file(services);
    let project = Project::of(&[
        ("shop.yml", &with_visible_data(&old_file, services)),
        ("new.yml", &with_visible_data(&advice.new_file, services)),
        ("run.yaml", &scenario(&advice.lines)),
    ]);
    let may_lose_data = |name: &Value| {
        let mut stated = services.iter().enumerate();
        stated
            .any(|(index, it)| *name == format!("shop_s{index}") && it.statement == "keeps-nothing")
    };

    let mut replaces_task = false;
    for seed in SEEDS {
        let result = project.json(&format!("run run.yaml --ties seeded --seed {seed}"));
        assert_eq!(result["failed_lines"], 0, "{advice:#?}");

        for cause in result["verdict"]["causes"].as_array().into_iter().flatten() {
            replaces_task |= cause["effect"] == "outage";
            assert!(
                cause["effect"] != "data" || may_lose_data(&cause["subject"]),
                "{}\n{old_file}{}{advice:#?}",
                cause["message"]["text"],
                workloads(services)
            );
        }
    }
    replaces_task
}

/// Follows all advice for a stack, and returns how much of it has replaced a task.
fn follow_all_advice(services: &[GeneratedService]) -> usize {
    let old_file = stack_file(services);
    let stated = workloads(services);
    let project = Project::of(&[
        ("shop.yml", &old_file),
        (".swarmlab.yaml", &format!("nodes: {NODES}\n{stated}")),
        ("cluster.yaml", &(scenario(&[]) + &stated)),
    ]);

    let commands = commands_of_check(&project).into_iter();
    let of_check = commands.map(|command| FollowedAdvice {
        lines: vec![command],
        new_file: old_file.clone(),
    });
    let all_advice = of_check.chain(patch(&project));
    all_advice
        .filter(|it| assert_harmless(services, it))
        .count()
}

#[test]
fn no_patch_or_command_replaces_a_task_whose_data_is_then_lost() {
    let mut runner = TestRunner::new(ProptestConfig {
        failure_persistence: None,
        max_shrink_iters: 40,
        ..ProptestConfig::with_cases(law_case_count(24))
    });

    let restart_count = Cell::new(0);
    let result = runner.run(&services(), |services| {
        restart_count.set(restart_count.get() + follow_all_advice(&services));
        Ok(())
    });
    if let Err(failure) = result {
        panic!("{failure}");
    }
    assert!(restart_count.get() > 0, "no advice has restarted a service");
}
