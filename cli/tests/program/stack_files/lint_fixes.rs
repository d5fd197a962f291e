//! A fix does not harm the stack that runs. The oracle is a plain run of what its owner types.

use std::collections::BTreeSet;
use std::process::Command;

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};
use swarmlab_core::internal::lint::LintView;
use swarmlab_core::lab::Lab;

use crate::stack_files::projects::Project;
use crate::{law_case_count, run_in};

/// Images with their mounts. `OWN` stands for a volume that no other service has.
const PROGRAMS: [&str; 21] = [
    "image: 'redis:7'",
    "image: '${IMAGE}', ports: [6379]",
    "image: nginx, volumes: ['/files']",
    "image: nginx, volumes: ['OWN:/files', '/more']",
    "image: nginx, volumes: ['/opt:/files']",
    "image: nginx, volumes: ['slots:/files']",
    "image: nginx, volumes: ['OWN:/files']",
    "image: 'redis:7', volumes: ['OWN:/data']",
    "image: 'redis:7', volumes: ['shared:/data']",
    "image: 'redis:7', volumes: ['shared:/dumps', 'OWN:/data']",
    "image: 'redis:7', volumes: ['/srv/OWN:/data', 'shared:/dumps']",
    "image: example/app, volumes: ['shared:/files']",
    "image: example/app, volumes: ['shared:/files:ro']",
    "image: example/geodata, environment: [POSTGRES_PASSWORD=abc]",
    "image: example/geodata, ports: [5432]",
    "image: example/geodata, ports: [5432], volumes: ['OWN:/backups']",
    "image: example/geodata, ports: [5432], volumes: ['OWN:/var/lib/postgresql/data']",
    "image: 'postgres:${PG:-18}', environment: [POSTGRES_PASSWORD=abc], \
     volumes: ['OWN:/var/lib/postgresql/data']",
    "image: 'postgres:${PG:-18}', environment: [POSTGRES_PASSWORD=abc], \
     volumes: ['OWN:/var/lib/postgresql']",
    "image: example/galera, volumes: ['OWN:/var/lib/mysql']",
    "image: 'traefik:v3.6', command: [--providers.swarm], \
     volumes: ['OWN:/certs', '/var/run/docker.sock:/var/run/docker.sock']",
];
const DEPLOY_KEYS: [&str; 9] = [
    "",
    "",
    "replicas: 2",
    "replicas: '${COUNT}'",
    "placement: {constraints: [node.labels.disk==ssd]}",
    "update_config: {order: start-first}",
    "placement: {constraints: [node.hostname==manager1]}",
    "placement: {constraints: [node.role==worker]}",
    "placement: {constraints: [node.labels.shop_shared==true]}",
];

/// A mistake whose fix replaces the tasks of its service.
const NEVER_RESTARTS: &str = "restart_policy: {condition: none}";

/// The nodes of `data_in_use` as an owner lists them after pausing one.
const WITH_PAUSED_NODE: &str = "nodes:
  managers: [{name: manager1, labels: {disk: ssd}}]
  workers:
  - {name: worker1, labels: {disk: ssd}}
  - {name: worker2, labels: {disk: ssd, shop_shared: 'true'}, availability: pause}";

/// What has happened to the nodes since the stack was deployed.
#[derive(Clone, Copy, Debug, PartialEq)]
enum NodeHistory {
    Unchanged,
    /// The owner has paused worker2, and says so in `.swarmlab.yaml`.
    OnePaused,
}

fn deploy_keys() -> impl Strategy<Value = String> {
    (select(&DEPLOY_KEYS[..]), any::<bool>()).prop_map(|(keys, needs_restart)| {
        if needs_restart {
            format!("{NEVER_RESTARTS}, {keys}")
        } else {
            keys.to_owned()
        }
    })
}

/// Returns a stack of the services s0, s1 and so on, each from a program and its `deploy` keys.
fn stack_of(services: &[(&str, &str)]) -> String {
    let mut lines = vec!["services:".to_owned()];
    for (index, (program, deploy)) in services.iter().enumerate() {
        let program = program.replace("OWN", &format!("own{index}"));
        lines.push(format!("  s{index}: {{{program}, deploy: {{{deploy}}}}}"));
    }
    lines.push("volumes: {shared: {}, own0: {}, own1: {}, own2: {},".to_owned());
    lines.push("  slots: {name: '{{.Service.Name}}-{{.Task.Slot}}'}}\n".to_owned());
    lines.join("\n")
}

