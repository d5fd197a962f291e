//! Finds the names to which a text gives values, without parsing it.

use crate::base::credentials;

const QUOTES: [char; 3] = ['"', '\'', '\\'];
/// The words after which `NAME=VALUE` sets a variable.
const ASSIGNING_WORDS: [&str; 4] = ["-e", "--env", "--env-add", "export"];
/// The words after which `NAME=VALUE` may begin an env file.
const PRINTING_WORDS: [&str; 3] = ["echo", "printf", "%s"];
/// The options of `docker secret create` that are followed by a value.
const SECRET_OPTIONS: [&str; 5] = ["-d", "--driver", "-l", "--label", "--template-driver"];

/// A variable or a secret that gets a value.
pub(super) struct NamedValue<'t> {
    pub(super) name: &'t str,
    /// Empty if the value stands elsewhere, as in a file or in another variable.
    pub(super) value: &'t str,
    /// Whether a command writes it into a file.
    pub(super) is_in_env_file: bool,
}

impl<'t> NamedValue<'t> {
    const fn new(name: &'t str, value: &'t str) -> Self {
        Self {
            name,
            value,
            is_in_env_file: false,
        }
    }
}

/// Returns the variables and secrets that get values in commands, env files, YAML or JSON.
pub(super) fn named_values(text: &str) -> Vec<NamedValue<'_>> {
    let without_value = |name| NamedValue::new(name, "");

    let mut values: Vec<NamedValue<'_>> = text.lines().flat_map(assigned_variables).collect();
    let calls = text.split("secret create").skip(1);
    values.extend(calls.filter_map(created_secret).map(without_value));

    for block in blocks_under(text, &["secrets", "configs"]) {
        // The content of a config or a secret of a cluster.
        values.extend(entries(block).filter(|entry| entry.name == "Data"));
    }
    for block in blocks_under(text, &["secrets"]) {
        values.extend(secrets_from_files(block).into_iter().map(without_value));
    }
    for block in blocks_under(text, &["environment", "env", "Env"]) {
        values.extend(entries(block));
    }
    values
}

pub(super) const fn is_name_letter(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || matches!(letter, '_' | '.' | '-')
}

/// Splits a text into the name that it begins with, which may be empty, and the rest.
fn split_name(text: &str) -> (&str, &str) {
    text.split_at(text.find(|it| !is_name_letter(it)).unwrap_or(text.len()))
}

/// Splits a text before the name that it ends with, which may be empty.
fn split_last_name(text: &str) -> (&str, &str) {
    text.split_at(text.trim_end_matches(is_name_letter).len())
}

fn is_variable_name(name: &str) -> bool {
    name.starts_with(|it: char| it.is_ascii_alphabetic() || it == '_')
}

/// Returns each `NAME=VALUE` that sets a variable, unlike that of a label or a constraint.
fn assigned_variables(line: &str) -> Vec<NamedValue<'_>> {
    let last_redirection_at = line.rfind('>').max(line.rfind("| tee"));
    let mut variables = Vec::new();
    let mut read_until = 0;

    for (at, _) in line.match_indices('=') {
        let (before, word) = split_last_name(&line[..at]);
        let after = &line[at + 1..];
        let Some(name) = variable_name(before, word, after) else {
            continue;
        };

        // An assignment inside a value is hidden with that value.
        let mut value = "";
        if at >= read_until {
            value = assigned_value(before, after);
            read_until = at + 1 + value.len();
        }
        variables.push(NamedValue {
            is_in_env_file: follows(before, &PRINTING_WORDS) && last_redirection_at > Some(at),
            ..NamedValue::new(name, literal_value(value))
        });
    }
    variables
}

/// Returns the variable that `word` sets with an `=`, by the texts before and after the two.
fn variable_name<'t>(before: &str, word: &'t str, after: &str) -> Option<&'t str> {
    if word.is_empty() || after.is_empty() || after.starts_with(' ') {
        return None;
    }
    let is_announced = follows(before, &ASSIGNING_WORDS) || follows(before, &PRINTING_WORDS);
    if is_announced && is_variable_name(word) {
        return Some(word);
    }

    let last_word = word.rsplit(['.', '-']).next()?;
    let begins_line = before.trim_end().is_empty() && last_word == word;
    let is_in_capitals = last_word.len() > 1 && !last_word.contains(char::is_lowercase);
    let is_variable = is_variable_name(last_word) && (begins_line || is_in_capitals);
    (is_variable && !after.starts_with("$(")).then_some(last_word)
}

/// Whether a text ends with one of some words, apart from quotes and blanks.
fn follows(before: &str, words: &[&str]) -> bool {
    let lead = before.trim_end_matches(['"', '\'', '\\', ' ', '\t', '=']);
    words.iter().any(|word| {
        lead.strip_suffix(word)
            .is_some_and(|it| !it.ends_with(is_name_letter))
    })
}

