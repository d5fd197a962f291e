//! `sed`
//!
//! Supported are the commands s, y, p, d, q, a, i, c and = with line numbers, `$`, `/PATTERN/`,
//! ranges and `!`.

use std::fmt::Write as _;
use std::ops::{ControlFlow, Range};

use super::Io;
use super::regex::{Captures, Regex, RegexFlags};
use crate::base::budget::{Allowance, Expense};
use crate::shell::PathChange;

/// The work of trying one command on one line.
const COMMAND_WORK: u64 = 4;

struct SedCommand {
    from: Option<SedAddress>,
    to: Option<SedAddress>,
    is_negated: bool,
    action: SedAction,
    /// Whether the current line is inside its range.
    is_in_range: bool,
}

enum SedAddress {
    Line(usize),
    Last,
    Match(Regex),
}

enum SedAction {
    /// `s`
    Substitute(SedSubstitution),
    /// `y`
    Transliterate {
        from: Vec<char>,
        to: Vec<char>,
    },
    Print,
    Delete,
    Quit,
    /// `=`
    PrintLineNumber,
    Append(String),
    Insert(String),
    Change(String),
}

struct SedSubstitution {
    regex: Regex,
    replacement: String,
    /// The first match to replace, counted from 1.
    occurrence: usize,
    /// Whether all later matches are replaced, too.
    is_global: bool,
    prints: bool,
}

/// The state of one line while the commands run on it.
#[derive(Default)]
struct SedCycle {
    line: String,
    line_number: usize,
    is_last: bool,
    /// The texts of `a` and `c`, which are printed after the line.
    appended: String,
    is_deleted: bool,
    quits: bool,
}

pub(super) fn sed(io: &mut Io<'_>) -> u8 {
    let options = io.options;
    let (script, names) = match io.arguments {
        names if options.has("-e") => (options.values("-e").join("\n"), names),
        [script, names @ ..] => (script.clone(), names),
        [] => return io.fail_unsupported("no script is given"),
    };
    if options.has("-i") {
        return edit_in_place(io, &script, names);
    }

    let (text, code) = io.read_joined(names);
    match run_script(io, &script, &text) {
        Ok(edited) => io.out = edited,
        Err(why) => return io.fail_unsupported(why),
    }
    code
}

/// `-i`: edits each file separately.
fn edit_in_place(io: &mut Io<'_>, script: &str, names: &[String]) -> u8 {
    let mut code = 0;
    for name in names {
        if !io.pay_for_file_table() {
            break;
        }
        let path = io.path(name);
        if !io.allow_or_report(PathChange::Write, &path) {
            continue;
        }

        let Some(text) = io.read_file(name) else {
            code = 1;
            continue;
        };
        match run_script(io, script, &text) {
            Ok(edited) => io.write_file(&path, edited),
            Err(why) => return io.fail_unsupported(why),
        }
    }
    code
}

fn run_script(io: &Io<'_>, script: &str, text: &str) -> Result<String, String> {
    io.allowance.spend(Expense::work(script.len() as u64));
    let mut parser = SedParser {
        rest: script,
        is_extended: io.options.has("-E"),
        allowance: io.allowance,
    };
    let mut commands = parser.commands()?;

    let prints_lines = !io.options.has("-n");
    // At a limit, the shell ends the script and says why.
    Ok(edit(text, &mut commands, prints_lines, io.allowance).unwrap_or_default())
}

/// Runs the commands on each line of a text. Returns the output, or `None` if the allowance runs
/// out. The commands are mutable because each tracks whether the line is inside its range.
fn edit(
    text: &str,
    commands: &mut [SedCommand],
    prints_lines: bool,
    allowance: &Allowance,
) -> Option<String> {
    let lines: Vec<&str> = text.lines().collect();
    let mut out = String::new();

    for (index, &line) in lines.iter().enumerate() {
        let mut cycle = SedCycle {
            line: line.to_owned(),
            line_number: index + 1,
            is_last: index + 1 == lines.len(),
            ..SedCycle::default()
        };

        if cycle.run(commands, &mut out, allowance).is_break() {
            return None;
        }

        if prints_lines && !cycle.is_deleted {
            push_line(&mut out, &cycle.line);
        }
        out += &cycle.appended;
        if cycle.quits {
            break;
        }
    }

    // A missing newline at the end stays missing.
    if !text.ends_with('\n') && out.ends_with('\n') {
        out.pop();
    }
    Some(out)
}

