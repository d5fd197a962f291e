//! Programs that print the lines of files.

use std::cmp::Ordering;
use std::fmt::Write as _;

use super::{Io, ParsedOptions};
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

pub(super) fn head(io: &mut Io<'_>) -> u8 {
    print_file_ends(io, FileEnd::Head)
}

pub(super) fn tail(io: &mut Io<'_>) -> u8 {
    if io.options.has("-f") {
        // The usual way to keep a container running.
        if io.arguments != ["/dev/null"] {
            return io.fail_unsupported("-f is not simulated");
        }
        io.effect = Some(super::ShellEffect::Sleep(None));
        return 0;
    }
    print_file_ends(io, FileEnd::Tail)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum FileEnd {
    Head,
    Tail,
}

/// Prints the part of each file before or after a line or a byte. Returns the exit code.
fn print_file_ends(io: &mut Io<'_>, end: FileEnd) -> u8 {
    let options = io.options;
    let HeadOrTailArguments {
        count,
        counts_bytes,
        names,
    } = HeadOrTailArguments::read(options, io.arguments);

    let Some(cut) = CutPoint::parse(count, end) else {
        return io.complain(format!("invalid number of lines: '{count}'"));
    };

    let (texts, code) = io.read_files(&names);
    for (index, (name, text)) in texts.iter().enumerate() {
        if names.len() > 1 && !options.has("-q") {
            let gap = if index > 0 { "\n" } else { "" };
            let _ = writeln!(io.out, "{gap}==> {name} <==");
        }

        let at = cut.offset_in(text, counts_bytes);
        // A character that the cut would split is left out.
        io.out += match end {
            FileEnd::Head => &text[..text.floor_char_boundary(at)],
            FileEnd::Tail => &text[text.ceil_char_boundary(at)..],
        };
    }
    code
}

struct HeadOrTailArguments<'a> {
    /// The number of lines or bytes as it is written, with its sign.
    count: &'a str,
    counts_bytes: bool,
    names: Vec<String>,
}

impl<'a> HeadOrTailArguments<'a> {
    /// The count is that of the last `-n` or `-c`, or else of an operand such as `-5`, or else 10.
    fn read(options: &'a ParsedOptions, operands: &'a [String]) -> Self {
        let mut count = "10";
        let mut names = Vec::new();
        for operand in operands {
            match operand.strip_prefix('-') {
                Some(number) if !number.is_empty() && !options.has("--") => count = number,
                _ => names.push(operand.clone()),
            }
        }

        let count_option = options
            .all()
            .rfind(|&(name, _)| matches!(name, "-n" | "-c"));
        Self {
            count: count_option.map_or(count, |(_, value)| value),
            counts_bytes: matches!(count_option, Some(("-c", _))),
            names,
        }
    }
}

/// Where `head` or `tail` cuts a file, in lines or bytes.
#[derive(Clone, Copy)]
enum CutPoint {
    FromStart(usize),
    FromEnd(usize),
}

impl CutPoint {
    fn parse(count: &str, end: FileEnd) -> Option<Self> {
        let number: usize = count.trim_start_matches('-').parse().ok()?;
        Some(match count.chars().next() {
            // `head -n -2` leaves out the last two lines.
            Some('-') => Self::FromEnd(number),
            _ if end == FileEnd::Head => Self::FromStart(number),
            // `tail -n +2` begins with the second line.
            Some('+') => Self::FromStart(number.saturating_sub(1)),
            _ => Self::FromEnd(number),
        })
    }

    fn offset_in(self, text: &str, counts_bytes: bool) -> usize {
        let units_before = |total: usize| match self {
            Self::FromStart(count) => count.min(total),
            Self::FromEnd(count) => total.saturating_sub(count),
        };
        if counts_bytes {
            return units_before(text.len());
        }

        let lines = text.split_inclusive('\n');
        let lines_before = units_before(lines.clone().count());
        lines.take(lines_before).map(str::len).sum()
    }
}

