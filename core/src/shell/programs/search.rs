//! `grep`

use std::fmt::Write as _;

use super::regex::Regex;
use super::{Io, ParsedOptions};
use crate::base::budget::Allowance;

pub(super) fn grep(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    for name in ["-m", "-A", "-B", "-C"] {
        if let Some(value) = options
            .value(name)
            .filter(|_| number(options, name).is_none())
        {
            return io.refuse(format!("{name} {value} is not simulated"));
        }
    }
    let mut names = options.operands.clone();
    let regexes = match patterns(options, &mut names, io.allowance) {
        Ok(regexes) => regexes,
        Err(why) => return io.refuse(why),
    };
    if options.has("-r") {
        names = files_in(io, &names);
    }
    let (texts, missing) = io.read_files(&names);
    if options.has("-s") {
        io.error.clear();
    }
    let names_files =
        !options.has("-h") && (options.has("-H") || options.has("-r") || names.len() > 1);
    let most = number(options, "-m").unwrap_or(usize::MAX);
    let mut has_found = false;
    for (name, text) in &texts {
        let name = if name == "-" {
            "(standard input)"
        } else {
            name
        };
        let lines: Vec<&str> = text.lines().collect();
        let allowance = io.allowance;
        let is_match = |line: &str| {
            allowance.lasts() && regexes.iter().any(|regex| regex.is_match(line, allowance))
        };
        let chosen = (0..lines.len()).filter(|at| is_match(lines[*at]) != options.has("-v"));
        let chosen: Vec<usize> = chosen.take(most).collect();
        has_found |= !chosen.is_empty();
        let start = if names_files { name } else { "" };
        if options.has("-q") {
            continue;
        }
        if options.has("-l") {
            if !chosen.is_empty() {
                let _ = writeln!(io.out, "{name}");
            }
        } else if options.has("-c") {
            let gap = if names_files { ":" } else { "" };
            let _ = writeln!(io.out, "{start}{gap}{}", chosen.len());
        } else if options.has("-o") {
            for at in chosen {
                let mut start = format!("{start}{}", if names_files { ":" } else { "" });
                if options.has("-n") {
                    let _ = write!(start, "{}:", at + 1);
                }
                print_matches(&mut io.out, &regexes, lines[at], &start, allowance);
            }
        } else {
            print_lines(&mut io.out, options, &lines, &chosen, start, allowance);
        }
    }
    match (has_found, missing) {
        (true, _) if missing == 0 || options.has("-q") => 0,
        (_, 1) => 2,
        _ => 1,
    }
}

fn number(options: &ParsedOptions, name: &str) -> Option<usize> {
    options.value(name)?.parse().ok()
}

/// Compiles the patterns according to the options. Without `-e`, the first operand is the pattern.
fn patterns(
    options: &ParsedOptions,
    operands: &mut Vec<String>,
    allowance: &Allowance,
) -> Result<Vec<Regex>, String> {
    let mut patterns: Vec<String> = options
        .values("-e")
        .into_iter()
        .map(str::to_owned)
        .collect();
    if patterns.is_empty() {
        if operands.is_empty() {
            return Err("no pattern is given".to_owned());
        }
        let pattern = operands.remove(0);
        patterns = pattern.split('\n').map(str::to_owned).collect();
    }
    let is_extended = options.has("-E") || options.has("-F");
    let (open, close) = if is_extended {
        ("(", ")")
    } else {
        ("\\(", "\\)")
    };
    let regexes = patterns.into_iter().map(|mut pattern| {
        if options.has("-F") {
            let letters = pattern.chars().flat_map(|letter| {
                let is_special = "\\.[]{}()*+?^$|".contains(letter);
                is_special.then_some('\\').into_iter().chain([letter])
            });
            pattern = letters.collect();
        }
        if options.has("-w") {
            pattern = format!("\\b{open}{pattern}{close}\\b");
        }
        if options.has("-x") {
            pattern = format!("^{open}{pattern}{close}$");
        }
        Regex::parse(&pattern, is_extended, options.has("-i"), allowance)
    });
    regexes.collect()
}

/// `-o`
fn print_matches(
    out: &mut String,
    regexes: &[Regex],
    line: &str,
    start: &str,
    allowance: &Allowance,
) {
    let mut from = 0;
    while from <= line.len()
        && allowance.fits(out.len())
        && let Some(found) = regexes
            .iter()
            .find_map(|regex| regex.find(line, from, allowance))
        && let Some(Some((begin, end))) = found.first().copied()
    {
        from = end;
        if begin < end {
            let _ = writeln!(out, "{start}{}", &line[begin..end]);
        } else {
            from += line[end..].chars().next().map_or(1, char::len_utf8);
        }
    }
}

/// The matching lines with the context of `-A`, `-B` and `-C`.
fn print_lines(
    out: &mut String,
    options: &ParsedOptions,
    lines: &[&str],
    chosen: &[usize],
    name: &str,
    allowance: &Allowance,
) {
    let around = number(options, "-C").unwrap_or(0);
    let before = number(options, "-B").unwrap_or(around);
    let after = number(options, "-A").unwrap_or(around);
    // The first line that has not been printed.
    let mut next = 0;
    for at in chosen {
        let first = at.saturating_sub(before).max(next);
        if before.max(after) > 0 && next > 0 && first > next {
            out.push_str("--\n");
        }
        next = at
            .saturating_add(after)
            .saturating_add(1)
            .min(lines.len())
            .max(next);
        for (index, line) in lines.iter().enumerate().take(next).skip(first) {
            if !allowance.fits(out.len()) {
                return;
            }
            let sign = if chosen.binary_search(&index).is_ok() {
                ':'
            } else {
                '-'
            };
            if !name.is_empty() {
                let _ = write!(out, "{name}{sign}");
            }
            if options.has("-n") {
                let _ = write!(out, "{}{sign}", index + 1);
            }
            let _ = writeln!(out, "{line}");
        }
    }
}

/// The files in directories, by name.
fn files_in(io: &Io<'_>, names: &[String]) -> Vec<String> {
    let here = [".".to_owned()];
    let names = if names.is_empty() { &here } else { names };
    let mut all = Vec::new();
    for name in names {
        if !io.pay_for_files() || !io.allowance.fits(all.len().saturating_mul(64)) {
            break;
        }
        let path = io.path(name);
        if !io.files.is_directory(&path) {
            all.push(name.clone());
            continue;
        }
        let inside = format!("{}/", path.trim_end_matches('/'));
        let own = io.files.names().filter(|own| !own.ends_with('/'));
        let own = own.filter_map(|own| own.strip_prefix(&inside));
        all.extend(own.map(|own| match name.as_str() {
            "." => own.to_owned(),
            name => format!("{}/{own}", name.trim_end_matches('/')),
        }));
    }
    all
}
