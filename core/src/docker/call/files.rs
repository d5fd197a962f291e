//! The files that a command line reads on the client's side.
//!
//! The machines of a scenario have only the files that the scenario gives them and that commands
//! write. Users keep their stack files on a disk, next to the scenario or in the current directory.
//! A caller with access to the disk gets the names here and passes the contents in.

use std::sync::Arc;

use super::ParsedCall;
use crate::base::budget::{Budget, Meter};
use crate::docker::cli::container::ContainerCommand;
use crate::docker::cli::data_object::DataCommand;
use crate::docker::cli::service::ServiceCommand;
use crate::docker::cli::stack::StackCommand;
use crate::docker::cli::{AttendedCommand, DockerCommand};
use crate::docker::compose;
use crate::shell::{
    Call, Files, HostShells, Line, Process, ProcessStep, SOUGHT_FILES_MAX, WORKING_DIRECTORY,
    absolute, below,
};

/// The files that a line reads, named relative to the directory in which shells begin. Files that a
/// stack file refers to are found once the client has the stack file. A name that ends with a slash
/// is a folder that the line enters and the client lacks.
pub fn files_of(line: &Line, client: &HostShells) -> Vec<String> {
    DryRun::after(std::iter::empty()).line(line, &mut client.clone())
}

/// Runs lines without the programs outside of the shell, to find their files. So files that a line
/// writes exist when it reads them.
#[derive(Debug)]
pub(crate) struct DryRun {
    /// The folders of the disk that were entered. Above the first directory, a machine has only one
    /// level, so its path does not tell `../a` from `../../a`.
    folders: Vec<String>,
    meter: Meter,
}

impl DryRun {
    /// The maximum number of calls and pauses of a line that it follows.
    pub(crate) const STEPS_MAX: usize = 200;

    /// Continues after these names were provided.
    pub(crate) fn after<'n>(names: impl Iterator<Item = &'n String>) -> Self {
        Self {
            folders: names.filter(|name| name.ends_with('/')).cloned().collect(),
            meter: Meter::new(Budget::RUN),
        }
    }

    /// As [`files_of`]. The client is left as the line leaves it.
    pub(crate) fn line(&mut self, line: &Line, client: &mut HostShells) -> Vec<String> {
        self.watched_line(line, client, &mut |_, _| {})
    }

    /// The same. `see` gets each call of a program, and the client as that program finds it.
    pub(crate) fn watched_line(
        &mut self,
        line: &Line,
        client: &mut HostShells,
        see: &mut dyn FnMut(&Call, &HostShells),
    ) -> Vec<String> {
        let Ok(script) = line.script() else {
            return Vec::new();
        };
        let mut files = client.files().clone();
        let mut process = Process::new(Arc::clone(script), client.shell().clone()).noting_files();
        let mut names = Vec::new();
        for _ in 0..Self::STEPS_MAX {
            let step = process.next_within(&mut files, 0, &mut self.meter);
            for (directory, name) in process.take_sought().into_iter().take(SOUGHT_FILES_MAX) {
                if !name.ends_with('/') || !files.is_directory(&absolute(&directory, &name)) {
                    names.extend(self.on_disk(&directory, &name));
                }
            }
            match step {
                ProcessStep::Run(call) => {
                    let (mut caller, host) = (client.clone(), client.hostname());
                    caller.stand_in(host, &call.shell);
                    caller.set_files(files.clone());
                    see(&call, &caller);
                    let read = match AttendedCommand::of(&call) {
                        Some(AttendedCommand::Compose(Ok(command))) => compose::files_for(&command),
                        _ if let [name, sources @ .., _] = &call.words[..]
                            && name == "scp" =>
                        {
                            // The word after `-i` is a key, which has to stay on the disk.
                            let files = sources.iter().zip(&call.words).filter(|(it, before)| {
                                !it.contains(':')
                                    && !it.starts_with('-')
                                    && (!before.starts_with('-') || *before == "-r")
                            });
                            files.map(|it| it.0.clone()).collect()
                        }
                        _ => ParsedCall::of(call).files(&caller),
                    };
                    for name in read {
                        if name != "-" {
                            names.extend(self.on_disk(caller.directory(), &name));
                        }
                    }
                    process.resume(&mut files, "", "", 0);
                }
                ProcessStep::Sleep(_) => {}
                ProcessStep::Watch(_) => break,
                ProcessStep::Ended => {
                    client.keep_shell(process.shell().clone());
                    break;
                }
            }
        }
        client.set_files(files);
        names
    }

    /// The names on the disk for a name in a directory of a machine. None in the machine's own
    /// directories.
    fn on_disk(&mut self, directory: &str, name: &str) -> Vec<String> {
        let name = match below(directory, WORKING_DIRECTORY) {
            // The state of a real engine must not get into a session.
            _ if below(&absolute(directory, name), "/var/lib/docker/swarm").is_some() => None,
            _ if name.starts_with('/') => Some(name.to_owned()),
            Some(rest) => Some(joined(rest.trim_start_matches('/'), name)),
            None => self.outer_folder(directory).map(|it| joined(&it, name)),
        };
        // `~` is the directory in which shells begin, so `~/shop` is also `shop` there.
        let at_home = name.as_deref().and_then(|it| below(it, WORKING_DIRECTORY));
        let at_home = at_home.map(|rest| joined(".", rest.trim_start_matches('/')));
        let at_home = at_home.filter(|it| !it.is_empty() && !it.starts_with(".."));
        let names: Vec<String> = name.into_iter().chain(at_home).collect();
        for name in names.iter().filter(|name| name.ends_with('/')) {
            if !self.folders.contains(name) {
                self.folders.push(name.clone());
            }
        }
        names
    }

    /// The folder on the disk for a directory that is not below the first one.
    fn outer_folder(&self, directory: &str) -> Option<String> {
        let mut folders = self.folders.iter().rev();
        let entered = folders.find_map(|folder| {
            let rest = below(directory, &absolute(WORKING_DIRECTORY, folder))?;
            Some(format!("{folder}{rest}"))
        });
        let top = directory.split('/').nth(1).unwrap_or_default();
        let is_own = !top.is_empty() && Files::default().is_directory(&format!("/{top}"));
        entered.or_else(|| (!is_own).then(|| format!("..{directory}")))
    }
}

