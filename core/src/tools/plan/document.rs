//! A plan as a document: changes, timeline, problems, risks.

use super::headline::{headline, rating, unseen};
use super::{ChangeKind, DeploymentPlan, ObjectChange, Risk, RiskKind, Unplaced, values};
use crate::base::collections::FlatSet;
use crate::base::time::{briefly, format_duration};
use crate::base::units::Cpus;
use crate::docker::cli::print::binary_size;
use crate::docker::compose::LABEL_IMAGE;
use crate::run::report::document::{
    Document, DocumentPart, FileLocation, ListItem, Rating, Table, TestCase, text,
};
use crate::run::report::finding::FindingKind;
use crate::run::report::finding::{FindingSeverity, OUTAGE_MIN_NS, untested};
use crate::run::report::routes::RouteResult;
use crate::state::model::TaskName;

/// The maximum number of rows of the timeline.
const EVENTS_SHOWN: usize = 60;
/// The maximum number of fixes that the report suggests for a task that fits on no node.
const REMEDIES_SHOWN: usize = 3;
/// The maximum number of names in a list.
const NAMES_SHOWN: usize = 6;
/// The maximum number of changed or removed objects that the shortest report still lists one by
/// one.
const CHANGES_SHOWN: usize = 3;
/// The width of [`render`].
const WIDTH: usize = 100;

/// Renders a plan as text.
pub fn render(plan: &DeploymentPlan) -> String {
    text(&document(plan), WIDTH)
}

/// Returns the report of a plan as a [`Document`], which can be rendered in several formats.
pub fn document(plan: &DeploymentPlan) -> Document {
    let mut parts = Vec::new();
    let changes: Vec<ListItem> = plan.changes.iter().filter_map(change).collect();
    if !changes.is_empty() {
        parts.push(DocumentPart::List(changes));
    }
    let mut section = |heading: &str, items: Vec<ListItem>| {
        if !items.is_empty() {
            parts.push(DocumentPart::Heading(heading.to_owned()));
            parts.push(DocumentPart::List(items));
        }
    };
    let warnings = plan.warnings.iter();
    section("Docker warns", warnings.map(ListItem::new).collect());
    if let Some(refusal) = &plan.refusal {
        let heading = if plan.has_changes() {
            "Docker refuses, after the changes above"
        } else {
            "Docker refuses"
        };
        let lines = refusal.lines().map(str::trim);
        section(heading, lines.map(ListItem::new).collect());
    } else {
        section("Cannot be placed", unplaced(plan));
        let (lacking, whole): (Vec<_>, Vec<_>) =
            plan.short.iter().partition(|it| it.running < it.wanted);
        section("Lack tasks", short(&lacking));
        section("Not updated", short(&whole));
        let cut = plan.cut_routes.iter().map(|it| {
            ListItem::judged(
                if it.fails {
                    Rating::Bad
                } else {
                    Rating::Warning
                },
                it.message.to_string(),
            )
        });
        section("Cut off from its proxy or caller", cut.collect());
        section("Fewer tasks than before for a while", interruptions(plan));
        let (new, known): (Vec<&Risk>, Vec<&Risk>) =
            plan.risks.iter().partition(|risk| risk.is_new);
        section("Risks", risks(&new));
        section("Existing risks", risks(&known));
        parts.extend(RouteResult::section(&plan.routes));
        parts.extend(plan.verdict.other_findings(
            |it| !it.kind.is_of_specs() && it.kind != FindingKind::ByChance,
            true,
        ));
        parts.push(DocumentPart::Picture {
            svg: plan.picture.clone(),
            caption: "The cluster after the deployment".to_owned(),
        });
        if !plan.timeline.is_empty() {
            parts.push(DocumentPart::Heading("What happens".to_owned()));
            parts.push(DocumentPart::Table(timeline(plan)));
        }
        parts.extend(worst_loss(plan).map(DocumentPart::Paragraph));
    }

    plan.verdict.append_to_rehearsal(Document {
        title: title(plan),
        headline: headline(plan),
        verdict: rating(plan),
        parts,
        cases: cases(plan),
    })
}

