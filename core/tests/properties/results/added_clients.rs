//! Laws of the clients that an experiment adds: neither another variant nor a later step changes
//! the earlier requests of a variant.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::experiment::Experiment;
use swarmlab_core::internal::report::traffic;
use swarmlab_core::internal::time::SECOND;
use swarmlab_core::simulation::{RunOptions, Simulation};

use super::experiments::parsed;

const SERVICES: [&str; 4] = [
    "--replicas 3 nginx",
    "--constraint node.hostname==worker1 nginx",
    "--replicas 2 slow",
    "--restart-max-attempts 2 brief",
];
const EVENTS: [&str; 9] = [
    "crash: worker1",
    "recover: worker1",
    "partition: worker1",
    "partition: manager1",
    "stop_engine: worker1",
    "kill_engine: worker2",
    "on: worker2, run: docker swarm leave",
    "on: worker2, run: docker run -d nginx",
    "run: docker service update -d --image slow web",
];

/// An event, with the seconds since the one before.
type DelayedEvent = (u64, &'static str);

fn event() -> impl Strategy<Value = DelayedEvent> {
    (select(&[2, 9, 30, 45, 200, 4_000][..]), select(&EVENTS[..]))
}

fn experiment(service: &str, variants: &[&[DelayedEvent]]) -> Experiment {
    let variants = variants.iter().enumerate().map(|(index, events)| {
        let mut at_s = 0;
        let mut steps = Vec::new();
        for (delay_s, event) in *events {
            at_s += delay_s;
            steps.push(format!("{{at: {at_s}s, {event}}}"));
        }
        format!("{{name: v{index}, steps: [{}]}}", steps.join(", "))
    });
    let text = format!(
        "cluster: {{managers: 1, workers: 2}}\n\
         images: {{slow: {{warm_up: 8s}}, brief: {{exits: {{code: 1, after: 20s}}}}}}\n\
         steps: [{{at: 1s, run: 'docker service create -d --name web -p 80:80 {service}'}}]\n\
         variants: [{{name: baseline}}, {}]",
        variants.collect::<Vec<_>>().join(", ")
    );
    let scenario = parsed(&text, &[]).expect("a valid scenario");
    Experiment::of(&scenario, &RunOptions::default()).expect("a valid scenario")
}

/// Returns the start, and the sent and failed requests, of each second of `v0` before `end_ns`.
fn seconds(experiment: &Experiment, end_ns: u64) -> Vec<[u64; 3]> {
    let (scenario, options) = experiment.replay("v0", None).expect("a variant");
    let mut run = Simulation::start(&scenario, &options).expect("a valid scenario");
    run.run_to_end();

    traffic::of(&run)
        .iter()
        .flat_map(|client| &client.seconds)
        .filter(|second| second.from_ns < end_ns && second.counts.sent > 0)
        .map(|second| [second.from_ns, second.counts.sent, second.counts.failed()])
        .collect()
}

proptest! {
    #![proptest_config(crate::cases(40))]

    #[test]
    fn another_variant_changes_no_earlier_request(
        service in select(&SERVICES[..]),
        events in vec(event(), 1..3),
        other in vec(event(), 1..3),
    ) {
        let alone = seconds(&experiment(service, &[&events]), u64::MAX);
        let beside = seconds(&experiment(service, &[&events, &other]), u64::MAX);

        // Clients go on while the other variant is busy, so that the counts can be compared.
        prop_assert_eq!(beside.get(..alone.len()), Some(&alone[..]));
        prop_assert_eq!(beside.first(), alone.first());
    }

    #[test]
    fn a_later_step_changes_no_earlier_request(
        service in select(&SERVICES[..]),
        events in vec(event(), 2..4),
    ) {
        let last_step_ns = events.iter().map(|(delay_s, _)| delay_s * SECOND).sum();
        let shorter = seconds(&experiment(service, &[&events[..events.len() - 1]]), last_step_ns);
        let longer = seconds(&experiment(service, &[&events]), last_step_ns);

        // The shorter run may be over before the time of the last step.
        prop_assert_eq!(longer.get(..shorter.len()), Some(&shorter[..]));
        prop_assert!(events[0].0 < 30 || !shorter.is_empty());
    }
}
