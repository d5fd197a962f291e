//! Classifies the code blocks of a page as commands, files or output.

use super::call::{WrittenCall, names};
use super::cluster::PageMachine;
use super::marks::BlockMarks;
use super::transcript::{self, FenceKind, TranscriptEntry};
use super::{COMMAND_COUNT_MAX, PageError, ShownLine, ShownReason, mistake, printed};
use crate::shell::quoted;

/// A code block that is being classified, with the prose and the `<!-- swarmlab ... -->` settings before it.
#[derive(Default)]
pub(super) struct DraftBlock {
    pub(super) marks: BlockMarks,
    /// The language after the opening fence, in lower case.
    pub(super) language: String,
    /// The text of the last paragraph, list item or heading since the previous code block. Empty if there is none.
    pub(super) prose: String,
    pub(super) entries: Vec<TranscriptEntry>,
}

impl DraftBlock {
    pub(super) fn text(&self) -> &str {
        &self.marks.block.text
    }

    pub(super) fn fence(&self) -> FenceKind {
        FenceKind::of(&self.language, self.marks.line.is_some())
    }

    /// Returns whether the block is a file, judging by its `file=` setting, its language or its first lines.
    pub(super) fn is_file(&self) -> bool {
        self.marks.block.file.is_some()
            || match self.language.as_str() {
                "yaml" | "yml" | "dockerfile" => true,
                "" => is_stack_file(self.text()),
                _ => false,
            }
    }

    /// Returns whether the block has commands or a file, and is not marked `skip`.
    pub(super) fn is_active(&self) -> bool {
        !self.marks.is_skipped && (self.marks.block.file.is_some() || !self.entries.is_empty())
    }

    /// Removes and returns each `docker-machine create` of a machine that the cluster has from the start.
    pub(super) fn leave_out_creation(&mut self, machines: &[PageMachine]) -> Vec<ShownLine> {
        let is_creation = |it: &mut TranscriptEntry| {
            it.call.word(1) == "create"
                && machines
                    .iter()
                    .any(|own| it.call.remote.as_ref() == Some(&own.name))
        };
        let removed = self.entries.extract_if(.., is_creation);
        removed
            .map(|it| ShownLine::new(self.marks.block.line, ShownReason::Machine, &it.text))
            .collect()
    }

    /// Returns the commands that are meant to succeed. Only they are evidence of the author's cluster.
    pub(super) fn working(&self) -> impl Iterator<Item = &TranscriptEntry> {
        self.entries
            .iter()
            .filter(|it| !self.marks.block.fails && printed::error(&it.output).is_none())
    }
}

pub(super) fn is_stack_file(text: &str) -> bool {
    text.starts_with("services:") || (text.starts_with("version:") && text.contains("\nservices:"))
}

/// Finds the commands and the files of all blocks. Returns the lines that look like commands and are only shown.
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
            let read = transcript::read(block.text(), block.fence(), has_root_prompts);
            shown.extend(
                read.shown
                    .iter()
                    .map(|(reason, text)| ShownLine::new(line, *reason, text)),
            );
            block.entries = read.entries;
        }
        count += block.entries.len() + usize::from(block.is_file());
        if count > COMMAND_COUNT_MAX {
            let why =
                format!("the page is over the limit of {COMMAND_COUNT_MAX} commands; split it");
            return Err(mistake(line, why));
        }
    }
    for index in 1..blocks.len() {
        if let [before, block] = &mut blocks[index - 1..=index] {
            shown.extend(attach(before, block));
        }
    }
    for entry in blocks.iter_mut().flat_map(|it| &mut it.entries) {
        if let Some(name) = edited_file(entry).filter(|_| transcript::has_bare_lines(&entry.output))
        {
            let (name, content) = (quoted(name), entry.output.trim_matches('\n'));
            entry.text = format!("cat > {name} <<'END_OF_FILE'\n{content}\nEND_OF_FILE");
            (entry.call, entry.output) = (WrittenCall::of(&entry.text), String::new());
        }
    }
    follow_logins(blocks);
    name_files(blocks);
    super::additions::extend_files(blocks);
    Ok(shown)
}

/// Records which machine the page has logged in to when it creates or joins the swarm. If the page builds its swarm
/// with Docker in Docker, each container counts as a machine.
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
        .any(|(_, text)| WrittenCall::of(&text).founds());
    let mut login = None;
    for entry in blocks.iter_mut().flat_map(|it| &mut it.entries) {
        let call = &entry.call;
        if let Some((name, text)) = inner(entry).filter(|_| is_nested) {
            (entry.login, entry.call, entry.text) = (Some(name), WrittenCall::of(&text), text);
        } else if call.word(0) == "exit" || (call.has_word("ssh") && call.changes_machine()) {
            login.clone_from(&call.remote);
        } else if call.founds() || call.is_swarm("join") {
            entry.login = login.take().filter(|_| entry.host().is_none());
        }
    }
}

fn edited_file(entry: &TranscriptEntry) -> Option<&str> {
    let call = &entry.call;
    (transcript::is_editor(call.word(0)) && call.words.len() == 2).then(|| call.word(1))
}

/// Treats a block without commands as the output of the previous command. If that command opens an editor, the block
/// becomes the edited file instead, and the command is removed and returned.
fn attach(before: &mut DraftBlock, block: &mut DraftBlock) -> Option<ShownLine> {
    let last = before.entries.last_mut()?;
    if !block.entries.is_empty()
        || block.marks.is_skipped
        || transcript::has_bare_lines(&last.output)
    {
        return None;
    }
    if let Some(name) = edited_file(last) {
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
    if !block.is_file() {
        last.output.push_str(block.text());
    }
    None
}

/// Names each file block. The name comes from the prose before the block, from its first comment, or from the next
/// command that reads a YAML file. The default is `compose.yml`, or `Dockerfile` for a block in that language.
fn name_files(blocks: &mut [DraftBlock]) {
    let is_yaml = |name: &&str| matches!(name.rsplit_once('.'), Some((stem, "yml" | "yaml")) if !stem.is_empty());
    let commands = blocks.iter().flat_map(|it| &it.entries);
    let read: Vec<String> = commands
        .filter_map(|it| names(&it.text).find(is_yaml))
        .map(str::to_owned)
        .collect();
    let mut next = "compose.yml".to_owned();
    for block in blocks.iter_mut().rev().filter(|it| !it.marks.is_skipped) {
        if block.is_file() || (block.entries.is_empty() && is_stack_file(block.text())) {
            let comment = block.text().lines().next().filter(|it| it.starts_with('#'));
            let own = || names(comment?).find(|name| read.iter().any(|it| it == name));
            let name = match block.language.as_str() {
                "dockerfile" => "Dockerfile",
                _ => names(&block.prose)
                    .rfind(is_yaml)
                    .or_else(own)
                    .unwrap_or(&next),
            };
            let name = name.to_owned();
            block.marks.block.file.get_or_insert(name);
        } else if let Some(name) = names(block.text())
            .find(is_yaml)
            .filter(|_| block.is_active())
        {
            name.clone_into(&mut next);
        }
    }
}
