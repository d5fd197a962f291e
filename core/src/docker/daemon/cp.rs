//! `docker cp`
//!
//! Upstream: docker/cli `cli/command/container/cp.go`, moby `pkg/archive/copy.go`. The directories
//! of images are unknown, so the parents of a destination are assumed to exist.

use std::sync::Arc;

use super::container;
use crate::base::ids::NodeId;
use crate::docker::cli::CommandOutput;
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
    let source_path = client.path(source);
    let tree = client.files().tree(&source_path);
    if tree.is_empty() {
        return Err(CommandOutput::refused(format!(
            "lstat {source_path}: no such file or directory"
        ))
        .into_mistake());
    }

    write_tree(swarm, at, name, source, path, tree).map_err(CommandOutput::from)
}

/// Writes a tree that was read from `source` to a path in a container.
pub(crate) fn write_tree(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    source: &str,
    path: &str,
    tree: FileTree,
) -> Result<(), Refusal> {
    let task = container::find(swarm, at, name)?.task;
    let mut files = container_files(swarm, task);
    let destination = destination_of(&tree, source, path, absolute("/", path), &files)?;
    unpack(tree, &destination, &mut files)?;
    set_container_files(swarm, task, &files).map_err(|why| Refusal {
        is_unsupported: why.is_unsupported,
        ..Refusal::invalid(why.error)
    })
}

/// Reads a tree of a container.
pub(crate) fn read_tree(
    swarm: &Swarm,
    at: NodeId,
    name: &str,
    path: &str,
) -> Result<FileTree, Refusal> {
    let task = container::find(swarm, at, name)?.task;
    let tree = container_files(swarm, task).tree(&absolute("/", path));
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
    let destination = destination_of(&tree, path, target, client.path(target), &files)?;
    unpack(tree, &destination, &mut files)?;
    check_writes(client.files(), &files).map_err(CommandOutput::not_simulated)?;
    client.set_files(files);
    Ok(())
}

/// The path for the copy of a tree: `root`, or an entry in it if that is a directory. `source`
/// and `target` are as typed, and `root` is the absolute path of `target`.
fn destination_of(
    tree: &FileTree,
    source: &str,
    target: &str,
    root: String,
    files: &Files,
) -> Result<String, Refusal> {
    // Paths are relative to the source, so a single file has the empty path.
    let is_file = tree.iter().all(|(path, _)| path.is_empty());
    let must_be_directory = target.ends_with('/');
    let root_is_file = files.read(&root).is_some();
    if root_is_file && !is_file {
        return Err(Refusal::by_client("cannot copy directory"));
    }
    if root_is_file && must_be_directory {
        return Err(Refusal::by_client("not a directory"));
    }

    if files.is_directory(&root) || (is_file && must_be_directory) {
        // The name of `DIRECTORY/.` is a dot, so only its contents are copied.
        let name = source
            .trim_end_matches('/')
            .rsplit('/')
            .next()
            .filter(|name| *name != "..");
        return Ok(absolute(&root, name.unwrap_or_default()));
    }
    Ok(root)
}

/// Writes a tree to the path `root`.
fn unpack(tree: FileTree, root: &str, files: &mut Files) -> Result<(), Refusal> {
    for (relative_path, content) in tree {
        let path = format!("{}{relative_path}", root.trim_end_matches('/'));
        if path != "/" {
            check_overwrite(files, &path, root)?;
            files.write(path, content);
        }
    }
    Ok(())
}

/// Refuses to replace a file with a directory, whose path ends with a slash, or the reverse.
fn check_overwrite(files: &Files, path: &str, root: &str) -> Result<(), Refusal> {
    let (old_kind, new_kind) = match path.strip_suffix('/') {
        Some(directory) if files.read(directory).is_some() => ("non-directory", "directory"),
        None if files.is_directory(path) => ("directory", "non-directory"),
        _ => return Ok(()),
    };
    let path = path.trim_end_matches('/');
    Err(Refusal::invalid(format!(
        "cannot overwrite {old_kind} {path:?} with {new_kind} {root:?}"
    )))
}
