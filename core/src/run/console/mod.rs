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
mod overview;
mod play;
mod ports;
pub(crate) mod state;
#[cfg(test)]
mod tests;
mod words;

pub use beginning::beginning;
pub use complete::Completions;
pub use engine::{ExecOutput, is_shell, reads_input};
pub use play::Ahead;
pub use ports::PublishedPort;
pub use state::Interrupter;

use crate::base::diagnostic::{Diagnostics, nearest};
use crate::base::kernel::Fingerprint;
use crate::base::time::{SimTime, parse_duration};
use crate::docker::cli;
use crate::run::report::why;
use crate::run::scenario::{Operand, Scenario, Verb};
use crate::run::simulation::Simulation;
use crate::shell::syntax::ListOperator;
use crate::shell::{self, Line, is_script};
use container::Inside;
use state::ConsoleState;

/// The maximum number of undo steps.
const UNDO_COUNT_MAX: usize = 64;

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

/// The file name after `save` and `load`, with or without quotes.
fn file_name(text: &str) -> String {
    let words = shell::split(text).unwrap_or_default();
    match words.as_slice() {
        [name] => name.clone(),
        _ => text.to_owned(),
    }
}

/// A swarm in which lines are typed.
#[derive(Clone, Debug)]
pub struct Console {
    state: ConsoleState,
    interrupter: Interrupter,
    undo: Vec<ConsoleState>,
    redo: Vec<ConsoleState>,
    inside: Option<Inside>,
}

/// The result of a console command; an error is a message for the user.
type Said = Result<String, String>;

