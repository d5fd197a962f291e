//! Tests that a lesson rejects wrong answers and accepts right ones.
//!
//! The answers are generated from the lesson's cluster, task, solution and typical mistake.

use super::judge::{LearnerWork, LessonGrader};
use super::{Exercise, LessonReport, commands, spoilers};
use crate::base::time::{SECOND, SimTime, format_duration};
use crate::run::console::Console;
use crate::run::scenario::{AnswerKind, Lesson, Operand, Verb, When};
use crate::state::engine::split_name;
use crate::state::registry::familiar;

/// Commands that change nothing.
const READ_ONLY_COMMANDS: [&str; 4] = ["docker service ls", "docker ps", "docker info", "status"];
/// The subcommands of `docker service` that wait for their change unless they are detached.
const WAITING_SUBCOMMANDS: [&str; 4] = ["create", "update", "scale", "rollback"];
/// The maximum number of nodes or tasks for which each kind of failure is generated.
const TARGET_COUNT_MAX: usize = 8;

/// A generated answer to a lesson.
struct GeneratedAnswer {
    kind: AnswerKind,
    lines: Vec<String>,
}

impl GeneratedAnswer {
    /// Says that the lesson has given this answer the wrong verdict.
    fn describe_wrong_verdict(&self, lesson: &Lesson) -> String {
        let verdict = if self.kind.is_right() {
            "a right answer is refused"
        } else {
            "a wrong answer solves it"
        };
        let typed = match self.lines.strip_prefix(&commands(&lesson.solution)[..]) {
            Some(extra_lines) if self.kind.needs_closed_world() => {
                format!("the solution, then {}", extra_lines.join("; "))
            }
            _ => self.lines.join("; "),
        };
        format!("{verdict} ({}): {typed}", self.kind.key())
    }
}

/// Reports the generated answers that the lesson wrongly accepts or rejects. Skips the kinds of
/// answers that the lesson's `exempt` key lists, and reports the entries of that key that are not
/// needed.
pub(super) fn wrong_verdicts(
    exercise: &Exercise,
    lesson: &Lesson,
    start: &Console,
    mut grader: LessonGrader<'_>,
) -> LessonReport {
    let mut misjudged = generate_answers(exercise, lesson, start, &grader);
    misjudged.retain(|answer| {
        let mut console = start.clone();
        for line in &answer.lines {
            console.type_line(line);
        }
        let work = LearnerWork::from_console(&console, &exercise.scenario);
        grader.is_solved(&work) != answer.kind.is_right()
    });

    report_misjudged(exercise, lesson, &misjudged)
}

/// Reports the `misjudged` answers that are not exempt, and the exemptions that none needs.
fn report_misjudged(
    exercise: &Exercise,
    lesson: &Lesson,
    misjudged: &[GeneratedAnswer],
) -> LessonReport {
    let exempt = &lesson.exempt;
    let mut report = LessonReport::default();
    for answer in misjudged {
        if exempt.contains_key(answer.kind.key()) {
            continue;
        }
        let text = answer.describe_wrong_verdict(lesson);
        // Only a closed lesson promises to reject these answers.
        if answer.kind.needs_closed_world() && !exercise.scenario.is_closed() {
            report.notes.push(text);
        } else {
            report.wrong_verdicts.push(text);
        }
    }

    for key in exempt.keys() {
        if misjudged.iter().all(|answer| answer.kind.key() != key) {
            let text = format!("`exempt` has `{key}`, but no such answer gets a wrong verdict");
            report.wrong_verdicts.push(text);
        }
    }
    report
}

