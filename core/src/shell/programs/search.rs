//! `grep`

use std::fmt::Write as _;

use super::regex::{Regex, RegexFlags};
use super::{Io, ParsedOptions};
use crate::base::budget::Allowance;

/// Exits with 0 if a line is selected, with 1 if none is, and with 2 if a file cannot be read.
pub(super) fn grep(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    if let Err(why) = check_counts(options) {
        return io.fail_unsupported(why);
    }

    let Some((patterns, names)) = patterns_and_files(options) else {
        return io.fail_unsupported("no pattern is given");
    };
    let regexes = match compile_patterns(options, &patterns, io.allowance) {
        Ok(regexes) => regexes,
        Err(why) => return io.fail_unsupported(why),
    };

    search_files(io, &regexes, names)
}

/// Searches the files of the operands, and prints the results. Returns the exit code of `grep`.
fn search_files(io: &mut Io<'_>, regexes: &[Regex], names: &[String]) -> u8 {
    let options = io.options;
    let names = if options.has("-r") {
        files_in(io, names)
    } else {
        names.to_vec()
    };
    let (texts, read_code) = io.read_files(&names);
    if options.has("-s") {
        // `-s` suppresses the messages about unreadable files, which are the only ones so far.
        io.error.clear();
    }

    let shows_names =
        !options.has("-h") && (options.has("-H") || options.has("-r") || names.len() > 1);
    let mut has_match = false;
    for (name, text) in &texts {
        let lines: Vec<&str> = text.lines().collect();
        let file = SearchedFile {
            name: if name == "-" {
                "(standard input)"
            } else {
                name
            },
            shows_name: shows_names,
            selected: select_lines(io, regexes, &lines),
            lines,
        };
        has_match |= !file.selected.is_empty();
        if !options.has("-q") {
            print_file(io, regexes, &file);
        }
    }

    // With `-q`, a match outweighs a file that cannot be read.
    let is_quiet_match = has_match && options.has("-q");
    if read_code != 0 && !is_quiet_match {
        return 2;
    }
    u8::from(!has_match)
}

/// Fails if an option that takes a number of lines has any other value.
fn check_counts(options: &ParsedOptions) -> Result<(), String> {
    for name in ["-m", "-A", "-B", "-C"] {
        if let Some(value) = options.value(name)
            && numeric_option(options, name).is_none()
        {
            return Err(format!("{name} {value} is not simulated"));
        }
    }
    Ok(())
}

struct SearchedFile<'t> {
    name: &'t str,
    shows_name: bool,
    lines: Vec<&'t str>,
    /// The indices of the selected lines, in order.
    selected: Vec<usize>,
}

impl SearchedFile<'_> {
    /// The `NAME:` before a count or a match, if names are shown.
    fn name_prefix(&self) -> String {
        if self.shows_name {
            format!("{}:", self.name)
        } else {
            String::new()
        }
    }
}

/// The indices of the lines that match, or with `-v` of the others.
fn select_lines(io: &Io<'_>, regexes: &[Regex], lines: &[&str]) -> Vec<usize> {
    let is_inverted = io.options.has("-v");
    let count_max = numeric_option(io.options, "-m").unwrap_or(usize::MAX);
    let is_match = |line: &str| {
        io.allowance.can_continue()
            && regexes
                .iter()
                .any(|regex| regex.is_match(line, io.allowance))
    };

    (0..lines.len())
        .filter(|&index| is_match(lines[index]) != is_inverted)
        .take(count_max)
        .collect()
}

/// Prints the result for a file: its name (`-l`), the number of selected lines (`-c`), the matches
/// in them (`-o`), or else the lines themselves.
fn print_file(io: &mut Io<'_>, regexes: &[Regex], file: &SearchedFile<'_>) {
    let options = io.options;
    if options.has("-l") {
        if !file.selected.is_empty() {
            let _ = writeln!(io.out, "{}", file.name);
        }
    } else if options.has("-c") {
        let _ = writeln!(io.out, "{}{}", file.name_prefix(), file.selected.len());
    } else if options.has("-o") {
        for &index in &file.selected {
            let mut prefix = file.name_prefix();
            if options.has("-n") {
                let _ = write!(prefix, "{}:", index + 1);
            }
            print_matches(
                &mut io.out,
                regexes,
                file.lines[index],
                &prefix,
                io.allowance,
            );
        }
    } else {
        print_lines(io, file);
    }
}

fn numeric_option(options: &ParsedOptions, name: &str) -> Option<usize> {
    options.value(name)?.parse().ok()
}

/// Returns the patterns and the names of the files. Without `-e`, the first operand has the
/// patterns, one on each line.
fn patterns_and_files(options: &ParsedOptions) -> Option<(Vec<&str>, &[String])> {
    let patterns = options.values("-e");
    if !patterns.is_empty() {
        return Some((patterns, options.operands.as_slice()));
    }

    let (first, names) = options.operands.split_first()?;
    Some((first.split('\n').collect(), names))
}

