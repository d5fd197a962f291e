//! `tar`, as far as backups need it.
//!
//! An archive is a text that only this program reads: after a first line, each entry has a line
//! with the lengths of its name and its content, and then both. Left out: the real format,
//! compression, and patterns.

use std::fmt::Write as _;

use super::{Io, OptionTable, ParsedOptions};
use crate::shell::{absolute, below};

pub(super) const OPTIONS: &str = "-c|--create -x|--extract -t|--list -v|--verbose -f|--file= \
    -C|--directory= --strip-components= ~-z|--gzip ~-j ~-J ~-p";
const FIRST_LINE: &str = "simulated tar archive\n";
const FATAL: u8 = 2;

pub(super) fn tar(io: &mut Io<'_>) -> u8 {
    let options = match OptionTable(OPTIONS).read(&with_dashes(io.options)) {
        Ok(options) if options.values("-C").len() > 1 => {
            return io.fail_unsupported("a second -C is not simulated");
        }
        Ok(options) => options,
        Err(error) => return io.fail_unsupported(error.text()),
    };

    let directory = io.path(options.value("-C").unwrap_or("."));
    if !io.files.is_directory(&directory) {
        return fail(io, &directory, "Cannot open: No such file or directory");
    }

    match ["-c", "-x", "-t"].map(|it| options.has(it)) {
        [true, false, false] => pack(io, &options, &directory),
        [false, extracts, lists] if extracts != lists => unpack(io, &options, &directory),
        _ => io.fail_usage("exactly one of -c, -x and -t is needed"),
    }
}

/// Rewrites the arguments so that each option has its dash.
fn with_dashes(options: &ParsedOptions) -> Vec<String> {
    let mut operands = options.operands.iter().cloned();
    let mut words = Vec::new();

    // The first word needs no dash. The values of its letters follow it in their order.
    let has_mode = ["-c", "-x", "-t"].iter().any(|it| options.has(it));
    if !has_mode {
        for letter in operands.next().unwrap_or_default().chars() {
            words.push(format!("-{letter}"));
            if matches!(letter, 'f' | 'C') {
                words.extend(operands.next());
            }
        }
    }

    for (name, value) in options.all().filter(|&(name, _)| name != "--") {
        words.push(name.to_owned());
        if !value.is_empty() {
            words.push(value.to_owned());
        }
    }

    words.push("--".to_owned());
    words.extend(operands);
    words
}

fn fail(io: &mut Io<'_>, name: &str, why: &str) -> u8 {
    io.complain(format!("{name}: {why}"));
    FATAL
}

/// `tar -c`: archives the operands, which are relative to `directory`. Returns the exit code.
fn pack(io: &mut Io<'_>, options: &ParsedOptions, directory: &str) -> u8 {
    if options.operands.is_empty() {
        return io.fail_usage("Cowardly refusing to create an empty archive");
    }
    if options.operands.iter().any(|it| it.starts_with('/')) {
        // This is only a warning.
        io.complain("Removing leading `/' from member names");
    }

    let mut archive = FIRST_LINE.to_owned();
    let mut listing = String::new();
    let mut code = 0;
    for operand in &options.operands {
        // The operand and all below it, each with the part of its path after the operand.
        let tree = io.files.tree(&io.path(&absolute(directory, operand)));
        if tree.is_empty() {
            code = fail(io, operand, "Cannot stat: No such file or directory");
        }

        for (subpath, content) in tree {
            let name = format!("{}{subpath}", operand.trim_end_matches('/'));
            if options.has("-v") {
                let _ = writeln!(listing, "{name}");
            }

            // An entry is a line with two lengths, followed by the name and the content.
            let name = name.trim_start_matches("../").trim_start_matches('/');
            let _ = write!(archive, "{} {}\n{name}{content}", name.len(), content.len());
            if !io.allowance.fits(archive.len()) {
                return FATAL;
            }
        }
        if !io.pay_for_file_table() {
            return FATAL;
        }
    }

    match write_archive(io, options, archive, &listing) {
        Ok(()) => code,
        Err(write_code) => write_code,
    }
}

