//! Advice works when it is typed into the stack file as it is printed.

use std::collections::BTreeMap;

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};
use swarmlab_core::lab::Lab;

use crate::run_in;
use crate::stack_files::projects::Project;

/// A stack file, and what its owner has exported.
#[derive(Clone, Debug)]
pub(crate) struct Owner {
    stack: Value,
    has_password: bool,
}

impl Owner {
    /// Writes a stack file around `services`, the entries of a YAML flow mapping.
    pub(crate) fn of(services: &str) -> Self {
        // The oldest version that has the keys, so that a fix may need a newer one.
        let version = if services.contains("max_replicas") {
            "3.8"
        } else {
            "3.4"
        };

        let text =
            format!("{{version: '{version}', services: {{{services}}}, volumes: {{data: {{}}}}}}");
        Self {
            stack: serde_yaml::from_str(&text).expect(&text),
            has_password: false,
        }
    }

    /// Returns the printed report of a command, and its findings by ID.
    pub(crate) fn ask(&self, command: &str) -> (String, FindingsById) {
        let (report, verdict) = self.ask_for_verdict(command);
        (report, findings_of(&verdict))
    }

    pub(crate) fn stack_file(&self) -> String {
        serde_yaml::to_string(&self.stack).expect("YAML")
    }

    /// Returns an owner who has not followed the advice to export a password, which is no edit.
    pub(crate) fn without_password(self) -> Self {
        Self {
            has_password: false,
            ..self
        }
    }

    /// Returns the printed report of a command, and its verdict.
    pub(crate) fn ask_for_verdict(&self, command: &str) -> (String, Value) {
        let project = Project::of(&[("s.yml", &self.stack_file())]);
        let line = format!("{command} s.yml --report out.json");
        let password = self
            .has_password
            .then_some(("POSTGRES_PASSWORD", "k7Qw2zLp"));
        let (out, err, _) = run_in(
            project.0.path(),
            &line.split(' ').collect::<Vec<_>>(),
            password.as_slice(),
        );
        let verdict = verdict_in(&project, &format!("{out}{err}"));
        (out, verdict)
    }

    /// Does what the lines of a fix say. A generated cluster has any label that a file asks for.
    pub(crate) fn follow(&self, fix: &str) -> Self {
        let mut owner = self.clone();
        owner.has_password |= one_line(fix).contains("export POSTGRES_PASSWORD");

        let instructions = fix.replace("At the top level", "Under ``");
        for instruction in instructions.split("Under `").skip(1) {
            owner.edit_stack(instruction);
        }
        owner
    }

    /// Carries out one instruction of a fix. The instruction begins with a dotted path and its closing
    /// backtick. The rest of that line may name an item to remove, and the YAML below it is added.
    fn edit_stack(&mut self, instruction: &str) {
        const CODE_INDENT: &str = "          ";

        let (path, after_path) = instruction.split_once('`').expect("a path");
        let (action, body) = after_path.split_once('\n').unwrap_or((after_path, ""));
        let mut place = &mut self.stack;
        for key in path.split_terminator('.') {
            place = place.get_mut(key).expect("the file has the key");
        }

        if let Some((_, after_item)) = action.split_once("item ") {
            let word = after_item.split([' ', '.']).next().expect("a word");
            let number: usize = word.parse().expect("a number");
            place.as_array_mut().expect("a list").remove(number - 1);
        }

        let code: Vec<&str> = body
            .lines()
            .map_while(|line| line.strip_prefix(CODE_INDENT))
            .collect();
        match serde_yaml::from_str(&code.join("\n")).expect(instruction) {
            Value::Array(items) => place.as_array_mut().expect("a list").extend(items),
            Value::Object(keys) => place.as_object_mut().expect("a mapping").extend(keys),
            other => assert!(other.is_null(), "{instruction}"),
        }
    }

