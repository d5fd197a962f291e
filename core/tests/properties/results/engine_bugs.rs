//! The law of the bugs of engines: whatever an upgrade changes in a run, a report names a bug for it.
//! A skipped digest is named only if it changes something.

use std::fmt::Write as _;
use std::time::Duration;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::experiment::Experiment;
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::lab::Lab;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

use super::experiments::parsed;
use crate::premise::{assert_premise, cases};

const VERSIONS: [&str; 2] = ["28.2.2", "29.7.2"];

/// The services are created one after the other, so that the set-up has no race.
const SET_UP: &str = "\
- {at: 0s, run: docker network create -d overlay front && docker network create -d overlay back}
- {at: 1s, run: docker service create -d --name web --replicas 2 --network front -p 80:80
    -l 'traefik.http.routers.web.rule=PathPrefix(`/`)'
    -l traefik.http.services.web.loadbalancer.server.port=80 app}
- {at: 4s, run: docker service create -d --name db --replicas 2 --network back --reserve-memory 1g
    --constraint node.role==worker redis}
";

/// The clients of a question, if it has any.
const TRAFFIC: [&str; 3] = [
    "[]",
    "[{to: 80, rate: 2, from: 8s}]",
    "[{to: 8080, rate: 2, from: 8s}]",
];

/// What a question can ask. `;` separates steps that follow each other after 2 s.
const EVENTS: [&str; 20] = [
    "on: w1, run: reboot",
    "crash: w1; recover: w1",
    "crash: w2",
    "recover: w2",
    "stop_engine: w2; recover: w2",
    "partition: w1; heal: network",
    "run: docker node update --availability drain w1",
    "run: docker node update --availability active w1; run: docker node update --availability drain w2",
    "run: docker node update --label-add rack=1 w1; run: docker node update --label-add rack=1 w2",
    "run: docker service scale -d web=4",
    "run: docker service update -d --force web",
    "run: docker service update -d --image app web",
    "run: docker service update -d --image app:2 web",
    "push: app; run: docker service update -d --image app web",
    "stop_registry: all",
    "run: docker service update -d --publish-add 81:80 web",
    "run: docker service update -d --update-order start-first --publish-add 82:80 web",
    "run: docker service update -d --publish-rm 80 --publish-add 8080:80 web",
    "run: docker service create -d --name batch --mode replicated-job --replicas 6 --reserve-memory 1g \
     alpine true",
    "run: docker service create -d --name proxy --network front -p 8080:80 --constraint node.role==manager \
     --mount $SOCKET \
     traefik:v3.3 --providers.swarm --entrypoints.web.address=:80",
];

fn question(version: &str, seed: u16, traffic: &str, events: &[&str]) -> String {
    let mut text = format!(
        "cluster:
  managers: [{{name: m, memory: 2GiB, engine_version: {version}}}]
  workers: [{{name: w, count: 2, memory: 2GiB, engine_version: {version}}}]
seed: {seed}
ties: realistic
environment: {{SOCKET: 'type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock'}}
traffic: {traffic}
until: 150s
variants: [{{name: fewer, set: [db.replicas=1]}}, {{name: asked, set: [db.replicas=2]}}]
steps:
{SET_UP}"
    );
    for (event, start_s) in events.iter().zip((10..).step_by(15)) {
        for (step, at_s) in event.split("; ").zip((start_s..).step_by(2)) {
            let _ = writeln!(text, "- {{at: {at_s}s, {step}}}");
        }
    }
    text
}

/// Describes the tasks, requests and updates of a run. The errors of tasks are left out, since
/// Docker 29 words some of them differently.
fn observe(scenario: ParsedScenario, outcome: &Outcome) -> String {
    let mut session = Lab::new(scenario).start().unwrap();
    session.advance(Duration::from_nanos(outcome.ended_at_ns.0));

    let mut text = format!("{:?}\n{:?}\n", outcome.updates, outcome.verdict.uptime);
    let swarm = session.simulation().swarm();
    for task in swarm.kernel.store.tasks() {
        let place = (task.service_id, task.slot, task.node_id);
        let status = (task.status.state, task.status.timestamp);
        // The build that runs counts, and not whether the spec has its digest.
        let image = &task.spec.container.image;
        let build = swarm.container(task.id).map(|it| &it.image);
        let _ = writeln!(text, "{place:?} {status:?} {image} {build:?}");
    }
    for client in &outcome.traffic {
        let _ = writeln!(text, "{:?} {:?}", client.counts, client.tasks);
    }
    text
}

/// What one version gives for a question.
struct Answer {
    observed: String,
    is_named_by_run: bool,
    is_named_by_experiment: bool,
    blames_digest: bool,
}

fn answer(text: &str) -> Answer {
    let options = RunOptions::default();
    let plain = parsed(text, &["variant=asked"]).expect("a scenario");
    let outcome = Outcome::of_run(&plain, &options).unwrap();

    let experiment = Experiment::of(&parsed(text, &[]).expect("a scenario"), &options);
    let result = experiment.unwrap().seeds(0).run();
    let shown = result.variants[1].shown_run.as_ref().expect("a shown run");
    let mut bugs = outcome.verdict.deciding_bugs.iter();
    Answer {
        blames_digest: bugs.any(|it| it.bug == "update-skips-digest"),
        observed: observe(plain, &outcome),
        is_named_by_run: !outcome.verdict.deciding_bugs.is_empty(),
        is_named_by_experiment: shown.rules.iter().any(|rule| rule.is_bug),
    }
}

proptest! {
    #![proptest_config(cases(200))]

    #[test]
    fn if_28_and_29_differ_one_of_the_reports_names_a_bug(
        seed in any::<u16>(),
        traffic in select(&TRAFFIC[..]),
        events in vec(select(&EVENTS[..]), 1..5),
    ) {
        let [old, new] = VERSIONS.map(|version| answer(&question(version, seed, traffic, &events)));

        let differs = old.observed != new.observed;
        assert_premise!(differs);
        if differs {
            let both = format!("{}\n{}", old.observed, new.observed);
            prop_assert!(old.is_named_by_run || new.is_named_by_run, "{both}");
            prop_assert!(old.is_named_by_experiment || new.is_named_by_experiment, "{both}");
        } else {
            prop_assert!(!new.blames_digest, "{}", new.observed);
        }
    }
}
