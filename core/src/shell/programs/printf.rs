//! `echo`, `printf` and `date`.

use std::fmt::Write as _;

use super::Io;
use crate::base::budget::Expense;
use crate::base::time::{SECOND, SimTime};

pub(super) fn echo(io: &mut Io<'_>) -> u8 {
    let (mut ends_line, mut reads_escapes, mut from) = (true, false, 0);
    for argument in io.arguments {
        let letters = argument.strip_prefix('-').unwrap_or_default();
        if letters.is_empty() || !letters.chars().all(|letter| "neE".contains(letter)) {
            break;
        }
        ends_line &= !letters.contains('n');
        reads_escapes = letters.contains('e') || (reads_escapes && !letters.contains('E'));
        from += 1;
    }
    let text = io.arguments[from..].join(" ");
    if reads_escapes {
        if !escaped(&text, &mut io.out) {
            return 0;
        }
    } else {
        io.out = text;
    }
    if ends_line {
        io.out.push('\n');
    }
    0
}

/// Expands escapes such as `\n`. `\c` ends the output.
fn escaped(text: &str, out: &mut String) -> bool {
    let mut letters = text.chars();
    while let Some(letter) = letters.next() {
        if letter != '\\' {
            out.push(letter);
            continue;
        }
        let rest = letters.as_str();
        let digits = |from: usize, radix: u32, count: usize| {
            let digits = rest[from..].chars().take(count);
            digits.take_while(|digit| digit.is_digit(radix)).count()
        };
        let (radix, from, length) = match rest.chars().next() {
            Some('x') => (16, 1, digits(1, 16, 2)),
            Some('0') => (8, 0, digits(0, 8, 4)),
            Some('1'..='7') => (8, 0, digits(0, 8, 3)),
            _ => (8, 0, 0),
        };
        if length > 0 {
            let code = u32::from_str_radix(&rest[from..from + length], radix);
            out.extend(code.ok().and_then(char::from_u32));
            letters = rest[from + length..].chars();
            continue;
        }
        match letters.next() {
            Some('n') => out.push('\n'),
            Some('t') => out.push('\t'),
            Some('r') => out.push('\r'),
            Some('a') => out.push('\u{7}'),
            Some('b') => out.push('\u{8}'),
            Some('e') => out.push('\u{1b}'),
            Some('c') => return false,
            Some('\\') | None => out.push('\\'),
            Some(other) => out.extend(['\\', other]),
        }
    }
    true
}

