//! The findings of a maintenance. Their subjects are services where possible: which node runs a task changes from week
//! to week.

use super::document::rounded;
use super::{Maintenance, NodeMaintenance};
use crate::run::report::finding::{FindingSeverity, RatedFinding};
use crate::state::model::TaskName;

/// Adds the findings to the verdict on the rehearsal.
pub(super) fn judge(maintenance: &mut Maintenance) {
    let Maintenance {
        nodes,
        short,
        routes,
        verdict,
        ..
    } = maintenance;
    verdict.fail(nodes.iter().flat_map(|turn| turn.refusals.clone()));
    let short = short.iter().map(|it| {
        RatedFinding::new(
            "short",
            &it.service,
            FindingSeverity::of_shortfall(it.running),
            it.summary(),
        )
    });
    let failing = routes.iter().filter(|it| it.failed_requests > 0).map(|it| {
        let text = format!(
            "{}: {} of {} requests fail",
            it.route, it.failed_requests, it.requests
        );
        RatedFinding::new("requests", &it.route, FindingSeverity::Medium, text)
    });
    verdict.find(
        "maintain",
        nodes.iter().flat_map(of_turn).chain(short).chain(failing),
    );
    let busy: Vec<&str> = nodes
        .iter()
        .filter(|it| it.is_cut_short)
        .map(|it| it.node.as_str())
        .collect();
    if !busy.is_empty() {
        verdict.cut_short.push(format!(
            "how long the turns of {} take: the cluster was still busy when the rehearsal went on",
            busy.join(", ")
        ));
    }
}

/// What goes wrong while a node is maintained, apart from requests and commands.
pub(super) fn of_turn(turn: &NodeMaintenance) -> Vec<RatedFinding> {
    let node = &turn.node;
    let of_node = [
        (
            turn.loses_quorum(),
            "quorum",
            format!("the managers lose their quorum while {node} is away"),
        ),
        (
            turn.is_locked,
            "locked",
            format!("{node} stays locked after its reboot and needs `docker swarm unlock`"),
        ),
        (
            !turn.is_back,
            "not-back",
            format!("{node} does not become ready again"),
        ),
    ];
    let of_node = of_node.into_iter().filter(|(happens, ..)| *happens);
    let of_node =
        of_node.map(|(_, kind, text)| RatedFinding::new(kind, node, FindingSeverity::High, text));
    let data = turn.left_behind.iter().map(|it| {
        let task = it.arg("task").map(ToString::to_string).unwrap_or_default();
        RatedFinding::new(
            "data-left-behind",
            TaskName::parse(&task).service,
            FindingSeverity::Critical,
            it.to_string(),
        )
    });
    let outages = turn
        .interruptions
        .iter()
        .filter(|it| it.running == 0)
        .map(|it| {
            let text = format!(
                "{} has no running task for {}, with {node}",
                it.service,
                rounded(it.down_ns)
            );
            RatedFinding::new(
                "outage",
                &it.service,
                FindingSeverity::of_outage(it.down_ns),
                text,
            )
        });
    data.chain(of_node).chain(outages).collect()
}
