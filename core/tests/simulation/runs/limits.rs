//! Small inputs that would take any time, memory or stack, and what stops each.

use std::fmt::Write as _;

use expect_test::expect;
use serde_json::json;
use swarmlab_core::internal::batch::BatchInput;
use swarmlab_core::internal::check::{CaseBatch, Search};
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::docker::http::Request;
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::internal::time::{SECOND, SimTime};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;
use swarmlab_core::simulation::{Budget, End, Simulation};

/// Small, so that each case takes a moment.
const BUDGET: Budget = Budget::new(20_000, 2 << 20);

fn scenario(more: &serde_json::Value) -> ParsedScenario {
    let mut file = json!({"cluster": {"managers": 1, "workers": 1}});
    let keys = more.as_object().expect("an object").clone();
    file.as_object_mut().expect("an object").extend(keys);
    ParsedScenario::parse(&file.to_string())
        .expect("a scenario")
        .0
}

fn played(scenario: &ParsedScenario, budget: Budget) -> (Simulation, Outcome) {
    let mut options = RunOptions::from(budget);
    options.forget_past = true;
    let mut simulation = Simulation::start(scenario, &options).expect("a swarm");
    let end = simulation.run_to_end();
    let outcome = Outcome::of(scenario, &simulation, end, Vec::new(), Vec::new());
    (simulation, outcome)
}