/// A name in a folder, without `.` and with `..` only at the start (Go's `filepath.Join`).
fn joined(folder: &str, name: &str) -> String {
    if folder.is_empty() || name.starts_with('/') {
        return name.to_owned();
    }
    if folder.starts_with('/') {
        return absolute(folder, name);
    }
    let mut parts: Vec<&str> = Vec::new();
    for part in folder.split('/').chain(name.split('/')) {
        match part {
            "" | "." => {}
            ".." if parts.last().is_some_and(|last| *last != "..") => drop(parts.pop()),
            part => parts.push(part),
        }
    }
    if name.ends_with('/') {
        parts.push("");
    }
    parts.join("/")
}

/// The files that a docker command reads.
pub(super) fn of_command(command: &DockerCommand, client: &HostShells) -> Vec<String> {
    let files = match command {
        DockerCommand::Stack(StackCommand::Deploy(deploy)) => deploy.files.clone(),
        DockerCommand::Stack(StackCommand::Config(print)) => print.files.clone(),
        DockerCommand::Service(ServiceCommand::Create(create)) => return create.env_files.clone(),
        DockerCommand::Container(
            ContainerCommand::Create(create) | ContainerCommand::Run(create),
        ) => {
            return create.env_files.clone();
        }
        DockerCommand::Config(DataCommand::Create(data))
        | DockerCommand::Secret(DataCommand::Create(data)) => {
            return data.file.iter().cloned().collect();
        }
        DockerCommand::Container(ContainerCommand::Exec(exec)) => return exec.env_files.clone(),
        DockerCommand::Container(ContainerCommand::Cp(copy)) if !copy.source.contains(':') => {
            return vec![copy.source.clone()];
        }
        _ => return Vec::new(),
    };
    let first = files.first().map_or("", String::as_str);
    let folder = format!("{}.", &first[..first.rfind('/').map_or(0, |at| at + 1)]);
    let further = compose::referred_files(client, &files).into_values();
    let further: Vec<String> = further.map(|name| joined(&folder, &name)).collect();
    files.into_iter().chain(further).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_names_its_files_and_a_stack_file_further_ones() {
        let mut client = HostShells::default();
        client.set_variable("STACK", "stacks/shop.yml");
        let check = |client: &HostShells, line: &str, expected: &[&str]| {
            assert_eq!(files_of(&line.into(), client), expected, "{line}");
        };
        check(
            &client,
            "docker stack deploy -c $STACK shop",
            &["stacks/shop.yml"],
        );
        client.give(
            "stacks/shop.yml",
            "services: {web: {image: web, env_file: ./web.env}}\n\
             secrets: {key: {file: /run/key}, word: {file: ../word}}\n",
        );
        let all = ["stacks/shop.yml", "stacks/web.env", "word", "/run/key"];
        check(&client, "docker stack deploy -c stacks/shop.yml shop", &all);
        check(
            &client,
            "docker config create site site.conf",
            &["site.conf"],
        );
        check(
            &client,
            "printf word | docker secret create password -",
            &[],
        );
        check(&client, "docker cp index.html web:/", &["index.html"]);
        check(&client, "docker cp web:/index.html .", &[]);
        check(
            &client,
            "cat a b | docker config create site -",
            &["a", "b"],
        );
        check(&client, "cat /etc/hostname", &[]);
        check(&client, "docker service ls", &[]);
        check(&client, "cd stacks; cat a ../../b", &["stacks/a", "../b"]);
        check(&client, "cd ../other && cat a", &["../other/"]);
        check(&client, "cd ..; cat a; cd /etc; cat b", &["../a"]);
        check(&client, "[ -f a ] || cp b c || ./d", &["a", "b", "./d"]);
        check(&client, "N=a; docker config create c $N", &["a"]);
    }
}
