//! Follows the commands of a page in order, and notes for each what the rest of the page says about
//! it.

use std::net::Ipv4Addr;

use serde::{Deserialize, Serialize};

use super::call::{WrittenCall, addresses, names};
use super::cluster::PageMachine;
use super::draft::DraftBlock;
use super::facts::OutputKind;
use super::files::PrintedFiles;
use super::placeholders::{MarkedTexts, PlaceholderFinder};
use super::printed::{self, PrintedObjects};
use super::tokens::PrintedTokens;
use super::transcript::{TranscriptEntry, has_bare_lines};
use super::{CarriedFile, PageBlock, PageError, PageFile, PagePlace, exact, places, waits};
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _};

/// What a page says about a command, beyond its text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is an independent fact about the command"
)]
pub struct CommandContext {
    /// The machine that the page names for the command.
    pub node: Option<String>,
    /// The shell in which the command is typed, if the page shows that.
    pub shell: Option<PageShell>,
    /// The error that the page prints under the command.
    pub error: Option<String>,
    /// The stack file that the page prints under or after the command. It is written first, unless
    /// the machine has it.
    pub file: Option<PageFile>,
    /// Whether an earlier command of the same block has chosen the machine, as `ssh` does.
    pub is_logged_in: bool,
    /// Whether the command assumes that all machines have joined the swarm, and the page has no
    /// later join.
    pub needs_nodes: bool,
    /// Whether this command or a later one is `docker swarm join`.
    pub awaits_join: bool,
    /// The machine on which a comment or the prose says to run the command, even if that cannot
    /// work.
    pub stated_node: Option<String>,
    /// Whether the command repeats the previous one on another machine.
    pub is_repeat: bool,
    /// The address in `docker swarm join`, if the page has advertised other addresses and no
    /// machine has this one.
    pub stray_address: Option<String>,
    /// The line of the block in which the command begins, counted from 1.
    #[serde(default)]
    pub line: u32,
    /// The time that passes before the command.
    #[serde(default)]
    pub delay_ns: u64,
    /// The output that the page prints for the command, if it has facts to compare.
    pub printed: Option<String>,
    /// Where the page says to type the command.
    pub place: Option<PagePlace>,
    /// The machines that the page names, and that have to be in the swarm by now because the
    /// command creates tasks.
    #[serde(default)]
    pub counts_on: Vec<String>,
    /// The files that the page has printed earlier, and that the command reads.
    #[serde(default)]
    pub carried: Vec<CarriedFile>,
    /// The values that the mark for the command's line gives. An empty one is for the reader to
    /// choose.
    #[serde(default)]
    pub values: BTreeMap<String, String>,
    /// Whether the mark for the command's line says that it fails.
    #[serde(default)]
    pub fails: bool,
    /// Whether the command is in a mark, and not in the text of the block.
    #[serde(default)]
    pub is_added: bool,
}

/// Where a command is typed after a shell was opened in a container.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum PageShell {
    /// In the container.
    Container,
    /// On the machine, after leaving the container.
    Machine,
    /// In a second terminal, as the page returns to the container later.
    Second,
}

#[derive(Default)]
struct ContextReader<'p> {
    machines: &'p [PageMachine],
    /// The commands after the current one.
    later: &'p [&'p TranscriptEntry],
    printed: PrintedObjects,
    /// The names of the objects and variables that earlier commands have defined.
    given: BTreeSet<&'p str>,
    tokens: PrintedTokens<'p>,
    /// The indices in `machines` of those that have yet to join the swarm that the page created
    /// last.
    outside: Vec<usize>,
    files: PrintedFiles,
    /// The inferred machines that start outside of the swarm, and whose names are in the page.
    awaited: &'p [String],
    /// Whether the prompts of the page name several machines. The only name in all prompts can mean
    /// any machine.
    has_several_hosts: bool,
    has_opened_shell: bool,
    has_left: bool,
    /// The addresses that the commands so far have advertised.
    advertised: BTreeSet<Ipv4Addr>,
}

