//! Runs the blocks of a page without a reader.

use std::fmt;

use super::{CommandPiece, MarkdownPage, PageBlock};
use crate::base::mask::ValueMask;
use crate::base::time::SimTime;
use crate::run::console::state::{GAVE_UP, follow_note};
use crate::run::console::{CallerRequest, Console};
use crate::shell::{COMMAND_BYTES_MAX, quoted};

/// What a block has done.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct BlockRun {
    /// Its commands.
    pub commands: Vec<TypedCommand>,
    /// Why it is not as the page says.
    pub failure: Option<BlockFailure>,
}

impl BlockRun {
    /// Hides values in its commands and their output.
    pub fn hide_values(&mut self, mask: &ValueMask) {
        for command in &mut self.commands {
            mask.edit(&mut command.line);
            mask.edit(&mut command.text);
        }
        if let Some(BlockFailure::Fails(line)) = &mut self.failure {
            mask.edit(line);
        }
    }
}

/// A command with its output.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TypedCommand {
    /// When and where it was typed.
    pub prompt: String,
    /// The command, with its placeholders filled in.
    pub line: String,
    /// Its output.
    pub text: String,
}

/// Why a block is not as its page says.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BlockFailure {
    /// This placeholder has no value, so the block has not run.
    Unfilled(String),
    /// This command has failed.
    Fails(String),
    /// It is marked with `fails`, and no command has.
    Succeeds,
    /// It cannot be played, for this reason.
    Impossible(String),
}

impl fmt::Display for BlockFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unfilled(name) if name.starts_with('<') => {
                write!(
                    f,
                    "{name} is not filled in; put <!-- swarmlab '{name}=VALUE' --> before the block"
                )
            }
            Self::Unfilled(name) => write!(
                f,
                "{name} is from another cluster; replace it, or give the page the mark `cluster`"
            ),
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

/// Whether a reader sees a command fail. Following a log ends with Ctrl-C, and is no failure; waiting in vain is one.
pub fn has_failed(exit_code: u8, output: &str) -> bool {
    (exit_code != 0 && !output.ends_with(&follow_note()))
        || output.lines().any(|it| it.starts_with(GAVE_UP))
}

/// Gives a console the files that a line reads, or says why it cannot.
type BringFiles<'f> = &'f mut dyn FnMut(&mut Console, &str) -> Result<(), String>;

impl MarkdownPage {
    /// Plays each block, in a console at the beginning of the page's scenario. `bring` is called before each command.
    pub fn play(&self, console: &mut Console, bring: BringFiles<'_>) -> Vec<BlockRun> {
        console.state_mut().go_to_moment(SimTime(self.begins_ns));
        let runs = self.blocks.iter().map(|block| {
            let (mut run, home) = (BlockRun::default(), console.machine().to_owned());
            run.failure = block.play(console, bring, &mut run.commands).err();
            if block.node.is_some() {
                console.type_line(&format!("on {}", quoted(&home)));
            }
            let next = console.simulation().moment().time + block.pause_ns;
            console.state_mut().go_to_moment(next);
            run
        });
        runs.collect()
    }
}

impl PageBlock {
    fn filled(&self, command: &[CommandPiece]) -> Result<String, BlockFailure> {
        let mut line = String::new();
        for CommandPiece { text, placeholder } in command {
            line += match placeholder {
                Some(_) => self
                    .values
                    .get(text)
                    .ok_or_else(|| BlockFailure::Unfilled(text.clone()))?,
                None => text,
            };
            if line.len() > COMMAND_BYTES_MAX {
                let limit = COMMAND_BYTES_MAX >> 20;
                return Err(BlockFailure::Impossible(format!(
                    "a command is over the limit of {limit} MiB"
                )));
            }
        }
        Ok(line)
    }

    fn play(
        &self,
        console: &mut Console,
        bring: BringFiles<'_>,
        typed: &mut Vec<TypedCommand>,
    ) -> Result<(), BlockFailure> {
        self.commands
            .iter()
            .try_for_each(|it| self.filled(it).map(drop))?;
        if let Some(node) = &self.node {
            let answer = console.type_line(&format!("on {}", quoted(node)));
            if answer.exit_code != 0 {
                return Err(BlockFailure::Impossible(answer.text));
            }
        }
        if let Some(name) = &self.file
            && !console.write_file(name, &self.text)
        {
            return Err(BlockFailure::Impossible(format!(
                "{name:?} cannot be written; give it a plain name, on a machine that is up"
            )));
        }
        let mut failed = None;
        for command in &self.commands {
            let line = self.filled(command)?;
            bring(console, &line).map_err(BlockFailure::Impossible)?;
            let (prompt, answer) = (console.prompt(), console.type_line(&line));
            if answer.request.is_some_and(|it| it != CallerRequest::Exit) {
                return Err(BlockFailure::Impossible(
                    "a page cannot `save` or `load`; mark the block with `skip`".to_owned(),
                ));
            }
            if has_failed(answer.exit_code, &answer.text) {
                failed.get_or_insert_with(|| line.clone());
            }
            typed.push(TypedCommand {
                prompt,
                line,
                text: answer.text,
            });
        }
        match (failed, self.fails) {
            (Some(line), false) => Err(BlockFailure::Fails(line)),
            (None, true) => Err(BlockFailure::Succeeds),
            _ => Ok(()),
        }
    }
}