/// Writes an archive to the file of `-f` or to standard output, and prints the listing of `-v`.
/// The error is the exit code, after the message has been printed.
fn write_archive(
    io: &mut Io<'_>,
    options: &ParsedOptions,
    archive: String,
    listing: &str,
) -> Result<(), u8> {
    let Some(name) = options.value("-f").filter(|it| *it != "-") else {
        // The archive takes up standard output, so the listing goes to standard error.
        io.out += &archive;
        io.error += listing;
        return Ok(());
    };

    if !io.files.is_directory(&io.path(&format!("{name}/.."))) {
        return Err(fail(io, name, "Cannot open: No such file or directory"));
    }
    if io.files.is_directory(&io.path(name)) {
        return Err(fail(io, name, "Cannot open: Is a directory"));
    }
    io.write_file(&io.path(name), archive);
    io.out += listing;
    Ok(())
}

/// The names and contents in an archive.
fn entries(archive: &str) -> Option<Vec<(&str, &str)>> {
    let mut rest = archive.strip_prefix(FIRST_LINE)?;
    let mut entries = Vec::new();
    while !rest.is_empty() {
        let (head, tail) = rest.split_once('\n')?;
        let (name_bytes, content_bytes) = head.split_once(' ')?;
        let (name, tail) = tail.split_at_checked(name_bytes.parse().ok()?)?;
        let (content, tail) = tail.split_at_checked(content_bytes.parse().ok()?)?;
        entries.push((name, content));
        rest = tail;
    }
    Some(entries)
}

/// Extracts (`-x`) or lists (`-t`) the entries that the operands name, or all of them. Returns the
/// exit code.
fn unpack(io: &mut Io<'_>, options: &ParsedOptions, directory: &str) -> u8 {
    let Ok(strip_count) = options
        .value("--strip-components")
        .map_or(Ok(0), str::parse::<usize>)
    else {
        return io.fail_usage("Invalid number of elements");
    };

    let Some(archive) = io.read_file(options.value("-f").unwrap_or("-")) else {
        // `read_file` has printed why.
        return FATAL;
    };
    let Some(entries) = entries(&archive) else {
        return io.fail_unsupported("an archive that this tar has not made is not simulated");
    };

    // Each entry is compared with each operand.
    if !io
        .allowance
        .spend_product(entries.len(), options.operands.len())
    {
        return FATAL;
    }

    for &(name, content) in &entries {
        let is_selected =
            options.operands.is_empty() || options.operands.iter().any(|it| is_named_by(name, it));
        if !is_selected {
            continue;
        }

        if options.has("-v") || options.has("-t") {
            let _ = writeln!(io.out, "{name}");
        }
        if options.has("-x") {
            extract(io, directory, name, strip_count, content);
        }
    }

    for operand in &options.operands {
        if !entries.iter().any(|&(name, _)| is_named_by(name, operand)) {
            return fail(io, operand, "Not found in archive");
        }
    }
    0
}

/// Whether an operand names an entry, or a directory above it.
fn is_named_by(entry_name: &str, operand: &str) -> bool {
    below(entry_name, operand.trim_end_matches('/')).is_some()
}

/// Writes an entry into `directory`, unless nothing is left of its name after stripping.
fn extract(io: &mut Io<'_>, directory: &str, name: &str, strip_count: usize, content: &str) {
    let Some(relative) = strip_components(name, strip_count) else {
        return;
    };
    let path = io.path(&format!("{directory}/{relative}"));
    if path == directory {
        return;
    }

    // A final slash marks a directory, and resolving the path has dropped it.
    let slash = if name.ends_with('/') { "/" } else { "" };
    io.write_file(&(path + slash), content);
}

/// A name without its first components. None if it has too few.
fn strip_components(name: &str, count: usize) -> Option<&str> {
    name.splitn(count.saturating_add(1), '/').nth(count)
}
