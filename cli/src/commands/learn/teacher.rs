//! Accompanies a learner through lessons: concept, demonstration, prediction, exercise, verdicts,
//! explanation.

use std::fmt::Write as _;

use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::course::{
    Error, Exercise, Goal, GoalState, GoalSubject, LessonVerdict, LessonView,
};
use swarmlab_core::internal::report::finding::{
    self, FindingKind, FindingSeverity, FindingSubject,
};
use swarmlab_core::internal::time::{HOUR, SECOND};
use swarmlab_core::simulation::Budget;

use super::pager::{Pager, prose, transcript};
use super::phrases::{self, Phrases};
use super::solved::SolvedLessons;
use crate::commands::shell::{Guide, LineSource};
use crate::lessons::NamedLesson;
use crate::output::complain;

/// Each verdict plays the whole session again, so a terminal that is left open must not use up the
/// budget.
const OVERTIME_NS_MAX: u64 = HOUR;
const COMMANDS: &str = "`hint`, `exercise`, `goal`, `solution`, `undo`, `reset`, `next`, `lessons`";

pub(super) struct Teacher {
    lessons: Vec<NamedLesson>,
    language: String,
    budget: Budget,
    open: OpenLesson,
    pager: Pager,
    first_page: String,
}

/// The lesson that the learner is in.
struct OpenLesson {
    /// The position of the lesson in the course.
    index: usize,
    view: LessonView,
    /// The session at its beginning.
    start: Console,
    hint_count: u32,
    /// The goals whose reason the learner has read.
    explained_goals: Vec<usize>,
    /// The missed goal that the learner was told last. It is repeated when its subject changes.
    missed: Option<(Goal, GoalSubject)>,
    /// Whether the lesson's question waits for an answer.
    is_asking: bool,
    is_solved: bool,
    /// The undo steps at the last verdict. A line that leaves them as they are has only looked.
    undo_counts: (usize, usize),
    /// The findings that the learner has been told.
    reported_findings: Vec<(FindingKind, FindingSubject)>,
}

impl OpenLesson {
    fn begin(
        lessons: &[NamedLesson],
        index: usize,
        language: &str,
        budget: Budget,
    ) -> Result<Self, Error> {
        let exercise = &lessons[index].exercise;
        let view = exercise.view(language)?;
        let mut start = exercise.begin(budget)?;
        // The hand-in then says that no help was used, instead of leaving that unknown.
        start.note_help(0, false);

        Ok(Self {
            index,
            is_asking: !view.question.is_empty(),
            undo_counts: start.undo_counts(),
            view,
            start,
            hint_count: 0,
            explained_goals: Vec::new(),
            missed: None,
            reported_findings: Vec::new(),
            is_solved: false,
        })
    }
}

impl Teacher {
    pub(super) fn new(
        lessons: Vec<NamedLesson>,
        index: usize,
        language: String,
        budget: Budget,
    ) -> Result<Self, Error> {
        let mut teacher = Self {
            open: OpenLesson::begin(&lessons, index, &language, budget)?,
            lessons,
            language,
            budget,
            pager: Pager::default(),
            first_page: String::new(),
        };
        teacher.first_page = teacher.show(&teacher.opening());
        Ok(teacher)
    }

    /// The session at the beginning of the lesson.
    pub(super) fn start(&self) -> Console {
        self.open.start.clone()
    }

