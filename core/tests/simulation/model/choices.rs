//! Choices: a list decides ties, delays and races, and a result names the races that it hangs on.

use expect_test::expect;
use swarmlab_core::internal::chance::{ChoiceKind, Race};
use swarmlab_core::lab::Outcome;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::Played;

const REPLICAS: &str = "docker service ls --format '{{.Replicas}}'";

fn races(played: &Played) -> Vec<String> {
    let races = played.verdict.races.iter();
    races.map(|it| format!("{} {}", it.choice, it.is)).collect()
}

/// An update to a command that fails at once.
fn bad_update(order: &str, more: &str) -> Played {
    Played::of(&format!(
        "cluster: {{managers: 1, workers: 2}}
steps:
- {{at: 1s, run: docker service create -d --name web --update-order {order} --restart-max-attempts 1 alpine sleep 1d}}
- {{at: 20s, run: docker service update -d --args false web}}
{more}"
    ))
}

#[test]
fn a_process_that_exits_at_once_takes_a_start_first_service_down() {
    let usual = bad_update("start-first", "");
    assert_eq!(usual.prints(REPLICAS), "0/1");
    assert_eq!(races(&usual), ["instant-exit seen-running"]);
    let why = usual.session.explain("web.1").expect("a task");
    assert!(why.to_string().contains("The race `instant-exit`"));

    let other = bad_update(
        "start-first",
        "choices: [{choice: instant-exit, of: web, is: missed}]",
    );
    assert_eq!(other.prints(REPLICAS), "1/1");
    assert_eq!(races(&other), ["instant-exit missed"]);
    assert!(other.verdict.unfollowed.is_empty());
}

#[test]
fn a_race_that_decides_nothing_is_not_mentioned() {
    let played = bad_update("stop-first", "");
    assert_eq!(played.prints(REPLICAS), "0/1");
    assert_eq!(races(&played), [""; 0]);
}

#[test]
fn seeds_give_a_race_its_real_odds() {
    let is_lost = |seed: &u32| {
        bad_update("start-first", &format!("ties: seeded\nseed: {seed}")).prints(REPLICAS) == "0/1"
    };
    // 56 of 95 real tasks; this is three standard deviations to each side.
    let lost = (1..=100).filter(is_lost).count();
    assert!((44..=74).contains(&lost), "{lost}");
}

#[test]
fn an_update_can_take_one_more_slot_after_a_failure() {
    let new_tasks = |parallelism: u32, choices: &str| {
        let played = Played::of(&format!(
            "cluster: {{managers: 1, workers: 3}}
images: {{'web:2': {{missing: true}}}}
steps:
- {{at: 1s, run: docker service create -d --name web --replicas 5 --update-parallelism {parallelism}
    --update-order start-first --restart-condition none web:1}}
- {{at: 20s, run: docker service update -d --no-resolve-image --image web:2 web}}
choices: [{choices}]"
        ));
        let images = played.prints("docker service ps web --format '{{.Image}}'");
        images.matches("web:2").count()
    };
    assert_eq!(new_tasks(1, ""), 1);
    assert_eq!(new_tasks(1, "{choice: next-slot, is: goes-on}"), 2);
    assert_eq!(new_tasks(2, ""), 3);
    assert_eq!(new_tasks(2, "{choice: next-slot, is: stops}"), 2);
}

#[test]
fn a_tolerated_failure_races_with_one_that_stops_the_update_at_the_same_moment() {
    let new_tasks = |choices: &str| {
        let played = Played::of(&format!(
            "cluster: {{managers: 1, workers: 3}}
images: {{'web:2': {{missing: true}}}}
steps:
- {{at: 1s, run: docker service create -d --name web --replicas 6 --update-parallelism 2
    --update-max-failure-ratio 0.25 --update-order start-first --restart-condition none web:1}}
- {{at: 20s, run: docker service update -d --no-resolve-image --image web:2 web}}
choices: [{choices}]"
        ));
        let images = played.prints("docker service ps web --format '{{.Image}}'");
        images.matches("web:2").count()
    };
    assert_eq!(new_tasks(""), 2);
    assert_eq!(new_tasks("{choice: next-slot, is: goes-on}"), 4);
}

