//! The laws of memory: `docker stats` never shows more than a limit or a node allows, nothing is
//! killed while there is room, and an experiment stops only the loops that go on.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::time::Duration;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::experiment::Experiment;
use swarmlab_core::lab::{Lab, Session};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

use crate::cases;
use crate::premise::{self, assert_premise};

const NODE_MIB: f64 = 1000.0;
const NODES: [&str; 2] = ["manager1", "worker1"];
const CHANGES: [&str; 8] = [
    "crash: worker1",
    "recover: worker1",
    "kill_engine: worker1",
    "stop_engine: worker1",
    "kill: s0.1",
    "run: docker service scale -d s0=3",
    "run: docker service update -d --force s0",
    "run: docker run -d --restart always i0",
];

#[derive(Clone, Debug)]
struct HungryService {
    memory_mib: u32,
    leak_mib_per_second: Option<u32>,
    limit_mib: Option<u32>,
}

fn service() -> impl Strategy<Value = HungryService> {
    let leak = proptest::option::of(1..40_u32);
    let limit = proptest::option::of(50..900_u32);
    (10..600_u32, leak, limit).prop_map(|(memory_mib, leak_mib_per_second, limit_mib)| {
        HungryService {
            memory_mib,
            leak_mib_per_second,
            limit_mib,
        }
    })
}

fn scenario(services: &[HungryService], changes: &[(&str, u32)]) -> String {
    let mut images = String::new();
    let mut steps = String::new();
    for (index, service) in services.iter().enumerate() {
        let leak = service
            .leak_mib_per_second
            .map(|mib| format!(", leak: {mib}MiB"));
        let limit = service
            .limit_mib
            .map(|mib| format!("--limit-memory {mib}M"));
        let _ = writeln!(
            images,
            "  i{index}: {{memory: {}MiB{}}}",
            service.memory_mib,
            leak.unwrap_or_default()
        );
        let _ = writeln!(
            steps,
            "- run: docker service create -d --name s{index} {} i{index}",
            limit.unwrap_or_default()
        );
    }
    for (change, after_s) in changes {
        let _ = writeln!(steps, "- {{after: {after_s}s, {change}}}");
    }

    let size = format!("[{{memory: {NODE_MIB}MiB}}]");
    format!("cluster: {{managers: {size}, workers: {size}}}\nimages:\n{images}steps:\n{steps}")
}

/// Returns the use and the limit of each running container of a node in MiB, unless its engine is off.
fn stats(session: &Session, node: &str) -> Vec<(f64, f64)> {
    let line = "docker stats --no-stream --format '{{.MemUsage}}'";
    let Ok(output) = session.fork().docker_at(node, line) else {
        return Vec::new();
    };

    let mib = |text: &str| {
        text.strip_suffix("MiB")
            .map_or(0.0, |it| it.parse().expect("a number"))
    };
    let pairs = output
        .stdout
        .lines()
        .filter_map(|line| line.split_once(" / "));
    pairs.map(|(used, limit)| (mib(used), mib(limit))).collect()
}

fn has_oom_event(session: &Session, node: &str) -> bool {
    let line = "docker events --since 1h --until 0s -f event=oom";
    let output = session.fork().docker_at(node, line);
    output.is_ok_and(|it| !it.stdout.is_empty())
}

proptest! {
    #![proptest_config(cases(48))]

    #[test]
    fn no_container_and_no_node_uses_more_than_it_has(
        services in vec(service(), 1..5),
        changes in vec((select(&CHANGES[..]), 1..15_u32), 0..4),
    ) {
        let mut session = Lab::new(scenario(&services, &changes)).start()?;
        for _ in 0..40 {
            session.advance(Duration::from_millis(1_700));
            for node in NODES {
                let containers = stats(&session, node);
                prop_assert!(containers.iter().all(|(used, limit)| used <= limit), "{containers:?}");
                // Each figure is rounded to four digits.
                let total: f64 = containers.iter().map(|(used, _)| used - 0.05).sum();
                prop_assert!(total <= NODE_MIB, "{node}: {containers:?}");
            }
        }
    }

    #[test]
    fn nothing_is_killed_while_there_is_room(
        sizes_mib in vec(10..80_u32, 1..4),
        changes in vec((select(&CHANGES[..]), 1..15_u32), 0..4),
    ) {
        let fitting = |&memory_mib: &u32| HungryService {
            memory_mib,
            leak_mib_per_second: None,
            limit_mib: Some(memory_mib),
        };
        let services: Vec<_> = sizes_mib.iter().map(fitting).collect();

        let mut session = Lab::new(scenario(&services, &changes)).start()?;
        session.advance(Duration::from_secs(90));
        prop_assert!(!NODES.iter().any(|node| has_oom_event(&session, node)));
    }
}