/// Generates the right and the wrong answers on which the grading of a lesson is tested.
fn generate_answers(
    exercise: &Exercise,
    lesson: &Lesson,
    start: &Console,
    grader: &LessonGrader<'_>,
) -> Vec<GeneratedAnswer> {
    let solution = commands(&lesson.solution);
    let ends = exercise
        .scenario
        .until
        .unwrap_or_default()
        .max(lesson.begins);
    let mut generator = AnswerGenerator {
        exercise,
        lesson,
        solution: &solution,
        ends,
        answers: Vec::new(),
    };

    // These wrong answers do without the solution.
    generator.add(AnswerKind::Waiting, vec![run_until(ends)]);
    for fault in faults(start, grader) {
        generator.add(AnswerKind::Fault, vec![fault]);
    }
    generator.add_variants_of_mistake();
    generator.add_leaving();

    // The other answers are variants of the solution.
    let (solved, change_indexes) = play_solution(start, &solution);
    for lines in with_other_images(lesson, &solution, &solved) {
        generator.add(AnswerKind::OtherImage, lines);
    }
    generator.add_job_with_other_command();
    generator.add_incomplete_solutions(&change_indexes);
    for lines in in_other_order(exercise, start, &solution, &change_indexes) {
        generator.add(AnswerKind::OtherOrder, lines);
    }
    generator.add_right_answers(&change_indexes);
    generator.add_spoiled_solutions(solved);

    generator.answers
}

fn run_until(moment: SimTime) -> String {
    format!("run until {}", format_duration(moment.as_nanos()))
}

struct AnswerGenerator<'l> {
    exercise: &'l Exercise,
    lesson: &'l Lesson,
    /// The commands of the lesson's solution.
    solution: &'l [String],
    /// The end of the lesson.
    ends: SimTime,
    answers: Vec<GeneratedAnswer>,
}

impl AnswerGenerator<'_> {
    fn add(&mut self, kind: AnswerKind, lines: Vec<String>) {
        self.answers.push(GeneratedAnswer { kind, lines });
    }

    /// Adds the lesson's typical mistake at other times than the start of the lesson.
    fn add_variants_of_mistake(&mut self) {
        let mistake = commands(&self.lesson.wrong);
        if mistake.is_empty() {
            return;
        }

        let begins = self.lesson.begins;
        let halfway = SimTime(begins.as_nanos().midpoint(self.ends.as_nanos()));
        for moment in [halfway, self.ends] {
            let mut lines = vec![run_until(moment)];
            lines.extend_from_slice(&mistake);
            self.add(AnswerKind::LateMistake, lines);
        }
        self.add_evasions_of_failures(&mistake);
    }

    /// For each failure that the lesson begins with, adds the `mistake` a second before it, and
    /// again after reverting it.
    fn add_evasions_of_failures(&mut self, mistake: &[String]) {
        let mistake_after = |first: &[String]| [first, mistake].concat();
        let begins = self.lesson.begins;
        let steps = &self.exercise.scenario.steps;

        for step in steps.iter().filter(|step| step.at < begins) {
            let Some(failure) = step.action.verb() else {
                continue;
            };
            let before_ns = step.at.as_nanos().saturating_sub(SECOND);
            let rewind = format!("goto {}", format_duration(before_ns));
            self.add(AnswerKind::TimeTravel, mistake_after(&[rewind]));

            if let Some(inverse) = failure.inverse {
                // The command that reverts a failure may take fewer nodes than the failure.
                let mut nodes = step.action.nodes();
                nodes.truncate(inverse.operand.node_count());
                let repair = format!("{} {}", inverse.word(), nodes.join(" "));
                let lines = mistake_after(&[repair, "tick 30s".to_owned()]);
                self.add(AnswerKind::Fault, lines);
            }
        }
    }

    /// Adds the answers in which the first manager, or every node, leaves the swarm.
    fn add_leaving(&mut self) {
        let scenario = &self.exercise.scenario;
        let leave = |node: &str| format!("@{node} docker swarm leave --force");
        self.add(AnswerKind::Leaving, vec![leave(scenario.first_manager())]);

        if (2..=TARGET_COUNT_MAX).contains(&scenario.nodes.len()) {
            let lines = scenario.nodes.iter().rev().map(|node| leave(&node.name));
            self.add(AnswerKind::Leaving, lines.collect());
        }
    }

    /// Gives a job its wrong command when it is created. A later update would run the job twice,
    /// and the answer would be rejected for that reason instead.
    fn add_job_with_other_command(&mut self) {
        const CREATE: &str = "docker service create ";

        let creates_job = |line: &String| {
            line.contains(CREATE) && line.contains("-job") && !line.contains("--entrypoint")
        };
        if let Some(index) = self.solution.iter().rposition(creates_job) {
            let mut lines = self.solution.to_vec();
            lines[index] = lines[index].replace(CREATE, &format!("{CREATE}--entrypoint true "));
            self.add(AnswerKind::OtherCommand, lines);
        }
    }

    /// Adds the solution once without each of the lines at the indices `changing`.
    fn add_incomplete_solutions(&mut self, changing: &[usize]) {
        // Skip one-line solutions: without their line, they equal the empty answer.
        if self.solution.len() <= 1 {
            return;
        }
        for &index in changing {
            let mut lines = self.solution.to_vec();
            lines.remove(index);
            self.add(AnswerKind::MissingLine, lines);
        }
    }

    /// Adds the solution with its last change detached, with read-only commands in between, and
    /// typed slowly.
    fn add_right_answers(&mut self, changing: &[usize]) {
        let solution = self.solution;
        if let Some(&last) = changing.last()
            && let Some(detached) = detached(&solution[last])
        {
            let mut lines = solution.to_vec();
            lines[last] = detached;
            self.add(AnswerKind::Detach, lines);
        }

        if !solution.is_empty() {
            let mut lines = Vec::from(READ_ONLY_COMMANDS.map(str::to_owned));
            for line in solution {
                lines.push(line.clone());
                lines.extend(READ_ONLY_COMMANDS.map(str::to_owned));
            }
            self.add(AnswerKind::Looking, lines);
        }

        if self.exercise.deadline().is_none() {
            let lines = solution
                .iter()
                .flat_map(|line| ["tick 2m".to_owned(), line.clone()]);
            self.add(AnswerKind::Slow, lines.collect());
        }
    }

    /// Adds the solution once with each harmful command after it.
    fn add_spoiled_solutions(&mut self, mut solved: Console) {
        // Wait for the end of the lesson before each harmful command, because a later step could
        // undo the damage.
        let wait = run_until(self.ends.max(solved.simulation().moment().time));
        solved.type_line(&wait);
        for (kind, line) in spoilers::harmful_commands(&self.exercise.scenario, &solved) {
            self.add(kind, [self.solution, &[wait.clone(), line]].concat());
        }
    }
}

