//! Summarizes a plan in one sentence, with the worst problem first.

use super::document::{duration, listed};
use super::judge::UNSEEN;
use super::{DeploymentPlan, RiskKind, Unplaced, WATCH_NS};
use crate::run::report::document::Rating;
use crate::run::report::finding::{FindingKind, OUTAGE_MIN_NS, RatedFinding};
use crate::state::model::TaskName;

/// The maximum number of outages that are named with their length.
const OUTAGES_SHOWN: usize = 3;

pub(super) fn rating(plan: &DeploymentPlan) -> Rating {
    if !plan.succeeds() {
        Rating::Bad
    } else if troubles(plan).is_empty() {
        Rating::Good
    } else {
        Rating::Warning
    }
}

/// Returns the conditions, such as "a tag has moved", under which a service that looks unchanged
/// would be updated.
pub(super) fn unseen(plan: &DeploymentPlan) -> Vec<&'static str> {
    let assumed = UNSEEN
        .iter()
        .filter(|(kind, _)| plan.verdict.assumed.iter().any(|it| it.is(*kind)));
    assumed.map(|(_, what)| *what).collect()
}

pub(super) fn headline(plan: &DeploymentPlan) -> String {
    if let Some(refusal) = &plan.refusal {
        let first = refusal.lines().next().unwrap_or_default();
        return format!("Docker refuses the stack: {}", first.trim());
    }
    let mut clauses = troubles(plan);
    if plan.short.is_empty() && plan.unplaced.iter().all(|one| one.may_fit) {
        let subject = if clauses.is_empty() {
            "Everything"
        } else if plan
            .verdict
            .findings
            .iter()
            .any(|it| it.kind == FindingKind::Exits)
        {
            "everything else"
        } else if left_to_chance(plan).next().is_some() {
            "with luck, everything"
        } else {
            "everything"
        };
        clauses.push(format!("{subject} {}", result(plan)));
    }
    let gaps = plan
        .interruptions
        .iter()
        .filter(|it| it.running == 0 && it.down_ns < OUTAGE_MIN_NS && recovers(plan, &it.service));
    let longest = duration(gaps.clone().map(|it| it.down_ns).max().unwrap_or(0));
    clauses.extend(clause(
        gaps.map(|it| it.service.as_str()),
        &format!("is down for {longest}"),
        &format!("are down for up to {longest}"),
    ));
    clauses.extend(clause(
        plan.reruns.iter().map(String::as_str),
        "runs again",
        "run again",
    ));
    clauses.extend(clause(
        plan.unlisted.iter().map(String::as_str),
        "is not in the files and stays (--prune removes it)",
        "are not in the files and stay (--prune removes them)",
    ));
    format!("{}.", clauses.join("; "))
}

/// Returns the end of the headline for a plan in which no service lacks tasks, such as "would run,
/// after 5s".
fn result(plan: &DeploymentPlan) -> String {
    if let Some(room) = clause(
        plan.unplaced.iter().map(Unplaced::service),
        "finds room",
        "find room",
    ) {
        return format!("would run, if {room}");
    }
    match (
        plan.timeline.is_empty(),
        plan.settled_after_ns,
        &unseen(plan)[..],
    ) {
        (true, _, []) => "runs and stays as it is".to_owned(),
        (true, _, unseen) => format!(
            "runs, and no task is replaced unless {}",
            unseen.join(" or ")
        ),
        (false, Some(after_ns), _) => format!("would run, after {}", duration(after_ns)),
        (false, None, _) => format!(
            "would run, but the cluster is still busy after {}",
            duration(WATCH_NS)
        ),
    }
}

/// Returns the findings about services for which other runs of the deployment end differently.
fn left_to_chance(plan: &DeploymentPlan) -> impl Iterator<Item = &RatedFinding> {
    let findings = plan.verdict.findings.iter();
    findings.filter(|it| it.kind == FindingKind::ByChance)
}

fn recovers(plan: &DeploymentPlan, service: &str) -> bool {
    plan.short
        .iter()
        .all(|it| it.service != service || it.running > 0)
        && plan.unplaced.iter().all(|it| it.service() != service)
}

