//! The commands of the console, with their help. Those that act on the cluster are the actions of a
//! scenario.

use crate::run::scenario::Verb;
use crate::shell;

/// A command of the console.
#[derive(Clone, Debug)]
pub(super) struct ConsoleWord {
    pub(super) name: String,
    /// Its operands.
    operands: &'static str,
    help: &'static str,
}

/// Usage and help.
type HelpRow = (&'static str, &'static str);

/// The commands that the help lists before the actions.
const SHELL: &[HelpRow] = &[
    ("docker ...", "run a docker command at the current node"),
    (
        "on NODE",
        "switch to another node; `@NODE docker ...` for one line",
    ),
    ("tick [5s]", "advance time, or process the next event"),
    (
        "run until converged|quiet|30s",
        "run until all services have converged, nothing is left to do, or a time",
    ),
    ("goto 30s", "go to a time, earlier or later"),
    ("undo", "undo the last command that changed something"),
    ("redo", "undo an undo"),
    ("status", "list services and nodes"),
    ("tasks", "list the current tasks, and why pending ones wait"),
    ("events", "show the events since the last report"),
    ("timeline", "show all events"),
    (
        "explain web.3 [at 30s]",
        "explain why a task runs on its node, or why it is pending",
    ),
    (
        "raft",
        "list the managers: role, term, log, vote, connections",
    ),
];

/// The programs of real machines that the console stands in for.
const MACHINE: &[HelpRow] = &[
    (
        "ssh NODE [COMMAND]",
        "log in to a node until `exit`, or run a command there",
    ),
    (
        "systemctl restart docker",
        "restart the engine of this node; also start, stop and status",
    ),
    ("service docker restart", "the same"),
    ("reboot", "shut this node down and start it again"),
    ("ip addr", "show the addresses of this node"),
    (
        "jq [-r] PATH",
        "print a part of a JSON text, such as .[0].Spec.Name",
    ),
    (
        "docker-compose COMMAND",
        "build, push, up -d, ps or down on this node; also `docker compose`",
    ),
    (
        "docker-machine ssh NODE",
        "the same as `ssh`; also env and ip",
    ),
];

/// The commands that it lists after them.
const SESSION: &[HelpRow] = &[
    (
        "save FILE",
        "save the session as a scenario; `save! FILE` overwrites",
    ),
    ("load FILE", "start over with a scenario"),
    (
        "seed [N]",
        "show the random seed, or start over with another",
    ),
    ("help [WORD]", "show this list, or the help of one command"),
    ("exit", "leave (also: quit)"),
    ("quit", "leave"),
];

/// All commands, in the order of the help.
pub(super) fn words() -> impl Iterator<Item = ConsoleWord> {
    let actions = Verb::ALL.iter().map(|verb| ConsoleWord {
        name: verb.key.replace('_', "-"),
        operands: verb.operand.usage(),
        help: verb.help,
    });
    let rows = |rows: &'static [HelpRow]| {
        rows.iter().map(|&(usage, help)| {
            let (name, operands) = usage.split_once(' ').unwrap_or((usage, ""));
            let name = name.to_owned();
            ConsoleWord {
                name,
                operands,
                help,
            }
        })
    };
    rows(SHELL)
        .chain(actions)
        .chain(rows(MACHINE))
        .chain(rows(SESSION))
}

/// The command with a name.
pub(super) fn find(name: &str) -> Option<ConsoleWord> {
    words().find(|word| word.name == name)
}

/// Whether a line needs a caller with files and a terminal.
pub(super) fn asks_caller(line: &str) -> bool {
    let word = line.split_whitespace().next();
    word.is_some_and(|word| ["save", "save!", "load", "exit", "quit"].contains(&word))
}

impl ConsoleWord {
    /// A row of the help.
    pub(super) fn row(&self) -> String {
        let usage = format!("{} {}", self.name, self.operands);
        format!("  {:<30}  {}\n", usage.trim_end(), self.help)
    }
}

/// Whether a name is a program that only the console has, or `@NODE`.
pub(super) fn is_program(name: &str) -> bool {
    let mut names = SHELL
        .iter()
        .chain(MACHINE)
        .chain(SESSION)
        .filter_map(|(usage, _)| usage.split(' ').next());
    shell::find(name).is_none()
        && (name.starts_with('@')
            || name == "save!"
            || names.any(|it| it == name)
            || Verb::find(name).is_some())
}

/// Whether a name is one of those programs that a real machine has too. A container has its own.
pub(super) fn is_of_machine(name: &str) -> bool {
    let mut usages = MACHINE.iter();
    usages.any(|(usage, _)| usage.split(' ').next() == Some(name))
}

/// The same as [`is_program`], or `exit`, which leaves the console unless it is inside a compound command.
pub(super) fn is_own(name: &str) -> bool {
    name == "exit" || is_program(name)
}

/// Whether a call replaces the state of the console.
pub(super) fn travels(words: &[String]) -> bool {
    match words {
        [name, ..] if ["undo", "redo", "goto"].contains(&name.as_str()) => true,
        [name, _] => name == "seed",
        _ => false,
    }
}
