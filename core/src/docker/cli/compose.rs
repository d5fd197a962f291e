//! `docker compose` and `docker-compose` (docker/compose `cmd/compose`).
//!
//! Left out: all commands but `config`, `build`, `push`, `up --detach`, `ps` and `down`.

use crate::shell::{OptionTable, ParsedOptions};

const USAGE: &str = "only `docker compose [-f FILE] [-p NAME] config|build|push|up -d|ps|down` is \
                     simulated; a swarm runs stacks: `docker stack deploy -c FILE STACK`";

/// A command of Compose.
#[derive(Debug)]
pub(crate) struct ComposeCommand {
    /// Docker's own flags before `compose`, which choose the engine.
    pub(crate) global_flags: Vec<String>,
    /// Empty for the default file.
    pub(crate) files: Vec<String>,
    pub(crate) project: Option<String>,
    pub(crate) verb: ComposeVerb,
    /// Empty for all.
    pub(crate) services: Vec<String>,
}

/// What Compose is asked to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ComposeVerb {
    Config {
        is_quiet: bool,
        lists_services: bool,
    },
    Build,
    Push,
    Up,
    Ps,
    Down {
        removes_volumes: bool,
    },
}

impl ComposeCommand {
    /// Parses the words after `compose`. `global_flags` are docker's own, which come before it.
    pub(super) fn read(global_flags: &[String], arguments: &[String]) -> Result<Self, String> {
        // With `+`, the options end at the name of the command.
        let common = read_options("+ -f|--file= -p|--project-name=", arguments)?;
        let (name, arguments) = common.operands.split_first().ok_or(USAGE)?;

        let table = match name.as_str() {
            "up" => "-d|--detach",
            "config" => "-q|--quiet --services",
            "down" => "-v|--volumes",
            "build" | "push" | "ps" => "",
            // Any words pass here, because the command itself is refused below.
            _ => "*",
        };
        let options = read_options(table, arguments)?;

        let verb = match name.as_str() {
            "config" if options.operands.is_empty() => ComposeVerb::Config {
                is_quiet: options.has("-q"),
                lists_services: options.has("--services"),
            },
            "build" => ComposeVerb::Build,
            "push" => ComposeVerb::Push,
            "up" if options.has("-d") => ComposeVerb::Up,
            "ps" => ComposeVerb::Ps,
            "down" => ComposeVerb::Down {
                removes_volumes: options.has("-v"),
            },
            _ => return Err(USAGE.to_owned()),
        };

        Ok(Self {
            global_flags: global_flags.to_vec(),
            files: common.values("-f").into_iter().map(str::to_owned).collect(),
            project: common.value("-p").map(str::to_owned),
            verb,
            services: options.operands,
        })
    }
}

fn read_options(table: &'static str, arguments: &[String]) -> Result<ParsedOptions, String> {
    OptionTable(table)
        .read(arguments)
        .map_err(|error| format!("docker compose: {}; {USAGE}", error.text()))
}
