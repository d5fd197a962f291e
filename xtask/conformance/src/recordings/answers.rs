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
/// state, so the first of these counts: agreement at the recorded time, at another time, or slot by
/// slot at different times. Otherwise the differences at the recorded time are returned.
pub(super) fn compare(
    recording: &Recording,
    step: &Step,
    answer: &Answer,
    played: &Played,
) -> Findings {
    let mut findings = Findings::default();
    let Step::Command {
        t,
        line,
        exit_code,
        stdout,
        stderr,
        unsettled: shows_task_in_transition,
        changes: changes_swarm,
        ..
    } = step
    else {
        // A fault prints nothing.
        return findings;
    };
    let recorded = RecordedOutput {
        command: texts::Printed {
            recording,
            t: *t,
            line,
        },
        what: format!("at {t} {line}"),
        exit_code: *exit_code,
        stdout,
        stderr,
    };

    // In the next two cases the texts need not agree, so only the exit code is compared.
    if *shows_task_in_transition {
        findings.unexplained.extend(recorded.compare_exit(answer));
        return findings;
    }
    if let Some(rule) = unsimulated_rule(line) {
        if let Some(difference) = recorded.compare_exit(answer) {
            findings.explain(difference, rule);
        }
        return findings;
    }

    let on_time = recorded.compare(answer);
    if on_time.unexplained.is_empty() {
        return on_time;
    }

    let answer_late_by = |late_s: f64| played.answer_at(recording, step, t + late_s);
    if !changes_swarm && let Some(late) = recorded.agreement_at_another_time(answer_late_by) {
        return late;
    }
    recorded
        .compare_slot_by_slot(answer, answer_late_by)
        .unwrap_or(on_time)
}

/// The real result of a command.
struct RecordedOutput<'r> {
    command: texts::Printed<'r>,
    /// Names the command in a difference.
    what: String,
    exit_code: i32,
    stdout: &'r str,
    stderr: &'r str,
}

impl RecordedOutput<'_> {
    fn compare_exit(&self, answer: &Answer) -> Option<Difference> {
        Difference::between(&self.what, &Some(self.exit_code), &answer.exit_code)
    }

    /// Compares the exit code and both streams with an answer of the model.
    fn compare(&self, answer: &Answer) -> Findings {
        let mut findings = Findings::default();
        findings.unexplained.extend(self.compare_exit(answer));

        for (expected, actual) in [(self.stdout, &answer.stdout), (self.stderr, &answer.stderr)] {
            let expected = self.normalize(expected);
            let mut actual = self.normalize(actual);
            if let Some(real_service) = first_refused(self.stderr)
                && let Some(model_service) = first_refused(&answer.stderr)
            {
                actual = actual.replace(model_service, real_service);
            }
            findings.append(texts::compare(self.command, &self.what, &expected, &actual));
        }
        findings
    }

    /// Returns the findings at the first time of [`LATE_S`] that leaves nothing unexplained.
    fn agreement_at_another_time(
        &self,
        answer_late_by: impl Fn(f64) -> Answer,
    ) -> Option<Findings> {
        LATE_S
            .into_iter()
            .map(|late_s| self.compare(&answer_late_by(late_s)))
            .find(|findings| findings.unexplained.is_empty())
    }

    /// Compares only the exit code and the errors of `docker service ps`, if each slot of its list
    /// agrees at some time of [`LATE_S`]. Otherwise, and for other commands, returns `None`.
    fn compare_slot_by_slot(
        &self,
        answer: &Answer,
        answer_late_by: impl Fn(f64) -> Answer,
    ) -> Option<Findings> {
        if !self.command.line.starts_with("docker service ps") {
            return None;
        }
        let lists = LATE_S.map(|late_s| self.normalize(&answer_late_by(late_s).stdout));
        if !has_each_slot(&self.normalize(self.stdout), &lists) {
            return None;
        }

        Some(self.compare(&Answer {
            stdout: self.stdout.to_owned(),
            ..answer.clone()
        }))
    }

    /// Removes from a text of this command what is up to chance.
    fn normalize(&self, text: &str) -> String {
        let texts::Printed { recording, t, line } = self.command;
        let text = in_order(line, &mask(recording, text));
        if line == "docker node ls" && losses::has_manager_returned(recording, t) {
            text.replace("  Unreachable  ", "  Reachable  ")
        } else {
            text
        }
    }
}

/// The service at which a deployment failed for lack of a network. The client tries them in any
/// order.
fn first_refused(errors: &str) -> Option<&str> {
    let (_, from_service) = errors.split_once("failed to create service ")?;
    let (service, _) = from_service.split_once(": Error response from daemon: network ")?;
    Some(service)
}

/// Masks a printed text. Containers that start together get the first ephemeral ports in any order.
pub(super) fn mask(recording: &Recording, text: &str) -> String {
    let ephemeral_port_count = recording
        .command_lines()
        .filter(|line| line.contains(" mode=host,target=") && !line.contains("published="))
        .count();

    let mut masked = texts::mask(text);
    for port in (EPHEMERAL_FIRST..).take(ephemeral_port_count) {
        masked = masked.replace(&port.to_string(), "<port>");
    }
    masked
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
pub(super) fn unsimulated_rule(line: &str) -> Option<&'static Rule> {
    line.starts_with("docker swarm ca --rotate")
        .then_some(&CERTIFICATES)
}

/// Sorts the masked output `text` of the command `line`, as far as its order is random.
pub(super) fn in_order(line: &str, text: &str) -> String {
    let is_command = |words: &str| line.starts_with(words);

    // The parts of a stack are deployed and removed in any order.
    if is_command("docker stack deploy") || is_command("docker stack rm") {
        let mut lines: Vec<&str> = text.lines().filter(|line| !line.is_empty()).collect();
        lines.sort_unstable();
        return lines.join("\n");
    }

    // Nodes with the same hostname are listed in the order of their ids, and containers that were
    // created at the same time in any order.
    if line == "docker node ls" || is_command("docker ps") || is_command("docker inspect --format")
    {
        let mut rows: Vec<&str> = text.lines().collect();
        if line.contains("--format") {
            rows.sort_unstable();
        } else {
            sort_below_heading(&mut rows);
        }
        return rows.join("\n");
    }

    if !lists_tasks_by_id(line, text) {
        return text.to_owned();
    }
    let mut blocks = slots(text);
    sort_below_heading(&mut blocks);
    blocks.join("\n")
}

/// Whether a masked text is a list of tasks whose order depends on random IDs, as it does if tasks
/// are named after the ID of a node or of a removed service.
fn lists_tasks_by_id(line: &str, text: &str) -> bool {
    if line.starts_with("docker node ps") {
        return true;
    }
    let lists_tasks = line.starts_with("docker service ps") || line.starts_with("docker stack ps");
    lists_tasks && (text.contains(".<id>") || text.contains("<id>."))
}

pub(super) fn sort_below_heading(table: &mut [impl Ord]) {
    if let [_heading, rows @ ..] = table {
        rows.sort_unstable();
    }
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