/// Returns the blocks that have commands or a file. If `machines` is empty, no machine is inferred
/// for them. `awaited` has the machines that the page has to let join before it creates a service.
pub(super) fn blocks<'p>(
    drafts: &'p [DraftBlock],
    machines: &[PageMachine],
    awaited: &[String],
    tokens: PrintedTokens<'p>,
) -> Result<Vec<PageBlock>, PageError> {
    let entries: Vec<_> = drafts.iter().flat_map(|it| &it.entries).collect();
    let hosts = entries
        .iter()
        .filter(|it| !it.has_container_prompt())
        .filter_map(|it| it.host());
    let hosts: BTreeSet<&str> = hosts.collect_tree();
    let mut reader = ContextReader {
        machines,
        awaited,
        tokens,
        files: PrintedFiles::new(drafts),
        has_several_hosts: hosts.len() > 1,
        later: &entries,
        outside: (1..machines.len())
            .filter(|&it| machines[it].is_outside)
            .collect(),
        ..ContextReader::default()
    };
    let mut blocks = Vec::new();
    for draft in drafts {
        if draft.is_active() {
            blocks.push(reader.block(draft)?);
        } else {
            reader
                .printed
                .learn(&WrittenCall::default(), draft.text(), &|it| {
                    reader.given.contains(it)
                });
        }
    }
    Ok(blocks)
}

/// Returns the output that the page prints for a command, if it has facts. The output below a block
/// of several commands belongs to the last command of each kind.
fn printed_output(draft: &DraftBlock, index: usize) -> Option<String> {
    let (entry, later) = draft.entries[index..].split_first()?;
    let kind = OutputKind::of(&entry.call).filter(|_| !draft.marks.block.ignores_output)?;
    let shares_output = !has_bare_lines(&entry.output)
        && later
            .iter()
            .all(|it| OutputKind::of(&it.call) != Some(kind))
        && later
            .iter()
            .rev()
            .skip(1)
            .all(|it| !has_bare_lines(&it.output));
    let shared = later
        .last()
        .filter(|it| shares_output && kind.has_heading_in(&it.output));
    let output = &shared.unwrap_or(entry).output;
    (!output.trim().is_empty()).then(|| output.clone())
}

/// Notes in a finished block whether its file and its machine are inferred.
fn with_guesses(mut block: PageBlock) -> PageBlock {
    block.is_file_guessed &= block.file.is_some();
    if block.node.is_none() {
        block.node = block.contexts.first().and_then(|it| it.node.clone());
        block.is_node_guessed = block.node.is_some();
    }
    block
}

/// Returns whether it matters that a command is typed in a place. Every manager gives the same
/// answer, so a manager's command may run on any if the place is not known.
fn applies(place: &PagePlace, entry: &TranscriptEntry) -> bool {
    let may_be_refused = !place.machines.is_empty() || place.name.contains("worker");
    !entry.has_container_prompt()
        && (entry.call.depends_on_machine() || (entry.call.needs_manager() && may_be_refused))
}

