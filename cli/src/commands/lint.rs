//! `swarmlab lint`

use std::io::{self, Write as _};
use std::path::Path;

use anstyle::{AnsiColor, Style};
use similar::TextDiff;
use swarmlab_core::project::lint::{FixedFile, LintOptions, LintReport};
use swarmlab_core::report::document::Rating;

use crate::args::{self, Color, ReportFormat};
use crate::exit_code::ExitCode;
use crate::output::{self, complain};
use crate::{files, mask, report, stacks};

pub(crate) fn run(arguments: &args::Lint, color: Color) -> io::Result<ExitCode> {
    let stacks::SeparateStacks {
        project,
        is_complete,
    } = stacks::read_stacks(&arguments.files)?;
    mask::learn(|values| project.add_values_to(values));
    let mut options = LintOptions::default();
    (options.nodes, options.fail_on, options.mask) =
        (arguments.nodes, arguments.fail_on, mask::current());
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
    Ok(if !is_complete {
        ExitCode::Input
    } else if lint.verdict.passes {
        ExitCode::Ok
    } else {
        ExitCode::Failed
    })
}

/// Writes each finding on one line, however long, so that editors and `grep` can read it.
fn write_text(out: &mut impl io::Write, lint: &LintReport, is_quiet: bool) -> io::Result<()> {
    const DIM: Style = Style::new().dimmed();
    let (mut items, mut notes) = (lint.items(), lint.notes());
    if is_quiet {
        items.retain(|it| it.verdict == Some(Rating::Bad));
        notes = Vec::from_iter(lint.note_on_nodes());
    }
    for item in &items {
        let style = if item.verdict == Some(Rating::Bad) {
            AnsiColor::Red
        } else {
            AnsiColor::Yellow
        }
        .on_default();
        writeln!(out, "{style}{}{style:#}", item.text)?;
        item.details
            .iter()
            .try_for_each(|it| writeln!(out, "  {it}"))?;
    }
    if !items.is_empty() {
        writeln!(out)?;
    }
    notes
        .iter()
        .try_for_each(|it| writeln!(out, "{DIM}{it}{DIM:#}"))?;
    if !is_quiet && let Some((sentence, lines)) = lint.guesses() {
        writeln!(out, "{DIM}{sentence}\n  {}{DIM:#}", lines.join("\n  "))?;
    }
    writeln!(out, "{}", lint.summary())
}

/// Writes the patch to standard output, and what it leaves to do to standard error.
fn write_patch(lint: &LintReport) -> io::Result<()> {
    let patches = lint.fixed_files.iter().map(|file| {
        let why = || {
            io::Error::other(format!(
                "{}: --diff needs a regular file in UTF-8, which git can patch",
                file.path
            ))
        };
        patch(file).ok_or_else(why)
    });
    output::write_document(&patches.collect::<io::Result<String>>()?)?;
    for file in &lint.fixed_files {
        if Path::new(&file.path).is_absolute() {
            complain!(
                "swarmlab: {} is outside of this folder, so run `lint` in its own for a patch that git applies",
                file.path
            );
        }
    }
    for line in lint
        .note_on_nodes()
        .into_iter()
        .chain([lint.patch_summary()])
    {
        complain!("{line}");
    }
    Ok(())
}

/// Returns the unified diff of a file. It has no `diff --git` line, with which git would take the
/// path from the top of the repository instead of the current folder.
fn patch(file: &FixedFile) -> Option<String> {
    let bytes = Some(Path::new(&file.path))
        .filter(|it| it.is_file())
        .and_then(|it| std::fs::read(it).ok())?;
    let mark = if bytes.starts_with(files::UTF8_MARK) {
        "\u{feff}"
    } else {
        ""
    };
    let [old, new] = [&file.old, &file.new].map(|it| format!("{mark}{it}"));
    // The tab ends a name that has blanks.
    let end = if file.path.contains(' ') { "\t" } else { "" };
    let [a, b] =
        ["a", "b"].map(|side| format!("{side}/{}{end}", file.path.trim_start_matches('/')));
    (bytes == old.as_bytes()).then(|| {
        TextDiff::from_lines(&old, &new)
            .unified_diff()
            .header(&a, &b)
            .to_string()
    })
}
