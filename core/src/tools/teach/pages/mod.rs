//! Markdown pages that run: prose with commands, such as a day of a course.
//!
//! `swarmlab run PAGE.md` and the playground read a page with the same parser. A page is untrusted
//! text: its HTML is left out, its images are not loaded, and links lead only to the web.
//!
//! Reading a page needs no simulation. `content` reads the Markdown, and `marks` the
//! `<!-- swarmlab ... -->` comments. `draft` classifies the code blocks, and `transcript` splits a
//! block into commands and output, which `call` and `printed` parse. `cluster` infers the machines.
//! `context` then gives each command its machine (`places`), its `placeholders`, `tokens`, `files`
//! and `waits`. In an `exact` block, these come from marks.
//!
//! Running a page needs a console. `step` decides where and with which values (`choices`) a command
//! is typed, `compare` checks the `facts` in its output against the page, and `repairs` lists the
//! steps that a page leaves out. Both the playground and `play` use these. From the result of
//! `play`, `suggest` finds the repairs that help, and `copy` writes an exact page. `fallback` plays
//! a page that fails as earlier releases did.

mod call;
mod choices;
mod cluster;
mod compare;
mod content;
mod context;
mod copy;
mod draft;
mod earlier;
mod exact;
mod facts;
mod fallback;
mod files;
mod marks;
mod members;
mod placeholders;
mod places;
mod play;
mod printed;
mod repairs;
mod result;
mod step;
mod suggest;
mod tokens;
mod transcript;
mod waits;

use std::fmt;

use serde::{Deserialize, Serialize};

pub(crate) use choices::PlaceholderChoice;
pub use choices::PlaceholderKind;
pub(crate) use content::PageNode;
pub(crate) use context::{CommandContext, PageShell};
pub use fallback::PlayedPage;
pub(crate) use files::{CarriedFile, PageFile};
pub(crate) use marks::PagePane;
pub(crate) use placeholders::{CommandPiece, PlaceholderTarget};
pub(crate) use places::PagePlace;
pub use repairs::{PageRepair, PageRepairKind};
pub(crate) use result::TypedCommand;
pub use result::{BlockFailure, BlockRun, has_failed};
pub(crate) use step::PageStep;

use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _};
use crate::base::diagnostic::nearest;
use crate::run::console::course_beginning;
use crate::run::mask::KnownValues;
use crate::run::scenario::NodeTerm;
use crate::run::scenario::ParsedScenario;
use crate::state::message::{Message, page};
use crate::state::model::NodeRole;
use cluster::{ClusterRules, PageMachine};
use content::PageDraft;
use tokens::PrintedTokens;

const BYTES_MAX: usize = 256 << 10;
const COMMAND_COUNT_MAX: usize = 1_000;
/// The maximum number of unfilled placeholders, such as `<NODE>`, in a command. Each costs a lookup
/// in the cluster.
const PLACEHOLDER_COUNT_MAX: usize = 100;

/// A parsed Markdown page, with the cluster on which its commands run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct MarkdownPage {
    /// The `title` in the page's front matter, or else its first heading; empty if it has neither.
    pub title: String,
    /// The scenario on which the page starts, as YAML; empty if `example` is set.
    pub scenario: String,
    /// The name of the bundled scenario on which the page starts.
    pub example: Option<String>,
    /// The simulated time at which the first block may run.
    pub begins_ns: u64,
    /// The elements to display.
    pub content: Vec<PageNode>,
    /// The blocks that have commands or a file, in order.
    pub blocks: Vec<PageBlock>,
    /// The number of code blocks that are only displayed, such as output, and are therefore not in
    /// `blocks`.
    pub text_block_count: u32,
    /// The number of images and pieces of HTML that are left out.
    pub left_out_count: u32,
    /// Whether the scenario was inferred from the page's prompts, commands and output.
    pub is_cluster_inferred: bool,
    /// The lines that look like commands, but are not run.
    pub shown: Vec<ShownLine>,
    /// Whether the page has the mark `exact`, so that nothing is inferred for its blocks.
    pub is_exact: bool,
    /// The note that the page has the machines or the timing of an earlier release, if it does.
    pub fallback: Option<Message>,
}

