//! Splits a command of a page into words, flags and operands. Docker's own parser would reject the
//! placeholders.

use std::net::Ipv4Addr;
use std::ops::Range;

use crate::docker::cli::tree::ROOT;

/// A word without its quotes, and its place in the command.
#[derive(Clone, Debug)]
pub(super) struct WrittenWord {
    pub(super) text: String,
    pub(super) range: Range<usize>,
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
    let (mut found, mut opened, mut before) = (Vec::new(), None, ' ');
    for (at, letter) in text.char_indices() {
        match (letter, opened.take()) {
            ('>', Some(start)) if !before.is_whitespace() => found.push(start..at + 1),
            ('<', _) if before != '<' && !text[at + 1..].starts_with([' ', '<', '>']) => {
                opened = Some(at);
            }
            // Allow a slash only after a letter: `<name/id>` is a placeholder, but
            // `</etc/hosts>copy` is not.
            ('/', start) if before.is_alphabetic() => opened = start,
            ('\n' | '&' | '|' | ';' | '<' | '>' | '(' | '/' | '\'' | '"', _) => {}
            (_, start) => opened = start,
        }
        before = letter;
    }
    found
}

/// Returns the byte ranges of placeholders such as `[NODE]` or `{service name}`. Templates,
/// variables and lists are skipped.
pub(super) fn bracketed(text: &str) -> impl Iterator<Item = Range<usize>> {
    text.match_indices(['[', '{']).filter_map(|(at, sign)| {
        let rest = &text[at + 1..];
        let length = rest.find(|it: char| !it.is_alphanumeric() && !" _-".contains(it))?;
        let is_closed = rest[length..].starts_with(if sign == "[" { ']' } else { '}' });
        let is_apart = text[..at].ends_with([' ', '=', ':', '/', '@']);
        (is_closed && is_apart && rest.starts_with(char::is_alphabetic))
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
    let all = names(text).filter_map(|it| it.parse::<Ipv4Addr>().ok());
    all.filter(|it| !it.is_loopback() && matches!(it.octets(), [1..=223, _, _, 1..=254]))
}

/// Splits a command into words, up to a comment or a here-document. With `opens_quotes`, also
/// splits quoted text, as the remote shell of `ssh` does.
fn split(text: &str, opens_quotes: bool) -> Vec<WrittenWord> {
    let mut words = Vec::new();
    let mut push = |range: Range<usize>| {
        let rest = text[range.clone()].trim_start_matches(['"', '\'']);
        let (start, word) = (
            range.end - rest.len(),
            rest.trim_end_matches(['"', '\'', '\\']),
        );
        words.extend((!word.is_empty()).then(|| WrittenWord {
            text: word.to_owned(),
            range: start..start + word.len(),
        }));
    };
    let plain = blanked(text);
    let mut end = plain.find("<<").unwrap_or(plain.len());
    let (mut start, mut awaited, mut before) = (0, None, ' ');
    for (at, letter) in plain[..end].char_indices() {
        match (letter, awaited) {
            (_, Some(last)) => awaited = (letter != last).then_some(last),
            ('"' | '\'', _) if !opens_quotes => awaited = Some(letter),
            ('(', _) if before == '$' => awaited = Some(')'),
            ('#', _) if start == at => {
                end = at;
                break;
            }
            (' ' | '\t' | '\n' | ';' | '|', _) => {
                push(start..at);
                start = at + 1;
                if !letter.is_whitespace() {
                    push(at..start);
                }
            }
            _ => {}
        }
        before = letter;
    }
    push(start..end);
    words
}

impl WrittenCall {
    pub(super) fn of(text: &str) -> Self {
        let is_remote = text.split_whitespace().take(3).any(|it| it == "ssh");
        // Parse `ID=$(docker ...)` as the docker command inside it, because that decides on which
        // machine it can run.
        let assigned = text
            .strip_suffix(')')
            .and_then(|it| it.split_once("=$(docker "))
            .filter(|(name, _)| !name.contains(' '));
        let opened = assigned.map(|(name, rest)| format!("{name}=  docker {rest}"));
        let words = split(opened.as_deref().unwrap_or(text), is_remote).into_iter();
        let mut call = Self {
            words: words.skip_while(|it| it.text == "sudo").collect(),
            ..Self::default()
        };
        call.remote = call.find_remote().map(str::to_owned);
        call.read_docker();
        call
    }

    fn find_remote(&self) -> Option<&str> {
        let words: Vec<&str> = self.words.iter().map(|it| it.text.as_str()).collect();
        match words[..] {
            ["docker-machine", "ssh" | "ip" | "env", name, ..]
            | ["docker-machine", "create", .., name] => Some(name),
            ["ssh", ..] => {
                let takes_value = |it: &str| ["-i", "-l", "-p", "-o", "-F", "-J"].contains(&it);
                let mut pairs = words.windows(2);
                let host = pairs.find(|it| !takes_value(it[0]) && !it[1].starts_with('-'))?;
                host[1].rsplit('@').next()
            }
            ["eval", inner] => inner
                .strip_prefix("$(docker-machine env ")?
                .strip_suffix(')'),
            _ => words.first()?.strip_prefix('@'),
        }
    }

    fn read_docker(&mut self) {
        let words = self
            .words
            .iter()
            .skip_while(|it| it.text != "docker")
            .skip(1);
        let mut words = words
            .take_while(|it| {
                !it.text.starts_with([';', '|', '&', '>']) && !it.text.starts_with("2>")
            })
            .peekable();
        let (mut spec, mut name) = (&*ROOT, ROOT.name.to_owned());
        while let Some(child) = words.peek().and_then(|it| spec.child(&name, &it.text)) {
            (spec, name) = (child, format!("{name} {}", child.name));
            self.path.push(child.name);
            words.next();
        }
        while let Some(word) = words.next() {
            if !word.text.starts_with('-') || (!spec.interspersed && !self.operands.is_empty()) {
                self.operands.push(word.clone());
                continue;
            }
            let (key, value) = word.text.split_once('=').unwrap_or((&word.text, ""));
            let is_meant = |flag: &&crate::docker::cli::flags::Flag| match key.strip_prefix("--") {
                Some(long) => flag.name == long,
                None => flag.short.is_some_and(|it| key.contains(it)),
            };
            for flag in spec.flags().filter(is_meant) {
                let value = match value {
                    "" if flag.stands_alone() => Some(word.clone()),
                    "" => words.next().cloned(),
                    _ => Some(WrittenWord {
                        text: value.to_owned(),
                        range: word.range.end - value.len()..word.range.end,
                    }),
                };
                self.flags.extend(value.map(|it| (flag.name, it)));
            }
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
            .find(|(own, _)| *own == name)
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

    /// Whether the command leaves its reader at the prompt of a container.
    pub(super) fn opens_shell(&self) -> bool {
        let last = self.operands.last().filter(|_| self.operands.len() > 1);
        self.path.last() == Some(&"attach")
            || (self.flag("interactive").is_some()
                && self.flag("detach").is_none()
                && last.is_none_or(|it| it.text.ends_with("sh")))
    }

    /// For `docker exec NAME docker ...`, returns the container's name and the byte offset of the
    /// inner command.
    pub(super) fn nested_docker(&self) -> Option<(&str, usize)> {
        let mut words = self
            .words
            .iter()
            .skip_while(|it| it.text != "exec")
            .skip(1)
            .filter(|it| !it.text.starts_with('-'));
        let (container, program) = (words.next()?, words.next()?);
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
    pub(super) fn is_about_machines(&self) -> bool {
        let words = self.words.iter().map(|it| it.text.as_str());
        if words.clone().any(|it| it.starts_with([';', '&', '>'])) || !self.path.is_empty() {
            return false;
        }
        let words: Vec<&str> = words
            .take_while(|it| *it != "|")
            .filter(|it| !it.starts_with('-'))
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
            |it: &WrittenWord| it.text.contains("localhost") || it.text.contains("127.0.0.1");
        self.remote.is_none()
            && !self.needs_manager()
            && (!self.path.is_empty()
                || matches!(
                    self.word(0),
                    "hostname" | "reboot" | "service" | "systemctl"
                )
                || self.words.iter().any(is_loopback))
    }

    /// Returns whether the command switches the terminal to another machine, as `ssh HOST` does.
    pub(super) fn changes_machine(&self) -> bool {
        let last = self
            .words
            .last()
            .map_or("", |it| it.text.trim_end_matches(')'));
        self.word(0) == "on"
            || (self.remote.as_ref().is_some_and(|it| last.ends_with(it)) && self.path.is_empty())
    }
}
