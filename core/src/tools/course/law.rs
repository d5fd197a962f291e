//! Tests that a lesson rejects wrong answers and accepts right ones.
//!
//! The answers are generated from the lesson's cluster, task, solution and typical mistake.

use super::judge::{LearnerWork, LessonGrader};
use super::{Exercise, LessonReport, commands, spoilers};
use crate::base::time::{SimTime, format_duration};
use crate::run::console::Console;
use crate::run::scenario::{AnswerKind, Lesson, Operand, Verb, When};
use crate::state::engine::split_name;
use crate::state::registry::familiar;

/// Commands that change nothing.
const READ_ONLY_COMMANDS: [&str; 4] = ["docker service ls", "docker ps", "docker info", "status"];
/// The subcommands of `docker service` that wait for their change unless they are detached.
const WAITING: [&str; 4] = ["create", "update", "scale", "rollback"];
/// The maximum number of nodes or tasks for which each kind of failure is generated.
const TARGET_COUNT_MAX: usize = 8;

/// A generated answer to a lesson.
struct GeneratedAnswer {
    kind: AnswerKind,
    lines: Vec<String>,
}

/// Reports the generated answers that the lesson wrongly accepts or rejects. Skips the kinds of
/// answers that the lesson's `exempt` key lists, and reports the entries of that key that are not
/// needed.
pub(super) fn wrong_verdicts(
    exercise: &Exercise,
    lesson: &Lesson,
    start: &Console,
    mut judge: LessonGrader<'_>,
) -> LessonReport {
    let mut wrong: Vec<(AnswerKind, String)> = Vec::new();
    for GeneratedAnswer { kind, lines } in answers(exercise, lesson, start, &judge) {
        let mut console = start.clone();
        for line in &lines {
            console.type_line(line);
        }
        if judge.is_solved(&LearnerWork::at(&console, &exercise.scenario)) != kind.is_right() {
            let verdict = if kind.is_right() {
                "a right answer is refused"
            } else {
                "a wrong answer solves it"
            };
            let typed = match lines.strip_prefix(&commands(&lesson.solution)[..]) {
                Some(rest) if kind.needs_closed_world() => {
                    format!("the solution, then {}", rest.join("; "))
                }
                _ => lines.join("; "),
            };
            let text = format!("{verdict} ({}): {typed}", kind.key());
            wrong.push((kind, text));
        }
    }
    let exempt = &exercise.scenario.teaching.exempt;
    let needless = exempt
        .keys()
        .filter(|key| wrong.iter().all(|(kind, _)| kind.key() != *key))
        .map(|key| format!("`exempt` has `{key}`, but no such answer gets a wrong verdict"));
    let needless: Vec<String> = needless.collect();
    wrong.retain(|(kind, _)| !exempt.contains_key(kind.key()));
    let mut report = LessonReport::default();
    for (kind, text) in wrong {
        if kind.needs_closed_world() && !exercise.scenario.is_closed() {
            report.notes.push(text);
        } else {
            report.wrong_verdicts.push(text);
        }
    }
    report.wrong_verdicts.extend(needless);
    report
}

