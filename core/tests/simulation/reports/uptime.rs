//! One definition of availability: in the record of a service, in expectations, in searches and in experiments.

use std::time::Duration;

use swarmlab_core::experiment::{Experiment, FactTopic};
use swarmlab_core::internal::cause::EffectKind;
use swarmlab_core::internal::report::finding::FindingKind;
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::internal::time::{MILLISECOND, SECOND};
use swarmlab_core::lab::{Lab, SequenceSearch};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

/// A scenario that creates `web` with these arguments. Further steps and keys follow them.
fn text(rest: &str) -> String {
    format!(
        "cluster: {{managers: [{{name: m1, availability: drain}}], workers: 3}}
images: {{slow: {{warm_up: 20s}}, leaky: {{exits: {{after: 1m, code: 137}}}}}}
steps:
- run: docker service create -d --name web {rest}"
    )
}

fn parse(rest: &str) -> ParsedScenario {
    ParsedScenario::parse(&text(rest))
        .unwrap_or_else(|it| panic!("{it}"))
        .0
}

fn play(rest: &str) -> Outcome {
    Outcome::of_run(&parse(rest), &RunOptions::default()).expect("it is simulated")
}

fn cell(topic: FactTopic, rest: &str) -> String {
    let experiment = Experiment::of(&parse(rest), &RunOptions::default()).expect("it is simulated");
    experiment
        .play(0)
        .fact(topic, "web")
        .expect("it has the fact")
        .value
        .to_string()
}

#[test]
fn a_record_has_the_start_and_every_outage() {
    let outcome = play("slow\n- {at: 30s, kill: web.1}\n- {at: 70s, kill: web.1}");
    let web = &outcome.verdict.uptime[0];
    assert_eq!(web.startup_ns, Some(21 * SECOND));
    assert_eq!(web.to_string(), "web was down 2 times, for 51.2s in total");
    assert_eq!(web.outages[1].until_ns, Some(outcome.ended_at_ns));
    // Docker counts a task as running during its warm-up.
    assert_eq!(outcome.services[0].short_ns, 11_200 * MILLISECOND);
}

#[test]
fn a_cell_says_up_only_of_a_service_that_was() {
    for (rest, expected) in [
        ("slow", "stays up"),
        ("alpine sleep 1d\nuntil: 1m", "stays up"),
        ("--replicas 4 --replicas-max-per-node 1 nginx", "stays up"),
        (
            "nginx\n- {at: 9s, run: docker service scale web=0}\n- {at: 30s, run: docker service scale web=1}",
            "off for 20.6s",
        ),
        (
            "nginx\n- {at: 10s, run: docker service rm web}\n- {at: 30s, run: docker service create --name web nginx}",
            "off for 19.6s",
        ),
        (
            "nginx\n- {at: 9s, run: docker service scale web=0}\n- {at: 30s, run: docker service update -d --replicas 1 --constraint-add node.labels.a==b web}",
            "stays down",
        ),
        ("-p 80:8080 nginx", "never up"),
        ("--constraint node.labels.a==b nginx", "never up"),
        (
            "--constraint node.labels.a==b nginx\n- {at: 30s, run: docker node update --label-add a=b worker1}",
            "up only after 31s",
        ),
        (
            "--constraint node.hostname==worker1 nginx\n- {at: 9s, partition: worker1}",
            "stays down",
        ),
        (
            "-p 80:80 nginx\n- {at: 10s, run: docker service update --force web}",
            "down for 2.6s",
        ),
        (
            "nginx\n- {at: 10s, kill: web.1}\nuntil: 12s",
            "down for the last 2s",
        ),
        ("leaky\nuntil: 10m", "down 9 times so far, 50.4s in total"),
    ] {
        assert_eq!(cell(FactTopic::Outage, rest), expected, "{rest}");
    }
}

#[test]
fn data_is_kept_only_if_the_task_has_it() {
    for (step, expected) in [
        ("kill: web.1", "kept"),
        ("crash: worker1", "on disk, not in use"),
        (
            "run: 'docker service rm web; docker service create --name web --constraint node.hostname==worker2 --mount src=data,dst=/data nginx'",
            "left behind",
        ),
        ("wipe: worker1", "lost"),
        (
            "run: 'docker service update --mount-add src=other,dst=/data web'",
            "left behind",
        ),
    ] {
        let rest = format!(
            "--constraint node.hostname==worker1 --mount src=data,dst=/data nginx\n- {{at: 10s, {step}}}"
        );
        assert_eq!(cell(FactTopic::Data, &rest), expected, "{step}");
    }
}

const DRAIN: &str = "\n- {at: 30s, run: docker node update --availability drain worker1}";

fn data_losses(rest: &str) -> Vec<String> {
    let causes = play(rest).verdict.causes;
    let losses = causes.iter().filter(|it| it.effect == EffectKind::Data);
    losses.map(|it| it.message.to_string()).collect()
}

