//! Failures while every node is Ready: memory runs out, or the registry is away.

use std::time::Duration;

use anyhow::Context as _;
use serde::Deserialize;
use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::model::TaskState;
use swarmlab_core::internal::store::{Change, Delta};
use swarmlab_core::internal::time::MILLISECOND;
use swarmlab_core::lab::{Lab, Session};
use swarmlab_core::scenario::ParsedScenario;

use super::{Difference, Report, Source, Verdict};

const ROW: &str = "failures";
/// Ties decide which nodes get tasks, so a story agrees if one of this many seeds does.
const SEED_COUNT: u64 = 20;
/// By how much the time of a failure or a listing may differ.
const TOLERANCE_MS: u64 = 2_000;
/// The model's listing is read at this interval within the tolerance.
const LISTING_STEP_MS: usize = 500;

/// A story on a real swarm.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecordedStory {
    /// The name of the recording.
    pub name: String,
    engine: String,
    /// The commands and faults, at their recorded times.
    pub scenario: String,
    /// Until when the tasks were watched.
    until_ms: u64,
    listings: Vec<RecordedListing>,
    failures: Vec<TaskFailure>,
}

/// A command that has changed nothing, with the sorted lines of both of its outputs.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct RecordedListing {
    at_ms: u64,
    on: String,
    command: String,
    lines: Vec<String>,
}

/// A task that has failed or was rejected.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct TaskFailure {
    at_ms: u64,
    service: String,
    state: String,
    error: String,
}

impl TaskFailure {
    fn is_like(&self, other: &Self) -> bool {
        self.service == other.service
            && self.state == other.state
            && self.error == other.error
            && self.at_ms.abs_diff(other.at_ms) <= TOLERANCE_MS
    }
}

/// Judges all recorded stories.
pub fn run(source: &Source, report: &mut Report) -> anyhow::Result<()> {
    let stories: Vec<RecordedStory> = source.lines(ROW)?;
    report.note_engines(ROW, stories.iter().map(|it| it.engine.as_str()));
    report.judge_all(&stories, |it| (ROW.to_owned(), &it.name), judge);
    Ok(())
}

/// Judges a story by the seed with the fewest differences.
pub fn judge(story: &RecordedStory) -> Verdict {
    let mut fewest: Option<Vec<Difference>> = None;
    for seed in 1..=SEED_COUNT {
        let differences = differences(story, seed).unwrap_or_else(|why| {
            vec![Difference {
                what: "the story".to_owned(),
                expected: "a run".to_owned(),
                actual: why.to_string(),
            }]
        });
        if differences.is_empty() {
            return Verdict::Agree;
        }
        if fewest
            .as_ref()
            .is_none_or(|it| differences.len() < it.len())
        {
            fewest = Some(differences);
        }
    }
    Verdict::Disagree(fewest.unwrap_or_default())
}

fn differences(story: &RecordedStory, seed: u64) -> anyhow::Result<Vec<Difference>> {
    let text = format!("ties: seeded\nseed: {seed}\n{}", story.scenario);
    let (scenario, _) = ParsedScenario::parse(&text)
        .ok()
        .context("the scenario is not valid")?;
    let start = Lab::new(scenario).start()?;

    let mut differences = Vec::new();
    for listing in &story.listings {
        differences.extend(compare_listing(&start, listing));
    }

    let end = at_time(&start, story.until_ms + TOLERANCE_MS);
    differences.extend(compare_failures(story, failures(&end)));
    Ok(differences)
}

fn at_time(start: &Session, at_ms: u64) -> Session {
    let mut session = start.fork();
    session.advance(Duration::from_millis(at_ms).saturating_sub(start.now()));
    session
}

fn compare_listing(start: &Session, listing: &RecordedListing) -> Option<Difference> {
    let earliest_ms = listing.at_ms.saturating_sub(TOLERANCE_MS);
    let mut times = (earliest_ms..=listing.at_ms + TOLERANCE_MS).step_by(LISTING_STEP_MS);
    let lines_at = |at_ms| printed_lines(at_time(start, at_ms), listing);
    if times.any(|at_ms| lines_at(at_ms) == listing.lines) {
        return None;
    }

    Some(Difference {
        what: format!("`{}` at {} ms", listing.command, listing.at_ms),
        expected: listing.lines.join("; "),
        actual: lines_at(listing.at_ms).join("; "),
    })
}

fn printed_lines(mut session: Session, listing: &RecordedListing) -> Vec<String> {
    let line = format!("{} 2>&1 || true", listing.command);
    let text = match session.docker_at(&listing.on, &line) {
        Ok(output) => output.stdout,
        Err(why) => why.to_string(),
    };

    let mut lines: Vec<String> = text
        .lines()
        .map(|line| without_ids(line.trim_end()))
        .filter(|line| !line.is_empty())
        .collect();
    lines.sort();
    lines
}

/// Cuts off digests, and the ID of a task at the end of the message of an update.
fn without_ids(text: &str) -> String {
    let text = match text.split_once("of task ") {
        Some((before, _)) => format!("{before}of task"),
        None => text.to_owned(),
    };
    match text.split_once("sha256:") {
        Some((before, after)) => {
            let rest = after.trim_start_matches(|letter: char| letter.is_ascii_hexdigit());
            format!("{before}sha256:{rest}")
        }
        None => text,
    }
}

/// Returns the failures of a run in order of time, from its trace.
fn failures(session: &Session) -> Vec<TaskFailure> {
    let mut names = std::collections::BTreeMap::new();
    let mut failures = Vec::new();
    for record in session.simulation().records() {
        match &record.what {
            RecordKind::Change(Change::Service(Delta::Created(service))) => {
                names.insert(service.id, service.name());
            }
            RecordKind::Change(Change::Task(Delta::Updated { old, new }))
                if old.status.state != new.status.state
                    && matches!(new.status.state, TaskState::Failed | TaskState::Rejected) =>
            {
                let service = new.service_id.and_then(|id| names.get(&id).copied());
                failures.push(TaskFailure {
                    at_ms: new.status.timestamp.as_nanos() / MILLISECOND,
                    service: service.unwrap_or_default().to_owned(),
                    state: new.status.state.to_string(),
                    error: without_ids(&new.status.err),
                });
            }
            _ => {}
        }
    }
    failures
}

/// Pairs each real failure with one of the model. Of the model's others, only those may remain that
/// could have come after the end of the recording.
fn compare_failures(story: &RecordedStory, mut modelled: Vec<TaskFailure>) -> Vec<Difference> {
    let difference = |expected: String, actual: String| Difference {
        what: "a failure of a task".to_owned(),
        expected,
        actual,
    };

    let mut differences = Vec::new();
    for real in &story.failures {
        match modelled.iter().position(|it| it.is_like(real)) {
            Some(index) => drop(modelled.remove(index)),
            None => differences.push(difference(format!("{real:?}"), "none".to_owned())),
        }
    }

    modelled.retain(|it| it.at_ms + TOLERANCE_MS < story.until_ms);
    for surplus in modelled {
        differences.push(difference("none".to_owned(), format!("{surplus:?}")));
    }
    differences
}
