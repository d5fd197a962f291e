//! How agents find another manager, and what the searches make of a healthy worker that is marked down.

use std::time::Duration;

use swarmlab_core::internal::check::Kind;
use swarmlab_core::internal::report::verdict::Verdict;
use swarmlab_core::lab::{Lab, Search, SequenceSearch};

use crate::Played;

const STATE: &str = "docker node inspect worker1 --format '{{.Status.State}}'";

/// Two replicas, of which one is on the leader and one on the only worker.
const ON_LEADER_AND_WORKER: &str = "\
cluster:
  managers: [{name: manager1}, {name: manager2, availability: drain}, {name: manager3, availability: drain}]
  workers: [{name: worker1}]
steps: [{at: 1s, run: docker service create -d --name web --replicas 2 nginx}]
";

/// Whether `worker1` is marked down at some time in a run.
fn loses_worker(scenario: &str, seed: u64) -> bool {
    let mut session = Lab::new(scenario).seed(seed).start().expect("a session");
    session.advance(Duration::from_secs(90));
    let mut timeline = session.timeline().into_iter();
    timeline.any(|it| it.text.contains("worker1 is down"))
}

fn lost_follower(choices: &str) -> String {
    format!(
        "cluster: {{managers: 3, workers: 1}}
steps: [{{at: 10s, crash: manager2}}]
choices:
- {{choice: manager, of: worker1, nth: 1, is: manager2}}
{choices}"
    )
}

#[test]
fn a_worker_gives_up_on_a_lost_follower_before_the_leader_gives_up_on_it() {
    for noticed in ["earliest", "10s", "12s", "14s", "latest"] {
        for missed in ["earliest", "latest"] {
            let scenario = lost_follower(&format!(
                "- {{choice: loss-noticed, of: worker1, is: {noticed}}}
- {{choice: leader-missed, of: worker1, is: {missed}}}
- {{choice: reconnect, is: latest}}"
            ));
            assert!(!loses_worker(&scenario, 1), "{scenario}");
        }
    }
}

#[test]
fn a_worker_that_picks_the_lost_follower_again_can_be_too_late() {
    let again = lost_follower(
        "- {choice: manager, of: worker1, nth: 2, is: manager2}
- {choice: loss-noticed, of: worker1, is: earliest}",
    );
    assert!(loses_worker(&again, 1));
}

#[test]
fn stored_times_that_no_heartbeat_explains_are_not_followed() {
    let played = Played::of(&lost_follower(
        "- {choice: loss-noticed, of: worker1, is: 9s}
- {choice: leader-missed, of: worker1, is: 9.9s}",
    ));
    assert_eq!(
        played.verdict.unfollowed,
        [
            "line 6: `{choice: leader-missed, of: worker1, is: 9.9s}` is not followed: at 10.000s, the options were 5s to 5s"
        ]
    );
}

#[test]
fn a_short_heartbeat_period_ends_before_the_timeout_of_the_agent() {
    let scenario = |fault: &str| {
        format!(
            "cluster: {{managers: 3, workers: 1}}
steps: [{{at: 1s, run: docker swarm update --dispatcher-heartbeat 1s}}, {{at: 20s, {fault}: manager2}}]
choices: [{{choice: manager, of: worker1, nth: 1, is: manager2}}]"
        )
    };
    for seed in 1..=5 {
        assert!(loses_worker(&scenario("crash"), seed));
        // An engine that ends closes its connections, so the agent needs no timeout.
        assert!(!loses_worker(&scenario("kill_engine"), seed));
    }
}

#[test]
fn a_list_that_always_names_a_lost_manager_does_not_keep_a_worker_away_for_ever() {
    let played = Played::of(&lost_follower("- {choice: manager, is: manager2}"));
    assert_eq!(played.prints(STATE), "ready");
}

