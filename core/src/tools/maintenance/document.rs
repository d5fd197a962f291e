//! Renders the report of a maintenance.

use super::{Maintenance, NodeMaintenance, judge};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::time::{SECOND, SimTime, briefly, format_duration};
use crate::run::report::document::{
    Chart, Document, DocumentPart, ListItem, Rating, Table, TestCase,
};
use crate::run::report::finding::{FindingKind, OUTAGE_MIN_NS, RatedFinding, untested};
use crate::run::report::routes::RouteResult;
use crate::state::message::listed;
use crate::state::model::TaskName;
use crate::tools::plan::Shortfall;

/// Returns the report of a maintenance, with its shell script. `others` are the other node orders
/// that were tried.
///
/// The script is left out if it contains a value that reports mask. The script itself cannot be
/// masked, because it compares these values with the real cluster. It is also left out if the
/// set-up has failed.
pub fn document(maintenance: &Maintenance, others: &[Maintenance]) -> Document {
    let mut document = document_without_script(maintenance, others);
    if maintenance.has_failed_setup() {
        let why = "No script is written, because the set-up failed.";
        document.parts.push(DocumentPart::Paragraph(why.to_owned()));
        return document;
    }
    if maintenance.script_has_hidden_values() {
        let why = "The script is left out, because it has the value of a variable.";
        document.parts.push(DocumentPart::Paragraph(why.to_owned()));
        return document;
    }
    document.parts.extend([
        DocumentPart::Heading("Commands".to_owned()),
        DocumentPart::Commands(maintenance.script.lines().map(str::to_owned).collect()),
    ]);
    document
}

/// Like [`document`], but without the shell script, for a caller that passes the script on in
/// another way.
pub fn document_without_script(maintenance: &Maintenance, others: &[Maintenance]) -> Document {
    let count = maintenance.nodes.len();
    let plural = if count == 1 { "" } else { "s" };
    let mut parts = vec![DocumentPart::Table(turns(maintenance))];
    let mut section = |heading: &str, items: Vec<ListItem>| {
        if !items.is_empty() {
            parts.push(DocumentPart::Heading(heading.to_owned()));
            parts.push(DocumentPart::List(items));
        }
    };
    section("Needs attention", trouble(maintenance));
    section("Does not recover", lasting(maintenance));
    section("Down for a while", unserved(maintenance));
    section("Fewer tasks than before for a while", short(maintenance));
    parts.extend(RouteResult::section(&maintenance.routes));
    let is_told = |it: &RatedFinding| {
        let name = &it.subject.name;
        let mut turns = maintenance.nodes.iter();
        match it.kind {
            FindingKind::Outage => turns
                .flat_map(|it| &it.interruptions)
                .any(|it| it.service == *name && it.running == 0),
            FindingKind::Quorum => turns.any(NodeMaintenance::loses_quorum),
            FindingKind::Short => maintenance.short.iter().any(|it| it.service == *name),
            FindingKind::RunsTwice | FindingKind::TwoWriters => false,
            kind => !kind.is_of_specs(),
        }
    };
    parts.extend(maintenance.verdict.other_findings(is_told, true));

    let until = SimTime(maintenance.began_at.as_nanos() + maintenance.duration_ns);
    let chart = Chart::of_uptime(&maintenance.verdict.uptime, maintenance.began_at, until);
    if !chart.lines.is_empty() {
        parts.push(DocumentPart::Heading(
            "Available tasks over time (█ all, · none)".to_owned(),
        ));
        parts.push(DocumentPart::Chart(chart));
    }
    if !others.is_empty() {
        parts.push(DocumentPart::Heading("Orders compared".to_owned()));
        parts.push(DocumentPart::Table(orders(maintenance, others)));
    }
    maintenance.verdict.append_to_rehearsal(Document {
        title: format!("Maintenance of {count} node{plural}, one after the other"),
        headline: headline(maintenance),
        verdict: Rating::Good,
        parts,
        cases: maintenance.nodes.iter().map(case).collect(),
    })
}

fn rounded(duration_ns: u64) -> String {
    format_duration(duration_ns.next_multiple_of(SECOND))
}

/// Formats the length of an outage as the findings do.
fn downtime(duration_ns: u64) -> String {
    format_duration(briefly(duration_ns))
}

fn turns(maintenance: &Maintenance) -> Table {
    let mut table = Table::new(&[
        "node",
        "#starts after",
        "#drained in",
        "#takes",
        "#tasks moved",
    ]);
    let has_requests = maintenance.requests > 0;
    if has_requests {
        table.columns.push(("failed requests".to_owned(), true));
    }
    for turn in &maintenance.nodes {
        let mut cells = vec![
            turn.node.clone(),
            rounded(turn.after_ns),
            rounded(turn.drain_ns),
            rounded(turn.duration_ns),
            turn.moved_tasks.to_string(),
        ];
        if has_requests {
            cells.push(turn.failed_requests.to_string());
        }
        table.row(cells);
    }
    table
}

