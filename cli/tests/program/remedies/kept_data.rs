//! What a service keeps decides its cell in the table, its fixes, its patch and its maintenance.

use serde_json::{Value, json};

use crate::run_in;
use crate::stack_files::projects::Project;

const CHECK: &str = "check shop.yml --kind crash --runs 40";
const NEVER_RESTARTS: &str = "ports: ['8080:80'], deploy: {restart_policy: {condition: none}}";
const POSTGRES: &str = "-e POSTGRES_PASSWORD=k7Qw2zLpx postgres:16";

/// Returns a project with the entries of `services` and of `workloads`.
fn project_of(services: &str, workloads: &str) -> Project {
    let stack = format!("services: {{{services}}}\nvolumes: {{data: {{}}}}\n");
    let facts = format!("workloads: {{{workloads}}}\n");
    Project::of(&[("shop.yml", &stack), (".swarmlab.yaml", &facts)])
}

/// Returns a project whose `c.yaml` creates the service `app`, and has the `further_keys`.
fn cluster_with(arguments: &str, further_keys: &str) -> Project {
    let scenario = format!(
        "cluster: {{managers: 3, workers: 2}}\n{further_keys}\n\
         steps: [{{run: 'docker service create -d --name app {arguments}'}}]\n"
    );
    Project::of(&[("c.yaml", &scenario)])
}

fn data_cell(report: &Value) -> &Value {
    &report["table"]["rows"][0]["data"]
}

#[test]
fn the_data_column_says_none_only_with_evidence() {
    for (service, workloads, expected) in [
        ("web: {image: nginx}", "", "none"),
        (
            "web: {image: nginx, volumes: ['./a.conf:/etc/nginx/a.conf']}",
            "",
            "none",
        ),
        ("web: {image: nginx}", "web: keeps-data", "may-be-lost"),
        (
            "edge: {image: traefik, command: [--certificatesresolvers.a.acme.email=a]}",
            "",
            "unknown",
        ),
        (
            "edge: {image: traefik, volumes: ['./t.yml:/etc/traefik/traefik.yml:ro']}",
            "",
            "unknown",
        ),
        ("ci: {image: jenkins/jenkins}", "", "unknown"),
        ("api: {image: example/api, build: .}", "", "unknown"),
        ("api: {image: example/api, tmpfs: [/tmp]}", "", "unknown"),
        ("api: {image: example/api}", "api: keeps-nothing", "none"),
        (
            "api: {image: example/api}",
            "api: keeps-data, shop_api: keeps-nothing",
            "none",
        ),
        ("api: {image: example/api}", "api: never-twice", "unknown"),
        ("db: {image: example/api}", "", "may-be-lost"),
        ("graph: {image: arangodb}", "", "may-be-lost"),
        ("sessions: {image: redis}", "", "lost"),
        (
            "sessions: {image: redis}",
            "sessions: keeps-nothing",
            "none",
        ),
        (
            "api: {image: example/api, volumes: ['data:/data']}",
            "",
            "left-behind",
        ),
        (
            "api: {image: example/api, volumes: ['data:/data']}",
            "api: keeps-nothing",
            "none",
        ),
    ] {
        let report = project_of(service, workloads).json(&format!("{CHECK} --no-remedies"));
        assert_eq!(data_cell(&report), expected, "{service} with {workloads}");
    }
}

#[test]
fn the_patch_restarts_a_service_only_with_evidence() {
    for (keys, workloads, is_patched) in [
        ("image: nginx", "", true),
        ("image: nginx", "app: keeps-data", false),
        ("image: jenkins/jenkins", "", false),
        ("image: jenkins/jenkins", "app: keeps-nothing", true),
        ("image: example/app, build: .", "", true),
        ("image: example/app, build: .", "app: keeps-data", false),
        ("image: example/app, volumes: ['data:/data']", "", true),
        (
            "image: example/app, volumes: ['data:/var/log/app']",
            "",
            false,
        ),
        ("image: example/app, volumes: ['data:/etc/app']", "", false),
        (
            "image: rabbitmq, volumes: ['data:/var/lib/rabbitmq']",
            "",
            false,
        ),
        (
            "image: rabbitmq, hostname: queue, volumes: ['data:/var/lib/rabbitmq']",
            "",
            true,
        ),
        ("image: redis, volumes: ['data:/data']", "", true),
        (
            "image: redis, command: [--save, ''], volumes: ['data:/data']",
            "",
            false,
        ),
        ("image: redis", "", false),
        ("image: redis", "app: keeps-nothing", true),
    ] {
        let project = project_of(&format!("app: {{{keys}, {NEVER_RESTARTS}}}"), workloads);
        let (patch, ..) = run_in(project.0.path(), &["lint", "--diff"], &[]);
        let restarts = patch.contains("condition: \"any\"") || patch.contains("condition: any");
        assert_eq!(restarts, is_patched, "{keys} with {workloads}\n{patch}");
    }
}

