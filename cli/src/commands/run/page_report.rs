//! Writes the transcript of a Markdown page that has been played, with remarks and a verdict.

use std::io::{self, Write as _};
use std::path::Path;

use swarmlab_core::internal::pages::{
    BlockFailure, BlockRun, MarkdownPage, PageBlock, PageRepairKind,
};
use swarmlab_core::internal::scenario::ParsedScenario;

use crate::args::Run;
use crate::exit_code::ExitCode;
use crate::mask;
use crate::output::SafeStdout;

/// A page with the results of its blocks.
pub(super) struct PageReport<'a> {
    pub(super) path: &'a Path,
    pub(super) page: &'a MarkdownPage,
    /// One for each block of the page, with its values hidden.
    pub(super) runs: &'a [BlockRun],
    /// The scenario on which the page was played.
    pub(super) cluster: &'a ParsedScenario,
    pub(super) arguments: &'a Run,
}

/// A line below the transcript, about a line of the page.
struct PageRemark {
    line: u32,
    kind: PageRemarkKind,
    text: String,
}

#[derive(Clone, Copy)]
enum PageRemarkKind {
    Warning,
    Suggestion,
    Note,
}

impl PageRemarkKind {
    fn sign(self) -> &'static str {
        match self {
            Self::Warning => "!",
            Self::Suggestion => "→",
            Self::Note => "note:",
        }
    }
}

