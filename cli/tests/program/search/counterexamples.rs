//! A counterexample of `check` says what `run` knows about its file.

use expect_test::expect;

use crate::stack_files::projects::Project;

const FAILURES: &str = "--kind power";
const SEQUENCES: &str = "--depth 1";

/// Returns the report on a scenario with so many workers, and a manager that takes no tasks.
fn report(worker_count: usize, scenario: &str, options: &str) -> String {
    let scenario = format!(
        "cluster:
  managers: [{{name: m, availability: drain}}]
  workers: [{{name: w, count: {worker_count}}}]
{scenario}"
    );
    let project = Project::of(&[("s.yaml", &scenario)]);
    project
        .run(&format!("check s.yaml --no-remedies {options}"))
        .0
}

fn counterexample(worker_count: usize, scenario: &str, options: &str) -> String {
    let report = report(
        worker_count,
        scenario,
        &format!("--only-expected {options}"),
    );
    let details = report.lines().filter_map(|it| it.strip_prefix("      "));
    details.collect::<Vec<_>>().join("\n")
}

#[test]
fn a_tolerance_keeps_the_causes() {
    let scenario = "\
steps: [{at: 1s, run: docker service create -d --name db redis}]
expect: [{always: {from: 1m}, service: db, serving: {at_least: 1}, tolerate: 10s}]";

    for search in [FAILURES, SEQUENCES] {
        for options in [search, &format!("{search} --all")] {
            let text = counterexample(2, scenario, options);
            assert!(
                text.contains("5s until the restart delay"),
                "{options}: {text}"
            );
        }
    }
}

