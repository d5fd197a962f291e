//! Collects the values to hide and the names to keep visible from stack files.

use super::ordinary;
use super::values::{ExistingServiceTexts, KnownValues, ValueSource, route_parts};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::credentials;
use crate::docker::compose::{self, StackText, VariableInText};
use crate::shell::{HostShells, absolute, directory};

/// The keys of a service whose values stay visible, because they name an image, a number, a port or
/// an object.
const VISIBLE_KEYS: [&str; 5] = ["configs", "deploy", "image", "ports", "secrets"];

/// The keys whose values are commands.
const COMMAND_KEYS: [&str; 3] = ["command", "entrypoint", "test"];

/// A key of a service in a stack file.
#[derive(Clone, Debug)]
pub(crate) struct KeyOfService {
    pub(crate) service: String,
    pub(crate) key: String,
}

/// The literal words and the hidden variables of stack files.
#[derive(Debug, Default)]
pub(crate) struct StackWords {
    /// The words that occur literally in the files, apart from the values of `environment`. Sorted.
    literal: Vec<String>,
    /// The uses of variables whose values are hidden, including variables that are not set.
    pub(crate) hidden: Vec<HiddenUse>,
}

/// A variable in a stack file whose value is hidden.
#[derive(Debug)]
pub(crate) struct HiddenUse {
    /// The service that uses the variable, by its name in the swarm, and the key under which it
    /// does. `None` outside of services, as in a volume.
    pub(crate) place: Option<KeyOfService>,
    pub(crate) name: String,
    pub(crate) value: String,
}

impl StackWords {
    /// Whether the files have a word literally.
    pub(crate) fn has(&self, word: &str) -> bool {
        self.literal
            .binary_search_by(|literal| literal.as_str().cmp(word))
            .is_ok()
    }

    /// Records the key of a string and its words as they are written, unless it is under
    /// `environment` or a top-level extension field.
    fn add_literal_words(&mut self, text: &StackText) {
        let path = text.path.as_slice();
        let is_environment = service_key(path) == Some("environment");
        if is_environment || path.first().is_some_and(|section| is_extension(section)) {
            return;
        }

        let unescaped = text.written.replace("$$", "$");
        let words = unescaped.split(is_word_separator).chain([last_key(path)]);
        self.literal.extend(words.map(str::to_owned));
    }

    fn add_hidden_use(&mut self, variable: &VariableInText, text: &StackText, stack: &str) {
        // The variables of extension fields are recorded where a service uses them.
        if is_in_extension(&text.path) {
            return;
        }

        let place = service_key(&text.path).map(|key| KeyOfService {
            service: compose::scoped(stack, &text.path[1]),
            key: key.to_owned(),
        });
        self.hidden.push(HiddenUse {
            place,
            name: variable.name.clone(),
            value: text.expanded[variable.range.clone()].to_owned(),
        });
    }

    /// Whether a service uses a hidden variable under `deploy`, where its labels are.
    fn hides_variable_in_deploy(&self, service: &str) -> bool {
        self.hidden
            .iter()
            .filter_map(|variable| variable.place.as_ref())
            .any(|place| place.service == service && place.key == "deploy")
    }
}

/// Whether a letter separates the words of a command or a label.
pub(crate) fn is_word_separator(letter: char) -> bool {
    letter.is_whitespace() || "=\"'".contains(letter)
}

impl KnownValues {
    /// Collects the values to hide from the files that `client` deploys as `stack`. This includes
    /// files that docker refuses, because its errors quote them.
    pub fn add_stack(&mut self, client: &HostShells, files: &[String], stack: &str) {
        self.read_stack(client, files, stack);
    }

    /// Like [`Self::add_stack`], but also returns the literal words and the hidden variables of the
    /// files.
    pub(crate) fn read_stack(
        &mut self,
        client: &HostShells,
        files: &[String],
        stack: &str,
    ) -> StackWords {
        let compose::TextsOfStack {
            texts,
            unparsed_files,
        } = compose::stack_texts(client, files);
        for text in unparsed_files {
            self.add_unparsed(&text);
        }
        let services = service_names(stack, &texts);
        self.add_stack_names(stack, files, &texts);
        for service in &services {
            self.keep(service);
        }

        let words = self.add_texts(&texts, stack);
        self.add_commands(&texts);
        self.add_secret_files(client, files, &texts);
        self.add_redeployed_services(&services, &texts, &words);

        if let Some(seen) = &mut self.seen {
            seen.of_stacks.extend(texts);
            for (path, usage) in compose::file_uses(client, files) {
                seen.contents
                    .extend(client.read(&path).map(|it| (it.to_string(), usage)));
            }
        }
        words
    }

