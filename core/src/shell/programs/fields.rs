//! Programs for fields and characters: `cut`, `tr` and `awk`.

use std::fmt::Write as _;
use std::ops::RangeInclusive;

use super::regex::{Regex, RegexFlags};
use super::{Io, ParsedOptions};
use crate::base::budget::{Allowance, Expense};
use crate::shell::pattern::is_of_class;

/// The maximum number of characters in a range of `tr`, such as `a-z`.
const RANGE_LENGTH_MAX: u32 = 1_000;
/// The work of printing one item in `awk`.
const AWK_ITEM_WORK: u64 = 8;

/// Prints the fields (`-f`) or characters (`-c`) of each line that a list selects. A line without
/// the delimiter is printed whole, or with `-s` left out.
pub(super) fn cut(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let by_letter = options.has("-c");
    let list = options
        .value(if by_letter { "-c" } else { "-f" })
        .unwrap_or_default();
    let ranges: Option<Vec<_>> = list.split(',').map(parse_range).collect();
    let Some(ranges) = ranges else {
        return io.complain("give a list of fields (-f 1,3-5) or of characters (-c 1-8)");
    };
    let Ok(separator) = options.value("-d").unwrap_or("\t").parse::<char>() else {
        return io.complain("the delimiter must be a single character");
    };

    let (text, code) = io.read_joined(&options.operands);
    if !io.allowance.spend_product(text.len(), ranges.len()) {
        // The shell reports that the budget is used up.
        return code;
    }

    for line in text.lines() {
        if by_letter {
            io.out.extend(select(line.chars(), &ranges));
        } else if line.contains(separator) {
            let fields: Vec<&str> = select(line.split(separator), &ranges).collect();
            io.out += &fields.join(separator.to_string().as_str());
        } else if options.has("-s") {
            continue;
        } else {
            io.out += line;
        }
        io.out.push('\n');
    }
    code
}

/// The items whose numbers, counted from 1, are in any of the ranges.
fn select<T>(
    items: impl Iterator<Item = T>,
    ranges: &[RangeInclusive<usize>],
) -> impl Iterator<Item = T> {
    items
        .enumerate()
        .filter(|(index, _)| ranges.iter().any(|range| range.contains(&(index + 1))))
        .map(|(_, item)| item)
}

/// `3`, `2-4`, `2-` or `-4`.
fn parse_range(text: &str) -> Option<RangeInclusive<usize>> {
    let number = |text: &str| text.parse::<usize>().ok().filter(|number| *number > 0);
    match text.split_once('-') {
        None => number(text).map(|number| number..=number),
        Some(("", to)) => Some(1..=number(to)?),
        Some((from, "")) => Some(number(from)?..=usize::MAX),
        Some((from, to)) => Some(number(from)?..=number(to)?),
    }
}

pub(super) fn tr(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    if !io.allowance.fits(expanded_bytes_max(&options.operands)) {
        return 1;
    }

    let (from, to) = match options.operands.as_slice() {
        [from] if options.has("-d") || options.has("-s") => (expand_set(from), Vec::new()),
        [from, to] if !options.has("-d") => (expand_set(from), expand_set(to)),
        _ => return io.complain("give two sets of letters, or one with -d or -s"),
    };

    let text = io.read_input();
    // Each character is looked up in both sets. Even an empty input pays for making them.
    if !io
        .allowance
        .spend_product(text.len() + 8, from.len() + to.len())
    {
        return 1;
    }

    io.out = translate(&text, &from, &to, options);
    0
}

/// The most memory that the ranges and classes in the sets of `tr` take after expansion.
fn expanded_bytes_max(sets: &[String]) -> usize {
    let range_bytes_max = RANGE_LENGTH_MAX as usize * size_of::<char>();
    let range_count: usize = sets.iter().map(|set| set.matches(['-', '[']).count()).sum();
    range_count.saturating_mul(range_bytes_max)
}

