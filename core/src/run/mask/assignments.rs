//! Finds the names to which a text gives values, without parsing it.

const QUOTES: [char; 3] = ['"', '\'', '\\'];
/// The words after which `NAME=VALUE` sets a variable, or begins an env file.
const ASSIGNING_WORDS: [&str; 6] = ["-e", "--env", "--env-add", "export", "echo", "%s"];
/// The options of `docker secret create` that are followed by a value.
const SECRET_OPTIONS: [&str; 5] = ["-d", "--driver", "-l", "--label", "--template-driver"];

/// Returns the variables and secrets that get values in commands, env files, YAML or JSON.
pub(super) fn names_with_values(text: &str) -> Vec<&str> {
    let mut names: Vec<&str> = text.lines().flat_map(assigned_variables).collect();
    names.extend(
        text.split("secret create")
            .skip(1)
            .filter_map(created_secret),
    );

    for block in blocks_under(text, &["secrets", "configs"]) {
        // The content of a config or a secret of a cluster.
        names.extend(entries(block).filter(|key| *key == "Data"));
    }
    for block in blocks_under(text, &["secrets"]) {
        names.extend(secrets_from_files(block));
    }
    for block in blocks_under(text, &["environment", "env", "Env"]) {
        names.extend(entries(block));
    }
    names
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

/// Returns each `NAME` of `NAME=VALUE` that is a variable, unlike that of a label or a constraint.
fn assigned_variables(line: &str) -> impl Iterator<Item = &str> {
    line.match_indices('=').filter_map(|(at, _)| {
        let (before, name) = split_last_name(&line[..at]);
        let value = &line[at + 1..];
        if name.is_empty() || value.is_empty() || value.starts_with(' ') {
            return None;
        }

        let lead = before.trim_end_matches(['"', '\'', '\\', ' ', '\t', '=']);
        let is_announced = ASSIGNING_WORDS.iter().any(|word| {
            lead.strip_suffix(word)
                .is_some_and(|it| !it.ends_with(is_name_letter))
        });
        if is_announced && is_variable_name(name) {
            return Some(name);
        }

        let last_word = name.rsplit(['.', '-']).next()?;
        let begins_line = before.trim_end().is_empty() && last_word == name;
        let is_in_capitals = last_word.len() > 1 && !last_word.contains(char::is_lowercase);
        let is_variable = is_variable_name(last_word) && (begins_line || is_in_capitals);
        (is_variable && !value.starts_with("$(")).then_some(last_word)
    })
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

/// Returns the names in the entries `NAME=VALUE` and `NAME: VALUE` of a list or a mapping.
fn entries(block: &str) -> impl Iterator<Item = &str> {
    block.split(['\n', '[', '{', ',']).filter_map(|entry| {
        let entry = entry.trim_start_matches([' ', '\t', '-']);
        let (name, after_name) = split_name(entry.trim_start_matches(QUOTES));
        let after_quotes = after_name.trim_start_matches(QUOTES);
        // JSON needs no blank after its colon.
        let has_value = ["=", ": ", ":\""]
            .iter()
            .any(|it| after_quotes.starts_with(it));
        (has_value && is_variable_name(name)).then_some(name)
    })
}