/// Returns the parts of a plan that the short report keeps: docker's warnings and the changes. New
/// objects share a line. With `is_tight`, so do changed and removed objects, unless they are few.
pub(crate) fn folded_parts(plan: &DeploymentPlan, is_tight: bool) -> Vec<DocumentPart> {
    let mut items = Vec::new();
    for (action, sign) in [
        (ChangeKind::Create, '+'),
        (ChangeKind::Change, '~'),
        (ChangeKind::Remove, '-'),
    ] {
        let own: Vec<&ObjectChange> = plan
            .changes
            .iter()
            .filter(|it| it.action == action)
            .collect();
        if action != ChangeKind::Create && (!is_tight || own.len() <= CHANGES_SHOWN) {
            items.extend(own.into_iter().filter_map(change));
            continue;
        }
        let kinds: FlatSet<&str> = own.iter().map(|it| it.kind).collect();
        let kinds = kinds.into_iter().rev().map(|kind| {
            let names: Vec<&str> = own
                .iter()
                .filter(|it| it.kind == kind)
                .map(|it| it.name.as_str())
                .collect();
            match names[..] {
                [name] => format!("{kind} {name}"),
                _ if is_tight && action == ChangeKind::Create => format!("{} {kind}s", names.len()),
                _ => format!("{kind}s {}", listed(&names)),
            }
        });
        let kinds: Vec<String> = kinds.collect();
        items.extend(
            (!kinds.is_empty()).then(|| ListItem::new(format!("{sign} {}", kinds.join("; ")))),
        );
    }
    let warnings = plan
        .warnings
        .iter()
        .take(if is_tight { 1 } else { NAMES_SHOWN });
    items.extend(warnings.map(|it| ListItem::new(format!("Docker warns: {it}"))));
    Vec::from_iter((!items.is_empty()).then_some(DocumentPart::List(items)))
}

/// A list of names. If there are many, the last ones are only counted.
pub(super) fn listed(names: &[&str]) -> String {
    let shown = names.len().min(NAMES_SHOWN);
    match names.len() - shown {
        0 => names.join(", "),
        more => format!("{} and {more} more", names[..shown].join(", ")),
    }
}

pub(super) fn duration(duration_ns: u64) -> String {
    format_duration(briefly(duration_ns))
}

fn title(plan: &DeploymentPlan) -> String {
    let count = |action: ChangeKind| {
        let changes = plan.changes.iter();
        changes.filter(|change| change.action == action).count()
    };
    let changes = if plan.refusal.is_some() && !plan.has_changes() {
        return format!("Stack {}: cannot be deployed", plan.stack);
    } else if plan.has_changes() {
        format!(
            "{} to create, {} to change, {} to remove",
            count(ChangeKind::Create),
            count(ChangeKind::Change),
            count(ChangeKind::Remove)
        )
    } else {
        "nothing to change".to_owned()
    };
    let kept = match count(ChangeKind::Keep) {
        0 => String::new(),
        kept if !unseen(plan).is_empty() => format!("; {kept} as in the snapshot"),
        1 => "; 1 stays as it is".to_owned(),
        kept => format!("; {kept} stay as they are"),
    };
    format!("Stack {}: {changes}{kept}", plan.stack)
}

fn change(change: &ObjectChange) -> Option<ListItem> {
    let sign = match change.action {
        ChangeKind::Create => '+',
        ChangeKind::Change => '~',
        ChangeKind::Remove => '-',
        ChangeKind::Keep => return None,
    };
    let (kind, name) = (change.kind, &change.name);
    let (replaced, present) = (change.replaced_tasks, change.present_tasks);
    let tasks = match change.action {
        ChangeKind::Change if kind == "service" && replaced == 0 => {
            " (no task is replaced)".to_owned()
        }
        ChangeKind::Change if kind == "service" && change.fields.is_empty() => {
            format!(" (its unfinished update goes on: {replaced} of {present} tasks are replaced)")
        }
        ChangeKind::Change if kind == "service" => {
            format!(" ({replaced} of {present} tasks are replaced)")
        }
        ChangeKind::Remove if present == 1 => " (with 1 task)".to_owned(),
        ChangeKind::Remove if present > 0 => format!(" (with {present} tasks)"),
        _ => String::new(),
    };
    // Skip the stack's image label, which only repeats the change of the image.
    let fields = change.fields.iter();
    let fields = fields.filter(|field| !field.path.ends_with(LABEL_IMAGE));
    let fields =
        fields.map(|field| format!("{}: {}", values::name(&field.path), values::change(field)));
    Some(ListItem::new(format!("{sign} {kind} {name}{tasks}")).with(fields))
}

