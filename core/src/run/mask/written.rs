//! Finds the secrets that stand in a text, without running it. Reports hide their values, and what
//! is shared gets placeholders for its credentials.

use super::assignments::{is_name_letter, named_values};
use super::piped::{SECRET_CREATE, SWARM_UNLOCK, piped_secrets};
use super::values::{KnownValues, ValueSource};
use crate::base::credentials::{self, MASK};

/// Docker's words that are followed by the name of a secret, and not by its content.
const REFERENCES: &str =
    "--secret --secret-add --secret-rm --with-registry-auth SecretID SecretName Secrets secrets";

/// What a text holds.
#[derive(Default)]
pub(super) struct WrittenSecrets {
    /// The variables, secrets and options that have values.
    pub(super) names: Vec<String>,
    /// Whether anything looks like a credential, even if it is known to be none.
    pub(super) has_sign: bool,
    pub(super) values: KnownValues,
}

impl WrittenSecrets {
    /// Searches a line, a script, a file or a whole scenario.
    pub(super) fn find(text: &str) -> Self {
        // A file that a line writes may stand in one quoted string.
        let unescaped = text
            .replace("\\r", "")
            .replace("\\\"", "\"")
            .replace("\\n", "\n")
            .replace('\r', "");

        let mut secrets = Self::default();
        secrets.add_variables(&unescaped);
        secrets.add_piped(&unescaped);
        secrets.add_credentials(&unescaped);
        secrets
    }

    fn add_variables(&mut self, text: &str) {
        for entry in named_values(text) {
            self.names.push(entry.name.to_owned());
            let source = if entry.is_in_env_file {
                ValueSource::Environment
            } else {
                ValueSource::Written
            };
            self.values.add(source, entry.name, entry.value);
        }
    }

    fn add_piped(&mut self, text: &str) {
        // The password may also come from a file.
        let words = text.split(|letter| !is_name_letter(letter));
        let options = words.filter(|word| credentials::is_stdin_option(word));
        self.names.extend(options.map(str::to_owned));

        for secret in piped_secrets(text) {
            self.values.add_input(&secret.content);
            // A secret is listed by its name, and a simulated swarm takes only its own unlock key.
            if ![SECRET_CREATE, SWARM_UNLOCK].contains(&secret.reader.as_str()) {
                self.names.push(secret.reader);
            }
        }
    }

    fn add_credentials(&mut self, text: &str) {
        // A command may go on in the next line, or be a list of words.
        let mut candidates = KnownValues::default();
        candidates.add_credentials_in(&[text.replace("\\\n", " ")]);
        candidates.add_lists(text);
        candidates.add_json(text);

        for (before, value) in candidates.with_texts_before() {
            self.has_sign = true;
            let name = credential_name(before);
            if !is_public(name, before, value) {
                self.names.push(name.to_owned());
                self.values.add_credential(before, without_closing(value));
            }
        }
    }
}

impl KnownValues {
    /// Adds the values of all that a text is found to hold.
    pub(super) fn add_written(&mut self, text: &str) {
        self.add_values_of(WrittenSecrets::find(text).values);
    }
}

/// Returns a value without the quotes and brackets that close the text around it.
fn without_closing(value: &str) -> &str {
    value.trim_end_matches(['"', '\'', ';', ',', ')', ']', '}'])
}

/// Returns the word that points to a credential: its option, its key, or the start of its URL.
pub(super) fn credential_name(before: &str) -> &str {
    let line = before.rsplit('\n').next().unwrap_or_default();
    let mut words = line.rsplit(|letter: char| !is_name_letter(letter) && !":/".contains(letter));
    let word = words.find(|word| word.contains(char::is_alphanumeric));
    word.map_or(MASK, |it| it.trim_end_matches(':'))
}

/// Whether something only looks like a credential. A page that took these for secrets could store
/// hardly any lesson.
pub(super) fn is_public(name: &str, before: &str, value: &str) -> bool {
    let is_reference = REFERENCES.split(' ').any(|it| it == name);
    let is_placeholder = value.starts_with('<') && value.ends_with('>');
    let has_port = value.contains("target=")
        || value
            .split_once(':')
            .is_some_and(|(port, _)| port.parse::<u16>().is_ok());
    let is_port_or_folder = name == "-p" && (has_port || before.ends_with("mkdir -p "));
    // A simulated swarm takes only the join tokens and unlock keys that it has generated itself.
    let is_of_simulation = value.starts_with("SWMTKN-")
        || value.starts_with("SWMKEY-")
        || name == "--token" && before.contains("swarm join")
        || before.ends_with("{token:");
    is_reference || is_placeholder || is_port_or_folder || is_of_simulation
}