    /// Follows the first fix of each report until none is left, and checks each fix on the way. Returns those that it followed.
    fn follow_all(mut self, command: &str) -> Vec<String> {
        let mut followed = Vec::new();
        let mut seen = Vec::new();
        loop {
            assert!(
                !seen.contains(&self.stack) && seen.len() < 20,
                "{followed:#?}"
            );
            seen.push(self.stack.clone());

            let (report, before) = self.ask(command);
            let mut next = None;
            for fix in tested_fixes(&report) {
                let changed = self.follow(fix);
                let (_, after) = changed.ask(&format!("{command} --no-remedies"));
                let (id, finding) = assert_cured(&report, fix, &before, &after);
                let review = &finding["review"];
                let service = review["service"].as_str().expect("a service");
                // A service that has no node cannot be updated, with or without a fix.
                assert!(
                    !changed.has_stuck_update(service, command)
                        || self.has_stuck_update(service, command),
                    "the fix blocks updates of {service}:\n{report}"
                );

                let stack_line = review["change"]["stack_line"].as_str().expect("a line");
                next.get_or_insert((changed, format!("{id}: {stack_line}")));
            }

            let Some((changed, summary)) = next else {
                return followed;
            };
            followed.push(summary);
            self = changed;
        }
    }

    fn has_stuck_update(&self, service: &str, command: &str) -> bool {
        let nodes = command.find(" --nodes").map_or("", |at| &command[at..]);
        let (_, findings) = self.ask(&format!("run --set update={service}{nodes}"));
        findings.contains_key(&format!("run/update-stuck/{service}"))
    }
}

pub(crate) type FindingsById = BTreeMap<String, Value>;

/// Returns the text of each tested fix in a printed report, up to the mark of the next finding.
/// A fix that begins with a condition has nothing to type.
fn tested_fixes(report: &str) -> impl Iterator<Item = &str> {
    report
        .split("→ Fix, tested")
        .skip(1)
        .map(|fix| fix.split(['✗', '!']).next().expect("a text"))
        .filter(|fix| !fix.starts_with(": if ") && !fix.starts_with(": once "))
}

/// Reads the verdict that a command has written to `out.json`.
fn verdict_in(project: &Project, printed: &str) -> Value {
    let path = project.0.path().join("out.json");
    let report = std::fs::read_to_string(&path).expect(printed);
    std::fs::remove_file(path).expect("the report");
    let report: Value = serde_json::from_str(&report).expect("JSON");
    assert!(report["refusal"].is_null(), "{printed}");
    report["verdict"].clone()
}

fn findings_of(verdict: &Value) -> FindingsById {
    let findings = verdict["findings"].as_array().into_iter().flatten();
    findings
        .map(|it| (it["id"].as_str().expect("an ID").to_owned(), it.clone()))
        .collect()
}

/// Asserts that the findings of a printed fix are gone, and that it names each new one that it causes. Returns the first of its findings.
fn assert_cured<'f>(
    report: &str,
    fix: &str,
    before: &'f FindingsById,
    after: &FindingsById,
) -> (&'f String, &'f Value) {
    let fix = one_line(fix);
    let is_cured = |finding: &Value| {
        let change = finding["review"]["change"]["what"].as_str();
        change.is_some_and(|change| fix.contains(&format!(": {}.", change.replace("s_", ""))))
    };
    let cured: Vec<_> = before
        .iter()
        .filter(|(_, finding)| is_cured(finding))
        .collect();
    assert!(
        cured.iter().all(|(id, _)| !after.contains_key(*id)),
        "a finding stays:\n{report}"
    );

    let (first_id, first_finding) = cured[0];
    let service = &first_finding["review"]["service"];
    for (id, new) in after {
        if existed_before(new, before) || is_unrelated_to(new, service) {
            continue;
        }
        let text = new["text"].as_str().expect("a text");
        // The outage of a pinned service has no length, and two writers have a general cost.
        let cost = match new["kind"].as_str() {
            Some("outage") if fix.contains(": pin ") => "does not run while its node is".to_owned(),
            Some("two-writers") if new["review"]["is_obvious"] == true => {
                "lock its files".to_owned()
            }
            // A tie decides on which node the tasks are, and an edit of the file draws it anew.
            _ => match text.split_once(", while ") {
                Some((harm, _node)) => format!("Cost: {}, while", harm.replace("s_", "")),
                None => format!("Cost: {}", text.replace("s_", "")),
            },
        };
        // The figures of a cost are those with all fixes, and this one was typed alone.
        assert!(
            without_figures(&fix).contains(&without_figures(&cost)),
            "{id}, `{text}`, is no cost in:\n{report}"
        );
    }
    (first_id, first_finding)
}

