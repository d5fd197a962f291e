//! A node that joins several overlay networks at once can wait 30 s for all but one of them.

use swarmlab_core::internal::time::SECOND;
use swarmlab_core::lab::Outcome;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

use crate::Played;

/// A drain moves `a` and `b` to a node that has neither of their networks.
pub(crate) const DRAIN: &str = "cluster:
  managers: [{name: boss, availability: drain}]
  workers: [{name: old}, {name: new, availability: drain, engine_version: 28.5.2}]
steps:
- run: docker network create -d overlay one && docker network create -d overlay two
- run: docker service create -d --name a --network one nginx
- run: docker service create -d --name b --network two nginx
- {at: 100s, run: docker node update --availability active new}
- {at: 120s, run: docker node update --availability drain old}";

fn with_timeouts(scenario: &str) -> Played {
    Played::of(&format!(
        "{scenario}\nchoices: [{{choice: network-join, is: timed-out}}]"
    ))
}

/// Returns the services that were down for about as long as a join waits.
fn late_services(played: &Played) -> Vec<&str> {
    let late = played
        .verdict
        .uptime
        .iter()
        .filter(|it| it.down_ns > 25 * SECOND);
    late.map(|it| it.service.as_str()).collect()
}

#[test]
fn ties_by_name_have_no_wait_and_name_the_race() {
    let played = Played::of(DRAIN);

    assert_eq!(late_services(&played), [""; 0]);
    assert_eq!(played.verdict.races[0].choice, "network-join");
    assert!(played.verdict.races[0].otherwise.contains("29.6.0"));
}

#[test]
fn with_realistic_ties_either_service_waits_but_never_both() {
    let outcomes: Vec<String> = (1..=20)
        .map(|seed| Played::of(&format!("{DRAIN}\nties: realistic\nseed: {seed}")))
        .map(|played| late_services(&played).concat())
        .collect();
    let count = |late: &str| outcomes.iter().filter(|it| *it == late).count();

    assert!(count("a") >= 5 && count("b") >= 5, "{outcomes:?}");
    assert_eq!(count("ab"), 0);
}

#[test]
fn the_race_needs_two_networks_a_common_peer_and_an_old_engine() {
    for (from, to) in [
        ("--network two", "--network one"),
        (
            "run: docker node update --availability drain old",
            "crash: old",
        ),
        ("28.5.2", "29.6.0"),
    ] {
        let played = with_timeouts(&DRAIN.replace(from, to));
        assert_eq!(played.verdict.races, [], "{to}");
    }
}

#[test]
fn a_stored_choice_for_an_engines_start_does_not_decide_it() {
    let played = Played::of(&format!(
        "{DRAIN}\nchoices: [{{choice: gossip-sync, is: timed-out}}]"
    ));
    assert_eq!(late_services(&played), [""; 0]);
}

#[test]
fn all_tasks_of_the_network_wait_and_the_cause_names_the_bug() {
    let played = with_timeouts(&DRAIN.replace("--name a", "--name a --replicas 3"));

    assert_eq!(late_services(&played), ["a"]);
    let cause = played.verdict.causes[0].to_string();
    assert!(cause.contains("gossip-sync-waits"), "{cause}");
}

#[test]
fn an_outage_is_rated_without_the_wait_which_is_a_remark() {
    let findings = with_timeouts(DRAIN).verdict.findings;
    let rated: Vec<String> = findings
        .iter()
        .map(|it| format!("{} {}", it.id, it.severity))
        .collect();

    assert_eq!(
        rated,
        [
            "run/network-wait/a low",
            "run/outage/a low",
            "run/outage/b low"
        ]
    );
    assert!(findings[0].text.contains("29.6.0"));
}

#[test]
fn the_wait_breaks_an_expectation_of_the_user() {
    let scenario = format!("{DRAIN}\nexpect: [{{at: 140s, service: a, running: 1}}]");

    assert!(Played::of(&scenario).verdict.passes);
    assert!(!with_timeouts(&scenario).verdict.passes);
}

#[test]
fn a_strict_run_may_end_during_the_wait() {
    let text = format!("{DRAIN}\nuntil: 140s\nchoices: [{{choice: network-join, is: timed-out}}]");
    let (scenario, _) = ParsedScenario::parse(&text).expect("a scenario");
    let outcome = Outcome::of_run(&scenario, &RunOptions::default()).expect("a run");

    assert!(outcome.succeeds(true));
}

#[test]
fn requests_that_fail_only_because_of_the_wait_are_no_finding() {
    let has_finding = |retries: u32| {
        let played = with_timeouts(&format!(
            "{}\nuntil: 200s
traffic: [{{name: people, to: '80', rate: 2, from: 20s, retries: {retries}, retry_after: 1s}}]",
            DRAIN.replace("--name a", "--name a -p 80:80")
        ));
        let mut findings = played.verdict.findings.iter();
        findings.any(|it| it.id == "run/requests/people")
    };

    assert_eq!([0, 8].map(has_finding), [true, false]);
}
