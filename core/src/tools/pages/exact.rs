//! Builds the commands of an exact block, which runs as its marks say. Nothing is inferred for it.

use super::cluster::MACHINE_COUNT_MAX;
use super::files::PrintedFiles;
use super::marks::{BlockMarks, LineApproach, LineMarks};
use super::placeholders::{MarkedTexts, PlaceholderFinder};
use super::transcript::TranscriptEntry;
use super::waits::TYPING_NS;
use super::{
    CarriedFile, CommandContext, CommandPiece, PageBlock, PageError, PageFile, PageShell, mistake,
};

/// Rejects a `line=` mark that belongs to no command, or that repeats one too often.
pub(super) fn check_lines(
    marks: &BlockMarks,
    entries: &[TranscriptEntry],
) -> Result<(), PageError> {
    for own in &marks.lines {
        let line = own.line;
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
    inferred: &CommandContext,
    files: &PrintedFiles,
) -> Result<(), PageError> {
    let (entry, plain) = (finder.entry, LineMarks::default());
    let mut own: Vec<&LineMarks> = marks
        .lines
        .iter()
        .filter(|it| it.line == entry.line())
        .collect();
    own.extend(own.is_empty().then_some(&plain));
    let approaches = marks.lines.iter().flat_map(LineMarks::approaches);
    let is_placed = block.node.is_some() || approaches.into_iter().any(|it| it.node.is_some());
    for marks in own {
        let mut usual_ns = if block.commands.is_empty() {
            0
        } else {
            TYPING_NS
        };
        let mut context = |approach: &LineApproach| CommandContext {
            line: entry.line(),
            delay_ns: approach.wait_ns.unwrap_or(std::mem::take(&mut usual_ns)),
            node: approach.node.clone(),
            awaits_join: inferred.awaits_join,
            ..CommandContext::default()
        };
        for (approach, line) in &marks.added {
            block.commands.push(vec![CommandPiece::literal(line)]);
            block.contexts.push(CommandContext {
                is_added: true,
                ..context(approach)
            });
        }
        let carried = marks.files.iter().map(|(name, text)| {
            let text = text
                .as_deref()
                .or_else(|| files.text(name, entry))
                .ok_or_else(|| {
                    mistake(
                        block.line,
                        format!("the page prints no file {name}; give its content with text='...'"),
                    )
                })?;
            let file = PageFile {
                name: name.clone(),
                text: text.to_owned(),
            };
            Ok(CarriedFile {
                file,
                earlier: None,
            })
        });
        let carried = carried.collect::<Result<_, _>>()?;
        let texts = MarkedTexts::new(marks.values.keys(), &block.text);
        let finder = PlaceholderFinder {
            is_exact: true,
            ..*finder
        };
        block.commands.push(finder.pieces(&texts));
        block.contexts.push(CommandContext {
            carried,
            fails: marks.fails,
            values: marks.values.clone(),
            shell: inferred.shell.filter(|it| *it == PageShell::Container),
            error: inferred.error.clone(),
            printed: inferred.printed.clone(),
            place: inferred.place.clone().filter(|_| !is_placed),
            ..context(&marks.approach)
        });
    }
    Ok(())
}
