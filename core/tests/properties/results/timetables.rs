//! Each row and cell of a timetable agrees with the replay that its report names, and each count
//! of an answer with the replays of its seeds.

use std::collections::BTreeMap;

use proptest::prelude::*;
use swarmlab_core::availability::uptime;
use swarmlab_core::experiment::{
    Experiment, ShownRun, TimetableCell, TimetableRow, TimetableRowKind,
};
use swarmlab_core::report::outcome::Outcome;
use swarmlab_core::simulation::{RunOptions, Simulation};
use swarmlab_core::time::{SECOND, SimTime};

use crate::premise::assert_premise;
use crate::results::moments::{ask, runs};

const SEED_COUNT: u16 = 5;
const VARIANT: &str = "as it is";

/// Returns the running containers of a machine without the IDs of their tasks, if Docker answers.
fn listed_containers(run: &Simulation, host: &str) -> Option<Vec<String>> {
    let names = ask(
        run,
        host,
        "docker ps -f status=running --format '{{.Names}}'",
    )?;
    Some(without_ids(names.iter()))
}

fn without_ids<'n>(names: impl Iterator<Item = &'n String>) -> Vec<String> {
    let mut names: Vec<String> = names
        .map(|name| name.split('.').take(2).collect::<Vec<_>>().join("."))
        .collect();
    names.sort();
    names
}

/// Returns whether Docker has answered.
fn assert_cell(run: &Simulation, host: &str, cell: &TimetableCell) -> bool {
    let Some(listed) = listed_containers(run, host) else {
        assert!(!cell.is_off || cell.containers.is_empty());
        return false;
    };
    let told = without_ids(cell.containers.iter().map(|it| &it.name));
    assert_eq!(told, listed, "{host} at {:?}", run.moment().time);
    assert!(!cell.is_off, "{host} answers at {:?}", run.moment().time);
    true
}

/// Whether any manager carries out a change at once.
fn has_leader(run: &Simulation) -> bool {
    let mut copy = run.fork();
    for host in ["m1", "m2", "m3"] {
        copy.type_line(host, "docker network create -d overlay probe");
    }
    copy.run_until(run.moment().time + SECOND / 10);
    let mut networks = copy.swarm().kernel.store.networks();
    networks.any(|it| it.spec.annotations.name == "probe")
}

/// Compares the text of a row with what Docker lists at its time, or just `before` its events.
fn assert_text(row: &TimetableRow, run: &Simulation, before: &Simulation) {
    let text = row.text.as_str();
    let words: Vec<&str> = text
        .split([' ', ',', ';'])
        .map(|it| it.trim_end_matches('*'))
        .collect();
    let node_state = |name: &str| {
        let mut nodes = run.swarm().kernel.store.nodes();
        nodes
            .find(|it| it.hostname() == name)
            .map(|it| it.status.state.as_str())
    };
    let container_count = |run: &Simulation, task: &str| -> Option<usize> {
        let nodes = run.swarm().kernel.store.nodes();
        let lists: Option<Vec<_>> = nodes
            .map(|it| listed_containers(run, it.hostname()))
            .collect();
        Some(lists?.concat().iter().filter(|it| *it == task).count())
    };

    match words[..] {
        [node, "is", "marked", "as", "down"] => {
            assert_eq!(node_state(node), Some("down"), "{text}");
        }
        [node, "is", "Ready", "again"] => assert_eq!(node_state(node), Some("ready"), "{text}"),
        [node, "loses", "power"] => assert_eq!(listed_containers(run, node), None, "{text}"),
        [task, "starts", "on", host, ..] | [task, "starts", "with", _, "on", host, ..] => {
            let listed = listed_containers(run, host);
            assert!(
                listed.is_none_or(|it| it.iter().any(|name| name == task)),
                "{text}"
            );
        }
        [task, "stops" | "fails:" | "exits", ..] if run.swarm().kernel.store.node_count() >= 4 => {
            if let (Some(now), Some(earlier)) =
                (container_count(run, task), container_count(before, task))
            {
                assert!(now <= earlier, "{text}");
            }
        }
        ["the", "quorum", "is", "lost:", ..] | ["the", "swarm", "has", "no", "leader"] => {
            assert!(!has_leader(run), "{text}");
        }
        [_, "becomes", "the", "leader"] => assert!(has_leader(run), "{text}"),
        _ => {}
    }
}

