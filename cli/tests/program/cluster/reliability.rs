//! Sessions and stacks with which a wrong result is easy to miss.

use crate::cluster::plan::directory;
use crate::{run, run_in};

#[test]
fn a_saved_session_plays_again_under_any_name() {
    let folder = directory("saved-after-wipe", &[]);
    let lines = format!(
        "tick 1s\nwipe swarm-worker2\ntick 30s\njoin swarm-worker2\ntick 5s\nsave \"{}\"\n",
        folder.join("my session.yaml").display()
    );
    run(&["shell"], &lines);
    let (output, errors, code) = run_in(&folder, &["run", "-q", "my session.yaml"], &[]);
    assert_eq!(code, Some(0), "{output}{errors}");
    assert!(
        output.contains("swarmlab run 'my session.yaml'"),
        "{output}"
    );
    std::fs::remove_dir_all(&folder).expect("the folder");
}

#[test]
fn a_task_that_ended_unheard_does_not_run_forever() {
    let lines = "docker service create -d --name t --restart-condition none \
        --constraint node.role==worker alpine sleep 30\n\
        run until converged\npartition swarm-worker1\ntick 60s\ncrash swarm-worker1\nheal\n\
        recover swarm-worker1\ntick 20m\necho NOW\n\
        docker service ls\ndocker service ps t\n@swarm-worker1 docker ps -a\n";
    let (output, ..) = run(&["shell", "--nodes", "1+1"], lines);
    let (_, end) = output.rsplit_once("NOW").expect("the mark");
    assert!(
        end.contains("0/1") && end.contains("Exited (0)") && !end.contains("Running"),
        "{end}"
    );
}

#[test]
fn a_job_that_always_fails_never_completes() {
    let lines = "docker service create -d --name db --mode replicated-job --replicas 5 alpine false\n\
        tick 10m\ndocker service ls\n";
    let (output, _, code) = run(&["shell"], lines);
    assert!(
        code == Some(0) && output.contains("(0/5 completed)"),
        "{output}"
    );
}

#[test]
fn a_plan_fails_for_what_managers_accept_but_cannot_run() {
    for (service, reason) in [
        ("deploy: {replicas: 300}", "address"),
        (
            "deploy: {resources: {limits: {cpus: '16'}}}",
            "range of CPUs",
        ),
        ("deploy: {mode: global}, cap_add: [FOO]", "invalid CapAdd"),
        (
            "deploy: {mode: global, restart_policy: {condition: none}}, stop_signal: X",
            "invalid signal",
        ),
        (
            "deploy: {mode: global-job}, stop_signal: X",
            "invalid signal",
        ),
        (
            "deploy: {mode: replicated-job}, working_dir: app",
            "working directory",
        ),
        ("sysctls: {vm.max_map_count: 262144}", "kernel namespace"),
    ] {
        let stack = format!("services: {{web: {{image: nginx, {service}}}}}");
        let folder = directory("cannot-run", &[("s.yml", &stack)]);
        let (output, errors, code) = run_in(&folder, &["plan", "s.yml", "--nodes", "1+1"], &[]);
        let words = output.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(
            code == Some(1) && words.contains(reason),
            "{service}\n{output}{errors}"
        );
        std::fs::remove_dir_all(&folder).expect("the folder");
    }
}

#[test]
fn a_plan_fails_if_the_deployment_is_rolled_back() {
    let cluster = "cluster: {managers: 1}\nfiles: {old.yml: 'services: {web: {image: nginx}}'}\n\
        steps: [{run: docker stack deploy -d -c old.yml s}]";
    let stack = "services: {web: {image: nginx, stop_signal: X, \
        deploy: {update_config: {failure_action: rollback}}}}";
    let folder = directory("rolled-back", &[("c.yaml", cluster), ("s.yml", stack)]);
    let (output, _, code) = run_in(
        &folder,
        &["plan", "s.yml", "--against", "c.yaml", "--all"],
        &[],
    );
    assert!(
        code == Some(1) && output.contains("1 of 1 run: a task failed with \"invalid signal: X\""),
        "{output}"
    );
    std::fs::remove_dir_all(&folder).expect("the folder");
}
