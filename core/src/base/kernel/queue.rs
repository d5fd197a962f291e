//! The event queue, ordered by time, then by insertion.
//!
//! Events that have become obsolete are cancelled, so that they do not keep a run going.
//! *Background* events are processed like others but never keep a run going: see
//! [`EventQueue::is_quiet`].
//!
//! Independent parts of a model can share a queue: an event belongs to the *lane* that was selected
//! when it was added.

use super::agenda::Agenda;
use crate::base::time::SimTime;

/// A queue of future events.
#[derive(Clone, Debug)]
pub struct EventQueue<E> {
    entries: Agenda<QueuedEvent<E>>,
    /// The position in the insertion order that the next event gets.
    next_order: u64,
    background_count: u64,
    /// The lane that new events belong to.
    lane: u32,
}

#[derive(Clone, Debug)]
struct QueuedEvent<E> {
    event: E,
    is_background: bool,
    lane: u32,
}

/// A handle to cancel an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Timer {
    at: SimTime,
    order: u64,
}

impl Timer {
    /// The time of the event.
    pub fn at(self) -> SimTime {
        self.at
    }
}

/// Reserved positions in the insertion order.
#[derive(Clone, Debug)]
pub(crate) struct ReservedPositions {
    next: u64,
    end: u64,
}

impl<E> Default for EventQueue<E> {
    fn default() -> Self {
        Self {
            entries: Agenda::new(),
            next_order: 0,
            background_count: 0,
            lane: 0,
        }
    }
}

impl<E> EventQueue<E> {
    /// An empty queue.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds an event. Events at the same time are processed in order of insertion.
    pub fn push(&mut self, at: SimTime, event: E) -> Timer {
        self.insert(at, event, false)
    }

    /// Adds a background event, which does not keep a run going.
    pub(crate) fn push_background(&mut self, at: SimTime, event: E) -> Timer {
        self.insert(at, event, true)
    }

    /// Reserves positions in the insertion order for events added later: see
    /// [`EventQueue::push_into`].
    pub(crate) fn leave_room(&mut self, count: u32) -> ReservedPositions {
        let next = self.next_order;
        self.next_order += u64::from(count);
        ReservedPositions {
            next,
            end: self.next_order,
        }
    }

    /// Adds an event at a reserved position, so that it precedes events added since then at the
    /// same time. If no position is left, it is added at the end.
    pub(crate) fn push_into(
        &mut self,
        room: &mut ReservedPositions,
        at: SimTime,
        event: E,
    ) -> Timer {
        if room.next == room.end {
            return self.push(at, event);
        }
        let order = room.next;
        room.next += 1;
        self.insert_at(at, order, event, false)
    }

    fn insert(&mut self, at: SimTime, event: E, is_background: bool) -> Timer {
        let order = self.next_order;
        self.next_order += 1;
        self.insert_at(at, order, event, is_background)
    }

    fn insert_at(&mut self, at: SimTime, order: u64, event: E, is_background: bool) -> Timer {
        if is_background {
            self.background_count += 1;
        }
        let entry = QueuedEvent {
            event,
            is_background,
            lane: self.lane,
        };
        self.entries.insert((at, order), entry);
        Timer { at, order }
    }

    /// Cancels an event. None if it was already processed or cancelled.
    pub(crate) fn cancel(&mut self, timer: Timer) -> Option<E> {
        let entry = self.entries.remove(&(timer.at, timer.order))?;
        if entry.is_background {
            self.background_count -= 1;
        }
        Some(entry.event)
    }

    /// The lane that new events belong to.
    pub(crate) fn lane(&self) -> u32 {
        self.lane
    }

    /// Selects the lane that new events belong to.
    pub(crate) fn select_lane(&mut self, lane: u32) {
        self.lane = lane;
    }

    /// The next event with its lane.
    pub fn peek(&self) -> Option<(u32, &E)> {
        let (_, entry) = self.entries.first()?;
        Some((entry.lane, &entry.event))
    }

    /// The next event, unless it is a background event.
    pub(crate) fn peek_foreground(&self) -> Option<&E> {
        let (_, entry) = self.entries.first()?;
        (!entry.is_background).then_some(&entry.event)
    }

    /// Cancels the events of the selected lane for which `is_wanted` returns false.
    pub fn retain(&mut self, mut is_wanted: impl FnMut(&E) -> bool) {
        self.entries.retain(|entry| {
            let is_kept = entry.lane != self.lane || is_wanted(&entry.event);
            if !is_kept && entry.is_background {
                self.background_count -= 1;
            }
            is_kept
        });
    }

    /// The time of the next event.
    pub fn next_at(&self) -> Option<SimTime> {
        self.entries.first().map(|&((at, _), _)| at)
    }

    /// Takes the next event.
    pub fn pop(&mut self) -> Option<(SimTime, E)> {
        let ((at, _), entry) = self.entries.pop_first()?;
        if entry.is_background {
            self.background_count -= 1;
        }
        Some((at, entry.event))
    }

    /// The number of events.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Whether there are no events.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Whether there are no events except background ones.
    pub fn is_quiet(&self) -> bool {
        self.entries.len() as u64 == self.background_count
    }

    /// The events that keep the queue from being [quiet](Self::is_quiet).
    pub(crate) fn foreground(&self) -> impl Iterator<Item = &E> {
        self.entries
            .iter()
            .filter(|(_, entry)| !entry.is_background)
            .map(|(_, entry)| &entry.event)
    }

    /// All events in the order in which they will be processed.
    pub fn iter(&self) -> impl Iterator<Item = (SimTime, &E)> {
        self.entries
            .iter()
            .map(|((at, _), entry)| (at, &entry.event))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn order_is_time_then_insertion() {
        let mut queue = EventQueue::new();
        for (at, name) in [(5, "c"), (1, "a"), (5, "d"), (1, "b")] {
            queue.push(SimTime(at), name);
        }
        let order: Vec<_> = std::iter::from_fn(|| queue.pop())
            .map(|(_, name)| name)
            .collect();
        assert_eq!(order, ["a", "b", "c", "d"]);
    }

    #[test]
    fn a_cancelled_event_does_not_fire() {
        let mut queue = EventQueue::new();
        let first = queue.push(SimTime(1), "first");
        let second = queue.push(SimTime(1), "second");
        assert_eq!(queue.cancel(first), Some("first"));
        assert_eq!(queue.cancel(first), None);
        assert_eq!(queue.pop(), Some((SimTime(1), "second")));
        assert_eq!(queue.cancel(second), None);
        assert!(queue.is_empty());
    }

    #[test]
    fn a_queue_with_background_events_only_is_quiet() {
        let mut queue = EventQueue::new();
        let background = queue.push_background(SimTime(2), "background");
        assert!(queue.is_quiet() && !queue.is_empty());
        queue.push(SimTime(3), "foreground");
        assert!(!queue.is_quiet());
        queue.pop();
        assert!(!queue.is_quiet());
        queue.pop();
        queue.cancel(background);
        assert!(queue.is_quiet() && queue.is_empty());
    }

    #[test]
    fn room_is_left_for_events_that_are_known_later() {
        let mut queue = EventQueue::new();
        queue.push(SimTime(5), "first");
        let mut room = queue.leave_room(2);
        queue.push(SimTime(5), "last");
        for late in ["second", "third", "after the last"] {
            queue.push_into(&mut room, SimTime(5), late);
        }
        let order: Vec<_> = std::iter::from_fn(|| queue.pop()).collect();
        let order: Vec<_> = order.into_iter().map(|(_, event)| event).collect();
        assert_eq!(
            order,
            ["first", "second", "third", "last", "after the last"]
        );
    }
}
