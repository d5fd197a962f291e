//! The API for tests: return values, and what counts as a failure.

use std::time::Duration;

use expect_test::{Expect, expect};
use swarmlab_core::lab::{Error, Fault, Lab, Problem, Search, Session, TaskState};

const SHOP: &str = "
services:
  web: {image: nginx, env_file: web.env, deploy: {replicas: 3}}
";

fn deployed(line: &str) -> Result<Session, Error> {
    let files = |name: &str| match name {
        "shop.yml" => Some(SHOP.to_owned()),
        "web.env" => Some("A=1\n".to_owned()),
        _ => None,
    };
    let mut swarm = Lab::cluster(1, 2).files(files).start()?;
    swarm.docker(line)?;
    swarm.converge()?;
    Ok(swarm)
}

fn check(error: &Error, expected: &Expect) {
    expected.assert_eq(&error.to_string());
}

#[test]
fn a_stack_is_deployed_from_files() -> Result<(), Error> {
    let swarm = deployed("docker stack deploy --detach -c shop.yml shop")?;
    let tasks = swarm.tasks("shop_web")?;
    let names: Vec<&str> = tasks.iter().map(|task| task.name.as_str()).collect();
    assert_eq!(names, ["shop_web.1", "shop_web.2", "shop_web.3"]);
    assert!(tasks.iter().all(|task| task.state == TaskState::Running));
    // The session can be replayed as a scenario file, including the files it uses.
    let again = Lab::new(swarm.saved().to_yaml()).run()?;
    assert_eq!(again.end.running("shop_web")?, 3);
    Ok(())
}

