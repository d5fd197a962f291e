//! The tree of docker's commands and flags, read from the recorded help of the real client.
//!
//! `help.txt` contains the output of `docker COMMAND --help` for every command of docker 28.2.2;
//! aliases share one text. A command that has no text of its own is known by name only and not
//! simulated. The tables in this file have what the help does not say.

use std::sync::LazyLock;

use super::flags::{Flag, FlagKind, ItemKind};

/// The output of `docker COMMAND --help` for every command.
const HELP: &str = include_str!("help.txt");

/// Flags whose type is more specific than the help says: the beginning of the command, the flags,
/// and their type.
const KINDS: &[(&str, &[&str], FlagKind)] = &[
    ("docker exec", &["env"], FlagKind::List(ItemKind::Env)),
    ("docker network create", &["label"], LABELS),
    (
        "docker service",
        &["env", "env-add"],
        FlagKind::List(ItemKind::Env),
    ),
    (
        "docker service",
        &["host", "host-add"],
        FlagKind::List(ItemKind::Host),
    ),
    (
        "docker service",
        &["dns", "dns-add"],
        FlagKind::List(ItemKind::Ip),
    ),
    (
        "docker service",
        &["dns-search", "dns-search-add"],
        FlagKind::List(ItemKind::Domain),
    ),
    (
        "docker service",
        &["generic-resource", "generic-resource-add"],
        FlagKind::List(ItemKind::GenericResource),
    ),
    (
        "docker service",
        &[
            "label",
            "label-add",
            "container-label",
            "container-label-add",
        ],
        LABELS,
    ),
    (
        "docker swarm",
        &["cert-expiry", "dispatcher-heartbeat"],
        FlagKind::SignedDuration,
    ),
    (
        "docker service",
        &[
            "restart-delay",
            "restart-window",
            "update-delay",
            "update-monitor",
            "rollback-delay",
            "rollback-monitor",
            "stop-grace-period",
        ],
        FlagKind::SignedDuration,
    ),
    ("docker volume create", &["label"], LABELS),
];
/// The flags of `docker run` and `docker create` whose type is more specific than the help says.
const CONTAINER_KINDS: &[(&str, FlagKind)] = &[
    ("add-host", FlagKind::List(ItemKind::Host)),
    ("dns", FlagKind::List(ItemKind::Ip)),
    ("dns-search", FlagKind::List(ItemKind::Domain)),
    ("env", FlagKind::List(ItemKind::Env)),
    ("label", LABELS),
];
/// The flags that services have since Docker 29.
const SINCE_29: [Flag; 2] = [
    Flag {
        name: "memory-swap",
        short: None,
        kind: FlagKind::Text,
    },
    Flag {
        name: "memory-swappiness",
        short: None,
        kind: FlagKind::Int,
    },
];

const LABELS: FlagKind = FlagKind::List(ItemKind::Label);

/// Commands whose number of arguments differs from their usage line.
const ARGS: &[(&str, Arity)] = &[
    ("docker build", Arity::Exactly(1)),
    ("docker container top", Arity::AtLeast(1)),
    ("docker help", Arity::Any),
    ("docker image build", Arity::Exactly(1)),
    ("docker top", Arity::AtLeast(1)),
    ("docker volume update", Arity::Exactly(1)),
];

/// The usage of groups in errors, which is shorter than in the help.
const GROUP_USAGE: &[(&str, &str)] = &[
    ("docker", "[OPTIONS] COMMAND [ARG...]"),
    ("docker stack", "[OPTIONS]"),
    ("docker system", "COMMAND"),
    ("docker volume", "COMMAND"),
];

/// Commands that no group lists.
const HIDDEN: &[&str] = &["docker help"];

/// `docker` and everything below it.
pub static ROOT: LazyLock<CommandSpec> = LazyLock::new(|| {
    let texts: Vec<HelpText> = HelpText::all(HELP).collect();
    CommandSpec::read("docker", "docker", &texts)
});

/// A command, or a group of commands.
#[derive(Clone, Debug)]
pub struct CommandSpec {
    /// The word that names it in its group.
    pub name: &'static str,
    /// The end of the usage line in errors.
    pub usage: &'static str,
    /// How many arguments it takes.
    pub args: Arity,
    /// Whether flags may follow arguments.
    pub interspersed: bool,
    /// The commands of a group.
    pub children: Vec<Self>,
    /// Whether the command is simulated. The others are only known by name.
    pub modelled: bool,
    pub(super) flags: Vec<Flag>,
    /// The command's full names, if it has several.
    aliases: Vec<&'static str>,
    /// The name under which its help is recorded.
    path: &'static str,
}

