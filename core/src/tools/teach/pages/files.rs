//! The files that a page prints: their names, their later versions, and the commands that read
//! them.

use serde::{Deserialize, Serialize};

use super::call::{WrittenCall, names};
use super::draft::DraftBlock;
use super::printed::is_ellipsis;
use super::transcript::TranscriptEntry;
use super::{CommandContext, PageBlock, ShownLine, ShownReason};
use crate::base::collections::{BTreeMap, BTreeSet};

/// The size of the largest file that is extended, or carried to another machine. Each use keeps a
/// copy of the file.
const FILE_BYTES_MAX: usize = 16 << 10;
/// The maximum number of files that are carried to one command.
const FILE_COUNT_MAX: usize = 4;

/// A file that is written before a command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PageFile {
    /// The name of the file, as written in the command.
    pub name: String,
    /// The content of the file.
    pub text: String,
}

impl PageFile {
    pub(super) fn new(name: &str, text: &str) -> Self {
        Self {
            name: name.to_owned(),
            text: text.to_owned(),
        }
    }
}

/// A file of the page that a command reads, on whichever machine the command runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct CarriedFile {
    /// The file as the page has printed it last.
    pub file: PageFile,
    /// The checksums of its earlier versions. Any other content on the machine is the reader's, and
    /// stays. If this is absent, a mark asks for the file, and it replaces any content.
    pub earlier: Option<Vec<u32>>,
}

impl CarriedFile {
    /// Returns whether the file has to be written on a machine that has `present` under its name.
    pub(super) fn is_needed(&self, present: Option<&str>) -> bool {
        match (present, &self.earlier) {
            (Some(text), _) if text == self.file.text => false,
            (Some(text), Some(checksums)) => checksums.contains(&checksum(text)),
            _ => true,
        }
    }
}

/// Returns the FNV-1a hash of a text.
fn checksum(text: &str) -> u32 {
    text.bytes().fold(0x811c_9dc5, |sum, byte| {
        (sum ^ u32::from(byte)).wrapping_mul(0x0100_0193)
    })
}

fn top_level_key(line: &str) -> Option<&str> {
    let (key, _) = line.split_once(':')?;
    key.starts_with(char::is_alphabetic).then_some(key)
}

fn has_services(text: &str) -> bool {
    text.lines().any(|it| top_level_key(it) == Some("services"))
}

/// Returns whether a text begins as stack files usually do.
pub(super) fn begins_as_stack_file(text: &str) -> bool {
    text.starts_with("services:") || (text.starts_with("version:") && text.contains("\nservices:"))
}

/// Returns whether a text is a stack file, which may begin with comments or with another of its
/// keys.
pub(super) fn is_stack_file(text: &str) -> bool {
    let is_yaml = |line: &str| {
        line.trim().is_empty()
            || line.starts_with([' ', '#', '-'])
            || top_level_key(line).is_some_and(|it| !it.contains([' ', '@']))
    };
    begins_as_stack_file(text) || (has_services(text) && text.lines().all(is_yaml))
}

/// Returns the name of the file that a command only prints.
pub(super) fn printed_by(call: &WrittenCall) -> Option<&str> {
    (call.word(0) == "cat" && call.words.len() == 2).then(|| call.word(1))
}

/// Names each file block. The name comes from its first comment, from the prose before it, or from
/// the next command that reads a YAML file. The default is `compose.yml`, or `Dockerfile` for a
/// block in that language.
pub(super) fn assign_names(blocks: &mut [DraftBlock]) {
    let names_in_commands: Vec<String> = blocks
        .iter()
        .flat_map(|block| &block.entries)
        .filter_map(|entry| yaml_names(&entry.text).next())
        .map(str::to_owned)
        .collect();

    // Go backwards, so that the next command after a block is known.
    let mut read_next = "compose.yml".to_owned();
    for block in blocks.iter_mut().rev().filter(|it| !it.marks.is_skipped) {
        let is_inferred_file = block.infers_commands()
            && (block.is_file() || (block.entries.is_empty() && is_stack_file(block.text())));
        if is_inferred_file {
            let name = stated_name(block, &names_in_commands)
                .unwrap_or(&read_next)
                .to_owned();
            block.marks.block.file.get_or_insert(name);
        } else if block.is_active()
            && let Some(name) = yaml_names(block.text()).next()
        {
            name.clone_into(&mut read_next);
        }
    }
}

