//! `swarmlab lesson test`

use std::io::{self, Write as _};

use anstyle::{AnsiColor, Style};
use swarmlab_core::course::LANGUAGES;

use crate::args::{Color, Lesson, LessonCommand, LessonTest};
use crate::exit_code::ExitCode;
use crate::lessons::{self, Named};
use crate::{many, output};

pub(crate) fn run(arguments: &Lesson, color: Color) -> io::Result<ExitCode> {
    match &arguments.command {
        LessonCommand::Test(test) => prove(test, color),
    }
}

fn prove(arguments: &LessonTest, color: Color) -> io::Result<ExitCode> {
    const GOOD: Style = AnsiColor::Green.on_default();
    const BAD: Style = AnsiColor::Red.on_default();
    const WARNING: Style = AnsiColor::Yellow.on_default();
    let mut lessons = Vec::new();
    let mut code = ExitCode::Ok;
    for path in &arguments.files {
        match lessons::read(path, color)? {
            Some(lesson) => lessons.push(lesson),
            None => code = ExitCode::Input,
        }
    }
    let is_course = arguments.files.is_empty();
    if is_course {
        lessons = lessons::built_in();
    }
    let languages: &[&str] = if is_course { &LANGUAGES } else { &[] };
    let seed_count = u64::from(arguments.seeds);
    let budget = arguments.limits.budget();
    let results = many::map(&lessons, |it| {
        it.exercise.test_within(seed_count, languages, budget)
    });
    let mut out = output::stdout(color);
    for (Named { name, .. }, result) in lessons.iter().zip(results) {
        let (mut faults, mut warnings, notes) = match result {
            Ok(it) => (
                it.faults,
                [it.wrong_verdicts, it.missing_texts].concat(),
                it.notes,
            ),
            Err(error) => (vec![error.to_string()], Vec::new(), Vec::new()),
        };
        if is_course || arguments.strict {
            faults.append(&mut warnings);
        }
        if faults.is_empty() {
            writeln!(out, "{GOOD}✓ {name}{GOOD:#}")?;
        } else {
            code = code.max(ExitCode::Failed);
            writeln!(out, "{BAD}✗ {name}{BAD:#}")?;
        }
        for fault in faults {
            writeln!(out, "    {fault}")?;
        }
        for warning in warnings {
            writeln!(out, "    {WARNING}warning:{WARNING:#} {warning}")?;
        }
        for note in &notes {
            writeln!(out, "    note: {note}")?;
        }
        if !notes.is_empty() {
            writeln!(
                out,
                "    note: `closed: true`, with `free` and `stacks`, refuses answers of these kinds"
            )?;
        }
    }
    out.flush()?;
    Ok(code)
}
