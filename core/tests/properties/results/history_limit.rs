//! The task history limit only decides what `docker service ps` lists, and changes no finding.

use std::cell::Cell;
use std::fmt::Write as _;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::TestRunner;
use swarmlab_core::internal::model::TaskState;
use swarmlab_core::internal::report::finding::FindingKind;
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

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

fn scenario(steps: &str, limit: i32) -> ParsedScenario {
    let line = format!("docker swarm update --task-history-limit={limit}");
    let text = format!("{CLUSTER}- {{at: 1s, run: {line}}}\n{steps}");
    let (scenario, _) = ParsedScenario::parse(text.as_str()).expect("a valid scenario");
    scenario
}

fn run(steps: &str, limit: i32) -> Outcome {
    Outcome::of_run(&scenario(steps, limit), &RunOptions::default()).expect("a valid scenario")
}

/// Returns the state of each task that has not stopped at the end, and whether its container runs.
fn last_tasks(steps: &str, limit: i32) -> Vec<(TaskState, bool)> {
    let mut run = Simulation::start(&scenario(steps, limit), &RunOptions::default()).unwrap();
    run.run_to_end();

    let swarm = run.swarm();
    let runs = |task| {
        swarm
            .container(task)
            .is_some_and(|it| it.runs_at(swarm.kernel.now))
    };
    let tasks = swarm.kernel.store.tasks();
    tasks
        .filter(|task| task.status.state <= TaskState::Running)
        .map(|task| (task.status.state, runs(task.id)))
        .collect()
}

fn looping_services(outcome: &Outcome) -> Vec<&str> {
    let findings = outcome.verdict.findings.iter();
    let loops = findings.filter(|it| it.kind == FindingKind::Loop);
    loops.map(|it| it.subject.name.as_str()).collect()
}

/// Asserts that other limits give the findings of the default. Returns whether a service loops.
fn assert_same_findings(steps: &str) -> bool {
    let usual = run(steps, 5);
    for limit in [0, 1, 3, -1] {
        let other = run(steps, limit);
        assert_eq!(looping_services(&other), looping_services(&usual));
        assert_eq!(other.succeeds(true), usual.succeeds(true));

        // A run that is 100 ms late can end in another phase of a loop, which its findings show.
        let expected = findings(&usual);
        let found = findings(&other);
        assert!(
            found == expected || last_tasks(steps, limit) != last_tasks(steps, 5),
            "limit {limit}: {found:#?} instead of {expected:#?}"
        );
    }
    !looping_services(&usual).is_empty()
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
        if assert_same_findings(&steps) {
            loop_count.set(loop_count.get() + 1);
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

#[test]
fn a_loop_is_found_whether_the_run_ends_just_before_or_after_a_restart() {
    assert!(assert_same_findings(
        "\
- {at: 2s, run: docker service create -d --name s0 --constraint node.role==worker late}
- {at: 2s, run: docker service create -d --name s1 --stop-grace-period 90s alpine sleep 1000}
- {at: 40s, crash: worker1}
- {at: 80s, run: docker service update -d --image brief s0}"
    ));
}

#[test]
fn an_overlap_is_remembered_although_the_managers_never_hear_of_its_end() {
    assert_same_findings(
        "\
- {at: 2s, run: docker service create -d --name s0 --replicas 3 --stop-grace-period 90s alpine sleep 1000}
- {at: 2s, run: docker service create -d --name s1 --update-failure-action rollback alpine false}
- {at: 40s, crash: worker1}
- {at: 80s, run: docker service update -d --image brief s0}
- {at: 120s, partition: manager1}",
    );
}