struct WcRow<'n> {
    /// The row for a pipe has no name.
    name: Option<&'n str>,
    counts: Vec<usize>,
}

impl WcRow<'_> {
    /// The sums of the columns of at least one row.
    fn total(rows: &[Self]) -> Self {
        let counts = (0..rows[0].counts.len())
            .map(|column| rows.iter().map(|row| row.counts[column]).sum())
            .collect();
        Self {
            name: Some("total"),
            counts,
        }
    }

    /// The row as a line, with each count padded to `width`.
    fn line(&self, width: usize) -> String {
        let mut cells: Vec<String> = self
            .counts
            .iter()
            .map(|count| format!("{count:>width$}"))
            .collect();
        if let Some(name) = self.name {
            cells.push(name.to_owned());
        }
        cells.join(" ")
    }
}

/// Prints a row of counts for each file, and their total if there are several.
pub(super) fn wc(io: &mut Io<'_>) -> u8 {
    /// The width of a column for input from a pipe, which has no known size.
    const PIPE_WIDTH: usize = 7;

    let options = io.options;
    let reads_pipe = options.operands.is_empty();
    let (texts, code) = io.read_files(&options.operands);

    let mut rows = Vec::new();
    for (name, text) in &texts {
        rows.push(WcRow {
            name: if reads_pipe {
                None
            } else {
                Some(name.as_str())
            },
            counts: wc_counts(text, options),
        });
    }
    if rows.len() > 1 {
        rows.push(WcRow::total(&rows));
    }

    // A lone count is not padded. Otherwise the total size sets the width: no count exceeds it.
    let total_bytes: usize = texts.iter().map(|(_, text)| text.len()).sum();
    let width = match rows.as_slice() {
        [row] if row.counts.len() == 1 => 1,
        _ if reads_pipe => PIPE_WIDTH,
        _ => total_bytes.to_string().len(),
    };

    for row in rows {
        let _ = writeln!(io.out, "{}", row.line(width));
    }
    code
}

/// The counts that the options select. The default is lines, words and bytes.
fn wc_counts(text: &str, options: &ParsedOptions) -> Vec<usize> {
    let is_default = options.all().all(|(name, _)| name == "--");

    let mut counts = Vec::new();
    if is_default || options.has("-l") {
        counts.push(text.matches('\n').count());
    }
    if is_default || options.has("-w") {
        counts.push(text.split_whitespace().count());
    }
    if options.has("-m") {
        counts.push(text.chars().count());
    }
    if is_default || options.has("-c") {
        counts.push(text.len());
    }
    counts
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
    fn parse(text: &str, whole_line: Self) -> Option<Self> {
        let number = |field: &str| field.trim_end_matches(['n', 'r', 'f']).parse().ok();
        let fields = Some(match text.split_once(',') {
            Some((from, to)) => (number(from)?, number(to)?),
            None => (number(text)?, usize::MAX),
        });

        let key = Self {
            fields,
            is_number: text.contains('n'),
            is_reversed: text.contains('r'),
            folds_case: text.contains('f'),
        };

        let has_letters = key.is_number || key.is_reversed || key.folds_case;
        Some(if has_letters {
            key
        } else {
            Self {
                fields,
                ..whole_line
            }
        })
    }

    fn compare(self, left: &str, right: &str, separator: Option<&str>) -> Ordering {
        let left = self.text_in(left, separator);
        let right = self.text_in(right, separator);

        let order = if self.is_number {
            leading_number(&left).cmp(&leading_number(&right))
        } else if self.folds_case {
            left.to_uppercase().cmp(&right.to_uppercase())
        } else {
            left.cmp(&right)
        };
        if self.is_reversed {
            order.reverse()
        } else {
            order
        }
    }

    /// The part of a line that this key compares.
    fn text_in(self, line: &str, separator: Option<&str>) -> String {
        let Some((from, to)) = self.fields else {
            return line.to_owned();
        };

        let fields: Vec<&str> = match separator {
            Some(separator) => line.split(separator).collect(),
            None => line.split_whitespace().collect(),
        };
        let selected = fields.get(from.saturating_sub(1)..to.min(fields.len()));
        selected.unwrap_or_default().join(separator.unwrap_or(" "))
    }
}

