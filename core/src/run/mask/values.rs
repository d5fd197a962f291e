//! Which values are hidden, and how widely each is searched for.

use super::{ValueMask, ordinary};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::credentials::{self, MASK};
use crate::base::escape;
use crate::base::mask::{Fit, Needles};

/// A value below this length is hidden only where it is set or used, not wherever it occurs.
const SEARCHED_BYTES_MIN: usize = 4;
/// A value of at least this length is hidden even inside a word, because such a match is no
/// coincidence.
const DISTINCT_BYTES_MIN: usize = 8;
/// A password of at least this length is hidden even inside a word.
const PASSWORD_BYTES_MIN: usize = 6;

/// Where a value comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ValueSource {
    /// A variable of the shell. Docker may split its value into words.
    Variable,
    /// A variable of a container.
    Environment,
    /// A value that looks like a credential in a command or a label.
    Pattern,
    /// A word in a service's old command or labels that the new stack files lack. It may have come
    /// from a variable.
    Replaced,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct KnownValue {
    source: ValueSource,
    name: String,
    value: String,
    /// The text before and after the value where it is used.
    around: [String; 2],
}

/// The values that reports must hide, and the names that must stay visible.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct KnownValues {
    values: Vec<KnownValue>,
    names: Vec<String>,
    /// Texts that are never masked where they occur in full. A part of one is still masked where it
    /// occurs alone, unlike a part of an entry in `names`.
    kept: Vec<String>,
    /// The targets of mounts. They stay visible, except for the parts that come from a variable.
    pub(super) targets: Vec<String>,
    /// Variables whose values stay visible.
    open: Vec<String>,
    /// The commands and labels of the services that exist, by the name of the service.
    pub(super) present: Vec<(String, Vec<String>)>,
}

impl KnownValues {
    /// Keeps the values of a variable visible, for example because a sweep varies them.
    pub fn show(&mut self, variable: &str, values: &[String]) {
        self.open.push(variable.to_owned());
        self.names.extend_from_slice(values);
    }

    /// Keeps a file path from being masked, even where a report shows it as a relative path.
    pub fn show_path(&mut self, path: &str) {
        let starts = path.match_indices(['/', '\\']).map(|(at, _)| at + 1);
        for start in starts.chain([0]) {
            self.keep(&path[start..]);
        }
    }

    /// Keeps the name of a client, a variant or a variable from being masked where it occurs in
    /// full.
    pub(crate) fn keep(&mut self, name: &str) {
        /// Longer names are ignored, to bound the work of masking at each byte of a text.
        const BYTES_MAX: usize = 1024;
        if name.len() <= BYTES_MAX {
            self.kept.push(name.to_owned());
        }
    }

    /// Builds the mask that hides the collected values.
    pub fn mask(&self) -> ValueMask {
        let mut values: Vec<&KnownValue> = self.values.iter().collect();
        if values.is_empty() {
            return ValueMask::default();
        }
        values.order();
        values.dedup();
        let (mut open, mut public) = (self.open.clone(), Vec::new());
        open.order();
        let variables = values
            .iter()
            .filter(|it| it.source == ValueSource::Variable);
        let filled: FlatSet<String> = variables
            .clone()
            .map(|it| it.value.to_ascii_lowercase())
            .collect();
        for target in &self.targets {
            ordinary::add_parts(target, &mut public);
        }
        public.retain(|it| !filled.contains(it));
        // Variable names stay visible, so that the placeholder `${NAME}` survives if a text is
        // masked twice.
        public.extend(variables.map(|it| it.name.to_ascii_lowercase()));
        let names = self.names.iter().map(String::as_str);
        for name in names.chain(ordinary::WORDS.split(' ')) {
            ordinary::add_parts(name, &mut public);
        }
        public.order();
        public.dedup();
        let mut needles = Needles::apart_from(public);
        needles.keep(&self.kept);
        for known in values {
            let is_variable = matches!(
                known.source,
                ValueSource::Variable | ValueSource::Environment
            );
            if !is_variable || open.binary_search(&known.name).is_err() {
                known.add_to(&mut needles);
            }
        }
        ValueMask::new(needles)
    }

    /// Adds a text that must stay visible because reports are about it, such as a service name or
    /// an image.
    pub(super) fn add_name(&mut self, name: impl Into<String>) {
        self.names.push(name.into());
    }

