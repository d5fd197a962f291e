//! Renders the report of `swarmlab size`.

use super::trial::QUORUM;
use super::{ADDED_MAX, Obstacle, Sizing};
use crate::base::collections::FlatSet;
use crate::base::plural::counted;
use crate::base::units::Cpus;
use crate::docker::cli::print::binary_size;
use crate::run::report::document::{Document, DocumentPart, ListItem, Rating, Table, TestCase};
use crate::run::report::finding::FindingKind;
use crate::run::report::finding::{RatedFinding, untested};
use crate::run::report::rooms::NodeCapacity;
use crate::run::report::verdict::failing::FindingGround;
use crate::state::message::listed;
use crate::state::model::TaskName;

/// The maximum number of pending tasks and lost quorums that one section of the report lists.
const OBSTACLES_SHOWN: usize = 10;

/// Returns the parts that the short report keeps: the nodes, and what fails with one worker less.
pub(crate) fn folded_parts(sizing: &Sizing) -> Vec<DocumentPart> {
    let limit = match sizing.workers {
        Some(_) => "What fails with one worker less",
        None => "What fails, however many workers there are",
    };
    let mut parts = vec![DocumentPart::Table(capacity_table(&sizing.nodes))];
    parts.extend(section(limit, Rating::Warning, &sizing.limit));
    parts
}

fn section(heading: &str, verdict: Rating, obstacles: &[Obstacle]) -> Vec<DocumentPart> {
    if obstacles.is_empty() {
        return Vec::new();
    }

    let mut items: Vec<ListItem> = obstacles
        .iter()
        .take(OBSTACLES_SHOWN)
        .map(|obstacle| item(verdict, obstacle))
        .collect();
    let more = obstacles.len() - items.len();
    if more > 0 {
        items.push(ListItem::new(format!(
            "and {more} more; --format json has all"
        )));
    }
    vec![
        DocumentPart::Heading(heading.to_owned()),
        DocumentPart::List(items),
    ]
}

/// Returns the report of a sizing.
pub fn document(sizing: &Sizing) -> Document {
    let mut parts = folded_parts(sizing);
    parts.extend(section(
        "No number of workers helps",
        Rating::Bad,
        &sizing.unavoidable,
    ));

    // The sections above cover all findings except those about specs and the mistakes.
    let shows_remedies = true;
    let is_reported = |finding: &RatedFinding| {
        !finding.kind.is_of_specs() && finding.ground != FindingGround::Mistake
    };
    parts.extend(sizing.verdict.other_findings(is_reported, shows_remedies));

    let size_rating = if sizing.succeeds() {
        Rating::Good
    } else {
        Rating::Bad
    };
    // What no size fixes makes the report a warning, but leaves the test case good.
    let needs_warning = sizing.succeeds() && !sizing.unavoidable.is_empty();
    let case = TestCase {
        name: "size".to_owned(),
        verdict: size_rating,
        text: headline(sizing),
        place: None,
    };

    sizing.verdict.append_to_rehearsal(Document {
        title: title(sizing),
        headline: headline(sizing),
        verdict: if needs_warning {
            Rating::Warning
        } else {
            size_rating
        },
        parts,
        cases: vec![case],
    })
}

fn title(sizing: &Sizing) -> String {
    let Some(lose) = &sizing.lose else {
        return "The smallest cluster".to_owned();
    };
    let lost = match lose.split_once('=') {
        Some((_, label)) => format!("zone (label {label})"),
        None => lose.clone(),
    };
    format!("The smallest cluster that survives the loss of a {lost}")
}

