//! Renders the report of a maintenance.

use super::{Maintenance, NodeMaintenance, judge};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::plural::counted;
use crate::base::time::{SECOND, SimTime, briefly, format_duration};
use crate::run::report::document::{
    Chart, Document, DocumentPart, ListItem, Rating, Table, TestCase,
};
use crate::run::report::finding::{FindingKind, OUTAGE_MIN_NS, RatedFinding, untested};
use crate::run::report::routes::RouteResult;
use crate::run::report::verdict::failing::FindingGround;
use crate::state::message::listed;
use crate::tools::deploy::plan::{Interruption, Shortfall};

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
    let mut parts = vec![DocumentPart::Table(turn_table(maintenance))];
    parts.extend(problem_sections(maintenance));
    parts.extend(uptime_section(maintenance));
    if !others.is_empty() {
        parts.push(DocumentPart::Heading("Orders compared".to_owned()));
        parts.push(DocumentPart::Table(order_table(maintenance, others)));
    }

    // The verdict appends its own sections, and lowers the rating if it fails or is incomplete.
    let nodes = counted(maintenance.nodes.len(), "node");
    maintenance.verdict.append_to_rehearsal(Document {
        title: format!("Maintenance of {nodes}, one after the other"),
        headline: headline(maintenance),
        verdict: Rating::Good,
        parts,
        cases: maintenance.nodes.iter().map(test_case).collect(),
    })
}

/// Returns a section for each kind of problem, one for the routes, and one for all other findings.
fn problem_sections(maintenance: &Maintenance) -> Vec<DocumentPart> {
    let attention = maintenance.nodes.iter().flat_map(attention_items);
    let sections: [(&str, Vec<ListItem>); 4] = [
        ("Needs attention", attention.collect()),
        ("Does not recover", unrecovered_items(maintenance)),
        ("Down for a while", outage_items(maintenance)),
        (
            "Fewer tasks than before for a while",
            shortage_items(maintenance),
        ),
    ];

    let mut parts = Vec::new();
    for (heading, items) in sections {
        if !items.is_empty() {
            parts.push(DocumentPart::Heading(heading.to_owned()));
            parts.push(DocumentPart::List(items));
        }
    }
    parts.extend(RouteResult::section(&maintenance.routes));

    let is_reported = |finding: &RatedFinding| has_section_for(maintenance, finding);
    let shows_remedies = true;
    parts.extend(
        maintenance
            .verdict
            .other_findings(is_reported, shows_remedies),
    );
    parts
}

fn uptime_section(maintenance: &Maintenance) -> Vec<DocumentPart> {
    let until = SimTime(maintenance.began_at.as_nanos() + maintenance.duration_ns);
    let chart = Chart::of_uptime(&maintenance.verdict.uptime, maintenance.began_at, until);
    if chart.lines.is_empty() {
        return Vec::new();
    }
    vec![
        DocumentPart::Heading("Available tasks over time (█ all, · none)".to_owned()),
        DocumentPart::Chart(chart),
    ]
}

/// Whether the sections of the report already show a finding.
fn has_section_for(maintenance: &Maintenance, finding: &RatedFinding) -> bool {
    let name = &finding.subject.name;
    let mut turns = maintenance.nodes.iter();
    match finding.kind {
        _ if finding.ground == FindingGround::Mistake => false,
        FindingKind::Outage => turns
            .flat_map(NodeMaintenance::outages)
            .any(|it| it.service == *name),
        FindingKind::Quorum => turns.any(NodeMaintenance::loses_quorum),
        FindingKind::Short => maintenance.short.iter().any(|it| it.service == *name),
        FindingKind::RunsTwice | FindingKind::TwoWriters => false,
        kind => !kind.is_of_specs(),
    }
}

fn rounded(duration_ns: u64) -> String {
    format_duration(duration_ns.next_multiple_of(SECOND))
}

/// Formats the length of an outage as the findings do.
fn downtime(duration_ns: u64) -> String {
    format_duration(briefly(duration_ns))
}