/// How many arguments a command takes (`cli/required.go`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arity {
    /// Any number.
    Any,
    /// None.
    None,
    /// This number.
    Exactly(usize),
    /// This number or more.
    AtLeast(usize),
    /// This number or fewer.
    AtMost(usize),
    /// From the first number to the second.
    Range(usize, usize),
}

impl Arity {
    /// Reads a usage such as `[OPTIONS] SERVICE [SERVICE...]`.
    fn from_usage(usage: &str) -> Self {
        let first_line = usage.lines().next().unwrap_or_default();
        let (optional, required): (Vec<&str>, Vec<&str>) = first_line
            .split_whitespace()
            .filter(|word| *word != "[OPTIONS]")
            .partition(|word| word.starts_with('['));
        let repeats = optional.iter().any(|word| word.ends_with("...]"));

        match (required.len(), optional.len()) {
            (0, _) if repeats => Self::Any,
            (least, _) if repeats => Self::AtLeast(least),
            (0, 0) => Self::None,
            (0, most) => Self::AtMost(most),
            (count, 0) => Self::Exactly(count),
            (least, more) => Self::Range(least, least + more),
        }
    }

    /// Docker's error for a wrong number of arguments, and the word that begins its reference to
    /// the help; `None` if the number is valid.
    pub fn complaint(self, count: usize) -> Option<(String, &'static str)> {
        let arguments = |n: usize| if n == 1 { "argument" } else { "arguments" };
        match self {
            Self::None if count > 0 => Some(("accepts no arguments".to_owned(), "Run")),
            Self::Exactly(n) if count != n => {
                Some((format!("requires {n} {}", arguments(n)), "Run"))
            }
            Self::AtLeast(n) if count < n => {
                Some((format!("requires at least {n} {}", arguments(n)), "See"))
            }
            // The typo is docker's own.
            Self::AtMost(n) if count > n => {
                Some((format!("requires at most {n} {}", arguments(n)), "SRun"))
            }
            Self::Range(low, high) if !(low..=high).contains(&count) => Some((
                format!(
                    "requires at least {low} and at most {high} {}",
                    arguments(high)
                ),
                "Run",
            )),
            _ => None,
        }
    }
}

impl CommandSpec {
    /// Reads a command and its subcommands from their help texts. `path` is its full name, such as
    /// `docker service ls`, and `name` the last word of that.
    fn read(path: &str, name: &'static str, texts: &[HelpText]) -> Self {
        let Some(text) = texts.iter().find(|text| text.describes(path)) else {
            return Self::known_by_name(name);
        };

        let mut flags: Vec<Flag> = text
            .rows_under("Options:")
            .into_iter()
            .filter_map(Flag::from_help)
            .collect();
        complete_flags(text.path, &mut flags);
        let children: Vec<Self> = subcommand_names(path, text)
            .into_iter()
            .map(|child| Self::read(&format!("{path} {child}"), child, texts))
            .collect();

        let is_group = !children.is_empty();
        let usage = if is_group {
            lookup(GROUP_USAGE, path).unwrap_or_default()
        } else {
            text.usage()
        };
        let args = match lookup(ARGS, path) {
            Some(args) => args,
            None if is_group => Arity::Any,
            None => Arity::from_usage(usage),
        };
        // Flags after a program belong to the program. `top` passes its flags on to `ps`.
        let runs_program = usage.ends_with("[ARG...]") || name == "top";

        Self {
            name,
            usage,
            args,
            interspersed: is_group || !runs_program,
            children,
            modelled: true,
            flags,
            aliases: text.aliases().collect(),
            path: text.path,
        }
    }

    fn known_by_name(name: &'static str) -> Self {
        Self {
            name,
            usage: "",
            args: Arity::Any,
            interspersed: true,
            children: Vec::new(),
            modelled: false,
            flags: Vec::new(),
            aliases: Vec::new(),
            path: "",
        }
    }

