//! Stacks for which the obvious advice is wrong, or the obvious cause is not the real one.

use crate::remedies::advice::{Owner, follow_settings, one_line};
use crate::run_in;
use crate::stack_files::projects::Project;

#[test]
fn no_advice_is_harmful() {
    for (services, said, unsaid) in [
        (
            "a: {image: app, command: reset, deploy: {restart_policy: {condition: none}}}",
            "The check passes",
            "Fix",
        ),
        (
            "migrate: {image: app, deploy: {restart_policy: {condition: on-failure, max_attempts: 1}}}",
            "meant to end",
            "Restart",
        ),
        (
            "a: {image: app, ports: ['80:81'], deploy: {replicas: 3}}",
            "Not tested: write a health check",
            "healthcheck:",
        ),
        (
            "a: {image: 'httpd:2.4', healthcheck: {test: curl -f localhost}}",
            "Not tested: write a health check",
            "disable",
        ),
        (
            "a: {image: 'postgres:16', environment: {POSTGRES_PASSWORD: $DB_KEY}}",
            "DB_KEY",
            "Export",
        ),
        (
            "a: {image: app, volumes: ['data:/data'], deploy: {replicas: 2}}",
            "storage that all replicas reach",
            "label the node",
        ),
        (
            "a: {image: redis, ports: ['1:1']}",
            "Each update of a drops requests",
            "start-first",
        ),
        (
            "a: {image: redis, volumes: ['data:/data']}",
            "Cost: a does not run",
            "node.hostname",
        ),
        (
            "scheduler: {image: app}, a: {image: crazymax/swarm-cronjob}",
            "single points of failure",
            "replicas: 2",
        ),
        (
            "a: {image: traefik, command: [--docker, --docker.swarmMode], ports: ['80:80'], deploy: {replicas: 2}}",
            "Not tested: write a health check",
            "healthcheck:",
        ),
        (
            "a: {image: redis, volumes: ['data:/data']}, b: {image: app, volumes: ['data:/data'], deploy: {replicas: 0}}",
            "the other users of its volume (b) run on that node too",
            "node.hostname",
        ),
        (
            "a: {image: app, deploy: {resources: {reservations: {memory: 900G}}}}",
            "unusually large machine",
            "reservations",
        ),
    ] {
        let report = one_line(
            &Owner::of(services)
                .ask("check --kind power --ties by-name")
                .0,
        );
        assert!(
            report.contains(said) && !report.contains(unsaid),
            "{report}"
        );
    }
}

#[test]
fn a_broken_requirement_does_not_reject_the_fix_of_another_finding() {
    let owner = Owner::of(
        "a: {image: app, volumes: ['data:/data'], deploy: {update_config: {order: start-first}}}",
    );
    let report = one_line(&owner.ask("check --kind network --runs 60").0);
    assert!(
        report.contains("and update a in the order stop-first."),
        "{report}"
    );
}

#[test]
fn a_cost_is_named_if_it_takes_the_id_of_a_known_finding() {
    let scenario = include_str!("../../../../docs/sample/outage.yaml");
    let followed = follow_settings(&Project::of(&[("c.yaml", scenario)]), "check --kind power");
    assert!(followed.concat().contains("managers=+2"), "{followed:?}");
}

#[test]
fn a_route_that_always_fails_is_not_blamed_on_a_failure() {
    let stack = "services:
  proxy: {image: 'nginx:1.27', ports: ['80:80'], configs: [{source: site, target: /etc/nginx/conf.d/default.conf}], deploy: {replicas: 2}}
  agent: {image: agent, deploy: {mode: global}}
configs: {site: {file: site.conf}}";
    let site = "server { listen 80; location /api { proxy_pass http://gone:8080; } }";
    let project = Project::of(&[("s.yml", stack), ("site.conf", site)]);
    let report = one_line(&project.run("check s.yml --kind process").0);
    assert!(
        report.contains("s.yml:2: 359 of 359 requests fail for proxy:80/api. proxy:80/api: 502"),
        "{report}"
    );

    let rest = report.replace("s_agent, s_proxy kept serving and recovered.", "");
    for wrong in ["s_agent", "per node", "lost no additional requests"] {
        assert!(!rest.contains(wrong), "{report}");
    }
}