fn turn_table(maintenance: &Maintenance) -> Table {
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

/// Lists the problems to fix before the maintenance of a node, such as a lost quorum or data that
/// is left behind.
fn attention_items(turn: &NodeMaintenance) -> Vec<ListItem> {
    let mut items = Vec::new();
    let node = &turn.node;
    if turn.loses_quorum()
        && let Some(managers) = turn.managers
    {
        let text = format!(
            "While {node} is down, {} of the {} managers that must agree are reachable, so \
             nothing can be changed, and no task is replaced",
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
        let remedy = "→ set UNLOCK for the script, or run `docker swarm unlock` there";
        items.push(ListItem::judged(Rating::Bad, text).with([remedy.to_owned()]));
    }

    if !turn.is_back {
        let text = format!("{node} does not become ready again");
        items.push(ListItem::judged(Rating::Bad, text));
    }

    for volume in &turn.left_behind {
        items.push(ListItem::judged(Rating::Bad, volume.to_string()));
    }
    items
}

/// Lists the services that the maintenance leaves under-replicated, each with the reason and a
/// suggested fix if known.
fn unrecovered_items(maintenance: &Maintenance) -> Vec<ListItem> {
    let item = |shortfall: &Shortfall| {
        let text = format!(
            "{} has {} of {} tasks running",
            shortfall.service, shortfall.running, shortfall.wanted
        );
        let mut details = Vec::new();
        if !shortfall.why.is_empty() {
            details.push(shortfall.why.clone());
        }
        if !shortfall.way_out.is_empty() {
            details.push(untested(&shortfall.way_out));
        }
        ListItem::judged(Rating::Bad, text).with(details)
    };
    maintenance.short.iter().map(item).collect()
}

/// The times that one service has no running task.
#[derive(Default)]
struct MaintenanceOutages<'m> {
    /// The nodes whose maintenance takes the service down.
    turns: Vec<&'m NodeMaintenance>,
    longest_ns: u64,
}

fn outages_by_service(maintenance: &Maintenance) -> FlatMap<&str, MaintenanceOutages<'_>> {
    let mut services: FlatMap<&str, MaintenanceOutages<'_>> = FlatMap::default();
    for turn in &maintenance.nodes {
        for outage in turn.outages() {
            let outages = services.entry(&outage.service).or_default();
            outages.turns.push(turn);
            outages.longest_ns = outages.longest_ns.max(outage.down_ns);
        }
    }
    services
}

/// Lists the services that have no running task for a while, the longest outage first.
fn outage_items(maintenance: &Maintenance) -> Vec<ListItem> {
    let mut services: Vec<_> = outages_by_service(maintenance).into_iter().collect();
    services.order_by_key(|(_, outages)| std::cmp::Reverse(outages.longest_ns));
    services
        .iter()
        .map(|(service, outages)| outage_item(service, outages))
        .collect()
}

fn outage_item(service: &str, outages: &MaintenanceOutages<'_>) -> ListItem {
    let turns = &outages.turns;
    let nodes: Vec<&str> = turns.iter().map(|turn| turn.node.as_str()).collect();
    let times = match turns.len() {
        1 => "for ".to_owned(),
        count => format!("{count} times, for up to "),
    };
    let text = format!(
        "{service} is down {times}{} during the maintenance of {}",
        downtime(outages.longest_ns),
        listed(&nodes)
    );

    let why = turns
        .iter()
        .flat_map(|turn| &turn.unplaced)
        .find(|task| task.service() == service)
        .map(|task| task.why.clone());
    let rating = if outages.longest_ns < OUTAGE_MIN_NS {
        Rating::Warning
    } else {
        Rating::Bad
    };
    ListItem::judged(rating, text).with(why)
}

/// The times that one service loses some but not all of its tasks.
struct MaintenanceShortage<'m> {
    /// The interruption with the fewest running tasks.
    worst: &'m Interruption,
    total_ns: u64,
}

/// Lists the services that lose some but not all tasks while a node is maintained, with how many
/// remain at worst.
fn shortage_items(maintenance: &Maintenance) -> Vec<ListItem> {
    let mut services: FlatMap<&str, MaintenanceShortage<'_>> = FlatMap::default();
    let interruptions = maintenance
        .nodes
        .iter()
        .flat_map(|turn| &turn.interruptions);
    for interruption in interruptions.filter(|it| it.running > 0) {
        let shortage = services
            .entry(&interruption.service)
            .or_insert(MaintenanceShortage {
                worst: interruption,
                total_ns: 0,
            });
        if interruption.running < shortage.worst.running {
            shortage.worst = interruption;
        }
        shortage.total_ns += interruption.short_ns;
    }

    let items = services.into_iter().map(|(service, shortage)| {
        ListItem::new(format!(
            "{service} drops to {} of {} tasks, and lacks tasks for {} in total",
            shortage.worst.running,
            shortage.worst.of,
            rounded(shortage.total_ns)
        ))
    });
    items.collect()
}