pub(super) fn printf(io: &mut Io<'_>) -> u8 {
    /// The maximum width of a field.
    const WIDTH_MAX: usize = 1_000;
    let Some((format, arguments)) = io.arguments.split_first() else {
        return io.refuse("usage: printf FORMAT [ARG...]");
    };
    let mut arguments = arguments.iter();
    let mut code = 0;
    loop {
        let before = arguments.len();
        let mut rest = format.as_str();
        if !io.allowance.spend(Expense::work(format.len() as u64)) || !io.goes_on() {
            return code;
        }
        while let Some(at) = rest.find('%') {
            if !escaped(&rest[..at], &mut io.out) || !io.goes_on() {
                return code;
            }
            rest = &rest[at + 1..];
            let end = rest.find(|letter: char| !"-+ 0#.123456789".contains(letter));
            let (flags, after) = rest.split_at(end.unwrap_or(rest.len()));
            let Some(kind) = after.chars().next() else {
                return io.complain("`%` without a letter");
            };
            rest = &after[kind.len_utf8()..];
            let (width, precision) = flags.split_once('.').unwrap_or((flags, ""));
            let size = |text: &str| text.trim_start_matches(['-', '+', ' ', '0', '#']).parse();
            let is_left = width.contains('-');
            let is_zero = width.trim_start_matches(['+', ' ', '-']).starts_with('0');
            let width = size(width).unwrap_or(0_usize);
            if width > WIDTH_MAX {
                return io.refuse(format!("%{flags}{kind}: too wide"));
            }
            let argument = match kind {
                '%' => None,
                _ => arguments.next().map(String::as_str),
            };
            let mut number = || {
                let text = argument.unwrap_or("0").trim();
                let quoted = text
                    .strip_prefix(['"', '\''])
                    .and_then(|it| it.chars().next());
                if let Some(letter) = quoted {
                    return i64::from(u32::from(letter));
                }
                let hex = text.strip_prefix("0x");
                let value = match hex {
                    Some(hex) => i64::from_str_radix(hex, 16).ok(),
                    None => text.parse().ok(),
                };
                value.unwrap_or_else(|| {
                    let _ = writeln!(io.error, "printf: {text}: invalid number");
                    code = 1;
                    0
                })
            };
            let text = match kind {
                '%' => "%".to_owned(),
                'd' | 'i' | 'u' => number().to_string(),
                'x' => format!("{:x}", number()),
                'X' => format!("{:X}", number()),
                'o' => format!("{:o}", number()),
                'c' => argument.unwrap_or_default().chars().take(1).collect(),
                's' => {
                    let text = argument.unwrap_or_default();
                    let count = precision.parse().unwrap_or(if flags.contains('.') {
                        0
                    } else {
                        usize::MAX
                    });
                    text.chars().take(count).collect()
                }
                'b' => {
                    let mut text = String::new();
                    if !escaped(argument.unwrap_or_default(), &mut text) {
                        io.out += &text;
                        return code;
                    }
                    text
                }
                other => return io.refuse(format!("%{other} is not simulated")),
            };
            let is_number = matches!(kind, 'd' | 'i' | 'u' | 'x' | 'X' | 'o');
            let _ = match (is_left, is_zero && is_number) {
                (true, _) => write!(io.out, "{text:<width$}"),
                (false, true) if text.starts_with('-') => {
                    write!(io.out, "-{:0>1$}", &text[1..], width.saturating_sub(1))
                }
                (false, true) => write!(io.out, "{text:0>width$}"),
                (false, false) => write!(io.out, "{text:>width$}"),
            };
        }
        // The format is reused as long as it consumes arguments.
        if !escaped(rest, &mut io.out) || arguments.len() == 0 || arguments.len() == before {
            return code;
        }
    }
}

pub(super) fn date(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let now = SimTime(io.now_ns);
    // `Thu, 01 Jan 2026 00:00:00 UTC` and `2026-01-01T00:00:00Z`
    let (long, short) = (now.to_rfc1123(), now.to_rfc3339_seconds());
    let name = |from: usize| long.get(from..from + 3).unwrap_or_default();
    let part = |from: usize, to: usize| short.get(from..to).unwrap_or_default();
    let Some(format) = options.operands.first() else {
        let (year, clock) = (part(0, 4), part(11, 19));
        let day = part(8, 10).trim_start_matches('0');
        let _ = writeln!(
            io.out,
            "{} {} {day:>2} {clock} UTC {year}",
            name(0),
            name(8)
        );
        return 0;
    };
    let Some(format) = format.strip_prefix('+') else {
        return io.refuse("setting the time is not simulated");
    };
    let mut letters = format.chars();
    while let Some(letter) = letters.next() {
        if letter != '%' {
            io.out.push(letter);
            continue;
        }
        let text = match letters.next() {
            Some('Y') => part(0, 4),
            Some('m') => part(5, 7),
            Some('d') => part(8, 10),
            Some('H') => part(11, 13),
            Some('M') => part(14, 16),
            Some('S') => part(17, 19),
            Some('T') => part(11, 19),
            Some('R') => part(11, 16),
            Some('F') => part(0, 10),
            Some('a') => name(0),
            Some('b') => name(8),
            Some('Z') => "UTC",
            Some('%') => "%",
            Some('s') => {
                let _ = write!(io.out, "{}", now.to_unix_s());
                ""
            }
            Some('N') => {
                let _ = write!(io.out, "{:09}", io.now_ns % SECOND);
                ""
            }
            other => {
                let other = other.map_or_else(String::new, String::from);
                return io.refuse(format!("%{other} is not simulated"));
            }
        };
        io.out += text;
    }
    io.out.push('\n');
    0
}