    /// Adds a value to hide, and for a variable also any credentials inside it, such as the
    /// password in a URL.
    pub(super) fn add(&mut self, source: ValueSource, name: &str, value: &str) {
        self.add_used(source, name, ["", value, ""]);
        if source <= ValueSource::Environment {
            self.add_patterns(&[value.to_owned()]);
        }
    }

    /// Adds a value with its context. `texts` holds the text before the value, the value, and the
    /// text after it.
    pub(super) fn add_used(&mut self, source: ValueSource, name: &str, texts: [&str; 3]) {
        /// How much context is kept on each side of the value. The mask compares less than this.
        const AROUND_BYTES_MAX: usize = 32;
        let [before, value, after] = texts;
        let from = before.ceil_char_boundary(before.len().saturating_sub(AROUND_BYTES_MAX));
        let to = after.floor_char_boundary(AROUND_BYTES_MAX);
        if !value.trim().is_empty() {
            self.values.push(KnownValue {
                source,
                name: name.to_owned(),
                value: value.to_owned(),
                around: [before[from..].to_owned(), after[..to].to_owned()],
            });
        }
    }

    /// Adds a variable of a container, written as `NAME=VALUE`.
    pub(super) fn add_environment(&mut self, variable: &str) {
        if let Some((name, value)) = variable.split_once('=') {
            self.add(ValueSource::Environment, name, value);
        }
    }

    /// Adds the content of a secret. If it has several words, its short words are not hidden where
    /// they occur alone.
    pub(super) fn add_secret(&mut self, content: &str) {
        let content = content.trim();
        if content.contains(char::is_whitespace) {
            return self.add(ValueSource::Environment, "", content);
        }
        for before in ["echo ", "-n ", "printf ", "%s "] {
            for quote in ["", "'", "\""] {
                self.add_used(
                    ValueSource::Pattern,
                    "",
                    [&format!("{before}{quote}"), content, ""],
                );
            }
        }
    }

    /// Adds what looks like a credential in the words of a command.
    pub(super) fn add_patterns(&mut self, words: &[String]) {
        let (line, places) = credentials::places_in(words);
        for place in places {
            let texts = [&line[..place.start], &line[place.clone()], ""];
            self.add_used(ValueSource::Pattern, "", texts);
        }
    }

    /// Adds what looks like a credential in a container's command. An option may be in the
    /// entrypoint and its value among the arguments, and only the entrypoint may name the program.
    pub(super) fn add_command(&mut self, entrypoint: &[String], arguments: &[String]) {
        self.add_patterns(&[entrypoint, arguments].concat());
    }

    /// Adds the credentials in a label or an option of a driver.
    pub(super) fn add_label(&mut self, key: &str, value: &str) {
        if credentials::is_named_password(key, value) {
            self.add_used(ValueSource::Pattern, "", [&format!("{key}="), value, ""]);
        }
        self.add_patterns(&[value.to_owned()]);
    }

    /// Keeps the hosts and paths of a route visible.
    pub(super) fn add_route(&mut self, label: &str) {
        self.names.extend(route_parts(label).map(str::to_owned));
    }
}

/// Returns the hosts and paths in the rule of a proxy, such as ``Host(`shop.test`)``.
pub(super) fn route_parts(label: &str) -> impl Iterator<Item = &str> {
    let rule = if label.contains("(`") { label } else { "" };
    rule.split('`').skip(1).step_by(2)
}

impl KnownValue {
    fn is_password(&self) -> bool {
        self.source == ValueSource::Pattern
            || credentials::is_named_password(&self.name, &self.value)
    }

