//! English texts with arguments: `{tasks}` is replaced by the argument `tasks`,
//! `{tasks?waits|wait}` by `waits` if it stands for one thing and by `wait` otherwise.

use std::fmt::{self, Write as _};

use super::Message;

/// The maximum number of names that are written out.
pub(crate) const NAME_COUNT_MAX: usize = 4;

/// A list of names. If there are many, the last ones are only counted.
pub fn listed<T: AsRef<str>>(names: &[T]) -> String {
    let shown = match names.len() {
        0..=NAME_COUNT_MAX => names.len(),
        _ => NAME_COUNT_MAX - 1,
    };
    let mut text = String::new();
    for (index, name) in names[..shown].iter().enumerate() {
        text.push_str(if index == 0 { "" } else { ", " });
        text.push_str(name.as_ref());
    }
    if names.len() > shown {
        let _ = write!(text, " and {} more", names.len() - shown);
    }
    text
}

/// Names as alternatives: `worker1, worker2 or worker3`.
pub fn any_of<T: AsRef<str>>(names: &[T]) -> String {
    let join = |names: &[T]| {
        let names: Vec<&str> = names.iter().map(AsRef::as_ref).collect();
        names.join(", ")
    };
    match names {
        [] => String::new(),
        [name] => name.as_ref().to_owned(),
        names if names.len() > NAME_COUNT_MAX => {
            let shown = NAME_COUNT_MAX - 1;
            format!(
                "{} or {} others",
                join(&names[..shown]),
                names.len() - shown
            )
        }
        [names @ .., last] => format!("{} or {}", join(names), last.as_ref()),
    }
}

/// Writes the English text of a message with its arguments.
pub(super) fn write(f: &mut fmt::Formatter<'_>, english: &str, message: &Message) -> fmt::Result {
    let mut rest = english;
    while let Some((before, after)) = rest.split_once('{') {
        f.write_str(before)?;
        let (place, after) = after.split_once('}').unwrap_or((after, ""));
        let (name, words) = match place.split_once('?') {
            Some((name, words)) => (name, Some(words)),
            None => (place, None),
        };
        if let Some(argument) = message.arg(name) {
            match words.map(|words| words.split_once('|').unwrap_or((words, words))) {
                Some((one, _)) if argument.count() == 1 => f.write_str(one)?,
                Some((_, several)) => f.write_str(several)?,
                None => write!(f, "{argument}")?,
            }
        }
        rest = after;
    }
    f.write_str(rest)
}

/// The names of the arguments in a text; `None` if its braces are malformed.
#[cfg(test)]
pub(super) fn arguments(english: &str) -> Option<Vec<&str>> {
    let mut names = Vec::new();
    let mut rest = english;
    while let Some((_, after)) = rest.split_once('{') {
        let (place, after) = after.split_once('}')?;
        let name = match place.split_once('?') {
            Some((name, words)) => words.split_once('|').map(|_| name)?,
            None => place,
        };
        names.push(name);
        rest = after;
    }
    Some(names)
}
