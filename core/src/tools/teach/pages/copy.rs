//! Writes a copy of a page in which marks state all that a run has inferred or repaired.
//!
//! The copy has only comments more than the page, so its readers see the same text.

use std::ops::Range;

use super::content::PageDraft;
use super::draft::{self, DraftBlock};
use super::marks::{LineMarks, comment, value_word, word};
use super::placeholders::MarkedTexts;
use super::result::ReachedCommand;
use super::transcript::TranscriptEntry;
use super::{BlockRun, MarkdownPage, PageBlock, PageError, PageOrigin, content, mistake};
use crate::base::collections::BTreeMap;

/// The width of a tab in Markdown, which is also the indentation that makes a code block.
const TAB_WIDTH: usize = 4;

impl MarkdownPage {
    /// Returns `text`, from which this page was parsed, with the marks that repeat `runs` exactly.
    /// The IDs and tokens in them hold for the seed of that run.
    pub fn marked_copy(&self, text: &str, runs: &[BlockRun]) -> Result<String, PageError> {
        if self.is_exact {
            return Ok(text.to_owned());
        }

        let body = text.trim_start_matches('\u{feff}');
        let byte_order_mark = &text[..text.len() - body.len()];
        let parsed = Self::read(body, PageOrigin::Stored(&self.scenario))?;
        let copy = byte_order_mark.to_owned() + &self.insert_marks(body, &parsed, runs);

        let marked = Self::parse(&copy)
            .map_err(|why| mistake(1, format!("its copy would be invalid: {}", why.message)))?;
        if marked.content != self.content {
            return Err(mistake(
                1,
                "marks would change the layout of this page; put its blocks between fences",
            ));
        }
        Ok(copy)
    }

    /// Returns `body`, from which `parsed` was read, with the marks for the page and for each
    /// block.
    fn insert_marks(&self, body: &str, parsed: &PageDraft, runs: &[BlockRun]) -> String {
        let newline = if body.contains("\r\n") { "\r\n" } else { "\n" };
        let mut copied_up_to = position_of_page_marks(body, parsed);
        let mut copy = body[..copied_up_to].to_owned();
        copy += &self.marks_for_page(parsed).replace('\n', newline);

        // Only the active blocks, which have commands or a file, were played.
        let mut played = self.blocks.iter().zip(runs);
        for draft in &parsed.blocks {
            let marks = if draft.is_active()
                && let Some((block, run)) = played.next()
            {
                marks_for_block(draft, block, run)
            } else {
                Vec::from_iter(mark_for_shown_block(draft))
            };
            if marks.is_empty() {
                continue;
            }

            // Rewrite the block's first line up to its fence, with the marks above it.
            let start = line_start(body, draft.start).max(copied_up_to);
            copy += &body[copied_up_to..start];
            copy += &marks_before_block(&marks, &body[start..draft.start], draft, newline);
            copied_up_to = draft.start;
        }

        copy += &body[copied_up_to..];
        copy
    }

    /// Returns the mark `exact`, the cluster unless the page states it, and a blank line.
    fn marks_for_page(&self, parsed: &PageDraft) -> String {
        let mut marks = "<!-- swarmlab exact -->\n".to_owned();
        if parsed.cluster_line.is_none() && parsed.page.example.is_none() {
            marks = format!("{marks}<!-- swarmlab cluster\n{}-->\n", self.scenario);
        }
        marks + "\n"
    }
}

fn line_start(text: &str, at: usize) -> usize {
    text[..at].rfind('\n').map_or(0, |it| it + 1)
}

/// Returns the byte of `body` at which the marks for the whole page go. Front matter has many
/// forms, and counts only at the top of a file, so they go before the first block that they affect.
fn position_of_page_marks(body: &str, parsed: &PageDraft) -> usize {
    let first = parsed
        .blocks
        .iter()
        .find(|draft| draft.is_active() || mark_for_shown_block(draft).is_some());
    match first {
        Some(draft) => line_start(body, draft.outer_start),
        None => content::front_matter_length(body),
    }
}

