//! Requests from containers: `curl`, `wget` and `ping` through `docker exec`, and nested commands
//! that look up containers.

use std::fmt::Write as _;

use expect_test::{Expect, expect};
use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::scenario::Action;

use crate::docker::commands::{typed, typed_at};
use crate::simulation;

const SCENARIO: &str = "
cluster:
  managers: [{name: manager1, address: 10.1.0.1}]
  workers: [{name: worker1, address: 10.1.0.2}, {name: worker2, address: 10.1.0.3}]
until: 900s
images:
  api:1: {answer: '{task} on {node}'}
  cold: {warm_up: 1h}
steps:
- {at: 1s, run: docker network create -d overlay back}
- at: 2s
  run: >-
    docker service create -d --name api --replicas 2 --constraint node.role==worker
    --network back -p 8080:80 api:1
- at: 2s
  run: >-
    docker service create -d --name turns --replicas 2 --endpoint-mode dnsrr
    --constraint node.role==worker --network back api:1
- {at: 2s, run: docker service create -d --name cold --network back cold}
- {at: 2s, run: docker service create -d --name page --network back nginx}
- at: 3s
  run: >-
    docker service create -d --name probe --constraint node.role==manager --network back
    alpine sleep infinity
";

fn started() -> Simulation {
    let (_, mut run) = simulation(SCENARIO, &RunOptions::default());
    run.run_until(SimTime::from_secs(30));
    run
}

/// Runs commands in the container of `probe` and returns their results.
fn told(run: &mut Simulation, lines: &[&str]) -> String {
    let mut text = String::new();
    for line in lines {
        let exec = format!("docker exec $(docker ps -q --filter name=probe) {line}");
        let before = run.moment().time;
        let answer = typed(run, &exec);
        let seconds = run.moment().time.since(before) / 1_000_000_000;
        let _ = writeln!(text, "$ {line}  ({seconds}s)\n{}", answer.trim_end());
    }
    text
}

#[expect(clippy::needless_pass_by_value, reason = "built by `expect!`")]
fn check(lines: &[&str], expected: Expect) {
    expected.assert_eq(&told(&mut started(), lines));
}

