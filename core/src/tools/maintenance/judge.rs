//! Derives the findings of a maintenance. Where possible they name a service instead of a node,
//! because the placement of tasks changes from week to week.

use super::{Maintenance, NodeMaintenance};
use crate::run::report::finding::{
    FindingKind, FindingSeverity, RatedFinding, ServiceProblem, SwarmFinding,
};
use crate::state::message::finding;

/// Adds the findings of a maintenance to its verdict: the `troubles` at its end, the `events`
/// during it, and failed reboots and requests. Also records refused commands and waits that timed
/// out.
pub(super) fn judge(
    maintenance: &mut Maintenance,
    troubles: &[ServiceProblem],
    events: Vec<SwarmFinding>,
) {
    let mut found: Vec<RatedFinding> = Vec::new();
    for own in troubles.chunk_by(|a, b| a.service == b.service) {
        found.extend(own.iter().enumerate().map(|(index, it)| {
            let one = RatedFinding::from(it.finding());
            let one = one.with_former_rating("short", FindingSeverity::of_shortfall(it.running));
            if index == 0 { one.called("short") } else { one }
        }));
    }
    for event in events {
        found.extend(of_event(maintenance, event));
    }
    let Maintenance {
        nodes,
        routes,
        verdict,
        ..
    } = maintenance;
    let requests = (routes.iter())
        .filter_map(|it| SwarmFinding::requests(&it.route, it.failed_requests, it.requests));
    found.extend(
        nodes
            .iter()
            .flat_map(of_reboot)
            .chain(requests)
            .map(RatedFinding::from),
    );
    let found = found.into_iter().map(|it| {
        // A task that briefly runs twice does not fail the maintenance.
        let fails = it.kind != FindingKind::RunsTwice && !it.kind.is_remark();
        it.failing(fails)
    });
    verdict.fail(nodes.iter().flat_map(|turn| turn.refusals.clone()));
    verdict.find("maintain", found);
    let busy: Vec<&str> = nodes
        .iter()
        .filter(|it| it.is_cut_short)
        .map(|it| it.node.as_str())
        .collect();
    if !busy.is_empty() {
        verdict.cut_short.push(format!(
            "how long the maintenance of {} takes, because the cluster was still busy when the rehearsal went on",
            busy.join(", ")
        ));
    }
}

/// Rates a finding, and adds to its message which node was being maintained. A lost quorum becomes
/// one finding, with its own ID, for each node whose reboot causes it.
fn of_event(maintenance: &Maintenance, mut event: SwarmFinding) -> Vec<RatedFinding> {
    let turns = || maintenance.nodes.iter();
    if event.kind == FindingKind::Quorum && turns().any(NodeMaintenance::loses_quorum) {
        let costly = turns().filter(|it| it.loses_quorum());
        let one = RatedFinding::from(event);
        return costly
            .map(|it| one.clone().with_id("quorum", &it.node))
            .collect();
    }
    let turn = turns().rfind(|it| maintenance.began_at + it.after_ns <= event.from);
    if let Some(turn) = turn.filter(|_| event.lasting_ns > 0) {
        event.message = finding::while_away(event.message, &turn.node);
    }
    let interruptions = turns().flat_map(|it| &it.interruptions);
    let own = interruptions.filter(|it| it.service == event.subject.name && it.running == 0);
    let down_ns = own.map(|it| it.down_ns).max();
    vec![
        match down_ns.filter(|_| event.kind == FindingKind::Outage) {
            Some(down_ns) => RatedFinding::from(event)
                .with_former_rating("outage", FindingSeverity::of_outage(down_ns)),
            None => event.into(),
        },
    ]
}

/// Returns the findings about a rebooted node itself: that it stays locked, or does not become
/// ready again.
pub(super) fn of_reboot(turn: &NodeMaintenance) -> impl Iterator<Item = SwarmFinding> {
    let node = &turn.node;
    let not_back = || SwarmFinding::new(FindingKind::NotBack, node, finding::not_back(node));
    let locked = turn.is_locked.then(|| SwarmFinding::locked(node));
    locked.into_iter().chain((!turn.is_back).then(not_back))
}
