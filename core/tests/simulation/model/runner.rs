//! The commands and health checks of tasks, with their files and their network.

use std::fmt::Write as _;
use std::time::Duration;

use expect_test::expect_file;
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::simulation::{Budget, End, TerminalInput};
use swarmlab_core::lab::{Fault, Lab, Outcome, Session};

const CLUSTER: &str = r#"
cluster: {managers: 1, workers: 1}
images: {'slow:1': {warm_up: 20s}}
steps:
- run: |
    docker network create -d overlay --attachable back
    echo plum | docker secret create word -
    echo '{{.Task.Slot}} {{env "A"}} {{- if secret "word"}} set{{end}}' | docker config create --template-driver golang card -
    echo '{{secret "none"}}' | docker config create --template-driver golang broken -
    docker service create -d --name db --network back --constraint node.role==worker nginx
"#;

/// The cluster with the service `app` on its manager, after 15 s.
fn with_app(words: &str) -> Session {
    let mut swarm = Lab::new(CLUSTER).start().expect("a cluster");
    swarm.advance(Duration::from_secs(5));
    let flags = "--name app --network back --constraint node.role==manager --restart-condition none --health-interval 1s";
    swarm
        .docker(&format!("docker service create -d {flags} {words}"))
        .expect("a service");
    swarm.advance(Duration::from_secs(15));
    swarm
}

fn state(swarm: &Session) -> String {
    swarm.tasks("app").expect("a service")[0].state.to_string()
}

#[test]
fn commands_and_checks_decide_what_becomes_of_a_task() {
    let mut told = String::new();
    for words in [
        "alpine sh -c 'wget -q http://nosuch; exit 3'",
        "--secret word alpine sh -c 'cat /run/secrets/word; echo x > /run/secrets/word || rm /run/secrets/word'",
        "--secret word --config card -e A=b alpine cat /card",
        "--config broken nginx",
        "alpine sh -ec 'trap \"echo bye\" EXIT; printf a; sleep 1; date +%T; false; echo no'",
        "alpine sh -c 'set -uo pipefail; false | true; echo $?; echo $NONE'",
        "alpine slep 100",
        "alpine sh -c 'slep 100'",
        "alpine sh -c 'apk add curl; sleep 1d'",
        "alpine wget -q example.com",
        "alpine ping docker.com",
        "alpine ping -c 1 db",
        "alpine sh -c 'while :; do :; done'",
        "alpine sh -c 'while :; do i=$((i+1)); done'",
        "alpine",
        "-t alpine",
        "busybox httpd -f",
        "app:1 python app.py",
        "app:1 sh -c 'cd /app && ./start'",
        "app:1 sh -c 'cat /run/secrets/word && ./start'",
        "app:1 cat /app/version",
        "--health-cmd 'nc -z localhost 80' app:1 sh -c 'until nc -z db 80; do sleep 1; done; exec app'",
        "--health-cmd 'nc -z localhost 80' app:1 sh -c 'until nc -z db 81; do sleep 1; done; exec app'",
        "--health-cmd true slow:1",
        "--health-cmd check slow:1",
        "--health-cmd 'check && test -f /ok' app:1",
        "--health-cmd 'curl -s localhost | grep ok' app:1",
        "--health-cmd 'curl -f localhost:8080' -p 8080:80 app:1",
        "--health-cmd 'curl -f localhost:81' nginx",
        "--health-cmd 'curl -f localhost/health' nginx",
        "--health-cmd 'curl -f localhost/health' --secret src=word,target=/etc/nginx/nginx.conf nginx",
        "--health-cmd 'wget --no-verbose --tries=1 --spider db' nginx",
        "--health-cmd 'curl -f app' nginx",
        "--health-cmd 'cat /ok' alpine sh -c 'sleep 2; touch /ok; sleep 1d'",
        "--health-cmd 'ture' --init alpine sleep 1d",
        "--health-cmd 'date; sleep 5' --health-timeout 1s nginx",
    ] {
        let mut swarm = with_app(words);
        let task = swarm.tasks("app").expect("a service").remove(0);
        let _ = writeln!(
            told,
            "$ {words}\n{}",
            format!("{} {}", task.state, task.error).trim_end()
        );
        told += &swarm
            .docker("docker service logs --raw app 2>&1")
            .expect("logs")
            .stdout;
        let verdict = Outcome::of(
            &swarm.saved(),
            swarm.simulation(),
            End::Until,
            Vec::new(),
            Vec::new(),
        )
        .verdict;
        for line in verdict.not_simulated.into_iter().chain(
            verdict
                .assumed
                .iter()
                .filter(|it| it.kind != "image")
                .map(|it| format!("{}: {}", it.kind, it.subjects.concat())),
        ) {
            let _ = writeln!(told, "? {line}");
        }
    }
    expect_file!["../../data/runner.txt"].assert_eq(&told);
}

