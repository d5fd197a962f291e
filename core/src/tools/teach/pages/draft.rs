//! Classifies the code blocks of a page as commands, files or output.

use std::ops::Range;

use super::call::{WrittenCall, angle_placeholders, bracketed};
use super::cluster::PageMachine;
use super::marks::BlockMarks;
use super::transcript::{self, FenceKind, TranscriptEntry};
use super::{
    COMMAND_COUNT_MAX, PageError, ShownLine, ShownReason, exact, facts, files, mistake, places,
    printed,
};
use crate::shell::{prompt_length, quoted};

/// A code block that is being classified, with the prose and the `<!-- swarmlab ... -->` settings
/// before it.
#[derive(Default)]
pub(super) struct DraftBlock {
    pub(super) marks: BlockMarks,
    /// The language after the opening fence, in lower case.
    pub(super) language: String,
    /// The text of the last paragraph, list item or heading since the previous code block. Empty if
    /// there is none.
    pub(super) prose: String,
    /// All the text since the previous code block, with a line for each paragraph. It ends with
    /// `prose`.
    pub(super) passage: String,
    /// The byte of `passage` at which its last heading begins. What comes before it is about
    /// another step.
    pub(super) section_start: usize,
    /// The byte of the page at which the block begins.
    pub(super) start: usize,
    /// The byte at which the block begins together with its marks, and any list or quote around it.
    pub(super) outer_start: usize,
    pub(super) is_fenced: bool,
    pub(super) entries: Vec<TranscriptEntry>,
    /// Whether the block is the output of the command before it.
    pub(super) is_output: bool,
}

impl DraftBlock {
    pub(super) fn text(&self) -> &str {
        &self.marks.block.text
    }

    fn has_marks(&self) -> bool {
        self.marks.line.is_some()
    }

    pub(super) fn fence(&self) -> FenceKind {
        if self.has_marks() {
            FenceKind::Marked
        } else {
            FenceKind::from_language(&self.language)
        }
    }

    /// Returns the line of the page at which the block begins.
    fn line(&self) -> u32 {
        self.marks.block.line
    }

    /// Returns whether the block's commands are inferred: it is not exact, and no mark lists them.
    pub(super) fn infers_commands(&self) -> bool {
        !self.marks.block.is_exact && self.marks.commands.is_none()
    }

    /// Makes the block a file with this name, unless it has a name already.
    fn save_as(&mut self, name: &str) {
        self.marks.block.file.get_or_insert_with(|| name.to_owned());
    }

    /// Returns how many commands the block counts as, with its file and those that its marks add.
    fn command_count(&self) -> usize {
        let added_count: usize = self.marks.lines.iter().map(|it| it.added.len()).sum();
        let written_count = self.entries.len().max(self.marks.lines.len());
        let file_count = usize::from(self.is_file());
        added_count + written_count + file_count
    }

    /// Returns whether the block's `file=` setting or its language makes it a file.
    pub(super) fn is_declared_file(&self) -> bool {
        self.marks.block.file.is_some()
            || matches!(self.language.as_str(), "yaml" | "yml" | "dockerfile")
    }

    /// Returns whether the block is a file. Unless its marks are all that counts, its language or
    /// its text can show that.
    pub(super) fn is_file(&self) -> bool {
        if !self.infers_commands() || facts::is_list(self.text()) {
            return self.marks.block.file.is_some();
        }
        self.is_declared_file() || (self.language.is_empty() && files::is_stack_file(self.text()))
    }

    /// Returns whether the block has commands or a file, and is not marked `skip`.
    pub(super) fn is_active(&self) -> bool {
        !self.marks.is_skipped && (self.marks.block.file.is_some() || !self.entries.is_empty())
    }

    /// Removes and returns each `docker-machine create` of a machine that the cluster has from the
    /// start.
    pub(super) fn leave_out_creation(&mut self, machines: &[PageMachine]) -> Vec<ShownLine> {
        if !self.infers_commands() {
            return Vec::new();
        }

        let line = self.line();
        let is_creation = |entry: &mut TranscriptEntry| {
            let name = entry.call.remote.as_ref();
            entry.call.word(1) == "create" && machines.iter().any(|it| name == Some(&it.name))
        };
        self.entries
            .extract_if(.., is_creation)
            .map(|entry| ShownLine::new(line, ShownReason::Machine, &entry.text))
            .collect()
    }

    /// Returns the commands that are meant to succeed. Only they are evidence of the author's
    /// cluster.
    pub(super) fn succeeding_commands(&self) -> impl Iterator<Item = &TranscriptEntry> {
        self.entries.iter().filter(|entry| {
            !self.marks.block.fails && printed::first_error(&entry.output).is_none()
        })
    }
}

