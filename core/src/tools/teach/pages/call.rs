//! Splits a command of a page into words, flags and operands. Docker's own parser would reject the
//! placeholders.

use std::net::Ipv4Addr;
use std::ops::Range;

use crate::docker::cli::flags::Flag;
use crate::docker::cli::tree::ROOT;

/// A word without its quotes, and its place in the command.
#[derive(Clone, Debug)]
pub(super) struct WrittenWord {
    pub(super) text: String,
    pub(super) range: Range<usize>,
}

impl WrittenWord {
    /// Returns the word at `range` of a command without its quotes, unless nothing else is left.
    fn unquoted(command: &str, range: Range<usize>) -> Option<Self> {
        let after_quotes = command[range.clone()].trim_start_matches(['"', '\'']);
        let start = range.end - after_quotes.len();
        let text = after_quotes.trim_end_matches(['"', '\'', '\\']);
        (!text.is_empty()).then(|| Self {
            text: text.to_owned(),
            range: start..start + text.len(),
        })
    }

    /// Returns `text`, with which this word ends, as a word of its own.
    fn suffix(&self, text: &str) -> Self {
        Self {
            text: text.to_owned(),
            range: self.range.end - text.len()..self.range.end,
        }
    }

    /// Returns whether the word is an operator or a redirection, at which a command's arguments
    /// end.
    fn ends_arguments(&self) -> bool {
        self.text.starts_with([';', '|', '&', '>']) || self.text.starts_with("2>")
    }
}

