//! The commands that only the console has. `table` lists them with their options and help, and the
//! other modules carry them out.

mod actions;
mod docker;
mod help;
mod jq;
mod machine;
mod new_machine;
mod overview;
mod session;
pub(super) mod table;
mod time;

use super::Console;
use super::output::CallOutcome;
use crate::docker::cli::CommandOutput;
use crate::shell::Call;
use help::is_docker_command;
pub(super) use help::unknown;
use table::{ConsoleCall, ConsoleProgram, ProgramBody};

impl Console {
    /// Runs a call: here if the table has its program, or else at the current node.
    pub(super) fn call(&mut self, call: &Call) -> CallOutcome {
        let Some(program) = ConsoleProgram::of(call) else {
            return self.type_here(call, &call.words, call.input.as_deref());
        };

        self.run_program(program, call).unwrap_or_else(|why| {
            // `network ls` and `stop web` rather lack their `docker` than name a wrong node.
            let name = &call.words[0];
            let why = if table::is_alias(name) && is_docker_command(name) {
                self.note_unsupported(unknown(name))
            } else {
                why
            };
            CommandOutput::refused(why).into()
        })
    }

    /// Parses the options of a console program and runs it, or prints its help.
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
            ProgramBody::Executes(run) => run(self, &call),
            ProgramBody::Prints(run) => run(self, &call).map(CallOutcome::printed),
        }
    }
}
