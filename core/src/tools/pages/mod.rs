//! Markdown pages that run: prose with commands, such as a day of a course.
//!
//! `swarmlab run PAGE.md` and the playground read a page with the same parser. A page is foreign text: its HTML is
//! left out, its images are not loaded, and links lead only to the web.
//!
//! `content` reads the Markdown, `marks` the comments for swarmlab, and `commands` a block of code. `guess` fills in
//! what the marks leave open, `choices` lists real values for a placeholder, and `play` runs a block.

mod choices;
mod commands;
mod content;
mod guess;
mod marks;
mod play;

use std::fmt;

use serde::Serialize;

pub use choices::{PlaceholderChoice, PlaceholderKind};
pub use commands::CommandPiece;
pub use content::{PageNode, PageTag};
pub use marks::PagePane;
pub use play::{BlockFailure, BlockRun, TypedCommand, has_failed};

use crate::base::collections::BTreeMap;
use crate::base::diagnostic::nearest;
use crate::run::console::course_beginning;
use crate::run::scenario::{NodeSetup, ParsedScenario};

const BYTES_MAX: usize = 256 << 10;
const COMMAND_COUNT_MAX: usize = 1_000;

/// A page with its cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct MarkdownPage {
    /// The `title` of its front matter, or its first heading; empty without both.
    pub title: String,
    /// The scenario on which it starts; empty if that is an example.
    pub scenario: String,
    /// The name of the bundled scenario on which it starts.
    pub example: Option<String>,
    /// When its first block may run.
    pub begins_ns: u64,
    /// What is shown.
    pub content: Vec<PageNode>,
    /// The blocks that do something, in order.
    pub blocks: Vec<PageBlock>,
    /// The number of other blocks of code, such as output.
    pub text_block_count: u32,
    /// The number of images and pieces of HTML that are left out.
    pub left_out_count: u32,
}

/// A block of commands, or the text of a file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PageBlock {
    /// Its line in the page.
    pub line: u32,
    /// As it is written.
    pub text: String,
    /// Its commands, without prompts and output. A file has none.
    pub commands: Vec<Vec<CommandPiece>>,
    /// The name of the file that it is.
    pub file: Option<String>,
    /// Its machine. Without one it runs where the console is.
    pub node: Option<String>,
    /// Whether that machine is taken from the text around it, and not from a mark.
    pub is_node_guessed: bool,
    /// Whether one of its commands is meant to fail.
    pub fails: bool,
    /// The time that passes after it.
    pub pause_ns: u64,
    /// What the page itself puts in for placeholders.
    pub values: BTreeMap<String, String>,
    /// The nodes and services to point out in the picture.
    pub highlight: Vec<String>,
    /// The panes of the playground that it needs.
    pub show: Vec<PagePane>,
    /// The text of its button.
    pub label: Option<String>,
}

/// A mistake in a page.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PageError {
    /// Its line, from 1 on.
    pub line: u32,
    /// What is wrong, and what would be right.
    pub message: String,
}

impl fmt::Display for PageError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.message)
    }
}

impl std::error::Error for PageError {}

fn mistake(line: u32, message: impl Into<String>) -> PageError {
    let message = message.into();
    PageError { line, message }
}

impl MarkdownPage {
    /// Reads a page. Any Markdown within the limits is one; only its marks can be wrong.
    pub fn parse(text: &str) -> Result<Self, PageError> {
        if text.len() > BYTES_MAX {
            let limit = BYTES_MAX >> 10;
            return Err(mistake(
                1,
                format!("the page is over the limit of {limit} KiB; split it"),
            ));
        }
        let (mut page, surroundings, cluster_line) =
            content::read(text.trim_start_matches('\u{feff}'))?;
        if page.example.is_some() && cluster_line.is_some() {
            return Err(mistake(
                cluster_line.unwrap_or(1),
                "a page starts on `cluster` or on `example`; remove one",
            ));
        }
        guess::file_names(&mut page.blocks, &surroundings);
        if page.example.is_some() {
            return Ok(page);
        }
        if cluster_line.is_none() {
            page.scenario = course_beginning();
        }
        let (scenario, _) = ParsedScenario::parse(&page.scenario).map_err(|why| {
            let why = why.render(&page.scenario, "cluster", false);
            mistake(
                cluster_line.unwrap_or(1),
                format!("the cluster has mistakes\n{}", why.trim_end()),
            )
        })?;
        for (block, around) in page.blocks.iter_mut().zip(&surroundings) {
            check_node(block, &scenario.nodes)?;
            guess::node(block, around, &scenario.nodes);
            if cluster_line.is_none() {
                guess::foreign_values(block, &scenario.nodes);
            }
        }
        Ok(page)
    }
}

fn check_node(block: &PageBlock, machines: &[NodeSetup]) -> Result<(), PageError> {
    let names = || machines.iter().map(|it| it.name.as_str());
    match &block.node {
        Some(node) if !names().any(|name| name == node) => {
            let near = nearest(node, names()).or_else(|| names().find(|it| it.ends_with(node)));
            let near = near.or_else(|| names().next()).unwrap_or_default();
            Err(mistake(
                block.line,
                format!("the cluster has no machine {node:?}; write one such as on={near}"),
            ))
        }
        _ => Ok(()),
    }
}