/// The keys of `-k`, or else the whole line.
fn sort_keys(options: &ParsedOptions) -> Result<Vec<SortKey>, String> {
    let whole_line = SortKey {
        fields: None,
        is_number: options.has("-n"),
        is_reversed: options.has("-r"),
        folds_case: options.has("-f"),
    };
    if !options.has("-k") {
        return Ok(vec![whole_line]);
    }

    options
        .values("-k")
        .into_iter()
        .map(|text| {
            SortKey::parse(text, whole_line).ok_or_else(|| format!("-k {text} is not simulated"))
        })
        .collect()
}

/// Pays for the comparisons of `sort`, each of which makes both keys again. False if it cannot.
fn pay_for_sorting(io: &Io<'_>, lines: &[&str], key_count: usize) -> bool {
    let comparisons_per_line = lines.len().max(1).ilog2() as usize;
    let longest_line = lines.iter().map(|line| line.len()).max().unwrap_or(0);
    let work_per_key = 8 * (comparisons_per_line * 16 + longest_line);
    io.allowance
        .spend_product(lines.len().saturating_mul(key_count), work_per_key)
}

/// Prints the lines of all files, sorted by their keys. Of lines with equal keys, `-u` keeps the
/// one that comes first in the input.
pub(super) fn sort(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let keys = match sort_keys(options) {
        Ok(keys) => keys,
        Err(why) => return io.fail_unsupported(why),
    };
    let separator = options.value("-t");
    if separator.is_some_and(|it| it.chars().count() != 1) {
        return io.fail_usage("the separator must be a single character");
    }

    let (text, code) = io.read_joined(&options.operands);
    let mut lines: Vec<&str> = text.lines().collect();
    if !pay_for_sorting(io, &lines, keys.len()) {
        // The shell reports that the budget is used up.
        return code;
    }

    // Lines with equal keys are sorted by the whole line: the stable sort below keeps this order.
    if !options.has("-u") {
        lines.order();
        if options.has("-r") {
            lines.reverse();
        }
    }

    let compare = |left: &&str, right: &&str| {
        keys.iter()
            .map(|key| key.compare(left, right, separator))
            .find(|order| order.is_ne())
            .unwrap_or(Ordering::Equal)
    };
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
    let number = &text[..end.unwrap_or(text.len())];
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));

    let millionths: String = fraction.chars().chain("000000".chars()).take(6).collect();
    let whole: i128 = whole.parse().unwrap_or(0);
    sign * (whole
        .saturating_mul(1_000_000)
        .saturating_add(millionths.parse().unwrap_or(0)))
}

pub(super) fn uniq(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    if options.operands.len() > 1 {
        return io.fail_unsupported("a file for the output is not simulated");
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
        if !io.pay_for_file_table() {
            break;
        }
        let path = io.path(name);
        if path == "/dev/stderr" {
            io.error.push_str(&io.out);
            continue;
        }

        let before = if options.has("-a") {
            io.files.read(&path)
        } else {
            None
        };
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
    // A refused call pays for counting up to the limit, or a loop could try that for ever.
    let work = Expense::work(count.min(COUNT_MAX) * NUMBER_BYTES);
    if !io.allowance.spend(work) || count > COUNT_MAX {
        return io.fail_unsupported(format!("more than {COUNT_MAX} numbers"));
    }

    let mut number = first;
    for _ in 0..count {
        let _ = writeln!(io.out, "{number}");
        number = number.saturating_add(step);
    }
    0
}
