//! A command fails for each defect that it sees, and for what it could not decide.

use proptest::prelude::*;
use serde_json::{Value, json};

use super::projects::Project;
use crate::remedies::advice::service;

const CHECK: &str = "check --runs 30 --no-remedies";
const GATES: [&str; 4] = [
    CHECK,
    "plan --no-remedies",
    "maintain --no-remedies",
    "size",
];
const PINNED: &str = "placement: {constraints: [node.hostname==worker1]}";
const POSTGRES: &str = "image: 'postgres:16', volumes: ['data:/var/lib/postgresql/data']";
const PASSWORD: &str = "environment: {POSTGRES_PASSWORD_FILE: /key}";

fn stack_file(services: &str) -> String {
    format!("services: {{{services}}}\nvolumes: {{data: {{}}}}\n")
}

fn stack(services: &str) -> Project {
    Project::of(&[("s.yml", &stack_file(services))])
}

/// Returns the findings that fail a command.
fn failing(project: &Project, line: &str) -> Vec<Value> {
    let report = project.json(line);
    let findings = report["verdict"]["findings"].as_array();
    let mut findings = findings.cloned().unwrap_or_default();
    findings.retain(|finding| finding["fails"] == true);
    findings
}

fn fails_for(project: &Project, line: &str, kind: &str) -> bool {
    failing(project, line).iter().any(|it| it["kind"] == kind)
}

#[test]
fn every_command_fails_for_a_database_without_a_volume_or_a_password() {
    let no_volume = stack("db: {image: 'mongo:7', deploy: {mode: global}}");
    let no_password = stack(&format!("db: {{{POSTGRES}, deploy: {{{PINNED}}}}}"));
    for command in GATES.into_iter().chain(["lint"]) {
        let line = format!("{command} s.yml");
        assert!(fails_for(&no_volume, &line, "no-volume"), "{line}");
        assert!(fails_for(&no_password, &line, "exits"), "{line}");

        let by_severity = format!("{line} --fail-on high");
        assert!(fails_for(&no_volume, &by_severity, "no-volume"), "{line}");
    }
}

#[test]
fn a_comment_accepts_a_defect_in_every_command() {
    let text = "services:\n  db:  # swarmlab: ignore no-volume it only has test data\n    \
                image: mongo:7\n    deploy: {mode: global}\n";
    let project = Project::of(&[("s.yml", text)]);
    for command in GATES.into_iter().chain(["lint"]) {
        for options in ["", " --fail-on low"] {
            let line = format!("{command} s.yml{options}");
            assert!(!fails_for(&project, &line, "no-volume"), "{line}");
        }
    }
}

/// Returns a scenario that deploys each of the files as the stack `s`, one after the other.
fn deploying(texts: &[&str]) -> String {
    let mut files = serde_json::Map::new();
    let mut steps = Vec::new();
    for (index, text) in texts.iter().enumerate() {
        files.insert(format!("{index}.yml"), json!(text));
        steps.push(json!({"run": format!("docker stack deploy -d -c {index}.yml s")}));
    }

    let cluster = json!({"managers": 3, "workers": 3});
    let scenario = json!({"cluster": cluster, "files": files, "steps": steps});
    serde_yaml::to_string(&scenario).expect("YAML")
}

#[test]
fn a_scenario_fails_for_the_mistakes_in_its_specs() {
    let start_first = format!("deploy: {{{PINNED}, update_config: {{order: start-first}}}}");
    let mistakes = [
        ("exits", format!("{POSTGRES}, deploy: {{{PINNED}}}")),
        ("local-volume", format!("{POSTGRES}, {PASSWORD}")),
        (
            "two-writers",
            format!("{POSTGRES}, {PASSWORD}, {start_first}"),
        ),
        (
            "no-node",
            "image: a, deploy: {mode: global, placement: {constraints: [node.role==wroker]}}"
                .to_owned(),
        ),
    ];

    for (kind, keys) in mistakes {
        let scenario = deploying(&[&stack_file(&format!("db: {{{keys}}}"))]);
        let project = Project::of(&[("s.yaml", &scenario)]);
        for command in [
            "check --faults 0",
            "check --depth 1 --runs 5",
            "maintain",
            "size",
        ] {
            let line = format!("{command} --no-remedies s.yaml");
            assert!(fails_for(&project, &line, kind), "{line}: {kind}");
        }
    }
}

