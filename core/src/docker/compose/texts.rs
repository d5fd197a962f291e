//! Every text of stack files, as it is written and with its variables replaced. Files need not be
//! valid.

use std::ops::Range;
use std::sync::Arc;

use super::parse::parse;
use super::template::expand;
use super::value::{ComposeNode, ComposeValue};
use crate::base::budget::TEXT_BYTES_MAX;
use crate::base::collections::FlatSet;
use crate::base::credentials;
use crate::docker::cli::values::split_command_line;
use crate::shell::{HostShells, absolute, directory};

/// A scalar of a stack file, or a variable of one of its env files.
#[derive(Clone, Debug)]
pub(crate) struct StackText {
    /// The keys that lead to it, such as `services`, `web`, `command`. An env file counts as
    /// `environment`.
    pub(crate) path: Vec<String>,
    pub(crate) written: String,
    pub(crate) expanded: String,
    /// The variables that it uses, set or not, and where each is in `expanded`.
    pub(crate) variables: Vec<(String, Range<usize>)>,
    /// Whether docker refuses its `$`, with an error that quotes it as it is written.
    pub(crate) is_refused: bool,
    /// If it is an item of a list, a number that only the other items have too.
    pub(crate) list: Option<usize>,
    /// Whether its list, read as a command, has a credential with one of its unset variables.
    is_in_credential: bool,
    /// Its line in the stack file.
    pub(crate) line: u32,
    /// The variables that are not set and have no default, so that docker takes them as empty.
    unset: Vec<String>,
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
    /// Returns the words of a command that it stands for. Docker splits a string, but no item of a
    /// list.
    pub(crate) fn words(&self) -> Vec<String> {
        let text = if self.is_refused {
            &self.written
        } else {
            &self.expanded
        };
        let words = self.list.is_none().then(|| split_command_line(text).ok());
        words.flatten().unwrap_or_else(|| vec![text.clone()])
    }

    /// Returns the unset variables that the user has to export.
    pub(crate) fn unset(&self) -> impl Iterator<Item = &String> {
        self.unset.iter().filter(|it| !self.is_stray(it))
    }

    /// Returns the variables that it takes as empty: those of [`Self::unset`], and the optional
    /// ones, as in `${NAME:-}`.
    pub(crate) fn empty_variables(&self) -> impl Iterator<Item = &String> {
        let optional = self
            .variables
            .iter()
            .filter(|(name, place)| place.is_empty() && !self.unset.contains(name));
        self.unset().chain(
            optional
                .map(|it| &it.0)
                .filter(|it| self.written.contains(&format!("${{{it}"))),
        )
    }

    /// Whether an unset variable is more likely the rest of a value with a `$` in it, as in
    /// `k9$plum`.
    fn is_stray(&self, name: &str) -> bool {
        let is_free = |key: &String| FREE_KEYS.contains(&key.as_str()) || key.starts_with("x-");
        let Some((before, _)) = self
            .written
            .split_once(&format!("${name}"))
            .filter(|_| self.path.iter().any(is_free))
        else {
            return false;
        };
        let key = self.path.last().map_or("", String::as_str);
        let is_password = || {
            self.is_in_credential
                || credentials::is_named_password(key, &self.written)
                || credentials::found_in(std::slice::from_ref(&self.written))
                    .iter()
                    .any(|it| it.contains(name))
        };
        let is_mixed = name.contains(char::is_lowercase) && name.contains(char::is_uppercase);
        is_mixed || before.ends_with(char::is_alphanumeric) || is_password()
    }
}

/// The texts of stack files, and the files that are no YAML.
pub(crate) fn stack_texts(
    client: &HostShells,
    names: &[String],
) -> (Vec<StackText>, Vec<Arc<str>>) {
    let (mut reader, mut unparsed) = (
        TextReader {
            client,
            texts: Vec::new(),
            bytes: 0.into(),
        },
        Vec::new(),
    );
    let input = client.input();
    for name in names {
        let piped = input.as_ref().filter(|_| name == "-");
        let Some(text) = piped.or(client.read(name).ok()) else {
            continue;
        };
        match parse(text) {
            Ok(file) => reader.walk(&file.root, &mut Vec::new()),
            Err(_) => unparsed.push(Arc::clone(text)),
        }
    }
    let first = client.path(names.first().map_or("", String::as_str));
    let (mut texts, mut passed, mut env_files) = (reader.texts, Vec::new(), Vec::new());
    for text in &texts {
        let [_, service, key, name @ ..] = text.path.as_slice() else {
            continue;
        };
        let variables = match (key.as_str(), name) {
            ("env_file", []) if !env_files.contains(&&text.expanded) => {
                env_files.push(&text.expanded);
                env_file_values(client, &absolute(directory(&first), &text.expanded))
            }
            // Docker fills in a missing value, and an empty one.
            ("environment", [name]) if text.expanded.is_empty() => passed_on(client, name),
            ("environment", []) => passed_on(client, text.expanded.trim_end_matches('=')),
            _ => continue,
        };
        let is_passed =
            |name: &String, value: &String| client.variable(name).unwrap_or_default() == value;
        passed.extend(variables.into_iter().map(|(name, value)| StackText {
            variables: Vec::from_iter(
                is_passed(&name, &value).then(|| (name.clone(), 0..value.len())),
            ),
            path: vec![
                "services".to_owned(),
                service.clone(),
                "environment".to_owned(),
                name,
            ],
            written: value.clone(),
            expanded: value,
            is_refused: false,
            list: None,
            is_in_credential: false,
            line: text.line,
            unset: Vec::new(),
        }));
    }
    texts.extend(passed);
    (texts, unparsed)
}

