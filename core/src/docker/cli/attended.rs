//! The commands that work only where a person types: they ask a question, or need the plugin
//! Compose.

use super::compose::ComposeCommand;
use super::image::ImageCommand;
use super::swarm::SwarmCommand;
use super::tree::ROOT;
use super::{DockerCommand, flags, parse};
use crate::shell::{Call, Outside, UNKNOWN};

/// A command that works only where a person types.
#[derive(Debug)]
pub(crate) enum AttendedCommand {
    /// A command of Compose, or why it is refused.
    Compose(Result<ComposeCommand, String>),
    /// `docker login` without a password. These words do the same, and read one from their input.
    Login(Vec<String>),
    /// `docker swarm unlock` without an input.
    Unlock,
}

impl AttendedCommand {
    /// Returns the attended command that a call runs, or `None` for any other call.
    pub(crate) fn from_call(call: &Call) -> Option<Self> {
        let (name, arguments) = call.words.split_first()?;
        if name.rsplit('/').next() == Some("docker-compose") {
            return Some(Self::Compose(ComposeCommand::read(&[], arguments)));
        }

        let (global_flags, command) = split_at_command(call)?;
        match command.first()?.as_str() {
            "compose" => Some(Self::Compose(ComposeCommand::read(
                global_flags,
                &command[1..],
            ))),
            "login" | "swarm" if call.input.is_none() => match parse(arguments).ok()? {
                DockerCommand::Swarm(SwarmCommand::Unlock) => Some(Self::Unlock),
                DockerCommand::Image(ImageCommand::Login {
                    has_user,
                    has_password: false,
                    password_stdin: false,
                    ..
                }) => Some(Self::Login(with_login_flags(call, global_flags, has_user))),
                _ => None,
            },
            _ => None,
        }
    }

    /// Whether a call of a forecast can turn out to be attended, once its command is known.
    pub(crate) fn may_hide_in(call: &Call) -> bool {
        match split_at_command(call) {
            Some((_, [group, name, ..])) if group == "swarm" => name.contains(UNKNOWN),
            Some((_, [name, ..])) => name.contains(UNKNOWN),
            _ => false,
        }
    }
}

/// The words of a call of `docker login`, with [`login_flags`] right after `login`.
fn with_login_flags(call: &Call, global_flags: &[String], has_user: bool) -> Vec<String> {
    // The words begin with `docker`, its global flags, and `login`.
    let login_index = 1 + global_flags.len();
    let (before, after) = call.words.split_at(login_index + 1);
    [before, &login_flags(has_user), after].concat()
}

/// The flags with which `docker login` asks no question. `--password-stdin` needs a user name, so
/// one is made up if none was given.
fn login_flags(has_user: bool) -> Vec<String> {
    let mut flags = vec!["--password-stdin".to_owned()];
    if !has_user {
        flags.extend(["-u".to_owned(), "user".to_owned()]);
    }
    flags
}

/// Splits the arguments of `docker` into its global flags and the words of the command.
fn split_at_command(call: &Call) -> Option<(&[String], &[String])> {
    if call.program != Some(Outside::Docker) {
        return None;
    }
    let arguments = call.words.get(1..)?;
    let interspersed = false;
    let command = flags::parse(&ROOT.flags, interspersed, arguments)
        .ok()?
        .args;
    arguments.split_at_checked(arguments.len().checked_sub(command.len())?)
}
