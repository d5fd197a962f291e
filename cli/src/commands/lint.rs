//! `swarmlab lint`

use std::io::{self, Write as _};
use std::path::Path;

use anstyle::{AnsiColor, Style};
use similar::TextDiff;
use swarmlab_core::internal::lint::{FixedFile, LintOptions, LintReport};
use swarmlab_core::internal::report::document::Rating;

use crate::args::{self, Color, ReportFormat};
use crate::exit_code::ExitCode;
use crate::output::{self, complain};
use crate::{files, mask, report, stacks};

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
    let mut patches = String::new();
    for file in &lint.fixed_files {
        let Some(patch) = patch(file) else {
            return Err(io::Error::other(format!(
                "{}: --diff needs a regular file in UTF-8, which git can patch",
                file.path
            )));
        };
        patches += &patch;
    }
    output::write_document(&patches)?;

    for file in &lint.fixed_files {
        if Path::new(&file.path).is_absolute() {
            complain!(
                "swarmlab: {} is outside of this folder, so run `lint` in its own for a patch that \
                 git applies",
                file.path
            );
        }
    }
    if let Some(note) = lint.note_on_nodes() {
        complain!("{note}");
    }
    complain!("{}", lint.patch_summary());
    Ok(())
}

/// Returns the unified diff of a file. It has no `diff --git` line, with which git would take the
/// path from the top of the repository instead of the current folder.
///
/// Returns `None` unless the file on disk has exactly the old text, in UTF-8.
fn patch(file: &FixedFile) -> Option<String> {
    if !Path::new(&file.path).is_file() {
        return None;
    }
    let bytes = std::fs::read(&file.path).ok()?;

    let mark = if bytes.starts_with(files::BYTE_ORDER_MARK.as_bytes()) {
        files::BYTE_ORDER_MARK
    } else {
        ""
    };
    let old = format!("{mark}{}", file.old);
    let new = format!("{mark}{}", file.new);
    if bytes != old.as_bytes() {
        return None;
    }

    let name = file.path.trim_start_matches('/');
    // The tab ends a name that has blanks.
    let end = if name.contains(' ') { "\t" } else { "" };
    let patch = TextDiff::from_lines(&old, &new)
        .unified_diff()
        .header(&format!("a/{name}{end}"), &format!("b/{name}{end}"))
        .to_string();
    Some(patch)
}
