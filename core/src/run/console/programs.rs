//! What the programs of the console do. `words` lists them.

use super::state::ConsoleState;
use super::words::{self, Called, ConsoleCall, ConsoleProgram, ProgramBody};
use super::{CallerRequest, Console, ConsoleResult, moment, short};
use crate::base::diagnostic::nearest;
use crate::docker::cli::{self, CommandOutput};
use crate::run::report::why;
use crate::run::scenario::{Action, NodeTerm, Operand, ParsedScenario, Verb, role_hint};
use crate::shell::{self, Call};

/// The maximum number of lines about earlier events that a command which lets time pass reports.
const EARLIER_LINE_COUNT_MAX: usize = 12;
const NODES_HELP: &str =
    "NODES: worker1, worker1+worker2, zone=a, node.role==manager, leader or node-of:web.1";

impl Console {
    /// Runs a call: here if the table has its program, or else at the current node.
    pub(super) fn call(&mut self, call: &Call) -> Called {
        let Some(program) = ConsoleProgram::of(call) else {
            return self.type_here(call, &call.words, call.input.as_deref());
        };
        self.run_program(program, call).unwrap_or_else(|why| {
            // `network ls` and `stop web` rather lack their `docker` than name a wrong node.
            let name = &call.words[0];
            let why = if words::is_alias(name) && is_docker_command(name) {
                self.unsupported(unknown(name))
            } else {
                why
            };
            (CommandOutput::refused(why), String::new())
        })
    }

    fn run_program(&mut self, program: ConsoleProgram, call: &Call) -> Result<Called, String> {
        let (name, arguments) = (&call.words[0], &call.words[1..]);
        if let Some(help) = program.help().filter(|_| arguments == ["--help"]) {
            return Ok(printed(help));
        }
        let options = &program.options.read(arguments);
        let options = options
            .as_ref()
            .map_err(|error| format!("{name}: {}", error.text()))?;
        let operands: Vec<&str> = options.operands.iter().map(String::as_str).collect();
        let text = operands.join(" ");
        let it = ConsoleCall {
            call,
            name,
            options,
            operands: &operands,
            text: text.trim(),
        };
        match program.run {
            ProgramBody::Types(run) => run(self, &it),
            ProgramBody::Says(run) => {
                let (output, note) = printed(run(self, &it)?);
                let exit_code = u8::from(std::mem::take(&mut self.state.has_missed_goal));
                Ok((output.with_exit_code(exit_code), note))
            }
        }
    }

    pub(super) fn switch_to(&mut self, node: &str) -> ConsoleResult {
        self.state.node = self.one_node(node)?;
        Ok(String::new())
    }

    pub(super) fn go_to(&mut self, it: &ConsoleCall<'_>) -> ConsoleResult {
        self.detach_steps();
        if moment(it.text)? < self.now() {
            return self.moving(|state| state.go_to(it.text));
        }
        self.passing(|state| state.go_to(it.text))
    }

    /// `save` and `load`
    pub(super) fn ask_for_file(&mut self, it: &ConsoleCall<'_>) -> ConsoleResult {
        let path = it.text.to_owned();
        if path.is_empty() {
            return Err(format!("usage: {} FILE", it.name));
        }
        self.request = Some(match it.name {
            "load" => CallerRequest::Load { path },
            name => CallerRequest::Save {
                path,
                text: self.saved().to_yaml(),
                overwrites: it.options.has("--force") || name == "save!",
            },
        });
        Ok(String::new())
    }

    /// Returns to the machine from which `ssh` has led here, or else ends the session.
    pub(super) fn exit(&mut self, it: &ConsoleCall<'_>) -> ConsoleResult {
        match it.name {
            "exit" | "logout" if let Some(back) = self.state.logins.pop() => {
                let left = std::mem::replace(&mut self.state.node, back);
                Ok(format!("Connection to {left} closed.\n"))
            }
            "logout" => Err(unknown(it.name)),
            _ => {
                self.request = Some(CallerRequest::Exit);
                Ok(String::new())
            }
        }
    }

    /// Runs an action, such as a fault.
    pub(super) fn act(&mut self, it: &ConsoleCall<'_>) -> ConsoleResult {
        let verb = Verb::find(it.name).ok_or_else(|| unknown(it.name))?;
        let mut words = verb.typed_words(it.text);
        if words.is_empty() && verb.operand == Operand::Terminal {
            words.push(self.state.node.clone());
        }
        let action = verb.action(words)?;
        for name in action.node_words() {
            self.check_nodes(&name).map_err(|why| match action {
                Action::Join { .. } if self.source().lesson.is_none() => {
                    format!("{why}\n`docker-machine create {name}` adds such a machine")
                }
                _ => why,
            })?;
        }
        self.moving(|state| {
            state.find_free_moment();
            let earlier = state.leave_out_earlier_events(0);
            state.simulation.act(action);
            Ok(earlier.to_owned() + &state.new_events())
        })
    }

    /// Lets time pass. The events that it reports begin with those of the commands before, if these
    /// are few.
    pub(super) fn passing(
        &mut self,
        act: impl FnOnce(&mut ConsoleState) -> ConsoleResult,
    ) -> ConsoleResult {
        self.moving(|state| {
            let reported_count = state.reported_count;
            let earlier = state.leave_out_earlier_events(EARLIER_LINE_COUNT_MAX);
            let said = act(state).inspect_err(|_| state.reported_count = reported_count)?;
            Ok(earlier.to_owned() + &said)
        })
    }

