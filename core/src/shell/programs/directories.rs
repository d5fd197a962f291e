//! Programs for files and directories.

use std::fmt::Write as _;
use std::sync::Arc;

use super::Io;
use crate::shell::{PathChange, absolute};

/// The size of a directory, and the unit in which files take up space.
const BLOCK_BYTES: usize = 4096;
const KIB: usize = 1 << 10;
const MIB: usize = 1 << 20;

pub(super) fn pwd(io: &mut Io<'_>) -> u8 {
    let _ = writeln!(io.out, "{}", io.shell.directory);
    0
}

pub(super) fn cd(io: &mut Io<'_>) -> u8 {
    let home = io.shell.value("HOME").unwrap_or("/root").to_owned();
    let target = match io.arguments.first().map(String::as_str) {
        None => home,
        Some("-") => io.shell.value("OLDPWD").unwrap_or("/").to_owned(),
        Some(name) => name.to_owned(),
    };

    io.note_file_lookup(&format!("{}/", target.trim_end_matches('/')));
    let path = io.path(&target);
    if !io.files.is_directory(&path) {
        let is_file = io.files.read(&path).is_some();
        let why = if is_file {
            "Not a directory"
        } else {
            "No such file or directory"
        };
        return io.complain(format!("{target}: {why}"));
    }

    if io.arguments.first().is_some_and(|name| name == "-") {
        let _ = writeln!(io.out, "{path}");
    }
    let previous = Arc::clone(&io.shell.directory);
    io.shell.set("OLDPWD", previous);
    io.shell.set("PWD", path.as_str());
    io.shell.directory = path.into();
    0
}

/// A file or a directory that `ls` shows.
struct LsEntry {
    name: String,
    path: String,
}

/// Lists the files among the operands, and then the contents of each directory. Exits with 2 if an
/// operand does not exist.
pub(super) fn ls(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let mut names = options.operands.clone();
    if names.is_empty() {
        names.push(".".to_owned());
    }
    let shows_headings = names.len() > 1;

    let mut files = Vec::new();
    let mut directories = Vec::new();
    let mut code = 0;
    for name in names {
        let path = io.path(&name);
        if io.files.is_directory(&path) && !options.has("-d") {
            directories.push(LsEntry { name, path });
        } else if io.files.exists(&path) {
            files.push(LsEntry { name, path });
        } else {
            io.complain(format!("cannot access '{name}': No such file or directory"));
            code = 2;
        }
    }

    print_entries(io, &files);
    for (index, directory) in directories.iter().enumerate() {
        if !io.pay_for_file_table() {
            break;
        }
        if shows_headings {
            let is_first = index == 0 && files.is_empty();
            let gap = if is_first { "" } else { "\n" };
            let _ = writeln!(io.out, "{gap}{}:", directory.name);
        }
        print_directory(io, &directory.path);
    }

    if options.has("-l") && !io.out.is_empty() {
        io.error += "(modes, owners and dates are not simulated; these are the usual ones)\n";
    }
    code
}

fn print_directory(io: &mut Io<'_>, directory: &str) {
    let mut names = io.files.list(directory);
    if io.options.has("-a") {
        names.splice(..0, [".".to_owned(), "..".to_owned()]);
    } else if !io.options.has("-A") {
        names.retain(|name| !name.starts_with('.'));
    }
    let entries: Vec<LsEntry> = names
        .into_iter()
        .map(|name| LsEntry {
            path: absolute(directory, &name),
            name,
        })
        .collect();

    if io.options.has("-l") {
        let total_bytes: usize = entries
            .iter()
            .map(|entry| entry_bytes(io, entry).next_multiple_of(BLOCK_BYTES))
            .sum();
        let total = if io.options.has("-h") {
            size_with_unit(total_bytes)
        } else {
            (total_bytes / KIB).to_string()
        };
        let _ = writeln!(io.out, "total {total}");
    }
    print_entries(io, &entries);
}

