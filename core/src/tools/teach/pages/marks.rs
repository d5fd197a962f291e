//! The marks of a page: comments such as `<!-- swarmlab on=worker1 fails -->`, which other
//! renderers do not show.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::{MarkdownPage, PageBlock};
use crate::base::collections::BTreeMap;
use crate::base::diagnostic::nearest;
use crate::base::time::{HOUR, SECOND, format_duration, parse_duration};
use crate::shell::{quoted, split};

/// The default pause after a block, which is about the time that a reader needs to get to the next
/// one.
const PAUSE_NS: u64 = 5 * SECOND;
/// The maximum number of files in the mark for a line.
const LINE_FILE_COUNT_MAX: usize = 8;

/// A part of the playground that is hidden until it is needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum PagePane {
    /// The list of services.
    Services,
    /// The clock and the chart.
    Timeline,
    /// The console and the files.
    Console,
}

/// The settings from the `<!-- swarmlab ... -->` comments before a code block.
pub(super) struct BlockMarks {
    pub(super) block: PageBlock,
    pub(super) is_skipped: bool,
    pub(super) has_pause: bool,
    /// Whether the block is added to its file instead of replacing it.
    pub(super) is_addition: bool,
    /// The lines of each command, counted from 0, if a mark lists them. The mark `output` lists
    /// none.
    pub(super) commands: Option<Vec<Range<usize>>>,
    /// The marks for single commands.
    pub(super) lines: Vec<LineMarks>,
    /// The line of the last `<!-- swarmlab ... -->` comment that sets something for the block.
    pub(super) line: Option<u32>,
}

impl Default for BlockMarks {
    fn default() -> Self {
        Self {
            block: PageBlock {
                pause_ns: PAUSE_NS,
                ..PageBlock::default()
            },
            is_skipped: false,
            has_pause: false,
            is_addition: false,
            commands: None,
            lines: Vec::new(),
            line: None,
        }
    }
}

/// What happens before a line is typed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct LineApproach {
    /// The time that passes, if it is not the usual one.
    pub(super) wait_ns: Option<u64>,
    /// The machine to go to.
    pub(super) node: Option<String>,
}

impl LineApproach {
    fn push_words(&self, words: &mut Vec<String>) {
        if let Some(wait_ns) = self.wait_ns {
            words.push(word("wait", &format_duration(wait_ns)));
        }
        if let Some(node) = &self.node {
            words.push(word("on", node));
        }
    }
}

/// A line that `before=` types, although the page does not show it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct AddedLine {
    pub(super) approach: LineApproach,
    pub(super) text: String,
}

/// A file that `file=` writes before a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct MarkedFile {
    pub(super) name: String,
    /// The content, unless the page prints it.
    pub(super) text: Option<String>,
}

/// A mark that begins with `line=N`. It says how the command in that line of the block is typed
/// once.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct LineMarks {
    pub(super) line: u32,
    pub(super) added: Vec<AddedLine>,
    /// What happens after the added lines, before the command itself.
    pub(super) approach: LineApproach,
    pub(super) files: Vec<MarkedFile>,
    /// The texts to replace, each in angle brackets, with their values. An empty value is for the
    /// reader to choose.
    pub(super) values: BTreeMap<String, String>,
    pub(super) fails: bool,
}

impl LineMarks {
    pub(super) fn of_line(line: u32) -> Self {
        Self {
            line,
            ..Self::default()
        }
    }

    pub(super) fn approaches(&self) -> impl Iterator<Item = &LineApproach> {
        self.added
            .iter()
            .map(|added| &added.approach)
            .chain([&self.approach])
    }

    /// Reads the `words` that follow `line=N`, where `line` is the N.
    fn read(line: &str, words: &[String]) -> Result<Self, String> {
        let line = line
            .parse()
            .map_err(|_| format!("{line:?} is no line of the block; write one such as line=1"))?;

        let mut marks = Self::of_line(line);
        // The key of a `replace=` that still lacks its `with=`.
        let mut replaced = None;
        for word in words {
            match word.split_once('=').unwrap_or((word, "")) {
                ("fails", "") => marks.fails = true,
                ("wait", time) => marks.approach.wait_ns = Some(duration(time)?),
                ("with", text) if let Some(key) = replaced.take() => {
                    marks.values.insert(key, unescaped(text));
                }
                (key, value) if is_placeholder(key) => {
                    marks.values.insert(key.to_owned(), value.to_owned());
                }
                ("text", text) if let Some(file) = marks.files.last_mut() => {
                    file.text = Some(unescaped(text));
                }
                ("on", node) if !node.is_empty() => marks.approach.node = Some(node.to_owned()),
                ("file", name) if !name.is_empty() && marks.files.len() < LINE_FILE_COUNT_MAX => {
                    marks.files.push(MarkedFile {
                        name: name.to_owned(),
                        text: None,
                    });
                }
                // The `wait=` and `on=` so far apply to the added line.
                ("before", line) if !line.is_empty() => marks.added.push(AddedLine {
                    approach: std::mem::take(&mut marks.approach),
                    text: unescaped(line),
                }),
                ("replace", text) if !text.is_empty() && replaced.is_none() => {
                    replaced = Some(format!("<{}>", unescaped(text)));
                }
                (key, _) => {
                    return Err(format!(
                        "{key:?} is no mark for a line in this form; there are on=NODE, wait=5s, \
                         before=COMMAND, fails, '<PLACEHOLDER>=VALUE', replace=TEXT with=TEXT, and \
                         up to {LINE_FILE_COUNT_MAX} times file=NAME with an optional text=TEXT"
                    ));
                }
            }
        }

        match replaced {
            Some(_) => Err("replace=TEXT lacks its new text; add with=TEXT".to_owned()),
            None => Ok(marks),
        }
    }

