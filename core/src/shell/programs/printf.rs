//! `echo`, `printf` and `date`.

use std::fmt::Write as _;
use std::ops::ControlFlow;

use super::Io;
use crate::base::budget::Expense;
use crate::base::time::{SECOND, SimTime};

/// The maximum width of a field of `printf`.
const WIDTH_MAX: usize = 1_000;

pub(super) fn echo(io: &mut Io<'_>) -> u8 {
    let mut ends_line = true;
    let mut reads_escapes = false;
    let mut option_count = 0;
    for argument in io.arguments {
        let letters = argument.strip_prefix('-').unwrap_or_default();
        if letters.is_empty() || !letters.chars().all(|letter| "neE".contains(letter)) {
            break;
        }
        ends_line &= !letters.contains('n');
        reads_escapes = letters.contains('e') || (reads_escapes && !letters.contains('E'));
        option_count += 1;
    }

    let text = io.arguments[option_count..].join(" ");
    if !reads_escapes {
        io.out = text;
    } else if push_unescaped(&text, &mut io.out).is_break() {
        return 0;
    }

    if ends_line {
        io.out.push('\n');
    }
    0
}

/// Appends a text with escapes such as `\n` expanded. Breaks at `\c`, which ends the output.
fn push_unescaped(text: &str, out: &mut String) -> ControlFlow<()> {
    let mut letters = text.chars();
    while let Some(letter) = letters.next() {
        if letter != '\\' {
            out.push(letter);
            continue;
        }

        if let Some((code, after)) = numeric_escape(letters.as_str()) {
            out.extend(char::from_u32(code));
            letters = after.chars();
            continue;
        }

        match letters.next() {
            Some('n') => out.push('\n'),
            Some('t') => out.push('\t'),
            Some('r') => out.push('\r'),
            Some('a') => out.push('\u{7}'),
            Some('b') => out.push('\u{8}'),
            Some('e') => out.push('\u{1b}'),
            Some('c') => return ControlFlow::Break(()),
            Some('\\') | None => out.push('\\'),
            Some(other) => out.extend(['\\', other]),
        }
    }
    ControlFlow::Continue(())
}

/// Reads `xHH`, `0NNN` or `NNN` after a backslash. Returns the code, and the text after it.
fn numeric_escape(text: &str) -> Option<(u32, &str)> {
    let (digits, radix, length_max) = match text.chars().next()? {
        'x' => (&text[1..], 16, 2),
        '0' => (text, 8, 4),
        '1'..='7' => (text, 8, 3),
        _ => return None,
    };

    let length = digits
        .chars()
        .take(length_max)
        .take_while(|digit| digit.is_digit(radix))
        .count();
    let code = u32::from_str_radix(&digits[..length], radix).ok()?;
    Some((code, &digits[length..]))
}

pub(super) fn printf(io: &mut Io<'_>) -> u8 {
    let Some((format, arguments)) = io.arguments.split_first() else {
        return io.fail_unsupported("usage: printf FORMAT [ARG...]");
    };
    let mut run = PrintfRun {
        io,
        arguments: arguments.iter(),
        exit_code: 0,
    };

    // The format is reused as long as it consumes arguments.
    loop {
        let unused_before = run.arguments.len();
        let has_ended = run.print_format(format).is_break();
        let unused = run.arguments.len();
        if has_ended || unused == 0 || unused == unused_before {
            return run.exit_code;
        }
    }
}

/// A call of `printf`. Its methods break where the output ends early.
struct PrintfRun<'r, 'p> {
    io: &'r mut Io<'p>,
    /// The arguments that no conversion has used yet.
    arguments: std::slice::Iter<'p, String>,
    exit_code: u8,
}

impl PrintfRun<'_, '_> {
    fn print_format(&mut self, format: &str) -> ControlFlow<()> {
        if !self.io.allowance.spend(Expense::work(format.len() as u64))
            || !self.io.has_room_for_output()
        {
            return ControlFlow::Break(());
        }

        let mut unread = format;
        while let Some((literal, after_percent)) = unread.split_once('%') {
            push_unescaped(literal, &mut self.io.out)?;
            if !self.io.has_room_for_output() {
                return ControlFlow::Break(());
            }

            let Some((conversion, after)) = PrintfConversion::parse(after_percent) else {
                self.exit_code = self.io.complain("`%` without a letter");
                return ControlFlow::Break(());
            };
            self.print_conversion(&conversion)?;
            unread = after;
        }
        push_unescaped(unread, &mut self.io.out)
    }

    /// Prints one conversion such as `%5d`. Breaks if `printf` must print nothing more.
    fn print_conversion(&mut self, conversion: &PrintfConversion<'_>) -> ControlFlow<()> {
        let letter = conversion.letter;
        if conversion.width > WIDTH_MAX {
            return self.fail_unsupported(format!("%{}{letter}: too wide", conversion.modifiers));
        }

        let text = match letter {
            '%' => "%".to_owned(),
            'd' | 'i' | 'u' => self.next_number().to_string(),
            'x' => format!("{:x}", self.next_number()),
            'X' => format!("{:X}", self.next_number()),
            'o' => format!("{:o}", self.next_number()),
            'c' => self.next_text().chars().take(1).collect(),
            's' => {
                let length_max = conversion.precision.unwrap_or(usize::MAX);
                self.next_text().chars().take(length_max).collect()
            }
            'b' => {
                let mut text = String::new();
                if push_unescaped(self.next_text(), &mut text).is_break() {
                    // `\c` in the argument ends all output, even the padding.
                    self.io.out += &text;
                    return ControlFlow::Break(());
                }
                text
            }
            _ => return self.fail_unsupported(format!("%{letter} is not simulated")),
        };

        conversion.push_padded(&text, &mut self.io.out);
        ControlFlow::Continue(())
    }

