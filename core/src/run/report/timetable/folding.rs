//! Merges the entries of a timetable into few rows.

use std::cmp::Reverse;

use super::entries::{BRIEF_NS, ContainerTurn, RowSubject, TimetableEntry, TimetableEvent};
use super::loop_rounds::{LoopTurn, changed_slots};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::time::{SECOND, SimTime};
use crate::swarm::TaskObstacle;

/// Equal events within this time share a row.
const TOGETHER_NS: u64 = SECOND;
/// Rows on containers are summed up if a timetable has more than this many.
const CONTAINER_ROW_COUNT_MAX: usize = 12;
/// Rows on containers that are summed up keep this many of their first.
const KEPT_ROW_COUNT: usize = 2;
/// A timetable is cut after this many rows.
const ROW_COUNT_MAX: usize = 40;

/// Returns an entry for each row. `entries` are in order of time.
pub(super) fn fold<'r>(entries: &[TimetableEntry<'r>]) -> Vec<TimetableEntry<'r>> {
    // Any event of another kind, such as a step, begins a new story.
    let stories = entries.chunk_by(|a, b| a.is_part_of_round() && b.is_part_of_round());
    let mut rows = merge_simultaneous(stories.flat_map(fold_rounds).collect());
    drop_needless_announcements(&mut rows);

    // A stretch has either one row of another kind, or only rows that can be summed up.
    let mut stretches: Vec<_> = rows
        .chunk_by(|a, b| a.can_be_summed_up() && b.can_be_summed_up())
        .map(<[_]>::to_vec)
        .collect();
    sum_up_longest(&mut stretches);

    let mut rows = stretches.concat();
    if rows.len() > ROW_COUNT_MAX {
        let cut = rows.split_off(ROW_COUNT_MAX - 1);
        rows.push(folded(&cut, TimetableEvent::Cut(cut.len())));
    }
    rows
}

/// Adds rows for the restart loops that go on before and during the other `rows`, whose cells would
/// otherwise change without a word.
pub(super) fn with_loop_rows<'r>(
    rows: Vec<TimetableEntry<'r>>,
    mut turns: &[LoopTurn],
) -> Vec<TimetableEntry<'r>> {
    let mut all_rows = Vec::new();
    for row in rows {
        let (before, rest) = turns.split_at(turns.partition_point(|it| it.at < row.from));
        let (during, later) = rest.split_at(rest.partition_point(|it| it.at <= row.at));
        turns = later;

        // A step says itself what it does to a container.
        let loop_during = if row.is_step() {
            None
        } else {
            loop_row(during, row.at)
        };
        all_rows.extend(before.last().and_then(|last| loop_row(before, last.at)));
        all_rows.push(row);
        all_rows.extend(loop_during);
    }
    all_rows
}

fn loop_row<'r>(turns: &[LoopTurn], at: SimTime) -> Option<TimetableEntry<'r>> {
    let slots = changed_slots(turns);
    (!slots.is_empty()).then(|| TimetableEntry {
        subjects: slots.into_iter().map(RowSubject::named).collect(),
        is_folded: true,
        ..TimetableEntry::new(at, TimetableEvent::LoopGoesOn, None)
    })
}

impl TimetableEntry<'_> {
    const fn is_on_containers(&self) -> bool {
        matches!(
            self.event,
            TimetableEvent::Container(_) | TimetableEvent::Same(_) | TimetableEvent::MoreChanges(_)
        )
    }

    /// The row of a loop stays, because it explains the cells that its later rounds change.
    const fn can_be_summed_up(&self) -> bool {
        self.is_on_containers() && self.repeat_count == 0
    }

    const fn is_part_of_round(&self) -> bool {
        self.is_on_containers()
            || matches!(
                self.event,
                TimetableEvent::RequestsFail | TimetableEvent::DataLost(_)
            )
    }

    /// Whether the entry only says that a task is about to stop. Not each round has one.
    const fn announces_stop(&self) -> bool {
        matches!(
            self.event,
            TimetableEvent::Container(ContainerTurn::CeasesToServe(TaskObstacle::Stopping))
        )
    }

    const fn is_step(&self) -> bool {
        matches!(self.event, TimetableEvent::Step { .. })
    }

    fn absorb(&mut self, later: &Self) {
        self.at = self.at.max(later.at);
        self.subjects.extend(later.subjects.iter().cloned());
        self.hosts.extend(later.hosts.iter().copied());
        self.repeat_count += later.repeat_count;
        self.period_ns = self.period_ns.max(later.period_ns);
        self.begins_outage |= later.begins_outage;
    }
}

