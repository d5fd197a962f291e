//! The results of running the blocks of a page.

use std::fmt;

use super::PageRepair;
use super::marks::{LineMarks, value_word, word};
use crate::base::mask::ValueMask;
use crate::base::time::format_duration;
use crate::run::console::state::{GAVE_UP, QUIET_NOTE, follow_note};

/// The result of running a block.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct BlockRun {
    /// The commands that were run.
    pub commands: Vec<TypedCommand>,
    /// Why the block did not behave as the page says.
    pub failure: Option<BlockFailure>,
    /// The machines on which the commands ran, in order.
    pub nodes: Vec<String>,
    /// Whether the console was switched to one of `nodes` for this block.
    pub has_moved: bool,
    /// The placeholders with only one sensible value, each with that value.
    pub filled: Vec<(String, String)>,
    /// The placeholders that need a decision, each with the value that a run with repairs chooses.
    pub chosen: Vec<(String, String)>,
    /// The steps that the page leaves out. They were run only if repairs were requested.
    pub repairs: Vec<PageRepair>,
    /// The files that were written from the output that the page prints.
    pub shown_files: Vec<String>,
    /// The total wait before commands that would otherwise have come too early.
    pub waited_seconds: u32,
    /// Whether a command has failed with the error that the page prints under it.
    pub fails_as_printed: bool,
    /// The ways in which the run is not what the page says, although they do not fail the block.
    pub warnings: Vec<String>,
    /// The commands that have failed without failing the block, because they only list machines or
    /// show an address.
    pub excused: Vec<String>,
    /// The line of the block that needs the joins among `repairs`, after
    /// [`MarkdownPage::suggest_repairs`].
    ///
    /// [`MarkdownPage::suggest_repairs`]: super::MarkdownPage::suggest_repairs
    pub needed_by: Option<u32>,
    /// The commands of the block that the run has reached.
    pub(super) reached: Vec<ReachedCommand>,
}

/// What a run has done for one command of a block.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ReachedCommand {
    /// The marks that would repeat the command.
    pub(super) marks: LineMarks,
    /// The line that was typed for the command, if any.
    pub(super) typed_line: Option<String>,
}

impl super::PageBlock {
    /// Returns the words of a mark for the file and the pause that were inferred from the text
    /// around the block.
    pub(super) fn guessed_marks(&self) -> Vec<String> {
        let mut words = Vec::new();
        if self.is_file_guessed
            && let Some(name) = &self.file
        {
            let key = if self.extended_file.is_some() {
                "add-to"
            } else {
                "file"
            };
            words.push(word(key, name));
        }
        if self.is_pause_guessed {
            words.push(word("pause", &format_duration(self.pause_ns)));
        }
        words
    }
}

impl BlockRun {
    /// Returns the `<!-- swarmlab ... -->` settings that would make explicit what was inferred for
    /// `block`.
    pub fn inferred_marks(&self, block: &super::PageBlock) -> Vec<String> {
        let mut marks = Vec::new();
        if let [node] = &self.nodes[..]
            && self.has_moved
            && !block.is_exact
            && !block.has_chosen_machine()
        {
            marks.push(format!("on={node}"));
        }

        marks.extend(block.guessed_marks());
        if self.fails_as_printed {
            marks.push("fails".to_owned());
        }

        for (name, values) in self.values() {
            if let [value] = values[..] {
                marks.push(value_word(name, value));
            }
        }
        marks
    }

    /// Returns each filled placeholder with the distinct values that it took in the block, in
    /// order. A `<!-- swarmlab ... -->` comment can state only one value.
    pub fn values(&self) -> Vec<(&str, Vec<&str>)> {
        let mut placeholders: Vec<(&str, Vec<&str>)> = Vec::new();
        for (name, value) in &self.filled {
            match placeholders.iter_mut().find(|(listed, _)| listed == name) {
                Some((_, values)) if values.contains(&value.as_str()) => {}
                Some((_, values)) => values.push(value),
                None => placeholders.push((name, vec![value])),
            }
        }
        placeholders
    }

