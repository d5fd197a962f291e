//! Bugs of engines: each shows, or is an assumption, on its versions and under its conditions alone.

use swarmlab_core::experiment::Experiment;
use swarmlab_core::internal::engine_bugs::EngineBug;
use swarmlab_core::lab::{Lab, Search};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

use crate::Played;

fn on_version(version: &str, steps: &str) -> Played {
    Played::of(&format!(
        "cluster:
  managers: [{{name: manager1, memory: 4GiB, engine_version: {version}, labels: {{zone: a}}}}]
steps:
{steps}"
    ))
}

/// The bugs that a run names among its assumptions.
fn assumed(played: &Played) -> Vec<&'static str> {
    let subjects = || played.verdict.assumed.iter().flat_map(|it| &it.subjects);
    let names = EngineBug::ALL.iter().map(|it| it.as_str());
    names
        .filter(|name| subjects().any(|it| it.contains(name)))
        .collect()
}

/// The bugs that a run names as having decided it.
fn deciding(played: &Played) -> Vec<&str> {
    let bugs = played.verdict.deciding_bugs.iter();
    bugs.map(|it| it.bug.as_str()).collect()
}

#[test]
fn completed_jobs_hold_their_reservations_before_29_6() {
    let steps = "\
- {at: 0s, run: docker service create -d --name batch --mode replicated-job --replicas 4 --reserve-memory 1g alpine true}
- {at: 60s, run: docker service create -d --name db --reserve-memory 1g redis}
- {at: 80s, run: docker node update --label-add rack=1 manager1}";
    let states = "docker service ps db --format '{{.CurrentState}}' | cut -d' ' -f1";
    assert_eq!(
        on_version("29.5.3", steps).prints(states),
        "Rejected\nRunning"
    );
    assert_eq!(on_version("29.6.0", steps).prints(states), "Running");
    assert_eq!(
        deciding(&on_version("29.5.3", steps)),
        ["jobs-hold-reservations"]
    );
}

#[test]
fn a_run_names_the_bug_if_only_completed_tasks_of_a_job_are_rejected() {
    let steps = "\
- {at: 0s, run: docker service create -d --name batch --mode replicated-job --replicas 5 --reserve-memory 1g alpine true}
- {at: 60s, run: docker node update --label-add rack=1 manager1}";
    assert_eq!(
        deciding(&on_version("29.5.3", steps)),
        ["jobs-hold-reservations"]
    );
    assert_eq!(deciding(&on_version("29.6.0", steps)), [""; 0]);
}

#[test]
fn an_update_does_not_follow_a_moved_tag_from_29() {
    let steps = "\
- {at: 0s, run: docker service create -d --name app example/app:latest}
- {at: 10s, push: 'example/app:latest'}
- {at: 20s, run: docker service update -d --image example/app:latest app}
- {at: 40s, push: 'example/app:latest'}
- {at: 50s, run: docker service update -d --image example/app:latest app}";
    let task_count = "docker service ps -q app | wc -l";
    let image = "docker service inspect app -f '{{.Spec.TaskTemplate.ContainerSpec.Image}}'";

    let pinning = on_version("28.5.2", steps);
    assert_eq!(pinning.prints(task_count), "3");
    assert!(pinning.prints(image).contains("@sha256:"));

    let skipping = on_version("29.0.0", steps);
    assert_eq!(skipping.prints(task_count), "2");
    assert_eq!(skipping.prints(image), "example/app:latest");

    assert_eq!(deciding(&pinning), [""; 0]);
    assert_eq!(deciding(&skipping), ["update-skips-digest"]);
    let remedy = &skipping.verdict.deciding_bugs[0].remedy;
    assert!(remedy.contains("`--engine 28`"), "{remedy}");
}

#[test]
fn a_run_names_the_bugs_of_ports_and_of_an_old_traefik_without_any_client() {
    let change = "\
- {at: 0s, run: docker service create -d --name web --replicas 2 -p 80:80 nginx}
- {at: 10s, run: docker service update -d --update-order start-first --publish-add 81:80 web}";
    assert_eq!(
        deciding(&on_version("28.2.2", change)),
        ["port-change-loses-tasks"]
    );
    assert_eq!(deciding(&on_version("29.7.2", change)), [""; 0]);

    let proxy = |tag: &str| {
        format!(
            "- run: docker service create -d --name proxy -p 80:80
    --mount type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock
    traefik:{tag} --providers.swarm --entrypoints.web.address=:80"
        )
    };
    assert_eq!(
        deciding(&on_version("29.7.2", &proxy("v3.3"))),
        ["old-client-refused"]
    );
    assert_eq!(deciding(&on_version("29.7.2", &proxy("v3.7"))), [""; 0]);
    assert_eq!(deciding(&on_version("28.2.2", &proxy("v3.3"))), [""; 0]);
}

