//! Reads and writes the user's files.
//!
//! Text comes in the encodings in which people and programs save it. A file that is written appears
//! as a whole or not at all.

use std::fs::Permissions;
use std::io::{self, BufRead, ErrorKind, Read as _, Write as _};
#[cfg(unix)]
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use swarmlab_core::internal::encoding::{NotText, TextEncoding, decode_text};
use swarmlab_core::internal::import::{may_hold_secrets, shows_credentials};
use swarmlab_core::internal::mask::PlaceholderRequest;
use swarmlab_core::scenario::ParsedScenario;

use crate::claims;
use crate::examples;
use crate::placeholders;
use crate::writable::{self, WriteMode};

/// Reads a text file, or standard input for `-`.
pub(crate) fn read(path: &Path) -> io::Result<String> {
    Ok(read_at_most(path, u64::MAX)?.unwrap_or_default())
}

/// Reads a scenario as [`read`] does. If there is no such file, it takes the example of that name.
pub(crate) fn read_scenario(path: &Path) -> io::Result<String> {
    match path.to_str().and_then(examples::find) {
        Some(example) if !path.exists() => Ok(example.to_owned()),
        _ => read(path),
    }
}

/// Reads a text file, or returns `None` if it is larger than `bytes_max`.
pub(crate) fn read_at_most(path: &Path, bytes_max: u64) -> io::Result<Option<String>> {
    claims::input(path)?;

    if path == Path::new("-") {
        return read_text(&mut io::stdin(), bytes_max);
    }
    std::fs::File::open(path)
        .and_then(|mut file| read_text(&mut file, bytes_max))
        .map_err(|error| explained(path, &error))
}

/// Reads and decodes all of an input, or returns `None` if it is larger than `bytes_max`.
fn read_text(input: &mut dyn io::Read, bytes_max: u64) -> io::Result<Option<String>> {
    let mut bytes = Vec::new();
    let length = input
        .take(bytes_max.saturating_add(1))
        .read_to_end(&mut bytes)?;
    if length as u64 > bytes_max {
        return Ok(None);
    }
    text_of(&bytes).map(Some)
}

/// Reads a file without decoding it.
pub(crate) fn read_bytes(path: &Path) -> io::Result<Vec<u8>> {
    claims::input(path)?;
    std::fs::read(path).map_err(|error| explained(path, &error))
}

/// The lines of a text that may still be growing, such as standard input.
pub(crate) fn lines(input: impl BufRead) -> impl Iterator<Item = io::Result<String>> {
    let numbered = (1..).zip(unchecked_lines(input));
    numbered.map(|(number, line)| text_of_line(&line?, number))
}

/// The lines of an input as bytes, which should be UTF-8. They have neither a line break nor a byte
/// order mark.
pub(crate) fn unchecked_lines(
    mut input: impl BufRead,
) -> impl Iterator<Item = io::Result<Vec<u8>>> {
    let start = input.fill_buf().unwrap_or_default();
    let (encoding, content) = TextEncoding::split_mark(start);
    let mark_length = start.len() - content.len();

    let mut utf16_lines = Vec::new();
    if encoding == TextEncoding::Utf8 {
        input.consume(mark_length);
    } else {
        // A line in UTF-16 ends with two bytes, so such a text is read as a whole.
        let mut bytes = Vec::new();
        match input.read_to_end(&mut bytes).and_then(|_| text_of(&bytes)) {
            Ok(text) => utf16_lines.extend(text.lines().map(|line| Ok(line.into()))),
            Err(error) => utf16_lines.push(Err(error)),
        }
    }

    let utf8_lines = input.split(b'\n').map(|line| {
        let mut line = line?;
        line.pop_if(|byte| *byte == b'\r');
        Ok(line)
    });
    utf16_lines.into_iter().chain(utf8_lines)
}

pub(crate) const BYTE_ORDER_MARK: &str = "\u{feff}";

/// Returns the text of a file.
pub(crate) fn text_of(bytes: &[u8]) -> io::Result<String> {
    decode_text(bytes).map_err(|why| io::Error::new(ErrorKind::InvalidData, why))
}

