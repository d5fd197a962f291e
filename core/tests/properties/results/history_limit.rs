//! The task history limit only decides what `docker service ps` lists, and changes no finding.

use std::cell::Cell;
use std::fmt::Write as _;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::TestRunner;
use swarmlab_core::report::finding::FindingKind;
use swarmlab_core::report::outcome::Outcome;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

const CLUSTER: &str = "
until: 5m
cluster: {managers: 3, workers: 2}
images:
  brief: {exits: {code: 1, after: 1s}}
  late: {exits: {code: 2, after: 20s}}
  done: {exits: {code: 0, after: 3s}}
  sick: {health: {never_passes: true}}
steps:
";
const PROGRAMS: [&str; 8] = [
    "nginx",
    "brief",
    "late",
    "done",
    "alpine false",
    "--health-cmd check --health-interval 2s sick",
    "--stop-grace-period 90s alpine sleep 1000",
    "--constraint node.role==worker late",
];
const FLAGS: [&str; 7] = [
    "",
    "--replicas 3",
    "--mode global",
    "--restart-delay 70s",
    "--restart-max-attempts 2",
    "--update-failure-action rollback",
    "--update-order start-first",
];
const EVENTS: [&str; 14] = [
    "partition: worker1",
    "partition: manager1",
    "partition: 'manager2, manager3, worker2'",
    "crash: worker1",
    "stop_engine: worker1",
    "kill_engine: worker1",
    "recover: worker1",
    "on: worker2, run: docker swarm leave",
    "on: worker2, run: docker run -d --restart always late",
    "run: docker node update --availability drain worker1",
    "run: docker service update -d --image brief s0",
    "run: docker service update -d --image nginx s0",
    "run: docker service update -d --force s1",
    "run: docker service scale -d s1=2",
];

/// The steps that create two services and then disturb them.
fn steps() -> impl Strategy<Value = String> {
    let services = vec((select(&FLAGS[..]), select(&PROGRAMS[..])), 2);
    (services, vec(select(&EVENTS[..]), 0..4)).prop_map(|(services, events)| {
        let mut text = String::new();
        for (index, (flags, program)) in services.iter().enumerate() {
            let line = format!("docker service create -d --name s{index} {flags} {program}");
            let _ = writeln!(text, "- {{at: 2s, run: {line}}}");
        }
        for (number, event) in (1..).zip(events) {
            let _ = writeln!(text, "- {{at: {}s, {event}}}", number * 40);
        }
        text
    })
}

fn run(steps: &str, limit: i32) -> Outcome {
    let line = format!("docker swarm update --task-history-limit={limit}");
    let text = format!("{CLUSTER}- {{at: 1s, run: {line}}}\n{steps}");
    let (scenario, _) = ParsedScenario::parse(text.as_str()).expect("a valid scenario");
    Outcome::of_run(&scenario, &RunOptions::default()).expect("a valid scenario")
}

/// The deletion of a task delays the other assignments of its node by up to 100 ms, as it does in
/// SwarmKit. So durations really differ a little.
fn without_durations(text: &str) -> String {
    let is_duration = |word: &str| {
        word.starts_with(|it: char| it.is_ascii_digit())
            && word
                .trim_end_matches([',', ';', ':', '.'])
                .ends_with(['s', 'm'])
    };
    let words: Vec<&str> = text.split(' ').filter(|word| !is_duration(word)).collect();
    words.join(" ")
}

fn findings(outcome: &Outcome) -> Vec<String> {
    let findings = outcome.verdict.findings.iter();
    findings
        .map(|it| {
            format!(
                "{:?} {:?}: {}",
                it.kind,
                it.severity,
                without_durations(&it.message.to_string())
            )
        })
        .collect()
}

#[test]
fn the_history_limit_changes_no_finding() {
    let config = crate::cases(100);
    let case_count = config.cases;
    let loop_count = Cell::new(0);

    let result = TestRunner::new(config).run(&steps(), |steps| {
        let usual = run(&steps, 5);
        if usual
            .verdict
            .findings
            .iter()
            .any(|it| it.kind == FindingKind::Loop)
        {
            loop_count.set(loop_count.get() + 1);
        }

        for limit in [0, 1, 3, -1] {
            let other = run(&steps, limit);
            prop_assert_eq!(findings(&other), findings(&usual), "limit {}", limit);
            prop_assert_eq!(other.succeeds(true), usual.succeeds(true));
        }
        Ok(())
    });

    result.unwrap_or_else(|error| panic!("{error}"));
    assert!(
        loop_count.get() >= case_count / 8,
        "too few restart loops were drawn"
    );
}

#[test]
fn a_task_that_is_given_up_is_reported_although_it_is_deleted_at_once() {
    let steps =
        "- {at: 2s, run: docker service create -d --name s0 --restart-condition none alpine false}";

    let outcome = run(steps, 0);

    assert_eq!(
        outcome.verdict.findings[0].kind,
        FindingKind::RestartsUsedUp
    );
    assert_eq!(findings(&outcome), findings(&run(steps, 5)));
}

#[test]
fn an_overlap_is_reported_although_the_successor_is_deleted_first() {
    let steps = "\
- {at: 2s, run: docker service create -d --name s0 --restart-delay 70s --stop-grace-period 90s alpine sleep 1000}
- {at: 40s, run: docker service update -d --image brief s0}";

    assert!(
        findings(&run(steps, 1))
            .concat()
            .contains("s0.1 ran twice at once")
    );
}