/// Returns a clause of the headline for each kind of problem in the plan.
fn troubles(plan: &DeploymentPlan) -> Vec<String> {
    let risky = |kind: RiskKind| {
        let new = plan
            .risks
            .iter()
            .filter(move |it| it.kind == kind && it.is_new);
        new.map(|it| TaskName::parse(&it.subject).service)
    };
    let short = |is_meant: fn(u64, u64) -> bool| {
        let meant = plan.short.iter().filter(move |it| {
            is_meant(it.running, it.wanted) && !plan.starting.contains(&it.service)
        });
        meant.map(|it| it.service.as_str())
    };
    let waiting = plan
        .unplaced
        .iter()
        .filter(|it| !it.may_fit)
        .map(Unplaced::service);
    let is_whole = plan.short.is_empty() && waiting.clone().next().is_none();
    let was_up = |service: &&str| {
        plan.interruptions
            .iter()
            .any(|it| it.service == *service && it.running == 0)
    };
    let down: Vec<&str> = short(|running, wanted| running == 0 && wanted > 0)
        .chain(waiting.clone().filter(was_up))
        .collect();
    let lacking = waiting
        .chain(short(|running, wanted| running < wanted))
        .filter(|it| !down.contains(it));
    let broken = plan.routes.iter().filter(|it| it.stays_broken && is_whole);
    let mut clauses = vec![
        clause(
            risky(RiskKind::DataLeftBehind),
            "starts without its data",
            "start without their data",
        ),
        clause(
            risky(RiskKind::DataPruned),
            "is removed and leaves its data unused",
            "are removed and leave their data unused",
        ),
        clause(down.iter().copied(), "stays down", "stay down"),
        clause(lacking, "lacks tasks", "lack tasks"),
        clause(
            broken.map(|it| it.route.as_str()),
            "keeps failing requests",
            "keep failing requests",
        ),
        clause(
            short(|running, wanted| running >= wanted),
            "is not updated",
            "are not updated",
        ),
    ];
    let mut outages = plan
        .interruptions
        .iter()
        .filter(|it| it.down_ns >= OUTAGE_MIN_NS && recovers(plan, &it.service));
    let longest = outages.by_ref().take(OUTAGES_SHOWN);
    clauses.extend(longest.map(|it| {
        Some(format!(
            "{} is down for {}",
            it.service,
            duration(it.down_ns)
        ))
    }));
    clauses.extend([
        clause(
            outages.map(|it| it.service.as_str()),
            "is down for a shorter time",
            "are down for a shorter time",
        ),
        clause(
            risky(RiskKind::NameTaken),
            "takes the name of another service",
            "take the names of other services",
        ),
        clause(
            risky(RiskKind::VolumeKept),
            "keeps its old volume",
            "keep their old volumes",
        ),
    ]);
    clauses
        .into_iter()
        .chain(other_problem_clauses(plan))
        .flatten()
        .collect()
}

/// Returns the headline clauses for late health checks, images that exit, shared data and
/// temporarily failing requests.
fn other_problem_clauses(plan: &DeploymentPlan) -> Vec<Option<String>> {
    let first = |kind| {
        let mut all = plan.verdict.findings.iter();
        all.find(|it| it.kind == kind).map(|it| it.text.clone())
    };
    let routes = || plan.routes.iter().filter(|it| !it.stays_broken);
    let (failed, sent): (u64, u64) = (
        routes().map(|it| it.failed_requests).sum(),
        routes().map(|it| it.requests).sum(),
    );
    vec![
        clause(
            plan.starting.iter().map(String::as_str),
            "waits for its first health check",
            "wait for their first health checks",
        ),
        first(FindingKind::Exits),
        first(FindingKind::SharedData),
        first(FindingKind::TwoWriters),
        (failed > 0).then(|| format!("{failed} of {sent} requests fail")),
        clause(
            left_to_chance(plan).map(|it| it.subject.name.as_str()),
            "ends well or badly by chance",
            "end well or badly by chance",
        ),
    ]
}

fn clause<'n>(names: impl Iterator<Item = &'n str>, one: &str, many: &str) -> Option<String> {
    let mut names: Vec<&str> = names.collect();
    names.dedup();
    match names[..] {
        [] => None,
        [name] => Some(format!("{name} {one}")),
        _ => Some(format!("{} {many}", listed(&names))),
    }
}
