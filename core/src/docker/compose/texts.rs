//! Every text of stack files, as it is written and with its variables replaced. Files need not be
//! valid.

use std::cell::Cell;
use std::ops::Range;
use std::sync::Arc;

use super::input::ComposeInput;
use super::parse::parse;
use super::template::{SubstitutionError, expand};
use super::value::{ComposeNode, ComposeValue};
use crate::base::budget::TEXT_BYTES_MAX;
use crate::base::collections::FlatSet;
use crate::base::credentials;
use crate::docker::cli::values::split_command_line;
use crate::shell::{HostShells, absolute, directory};

/// A variable in a text of a stack file.
#[derive(Clone, Debug)]
pub(crate) struct VariableInText {
    pub(crate) name: String,
    /// Where its value is in the expanded text.
    pub(crate) range: Range<usize>,
}

/// What [`stack_texts`] has read.
pub(crate) struct TextsOfStack {
    pub(crate) texts: Vec<StackText>,
    /// The contents of the files that are no YAML.
    pub(crate) unparsed_files: Vec<Arc<str>>,
}

/// The scalars of one file, read without variables.
pub(crate) struct ScalarsOfFile {
    /// The decoded text of the file.
    pub(crate) source: String,
    pub(crate) texts: Vec<StackText>,
}

impl ScalarsOfFile {
    /// Returns `None` if the content is no mapping in YAML.
    pub(crate) fn read(content: &str) -> Option<Self> {
        let file = parse(content).ok()?;
        let mut reader = TextReader {
            client: &HostShells::default(),
            texts: Vec::new(),
            expanded_bytes: Cell::new(0),
        };
        reader.walk(&file.root, &mut Vec::new());

        Some(Self {
            source: ComposeInput::new(content).ok()?.text().to_owned(),
            texts: reader.texts,
        })
    }
}

/// A scalar of a stack file, or a variable of one of its env files.
#[derive(Clone, Debug)]
pub(crate) struct StackText {
    /// The keys that lead to it, such as `services`, `web`, `command`. An env file counts as
    /// `environment`.
    pub(crate) path: Vec<String>,
    pub(crate) written: String,
    pub(crate) expanded: String,
    /// The variables that it uses, set or not, and where each is in `expanded`.
    pub(crate) variables: Vec<VariableInText>,
    /// Whether docker refuses its `$`, with an error that quotes it as it is written.
    pub(crate) is_refused: bool,
    /// If it is an item of a list, a number that only the other items have too.
    pub(crate) list: Option<usize>,
    /// Whether its list, read as a command, has a credential with one of its unset variables.
    is_in_credential: bool,
    /// The text's line in the stack file.
    pub(crate) line: u32,
    /// Where the stack file has the text, with its anchor and its quotes.
    pub(crate) source: Range<usize>,
    /// The variables that are not set and have no default, so that docker takes them as empty.
    unset: Vec<String>,
    /// The variables that have no value, so that docker takes the default in the file.
    pub(crate) defaulted: Vec<String>,
}

/// The keys below which a text may hold a password.
const FREE_KEYS: [&str; 7] = [
    "command",
    "driver_opts",
    "entrypoint",
    "environment",
    "labels",
    "options",
    "test",
];

impl StackText {
    /// Returns the words of the text as a command. Docker splits a string, but no item of a list.
    pub(crate) fn words(&self) -> Vec<String> {
        let text = if self.is_refused {
            &self.written
        } else {
            &self.expanded
        };
        if self.list.is_none()
            && let Ok(words) = split_command_line(text)
        {
            return words;
        }
        vec![text.clone()]
    }

