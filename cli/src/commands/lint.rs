//! `swarmlab lint`

use std::io::{self, Write as _};

use anstyle::{AnsiColor, Style};
use swarmlab_core::internal::lint::{LintOptions, LintReport};
use swarmlab_core::internal::report::document::Rating;

use crate::args::{self, Color, ReportFormat};
use crate::exit_code::ExitCode;
use crate::output::{self, complain};
use crate::{mask, patch, report, stacks};

pub(crate) fn run(arguments: &args::Lint, color: Color) -> io::Result<ExitCode> {
    let stacks::SeparateStacks {
        mut project,
        is_complete,
    } = stacks::read_stacks(&arguments.files)?;
    mask::update(|values| project.add_values_to(values));
    if let Some(engine) = arguments.docker.engine {
        project.choose_engine(engine);
    }

    let mut options = LintOptions::default();
    options.nodes = arguments.nodes;
    options.fail_on = arguments.fail_on;
    options.mask = mask::current();
    let lint = project.lint(options).map_err(io::Error::other)?;

    let document = lint.document();
    report::write_files(&document, &lint, &arguments.reports.report)?;
    let mut out = output::stdout(color);
    match arguments.reports.format {
        _ if arguments.diff => write_patch(&lint)?,
        ReportFormat::Text => write_text(&mut out, &lint, arguments.quiet)?,
        format => report::print(&mut out, &document, &lint, format)?,
    }
    out.flush()?;

    if !is_complete {
        return Ok(ExitCode::Input);
    }
    Ok(ExitCode::ok_if(lint.verdict.passes))
}

/// Writes each finding on one line, however long, so that editors and `grep` can read it.
fn write_text(out: &mut impl io::Write, lint: &LintReport, is_quiet: bool) -> io::Result<()> {
    let mut items = lint.terminal_items();
    if is_quiet {
        items.retain(|item| item.verdict == Some(Rating::Bad));
    }
    for item in &items {
        let style = match item.verdict {
            Some(Rating::Bad) => AnsiColor::Red.on_default(),
            _ => AnsiColor::Yellow.on_default(),
        };
        writeln!(out, "{style}{}{style:#}", item.text)?;
        for detail in &item.details {
            writeln!(out, "  {detail}")?;
        }
    }
    if !items.is_empty() {
        writeln!(out)?;
    }

    write_notes(out, lint, is_quiet)?;
    writeln!(out, "{}", lint.summary())
}

/// Writes the notes and the guesses. With `--quiet`, only the note on the nodes remains.
fn write_notes(out: &mut impl io::Write, lint: &LintReport, is_quiet: bool) -> io::Result<()> {
    const DIM: Style = Style::new().dimmed();

    if is_quiet {
        if let Some(note) = lint.note_on_nodes() {
            writeln!(out, "{DIM}{note}{DIM:#}")?;
        }
        return Ok(());
    }

    for note in lint.notes() {
        writeln!(out, "{DIM}{note}{DIM:#}")?;
    }
    if let Some((sentence, lines)) = lint.guesses() {
        writeln!(out, "{DIM}{sentence}\n  {}{DIM:#}", lines.join("\n  "))?;
    }
    Ok(())
}

/// Writes the patch to standard output, and what it leaves to do to standard error.
fn write_patch(lint: &LintReport) -> io::Result<()> {
    patch::write(&lint.fixed_files)?;
    if let Some(note) = lint.note_on_nodes() {
        complain!("{note}");
    }
    complain!("{}", lint.patch_summary());
    Ok(())
}
