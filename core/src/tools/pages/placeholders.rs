//! Finds what a reader has to replace in a command: `<NODE>`, and the tokens, IDs and addresses of
//! its author.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::call::{WrittenWord, addresses, angle_placeholders, bracketed};
use super::cluster::{PageMachine, is_manager_name};
use super::printed::{self, PrintedObjects, TOKEN_PREFIX, is_id};
use super::transcript::TranscriptEntry;
use super::{COMMAND_COUNT_MAX, PlaceholderKind, places};
use crate::base::collections::StableSort as _;

/// A part of a command: literal text, or something that the reader has to replace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct CommandPiece {
    /// The text, as written.
    pub text: String,
    /// What the piece stands for, if it is a placeholder.
    pub placeholder: Option<PlaceholderKind>,
    /// Which object the placeholder means, if the page shows that.
    pub target: Option<PlaceholderTarget>,
}

impl CommandPiece {
    pub(super) fn literal(text: &str) -> Self {
        Self {
            text: text.to_owned(),
            placeholder: None,
            target: None,
        }
    }
}

/// Returns whether a character continues a name.
pub(super) fn is_in_word(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_' || letter == '-'
}

/// The texts to which marks give a value. `'<NODE>=a'` means `<NODE>`, or the word `NODE` if its
/// block has no `<NODE>`.
#[derive(Default)]
pub(super) struct MarkedTexts<'m>(Vec<(&'m str, &'m str)>);

impl<'m> MarkedTexts<'m> {
    pub(super) fn new(keys: impl Iterator<Item = &'m String>, block: &str) -> Self {
        let texts = keys.take(COMMAND_COUNT_MAX).map(|key| {
            let text = if block.contains(key) {
                key
            } else {
                &key[1..key.len() - 1]
            };
            (text, key.as_str())
        });
        Self(texts.filter(|(text, _)| !text.is_empty()).collect())
    }

    /// Returns the places of these texts in a command, in order and apart, each with the key of its
    /// mark.
    pub(super) fn find(all: &[&Self], command: &str) -> Vec<(Range<usize>, &'m str)> {
        let is_border = |at: usize| {
            !(command[..at].ends_with(is_in_word) && command[at..].starts_with(is_in_word))
        };
        let mut found = Vec::new();
        for (text, key) in all.iter().flat_map(|it| &it.0) {
            let places = command
                .match_indices(text)
                .map(|(at, _)| at..at + text.len());
            found.extend(
                places
                    .filter(|it| is_border(it.start) && is_border(it.end))
                    .map(|it| (it, *key)),
            );
        }
        found.order_by_key(|(range, _)| (range.start, usize::MAX - range.end));
        found.dedup_by(|(next, _), (range, _)| next.start < range.end);
        found
    }
}

/// Which object a placeholder means.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum PlaceholderTarget {
    /// The object with this name. A join token is named after its role, and a container after its
    /// task.
    Named(String),
    /// The service or the container with this image.
    Image(String),
    /// The machine at which the command runs.
    Here,
    /// The first manager that is up.
    Leader,
}

type PlaceholderMeaning = (PlaceholderKind, Option<PlaceholderTarget>);

/// Whether a word describes a value instead of being one: `MANAGER-IP`, `node_id`,
/// `yourcontainerid`.
pub(super) fn is_descriptive(word: &str) -> bool {
    let lower = word.to_lowercase();
    let has_ending = lower
        .rsplit_once(['-', '_'])
        .is_some_and(|(_, last)| ["id", "ip", "name", "hostname"].contains(&last));
    let has_ending =
        has_ending || ["machinename", "nodename", "servicename"].contains(&lower.as_str());
    (has_ending && PlaceholderKind::named(word).is_some())
        || (lower.starts_with("your") && lower.ends_with("id"))
}

/// Finds the placeholders of one command.
#[derive(Clone, Copy)]
pub(super) struct PlaceholderFinder<'p> {
    pub(super) entry: &'p TranscriptEntry,
    pub(super) machines: &'p [PageMachine],
    pub(super) printed: &'p PrintedObjects,
    /// Returns whether an earlier command has created an object or set a variable with the given
    /// name.
    pub(super) is_given: &'p dyn Fn(&str) -> bool,
    /// Whether the command needs the join token for managers.
    pub(super) joins_as_manager: bool,
    /// Whether the command has wrong values on purpose, so that only explicit placeholders like
    /// `<NAME>` are replaced.
    pub(super) is_literal: bool,
    /// Whether only marked texts and `<NAME>` are placeholders.
    pub(super) is_exact: bool,
    /// The texts to which the marks of the block give a value.
    pub(super) marked: &'p MarkedTexts<'p>,
}

