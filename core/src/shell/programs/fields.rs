//! Programs for fields and characters: `cut`, `tr` and others.

use std::fmt::Write as _;

use super::Io;
use super::regex::Regex;
use crate::base::budget::{Allowance, Expense};
use crate::shell::pattern::is_of_class;

pub(super) fn cut(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let by_letter = options.has("-c");
    let list = options
        .value(if by_letter { "-c" } else { "-f" })
        .unwrap_or_default();
    let ranges: Option<Vec<(usize, usize)>> = list.split(',').map(range).collect();
    let Some(ranges) = ranges else {
        return io.complain("give a list of fields (-f 1,3-5) or of characters (-c 1-8)");
    };
    let is_in = |number: usize| {
        ranges
            .iter()
            .any(|(from, to)| (*from..=*to).contains(&number))
    };
    let Ok(separator) = options.value("-d").unwrap_or("\t").parse::<char>() else {
        return io.complain("the delimiter must be a single character");
    };
    let (text, code) = io.read_joined(&options.operands);
    if !io.allowance.spend_product(text.len(), ranges.len()) {
        return code;
    }
    for line in text.lines() {
        if by_letter {
            let letters = line.chars().enumerate();
            io.out.extend(
                letters
                    .filter(|(at, _)| is_in(at + 1))
                    .map(|(_, letter)| letter),
            );
        } else if line.contains(separator) {
            let fields = line.split(separator).enumerate();
            let fields = fields
                .filter(|(at, _)| is_in(at + 1))
                .map(|(_, field)| field);
            let fields: Vec<&str> = fields.collect();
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

/// `3`, `2-4`, `2-` or `-4`.
fn range(text: &str) -> Option<(usize, usize)> {
    let number = |text: &str| text.parse::<usize>().ok().filter(|number| *number > 0);
    match text.split_once('-') {
        None => number(text).map(|number| (number, number)),
        Some(("", to)) => Some((1, number(to)?)),
        Some((from, "")) => Some((number(from)?, usize::MAX)),
        Some((from, to)) => Some((number(from)?, number(to)?)),
    }
}

pub(super) fn tr(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    // A range of three characters stands for up to a thousand.
    let ranges = options
        .operands
        .iter()
        .map(|it| it.matches(['-', '[']).count());
    if !io
        .allowance
        .fits(ranges.sum::<usize>().saturating_mul(4_000))
    {
        return 1;
    }
    let (from, to) = match options.operands.as_slice() {
        [from] if options.has("-d") || options.has("-s") => (set(from), Vec::new()),
        [from, to] if !options.has("-d") => (set(from), set(to)),
        _ => return io.complain("give two sets of letters, or one with -d or -s"),
    };
    let text = io.read_input();
    if !io
        .allowance
        .spend_product(text.len() + 8, from.len() + to.len())
    {
        return 1;
    }
    let squeezed = if to.is_empty() { &from } else { &to };
    let mut last = None;
    for letter in text.chars() {
        let place = from.iter().position(|own| *own == letter);
        let place = match place {
            _ if !options.has("-c") => place,
            Some(_) => None,
            None => Some(usize::MAX),
        };
        let new = match place {
            Some(_) if options.has("-d") => continue,
            Some(place) => to.get(place).or(to.last()).copied().unwrap_or(letter),
            None => letter,
        };
        let is_squeezed = options.has("-s") && (squeezed.contains(&new) != options.has("-c"));
        if is_squeezed && last == Some(new) {
            continue;
        }
        last = Some(new);
        io.out.push(new);
    }
    0
}

/// The characters of a set: `a-z`, `[:upper:]`, `\n` and literal characters.
fn set(text: &str) -> Vec<char> {
    let mut letters = Vec::new();
    let mut rest = text;
    while let Some(letter) = rest.chars().next() {
        if let Some((name, after)) = rest.strip_prefix("[:").and_then(|it| it.split_once(":]")) {
            letters.extend(
                (' '..='~')
                    .chain(['\t', '\n'])
                    .filter(|it| is_of_class(name, *it)),
            );
            rest = after;
            continue;
        }
        rest = &rest[letter.len_utf8()..];
        let letter = match rest.chars().next().filter(|_| letter == '\\') {
            None => letter,
            Some(escaped) => {
                rest = &rest[escaped.len_utf8()..];
                match escaped {
                    'n' => '\n',
                    't' => '\t',
                    'r' => '\r',
                    other => other,
                }
            }
        };
        let to = rest.strip_prefix('-').and_then(|rest| rest.chars().next());
        match to {
            Some(to) if to >= letter && u32::from(to) - u32::from(letter) < 1_000 => {
                rest = &rest[1 + to.len_utf8()..];
                letters.extend(letter..=to);
            }
            _ => letters.push(letter),
        }
    }
    letters
}

/// The pattern that selects lines in an awk program.
enum AwkPattern {
    All,
    /// A condition on the line number, such as `NR>1`: an operator and a number.
    Number(String, usize),
    Matching(Regex, bool),
}

/// `awk '{print $1, $NF}'`. Only patterns that select lines and `print` are supported.
pub(super) fn awk(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let Some((program, files)) = options.operands.split_first() else {
        return io.refuse("give a program such as '{print $1}'");
    };
    let Some((rows, items)) = awk_program(program, io.allowance) else {
        let known = "only '{print $1, $NF, \"text\"}' after NR>1 or /PATTERN/";
        return io.refuse(format!("{program} is not simulated, {known}"));
    };
    let separator = options.value("-F").unwrap_or(" ").replace("\\t", "\t");
    // More than one character is a regular expression.
    if separator.len() != 1
        && (separator.is_empty() || separator.contains(|it| "\\.[(*+?^$|".contains(it)))
    {
        return io.refuse(format!("-F {separator} is not simulated"));
    }
    let (text, code) = io.read_joined(files);
    for (index, line) in text.lines().enumerate() {
        let is_chosen = match &rows {
            AwkPattern::All => true,
            AwkPattern::Number(operator, number) => match operator.as_str() {
                ">" => index + 1 > *number,
                ">=" => index + 1 >= *number,
                "<" => index + 1 < *number,
                "<=" => index < *number,
                "!=" => index + 1 != *number,
                _ => index + 1 == *number,
            },
            AwkPattern::Matching(regex, wanted) => regex.is_match(line, io.allowance) == *wanted,
        };
        if !is_chosen {
            continue;
        }
        let fields: Vec<&str> = match separator.as_str() {
            " " => line.split_whitespace().collect(),
            separator => line.split(separator).collect(),
        };
        for item in &items {
            if !io.allowance.spend(Expense::work(8)) || !io.goes_on() {
                return code;
            }
            match item.strip_prefix('$') {
                Some("0") => io.out += line,
                Some("NF") => io.out += fields.last().copied().unwrap_or_default(),
                Some(number) => {
                    let number = number.parse::<usize>().unwrap_or(0);
                    io.out += fields
                        .get(number.wrapping_sub(1))
                        .copied()
                        .unwrap_or_default();
                }
                None if item == "NR" => {
                    let _ = write!(io.out, "{}", index + 1);
                }
                None => io.out += item.trim_matches('"'),
            }
        }
        io.out.push('\n');
    }
    code
}

fn awk_program(text: &str, allowance: &Allowance) -> Option<(AwkPattern, Vec<String>)> {
    let (rows, action) = match text.split_once('{') {
        Some((rows, action)) => (rows.trim(), action.trim().strip_suffix('}')?.trim()),
        None => (text.trim(), "print"),
    };
    let rows = if rows.is_empty() {
        AwkPattern::All
    } else if let Some(rest) = rows.strip_prefix("NR") {
        let rest = rest.trim();
        let digits = rest.find(|letter: char| letter.is_ascii_digit())?;
        let (operator, number) = rest.split_at(digits);
        AwkPattern::Number(operator.trim().to_owned(), number.parse().ok()?)
    } else {
        let wanted = !rows.starts_with('!');
        let pattern = rows
            .trim_start_matches('!')
            .strip_prefix('/')?
            .strip_suffix('/')?;
        AwkPattern::Matching(Regex::parse(pattern, true, false, allowance).ok()?, wanted)
    };
    let mut rest = action.strip_prefix("print")?.trim_end_matches(';').trim();
    let mut items = Vec::new();
    if rest.is_empty() {
        items.push("$0".to_owned());
    }
    while !rest.is_empty() {
        let length = match rest.as_bytes()[0] {
            b'"' => rest[1..].find('"')? + 2,
            b'$' | b'N' => {
                let end = rest[1..].find(|letter: char| !letter.is_ascii_alphanumeric());
                end.map_or(rest.len(), |end| end + 1)
            }
            _ => return None,
        };
        let item = &rest[..length];
        let is_number = |text: &str| text.parse::<usize>().is_ok();
        let is_known = match item.strip_prefix('$') {
            Some(field) => field == "NF" || is_number(field),
            None => item == "NR" || item.starts_with('"'),
        };
        if !is_known {
            return None;
        }
        items.push(item.replace("\\t", "\t"));
        rest = rest[length..].trim_start();
        if let Some(after) = rest.strip_prefix(',') {
            items.push(" ".to_owned());
            rest = after.trim_start();
        }
    }
    Some((rows, items))
}