/// Lists the problems to fix before the maintenance, such as a lost quorum or data that is left
/// behind.
fn trouble(maintenance: &Maintenance) -> Vec<ListItem> {
    let mut items = Vec::new();
    for turn in &maintenance.nodes {
        let node = &turn.node;
        if let Some(managers) = turn.managers.filter(|_| turn.loses_quorum()) {
            let text = format!(
                "While {node} is down, {} of the {} managers that must agree are reachable, so nothing can be \
                 changed, and no task is replaced",
                managers.reachable, managers.quorum
            );
            items.push(ListItem::judged(Rating::Bad, text));
        }
        for refusal in &turn.refusals {
            items.push(ListItem::judged(Rating::Bad, refusal.clone()));
        }
        if turn.is_locked {
            let text = format!(
                "{node} stays locked after its reboot, and counts for no quorum until it is unlocked"
            );
            items.push(ListItem::judged(Rating::Bad, text).with([
                "→ set UNLOCK for the script, or run `docker swarm unlock` there".to_owned(),
            ]));
        }
        if !turn.is_back {
            let text = format!("{node} does not become ready again");
            items.push(ListItem::judged(Rating::Bad, text));
        }
        for volume in &turn.left_behind {
            items.push(ListItem::judged(Rating::Bad, volume.to_string()));
        }
    }
    items
}

/// Lists the services that the maintenance leaves under-replicated, each with the reason and a
/// suggested fix if known.
fn lasting(maintenance: &Maintenance) -> Vec<ListItem> {
    let item = |one: &Shortfall| {
        let text = format!(
            "{} has {} of {} tasks running",
            one.service, one.running, one.wanted
        );
        let why = Some(&one.why).filter(|why| !why.is_empty()).cloned();
        let way_out = Some(&one.way_out).filter(|way_out| !way_out.is_empty());
        let details = why.into_iter().chain(way_out.map(untested));
        ListItem::judged(Rating::Bad, text).with(details)
    };
    maintenance.short.iter().map(item).collect()
}

/// Lists the services that have no running task for a while, each with the nodes whose maintenance
/// causes that.
fn unserved(maintenance: &Maintenance) -> Vec<ListItem> {
    let mut services: FlatMap<&str, Vec<(&NodeMaintenance, u64)>> = FlatMap::default();
    for turn in &maintenance.nodes {
        for one in turn.interruptions.iter().filter(|one| one.running == 0) {
            services
                .entry(&one.service)
                .or_default()
                .push((turn, one.down_ns));
        }
    }
    let longest_ns = |turns: &[(&NodeMaintenance, u64)]| {
        let times = turns.iter().map(|(_, short_ns)| *short_ns);
        times.max().unwrap_or(0)
    };
    let mut services: Vec<_> = services.into_iter().collect();
    services.order_by_key(|(_, turns)| std::cmp::Reverse(longest_ns(turns)));
    let item = |(service, turns): (&str, Vec<(&NodeMaintenance, u64)>)| {
        let nodes: Vec<&str> = turns.iter().map(|(turn, _)| turn.node.as_str()).collect();
        let times = match turns.len() {
            1 => "for ".to_owned(),
            count => format!("{count} times, for up to "),
        };
        let text = format!(
            "{service} is down {times}{} during the maintenance of {}",
            downtime(longest_ns(&turns)),
            listed(&nodes)
        );
        let waits = turns.iter().flat_map(|(turn, _)| &turn.unplaced);
        let mut waits = waits.filter(|one| one.service() == service);
        let why = waits.next().map(|one| one.why.clone());
        let rating = if longest_ns(&turns) < OUTAGE_MIN_NS {
            Rating::Warning
        } else {
            Rating::Bad
        };
        ListItem::judged(rating, text).with(why)
    };
    services.into_iter().map(item).collect()
}

/// Lists the services that lose some but not all tasks while a node is maintained, with how many
/// remain at worst.
fn short(maintenance: &Maintenance) -> Vec<ListItem> {
    let mut services: FlatMap<&str, (u64, u64, u64)> = FlatMap::default();
    for turn in &maintenance.nodes {
        for one in turn.interruptions.iter().filter(|one| one.running > 0) {
            let lowest = services
                .entry(&one.service)
                .or_insert((one.running, one.of, 0));
            if one.running < lowest.0 {
                (lowest.0, lowest.1) = (one.running, one.of);
            }
            lowest.2 += one.short_ns;
        }
    }
    let item = |(service, (running, of, short_ns)): (&str, (u64, u64, u64))| {
        ListItem::new(format!(
            "{service} drops to {running} of {of} tasks, and lacks tasks for {} in total",
            rounded(short_ns)
        ))
    };
    services.into_iter().map(item).collect()
}

