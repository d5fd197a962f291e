//! Stack files and folders as the input of `plan`, `check`, `maintain`, `size` and `sweep`.

use std::fmt::Write as _;

use expect_test::expect;
use serde_json::Value;

use crate::{run, run_in};

pub(crate) const WEB: &str = "services:\n  web: {image: 'shop:1', deploy: {replicas: 2}}\n";
pub(crate) const DB: &str =
    "services:\n  db:\n    image: redis:7\n    volumes: ['data:/data']\nvolumes: {data: {}}\n";
/// Each command, with options that keep it quick.
pub(crate) const COMMANDS: [&str; 6] = [
    "plan",
    "size",
    "maintain --no-remedies",
    "sweep --seeds 1",
    "check --runs 20 --no-remedies",
    "check --depth 1 --ties by-name --no-remedies",
];

/// A temporary folder with files, in which the program is run.
pub(crate) struct Project(pub(crate) tempfile::TempDir);

impl Project {
    pub(crate) fn of(files: &[(&str, &str)]) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        for (name, text) in files {
            let path = folder.path().join(name);
            std::fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
            std::fs::write(path, text).expect("a file");
        }
        Self(folder)
    }

    /// Both outputs, and the exit code.
    pub(crate) fn run(&self, line: &str) -> (String, Option<i32>) {
        let (out, err, code) = run_in(self.0.path(), &line.split(' ').collect::<Vec<_>>(), &[]);
        (out + &err, code)
    }

    /// The output in one line.
    pub(crate) fn words(&self, line: &str) -> String {
        let (output, _) = self.run(line);
        output.split_whitespace().collect::<Vec<_>>().join(" ")
    }

    pub(crate) fn json(&self, line: &str) -> Value {
        let line = format!("{line} --format json");
        let (out, err, _) = run_in(self.0.path(), &line.split(' ').collect::<Vec<_>>(), &[]);
        serde_json::from_str(&out).unwrap_or_else(|_| panic!("{out}{err}"))
    }

    /// The IDs of the findings, in one line.
    pub(crate) fn findings(&self, line: &str) -> String {
        let findings = self.json(line)["verdict"]["findings"]
            .as_array()
            .cloned()
            .unwrap_or_default();
        findings
            .iter()
            .filter_map(|finding| finding["id"].as_str())
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// The last paragraph of a report.
    pub(crate) fn answer(&self, line: &str) -> String {
        let (output, _) = self.run(line);
        output.rsplit("\n\n").next().expect("a line").to_owned()
    }
}

#[test]
fn a_stack_file_in_place_of_a_cluster_gets_commands_that_compare_the_versions() {
    let newer = WEB.replace("shop:1", "shop:2");
    let project = Project::of(&[("v1.yml", WEB), ("v2.yml", &newer)]);

    let (error, code) = project.run("plan v2.yml --against v1.yml");
    assert_eq!(code, Some(2));
    let advice = error.replace("STACK", "shop");
    let advice: Vec<&str> = advice.split('`').skip(1).step_by(2).collect();
    let [save, options] = advice[..] else {
        panic!("{error}")
    };

    project.run(save.strip_prefix("swarmlab ").expect(save));
    let report = project.words(&format!("plan v2.yml {options}"));
    assert!(report.contains("Image: shop:1 → shop:2"), "{report}");
}

#[test]
fn every_command_takes_stack_files_and_says_what_they_lack() {
    let stack = "services:\n  web: {image: 'shop:1', secrets: [key], env_file: web.env, hostname: 'a${SHOP_HOST}${SHOP_EXTRA:-}'}\nsecrets: {key: {file: key.txt}}\n";
    let project = Project::of(&[("shop/compose.yml", stack), ("shop/.env", "SHOP_HOST=x\n")]);
    for command in COMMANDS {
        let out = project.words(&format!("{command} shop"));
        assert!(
            out.contains("empty: SHOP_HOST → `docker stack deploy` does not read .env"),
            "{command}: {out}"
        );
        assert!(
            out.contains("placeholders are used: shop/key.txt, shop/web.env"),
            "{command}: {out}"
        );
    }
}