fn compile_patterns(
    options: &ParsedOptions,
    patterns: &[&str],
    allowance: &Allowance,
) -> Result<Vec<Regex>, String> {
    // The fixed strings of `-F` are escaped to extended expressions.
    let flags = RegexFlags {
        is_extended: options.has("-E") || options.has("-F"),
        ignores_case: options.has("-i"),
    };

    patterns
        .iter()
        .map(|pattern| Regex::parse(&regex_text(pattern, options, flags), flags, allowance))
        .collect()
}

/// The regular expression for a pattern: escaped with `-F`, and anchored to whole words with `-w`
/// or to whole lines with `-x`.
fn regex_text(pattern: &str, options: &ParsedOptions, flags: RegexFlags) -> String {
    let grouped = |text: &str| {
        if flags.is_extended {
            format!("({text})")
        } else {
            format!("\\({text}\\)")
        }
    };

    let mut text = if options.has("-F") {
        escape_regex(pattern)
    } else {
        pattern.to_owned()
    };
    if options.has("-w") {
        text = format!("\\b{}\\b", grouped(&text));
    }
    if options.has("-x") {
        text = format!("^{}$", grouped(&text));
    }
    text
}

/// The extended regular expression that matches a text literally.
fn escape_regex(text: &str) -> String {
    let mut pattern = String::new();
    for letter in text.chars() {
        if "\\.[]{}()*+?^$|".contains(letter) {
            pattern.push('\\');
        }
        pattern.push(letter);
    }
    pattern
}

/// `-o`: prints each match in a line on a line of its own.
fn print_matches(
    out: &mut String,
    regexes: &[Regex],
    line: &str,
    prefix: &str,
    allowance: &Allowance,
) {
    let mut from = 0;
    while from <= line.len()
        && allowance.fits(out.len())
        && let Some(captures) = regexes
            .iter()
            .find_map(|regex| regex.find(line, from, allowance))
        && let Some(Some((begin, end))) = captures.first().copied()
    {
        from = end;
        if begin < end {
            let _ = writeln!(out, "{prefix}{}", &line[begin..end]);
        } else {
            // After an empty match, the search continues at the next character.
            from += line[end..].chars().next().map_or(1, char::len_utf8);
        }
    }
}

/// Prints the selected lines with the context of `-A`, `-B` and `-C`.
fn print_lines(io: &mut Io<'_>, file: &SearchedFile<'_>) {
    let options = io.options;
    let around = numeric_option(options, "-C").unwrap_or(0);
    let before = numeric_option(options, "-B").unwrap_or(around);
    let after = numeric_option(options, "-A").unwrap_or(around);

    let mut printed_end = 0;
    for selected in &file.selected {
        // The contexts of neighbours may overlap, but each line is printed only once.
        let start = selected.saturating_sub(before).max(printed_end);
        let end = selected
            .saturating_add(after)
            .saturating_add(1)
            .min(file.lines.len());

        let has_gap = printed_end > 0 && start > printed_end;
        if has_gap && (before > 0 || after > 0) {
            io.out.push_str("--\n");
        }

        for index in start..end {
            if !io.has_room_for_output() {
                return;
            }
            print_line(io, file, index);
        }
        printed_end = end;
    }
}

fn print_line(io: &mut Io<'_>, file: &SearchedFile<'_>, index: usize) {
    let is_selected = file.selected.binary_search(&index).is_ok();
    let sign = if is_selected { ':' } else { '-' };

    if file.shows_name && !file.name.is_empty() {
        let _ = write!(io.out, "{}{sign}", file.name);
    }
    if io.options.has("-n") {
        let _ = write!(io.out, "{}{sign}", index + 1);
    }
    let _ = writeln!(io.out, "{}", file.lines[index]);
}

/// `-r`: replaces each directory among the names by the files below it. Without names, takes the
/// working directory. The list ends early if the budget is used up.
fn files_in(io: &Io<'_>, names: &[String]) -> Vec<String> {
    /// The assumed size of a name in the list.
    const NAME_BYTES: usize = 64;

    let here = [".".to_owned()];
    let names = if names.is_empty() { &here } else { names };
    let mut files = Vec::new();
    for name in names {
        if !io.pay_for_file_table() || !io.allowance.fits(files.len().saturating_mul(NAME_BYTES)) {
            break;
        }

        let path = io.path(name);
        if !io.files.is_directory(&path) {
            files.push(name.clone());
            continue;
        }

        // The table of files is flat, and has directories as paths with a final slash.
        let inside = format!("{}/", path.trim_end_matches('/'));
        let relative_paths = io
            .files
            .names()
            .filter(|path| !path.ends_with('/'))
            .filter_map(|path| path.strip_prefix(&inside));
        files.extend(relative_paths.map(|relative| match name.as_str() {
            "." => relative.to_owned(),
            name => format!("{}/{relative}", name.trim_end_matches('/')),
        }));
    }
    files
}
