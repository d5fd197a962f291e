//! Recordings of whole swarms: the commands, and every change of the store that followed.
//!
//! Each recording is [`play`]ed on the model twice. One run uses the recorded [`choices`], which
//! the real swarm left to chance or to its machines; its [`stories`] and printed [`texts`] have to
//! be equal. The other run uses the model's own choices; only what does not depend on them is
//! compared ([`free`]).

#![expect(missing_docs, reason = "the fields carry the names of the data")]

mod answers;
mod assignments;
mod by_hand;
pub mod choices;
pub mod folder;
pub mod free;
mod jobs;
mod join;
mod losses;
pub mod picture;
pub mod play;
mod probes;
pub mod programs;
mod queries;
mod recording;
pub mod stories;
pub mod texts;
mod wording;

pub use recording::{
    NewLeader, NodeAtStart, NodeChange, RecordedTask, Recording, ServiceChange, Silence, Step,
    TaskChange, UpdateStatus,
};

use std::sync::atomic::{AtomicUsize, Ordering};

use self::play::Played;
use super::known::{JOB_TASKS_STAY, NETWORK_GONE, Rule};
use super::{Difference, Report, Source, Verdict};

/// The differences that were found.
#[derive(Debug, Default)]
pub struct Findings {
    /// Differences that count as errors.
    pub unexplained: Vec<Difference>,
    /// Known differences, with the rule that explains each.
    pub explained: Vec<(Difference, &'static Rule)>,
}

impl Findings {
    fn explain(&mut self, difference: Difference, rule: &'static Rule) {
        self.explained.push((difference, rule));
    }

    fn is_empty(&self) -> bool {
        self.unexplained.is_empty() && self.explained.is_empty()
    }

    fn append(&mut self, mut other: Self) {
        self.unexplained.append(&mut other.unexplained);
        self.explained.append(&mut other.explained);
    }

    /// The verdict on the recording.
    pub fn verdict(self) -> Verdict {
        match self.explained.first() {
            Some(&(_, rule)) if self.unexplained.is_empty() => Verdict::Known(rule),
            _ => Verdict::of(self.unexplained),
        }
    }
}

/// Part of the error message for commands that are not simulated.
const REFUSAL: &str = "is not simulated yet";

/// Judges all recordings. Each topic has its own row: the part of the name before the first dash.
pub fn run(source: &Source, report: &mut Report) -> anyhow::Result<()> {
    let recordings: Vec<(String, Recording)> = source
        .recordings()?
        .into_iter()
        .map(|recording| {
            (
                format!("{} run {}", recording.name, recording.run),
                recording,
            )
        })
        .collect();
    report.note_engines(
        "recordings",
        recordings.iter().map(|(_, it)| it.engine.as_str()),
    );
    let counts = FreeCounts::default();
    report.judge_all(
        &recordings,
        |(name, recording)| {
            let topic = recording.name.split('-').next().unwrap_or_default();
            (format!("recordings/{topic}"), name)
        },
        |(_, recording)| judge_and_count(recording, &counts),
    );
    let figures = &mut report.figures;
    [figures.free, figures.free_agreeing, figures.free_identical] =
        counts.map(AtomicUsize::into_inner);
    for step in recordings.iter().flat_map(|(_, it)| &it.steps) {
        if let Step::Command { unsettled, .. } = step {
            figures.commands += 1;
            figures.commands_unsettled += usize::from(*unsettled);
        }
    }
    Ok(())
}

/// Plays and judges a recording.
pub fn judge(recording: &Recording) -> Verdict {
    judge_and_count(recording, &FreeCounts::default())
}

/// How many runs with the model's own choices are compared, agree, and have the recorded stories.
type FreeCounts = [AtomicUsize; 3];

fn judge_and_count(recording: &Recording, counts: &FreeCounts) -> Verdict {
    if let Some(missing) = missing(recording) {
        return Verdict::NotYet(missing);
    }
    let (recording, mut findings) = wording::translate(recording);
    let recording = &recording;
    let runs = play::follow(recording, choices::of(recording))
        .and_then(|followed| Ok((followed, play::play_freely(recording)?)));
    let (followed, (free, pictures)) = match runs {
        Ok(runs) => runs,
        Err(problem) => {
            return Verdict::Disagree(vec![Difference {
                what: "the scenario".to_owned(),
                expected: "a run".to_owned(),
                actual: problem.to_string(),
            }]);
        }
    };
    if let Some(missing) = refused(recording, &followed) {
        return Verdict::NotYet(missing);
    }
    let freely = free::compare(recording, &free, &pictures);
    let is_compared = programs::Programs::of(recording).are_plain();
    let agrees = is_compared && findings.is_empty() && freely.is_empty();
    let is_identical = agrees && compare_stories(recording, &free).is_empty();
    for (count, holds) in counts.iter().zip([is_compared, agrees, is_identical]) {
        count.fetch_add(holds.into(), Ordering::Relaxed);
    }
    findings.append(compare(recording, &followed));
    findings.append(freely);
    findings.verdict()
}

/// The first missing part of the model that the steps of a recording need.
fn missing(recording: &Recording) -> Option<&'static str> {
    let mut steps = recording.steps.iter();
    steps.find_map(|step| match step {
        Step::Command { .. } => None,
        Step::Fault { fault, .. } => match fault.as_str() {
            "power-off" | "daemon-kill" | "daemon-stop" | "daemon-start" | "link-down"
            | "link-up" | "probe" => None,
            _ => Some("another kind of fault"),
        },
    })
}