fn print_entries(io: &mut Io<'_>, entries: &[LsEntry]) {
    let is_long = io.options.has("-l");
    let has_units = io.options.has("-h");
    let sizes: Vec<String> = entries
        .iter()
        .map(|entry| match entry_bytes(io, entry) {
            bytes if has_units => size_with_unit(bytes),
            bytes => bytes.to_string(),
        })
        .collect();
    let width = sizes.iter().map(String::len).max().unwrap_or(0);

    for (LsEntry { name, path }, size) in entries.iter().zip(sizes) {
        let is_directory = io.files.is_directory(path);
        if is_long {
            let mode = if is_directory {
                "drwxr-xr-x 2"
            } else if path.starts_with("/run/secrets/") {
                "-r--r--r-- 1"
            } else {
                "-rw-r--r-- 1"
            };
            let _ = write!(io.out, "{mode} root root {size:>width$} Jan  1 00:00 ");
        }

        let is_marked = io.options.has("-p") && is_directory && !name.ends_with('/');
        let _ = writeln!(io.out, "{name}{}", if is_marked { "/" } else { "" });
    }
}

fn entry_bytes(io: &Io<'_>, entry: &LsEntry) -> usize {
    io.files
        .read(&entry.path)
        .map_or(BLOCK_BYTES, |text| text.len())
}

/// A size as `ls -h` shows it: rounded up, with a decimal place below ten units.
fn size_with_unit(bytes: usize) -> String {
    if bytes < KIB {
        return bytes.to_string();
    }

    let (unit, letter) = if bytes < MIB { (KIB, 'K') } else { (MIB, 'M') };
    match (bytes * 10).div_ceil(unit) {
        tenths @ ..100 => format!("{}.{}{letter}", tenths / 10, tenths % 10),
        _ => format!("{}{letter}", bytes.div_ceil(unit)),
    }
}

pub(super) fn mkdir(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let mut code = 0;
    for name in &options.operands {
        if !io.pay_for_file_table() {
            break;
        }

        let path = io.path(name);
        let parent = io.path(&format!("{path}/.."));
        if io.files.exists(&path) {
            if !options.has("-p") || !io.files.is_directory(&path) {
                code = io.complain(format!("cannot create directory '{name}': File exists"));
            }
        } else if options.has("-p") || io.files.is_directory(&parent) {
            io.write_file(&format!("{path}/"), "");
        } else {
            let why = "No such file or directory";
            code = io.complain(format!("cannot create directory '{name}': {why}"));
        }
    }
    code
}

pub(super) fn rmdir(io: &mut Io<'_>) -> u8 {
    let mut code = 0;
    for name in io.arguments {
        if !io.pay_for_file_table() {
            break;
        }

        let path = io.path(name);
        if !io.files.is_directory(&path) {
            code = io.complain(format!("failed to remove '{name}': No such directory"));
        } else if !io.files.list(&path).is_empty() {
            code = io.complain(format!("failed to remove '{name}': Directory not empty"));
        } else {
            io.files.remove(&path);
        }
    }
    code
}

pub(super) fn rm(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let mut code = 0;
    for name in &options.operands {
        if !io.pay_for_file_table() {
            break;
        }

        let path = io.path(name);
        if !io.allow_or_report(PathChange::Removal, &path) {
            continue;
        }

        if io.files.is_directory(&path) && !options.has("-r") {
            code = io.complain(format!("cannot remove '{name}': Is a directory"));
        } else if io.files.exists(&path) {
            io.files.remove(&path);
        } else if !options.has("-f") {
            code = io.complain(format!("cannot remove '{name}': No such file or directory"));
        }
    }
    code
}

pub(super) fn touch(io: &mut Io<'_>) -> u8 {
    for name in io.arguments {
        if !io.pay_for_file_table() {
            break;
        }

        let path = io.path(name);
        if !io.files.exists(&path) {
            io.write_file(&path, "");
        }
    }
    0
}

pub(super) fn cp(io: &mut Io<'_>) -> u8 {
    transfer(io, TransferMode::Copy)
}

pub(super) fn mv(io: &mut Io<'_>) -> u8 {
    transfer(io, TransferMode::Move)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum TransferMode {
    Copy,
    Move,
}

/// The last operand of `cp` or `mv`.
struct TransferTarget<'n> {
    /// The operand as it was typed.
    name: &'n str,
    path: String,
    is_directory: bool,
}

impl TransferTarget<'_> {
    /// The absolute path that a source is copied to.
    fn destination(&self, source_name: &str, source_path: &str) -> String {
        // `DIRECTORY/.` stands for the contents of the directory.
        let is_contents = source_name == "." || source_name.ends_with("/.");
        if !self.is_directory || is_contents {
            return self.path.clone();
        }

        let base_name = source_path.rsplit('/').next().unwrap_or_default();
        format!("{}/{base_name}", self.path.trim_end_matches('/'))
    }
}

