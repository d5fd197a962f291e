//! Traffic in, statistics out.

use std::fmt::Write as _;

use expect_test::{Expect, expect};
use swarmlab_core::experiment::Experiment;
use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::report::traffic;
use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::internal::time::format_briefly;
use swarmlab_core::internal::time::{MILLISECOND, SimTime};

use crate::simulation;

/// A cluster of a drained manager and workers, with a service.
fn scenario(images: &str, service: &str, traffic: &str, steps: &str) -> String {
    format!(
        "cluster:
  managers: [{{name: m1, availability: drain}}]
  workers: [{{name: w1}}, {{name: w2}}]
until: 60s
images:
  app:1: {images}
  app:2: {images}
traffic:
- {traffic}
steps:
- at: 1s
  run: docker service create -d --name web {service} app:1
{steps}"
    )
}

fn played(text: &str) -> Simulation {
    let (_, mut run) = simulation(text, &RunOptions::default());
    run.run_to_end();
    run
}

/// The results of each client's requests, and the tasks that answered them.
fn told(run: &Simulation) -> String {
    let store = &run.swarm().kernel.store;
    let mut told = String::new();
    for (name, sums) in run.swarm().traffic.sums() {
        let counts = sums.counts;
        let _ = write!(told, "{name}: {} sent, {} ok", counts.sent, counts.ok);
        for (count, what) in [
            (counts.refused, "refused"),
            (counts.reset, "reset"),
            (counts.timed_out, "timed out"),
            (counts.unresolved, "unresolved"),
            (counts.open(), "open"),
            (counts.retried, "retried"),
        ] {
            if count > 0 {
                let _ = write!(told, ", {count} {what}");
            }
        }
        let of = |permille| sums.latencies.permille_ns(permille) / MILLISECOND;
        let _ = writeln!(told, "; {}, {}, {} ms", of(500), of(950), of(1_000));
        let on = |node| store.node(node).map_or("?", |node| node.hostname());
        for (task, (node, count)) in &sums.tasks {
            let _ = writeln!(told, "  task {} on {} answered {count}", task.0, on(*node));
        }
        let nodes = sums.nodes.iter();
        let nodes: Vec<String> = nodes
            .map(|(node, count)| format!("{} {count}", on(*node)))
            .collect();
        let _ = writeln!(told, "  through {}", nodes.join(", "));
    }
    told
}

#[expect(clippy::needless_pass_by_value, reason = "built by `expect!`")]
fn check(text: &str, want: Expect) {
    want.assert_eq(&told(&played(text)));
}

const PUBLISHED: &str = "--replicas 2 -p 8080:80";
const CLIENT: &str = "{name: users, to: 8080, rate: 100, from: 10s, until: 50s}";

