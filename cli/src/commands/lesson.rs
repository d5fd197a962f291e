//! `swarmlab lesson test`

use std::io::{self, Write};

use anstyle::{AnsiColor, Style};
use swarmlab_core::internal::course::{Error, LANGUAGES, LessonReport};

use crate::args::{Color, Lesson, LessonCommand, LessonTest};
use crate::exit_code::ExitCode;
use crate::lessons::NamedLesson;
use crate::{lessons, many, output};

const GOOD: Style = AnsiColor::Green.on_default();
const BAD: Style = AnsiColor::Red.on_default();
const WARNING: Style = AnsiColor::Yellow.on_default();

pub(crate) fn run(arguments: &Lesson, color: Color) -> io::Result<ExitCode> {
    match &arguments.command {
        LessonCommand::Test(test) => test_lessons(test, color),
    }
}

/// Tests the named lesson files, or the built-in course if there are none.
fn test_lessons(arguments: &LessonTest, color: Color) -> io::Result<ExitCode> {
    let is_course = arguments.files.is_empty();
    let lessons = if is_course {
        lessons::built_in()
    } else {
        read_valid_lessons(arguments, color)?
    };
    let has_invalid_file = lessons.len() < arguments.files.len();

    // The built-in course needs every translation, and may have no warning.
    let languages: &[&str] = if is_course { &LANGUAGES } else { &[] };
    let is_strict = is_course || arguments.strict;
    let seed_count = u64::from(arguments.seeds);
    let budget = arguments.limits.budget();
    let results = many::map(&lessons, |lesson| {
        lesson.exercise.test_within(seed_count, languages, budget)
    });

    let mut out = output::stdout(color);
    let mut has_faults = false;
    for (lesson, result) in lessons.iter().zip(results) {
        let mut remarks = LessonRemarks::new(result);
        if is_strict {
            remarks.faults.append(&mut remarks.warnings);
        }
        has_faults |= !remarks.faults.is_empty();
        remarks.write(&mut out, &lesson.name)?;
    }
    out.flush()?;

    if has_invalid_file {
        return Ok(ExitCode::Input);
    }
    Ok(ExitCode::ok_if(!has_faults))
}

/// Reads the named files. An invalid one is left out, after its errors have been printed.
fn read_valid_lessons(arguments: &LessonTest, color: Color) -> io::Result<Vec<NamedLesson>> {
    let mut valid = Vec::new();
    for path in &arguments.files {
        if let Some(lesson) = lessons::read(path, color)? {
            valid.push(lesson);
        }
    }
    Ok(valid)
}

/// What the test of a lesson has found, by severity.
#[derive(Default)]
struct LessonRemarks {
    faults: Vec<String>,
    warnings: Vec<String>,
    notes: Vec<String>,
}

impl LessonRemarks {
    fn new(result: Result<LessonReport, Error>) -> Self {
        match result {
            Ok(report) => Self {
                faults: report.faults,
                warnings: [report.wrong_verdicts, report.missing_texts].concat(),
                notes: report.notes,
            },
            Err(error) => Self {
                faults: vec![error.to_string()],
                ..Self::default()
            },
        }
    }

    fn write(&self, out: &mut impl Write, name: &str) -> io::Result<()> {
        if self.faults.is_empty() {
            writeln!(out, "{GOOD}✓ {name}{GOOD:#}")?;
        } else {
            writeln!(out, "{BAD}✗ {name}{BAD:#}")?;
        }

        for fault in &self.faults {
            writeln!(out, "    {fault}")?;
        }
        for warning in &self.warnings {
            writeln!(out, "    {WARNING}warning:{WARNING:#} {warning}")?;
        }
        for note in &self.notes {
            writeln!(out, "    note: {note}")?;
        }
        if !self.notes.is_empty() {
            writeln!(
                out,
                "    note: `closed: true`, with `free` and `stacks`, refuses answers of these kinds"
            )?;
        }
        Ok(())
    }
}
