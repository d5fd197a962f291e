//! What a page without marks leaves open: the machine of a block, the name of a file, and values from the author's
//! own cluster. Each guess is shown to the reader, who can change it.

use super::commands::{words, written};
use super::{CommandPiece, PageBlock, PlaceholderKind};
use crate::run::scenario::NodeSetup;
use crate::state::model::NodeRole;

/// Only so many words before a block are compared with the names of machines.
const WORD_COUNT_MAX: usize = 100;

/// What is around a block.
pub(super) struct BlockSurroundings {
    /// The word after its fence, in lower case.
    pub(super) language: String,
    /// The paragraph before it.
    pub(super) prose: String,
}

impl BlockSurroundings {
    pub(super) fn is_file(&self, text: &str) -> bool {
        match self.language.as_str() {
            "yaml" | "yml" | "dockerfile" => true,
            "" => {
                text.starts_with("services:")
                    || (text.starts_with("version:") && text.contains("\nservices:"))
            }
            _ => false,
        }
    }
}

/// The names in a text of any language.
fn names(text: &str) -> impl DoubleEndedIterator<Item = &str> {
    let parts = text.split(|it: char| !it.is_ascii_alphanumeric() && !"-_.".contains(it));
    parts
        .map(|it| it.trim_end_matches('.'))
        .filter(|it| !it.is_empty())
}

/// Names each file as the text before it does, or else the next command that reads one.
pub(super) fn file_names(blocks: &mut [PageBlock], surroundings: &[BlockSurroundings]) {
    let is_yaml = |name: &&str| matches!(name.rsplit_once('.'), Some((stem, "yml" | "yaml")) if !stem.is_empty());
    let mut next = "compose.yml".to_owned();
    for (block, around) in blocks.iter_mut().zip(surroundings).rev() {
        if block.commands.is_empty() {
            let name = match around.language.as_str() {
                "dockerfile" => "Dockerfile",
                _ => names(&around.prose).rfind(is_yaml).unwrap_or(&next),
            };
            block.file.get_or_insert_with(|| name.to_owned());
        } else if let Some(name) = names(&block.text).find(is_yaml) {
            name.clone_into(&mut next);
        }
    }
}

/// Gives a block the machine that its fence, its prompt or the text before it names.
pub(super) fn node(block: &mut PageBlock, around: &BlockSurroundings, machines: &[NodeSetup]) {
    if block.node.is_some() || block.commands.is_empty() {
        return;
    }
    // Play with Docker numbers its terminals.
    let terminal = around
        .language
        .strip_prefix("term")
        .and_then(|it| it.parse::<usize>().ok());
    let found = terminal
        .and_then(|number| machines.get(number.checked_sub(1)?))
        .or_else(|| {
            if !block.commands.iter().any(|it| is_local(&written(it)))
                || block.commands.iter().any(|it| needs_manager(&written(it)))
            {
                return None;
            }
            let prompt = block
                .text
                .split_whitespace()
                .next()
                .filter(|it| it.ends_with(['$', '#']));
            let all = names(prompt.unwrap_or_default()).chain(names(&around.prose));
            all.take(WORD_COUNT_MAX)
                .find_map(|word| machine(word, machines))
        });
    block.node = found.map(|it| it.name.clone());
    block.is_node_guessed = found.is_some();
}

/// Whether it matters where a command runs. Faults and `ssh` name their machine themselves.
fn is_local(command: &str) -> bool {
    words(command)
        .next()
        .is_some_and(|it| crate::shell::find(it).is_some() || matches!(it, "systemctl" | "reboot"))
}

/// Text before such a command names the node that it is about, and not the one that runs it.
fn needs_manager(command: &str) -> bool {
    matches!(
        words(command).take(3).collect::<Vec<_>>()[..],
        [
            "docker",
            "node" | "service" | "stack" | "secret" | "config",
            ..
        ] | [
            "docker",
            "swarm",
            "init" | "join-token" | "update" | "ca" | "unlock-key"
        ] | ["docker", "network", "create"]
    )
}

/// The machine that a word means: `swarm-worker1`, `Worker1`, or `worker` for the last one.
fn machine<'m>(word: &str, machines: &'m [NodeSetup]) -> Option<&'m NodeSetup> {
    let word = word.to_ascii_lowercase();
    let is_named = |it: &&NodeSetup| {
        it.name == word || (word.len() > 3 && it.name.rsplit('-').next() == Some(&word))
    };
    machines
        .iter()
        .find(is_named)
        .or_else(|| match word.as_str() {
            "worker" => machines.iter().rfind(|it| it.role == NodeRole::Worker),
            "manager" => machines.iter().find(|it| it.role == NodeRole::Manager),
            _ => None,
        })
}

/// Makes placeholders of the join tokens, addresses and machines of another cluster, which cannot work in this one.
pub(super) fn foreign_values(block: &mut PageBlock, machines: &[NodeSetup]) {
    for command in block.commands.iter_mut().filter(|_| !block.fails) {
        let text = written(command);
        let is_about_machines = matches!(
            words(&text).take(2).collect::<Vec<_>>()[..],
            ["docker", "node"] | ["ssh", _] | ["docker-machine", "ssh" | "ip" | "env"]
        );
        let is_about_swarm = words(&text).take(2).eq(["docker", "swarm"]);
        let kind = |word: &str| {
            if let Ok(address) = word.parse::<std::net::Ipv4Addr>() {
                let is_own = address.is_unspecified()
                    || address.is_loopback()
                    || machines.iter().any(|it| it.address == word);
                return (is_about_swarm && !is_own).then_some(PlaceholderKind::Address);
            } else if word.starts_with("your") && word.ends_with("id") {
                return Some(PlaceholderKind::of(word, ""));
            }
            let stem = word.trim_end_matches(|it: char| it.is_ascii_digit());
            let is_machine = is_about_machines
                && stem != word
                && matches!(
                    stem.trim_end_matches('-'),
                    "node" | "worker" | "manager" | "master"
                )
                && machines.iter().all(|it| it.name != word);
            let token = word
                .starts_with("SWMTKN-")
                .then_some(PlaceholderKind::Token);
            token.or_else(|| is_machine.then(|| PlaceholderKind::of(word, "")))
        };
        let mut pieces = Vec::new();
        for piece in command.drain(..) {
            if piece.placeholder.is_some() {
                pieces.push(piece);
            } else {
                split_words(&piece.text, &kind, &mut pieces);
            }
        }
        *command = pieces;
    }
}

fn split_words(
    text: &str,
    kind: &dyn Fn(&str) -> Option<PlaceholderKind>,
    pieces: &mut Vec<CommandPiece>,
) {
    let is_border = |it: char| it.is_whitespace() || "\"'):".contains(it);
    let mut push = |text: &str, placeholder| {
        pieces.extend((!text.is_empty()).then(|| CommandPiece {
            text: text.to_owned(),
            placeholder,
        }));
    };
    let (mut start, mut at) = (0, 0);
    for part in text.split_inclusive(is_border) {
        let word = part.trim_end_matches(is_border);
        if let Some(kind) = kind(word) {
            push(&text[start..at], None);
            push(word, Some(kind));
            start = at + word.len();
        }
        at += part.len();
    }
    push(&text[start..], None);
}