/// Replaces the characters of one set by those at the same positions in another. `-c` selects the
/// characters outside of `from`, and `-d` deletes instead of replacing. `-s` then squeezes runs of
/// a character of the last set given, which is `from` if `to` is empty.
fn translate(text: &str, from: &[char], to: &[char], options: &ParsedOptions) -> String {
    let is_complement = options.has("-c");
    let deletes = options.has("-d");
    let squeezes = options.has("-s");
    let is_in_last_set = |letter: char| {
        if to.is_empty() {
            from.contains(&letter) != is_complement
        } else {
            to.contains(&letter)
        }
    };

    let mut out = String::new();
    for letter in text.chars() {
        let position = from.iter().position(|it| *it == letter);
        let is_selected = position.is_some() != is_complement;
        if is_selected && deletes {
            continue;
        }

        // The last character of `to` also serves all later positions, and the complement.
        let translated = if is_selected {
            let counterpart = position.and_then(|position| to.get(position));
            counterpart.or(to.last()).copied().unwrap_or(letter)
        } else {
            letter
        };

        let is_squeezed = squeezes && out.ends_with(translated) && is_in_last_set(translated);
        if !is_squeezed {
            out.push(translated);
        }
    }
    out
}

/// The characters of a set: `a-z`, `[:upper:]`, `\n` and literal characters.
fn expand_set(text: &str) -> Vec<char> {
    let mut letters = Vec::new();
    let mut unread = text;
    while let Some((first, after_first)) = split_letter(unread) {
        if let Some((name, after)) = unread.strip_prefix("[:").and_then(|it| it.split_once(":]")) {
            let candidates = (' '..='~').chain(['\t', '\n']);
            letters.extend(candidates.filter(|it| is_of_class(name, *it)));
            unread = after;
        } else if let Some((last, after)) = split_range_end(first, after_first) {
            letters.extend(first..=last);
            unread = after;
        } else {
            letters.push(first);
            unread = after_first;
        }
    }
    letters
}

/// Splits off the first character of a set, which may be an escape such as `\n`.
fn split_letter(text: &str) -> Option<(char, &str)> {
    let mut letters = text.chars();
    let letter = match letters.next()? {
        '\\' => match letters.next() {
            Some('n') => '\n',
            Some('t') => '\t',
            Some('r') => '\r',
            Some(escaped) => escaped,
            None => '\\',
        },
        plain => plain,
    };
    Some((letter, letters.as_str()))
}

/// Splits off the `-z` of a range that begins with `first`, unless it descends or is too long.
fn split_range_end(first: char, text: &str) -> Option<(char, &str)> {
    let mut letters = text.strip_prefix('-')?.chars();
    let last = letters.next()?;
    let distance = u32::from(last).checked_sub(u32::from(first))?;
    (distance < RANGE_LENGTH_MAX).then_some((last, letters.as_str()))
}

/// The pattern that selects lines in an awk program.
enum AwkPattern {
    All,
    /// A condition such as `NR>1`.
    LineNumber {
        operator: String,
        number: usize,
    },
    /// `/PATTERN/` or `!/PATTERN/`
    Matching {
        regex: Regex,
        is_negated: bool,
    },
}

impl AwkPattern {
    fn parse(text: &str, allowance: &Allowance) -> Option<Self> {
        if text.is_empty() {
            return Some(Self::All);
        }

        if let Some(condition) = text.strip_prefix("NR") {
            let digits_at = condition.find(|letter: char| letter.is_ascii_digit())?;
            let (operator, digits) = condition.split_at(digits_at);
            return Some(Self::LineNumber {
                operator: operator.trim().to_owned(),
                number: digits.parse().ok()?,
            });
        }

        let pattern = text
            .trim_start_matches('!')
            .strip_prefix('/')?
            .strip_suffix('/')?;
        let flags = RegexFlags {
            is_extended: true,
            ignores_case: false,
        };
        Some(Self::Matching {
            regex: Regex::parse(pattern, flags, allowance).ok()?,
            is_negated: text.starts_with('!'),
        })
    }

    fn selects(&self, line: &str, line_number: usize, allowance: &Allowance) -> bool {
        match self {
            Self::All => true,
            Self::LineNumber { operator, number } => match operator.as_str() {
                ">" => line_number > *number,
                ">=" => line_number >= *number,
                "<" => line_number < *number,
                "<=" => line_number <= *number,
                "!=" => line_number != *number,
                _ => line_number == *number,
            },
            Self::Matching { regex, is_negated } => regex.is_match(line, allowance) != *is_negated,
        }
    }
}