fn orders(chosen: &Maintenance, others: &[Maintenance]) -> Table {
    let mut table = Table::new(&[
        "order",
        "#takes",
        "#tasks moved",
        "#failed requests",
        "#services interrupted",
    ]);
    for one in std::iter::once(chosen).chain(others) {
        let moved: u64 = one.nodes.iter().map(|turn| turn.moved_tasks).sum();
        table.row([
            one.order_by.as_str().to_owned(),
            rounded(one.duration_ns),
            moved.to_string(),
            one.failed_requests.to_string(),
            unserved(one).len().to_string(),
        ]);
    }
    table
}

fn headline(maintenance: &Maintenance) -> String {
    let takes = rounded(maintenance.duration_ns);
    let turns = || maintenance.nodes.iter();
    let (failed, sent) = (maintenance.failed_requests, maintenance.requests);
    let counted = |count: usize, one: &str, many: &str| match count {
        0 => None,
        1 => Some(format!("1 {one}")),
        count => Some(format!("{count} {many}")),
    };
    let left = turns()
        .flat_map(|turn| &turn.left_behind)
        .filter_map(|it| it.arg("task"));
    let left: FlatSet<String> = left
        .map(|task| TaskName::parse(&task.to_string()).service.to_owned())
        .collect();
    let down = turns()
        .flat_map(|turn| &turn.interruptions)
        .filter(|it| it.running == 0);
    let longest = down.max_by_key(|it| it.down_ns).map(|it| {
        let others = counted(
            unserved(maintenance).len() - 1,
            "other service for a shorter time",
            "other services for a shorter time",
        );
        format!(
            "{} is down for {}{}",
            it.service,
            downtime(it.down_ns),
            others.map(|it| format!(" and {it}")).unwrap_or_default()
        )
    });
    let troubles = [
        counted(
            left.len(),
            "service starts without its data",
            "services start without their data",
        ),
        counted(
            maintenance.short.len(),
            "service does not recover",
            "services do not recover",
        ),
        counted(
            turns().filter(|turn| turn.loses_quorum()).count(),
            "node takes the quorum down when it reboots",
            "nodes take the quorum down when they reboot",
        ),
        counted(
            turns().filter(|turn| turn.is_locked).count(),
            "manager stays locked without its key",
            "managers stay locked without their key",
        ),
        longest,
        (failed > 0).then(|| format!("{failed} of {sent} requests fail")),
        counted(
            turns().map(|turn| turn.refusals.len()).sum(),
            "command is refused",
            "commands are refused",
        ),
        counted(
            turns().filter(|turn| !turn.is_back).count(),
            "node does not come back",
            "nodes do not come back",
        ),
    ];
    let mut troubles: Vec<String> = troubles.into_iter().flatten().collect();
    if troubles.is_empty() {
        troubles.extend(
            maintenance
                .verdict
                .findings
                .iter()
                .find(|it| it.fails)
                .map(|it| it.text.clone()),
        );
    }
    if troubles.is_empty() {
        let requests = if sent > 0 {
            ", and no request fails"
        } else {
            ""
        };
        let verdict = &maintenance.verdict;
        let was_down = verdict
            .uptime
            .iter()
            .any(|it| it.series.first().is_some_and(|it| it.available == 0));
        let which = if was_down || !verdict.cut_short.is_empty() {
            " that ran steadily before"
        } else {
            ""
        };
        format!("It takes {takes}. Every service{which} keeps a running task{requests}.")
    } else {
        format!("{}. It takes {takes}.", troubles.join(". "))
    }
}

/// What goes wrong while a node is maintained.
fn failures(turn: &NodeMaintenance) -> Vec<String> {
    let mut lines: Vec<String> = turn.left_behind.iter().map(ToString::to_string).collect();
    let node = &turn.node;
    lines.extend(
        (turn.loses_quorum())
            .then(|| format!("the managers lose their quorum while {node} is down")),
    );
    lines.extend(judge::of_reboot(turn).map(|it| it.to_string()));
    let outages = turn.interruptions.iter().filter(|it| it.running == 0);
    lines.extend(outages.map(|it| {
        format!(
            "{} is down for {} during the maintenance of {node}",
            it.service,
            downtime(it.down_ns)
        )
    }));
    lines.extend(turn.refusals.iter().cloned());
    if turn.failed_requests > 0 {
        lines.push(format!("{} requests fail", turn.failed_requests));
    }
    lines
}

fn case(turn: &NodeMaintenance) -> TestCase {
    TestCase {
        name: turn.node.clone(),
        verdict: if turn.succeeds() {
            Rating::Good
        } else {
            Rating::Bad
        },
        text: failures(turn).join("\n"),
        place: None,
    }
}