    fn next_text(&mut self) -> &str {
        self.arguments.next().map_or("", String::as_str)
    }

    /// Takes the next argument as a number. An invalid one is reported, and counts as 0.
    fn next_number(&mut self) -> i64 {
        let text = self.arguments.next().map_or("0", |text| text.trim());

        // After a quote, a character stands for its code.
        if let Some(quoted) = text.strip_prefix(['"', '\''])
            && let Some(letter) = quoted.chars().next()
        {
            return i64::from(u32::from(letter));
        }

        let number = match text.strip_prefix("0x") {
            Some(hex) => i64::from_str_radix(hex, 16),
            None => text.parse(),
        };
        number.unwrap_or_else(|_| {
            let _ = writeln!(self.io.error, "printf: {text}: invalid number");
            self.exit_code = 1;
            0
        })
    }

    fn fail_unsupported(&mut self, why: String) -> ControlFlow<()> {
        self.exit_code = self.io.fail_unsupported(why);
        ControlFlow::Break(())
    }
}

/// A conversion such as `%-8.3s`.
struct PrintfConversion<'f> {
    /// The text between the `%` and the letter.
    modifiers: &'f str,
    letter: char,
    width: usize,
    precision: Option<usize>,
    aligns_left: bool,
    pads_with_zeros: bool,
}

impl<'f> PrintfConversion<'f> {
    /// Reads what follows a `%`. Returns the conversion, and the text after it.
    fn parse(text: &'f str) -> Option<(Self, &'f str)> {
        let (letter_at, letter) = text
            .char_indices()
            .find(|&(_, letter)| !"-+ 0#.123456789".contains(letter))?;
        let modifiers = &text[..letter_at];

        let (flags_and_width, precision) = match modifiers.split_once('.') {
            Some((before, digits)) => (before, Some(digits.parse().unwrap_or(0))),
            None => (modifiers, None),
        };
        let width_digits = flags_and_width.trim_start_matches(['-', '+', ' ', '0', '#']);
        let has_zero_flag = flags_and_width
            .trim_start_matches(['+', ' ', '-'])
            .starts_with('0');
        let is_number = matches!(letter, 'd' | 'i' | 'u' | 'x' | 'X' | 'o');

        let conversion = Self {
            modifiers,
            letter,
            width: width_digits.parse().unwrap_or(0),
            precision,
            aligns_left: flags_and_width.contains('-'),
            pads_with_zeros: has_zero_flag && is_number,
        };
        Some((conversion, &text[letter_at + letter.len_utf8()..]))
    }

    fn push_padded(&self, text: &str, out: &mut String) {
        let width = self.width;
        let _ = if self.aligns_left {
            write!(out, "{text:<width$}")
        } else if !self.pads_with_zeros {
            write!(out, "{text:>width$}")
        } else if let Some(digits) = text.strip_prefix('-') {
            let digits_width = width.saturating_sub(1);
            write!(out, "-{digits:0>digits_width$}")
        } else {
            write!(out, "{text:0>width$}")
        };
    }
}

/// Prints the simulated time in UTC, in the default format or that of a `+FORMAT` operand.
pub(super) fn date(io: &mut Io<'_>) -> u8 {
    let now = SimTime(io.now_ns);
    let fields = DateFields {
        rfc1123: now.to_rfc1123(),
        rfc3339: now.to_rfc3339_seconds(),
    };

    let Some(operand) = io.arguments.first() else {
        let _ = writeln!(io.out, "{}", fields.default_format());
        return 0;
    };
    let Some(format) = operand.strip_prefix('+') else {
        return io.fail_unsupported("setting the time is not simulated");
    };

    let mut letters = format.chars();
    while let Some(letter) = letters.next() {
        if letter != '%' {
            io.out.push(letter);
            continue;
        }

        match letters.next() {
            Some('%') => io.out.push('%'),
            Some('s') => {
                let _ = write!(io.out, "{}", now.to_unix_s());
            }
            Some('N') => {
                let _ = write!(io.out, "{:09}", io.now_ns % SECOND);
            }
            Some(letter) => match fields.get(letter) {
                Some(field) => io.out += field,
                None => return io.fail_unsupported(format!("%{letter} is not simulated")),
            },
            None => return io.fail_unsupported("% is not simulated"),
        }
    }

    io.out.push('\n');
    0
}

/// A time in two formats of fixed width, from which `date` cuts its fields.
struct DateFields {
    /// `Thu, 01 Jan 2026 00:00:00 UTC`
    rfc1123: String,
    /// `2026-01-01T00:00:00Z`
    rfc3339: String,
}

impl DateFields {
    /// The field that a letter stands for after `%`.
    fn get(&self, letter: char) -> Option<&str> {
        match letter {
            'Y' => self.rfc3339.get(0..4),
            'm' => self.rfc3339.get(5..7),
            'd' => self.rfc3339.get(8..10),
            'H' => self.rfc3339.get(11..13),
            'M' => self.rfc3339.get(14..16),
            'S' => self.rfc3339.get(17..19),
            'T' => self.rfc3339.get(11..19),
            'R' => self.rfc3339.get(11..16),
            'F' => self.rfc3339.get(0..10),
            'a' => self.rfc1123.get(0..3),
            'b' => self.rfc1123.get(8..11),
            'Z' => Some("UTC"),
            _ => None,
        }
    }

    /// `Thu Jan  1 00:00:00 UTC 2026`
    fn default_format(&self) -> String {
        let field = |letter| self.get(letter).unwrap_or_default();
        let weekday = field('a');
        let month = field('b');
        let day = field('d').trim_start_matches('0');
        let clock = field('T');
        let year = field('Y');
        format!("{weekday} {month} {day:>2} {clock} UTC {year}")
    }
}