#[test]
fn a_joining_node_rejects_its_first_global_task_with_a_reservation() {
    let on_new_node = |flags: &str, choices: &str| {
        let played = Played::of(&format!(
            "cluster: {{managers: 1, nodes: [{{name: fresh, role: worker, joined: false}}]}}
steps:
- {{at: 1s, run: docker service create -d --name agent --mode global --restart-condition none {flags} nginx}}
- {{at: 20s, on: fresh, run: 'docker swarm join --token {{token:worker}} manager1:2377'}}
choices: [{choices}]"
        ));
        let line =
            "docker service ps agent -f node=fresh --format '{{.CurrentState}}' | cut -d' ' -f1";
        (played.prints(line), races(&played).join(", "))
    };
    let reserve = "--reserve-memory 64M";
    assert_eq!(on_new_node("", ""), ("Running".into(), String::new()));
    assert_eq!(
        on_new_node(reserve, ""),
        ("Rejected".into(), "joining-node rejected".into())
    );
    assert_eq!(
        on_new_node(reserve, "{choice: joining-node, is: accepted}").0,
        "Running"
    );
}

#[test]
fn a_stopping_engine_can_leave_a_container_on_any_network_but_the_default_bridge() {
    for (flags, replicas) in [("--network host", "0/1"), ("", "1/1")] {
        let played = Played::of(&format!(
            "cluster: {{managers: 1, workers: 1}}
steps:
- {{at: 2s, run: docker service create -d --name web {flags} --constraint node.role==worker
    --restart-condition on-failure nginx}}
- {{at: 20s, on: worker1, run: reboot}}
choices: [{{choice: engine-stop, is: left}}]"
        ));
        assert_eq!(played.prints(REPLICAS), replicas, "{flags}");
    }
}

#[test]
fn a_container_that_a_stopping_engine_leaves_is_not_restarted_on_failure() {
    let played = |choices: &str| {
        Played::of(&format!(
            "cluster: {{managers: 1, workers: 1}}
steps:
- {{at: 1s, run: docker network create -d overlay back}}
- {{at: 2s, run: docker service create -d --name web --network back --constraint node.role==worker
    --restart-condition on-failure nginx}}
- {{at: 20s, stop_engine: worker1}}
- {{at: 22s, recover: worker1}}
choices: [{choices}]"
        ))
    };
    let usual = played("");
    assert_eq!(usual.prints(REPLICAS), "1/1");
    assert_eq!(races(&usual), ["engine-stop removed"]);
    assert_eq!(
        played("{choice: engine-stop, is: left}").prints(REPLICAS),
        "0/1"
    );
}

/// The replicas of a service with `on-failure` after its only node has run `line`.
fn after_engine_stop(line: &str, more: &str) -> String {
    let played = Played::of(&format!(
        "cluster: {{managers: 1, workers: 0}}
steps:
- {{at: 1s, run: docker network create -d overlay back}}
- {{at: 2s, run: docker service create -d --name web --network back --replicas 3
    --restart-condition on-failure nginx}}
- {{at: 20s, run: {line}}}
{more}"
    ));
    played.prints(REPLICAS)
}

const ENGINE_STOPS: [&str; 2] = ["reboot", "systemctl restart docker"];

#[test]
fn a_stop_of_an_engine_leaves_all_containers_or_none() {
    for line in ENGINE_STOPS {
        assert_eq!(after_engine_stop(line, ""), "3/3", "{line}");

        let mut endings: Vec<String> = (0..20)
            .map(|seed| after_engine_stop(line, &format!("ties: realistic\nseed: {seed}")))
            .collect();
        endings.sort_unstable();
        endings.dedup();
        assert_eq!(endings, ["0/3", "3/3"], "{line}");
    }
}