pub(crate) fn without_figures(text: &str) -> String {
    let words = text.split(' ');
    let kept: Vec<_> = words
        .filter(|it| !it.starts_with(char::is_numeric))
        .collect();
    kept.join(" ")
}

fn existed_before(finding: &Value, before: &FindingsById) -> bool {
    // The ID of a requirement can pass from one kind of finding to another.
    before
        .values()
        .filter(|old| old["kind"] == finding["kind"] && old["subject"] == finding["subject"])
        .any(|old| old["id"] == finding["id"] || finding["fails"] == false)
}

/// Whether a change to `service` cannot have caused a finding. Such a change cannot lose the
/// quorum, and can reach the other service of these tests only through a volume.
fn is_unrelated_to(finding: &Value, service: &Value) -> bool {
    if !service.is_string() {
        return false;
    }

    let kind = &finding["kind"];
    let affected = &finding["review"]["service"];
    let is_of_other_service = affected.is_string() && affected != service;
    let is_about_volume = kind == "shared-data" || kind == "two-writers";
    kind == "quorum" || (is_of_other_service && !is_about_volume)
}

pub(crate) fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

pub(crate) fn service(port: u32) -> impl Strategy<Value = String> {
    let image = select(
        &[
            "nginx",
            "shop/app",
            "redis, volumes: ['data:/data']",
            "'postgres:16', environment: [TZ=UTC], volumes: ['/srv/db:/var/lib/postgresql/data']",
            "'httpd:alpine', healthcheck: {test: curl -f localhost}",
            "nginx, healthcheck: {test: 'true', interval: 2m}",
        ][..],
    );
    let ports = select(vec![
        String::new(),
        format!("ports: ['{port}:80'],"),
        format!("ports: [{{mode: host, published: {port}, target: 80}}],"),
    ]);
    let restart = select(
        &[
            "",
            "",
            "condition: on-failure",
            "condition: none",
            "max_attempts: 1",
        ][..],
    );
    let update = select(&["", "order: start-first", "parallelism: 0"][..]);
    let placement = select(
        &[
            "",
            "constraints: [node.role == worker]",
            "max_replicas_per_node: 1",
            "constraints: [node.role == worker, node.platform.arch == amd64]",
        ][..],
    );
    (
        image,
        ports,
        select(&[1, 1, 2, 3][..]),
        restart,
        update,
        placement,
    )
        .prop_map(|(image, ports, replicas, restart, update, placement)| {
            let keys = [
                ("restart_policy", restart),
                ("update_config", update),
                ("placement", placement),
            ];
            let keys = keys.map(|(key, it)| {
                if it.is_empty() {
                    String::new()
                } else {
                    format!(", {key}: {{{it}}}")
                }
            });
            format!(
                "{{image: {image}, {ports} deploy: {{replicas: {replicas}{}}}}}",
                keys.concat()
            )
        })
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        max_shrink_iters: 0,
        ..ProptestConfig::with_cases(crate::law_case_count(4))
    })]

    #[test]
    fn a_fix_removes_its_finding_and_names_each_new_one(
        a in service(81),
        b in service(82),
        command in select(&["plan", "plan --nodes 1+2", "size", "maintain"][..]),
    ) {
        Owner::of(&format!("a: {a}, b: {b}")).follow_all(command);
    }

    #[test]
    fn a_fix_for_a_scenario_works_with_the_printed_settings(
        a in service(81),
        later in select(&["docker service ls", "docker service update -d --force s_a", "docker service update -d --restart-condition none s_a"][..]),
        command in select(&["check --runs 8", "check --depth 1 --runs 12", "check --depth 2 --runs 20"][..]),
    ) {
        follow_settings(&deploying(&a, later), command);
    }

    #[test]
    fn a_fix_for_an_import_works_with_the_printed_settings(
        a in service(81),
        command in select(&["check --runs 20", "check --depth 1 --runs 12"][..]),
    ) {
        follow_settings(&imported(&a), command);
    }
}

