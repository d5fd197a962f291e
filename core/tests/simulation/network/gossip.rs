//! What each engine knows of the tasks, and what that does to requests.

use std::fmt::Write as _;

use expect_test::expect;
use swarmlab_core::internal::report::traffic;
use swarmlab_core::internal::simulation::RunOptions;

use crate::simulation;

/// The results of all clients, each with the causes of its failures.
pub(crate) fn requests(text: &str) -> String {
    let (_, mut run) = simulation(text, &RunOptions::default());
    run.run_to_end();

    let mut summary = String::new();
    for client in traffic::sums(&run) {
        let counts = client.counts;
        let failure_kinds = traffic::failures(&counts);
        let _ = writeln!(
            summary,
            "{}: {} of {} ok; {failure_kinds}",
            client.client, counts.ok, counts.sent
        );
        for failure in &client.failures {
            let _ = writeln!(summary, "  {}", failure.message());
        }
        for failure in &client.upstream {
            let _ = writeln!(summary, "  {failure}");
        }
    }
    summary.replace("; \n", "\n")
}

/// One task of `web` on `b`, and a client at each node and in a container on `a`.
fn one_task(steps: &str) -> String {
    requests(&format!(
        "cluster: {{managers: [{{name: m}}], workers: [{{name: a}}, {{name: b}}]}}
until: 70s
traffic:
- {{name: at-a, to: 'a:80', rate: 10, from: 10s, until: 60s, timeout: 2s}}
- {{name: at-b, to: 'b:80', rate: 10, from: 10s, until: 60s, timeout: 2s}}
- {{name: inside, to: tasks.web, on: a, rate: 10, from: 10s, until: 60s, timeout: 2s}}
steps:
- run: docker network create -d overlay net
- run: docker service create -d --name web --network net --constraint node.hostname==b -p 80:80 app
{steps}"
    ))
}

