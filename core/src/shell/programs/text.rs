//! Programs that print the lines of files.

use std::cmp::Ordering;
use std::fmt::Write as _;

use super::Io;
use crate::base::budget::Expense;
use crate::base::collections::StableSort as _;

pub(super) fn cat(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    if (io.arguments.is_empty() || io.arguments == ["-"]) && !options.has("-n") {
        io.out = io.stream_input();
        return 0;
    }
    let (text, code) = io.read_joined(&options.operands);
    if !options.has("-n") {
        io.out = text;
        return code;
    }
    for (index, line) in text.split_inclusive('\n').enumerate() {
        let _ = write!(io.out, "{:>6}\t{line}", index + 1);
    }
    code
}

/// `head` and `tail`: the part of each file before or after a line or a byte.
pub(super) fn part(io: &mut Io<'_>) -> u8 {
    let (options, is_head) = (io.options, io.name.ends_with("head"));
    if options.has("-f") {
        // The usual way to keep a container running.
        if io.arguments != ["/dev/null"] {
            return io.refuse("-f is not simulated");
        }
        io.next = Some(super::ShellEffect::Sleep(None));
        return 0;
    }
    let (mut count, mut is_bytes, mut names) = ("10", false, Vec::new());
    for operand in io.arguments {
        match operand.strip_prefix('-') {
            // `head -5`
            Some(number) if !number.is_empty() && !options.has("--") => count = number,
            _ => names.push(operand.clone()),
        }
    }
    if let Some((name, value)) = options.all().rfind(|it| matches!(it.0, "-n" | "-c")) {
        (count, is_bytes) = (value, name == "-c");
    }
    let Ok(number) = count.trim_start_matches('-').parse::<usize>() else {
        return io.complain(format!("invalid number of lines: '{count}'"));
    };
    let (texts, code) = io.read_files(&names);
    for (index, (name, text)) in texts.iter().enumerate() {
        if names.len() > 1 && !options.has("-q") {
            let gap = if index > 0 { "\n" } else { "" };
            let _ = writeln!(io.out, "{gap}==> {name} <==");
        }
        let lines = text.split_inclusive('\n');
        let length = if is_bytes {
            text.len()
        } else {
            lines.clone().count()
        };
        let before = match (is_head, count.chars().next()) {
            (false, Some('+')) => number.saturating_sub(1),
            (false, _) | (true, Some('-')) => length.saturating_sub(number),
            (true, _) => number,
        };
        let at = if is_bytes {
            before.min(length)
        } else {
            lines.take(before).map(str::len).sum()
        };
        io.out += if is_head {
            &text[..text.floor_char_boundary(at)]
        } else {
            &text[text.ceil_char_boundary(at)..]
        };
    }
    code
}