/// Returns the entries of `workloads` for the unknown databases with two replicas. Without its
/// owner's word, such a service counts as replaceable.
fn replicated_databases(stack: &str) -> Vec<String> {
    let lines = stack.lines();
    lines
        .filter(|line| line.contains("example/geodata") && line.contains("replicas: 2"))
        .filter_map(|line| Some(format!("{}: keeps-data", line.split_once(':')?.0.trim())))
        .collect()
}

/// Returns a stack file after `lint --diff | git apply`.
fn patched(old: &str) -> String {
    patched_after(old, NodeHistory::Unchanged)
}

fn patched_after(old: &str, history: NodeHistory) -> String {
    let mut facts = format!("workloads: {{{}}}\n", replicated_databases(old).join(", "));
    if history == NodeHistory::OnePaused {
        facts += WITH_PAUSED_NODE;
    }
    let project = Project::of(&[("shop.yml", old), (".swarmlab.yaml", &facts)]);
    let folder = project.0.path();
    let (patch, errors, code) = run_in(folder, &["lint", "--diff"], &[]);
    assert!(matches!(code, Some(0 | 1)), "{errors}");

    if !patch.is_empty() {
        std::fs::write(folder.join("fix.diff"), &patch).expect("a file");
        let git = Command::new("git")
            .args(["-c", "core.autocrlf=false", "apply", "fix.diff"])
            .current_dir(folder)
            .status();
        assert!(git.expect("git").success(), "{patch}");
    }
    std::fs::read_to_string(folder.join("shop.yml")).expect("the stack file")
}

/// Deploys each file in turn, after the commands in its comments. Returns for each the volumes
/// that running tasks have, as `SERVICE has VOLUME at PATH on NODE`. The owner has variables and
/// labels that `lint` does not know.
fn data_in_use(files: [&str; 2], history: NodeHistory, seed: u64) -> [BTreeSet<String>; 2] {
    let scenario = json!({
        "seed": seed,
        "ties": "seeded",
        "cluster": {"managers": 1, "workers": 2},
        "environment": {"COUNT": "2", "IMAGE": "redis:7", "PG": "17"},
        "files": {"0.yml": files[0], "1.yml": files[1]},
    });
    let lab = Lab::new(scenario.to_string().as_str());
    let mut session = lab.start().expect("a lab");
    let mut docker = |line: &str| session.docker(line).expect(line).stdout;
    for node in ["manager1", "worker1", "worker2"] {
        docker(&format!("docker node update --label-add disk=ssd {node}"));
    }
    if files[0].contains("labels.shop_shared") || history == NodeHistory::OnePaused {
        docker("docker node update --label-add shop_shared=true worker2");
    }

    [0, 1].map(|index| {
        let comments = files[index]
            .lines()
            .filter_map(|it| it.trim().strip_prefix("# "));
        for command in comments.filter(|it| it.starts_with("docker ")) {
            docker(command);
        }
        docker(&format!(
            "docker stack deploy -d -c {index}.yml shop; sleep 120"
        ));
        if history == NodeHistory::OnePaused {
            docker("docker node update --availability pause worker2");
        }

        let mut in_use = BTreeSet::new();
        let tasks = docker(
            "docker stack ps -f desired-state=running --format '{{.ID}} {{.Name}} {{.Node}}' shop",
        );
        for line in tasks.lines() {
            let [id, service, _slot, node] = line.split([' ', '.']).collect::<Vec<_>>()[..] else {
                panic!("a task has no node: {line}");
            };
            let task: Value =
                serde_json::from_str(&docker(&format!("docker inspect {id}"))).expect("JSON");
            let container = &task[0]["Spec"]["ContainerSpec"];
            let mounts = container["Mounts"].as_array().cloned().unwrap_or_default();
            if let Some(directory) = data_directory(container)
                && mounts.iter().all(|mount| mount["Target"] != directory)
            {
                // Without a mount at this very path, the data belongs to the task.
                in_use.insert(format!("{service} has {id} at {directory} on {node}"));
            }
            for mount in &mounts {
                // An anonymous volume belongs to its task.
                let volume = mount["Source"].as_str().unwrap_or(id);
                let path = mount["Target"].as_str().expect("a path");
                in_use.insert(format!("{service} has {volume} at {path} on {node}"));
            }
        }
        in_use
    })
}

