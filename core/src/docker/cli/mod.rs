//! The docker command line: parses lines into typed commands, and prints typed results as docker
//! does.
//!
//! Upstream: docker/cli 28.2.2 (`cli/command`, `opts`, `templates`) and the libraries that shape
//! its behaviour (cobra, pflag, text/tabwriter, go-units). Texts, tables and exit codes match
//! docker exactly; only the hints after them are our own. `release` has the client of Docker 29.
//!
//! This module has no store and no clock. A [`DockerCommand`] is a valid request; an invalid line
//! is a [`CommandOutput`] already. [`crate::docker::daemon`] runs commands.
//!
//! Left out: commands without a part in a swarm (known by name only), plugins but Compose,
//! `docker context`.

mod attended;
pub(crate) mod compose;
pub(crate) mod container;
pub(crate) mod data_object;
pub(crate) mod disk;
mod engine_choice;
pub(crate) mod events;
pub(crate) mod flags;
pub(crate) mod image;
pub(crate) mod network;
pub(crate) mod node;
mod outcome;
pub(crate) mod print;
mod release;
pub(crate) mod service;
pub(crate) mod stack;
pub(crate) mod swarm;
pub(crate) mod tree;
pub(crate) mod values;
pub(crate) mod volume;

pub(crate) use attended::AttendedCommand;
pub(crate) use engine_choice::EngineChoice;
pub use outcome::Failure;
pub(crate) use outcome::{CommandOutput, FROM_DAEMON};
pub(crate) use release::{ClientRelease, ENGINE_29};

use flags::Matches;
use outcome::nearest;
use tree::{CommandSpec, ROOT};

use crate::base::go_template::Template;
use crate::shell;

/// The version of the modelled client.
pub(crate) const CLIENT_VERSION: &str = "28.2.2";

/// The commit from which that client was built.
pub(crate) const CLIENT_COMMIT: &str = "e6534b4";

/// The exit code for invalid flags, and for an error of `docker run` itself.
const EXIT_CLIENT_ERROR: u8 = 125;

/// The name of a `--format` template in error messages, if its command gives it none.
const UNNAMED_TEMPLATE: &str = "";

/// A parsed command.
#[derive(Clone, Debug, PartialEq)]
pub enum DockerCommand {
    /// `docker ps`, `docker kill` and the other commands for the containers of a node.
    Container(container::ContainerCommand),
    /// `docker service ...`
    Service(service::ServiceCommand),
    /// `docker image ...`, `docker login` and `docker logout`
    Image(image::ImageCommand),
    /// `docker node ...`
    Node(node::NodeCommand),
    /// `docker swarm ...`
    Swarm(swarm::SwarmCommand),
    /// `docker network ...`
    Network(network::NetworkCommand),
    /// `docker config ...`
    Config(data_object::DataCommand),
    /// `docker volume ...`
    Volume(volume::VolumeCommand),
    /// `docker stack ...`
    Stack(stack::StackCommand),
    /// `docker secret ...`
    Secret(data_object::DataCommand),
    /// `docker system df`, and the commands that prune containers, networks and volumes.
    Disk(disk::DiskCommand),
    /// `docker events`
    Events(events::Events),
    /// `docker info`
    Info(EngineFormat),
    /// `docker version`
    Version(EngineFormat),
    /// Any other command, as its flags and arguments.
    Other(Invocation),
}

/// The output format of `docker info` and `docker version`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EngineFormat {
    /// The default text.
    Text,
    /// JSON on one line.
    Json,
    /// A Go template.
    Template(Template),
}

impl EngineFormat {
    /// Parses `--format`. The errors of a template call it `template_name`.
    fn read(template_name: &'static str, matches: &Matches) -> Result<Self, CommandOutput> {
        Ok(match matches.text_or_empty("format").as_str() {
            "" => Self::Text,
            "json" => Self::Json,
            text => Self::Template(
                Template::parse_named(template_name, text)
                    .map_err(|why| CommandOutput::from(why).with_exit_code(print::BAD_TEMPLATE))?,
            ),
        })
    }
}

/// A command as its flags and arguments.
#[derive(Clone, Debug, PartialEq)]
pub struct Invocation {
    /// The words that name it, without `docker`: `["swarm", "init"]`. Aliases are resolved.
    pub path: Vec<&'static str>,
    /// The command's flags and arguments.
    pub matches: Matches,
}

impl Invocation {
    /// Returns the command of a call, if that is a valid one of docker.
    pub(crate) fn from_call(call: &shell::Call) -> Option<Self> {
        if call.program != Some(shell::Outside::Docker) {
            return None;
        }
        invocation(call.words.get(1..)?).ok()
    }
}

