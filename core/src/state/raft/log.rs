//! The log of a member, without the contents of most entries.
//!
//! Upstream: `go.etcd.io/raft/v3` `log.go`. Most entries are store transactions, and all members
//! share one store (see the module), so the log only keeps their terms. Only membership changes and
//! awaited writes have a payload. Consecutive entries of the same term are stored as one range, so
//! even a long log is small.

use crate::base::collections::FlatMap;

use super::{Index, MemberId, Term};

/// The payload of an entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Payload {
    /// None, or a transaction that the store has already applied.
    #[default]
    Plain,
    /// An awaited write, by number.
    Write(u64),
    /// Adds a member.
    Add(MemberId),
    /// Removes a member.
    Remove(MemberId),
}

/// An entry in a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The entry's term.
    pub term: Term,
    /// The entry's payload.
    pub payload: Payload,
}

/// The index of an entry, with its term.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct LogPosition {
    index: Index,
    term: Term,
}

/// The log of a member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Log {
    /// The last entry covered by the snapshot.
    snapshot: LogPosition,
    /// The start of each range of entries with the same term.
    term_starts: Vec<LogPosition>,
    last_index: Index,
    payloads: FlatMap<Index, Payload>,
}

impl Log {
    /// A log whose entries up to `index` are covered by a snapshot.
    pub(crate) fn from_snapshot(index: Index, term: Term) -> Self {
        Self {
            snapshot: LogPosition { index, term },
            last_index: index,
            ..Self::default()
        }
    }

    /// The index of the last entry.
    pub(crate) fn last_index(&self) -> Index {
        self.last_index
    }

    /// The term of the last entry.
    pub(crate) fn last_term(&self) -> Term {
        self.term_starts.last().unwrap_or(&self.snapshot).term
    }

    /// The last entry covered by the snapshot.
    pub fn snapshot(&self) -> (Index, Term) {
        (self.snapshot.index, self.snapshot.term)
    }

    /// The term of an entry; none if it does not exist or was compacted.
    pub fn term_at(&self, index: Index) -> Option<Term> {
        if index == self.snapshot.index {
            return Some(self.snapshot.term);
        }
        if index < self.snapshot.index || index > self.last_index {
            return None;
        }

        let next_range = self.term_starts.partition_point(|it| it.index <= index);
        let range = next_range.checked_sub(1)?;
        self.term_starts.get(range).map(|start| start.term)
    }

    /// The payload of an entry.
    pub fn payload_at(&self, index: Index) -> Payload {
        self.payloads.get(&index).copied().unwrap_or_default()
    }

    /// The index of the last entry with a payload; 0 if there is none.
    pub(crate) fn last_payload_index(&self) -> Index {
        self.payloads
            .last_key_value()
            .map_or(0, |(&index, _)| index)
    }

    /// The entries with a payload, starting at an index.
    pub(crate) fn payloads_from(&self, from: Index) -> impl Iterator<Item = (Index, Payload)> {
        let payloads = self.payloads.range(from..);
        payloads.map(|(&index, &payload)| (index, payload))
    }

    /// Appends an entry.
    pub fn append(&mut self, entry: Entry) -> Index {
        self.last_index += 1;
        if self.term_starts.is_empty() || self.last_term() != entry.term {
            self.term_starts.push(LogPosition {
                index: self.last_index,
                term: entry.term,
            });
        }
        if entry.payload != Payload::Plain {
            self.payloads.insert(self.last_index, entry.payload);
        }
        self.last_index
    }

    /// Removes an entry and all later ones.
    pub fn truncate(&mut self, from: Index) {
        self.last_index = self
            .last_index
            .min(from.saturating_sub(1))
            .max(self.snapshot.index);
        let last = self.last_index;
        self.term_starts.retain(|start| start.index <= last);
        self.payloads.retain(|&index, _| index <= last);
    }

    /// At most `count_max` entries starting at an index; none if they were compacted.
    pub fn entries(&self, from: Index, count_max: u64) -> Option<Vec<Entry>> {
        if from <= self.snapshot.index {
            return None;
        }
        let to = self.last_index.min(from.saturating_add(count_max) - 1);
        let entries = (from..=to).filter_map(|index| {
            Some(Entry {
                term: self.term_at(index)?,
                payload: self.payload_at(index),
            })
        });
        Some(entries.collect())
    }

    /// Compacts the log: drops the entries up to an index.
    pub(crate) fn compact(&mut self, to: Index) {
        if to <= self.snapshot.index {
            return;
        }
        let Some(term) = self.term_at(to) else {
            return;
        };

        // A range that is cut in two starts again at the first entry that stays.
        let next = to + 1;
        let next_term = self.term_at(next);
        self.term_starts.retain(|start| start.index > to);
        if let Some(term) = next_term
            && self.term_starts.first().is_none_or(|it| it.index > next)
        {
            self.term_starts
                .insert(0, LogPosition { index: next, term });
        }

        self.payloads = self.payloads.split_off(&next);
        self.snapshot = LogPosition { index: to, term };
    }

    /// Whether a log that ends with this entry is at least as up to date as this one.
    pub(crate) fn is_behind_or_equal(&self, last_index: Index, last_term: Term) -> bool {
        (last_term, last_index) >= (self.last_term(), self.last_index)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log(terms: &[Term]) -> Log {
        let mut log = Log::default();
        for &term in terms {
            log.append(Entry {
                term,
                payload: Payload::Write(term * 100 + log.last_index()),
            });
        }
        log
    }

    fn terms(log: &Log) -> Vec<Option<Term>> {
        (0..=log.last_index() + 1).map(|i| log.term_at(i)).collect()
    }

    #[test]
    fn rows_remember_every_term() {
        let mut log = log(&[1, 1, 2, 2, 5]);
        let all = [Some(0), Some(1), Some(1), Some(2), Some(2), Some(5), None];
        assert_eq!(terms(&log), all);
        log.truncate(4);
        assert_eq!(terms(&log), [Some(0), Some(1), Some(1), Some(2), None]);
        assert_eq!(log.payload_at(4), Payload::Plain);
        log.append(Entry {
            term: 2,
            payload: Payload::Plain,
        });
        assert_eq!((log.last_index(), log.last_term()), (4, 2));
    }

    #[test]
    fn what_is_compacted_is_only_in_the_snapshot() {
        let mut log = log(&[1, 1, 2, 2, 5]);
        log.compact(3);
        assert_eq!(log.snapshot(), (3, 2));
        let kept = [None, None, None, Some(2), Some(2), Some(5), None];
        assert_eq!(terms(&log), kept);
        assert_eq!(log.entries(3, 10), None);
        assert_eq!(log.entries(4, 10).map(|entries| entries.len()), Some(2));
        assert_eq!(log.entries(6, 10), Some(Vec::new()));
        log.compact(5);
        assert_eq!((log.last_index(), log.last_term()), (5, 5));
        log.truncate(2);
        assert_eq!(log.last_index(), 5);
    }
}