/// Returns the text that replaces `prefix`, the bullets and indentation in the first line of a
/// block: a line for each mark, and then the block's own indentation.
fn marks_before_block(marks: &[String], prefix: &str, draft: &DraftBlock, newline: &str) -> String {
    let mut text = String::new();
    let mut prefix = prefix.to_owned();
    for mark in marks {
        text.push_str(&margin(&prefix, draft.is_fenced));
        text.push_str(mark);
        text.push_str(newline);
        // Only the first line of a list item has its bullet.
        prefix = prefix.replace(|it: char| it != '>' && it != '\t', " ");
    }
    text.push_str(&prefix);
    text
}

/// Returns what has to stand before a comment, so that it is in the same list or quote as the block
/// after it.
fn margin(prefix: &str, is_fenced: bool) -> String {
    let mut margin = String::new();
    for letter in prefix.chars() {
        match letter {
            '\t' => margin += &" ".repeat(TAB_WIDTH - margin.len() % TAB_WIDTH),
            _ => margin.push(letter),
        }
    }

    // With the indentation of a block without fences, the comment would be code too.
    if !is_fenced {
        let indent = margin.len() - margin.trim_end().len();
        margin.truncate(margin.len() - indent.min(TAB_WIDTH));
    }
    margin
}

fn ranges(entries: &[TranscriptEntry]) -> Vec<Range<usize>> {
    entries.iter().map(|it| it.lines.clone()).collect()
}

/// Returns whether an exact page finds the same commands in a block without being told their lines.
fn is_plain(draft: &DraftBlock) -> bool {
    let plain = draft::exact_entries(draft, None);
    draft.marks.commands.is_some()
        || (ranges(&plain) == ranges(&draft.entries) && draft::dropped_command(draft).is_none())
}

/// Returns the mark for a block that is only shown, if it needs one.
fn mark_for_shown_block(draft: &DraftBlock) -> Option<String> {
    if draft.marks.is_skipped || is_plain(draft) {
        return None;
    }
    let word = if draft.is_output { "output" } else { "skip" };
    Some(comment(&[word.to_owned()]))
}

/// Returns the marks that repeat the run of a block: one for the whole block, and one for each line
/// if that is not enough.
fn marks_for_block(draft: &DraftBlock, block: &PageBlock, run: &BlockRun) -> Vec<String> {
    let mut block_words = block.guessed_marks();
    let mut marks = Vec::new();

    if block.file.is_none() && !block.is_exact {
        let ranges = ranges(&draft.entries);
        if !is_plain(draft) {
            let line_numbers: Vec<String> = ranges.iter().map(format_lines).collect();
            block_words.push(word("commands", &line_numbers.join(",")));
        }

        let written = draft::exact_entries(draft, Some(&ranges));
        let commands = TypedLines {
            block,
            marked: &draft.marks.block.values,
            written: &written,
            run,
        };
        match commands.as_one_mark() {
            Some(words) => block_words.extend(words),
            None => marks = commands.as_line_marks(),
        }
    }

    if !block_words.is_empty() {
        marks.insert(0, comment(&block_words));
    }
    marks
}

/// Writes lines that are counted from 0 as `3` or `3-4`, counted from 1.
fn format_lines(lines: &Range<usize>) -> String {
    match lines.len() {
        1 => lines.end.to_string(),
        _ => format!("{}-{}", lines.start + 1, lines.end),
    }
}

/// The commands of a block as they are written, and as a run has typed them.
struct TypedLines<'b> {
    block: &'b PageBlock,
    /// The values that the author's own marks give.
    marked: &'b BTreeMap<String, String>,
    written: &'b [TranscriptEntry],
    run: &'b BlockRun,
}