/// Lets equal events that follow each other closely share a row, which has the time of the last.
fn merge_simultaneous(entries: Vec<TimetableEntry<'_>>) -> Vec<TimetableEntry<'_>> {
    let mut rows: Vec<TimetableEntry<'_>> = Vec::new();
    for entry in entries {
        match position_of_partner(&rows, &entry) {
            Some(position) => rows[position].absorb(&entry),
            None => rows.push(entry),
        }
    }

    rows.order_by_key(|row| row.at);
    rows
}

/// Finds the row that a later entry can join. Containers join none across another row, since that
/// one would show in its cells what has happened to the earlier of them.
fn position_of_partner(rows: &[TimetableEntry<'_>], entry: &TimetableEntry<'_>) -> Option<usize> {
    let (position, partner) = rows
        .iter()
        .enumerate()
        .rev()
        .take_while(|(_, row)| !row.is_step() && entry.at.since(row.from) <= TOGETHER_NS)
        .find(|(_, row)| row.event == entry.event && !row.is_folded && !entry.is_folded)?;

    let crosses_row = || {
        let mut others = rows[..position].iter().chain(&rows[position + 1..]);
        partner.at < entry.at && others.any(|row| (partner.at..entry.at).contains(&row.at))
    };
    (!entry.is_on_containers() || !crosses_row()).then_some(position)
}

/// Drops that tasks are told to stop if the next row says that they do, unless an outage begins.
fn drop_needless_announcements(rows: &mut Vec<TimetableEntry<'_>>) {
    rows.dedup_by(|next, row| {
        let is_needless = row.announces_stop()
            && !row.begins_outage
            && next.subjects == row.subjects
            && next.at <= row.at + BRIEF_NS;
        if is_needless {
            // `dedup_by` keeps the earlier one.
            std::mem::swap(next, row);
        }
        is_needless
    });
}

/// The slots to which the same things happen.
struct RoundGroup<'e, 'r> {
    events: Vec<&'e TimetableEvent<'r>>,
    /// The first of the slots, and when its round begins.
    model: &'e str,
    from: SimTime,
}

/// What happens to a slot, if that repeats what has happened to an earlier one.
#[derive(Clone, Copy)]
struct RepeatedRound {
    /// The index of its [`RoundGroup`].
    group: usize,
    until: SimTime,
}

/// The rounds of a story, such as those of an update.
struct StoryRounds<'e, 'r> {
    groups: Vec<RoundGroup<'e, 'r>>,
    repeated: FlatMap<&'e str, RepeatedRound>,
}

/// Folds the slots that repeat what has happened to an earlier one. A folded row stands for entries
/// that directly follow each other, so that the cells of the other rows show none of them.
fn fold_rounds<'r>(story: &[TimetableEntry<'r>]) -> Vec<TimetableEntry<'r>> {
    let rounds = StoryRounds::new(story);
    let first_outage = story
        .iter()
        .position(|it| it.announces_stop() && it.begins_outage);

    let mut entries: Vec<(&TimetableEntry<'r>, Option<RepeatedRound>)> = Vec::new();
    for (index, entry) in story.iter().enumerate() {
        match rounds.round_of(entry) {
            _ if first_outage == Some(index) => entries.push((entry, None)),
            Some(_) if entry.announces_stop() => {}
            round => entries.push((entry, round)),
        }
    }
    unfold_interrupted(&mut entries);

    let stretches = entries.chunk_by(|(_, a), (_, b)| a.is_some() && b.is_some());
    stretches.map(|stretch| rounds.row(stretch)).collect()
}

