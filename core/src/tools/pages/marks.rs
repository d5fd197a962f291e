//! The marks of a page: comments such as `<!-- swarmlab on=worker1 fails -->`, which other renderers do not show.

use serde::{Deserialize, Serialize};

use super::{MarkdownPage, PageBlock};
use crate::base::diagnostic::nearest;
use crate::base::time::{HOUR, SECOND, parse_duration};
use crate::shell::split;

/// The default pause after a block, which is about the time that a reader needs to get to the next one.
const PAUSE_NS: u64 = 5 * SECOND;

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
            line: None,
        }
    }
}

/// Returns the text after the word `swarmlab` in an HTML comment, or `None` if the comment begins otherwise.
pub(super) fn body(comment: &str) -> Option<&str> {
    let rest = comment.trim_start().strip_prefix("swarmlab")?;
    rest.starts_with(char::is_whitespace)
        .then(|| rest.trim_start())
}

/// Rejects a mistyped `<!-- swarmlab ... -->` comment, such as `<!-- swarmlab: skip -->`, instead of ignoring it.
pub(super) fn check_spelling(comment: &str) -> Result<(), String> {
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
    let comment = comment.trim_start_matches(['-', ' ', '\n']);
    let is_mark = comment
        .match_indices([' ', ':', '-', '_', ','])
        .take(3)
        .any(|(at, _)| {
            let rest = comment[at + 1..].trim_start();
            nearest(&comment[..at], ["swarmlab"]).is_some()
                && (cluster(rest).is_some() || KEYS.iter().any(|it| rest.starts_with(it)))
        });
    if is_mark {
        return Err(
            "this comment looks like a mistyped mark; begin it with `<!-- swarmlab` and a space"
                .to_owned(),
        );
    }
    Ok(())
}

/// Returns the scenario's YAML if `body` is the text of a `<!-- swarmlab cluster ... -->` comment.
pub(super) fn cluster(body: &str) -> Option<&str> {
    let (first, rest) = body.split_once('\n')?;
    (first.trim() == "cluster").then_some(rest)
}

impl BlockMarks {
    /// Reads the settings of a `<!-- swarmlab ... -->` comment other than `cluster`.
    pub(super) fn read(
        &mut self,
        body: &str,
        line: u32,
        page: &mut MarkdownPage,
    ) -> Result<(), String> {
        // Put `swarmlab` first, because the shell's parser would take a leading `on=NODE` for a variable assignment.
        let words =
            split(&format!("swarmlab {}", body.replace(['\r', '\n'], " "))).map_err(|why| {
                format!("this mark cannot be read: {why}; put values in single quotes")
            })?;
        for word in words.iter().skip(1) {
            match word.split_once('=').unwrap_or((word, "")) {
                ("example", name) if !name.is_empty() => page.example = Some(name.to_owned()),
                ("begins", time) => page.begins_ns = duration(time)?,
                (key, value) => {
                    self.set(key, value)?;
                    self.line = Some(line);
                }
            }
        }
        Ok(())
    }

    fn set(&mut self, key: &str, value: &str) -> Result<(), String> {
        let block = &mut self.block;
        match (key, value.is_empty()) {
            ("fails", true) => block.fails = true,
            ("skip", true) => self.is_skipped = true,
            ("on", false) => block.node = Some(value.to_owned()),
            ("file", false) => block.file = Some(value.to_owned()),
            ("label", false) => block.label = Some(value.to_owned()),
            ("pause", _) => block.pause_ns = duration(value)?,
            ("highlight", false) => block.highlight.extend(value.split(',').map(str::to_owned)),
            ("show", _) => block.show = value.split(',').map(pane).collect::<Result<_, _>>()?,
            (_, false) if key.starts_with('<') && key.ends_with('>') => {
                block.values.insert(key.to_owned(), value.to_owned());
            }
            _ => {
                return Err(format!(
                    "{key:?} is no mark in this form; there are on=NODE, fails, skip, pause=5s, highlight=NAME, \
                     file=NAME, label=TEXT, show=PANE, '<PLACEHOLDER>=VALUE', example=NAME, begins=5s, and cluster \
                     with a scenario in the lines below it"
                ));
            }
        }
        Ok(())
    }
}

fn duration(text: &str) -> Result<u64, String> {
    let found = parse_duration(text).ok().filter(|&ns| ns <= HOUR);
    found.ok_or_else(|| format!("{text:?} is not a duration of up to 1h; write 5s or 1m30s"))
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