#[test]
fn others_drop_the_tasks_of_an_engine_that_they_do_not_hear() {
    let mut told = String::new();
    for fault in ["kill_engine: b", "block_gossip: b", "stall: b"] {
        let results = one_task(&format!("- {{at: 20s, {fault}}}"));
        let _ = write!(told, "# {fault}\n{results}");
    }
    expect![[r#"
        # kill_engine: b
        at-a: 155 of 500 ok; 345 refused
          345 found no task, because gossip with its node had stopped
        at-b: 500 of 500 ok
        inside: 155 of 500 ok; 345 without an address
          345 found no task, because gossip with its node had stopped
        # block_gossip: b
        at-a: 155 of 500 ok; 345 refused
          345 found no task, because gossip with its node had stopped
        at-b: 500 of 500 ok
        inside: 155 of 500 ok; 345 without an address
          345 found no task, because gossip with its node had stopped
        # stall: b
        at-a: 500 of 500 ok
        at-b: 500 of 500 ok
        inside: 500 of 500 ok
    "#]]
    .assert_eq(&told);
}

#[test]
fn a_short_silence_goes_unnoticed_and_a_long_one_is_repaired() {
    let healed = |at| {
        one_task(&format!(
            "- {{at: 20s, block_gossip: b}}\n- {{at: {at}, heal: network}}"
        ))
    };
    expect![[r#"
        at-a: 500 of 500 ok
        at-b: 500 of 500 ok
        inside: 500 of 500 ok
        at-a: 448 of 500 ok; 52 refused
          52 found no task, because gossip with its node had stopped
        at-b: 500 of 500 ok
        inside: 448 of 500 ok; 52 without an address
          52 found no task, because gossip with its node had stopped
    "#]]
    .assert_eq(&(healed("24s") + &healed("30s")));
}

#[test]
fn a_node_without_its_engine_has_no_ports_and_no_names() {
    let stopped = one_task("- {at: 20s, stop_engine: a}\n- {at: 30s, recover: a}");
    let frozen = one_task("- {at: 20s, freeze: a}\n- {at: 30s, thaw: a}");
    expect![[r#"
        at-a: 383 of 500 ok; 117 refused
          117 went to a node whose engine was down, had just started or had left the swarm
        at-b: 500 of 500 ok
        inside: 376 of 376 ok
        at-a: 500 of 500 ok
        at-b: 500 of 500 ok
        inside: 400 of 500 ok; 100 without an address
          100 went to a node whose engine was down, had just started or had left the swarm
    "#]]
    .assert_eq(&(stopped + &frozen));
}

#[test]
fn a_dead_engine_keeps_a_task_that_the_swarm_has_long_forgotten() {
    let mut steps = "- {at: 20s, kill_engine: a}\n".to_owned();
    for second in 1..80 {
        let _ = writeln!(
            steps,
            "- {{at: {}s, run: docker service update -d --force web}}",
            20 + 5 * second
        );
    }
    let text = format!(
        "cluster: {{managers: [{{name: m}}], workers: [{{name: a}}], task_history_limit: 0}}
traffic: [{{name: late, to: 'a:80', rate: 1, from: 450s, until: 460s}}]
steps:
- run: docker service create -d --name web --constraint node.hostname==m -p 80:80 app
{steps}"
    );
    expect![[r#"
        late: 0 of 10 ok; 10 timed out
          10 went to a task that had ended
    "#]]
    .assert_eq(&requests(&text));
}

#[test]
fn engines_before_29_7_lose_the_tasks_that_bring_another_port() {
    let text = "cluster: {managers: [{name: old}], workers: [{name: new, engine_version: 29.7.0}]}
traffic:
- {name: old, to: 'old:80', rate: 10, from: 10s, until: 50s}
- {name: new, to: 'new:80', rate: 10, from: 10s, until: 50s}
- {name: added, to: 'new:81', rate: 10, from: 30s, until: 50s}
- {name: repaired, to: 'old:81', rate: 10, from: 70s, until: 80s}
steps:
- run: docker service create -d --name web --replicas 2 --update-order start-first -p 80:80 app
- {at: 20s, run: docker service update -d --publish-add 81:80 web}
- {at: 55s, run: docker service update -d --force web}
";
    expect![[r#"
        old: 133 of 400 ok; 267 refused
          267 missed tasks that the routing mesh lost when the ports changed
        new: 400 of 400 ok
        added: 200 of 200 ok
        repaired: 100 of 100 ok
    "#]]
    .assert_eq(&requests(text));
}

#[test]
fn a_process_finishes_its_requests_within_the_grace_period() {
    let stopped = |image: &str, grace: &str, step: &str| {
        requests(&format!(
            "cluster: {{managers: 1, workers: 1}}
images: {{app: {{service_time: 8s, {image}}}}}
traffic: [{{name: slow, to: 'manager1:80', rate: 1, from: 10s, until: 20s, timeout: 30s}}]
steps:
- run: docker service create -d --name web --constraint node.role==worker --stop-grace-period {grace} -p 80:80 app
- {{at: 19500ms, {step}}}
"
        ))
    };
    let scale = "run: docker service scale -d web=0";
    let told = [
        stopped("", "10s", scale),
        stopped("", "2s", scale),
        stopped("on_sigterm: drop", "10s", scale),
        stopped("", "10s", "stop_engine: worker1"),
    ];
    expect![[r#"
        slow: 10 of 10 ok
        slow: 7 of 10 ok; 3 reset
          3 lost the process that worked on them
        slow: 5 of 10 ok; 5 reset
          5 lost the process that worked on them
        slow: 10 of 10 ok
    "#]]
    .assert_eq(&told.concat());
}

#[test]
fn open_connections_outlast_a_cut_that_ends_in_time() {
    let cut_until = |at: &str| {
        requests(&format!(
            "cluster: {{managers: 1, workers: 1}}
images: {{app: {{service_time: 1s}}}}
traffic: [{{name: pool, to: 'manager1:80', rate: 2, from: 10s, until: 21s, keep_alive: 4, timeout: 6s}}]
steps:
- run: docker service create -d --name web --constraint node.role==worker -p 80:80 app
- {{at: 19800ms, block_data: worker1}}
- {{at: {at}, heal: network}}
"
        ))
    };
    expect![[r#"
        pool: 22 of 22 ok
        pool: 18 of 22 ok; 4 timed out
          4 were dropped on the overlay network between two nodes
    "#]]
    .assert_eq(&(cut_until("22s") + &cut_until("40s")));
}

#[test]
fn a_container_that_turns_unhealthy_is_replaced() {
    for check in ["true", "curl localhost"] {
        let text = format!(
            "cluster: {{managers: 1}}
steps:
- run: docker service create -d --name web --health-cmd '{check}' --health-interval 4s --health-retries 2 nginx
- {{at: 10s, unhealthy: web.1}}
expect:
- {{at: 16s, service: web, serving: 1}}
- {{at: 18s, service: web, serving: 0}}
- {{at: 40s, service: web, serving: 1}}
"
        );
        let (scenario, mut run) = simulation(&text, &RunOptions::default());
        run.run_to_end();
        let problems = swarmlab_core::internal::report::problems::of(&run, &scenario.expectations);
        assert!(problems.is_empty(), "{check}: {problems:?}");
    }
}
