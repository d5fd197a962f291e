//! `swarmlab plan`: what a stack file would do to a cluster.

use expect_test::expect;

use crate::{run, run_in};

/// A cluster with a stack on it.
const DEPLOYED: &str = "\
cluster: {managers: 1, workers: 2}
files:
  old.yml: |
    services:
      web: {image: 'shop/web:1', deploy: {replicas: 2}}
      old: {image: shop/old}
steps:
- {at: 1s, run: docker stack deploy --detach -c old.yml shop}
- {at: 60s, run: docker service rm shop_web}
";

/// Writes files into a directory of their own.
pub(crate) fn directory(name: &str, files: &[(&str, &str)]) -> std::path::PathBuf {
    let directory = std::env::temp_dir().join(format!("swarmlab-{name}-{}", std::process::id()));
    std::fs::create_dir_all(&directory).expect("a directory");
    for (name, text) in files {
        std::fs::write(directory.join(name), text).expect("a file");
    }
    directory
}

#[test]
fn a_plan_says_what_a_stack_file_would_do() {
    let stack = "\
services:
  web:
    image: shop/web:${TAG:-2}
    env_file: web.env
    deploy: {replicas: 2, resources: {reservations: {memory: 5G}}}
  db: {image: 'postgres:16', volumes: ['data:/data'], deploy: {replicas: 2}}  # swarmlab: ignore exits, no-volume, local-volume
volumes: {data: {}}
";
    let directory = directory(
        "plan",
        &[
            ("shop.yml", stack),
            ("web.env", "A=1\n"),
            ("cluster.yaml", DEPLOYED),
        ],
    );
    let path = |name: &str| directory.join(name).to_string_lossy().into_owned();
    let (shop, cluster) = (path("shop.yml"), path("cluster.yaml"));
    let against = [
        "plan",
        &shop,
        "--against",
        &cluster,
        "--at",
        "30s",
        "--prune",
        "--all",
    ];
    let (stdout, stderr, code) = run(&against, "");
    assert_eq!(stderr, "");
    assert_eq!(code, Some(0), "{stdout}");
    for part in [
        "  + service shop_db\n",
        "  - service shop_old (with 1 task)\n",
        "  ~ service shop_web (2 of 2 tasks are replaced)\n",
        "      Image: shop/web:1 → shop/web:2\n",
        "      Env: + A\n",
        "Stack shop: 1 to create, 1 to change, 1 to remove; 1 stays as it is\n",
        "      db: data at /data\n",
        "  The only manager, ",
    ] {
        assert!(stdout.contains(part), "{part}\n{stdout}");
    }
    let detailed = [&against[..], &["--detailed-exitcode"]].concat();
    assert_eq!(run(&detailed, "").2, Some(2));
    let json = [&against[..], &["--format", "json"]].concat();
    let plan: serde_json::Value = serde_json::from_str(&run(&json, "").0).expect("JSON");
    assert_eq!(plan["schema_version"], 1);
    assert_eq!(plan["changes"][1]["action"], "create");
    // Two nodes are too few for two tasks of 5 GiB and whatever else there is.
    let (stdout, _, code) = run(&["plan", &shop, "--nodes", "1+0", "--all"], "");
    assert_eq!(code, Some(1), "{stdout}");
    assert!(
        stdout.contains("web.2: no suitable node (insufficient resources on 1 node)"),
        "{stdout}"
    );
    std::fs::write(
        directory.join("bad.yml"),
        "services: {a: {image: x, foo: 1}}",
    )
    .expect("a file");
    let (stdout, _, code) = run(&["plan", &path("bad.yml")], "");
    assert_eq!(code, Some(1));
    assert!(
        stdout.contains("services.a Additional property foo is not allowed"),
        "{stdout}"
    );
    std::fs::remove_dir_all(&directory).expect("it is there");
}

