//! The console: runs typed lines and advances simulated time as they ask.
//!
//! The console is behind `swarmlab shell`, `swarmlab serve` and the terminal in the browser. It
//! does no I/O: for files, the caller gets a [`CallerRequest`].
//!
//! Each typed line runs at a moment at which nothing else happens: if the current moment is busy,
//! that is the next free millisecond. So a session can be saved as a scenario with the same
//! fingerprint, because the order of events never depends on the order within a moment.
//!
//! An [`Interrupter`] stops a line that takes long. A command that would never return is
//! interrupted once nothing more can happen.
//!
//! `commands` has what users can type beyond the programs of a machine. `route` decides who runs a
//! line, `script` runs the lines that call such commands, and `state` advances the simulation.

mod archive;
mod beginning;
mod commands;
mod complete;
mod container;
mod ending;
mod engine;
mod files;
mod invariants;
mod live;
mod names;
mod output;
mod play;
mod ports;
mod route;
mod script;
mod slips;
pub(crate) mod state;
#[cfg(test)]
mod tests;
mod tips;
mod undo;

pub(crate) use beginning::{COURSE_MACHINES, course_beginning, with_common_images};
pub use beginning::{beginning, machines_beginning, session_beginning};
pub(crate) use commands::table::is_console_program;
pub use engine::ExecSession;
pub use live::LiveTerminal;
pub use play::{Ahead, WatchedAnswer};
pub use ports::PublishedPort;
pub use state::Interrupter;

use std::sync::Arc;

use crate::base::diagnostic::Diagnostics;
use crate::base::kernel::Fingerprint;
use crate::base::time::{SimTime, parse_duration};
use crate::run::scenario::{FIRST_REVISION, HelpUsed, Lesson, ParsedScenario};
use crate::run::simulation::{Budget, Simulation};
use crate::shell::syntax::ListOperator;
use crate::shell::{INTERRUPTED, Line};
use container::OpenContainer;
use output::LineReply;
use state::ConsoleState;
use tips::TipMemory;
use undo::{Budgeted, UndoSteps};

/// The answer to a line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answer {
    /// The output.
    pub text: String,
    /// 0 for success.
    pub exit_code: u8,
    /// The time before the line.
    pub from: SimTime,
    /// The time after it.
    pub to: SimTime,
    /// What the caller has to do.
    pub request: Option<CallerRequest>,
}

/// What only a caller with files and a terminal can do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CallerRequest {
    /// Write a file.
    Save {
        /// As it was typed.
        path: String,
        /// The new content.
        text: String,
        /// Whether to overwrite an existing file.
        overwrites: bool,
    },
    /// Read a file and hand it to [`Console::load`].
    Load {
        /// As it was typed.
        path: String,
    },
    /// End the session.
    Exit,
}

/// A swarm in which lines are typed.
#[derive(Clone, Debug)]
pub struct Console {
    state: ConsoleState,
    interrupter: Interrupter,
    steps: UndoSteps,
    /// The exit code of the last command: `$?`.
    exit_code: u8,
    inside: Option<OpenContainer>,
    tips: TipMemory,
    /// The help that was used in a lesson. `undo` does not take it back.
    help: Option<HelpUsed>,
    /// What the running line asks of the caller.
    request: Option<CallerRequest>,
}

/// The result of a console command; an error is a message for the user.
type ConsoleResult = Result<String, String>;

impl Console {
    /// The conditions of a test, which are checked after every event.
    pub(crate) const fn invariants(&self) -> &invariants::CallerInvariants {
        &self.state.invariants
    }

    /// A console at the beginning of a scenario. Each line has this budget, and is taken back if it
    /// exceeds it.
    pub fn start(scenario: ParsedScenario, budget: Budget) -> Result<Self, Diagnostics> {
        let interrupter = Interrupter::default();
        let state = ConsoleState::new(scenario, interrupter.clone(), budget)?;
        Ok(Self {
            state,
            interrupter,
            steps: UndoSteps::default(),
            exit_code: 0,
            inside: None,
            tips: TipMemory::default(),
            help: None,
            request: None,
        })
    }

    /// The prompt, with time and node.
    pub fn prompt(&self) -> String {
        let now = short_time(self.now());
        match &self.inside {
            Some(inside) => format!("[{now}] root@{}:/# ", inside.hostname),
            None => format!("[{now}] {}$ ", self.state.node),
        }
    }

