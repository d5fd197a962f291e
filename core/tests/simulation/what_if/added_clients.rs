//! The clients that an experiment adds to a scenario without any.

use swarmlab_core::experiment::{Experiment, FactTopic, VariantOutcome};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

/// `rest` has further steps, and may go on with further keys.
fn experiment(rest: &str) -> Experiment {
    let text = format!(
        "cluster: {{managers: 1, workers: 2}}\nsteps:\n\
         - {{at: 1s, run: docker network create -d overlay net}}\n\
         - run: docker service create -d --name web --network net --replicas 3 -p 80:80 app\n{rest}"
    );
    let (scenario, _) = ParsedScenario::parse(text.as_str()).unwrap();
    Experiment::of(&scenario, &RunOptions::default()).unwrap()
}

fn requests(outcome: &VariantOutcome) -> Vec<String> {
    let facts = outcome
        .facts
        .iter()
        .filter(|it| it.topic == FactTopic::Requests);
    facts.map(|it| it.value.to_string()).collect()
}

#[test]
fn steps_that_are_hours_apart_are_all_watched_and_counted_together() {
    let failed = |experiment: &Experiment| {
        let mut facts = experiment.play(0).facts;
        facts.retain(|it| it.topic == FactTopic::Requests);
        assert_eq!(facts.len(), 1);
        facts[0].amount
    };
    let once = experiment("- {at: 2h, crash: worker1}");
    let twice = experiment("- {at: 2h, crash: worker1}\n- {at: 5h, crash: worker2}");

    assert!(0 < failed(&once) && failed(&once) < failed(&twice));

    let (name, _) = twice.variants().next().unwrap();
    let saved = twice.replay_file(name, None).unwrap();
    assert!(ParsedScenario::parse(saved.as_str()).is_ok());
}

#[test]
fn a_client_waits_for_the_services_that_its_port_calls() {
    let outcome = experiment(
        "- run: docker service create -d --name api --network net slow\n\
         images: {slow: {warm_up: 80s}}\ncalls: {web: [api]}",
    )
    .play(0);

    assert_eq!(requests(&outcome), ["none fail"]);
}

#[test]
fn an_outage_without_requests_is_not_called_harmless() {
    let outcome = experiment("until: 15m\nimages: {app: {exits: {code: 1, after: 10m}}}").play(0);

    assert_eq!(requests(&outcome), ["not tested during an outage"]);
}

#[test]
fn a_port_that_never_answers_is_named_as_not_tested() {
    let outcome = experiment("images: {app: {port: 3000}}").play(0);

    assert!(requests(&outcome).is_empty());
    assert!(outcome.cut_short[0].contains("web:80, which was not tested"));
}

#[test]
fn a_lasting_outage_fails_as_many_requests_in_a_variant_that_is_over_sooner() {
    let experiment = experiment(
        "- {at: 10s, run: docker service scale -d web=0}\n\
         variants: [{name: a}, {name: b, steps: [{at: 3m, run: docker node ls}]}]",
    );

    assert_eq!(requests(&experiment.play(0)), requests(&experiment.play(1)));
}
