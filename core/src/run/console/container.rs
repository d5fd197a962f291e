//! An interactive shell in a container: `docker exec -it web.1.x2l sh`, until `exit`.
//!
//! Each line becomes a `docker exec` command, so that it can be saved and replayed; directory and
//! variables are passed as `-w` and `-e`. Console commands such as `tick` keep their meaning
//! inside.

use super::Console;
use super::commands::table::{self, ConsoleProgramKind};
use super::output::LineReply;
use super::undo::Budgeted;
use crate::base::ids::TaskId;
use crate::docker::daemon::container_shell;
use crate::run::scenario::SshCall;
use crate::shell::{self, BuiltPipeline, Files, Forecast, Line, Shell};
use crate::swarm::Swarm;

const NO_SSH: &str = "ssh: this is a container; `@NODE COMMAND` runs a command on a machine, \
                      as in a second terminal\n";
/// The exit code of a shell for a program that does not exist.
const NOT_FOUND: u8 = 127;

/// The container in which lines are typed.
#[derive(Clone, Debug)]
pub(super) struct OpenContainer {
    /// The machine on which the container runs.
    node: String,
    /// The container as `docker exec` named it.
    container: String,
    /// The hostname inside of the container.
    pub(super) hostname: String,
    /// The shell with which a program starts in the container.
    initial_shell: Shell,
    /// The shell as the last line has left it.
    shell: Shell,
    /// Whether `exit` ends the container.
    is_main: bool,
    /// The container in which `@NODE` has opened this one, as in a second terminal.
    outer: Option<Box<OpenContainer>>,
}

/// Whether words name a command of the console that keeps its meaning in a container.
fn is_console_command(words: &[String]) -> bool {
    table::kind_of(words).is_some_and(|kind| kind != ConsoleProgramKind::Machine)
}

impl OpenContainer {
    /// What a line will do. A command of the console counts only at the start of a pipeline.
    pub(super) fn forecast(&self, line: &Line) -> Forecast {
        let has_input = false;
        let forecast = line.forecast(&self.shell, &Files::default(), has_input, &|_| false);
        Forecast {
            may_call: forecast.heads.iter().any(|head| is_console_command(head)),
            ..forecast
        }
    }

    /// The variables that the typed lines have set.
    fn variables(&self) -> impl Iterator<Item = (&str, &str)> {
        self.shell.variables().filter(|(name, value)| {
            !matches!(*name, "PWD" | "OLDPWD") && self.initial_shell.value(name) != Some(value)
        })
    }

    /// The `docker exec` command for a line.
    fn exec(&self, line: &Line, reads_status: bool) -> Line {
        let mut words = vec!["docker".to_owned(), "exec".to_owned()];
        words.extend(self.exec_flags());
        words.push(self.container.clone());

        // A plain command needs no shell, except to say that its program is unknown.
        let prelude = self.prelude(reads_status);
        if let Some(plain) = line.plain_words()
            && plain
                .first()
                .is_some_and(|name| shell::find(name).is_some())
            && prelude.is_empty()
        {
            words.extend(plain);
        } else {
            words.extend(["sh".to_owned(), "-c".to_owned(), prelude + line.text()]);
        }
        BuiltPipeline::typed(&words).line()
    }

    /// The flags that pass on the directory, the variables and the user of the current shell.
    fn exec_flags(&self) -> Vec<String> {
        let mut flags = Vec::new();
        let mut add = |flag: &str, value: &str| flags.extend([flag.to_owned(), value.to_owned()]);

        if self.shell.directory != self.initial_shell.directory {
            add("-w", &self.shell.directory);
        }
        for (name, value) in self.variables() {
            add("-e", &format!("{name}={value}"));
        }
        if let Some(user) = &self.shell.user
            && self.shell.user != self.initial_shell.user
        {
            add("-u", user);
        }
        flags
    }

    /// The commands that restore what flags cannot pass on: unset variables and `$?`.
    fn prelude(&self, reads_status: bool) -> String {
        let mut commands = Vec::new();
        for (name, _) in self.initial_shell.variables() {
            if self.shell.value(name).is_none() {
                commands.push(format!("unset {name}; "));
            }
        }
        if self.shell.status != 0 && reads_status {
            commands.push(format!("(exit {}); ", self.shell.status));
        }
        commands.concat()
    }
}