fn push_line(out: &mut String, line: &str) {
    out.push_str(line);
    out.push('\n');
}

impl SedCycle {
    /// Applies the commands that select the line, until one deletes it or quits. Breaks only if the
    /// allowance runs out.
    fn run(
        &mut self,
        commands: &mut [SedCommand],
        out: &mut String,
        allowance: &Allowance,
    ) -> ControlFlow<()> {
        for command in commands {
            let size = out.len() + self.appended.len() + self.line.len();
            if !allowance.spend(Expense::work(COMMAND_WORK)) || !allowance.fits(size) {
                return ControlFlow::Break(());
            }

            let is_selected = command.match_addresses(self, allowance) != command.is_negated;
            if is_selected {
                self.apply(command, out, allowance);
            }
            if self.is_deleted || self.quits {
                break;
            }
        }
        ControlFlow::Continue(())
    }

    /// Applies a command that has selected the line. What it prints at once goes to `out`.
    fn apply(&mut self, command: &SedCommand, out: &mut String, allowance: &Allowance) {
        match &command.action {
            SedAction::Substitute(substitution) => {
                if let Some(edited) = substitution.replace_in(&self.line, allowance) {
                    self.line = edited;
                    if substitution.prints {
                        push_line(out, &self.line);
                    }
                }
            }
            SedAction::Transliterate { from, to } => {
                /// The work for each character, apart from looking it up in `from`.
                const LETTER_WORK: usize = 8;

                // If the budget is used up, the shell ends the script and says why.
                if allowance.spend_product(self.line.len(), from.len() + LETTER_WORK) {
                    self.line = transliterate(&self.line, from, to);
                }
            }
            SedAction::Print => push_line(out, &self.line),
            SedAction::PrintLineNumber => {
                let _ = writeln!(out, "{}", self.line_number);
            }
            SedAction::Delete => self.is_deleted = true,
            SedAction::Quit => self.quits = true,
            SedAction::Insert(text) => push_line(out, text),
            SedAction::Append(text) => push_line(&mut self.appended, text),
            SedAction::Change(text) => {
                // The text replaces a range as a whole, at its last line.
                if !command.is_in_range {
                    push_line(&mut self.appended, text);
                }
                self.is_deleted = true;
            }
        }
    }
}

fn transliterate(line: &str, from: &[char], to: &[char]) -> String {
    let replacement = |letter: char| {
        let index = from.iter().position(|it| *it == letter)?;
        to.get(index).copied()
    };
    line.chars()
        .map(|letter| replacement(letter).unwrap_or(letter))
        .collect()
}

impl SedSubstitution {
    /// Replaces the matches in a line; `None` if nothing is replaced.
    fn replace_in(&self, line: &str, allowance: &Allowance) -> Option<String> {
        let mut edited = String::new();
        let mut copied_end = 0;
        let mut has_changed = false;

        for (index, (range, captures)) in self.matches(line, allowance).enumerate() {
            if index + 1 < self.occurrence {
                continue;
            }

            edited += &line[copied_end..range.start];
            self.push_replacement(line, &captures, &mut edited, allowance);
            copied_end = range.end;
            has_changed = true;
            if !self.is_global {
                break;
            }
        }

        edited += &line[copied_end..];
        allowance.spend(Expense::work(edited.len() as u64));
        has_changed.then_some(edited)
    }