/// Returns the name that a file has by its language, its first comment or the prose before it. A
/// name in the comment counts only if a command uses it.
fn stated_name<'b>(block: &'b DraftBlock, names_in_commands: &[String]) -> Option<&'b str> {
    if block.language == "dockerfile" {
        return Some("Dockerfile");
    }

    let is_used = |name: &&str| names_in_commands.iter().any(|it| it == name);
    let comment = block.text().lines().next().filter(|it| it.starts_with('#'));
    comment
        .and_then(|comment| names(comment).find(is_used))
        .or_else(|| yaml_names(&block.prose).next_back())
}

fn yaml_names(text: &str) -> impl DoubleEndedIterator<Item = &str> {
    names(text).filter(
        |name| matches!(name.rsplit_once('.'), Some((stem, "yml" | "yaml")) if !stem.is_empty()),
    )
}

/// Returns whether a block is meant to be added to its file. The prose before the block counts only
/// if no mark names the file.
fn is_addition(draft: &DraftBlock) -> bool {
    let says_add = draft.prose.contains("추가")
        || names(&draft.prose.to_lowercase()).any(|it| matches!(it, "add" | "append"));
    draft.marks.is_addition || (says_add && draft.marks.block.is_file_guessed)
}

/// Decides what a second block for a file does: it extends the file, replaces it, or is an excerpt.
/// Returns the excerpts, which are only shown, because the stack would be lost if they replaced it.
pub(super) fn follow_versions(drafts: &mut [DraftBlock]) -> Vec<ShownLine> {
    let mut files: BTreeMap<String, String> = BTreeMap::new();
    let mut excerpts = Vec::new();
    for draft in drafts.iter_mut().filter(|it| it.is_active()) {
        let Some(name) = draft.marks.block.file.clone() else {
            continue;
        };

        let is_added = is_addition(draft);
        let block = &mut draft.marks.block;
        let earlier = files.get(&name);
        block.extended_file = earlier
            .filter(|file| is_added && file.len() <= FILE_BYTES_MAX)
            .and_then(|file| extended(file, &block.text));

        let text = block.extended_file.as_ref().unwrap_or(&block.text);
        let loses_services = !has_services(text) && earlier.is_some_and(|it| has_services(it));
        if block.is_file_guessed && loses_services {
            block.file = None;
            excerpts.push(ShownLine::new(block.line, ShownReason::Excerpt, &name));
        } else {
            files.insert(name, text.clone());
        }
    }
    excerpts
}

/// Inserts `addition` at the end of the file's `services`. Returns `None` if `addition` repeats a
/// top-level key, as a new version of the whole file does.
fn extended(file: &str, addition: &str) -> Option<String> {
    let keys: Vec<&str> = file.lines().filter_map(top_level_key).collect();
    let mut added_keys = addition.lines().filter_map(top_level_key);
    if added_keys.any(|key| keys.contains(&key)) {
        return None;
    }

    let mut lines = file.split_inclusive('\n');
    lines.find(|it| top_level_key(it) == Some("services"))?;
    let after_services: String = lines.skip_while(|it| top_level_key(it).is_none()).collect();
    Some(
        [
            file.strip_suffix(&after_services)?,
            addition,
            &after_services,
        ]
        .concat(),
    )
}

fn base_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

#[derive(Default)]
struct FileVersions {
    text: String,
    /// The checksums of the earlier versions.
    earlier: Vec<u32>,
    /// Whether a command may have changed, moved or copied the file since. The page then looks
    /// after it itself.
    is_handled: bool,
}

/// The files that a page has printed up to a command, by their names without a folder.
#[derive(Default)]
pub(super) struct PrintedFiles {
    so_far: BTreeMap<String, FileVersions>,
    /// The stack files that the page prints only after the last command that reads them.
    afterwards: BTreeMap<String, String>,
}

