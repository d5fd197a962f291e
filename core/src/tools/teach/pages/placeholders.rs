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
pub(super) struct MarkedTexts<'m> {
    texts: Vec<MarkedText<'m>>,
}

struct MarkedText<'m> {
    /// The text as it stands in a command.
    text: &'m str,
    /// The text as it stands in the mark, in angle brackets.
    key: &'m str,
}

impl<'m> MarkedTexts<'m> {
    pub(super) fn new(keys: impl Iterator<Item = &'m String>, block: &str) -> Self {
        let texts = keys.take(COMMAND_COUNT_MAX).map(|key| {
            let text = if block.contains(key) {
                key
            } else {
                &key[1..key.len() - 1]
            };
            MarkedText { text, key }
        });
        Self {
            texts: texts.filter(|it| !it.text.is_empty()).collect(),
        }
    }

    /// Returns where the texts of `sets` occur in a command, in order and without overlaps, each
    /// with the key of its mark.
    pub(super) fn find(sets: &[&Self], command: &str) -> Vec<(Range<usize>, &'m str)> {
        let is_word_boundary = |at: usize| {
            !(command[..at].ends_with(is_in_word) && command[at..].starts_with(is_in_word))
        };

        let mut occurrences = Vec::new();
        for marked in sets.iter().flat_map(|set| &set.texts) {
            for (start, text) in command.match_indices(marked.text) {
                let end = start + text.len();
                if is_word_boundary(start) && is_word_boundary(end) {
                    occurrences.push((start..end, marked.key));
                }
            }
        }

        occurrences.order_by_key(|(range, _)| leftmost_longest(range));
        occurrences.dedup_by(|(next, _), (range, _)| next.start < range.end);
        occurrences
    }
}

