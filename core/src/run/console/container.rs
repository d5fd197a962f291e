//! An interactive shell in a container: `docker exec -it web.1.x2l sh`, until `exit`.
//!
//! Each line becomes a `docker exec` command, so that it can be saved and replayed; directory and
//! variables are passed as `-w` and `-e`. Console commands such as `tick` keep their meaning
//! inside.

use super::Console;
use super::route::{Answered, shown};
use super::words::{self, ConsoleProgramKind};
use crate::docker::daemon::container_shell;
use crate::run::scenario::SshCall;
use crate::shell::{self, BuiltPipeline, Files, Forecast, Line, Shell};

/// The container in which lines are typed.
#[derive(Clone, Debug)]
pub(super) struct Inside {
    /// Its node.
    node: String,
    /// The container as `docker exec` named it.
    container: String,
    /// Its hostname.
    pub(super) hostname: String,
    /// The initial shell of the container, and the current one.
    first: Shell,
    shell: Shell,
    /// Whether `exit` ends the container.
    is_main: bool,
    /// The container in which `@NODE` has opened this one, as in a second terminal.
    outer: Option<Box<Inside>>,
}

/// Whether words name a command of the console that keeps its meaning in a container.
fn is_own(words: &[String]) -> bool {
    words::kind_of(words).is_some_and(|kind| kind != ConsoleProgramKind::Machine)
}

impl Inside {
    /// What a line will do. A command of the console counts only at the start of a pipeline.
    pub(super) fn forecast(&self, line: &Line) -> Forecast {
        let forecast = line.forecast((&self.shell, &Files::default()), false, &|_| false);
        Forecast {
            may_call: forecast.heads.iter().any(|head| is_own(head)),
            ..forecast
        }
    }

    /// The variables that its lines have set.
    fn variables(&self) -> impl Iterator<Item = (&str, &str)> {
        self.shell.variables().filter(|(name, value)| {
            !matches!(*name, "PWD" | "OLDPWD") && self.first.value(name) != Some(value)
        })
    }

    /// The `docker exec` command for a line.
    fn exec(&self, line: &Line, reads_status: bool) -> Line {
        let mut words = vec!["docker".to_owned(), "exec".to_owned()];
        let mut add = |flag: &str, value: &str| words.extend([flag, value].map(str::to_owned));
        if self.shell.directory != self.first.directory {
            add("-w", &self.shell.directory);
        }
        for (name, value) in self.variables() {
            add("-e", &format!("{name}={value}"));
        }
        if let Some(user) = self
            .shell
            .user
            .as_ref()
            .filter(|_| self.shell.user != self.first.user)
        {
            add("-u", user);
        }
        words.push(self.container.clone());
        // What flags cannot pass on is restored by commands.
        let unset = self
            .first
            .variables()
            .filter(|(name, _)| self.shell.value(name).is_none());
        let mut restored: Vec<String> = unset.map(|(name, _)| format!("unset {name}; ")).collect();
        restored.extend(
            (self.shell.status != 0 && reads_status)
                .then(|| format!("(exit {}); ", self.shell.status)),
        );
        // A plain command needs no shell, except to say that its program is unknown.
        let is_known =
            |words: &Vec<String>| words.first().is_some_and(|it| shell::find(it).is_some());
        match line.plain_words().filter(is_known) {
            Some(plain) if restored.is_empty() => words.extend(plain),
            _ => words.extend([
                "sh".to_owned(),
                "-c".to_owned(),
                restored.concat() + line.text(),
            ]),
        }
        BuiltPipeline::typed(&words).line()
    }
}

impl Console {
    /// Whether `exit` leaves a container and not the console.
    pub fn is_inside(&self) -> bool {
        self.inside.is_some()
    }

    /// Enters a container if the last line started an interactive shell there.
    pub(super) fn enter_container_shell(&mut self, node: &str) {
        let simulation = &self.state.simulation;
        let Some(left) = simulation.container_shell().filter(|it| it.is_interactive) else {
            return;
        };
        let swarm = simulation.swarm();
        // `--host` may have chosen another machine.
        let of_task = || {
            swarm
                .kernel
                .store
                .node(swarm.task_of(left.task)?.node_id?)
                .map(|node| node.hostname())
        };
        let node = swarm
            .standalones()
            .get(left.task)
            .map(|it| it.host.as_str())
            .or_else(of_task)
            .unwrap_or(node);
        let outer = self.inside.take().map(Box::new);
        let depth = std::iter::successors(outer.as_ref(), |it| it.outer.as_ref()).count();
        self.inside = Some(Inside {
            node: node.to_owned(),
            container: left.name.clone(),
            hostname: left.shell.value("HOSTNAME").unwrap_or_default().to_owned(),
            first: container_shell(swarm, left.task),
            shell: left.shell.clone(),
            is_main: left.is_main,
            outer: outer.filter(|_| depth <= SshCall::DEPTH_MAX),
        });
    }

    /// Runs a line while the console is in a container. None if it is in none.
    pub(super) fn run_line_in_container(&mut self, line: &Line) -> Option<Answered> {
        let inside = self.inside.as_ref()?;
        let forecast = inside.forecast(line);
        match (forecast.head(), line.script()) {
            ([name, rest @ ..], _) if name == "exit" => {
                let text = if rest.is_empty() { "exit" } else { line.text() };
                self.undoable(|console| console.leave_container(text))
            }
            ([name, ..], _) if name == "ssh" => {
                let why = "ssh: this is a container; `@NODE COMMAND` runs a command on a machine, as in a second terminal\n";
                Some((why.to_owned(), 127))
            }
            ([name, ..], Ok(script)) if is_own(forecast.head()) && name != "logout" => {
                let mut shell = self.shell();
                for (name, value) in inside.variables() {
                    shell.set(name, value);
                }
                Some(shown(self.undoable(|console| {
                    console.run_script(script, &shell, None)
                })))
            }
            _ => {
                let line = inside.exec(line, forecast.reads_status);
                self.undoable(|console| console.exec_inside(line))
            }
        }
    }

    /// Gives `exit` to the first process of the container, if the console stands for that.
    fn leave_container(&mut self, exit: &str) -> Option<Answered> {
        let mut inside = self.inside.take()?;
        self.inside = inside.outer.take().map(|it| *it);
        if !inside.is_main {
            return Some(Answered::default());
        }
        let attach = BuiltPipeline::typed(&["docker", "attach", &inside.container]);
        let line = attach.reading(Some(&format!("{exit}\n"))).line();
        Some(self.state.docker(&inside.node, line))
    }

    fn exec_inside(&mut self, line: Line) -> Option<Answered> {
        let inside = self.inside.as_mut()?;
        let answer = self.state.docker(&inside.node, line);
        match self.state.simulation.container_shell() {
            Some(left) => inside.shell = left.shell.clone(),
            // The engine could not start it: the container has ended, or its node is down.
            None => self.inside = inside.outer.take().map(|it| *it),
        }
        Some(answer)
    }
}
