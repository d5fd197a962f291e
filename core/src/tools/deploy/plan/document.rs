//! A plan as a document: changes, timeline, problems, risks.

use super::headline::{headline, rating, unseen};
use super::{
    ChangeKind, DeploymentPlan, Interruption, ObjectChange, Risk, RiskKind, Shortfall, Unplaced,
    values,
};
use crate::base::collections::FlatSet;
use crate::base::time::{briefly, format_duration};
use crate::base::units::Cpus;
use crate::docker::cli::print::binary_size;
use crate::docker::compose::LABEL_IMAGE;
use crate::run::report::document::{
    Document, DocumentPart, DocumentView, FileLocation, ListItem, Rating, Table, TestCase, text,
};
use crate::run::report::finding::FindingKind;
use crate::run::report::finding::{FindingSeverity, OUTAGE_MIN_NS, untested};
use crate::run::report::routes::RouteResult;
use crate::run::report::verdict::brief::PartsForm;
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

/// Returns a plan as the playground shows it: the short report, and the whole one as its HTML file.
pub fn view(plan: &DeploymentPlan) -> DocumentView {
    let full = document(plan);
    // A refused deployment has nothing to shorten.
    if plan.refusal.is_some() {
        return DocumentView::of(&full, full.clone());
    }

    let mut short = plan
        .verdict
        .short_report(&full, &|form| folded_parts(plan, form));
    // The last note names the option `--all`, which the page does not have.
    if let Some(DocumentPart::List(notes)) = short.parts.last_mut() {
        notes.pop();
        notes.push(ListItem::new("The saved report has all details."));
    }
    DocumentView::of(&full, short)
}

/// Returns the report of a plan as a [`Document`], which can be rendered in several formats.
pub fn document(plan: &DeploymentPlan) -> Document {
    let mut parts = Vec::new();
    let changes = change_items(plan);
    if !changes.is_empty() {
        parts.push(DocumentPart::List(changes));
    }

    let warnings = plan.warnings.iter().map(ListItem::new).collect();
    add_section(&mut parts, "Docker warns", warnings);

    if let Some(refusal) = &plan.refusal {
        let heading = if plan.has_changes() {
            "Docker refuses, after the changes above"
        } else {
            "Docker refuses"
        };
        let lines = refusal.lines().map(str::trim);
        add_section(&mut parts, heading, lines.map(ListItem::new).collect());
    } else {
        add_problems(&mut parts, plan);
        add_outcome(&mut parts, plan);
    }

    // The verdict appends its own sections, such as the assumptions.
    let mut document = plan.verdict.append_to_rehearsal(Document {
        title: title(plan),
        headline: headline(plan),
        verdict: rating(plan),
        parts,
        cases: cases(plan),
    });
    // A gate rates by the open findings alone, but the headline also names the accepted problems.
    document.verdict = document.verdict.max(rating(plan));
    document
}

/// Returns an item for each object that the deployment creates, changes or removes.
pub(crate) fn change_items(plan: &DeploymentPlan) -> Vec<ListItem> {
    plan.changes.iter().filter_map(change_item).collect()
}

/// Adds a list with its heading, unless the list is empty.
fn add_section(parts: &mut Vec<DocumentPart>, heading: &str, items: Vec<ListItem>) {
    if !items.is_empty() {
        parts.push(DocumentPart::Heading(heading.to_owned()));
        parts.push(DocumentPart::List(items));
    }
}

/// Adds a section for each kind of problem and risk of a deployment that docker accepts.
fn add_problems(parts: &mut Vec<DocumentPart>, plan: &DeploymentPlan) {
    add_section(parts, "Cannot be placed", unplaced(plan));

    let (lacking, outdated): (Vec<_>, Vec<_>) =
        plan.short.iter().partition(|it| it.running < it.wanted);
    add_section(parts, "Lack tasks", shortfalls(&lacking));
    add_section(parts, "Not updated", shortfalls(&outdated));
    add_section(parts, "Cut off from its proxy or caller", cut_routes(plan));
    add_section(
        parts,
        "Fewer tasks than before for a while",
        interruptions(plan),
    );

    let (new, existing): (Vec<&Risk>, Vec<&Risk>) = plan.risks.iter().partition(|risk| risk.is_new);
    add_section(parts, "Risks", risks(&new));
    add_section(parts, "Existing risks", risks(&existing));

    parts.extend(RouteResult::section(&plan.routes));
    parts.extend(plan.verdict.other_findings(
        |it| !it.kind.is_of_specs() && it.kind != FindingKind::ByChance,
        true,
    ));
}