#[test]
fn a_quiet_cluster_answers_everything_in_turn() {
    check(
        &scenario("{}", PUBLISHED, CLIENT, ""),
        expect![[r#"
        users: 4000 sent, 4000 ok; 11, 11, 11 ms
          task 0 on w1 answered 2000
          task 1 on w2 answered 2000
          through m1 1334, w1 1333, w2 1333
    "#]],
    );
}

#[test]
fn an_unpublished_port_is_refused() {
    check(
        &scenario("{}", "--replicas 2", CLIENT, ""),
        expect![[r#"
        users: 4000 sent, 0 ok, 4000 refused; 0, 0, 0 ms
          through m1 1334, w1 1333, w2 1333
    "#]],
    );
}

#[test]
fn a_slow_process_makes_requests_wait() {
    let slow = "{service_time: 30ms, capacity: 1}";
    check(
        &scenario(slow, PUBLISHED, CLIENT, ""),
        expect![[r#"
        users: 4000 sent, 993 ok, 3007 timed out; 2621, 4980, 5242 ms
          task 0 on w1 answered 496
          task 1 on w2 answered 497
          through m1 1334, w1 1333, w2 1333
    "#]],
    );
    let enough = "{service_time: 30ms, capacity: 2}";
    check(
        &scenario(enough, PUBLISHED, CLIENT, ""),
        expect![[r#"
        users: 4000 sent, 4000 ok; 31, 43, 43 ms
          task 0 on w1 answered 2000
          task 1 on w2 answered 2000
          through m1 1334, w1 1333, w2 1333
    "#]],
    );
    let one = "{service_time: 10ms, service_time_on: {w2: 200ms}}";
    check(
        &scenario(one, PUBLISHED, CLIENT, ""),
        expect![[r#"
        users: 4000 sent, 4000 ok; 11, 204, 204 ms
          task 0 on w1 answered 2000
          task 1 on w2 answered 2000
          through m1 1334, w1 1333, w2 1333
    "#]],
    );
}

const UPDATE: &str = "- {at: 20s, run: docker service update -d --image app:2 web}";

#[test]
fn an_update_refuses_requests_while_processes_warm_up() {
    let cold = "{warm_up: 3s}";
    check(
        &scenario(cold, PUBLISHED, CLIENT, UPDATE),
        expect![[r#"
        users: 4000 sent, 3622 ok, 378 refused; 11, 11, 11 ms
          task 0 on w1 answered 560
          task 1 on w2 answered 909
          task 2 on w1 answered 1208
          task 3 on w2 answered 945
          through m1 1334, w1 1333, w2 1333
    "#]],
    );
    let healthy = "--replicas 2 -p 8080:80 --health-cmd check --health-interval 1s";
    check(
        &scenario(cold, healthy, CLIENT, UPDATE),
        expect![[r#"
        users: 4000 sent, 4000 ok; 11, 11, 11 ms
          task 0 on w1 answered 560
          task 1 on w2 answered 1209
          task 2 on w1 answered 1439
          task 3 on w2 answered 792
          through m1 1334, w1 1333, w2 1333
    "#]],
    );
}

#[test]
fn requests_that_take_long_are_dropped_or_finished() {
    let dropping = "{service_time: 4s, on_sigterm: drop}";
    check(
        &scenario(dropping, PUBLISHED, CLIENT, UPDATE),
        expect![[r#"
            users: 4000 sent, 3755 ok, 245 reset; 4063, 4063, 4063 ms
              task 0 on w1 answered 458
              task 1 on w2 answered 766
              task 2 on w1 answered 1439
              task 3 on w2 answered 1092
              through m1 1334, w1 1333, w2 1333
        "#]],
    );
    let finishing = "{service_time: 4s, stop: 5s}";
    check(
        &scenario(finishing, PUBLISHED, CLIENT, UPDATE),
        expect![[r#"
            users: 4000 sent, 4000 ok; 4063, 4063, 4063 ms
              task 0 on w1 answered 560
              task 1 on w2 answered 1378
              task 2 on w1 answered 1439
              task 3 on w2 answered 623
              through m1 1334, w1 1333, w2 1333
        "#]],
    );
    let impatient = "--replicas 2 -p 8080:80 --stop-grace-period 1s";
    check(
        &scenario(finishing, impatient, CLIENT, UPDATE),
        expect![[r#"
            users: 4000 sent, 3894 ok, 106 reset; 4063, 4063, 4063 ms
              task 0 on w1 answered 507
              task 1 on w2 answered 925
              task 2 on w1 answered 1440
              task 3 on w2 answered 1022
              through m1 1334, w1 1333, w2 1333
        "#]],
    );
}

#[test]
fn requests_to_a_dead_node_time_out_until_it_is_down() {
    let crash = "- {at: 20s, crash: w2}";
    check(
        &scenario("{}", PUBLISHED, CLIENT, crash),
        expect![[r#"
            users: 4000 sent, 2950 ok, 1050 timed out; 11, 11, 4063 ms
              task 0 on w1 answered 1966
              task 1 on w2 answered 500
              task 2 on w1 answered 484
              through m1 1334, w1 1333, w2 1333
        "#]],
    );
    let retries = "{name: users, to: 8080, rate: 100, from: 10s, until: 50s, nodes: [m1, w1], \
                   timeout: 2s, retries: 3}";
    check(
        &scenario("{}", PUBLISHED, retries, crash),
        expect![[r#"
            users: 4000 sent, 4000 ok, 290 retried; 11, 2228, 6553 ms
              task 0 on w1 answered 2774
              task 1 on w2 answered 500
              task 2 on w1 answered 726
              through m1 2145, w1 2145
        "#]],
    );
    let checked = "{name: users, to: 8080, rate: 100, from: 10s, until: 50s, check_every: 2s}";
    check(
        &scenario("{}", PUBLISHED, checked, crash),
        expect![[r#"
            users: 4000 sent, 3883 ok, 117 timed out; 11, 11, 4063 ms
              task 0 on w1 answered 2657
              task 1 on w2 answered 500
              task 2 on w1 answered 726
              through m1 1800, w1 1800, w2 400
        "#]],
    );
}

#[test]
fn a_cut_network_loses_requests_until_it_is_whole() {
    let cut = "- {at: 20s, partition: w2}\n- {at: 25s, heal: network}";
    check(
        &scenario("{}", PUBLISHED, CLIENT, cut),
        expect![[r#"
            users: 4000 sent, 3933 ok, 67 timed out; 11, 2031, 4063 ms
              task 0 on w1 answered 1983
              task 1 on w2 answered 1950
              through m1 1334, w1 1333, w2 1333
        "#]],
    );
}

#[test]
fn kept_connections_stay_with_their_task() {
    let kept = "{name: users, to: 8080, rate: 100, from: 10s, until: 50s, keep_alive: 3}";
    check(
        &scenario("{}", PUBLISHED, kept, ""),
        expect![[r#"
        users: 4000 sent, 4000 ok; 11, 11, 11 ms
          task 0 on w1 answered 1333
          task 1 on w2 answered 2667
          through m1 1334, w1 1333, w2 1333
    "#]],
    );
    check(
        &scenario("{}", PUBLISHED, kept, UPDATE),
        expect![[r#"
        users: 4000 sent, 4000 ok; 11, 11, 11 ms
          task 0 on w1 answered 438
          task 1 on w2 answered 1287
          task 2 on w1 answered 2275
          through m1 1470, w1 1334, w2 1196
    "#]],
    );
}

#[test]
fn names_stand_for_an_address_or_for_those_of_the_tasks() {
    let network = "- {at: 0s, run: docker network create -d overlay back}";
    let inside = "{name: api, to: web, on: m1, rate: 100, from: 10s, until: 50s}";
    let remembers =
        "{name: api, to: web, on: m1, rate: 100, from: 10s, until: 50s, remembers_name: 15s}";
    let mut all = String::new();
    for (endpoint, client) in [("vip", inside), ("dnsrr", inside), ("dnsrr", remembers)] {
        let service = format!("--replicas 2 --network back --endpoint-mode {endpoint}");
        let text = scenario("{}", &service, client, UPDATE)
            .replace("steps:\n", &format!("steps:\n{network}\n"));
        let _ = write!(all, "{endpoint} {}", told(&played(&text)));
    }
    expect![[r#"
        vip api: 4000 sent, 4000 ok; 11, 11, 11 ms
          task 0 on w1 answered 560
          task 1 on w2 answered 912
          task 2 on w1 answered 1438
          task 3 on w2 answered 1090
          through m1 4000
        dnsrr api: 4000 sent, 4000 ok; 11, 11, 11 ms
          task 0 on w1 answered 561
          task 1 on w2 answered 911
          task 2 on w1 answered 1438
          task 3 on w2 answered 1090
          through m1 4000
        dnsrr api: 4000 sent, 3975 ok, 25 refused; 11, 11, 2031 ms
          task 0 on w1 answered 1315
          task 2 on w1 answered 2660
          through m1 4000
    "#]]
    .assert_eq(&all);
    check(
        &scenario("{}", "--replicas 2", inside, ""),
        expect![[r#"
        api: 4000 sent, 0 ok, 4000 unresolved; 0, 0, 0 ms
          through m1 4000
    "#]],
    );
}

#[test]
fn the_trace_holds_the_numbers_of_every_second() {
    let poisson = "{name: users, to: 8080, rate: 70, arrivals: poisson, until: 50s, retries: 1}";
    let text = scenario("{}", PUBLISHED, poisson, UPDATE);
    let run = played(&text);
    let (mut sent, mut ended) = (0, 0);
    for record in run.records() {
        if let RecordKind::Traffic(interval) = &record.what {
            sent += interval.counts.sent;
            ended += interval.counts.ok + interval.counts.failed();
            let latencies: u64 = interval.latencies.iter().map(|(_, count)| count).sum();
            let tasks: u64 = interval.tasks.iter().map(|(.., count)| count).sum();
            assert_eq!((latencies, tasks), (interval.counts.ok, interval.counts.ok));
        }
    }
    let (_, sums) = run.swarm().traffic.sums().next().expect("a client");
    assert_eq!((sent, ended), (sums.counts.sent, sums.counts.sent));
    // Pausing the run to inspect it does not change the result.
    let (_, mut halting) = simulation(&text, &RunOptions::default());
    for step in 1..600 {
        halting.run_until(SimTime(step * 97 * MILLISECOND));
    }
    halting.run_to_end();
    assert_eq!(halting.fingerprint(), run.fingerprint());
    let (_, mut back) = simulation(&text, &RunOptions::default());
    back.run_to_end();
    back.seek(SimTime::from_secs(21));
    let early = told(&back);
    back.seek(SimTime::from_secs(60));
    assert_ne!(told(&back), early);
    assert_eq!(told(&back), told(&run));
}

#[test]
fn requests_take_their_time_by_chance() {
    let varies = "{service_time: 20ms, service_time_p99: 200ms}";
    check(
        &scenario(varies, PUBLISHED, CLIENT, ""),
        expect![[r#"
        users: 4000 sent, 4000 ok; 21, 122, 344 ms
          task 0 on w1 answered 2000
          task 1 on w2 answered 2000
          through m1 1334, w1 1333, w2 1333
    "#]],
    );
}

#[test]
fn a_port_without_a_listener_refuses_connections() {
    let text = scenario("{port: 8080}", PUBLISHED, CLIENT, "");
    let run = played(&text);
    let view = &traffic::of(&run)[0];
    expect![[r#"
        users: 4000 requests, 0 ok, 4000 refused
        4000 came to a port on which the process does not listen (`--publish PUBLISHED:TARGET` sets the port of the process)"#]].assert_eq(&format!("{view}\n{}", view.failures[0]));
}

#[test]
fn a_log_tells_every_request() {
    let log = "{name: users, to: 8080, rate: 2, from: 19s, until: 24s, log: true, retries: 1}";
    let run = played(&scenario("{warm_up: 4s}", "-p 8080:80", log, UPDATE));
    let view = &traffic::of(&run)[0];
    let requests = view.requests.iter();
    let lines: Vec<String> = requests.map(ToString::to_string).collect();
    expect![[r#"
        19.000s ok in 11ms, through m1, by web.1
        19.500s ok in 10ms, through w1, by web.1
        20.000s ok in 11ms, through w2, by web.1
        20.500s ok in 11ms, through m1, by web.1
        21.000s ok in 10ms, through w1, by web.1
        21.500s refused in 100ms, through m1, 1 retry
        22.000s refused in 100ms, through w2, 1 retry
        22.500s refused in 100ms, through w1, 1 retry
        23.000s refused in 100ms, through m1, 1 retry
        23.500s refused in 100ms, through w2, 1 retry"#]]
    .assert_eq(&lines.join("\n"));
    let other = played(&scenario("{}", PUBLISHED, CLIENT, ""));
    assert!(traffic::of(&other)[0].requests.is_empty());
}

#[test]
fn the_same_run_with_one_thing_otherwise() {
    let drops = "{warm_up: 3s, service_time: 1s, stop: 5s}";
    let text = scenario(
        drops,
        "--replicas 2 -p 8080:80 --stop-grace-period 1s",
        CLIENT,
        UPDATE,
    );
    let (scenario, _) = swarmlab_core::scenario::ParsedScenario::parse(&text).expect("a scenario");
    let experiment =
        Experiment::of_usual_changes(&scenario, &RunOptions::default()).expect("a valid scenario");
    let mut lines = Vec::new();
    for case in experiment.usual_cases().0 {
        let counts = &case.traffic[0].counts;
        let took = format_briefly(case.updates[0].took_ns.expect("the update ends"));
        lines.push(format!(
            "{}: {} of {} fail in {took}",
            case.change,
            counts.failed(),
            counts.sent
        ));
    }
    expect![[r#"
        as it is: 378 of 4000 fail in 14.6s
        with a health check: 0 of 4000 fail in 20.6s
        --update-order start-first: 234 of 4000 fail in 7.2s
        both of them: 0 of 4000 fail in 13.2s
        --stop-grace-period 1m: 380 of 4000 fail in 22.6s
        --update-parallelism 1: 378 of 4000 fail in 14.6s
        --update-parallelism 2: 646 of 4000 fail in 9.8s"#]]
    .assert_eq(&lines.join("\n"));
}