    /// Splits a form of the text into the name and the value of its setting. An item of a list has
    /// both, as in `NAME=VALUE`. Any other text is named by its key.
    pub(crate) fn setting<'t>(&'t self, form: &'t str) -> (&'t str, &'t str) {
        match form.split_once('=') {
            Some(setting) if self.list.is_some() => setting,
            _ if self.list.is_some() => (form, ""),
            _ => (self.path.last().map_or("", String::as_str), form),
        }
    }

    /// Returns the unset variables that the user has to export.
    pub(crate) fn unset(&self) -> impl Iterator<Item = &String> {
        self.unset.iter().filter(|it| !self.is_stray(it))
    }

    /// Returns the variables that docker takes as empty: those of [`Self::unset`], and the optional
    /// ones, as in `${NAME:-}`.
    pub(crate) fn empty_variables(&self) -> impl Iterator<Item = &String> {
        let optional = self
            .variables
            .iter()
            .filter(|variable| variable.range.is_empty() && !self.unset.contains(&variable.name))
            .map(|variable| &variable.name)
            .filter(|name| self.written.contains(&format!("${{{name}")));
        self.unset().chain(optional)
    }

    /// Whether an unset variable is more likely the rest of a value with a `$` in it, as in
    /// `k9$plum`.
    pub(super) fn is_stray(&self, name: &str) -> bool {
        let is_free = |key: &String| FREE_KEYS.contains(&key.as_str()) || key.starts_with("x-");
        if !self.path.iter().any(is_free) {
            return false;
        }
        let Some((before, _)) = self.written.split_once(&format!("${name}")) else {
            return false;
        };

        let has_mixed_case = name.contains(char::is_lowercase) && name.contains(char::is_uppercase);
        has_mixed_case || before.ends_with(char::is_alphanumeric) || self.is_in_password(name)
    }

    fn is_in_password(&self, variable: &str) -> bool {
        let key = self.path.last().map_or("", String::as_str);
        self.is_in_credential
            || credentials::is_named_password(key, &self.written)
            || credentials::found_in(std::slice::from_ref(&self.written))
                .iter()
                .any(|credential| credential.contains(variable))
    }
}

/// Reads the scalars of stack files, followed by the variables that their services get from env
/// files and from the client. The name `-` stands for standard input.
pub(crate) fn stack_texts(client: &HostShells, names: &[String]) -> TextsOfStack {
    let mut reader = TextReader {
        client,
        texts: Vec::new(),
        expanded_bytes: Cell::new(0),
    };
    let mut unparsed = Vec::new();
    let input = client.input();
    for name in names {
        let content = match &input {
            Some(input) if name == "-" => Ok(input),
            _ => client.read(name),
        };
        let Ok(text) = content else {
            // Loading the stack reports a file that cannot be read.
            continue;
        };
        match parse(text) {
            Ok(file) => reader.walk(&file.root, &mut Vec::new()),
            Err(_) => unparsed.push(Arc::clone(text)),
        }
    }

    // Env files are relative to the first stack file, whichever file names them.
    let first_file = client.path(names.first().map_or("", String::as_str));
    let mut texts = reader.texts;
    let imported = imported_variables(client, &texts, directory(&first_file));
    texts.extend(imported);
    TextsOfStack {
        texts,
        unparsed_files: unparsed,
    }
}

/// Returns the variables that services get from env files and from the client's environment.
fn imported_variables(
    client: &HostShells,
    texts: &[StackText],
    working_directory: &str,
) -> Vec<StackText> {
    let mut imported = Vec::new();
    let mut seen_env_files = Vec::new();
    for text in texts {
        let [_, service, key, subkeys @ ..] = text.path.as_slice() else {
            continue;
        };
        let variables = match (key.as_str(), subkeys) {
            ("env_file", []) if !seen_env_files.contains(&&text.expanded) => {
                seen_env_files.push(&text.expanded);
                env_file_values(client, &absolute(working_directory, &text.expanded))
            }
            // Docker fills in a missing value, and an empty one.
            ("environment", [name]) if text.expanded.is_empty() => passed_on(client, name),
            ("environment", []) => passed_on(client, text.expanded.trim_end_matches('=')),
            _ => continue,
        };

        for (name, value) in variables {
            imported.push(environment_text(client, service, name, value, text.line));
        }
    }
    imported
}