    /// The machine at which lines are typed.
    pub(crate) fn machine(&self) -> &str {
        &self.state.node
    }

    /// Whether `exit` leaves a container or a connection, and not the console.
    pub fn is_nested(&self) -> bool {
        self.is_inside() || !self.state.logins.is_empty()
    }

    /// The interrupter of this console.
    pub fn interrupter(&self) -> Interrupter {
        self.interrupter.clone()
    }

    /// The simulation at the current time.
    pub fn simulation(&self) -> &Simulation {
        &self.state.simulation
    }

    /// The current state, for callers that need more than text.
    pub(crate) fn state_mut(&mut self) -> &mut ConsoleState {
        &mut self.state
    }

    /// The fingerprint of the session.
    pub fn fingerprint(&self) -> Fingerprint {
        self.state.simulation.fingerprint()
    }

    /// The session up to now as a scenario. That of a learner does not give its lesson away.
    pub fn saved(&self) -> ParsedScenario {
        let mut scenario = self.state.saved();
        if let Some(lesson) = &mut scenario.lesson {
            // The revision tells this session from stored ones that have none.
            lesson.revision.get_or_insert(FIRST_REVISION);
            if let Some(help) = self.help {
                lesson.help.get_or_insert_default().add(help);
                leave_out_answers(lesson);
            }
        }
        scenario
    }

    /// Records for the hand-in of a lesson how many hints were read, and whether the solution was.
    /// The most counts.
    pub fn note_help(&mut self, hint_count: u32, has_seen_solution: bool) {
        self.help.get_or_insert_default().add(HelpUsed {
            hint_count,
            has_seen_solution,
        });
    }

    /// The scenario without the typed commands.
    pub fn source(&self) -> &ParsedScenario {
        &self.state.scenario
    }

    /// Like [`Self::source`], for a caller that keeps the scenario.
    pub(crate) fn shared_source(&self) -> &Arc<ParsedScenario> {
        &self.state.scenario
    }

    fn now(&self) -> SimTime {
        self.state.simulation.moment().time
    }

    /// Runs a line.
    pub fn type_line(&mut self, line: &str) -> Answer {
        let from = self.now();
        self.state.ending = ending::LineEnding {
            earlier_failure_count: self.simulation().failed_lines().len(),
            ..ending::LineEnding::default()
        };

        // YAML treats these as line breaks, shells do not, so a saved file would lose them.
        let line = line.replace(['\u{85}', '\u{2028}', '\u{2029}'], " ");
        let hosts = self.state.host(&self.state.node);
        self.tips.begin(&line, from, &self.state.node, hosts);

        let LineReply { text, exit_code } = match self.commands_of(line.trim().into()) {
            Ok(commands) => self.run_commands(commands),
            Err(why) => LineReply::refused(why),
        };
        self.state.ending.exit_code = exit_code;
        self.steps.command = None;
        self.note_result_for_tips(&text, exit_code);

        Answer {
            text,
            exit_code,
            from,
            to: self.now(),
            request: self.request.take(),
        }
    }

    /// Notes whether a line has failed or printed nothing. Being stopped is no failure, and the
    /// console's own note about Ctrl-C is no output.
    fn note_result_for_tips(&mut self, text: &str, exit_code: u8) {
        let was_stopped = exit_code == INTERRUPTED || text.contains("stopped: ");
        self.tips.has_failed = exit_code != 0 && !was_stopped;
        self.tips.was_silent = text.is_empty() || text.starts_with("(Ctrl-C");
    }

