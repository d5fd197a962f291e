//! Functions of the first release that have moved or have become methods.

use std::net::Ipv4Addr;

use crate::base::ids::TaskId;
use crate::docker::cli::tree::CommandSpec;
use crate::docker::cli::{self, CommandOutput, DockerCommand};
use crate::docker::daemon::is_shell;
use crate::manager::scheduler::filters::{Mismatch, resource};
use crate::node::mesh::{Asker, ConnectResult, Owner};
use crate::shell::{self, SyntaxError};
use crate::swarm::Swarm;

#[deprecated(note = "use `shell::quoted`")]
pub fn quoted(word: &str) -> String {
    shell::quoted(word)
}

#[deprecated(note = "use `shell::split`")]
pub fn split(line: &str) -> Result<Vec<String>, SyntaxError> {
    shell::split(line)
}

#[deprecated(note = "use `shell::split` and `docker::cli::parse`")]
pub fn parse_line(line: &str) -> Result<DockerCommand, CommandOutput> {
    let words = shell::split(line).map_err(|error| CommandOutput::refused(error.to_string()))?;
    cli::parse(&words)
}

#[deprecated(note = "use `CommandSpec::help`")]
pub fn help(path: &str, spec: &CommandSpec) -> String {
    spec.help(path)
}

#[deprecated(note = "use `CommandSpec::usage_line`")]
pub fn usage_line(path: &str, spec: &CommandSpec) -> String {
    spec.usage_line(path)
}

#[deprecated(note = "use `DataPlane::echo`")]
pub fn echo(swarm: &mut Swarm, asker: Asker, to: Owner) -> Option<u64> {
    swarm.data_plane().echo(asker, to)
}

#[deprecated(note = "use `DataPlane::find`")]
pub fn find(swarm: &mut Swarm, asker: Asker, host: &str) -> Vec<(Ipv4Addr, Owner)> {
    swarm.data_plane().find(asker, host)
}

#[deprecated(note = "use `DataPlane::knock`")]
pub fn knock(
    swarm: &mut Swarm,
    asker: Asker,
    to: Owner,
    port: u32,
    silent: &mut Option<TaskId>,
) -> ConnectResult {
    swarm.data_plane().knock(asker, to, port, silent)
}

#[deprecated(note = "use `DataPlane::resolve`")]
pub fn resolve(swarm: &mut Swarm, asker: TaskId, name: &str) -> Option<Vec<Ipv4Addr>> {
    swarm.data_plane().resolve(asker, name)
}

#[deprecated(note = "use `units::Cpus`")]
pub fn cpus(nano: i64) -> String {
    resource::cpus(nano)
}

#[deprecated(note = "use `Mismatch::message`")]
pub fn describe(finding: &Mismatch) -> String {
    finding.to_string()
}

#[deprecated(note = "a program reads its input or leaves it; nothing has to guess")]
pub fn reads_input(words: &[String]) -> bool {
    const READERS: [&str; 9] = [
        "cat", "grep", "head", "sed", "sort", "tail", "tee", "wc", "xargs",
    ];

    let program = words.first().and_then(|word| word.rsplit('/').next());
    let has_file = || words[1..].iter().any(|word| word.starts_with('/'));
    is_shell(words) || program.is_some_and(|program| READERS.contains(&program) && !has_file())
}
