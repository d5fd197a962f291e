//! Nodes, services or tasks as the subject of a clause.

use crate::base::collections::StableSort as _;
use crate::docker::cli::print::natural;
use crate::state::message::{Message, NAME_COUNT_MAX, answer, compare, joined, timetable};

/// A clause about a subject. Its number is 1 for the singular.
pub(crate) type Predicate = fn(Message, u64) -> Message;

/// A list such as `a, b and c`, with the number that its verb takes.
#[derive(Clone)]
pub(crate) struct ClauseSubject {
    pub(crate) who: Message,
    pub(crate) count: u64,
}

impl ClauseSubject {
    /// Lists each name once, in the order of docker's tables.
    pub(crate) fn from_names(mut names: Vec<String>) -> Self {
        names.order_by(|a, b| natural(a, b));
        names.dedup();
        Self::from_parts(names.iter().map(|it| compare::value(it)).collect())
    }

    /// Lists things in their order. Of many, the last ones are only counted.
    pub(crate) fn from_parts(mut parts: Vec<Message>) -> Self {
        let count = parts.len();
        if count > NAME_COUNT_MAX {
            parts.truncate(NAME_COUNT_MAX - 1);
            parts.push(timetable::others((count - parts.len()) as u64));
        }

        let last = parts.pop().unwrap_or_else(|| compare::value(""));
        let who = match joined(parts, timetable::comma) {
            Some(first) => answer::and(first, last),
            None => last,
        };
        Self {
            who,
            count: count as u64,
        }
    }

    pub(crate) fn with(self, predicate: Predicate) -> Message {
        predicate(self.who, self.count)
    }
}
