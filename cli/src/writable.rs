//! Finds out whether the outputs of a command can be written, before it spends time on them.
//! Nothing is changed.

use std::fs::File;
use std::io::{self, ErrorKind};
use std::path::Path;

use crate::claims;
use crate::files::{self, explained};

/// How a command writes to a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WriteMode {
    /// Replaces a file.
    File,
    /// Replaces a file, unless that holds something other than a scenario.
    Scenario,
    /// Appends to a file.
    Journal,
    /// Reads a file, and replaces it by a new version.
    Revision,
    /// Makes a folder with its parents, and files in it.
    Folder,
}

/// Refuses a path that cannot be written in this way.
pub(crate) fn check(path: &Path, mode: WriteMode) -> io::Result<()> {
    let checked = match mode {
        WriteMode::Folder => check_folder(path),
        _ => check_file(path, mode),
    };
    checked.map_err(|error| explained(path, &error))?;

    let may_replace_anything = mode != WriteMode::Scenario;
    files::check_replaceable(path, may_replace_anything)
}

fn check_file(path: &Path, mode: WriteMode) -> io::Result<()> {
    let folder_error = || io::Error::new(ErrorKind::IsADirectory, "this is a folder; name a file");
    let target = files::follow_links(path);
    let parent = files::folder_of(&target);

    match std::fs::metadata(path) {
        Ok(existing) if existing.is_dir() => Err(folder_error()),
        Ok(existing) if !existing.is_file() && mode == WriteMode::Revision => {
            Err(io::Error::other("only a regular file can get new entries"))
        }
        // Opening a pipe would wait for its reader, and closing it would end its input.
        Ok(existing) if !existing.is_file() || claims::is_stream(path) => Ok(()),
        Ok(_) if mode == WriteMode::Journal => check_appendable(path),
        Ok(existing) if existing.permissions().readonly() => Err(io::Error::new(
            ErrorKind::PermissionDenied,
            "the file is read-only",
        )),
        // The file may be writable where its folder is not.
        Ok(_) => check_folder_writable(parent).or_else(|_| check_appendable(path)),

        Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
        Err(_) if names_folder(path) => Err(folder_error()),
        Err(_) if !parent.exists() => Err(io::Error::new(
            ErrorKind::NotFound,
            format!("there is no folder {}; create it first", parent.display()),
        )),
        Err(_) => check_folder_writable(parent),
    }
}

/// Whether a path ends as in `out/` or `out/.`.
pub(crate) fn names_folder(path: &Path) -> bool {
    let text = path.to_string_lossy();
    let last = text.rsplit(std::path::is_separator).next();
    matches!(last, Some("" | "." | ".."))
}

/// Checks the nearest part of a folder's path that exists, in which the others would be made.
fn check_folder(path: &Path) -> io::Result<()> {
    for part in Path::new(".").join(path).ancestors() {
        match std::fs::symlink_metadata(part) {
            Ok(_) if part.is_dir() => return check_folder_writable(part),
            Ok(_) => {
                return Err(io::Error::new(
                    ErrorKind::NotADirectory,
                    "this is not a folder",
                ));
            }
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

fn check_appendable(path: &Path) -> io::Result<()> {
    File::options().append(true).open(path).map(drop)
}

/// Makes a file that has no name, or loses it at once.
fn check_folder_writable(folder: &Path) -> io::Result<()> {
    tempfile::tempfile_in(folder).map(drop).map_err(|error| {
        let why = format!(
            "no file can be made in {}: {}",
            folder.display(),
            error.kind()
        );
        io::Error::new(error.kind(), why)
    })
}
