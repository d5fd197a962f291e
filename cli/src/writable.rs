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
    /// It replaces a file.
    File,
    /// The same, unless the file is something other than a scenario.
    Scenario,
    /// It appends to a file.
    Journal,
    /// It reads a file, and replaces it by a new version.
    Revision,
    /// It makes a folder with its parents, and files in it.
    Folder,
}

/// Refuses a path that cannot be written in this way.
pub(crate) fn check(path: &Path, writing: WriteMode) -> io::Result<()> {
    let checked = match writing {
        WriteMode::Folder => folder(path),
        _ => file(path, writing),
    };
    checked.map_err(|error| explained(path, &error))?;
    files::check_replaceable(path, writing != WriteMode::Scenario)
}

fn file(path: &Path, writing: WriteMode) -> io::Result<()> {
    let a_folder = || io::Error::new(ErrorKind::IsADirectory, "this is a folder; name a file");
    let target = files::target(path);
    let parent = files::folder_of(&target);
    match std::fs::metadata(path) {
        Ok(present) if present.is_dir() => Err(a_folder()),
        Ok(present) if !present.is_file() && writing == WriteMode::Revision => {
            Err(io::Error::other("only a regular file can get new entries"))
        }
        // Opening a pipe would wait for its reader, and closing it would end its input.
        Ok(present) if !present.is_file() || claims::is_stream(path) => Ok(()),
        Ok(_) if writing == WriteMode::Journal => open(path),
        Ok(present) if present.permissions().readonly() => Err(io::Error::new(
            ErrorKind::PermissionDenied,
            "the file is read-only",
        )),
        // The file may be writable where its folder is not.
        Ok(_) => check_folder_writable(parent).or_else(|_| open(path)),
        Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
        Err(_) if names_folder(path) => Err(a_folder()),
        Err(_) if !parent.exists() => Err(io::Error::new(
            ErrorKind::NotFound,
            format!("there is no folder {}; create it first", parent.display()),
        )),
        Err(_) => check_folder_writable(parent),
    }
}

/// Whether it ends as in `out/` or `out/.`.
fn names_folder(path: &Path) -> bool {
    let text = path.to_string_lossy();
    let last = text.rsplit(std::path::is_separator).next();
    matches!(last, Some("" | "." | ".."))
}

fn folder(path: &Path) -> io::Result<()> {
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

fn open(path: &Path) -> io::Result<()> {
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
