//! Which values are hidden, and how widely each is searched for.

use super::seen::SeenTexts;
use super::{ValueMask, ordinary, written};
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
/// Within the field that a variable is substituted into, a part of its value of at least this
/// length is hidden even inside a word.
const FIELD_PART_BYTES_MIN: usize = 3;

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
    /// What a text seems to assign to a variable. Nothing is known to use it, so an ordinary value
    /// stays visible.
    Written,
}

impl ValueSource {
    const fn is_variable(self) -> bool {
        matches!(self, Self::Variable | Self::Environment | Self::Written)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct KnownValue {
    source: ValueSource,
    name: String,
    value: String,
    /// The text before the value where it is used.
    before: String,
    /// The text after the value where it is used.
    after: String,
}

/// The commands and labels of a service that exists.
#[derive(Clone, Debug)]
pub(super) struct ExistingServiceTexts {
    pub(super) service: String,
    pub(super) texts: Vec<String>,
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
    visible_variables: Vec<String>,
    /// The services that exist, and that no stack file has redeployed so far.
    pub(super) existing_services: Vec<ExistingServiceTexts>,
    /// The texts that the values are from, if the caller wants them.
    pub(super) seen: Option<SeenTexts>,
}

/// A credential, with the word that points to it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct PointedValue {
    pub(super) value: String,
    /// The last word before it, such as its option. Empty if its shape alone gives it away.
    pub(super) lead: String,
    /// Its variable or its option, if it has one.
    pub(super) name: Option<String>,
    /// Whether a parser has said where it ends.
    pub(super) is_exact: bool,
}

impl KnownValues {
    /// Starts without values, and keeps the texts that they are from for [`Self::take_seen`].
    pub(super) fn keeping_texts() -> Self {
        Self {
            seen: Some(SeenTexts::default()),
            ..Self::default()
        }
    }

    pub(super) fn take_seen(&mut self) -> SeenTexts {
        self.seen.take().unwrap_or_default()
    }

    /// Returns the names of images, objects and files.
    pub(super) fn all_names(&self) -> impl Iterator<Item = &String> {
        self.names.iter().chain(&self.kept)
    }

    /// Returns the credentials and the contents of secrets among the values, each once.
    pub(super) fn credentials(&self) -> Vec<PointedValue> {
        let mut credentials: Vec<_> = self
            .values
            .iter()
            .filter_map(KnownValue::as_credential)
            .collect();
        credentials.order();
        credentials.dedup();
        credentials
    }

    /// Keeps the values of a variable visible, for example because a sweep varies them.
    pub fn show(&mut self, variable: &str, values: &[String]) {
        self.visible_variables.push(variable.to_owned());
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

        let mut visible_variables = self.visible_variables.clone();
        visible_variables.order();

        let mut needles = Needles::apart_from(self.public_words(&values));
        needles.keep(&self.kept);
        for value in values {
            let is_visible =
                value.source.is_variable() && visible_variables.binary_search(&value.name).is_ok();
            if !is_visible {
                value.add_to(&mut needles);
            }
        }
        ValueMask::new(needles)
    }

    /// Returns the text before each value, and the value.
    pub(super) fn with_texts_before(&self) -> impl Iterator<Item = (&str, &str)> {
        self.values
            .iter()
            .map(|it| (it.before.as_str(), it.value.as_str()))
    }

    /// Returns the words that reports contain anyway, sorted and in lower case.
    fn public_words(&self, values: &[&KnownValue]) -> Vec<String> {
        let variables = values
            .iter()
            .filter(|value| value.source == ValueSource::Variable);
        let variable_values: FlatSet<String> = variables
            .clone()
            .map(|variable| variable.value.to_ascii_lowercase())
            .collect();

        // The targets of mounts are public, except for the parts that come from a variable.
        let mut public = Vec::new();
        for target in &self.targets {
            ordinary::add_parts(target, &mut public);
        }
        public.retain(|part| !variable_values.contains(part));

        // Variable names stay visible, so that the placeholder `${NAME}` survives if a text is
        // masked twice.
        public.extend(variables.map(|it| it.name.to_ascii_lowercase()));

        let names = self.names.iter().map(String::as_str);
        for name in names.chain(ordinary::WORDS.split(' ')) {
            ordinary::add_parts(name, &mut public);
        }

        public.order();
        public.dedup();
        public
    }