    fn phrases(&self) -> &'static Phrases {
        phrases::in_language(&self.language)
    }

    fn show(&mut self, text: &str) -> String {
        self.pager.show(text, self.phrases().more)
    }

    fn exercise(&self) -> &Exercise {
        &self.lessons[self.open.index].exercise
    }

    /// Title, concept and demonstration, then the question or the exercise.
    fn opening(&self) -> String {
        let view = &self.open.view;
        let phrases = self.phrases();

        let mut text = format!("{}\n\n", view.title);
        if !view.concept.is_empty() {
            let _ = writeln!(text, "{}", prose("", &view.concept));
        }
        if !view.demo.is_empty() {
            let _ = write!(text, "{}\n\n{}", phrases.demo, self.demonstration());
        }
        if !self.open.is_asking {
            return text + &self.task();
        }

        let question = format!("{} {}", phrases.question, view.question);
        let _ = writeln!(text, "{}", prose("", &question));
        for (number, answer) in (1..).zip(&view.answers) {
            text += &prose(&format!("  {number}. "), answer);
        }
        format!("{text}\n{}\n\n", phrases.how_to_answer)
    }

    /// The lines of the demonstration with their output, indented.
    fn demonstration(&self) -> String {
        let view = &self.open.view;
        let mut console = self.start();
        let mut text = String::new();

        for (index, line) in view.demo.iter().enumerate() {
            if let Some(caption) = view.captions.get(index) {
                text += &prose("  ", caption);
            }

            let typed = format!("{}{line}", console.prompt());
            text += &transcript(&typed, &console.type_line(line).text);
            text.push('\n');
        }
        text
    }

    /// The exercise, and the commands that help with it.
    fn task(&self) -> String {
        let Phrases { exercise, also, .. } = self.phrases();
        let task = prose("", &format!("{exercise} {}", self.open.view.task));
        let commands = prose("", &format!("{also} {COMMANDS}."));
        format!("{task}\n{commands}\n")
    }

    /// Says whether the answer at this index is right, and why.
    fn judge_answer(&self, chosen: usize) -> String {
        let right_indexes = match self.exercise().prediction() {
            Ok(prediction) => prediction.map(|it| it.right).unwrap_or_default(),
            Err(error) => return format!("{error}\n\n"),
        };
        let view = &self.open.view;
        let phrases = self.phrases();

        let mut text = if right_indexes.contains(&chosen) {
            format!("✓ {}\n", phrases.guessed_right)
        } else {
            let right_answers: Vec<&str> = right_indexes
                .iter()
                .filter_map(|&index| view.answers.get(index))
                .map(String::as_str)
                .collect();
            let correction = format!("{} {}", phrases.guessed_wrong, right_answers.join("; "));
            prose("✗ ", &correction)
        };
        if !view.because.is_empty() {
            text += &prose("", &view.because);
        }
        text + "\n"
    }

    /// Takes a line as the answer to the question, if it is one.
    fn take_answer(&mut self, line: &str) -> Option<String> {
        let outcome = match line.parse::<usize>() {
            Ok(number) if (1..=self.open.view.answers.len()).contains(&number) => {
                self.judge_answer(number - 1)
            }
            Ok(_) => return Some(format!("{}\n", self.phrases().how_to_answer)),
            Err(_) if line.is_empty() => String::new(),
            Err(_) => return None,
        };
        self.open.is_asking = false;
        Some(outcome + &self.task())
    }

    /// A line for each goal, then the verdict.
    fn goals(&mut self, console: &Console) -> String {
        let mut text = String::new();
        let goals = self.exercise().goals(console, &self.language);
        for goal in &goals {
            let sign = match goal.state {
                GoalState::Reached => '✓',
                GoalState::Open => '·',
                GoalState::Lost => '✗',
            };
            text += &prose(&format!("  {sign} "), &goal.title);
        }

        // The learner has asked, so the verdict is given in full once more.
        self.open.explained_goals.clear();
        self.open.missed = None;
        text + &self.report_goals(&goals, console)
    }

    /// Reports new findings and the verdict, and remembers both for the next report. A solved
    /// lesson is saved as solved.
    fn report_goals(&mut self, goals: &[Goal], console: &Console) -> String {
        let verdict = LessonVerdict::of(goals);
        self.open.is_solved = verdict.is_solved();
        let findings = self.report_new_findings(console);
        let verdict_text = self.report_verdict(verdict, console);

        let text = findings + &verdict_text;
        if text.is_empty() {
            text
        } else {
            format!("\n{text}")
        }
    }

    /// Words the verdict. A missed goal is not repeated while it stays the same, except after a
    /// change that leaves the swarm beyond repair.
    fn report_verdict(&mut self, verdict: LessonVerdict, console: &Console) -> String {
        // Only a command that changes something adds or moves an undo step.
        let has_changed = self.open.undo_counts != console.undo_counts();
        self.open.undo_counts = console.undo_counts();

        let missed = match &verdict {
            LessonVerdict::Solved => None,
            LessonVerdict::Open(goal) | LessonVerdict::Lost(goal) => {
                Some((goal.clone(), self.exercise().subject_of(goal, console)))
            }
        };
        let is_repeated = self.open.missed == missed;
        self.open.missed = missed;

        let Phrases { undo, astray, .. } = self.phrases();
        match verdict {
            LessonVerdict::Solved => self.congratulate(console),
            LessonVerdict::Open(goal) if has_changed && !self.exercise().is_repairable(console) => {
                self.explain_missed("· ", &goal) + &prose("  ", &format!("{astray} {undo}"))
            }
            _ if is_repeated => String::new(),
            LessonVerdict::Open(goal) => self.explain_missed("· ", &goal),
            LessonVerdict::Lost(goal) => self.explain_missed("✗ ", &goal) + &prose("  ", undo),
        }
    }

    /// Says how the swarm differs from a goal. The lesson's own text about it is said once.
    fn explain_missed(&mut self, sign: &str, goal: &Goal) -> String {
        let is_new = !self.open.explained_goals.contains(&goal.index);
        if is_new {
            self.open.explained_goals.push(goal.index);
        }

        let differences = goal.differences.join(" ");
        if differences.is_empty() {
            prose(sign, &goal.why)
        } else if is_new {
            prose(sign, &differences) + &prose("  ", &goal.why)
        } else {
            prose(sign, &differences)
        }
    }

    /// Says what has gone badly wrong in the learner's swarm since the lesson began, except what
    /// was already so at the last call.
    fn report_new_findings(&mut self, console: &Console) -> String {
        let mut findings = finding::since(self.open.start.simulation(), console.simulation());
        findings.retain(|finding| finding.severity >= FindingSeverity::High);

        let reported_before = std::mem::take(&mut self.open.reported_findings);
        let mut text = String::new();
        for finding in &findings {
            let key = (finding.kind, finding.subject.clone());
            if !reported_before.contains(&key) {
                text += &prose("! ", &finding.to_string());
            }
            self.open.reported_findings.push(key);
        }
        text
    }

    /// Saves that the lesson is solved, and returns the text that ends it.
    fn congratulate(&self, console: &Console) -> String {
        if let Some(id) = self.exercise().id()
            && let Err(error) = SolvedLessons::keep(id)
        {
            complain!("swarmlab: your progress is not kept: {error}");
        }

        let view = &self.open.view;
        let phrases = self.phrases();
        let mut text = prose("✓ ", &format!("{} {}", phrases.solved, view.idea));
        text += &self.events(console);
        text.push('\n');
        if !view.explanation.is_empty() {
            let _ = writeln!(text, "{}", prose("", &view.explanation));
        }

        let is_last = self.open.index + 1 == self.lessons.len();
        let next = if is_last { phrases.last } else { phrases.next };
        format!("{text}{next}\n")
    }

    /// Lists what has happened in the learner's session, and what is still going to.
    fn events(&self, console: &Console) -> String {
        let Phrases {
            happened, ahead, ..
        } = self.phrases();
        let events = self.exercise().account(console, &self.language);

        let mut text = String::new();
        for section in events.chunk_by(|event, next| event.is_ahead == next.is_ahead) {
            let heading = if section[0].is_ahead { ahead } else { happened };
            let _ = writeln!(text, "\n{heading}");
            for event in section {
                text += &prose(&format!("{:>5}s  ", event.at_ns / SECOND), &event.text);
            }
        }
        text
    }

    /// Records the help that was used for the hand-in. The start of the lesson gets it too, so that
    /// `reset` does not take it back.
    fn note_help(&mut self, console: &mut Console, has_seen_solution: bool) {
        let hint_count = self.open.hint_count;
        console.note_help(hint_count, has_seen_solution);
        self.open.start.note_help(hint_count, has_seen_solution);
    }

    fn hint(&mut self) -> String {
        let hints = &self.open.view.hints;
        let Some(hint) = hints.get(self.open.hint_count as usize) else {
            return format!("{}\n", self.phrases().no_hint);
        };
        self.open.hint_count += 1;
        prose(&format!("{}/{}  ", self.open.hint_count, hints.len()), hint)
    }

    fn begin_next_lesson(&mut self, console: &mut Console) -> String {
        let index = self.open.index + 1;
        if index == self.lessons.len() {
            return format!("{}\n", self.phrases().last);
        }

        match OpenLesson::begin(&self.lessons, index, &self.language, self.budget) {
            Ok(open) => {
                self.open = open;
                *console = self.start();
                format!("\n{}", self.opening())
            }
            Err(error) => format!("{error}\n"),
        }
    }

    /// The exercise, if a line has passed over the question.
    fn skip_question(&mut self) -> String {
        if std::mem::take(&mut self.open.is_asking) {
            format!("\n{}", self.task())
        } else {
            String::new()
        }
    }

    /// Returns the title and the exercise, and gives up on the question.
    fn repeat_task(&mut self) -> String {
        self.open.is_asking = false;
        format!("{}\n\n{}", self.open.view.title, self.task())
    }

    fn reset(&mut self, console: &mut Console) {
        *console = self.start();
        self.open.missed = None;
        self.open.is_solved = false;
        self.open.undo_counts = console.undo_counts();
    }

    /// Runs a command of the lesson, or takes the answer to its question. `None` if the line is for
    /// the console.
    fn run_command(&mut self, console: &mut Console, line: &str) -> Option<String> {
        if self.open.is_asking
            && let Some(text) = self.take_answer(line)
        {
            return Some(text);
        }

        Some(match line {
            "exercise" | "task" => self.repeat_task(),
            "reset" => {
                self.reset(console);
                self.repeat_task()
            }
            "goal" => self.skip_question() + &self.goals(console),
            "hint" => {
                let hint = self.hint();
                self.note_help(console, false);
                self.skip_question() + &hint
            }
            "solution" => {
                self.note_help(console, true);
                self.skip_question() + &self.open.view.solution.join("\n") + "\n"
            }
            "lessons" => super::list(&self.lessons, &super::read_progress(), &self.language),
            "next" => self.begin_next_lesson(console),
            _ => return None,
        })
    }
}

impl Guide for Teacher {
    fn greeting(&self, _: &Console, _: LineSource) -> String {
        self.first_page.clone()
    }

    fn answer(&mut self, console: &mut Console, line: &str) -> Option<String> {
        if line.is_empty() && self.pager.has_more() {
            return Some(self.show(""));
        }
        let text = self.run_command(console, line)?;
        Some(self.pager.take_unread() + &self.show(&text))
    }

    fn holds_clock(&self, console: &Console) -> bool {
        let view = &self.open.view;
        let now = console.simulation().moment().time;
        let harmless_ns =
            view.deadline_ns.unwrap_or(0)..view.ends_ns.saturating_add(OVERTIME_NS_MAX);
        self.open.is_asking || !harmless_ns.contains(&now.as_nanos())
    }

    fn comment(&mut self, console: &Console) -> String {
        let unread = self.pager.take_unread();
        let goals = self.exercise().goals(console, &self.language);
        if self.open.is_solved && LessonVerdict::of(&goals).is_solved() {
            return unread;
        }

        let text = self.skip_question() + &self.report_goals(&goals, console);
        unread + &self.show(&text)
    }
}
