//! Supplies the steps that a page leaves out. The playground offers each as a button, and
//! `run --repair` applies all.

use std::fmt;

use serde::Serialize;

use super::call::WrittenCall;
use super::{PageFile, members};
use crate::run::console::Console;
use crate::shell::quoted;
use crate::state::model::{Node, NodeRole, NodeState};

/// The stack file that is written if a page deploys a file without showing it.
const EXAMPLE_STACK: &str = "\
services:
  web:
    image: nginx
    deploy:
      replicas: 2
  cache:
    image: redis
";

/// What a repair does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum PageRepairKind {
    /// Lets a machine join that is outside of the swarm.
    Join,
    /// Writes an example for a missing stack file.
    Example,
    /// Writes a line of text for the missing file of a secret or a config.
    Text,
    /// Lets all nodes leave before `docker swarm init`.
    Dissolve,
    /// Creates a swarm for a command that needs one.
    Init,
    /// Adds `--force` to the removal of a node that is not down.
    Force,
    /// Removes a service that the page creates once more.
    Replace,
}

/// A step that a page leaves out, and that one of its commands needs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PageRepair {
    /// What the repair does.
    pub kind: PageRepairKind,
    /// The machine, file or service that the repair is about.
    pub subject: String,
    /// The file to write before the command.
    pub file: Option<PageFile>,
    /// The lines to type before the command.
    pub lines: Vec<String>,
    /// The line to type instead of the command.
    pub replacement: Option<String>,
}

impl PageRepair {
    fn new(kind: PageRepairKind, subject: &str, lines: Vec<String>) -> Self {
        Self {
            kind,
            subject: subject.to_owned(),
            file: None,
            lines,
            replacement: None,
        }
    }

    /// Returns a repair that joins the swarm for each running machine outside of it, if the swarm
    /// has working managers.
    pub fn joins(console: &Console) -> Vec<Self> {
        let Some(manager) = members::manager(console) else {
            return Vec::new();
        };
        if !console.simulation().swarm().can_act() {
            return Vec::new();
        }

        let docker = docker_at(console, manager);
        members::with_role(console, None)
            .map(|machine| Self::join(console, machine, &docker))
            .collect()
    }

    /// Returns the repair that lets `machine` join. `docker` begins a command for a manager.
    fn join(console: &Console, machine: &str, docker: &str) -> Self {
        let kernel = &console.simulation().swarm().kernel;
        let mut lines = Vec::new();

        // Remove the machine's old node first, or two nodes would have its hostname.
        for old in kernel.store.nodes().filter(|it| it.hostname() == machine) {
            let id = kernel.ids.text(old.id);
            if old.role == NodeRole::Manager {
                lines.push(format!("{docker} node demote {id} && sleep 1"));
            }
            lines.push(format!("{docker} node rm --force {id}"));
        }

        // A machine whose node was removed by force still considers itself a member, so it has to
        // leave first.
        if console.simulation().node_of(machine).is_some() {
            lines.push(leave_command(console, machine));
        }

        // Discard the output of `join`, which lists events of the simulator.
        lines.push(format!("join {} >/dev/null", quoted(machine)));
        Self::new(PageRepairKind::Join, machine, lines)
    }

    /// Returns the steps that are missing for the docker command `line` to succeed on `machine`.
    pub fn of_line(console: &Console, machine: &str, line: &str) -> Vec<Self> {
        let call = WrittenCall::parse(line);
        if call.word(0) != "docker" || line.contains("||") {
            return Vec::new();
        }
        // The swarm is that of the engine, while files are read where the command is typed.
        let Some(engine) = members::engine(console, machine) else {
            return Vec::new();
        };

        let mut repairs = Vec::new();
        repairs.extend(Self::dissolve_or_init(console, engine, &call));
        repairs.extend(Self::write_missing_file(console, machine, &call));
        match call.path[..] {
            ["node", "rm"] => repairs.extend(Self::force_removal(console, &call, line)),
            ["node", _] => repairs.extend(Self::join_named_nodes(console, &call)),
            ["service", "create"] => repairs.extend(Self::replace_service(console, &call)),
            _ => {}
        }
        repairs
    }