/// Runs `cp` or `mv`, and returns the exit code.
fn transfer(io: &mut Io<'_>, mode: TransferMode) -> u8 {
    let (sources, target_name) = match io.arguments {
        [sources @ .., target] if !sources.is_empty() => (sources, target),
        _ => return io.complain("missing file operand"),
    };

    let path = io.path(target_name);
    let target = TransferTarget {
        name: target_name,
        is_directory: io.files.is_directory(&path),
        path,
    };
    if sources.len() > 1 && !target.is_directory {
        return io.complain(format!("target '{target_name}' is not a directory"));
    }

    let mut code = 0;
    for name in sources {
        if !io.pay_for_file_table() {
            break;
        }
        if let Err(why) = transfer_source(io, name, &target, mode) {
            code = io.complain(why);
        }
    }
    code
}

/// Copies or moves one source. The error is a message to print. A change that is not simulated is
/// no error here: `io` reports it, and makes the program fail.
fn transfer_source(
    io: &mut Io<'_>,
    name: &str,
    target: &TransferTarget<'_>,
    mode: TransferMode,
) -> Result<(), String> {
    let moves = mode == TransferMode::Move;
    io.note_file_lookup(name);
    let source = io.path(name);
    if moves && !io.allow_or_report(PathChange::Removal, &source) {
        return Ok(());
    }

    let destination = target.destination(name, &source);
    if source == destination {
        return Err(format!("'{name}' and '{}' are the same file", target.name));
    }
    let is_recursive = moves || io.options.has("-r");
    copy(io, name, &source, &destination, is_recursive)?;

    // After a write that is not simulated, there may be no copy, so the source stays.
    if moves && !io.has_met_unsupported() {
        io.files.remove(&source);
    }
    Ok(())
}

/// Copies a file or a directory between absolute paths. `name` is the source as it was typed.
/// The error is a message about the source; `io` itself reports a write that is not simulated.
fn copy(
    io: &mut Io<'_>,
    name: &str,
    source: &str,
    destination: &str,
    is_recursive: bool,
) -> Result<(), String> {
    if let Some(content) = io.files.read(source).cloned() {
        io.write_file(destination, content);
        return Ok(());
    }

    if !io.files.is_directory(source) {
        return Err(format!("cannot stat '{name}': No such file or directory"));
    }
    if !is_recursive {
        return Err(format!("-r not specified; omitting directory '{name}'"));
    }
    let prefix = format!("{source}/");
    if destination.starts_with(&prefix) {
        return Err(format!("cannot copy a directory, '{name}', into itself"));
    }

    let paths: Vec<String> = io
        .files
        .names()
        .filter(|path| path.starts_with(&prefix))
        .map(str::to_owned)
        .collect();
    for path in paths {
        let content = io.files.read(&path).cloned().unwrap_or_default();
        io.write_file(&format!("{destination}/{}", &path[prefix.len()..]), content);
    }
    Ok(())
}

pub(super) fn basename(io: &mut Io<'_>) -> u8 {
    let Some(name) = io.arguments.first() else {
        return io.complain("missing operand");
    };

    let name = name.trim_end_matches('/');
    let base = name.rsplit('/').next().unwrap_or_default();
    let suffix = io.arguments.get(1).map_or("", String::as_str);
    let stem = match base.strip_suffix(suffix) {
        None | Some("") => base,
        Some(stem) => stem,
    };
    let _ = writeln!(io.out, "{}", if stem.is_empty() { "/" } else { stem });
    0
}

pub(super) fn dirname(io: &mut Io<'_>) -> u8 {
    let Some(name) = io.arguments.first() else {
        return io.complain("missing operand");
    };

    let directory = match name.trim_end_matches('/').rsplit_once('/') {
        Some(("", _)) => "/",
        Some((directory, _)) => directory,
        None if name.starts_with('/') => "/",
        None => ".",
    };
    let _ = writeln!(io.out, "{directory}");
    0
}

pub(super) fn chmod(io: &mut Io<'_>) -> u8 {
    // A mode such as `-x` has been read as the option `-r`. Any other is the first operand.
    let names = if io.options.has("-r") {
        io.arguments
    } else {
        io.arguments.get(1..).unwrap_or_default()
    };

    let mut code = 0;
    for name in names {
        if !io.files.exists(&io.path(name)) {
            code = io.complain(format!("{name}: No such file or directory"));
        }
    }
    code
}