/// Returns a variable as if it were written under the `environment` of a service.
fn environment_text(
    client: &HostShells,
    service: &str,
    name: String,
    value: String,
    line: u32,
) -> StackText {
    // A value that equals the client's variable of that name counts as a use of the variable, as if
    // the file said `NAME: $NAME`.
    let is_from_client = client.variable(&name).unwrap_or_default() == value;
    let variables = if is_from_client {
        vec![VariableInText {
            name: name.clone(),
            range: 0..value.len(),
        }]
    } else {
        Vec::new()
    };

    StackText {
        variables,
        path: vec![
            "services".to_owned(),
            service.to_owned(),
            "environment".to_owned(),
            name,
        ],
        written: value.clone(),
        expanded: value,
        is_refused: false,
        list: None,
        is_in_credential: false,
        line,
        source: 0..0,
        unset: Vec::new(),
        defaulted: Vec::new(),
    }
}

/// The variables that stack files substitute, or pass on to containers. None if they have no
/// services.
pub(crate) fn variable_uses(client: &HostShells, names: &[String]) -> Option<Vec<String>> {
    let texts = stack_texts(client, names).texts;
    let is_of_service =
        |text: &StackText| matches!(&text.path[..], [first, _, ..] if first == "services");
    let has_services = texts.iter().any(is_of_service);
    let variables = texts.into_iter().flat_map(|text| text.variables);
    has_services.then(|| variables.map(|variable| variable.name).collect())
}

/// The variables of stack files that are not set, and that the user has to export.
pub(crate) fn unset_variables(client: &HostShells, names: &[String]) -> Vec<String> {
    let texts = stack_texts(client, names).texts;
    texts.iter().flat_map(StackText::unset).cloned().collect()
}

/// Returns the lines of a stack file in which docker takes a part of a value for an unset variable.
/// That part may belong to a password, so no report names it.
pub(crate) fn stray_dollar_lines(client: &HostShells, name: &str) -> Vec<u32> {
    let texts = stack_texts(client, &[name.to_owned()]).texts;
    texts
        .iter()
        .filter(|text| text.unset.iter().any(|variable| text.is_stray(variable)))
        .map(|text| text.line)
        .collect()
}

/// The variables of an env file. A line that docker refuses is a value without a name.
pub(crate) fn env_file_values(client: &HostShells, path: &str) -> Vec<(String, String)> {
    let Ok(text) = client.read(path) else {
        return Vec::new();
    };
    text.lines()
        .map(str::trim)
        .filter(|line| !line.starts_with('#'))
        .flat_map(|line| env_line_values(client, line))
        .collect()
}

fn env_line_values(client: &HostShells, line: &str) -> Vec<(String, String)> {
    let has_blank = |text: &str| text.contains([' ', '\t']);
    let nameless = |value: &str| (String::new(), value.to_owned());
    match line.split_once('=') {
        Some((name, "")) if !has_blank(name) => passed_on(client, name),
        Some((name, value)) if !has_blank(name) => vec![(name.to_owned(), value.to_owned())],
        Some((before, value)) if before.starts_with("export ") => vec![nameless(value)],
        Some((before, value)) => vec![nameless(before), nameless(value)],
        None if has_blank(line) => vec![nameless(line)],
        None => passed_on(client, line),
    }
}

/// A variable that a container takes from the client. It is empty if it is not set, and still
/// counts as used.
fn passed_on(client: &HostShells, name: &str) -> Vec<(String, String)> {
    if name.is_empty() || name.contains('=') {
        return Vec::new();
    }
    let value = client.variable(name).unwrap_or_default();
    vec![(name.to_owned(), value.to_owned())]
}

struct TextReader<'c> {
    client: &'c HostShells,
    texts: Vec<StackText>,
    /// How much the variables have added. A long value in many places could fill any memory.
    expanded_bytes: Cell<usize>,
}

