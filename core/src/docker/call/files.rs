//! The files that a command line reads on the client's side.
//!
//! The machines of a scenario have only the files that the scenario gives them and that commands write. Users
//! keep their stack files on a disk, next to the scenario or in the current directory. A caller with access
//! to the disk gets the names here and passes the contents in.

use std::sync::Arc;

use super::ParsedCall;
use crate::docker::cli::DockerCommand;
use crate::docker::cli::container::ContainerCommand;
use crate::docker::cli::data_object::DataCommand;
use crate::docker::cli::service::ServiceCommand;
use crate::docker::cli::stack::StackCommand;
use crate::docker::compose;
use crate::shell::{
    HostShells, Line, Process, ProcessStep, WORKING_DIRECTORY, absolute, directory,
};

/// The maximum number of steps of the dry run that finds the files of a line.
const STEPS_MAX: usize = 200;

/// The files that a line reads, named relative to where it is typed. Files that a stack file refers to are
/// found once the client has the stack file.
pub fn files_of(line: &Line, client: &HostShells) -> Vec<String> {
    let Ok(script) = line.script() else {
        return Vec::new();
    };
    // A dry run, without the programs outside of the shell: files that the line writes exist when it
    // reads them.
    let mut files = client.files().clone();
    let mut process = Process::new(Arc::clone(script), client.shell().clone()).noting_files();
    let mut names = Vec::new();
    for _ in 0..STEPS_MAX {
        match process.next(&mut files, 0) {
            ProcessStep::Run(call) => {
                let mut client = client.clone();
                client.set_files(files.clone());
                names.extend(ParsedCall::of(call).files(&client));
                process.resume(&mut files, "", "", 0);
            }
            ProcessStep::Sleep(_) => {}
            ProcessStep::Watch(_) | ProcessStep::Ended => break,
        }
    }
    names.extend_from_slice(process.read_files());
    names.retain(|name| name != "-");
    names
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
    let further = compose::further_files(client, &files);
    let first = files.first().map_or("", String::as_str);
    let further = further.iter().map(|name| beside(first, name));
    let further: Vec<String> = further.collect();
    files.into_iter().chain(further).collect()
}

/// Converts the absolute name of a file next to the stack file to a relative one, if the stack file was given
/// by a relative name.
fn beside(stack_file: &str, name: &str) -> String {
    let there = absolute(WORKING_DIRECTORY, stack_file);
    let rest = name.strip_prefix(directory(&there));
    match rest.and_then(|rest| rest.strip_prefix('/')) {
        Some(rest) if !stack_file.starts_with('/') => {
            let folder = stack_file.rfind('/').map_or(0, |at| at + 1);
            format!("{}{rest}", &stack_file[..folder])
        }
        _ => name.to_owned(),
    }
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
        let all = [
            "stacks/shop.yml",
            "stacks/web.env",
            "/root/word",
            "/run/key",
        ];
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
    }
}
