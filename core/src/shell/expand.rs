//! Word expansion: variables, command substitution, field splitting, file names (POSIX.1 2.6).
//!
//! A command substitution may take simulated time. So an expansion stops at one whose output is
//! missing, and starts again once the output is there.

use std::cell::Cell;
use std::sync::Arc;

use super::arithmetic;
use super::files::{Files, absolute};
use super::pattern::matches;
use super::state::Shell;
use super::syntax::{Expansion, Part, PartKind, Script, Word};
use crate::base::budget::{Allowance, Expense, NESTING_MAX};
use crate::base::classified::Classified;

/// The maximum total length of the words of a command.
pub(crate) const COMMAND_BYTES_MAX: usize = 1 << 20;
/// The same for all texts that are made on the way there.
const MADE_BYTES_MAX: usize = 8 * COMMAND_BYTES_MAX;
/// What a list of words needs for each.
const WORD_BYTES: usize = 16;
/// The maximum length of a value in `${NAME#...}` and `${NAME%...}`, which try every possible
/// length.
const CUT_LENGTH_MAX: usize = 1 << 12;
/// The maximum number of words from `{1..N}` and `{a,b}`.
const BRACES_MAX: usize = 10_000;

/// The reason why an expansion stops.
pub(super) enum Stop {
    /// It needs the output of these commands first.
    Needs(Arc<Script>),
    /// The expansion fails, and so does the command.
    Fails(String),
    /// The expansion is not simulated, or is over a limit that a real shell does not have.
    Unsupported(String),
    /// This variable is not set, under `set -u`.
    Unset(String),
}

impl Stop {
    fn too_long() -> Self {
        Self::Unsupported("argument list too long".to_owned())
    }

    fn of_arithmetic(why: Classified) -> Self {
        if why.is_unsupported {
            Self::Unsupported(why.error)
        } else {
            Self::Fails(why.error)
        }
    }
}

pub(super) struct Expander<'e> {
    /// A copy of the shell. Assignments only take effect if the expansion succeeds.
    pub(super) shell: Shell,
    files: &'e Files,
    /// Whether a pattern was matched against the files.
    pub(super) has_listed_files: bool,
    /// The outputs of the substitutions that have run, in order.
    results: &'e [Arc<str>],
    /// How many of them have been used.
    used: usize,
    /// How many bytes the words have so far.
    length: usize,
    /// Whether the operand of `${NAME:-...}` is expanded.
    is_operand: bool,
    /// The size of the texts that it has made.
    made_bytes: Cell<usize>,
    allowance: &'e Allowance,
}

/// A field as text, and as a pattern in which quoted letters are escaped.
#[derive(Default)]
struct ExpandedField {
    text: String,
    pattern: String,
    is_pattern: bool,
}

#[derive(Default)]
struct ExpandedFields {
    done: Vec<ExpandedField>,
    open: Option<ExpandedField>,
    /// Whether values are split into fields.
    splits: bool,
}

impl ExpandedFields {
    fn push(&mut self, text: &str, is_quoted: bool) {
        let field = self.open.get_or_insert_default();
        field.text.push_str(text);
        for letter in text.chars() {
            let is_special = matches!(letter, '*' | '?' | '[' | ']' | '\\' | '-' | '!' | '^');
            if is_special && is_quoted {
                field.pattern.push('\\');
            }
            field.is_pattern |= !is_quoted && matches!(letter, '*' | '?' | '[');
            field.pattern.push(letter);
        }
    }

    fn end(&mut self) {
        self.done.extend(self.open.take());
    }

    /// Adds the value of a variable or a substitution.
    fn push_value(&mut self, value: &str, is_quoted: bool, separators: &str) {
        if is_quoted || !self.splits {
            return self.push(value, is_quoted);
        }
        for part in value.split_inclusive(|letter| separators.contains(letter)) {
            let field = part.trim_end_matches(|letter| separators.contains(letter));
            let is_visible = part.len() > field.len() && !part.ends_with([' ', '\t', '\n']);
            // Two adjacent separators other than whitespace enclose an empty field.
            if !field.is_empty() || is_visible {
                self.push(field, false);
            }
            if part.len() > field.len() {
                self.end();
            }
        }
    }
}

impl<'e> Expander<'e> {
    pub(super) fn new(
        shell: &Shell,
        files: &'e Files,
        results: &'e [Arc<str>],
        allowance: &'e Allowance,
    ) -> Self {
        Self {
            shell: shell.clone(),
            files,
            results,
            used: 0,
            has_listed_files: false,
            length: 0,
            is_operand: false,
            made_bytes: Cell::new(0),
            allowance,
        }
    }

