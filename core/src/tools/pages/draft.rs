//! Classifies the code blocks of a page as commands, files or output.

use std::ops::Range;

use super::call::{WrittenCall, angle_placeholders, bracketed, names};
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

    pub(super) fn fence(&self) -> FenceKind {
        FenceKind::of(&self.language, self.marks.line.is_some())
    }

    /// Returns whether the block's `file=` setting or its language makes it a file.
    pub(super) fn is_declared_file(&self) -> bool {
        self.marks.block.file.is_some()
            || matches!(self.language.as_str(), "yaml" | "yml" | "dockerfile")
    }

    /// Returns whether the block is a file. Unless its marks are all that counts, its language or
    /// its text can show that.
    pub(super) fn is_file(&self) -> bool {
        if self.marks.block.is_exact || self.marks.commands.is_some() || facts::is_list(self.text())
        {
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
        let is_inferred = !self.marks.block.is_exact && self.marks.commands.is_none();
        let is_creation = |it: &mut TranscriptEntry| {
            is_inferred
                && it.call.word(1) == "create"
                && machines
                    .iter()
                    .any(|own| it.call.remote.as_ref() == Some(&own.name))
        };
        let removed = self.entries.extract_if(.., is_creation);
        removed
            .map(|it| ShownLine::new(self.marks.block.line, ShownReason::Machine, &it.text))
            .collect()
    }

    /// Returns the commands that are meant to succeed. Only they are evidence of the author's
    /// cluster.
    pub(super) fn working(&self) -> impl Iterator<Item = &TranscriptEntry> {
        self.entries
            .iter()
            .filter(|it| !self.marks.block.fails && printed::error(&it.output).is_none())
    }
}

/// Finds the commands and the files of all blocks. Returns the lines that look like commands and
/// are only shown.
pub(super) fn read(blocks: &mut [DraftBlock]) -> Result<Vec<ShownLine>, PageError> {
    let scripts = blocks.iter().filter(|it| it.fence() == FenceKind::Shell);
    let (behind, others): (Vec<_>, Vec<_>) =
        scripts.partition(|it| transcript::is_behind(it.text(), '#'));
    let has_root_prompts = behind.len() > others.len()
        || behind
            .iter()
            .any(|it| transcript::has_bare_lines(it.text()));
    let (mut shown, mut count) = (Vec::new(), 0);
    for block in blocks.iter_mut().filter(|it| !it.marks.is_skipped) {
        let line = block.marks.block.line;
        if !block.is_file() {
            shown.extend(read_commands(block, has_root_prompts)?);
        }
        let added: usize = block.marks.lines.iter().map(|it| it.added.len()).sum();
        count +=
            added + block.entries.len().max(block.marks.lines.len()) + usize::from(block.is_file());
        if count > COMMAND_COUNT_MAX {
            let why =
                format!("the page is over the limit of {COMMAND_COUNT_MAX} commands; split it");
            return Err(mistake(line, why));
        }
        exact::check_lines(&block.marks, &block.entries)?;
    }
    for index in 0..blocks.len() {
        let (earlier, rest) = blocks.split_at_mut(index);
        let Some((block, later)) = rest.split_first_mut() else {
            break;
        };
        let own = shown
            .iter()
            .any(|it: &ShownLine| it.line == block.marks.block.line && it.warning.is_some());
        let mut is_text = false;
        if let Some(before) = earlier.last_mut() {
            is_text = before.entries.last().is_some_and(prints_text);
            shown.extend(attach(before, block));
        }
        if !own && !(is_text && (block.is_output || block.is_file())) {
            let dropped = dropped_command(block);
            shown.extend(
                dropped.map(|it| ShownLine::new(block.marks.block.line, ShownReason::Dropped, it)),
            );
        }
        shown.extend(leave_out_syntax(
            block,
            later.iter().find(|it| !it.entries.is_empty()),
        ));
    }
    for block in blocks.iter_mut() {
        open_editors(&mut block.entries);
        shown.extend(stray_list(block));
    }
    follow_logins(blocks);
    files::name(blocks);
    shown.extend(files::follow_versions(blocks));
    Ok(shown)
}

