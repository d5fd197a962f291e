//! Finds where a setting, a command or a file has credentials.
//!
//! A report may hide too much. A placeholder may not, because the text around it still has to be
//! read and run. So these functions narrow what [`credentials`] finds.

use std::ops::Range;

use crate::base::credentials;
use crate::docker::compose::LABEL_IMAGE;
use crate::state::model::LABEL_NAMESPACE;

/// Returns the credentials in the value of a variable, a label or an option.
pub(super) fn in_setting(name: &str, value: &str) -> Vec<Range<usize>> {
    if [LABEL_IMAGE, LABEL_NAMESPACE].contains(&name) {
        Vec::new()
    } else if credentials::is_named_password(name, value) && !is_reference(value) {
        std::iter::once(0..value.len()).collect()
    } else {
        in_text(value)
    }
}

/// Returns the credentials in a text, such as a command that has not been split into words.
pub(super) fn in_text(text: &str) -> Vec<Range<usize>> {
    // After a blank, the value of an option ends at the next one, and not with the text.
    let places = in_words(&[format!(" {text}")]).remove(0);
    places
        .into_iter()
        .map(|it| it.start - 1..it.end - 1)
        .collect()
}

/// Returns the credentials in each word of a command.
pub(super) fn in_words(words: &[String]) -> Vec<Vec<Range<usize>>> {
    let (_, places) = credentials::places_in(words);
    let mut places = places.into_iter().peekable();

    let mut places_by_word = Vec::new();
    let mut start = 0;
    for word in words {
        let end = start + word.len();
        let mut of_word = Vec::new();
        while let Some(place) = places.next_if(|place| place.start <= end) {
            of_word.extend(narrowed(
                word,
                place.start - start..place.end.min(end) - start,
            ));
        }
        places_by_word.push(of_word);
        start = end + 1;
    }
    places_by_word
}

/// Returns the credentials in a file of settings, whatever its format is.
pub(super) fn in_file(content: &str) -> Vec<Range<usize>> {
    let mut places = in_text(content);

    let mut start = 0;
    for line in content.split_inclusive('\n') {
        let end = start + line.len();
        let next = places.partition_point(|place| place.end <= start);
        let has_place = places.get(next).is_some_and(|place| place.start < end);
        if !has_place && let Some(value) = directive_value(line).or_else(|| element_value(line)) {
            places.insert(next, start + value.start..start + value.end);
        }
        start = end;
    }
    places
}

/// Finds the value in a line such as `password VALUE;`, `basicauth / USER VALUE` or
/// `proxy_set_header X-Api-Key "VALUE";`.
fn directive_value(line: &str) -> Option<Range<usize>> {
    let directive = line.trim_end().trim_end_matches(';');
    let mut words = directive.split_whitespace();
    let first = words.next()?;
    let name = if first.contains("header") || first == "stats" {
        words.next()?
    } else {
        first
    };

    let quoted = directive
        .strip_suffix('"')
        .and_then(|it| it.rsplit_once('"'));
    let last_word = words.next_back()?;
    let value = quoted.map_or(last_word.trim_matches('\''), |(_, value)| value);

    // In nginx, `proxy_pass` names a server, and a key is the path of a file.
    let is_address = name.ends_with("_pass") && !name.contains("auth") || value.starts_with('/');
    let is_setting =
        ["on", "off", "{"].contains(&value) || value.starts_with('$') || is_reference(value);
    let is_name = name
        .chars()
        .all(|it| it.is_alphanumeric() || "_-.".contains(it));
    let is_credential = is_name && (name == "auth" || credentials::is_named_password(name, value));

    let start = line.rfind(value)?;
    (is_credential && !is_setting && !is_address).then_some(start..start + value.len())
}

/// Finds the value in `<password>VALUE</password>`.
fn element_value(line: &str) -> Option<Range<usize>> {
    let (before, closing) = line.split_once("</")?;
    let (name, _) = closing.split_once('>')?;
    let start = before.rfind('>')? + 1;
    credentials::is_named_password(name, &before[start..]).then_some(start..before.len())
}

/// Cuts off what closes the text around a credential. Returns `None` if the place has none.
fn narrowed(word: &str, place: Range<usize>) -> Option<Range<usize>> {
    let found = &word[place.clone()];
    let before = &word[..place.start];
    let is_delimited = place == (0..word.len())
        || before.ends_with(['"', '\''])
        || word[place.end..].starts_with('@');
    let value = if is_delimited {
        found
    } else {
        without_closing(found)
    };

    let is_credential = value.contains(char::is_alphanumeric) && !is_reference(value);
    is_credential.then_some(place.start..place.start + value.len())
}

/// Returns a value without the quotes, brackets and separators after it.
pub(super) fn without_closing(mut value: &str) -> &str {
    loop {
        let opening = match value.chars().next_back() {
            Some('"' | '\'' | ';' | ',' | '\\' | '\r') => None,
            Some(')') => Some('('),
            Some(']') => Some('['),
            Some('}') => Some('{'),
            _ => return value,
        };
        if opening.is_some_and(|bracket| value.contains(bracket)) {
            return value;
        }
        value = &value[..value.len() - 1];
    }
}

/// Whether a value only says where a credential is, or begins a list or a mapping.
pub(super) fn is_reference(value: &str) -> bool {
    let is_collection = value.starts_with(['{', '[']) && (value.len() == 1 || value.ends_with(':'));
    is_collection
        || ["${", "$(", "`", "{{", "{token:", "./", "../"]
            .iter()
            .any(|start| value.starts_with(start))
}

/// Whether a text is unlikely to have a value by chance. A weak password, such as `admin`, is
/// replaced only where something points to it.
pub(super) fn is_distinctive(value: &str) -> bool {
    const MIXED_BYTES_MIN: usize = 6;
    const PLAIN_BYTES_MIN: usize = 14;

    let is_plain = value.bytes().all(|it| it.is_ascii_lowercase())
        || value.bytes().all(|it| it.is_ascii_digit());
    value.len()
        >= if is_plain {
            PLAIN_BYTES_MIN
        } else {
            MIXED_BYTES_MIN
        }
}

/// Whether a part of a text has no letter or digit at either side.
pub(super) fn is_whole_word(text: &str, place: &Range<usize>) -> bool {
    !text[..place.start].ends_with(char::is_alphanumeric)
        && !text[place.end..].starts_with(char::is_alphanumeric)
}