    fn add_to(&self, needles: &mut Needles) {
        let (name, value, is_password) = (&self.name, self.value.trim(), self.is_password());
        let instead = &match self.source {
            ValueSource::Variable => format!("${{{name}}}"),
            _ => MASK.to_owned(),
        };
        let is_ordinary = is_ordinary(needles, value, is_password);
        if is_password || !is_ordinary {
            let [before, after] = &self.around;
            needles.add_between([before, &self.value, after], instead);
        }
        let is_set_apart = match self.source {
            ValueSource::Variable => is_password || !is_ordinary,
            ValueSource::Environment => !needles.is_public(&format!("{name}={value}")),
            ValueSource::Pattern | ValueSource::Replaced => false,
        };
        let is_missed = is_ordinary || value.len() < SEARCHED_BYTES_MIN || needles.is_kept(value);
        if is_missed && self.source == ValueSource::Pattern {
            needles.add_after_word(&self.around[0], value, instead);
        }
        for between in ["=", "='", "=\"", ": ", ": '", ": \""] {
            if is_set_apart && is_missed {
                needles.add_between([&format!("{name}{between}"), value, ""], MASK);
            }
        }
        let least = match self.source {
            ValueSource::Replaced => DISTINCT_BYTES_MIN,
            _ => SEARCHED_BYTES_MIN,
        };
        if is_ordinary || value.len() < least {
            return;
        }
        let fit = |text: &str| match text.len() {
            DISTINCT_BYTES_MIN.. => Fit::Anywhere,
            PASSWORD_BYTES_MIN.. if is_password => Fit::Anywhere,
            _ => Fit::Word,
        };
        for form in forms(value) {
            needles.add(&form, fit(value), instead);
        }
        for part in self.parts(is_password) {
            if !self::is_ordinary(needles, part, false) {
                let is_word = part.bytes().all(|it| it.is_ascii_alphabetic());
                needles.add(part, if is_word { Fit::Word } else { fit(part) }, instead);
            }
        }
    }

    /// Returns the parts of the value that a message may quote alone.
    fn parts(&self, is_password: bool) -> Vec<&str> {
        let value = self.value.trim();
        if self.source == ValueSource::Replaced {
            return Vec::new();
        }
        let is_split = self.source == ValueSource::Variable || is_password;
        let least = if is_split {
            SEARCHED_BYTES_MIN
        } else {
            DISTINCT_BYTES_MIN
        };
        let words = value.split(|it: char| it.is_whitespace() || "\"'\\=<>&,;".contains(it));
        let mut parts: Vec<&str> = words.chain(value.lines().map(str::trim)).collect();
        parts.retain(|it| it.len() >= least);
        if is_password {
            // Also hide each longer piece of a password, because docker splits ports and mounts at
            // punctuation and may quote one piece in an error.
            let runs = value.split(|it: char| !it.is_alphanumeric());
            parts.extend(runs.filter(|it| it.len() >= PASSWORD_BYTES_MIN));
        }
        parts.retain(|it| it.len() < value.len());
        parts
    }
}

/// Whether reports would contain a value anyway, because it is a name (with or without a port), a
/// number or a common word.
fn is_ordinary(needles: &Needles, value: &str, is_password: bool) -> bool {
    let host = value.rsplit_once(':');
    let host = host.filter(|(_, port)| !is_password && ordinary::is_number(port));
    needles.is_public(value)
        || needles.is_public(value.trim_start_matches('-'))
        || host.is_some_and(|(host, _)| needles.is_public(host))
        || !value.contains(char::is_alphanumeric) && !is_password
        || ordinary::is_number(value) && (!is_password || value.len() < SEARCHED_BYTES_MIN)
}

/// Returns a value as it is, and as it is escaped by Go, in JSON, in a shell and in SVG.
fn forms(value: &str) -> Vec<String> {
    if !value.contains(|it: char| it.is_control() || "\"'\\<>&".contains(it)) {
        return vec![value.to_owned()];
    }
    let json = serde_json::Value::from(value).to_string();
    let json = &json[1..json.len() - 1];
    let by_go = [("<", "\\u003c"), (">", "\\u003e"), ("&", "\\u0026")];
    let by_go = by_go
        .iter()
        .fold(json.to_owned(), |it, (sign, code)| it.replace(sign, code));
    vec![
        value.to_owned(),
        json.to_owned(),
        by_go,
        value.replace('\'', "'\\''"),
        value.replace('\'', "''"),
        value.replace(['"', '\'', '\\'], ""),
        escape::html(value).into_owned(),
    ]
}

impl ValueMask {
    /// Creates a mask that shows `${NAME}` for the values of `variables` and for each of their
    /// words, however short. Apply it only to the field into which the variables are substituted.
    pub(crate) fn of_field<'v>(variables: impl Iterator<Item = (&'v str, &'v str)>) -> Self {
        let mut needles = Needles::default();
        for (name, value) in variables {
            let unquoted = value.replace(['"', '\'', '\\'], "");
            let parts = value.split(|it: char| super::is_apart(it) || it == '\\');
            for part in parts.chain(unquoted.split_whitespace()).chain([value]) {
                let fit = if part.len() < 3 {
                    Fit::Word
                } else {
                    Fit::Anywhere
                };
                needles.add(part, fit, &format!("${{{name}}}"));
            }
        }
        Self::new(needles)
    }
}