/// Returns the console commands that inject a failure, each for up to `TARGET_COUNT_MAX` nodes or
/// tasks. Leaves out the commands that one of the lesson's solutions uses.
fn faults(start: &Console, grader: &LessonGrader<'_>) -> Vec<String> {
    let mut lines = Vec::new();
    for verb in Verb::ALL {
        let targets = match verb.operand {
            Operand::Node | Operand::NodeOrLabel | Operand::NodesOrLabels => start.node_names(),
            Operand::Task => start.task_names(),
            _ => continue,
        };
        for target in targets.into_iter().take(TARGET_COUNT_MAX) {
            let action = verb.action(vec![target.clone()]);
            // The shell runs a drain as a command, which is no failure.
            let is_uncounted = action.is_ok_and(|it| {
                it.manager_line().is_none() && grader.uncounted_verb(&it).is_some()
            });
            if is_uncounted {
                lines.push(format!("{} {target}", verb.word()));
            }
        }
    }
    lines
}

/// Types a solution. Returns the session, and the indices of the lines that do more than read state
/// or let time pass.
fn play_solution(start: &Console, solution: &[String]) -> (Console, Vec<usize>) {
    let mut console = start.clone();
    let mut changing = Vec::new();
    for (index, line) in solution.iter().enumerate() {
        let (undo_count_before, _) = console.undo_counts();
        let input_count_before = console.simulation().input_count();
        console.type_line(line);

        let (undo_count, _) = console.undo_counts();
        let has_new_input = console.simulation().input_count() > input_count_before;
        if undo_count > undo_count_before && has_new_input && !line.starts_with("sleep ") {
            changing.push(index);
        }
    }
    (console, changing)
}