/// Images that fill a small node in different ways, or share it peacefully.
const IMAGES: [&str; 5] = [
    "memory: 100MiB",
    "memory: 400MiB",
    "memory: 700MiB",
    "memory: 1200MiB",
    "memory: 100MiB, leak: 40MiB",
];
const SERVICE_FLAGS: [&str; 9] = [
    "",
    "--replicas 2",
    "--replicas 3",
    "--mode global",
    // With slow rounds, the scheduler takes minutes to find a node with room.
    "--restart-delay 40s",
    "--restart-delay 40s --replicas 2",
    "--limit-memory 800M",
    "--constraint node.hostname==worker1",
    "--restart-max-attempts 10",
];
/// Longer than any leak of `IMAGES` takes to fill a node, with the longest restart delay.
const ROUND: Duration = Duration::from_mins(2);

/// Returns a scenario with a worker of each size, and a service for each image and its flags.
fn crowded_scenario(sizes_mib: &[u32], services: &[(&str, &str)]) -> String {
    let mut text = "cluster:\n  managers: [{availability: drain}]\n  workers:\n".to_owned();
    for (number, size_mib) in (1..).zip(sizes_mib) {
        let _ = writeln!(text, "  - {{name: worker{number}, memory: {size_mib}MiB}}");
    }

    let mut steps = "steps:\n".to_owned();
    text.push_str("images:\n");
    for (index, (image, flags)) in services.iter().enumerate() {
        let _ = writeln!(text, "  i{index}: {{{image}}}");
        let _ = writeln!(
            steps,
            "- run: docker service create -d --name s{index} {flags} i{index}"
        );
    }
    text + &steps
}

/// Returns the IDs of the failed tasks that docker lists for a service.
fn failed_tasks(session: &Session, index: usize) -> BTreeSet<String> {
    let line = format!("docker service ps s{index} --format '{{{{.ID}}}} {{{{.CurrentState}}}}'");
    let output = session.fork().docker(&line).expect("the service exists");
    let tasks = output
        .stdout
        .lines()
        .filter_map(|it| it.split_once(" Failed"));
    tasks.map(|(id, _)| id.to_owned()).collect()
}

proptest! {
    #![proptest_config(premise::cases(48))]

    #[test]
    fn a_stopped_memory_loop_goes_on_and_finds_no_new_victim(
        sizes_mib in vec(select(&[1000, 1000, 1000, 1500, 2500][..]), 1..7),
        services in vec((select(&IMAGES[..]), select(&SERVICE_FLAGS[..])), 1..4),
    ) {
        let text = crowded_scenario(&sizes_mib, &services);
        let (scenario, _) = ParsedScenario::parse(text.as_str())?;
        let experiment = Experiment::of(&scenario, &RunOptions::default())?;
        let (name, _) = experiment.variants().next().expect("a variant");
        let (replay, _) = experiment.replay(name, None).expect("a replay");
        assert_premise!(replay.until.is_some());
        let Some(stopped_at) = replay.until else {
            return Ok(());
        };

        let mut session = Lab::new(text.as_str()).start()?;
        let mut failures_after = |time: Duration| -> Vec<BTreeSet<String>> {
            session.advance(time);
            (0..services.len()).map(|index| failed_tasks(&session, index)).collect()
        };
        let at_stop = failures_after(Duration::from_nanos(stopped_at.0));
        let later = failures_after(2 * ROUND);
        let last = failures_after(ROUND);

        prop_assert_ne!(&later, &last, "the loop has ended:\n{}", text);
        for (before, after) in at_stop.iter().zip(&last) {
            prop_assert!(!before.is_empty() || after.is_empty(), "a new victim:\n{}", text);
        }
    }
}
