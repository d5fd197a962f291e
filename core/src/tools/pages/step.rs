//! Decides how a command of a page is typed into the cluster as it is now: where, and with which
//! values.
//!
//! The decision needs only the block and the console, so a reader can run blocks in any order and
//! rewind.

use serde::Serialize;

use super::call::WrittenCall;
use super::choices::{ChoiceFinder, are_distinct};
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
        let prepare = |console: &Console, expense: &mut Expense| {
            let mut finder = ChoiceFinder::new(console);
            let step = self.immediate_step(index, &mut finder);
            expense.add(finder.expense);
            step
        };
        let (step, simulation) = (prepare(console, expense), console.simulation());
        if simulation.is_settled() || !step.choices.is_empty() || !self.may_wait(index, &step) {
            return step;
        }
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
                ..prepare(&copy, expense)
            };
            let is_as_printed = self.try_step(index, &step, &mut copy);
            let work = copy
                .simulation()
                .swarm()
                .kernel
                .meter
                .work_bytes_since(simulation.swarm().kernel.meter.spent());
            expense.add(Expense::work(work + simulation.record_count() as u64));
            match is_as_printed {
                Some(true) => return step,
                Some(false) => first_working = first_working.or(Some(step)),
                None => {}
            }
            if is_settled {
                break;
            }
        }
        first_working.unwrap_or(step)
    }

    /// Tries a step in `copy`. Returns whether its output agrees with the page, or `None` if it
    /// fails. If the reader has yet to fill a placeholder, it is enough that there are values to
    /// choose from.
    fn try_step(&self, index: usize, step: &PageStep, copy: &mut Console) -> Option<bool> {
        if step.open.is_some() {
            return (!step.choices.is_empty()).then_some(true);
        }
        if step.leaves_container {
            copy.type_line("exit");
        }
        copy.type_line(&format!("on {}", quoted(step.machine())));
        let output = copy.type_line(&step.line).text;
        (!copy.has_failed())
            .then(|| self.has_earlier_timing || self.compare(index, copy, &output).is_empty())
    }

    /// Returns whether a command may have to wait for an earlier one to take effect. The first
    /// command of a block already follows a pause. That is too short only for `docker node rm`,
    /// where the node has to be down, and for a command whose printed output shows that its author
    /// has waited.
    fn may_wait(&self, index: usize, step: &PageStep) -> bool {
        let call = WrittenCall::of(&step.line);
        let depends = match call.path[..] {
            ["node", "rm"] => true,
            ["node", _] | ["swarm", "leave"] | [.., "exec" | "cp" | "rm"] => index > 0,
            _ => index > 0 && matches!(call.word(0), "curl" | "wget"),
        };
        let looks =
            !self.has_earlier_timing && OutputKind::of(&call).is_some_and(OutputKind::is_read_only);
        !self.fails
            && !self.is_exact
            && self.contexts.get(index).is_some_and(|it| {
                it.error.is_none() && (depends || (looks && it.printed.is_some()))
            })
    }

    /// Returns whether a placeholder stands for a node in all commands of the block. Its value is
    /// then kept even if the node's role changes.
    fn means_one_node(&self, name: &str) -> bool {
        use PlaceholderKind::{Manager, Node, Worker};
        let mut same = self.commands.iter().flatten().filter(|it| it.text == name);
        same.all(|it| {
            matches!(it.placeholder, Some(Manager | Node | Worker)) && it.target.is_none()
        })
    }

    fn immediate_step(&self, index: usize, finder: &mut ChoiceFinder<'_>) -> PageStep {
        let console = finder.console;
        let pieces = self.commands.get(index).map_or(&[][..], Vec::as_slice);
        let context = self.contexts.get(index).cloned().unwrap_or_default();
        let (call, is_marked) = (WrittenCall::of(&self.written(index)), self.is_placed());
        let is_free = !is_marked
            && !self.is_exact
            && !self.fails
            && !context.is_logged_in
            && call.remote.is_none();
        let mut step = PageStep {
            home: console.machine().to_owned(),
            ..PageStep::default()
        };
        let marked = self.node.clone().filter(|_| is_marked && index == 0);
        step.node = context
            .node
            .clone()
            .filter(|_| self.is_exact || !is_marked)
            .or(marked)
            .map(|word| machine_named(word, console));
        // Do not switch to the current machine: switching back after the block would undo an `ssh`
        // in it.
        step.node
            .take_if(|it| !is_marked && !self.is_exact && *it == step.home);
        if is_free && context.error.is_none() {
            let machine = suitable(console, &call, &context, step.machine());
            step.node = machine.map(str::to_owned).or(step.node);
        }
        for (position, piece) in pieces.iter().enumerate() {
            let value = match (piece.placeholder, self.value(index, &piece.text)) {
                (None, _) => None,
                (Some(_), Some(value)) if self.is_exact => Some(value.clone()),
                (Some(_), None) if !self.is_exact && is_inside_word(pieces, position) => step
                    .fill_as_before(self, piece)
                    .or_else(|| step.fill(self, piece, None, finder, is_free)),
                (Some(_), chosen) => step.fill(self, piece, chosen, finder, is_free),
            };
            if let Some(value) = value.as_ref().filter(|_| piece.target.is_none()) {
                step.remembered.insert(piece.text.clone(), value.clone());
            }
            step.line += value.as_ref().unwrap_or(&piece.text);
            if step.line.len() > COMMAND_BYTES_MAX || step.open.is_some() {
                break;
            }
        }
        step.kept = step
            .filled
            .iter()
            .filter(|(name, _)| self.means_one_node(name))
            .cloned()
            .collect();
        if !is_marked {
            step.warn(console, &call, &context);
        }
        let mut absent = context.counts_on.clone();
        absent.retain(|it| {
            members::manager(console).is_some() && members::role(console, it).is_none()
        });
        step.warnings
            .extend((!absent.is_empty()).then(|| page::never_joined(&absent)));
        let stray = step
            .filled
            .iter()
            .find(|(it, _)| context.stray_address.as_ref() == Some(it));
        step.warnings
            .extend(stray.map(|(written, used)| page::stray_address(written, used)));
        let machine = step.machine().to_owned();
        let present = |name: &str| console.read_file_at(&machine, name);
        step.file = context.file.filter(|it| present(&it.name).is_none());
        let carried = context
            .carried
            .into_iter()
            .filter(|it| it.is_needed(present(&it.file.name).as_deref()));
        step.carried = carried.map(|it| it.file).collect();
        match (context.shell, console.is_inside()) {
            (Some(PageShell::Container), false) => step.lacks_container = true,
            (Some(PageShell::Machine), true) => step.leaves_container = !self.fails || is_marked,
            (Some(PageShell::Second), true) => {
                step.line = format!("@{} {}", quoted(step.machine()), step.line);
            }
            _ => {}
        }
        step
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
    match console.simulation().machines_named(&word).as_deref() {
        Ok([only]) => only.clone(),
        _ => word,
    }
}

