//! Status reports: once all faults are repaired, the store agrees with the containers.
//!
//! Processes exit, and nodes are partitioned, lose power or lose their engine, in any order. Then
//! everything is repaired, and the managers get the time that SwarmKit needs to receive all
//! reports.

use std::fmt::Write as _;

use proptest::collection::vec;
use proptest::prelude::*;
use swarmlab_core::internal::model::{NodeState, TaskState};
use swarmlab_core::internal::time::{SECOND, SimTime};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::cases;

const WORKERS: usize = 3;
/// Enough for the longest back-off of a session and the grace period of a task.
const SETTLE: &str = "120s";
/// Time from the exit of a process until its report is written.
const REPORT_NS: u64 = SECOND;

const IMAGES: &str = "\
images:
  steady: {runs: forever}
  brief: {exits: {after: 20s}}
  broken: {exits: {after: 35s, code: 3}}
";

fn fault(managers: usize) -> impl Strategy<Value = String> {
    let worker = || (1..=WORKERS).prop_map(|number| format!("worker{number}"));
    let any = prop_oneof![
        3 => worker(),
        1 => (1..=managers).prop_map(|number| format!("manager{number}")),
    ];
    let verb = prop::sample::select(
        &[
            "crash",
            "stop_engine",
            "kill_engine",
            "freeze",
            "thaw",
            "recover",
            "partition",
        ][..],
    );
    prop_oneof![
        6 => (verb, any).prop_map(|(verb, node)| format!("{verb}: {node}")),
        2 => Just("heal: network".to_owned()),
        2 => ("[abcd]", 1..4_u8).prop_map(|(name, slot)| format!("kill: {name}.{slot}")),
    ]
}

fn story() -> impl Strategy<Value = String> {
    let pause_ms = prop_oneof![100..=3_000_u64, 3_000..=30_000_u64];
    let managers = prop::sample::select(&[1_usize, 3][..]);
    let faults = managers.prop_flat_map(move |managers| {
        (
            Just(managers),
            vec((pause_ms.clone(), fault(managers)), 1..=8),
        )
    });
    (0..8_u64, faults).prop_map(|(seed, (managers, faults))| {
        let mut text = format!(
            "seed: {seed}\ncluster: {{managers: {managers}, workers: {WORKERS}}}\n{IMAGES}steps:\n"
        );
        for line in [
            "a --replicas 3 steady",
            "b --replicas 3 --restart-condition none brief",
            "c --replicas 2 --restart-condition on-failure broken",
            "d --mode replicated-job --replicas 3 brief",
        ] {
            let _ = writeln!(text, "  - run: docker service create -d --name {line}");
        }
        for (pause_ms, fault) in &faults {
            let _ = writeln!(text, "  - {{after: {pause_ms}ms, {fault}}}");
        }
        text.push_str("  - {after: 1s, heal: network}\n");
        let managers = (1..=managers).map(|number| format!("manager{number}"));
        let workers = (1..=WORKERS).map(|number| format!("worker{number}"));
        for node in managers.chain(workers) {
            let _ = writeln!(text, "  - thaw: {node}\n  - recover: {node}");
        }
        let _ = writeln!(text, "  - {{after: {SETTLE}, run: docker node ls}}");
        text
    })
}

proptest! {
    #![proptest_config(cases(200))]

    #[test]
    fn the_store_agrees_with_the_containers_once_faults_stop(story in story()) {
        let (scenario, _) = ParsedScenario::parse(&story).unwrap_or_else(|mistakes| {
            panic!("{}", mistakes.render(&story, "story.yaml", false));
        });
        let mut run = Simulation::start(&scenario, &RunOptions::default()).expect("a scenario");
        let end = scenario.steps.last().map_or(SimTime::ZERO, |step| step.at);
        run.run_until(end);
        let swarm = run.swarm();
        let now = run.moment().time;
        let before = SimTime(now.as_nanos() - REPORT_NS);
        for node in swarm.kernel.store.nodes() {
            prop_assert_eq!(node.status.state, NodeState::Ready, "{}\n{}", node.hostname(), story);
            let agent = swarm.agent(node.id);
            for task in swarm.kernel.store.tasks_of_node(node.id) {
                let container = agent.and_then(|agent| agent.container(task.id));
                let has_ended = container.is_none_or(|it| it.exit_code_at(before).is_some());
                prop_assert!(
                    task.status.state != TaskState::Running || !has_ended,
                    "{task:?} has ended: {container:?}\n{story}"
                );
                let runs = container.is_some_and(|it| it.runs_at(now) && it.runs_at(before));
                prop_assert!(
                    task.status.state <= TaskState::Running || !runs,
                    "{task:?} runs: {container:?}\n{story}"
                );
            }
        }
    }
}