impl Console {
    /// A console at the beginning of a scenario.
    pub fn new(scenario: Scenario) -> Result<Self, Diagnostics> {
        let interrupter = Interrupter::default();
        let state = ConsoleState::new(scenario, interrupter.clone())?;
        Ok(Self {
            state,
            interrupter,
            undo: Vec::new(),
            redo: Vec::new(),
            inside: None,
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
    pub fn scenario(&self) -> Scenario {
        self.state.saved()
    }

    fn now(&self) -> SimTime {
        self.state.simulation.moment().time
    }

    /// Runs a line.
    pub fn type_line(&mut self, line: &str) -> Answer {
        let from = self.now();
        let mut request = None;
        // YAML treats these as line breaks, shells do not, so a saved file would lose them.
        let line = line.replace(['\u{85}', '\u{2028}', '\u{2029}'], " ");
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
        for (joint, command) in commands {
            match joint {
                ListOperator::And if exit_code != 0 => continue,
                ListOperator::Or if exit_code == 0 => continue,
                _ => {}
            }
            let (more, code) = self
                .answer(&command, &mut request)
                .unwrap_or_else(|refusal| (format!("{refusal}\n"), 1));
            text.push_str(&more);
            exit_code = code;
        }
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
        let from = self.now();
        let loaded = Scenario::parse(yaml)
            .and_then(|(scenario, _)| ConsoleState::new(scenario, self.interrupter()));
        let (text, exit_code) = match loaded {
            Ok(state) => {
                let before = std::mem::replace(&mut self.state, state);
                self.remember(before);
                let title = self.state.scenario.title.as_deref().unwrap_or(name);
                let steps = self.state.scenario.steps.len();
                let next = if steps == 0 {
                    ""
                } else {
                    "; `run until quiet` plays it"
                };
                (format!("{title}: {steps} steps{next}\n"), 0)
            }
            Err(mistakes) => (mistakes.render(yaml, name, false), 2),
        };
        Answer {
            text,
            exit_code,
            from,
            to: self.now(),
            request: None,
        }
    }

    fn answer(
        &mut self,
        typed: &Line,
        request: &mut Option<CallerRequest>,
    ) -> Result<(String, u8), String> {
        let line = &**typed.text();
        if line.is_empty() || line.starts_with('#') {
            return Ok((String::new(), 0));
        }
        if let Some(answer) = self.answer_inside(line) {
            return Ok(answer);
        }
        // The user is root.
        let line = line.strip_prefix("sudo ").map_or(line, str::trim_start);
        if let Some(rest) = line.strip_prefix('@') {
            let (node, rest) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
            let node = self.known_node(node)?;
            let rest = rest.trim();
            if rest.is_empty() {
                self.state.node = node;
                return Ok((String::new(), 0));
            }
            if words::is_own(rest.split_whitespace().next().unwrap_or_default()) {
                return Err("after `@NODE` comes a command of its shell".to_owned());
            }
            return self.docker(&node, rest.into());
        }
        let (word, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let rest = rest.trim();
        if !words::is_own(word) && is_script(line) {
            let node = self.state.node.clone();
            let is_whole = line.len() == typed.text().len();
            let line = if is_whole { typed.clone() } else { line.into() };
            return self.docker(&node, line);
        }
        self.word(word, rest, request).map(|text| (text, 0))
    }

    fn word(&mut self, word: &str, rest: &str, request: &mut Option<CallerRequest>) -> Said {
        match word {
            "on" => {
                self.state.node = self.known_node(rest)?;
                Ok(String::new())
            }
            "tick" => self.moving(|state| state.tick(rest)),
            "run" => self.moving(|state| state.run(rest)),
            "goto" => self.moving(|state| state.go_to(rest)),
            "undo" => Self::turn_back(&mut self.state, &mut self.undo, &mut self.redo, "undo"),
            "redo" => Self::turn_back(&mut self.state, &mut self.redo, &mut self.undo, "redo"),
            "status" => Ok(self.status()),
            "tasks" => Ok(self.tasks()),
            "events" => Ok(self.state.new_events()),
            "timeline" => Ok(self.state.all_events()),
            "explain" => self.explain(rest),
            "raft" => Ok(self.raft()),
            "save" | "save!" | "load" if rest.is_empty() => {
                Err(format!("{word} what? {word} FILE"))
            }
            "save" | "save!" => {
                let path = rest.strip_prefix("--force ").map(str::trim_start);
                *request = Some(CallerRequest::Save {
                    path: file_name(path.unwrap_or(rest)),
                    text: self.scenario().to_yaml(),
                    overwrites: path.is_some() || word == "save!",
                });
                Ok(String::new())
            }
            "load" => {
                let path = file_name(rest);
                *request = Some(CallerRequest::Load { path });
                Ok(String::new())
            }
            "seed" => self.seed(rest),
            "help" => help(rest),
            "exit" | "quit" => {
                *request = Some(CallerRequest::Exit);
                Ok(String::new())
            }
            _ => match Verb::find(word) {
                Some(verb) => self.act(verb, rest),
                None => Err(unknown(word)),
            },
        }
    }

    /// Runs a line in the shell of a node and waits until it returns.
    fn docker(&mut self, node: &str, line: Line) -> Result<(String, u8), String> {
        // A scenario with such a line is invalid, so the session could not be saved.
        if let Err(error) = line.script() {
            return Err(format!("this line cannot be read: {error}"));
        }
        let answer = self.undoable(|state| state.docker(node, line));
        self.look_inside(node);
        Ok(answer)
    }

    /// Runs something that can be undone if it changes the swarm.
    fn undoable<T>(&mut self, act: impl FnOnce(&mut ConsoleState) -> T) -> T {
        let before = self.state.clone();
        let result = act(&mut self.state);
        let version = |state: &ConsoleState| state.simulation.swarm().commit_count();
        if version(&before) != version(&self.state) {
            self.remember(before);
        }
        result
    }

    /// Runs an action, such as a fault.
    fn act(&mut self, verb: &Verb, rest: &str) -> Said {
        let mut words = verb.words(rest, |letter| letter == ',' || letter.is_whitespace());
        if words.is_empty() && verb.operand == Operand::Terminal {
            words.push(self.state.node.clone());
        }
        let action = verb.action(words.clone())?;
        for name in verb.nodes(&words) {
            self.known_node(name)?;
        }
        self.moving(|state| {
            state.find_free_moment();
            state.simulation.act(action);
            Ok(state.new_events())
        })
    }

    /// Runs something that may advance time, so that it can be undone.
    fn moving(&mut self, act: impl FnOnce(&mut ConsoleState) -> Said) -> Said {
        let before = self.state.clone();
        let said = act(&mut self.state);
        if before.simulation.fingerprint() != self.fingerprint()
            || before.simulation.moment() != self.state.simulation.moment()
        {
            self.remember(before);
        }
        said
    }

    fn remember(&mut self, before: ConsoleState) {
        if self.undo.len() == UNDO_COUNT_MAX {
            self.undo.remove(0);
        }
        self.undo.push(before);
        self.redo.clear();
    }

    fn turn_back(
        state: &mut ConsoleState,
        from: &mut Vec<ConsoleState>,
        to: &mut Vec<ConsoleState>,
        word: &str,
    ) -> Said {
        let earlier = from
            .pop()
            .ok_or_else(|| format!("there is nothing to {word}"))?;
        let now = earlier.simulation.moment().time;
        to.push(std::mem::replace(state, earlier));
        Ok(format!("at {}\n", short(now)))
    }

    fn explain(&self, rest: &str) -> Said {
        let words: Vec<&str> = rest.split_whitespace().collect();
        let (task, at) = match words.as_slice() {
            [task] => (*task, None),
            [task, "at", at] => (*task, Some(moment(at)?)),
            _ => return Err("usage: explain web.3 [at 30s]".to_owned()),
        };
        let mut past = None;
        if let Some(at) = at {
            if at > self.now() {
                return Err(format!("{} has not come yet", short(at)));
            }
            let past = past.insert(self.state.simulation.fork());
            past.seek(at);
        }
        let run = past.as_ref().unwrap_or(&self.state.simulation);
        why::ask(run, task).map(|why| why::render(&why))
    }

    fn seed(&mut self, rest: &str) -> Said {
        if rest.is_empty() {
            return Ok(format!("{}\n", self.state.scenario.seed));
        }
        let seed = rest
            .parse()
            .map_err(|_| format!("`{rest}` is no seed: a whole number is"))?;
        let mut scenario = Scenario::clone(&self.state.scenario);
        scenario.seed = seed;
        let state = ConsoleState::new(scenario, self.interrupter())
            .map_err(|_| "this cannot be played".to_owned())?;
        let before = std::mem::replace(&mut self.state, state);
        self.remember(before);
        Ok(format!("begun anew with seed {seed}\n"))
    }

    fn known_node(&self, name: &str) -> Result<String, String> {
        let names = self.node_names();
        if names.iter().any(|known| known == name) {
            return Ok(name.to_owned());
        }
        let hint = nearest(name, names.iter().map(String::as_str));
        // A similar name, or else one that ends with the given one.
        let hint = hint.or_else(|| {
            let mut names = names.iter().map(String::as_str);
            names.find(|known| known.ends_with(name))
        });
        let hint = hint.map_or_else(String::new, |near| format!("; did you mean {near}?"));
        Err(format!("there is no node called {name:?}{hint}"))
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

/// The commands of a line, each with the operator before it. A line without console commands stays whole:
/// the machine's shell runs it.
fn commands_of(line: Line) -> Vec<(ListOperator, Line)> {
    let is_own = |line: &Line| {
        let word = line.text().split_whitespace().next().unwrap_or_default();
        word.starts_with('@') || words::is_own(word)
    };
    let commands = line.pipelines();
    if commands.iter().any(|(_, command)| is_own(command)) {
        commands
    } else {
        vec![(ListOperator::Then, line)]
    }
}

fn unknown(word: &str) -> String {
    let root = cli::tree::ROOT.children.iter();
    if root.clone().any(|child| child.name == word) {
        return format!("unknown word {word:?}; did you mean `docker {word}`?");
    }
    if word == "docker-compose" {
        return "a swarm runs stacks: `docker stack deploy -c FILE STACK`".to_owned();
    }
    let words: Vec<String> = words::words().map(|word| word.name).collect();
    let programs = shell::PROGRAMS.iter().map(|program| program.name);
    let near = nearest(word, words.iter().map(String::as_str).chain(programs));
    match near {
        Some(near) => format!("unknown word {word:?}; did you mean `{near}`?"),
        None => format!("unknown word {word:?}; `help` lists what can be typed"),
    }
}

fn help(rest: &str) -> Said {
    if rest.is_empty() {
        return Ok(words::words().map(|word| word.row()).collect());
    }
    if rest == "docker" || rest.starts_with("docker ") {
        return Ok(format!("`{rest} --help` is docker's own help\n"));
    }
    if let Some(program) = shell::find(rest) {
        let usage = format!("{} {}", program.name, program.usage);
        return Ok(format!("  {usage:<30}  {}\n", program.about));
    }
    words::find(rest)
        .map(|word| word.row())
        .ok_or_else(|| unknown(rest))
}
