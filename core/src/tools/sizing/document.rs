//! Renders the report of `swarmlab size`.

use super::trial::QUORUM;
use super::{ADDED_MAX, Obstacle, Sizing};
use crate::base::collections::FlatSet;
use crate::base::units::Cpus;
use crate::docker::cli::print::binary_size;
use crate::run::report::document::{Document, DocumentPart, ListItem, Rating, Table, TestCase};
use crate::run::report::finding::untested;
use crate::run::report::rooms::NodeCapacity;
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
    let mut parts = vec![DocumentPart::Table(rooms(&sizing.nodes))];
    parts.extend(section(limit, Rating::Warning, &sizing.limit));
    parts
}

fn section(heading: &str, verdict: Rating, obstacles: &[Obstacle]) -> Vec<DocumentPart> {
    if obstacles.is_empty() {
        return Vec::new();
    }
    let items = obstacles.iter().take(OBSTACLES_SHOWN);
    let mut items: Vec<ListItem> = items.map(|one| item(verdict, one)).collect();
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
    parts.extend(
        sizing
            .verdict
            .other_findings(|it| !it.kind.is_of_specs(), true),
    );

    sizing.verdict.append_to_rehearsal(Document {
        title: match &sizing.lose {
            Some(lost) => format!(
                "The smallest cluster that survives the loss of a {}",
                named(lost)
            ),
            None => "The smallest cluster".to_owned(),
        },
        headline: headline(sizing),
        verdict: match (sizing.succeeds(), sizing.unavoidable.is_empty()) {
            (false, _) => Rating::Bad,
            (true, false) => Rating::Warning,
            (true, true) => Rating::Good,
        },
        parts,
        cases: vec![TestCase {
            name: "size".to_owned(),
            verdict: if sizing.succeeds() {
                Rating::Good
            } else {
                Rating::Bad
            },
            text: headline(sizing),
            place: None,
        }],
    })
}

fn named(lost: &str) -> String {
    match lost.split_once('=') {
        Some((_, label)) => format!("zone (label {label})"),
        None => lost.to_owned(),
    }
}

fn workers(count: usize) -> String {
    let plural = if count == 1 { "" } else { "s" };
    format!("{count} worker{plural}")
}

fn headline(sizing: &Sizing) -> String {
    let plural = if sizing.managers == 1 { "" } else { "s" };
    let managers = format!("{} manager{plural}", sizing.managers);
    let answer = match (sizing.workers, sizing.present_workers) {
        (None, _) => format!("No number of workers is enough, with up to {ADDED_MAX} added."),
        (Some(0), None) if sizing.managers == 1 => format!("{managers} without workers is enough."),
        (Some(0), None) => format!("{managers} without workers are enough."),
        (Some(count), None) => format!("{managers} and {} are enough.", workers(count)),
        (Some(count), Some(present)) if count < present => format!(
            "The cluster is large enough: {} would do, and it has {present}.",
            workers(count)
        ),
        (Some(count), Some(present)) if count == present => {
            format!(
                "The cluster is just large enough with its {}.",
                workers(count)
            )
        }
        (Some(count), Some(present)) => format!(
            "The cluster is too small: it needs {}, and has {present}.",
            workers(count)
        ),
    };
    let never = sizing.unavoidable.iter().filter(|one| one.lost.is_none());
    let never: Vec<&str> = never.map(|one| one.subject.as_str()).collect();
    match (never.len(), sizing.unavoidable.len()) {
        (0, 0) => answer,
        (0, _) => {
            let lost = sizing
                .unavoidable
                .iter()
                .filter_map(|it| it.lost.as_deref());
            let lost: Vec<&str> = lost.collect::<FlatSet<_>>().into_iter().collect();
            let subjects = sizing.unavoidable.iter();
            let subjects = subjects.map(|it| match it.subject.as_str() {
                QUORUM => "the quorum",
                task => TaskName::parse(task).service,
            });
            let subjects: Vec<&str> = subjects.collect::<FlatSet<_>>().into_iter().collect();
            format!(
                "{answer} More workers do not protect {} against the loss of {}.",
                listed(&subjects),
                listed(&lost)
            )
        }
        _ => format!(
            "{answer} But at any size, no node takes {}.",
            listed(&never)
        ),
    }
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

fn rooms(nodes: &[NodeCapacity]) -> Table {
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
    let is_alike = |a: &NodeCapacity, b: &NodeCapacity| {
        let (mut a, b) = (a.clone(), b.clone());
        a.node.clone_from(&b.node);
        a == b
    };
    for alike in nodes.chunk_by(is_alike) {
        let room = &alike[0];
        let others = match alike.len() - 1 {
            0 => String::new(),
            others => format!(" and {others} more"),
        };
        table.row([
            format!("{}{others}", room.node),
            room.tasks.to_string(),
            Cpus(room.cpu_reserved_nano).to_string(),
            Cpus(room.cpu_free_nano().max(0)).to_string(),
            bytes(room.memory_reserved_bytes),
            bytes(room.memory_free_bytes()),
        ]);
    }
    table
}
