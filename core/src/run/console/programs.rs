//! What the programs of the console do. `words` lists them.

use super::state::ConsoleState;
use super::{CallerRequest, Console, Said, moment, short, words};
use crate::base::diagnostic::nearest;
use crate::docker::cli;
use crate::run::report::why;
use crate::run::scenario::{Operand, ParsedScenario, Verb};
use crate::shell;

impl Console {
    /// Runs a program of the console. `rest` has its arguments.
    pub(super) fn run_program(
        &mut self,
        word: &str,
        rest: &str,
        request: &mut Option<CallerRequest>,
    ) -> Said {
        match word {
            _ if rest == "--help" => help(word),
            "on" => {
                self.state.node = self.known_node(rest)?;
                Ok(String::new())
            }
            "tick" => self.moving(|state| state.tick(rest)),
            "run" => self.moving(|state| state.run(rest)),
            "goto" => {
                self.detach_steps();
                self.moving(|state| state.go_to(rest))
            }
            "undo" => self.undo(),
            "redo" => self.redo(),
            "status" => Ok(self.status()),
            "tasks" => Ok(self.tasks()),
            "events" => Ok(self.state.new_events()),
            "timeline" => Ok(self.state.all_events()),
            "explain" => self.explain(rest),
            "raft" => Ok(self.raft()),
            "save" | "save!" | "load" if rest.is_empty() => Err(format!("usage: {word} FILE")),
            "save" | "save!" => {
                let path = rest.strip_prefix("--force ").map(str::trim_start);
                *request = Some(CallerRequest::Save {
                    path: path.unwrap_or(rest).to_owned(),
                    text: self.saved().to_yaml(),
                    overwrites: path.is_some() || word == "save!",
                });
                Ok(String::new())
            }
            "load" => {
                let path = rest.to_owned();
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

    /// Runs something that counts as a change if the simulation moves.
    pub(super) fn moving(&mut self, act: impl FnOnce(&mut ConsoleState) -> Said) -> Said {
        let before = self.state.simulation.position();
        let said = act(&mut self.state);
        self.steps.has_changed |= self.state.simulation.position() != before;
        said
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
                return Err(format!("{} is in the future", short(at)));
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

    pub(super) fn known_node(&self, name: &str) -> Result<String, String> {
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

/// The error for a line that begins with no program.
pub(super) fn unknown(word: &str) -> String {
    let root = cli::tree::ROOT.children.iter();
    if root.clone().any(|child| child.name == word) {
        return format!("unknown command {word:?}; did you mean `docker {word}`?");
    }
    if let Some(why) = shell::out_of_scope(word) {
        return why;
    }
    let words: Vec<String> = words::words().map(|word| word.name).collect();
    let programs = shell::PROGRAMS.iter().map(|program| program.name);
    let near = nearest(word, words.iter().map(String::as_str).chain(programs));
    match near {
        Some(near) => format!("unknown command {word:?}; did you mean `{near}`?"),
        None => format!("unknown command {word:?}; `help` lists all commands"),
    }
}

fn help(rest: &str) -> Said {
    if rest.is_empty() {
        let rows: String = words::words().map(|word| word.row()).collect();
        let names: Vec<&str> = shell::PROGRAMS.iter().map(|it| it.name).collect();
        let lines: Vec<String> = names.chunks(14).map(|it| it.join(" ")).collect();
        return Ok(format!(
            "{rows}\nPrograms of machines and containers; `help NAME` shows the options of one:\n  {}\n",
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
    words::find(rest)
        .map(|word| word.row())
        .ok_or_else(|| unknown(rest))
}
