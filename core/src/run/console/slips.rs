//! Tips for lines that a person has meant differently: pasted text, a task in place of its
//! container, and a variable of another machine.

use super::Console;
use crate::docker::cli;
use crate::shell::{self, prompt_length};
use crate::state::message::{Message, tip};
use crate::state::model::TaskState;
use crate::state::naming::container_name;

/// The maximum number of machines, and of variables in a line, that are compared.
const COMPARED_COUNT_MAX: usize = 64;
/// The length of an ID as docker's tables show it.
const SHORT_ID_LENGTH: usize = 12;
const NO_BREAK_SPACE: char = '\u{a0}';
/// The docker commands whose first operand is a container.
const CONTAINER_VERBS: [&str; 14] = [
    "attach", "cp", "exec", "kill", "logs", "pause", "port", "restart", "rm", "start", "stats",
    "stop", "top", "unpause",
];

/// Returns the tip for a line that was copied with its prompt, with a placeholder, or with the
/// typography of a word processor.
pub(super) fn pasted_text(line: &str, has_failed: bool) -> Option<Message> {
    let line = line.trim();
    if let Some(command) = command_after_prompt(line, has_failed) {
        let prompt = &line[..line.len() - command.len()];
        return Some(tip::pasted_prompt(prompt.trim()));
    }
    if !has_failed && !line.contains("docker") {
        return None;
    }
    if let Some(placeholder) = shell::find_placeholder(line) {
        return Some(tip::pasted_placeholder(placeholder));
    }

    // Quoted text is meant as it is.
    let unquoted = line.split(['"', '\'']).step_by(2);
    unquoted
        .flat_map(|text| text.split([' ', '\t', '\n']))
        .find_map(typography_tip)
}

/// Returns the command of a line that begins with a prompt.
fn command_after_prompt(line: &str, has_failed: bool) -> Option<&str> {
    if has_failed && let Some(length) = prompt_length(line) {
        return Some(&line[length..]);
    }

    // A shell takes these prompts for a comment or a redirection, so the line need not fail.
    let command = line.strip_prefix(['#', '>'])?.trim_start();
    command.starts_with("docker ").then_some(command)
}

/// Returns the tip for a word with a dash, a quote or a space that is not ASCII.
fn typography_tip(word: &str) -> Option<Message> {
    let starts_with_dash = word
        .trim_start_matches('-')
        .starts_with(|c| matches!(c, '‐'..='―' | '−'));
    if starts_with_dash && word.contains(char::is_alphabetic) {
        return Some(tip::typographic_dash(word));
    }

    word.chars().find_map(|character| match character {
        NO_BREAK_SPACE => Some(tip::no_break_space(word)),
        '‘' | '’' | '“' | '”' | '„' => Some(tip::typographic_quotes(word)),
        _ => None,
    })
}

/// Returns the names in `$NAME` and `${NAME}` that the shell of a line expands.
fn expanded_names(line: &str) -> impl Iterator<Item = &str> {
    let outside_single_quotes = line.split('\'').step_by(2);
    outside_single_quotes
        .flat_map(|text| text.split('$').skip(1))
        .filter_map(|after_dollar| {
            after_dollar
                .trim_start_matches('{')
                .split(|c: char| !c.is_ascii_alphanumeric() && c != '_')
                .next()
        })
}

/// Returns the container that the docker command of a line names, if it takes one.
fn container_operand(line: &str) -> Option<String> {
    let words = shell::split(line).ok()?;
    let docker_index = words.iter().position(|word| word == "docker")?;
    let call = cli::invocation(&words[docker_index + 1..]).ok()?;
    let ([verb] | ["container", verb]) = call.path[..] else {
        return None;
    };
    if !CONTAINER_VERBS.contains(&verb) {
        return None;
    }

    // Either operand of `docker cp` can be `CONTAINER:PATH`.
    let mut operands = call.matches.args.iter();
    let operand = operands.find(|operand| verb != "cp" || operand.contains(':'))?;
    operand.split(':').next().map(str::to_owned)
}

impl Console {
    /// Returns the tip for a variable that is empty on the machine that has run a line, and set on
    /// another one.
    pub(super) fn variable_of_other_machine(&self, line: &str) -> Option<Message> {
        // A line that has gone to another machine has expanded its variables before that.
        if self.is_inside() || self.tips.machine != self.state.node {
            return None;
        }

        let (machine, _) = self.addressed(line.trim());
        let mut unset_names = expanded_names(line)
            .take(COMPARED_COUNT_MAX)
            .filter(|name| {
                name.starts_with(char::is_alphabetic) && !self.has_variable(&machine, name)
            });
        unset_names.find_map(|name| {
            let mut others = self.state.scenario.nodes.iter().take(COMPARED_COUNT_MAX);
            let owner = others.find(|other| self.has_variable(&other.name, name))?;
            Some(tip::foreign_variable(name, &machine, &owner.name))
        })
    }

    fn has_variable(&self, node: &str, name: &str) -> bool {
        self.shell_at(node)
            .value(name)
            .is_some_and(|value| !value.is_empty())
    }

    /// Returns the tip for a failed command that names a task, a service, or a container of another
    /// machine.
    pub(super) fn container_name_tip(&self, line: &str) -> Option<Message> {
        let (machine, line) = self.addressed(line.trim());
        let operand = container_operand(line)?;
        let name = operand.as_str();

        let swarm = self.simulation().swarm();
        let mut standalones = swarm.standalones().iter();
        // The name is right, so the command has failed for another reason.
        if standalones.any(|container| container.name == name && container.host == machine) {
            return None;
        }
        self.task_container_tip(name, &machine)
    }

    /// Returns the tip that names the container and the node of the running task that `name` means:
    /// by its service, its name or its ID, or by its container if that is not on `machine`.
    fn task_container_tip(&self, name: &str, machine: &str) -> Option<Message> {
        let swarm = self.simulation().swarm();

        let store = &swarm.kernel.store;
        let ids = &swarm.kernel.ids;
        let mut running = store
            .tasks()
            .filter(|task| task.status.state == TaskState::Running && task.is_wanted());
        running.find_map(|task| {
            let service = store.service(task.service_id?)?;
            let node = store.node(task.node_id?)?;
            let container = container_name(
                ids,
                node.id,
                task.id,
                (service.name(), Some(service.id)),
                task.slot,
            );

            let names_task = name == service.name()
                || name == store.task_name(task)
                || (name.len() >= SHORT_ID_LENGTH && ids.text(task.id).starts_with(name));
            let is_on_other_machine = name == container && node.hostname() != machine;
            (names_task || is_on_other_machine)
                .then(|| tip::container_of_task(name, &container, node.hostname()))
        })
    }
}