    /// The command of this group with a name or an alias.
    pub fn child(&self, path: &str, name: &str) -> Option<&Self> {
        let is_alias = |alias: &&str| {
            let after_group = alias.strip_prefix(path);
            after_group.and_then(|it| it.strip_prefix(' ')) == Some(name)
        };
        let mut children = self.children.iter();
        children.find(|child| child.name == name || child.aliases.iter().any(&is_alias))
    }

    /// The flags that its help lists.
    pub fn flags(&self) -> impl Iterator<Item = &Flag> {
        self.flags.iter()
    }

    /// The usage line in errors, without `Usage:`.
    pub(crate) fn usage_line(&self, path: &str) -> String {
        format!("{path} {}", self.usage).trim_end().to_owned()
    }

    /// The output of `--help`.
    pub fn help(&self, path: &str) -> String {
        let text = HelpText::all(HELP).find(|text| text.path == self.path);
        format!("{USAGE}{path}{}", text.map_or("", |text| text.help))
    }
}

/// The commands that the help of a group lists, and then its hidden ones.
fn subcommand_names(path: &str, text: &HelpText) -> Vec<&'static str> {
    let mut names = Vec::new();
    for row in text.rows_under("Commands:") {
        names.push(row.split_whitespace().next().unwrap_or_default());
    }
    for hidden in HIDDEN {
        if let Some((group, name)) = hidden.rsplit_once(' ')
            && group == path
        {
            names.push(name);
        }
    }
    names
}

/// Adds what the help of a command does not say: more specific types, and unlisted flags.
fn complete_flags(path: &str, flags: &mut Vec<Flag>) {
    for (command, names, kind) in KINDS {
        if path.starts_with(command) {
            for flag in flags.iter_mut().filter(|flag| names.contains(&flag.name)) {
                flag.kind = *kind;
            }
        }
    }

    match path {
        "docker run" | "docker create" => {
            for flag in flags.iter_mut() {
                flag.kind = lookup(CONTAINER_KINDS, flag.name).unwrap_or(flag.kind);
            }
            // The help does not list this older name of `--network`.
            flags.push(Flag {
                name: "net",
                short: None,
                kind: FlagKind::Network,
            });
        }
        "docker service create" | "docker service update" => flags.extend(SINCE_29),
        _ => {}
    }
}

fn lookup<T: Copy>(table: &[(&str, T)], path: &str) -> Option<T> {
    let row = table.iter().find(|(command, _)| *command == path);
    row.map(|&(_, value)| value)
}

const USAGE: &str = "Usage:  ";

/// The recorded help of a command.
struct HelpText {
    path: &'static str,
    /// The usage after the path.
    help: &'static str,
    /// The line with its full names, if it has several.
    aliases: &'static str,
}

impl HelpText {
    fn all(texts: &'static str) -> impl Iterator<Item = Self> {
        texts.split(USAGE).skip(1).map(Self::new)
    }

    /// The path consists of the lower-case words at the beginning of the text.
    fn new(text: &'static str) -> Self {
        let is_name = |word: &str| {
            word.bytes()
                .all(|byte| byte.is_ascii_lowercase() || byte == b'-')
        };
        let line = text.lines().next().unwrap_or_default();
        let names = line.split(' ').take_while(|word| is_name(word));
        let length: usize = names.map(|name| name.len() + 1).sum();
        let (path, help) = text.split_at(length.saturating_sub(1));

        let mut alias_section = help.lines().skip_while(|line| *line != "Aliases:");
        let aliases = alias_section.nth(1).unwrap_or_default();

        Self {
            path,
            help,
            aliases: aliases.trim_start(),
        }
    }

    /// The first paragraph, such as `[OPTIONS] SERVICE`.
    fn usage(&self) -> &'static str {
        self.help.split("\n\n").next().unwrap_or_default().trim()
    }

    /// The indented lines of all sections whose headings end with `heading_end`.
    fn rows_under(&self, heading_end: &str) -> Vec<&'static str> {
        let mut rows = Vec::new();
        let mut heading = "";
        for line in self.help.lines() {
            if !line.starts_with(' ') {
                heading = line;
            } else if heading.ends_with(heading_end) {
                rows.push(line);
            }
        }
        rows
    }

    fn aliases(&self) -> impl Iterator<Item = &'static str> {
        let aliases = self.aliases.split(", ");
        aliases.filter(|alias| !alias.is_empty())
    }

    fn describes(&self, path: &str) -> bool {
        self.path == path || self.aliases().any(|alias| alias == path)
    }
}