impl PlaceholderFinder<'_> {
    /// Splits the command at its placeholders. `of_line` has the texts to which the mark for its
    /// line gives a value.
    pub(super) fn pieces(&self, of_line: &MarkedTexts<'_>) -> Vec<CommandPiece> {
        let (text, call) = (&self.entry.text, &self.entry.call);
        let mut written = angle_placeholders(text);
        if !call.path.is_empty() && !self.is_exact {
            // Brackets in an `--env` or `--label` value or in a container's command, as in
            // `-e LIST=[a]` or `echo {b}`, are not placeholders.
            let has_program = matches!(call.path.last(), Some(&("exec" | "run" | "create")));
            let last = if has_program {
                call.operands.first()
            } else {
                call.operands.last()
            };
            let end = last
                .or(call.flags.last().map(|(_, value)| value))
                .map_or(0, |it| it.range.end);
            let is_free_text = |at: usize| {
                self.flag_at(at)
                    .is_some_and(|it| it.starts_with("env") || it.contains("label"))
            };
            written.extend(bracketed(text).filter(|it| it.end <= end && !is_free_text(it.start)));
        }
        let is_content = self.content();
        written.retain(|it| !is_content[it.start]);
        let mut found: Vec<(Range<usize>, PlaceholderMeaning)> = written
            .into_iter()
            .map(|it| (it.clone(), self.described(&it)))
            .collect();
        if !self.is_literal && !self.is_exact {
            found.extend(
                call.flags
                    .iter()
                    .filter_map(|(name, value)| self.foreign_flag(name, value)),
            );
            found.extend(
                call.operands
                    .iter()
                    .enumerate()
                    .filter_map(|(index, it)| self.foreign_operand(index, it)),
            );
            found.extend(call.words.iter().filter_map(|it| self.foreign_host(it)));
            let tokens = call
                .words
                .iter()
                .filter_map(|it| Some(it.range.start + it.text.find(TOKEN_PREFIX)?..it.range.end));
            found.extend(
                tokens
                    .filter(|_| call.word(0) == "export" || call.word(0).contains('='))
                    .map(|it| (it, self.token())),
            );
        }
        for (range, _) in MarkedTexts::find(&[of_line, self.marked], text) {
            found.push((range.clone(), self.described(&range)));
        }
        found.order_by_key(|(range, _)| (range.start, usize::MAX - range.end));
        let (mut pieces, mut at) = (Vec::new(), 0);
        let mut push = |range: Range<usize>, placeholder, target| {
            let text = text[range].to_owned();
            pieces.extend((!text.is_empty()).then_some(CommandPiece {
                text,
                placeholder,
                target,
            }));
        };
        for (range, (kind, target)) in found {
            if range.start >= at {
                push(at..range.start, None, None);
                at = range.end;
                push(range, Some(kind), target);
            }
        }
        push(at..text.len(), None, None);
        pieces
    }

    /// Returns for each byte whether it is in quotes, a comment or a here-document, where brackets
    /// are literal.
    fn content(&self) -> Vec<bool> {
        let (text, call) = (&self.entry.text, &self.entry.call);
        let is_remote = call.remote.is_some() && matches!(call.path[..], ["swarm" | "node", _]);
        let end = text.find("<<").unwrap_or(text.len());
        let (mut awaited, mut before) = (None, b' ');
        let bytes = text.bytes().enumerate().map(|(at, byte)| {
            match (byte, awaited) {
                (_, Some(last)) => awaited = (byte != last).then_some(last),
                (b'\'' | b'"', _) if before != b'\\' && !is_remote => awaited = Some(byte),
                (b'#', _) if before.is_ascii_whitespace() => awaited = Some(b'\n'),
                _ => {}
            }
            before = byte;
            awaited.is_some() || at >= end
        });
        bytes.collect()
    }

    /// Returns the flag whose value contains the byte offset `at`.
    fn flag_at(&self, at: usize) -> Option<&'static str> {
        let flags = &self.entry.call.flags;
        let (name, value) = flags.get(flags.partition_point(|(_, it)| it.range.end <= at))?;
        value.range.contains(&at).then_some(name)
    }

    fn token(&self) -> PlaceholderMeaning {
        let role = if self.joins_as_manager {
            "manager"
        } else {
            "worker"
        };
        (
            PlaceholderKind::Token,
            Some(PlaceholderTarget::Named(role.to_owned())),
        )
    }

    /// The address of the machine that runs the command.
    fn own_address(&self) -> PlaceholderMeaning {
        let remote = self
            .entry
            .call
            .remote
            .as_ref()
            .and_then(|it| places::named(it, self.machines));
        let named = remote.map(|it| PlaceholderTarget::Named(self.machines[it].name.clone()));
        (
            PlaceholderKind::Address,
            named.or(Some(PlaceholderTarget::Here)),
        )
    }

    /// What a placeholder means, by its place in the command and by its words.
    fn described(&self, range: &Range<usize>) -> PlaceholderMeaning {
        use PlaceholderKind as Kind;
        let (text, call) = (&self.entry.text, &self.entry.call);
        let (name, before) = (&text[range.clone()], &text[..range.start]);
        let flag = self.flag_at(range.start);
        let is_first = call
            .operands
            .first()
            .is_some_and(|it| it.range.start == range.start);
        let own = Kind::named(name);
        let mut machine = places::mentioned(name, self.machines, false);
        machine.extend(places::mentioned(
            &name.replace(['-', '_'], " "),
            self.machines,
            false,
        ));
        let kind = match (flag, &call.path[..]) {
            (_, ["swarm", _]) if before.ends_with(':') => {
                return (Kind::Port, Some(PlaceholderTarget::Leader));
            }
            (None, []) if call.logs_in() && text[range.end..].starts_with('@') => {
                return (
                    Kind::Other,
                    Some(PlaceholderTarget::Named("root".to_owned())),
                );
            }
            // The address also reaches a machine that is outside of the swarm.
            (None, []) if call.logs_in() && !machine.is_empty() => Kind::Address,
            // The port of a container is the one that its example image listens on.
            (Some("publish" | "publish-add"), _)
                if before.ends_with(':') || before.ends_with("target=") =>
            {
                return (Kind::Port, Some(PlaceholderTarget::Named("80".to_owned())));
            }
            (Some("token"), _) => return self.token(),
            (Some("advertise-addr" | "listen-addr" | "data-path-addr"), _) => {
                return self.own_address();
            }
            (None, ["swarm", "join"]) => return (Kind::Address, Some(PlaceholderTarget::Leader)),
            (Some("replicas"), _) => Kind::Number,
            (Some("image"), _) => Kind::Image,
            (None, ["node", "promote"]) => Kind::Worker,
            (None, ["node", "demote"]) => Kind::Manager,
            (None, ["service", "scale"]) if before.ends_with('=') => Kind::Number,
            (Some("publish" | "publish-add"), _) => Kind::Port,
            (None, ["service", "create"] | [.., "run"]) if is_first => Kind::Image,
            // Offer no existing object here, because these values name a new object, a file or a
            // label.
            (Some("name" | "compose-file" | "label" | "label-add"), _)
            | (None, [_, "create" | "deploy"]) => Kind::Other,
            (None, _) if is_first && Kind::of_operands(call) != Kind::Other => match own {
                Some(role @ (Kind::Worker | Kind::Manager)) if call.path[0] == "node" => role,
                Some(Kind::Task) if call.path == ["service", "logs"] => Kind::Task,
                _ => Kind::of_operands(call),
            },
            (None, _) if call.path.last() != Some(&"exec") => {
                own.unwrap_or_else(|| Kind::of_operands(call))
            }
            _ => own.unwrap_or(Kind::Other),
        };
        if !matches!(
            kind,
            Kind::Address | Kind::Node | Kind::Worker | Kind::Manager
        ) {
            return (kind, None);
        }
        let target = match machine.first() {
            Some(&index) => Some(PlaceholderTarget::Named(self.machines[index].name.clone())),
            None => (kind == Kind::Address && is_manager_name(name))
                .then_some(PlaceholderTarget::Leader),
        };
        (kind, target)
    }

    /// Whether the shell computes a word, from a command or from a variable that the page has set.
    fn is_computed(&self, word: &str) -> bool {
        word.contains(['(', '`'])
            || variable(word).map_or_else(|| word.contains('$'), self.is_given)
    }

    /// Finds a host to replace: the public address of a machine or, after `ssh`, another form of
    /// its name or a word such as `machinename`.
    fn foreign_host(&self, word: &WrittenWord) -> Option<(Range<usize>, PlaceholderMeaning)> {
        let call = &self.entry.call;
        if call.remote.as_ref() == Some(&word.text)
            && is_descriptive(&word.text)
            && !word.text.contains('$')
        {
            return Some((word.range.clone(), (PlaceholderKind::Node, None)));
        }
        if let Some(host) = call
            .remote
            .as_ref()
            .filter(|it| call.word(0) == "ssh" && word.text.rsplit('@').next() == Some(it))
            && let Some(machine) = places::named(host, self.machines).map(|it| &self.machines[it])
            && machine.name != *host
            && addresses(host).next().is_none()
        {
            let target = PlaceholderTarget::Named(machine.name.clone());
            return Some((
                word.range.end - host.len()..word.range.end,
                (PlaceholderKind::Address, Some(target)),
            ));
        }
        let address = addresses(&word.text)
            .next()
            .filter(|_| call.path.is_empty())?;
        let machine = self
            .machines
            .iter()
            .find(|it| it.public_address == Some(address))?;
        let (address, target) = (
            address.to_string(),
            PlaceholderTarget::Named(machine.name.clone()),
        );
        let start = word.range.start + word.text.find(&address)?;
        Some((
            start..start + address.len(),
            (PlaceholderKind::Address, Some(target)),
        ))
    }

    /// Returns whether a word of a `docker` command is just a variable, such as `$TOKEN`. The page
    /// may have set it on another machine.
    fn is_variable(&self, word: &str) -> bool {
        self.entry.call.word(0) == "docker" && variable(word).is_some()
    }

    fn foreign_flag(
        &self,
        name: &str,
        value: &WrittenWord,
    ) -> Option<(Range<usize>, PlaceholderMeaning)> {
        let (word, range) = head(value);
        let is_universal = ["eth0", "lo", "localhost", "127.0.0.1", "0.0.0.0", "["].contains(&word);
        let meaning = match name {
            "token" if self.is_variable(word) => self.token(),
            _ if self.is_computed(word) => return None,
            "token" => self.token(),
            "advertise-addr" | "listen-addr" | "data-path-addr" if !is_universal => {
                self.own_address()
            }
            "constraint" | "constraint-add" | "filter" | "network" => {
                let id = value
                    .text
                    .rsplit(['=', ' '])
                    .next()
                    .filter(|it| is_id(it))?;
                let (kind, target) = self.printed.find(id)?.clone();
                return Some((
                    value.range.end - id.len()..value.range.end,
                    (kind, Some(target)),
                ));
            }
            _ => return None,
        };
        Some((range, meaning))
    }

    fn foreign_operand(
        &self,
        index: usize,
        operand: &WrittenWord,
    ) -> Option<(Range<usize>, PlaceholderMeaning)> {
        let (call, (word, range)) = (&self.entry.call, head(operand));
        let kind = PlaceholderKind::of_operands(call);
        let meaning = match call.path[..] {
            ["swarm", "join"]
                if index == 0 && (self.is_variable(word) || !self.is_computed(word)) =>
            {
                self.described(&range)
            }
            _ if word.is_empty() || self.is_computed(word) || (self.is_given)(word) => return None,
            _ if places::named(word, self.machines).is_some() => return None,
            [.., "create" | "run" | "deploy"] => return None,
            [.., "exec"] if index > 0 => return None,
            [.., "cp"] if word == operand.text => return None,
            _ if kind == PlaceholderKind::Other && call.path != ["inspect"] => return None,
            _ if let Some(task) = printed::task_of(word) => (
                PlaceholderKind::Container,
                Some(PlaceholderTarget::Named(task.to_owned())),
            ),
            _ if let Some((own, target)) = self.printed.find(word)
                && (*own == kind || word.len() > 3) =>
            {
                (*own, Some(target.clone()))
            }
            _ if is_id(word) => (kind, None),
            _ if is_descriptive(word) => self.described(&range),
            ["service", _] if printed::is_made_up(word, self.is_given) => {
                (kind, Some(self.printed.unnamed.clone()?))
            }
            _ => return None,
        };
        Some((range, meaning))
    }
}

/// The name in `$NAME` or `${NAME}`.
pub(super) fn variable(word: &str) -> Option<&str> {
    let name = word.strip_prefix('$')?;
    let name = name
        .strip_prefix('{')
        .map_or(Some(name), |it| it.strip_suffix('}'))?;
    name.bytes()
        .all(|it| it.is_ascii_alphanumeric() || it == b'_')
        .then_some(name)
}

/// Returns a word up to its first `:` or `=`, and that byte range. This drops a port, a path or a
/// number of replicas.
fn head(word: &WrittenWord) -> (&str, Range<usize>) {
    let text = word.text.split([':', '=']).next().unwrap_or_default();
    (text, word.range.start..word.range.start + text.len())
}