#[test]
fn a_hint_that_restarts_an_unknown_service_begins_with_its_condition() {
    let project = project_of(
        &format!("ci: {{image: jenkins/jenkins, {NEVER_RESTARTS}}}"),
        "",
    );
    let report = project.words("lint");
    let hint = "Hint: if ci keeps nothing in memory or on disk, restart ci whenever it ends.";
    assert!(report.contains(hint), "{report}");
}

#[test]
fn a_fix_that_may_lose_data_has_its_condition_and_nothing_to_paste() {
    let project = cluster_with(
        &format!("--restart-condition none -p 5432:5432 {POSTGRES}"),
        "",
    );
    let line = "check c.yaml --kind crash --runs 60";
    let change = &project.json(line)["verdict"]["fixes"]["fixes"][0]["change"];

    let what = change["what"].as_str().expect("a fix");
    let condition = "once the data of app is in a named volume or may be lost, restart app";
    assert!(what.starts_with(condition), "{what}");
    assert_eq!(change["may_lose_data"], true);
    assert_eq!(change["command"], Value::Null);

    let report = project.words(line);
    assert!(!report.contains("docker service update"), "{report}");
}

#[test]
fn a_fix_pins_a_service_before_it_restarts_it() {
    let project = project_of(
        "app: {image: example/app, volumes: ['data:/data'], ports: ['80:80'], \
         deploy: {restart_policy: {condition: on-failure}}}",
        "",
    );
    let report = project.json("check shop.yml --runs 60");
    let command = report["verdict"]["fixes"]["fixes"][0]["change"]["command"].as_str();
    let command = command.expect("a fix");

    let pin = command.find("--constraint-add").expect(command);
    let restart = command.find("--restart-condition any").expect(command);
    assert!(pin < restart, "{command}");

    // By itself, the restart has a condition.
    let mut findings = report["verdict"]["findings"]
        .as_array()
        .into_iter()
        .flatten();
    assert!(findings.any(|it| it["review"]["change"]["may_lose_data"] == true));
}

#[test]
fn no_command_is_given_if_sorting_the_mounts_would_restart_a_service() {
    let logs = "'data:/var/log/app'";
    let time = "'/etc/localtime:/etc/localtime:ro'";
    for (mounts, has_command) in [([time, logs], true), ([logs, time], false)] {
        let service = format!(
            "app: {{image: example/app, volumes: [{}]}}",
            mounts.join(", ")
        );
        let report = project_of(&service, "").json(CHECK);
        let pin = &report["verdict"]["fixes"]["fixes"][0]["change"];

        assert_eq!(pin["what"], "pin shop_app to the node that has its data");
        assert!(pin["edits"].is_array(), "{pin}");
        assert_eq!(pin["command"].is_string(), has_command, "{pin}");
    }
}

#[test]
fn only_a_service_that_keeps_nothing_gets_a_second_replica() {
    const FIX: &str = "replicas: 2";
    const QUESTION: &str = "Does api keep anything in memory or on disk? If not, state that";
    const SPELLED_OUT: &str = ", deploy: {replicas: 1, update_config: {order: stop-first}}";

    for (image, further_keys, workloads, expected) in [
        ("nginx", "", "", Some(FIX)),
        ("nginx", "", "api: never-twice", None),
        ("nginx", SPELLED_OUT, "", None),
        ("example/api", "", "", Some(QUESTION)),
        ("example/api", ", build: .", "", Some(QUESTION)),
        ("example/api", "", "api: keeps-nothing", Some(FIX)),
        ("example/api", "", "api: keeps-data", None),
        ("example/api", "", "api: [keeps-nothing, never-twice]", None),
        ("example/api", SPELLED_OUT, "", None),
        ("example/api", SPELLED_OUT, "api: keeps-nothing", None),
    ] {
        let service = format!("api: {{image: {image}, ports: ['80:80']{further_keys}}}");
        let report = project_of(&service, workloads).words(CHECK);

        let advice: Vec<&str> = [FIX, QUESTION]
            .into_iter()
            .filter(|it| report.contains(it))
            .collect();
        assert_eq!(
            advice,
            expected.as_slice(),
            "{service} with {workloads}\n{report}"
        );
        if expected != Some(FIX) {
            assert!(!report.contains("start-first"), "{report}");
        }
    }
}

#[test]
fn a_forced_update_that_a_run_advises_has_its_condition_first() {
    let scenario = "cluster: {managers: 1, workers: 1}\nsteps:\n\
        - run: docker service create -d --name app --replicas 2 --restart-condition none IMAGE\n\
        - {at: 30s, kill: app.1}\n";
    let way_out = |image| {
        let project = Project::of(&[("c.yaml", &scenario.replace("IMAGE", image))]);
        project.json("run c.yaml")["stalls"][0]["way_out"].clone()
    };

    let command = "`docker service update --force app` starts them again";
    assert_eq!(way_out("nginx"), command);
    assert_eq!(
        way_out("redis"),
        format!("once the data of app is in a named volume or may be lost, {command}")
    );
}