/// The kind of the first command that was refused as not simulated.
fn refused(recording: &Recording, played: &Played) -> Option<&'static str> {
    let answers = recording.steps.iter().zip(&played.answers);
    let mut lines = answers.filter_map(|(step, answer)| match (step, answer) {
        (Step::Command { line, .. }, Some(answer)) if answer.stderr.contains(REFUSAL) => {
            answers::not_of_the_model(line).is_none().then_some(line)
        }
        _ => None,
    });
    let line = lines.next()?;
    let words: Vec<&str> = line.split_whitespace().take(3).collect();
    Some(match words[..] {
        ["docker", "swarm", ..] => "docker swarm lines",
        ["docker", "network" | "service", ..] => "networks",
        ["docker", "ps" | "kill" | "stop" | "rm" | "exec" | "run", ..] => "container lines",
        ["docker", "secret" | "config", ..] => "secrets and configs",
        ["docker", "volume", ..] => "volumes",
        _ => "a docker line",
    })
}

/// Compares what has happened to every task, service and node.
fn compare_stories(recording: &Recording, played: &Played) -> Findings {
    let mut findings = Findings::default();
    let end = losses::watched_until(recording);
    let removed = jobs::removed(recording);
    let nodes = &recording.nodes;
    let stories = [
        (
            stories::of_tasks(&recording.tasks),
            stories::of_tasks(&played.tasks),
        ),
        (
            stories::of_services(&recording.services),
            stories::of_services(&played.services),
        ),
        (
            stories::of_nodes(&recording.node_changes, nodes),
            stories::of_nodes(&played.nodes, nodes),
        ),
    ];
    for (mut expected, mut actual) in stories {
        let told = expected.clone();
        if stories::forgive_networks(&mut expected)
            && let Some(difference) = stories::compare(&told, &expected, end).pop()
        {
            findings.explain(difference, &NETWORK_GONE);
        }
        for difference in stories::compare(&expected, &actual, end) {
            let service = stories::service_of(&difference.what);
            let Some(&removed_at) = service.and_then(|service| removed.get(service)) else {
                findings.unexplained.push(difference);
                continue;
            };
            stories::cut(&mut expected, &difference.what, removed_at);
            stories::cut(&mut actual, &difference.what, removed_at);
            findings.explain(difference, &JOB_TASKS_STAY);
        }
        findings.unexplained.extend(
            stories::compare(&expected, &actual, end)
                .into_iter()
                .filter(|difference| {
                    stories::service_of(&difference.what).is_some_and(|s| removed.contains_key(s))
                }),
        );
    }
    findings
}

/// Compares a recording with the run that used its choices.
pub fn compare(recording: &Recording, played: &Played) -> Findings {
    let mut findings = compare_stories(recording, played);
    for (step, answer) in recording.steps.iter().zip(&played.answers) {
        match (step, answer) {
            (Step::Fault { t, words, .. }, Some(answer)) => {
                probes::compare(recording, (*t, words), answer, &mut findings);
            }
            (step, Some(answer)) => {
                answers::compare(recording, (step, answer), played, &mut findings);
            }
            (_, None) => {}
        }
    }
    findings
}