/// Returns the text of the line with this number.
pub(crate) fn text_of_line(bytes: &[u8], line: usize) -> io::Result<String> {
    decode_text(bytes)
        .map_err(|why| io::Error::new(ErrorKind::InvalidData, NotText { line, ..why }))
}

/// Who may read a file that is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Readers {
    /// The readers of the file that is replaced, or whoever the umask allows.
    Usual,
    /// Only its owner.
    Owner,
}

impl Readers {
    /// Returns who may read the file of a scenario.
    fn of(scenario: &ParsedScenario) -> Self {
        Self::only_owner_if(may_hold_secrets(scenario))
    }

    pub(crate) fn only_owner_if(is_private: bool) -> Self {
        if is_private { Self::Owner } else { Self::Usual }
    }

    /// The permissions without those of other readers. Windows takes them from the folder.
    fn restrict(self, permissions: Permissions) -> Permissions {
        #[cfg(unix)]
        if self == Self::Owner {
            return Permissions::from_mode(permissions.mode() & 0o600);
        }
        permissions
    }
}

/// Writes a scenario with its placeholders, and returns the names of what these stand for. Refuses
/// to replace a file that is not a scenario, unless that is `forced`.
pub(crate) fn write_scenario(
    path: &Path,
    scenario: &ParsedScenario,
    request: &PlaceholderRequest,
    forced: bool,
) -> io::Result<Vec<String>> {
    check_replaceable(path, forced)?;
    let replaced = placeholders::apply(scenario, request);
    write_for(Readers::of(scenario), path, &replaced.yaml)?;
    Ok(replaced.names)
}

/// Refuses a path that holds something other than a scenario, unless that is `forced`.
pub(crate) fn check_replaceable(path: &Path, forced: bool) -> io::Result<()> {
    if !forced && is_non_scenario_file(path) {
        let why = "the file exists and is not a scenario; --force replaces it";
        let error = io::Error::new(ErrorKind::AlreadyExists, why);
        return Err(explained(path, &error));
    }
    Ok(())
}

/// Whether a path holds a file with something other than a scenario.
fn is_non_scenario_file(path: &Path) -> bool {
    let is_file = std::fs::metadata(path).is_ok_and(|metadata| metadata.is_file());
    if !is_file {
        return false;
    }
    match std::fs::read(path).and_then(|bytes| text_of(&bytes)) {
        Ok(text) => !text.trim().is_empty() && ParsedScenario::parse(&text).is_err(),
        Err(_) => true,
    }
}

/// Writes a file, for its owner alone if it shows a credential. An existing file keeps its content
/// if the write fails.
pub(crate) fn write(path: &Path, text: &str) -> io::Result<()> {
    write_for(Readers::only_owner_if(shows_credentials(text)), path, text)
}

/// Writes a file that only these readers may read.
pub(crate) fn write_for(readers: Readers, path: &Path, text: &str) -> io::Result<()> {
    claims::check_write(path)?;
    replace(path, text.as_bytes(), readers).map_err(|error| explained(path, &error))
}

/// Writes a script that those who can read it can run.
pub(crate) fn write_script(readers: Readers, path: &Path, text: &str) -> io::Result<()> {
    write_for(readers, path, text)?;
    #[cfg(unix)]
    if path.is_file() && !claims::is_stream(path) {
        let mode = std::fs::metadata(path)?.permissions().mode();
        // Each permission to execute is two bits below the permission to read.
        let executable = (mode & 0o444) >> 2;
        std::fs::set_permissions(path, Permissions::from_mode(mode | executable))?;
    }
    Ok(())
}

/// Writes a file and makes its folders, unless something has that name, even a broken link.
/// Returns whether it has written the file.
pub(crate) fn write_new(path: &Path, bytes: &[u8]) -> io::Result<bool> {
    if path.symlink_metadata().is_ok() {
        return Ok(false);
    }

    let folder = folder_of(path);
    writable::check(folder, WriteMode::Folder)?;
    std::fs::create_dir_all(folder).map_err(|error| explained(folder, &error))?;

    let written = temporary_file_in(folder, Readers::Usual).and_then(|mut temporary| {
        temporary.write_all(bytes)?;
        // Another program may have made the file meanwhile.
        temporary.persist_noclobber(path).map_err(|it| it.error)
    });
    match written {
        Ok(_) => Ok(true),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(false),
        Err(error) => Err(explained(path, &error)),
    }
}

