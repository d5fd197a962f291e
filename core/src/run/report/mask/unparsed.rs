//! Collects the values to hide from a text that cannot be parsed, because the parse error quotes some of its lines.

use super::values::{KnownValues, ValueSource};

/// The keys under which environment variables are listed in scenarios, stack files and the output of `inspect`.
const KEYS: [&str; 3] = ["environment:", "Env:", "\"Env\":"];
const QUOTES: [char; 2] = ['"', '\''];

impl KnownValues {
    /// Adds what looks like the values of variables in a scenario, a stack file or the output of `inspect`. The
    /// text need not be valid.
    pub fn add_unparsed(&mut self, text: &str) {
        // The indentation of the enclosing `environment` or `Env` key, if the current line is below one.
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
    }

    /// Adds the value to hide from `NAME=VALUE`, from `NAME: VALUE`, or from the continuation line of a value.
    fn add_entry(&mut self, entry: &str) {
        let entry = entry.trim().trim_end_matches(',');
        let at = entry.find(['=', ':']);
        let (name, value) = at.map_or(("", entry), |at| (&entry[..at], &entry[at + 1..]));
        let (name, value) = (name.trim_matches(QUOTES), value.trim());
        // Take only the text inside the quotes, because a comment or a bracket may follow them.
        let quoted = value
            .strip_prefix(QUOTES)
            .and_then(|it| it.split(QUOTES).next());
        // Also hide the value without a leading `*`, because YAML reads it as an alias and quotes the rest in its
        // error.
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