/// A line in a block of code that is not run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ShownLine {
    /// The line of the page at which the block begins.
    pub line: u32,
    /// Why the line is not run.
    pub reason: ShownReason,
    /// The first two words of the line, up to any `=`. The rest is dropped, because secret values
    /// can be masked only in commands that run.
    pub beginning: String,
    /// The warning, if a reader would carry out what is left out here.
    pub warning: Option<Message>,
}

impl ShownLine {
    fn new(line: u32, reason: ShownReason, text: &str) -> Self {
        let before_value = text.split('=').next().unwrap_or_default();
        let beginning = before_value
            .split_whitespace()
            .filter(|word| !["#", "sudo"].contains(word))
            .take(2)
            .collect::<Vec<_>>()
            .join(" ");

        let warning = match reason {
            ShownReason::NotSimulated => Some(page::block_dropped(&beginning)),
            ShownReason::Dropped => Some(page::command_dropped(&beginning)),
            ShownReason::Excerpt => Some(page::excerpt_dropped(&beginning)),
            _ => None,
        };

        Self {
            line,
            reason,
            beginning,
            warning,
        }
    }
}

/// Why a line is not run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ShownReason {
    /// The line shows the syntax of a command.
    Usage,
    /// The line is a docker command in a comment.
    Comment,
    /// The line begins the output of a command, in a block without prompts.
    Output,
    /// The line opens an editor. The next block is saved as the edited file instead.
    Editor,
    /// The line creates a machine that the cluster has from the start.
    Machine,
    /// The line installs a Docker tool that every simulated machine has.
    Installation,
    /// The block is not declared as a script, and needs a program that is not simulated.
    NotSimulated,
    /// The line is a part of a drawing.
    Drawing,
    /// The line is a docker command in a block of another language, among output, in prose or in
    /// HTML.
    Dropped,
    /// The block is only a part of a stack file that the page has printed before. The line is the
    /// name of that file.
    Excerpt,
    /// The line is the heading of one of docker's lists, under commands that print no such list.
    StrayList,
}

impl fmt::Display for ShownLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(warning) = &self.warning {
            return warning.fmt(f);
        }

        let why = match self.reason {
            ShownReason::Usage => "it is a usage line",
            ShownReason::Comment => "it is a comment",
            ShownReason::Output => "it looks like output",
            ShownReason::Editor => "the next block is saved as its file",
            ShownReason::Machine => "the machine exists from the start",
            ShownReason::Installation => "the program is installed already",
            ShownReason::Drawing => "it is a part of a drawing",
            ShownReason::StrayList => {
                return write!(
                    f,
                    "the list `{} ...` is not compared with the run, because no command of the \
                     block prints it",
                    self.beginning
                );
            }
            ShownReason::NotSimulated | ShownReason::Dropped | ShownReason::Excerpt => {
                "it is only shown"
            }
        };
        write!(f, "`{} ...` is not run, because {why}", self.beginning)
    }
}

/// A block of commands, or the text of a file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is an independent fact about the block"
)]
pub struct PageBlock {
    /// The line of the page at which the block begins.
    pub line: u32,
    /// The text of the block, as written.
    pub text: String,
    /// The commands, without prompts and output. Empty for a file.
    pub commands: Vec<Vec<CommandPiece>>,
    /// The file name, if the block is a file.
    pub file: Option<String>,
    /// The machine on which the block runs. By default, that is the console's current machine.
    pub node: Option<String>,
    /// Whether `node` was inferred from the page instead of set by a `<!-- swarmlab ... -->`
    /// comment.
    pub is_node_guessed: bool,
    /// Whether one of the block's commands is meant to fail.
    pub fails: bool,
    /// The simulated time that passes after the block.
    pub pause_ns: u64,
    /// The values that `<!-- swarmlab ... -->` comments give to the block's placeholders.
    pub values: BTreeMap<String, String>,
    /// The nodes and services to highlight in the playground's picture of the swarm.
    pub highlight: Vec<String>,
    /// The panes of the playground that the block needs.
    pub show: Vec<PagePane>,
    /// The text of the button that runs the block.
    pub label: Option<String>,
    /// What the page says about each command of the block.
    pub contexts: Vec<CommandContext>,
    /// Whether `file` was inferred from the page instead of set by a `<!-- swarmlab ... -->`
    /// comment.
    pub is_file_guessed: bool,
    /// The index of the block in version 0.3, if [`MarkdownPage::parse_stored`] has read a page of
    /// that version.
    pub earlier_index: Option<u32>,
    /// The whole resulting file, if the page says to add this block to a file that it has shown
    /// before.
    pub extended_file: Option<String>,
    /// Whether the block runs only as its marks say: its page has the mark `exact`, or it has a
    /// mark `line=N`.
    #[serde(default)]
    pub is_exact: bool,
    /// Whether `pause_ns` is a wait that the text after the block states.
    #[serde(default)]
    pub is_pause_guessed: bool,
    /// Whether a mark says not to compare the output that the page prints.
    #[serde(default)]
    pub ignores_output: bool,
    /// The values that placeholders have had in earlier commands of the page. The caller collects
    /// them from `PageStep::remembered`.
    #[serde(default)]
    pub earlier_values: BTreeMap<String, String>,
    /// Whether no command waits for the output that the page prints, as in version 0.4.
    #[serde(default)]
    pub has_earlier_timing: bool,
}