fn timeline(plan: &DeploymentPlan) -> Table {
    let mut table = Table::new(&["#after", "event"]);
    let mut last = None;
    for moment in plan.timeline.iter().take(EVENTS_SHOWN) {
        let is_same = last.replace(moment.after_ns) == Some(moment.after_ns);
        for (index, line) in moment.text.lines().enumerate() {
            let at = if is_same || index > 0 {
                String::new()
            } else {
                duration(moment.after_ns)
            };
            table.row([at, line.to_owned()]);
        }
    }
    if plan.timeline.len() > EVENTS_SHOWN {
        let more = plan.timeline.len() - EVENTS_SHOWN;
        table.row([String::new(), format!("and {more} more events")]);
    }
    table
}

fn interruptions(plan: &DeploymentPlan) -> Vec<ListItem> {
    let item = |one: &super::Interruption| {
        let (service, running, of) = (&one.service, one.running, one.of);
        let short = duration(one.short_ns);
        let text = format!(
            "{service} drops to {running} of {of} tasks, and lacks tasks for {short} in total"
        );
        match one.down_ns {
            ..OUTAGE_MIN_NS => ListItem::new(text),
            _ if one.down_ns == one.short_ns => ListItem::judged(Rating::Warning, text),
            down_ns => ListItem::judged(
                Rating::Warning,
                format!("{text}, {} of it without any", duration(down_ns)),
            ),
        }
    };
    plan.interruptions.iter().map(item).collect()
}

/// Lists the tasks that fit on no node. Tasks of a service that wait for the same reason share an
/// item.
fn unplaced(plan: &DeploymentPlan) -> Vec<ListItem> {
    let is_alike = |a: &Unplaced, b: &Unplaced| {
        let reason = |one: &Unplaced| (one.why.clone(), one.waits_already, one.may_fit);
        a.service() == b.service() && reason(a) == reason(b)
    };
    let item = |group: &[Unplaced]| {
        let names: Vec<&str> = group.iter().map(|one| one.task.as_str()).collect();
        let first = &group[0];
        let (verdict, already) = match first {
            Unplaced { may_fit: true, .. } => (Rating::Warning, " (where others run is a guess)"),
            Unplaced {
                waits_already: true,
                ..
            } => (Rating::Bad, " (as before)"),
            _ => (Rating::Bad, ""),
        };
        let remedies = first.remedies.iter().take(REMEDIES_SHOWN);
        ListItem::judged(
            verdict,
            format!("{}: {}{already}", listed(&names), first.why),
        )
        .with(remedies.map(|remedy| format!("to place it: {remedy}")))
    };
    plan.unplaced.chunk_by(is_alike).map(item).collect()
}

fn short(services: &[&super::Shortfall]) -> Vec<ListItem> {
    let item = |one: &&super::Shortfall| {
        let way_out = Some(&one.way_out).filter(|way_out| !way_out.is_empty());
        ListItem::judged(Rating::Bad, one.summary()).with(way_out.map(untested))
    };
    services.iter().map(item).collect()
}

/// The heading for all risks of a kind.
const fn heading(kind: RiskKind) -> &'static str {
    match kind {
        RiskKind::DataLeftBehind => "Data is left behind",
        RiskKind::DataPruned => "Data loses its service",
        RiskKind::NameTaken => "Two services answer to one name",
        RiskKind::VolumeKept => "Docker does not change existing volumes",
        RiskKind::UpdateStuck => "An update never finishes",
        RiskKind::TwoWriters => "Old and new task write to the same volume during an update",
        RiskKind::NetworkKept => "Docker does not change existing networks",
        RiskKind::PortChange => "The routing mesh loses tasks, although the update completes",
        RiskKind::NodeLoss => "If the node fails, tasks fit on no other node",
        RiskKind::OneNode => "Runs on one node only",
        RiskKind::SameNode => "All tasks are on one node and fail together",
        RiskKind::LocalVolume => "A task that moves finds an empty volume",
        RiskKind::BindMount => "The path must exist on every node that may run the task",
        RiskKind::Update => "An update stops all tasks at once",
        RiskKind::TwoInSlot => {
            "The next task starts after at most a minute, even if the old one is still stopping"
        }
        RiskKind::NeverRestarts => "Not started again after its node fails or is drained",
        RiskKind::RestartWindow => "The restart limit is never reached: the window is too short",
        RiskKind::HostPort => "A host port is available once per node",
        RiskKind::DependsOn => "`depends_on` has no effect in a swarm: all services start at once",
        RiskKind::SingleManager => {
            "The only manager, so nothing can be changed and no task is replaced while it is down"
        }
        RiskKind::Quorum => "If one more manager fails, nothing can be changed",
        RiskKind::OneTask => "One task, so unavailable while it starts on another node",
        RiskKind::NoHealthCheck => "Has no health check, so it gets requests before it is ready",
        RiskKind::BusyManagers => "Managers that run tasks",
    }
}

