//! Decides how a command of a page is typed into the cluster as it is now: where, and with which
//! values.
//!
//! The decision needs only the block and the console, so a reader can run blocks in any order and
//! rewind.

use serde::Serialize;

use super::call::WrittenCall;
use super::choices::{ChoiceFinder, EarlierValue, are_distinct};
use super::facts::OutputKind;
use super::placeholders::is_in_word;
use super::{
    CommandContext, CommandPiece, PageBlock, PageFile, PageShell, PlaceholderChoice,
    PlaceholderKind, members,
};
use crate::base::budget::Expense;
use crate::base::collections::BTreeMap;
use crate::base::time::SECOND;
use crate::run::console::Console;
use crate::shell::{COMMAND_BYTES_MAX, quoted};
use crate::state::message::{Message, page};
use crate::state::model::NodeRole;

/// The pauses, in seconds, that are tried in turn until a command does what the page shows. The
/// third one outlasts the three missed heartbeats after which a node is down.
const WAIT_SECONDS: [u32; 4] = [0, 5, 20, 60];
/// The maximum number of earlier placeholders that a placeholder is compared with.
const EARLIER_COUNT_MAX: usize = 200;

/// How to type a command.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PageStep {
    /// The seconds to wait first, if the command fails or contradicts the page only because it
    /// comes too early.
    pub wait_seconds: u32,
    /// Whether `exit` has to leave a container first.
    pub leaves_container: bool,
    /// Whether the command cannot be typed, because it is meant for a container and no shell is
    /// open in one.
    pub lacks_container: bool,
    /// The machine of the console before the step.
    pub home: String,
    /// The machine to go to. The console returns at the end of the block.
    pub node: Option<String>,
    /// A file to write first, unless the caller has one of that name.
    pub file: Option<PageFile>,
    /// The files of the page that the command reads, and that its machine lacks or has in an
    /// earlier version.
    pub carried: Vec<PageFile>,
    /// The line to type.
    pub line: String,
    /// The placeholders that have only one sensible value, each with that value.
    pub filled: Vec<(String, String)>,
    /// The entries of `filled` that apply to the rest of the block. The caller adds them to the
    /// block's `values`.
    pub kept: BTreeMap<String, String>,
    /// The first placeholder for which the reader has to choose. The line cannot be typed before
    /// that.
    pub open: Option<CommandPiece>,
    /// The possible values for `open`, the most likely first.
    pub choices: Vec<PlaceholderChoice>,
    /// The values that placeholders keep through the page. The caller adds them to `earlier_values`
    /// of later commands.
    pub remembered: BTreeMap<String, String>,
    /// The ways in which the step differs from what the page says.
    pub warnings: Vec<Message>,
}

/// How a step has gone in a copy of the console.
enum StepTrial {
    AsPrinted,
    /// The command succeeds, but its output contradicts the page.
    OtherOutput,
    Fails,
}

/// What is typed for a piece of a command.
enum PieceValue {
    AsWritten,
    Replaced(String),
    /// The reader has to choose a value. These are the possible ones.
    Open(Vec<PlaceholderChoice>),
}

impl PageBlock {
    /// Prepares the command at `index`, or finds the machine for a file. If the reader has chosen a
    /// machine or values for placeholders, put them into `node` and `values` first. The `delay_ns`
    /// of the command has to be over.
    pub fn step(&self, index: usize, console: &Console) -> PageStep {
        self.metered_step(index, console, &mut Expense::default())
    }

    /// Like [`Self::step`], and adds the work of its lookups and trial runs to `expense`.
    pub(super) fn metered_step(
        &self,
        index: usize,
        console: &Console,
        expense: &mut Expense,
    ) -> PageStep {
        let immediate = self.immediate_step(index, console, expense);
        // Waiting changes nothing in a settled cluster, and is needless if the reader has values to
        // choose from already.
        if console.simulation().is_settled()
            || !immediate.choices.is_empty()
            || !self.may_wait(index, &immediate)
        {
            return immediate;
        }
        self.step_after_best_wait(index, console, expense)
            .unwrap_or(immediate)
    }

