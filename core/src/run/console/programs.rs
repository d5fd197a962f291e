//! What the programs of the console do. `words` lists them.

use super::output::CallOutcome;
use super::state::ConsoleState;
use super::words::{self, ConsoleCall, ConsoleProgram, ProgramBody};
use super::{CallerRequest, Console, ConsoleResult, parse_time, short_time};
use crate::base::diagnostic::nearest;
use crate::docker::cli::{self, CommandOutput};
use crate::run::report::why;
use crate::run::scenario::{Action, NodeTerm, Operand, ParsedScenario, Verb, role_hint};
use crate::shell::{self, Call};

/// The maximum number of lines about earlier events that a command which lets time pass reports.
const EARLIER_LINE_COUNT_MAX: usize = 12;
const NODES_HELP: &str =
    "NODES: worker1, worker1+worker2, zone=a, node.role==manager, leader or node-of:web.1";
const PROGRAMS_HEADING: &str =
    "Programs of machines and containers; `help NAME` shows the options of one:";
const PROGRAMS_PER_ROW: usize = 14;

impl Console {
    /// Runs a call: here if the table has its program, or else at the current node.
    pub(super) fn call(&mut self, call: &Call) -> CallOutcome {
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
            CommandOutput::refused(why).into()
        })
    }

    fn run_program(&mut self, program: ConsoleProgram, call: &Call) -> Result<CallOutcome, String> {
        let name = &call.words[0];
        let arguments = &call.words[1..];
        if arguments == ["--help"]
            && let Some(help) = program.help()
        {
            return Ok(CallOutcome::printed(help));
        }

        let options = program
            .options
            .read(arguments)
            .map_err(|error| format!("{name}: {}", error.text()))?;
        let operands: Vec<&str> = options.operands.iter().map(String::as_str).collect();
        let text = operands.join(" ");
        let call = ConsoleCall {
            raw: call,
            name,
            options: &options,
            operands: &operands,
            text: text.trim(),
        };

        match program.run {
            ProgramBody::Types(run) => run(self, &call),
            ProgramBody::Prints(run) => {
                let mut outcome = CallOutcome::printed(run(self, &call)?);
                if std::mem::take(&mut self.state.has_missed_goal) {
                    outcome.output.exit_code = 1;
                }
                Ok(outcome)
            }
        }
    }

    /// `on`
    pub(super) fn switch_to(&mut self, node: &str) -> ConsoleResult {
        self.state.node = self.one_node(node)?;
        Ok(String::new())
    }

    /// `goto`
    pub(super) fn go_to(&mut self, call: &ConsoleCall<'_>) -> ConsoleResult {
        self.detach_steps();
        if parse_time(call.text)? < self.now() {
            return self.track_movement(|state| state.go_to(call.text));
        }
        self.let_time_pass(|state| state.go_to(call.text))
    }

    /// `save` and `load`
    pub(super) fn ask_for_file(&mut self, call: &ConsoleCall<'_>) -> ConsoleResult {
        let path = call.text.to_owned();
        if path.is_empty() {
            return Err(format!("usage: {} FILE", call.name));
        }

        self.request = Some(match call.name {
            "load" => CallerRequest::Load { path },
            name => CallerRequest::Save {
                path,
                text: self.saved().to_yaml(),
                overwrites: call.options.has("--force") || name == "save!",
            },
        });
        Ok(String::new())
    }

    /// Returns to the machine from which `ssh` has led here, or else ends the session.
    pub(super) fn exit(&mut self, call: &ConsoleCall<'_>) -> ConsoleResult {
        match call.name {
            "exit" | "logout" if let Some(previous) = self.state.logins.pop() => {
                let closed = std::mem::replace(&mut self.state.node, previous);
                Ok(format!("Connection to {closed} closed.\n"))
            }
            "logout" => Err(unknown(call.name)),
            _ => {
                self.request = Some(CallerRequest::Exit);
                Ok(String::new())
            }
        }
    }

    /// Runs an action, such as a fault.
    pub(super) fn act(&mut self, call: &ConsoleCall<'_>) -> ConsoleResult {
        let verb = Verb::find(call.name).ok_or_else(|| unknown(call.name))?;
        let mut words = verb.typed_words(call.text);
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

        self.track_movement(|state| {
            state.find_free_moment();
            let earlier = state.leave_out_earlier_events(0);
            state.simulation.act(action);
            Ok(earlier.to_owned() + &state.new_events())
        })
    }

    /// Lets time pass. The events that it reports begin with those of the commands before, if these
    /// are few.
    pub(super) fn let_time_pass(
        &mut self,
        act: impl FnOnce(&mut ConsoleState) -> ConsoleResult,
    ) -> ConsoleResult {
        self.track_movement(|state| {
            let reported_count = state.reported_count;
            let earlier = state.leave_out_earlier_events(EARLIER_LINE_COUNT_MAX);
            let text = act(state).inspect_err(|_| state.reported_count = reported_count)?;
            Ok(earlier.to_owned() + &text)
        })
    }

    /// Runs something that counts as a change if the simulation moves.
    pub(super) fn track_movement(
        &mut self,
        act: impl FnOnce(&mut ConsoleState) -> ConsoleResult,
    ) -> ConsoleResult {
        let before = self.state.simulation.position();
        let result = act(&mut self.state);
        self.steps.has_changed |= self.state.simulation.position() != before;
        result
    }

    /// `explain`
    pub(super) fn explain(&self, operands: &str) -> ConsoleResult {
        let words: Vec<&str> = operands.split_whitespace().collect();
        match words.as_slice() {
            [name] => why::ask_about(self.simulation(), name).map(|why| why.to_string()),
            [name, "at", time] => {
                let at = parse_time(time)?;
                if at > self.now() {
                    return Err(format!("{} is in the future", short_time(at)));
                }

                let mut past = self.simulation().fork();
                past.seek(at);
                why::ask_about(&past, name).map(|why| why.to_string())
            }
            _ => Err("usage: explain TASK|SERVICE|NODE [at 30s]".to_owned()),
        }
    }

    /// `seed`: shows the seed, or starts over with another.
    pub(super) fn seed(&mut self, operand: &str) -> ConsoleResult {
        if operand.is_empty() {
            return Ok(format!("{}\n", self.state.scenario.seed));
        }
        let seed = operand
            .parse()
            .map_err(|_| format!("`{operand}` is not a seed: expected a whole number"))?;

        let mut scenario = ParsedScenario::clone(&self.state.scenario);
        scenario.seed = seed;
        let lesson_begins_at = scenario.lesson.as_ref().map(|lesson| lesson.begins);
        let mut state = ConsoleState::new(scenario, self.interrupter(), self.simulation().budget())
            .map_err(|_| "the scenario cannot be simulated".to_owned())?;
        if let Some(lesson_begins_at) = lesson_begins_at {
            state.go_to_moment(lesson_begins_at);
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
            nodes => Err(format!("{word} names {} nodes; choose one", nodes.len())),
        }
    }

    /// Returns the name if a machine has it. The error suggests another.
    pub(super) fn known_node(&self, name: &str) -> Result<String, String> {
        let names = self.node_names();
        if names.iter().any(|machine| machine == name) {
            return Ok(name.to_owned());
        }
        if let Some(hint) = role_hint(name) {
            return Err(format!("there is no node called {name:?}; {hint}"));
        }

        // A similar name, or else one that ends with the given one.
        let candidates = || names.iter().map(String::as_str);
        let suggestion = nearest(name, candidates())
            .or_else(|| candidates().find(|machine| machine.ends_with(name)));
        Err(match suggestion {
            Some(near) => format!("there is no node called {name:?}; did you mean {near}?"),
            None => format!("there is no node called {name:?}"),
        })
    }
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
    match nearest(word, words.iter().map(String::as_str).chain(programs)) {
        Some(near) if word.contains(char::is_alphabetic) => {
            format!("unknown command {word:?}; did you mean `{near}`?")
        }
        _ => format!("unknown command {word:?}; `help` lists all commands"),
    }
}

/// `help`
pub(super) fn help(topic: &str) -> ConsoleResult {
    if topic.is_empty() {
        return Ok(general_help());
    }
    if topic == "docker" || topic.starts_with("docker ") {
        return Ok(format!("`{topic} --help` is docker's own help\n"));
    }
    if let Some(program) = shell::find(topic) {
        let usage = format!("{} {}", program.name, program.usage);
        return Ok(format!("  {usage:<30}  {}\n", program.about));
    }
    ConsoleProgram::named(topic)
        .and_then(ConsoleProgram::help)
        .ok_or_else(|| unknown(topic))
}

fn general_help() -> String {
    let commands: String = words::listed().filter_map(ConsoleProgram::help).collect();
    let names: Vec<&str> = shell::PROGRAMS.iter().map(|it| it.name).collect();
    let rows: Vec<String> = names
        .chunks(PROGRAMS_PER_ROW)
        .map(|row| row.join(" "))
        .collect();
    let programs = rows.join("\n  ");
    format!("{commands}\n{NODES_HELP}\n\n{PROGRAMS_HEADING}\n  {programs}\n")
}
