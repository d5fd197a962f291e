//! Word expansion: variables, command substitution, field splitting, file names (POSIX.1 2.6).
//!
//! A command substitution may take simulated time. So an expansion stops at one whose output is
//! missing, and starts again once the output is there.

use std::cell::Cell;
use std::sync::Arc;

use super::arithmetic;
use super::files::{Files, absolute, below};
use super::parse::is_name;
use super::pattern::matches;
use super::state::Shell;
use super::syntax::{Expansion, Part, PartKind, Script, Word};
use crate::base::budget::{Allowance, Expense, NESTING_MAX};
use crate::base::classified::Classified;

/// The maximum total length of the words of a command.
pub(crate) const COMMAND_BYTES_MAX: usize = 1 << 20;
/// The maximum total length of all texts that the expansion of a command makes.
const MADE_BYTES_MAX: usize = 8 * COMMAND_BYTES_MAX;
/// The overhead of a word in a list.
const WORD_BYTES: usize = 16;
/// The maximum length of a value in `${NAME#...}` and `${NAME%...}`, which try every possible
/// length.
const CUT_LENGTH_MAX: usize = 1 << 12;
/// The maximum number of words from `{1..N}` and `{a,b}`.
const BRACES_MAX: usize = 10_000;

/// The reason why an expansion stops.
pub(super) enum Stop {
    /// The expansion needs the output of these commands first.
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