    /// Repairs a command that creates a swarm although `engine` is in one, or that needs a manager
    /// although there is none. In both cases, all members leave first.
    fn dissolve_or_init(console: &Console, engine: &str, call: &WrittenCall) -> Option<Self> {
        let simulation = console.simulation();
        let machines = &console.source().nodes;
        let has_manager = machines
            .iter()
            .any(|machine| members::is_manager(console, &machine.name));
        let mut lines: Vec<String> = machines
            .iter()
            .rev()
            .map(|machine| machine.name.as_str())
            .filter(|name| simulation.node_of(name).is_some() && simulation.has_engine(name))
            .map(|name| leave_command(console, name))
            .collect();

        if call.creates_swarm() && simulation.node_of(engine).is_some() {
            Some(Self::new(PageRepairKind::Dissolve, engine, lines))
        } else if call.needs_manager() && !has_manager {
            lines.push("docker swarm init".to_owned());
            Some(Self::new(PageRepairKind::Init, engine, lines))
        } else {
            None
        }
    }

    /// Repairs a command whose stack file, secret or config is missing on `machine`.
    fn write_missing_file(console: &Console, machine: &str, call: &WrittenCall) -> Option<Self> {
        let (kind, file, text) = match call.path[..] {
            ["secret" | "config", "create"] => {
                (PageRepairKind::Text, call.operands.get(1), "example\n")
            }
            _ => (
                PageRepairKind::Example,
                call.flag("compose-file"),
                EXAMPLE_STACK,
            ),
        };

        let name = &file?.text;
        let is_plain_path = name != "-" && !name.contains(['$', '<', '~', ',']);
        if !is_plain_path || console.read_file_at(machine, name).is_some() {
            return None;
        }
        Some(Self {
            file: Some(PageFile::new(name, text)),
            ..Self::new(kind, name, Vec::new())
        })
    }

    /// Repairs a `docker node` command that names machines which the swarm does not list.
    fn join_named_nodes(console: &Console, call: &WrittenCall) -> Vec<Self> {
        let store = &console.simulation().swarm().kernel.store;
        let is_listed = |name: &str| store.nodes().any(|node| node.hostname() == name);

        let mut joins = Self::joins(console);
        joins.retain(|join| call.has_word(&join.subject) && !is_listed(&join.subject));
        joins
    }

    /// Repairs a `docker service create` whose name is taken.
    fn replace_service(console: &Console, call: &WrittenCall) -> Option<Self> {
        let name = &call.flag("name")?.text;
        let store = &console.simulation().swarm().kernel.store;
        if !store.has_service_named(name) {
            return None;
        }

        let line = format!("docker service rm {}", quoted(name));
        Some(Self::new(PageRepairKind::Replace, name, vec![line]))
    }

    /// Repairs a `docker node rm` of a worker that is not down.
    fn force_removal(console: &Console, call: &WrittenCall, line: &str) -> Option<Self> {
        if call.flag("force").is_some() {
            return None;
        }

        let kernel = &console.simulation().swarm().kernel;
        let is_named = |node: &Node| {
            let id = kernel.ids.text(node.id);
            call.operands
                .iter()
                .any(|operand| operand.text == node.hostname() || operand.text == id)
        };
        let node = kernel
            .store
            .nodes()
            .filter(|node| node.role == NodeRole::Worker && node.status.state != NodeState::Down)
            .find(|node| is_named(node))?;

        let verb = call.words.get(2)?;
        let (command, operands) = line.split_at(verb.range.end);
        Some(Self {
            replacement: Some(format!("{command} --force{operands}")),
            ..Self::new(PageRepairKind::Force, node.hostname(), Vec::new())
        })
    }
}

/// Returns the beginning of a docker command for the engine of `machine`, even if the variables of
/// its shell name another.
fn docker_at(console: &Console, machine: &str) -> String {
    let name = quoted(machine);
    if members::engine(console, machine) == Some(machine) {
        format!("@{name} docker")
    } else {
        format!("@{name} docker --context {name}")
    }
}

fn leave_command(console: &Console, machine: &str) -> String {
    format!("{} swarm leave --force", docker_at(console, machine))
}

impl fmt::Display for PageRepair {
    /// Describes the repair as the rest of a sentence that begins with "`--repair`".
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let subject = &self.subject;
        match self.kind {
            PageRepairKind::Join => write!(f, "lets {subject} join the swarm"),
            PageRepairKind::Example => {
                write!(f, "writes an example stack as the missing {subject}")
            }
            PageRepairKind::Dissolve => {
                write!(f, "dissolves the swarm that {subject} is already part of")
            }
            PageRepairKind::Replace => write!(f, "removes the earlier service {subject}"),
            PageRepairKind::Text => write!(f, "writes an example text as the missing {subject}"),
            PageRepairKind::Init => write!(f, "creates a swarm on {subject}"),
            PageRepairKind::Force => {
                write!(f, "removes {subject} with --force, because it is not down")
            }
        }
    }
}
