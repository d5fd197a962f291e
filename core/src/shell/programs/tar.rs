//! `tar`, as far as backups need it.
//!
//! An archive is a text that only this program reads: after a first line, each entry has a line
//! with the lengths of its name and its content, and then both. Left out: the real format,
//! compression, and patterns.

use std::fmt::Write as _;

use super::{Io, OptionTable, ParsedOptions};
use crate::shell::{absolute, below};

pub(super) const OPTIONS: &str = "-c|--create -x|--extract -t|--list -v|--verbose -f|--file= -C|--directory= \
                                  --strip-components= ~-z|--gzip ~-j ~-J ~-p";
const FIRST_LINE: &str = "simulated tar archive\n";
const FATAL: u8 = 2;

pub(super) fn tar(io: &mut Io<'_>) -> u8 {
    // The first word needs no dash. The values of its letters follow it in their order.
    let mut operands = io.arguments.iter().cloned();
    let mut words = Vec::new();
    if !["-c", "-x", "-t"].iter().any(|it| io.options.has(it)) {
        for letter in operands.next().unwrap_or_default().chars() {
            words.push(format!("-{letter}"));
            words.extend(operands.by_ref().take(usize::from("fC".contains(letter))));
        }
    }
    for (name, value) in io.options.all().filter(|it| it.0 != "--") {
        words.extend(
            [name, value]
                .into_iter()
                .filter(|it| !it.is_empty())
                .map(str::to_owned),
        );
    }
    words.extend(["--".to_owned()].into_iter().chain(operands));
    let options = match OptionTable(OPTIONS).read(&words) {
        Ok(options) if options.values("-C").len() > 1 => {
            return io.refuse("a second -C is not simulated");
        }
        Ok(options) => options,
        Err(error) => return io.refuse(error.text()),
    };
    let directory = io.path(options.value("-C").unwrap_or("."));
    if !io.files.is_directory(&directory) {
        return fail(io, &directory, "Cannot open: No such file or directory");
    }
    match ["-c", "-x", "-t"].map(|it| options.has(it)) {
        [true, false, false] => pack(io, &options, &directory),
        [false, extracts, lists] if extracts != lists => unpack(io, &options, &directory),
        _ => io.reject("exactly one of -c, -x and -t is needed"),
    }
}

fn fail(io: &mut Io<'_>, name: &str, why: &str) -> u8 {
    io.complain(format!("{name}: {why}"));
    FATAL
}

fn pack(io: &mut Io<'_>, options: &ParsedOptions, directory: &str) -> u8 {
    if options.operands.is_empty() {
        return io.reject("Cowardly refusing to create an empty archive");
    }
    if options.operands.iter().any(|it| it.starts_with('/')) {
        io.complain("Removing leading `/' from member names");
    }
    let (mut archive, mut listing, mut code) = (FIRST_LINE.to_owned(), String::new(), 0);
    for operand in &options.operands {
        let tree = io.files.tree(&io.path(&absolute(directory, operand)));
        if tree.is_empty() {
            code = fail(io, operand, "Cannot stat: No such file or directory");
        }
        for (rest, content) in tree {
            let name = format!("{}{rest}", operand.trim_end_matches('/'));
            if options.has("-v") {
                let _ = writeln!(listing, "{name}");
            }
            let name = name.trim_start_matches("../").trim_start_matches('/');
            let _ = write!(archive, "{} {}\n{name}{content}", name.len(), content.len());
            if !io.allowance.fits(archive.len()) {
                return FATAL;
            }
        }
        if !io.pay_for_files() {
            return FATAL;
        }
    }
    if let Some(name) = options.value("-f").filter(|it| *it != "-") {
        if !io.files.is_directory(&io.path(&format!("{name}/.."))) {
            return fail(io, name, "Cannot open: No such file or directory");
        }
        if io.files.is_directory(&io.path(name)) {
            return fail(io, name, "Cannot open: Is a directory");
        }
        io.write_file(&io.path(name), archive);
        io.out += &listing;
    } else {
        io.out += &archive;
        io.error += &listing;
    }
    code
}

/// The names and contents in an archive.
fn entries(archive: &str) -> Option<Vec<(&str, &str)>> {
    let (mut rest, mut entries) = (archive.strip_prefix(FIRST_LINE)?, Vec::new());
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

fn unpack(io: &mut Io<'_>, options: &ParsedOptions, directory: &str) -> u8 {
    let Ok(stripped) = options
        .value("--strip-components")
        .map_or(Ok(0), str::parse::<usize>)
    else {
        return io.reject("Invalid number of elements");
    };
    let Some(archive) = io.read_file(options.value("-f").unwrap_or("-")) else {
        return FATAL;
    };
    let Some(entries) = entries(&archive) else {
        return io.refuse("an archive that this tar has not made is not simulated");
    };
    if !io
        .allowance
        .spend_product(entries.len(), options.operands.len())
    {
        return FATAL;
    }
    let is_in = |name: &str, operand: &String| below(name, operand.trim_end_matches('/')).is_some();
    for &(name, content) in &entries {
        if !options.operands.is_empty() && !options.operands.iter().any(|it| is_in(name, it)) {
            continue;
        }
        if options.has("-v") || options.has("-t") {
            let _ = writeln!(io.out, "{name}");
        }
        let rest = name.splitn(stripped.saturating_add(1), '/').nth(stripped);
        if let Some(rest) = rest.filter(|_| options.has("-x")) {
            let path = io.path(&format!("{directory}/{rest}"));
            let end = if name.ends_with('/') { "/" } else { "" };
            if path != directory {
                io.write_file(&(path + end), content);
            }
        }
    }
    let mut operands = options.operands.iter();
    let missing = operands.find(|operand| !entries.iter().any(|it| is_in(it.0, operand)));
    missing.map_or(0, |name| fail(io, name, "Not found in archive"))
}
