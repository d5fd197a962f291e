//! Compares the output of commands.

use super::play::{Answer, Played};
use super::{Findings, Recording, Step, losses, texts};
use crate::Difference;
use crate::known::{CERTIFICATES, Rule};

/// The times, relative to its recorded start, at which a read-only command may have read the state:
/// clients take a while to start.
const LATE_S: [f64; 8] = [0.0, 0.05, 0.1, 0.15, 0.2, 0.3, 0.4, -0.1];

/// The first port that an engine chooses by itself.
const EPHEMERAL_FIRST: u32 = 32_768;

/// Compares the output of a command. It is not known exactly when a read-only command read the
/// state, so several times are tried.
pub(super) fn compare(
    recording: &Recording,
    (step, answer): (&Step, &Answer),
    played: &Played,
    findings: &mut Findings,
) {
    let Step::Command {
        t,
        line,
        exit_code,
        stdout,
        stderr,
        unsettled,
        changes,
        ..
    } = step
    else {
        return;
    };
    let what = format!("at {t} {line}");
    if *unsettled {
        let code = Difference::between(&*what, &Some(*exit_code), &answer.exit_code);
        findings.unexplained.extend(code);
        return;
    }
    let judge = |answer: &Answer| {
        let mut found = Findings::default();
        let code = Difference::between(&*what, &Some(*exit_code), &answer.exit_code);
        found.unexplained.extend(code);
        for (expected, actual) in [(stdout, &answer.stdout), (stderr, &answer.stderr)] {
            let (expected, actual) = (mask(recording, expected), mask(recording, actual));
            let (mut expected, mut actual) = (in_order(line, &expected), in_order(line, &actual));
            if line == "docker node ls" && losses::has_manager_returned(recording, *t) {
                for text in [&mut expected, &mut actual] {
                    *text = text.replace("  Unreachable  ", "  Reachable  ");
                }
            }
            if let (Some(recorded), Some(own)) =
                (first_refused(stderr), first_refused(&answer.stderr))
            {
                actual = actual.replace(own, recorded);
            }
            let printed = texts::Printed {
                recording,
                t: *t,
                line,
            };
            texts::compare(printed, &what, [&expected, &actual], &mut found);
        }
        found
    };
    if let Some(rule) = not_of_the_model(line) {
        let code = Difference::between(&*what, &Some(*exit_code), &answer.exit_code);
        if let Some(difference) = code {
            findings.explain(difference, rule);
        }
        return;
    }
    let mut found = judge(answer);
    if !changes && !found.unexplained.is_empty() {
        let again = LATE_S.into_iter().find_map(|late| {
            let found = judge(&played.look(recording, step, t + late));
            found.unexplained.is_empty().then_some(found)
        });
        found = again.unwrap_or(found);
    }
    if line.starts_with("docker service ps") && !found.unexplained.is_empty() {
        let list = |text: &str| in_order(line, &mask(recording, text));
        let lists = LATE_S.map(|late| list(&played.look(recording, step, t + late).stdout));
        if has_each_slot(&list(stdout), &lists) {
            found = judge(&Answer {
                stdout: stdout.clone(),
                ..answer.clone()
            });
        }
    }
    findings.unexplained.append(&mut found.unexplained);
    findings.explained.append(&mut found.explained);
}

/// The service at which a deployment failed for lack of a network. The client tries them in any
/// order.
fn first_refused(errors: &str) -> Option<&str> {
    let (_, rest) = errors.split_once("failed to create service ")?;
    Some(rest.split_once(": Error response from daemon: network ")?.0)
}

/// Masks a printed text. Containers that start together get the first ephemeral ports in any order.
pub(super) fn mask(recording: &Recording, text: &str) -> String {
    let asks = |step: &&Step| matches!(step, Step::Command { line, .. } if line.contains(" mode=host,target=") && !line.contains("published="));
    let ports = (EPHEMERAL_FIRST..).take(recording.steps.iter().filter(asks).count());
    ports.fold(texts::mask(text), |text, port| {
        text.replace(&port.to_string(), "<port>")
    })
}

/// Whether each slot of a task list is as the model shows it at one of several times. Slots that
/// change at the same moment in the model change one after the other in a real swarm.
fn has_each_slot(expected: &str, lists: &[String]) -> bool {
    let expected = slots(expected);
    let lists: Vec<_> = lists
        .iter()
        .map(|list| slots(list))
        .filter(|it| it.len() == expected.len())
        .collect();
    !lists.is_empty()
        && expected
            .iter()
            .enumerate()
            .all(|(at, slot)| lists.iter().any(|list| list[at] == *slot))
}

/// The rule for a command that is not simulated at all.
pub(super) fn not_of_the_model(line: &str) -> Option<&'static Rule> {
    line.starts_with("docker swarm ca --rotate")
        .then_some(&CERTIFICATES)
}

/// Sorts output whose order is random. Tasks that are named after a node, or after the id of a
/// removed service, are listed in the order of that id. They are sorted by text instead, each with
/// the earlier tasks of its slot below it. The parts of a stack are deployed and removed in any
/// order.
pub(super) fn in_order(line: &str, text: &str) -> String {
    let is_line = |words: &str| line.starts_with(words);
    if is_line("docker stack deploy") || is_line("docker stack rm") {
        let lines = text.lines().filter(|line| !line.is_empty());
        let mut lines: Vec<&str> = lines.collect();
        lines.sort_unstable();
        return lines.join("\n");
    }
    // Nodes with the same hostname are listed in the order of their ids, and containers that were
    // created at the same time in any order.
    if line == "docker node ls" || is_line("docker ps") || is_line("docker inspect --format") {
        let mut rows: Vec<&str> = text.lines().collect();
        let has_heading = !line.contains("--format");
        let first = usize::from(has_heading && !rows.is_empty());
        rows[first..].sort_unstable();
        return rows.join("\n");
    }
    let lists_tasks = ["docker service ps", "docker node ps", "docker stack ps"];
    let is_by_id = is_line("docker node ps") || text.contains(".<id>") || text.contains("<id>.");
    if !lists_tasks.iter().any(|words| is_line(words)) || !is_by_id {
        return text.to_owned();
    }
    let mut blocks = slots(text);
    if let Some((_, rows)) = blocks.split_first_mut() {
        rows.sort();
    }
    blocks.join("\n")
}

/// The rows of a task list, each with the earlier tasks of its slot.
fn slots(text: &str) -> Vec<String> {
    let mut blocks: Vec<String> = Vec::new();
    for row in text.lines() {
        match blocks.last_mut() {
            Some(block) if row.contains(" \\_ ") => {
                block.push('\n');
                block.push_str(row);
            }
            _ => blocks.push(row.to_owned()),
        }
    }
    blocks
}