/// Takes an entry out of its round if another row comes before that round ends. The entry is then
/// a row too, which may interrupt earlier rounds.
fn unfold_interrupted(entries: &mut [(&TimetableEntry<'_>, Option<RepeatedRound>)]) {
    let mut next_row_at = SimTime::MAX;
    for instant in entries.chunk_by_mut(|(a, _), (b, _)| a.at == b.at).rev() {
        let at = instant[0].0.at;
        let has_row = instant
            .iter()
            .any(|(_, round)| round.is_none_or(|it| next_row_at <= it.until));
        if has_row {
            next_row_at = at;
            for (_, round) in instant {
                *round = None;
            }
        }
    }
}

fn slot_of<'e>(entry: &'e TimetableEntry<'_>) -> Option<&'e str> {
    let subject = entry.subjects.first()?;
    entry.is_on_containers().then_some(&subject.name)
}

impl<'e, 'r> StoryRounds<'e, 'r> {
    fn new(story: &'e [TimetableEntry<'r>]) -> Self {
        let mut by_slot: FlatMap<&str, Vec<&TimetableEntry<'r>>> = FlatMap::new();
        for entry in story.iter().filter(|it| !it.announces_stop()) {
            if let Some(slot) = slot_of(entry) {
                by_slot.entry(slot).or_default().push(entry);
            }
        }
        let mut slots: Vec<_> = by_slot.into_iter().collect();
        slots.order_by_key(|(_, entries)| entries[0].at);

        let mut groups: Vec<RoundGroup<'e, 'r>> = Vec::new();
        let mut repeated = FlatMap::new();
        for (slot, entries) in slots {
            let events: Vec<_> = entries.iter().map(|it| &it.event).collect();
            let from = entries[0].at;
            let until = entries[entries.len() - 1].at;
            match groups.iter().position(|group| group.events == events) {
                Some(group) if from.since(groups[group].from) > TOGETHER_NS => {
                    repeated.insert(slot, RepeatedRound { group, until });
                }
                Some(_) => {}
                None => groups.push(RoundGroup {
                    events,
                    model: slot,
                    from,
                }),
            }
        }
        Self { groups, repeated }
    }

    fn round_of(&self, entry: &TimetableEntry<'_>) -> Option<RepeatedRound> {
        self.repeated.get(slot_of(entry)?).copied()
    }

    /// Returns the row for a single entry, or for several of repeated rounds.
    fn row(&self, stretch: &[(&TimetableEntry<'r>, Option<RepeatedRound>)]) -> TimetableEntry<'r> {
        let [(_, Some(first)), _, ..] = stretch else {
            return stretch[0].0.clone();
        };
        let entries: Vec<_> = stretch.iter().map(|(entry, _)| (*entry).clone()).collect();
        let mut rounds = stretch.iter().flat_map(|(_, round)| round);
        if rounds.any(|round| round.group != first.group) {
            return summed_up(&entries);
        }

        let group = &self.groups[first.group];
        let event = match group.events[..] {
            [only] => only.clone(),
            _ => TimetableEvent::Same((self.groups.len() > 1).then(|| group.model.to_owned())),
        };
        folded(&entries, event)
    }
}

/// Shortens the longest stretches, until few rows on containers are left.
fn sum_up_longest(stretches: &mut [Vec<TimetableEntry<'_>>]) {
    let mut on_containers: Vec<_> = stretches
        .iter_mut()
        .filter(|stretch| stretch[0].is_on_containers())
        .collect();
    on_containers.order_by_key(|stretch| Reverse(stretch.len()));

    let mut row_count: usize = on_containers.iter().map(|it| it.len()).sum();
    for stretch in on_containers {
        let excess = row_count.saturating_sub(CONTAINER_ROW_COUNT_MAX);
        if excess == 0 || stretch.len() < KEPT_ROW_COUNT + 2 {
            break;
        }

        // The rows of one instant share their cells, so they stay or go together.
        let last_kept = stretch.len().saturating_sub(excess + 1).max(KEPT_ROW_COUNT) - 1;
        let kept_count = stretch.partition_point(|row| row.at <= stretch[last_kept].at);
        if stretch.len() > kept_count + 1 {
            let rest = stretch.split_off(kept_count);
            row_count -= rest.len() - 1;
            stretch.push(summed_up(&rest));
        }
    }
}

/// Returns a row that only says that more happens to the containers of `rows`.
fn summed_up<'r>(rows: &[TimetableEntry<'r>]) -> TimetableEntry<'r> {
    let last_image = rows.iter().rev().find_map(|row| match row.event {
        TimetableEvent::Container(ContainerTurn::Starts { image, .. })
        | TimetableEvent::MoreChanges(image) => image,
        _ => None,
    });
    folded(rows, TimetableEvent::MoreChanges(last_image))
}

fn folded<'r>(rows: &[TimetableEntry<'r>], event: TimetableEvent<'r>) -> TimetableEntry<'r> {
    let mut row = TimetableEntry::new(rows[0].from, event, None);
    row.is_folded = true;
    for later in rows {
        row.absorb(later);
    }
    row
}
