//! Behaviour that is by design but surprises operators is explained: cause, effect, solution.

use expect_test::{Expect, expect};
use swarmlab_core::internal::report::stalls;
use swarmlab_core::internal::simulation::RunOptions;
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::internal::view::notices;

use crate::docker::commands::typed;
use crate::simulation;

const IMAGES: &str = "\
images:
  starts-slowly: {warm_up: 50s}
  never-well: {health: {never_passes: true}}
  stops-slowly: {ignores_sigterm: true}
  fails: {exits: {after: 1s, code: 1}}
";

/// The notices at a moment, in a swarm with three workers that run the tasks.
fn check(at_s: u64, steps: &str, expected: &Expect) {
    let text = format!(
        "cluster:\n  managers: [{{name: m1, availability: drain}}]\n  workers: 3\n\
         {IMAGES}until: 1h\nsteps:{steps}"
    );
    let (_, mut run) = simulation(&text, &RunOptions::default());
    run.run_until(SimTime::from_secs(at_s));
    let stalls = stalls::of(&run);
    // The playground shows the same ones.
    for stall in &stalls {
        let same = notices::of(&run)
            .into_iter()
            .any(|it| it.message == stall.message);
        assert!(same, "{stall}");
    }
    expected.assert_eq(&stalls::render(&stalls));
}