#[test]
fn data_that_no_mount_holds_is_lost_with_its_task() {
    let cache_lost = "lost (perhaps only a cache)";
    for (service, expected) in [
        ("postgres:16", "lost"),
        (
            "--mount src=data,dst=/var/lib/postgresql postgres:16",
            "lost",
        ),
        (
            "--mount src=data,dst=/var/lib/postgresql/data postgres:16",
            "kept",
        ),
        ("--mount dst=/var/lib/mysql app", "lost"),
        ("--mount dst=/uploads app", cache_lost),
        ("redis", cache_lost),
        (
            "--mount type=bind,src=/srv/redis.conf,dst=/redis.conf redis",
            cache_lost,
        ),
    ] {
        assert_eq!(cell(FactTopic::Data, service), "kept", "{service}");
        let rest = format!("{service}\n- {{at: 30s, kill: web.1}}");
        assert_eq!(cell(FactTopic::Data, &rest), expected, "{service}");
    }
}

#[test]
fn a_loss_with_the_task_is_told_once_and_fails_no_gate() {
    let rest = "--replicas 3 mongo\n- {at: 30s, run: docker service update --force web}";
    assert_eq!(
        data_losses(rest),
        [
            "web.1 lost its data in \"/data/db\" (no named volume holds it) because web was updated at 30s"
        ]
    );
    assert!(play(rest).succeeds(true));
}

#[test]
fn a_task_that_has_stored_nothing_loses_nothing() {
    for rest in [
        format!("redis sleep 1d{DRAIN}"),
        format!("--mount type=tmpfs,dst=/data redis{DRAIN}"),
        "postgres:16\nwell_known_images: true\nuntil: 1m".to_owned(),
    ] {
        assert!(data_losses(&rest).is_empty(), "{rest}");
    }
}

#[test]
fn mounted_settings_are_not_left_behind() {
    for (target_and_image, loss_count) in [
        ("/etc/nginx nginx", 0),
        ("/app/app.yml app", 0),
        ("/app/config.json app", 0),
        ("/etc/letsencrypt nginx", 1),
        ("/etc/todos app", 1),
        ("/app/store.db app", 1),
    ] {
        let rest = format!("--mount type=bind,src=/srv/web,dst={target_and_image}{DRAIN}");
        assert_eq!(data_losses(&rest).len(), loss_count, "{target_and_image}");
    }
}

#[test]
fn only_upper_bounds_count_a_task_that_does_not_listen() {
    for (claim, holds) in [
        ("at: 10s, serving: {at_least: 1}", false),
        ("at: 10s, serving: 1", false),
        ("at: 10s, serving: 0", true),
        ("at: 10s, serving: {at_most: 0}", false),
        ("at: 10s, per: node, serving: {at_most: 0}", false),
        ("at: 10s, per: node, distinct: {at_least: 1}", false),
        ("at: 10s, apart_from: other", false),
        ("at: 10s, running: 1", true),
        ("eventually: 22s, serving: 1", true),
        ("at: end, serving: 1", true),
    ] {
        let other = "- run: docker service create -d --name other --mode global slow";
        let outcome = play(&format!(
            "slow\n{other}\nexpect: [{{service: web, {claim}}}]"
        ));
        assert_eq!(outcome.succeeds(false), holds, "{claim}");
    }
}

#[test]
fn an_expectation_fails_for_as_long_as_the_outage_lasts() {
    for step in [
        "run: docker service update -d --force web",
        "partition: worker1",
        "freeze: worker1",
        "crash: worker1",
    ] {
        let expect = "expect: [{always: {from: 25s}, service: web, serving: {at_least: 1}}]";
        let outcome = play(&format!("-p 80:80 slow\n- {{at: 30s, {step}}}\n{expect}"));
        let (judgement, outage) = (
            &outcome.expectations[0].judgement,
            &outcome.verdict.uptime[0].outages[0],
        );
        assert_eq!(
            (judgement.at, judgement.failing_ns),
            (Some(outage.from_ns), outage.lasting_ns),
            "{step}"
        );
    }
}

#[test]
fn a_session_tells_available_tasks_from_healthy_ones() {
    let mut swarm = Lab::new(text("slow")).start().expect("it starts");
    for expected in [(1, 0), (1, 1)] {
        swarm.advance(Duration::from_secs(15));

        assert_eq!(
            swarm.serving("web").ok().zip(swarm.available("web").ok()),
            Some(expected)
        );
    }
}

#[test]
fn a_search_waits_until_the_new_tasks_listen() {
    let lab = Lab::new(text(
        "--replicas 3 -p 80:80 slow\noperations: {only: [update]}",
    ));
    let verdict = lab
        .search(&SequenceSearch::new(1))
        .expect("it is searched")
        .verdict;
    let failing: Vec<_> = verdict.findings.iter().filter(|it| it.fails).collect();
    assert!(
        matches!(failing[..], [only] if only.kind == FindingKind::Outage && only.text.ends_with("down for 14.4s")),
        "{failing:?}"
    );
}

#[test]
fn only_nodes_with_room_are_said_to_be_able_to_take_tasks() {
    let cause = |other_memory: &str| {
        let rest = format!(
            "--replicas 4 --reserve-memory 3G nginx{DRAIN}
- {{at: 40s, run: docker node update --availability active worker1}}
- {{at: 50s, run: docker service create -d --name other --reserve-memory {other_memory} nginx}}"
        );
        let experiment = Experiment::of(&parse(&rest), &RunOptions::default());
        let outcome = experiment.expect("it is simulated").play(0);
        let fact = outcome
            .fact(FactTopic::Nodes, "web")
            .expect("it has the fact");
        fact.cause.as_ref().expect("it is uneven").to_string()
    };

    assert!(cause("1G").starts_with("1 node could take its tasks now"));
    assert!(!cause("7G").contains("could take"));
}