#[test]
fn an_experiment_names_more_bugs_than_it_has_room_for_rules() {
    let text = "
cluster: {managers: [{name: m, memory: 4GiB}], workers: [{name: w, memory: 512MiB}]}
choices: [{choice: gossip-sync, is: timed-out}]
variants: [{name: a}, {name: b, set: [web.replicas=3]}]
steps:
- {at: 0s, run: docker service create -d --name web --replicas 2 -p 80:80 nginx}
- {at: 1s, run: docker service create -d --name batch --mode replicated-job --replicas 4 --reserve-memory 1g alpine true}
- {at: 20s, run: docker service create -d --name db --reserve-memory 1g redis}
- {at: 30s, run: docker node update --label-add rack=1 m}
- {at: 40s, on: w, run: reboot}
- {at: 90s, run: docker service update -d --update-order start-first --publish-add 81:80 web}";
    let (scenario, _) = ParsedScenario::parse(text).expect("a scenario");
    let experiment = Experiment::of(&scenario, &RunOptions::default()).expect("an experiment");
    let result = experiment.seeds(0).run();

    let shown = result.variants[1].shown_run.as_ref().expect("a shown run");
    let ids: Vec<&str> = shown.rules.iter().map(|rule| rule.id).collect();
    assert_eq!(
        ids,
        [
            "jobs-hold-reservations",
            "port-change-loses-tasks",
            "gossip-sync-waits"
        ]
    );
}

#[test]
fn a_manager_that_leads_again_gives_a_job_its_tasks_twice() {
    let tasks = |faults: &str| {
        let played = Played::of(&format!(
            "cluster: {{managers: 2, workers: 2}}
images: {{'migrate:1': {{exits: {{after: 1m}}}}}}
choices: [{{choice: election-timeout, is: latest}}, {{choice: election-timeout, of: manager1, is: 11s}}]
steps:
{faults}
- {{at: 3m, run: docker service create -d --name migrate --mode replicated-job --replicas 2 migrate:1}}
until: 190s"
        ));
        let replicas = played.prints("docker service ls --format '{{.Replicas}}'");
        (replicas, played.verdict.races.len())
    };
    assert_eq!(tasks(""), ("2/2 (0/2 completed)".into(), 0));
    let again = "- {at: 10s, stop_engine: manager2}\n- {at: 70s, recover: manager2}";
    assert_eq!(tasks(again), ("4/2 (0/2 completed)".into(), 1));
}

#[test]
fn a_bug_that_is_not_modelled_is_assumed_on_its_versions_under_its_conditions() {
    let create = "\
- {at: 0s, run: docker network create -d overlay back}
- {at: 1s, run: docker service create -d --name web --replicas 2 --network back -p 80:80 nginx}
- {at: 2s, run: docker service create -d --name job --mode replicated-job nginx}
";
    for (bug, line, with, without) in [
        (
            "alias-change-ignored",
            "docker service update -d --network-rm back --network-add name=back,alias=www web",
            "29.4.0",
            "29.5.0",
        ),
        (
            "grace-period-drops",
            "docker service update -d --force web",
            "29.1.0",
            "29.2.0",
        ),
        (
            "removed-job-leaves-tasks",
            "docker service rm job",
            "20.10.24",
            "23.0.2",
        ),
    ] {
        let steps = format!("{create}- {{at: 20s, run: '{line}'}}");
        assert_eq!(assumed(&on_version(with, &steps)), [bug]);
        assert_eq!(assumed(&on_version(without, &steps)), [""; 0], "{bug}");
        assert_eq!(assumed(&on_version(with, create)), [""; 0], "{bug}");
    }
}