    /// Tries the command at `index` after each of [`WAIT_SECONDS`], in copies of the console.
    /// Returns the first step that gives the printed output, or else the first that works.
    fn step_after_best_wait(
        &self,
        index: usize,
        console: &Console,
        expense: &mut Expense,
    ) -> Option<PageStep> {
        let simulation = console.simulation();
        let spent_before = simulation.swarm().kernel.meter.spent();
        let mut first_working = None;
        for wait_seconds in WAIT_SECONDS {
            let mut copy = console.clone();
            if wait_seconds > 0 {
                let moment = simulation.moment().time + u64::from(wait_seconds) * SECOND;
                copy.state_mut().skip_to(moment);
            }
            let is_settled = copy.simulation().is_settled();

            let step = PageStep {
                wait_seconds,
                ..self.immediate_step(index, &copy, expense)
            };
            let trial = self.try_step(index, &step, &mut copy);

            // Pay for the work in the copy, and for copying the records.
            let meter = &copy.simulation().swarm().kernel.meter;
            let work = meter.work_bytes_since(spent_before);
            expense.add(Expense::work(work + simulation.record_count() as u64));

            match trial {
                StepTrial::AsPrinted => return Some(step),
                StepTrial::OtherOutput => first_working = first_working.or(Some(step)),
                StepTrial::Fails => {}
            }
            // A longer wait changes nothing in a cluster that had settled before the command.
            if is_settled {
                break;
            }
        }
        first_working
    }

    /// Tries a step in `copy`. If the reader has yet to fill a placeholder, it is enough that there
    /// are values to choose from.
    fn try_step(&self, index: usize, step: &PageStep, copy: &mut Console) -> StepTrial {
        if step.open.is_some() {
            return if step.choices.is_empty() {
                StepTrial::Fails
            } else {
                StepTrial::AsPrinted
            };
        }

        if step.leaves_container {
            copy.type_line("exit");
        }
        copy.type_line(&format!("on {}", quoted(step.machine())));
        let output = copy.type_line(&step.line).text;

        if copy.has_failed() {
            StepTrial::Fails
        } else if self.has_earlier_timing || self.compare(index, copy, &output).is_empty() {
            StepTrial::AsPrinted
        } else {
            StepTrial::OtherOutput
        }
    }

    /// Returns whether a command may have to wait for an earlier one to take effect. The first
    /// command of a block already follows a pause. That is too short only for `docker node rm`,
    /// where the node has to be down, and for a command whose printed output shows that its author
    /// has waited.
    fn may_wait(&self, index: usize, step: &PageStep) -> bool {
        let Some(context) = self.contexts.get(index) else {
            return false;
        };
        if self.fails || self.is_exact || context.error.is_some() {
            return false;
        }

        let call = WrittenCall::parse(&step.line);
        let depends_on_earlier = match call.path[..] {
            ["node", "rm"] => true,
            ["node", _] | ["swarm", "leave"] | [.., "exec" | "cp" | "rm"] => index > 0,
            _ => index > 0 && matches!(call.word(0), "curl" | "wget"),
        };
        let awaits_printed_output = !self.has_earlier_timing
            && context.printed.is_some()
            && OutputKind::of(&call).is_some_and(OutputKind::is_read_only);
        depends_on_earlier || awaits_printed_output
    }

    /// Returns whether a placeholder stands for a node in all commands of the block. Its value is
    /// then kept even if the node's role changes.
    fn means_one_node(&self, name: &str) -> bool {
        use PlaceholderKind::{Manager, Node, Worker};
        let mut occurrences = self
            .commands
            .iter()
            .flatten()
            .filter(|piece| piece.text == name);
        occurrences.all(|piece| {
            matches!(piece.placeholder, Some(Manager | Node | Worker)) && piece.target.is_none()
        })
    }

    /// Returns the machine to which a mark or the text sends the command at `index`.
    fn stated_machine(
        &self,
        index: usize,
        context: &CommandContext,
        console: &Console,
    ) -> Option<String> {
        let has_chosen_machine = self.has_chosen_machine();
        let word = match &context.node {
            Some(node) if self.is_exact || !has_chosen_machine => node,
            _ if has_chosen_machine && index == 0 => self.node.as_ref()?,
            _ => return None,
        };
        let machine = machine_named(word.clone(), console);

        // Do not switch to the current machine: switching back after the block would undo an `ssh`
        // in it.
        let stays = !has_chosen_machine && !self.is_exact && machine == console.machine();
        (!stays).then_some(machine)
    }

