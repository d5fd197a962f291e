//! The backend table of a service on one node, with round robin like the kernel's IPVS (linux
//! `net/netfilter/ipvs/ip_vs_rr.c`, `ip_vs_ctl.c`).
//!
//! Not modelled: weights other than 0 and 1, and persistent connections.

use crate::base::ids::TaskId;

/// The backends that a node knows, newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct BackendTable {
    backends: Vec<TableEntry>,
    /// The position of the last used backend; `None` before the first connection.
    last: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TableEntry {
    pub(crate) task: TaskId,
    /// Whether the backend accepts new connections.
    pub(crate) is_open: bool,
}

impl BackendTable {
    /// The backends, newest first.
    pub(crate) fn tasks(&self) -> impl Iterator<Item = TaskId> {
        self.backends.iter().map(|backend| backend.task)
    }

    /// Replaces the backends, which are given oldest first. The round goes on where it was. False
    /// if they are the same.
    pub(super) fn replace(
        &mut self,
        backends: impl DoubleEndedIterator<Item = (TaskId, bool)>,
    ) -> bool {
        let entry = |(task, is_open)| TableEntry { task, is_open };
        let before = std::mem::replace(&mut self.backends, backends.rev().map(entry).collect());

        // The round goes on after the last backend that had its turn and is still there.
        let place = before
            .iter()
            .take(self.next_place())
            .rev()
            .find_map(|old| self.tasks().position(|task| task == old.task));
        self.last = place.and_then(|place| u32::try_from(place).ok());

        before != self.backends
    }

    /// The position after the last used backend.
    fn next_place(&self) -> usize {
        self.last.map_or(0, |last| last as usize + 1)
    }

    /// Whether a task is a backend.
    pub(crate) fn contains(&self, task: TaskId) -> bool {
        self.tasks().any(|other| other == task)
    }

    /// The backends that accept new connections.
    pub(crate) fn open(&self) -> impl Iterator<Item = TaskId> {
        let open = self.backends.iter().filter(|backend| backend.is_open);
        open.map(|backend| backend.task)
    }

    /// Picks the backend for the next connection and returns its position.
    pub(crate) fn pick_place(&mut self) -> Option<usize> {
        let from = self.next_place();
        let count = self.backends.len();
        let mut places = (from..count).chain(0..from.min(count));
        let picked = places.find(|&place| self.backends[place].is_open)?;
        self.last = u32::try_from(picked).ok();
        Some(picked)
    }

    /// Picks the backend for the next connection.
    pub(crate) fn pick(&mut self) -> Option<TaskId> {
        let place = self.pick_place()?;
        Some(self.backends[place].task)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    impl BackendTable {
        /// Whether there are no backends.
        fn is_empty(&self) -> bool {
            self.backends.is_empty()
        }

        /// Adds a backend at the front.
        fn add(&mut self, task: TaskId) {
            if !self.contains(task) {
                let backend = TableEntry {
                    task,
                    is_open: true,
                };
                self.backends.insert(0, backend);
                self.last = self.last.map(|last| last + 1);
            }
        }

        /// Stops sending new connections to a backend.
        fn close(&mut self, task: TaskId) {
            for backend in &mut self.backends {
                if backend.task == task {
                    backend.is_open = false;
                }
            }
        }

        /// Removes a backend. If it was the last one used, the position moves to its predecessor.
        fn remove(&mut self, task: TaskId) {
            let Some(place) = self.tasks().position(|other| other == task) else {
                return;
            };
            self.backends.remove(place);
            let place = u32::try_from(place).unwrap_or(u32::MAX);
            self.last = match self.last {
                Some(last) if last >= place => last.checked_sub(1),
                last => last,
            };
        }
    }

    fn table(tasks: &[u32]) -> BackendTable {
        let mut table = BackendTable::default();
        for task in tasks {
            table.add(TaskId(*task));
        }
        table
    }

    fn picks(table: &mut BackendTable, count: usize) -> Vec<u32> {
        let picks = (0..count).filter_map(|_| table.pick());
        picks.map(|task| task.0).collect()
    }

    #[test]
    fn connections_go_round_from_the_newest() {
        let mut three = table(&[1, 2, 3]);
        assert_eq!(picks(&mut three, 5), [3, 2, 1, 3, 2]);
        // The last used backend is removed: its successor is next.
        three.remove(TaskId(2));
        assert_eq!(picks(&mut three, 3), [1, 3, 1]);
        let mut one = table(&[1]);
        assert_eq!(picks(&mut one, 1), [1]);
        one.add(TaskId(2));
        assert_eq!(picks(&mut one, 3), [2, 1, 2]);
    }

    #[test]
    fn a_closed_backend_is_skipped() {
        let mut table = table(&[1, 2, 3]);
        assert_eq!(picks(&mut table, 1), [3]);
        table.close(TaskId(2));
        assert_eq!(picks(&mut table, 3), [1, 3, 1]);
        table.close(TaskId(1));
        table.close(TaskId(3));
        assert_eq!(table.pick(), None);
        assert!(!table.is_empty());
        table.remove(TaskId(9));
        for task in 1..=3 {
            table.remove(TaskId(task));
        }
        assert!(table.is_empty());
    }
}
