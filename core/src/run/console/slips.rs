//! Tips for lines that a person has meant differently: pasted text, a task in place of its
//! container, and a variable of another machine.

use super::Console;
use super::route::addressed;
use crate::docker::cli;
use crate::shell::{self, prompt_length};
use crate::state::message::{Message, tip};
use crate::state::model::TaskState;
use crate::state::naming::container_name;

/// The maximum number of machines, and of variables in a line, that are compared.
const COMPARED_COUNT_MAX: usize = 64;
/// The docker commands whose first operand is a container.
const CONTAINER_VERBS: [&str; 14] = [
    "attach", "cp", "exec", "kill", "logs", "pause", "port", "restart", "rm", "start", "stats",
    "stop", "top", "unpause",
];

/// Returns the tip for a line that was copied with its prompt, or with the typography of a word
/// processor.
pub(super) fn of_pasted(line: &str, has_failed: bool) -> Option<Message> {
    let line = line.trim();
    let signed = line.strip_prefix(['#', '>']).map(str::trim_start);
    let command = prompt_length(line)
        .map(|at| &line[at..])
        .filter(|_| has_failed);
    if let Some(command) = command.or(signed.filter(|it| it.starts_with("docker "))) {
        return Some(tip::pasted_prompt(
            line[..line.len() - command.len()].trim(),
        ));
    }
    // Quoted text is meant as it is.
    let unquoted = line.split(['"', '\'']).step_by(2);
    let mut words = unquoted.flat_map(|it| it.split([' ', '\t', '\n']));
    words.find_map(|word| {
        let is_option = word
            .trim_start_matches('-')
            .starts_with(|it| matches!(it, '‐'..='―' | '−'));
        let letter = word
            .chars()
            .find(|it| matches!(it, '‘' | '’' | '“' | '”' | '„' | '\u{a0}'));
        match letter {
            _ if !has_failed && !line.contains("docker") => None,
            _ if is_option && word.contains(char::is_alphabetic) => {
                Some(tip::typographic_dash(word))
            }
            Some('\u{a0}') => Some(tip::no_break_space(word)),
            Some(_) => Some(tip::typographic_quotes(word)),
            None => None,
        }
    })
}

/// Returns the names in `$NAME` and `${NAME}` that the shell of a line expands.
fn expanded_names(line: &str) -> impl Iterator<Item = &str> {
    let uses = line
        .split('\'')
        .step_by(2)
        .flat_map(|it| it.split('$').skip(1));
    let names = uses.map(|it| it.trim_start_matches('{'));
    names.filter_map(|it| {
        it.split(|it: char| !it.is_ascii_alphanumeric() && it != '_')
            .next()
    })
}

impl Console {
    /// Returns the tip for a variable that is empty on the machine that has run a line, and set on
    /// another one.
    pub(super) fn variable_of_other_machine(&self, line: &str) -> Option<Message> {
        let machine =
            addressed(line.trim()).map_or_else(|| self.state.node.clone(), |(node, _)| node);
        let others = || {
            self.state
                .scenario
                .nodes
                .iter()
                .take(COMPARED_COUNT_MAX)
                .map(|it| &it.name)
        };
        let is_set = |node: &str, name: &str| {
            self.shell_at(node)
                .value(name)
                .is_some_and(|it| !it.is_empty())
        };
        let mut names = expanded_names(line)
            .take(COMPARED_COUNT_MAX)
            .filter(|_| !self.is_inside());
        names.find_map(|name| {
            // A line that has gone to another machine has expanded its variables before that.
            let is_lost = name.starts_with(char::is_alphabetic)
                && !is_set(&machine, name)
                && self.tips.machine == self.state.node;
            let owner = others().find(|it| is_lost && is_set(it, name))?;
            Some(tip::foreign_variable(name, &machine, owner))
        })
    }

    /// Returns the tip for a failed command that names a task, a service, or a container of another
    /// machine.
    pub(super) fn container_meant(&self, line: &str) -> Option<Message> {
        let (machine, line) =
            addressed(line.trim()).unwrap_or_else(|| (self.state.node.clone(), line));
        let words = shell::split(line).ok()?;
        let call =
            cli::invocation(&words[words.iter().position(|it| it == "docker")? + 1..]).ok()?;
        let ([verb] | ["container", verb]) = call.path[..] else {
            return None;
        };
        let mut operands = call
            .matches
            .args
            .iter()
            .filter(|_| CONTAINER_VERBS.contains(&verb));
        let name = operands
            .find(|it| verb != "cp" || it.contains(':'))?
            .split(':')
            .next()?;
        let swarm = self.simulation().swarm();
        let (store, ids) = (&swarm.kernel.store, &swarm.kernel.ids);
        if swarm
            .standalones()
            .iter()
            .any(|it| it.name == name && it.host == machine)
        {
            return None;
        }
        let running = store
            .tasks()
            .filter(|it| it.status.state == TaskState::Running && it.is_wanted());
        running.into_iter().find_map(|task| {
            let (service, node) = (store.service(task.service_id?)?, store.node(task.node_id?)?);
            let container = container_name(
                ids,
                node.id,
                task.id,
                (service.name(), Some(service.id)),
                task.slot,
            );
            let is_meant = [service.name(), &store.task_name(task)].contains(&name)
                || (name.len() >= 12 && ids.text(task.id).starts_with(name))
                || (name == container && node.hostname() != machine);
            is_meant.then(|| tip::container_of_task(name, &container, node.hostname()))
        })
    }
}