/// Types a solution, and returns the indices of the lines that change something, or during which a
/// step of the lesson happens.
fn changes_and_waits(
    exercise: &Exercise,
    start: &Console,
    solution: &[String],
    change_indexes: &[usize],
) -> Vec<usize> {
    let steps = &exercise.scenario.steps;
    let mut console = start.clone();
    let mut indexes = Vec::new();
    for (index, line) in solution.iter().enumerate() {
        let from = console.simulation().moment().time;
        console.type_line(line);
        let to = console.simulation().moment().time;
        let passes_step = steps.iter().any(|it| from < it.at && it.at <= to);
        if change_indexes.contains(&index) || passes_step {
            indexes.push(index);
        }
    }
    indexes
}

/// Returns copies of the solution with two lines swapped, where the lesson is about their order.
/// That is so for a change and a wait for one of the lesson's own steps, and for any two changes if
/// a goal has to be reached on the way. `change_indexes` has the lines that change something.
fn in_other_order(
    exercise: &Exercise,
    start: &Console,
    solution: &[String],
    change_indexes: &[usize],
) -> Vec<Vec<String>> {
    let scenario = &exercise.scenario;
    let is_change = |index: usize| change_indexes.contains(&index);
    let relevant = changes_and_waits(exercise, start, solution, change_indexes);

    let has_stages = scenario
        .expectations
        .iter()
        .any(|goal| matches!(goal.when, When::Eventually(_) | When::Within { .. }));
    let mut answers = Vec::new();
    for (&first, &second) in relevant.iter().zip(relevant.iter().skip(1)) {
        let order_matters =
            is_change(first) != is_change(second) || (is_change(first) && has_stages);
        if order_matters && solution[first] != solution[second] {
            let mut lines = solution.to_vec();
            lines.swap(first, second);
            // Let the preceding line take effect, as it would while a learner types.
            lines.insert(first, "tick 5s".to_owned());
            answers.push(lines);
        }
    }
    answers
}

/// Returns copies of the solution with a wrong image, one for each service image that both the
/// solution and the text of the exercise name.
fn with_other_images(lesson: &Lesson, solution: &[String], solved: &Console) -> Vec<Vec<String>> {
    let task = lesson.task.in_language("en");
    let mut answers = Vec::new();
    for service in solved.simulation().swarm().kernel.store.services() {
        let image = familiar(&service.spec.task.container.image);
        let Some(written) = find_image(task, &image) else {
            continue;
        };

        let other = match split_name(&image) {
            ("httpd", _) => "nginx",
            _ => "httpd",
        };
        let lines: Vec<String> = solution
            .iter()
            .map(|line| replace_image(line, written, other))
            .collect();
        if lines != solution && !answers.contains(&lines) {
            answers.push(lines);
        }
    }
    answers
}

fn is_image_character(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "/:._-".contains(letter)
}

/// Returns the word by which a text names `image`, which is in its familiar form.
fn find_image<'t>(text: &'t str, image: &str) -> Option<&'t str> {
    text.split(|letter| !is_image_character(letter))
        .map(|word| word.trim_end_matches(['.', ':']))
        .find(|word| familiar(word) == image)
}

/// Replaces `image` by `other` wherever it is a whole word of a line.
fn replace_image(line: &str, image: &str, other: &str) -> String {
    line.split_inclusive(|letter| !is_image_character(letter))
        .map(|part| match part.strip_prefix(image) {
            Some(suffix) if !suffix.starts_with(is_image_character) => [other, suffix].concat(),
            _ => part.to_owned(),
        })
        .collect()
}

/// Adds `--detach` to a line. Returns `None` unless the line has a `docker service` command that
/// waits.
fn detached(line: &str) -> Option<String> {
    WAITING_SUBCOMMANDS.iter().find_map(|name| {
        let command = format!("docker service {name} ");
        let (before, after) = line.rsplit_once(&command)?;
        Some(format!("{before}{command}--detach {after}"))
    })
}
