//! What went wrong is told, and decides the exit code.

use expect_test::expect;

use crate::{check, run};

/// A docker line that is mistyped, a command that there is not, and a service that there is not.
const TYPOS: &str = "\
version: 1
cluster: {managers: 1, workers: 1}
steps:
- {at: 1s, run: docker service create -d --name web --replcas 3 nginx}
- {at: 2s, run: dokcer service ls}
- {at: 3s, run: docker service scale wbe=5}
";

const STACK: &str = "\
cluster: {managers: 1, workers: 1}
steps:
- run: docker stack deploy -c shop.yml shop
";

/// One service runs, the other fits on no node.
const NOWHERE: &str = "\
cluster: {managers: 1, workers: 2}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 3 nginx}
- {at: 2s, run: docker service create -d --name nowhere --constraint node.labels.gpu==1 nginx}
expect:
- {at: end, service: web, running: 3}
";

/// SwarmKit places tasks of a global service before it looks at resources if they need a new network,
/// and rejects them afterwards, for ever.
const LOOP: &str = "\
cluster: {managers: 1, workers: 2}
steps:
- {at: 1s, run: docker network create -d overlay n}
- {at: 2s, run: docker service create -d --name one --mode global --reserve-cpu 3 nginx}
- {at: 9s, run: docker service create -d --name two --mode global --reserve-cpu 3 --network n nginx}
until: 2m
";

/// The cluster refuses to remove a node that is ready.
const REFUSED: &str = "\
cluster: {managers: 1, workers: 1}
steps:
- run: docker node rm worker1
";

