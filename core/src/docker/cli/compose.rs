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

        let (verb, options) = read_verb(name, arguments)?;

        Ok(Self {
            global_flags: global_flags.to_vec(),
            files: common.values("-f").into_iter().map(str::to_owned).collect(),
            project: common.value("-p").map(str::to_owned),
            verb,
            services: options.operands,
        })
    }
}

/// Parses the command `name`. Also returns its options, whose operands name services.
fn read_verb(name: &str, arguments: &[String]) -> Result<(ComposeVerb, ParsedOptions), String> {
    const NO_OPTIONS: &str = "";

    match name {
        "build" => Ok((ComposeVerb::Build, read_options(NO_OPTIONS, arguments)?)),
        "push" => Ok((ComposeVerb::Push, read_options(NO_OPTIONS, arguments)?)),
        "ps" => Ok((ComposeVerb::Ps, read_options(NO_OPTIONS, arguments)?)),
        "config" => {
            let options = read_options("-q|--quiet --services", arguments)?;
            if !options.operands.is_empty() {
                return Err(USAGE.to_owned());
            }
            let verb = ComposeVerb::Config {
                is_quiet: options.has("-q"),
                lists_services: options.has("--services"),
            };
            Ok((verb, options))
        }
        "up" => {
            let options = read_options("-d|--detach", arguments)?;
            if !options.has("-d") {
                return Err(USAGE.to_owned());
            }
            Ok((ComposeVerb::Up, options))
        }
        "down" => {
            let options = read_options("-v|--volumes", arguments)?;
            let removes_volumes = options.has("-v");
            Ok((ComposeVerb::Down { removes_volumes }, options))
        }
        _ => Err(USAGE.to_owned()),
    }
}

/// Parses the options that `table` lists. There, `|` separates the names of one option, and `=`
/// marks an option with a value.
fn read_options(table: &'static str, arguments: &[String]) -> Result<ParsedOptions, String> {
    OptionTable(table)
        .read(arguments)
        .map_err(|error| format!("docker compose: {}; {USAGE}", error.text()))
}