#[test]
fn a_stack_file_fails_in_each_rehearsal_for_a_database_that_can_move_or_has_two_writers() {
    let project = stack(&format!(
        "db: {{{POSTGRES}, {PASSWORD}, deploy: {{update_config: {{order: start-first}}}}}}"
    ));
    for command in ["maintain s.yml", "size s.yml"] {
        for kind in ["local-volume", "two-writers"] {
            assert!(fails_for(&project, command, kind), "{command}: {kind}");
        }
    }
}

#[test]
fn a_maintenance_fails_for_a_service_that_a_mistyped_constraint_keeps_from_running() {
    let project = stack(
        "web: {image: nginx, deploy: {placement: {constraints: [node.platform.arch == amd64]}}}",
    );
    assert!(fails_for(&project, "maintain s.yml", "short"));
}

#[test]
fn a_comment_counts_in_the_file_that_a_scenario_deploys_last() {
    let plain = "services:\n  db:\n    image: mongo:7\n    deploy: {mode: global}\n";
    let commented = plain.replace("db:", "db:  # swarmlab: ignore no-volume");
    let fails = |texts: &[&str]| {
        let project = Project::of(&[("s.yaml", &deploying(texts))]);
        fails_for(&project, "check s.yaml --faults 0", "no-volume")
    };

    assert!(!fails(&[plain, &commented]));
    assert!(fails(&[&commented, plain]));
}

#[test]
fn a_password_from_the_shell_and_a_cache_without_a_volume_are_risks() {
    let project = stack(&format!(
        "cache: {{image: 'redis:7'}}, db: {{{POSTGRES}, deploy: {{{PINNED}}}, \
         environment: {{POSTGRES_PASSWORD: '${{SHOP_UNSET}}'}}}}"
    ));
    for command in ["lint", "plan"] {
        let (report, code) = project.run(&format!("{command} s.yml"));
        assert_eq!(code, Some(0), "{report}");
    }
}

#[test]
fn a_plan_fails_if_it_moves_a_database_away_from_its_data() {
    let old = stack_file(&format!(
        "db: {{{POSTGRES}, {PASSWORD}, deploy: {{{PINNED}}}}}"
    ));
    let cluster = "cluster: {managers: 1, workers: 2}
steps: [{run: docker stack deploy -d -c old.yml shop}]";
    let project = Project::of(&[
        ("old.yml", &old),
        ("new.yml", &old.replace("worker1", "worker2")),
        ("cluster.yaml", cluster),
    ]);

    let plan = |file: &str| format!("plan {file} --name shop --against cluster.yaml");
    assert_eq!(project.run(&plan("old.yml")).1, Some(0));
    assert!(fails_for(&project, &plan("new.yml"), "data-left-behind"));

    let (annotations, _) = project.run(&format!("{} --format github", plan("new.yml")));
    let mut errors = annotations.lines().filter(|it| it.starts_with("::error"));
    assert!(
        errors.any(|it| it.contains("title=shop_db")),
        "{annotations}"
    );
}

#[test]
fn a_plan_fails_if_a_database_gets_another_path_of_the_host() {
    let with_path = |path: &str| {
        stack_file(&format!(
            "db: {{image: 'postgres:16', volumes: ['{path}:/var/lib/postgresql/data'], \
             {PASSWORD}, deploy: {{{PINNED}}}}}"
        ))
    };
    let cluster = "cluster: {managers: 1, workers: 2}
steps: [{run: docker stack deploy -d -c old.yml shop}]";
    let project = Project::of(&[
        ("old.yml", &with_path("/srv/shop/pgdata")),
        ("relative.yml", &with_path("./pgdata")),
        ("moved.yml", &with_path("/srv/postgres")),
        ("cluster.yaml", cluster),
    ]);

    let loses_data = |file: &str| {
        let line = format!("plan {file} --name shop --against cluster.yaml --no-remedies");
        fails_for(&project, &line, "data-left-behind")
    };
    assert!(loses_data("moved.yml"));
    assert!(!loses_data("relative.yml"));
}

#[test]
fn an_accepted_trade_off_does_not_cover_a_later_mistake() {
    let with_order = |order: &str| {
        let deploy = format!("deploy: {{{PINNED}, update_config: {{order: {order}}}}}");
        stack_file(&format!("db: {{{POSTGRES}, {PASSWORD}, {deploy}}}"))
    };
    let project = Project::of(&[("s.yml", &with_order("stop-first"))]);
    let gate = "check s.yml --runs 200 --no-remedies --accepted accepted.yml --fail-on high";
    project.run(&format!("{gate} --write-accepted known"));
    assert_eq!(project.run(gate).1, Some(0));

    std::fs::write(project.0.path().join("s.yml"), with_order("start-first")).expect("a file");
    assert!(fails_for(&project, gate, "two-writers"));

    project.run(&format!("{gate} --write-accepted known"));
    assert_eq!(project.run(gate).1, Some(0));
}