    /// The matches in a line from left to right, each with its groups.
    fn matches(
        &self,
        line: &str,
        allowance: &Allowance,
    ) -> impl Iterator<Item = (Range<usize>, Captures)> {
        let mut search_from = 0;
        let mut previous_end = None;

        std::iter::from_fn(move || {
            while search_from <= line.len() {
                let captures = self.regex.find(line, search_from, allowance)?;
                let (start, end) = captures[0]?;
                let is_empty = start == end;

                // After an empty match, the search continues at the next character.
                search_from = end;
                if is_empty {
                    search_from += line[end..].chars().next().map_or(1, char::len_utf8);
                }

                // There is no empty match right after another match.
                if !is_empty || previous_end != Some(start) {
                    previous_end = Some(end);
                    return Some((start..end, captures));
                }
            }
            None
        })
    }

    /// Appends the replacement for a match, in which `&` and `\1` stand for its groups.
    fn push_replacement(
        &self,
        line: &str,
        captures: &Captures,
        out: &mut String,
        allowance: &Allowance,
    ) {
        allowance.spend(Expense::work(self.replacement.len() as u64));
        let group = |number: usize| match captures.get(number) {
            Some(&Some((start, end))) => &line[start..end],
            _ => "",
        };

        let mut letters = self.replacement.chars();
        while let Some(letter) = letters.next()
            && allowance.fits(out.len())
        {
            match letter {
                '&' => out.push_str(group(0)),
                '\\' => match letters.next() {
                    Some(digit @ '0'..='9') => out.push_str(group(digit as usize - '0' as usize)),
                    Some('n') => out.push('\n'),
                    Some('t') => out.push('\t'),
                    other => out.extend(other),
                },
                _ => out.push(letter),
            }
        }
    }
}

impl SedCommand {
    /// Whether the addresses select a line. Also enters or leaves the range between them.
    fn match_addresses(&mut self, cycle: &SedCycle, allowance: &Allowance) -> bool {
        let is_at = |address: &SedAddress| match address {
            SedAddress::Line(number) => *number == cycle.line_number,
            SedAddress::Last => cycle.is_last,
            SedAddress::Match(regex) => regex.is_match(&cycle.line, allowance),
        };
        let Some(from) = &self.from else { return true };
        let Some(to) = &self.to else {
            return is_at(from);
        };

        if self.is_in_range {
            self.is_in_range = !is_at(to);
            return true;
        }

        // A range whose last line has already come selects only its first line.
        let begins = is_at(from);
        let is_over = match to {
            SedAddress::Line(last) => *last <= cycle.line_number,
            SedAddress::Last => cycle.is_last,
            SedAddress::Match(_) => false,
        };
        self.is_in_range = begins && !is_over;
        begins
    }
}

struct SedParser<'s> {
    rest: &'s str,
    is_extended: bool,
    allowance: &'s Allowance,
}

impl<'s> SedParser<'s> {
    fn commands(&mut self) -> Result<Vec<SedCommand>, String> {
        let mut commands = Vec::new();
        loop {
            self.rest = self.rest.trim_start_matches([' ', '\t', '\n', ';', '}']);
            if self.rest.is_empty() {
                return Ok(commands);
            }
            commands.push(self.command()?);
        }
    }

    fn command(&mut self) -> Result<SedCommand, String> {
        let from = self.address()?;
        let to = if self.eat(',') { self.address()? } else { None };

        self.rest = self.rest.trim_start();
        let is_negated = self.rest.starts_with('!');
        self.rest = self.rest.trim_start_matches(['!', ' ']);

        Ok(SedCommand {
            from,
            to,
            is_negated,
            action: self.action()?,
            is_in_range: false,
        })
    }

    fn address(&mut self) -> Result<Option<SedAddress>, String> {
        if self.eat('$') {
            return Ok(Some(SedAddress::Last));
        }
        if self.eat('/') {
            let pattern = self.take_until('/').ok_or("unterminated address regex")?;
            let flags = RegexFlags {
                is_extended: self.is_extended,
                ignores_case: false,
            };
            let regex = Regex::parse(&pattern, flags, self.allowance)?;
            return Ok(Some(SedAddress::Match(regex)));
        }

        let digits = self.take_while(char::is_ascii_digit);
        Ok(digits.parse().ok().map(SedAddress::Line))
    }

