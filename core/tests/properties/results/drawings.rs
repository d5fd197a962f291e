//! Each vote, verdict and flight that the playground draws has happened in the run, and each placement and election has
//! its drawing. The drawings come from the log of causes. They are compared with the trace, and with the state of the
//! Raft members and of the store in a replay.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use proptest::collection::vec;
use proptest::prelude::*;
use swarmlab_core::internal::context::{RaftStep, RecordKind};
use swarmlab_core::internal::ids::{NodeId, TaskId};
use swarmlab_core::internal::model::{Availability, NodeState, TaskState};
use swarmlab_core::internal::raft::{Member, MemberId, Role};
use swarmlab_core::internal::store::{Change, Delta};
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::internal::view::mechanism::{ControlLoop, HeartbeatState, ReplicaSlotState};
use swarmlab_core::internal::view::narration::{
    Narration, NarratorStop, StopScene, WireMessageKind as Kind, narration,
};
use swarmlab_core::internal::view::reasons;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::cases;

const STEPS: [&str; 13] = [
    "crash: NODE",
    "crash: manager1",
    "recover: NODE",
    "recover: manager1",
    "partition: NODE",
    "freeze: NODE",
    "thaw: NODE",
    "heal: network",
    "slow: 'manager1, worker1, 300ms'",
    "on: MANAGER, run: docker node update --availability drain NODE",
    "on: MANAGER, run: docker node promote NODE",
    "on: MANAGER, run: docker service scale -d web=6",
    "on: MANAGER, run: docker service update -d --force web",
];

fn beginning(managers: usize, seed: u32) -> String {
    format!(
        "cluster: {{managers: {managers}, workers: 2}}\nseed: {seed}\nsteps:\n\
         - {{at: 1s, run: docker service create -d --name web --replicas 3 --constraint node.hostname!=worker2 app}}\n"
    )
}

prop_compose! {
    fn scenario()(
        managers in 1..6_usize,
        seed in any::<u32>(),
        steps in vec((0..STEPS.len(), 0..7_usize, 1..30_u64), 1..9),
    ) -> String {
        let mut text = beginning(managers, seed);
        let mut names: Vec<String> = (1..=managers).map(|it| format!("manager{it}")).collect();
        names.extend(["worker1", "worker2"].map(String::from));
        let mut at = 3;
        for (step, node, seconds) in steps {
            at += seconds;
            let step = STEPS[step].replace("NODE", &names[node % names.len()]).replace("MANAGER", &names[managers - 1]);
            let _ = writeln!(text, "- {{at: {at}s, {step}}}");
        }
        text
    }
}

fn member(run: &Simulation, node: u32) -> (MemberId, &Member) {
    let raft = &run.swarm().kernel.raft;
    let id = raft.member_on(NodeId(node)).expect("the node is a manager");
    (id, &raft.seat_of(id).expect("a member has a seat").member)
}

/// Asserts that the trace and the drawings have the same placements and campaigns, and that each victory has its stops.
fn assert_complete(run: &Simulation, drawn: &Narration) {
    let (mut placements, mut campaigns) = (BTreeSet::new(), BTreeSet::new());
    let stop_at = |at| {
        drawn
            .stops
            .iter()
            .find(|it| (it.from_ns..=it.at_ns).contains(&at))
    };
    for record in run.records() {
        match &record.what {
            RecordKind::Change(Change::Task(Delta::Updated { old, new }))
                if old.node_id != new.node_id =>
            {
                placements.insert((record.at, Some(new.id.0), new.node_id.expect("a node").0));
            }
            RecordKind::Raft {
                node,
                step: RaftStep::Campaigns,
                ..
            } => {
                campaigns.insert((record.at, node.0));
            }
            RecordKind::Raft {
                node,
                step: RaftStep::Leads,
                ..
            } => {
                let is_deposed = run.records().iter().any(|it| {
                    it.at == record.at && matches!(it.what, RecordKind::Raft { node: own, step: RaftStep::StepsDown, .. } if own == *node)
                });
                // A single manager leads without a campaign, and no picture has a leader that is deposed at the same moment.
                if let Some(&(asked_at, _)) = campaigns.iter().rfind(|it| it.1 == node.0)
                    && !is_deposed
                {
                    let during = drawn
                        .stops
                        .iter()
                        .filter(|it| asked_at <= it.at_ns && it.from_ns <= record.at);
                    let scenes: BTreeSet<_> = during.filter_map(|it| it.scene).collect();
                    let expected = [StopScene::Campaign, StopScene::Votes, StopScene::Victory];
                    assert!(
                        scenes.is_superset(&expected.into()),
                        "{scenes:?} at {}",
                        record.at
                    );
                    let tally = &stop_at(record.at).expect("a stop").tallies[0];
                    assert_eq!(tally.candidate, node.0);
                    assert!(2 * tally.voters.len() > tally.manager_count);
                }
            }
            _ => {}
        }
    }
    let of_kind = |kind| drawn.messages.iter().filter(move |it| it.kind == kind);
    assert_eq!(
        placements,
        of_kind(Kind::Assignment)
            .map(|it| (it.at_ns, it.task, it.to))
            .collect()
    );
    assert_eq!(
        campaigns,
        of_kind(Kind::VoteRequest)
            .map(|it| (it.at_ns, it.from))
            .collect()
    );
    // No task of these scenarios is in a restart loop.
    for (at, ..) in placements {
        assert!(
            stop_at(at).is_some_and(
                |it| it.explained_task.is_some() || it.scene == Some(StopScene::Victory)
            ),
            "no stop at {at}"
        );
    }
}

