//! What the playground is told about updates, the quorum, requests and volumes.

use std::fmt::Write as _;

use expect_test::{Expect, expect};
use swarmlab_core::console::Console;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;
use swarmlab_core::view::mechanism::{self, Mechanism};

/// Types lines, and describes the mechanism after each.
fn check(cluster: &str, lines: &[&str], describe: fn(&Mechanism) -> String, expected: &Expect) {
    let (scenario, _) = ParsedScenario::parse(&format!("cluster: {cluster}")).unwrap();
    let mut console = Console::start(scenario, Budget::RUN).unwrap();
    let mut text = String::new();
    for line in lines {
        console.type_line(line);
        let _ = writeln!(text, "{}", describe(&mechanism::of(console.simulation())));
    }
    expected.assert_eq(&text);
}

#[test]
fn an_update_says_which_tasks_are_old_and_what_it_waits_for() {
    let describe = |it: &Mechanism| {
        let Some(update) = it.updates.first() else {
            return "-".to_owned();
        };
        let mut text = format!("{}/{}", update.done, update.slots);
        for task in &update.tasks {
            let age = if task.is_old { "old" } else { "new" };
            let _ = write!(text, " {age}{}", if task.is_in_batch { "*" } else { "" });
        }
        for wait in &update.waits {
            let _ = write!(text, ": {:?} {:?}", wait.kind, wait.task);
        }
        text
    };
    check(
        "{managers: 1}",
        &[
            "docker service create --name web --replicas 2 --update-delay 10s --health-cmd true --health-interval 5s nginx:1",
            "docker service update -d --image nginx:2 web",
            "tick 4s",
            "tick 10s",
            "tick 23s",
            "tick 20s",
        ],
        describe,
        &expect![[r#"
            -
            0/2 old* new* old: Stop Some("web.1")
            0/2 old* new* old: Health Some("web.1")
            1/2 old new old: Delay None
            2/2 old new old new: Monitor None
            -
        "#]],
    );
}

#[test]
fn an_election_is_told_from_a_lost_quorum() {
    let describe = |it: &Mechanism| {
        let quorum = it.quorum.as_ref().unwrap();
        let (state, term) = (quorum.state, quorum.term);
        let mut text = format!(
            "{state:?} {}/{} term {term}:",
            quorum.in_touch, quorum.needed
        );
        for voter in &quorum.voters {
            let timer = if voter.timeout.is_some() {
                "+timer"
            } else {
                ""
            };
            let _ = write!(text, " {:?}{timer}", voter.role);
        }
        text
    };
    check(
        "{managers: 3}",
        &[
            "tick 1s",
            "crash manager1",
            "tick 30s",
            "crash manager2",
            "tick 30s",
        ],
        describe,
        &expect![[r#"
            Held 3/2 term 2: Leader Follower Follower
            Electing 2/2 term 2: Absent Follower+timer Follower+timer
            Held 2/2 term 3: Absent Leader Follower
            Lost 1/2 term 3: Absent Absent Follower+timer
            Lost 1/2 term 4: Absent Absent Candidate+timer
        "#]],
    );
}

#[test]
fn a_request_is_followed_to_its_answer_or_to_where_it_fails() {
    let describe = |it: &Mechanism| {
        let Some(request) = &it.request else {
            return "-".to_owned();
        };
        let table: Vec<&str> = request.backends.iter().map(|it| &*it.name).collect();
        let receiver = request.receiver.as_ref().map_or("-", |it| &it.name);
        let (to, end, refusing) = (&request.to, request.end, it.refusing.len());
        format!("{to} {table:?} {receiver} {end:?}, {refusing} refusing")
    };
    check(
        "{managers: 1, workers: 1}",
        &[
            "docker service create --name web --replicas 2 -p 80:80 nginx",
            "curl manager1",
            "curl manager1",
            "curl manager1:81",
            "curl nowhere",
            "docker service create --name mute -p 82:80 alpine sleep 1d; curl worker1:82",
            "block-data worker1; curl -m 2 manager1",
            "crash worker1; curl -m 2 worker1",
        ],
        describe,
        &expect![[r#"
            -
            manager1:80 ["web.2", "web.1"] web.2 Answered, 0 refusing
            manager1:80 ["web.2", "web.1"] web.1 Answered, 0 refusing
            manager1:81 [] - PortClosed, 0 refusing
            nowhere:80 [] - UnknownName, 0 refusing
            worker1:82 ["mute.1"] mute.1 Refused, 1 refusing
            manager1:80 ["web.2", "web.1"] web.2 Lost, 1 refusing
            worker1:80 [] - NoHost, 1 refusing
        "#]],
    );
}

#[test]
fn a_task_that_moves_leaves_its_data_behind() {
    let describe = |it: &Mechanism| {
        let network = &it.networks[0];
        let mut text = format!("{} in {}", network.members.len(), network.name);
        for volume in &it.volumes {
            let note = if volume.is_left_behind {
                " left behind"
            } else {
                ""
            };
            let _ = write!(text, ", {} on {}{note}", volume.name, volume.node);
        }
        for container in &it.standalones {
            let _ = write!(text, ", {} on {}", container.name, container.node);
        }
        text
    };
    check(
        "{managers: 1, workers: 1}",
        &[
            "docker network create -d overlay back",
            "docker service create --name db --network back --mount src=data,dst=/data --constraint node.role==worker redis",
            "docker service update --constraint-rm node.role==worker --constraint-add node.role==manager db",
            "docker run -d --name solo nginx",
        ],
        describe,
        &expect![[r"
            0 in back
            1 in back, data on 1
            1 in back, data on 0, data on 1 left behind
            1 in back, data on 0, data on 1 left behind, solo on 0
        "]],
    );
}