    /// Prepares the command at `index` without any wait, and adds the work of its lookups to
    /// `expense`.
    fn immediate_step(&self, index: usize, console: &Console, expense: &mut Expense) -> PageStep {
        let context = self.contexts.get(index).cloned().unwrap_or_default();
        let call = WrittenCall::parse(&self.written(index));
        let mut step = PageStep {
            home: console.machine().to_owned(),
            node: self.stated_machine(index, &context, console),
            ..PageStep::default()
        };

        // An error that the page prints may be due to the machine, so such a command stays there.
        let may_move = self.may_move(&call, &context);
        if may_move
            && context.error.is_none()
            && let Some(machine) = suitable_machine(console, &call, &context, step.machine())
        {
            step.node = Some(machine.to_owned());
        }

        // Filling in a container can move the step once more. The warnings, the shell and the
        // files depend on the final machine, so they come afterwards.
        let mut finder = ChoiceFinder::new(console);
        step.fill_line(self, index, &mut finder, may_move);
        expense.add(finder.expense);

        if !self.has_chosen_machine() {
            step.warn_of_place(console, &call, &context);
        }
        step.warn_of_joins(console, &context);

        self.reach_shell(&mut step, context.shell, console);
        step.select_page_files_to_write(console, context);
        step
    }

    /// Returns whether a command may move to a machine on which it can work. It may not if a mark,
    /// a login or the command itself has fixed the machine, or if the block is meant to fail.
    fn may_move(&self, call: &WrittenCall, context: &CommandContext) -> bool {
        let has_fixed_machine = self.has_chosen_machine()
            || self.is_exact
            || context.is_logged_in
            || call.remote.is_some();
        !has_fixed_machine && !self.fails
    }

    /// Notes in `step` how to get from the console's current shell to the one that the page shows.
    fn reach_shell(&self, step: &mut PageStep, shell: Option<PageShell>, console: &Console) {
        let is_in_container = console.is_inside();
        match shell {
            Some(PageShell::Container) if !is_in_container => step.lacks_container = true,
            Some(PageShell::Machine) if is_in_container => {
                step.leaves_container = !self.fails || self.has_chosen_machine();
            }
            Some(PageShell::Second) if is_in_container => {
                // `@` runs one line on the machine, and leaves the container's shell open.
                step.line = format!("@{} {}", quoted(step.machine()), step.line);
            }
            _ => {}
        }
    }
}

/// Returns whether the piece at `position` is only a part of a name, as in `site-<name>`. The names
/// that the cluster has are whole, so they do not fit there.
fn is_inside_word(pieces: &[CommandPiece], position: usize) -> bool {
    let before = pieces[..position].last();
    let after = pieces.get(position + 1);
    before.is_some_and(|it| it.text.ends_with(is_in_word))
        || after.is_some_and(|it| it.text.starts_with(is_in_word))
}

/// Returns whether docker commands go to the engine of another machine than the one at which they
/// are typed.
fn has_remote_engine(console: &Console) -> bool {
    console.host().shell().value("DOCKER_HOST").is_some()
}

/// Returns the machine that a word such as `leader` names now. A word that names none or several
/// stays as it is, so that the console's `on` says what is wrong.
fn machine_named(word: String, console: &Console) -> String {
    console.one_node(&word).unwrap_or(word)
}

/// Returns the machine to switch to if a command makes no sense on `machine`, such as a manager for
/// `docker node ls`.
fn suitable_machine<'c>(
    console: &'c Console,
    call: &WrittenCall,
    context: &CommandContext,
    machine: &str,
) -> Option<&'c str> {
    if has_remote_engine(console) {
        return None;
    }
    if call.needs_manager() {
        return suitable_manager(console, context, machine).filter(|manager| *manager != machine);
    }
    if context.node.is_some() || call.word(0) != "docker" {
        return None;
    }

    let mut outside = members::with_role(console, None);
    match members::role(console, machine) {
        Some(_) if call.is_swarm("join") => outside.next(),
        Some(NodeRole::Manager) if call.is_swarm("leave") && call.flag("force").is_none() => {
            // Prefer a machine whose node was removed by force, because it has yet to leave.
            let removed = outside.find(|it| console.simulation().node_of(it).is_some());
            removed.or_else(|| members::with_role(console, Some(NodeRole::Worker)).next_back())
        }
        _ => None,
    }
}

/// Returns the manager that the page states for a command, or else any manager if `machine` is
/// none.
fn suitable_manager<'c>(
    console: &'c Console,
    context: &CommandContext,
    machine: &str,
) -> Option<&'c str> {
    // "On the manager" does not say which one, so it moves a command only from a manager that is
    // down.
    let follows_page = context.place.is_some() || !console.simulation().has_engine(machine);
    let mut managers = members::with_role(console, Some(NodeRole::Manager));
    if follows_page
        && let Some(stated) = managers.find(|it| context.stated_node.as_deref() == Some(it))
    {
        return Some(stated);
    }

    if members::is_manager(console, machine) {
        None
    } else {
        members::manager(console)
    }
}