    /// Returns the words from which [`Self::read`] makes these marks again.
    pub(super) fn words(&self) -> Vec<String> {
        let mut words = vec![format!("line={}", self.line)];
        for added in &self.added {
            added.approach.push_words(&mut words);
            words.push(word("before", &escaped(&added.text)));
        }
        self.approach.push_words(&mut words);

        for file in &self.files {
            words.push(word("file", &file.name));
            if let Some(text) = &file.text {
                words.push(word("text", &escaped(text)));
            }
        }

        for (key, value) in &self.values {
            // A key is `<TEXT>`. Use `replace=TEXT with=VALUE` where `<TEXT>=VALUE` cannot be
            // parsed.
            let text = &key[1..key.len() - 1];
            let needs_long_form = text.contains(['=', '\n', '<']) || value.contains('\n');
            if needs_long_form {
                words.push(word("replace", &escaped(text)));
                words.push(word("with", &escaped(value)));
            } else {
                words.push(value_word(key, value));
            }
        }

        if self.fails {
            words.push("fails".to_owned());
        }
        words
    }
}

fn is_placeholder(key: &str) -> bool {
    key.starts_with('<') && key.ends_with('>')
}

/// Returns the key under which a mark gives a value to a text of a command. That is the text in
/// angle brackets.
pub(super) fn value_key(text: &str) -> String {
    if is_placeholder(text) {
        text.to_owned()
    } else {
        format!("<{text}>")
    }
}

/// Returns the word that gives a text of a command a value, such as `'<NODE>=worker1'`.
pub(super) fn value_word(text: &str, value: &str) -> String {
    quoted(&format!("{}={value}", value_key(text)))
}

pub(super) fn word(key: &str, value: &str) -> String {
    format!("{key}={}", quoted(value))
}

/// Returns the comment with these words. Empty quotes keep a word from ending the comment.
pub(super) fn comment(words: &[String]) -> String {
    let body = words
        .join(" ")
        .replace("-->", "--''>")
        .replace("--!>", "--''!>");
    format!("<!-- swarmlab {body} -->")
}

fn escaped(text: &str) -> String {
    text.replace('\\', "\\\\").replace('\n', "\\n")
}

/// Replaces `\n` by a line break, and `\\` by a backslash.
fn unescaped(text: &str) -> String {
    let parts: Vec<String> = text
        .split("\\\\")
        .map(|it| it.replace("\\n", "\n"))
        .collect();
    parts.join("\\")
}

/// Returns the text after the word `swarmlab` in an HTML comment, or `None` if the comment begins
/// otherwise.
pub(super) fn body(comment: &str) -> Option<&str> {
    let body = comment.trim_start().strip_prefix("swarmlab")?;
    body.starts_with(char::is_whitespace)
        .then(|| body.trim_start())
}

/// Rejects a mistyped `<!-- swarmlab ... -->` comment, such as `<!-- swarmlab: skip -->`, instead
/// of ignoring it.
pub(super) fn check_spelling(comment: &str) -> Result<(), String> {
    /// The name itself may be mistyped with a separator in it, as in `swarm-lab: skip`.
    const SEPARATOR_COUNT_MAX: usize = 3;

    let comment = comment.trim_start_matches(['-', ' ', '\n']);
    let separators = comment.match_indices([' ', ':', '-', '_', ',']);
    let is_mark = separators.take(SEPARATOR_COUNT_MAX).any(|(at, _)| {
        let resembles_swarmlab = nearest(&comment[..at], ["swarmlab"]).is_some();
        resembles_swarmlab && begins_with_setting(comment[at + 1..].trim_start())
    });

    if is_mark {
        return Err(
            "this comment looks like a mistyped mark; begin it with `<!-- swarmlab` and a space"
                .to_owned(),
        );
    }
    Ok(())
}

fn begins_with_setting(text: &str) -> bool {
    const KEYS: [&str; 11] = [
        "on=",
        "fails",
        "skip",
        "pause=",
        "highlight=",
        "file=",
        "label=",
        "show=",
        "example=",
        "begins=",
        "'<",
    ];

    cluster(text).is_some() || KEYS.iter().any(|key| text.starts_with(key))
}

