//! What a placeholder stands for, and the values that the cluster has for it.

use serde::{Deserialize, Serialize};

use super::commands::words;
use crate::run::console::Console;
use crate::shell::quoted;
use crate::state::model::NodeRole;

/// The name of a docker command is within this part of it. The whole may be as long as the page.
const HEAD_BYTES: usize = 40;

/// What a placeholder stands for, as far as its name and its command tell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
#[expect(missing_docs, reason = "the names of docker")]
pub enum PlaceholderKind {
    Address,
    Token,
    Container,
    Task,
    Service,
    Network,
    Stack,
    Secret,
    Config,
    Volume,
    Worker,
    Manager,
    Node,
    /// Anything else.
    Other,
}

/// A value for a placeholder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PlaceholderChoice {
    /// What is put in.
    pub value: String,
    /// What tells it from the others; may be empty.
    pub about: String,
}

/// The words for each kind. The first row that fits counts: `<worker1 container>` is a container.
const NAMES: [(PlaceholderKind, &[&str]); 13] = [
    (PlaceholderKind::Address, &["ip", "addr", "주소"]),
    (PlaceholderKind::Token, &["token", "토큰"]),
    (
        PlaceholderKind::Container,
        &["container", "컨테이너", "exec", "cp"],
    ),
    (PlaceholderKind::Task, &["task", "태스크"]),
    (PlaceholderKind::Service, &["service", "서비스"]),
    (PlaceholderKind::Network, &["network", "네트워크"]),
    (PlaceholderKind::Stack, &["stack", "스택"]),
    (PlaceholderKind::Secret, &["secret", "시크릿"]),
    (PlaceholderKind::Config, &["config"]),
    (PlaceholderKind::Volume, &["volume", "볼륨"]),
    (PlaceholderKind::Worker, &["worker", "워커"]),
    (PlaceholderKind::Manager, &["manager", "master", "매니저"]),
    (PlaceholderKind::Node, &["node", "host", "노드"]),
];

impl PlaceholderKind {
    /// By its name; for `<ID>` or `<name>`, by the kind of docker command.
    pub(super) fn of(name: &str, command: &str) -> Self {
        let name = name.to_ascii_lowercase();
        let has = |text: &str, word: &str| match word.len() {
            ..=2 => text
                .split(|it: char| !it.is_ascii_alphabetic())
                .any(|it| it == word),
            _ => text.contains(word),
        };
        let named = |text: &str| {
            NAMES
                .iter()
                .find(|it| it.1.iter().any(|word| has(text, word)))
        };
        let is_general = ["id", "name", "이름"].iter().any(|word| has(&name, word));
        let group = words(&command[..command.floor_char_boundary(HEAD_BYTES)]).nth(1);
        let found = named(&name).or_else(|| named(group.filter(|_| is_general)?));
        found.map_or(Self::Other, |it| it.0)
    }

    /// Whether a command makes a new one, for which no name that exists would do.
    pub(super) fn is_created_by(self, command: &str) -> bool {
        let mut words = words(&command[..command.floor_char_boundary(HEAD_BYTES)]).skip(1);
        words
            .next()
            .is_some_and(|group| Self::of(group, "") == self)
            && words.next() == Some("create")
    }

    /// The values that exist now, for a command at a machine. The most likely ones come first.
    pub fn choices(self, console: &Console, machine: &str) -> Vec<PlaceholderChoice> {
        let (simulation, machines) = (console.simulation(), &console.source().nodes);
        let store = &simulation.swarm().kernel.store;
        let is_manager = |name: &str| {
            let node = simulation.node_of(name).and_then(|id| store.node(id));
            node.is_some_and(|it| it.role == NodeRole::Manager && simulation.swarm().is_up(it.id))
        };
        let choice = |(value, about): (&str, &str)| PlaceholderChoice {
            value: value.to_owned(),
            about: about.to_owned(),
        };
        let manager = machines
            .iter()
            .map(|it| it.name.as_str())
            .find(|it| is_manager(it));
        let manager = manager.unwrap_or(machine);
        let (at, line) = match self {
            Self::Other => return Vec::new(),
            Self::Address => {
                return machines
                    .iter()
                    .map(|it| choice((&it.address, &it.name)))
                    .collect();
            }
            Self::Node | Self::Worker | Self::Manager => {
                let all = machines.iter().rev().map(|it| choice((&it.name, "")));
                let (mut first, rest): (Vec<_>, Vec<_>) =
                    all.partition(|it| is_manager(&it.value) == (self == Self::Manager));
                first.extend(rest);
                return first;
            }
            Self::Container => (machine, "docker ps --format '{{.ID}} {{.Names}}'"),
            Self::Volume => (machine, "docker volume ls --quiet"),
            Self::Network => (
                machine,
                "docker network ls --format '{{.Name}} {{.Driver}}'",
            ),
            Self::Token => (
                manager,
                "for r in worker manager; do t=$(docker swarm join-token -q $r) && echo $t $r; done",
            ),
            Self::Task => (
                manager,
                "docker service ps --format '{{.ID}} {{.Name}}' $(docker service ls -q)",
            ),
            Self::Service => (manager, "docker service ls --format '{{.Name}} {{.ID}}'"),
            Self::Stack => (manager, "docker stack ls --format '{{.Name}}'"),
            Self::Secret => (manager, "docker secret ls --format '{{.Name}}'"),
            Self::Config => (manager, "docker config ls --format '{{.Name}}'"),
        };
        // A copy is asked, so that looking leaves no trace.
        let answer = console
            .clone()
            .type_line(&format!("@{} sh -c {}", quoted(at), quoted(line)));
        let rows = answer.text.lines().filter(|_| answer.exit_code == 0);
        rows.map(|row| choice(row.split_once(' ').unwrap_or((row, ""))))
            .collect()
    }
}
