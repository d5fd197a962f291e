//! The console: runs typed lines and advances simulated time as they ask.
//!
//! It is behind `swarmlab shell`, `swarmlab serve` and the terminal in the browser. It does no I/O: for
//! files, the caller gets a [`CallerRequest`].
//!
//! Each typed line runs at a moment at which nothing else happens: if the current moment is busy, that is
//! the next free millisecond. So a session can be saved as a scenario with the same fingerprint, because the
//! order of events never depends on the order within a moment.
//!
//! An [`Interrupter`] stops a line that takes long. A command that would never return is interrupted once
//! nothing more can happen.

mod archive;
mod beginning;
mod complete;
mod container;
mod engine;
mod files;
mod invariants;
mod jq;
mod machine;
mod overview;
mod play;
mod ports;
mod programs;
mod script;
pub(crate) mod state;
#[cfg(test)]
mod tests;
mod tips;
mod undo;
mod words;

pub use beginning::{beginning, machines_beginning, session_beginning};
pub use complete::Completions;
pub use engine::{ExecOutput, ExecSession, is_shell};
pub use play::Ahead;
pub use ports::PublishedPort;
pub use state::Interrupter;

use std::sync::Arc;

use crate::base::diagnostic::Diagnostics;
use crate::base::kernel::Fingerprint;
use crate::base::time::{SimTime, parse_duration};
use crate::run::scenario::{FIRST_REVISION, ParsedScenario, Scenario, SharedScenario};
use crate::run::simulation::{Budget, Simulation};
use crate::shell::syntax::{ListOperator, Script};
use crate::shell::{Line, is_script, quoted};
use container::Inside;
use state::ConsoleState;
use tips::TipMemory;
use undo::UndoSteps;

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
    inside: Option<Inside>,
    tips: TipMemory,
}

/// The result of a console command; an error is a message for the user.
type Said = Result<String, String>;

impl Console {
    /// The conditions of a test that have been false.
    pub(crate) fn violations(&self) -> &[String] {
        &self.state.invariants.violations
    }