#[test]
fn encrypted_networks_assume_nothing_of_equal_engines() {
    let run = |version: &str| {
        assumed(&Played::of(&format!(
            "cluster: {{managers: 1, workers: [{{name: worker1, engine_version: {version}}}]}}
steps:
- {{at: 0s, run: docker network create -d overlay --opt encrypted safe}}
- {{at: 1s, run: docker service create -d --name web --replicas 2 --network safe nginx}}"
        )))
    };
    assert_eq!(run("28.2.2"), [""; 0]);
    assert_eq!(run("28.5.2"), ["encrypted-mixed-engines"]);
}

#[test]
fn names_are_an_assumption_after_a_node_comes_back_to_gossip() {
    let run = |flags: &str, fault: &str, end: &str| {
        assumed(&Played::of(&format!(
            "cluster: {{managers: 1, workers: 1}}
steps:
- {{at: 0s, run: docker network create -d overlay back}}
- {{at: 1s, run: docker service create -d --name web --mode global {flags} nginx}}
- {{at: 20s, {fault}: worker1}}
- {{{end}}}
until: 2m"
        )))
    };
    let (joined, lost) = ("--network back", ["rejoin-loses-names"]);
    assert_eq!(run(joined, "partition", "at: 30s, heal: network"), lost);
    assert_eq!(run(joined, "freeze", "at: 30s, thaw: worker1"), lost);
    for (flags, fault, end) in [
        (joined, "partition", "at: 22s, heal: network"),
        (joined, "partition", "at: 30s, partition: worker1"),
        (joined, "crash", "at: 30s, recover: worker1"),
        ("-p 80:80", "partition", "at: 30s, heal: network"),
    ] {
        assert_eq!(run(flags, fault, end), [""; 0], "{flags}, {fault}, {end}");
    }
}

#[test]
fn a_check_of_an_import_names_the_bugs_that_concern_it() {
    let concerns = |version: &str| {
        let text = format!(
            "cluster:
  managers: [{{name: manager1, engine_version: {version}}}]
  services:
  - Name: proxy
    Mode: {{Replicated: {{Replicas: 1}}}}
    TaskTemplate:
      ContainerSpec:
        Image: nginx
        Mounts: [{{Type: bind, Source: /var/run/docker.sock, Target: /var/run/docker.sock}}]
    EndpointSpec: {{Ports: [{{TargetPort: 80, PublishedPort: 80}}]}}
"
        );
        let (scenario, _) = ParsedScenario::parse(&text).expect("a scenario");
        let verdict = Lab::new(scenario)
            .check(&Search::default())
            .expect("a check")
            .verdict;
        let bugs = verdict.engine_bugs.into_iter();
        bugs.map(|it| it.bug).collect::<Vec<_>>()
    };
    assert_eq!(concerns("28.2.2"), ["port-change-loses-tasks"]);
    assert_eq!(
        concerns("29.1.0"),
        [
            "port-change-loses-tasks",
            "old-client-refused",
            "grace-period-drops"
        ]
    );
    assert_eq!(concerns("29.7.2"), ["old-client-refused"]);
}

#[test]
fn a_denied_pull_of_a_present_image_is_an_assumption_on_29_6() {
    let steps = "\
- {run: docker service create -d --name app corp/app:1}
images: {'corp/app:1': {private: true, preloaded_on: [manager1]}}";
    assert_eq!(
        assumed(&on_version("29.6.2", steps)),
        ["denied-pull-rejects"]
    );
    assert_eq!(assumed(&on_version("29.7.0", steps)), [""; 0]);
}

#[test]
fn names_in_a_local_network_are_an_assumption_on_29_0_0() {
    let steps = "\
- {at: 1s, run: docker network create tools}
- {at: 2s, run: docker run -d --name db --network tools redis}";
    assert_eq!(
        assumed(&on_version("29.0.0", steps)),
        ["local-names-missing"]
    );
    assert_eq!(assumed(&on_version("29.0.1", steps)), [""; 0]);
}

/// Lets a worker fail at 10 s, and lose the race `gossip-sync` if it has that on its return.
fn return_of_worker(version: &str, fault: &str, back_at: &str) -> Played {
    Played::of(&format!(
        "cluster: {{managers: 1, workers: [{{name: w, engine_version: {version}}}]}}
steps:
- {{run: docker service create -d --name web -p 80:80 --mode global nginx}}
- {{at: 10s, {fault}: w}}
- {{at: {back_at}, recover: w}}
choices: [{{choice: gossip-sync, is: timed-out}}]"
    ))
}

