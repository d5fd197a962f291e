//! Accompanies a learner through lessons: concept, demonstration, prediction, task, verdicts, explanation.

use std::fmt::Write as _;

use swarmlab_core::console::Console;
use swarmlab_core::course::{Error, Exercise, GoalState, LessonVerdict, LessonView};
use swarmlab_core::report::finding::{self, FindingKind, FindingSeverity, FindingSubject};
use swarmlab_core::simulation::Budget;

use super::phrases::{self, Phrases};
use super::solved::SolvedLessons;
use crate::commands::shell::Guide;
use crate::lessons::Named;
use crate::output::complain;

const WORDS: &str = "`hint`, `task`, `goal`, `solution`, `undo`, `reset`, `next`, `lessons`";

pub(super) struct Teacher {
    lessons: Vec<Named>,
    language: String,
    budget: Budget,
    open: OpenLesson,
}

/// The lesson that the learner is in.
struct OpenLesson {
    number: usize,
    view: LessonView,
    /// The session at its beginning.
    start: Console,
    hint_count: usize,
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
        let (view, start) = (exercise.view(language)?, exercise.begin(budget)?);
        Ok(Self {
            number,
            is_asking: !view.question.is_empty(),
            undo_counts: start.undo_counts(),
            view,
            start,
            hint_count: 0,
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
        Ok(Self {
            open: OpenLesson::begin(&lessons, number, &language, budget)?,
            lessons,
            language,
            budget,
        })
    }

    /// The session at the beginning of the lesson.
    pub(super) fn start(&self) -> Console {
        self.open.start.clone()
    }

    fn phrases(&self) -> &'static Phrases {
        phrases::of(&self.language)
    }

    fn exercise(&self) -> &Exercise {
        &self.lessons[self.open.number].exercise
    }

    /// Title, concept and demonstration, then the question or the task.
    fn opening(&self) -> String {
        let (view, phrases) = (&self.open.view, self.phrases());
        let mut text = format!("{}\n\n", view.title);
        if !view.concept.is_empty() {
            let _ = writeln!(text, "{}\n", view.concept);
        }
        if !view.demo.is_empty() {
            let _ = writeln!(text, "{}\n\n{}", phrases.demo, self.demonstration());
        }
        if !self.open.is_asking {
            return text + &self.task();
        }
        let _ = writeln!(text, "{} {}\n", phrases.question, view.question);
        for (number, answer) in (1..).zip(&view.answers) {
            let _ = writeln!(text, "  {number}. {answer}");
        }
        format!("{text}\n{}\n\n", phrases.how_to_answer)
    }

    /// The lines of the demonstration with their output, indented.
    fn demonstration(&self) -> String {
        let (mut console, mut text) = (self.start(), String::new());
        for line in &self.open.view.demo {
            let typed = format!("{}{line}\n", console.prompt());
            for row in (typed + &console.type_line(line).text).lines() {
                let _ = writeln!(text, "{}", format!("    {row}").trim_end());
            }
        }
        text
    }

    fn task(&self) -> String {
        let (Phrases { task, also, .. }, view) = (self.phrases(), &self.open.view);
        format!("{task} {}\n\n{also} {WORDS}.\n\n", view.task)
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
            format!("✗ {} {}\n", phrases.guessed_wrong, right.join("; "))
        };
        if !view.because.is_empty() {
            let _ = writeln!(text, "{}", view.because);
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
            let _ = writeln!(text, "  {sign} {}", goal.title);
        }
        text + &self.tell(LessonVerdict::of(&goals), console)
    }

    fn tell(&mut self, verdict: LessonVerdict, console: &Console) -> String {
        let has_changed = self.open.undo_counts != console.undo_counts();
        self.open.undo_counts = console.undo_counts();
        self.open.is_solved = verdict.is_solved();
        let Phrases { undo, astray, .. } = self.phrases();
        let harm = self.harm(console);
        harm + &match verdict {
            LessonVerdict::Solved => self.congratulate(),
            LessonVerdict::Open(goal) if has_changed && !self.exercise().is_repairable(console) => {
                format!("\n· {}\n{astray} {undo}\n", goal.why.trim())
            }
            LessonVerdict::Open(goal) => format!("\n· {}\n", goal.why.trim()),
            LessonVerdict::Lost(goal) => format!("\n✗ {} {undo}\n", goal.why.trim()),
        }
    }

    /// What has gone badly wrong in the learner's swarm since the lesson began, and since this was last asked.
    fn harm(&mut self, console: &Console) -> String {
        let mut found = finding::since(self.open.start.simulation(), console.simulation());
        found.retain(|it| it.severity >= FindingSeverity::High);
        let all = found.iter().map(|it| (it.kind, it.subject.clone()));
        let told = std::mem::replace(&mut self.open.told, all.collect());
        found.retain(|it| !told.contains(&(it.kind, it.subject.clone())));
        found
            .iter()
            .fold(String::new(), |text, it| format!("{text}\n! {it}"))
    }

    fn congratulate(&self) -> String {
        if let Some(Err(error)) = self.exercise().id().map(SolvedLessons::keep) {
            complain!("swarmlab: your progress is not kept: {error}");
        }
        let (view, phrases) = (&self.open.view, self.phrases());
        let mut text = format!("\n✓ {} {}\n", phrases.solved, view.idea);
        if !view.explanation.is_empty() {
            let _ = writeln!(text, "\n{}\n", view.explanation);
        }
        let is_last = self.open.number + 1 == self.lessons.len();
        let next = if is_last { phrases.last } else { phrases.next };
        format!("{text}{next}\n")
    }

    fn hint(&mut self) -> String {
        let hints = &self.open.view.hints;
        let Some(hint) = hints.get(self.open.hint_count) else {
            return format!("{}\n", self.phrases().no_hint);
        };
        self.open.hint_count += 1;
        format!("{}/{}  {hint}\n", self.open.hint_count, hints.len())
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

    /// The task, if a line has passed over the question.
    fn skip_question(&mut self) -> String {
        if std::mem::take(&mut self.open.is_asking) {
            format!("\n{}", self.task())
        } else {
            String::new()
        }
    }
}

impl Guide for Teacher {
    fn greeting(&self, _: &Console, _: bool) -> String {
        self.opening()
    }

    fn answer(&mut self, console: &mut Console, line: &str) -> Option<String> {
        if self.open.is_asking
            && let Some(text) = self.take_answer(line)
        {
            return Some(text);
        }
        Some(match line {
            "task" | "reset" => {
                if line == "reset" {
                    *console = self.start();
                    (self.open.is_solved, self.open.undo_counts) = (false, console.undo_counts());
                }
                self.open.is_asking = false;
                format!("{}\n\n{}", self.open.view.title, self.task())
            }
            "goal" => self.skip_question() + &self.goals(console),
            "hint" => self.skip_question() + &self.hint(),
            "solution" => self.skip_question() + &self.open.view.solution.join("\n") + "\n",
            "lessons" => super::list(&self.lessons, &self.language),
            "next" => self.next(console),
            _ => return None,
        })
    }

    fn comment(&mut self, console: &Console) -> String {
        let verdict = LessonVerdict::of(&self.exercise().goals(console, &self.language));
        if self.open.is_solved && verdict.is_solved() {
            return String::new();
        }
        self.skip_question() + &self.tell(verdict, console)
    }
}
