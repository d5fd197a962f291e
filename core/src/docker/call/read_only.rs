//! Which calls and lines only look.

use super::ParsedCall;
use crate::docker::cli::container::ContainerCommand;
use crate::docker::cli::disk::DiskCommand;
use crate::docker::cli::image::ImageCommand;
use crate::docker::cli::network::NetworkCommand;
use crate::docker::cli::stack::StackCommand;
use crate::docker::cli::{self, DockerCommand};
use crate::docker::daemon::needs::{self, Needs};
use crate::shell::Line;
use crate::shell::syntax::{Command, CommandKind, PartKind, Script, Target, Word};

/// Programs that only print, unless an option names a file for that.
const PRINTERS: &str = "[ cat column curl cut date dig echo egrep false getent grep head hostname \
    jq ls nslookup ping printenv printf pwd seq sleep sort tail test tr true uname wc whoami";
/// The options by which one of the [`PRINTERS`] writes a file, or reaches an engine.
const WRITING_OPTIONS: [&str; 4] = [
    "--output",
    "--remote-name",
    "--unix-socket",
    "--dump-header",
];

/// Whether a line changes nothing: not in a swarm, an engine, a file or the shell. False if that is
/// not sure.
pub(crate) fn only_reads(line: &Line) -> bool {
    line.script().is_ok_and(|script| script_only_reads(script))
}

fn script_only_reads(script: &Script) -> bool {
    let mut commands = script.items.iter().flat_map(|item| item.commands.iter());
    commands.all(|command| command_only_reads(command))
}

fn word_only_reads(word: &Word) -> bool {
    word.parts.iter().all(|part| match &part.kind {
        PartKind::Text(_) | PartKind::Variable(_, None) => true,
        PartKind::Command(script) => script_only_reads(script),
        PartKind::Variable(..) | PartKind::Arithmetic(_) => false,
    })
}

fn command_only_reads(command: &Command) -> bool {
    let redirections = &command.redirections;
    if !redirections
        .iter()
        .all(|it| redirection_only_reads(&it.target))
    {
        return false;
    }

    match &command.kind {
        CommandKind::Simple { words, assignments } => {
            assignments.is_empty() && words.iter().all(word_only_reads) && program_only_reads(words)
        }
        CommandKind::Group(body) | CommandKind::Subshell(body) => script_only_reads(body),
        CommandKind::If(branches) => branches
            .iter()
            .all(|(condition, body)| script_only_reads(condition) && script_only_reads(body)),
        CommandKind::For { words, body, .. } => {
            words.iter().all(word_only_reads) && script_only_reads(body)
        }
        CommandKind::While { .. } | CommandKind::Case { .. } => false,
    }
}

fn redirection_only_reads(target: &Target) -> bool {
    match target {
        Target::Write(file) | Target::Append(file) => {
            file.literal().as_deref() == Some("/dev/null")
        }
        Target::Read(word) | Target::Text(word) => word_only_reads(word),
        Target::Copy(_) => true,
    }
}

fn program_only_reads(words: &[Word]) -> bool {
    // What is expanded later stands for a name.
    let words: Vec<String> = words
        .iter()
        .map(|word| word.literal().unwrap_or("_".to_owned()))
        .skip_while(|word| word == "sudo")
        .collect();
    let Some(program) = words.first() else {
        return false;
    };

    if program != "docker" {
        let is_printer = PRINTERS.split(' ').any(|it| it == program);
        return is_printer && !words.iter().any(|word| is_writing_option(program, word));
    }
    // A program in a container may do anything.
    cli::parse(&words).is_ok_and(|command| {
        !matches!(command, DockerCommand::Container(ContainerCommand::Exec(_)))
            && is_read_only(&command)
    })
}

/// Whether a word is one of the [`WRITING_OPTIONS`], or contains the short form of one.
fn is_writing_option(program: &str, word: &str) -> bool {
    if word.starts_with("--") {
        return WRITING_OPTIONS.iter().any(|it| word.starts_with(it));
    }
    matches!(program, "curl" | "sort") && word.starts_with('-') && word.contains(['o', 'O', 'D'])
}

impl ParsedCall {
    /// Whether the call asks for no change of a swarm or an engine. It may still write files.
    pub(crate) fn is_read_only(&self) -> bool {
        match self {
            Self::Docker(command, _) => is_read_only(command),
            _ => self.request().is_none_or(|request| request.is_read_only()),
        }
    }
}

fn is_read_only(command: &DockerCommand) -> bool {
    match command {
        DockerCommand::Container(
            ContainerCommand::Diff(_)
            | ContainerCommand::Inspect(_)
            | ContainerCommand::Logs(_)
            | ContainerCommand::Port { .. }
            | ContainerCommand::Ps(_)
            | ContainerCommand::Stats(_)
            | ContainerCommand::Top { .. }
            | ContainerCommand::Wait(_),
        )
        | DockerCommand::Disk(DiskCommand::Usage(_))
        | DockerCommand::Events(_)
        | DockerCommand::Image(ImageCommand::Ls { .. } | ImageCommand::Inspect { .. })
        | DockerCommand::Network(NetworkCommand::Ls(_) | NetworkCommand::Inspect(_))
        | DockerCommand::Stack(StackCommand::Config(_))
        | DockerCommand::Version(_) => true,
        DockerCommand::Container(ContainerCommand::Exec(it)) => !it.detach,
        _ => needs::of_command(command) == Needs::Answer,
    }
}