#[test]
fn a_missing_file_fails() {
    let error = deployed("docker stack deploy --detach -c shpo.yml shop").expect_err("no file");
    check(
        &error,
        &expect![
            "docker stack deploy --detach -c shpo.yml shop: open shpo.yml: no such file or directory"
        ],
    );
    let scenario = "
cluster: {managers: 1}
steps: [{run: docker stack deploy -c shop.yml shop}]
";
    let error = Lab::new(scenario).run().expect_err("no file");
    check(
        &error,
        &expect![[r#"
            the run has failed:
              line 3: docker stack deploy -c shop.yml shop: open shop.yml: no such file or directory
                → shop.yml: put it beside the scenario file, or into `files` in it"#]],
    );
    let Error::Failed(report) = error else {
        panic!("{error:?}");
    };
    assert_eq!(report.outcome.missing_files, ["shop.yml"]);
}

#[test]
fn a_run_fails_for_commands_and_expectations() {
    let scenario = "
cluster: {managers: 1, workers: 1}
steps:
- run: docker service create -d --name web nginx
- run: docker node rm worker1
- {run: docker service scale wbe=2, fails: true}
- {run: docker service ls, fails: true}
expect:
- {at: end, service: web, running: 2, why: One is not enough.}
";
    let error = Lab::new(scenario).run().expect_err("three failures");
    check(
        &error,
        &expect![[r#"
            the run has failed:
              line 5: docker node rm worker1: Error response from daemon: rpc error: code = FailedPrecondition desc = node d1uvaqcc8ist5g5ur8ur1bh60 is not down and can't be removed
              line 7: docker service ls: it succeeded, but `fails: true` expects a failure
              line 9: web: running 2: seen running 1
                One is not enough."#]],
    );
    let error = Lab::new("cluster: {managers: none}").run();
    check(
        &error.expect_err("no scenario"),
        &expect![[r#"
            the scenario has errors:
            scenario:1:21: error[E0005]: `cluster.managers`: expected a number of nodes or a list of them, found the text `none`
              |
            1 | cluster: {managers: none}
              |                     ^^^^

        "#]],
    );
}

#[test]
fn a_service_that_never_runs_does_not_converge() -> Result<(), Error> {
    let mut swarm = Lab::cluster(1, 0).start()?;
    // In the foreground, the client would wait forever.
    let create = "docker service create --name web --constraint node.role==worker nginx";
    let error = swarm.docker(create).expect_err("it never returns");
    check(
        &error,
        &expect![[r#"
            docker service create --name web --constraint node.role==worker nginx: it never returns
            (Ctrl-C: the command would never return)
            ! web: web.1 waits for a node: no suitable node (scheduling constraints not satisfied on 1 node)
              → drop the constraint node.role==worker"#]],
    );
    let error = swarm.converge().expect_err("no worker");
    check(
        &error,
        &expect![[r#"
            not converged:
              web has 0 of 1 tasks running. web.1: no suitable node (scheduling constraints not satisfied on 1 node)"#]],
    );
    let report = Lab::new(swarm.saved()).run()?;
    let short = report.outcome.problems.iter();
    let short: Vec<&Problem> = short.collect();
    assert!(matches!(short[..], [Problem::Short(_)]), "{short:?}");
    Ok(())
}

#[test]
fn faults_break_a_cluster_and_forks_go_their_own_way() -> Result<(), Error> {
    let mut swarm = Lab::cluster(1, 2).start()?;
    swarm.docker("docker service create --name web --replicas 3 --reserve-memory 3GiB nginx")?;
    let mut lost = swarm.fork();
    lost.inject(Fault::crash("worker1"))?;
    lost.inject(Fault::crash("worker2"))?;
    lost.advance(Duration::from_mins(1));
    assert_eq!((swarm.running("web")?, lost.running("web")?), (3, 2));
    let waiting = lost.tasks("web")?.into_iter();
    let waiting = waiting.filter(|task| task.node.is_none());
    let names: Vec<String> = waiting.map(|task| task.name).collect();
    let why = lost.explain(&names[0])?.to_string();
    assert!(why.contains("insufficient resources"), "{why}");
    lost.inject(Fault::recover("worker1"))?;
    lost.converge()?;
    assert_eq!(lost.running("web")?, 3);
    Ok(())
}

#[test]
fn unknown_names_are_errors() -> Result<(), Error> {
    let mut swarm = Lab::cluster(1, 2).start()?;
    swarm.docker("docker service create --name web nginx")?;
    check(
        &swarm.tasks("wbe").expect_err("a typo"),
        &expect!["there is no service wbe; did you mean web?"],
    );
    let fault = Fault::crash("worker3");
    check(
        &swarm.inject(fault).expect_err("no such node"),
        &expect!["there is no node worker3; did you mean worker1?"],
    );
    check(
        &swarm.explain("web.7").expect_err("no such task"),
        &expect!["there is no task web.7 at 6.200s; did you mean web.1?"],
    );
    let typed = swarm.docker_at("wroker1", "docker ps");
    check(
        &typed.expect_err("no such node"),
        &expect!["there is no node wroker1; did you mean worker1?"],
    );
    Ok(())
}

#[test]
fn a_check_finds_the_fault_that_a_single_task_does_not_survive() -> Result<(), Error> {
    let scenario = |replicas: u32| {
        format!(
            "
cluster: {{managers: 3, workers: 0}}
steps: [{{run: docker service create -d --name web --replicas {replicas} nginx}}]
"
        )
    };
    let search = Search {
        moment_count_max: 1,
        ..Search::default()
    };
    assert!(!Lab::new(scenario(1)).check(&search)?.hold());
    let findings = Lab::new(scenario(3)).check(&search)?;
    assert!(findings.hold(), "{findings}");
    Ok(())
}

#[test]
fn an_expectation_sees_what_a_typed_line_prints() -> Result<(), Error> {
    // moby/moby 34466: one of three managers is partitioned, and the other two continue.
    let scenario = "
cluster: {managers: 3, workers: 1}
until: 90s
steps:
- {at: 10s, partition: manager1}
- {at: 60s, on: manager1, run: docker node ls, fails: true}
expect:
- {at: 40s, on: manager2, output_of: docker node ls, exit_code: 0}
- {at: 60s, on: manager1, output_of: docker node ls, contains: does not have a leader, exit_code: 1}
- {at: 60s, on: worker1, output_of: docker node ls, contains: not a swarm manager, exit_code: 1}
";
    Lab::new(scenario).run()?;
    Ok(())
}