impl PageBlock {
    /// Returns the command at `index` with its placeholders.
    fn written(&self, index: usize) -> String {
        let pieces = self.commands.get(index).into_iter().flatten();
        pieces.map(|it| it.text.as_str()).collect()
    }

    /// Returns whether a mark or the reader has chosen the machine of the block.
    fn has_chosen_machine(&self) -> bool {
        self.node.is_some() && !self.is_node_guessed
    }

    /// Returns the value that a mark or the reader has given to a placeholder of the command at
    /// `index`.
    fn value(&self, index: usize, placeholder: &str) -> Option<&String> {
        let keys = [placeholder.to_owned(), format!("<{placeholder}>")];
        let line_values = self.contexts.get(index).map(|context| &context.values);
        line_values
            .into_iter()
            .chain([&self.values])
            .flat_map(|values| keys.iter().filter_map(|key| values.get(key)))
            .find(|value| !value.is_empty())
    }

    /// Returns the keys of the marks that give a value to a text which no command of the block has.
    pub fn unused_marks(&self) -> Vec<&str> {
        let used_keys: BTreeSet<String> = self
            .commands
            .iter()
            .flatten()
            .filter(|piece| piece.placeholder.is_some())
            .flat_map(|piece| [piece.text.clone(), format!("<{}>", piece.text)])
            .collect_tree();

        self.contexts
            .iter()
            .flat_map(|context| context.values.keys())
            .chain(self.values.keys())
            .filter(|key| !used_keys.contains(*key))
            .map(String::as_str)
            .collect()
    }
}

/// A mistake in a page.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PageError {
    /// The line of the mistake, counted from 1.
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

/// Whether a page is read for the first time, or again after it was stored.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PageOrigin<'s> {
    New,
    /// The page was stored with this scenario.
    Stored(&'s str),
    /// Version 0.3 has stored the page.
    StoredWithoutScenario,
}

impl MarkdownPage {
    /// Parses a page. Any Markdown is accepted unless it exceeds a limit or has an invalid
    /// `<!-- swarmlab -->` comment.
    pub fn parse(text: &str) -> Result<Self, PageError> {
        Ok(Self::read(text, PageOrigin::New)?.page)
    }

    /// Parses a page with the scenario that was stored with it, so that a reader's saved commands
    /// run on the same cluster again. Version 0.3 stored no scenario, so its pages that declare
    /// none get the default cluster.
    pub fn parse_stored(text: &str, scenario: Option<&str>) -> Result<Self, PageError> {
        let origin = match scenario {
            Some(scenario) => PageOrigin::Stored(scenario),
            None => PageOrigin::StoredWithoutScenario,
        };
        Ok(Self::read(text, origin)?.page)
    }

    /// Keeps the paths and the words of the shell in the page's commands from being masked. A
    /// sample password may consist of such words, and the page shows them to everybody.
    pub fn show_in(&self, values: &mut KnownValues) {
        const KEYWORDS: [&str; 10] = [
            "case", "do", "done", "elif", "else", "esac", "for", "then", "until", "while",
        ];

        let is_separator = |letter: char| !letter.is_alphanumeric() && !"/._-~".contains(letter);
        let is_shell_word =
            |word: &str| KEYWORDS.contains(&word) || crate::shell::find(word).is_some();
        let public_words: BTreeSet<&str> = self
            .blocks
            .iter()
            .flat_map(|block| block.commands.iter().flatten())
            .flat_map(|piece| piece.text.split(is_separator))
            .filter(|word| is_path(word) || is_shell_word(word))
            .collect_tree();

        for word in public_words {
            values.keep(word);
        }
    }