#[test]
fn containers_reach_services_by_name() {
    check(
        &[
            "curl -s http://api",
            "curl -s http://api",
            "curl -s http://api/",
            "curl -s turns",
            "curl -s turns",
            "wget -qO- http://api",
            "sh -c 'curl -s tasks.api'",
            "curl -s 10.1.0.3:8080",
            "curl -s -o /dev/null -w '%{http_code}\\n' page",
            "curl -s -o /dev/null -w '%{http_code}\\n' page/nothing",
        ],
        expect![[r#"
            $ curl -s http://api  (0s)
            exit 0
            1|api.2 on worker2
            $ curl -s http://api  (0s)
            exit 0
            1|api.1 on worker1
            $ curl -s http://api/  (0s)
            exit 0
            1|api.2 on worker2
            $ curl -s turns  (0s)
            exit 0
            1|turns.2 on worker2
            $ curl -s turns  (0s)
            exit 0
            1|turns.1 on worker1
            $ wget -qO- http://api  (0s)
            exit 0
            1|api.1 on worker1
            $ sh -c 'curl -s tasks.api'  (0s)
            exit 0
            1|api.1 on worker1
            $ curl -s 10.1.0.3:8080  (0s)
            exit 0
            1|api.1 on worker1
            $ curl -s -o /dev/null -w '%{http_code}\n' page  (0s)
            exit 0
            1|200
            $ curl -s -o /dev/null -w '%{http_code}\n' page/nothing  (0s)
            exit 0
            1|404
        "#]],
    );
}

#[test]
fn failed_requests_print_the_error_of_the_client() {
    check(
        &[
            "curl http://nobody",
            "wget http://nobody",
            "curl -f page/nothing",
            "wget -qO- page/nothing",
            "curl cold",
            "wget -qO- cold",
            "curl 10.0.1.200",
            "wget -qO- 10.0.1.200",
            "curl -sS -m 1.5 10.9.9.9",
            "curl --connect-timeout 2 10.9.9.9",
            "wget -T 3 -qO- 10.9.9.9",
            "curl -s 10.9.9.9",
            "wget -O - page",
            "curl page:8080",
            "curl probe",
            "vim",
            "sh",
            "sh -c 'curl api | wc'",
        ],
        expect![[r#"
            $ curl http://nobody  (0s)
            exit 6
            2|curl: (6) Could not resolve host: nobody
            $ wget http://nobody  (0s)
            exit 1
            2|wget: bad address 'nobody'
            $ curl -f page/nothing  (0s)
            exit 22
            2|curl: (22) The requested URL returned error: 404
            $ wget -qO- page/nothing  (0s)
            exit 1
            2|wget: server returned error: HTTP/1.1 404 Not Found
            $ curl cold  (0s)
            exit 7
            2|curl: (7) Failed to connect to cold port 80 after 0 ms: Couldn't connect to server
            $ wget -qO- cold  (0s)
            exit 1
            2|wget: can't connect to remote host (10.0.1.7): Connection refused
            $ curl 10.0.1.200  (3s)
            exit 7
            2|curl: (7) Failed to connect to 10.0.1.200 port 80 after 3000 ms: Couldn't connect to server
            $ wget -qO- 10.0.1.200  (3s)
            exit 1
            2|wget: can't connect to remote host (10.0.1.200): Host is unreachable
            $ curl -sS -m 1.5 10.9.9.9  (1s)
            exit 28
            2|curl: (28) Connection timed out after 1500 milliseconds
            $ curl --connect-timeout 2 10.9.9.9  (2s)
            exit 28
            2|curl: (28) Failed to connect to 10.9.9.9 port 80 after 2000 ms: Timeout was reached
            $ wget -T 3 -qO- 10.9.9.9  (3s)
            exit 1
            2|wget: download timed out
            $ curl -s 10.9.9.9  (131s)
            exit 28
            $ wget -O - page  (0s)
            exit 0
            1|<!DOCTYPE html>
            1|<html>
            1|<head>
            1|<title>Welcome to nginx!</title>
            1|</head>
            1|<body>
            1|<h1>Welcome to nginx!</h1>
            1|</body>
            1|</html>
            2|Connecting to page (10.0.1.9:80)
            2|writing to stdout
            2|-                    100% |********************************|   121  0:00:00 ETA
            2|written to stdout
            $ curl page:8080  (0s)
            exit 7
            2|curl: (7) Failed to connect to page port 8080 after 0 ms: Couldn't connect to server
            $ curl probe  (0s)
            exit 7
            2|curl: (7) Failed to connect to probe port 80 after 0 ms: Couldn't connect to server
            $ vim  (0s)
            exit 127
            1|OCI runtime exec failed: exec failed: unable to start container process: exec: "vim": executable file not found in $PATH: unknown
            $ sh  (0s)
            exit 0
            $ sh -c 'curl api | wc'  (0s)
            exit 0
            1|      1       3      17
        "#]],
    );
}

#[test]
fn ping_reaches_services_and_tasks() {
    let mut run = started();
    let mut text = told(
        &mut run,
        &[
            "ping -c 3 api",
            "ping -c 1 tasks.api",
            "ping -c1 -q worker1",
            "ping -c 2 -W 1 10.0.1.200",
            "ping nobody",
        ],
    );
    // Without a count, it runs until it is interrupted.
    run.type_line(
        "manager1",
        "docker exec $(docker ps -q -f name=probe) ping api",
    );
    run.run_until(run.moment().time + 2_500_000_000);
    let before = run.records().len();
    run.act(Action::Interrupt {
        node: "manager1".to_owned(),
    });
    for record in &run.records()[before..] {
        let _ = writeln!(text, "{:?}", record.what);
    }
    expect![[r#"
        $ ping -c 3 api  (2s)
        exit 0
        1|PING api (10.0.1.2): 56 data bytes
        1|64 bytes from 10.0.1.2: seq=0 ttl=64 time=0.060 ms
        1|64 bytes from 10.0.1.2: seq=1 ttl=64 time=0.060 ms
        1|64 bytes from 10.0.1.2: seq=2 ttl=64 time=0.060 ms
        1|
        1|--- api ping statistics ---
        1|3 packets transmitted, 3 packets received, 0% packet loss
        1|round-trip min/avg/max = 0.060/0.060/0.060 ms
        $ ping -c 1 tasks.api  (0s)
        exit 0
        1|PING tasks.api (10.0.1.4): 56 data bytes
        1|64 bytes from 10.0.1.4: seq=0 ttl=64 time=0.460 ms
        1|
        1|--- tasks.api ping statistics ---
        1|1 packets transmitted, 1 packets received, 0% packet loss
        1|round-trip min/avg/max = 0.460/0.460/0.460 ms
        $ ping -c1 -q worker1  (0s)
        exit 0
        1|PING worker1 (10.1.0.2): 56 data bytes
        1|
        1|--- worker1 ping statistics ---
        1|1 packets transmitted, 1 packets received, 0% packet loss
        1|round-trip min/avg/max = 0.460/0.460/0.460 ms
        $ ping -c 2 -W 1 10.0.1.200  (2s)
        exit 1
        1|PING 10.0.1.200 (10.0.1.200): 56 data bytes
        1|
        1|--- 10.0.1.200 ping statistics ---
        1|2 packets transmitted, 0 packets received, 100% packet loss
        $ ping nobody  (0s)
        exit 1
        2|ping: bad address 'nobody'
        Output { process: 11, is_error: false, text: "\n--- api ping statistics ---\n3 packets transmitted, 3 packets received, 0% packet loss\nround-trip min/avg/max = 0.060/0.060/0.060 ms\n" }
        Exit { process: 11, code: 0 }
    "#]].assert_eq(&text);
}

#[test]
fn a_dead_backend_is_left_for_the_next_address() {
    let mut run = started();
    run.act(Action::Crash {
        node: "worker2".to_owned(),
    });
    let lines = [
        "curl -s -m 2 turns",
        "curl -s -m 2 turns",
        "wget -T 2 -qO- turns",
        "wget -T 2 -qO- turns",
        "curl -s api",
        "curl -s api",
    ];
    expect![[r#"
        $ curl -s -m 2 turns  (0s)
        exit 0
        1|turns.1 on worker1
        $ curl -s -m 2 turns  (1s)
        exit 0
        1|turns.1 on worker1
        $ wget -T 2 -qO- turns  (0s)
        exit 0
        1|turns.1 on worker1
        $ wget -T 2 -qO- turns  (2s)
        exit 1
        2|wget: download timed out
        $ curl -s api  (3s)
        exit 0
        1|api.1 on worker1
        $ curl -s api  (0s)
        exit 0
        1|api.1 on worker1
    "#]]
    .assert_eq(&told(&mut run, &lines));
}

#[test]
fn lines_within_lines_name_containers() {
    let mut run = started();
    let mut text = String::new();
    for line in [
        "docker inspect --format '{{.Config.Image}}' $(docker ps -q --filter name=probe)",
        "echo \"the node: $(docker node ls -q --filter name=worker1 | wc)\"",
        "echo \"the image: $(docker ps --format '{{.Image}}' --filter name=probe)\"",
        "echo '$(docker ps -q)' $(hostname)",
        "docker inspect $(docker ps --filter nope=1)",
        "docker service ps --format '{{.Name}}' $(docker service ls --format '{{.Name}}' --filter name=api)",
        "docker stop $(docker service create nginx)",
    ] {
        let _ = writeln!(text, "$ {line}\n{}", typed_at(&mut run, "manager1", line));
    }
    expect![[r#"
        $ docker inspect --format '{{.Config.Image}}' $(docker ps -q --filter name=probe)
        exit 0
        1|alpine:latest@sha256:9e655c17e316b6750f03d362e5d19e3200db48d36f141f0c05299d1cc783c0b8

        $ echo "the node: $(docker node ls -q --filter name=worker1 | wc)"
        exit 0
        1|the node:       1       1      26

        $ echo "the image: $(docker ps --format '{{.Image}}' --filter name=probe)"
        exit 0
        1|the image: alpine:latest

        $ echo '$(docker ps -q)' $(hostname)
        exit 0
        1|$(docker ps -q) manager1

        $ docker inspect $(docker ps --filter nope=1)
        exit 1
        2|Error response from daemon: invalid filter 'nope'
        2|docker: 'docker inspect' requires at least 1 argument
        2|
        2|Usage:  docker inspect [OPTIONS] NAME|ID [NAME|ID...]
        2|
        2|See 'docker inspect --help' for more information

        $ docker service ps --format '{{.Name}}' $(docker service ls --format '{{.Name}}' --filter name=api)
        exit 0
        1|api.1
        1|api.2

        $ docker stop $(docker service create nginx)
        exit 1
        2|Error response from daemon: No such container: <ID>
        2|Error response from daemon: No such container: overall
        2|Error response from daemon: No such container: progress:
        2|Error response from daemon: No such container: 1
        2|Error response from daemon: No such container: out
        2|Error response from daemon: No such container: of
        2|Error response from daemon: No such container: 1
        2|Error response from daemon: No such container: tasks
        2|Error response from daemon: No such container: 1/1:
        2|Error response from daemon: No such container: running
        2|Error response from daemon: No such container: verify:
        2|Error response from daemon: No such container: Service
        2|Error response from daemon: No such container: <ID>
        2|Error response from daemon: No such container: converged

    "#]].assert_eq(&text);
}

#[test]
fn secrets_and_configs_are_files() {
    let text = "
cluster: {managers: 1}
files: {password: correct horse}
until: 60s
steps:
- {at: 1s, run: docker secret create password ./password}
- {at: 1s, run: docker config create settings ./password}
- {at: 2s, run: 'docker service create -d --name db --secret password --config source=settings,target=/etc/app.conf nginx'}
";
    let (_, mut run) = simulation(text, &RunOptions::default());
    run.run_until(SimTime::from_secs(10));
    let mut text = String::new();
    for file in [
        "/run/secrets/password",
        "/etc/app.conf",
        "/run/secrets/other",
    ] {
        let line = format!("docker exec $(docker ps -q) cat {file}");
        text += &typed(&mut run, &line);
    }
    expect![[r#"
        exit 0
        1|correct horse
        exit 0
        1|correct horse
        exit 1
        2|cat: /run/secrets/other: No such file or directory
    "#]]
    .assert_eq(&text);
}
