//! Derives the findings of a maintenance. Where possible they name a service instead of a node,
//! because the placement of tasks changes from week to week.

use super::{Maintenance, NodeMaintenance};
use crate::run::report::finding::{
    FindingKind, FindingSeverity, RatedFinding, ServiceProblem, SwarmFinding,
};
use crate::run::report::verdict::failing::FindingGround;
use crate::state::message::finding;

/// Adds the findings of a maintenance to its verdict: the `problems` at its end, the `events`
/// during it, and failed reboots and requests. Also records refused commands and waits that timed
/// out. `awaiting_quorum` has the nodes after whose turns the swarm only waited for its quorum.
pub(super) fn judge(
    maintenance: &mut Maintenance,
    problems: &[ServiceProblem],
    events: Vec<SwarmFinding>,
    awaiting_quorum: &[String],
) {
    let findings = rated_findings(maintenance, problems, events);
    let findings = findings.into_iter().map(|finding| {
        // A task that briefly runs twice does not fail the maintenance.
        let is_harm = finding.kind != FindingKind::RunsTwice;
        finding.on_ground_if(is_harm, FindingGround::Question)
    });

    let Maintenance { nodes, verdict, .. } = maintenance;
    verdict.fail(nodes.iter().flat_map(|turn| turn.refusals.clone()));
    verdict.set_findings("maintain", findings);
    verdict
        .cut_short
        .extend(unknown_durations(nodes, awaiting_quorum));
}

/// Rates the `problems`, the `events`, the failed reboots and the failed requests, in this order.
fn rated_findings(
    maintenance: &Maintenance,
    problems: &[ServiceProblem],
    events: Vec<SwarmFinding>,
) -> Vec<RatedFinding> {
    let mut findings = shortfall_findings(problems);
    for event in events {
        findings.extend(rate_event(maintenance, event));
    }
    for turn in &maintenance.nodes {
        findings.extend(found_by_reboots(turn).into_iter().map(RatedFinding::from));
    }
    for route in &maintenance.routes {
        let failed = SwarmFinding::requests(&route.route, route.failed_requests, route.requests);
        findings.extend(failed.map(RatedFinding::from));
    }
    findings
}

/// Says for which nodes the duration is unknown because a wait timed out, and why it did.
fn unknown_durations(turns: &[NodeMaintenance], awaiting_quorum: &[String]) -> Vec<String> {
    let (blocked, busy): (Vec<String>, Vec<String>) = turns
        .iter()
        .filter(|it| it.is_cut_short)
        .map(|it| it.node.clone())
        .partition(|node| awaiting_quorum.contains(node));
    let reasons = [
        (
            busy,
            "the cluster was still busy when the rehearsal went on",
        ),
        (blocked, "the managers have lost their quorum"),
    ];

    reasons
        .into_iter()
        .filter(|(nodes, _)| !nodes.is_empty())
        .map(|(nodes, reason)| {
            let nodes = nodes.join(", ");
            format!("how long the maintenance of {nodes} takes, because {reason}")
        })
        .collect()
}

/// Rates the problems that services are left with. The first of each service is called `short`.
fn shortfall_findings(problems: &[ServiceProblem]) -> Vec<RatedFinding> {
    let mut findings = Vec::new();
    for of_service in problems.chunk_by(|a, b| a.service == b.service) {
        for (index, problem) in of_service.iter().enumerate() {
            let mut rated = RatedFinding::from(problem.finding())
                .with_former_rating("short", FindingSeverity::of_shortfall(problem.running));
            if index == 0 {
                rated = rated.with_kind_word("short");
            }
            findings.push(rated);
        }
    }
    findings
}

/// Rates a finding, and adds to its message which node was being maintained. A lost quorum becomes
/// one finding, with its own ID, for each node whose reboot causes it.
fn rate_event(maintenance: &Maintenance, mut event: SwarmFinding) -> Vec<RatedFinding> {
    let turns = || maintenance.nodes.iter();
    if event.kind == FindingKind::Quorum && turns().any(NodeMaintenance::loses_quorum) {
        let rated = RatedFinding::from(event);
        return turns()
            .filter(|turn| turn.loses_quorum())
            .map(|turn| rated.clone().with_id("quorum", &turn.node))
            .collect();
    }

    if event.lasting_ns > 0
        && let Some(turn) = turns().rfind(|it| maintenance.began_at + it.after_ns <= event.from)
    {
        event.message = finding::while_away(event.message, &turn.node);
    }

    let longest_down_ns = turns()
        .flat_map(NodeMaintenance::outages)
        .filter(|outage| outage.service == event.subject.name)
        .map(|outage| outage.down_ns)
        .max();
    let is_outage = event.kind == FindingKind::Outage;
    let mut rated = RatedFinding::from(event);
    if is_outage && let Some(down_ns) = longest_down_ns {
        rated = rated.with_former_rating("outage", FindingSeverity::of_outage(down_ns));
    }
    vec![rated]
}

/// Returns the findings about a rebooted node itself: that it stays locked, or does not become
/// ready again.
pub(super) fn found_by_reboots(turn: &NodeMaintenance) -> Vec<SwarmFinding> {
    let node = &turn.node;
    let mut findings = Vec::new();
    if turn.is_locked {
        findings.push(SwarmFinding::locked(node));
    }
    if !turn.is_back {
        let message = finding::not_back(node);
        findings.push(SwarmFinding::new(FindingKind::NotBack, node, message));
    }
    findings
}