#[test]
fn a_health_check_that_stops_a_slow_starter_for_ever() {
    let web = "
- run: docker service create -d --name web --health-cmd check --health-interval 5s IMAGE";
    check(
        120,
        &web.replace("IMAGE", "starts-slowly"),
        &expect![[r#"
            ! web: web.1 is stopped by the health check 15s after each start, because the process needs 50s until it is ready
              → `docker service update --health-start-period 50s web` gives the process time to start
        "#]],
    );
    check(
        120,
        &web.replace("IMAGE", "never-well"),
        &expect![[r#"
            ! web: web.1 is stopped by the health check 15s after each start, because the check never passes
              → check the command of the health check, and that the image contains it
        "#]],
    );
    check(
        120,
        &web.replace("IMAGE", "--health-start-period 50s starts-slowly"),
        &expect![""],
    );
}

#[test]
fn two_tasks_of_a_slot_run_at_once() {
    let web = "
- run: docker service create -d --name web --stop-grace-period GRACE stops-slowly
- {at: 10s, run: docker service update -d --force web}";
    check(
        100,
        &web.replace("GRACE", "5m"),
        &expect![[r#"
            ! web: web.1 ran twice at once. Its old process had 5m0s to stop, but SwarmKit starts the new task after a minute at the latest
              → if web keeps nothing in memory or on disk, `docker service update --stop-grace-period 1m web` ends the old process in time, or let it exit sooner on SIGTERM
        "#]],
    );
    check(100, &web.replace("GRACE", "50s"), &expect![""]);
}

#[test]
fn a_limit_of_restarts_that_is_never_reached() {
    let web = "
- run: docker service create -d --name web --restart-max-attempts 2 --restart-window WINDOW fails";
    check(
        120,
        &web.replace("WINDOW", "4s"),
        &expect![[r#"
            ! web: web.1 is restarted indefinitely. With a restart delay of 5s, the limit of 2 attempts in 4s is never reached
              → if web keeps nothing in memory or on disk, `docker service update --restart-window 0s web` counts every attempt
        "#]],
    );
    check(
        120,
        &web.replace("WINDOW", "0s"),
        &expect![[r#"
            ! web: web.1 is not replaced, because the restart condition is any, with at most 2 attempts
              → `docker service update --force web` starts them again
        "#]],
    );
}

#[test]
fn a_version_is_not_broken_because_its_node_has_lost_power() {
    let steps = "
- run: docker service create -d --name db --constraint node.hostname==worker1 app:1
- {at: 10s, run: docker service update -d db}
- {at: 20s, crash: worker1}
- {at: 22s, recover: worker1}";
    check(90, steps, &expect![""]);
}

#[test]
fn a_rollback_that_leads_back_to_the_broken_version() {
    let steps = "
- run: docker service create -d --name web --replicas 4 app:1
- {at: 10s, run: docker service update -d --image fails web}
- {at: 40s, run: docker service update -d web}";
    check(
        70,
        steps,
        &expect![[r#"
            ! web: its update is paused, though no old task is left
              → update the service to the settings that worked
            ! web: a rollback would lead to fails:latest again, which fails. An update without changes, such as the one that resumes a paused update, makes the present version the previous one
              → `docker service update --image app:1 web` returns to the version before
        "#]],
    );
    let rollback = format!("{steps}\n- {{at: 70s, run: docker service rollback -d web}}");
    check(
        100,
        &rollback,
        &expect![[r#"
            ! web: its rollback led to fails:latest again, because an update without changes, such as the one that resumes a paused update, had made it the previous version
              → `docker service update --image app:1 web` returns to the version before
        "#]],
    );
}

#[test]
fn docker_shows_no_replicas_without_a_quorum() {
    let text = "cluster: {managers: 3, workers: 2}
steps:
- run: docker service create -d --name web --replicas 3 --constraint node.role==worker nginx
- {at: 10s, crash: worker1}
- {at: 60s, crash: manager2+manager3}";
    let (_, mut run) = simulation(text, &RunOptions::default());
    let mut shows_replicas_at = |at_s| {
        run.run_until(SimTime::from_secs(at_s));
        stalls::render(&stalls::of(&run)).contains("docker shows")
    };
    assert!(shows_replicas_at(50));
    assert!(!shows_replicas_at(120));
}

#[test]
fn more_replicas_than_asked_for() {
    check(
        60,
        "
- run: docker service create -d --name web --replicas 3 app:1
- {at: 10s, crash: worker1}",
        &expect![[r#"
            ! web: docker shows 4/3 replicas, because 1 task ran on worker1 when it went down, and counts as running until that node is back or removed
              → `docker node rm --force worker1` removes the node for good
        "#]],
    );
}

#[test]
fn a_config_that_has_changed_under_its_name() {
    let scenario = "
cluster: {managers: 1}
until: 1h
files:
  one.yml: &stack |
    services: {web: {image: 'nginx', configs: [site]}}
    configs: {site: {file: ./one.conf}}
  two.yml: |
    services: {web: {image: 'nginx', configs: [site]}}
    configs: {site: {file: ./two.conf}}
  one.conf: one
  two.conf: two
steps:
- run: docker stack deploy -d -c one.yml shop
";
    let (_, mut run) = simulation(scenario, &RunOptions::default());
    run.run_until(SimTime::from_secs(10));
    expect![[r#"
        exit 1
        2|failed to update config shop_site: Error response from daemon: rpc error: code = InvalidArgument desc = only updates to Labels are allowed
        2|hint: a config cannot be changed once it exists: give the new one another name (`name: ...-v2` in the stack file), so that services are updated to it
    "#]].assert_eq(&typed(&mut run, "docker stack deploy -d -c two.yml shop"));
}

/// The update order only matters for updates.
#[test]
fn requests_that_fail_while_a_node_is_drained() {
    let text = "
cluster: {managers: [{name: m1, availability: drain}], workers: 2}
until: 1m
traffic: [{name: people, to: 8080, rate: 20/s, from: 10s}]
steps:
- run: docker service create -d --name web --publish 8080:80 nginx
- {at: 20s, run: LINE}
";
    let told = |line: &str| {
        let (_, mut run) = simulation(&text.replace("LINE", line), &RunOptions::default());
        run.run_to_end();
        let views = swarmlab_core::internal::report::traffic::sums(&run);
        let failures = views[0].failures.iter().map(ToString::to_string);
        failures.collect::<Vec<_>>().join("\n")
    };
    expect!["57 arrived while no task accepted connections (if the service keeps nothing, run more replicas on several nodes)"]
        .assert_eq(&told("docker node update --availability drain worker1"));
    expect!["58 arrived while no task accepted connections (if the service keeps nothing, run more replicas or use `--update-order start-first`)"].assert_eq(&told("docker service update -d --force web"));
}
