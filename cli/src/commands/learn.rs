//! `swarmlab learn`

use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::path::Path;

use swarmlab_core::console::Console;
use swarmlab_core::course::{self, GoalState, LessonVerdict};
use swarmlab_core::diagnostic::nearest;
use swarmlab_core::scenario::Lesson;
use swarmlab_core::simulation::Budget;

use super::shell::{self, Guide};
use crate::args::{Color, Learn};
use crate::exit_code::ExitCode;
use crate::lessons::{self, Named};
use crate::output::{self, complain};

pub(crate) fn run(arguments: &Learn, color: Color) -> io::Result<ExitCode> {
    let language = arguments
        .language
        .clone()
        .unwrap_or_else(environment_language);
    let mut lessons = lessons::built_in();
    let Some(wanted) = &arguments.lesson else {
        let mut out = output::stdout(color);
        write!(out, "{}", list(&lessons, &language))?;
        out.flush()?;
        return Ok(ExitCode::Ok);
    };
    let number = lessons.iter().position(|lesson| is_called(lesson, wanted));
    let number = match number {
        Some(number) => number,
        None if Path::new(wanted).is_file() => {
            let Some(lesson) = lessons::read(Path::new(wanted), color)? else {
                return Ok(ExitCode::Input);
            };
            lessons = vec![lesson];
            0
        }
        None => {
            let names: Vec<String> = lessons.iter().map(Named::short_name).collect();
            let hint = nearest(wanted, names.iter().map(String::as_str))
                .map(|name| format!(", but {name}"));
            let hint = hint.unwrap_or_default();
            complain!(
                "swarmlab: there is no lesson {wanted}{hint}; `swarmlab learn` lists them all"
            );
            return Ok(ExitCode::Input);
        }
    };
    let budget = arguments.limits.budget();
    let console = match course::begin_within(lessons[number].scenario.clone(), budget) {
        Ok(console) => console,
        Err(error) => {
            complain!("swarmlab: {wanted}: {error}");
            return Ok(ExitCode::Input);
        }
    };
    let mut teacher = Teacher {
        start: console.clone(),
        lessons,
        number,
        hint_count: 0,
        is_solved: false,
        language,
        budget,
    };
    shell::hold(console, &mut teacher, false)
}

/// `ko` for `ko_KR.UTF-8`.
fn environment_language() -> String {
    let names = ["LC_ALL", "LC_MESSAGES", "LANG"].into_iter();
    let mut values = names.filter_map(|name| std::env::var(name).ok());
    let value = values.find(|value| !value.is_empty()).unwrap_or_default();
    let language = value.split(['_', '.', '@']).next().unwrap_or_default();
    match language {
        "" | "C" | "POSIX" => "en".to_owned(),
        language => language.to_owned(),
    }
}

fn is_called(lesson: &Named, wanted: &str) -> bool {
    let number = lesson.name.split('-').next().unwrap_or_default();
    lesson.name == wanted
        || lesson.short_name() == wanted
        || number.trim_start_matches('0') == wanted.trim_start_matches('0')
}

/// The lessons by chapter.
fn list(lessons: &[Named], language: &str) -> String {
    let width = lessons.iter().map(|lesson| lesson.short_name().len()).max();
    let width = width.unwrap_or(0);
    let mut text = String::new();
    let mut chapter = None;
    for lesson in lessons {
        let own = lesson
            .scenario
            .lesson
            .as_ref()
            .and_then(|lesson| lesson.chapter);
        if !text.is_empty() && own != chapter {
            text.push('\n');
        }
        chapter = own;
        let title = course::title(&lesson.scenario, language);
        let _ = writeln!(text, "{:<width$}  {title}", lesson.short_name());
    }
    text
}

/// Accompanies a learner.
struct Teacher {
    lessons: Vec<Named>,
    number: usize,
    /// The session at the beginning of the lesson.
    start: Console,
    hint_count: usize,
    is_solved: bool,
    language: String,
    budget: Budget,
}

/// What the program itself says in a lesson.
struct Phrases {
    /// Before the names of the commands.
    also: &'static str,
    solved: &'static str,
    next: &'static str,
    undo: &'static str,
    no_hint: &'static str,
    last: &'static str,
}

const ENGLISH: Phrases = Phrases {
    also: "Type docker commands. Also:",
    solved: "Solved.",
    next: "`next` begins the next lesson.",
    undo: "`undo` takes the last command back.",
    no_hint: "There are no more hints; `solution` shows one way.",
    last: "This was the last lesson.",
};