impl<'p> ContextReader<'p> {
    fn block(&mut self, draft: &'p DraftBlock) -> Result<PageBlock, PageError> {
        let (mut block, machines) = (draft.marks.block.clone(), self.machines);
        let marked = block.node.as_ref();
        let marked = marked.and_then(|it| places::named(it, machines));
        let marked_texts = MarkedTexts::new(draft.marks.block.values.keys(), draft.text());
        let around = places::of_block(draft, machines).filter(|_| block.file.is_none());
        let mut is_logged_in = false;
        let mut stated = places::stated(&draft.prose, machines);
        let mut place = self.place_of_block(draft, around);
        let is_repeatable = block.node.is_none() && places::is_repeatable(draft);
        for (index, entry) in draft.entries.iter().enumerate() {
            self.later = &self.later[1..];
            let own = places::of_command(entry, machines);
            let named = self
                .leaver(entry, draft)
                .filter(|_| !is_logged_in)
                .or(own)
                .or(around.filter(|_| index == 0));
            let mut nodes = vec![named.filter(|_| block.node.is_none())];
            if !entry.comment.is_empty() {
                let in_comment = places::stated(&entry.comment, machines);
                if !in_comment.is_empty() || own.is_some() {
                    stated = in_comment;
                }
            }
            if is_repeatable && stated.len() > 1 {
                nodes = stated.iter().copied().map(Some).collect();
            }
            self.follow_place(entry, own, &mut place);
            let is_unplaced = block.node.is_none() && entry.host().is_none() && !is_logged_in;
            let mut context = CommandContext {
                is_logged_in,
                stated_node: stated
                    .first()
                    .filter(|_| is_unplaced)
                    .map(|&it| machines[it].name.clone()),
                place: place
                    .clone()
                    .filter(|it| block.node.is_none() && applies(it, entry)),
                printed: printed_output(draft, index),
                ..self.context(entry, index == 0 && block.node.is_some())
            };
            if is_unplaced
                && nodes.len() < stated.len()
                && entry.call.depends_on_machine()
                && !entry.call.is_swarm("join")
            {
                context.place = Some(PagePlace::unknown(&PagePlace::of(&stated, machines).name));
            }
            if !block.fails
                && context.error.is_none()
                && context.shell != Some(PageShell::Container)
            {
                self.files.follow(entry, &mut context);
            }
            let remote = entry.call.remote.as_ref();
            let remote = remote.and_then(|it| places::named(it, machines));
            if entry.call.is_swarm("join") && !block.fails && context.error.is_none() {
                let chosen = remote.or(marked).or(named).or(around);
                if chosen.is_none() && !is_logged_in && entry.call.word(0) == "docker" {
                    nodes = self.joiners(entry, &draft.prose);
                }
                self.outside
                    .retain(|&it| chosen != Some(it) && !nodes.contains(&Some(it)));
            }
            self.note_names(entry);
            let finder = PlaceholderFinder {
                entry,
                machines,
                printed: &self.printed,
                is_given: &|it| self.given.contains(it),
                joins_as_manager: self.tokens.has_only_manager_token(entry, draft),
                is_literal: block.fails
                    || context
                        .error
                        .as_ref()
                        .is_some_and(|it| it.contains("token")),
                is_exact: false,
                marked: &marked_texts,
            };
            if block.is_exact {
                exact::add(&mut block, &draft.marks, &finder, &context, &self.files)?;
            } else {
                self.add(&mut block, finder, &context, &nodes, remote.or(marked));
            }
            self.printed
                .learn(&entry.call, &entry.output, &|it| self.given.contains(it));
            self.tokens.learn(entry);
            if entry.call.creates_swarm() && !block.fails {
                let founder = marked.or(named).unwrap_or(0);
                self.outside = (0..machines.len()).filter(|&it| it != founder).collect();
            }
            is_logged_in |= entry.call.changes_machine();
        }
        self.files.add_block(&block);
        Ok(with_guesses(block))
    }

    /// Adds a command to `block` once for each of `nodes`. `named` is the machine that the command
    /// or a mark names.
    fn add(
        &self,
        block: &mut PageBlock,
        mut finder: PlaceholderFinder<'_>,
        context: &CommandContext,
        nodes: &[Option<usize>],
        named: Option<usize>,
    ) {
        let entry = finder.entry;
        let has_only_manager_token = finder.joins_as_manager;
        let stated_ns = if entry.call.word(0) == "sleep" {
            0
        } else {
            waits::stated_ns(&entry.comment)
        };
        for (turn, &node) in nodes.iter().enumerate() {
            let is_manager = named
                .or(node)
                .is_some_and(|it| self.machines[it].is_manager);
            finder.joins_as_manager = self
                .tokens
                .joins_as_manager(entry)
                .unwrap_or(is_manager || has_only_manager_token);
            let usual_ns = if block.commands.is_empty() {
                0
            } else {
                waits::TYPING_NS
            };
            block.commands.push(finder.pieces(&MarkedTexts::default()));
            block.contexts.push(CommandContext {
                node: node.map(|it| self.machines[it].name.clone()),
                is_repeat: turn > 0,
                delay_ns: if turn == 0 {
                    usual_ns.max(stated_ns)
                } else {
                    usual_ns
                },
                ..context.clone()
            });
        }
    }