#[test]
fn a_scenario_keeps_its_statements_when_it_is_changed_and_saved() {
    let project = cluster_with("example/app", "workloads: {app: keeps-nothing}");
    let check = "--kind crash --runs 20 --no-remedies";
    let cell =
        |arguments: &str| data_cell(&project.json(&format!("check {arguments} {check}"))).clone();

    assert_eq!(cell("c.yaml"), "none");
    assert_eq!(cell("c.yaml --set workers=3"), "none");
    assert_eq!(cell("c.yaml --set workloads.app=keeps-data"), "may-be-lost");

    let project = project_of("app: {image: example/app}", "app: keeps-nothing");
    let (output, code) = project.run("plan shop.yml --save s.yaml");
    assert_eq!(code, Some(0), "{output}");
    std::fs::remove_file(project.0.path().join(".swarmlab.yaml")).expect("the file exists");
    let report = project.json(&format!("check s.yaml {check}"));
    assert_eq!(data_cell(&report), "none");
}

#[test]
fn a_mistake_in_a_statement_is_named() {
    let no_service = "the entry ap of `workloads` has no effect, because no service has that name; \
                      did you mean app?";
    for (entry, expected) in [
        ("app: keeps-nothin", "did you mean `keeps-nothing`?"),
        ("app: [keeps-data, keeps-nothing]", "contradict each other"),
        ("ap: keeps-nothing", no_service),
    ] {
        let in_facts = project_of("app: {image: nginx}", entry);
        let in_scenario = cluster_with("nginx", &format!("workloads: {{{entry}}}"));
        for output in [
            in_facts.words("lint"),
            in_facts.words("lint shop.yml"),
            in_scenario.words("run c.yaml"),
            in_scenario.words("check c.yaml --runs 10 --no-remedies"),
        ] {
            assert_eq!(output.matches(expected).count(), 1, "{output}");
        }
    }
}

#[test]
fn maintain_names_and_guards_each_way_to_lose_data() {
    let on_host = "--mount type=bind,src=/srv/pg,dst=/var/lib/postgresql/data";
    let pinned = "--constraint node.hostname==worker1";
    let uploads = "--mount type=bind,src=/srv/uploads,dst=/uploads example/app";
    let keeps_data = "workloads: {app: keeps-data}";
    let keeps_nothing = "workloads: {app: keeps-nothing}";

    for (arguments, stated, guard) in [
        (POSTGRES.to_owned(), "", Some("unsaved_data")),
        (format!("{pinned} {POSTGRES}"), "", Some("unsaved_data")),
        (
            format!("--mode global {POSTGRES}"),
            "",
            Some("unsaved_data"),
        ),
        ("mongo:7".to_owned(), "", Some("unsaved_data")),
        ("example/app".to_owned(), keeps_data, Some("unsaved_data")),
        (
            format!("{on_host} {POSTGRES}"),
            "",
            Some("movable_with_data"),
        ),
        (uploads.to_owned(), "", Some("movable_with_data")),
        ("redis:7".to_owned(), "", Some("unknown_data")),
        ("jenkins/jenkins".to_owned(), "", Some("unknown_data")),
        (format!("{pinned} {on_host} {POSTGRES}"), "", None),
        (POSTGRES.to_owned(), keeps_nothing, None),
        ("--replicas 2 example/app".to_owned(), "", None),
        ("nginx".to_owned(), "", None),
    ] {
        let project = cluster_with(&arguments, stated);
        let verdict = &project.json("maintain c.yaml --script reboot.sh")["verdict"];
        let script = std::fs::read_to_string(project.0.path().join("reboot.sh")).expect("a script");

        let guards = script
            .lines()
            .filter_map(|line| line.strip_suffix("data=app"));
        let guards: Vec<String> = guards.map(|start| format!("{start}data")).collect();
        assert_eq!(guards, guard.as_slice(), "{arguments}");

        let mut findings = verdict["findings"].as_array().into_iter().flatten();
        let loses_data = findings.any(|it| it["kind"] == "data-left-behind" && it["fails"] == true);
        let is_doubtful = guard == Some("unknown_data");
        assert_eq!(loses_data, guard.is_some() && !is_doubtful, "{arguments}");

        let mut assumed = verdict["assumed"].as_array().into_iter().flatten();
        let doubt = assumed.find(|it| it["kind"] == "unknown-data");
        let expected = is_doubtful.then(|| json!(["app"]));
        assert_eq!(
            doubt.map(|it| it["subjects"].clone()),
            expected,
            "{arguments}"
        );
    }
}