/// Finds the commands and the files of all blocks. Returns the lines that look like commands and
/// are only shown.
pub(super) fn read(blocks: &mut [DraftBlock]) -> Result<Vec<ShownLine>, PageError> {
    let has_root_prompts = uses_root_prompts(blocks);
    let mut shown = Vec::new();
    let mut command_count = 0;
    for block in blocks.iter_mut().filter(|it| !it.marks.is_skipped) {
        if !block.is_file() {
            shown.extend(read_commands(block, has_root_prompts)?);
        }

        command_count += block.command_count();
        if command_count > COMMAND_COUNT_MAX {
            let why =
                format!("the page is over the limit of {COMMAND_COUNT_MAX} commands; split it");
            return Err(mistake(block.line(), why));
        }
        exact::check_lines(&block.marks, &block.entries)?;
    }

    relate_to_neighbours(blocks, &mut shown);
    for block in blocks.iter_mut() {
        open_editors(&mut block.entries);
        shown.extend(stray_list(block));
    }
    follow_logins(blocks);

    files::assign_names(blocks);
    shown.extend(files::follow_versions(blocks));
    Ok(shown)
}

/// Returns whether `#` before a command is a prompt in the scripts of a page. It is if most of them
/// have it, or if one that has it also has output.
fn uses_root_prompts(blocks: &[DraftBlock]) -> bool {
    let (with_sign, without_sign): (Vec<_>, Vec<_>) = blocks
        .iter()
        .filter(|block| block.fence() == FenceKind::Shell)
        .partition(|block| transcript::all_commands_follow(block.text(), '#'));
    with_sign.len() > without_sign.len()
        || with_sign
            .iter()
            .any(|block| transcript::has_bare_lines(block.text()))
}

/// Decides what only the neighbours of a block can show: whether it belongs to the command before
/// it, or is the syntax for an example after it. Adds the lines that are not run to `shown`.
fn relate_to_neighbours(blocks: &mut [DraftBlock], shown: &mut Vec<ShownLine>) {
    for index in 0..blocks.len() {
        let (earlier, [block, later @ ..]) = blocks.split_at_mut(index) else {
            break;
        };
        let has_warning = shown
            .iter()
            .any(|shown_line| shown_line.line == block.line() && shown_line.warning.is_some());

        let mut may_be_any_text = false;
        if let Some(before) = earlier.last_mut() {
            may_be_any_text = before.entries.last().is_some_and(prints_text);
            shown.extend(attach_to_previous(before, block));
        }

        let is_printed_text = may_be_any_text && (block.is_output || block.is_file());
        if !has_warning
            && !is_printed_text
            && let Some(command) = dropped_command(block)
        {
            shown.push(ShownLine::new(block.line(), ShownReason::Dropped, command));
        }

        let next_with_commands = later.iter().find(|it| !it.entries.is_empty());
        shown.extend(leave_out_syntax(block, next_with_commands));
    }
}

/// Sets the commands of a block that is no file. Returns the lines that look like commands and are
/// only shown.
fn read_commands(
    block: &mut DraftBlock,
    has_root_prompts: bool,
) -> Result<Vec<ShownLine>, PageError> {
    let line = block.line();
    if block.infers_commands() {
        let transcript = transcript::read(block.text(), block.fence(), has_root_prompts);
        block.entries = transcript.entries;
        let shown = transcript
            .shown
            .iter()
            .map(|(reason, text)| ShownLine::new(line, *reason, text));
        return Ok(shown.collect());
    }

    // Nothing is inferred for this block. Its mark `commands=`, if any, lists the lines to run.
    let ranges = block.marks.commands.as_deref();
    let count = block.text().lines().count();
    if let Some([.., last]) = ranges
        && last.end > count
    {
        let why = format!(
            "commands= names line {}, but the block has only {count}",
            last.end
        );
        return Err(mistake(line, why));
    }

    block.entries = exact_entries(block, ranges);
    Ok(Vec::new())
}

/// Returns the commands that a block has on an exact page, where `ranges` may list their lines.
pub(super) fn exact_entries(
    block: &DraftBlock,
    ranges: Option<&[Range<usize>]>,
) -> Vec<TranscriptEntry> {
    let has_prompts = || block.text().lines().any(|it| prompt_length(it).is_some());
    let mut entries = match (ranges, block.fence()) {
        (Some(ranges), _) => transcript::read_lines(block.text(), ranges),
        (None, FenceKind::Foreign) => Vec::new(),
        (None, FenceKind::Plain) if !has_prompts() => Vec::new(),
        (None, _) => transcript::read(block.text(), FenceKind::Exact, false).entries,
    };
    open_editors(&mut entries);
    entries
}