#[test]
fn a_pin_has_its_cost_also_for_a_service_that_is_never_restarted() {
    let service =
        "a: {image: redis, volumes: ['data:/data'], deploy: {restart_policy: {condition: none}}}";

    let (report, _) = Owner::of(service).ask("plan");

    let cost = "Cost: a does not run while its node is drained or down";
    assert!(one_line(&report).contains(cost), "{report}");
}

/// Returns a scenario `c.yaml` that deploys a service and then runs a command.
fn deploying(service: &str, later: &str) -> Project {
    let stack = serde_yaml::to_string(&Owner::of(&format!("a: {service}")).stack).expect("YAML");
    let scenario = format!(
        "cluster: {{managers: 1, workers: 2}}\nsteps: [run: docker stack deploy -d -c s.yml s, {{at: 30s, run: {later}}}]"
    );
    Project::of(&[("s.yml", &stack), ("c.yaml", &scenario)])
}

/// Returns the import `c.yaml` of what docker prints about a cluster with a service.
fn imported(service: &str) -> Project {
    let stack = serde_yaml::to_string(&Owner::of(&format!("a: {service}")).stack).expect("YAML");
    let mut session = Lab::cluster(1, 2)
        .file("s.yml", &stack)
        .start()
        .expect("a lab");
    let lines = "docker stack deploy -d -c s.yml s > /dev/null; sleep 150; docker node inspect $(docker node ls -q); \
        docker service inspect s_a; docker network inspect s_default ingress; docker inspect $(docker service ps -q s_a)";
    let project = Project::of(&[(
        "all.json",
        &session.docker(lines).expect("a snapshot").stdout,
    )]);
    let (out, code) = project.run("import all.json -o c.yaml");
    assert_eq!(code, Some(0), "{out}");
    project
}

/// Checks `c.yaml`, and checks it again with the settings of all fixes. Returns these settings.
pub(crate) fn follow_settings(project: &Project, command: &str) -> Vec<String> {
    let ask = |flags: &str| {
        let line = format!("{command} c.yaml --report out.json {flags}");
        let (out, err, _) = run_in(
            project.0.path(),
            &crate::variants::what_if::words(&line),
            &[],
        );
        (out, verdict_in(project, &err))
    };

    let (report, verdict) = ask("");
    let lines = report.lines().map(str::trim);
    let settings: Vec<String> = lines
        .filter(|line| line.starts_with("--set "))
        .map(str::to_owned)
        .collect();
    // No setting can repeat a command after each operation of a search.
    if settings.is_empty() || one_line(&report).contains("after each maintenance") {
        return settings;
    }

    let (next_report, next_verdict) = ask(&format!("--no-remedies {}", settings.join(" ")));
    let (before, after) = (findings_of(&verdict), findings_of(&next_verdict));
    let fixes = verdict["fixes"]["fixes"].as_array().expect("fixes");
    for id in fixes
        .iter()
        .flat_map(|fix| fix["answers"].as_array().expect("IDs"))
    {
        let id = id.as_str().expect("an ID");
        let stays = after
            .get(id)
            .is_some_and(|it| it["fails"] == before[id]["fails"]);
        assert!(!stays, "{id} stays:\n{report}\n{next_report}");
    }

    for (id, new) in &after {
        let is_told = fixes.iter().any(|fix| {
            let added = fix["change"]["adds"].as_array().into_iter().flatten();
            added.clone().any(|it| it == id) || is_unrelated_to(new, &fix["service"])
        });
        assert!(
            is_told || existed_before(new, &before),
            "{id} is no cost in:\n{report}"
        );
    }
    assert_eq!(
        next_verdict["passes"], verdict["fixes"]["together"]["passes"],
        "{report}\n{next_report}"
    );
    settings
}

