//! The progress output of docker commands, compared with that of a real client.
//!
//! `docker-progress.txt` holds the lines of a client without a terminal, each once. IDs and seconds
//! are masked, and intermediate counts are removed, because they depend on the speed of the
//! machine. Such a client prints no progress bars, so the states of tasks are missing, and so are
//! lines that are only shown for a moment before there are tasks. Processes run for a second before
//! they fail, so that they are seen running. An update follows the command above it.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::internal::time::SECOND;

use crate::docker::commands::{masked, printed_by, typed};
use crate::simulation;

const PROGRESS: &str = include_str!("../../data/docker-progress.txt");

const SCENARIO: &str = "
cluster: {managers: 1, workers: 2}
images: {'nosuch:1': {missing: true}}
until: 900s
";

/// Whether a client without a terminal prints a line for more than a moment.
fn is_printed(line: &str) -> bool {
    // The state of a task, or a placeholder before there is one.
    let is_state = |text: &str| text.split_whitespace().count() <= 1;
    match line.split_once(':') {
        Some((id, text)) => id != "job progress" && !is_state(text),
        None => true,
    }
}

/// The line without its number of seconds.
fn timeless(line: &str) -> String {
    match line.split_once("Waiting ").zip(line.split_once(" seconds")) {
        Some(((before, _), (_, after))) => format!("{before}Waiting <N> seconds{after}"),
        None => line.to_owned(),
    }
}

/// All lines that a terminal shows within twenty seconds.
fn shown(run: &mut Simulation, line: &str) -> BTreeSet<String> {
    let until = run.moment().time + 20 * SECOND;
    let terminal = run.type_line("manager1", line);
    let mut shown = BTreeSet::new();
    loop {
        let is_waiting = run.is_waiting(terminal);
        let screen = if is_waiting {
            run.screen(terminal)
        } else {
            printed_by(run, terminal)
        };
        let lines = masked(&screen);
        let lines = lines.lines().map(|line| timeless(line.trim_end()));
        shown.extend(lines.filter(|line| is_printed(line)));
        if !is_waiting || run.next_at().is_none_or(|at| at > until) {
            return shown;
        }
        run.step();
    }
}

#[test]
fn progress_of_the_real_client() {
    let mut differences = String::new();
    let (_, mut run) = simulation(SCENARIO, &RunOptions::default());
    typed(&mut run, "docker service create --name tt app:1");
    for block in PROGRESS.trim_end().split("\n\n") {
        let mut expected = block.lines();
        let command = expected.next().expect("a command");
        let expected: BTreeSet<String> = expected.map(str::to_owned).collect();
        let found = shown(&mut run, command.strip_prefix("$ ").expect("a command"));
        for line in expected.difference(&found) {
            let _ = writeln!(differences, "{command}\n  never says: {line}");
        }
        // Intermediate counts depend on timing.
        let is_count = |line: &&String| line.starts_with("overall progress: ");
        for line in found.difference(&expected).filter(|line| !is_count(line)) {
            let _ = writeln!(differences, "{command}\n  the real one never said: {line}");
        }
    }
    assert!(differences.is_empty(), "{differences}");
}