    /// Reads the letter of a command with its operands, and checks that the command ends there.
    fn action(&mut self) -> Result<SedAction, String> {
        let action = match self.next_char().ok_or("missing command")? {
            // A text takes the rest of its line, so no characters can be left over.
            'a' => return Ok(SedAction::Append(self.text())),
            'i' => return Ok(SedAction::Insert(self.text())),
            'c' => return Ok(SedAction::Change(self.text())),
            'p' => SedAction::Print,
            'd' => SedAction::Delete,
            'q' => SedAction::Quit,
            '=' => SedAction::PrintLineNumber,
            's' => SedAction::Substitute(self.substitution()?),
            'y' => {
                let (from, to) = self.operands()?;
                SedAction::Transliterate {
                    from: from.chars().collect(),
                    to: to.chars().collect(),
                }
            }
            other => {
                return Err(format!(
                    "`{other}' is not simulated: s, y, p, d, q, a, i, c and = are"
                ));
            }
        };

        let is_at_separator = self
            .rest
            .trim_start_matches(' ')
            .starts_with([';', '\n', '}']);
        if !is_at_separator && !self.rest.trim().is_empty() {
            return Err("extra characters after command".to_owned());
        }
        Ok(action)
    }

    /// Reads the text of `a`, `i` or `c`.
    fn text(&mut self) -> String {
        let line = self.take_line().trim_start();
        match line.strip_prefix('\\') {
            // In the POSIX form, the text is on the next line.
            Some("") => self.take_line().to_owned(),
            Some(text) => text.to_owned(),
            None => line.to_owned(),
        }
    }

    fn substitution(&mut self) -> Result<SedSubstitution, String> {
        let (pattern, replacement) = self.operands()?;
        let flags = self.take_while(char::is_ascii_alphanumeric);
        if let Some(other) = flags.chars().find(|it| !"gpiI0123456789".contains(*it)) {
            return Err(format!("unknown option to `s': {other}"));
        }

        let regex_flags = RegexFlags {
            is_extended: self.is_extended,
            ignores_case: flags.contains(['i', 'I']),
        };
        let digits: String = flags.chars().filter(char::is_ascii_digit).collect();
        Ok(SedSubstitution {
            regex: Regex::parse(&pattern, regex_flags, self.allowance)?,
            replacement,
            occurrence: digits.parse().unwrap_or(1),
            is_global: flags.contains('g'),
            prints: flags.contains('p'),
        })
    }

    /// Reads the `/FROM/TO/` of `s` or `y`. Any character may take the place of the slash.
    fn operands(&mut self) -> Result<(String, String), String> {
        const UNTERMINATED: &str = "unterminated `s' command";

        let separator = self.next_char().ok_or(UNTERMINATED)?;
        let from = self.take_until(separator).ok_or(UNTERMINATED)?;
        let to = self.take_until(separator).ok_or(UNTERMINATED)?;
        Ok((from, to))
    }

    /// Takes the text before a separator. A backslash escapes the separator.
    fn take_until(&mut self, separator: char) -> Option<String> {
        let mut text = String::new();
        loop {
            match self.next_char()? {
                '\\' => match self.next_char()? {
                    letter if letter == separator => text.push(letter),
                    letter => text.extend(['\\', letter]),
                },
                letter if letter == separator => return Some(text),
                letter => text.push(letter),
            }
        }
    }

    fn take_line(&mut self) -> &'s str {
        let (line, after) = self.rest.split_once('\n').unwrap_or((self.rest, ""));
        self.rest = after;
        line
    }

    fn take_while(&mut self, is_wanted: fn(&char) -> bool) -> &'s str {
        let end = self.rest.find(|letter: char| !is_wanted(&letter));
        let (taken, after) = self.rest.split_at(end.unwrap_or(self.rest.len()));
        self.rest = after;
        taken
    }

    fn next_char(&mut self) -> Option<char> {
        let letter = self.rest.chars().next()?;
        self.rest = &self.rest[letter.len_utf8()..];
        Some(letter)
    }

    fn eat(&mut self, letter: char) -> bool {
        let is_next = self.rest.starts_with(letter);
        if is_next {
            self.next_char();
        }
        is_next
    }
}
