//! Advice and costs follow from causes, are said once, and name what docker does without a word.

use serde_json::Value;

use crate::remedies::advice::one_line;
use crate::run_in;
use crate::stack_files::projects::Project;

fn report(scenario: &str, line: &str) -> String {
    Project::of(&[("c.yaml", scenario)]).words(line)
}

#[test]
fn the_finding_of_an_unrelated_service_is_no_cost() {
    let list = |item: fn(u32) -> String| (1..=8).map(item).collect::<Vec<_>>().join(", ");
    let stack = format!(
        "services: {{{}}}\nvolumes: {{{}}}",
        list(|it| format!("s{it}: {{image: 'redis:7', volumes: ['d{it}:/data']}}")),
        list(|it| format!("d{it}: {{}}"))
    );
    // So small a sample misses much that the test of a fix then comes upon.
    let (out, _) =
        Project::of(&[("shop.yml", &stack)]).run("check shop.yml --runs 3 --format json");
    let result: Value = serde_json::from_str(&out).expect(&out);
    let findings = result["verdict"]["findings"].as_array().expect("findings");
    let fixed = findings
        .iter()
        .find(|it| it["review"]["change"].is_object());
    let review = &fixed.expect("a fix")["review"];
    let service = review["service"].as_str().expect("a service");
    let costs = review["change"]["costs"].as_array().expect("costs");
    assert!(!costs.is_empty(), "{review}");
    assert!(
        costs
            .iter()
            .all(|it| !it.to_string().replace(service, "").contains("shop_s")),
        "{costs:#?}"
    );
}

#[test]
fn a_task_that_an_engine_bug_rejects_has_the_bug_and_the_job_as_its_cause() {
    let scenario = "cluster: {managers: [{name: m, memory: 4GiB, engine_version: 29.5.3}]}
steps:
- {at: 0s, run: docker service create -d --name batch --mode replicated-job --replicas 4 --reserve-memory 1g alpine true}
- {at: 40s, run: docker service create -d --name db --reserve-memory 1g redis}
- {at: 50s, run: docker service update -d --force db}
- {at: 200s, run: docker node update --label-add rack=1 m}";
    let report = report(scenario, "run -q c.yaml");
    for said in [
        "because the engine bug `jobs-hold-reservations` rejected db.1 to make room for completed tasks of batch at 3m20s 3",
        "Not tested: upgrade the managers to Docker 29.6, or remove batch",
    ] {
        assert!(report.contains(said), "{report}");
    }
}

#[test]
fn an_unreachable_node_is_named_only_if_there_is_one() {
    for (step, is_named) in [
        ("partition: worker1", true),
        (
            "run: docker node update --availability drain worker1",
            false,
        ),
    ] {
        let scenario = format!(
            "cluster: {{managers: [{{name: m, availability: drain}}], workers: 2}}
images: {{app: {{stop: 2m}}}}
until: 3m
steps:
- run: docker service create -d --name web --stop-grace-period 2m app
- {{at: 10s, {step}}}"
        );
        let report = report(&scenario, "run -q c.yaml");
        assert!(report.contains("web runs twice"), "{report}");
        assert_eq!(report.contains("unreachable node"), is_named, "{report}");
    }
}

#[test]
fn a_limit_per_node_is_not_advised_after_two_nodes_have_failed() {
    let scenario = "cluster: {managers: [{name: m, availability: drain}], workers: 3}
steps:
- run: docker service create -d --name web --replicas 2 nginx
- {at: 10s, crash: worker1}
- {at: 10s, crash: worker2}";
    let report = report(scenario, "run -q c.yaml");
    assert!(report.contains("web is down"), "{report}");
    assert!(!report.contains("max_replicas_per_node"), "{report}");
}

#[test]
fn a_fix_that_has_failed_its_test_is_not_advised() {
    let scenario = "cluster: {managers: 1, workers: 1}
steps: [run: docker service create -d --name web --constraint node.hostname==worker1 nginx]";
    let report = report(scenario, "check c.yaml --kind power --ties by-name --all");
    assert!(report.contains("Tried: run 2 replicas of web"), "{report}");
    assert!(!report.contains("replicas on several nodes"), "{report}");
}