#[test]
fn a_deployment_is_kept_as_a_scenario() {
    let stack = "\
services:
  web: {image: 'shop/web:${TAG:-2}', env_file: web.env, deploy: {replicas: 2}}
";
    let files = [("shop.yml", stack), ("web.env", "A=1\n")];
    let directory = directory("rehearsal", &files);
    let (out, _, code) = run_in(
        &directory,
        &["plan", "shop.yml", "--save", "rehearsal.yaml"],
        &[("TAG", "7"), ("SECRET", "of nobody's business")],
    );
    assert_eq!(code, Some(0), "{out}");
    let rehearsal = std::fs::read_to_string(directory.join("rehearsal.yaml")).expect("a file");
    expect![[r#"
        version: 1
        cluster:
          managers: 3
          workers: 2
          join_order: unknown
        files:
          shop.yml: |
            services:
              web: {image: 'shop/web:${TAG:-2}', env_file: web.env, deploy: {replicas: 2}}
          web.env: |
            A=1
        environment:
          TAG: '7'
        steps:
        - at: 1s
          run: docker stack deploy --detach -c shop.yml shop
    "#]]
    .assert_eq(&rehearsal);
    // The saved file can be searched like any scenario. One replica on each of two nodes does not survive their loss.
    let (out, _, code) = run_in(
        &directory,
        &[
            "check",
            "rehearsal.yaml",
            "--no-remedies",
            "--kind",
            "power",
            "--faults",
            "2",
        ],
        &[],
    );
    assert_eq!(code, Some(1), "{out}");
    assert!(out.contains("shop_web is down for"), "{out}");
    std::fs::remove_dir_all(&directory).expect("it is there");
}

/// The stack that is deployed and its new version have the same name, and the cluster a variable.
#[test]
fn a_new_version_is_rehearsed_and_not_the_old_one() {
    let cluster = "\
cluster: {managers: 1, workers: 2}
environment: {COUNT: 3}
steps:
- {at: 1s, run: docker stack deploy -c shop.yml shop}
- {at: 9s, run: docker service scale --detach shop_web=$COUNT}
";
    let old = "services: {web: {image: 'shop/web:1'}}\n";
    let new = "services: {web: {image: 'shop/web:2', deploy: {replicas: 3}}}\n";
    let directory = directory("versions", &[("shop.yml", new)]);
    std::fs::create_dir_all(directory.join("now")).expect("a directory");
    std::fs::write(directory.join("now/shop.yml"), old).expect("a file");
    std::fs::write(directory.join("now/cluster.yaml"), cluster).expect("a file");
    let plan = [
        "plan",
        "shop.yml",
        "--against",
        "now/cluster.yaml",
        "--save",
        "both.yaml",
    ];
    let (out, _, code) = run_in(&directory, &plan, &[]);
    assert!(out.contains("Image: shop/web:1 → shop/web:2"), "{out}");
    assert_eq!(code, Some(0), "{out}");
    let (out, _, _) = run_in(&directory, &["run", "both.yaml"], &[]);
    assert!(
        out.contains("docker stack deploy --detach -c new/shop.yml shop"),
        "{out}"
    );
    assert!(
        out.contains("service shop_web scaled to 3 replicas"),
        "{out}"
    );
    assert!(out.contains("update of shop_web completed"), "{out}");
    std::fs::remove_dir_all(&directory).expect("it is there");
}

#[test]
fn each_port_of_a_range_has_its_own_result() {
    let cluster = "cluster: {managers: 1}\nimages: {app: {port: 9042}}";
    let stack = "services: {turn: {image: app, ports: ['9000-9099:9000-9099', '80:9042']}}";
    let folder = directory("port-range", &[("c.yaml", cluster), ("s.yml", stack)]);
    let line = ["plan", "s.yml", "--against", "c.yaml", "--format", "json"];
    let (stdout, _, _) = run_in(&folder, &line, &[]);
    let plan: serde_json::Value = serde_json::from_str(&stdout).expect("JSON");
    let routes = plan["routes"].as_array().expect("routes");
    assert_eq!(routes.len(), 101);
    let working = routes.iter().filter(|it| it["stays_broken"] == false);
    let working: Vec<_> = working.map(|it| &it["route"]).collect();
    assert_eq!(working, ["s_turn:80", "s_turn:9042"]);
    std::fs::remove_dir_all(&folder).expect("the folder");
}

#[test]
fn a_task_that_docker_counts_on_a_lost_node_fails_no_plan() {
    let scenario = "cluster: {managers: 1, workers: 2}
steps: [run: docker stack deploy -d -c s.yml s, {at: 10s, crash: worker1}, {at: 1m, run: docker node ls}]";
    let stack = "services: {web: {image: nginx, deploy: {replicas: 3}}}";
    let project =
        crate::stack_files::projects::Project::of(&[("c.yaml", scenario), ("s.yml", stack)]);
    let (out, code) = project.run("plan s.yml --against c.yaml");
    assert_eq!(
        (code, out.contains("is not updated")),
        (Some(0), false),
        "{out}"
    );
}

#[test]
fn the_last_running_task_is_not_taken_for_all() {
    let stack = |image| {
        format!(
            "services: {{web: {{image: '{image}', deploy: {{replicas: 3, update_config: {{parallelism: 2}}}}}}}}"
        )
    };
    let scenario = "cluster: {managers: 1, workers: 2}
images: {'app:2': {missing: true}}
steps: [run: docker stack deploy -d -c old.yml s]";
    let files = [
        ("c.yaml", scenario),
        ("old.yml", &stack("app:1")),
        ("s.yml", &stack("app:2")),
    ];
    let (out, _) =
        crate::stack_files::projects::Project::of(&files).run("plan s.yml --against c.yaml --all");
    assert!(
        out.contains("1 of 3") && !out.contains("all 3 tasks are on"),
        "{out}"
    );
}

/// Plans a deployment of `nginx:1.28` against an import of a swarm whose `service update` has set
/// that image without a digest. Returns the report on one line.
fn plan_after_unpinned_update(version: &str, flags: &str) -> String {
    let stack = |tag: &str| format!("services: {{web: {{image: 'nginx:{tag}'}}}}");
    let cluster =
        format!("version: 1\ncluster: {{managers: [{{name: m, engine_version: {version}}}]}}");
    let directory = directory(
        &format!("unpinned-{version}"),
        &[("new.yml", &stack("1.28")), ("start.yaml", &cluster)],
    );
    let path = |name: &str| directory.join(name).to_string_lossy().into_owned();

    let old_stack = stack("1.27");
    let script = format!(
        "echo \"{old_stack}\" | docker stack deploy -d -c - shop >/dev/null; sleep 20
docker service update -d {flags} --image nginx:1.28 shop_web >/dev/null; sleep 60
docker node inspect m; docker network inspect shop_default; docker service inspect shop_web
docker inspect $(docker service ps -q shop_web)"
    );
    let (transcript, ..) = run(&["shell", &path("start.yaml")], &script);
    let dump: Vec<&str> = transcript
        .lines()
        .filter(|it| !it.contains("] m$ "))
        .collect();
    let imported = path("cluster.yaml");
    run(&["import", "-", "-o", &imported], &dump.join("\n"));

    let new_stack = path("new.yml");
    let plan = [
        "plan",
        &new_stack,
        "--name",
        "shop",
        "--against",
        &imported,
        "--all",
    ];
    let (report, ..) = run(&plan, "");
    report.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn a_plan_pins_the_image_that_an_update_of_docker_29_has_left_without_a_digest() {
    let report = plan_after_unpinned_update("29.5.2", "");
    assert!(report.contains("(1 of 1 tasks are replaced)"), "{report}");
    assert!(!report.contains("could not be accessed"), "{report}");
}

#[test]
fn a_plan_says_that_it_cannot_know_why_an_image_has_no_digest() {
    let report = plan_after_unpinned_update("28.5.2", "--no-resolve-image");
    assert!(report.contains("(no task is replaced)"), "{report}");
    assert!(
        report.contains("all their tasks are replaced: nginx:1.28"),
        "{report}"
    );
}