    /// Returns where the fence or the text before a block says to type it. `guess` is the machine
    /// taken from them.
    fn place_of_block(&self, draft: &DraftBlock, guess: Option<usize>) -> Option<PagePlace> {
        let guess = guess.map(|it| PagePlace::of(&[it], self.machines));
        if self.machines.is_empty() {
            return None;
        } else if let Some(number) = places::terminal(draft) {
            let is_known = number < self.machines.len();
            return guess
                .filter(|_| is_known)
                .or_else(|| Some(PagePlace::unknown(&draft.language)));
        }
        // A name that the page's commands use is that of a container or a service.
        let is_other =
            |name: &str| self.given.contains(name) || names(draft.text()).any(|it| it == name);
        let said = places::said(
            &draft.passage[draft.section_start..],
            &draft.entries,
            self.machines,
        );
        said.filter(|it| !it.machines.is_empty() || !is_other(&it.name))
            .or(guess)
    }

    /// Updates `place` for the next command of its block. `guess` is the machine taken from its
    /// prompt or comment.
    fn follow_place(
        &self,
        entry: &TranscriptEntry,
        guess: Option<usize>,
        place: &mut Option<PagePlace>,
    ) {
        let guess = guess.map(|it| PagePlace::of(&[it], self.machines));
        if entry.call.changes_machine() || entry.call.word(0) == "exit" || self.machines.is_empty()
        {
            *place = None;
        } else if let Some(host) = entry.host().filter(|_| !entry.has_container_prompt()) {
            *place = guess.or_else(|| self.has_several_hosts.then(|| PagePlace::unknown(host)));
        } else if let Some(own) =
            places::said(&entry.comment, std::slice::from_ref(entry), self.machines).or(guess)
        {
            *place = Some(own);
        } else if !places::mentioned(&entry.comment, self.machines, true).is_empty() {
            *place = None;
        }
    }

    fn context(&mut self, entry: &TranscriptEntry, is_marked: bool) -> CommandContext {
        let call = &entry.call;
        let awaits_join =
            call.is_swarm("join") || self.later.iter().any(|it| it.call.is_swarm("join"));
        let needs_nodes = match call.path[..] {
            ["service", "create" | "scale"] | ["stack", "deploy"] => true,
            ["node", _] => !self.has_left,
            _ => false,
        };
        let counts_on_all = matches!(call.path[..], ["service", "create"] | ["stack", "deploy"])
            && !awaits_join
            && !self.has_left;
        let is_file = PrintedFiles::printed_under(entry).is_some();
        let context = CommandContext {
            line: entry.line(),
            counts_on: if counts_on_all {
                self.awaited.to_vec()
            } else {
                Vec::new()
            },
            shell: self.shell(entry, is_marked),
            error: printed::error(&entry.output)
                .filter(|_| !is_file)
                .map(str::to_owned),
            needs_nodes: needs_nodes && !awaits_join,
            stray_address: self.stray_address(call),
            awaits_join,
            ..CommandContext::default()
        };
        self.advertised.extend(
            call.flag("advertise-addr")
                .and_then(|it| addresses(&it.text).next()),
        );
        self.has_opened_shell |= call.opens_shell();
        self.has_left |= call.is_swarm("leave") || call.path == ["node", "rm"];
        context
    }

    fn stray_address(&self, call: &WrittenCall) -> Option<String> {
        let target = call
            .operands
            .first()
            .filter(|_| call.is_swarm("join") && !self.advertised.is_empty())?;
        let address = addresses(&target.text).next()?;
        let is_known = self.advertised.contains(&address)
            || self
                .machines
                .iter()
                .any(|it| [it.address, it.public_address].contains(&Some(address)));
        (!is_known).then(|| address.to_string())
    }