/// Sets the commands of a block that is no file. Returns the lines that look like commands and are
/// only shown.
fn read_commands(
    block: &mut DraftBlock,
    has_root_prompts: bool,
) -> Result<Vec<ShownLine>, PageError> {
    let (line, ranges) = (block.marks.block.line, block.marks.commands.as_deref());
    if ranges.is_none() && !block.marks.block.is_exact {
        let read = transcript::read(block.text(), block.fence(), has_root_prompts);
        block.entries = read.entries;
        let shown = read
            .shown
            .iter()
            .map(|(reason, text)| ShownLine::new(line, *reason, text));
        return Ok(shown.collect());
    }
    let count = block.text().lines().count();
    if let Some(last) = ranges.and_then(<[_]>::last).filter(|it| it.end > count) {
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
        if let Some(name) = edited_file(entry).filter(|_| transcript::has_bare_lines(&entry.output))
        {
            let (name, content) = (quoted(name), entry.output.trim_matches('\n'));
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
    let is_row = command
        .split('#')
        .next()
        .is_some_and(|it| it.trim_end().contains("   "));
    let is_command = transcript::resembles_docker(command)
        && !command.ends_with(':')
        && !is_row
        && !transcript::is_framed(line);
    (is_command && !transcript::is_usage(&WrittenCall::of(command))).then_some(command)
}

/// Returns the heading of a list under a block whose commands only change the swarm. Its author has
/// left out a command.
fn stray_list(block: &DraftBlock) -> Option<ShownLine> {
    let only_changes = |it: &TranscriptEntry| {
        let verb = it.call.path.last();
        matches!(
            verb,
            Some(&("create" | "demote" | "deploy" | "promote" | "rm" | "scale" | "update"))
        )
    };
    let last = block
        .entries
        .last()
        .filter(|_| block.entries.iter().all(only_changes))?;
    let heading = last.output.lines().find(|it| facts::is_list(it))?;
    let own = &block.marks.block;
    (!own.ignores_output).then(|| ShownLine::new(own.line, ShownReason::StrayList, heading))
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
    let (mut is_quoted, is_file) = (false, block.is_file());
    block.text().lines().enumerate().find_map(|(index, line)| {
        // `docker swarm init` prints the command for the other machines.
        is_quoted |= line.trim_end().ends_with("command:");
        let before = block
            .entries
            .partition_point(|it| it.lines.start <= index)
            .checked_sub(1);
        let is_read = before
            .map(|it| &block.entries[it])
            .is_some_and(|it| it.lines.contains(&index) || prints_text(it));
        let is_indented = line.starts_with([' ', '\t']);
        let command = docker_command(line).filter(|_| !(is_read || (is_file && is_indented)))?;
        let is_printed = (is_quoted || is_indented) && WrittenCall::of(command).is_swarm("join");
        (!is_printed).then_some(command)
    })
}

/// Removes and returns the commands with placeholders that the text presents as syntax, and not as
/// a step.
fn leave_out_syntax(block: &mut DraftBlock, next: Option<&DraftBlock>) -> Vec<ShownLine> {
    if block.marks.line.is_some() || block.marks.block.is_exact {
        return Vec::new();
    }
    let is_template = |it: &TranscriptEntry| {
        !angle_placeholders(&it.text).is_empty() || bracketed(&it.text).next().is_some()
    };
    let says = |prose: &str, entry: &TranscriptEntry, words: &[&str]| {
        let text = format!(
            "{} {}",
            places::last_sentence(prose),
            entry.comment.to_lowercase()
        );
        words.iter().any(|word| {
            names(&text).any(|it| it == *word) || (!word.is_ascii() && text.contains(word))
        })
    };
    let (mut shown, mut kept) = (Vec::new(), Vec::new());
    let mut entries = std::mem::take(&mut block.entries).into_iter().peekable();
    while let Some(entry) = entries.next() {
        let following = entries.peek().map(|it| (it, ""));
        let example = following
            .or_else(|| next.and_then(|it| Some((it.entries.first()?, it.prose.as_str()))));
        let has_example = example.is_some_and(|(it, prose)| {
            it.call.path == entry.call.path
                && !is_template(it)
                && (says(prose, it, &["example", "e.g", "예시", "예를", "예:"])
                    || says(&block.prose, &entry, &["usage", "사용법"]))
        });
        let is_syntax = match entry.call.path[..] {
            // A page may show `docker swarm join` once for each machine.
            [] | ["swarm", "join"] => false,
            ["swarm", _] => has_example,
            _ => {
                has_example
                    || says(
                        &block.prose,
                        &entry,
                        &["syntax", "synopsis", "문법", "구문"],
                    )
            }
        };
        if is_syntax && is_template(&entry) {
            shown.push(ShownLine::new(
                block.marks.block.line,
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

/// Records which machine the page has logged in to when it creates or joins the swarm. If the page
/// builds its swarm with Docker in Docker, each container counts as a machine. A login with another
/// tool becomes `ssh`.
fn follow_logins(blocks: &mut [DraftBlock]) {
    let inner = |it: &TranscriptEntry| {
        it.call
            .nested_docker()
            .map(|(name, at)| (name.to_owned(), it.text[at..].to_owned()))
    };
    let is_nested = blocks
        .iter()
        .flat_map(DraftBlock::working)
        .filter_map(inner)
        .any(|(_, text)| WrittenCall::of(&text).creates_swarm());
    let mut login = None;
    let inferred = blocks.iter_mut().filter(|it| !it.marks.block.is_exact);
    for entry in inferred.flat_map(|it| &mut it.entries) {
        if entry.call.logs_in() && entry.call.remote.is_none() && entry.call.words.len() == 3 {
            entry.rewrite(format!("ssh {}", entry.call.word(2)));
        }
        let call = &entry.call;
        if let Some((name, text)) = inner(entry).filter(|_| is_nested) {
            entry.login = Some(name);
            entry.rewrite(text);
        } else if call.word(0) == "exit" || (call.has_word("ssh") && call.changes_machine()) {
            login.clone_from(&call.remote);
        } else if call.creates_swarm() || call.is_swarm("join") {
            entry.login = login.take().filter(|_| entry.host().is_none());
        }
    }
}

fn edited_file(entry: &TranscriptEntry) -> Option<&str> {
    let call = &entry.call;
    (transcript::is_editor(call.word(0)) && call.words.len() == 2).then(|| call.word(1))
}

/// Treats a block without commands as the output of the previous command. If that command opens an
/// editor, the block becomes the edited file instead, and the command is removed and returned.
fn attach(before: &mut DraftBlock, block: &mut DraftBlock) -> Option<ShownLine> {
    let last = before.entries.last_mut()?;
    if !block.entries.is_empty()
        || block.marks.is_skipped
        || transcript::has_bare_lines(&last.output)
    {
        return None;
    }
    let is_inferred = !block.marks.block.is_exact && !before.marks.block.is_exact;
    if let Some(name) = edited_file(last).filter(|_| is_inferred) {
        block
            .marks
            .block
            .file
            .get_or_insert_with(|| name.to_owned());
        let editor = before.entries.pop()?;
        return Some(ShownLine::new(
            before.marks.block.line,
            ShownReason::Editor,
            &editor.text,
        ));
    }
    if let Some(name) = files::printed_by(&last.call).filter(|_| files::is_stack_file(block.text()))
    {
        last.output.push_str(block.text());
        block.is_output = !block.is_file();
        if is_inferred && block.marks.commands.is_none() {
            block
                .marks
                .block
                .file
                .get_or_insert_with(|| name.to_owned());
        }
    } else if !block.is_file() {
        last.output.push_str(block.text());
        block.is_output = true;
    }
    None
}
