//! `swarmlab learn`

mod pager;
mod phrases;
mod solved;
mod teacher;

use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::path::Path;

use swarmlab_core::internal::diagnostic::nearest;
use swarmlab_core::internal::text_layout::{left_aligned, width_of};

use super::shell::{self, OnFailedLine};
use crate::args::{Color, Learn};
use crate::exit_code::ExitCode;
use crate::lessons::{self, NamedLesson};
use crate::output::{self, complain};
use solved::SolvedLessons;
use teacher::Teacher;

/// Starts a session with the named lesson, or lists the lessons if none is named.
pub(crate) fn run(arguments: &Learn, color: Color) -> io::Result<ExitCode> {
    let language = arguments
        .language
        .clone()
        .unwrap_or_else(environment_language);
    let lessons = lessons::built_in();
    let Some(wanted) = &arguments.lesson else {
        let mut out = output::stdout(color);
        write!(out, "{}", list(&lessons, &read_progress(), &language))?;
        out.flush()?;
        return Ok(ExitCode::Ok);
    };

    let built_in_index = lessons.iter().position(|lesson| lesson.is_called(wanted));
    let (course, start_index) = if let Some(index) = built_in_index {
        (lessons, index)
    } else if Path::new(wanted).is_file() {
        let Some(lesson) = lessons::read(Path::new(wanted), color)? else {
            return Ok(ExitCode::Input);
        };
        // A lesson from a file is a course by itself.
        (vec![lesson], 0)
    } else {
        complain_of_unknown_lesson(wanted, &lessons);
        return Ok(ExitCode::Input);
    };

    match Teacher::new(course, start_index, language, arguments.limits.budget()) {
        Ok(mut teacher) => {
            shell::run_session(teacher.start(), &mut teacher, OnFailedLine::Continue)
        }
        Err(error) => {
            complain!("swarmlab: {wanted}: {error}");
            Ok(ExitCode::Input)
        }
    }
}

/// Says that no lesson has this name, and suggests a similar one.
fn complain_of_unknown_lesson(wanted: &str, lessons: &[NamedLesson]) {
    let hint = nearest(wanted, lessons.iter().map(NamedLesson::short_name))
        .map(|name| format!(", but {name}"))
        .unwrap_or_default();
    complain!("swarmlab: there is no lesson {wanted}{hint}; `swarmlab learn` lists them all");
}

/// Returns the language of the locale, such as `ko` for `ko_KR.UTF-8`.
fn environment_language() -> String {
    let value = ["LC_ALL", "LC_MESSAGES", "LANG"]
        .into_iter()
        .filter_map(|name| std::env::var(name).ok())
        .find(|value| !value.is_empty())
        .unwrap_or_default();
    let language = value.split(['_', '.', '@']).next().unwrap_or_default();
    match language {
        "" | "C" | "POSIX" => "en".to_owned(),
        language => language.to_owned(),
    }
}

/// Reads the learner's progress. If that fails, prints why, and counts no lesson as solved.
fn read_progress() -> SolvedLessons {
    SolvedLessons::read().unwrap_or_else(|error| {
        complain!("swarmlab: your progress cannot be read: {error}");
        SolvedLessons::default()
    })
}

/// The lessons by chapter, with a mark after those that are solved.
fn list(lessons: &[NamedLesson], solved: &SolvedLessons, language: &str) -> String {
    let width = lessons
        .iter()
        .map(|lesson| width_of(lesson.short_name()))
        .max()
        .unwrap_or(0);

    let mut text = String::new();
    let mut previous_chapter = None;
    for (number, lesson) in (1..).zip(lessons) {
        // A scenario without a lesson has nothing to list.
        let Ok(view) = lesson.exercise.view(language) else {
            continue;
        };

        if view.chapter != previous_chapter
            && let Some(chapter) = view.chapter
        {
            let gap = if text.is_empty() { "" } else { "\n" };
            let _ = writeln!(text, "{gap}{chapter}. {}", view.chapter_title);
        }
        previous_chapter = view.chapter;

        let name = lesson.short_name();
        let mark = if solved.has(name) { " ✓" } else { "" };
        let name = left_aligned(name, width);
        let _ = writeln!(text, "{number:>4}  {name}  {}{mark}", view.title);
    }
    text
}
