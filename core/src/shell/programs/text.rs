//! Programs that print the lines of files.

use std::fmt::Write as _;

use super::Io;
use crate::base::collections::StableSort as _;

pub(super) fn cat(io: &mut Io<'_>) -> u8 {
    if io.arguments.is_empty() || io.arguments == ["-"] {
        io.out = io.stream_input();
        return 0;
    }
    let options = match io.options("nu") {
        Ok(options) => options,
        Err(code) => return code,
    };
    let (text, code) = io.read_joined(&options.operands);
    if !options.has('n') {
        io.out = text;
        return code;
    }
    for (index, line) in text.split_inclusive('\n').enumerate() {
        let _ = write!(io.out, "{:>6}\t{line}", index + 1);
    }
    code
}

pub(super) fn head(io: &mut Io<'_>) -> u8 {
    part(io, |text, count, is_bytes, _| {
        if is_bytes {
            let count = text.floor_char_boundary(count.min(text.len()));
            return text[..count].to_owned();
        }
        text.split_inclusive('\n').take(count).collect()
    })
}

pub(super) fn tail(io: &mut Io<'_>) -> u8 {
    // The usual way to keep a container running.
    if matches!(io.arguments, [option, name] if matches!(option.as_str(), "-f" | "-F") && name == "/dev/null")
    {
        io.next = Some(super::ShellEffect::Sleep(None));
        return 0;
    }
    part(io, |text, count, is_bytes, from_start| {
        if is_bytes {
            let from = text.len().saturating_sub(count);
            return text[text.ceil_char_boundary(from)..].to_owned();
        }
        let lines: Vec<&str> = text.split_inclusive('\n').collect();
        let from = if from_start {
            count.saturating_sub(1).min(lines.len())
        } else {
            lines.len().saturating_sub(count)
        };
        lines[from..].concat()
    })
}

/// `head` and `tail`: a part of each file, given the count, whether it counts bytes, and whether it
/// counts from the start.
fn part(io: &mut Io<'_>, choose: fn(&str, usize, bool, bool) -> String) -> u8 {
    let options = match io.options("n:c:q") {
        Ok(options) => options,
        Err(code) => return code,
    };
    let is_bytes = options.has('c');
    let count = options.value(if is_bytes { 'c' } else { 'n' });
    let count = count.unwrap_or("10");
    let from_start = count.starts_with('+');
    let Ok(number) = count.trim_start_matches('+').parse() else {
        return io.complain(format!("invalid number of lines: '{count}'"));
    };
    let (texts, code) = io.read_files(&options.operands);
    for (index, (name, text)) in texts.iter().enumerate() {
        if options.operands.len() > 1 && !options.has('q') {
            let gap = if index > 0 { "\n" } else { "" };
            let _ = writeln!(io.out, "{gap}==> {name} <==");
        }
        io.out += &choose(text, number, is_bytes, from_start);
    }
    code
}

pub(super) fn wc(io: &mut Io<'_>) -> u8 {
    let options = match io.options("lwcm") {
        Ok(options) => options,
        Err(code) => return code,
    };
    let is_asked = |letter| options.has(letter) || !"lwcm".chars().any(|it| options.has(it));
    let (texts, code) = io.read_files(&options.operands);
    let mut rows: Vec<(String, Vec<usize>)> = Vec::new();
    for (name, text) in &texts {
        let mut counts = Vec::new();
        if is_asked('l') {
            counts.push(text.matches('\n').count());
        }
        if is_asked('w') {
            counts.push(text.split_whitespace().count());
        }
        if options.has('m') {
            counts.push(text.chars().count());
        } else if is_asked('c') {
            counts.push(text.len());
        }
        let name = if options.operands.is_empty() {
            ""
        } else {
            name
        };
        rows.push((name.to_owned(), counts));
    }
    if rows.len() > 1 {
        let columns = 0..rows[0].1.len();
        let sums = columns.map(|at| rows.iter().map(|(_, counts)| counts[at]).sum());
        rows.push(("total".to_owned(), sums.collect()));
    }
    let bytes: usize = texts.iter().map(|(_, text)| text.len()).sum();
    let is_single = rows.len() == 1 && rows[0].1.len() == 1;
    let width = match (is_single, options.operands.is_empty()) {
        (true, _) => 1,
        // Input from a pipe has no known size.
        (_, true) => 7,
        _ => bytes.to_string().len(),
    };
    for (name, counts) in rows {
        let counts: Vec<String> = counts.iter().map(|it| format!("{it:>width$}")).collect();
        let gap = if name.is_empty() { "" } else { " " };
        let _ = writeln!(io.out, "{}{gap}{name}", counts.join(" "));
    }
    code
}