/// Replaces each editor that has a text below it by a command that writes that text.
fn open_editors(entries: &mut [TranscriptEntry]) {
    for entry in entries {
        if let Some(name) = edited_file(entry)
            && transcript::has_bare_lines(&entry.output)
        {
            let name = quoted(name);
            let content = entry.output.trim_matches('\n');
            entry.rewrite(format!(
                "cat > {name} <<'END_OF_FILE'\n{content}\nEND_OF_FILE"
            ));
            entry.output.clear();
        }
    }
}

/// Returns the docker command in a line, unless the line is a caption, a row of a table or a
/// drawing, or a usage line.
pub(super) fn docker_command(line: &str) -> Option<&str> {
    let command = line[prompt_length(line).unwrap_or(0)..].trim();
    let command = command.strip_prefix("sudo ").unwrap_or(command);
    let is_command = transcript::resembles_docker(command)
        && !command.ends_with(':')
        && !transcript::is_table_row(command)
        && !transcript::is_framed(line);
    (is_command && !transcript::is_usage(&WrittenCall::parse(command))).then_some(command)
}

/// Returns the heading of a list under a block whose commands only change the swarm. Its author has
/// left out a command.
fn stray_list(block: &DraftBlock) -> Option<ShownLine> {
    let only_changes = |entry: &TranscriptEntry| {
        let verb = entry.call.path.last();
        matches!(
            verb,
            Some(&("create" | "demote" | "deploy" | "promote" | "rm" | "scale" | "update"))
        )
    };
    if block.marks.block.ignores_output || !block.entries.iter().all(only_changes) {
        return None;
    }

    let output = &block.entries.last()?.output;
    let heading = output.lines().find(|line| facts::is_list(line))?;
    Some(ShownLine::new(
        block.line(),
        ShownReason::StrayList,
        heading,
    ))
}

/// Returns whether the lines below a command may be any text, such as a script.
fn prints_text(entry: &TranscriptEntry) -> bool {
    let program = entry.call.word(0);
    matches!(program, "cat" | "history")
        || transcript::is_editor(program)
        || entry.call.has_word("--help")
}

/// Returns the first docker command of a block that is not run, although no mark says so.
pub(super) fn dropped_command(block: &DraftBlock) -> Option<&str> {
    if block.marks.is_skipped
        || block.marks.commands.is_some()
        || !block.marks.block.is_file_guessed
    {
        return None;
    }

    let is_file = block.is_file();
    let mut is_announced = false;
    block.text().lines().enumerate().find_map(|(index, line)| {
        // `docker swarm init` prints the command for the other machines.
        is_announced |= line.trim_end().ends_with("command:");
        let is_indented = line.starts_with([' ', '\t']);
        if belongs_to_command(block, index) || (is_file && is_indented) {
            return None;
        }

        let command = docker_command(line)?;
        let is_printed =
            (is_announced || is_indented) && WrittenCall::parse(command).is_swarm("join");
        (!is_printed).then_some(command)
    })
}

/// Returns whether a line of a block is a part of a command, or of a text that a command prints.
fn belongs_to_command(block: &DraftBlock, line_index: usize) -> bool {
    let begun_count = block
        .entries
        .partition_point(|entry| entry.lines.start <= line_index);
    block.entries[..begun_count]
        .last()
        .is_some_and(|entry| entry.lines.contains(&line_index) || prints_text(entry))
}

/// Removes and returns the commands with placeholders that the text presents as syntax, and not as
/// a step. `next` is the next block with commands, which may begin with an example of that syntax.
fn leave_out_syntax(block: &mut DraftBlock, next: Option<&DraftBlock>) -> Vec<ShownLine> {
    // With marks, the author has decided what runs.
    if block.has_marks() || block.marks.block.is_exact {
        return Vec::new();
    }

    let first_of_next = next.and_then(|next| {
        Some(IntroducedCommand {
            entry: next.entries.first()?,
            prose: &next.prose,
        })
    });

    let mut shown = Vec::new();
    let mut kept = Vec::new();
    let mut entries = std::mem::take(&mut block.entries).into_iter().peekable();
    while let Some(entry) = entries.next() {
        let command = IntroducedCommand {
            entry: &entry,
            prose: &block.prose,
        };
        // A block's prose does not count as introducing an example within that block.
        let following = entries
            .peek()
            .map(|entry| IntroducedCommand { entry, prose: "" })
            .or(first_of_next);

        if command.is_presented_as_syntax(following) && command.has_placeholders() {
            shown.push(ShownLine::new(
                block.line(),
                ShownReason::Usage,
                &entry.text,
            ));
        } else {
            kept.push(entry);
        }
    }

    block.entries = kept;
    shown
}

/// A command with the prose before it.
#[derive(Clone, Copy)]
struct IntroducedCommand<'b> {
    entry: &'b TranscriptEntry,
    prose: &'b str,
}