    /// Adds the contents of the files under `secrets`, whose paths begin at the first stack file.
    fn add_secret_files(&mut self, client: &HostShells, files: &[String], texts: &[StackText]) {
        let Some(first_path) = files.first().map(|file| client.path(file)) else {
            return;
        };
        for text in texts {
            if let [section, _, key] = text.path.as_slice()
                && section == "secrets"
                && key == "file"
                && let Ok(content) = client.read(&absolute(directory(&first_path), &text.expanded))
            {
                self.add_input(content);
            }
        }
    }

    /// Adds the values and names in all strings of a stack's files, and returns their words.
    fn add_texts(&mut self, texts: &[StackText], stack: &str) -> StackWords {
        let mut words = StackWords::default();
        let mut visible_variables = Vec::new();
        for text in texts {
            for variable in &text.variables {
                if is_visible_variable(variable, text) {
                    visible_variables.push(variable.name.clone());
                    self.add_name(&text.expanded[variable.range.clone()]);
                } else {
                    self.hide_variable(variable, text);
                    words.add_hidden_use(variable, text, stack);
                }
            }
            self.add_text(text);
            words.add_literal_words(text);
        }

        words.literal.order();
        words.literal.dedup();

        // A variable that is visible in one place is not hidden in the others.
        visible_variables.order();
        visible_variables.dedup();
        words
            .hidden
            .retain(|variable| visible_variables.binary_search(&variable.name).is_err());
        words
    }

    /// For each existing service among the sorted `services`, hides the words that the new files
    /// lack. The other existing services are kept for a later stack.
    fn add_redeployed_services(
        &mut self,
        services: &[String],
        texts: &[StackText],
        words: &StackWords,
    ) {
        let routes: FlatSet<&str> = texts
            .iter()
            .flat_map(|text| route_parts(&text.expanded))
            .collect();
        for existing in std::mem::take(&mut self.existing_services) {
            if services.binary_search(&existing.service).is_ok() {
                self.add_replaced_words(&existing, words, &routes);
            } else {
                self.existing_services.push(existing);
            }
        }
    }

    /// Keeps the names of a stack, its files, its unset variables and its objects visible.
    fn add_stack_names(&mut self, stack: &str, files: &[String], texts: &[StackText]) {
        self.add_name(stack);
        for path in files {
            self.show_path(path);
        }
        for name in texts.iter().flat_map(StackText::unset) {
            self.keep(name);
        }

        for text in texts {
            if let [section, name, ..] = text.path.as_slice()
                && !is_extension(section)
            {
                self.add_name(compose::scoped(stack, name));
            }
        }
    }

    /// Hides the words in the old commands and labels of a service that the new stack files lack,
    /// because they may have come from variables.
    fn add_replaced_words(
        &mut self,
        old: &ExistingServiceTexts,
        new_words: &StackWords,
        new_routes: &FlatSet<&str>,
    ) {
        // Reports name the routes that a deployment removes. If the new labels use a variable, an
        // old route may have come from a variable too, so it is hidden.
        if new_words.hides_variable_in_deploy(&old.service) {
            let old_routes = old.texts.iter().flat_map(|text| route_parts(text));
            for part in old_routes.filter(|part| !new_routes.contains(part)) {
                self.add(ValueSource::Replaced, "", part.trim_matches('/'));
            }
        }

        let old_words = old
            .texts
            .iter()
            .flat_map(|text| text.split(is_word_separator));
        for word in old_words.filter(|word| !new_words.has(word)) {
            self.add(ValueSource::Replaced, "", word);
        }
    }

    /// Adds the credentials that can only be recognised in a whole command, such as the word after
    /// a password option. `texts` has a separate entry for each word of a list.
    fn add_commands(&mut self, texts: &[StackText]) {
        // Both are stored with the path of the mapping that has them, usually a service.
        let mut entrypoints = FlatMap::new();
        let mut commands = Vec::new();

        let is_same_list = |a: &StackText, b: &StackText| a.list.is_some() && a.list == b.list;
        for list in texts.chunk_by(is_same_list) {
            let path = &list[0].path;
            let Some((key, owner)) = path.split_last() else {
                continue;
            };
            // An extension field may hold a command that no service uses, and `docker stack config`
            // prints it.
            if !COMMAND_KEYS.contains(&key.as_str()) && !is_in_extension(path) {
                continue;
            }

            let words: Vec<String> = list.iter().flat_map(StackText::words).collect();
            self.add_credentials_in(&words);
            if key == "entrypoint" {
                // As in docker, a later file replaces the entrypoint.
                entrypoints.insert(owner, words);
            } else if key == "command" {
                commands.push((owner, words));
            }
        }

        // Search each command again after its entrypoint, which may have the option whose value is
        // in the command.
        for (owner, words) in commands {
            if let Some(entrypoint) = entrypoints.get(owner) {
                self.add_command(entrypoint, &words);
            }
        }
    }