/// Returns the machine to switch to if a command makes no sense on `machine`, such as a manager for
/// `docker node ls`.
fn suitable<'c>(
    console: &'c Console,
    call: &WrittenCall,
    context: &CommandContext,
    machine: &str,
) -> Option<&'c str> {
    let role = members::role(console, machine);
    if has_remote_engine(console) {
        None
    } else if call.needs_manager() {
        // "On the manager" does not say which one, so it moves a command only from a manager that
        // is down.
        let is_named = context.place.is_some() || !console.simulation().has_engine(machine);
        let mut managers = members::with_role(console, Some(NodeRole::Manager));
        let stated = managers.find(|it| is_named && context.stated_node.as_deref() == Some(it));
        let other = || members::manager(console).filter(|_| role != Some(NodeRole::Manager));
        stated.or_else(other).filter(|it| *it != machine)
    } else if context.node.is_some() || call.word(0) != "docker" {
        None
    } else if call.is_swarm("join") && role.is_some() {
        members::with_role(console, None).next()
    } else if call.is_swarm("leave")
        && call.flag("force").is_none()
        && role == Some(NodeRole::Manager)
    {
        // Prefer a machine whose node was removed by force, because it has yet to leave.
        let removed =
            members::with_role(console, None).find(|it| console.simulation().node_of(it).is_some());
        removed.or_else(|| members::with_role(console, Some(NodeRole::Worker)).next_back())
    } else {
        None
    }
}