/// Returns a list item for each kind of risk, with the affected services, networks or nodes.
/// `risks` must be sorted by kind.
fn risks(risks: &[&Risk]) -> Vec<ListItem> {
    let item = |group: &[&Risk]| {
        let kind = group[0].kind;
        let details = group.iter().filter(|risk| !risk.detail.is_empty());
        let details = details.map(|risk| format!("{}: {}", risk.subject, risk.detail));
        // Nearly every stack has these kinds of risks, so each kind gets one line without details.
        let is_common = matches!(
            kind,
            RiskKind::OneTask | RiskKind::NoHealthCheck | RiskKind::BusyManagers
        );
        let plain = group
            .iter()
            .filter(|risk| is_common || risk.detail.is_empty());
        let plain: Vec<&str> = plain.map(|risk| risk.subject.as_str()).collect();
        let names = if plain.is_empty() {
            String::new()
        } else {
            format!(": {}", listed(&plain))
        };
        let item = ListItem::new(format!("{}{names}", heading(kind)));
        if is_common { item } else { item.with(details) }
    };
    risks.chunk_by(|a, b| a.kind == b.kind).map(item).collect()
}

/// Returns a sentence about the node whose failure leaves the least memory free, and on a tie the
/// least CPU. None if no service reserves either.
fn worst_loss(plan: &DeploymentPlan) -> Option<String> {
    let losses = plan.losses.iter().filter(|_| plan.reserves);
    let loss = losses.min_by_key(|loss| (loss.memory_left_bytes, loss.cpu_left_nano))?;
    let cores = Cpus(loss.cpu_left_nano.max(0)).to_string();
    let memory = binary_size(loss.memory_left_bytes.max(0).unsigned_abs());
    let (node, plural) = (&loss.node, if cores == "1" { "" } else { "s" });
    Some(format!(
        "If {node} fails, the other nodes have {cores} CPU{plural} and {memory} free."
    ))
}

/// Returns a test case for each service of the stack, or a single one for the whole stack if docker
/// refuses it.
fn cases(plan: &DeploymentPlan) -> Vec<TestCase> {
    let place = |line| {
        plan.files.first().map(|file| FileLocation {
            file: file.clone(),
            line,
        })
    };
    if let Some(refusal) = &plan.refusal {
        return vec![TestCase {
            name: plan.stack.clone(),
            verdict: Rating::Bad,
            text: refusal.clone(),
            place: plan.refused_at.clone().or_else(|| place(None)),
        }];
    }
    let services = plan
        .changes
        .iter()
        .filter(|change| change.kind == "service");
    let case = |service: &ObjectChange| {
        let name = &service.name;
        let unplaced = plan.unplaced.iter().filter(|one| one.service() == name);
        let unplaced = unplaced.filter(|one| !one.may_fit);
        let unplaced = unplaced.map(|one| format!("{}: {}", one.task, one.why));
        let short = plan.short.iter().filter(|one| one.service == *name);
        let short = short.map(|one| format!("{} of {} run: {}", one.running, one.wanted, one.why));
        let failures: Vec<String> = unplaced.chain(short).collect();
        let urgent = plan.risks.iter().filter(|risk| {
            let of_service = TaskName::parse(&risk.subject).service == name;
            risk.is_new && of_service && risk.kind <= RiskKind::NodeLoss
        });
        let outages = plan.interruptions.iter().filter(|it| {
            it.service == *name && FindingSeverity::of_outage(it.down_ns) > FindingSeverity::Low
        });
        let outages = outages.map(|it| format!("has no task for {}", duration(it.down_ns)));
        let urgent: Vec<String> = urgent
            .map(|risk| risk.text.clone())
            .chain(outages)
            .collect();
        let (verdict, lines) = match (failures.is_empty(), urgent.is_empty()) {
            (false, _) => (Rating::Bad, failures),
            (true, false) => (Rating::Warning, urgent),
            (true, true) => (Rating::Good, Vec::new()),
        };
        TestCase {
            name: name.clone(),
            verdict,
            text: lines.join("\n"),
            place: plan.places.get(name).cloned().or_else(|| place(None)),
        }
    };
    services.map(case).collect()
}
