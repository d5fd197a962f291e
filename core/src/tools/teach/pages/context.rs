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
    defined_names: BTreeSet<&'p str>,
    tokens: PrintedTokens<'p>,
    /// The indices in `machines` of those that have yet to join the swarm that the page created
    /// last.
    outside: Vec<usize>,
    files: PrintedFiles,
    /// The inferred machines that start outside of the swarm, and whose names are in the page.
    expected_to_join: &'p [String],
    /// Whether the prompts of the page name several machines. The only name in all prompts can mean
    /// any machine.
    has_several_hosts: bool,
    has_opened_shell: bool,
    /// Whether an earlier command has made a node leave the swarm, or removed one.
    has_left: bool,
    /// The addresses that the commands so far have advertised.
    advertised: BTreeSet<Ipv4Addr>,
}

/// What a page says about where a block is typed, as of one of its commands. Machines are indices
/// in [`ContextReader::machines`].
struct BlockPlacement {
    /// The machine that the mark `on=` names.
    marked: Option<usize>,
    /// The machine that the fence or the prose before the block mentions.
    mentioned: Option<usize>,
    /// The machines at which the prose, or the latest comment about that, says to type.
    stated: Vec<usize>,
    /// The place that the run is checked against.
    place: Option<PagePlace>,
    /// Whether each command may run once on each of `stated`.
    is_repeatable: bool,
    /// Whether an earlier command has chosen the machine, as `ssh` does.
    is_logged_in: bool,
}

/// The machines of one command, as indices in [`ContextReader::machines`].
struct CommandMachines {
    /// The machine that the command itself or a mark names.
    explicit: Option<usize>,
    /// The machine that its prompt, its comment or the text around it suggests.
    inferred: Option<usize>,
    /// The command is typed once for each entry. `None` leaves the machine open.
    typed_on: Vec<Option<usize>>,
}

/// Returns the blocks that have commands or a file. If `machines` is empty, no machine is inferred
/// for them. `expected_to_join` has the machines that the page has to let join before it creates a
/// service.
pub(super) fn read_blocks<'p>(
    drafts: &'p [DraftBlock],
    machines: &[PageMachine],
    expected_to_join: &[String],
    tokens: PrintedTokens<'p>,
) -> Result<Vec<PageBlock>, PageError> {
    let entries: Vec<_> = drafts.iter().flat_map(|it| &it.entries).collect();
    let mut reader = ContextReader {
        machines,
        expected_to_join,
        tokens,
        files: PrintedFiles::new(drafts),
        has_several_hosts: host_count(&entries) > 1,
        later: &entries,
        // Machine 0 creates or leads the swarm, so it never has to join.
        outside: (1..machines.len())
            .filter(|&index| machines[index].is_outside)
            .collect(),
        ..ContextReader::default()
    };

    let mut blocks = Vec::new();
    for draft in drafts {
        if draft.is_active() {
            blocks.push(reader.read_block(draft)?);
        } else {
            // A block that is only shown may still list IDs that later commands use.
            reader.learn_objects(&WrittenCall::default(), draft.text());
        }
    }
    Ok(blocks)
}

/// Returns how many different machines the prompts and logins of these commands name.
fn host_count(entries: &[&TranscriptEntry]) -> usize {
    let hosts: BTreeSet<&str> = entries
        .iter()
        .filter(|entry| !entry.has_container_prompt())
        .filter_map(|entry| entry.host())
        .collect_tree();
    hosts.len()
}

/// Returns the error that the page prints under a command. The text of a printed file is none,
/// whatever words it has.
fn printed_error(entry: &TranscriptEntry) -> Option<&str> {
    if PrintedFiles::printed_under(entry).is_some() {
        return None;
    }
    printed::first_error(&entry.output)
}

