//! English texts with arguments: `{tasks}` is replaced by the argument `tasks`,
//! `{tasks?waits|wait}` by `waits` if it stands for one thing and by `wait` otherwise.

use std::fmt::{self, Write as _};

use super::Message;

/// The maximum number of names that are written out.
pub(crate) const NAME_COUNT_MAX: usize = 4;

/// A list of names. If there are many, the last ones are only counted.
pub(crate) fn listed<T: AsRef<str>>(names: &[T]) -> String {
    if names.len() <= NAME_COUNT_MAX {
        return with_commas(names);
    }
    let (shown, counted) = names.split_at(NAME_COUNT_MAX - 1);
    let mut text = with_commas(shown);
    let _ = write!(text, " and {} more", counted.len());
    text
}

/// Names as alternatives: `worker1, worker2 or worker3`.
pub(crate) fn any_of<T: AsRef<str>>(names: &[T]) -> String {
    match names {
        [] => String::new(),
        [name] => name.as_ref().to_owned(),
        _ if names.len() > NAME_COUNT_MAX => {
            let (shown, counted) = names.split_at(NAME_COUNT_MAX - 1);
            format!("{} or {} others", with_commas(shown), counted.len())
        }
        [others @ .., last] => format!("{} or {}", with_commas(others), last.as_ref()),
    }
}

fn with_commas<T: AsRef<str>>(names: &[T]) -> String {
    let mut text = String::new();
    for (index, name) in names.iter().enumerate() {
        if index > 0 {
            text.push_str(", ");
        }
        text.push_str(name.as_ref());
    }
    text
}

/// Writes the English text of a message with its arguments.
pub(super) fn write(f: &mut fmt::Formatter<'_>, english: &str, message: &Message) -> fmt::Result {
    let mut unwritten = english;
    while let Some((before, inside)) = unwritten.split_once('{') {
        let (placeholder, after) = inside.split_once('}').unwrap_or((inside, ""));
        f.write_str(before)?;
        write_placeholder(f, placeholder, message)?;
        unwritten = after;
    }
    f.write_str(unwritten)
}

/// Writes what `name` or `name?singular|plural` stands for.
fn write_placeholder(
    f: &mut fmt::Formatter<'_>,
    placeholder: &str,
    message: &Message,
) -> fmt::Result {
    let (name, forms) = match placeholder.split_once('?') {
        Some((name, forms)) => (name, Some(forms)),
        None => (placeholder, None),
    };
    let Some(argument) = message.arg(name) else {
        return Ok(());
    };
    let Some(forms) = forms else {
        return write!(f, "{argument}");
    };

    let (singular, plural) = forms.split_once('|').unwrap_or((forms, forms));
    match argument.count() {
        1 => f.write_str(singular),
        _ => f.write_str(plural),
    }
}

/// The names of the arguments in a text; `None` if its braces are malformed.
#[cfg(test)]
pub(super) fn arguments(english: &str) -> Option<Vec<&str>> {
    let mut names = Vec::new();
    let mut unread = english;
    while let Some((_, after)) = unread.split_once('{') {
        let (placeholder, after) = after.split_once('}')?;
        let name = match placeholder.split_once('?') {
            Some((name, forms)) => forms.split_once('|').map(|_| name)?,
            None => placeholder,
        };
        names.push(name);
        unread = after;
    }
    Some(names)
}