impl PageStep {
    /// Adds a warning if the command runs elsewhere than the page says.
    fn warn_of_place(&mut self, console: &Console, call: &WrittenCall, context: &CommandContext) {
        let Some(place) = &context.place else {
            return;
        };
        let machine = self.machine();
        let is_in_place = place.machines.iter().any(|it| it == machine);
        let is_in_container = console.is_inside() && context.shell.is_none();
        if is_in_place || is_in_container || has_remote_engine(console) {
            return;
        }

        let is_manager = |name: &str| members::is_manager(console, name);
        let is_refused = call.needs_manager()
            && is_manager(machine)
            && !place.machines.iter().any(|it| is_manager(it));
        let warning = if is_refused {
            page::not_a_manager(&place.name, machine)
        } else {
            page::runs_elsewhere(&place.name, machine)
        };
        self.warnings.push(warning);
    }

    /// Adds warnings for machines that should have joined by now, and for a join address that no
    /// machine has.
    fn warn_of_joins(&mut self, console: &Console, context: &CommandContext) {
        let mut absent = context.counts_on.clone();
        absent.retain(|machine| {
            members::manager(console).is_some() && members::role(console, machine).is_none()
        });
        if !absent.is_empty() {
            self.warnings.push(page::never_joined(&absent));
        }

        if let Some(address) = &context.stray_address
            && let Some((_, used)) = self.filled.iter().find(|(written, _)| written == address)
        {
            self.warnings.push(page::stray_address(address, used));
        }
    }

    /// Sets `file` and `carried` to the files shown on the page that the command needs, and that
    /// are missing or outdated on its machine.
    fn select_page_files_to_write(&mut self, console: &Console, context: CommandContext) {
        let machine = self.machine().to_owned();
        let read = |file: &PageFile| console.read_file_at(&machine, &file.name);

        self.file = context.file.filter(|file| read(file).is_none());
        self.carried = context
            .carried
            .into_iter()
            .filter(|carried| carried.is_needed(read(&carried.file).as_deref()))
            .map(|carried| carried.file)
            .collect();
    }

    /// The machine at which the line runs.
    pub(super) fn machine(&self) -> &str {
        self.node.as_ref().unwrap_or(&self.home)
    }

    /// Sets `line` to the command at `index` with its placeholders filled, up to the first one for
    /// which the reader has to choose. With `may_move`, a container can be on another machine.
    /// Also records the values in `filled`, `remembered` and `kept`.
    fn fill_line(
        &mut self,
        block: &PageBlock,
        index: usize,
        finder: &mut ChoiceFinder<'_>,
        may_move: bool,
    ) {
        let Some(pieces) = block.commands.get(index) else {
            return;
        };

        for (position, piece) in pieces.iter().enumerate() {
            match self.value_of_piece(block, index, position, finder, may_move) {
                PieceValue::AsWritten => self.line += &piece.text,
                PieceValue::Replaced(value) => {
                    self.line += &value;
                    // A placeholder with a target is looked up anew each time.
                    if piece.target.is_none() {
                        self.remembered.insert(piece.text.clone(), value);
                    }
                }
                PieceValue::Open(choices) => {
                    self.line += &piece.text;
                    self.open = Some(piece.clone());
                    self.choices = choices;
                    break;
                }
            }

            // Such a line is refused anyway, so it need not grow further.
            if self.line.len() > COMMAND_BYTES_MAX {
                break;
            }
        }

        self.kept = self
            .filled
            .iter()
            .filter(|(name, _)| block.means_one_node(name))
            .cloned()
            .collect();
    }

    /// Returns what to type for the piece at `position` of the command at `index`: a given value,
    /// or else for a part of a name its earlier value, or else what the cluster has. Records an
    /// inferred value in `filled`, and moves the step to the machine of a container.
    fn value_of_piece(
        &mut self,
        block: &PageBlock,
        index: usize,
        position: usize,
        finder: &mut ChoiceFinder<'_>,
        may_move: bool,
    ) -> PieceValue {
        let pieces = &block.commands[index];
        let piece = &pieces[position];
        let Some(kind) = piece.placeholder else {
            return PieceValue::AsWritten;
        };

        if let Some(given) = block.value(index, &piece.text) {
            if !block.is_exact && kind == PlaceholderKind::Container {
                self.move_to_given_container(piece, given, finder, may_move);
            }
            return PieceValue::Replaced(given.clone());
        }

        // An exact block runs only as its marks say, so no value is inferred for it.
        if block.is_exact {
            return PieceValue::Open(finder.candidate_values(piece, self.machine(), may_move));
        }

        if is_inside_word(pieces, position)
            && let Some(earlier) = self.fill_as_before(block, piece)
        {
            return PieceValue::Replaced(earlier);
        }
        self.fill_from_cluster(block, piece, finder, may_move)
    }