/// Returns the output that the page prints for a command, if it has facts. The output below a block
/// of several commands belongs to the last command of each kind.
fn printed_output(draft: &DraftBlock, index: usize) -> Option<String> {
    if draft.marks.block.ignores_output {
        return None;
    }
    let (entry, later) = draft.entries[index..].split_first()?;
    let kind = OutputKind::of(&entry.call)?;

    let mut output = &entry.output;
    if let [between @ .., last] = later {
        let has_output = |command: &TranscriptEntry| has_bare_lines(&command.output);
        let is_output_at_end = !has_output(entry) && !between.iter().any(has_output);
        let has_same_kind = |command: &TranscriptEntry| OutputKind::of(&command.call) == Some(kind);
        if is_output_at_end && !later.iter().any(has_same_kind) && kind.has_heading_in(&last.output)
        {
            output = &last.output;
        }
    }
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
fn place_matters(place: &PagePlace, entry: &TranscriptEntry) -> bool {
    let may_be_refused = !place.machines.is_empty() || place.name.contains("worker");
    !entry.has_container_prompt()
        && (entry.call.depends_on_machine() || (entry.call.needs_manager() && may_be_refused))
}

impl<'p> ContextReader<'p> {
    /// Returns a block with its commands and their contexts, and learns from it for later blocks.
    fn read_block(&mut self, draft: &'p DraftBlock) -> Result<PageBlock, PageError> {
        // The block begins with its text and what its marks set, and has no commands yet.
        let mut block = draft.marks.block.clone();
        let marked_texts = MarkedTexts::new(draft.marks.block.values.keys(), draft.text());
        let mut placement = self.initial_placement(draft);

        for (index, entry) in draft.entries.iter().enumerate() {
            self.later = &self.later[1..];
            let (context, machines) = self.follow_command(draft, index, &mut placement);

            // Find the placeholders, and add the command. One that is meant to fail stays literal.
            let has_wrong_token = context
                .error
                .as_ref()
                .is_some_and(|error| error.contains("token"));
            let finder = PlaceholderFinder {
                entry,
                machines: self.machines,
                printed: &self.printed,
                is_defined: &|name| self.defined_names.contains(name),
                joins_as_manager: self.tokens.has_only_manager_token(entry, draft),
                is_literal: block.fails || has_wrong_token,
                is_exact: false,
                marked: &marked_texts,
            };
            if block.is_exact {
                exact::add(&mut block, &draft.marks, &finder, context, &self.files)?;
            } else {
                self.add_command(&mut block, finder, &context, &machines);
            }

            self.learn_from(entry);
            if entry.call.creates_swarm() && !block.fails {
                self.follow_new_swarm(placement.marked.or(machines.inferred));
            }
            placement.is_logged_in |= entry.call.changes_machine();
        }

        self.files.add_block(&block);
        Ok(with_guesses(block))
    }

    /// Returns the context and the machines of the command at `index`. Also tracks the `placement`,
    /// the files, the members and the names that the command leaves behind.
    fn follow_command(
        &mut self,
        draft: &'p DraftBlock,
        index: usize,
        placement: &mut BlockPlacement,
    ) -> (CommandContext, CommandMachines) {
        let entry = &draft.entries[index];
        let marks = &draft.marks.block;

        let in_prompt_or_comment = places::machine_of_command(entry, self.machines);
        self.update_placement(entry, in_prompt_or_comment, placement);
        let mut machines = self.command_machines(draft, index, in_prompt_or_comment, placement);

        let mut context = CommandContext {
            is_logged_in: placement.is_logged_in,
            ..self.command_context(draft, index)
        };
        if marks.node.is_none() {
            self.note_stated_place(entry, placement, &machines, &mut context);
        }

        // A command that is meant to fail needs no files, and lets no machine join.
        let succeeds = !marks.fails && context.error.is_none();
        if succeeds && context.shell != Some(PageShell::Container) {
            // This adds the printed files that the command reads to `context`.
            self.files.follow(entry, &mut context);
        }
        if succeeds && entry.call.is_swarm("join") {
            self.follow_join(entry, &draft.prose, placement, &mut machines);
        }

        self.note_names(entry);
        (context, machines)
    }

    /// Notes that all machines but the `founder`, by default the first, have yet to join.
    fn follow_new_swarm(&mut self, founder: Option<usize>) {
        let founder = founder.unwrap_or(0);
        self.outside = (0..self.machines.len())
            .filter(|&machine| machine != founder)
            .collect();
    }

    fn find_machine(&self, name: &str) -> Option<usize> {
        places::find_machine(name, self.machines)
    }

    /// Returns what the marks, the fence and the prose say about where a block is typed.
    fn initial_placement(&self, draft: &DraftBlock) -> BlockPlacement {
        let block = &draft.marks.block;
        let mentioned = if block.file.is_none() {
            places::machine_of_block(draft, self.machines)
        } else {
            None
        };

        BlockPlacement {
            marked: block.node.as_ref().and_then(|name| self.find_machine(name)),
            mentioned,
            stated: places::stated_machines(&draft.prose, self.machines),
            place: self.place_of_block(draft, mentioned),
            is_repeatable: block.node.is_none() && places::is_repeatable(draft),
            is_logged_in: false,
        }
    }

    /// Updates `placement` from the prompt and the comment of a command.
    fn update_placement(
        &self,
        entry: &TranscriptEntry,
        in_prompt_or_comment: Option<usize>,
        placement: &mut BlockPlacement,
    ) {
        // A comment that names any machine overrides what the prose has stated.
        if !entry.comment.is_empty() {
            let stated = places::stated_machines(&entry.comment, self.machines);
            if !stated.is_empty() || in_prompt_or_comment.is_some() {
                placement.stated = stated;
            }
        }
        self.follow_place(entry, in_prompt_or_comment, &mut placement.place);
    }

    /// Returns the machines of the command at `index`. `in_prompt_or_comment` is the one that its
    /// prompt or its comment names.
    fn command_machines(
        &self,
        draft: &DraftBlock,
        index: usize,
        in_prompt_or_comment: Option<usize>,
        placement: &BlockPlacement,
    ) -> CommandMachines {
        let entry = &draft.entries[index];

        // The node that the page removes next comes first, then the prompt or the comment. The text
        // before the block places only its first command.
        let inferred = if !placement.is_logged_in
            && let Some(leaver) = self.leaver(entry, draft)
        {
            Some(leaver)
        } else if index == 0 {
            in_prompt_or_comment.or(placement.mentioned)
        } else {
            in_prompt_or_comment
        };

        let typed_on = if placement.is_repeatable && placement.stated.len() > 1 {
            placement.stated.iter().copied().map(Some).collect()
        } else if draft.marks.block.node.is_some() {
            // The mark `on=` places the whole block, so the command needs no machine of its own.
            vec![None]
        } else {
            vec![inferred]
        };

        let remote = entry.call.remote.as_ref();
        let explicit = remote
            .and_then(|name| self.find_machine(name))
            .or(placement.marked);
        CommandMachines {
            explicit,
            inferred,
            typed_on,
        }
    }

    /// Notes in `context` where the page says to type a command whose block has no mark `on=`.
    fn note_stated_place(
        &self,
        entry: &TranscriptEntry,
        placement: &BlockPlacement,
        machines: &CommandMachines,
        context: &mut CommandContext,
    ) {
        context.place = placement
            .place
            .clone()
            .filter(|place| place_matters(place, entry));
        if entry.host().is_some() || placement.is_logged_in {
            return;
        }

        let stated = &placement.stated;
        context.stated_node = stated
            .first()
            .map(|&machine| self.machines[machine].name.clone());

        // A place without machines makes the run warn, wherever the command is typed.
        let skips_machines = machines.typed_on.len() < stated.len();
        if skips_machines && entry.call.depends_on_machine() && !entry.call.is_swarm("join") {
            let name = PagePlace::from_indices(stated, self.machines).name;
            context.place = Some(PagePlace::unknown(&name));
        }
    }

    /// Chooses the machines of a `docker swarm join` unless the page names one, and notes that they
    /// have joined.
    fn follow_join(
        &mut self,
        entry: &TranscriptEntry,
        prose: &str,
        placement: &BlockPlacement,
        machines: &mut CommandMachines,
    ) {
        let named = machines
            .explicit
            .or(machines.inferred)
            .or(placement.mentioned);
        if named.is_none() && !placement.is_logged_in && entry.call.word(0) == "docker" {
            machines.typed_on = self.joiners(entry, prose);
        }
        self.outside.retain(|&machine| {
            named != Some(machine) && !machines.typed_on.contains(&Some(machine))
        });
    }

    /// Records what a command and its output mean for the commands after it.
    fn learn_from(&mut self, entry: &'p TranscriptEntry) {
        let call = &entry.call;
        self.learn_objects(call, &entry.output);
        self.tokens.learn(entry);

        if let Some(value) = call.flag("advertise-addr") {
            self.advertised.extend(addresses(&value.text).next());
        }
        self.has_opened_shell |= call.opens_shell();
        self.has_left |= call.is_swarm("leave") || call.path == ["node", "rm"];
    }

    fn learn_objects(&mut self, call: &WrittenCall, output: &str) {
        self.printed
            .learn(call, output, &|name| self.defined_names.contains(name));
    }

    /// Adds a command to `block` once for each machine on which it is typed.
    fn add_command(
        &self,
        block: &mut PageBlock,
        finder: PlaceholderFinder<'_>,
        context: &CommandContext,
        machines: &CommandMachines,
    ) {
        let entry = finder.entry;
        let no_line_marks = MarkedTexts::default();

        for (turn, &node) in machines.typed_on.iter().enumerate() {
            let finder = PlaceholderFinder {
                joins_as_manager: self.joins_as_manager(&finder, machines.explicit.or(node)),
                ..finder
            };

            // A wait that the comment states passes once, unless the command is that wait.
            let is_repeat = turn > 0;
            let mut delay_ns = waits::usual_delay_ns(block.commands.len());
            if !is_repeat && entry.call.word(0) != "sleep" {
                delay_ns = delay_ns.max(waits::stated_ns(&entry.comment));
            }

            block.commands.push(finder.pieces(&no_line_marks));
            block.contexts.push(CommandContext {
                node: node.map(|machine| self.machines[machine].name.clone()),
                is_repeat,
                delay_ns,
                ..context.clone()
            });
        }
    }

    /// Returns whether a join on `machine` needs a manager's token. The command's token decides. If
    /// that does not tell, the machine's role does, or what `finder` has from the page's tokens.
    fn joins_as_manager(&self, finder: &PlaceholderFinder<'_>, machine: Option<usize>) -> bool {
        let is_manager = machine.is_some_and(|index| self.machines[index].is_manager);
        self.tokens
            .joins_as_manager(finder.entry)
            .unwrap_or(is_manager || finder.joins_as_manager)
    }

    /// Returns where the fence or the text before a block says to type it. `guess` is the machine
    /// taken from them.
    fn place_of_block(&self, draft: &DraftBlock, guess: Option<usize>) -> Option<PagePlace> {
        if self.machines.is_empty() {
            return None;
        }

        let guess = guess.map(|machine| PagePlace::from_indices(&[machine], self.machines));
        if let Some(terminal) = places::terminal(draft) {
            return match guess {
                Some(place) if terminal < self.machines.len() => Some(place),
                _ => Some(PagePlace::unknown(&draft.language)),
            };
        }

        // A name that the page's commands use is that of a container or a service.
        let is_object = |name: &str| {
            self.defined_names.contains(name) || names(draft.text()).any(|it| it == name)
        };
        let section = &draft.passage[draft.section_start..];
        places::stated_place(section, &draft.entries, self.machines)
            .filter(|place| !place.machines.is_empty() || !is_object(&place.name))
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
        if entry.call.changes_machine() || entry.call.word(0) == "exit" || self.machines.is_empty()
        {
            *place = None;
            return;
        }

        let guess = guess.map(|machine| PagePlace::from_indices(&[machine], self.machines));
        if let Some(host) = entry.host()
            && !entry.has_container_prompt()
        {
            *place = guess.or_else(|| self.has_several_hosts.then(|| PagePlace::unknown(host)));
            return;
        }

        let stated =
            places::stated_place(&entry.comment, std::slice::from_ref(entry), self.machines);
        if let Some(new_place) = stated.or(guess) {
            *place = Some(new_place);
        } else if !places::mentioned_by_name_or_role(&entry.comment, self.machines).is_empty() {
            *place = None;
        }
    }

    /// Returns what the page says about the command at `index`, apart from its machine and its
    /// files.
    fn command_context(&self, draft: &DraftBlock, index: usize) -> CommandContext {
        let entry = &draft.entries[index];
        let call = &entry.call;

        let awaits_join =
            call.is_swarm("join") || self.later.iter().any(|it| it.call.is_swarm("join"));

        // A machine is not missing yet if a join is to come, and may have been removed on purpose.
        let needs_nodes = match call.path[..] {
            ["service", "create" | "scale"] | ["stack", "deploy"] => true,
            ["node", _] => !self.has_left,
            _ => false,
        };
        let creates_service = matches!(call.path[..], ["service", "create"] | ["stack", "deploy"]);
        let counts_on = if creates_service && !awaits_join && !self.has_left {
            self.expected_to_join.to_vec()
        } else {
            Vec::new()
        };

        let is_moved_by_mark = index == 0 && draft.marks.block.node.is_some();
        CommandContext {
            line: entry.line(),
            counts_on,
            shell: self.shell(entry, is_moved_by_mark),
            error: printed_error(entry).map(str::to_owned),
            printed: printed_output(draft, index),
            needs_nodes: needs_nodes && !awaits_join,
            stray_address: self.stray_address(call),
            awaits_join,
            ..CommandContext::default()
        }
    }

    fn stray_address(&self, call: &WrittenCall) -> Option<String> {
        if !call.is_swarm("join") || self.advertised.is_empty() {
            return None;
        }

        let target = call.operands.first()?;
        let address = addresses(&target.text).next()?;
        let is_known = self.advertised.contains(&address)
            || self
                .machines
                .iter()
                .any(|machine| [machine.address, machine.public_address].contains(&Some(address)));
        (!is_known).then(|| address.to_string())
    }

    /// Returns the shell in which a command is typed, if the page shows that.
    fn shell(&self, entry: &TranscriptEntry, is_moved_by_mark: bool) -> Option<PageShell> {
        let is_inside = |command: &TranscriptEntry| {
            command.has_container_prompt() && !command.call.needs_machine()
        };
        if is_inside(entry) {
            return self.has_opened_shell.then_some(PageShell::Container);
        }

        let has_machine_prompt = entry
            .host()
            .is_some_and(|host| self.find_machine(host).is_some());
        let is_on_machine = is_moved_by_mark || has_machine_prompt || entry.call.needs_machine();
        if entry.call.word(0) == "exit" || !is_on_machine {
            return None;
        }

        let next = self
            .later
            .iter()
            .find(|later| is_inside(later) || later.call.opens_shell());
        let returns_to_container =
            !entry.call.opens_shell() && next.is_some_and(|it| is_inside(it));
        Some(if returns_to_container {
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
            self.defined_names.extend(names(&entry.text));
        } else if call.path != ["service", "scale"] {
            let assigned = entry
                .text
                .split_whitespace()
                .filter_map(|word| word.split_once('='));
            self.defined_names.extend(assigned.map(|(name, _)| name));
        }
    }

    /// For a `docker swarm leave` that names no machine, the node that the page removes right after
    /// it.
    fn leaver(&self, entry: &TranscriptEntry, draft: &DraftBlock) -> Option<usize> {
        let is_named = |text: &str| !places::mentioned_by_name(text, self.machines).is_empty();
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
            .find(|later| later.call.path != ["node", "ls"])?;
        if next.call.path != ["node", "rm"] {
            return None;
        }
        self.find_machine(&next.call.operands.first()?.text)
    }

    /// Returns the machines that run a `docker swarm join` that names none. Authors show the
    /// command once, so the last join for a role stands for all machines of that role that are
    /// still outside of the swarm.
    fn joiners(&self, entry: &TranscriptEntry, prose: &str) -> Vec<Option<usize>> {
        let is_manager = self.adds_manager(entry);

        // The comment comes first, then the prose, then the role, and then any one machine.
        let mut joiners = self.outside_and_named_in(&entry.comment);
        if joiners.is_empty() {
            joiners = self.outside_and_named_in(prose);
        }
        if joiners.is_empty() {
            let outside = self.outside.iter().copied();
            joiners.extend(outside.filter(|&it| self.machines[it].is_manager == is_manager));
        }
        if joiners.is_empty() {
            return vec![self.outside.first().copied()];
        }

        let count = self.joiner_count_max(is_manager);
        joiners.into_iter().take(count).map(Some).collect()
    }

    fn adds_manager(&self, join: &TranscriptEntry) -> bool {
        self.tokens.joins_as_manager(join) == Some(true)
    }

    /// Returns for how many machines the current join, of a manager or a worker, may stand.
    fn joiner_count_max(&self, is_manager: bool) -> usize {
        let later_joins: Vec<_> = self
            .later
            .iter()
            .take_while(|later| !later.call.is_swarm("leave") && !later.call.creates_swarm())
            .filter(|later| later.call.is_swarm("join"))
            .collect();
        let is_last_for_role = later_joins
            .iter()
            .all(|join| self.adds_manager(join) != is_manager);
        if !is_last_for_role {
            return 1;
        }

        // Leave a machine for each later join.
        self.outside.len().saturating_sub(later_joins.len()).max(1)
    }

    fn outside_and_named_in(&self, text: &str) -> Vec<usize> {
        let named = places::mentioned_by_name(text, self.machines);
        let outside = self.outside.iter().copied();
        outside.filter(|machine| named.contains(machine)).collect()
    }
}
