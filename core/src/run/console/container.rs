//! An interactive shell in a container: `docker exec -it web.1.x2l sh`, until `exit`.
//!
//! Each line becomes a `docker exec` command, so that it can be saved and replayed; directory and variables
//! are passed as `-w` and `-e`. Console commands such as `tick` keep their meaning inside.

use std::fmt::Write as _;

use super::machine::LOGIN_COUNT_MAX;
use super::{Console, words};
use crate::docker::daemon::container_shell;
use crate::shell::{Shell, quoted, split};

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

impl Inside {
    /// The `docker exec` command for a line.
    fn exec(&self, line: &str) -> String {
        let mut text = "docker exec ".to_owned();
        if self.shell.directory != self.first.directory {
            let _ = write!(text, "-w {} ", quoted(&self.shell.directory));
        }
        for (name, value) in self.shell.variables() {
            let is_place = matches!(name, "PWD" | "OLDPWD");
            if !is_place && self.first.value(name) != Some(value) {
                let _ = write!(text, "-e {} ", quoted(&format!("{name}={value}")));
            }
        }
        if let Some(user) = self
            .shell
            .user
            .as_ref()
            .filter(|_| self.shell.user != self.first.user)
        {
            let _ = write!(text, "-u {} ", quoted(user));
        }
        text.push_str(&self.container);
        // What flags cannot pass on is restored by commands.
        let unset = self
            .first
            .variables()
            .filter(|(name, _)| self.shell.value(name).is_none());
        let mut restored: Vec<String> = unset.map(|(name, _)| format!("unset {name}; ")).collect();
        restored.extend(
            (self.shell.status != 0 && line.contains("$?"))
                .then(|| format!("(exit {}); ", self.shell.status)),
        );
        let line = &(restored.concat() + line);
        // A plain command needs no shell, except to say that its program is unknown.
        if split(line).is_ok_and(|words| {
            words
                .first()
                .is_none_or(|it| crate::shell::find(it).is_some())
        }) {
            return format!("{text} {line}");
        }
        format!("{text} sh -c {}", quoted(line))
    }
}

impl Console {
    /// Whether `exit` leaves a container and not the console.
    pub fn is_inside(&self) -> bool {
        self.inside.is_some()
    }

    /// Enters a container if the last line started an interactive shell there.
    pub(super) fn look_inside(&mut self, node: &str) {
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
            outer: outer.filter(|_| depth <= LOGIN_COUNT_MAX),
        });
    }

    /// Runs a line in the container, unless it is a command of the console.
    pub(super) fn answer_inside(&mut self, line: &str) -> Option<(String, u8)> {
        let inside = self.inside.as_mut()?;
        let word = line.split_whitespace().next()?;
        if word == "exit" {
            let mut inside = self.inside.take()?;
            self.inside = inside.outer.take().map(|it| *it);
            if !inside.is_main {
                return Some((String::new(), 0));
            }
            let line = format!("echo {} | docker attach {}", quoted(line), inside.container);
            return Some(self.state.docker(&inside.node, line.as_str().into()));
        }
        if word == "ssh" {
            let why = "ssh: this is a container; `@NODE COMMAND` runs a command on a machine, as in a second terminal\n";
            return Some((why.to_owned(), 127));
        }
        if word.starts_with(['@', '#'])
            || words::find(word).is_some() && !words::is_of_machine(word)
        {
            return None;
        }
        let line = inside.exec(line).as_str().into();
        let answer = self.state.docker(&inside.node, line);
        match self.state.simulation.container_shell() {
            Some(left) => inside.shell = left.shell.clone(),
            // The engine could not start it: the container has ended, or its node is down.
            None => self.inside = inside.outer.take().map(|it| *it),
        }
        Some(answer)
    }
}
