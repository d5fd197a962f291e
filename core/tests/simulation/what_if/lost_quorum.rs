//! A swarm that only waits for its quorum never becomes idle, but is not busy either.

use swarmlab_core::internal::maintenance::{MaintenanceOptions, Order, Rehearsal};
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::internal::time::SECOND;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{End, RunOptions};

const LOSS: &str = "- {at: 10s, crash: manager2}\n- {crash: manager3}\n";

fn scenario(steps: &str) -> ParsedScenario {
    let text = format!(
        "cluster: {{managers: 3, workers: 1}}\nsteps:\n\
         - {{at: 1s, run: docker service create -d --name web --replicas 4 nginx}}\n{steps}"
    );
    ParsedScenario::parse(text.as_str()).unwrap().0
}

fn left_open(steps: &str) -> Vec<String> {
    let outcome = Outcome::of_run(&scenario(steps), &RunOptions::default()).unwrap();
    assert_eq!(outcome.end, End::Overtime, "{steps}");
    outcome.verdict.cut_short
}

#[test]
fn a_quorum_that_is_lost_for_good_leaves_nothing_open() {
    for steps in [
        LOSS,
        "- {at: 10s, partition: manager1}\n- {stop_engine: manager2}",
        &format!("- {{at: 9s, run: docker service update --force web}}\n{LOSS}"),
        &format!("{LOSS}- {{at: 1m, run: docker service scale web=5}}"),
    ] {
        assert!(left_open(steps).is_empty(), "{steps}");
    }
}

#[test]
fn a_script_that_may_yet_restore_the_quorum_leaves_the_end_open() {
    let steps = format!("{LOSS}- run: sleep 7200; docker swarm init --force-new-cluster");

    assert!(left_open(&steps)[0].contains("still busy"));
}

#[test]
fn a_maintenance_names_the_lost_quorum_as_the_reason_for_its_wait() {
    let options = MaintenanceOptions {
        reboot_ns: 90 * SECOND,
        order: Order::Given(vec!["worker1".to_owned()]),
    };
    let rehearsal = Rehearsal::prepare(&scenario(LOSS), &RunOptions::default(), &options).unwrap();
    let (order_by, nodes) = &rehearsal.orders()[0];

    assert_eq!(
        rehearsal.play(*order_by, nodes).verdict.cut_short,
        ["how long the maintenance of worker1 takes, because the managers have lost their quorum"]
    );
}