#[test]
fn every_command_takes_a_cluster_beside_them() {
    let project = Project::of(&[
        ("shop.yml", WEB),
        ("own.yaml", "cluster: {managers: 1, workers: 1}"),
    ]);
    for command in COMMANDS {
        let (out, code) = project.run(&format!("{command} own.yaml shop.yml"));
        assert!(
            code < Some(2) && !out.contains("ade-up"),
            "{command}: {out}"
        );
        let with_flags = "shop -c shop.yml --against own.yaml";
        let (same, _) = project.run(&format!("{command} {with_flags}"));
        assert_eq!(out, same.replace(with_flags, "own.yaml shop.yml"));
    }
}

#[test]
fn files_and_folders_are_sorted_into_stacks() {
    let more = "services: {web: {deploy: {replicas: 5}}}";
    let long = format!("{}.yml", "x".repeat(80));
    let project = Project::of(&[
        ("all/shop/docker-compose.yml", WEB),
        ("all/shop/docker-compose.prod.yml", more),
        ("all/shop/docker-compose.override.yml", more),
        ("all/my blog/compose.yaml", DB),
        ("all/my blog/docker-stack.yml", WEB),
        ("all/notes.yml", "a: b"),
        ("more.yml", more),
        (&long, WEB),
    ]);
    let mut told = String::new();
    for files in [
        "all",
        "all/shop --name live",
        "all/shop/docker-compose.prod.yml all/shop/docker-compose.yml",
        "all/shop/docker-compose.yml more.yml",
        "a=all/shop/docker-compose.yml,more.yml b=all/shop/docker-compose.yml",
        &long,
    ] {
        let result = project.json(&format!("maintain --order worker1 --no-remedies {files}"));
        let _ = writeln!(told, "{files}");
        for it in result["services"].as_array().expect("services") {
            let _ = writeln!(told, "  {} {}", it["service"], it["series"][0]["desired"]);
        }
    }
    expect![[r#"
        all
          "my-blog_web" 2
          "shop_web" 5
        all/shop --name live
          "live_web" 5
        all/shop/docker-compose.prod.yml all/shop/docker-compose.yml
          "docker-compose_web" 5
        all/shop/docker-compose.yml more.yml
          "docker-compose_web" 5
        a=all/shop/docker-compose.yml,more.yml b=all/shop/docker-compose.yml
          "a_web" 5
          "b_web" 2
        xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx.yml
          "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx_web" 2
    "#]]
    .assert_eq(&told);
    assert!(
        project.words("plan all").contains(
            "not deployed: all/my blog/compose.yaml, all/shop/docker-compose.override.yml"
        )
    );
}

#[test]
fn a_refused_stack_leaves_the_others_of_its_folder_their_answer() {
    let project = Project::of(&[
        ("shop.yml", WEB),
        ("bad.yml", "services: {a: {image: b, networks: [missing]}}"),
    ]);
    let (out, code) = project.run("plan .");
    expect![[r#"
        Stack shop: 2 to create, 0 to change, 0 to remove

        Generated cluster: 3 managers and 2 workers on Docker 28.2.2, each with 4 CPUs and 8GiB.

          ✗ bad.yml is left out, because docker refuses it: service a: undefined network "missing"
          Note: nothing is reserved, so the scheduler puts any number of tasks on a node.

          + service shop_web; network shop_default

          `--all` shows the whole report, with 1 routine assumption.

        ✗ Without 1 of 2 stacks: Everything would run, after 1.3s.
    "#]]
    .assert_eq(&out);
    assert_eq!(code, Some(1));
}

#[test]
fn a_variable_that_docker_does_not_need_stays_empty_beside_one_that_it_needs() {
    let project = Project::of(&[(
        "shop.yml",
        "services: {web: {image: 'shop:${SHOP_TAG}', environment: ['A=${SHOP_A}', 'Z=${SHOP_Z}']}}",
    )]);
    let report = project.words("check shop.yml --runs 20 --no-remedies");
    assert!(report.contains("without them: SHOP_TAG →"), "{report}");
    assert!(
        report.contains("they are empty: SHOP_A, SHOP_Z"),
        "{report}"
    );
}

#[test]
fn a_generated_label_keeps_the_name_of_its_stack() {
    let project = Project::of(&[(
        "shop.yml",
        "services: {web: {image: nginx, deploy: {placement: {constraints: [node.labels.shop_data==true]}}}}",
    )]);
    let report = project.words("plan shop.yml");
    assert!(report.contains("`shop_data=true` on"), "{report}");
}

#[test]
fn a_size_does_not_grow_for_a_task_that_is_larger_than_a_node() {
    let project = Project::of(&[(
        "shop.yml",
        "services: {web: {image: nginx, ports: ['80:80'], deploy: {resources: {reservations: {memory: 64G}}}}}",
    )]);
    let report = project.words("size shop.yml");
    assert!(
        report.contains("at any size, no node takes web.1"),
        "{report}"
    );
    assert!(report.contains("insufficient resources"), "{report}");
    assert!(!report.contains("ingress"), "{report}");
}

#[test]
fn only_a_plan_is_refused_for_an_unset_tag() {
    let project = Project::of(&[(
        "shop.yml",
        "services: {web: {image: 'shop:${SHOP_TAG}', ports: ['80:${SHOP_PORT}']}}",
    )]);
    assert!(
        project
            .answer("plan shop.yml")
            .starts_with("✗ Docker refuses")
    );
    assert!(
        project
            .words("check shop.yml --runs 20")
            .contains("without them: SHOP_PORT, SHOP_TAG")
    );
    assert!(
        !project
            .words("sweep shop.yml --vary SHOP_TAG=1,2 --set SHOP_PORT=80")
            .contains("unset")
    );
}

#[test]
fn wrong_inputs_say_what_would_be_right() {
    let project = Project::of(&[
        ("shop.yml", WEB),
        ("bad.yml", "services: {a: {image: b, port: 80}}"),
        ("own.yaml", "cluster: {managers: 1}"),
        ("empty/a.txt", ""),
    ]);
    let mut told = String::new();
    for line in [
        "check bad.yml",
        "check empty",
        "check own.yaml own.yaml",
        "check own.yaml --nodes 1+1",
        "plan own.yaml",
        "check . --name a",
        "maintain shop.yml --script a.sh",
        "run bad.yml",
    ] {
        let (out, code) = project.run(line);
        assert_eq!(code, Some(2), "{line}: {out}");
        told += &out;
    }
    expect![[r#"
        swarmlab: docker refuses the stack: services.a Additional property port is not allowed
          bad.yml:1:26: did you mean `ports`?
        swarmlab: empty: this directory has no stack file: expected a .yml or .yaml file with `services`, at most 3 folders down
        swarmlab: own.yaml cannot be used with own.yaml: give one cluster, and any number of stack files
        swarmlab: --nodes cannot be used with own.yaml, which has a cluster of its own
        swarmlab: a plan needs a stack file beside the cluster: `swarmlab plan stack.yml --against cluster.yaml`
        swarmlab: --name is for one stack, and there are 2: write NAME=FILE for each
        swarmlab: --script needs your own cluster: add --against or --from-docker
        swarmlab: docker refuses the stack: services.a Additional property port is not allowed
          bad.yml:1:26: did you mean `ports`?
    "#]].assert_eq(&told);
}

#[test]
fn a_made_up_cluster_has_what_the_files_ask_for_and_no_weakness() {
    let stack = "
services:
  db: {image: 'redis:7', volumes: ['data:/data'], deploy: {placement: {constraints: [node.labels.db == true, node.role == manager]}}}
  log: {image: a, logging: {driver: loki}, deploy: {placement: {constraints: [node.hostname == store, node.labels.tier == b]}}}
  edge: {image: a, deploy: {replicas: 3, placement: {max_replicas_per_node: 1, constraints: [node.labels.tier == a]}}}
  big: {image: a, deploy: {replicas: 2, resources: {reservations: {memory: 20G}}, placement: {constraints: [node.labels.tier != a]}}}
volumes: {data: {}}";
    let project = Project::of(&[("shop.yml", stack)]);
    expect![[r#"
        Stack shop: 5 to create, 0 to change, 0 to remove

        Generated cluster: 3 managers and 8 workers on Docker 28.2.2, each with 4 CPUs and 64GiB; `db=true`
        on manager1, `tier=a` on 5 nodes, `tier=b` on store.

          ! db and log are single points of failure. Each is down when its node fails.

          + services shop_big, shop_db, shop_edge, shop_log; network shop_default

          `--all` shows the whole report, with 2 routine assumptions.

        ✓ Everything would run, after 1.3s.
    "#]].assert_eq(&project.run("plan shop.yml").0);
    expect!["plan/shop/one-node/shop_db plan/shop/one-node/shop_log"]
        .assert_eq(&project.findings("plan shop.yml"));
}

#[test]
fn a_size_has_a_worker_for_a_pinned_service() {
    let stack = DB.replace("    volumes", "    deploy: {placement: {constraints: [node.labels.db == true, node.role == worker]}}\n    volumes");
    let size = Project::of(&[("shop.yml", &stack)]).json("size shop.yml");
    assert_eq!(
        (&size["workers"], &size["verdict"]["passes"]),
        (&1.into(), &true.into())
    );
}

#[test]
fn a_tested_change_removes_its_finding_from_the_file() {
    for command in [
        "plan",
        "maintain",
        "check --runs 60 --kind power",
        "check --depth 1 --ties by-name",
    ] {
        let line = format!("{command} shop.yml");
        let worst = Project::of(&[("shop.yml", DB)]).json(&line)["verdict"]["findings"][0].clone();
        assert_eq!(
            (&worst["review"]["file"], &worst["review"]["line"]),
            (&"shop.yml".into(), &4.into()),
            "{worst}"
        );
        let keys = worst["review"]["change"]["stack_line"]
            .as_str()
            .expect(command);
        let changed = Project::of(&[(
            "shop.yml",
            &DB.replace("    volumes", &format!("    {keys}\n    volumes")),
        )]);
        assert!(
            !changed
                .findings(&line)
                .contains(worst["id"].as_str().expect("an ID")),
            "{command}"
        );
    }
}

#[test]
fn the_report_on_ten_services_fits_forty_lines_besides_its_code() {
    let mut stack = "services:\n".to_owned();
    for number in 0..10 {
        let _ = writeln!(
            stack,
            "  service-number-{number}: {{image: 'team/app{number}:${{SHOP_TAG:-1}}', ports: ['80{number}:80'], hostname: 'a$SHOP_NAME_{number}', restart: always, \
             command: serve, volumes: ['data:/data', '/srv/a:/a'], healthcheck: {{test: probe, interval: 2s}}, deploy: {{replicas: {}, \
             restart_policy: {{max_attempts: 1}}, update_config: {{parallelism: 2}}, resources: {{limits: {{memory: 5G}}}}}}}}",
            1 + number % 2
        );
    }
    let project = Project::of(&[("docker-compose.yml", &(stack + "volumes: {data: {}}"))]);
    project.run("plan docker-compose.yml --no-remedies --save old.yaml");
    for command in [
        "plan",
        "plan --against old.yaml",
        "size",
        "maintain --order worker1",
        "check --runs 30",
    ] {
        let line = format!("{command} docker-compose.yml");
        let (out, ..) = run_in(
            project.0.path(),
            &line.split(' ').collect::<Vec<_>>(),
            &[("SHOP_TAG", "2")],
        );
        let is_code = |line: &&str| line.starts_with("          ");
        // `check` names every service in its table and in its advice, so it grows with them.
        if !command.starts_with("check") {
            assert!(out.lines().filter(|it| !is_code(it)).count() <= 40, "{out}");
        }
        for said in [
            "nothing is reserved",
            "the memory limits on",
            "has no `window`",
        ] {
            assert!(
                out.split_whitespace()
                    .collect::<Vec<_>>()
                    .join(" ")
                    .contains(said),
                "{out}"
            );
        }
    }
}

#[test]
fn the_last_line_is_no_plain_success_with_a_known_fault() {
    let published = "services: {web: {image: 'shop:1', ports: ['80:80']}}";
    let project = Project::of(&[
        ("exits.yml", "services: {db: {image: 'postgres:16'}}"),
        (
            "twice.yml",
            &DB.replace("    volumes", "    deploy: {replicas: 2}\n    volumes"),
        ),
        (
            "both.yml",
            &DB.replace(
                "  db:",
                "  other: {image: redis, volumes: ['data:/data']}\n  db:",
            ),
        ),
        (
            "late.yml",
            "services: {web: {image: a, build: ., healthcheck: {test: 'true', interval: 20m}}}",
        ),
        ("web.yml", published),
        ("new.yml", &published.replace(":1", ":2")),
    ]);
    project.run("plan web.yml --save old.yaml");
    let lines = [
        "plan exits.yml",
        "size exits.yml",
        "plan twice.yml",
        "plan both.yml",
        "plan late.yml",
        "plan web=new.yml old.yaml",
    ];
    expect![[r#"
        ✗ db can lose its data; db runs postgres, which exits at its first start unless POSTGRES_PASSWORD is
          set; everything else would run, after 1.3s.
        ✗ 3 managers without workers are enough. But db runs postgres, which exits at its first start unless
          POSTGRES_PASSWORD is set.
        ✗ db can lose its data; db is a database, and two of its tasks can write to data at once; everything
          would run, after 1.3s.
        ✗ db, other can lose their data; the databases db and other can both write to data; everything would
          run, after 1.3s.
        ✗ web waits for its first health check.
        ! 33 of 151 requests fail; everything would run, after 9.1s; web is down for 2.4s.
    "#]].assert_eq(&lines.map(|it| project.answer(it)).concat());
    assert!(
        project
            .words("plan late.yml")
            .contains(r#"set: start_period: "1m0s""#)
    );
}

#[test]
fn an_import_skips_prompts() {
    let (nodes, ..) = run(&["shell"], "docker node inspect self\n");
    let nodes = &nodes[nodes.find("[\n").expect("a list")..];
    let plain = run(&["import"], nodes).0;
    for prompt in [
        "[root@m1 ~]# ",
        "[node1] (local) root@10.0.0.8 ~\n$ ",
        "[12:01:33] a@m1 $ ",
        "[0] $ ",
        "[fred@m1]$ ",
        "{9:15}~ ➭ ",
        "PS C:\\> ",
        "\x1b[01;32m[a@m1]\x1b[0m$ ",
    ] {
        let (out, err, code) = run(
            &["import"],
            &format!("{prompt}docker node inspect self\n\x1b[?2004l\r{nodes}{prompt}"),
        );
        assert_eq!((out, code), (plain.clone(), Some(0)), "{prompt}: {err}");
    }
}

#[test]
fn a_health_check_without_its_program_fails() {
    let project = Project::of(&[(
        "a.yml",
        "services: {web: {image: 'httpd:2.4', healthcheck: {test: curl -f localhost}, deploy: {replicas: 3}}}",
    )]);
    for line in ["plan a.yml", "check a.yml --faults 0 --ties by-name"] {
        let (out, code) = project.run(line);
        assert!(
            code == Some(1) && out.contains("a.yml:1: web runs httpd:2.4, which has no curl"),
            "{out}"
        );
    }
}

#[test]
fn a_stack_file_comes_through_standard_input() {
    let saved_on_windows = format!("\u{feff}{}", DB.replace('\n', "\r\n"));
    let (out, err, code) = run(&["maintain", "-", "--no-remedies"], &saved_on_windows);
    assert!(
        code == Some(1) && out.contains("db.1 finds an empty volume"),
        "{out}{err}"
    );
}

/// Writes keys into the entry of a service, as its owner would.
fn merge(into: &mut Value, keys: Value) {
    match keys {
        Value::Object(keys) => keys
            .into_iter()
            .for_each(|(key, value)| merge(&mut into[key], value)),
        value => *into = value,
    }
}

#[test]
fn a_mistake_in_a_file_gets_a_change_that_removes_it() {
    let pinned = "placement: {constraints: [node.hostname==worker1]}";
    let redis = "image: 'redis:7', volumes: ['data:/data']";
    let every = &["plan", "size", "check --runs 4", "maintain"][..];
    let mut told = String::new();
    for (commands, services) in [
        (every, "a: {image: 'postgres:16'}".to_owned()),
        (
            &every[..2],
            format!(
                "a: {{image: 'postgres:18', environment: [POSTGRES_PASSWORD=x], volumes: ['data:/var/lib/postgresql/data'], deploy: {{{pinned}}}}}"
            ),
        ),
        (
            &every[1..3],
            "a: {image: 'httpd:alpine', healthcheck: {test: curl -f localhost}}".to_owned(),
        ),
        (
            &every[1..3],
            format!("a: {{{redis}, deploy: {{replicas: 2, {pinned}}}}}"),
        ),
        (
            &every[1..3],
            "a: {image: nginx, deploy: {restart_policy: {max_attempts: 9}}}".to_owned(),
        ),
        (&every[..1], "a: {image: alpine}".to_owned()),
        (
            &["plan --nodes 3+0"],
            "a: {image: nginx, deploy: {resources: {reservations: {memory: 12G}}}}".to_owned(),
        ),
        (
            &every[..1],
            "a: {image: nginx, deploy: {placement: {constraints: [node.id==x]}}}".to_owned(),
        ),
    ] {
        let text = format!("services: {{{services}}}\nvolumes: {{data: {{}}, data-a: {{}}}}\n");
        for command in commands {
            let line = format!("{command} s.yml");
            let result = Project::of(&[("s.yml", &text)]).json(&line);
            let mut findings = result["verdict"]["findings"]
                .as_array()
                .into_iter()
                .flatten();
            let found = findings.find(|it| it["review"]["change"].is_object());
            let found = found.unwrap_or_else(|| panic!("{line}: {text}"));
            let keys = found["review"]["change"]["stack_line"]
                .as_str()
                .expect("keys");
            let mut file: Value = serde_yaml::from_str(&text).expect("a file");
            merge(
                &mut file["services"]["a"],
                serde_yaml::from_str(keys).expect(keys),
            );
            let exported = file.to_string().replace("${POSTGRES_PASSWORD}", "k7Qw2zLp");
            let left = Project::of(&[("s.yml", &exported)]).findings(&line);
            let id = found["id"].as_str().expect("an ID");
            assert!(!left.contains(id), "{line}: {file}");
            let _ = writeln!(told, "{id}: {keys}");
        }
    }
    expect![[r#"
        plan/s/exits/s_a: environment: {POSTGRES_PASSWORD: "${POSTGRES_PASSWORD}"}
        size/exits/s_a: environment: {POSTGRES_PASSWORD: "${POSTGRES_PASSWORD}"}
        check/exits/s_a: environment: {POSTGRES_PASSWORD: "${POSTGRES_PASSWORD}"}
        maintain/exits/s_a: environment: {POSTGRES_PASSWORD: "${POSTGRES_PASSWORD}"}
        plan/s/exits/s_a: volumes: ["data:/var/lib/postgresql"]
        size/exits/s_a: volumes: ["data:/var/lib/postgresql"]
        size/exits/s_a: healthcheck: {test: "wget -q -O /dev/null localhost"}
        check/served/s_a: deploy: {replicas: 2}
        size/shared-data/s_a: deploy: {replicas: 1}
        check/shared-data/s_a: deploy: {replicas: 1}
        size/no-restart-window/s_a: deploy: {restart_policy: {max_attempts: 0}}
        check/served/s_a: deploy: {replicas: 2}
        plan/s/short/s_a: deploy: {restart_policy: {condition: on-failure}}
        plan/s/unplaced/s_a: deploy: {resources: {reservations: {memory: 6144M}}}
        plan/s/unplaced/s_a: deploy: {placement: {constraints: []}}
    "#]]
    .assert_eq(&told);
}

#[test]
fn a_missing_env_file_excuses_only_its_own_service() {
    let text = "services: {a: {image: 'postgres:16', env_file: a.env}, b: {image: 'postgres:16'}}";
    let told = Project::of(&[("s.yml", text)]).words("sweep --seeds 1 s.yml");
    assert!(told.contains("warning: s.yml:1: b runs postgres"), "{told}");
}

#[test]
fn a_command_that_is_not_simulated_is_no_restart_loop() {
    let text = "services: {a: {image: alpine, command: sh -c 'apk add x; sleep 1d'}}";
    let (told, code) = Project::of(&[("s.yml", text)]).run("plan s.yml");
    assert!(
        told.contains("apk is not simulated") && !told.contains("restarting"),
        "{told}"
    );
    assert_eq!(code, Some(1));
}

#[test]
fn a_restart_loop_leaves_the_failures_to_the_moments_of_the_other_services() {
    let project = Project::of(&[(
        "s.yml",
        &DB.replace("services:\n", "services:\n  loop: {image: alpine}\n"),
    )]);
    let (out, _) = project.run("check s.yml --kind power --ties by-name --format jsonl");
    let runs: Vec<Value> = out
        .lines()
        .filter_map(|it| serde_json::from_str(it).ok())
        .collect();
    let last_ns = runs
        .iter()
        .filter_map(|it| it["faults"][0]["at_ns"].as_u64())
        .max();
    assert!(last_ns.is_some_and(|it| it < 60_000_000_000), "{last_ns:?}");
    let broken: String = runs.iter().map(|it| it["broken"].to_string()).collect();
    assert!(
        broken.contains("s_db") && !broken.contains("s_loop"),
        "{broken}"
    );
    let (out, _) = project.run("check s.yml --kind power --ties by-name --no-remedies --all");
    assert!(out.contains("the recovery of loop"), "{out}");
}

#[test]
fn traefik_probes_its_servers_in_an_idle_swarm() {
    let stack = "\
services:
  proxy:
    image: traefik:v3.1
    command: [--providers.swarm, '--entrypoints.web.address=:80']
    ports: ['80:80']
    volumes: ['/var/run/docker.sock:/var/run/docker.sock']
  web:
    image: nginx
    deploy:
      labels:
        - traefik.http.routers.web.rule=Host(`localhost`)
        - traefik.http.services.web.loadbalancer.server.port=81
        - traefik.http.services.web.loadbalancer.healthcheck.path=/
";
    let scenario = "cluster: {managers: 1}\n\
        steps: [{run: docker stack deploy -d -c s.yml s}, {at: 62s, run: curl -s localhost}]";
    let told = Project::of(&[("s.yml", stack), ("run.yaml", scenario)]).words("run run.yaml");
    assert!(told.contains(" 503 "), "{told}");
}

#[test]
fn a_run_fails_if_its_stack_lacks_the_file_of_a_secret_or_a_config() {
    let scenario = "cluster: {managers: 1}\nsteps: [run: docker stack deploy -d -c shop.yml shop]";
    for key in ["secrets", "configs"] {
        let stack = format!("services: {{web: {{image: nginx}}}}\n{key}: {{a: {{file: a.txt}}}}");
        let project = Project::of(&[("s.yaml", scenario), ("shop.yml", &stack)]);

        let (report, code) = project.run("run -q s.yaml");
        assert_eq!(code, Some(1), "{report}");
        assert!(report.contains("a.txt"), "{report}");
    }
}

/// In one of the random runs, a round of the scheduler comes between two events of a task.
#[test]
fn a_global_service_in_a_restart_loop_gets_its_verdict() {
    let looping = "services: {a: {image: alpine, command: 'false', deploy: {mode: global}}}";
    let line = "check stack.yml --no-remedies --only-expected --random-runs 60 --until 1m";
    let (text, code) = Project::of(&[("stack.yml", looping)]).run(line);
    assert!(text.contains("It played 1,060 runs"), "{text}");
    assert_eq!(code, Some(0), "{text}");
}

#[test]
fn a_registry_runs_with_its_settings_in_a_config() {
    let registry = "\
services:
  registry:
    image: registry:2
    configs: [{source: settings, target: /etc/docker/registry/config.yml}]
configs:
  settings: {external: true}
";
    let (text, code) = Project::of(&[("stack.yml", registry)]).run("run stack.yml");
    assert!(text.contains(" 1/1 "), "{text}");
    assert_eq!(code, Some(0), "{text}");
}