#[test]
fn an_accepted_outage_may_get_a_little_longer_but_not_much() {
    let with_delay = |delay: &str| {
        stack_file(&format!(
            "web: {{image: nginx, deploy: {{restart_policy: {{delay: {delay}}}}}}}"
        ))
    };
    let project = Project::of(&[("s.yml", &with_delay("50s"))]);
    let write = |name: &str, text: &str| {
        std::fs::write(project.0.path().join(name), text).expect("a file");
    };
    let gate = "check s.yml --kind kill --moments 1 --no-remedies --accepted accepted.yml";
    let passes_with = |delay: &str| {
        write("s.yml", &with_delay(delay));
        !fails_for(&project, gate, "outage")
    };

    project.run(&format!("{gate} --write-accepted known"));
    assert!(passes_with("70s"));
    assert!(!passes_with("10m"));

    write(
        "accepted.yml",
        "- {id: check/served/s_web, severity: high, reason: without a length}",
    );
    assert!(passes_with("10m"));
}

#[test]
fn the_fix_that_pins_a_database_also_ends_its_start_first() {
    let project = stack(&format!(
        "db: {{{POSTGRES}, {PASSWORD}, healthcheck: {{test: pg_isready, interval: 10s}}, \
         deploy: {{update_config: {{order: start-first}}}}}}"
    ));
    let report = project.words("check s.yml --runs 200");
    assert!(
        report.contains(
            "Pin db to the node that has its data, and update db in the order stop-first."
        ),
        "{report}"
    );
    assert!(
        !report.contains("Cost: during an update, two tasks"),
        "{report}"
    );
}

#[test]
fn a_maintenance_has_the_same_fixes_and_tests_them_together() {
    let project = stack(&format!(
        "db: {{{POSTGRES}, {PASSWORD}, deploy: {{update_config: {{order: start-first}}}}}}"
    ));
    let plan = &project.json("maintain s.yml")["verdict"]["fixes"];

    let what = plan["fixes"][0]["change"]["what"].to_string();
    assert!(
        what.contains("pin s_db") && what.contains("stop-first"),
        "{plan}"
    );
    let left = plan["together"]["left"].to_string();
    assert!(
        !left.contains("write") && !left.contains("empty volume"),
        "{left}"
    );
}

#[test]
fn a_search_for_expectations_fails_for_an_update_that_never_ends() {
    let scenario = "cluster: {managers: [{name: m, availability: drain}], workers: 2}
steps:
- run: docker service create -d --name web --replicas 2 --replicas-max-per-node 1
    --update-order start-first nginx
expect: [{always: {from: 10s}, service: web, serving: {at_least: 1}}]
operations: {only: [update]}";
    let project = Project::of(&[("s.yaml", scenario)]);

    let line = "check s.yaml --depth 1 --only-expected";
    assert!(fails_for(&project, line, "update-stuck"));
    let report = project.words(line);
    assert!(
        report.contains("Update web in the order stop-first"),
        "{report}"
    );
}

#[test]
fn an_update_that_hangs_does_not_rule_out_the_fix_for_restarts() {
    let project = stack(
        "edge: {image: nginx, ports: [{target: 80, published: 80, mode: host}], deploy: {mode: global, \
         update_config: {order: start-first}, restart_policy: {condition: on-failure}}}",
    );
    let report = project.words("check s.yml --runs 100");
    assert!(report.contains("condition: \"any\""), "{report}");
}

#[test]
fn an_entry_with_the_severity_of_a_risk_covers_the_defect() {
    let project = Project::of(&[
        ("s.yml", &stack_file("db: {image: 'mongo:7'}")),
        (
            "accepted.yml",
            "- {id: no-volume/s_db, severity: medium, reason: a demo}",
        ),
    ]);
    assert!(fails_for(&project, "plan s.yml", "no-volume"));
    let (report, code) = project.run("plan s.yml --accepted accepted.yml");
    assert_eq!(code, Some(0), "{report}");
}

#[test]
fn lint_goes_on_with_a_placeholder_and_fails_if_it_cannot() {
    let unset_order = "web: {image: a, deploy: {update_config: {order: '${SHOP_UNSET}'}}}";
    let project = stack(&format!("db: {{image: 'mongo:7'}}, {unset_order}"));
    assert!(fails_for(&project, "lint s.yml", "no-volume"));

    let project = stack("web: {image: a, networks: ['${SHOP_UNSET}']}");
    for line in ["lint s.yml", "lint s.yml --fail-on critical"] {
        assert!(fails_for(&project, line, "not-checked"), "{line}");
    }
}