/// Parses a line of a test.
#[cfg(test)]
fn parse_line(line: &str) -> Result<DockerCommand, CommandOutput> {
    parse(&shell::split(line).map_err(|error| CommandOutput::refused(error.to_string()))?)
}

/// Parses the words of a command. A leading `docker` may be left out.
pub fn parse(words: &[String]) -> Result<DockerCommand, CommandOutput> {
    parse_for(ClientRelease::default(), words)
}

/// Parses the words of a command as a release of the client does.
pub(crate) fn parse_for(
    client: ClientRelease,
    words: &[String],
) -> Result<DockerCommand, CommandOutput> {
    let words = match words {
        [] => return Err(CommandOutput::default()),
        [docker, arguments @ ..] if shell::name_of(docker) == ROOT.name => arguments,
        words => words,
    };
    // An error of the client does not depend on the cluster.
    invocation_for(client, words)
        .and_then(parse_invocation)
        .map_err(CommandOutput::into_mistake)
}

/// Passes the flags and arguments to the parser of their command. A command without a parser
/// becomes [`DockerCommand::Other`].
fn parse_invocation(invocation: Invocation) -> Result<DockerCommand, CommandOutput> {
    let matches = &invocation.matches;
    Ok(match invocation.path.as_slice() {
        ["service", name] => DockerCommand::Service(service::ServiceCommand::read(name, matches)?),
        ["image", name]
        | [name @ ("build" | "images" | "pull" | "push" | "tag" | "rmi" | "login" | "logout")] => {
            DockerCommand::Image(image::ImageCommand::read(name, matches)?)
        }
        ["node", name] => DockerCommand::Node(node::NodeCommand::read(name, matches)?),
        ["swarm", name] => DockerCommand::Swarm(swarm::SwarmCommand::read(name, matches)?),
        path @ (["container" | "network" | "system" | "volume", "prune"] | ["system", "df"]) => {
            DockerCommand::Disk(disk::DiskCommand::read(path, matches)?)
        }
        ["network", name @ ("connect" | "disconnect")] => {
            DockerCommand::Container(container::ContainerCommand::read_connection(name, matches))
        }
        ["network", name] => match network::NetworkCommand::read(name, matches)? {
            Some(command) => DockerCommand::Network(command),
            None => DockerCommand::Other(invocation),
        },
        ["volume", name] => match volume::VolumeCommand::read(name, matches)? {
            Some(command) => DockerCommand::Volume(command),
            None => DockerCommand::Other(invocation),
        },
        ["config", name] => DockerCommand::Config(data_object::DataCommand::read(name, matches)?),
        ["stack", name] => DockerCommand::Stack(stack::StackCommand::read(name, matches)?),
        ["secret", name] => DockerCommand::Secret(data_object::DataCommand::read(name, matches)?),
        ["events"] | ["system", "events"] => DockerCommand::Events(events::Events::read(matches)?),
        ["info"] | ["system", "info"] => {
            DockerCommand::Info(EngineFormat::read(UNNAMED_TEMPLATE, matches)?)
        }
        ["version"] => DockerCommand::Version(EngineFormat::read("version", matches)?),
        ["container", name] | [name] => {
            let is_in_group = invocation.path.len() > 1;
            match container::ContainerCommand::read(name, matches, is_in_group) {
                Some(command) => DockerCommand::Container(command?),
                None => DockerCommand::Other(invocation),
            }
        }
        _ => DockerCommand::Other(invocation),
    })
}

/// Finds the command, reads its flags and checks the number of its arguments, as cobra does. `Err`
/// is the output of a line that runs no command: an error, or a help text.
pub(crate) fn invocation(words: &[String]) -> Result<Invocation, CommandOutput> {
    invocation_for(ClientRelease::default(), words)
}

fn invocation_for(client: ClientRelease, words: &[String]) -> Result<Invocation, CommandOutput> {
    let mut spec: &'static CommandSpec = &ROOT;
    let mut path = vec![ROOT.name];
    let mut words = words;
    let mut help_wanted = false;

    // Flags before the name of a command belong to its group.
    while let Some((index, child)) = next_command(spec, &path.join(" "), words) {
        let matches = read_flags(spec, &path, &words[..index])?;
        help_wanted |= matches.flag("help");
        words = &words[index + 1..];
        spec = child;
        path.push(child.name);
    }

    let name = path.join(" ");
    if !spec.modelled {
        return Err(CommandOutput::not_simulated(format!(
            "docker: '{name}' has no part in a swarm and is not simulated"
        )));
    }
    let mut matches = read_flags(spec, &path, words)?;
    matches.client = client;

    if help_wanted || matches.flag("help") {
        return Err(CommandOutput::printed(spec.help(&name)));
    }
    if path == [ROOT.name, "help"] {
        return Err(help_command(&matches.args));
    }
    if !spec.children.is_empty() {
        return Err(missing_subcommand_output(spec, &name, &matches));
    }

    // Docker refers to the help with "Run" or "See", depending on the error.
    if let Some((complaint, help_verb)) = spec.args.complaint(matches.args.len()) {
        let message = format!("docker: '{name}' {complaint}");
        return Err(CommandOutput::misused(&message, &name, spec, help_verb));
    }

    let path_after_docker = path.split_off(1);
    Ok(Invocation {
        path: path_after_docker,
        matches,
    })
}