/// A leniently parsed command of a page.
#[derive(Clone, Debug, Default)]
pub(super) struct WrittenCall {
    /// All words before a comment or a here-document, without a leading `sudo`.
    pub(super) words: Vec<WrittenWord>,
    /// The machine that `ssh`, `docker-machine` or `@NODE` names.
    pub(super) remote: Option<String>,
    /// The subcommand of the first docker command, such as `["swarm", "init"]`.
    pub(super) path: Vec<&'static str>,
    /// The flags of the first docker command by long name. Each comes with its value, or with its
    /// own word if it takes none.
    pub(super) flags: Vec<(&'static str, WrittenWord)>,
    pub(super) operands: Vec<WrittenWord>,
}

/// Returns the byte ranges of placeholders such as `<NODE>` or `<worker node>`.
pub(super) fn angle_placeholders(text: &str) -> Vec<Range<usize>> {
    let mut ranges = Vec::new();
    let mut opened_at = None;
    let mut previous = ' ';
    for (at, letter) in text.char_indices() {
        match (letter, opened_at.take()) {
            ('>', Some(start)) if !previous.is_whitespace() => ranges.push(start..at + 1),
            ('<', _) if previous != '<' && !text[at + 1..].starts_with([' ', '<', '>']) => {
                opened_at = Some(at);
            }
            // Allow a slash only after a letter: `<name/id>` is a placeholder, but
            // `</etc/hosts>copy` is not.
            ('/', start) if previous.is_alphabetic() => opened_at = start,
            // No placeholder has these characters, so the open bracket is forgotten.
            ('\n' | '&' | '|' | ';' | '<' | '>' | '(' | '/' | '\'' | '"', _) => {}
            (_, start) => opened_at = start,
        }
        previous = letter;
    }
    ranges
}

/// Returns the byte ranges of placeholders such as `[NODE]` or `{service name}`. Templates,
/// variables and lists are skipped.
pub(super) fn bracketed(text: &str) -> impl Iterator<Item = Range<usize>> {
    text.match_indices(['[', '{']).filter_map(|(at, sign)| {
        let inside = &text[at + 1..];
        let length = inside.find(|it: char| !it.is_alphanumeric() && !" _-".contains(it))?;
        let is_closed = inside[length..].starts_with(if sign == "[" { ']' } else { '}' });
        let is_apart = text[..at].ends_with([' ', '=', ':', '/', '@']);
        (is_closed && is_apart && inside.starts_with(char::is_alphabetic))
            .then_some(at..at + length + 2)
    })
}

/// Overwrites each byte of a placeholder with an underscore, so that a shell does not read `<NODE>`
/// as redirections.
pub(super) fn blanked(text: &str) -> String {
    let mut bytes = text.as_bytes().to_vec();
    for range in angle_placeholders(text).into_iter().chain(bracketed(text)) {
        bytes[range].fill(b'_');
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Returns the words of a text that consist of ASCII letters, digits and `-_.`. The text around
/// them can be in any language.
pub(super) fn names(text: &str) -> impl DoubleEndedIterator<Item = &str> {
    let parts = text.split(|it: char| !it.is_ascii_alphanumeric() && !"-_.".contains(it));
    parts
        .map(|it| it.trim_end_matches('.'))
        .filter(|it| !it.is_empty())
}

/// The addresses in a text that a machine could have.
pub(super) fn addresses(text: &str) -> impl Iterator<Item = Ipv4Addr> {
    names(text)
        .filter_map(|word| word.parse::<Ipv4Addr>().ok())
        .filter(|address| {
            !address.is_loopback() && matches!(address.octets(), [1..=223, _, _, 1..=254])
        })
}

/// How quoted text is split into words.
#[derive(Clone, Copy, PartialEq, Eq)]
enum QuotedText {
    OneWord,
    /// The text is split at its blanks, as the remote shell of `ssh` does.
    SeveralWords,
}

/// Splits a command into words, up to a comment or a here-document.
fn split(text: &str, quoted: QuotedText) -> Vec<WrittenWord> {
    // Scan a copy with the same offsets, in which `<worker node>` is one word of underscores.
    let plain = blanked(text);
    let mut end = plain.find("<<").unwrap_or(plain.len());

    let mut words = Vec::new();
    let mut push = |range: Range<usize>| words.extend(WrittenWord::unquoted(text, range));
    let mut word_start = 0;
    // The character that ends the current quotation or command substitution.
    let mut closing = None;
    let mut previous = ' ';
    for (at, letter) in plain[..end].char_indices() {
        match letter {
            _ if closing == Some(letter) => closing = None,
            _ if closing.is_some() => {}
            '"' | '\'' if quoted == QuotedText::OneWord => closing = Some(letter),
            '(' if previous == '$' => closing = Some(')'),
            '#' if word_start == at => {
                end = at;
                break;
            }
            ' ' | '\t' | '\n' | ';' | '|' => {
                push(word_start..at);
                word_start = at + 1;
                // An operator is a word of its own.
                if !letter.is_whitespace() {
                    push(at..word_start);
                }
            }
            _ => {}
        }
        previous = letter;
    }

    push(word_start..end);
    words
}

/// Returns the flags that a word such as `--name=web` or `-dp80:80` names, each with the value
/// that the word has for it, which may be empty.
fn flags_in_word<'f, 'w>(word: &'w str, flags: &[&'f Flag]) -> Vec<(&'f Flag, &'w str)> {
    if let Some(long) = word.strip_prefix("--") {
        let (name, value) = long.split_once('=').unwrap_or((long, ""));
        return flags
            .iter()
            .filter(|flag| flag.name == name)
            .map(|&flag| (flag, value))
            .collect();
    }

    let mut named = Vec::new();
    for (at, letter) in word.char_indices().take_while(|&(_, letter)| letter != '=') {
        let Some(&flag) = flags.iter().find(|flag| flag.short == Some(letter)) else {
            continue;
        };

        let after = &word[at + letter.len_utf8()..];
        if !flag.stands_alone() || after.starts_with('=') {
            named.push((flag, after.strip_prefix('=').unwrap_or(after)));
            break;
        }
        named.push((flag, ""));
    }
    named
}

/// The arguments of a docker command. The fields mean the same as in [`WrittenCall`].
struct WrittenArguments {
    path: Vec<&'static str>,
    flags: Vec<(&'static str, WrittenWord)>,
    operands: Vec<WrittenWord>,
}

/// Returns the arguments of the first docker command among `words`; all empty if there is none.
/// Unknown flags are dropped.
fn docker_arguments(words: &[WrittenWord]) -> WrittenArguments {
    let mut words = words
        .iter()
        .skip_while(|word| word.text != "docker")
        .skip(1)
        .take_while(|word| !word.ends_arguments())
        .peekable();

    // Descend docker's tree of commands to the subcommand.
    let mut path = Vec::new();
    let mut command = &*ROOT;
    let mut full_name = ROOT.name.to_owned();
    while let Some(word) = words.peek()
        && let Some(child) = command.child(&full_name, &word.text)
    {
        command = child;
        full_name = format!("{full_name} {}", child.name);
        path.push(child.name);
        words.next();
    }

    let accepted_flags: Vec<&Flag> = command.flags().collect();
    let mut flags = Vec::new();
    let mut operands: Vec<WrittenWord> = Vec::new();
    while let Some(word) = words.next() {
        // Some commands, such as `docker run`, take flags only before their first operand.
        let flags_have_ended = !command.interspersed && !operands.is_empty();
        if flags_have_ended || !word.text.starts_with('-') {
            operands.push(word.clone());
            continue;
        }

        for (flag, attached_value) in flags_in_word(&word.text, &accepted_flags) {
            if !attached_value.is_empty() {
                flags.push((flag.name, word.suffix(attached_value)));
            } else if flag.stands_alone() {
                flags.push((flag.name, word.clone()));
            } else if let Some(value) = words.next() {
                flags.push((flag.name, value.clone()));
            }
        }
    }
    WrittenArguments {
        path,
        flags,
        operands,
    }
}

/// Turns `ID=$(docker ...)` into `ID=  docker ...`, in which the words keep their offsets. Returns
/// `None` for any other command.
fn without_substitution(text: &str) -> Option<String> {
    let (name, arguments) = text.strip_suffix(')')?.split_once("=$(docker ")?;
    (!name.contains(' ')).then(|| format!("{name}=  docker {arguments}"))
}

impl WrittenCall {
    pub(super) fn parse(text: &str) -> Self {
        let is_remote = text.split_whitespace().take(3).any(|it| it == "ssh");
        let quoted = if is_remote {
            QuotedText::SeveralWords
        } else {
            QuotedText::OneWord
        };

        // The docker command inside an assignment decides on which machine the line can run.
        let opened = without_substitution(text);
        let words: Vec<WrittenWord> = split(opened.as_deref().unwrap_or(text), quoted)
            .into_iter()
            .skip_while(|it| it.text == "sudo")
            .collect();

        let remote = Self::find_remote(&words).map(str::to_owned);
        let WrittenArguments {
            path,
            flags,
            operands,
        } = docker_arguments(&words);
        Self {
            words,
            remote,
            path,
            flags,
            operands,
        }
    }

    fn find_remote(words: &[WrittenWord]) -> Option<&str> {
        let words: Vec<&str> = words.iter().map(|it| it.text.as_str()).collect();
        match words[..] {
            ["docker-machine", "ssh" | "ip" | "env", name, ..]
            | ["docker-machine", "create", .., name] => Some(name),
            ["ssh", ..] => {
                let takes_value = |it: &str| ["-i", "-l", "-p", "-o", "-F", "-J"].contains(&it);
                let host_at = (1..words.len())
                    .find(|&at| !takes_value(words[at - 1]) && !words[at].starts_with('-'))?;
                words[host_at].rsplit('@').next()
            }
            ["eval", inner] => inner
                .strip_prefix("$(docker-machine env ")?
                .strip_suffix(')'),
            _ => words.first()?.strip_prefix('@'),
        }
    }

    /// The word with an index; empty if there is none.
    pub(super) fn word(&self, index: usize) -> &str {
        self.words.get(index).map_or("", |it| &it.text)
    }

    pub(super) fn has_word(&self, word: &str) -> bool {
        self.words.iter().any(|it| it.text == word)
    }

    pub(super) fn flag(&self, name: &str) -> Option<&WrittenWord> {
        self.flags
            .iter()
            .find(|(flag, _)| *flag == name)
            .map(|(_, value)| value)
    }

    /// Whether the command is `docker swarm VERB`, and does not only ask for help or print such a
    /// command.
    pub(super) fn is_swarm(&self, verb: &str) -> bool {
        self.path == ["swarm", verb] && !self.has_word("--help") && self.word(0) != "echo"
    }

    /// Whether the command creates a swarm from nothing.
    pub(super) fn creates_swarm(&self) -> bool {
        self.is_swarm("init") && self.flag("force-new-cluster").is_none()
    }

    /// Whether the command works only where it is typed at a manager.
    pub(super) fn needs_manager(&self) -> bool {
        self.remote.is_none()
            && !self.has_word("--help")
            && match self.path[..] {
                ["stack", "config"] => false,
                ["node" | "service" | "stack" | "secret" | "config", _]
                | ["swarm", "join-token" | "update" | "ca" | "unlock-key"] => true,
                ["network", "create"] => self.flag("driver").is_some_and(|it| it.text == "overlay"),
                _ => false,
            }
    }

    /// Returns whether the command's program exists only on machines, and not in containers.
    pub(super) fn needs_machine(&self) -> bool {
        self.word(0).starts_with("docker")
            || matches!(self.word(0), "ssh" | "scp" | "systemctl" | "reboot")
    }

    /// Returns whether the operands after the first one may be a command for a container.
    pub(super) fn may_have_container_command(&self) -> bool {
        matches!(self.path.last(), Some(&("exec" | "run" | "create")))
    }

    /// Whether the command leaves its reader at the prompt of a container.
    pub(super) fn opens_shell(&self) -> bool {
        let runs_shell = match &self.operands[..] {
            [_, .., last] => last.text.ends_with("sh"),
            _ => true,
        };
        self.path.last() == Some(&"attach")
            || (self.flag("interactive").is_some() && self.flag("detach").is_none() && runs_shell)
    }

    /// For `docker exec NAME docker ...`, returns the container's name and the byte offset of the
    /// inner command.
    pub(super) fn nested_docker(&self) -> Option<(&str, usize)> {
        let mut words = self
            .words
            .iter()
            .skip_while(|word| word.text != "exec")
            .skip(1)
            .filter(|word| !word.text.starts_with('-'));
        let container = words.next()?;
        let program = words.next()?;
        (self.word(0).starts_with("docker") && program.text == "docker")
            .then_some((&container.text, program.range.start))
    }

    /// Returns whether the command only logs in to a machine.
    pub(super) fn logs_in(&self) -> bool {
        match (self.word(0), self.word(1)) {
            ("vagrant" | "docker-machine", "ssh") | ("multipass", "shell") => self.words.len() <= 3,
            ("ssh" | "eval", _) => self.changes_machine(),
            _ => false,
        }
    }

    /// Returns whether the command only logs in to a machine, lists the machines or shows an
    /// address. Each author has another tool for that, and the swarm does not depend on it.
    pub(super) fn only_accesses_machines(&self) -> bool {
        let words = self.words.iter().map(|it| it.text.as_str());
        if words.clone().any(|it| it.starts_with([';', '&', '>'])) || !self.path.is_empty() {
            return false;
        }

        let words: Vec<&str> = words
            .take_while(|word| *word != "|")
            .filter(|word| !word.starts_with('-'))
            .collect();
        self.logs_in()
            || matches!(
                words[..],
                [
                    "docker-machine",
                    "active" | "env" | "ip" | "ls" | "status" | "url",
                    ..
                ] | ["vagrant", "status" | "global-status", ..]
                    | ["multipass", "info" | "list" | "ls", ..]
                    | ["hostname" | "ifconfig" | "ipconfig"]
                    | ["ifconfig" | "ipconfig", _]
                    | ["ip", "a" | "addr" | "address"]
                    | ["ip", "a" | "addr" | "address", "s" | "show" | "list", ..]
            )
    }

    /// Returns whether the result of the command depends on the machine at which it is typed, even
    /// among managers.
    pub(super) fn depends_on_machine(&self) -> bool {
        let is_loopback =
            |word: &WrittenWord| word.text.contains("localhost") || word.text.contains("127.0.0.1");
        if self.remote.is_some() || self.needs_manager() {
            return false;
        }

        !self.path.is_empty()
            || matches!(
                self.word(0),
                "hostname" | "reboot" | "service" | "systemctl"
            )
            || self.words.iter().any(is_loopback)
    }

    /// Returns whether the command switches the terminal to another machine, as `ssh HOST` does.
    pub(super) fn changes_machine(&self) -> bool {
        let last = self
            .words
            .last()
            .map_or("", |word| word.text.trim_end_matches(')'));
        let ends_with_host = self
            .remote
            .as_ref()
            .is_some_and(|host| last.ends_with(host));
        self.word(0) == "on" || (ends_with_host && self.path.is_empty())
    }
}