#[test]
fn a_listed_choice_decides_the_stop_of_an_engine_for_one_task() {
    let choices = "choices: [{choice: engine-stop, of: web.2, is: left}]";
    for line in ENGINE_STOPS {
        assert_eq!(after_engine_stop(line, choices), "2/3", "{line}");
    }
}

#[test]
fn an_engine_that_waits_for_a_slow_container_removes_them_all() {
    for seed in 0..10 {
        let slow = format!("images: {{nginx: {{stop: 3s}}}}\nties: realistic\nseed: {seed}");
        assert_eq!(after_engine_stop("reboot", &slow), "3/3", "seed {seed}");
    }
}

#[test]
fn a_joining_node_rejects_a_task_that_only_its_hostname_rules_out() {
    let played = Played::of(
        "cluster: {managers: 1, nodes: [{name: fresh, role: worker, joined: false}]}
steps:
- {at: 1s, run: docker service create -d --name agent --mode global --constraint node.hostname!=fresh nginx}
- {at: 20s, on: fresh, run: 'docker swarm join --token {token:worker} manager1:2377'}",
    );
    let tasks = played.prints(
        "docker service ps agent --no-trunc --format '{{.Node}} {{.DesiredState}} {{.Error}}'",
    );
    assert_eq!(
        tasks,
        "fresh Shutdown \"assigned node no longer meets constraints\"\nmanager1 Running"
    );
}

#[test]
fn a_task_on_an_engine_that_has_just_started_can_wait_for_its_network() {
    let played = |choices: &str| {
        Played::of(&format!(
            "cluster: {{managers: 1, workers: 1}}
steps:
- {{at: 1s, run: docker service create -d --name web --mode global -p 80:80 nginx}}
- {{at: 20s, stop_engine: worker1}}
- {{at: 22s, recover: worker1}}
choices: [{choices}]
until: 50s"
        ))
    };
    let (usual, other) = (played(""), played("{choice: gossip-sync, is: timed-out}"));
    assert_eq!(
        (usual.prints(REPLICAS), races(&usual).len()),
        ("2/2".into(), 0)
    );
    assert_eq!(other.prints(REPLICAS), "1/2");
    assert_eq!(races(&other), ["gossip-sync timed-out"]);
}

/// Recorded on Docker 28.5.2: after a partition of a minute, two managers had no leader 45 s later.
#[test]
fn managers_reconnect_at_the_next_retransmission() {
    for seed in 1..=5 {
        let played = Played::of(&format!(
            "cluster: {{managers: 2}}
seed: {seed}
steps:
- {{run: docker service create -d --name web --mode global nginx}}
- {{at: 31s, partition: manager1}}
- {{at: 55s, heal: network}}
choices: [{{choice: loss-noticed, is: earliest}}]
until: 5m"
        ));
        assert_eq!(
            played.prints("docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'"),
            "manager1 Leader\nmanager2 Reachable"
        );
        let replaced = "docker service ps web -f desired-state=shutdown --format '{{.Node}}'";
        assert_eq!(played.prints(replaced), "manager2");
    }
}

/// Recorded on Docker 28.5.2: the entry stays in the log of the leader, and commits when that leads again.
#[test]
fn a_node_that_a_leader_without_a_majority_gave_up_is_down_after_the_election() {
    let played = Played::of(
        "cluster: {managers: 2, workers: 1}
steps: [{at: 10s, crash: worker1}, {at: 17s, crash: manager2}, {at: 100s, recover: manager2}]
choices:
- {choice: loss-noticed, of: worker1, is: earliest}
- {choice: election-timeout, is: latest}
- {choice: election-timeout, of: manager1, is: 11s}
- {choice: redial, is: earliest}
until: 125s",
    );
    let status = played
        .prints("docker node inspect worker1 --format '{{.Status.State}} {{.Status.Message}}'");
    assert_eq!(status, "down heartbeat failure");
}