#[test]
fn a_limit_per_node_is_no_fix_for_replicas_that_are_apart() {
    let owner = Owner::of(
        "a: {image: app, healthcheck: {test: 'true', interval: 5s}, deploy: {replicas: 2}}",
    );
    let (report, findings) = owner.ask("check --kind network --faults 2 --runs 300");
    assert!(
        findings.values().any(|it| it["kind"] == "outage"),
        "{report}"
    );
    assert!(!one_line(&report).contains("runs: limit s_a"), "{report}");
}

#[test]
fn two_replicas_survive_the_loss_of_any_node() {
    let report = one_line(
        &Owner::of("a: {image: app, deploy: {replicas: 2}}")
            .ask("check")
            .0,
    );
    assert!(report.contains("The check passes"), "{report}");
}

#[test]
fn an_outage_that_needs_a_slow_worker_is_one_warning_with_its_odds() {
    let scenario = "cluster:
  managers: [{name: m1}, {name: m2, availability: drain}, {name: m3, availability: drain}]
  workers: [{name: w1}]
steps: [{at: 1s, run: docker service create -d --name web --replicas 2 nginx}]";
    let project = Project::of(&[("s.yaml", scenario)]);
    let report = one_line(&project.run("check s.yaml --kind power").0);
    for said in [
        "! In rare cases, the loss of the leader disrupts web.",
        "If m1 loses power, web is down for",
        "only when a healthy worker reaches the new leader too late",
        "with none of 100 other seeds",
        "! The check passes.",
    ] {
        assert!(report.contains(said), "{report}");
    }
    assert!(!report.contains("Not tested"), "{report}");
}

#[test]
fn the_removal_of_an_item_that_a_service_lacks_gets_no_clean_proof() {
    let scenario = "cluster: {managers: 1}
steps: [{at: 1s, run: docker service create -d --name web -e A=1 nginx}]
expect: [{at: end, service: web, running: 1}]";
    let project = Project::of(&[("s.yaml", scenario)]);
    let report = |name: &str| {
        let line = format!("check s.yaml --only-expected --faults 0 --set web.env-rm={name}");
        one_line(&project.run(&line).0)
    };
    assert!(report("A").contains('✓'));
    let mistyped = report("B");
    assert!(
        mistyped.contains("was not tried: web has no such item"),
        "{mistyped}"
    );
    assert!(!mistyped.contains('✓'), "{mistyped}");
}

#[test]
fn a_refusal_has_the_reason_below_its_heading() {
    let project = Project::of(&[(
        "s.yml",
        "services: {a: {image: app, volumes: [':/certs:ro']}}",
    )]);
    let (out, err, _) = run_in(project.0.path(), &["check", "s.yml"], &[]);
    assert!(err.contains("invalid spec"), "{out}{err}");
}

#[test]
fn the_kept_run_moves_the_task_to_the_node_that_the_finding_names() {
    let stack = "services:
  web: {image: nginx, deploy: {replicas: 2}}
  db: {image: redis, volumes: ['data:/data']}
volumes: {data: {}}";
    let project = Project::of(&[("app.yml", stack)]);
    let move_in = |report: String| {
        let report = one_line(&report);
        let (_, rest) = report.split_once("finds an empty volume").expect(&report);
        let (_, rest) = rest.split_once(" on ").expect(&report);
        rest.split_once(',').expect(&report).0.to_owned()
    };
    let (report, _) = project.run("check app.yml --runs 400 --no-remedies --keep kept");
    let mut files = std::fs::read_dir(project.0.path().join("kept")).expect("a folder");
    let file = files.find_map(|it| {
        let name = it.expect("an entry").file_name().into_string().ok();
        name.filter(|it| it.contains("data"))
    });
    let (replay, _) = project.run(&format!("run -q kept/{}", file.expect("a kept file")));
    assert_eq!(move_in(replay), move_in(report));
}