    /// Adds one string of a stack file as a whole: as a value to hide, as a name, or as a text that
    /// may contain credentials.
    fn add_text(&mut self, text: &StackText) {
        let path = text.path.as_slice();
        let key = service_key(path);
        if key == Some("environment") {
            self.add_environment_entry(path, &text.expanded);
            if text.is_refused {
                // Docker's error quotes the text as it is written.
                self.add_environment_entry(path, &text.written);
            }
            return;
        }

        let is_name = is_visible(path)
            && text
                .variables
                .iter()
                .all(|variable| is_visible_variable(variable, text));
        let is_literal_mount = key == Some("volumes") && text.variables.is_empty();
        if is_name || is_literal_mount {
            self.add_name(&text.expanded);
        } else if !is_visible(path) {
            self.add_label(last_key(path), &text.expanded);
        }
        if text.variables.is_empty() {
            self.add_route(&text.expanded);
        }
    }

    /// Hides the value of a variable, both alone and with the text around it.
    fn hide_variable(&mut self, variable: &VariableInText, text: &StackText) {
        let VariableInText { name, range } = variable;
        let before = &text.expanded[..range.start];
        let after = &text.expanded[range.end..];
        let value = &text.expanded[range.clone()];
        self.add(ValueSource::Variable, name, value);
        self.add_with_context(ValueSource::Variable, name, before, value, after);
    }

    /// Adds an entry of a service's `environment`, which is a mapping or a list of `NAME=VALUE`.
    fn add_environment_entry(&mut self, path: &[String], entry: &str) {
        match path {
            [_services, _service, _environment, name, ..] => {
                self.add(ValueSource::Environment, name, entry);
            }
            _ => self.add_environment(entry),
        }
    }
}

/// Returns the names that the services of a stack have in the swarm, sorted.
fn service_names(stack: &str, texts: &[StackText]) -> Vec<String> {
    let mut names = Vec::new();
    for text in texts {
        if let [section, name, ..] = text.path.as_slice()
            && section == "services"
        {
            names.push(compose::scoped(stack, name));
        }
    }

    names.order();
    names.dedup();
    names
}

fn is_extension(key: &str) -> bool {
    key.starts_with("x-")
}

fn is_in_extension(path: &[String]) -> bool {
    path.iter().any(|key| is_extension(key))
}

fn last_key(path: &[String]) -> &str {
    path.last().map_or("", String::as_str)
}

/// Whether the value of a variable stays visible where `text` uses it.
pub(super) fn is_visible_variable(variable: &VariableInText, text: &StackText) -> bool {
    let value = &text.expanded[variable.range.clone()];
    is_visible(&text.path) && !is_misplaced_password(service_key(&text.path), &variable.name, value)
}

/// Whether a variable under `ports` or `deploy` holds a password. Docker would refuse it there, and
/// quote it in the error.
fn is_misplaced_password(key: Option<&str>, name: &str, value: &str) -> bool {
    matches!(key, Some("ports" | "deploy"))
        && credentials::is_named_password(name, value)
        && !ordinary::is_number(value)
}

/// Returns `KEY` for a YAML path that begins with `services.NAME.KEY`.
pub(super) fn service_key(path: &[String]) -> Option<&str> {
    match path {
        [services, _, key, ..] if services == "services" => Some(key),
        _ => None,
    }
}

/// Whether the value at a YAML path stays visible, because it is an image, a number, a port or a
/// name.
pub(super) fn is_visible(path: &[String]) -> bool {
    // A path begins with a section and the name of an object.
    let keys_in_object = path.get(2..).unwrap_or_default();
    let is_under = |key: &str| keys_in_object.iter().any(|it| it == key);
    if is_under("labels") || is_under("driver_opts") {
        return false;
    }

    match service_key(path) {
        // A plain list has only the names of networks.
        Some("networks") => keys_in_object.len() == 1,
        Some(key) => VISIBLE_KEYS.contains(&key),
        None => (is_under("name") || is_under("file")) && !is_extension(&path[0]),
    }
}