    /// Parses the Markdown, classifies its code blocks, chooses the cluster, and validates the
    /// marks.
    fn read(text: &str, origin: PageOrigin<'_>) -> Result<PageDraft, PageError> {
        if text.len() > BYTES_MAX {
            let limit_kib = BYTES_MAX >> 10;
            let why = format!("the page is over the limit of {limit_kib} KiB; split it");
            return Err(mistake(1, why));
        }

        // A stored page has been accepted once, so mistyped marks must not reject it now.
        let is_stored = origin != PageOrigin::New;
        let mut draft = content::read(text.trim_start_matches('\u{feff}'), is_stored)?;
        if draft.page.example.is_some()
            && let Some(line) = draft.cluster_line
        {
            let why = "a page starts on `cluster` or on `example`; remove one";
            return Err(mistake(line, why));
        }

        if origin == PageOrigin::StoredWithoutScenario {
            // Give each block the index that it had in version 0.3.
            earlier::number(&mut draft.blocks);
        }
        let lines_not_run = draft::read(&mut draft.blocks)?;
        draft.page.shown.extend(lines_not_run);

        let mut machines = choose_cluster(&mut draft, text, origin)?;
        finish_blocks(&mut draft, text, &mut machines)?;

        check_blocks(&draft.page, &machines, origin)?;
        Ok(draft)
    }
}

/// Returns whether a word is a path such as `/etc`, `./app` or `~/app`.
fn is_path(word: &str) -> bool {
    word.trim_start_matches(['.', '~'])
        .strip_prefix('/')
        .is_some_and(|path| !path.is_empty() && !path.starts_with('/'))
}

/// Sets the scenario of a page unless a mark gives it, and returns its machines. Returns none for a
/// page that starts on an example.
fn choose_cluster(
    draft: &mut PageDraft,
    text: &str,
    origin: PageOrigin<'_>,
) -> Result<Vec<PageMachine>, PageError> {
    let page = &mut draft.page;
    if page.example.is_some() {
        return Ok(Vec::new());
    }

    if draft.cluster_line.is_none() {
        page.scenario = match origin {
            PageOrigin::Stored(scenario) => scenario.to_owned(),
            PageOrigin::New if !page.is_exact => {
                cluster::infer(&draft.blocks, text, ClusterRules::All)
                    .unwrap_or_else(course_beginning)
            }
            PageOrigin::New | PageOrigin::StoredWithoutScenario => course_beginning(),
        };
        page.is_cluster_inferred = page.scenario != course_beginning();
    }
    machines_of(&page.scenario, draft.cluster_line.unwrap_or(1))
}

/// Checks the machines that the blocks are marked with, and the placeholders of a new page.
fn check_blocks(
    page: &MarkdownPage,
    machines: &[PageMachine],
    origin: PageOrigin<'_>,
) -> Result<(), PageError> {
    for block in &page.blocks {
        // The machines of an example are not known here.
        if page.example.is_none() {
            check_node(block, machines)?;
        }
        if origin == PageOrigin::New {
            check_placeholder_count(block)?;
            check_placeholder_spelling(block)?;
        }
    }
    Ok(())
}