/// Adds the picture of the cluster, the timeline, and the room that is left if a node fails.
fn add_outcome(parts: &mut Vec<DocumentPart>, plan: &DeploymentPlan) {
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

/// Returns the parts of a plan that the short report keeps: docker's warnings and the changes. New
/// objects share a line. In the compact form, so do changed and removed ones, unless they are few.
pub(crate) fn folded_parts(plan: &DeploymentPlan, form: PartsForm) -> Vec<DocumentPart> {
    let mut items = Vec::new();
    for action in [ChangeKind::Create, ChangeKind::Change, ChangeKind::Remove] {
        items.extend(folded_changes(plan, action, form));
    }

    let warning_count = match form {
        PartsForm::Usual => NAMES_SHOWN,
        PartsForm::Compact => 1,
    };
    for warning in plan.warnings.iter().take(warning_count) {
        items.push(ListItem::new(format!("Docker warns: {warning}")));
    }

    if items.is_empty() {
        return Vec::new();
    }
    vec![DocumentPart::List(items)]
}

/// Returns the lines of the short report for the objects to which a deployment does `action`.
fn folded_changes(plan: &DeploymentPlan, action: ChangeKind, form: PartsForm) -> Vec<ListItem> {
    let changes: Vec<&ObjectChange> = plan
        .changes
        .iter()
        .filter(|it| it.action == action)
        .collect();
    if changes.is_empty() {
        return Vec::new();
    }

    let is_compact = form == PartsForm::Compact;
    let are_new = action == ChangeKind::Create;
    let shares_line = are_new || (is_compact && changes.len() > CHANGES_SHOWN);
    if !shares_line {
        return changes.into_iter().filter_map(change_item).collect();
    }

    let only_counts = is_compact && are_new;
    let objects = objects_by_kind(&changes, only_counts);
    vec![ListItem::new(format!("{} {objects}", diff_sign(action)))]
}

const fn diff_sign(action: ChangeKind) -> char {
    match action {
        ChangeKind::Create => '+',
        ChangeKind::Change => '~',
        ChangeKind::Remove => '-',
        ChangeKind::Keep => ' ',
    }
}

/// Lists objects on one line, as in `services web, db; network default`. With `only_counts`,
/// several of a kind are counted and not named.
fn objects_by_kind(changes: &[&ObjectChange], only_counts: bool) -> String {
    let kinds: FlatSet<&str> = changes.iter().map(|change| change.kind).collect();

    let mut groups = Vec::new();
    for kind in kinds.into_iter().rev() {
        let names: Vec<&str> = changes
            .iter()
            .filter(|change| change.kind == kind)
            .map(|change| change.name.as_str())
            .collect();
        groups.push(match names[..] {
            [name] => format!("{kind} {name}"),
            _ if only_counts => format!("{} {kind}s", names.len()),
            _ => format!("{kind}s {}", listed(&names)),
        });
    }
    groups.join("; ")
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
    if plan.refusal.is_some() && !plan.has_changes() {
        return format!("Stack {}: cannot be deployed", plan.stack);
    }

    let count = |action: ChangeKind| {
        let changes = plan.changes.iter();
        changes.filter(|change| change.action == action).count()
    };
    let changes = if plan.has_changes() {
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

/// Returns a line such as `~ service web`, with the changed fields as its details. An unchanged
/// object has none.
fn change_item(change: &ObjectChange) -> Option<ListItem> {
    if change.action == ChangeKind::Keep {
        return None;
    }

    let object = format!(
        "{} {} {}",
        diff_sign(change.action),
        change.kind,
        change.name
    );
    let line = match effect_on_tasks(change) {
        Some(effect) => format!("{object} ({effect})"),
        None => object,
    };

    // Skip the stack's image label, which only repeats the change of the image.
    let fields = change
        .fields
        .iter()
        .filter(|field| !field.path.ends_with(LABEL_IMAGE))
        .map(|field| format!("{}: {}", values::name(&field.path), values::change(field)));
    Some(ListItem::new(line).with(fields))
}

/// Says what happens to the tasks of a service that is changed or removed.
fn effect_on_tasks(change: &ObjectChange) -> Option<String> {
    if change.kind != "service" {
        return None;
    }

    let replaced = change.replaced_tasks;
    let present = change.present_tasks;
    Some(match change.action {
        ChangeKind::Change if replaced == 0 => "no task is replaced".to_owned(),
        ChangeKind::Change if change.fields.is_empty() => {
            format!("its unfinished update goes on: {replaced} of {present} tasks are replaced")
        }
        ChangeKind::Change => format!("{replaced} of {present} tasks are replaced"),
        ChangeKind::Remove if present == 1 => "with 1 task".to_owned(),
        ChangeKind::Remove if present > 0 => format!("with {present} tasks"),
        _ => return None,
    })
}

fn timeline(plan: &DeploymentPlan) -> Table {
    let mut table = Table::new(&["#after", "event"]);
    let mut previous_ns = None;
    for event in plan.timeline.iter().take(EVENTS_SHOWN) {
        let repeats_time = previous_ns.replace(event.after_ns) == Some(event.after_ns);
        for (index, line) in event.text.lines().enumerate() {
            let at = if repeats_time || index > 0 {
                String::new()
            } else {
                duration(event.after_ns)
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

fn cut_routes(plan: &DeploymentPlan) -> Vec<ListItem> {
    plan.cut_routes
        .iter()
        .map(|route| {
            let rating = if route.fails {
                Rating::Bad
            } else {
                Rating::Warning
            };
            ListItem::judged(rating, route.message.to_string())
        })
        .collect()
}

fn interruptions(plan: &DeploymentPlan) -> Vec<ListItem> {
    let item = |interruption: &Interruption| {
        let Interruption {
            service,
            running,
            of,
            ..
        } = interruption;
        let short = duration(interruption.short_ns);
        let text = format!(
            "{service} drops to {running} of {of} tasks, and lacks tasks for {short} in total"
        );

        match interruption.down_ns {
            ..OUTAGE_MIN_NS => ListItem::new(text),
            _ if interruption.down_ns == interruption.short_ns => {
                ListItem::judged(Rating::Warning, text)
            }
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
        a.service() == b.service()
            && a.why == b.why
            && a.waits_already == b.waits_already
            && a.may_fit == b.may_fit
    };
    plan.unplaced
        .chunk_by(is_alike)
        .map(unplaced_item)
        .collect()
}

fn unplaced_item(alike: &[Unplaced]) -> ListItem {
    let first = &alike[0];
    let (rating, note) = if first.may_fit {
        (Rating::Warning, " (where others run is a guess)")
    } else if first.waits_already {
        (Rating::Bad, " (as before)")
    } else {
        (Rating::Bad, "")
    };

    let names: Vec<&str> = alike.iter().map(|it| it.task.as_str()).collect();
    let remedies = first.remedies.iter().take(REMEDIES_SHOWN);
    ListItem::judged(rating, format!("{}: {}{note}", listed(&names), first.why))
        .with(remedies.map(|remedy| format!("to place it: {remedy}")))
}

fn shortfalls(services: &[&Shortfall]) -> Vec<ListItem> {
    let item = |shortfall: &&Shortfall| {
        let remedy = (!shortfall.way_out.is_empty()).then(|| untested(&shortfall.way_out));
        ListItem::judged(Rating::Bad, shortfall.summary()).with(remedy)
    };
    services.iter().map(item).collect()
}

/// The heading for all risks of a kind.
const fn heading(kind: RiskKind) -> &'static str {
    match kind {
        RiskKind::DataLeftBehind => "Data is left behind",
        RiskKind::DataPruned => "Data loses its service",
        RiskKind::CutOff => "A service loses the network of one that it names",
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
    risks
        .chunk_by(|a, b| a.kind == b.kind)
        .map(risk_item)
        .collect()
}

/// Describes the risks of one kind. Those with details get a line each, and the others are only
/// named.
fn risk_item(risks: &[&Risk]) -> ListItem {
    let kind = risks[0].kind;
    // Nearly every stack has these kinds of risks, so each kind gets one line without details.
    let is_common = matches!(
        kind,
        RiskKind::OneTask | RiskKind::NoHealthCheck | RiskKind::BusyManagers
    );

    let mut names = Vec::new();
    let mut details = Vec::new();
    for risk in risks {
        if is_common || risk.detail.is_empty() {
            names.push(risk.subject.as_str());
        } else {
            details.push(format!("{}: {}", risk.subject, risk.detail));
        }
    }

    let text = if names.is_empty() {
        heading(kind).to_owned()
    } else {
        format!("{}: {}", heading(kind), listed(&names))
    };
    ListItem::new(text).with(details)
}

/// Returns a sentence about the node whose failure leaves the least memory free, and on a tie the
/// least CPU. None if no service reserves either.
fn worst_loss(plan: &DeploymentPlan) -> Option<String> {
    if !plan.reserves {
        return None;
    }

    let losses = plan.losses.iter();
    let loss = losses.min_by_key(|loss| (loss.memory_left_bytes, loss.cpu_left_nano))?;
    let cores = Cpus(loss.cpu_left_nano.max(0)).to_string();
    let memory = binary_size(loss.memory_left_bytes.max(0).unsigned_abs());
    let node = &loss.node;
    let plural = if cores == "1" { "" } else { "s" };
    Some(format!(
        "If {node} fails, the other nodes have {cores} CPU{plural} and {memory} free."
    ))
}

/// Returns a test case for each service of the stack, or a single one for the whole stack if docker
/// refuses it.
fn cases(plan: &DeploymentPlan) -> Vec<TestCase> {
    if let Some(refusal) = &plan.refusal {
        return vec![TestCase {
            name: plan.stack.clone(),
            verdict: Rating::Bad,
            text: refusal.clone(),
            place: plan.refused_at.clone().or_else(|| first_file(plan)),
        }];
    }

    plan.changes
        .iter()
        .filter(|change| change.kind == "service")
        .map(|service| service_case(plan, &service.name))
        .collect()
}

fn first_file(plan: &DeploymentPlan) -> Option<FileLocation> {
    Some(FileLocation {
        file: plan.files.first()?.clone(),
        line: None,
    })
}

fn service_case(plan: &DeploymentPlan, service: &str) -> TestCase {
    let failures = failures_of(plan, service);
    let warnings = warnings_of(plan, service);
    let (verdict, lines) = if !failures.is_empty() {
        (Rating::Bad, failures)
    } else if !warnings.is_empty() {
        (Rating::Warning, warnings)
    } else {
        (Rating::Good, Vec::new())
    };

    TestCase {
        name: service.to_owned(),
        verdict,
        text: lines.join("\n"),
        place: plan
            .places
            .get(service)
            .cloned()
            .or_else(|| first_file(plan)),
    }
}

/// Returns a line for each task of a service that fits on no node, and for each shortfall. Without
/// any, it returns one for each of its findings that fails the plan.
fn failures_of(plan: &DeploymentPlan, service: &str) -> Vec<String> {
    let unplaced = plan
        .unplaced
        .iter()
        .filter(|task| task.service() == service && !task.may_fit)
        .map(|task| format!("{}: {}", task.task, task.why));
    let shortfalls = plan
        .short
        .iter()
        .filter(|short| short.service == service)
        .map(|short| format!("{} of {} run: {}", short.running, short.wanted, short.why));
    let missing: Vec<String> = unplaced.chain(shortfalls).collect();
    if !missing.is_empty() {
        return missing;
    }

    let findings = plan.verdict.findings.iter();
    let failing = findings.filter(|it| it.fails && it.service() == Some(service));
    failing.map(|it| it.text.clone()).collect()
}

/// Returns a line for each serious new risk of a service, and for each of its longer outages.
fn warnings_of(plan: &DeploymentPlan, service: &str) -> Vec<String> {
    // The kinds of risks are ordered with the worst first.
    let risks = plan
        .risks
        .iter()
        .filter(|risk| risk.is_new && risk.kind <= RiskKind::NodeLoss)
        .filter(|risk| TaskName::parse(&risk.subject).service == service)
        .map(|risk| risk.text.clone());
    let outages = plan
        .interruptions
        .iter()
        .filter(|outage| outage.service == service)
        .filter(|outage| FindingSeverity::of_outage(outage.down_ns) > FindingSeverity::Low)
        .map(|outage| format!("has no task for {}", duration(outage.down_ns)));
    risks.chain(outages).collect()
}
