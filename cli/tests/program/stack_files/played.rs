//! Stack files and folders as the input of `explain`, `shell` and `compare`.

use std::io::Write as _;
use std::process::Stdio;

use expect_test::expect;

use crate::stack_files::projects::{Project, WEB};
use crate::{decode_output, program, run, run_in};

const SHOP: &str = "\
services:
  web: {image: 'shop:1', ports: ['80:80'], deploy: {replicas: 2}}
  db:
    image: mysql:8
    environment: {TOKEN: '${SHOP_TOKEN}'}
    deploy: {placement: {constraints: [node.role==worker]}}
";

#[test]
fn explain_takes_a_stack_and_passes_on_what_is_assumed() {
    let project = Project::of(&[("shop.yml", SHOP)]);
    let (out, err, code) = run_in(
        project.0.path(),
        &["explain", ".", "--nodes", "1+1", "db"],
        &[],
    );

    assert_eq!(code, Some(0));
    expect![[r#"
        db has 1 task on worker1 since it was created at 1s.
        db.1 goes to worker1, because it is the only node that passes the filters.
        db has no task on manager1, because the node does not meet the constraint node.role==worker.

                              worker1
          1s  it was created        1
        assumed: the cluster is like this generated one: 1 manager and 1 worker on Docker 28.2.2, each with 4 CPUs and 8GiB → `--against` or `--from-docker` with your cluster
        assumed: these variables are not set, so they are empty: SHOP_TOKEN → export them
        assumed: these likely mistakes are not played: shop_db runs mysql, which exits at its first start unless MYSQL_ROOT_PASSWORD is set → correct them, or see their effect with `well_known_images: true`
    "#]].assert_eq(&(out + &err));
    let task = project.words("explain shop.yml --at 1m shop_db.1");
    assert_eq!(project.words("explain shop.yml db.1"), task);

    let assumed = project.json("explain --name live shop.yml live_db.1");
    assert!(assumed["assumed"].to_string().contains("SHOP_TOKEN"));
}

#[test]
fn explain_asks_which_stack_has_the_service() {
    let project = Project::of(&[("a.yml", WEB), ("b.yml", WEB)]);
    let (error, code) = project.run("explain . web.2");

    assert_eq!(code, Some(2));
    assert!(error.contains("write a_web.2 or b_web.2"), "{error}");
}

#[test]
fn explain_tells_the_run_that_a_question_shows() {
    for line in [
        "crash worker1",
        "drain manager1",
        "docker service scale web=7",
    ] {
        let json = |words: &[&str]| -> serde_json::Value {
            let (out, err, _) = run(&[words, &["--if", line, "--format", "json"]].concat(), "");
            serde_json::from_str(&out).expect(&err)
        };
        let report = json(&["run"]);
        let rows = report["variants"][1]["shown_run"]["timetable"]["rows"].as_array();
        let end = rows.and_then(|it| it.last()).expect("a timetable");

        let names = |list: &serde_json::Value, key: &str| -> Vec<String> {
            let items = list.as_array().into_iter().flatten();
            let mut names: Vec<String> = items
                .map(|it| it.get(key).unwrap_or(it).to_string())
                .collect();
            names.sort();
            names
        };
        assert_eq!(
            names(
                &json(&["explain", "worker2"])["services"][0]["tasks"],
                "name"
            ),
            names(&end["nodes"]["worker2"]["containers"], "name"),
            "{line}"
        );
    }
}

#[test]
fn explain_needs_one_run_and_a_name() {
    let errors = [
        &["explain", "first-cluster"][..],
        &["explain", "what-if-a-node-dies", "web", "--if", "tick 1s"],
    ]
    .map(|arguments| {
        let (_, error, code) = run(arguments, "");
        assert_eq!(code, Some(2));
        error
    });
    expect![[r#"
        swarmlab: name a file, and then a task, a service or a node: `swarmlab explain FILE web.3`
        swarmlab: --if explains one run, and what-if-a-node-dies has variants: choose one with --set variant=NAME
    "#]].assert_eq(&errors.concat());
}

#[test]
fn the_shell_begins_with_the_stacks_running_and_hides_no_value() -> std::io::Result<()> {
    let project = Project::of(&[
        ("shop.yml", SHOP),
        (
            ".swarmlab.yaml",
            "environment: {SHOP_TOKEN: kumquat-marmalade}",
        ),
    ]);
    let mut shell = program(&["shell", "shop.yml", "--name", "live", "--nodes", "1+1"])
        .current_dir(&project.0)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()?;

    let lines = "docker service ls --format '{{.Name}} {{.Replicas}}'\n\
                 docker service inspect live_db -f '{{.Spec.TaskTemplate.ContainerSpec.Env}}'\n";
    shell
        .stdin
        .take()
        .expect("a pipe")
        .write_all(lines.as_bytes())?;
    expect![[r#"
        [3s] manager1$ docker service ls --format '{{.Name}} {{.Replicas}}'
        live_db 1/1
        live_web 2/2
        [3.001s] manager1$ docker service inspect live_db -f '{{.Spec.TaskTemplate.ContainerSpec.Env}}'
        [TOKEN=kumquat-marmalade]
    "#]].assert_eq(&decode_output(shell.wait_with_output()?).0);
    Ok(())
}

#[test]
fn compare_gives_two_versions_of_a_stack_one_name() {
    let project = Project::of(&[("old.yml", WEB), ("new.yml", &WEB.replace('2', "3"))]);
    let (report, code) = project.run("compare old.yml new.yml --nodes 1+1");

    assert_eq!(code, Some(1));
    expect![[r#"
        A  old.yml --nodes 1+1
        B  new.yml --name old --nodes 1+1

        The main difference is in "placement of old_web". A: 1 on manager1, 1 on worker1. B: 2 on manager1, 1 on worker1.

        How the scenarios differ:
          - file old.yml
          + file new.yml
          ~ at 1.000s  docker stack deploy: -c old.yml → -c new.yml

        Everything is the same before 1.000s.

        Different actions:
          A    1.000s    manager1$ docker stack deploy --detach -c old.yml old
          B    1.000s    manager1$ docker stack deploy --detach -c new.yml old

        The first difference:
          A    1.000s  · service old_web created (2 replicas)
          B    1.000s  · service old_web created (3 replicas)
          B    1.000s  · old_web.3  created

        Results:
                                A                            B
          placement of old_web  1 on manager1, 1 on worker1  2 on manager1, 1 on worker1
        ? assumed: these images start within a second and keep running: shop:1
            → `images.NAME` with `size`, `warm_up` or `exits`
        assumed: the cluster is like this generated one: 1 manager and 1 worker on Docker 28.2.2, each with 4 CPUs and 8GiB → `--against` or `--from-docker` with your cluster
    "#]].assert_eq(&report);
    assert_eq!(project.run("compare old.yml").1, Some(0));
}

#[test]
fn advice_names_the_variable_of_the_shell() {
    for environment in [
        "{POSTGRES_PASSWORD: '${SHOP_SECRET}'}",
        "[POSTGRES_PASSWORD=$SHOP_SECRET]",
    ] {
        let stack =
            format!("services: {{db: {{image: 'postgres:16', environment: {environment}}}}}");
        let report = Project::of(&[("shop.yml", &stack)]).words("plan shop.yml --all");
        assert!(
            report.contains("export the value of SHOP_SECRET"),
            "{report}"
        );
    }
}
