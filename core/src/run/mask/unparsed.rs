//! Collects the values to hide from a text that cannot be parsed, because the parse error quotes
//! some of its lines.

use serde_json::Value;

use super::assignments::assigned_value;
use super::values::{KnownValues, ValueSource};

/// The keys under which environment variables are listed in scenarios, stack files and the output
/// of `inspect`.
const ENVIRONMENT_KEYS: [&str; 3] = ["environment:", "Env:", "\"Env\":"];
const QUOTES: [char; 2] = ['"', '\''];

impl KnownValues {
    /// Adds what looks like the values of variables in a scenario, a stack file or the output of
    /// `inspect`. The text need not be valid.
    pub fn add_unparsed(&mut self, text: &str) {
        // The indentation of the enclosing `environment` or `Env` key, if the current line is below
        // one.
        let mut key_indent: Option<usize> = None;
        for line in text.lines().filter(|line| !line.trim().is_empty()) {
            let content = line.trim_start();
            let indent = line.len() - content.len();

            // In YAML, the items of a list may be indented as far as their key.
            let is_below_key = key_indent.is_some_and(|key_indent| {
                indent > key_indent || (indent == key_indent && content.starts_with("- "))
            });
            if is_below_key {
                self.add_entry(content.trim_start_matches("- "));
            } else {
                key_indent = ENVIRONMENT_KEYS.iter().find_map(|key| line.find(key));
            }

            self.add_inline_entries(line);
            self.add_assignments(content);
            self.add_credentials_in(&[content.to_owned()]);
        }

        self.add_lists(text);
        self.add_json(text);
        self.add_written(text);
    }

    /// Adds the entries that are on the line of their key, as in `environment: [A=1, B=2]`.
    fn add_inline_entries(&mut self, line: &str) {
        for key in ENVIRONMENT_KEYS {
            for entry in line.split(key).skip(1).flat_map(flow_entries) {
                self.add_entry(entry);
            }
        }
    }

    /// Adds the credentials in each list of YAML or JSON, since it may hold the words of a command.
    pub(super) fn add_lists(&mut self, text: &str) {
        let unquoted = |item: &str| item.trim().trim_matches(['"', '\'', '\\']).to_owned();

        // Lists in brackets.
        for after_bracket in text.split('[').skip(1) {
            let list = after_bracket.split(']').next().unwrap_or_default();
            let words: Vec<String> = list.split(',').map(unquoted).collect();
            self.add_credentials_in(&words);
        }

        // Lists with an item on each line. Any other line ends such a list.
        let item_of_each_line: Vec<Option<&str>> = text
            .lines()
            .map(|line| line.trim_start().strip_prefix("- "))
            .collect();
        for list in item_of_each_line.split(Option::is_none) {
            let words: Vec<String> = list.iter().flatten().map(|item| unquoted(item)).collect();
            // A list without an option, such as that of the steps, is not one command.
            if words.iter().any(|word| word.starts_with('-')) {
                self.add_credentials_in(&words);
            }
        }
    }

    /// Adds the credentials in the commands of the JSON that a text ends with, if it does.
    pub(super) fn add_json(&mut self, text: &str) {
        let Some(start) = text.find(['{', '[']) else {
            return;
        };
        let Ok(root) = serde_json::from_str::<Value>(&text[start..]) else {
            return;
        };

        let mut unvisited = vec![root];
        while let Some(value) = unvisited.pop() {
            let entrypoint = words_under(&value, &["Command", "Entrypoint"]);
            let arguments = words_under(&value, &["Args", "Cmd"]);
            self.add_command(&entrypoint, &arguments);
            self.add_credentials_in(&words_under(&value, &["Test"]));

            match value {
                Value::Array(items) => unvisited.extend(items),
                Value::Object(fields) => unvisited.extend(fields.into_values()),
                _ => {}
            }
        }
    }

    /// Adds the value to hide from `NAME=VALUE`, from `NAME: VALUE`, or from the continuation line
    /// of a value.
    fn add_entry(&mut self, entry: &str) {
        let entry = entry.trim().trim_end_matches(',');
        let (name, value) = entry.split_once(['=', ':']).unwrap_or(("", entry));
        let name = name.trim_matches(QUOTES);
        let value = value.trim();

        if let Some(after_quote) = value.strip_prefix(QUOTES) {
            // Also hide the text inside the quotes alone, because a comment or a bracket may
            // follow.
            let quoted = after_quote.split(QUOTES).next().unwrap_or_default();
            self.add(ValueSource::Environment, name, quoted);
        } else if let Some(alias) = value.strip_prefix('*') {
            // YAML reads such a value as an alias, and its error quotes it without the `*`.
            self.add(ValueSource::Environment, name, alias);
        }
        self.add(ValueSource::Environment, name, value.trim_matches(QUOTES));
    }

    /// Adds each `NAME=VALUE` with a name in capitals, as after `-e` and `export`.
    fn add_assignments(&mut self, line: &str) {
        let is_name_letter =
            |letter: char| letter.is_ascii_uppercase() || letter.is_ascii_digit() || letter == '_';

        let mut unread = line;
        while let Some((before_equals, after_equals)) = unread.split_once('=') {
            let before_name = before_equals.trim_end_matches(is_name_letter);
            let name = &before_equals[before_name.len()..];
            let is_whole_name = name.starts_with(char::is_alphabetic)
                && !before_name.ends_with(char::is_alphanumeric);

            if is_whole_name {
                let value = assigned_value(before_name, after_equals);
                self.add(ValueSource::Environment, name, value);
                unread = &after_equals.trim_start_matches(QUOTES)[value.len()..];
            } else {
                unread = after_equals;
            }
        }
    }
}

/// Returns the strings that a JSON object has under any of some keys, alone or in lists.
fn words_under(object: &Value, keys: &[&str]) -> Vec<String> {
    let mut words = Vec::new();
    for (name, value) in object.as_object().into_iter().flatten() {
        // The engine ignores the case of keys.
        if !keys.iter().any(|key| name.eq_ignore_ascii_case(key)) {
            continue;
        }
        match value {
            Value::String(word) => words.push(word.clone()),
            Value::Array(items) => {
                words.extend(items.iter().filter_map(Value::as_str).map(str::to_owned));
            }
            _ => {}
        }
    }
    words
}

/// Returns the entries of the list or mapping in brackets that a text begins with, each with the
/// comma after it.
fn flow_entries(text: &str) -> Vec<&str> {
    let Some(inner) = text.trim_start().strip_prefix(['[', '{']) else {
        return Vec::new();
    };

    let mut entries = Vec::new();
    let mut entry_start = 0;
    let mut nesting = 0;
    let mut open_quote = None;
    for (at, letter) in inner.char_indices() {
        match letter {
            _ if open_quote == Some(letter) => open_quote = None,
            // Brackets and commas mean nothing inside quotes.
            _ if open_quote.is_some() => {}
            '"' | '\'' => open_quote = Some(letter),
            '[' | '{' => nesting += 1,
            ']' | '}' if nesting > 0 => nesting -= 1,
            ']' | '}' => {
                entries.push(&inner[entry_start..at]);
                return entries;
            }
            ',' if nesting == 0 => {
                entries.push(&inner[entry_start..=at]);
                entry_start = at + 1;
            }
            _ => {}
        }
    }

    // The text ends while a bracket or a quote is still open. A bracket at its very end was
    // probably meant to close the list, so it is no part of the value.
    let last = &inner[entry_start..];
    if !last.is_empty() {
        entries.push(last.strip_suffix([']', '}']).unwrap_or(last));
    }
    entries
}