/// An idle week costs no event, and the change after it is noticed.
#[test]
fn checks_and_loops_run_again_only_after_a_change() {
    let nfs =
        "src=files,dst=/mnt,volume-opt=type=nfs,volume-opt=device=:/x,volume-opt=o=addr=192.0.2.9";
    for (words, change) in [
        (
            "--health-cmd 'curl -f db' nginx".to_owned(),
            "docker service rm db".to_owned(),
        ),
        ("--health-cmd 'curl -f db' nginx".to_owned(), String::new()),
        (
            "--health-cmd 'curl -f localhost' nginx".to_owned(),
            "docker exec $(docker ps -q) rm -r /usr/share".to_owned(),
        ),
        (
            "--health-cmd 'test ! -f /bad' nginx".to_owned(),
            "docker exec -d $(docker ps -q) sh -c 'sleep 9; touch /bad'".to_owned(),
        ),
        (
            format!("--mount {nfs} alpine sh -c 'until [ -f /mnt/go ]; do sleep 1; done'"),
            format!("docker -H worker1 run --mount {nfs} alpine touch /mnt/go"),
        ),
    ] {
        let mut swarm = with_app(&words);
        // Until the slowest image can be warm, the network counts as changing.
        swarm.advance(Duration::from_secs(15));
        let events = swarm.simulation().moment().events;
        swarm.advance(Duration::from_hours(7 * 24));
        assert_eq!(
            (state(&swarm), swarm.simulation().moment().events),
            ("running".to_owned(), events),
            "{words}"
        );
        if change.is_empty() {
            swarm.inject(Fault::crash("worker1")).expect("a fault");
        } else {
            swarm.docker(&change).expect("it runs");
        }
        // A run without a fixed end waits for the effect.
        let scenario = swarm.saved().edited(|it| it.until = None);
        assert_eq!(
            state(&Lab::new(scenario).run().expect("a run").end),
            "complete",
            "{words}"
        );
    }
}

#[test]
fn an_exec_is_one_process_that_gets_its_input_as_it_arrives() {
    let mut console = Console::start(with_app("nginx").saved(), Budget::RUN).expect("a console");
    console.wait(30_000_000_000);
    let config = swarmlab_core::internal::api::ExecConfig {
        cmd: vec!["sh".to_owned()],
        tty: true,
        attach_stdin: true,
        ..<_>::default()
    };
    let id = with_app("nginx")
        .docker("docker ps -q")
        .expect("an id")
        .stdout;
    let mut exec = console.start_exec("manager1", id.trim(), &config, false);
    for text in [
        "cd /tmp; a={token:worker}\n",
        "cat > f\n",
        "one\n",
        "\x04",
        "sleep 1d\n",
        "\x03",
        "echo $? $a; if true\n",
        "then read b; fi\n",
        "two\n",
        "echo $b | cat f -; exit 4\n",
    ] {
        console.send_input(
            &exec,
            match text {
                "\x03" => TerminalInput::Interrupt,
                "\x04" => TerminalInput::End,
                text => TerminalInput::Text(text.to_owned()),
            },
        );
    }
    let (printed, code) = console.poll_exec(&mut exec);
    let text: String = printed.into_iter().map(|(_, text)| text).collect();
    assert_eq!(
        (text.as_str(), code),
        (
            "/ # /tmp # /tmp # /tmp # 130 {token:worker}\n/tmp # one\ntwo\n",
            Some(4)
        )
    );
}

#[test]
fn exec_fails_as_docker_does_if_a_base_image_lacks_the_program() {
    let mut swarm = Lab::cluster(1, 0).start().expect("a cluster");
    swarm
        .docker("docker run -d --name box alpine sleep 1d")
        .expect("a container");
    swarm
        .docker("docker exec box sh -c 'echo echo mine > /run.sh'")
        .expect("a file");
    let mut told = String::new();
    for words in [
        "-it box bash",
        "box slep 1",
        "box /none.sh",
        "box /run.sh",
        "-w /tmp box sh -c 'echo $PWD'",
    ] {
        let line = format!("docker exec {words} || echo exit $?");
        told += &swarm.docker(&line).expect("an expected failure").stdout;
    }
    expect_test::expect![[r#"
        OCI runtime exec failed: exec failed: unable to start container process: exec: "bash": executable file not found in $PATH: unknown
        exit 127
        OCI runtime exec failed: exec failed: unable to start container process: exec: "slep": executable file not found in $PATH: unknown
        exit 127
        OCI runtime exec failed: exec failed: unable to start container process: exec: "/none.sh": stat /none.sh: no such file or directory: unknown
        exit 127
        mine
        /tmp
    "#]].assert_eq(&told);
}

#[test]
fn a_container_in_the_network_of_its_host_has_its_name() {
    let mut swarm = Lab::cluster(1, 0).start().expect("a cluster");
    let job =
        "docker service create --name job --mode replicated-job --network host alpine hostname";
    swarm.docker(job).expect("a job");
    for line in [
        "docker service logs --raw job",
        "docker run --network host alpine hostname",
    ] {
        assert_eq!(swarm.docker(line).expect(line).stdout, "manager1\n");
    }
}