#[test]
fn shell_containers_and_swarm_share_one_budget() {
    let big = "seq 2000 > f; a=$(cat f)";
    let lines = [
        ("tasks", "for i in 1 2 3; do docker service create -d --replicas 100000 nginx; done".to_owned()),
        ("a stack", "echo '{services: {a: &a {image: a, deploy: {replicas: 900}}, b: *a}}' | docker stack deploy -c - s".to_owned()),
        ("restarts", "docker service create -d alpine".to_owned()),
        ("a loop", "while true; do sleep 1; done".to_owned()),
        ("containers", "docker service create -d --replicas 5 alpine sh -c 'while true; do i=$((i+1)); done'".to_owned()),
        ("a log", "docker run -d alpine sh -c 'while true; do seq 1000; date; sleep 1; done'".to_owned()),
        ("a file", "echo x > f; while true; do cat f f > g; mv g f; done".to_owned()),
        ("files", "mkdir d; touch d/f; while true; do cp -r d e; mv e d/$((i+=1)); done".to_owned()),
        ("a word", format!("{big}; a=$a$a$a$a$a$a$a$a; echo \"$a$a$a$a$a$a$a$a$a$a$a$a\"")),
        ("cat", format!("{big}; cat $(seq 500 | sed 's/.*/f/')")),
        ("sed", format!("{big}; echo $a | sed 's/.*/&&&&&&&&/;s/.*/&&&&&&&&/;s/.*/&&&&&&&&/'")),
        ("xargs", format!("{big}; head -500 f | xargs -I x echo \"$a\"")),
        ("printf", format!("{big}; printf \"$a%s\" $a")),
        ("a pattern", format!("{big}; case $a in *\"$a\"x) ;; esac")),
        ("names", "mkdir a b c d; echo */../*/../*/../*/../*/../*/../*/../*/../*/../*/../*/../*".to_owned()),
        ("inspect", "docker node inspect $(seq 2000 | sed 's/.*/self/')".to_owned()),
    ];
    let mut scenarios: Vec<(&str, ParsedScenario)> = lines
        .iter()
        .map(|(name, line)| {
            (
                *name,
                scenario(&json!({"steps": [{"run": line}], "until": "100000h"})),
            )
        })
        .collect();
    scenarios.push((
        "requests",
        scenario(&json!({"traffic": [{"to": 80, "rate": 1_000_000}], "until": "1h"})),
    ));
    let mut table = String::new();
    for (name, scenario) in scenarios {
        let (simulation, outcome) = played(&scenario, BUDGET);
        let (_, why) = simulation
            .over_budget()
            .unwrap_or_else(|| panic!("{name} is within"));
        assert_eq!(
            (outcome.end, outcome.verdict.passes),
            (End::TooManyEvents, false),
            "{name}"
        );
        assert!(outcome.verdict.cut_short[0].ends_with(&why), "{name}");
        let _ = writeln!(table, "{name}: {why}");
    }
    expect![[r#"
        tasks: the run is over its budget of memory, 2 MiB
        a stack: the run is over its budget of memory, 2 MiB
        restarts: the run is over its budget of work, 20000 steps
        a loop: the run is over its budget of work, 20000 steps
        containers: the run is over its budget of work, 20000 steps
        a log: the run is over its budget of work, 20000 steps
        a file: the run is over its budget of work, 20000 steps
        files: the run is over its budget of work, 20000 steps
        a word: the run is over its budget of work, 20000 steps
        cat: the run is over its budget of work, 20000 steps
        sed: the run is over its budget of work, 20000 steps
        xargs: the run is over its budget of memory, 2 MiB
        printf: the run is over its budget of work, 20000 steps
        a pattern: the run is over its budget of work, 20000 steps
        names: the run is over its budget of memory, 2 MiB
        inspect: the run is over its budget of memory, 2 MiB
        requests: the run is over its budget of work, 20000 steps
    "#]]
    .assert_eq(&table);
}

#[test]
fn the_commands_of_expectations_are_paid_for() {
    let scenario = scenario(&json!({
        "steps": [{"run": "docker service create -d alpine"}],
        "expect": [{"always": {"from": "0s"}, "output_of": "seq 2000 | wc -l", "contains": "2000"}],
        "until": "1m",
    }));
    assert!(played(&scenario, BUDGET).0.over_budget().is_some());
}

#[test]
fn a_larger_budget_goes_further_and_changes_nothing_else() {
    let scenario =
        scenario(&json!({"steps": [{"run": "docker service create -d alpine"}], "until": "2h"}));
    let (_, stopped) = played(&scenario, BUDGET.raised_by("--budget"));
    expect!["what happens after 2879.900s: the run is over its budget of work, 20000 steps; `--budget 10` allows ten times as much"].assert_eq(&stopped.verdict.cut_short[0]);
    let ends = [BUDGET.times(10), Budget::RUN].map(|budget| played(&scenario, budget).1);
    assert_eq!(
        (ends[0].end, ends[0].fingerprint),
        (End::Until, ends[1].fingerprint)
    );
}

#[test]
fn a_replay_stops_at_the_same_event() {
    let scenario =
        scenario(&json!({"steps": [{"run": "docker service create -d alpine"}], "until": "100h"}));
    let mut simulation = Simulation::start(&scenario, &BUDGET.into()).expect("a swarm");
    simulation.run_to_end();
    let first = (simulation.over_budget(), simulation.fingerprint());
    simulation.seek(SimTime::from_secs(100));
    assert_eq!(simulation.over_budget(), None);
    simulation.run_to_end();
    assert_eq!((simulation.over_budget(), simulation.fingerprint()), first);
}

#[test]
fn nesting_and_sizes_have_fixed_limits() {
    let doubled = "|json".repeat(40);
    let lines = [
        format!("[ {} a ]", "! ".repeat(50_000)),
        format!("test {} a", "'(' ".repeat(50_000)),
        format!("echo {}", "{1..1}".repeat(5_000)),
        format!("docker node ls --format '{}'", "{{if .}}".repeat(20_000) + &"{{end}}".repeat(20_000)),
        format!("docker service create -d {} nginx", "--placement-pref spread=node.labels.a ".repeat(100)),
        format!("docker node ls --format '{{{{.ID{doubled}}}}}'"),
        format!("echo a | grep -E 'a{}'", "*".repeat(50_000)),
        "docker service create -d --name chatty --replicas 2 alpine sh -c 'while true; do printf \"%900s\\n\"; sleep 1; done' > /dev/null".to_owned(),
        "tick 3h > /dev/null; docker service logs chatty".to_owned(),
        "echo a | grep -E 'a{0}{18446744073709551615,}'".to_owned(),
        "printf '%1000s' $(seq 100) | grep -E '.{1000}'".to_owned(),
        "A=$(printf '%1000s.' $(seq 100)); export A; printf 'x-a: %s' \"$(printf '$A%.0s' $(seq 200))\" | docker stack config -c -".to_owned(),
    ];
    let mut console = Console::start(scenario(&json!({})), Budget::RUN).expect("a swarm");
    let answers = lines.iter().map(|line| console.type_line(line).text);
    expect![[r#"
        sh: stopped: `test` is over the limit of nesting, 64 levels
        sh: stopped: `test` is over the limit of nesting, 64 levels
        sh: stopped: braces are over the limit of nesting, 64 levels
        template parsing error: template: :1: blocks are over the limit of nesting, 64 levels
        Error response from daemon: rpc error: code = Unimplemented desc = the placement preferences are over the limit of nesting, 64 levels
        template: it is over the limit of 16 MiB of text
        grep: the pattern is too long
        the logs are over the limit of 16 MiB; --tail and --since ask for less
        grep: the pattern is too long
        sh: stopped: the line is too long for this regular expression
        the variables that the stack file takes in are over the limit of 16 MiB
    "#]].assert_eq(&answers.collect::<String>());
    let target = format!("/images/{}history", "a/".repeat(200_000));
    let answer = console.ask("manager1", &Request::new("GET", &target, ""));
    assert_eq!(answer.expect("an answer").0.status, 501);
}

#[test]
fn a_console_takes_the_line_back_and_goes_on() {
    let mut console = Console::start(scenario(&json!({})), BUDGET).expect("a swarm");
    let mut text = String::new();
    for line in [
        "docker service create -d --name big --replicas 5000 nginx",
        "docker service create -d --name loop alpine > /dev/null",
        "tick 10h > /dev/null",
        "docker service ls --format '{{.Name}}'",
    ] {
        let answer = console.type_line(line);
        let _ = writeln!(
            text,
            "{}exit {} at {}",
            answer.text, answer.exit_code, answer.to
        );
    }
    // Each line has the budget for itself.
    for _ in 0..6 {
        assert_eq!(console.type_line("tick 20m").exit_code, 0);
    }
    let body = r#"{"Name": "big", "TaskTemplate": {"ContainerSpec": {"Image": "a"}}, "Mode": {"Replicated": {"Replicas": 5000}}}"#;
    text += &console
        .ask("manager1", &Request::new("POST", "/services/create", body))
        .expect_err("too many tasks");
    console.type_line("docker service create -d alpine sh -c 'while true; do i=$((i+1)); done'");
    let told = console.wait(10 * SECOND);
    text += &told[told.rfind("stopped").expect("a limit")..];
    text += &console
        .type_line("docker service ls --format '{{.Name}}'")
        .text;
    expect![[r#"
        Error response from daemon: rpc error: code = Unimplemented desc = stopped: the run is over its budget of memory
        stopped: the run is over its budget of memory, 2 MiB
        the command is taken back
        exit 1 at 0.000s
        exit 0 at 0.000s
        stopped: the run is over its budget of work, 20000 steps
        the command is taken back
        exit 1 at 0.000s
        loop
        exit 0 at 0.001s
        stopped: the run is over its budget of memory, 2 MiB
        the command is taken back
        stopped: the run is over its budget of work, 20000 steps
        undid `docker service create -d alpine sh -c 'while true; do i=$((i+1)); done'`; the time is 7200.001s
        loop
    "#]].assert_eq(&text);
}

#[test]
fn a_line_for_several_machines_stops_at_the_first_that_exceeds_the_budget() {
    let mut console = Console::start(scenario(&json!({})), BUDGET).expect("a swarm");
    let answer = console
        .type_line("@manager1+worker1 docker service create -d --replicas 5000 nginx; echo next");

    assert_eq!(answer.exit_code, 1);
    expect![[r#"
        Error response from daemon: rpc error: code = Unimplemented desc = stopped: the run is over its budget of memory
        stopped: the run is over its budget of memory, 2 MiB
        the command is taken back
    "#]].assert_eq(&answer.text);
}

#[test]
fn a_check_names_the_limit_that_only_a_run_with_a_failure_exceeds() {
    // The container loops while `db` has no address, which only a failure brings about.
    let text = "\
cluster: {managers: [{name: m}], workers: [{name: w}]}
until: 20s
steps:
- {at: 0s, run: docker network create -d overlay n}
- {at: 0s, run: docker service create -d --name db --network n --constraint node.role==worker nginx}
- at: 5s
  run: >-
    docker service create -d --name app --network n --constraint node.role==manager alpine
    sh -c 'while getent hosts tasks.db; do sleep 5; done; while true; do i=$((i+1)); done'
";
    let (scenario, _) = ParsedScenario::parse(text).expect("a scenario");
    let input = BatchInput {
        text: text.to_owned(),
        ..BatchInput::default()
    };
    let batch =
        CaseBatch::prepare(&input, &scenario, &Search::default(), "", BUDGET).expect("a check");
    let check = batch.check();
    let verdicts = check.cases().iter().map(|it| check.play(it)).collect();
    let findings = check.clone().findings(verdicts);
    assert!(!findings.hold());
    let report = findings.to_string();
    let text = report.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        text.contains("the run is over its budget of work, 20000 steps"),
        "{text}"
    );
    assert!(!text.contains("for good"), "{text}");
}