    fn from_arithmetic_error(why: Classified) -> Self {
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
    substitution_outputs: &'e [Arc<str>],
    /// The index of the output for the next substitution.
    next_substitution: usize,
    /// The total length of the words so far.
    command_bytes: usize,
    /// Whether the operand of `${NAME:-...}` is expanded.
    is_operand: bool,
    /// The total length of all texts so far, including intermediate ones.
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

    fn end_field(&mut self) {
        self.done.extend(self.open.take());
    }

    /// Adds the value of a variable or a substitution.
    fn push_value(&mut self, value: &str, is_quoted: bool, separators: &str) {
        if is_quoted || !self.splits {
            return self.push(value, is_quoted);
        }

        for part in value.split_inclusive(|letter| separators.contains(letter)) {
            let field = part.trim_end_matches(|letter| separators.contains(letter));
            let has_separator = part.len() > field.len();
            let has_visible_separator = has_separator && !part.ends_with([' ', '\t', '\n']);
            // Two adjacent separators other than whitespace enclose an empty field.
            if !field.is_empty() || has_visible_separator {
                self.push(field, false);
            }
            if has_separator {
                self.end_field();
            }
        }
    }
}

impl<'e> Expander<'e> {
    pub(super) fn new(
        shell: &Shell,
        files: &'e Files,
        substitution_outputs: &'e [Arc<str>],
        allowance: &'e Allowance,
    ) -> Self {
        Self {
            shell: shell.clone(),
            files,
            substitution_outputs,
            next_substitution: 0,
            has_listed_files: false,
            command_bytes: 0,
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

    /// Counts a text that is about to be made, and fails if there is no room for it.
    fn reserve(&self, bytes: usize) -> Result<(), Stop> {
        self.made_bytes
            .set(self.made_bytes.get().saturating_add(bytes));
        self.check_budget()
    }

    fn check_budget(&self) -> Result<(), Stop> {
        if self.made_bytes.get() > MADE_BYTES_MAX || !self.allowance.can_continue() {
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
    pub(super) fn fields(&mut self, word: &Word, out: &mut Vec<String>) -> Result<(), Stop> {
        if !self.is_operand
            && let Some(text) = word.plain()
        {
            self.reserve(text.len() + WORD_BYTES)?;
            out.push(text.to_owned());
            return self.grow_command(text.len() + 1);
        }

        let first_new = out.len();
        for word in self.expand_braces(word, 0)? {
            let mut fields = ExpandedFields {
                splits: true,
                ..ExpandedFields::default()
            };
            self.push_word(&word, &mut fields)?;
            fields.end_field();
            for field in fields.done {
                self.expand_file_names(field, out)?;
            }
        }

        let new_bytes = out[first_new..].iter().map(|field| field.len() + 1).sum();
        self.grow_command(new_bytes)
    }

    /// Expands a word without splitting it, such as a value or a file name.
    pub(super) fn text(&mut self, word: &Word) -> Result<String, Stop> {
        let field = self.single_field(word)?;
        self.grow_command(field.text.len())?;
        Ok(field.text)
    }

    /// Expands a word to a pattern.
    pub(super) fn pattern(&mut self, word: &Word) -> Result<String, Stop> {
        Ok(self.single_field(word)?.pattern)
    }

    fn single_field(&mut self, word: &Word) -> Result<ExpandedField, Stop> {
        let mut fields = ExpandedFields::default();
        self.push_word(word, &mut fields)?;
        Ok(fields.open.unwrap_or_default())
    }

    fn grow_command(&mut self, bytes: usize) -> Result<(), Stop> {
        self.command_bytes += bytes;
        if self.command_bytes > COMMAND_BYTES_MAX {
            return Err(Stop::too_long());
        }
        Ok(())
    }

    /// Expands the tilde, variables, substitutions and arithmetic of a word.
    fn push_word(&mut self, word: &Word, fields: &mut ExpandedFields) -> Result<(), Stop> {
        for (index, part) in word.parts.iter().enumerate() {
            let is_quoted = part.is_quoted;
            match &part.kind {
                PartKind::Text(text) => {
                    let starts_word = index == 0;
                    self.push_text(text, starts_word, is_quoted, fields)?;
                }
                PartKind::Variable(name, None) => self.push_variable(name, is_quoted, fields)?,
                PartKind::Variable(name, Some((operation, operand))) => {
                    self.push_operation(name, *operation, operand, is_quoted, fields)?;
                }
                PartKind::Command(script) => {
                    let Some(output) = self.substitution_outputs.get(self.next_substitution) else {
                        return Err(Stop::Needs(Arc::clone(script)));
                    };
                    self.next_substitution += 1;
                    self.push_value(output, is_quoted, fields)?;
                }
                PartKind::Arithmetic(expression) => {
                    let text = self.text(expression)?;
                    let value = arithmetic::value(&text, &mut self.shell)
                        .map_err(Stop::from_arithmetic_error)?;
                    self.push_value(&value.to_string(), is_quoted, fields)?;
                }
            }
        }
        Ok(())
    }

    /// Adds literal text. At the start of a word, `~` is the home directory.
    fn push_text(
        &self,
        text: &str,
        starts_word: bool,
        is_quoted: bool,
        fields: &mut ExpandedFields,
    ) -> Result<(), Stop> {
        self.reserve(text.len())?;

        if starts_word
            && !is_quoted
            && let Some(subpath) = below(text, "~")
            && let Some(home) = self.shell.value("HOME")
        {
            self.reserve(home.len())?;
            fields.push(home, true);
            fields.push(subpath, false);
        } else if self.is_operand {
            // The operand of `${NAME:-...}` is split like a value.
            self.push_value(text, is_quoted, fields)?;
        } else {
            fields.push(text, is_quoted);
        }
        Ok(())
    }

    fn push_operand(&mut self, word: &Word, fields: &mut ExpandedFields) -> Result<(), Stop> {
        let was_operand = std::mem::replace(&mut self.is_operand, true);
        let result = self.push_word(word, fields);
        self.is_operand = was_operand;
        result
    }

    /// Adds the result of an expansion, which is split into fields unless it is quoted.
    fn push_value(
        &self,
        value: &str,
        is_quoted: bool,
        fields: &mut ExpandedFields,
    ) -> Result<(), Stop> {
        let separators = self.shell.value("IFS").unwrap_or(" \t\n");
        self.reserve(value.len())?;
        if !is_quoted && fields.splits {
            self.allowance.spend_product(value.len(), separators.len());
            self.check_budget()?;
            let separator_count = value.matches(|it| separators.contains(it)).count();
            self.reserve(separator_count * WORD_BYTES)?;
        }

        fields.push_value(value, is_quoted, separators);
        Ok(())
    }

    /// Expands `$NAME` or `${NAME}`.
    fn push_variable(
        &self,
        name: &str,
        is_quoted: bool,
        fields: &mut ExpandedFields,
    ) -> Result<(), Stop> {
        if self.shell.options.refuses_unset && is_name(name) && self.shell.value(name).is_none() {
            return Err(Stop::Unset(name.to_owned()));
        }

        // In `$@`, each argument begins a new field, even within quotes.
        if name == "@" && fields.splits {
            for (index, argument) in self.positional_parameters().iter().enumerate() {
                self.reserve(WORD_BYTES)?;
                if index > 0 {
                    fields.end_field();
                }
                self.push_value(argument, is_quoted, fields)?;
            }
            return Ok(());
        }

        let value = self.parameter(name).unwrap_or_default();
        self.push_value(&value, is_quoted, fields)
    }

    /// `$1`, `$2`, ...
    fn positional_parameters(&self) -> &[String] {
        self.shell.arguments.get(1..).unwrap_or_default()
    }

    /// The value of a variable, or of a positional or special parameter.
    fn parameter(&self, name: &str) -> Option<String> {
        match name {
            "?" => Some(self.shell.status.to_string()),
            "#" => Some(self.positional_parameters().len().to_string()),
            "@" | "*" => Some(self.positional_parameters().join(" ")),
            "$" | "!" => Some("1".to_owned()),
            "-" => Some(String::new()),
            _ => match name.parse::<usize>() {
                Ok(number) => self.shell.arguments.get(number).cloned(),
                Err(_) => self.shell.value(name).map(str::to_owned),
            },
        }
    }

    /// Expands a variable with an operation, such as `${NAME:-operand}`.
    fn push_operation(
        &mut self,
        name: &str,
        operation: Expansion,
        operand: &Word,
        is_quoted: bool,
        fields: &mut ExpandedFields,
    ) -> Result<(), Stop> {
        let value = self.parameter(name);
        let is_unset = value.is_none();
        let value = value.unwrap_or_default();
        self.reserve(value.len())?;

        // With a colon before the operator, an empty value counts as missing.
        let is_missing = |has_colon: bool| is_unset || (has_colon && value.is_empty());
        match operation {
            Expansion::Length => {
                let length = value.chars().count();
                self.push_value(&length.to_string(), is_quoted, fields)
            }
            // `${NAME:+operand}` expands to nothing without a value.
            Expansion::Alternative(has_colon) if is_missing(has_colon) => Ok(()),
            Expansion::Alternative(_) => self.push_operand(operand, fields),
            Expansion::Default(has_colon) if is_missing(has_colon) => {
                self.push_operand(operand, fields)
            }
            Expansion::Assign(has_colon) if is_missing(has_colon) => {
                let text = self.text(operand)?;
                self.push_value(&text, is_quoted, fields)?;
                self.shell.set(name, text);
                Ok(())
            }
            Expansion::Require(has_colon) if is_missing(has_colon) => {
                let text = self.text(operand)?;
                let why = if text.is_empty() {
                    "parameter not set"
                } else {
                    &text
                };
                Err(Stop::Fails(format!("{name}: {why}")))
            }
            Expansion::Default(_) | Expansion::Assign(_) | Expansion::Require(_) => {
                self.push_value(&value, is_quoted, fields)
            }
            Expansion::CutStart(is_longest) => {
                let pattern = self.pattern_to_cut(name, &value, operand)?;
                self.push_value(
                    without_prefix(&value, &pattern, is_longest),
                    is_quoted,
                    fields,
                )
            }
            Expansion::CutEnd(is_longest) => {
                let pattern = self.pattern_to_cut(name, &value, operand)?;
                self.push_value(
                    without_suffix(&value, &pattern, is_longest),
                    is_quoted,
                    fields,
                )
            }
        }
    }

    /// Expands the pattern of `#` or `%`, and pays for trying it on every length of the value.
    fn pattern_to_cut(&mut self, name: &str, value: &str, operand: &Word) -> Result<String, Stop> {
        if value.len() > CUT_LENGTH_MAX {
            let why = format!("{name}: too long for `#` and `%`");
            return Err(Stop::Unsupported(why));
        }

        let pattern = self.pattern(operand)?;
        let compared_bytes = value.len() * value.len() / 2;
        self.allowance
            .spend_product(compared_bytes + 8, pattern.len() + 1);
        self.check_budget()?;
        Ok(pattern)
    }

    /// Appends the files that a field matches, or the field itself if there are none.
    fn expand_file_names(
        &mut self,
        field: ExpandedField,
        out: &mut Vec<String>,
    ) -> Result<(), Stop> {
        if field.is_pattern {
            // A lone `[` is the name of a program.
            self.has_listed_files |= field.text != "[";
            let paths = self.matching_paths(&field.pattern)?;
            if !paths.is_empty() {
                out.extend(paths);
                return Ok(());
            }
        }

        out.push(field.text);
        Ok(())
    }

    /// The sorted names of the files that match a pattern.
    fn matching_paths(&self, pattern: &str) -> Result<Vec<String>, Stop> {
        // The paths that match the components so far.
        let mut paths = vec![String::new()];
        let mut components = pattern.split('/').peekable();
        while let Some(component) = components.next() {
            let is_last = components.peek().is_none();
            for parent in std::mem::take(&mut paths) {
                for name in self.matching_names(&parent, component)? {
                    self.reserve(parent.len() + name.len() + WORD_BYTES)?;
                    let path = format!("{parent}{name}");
                    if !is_last {
                        paths.push(path + "/");
                    } else if self.files.exists(&absolute(&self.shell.directory, &path)) {
                        paths.push(path);
                    }
                }
            }
        }
        Ok(paths)
    }

    /// The names in a directory that match one component of a pattern. A component without
    /// wildcards stands for itself, whether or not it exists.
    fn matching_names(&self, parent: &str, component: &str) -> Result<Vec<String>, Stop> {
        self.reserve(self.shell.directory.len() + parent.len())?;
        if !component.contains(['*', '?', '[']) {
            return Ok(vec![component.replace('\\', "")]);
        }

        self.allowance.spend(Expense::work(self.files.count()));
        let mut names = self.files.list(&absolute(&self.shell.directory, parent));
        names.retain(|name| {
            let is_hidden = name.starts_with('.') && !component.starts_with('.');
            !is_hidden && self.matches(component, name)
        });
        Ok(names)
    }

    /// The words that `{1..3}` and `{a,b}` make of a word in bash. Reserves room for each copy of
    /// the word on the way. `depth` counts the pairs of braces that are already expanded.
    fn expand_braces(&self, word: &Word, depth: usize) -> Result<Vec<Word>, Stop> {
        if depth > NESTING_MAX {
            // After this refusal, `reserve` fails and so ends the recursion.
            self.allowance
                .refuse("stopped: braces are over the limit of nesting, 64 levels");
        }
        let word_bytes = size_of_word(word);
        self.reserve(word_bytes)?;

        if !self.shell.is_bash {
            return Ok(vec![word.clone()]);
        }
        let Some(braces) = BraceGroup::first_in(word) else {
            return Ok(vec![word.clone()]);
        };

        let mut words = Vec::new();
        for choice in brace_choices(braces.inside)? {
            self.reserve(word_bytes)?;
            // Only the tail can have further braces.
            let (head, tail) = braces.split_with_choice(word, &choice);
            for expanded_tail in self.expand_braces(&tail, depth + 1)? {
                self.reserve(word_bytes)?;
                let mut joined = head.clone();
                joined.parts.extend(expanded_tail.parts);
                words.push(joined);
            }

            if words.len() > BRACES_MAX {
                return Err(Stop::too_long());
            }
        }
        Ok(words)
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

/// An unquoted part of a word that reads `before{inside}after`, with a list or a range inside.
struct BraceGroup<'w> {
    part_index: usize,
    before: &'w str,
    inside: &'w str,
    after: &'w str,
}

impl<'w> BraceGroup<'w> {
    fn first_in(word: &'w Word) -> Option<Self> {
        for (part_index, part) in word.parts.iter().enumerate() {
            if !part.is_quoted
                && let PartKind::Text(text) = &part.kind
                && let Some((open, close)) = find_braces(text)
            {
                return Some(Self {
                    part_index,
                    before: &text[..open],
                    inside: &text[open + 1..close],
                    after: &text[close + 1..],
                });
            }
        }
        None
    }

    /// Replaces the braces by one of their choices, and splits the word before that choice.
    fn split_with_choice(&self, word: &Word, choice: &str) -> (Word, Word) {
        let mut head = word.clone();
        head.parts[self.part_index].kind = PartKind::Text(self.before.to_owned());

        let mut tail_parts = head.parts.split_off(self.part_index + 1);
        let chosen = Part {
            is_quoted: false,
            kind: PartKind::Text(format!("{choice}{}", self.after)),
        };
        tail_parts.insert(0, chosen);
        (head, Word { parts: tail_parts })
    }
}

/// The offsets of the first pair of braces that holds a list or a range.
fn find_braces(text: &str) -> Option<(usize, usize)> {
    // The start of each open brace, and whether it has a comma of its own.
    let mut open: Vec<(usize, bool)> = Vec::new();
    let mut first: Option<(usize, usize)> = None;
    for (at, byte) in text.bytes().enumerate() {
        match (byte, open.last_mut()) {
            (b'{', _) => open.push((at, false)),
            (b',', Some((_, is_list))) => *is_list = true,
            (b'}', Some(&mut (start, is_list))) => {
                open.pop();
                // An outer pair closes later, but begins earlier.
                let is_first = first.is_none_or(|(first_start, _)| start < first_start);
                if is_first && (is_list || parse_range(&text[start + 1..at]).is_some()) {
                    first = Some((start, at));
                }
            }
            _ => {}
        }
    }
    first
}

/// The ends of `1..3`.
fn parse_range(inside: &str) -> Option<(i64, i64)> {
    let (from, to) = inside.split_once('.')?;
    Some((from.parse().ok()?, to.strip_prefix('.')?.parse().ok()?))
}

/// The numbers of `1..3`, or the items of `a,b`.
fn brace_choices(inside: &str) -> Result<Vec<String>, Stop> {
    let Some((from, to)) = parse_range(inside) else {
        return Ok(split_at_outer_commas(inside));
    };
    if from.abs_diff(to) >= BRACES_MAX as u64 {
        return Err(Stop::too_long());
    }

    let mut numbers: Vec<String> = (from.min(to)..=from.max(to))
        .map(|number| number.to_string())
        .collect();
    if from > to {
        numbers.reverse();
    }
    Ok(numbers)
}

fn split_at_outer_commas(list: &str) -> Vec<String> {
    let mut depth = 0;
    let is_outer_comma = |letter: char| {
        match letter {
            '{' => depth += 1,
            '}' => depth -= 1,
            _ => {}
        }
        letter == ',' && depth == 0
    };
    list.split(is_outer_comma).map(str::to_owned).collect()
}

/// Removes the shortest or the longest prefix that matches a pattern, if any does.
fn without_prefix<'v>(value: &'v str, pattern: &str, is_longest: bool) -> &'v str {
    let mut ends = char_boundaries(value).filter(|&end| matches(pattern, &value[..end]));
    let end = if is_longest {
        ends.next_back()
    } else {
        ends.next()
    };
    &value[end.unwrap_or(0)..]
}

/// Removes the shortest or the longest suffix that matches a pattern, if any does.
fn without_suffix<'v>(value: &'v str, pattern: &str, is_longest: bool) -> &'v str {
    let mut starts = char_boundaries(value).filter(|&start| matches(pattern, &value[start..]));
    let start = if is_longest {
        starts.next()
    } else {
        starts.next_back()
    };
    &value[..start.unwrap_or(value.len())]
}

/// The offsets at which a text can be split, including both ends.
fn char_boundaries(text: &str) -> impl DoubleEndedIterator<Item = usize> {
    text.char_indices().map(|(at, _)| at).chain([text.len()])
}
