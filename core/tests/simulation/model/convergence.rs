//! What it means that a service has converged.

use std::time::Duration;

use expect_test::expect;
use swarmlab_core::lab::{Fault, Lab, Session, TaskState};

const CLUSTER: &str = "cluster: {managers: 1, workers: [{count: 2}, {name: late, joined: false}]}";

fn with_service(flags: &str) -> Session {
    let mut session = Lab::new(CLUSTER).start().unwrap();
    let create = "docker service create -d --name app --constraint node.role==worker";
    session.docker(&format!("{create} {flags}")).unwrap();
    session.converge().unwrap();
    session
}

/// After convergence, time changes no task.
fn assert_stable(session: &mut Session) {
    session.converge().unwrap();
    let tasks = session.tasks("app").unwrap();
    session.advance(Duration::from_hours(1));
    assert_eq!(session.tasks("app").unwrap(), tasks);
}

#[test]
fn a_fault_that_the_managers_have_yet_to_notice_is_waited_for() {
    for mode in ["--replicas 2", "--mode global"] {
        for fault in [
            Fault::crash,
            Fault::freeze,
            Fault::kill_engine,
            Fault::stop_engine,
            |node: &str| Fault::partition([node]),
        ] {
            let mut session = with_service(&format!("{mode} nginx"));
            session.inject(fault("worker1")).unwrap();
            assert_stable(&mut session);
        }
    }
}

#[test]
fn an_update_is_waited_for() {
    for flags in [
        "--update-delay 1m",
        "--update-order start-first",
        "--replicas 1",
    ] {
        let mut session = with_service("--replicas 3 nginx");
        session
            .docker(&format!("docker service update -d --force {flags} app"))
            .unwrap();
        assert_stable(&mut session);
    }
}

#[test]
fn a_job_converges_when_it_has_completed() {
    for mode in [
        "replicated-job --replicas 3 --max-concurrent 1",
        "global-job",
    ] {
        let mut session = with_service(&format!("--mode {mode} alpine sleep 5"));
        let tasks = session.tasks("app").unwrap();
        assert!(tasks.len() > 1 && tasks.iter().all(|it| it.state == TaskState::Complete));
        session
            .inject(Fault::named("join", vec!["late".to_owned()]).unwrap())
            .unwrap();
        session.advance(Duration::from_mins(1));
        assert_stable(&mut session);
    }
}

#[test]
fn the_error_says_what_is_missing() {
    let after = |crashed: &[&str], line: &str| {
        let mut session = with_service("--replicas 2 nginx");
        session.docker(line).unwrap();
        for node in crashed {
            session.inject(Fault::crash(node)).unwrap();
        }
        session.converge().unwrap_err().to_string()
    };
    expect![[r#"
        not converged:
          app has 0 of 2 tasks running. app.1, app.2: no suitable node (2 nodes not available for new tasks; scheduling constraints not satisfied on 1 node)"#]].assert_eq(&after(&["worker1", "worker2"], "true"));
    expect![[r#"
        not converged:
          app has 1 of 2 tasks running. app.2: its container no longer runs"#]]
    .assert_eq(&after(&["manager1", "worker2"], "true"));
    let update =
        "docker service update -d --update-order start-first --constraint-add node.labels.a==b app";
    expect![[r#"
        not converged:
          app has 2 of 2 tasks running. Its update is not complete (2 outdated). its update waits for app.1: no suitable node (scheduling constraints not satisfied on 3 nodes)"#]].assert_eq(&after(&[], update));
}