/// The folder that a file is in.
pub(crate) fn folder_of(path: &Path) -> &Path {
    match path.parent() {
        Some(folder) if folder != Path::new("") => folder,
        _ => Path::new("."),
    }
}

/// Writes a file as a whole or not at all, by renaming a temporary file. Where that is impossible,
/// the file is overwritten in place. The error lacks the path.
pub(crate) fn replace(path: &Path, bytes: &[u8], readers: Readers) -> io::Result<()> {
    let existing = std::fs::metadata(path).ok();
    // Devices such as /dev/stdout, and pipes, are written to directly.
    if existing
        .as_ref()
        .is_some_and(|existing| !existing.is_file())
    {
        return std::fs::write(path, bytes);
    }

    let path = follow_links(path);
    let mut temporary = match temporary_file_in(folder_of(&path), readers) {
        Ok(temporary) => temporary,
        // The file may be writable where its folder is not.
        Err(error) if error.kind() == ErrorKind::PermissionDenied && existing.is_some() => {
            return overwrite_in_place(&path, bytes, readers);
        }
        Err(error) => return Err(error),
    };

    temporary.write_all(bytes)?;
    if let Some(existing) = existing {
        // Renaming would replace a read-only file too.
        if existing.permissions().readonly() {
            return Err(ErrorKind::PermissionDenied.into());
        }
        temporary
            .as_file()
            .set_permissions(readers.restrict(existing.permissions()))?;
    }
    temporary.as_file().sync_all()?;

    match temporary.persist(&path) {
        Ok(_) => Ok(()),
        // A file that is mounted on its own, as into a container, cannot be replaced.
        Err(error) if error.error.kind() == ErrorKind::ResourceBusy => {
            overwrite_in_place(&path, bytes, readers)
        }
        Err(error) => Err(error.error),
    }
}

fn temporary_file_in(folder: &Path, readers: Readers) -> io::Result<tempfile::NamedTempFile> {
    let mut builder = tempfile::Builder::new();
    builder.prefix(".swarmlab-");
    #[cfg(unix)]
    builder.permissions(readers.restrict(Permissions::from_mode(0o666)));
    #[cfg(not(unix))]
    let _ = readers;
    builder.tempfile_in(folder)
}

/// Writes into an existing file, once its permissions allow only these readers.
fn overwrite_in_place(path: &Path, bytes: &[u8], readers: Readers) -> io::Result<()> {
    let permissions = std::fs::metadata(path)?.permissions();
    let restricted = readers.restrict(permissions.clone());
    if restricted != permissions {
        std::fs::set_permissions(path, restricted)?;
    }
    std::fs::write(path, bytes)
}

/// The path of a file that is kept between sessions.
pub(crate) fn state_path(name: &str) -> Option<PathBuf> {
    let state_home = match std::env::var_os("XDG_STATE_HOME") {
        Some(path) if !path.is_empty() => PathBuf::from(path),
        _ => std::env::home_dir()?.join(".local").join("state"),
    };
    Some(state_home.join("swarmlab").join(name))
}

/// At most this many symbolic links are followed, as in Linux.
const LINKS_MAX: usize = 40;

/// The file that a path leads to through symbolic links, whether or not it exists.
pub(crate) fn follow_links(path: &Path) -> PathBuf {
    if let Ok(path) = path.canonicalize() {
        return path;
    }

    let mut path = path.to_owned();
    for _ in 0..LINKS_MAX {
        let Ok(next) = std::fs::read_link(&path) else {
            break;
        };
        path = match path.parent() {
            Some(folder) => folder.join(next),
            None => next,
        };
    }
    path
}

/// Adds the path to an I/O error, and removes the system's error number.
pub(crate) fn explained(path: &Path, error: &io::Error) -> io::Error {
    let text = error.to_string();
    let text = text.split(" (os error").next().unwrap_or_default();
    let tip = match path.to_str().filter(|name| examples::find(name).is_some()) {
        Some(name) => format!("; `swarmlab example {name}` prints a scenario of this name"),
        None => String::new(),
    };
    io::Error::new(error.kind(), format!("{}: {text}{tip}", path.display()))
}