pub(super) fn sort(io: &mut Io<'_>) -> u8 {
    let options = match io.options("rnuft:k:") {
        Ok(options) => options,
        Err(code) => return code,
    };
    let (text, code) = io.read_joined(&options.operands);
    let mut is_reversed = options.has('r');
    let first = options.value('k').map(|key| {
        let end = key.find(|letter: char| !letter.is_ascii_digit());
        let (number, rest) = key.split_at(end.unwrap_or(key.len()));
        let is_number = options.has('n') || rest.contains('n');
        is_reversed |= rest.contains('r');
        let is_one = rest.contains(',');
        (number.parse::<usize>().unwrap_or(1), is_one, is_number)
    });
    let separator = options.value('t').and_then(|text| text.chars().next());
    let key = |line: &str| -> (i128, String) {
        let (from, is_one, is_number) = first.unwrap_or((1, false, options.has('n')));
        let fields: Vec<&str> = match separator {
            Some(separator) => line.split(separator).collect(),
            None => line.split_whitespace().collect(),
        };
        let text = if first.is_some() {
            let to = if is_one { from } else { fields.len() };
            let fields = fields.get(from.saturating_sub(1)..to.max(from).min(fields.len()));
            fields.unwrap_or_default().join(" ")
        } else {
            line.to_owned()
        };
        if is_number {
            return (leading_number(&text), String::new());
        }
        (
            0,
            if options.has('f') {
                text.to_uppercase()
            } else {
                text
            },
        )
    };
    let mut lines: Vec<&str> = text.lines().collect();
    // Each comparison makes both keys again.
    let depth = lines.len().max(1).ilog2() as usize;
    let longest = lines.iter().map(|line| line.len()).max().unwrap_or(0);
    if !io
        .allowance
        .spend_product(lines.len(), 8 * (depth * 16 + longest))
    {
        return code;
    }
    // Lines with equal keys are sorted by the whole line.
    if !options.has('u') {
        lines.order();
    }
    lines.order_by_key(|line| key(line));
    if options.has('u') {
        lines.dedup_by_key(|line| key(line));
    }
    if is_reversed {
        lines.reverse();
    }
    for line in lines {
        let _ = writeln!(io.out, "{line}");
    }
    code
}

/// The number at the start of a text, in millionths.
fn leading_number(text: &str) -> i128 {
    let text = text.trim_start();
    let (text, sign) = match text.strip_prefix('-') {
        Some(text) => (text, -1),
        None => (text, 1),
    };
    let end = text.find(|letter: char| !letter.is_ascii_digit() && letter != '.');
    let (whole, fraction) = match text[..end.unwrap_or(text.len())].split_once('.') {
        Some((whole, fraction)) => (whole, fraction),
        None => (&text[..end.unwrap_or(text.len())], ""),
    };
    let digits: String = fraction.chars().chain("000000".chars()).take(6).collect();
    let whole: i128 = whole.parse().unwrap_or(0);
    sign * (whole
        .saturating_mul(1_000_000)
        .saturating_add(digits.parse().unwrap_or(0)))
}

pub(super) fn uniq(io: &mut Io<'_>) -> u8 {
    let options = match io.options("cdu") {
        Ok(options) => options,
        Err(code) => return code,
    };
    let (text, code) = io.read_joined(&options.operands);
    let mut groups: Vec<(&str, u64)> = Vec::new();
    for line in text.lines() {
        match groups.last_mut() {
            Some((last, count)) if *last == line => *count += 1,
            _ => groups.push((line, 1)),
        }
    }
    for (line, count) in groups {
        if (options.has('d') && count < 2) || (options.has('u') && count > 1) {
            continue;
        }
        if options.has('c') {
            let _ = write!(io.out, "{count:>7} ");
        }
        let _ = writeln!(io.out, "{line}");
    }
    code
}

pub(super) fn tee(io: &mut Io<'_>) -> u8 {
    let options = match io.options("a") {
        Ok(options) => options,
        Err(code) => return code,
    };
    io.out = io.read_input();
    for name in &options.operands {
        if !io.pay_for_files() {
            break;
        }
        let path = io.path(name);
        let before = io.files.read(&path).filter(|_| options.has('a'));
        let content = format!("{}{}", before.map_or("", |before| before), io.out);
        io.write_file(&path, content);
    }
    0
}

pub(super) fn seq(io: &mut Io<'_>) -> u8 {
    /// The maximum count of numbers.
    const COUNT_MAX: usize = 100_000;
    let numbers: Result<Vec<i64>, _> = io.arguments.iter().map(|text| text.parse()).collect();
    let (first, step, last) = match numbers.as_deref() {
        Ok([last]) => (1, 1, *last),
        Ok([first, last]) => (*first, 1, *last),
        Ok([first, step, last]) if *step != 0 => (*first, *step, *last),
        _ => return io.complain("give one to three whole numbers"),
    };
    let mut number = first;
    for _ in 0..COUNT_MAX {
        if (step > 0 && number > last) || (step < 0 && number < last) {
            return 0;
        }
        let _ = writeln!(io.out, "{number}");
        number = number.saturating_add(step);
    }
    io.out.clear();
    io.complain(format!("more than {COUNT_MAX} numbers"))
}