    /// Runs the commands of a line as `;`, `&&` and `||` between them ask, and updates `$?`. The
    /// reply has the output that no live terminal has shown.
    fn run_commands(&mut self, commands: Vec<(ListOperator, Line)>) -> LineReply {
        let mut text = String::new();
        let mut exit_code = 0;
        let mut previous_command = None;
        let mut was_skipped = false;

        for (operator, command) in commands {
            // `set -e` ignores a failure that has only made `&&` skip a command.
            let follows_failure =
                matches!(operator, ListOperator::Then) && exit_code != 0 && !was_skipped;
            if follows_failure && self.shell().options.exits_on_error {
                break;
            }
            was_skipped = skips_command(operator, exit_code);
            if was_skipped {
                continue;
            }

            // `save`, `load` and `quit` are requests that the console's caller carries out after
            // the line, so no command may follow them.
            if self.request.take().is_some()
                && let Some(requester) = &previous_command
            {
                return LineReply::refused(text + &route::not_last(requester));
            }
            // The output so far comes before what this command shows live.
            self.flush_to_terminal(&mut text);

            // `undo` names the command that it takes back.
            self.steps.command = Some(command.text().clone());
            let Budgeted {
                result: reply,
                over_budget_note,
            } = self.answer(&command);
            text += &reply.text;
            // A command that has exceeded the budget ends the line.
            if let Some(why) = over_budget_note {
                text += &why;
                self.exit_code = 1;
                return LineReply { text, exit_code: 1 };
            }

            exit_code = reply.exit_code;
            self.exit_code = exit_code;
            previous_command = Some(command);
        }

        LineReply { text, exit_code }
    }

    /// Shows and empties `text`, if there is a live terminal.
    fn flush_to_terminal(&self, text: &mut String) {
        if let Some(terminal) = self.state.terminal() {
            let is_screen = false;
            terminal.show(&std::mem::take(text), is_screen);
        }
    }

    /// Starts over with the text of a scenario, as requested by [`CallerRequest::Load`].
    pub fn load(&mut self, yaml: &str, name: &str) -> Answer {
        self.load_with(yaml, name, &mut |_| Ok(()))
    }

    /// Like [`Self::load`], for a caller with a disk: `bring` gives the scenario its files, or says
    /// why it cannot.
    pub fn load_with(
        &mut self,
        yaml: &str,
        name: &str,
        bring: &mut dyn FnMut(&mut ParsedScenario) -> Result<(), String>,
    ) -> Answer {
        let from = self.now();
        let (text, exit_code) = match self.load_scenario(yaml, name, bring) {
            Ok(summary) => (summary, 0),
            Err(why) => (why, 2),
        };

        Answer {
            text,
            exit_code,
            from,
            to: self.now(),
            request: None,
        }
    }

    /// Replaces the state with the beginning of a scenario, and returns a line about that.
    fn load_scenario(
        &mut self,
        yaml: &str,
        name: &str,
        bring: &mut dyn FnMut(&mut ParsedScenario) -> Result<(), String>,
    ) -> ConsoleResult {
        let render = |mistakes: Diagnostics| mistakes.render(yaml, name, false);
        let (mut scenario, _) = ParsedScenario::parse(yaml).map_err(render)?;
        bring(&mut scenario).map_err(|why| why + "\n")?;
        let budget = self.simulation().budget();
        let state = ConsoleState::new(scenario, self.interrupter(), budget).map_err(render)?;

        self.steps.command = Some(format!("load {name}").into());
        let replaced = self.undoable(|console| console.replace_state(state));
        if let Some(why) = replaced.over_budget_note {
            return Err(why);
        }
        self.inside = None;

        let title = self.state.scenario.title.as_deref().unwrap_or(name);
        let step_count = self.state.scenario.steps.len();
        let hint = if step_count == 0 {
            ""
        } else {
            "; `run until quiet` runs it"
        };
        Ok(format!("{title}: {step_count} steps{hint}\n"))
    }
}

/// Removes what tells how a lesson is solved. Learners pass their hand-ins around.
fn leave_out_answers(lesson: &mut Lesson) {
    lesson.solution.clear();
    lesson.also.clear();
    lesson.hints.clear();
}

/// Whether the command after an operator is skipped, given the last exit code.
const fn skips_command(operator: ListOperator, exit_code: u8) -> bool {
    match operator {
        ListOperator::Then => false,
        ListOperator::And => exit_code != 0,
        ListOperator::Or => exit_code == 0,
    }
}

/// Parses a time or a duration.
fn parse_time(text: &str) -> Result<SimTime, String> {
    let parsed = parse_duration(text).map(SimTime);
    parsed.map_err(|_| format!("`{text}` is not a duration; write 5s, 1m30s or 200ms"))
}

/// A time without trailing zeros: `12.4s`.
fn short_time(at: SimTime) -> String {
    let text = at.to_string();
    let digits = text.trim_end_matches('s');
    format!("{}s", digits.trim_end_matches('0').trim_end_matches('.'))
}
