//! Accompanies a learner through lessons: concept, demonstration, prediction, exercise, verdicts,
//! explanation.

use std::fmt::Write as _;

use swarmlab_core::console::Console;
use swarmlab_core::course::{
    Error, Exercise, Goal, GoalState, GoalSubject, LessonVerdict, LessonView,
};
use swarmlab_core::report::finding::{self, FindingKind, FindingSeverity, FindingSubject};
use swarmlab_core::simulation::Budget;
use swarmlab_core::time::{HOUR, SECOND};

use super::pager::{Pager, prose};
use super::phrases::{self, Phrases};
use super::solved::SolvedLessons;
use crate::commands::shell::Guide;
use crate::lessons::Named;
use crate::output::complain;

/// Each verdict plays the whole session again, so a terminal that is left open must not use up the
/// budget.
const OVERTIME_NS_MAX: u64 = HOUR;
const WORDS: &str = "`hint`, `exercise`, `goal`, `solution`, `undo`, `reset`, `next`, `lessons`";

pub(super) struct Teacher {
    lessons: Vec<Named>,
    language: String,
    budget: Budget,
    open: OpenLesson,
    pager: Pager,
    first_page: String,
}

/// The lesson that the learner is in.
struct OpenLesson {
    number: usize,
    view: LessonView,
    /// The session at its beginning.
    start: Console,
    hint_count: u32,
    /// The goals whose reason the learner has read.
    explained: Vec<usize>,
    /// The missed goal that the learner was told last. It is repeated when its subject changes.
    missed: Option<(Goal, GoalSubject)>,
    /// Whether its question waits for an answer.
    is_asking: bool,
    is_solved: bool,
    /// The undo steps at the last verdict. A line that leaves them as they are has only looked.
    undo_counts: (usize, usize),
    /// The findings that the learner has been told.
    told: Vec<(FindingKind, FindingSubject)>,
}

impl OpenLesson {
    fn begin(
        lessons: &[Named],
        number: usize,
        language: &str,
        budget: Budget,
    ) -> Result<Self, Error> {
        let exercise = &lessons[number].exercise;
        let (view, mut start) = (exercise.view(language)?, exercise.begin(budget)?);
        start.note_help(0, false);
        Ok(Self {
            number,
            is_asking: !view.question.is_empty(),
            undo_counts: start.undo_counts(),
            view,
            start,
            hint_count: 0,
            explained: Vec::new(),
            missed: None,
            told: Vec::new(),
            is_solved: false,
        })
    }
}

