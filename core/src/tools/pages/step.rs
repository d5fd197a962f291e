//! Decides how a command of a page is typed into the cluster as it is now: where, and with which values.
//!
//! The decision needs only the block and the console, so a reader can run blocks in any order and rewind.

use serde::Serialize;

use super::call::WrittenCall;
use super::choices::ChoiceFinder;
use super::{
    CommandContext, CommandPiece, PageBlock, PageFile, PageShell, PlaceholderChoice,
    PlaceholderKind, members,
};
use crate::base::budget::Expense;
use crate::base::collections::BTreeMap;
use crate::run::console::Console;
use crate::shell::{COMMAND_BYTES_MAX, quoted};
use crate::state::model::NodeRole;

/// The pauses, in seconds, that are tried in turn until a command succeeds. The last one outlasts the three missed
/// heartbeats after which a node is down.
const WAIT_SECONDS: [u32; 3] = [0, 5, 20];

/// How to type a command.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PageStep {
    /// The seconds to `sleep` first, if the command fails only because it comes sooner than a person could type it.
    pub wait_seconds: u32,
    /// Whether `exit` has to leave a container first.
    pub leaves_container: bool,
    /// Whether the command cannot be typed, because it is meant for a container and no shell is open in one.
    pub lacks_container: bool,
    /// The machine of the console before the step.
    pub home: String,
    /// The machine to go to. The console returns at the end of the block.
    pub node: Option<String>,
    /// A file to write first.
    pub file: Option<PageFile>,
    /// The line to type.
    pub line: String,
    /// The placeholders that have only one sensible value, each with that value.
    pub filled: Vec<(String, String)>,
    /// The entries of `filled` that apply to the rest of the block. The caller adds them to the block's `values`.
    pub kept: BTreeMap<String, String>,
    /// The first placeholder for which the reader has to choose. The line cannot be typed before that.
    pub open: Option<CommandPiece>,
    /// The possible values for `open`, the most likely first.
    pub choices: Vec<PlaceholderChoice>,
}

impl PageBlock {
    /// Prepares the command at `index`, or finds the machine for a file. If the reader has chosen a machine or values
    /// for placeholders, put them into `node` and `values` first.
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
        let waited = WAIT_SECONDS.into_iter().find_map(|wait_seconds| {
            let mut copy = console.clone();
            if wait_seconds > 0 {
                copy.type_line(&format!("sleep {wait_seconds}"));
            }
            let step = PageStep {
                wait_seconds,
                ..prepare(&copy, expense)
            };
            let works = step.works_in(&mut copy);
            let work = copy
                .simulation()
                .swarm()
                .kernel
                .meter
                .work_bytes_since(simulation.swarm().kernel.meter.spent());
            expense.add(Expense::work(work + simulation.record_count() as u64));
            works.then_some(step)
        });
        waited.unwrap_or(step)
    }

    /// Returns whether a command may have to wait for the previous one to take effect. The first command of a block
    /// already follows a pause, which is too short only for `docker node rm`, where the node has to be down.
    fn may_wait(&self, index: usize, step: &PageStep) -> bool {
        let call = WrittenCall::of(&step.line);
        let depends = match call.path[..] {
            ["node", "rm"] => true,
            ["node", _] | ["swarm", "leave"] | [.., "exec" | "cp" | "rm"] => index > 0,
            _ => index > 0 && matches!(call.word(0), "curl" | "wget"),
        };
        depends
            && !self.fails
            && self
                .contexts
                .get(index)
                .is_some_and(|it| it.error.is_none())
    }

    /// Returns whether a placeholder stands for a node in all commands of the block. Its value is then kept even if the
    /// node's role changes.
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
        let call = WrittenCall::of(&pieces.iter().map(|it| it.text.as_str()).collect::<String>());
        let is_marked = self.node.is_some() && !self.is_node_guessed;
        let is_free = !is_marked && !self.fails && !context.is_logged_in && call.remote.is_none();
        let mut step = PageStep {
            home: console.machine().to_owned(),
            ..PageStep::default()
        };
        step.node = if is_marked {
            self.node.clone().filter(|_| index == 0)
        } else {
            context.node.clone()
        };
        // Do not switch to the current machine: switching back after the block would undo an `ssh` in it.
        step.node.take_if(|it| !is_marked && *it == step.home);
        if is_free && context.error.is_none() {
            let machine = suitable(console, &call, &context, step.machine());
            step.node = machine.map(str::to_owned).or(step.node);
        }
        for piece in pieces {
            let marked = self
                .values
                .get(&piece.text)
                .or_else(|| self.values.get(&format!("<{}>", piece.text)));
            let value = match piece.placeholder {
                Some(_) => step.fill(piece, marked, finder, is_free),
                None => None,
            };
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
        step.file = context
            .file
            .filter(|it| console.read_file_at(step.machine(), &it.name).is_none());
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

/// Returns the machine to switch to if a command makes no sense on `machine`, such as a manager for `docker node ls`.
fn suitable<'c>(
    console: &'c Console,
    call: &WrittenCall,
    context: &CommandContext,
    machine: &str,
) -> Option<&'c str> {
    let role = members::role(console, machine);
    if console.host().shell().value("DOCKER_HOST").is_some() {
        None
    } else if call.needs_manager() && role != Some(NodeRole::Manager) {
        members::manager(console)
    } else if call.needs_manager() && !console.simulation().has_engine(machine) {
        members::with_role(console, role).find(|it| context.stated_node.as_deref() == Some(it))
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
    /// Returns whether the step succeeds in `copy`. If the reader has yet to fill a placeholder, returns whether there
    /// are values to choose from.
    fn works_in(&self, copy: &mut Console) -> bool {
        if self.open.is_some() {
            return !self.choices.is_empty();
        }
        if self.leaves_container {
            copy.type_line("exit");
        }
        copy.type_line(&format!("on {}", quoted(self.machine())));
        copy.type_line(&self.line);
        !copy.has_failed()
    }

    /// The machine at which the line runs.
    pub(super) fn machine(&self) -> &str {
        self.node.as_ref().unwrap_or(&self.home)
    }

    /// Returns the value of a placeholder. Returns `None` if the text stays as written, or if the reader has to choose,
    /// in which case `open` and `choices` are set.
    fn fill(
        &mut self,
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
        if chosen.is_none() && !is_bracketed && finder.exists(piece, self.machine()) {
            return None;
        }
        let choices = finder.sensible(piece, self.machine(), is_free);
        let choice = match (chosen, &choices[..]) {
            (Some(value), _) => choices.iter().find(|it| it.value == *value),
            (None, [only]) if !only.is_invented => Some(only),
            // If no value fits, leave the text as written, so that docker reports the missing object. `<NAME>` cannot
            // stay, because the shell would read it as redirections.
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