    /// Pays for the expansion, and returns the shell with its assignments.
    pub(super) fn finish(self) -> Shell {
        let bytes = self.made_bytes.get().min(MADE_BYTES_MAX);
        self.allowance.spend(Expense::passing(bytes as u64));
        // An assignment copies the list of variables.
        self.allowance
            .spend(Expense::work(self.shell.variable_count()));
        self.shell
    }

    /// Notes a text that is about to be made.
    fn make(&self, bytes: usize) -> Result<(), Stop> {
        self.made_bytes
            .set(self.made_bytes.get().saturating_add(bytes));
        if self.made_bytes.get() > MADE_BYTES_MAX || !self.allowance.lasts() {
            return Err(Stop::too_long());
        }
        Ok(())
    }

    /// Whether a text matches a pattern. False if the allowance ends.
    pub(super) fn matches(&self, pattern: &str, text: &str) -> bool {
        self.allowance
            .spend_product(pattern.len() + 8, text.len() + 8)
            && matches(pattern, text)
    }

    /// Appends the fields of a word: none, one or several.
    pub(super) fn fields(&mut self, word: &Word, all: &mut Vec<String>) -> Result<(), Stop> {
        if let Some(text) = word.plain().filter(|_| !self.is_operand) {
            self.make(text.len() + WORD_BYTES)?;
            all.push(text.to_owned());
            self.length += text.len() + 1;
            return self.check_length();
        }
        let start = all.len();
        for word in self.braces(word, 0)? {
            let mut fields = ExpandedFields {
                splits: true,
                ..ExpandedFields::default()
            };
            self.parts(&word, &mut fields)?;
            fields.end();
            for field in fields.done {
                let found = if field.is_pattern {
                    self.has_listed_files |= field.text != "[";
                    self.file_names(&field.pattern)?
                } else {
                    Vec::new()
                };
                if found.is_empty() {
                    all.push(field.text);
                } else {
                    all.extend(found);
                }
            }
        }
        self.length += all[start..]
            .iter()
            .map(|field| field.len() + 1)
            .sum::<usize>();
        self.check_length()
    }

    /// Expands a word without splitting it, such as a value or a file name.
    pub(super) fn text(&mut self, word: &Word) -> Result<String, Stop> {
        let field = self.whole(word)?;
        self.length += field.text.len();
        self.check_length()?;
        Ok(field.text)
    }

    /// Expands a word to a pattern.
    pub(super) fn pattern(&mut self, word: &Word) -> Result<String, Stop> {
        Ok(self.whole(word)?.pattern)
    }

    fn whole(&mut self, word: &Word) -> Result<ExpandedField, Stop> {
        let mut fields = ExpandedFields::default();
        self.parts(word, &mut fields)?;
        Ok(fields.open.unwrap_or_default())
    }

    fn check_length(&self) -> Result<(), Stop> {
        if self.length > COMMAND_BYTES_MAX {
            return Err(Stop::too_long());
        }
        Ok(())
    }

    fn parts(&mut self, word: &Word, fields: &mut ExpandedFields) -> Result<(), Stop> {
        for (index, part) in word.parts.iter().enumerate() {
            let is_quoted = part.is_quoted;
            match &part.kind {
                PartKind::Text(text) => {
                    self.make(text.len())?;
                    let home = text.strip_prefix('~').filter(|_| index == 0 && !is_quoted);
                    let home = home.filter(|rest| rest.is_empty() || rest.starts_with('/'));
                    match home.zip(self.shell.value("HOME")) {
                        Some((rest, home)) => {
                            self.make(home.len())?;
                            fields.push(home, true);
                            fields.push(rest, false);
                        }
                        // The operand of `${NAME:-...}` is split like a value.
                        None if self.is_operand => self.push_value(text, is_quoted, fields)?,
                        None => fields.push(text, is_quoted),
                    }
                }
                PartKind::Variable(name, None)
                    if self.shell.options.refuses_unset
                        && super::parse::is_name(name)
                        && self.shell.value(name).is_none() =>
                {
                    return Err(Stop::Unset(name.clone()));
                }
                PartKind::Variable(name, operation) => {
                    self.variable(name, operation.as_ref(), is_quoted, fields)?;
                }
                PartKind::Command(script) => {
                    let Some(result) = self.results.get(self.used) else {
                        return Err(Stop::Needs(Arc::clone(script)));
                    };
                    self.used += 1;
                    self.push_value(result, is_quoted, fields)?;
                }
                PartKind::Arithmetic(expression) => {
                    let text = self.text(expression)?;
                    let value =
                        arithmetic::value(&text, &mut self.shell).map_err(Stop::of_arithmetic)?;
                    self.push_value(&value.to_string(), is_quoted, fields)?;
                }
            }
        }
        Ok(())
    }

    fn operand(&mut self, word: &Word, fields: &mut ExpandedFields) -> Result<(), Stop> {
        let before = std::mem::replace(&mut self.is_operand, true);
        let pushed = self.parts(word, fields);
        self.is_operand = before;
        pushed
    }