    /// Masks hidden values in the commands, their output and the other texts of the result. Call
    /// [`MarkdownPage::marked_copy`](super::MarkdownPage::marked_copy) before this.
    pub fn hide_values(&mut self, mask: &ValueMask) {
        // `reached` has the unmasked lines. It serves only to write the marked copy of the page.
        self.reached.clear();

        for command in &mut self.commands {
            mask.edit(&mut command.line);
            mask.edit(&mut command.text);
        }
        for (placeholder, value) in self.filled.iter_mut().chain(&mut self.chosen) {
            mask.edit(placeholder);
            mask.edit(value);
        }
        for repair in &mut self.repairs {
            mask.edit(&mut repair.subject);
            repair.lines.iter_mut().for_each(|it| mask.edit(it));
            repair.replacement.iter_mut().for_each(|it| mask.edit(it));
        }

        self.shown_files
            .iter_mut()
            .chain(&mut self.warnings)
            .chain(&mut self.excused)
            .for_each(|text| mask.edit(text));

        match &mut self.failure {
            Some(
                BlockFailure::Fails(text)
                | BlockFailure::NotSimulated(text)
                | BlockFailure::Impossible(text)
                | BlockFailure::Unfilled(text),
            ) => mask.edit(text),
            // These failures quote nothing from the page.
            Some(
                BlockFailure::Succeeds | BlockFailure::OverBudget(_) | BlockFailure::NotReached,
            )
            | None => {}
        }
    }
}

/// A command with its output.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TypedCommand {
    /// The prompt, which shows when and where the command was typed.
    pub prompt: String,
    /// The command, with its placeholders filled in.
    pub line: String,
    /// The output of the command.
    pub text: String,
}

/// Why a block did not behave as its page says.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BlockFailure {
    /// This placeholder has no value, so the block has stopped before its command.
    Unfilled(String),
    /// This command has failed.
    Fails(String),
    /// The block is marked with `fails`, but no command failed.
    Succeeds,
    /// The block cannot run, for the given reason.
    Impossible(String),
    /// The block needs something that is not simulated. The `fails` mark does not cover this error,
    /// because the block may work in a real swarm.
    NotSimulated(String),
    /// The page has exceeded this limit of its budget, and ends here.
    OverBudget(String),
    /// The run of the page ended before this block.
    NotReached,
}

impl fmt::Display for BlockFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unfilled(name) => {
                let mark = value_word(name, "VALUE");
                write!(
                    f,
                    "{name} is not filled in; put <!-- swarmlab {mark} --> before the block"
                )
            }
            Self::NotSimulated(why) => {
                write!(f, "the block needs something that is not simulated ({why})")
            }
            Self::OverBudget(why) => write!(f, "the page ends here: {why}"),
            Self::NotReached => f.write_str("the page has ended before this block"),
            Self::Fails(command) => {
                let first = command.lines().next().unwrap_or_default();
                write!(
                    f,
                    "`{first}` fails; if it should, put <!-- swarmlab fails --> before the block"
                )
            }
            Self::Succeeds => {
                f.write_str("the block is marked with `fails`, but succeeds; remove the mark")
            }
            Self::Impossible(why) => f.write_str(why.trim_end()),
        }
    }
}

/// Returns whether a page's reader sees a command fail. Ending a followed log with Ctrl-C is not a
/// failure, but giving up on a command that keeps waiting is.
///
/// This uses only the exit code and the output.
/// [`Console::has_failed`](crate::run::console::Console::has_failed) also sees an invalid command
/// in a pipeline.
pub fn has_failed(exit_code: u8, output: &str) -> bool {
    (exit_code != 0 && !output.ends_with(&follow_note()) && !output.ends_with(QUIET_NOTE))
        || output.lines().any(|it| it.starts_with(GAVE_UP))
}
