//! `docker cp`
//!
//! Upstream: docker/cli `cli/command/container/cp.go`, moby `pkg/archive/copy.go`. The directories
//! of images are unknown, so the parents of a destination are assumed to exist.

use std::sync::Arc;

use super::container;
use crate::base::ids::NodeId;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::FROM_DAEMON;
use crate::docker::cli::container::ContainerCopy;
use crate::docker::container_fs::{container_files, set_container_files};
use crate::manager::control::Refusal;
use crate::shell::{Files, absolute, check_writes};
use crate::swarm::Swarm;

pub(super) fn cp(
    swarm: &mut Swarm,
    at: NodeId,
    ContainerCopy { source, target }: &ContainerCopy,
) -> CommandOutput {
    if source == "-" || target == "-" {
        return CommandOutput::not_simulated("docker cp with a tar stream is not simulated");
    }
    let copied = match (in_container(source), in_container(target)) {
        (None, Some((name, path))) => copy_into(swarm, at, source, name, path),
        (Some((name, path)), None) => copy_from(swarm, at, name, path, target),
        (Some(_), Some(_)) => Err(CommandOutput::refused(
            "copying between containers is not supported",
        )),
        (None, None) => Err(CommandOutput::refused(
            "must specify at least one container source",
        )),
    };
    copied.err().unwrap_or_default()
}

/// Splits `CONTAINER:PATH`.
fn in_container(text: &str) -> Option<(&str, &str)> {
    text.split_once(':')
        .filter(|(name, _)| !name.is_empty() && !name.starts_with(['/', '.']))
}

/// A file or a directory, as [`Files::tree`] lists it.
pub(crate) type FileTree = Vec<(String, Arc<str>)>;

fn copy_into(
    swarm: &mut Swarm,
    at: NodeId,
    source: &str,
    name: &str,
    path: &str,
) -> Result<(), CommandOutput> {
    container::find(swarm, at, name)?;
    let client = &swarm.kernel.client;
    let full = client.path(source);
    let tree = client.files().tree(&full);
    if tree.is_empty() {
        return Err(
            CommandOutput::refused(format!("lstat {full}: no such file or directory")).as_mistake(),
        );
    }
    write_tree(swarm, at, name, [source, path], tree)
}

/// Writes a tree into a container.
pub(crate) fn write_tree(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    [source, path]: [&str; 2],
    tree: FileTree,
) -> Result<(), CommandOutput> {
    let task = container::find(swarm, at, name)?.task;
    let mut files = container_files(swarm, task);
    unpack(tree, [source, path], absolute("/", path), &mut files)?;
    set_container_files(swarm, task, &files).map_err(|why| why.after(FROM_DAEMON).into())
}

/// Reads a tree of a container.
pub(crate) fn read_tree(
    swarm: &Swarm,
    at: NodeId,
    name: &str,
    path: &str,
) -> Result<FileTree, Refusal> {
    let tree =
        container_files(swarm, container::find(swarm, at, name)?.task).tree(&absolute("/", path));
    if tree.is_empty() {
        return Err(Refusal::not_found(format!(
            "Could not find the file {path} in container {name}"
        )));
    }
    Ok(tree)
}

fn copy_from(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    path: &str,
    target: &str,
) -> Result<(), CommandOutput> {
    let tree = read_tree(swarm, at, name, path)?;
    let client = &mut swarm.kernel.client;
    let mut files = client.files().clone();
    unpack(tree, [path, target], client.path(target), &mut files)?;
    check_writes(client.files(), &files).map_err(CommandOutput::not_simulated)?;
    client.set_files(files);
    Ok(())
}

/// Writes a tree to `root`, or into it if that is a directory. `source` and `target` are as typed.
fn unpack(
    tree: Vec<(String, Arc<str>)>,
    [source, target]: [&str; 2],
    mut root: String,
    files: &mut Files,
) -> Result<(), CommandOutput> {
    let is_file = tree.iter().all(|(path, _)| path.is_empty());
    // The name of `DIRECTORY/.` is a dot, so only its contents are copied.
    let name = source
        .trim_end_matches('/')
        .rsplit('/')
        .next()
        .filter(|name| *name != "..");
    if files.read(&root).is_some() && (!is_file || target.ends_with('/')) {
        return Err(CommandOutput::refused(if is_file {
            "not a directory"
        } else {
            "cannot copy directory"
        }));
    } else if files.is_directory(&root) || is_file && target.ends_with('/') {
        root = absolute(&root, name.unwrap_or_default());
    }
    for (path, content) in tree {
        let path = format!("{}{path}", root.trim_end_matches('/'));
        let (there, new) = match path.strip_suffix('/') {
            Some("") => continue,
            Some(directory) if files.read(directory).is_some() => ("non-directory", "directory"),
            None if files.is_directory(&path) => ("directory", "non-directory"),
            _ => {
                files.write(path, content);
                continue;
            }
        };
        let path = path.trim_end_matches('/');
        return Err(CommandOutput::refused_by_daemon(format!(
            "cannot overwrite {there} {path:?} with {new} {root:?}"
        )));
    }
    Ok(())
}
