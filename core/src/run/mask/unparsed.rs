//! Collects the values to hide from a text that cannot be parsed, because the parse error quotes
//! some of its lines.

use serde_json::Value;

use super::values::{KnownValues, ValueSource};

/// The keys under which environment variables are listed in scenarios, stack files and the output
/// of `inspect`.
const KEYS: [&str; 3] = ["environment:", "Env:", "\"Env\":"];
const QUOTES: [char; 2] = ['"', '\''];

impl KnownValues {
    /// Adds what looks like the values of variables in a scenario, a stack file or the output of
    /// `inspect`. The text need not be valid.
    pub fn add_unparsed(&mut self, text: &str) {
        // The indentation of the enclosing `environment` or `Env` key, if the current line is below
        // one.
        let mut block: Option<usize> = None;
        for line in text.lines().filter(|it| !it.trim().is_empty()) {
            let content = line.trim_start();
            let indent = line.len() - content.len();
            block =
                block.filter(|own| indent > *own || indent == *own && content.starts_with("- "));
            if block.is_some() {
                self.add_entry(content.trim_start_matches("- "));
            }
            for key in KEYS {
                for rest in line.split(key).skip(1) {
                    block = block.or(Some(line.find(key).unwrap_or(indent)));
                    flow_entries(rest).for_each(|it| self.add_entry(it));
                }
            }
            self.add_assignments(content);
            self.add_piped_secrets(content);
            self.add_patterns(&[content.to_owned()]);
        }
        self.add_lists(text);
        self.add_json(text);
    }

    /// Adds the credentials in each list of YAML or JSON, since it may hold the words of a command.
    fn add_lists(&mut self, text: &str) {
        let word = |item: &str| item.trim().trim_matches(['"', '\'', '\\']).to_owned();
        for rest in text.split('[').skip(1) {
            let items = rest.split(']').next().unwrap_or_default().split(',');
            self.add_patterns(&items.map(word).collect::<Vec<_>>());
        }
        let items = text.lines().map(|it| it.trim_start().strip_prefix("- "));
        for list in items.collect::<Vec<_>>().split(Option::is_none) {
            let words: Vec<String> = list.iter().flatten().map(|it| word(it)).collect();
            // A list without an option, such as that of the steps, is not one command.
            if words.iter().any(|it| it.starts_with('-')) {
                self.add_patterns(&words);
            }
        }
    }

    /// Adds the credentials in the commands of the JSON that a text ends with, if it does.
    pub(super) fn add_json(&mut self, text: &str) {
        let json = text.find(['{', '[']).map(|at| &text[at..]);
        let mut left = Vec::from_iter(json.and_then(|it| serde_json::from_str::<Value>(it).ok()));
        while let Some(value) = left.pop() {
            let words = |keys: &[&str]| -> Vec<String> {
                let fields = value.as_object().into_iter().flatten();
                // The engine ignores the case of keys.
                let lists =
                    fields.filter(|it| keys.iter().any(|key| it.0.eq_ignore_ascii_case(key)));
                let items = lists.flat_map(|(_, it)| {
                    it.as_array()
                        .map_or(std::slice::from_ref(it), Vec::as_slice)
                });
                items
                    .filter_map(|it| Some(it.as_str()?.to_owned()))
                    .collect()
            };
            self.add_command(&words(&["Command", "Entrypoint"]), &words(&["Args", "Cmd"]));
            self.add_patterns(&words(&["Test"]));
            match value {
                Value::Array(items) => left.extend(items),
                Value::Object(fields) => left.extend(fields.into_iter().map(|it| it.1)),
                _ => {}
            }
        }
    }

    /// Adds the value to hide from `NAME=VALUE`, from `NAME: VALUE`, or from the continuation line
    /// of a value.
    fn add_entry(&mut self, entry: &str) {
        let entry = entry.trim().trim_end_matches(',');
        let at = entry.find(['=', ':']);
        let (name, value) = at.map_or(("", entry), |at| (&entry[..at], &entry[at + 1..]));
        let (name, value) = (name.trim_matches(QUOTES), value.trim());
        // Take only the text inside the quotes, because a comment or a bracket may follow them.
        let quoted = value
            .strip_prefix(QUOTES)
            .and_then(|it| it.split(QUOTES).next());
        // Also hide the value without a leading `*`, because YAML reads it as an alias and quotes
        // the rest in its error.
        for value in quoted
            .or(value.strip_prefix('*'))
            .into_iter()
            .chain([value.trim_matches(QUOTES)])
        {
            self.add(ValueSource::Environment, name, value);
        }
    }

    /// Adds what `echo` or `printf` pipes into `docker secret create`.
    fn add_piped_secrets(&mut self, line: &str) {
        for (writer, reader) in line.split('|').zip(line.split('|').skip(1)) {
            let written = ["echo ", "printf "]
                .iter()
                .find_map(|it| writer.rsplit_once(it));
            if let Some((_, content)) = written.filter(|_| reader.contains("secret create")) {
                let content = ["-n ", "%s ", "'%s' ", "\"%s\" "]
                    .iter()
                    .fold(content, |rest, it| rest.trim_start_matches(it));
                self.add_secret(content.trim().trim_matches(QUOTES));
            }
        }
    }

    /// Adds each `NAME=VALUE` with a name in capitals, as after `-e` and `export`.
    fn add_assignments(&mut self, line: &str) {
        let is_of_name = |it: char| it.is_ascii_uppercase() || it.is_ascii_digit() || it == '_';
        let mut rest = line;
        while let Some((before, after)) = rest.split_once('=') {
            let start = before.trim_end_matches(is_of_name);
            let name = &before[start.len()..];
            rest = after;
            if !name.starts_with(char::is_alphabetic) || start.ends_with(char::is_alphanumeric) {
                continue;
            }
            let quote = after
                .chars()
                .next()
                .into_iter()
                .chain(start.chars().next_back());
            let quote = quote.into_iter().find(|it| QUOTES.contains(it));
            let value = after.trim_start_matches(QUOTES);
            let is_end = |it: char| {
                quote.map_or(it.is_whitespace() || QUOTES.contains(&it), |own| own == it)
            };
            let (value, after) = value.split_at(value.find(is_end).unwrap_or(value.len()));
            self.add(ValueSource::Environment, name, value);
            rest = after;
        }
    }
}

/// Returns the entries of the list or mapping in brackets that a text begins with.
fn flow_entries(text: &str) -> impl Iterator<Item = &str> {
    let inner = text
        .trim_start()
        .strip_prefix(['[', '{'])
        .unwrap_or_default();
    let (mut depth, mut quote) = (1, None);
    let entries = inner.split_inclusive(move |letter| {
        match (quote, letter) {
            _ if depth == 0 => return false,
            (None, '"' | '\'') => quote = Some(letter),
            (Some(own), _) if own == letter => quote = None,
            (None, '[' | '{') => depth += 1,
            (None, ']' | '}') => depth -= 1,
            _ => {}
        }
        depth == 0 || depth == 1 && quote.is_none() && letter == ','
    });
    // The text after the closing bracket is not an entry.
    let mut is_closed = false;
    entries.map_while(move |entry| {
        let was_closed = std::mem::replace(&mut is_closed, !entry.ends_with(','));
        (!was_closed).then(|| entry.strip_suffix([']', '}']).unwrap_or(entry))
    })
}
