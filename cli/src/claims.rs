//! The files that a command reads and writes, so that no output replaces an input or another
//! output.
//!
//! Outputs are claimed before anything is read. A clash, or a path that cannot be written, then
//! ends the command before it has run anything or written a file. A command may go on after an
//! input was refused, as a page does after a failed block, so each output is checked again when it
//! is written.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use same_file::Handle;

use crate::files::follow_links;
use crate::mask;
use crate::writable::{self, WriteMode};

/// The files of the running command.
struct Claims {
    inputs: Vec<PathBuf>,
    outputs: Vec<PathBuf>,
}

/// `None` unless a command runs: the Python package reads files without one.
static CLAIMS: Mutex<Option<Claims>> = Mutex::new(None);

fn claims() -> MutexGuard<'static, Option<Claims>> {
    CLAIMS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Runs a command that writes these files.
pub(crate) fn within<T>(
    outputs: &[(PathBuf, WriteMode)],
    command: impl FnOnce() -> io::Result<T>,
) -> io::Result<T> {
    *claims() = Some(Claims {
        inputs: Vec::new(),
        outputs: Vec::new(),
    });
    let result = claim_outputs(outputs).and_then(|()| command());
    *claims() = None;
    result
}

fn claim_outputs(outputs: &[(PathBuf, WriteMode)]) -> io::Result<()> {
    for (path, mode) in outputs {
        // A file that is revised counts as an input, once it is read.
        if *mode != WriteMode::Revision {
            output(path)?;
        }
        writable::check(path, *mode)?;
    }
    Ok(())
}

/// Notes a file that is read, or standard input for `-`. Fails if it is also an output.
pub(crate) fn input(path: &Path) -> io::Result<()> {
    if protect(path) {
        mask::show_path(path);
    }

    let claims = claims();
    let mut outputs = claims.iter().flat_map(|claims| &claims.outputs);
    match outputs.find(|output| is_read_from(path, output)) {
        Some(output) => Err(clash(output, "reads")),
        None => Ok(()),
    }
}

/// Keeps outputs from replacing an input, even one that cannot be read. Returns whether it is new.
pub(crate) fn protect(path: &Path) -> bool {
    let mut claims = claims();
    let Some(Claims { inputs, .. }) = claims.as_mut() else {
        return false;
    };

    let is_new = !inputs.iter().any(|input| input == path);
    if is_new {
        inputs.push(path.to_owned());
    }
    is_new
}

/// Refuses to write an output that has turned out to be an input since it was claimed. The files of
/// `--write-accepted` and `save!` are not claimed, because they are meant to be replaced.
pub(crate) fn check_write(path: &Path) -> io::Result<()> {
    let claims = claims();
    if let Some(Claims { inputs, outputs }) = claims.as_ref()
        && outputs.iter().any(|output| output == path)
        && inputs.iter().any(|input| is_read_from(input, path))
    {
        return Err(clash(path, "reads"));
    }
    Ok(())
}

/// Claims a file that is to be written.
pub(crate) fn output(path: &Path) -> io::Result<()> {
    // A device or a pipe loses nothing when it is written twice.
    let is_device = is_stream(path) || (path.exists() && !path.is_file());
    if is_device {
        return Ok(());
    }
    let mut claims = claims();
    let Some(Claims { inputs, outputs }) = claims.as_mut() else {
        return Ok(());
    };

    if inputs.iter().any(|input| is_read_from(input, path)) {
        return Err(clash(path, "reads"));
    }
    if outputs.iter().any(|other| is_same(other, path)) {
        return Err(clash(path, "already writes"));
    }
    if is_open_as(Handle::stdout(), path) {
        return Err(io::Error::other(format!(
            "{}: the command writes this file itself: do not redirect the output to it",
            path.display()
        )));
    }

    mask::show_path(path);
    outputs.push(path.to_owned());
    Ok(())
}

/// Claims `STEM.EXTENSION` in a folder, or `STEM.2.EXTENSION` and so on if that is taken.
pub(crate) fn output_named(folder: &Path, stem: &str, extension: &str) -> PathBuf {
    /// File systems allow 255 bytes.
    const STEM_BYTES_MAX: usize = 200;
    let stem = &stem[..stem.floor_char_boundary(STEM_BYTES_MAX)];

    let mut path = folder.join(format!("{stem}.{extension}"));
    let mut number = 1_u64;
    // The folder may be copied to a file system that ignores case.
    while is_output_ignoring_case(&path) || output(&path).is_err() {
        number += 1;
        path = folder.join(format!("{stem}.{number}.{extension}"));
    }
    path
}

fn is_output_ignoring_case(path: &Path) -> bool {
    let lowercase = |path: &Path| path.to_string_lossy().to_lowercase();
    let claims = claims();
    let mut outputs = claims.iter().flat_map(|claims| &claims.outputs);
    outputs.any(|output| lowercase(output) == lowercase(path))
}

/// Whether a path stands for an open stream, as `/dev/stdout` does.
pub(crate) fn is_stream(path: &Path) -> bool {
    let folders = [Path::new("/dev"), Path::new("/dev/fd")];
    path.parent().is_some_and(|it| folders.contains(&it)) || path.starts_with("/proc")
}

fn clash(path: &Path, verb: &str) -> io::Error {
    io::Error::other(format!(
        "{}: this command {verb} the file, so an output cannot replace it; choose another name",
        path.display()
    ))
}

fn is_read_from(input: &Path, file: &Path) -> bool {
    if input == Path::new("-") {
        is_open_as(Handle::stdin(), file)
    } else {
        input.is_file() && is_same(input, file)
    }
}

fn is_open_as(stream: io::Result<Handle>, path: &Path) -> bool {
    let Ok(stream) = stream else {
        return false;
    };
    path.is_file() && Handle::from_path(path).is_ok_and(|file| file == stream)
}

/// Whether two paths lead to one file, which need not exist.
fn is_same(a: &Path, b: &Path) -> bool {
    same_file::is_same_file(a, b).unwrap_or_else(|_| resolve_links(a) == resolve_links(b))
}

/// Resolves the links in a path and in its folder. The file need not exist.
fn resolve_links(path: &Path) -> PathBuf {
    let path = follow_links(&Path::new(".").join(path));
    let folder = path.parent().and_then(|folder| folder.canonicalize().ok());
    match (folder, path.file_name()) {
        (Some(folder), Some(name)) => folder.join(name),
        _ => path,
    }
}