#[test]
fn from_29_6_a_task_waits_for_gossip_only_after_a_quick_return_from_a_crash() {
    for (version, fault, back_at, bug) in [
        ("29.5.3", "crash", "60s", Some("gossip-sync-waits")),
        ("29.5.3", "crash", "12s", Some("gossip-sync-waits")),
        ("29.6.0", "crash", "60s", None),
        ("29.7.2", "crash", "12s", Some("quick-return-waits")),
        ("29.7.2", "kill_engine", "12s", Some("quick-return-waits")),
        ("29.7.2", "stop_engine", "12s", None),
    ] {
        let played = return_of_worker(version, fault, back_at);
        let case = format!("{version}, {fault} until {back_at}");
        assert_eq!(deciding(&played), bug.as_slice(), "{case}");
        assert_eq!(
            played.verdict.unfollowed.is_empty(),
            bug.is_some(),
            "{case}"
        );
    }
}

/// Recorded on Docker 29.7.2.
#[test]
fn a_task_that_has_waited_after_a_quick_return_is_rejected_and_replaced() {
    let played = return_of_worker("29.7.2", "crash", "12s");
    assert_eq!(
        played.prints("docker service ps --no-trunc -f node=w --format '{{.Error}}' web"),
        "\n\"Canceled: context canceled\"\n\"task: non-zero exit (255)\""
    );
    assert_eq!(
        played.prints("docker service ls --format '{{.Replicas}}'"),
        "2/2"
    );
}

#[test]
fn a_newer_engine_says_that_its_newest_api_is_not_simulated() {
    let curl = "curl -s --unix-socket /var/run/docker.sock http://engine";
    // The client 29 shows its own API, so only a newer 28 needs a hint in `docker version`.
    let on_28 = on_version("28.5.2", "- {run: docker node ls}").prints("docker version 2>&1");
    assert!(on_28.contains("Docker 28.5.2 supports API 1.51"), "{on_28}");

    for line in [format!("{curl}/version"), format!("{curl}/v1.55/info")] {
        let printed = |version| on_version(version, "- {run: docker node ls}").prints(&line);
        assert!(
            printed("29.7.2").contains("Docker 29.7.2 supports API 1.55"),
            "{line}"
        );
        assert!(!printed("28.2.2").contains("supports API"), "{line}");
    }
}

#[test]
fn a_skipped_digest_is_named_only_if_the_tasks_differ_without_it() {
    let release = "\
- {at: 0s, run: docker service create -d --name app example/app:1}
- {at: 10s, run: docker service update -d --image example/app:2 app}";
    let later = |steps: &str| on_version("29.7.2", &format!("{release}\n{steps}"));

    assert_eq!(deciding(&later("")), [""; 0]);
    let repeated = "- {at: 30s, run: docker service update -d --image example/app:2 app}";
    assert_eq!(deciding(&later(repeated)), [""; 0]);
    let restarted = "- {at: 30s, kill: app.1}";
    assert_eq!(deciding(&later(restarted)), [""; 0]);

    // The new task pulls the tag, and so gets a build that nobody has deployed.
    let moved = format!("- {{at: 25s, push: 'example/app:2'}}\n{restarted}");
    assert_eq!(deciding(&later(&moved)), ["update-skips-digest"]);
}

#[test]
fn a_forgotten_task_is_named_once_a_node_would_take_it() {
    let scaled = "\
- {at: 0s, run: docker service create -d --name web --constraint node.labels.disk==ssd nginx}
- {at: 10s, run: docker service scale -d web=2}";
    assert_eq!(deciding(&on_version("28.2.2", scaled)), [""; 0]);

    let label = "- {at: 20s, run: docker node update --label-add disk=ssd manager1}";
    let labelled = on_version("28.2.2", &format!("{scaled}\n{label}"));
    let replicas = "docker service ls --format '{{.Replicas}}'";
    assert_eq!(labelled.prints(replicas), "1/2");
    assert_eq!(deciding(&labelled), ["pending-task-forgotten"]);

    let force = "- {at: 30s, run: docker service update -d --force web}";
    let forced = on_version("28.2.2", &format!("{scaled}\n{label}\n{force}"));
    assert_eq!(forced.prints(replicas), "2/2");
}