impl TypedLines<'_> {
    fn written(&self, line: u32) -> &str {
        let entry = self.written.iter().find(|it| it.line() == line);
        entry.map_or("", |it| &it.text)
    }

    /// Returns whether `values` turn the command in a line into `typed`.
    fn reproduces(&self, line: u32, values: &BTreeMap<String, String>, typed: &str) -> bool {
        let new_texts = MarkedTexts::new(values.keys(), &self.block.text);
        let marked_texts = MarkedTexts::new(self.marked.keys(), &self.block.text);
        let written = self.written(line);

        // Strip the literal text and the value of each placeholder in turn from the typed line.
        let mut unmatched = typed;
        let mut position = 0;
        for (range, key) in MarkedTexts::find(&[&new_texts, &marked_texts], written) {
            if let Some(value) = values.get(key).or_else(|| self.marked.get(key))
                && let Some(after_literal) = unmatched.strip_prefix(&written[position..range.start])
                && let Some(after_value) = after_literal.strip_prefix(value.as_str())
            {
                unmatched = after_value;
                position = range.end;
            } else {
                return false;
            }
        }
        unmatched == &written[position..]
    }

    /// Returns whether a mark for the whole block can say what `marks` say of the command at
    /// `index`.
    fn fits_block_mark(&self, index: usize, marks: &LineMarks) -> bool {
        marks.added.is_empty()
            && marks.files.is_empty()
            && marks.approach.wait_ns.is_none()
            && (marks.approach.node.is_none() || (index == 0 && !self.block.has_chosen_machine()))
            && (!marks.fails || self.block.commands.len() == 1)
            && !self.block.contexts[index].is_repeat
    }

    /// Returns the words of a mark for the whole block, if one is enough.
    fn as_one_mark(&self) -> Option<Vec<String>> {
        let mut words = Vec::new();
        let mut values = BTreeMap::new();
        for (index, ReachedCommand { marks, .. }) in self.run.reached.iter().enumerate() {
            if !self.fits_block_mark(index, marks) {
                return None;
            }
            if let Some(node) = &marks.approach.node {
                words.push(word("on", node));
            }
            if marks.fails {
                words.push("fails".to_owned());
            }
            values.extend(marks.values.clone());
        }

        // The one set of values has to give every line that was typed.
        for command in &self.run.reached {
            let typed = command.typed_line.as_ref()?;
            if !self.reproduces(command.marks.line, &values, typed) {
                return None;
            }
        }

        words.extend(values.iter().map(|(key, value)| value_word(key, value)));
        Some(words)
    }

    /// Returns a `line=` mark for each command that is repeated, or not simply typed as written.
    fn as_line_marks(&self) -> Vec<String> {
        let reached = &self.run.reached;
        let mut comments = Vec::new();
        for command in reached {
            let mut marks = command.marks.clone();
            let line = marks.line;
            if let Some(typed) = &command.typed_line
                && !self.reproduces(line, &marks.values, typed)
            {
                marks.values = self.replacement(line, typed);
            }

            let is_repeated = reached.iter().filter(|it| it.marks.line == line).count() > 1;
            if is_repeated || marks != LineMarks::of_line(line) {
                comments.push(comment(&marks.words()));
            }
        }
        comments
    }

    /// Returns a value that turns the command in a line into `typed`. It replaces the words that
    /// differ, or else all.
    fn replacement(&self, line: u32, typed: &str) -> BTreeMap<String, String> {
        let old: Vec<&str> = self.written(line).split(' ').collect();
        let new: Vec<&str> = typed.split(' ').collect();

        // Keep the equal words at both ends, but leave at least one word to replace.
        let kept_max = old.len().min(new.len()) - 1;
        let kept_front = common_prefix_length(old.iter(), new.iter()).min(kept_max);
        let kept_back =
            common_prefix_length(old.iter().rev(), new.iter().rev()).min(kept_max - kept_front);

        let replace_between = |front: usize, back: usize| {
            let old_text = old[front..old.len() - back].join(" ");
            let new_text = new[front..new.len() - back].join(" ");
            BTreeMap::from([(format!("<{old_text}>"), new_text)])
        };
        for front in [kept_front, 0] {
            let values = replace_between(front, kept_back);
            if values.values().all(|it| !it.is_empty()) && self.reproduces(line, &values, typed) {
                return values;
            }
        }
        replace_between(0, 0)
    }
}

fn common_prefix_length<I: Iterator<Item: PartialEq>>(first: I, second: I) -> usize {
    first.zip(second).take_while(|(a, b)| a == b).count()
}