/// An item that awk's `print` prints.
enum AwkItem {
    /// `$0`
    Line,
    /// `$1`, `$2`, ...
    Field(usize),
    /// `$NF`
    LastField,
    /// `NR`
    LineNumber,
    Text(String),
}

impl AwkItem {
    /// Reads the item at the start of a text. Returns it, and the text after it.
    fn parse(text: &str) -> Option<(Self, &str)> {
        if let Some(quoted) = text.strip_prefix('"') {
            let (inside, after) = quoted.split_once('"')?;
            return Some((Self::Text(inside.replace("\\t", "\t")), after));
        }

        let after = text
            .strip_prefix('$')
            .unwrap_or(text)
            .trim_start_matches(|letter: char| letter.is_ascii_alphanumeric());
        let item = match &text[..text.len() - after.len()] {
            "$0" => Self::Line,
            "$NF" => Self::LastField,
            "NR" => Self::LineNumber,
            word => Self::Field(word.strip_prefix('$')?.parse().ok()?),
        };
        Some((item, after))
    }

    fn print(&self, line: &str, line_number: usize, fields: &[&str], out: &mut String) {
        match self {
            Self::Line => out.push_str(line),
            Self::Field(number) => {
                let field = number.checked_sub(1).and_then(|index| fields.get(index));
                out.push_str(field.copied().unwrap_or_default());
            }
            Self::LastField => out.push_str(fields.last().copied().unwrap_or_default()),
            Self::LineNumber => {
                let _ = write!(out, "{line_number}");
            }
            Self::Text(text) => out.push_str(text),
        }
    }
}

/// `awk '{print $1, $NF}'`. Only patterns that select lines and `print` are supported.
pub(super) fn awk(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let Some((program, files)) = options.operands.split_first() else {
        return io.fail_unsupported("give a program such as '{print $1}'");
    };
    let Some((pattern, items)) = parse_awk_program(program, io.allowance) else {
        let supported = "only '{print $1, $NF, \"text\"}' after NR>1 or /PATTERN/";
        return io.fail_unsupported(format!("{program} is not simulated, {supported}"));
    };

    let separator = options.value("-F").unwrap_or(" ").replace("\\t", "\t");
    if !is_literal_separator(&separator) {
        return io.fail_unsupported(format!("-F {separator} is not simulated"));
    }

    let (text, code) = io.read_joined(files);
    for (index, line) in text.lines().enumerate() {
        let line_number = index + 1;
        if !pattern.selects(line, line_number, io.allowance) {
            continue;
        }

        let fields: Vec<&str> = match separator.as_str() {
            // In awk, a single space stands for any run of blanks.
            " " => line.split_whitespace().collect(),
            separator => line.split(separator).collect(),
        };
        for item in &items {
            if !io.allowance.spend(Expense::work(AWK_ITEM_WORK)) || !io.has_room_for_output() {
                // The shell reports that the budget is used up.
                return code;
            }
            item.print(line, line_number, &fields, &mut io.out);
        }
        io.out.push('\n');
    }
    code
}

/// Whether awk splits at exactly this text. More than one character is a regular expression.
fn is_literal_separator(separator: &str) -> bool {
    let is_regex = separator.len() > 1 && separator.contains(|it| "\\.[(*+?^$|".contains(it));
    !separator.is_empty() && !is_regex
}

/// Parses `PATTERN {print ITEM, ...}`, where either part may be missing.
fn parse_awk_program(text: &str, allowance: &Allowance) -> Option<(AwkPattern, Vec<AwkItem>)> {
    let (pattern, action) = match text.split_once('{') {
        Some((pattern, action)) => (pattern, action.trim().strip_suffix('}')?.trim()),
        None => (text, "print"),
    };
    let pattern = AwkPattern::parse(pattern.trim(), allowance)?;

    let mut unread = action.strip_prefix("print")?.trim_end_matches(';').trim();
    if unread.is_empty() {
        return Some((pattern, vec![AwkItem::Line]));
    }

    let mut items = Vec::new();
    while !unread.is_empty() {
        let (item, after) = AwkItem::parse(unread)?;
        items.push(item);
        unread = after.trim_start();

        // A comma prints a blank; without one, items are joined.
        if let Some(after) = unread.strip_prefix(',') {
            items.push(AwkItem::Text(" ".to_owned()));
            unread = after.trim_start();
        }
    }
    Some((pattern, items))
}