#[test]
fn failures_outlast_a_tolerance_unless_their_length_is_given() {
    let scenario = "cluster: {managers: [{name: m, availability: drain}], workers: 2}
steps: [{run: docker service create -d --name api --constraint node.hostname==worker1 nginx}]
expect: [{always: {from: 10s}, service: api, serving: {at_least: 1}, tolerate: 5m}]";
    let project = Project::of(&[("s.yaml", scenario)]);
    for depth in ["", " --depth 1"] {
        let line = format!("check s.yaml -q --only-expected --runs 60{depth}");
        assert_eq!(project.run(&line).1, Some(1), "{line}");
        assert_eq!(project.run(&format!("{line} --lasting 1m")).1, Some(0));
    }
}

#[test]
fn a_check_is_not_decided_for_a_service_that_never_ran() {
    let scenario = "cluster: {managers: 1, workers: 2}
steps: [{run: docker service create -d --name web --constraint node.labels.znoe==a nginx}]
expect: [{always: {from: 5s}, service: web, per: node, serving: {at_most: 1}}]";
    let project = Project::of(&[("s.yaml", scenario)]);
    for depth in ["", " --depth 1"] {
        let line = format!("check s.yaml --only-expected --runs 30{depth}");
        assert!(project.words(&line).contains("is not decided"), "{line}");
        assert_eq!(project.run(&line).1, Some(1), "{line}");
    }
}

#[test]
fn a_step_without_its_node_or_service_fails_a_scenario_with_expectations() {
    let exit_codes = |step: &str, expectations: &str| {
        let scenario = format!(
            "cluster: {{managers: 1, workers: 2}}
steps: [{{run: docker service create -d --name web nginx}}, {{at: 20s, {step}}}]
expect: [{expectations}]"
        );
        let project = Project::of(&[("s.yaml", &scenario)]);
        ["run -q s.yaml", "check -q --faults 0 s.yaml"].map(|line| project.run(line).1)
    };

    let runs = "{at: end, service: web, running: 1}";
    let drain = "run: docker node update --availability drain wroker1";
    for step in [drain, "run: docker service scale -d wbe=2", "kill: wbe.1"] {
        assert!(!exit_codes(step, runs).contains(&Some(0)), "{step}");
    }
    assert_eq!(exit_codes(drain, ""), [Some(0); 2]);
    assert_eq!(
        exit_codes(&format!("{drain}, fails: true"), runs),
        [Some(0); 2]
    );

    let reads = "{at: end, output_of: docker service ps wbe, exit_code: 1}";
    assert_eq!(
        exit_codes("run: docker service ps wbe", reads),
        [Some(0); 2]
    );
}

#[test]
fn a_check_plays_the_commands_of_operations_unless_it_is_narrowed() {
    let scenario = "cluster: {managers: 1, workers: 2}
images: {'shop:2': {missing: true}}
steps: [{run: docker service create -d --name web --mode global shop:1}]
operations: {commands: ['docker service update -d --image shop:2 --update-parallelism 0 web']}
expect: [{always: {from: 20s}, service: web, serving: {at_least: 1}}]";
    let project = Project::of(&[("s.yaml", scenario)]);
    let line = "check s.yaml --runs 50 --only-expected --no-remedies";

    let (report, code) = project.run(&format!("{line} --keep kept"));
    assert_eq!(code, Some(1), "{report}");
    assert!(report.contains("--image shop:2"), "{report}");
    let mut kept = std::fs::read_dir(project.0.path().join("kept")).expect("a folder");
    let kept = kept.next().expect("a counterexample").expect("a file");
    let replay = format!("run -q kept/{}", kept.file_name().display());
    assert_eq!(project.run(&replay).1, Some(1));

    for narrowing in ["--kind kill", "--faults 0"] {
        assert_eq!(project.run(&format!("{line} {narrowing}")).1, Some(0));
    }
}

#[test]
fn a_passing_run_says_that_it_played_one_order_of_ties() {
    let mentions_ties = |flags: &str| {
        let scenario = format!(
            "cluster: {{managers: 1, workers: 2}}
steps: [{{run: docker service create -d --name api {flags} nginx}}]
expect: [{{at: end, service: api, running: 1}}]"
        );
        let report = Project::of(&[("s.yaml", &scenario)]).words("run -q s.yaml");
        report.contains("one order of the ties")
    };
    assert!(mentions_ties(""));
    assert!(!mentions_ties("--constraint node.hostname==worker1"));
}

