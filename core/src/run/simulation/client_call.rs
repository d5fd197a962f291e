//! What real clients do that is more than a request and its response.
//!
//! These enter a simulation as values. Only the trace and saved scenarios have them as commands.

use super::Input;
use crate::docker::cli::container::ContainerExec;
use crate::docker::daemon::cp::FileTree;
use crate::shell::{directory, literal};

/// Where a saved command puts files before it copies them into a container.
const STAGING: &str = "/run/docker-cp";
/// The words of one command are limited to a megabyte.
const CHUNK_BYTES_MAX: usize = 1 << 19;

/// An action of a real client.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ClientCall {
    /// Runs a program in a container.
    Exec {
        /// The program.
        command: ContainerExec,
        /// The process number that [`Input::Stdin`] names.
        process: u32,
        /// The program's whole standard input, if that does not arrive later.
        input: Option<String>,
    },
    /// Writes files below a directory of a container.
    Copy {
        /// The container.
        container: String,
        /// The directory.
        path: String,
        /// The paths below it with their contents. Those of directories end with a slash.
        tree: FileTree,
    },
    /// Requests a page from a published port.
    Fetch {
        /// The port.
        port: u16,
        /// The path and the query.
        path: String,
    },
}

/// What a client sends to the standard input of a program.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TerminalInput {
    /// Text.
    Text(String),
    /// The end of the input: Ctrl-D at a terminal.
    End,
    /// Ctrl-C.
    Interrupt,
}

impl ClientCall {
    /// The command that does the same. A program gets at once what `later` inputs have sent to it.
    pub(super) fn to_line<'i>(&self, later: impl Iterator<Item = &'i Input>) -> String {
        match self {
            Self::Exec {
                command,
                process,
                input,
            } => {
                let mut texts: Vec<&str> = input.as_deref().into_iter().collect();
                if command.config.attach_stdin {
                    append_later_stdin(&mut texts, *process, later);
                }
                exec_line(command, &texts.concat())
            }
            Self::Copy {
                container,
                path,
                tree,
            } => copy_line(container, path, tree),
            Self::Fetch { port, path } => format!(
                "curl -sS --connect-timeout 1 -m 60 {}",
                literal(&format!("127.0.0.1:{port}{path}"))
            ),
        }
    }
}

/// Adds the texts that later inputs send to the standard input of a process.
fn append_later_stdin<'t, 'i: 't>(
    texts: &mut Vec<&'t str>,
    receiver: u32,
    later_inputs: impl Iterator<Item = &'i Input>,
) {
    for later in later_inputs {
        if let Input::Stdin { process, input } = later
            && *process == receiver
        {
            match input {
                TerminalInput::Text(text) => texts.push(text),
                // Without a terminal, nothing would stop the interrupted line.
                TerminalInput::Interrupt => {
                    texts.pop();
                }
                TerminalInput::End => {}
            }
        }
    }
}

/// A command that writes files to [`STAGING`], and copies them from there into a container.
fn copy_line(container: &str, path: &str, tree: &FileTree) -> String {
    let mut commands = Vec::new();
    for (name, content) in tree {
        let name = format!("{STAGING}{name}");
        commands.push(format!("mkdir -p {}", literal(directory(&name))));
        if !name.ends_with('/') {
            commands.push(format!("{} > {}", printf_line(content), literal(&name)));
        }
    }
    commands.dedup();

    let target = literal(&format!("{container}:{path}"));
    format!(
        "{} && docker cp {STAGING}/. {target} && rm -r {STAGING}",
        commands.join(" && ")
    )
}

fn exec_line(command: &ContainerExec, input: &str) -> String {
    let config = &command.config;
    let env_flags = config.env.iter().map(|entry| ("-e", entry));
    let other_flags = [("-u", &config.user), ("-w", &config.working_dir)];

    let mut words = Vec::new();
    for (flag, value) in env_flags.chain(other_flags) {
        if !value.is_empty() {
            words.extend([literal(flag), literal(value)]);
        }
    }
    if command.detach {
        words.push(literal("-d"));
    }
    words.push(literal(&command.container));
    words.extend(config.cmd.iter().map(|word| literal(word)));

    let words = words.join(" ");
    if input.is_empty() {
        format!("docker exec {words}")
    } else {
        format!("{} | docker exec -i {words}", printf_line(input))
    }
}

/// A command that prints a text.
fn printf_line(mut text: &str) -> String {
    let mut commands = Vec::new();
    while commands.is_empty() || !text.is_empty() {
        let (chunk, remainder) = text.split_at(text.floor_char_boundary(CHUNK_BYTES_MAX));
        commands.push(format!("printf %s {}", literal(chunk)));
        text = remainder;
    }

    if commands.len() == 1 {
        commands.concat()
    } else {
        format!("({})", commands.join("; "))
    }
}