/// Asserts that each sender was in the state that its message implies.
fn assert_sent(mut replay: Simulation, drawn: &Narration) {
    let mut votes = BTreeSet::new();
    for message in &drawn.messages {
        // A voter can move on to a later term while its vote is on the way.
        while replay.next_at().is_some_and(|it| it <= message.at_ns) && replay.step() {
            let seats = replay.swarm().kernel.raft.seats();
            votes.extend(seats.map(|(id, it)| (id, it.member.term, it.member.vote)));
        }
        replay.run_until(message.at_ns);
        let (from, sender) = member(&replay, message.from);
        match message.kind {
            Kind::Assignment => assert_eq!(sender.role, Role::Leader, "{message:?}"),
            Kind::VoteRequest => {
                assert_eq!(sender.role, Role::Candidate, "{message:?}");
                assert!(sender.voters.contains(&member(&replay, message.to).0));
            }
            kind => {
                let (to, candidate) = member(&replay, message.to);
                let has_voted = votes.contains(&(from, candidate.term, Some(to)));
                assert_eq!(has_voted, kind == Kind::Vote, "{message:?}");
            }
        }
    }
}

/// Asserts that the verdicts, slots and heartbeats of a stop agree with the store.
fn assert_pictured(replay: &mut Simulation, stop: &NarratorStop) {
    replay.run_until(stop.at_ns);
    let (swarm, picture) = (replay.swarm(), ControlLoop::of(replay));
    let store = &swarm.kernel.store;
    let task = |id| store.task(TaskId(id)).expect("the task exists");
    if let Some(id) = stop.explained_task {
        let why = reasons::of(replay, TaskId(id)).expect("the stop has verdicts");
        for node in store.nodes() {
            let name = node.hostname();
            let row = why
                .matrix
                .iter()
                .find(|it| it.name == name)
                .expect("a verdict");
            let passes = node.status.state == NodeState::Ready
                && node.spec.availability == Availability::Active
                && name != "worker2";
            // A stop can cover several rounds of the scheduler, between which nodes change.
            if stop.from_ns == stop.at_ns {
                assert_eq!(row.counted_under.is_none(), passes, "{name} in {stop:?}");
            }
            assert_eq!(
                why.node.as_deref() == Some(name),
                task(id).node_id == Some(node.id),
                "{name} in {stop:?}"
            );
        }
    }
    for slot in picture.services.iter().flat_map(|it| &it.slots) {
        let runs = slot
            .task
            .is_some_and(|it| task(it).status.state == TaskState::Running);
        assert_eq!(slot.state == ReplicaSlotState::Running, runs);
    }
    for beat in picture
        .heartbeats
        .iter()
        .filter(|it| it.state != HeartbeatState::Silent)
    {
        let node = NodeId(beat.node);
        assert!(
            swarm.is_up(node) && !swarm.is_frozen(node),
            "{beat:?} in {stop:?}"
        );
    }
}

fn assert_drawn(text: &str) {
    let (scenario, _) = ParsedScenario::parse(text).expect("a valid file");
    let mut replay =
        Simulation::start(&scenario, &RunOptions::default()).expect("a valid scenario");
    let mut run = replay.fork();
    run.run_until(SimTime::from_secs(330));
    let drawn = narration(&run);
    assert_complete(&run, &drawn);
    assert_sent(replay.fork(), &drawn);
    assert!(drawn.stops.is_sorted_by(|a, b| a.at_ns < b.from_ns));
    for stop in &drawn.stops {
        assert_pictured(&mut replay, stop);
        let headline = stop.headline.to_string();
        assert!(headline.split(' ').count() <= 18, "{headline}");
    }
}

proptest! {
    #![proptest_config(cases(200))]

    #[test]
    fn the_picture_draws_what_the_managers_did(text in scenario()) {
        assert_drawn(&text);
    }
}

#[test]
fn the_votes_for_a_leader_that_is_deposed_at_once_are_drawn() {
    let steps = "- {at: 4s, partition: manager4}
- {at: 16s, slow: 'manager1, worker1, 300ms'}
- {at: 66s, heal: network}";
    assert_drawn(&(beginning(5, 1_269_137_737) + steps));
}

#[test]
fn a_task_that_waited_for_a_leader_flies_at_the_victory() {
    let steps = "- {at: 4s, partition: manager4}
- {at: 14s, slow: 'manager1, worker1, 300ms'}
- {at: 29s, crash: manager1}
- {at: 55s, heal: network}";
    assert_drawn(&(beginning(5, 3_476_150_636) + steps));
}

#[test]
fn a_placement_over_a_slow_link_has_its_verdicts() {
    let steps = "- {at: 4s, slow: 'manager1, worker1, 300ms'}
- {at: 5s, on: manager2, run: docker node promote worker1}
- {at: 7s, partition: manager2}";
    assert_drawn(&(beginning(2, 14_034_062) + steps));
}

#[test]
fn the_verdicts_know_the_commit_that_has_begun_their_round() {
    let steps = "- {at: 21s, slow: 'manager1, worker1, 300ms'}
- {at: 24s, run: docker service scale -d web=6}
- {at: 31s, run: docker node promote worker1}
- {at: 33s, run: docker service update -d --force web}
- {at: 36s, crash: manager1}
- {at: 41s, recover: manager1}";
    assert_drawn(&(beginning(1, 492_839_990) + steps));
}