#[test]
fn the_first_session_goes_through_the_join_address_and_its_end_teaches_nothing() {
    let lost_count = |address: &str| {
        let scenario = format!(
            "cluster: {{managers: 3, workers: [{{name: worker1, joined: false}}]}}
steps:
- {{at: 1s, on: worker1, run: 'docker swarm join --token {{token:worker}} {address}:2377'}}
- {{at: 10s, crash: manager2}}"
        );
        (1..=60).filter(|&it| loses_worker(&scenario, it)).count()
    };
    assert_eq!(lost_count("manager1"), 0);
    // A third of the workers pick the lost manager again, and half of those are too late.
    let count = lost_count("manager2");
    assert!((3..=20).contains(&count), "{count}");
}

/// Recorded on Docker 28.5.2: 35 of 49 managers that booted began with another manager.
#[test]
fn a_manager_that_boots_is_ready_through_another_before_raft_has_heard_of_it() {
    let status = |first: &str| {
        Played::of(&format!(
            "cluster: {{managers: 3}}
timing: {{node_boot: 1s}}
steps: [{{at: 10s, crash: manager2}}, {{at: 100s, recover: manager2}}]
choices: [{{choice: manager, of: manager2, is: {first}}}, {{choice: redial, is: 30s}}]
until: 105s"
        ))
        .prints("docker node ls --filter name=manager2 --format '{{.Status}} {{.ManagerStatus}}'")
    };
    assert_eq!(status("manager3"), "Ready Unreachable");
    assert_eq!(status("manager2"), "Down Unreachable");
}

fn power_failures() -> Search {
    Search {
        kinds: vec![Kind::Power],
        ..Search::default()
    }
}

/// The findings about `web`, each with whether it fails.
fn findings(verdict: &Verdict) -> Vec<(&str, bool)> {
    let own = verdict.findings.iter().filter(|it| it.text.contains("web"));
    own.map(|it| (it.id.as_str(), it.fails)).collect()
}

#[test]
fn an_outage_that_needs_a_slow_worker_is_a_warning() {
    let lab = Lab::new(ON_LEADER_AND_WORKER);
    let verdict = lab.check(&power_failures()).expect("a check").verdict;
    assert_eq!(findings(&verdict), [("check/served/web", false)]);
    assert!(verdict.passes);
    let text = &verdict.findings[0].text;
    assert!(
        text.starts_with("if manager1 loses power, web is down"),
        "{text}"
    );
    assert!(text.contains("only when a healthy worker"), "{text}");

    let mut search = SequenceSearch::new(1);
    search.tries_remedies = false;
    let lab = Lab::new(format!(
        "{ON_LEADER_AND_WORKER}operations: {{only: [outage manager1]}}"
    ));
    let verdict = lab.search(&search).expect("a search").verdict;
    assert_eq!(findings(&verdict), [("sequences/served/web", false)]);
}

#[test]
fn it_fails_an_expectation_of_the_user() {
    let lab = Lab::new(format!(
        "{ON_LEADER_AND_WORKER}expect: [{{always: {{from: 10s}}, service: web, serving: {{at_least: 1}}}}]"
    ));
    let verdict = lab.check(&power_failures()).expect("a check").verdict;
    assert!(matches!(findings(&verdict)[..], [(id, true)] if id.starts_with("check/expected/")));
}

#[test]
fn a_search_loses_no_worker_to_one_follower_but_to_two() {
    let passes = |lost: &str| {
        let lab = Lab::new(format!(
            "cluster:
  managers:
  - {{name: leader, availability: drain}}
  - {{name: a, count: 2, availability: drain}}
  - {{name: b, count: 2, availability: drain, labels: {{zone: b}}}}
  workers: [{{name: worker1}}]
steps: [{{at: 1s, run: docker service create -d --name web nginx}}]
expect: [{{always: {{from: 10s}}, service: web, serving: {{at_least: 1}}}}]
choices: [{{choice: manager, of: worker1, nth: 1, is: b1}}]
operations: {{only: ['outage {lost}']}}"
        ));
        let mut search = SequenceSearch::new(1).only_expected();
        search.tries_remedies = false;
        lab.search(&search).expect("a search").hold()
    };
    assert!(passes("b1"));
    assert!(!passes("zone=b"));
}
