//! What is over a limit or not simulated passes no verdict, and an absurd option is refused.

use expect_test::expect;
use serde_json::{Value, json};

use crate::interface::limits::run_capped;
use crate::run;

const TOO_MANY: &str = "docker service create -d --name big --replicas 100001 app";
const STACK: &str = "services: {big: {image: app, deploy: {replicas: 100001}}}";

#[test]
fn no_step_can_expect_or_ignore_a_limit() {
    let spec = r#"{"TaskTemplate": {"ContainerSpec": {"Image": "a"}}, "Mode": {"Replicated": {"Replicas": 100001}}}"#;
    let nested = |open: &str, close: &str| format!("{}1{}", open.repeat(99), close.repeat(99));
    let files = json!({
        "big.yml": STACK,
        "deep.yml": format!("x-a: {}", nested("[", "]")),
        "image.yml": "services: {w: {image: a, volumes: [{type: image, source: a, target: /a}]}}",
    });
    for line in [
        TOO_MANY,
        "docker service scale -d web=100001",
        "docker service update -d --replicas 100001 web",
        &format!(
            "docker service create -d {}app",
            "--placement-pref spread=node.labels.a ".repeat(65)
        ),
        "docker stack deploy -d -c big.yml s",
        "docker stack deploy -d -c deep.yml s",
        "docker stack deploy -d -c image.yml s",
        &format!(
            "curl --unix-socket /var/run/docker.sock -H 'Content-Type: application/json' -d '{spec}' http://d/services/create"
        ),
        &format!("docker info --format '{}'", nested("{{if 1}}", "{{end}}")),
        "seq 200000",
        "docker run --rm alpine seq 200000",
        "printf %9999s a",
        "echo {1..20000}",
        "x=$(seq 3000); echo ${x#*y}",
        &format!("echo $(( {} ))", nested("( ", " )")),
        "echo 'sh s' >s; sh s",
    ] {
        for step in [
            json!({"run": line}),
            json!({"run": format!("( {line} ) || true")}),
            json!({"run": line, "fails": true}),
        ] {
            let steps = json!([{"run": "docker service create -d --name web app"}, step]);
            let scenario = json!({"cluster": {"managers": 1}, "files": files, "steps": steps});
            let (stdout, stderr, code) =
                run(&["run", "-", "--format", "json"], &scenario.to_string());
            assert_eq!(code, Some(1), "{step}: {stderr}");
            let result: Value = serde_json::from_str(&stdout).expect("JSON");
            assert!(result["verdict"]["not_simulated"][0].is_string(), "{step}");
        }
    }
}

#[test]
fn what_swarmkit_itself_does_not_implement_can_be_expected() {
    let scenario = "\
cluster: {managers: 1}
files: {a.yml: 'services: {w: {image: app}}', b.yml: 'services: {w: {image: app, deploy: {mode: global}}}'}
steps:
- run: docker stack deploy -d -c a.yml s
- {run: docker stack deploy -d -c b.yml s, fails: true}
";
    let (stdout, _, code) = run(&["run", "-"], scenario);
    assert!(stdout.contains("Unimplemented"), "{stdout}");
    assert_eq!(code, Some(0), "{stdout}");
}

#[test]
fn no_command_passes_a_service_that_is_too_large() {
    let step = format!("cluster: {{managers: 1}}\nsteps: [{{run: {TOO_MANY}}}]");
    let claim = format!(
        "cluster: {{managers: 1}}\nexpect: [{{at: end, output_of: {TOO_MANY}, exit_code: 1}}]"
    );
    let files = [
        ("f", &*step),
        ("claim", &claim),
        ("big.yml", STACK),
        ("s.yml", "services: {w: {image: app}}"),
    ];
    for line in [
        "run f",
        "run claim",
        "check f --fail-on critical",
        "check f --depth 1",
        "sweep f --seeds 1",
        "compare f",
        "maintain f",
        "size --against f",
        "size big.yml",
        "plan s.yml --against f",
        "plan big.yml --fail-on critical",
    ] {
        let (text, code) = run_capped("too large", line, &files);
        assert!(code != 0 && text.contains("100000"), "{line}: {text}");
    }
}