impl Teacher {
    pub(super) fn new(
        lessons: Vec<Named>,
        number: usize,
        language: String,
        budget: Budget,
    ) -> Result<Self, Error> {
        let mut teacher = Self {
            open: OpenLesson::begin(&lessons, number, &language, budget)?,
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
        phrases::of(&self.language)
    }

    fn show(&mut self, text: &str) -> String {
        self.pager.show(text, self.phrases().more)
    }

    fn exercise(&self) -> &Exercise {
        &self.lessons[self.open.number].exercise
    }

    /// Title, concept and demonstration, then the question or the exercise.
    fn opening(&self) -> String {
        let (view, phrases) = (&self.open.view, self.phrases());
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
        let _ = writeln!(
            text,
            "{}",
            prose("", &format!("{} {}", phrases.question, view.question))
        );
        for (number, answer) in (1..).zip(&view.answers) {
            text += &prose(&format!("  {number}. "), answer);
        }
        format!("{text}\n{}\n\n", phrases.how_to_answer)
    }

    /// The lines of the demonstration with their output, indented.
    fn demonstration(&self) -> String {
        let (mut console, mut text) = (self.start(), String::new());
        for (index, line) in self.open.view.demo.iter().enumerate() {
            text.extend(self.open.view.captions.get(index).map(|it| prose("  ", it)));
            let typed = format!("{}{line}\n", console.prompt());
            for row in (typed + &console.type_line(line).text).lines() {
                // A table keeps its columns.
                if row.is_empty() || row.contains("  ") || row.starts_with(char::is_whitespace) {
                    let _ = writeln!(text, "{}", format!("    {row}").trim_end());
                } else {
                    text += &prose("    ", row);
                }
            }
            text.push('\n');
        }
        text
    }

    fn task(&self) -> String {
        let (Phrases { exercise, also, .. }, view) = (self.phrases(), &self.open.view);
        [
            format!("{exercise} {}", view.task),
            format!("{also} {WORDS}."),
        ]
        .map(|it| prose("", &it) + "\n")
        .concat()
    }

    /// What the run makes of an answer to the question, by its position.
    fn outcome(&self, chosen: usize) -> String {
        let right = match self.exercise().prediction() {
            Ok(prediction) => prediction.map(|it| it.right).unwrap_or_default(),
            Err(error) => return format!("{error}\n\n"),
        };
        let (view, phrases) = (&self.open.view, self.phrases());
        let mut text = if right.contains(&chosen) {
            format!("✓ {}\n", phrases.guessed_right)
        } else {
            let right = right.iter().filter_map(|&index| view.answers.get(index));
            let right: Vec<&str> = right.map(String::as_str).collect();
            prose(
                "✗ ",
                &format!("{} {}", phrases.guessed_wrong, right.join("; ")),
            )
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
                self.outcome(number - 1)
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
        self.open.explained.clear();
        self.open.missed = None;
        text + &self.report_goals(&goals, console)
    }

    fn report_goals(&mut self, goals: &[Goal], console: &Console) -> String {
        let verdict = LessonVerdict::of(goals);
        let has_changed = self.open.undo_counts != console.undo_counts();
        self.open.undo_counts = console.undo_counts();
        self.open.is_solved = verdict.is_solved();
        let Phrases { undo, astray, .. } = self.phrases();
        let harm = self.harm(console);
        let told = self.open.missed.take();
        if let LessonVerdict::Open(goal) | LessonVerdict::Lost(goal) = &verdict {
            self.open.missed = Some((goal.clone(), self.exercise().subject_of(goal, console)));
        }
        let text = match verdict {
            LessonVerdict::Solved => self.congratulate(console),
            LessonVerdict::Open(goal) if has_changed && !self.exercise().is_repairable(console) => {
                self.missed("· ", &goal) + &prose("  ", &format!("{astray} {undo}"))
            }
            _ if told == self.open.missed => String::new(),
            LessonVerdict::Open(goal) => self.missed("· ", &goal),
            LessonVerdict::Lost(goal) => self.missed("✗ ", &goal) + &prose("  ", undo),
        };
        match harm + &text {
            nothing if nothing.is_empty() => nothing,
            text => format!("\n{text}"),
        }
    }

    /// How the swarm differs from a goal. The lesson's own text about it is said once.
    fn missed(&mut self, sign: &str, goal: &Goal) -> String {
        let is_new = !self.open.explained.contains(&goal.index);
        if is_new {
            self.open.explained.push(goal.index);
        }
        match goal.differences.join(" ") {
            none if none.is_empty() => prose(sign, &goal.why),
            text if is_new => prose(sign, &text) + &prose("  ", &goal.why),
            text => prose(sign, &text),
        }
    }

    /// What has gone badly wrong in the learner's swarm since the lesson began, and since this was
    /// last asked.
    fn harm(&mut self, console: &Console) -> String {
        let mut found = finding::since(self.open.start.simulation(), console.simulation());
        found.retain(|it| it.severity >= FindingSeverity::High);
        let all = found.iter().map(|it| (it.kind, it.subject.clone()));
        let told = std::mem::replace(&mut self.open.told, all.collect());
        found.retain(|it| !told.contains(&(it.kind, it.subject.clone())));
        found
            .iter()
            .map(|it| prose("! ", &it.to_string()))
            .collect()
    }

    fn congratulate(&self, console: &Console) -> String {
        if let Some(Err(error)) = self.exercise().id().map(SolvedLessons::keep) {
            complain!("swarmlab: your progress is not kept: {error}");
        }
        let (view, phrases) = (&self.open.view, self.phrases());
        let mut text = prose("✓ ", &format!("{} {}", phrases.solved, view.idea));
        let account = self.exercise().account(console, &self.language);
        for part in account.chunk_by(|one, next| one.is_ahead == next.is_ahead) {
            let _ = writeln!(
                text,
                "\n{}",
                if part[0].is_ahead {
                    phrases.ahead
                } else {
                    phrases.happened
                }
            );
            text.extend(
                part.iter()
                    .map(|it| prose(&format!("{:>5}s  ", it.at_ns / SECOND), &it.text)),
            );
        }
        text.push('\n');
        if !view.explanation.is_empty() {
            let _ = writeln!(text, "{}", prose("", &view.explanation));
        }
        let is_last = self.open.number + 1 == self.lessons.len();
        let next = if is_last { phrases.last } else { phrases.next };
        format!("{text}{next}\n")
    }

    /// `reset` does not take it back.
    fn note_help(&mut self, console: &mut Console, has_seen_solution: bool) {
        for it in [console, &mut self.open.start] {
            it.note_help(self.open.hint_count, has_seen_solution);
        }
    }

    fn hint(&mut self) -> String {
        let hints = &self.open.view.hints;
        let Some(hint) = hints.get(self.open.hint_count as usize) else {
            return format!("{}\n", self.phrases().no_hint);
        };
        self.open.hint_count += 1;
        prose(&format!("{}/{}  ", self.open.hint_count, hints.len()), hint)
    }

    fn next(&mut self, console: &mut Console) -> String {
        let number = self.open.number + 1;
        if number == self.lessons.len() {
            return format!("{}\n", self.phrases().last);
        }
        match OpenLesson::begin(&self.lessons, number, &self.language, self.budget) {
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

    /// Runs a command of the lesson.
    fn obey(&mut self, console: &mut Console, line: &str) -> Option<String> {
        if self.open.is_asking
            && let Some(text) = self.take_answer(line)
        {
            return Some(text);
        }
        Some(match line {
            "exercise" | "task" | "reset" => {
                if line == "reset" {
                    *console = self.start();
                    self.open.missed = None;
                    (self.open.is_solved, self.open.undo_counts) = (false, console.undo_counts());
                }
                self.open.is_asking = false;
                format!("{}\n\n{}", self.open.view.title, self.task())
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
            "lessons" => super::list(&self.lessons, &self.language),
            "next" => self.next(console),
            _ => return None,
        })
    }
}

impl Guide for Teacher {
    fn greeting(&self, _: &Console, _: bool) -> String {
        self.first_page.clone()
    }

    fn answer(&mut self, console: &mut Console, line: &str) -> Option<String> {
        if line.is_empty() && self.pager.has_more() {
            return Some(self.show(""));
        }
        let text = self.obey(console, line)?;
        Some(self.pager.rest() + &self.show(&text))
    }

    fn holds_clock(&self, console: &Console) -> bool {
        let (view, now) = (&self.open.view, console.simulation().moment().time);
        let harmless_ns =
            view.deadline_ns.unwrap_or(0)..view.ends_ns.saturating_add(OVERTIME_NS_MAX);
        self.open.is_asking || !harmless_ns.contains(&now.as_nanos())
    }

    fn comment(&mut self, console: &Console) -> String {
        let (unread, goals) = (
            self.pager.rest(),
            self.exercise().goals(console, &self.language),
        );
        if self.open.is_solved && LessonVerdict::of(&goals).is_solved() {
            return unread;
        }
        let text = self.skip_question() + &self.report_goals(&goals, console);
        unread + &self.show(&text)
    }
}