#[test]
fn mistyped_lines_fail_a_run() {
    check(
        &["run", "--quiet", "-"],
        TYPOS,
        1,
        &expect![[r#"
            Untitled  -
            ✗ line 4: docker service create -d --name web --replcas 3 nginx: unknown flag: --replcas
                → did you mean --replicas?
            ✗ line 5: dokcer service ls: dokcer: command not found (`help` lists what is simulated)
            ! line 6: docker service scale wbe=5: wbe: Error response from daemon: service wbe not found
            ended at 3.000s: the swarm is idle
            fingerprint 0d5521e3038ce5f5  → swarmlab run - --seed 1
        "#]],
    );
    let (stdout, _, code) = run(&["run", "--format", "json", "-"], TYPOS);
    assert_eq!(code, Some(1));
    let result: serde_json::Value = serde_json::from_str(&stdout).expect("one object");
    assert_eq!(result["failed_lines"], 3);
    let problems = result["problems"].as_array().expect("a list");
    let told: Vec<_> = problems
        .iter()
        .map(|one| {
            (
                &one["line"],
                &one["exit_code"],
                &one["failure"],
                &one["severity"],
            )
        })
        .collect();
    expect![[r#"
        [
            (
                Number(4),
                Number(125),
                String("mistake"),
                String("error"),
            ),
            (
                Number(5),
                Number(127),
                String("not-simulated"),
                String("error"),
            ),
            (
                Number(6),
                Number(1),
                String("refused"),
                String("warning"),
            ),
        ]
    "#]]
    .assert_debug_eq(&told);
}

#[test]
fn a_missing_stack_file_fails_a_run_and_a_check() {
    check(
        &["run", "--quiet", "-"],
        STACK,
        1,
        &expect![[r#"
        Untitled  -
        ✗ line 3: docker stack deploy -c shop.yml shop: open shop.yml: no such file or directory
            → shop.yml: put it beside the scenario file, or into `files` in it
        ended at 0.250s: the swarm is idle
        fingerprint 4fdfe9914f27274f  → swarmlab run - --seed 1
    "#]],
    );
    check(
        &["check", "-"],
        STACK,
        1,
        &expect![[r#"
            What breaks if something fails?

              ✗ line 3: docker stack deploy -c shop.yml shop: open shop.yml: no such file or directory
              Hint: shop.yml: put it beside the scenario file, or into `files` in it

              `--depth 2` tries updates, drains and outages in a row.
              Not known: there is no requirement to check, because no service keeps running, and the scenario
                has no expectation with `always` or `at: end`
              `--all` shows the whole report.

            ✗ The check fails. Its 21 runs cover every placement, with the earliest and latest timings. No
              failure was tried.
        "#]],
    );
}

#[test]
fn a_check_tells_what_never_runs() {
    check(
        &["check", "--faults", "0", "-"],
        NOWHERE,
        1,
        &expect![[r#"
            What breaks if something fails?

              ✗ nowhere does not run, even if nothing fails.

                       tasks  nothing fails  data when it is replaced
              nowhere  1      never starts   none
              web      3      up             none

            What to do, worst first:
              1. Drop the constraint `node.labels.gpu==1` of nowhere.
                  nowhere has 0 of 1 tasks running; nowhere.1 waits for a node: no suitable node (scheduling
                    constraints not satisfied on 3 nodes).
                      docker service update --detach --constraint-rm node.labels.gpu==1 nowhere
                  In a stack file, that is `deploy: {placement: {constraints: []}}`.
                  To try it in the simulator, add:
                      --set nowhere.constraint-rm=node.labels.gpu==1
                  Cost: during an update, nowhere is down for 600ms.
                  The fix assumes that nowhere works without `node.labels.gpu==1`.
              The fix was tested with every placement in 22 runs. Afterwards, the check passes.

              `--depth 2` tries updates, drains and outages in a row.
              `--all` shows the whole report.

            ✗ The check fails. Its 21 runs cover every placement, with the earliest and latest timings. No
              failure was tried.
        "#]],
    );
    check(
        &["check", "--faults", "0", "-"],
        TYPOS,
        1,
        &expect![[r#"
            What breaks if something fails?

              ✗ line 4: docker service create -d --name web --replcas 3 nginx: unknown flag: --replcas
              ✗ line 5: dokcer service ls: dokcer: command not found (`help` lists what is simulated)
              Hint: did you mean --replicas?
              Even without a failure, a step fails in line 6: docker service scale wbe=5: wbe: Error response
                from daemon: service wbe not found

              `--depth 2` tries updates, drains and outages in a row.
              Not known: there is no requirement to check, because no service keeps running, and the scenario
                has no expectation with `always` or `at: end`
              `--all` shows the whole report.

            ✗ The check fails. Its 21 runs cover every placement, with the earliest and latest timings. No
              failure was tried.
        "#]],
    );
    // The scenario itself expects nothing of that service.
    let only = ["check", "--faults", "0", "--only-expected", "-"];
    assert_eq!(run(&only, NOWHERE).2, Some(0));
}

#[test]
fn a_service_that_lacks_tasks_fails_a_strict_run() {
    check(
        &["run", "--quiet", "--strict", "-"],
        NOWHERE,
        1,
        &expect![[r#"
            Untitled  -
            ! nowhere has 0 of 1 tasks running
            ! nowhere: nowhere.1 waits for a node: no suitable node (scheduling constraints not satisfied on 3 nodes)
                → Not tested: label manager1 gpu=1, or label worker1 gpu=1.
            ✗ 1 of 1 expectations hold, but the run has failed
            ended at 2.250s: the swarm is idle
            fingerprint b0734f8afde2d3bc  → swarmlab run - --seed 1
        "#]],
    );
    assert_eq!(run(&["run", "-"], NOWHERE).2, Some(0));
    let expected = format!("{NOWHERE}- {{at: end, service: nowhere, running: 0}}\n");
    assert_eq!(run(&["run", "--strict", "-"], &expected).2, Some(0));
}

#[test]
fn endless_rejection_is_told() {
    check(
        &["run", "--quiet", "-"],
        LOOP,
        0,
        &expect![[r#"
            Untitled  -
            ! two has 0 of 3 tasks running
            ! two: two.manager1, two.worker1, two.worker2 are rejected every 5s, indefinitely: assigned node no longer meets constraints
                → free resources on its nodes, or let the service ask for less
            ! two has never been available because two.manager1, two.worker1, two.worker2 failed with "assigned node no longer meets constraints" at 9s
                   5s  until the managers created a new task for two.manager1
                1m45s  while two.manager1 failed to start again and again, last with "assigned node no longer meets constraints"
                   1s  so far, and the new container of two.manager1 has not started
            ? race: at 9.000s, two.manager1 waits for room on its node (50 % of the time)
                → or it counts against its node before it has room, so a task there is rejected; to play that, add `choices: [{choice: new-task, of: two, is: seen}]` to the scenario
            ended at 120.000s: as asked
            fingerprint f87c1feb2177e0a7  → swarmlab run - --seed 1
        "#]],
    );
}

#[test]
fn what_the_cluster_refuses_fails_a_strict_run() {
    check(
        &["run", "--quiet", "-"],
        REFUSED,
        0,
        &expect![[r#"
        Untitled  -
        ! line 3: docker node rm worker1: Error response from daemon: rpc error: code = FailedPrecondition desc = node d1uvaqcc8ist5g5ur8ur1bh60 is not down and can't be removed
        ended at 0.250s: the swarm is idle
        fingerprint d1ff822ece2ca2f5  → swarmlab run - --seed 1
    "#]],
    );
    assert_eq!(run(&["run", "--strict", "-"], REFUSED).2, Some(1));
}

#[test]
fn a_failure_can_be_expected() {
    let expected = REFUSED.replace("worker1", "worker1\n  fails: true");
    assert_eq!(run(&["run", "--strict", "-"], &expected).2, Some(0));
    let wrong = expected.replace("node rm", "node inspect");
    check(
        &["run", "--quiet", "-"],
        &wrong,
        1,
        &expect![[r#"
        Untitled  -
        ✗ line 3: docker node inspect worker1: it succeeded, but `fails: true` expects a failure
        ended at 0.250s: the swarm is idle
        fingerprint f18da4643b1fb820  → swarmlab run - --seed 1
    "#]],
    );
}

#[test]
fn a_quiet_run_says_why_it_was_expected() {
    let scenario = "\
cluster: {managers: 1}
expect:
- {at: end, node: manager1, tasks: 1, why: Something has to run.}
";
    check(
        &["run", "--quiet", "-"],
        scenario,
        1,
        &expect![[r#"
        Untitled  -
        ✗ line 3: manager1: tasks 1: seen tasks 0
            Something has to run.
        ✗ 1 of 1 expectations fail
        ended at 0.250s: the swarm is idle
        fingerprint 593f16b687474917  → swarmlab run - --seed 1
    "#]],
    );
}

#[test]
fn what_was_saved_expects_the_same_failures() {
    let file = std::env::temp_dir().join(format!("swarmlab-{}-fails.yaml", std::process::id()));
    let path = file.to_str().expect("a path in UTF-8");
    let lines = format!("docker service ls --al\ndocker node ls\nsave {path}\n");
    run(&["shell"], &lines);
    let saved = std::fs::read_to_string(&file).expect("it was saved");
    let result = run(&["run", "--strict", path], "");
    let _ = std::fs::remove_file(&file);
    assert_eq!(saved.matches("fails: true").count(), 1, "{saved}");
    assert_eq!(result.2, Some(0), "{}", result.0);
}

#[test]
fn runs_with_the_same_mistake_are_no_success() {
    let (stdout, stderr, code) = run(&["compare", "-"], TYPOS);
    assert_eq!(code, Some(1));
    assert!(stdout.contains("Identical, event by event"), "{stdout}");
    assert!(
        stderr.contains("A: line 4: docker service create"),
        "{stderr}"
    );
}
