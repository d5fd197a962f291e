//! Collects the values to hide and the names to keep visible from stack files.

use super::ordinary;
use super::values::{KnownValues, ValueSource, route_parts};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::credentials;
use crate::docker::compose::{self, StackText};
use crate::shell::HostShells;

/// The keys of a service whose values stay visible, because they name an image, a number, a port or
/// an object.
const OPEN_KEYS: [&str; 5] = ["configs", "deploy", "image", "ports", "secrets"];

/// The keys whose values are commands.
const COMMAND_KEYS: [&str; 3] = ["command", "entrypoint", "test"];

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
    pub(crate) place: Option<(String, String)>,
    pub(crate) name: String,
    pub(crate) value: String,
}

impl StackWords {
    /// Whether the files have a word literally.
    pub(crate) fn has(&self, word: &str) -> bool {
        self.literal
            .binary_search_by(|it| it.as_str().cmp(word))
            .is_ok()
    }
}

/// Whether a letter separates the words of a command or a label.
pub(crate) fn is_apart(letter: char) -> bool {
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
        let (texts, unparsed) = compose::stack_texts(client, files);
        for text in unparsed {
            self.add_unparsed(&text);
        }
        let (mut words, mut open, mut services) = (StackWords::default(), Vec::new(), Vec::new());
        self.add_name(stack);
        for path in files {
            self.show_path(path);
        }
        for name in texts.iter().flat_map(StackText::unset) {
            self.keep(name);
        }
        for text in &texts {
            if let [section, name, ..] = text.path.as_slice()
                && !section.starts_with("x-")
            {
                self.add_name(compose::scoped(stack, name));
                services.extend((section == "services").then(|| compose::scoped(stack, name)));
            }
            self.add_text(text, stack, &mut words, &mut open);
        }
        self.add_commands(&texts);
        for list in [&mut words.literal, &mut open, &mut services] {
            list.order();
            list.dedup();
        }
        for name in &services {
            self.keep(name);
        }
        words
            .hidden
            .retain(|it| open.binary_search(&it.name).is_err());
        let routes: FlatSet<&str> = texts
            .iter()
            .flat_map(|it| route_parts(&it.expanded))
            .collect();
        for (service, texts) in std::mem::take(&mut self.present) {
            if services.binary_search(&service).is_err() {
                self.present.push((service, texts));
                continue;
            }
            // Reports name the routes that a deployment removes. If the new labels use a variable,
            // an old route may have come from a variable too, so it is hidden.
            let mut places = words.hidden.iter().filter_map(|it| it.place.as_ref());
            if places.any(|(own, key)| *own == service && key == "deploy") {
                for part in texts
                    .iter()
                    .flat_map(|it| route_parts(it))
                    .filter(|it| !routes.contains(it))
                {
                    self.add(ValueSource::Replaced, "", part.trim_matches('/'));
                }
            }
            let old = texts.iter().flat_map(|it| it.split(is_apart));
            for word in old.filter(|it| !words.has(it)) {
                self.add(ValueSource::Replaced, "", word);
            }
        }
        words
    }

    /// Adds the credentials that only the words of a command together show. `texts` has each word
    /// of a list apart.
    fn add_commands(&mut self, texts: &[StackText]) {
        let (mut entrypoints, mut commands) = (FlatMap::new(), Vec::new());
        for list in texts.chunk_by(|a, b| a.list.is_some() && a.list == b.list) {
            let Some((key, owner)) = list[0].path.split_last() else {
                continue;
            };
            let words = || list.iter().flat_map(StackText::words).collect::<Vec<_>>();
            match key.as_str() {
                // As in docker, a later file replaces the entrypoint.
                "entrypoint" => _ = entrypoints.insert(owner, words()),
                "command" => commands.push((owner, words())),
                _ => {}
            }
            // An extension field may hold a command that no service uses, and `docker stack config`
            // prints it.
            if COMMAND_KEYS.contains(&key.as_str())
                || list[0].path.iter().any(|it| it.starts_with("x-"))
            {
                self.add_patterns(&words());
            }
        }
        for (owner, words) in commands {
            if let Some(entrypoint) = entrypoints.get(owner) {
                self.add_command(entrypoint, &words);
            }
        }
    }

    /// Adds the values and names in one string of a stack file. Variables whose values stay visible
    /// are added to `open`.
    fn add_text(
        &mut self,
        text: &StackText,
        stack: &str,
        words: &mut StackWords,
        open: &mut Vec<String>,
    ) {
        let StackText {
            path,
            written,
            expanded,
            variables,
            is_refused,
            ..
        } = text;
        let key = key_of(path);
        let mut is_name = is_open(path);
        for (name, place) in variables {
            let value = &expanded[place.clone()];
            // Hide a password even under `ports` or `deploy`, where docker would refuse it and
            // quote it in the error.
            let is_misplaced = matches!(key, Some("ports" | "deploy"))
                && credentials::is_named_password(name, value)
                && !ordinary::is_number(value);
            if is_open(path) && !is_misplaced {
                open.push(name.clone());
                self.add_name(value);
                continue;
            }
            is_name = false;
            self.add(ValueSource::Variable, name, value);
            let texts = [&expanded[..place.start], value, &expanded[place.end..]];
            self.add_used(ValueSource::Variable, name, texts);
            // Skip `x-` extension fields here. Their variables are recorded where a service uses
            // them.
            if !path.iter().any(|it| it.starts_with("x-")) {
                words.hidden.push(HiddenUse {
                    place: key.map(|key| (compose::scoped(stack, &path[1]), key.to_owned())),
                    name: name.clone(),
                    value: value.to_owned(),
                });
            }
        }
        let last = path.last().map_or("", String::as_str);
        if key == Some("environment") {
            for value in [expanded].into_iter().chain(is_refused.then_some(written)) {
                match path.get(3) {
                    Some(name) => self.add(ValueSource::Environment, name, value),
                    None => self.add_environment(value),
                }
            }
            return;
        }
        if is_name || key == Some("volumes") && variables.is_empty() {
            self.add_name(expanded);
        } else if !is_open(path) {
            self.add_label(last, expanded);
        }
        if variables.is_empty() {
            self.add_route(expanded);
        }
        if !path.first().is_some_and(|it| it.starts_with("x-")) {
            let unescaped = written.replace("$$", "$");
            let literal = unescaped.split(is_apart).chain([last]);
            words.literal.extend(literal.map(str::to_owned));
        }
    }
}

/// Returns `KEY` for a YAML path that begins with `services.NAME.KEY`.
fn key_of(path: &[String]) -> Option<&str> {
    match path {
        [services, _, key, ..] if services == "services" => Some(key),
        _ => None,
    }
}

/// Whether the value at a YAML path stays visible, because it is an image, a number, a port or a
/// name.
fn is_open(path: &[String]) -> bool {
    let has = |key: &str| path.iter().skip(2).any(|own| own == key);
    let is_free = has("labels") || has("driver_opts");
    match key_of(path) {
        Some(key) => OPEN_KEYS.contains(&key) && !is_free || key == "networks" && path.len() == 3,
        None => (has("name") || has("file")) && !is_free && !path[0].starts_with("x-"),
    }
}