    /// A console at the beginning of a scenario. Each line has this budget, and is taken back if it exceeds it.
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
        })
    }

    /// The prompt, with time and node.
    pub fn prompt(&self) -> String {
        let now = short(self.now());
        match &self.inside {
            Some(inside) => format!("[{now}] root@{}:/# ", inside.hostname),
            None => format!("[{now}] {}$ ", self.state.node),
        }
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

    /// The session up to now as a scenario.
    pub fn saved(&self) -> ParsedScenario {
        let mut scenario = self.state.saved();
        // The revision of its lesson tells it from the sessions of releases that had none.
        scenario.teaching.revision.get_or_insert(FIRST_REVISION);
        scenario
    }

    /// The scenario without the typed commands.
    pub fn source(&self) -> &ParsedScenario {
        &self.state.scenario
    }

    /// The same, to be kept.
    pub(crate) fn shared_source(&self) -> &SharedScenario {
        &self.state.scenario
    }

    fn now(&self) -> SimTime {
        self.state.simulation.moment().time
    }

    /// Runs a line.
    pub fn type_line(&mut self, line: &str) -> Answer {
        let from = self.now();
        let mut request = None;
        self.steps.excess = None;
        // YAML treats these as line breaks, shells do not, so a saved file would lose them.
        let line = line.replace(['\u{85}', '\u{2028}', '\u{2029}'], " ");
        self.tips.last = Some((line.as_str().into(), from));
        let (mut text, mut exit_code) = (String::new(), 0);
        let mut commands = commands_of(line.trim().into());
        // A command for the caller has to be the last one.
        if let Some((_, last)) = commands.split_last()
            && let Some((_, asks)) = last
                .iter()
                .find(|(_, command)| words::asks_caller(command.text()))
        {
            let asks = asks.text();
            text = format!("`{asks}` has to stand at the end of a line\n");
            exit_code = 1;
            commands.clear();
        }
        let mut has_failed = false;
        for (joint, command) in commands {
            let follows_failure = std::mem::take(&mut has_failed);
            match joint {
                ListOperator::Then if follows_failure && self.shell().options.exits_on_error => {
                    break;
                }
                ListOperator::And if exit_code != 0 => continue,
                ListOperator::Or if exit_code == 0 => continue,
                _ => {}
            }
            let (more, code) = self
                .answer(&command, &mut request)
                .unwrap_or_else(|refusal| (format!("{refusal}\n"), 1));
            text.push_str(&more);
            if let Some(why) = self.steps.excess.take() {
                text += &why;
                (exit_code, self.exit_code) = (1, 1);
                break;
            }
            has_failed = code != 0;
            (exit_code, self.exit_code) = (code, code);
        }
        self.tips.was_silent = text.is_empty() || text.starts_with("(Ctrl-C");
        Answer {
            text,
            exit_code,
            from,
            to: self.now(),
            request,
        }
    }

    /// Starts over with the text of a scenario, as requested by [`CallerRequest::Load`].
    pub fn load(&mut self, yaml: &str, name: &str) -> Answer {
        self.load_with(yaml, name, &mut |_| Ok(()))
    }

    /// The same for a caller with a disk: `bring` gives the scenario its files, or says why it cannot.
    pub fn load_with(
        &mut self,
        yaml: &str,
        name: &str,
        bring: &mut dyn FnMut(&mut Scenario) -> Result<(), String>,
    ) -> Answer {
        let from = self.now();
        let render = |mistakes: Diagnostics| mistakes.render(yaml, name, false);
        let loaded = ParsedScenario::parse(yaml)
            .map_err(render)
            .and_then(|(mut scenario, _)| {
                bring(&mut scenario).map_err(|why| why + "\n")?;
                ConsoleState::new(scenario, self.interrupter(), self.simulation().budget())
                    .map_err(render)
            });
        let loaded = loaded.and_then(|state| {
            self.undoable(|console| console.replace_state(state));
            self.steps.excess.take().map_or(Ok(()), Err)
        });
        let (text, exit_code) = match loaded {
            Ok(()) => {
                self.inside = None;

                let title = self.state.scenario.title.as_deref().unwrap_or(name);
                let steps = self.state.scenario.steps.len();
                let next = if steps == 0 {
                    ""
                } else {
                    "; `run until quiet` runs it"
                };
                (format!("{title}: {steps} steps{next}\n"), 0)
            }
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

    /// Runs a command: in the container, on a machine, or in the console if it needs the programs of that.
    fn answer(
        &mut self,
        typed: &Line,
        request: &mut Option<CallerRequest>,
    ) -> Result<(String, u8), String> {
        let line = &**typed.text();
        if line.lines().all(|it| it.trim_start().starts_with('#')) {
            return Ok((String::new(), 0));
        }
        if self.is_inside()
            && let Some(answer) = self.undoable(|console| console.answer_inside(line))
        {
            return Ok(answer);
        }
        let (word, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let rest = rest.trim();
        match word.strip_prefix('@') {
            // The rest of the pipeline is for the shell of that node, which also expands it.
            Some(node) if !rest.is_empty() && !node.contains(['$', '"', '\'']) => {
                let node = self.known_node(node)?;
                let line = Line::new(rest);
                if rest.starts_with("docker compose")
                    || script_of(&line).is_ok_and(|it| it.names_program(words::is_of_machine))
                {
                    let line = format!("ssh {} {}", quoted(&node), quoted(rest));
                    return self.run_here(&Line::new(line), request);
                }
                if words::is_own(rest.split_whitespace().next().unwrap_or_default()) {
                    return Err("after `@NODE` comes a command of its shell".to_owned());
                }
                script_of(&line)?;
                self.state.hand_over_shell(&node);
                Ok(self.undoable(|console| console.run_at(&node, line)))
            }
            // The user is root.
            None if word == "sudo" && !rest.is_empty() && !rest.starts_with("sudo") => {
                self.answer(&rest.into(), request)
            }
            // Docker asks for the key. No command looks like one, so the next line need not be awaited.
            None if line == "docker swarm unlock" && self.is_locked() => {
                Ok(("Please enter unlock key:\n".to_owned(), 0))
            }
            None if word.starts_with("SWMKEY-") && rest.is_empty() => {
                let line = format!("echo {} | docker swarm unlock", quoted(word));
                self.run_here(&Line::new(line), request)
            }
            // It would ask for a user and a password, and any will do.
            None if asks_for_credentials(line) => {
                let line = format!("echo secret | {line} -u user --password-stdin");
                let (text, exit_code) = self.run_here(&Line::new(line), request)?;
                Ok((text + "(any user and password work here)\n", exit_code))
            }
            None if matches!(word, "exit" | "logout") && self.is_nested() => {
                Ok((self.log_out().unwrap_or_default(), 0))
            }
            None if word == "exit" => self.run_program(word, rest, request).map(|text| (text, 0)),
            None if !is_script(line)
                && typed.script().is_ok()
                && !words::is_own(word)
                && !word.starts_with(['#', '"'])
                && !names_own_program(typed) =>
            {
                Err(programs::unknown(word))
            }
            _ => self.run_here(typed, request),
        }
    }

    /// Whether the manager at the current node waits for its unlock key.
    fn is_locked(&self) -> bool {
        let (node, swarm) = (
            self.simulation().node_of(&self.state.node),
            self.simulation().swarm(),
        );
        node.is_some_and(|node| swarm.is_up(node) && swarm.kernel.raft.awaited_key(node).is_some())
    }

    /// Runs a line in the shell of the current node.
    fn run_here(
        &mut self,
        line: &Line,
        request: &mut Option<CallerRequest>,
    ) -> Result<(String, u8), String> {
        let (script, node) = (script_of(line)?, self.state.node.clone());
        // The machine does not know how the last program of the console has ended.
        let needs_exit_code =
            line.text().contains("$?") && self.state.host(&node).shell().status != self.exit_code;
        if names_own_program(line) || needs_exit_code {
            return Ok(self.undoable(|console| console.run_script(script, request)));
        }
        self.state.hand_over_shell(&node);
        Ok(self.undoable(|console| {
            let answer = console.run_at(&node, line.clone());
            if !console
                .simulation()
                .unknown_programs()
                .any(words::is_program)
            {
                return answer;
            }
            // Only running it has shown that it needs the console, as with `xargs crash`.
            console.restart_step();
            console.run_script(script, request)
        }))
    }

    /// Runs a line on a machine and waits until it returns.
    fn run_at(&mut self, node: &str, line: Line) -> (String, u8) {
        let answer = self.state.docker(node, line);
        self.look_inside(node);
        answer
    }
}

/// Parses a time or a duration.
fn moment(text: &str) -> Result<SimTime, String> {
    let parsed = parse_duration(text).map(SimTime);
    parsed.map_err(|_| format!("`{text}` is not a duration; write 5s, 1m30s or 200ms"))
}

/// A time without trailing zeros: `12.4s`.
fn short(at: SimTime) -> String {
    let text = at.to_string();
    let digits = text.trim_end_matches('s');
    format!("{}s", digits.trim_end_matches('0').trim_end_matches('.'))
}

/// The script of a line. A scenario with a syntax error is invalid, so a session must not contain one.
fn script_of(line: &Line) -> Result<&Arc<Script>, String> {
    line.script()
        .map_err(|error| format!("this line cannot be read: {error}"))
}

/// Whether a line is `docker login`, at most with a registry.
fn asks_for_credentials(line: &str) -> bool {
    let rest = line.strip_prefix("docker login");
    rest.is_some_and(|rest| {
        let is_name = |it: char| it.is_ascii_alphanumeric() || ".:/-".contains(it);
        let registry = rest.strip_prefix(' ').filter(|it| !it.starts_with('-'));
        rest.is_empty() || registry.is_some_and(|it| it.chars().all(is_name))
    })
}

fn names_own_program(line: &Line) -> bool {
    // Only its second word tells Compose from other commands of docker.
    line.script().is_ok_and(|script| {
        script.names_program(words::is_program)
            || line.text().contains("docker compose ") && script.names_program(|it| it == "docker")
    })
}

/// The commands of a line, each with the operator before it, so that those for a machine are saved as they
/// were typed. A line without programs of the console stays whole.
fn commands_of(line: Line) -> Vec<(ListOperator, Line)> {
    let commands = line.pipelines();
    if names_own_program(&line) || commands.iter().any(|(_, it)| words::asks_caller(it.text())) {
        commands
    } else {
        vec![(ListOperator::Then, line)]
    }
}

pub use crate::compat::in_run_console::*;