    fn push_value(
        &self,
        value: &str,
        is_quoted: bool,
        fields: &mut ExpandedFields,
    ) -> Result<(), Stop> {
        let separators = self.shell.value("IFS").unwrap_or(" \t\n");
        self.make(value.len())?;
        if !is_quoted && fields.splits {
            self.allowance.spend_product(value.len(), separators.len());
            self.make(0)?;
            self.make(value.matches(|it| separators.contains(it)).count() * WORD_BYTES)?;
        }
        fields.push_value(value, is_quoted, separators);
        Ok(())
    }

    fn variable(
        &mut self,
        name: &str,
        operation: Option<&(Expansion, Word)>,
        is_quoted: bool,
        fields: &mut ExpandedFields,
    ) -> Result<(), Stop> {
        let arguments = Arc::clone(&self.shell.arguments);
        let arguments = arguments.get(1..).unwrap_or_default();
        if name == "@" && operation.is_none() && fields.splits {
            for (index, argument) in arguments.iter().enumerate() {
                self.make(WORD_BYTES)?;
                if index > 0 {
                    fields.end();
                }
                self.push_value(argument, is_quoted, fields)?;
            }
            return Ok(());
        }
        let value = match name {
            "?" => Some(self.shell.status.to_string()),
            "#" => Some(arguments.len().to_string()),
            "@" | "*" => Some(arguments.join(" ")),
            "$" | "!" => Some("1".to_owned()),
            "-" => Some(String::new()),
            _ => match name.parse::<usize>() {
                Ok(number) => self.shell.arguments.get(number).cloned(),
                Err(_) => self.shell.value(name).map(str::to_owned),
            },
        };
        let Some((operation, operand)) = operation else {
            self.push_value(&value.unwrap_or_default(), is_quoted, fields)?;
            return Ok(());
        };
        self.make(value.as_ref().map_or(0, String::len))?;
        let is_missing = |counts_empty: bool| match &value {
            None => true,
            Some(value) => counts_empty && value.is_empty(),
        };
        match *operation {
            Expansion::Length => {
                let length = value.unwrap_or_default().chars().count();
                self.push_value(&length.to_string(), is_quoted, fields)?;
            }
            Expansion::Default(counts_empty) if is_missing(counts_empty) => {
                self.operand(operand, fields)?;
            }
            Expansion::Alternative(counts_empty) => {
                if !is_missing(counts_empty) {
                    self.operand(operand, fields)?;
                }
            }
            Expansion::Assign(counts_empty) if is_missing(counts_empty) => {
                let text = self.text(operand)?;
                self.push_value(&text, is_quoted, fields)?;
                self.shell.set(name, text);
            }
            Expansion::Require(counts_empty) if is_missing(counts_empty) => {
                let text = self.text(operand)?;
                let why = if text.is_empty() {
                    "parameter not set"
                } else {
                    &text
                };
                return Err(Stop::Fails(format!("{name}: {why}")));
            }
            Expansion::CutStart(is_longest) | Expansion::CutEnd(is_longest) => {
                let value = value.unwrap_or_default();
                if value.len() > CUT_LENGTH_MAX {
                    let why = format!("{name}: too long for `#` and `%`");
                    return Err(Stop::Unsupported(why));
                }
                let pattern = self.pattern(operand)?;
                let is_start = matches!(operation, Expansion::CutStart(_));
                self.allowance
                    .spend_product(value.len() * value.len() / 2 + 8, pattern.len() + 1);
                self.make(0)?;
                let rest = cut(&value, &pattern, is_start, is_longest);
                self.push_value(rest, is_quoted, fields)?;
            }
            Expansion::Default(_) | Expansion::Assign(_) | Expansion::Require(_) => {
                self.push_value(&value.unwrap_or_default(), is_quoted, fields)?;
            }
        }
        Ok(())
    }

    /// The sorted names of the files that match a pattern.
    fn file_names(&self, pattern: &str) -> Result<Vec<String>, Stop> {
        let mut found = vec![String::new()];
        let mut components = pattern.split('/').peekable();
        while let Some(component) = components.next() {
            let is_last = components.peek().is_none();
            let mut next = Vec::new();
            for before in found {
                self.make(self.shell.directory.len() + before.len())?;
                let place = absolute(&self.shell.directory, &before);
                let names = if component.contains(['*', '?', '[']) {
                    self.allowance.spend(Expense::work(self.files.count()));
                    let mut names = self.files.list(&place);
                    names.retain(|name| {
                        (component.starts_with('.') || !name.starts_with('.'))
                            && self.matches(component, name)
                    });
                    names
                } else {
                    vec![component.replace('\\', "")]
                };
                for name in names {
                    self.make(before.len() + name.len() + WORD_BYTES)?;
                    let path = format!("{before}{name}");
                    if is_last {
                        if self.files.exists(&absolute(&self.shell.directory, &path)) {
                            next.push(path);
                        }
                    } else {
                        next.push(path + "/");
                    }
                }
            }
            found = next;
        }
        Ok(found)
    }

