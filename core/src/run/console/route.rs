//! Decides who runs a line.
//!
//! A machine runs it, and a saved session has it as it was typed, if its forecast rules out every
//! program of the console. Otherwise the console runs its shell, and decides call by call
//! (`script`).

use std::sync::Arc;

use super::words::{self, ConsoleProgramKind};
use super::{Console, programs};
use crate::shell::syntax::{ListOperator, Script};
use crate::shell::{Call, Forecast, Line, Printed, split};

/// The output of a line, and its exit code.
pub(super) type Answered = (String, u8);

impl Console {
    /// What a line will do in the shell of a node.
    pub(super) fn forecast(&self, node: &str, line: &Line, has_input: bool) -> Forecast {
        let (shell, host) = (self.shell_at(node), self.state.host(node));
        line.forecast(
            (&shell, host.files()),
            has_input,
            &words::may_be_console_call,
        )
    }

    /// The commands of a line, each with the operator before it, so that those for a machine are
    /// saved as they were typed. A line without programs of the console stays whole. The error is
    /// for a command for the caller that is not the last one.
    pub(super) fn commands_of(&self, line: Line) -> Result<Vec<(ListOperator, Line)>, String> {
        let commands = line.pipelines();
        let Some((_, earlier)) = commands.split_last().filter(|it| !it.1.is_empty()) else {
            return Ok(commands);
        };
        let forecast = match &self.inside {
            Some(inside) => inside.forecast(&line),
            None => self.forecast(&self.state.node, &line, false),
        };
        let asks_caller =
            |head: &Vec<String>| words::kind_of(head) == Some(ConsoleProgramKind::Caller);
        match forecast.heads.iter().position(asks_caller) {
            Some(index) if let Some((_, asks)) = earlier.get(index) => Err(not_last(asks)),
            None if !forecast.may_call => Ok(vec![(ListOperator::Then, line)]),
            _ => Ok(commands),
        }
    }

    /// Runs a command: in the container, on a machine, or in the console.
    pub(super) fn answer(&mut self, line: &Line) -> Result<Answered, String> {
        if line.script().is_ok_and(|script| script.items.is_empty()) {
            return Ok(Answered::default());
        }
        if let Some((node, rest)) = addressed(line.text()) {
            let line = Line::new(rest);
            let mut output = String::new();
            let mut worst_code = 0;
            for node in self.named_nodes(&node)? {
                let (text, exit_code) = self.answer_at(&node, &line)?;
                output += &text;
                worst_code = worst_code.max(exit_code);
            }
            return Ok((output, worst_code));
        }
        if let Some(answer) = self.run_line_in_container(line) {
            return Ok(answer);
        }
        if let Err(why) = line.parsed()
            && why.is_unsupported
        {
            self.unsupported(why.error.to_string());
        }
        let (script, node) = (script_of(line)?, self.state.node.clone());
        let forecast = self.forecast(&node, line, false);
        match forecast.head() {
            // At the start of a command it leaves the console, and anywhere else a script.
            words @ [name, ..] if name == "exit" => {
                let (output, _) = self.call(&Call {
                    program: None,
                    words: words.to_vec(),
                    input: None,
                    shell: self.shell(),
                });
                return Ok((output.stdout + &output.stderr, output.exit_code));
            }
            [name, ..]
                if !forecast.may_call
                    && !name.contains('/')
                    && crate::shell::find(name).is_none() =>
            {
                return Err(self.unsupported(programs::unknown(name)));
            }
            _ => {}
        }
        // The machine does not know how the last program of the console has ended.
        let needs_exit_code =
            forecast.reads_status && self.state.host(&node).shell().status != self.exit_code;
        if forecast.may_call || needs_exit_code {
            let shell = self.shell();
            return Ok(shown(
                self.undoable(|console| console.run_script(script, &shell, None)),
            ));
        }
        Ok(self.run_at(&node, line))
    }

    /// `@NODE` at the start of a pipeline: the rest is for the shell of that node, which also
    /// expands it.
    fn answer_at(&mut self, node: &str, line: &Line) -> Result<Answered, String> {
        let (script, forecast) = (script_of(line)?, self.forecast(node, line, false));
        refuse_at_node(forecast.head())?;
        if forecast.may_call {
            return Ok(shown(
                self.undoable(|console| console.visit(node, script, None)),
            ));
        }
        Ok(self.run_at(node, line))
    }

    /// Runs a line on a machine and waits until it returns.
    fn run_at(&mut self, node: &str, line: &Line) -> Answered {
        self.state.hand_over_shell(node);
        self.undoable(|console| {
            let answer = console.state.docker(node, line.clone());
            console.enter_container_shell(node);
            answer
        })
    }
}

/// The node of `@NODE` at the start of a text, and the rest. That is a line of its own, such as a
/// loop.
pub(super) fn addressed(text: &str) -> Option<(String, &str)> {
    let (first, rest) = text.split_once(char::is_whitespace)?;
    let word = split(first).ok()?.pop()?;
    Some((word.strip_prefix('@')?.to_owned(), rest.trim())).filter(|it| !it.1.is_empty())
}

/// Refuses the commands of the simulator after `@NODE`: they are the same on every node.
pub(super) fn refuse_at_node(words: &[String]) -> Result<(), String> {
    match words::kind_of(words) {
        None | Some(ConsoleProgramKind::Machine) => Ok(()),
        _ => Err("after `@NODE` comes a command of its shell".to_owned()),
    }
}

/// The error for a command for the caller that another one follows.
pub(super) fn not_last(command: &Line) -> String {
    format!("`{}` has to stand at the end of a line", command.text())
}

/// The script of a line. A scenario with a syntax error is invalid, so a session must not contain
/// one.
fn script_of(line: &Line) -> Result<&Arc<Script>, String> {
    line.script()
        .map_err(|error| format!("this line cannot be read: {error}"))
}

/// Both streams as a terminal shows them.
pub(super) fn shown((printed, exit_code): (Printed, u8)) -> Answered {
    (
        printed.into_iter().map(|(_, text)| text).collect(),
        exit_code,
    )
}