/// The variables that stack files substitute, or pass on to containers. None if they have no
/// services.
pub(crate) fn variable_uses(client: &HostShells, names: &[String]) -> Option<Vec<String>> {
    let (texts, _) = stack_texts(client, names);
    let is_of_service =
        |it: &StackText| matches!(&it.path[..], [first, _, ..] if first == "services");
    let has_services = texts.iter().any(is_of_service);
    let variables = texts.into_iter().flat_map(|it| it.variables);
    has_services.then(|| variables.map(|(name, _)| name).collect())
}

/// Those of them that the user has to export.
pub(crate) fn unset_variables(client: &HostShells, names: &[String]) -> Vec<String> {
    let (texts, _) = stack_texts(client, names);
    texts.iter().flat_map(StackText::unset).cloned().collect()
}

/// Returns the lines of a stack file in which docker takes a part of a value for an unset variable.
/// That part may belong to a password, so no report names it.
pub(crate) fn stray_dollar_lines(client: &HostShells, name: &str) -> Vec<u32> {
    let texts = stack_texts(client, &[name.to_owned()]).0.into_iter();
    texts
        .filter(|text| text.unset.iter().any(|it| text.is_stray(it)))
        .map(|it| it.line)
        .collect()
}

/// The variables of an env file. A line that docker refuses is a value without a name.
pub(crate) fn env_file_values(client: &HostShells, path: &str) -> Vec<(String, String)> {
    let text = client.read(path);
    let lines = text.iter().flat_map(|it| it.lines()).map(str::trim);
    let variables =
        lines
            .filter(|it| !it.starts_with('#'))
            .flat_map(|line| match line.split_once('=') {
                Some((name, "")) if !name.contains([' ', '\t']) => passed_on(client, name),
                Some((name, value)) if !name.contains([' ', '\t']) => {
                    vec![(name.to_owned(), value.to_owned())]
                }
                Some((before, value)) if !before.starts_with("export ") => [before, value]
                    .map(|it| (String::new(), it.to_owned()))
                    .into(),
                Some((_, value)) => vec![(String::new(), value.to_owned())],
                None if line.contains([' ', '\t']) => vec![(String::new(), line.to_owned())],
                None => passed_on(client, line),
            });
    variables.collect()
}

/// A variable that a container takes from the client. It is empty if it is not set, and still
/// counts as used.
fn passed_on(client: &HostShells, name: &str) -> Vec<(String, String)> {
    let value = client.variable(name).unwrap_or_default();
    let is_name = !name.is_empty() && !name.contains('=');
    Vec::from_iter(is_name.then(|| (name.to_owned(), value.to_owned())))
}

struct TextReader<'c> {
    client: &'c HostShells,
    texts: Vec<StackText>,
    /// How much the variables have added. A long value in many places could fill any memory.
    bytes: std::cell::Cell<usize>,
}

impl TextReader<'_> {
    fn walk(&mut self, node: &ComposeNode, path: &mut Vec<String>) {
        match &node.data {
            ComposeValue::List(items) => {
                let first = self.texts.len();
                for item in items {
                    self.walk(item, path);
                }
                let own = self.texts[first..].iter_mut();
                let own = own.filter(|it| it.list.is_none() && it.path == *path);
                note_list(own.collect(), first);
            }
            ComposeValue::Map(entries) if !entries.is_empty() => {
                for entry in entries {
                    path.push(entry.key.clone());
                    self.walk(&entry.value, path);
                    path.pop();
                }
            }
            _ => {
                let (written, mut variables) = (node.printed().unwrap_or_default(), Vec::new());
                let value_of = |name: &str| {
                    let value = self.client.variable(name)?;
                    self.bytes.set(self.bytes.get().saturating_add(value.len()));
                    (self.bytes.get() <= TEXT_BYTES_MAX).then_some(value)
                };
                let mut see = |name: &str, place| variables.push((name.to_owned(), place));
                let (expanded, wrong) = expand(&written, &value_of, &mut see);
                let is_refused = wrong.as_ref() == Some(&written);
                // `${NAME:-}` asks for nothing.
                let is_needed = |name: &str| {
                    let mut uses = written.split(name).skip(1);
                    uses.any(|rest| !rest.trim_start_matches(':').starts_with('-'))
                };
                let unset = variables.iter().filter(|(name, place)| {
                    place.is_empty() && self.client.variable(name).is_none() && is_needed(name)
                });
                self.texts.push(StackText {
                    line: node.span.line,
                    unset: unset.map(|it| it.0.clone()).collect(),
                    path: path.clone(),
                    written,
                    expanded,
                    variables,
                    is_refused,
                    list: None,
                    is_in_credential: false,
                });
            }
        }
    }
}

/// Marks the items of one list.
fn note_list(items: Vec<&mut StackText>, number: usize) {
    let has_unset = items.iter().any(|it| !it.unset.is_empty());
    let written = items.iter().filter(|_| has_unset);
    let found = credentials::found_in(&written.map(|it| it.written.clone()).collect::<Vec<_>>());
    let found: FlatSet<&String> = found.iter().collect();
    for item in items {
        item.list = Some(number);
        item.is_in_credential = !item.unset.is_empty()
            && (found.iter()).any(|it| it.contains('$') && item.written.ends_with(*it));
    }
}