const KOREAN: Phrases = Phrases {
    also: "docker 명령을 입력하세요. 다른 명령:",
    solved: "해결했습니다.",
    next: "`next`를 입력하면 다음 레슨이 시작됩니다.",
    undo: "`undo`로 마지막 명령을 되돌릴 수 있습니다.",
    no_hint: "힌트가 더 없습니다. `solution`을 입력하면 한 가지 방법을 볼 수 있습니다.",
    last: "마지막 레슨이었습니다.",
};

const WORDS: &str = "`hint`, `task`, `goal`, `solution`, `undo`, `reset`, `next`, `lessons`";

impl Teacher {
    fn phrases(&self) -> &'static Phrases {
        if self.language == "ko" {
            &KOREAN
        } else {
            &ENGLISH
        }
    }

    fn lesson(&self) -> &Lesson {
        let lesson = self.lessons[self.number].scenario.lesson.as_ref();
        // `course::begin` has checked that there is one.
        lesson.expect("a lesson")
    }

    fn task(&self) -> String {
        let title = course::title(&self.lessons[self.number].scenario, &self.language);
        let task = self.lesson().task.in_language(&self.language);
        format!("{title}\n\n{}\n", task.trim())
    }

    /// A line for each goal.
    fn goals(&self, console: &Console) -> String {
        let mut text = String::new();
        for goal in course::goals(console, &self.language) {
            let sign = match goal.state {
                GoalState::Reached => '✓',
                GoalState::Open => '·',
                GoalState::Lost => '✗',
            };
            let _ = writeln!(text, "  {sign} {}", goal.title);
        }
        text
    }

    fn verdict(&mut self, console: &Console) -> String {
        match course::verdict(console, &self.language) {
            LessonVerdict::Solved => {
                let idea = self.lesson().idea.in_language(&self.language).trim();
                let more = self.number + 1 < self.lessons.len();
                let next = if more {
                    self.phrases().next
                } else {
                    self.phrases().last
                };
                let text = format!("\n✓ {} {idea}\n{next}\n", self.phrases().solved);
                self.is_solved = true;
                text
            }
            LessonVerdict::Open(goal) => {
                self.is_solved = false;
                format!("\n· {}\n", goal.why.trim())
            }
            LessonVerdict::Lost(goal) => {
                self.is_solved = false;
                format!("\n✗ {} {}\n", goal.why.trim(), self.phrases().undo)
            }
        }
    }

    fn hint(&mut self) -> String {
        let hints = &self.lesson().hints;
        let Some(hint) = hints.get(self.hint_count) else {
            return format!("{}\n", self.phrases().no_hint);
        };
        let (number, count) = (self.hint_count + 1, hints.len());
        let text = format!(
            "{number}/{count}  {}\n",
            hint.in_language(&self.language).trim()
        );
        self.hint_count += 1;
        text
    }

    fn go_to(&mut self, console: &mut Console, number: usize) -> String {
        match course::begin_within(self.lessons[number].scenario.clone(), self.budget) {
            Ok(start) => {
                (self.number, self.hint_count, self.is_solved) = (number, 0, false);
                *console = start.clone();
                self.start = start;
                format!("\n{}\n", self.task())
            }
            Err(error) => format!("{error}\n"),
        }
    }
}

impl Guide for Teacher {
    fn greeting(&self, _: &Console) -> String {
        format!("{}\n{} {WORDS}.\n\n", self.task(), self.phrases().also)
    }

    fn answer(&mut self, console: &mut Console, line: &str) -> Option<String> {
        Some(match line {
            "task" => self.task(),
            "goal" => self.goals(console) + &self.verdict(console),
            "hint" => self.hint(),
            "solution" => format!("{}\n", self.lesson().solution.trim()),
            "lessons" => list(&self.lessons, &self.language),
            "reset" => {
                *console = self.start.clone();
                self.is_solved = false;
                format!("{}\n", self.task())
            }
            "next" if self.number + 1 < self.lessons.len() => self.go_to(console, self.number + 1),
            "next" => format!("{}\n", self.phrases().last),
            _ => return None,
        })
    }

    fn comment(&mut self, console: &Console) -> String {
        let was_solved = self.is_solved;
        let verdict = self.verdict(console);
        if was_solved && self.is_solved {
            String::new()
        } else {
            verdict
        }
    }
}