    /// Runs something that counts as a change if the simulation moves.
    pub(super) fn moving(
        &mut self,
        act: impl FnOnce(&mut ConsoleState) -> ConsoleResult,
    ) -> ConsoleResult {
        let before = self.state.simulation.position();
        let said = act(&mut self.state);
        self.steps.has_changed |= self.state.simulation.position() != before;
        said
    }

    pub(super) fn explain(&self, rest: &str) -> ConsoleResult {
        let words: Vec<&str> = rest.split_whitespace().collect();
        let (task, at) = match words.as_slice() {
            [task] => (*task, None),
            [task, "at", at] => (*task, Some(moment(at)?)),
            _ => return Err("usage: explain TASK|SERVICE|NODE [at 30s]".to_owned()),
        };
        let mut past = None;
        if let Some(at) = at {
            if at > self.now() {
                return Err(format!("{} is in the future", short(at)));
            }
            let past = past.insert(self.state.simulation.fork());
            past.seek(at);
        }
        let run = past.as_ref().unwrap_or(&self.state.simulation);
        why::ask_about(run, task).map(|why| why.to_string())
    }

    pub(super) fn seed(&mut self, rest: &str) -> ConsoleResult {
        if rest.is_empty() {
            return Ok(format!("{}\n", self.state.scenario.seed));
        }
        let seed = rest
            .parse()
            .map_err(|_| format!("`{rest}` is not a seed: expected a whole number"))?;
        let mut scenario = ParsedScenario::clone(&self.state.scenario);
        scenario.seed = seed;
        let begins = scenario.lesson.as_ref().map(|lesson| lesson.begins);
        let mut state = ConsoleState::new(scenario, self.interrupter(), self.simulation().budget())
            .map_err(|_| "the scenario cannot be simulated".to_owned())?;
        if let Some(begins) = begins {
            state.go_to_moment(begins);
            state.reported_count = state.simulation.record_count();
        }
        self.replace_state(state);
        self.inside = None;
        Ok(format!("started over with seed {seed}\n"))
    }

    /// Refuses the unknown machines in a word such as `worker1+worker2`.
    pub(super) fn check_nodes(&self, word: &str) -> Result<(), String> {
        let machines = &self.state.scenario.nodes;
        for name in NodeTerm::names(word, &|name| machines.iter().any(|it| it.name == name)) {
            self.known_node(name)?;
        }
        Ok(())
    }

    /// Returns the machines that a word names now.
    pub(super) fn named_nodes(&self, word: &str) -> Result<Vec<String>, String> {
        self.check_nodes(word)?;
        self.simulation().machines_named(word)
    }

    /// Returns the machine that a word names now, where only one can be meant.
    pub(super) fn one_node(&self, word: &str) -> Result<String, String> {
        match &self.named_nodes(word)?[..] {
            [only] => Ok(only.clone()),
            all => Err(format!("{word} names {} nodes; choose one", all.len())),
        }
    }

    pub(super) fn known_node(&self, name: &str) -> Result<String, String> {
        let names = self.node_names();
        if names.iter().any(|known| known == name) {
            return Ok(name.to_owned());
        }
        if let Some(hint) = role_hint(name) {
            return Err(format!("there is no node called {name:?}; {hint}"));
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

/// The result of a program that succeeds.
pub(super) fn printed(text: String) -> Called {
    (CommandOutput::printed(text), String::new())
}

fn is_docker_command(word: &str) -> bool {
    cli::tree::ROOT.children.iter().any(|it| it.name == word)
}

/// The error for a line that begins with no program.
pub(super) fn unknown(word: &str) -> String {
    if is_docker_command(word) {
        return format!("unknown command {word:?}; did you mean `docker {word}`?");
    }
    if let Some(why) = shell::machine_tool(word) {
        return why;
    }
    let words: Vec<String> = words::listed().map(ConsoleProgram::name).collect();
    let programs = shell::PROGRAMS.iter().map(|program| program.name);
    let near = nearest(word, words.iter().map(String::as_str).chain(programs));
    match near.filter(|_| word.contains(char::is_alphabetic)) {
        Some(near) => format!("unknown command {word:?}; did you mean `{near}`?"),
        None => format!("unknown command {word:?}; `help` lists all commands"),
    }
}

pub(super) fn help(rest: &str) -> ConsoleResult {
    if rest.is_empty() {
        let rows: String = words::listed().filter_map(ConsoleProgram::help).collect();
        let names: Vec<&str> = shell::PROGRAMS.iter().map(|it| it.name).collect();
        let lines: Vec<String> = names.chunks(14).map(|it| it.join(" ")).collect();
        return Ok(format!(
            "{rows}\n{NODES_HELP}\n\nPrograms of machines and containers; `help NAME` shows the options of one:\n  {}\n",
            lines.join("\n  ")
        ));
    }
    if rest == "docker" || rest.starts_with("docker ") {
        return Ok(format!("`{rest} --help` is docker's own help\n"));
    }
    if let Some(program) = shell::find(rest) {
        let usage = format!("{} {}", program.name, program.usage);
        return Ok(format!("  {usage:<30}  {}\n", program.about));
    }
    ConsoleProgram::named(rest)
        .and_then(ConsoleProgram::help)
        .ok_or_else(|| unknown(rest))
}
