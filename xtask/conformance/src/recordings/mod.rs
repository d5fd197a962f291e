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
use self::stories::Stories;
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

/// The row of the recordings whose outcome chance decides.
pub const CHANCE: &str = "chance";

/// Judges all recordings. Each topic has its own row: the part of the name before the first dash.
/// Also counts the commands, and the runs with the model's own choices, for the report's figures.
pub fn run(source: &Source, report: &mut Report) -> anyhow::Result<()> {
    let recordings = source.recordings()?;
    report.note_engines("recordings", recordings.iter().map(|it| it.engine.as_str()));

    let counts = FreeCounts::default();
    report.judge_all(
        &named(&recordings),
        |(name, recording)| {
            let topic = recording.name.split('-').next().unwrap_or_default();
            (format!("recordings/{topic}"), name)
        },
        |(_, recording)| judge_and_count(recording, &counts),
    );

    report.judge_all(
        &named(&source.chance_recordings()?),
        |(name, _)| (CHANCE.to_owned(), name),
        |(_, recording)| judge(recording),
    );

    let figures = &mut report.figures;
    figures.free = counts.compared.into_inner();
    figures.free_agreeing = counts.agreeing.into_inner();
    figures.free_identical = counts.identical.into_inner();
    for step in recordings.iter().flat_map(|recording| &recording.steps) {
        if let Step::Command { unsettled, .. } = step {
            figures.commands += 1;
            if *unsettled {
                figures.commands_unsettled += 1;
            }
        }
    }
    Ok(())
}

fn named(recordings: &[Recording]) -> Vec<(String, &Recording)> {
    let name = |it: &Recording| format!("{} run {}", it.name, it.run);
    recordings.iter().map(|it| (name(it), it)).collect()
}

/// Plays and judges a recording.
pub fn judge(recording: &Recording) -> Verdict {
    judge_and_count(recording, &FreeCounts::default())
}

/// Counts the runs with the model's own choices.
#[derive(Default)]
struct FreeCounts {
    compared: AtomicUsize,
    /// The compared runs without any difference, known or not.
    agreeing: AtomicUsize,
    /// The agreeing runs that also have the recorded stories.
    identical: AtomicUsize,
}

fn judge_and_count(recording: &Recording, counts: &FreeCounts) -> Verdict {
    play_and_compare(recording, counts).unwrap_or_else(|problem| {
        Verdict::Disagree(vec![Difference {
            what: "the scenario".to_owned(),
            expected: "a run".to_owned(),
            actual: problem.to_string(),
        }])
    })
}

/// Fails if the cluster of the recording cannot be simulated.
fn play_and_compare(recording: &Recording, counts: &FreeCounts) -> anyhow::Result<Verdict> {
    if let Some(missing) = missing(recording) {
        return Ok(Verdict::NotYet(missing));
    }

    let (recording, mut findings) = wording::translate(recording);
    let followed = play::follow(&recording, choices::of(&recording))?;
    let (free_run, pictures) = play::play_freely(&recording)?;
    if let Some(missing) = refused(&recording, &followed) {
        return Ok(Verdict::NotYet(missing));
    }

    let free_findings = free::compare(&recording, &free_run, &pictures);
    if programs::Programs::new(&recording).all_behave_as_images() {
        counts.compared.fetch_add(1, Ordering::Relaxed);
        if findings.is_empty() && free_findings.is_empty() {
            counts.agreeing.fetch_add(1, Ordering::Relaxed);
            if compare_stories(&recording, &free_run).is_empty() {
                counts.identical.fetch_add(1, Ordering::Relaxed);
            }
        }
    }

    findings.append(compare(&recording, &followed));
    findings.append(free_findings);
    Ok(findings.verdict())
}

/// The first missing part of the model that the steps of a recording need.
fn missing(recording: &Recording) -> Option<&'static str> {
    recording.steps.iter().find_map(|step| match step {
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
            answers::unsimulated_rule(line).is_none().then_some(line)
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

    let mut findings = Findings::default();
    for (expected, actual) in stories {
        findings.append(story_findings(recording, expected, &actual));
    }
    findings
}

/// Compares the stories of one kind of object, and applies the rules for known differences.
fn story_findings(recording: &Recording, mut expected: Stories, actual: &Stories) -> Findings {
    let mut findings = Findings::default();
    let end = losses::watched_until(recording);

    // One of the changes that forgiving makes to the recording stands for the known difference.
    let as_recorded = expected.clone();
    if stories::forgive_networks(&mut expected)
        && let Some(difference) = stories::compare(&as_recorded, &expected, end).pop()
    {
        findings.explain(difference, &NETWORK_GONE);
    }

    findings.append(compare_until_job_removal(recording, &expected, actual, end));
    findings
}

/// Compares stories up to the time `end`. The stories of a removed job have to agree only up to its
/// removal; the rest is a known difference.
fn compare_until_job_removal(
    recording: &Recording,
    expected: &Stories,
    actual: &Stories,
    end: f64,
) -> Findings {
    let removed_jobs = jobs::removed(recording);
    let mut findings = Findings::default();
    let mut differences_before_removal = Vec::new();

    for pair in stories::pairs(expected, actual) {
        let Some(difference) = pair.difference(end) else {
            continue;
        };

        if let Some(service) = pair.service()
            && let Some(&removed_at) = removed_jobs.get(service)
        {
            findings.explain(difference, &JOB_TASKS_STAY);
            differences_before_removal.extend(pair.difference_before(removed_at, end));
        } else {
            findings.unexplained.push(difference);
        }
    }

    findings.unexplained.extend(differences_before_removal);
    findings
}

/// Compares a recording with the run that used its choices.
pub fn compare(recording: &Recording, played: &Played) -> Findings {
    let mut findings = compare_stories(recording, played);
    for (step, answer) in recording.steps.iter().zip(&played.answers) {
        let Some(answer) = answer else { continue };
        match step {
            Step::Fault { t, words, .. } => {
                probes::compare(recording, *t, words, answer, &mut findings);
            }
            Step::Command { .. } => {
                findings.append(answers::compare(recording, step, answer, played));
            }
        }
    }
    findings
}