/// Says how many workers are enough.
fn size_sentence(sizing: &Sizing) -> String {
    let managers = counted(sizing.managers, "manager");

    match (sizing.workers, sizing.present_workers) {
        (None, _) => format!("No number of workers is enough, with up to {ADDED_MAX} added."),
        (Some(0), None) if sizing.managers == 1 => format!("{managers} without workers is enough."),
        (Some(0), None) => format!("{managers} without workers are enough."),
        (Some(count), None) => format!("{managers} and {} are enough.", counted(count, "worker")),
        (Some(count), Some(present)) if count < present => format!(
            "The cluster is large enough: {} would do, and it has {present}.",
            counted(count, "worker")
        ),
        (Some(count), Some(present)) if count == present => {
            format!(
                "The cluster is just large enough with its {}.",
                counted(count, "worker")
            )
        }
        (Some(count), Some(present)) => format!(
            "The cluster is too small: it needs {}, and has {present}.",
            counted(count, "worker")
        ),
    }
}

/// Returns the needed size, followed by a sentence on a mistake, or else on what no number of
/// workers fixes.
fn headline(sizing: &Sizing) -> String {
    let answer = size_sentence(sizing);
    let failing = || sizing.verdict.findings.iter().filter(|it| it.fails);
    // A cluster that is too small is the answer, whatever else fails.
    if failing().all(|it| it.kind != FindingKind::TooSmall)
        && let Some(mistake) = failing().find(|it| it.ground == FindingGround::Mistake)
    {
        return format!("{answer} But {}.", mistake.text);
    }

    let obstacles = &sizing.unavoidable;
    if obstacles.is_empty() {
        return answer;
    }

    // Tasks that lack a node even without any failure matter most, and are named alone.
    let never_placed: Vec<&str> = obstacles
        .iter()
        .filter(|obstacle| obstacle.lost.is_none())
        .map(|obstacle| obstacle.subject.as_str())
        .collect();
    if !never_placed.is_empty() {
        return format!(
            "{answer} But at any size, no node takes {}.",
            listed(&never_placed)
        );
    }

    let lost = obstacles.iter().filter_map(|it| it.lost.as_deref());
    let subjects = obstacles.iter().map(|it| match it.subject.as_str() {
        QUORUM => "the quorum",
        task => TaskName::parse(task).service,
    });
    format!(
        "{answer} More workers do not protect {} against the loss of {}.",
        listed(&sorted_and_distinct(subjects)),
        listed(&sorted_and_distinct(lost))
    )
}

fn sorted_and_distinct<'n>(names: impl Iterator<Item = &'n str>) -> Vec<&'n str> {
    names.collect::<FlatSet<_>>().into_iter().collect()
}

fn item(verdict: Rating, obstacle: &Obstacle) -> ListItem {
    let remedy = obstacle.remedy.as_ref().map(untested);
    ListItem::judged(verdict, sentence(obstacle)).with(remedy)
}

fn sentence(obstacle: &Obstacle) -> String {
    let Obstacle {
        lost, subject, why, ..
    } = obstacle;
    let when = lost
        .as_ref()
        .map(|lost| format!("if {lost} fails, "))
        .unwrap_or_default();
    if subject == QUORUM {
        format!("{when}the managers lose their quorum: {why}")
    } else {
        format!("{when}{subject} cannot be scheduled: {why}")
    }
}

fn differ_only_in_name(a: &NodeCapacity, b: &NodeCapacity) -> bool {
    let mut renamed = a.clone();
    renamed.node.clone_from(&b.node);
    renamed == *b
}

fn capacity_table(nodes: &[NodeCapacity]) -> Table {
    let mut table = Table::new(&[
        "node",
        "#tasks",
        "#CPUs reserved",
        "#free",
        "#memory reserved",
        "#free",
    ]);
    let bytes = |amount: i64| binary_size(amount.max(0).unsigned_abs());

    // Consecutive nodes with the same task counts and resources share a row.
    for alike in nodes.chunk_by(differ_only_in_name) {
        let capacity = &alike[0];
        let others = match alike.len() - 1 {
            0 => String::new(),
            others => format!(" and {others} more"),
        };
        table.row([
            format!("{}{others}", capacity.node),
            capacity.tasks.to_string(),
            Cpus(capacity.cpu_reserved_nano).to_string(),
            Cpus(capacity.cpu_free_nano().max(0)).to_string(),
            bytes(capacity.memory_reserved_bytes),
            bytes(capacity.memory_free_bytes()),
        ]);
    }
    table
}