/// The machine of a standalone container, or of that of a task.
fn host_of(swarm: &Swarm, container: TaskId) -> Option<&str> {
    if let Some(standalone) = swarm.standalones().get(container) {
        return Some(standalone.host.as_str());
    }
    let node = swarm.task_of(container)?.node_id?;
    Some(swarm.kernel.store.node(node)?.hostname())
}

impl Console {
    /// Whether `exit` leaves a container and not the console.
    pub fn is_inside(&self) -> bool {
        self.inside.is_some()
    }

    /// Enters a container if the last line started an interactive shell there.
    pub(super) fn enter_container_shell(&mut self, node: &str) {
        let simulation = &self.state.simulation;
        let Some(ended) = simulation.container_shell().filter(|it| it.is_interactive) else {
            return;
        };

        let swarm = simulation.swarm();
        // `--host` may have chosen another machine.
        let node = host_of(swarm, ended.task).unwrap_or(node);

        let mut outer = self.inside.take().map(Box::new);
        let depth = std::iter::successors(outer.as_ref(), |it| it.outer.as_ref()).count();
        if depth > SshCall::DEPTH_MAX {
            outer = None;
        }

        self.inside = Some(OpenContainer {
            node: node.to_owned(),
            container: ended.name.clone(),
            hostname: ended.shell.value("HOSTNAME").unwrap_or_default().to_owned(),
            initial_shell: container_shell(swarm, ended.task),
            shell: ended.shell.clone(),
            is_main: ended.is_main,
            outer,
        });
    }

    /// Runs a line while the console is in a container. None if it is in none.
    pub(super) fn run_line_in_container(&mut self, line: &Line) -> Option<Budgeted<LineReply>> {
        let inside = self.inside.as_ref()?;
        let forecast = inside.forecast(line);
        let first_command = forecast.head();

        Some(match first_command {
            [name, arguments @ ..] if name == "exit" => {
                // The container's shell has to expand an argument, as in `exit $?`.
                let text = if arguments.is_empty() {
                    "exit"
                } else {
                    line.text()
                };
                self.undoable(|console| console.leave_container(text))
            }
            [name, ..] if name == "ssh" => Budgeted::within_budget(LineReply {
                text: NO_SSH.to_owned(),
                exit_code: NOT_FOUND,
            }),
            // The console's own commands run outside of the container, but see its variables.
            // `logout` is left to the container, or it would close the `ssh` that has led here.
            [name, ..]
                if is_console_command(first_command)
                    && name != "logout"
                    && let Ok(script) = line.script() =>
            {
                let mut shell = self.shell();
                for (name, value) in inside.variables() {
                    shell.set(name, value);
                }
                self.undoable(|console| console.run_script(script, &shell, None).into())
            }
            _ => {
                let line = inside.exec(line, forecast.reads_status);
                self.undoable(|console| console.exec_inside(line))
            }
        })
    }

    /// Gives `exit` to the first process of the container, if the console stands for that.
    fn leave_container(&mut self, exit: &str) -> LineReply {
        let Some(mut inside) = self.inside.take() else {
            return LineReply::default();
        };
        self.inside = inside.outer.take().map(|it| *it);
        if !inside.is_main {
            return LineReply::default();
        }

        let attach = BuiltPipeline::typed(&["docker", "attach", &inside.container]);
        let line = attach.reading(Some(&format!("{exit}\n"))).line();
        self.state.run_line(&inside.node, line)
    }

    /// Runs a `docker exec` line for the open container, if any, and keeps the state of its shell.
    fn exec_inside(&mut self, line: Line) -> LineReply {
        let Some(inside) = &mut self.inside else {
            return LineReply::default();
        };
        let answer = self.state.run_line(&inside.node, line);
        match self.state.simulation.container_shell() {
            Some(ended) => inside.shell = ended.shell.clone(),
            // The engine could not start the shell: the container has ended, or its node is down.
            None => self.inside = inside.outer.take().map(|it| *it),
        }
        answer
    }
}
