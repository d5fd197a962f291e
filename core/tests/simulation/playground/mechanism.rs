//! What the playground is told about updates, the quorum, requests, volumes, memory and images.

use std::fmt::Write as _;

use expect_test::{Expect, expect};
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::view::mechanism::{self, Mechanism};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;

/// Types lines, and describes the mechanism after each. Further keys can follow the `cluster`.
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
            } else if volume.lacks_earlier_data {
                " empty"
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
            1 in back, data on 0 empty, data on 1 left behind
            1 in back, data on 0 empty, data on 1 left behind, solo on 0
        "]],
    );
}

#[test]
fn no_volume_of_a_global_service_lacks_the_data_of_another() {
    let describe = |it: &Mechanism| {
        let lacking = it.volumes.iter().filter(|volume| volume.lacks_earlier_data);
        format!("{} of {}", lacking.count(), it.volumes.len())
    };
    check(
        "{managers: 1, workers: 2}",
        &[
            "docker service create --name log --mode global --mount src=data,dst=/data redis",
            "crash worker1; tick 40s",
        ],
        describe,
        &expect![[r#"
            0 of 3
            0 of 3
        "#]],
    );
}

fn describe_memory(mechanism: &Mechanism) -> String {
    let mut parts = Vec::new();
    for usage in &mechanism.memory {
        for it in &usage.containers {
            let limit = it.limit_bytes.map(|bytes| bytes >> 20);
            let size = it.bytes >> 20;
            parts.push(format!(
                "n{} uses {size} of {limit:?} {:?}",
                usage.node, it.kill
            ));
        }
    }
    for it in &mechanism.reservations {
        let verb = if it.lacks_room { "lacks" } else { "reserves" };
        parts.push(format!("n{} {verb} {}", it.node, it.bytes >> 20));
    }
    format!("[{}]", parts.join(", "))
}

#[test]
fn a_kill_for_memory_is_shown_until_a_successor_takes_its_memory() {
    check(
        "{managers: [{count: 1, memory: 2GiB}]}\nimages: {db: {memory: 1300MiB}, web: {memory: 900MiB}}",
        &[
            "docker service create -d --name web --limit-memory 800M web; tick 4s",
            "docker service update -d --limit-memory 1G web; tick 20s",
            "docker service create -d --name db db; tick 4s",
            "docker service rm web; tick 20s",
        ],
        describe_memory,
        &expect![[r#"
            [n0 uses 900 of Some(800) Some(OverLimit)]
            [n0 uses 900 of Some(1024) None]
            [n0 uses 900 of Some(1024) None, n0 uses 1300 of None Some(NodeFull)]
            [n0 uses 1300 of None None]
        "#]],
    );
}

#[test]
fn a_waiting_task_is_shown_on_the_nodes_that_lack_room_for_it() {
    check(
        "{managers: [{count: 1, availability: drain}], workers: 1}",
        &[
            "docker service create -d --name web --replicas 4 --reserve-memory 3G nginx; tick 5s",
            "docker service scale -d web=2; tick 20s",
        ],
        describe_memory,
        &expect![[r#"
            [n1 reserves 3072, n1 reserves 3072, n1 lacks 3072]
            [n1 reserves 3072, n1 reserves 3072]
        "#]],
    );
}

fn describe_conditions(mechanism: &Mechanism) -> String {
    let mut conditions: Vec<_> = mechanism.conditions.iter().map(|it| it.condition).collect();
    conditions.dedup();
    format!("{conditions:?}")
}

#[test]
fn a_task_waits_for_its_health_check_and_passes_or_fails_it() {
    check(
        "{managers: 1}",
        &[
            "docker service create -d --name good --health-cmd true --health-interval 5s nginx; tick 3s",
            "tick 10s",
            "docker service create -d --name bad --restart-condition none --health-cmd false --health-interval 2s nginx; tick 30s",
        ],
        describe_conditions,
        &expect![[r#"
            [AwaitsHealth]
            []
            [Unhealthy]
        "#]],
    );
}

#[test]
fn without_the_registry_a_node_has_a_digest_and_lacks_its_tag() {
    let describe = |it: &Mechanism| {
        let short = |name: &str| name.split(':').next().unwrap_or(name).to_owned();
        let mut text = describe_conditions(it);
        for image in it.registries.iter().flat_map(|sight| &sight.images) {
            let other = image.other_name.as_deref().map(short);
            let needed = short(&image.needed);
            let _ = write!(text, " {needed} {} {other:?}", image.is_present);
        }
        text
    };
    check(
        "{managers: 1}\nsteps: [{at: 10s, stop_registry: all}]",
        &[
            "docker service create -d --name web shop:1; tick 5s",
            "tick 10s",
            "docker service update -d --image shop:1 web; tick 20s",
        ],
        describe,
        &expect![[r#"
            []
            [] shop@sha256 true None
            [LacksImage] shop false Some("shop@sha256")
        "#]],
    );
}

#[test]
fn a_task_is_a_dead_end_while_the_mesh_sends_it_requests_in_vain() {
    let describe = |it: &Mechanism| {
        let entries: Vec<u32> = it.dead_ends.iter().map(|end| end.entry).collect();
        format!("{entries:?}")
    };
    check(
        "{managers: 1, workers: 1}\nimages: {slow: {warm_up: 10s}}\ntraffic: [{to: 80, rate: 10, until: 2m}]",
        &[
            "docker service create -d --name web --constraint node.role==worker -p 80:80 slow; tick 6s",
            "tick 10s",
            "crash worker1; tick 1s",
            "tick 30s",
        ],
        describe,
        &expect![[r#"
            [0, 1]
            []
            [0]
            []
        "#]],
    );
}