    /// Adds a text that must stay visible because reports are about it, such as a service name or
    /// an image.
    pub(super) fn add_name(&mut self, name: impl Into<String>) {
        self.names.push(name.into());
    }

    /// Adds a value to hide, and for a variable also any credentials inside it, such as the
    /// password in a URL.
    pub(super) fn add(&mut self, source: ValueSource, name: &str, value: &str) {
        self.add_with_context(source, name, "", value, "");
        if source.is_variable() {
            self.add_credentials_in(&[value.to_owned()]);
        }
    }

    /// Adds a value with the texts that stand before and after it where it is used.
    pub(super) fn add_with_context(
        &mut self,
        source: ValueSource,
        name: &str,
        before: &str,
        value: &str,
        after: &str,
    ) {
        /// How much context is kept on each side of the value. The mask compares less than this.
        const AROUND_BYTES_MAX: usize = 32;

        if value.trim().is_empty() {
            return;
        }

        let from = before.ceil_char_boundary(before.len().saturating_sub(AROUND_BYTES_MAX));
        let to = after.floor_char_boundary(AROUND_BYTES_MAX);
        self.values.push(KnownValue {
            source,
            name: name.to_owned(),
            value: value.to_owned(),
            before: before[from..].to_owned(),
            after: after[..to].to_owned(),
        });
    }

    /// Adds a value that looks like a credential, with the text before it.
    pub(super) fn add_credential(&mut self, before: &str, value: &str) {
        self.add_with_context(ValueSource::Pattern, "", before, value, "");
    }

    /// Adds a variable of a container, written as `NAME=VALUE`.
    pub(super) fn add_environment(&mut self, variable: &str) {
        if let Some((name, value)) = variable.split_once('=') {
            self.add(ValueSource::Environment, name, value);
        }
    }

    /// Takes over the values that another search has found.
    pub(super) fn add_values_of(&mut self, other: Self) {
        self.values.extend(other.values);
    }

    /// Adds the input of a command that takes a secret. If it has several words, its short words
    /// are not hidden where they occur alone.
    pub(super) fn add_input(&mut self, content: &str) {
        let content = content.trim();
        // A simulated swarm takes only the unlock key that it has generated itself.
        if content == "{unlock-key}" || content.starts_with("SWMKEY-") {
            return;
        }

        for form in written_forms(content) {
            let form = form.as_str();
            if form.contains(char::is_whitespace) {
                self.add(ValueSource::Environment, "", form);
                continue;
            }
            for before in ["echo ", "-n ", "printf ", "%s ", "%s\\n ", "<<< "] {
                for quote in ["", "'", "\""] {
                    self.add_credential(&format!("{before}{quote}"), form);
                }
            }
        }
    }

    /// Adds what looks like a credential in the words of a command.
    pub(super) fn add_credentials_in(&mut self, words: &[String]) {
        let (line, places) = credentials::places_in(words);
        for place in places {
            self.add_credential(&line[..place.start], &line[place]);
        }
    }

    /// Adds what looks like a credential in a container's command. An option may be in the
    /// entrypoint and its value among the arguments, and only the entrypoint may name the program.
    pub(super) fn add_command(&mut self, entrypoint: &[String], arguments: &[String]) {
        self.add_credentials_in(&[entrypoint, arguments].concat());
    }

    /// Adds the credentials in a label or an option of a driver.
    pub(super) fn add_label(&mut self, key: &str, value: &str) {
        if credentials::is_named_password(key, value) {
            self.add_credential(&format!("{key}="), value);
        }
        self.add_credentials_in(&[value.to_owned()]);
    }