impl TextReader<'_> {
    fn walk(&mut self, node: &ComposeNode, path: &mut Vec<String>) {
        match &node.data {
            ComposeValue::List(items) => {
                let first = self.texts.len();
                for item in items {
                    self.walk(item, path);
                }
                let direct_items = self.texts[first..]
                    .iter_mut()
                    .filter(|text| text.list.is_none() && text.path == *path);
                note_list(direct_items.collect(), first);
            }
            ComposeValue::Map(entries) if !entries.is_empty() => {
                for entry in entries {
                    path.push(entry.key.clone());
                    self.walk(&entry.value, path);
                    path.pop();
                }
            }
            _ => self.add_scalar(node, path),
        }
    }

    /// Records a scalar as it is written and as it expands, with the variables that it uses.
    fn add_scalar(&mut self, node: &ComposeNode, path: &[String]) {
        let written = node.printed().unwrap_or_default();
        let mut variables = Vec::new();
        let expanded = expand(
            &written,
            &|name| self.counted_value(name),
            &mut |name, range| {
                variables.push(VariableInText {
                    name: name.to_owned(),
                    range,
                });
            },
        );
        let is_refused = matches!(expanded.error, Some(SubstitutionError::Syntax));

        self.texts.push(StackText {
            line: node.span.line,
            source: node.span.range(),
            unset: self.unset_among(&variables, &written),
            defaulted: self.defaulted_among(&variables),
            path: path.to_vec(),
            written,
            expanded: expanded.text,
            variables,
            is_refused,
            list: None,
            is_in_credential: false,
        });
    }

    /// Returns the names of the variables of `written` that have neither a value nor a default.
    fn unset_among(&self, variables: &[VariableInText], written: &str) -> Vec<String> {
        let mut unset = Vec::new();
        for VariableInText { name, range } in variables {
            let has_no_value = range.is_empty() && self.client.variable(name).is_none();
            if has_no_value && is_used_without_default(written, name) {
                unset.push(name.clone());
            }
        }
        unset
    }

    /// Returns the names of the variables that have expanded to a text without having a value.
    fn defaulted_among(&self, variables: &[VariableInText]) -> Vec<String> {
        variables
            .iter()
            .filter(|variable| !variable.range.is_empty())
            .filter(|variable| {
                self.client
                    .variable(&variable.name)
                    .is_none_or(str::is_empty)
            })
            .map(|variable| variable.name.clone())
            .collect()
    }

    /// Returns the value of a variable, as long as all values together are within the limit.
    fn counted_value(&self, name: &str) -> Option<&str> {
        let value = self.client.variable(name)?;
        let total_bytes = self.expanded_bytes.get().saturating_add(value.len());
        self.expanded_bytes.set(total_bytes);
        (total_bytes <= TEXT_BYTES_MAX).then_some(value)
    }
}

/// Whether a text needs a variable. An empty default, as in `${NAME:-}`, makes it optional.
fn is_used_without_default(text: &str, name: &str) -> bool {
    text.split(name)
        .skip(1)
        .any(|after_name| !after_name.trim_start_matches(':').starts_with('-'))
}

/// Gives the items of one list their common number, and marks those that end with a credential
/// that has a `$` in it.
fn note_list(items: Vec<&mut StackText>, number: usize) {
    let has_unset = items.iter().any(|item| !item.unset.is_empty());
    let words: Vec<String> = if has_unset {
        items.iter().map(|item| item.written.clone()).collect()
    } else {
        Vec::new()
    };
    let secrets = credentials::found_in(&words);
    let distinct_secrets: FlatSet<&String> = secrets.iter().collect();

    for item in items {
        item.list = Some(number);
        item.is_in_credential = !item.unset.is_empty()
            && distinct_secrets
                .iter()
                .any(|secret| secret.contains('$') && item.written.ends_with(*secret));
    }
}