/// Returns where the database in a container keeps its data, as its owner knows.
fn data_directory(container: &Value) -> Option<&'static str> {
    match container["Image"].as_str()?.split([':', '@']).next()? {
        "redis" => Some("/data"),
        "postgres" | "example/geodata" => Some("/var/lib/postgresql/data"),
        _ => None,
    }
}

fn assert_data_is_kept(old: &str, new: &str, history: NodeHistory, first_seed: u64) {
    for seed in first_seed..first_seed + 6 {
        let [before, after] = data_in_use([old, new], history, seed);
        assert!(!before.is_empty(), "{old}");
        assert_eq!(before, after, "seed {seed}:\n{new}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(law_case_count(96)) })]

    #[test]
    fn a_patch_leaves_each_service_with_the_data_that_it_had(
        services in prop::collection::vec((select(&PROGRAMS[..]), deploy_keys()), 1..=3),
        history in select(&[NodeHistory::Unchanged, NodeHistory::OnePaused][..]),
        seed in any::<u32>(),
    ) {
        let services: Vec<_> = services.iter().map(|(program, keys)| (*program, keys.as_str())).collect();
        let old = stack_of(&services);
        assert_data_is_kept(&old, &patched_after(&old, history), history, seed.into());
    }
}

#[test]
fn a_database_is_pinned_to_its_own_node_and_not_to_that_of_a_neighbour() {
    let old = stack_of(&[
        ("image: redis, volumes: ['OWN:/data', 'shared:/dumps']", ""),
        (
            "image: app, volumes: ['shared:/dumps:ro']",
            "placement: {constraints: [node.hostname==manager1]}",
        ),
    ]);
    let new = patched(&old);

    assert!(new.contains("node.labels.shop_own0==true"), "{new}");
    assert_data_is_kept(&old, &new, NodeHistory::Unchanged, 1);
}

#[test]
fn no_service_is_scaled_down_for_a_network_that_is_out_of_addresses() {
    let stack = "networks: {net: {ipam: {config: [{subnet: 10.1.0.0/28}]}}}
services: {web: {image: app, networks: [net], deploy: {replicas: 20}}}";

    let report = Project::of(&[("s.yml", stack)]).words("lint s.yml");
    assert!(
        report.contains("has none left") && !report.contains("Fix:"),
        "{report}"
    );
}

#[test]
fn no_command_has_a_fix_for_databases_that_share_a_volume() {
    let database = ("image: redis, volumes: ['shared:/data']", "");
    let project = Project::of(&[("shop.yml", &stack_of(&[database, database]))]);

    for command in ["lint", "plan", "check --kind power --runs 10"] {
        let report = project.words(&format!("{command} shop.yml"));
        assert!(!report.contains("Fix"), "{report}");
    }
    assert!(project.words("lint").contains("Copy the data first"));
}

#[test]
fn a_plan_gives_a_volume_of_its_own_only_to_a_database_that_does_not_run_yet() {
    let pinned = "placement: {constraints: [node.hostname==manager1]}";
    let database = ("image: redis, volumes: ['shared:/data']", pinned);
    let both = stack_of(&[database, database]);
    let cluster = "cluster: {managers: 1}\nsteps: [run: docker stack deploy -d -c old.yml shop]";

    for (running, has_fix) in [("s1:", true), ("s0:", false)] {
        let old = stack_of(&[database]).replace("s0:", running);
        let project = Project::of(&[("old.yml", &old), ("shop.yml", &both), ("c.yaml", cluster)]);
        let report = project.words("plan shop.yml --against c.yaml");
        assert_eq!(report.contains("mount shared-s0"), has_fix, "{report}");
    }
}

#[test]
fn a_patch_restarts_a_service_only_if_it_stays_with_its_data() {
    let program = "image: nginx, volumes: ['OWN:/files']";
    let single = patched(&stack_of(&[(program, "restart_policy: {condition: none}")]));
    assert!(
        single.contains("# Cost: deploying it restarts s0."),
        "{single}"
    );
    assert!(
        single.contains("# This assumes that s0 may start again"),
        "{single}"
    );

    let unpinnable = stack_of(&[(program, "replicas: 2, restart_policy: {condition: none}")]);
    assert_eq!(patched(&unpinnable), unpinnable);
}

#[test]
fn the_command_for_a_label_says_what_it_guesses() {
    let stack = stack_of(&[("image: redis, volumes: ['OWN:/data']", "")]);
    let project = Project::of(&[("shop.yml", &stack)]);

    for command in ["lint --diff", "check --kind power --runs 10"] {
        let guessed = project.words(&format!("{command} shop.yml"));
        assert!(
            guessed.contains("The stack name shop is a guess"),
            "{guessed}"
        );

        let named = project.words(&format!("{command} live=shop.yml"));
        assert!(named.contains("where the task runs now"), "{named}");
        assert!(!named.contains("is a guess"), "{named}");
    }
}

#[test]
fn a_plan_warns_if_its_update_can_get_stuck_by_chance() {
    let stack = |tag: &str, order: &str| {
        let deploy = format!(
            "replicas: 2, update_config: {{order: {order}}}, \
             placement: {{max_replicas_per_node: 1, constraints: [node.role==worker]}}"
        );
        stack_of(&[(&format!("image: 'nginx:{tag}'"), &deploy)])
    };
    let healthy = "cluster: {managers: 1, workers: 2}\nsteps:\n- run: docker stack deploy -d -c old.yml site\n";
    let stuck = format!("{healthy}- {{at: 10s, run: docker stack deploy -d -c stuck.yml site}}\n");
    let project = Project::of(&[
        ("old.yml", &stack("1.26", "start-first")),
        ("stuck.yml", &stack("1.27", "start-first")),
        ("fixed.yml", &stack("1.27", "stop-first")),
        ("healthy.yaml", healthy),
        ("stuck.yaml", &stuck),
        ("by-name.yaml", &format!("{stuck}ties: by-name")),
    ]);

    let (report, code) = project.run("plan site=fixed.yml --against stuck.yaml");
    assert!(report.contains("s0 depends on chance"), "{report}");
    assert_eq!(code, Some(0), "{report}");

    let report = project.words("plan site=fixed.yml --against healthy.yaml");
    assert!(!report.contains("chance"), "{report}");

    let report = project.words("plan site=fixed.yml --against by-name.yaml");
    assert!(!report.contains("depends on chance"), "{report}");
}

#[test]
fn the_stacks_of_a_plan_share_the_runs_with_other_ties() {
    let stack = stack_of(&[("image: app", "replicas: 50")]);
    let project = Project::of(&[("s.yml", &stack)]);

    let report = project.words("plan --all a=s.yml");
    assert!(!report.contains("of the usual"), "{report}");

    let report = project.words("plan --all a=s.yml b=s.yml c=s.yml");
    let notes = report.matches("8 of the usual 12 runs");
    assert_eq!(notes.count(), 1, "{report}");
}

#[test]
fn no_fix_edits_a_service_with_volumes_in_the_file_of_two_stacks() {
    let stack = "x-data: &data {volumes: ['data:/data']}
services: {db: {<<: *data, image: redis}}
volumes: {data: {}}";
    let project = Project::of(&[("s.yml", stack)]);

    for (command, fix) in [("lint", "Fix"), ("check --kind power --runs 10", "Under `")] {
        let alone = project.words(&format!("{command} live=s.yml"));
        assert!(alone.contains(fix), "{alone}");

        let shared = project.words(&format!("{command} live=s.yml test=s.yml"));
        assert!(!shared.contains(fix), "{shared}");
    }
    assert!(
        project
            .words("lint live=s.yml test=s.yml")
            .contains("1 mistake in 2 stacks")
    );
}

#[test]
fn a_patch_restarts_no_service_whose_data_is_in_doubt() {
    let password = "environment: {POSTGRES_PASSWORD: abc}";
    let parent = "volumes: ['OWN:/var/lib/postgresql']";
    let is_restarted = |program: &str| {
        let stack = stack_of(&[(program, "restart_policy: {condition: none}")]);
        let ignoring = stack.replace("  s0", "  # swarmlab: ignore no-volume\n  s0");
        !patched(&ignoring).contains("condition: none")
    };

    for program in [
        format!("image: 'postgres:16', env_file: absent.env, {parent}"),
        format!("image: 'postgres:16', {password}, {parent}"),
        format!("image: 'postgres:${{UNSET_TAG}}', {password}, {parent}"),
        "image: nginx, volumes: ['/srv/uploads:/uploads']".to_owned(),
        "image: nginx, volumes: ['/mnt/ssd/uploads:/uploads']".to_owned(),
    ] {
        assert!(!is_restarted(&program), "{program}");
    }
    assert!(is_restarted(&format!(
        "image: 'postgres:18', {password}, {parent}"
    )));
    assert!(is_restarted(
        "image: nginx, volumes: ['/srv/site:/site:ro']"
    ));
}

#[test]
fn a_plan_says_that_a_database_without_a_volume_loses_its_data() {
    let project = Project::of(&[
        ("old.yml", "services: {db: {image: 'mongo:7.0.1'}}"),
        ("new.yml", "services: {db: {image: 'mongo:7.0.2'}}"),
        (
            "c.yaml",
            "cluster: {managers: 1}\nsteps: [run: docker stack deploy -d -c old.yml shop]",
        ),
    ]);

    for (file, is_lost) in [("new.yml", true), ("old.yml", false)] {
        let report = project.words(&format!("plan shop={file} --against c.yaml"));
        assert_eq!(
            report.contains("db starts without its data"),
            is_lost,
            "{report}"
        );
    }
}

#[test]
fn a_pass_says_that_it_takes_a_label_for_a_pin() {
    let stack = stack_of(&[(
        "image: redis, volumes: ['OWN:/data']",
        "placement: {constraints: [node.labels.type==worker]}",
    )]);
    let project = Project::of(&[("shop.yml", &stack)]);

    assert!(
        project
            .words("lint")
            .contains("only one node has the labels")
    );
    assert!(!project.words("lint --nodes 1+0").contains("Assumed"));
}

#[test]
fn a_patch_restarts_a_service_only_if_its_files_prove_that_it_has_one_node() {
    for (constraint, options, is_restarted) in [
        ("node.hostname==db1", "", true),
        ("node.labels.disk==ssd", "", false),
        ("node.labels.disk==ssd", " --nodes 1+2", false),
        ("node.labels.disk==ssd", " --nodes 1+0", true),
        ("node.role==manager", " --nodes 1+2", true),
    ] {
        let keys = format!("{NEVER_RESTARTS}, placement: {{constraints: [{constraint}]}}");
        let stack = stack_of(&[("image: redis, volumes: ['OWN:/data']", &keys)]);
        let report = Project::of(&[("shop.yml", &stack)]).words(&format!("lint{options}"));

        assert_eq!(report.contains("Fix:"), is_restarted, "{report}");
        assert_eq!(
            report.contains("if several nodes can run it"),
            !is_restarted,
            "{report}"
        );
    }
}

#[test]
fn a_variable_keeps_only_the_edits_that_it_decides_out_of_a_patch() {
    let with_volume = "image: app, volumes: ['OWN:/files']";
    for (program, keys, is_patched) in [
        (with_volume, "replicas: '${UNSET}'", false),
        (
            with_volume,
            "resources: {limits: {memory: '${UNSET}'}}",
            true,
        ),
        ("image: app, volumes: ['OWN:${UNSET}']", "", false),
        ("image: '${UNSET}', ports: [80]", NEVER_RESTARTS, false),
        (
            "image: '${UNSET}/redis', ports: [80]",
            NEVER_RESTARTS,
            false,
        ),
        (
            "image: 'app:${UNSET}', build: ., ports: [80]",
            NEVER_RESTARTS,
            true,
        ),
        (
            "image: nginx, environment: ['A=${UNSET}']",
            NEVER_RESTARTS,
            true,
        ),
    ] {
        let stack = stack_of(&[(program, keys)]);
        assert_eq!(patched(&stack) != stack, is_patched, "{stack}");
    }
}

#[test]
fn a_patch_restarts_no_pinned_service_whose_data_may_lie_anywhere() {
    let keys = format!("{NEVER_RESTARTS}, placement: {{constraints: [node.hostname==db1]}}");
    let data = "OWN:/var/lib/postgresql/data";
    for (program, is_restarted) in [
        (
            "app, ports: [80], environment: [MYSQL_ROOT_PASSWORD_FILE=/run/pw]",
            false,
        ),
        ("app, ports: ['15432:5432']", false),
        ("bitnami/redis, ports: [7000]", false),
        ("app, ports: [5432], volumes: ['OWN:/backups']", false),
        ("app, ports: [1433]", false),
        // This publisher keeps the data elsewhere.
        ("bitnami/postgresql, ports: [80], volumes: ['DATA']", false),
        ("app, ports: [80], environment: [POSTGRES_HOST=db]", false),
        ("app, ports: [80], build: .", true),
        ("nginx, ports: [5432]", true),
    ] {
        let program = format!("image: {}", program.replace("'DATA'", &format!("'{data}'")));
        let stack = stack_of(&[(&program, &keys)]);
        let report = Project::of(&[("shop.yml", &stack)]).words("lint");

        assert_eq!(patched(&stack) != stack, is_restarted, "{stack}");
        assert_eq!(
            report.contains("The patch leaves a possible fix out"),
            !is_restarted,
            "{report}"
        );
        assert!(!report.contains("no-volume"), "{report}");
    }
}

#[test]
fn a_patch_stops_no_task_that_needs_a_paused_node() {
    let with_volume = "image: redis, volumes: ['OWN:/data']";
    let on_workers = "constraints: [node.role==worker]";
    let restarting = format!("{NEVER_RESTARTS}, placement: {{{on_workers}}}");
    let on_paused =
        format!("{NEVER_RESTARTS}, placement: {{constraints: [node.hostname==worker2]}}");
    let one_on_each = format!("replicas: 2, placement: {{max_replicas_per_node: 1, {on_workers}}}");

    for (program, keys) in [
        (with_volume, restarting.as_str()),
        // The pin of the same patch may label the paused node.
        (with_volume, NEVER_RESTARTS),
        (with_volume, &on_paused),
        ("image: nginx, volumes: ['OWN:/files']", &one_on_each),
    ] {
        let old = stack_of(&[(program, keys)]);
        let new = patched_after(&old, NodeHistory::OnePaused);
        assert_data_is_kept(&old, &new, NodeHistory::OnePaused, 1);
    }

    let stateless = stack_of(&[("image: nginx", &restarting)]);
    assert_ne!(patched_after(&stateless, NodeHistory::OnePaused), stateless);
}

#[test]
fn a_patch_moves_a_mount_only_for_a_value_that_is_stated_or_exported() {
    let stack = |tag: &str, volume: &str| {
        let program = format!(
            "image: 'postgres:{tag}', environment: [POSTGRES_PASSWORD=abc], \
             volumes: ['{volume}:/var/lib/postgresql/data']"
        );
        stack_of(&[(&program, "placement: {constraints: [node.hostname==db1]}")])
    };
    let moves_mount = |project: &Project, variables: &[(&str, &str)]| {
        let (patch, ..) = run_in(project.0.path(), &["lint", "--diff"], variables);
        patch.contains("own0:/var/lib/postgresql")
    };

    for (text, value) in [
        (stack("${V:-18}", "OWN"), "18"),
        (stack("18", "${V-OWN}"), "own0"),
    ] {
        let project = Project::of(&[("shop.yml", &text)]);
        assert!(!moves_mount(&project, &[]), "{text}");
        let report = project.words("lint");
        assert!(
            report.contains("it depends on the default of V"),
            "{report}"
        );

        assert!(moves_mount(&project, &[("V", value)]), "{text}");
        let facts = format!("environment: {{V: '{value}'}}");
        let stated = Project::of(&[("shop.yml", &text), (".swarmlab.yaml", &facts)]);
        assert!(moves_mount(&stated, &[]), "{text}");
    }
}

#[test]
fn a_single_fix_has_its_edit_unless_it_may_lose_data() {
    let mistake_of = |program, keys, workloads: &str| {
        let files = [
            ("shop.yml".to_owned(), stack_of(&[(program, keys)])),
            (
                ".swarmlab.yaml".to_owned(),
                format!("workloads: {{{workloads}}}"),
            ),
        ];
        let view = LintView::of("shop", &files, true).expect("a stack");
        json!(view.findings[0])
    };

    for program in ["image: redis", "image: nginx, volumes: [/files]"] {
        let mistake = mistake_of(program, NEVER_RESTARTS, "");
        assert_eq!(mistake["fixed_files"], json!({}), "{mistake}");
        assert_eq!(
            mistake["untested"]["text"],
            "once the data of s0 is in a named volume or may be lost, restart s0 whenever it ends"
        );

        let mistake = mistake_of(program, NEVER_RESTARTS, "s0: keeps-nothing");
        assert!(mistake["fixed_files"]["shop.yml"].is_string(), "{mistake}");
    }

    let mistake = mistake_of(
        "image: app, volumes: ['OWN:/files']",
        "replicas: '${COUNT}'",
        "",
    );
    assert!(mistake["fixed_files"]["shop.yml"].is_string(), "{mistake}");
    let fix = mistake["finding"]["review"]["change"].to_string();
    assert!(fix.contains("the unset COUNT"), "{fix}");
}