impl PageStep {
    /// Adds a warning if the command runs elsewhere than the page says.
    fn warn(&mut self, console: &Console, call: &WrittenCall, context: &CommandContext) {
        let machine = self.machine();
        let is_in_container = console.is_inside() && context.shell.is_none();
        let Some(place) = context.place.as_ref().filter(|it| {
            !it.machines.iter().any(|it| it == machine)
                && !is_in_container
                && !has_remote_engine(console)
        }) else {
            return;
        };
        let is_manager = |it: &str| members::role(console, it) == Some(NodeRole::Manager);
        let is_refused = call.needs_manager()
            && is_manager(machine)
            && !place.machines.iter().any(|it| is_manager(it));
        let warning = if is_refused {
            page::not_a_manager
        } else {
            page::runs_elsewhere
        };
        self.warnings.push(warning(&place.name, machine));
    }

    /// The machine at which the line runs.
    pub(super) fn machine(&self) -> &str {
        self.node.as_ref().unwrap_or(&self.home)
    }

    /// Returns the value that a placeholder has had last, if it has had one.
    fn fill_as_before(&mut self, block: &PageBlock, piece: &CommandPiece) -> Option<String> {
        let in_command = self.remembered.get(&piece.text);
        let value = in_command.or_else(|| block.earlier_values.get(&piece.text))?;
        self.filled.push((piece.text.clone(), value.clone()));
        Some(value.clone())
    }

    /// Returns the value of a placeholder. Returns `None` if the text stays as written, or if the
    /// reader has to choose, in which case `open` and `choices` are set.
    fn fill(
        &mut self,
        block: &PageBlock,
        piece: &CommandPiece,
        chosen: Option<&String>,
        finder: &mut ChoiceFinder<'_>,
        is_free: bool,
    ) -> Option<String> {
        let is_container = piece.placeholder == Some(PlaceholderKind::Container);
        if chosen.is_some() && !is_container {
            return chosen.cloned();
        }
        let is_bracketed = piece.text.starts_with(['<', '[', '{']);
        if chosen.is_none()
            && !is_bracketed
            && !block.is_exact
            && finder.exists(piece, self.machine())
        {
            return None;
        }
        let mut choices = finder.candidate_values(piece, self.machine(), is_free);
        if block.is_exact {
            (self.open, self.choices) = (Some(piece.clone()), choices);
            return None;
        }
        if chosen.is_none() && piece.target.is_none() {
            let earlier = self.remembered.iter().chain(&block.earlier_values);
            let earlier: Vec<_> = earlier.take(EARLIER_COUNT_MAX).collect();
            let has_one = choices.len() == 1;
            finder.follow(piece, &earlier, &mut choices);
            if let [only] = &choices[..]
                && has_one
                && !only.is_invented
                && !block.earlier_values.contains_key(&piece.text)
                && let Some((other, value)) = earlier
                    .iter()
                    .find(|(text, value)| **value == only.value && are_distinct(text, &piece.text))
            {
                self.warnings
                    .push(page::shared_value(other, &piece.text, value));
            }
        }
        let choice = match (chosen, &choices[..]) {
            (Some(value), _) => choices.iter().find(|it| it.value == *value),
            (None, [only]) if !only.is_invented => Some(only),
            // If no value fits, leave the text as written, so that docker reports the missing
            // object. `<NAME>` cannot stay, because the shell would read it as redirections.
            (None, []) if !piece.text.starts_with('<') => None,
            (None, _) => {
                (self.open, self.choices) = (Some(piece.clone()), choices);
                return None;
            }
        };
        // Switch to the container's machine, which may differ from the one in the author's cluster.
        if let Some(node) = choice
            .and_then(|it| it.node.clone())
            .filter(|it| it != self.machine())
        {
            self.node = Some(node);
        }
        let value = chosen.or(choice.map(|it| &it.value))?;
        if chosen.is_none() && *value != piece.text {
            self.filled.push((piece.text.clone(), value.clone()));
        }
        Some(value.clone())
    }
}