fn order_table(chosen: &Maintenance, others: &[Maintenance]) -> Table {
    let mut table = Table::new(&[
        "order",
        "#takes",
        "#tasks moved",
        "#failed requests",
        "#services interrupted",
    ]);

    for maintenance in std::iter::once(chosen).chain(others) {
        let moved: u64 = maintenance.nodes.iter().map(|turn| turn.moved_tasks).sum();
        table.row([
            maintenance.order_by.as_str().to_owned(),
            rounded(maintenance.duration_ns),
            moved.to_string(),
            maintenance.failed_requests.to_string(),
            outages_by_service(maintenance).len().to_string(),
        ]);
    }
    table
}

fn headline(maintenance: &Maintenance) -> String {
    let takes = rounded(maintenance.duration_ns);
    let verdict = &maintenance.verdict;

    let problems = problem_sentences(maintenance);
    if !problems.is_empty() {
        return format!("{}. It takes {takes}.", problems.join(". "));
    }
    if let Some(finding) = verdict.findings.iter().find(|it| it.fails) {
        return format!("{}. It takes {takes}.", finding.text);
    }

    let requests = if maintenance.requests > 0 {
        ", and no request fails"
    } else {
        ""
    };
    let was_down = verdict
        .uptime
        .iter()
        .any(|uptime| uptime.series.first().is_some_and(|it| it.available == 0));
    let which = if was_down || !verdict.cut_short.is_empty() {
        " that ran steadily before"
    } else {
        ""
    };
    format!("It takes {takes}. Every service{which} keeps a running task{requests}.")
}

/// Returns a count with the singular or the plural after it, or `None` for 0.
fn nonzero(count: usize, singular: &str, plural: &str) -> Option<String> {
    match count {
        0 => None,
        1 => Some(format!("1 {singular}")),
        count => Some(format!("{count} {plural}")),
    }
}

/// Returns a sentence for each kind of problem that a maintenance has.
fn problem_sentences(maintenance: &Maintenance) -> Vec<String> {
    let turns = || maintenance.nodes.iter();
    let failed = maintenance.failed_requests;
    let sent = maintenance.requests;

    let sentences = [
        nonzero(
            maintenance.services_without_data.len(),
            "service starts without its data",
            "services start without their data",
        ),
        nonzero(
            maintenance.short.len(),
            "service does not recover",
            "services do not recover",
        ),
        nonzero(
            turns().filter(|turn| turn.loses_quorum()).count(),
            "node takes the quorum down when it reboots",
            "nodes take the quorum down when they reboot",
        ),
        nonzero(
            turns().filter(|turn| turn.is_locked).count(),
            "manager stays locked without its key",
            "managers stay locked without their key",
        ),
        longest_outage_sentence(maintenance),
        (failed > 0).then(|| format!("{failed} of {sent} requests fail")),
        nonzero(
            turns().map(|turn| turn.refusals.len()).sum(),
            "command is refused",
            "commands are refused",
        ),
        nonzero(
            turns().filter(|turn| !turn.is_back).count(),
            "node does not come back",
            "nodes do not come back",
        ),
    ];
    sentences.into_iter().flatten().collect()
}

fn longest_outage_sentence(maintenance: &Maintenance) -> Option<String> {
    let outages = maintenance.nodes.iter().flat_map(NodeMaintenance::outages);
    let longest = outages.max_by_key(|outage| outage.down_ns)?;
    let others = nonzero(
        outages_by_service(maintenance).len() - 1,
        "other service for a shorter time",
        "other services for a shorter time",
    );

    Some(format!(
        "{} is down for {}{}",
        longest.service,
        downtime(longest.down_ns),
        others.map(|it| format!(" and {it}")).unwrap_or_default()
    ))
}

/// What goes wrong while a node is maintained.
fn failures(turn: &NodeMaintenance) -> Vec<String> {
    let mut lines: Vec<String> = turn.left_behind.iter().map(ToString::to_string).collect();
    let node = &turn.node;
    if turn.loses_quorum() {
        lines.push(format!(
            "the managers lose their quorum while {node} is down"
        ));
    }
    lines.extend(
        judge::found_by_reboots(turn)
            .iter()
            .map(ToString::to_string),
    );
    for outage in turn.outages() {
        lines.push(format!(
            "{} is down for {} during the maintenance of {node}",
            outage.service,
            downtime(outage.down_ns)
        ));
    }
    lines.extend(turn.refusals.iter().cloned());
    if turn.failed_requests > 0 {
        lines.push(format!("{} requests fail", turn.failed_requests));
    }
    lines
}

fn test_case(turn: &NodeMaintenance) -> TestCase {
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