/// The next word that names a command of the group, with its index (cobra's `Traverse`).
fn next_command(
    spec: &'static CommandSpec,
    path: &str,
    words: &[String],
) -> Option<(usize, &'static CommandSpec)> {
    let mut value_follows = false;
    for (index, word) in words.iter().enumerate() {
        if word.len() > 1 && word.starts_with('-') {
            value_follows = takes_next_word(spec, word);
        } else if value_follows {
            value_follows = false;
        } else {
            return spec.child(path, word).map(|child| (index, child));
        }
    }
    None
}

/// Whether the word after a flag is its value. An unknown flag is assumed to have one.
fn takes_next_word(spec: &CommandSpec, word: &str) -> bool {
    if word.contains('=') || matches!(word, "--help" | "-h") {
        return false;
    }

    let mut switches = spec.flags().filter(|flag| flag.stands_alone());
    if let Some(name) = word.strip_prefix("--") {
        return !switches.any(|flag| flag.name == name);
    }
    let is_one_letter = word.len() == "-x".len();
    let letter = word.chars().nth(1);
    is_one_letter && !switches.any(|flag| flag.short == letter)
}

fn read_flags(
    spec: &CommandSpec,
    path: &[&str],
    words: &[String],
) -> Result<Matches, CommandOutput> {
    let matches = flags::parse(&spec.flags, spec.interspersed, words).map_err(|error| {
        let path = path.join(" ");
        let hint = error.unknown.as_deref().and_then(|unknown| {
            let names = spec.flags().map(|flag| flag.name);
            nearest(unknown, names).map(|name| format!("did you mean --{name}?"))
        });
        CommandOutput::misused(&error.message, &path, spec, "Run")
            .with_exit_code(EXIT_CLIENT_ERROR)
            .with_hint(hint)
    })?;

    let names_certificate_file = matches.given().any(|(_, value)| match value {
        values::FlagValue::ExternalCa(ca) => ca.options.contains_key("cacert"),
        _ => false,
    });
    if names_certificate_file {
        let why = "--external-ca: files with certificates (cacert=) are not simulated yet";
        return Err(CommandOutput::not_simulated(why).with_exit_code(EXIT_CLIENT_ERROR));
    }
    Ok(matches)
}

/// The output of a group of commands without a valid subcommand.
fn missing_subcommand_output(spec: &CommandSpec, path: &str, matches: &Matches) -> CommandOutput {
    let Some(word) = matches.args.first() else {
        if spec.name == ROOT.name && matches.flag("version") {
            return CommandOutput::printed(format!(
                "Docker version {}, build {}\n",
                matches.client.version(),
                matches.client.build().git_commit
            ));
        }
        return CommandOutput {
            stderr: spec.help(path),
            ..CommandOutput::default()
        };
    };
    unknown_command_output(spec, path, word)
}

/// The error for a word that names no command of a group, with a hint.
fn unknown_command_output(spec: &CommandSpec, path: &str, word: &str) -> CommandOutput {
    let names = spec.children.iter().map(|child| child.name);
    let hint = if spec.name == ROOT.name && word == "compose" {
        Some("a swarm runs stacks: docker stack deploy -c FILE STACK".to_owned())
    } else {
        nearest(word, names).map(|name| format!("did you mean {path} {name}?"))
    };

    let message = format!("docker: unknown command: {path} {word}");
    let refusal = if spec.name == ROOT.name {
        CommandOutput::refused(format!(
            "{message}\n\nRun '{path} --help' for more information"
        ))
    } else {
        CommandOutput::misused(&message, path, spec, "Run")
    };
    refusal.with_hint(hint)
}

/// `docker help [command]`.
fn help_command(words: &[String]) -> CommandOutput {
    let mut spec: &'static CommandSpec = &ROOT;
    let mut path = ROOT.name.to_owned();
    for (index, word) in words.iter().enumerate() {
        let Some(child) = spec.child(&path, word) else {
            let topic = words[index..].join(" ");
            return CommandOutput::refused(format!("unknown help topic: {topic}"));
        };
        spec = child;
        path = format!("{path} {}", child.name);
    }
    CommandOutput::printed(spec.help(&path))
}

#[cfg(test)]
mod tests;
