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
const EXAMPLE_STACK: &str = "services:\n  web:\n    image: nginx\n    deploy:\n      replicas: 2\n  cache:\n    image: redis\n";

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
        let swarm = console.simulation().swarm();
        let Some(docker) = members::manager(console)
            .filter(|_| swarm.can_act())
            .map(|manager| docker_at(console, manager))
        else {
            return Vec::new();
        };
        let repairs = members::with_role(console, None).map(|machine| {
            let mut lines = Vec::new();
            // Remove the machine's old node first, or two nodes would have its hostname.
            for old in swarm
                .kernel
                .store
                .nodes()
                .filter(|it| it.hostname() == machine)
            {
                let id = swarm.kernel.ids.text(old.id);
                if old.role == NodeRole::Manager {
                    lines.push(format!("{docker} node demote {id} && sleep 1"));
                }
                lines.push(format!("{docker} node rm --force {id}"));
            }
            // A machine whose node was removed by force still considers itself a member, so it has
            // to leave first.
            lines.extend(
                console
                    .simulation()
                    .node_of(machine)
                    .map(|_| leaving(console, machine)),
            );
            // Discard the output of `join`, which lists events of the simulator.
            lines.push(format!("join {} >/dev/null", quoted(machine)));
            Self::new(PageRepairKind::Join, machine, lines)
        });
        repairs.collect()
    }

    /// Returns the steps that are missing for the docker command `line` to succeed on `machine`.
    pub fn of_line(console: &Console, machine: &str, line: &str) -> Vec<Self> {
        let (call, simulation) = (WrittenCall::of(line), console.simulation());
        if call.word(0) != "docker" || line.contains("||") {
            return Vec::new();
        }
        // The swarm is that of the engine, while files are read where the command is typed.
        let Some(engine) = members::engine(console, machine) else {
            return Vec::new();
        };

        let mut repairs = Vec::new();
        let machines = console
            .source()
            .nodes
            .iter()
            .rev()
            .map(|it| it.name.as_str());
        let has_manager = machines
            .clone()
            .any(|it| members::role(console, it) == Some(NodeRole::Manager));
        let inside =
            machines.filter(|it| simulation.node_of(it).is_some() && simulation.has_engine(it));
        let mut lines: Vec<String> = inside.map(|it| leaving(console, it)).collect();
        if call.creates_swarm() && simulation.node_of(engine).is_some() {
            repairs.push(Self::new(PageRepairKind::Dissolve, engine, lines));
        } else if call.needs_manager() && !has_manager {
            lines.push("docker swarm init".to_owned());
            repairs.push(Self::new(PageRepairKind::Init, engine, lines));
        }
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
        if let Some(name) = file.map(|it| &it.text)
            && name != "-"
            && !name.contains(['$', '<', '~', ','])
            && console.read_file_at(machine, name).is_none()
        {
            repairs.push(Self {
                file: Some(PageFile {
                    name: name.clone(),
                    text: text.to_owned(),
                }),
                ..Self::new(kind, name, Vec::new())
            });
        }
        if matches!(call.path[..], ["node", verb] if verb != "rm") {
            let is_listed = |name: &str| {
                simulation
                    .swarm()
                    .kernel
                    .store
                    .nodes()
                    .any(|it| it.hostname() == name)
            };
            repairs.extend(
                Self::joins(console)
                    .into_iter()
                    .filter(|it| call.has_word(&it.subject) && !is_listed(&it.subject)),
            );
        }
        if let (["service", "create"], Some(name)) = (&call.path[..], call.flag("name"))
            && simulation
                .swarm()
                .kernel
                .store
                .has_service_named(&name.text)
        {
            let line = format!("docker service rm {}", quoted(&name.text));
            repairs.push(Self::new(PageRepairKind::Replace, &name.text, vec![line]));
        }
        if call.path == ["node", "rm"] && call.flag("force").is_none() {
            let kernel = &simulation.swarm().kernel;
            let is_named = |node: &Node| {
                let id = kernel.ids.text(node.id);
                call.operands
                    .iter()
                    .any(|it| it.text == node.hostname() || it.text == id)
            };
            let mut up = kernel
                .store
                .nodes()
                .filter(|it| it.role == NodeRole::Worker && it.status.state != NodeState::Down);
            if let (Some(node), Some(first)) = (up.find(|it| is_named(it)), call.words.get(2)) {
                let (command, operands) = line.split_at(first.range.end);
                repairs.push(Self {
                    replacement: Some(format!("{command} --force{operands}")),
                    ..Self::new(PageRepairKind::Force, node.hostname(), Vec::new())
                });
            }
        }
        repairs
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

fn leaving(console: &Console, machine: &str) -> String {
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