    fn shell(&self, entry: &TranscriptEntry, is_marked: bool) -> Option<PageShell> {
        let is_inside =
            |it: &TranscriptEntry| it.has_container_prompt() && !it.call.needs_machine();
        if is_inside(entry) {
            return self.has_opened_shell.then_some(PageShell::Container);
        }
        let has_machine_prompt = entry
            .host()
            .is_some_and(|it| places::named(it, self.machines).is_some());
        if entry.call.word(0) == "exit"
            || !(is_marked || has_machine_prompt || entry.call.needs_machine())
        {
            return None;
        }
        let next = self
            .later
            .iter()
            .find(|it| is_inside(it) || it.call.opens_shell());
        let returns = !entry.call.opens_shell() && next.is_some_and(|it| is_inside(it));
        Some(if returns {
            PageShell::Second
        } else {
            PageShell::Machine
        })
    }

    /// Records the names of the objects that a command creates, and the variables that it sets, so
    /// that later commands do not take them for placeholders.
    fn note_names(&mut self, entry: &'p TranscriptEntry) {
        let call = &entry.call;
        let is_creation = matches!(
            call.path.last(),
            Some(&("create" | "run" | "deploy" | "rename"))
        );
        if is_creation || matches!(call.word(0), "for" | "read" | "while") {
            self.given.extend(names(&entry.text));
        } else if call.path != ["service", "scale"] {
            let assigned = entry
                .text
                .split_whitespace()
                .filter_map(|it| it.split_once('='));
            self.given.extend(assigned.map(|(name, _)| name));
        }
    }

    /// For a `docker swarm leave` that names no machine, the node that the page removes right after
    /// it.
    fn leaver(&self, entry: &TranscriptEntry, draft: &DraftBlock) -> Option<usize> {
        let is_named = |text: &str| !places::mentioned(text, self.machines, false).is_empty();
        let is_plain = entry.call.is_swarm("leave")
            && entry.call.word(0) == "docker"
            && !draft.marks.block.fails;
        if !is_plain || entry.host().is_some() || is_named(&entry.comment) || is_named(&draft.prose)
        {
            return None;
        }
        let next = self
            .later
            .iter()
            .find(|it| it.call.path != ["node", "ls"])?;
        let removed = next
            .call
            .operands
            .first()
            .filter(|_| next.call.path == ["node", "rm"])?;
        places::named(&removed.text, self.machines)
    }

    /// Returns the machines that run a `docker swarm join` that names none. Authors show the
    /// command once, so the last join for a role stands for all machines of that role that are
    /// still outside of the swarm.
    fn joiners(&self, entry: &TranscriptEntry, prose: &str) -> Vec<Option<usize>> {
        let is_manager = self.tokens.joins_as_manager(entry) == Some(true);
        let later = self
            .later
            .iter()
            .take_while(|it| !it.call.is_swarm("leave") && !it.call.creates_swarm());
        let later: Vec<_> = later.filter(|it| it.call.is_swarm("join")).collect();
        let is_last = later
            .iter()
            .all(|it| (self.tokens.joins_as_manager(it) == Some(true)) != is_manager);
        let named = [&entry.comment, prose].map(|it| places::mentioned(it, self.machines, false));
        let outside = || self.outside.iter().copied();
        let mut found: Vec<usize> = (named.iter())
            .map(|named| {
                outside()
                    .filter(|it| named.contains(it))
                    .collect::<Vec<_>>()
            })
            .find(|it| !it.is_empty())
            .unwrap_or_else(|| {
                outside()
                    .filter(|&it| self.machines[it].is_manager == is_manager)
                    .collect()
            });
        found.truncate(if is_last {
            self.outside.len().saturating_sub(later.len()).max(1)
        } else {
            1
        });
        if found.is_empty() {
            return vec![outside().next()];
        }
        found.into_iter().map(Some).collect()
    }
}