#[test]
fn absurd_options_are_refused() {
    let scenario =
        "cluster: {managers: 3, workers: 2}\nsteps: [{run: docker service create -d app}]";
    let said = [
        "check f --seeds 200000000",
        "check f --random-runs 3900000000",
        "check f --seeds 100000000 --runs 100000000 --random-runs 100000000",
        "check f --seeds 5000000 --runs 6000000",
        "check f --faults 3 --seeds 9000 --runs 100000000",
        "check f --depth 2 --seeds 90000000 --runs 90000000",
        "sweep f --seeds 200000000",
        "sweep f --vary A=1..9,1..999999",
        "lesson test --seeds 200000000",
        "shell --nodes 4294967295+1",
        "serve --nodes 1+4000000000",
        "plan f --nodes 9000+9000",
    ]
    .map(|line| {
        let (text, code) = run_capped("absurd", line, &[("f", scenario)]);
        assert_eq!(code, 2, "{line}: {text}");
        format!("{}\n", text.lines().next().unwrap_or_default())
    });
    expect![[r#"
        error: invalid value '200000000' for '--seeds <N>': 200000000 is not in 1..=100000000
        error: invalid value '3900000000' for '--random-runs <N>': 3900000000 is not in 0..=100000000
        f:1:1: error[E0008]: the search has 200000000 runs, and the limit is 100000000: ask for fewer seeds or runs
        f:1:1: error[E0008]: the search has 210000000 cases, and the limit is 20000000: ask for fewer seeds or runs; `--budget 10` allows ten times as much
        f:1:1: error[E0008]: the search has 100000000 cases, and the limit is 20000000: ask for fewer seeds or runs; `--budget 10` allows ten times as much
        f:1:1: error[E0008]: the search has 90000000 cases, and the limit is 20000000: ask for fewer seeds or runs; `--budget 10` allows ten times as much
        swarmlab: that makes 200000000 runs, and the limit is 100000000: vary less, or in larger steps (10..100..10)
        error: invalid value 'A=1..9,1..999999' for '--vary <NAME=VALUES>': with `1..999999`, the ranges have more than 1000000 values: use larger steps
        error: invalid value '200000000' for '--seeds <N>': 200000000 is not in 1..=1000000
        error: invalid value '4294967295+1' for '--nodes <M+W>': the cluster has more than 10000 nodes
        error: invalid value '1+4000000000' for '--nodes <M+W>': the cluster has more than 10000 nodes
        error: invalid value '9000+9000' for '--nodes <M+W>': the cluster has more than 10000 nodes
    "#]].assert_eq(&said.concat());
    // A maximum that is not reached is no mistake.
    let line = "check f --kind process --moments 1 --faults 2 --runs 100000000 --no-remedies";
    assert_eq!(run_capped("absurd", line, &[("f", scenario)]).1, 1);
}

#[test]
fn marks_say_why_a_line_has_ended() {
    let folder = crate::cluster::plan::directory("stopped", &[]);
    let path = folder.join("saved.yaml");
    run(
        &["learn", "first-service"],
        &format!("echo LINE\nsave {}\n", path.display()),
    );
    let saved = std::fs::read_to_string(&path).expect("the session");
    std::fs::remove_dir_all(&folder).expect("the folder");
    let hand_in = |line: &str| saved.replace("echo LINE", line);
    let (busy, idle) = (
        hand_in("while true; do seq 200000 > f; done"),
        hand_in("while true; do true; done"),
    );
    let (marks, code) = run_capped(
        "stopped",
        "mark busy idle",
        &[("busy", &busy), ("idle", &idle)],
    );
    assert_eq!(code, 1, "{marks}");
    expect![[r#"
        Marks

          name  lesson              goals  lines  help  goal 1  goal 2  goal 3  goal 4
          busy  not marked         0 of 0      0  none
          idle  The first service  1 of 4      1  none  ✗       ✗       ✗       ✓

        Not reached:
          ✗ busy
              cannot be played: at 1.000s, the run is over its budget of work, 250000 steps; `--budget 10`
                allows ten times as much
          ✗ idle
              There is no service `web`.
              `web` must be a replicated service, which is the default. `docker service ls` shows its mode.

        Over a limit, or not simulated:
          ! busy
              line 14: while true; do seq 200000 > f; done: seq: more than 100000 numbers
          ! idle
              line 14: while true; do true; done: stopped: the limit is 50000 steps without a pause; add a
                `sleep` to the loop

        ! 0 of 2 are solved.
    "#]].assert_eq(&marks);
}