#[test]
fn a_list_breaks_ties_and_cannot_overrule_the_scheduler() {
    let played = Played::of(
        "cluster: {managers: 1, workers: 3}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 2 --constraint node.role==worker nginx}
- {at: 9s, run: docker service create -d --name db --constraint node.role==worker redis}
choices:
- {choice: node, of: web.1, is: worker3}
- {choice: node, of: web.2, is: worker2}
- {choice: node, of: db, is: worker3}
- {choice: node, of: wbe, is: worker1}
- {choice: loss-noticed, is: latest}",
    );
    let placed = played.prints("docker service ps web db --format '{{.Name}} {{.Node}}'");
    assert_eq!(placed, "db.1 worker1\nweb.1 worker3\nweb.2 worker2");
    expect![[r#"
        line 8: `{choice: node, of: db, is: worker3}` is not followed: at 9.050s, the scheduler chose `worker1`
        line 9: `{choice: node, of: wbe, is: worker1}` is not followed: the run has no such choice
        line 10: `{choice: loss-noticed, is: latest}` is not followed: the run has no such choice"#]].assert_eq(&played.verdict.unfollowed.join("\n"));
}

#[test]
fn a_list_says_when_a_loss_is_noticed() {
    let state_at = |noticed: &str, until: &str| {
        let played = Played::of(&format!(
            "cluster: {{managers: 1, workers: 1}}
steps: [{{at: 10s, crash: worker1}}]
choices: [{{choice: loss-noticed, of: worker1, is: {noticed}}}]
until: {until}"
        ));
        played.prints("docker node inspect worker1 --format '{{.Status.State}}'")
    };
    assert_eq!(state_at("earliest", "20s"), "down");
    assert_eq!(state_at("latest", "24s"), "ready");
    assert_eq!(state_at("13s", "21s"), "ready");
    assert_eq!(state_at("13s", "23s"), "down");
}

#[test]
fn a_list_decides_an_election() {
    for winner in ["manager2", "manager3"] {
        let played = Played::of(&format!(
            "cluster: {{managers: 3}}
steps: [{{at: 10s, crash: manager1}}, {{at: 60s, recover: manager1}}]
choices:
- {{choice: election-timeout, is: latest}}
- {{choice: election-timeout, of: {winner}, is: 11s}}"
        ));
        let leader = "docker node ls --format '{{.ManagerStatus}} {{.Hostname}}' | grep Leader";
        assert_eq!(played.prints(leader), format!("Leader {winner}"));
    }
}

#[test]
fn nodes_are_back_within_three_seconds_after_the_leader_is_demoted() {
    for seed in 1..=30 {
        let played = Played::of(&format!(
            "seed: {seed}
ties: seeded
cluster: {{managers: 3, workers: 2}}
steps:
- {{at: 10s, on: manager2, run: docker node demote manager1}}
expect:
- {{at: 13s, on: manager2, output_of: \"docker node ls --format '{{{{.Status}}}}'\", lacks: Unknown}}"
        ));
        assert_eq!(played.verdict.failed, [""; 0], "seed {seed}");
    }
}

#[test]
fn a_manager_that_left_looks_reachable_once_its_machine_is_a_manager_again() {
    let played = Played::of(
        "cluster: {managers: 3}
steps:
- {at: 10s, on: manager3, run: docker swarm leave --force}
- {at: 40s, on: manager3, run: 'docker swarm join --token {token:manager} manager1:2377'}
until: 55s",
    );
    let managers = played
        .prints("docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}' | grep 3");
    assert_eq!(
        managers,
        "manager3 Down Reachable\nmanager3 Ready Reachable"
    );
}

#[test]
fn mistakes_in_a_list_say_what_would_be_right() {
    let text = "cluster: {managers: 1, workers: 1}
choices:
- {choice: instant-exti, is: missed}
- {choice: instant-exit, is: seen}
- {choice: loss-noticed, of: worker9, is: soon}
- {choice: slot-order, is: web.1}
- {choice: service-order, of: web, nth: 0, order: [web]}
";
    let mistakes = ParsedScenario::parse(text).expect_err("mistakes");
    let rendered = mistakes.render(text, "test.yaml", false);
    let heads: Vec<&str> = rendered
        .lines()
        .filter(|it| it.contains("error[") || it.contains("help"))
        .collect();
    expect![[r#"
        test.yaml:3:12: error[E0006]: there is no choice `instant-exti`
          = help: did you mean `instant-exit`?
        test.yaml:4:30: error[E0007]: `instant-exit` needs `is: seen-running` or `is: missed`
        test.yaml:5:30: error[E0013]: there is no node `worker9`
          = help: did you mean `worker1`?
        test.yaml:5:43: error[E0007]: `loss-noticed` needs `is` with a duration, `earliest` or `latest`
        test.yaml:6:28: error[E0007]: `slot-order` needs `order` with a list of names
        test.yaml:7:27: error[E0007]: `service-order` is about the whole swarm, so it has no `of`
        test.yaml:7:41: error[E0007]: `nth` counts from 1"#]].assert_eq(&heads.join("\n"));
}

/// Scenarios that together come to every kind of choice. Their `choices`, if any, are the last line.
const OF_EVERY_KIND: [&str; 12] = [
    crate::network::joins::DRAIN,
    "cluster: {managers: [{availability: drain}], workers: 2}
steps: [{at: 1s, run: docker service create -d --name web nginx}, {at: 20s, freeze: manager1}, {at: 80s, thaw: manager1}]",
    "cluster: {managers: 1}
steps: [{at: 1s, run: docker service create -d --name web nginx}, {at: 20s, freeze: manager1}, {at: 80s, thaw: manager1}]",
    "cluster: {managers: 1, workers: 2}
steps:
- {at: 1s, run: docker service create -d --name web --update-order start-first --restart-max-attempts 1 alpine sleep 1d}
- {at: 20s, run: docker service update -d --args false web}",
    "cluster: {managers: 1, workers: 3}
images: {'web:2': {missing: true}}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 5 --update-order start-first --restart-condition none web:1}
- {at: 1s, run: docker service create -d --name api --replicas 6 --update-parallelism 2 --update-order start-first --restart-max-attempts 1 web:1}
- {at: 20s, run: docker service update -d --no-resolve-image --image web:2 web}
- {at: 20s, run: docker service update -d --no-resolve-image --image web:2 api}",
    "cluster: {managers: 1, nodes: [{name: fresh, role: worker, joined: false}]}
steps:
- {at: 1s, run: docker service create -d --name '1' --mode global --restart-condition none --reserve-memory 64M nginx}
- {at: 20s, on: fresh, run: 'docker swarm join --token {token:worker} manager1:2377'}",
    "cluster: {managers: 1, workers: 1}
steps:
- {at: 1s, run: docker network create -d overlay back}
- {at: 2s, run: docker service create -d --name web --network back --constraint node.role==worker --restart-condition on-failure nginx}
- {at: 20s, stop_engine: worker1}
- {at: 22s, recover: worker1}",
    "cluster: {managers: 1, workers: 1}
steps:
- {at: 1s, run: docker service create -d --name web --mode global -p 80:80 nginx}
- {at: 20s, stop_engine: worker1}
- {at: 22s, recover: worker1}
choices: [{choice: gossip-sync, of: web.worker1, is: timed-out}]",
    "cluster: {managers: 1, workers: 2}
until: 30s
steps:
- {at: 1s, run: docker network create -d overlay n}
- {at: 2s, run: docker service create -d --name one --mode global --reserve-cpu 3 nginx}
- {at: 9s, run: docker service create -d --name two --mode global --reserve-cpu 3 --network n nginx}",
    "cluster: {managers: 2, workers: 2}
images: {'migrate:1': {exits: {after: 1m}}}
until: 190s
steps:
- {at: 10s, stop_engine: manager2}
- {at: 70s, recover: manager2}
- {at: 3m, run: docker service create -d --name migrate --mode replicated-job --replicas 2 migrate:1}
choices: [{choice: election-timeout, is: latest}, {choice: election-timeout, of: manager1, is: 11s}]",
    "cluster: {managers: 3, workers: [{name: a, labels: {zone: a}}, {name: b, labels: {zone: b}}]}
images: {flaky: {crashes: {probability: 0.3, after: 2s}}}
files: {s.yml: 'services: {a: {image: flaky, deploy: {replicas: 3, placement: {preferences: [spread: node.labels.zone]}}}, b: {image: nginx}}'}
steps:
- {at: 1s, run: docker stack deploy -d -c s.yml s}
- {at: 20s, crash: a}
- {at: 60s, on: manager2, run: docker node demote manager1}
choices: [{choice: node, of: s_a.1, is: b}]",
    "cluster: {managers: 3, workers: 3}
steps:
- {at: 10s, crash: manager1}
- {at: 10s, crash: worker1}
- {at: 60s, recover: manager1}
- {at: 90s, partition: manager2}
- {at: 150s, heal: network}",
];

fn outcome(text: &str) -> Outcome {
    let parsed = ParsedScenario::parse(text);
    let (scenario, _) = parsed.unwrap_or_else(|it| panic!("{}", it.render(text, "a.yaml", false)));
    Outcome::of_run(&scenario, &RunOptions::default()).expect("a run")
}

#[test]
fn the_printed_entry_of_each_kind_of_choice_is_accepted_and_followed() {
    let mut missing = ChoiceKind::ALL.to_vec();
    for text in OF_EVERY_KIND {
        let (scenario, _) = ParsedScenario::parse(text).expect("a scenario");
        let mut options = RunOptions::default();
        options.notes_choices = true;
        let mut run = Simulation::start(&scenario, &options).expect("a swarm");
        run.run_to_end();
        let made = run.choices_made().iter().map(|it| &it.choice);
        missing.retain(|kind| made.clone().all(|it| it.kind != *kind));
        let entries: Vec<String> = made.map(|it| format!("\n- {it}")).collect();
        let rest = text.split("\nchoices:").next().unwrap_or_default();
        let again = outcome(&format!("{rest}\nchoices:{}", entries.concat()));
        assert_eq!(again.verdict.unfollowed, [""; 0], "{text}");
        assert_eq!(again.fingerprint, outcome(text).fingerprint, "{text}");
    }
    assert_eq!(missing, []);
}

/// Does to a scenario what the advice about a race says, as a user would.
fn with_advice(text: &str, advice: &str) -> String {
    let (_, advice) = advice.split_once("to play that, ").expect("advice");
    match advice.split('`').collect::<Vec<_>>()[..] {
        ["add ", key, " to the scenario"] => format!("{text}\n{key}"),
        ["add ", entry, " to the scenario's ", "choices", ""] => {
            format!("{}, {entry}]", text.strip_suffix(']').expect("a list"))
        }
        ["replace ", old, " with ", new, " in the scenario"] => text.replace(old, new),
        _ => panic!("{advice}"),
    }
}

#[test]
fn the_advice_about_each_race_plays_its_other_outcome_and_then_the_first_again() {
    // The order of a failure never counts as deciding, so no report has advice about it.
    let mut missing: Vec<&str> = Race::ALL.iter().map(|it| it.kind.as_str()).collect();
    missing.retain(|it| *it != ChoiceKind::FailureOrder.as_str());
    for text in OF_EVERY_KIND {
        for race in outcome(text).verdict.races {
            missing.retain(|it| *it != race.choice);
            let text = with_advice(text, &race.otherwise);
            let verdict = outcome(&text).verdict;
            assert_eq!(verdict.unfollowed, [""; 0], "{text}");
            let mut races = verdict.races.into_iter();
            let same = races.find(|it| (&it.choice, &it.service) == (&race.choice, &race.service));
            // A race that only delays a task is mentioned only if it does.
            let Some(other) = same else { continue };
            assert_ne!(other.is, race.is, "{text}");
            let back = outcome(&with_advice(&text, &other.otherwise)).verdict.races;
            assert!(back.iter().any(|it| it.what == race.what), "{text}");
        }
    }
    assert_eq!(missing, [""; 0]);
}