#[test]
fn a_singleton_that_runs_twice_behind_a_partition_has_its_cause() {
    let scenario = "\
steps: [{at: 1s, run: docker service create -d --name cron nginx}]
expect: [{always: {from: 10s}, service: cron, serving: {at_most: 1}}]";

    expect![[r#"
        The shortest counterexample:
        at first cron on w1
        1. w1 is cut off at 12.1s
        at 1m12.1s, the network is repaired
        in the end cron on w2
        during step 1: serving 2 for 54.7s
        cron.1 was replaced because w1 was cut off at 12.1s, but kept running, since the managers
          could not stop its container on w1."#]]
    .assert_eq(&counterexample(2, scenario, "--kind network"));
}

#[test]
fn a_singleton_that_runs_twice_in_an_update_has_its_cause() {
    let scenario = "\
operations: {only: [update]}
steps: [{at: 1s, run: docker service create -d --name cron --update-order start-first nginx}]
expect: [{always: {from: 10s}, service: cron, serving: {at_most: 1}}]";

    expect![[r#"
        The shortest counterexample:
        at first cron on w1
        1. update cron, then cron on w2
        during step 1: serving 2 for 1.4s
        cron.1 ran twice because cron was updated at 11s, and start-first stops the old container only
          after the new one runs."#]].assert_eq(&counterexample(2, scenario, SEQUENCES));
}

#[test]
fn a_wait_that_has_not_ended_says_so() {
    let scenario = "\
operations: {only: [update]}
steps:
- {at: 1s, run: docker service create -d --name erp --reserve-memory 5g --update-order start-first erp}
expect: [{always: {from: 1m}, service: erp, pending: 0, tolerate: 30s}]";

    expect![[r#"
        The shortest counterexample:
        at first erp on w1
        1. update erp, then erp on w1, 1 pending
        during step 1: pending 1, for at least 31s (until the run ended)
        the update of erp is stuck because the scheduler answered "no suitable node (1 node not
          available for new tasks; insufficient resources on 1 node)" for erp.1 at 1m1s.
        erp stays stuck until an operator acts.
        The new task of erp.1 needs 5GiB of memory. Of the 8GiB of memory on w1, erp.1 holds 5GiB.
        → Not tested: use the update order stop-first, so that the old task makes room."#]]
    .assert_eq(&counterexample(1, scenario, SEQUENCES));
}

#[test]
fn the_steps_of_the_scenario_are_told_in_order() {
    let scenario = "\
steps:
- {at: 1s, run: docker service create -d --name web --replicas 2 nginx}
- {at: 90s, run: docker service ls}
- {at: 100s, run: docker node update --availability drain w1}
expect: [{always: {from: 1m}, service: web, per: node, serving: {at_most: 1}}]";

    expect![[r#"
        The shortest counterexample:
        at 1m40s, `docker node update --availability drain w1` runs
        then web on w2 w3
        1. w3 loses power at 1m40.2s
        at 2m40.2s, w3 comes back
        in the end web on w2×2
        during step 1: web w2×2, for at least 48.2s (until the run ended)
        web is on its only eligible node since w3 was marked as down at 1m49.2s: it has 2 tasks on w2.
          web.1 goes to w2, because it is the only node that passes the filters."#]]
    .assert_eq(&counterexample(3, scenario, FAILURES));
    expect![[r#"
        The shortest counterexample:
        at 1m40s, `docker node update --availability drain w1` runs
        then web on w2 w3
        1. maintain w2, then web on w3×2
        during step 1: web w3×2, for at least 59.1s (until the run ended)
        web is on its only eligible node since w1, w2 were drained at 1m40s: it has 2 tasks on w3.
          web.2 goes to w3, because it is the only node that passes the filters."#]]
    .assert_eq(&counterexample(3, scenario, SEQUENCES));
}

#[test]
fn a_breach_that_returns_names_the_step_of_each_time() {
    let scenario = "\
steps:
- {at: 1s, run: docker service create -d --name db redis}
- {at: 70s, run: docker service update -d --env-add TURN=first db}
- {at: 200s, run: docker service update -d --env-add TURN=second db}
- {at: 300s, run: docker node update --label-add afterwards w1}
expect: [{always: {from: 1m}, service: db, serving: 1}]";

    for search in [FAILURES, SEQUENCES] {
        let text = counterexample(2, scenario, search);
        assert!(text.contains("at 1m10s, `"), "{text}");
        assert!(text.contains("at 3m20s, `"), "{text}");
        assert!(!text.contains("afterwards"), "{text}");
    }
}

#[test]
fn a_quoted_step_hides_its_secret() {
    let scenario = "\
steps:
- {at: 1s, run: docker service create -d --name db redis}
- {at: 20s, run: docker service update -d --env-add PASSWORD=hunter2hunter2 db}
expect: [{always: {from: 1m}, service: db, serving: 1}]";

    for search in [FAILURES, SEQUENCES] {
        let text = counterexample(2, scenario, search);
        assert!(
            text.contains("PASSWORD=") && !text.contains("hunter2"),
            "{text}"
        );
    }
}

#[test]
fn a_finding_about_an_update_is_one_sentence() {
    let scenario = "\
operations: {only: [], commands: [docker service update -d --reserve-memory 1t web]}
steps: [{at: 1s, run: docker service create -d --name web --update-order start-first nginx}]";

    expect![[r#"
        Search for sequences of operations

          ✗ An update of web can stop before its end.

        What to do, worst first:
          1. After `docker service update -d --reserve-memory 1t web`, web has a problem: its update waits
            for web.1: no suitable node (insufficient resources on 2 nodes; 1 node not available for new
            tasks).
              The shortest counterexample:
              at first web on w1
              1. run docker service update -d --reserve-memory 1t web, then web on w1, 1 pending
              during step 1: updating
              the update of web is stuck because the scheduler answered "no suitable node (insufficient
                resources on 2 nodes; 1 node not available for new tasks)" for web.1 at 3s.
              web stays stuck until an operator acts.
              → Not tested: lower the memory reservation to 8 GiB, or add 1016 GiB of memory to w1.

          Partitions, hanging engines and failing processes need `--faults 1`. For partitions alone, write
            `operations: {only: [partition]}`.
          `--all` shows the whole report.

        ✗ The check fails. Its 44 runs cover every placement, with the earliest and latest timings. The
          search covers the only sequence of up to 1 operation.
    "#]].assert_eq(&report(2, scenario, SEQUENCES));
}

#[test]
fn a_pass_begins_with_what_held_and_what_was_assumed() {
    let scenario = "\
operations: {only: [update]}
steps: [{at: 1s, run: docker service create -d --name web --replicas 2 shop}]
expect: [{at: end, service: web, running: 2}]";

    expect![[r#"
        Search for sequences of operations

          ✓ `web: running 2` held.

          ✓ web kept serving, recovered and finished each update.

          ✓ `web: running 2` held.
          ✓ web kept serving, recovered and finished each update.
          Assumed: these images start within a second and keep running: shop:latest
              → `images.NAME` with `size`, `warm_up` or `exits`

        The search covers the only sequence of up to 1 operation. Its operations: update web. A node is
        drained or down for 1m0s. Partitions, hanging engines and failing processes need `--faults 1`. For
        partitions alone, write `operations: {only: [partition]}`.

        Tried: 1 update, in 1 sequence.

        `at: end` was checked only after each operation had settled. `always` also checks during it.

        Its 42 runs cover every placement, with the earliest and latest timings. The search covers the only
        sequence of up to 1 operation.

        ✓ The check passes.
    "#]].assert_eq(&report(2, scenario, "--depth 1 --all"));
}