/// Returns the key that sorts ranges by their start, and the longest first among those that share
/// it.
fn leftmost_longest(range: &Range<usize>) -> (usize, usize) {
    (range.start, usize::MAX - range.end)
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

/// What a placeholder stands for, and which object it means if the page shows that.
struct PlaceholderMeaning {
    kind: PlaceholderKind,
    target: Option<PlaceholderTarget>,
}

impl PlaceholderMeaning {
    fn new(kind: PlaceholderKind, target: PlaceholderTarget) -> Self {
        Self {
            kind,
            target: Some(target),
        }
    }

    fn named(kind: PlaceholderKind, name: &str) -> Self {
        Self::new(kind, PlaceholderTarget::Named(name.to_owned()))
    }

    fn any(kind: PlaceholderKind) -> Self {
        Self { kind, target: None }
    }

    fn at(self, range: Range<usize>) -> PlaceholderSpan {
        PlaceholderSpan {
            range,
            meaning: self,
        }
    }
}

/// A placeholder with the bytes of the command that it takes up.
struct PlaceholderSpan {
    range: Range<usize>,
    meaning: PlaceholderMeaning,
}

/// Splits a command at its placeholders. Of those that overlap, the leftmost and longest counts.
fn split_at_placeholders(text: &str, mut spans: Vec<PlaceholderSpan>) -> Vec<CommandPiece> {
    spans.order_by_key(|span| leftmost_longest(&span.range));

    let mut pieces = Vec::new();
    let mut position = 0;
    for PlaceholderSpan { range, meaning } in spans {
        if range.start < position {
            continue;
        }
        pieces.push(CommandPiece::literal(&text[position..range.start]));
        position = range.end;
        pieces.push(CommandPiece {
            text: text[range].to_owned(),
            placeholder: Some(meaning.kind),
            target: meaning.target,
        });
    }
    pieces.push(CommandPiece::literal(&text[position..]));

    pieces.retain(|piece| !piece.text.is_empty());
    pieces
}

/// Whether a word describes a value instead of being one: `MANAGER-IP`, `node_id`,
/// `yourcontainerid`.
pub(super) fn is_descriptive(word: &str) -> bool {
    let lower = word.to_lowercase();
    let has_ending = lower
        .rsplit_once(['-', '_'])
        .is_some_and(|(_, last)| ["id", "ip", "name", "hostname"].contains(&last))
        || ["machinename", "nodename", "servicename"].contains(&lower.as_str());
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
    pub(super) is_defined: &'p dyn Fn(&str) -> bool,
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
    /// Splits the command at its placeholders. `line_texts` has the texts to which the mark for its
    /// line gives a value.
    pub(super) fn pieces(&self, line_texts: &MarkedTexts<'_>) -> Vec<CommandPiece> {
        let text = &self.entry.text;
        let mut spans = Vec::new();
        for range in self.explicit_placeholders() {
            spans.push(self.meaning(&range).at(range));
        }
        if !self.is_literal && !self.is_exact {
            self.add_author_values(&mut spans);
        }
        for (range, _) in MarkedTexts::find(&[line_texts, self.marked], text) {
            spans.push(self.meaning(&range).at(range));
        }
        split_at_placeholders(text, spans)
    }

    /// Returns the placeholders that are written as such: `<NODE>`, `[NODE]` or `{NODE}`.
    fn explicit_placeholders(&self) -> Vec<Range<usize>> {
        let text = &self.entry.text;
        let mut ranges = angle_placeholders(text);

        if !self.entry.call.path.is_empty() && !self.is_exact {
            // Brackets in an `--env` or `--label` value or in a container's command, as in
            // `-e LIST=[a]` or `echo {b}`, are not placeholders.
            let end = self.docker_arguments_end();
            let is_free_text = |at: usize| {
                self.flag_at(at)
                    .is_some_and(|flag| flag.starts_with("env") || flag.contains("label"))
            };
            ranges.extend(bracketed(text).filter(|it| it.end <= end && !is_free_text(it.start)));
        }

        let is_literal = self.literal_bytes();
        ranges.retain(|range| !is_literal[range.start]);
        ranges
    }

    /// Returns the byte at which docker's own arguments end, before any command for a container.
    fn docker_arguments_end(&self) -> usize {
        let call = &self.entry.call;
        let last_operand = if call.may_have_container_command() {
            call.operands.first()
        } else {
            call.operands.last()
        };
        let last_flag = call.flags.last().map(|(_, value)| value);
        last_operand.or(last_flag).map_or(0, |word| word.range.end)
    }

    /// Adds the tokens, IDs, names and addresses that come from the cluster of the page's author.
    fn add_author_values(&self, spans: &mut Vec<PlaceholderSpan>) {
        let call = &self.entry.call;
        for (name, value) in &call.flags {
            spans.extend(self.author_value_in_flag(name, value));
        }
        for (index, operand) in call.operands.iter().enumerate() {
            spans.extend(self.author_value_in_operand(index, operand));
        }
        for word in &call.words {
            spans.extend(self.login_host(word).or_else(|| self.public_address(word)));
        }

        let sets_variable = call.word(0) == "export" || call.word(0).contains('=');
        if sets_variable {
            for word in &call.words {
                if let Some(offset) = word.text.find(TOKEN_PREFIX) {
                    spans.push(self.token().at(word.range.start + offset..word.range.end));
                }
            }
        }
    }

    /// Returns for each byte whether it is in quotes, a comment or a here-document, where brackets
    /// are literal.
    fn literal_bytes(&self) -> Vec<bool> {
        let TranscriptEntry { text, call, .. } = self.entry;
        // In `ssh HOST "docker swarm ..."`, the quotes hold the command itself.
        let is_remote = call.remote.is_some() && matches!(call.path[..], ["swarm" | "node", _]);
        let here_document_start = text.find("<<").unwrap_or(text.len());

        let mut closing = None;
        let mut previous = b' ';
        let bytes = text.bytes().enumerate().map(|(at, byte)| {
            match byte {
                _ if closing == Some(byte) => closing = None,
                _ if closing.is_some() => {}
                b'\'' | b'"' if previous != b'\\' && !is_remote => closing = Some(byte),
                b'#' if previous.is_ascii_whitespace() => closing = Some(b'\n'),
                _ => {}
            }
            previous = byte;
            closing.is_some() || at >= here_document_start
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
        PlaceholderMeaning::named(PlaceholderKind::Token, role)
    }

    /// The address of the machine that runs the command.
    fn local_address(&self) -> PlaceholderMeaning {
        let remote = self.entry.call.remote.as_ref();
        match remote.and_then(|name| self.find_machine(name)) {
            Some(machine) => PlaceholderMeaning::named(PlaceholderKind::Address, &machine.name),
            None => PlaceholderMeaning::new(PlaceholderKind::Address, PlaceholderTarget::Here),
        }
    }

    fn find_machine(&self, name: &str) -> Option<&PageMachine> {
        places::find_machine(name, self.machines).map(|index| &self.machines[index])
    }

    /// Returns the machine that a placeholder such as `<worker1 ip>` or `<worker1-ip>` names.
    fn machine_in(&self, placeholder: &str) -> Option<&PageMachine> {
        let first_in = |text: &str| {
            places::mentioned_by_name(text, self.machines)
                .first()
                .copied()
        };
        let index =
            first_in(placeholder).or_else(|| first_in(&placeholder.replace(['-', '_'], " ")))?;
        Some(&self.machines[index])
    }

    /// Returns what a placeholder means, by its position in the command and by its words.
    fn meaning(&self, range: &Range<usize>) -> PlaceholderMeaning {
        use PlaceholderKind::{Address, Manager, Node, Worker};

        if let Some(meaning) = self.meaning_by_position(range) {
            return meaning;
        }

        let name = &self.entry.text[range.clone()];
        let machine = self.machine_in(name);
        match (self.kind(range, machine), machine) {
            (kind @ (Address | Node | Worker | Manager), Some(machine)) => {
                PlaceholderMeaning::named(kind, &machine.name)
            }
            (Address, None) if is_manager_name(name) => {
                PlaceholderMeaning::new(Address, PlaceholderTarget::Leader)
            }
            (kind, _) => PlaceholderMeaning::any(kind),
        }
    }

    /// Returns the meaning of a placeholder at a position where only one value makes sense.
    fn meaning_by_position(&self, range: &Range<usize>) -> Option<PlaceholderMeaning> {
        use PlaceholderKind as Kind;

        let TranscriptEntry { text, call, .. } = self.entry;
        let before = &text[..range.start];
        let after = &text[range.end..];

        Some(match (self.flag_at(range.start), &call.path[..]) {
            (_, ["swarm", _]) if before.ends_with(':') => {
                PlaceholderMeaning::new(Kind::Port, PlaceholderTarget::Leader)
            }
            // This is the user in `ssh <user>@HOST`.
            (None, []) if call.logs_in() && after.starts_with('@') => {
                PlaceholderMeaning::named(Kind::Other, "root")
            }
            // The port of a container is the one that its example image listens on.
            (Some("publish" | "publish-add"), _)
                if before.ends_with(':') || before.ends_with("target=") =>
            {
                PlaceholderMeaning::named(Kind::Port, "80")
            }
            (Some("token"), _) => self.token(),
            (Some("advertise-addr" | "listen-addr" | "data-path-addr"), _) => self.local_address(),
            (None, ["swarm", "join"]) => {
                PlaceholderMeaning::new(Kind::Address, PlaceholderTarget::Leader)
            }
            _ => return None,
        })
    }

    /// Returns the kind of a placeholder by its flag or command, or else by its words. `machine` is
    /// the machine that those words name.
    fn kind(&self, range: &Range<usize>, machine: Option<&PageMachine>) -> PlaceholderKind {
        use PlaceholderKind as Kind;

        let named_kind = Kind::named(&self.entry.text[range.clone()]);
        let call = &self.entry.call;
        let is_docker_command = !call.path.is_empty();

        match self.flag_at(range.start) {
            Some("replicas") => Kind::Number,
            Some("image") => Kind::Image,
            Some("publish" | "publish-add") => Kind::Port,
            // These values name a new object, a file or a label, so no existing object fits.
            Some("name" | "compose-file" | "label" | "label-add") => Kind::Other,
            Some(_) => named_kind.unwrap_or(Kind::Other),
            // The address also reaches a machine that is outside of the swarm.
            None if !is_docker_command && call.logs_in() && machine.is_some() => Kind::Address,
            None => self.kind_of_operand(range.start, named_kind),
        }
    }

    /// Returns the kind of the placeholder at the byte `start`, which is in no flag's value.
    /// `named_kind` is the kind that its words suggest.
    fn kind_of_operand(
        &self,
        start: usize,
        named_kind: Option<PlaceholderKind>,
    ) -> PlaceholderKind {
        use PlaceholderKind as Kind;

        let TranscriptEntry { text, call, .. } = self.entry;
        let is_first_operand = call
            .operands
            .first()
            .is_some_and(|operand| operand.range.start == start);

        match call.path[..] {
            ["node", "promote"] => Kind::Worker,
            ["node", "demote"] => Kind::Manager,
            ["service", "scale"] if text[..start].ends_with('=') => Kind::Number,
            ["service", "create"] | [.., "run"] if is_first_operand => Kind::Image,
            // These operands name a new object, so no existing one fits.
            [_, "create" | "deploy"] => Kind::Other,
            _ if is_first_operand && Kind::of_operands(call) != Kind::Other => {
                self.kind_of_first_operand(named_kind)
            }
            // The later operands of `exec` are a command for the container, and name no object.
            [.., "exec"] => named_kind.unwrap_or(Kind::Other),
            _ => named_kind.unwrap_or_else(|| Kind::of_operands(call)),
        }
    }

    /// Returns the kind of object that the command is about. `named_kind`, which the words of the
    /// placeholder suggest, can only narrow a node to a role, or a service's log to that of a task.
    fn kind_of_first_operand(&self, named_kind: Option<PlaceholderKind>) -> PlaceholderKind {
        use PlaceholderKind as Kind;

        let call = &self.entry.call;
        match named_kind {
            Some(role @ (Kind::Worker | Kind::Manager)) if call.path[0] == "node" => role,
            Some(Kind::Task) if call.path == ["service", "logs"] => Kind::Task,
            _ => Kind::of_operands(call),
        }
    }

    /// Whether the shell computes a word, from a command or from a variable that the page has set.
    fn is_computed(&self, word: &str) -> bool {
        match variable(word) {
            Some(name) => (self.is_defined)(name),
            None => word.contains(['(', '`', '$']),
        }
    }

    /// Finds a host to replace in a login: a word such as `machinename` or, after `ssh`, another
    /// form of a machine's name.
    fn login_host(&self, word: &WrittenWord) -> Option<PlaceholderSpan> {
        let call = &self.entry.call;
        let host = call.remote.as_deref()?;
        if word.text == host && is_descriptive(host) && !host.contains('$') {
            return Some(PlaceholderMeaning::any(PlaceholderKind::Node).at(word.range.clone()));
        }

        if call.word(0) != "ssh" || word.text.rsplit('@').next() != Some(host) {
            return None;
        }
        let machine = self.find_machine(host)?;
        if machine.name == host || addresses(host).next().is_some() {
            return None;
        }

        let range = word.range.end - host.len()..word.range.end;
        Some(PlaceholderMeaning::named(PlaceholderKind::Address, &machine.name).at(range))
    }

    /// Finds the public address of a machine in a word of a command other than docker.
    fn public_address(&self, word: &WrittenWord) -> Option<PlaceholderSpan> {
        if !self.entry.call.path.is_empty() {
            return None;
        }
        let address = addresses(&word.text).next()?;
        let machine = self
            .machines
            .iter()
            .find(|machine| machine.public_address == Some(address))?;

        let written = address.to_string();
        let start = word.range.start + word.text.find(&written)?;
        let range = start..start + written.len();
        Some(PlaceholderMeaning::named(PlaceholderKind::Address, &machine.name).at(range))
    }

    /// Returns whether a word of a `docker` command is just a variable, such as `$TOKEN`. The page
    /// may have set it on another machine.
    fn is_variable(&self, word: &str) -> bool {
        self.entry.call.word(0) == "docker" && variable(word).is_some()
    }

    /// Finds a token, an address or an ID of the author's cluster in the value of a flag.
    fn author_value_in_flag(&self, name: &str, value: &WrittenWord) -> Option<PlaceholderSpan> {
        let (word, range) = before_separator(value);
        // Every machine has these. `[` is what precedes the first colon of `[::]`.
        let is_universal = ["eth0", "lo", "localhost", "127.0.0.1", "0.0.0.0", "["].contains(&word);

        let meaning = match name {
            "token" if self.is_variable(word) => self.token(),
            _ if self.is_computed(word) => return None,
            "token" => self.token(),
            "advertise-addr" | "listen-addr" | "data-path-addr" if !is_universal => {
                self.local_address()
            }
            "constraint" | "constraint-add" | "filter" | "network" => {
                return self.printed_id_at_end(value);
            }
            _ => return None,
        };
        Some(meaning.at(range))
    }

    /// Finds an ID that the page has printed at the end of a value such as `node.id==ID`.
    fn printed_id_at_end(&self, value: &WrittenWord) -> Option<PlaceholderSpan> {
        let id = value
            .text
            .rsplit(['=', ' '])
            .next()
            .filter(|last| is_id(last))?;
        let (kind, target) = self.printed.find(id)?.clone();
        let id_range = value.range.end - id.len()..value.range.end;
        Some(PlaceholderMeaning::new(kind, target).at(id_range))
    }

    /// Finds an address, an ID or a generated name of the author's cluster in an operand.
    fn author_value_in_operand(
        &self,
        index: usize,
        operand: &WrittenWord,
    ) -> Option<PlaceholderSpan> {
        let call = &self.entry.call;
        let (word, range) = before_separator(operand);

        // The address to join is replaced even in a variable, which may be set on another machine.
        let is_join_address = call.path == ["swarm", "join"] && index == 0;
        if is_join_address && (self.is_variable(word) || !self.is_computed(word)) {
            return Some(self.meaning(&range).at(range));
        }

        let works_as_written = word.is_empty()
            || self.is_computed(word)
            || (self.is_defined)(word)
            || self.find_machine(word).is_some();
        let names_existing_object = match call.path[..] {
            [.., "create" | "run" | "deploy"] => false,
            [.., "exec"] if index > 0 => false,
            // Without `CONTAINER:`, the operand is a local path.
            [.., "cp"] if word == operand.text => false,
            ["inspect"] => true,
            _ => PlaceholderKind::of_operands(call) != PlaceholderKind::Other,
        };
        if works_as_written || !names_existing_object {
            return None;
        }

        Some(self.author_object(word, &range)?.at(range))
    }

    /// Returns which object of the author's cluster the operand `word` at `range` means, if any.
    fn author_object(&self, word: &str, range: &Range<usize>) -> Option<PlaceholderMeaning> {
        /// A shorter prefix of an ID counts only for the kind of object that the command is about.
        const ID_PREFIX_LENGTH_MIN: usize = 4;

        let call = &self.entry.call;
        let kind = PlaceholderKind::of_operands(call);

        if let Some(task) = printed::task_of(word) {
            Some(PlaceholderMeaning::named(PlaceholderKind::Container, task))
        } else if let Some((printed_kind, target)) = self.printed.find(word)
            && (*printed_kind == kind || word.len() >= ID_PREFIX_LENGTH_MIN)
        {
            Some(PlaceholderMeaning::new(*printed_kind, target.clone()))
        } else if is_id(word) {
            Some(PlaceholderMeaning::any(kind))
        } else if is_descriptive(word) {
            Some(self.meaning(range))
        } else if matches!(call.path[..], ["service", _])
            && printed::may_be_generated(word, self.is_defined)
        {
            Some(PlaceholderMeaning::new(kind, self.printed.unnamed.clone()?))
        } else {
            None
        }
    }
}

/// The name in `$NAME` or `${NAME}`.
pub(super) fn variable(word: &str) -> Option<&str> {
    let name = match word.strip_prefix("${") {
        Some(braced) => braced.strip_suffix('}')?,
        None => word.strip_prefix('$')?,
    };
    name.bytes()
        .all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
        .then_some(name)
}

/// Returns a word up to its first `:` or `=`, and that byte range. This drops a port, a path or a
/// number of replicas.
fn before_separator(word: &WrittenWord) -> (&str, Range<usize>) {
    let text = word.text.split([':', '=']).next().unwrap_or_default();
    (text, word.range.start..word.range.start + text.len())
}