fn answers(
    exercise: &Exercise,
    lesson: &Lesson,
    start: &Console,
    judge: &LessonGrader<'_>,
) -> Vec<GeneratedAnswer> {
    let scenario = &exercise.scenario;
    let (solution, mistake) = (commands(&lesson.solution), commands(&lesson.wrong));
    let mut answers = Vec::new();
    let mut add = |kind, lines: Vec<String>| answers.push(GeneratedAnswer { kind, lines });
    let before_mistake = |first: &[String]| [first, &mistake].concat();
    let at = |word: &str, moment: SimTime| format!("{word} {}", format_duration(moment.0));

    let ends = scenario.until.unwrap_or_default().max(lesson.begins);
    add(AnswerKind::Waiting, vec![at("run until", ends)]);
    for fault in faults(start, judge) {
        add(AnswerKind::Fault, vec![fault]);
    }
    if !mistake.is_empty() {
        for moment in [SimTime(lesson.begins.0.midpoint(ends.0)), ends] {
            let lines = before_mistake(&[at("run until", moment)]);
            add(AnswerKind::LateMistake, lines);
        }
        let earlier = || scenario.steps.iter().filter(|it| it.at < lesson.begins);
        for step in earlier().filter(|step| step.action.verb().is_some()) {
            // Try the typical mistake a second before the lesson's failure, and again after
            // reverting the failure.
            let moment = SimTime(step.at.0.saturating_sub(1_000_000_000));
            add(
                AnswerKind::TimeTravel,
                before_mistake(&[at("goto", moment)]),
            );
            if let Some(repair) = step.action.verb().and_then(|verb| verb.inverse) {
                let nodes = step.action.nodes().into_iter();
                let node = nodes.take(repair.operand.node_count()).collect::<Vec<_>>();
                let repair = format!("{} {}", repair.word(), node.join(" "));
                add(
                    AnswerKind::Fault,
                    before_mistake(&[repair, "tick 30s".to_owned()]),
                );
            }
        }
    }
    let leave = |node: &str| format!("@{node} docker swarm leave --force");
    add(AnswerKind::Leaving, vec![leave(scenario.first_manager())]);
    if (2..=TARGET_COUNT_MAX).contains(&scenario.nodes.len()) {
        let nodes = scenario.nodes.iter().rev();
        add(
            AnswerKind::Leaving,
            nodes.map(|it| leave(&it.name)).collect(),
        );
    }

    let (mut solved, changing) = play_solution(start, &solution);
    for lines in with_other_images(lesson, &solution, &solved) {
        add(AnswerKind::OtherImage, lines);
    }
    // Give a job its wrong command when it is created. A later update would run the job twice, and
    // the answer would be rejected for that reason instead.
    let create = "docker service create ";
    if let Some(index) = solution
        .iter()
        .rposition(|it| it.contains(create) && it.contains("-job") && !it.contains("--entrypoint"))
    {
        let mut lines = solution.clone();
        lines[index] = lines[index].replace(create, &format!("{create}--entrypoint true "));
        add(AnswerKind::OtherCommand, lines);
    }
    // Skip one-line solutions: without their line, they equal the empty answer.
    for &index in changing.iter().filter(|_| solution.len() > 1) {
        let mut lines = solution.clone();
        lines.remove(index);
        add(AnswerKind::MissingLine, lines);
    }
    for lines in in_other_order(exercise, start, &solution, &changing) {
        add(AnswerKind::OtherOrder, lines);
    }
    if let Some(&last) = changing.last()
        && let Some(detached) = detached(&solution[last])
    {
        let mut lines = solution.clone();
        lines[last] = detached;
        add(AnswerKind::Detach, lines);
    }
    if !solution.is_empty() {
        let looking = || READ_ONLY_COMMANDS.map(str::to_owned);
        let lines = solution.iter().cloned();
        let lines = lines.flat_map(|line| looking().into_iter().chain([line]));
        add(AnswerKind::Looking, lines.chain(looking()).collect());
    }
    if exercise.deadline().is_none() {
        let lines = solution
            .iter()
            .flat_map(|line| ["tick 2m".to_owned(), line.clone()]);
        add(AnswerKind::Slow, lines.collect());
    }
    // Wait for the end of the lesson before each harmful command, because a later step could undo
    // the damage.
    let wait = at("run until", ends.max(solved.simulation().moment().time));
    solved.type_line(&wait);
    for (kind, line) in spoilers::of(scenario, &solved) {
        add(kind, [&solution[..], &[wait.clone(), line]].concat());
    }
    answers
}

/// Returns the console commands that inject a failure, each for up to `TARGET_COUNT_MAX` nodes or
/// tasks. Leaves out the commands that one of the lesson's solutions uses.
fn faults(start: &Console, judge: &LessonGrader<'_>) -> Vec<String> {
    let mut lines = Vec::new();
    for verb in Verb::ALL {
        let targets = match verb.operand {
            Operand::Node | Operand::NodeOrLabel | Operand::NodesOrLabels => start.node_names(),
            Operand::Task => start.task_names(),
            _ => continue,
        };
        for target in targets.into_iter().take(TARGET_COUNT_MAX) {
            let action = verb.action(vec![target.clone()]);
            if action.is_ok_and(|it| judge.foreign_verb(&it).is_some()) {
                lines.push(format!("{} {target}", verb.word()));
            }
        }
    }
    lines
}