impl IntroducedCommand<'_> {
    fn has_placeholders(self) -> bool {
        let text = &self.entry.text;
        !angle_placeholders(text).is_empty() || bracketed(text).next().is_some()
    }

    /// Returns whether the last sentence or the comment before the command has one of `words`.
    fn is_introduced_as(self, words: &[&str]) -> bool {
        let sentence = places::last_sentence(self.prose);
        let comment = self.entry.comment.to_lowercase();
        places::has_word(&format!("{sentence} {comment}"), words)
    }

    /// Returns whether the text calls the command syntax, or `following` is an example of it.
    fn is_presented_as_syntax(self, following: Option<Self>) -> bool {
        let has_example = following.is_some_and(|example| {
            example.entry.call.path == self.entry.call.path
                && !example.has_placeholders()
                && (example.is_introduced_as(&["example", "e.g", "예시", "예를", "예:"])
                    || self.is_introduced_as(&["usage", "사용법"]))
        });

        match self.entry.call.path[..] {
            // A page may show `docker swarm join` once for each machine.
            [] | ["swarm", "join"] => false,
            ["swarm", _] => has_example,
            _ => has_example || self.is_introduced_as(&["syntax", "synopsis", "문법", "구문"]),
        }
    }
}

/// Records which machine the page has logged in to when it creates or joins the swarm. If the page
/// builds its swarm with Docker in Docker, each container counts as a machine. A login with another
/// tool becomes `ssh`.
fn follow_logins(blocks: &mut [DraftBlock]) {
    let is_docker_in_docker = blocks
        .iter()
        .flat_map(DraftBlock::succeeding_commands)
        .filter_map(nested_command)
        .any(|(_, command)| WrittenCall::parse(&command).creates_swarm());

    let mut login = None;
    let inferred = blocks.iter_mut().filter(|it| !it.marks.block.is_exact);
    for entry in inferred.flat_map(|it| &mut it.entries) {
        rewrite_login_as_ssh(entry);
        let call = &entry.call;
        if is_docker_in_docker && let Some((container, command)) = nested_command(entry) {
            entry.login = Some(container);
            entry.rewrite(command);
        } else if call.word(0) == "exit" || (call.has_word("ssh") && call.changes_machine()) {
            // `exit` names no remote machine, so it clears the login.
            login.clone_from(&call.remote);
        } else if call.creates_swarm() || call.is_swarm("join") {
            // A login counts for one such command, and yields to a hostname in the prompt.
            let machine = login.take();
            entry.login = if entry.host().is_none() {
                machine
            } else {
                None
            };
        }
    }
}

/// Replaces a login with another tool by `ssh`. Such tools take the machine as their third word, as
/// in `vagrant ssh NAME`.
fn rewrite_login_as_ssh(entry: &mut TranscriptEntry) {
    if entry.call.logs_in() && entry.call.remote.is_none() && entry.call.words.len() == 3 {
        entry.rewrite(format!("ssh {}", entry.call.word(2)));
    }
}

/// For `docker exec NAME docker ...`, returns the container's name and the inner command.
fn nested_command(entry: &TranscriptEntry) -> Option<(String, String)> {
    let (container, start) = entry.call.nested_docker()?;
    Some((container.to_owned(), entry.text[start..].to_owned()))
}

fn edited_file(entry: &TranscriptEntry) -> Option<&str> {
    let call = &entry.call;
    (transcript::is_editor(call.word(0)) && call.words.len() == 2).then(|| call.word(1))
}

/// Treats a block without commands as the output of the previous command. If that command opens an
/// editor, the block becomes the edited file instead, and the command is removed and returned.
fn attach_to_previous(before: &mut DraftBlock, block: &mut DraftBlock) -> Option<ShownLine> {
    let last = before.entries.last_mut()?;
    if !block.entries.is_empty()
        || block.marks.is_skipped
        || transcript::has_bare_lines(&last.output)
    {
        return None;
    }

    let is_inferred = !block.marks.block.is_exact && !before.marks.block.is_exact;
    if is_inferred && let Some(name) = edited_file(last) {
        block.save_as(name);
        let editor = before.entries.pop()?;
        return Some(ShownLine::new(
            before.line(),
            ShownReason::Editor,
            &editor.text,
        ));
    }

    attach_as_output(last, block, is_inferred);
    None
}

/// Appends a block that is no file to the output of the `last` command. A stack file that the
/// command prints, as `cat` does, is its output too, and gets its name if that `is_inferred`.
fn attach_as_output(last: &mut TranscriptEntry, block: &mut DraftBlock, is_inferred: bool) {
    if let Some(name) = files::printed_by(&last.call)
        && files::is_stack_file(block.text())
    {
        last.output.push_str(block.text());
        block.is_output = !block.is_file();
        if is_inferred && block.marks.commands.is_none() {
            block.save_as(name);
        }
    } else if !block.is_file() {
        last.output.push_str(block.text());
        block.is_output = true;
    }
}