/// Returns the scenario's YAML if `body` is the text of a `<!-- swarmlab cluster ... -->` comment.
pub(super) fn cluster(body: &str) -> Option<&str> {
    let (first, yaml) = body.split_once('\n')?;
    (first.trim() == "cluster").then_some(yaml)
}

impl BlockMarks {
    /// Reads the settings of a `<!-- swarmlab ... -->` comment other than `cluster`.
    /// The settings for the whole page go into `page`, and do not count as marks of the block.
    pub(super) fn read(
        &mut self,
        body: &str,
        line_in_page: u32,
        page: &mut MarkdownPage,
    ) -> Result<(), String> {
        // Put `swarmlab` first, because the shell's parser would take a leading `on=NODE` for a
        // variable assignment.
        let words =
            split(&format!("swarmlab {}", body.replace(['\r', '\n'], " "))).map_err(|why| {
                format!("this mark cannot be read: {why}; put values in single quotes")
            })?;

        for (index, word) in words.iter().enumerate().skip(1) {
            match word.split_once('=').unwrap_or((word, "")) {
                // All further words are about that line.
                ("line", line_in_block) => {
                    self.lines
                        .push(LineMarks::read(line_in_block, &words[index + 1..])?);
                    self.line = Some(line_in_page);
                    break;
                }
                ("exact", "") => page.is_exact = true,
                ("example", name) if !name.is_empty() => page.example = Some(name.to_owned()),
                ("begins", time) => page.begins_ns = duration(time)?,
                (key, value) => {
                    self.set(key, value)?;
                    self.line = Some(line_in_page);
                }
            }
        }
        Ok(())
    }

    /// Applies one `key=value` setting to the block. `value` is empty for a bare key such as
    /// `skip`.
    fn set(&mut self, key: &str, value: &str) -> Result<(), String> {
        let block = &mut self.block;
        let has_value = !value.is_empty();
        match key {
            "fails" if !has_value => block.fails = true,
            "skip" if !has_value => self.is_skipped = true,
            "output" if !has_value => self.commands = Some(Vec::new()),
            "ignore-output" if !has_value => block.ignores_output = true,

            "on" if has_value => block.node = Some(value.to_owned()),
            "file" if has_value => block.file = Some(value.to_owned()),
            "add-to" if has_value => {
                block.file = Some(value.to_owned());
                self.is_addition = true;
            }
            "label" if has_value => block.label = Some(value.to_owned()),
            "highlight" if has_value => block.highlight.extend(value.split(',').map(str::to_owned)),
            "commands" => self.commands = Some(line_ranges(value)?),
            "pause" => {
                block.pause_ns = duration(value)?;
                self.has_pause = true;
            }
            "show" => block.show = value.split(',').map(pane).collect::<Result<_, _>>()?,
            _ if has_value && is_placeholder(key) => {
                block.values.insert(key.to_owned(), value.to_owned());
            }

            _ => {
                return Err(format!(
                    "{key:?} is no mark in this form; there are on=NODE, fails, skip, pause=5s, \
                     highlight=NAME, file=NAME, add-to=NAME, commands=1,3-4, output, \
                     ignore-output, label=TEXT, show=PANE, '<PLACEHOLDER>=VALUE', line=N, exact, \
                     example=NAME, begins=5s, and cluster with a scenario in the lines below it"
                ));
            }
        }
        Ok(())
    }
}

fn duration(text: &str) -> Result<u64, String> {
    parse_duration(text)
        .ok()
        .filter(|&ns| ns <= HOUR)
        .ok_or_else(|| format!("{text:?} is not a duration of up to 1h; write 5s or 1m30s"))
}

/// Reads a list such as `1,3-4`.
fn line_ranges(text: &str) -> Result<Vec<Range<usize>>, String> {
    let mut ranges = Vec::new();
    let mut previous_end = 0;
    for part in text.split(',') {
        let Some(range) = line_range(part).filter(|range| range.start >= previous_end) else {
            return Err(format!(
                "{text:?} is no list of lines; give those of each command in their order, as in \
                 commands=1,3-4"
            ));
        };
        previous_end = range.end;
        ranges.push(range);
    }
    Ok(ranges)
}

/// Reads `3` or `3-4`, counted from 1, as a range that is counted from 0.
fn line_range(text: &str) -> Option<Range<usize>> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    let start = first.parse::<u32>().ok()?.checked_sub(1)? as usize;
    let end = last.parse::<u32>().ok()? as usize;
    (start < end).then_some(start..end)
}

fn pane(word: &str) -> Result<PagePane, String> {
    match word {
        "services" => Ok(PagePane::Services),
        "timeline" => Ok(PagePane::Timeline),
        "console" => Ok(PagePane::Console),
        _ => Err(format!(
            "{word:?} is no pane; there are services, timeline and console"
        )),
    }
}