/// Returns the value that the text after an `=` begins with. A quote may open before the value, as
/// in `A="b c"`, or before the name, as in `"A=b c"`.
pub(super) fn assigned_value<'t>(before_name: &str, after_equals: &'t str) -> &'t str {
    let is_quote = |letter: &char| matches!(letter, '"' | '\'');
    let value_quote = after_equals.chars().next().filter(is_quote);
    let name_quote = before_name.chars().next_back().filter(is_quote);

    let text = after_equals.trim_start_matches(['"', '\'']);
    let end = match value_quote.or(name_quote) {
        Some(quote) => text.find(quote),
        None => text.find(|letter: char| letter.is_whitespace() || is_quote(&letter)),
    };
    &text[..end.unwrap_or(text.len())]
}

/// Returns a value without the operator after it. Returns nothing for a reference to a variable, a
/// conversion of `printf`, and the second half of `==`.
fn literal_value(value: &str) -> &str {
    let value = value.trim_end_matches([';', '\\']);
    let is_reference = credentials::is_placeholder(value) || value.starts_with("${");
    if is_reference || value == "%s" || value.starts_with('=') {
        ""
    } else {
        value
    }
}

/// Returns the name among the arguments of `docker secret create`.
fn created_secret(arguments: &str) -> Option<&str> {
    let mut words = arguments
        .strip_prefix(char::is_whitespace)?
        .split_whitespace();
    while let Some(word) = words.next() {
        let (name, _) = split_name(word.trim_start_matches(['"', '\'', '\\', '$', '{']));
        if SECRET_OPTIONS.contains(&word) {
            words.next();
        } else if !name.is_empty() && !name.starts_with('-') {
            return Some(name);
        }
    }
    None
}

/// Returns the key before each `file` under the `secrets` of a stack file.
fn secrets_from_files(block: &str) -> Vec<&str> {
    let mut names = Vec::new();
    let mut secret = "secrets";
    for (key, _) in keys(block) {
        match key {
            "file" => names.push(secret),
            "name" | "labels" | "template_driver" => {}
            _ => secret = key,
        }
    }
    names
}

/// Returns each name before a colon, with the place after that colon.
fn keys(text: &str) -> impl Iterator<Item = (&str, usize)> {
    text.match_indices(':').map(|(at, _)| {
        let (_, key) = split_last_name(text[..at].trim_end_matches(QUOTES));
        (key, at + 1)
    })
}

/// Returns the text under each key that is one of `wanted`, or ends in one as `x-env` does.
fn blocks_under<'t>(text: &'t str, wanted: &[&str]) -> Vec<&'t str> {
    let mut blocks = Vec::new();
    let mut read_until = 0;
    for (key, start) in keys(text) {
        let last_word = key.rsplit(['.', '-']).next().unwrap_or(key);
        if start >= read_until && wanted.contains(&last_word) {
            let block = in_brackets(&text[start..]).unwrap_or_else(|| indented_block(text, start));
            read_until = start + block.len();
            blocks.push(block);
        }
    }
    blocks
}

/// Returns the list or mapping in brackets that a text begins with. An open one has all the rest.
fn in_brackets(text: &str) -> Option<&str> {
    if !text.trim_start().starts_with(['[', '{']) {
        return None;
    }

    let mut depth = 0_usize;
    for (at, letter) in text.char_indices() {
        match letter {
            '[' | '{' => depth += 1,
            ']' | '}' if depth == 1 => return Some(&text[..at]),
            ']' | '}' => depth -= 1,
            _ => {}
        }
    }
    Some(text)
}

/// Returns the rest of the line at `start`, and the lines that are indented below it.
fn indented_block(text: &str, start: usize) -> &str {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let key_indent = indent(text[..start].rsplit('\n').next().unwrap_or_default());
    let is_below = |line: &&str| {
        // A list may be as deep as its key.
        let is_item = indent(line) == key_indent && line.trim_start().starts_with("- ");
        let has_no_content = line.trim().is_empty() || line.trim_start().starts_with('#');
        is_item || has_no_content || indent(line) > key_indent
    };

    let mut lines = text[start..].split_inclusive('\n');
    let rest_of_line = lines.next().unwrap_or_default();
    let below: usize = lines.take_while(is_below).map(str::len).sum();
    &text[start..start + rest_of_line.len() + below]
}

/// Returns the entries `NAME=VALUE` and `NAME: VALUE` of a list or a mapping.
fn entries(block: &str) -> impl Iterator<Item = NamedValue<'_>> {
    block.split(['\n', '[', '{', ',']).filter_map(|entry| {
        let entry = entry.trim_start_matches([' ', '\t', '-']);
        let (name, after_name) = split_name(entry.trim_start_matches(QUOTES));
        let after_quotes = after_name.trim_start_matches(QUOTES);

        // JSON needs no blank after its colon.
        let mut separators = ["=", ": ", ":\""].into_iter();
        let value = separators.find_map(|it| after_quotes.strip_prefix(it))?;
        let value = value.trim_matches([' ', '"', '\'', '\\', ']', '}']);

        // The entry was cut at the brace of `${NAME}`.
        let value = if value.ends_with('$') { "" } else { value };
        is_variable_name(name).then(|| NamedValue::new(name, literal_value(value)))
    })
}