    /// Brace expansion: `{1..3}` and `{a,b}`.
    fn braces(&self, word: &Word, depth: usize) -> Result<Vec<Word>, Stop> {
        if depth > NESTING_MAX {
            self.allowance
                .refuse("stopped: braces are over the limit of nesting, 64 levels");
        }
        let size = size_of_word(word);
        self.make(size)?;
        if !self.shell.is_bash {
            return Ok(vec![word.clone()]);
        }
        let mut words = Vec::new();
        for (index, part) in word.parts.iter().enumerate() {
            let Part {
                is_quoted: false,
                kind: PartKind::Text(text),
            } = part
            else {
                continue;
            };
            let Some((before, inside, after)) = between_braces(text) else {
                continue;
            };
            for choice in choices(inside)? {
                self.make(size)?;
                let mut word = word.clone();
                word.parts[index].kind = PartKind::Text(before.to_owned());
                let mut rest = Word {
                    parts: word.parts.split_off(index + 1),
                };
                rest.parts.insert(
                    0,
                    Part {
                        is_quoted: false,
                        kind: PartKind::Text(format!("{choice}{after}")),
                    },
                );
                for rest in self.braces(&rest, depth + 1)? {
                    self.make(size)?;
                    let mut word = word.clone();
                    word.parts.extend(rest.parts);
                    words.push(word);
                }
                if words.len() > BRACES_MAX {
                    return Err(Stop::too_long());
                }
            }
            return Ok(words);
        }
        Ok(vec![word.clone()])
    }
}

/// The size of a copy of a word.
fn size_of_word(word: &Word) -> usize {
    let sizes = word.parts.iter().map(|part| match &part.kind {
        PartKind::Text(text) | PartKind::Variable(text, None) => text.len(),
        PartKind::Variable(name, Some((_, operand))) => name.len() + size_of_word(operand),
        PartKind::Arithmetic(expression) => size_of_word(expression),
        PartKind::Command(_) => 0,
    });
    sizes.map(|size| size + WORD_BYTES).sum()
}

/// Splits a text at its first braces that hold a list or a range: before, inside, after.
fn between_braces(text: &str) -> Option<(&str, &str, &str)> {
    // The start of each open brace, and whether it has a comma of its own.
    let mut open: Vec<(usize, bool)> = Vec::new();
    let mut first: Option<(usize, usize)> = None;
    for (at, byte) in text.bytes().enumerate() {
        match (byte, open.last_mut()) {
            (b'{', _) => open.push((at, false)),
            (b',', Some((_, is_list))) => *is_list = true,
            (b'}', Some(&mut (start, is_list))) => {
                open.pop();
                let is_first = first.is_none_or(|(known, _)| start < known);
                if is_first && (is_list || range(&text[start + 1..at]).is_some()) {
                    first = Some((start, at));
                }
            }
            _ => {}
        }
    }
    let (start, end) = first?;
    Some((&text[..start], &text[start + 1..end], &text[end + 1..]))
}

/// The ends of `1..3`.
fn range(inside: &str) -> Option<(i64, i64)> {
    let (from, to) = inside.split_once('.')?;
    Some((from.parse().ok()?, to.strip_prefix('.')?.parse().ok()?))
}

fn choices(inside: &str) -> Result<Vec<String>, Stop> {
    let Some((from, to)) = range(inside) else {
        let mut depth = 0;
        let is_between = |it| {
            depth += i32::from(it == '{') - i32::from(it == '}');
            it == ',' && depth == 0
        };
        return Ok(inside.split(is_between).map(str::to_owned).collect());
    };
    if from.abs_diff(to) >= BRACES_MAX as u64 {
        return Err(Stop::too_long());
    }
    let mut numbers: Vec<String> = (from.min(to)..=from.max(to))
        .map(|it| it.to_string())
        .collect();
    if from > to {
        numbers.reverse();
    }
    Ok(numbers)
}

/// Removes the prefix or suffix that matches a pattern.
fn cut<'v>(value: &'v str, pattern: &str, is_start: bool, is_longest: bool) -> &'v str {
    let places = value.char_indices().map(|(at, _)| at).chain([value.len()]);
    let mut places: Vec<usize> = places.collect();
    if is_start == is_longest {
        places.reverse();
    }
    let parts = places.into_iter().map(|at| value.split_at(at));
    for (start, end) in parts {
        let (cut, rest) = if is_start { (start, end) } else { (end, start) };
        if matches(pattern, cut) {
            return rest;
        }
    }
    value
}