#[test]
fn a_fix_for_a_scenario_is_printed_as_settings() {
    let service = "{image: nginx, deploy: {replicas: 2, update_config: {parallelism: 0}}}";
    let followed = follow_settings(
        &deploying(service, "docker service ls"),
        "check --depth 1 --runs 12",
    );
    expect_test::expect![[r#"
        --set s_a.update-parallelism=1 --set s_a.rollback-parallelism=1
        --set managers=+2"#]]
    .assert_eq(&followed.join("\n"));
}

#[test]
fn a_pin_and_a_repair_are_printed_as_settings() {
    let mut followed = Vec::new();
    for service in [
        "{image: redis, volumes: ['data:/data']}",
        "{image: nginx, deploy: {placement: {constraints: [node.platform.arch == amd64]}}}",
    ] {
        for project in [deploying(service, "docker service ls"), imported(service)] {
            followed.extend(follow_settings(&project, "check --depth 1 --runs 12"));
        }
    }
    expect_test::expect![[r#"
        --set node-label=manager1:s_data=true --set s_a.constraint-add=node.labels.s_data==true
        --set managers=+2
        --set node-label=manager1:s_data=true --set s_a.constraint-add=node.labels.s_data==true
        --set managers=+2
        --set 's_a.constraint-rm=node.platform.arch == amd64' --set s_a.constraint-add=node.platform.arch==x86_64
        --set 's_a.constraint-rm=node.platform.arch == amd64' --set s_a.constraint-add=node.platform.arch==x86_64"#]].assert_eq(&followed.join("\n"));
}

#[test]
fn a_task_without_restarts_is_not_told_to_run_again() {
    let project = imported("{image: shop/invoices, deploy: {restart_policy: {condition: none}}}");
    let report = one_line(&project.run("check c.yaml --kind process").0);
    assert!(
        report.contains("unless the task is meant to end"),
        "{report}"
    );
    for harmful in ["fix was tested", "--force", "replicas: 2"] {
        assert!(!report.contains(harmful), "{report}");
    }
}

#[test]
fn a_mistyped_label_is_corrected_and_a_database_that_must_stay_is_pinned() {
    for (flags, command, setting) in [
        (
            "--constraint node.labels.disks==ssd",
            "check --faults 0",
            "db.constraint-add=node.labels.disk==ssd",
        ),
        (
            "--mount src=rows,dst=/data",
            "check --depth 1 --only-expected",
            "db.constraint-add=node.labels.rows==true",
        ),
    ] {
        let scenario = format!(
            "cluster: {{managers: 1, workers: [{{count: 2, labels: {{disk: ssd}}}}]}}\n\
             steps:\n- run: docker service create -d --name db {flags} redis\n\
             expect: [{{always: {{from: 10s}}, service: db, stays: true}}]"
        );
        let followed = follow_settings(&Project::of(&[("c.yaml", &scenario)]), command);
        assert!(followed.concat().contains(setting), "{followed:?}");
    }
}

#[test]
fn each_mistake_gets_its_fix_from_plan_and_from_check() {
    let mut told = Vec::new();
    for services in [
        "a: {image: 'postgres:18', volumes: ['/srv/a:/var/lib/postgresql/data']}",
        "a: {image: app, build: ., healthcheck: {test: 'true'}, deploy: {restart_policy: {condition: on-failure}}}",
        "a: {image: nginx, ports: ['80:80']}",
        "a: {image: app, deploy: {mode: global, placement: {constraints: [node.platform.arch == amd64]}}}",
    ] {
        let owner = Owner::of(services);
        let followed = owner.clone().follow_all("plan");
        let (report, verdict) = owner.ask_for_verdict("check --faults 0 --ties by-name");
        let (_, first_keys) = followed[0].split_once(": ").expect("an ID");
        let mut findings = verdict["findings"].as_array().expect("findings").iter();
        assert!(
            findings.any(|it| it["review"]["change"]["stack_line"] == first_keys),
            "{report}"
        );
        told.push(followed.join("\n"));
    }
    expect_test::expect![[r#"
        plan/s/host-data/s_a: deploy: {placement: {constraints: ["node.labels.s_a_data==true"]}}
        plan/s/exits/s_a: volumes: ["/srv/a:/var/lib/postgresql"], environment: {POSTGRES_PASSWORD: "${POSTGRES_PASSWORD}"}

        plan/s/ends-if-unhealthy/s_a: deploy: {restart_policy: {condition: any}}

        plan/s/update-gap/s_a: deploy: {update_config: {order: start-first}, rollback_config: {order: start-first}}
        plan/s/no-health-check/s_a: healthcheck: {test: "curl -s -o /dev/null http://127.0.0.1:80/", interval: 5s, start_period: 1m}

        plan/s/no-node/s_a: deploy: {placement: {constraints: ["node.platform.arch==x86_64"]}}"#]].assert_eq(&told.join("\n\n"));
}

#[test]
fn a_plan_names_the_cost_of_start_first_once() {
    let stack = |tag| format!("services: {{web: {{image: 'nginx:{tag}', ports: ['8080:80']}}}}\n");
    let project = Project::of(&[("old.yml", &stack("1.25")), ("new.yml", &stack("1.27"))]);
    project.run("plan old.yml --name s --save running.yaml");

    let (out, _) = project.run("plan new.yml --name s --against running.yaml");
    assert!(out.contains("requests fail for web:8080"), "{out}");
    assert_eq!(out.matches("web runs twice").count(), 1, "{out}");
}

#[test]
fn a_pin_labels_the_node_of_the_user_that_has_the_data() {
    let cluster = "cluster: {managers: 1, workers: 2}\nsteps:\n- run: docker service create -d --name db --mount src=rows,dst=/data redis\n";
    let (out, _) = Project::of(&[("c.yaml", cluster)]).run("check c.yaml --kind power --runs 30");
    let command = out
        .lines()
        .map(str::trim)
        .find(|it| it.starts_with("docker node update"))
        .expect(&out);
    // The task has moved by the time that the owner types the command.
    let steps = format!(
        "- {{at: 5s, run: docker node update --availability drain manager1}}\n- {{at: 20s, run: {}}}\n- {{at: 40s, crash: worker1}}\n- {{at: 2m, recover: worker1}}\n",
        json!(command)
    );
    let expected = "expect: [{always: {from: 15s}, service: db, node: worker2, running: 0}, {at: end, service: db, serving: 1}]";
    let (out, code) =
        Project::of(&[("c.yaml", &format!("{cluster}{steps}{expected}"))]).run("run c.yaml");
    assert_eq!(code, Some(0), "{out}");
    // If the check has seen that move, it knows that the node of the task lacks the data.
    let moved = cluster.to_owned() + steps.lines().next().expect("the drain");
    let (out, _) = Project::of(&[("c.yaml", &moved)]).run("check c.yaml --faults 0 --ties by-name");
    assert!(
        out.contains("empty volume") && !out.contains("--label-add"),
        "{out}"
    );
}

#[test]
fn the_printed_command_accepts_trade_offs_and_an_outage_covers_its_requests() {
    let stack = "services: {a: {image: nginx, ports: [{mode: host, published: 80, target: 80}]}}";
    let project = Project::of(&[
        ("s.yml", stack),
        ("own.yml", "[{id: outage/s_a, reason: known}]"),
    ]);
    let check = "check s.yml --kind power --ties by-name --no-remedies";
    let (out, code) = project.run(check);
    assert_eq!(code, Some(1), "{out}");
    assert!(project.findings(check).contains("check/answered/"));
    let command = out
        .lines()
        .rev()
        .find_map(|it| it.strip_prefix("  swarmlab "))
        .expect(&out);
    for line in [
        command.replace("'a known trade-off'", "known"),
        format!("{check} --accepted accepted.yml"),
        format!("{check} --accepted own.yml"),
    ] {
        let (out, code) = project.run(&line);
        assert_eq!(code, Some(0), "{line}: {out}");
    }
}

#[test]
fn a_file_for_compose_is_skipped_unless_it_has_keys_of_a_swarm() {
    for (keys, code, said) in [
        ("", 0, "so they are skipped: compose.yml"),
        (", deploy: {replicas: 2}", 1, "docker refuses it"),
    ] {
        let file = format!("services: {{a: {{build: .{keys}}}}}");
        let project = Project::of(&[
            ("compose.yml", &file),
            ("deploy/stack.yml", crate::stack_files::projects::WEB),
        ]);
        let (out, own) = project.run("plan .");
        assert!(own == Some(code) && one_line(&out).contains(said), "{out}");
    }
}

#[test]
fn a_fix_follows_the_style_of_the_file() {
    let stack = "\
x-deploy: &deploy
  restart_policy:
    max_attempts: 1
services:
  db:
    image: mariadb-galera
    volumes: [./rows:/var/lib/mysql]
    deploy:
      placement:
        constraints: [node.role == worker]
  web:
    image: nginx
    deploy: *deploy
  other: {image: mongo}
";
    let (out, _) = Project::of(&[("s.yml", stack)]).run("check s.yml --faults 0 --ties by-name");
    expect_test::expect![[r#"
        Stack s: what breaks if something fails?

          ✗ db and other can start without their data.

                 tasks  nothing fails  data when it is replaced
          db     1      up             may be left behind
          other  1      up             lost
          web    1      up             none

        What to do, worst first:
          1. Pin db to the node that has its data.
              db keeps its data in ./rows on the host, and may move to another node. Unless all nodes share
                that path, it is rejected there or starts without its data.
              First run the command below. This labels the node where the task runs now, the wrong one if it
                has left its data. The stack name s is a guess. If no such service runs, replace $(...) with
                the name of the node.
                  docker node update --label-add s_db_data=true "$(docker service ps -f desired-state=running --format '{{.Node}}' s_db)"
              Under `services.db.deploy.placement.constraints` (s.yml:10), between the brackets and
                separated by commas, add:
                  "node.labels.s_db_data==true"
              Cost: db does not run while its node is drained or down, however long that takes.
          2. s.yml:14: other has no volume at /data/db, so it loses its data whenever its task is replaced.
              → Not tested: dump the data, mount a named volume there, and restore the data into it.
          3. Restart web without a limit.
              `max_attempts` of web has no `window`, so a task gets 1 restart in all and then stays down.
              Under `services.web.deploy.restart_policy` (s.yml:2), set:
                  max_attempts: 0
              This part comes from a YAML anchor. Copy it into the service first.
              The fix assumes that web may start again and again, unlike a migration.
          The fixes were tested together in a sample of 1 seed. Afterwards, this is left:
              other can start without its data.

          Note: nothing is reserved, so the scheduler puts any number of tasks on a node.
          `--depth 2` tries updates, drains and outages in a row.
          Generated cluster: 3 managers and 2 workers on Docker 28.2.2, each with 4 CPUs and 8GiB.
          `--all` shows the whole report, with 1 routine assumption.

        ✗ The check fails. It played a sample of 1 seed. No failure was tried.
    "#]].assert_eq(&out);
}

#[test]
fn a_cost_stands_under_the_fix_that_has_it() {
    let database = "b: {image: 'postgres:16', environment: [POSTGRES_PASSWORD_FILE=/key], \
        volumes: ['/srv/db:/var/lib/postgresql/data'], ports: ['82:5432'], \
        deploy: {update_config: {order: start-first}}}";
    let (report, _) = Owner::of(database).ask_for_verdict("plan");
    let fix_with_cost =
        tested_fixes(&report).find(|it| it.contains("Cost: each update of b drops"));
    assert!(
        fix_with_cost.is_some_and(|it| it.contains("stop-first") && !it.contains("pin b")),
        "{report}"
    );
}
