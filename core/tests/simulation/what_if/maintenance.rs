//! The maintenance of a cluster so large that clients only send in the turns that concern them.

use std::fmt::Write as _;

use expect_test::expect;
use swarmlab_core::internal::maintenance::{MaintenanceOptions, Order, Rehearsal};
use swarmlab_core::internal::simulation::RunOptions;
use swarmlab_core::internal::time::SECOND;

/// Maintains three workers of a cluster with 38 ports, in which `web` runs on worker12 and `db` on worker10. Requests
/// for `web` enter at the manager and the first seven workers.
fn maintained(flags: &str, rest: &str) -> String {
    let create = "docker service create -d --network back";
    let others: Vec<String> = (81..118).map(|port| format!("-p {port}:80")).collect();
    let text = format!(
        "cluster: {{managers: 1, workers: 12}}
steps:
- run: docker network create -d overlay back
- run: {create} --name db --constraint node.hostname==worker10 nginx
- run: {create} --name web --constraint node.hostname==worker12 -p 80:80 {flags} nginx
- run: {create} --name others --constraint node.role==manager {} nginx
{rest}",
        others.join(" ")
    );
    let (scenario, _) = crate::simulation(&text, &RunOptions::default());
    let question = MaintenanceOptions {
        reboot_ns: 20 * SECOND,
        order: Order::Given(["worker9", "worker10", "worker11"].map(String::from).into()),
    };
    let rehearsal =
        Rehearsal::prepare(&scenario, &RunOptions::default(), &question).expect("a cluster");
    let (order_by, nodes) = &rehearsal.orders()[0];
    let maintenance = rehearsal.play(*order_by, nodes);
    let web = &maintenance.routes[0];
    let (failed, sent) = (web.failed_requests, web.requests);
    let mut told = format!("{}: {failed} of {sent}\n", web.route);
    for cause in &web.causes {
        let _ = writeln!(told, "  {cause}");
    }
    let turns = maintenance.nodes.iter().map(|it| it.failed_requests);
    let turns: Vec<u64> = turns.collect();
    assert_eq!(turns.iter().sum::<u64>(), maintenance.failed_requests);
    told + &format!("by turn: {turns:?}\n")
}

#[test]
fn a_route_gets_no_requests_in_turns_that_leave_it_alone() {
    expect![[r#"
        web:80: 0 of 0
        by turn: [29, 23, 29]
    "#]]
    .assert_eq(&maintained("", ""));
}

#[test]
fn a_route_is_asked_while_a_service_behind_it_moves() {
    expect![[r#"
        web:80: 252 of 481
          web:80: 502 for 26s, because db had no serving task
        by turn: [29, 275, 29]
    "#]]
    .assert_eq(&maintained("", "calls: {web: [db]}"));
}

#[test]
fn a_route_is_asked_if_a_turn_ends_its_tasks_on_other_nodes() {
    let flags = "--health-cmd 'curl -f db' --health-interval 2s --health-retries 2";
    expect![[r#"
        web:80: 9208 of 10104
          9200 found no node that answered on the published port
          8 arrived while no task accepted connections (if the service keeps nothing, run more replicas on several nodes)
        by turn: [9, 9217, 26]
    "#]]
    .assert_eq(&maintained(flags, ""));
}