impl PrintedFiles {
    pub(super) fn new(drafts: &[DraftBlock]) -> Self {
        let mut files = Self::default();
        let mut read_later = BTreeSet::new();
        for draft in drafts.iter().rev().filter(|it| it.is_active()) {
            read_later.extend(draft.entries.iter().flat_map(|it| names(&it.text)));

            let text = draft.text();
            if let Some(name) = draft.marks.block.file.as_deref().map(base_name)
                && !read_later.contains(&name)
                && has_services(text)
                && text.len() <= FILE_BYTES_MAX
            {
                files.afterwards.insert(name.to_owned(), text.to_owned());
            }
        }
        files
    }

    pub(super) fn add_block(&mut self, block: &PageBlock) {
        if let Some(name) = &block.file {
            self.add(name, block.extended_file.as_ref().unwrap_or(&block.text));
        }
    }

    fn add(&mut self, name: &str, text: &str) {
        let versions = self.so_far.entry(base_name(name).to_owned()).or_default();
        let previous = std::mem::replace(&mut versions.text, text.to_owned());
        if !previous.is_empty() {
            versions.earlier.push(checksum(&previous));
        }
        versions.is_handled = false;
    }

    /// Returns the text that the page prints for a file that a command reads.
    pub(super) fn text<'f>(&'f self, name: &str, entry: &'f TranscriptEntry) -> Option<&'f str> {
        if let Some((printed_name, text)) = Self::printed_under(entry)
            && printed_name == name
        {
            return Some(text);
        }
        if let Some(versions) = self.so_far.get(base_name(name))
            && versions.text.len() <= FILE_BYTES_MAX
        {
            return Some(&versions.text);
        }
        self.afterwards.get(base_name(name)).map(String::as_str)
    }

    /// Returns the name and the text of the stack file that the page prints under `cat`.
    pub(super) fn printed_under(entry: &TranscriptEntry) -> Option<(&str, &str)> {
        let name = printed_by(&entry.call)?;
        let text = entry.output.trim_start_matches(['-', '\n']);
        is_stack_file(text).then_some((name, text))
    }

    /// Follows a command, and notes in its context which files of the page it reads.
    pub(super) fn follow(&mut self, entry: &TranscriptEntry, context: &mut CommandContext) {
        if let Some((name, text)) = Self::printed_under(entry) {
            context.file = Some(PageFile::new(name, text));
            if !text.lines().any(is_ellipsis) {
                self.add(name, text);
            }
        }

        let call = &entry.call;
        if only_reads_files(entry) {
            let words = call.words.iter().flat_map(|it| it.text.split(['=', ',']));
            for path in words.filter(|it| !it.contains(['~', '$', '<', '\\'])) {
                self.provide(path, context);
            }
        } else if call.word(0) != "ls" {
            for name in names(&entry.text) {
                if let Some(versions) = self.so_far.get_mut(name) {
                    versions.is_handled = true;
                }
            }
        }
    }

    /// Adds the file at `path` to the context of a command that reads it, if the page prints it.
    fn provide(&self, path: &str, context: &mut CommandContext) {
        let Some(versions) = self.so_far.get(base_name(path)) else {
            if let Some(text) = self.afterwards.get(base_name(path)) {
                context
                    .file
                    .get_or_insert_with(|| PageFile::new(path, text));
            }
            return;
        };
        if versions.is_handled || versions.text.len() > FILE_BYTES_MAX {
            return;
        }

        // A file that only `cat` has printed yields to the one in the page's folder, which may be
        // more complete.
        let is_only_under_cat = versions.earlier.is_empty() && context.file.is_some();
        if !is_only_under_cat && context.carried.len() < FILE_COUNT_MAX {
            context.carried.push(CarriedFile {
                file: PageFile::new(path, &versions.text),
                earlier: Some(versions.earlier.clone()),
            });
        }
    }
}

/// Returns whether a command reads files on its own machine, and writes none.
fn only_reads_files(entry: &TranscriptEntry) -> bool {
    let call = &entry.call;
    let reads = matches!(call.word(0), "cat" | "docker-compose")
        || matches!(call.path[..], ["stack" | "config" | "secret", _]);
    let redirects =
        entry.text.contains("<<") || call.words.iter().any(|it| it.text.starts_with('>'));
    reads && call.remote.is_none() && !redirects
}