#[test]
fn a_step_that_an_election_refuses_is_no_failure_to_recover() {
    let scenario = "cluster: {managers: 3, workers: 3}
steps:
  - run: docker service create -d --name web --replicas 4 nginx
  - {at: 30s, run: docker service scale -d web=6}
  - {at: 105s, run: docker service scale -d web=4}";
    let project = Project::of(&[("s.yaml", scenario)]);
    let (report, code) = project.run("check s.yaml --kind partition --no-remedies");
    assert_eq!(code, Some(0), "{report}");
}

#[test]
fn the_patch_of_a_check_has_the_fixes_of_lint_and_those_for_failures() {
    let text = "services:
  web:
    image: nginx:1.27
    ports: ['80:80']
  db:
    image: postgres:16
    environment: {POSTGRES_PASSWORD_FILE: /key}
    volumes: ['data:/var/lib/postgresql/data']
volumes: {data: {}}
";
    let project = Project::of(&[("s.yml", text)]);
    let added = |line: &str| -> Vec<String> {
        let (patch, _) = project.run(line);
        let lines = patch.lines().filter_map(|it| it.strip_prefix("+ "));
        lines.map(|it| it.trim().to_owned()).collect()
    };

    let of_lint = added("lint s.yml --diff");
    let of_check = added("check s.yml --runs 100 --diff");
    assert!(!of_lint.is_empty());
    assert!(
        of_lint.iter().all(|it| of_check.contains(it)),
        "{of_check:?}"
    );
    assert!(of_check.contains(&"replicas: 2".to_owned()), "{of_check:?}");

    let report = project.words("check s.yml --runs 100 --diff");
    assert!(!report.contains("left out"), "{report}");
}

#[test]
fn the_patch_of_a_check_names_the_fixes_that_it_leaves_out() {
    let text = "services:
  web:
    image: nginx:1.27
    ports: ['80:80']
  db:
    image: redis:7
    volumes: ['data:/data']
    deploy: {restart_policy: {condition: on-failure}, placement: {constraints: [node.labels.db==1]}}
volumes: {data: {}}
";
    let project = Project::of(&[("s.yml", text)]);
    let (output, _) = project.run("check s.yml --runs 100 --diff");
    let (patch, left_out) = output.split_once("are left out:").expect(&output);
    assert!(patch.contains("replicas: 2"), "{output}");
    assert!(
        left_out.contains("restart s_db whenever it ends"),
        "{output}"
    );
    assert!(!left_out.contains("s_web"), "{output}");
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        max_shrink_iters: 0,
        ..ProptestConfig::with_cases(crate::law_case_count(12))
    })]

    #[test]
    fn a_command_fails_exactly_if_its_report_has_a_cross(a in service(81), b in service(82)) {
        let project = stack(&format!("one: {a}, two: {b}"));
        for command in GATES {
            let (report, code) = project.run(&format!("{command} s.yml"));
            prop_assert_eq!(code == Some(1), report.contains('✗'), "{}: {}", command, report);
        }
    }

    #[test]
    fn a_rehearsal_of_a_scenario_fails_for_the_mistakes_that_check_finds(
        a in service(81),
        b in service(82),
    ) {
        let scenario = deploying(&[&stack_file(&format!("one: {a}, two: {b}"))]);
        let project = Project::of(&[("s.yaml", &scenario)]);
        let mut mistakes = failing(&project, "check s.yaml --faults 0 --no-remedies");
        mistakes.retain(|it| it["review"]["is_mistake"] == true);

        for command in ["maintain s.yaml", "size s.yaml"] {
            let (report, code) = project.run(command);
            prop_assert_eq!(code == Some(1), report.contains('✗'), "{}: {}", command, report);

            let findings = failing(&project, command);
            for mistake in &mistakes {
                let is_same = |it: &Value| it["kind"] == mistake["kind"] && it["subject"] == mistake["subject"];
                prop_assert!(findings.iter().any(is_same), "{}: {}", command, mistake["id"]);
            }
        }
    }

    #[test]
    fn each_rehearsal_fails_for_each_mistake_of_lint(a in service(81), b in service(82)) {
        let project = stack(&format!("one: {a}, two: {b}"));
        let mistakes = failing(&project, "lint s.yml");
        for command in GATES {
            let findings = failing(&project, &format!("{command} s.yml"));
            for mistake in &mistakes {
                let is_reported = findings.iter().any(|it| it["subject"] == mistake["subject"]);
                prop_assert!(is_reported, "{}: {}\n{}\n{}", command, mistake["id"], a, b);
            }
        }
    }
}