/// Turns the classified code blocks into the blocks of the page, now that its machines are known.
/// Also gives those machines the public addresses that the text states.
fn finish_blocks(
    draft: &mut PageDraft,
    text: &str,
    machines: &mut [PageMachine],
) -> Result<(), PageError> {
    let PageDraft {
        page,
        blocks,
        cluster_line,
    } = draft;

    // `docker-machine create` is only shown for a machine that exists from the start. That can
    // leave a block without commands, so the blocks are numbered afterwards.
    for block in blocks.iter_mut() {
        page.shown.extend(block.leave_out_creation(machines));
    }
    if !page.is_exact {
        waits::apply_stated_pauses(blocks);
    }
    content::number_blocks(&mut page.content, blocks);

    // Only a limited number of machines are looked for in the text.
    let machine_count = machines.len().min(cluster::MACHINE_COUNT_MAX);
    let machines = &mut machines[..machine_count];
    cluster::read_public_addresses(machines, text);

    // An inferred machine that the text names has to join. One with a generated name need not.
    let expected_to_join: Vec<String> = machines
        .iter()
        .filter(|machine| {
            page.is_cluster_inferred && machine.is_outside && text.contains(&machine.name)
        })
        .map(|machine| machine.name.clone())
        .collect();

    let declares_cluster = cluster_line.is_some();
    let tokens = PrintedTokens::new(blocks, declares_cluster);
    page.blocks = context::read_blocks(blocks, machines, &expected_to_join, tokens)?;
    page.text_block_count = u32::try_from(blocks.len() - page.blocks.len()).unwrap_or(u32::MAX);
    Ok(())
}

/// Returns the machines of a scenario. Its mistakes are reported at `line` of the page.
fn machines_of(yaml: &str, line: u32) -> Result<Vec<PageMachine>, PageError> {
    let (scenario, _) = ParsedScenario::parse(yaml).map_err(|diagnostics| {
        let why = diagnostics.render(yaml, "cluster", false);
        mistake(
            line,
            format!("the cluster has mistakes\n{}", why.trim_end()),
        )
    })?;

    let machines = scenario.nodes.iter().map(|node| PageMachine {
        name: node.name.clone(),
        address: node.address.parse().ok(),
        is_manager: node.role == NodeRole::Manager,
        is_outside: !node.joined,
        public_address: None,
    });
    Ok(machines.collect())
}

/// Returns the placeholders of the command at `index` to which no mark gives a value.
fn unfilled_placeholders(block: &PageBlock, index: usize) -> impl Iterator<Item = &CommandPiece> {
    block.commands[index].iter().filter(move |piece| {
        piece.placeholder.is_some() && block.value(index, &piece.text).is_none()
    })
}

/// Rejects a command with too many unfilled placeholders.
fn check_placeholder_count(block: &PageBlock) -> Result<(), PageError> {
    let has_too_many =
        |index: usize| unfilled_placeholders(block, index).count() > PLACEHOLDER_COUNT_MAX;
    if (0..block.commands.len()).any(has_too_many) {
        let why = format!(
            "a command is over the limit of {PLACEHOLDER_COUNT_MAX} placeholders; split it"
        );
        return Err(mistake(block.line, why));
    }
    Ok(())
}

/// Rejects a `<!-- swarmlab ... -->` comment that misspells a placeholder, because the intended
/// placeholder would get a guessed value.
fn check_placeholder_spelling(block: &PageBlock) -> Result<(), PageError> {
    let first_unfilled = (0..block.commands.len())
        .flat_map(|index| unfilled_placeholders(block, index))
        .find(|piece| piece.text.starts_with('<'));
    let is_unused = |key: &&String| !block.text.contains(key.trim_matches(['<', '>']));
    if let Some(CommandPiece { text, .. }) = first_unfilled
        && let Some(key) = block.values.keys().find(is_unused)
    {
        let why = format!("the block has no placeholder {key}; did you mean {text}?");
        return Err(mistake(block.line, why));
    }
    Ok(())
}

/// Refuses a mark `on=` with an unknown machine. Only a run knows which node is `leader` or has a
/// task.
fn check_node(block: &PageBlock, machines: &[PageMachine]) -> Result<(), PageError> {
    let names = || machines.iter().map(|it| it.name.as_str());
    let exists = |name: &str| names().any(|it| it == name);

    let line_nodes = block.contexts.iter().flat_map(|it| &it.node);
    let unknown = block
        .node
        .iter()
        .chain(line_nodes)
        .flat_map(|word| NodeTerm::names(word, &exists))
        .find(|name| !exists(name));
    let Some(node) = unknown else {
        return Ok(());
    };

    let near = nearest(node, names())
        .or_else(|| names().find(|it| it.ends_with(node)))
        .or_else(|| names().next())
        .unwrap_or_default();
    Err(mistake(
        block.line,
        format!("the cluster has no machine {node:?}; write one such as on={near}"),
    ))
}