#[test]
fn a_whole_report_has_each_fix_and_each_warning_once() {
    let project = Project::of(&[
        (
            "a.yml",
            "services: {db: {image: redis, restart: always, volumes: ['data:/data']}}\nvolumes: {data: {}}",
        ),
        (
            "b.yml",
            "services: {web: {image: nginx, restart: always, ports: ['80:80'], deploy: {replicas: 2}}}",
        ),
    ]);
    for (line, said) in [
        (
            "check a.yml --kind power --ties by-name --all",
            "Cost: db does not run",
        ),
        (
            "check b.yml --faults 0 --ties by-name --all",
            "publishes a port without a health check",
        ),
        (
            "plan a=a.yml b=b.yml --no-remedies",
            "Ignoring unsupported options",
        ),
    ] {
        let report = project.words(line);
        assert_eq!(report.matches(said).count(), 1, "{report}");
    }
}

#[test]
fn a_plan_names_the_ports_that_merging_drops() {
    for (ports, later, said) in [
        ("'443:443', '443:443/udp'", "user: a", Some("443:443/tcp")),
        ("'53:53'", "ports: ['53:53/udp']", Some("53:53/tcp")),
        ("'80', '81'", "user: a", Some("80/tcp")),
        ("'80:80'", "ports: ['80:8080']", None),
    ] {
        let project = Project::of(&[
            (
                "a.yml",
                &format!("services: {{web: {{image: app, ports: [{ports}]}}}}"),
            ),
            ("b.yml", &format!("services: {{web: {{{later}}}}}")),
        ]);
        let report = project.words("plan -c a.yml -c b.yml s --no-remedies");
        let dropped = report.split_once("web does not publish ");
        let dropped = dropped.and_then(|(_, rest)| rest.split(',').next());
        assert_eq!(dropped, said, "{report}");
    }
}

#[test]
fn a_plan_says_that_a_change_is_only_an_order() {
    let stack = |mounts| format!("services: {{web: {{image: app, volumes: [{mounts}]}}}}");
    let project = Project::of(&[
        ("old.yml", &stack("'/srv/a:/a', '/srv/b:/b'")),
        ("new.yml", &stack("'/srv/b:/b', '/srv/a:/a'")),
        (
            "c.yaml",
            "cluster: {managers: 1}\nsteps: [run: docker stack deploy -d -c old.yml s]",
        ),
    ]);
    let report = project.words("plan new.yml --name s --against c.yaml --no-remedies");
    let said = "Mounts: only the order changes, from /srv/a:/a, /srv/b:/b to /srv/b:/b, /srv/a:/a";
    assert!(report.contains(said), "{report}");
}

#[test]
fn the_command_that_accepts_findings_works_in_a_checkout_with_another_name() {
    let stack = "services: {mailer: {image: mailer}}";
    for files in [
        &["shop/stack.yml"][..],
        &["shop/stack.yml", "shop/jobs/stack.yml"],
    ] {
        let files: Vec<(&str, &str)> = files.iter().map(|it| (*it, stack)).collect();
        let project = Project::of(&files);
        let run = |folder: &str, line: &str| {
            let words: Vec<&str> = line.split(' ').collect();
            let (out, err, code) = run_in(&project.0.path().join(folder), &words, &[]);
            (out + &err, code)
        };
        let (out, _) = run("shop", "check . --kind power --ties by-name --no-remedies");
        let command = out
            .lines()
            .rev()
            .find_map(|it| it.strip_prefix("  swarmlab "));
        let (gate, _) = command
            .and_then(|it| it.split_once(" --write-accepted"))
            .expect(&out);
        assert_eq!(
            run("shop", &format!("{gate} --write-accepted known")).1,
            Some(0)
        );
        let [old, new] = ["shop", "build"].map(|it| project.0.path().join(it));
        std::fs::rename(old, new).expect("a folder");
        let (out, code) = run("build", gate);
        assert_eq!(code, Some(0), "{}", one_line(&out));
    }
}
