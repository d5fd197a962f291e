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

    /// Returns the files that a line reads, like [`files_of`]. The client is left as the line
    /// leaves it.
    pub(crate) fn line(&mut self, line: &Line, client: &mut HostShells) -> Vec<String> {
        self.watched_line(line, client, &mut |_, _| {})
    }

    /// Runs a line and returns the files that it reads, like [`Self::line`]. `observe` gets each
    /// call of a program, and the client as that program finds it.
    pub(crate) fn watched_line(
        &mut self,
        line: &Line,
        client: &mut HostShells,
        observe: &mut dyn FnMut(&Call, &HostShells),
    ) -> Vec<String> {
        let Ok(script) = line.script() else {
            return Vec::new();
        };
        let mut files = client.files().clone();
        let mut process = Process::new(Arc::clone(script), client.shell().clone()).noting_files();

        let mut names = Vec::new();
        for _ in 0..Self::STEPS_MAX {
            // No time passes in a dry run.
            let now_ns = 0;
            let step = process.next_within(&mut files, now_ns, &mut self.meter);
            names.extend(self.sought_by_shell(&mut process, &files));

            match step {
                ProcessStep::Run(call) => {
                    let caller = client_during(&call, client, &files);
                    observe(&call, &caller);
                    // `-` stands for standard input.
                    for name in read_by_call(call, &caller).iter().filter(|it| *it != "-") {
                        names.extend(self.map_to_disk(caller.directory(), name));
                    }
                    // The program is taken to succeed without output.
                    process.resume(&mut files, "", "", 0);
                }
                ProcessStep::Sleep(_) => {}
                // `watch` only repeats itself from here on.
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

    /// The names on the disk for what the shell itself has looked for in its last step.
    fn sought_by_shell(&mut self, process: &mut Process, files: &Files) -> Vec<String> {
        let mut names = Vec::new();
        for (directory, name) in process.take_sought().into_iter().take(SOUGHT_FILES_MAX) {
            let is_present_folder =
                name.ends_with('/') && files.is_directory(&absolute(&directory, &name));
            if !is_present_folder {
                names.extend(self.map_to_disk(&directory, &name));
            }
        }
        names
    }

    /// Maps a name in a directory of a machine to the names that it may have on the user's disk,
    /// and records those that are folders. Empty if the directory has no counterpart there.
    fn map_to_disk(&mut self, directory: &str, name: &str) -> Vec<String> {
        // The state of a real engine must not get into a session.
        if below(&absolute(directory, name), "/var/lib/docker/swarm").is_some() {
            return Vec::new();
        }

        let name = if name.starts_with('/') {
            name.to_owned()
        } else if let Some(subfolder) = below(directory, WORKING_DIRECTORY) {
            joined(subfolder.trim_start_matches('/'), name)
        } else if let Some(folder) = self.outer_folder(directory) {
            joined(&folder, name)
        } else {
            return Vec::new();
        };

        // `~` is the directory in which shells begin, so `~/shop` is also `shop` there.
        let at_home = below(&name, WORKING_DIRECTORY)
            .map(|path| joined(".", path.trim_start_matches('/')))
            .filter(|path| !path.is_empty() && !path.starts_with(".."));
        let mut names = vec![name];
        names.extend(at_home);

        self.note_folders(&names);
        names
    }

    /// Records the names that are folders, for [`Self::outer_folder`].
    fn note_folders(&mut self, names: &[String]) {
        for name in names.iter().filter(|name| name.ends_with('/')) {
            if !self.folders.contains(name) {
                self.folders.push(name.clone());
            }
        }
    }

    /// The folder on the disk for a directory that is not below the first one.
    fn outer_folder(&self, directory: &str) -> Option<String> {
        for folder in self.folders.iter().rev() {
            if let Some(subfolder) = below(directory, &absolute(WORKING_DIRECTORY, folder)) {
                return Some(format!("{folder}{subfolder}"));
            }
        }

        let top = directory.split('/').nth(1).unwrap_or_default();
        let belongs_to_machine =
            !top.is_empty() && Files::default().is_directory(&format!("/{top}"));
        (!belongs_to_machine).then(|| format!("..{directory}"))
    }
}

/// The client as a program finds it: in the shell that calls it, and with the files so far.
fn client_during(call: &Call, client: &HostShells, files: &Files) -> HostShells {
    let mut caller = client.clone();
    caller.stand_in(client.hostname(), &call.shell);
    caller.set_files(files.clone());
    caller
}

/// The files that a program reads, as its arguments name them.
fn read_by_call(call: Call, client: &HostShells) -> Vec<String> {
    if let Some(AttendedCommand::Compose(Ok(command))) = AttendedCommand::from_call(&call) {
        return compose::files_for(&command);
    }
    if let [program, arguments @ .., _target] = call.words.as_slice()
        && program == "scp"
    {
        return local_scp_sources(arguments);
    }
    ParsedCall::of(call).files(client)
}

/// The local files among the arguments of `scp` before its target.
fn local_scp_sources(arguments: &[String]) -> Vec<String> {
    let mut sources = Vec::new();
    // The word after an option is its value. That of `-i` is a key, which has to stay on the disk.
    let mut is_option_value = false;
    for word in arguments {
        let is_option = word.starts_with('-');
        let is_remote = word.contains(':');
        if !is_option && !is_option_value && !is_remote {
            sources.push(word.clone());
        }
        is_option_value = is_option && word != "-r";
    }
    sources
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
            ".." if parts.last().is_some_and(|last| *last != "..") => {
                parts.pop();
            }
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
    match command {
        DockerCommand::Stack(StackCommand::Deploy(deploy)) => of_stack(&deploy.files, client),
        DockerCommand::Stack(StackCommand::Config(config)) => of_stack(&config.files, client),
        DockerCommand::Service(ServiceCommand::Create(create)) => create.env_files.clone(),
        DockerCommand::Container(
            ContainerCommand::Create(create) | ContainerCommand::Run(create),
        ) => create.env_files.clone(),
        DockerCommand::Config(DataCommand::Create(data))
        | DockerCommand::Secret(DataCommand::Create(data)) => data.file.iter().cloned().collect(),
        DockerCommand::Container(ContainerCommand::Exec(exec)) => exec.env_files.clone(),
        DockerCommand::Container(ContainerCommand::Cp(copy)) if !copy.source.contains(':') => {
            vec![copy.source.clone()]
        }
        _ => Vec::new(),
    }
}

/// Stack files and the files that they refer to, which are relative to the first stack file.
fn of_stack(stack_files: &[String], client: &HostShells) -> Vec<String> {
    let folder = match stack_files.first().and_then(|file| file.rsplit_once('/')) {
        Some((folder, _)) => format!("{folder}/."),
        None => ".".to_owned(),
    };
    let referred = compose::referred_files(client, stack_files)
        .into_values()
        .map(|name| joined(&folder, &name));
    stack_files.iter().cloned().chain(referred).collect()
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