    /// Returns the value that a placeholder has had last, if it has had one.
    fn fill_as_before(&mut self, block: &PageBlock, piece: &CommandPiece) -> Option<String> {
        let in_command = self.remembered.get(&piece.text);
        let value = in_command.or_else(|| block.earlier_values.get(&piece.text))?;
        self.filled.push((piece.text.clone(), value.clone()));
        Some(value.clone())
    }

    /// Looks up the value of a placeholder in the cluster. Records it in `filled`, and moves the
    /// step to the machine of a container.
    fn fill_from_cluster(
        &mut self,
        block: &PageBlock,
        piece: &CommandPiece,
        finder: &mut ChoiceFinder<'_>,
        may_move: bool,
    ) -> PieceValue {
        // An ID or a name from the author's cluster stays if it is valid here too.
        let is_bracketed = piece.text.starts_with(['<', '[', '{']);
        if !is_bracketed && finder.exists(piece, self.machine()) {
            return PieceValue::AsWritten;
        }

        let mut choices = finder.candidate_values(piece, self.machine(), may_move);
        // Earlier values count only if the page does not show which object is meant.
        if piece.target.is_none() {
            self.narrow_by_earlier_values(block, piece, finder, &mut choices);
        }

        match &choices[..] {
            // An invented value is just an example, which the reader has to confirm.
            [only] if !only.is_invented => {
                self.move_to_container(only);
                if only.value != piece.text {
                    self.filled.push((piece.text.clone(), only.value.clone()));
                }
                PieceValue::Replaced(only.value.clone())
            }
            // If no value fits, leave the text as written, so that docker reports the missing
            // object. `<NAME>` cannot stay, because the shell would read it as redirections.
            [] if !piece.text.starts_with('<') => PieceValue::AsWritten,
            _ => PieceValue::Open(choices),
        }
    }

    /// Narrows `choices` by the values that placeholders have had so far. Warns if the cluster has
    /// only one value for a new placeholder, and a different placeholder stands for it already.
    fn narrow_by_earlier_values(
        &mut self,
        block: &PageBlock,
        piece: &CommandPiece,
        finder: &ChoiceFinder<'_>,
        choices: &mut Vec<PlaceholderChoice>,
    ) {
        let earlier: Vec<_> = self
            .remembered
            .iter()
            .chain(&block.earlier_values)
            .take(EARLIER_COUNT_MAX)
            .map(|(placeholder, value)| EarlierValue { placeholder, value })
            .collect();
        let had_one_choice = choices.len() == 1;
        finder.narrow(piece, &earlier, choices);

        let is_new_placeholder = !block.earlier_values.contains_key(&piece.text);
        let forced_value = match &choices[..] {
            [only] if is_new_placeholder && had_one_choice && !only.is_invented => &only.value,
            _ => return,
        };

        let sharing = earlier.iter().find(|other| {
            other.value == forced_value.as_str() && are_distinct(other.placeholder, &piece.text)
        });
        if let Some(other) = sharing {
            let warning = page::shared_value(other.placeholder, &piece.text, other.value);
            self.warnings.push(warning);
        }
    }

    /// Switches to the machine of the container that a mark or the reader has given for `piece`.
    fn move_to_given_container(
        &mut self,
        piece: &CommandPiece,
        container: &str,
        finder: &mut ChoiceFinder<'_>,
        may_move: bool,
    ) {
        let choices = finder.candidate_values(piece, self.machine(), may_move);
        if let Some(choice) = choices.iter().find(|it| it.value == container) {
            self.move_to_container(choice);
        }
    }

    /// If `choice` is a container, switches to its machine, which may differ from the one in the
    /// author's cluster.
    fn move_to_container(&mut self, choice: &PlaceholderChoice) {
        if let Some(node) = &choice.node
            && node != self.machine()
        {
            self.node = Some(node.clone());
        }
    }
}
