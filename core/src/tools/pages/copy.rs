//! Writes a copy of a page in which marks state all that a run has inferred or repaired.
//!
//! The copy has only comments more than the page, so its readers see the same text.

use std::ops::Range;

use super::draft::{self, DraftBlock};
use super::marks::{LineMarks, comment, value_word, word};
use super::placeholders::MarkedTexts;
use super::transcript::TranscriptEntry;
use super::{BlockRun, MarkdownPage, PageBlock, PageError, content, mistake};
use crate::base::collections::BTreeMap;

impl MarkdownPage {
    /// Returns `text`, from which this page was parsed, with the marks that repeat `runs` exactly.
    /// The IDs and tokens in them hold for the seed of that run.
    pub fn marked_copy(&self, text: &str, runs: &[BlockRun]) -> Result<String, PageError> {
        if self.is_exact {
            return Ok(text.to_owned());
        }
        let body = text.trim_start_matches('\u{feff}');
        let (_, drafts, has_cluster) =
            Self::read_with_drafts(body, Some(self.scenario.clone()), false)?;
        let newline = if body.contains("\r\n") { "\r\n" } else { "\n" };
        let line_start = |at: usize| body[..at].rfind('\n').map_or(0, |it| it + 1);

        // Front matter has many forms, and counts only at the top of a file. So the marks for the
        // whole page go before the first block.
        let first = drafts
            .iter()
            .find(|it| it.is_active() || !of_text(it).is_empty());
        let mut at = first.map_or_else(
            || content::front_matter_length(body),
            |it| line_start(it.outer_start),
        );
        let mut copy = text[..text.len() - body.len() + at].to_owned();
        let mut head = "<!-- swarmlab exact -->\n".to_owned();
        if !has_cluster {
            head = format!("{head}<!-- swarmlab cluster\n{}-->\n", self.scenario);
        }
        copy += &(head + "\n").replace('\n', newline);

        let mut played = self.blocks.iter().zip(runs);
        for draft in &drafts {
            let marks = match draft.is_active().then(|| played.next()).flatten() {
                Some((block, run)) => of_block(draft, block, run),
                None => of_text(draft),
            };
            if marks.is_empty() {
                continue;
            }
            let start = line_start(draft.start).max(at);
            copy += &body[at..start];
            let mut prefix = body[start..draft.start].to_owned();
            for mark in marks {
                copy.extend([&margin(&prefix, draft.is_fenced), &mark, newline]);
                // Only the first line of a list item has its bullet.
                prefix = prefix.replace(|it: char| it != '>' && it != '\t', " ");
            }
            copy += &prefix;
            at = draft.start;
        }
        copy += &body[at..];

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
}

/// Returns what has to stand before a comment, so that it is in the same list or quote as the block
/// after it.
fn margin(prefix: &str, is_fenced: bool) -> String {
    let mut margin = String::new();
    for letter in prefix.chars() {
        match letter {
            '\t' => margin += &" ".repeat(4 - margin.len() % 4),
            _ => margin.push(letter),
        }
    }
    let indent = margin.len() - margin.trim_end().len();
    margin.truncate(margin.len() - if is_fenced { 0 } else { indent.min(4) });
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
fn of_text(draft: &DraftBlock) -> Vec<String> {
    let word = if draft.is_output { "output" } else { "skip" };
    Vec::from_iter(
        (!draft.marks.is_skipped && !is_plain(draft)).then(|| comment(&[word.to_owned()])),
    )
}

fn of_block(draft: &DraftBlock, block: &PageBlock, run: &BlockRun) -> Vec<String> {
    let mut words = block.guessed_marks();
    let mut lines = Vec::new();
    if block.file.is_none() && !block.is_exact {
        let ranges = ranges(&draft.entries);
        if !is_plain(draft) {
            let range = |it: &Range<usize>| match it.len() {
                1 => it.end.to_string(),
                _ => format!("{}-{}", it.start + 1, it.end),
            };
            words.push(word(
                "commands",
                &ranges.iter().map(range).collect::<Vec<_>>().join(","),
            ));
        }
        let written = draft::exact_entries(draft, Some(&ranges));
        let commands = TypedLines {
            block,
            marked: &draft.marks.block.values,
            written: &written,
            run,
        };
        match commands.as_one_mark() {
            Some(more) => words.extend(more),
            None => lines = commands.as_line_marks(),
        }
    }
    let own = (!words.is_empty()).then(|| comment(&words));
    own.into_iter().chain(lines).collect()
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
    fn gives(&self, line: u32, values: &BTreeMap<String, String>, typed: &str) -> bool {
        let [own, marked] =
            [values, self.marked].map(|it| MarkedTexts::new(it.keys(), &self.block.text));
        let (written, mut rest, mut at) = (self.written(line), Some(typed), 0);
        for (range, key) in MarkedTexts::find(&[&own, &marked], written) {
            let value = values.get(key).or_else(|| self.marked.get(key));
            rest = rest.and_then(|it| {
                it.strip_prefix(&written[at..range.start])?
                    .strip_prefix(value?.as_str())
            });
            at = range.end;
        }
        rest == Some(&written[at..])
    }

    /// Returns the words of a mark for the whole block, if one is enough.
    fn as_one_mark(&self) -> Option<Vec<String>> {
        let (mut words, mut values) = (Vec::new(), BTreeMap::new());
        for (index, (marks, _)) in self.run.lines.iter().enumerate() {
            let is_usual = marks.added.is_empty()
                && marks.files.is_empty()
                && marks.approach.wait_ns.is_none()
                && (marks.approach.node.is_none() || (index == 0 && !self.block.is_placed()))
                && (!marks.fails || self.block.commands.len() == 1)
                && !self.block.contexts[index].is_repeat;
            if !is_usual {
                return None;
            }
            words.extend(marks.approach.node.iter().map(|it| word("on", it)));
            words.extend(marks.fails.then(|| "fails".to_owned()));
            values.extend(marks.values.clone());
        }
        let mut lines = self.run.lines.iter();
        let fits = lines.all(|(marks, typed)| {
            typed
                .as_ref()
                .is_some_and(|it| self.gives(marks.line, &values, it))
        });
        words.extend(values.iter().map(|(key, value)| value_word(key, value)));
        fits.then_some(words)
    }

    fn as_line_marks(&self) -> Vec<String> {
        let lines = &self.run.lines;
        let marks = lines.iter().filter_map(|(marks, typed)| {
            let mut marks = marks.clone();
            if let Some(typed) = typed
                .as_ref()
                .filter(|it| !self.gives(marks.line, &marks.values, it))
            {
                marks.values = self.replacement(marks.line, typed);
            }
            let is_repeated = lines.iter().filter(|(it, _)| it.line == marks.line).count() > 1;
            let is_needed = is_repeated || marks != LineMarks::of_line(marks.line);
            is_needed.then(|| comment(&marks.words()))
        });
        marks.collect()
    }

    /// Returns a value that turns the command in a line into `typed`. It replaces the words that
    /// differ, or else all.
    fn replacement(&self, line: u32, typed: &str) -> BTreeMap<String, String> {
        let written = self.written(line);
        let [old, new] = [written, typed].map(|it| it.split(' ').collect::<Vec<_>>());
        let most = old.len().min(new.len()) - 1;
        let front = old
            .iter()
            .zip(&new)
            .take_while(|(a, b)| a == b)
            .count()
            .min(most);
        let back = old
            .iter()
            .rev()
            .zip(new.iter().rev())
            .take_while(|(a, b)| a == b)
            .count()
            .min(most - front);
        let value = |front: usize, back: usize| {
            let [old, new] = [&old, &new].map(|it| it[front..it.len() - back].join(" "));
            BTreeMap::from([(format!("<{old}>"), new)])
        };
        let mut shorter = [(front, back), (0, back)]
            .into_iter()
            .map(|(front, back)| value(front, back));
        let found =
            shorter.find(|it| it.values().all(|it| !it.is_empty()) && self.gives(line, it, typed));
        found.unwrap_or_else(|| value(0, 0))
    }
}