/// Plays the replay from row to row. Returns the number of cells that Docker has confirmed.
fn assert_timetable(experiment: &Experiment, shown: &ShownRun) -> usize {
    let (scenario, mut options) = experiment.replay(VARIANT, shown.seed).unwrap();
    options.forget_past = false;
    let mut run = Simulation::start(&scenario, &options).unwrap();

    // A cell holds until a later row changes it.
    let mut cells = BTreeMap::new();
    let mut counts = BTreeMap::new();
    let mut confirmed_count = 0;
    for rows in shown.timetable.rows.chunk_by(|a, b| a.at_ns == b.at_ns) {
        let at = rows[0].at_ns;
        run.run_until(SimTime(at.0.saturating_sub(1)).max(run.moment().time));
        let before = run.fork();
        run.run_until(at);

        for row in rows {
            cells.extend(row.nodes.iter());
            counts.extend(row.services.iter());
            if matches!(row.kind, TimetableRowKind::Step | TimetableRowKind::Effect) {
                assert_text(row, &run, &before);
            }
        }
        confirmed_count += cells
            .iter()
            .filter(|(host, cell)| assert_cell(&run, host, cell))
            .count();
        for service in uptime::of(&run) {
            if let (Some(count), Some(point)) =
                (counts.get(&service.service), service.series.last())
            {
                assert_eq!(
                    (count.available, count.desired),
                    (point.available, point.desired),
                    "{at:?}"
                );
            }
        }
    }
    confirmed_count
}

/// Returns whether a sentence is true of a run, if it is one that the run's outcome can confirm.
fn holds(sentence: &str, outcome: &Outcome) -> Option<bool> {
    let words: Vec<&str> = sentence.split(' ').collect();
    let uptime = |name: &str| outcome.verdict.uptime.iter().find(|it| it.service == name);
    let has_finding = |kind: &str| {
        outcome
            .verdict
            .findings
            .iter()
            .any(|it| it.kind.as_str() == kind)
    };

    Some(match words[..] {
        [service, "stays", "up", ..] => {
            let uptime = uptime(service)?;
            uptime.outages.is_empty() && uptime.startup_ns.is_some() && !uptime.has_delayed_start
        }
        [_, "is", "down", "for", "the", "last", ..] => return None,
        // Of a service that is removed, the answer has only the longest outage.
        [service, "is", "down", "for", ..] if uptime(service)?.series.last()?.desired > 0 => {
            matches!(&uptime(service)?.outages[..], [only] if only.until_ns.is_some())
        }
        ["The", "quorum", "is", "kept", ..] => !has_finding("quorum"),
        ["The", "update", "of", _, "is", "stuck", ..] => has_finding("update-stuck"),
        ["No", "requests", "fail", ..] => outcome.traffic[0].counts.failed() == 0,
        _ if sentence.contains(" requests fail") => outcome.traffic[0].counts.failed() > 0,
        _ => return None,
    })
}

fn stated_count(sentence: &str) -> usize {
    match sentence.split(' ').collect::<Vec<_>>()[..] {
        [.., "in", count, "of", _, "runs"] => count.parse().unwrap(),
        _ => SEED_COUNT.into(),
    }
}

proptest! {
    #![proptest_config(crate::premise::cases(100))]

    #[test]
    fn a_report_agrees_with_its_replays(drawn in runs()) {
        let scenario = drawn.scenario(u64::MAX);
        let experiment = Experiment::of(&scenario, &RunOptions::default()).unwrap().seeds(SEED_COUNT);
        let result = experiment.run();
        let variant = &result.variants[0];

        let confirmed_count = assert_timetable(&experiment, variant.shown_run.as_ref().unwrap());

        let replays: Vec<Outcome> = (0..SEED_COUNT.into()).map(|round: u64| {
            let (replay, options) = experiment.replay(VARIANT, Some(scenario.seed + round)).unwrap();
            Outcome::of_run(&replay, &options).unwrap()
        }).collect();
        let mut has_checked_count = false;
        for sentence in variant.answer.to_string().split(". ") {
            let truths: Option<Vec<bool>> = replays.iter().map(|it| holds(sentence, it)).collect();
            if let Some(truths) = truths {
                let count = truths.into_iter().filter(|&it| it).count();
                prop_assert_eq!(stated_count(sentence), count, "{}", sentence);
                has_checked_count |= count < replays.len();
            }
        }
        assert_premise!(confirmed_count > 0 && has_checked_count);
    }
}