impl PageReport<'_> {
    /// Writes the whole report, and returns the exit code of its verdict.
    pub(super) fn write(&self, out: &mut SafeStdout) -> io::Result<ExitCode> {
        if let Some(note) = &self.page.fallback {
            writeln!(out, "{note}\n")?;
        }
        self.write_inferred(out)?;
        self.write_blocks(out)?;
        self.write_remarks(out)?;
        self.write_first_failure(out)?;

        if self.page.text_block_count > 0 {
            let blocks = counted_blocks(self.page.text_block_count as usize);
            writeln!(
                out,
                "not run: {blocks} with output, other code or the mark `skip`"
            )?;
        }
        if !self.cluster.expectations.is_empty() {
            writeln!(out, "not judged: `expect` of the cluster")?;
        }
        self.write_verdict(out)
    }

    fn block_runs(&self) -> impl Iterator<Item = (&PageBlock, &BlockRun)> {
        self.page.blocks.iter().zip(self.runs)
    }

    /// Returns the notes on what was inferred, each with its line, in the order of the page.
    fn inferred_notes(&self) -> Vec<(u32, String)> {
        let page = self.page;
        let mask = mask::current();

        let mut notes: Vec<(u32, String)> = Vec::new();
        // Lines that look like commands but are not run. Those with a warning become remarks.
        for mut shown in page.shown.iter().filter(|it| it.warning.is_none()).cloned() {
            shown.beginning = mask.text(&shown.beginning).into_owned();
            notes.push((shown.line, shown.to_string()));
        }
        for (block, run) in self.block_runs() {
            for text in self.inferred_for_block(block, run) {
                notes.push((block.line, text));
            }
        }

        notes.sort_by_key(|(line, _)| *line);
        notes.dedup();
        notes
    }

    /// Writes all that the page does not state itself, as marks where there are any.
    fn write_inferred(&self, out: &mut SafeStdout) -> io::Result<()> {
        let page = self.page;
        let notes = self.inferred_notes();
        if notes.is_empty() && !page.is_cluster_inferred {
            return Ok(());
        }

        writeln!(out, "Inferred from the page; a mark in the page wins:")?;
        if page.is_cluster_inferred {
            writeln!(out, "<!-- swarmlab cluster\n{}-->", page.scenario)?;
        }
        for (line, text) in notes {
            writeln!(out, "{}:{line}: {text}", self.path.display())?;
        }
        writeln!(out)
    }

    /// Returns a note for each thing that was inferred or repaired to run a block.
    fn inferred_for_block(&self, block: &PageBlock, run: &BlockRun) -> Vec<String> {
        let mut notes = Vec::new();
        let marks = run.inferred_marks(block);
        if !marks.is_empty() {
            notes.push(format!("<!-- swarmlab {} -->", marks.join(" ")));
        }

        // An exact block runs only where its marks say, so its nodes are not inferred.
        let has_inferred_nodes = run.has_moved && !block.is_exact;
        if has_inferred_nodes && run.nodes.len() > 1 {
            notes.push(format!("the block runs on {}", run.nodes.join(", then ")));
        }
        for (placeholder, values) in run.values().iter().filter(|(_, values)| values.len() > 1) {
            notes.push(format!(
                "{placeholder} stands for {}",
                values.join(", then for ")
            ));
        }
        if run.waited_seconds > 0 {
            notes.push(format!(
                "the block waits {}s, because a command would come too early",
                run.waited_seconds
            ));
        }
        for name in &run.shown_files {
            notes.push(format!("{name} has the content that the page prints"));
        }

        if self.arguments.repair {
            notes.extend(placeholder_choices(run));
            notes.extend(
                run.repairs
                    .iter()
                    .map(|repair| format!("--repair {repair}")),
            );
        }
        notes
    }

    /// Writes the commands and the output of each block that was reached. With `--quiet`, only
    /// failed blocks are written.
    fn write_blocks(&self, out: &mut SafeStdout) -> io::Result<()> {
        for (block, run) in self.block_runs() {
            let is_shown = match run.failure {
                Some(BlockFailure::NotReached) => false,
                Some(_) => true,
                None => !self.arguments.quiet,
            };
            if is_shown {
                self.write_block(out, block, run)?;
            }
        }
        Ok(())
    }

    /// Writes the transcript of a block, and then why it has failed or which file it has become.
    fn write_block(
        &self,
        out: &mut SafeStdout,
        block: &PageBlock,
        run: &BlockRun,
    ) -> io::Result<()> {
        for command in &run.commands {
            writeln!(out, "{}{}", command.prompt, command.line)?;
            if !command.text.is_empty() {
                writeln!(out, "{}", command.text.trim_end())?;
            }
        }

        let place = format!("{}:{}", self.path.display(), block.line);
        if let Some(failure) = &run.failure {
            writeln!(out, "✗ {place}: {failure}")?;
            if !self.arguments.repair {
                for repair in suggestions(block, run) {
                    writeln!(out, "  → {repair}")?;
                }
            }
        } else if let Some(name) = &block.file {
            writeln!(out, "{place}: saved as {name}")?;
        }
        writeln!(out)
    }

    /// Writes the warnings, the notes, and the repairs for blocks that have not failed, in the
    /// order of the page.
    fn write_remarks(&self, out: &mut SafeStdout) -> io::Result<()> {
        let mut remarks = Vec::new();
        for shown in &self.page.shown {
            if let Some(warning) = &shown.warning {
                remarks.push(PageRemark {
                    line: shown.line,
                    kind: PageRemarkKind::Warning,
                    text: mask::current().text(&warning.to_string()).into_owned(),
                });
            }
        }
        for (block, run) in self.block_runs() {
            remarks.extend(self.remarks_on_block(block, run));
        }

        remarks.sort_by_key(|remark| remark.line);
        for PageRemark { line, kind, text } in remarks {
            let sign = kind.sign();
            writeln!(out, "{sign} {}:{line}: {text}", self.path.display())?;
        }
        Ok(())
    }

    fn remarks_on_block(&self, block: &PageBlock, run: &BlockRun) -> Vec<PageRemark> {
        let line = block.line;
        let mut remarks = Vec::new();
        let mut add = |kind, text| remarks.push(PageRemark { line, kind, text });

        for warning in &run.warnings {
            add(PageRemarkKind::Warning, warning.clone());
        }
        // `write_block` puts the suggestions for a failed block below its output.
        if run.failure.is_none() && !self.arguments.repair {
            for suggestion in suggestions(block, run) {
                add(PageRemarkKind::Suggestion, suggestion);
            }
        }

        for command in &run.excused {
            let text = format!(
                "`{command}` does not work here, and is left out because it only shows machines or \
                 addresses"
            );
            add(PageRemarkKind::Note, text);
        }
        for key in block.unused_marks() {
            let text = format!(
                "the mark for {} matches nothing in the block",
                mask::current().text(key)
            );
            add(PageRemarkKind::Note, text);
        }
        remarks
    }

    /// Points to the first failed block, if more goes wrong after it.
    fn write_first_failure(&self, out: &mut SafeStdout) -> io::Result<()> {
        let Some(first) = self.runs.iter().position(|run| run.failure.is_some()) else {
            return Ok(());
        };

        let has_later_problem = self.runs[first + 1..]
            .iter()
            .filter(|run| run.failure != Some(BlockFailure::NotReached))
            .any(|run| run.failure.is_some() || !run.warnings.is_empty());
        if has_later_problem {
            writeln!(
                out,
                "note: {}:{}: this block is the first to fail, and later results may only follow \
                 from that",
                self.path.display(),
                self.page.blocks[first].line
            )?;
        }
        Ok(())
    }

    fn write_verdict(&self, out: &mut SafeStdout) -> io::Result<ExitCode> {
        let name = self.path.display();
        let blocks = counted_blocks(self.runs.len());
        let details = self.verdict_details();
        let is_strict = self.arguments.strict;

        let failed =
            self.count_runs(|run| run.failure.is_some() || (is_strict && !run.warnings.is_empty()));
        if failed > 0 {
            writeln!(
                out,
                "✗ {name}: {failed} of {blocks} not as expected{details}"
            )?;
            return Ok(ExitCode::Failed);
        }
        if is_strict && self.dropped_count() > 0 {
            writeln!(
                out,
                "✗ {name}: {blocks} as expected, but not all of the page has run{details}"
            )?;
            return Ok(ExitCode::Failed);
        }

        writeln!(out, "✓ {name}: {blocks} as expected{details}")?;
        Ok(ExitCode::Ok)
    }

    /// Returns the end of the verdict, such as ` (1 not reached, 2 with warnings)`, or nothing.
    fn verdict_details(&self) -> String {
        let not_simulated =
            self.count_runs(|run| matches!(run.failure, Some(BlockFailure::NotSimulated(_))));
        let not_reached = self.count_runs(|run| run.failure == Some(BlockFailure::NotReached));
        let repaired = self.count_runs(|run| self.arguments.repair && has_repairs(run));
        let with_warnings = self.count_runs(|run| !run.warnings.is_empty());
        let counts = [
            (not_simulated, "not simulated"),
            (not_reached, "not reached"),
            (repaired, "with repairs"),
            (with_warnings, "with warnings"),
            (self.dropped_count(), "dropped"),
        ];

        let details: Vec<String> = counts
            .iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, what)| format!("{count} {what}"))
            .collect();
        if details.is_empty() {
            String::new()
        } else {
            format!(" ({})", details.join(", "))
        }
    }

    fn count_runs(&self, is_counted: impl Fn(&BlockRun) -> bool) -> usize {
        self.runs.iter().filter(|run| is_counted(run)).count()
    }

    /// The number of lines that were not run and have a warning for it.
    fn dropped_count(&self) -> usize {
        self.page
            .shown
            .iter()
            .filter(|line| line.warning.is_some())
            .count()
    }
}

fn counted_blocks(count: usize) -> String {
    format!("{count} block{}", if count == 1 { "" } else { "s" })
}

fn has_repairs(run: &BlockRun) -> bool {
    !run.chosen.is_empty() || !run.repairs.is_empty()
}

/// Says which value `--repair` chooses for each placeholder of a block.
fn placeholder_choices(run: &BlockRun) -> impl Iterator<Item = String> {
    run.chosen
        .iter()
        .map(|(name, value)| format!("--repair chooses {value} for {name}"))
}

/// Returns the repairs that were seen to help. A join names the later block that it is for.
fn suggestions(block: &PageBlock, run: &BlockRun) -> impl Iterator<Item = String> {
    let steps = run.repairs.iter().map(|repair| match run.needed_by {
        Some(line) if repair.kind == PageRepairKind::Join && line != block.line => {
            format!("the block in line {line} needs a step before this one: --repair {repair}")
        }
        _ => format!("--repair {repair}"),
    });
    placeholder_choices(run).chain(steps)
}