/// Types a solution. Returns the session, and the indices of the lines that do more than read state
/// or let time pass.
fn play_solution(start: &Console, solution: &[String]) -> (Console, Vec<usize>) {
    let (mut console, mut changing) = (start.clone(), Vec::new());
    let counts = |it: &Console| (it.undo_counts().0, it.simulation().input_count());
    for (index, line) in solution.iter().enumerate() {
        let before = counts(&console);
        console.type_line(line);
        let after = counts(&console);
        if after.0 > before.0 && after.1 > before.1 && !line.starts_with("sleep ") {
            changing.push(index);
        }
    }
    (console, changing)
}

/// Returns copies of the solution in which two steps are exchanged whose order the lesson is about:
/// a change and the wait for one of the lesson's own steps, or any two changes if a goal has to be
/// reached on the way.
fn in_other_order(
    exercise: &Exercise,
    start: &Console,
    solution: &[String],
    changing: &[usize],
) -> Vec<Vec<String>> {
    let (scenario, mut console) = (&exercise.scenario, start.clone());
    let now = |it: &Console| it.simulation().moment().time;
    let mut steps = Vec::new();
    for (index, line) in solution.iter().enumerate() {
        let from = now(&console);
        console.type_line(line);
        let passes_step = scenario
            .steps
            .iter()
            .any(|it| from < it.at && it.at <= now(&console));
        let is_change = changing.contains(&index);
        steps.extend((is_change || passes_step).then_some((index, is_change)));
    }
    let has_stages = scenario
        .expectations
        .iter()
        .any(|it| matches!(it.when, When::Eventually(_) | When::Within { .. }));
    let pairs = steps
        .windows(2)
        .filter(|it| it[0].1 != it[1].1 || (it[0].1 && has_stages))
        .filter(|it| solution[it[0].0] != solution[it[1].0]);
    let exchanged = pairs.map(|it| {
        let mut lines = solution.to_vec();
        lines.swap(it[0].0, it[1].0);
        // A learner takes a moment, in which the step before the two takes effect.
        lines.insert(it[0].0, "tick 5s".to_owned());
        lines
    });
    exchanged.collect()
}

/// Returns copies of the solution with a wrong image, one for each service image that both the
/// solution and the text of the exercise name.
fn with_other_images(lesson: &Lesson, solution: &[String], solved: &Console) -> Vec<Vec<String>> {
    let is_of_image = |letter: char| letter.is_ascii_alphanumeric() || "/:._-".contains(letter);
    let task = lesson.task.in_language("en");
    let named = |image: &String| {
        let words = task.split(|letter| !is_of_image(letter));
        let mut words = words.map(|word| word.trim_end_matches(['.', ':']));
        words.find(|word| familiar(word) == *image)
    };
    let services = solved.simulation().swarm().kernel.store.services();
    let mut answers = Vec::new();
    for image in services.map(|it| familiar(&it.spec.task.container.image)) {
        let Some(word) = named(&image) else {
            continue;
        };
        let other = match split_name(&image).0 {
            "httpd" => "nginx",
            _ => "httpd",
        };
        let replace = |line: &String| -> String {
            let parts = line.split_inclusive(|letter| !is_of_image(letter));
            let parts = parts.map(|part| match part.strip_prefix(word) {
                Some(rest) if !rest.starts_with(is_of_image) => [other, rest].concat(),
                _ => part.to_owned(),
            });
            parts.collect()
        };
        let lines: Vec<String> = solution.iter().map(replace).collect();
        if lines != solution && !answers.contains(&lines) {
            answers.push(lines);
        }
    }
    answers
}

/// Adds `--detach` to a line. Returns `None` unless the line has a `docker service` command that
/// waits.
fn detached(line: &str) -> Option<String> {
    WAITING.iter().find_map(|name| {
        let command = format!("docker service {name} ");
        let (before, after) = line.rsplit_once(&command)?;
        Some(format!("{before}{command}--detach {after}"))
    })
}