    /// Keeps the hosts and paths of a route visible.
    pub(super) fn add_route(&mut self, label: &str) {
        self.names.extend(route_parts(label).map(str::to_owned));
    }
}

/// Returns the ways in which a line or a script may have a value, with quotes or backslashes for
/// the letters that mean something to the shell.
pub(super) fn written_forms(value: &str) -> Vec<String> {
    let mut forms = vec![
        value.to_owned(),
        with_backslashes(value, "$`\"\\"),
        with_backslashes(value, "$`\"\\' !#&()*;<>?|"),
        value.replace('\'', "'\\''"),
        value.replace('\n', "\\n"),
        value.replace('$', "$$"),
    ];
    forms.order();
    forms.dedup();
    forms
}

/// Returns a text with a backslash before each of some letters.
fn with_backslashes(text: &str, special_letters: &str) -> String {
    let mut escaped = String::new();
    for letter in text.chars() {
        if special_letters.contains(letter) {
            escaped.push('\\');
        }
        escaped.push(letter);
    }
    escaped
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

    fn as_credential(&self) -> Option<PointedValue> {
        let value = self.value.trim().to_owned();
        if self.source != ValueSource::Pattern {
            // The content of a secret has no name.
            let is_content = self.source == ValueSource::Environment && self.name.is_empty();
            return (is_content || self.is_password()).then(|| PointedValue {
                value,
                lead: self.name.clone(),
                name: (!is_content).then(|| self.name.clone()),
                is_exact: self.source != ValueSource::Written,
            });
        }

        let name = written::credential_name(&self.before);
        let is_only_quotes = |word: &str| word.trim_matches(['"', '\'']).is_empty();
        let mut words_before = self.before.split_whitespace();
        let lead = words_before.rfind(|word| !is_only_quotes(word));
        let is_named = name.starts_with('-') || credentials::is_named_password(name, &value);
        (!written::is_public(name, &self.before, &value)).then(|| PointedValue {
            value,
            lead: lead.unwrap_or_default().to_owned(),
            name: (is_named && name != "-n").then(|| name.to_owned()),
            is_exact: false,
        })
    }

    /// Adds the searches that hide this value. A distinctive value is searched for everywhere. One
    /// that is short or ordinary is hidden only where the text around it shows what it is.
    fn add_to(&self, needles: &mut Needles) {
        let value = self.value.trim();
        let is_password = self.is_password();
        let is_ordinary = is_ordinary(needles, value, is_password);
        let is_sensitive = is_password || !is_ordinary;
        let placeholder = match self.source {
            ValueSource::Variable => format!("${{{}}}", self.name),
            _ => MASK.to_owned(),
        };

        // Hide the value where it is used.
        if is_sensitive {
            needles.add_between(&self.before, &self.value, &self.after, &placeholder);
        }

        // Hide it after its option or its name, if the search everywhere will miss it. That search
        // also spares the texts in `KnownValues::kept`.
        let is_missed = is_ordinary || value.len() < SEARCHED_BYTES_MIN || needles.is_kept(value);
        if is_missed {
            self.hide_after_name(needles, &placeholder, is_sensitive);
        }

        // Hide it everywhere. A replaced word may be no value at all, so it must be longer.
        let bytes_min = match self.source {
            ValueSource::Replaced => DISTINCT_BYTES_MIN,
            _ => SEARCHED_BYTES_MIN,
        };
        if !is_ordinary && value.len() >= bytes_min {
            self.hide_everywhere(needles, &placeholder, is_password);
        }
    }

    /// Hides the value where it follows its option, or the name of its variable.
    fn hide_after_name(&self, needles: &mut Needles, placeholder: &str, is_sensitive: bool) {
        let value = self.value.trim();
        match self.source {
            ValueSource::Pattern => needles.add_after_word(&self.before, value, placeholder),
            ValueSource::Variable | ValueSource::Written if is_sensitive => {
                self.hide_in_assignments(needles);
            }
            // Even an ordinary value is hidden here, unless reports have the whole entry anyway.
            ValueSource::Environment if !needles.is_public(&format!("{}={value}", self.name)) => {
                self.hide_in_assignments(needles);
            }
            _ => {}
        }
    }

    /// Hides the value in `NAME=VALUE` and `NAME: VALUE`, with or without quotes.
    fn hide_in_assignments(&self, needles: &mut Needles) {
        for separator in ["=", "='", "=\"", ": ", ": '", ": \""] {
            let before = format!("{}{separator}", self.name);
            needles.add_between(&before, self.value.trim(), "", MASK);
        }
    }

    /// Hides the value, its escaped forms and its distinctive parts wherever they occur.
    fn hide_everywhere(&self, needles: &mut Needles, placeholder: &str, is_password: bool) {
        let value = self.value.trim();
        let fit = |text: &str| match text.len() {
            DISTINCT_BYTES_MIN.. => Fit::Anywhere,
            PASSWORD_BYTES_MIN.. if is_password => Fit::Anywhere,
            _ => Fit::Word,
        };

        for form in escaped_forms(value) {
            needles.add(&form, fit(value), placeholder);
        }

        for part in self.parts(is_password) {
            // A part of a password does not count as a password itself.
            if is_ordinary(needles, part, false) {
                continue;
            }
            let is_word = part.bytes().all(|byte| byte.is_ascii_alphabetic());
            let part_fit = if is_word { Fit::Word } else { fit(part) };
            needles.add(part, part_fit, placeholder);
        }
    }

    /// Returns the parts of the value that a message may quote alone.
    fn parts(&self, is_password: bool) -> Vec<&str> {
        let value = self.value.trim();
        if self.source == ValueSource::Replaced {
            return Vec::new();
        }

        let may_be_split = self.source == ValueSource::Variable || is_password;
        let bytes_min = if may_be_split {
            SEARCHED_BYTES_MIN
        } else {
            DISTINCT_BYTES_MIN
        };

        let words = value.split(|it: char| it.is_whitespace() || "\"'\\=<>&,;".contains(it));
        let mut parts: Vec<&str> = words.chain(value.lines().map(str::trim)).collect();
        parts.retain(|it| it.len() >= bytes_min);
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
    if needles.is_public(value) || needles.is_public(value.trim_start_matches('-')) {
        return true;
    }
    if is_password {
        return ordinary::is_number(value) && value.len() < SEARCHED_BYTES_MIN;
    }

    let is_name_with_port = value
        .rsplit_once(':')
        .is_some_and(|(host, port)| ordinary::is_number(port) && needles.is_public(host));
    is_name_with_port || !value.contains(char::is_alphanumeric) || ordinary::is_number(value)
}

/// Returns a value as it is, and as it is escaped by Go, in JSON, in a shell and in SVG.
fn escaped_forms(value: &str) -> Vec<String> {
    if !value.contains(|it: char| it.is_control() || "\"'\\<>&".contains(it)) {
        return vec![value.to_owned()];
    }

    let quoted_json = serde_json::Value::from(value).to_string();
    let json = &quoted_json[1..quoted_json.len() - 1];
    let go_json = json
        .replace('<', "\\u003c")
        .replace('>', "\\u003e")
        .replace('&', "\\u0026");

    vec![
        value.to_owned(),
        json.to_owned(),
        go_json,
        value.replace('\'', "'\\''"),
        value.replace('\'', "''"),
        value.replace(['"', '\'', '\\'], ""),
        escape::html(value).into_owned(),
    ]
}

/// Creates a mask that shows `${NAME}` for the values of `variables` and for each of their
/// words, however short. Apply it only to the field into which the variables are substituted.
pub(crate) fn mask_for_field<'v>(variables: impl Iterator<Item = (&'v str, &'v str)>) -> ValueMask {
    let mut needles = Needles::default();
    for (name, value) in variables {
        let unquoted = value.replace(['"', '\'', '\\'], "");
        let parts = value.split(|it: char| super::is_word_separator(it) || it == '\\');
        for part in parts.chain(unquoted.split_whitespace()).chain([value]) {
            let fit = if part.len() < FIELD_PART_BYTES_MIN {
                Fit::Word
            } else {
                Fit::Anywhere
            };
            needles.add(part, fit, &format!("${{{name}}}"));
        }
    }
    ValueMask::new(needles)
}
