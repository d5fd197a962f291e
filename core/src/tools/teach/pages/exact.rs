//! Builds the commands of an exact block, which runs as its marks say. Nothing is inferred for it.

use super::cluster::MACHINE_COUNT_MAX;
use super::files::PrintedFiles;
use super::marks::{BlockMarks, LineApproach, LineMarks, MarkedFile};
use super::placeholders::{MarkedTexts, PlaceholderFinder};
use super::transcript::TranscriptEntry;
use super::waits::usual_delay_ns;
use super::{
    CarriedFile, CommandContext, CommandPiece, PageBlock, PageError, PageFile, PageShell, mistake,
};

/// Rejects a `line=` mark that belongs to no command, or that repeats one too often.
pub(super) fn check_lines(
    marks: &BlockMarks,
    entries: &[TranscriptEntry],
) -> Result<(), PageError> {
    for line_marks in &marks.lines {
        let line = line_marks.line;
        let why = if !entries.iter().any(|it| it.line() == line) {
            format!(
                "no command begins in line {line} of this block; line=1 is the one below the fence"
            )
        } else if marks.lines.iter().filter(|it| it.line == line).count() > MACHINE_COUNT_MAX {
            format!("line {line} of this block is over the limit of {MACHINE_COUNT_MAX} marks")
        } else {
            continue;
        };
        return Err(mistake(marks.block.line, why));
    }
    Ok(())
}

/// Adds a command to `block` once for each of its `line=` marks, after the lines that the mark
/// types first.
///
/// `inferred` is what the page says about the command. Only the parts that check a run are kept.
pub(super) fn add(
    block: &mut PageBlock,
    marks: &BlockMarks,
    finder: &PlaceholderFinder<'_>,
    mut inferred: CommandContext,
    files: &PrintedFiles,
) -> Result<(), PageError> {
    let finder = PlaceholderFinder {
        is_exact: true,
        ..*finder
    };

    // If any mark chooses a machine, the place that the text states is not checked.
    let has_line_with_machine = marks
        .lines
        .iter()
        .flat_map(LineMarks::approaches)
        .any(|approach| approach.node.is_some());
    if block.node.is_some() || has_line_with_machine {
        inferred.place = None;
    }

    let repetitions: Vec<&LineMarks> = marks
        .lines
        .iter()
        .filter(|line_marks| line_marks.line == finder.entry.line())
        .collect();
    if repetitions.is_empty() {
        return add_once(block, &LineMarks::default(), &finder, &inferred, files);
    }

    for line_marks in repetitions {
        add_once(block, line_marks, &finder, &inferred, files)?;
    }
    Ok(())
}

/// Adds the lines that one `line=` mark types first, and then the command itself.
fn add_once(
    block: &mut PageBlock,
    line_marks: &LineMarks,
    finder: &PlaceholderFinder<'_>,
    inferred: &CommandContext,
    files: &PrintedFiles,
) -> Result<(), PageError> {
    let entry = finder.entry;
    // An approach has the `wait=` and the `on=` that a mark gives for one line.
    let context = |approach: &LineApproach, usual_ns: u64| CommandContext {
        line: entry.line(),
        delay_ns: approach.wait_ns.unwrap_or(usual_ns),
        node: approach.node.clone(),
        awaits_join: inferred.awaits_join,
        ..CommandContext::default()
    };

    // The usual delay passes only before the first line that a mark types.
    let mut usual_ns = usual_delay_ns(block.commands.len());
    for added in &line_marks.added {
        block
            .commands
            .push(vec![CommandPiece::literal(&added.text)]);
        block.contexts.push(CommandContext {
            is_added: true,
            ..context(&added.approach, usual_ns)
        });
        usual_ns = 0;
    }

    let carried =
        carried_files(line_marks, entry, files).map_err(|why| mistake(block.line, why))?;
    let texts = MarkedTexts::new(line_marks.values.keys(), &block.text);
    block.commands.push(finder.pieces(&texts));
    block.contexts.push(CommandContext {
        carried,
        fails: line_marks.fails,
        values: line_marks.values.clone(),
        // A container's prompt only checks the run. The other shells would change what is typed.
        shell: inferred.shell.filter(|it| *it == PageShell::Container),
        error: inferred.error.clone(),
        printed: inferred.printed.clone(),
        place: inferred.place.clone(),
        ..context(&line_marks.approach, usual_ns)
    });
    Ok(())
}

/// Returns the files that a `line=` mark writes before its command.
fn carried_files(
    marks: &LineMarks,
    entry: &TranscriptEntry,
    files: &PrintedFiles,
) -> Result<Vec<CarriedFile>, String> {
    let mut carried = Vec::new();
    for MarkedFile { name, text } in &marks.files {
        let Some(text) = text.as_deref().or_else(|| files.text(name, entry)) else {
            return Err(format!(
                "the page prints no file {name}; give its content with text='...'"
            ));
        };
        carried.push(CarriedFile {
            file: PageFile::new(name, text),
            earlier: None,
        });
    }
    Ok(carried)
}