pub(super) fn wc(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let is_asked = |name| options.has(name) || options.all().all(|it| it.0 == "--");
    let (texts, code) = io.read_files(&options.operands);
    let mut rows: Vec<(String, Vec<usize>)> = Vec::new();
    for (name, text) in &texts {
        let mut counts = Vec::new();
        if is_asked("-l") {
            counts.push(text.matches('\n').count());
        }
        if is_asked("-w") {
            counts.push(text.split_whitespace().count());
        }
        if options.has("-m") {
            counts.push(text.chars().count());
        }
        if is_asked("-c") {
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

/// What `sort` compares: the whole line, or its fields from one to another, counted from 1.
#[derive(Clone, Copy)]
struct SortKey {
    fields: Option<(usize, usize)>,
    is_number: bool,
    is_reversed: bool,
    folds_case: bool,
}

impl SortKey {
    /// The value of `-k`, such as `2,3nr`. One without letters has those of the whole line.
    fn parse(text: &str, whole: Self) -> Option<Self> {
        let number = |it: &str| it.trim_end_matches(['n', 'r', 'f']).parse().ok();
        let fields = Some(match text.split_once(',') {
            Some((from, to)) => (number(from)?, number(to)?),
            None => (number(text)?, usize::MAX),
        });
        let own = Self {
            fields,
            is_number: text.contains('n'),
            is_reversed: text.contains('r'),
            folds_case: text.contains('f'),
        };
        let has_letters = own.is_number || own.is_reversed || own.folds_case;
        Some(if has_letters {
            own
        } else {
            Self { fields, ..whole }
        })
    }

    fn of(self, line: &str, separator: Option<&str>) -> (i128, String) {
        let text = self.fields.map_or(line.to_owned(), |(from, to)| {
            let fields: Vec<&str> = match separator {
                Some(separator) => line.split(separator).collect(),
                None => line.split_whitespace().collect(),
            };
            let fields = fields.get(from.saturating_sub(1)..to.min(fields.len()));
            fields.unwrap_or_default().join(separator.unwrap_or(" "))
        });
        match (self.is_number, self.folds_case) {
            (true, _) => (leading_number(&text), String::new()),
            (_, true) => (0, text.to_uppercase()),
            _ => (0, text),
        }
    }
}

pub(super) fn sort(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let whole = SortKey {
        fields: None,
        is_number: options.has("-n"),
        is_reversed: options.has("-r"),
        folds_case: options.has("-f"),
    };
    let mut keys = Vec::new();
    for text in options.values("-k") {
        let Some(key) = SortKey::parse(text, whole) else {
            return io.refuse(format!("-k {text} is not simulated"));
        };
        keys.push(key);
    }
    if keys.is_empty() {
        keys.push(whole);
    }
    let separator = options.value("-t");
    if separator.is_some_and(|it| it.chars().count() != 1) {
        return io.reject("the separator must be a single character");
    }
    let (text, code) = io.read_joined(&options.operands);
    let mut lines: Vec<&str> = text.lines().collect();
    // Each comparison makes both keys again.
    let depth = lines.len().max(1).ilog2() as usize;
    let longest = lines.iter().map(|line| line.len()).max().unwrap_or(0);
    let count = lines.len().saturating_mul(keys.len());
    if !io
        .allowance
        .spend_product(count, 8 * (depth * 16 + longest))
    {
        return code;
    }
    let compare = |a: &&str, b: &&str| {
        let mut orders = keys.iter().map(|key| {
            let (a, b) = if key.is_reversed { (b, a) } else { (a, b) };
            key.of(a, separator).cmp(&key.of(b, separator))
        });
        orders.find(|it| it.is_ne()).unwrap_or(Ordering::Equal)
    };
    // Lines with equal keys are sorted by the whole line.
    if !options.has("-u") {
        lines.order();
        if whole.is_reversed {
            lines.reverse();
        }
    }
    lines.order_by(compare);
    if options.has("-u") {
        lines.dedup_by(|a, b| compare(a, b).is_eq());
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
    let options = io.options;
    if options.operands.len() > 1 {
        return io.refuse("a file for the output is not simulated");
    }
    let (text, code) = io.read_joined(&options.operands);
    let mut groups: Vec<(&str, u64)> = Vec::new();
    for line in text.lines() {
        match groups.last_mut() {
            Some((last, count)) if *last == line => *count += 1,
            _ => groups.push((line, 1)),
        }
    }
    for (line, count) in groups {
        if (options.has("-d") && count < 2) || (options.has("-u") && count > 1) {
            continue;
        }
        if options.has("-c") {
            let _ = write!(io.out, "{count:>7} ");
        }
        let _ = writeln!(io.out, "{line}");
    }
    code
}

pub(super) fn tee(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    io.out = io.read_input();
    for name in &options.operands {
        if !io.pay_for_files() {
            break;
        }
        let path = io.path(name);
        let before = io.files.read(&path).filter(|_| options.has("-a"));
        let content = format!("{}{}", before.map_or("", |before| before), io.out);
        io.write_file(&path, content);
    }
    0
}

pub(super) fn seq(io: &mut Io<'_>) -> u8 {
    /// The maximum count of numbers.
    const COUNT_MAX: u64 = 100_000;
    /// Making a number is as much work as this many bytes of text.
    const NUMBER_BYTES: u64 = 4;
    let numbers: Result<Vec<i64>, _> = io.arguments.iter().map(|text| text.parse()).collect();
    let (first, step, last) = match numbers.as_deref() {
        Ok([last]) => (1, 1, *last),
        Ok([first, last]) => (*first, 1, *last),
        Ok([first, step, last]) if *step != 0 => (*first, *step, *last),
        _ => return io.complain("give one to three whole numbers"),
    };
    let span = i128::from(last) - i128::from(first) + i128::from(step);
    let count = u64::try_from((span / i128::from(step)).max(0)).unwrap_or(u64::MAX);
    // It pays for counting up to the limit, or a loop could try that for ever.
    let work = Expense::work(count.min(COUNT_MAX) * NUMBER_BYTES);
    if !io.allowance.spend(work) || count > COUNT_MAX {
        return io.refuse(format!("more than {COUNT_MAX} numbers"));
    }
    let mut number = first;
    for _ in 0..count {
        let _ = writeln!(io.out, "{number}");
        number = number.saturating_add(step);
    }
    0
}
